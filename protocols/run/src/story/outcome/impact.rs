//! Counts what the clients saw during an episode, in the run and in its twin.

use super::episode::Episode;
use super::requests::{Baseline, RequestStatus, ended, has_no_result, is_refused, sent_by, waited};
use crate::sorting::SharedSort;
use crate::story::serialize_actors;
use serde::Serialize;
use sim::ids::{ActorId, OperationId};
use sim::time::{Span, Time};
use sim::trace::Trace;
use sim::trace::timeline_data::OperationRecord;

/// The period that is compared goes on for this long after the faults and their effects have ended.
const AFTERMATH: Span = Span::secs(2);
/// Where the twin has failures too, the run needs this many more of them before they count as harm.
const MIN_EXTRA_FAILURES: usize = 3;
/// A period with no more requests than this probably has only the learner's own.
const FEW_REQUESTS: usize = 5;
/// The run's clients got less done if they completed this many fewer requests, and at most three quarters as many.
const MIN_SHORTFALL: usize = 5;
const MIN_LONGER_WAIT: Span = Span::millis(100);

/// What the clients saw during an episode.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Impact {
    /// The start of the period that is compared, which is the time of the first fault.
    #[serde(rename = "from_ns")]
    pub from: Time,
    /// Its end.
    #[serde(rename = "until_ns")]
    pub until: Time,
    /// The requests that were open at some time in that period.
    pub requests: Tally,
    /// The same in the twin.
    pub twin_requests: Tally,
    /// Whether all those requests were the same in both runs, with the same results at the same times.
    pub is_unchanged: bool,
    /// The requests that were held up or failed unusually often, if there are any.
    pub disruption: Option<Disruption>,
    /// The request that fared worst among those.
    #[serde(skip)]
    pub(super) worst: Option<OperationId>,
    /// Which failures are more common than in the twin.
    #[serde(skip)]
    pub(super) excess: Excess,
}

/// The requests of a period, by how they had ended at its end.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Tally {
    /// They succeeded, or were compare-and-sets that found another value.
    pub served: usize,
    /// They were turned down.
    pub refused: usize,
    /// The client gave up, or the response left the outcome open.
    pub without_result: usize,
    /// They had not ended.
    pub open: usize,
    /// The longest wait for any of them.
    #[serde(rename = "longest_wait_ns")]
    pub longest_wait: Span,
}

/// The requests that a fault harmed.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Disruption {
    /// Their clients.
    #[serde(serialize_with = "serialize_actors")]
    pub clients: Vec<ActorId>,
    /// Their IDs, which are their positions among the run's requests.
    pub requests: Vec<OperationId>,
    /// How each was harmed.
    #[serde(skip)]
    pub(super) troubles: Vec<Trouble>,
    /// When the first was sent, or when the fault struck if that is later.
    #[serde(rename = "from_ns")]
    pub from: Time,
    /// When the last ended, or the end of the period if one is still open.
    #[serde(rename = "until_ns")]
    pub until: Time,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Excess {
    refusals: bool,
    missing_results: bool,
}

/// How a fault can harm a request, from the least to the most serious.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Trouble {
    Slow,
    Refused,
    NoResult,
    Waiting,
}

/// The requests of `trace` that are open at some time from `from` to `until`.
pub(super) fn requests_during(
    trace: &Trace,
    from: Time,
    until: Time,
) -> impl DoubleEndedIterator<Item = &OperationRecord> + Clone {
    sent_by(trace, until).iter().filter(move |request| ended(request, from).is_none())
}

impl Tally {
    /// Counts `requests` as of `until`.
    pub(crate) fn of<'a>(requests: impl Iterator<Item = &'a OperationRecord>, until: Time) -> Self {
        let mut tally = Self::default();
        for request in requests {
            tally.longest_wait = tally.longest_wait.max(waited(request, until));
            *match ended(request, until) {
                None => &mut tally.open,
                Some(_) if has_no_result(request) => &mut tally.without_result,
                Some(_) if is_refused(request) => &mut tally.refused,
                Some(_) => &mut tally.served,
            } += 1;
        }
        tally
    }

    /// The number of requests.
    pub fn total(&self) -> usize {
        self.served + self.refused + self.without_result + self.open
    }
}

impl Excess {
    /// Compares the failures in the period with the twin's in that period, and with its rate in the whole run.
    fn new(run: &Tally, twin: &Tally, whole_twin: &Tally) -> Self {
        let exceeds = |count: fn(&Tally) -> usize, may_be_chance: bool| match count(whole_twin) {
            // A single one among many requests may be chance, such as a delete that finds nothing.
            0 => count(run) > usize::from(may_be_chance && run.total() > FEW_REQUESTS),
            usual => {
                count(run) >= count(twin) + MIN_EXTRA_FAILURES
                    && count(run) * whole_twin.total() * 2 >= usual * run.total() * 3
            }
        };
        Self {
            refusals: exceeds(|tally| tally.refused, true),
            missing_results: exceeds(|tally| tally.without_result, false),
        }
    }

