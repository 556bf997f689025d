//! Chooses the calls of a program's handlers that explain the harm.
//!
//! It starts from the calls that show the harm and from those that should have prevented it, and works backwards: to the sender of
//! each call's message, and to the last changes of the entries that the call read. Among the calls that it reaches, it prefers those
//! that lose or carry the failure's data, that run unusual code, or that show a sign of trouble.
//!
//! The signs in `signs` apply to any protocol. Those in `raft` apply only to Raft, which they recognise by the names of its fields.

use super::super::links::total;
use super::super::steps::Narrator;
use super::calls::{Call, Calls, Input, Message};
use super::changes::Change;
use super::data::{Datum, source_of_duplicate};
use super::source::{Source, words};
use serde_json::Value as Json;
use sim::ids::{ActorId, EventId};
use sim::ordered::{SortedMap, SortedSet};
use sim::subject::Subject;
use sim::timeline_data::{OperationRecord, Value};

/// The closeness of the call that shows the harm. Each step away from it costs a point or two.
pub(super) const CLOSEST: i32 = 14;
const MIN_SCORE: i32 = 9;
pub(super) const MAX_CALLS_TOLD: usize = 6;
/// How many of a node's earlier calls that change anything are searched for the entries that a call read.
const MAX_CALLS_SEARCHED: usize = 300;
/// An entry that changes more often than this, such as the time of the last heartbeat, says little.
const ROUTINE_COUNT: usize = 8;

/// What is known about one call.
#[derive(Clone, Default)]
pub(super) struct Note {
    pub closeness: i32,
    /// Whether the harm shows in it, or it was the last chance to prevent the harm.
    pub is_anchor: bool,
    /// Whether it is the last to change an entry from which a witness's response is made.
    pub is_source: bool,
    /// For the strongest sign of trouble in it.
    pub points: i32,
    /// Something that the recorded calls show, which the step adds.
    pub remark: Option<String>,
    /// The entries whose changes lead to the harm.
    pub paths: Vec<Vec<String>>,
    /// The lines that a sign of trouble points to.
    pub lines: Vec<u32>,
    /// The lines that compute the response which shows the harm.
    pub slice: Vec<u32>,
}

pub(super) struct Inquiry<'a> {
    pub narrator: &'a Narrator<'a>,
    pub source: &'a Source<'a>,
    pub calls: &'a Calls,
    /// One for each call.
    pub notes: Vec<Note>,
    /// The witnesses, and the last request of each client that the violation names.
    pub requests: Vec<&'a OperationRecord>,
    /// A request that is not among those, but whose effect is missing.
    pub victim: Option<&'a OperationRecord>,
    pub data: Vec<Datum>,
    /// The index of the call that receives the last witness, if that writes nothing.
    pub reader: Option<usize>,
    /// The lines that run in a rerun without faults, if the failure needs a fault.
    pub usual_lines: Option<SortedSet<u32>>,
    /// The indices of each node's calls that change its state.
    writers: SortedMap<ActorId, Vec<usize>>,
    change_counts: SortedMap<(ActorId, &'a [String]), usize>,
    /// The fields that hold a temporary entry for each request in progress.
    transient_fields: SortedSet<&'a str>,
}

