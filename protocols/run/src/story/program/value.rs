//! Follows a value through changes of state and messages, by exact equality. This needs no source code, so it works for any program.
//!
//! Two equal values may be unrelated. That can make a step less useful, but not false, because a step only says where the value occurs.

use super::super::anomaly::find_missed_operation;
use super::super::topic::written_steps;
use super::calls::{Call, Input, Message};
use super::changes::{Change, contains, contents, field, is_scalar, items};
use super::drops::Stranded;
use super::inquiry::{Inquiry, Lead, MAX_CALLS};
use super::printer::show_path;
use crate::debug::{Key, Path, Tree};
use crate::sorting::SharedSort;
use crate::verdict::outage::is_read;
use sim::collections::ordered::SortedSet;
use sim::ids::ActorId;
use sim::trace::timeline_data::{OperationRecord, Value};

/// How many of a counter's additions are tested for being the one that a read has missed.
const MAX_ADDITIONS_FOLLOWED: usize = 50;
/// How many calls are searched for a test that drops a value.
const MAX_CALLS_SEARCHED: usize = 16;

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
        // A count that reaches the same number as an element of a set is not that element.
        let is_count = self.is_element && matches!(change.was, Some(Tree::Int(_)));
        !is_count && change.gains(&self.value, self.is_element)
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
    /// Whether a message to the reader contained it.
    has_arrived: bool,
    /// Whether a message to the reader was too long to inspect, or may have carried the value in an encoded form.
    is_uncertain: bool,
}

impl<'a> Inquiry<'a> {
    /// If the harm is that a read lacks an acknowledged write, follows that write forwards.
    pub(super) fn follow_lost_write(&mut self) -> Option<()> {
        let read =
            *self.requests.last().filter(|it| written_values(it).is_empty() && it.function != "txn")?;
        let mut answer = self.responder(read)?;
        let is_write = |it: &&OperationRecord| it.is_ok() && written_values(it).len() == 1;
        let missed = find_missed_operation(&self.requests).filter(is_write);
        let (request, write, fate) = match missed.or_else(|| self.requests.iter().copied().rfind(is_write)) {
            Some(request) => {
                let write = self.locate_value(request)?;
                answer = self.behind_gateway(answer, &write).unwrap_or(answer);
                let fate = self.fate_of(&write, answer);
                (request, write, fate)
            }
            None => self.find_lost_addition(read, answer)?,
        };
        self.requests.splice(..0, self.requests.iter().all(|it| it.id != request.id).then_some(request));
        self.values.push(write.value.clone());
        // The trail of an acknowledgement, or of a collection that lacks the value, leads only to the values that did arrive.
        if matches!(request.function, "add" | "send") {
            let is_gone = self.is_gone_from(self.call(answer).node, &fate);
            let has_crashed =
                fate.losses.iter().any(|(index, _)| matches!(self.call(*index).input, Input::Restart));
            let acknowledgement = self.responder(request);
            self.notes.retain(|it| Some(it.call) != acknowledgement || has_crashed || !is_gone);
            for note in self.notes.iter_mut().filter(|it| it.call != answer || is_gone) {
                let responses = note.leads.iter_mut().filter(|(lead, _)| matches!(lead, Lead::Response(_)));
                responses.for_each(|(_, is_followed)| *is_followed = false);
            }
        }
        self.note_fate(&write, &fate, answer);
        self.stranded = self.find_stranded(request, &write, &fate, answer);
        Some(())
    }

    /// If the call at `answer` only relays the response of the node that stored `write`, returns that node's call.
    fn behind_gateway(&self, answer: usize, write: &Write) -> Option<usize> {
        let (gateway, holder) = (self.call(answer).node, self.call(write.origin).node);
        let server = self
            .call(answer)
            .cause
            .filter(|index| self.call(*index).node == holder && *index > write.origin)?;
        let stores_it =
            |call: &Call| call.node == gateway && call.changes.iter().any(|change| write.is_gained(change));
        (holder != gateway && holder.is_node() && !self.calls.all.iter().any(stores_it)).then_some(server)
    }

