//! Finds the calls at which a failure shows, and keeps what is known about each call that leads to them.

use super::super::steps::Narrator;
use super::super::topic::actor_of;
use super::calls::{Call, Calls, Input};
use super::changes::Change;
use super::drops::Stranded;
use super::source::Source;
use super::trail::Distance;
use super::value::written_values;
use crate::debug::{Path, Tree};
use sim::ids::{ActorId, EventId, MessageId};
use sim::time::Span;
use sim::trace::subject::Subject;
use sim::trace::timeline_data::OperationRecord;

/// A story includes at most this many calls.
pub(super) const MAX_CALLS: usize = 6;
/// A node is said to have stopped changing only after this long.
const LONG_TIME: Span = Span::secs(1);

/// The part of a call from which its causes are followed.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Lead {
    /// The response, or the other message, that it sends with this ID.
    Response(MessageId),
    /// The state changes that the call's step describes.
    Changes,
    /// The line at which an error stopped it.
    Error,
    /// The last conditions that it tested, which are why it did no more.
    LastConditions,
    /// The test in this step of its event.
    Test { step: u32, outcome: Option<bool> },
    /// The message that it received.
    Message,
    /// Its request to this node, if that times out.
    RequestTo(ActorId),
}

/// A line that a step may quote.
pub(super) struct Quote {
    pub line: u32,
    /// The index of the step in its event.
    pub step: u32,
    /// The values that it read, and its outcome if it is a condition.
    pub comment: String,
    pub distance: Distance,
    /// Whether it only passes a value from one line to another.
    pub is_dull: bool,
    /// Whether it combines a part of the call's message with another variable.
    pub uses_message: bool,
}

impl Quote {
    pub fn bare(line: u32, step: u32) -> Self {
        let distance = Distance { lines: 1, ..Distance::default() };
        Self { line, step, comment: String::new(), distance, is_dull: false, uses_message: false }
    }
}

/// What a step says about one call.
#[derive(Default)]
pub(super) struct Note {
    /// The index of the call.
    pub call: usize,
    /// Each lead, and whether it is followed beyond this call.
    pub leads: Vec<(Lead, bool)>,
    /// The entries whose changes bear on the failure.
    pub paths: Vec<Path>,
    pub quotes: Vec<Quote>,
    /// The request whose timeout resumes the call.
    pub timeout: Option<MessageId>,
    /// Something else that the recorded calls show.
    pub remark: Option<String>,
}

pub(super) struct Inquiry<'a> {
    pub narrator: &'a Narrator<'a>,
    pub source: &'a Source<'a>,
    pub calls: &'a Calls,
    /// The calls to include in the story, most relevant first.
    pub notes: Vec<Note>,
    /// The witnesses, and the last request of each other client that the violation names.
    pub requests: Vec<&'a OperationRecord>,
    /// The values that those requests write, or that the violation names.
    pub values: Vec<Tree>,
    /// A lost value that a test may have dropped.
    pub stranded: Option<Stranded>,
}

impl<'a> Inquiry<'a> {
    pub fn new(narrator: &'a Narrator<'a>, source: &'a Source<'a>, calls: &'a Calls) -> Self {
        let (failure, mut requests) = (narrator.failure, narrator.witnesses.clone());
        let mut values = Vec::from_iter(requests.iter().flat_map(|it| written_values(it)));
        for subject in failure.subjects_of_harm() {
            match subject {
                Subject::Text(text) => values.push(Tree::Text(text.clone())),
                Subject::Actor(client) if requests.iter().all(|it| it.client != *client) => {
                    let mut all = failure.trace.timeline.operations.iter();
                    let last = all.rfind(|it| it.client == *client && it.invoked_by < failure.harm.event);
                    requests.splice(..0, last);
                }
                _ => {}
            }
        }
        Self { narrator, source, calls, notes: Vec::new(), requests, values, stranded: None }
    }

