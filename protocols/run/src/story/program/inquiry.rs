//! Ranks the calls of a program's handlers by how much they explain.
//!
//! A program has no correct version to compare with. So `flow` follows its data, and `signs` and `raft_reports` look for the kinds of
//! trouble that replicated programs share. Each remark states something that the recorded states show.

use super::super::steps::Narrator;
use super::calls::Call;
use super::changes::{Change, How};
use super::source::{Source, uses_field};
use crate::sorting::SharedSort;
use sim::ids::{ActorId, EventId};
use sim::ordered::{SortedMap, SortedSet};
use sim::timeline_data::{OperationRecord, Value};
use sim::trace::EventKind;

/// A call needs this score to be told.
const MIN_SCORE: u32 = 6;

/// A call that is worth telling, with the remarks that say why.
#[derive(Default)]
pub(super) struct Suspect {
    pub event: EventId,
    pub score: u32,
    pub remarks: Vec<String>,
    /// The fields whose changes make it suspect.
    pub fields: Vec<String>,
    /// The lines that make it suspect, other than those that change these fields.
    pub lines: Vec<u32>,
}

pub(super) struct Inquiry<'a> {
    pub narrator: &'a Narrator<'a>,
    pub calls: &'a [Call],
    pub source: &'a Source<'a>,
    pub suspects: SortedMap<EventId, Suspect>,
    /// The lines that run in a rerun without faults, if the failure needs a fault.
    pub fault_free_lines: Option<SortedSet<u32>>,
}

impl<'a> Inquiry<'a> {
    pub fn new(narrator: &'a Narrator<'a>, calls: &'a [Call], source: &'a Source<'a>) -> Self {
        Self { narrator, calls, source, suspects: SortedMap::new(), fault_free_lines: None }
    }

    /// Returns the suspects, most telling first, and the request whose effect was lost, if it finds one.
    pub fn rank(&mut self) -> (Vec<Suspect>, Option<&'a OperationRecord>) {
        let failure = self.narrator.failure;
        // In a textbook workload, a read has its key as an argument.
        let is_write = |it: &&OperationRecord| !it.input.is_empty() && !crate::outage::is_read(it);
        let writes = Vec::from_iter(self.narrator.witnesses.iter().copied().filter(is_write));
        let has_conflict =
            self.source.cursor().is_some_and(|cursor| self.find_conflicting_entries(&cursor).is_some());
        let is_explained = self.find_rival_leaders().is_some()
            | has_conflict
            | self.check_raft_reports()
            | self.find_stuck_election();
        self.follow_responses(&writes, is_explained);
        self.follow_values(&writes, is_explained);
        self.find_forgetting();
        self.find_repeated_entry();
        self.find_other_responses();
        self.find_false_progress();
        let error = self
            .narrator
            .evidence
            .firings
            .iter()
            .find(|it| it.rule_id == "error" && it.event <= failure.harm.event);
        let anchors = Vec::from_iter(error.map(|it| it.event).into_iter().chain(self.anchors()));
        if let Some(&anchor) = anchors.first().filter(|it| error.is_some() || **it == failure.harm.event) {
            self.flag(anchor, 20, None);
        }
        let victim = if is_explained { None } else { self.follow_lost_effect() };
        if !is_explained {
            self.follow_subjects();
            self.find_regressions();
            self.find_other_log_lines();
            // Once the lost request is known, what else the reader has seen hardly matters.
            let points = if victim.is_some() { [MIN_SCORE, 0] } else { [11, 11] };
            // Two responses that contradict each other are equally suspect.
            let count = if writes.is_empty() && victim.is_none() { 2 } else { 1 };
            for (anchor, points) in anchors.iter().zip(points).take(count) {
                self.trace_back(*anchor, points, 0);
            }
            self.narrator.told_requests().for_each(|request| _ = self.follow_timeout(request));
            self.find_reused_numbers();
            self.find_fault_handling(victim);
            self.find_recovery();
        }
        if !is_explained && (anchors.is_empty() || failure.harm.is_about_progress()) {
            self.describe_standstill();
        }
        self.find_late_messages();
        let mut suspects = Vec::from_iter(
            std::mem::take(&mut self.suspects)
                .into_iter()
                .map(|(_, it)| it)
                .filter(|it| it.score >= MIN_SCORE),
        );
        suspects.order_by(|it| (std::cmp::Reverse(it.score), it.event));
        (suspects, victim)
    }