    /// If `write` reaches the node that makes the call at `answer`, finds the calls in which that node may have dropped it.
    fn find_stranded(
        &self,
        request: &OperationRecord,
        write: &Write,
        fate: &Fate<'_>,
        answer: usize,
    ) -> Option<Stranded> {
        let reader = self.call(answer).node;
        let own = (write.origin..answer).filter(|index| self.call(*index).node == reader);
        let gains = own.clone().flat_map(|index| self.call(index).changes.iter().map(move |it| (index, it)));
        let gains = Vec::from_iter(gains.filter(|(_, change)| write.is_gained(change)));
        // A value that was passed from one field to another and then removed was not dropped on the way.
        let has_moved = gains.iter().any(|(_, change)| change.field() != gains[0].1.field());
        if write.total.is_some() || has_moved && fate.losses.iter().any(|it| self.call(it.0).node == reader) {
            return None;
        }

        let is_restart = |index: &usize| matches!(self.call(*index).input, Input::Restart);
        let stored = gains.iter().map(|(index, _)| *index).rfind(|index| !is_restart(index));
        let is_received = |index: &usize| self.call(*index).message().is_some_and(|it| write.is_in(it));
        // A call that changes nothing at all is a refusal. A node that has the value is right to ignore another copy.
        let active = own.filter(|index| !self.call(*index).changes.is_empty()).filter(|index| match stored {
            Some(stored) => *index == stored || *index > stored && !is_received(index),
            None => is_received(index),
        });
        let acknowledgement = self.responder(request);
        let mut calls = Vec::from_iter(active.take(MAX_CALLS_SEARCHED));
        calls.order_by(|index| (Some(*index) != acknowledgement, Some(*index) == stored));
        Some(Stranded { value: write.value.clone(), calls, acknowledgement })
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

    /// A wrong sum does not say which addition it lacks. Of those whose new total is lost or never reaches the reader, this finds the one
    /// that comes closest to the difference.
    fn find_lost_addition(
        &self,
        read: &OperationRecord,
        answer: usize,
    ) -> Option<(&'a OperationRecord, Write, Fate<'a>)> {
        let operations = self.narrator.failure.trace.timeline.operations.iter().rev();
        let is_earlier = |it: &&OperationRecord| it.is_ok() && it.completed_by < Some(read.invoked_by);
        let additions = operations.filter(|it| it.function == "add").filter(is_earlier);
        let delta_of =
            |it: &OperationRecord| if let [Value::Int(delta)] = it.input[..] { Some(delta) } else { None };
        let [Value::Int(sum)] = read.output[..] else { return None };
        let missing = additions.clone().filter_map(delta_of).map(i128::from).sum::<i128>() - i128::from(sum);
        let follow = |request: &'a OperationRecord| {
            let delta = delta_of(request).filter(|it| i128::from(it.signum()) == missing.signum())?;
            let (origin, change, total) = self.effects_of(request).find_map(|(index, change)| {
                let Some(Tree::Int(now)) = change.now else { return None };
                let was = if let Some(Tree::Int(was)) = change.was { was } else { 0 };
                (now.abs_diff(was) == delta.unsigned_abs()).then_some((index, change, now))
            })?;
            let (value, total) = (Tree::Int(total), Some(change.path.clone()));
            let write = Write { value, is_element: false, origin, total };
            let fate = self.fate_of(&write, answer);
            // A later addition at the same node replaces the total with one that includes it.
            let is_known =
                fate.copies.iter().any(|it| it.0 == origin) || fate.losses.len() + fate.refusals.len() > 0;
            (is_known && self.is_gone_from(self.call(answer).node, &fate))
                .then_some((missing.abs_diff(delta.into()), (request, write, fate)))
        };
        let found = additions.take(MAX_ADDITIONS_FOLLOWED).filter_map(follow);
        found.min_by_key(|(error, _)| *error).map(|(_, it)| it)
    }

    fn is_gone_from(&self, node: ActorId, fate: &Fate<'_>) -> bool {
        fate.copies.iter().all(|(index, _)| self.call(*index).node != node)
    }

