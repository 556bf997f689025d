//! Follows a value through changes of state and messages, by exact equality. This needs no source code, so it works for any program.
//!
//! Two equal values may be unrelated. That can make a step less telling, but not false, because a step only says where the value occurs.

use super::super::anomaly::find_missed_operation;
use super::super::topic::written_steps;
use super::calls::{Call, Input, Message};
use super::changes::{Change, contains, contents, is_scalar, items};
use super::inquiry::{Inquiry, Lead, MAX_CALLS_TOLD};
use super::printer::show_path;
use crate::debug::{Key, Path, Tree};
use crate::outage::is_read;
use sim::ids::ActorId;
use sim::timeline_data::{OperationRecord, Value};

/// How many of a counter's additions are tested for being the one that a read has missed.
const MAX_ADDITIONS_FOLLOWED: usize = 50;

/// The values that `operation` writes.
pub(super) fn written_values(operation: &OperationRecord) -> Vec<Tree> {
    let in_steps = written_steps(operation).into_iter().map(|[.., value]| value);
    let last = operation.input.iter().rfind(|it| !matches!(it, Value::List(_)));
    let to_tree = |value: &Value| match value {
        Value::Int(number) => Some(Tree::Int(*number)),
        Value::Text(text) => Some(Tree::Text(text.clone())),
        _ => None,
    };
    in_steps.chain(last).filter(|_| !is_read(operation)).filter_map(to_tree).collect()
}

/// An acknowledged write, as it appears in states and messages.
struct Write {
    value: Tree,
    /// Whether it is an element of a set, which a program may keep as a dictionary's key.
    is_element: bool,
    /// The index of the call that first stores it or, if none does, that receives it.
    origin: usize,
    /// For an addition to a counter, the entry whose new total is `value`.
    total: Option<Path>,
}

impl Write {
    fn is_in(&self, message: &Message) -> bool {
        contains(&message.body, &self.value, self.is_element)
    }

    fn is_gained(&self, change: &Change) -> bool {
        change.holds(&self.value, self.is_element) == [false, true]
    }
}