impl<'a> Inquiry<'a> {
    pub fn new(narrator: &'a Narrator<'a>, source: &'a Source<'a>, calls: &'a Calls) -> Self {
        let (failure, mut requests) = (narrator.failure, narrator.witnesses.clone());
        let repeated = requests.last().and_then(|read| source_of_duplicate(&failure.trace, read));
        requests.splice(..0, repeated.filter(|write| narrator.witnesses.iter().all(|it| it.id != write.id)));
        let mut data = Vec::from_iter(requests.iter().flat_map(|it| Datum::of(it)));
        for subject in failure.subjects_of_harm() {
            match subject {
                Subject::Text(text) if narrator.witnesses.is_empty() || text.parse::<i64>().is_err() => {
                    data.push(Datum::named(text))
                }
                Subject::Actor(client) if requests.iter().all(|it| it.client != *client) => {
                    let mut all = failure.trace.story.operations.iter();
                    let last = all.rfind(|it| it.client == *client && it.invoked_by < failure.harm.event);
                    requests.splice(..0, last);
                }
                _ => {}
            }
        }
        let (mut writers, mut change_counts) = (SortedMap::<_, Vec<_>>::new(), SortedMap::new());
        for (index, call) in calls.all.iter().enumerate().filter(|(_, it)| !it.changes.is_empty()) {
            writers.entry(call.node).or_default().push(index);
            call.changes
                .iter()
                .for_each(|it| *change_counts.entry((call.node, &it.path[..])).or_default() += 1);
        }
        let mut transient_fields = SortedSet::new();
        for call in calls.all.iter().filter(|it| !it.sends.is_empty()) {
            let causes =
                std::iter::successors(call.cause, |it| calls.all[*it].cause).take(MAX_CALLS_SEARCHED);
            let added =
                causes.map(|it| &calls.all[it]).filter(|it| it.node == call.node).flat_map(|it| &it.changes);
            let removals = call.changes.iter().filter(|it| {
                it.is_regression() && (added.clone().any(|own| it.removes(own)) || call.answers(&it.was))
            });
            transient_fields.extend(removals.map(Change::field));
        }
        let notes = vec![Note::default(); calls.all.len()];
        Self {
            narrator,
            source,
            calls,
            notes,
            requests,
            victim: None,
            data,
            reader: None,
            usual_lines: None,
            writers,
            change_counts,
            transient_fields,
        }
    }