    /// Follows `write` up to the call at `answer`, which responds to the read.
    fn fate_of(&self, write: &Write, answer: usize) -> Fate<'a> {
        let (mut fate, reader) = (Fate::default(), self.call(answer).node);
        let text = write.value.to_string().replace('"', "");
        // A field that had the same number before the write, such as a term, is something else.
        let earlier = self.calls.all[..write.origin].iter().flat_map(|it| &it.changes);
        let others = earlier.filter(|it| {
            it.path.len() == 1 && it.now.as_ref() == Some(&write.value) && write.total.is_none()
        });
        let others = SortedSet::from_iter(others.map(|it| &it.path));
        for (index, call) in self.calls.all.iter().enumerate().take(answer + 1).skip(write.origin) {
            let is_received = call.message().is_some_and(|it| write.is_in(it));
            fate.has_arrived |= call.node == reader && is_received;
            fate.is_uncertain |= call.node == reader
                && call.message().is_some_and(|it| it.body == Tree::Null || may_encode(&it.body, &text));
            let is_holder = !self.is_gone_from(call.node, &fate);
            let is_addition =
                write.total.is_some() && self.call(call.root).sender().is_some_and(ActorId::is_client);
            for change in call.changes.iter().filter(|it| !others.contains(&&it.path)) {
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
            let is_relay = call.sends.iter().any(|it| Some(it.arrow.to) != call.sender() && write.is_in(it));
            let is_idle = call.changes.is_empty() && !is_relay;
            let is_new = !is_holder || call.node == reader && write.total.is_none() && !write.is_element;
            if is_received && is_idle && is_new && index != answer && call.is_compared {
                fate.refusals.push(index);
            }
        }
        fate
    }

    fn note_fate(&mut self, write: &Write, fate: &Fate<'a>, answer: usize) {
        let (holder, reader) = (self.call(write.origin).node, self.call(answer).node);
        let stored = self.call(write.origin).changes.iter().filter(|it| write.is_gained(it));
        let note = self.note(write.origin);
        note.paths.extend(write.total.clone());
        note.paths.extend(stored.filter(|_| write.total.is_none()).map(|it| it.path.clone()));
        note.leads.push((Lead::Changes, false));
        let value = self.printer().show(&write.value);
        let copy = fate.copies.iter().find(|(index, _)| self.call(*index).node == reader);
        let since = self.narrator.failure.trace.time_of(self.call(write.origin).event);
        let has_arrived = fate.has_arrived || holder == reader;
        self.note(answer).remark = match copy {
            Some((_, change)) => Some(format!("{value} is in its {}", show_path(&change.path))),
            None if has_arrived || fate.is_uncertain => None,
            None => Some(format!("no message to {reader} has arrived with {value} since {since}")),
        };
        // A removal matters at the reader or a service. Elsewhere it does if the value never arrives, unless it is for another node.
        let calls = &self.calls.all;
        let is_for = |change: &Change, node: ActorId| {
            change.path.contains(&Key::text(&node.to_string()))
                || change.holds(&Tree::Text(node.to_string().into()), true)[0]
        };
        let is_decisive = |(index, change): &&(usize, &Change)| {
            calls[*index].node == reader
                || calls[*index].node.is_client()
                || !has_arrived && is_for(change, reader)
        };
        let is_unaddressed = |(index, change): &&(usize, &Change)| {
            !has_arrived
                && !self.calls.states.keys().any(|it| *it != calls[*index].node && is_for(change, *it))
        };
        let losses = fate.losses.iter().filter(|it| it.0 != answer);
        let loss = losses.clone().rfind(is_decisive).or_else(|| losses.clone().rfind(is_unaddressed));
        let is_unheeded = |it: &usize| {
            calls[*it].node == reader || !has_arrived && self.is_gone_from(calls[*it].node, fate)
        };
        let refusal =
            fate.refusals.iter().copied().filter(is_unheeded).min_by_key(|it| calls[*it].node != reader);
        if let Some(&(index, change)) = loss {
            self.note(index).paths.push(change.path.clone());
            let lead = if calls[index].node.is_client() { Lead::Message } else { Lead::Changes };
            self.follow(Some(index), lead);
        }
        self.follow(refusal, Lead::LastConditions);
        if !has_arrived && refusal.is_none() && loss.is_none() {
            self.note_silence(write, holder, answer);
        }
    }