/// What became of a write before a read that lacks it. Calls are given by their indices.
#[derive(Default)]
struct Fate<'a> {
    /// The entries that hold it at the end, each with the call that put it there.
    copies: Vec<(usize, &'a Change)>,
    /// The changes that removed it from an entry.
    losses: Vec<(usize, &'a Change)>,
    /// The calls that received it and did nothing with it.
    refusals: Vec<usize>,
    /// Whether a message to the reader contained it, or was too long to tell.
    may_have_arrived: bool,
}

impl<'a> Inquiry<'a> {
    /// If the harm is that a read lacks an acknowledged write, follows that write forwards.
    pub(super) fn follow_lost_write(&mut self) -> Option<()> {
        let read =
            *self.requests.last().filter(|it| written_values(it).is_empty() && it.function != "txn")?;
        let answer = self.responder(read)?;
        let is_write = |it: &&OperationRecord| it.is_ok() && written_values(it).len() == 1;
        let missed = find_missed_operation(&self.requests).filter(is_write);
        let (request, write, fate) = match missed.or_else(|| self.requests.iter().copied().rfind(is_write)) {
            Some(request) => {
                let write = self.locate_value(request)?;
                let fate = self.fate_of(&write, answer);
                (request, write, fate)
            }
            None => self.find_lost_addition(read, answer)?,
        };
        self.requests.splice(..0, self.requests.iter().all(|it| it.id != request.id).then_some(request));
        self.values.push(write.value.clone());
        let is_gone = self.is_gone_from(self.call(answer).node, &fate);
        // The trail of an acknowledgement, or of a collection that lacks the value, leads to the values that did arrive.
        let is_aside = |lead: &Lead, call: usize| {
            matches!(lead, Lead::Response(_)) && (call != answer || is_gone && request.function != "write")
        };
        for note in self.notes.iter_mut().filter(|_| matches!(request.function, "add" | "send")) {
            note.leads.iter_mut().for_each(|(lead, is_followed)| *is_followed &= !is_aside(lead, note.call));
        }
        self.tell_fate(&write, &fate, answer);
        Some(())
    }

    /// The changes that the calls which descend from `request` make.
    fn effects_of(&self, request: &OperationRecord) -> impl Iterator<Item = (usize, &'a Change)> + use<'a> {
        let root = self.receiver(request);
        let calls = self.calls.all.iter().enumerate().skip(root.unwrap_or(usize::MAX));
        let calls = calls.filter(move |(_, call)| Some(call.root) == root);
        calls.flat_map(|(index, call)| call.changes.iter().map(move |change| (index, change)))
    }

    fn locate_value(&self, request: &OperationRecord) -> Option<Write> {
        let (value, origin) = (written_values(request).pop()?, self.receiver(request)?);
        let write = Write { value, is_element: request.function == "add", origin, total: None };
        let stored = self.effects_of(request).find(|(_, change)| write.is_gained(change));
        Some(Write { origin: stored.map_or(origin, |it| it.0), ..write })
    }

    /// A wrong sum does not say which addition it lacks. This finds the largest one whose new total is lost or never reaches the reader.
    fn find_lost_addition(
        &self,
        read: &OperationRecord,
        answer: usize,
    ) -> Option<(&'a OperationRecord, Write, Fate<'a>)> {
        let operations = self.narrator.failure.trace.story.operations.iter().rev();
        let is_earlier = |it: &&OperationRecord| it.is_ok() && it.completed_by < Some(read.invoked_by);
        let additions = operations.filter(|it| it.function == "add").filter(is_earlier);
        let follow = |request: &'a OperationRecord| {
            let [Value::Int(delta)] = request.input[..] else { return None };
            let (origin, change, total) = self.effects_of(request).find_map(|(index, change)| {
                let Some(Tree::Int(now)) = change.now else { return None };
                let was = if let Some(Tree::Int(was)) = change.was { was } else { 0 };
                (now.abs_diff(was) == delta.unsigned_abs()).then_some((index, change, now))
            })?;
            let write = Write {
                value: Tree::Int(total),
                is_element: false,
                origin,
                total: Some(change.path.clone()),
            };
            let fate = self.fate_of(&write, answer);
            // A later addition at the same node replaces the total with one that includes it.
            let is_current = fate.copies.iter().any(|it| it.0 == origin)
                || fate.losses.iter().any(|it| it.1.is_regression() || delta < 0);
            (is_current && self.is_gone_from(self.call(answer).node, &fate))
                .then_some((delta.unsigned_abs(), (request, write, fate)))
        };
        let is_sum = matches!(read.output[..], [Value::Int(_)]);
        let found = additions.filter(|_| is_sum).take(MAX_ADDITIONS_FOLLOWED).filter_map(follow);
        found.max_by_key(|(size, _)| *size).map(|(_, it)| it)
    }

    fn is_gone_from(&self, node: ActorId, fate: &Fate<'_>) -> bool {
        fate.copies.iter().all(|(index, _)| self.call(*index).node != node)
    }

    /// Follows `write` up to the call at `answer`, which responds to the read.
    fn fate_of(&self, write: &Write, answer: usize) -> Fate<'a> {
        let (mut fate, reader) = (Fate::default(), self.call(answer).node);
        for (index, call) in self.calls.all.iter().enumerate().take(answer + 1).skip(write.origin) {
            let is_received = call.message().is_some_and(|it| write.is_in(it));
            let is_unknown = call.message().is_some_and(|it| it.body == Tree::Null);
            fate.may_have_arrived |= call.node == reader && (is_received || is_unknown);
            let is_holder = !self.is_gone_from(call.node, &fate);
            let is_addition =
                write.total.is_some() && self.call(call.root).sender().is_some_and(ActorId::is_client);
            for change in &call.changes {
                let is_same_entry = |(other, copy): &(usize, &Change)| {
                    self.call(*other).node == call.node
                        && copy.path.iter().zip(&change.path).all(|(a, b)| a == b)
                };
                let is_gained = match &write.total {
                    Some(path) if index == write.origin => change.path == *path,
                    Some(_) => is_received && write.is_gained(change),
                    None => (is_received || is_holder || index == write.origin) && write.is_gained(change),
                };
                if is_gained {
                    fate.copies.push((index, change));
                } else if change.holds(&write.value, write.is_element) == [true, false]
                    && fate.copies.iter().any(is_same_entry)
                {
                    fate.copies.retain(|it| !is_same_entry(it));
                    fate.losses.extend((!is_addition).then_some((index, change)));
                }
            }
            let is_idle = call.changes.is_empty() && !call.sends.iter().any(|it| write.is_in(it));
            let is_new = !is_holder || call.node == reader && write.total.is_none() && !write.is_element;
            if is_received
                && is_idle
                && is_new
                && index != answer
                && self.calls.states.contains_key(&call.node)
            {
                fate.refusals.push(index);
            }
        }
        fate
    }

    fn tell_fate(&mut self, write: &Write, fate: &Fate<'a>, answer: usize) {
        let (holder, reader) = (self.call(write.origin).node, self.call(answer).node);
        let stored = self.call(write.origin).changes.iter().filter(|it| write.is_gained(it));
        let note = self.note(write.origin);
        note.paths.extend(
            write.total.clone().map_or_else(|| stored.map(|it| it.path.clone()).collect(), |it| vec![it]),
        );
        note.leads.push((Lead::Changes, false));
        let value = self.printer().show(&write.value);
        let copy = fate.copies.iter().find(|(index, _)| self.call(*index).node == reader);
        let has_arrived = fate.may_have_arrived || holder == reader;
        self.note(answer).remark = match copy {
            Some((_, change)) => Some(format!("{value} is in its {}", show_path(&change.path))),
            None => (!has_arrived).then(|| format!("no message that contains {value} has reached {reader}")),
        };
        // A removal matters most at the reader or a service, and next in an entry that is kept for the reader, such as an outbox.
        let own_key = Key::text(&reader.to_string());
        let loss = fate.losses.iter().filter(|it| it.0 != answer).max_by_key(|(index, change)| {
            let node = self.call(*index).node;
            (
                node == reader || node.is_client(),
                change.holds(&Tree::Text(reader.to_string().into()), true)[0]
                    || change.path.contains(&own_key),
            )
        });
        // A node that has received the value no longer needs it to be sent, so that removal is no loss.
        let calls = &self.calls.all;
        let is_reader_or_service =
            |index: usize| calls[index].node == reader || calls[index].node.is_client();
        let loss = loss.filter(|it| !has_arrived || is_reader_or_service(it.0) || fate.refusals.is_empty());
        let is_unheeded = |it: &usize| {
            self.call(*it).node == reader || !has_arrived && self.is_gone_from(self.call(*it).node, fate)
        };
        let refusal =
            fate.refusals.iter().copied().filter(is_unheeded).min_by_key(|it| self.call(*it).node != reader);
        if let Some(&(index, change)) = loss {
            self.note(index).paths.push(change.path.clone());
            self.follow(
                Some(index),
                if self.call(index).node.is_client() { Lead::Message } else { Lead::Changes },
            );
        }
        if let Some(index) = refusal {
            self.follow(Some(index), Lead::LastConditions);
        }
        let is_explained = refusal.is_some()
            || loss.is_some_and(|(index, it)| is_reader_or_service(*index) || it.path.contains(&own_key));
        if !has_arrived && !is_explained {
            self.tell_silence(write, holder, answer);
        }
    }

    /// Notes the last chances that `holder` had to pass a write on to the node that makes the call at `answer`.
    fn tell_silence(&mut self, write: &Write, holder: ActorId, answer: usize) {
        let reader = self.call(answer).node;
        let last = |is_wanted: &dyn Fn(&Call) -> bool| self.calls.last_before(answer, is_wanted);
        let contact =
            |from, to| last(&|it| it.node == to && it.sender() == Some(from)).filter(|it| *it > write.origin);
        let (asked, heard) = (contact(reader, holder), contact(holder, reader));
        let timer = last(&|it| it.node == holder && matches!(it.input, Input::Timer));
        let request = last(&|it| it.node == reader && it.sends.iter().any(|it| it.arrow.to == holder));
        if self.source.has_dataflow() {
            let effect = |index: usize| {
                if self.call(index).changes.is_empty() { Lead::LastConditions } else { Lead::Changes }
            };
            let leads = [(asked, asked.map(effect)), (request.filter(|_| asked.is_none()), None)];
            for (index, lead) in leads {
                self.follow(index, lead.unwrap_or(Lead::LastConditions));
            }
            let is_pull = asked
                .is_some_and(|it| !self.call(self.call(it).root).sender().is_some_and(ActorId::is_client));
            self.follow(timer.filter(|it| !is_pull || self.call(*it).sends.is_empty()), Lead::LastConditions);
        } else {
            [asked, heard].into_iter().flatten().for_each(|index| _ = self.note(index));
        }
        if let Some(index) = timer.filter(|it| *it < write.origin && self.is_told(*it)) {
            self.note(index).remark = Some(format!("none of {holder}'s timers fires again"));
        }
    }

    /// Without dataflow, follows the values of each lead backwards: to the change that stored one, and to the node that had sent it.
    pub(super) fn follow_values_back(&mut self) {
        let mut next = 0;
        while let Some(note) = self.notes.get(next).filter(|_| self.notes.len() < MAX_CALLS_TOLD) {
            let (index, call) = (note.call, self.call(note.call));
            let (mut stored, mut sent) = (Vec::new(), Vec::new());
            for (lead, _) in note.leads.iter().filter(|(_, is_followed)| *is_followed) {
                let response = call.sends.iter().filter(|it| *lead == Lead::Response(it.id));
                stored.extend(response.flat_map(|it| contents(&it.body)).map(|(_, value)| value));
                let changes = self.changes_to_tell(note).into_iter().filter(|_| *lead == Lead::Changes);
                sent.extend(changes.filter_map(|it| it.now.as_ref()));
            }
            let sender = call.cause.filter(|it| self.call(*it).node != call.node);
            let restart = self
                .calls
                .last_before(index, &|it| it.node == call.node && matches!(it.input, Input::Restart));
            let sources =
                stored.into_iter().map(|it| (it, Some(index))).chain(sent.into_iter().map(|it| (it, sender)));
            let found = sources.filter_map(|(value, end)| self.last_gain(value, end?)).max_by_key(|it| it.0);
            if let Some((writer, change)) = found {
                self.note(writer).paths.push(change.path.clone());
                self.follow(Some(writer).filter(|it| *it != index), Lead::Changes);
            }
            let is_lossy = |it: &usize| self.call(*it).changes.iter().any(Change::is_regression);
            restart.filter(is_lossy).into_iter().for_each(|it| _ = self.note(it));
            next += 1;
        }
    }

    /// The last change, up to the call at `end`, by which that call's node gains `value` or, if it is a list, its last item.
    fn last_gain(&self, value: &Tree, end: usize) -> Option<(usize, &'a Change)> {
        let value = items(value).last().unwrap_or(value);
        let is_common = is_scalar(value) && !matches!(value, Tree::Int(_) | Tree::Text(_));
        let calls = self.calls.all[..=end].iter().enumerate().rev();
        let mut own = calls.filter(|(_, it)| it.node == self.call(end).node && !is_common);
        own.find_map(|(index, call)| {
            Some((index, call.changes.iter().find(|it| it.holds(value, false) == [false, true])?))
        })
    }
}
