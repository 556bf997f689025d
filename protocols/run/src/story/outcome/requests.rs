//! How one request fared, measured against the twin.

use super::wording::format_wait;
use sim::ids::{ActorId, OperationId};
use sim::time::{Span, Time};
use sim::trace::Trace;
use sim::trace::timeline_data::{OperationOutcome, OperationRecord};

/// A wait is slow if it is this many times the twin's longest for that kind of request, and longer by [`MIN_DELAY`].
const SLOW_FACTOR: u64 = 2;
const MIN_DELAY: Span = Span::millis(50);
/// A request that the twin also sent is slow as soon as it takes a quarter longer than there, and longer by this much.
const MIN_DELAY_OF_SAME: Span = Span::millis(200);

/// What a client has seen of a request, from the least to the most serious.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum RequestStatus {
    /// It has no response yet, and none is due.
    InProgress,
    /// It was served in the usual time.
    Prompt,
    /// It was refused in the usual time, and had no effect.
    Refused,
    /// Its response came late.
    Slow,
    /// Its response is overdue.
    Waiting,
    /// It ended without a result: the client gave up, or the response left the outcome open.
    Unknown,
    /// Its response violates a guarantee.
    Wrong,
}

/// The twin's longest wait for each kind of request. The default has no twin, and calls nothing slow.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Baseline {
    longest_waits: Vec<(&'static str, Span)>,
    /// The requests that have taken markedly longer than in the twin, in order, each with the wait from which that is so.
    delayed: Vec<(OperationId, Span)>,
    first_fault: Time,
}

/// The requests that had been sent by `now`.
pub(super) fn sent_by(trace: &Trace, now: Time) -> &[OperationRecord] {
    let all = &trace.timeline.operations;
    &all[..all.partition_point(|request| request.invoked <= now)]
}

/// When `request` ended, unless it is still open at `now`.
pub(super) fn ended(request: &OperationRecord, now: Time) -> Option<Time> {
    request.completed.filter(|at| *at <= now)
}

/// How long the client has waited for `request` by `now`.
pub fn waited(request: &OperationRecord, now: Time) -> Span {
    ended(request, now).unwrap_or(now).since(request.invoked)
}

/// Whether a request that has ended told its client nothing.
pub(super) fn has_no_result(request: &OperationRecord) -> bool {
    match request.outcome {
        OperationOutcome::Failed => request.answered_by.is_none(),
        outcome => outcome == OperationOutcome::Unknown,
    }
}

/// Whether a request that has ended was turned down. A compare-and-set that finds another value has been served.
pub(super) fn is_refused(request: &OperationRecord) -> bool {
    request.outcome == OperationOutcome::Failed && !has_no_result(request) && request.function != "cas"
}

/// The same request in `twin`, if it was sent there too and has succeeded by `now`.
pub(super) fn counterpart<'a>(
    twin: &'a Trace,
    request: &OperationRecord,
    now: Time,
) -> Option<&'a OperationRecord> {
    let mut simultaneous =
        sent_by(twin, request.invoked).iter().rev().take_while(|other| other.invoked == request.invoked);
    let same = simultaneous.find(|other| (other.client, &other.label) == (request.client, &request.label));
    same.filter(|other| other.is_ok() && ended(other, now).is_some())
}

impl Baseline {
    /// Measures the requests of `twin` up to `now`, and compares those that `trace` has too.
    pub(super) fn new(trace: &Trace, twin: &Trace, first_fault: Time, now: Time) -> Self {
        let mut longest_waits: Vec<(&'static str, Span)> = Vec::new();
        let mut clients: Vec<ActorId> = Vec::new();
        for request in sent_by(twin, now) {
            // A client's first request also waits for the cluster to start.
            let is_first = ended(request, first_fault).is_some() && !clients.contains(&request.client);
            if is_first {
                clients.push(request.client);
                continue;
            }

            let wait = waited(request, now);
            match longest_waits.iter_mut().find(|(function, _)| *function == request.function) {
                Some((_, longest)) => *longest = wait.max(*longest),
                None => longest_waits.push((request.function, wait)),
            }
        }

        let long = sent_by(trace, now).iter().filter(|request| waited(request, now) > MIN_DELAY_OF_SAME);
        let delayed = long.filter_map(|request| {
            let usual = waited(counterpart(twin, request, now)?, now);
            let limit = usual + Span(usual.0 / 4).max(MIN_DELAY_OF_SAME);
            (waited(request, now) > limit).then_some((request.id, limit))
        });
        Self { longest_waits, delayed: delayed.collect(), first_fault }
    }

    /// The twin's longest wait for this kind of request or, if it has sent none, for any.
    pub fn longest_wait(&self, request: &OperationRecord) -> Option<Span> {
        let own = self.longest_waits.iter().find(|(function, _)| *function == request.function);
        own.or_else(|| self.longest_waits.iter().max_by_key(|(_, wait)| *wait)).map(|(_, wait)| *wait)
    }

    /// Whether `request` has taken much longer by `now` than it does in the twin, or than any like it does.
    pub(super) fn is_late(&self, request: &OperationRecord, now: Time) -> bool {
        let limit = self.longest_wait(request).map(|wait| (wait * SLOW_FACTOR).max(wait + MIN_DELAY));
        let own = self
            .delayed
            .binary_search_by_key(&request.id, |(id, _)| *id)
            .ok()
            .map(|index| self.delayed[index].1);
        ended(request, self.first_fault).is_none()
            && [limit, own].into_iter().flatten().any(|limit| waited(request, now) > limit)
    }

    /// The status of `request` at `now`. Only a checker can call it [wrong](RequestStatus::Wrong).
    pub fn status(&self, request: &OperationRecord, now: Time) -> RequestStatus {
        let is_late = self.is_late(request, now);
        match ended(request, now) {
            None if is_late => RequestStatus::Waiting,
            None => RequestStatus::InProgress,
            Some(_) if has_no_result(request) => RequestStatus::Unknown,
            Some(_) if is_late => RequestStatus::Slow,
            Some(_) if is_refused(request) => RequestStatus::Refused,
            Some(_) => RequestStatus::Prompt,
        }
    }
}

/// Says in a few words what has become of `request` by `now`, such as "succeeds after 1.05 s".
pub fn describe_request(request: &OperationRecord, status: RequestStatus, now: Time) -> String {
    let wait = format_wait(waited(request, now));
    match status {
        RequestStatus::InProgress => format!("in progress for {wait}"),
        RequestStatus::Waiting => format!("still waiting after {wait}"),
        RequestStatus::Unknown => format!("no result after {wait}"),
        RequestStatus::Wrong => "answered, but wrongly".to_owned(),
        _ if request.outcome == OperationOutcome::Failed => format!("refused after {wait}"),
        _ => format!("succeeds after {wait}"),
    }
}