    /// Notes the last chances that `holder` had to pass a write on to the node that makes the call at `answer`.
    fn note_silence(&mut self, write: &Write, holder: ActorId, answer: usize) {
        let reader = self.call(answer).node;
        let last = |is_wanted: &dyn Fn(&Call) -> bool| self.calls.last_before(answer, is_wanted);
        let contact =
            |from, to| last(&|it| it.node == to && it.sender() == Some(from)).filter(|it| *it > write.origin);
        let (asked, heard) = (contact(reader, holder), contact(holder, reader));
        let timer = last(&|it| it.node == holder && matches!(it.input, Input::Timer));
        let request = last(&|it| {
            it.node == reader && it.sends.iter().any(|it| it.arrow.to == holder && it.arrow.is_request)
        });
        let is_silent = timer.is_none_or(|it| it < write.origin);
        if !self.source.has_dataflow() {
            [asked, heard].into_iter().flatten().for_each(|index| _ = self.note(index));
        } else if let Some(index) = asked.filter(|it| self.call(*it).changes.is_empty()) {
            self.follow(Some(index), Lead::LastConditions);
        } else {
            let is_open =
                |it: &usize| *it < write.origin && self.call(*it).sends.iter().any(Message::expects_response);
            let request = request.filter(is_open);
            // The first message from the reader is the holder's first chance to mistake the write for delivered.
            let is_news =
                |it: &Call| it.node == holder && it.sender() == Some(reader) && !it.changes.is_empty();
            let first = (write.origin + 1..answer).find(|it| is_news(self.call(*it)));
            self.follow(first.filter(|_| !is_silent), Lead::Changes);
            self.follow(request, Lead::RequestTo(holder));
            self.follow(timer.filter(|_| is_silent || request.is_none()), Lead::LastConditions);
        }
        if let Some(index) = timer.filter(|it| *it < write.origin && self.includes(*it)) {
            self.note(index).remark = Some(format!("none of {holder}'s timers fires again before the read"));
        }
    }

    /// Without dataflow, follows the values of each lead backwards: to the change that stored one, and to the node that had sent it.
    pub(super) fn follow_values_back(&mut self) {
        let mut next = 0;
        while let Some(note) = self.notes.get(next).filter(|_| self.notes.len() < MAX_CALLS) {
            let (index, call) = (note.call, self.call(note.call));
            let (mut stored, mut sent) = (Vec::new(), Vec::new());
            for (lead, _) in note.leads.iter().filter(|(_, is_followed)| *is_followed) {
                let response = call.sends.iter().filter(|it| *lead == Lead::Response(it.id));
                stored.extend(response.flat_map(|it| contents(&it.body)).map(|(_, value)| value));
                let changes = self.relevant_changes(note).into_iter().filter(|_| *lead == Lead::Changes);
                sent.extend(changes.filter_map(|it| it.now.as_ref()));
            }
            let sender = call.cause.filter(|it| self.call(*it).node != call.node);
            let is_restart = |it: &Call| it.node == call.node && matches!(it.input, Input::Restart);
            let restart = self.calls.last_before(index, &is_restart);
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

    /// The last change, up to the call at `end`, by which that call's node gains `value` and keeps it. A list stands for its last item.
    fn last_gain(&self, value: &Tree, end: usize) -> Option<(usize, &'a Change)> {
        let value = items(value).last().unwrap_or(value);
        let is_common = is_scalar(value) && !matches!(value, Tree::Int(_) | Tree::Text(_));
        let calls = self.calls.all[..=end].iter().enumerate().rev();
        let mut own = calls.filter(|(_, it)| it.node == self.call(end).node && !is_common);
        // A number deep inside an entry is more likely to be something else, such as a term.
        let is_new = |it: &&Change| {
            it.gains(value, false)
                && (!matches!(value, Tree::Int(_))
                    || it.now.iter().any(|now| now == value || items(now).contains(value)))
        };
        let mut overwritten = SortedSet::new();
        own.find_map(|(index, call)| {
            let found = call.changes.iter().filter(|it| !overwritten.contains(&&it.path)).find(is_new);
            overwritten.extend(call.changes.iter().filter(|it| it.index.is_none()).map(|it| &it.path));
            Some((index, found?))
        })
    }
}

/// Whether `tree` has a library's own encoding, or a string with `text` inside it.
fn may_encode(tree: &Tree, text: &str) -> bool {
    matches!(tree, Tree::Text(own) if own.contains(text) && own.parse::<ActorId>().is_err())
        || ["bytes", "gob"].iter().any(|name| field(tree, name).is_some())
        || contents(tree).any(|(_, part)| may_encode(part, text))
}