    pub fn flag(&mut self, event: EventId, points: u32, remarks: impl IntoIterator<Item = String>) {
        let suspect = self.suspects.entry(event).or_default();
        // A call that is suspect for several reasons gains only a little from each further one.
        (suspect.event, suspect.score) = (event, suspect.score.max(points) + u32::from(suspect.score > 0));
        suspect.remarks.extend(remarks);
    }

    /// Says which of a flagged call's changes to tell first.
    pub fn point_at(&mut self, event: EventId, field: &str) {
        self.suspects.entry(event).or_default().fields.push(field.to_owned());
    }

    pub fn before(&self, event: EventId) -> impl DoubleEndedIterator<Item = &'a Call> + Clone + use<'a> {
        self.calls[..self.calls.partition_point(|call| call.event < event)].iter()
    }

    pub fn call_at(&self, event: EventId) -> Option<&'a Call> {
        self.calls.get(self.calls.binary_search_by_key(&event, |call| call.event).ok()?)
    }

    pub fn node_of(&self, event: EventId) -> Option<ActorId> {
        self.narrator.failure.trace.event(event)?.actor.filter(|actor| actor.is_node())
    }

    /// Whether a node starts or restarts in `event`.
    pub fn is_start(&self, event: EventId) -> bool {
        self.narrator.failure.trace.event(event).is_some_and(|it| it.kind == EventKind::ActorStarted)
    }

    pub fn fired(&self, event: EventId, rule: &str) -> bool {
        self.narrator.evidence.rules_in(event).iter().any(|firing| firing.rule_id == rule)
    }

    /// The event at which the handler that runs in `event` began. It is an earlier one if the handler has waited for the disk.
    pub fn start_of(&self, event: EventId) -> EventId {
        let failure = self.narrator.failure;
        failure
            .triggers(event)
            .find(|it| failure.trace.event(*it).is_some_and(|it| it.kind != EventKind::DiskSynced))
            .unwrap_or(event)
    }

    pub fn lines_run(&self, event: EventId) -> impl Iterator<Item = u32> + Clone + use<'a> {
        self.narrator
            .evidence
            .rules_in(event)
            .iter()
            .flat_map(|firing| firing.executed_program_line_numbers.iter().copied())
    }

    /// Whether the handler that runs in `event` uses `field`. Without the source, that is assumed.
    pub fn reads(&self, event: EventId, field: &str) -> bool {
        let mut lines = self.lines_run(event).chain(self.lines_run(self.start_of(event))).peekable();
        lines.peek().is_none() || lines.any(|line| uses_field(self.source.line(line), field))
    }

    /// Whether `change` only advances a client's entry to the ID of the request that `event` handles, as duplicate detection does.
    pub fn only_records_request_id(&self, event: EventId, change: &Change<'_>) -> bool {
        let (How::Set { now, .. }, [_, client]) = (&change.how, &change.path[..]) else { return false };
        let Some(body) = self.narrator.failure.delivered(event).and_then(|(id, _)| self.body(id)) else {
            return false;
        };
        let mut requests = body.as_object().into_iter().flat_map(|fields| fields.values()).chain([&body]);
        client.parse().is_ok_and(ActorId::is_client)
            && !change.is_regression()
            && requests.any(|it| it.get("msg_id") == Some(now))
    }

    /// The first line that the program logs in `event`.
    pub fn log_line(&self, event: EventId) -> Option<Value> {
        let mut facts = self.narrator.failure.trace.facts.iter_for_event(event);
        facts.find(|fact| fact.name == super::LOG_FACT)?.values.first().cloned()
    }
}