    /// How the faults have harmed `request` by `now`, if they have.
    pub fn trouble(self, baseline: &Baseline, request: &OperationRecord, now: Time) -> Option<Trouble> {
        match baseline.status(request, now) {
            RequestStatus::Waiting => Some(Trouble::Waiting),
            RequestStatus::Unknown if self.missing_results || baseline.is_late(request, now) => {
                Some(Trouble::NoResult)
            }
            RequestStatus::Slow | RequestStatus::Refused if self.refusals && is_refused(request) => {
                Some(Trouble::Refused)
            }
            RequestStatus::Slow => Some(Trouble::Slow),
            _ => None,
        }
    }
}

impl Impact {
    pub(super) fn new(trace: &Trace, twin: &Trace, baseline: &Baseline, episode: &Episode<'_>) -> Self {
        let from = episode.start();
        let until = end_of_period(trace, baseline, episode);
        let own = requests_during(trace, from, until);
        let control = requests_during(twin, from, until);

        let requests = Tally::of(own.clone(), until);
        let twin_requests = Tally::of(control.clone(), until);
        let excess = Excess::new(&requests, &twin_requests, &Tally::of(sent_by(twin, until).iter(), until));
        let is_unchanged = requests == twin_requests
            && own.clone().zip(control).all(|(one, other)| is_same(one, other, until));

        let harmed = own.filter_map(|request| Some((excess.trouble(baseline, request, until)?, request)));
        let harmed = Vec::from_iter(harmed);
        // A request that has only just become overdue says less than one that the client has given up on.
        let worst = harmed
            .iter()
            .max_by_key(|(trouble, request)| ((*trouble).min(Trouble::NoResult), waited(request, until)));
        let disruption = Disruption::of(&harmed, from, until);

        let worst = worst.map(|(_, request)| request.id);
        Self { from, until, requests, twin_requests, is_unchanged, disruption, worst, excess }
    }

    /// Whether the longest wait is a quarter longer than in the twin, and noticeably so.
    pub fn has_longer_waits(&self) -> bool {
        let usual = self.twin_requests.longest_wait;
        self.twin_requests.total() > 0
            && self.requests.longest_wait > usual + Span(usual.0 / 4).max(MIN_LONGER_WAIT)
    }

    /// Whether the clients got markedly less done than in the twin.
    pub fn has_shortfall(&self) -> bool {
        let (served, usual) = (self.requests.served, self.twin_requests.served);
        served + MIN_SHORTFALL <= usual && served * 4 <= usual * 3
    }
}

impl Disruption {
    fn of(harmed: &[(Trouble, &OperationRecord)], start: Time, now: Time) -> Option<Self> {
        let requests = harmed.iter().map(|(_, request)| *request);
        Some(Self {
            from: requests.clone().next()?.invoked.max(start),
            until: requests.clone().map(|request| ended(request, now).unwrap_or(now)).max()?,
            clients: clients_of(requests.clone()),
            requests: requests.map(|request| request.id).collect(),
            troubles: harmed.iter().map(|(trouble, _)| *trouble).collect(),
        })
    }
}

/// The clients that sent `requests`, in order.
pub(super) fn clients_of<'a>(requests: impl Iterator<Item = &'a OperationRecord>) -> Vec<ActorId> {
    let mut clients = Vec::new();
    for request in requests {
        clients.extend((!clients.contains(&request.client)).then_some(request.client));
    }
    clients.order_with(Ord::cmp);
    clients
}

/// The period ends a little after the faults have healed and the last late request has ended, so that a long, calm run does not
/// dilute the comparison.
fn end_of_period(trace: &Trace, baseline: &Baseline, episode: &Episode<'_>) -> Time {
    let as_of = episode.as_of;
    let Some((_, healed)) = episode.healed else { return as_of };

    let late =
        requests_during(trace, episode.start(), as_of).filter(|request| baseline.is_late(request, as_of));
    let last_end = late.map(|request| ended(request, as_of).unwrap_or(as_of)).fold(healed, Time::max);
    as_of.min(last_end + AFTERMATH)
}

/// Whether a client could tell no difference between two requests by `now`.
fn is_same(one: &OperationRecord, other: &OperationRecord, now: Time) -> bool {
    (one.client, one.invoked, &one.label, ended(one, now))
        == (other.client, other.invoked, &other.label, ended(other, now))
        && (ended(one, now).is_none() || (one.outcome, &one.output) == (other.outcome, &other.output))
}