    pub fn call(&self, index: usize) -> &'a Call {
        &self.calls.all[index]
    }

    /// The calls that meet a condition, in order, each with its index.
    pub fn select<F: Fn(&Call) -> bool>(
        &self,
        is_wanted: F,
    ) -> impl DoubleEndedIterator<Item = (usize, &'a Call)> + use<'a, F> {
        self.calls.all.iter().enumerate().filter(move |(_, call)| is_wanted(call))
    }

    /// The changes of `node` before the call at `end`, latest first, each with the index of its call.
    pub fn changes_before(
        &self,
        node: ActorId,
        end: usize,
    ) -> impl Iterator<Item = (usize, &'a Change)> + Clone {
        let (calls, own) = (self.calls, self.writers.get(&node).map_or(&[][..], Vec::as_slice));
        let earlier = own[..own.partition_point(|it| *it < end)].iter().rev().take(MAX_CALLS_SEARCHED);
        earlier.flat_map(move |index| calls.all[*index].changes.iter().map(|change| (*index, change)))
    }

    /// The call that responds to `request`.
    pub fn responder(&self, request: &OperationRecord) -> Option<usize> {
        self.calls.senders.get(&self.narrator.failure.delivered(request.completed_by?)?.0).copied()
    }

    /// The first call that handles `request`.
    pub fn receiver(&self, request: &OperationRecord) -> Option<usize> {
        let is_it = |call: &Call| {
            call.message().is_some_and(|it| {
                it.arrow.from == request.client
                    && it.arrow.sent_by >= request.invoked_by
                    && request.completed_by.is_none_or(|end| it.arrow.sent_by < end)
            })
        };
        Some(self.select(is_it).next()?.0)
    }

    /// Whether `call` uses `field`. Without the source, that is assumed.
    pub fn reads(&self, call: &Call, field: &str) -> bool {
        call.lines.is_empty() || call.lines.iter().any(|line| self.source.reads(*line, field))
    }

    /// Whether an error in `call` stops its node.
    pub fn fails(&self, call: &Call) -> bool {
        self.narrator.evidence.rules_in(call.event).iter().any(|it| it.rule_id == "error")
    }

    /// The line at which an error in `call` stops its node.
    pub fn error_line(&self, call: &Call) -> Option<u32> {
        let fact =
            self.narrator.failure.trace.facts.iter_for_event(call.event).find(|it| it.name == "fails")?;
        let Value::Int(line) = fact.values.first()? else { return None };
        u32::try_from(*line).ok()
    }

    pub fn has_data(&self, json: &Json) -> bool {
        self.data.iter().any(|datum| datum.is_in(json))
    }

    pub fn moves_data(&self, change: &Change) -> bool {
        self.data.iter().any(|datum| datum.around(change) != [false; 2])
    }

    pub fn is_routine(&self, call: &Call, change: &Change) -> bool {
        let is_frequent = self.change_counts.get(&(call.node, &change.path[..])) > Some(&ROUTINE_COUNT);
        (is_frequent || change.was.is_null() && change.now == 0) && !self.moves_data(change)
    }

    /// Whether the node later returns the value that `change` sets, in a response that shows the failure.
    pub fn is_reported(&self, index: usize, change: &Change) -> bool {
        let responders = self.requests.iter().filter_map(|it| self.responder(it)).filter(|it| *it > index);
        let own = responders.map(|it| self.call(it)).filter(|it| it.node == self.call(index).node);
        own.filter_map(Call::response).any(|it| it.body.get(change.field()) == Some(&change.now))
    }

    /// Whether `change` is in the entry of a peer that has served none of the witnesses.
    pub fn concerns_bystander(&self, change: &Change) -> bool {
        let peer = change.path.get(1).and_then(|it| it.parse::<ActorId>().ok()).filter(|it| it.is_node());
        let requests = self.requests.iter().chain(&self.victim);
        peer.is_some() && self.reader.is_some() && requests.into_iter().all(|it| it.answered_by != peer)
    }

    /// Whether `change` only keeps track of a request in progress.
    pub fn is_transient(&self, change: &Change) -> bool {
        self.transient_fields.contains(change.field())
    }

    /// The lines of `call` that run only because of the faults.
    pub fn unusual_lines(&self, call: &Call) -> impl Iterator<Item = u32> {
        let is_unusual = |line: &u32| self.usual_lines.as_ref().is_some_and(|it| !it.contains(line));
        call.lines.iter().copied().filter(is_unusual).filter(|line| !self.source.is_boilerplate(*line))
    }

    /// Notes that the call at `index` leads to the harm.
    pub fn reach(&mut self, index: usize, closeness: i32) -> &mut Note {
        let note = &mut self.notes[index];
        note.closeness = note.closeness.max(closeness);
        note
    }

    pub fn anchor(&mut self, index: Option<usize>, closeness: i32) {
        index.into_iter().for_each(|index| self.reach(index, closeness).is_anchor = true);
    }

    /// Notes a sign of trouble in the call at `index`.
    pub fn flag(&mut self, index: usize, points: i32, remark: Option<String>) -> &mut Note {
        let note = self.reach(index, MIN_SCORE);
        note.remark =
            if points >= note.points { remark.or(note.remark.take()) } else { note.remark.take().or(remark) };
        note.points = note.points.max(points);
        note
    }

    /// Returns the indices of the calls to tell, most telling first. A pothole strikes in the events of `strikes`.
    pub fn rank(&mut self, strikes: &[EventId]) -> Vec<usize> {
        self.reader =
            self.requests.last().filter(|it| crate::outage::is_read(it)).and_then(|it| self.receiver(it));
        self.find_anchors();
        strikes.iter().for_each(|it| self.anchor(self.calls.at(*it), CLOSEST));
        strikes.iter().filter_map(|it| self.calls.at(*it)).for_each(|it| _ = self.flag(it, CLOSEST, None));
        self.follow_lost_effect();
        self.slice_response();
        self.find_repeated_addition();
        self.follow_repeated_write();
        self.check_raft();
        for index in (0..self.notes.len()).rev() {
            self.check_call(index);
            if self.notes[index].closeness > 0 {
                self.trace_back(index);
            }
        }
        self.find_abandoned_change();
        let mut scores = Vec::from_iter((0..self.notes.len()).map(|index| (self.score(index), index)));
        scores.retain(|(score, _)| *score >= MIN_SCORE);
        let mut told = Vec::new();
        while let Some(&(score, best)) =
            scores.iter().max().filter(|_| told.len() < MAX_CALLS_TOLD - usize::from(!strikes.is_empty()))
            && score >= MIN_SCORE
        {
            told.push(best);
            scores.retain(|(_, index)| *index != best);
            scores.iter_mut().for_each(|(score, index)| *score -= self.overlap(best, *index));
        }
        // A stale read cannot be understood without knowing that the node answered it from its own state.
        let local_read = self.reader.filter(|it| self.call(*it).response().is_some() && !told.contains(it));
        if let Some(read) = local_read.filter(|_| strikes.is_empty() && self.victim.is_none()) {
            told.truncate(MAX_CALLS_TOLD - 1);
            told.push(read);
        }
        told
    }

    fn find_anchors(&mut self) {
        let failure = self.narrator.failure;
        let is_decisive = |call: &Call| {
            !matches!(call.input, Input::Timer)
                || !call.changes.is_empty()
                || call.log.is_some()
                || self.fails(call)
        };
        self.anchor(
            self.calls
                .at(failure.harm.event)
                .filter(|it| !failure.is_deadline() && is_decisive(self.call(*it))),
            CLOSEST,
        );
        for request in self.narrator.told_requests() {
            let ends = [self.receiver(request), self.responder(request)];
            ends.into_iter().flatten().for_each(|it| _ = self.reach(it, MIN_SCORE));
            // A read that the failure needs is usually the other side of a contradiction.
            self.anchor(
                ends[1].filter(|_| {
                    request.input.is_empty() && !request.output.is_empty() && request.function != "generate"
                }),
                CLOSEST - 2,
            );
        }
        for (age, request) in self.requests.clone().into_iter().rev().enumerate() {
            let root = self.receiver(request);
            let last = || {
                self.select(|it| Some(it.root) == root && !it.lines.is_empty() && failure.is_deadline())
                    .next_back()
                    .map(|it| it.0)
            };
            // The client's own step says enough about a request that is acknowledged at once.
            let is_prompt = root.is_some()
                && self.responder(request) == root
                && !request.input.is_empty()
                && self.reader.is_none();
            let is_judged_by_log =
                self.calls.at(failure.harm.event).is_some_and(|it| self.call(it).log.is_some());
            let closeness =
                if is_prompt && is_judged_by_log { CLOSEST / 3 } else { CLOSEST - 2 * age.min(1) as i32 };
            self.anchor(self.responder(request).or_else(last), closeness);
            // A plain acknowledgement carries no data, so the handler had computed its response before it waited.
            let waited = self.responder(request).map(|it| self.call(it)).filter(|it| {
                it.message().is_some_and(Message::is_plain_ack)
                    && it.response().is_some_and(|it| !it.is_plain_ack())
            });
            self.anchor(waited.and_then(|it| self.call(it.cause?).cause).filter(|_| age == 0), CLOSEST);
        }
        let stuck = failure.descendants_of_stuck_request().into_iter().filter_map(|it| self.calls.at(it));
        self.anchor(stuck.rev().find(|it| !matches!(self.call(*it).input, Input::Synced)), CLOSEST);
        if let Some(first) = self.requests.first().filter(|_| failure.harm.is_about_progress()) {
            // The client's last request shows why it is still not served.
            let last =
                self.select(|it| it.message().is_some_and(|it| it.arrow.from == first.client)).next_back();
            self.anchor(last.map(|it| it.0), CLOSEST - 2);
        }
        // An unexpected response is often the answer to a retransmission.
        let error = self.calls.at(failure.harm.event).map(|it| self.call(it)).filter(|it| self.fails(it));
        self.anchor(
            error.map(|it| it.root).filter(|it| matches!(self.call(*it).input, Input::Timer)),
            CLOSEST - 2,
        );
        for subject in failure.subjects_of_harm() {
            let Subject::Actor(node) = *subject else { continue };
            // A textbook algorithm is judged by what its nodes log.
            let logs = Vec::from_iter(self.select(|it| it.node == node && it.log.is_some()));
            let has_data = |call: &Call| {
                call.log.iter().flat_map(|it| it.split(' ')).any(|it| self.has_data(&it.into()))
            };
            let is_judged =
                self.calls.all.last().is_some_and(|it| it.event == failure.harm.event && it.log.is_some());
            self.anchor(
                logs.iter().rfind(|it| has_data(it.1)).or(logs.last().filter(|_| is_judged)).map(|it| it.0),
                CLOSEST - 1,
            );
            if self.select(|it| it.node == node).any(|(index, _)| self.notes[index].is_anchor) {
                continue;
            }
            let mut own = self
                .changes_before(node, usize::MAX)
                .filter(|(index, it)| !self.is_routine(self.call(*index), it));
            let last = own.clone().find(|(_, it)| self.moves_data(it)).or_else(|| own.next()).map(|it| it.0);
            drop(own);
            self.anchor(last, CLOSEST - 2);
        }
    }

    /// Propagates a call's score to the call that sent its message, and to the last writers of the entries that it read.
    fn trace_back(&mut self, index: usize) {
        let (call, closeness) = (self.call(index), self.notes[index].closeness);
        // The sender of a harmful message has decided its contents.
        if self.loses(index) && !call.is_resumed() {
            let mut causes = std::iter::successors(call.cause, |it| self.call(*it).cause);
            let decision =
                causes.find(|it| !self.call(*it).changes.is_empty() && self.call(*it).cause.is_some());
            let points = if call.changes.iter().any(|it| self.moves_data(it)) { 6 } else { 1 };
            decision.into_iter().for_each(|it| _ = self.flag(it, points, None));
        }
        let text = match call.message() {
            Some(it) => format!("{} {}", it.arrow.from, it.body),
            None => String::from_iter(self.narrator.topic.actors.iter().map(|it| format!("{it} "))),
        };
        let keys = SortedSet::from_iter(words(&text));
        // Of a map, a handler usually reads the entry that its message names.
        let is_named = |change: &Change| {
            let key = change.path.get(usize::from(call.node.is_node()));
            key.is_some_and(|key| words(key).all(|word| keys.contains(word)))
        };
        if let Some(cause) = call.cause {
            let (sender, is_anchor) = (self.call(cause), self.notes[index].is_anchor);
            // The message reports a removal, or a node that passes on a response has left the decision to the one that it asked.
            let is_passed_on = is_anchor && call.is_resumed() && call.changes.is_empty();
            let is_reported = |it: &&Change| {
                (is_passed_on || it.is_regression() && is_named(it)) && !self.is_routine(sender, it)
            };
            let reported =
                Vec::from_iter(sender.changes.iter().filter(is_reported).map(|it| it.path.clone()));
            self.reach(cause, closeness - i32::from(!call.changes.is_empty() || is_anchor))
                .paths
                .extend(reported);
            // Of two nodes in a conflict, one may have given the other its consent.
            let is_party = |node| {
                self.requests
                    .iter()
                    .any(|it| it.answered_by == Some(node) && it.input.is_empty() && it.output.is_empty())
            };
            if sender.message().is_some_and(|it| it.arrow.from == call.node)
                && sender.node != call.node
                && is_party(sender.node)
                && is_party(call.node)
                && closeness >= MIN_SCORE
            {
                let consent = call.message().map(|it| format!("it answers with {}", self.show(it)));
                self.flag(cause, 4, consent.filter(|_| !sender.changes.is_empty()));
            }
        }
        let earlier = self.changes_before(call.node, index);
        let fields = SortedSet::from_iter(earlier.clone().map(|(_, it)| it.field()));
        let mut read = Vec::new();
        for field in fields
            .into_iter()
            .filter(|field| self.reads(call, field) && !matches!(call.input, Input::Restart))
        {
            let all = earlier.clone().filter(|(_, it)| it.field() == field);
            let is_keyed = all.clone().any(|(_, it)| is_named(it)) || call.node.is_client();
            let all = all.filter(|(_, it)| {
                !is_keyed || is_named(it) || it.path.len() == 1 && call.node.is_node() || self.moves_data(it)
            });
            let mut ages = Vec::new();
            for (writer, change) in all {
                ages.extend((ages.last() != Some(&writer)).then_some(writer));
                let cost = if self.moves_data(change) { 1 } else { 2 * ages.len() as i32 };
                read.push((writer, change, cost + 3 * i32::from(self.is_routine(call, change))));
            }
        }
        drop(earlier);
        for (writer, change, cost) in read.into_iter().filter(|(.., cost)| *cost < closeness) {
            let is_source = self.notes[index].is_anchor && call.response().is_some() && cost <= 2;
            let note = self.reach(writer, closeness - cost);
            note.is_source |= is_source;
            if closeness - cost + 2 >= note.closeness && !note.paths.contains(&change.path) {
                note.paths.push(change.path.clone());
            }
        }
    }

    /// Whether the call at `index` takes away something on which the harm depends.
    pub fn loses(&self, index: usize) -> bool {
        let (call, paths) = (self.call(index), &self.notes[index].paths);
        let is_loss =
            |it: &Change| it.is_regression() && paths.contains(&it.path) && !self.is_routine(call, it);
        call.changes.iter().any(|it| is_loss(it) && !self.is_transient(it))
    }

    fn score(&self, index: usize) -> i32 {
        let (call, note) = (self.call(index), &self.notes[index]);
        if note.closeness == 0 || call.node.is_client() && note.points == 0 {
            return 0;
        }
        let lasting = || call.changes.iter().filter(|it| !self.is_transient(it));
        let has_data = lasting().any(|it| self.moves_data(it));
        let is_relay = !has_data
            && lasting().all(|it| !note.paths.contains(&it.path))
            && note.points == 0
            && call.log.is_none();
        let is_unusual = self.unusual_lines(call).next().is_some() && !matches!(call.input, Input::Restart);
        let is_ordinary = !note.is_anchor && note.points == 0 && !has_data;
        let signs = [
            (has_data, 3),
            (has_data && lasting().all(|it| self.concerns_bystander(it)), -3),
            (self.loses(index), 4),
            (is_unusual && note.points == 0, 4),
            (self.narrator.failure.oddity_of(call.event).is_some() && !call.changes.is_empty(), 4),
            (is_relay && !note.is_anchor, -7),
            // How a read makes its way through the protocol rarely decides its result.
            (is_ordinary && self.reader == Some(call.root), -5),
            (is_ordinary && call.log.is_none() && Some(call.event) < self.narrator.failure.first_fault(), -3),
            // The client's own step says as much.
            (is_relay && call.is_resumed() && call.response().is_some_and(Message::is_plain_ack), -8),
        ];
        note.closeness + note.points + total(signs)
    }

    /// How much less the call at `other` adds to a story that has the one at `told`.
    fn overlap(&self, told: usize, other: usize) -> i32 {
        let ([one, next], is_anchor) = ([self.call(told), self.call(other)], self.notes[other].is_anchor);
        let kind = |call: &'a Call| (&call.lines, call.message().map(|it| &it.body["type"]));
        // Replicas do the same with the same data, and a node may do it again.
        let is_copy = |it: &Change| {
            one.changes.iter().any(|own| (&own.path, &own.was, &own.now) == (&it.path, &it.was, &it.now))
        };
        let copies = next.changes.iter().filter(|it| is_copy(it)).count();
        let is_echo = copies > 0
            && (one.node != next.node || copies == next.changes.len() && kind(one).1 == kind(next).1)
            && !self.notes[other].is_source;
        let is_alike = kind(one) == kind(next) && next.node.is_node();
        let penalty = total([(is_alike, 2), (is_echo || one.root == next.root && is_alike, 6)]);
        let remark = &self.notes[other].remark;
        match remark {
            _ if is_anchor => 0,
            // Each of two nodes answers the other.
            Some(_)
                if [[one, next], [next, one]]
                    .iter()
                    .all(|[it, peer]| it.message().is_some_and(|it| it.arrow.from == peer.node)) =>
            {
                0
            }
            Some(_) => 4 * penalty * i32::from(*remark == self.notes[told].remark),
            None => penalty,
        }
    }
}