    pub fn call(&self, index: usize) -> &'a Call {
        &self.calls.all[index]
    }

    pub fn includes(&self, index: usize) -> bool {
        self.notes.iter().any(|it| it.call == index)
    }

    /// Adds the call at `index` to the story, and returns its note.
    pub fn note(&mut self, index: usize) -> &mut Note {
        let at = self.notes.iter().position(|it| it.call == index).unwrap_or(self.notes.len());
        self.notes.extend((at == self.notes.len()).then(|| Note { call: index, ..Note::default() }));
        &mut self.notes[at]
    }

    /// Adds a call to the story, together with the causes of `lead`.
    pub fn follow(&mut self, index: Option<usize>, lead: Lead) {
        index.into_iter().for_each(|index| self.note(index).leads.push((lead, true)));
    }

    /// The call that responds to `request`, and its response.
    pub fn response(&self, request: &OperationRecord) -> Option<(usize, MessageId)> {
        let (id, _) = self.narrator.failure.trace.delivered(request.completed_by?)?;
        Some((*self.calls.senders.get(&id)?, id))
    }

    pub fn responder(&self, request: &OperationRecord) -> Option<usize> {
        Some(self.response(request)?.0)
    }

    /// The first call that handles `request`.
    pub fn receiver(&self, request: &OperationRecord) -> Option<usize> {
        let first = self.calls.all.partition_point(|it| it.event < request.invoked_by);
        let is_it = |call: &Call| {
            call.message().is_some_and(|it| {
                it.arrow.from == request.client
                    && it.arrow.sent_by >= request.invoked_by
                    && request.completed_by.is_none_or(|end| it.arrow.sent_by < end)
            })
        };
        Some(first + self.calls.all[first..].iter().position(is_it)?)
    }

    /// Whether `call` is a restart, or handles a message that is late or duplicated.
    pub fn follows_fault(&self, call: &Call) -> bool {
        matches!(call.input, Input::Restart) || self.narrator.failure.oddity_of(call.event).is_some()
    }

    /// Whether an error in `call` stops its node.
    pub fn fails(&self, call: &Call) -> bool {
        self.narrator.evidence.rules_in(call.event).iter().any(|it| it.rule_id == "error")
    }

    /// Notes the calls in which the harm shows, and the events of `strikes`, in which a pothole acts.
    pub fn find_symptoms(&mut self, strikes: &[EventId]) {
        let failure = self.narrator.failure;
        strikes.iter().for_each(|it| self.follow(self.calls.at(*it), Lead::Changes));
        let last = self.calls.at(failure.harm.event).filter(|_| !failure.is_deadline());
        match last.map(|it| self.call(it)) {
            Some(call) if self.fails(call) => return self.follow(last, Lead::Error),
            Some(call) if !call.changes.is_empty() || call.log.is_some() => self.follow(last, Lead::Changes),
            _ => {}
        }
        let last = last.filter(|it| self.includes(*it));
        for request in self.requests.clone().into_iter().rev() {
            match self.response(request) {
                Some((index, id)) if request.is_ok() || last.is_none() => {
                    self.follow(Some(index), Lead::Response(id))
                }
                _ if !request.is_ok() && last.is_none() => self.follow_stall(request),
                _ => {}
            }
        }
        if self.requests.is_empty() {
            let stuck = failure.descendants_of_stuck_request().into_iter().filter_map(|it| self.calls.at(it));
            self.follow(stuck.max(), Lead::LastConditions);
        }
        // A response has a trail of its own, unless it is an error and there is no source code to follow it through.
        let is_revealing = |it: &&OperationRecord| {
            it.completed_by == Some(failure.harm.event) && self.response(it).is_some()
        };
        let revealing = self.requests.iter().copied().find(is_revealing);
        let has_trail = revealing.is_some_and(|it| it.is_ok() || self.source.has_dataflow());
        let detection = last.map(|it| self.call(it));
        let mut nodes =
            Vec::from_iter(failure.subjects_of_harm().filter_map(actor_of).filter(|it| it.is_node()));
        // If the violation names no other node, the other side is whichever has last changed the same fields.
        if let Some(own) = detection.filter(|own| nodes.iter().all(|it| *it == own.node)) {
            let rival = self.calls.last(&|it| it.node != own.node && it.changes_same_field_as(own));
            nodes.extend(rival.map(|it| self.call(it).node));
        }
        for node in nodes.into_iter().filter(|_| !has_trail) {
            self.follow_named_node(node, detection);
        }
        if !failure.has_proof() {
            self.follow_consent();
        }
    }

    /// If two nodes conflict over the same fields, notes why each sent the last message that changed those fields on the other.
    fn follow_consent(&mut self) {
        let sides = Vec::from_iter(self.notes.iter().map(|it| (it.call, self.call(it.call))));
        for &(index, own) in &sides {
            let rivals = sides.iter().filter(|(_, it)| it.node != own.node && it.changes_same_field_as(own));
            let is_from_rival = |call: &Call| rivals.clone().any(|(_, it)| call.sender() == Some(it.node));
            let is_it = |it: &Call| it.node == own.node && it.changes_same_field_as(own) && is_from_rival(it);
            if let Some(call) = self.calls.last_before(index, &is_it).map(|it| self.call(it)) {
                call.message().into_iter().for_each(|it| self.follow(call.cause, Lead::Response(it.id)));
            }
        }
    }

    /// Notes a restart that removes an entry which a call in the story creates again. No line removes that entry, so no trail leads there.
    pub fn find_forgetful_restart(&mut self) {
        let mut restarts = self.notes.iter().filter_map(|note| {
            let own = self.call(note.call);
            let is_shared = |lost: &Change| {
                lost.now.is_none() && own.changes.iter().any(|it| it.was.is_none() && it.path == lost.path)
            };
            self.calls.last_before(note.call, &|it| {
                it.node == own.node && matches!(it.input, Input::Restart) && it.changes.iter().any(is_shared)
            })
        });
        if let Some(index) = restarts.next() {
            self.note(index);
        }
    }

    /// Notes the last call that `request` led to and, if its client is still not served, the call that handles the client's last request.
    fn follow_stall(&mut self, request: &OperationRecord) {
        let root = self.receiver(request);
        let last = self.calls.last(&|it| Some(it.root) == root);
        self.follow(last.and_then(|it| self.calls.at(self.call(it).event)), Lead::LastConditions);
        if self.narrator.failure.harm.is_about_progress() {
            let latest = self.calls.last(&|it| it.sender() == Some(request.client));
            self.follow(latest, Lead::LastConditions);
        }
    }

    /// Notes how a node that the violation names came to its state. `detection` is the call after which the violation was found.
    fn follow_named_node(&mut self, node: ActorId, detection: Option<&Call>) {
        let last = |test: &dyn Fn(&Call) -> bool| self.calls.last(&|it| it.node == node && test(it));
        // A textbook algorithm is judged by what its nodes log.
        let is_named = |word: &str| self.values.contains(&Tree::Text(word.into()));
        let any_log = last(&|it| it.log.is_some()).filter(|_| detection.is_some_and(|it| it.log.is_some()));
        let logged = last(&|it| it.log.as_ref().is_some_and(|it| it.split(' ').any(is_named))).or(any_log);
        // The other side of a conflict is the last change of the same entries.
        let is_contested = |call: &Call| detection.is_some_and(|it| call.changes_same_field_as(it));
        let changed = last(&|it| !it.changes.is_empty() && !matches!(it.input, Input::Start));
        let is_stored = |change: &Change| self.values.iter().any(|value| change.gains(value, false));
        let stored = last(&|call| call.changes.iter().any(is_stored));
        let counterpart = detection.and_then(|it| self.counterpart(it)).map(|(_, index)| index);
        let counterpart = counterpart.filter(|index| self.call(*index).node == node);
        let found = logged.or(counterpart).or_else(|| last(&is_contested));
        self.follow(found.or(stored), Lead::Changes);
        // If a node has not done what it should have, the story shows the last thing that it did.
        let changed = changed.filter(|_| found.is_none());
        let has_conditions = self.source.has_dataflow() && detection.is_none();
        self.follow(changed, if has_conditions { Lead::LastConditions } else { Lead::Changes });
        let failure = self.narrator.failure;
        if let Some(index) = changed.filter(|_| detection.is_none())
            && failure.trace.time_of(self.call(index).event) + LONG_TIME < failure.harm.at
        {
            self.note(index).remark = Some(format!("{node}'s state does not change again"));
        }
    }
}
