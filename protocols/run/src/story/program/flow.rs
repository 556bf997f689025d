//! Follows data through a program, knowing nothing about its protocol.
//!
//! Backwards from the event that shows the harm, it finds the last change of each field that the handler read, and the message behind
//! that change. Forwards from an acknowledged request, it finds where the request's effect stopped or was overwritten.

use super::calls::{Call, State, holds, states_at};
use super::changes::{Change, How, entry_at, is_lower, name_entry};
use super::inquiry::Inquiry;
use crate::causal_cone::compute_causal_past;
use serde_json::Value as Json;
use sim::ids::{ActorId, EventId, MessageId};
use sim::ordered::{SortedMap, SortedSet};
use sim::time::Span;
use sim::timeline_data::{OperationOutcome, OperationRecord, Value};
use sim::trace::{EventKind, EventRecord};

/// How many changes and messages are followed backwards, one after the other.
const MAX_DEPTH: u32 = 3;
/// Of the fields that a handler reads, this many are followed.
const MAX_FIELDS_FOLLOWED: usize = 2;
/// How many of the last requests before a read are followed forwards.
const MAX_REQUESTS_FOLLOWED: usize = 200;
/// A request that was acknowledged at least this long before a read has had time to spread.
const SPREAD_TIME: Span = Span::millis(1_000);

/// Something that a request left in the state of the node that handled it.
struct Effect<'a> {
    origin: &'a Call,
    path: Vec<&'a str>,
    /// An item that the list at `path` gained, or else the values that the entry has had there since.
    item: Option<&'a Json>,
    values: Vec<&'a Json>,
}

impl Effect<'_> {
    fn is_in(&self, state: &State) -> bool {
        let entry = entry_at(state, &self.path_in(state));
        match self.item {
            Some(item) => entry.as_array().is_some_and(|items| items.contains(item)),
            None => self.values.contains(&entry),
        }
    }

    /// Where `state` has this entry. Another node may keep its copy under the first one's ID: `peers[n2][count]` for n2's `count`.
    fn path_in<'s>(&'s self, state: &'s State) -> Vec<&'s str> {
        let origin = self.origin.node.to_string();
        let copy = state.iter().find_map(|(field, peers)| {
            let (node, copy) = peers.as_object()?.get_key_value(&origin)?;
            copy.get(self.path[0]).map(|_| [&[field.as_str(), node.as_str()], &self.path[..]].concat())
        });
        copy.unwrap_or_else(|| self.path.clone())
    }
}

fn contains_request(json: &Json) -> bool {
    json.as_object().is_some_and(|map| {
        map.contains_key("msg_id") && map.contains_key("src") || map.values().any(contains_request)
    })
}

impl<'a> Inquiry<'a> {
    /// The events that show the harm: the one at which it was detected, or those that decided the witnesses' responses.
    pub(super) fn anchors(&self) -> Vec<EventId> {
        let (narrator, harm) = (self.narrator, self.narrator.failure.harm.event);
        let own = Some(harm).filter(|it| self.node_of(*it).is_some() && !narrator.failure.is_deadline());
        let responses = narrator
            .witnesses
            .iter()
            .rev()
            .copied()
            // If a write has not spread in time, its acknowledgement is not what went wrong.
            .filter(|it| {
                !narrator.failure.is_deadline()
                    || narrator.failure.has_proof()
                    || it.input.is_empty()
                    || it.completed_by == Some(harm)
            })
            .chain(narrator.other_reads())
            .filter_map(|it| narrator.response_event(it));
        own.into_iter().chain(responses.filter(|event| *event <= harm)).collect()
    }

    /// Flags the calls that gave `event` its message and the values of the fields that it read.
    pub(super) fn trace_back(&mut self, event: EventId, points: u32, depth: u32) {
        let Some(node) = self.node_of(event).filter(|_| depth < MAX_DEPTH) else { return };
        let start = self.start_of(event);
        let sender_of =
            |event| Some(self.narrator.deciding_event(self.narrator.failure.delivered(event)?.1.sent_by));
        let sender = sender_of(start);
        // A service, such as lin-kv, has no code to show, so the trail continues at the request that it answers.
        let is_response = self.narrator.failure.delivered(start).is_some_and(|(_, arrow)| !arrow.asks);
        if let Some(asked) =
            sender.filter(|it| is_response && self.node_of(*it).is_none()).and_then(sender_of)
        {
            self.flag(
                asked,
                if self.narrator.failure.delivered(asked).is_some_and(|(_, it)| it.asks) {
                    0
                } else {
                    points - 1
                },
                None,
            );
            self.trace_back(asked, points - 1, depth + 1);
        }
        if let Some(sender) = sender.filter(|it| self.node_of(*it).is_some()) {
            // An event that only passes something on is not worth a step.
            let is_origin = self.narrator.failure.delivered(sender).is_none();
            self.flag(
                sender,
                if self.call_at(sender).is_some() || is_origin { points - 1 } else { points / 2 },
                None,
            );
            self.trace_back(sender, points - 1, depth + 1);
        }
        // A handler that has timed out was waiting for the answer to something.
        let is_timeout = |it: &EventRecord| matches!(it.kind, EventKind::Timer(_)) && depth == 0;
        let asked = self.narrator.failure.trace.event(start).filter(is_timeout).map(|it| it.trigger);
        if let Some(asked) = asked.filter(|it| self.narrator.failure.sent_in(*it).next().is_some()) {
            self.flag(asked, points - 1, None);
        }
        let mut followed = SortedSet::new();
        for call in self.before(event).rev().filter(|call| call.node == node) {
            let all = call.entry_changes();
            let mut read = all.iter().filter(|it| {
                self.reads(event, it.field())
                    && self.is_on_topic(it)
                    && !self.only_records_request_id(call.event, it)
            });
            let Some(change) = read.find(|it| !followed.contains(&it.field().to_owned())) else { continue };
            self.flag(call.event, points - followed.len() as u32, None);
            self.point_at(call.event, change.field());
            // Earlier calls of the very same code would only repeat this one.
            if followed.is_empty()
                && !(self.lines_run(event).next().is_some()
                    && self.lines_run(event).eq(self.lines_run(call.event)))
            {
                self.trace_back(call.event, points - 2, depth + 1);
            }
            followed.extend(
                all.iter().map(|it| it.field().to_owned()).filter(|field| self.reads(event, field)).take(1),
            );
            if followed.len() >= MAX_FIELDS_FOLLOWED {
                break;
            }
        }
    }

    /// Whether `change` can be about the witnesses' key, which it cannot if it is under another key that clients use.
    fn is_on_topic(&self, change: &Change<'_>) -> bool {
        let is_ours = |key: &&str| self.narrator.witnesses.iter().any(|it| *it.key == **key);
        let is_key = |key: &&str| {
            self.narrator.failure.trace.story.operations.iter().take(200).any(|it| *it.key == **key)
        };
        change.path[1..].iter().any(is_ours)
            || !change.path[1..].iter().any(is_key)
            || self.narrator.witnesses.is_empty()
    }

    /// Flags the last calls before the harm that move a field backwards, if that field usually moves forwards.
    pub(super) fn find_regressions(&mut self) {
        let failure = self.narrator.failure;
        let (mut counts, mut regressions) = (SortedMap::<String, (u32, u32)>::new(), Vec::new());
        for call in self.calls.iter().filter(|call| !call.is_restart) {
            for change in call.entry_changes() {
                let (all, backwards) = counts.entry(change.field().to_owned()).or_default();
                (*all, *backwards) = (*all + 1, *backwards + u32::from(change.is_regression()));
                regressions.extend(
                    (change.is_regression() && self.is_on_topic(&change))
                        .then(|| (call, change.field().to_owned())),
                );
            }
        }
        let (past, anchors) = (compute_causal_past(&failure.trace, failure.harm.event), self.anchors());
        let is_rare =
            |field: &String| counts.get(field).is_some_and(|(all, backwards)| 3 * backwards <= *all);
        let telling = regressions.iter().rev().filter(|(call, field)| {
            is_rare(field)
                && if failure.is_deadline() {
                    Some(call.event) > failure.first_fault()
                } else {
                    past.contains(call.event)
                }
        });
        for (rank, (call, field)) in (0..).zip(telling.take(2)) {
            let is_read =
                anchors.iter().any(|it| self.node_of(*it) == Some(call.node) && self.reads(*it, field));
            self.flag(call.event, if is_read { 13 } else { 8 } - 2 * rank, None);
            self.point_at(call.event, field);
        }
    }

    /// Finds an acknowledged request whose effect is missing where the last witness reads, and flags the calls that explain why.
    pub(super) fn follow_lost_effect(&mut self) -> Option<&'a OperationRecord> {
        let narrator = self.narrator;
        let read = narrator.witnesses.last().filter(|it| it.input.is_empty())?;
        let (reader, answer) = (read.answered_by?, narrator.response_event(read)?);
        let unchanged = State::new();
        let state = states_at(self.calls, answer).get(&reader).copied().unwrap_or(&unchanged);
        let mut writes = Vec::from_iter(narrator.witnesses.iter().copied().filter(|it| !it.input.is_empty()));
        // The proof of a wrong sum does not say which addition is missing.
        let has_spread =
            |it: &&OperationRecord| it.completed.is_some_and(|at| at + SPREAD_TIME <= read.invoked);
        let earlier = narrator.failure.trace.story.operations.iter().rev().filter(has_spread);
        let earlier = earlier.filter(|it| !it.input.is_empty() && it.outcome == OperationOutcome::Ok);
        let count = if writes.iter().all(|it| it.function == "add") { MAX_REQUESTS_FOLLOWED } else { 0 };
        writes.extend(Vec::from_iter(earlier.take(count)).into_iter().rev());
        if let [Value::Int(sum)] = read.output[..] {
            // A sum that is too high cannot be explained by a missing increment.
            let delta = |it: &OperationRecord| match it.input[..] {
                [Value::Int(delta)] if it.function == "add" => i128::from(delta),
                _ => 0,
            };
            let sent = narrator.failure.trace.story.operations.iter().filter(|it| it.invoked_by < answer);
            let excess = i128::from(sum) - sent.map(delta).sum::<i128>();
            writes.retain(|it| delta(it).signum() * excess.signum() <= 0);
        }
        let lost = writes.iter().find_map(|write| {
            Some((*write, self.effects_of(write, answer).into_iter().find(|effect| !effect.is_in(state))?))
        });
        let Some((write, effect)) = lost else { return self.find_ignored_request(&writes) };
        let (origin, field, label) = (effect.origin, effect.path[0], &write.label);
        self.flag(origin.event, 12, None);
        self.point_at(origin.event, field);
        let is_register = matches!(write.function, "write" | "cas");
        let since = || self.before(answer).filter(|call| call.event > origin.event);
        if let Some(loss) = since().rfind(|call| {
            [reader, origin.node].contains(&call.node)
                && effect.is_in(&call.before)
                && !effect.is_in(&call.after)
        }) {
            // A wrong value need not be an old one: recovery may also apply a request twice.
            let now = entry_at(&loss.after, &effect.path_in(&loss.after));
            let mut earlier =
                self.before(origin.event).filter(|call| call.node == origin.node).chain([origin]);
            let is_undone = effect.item.is_some()
                || now.is_null()
                || *now == 0
                || earlier.any(|call| entry_at(&call.before, &effect.path) == now);
            self.flag(loss.event, 17, is_undone.then(|| format!("that undoes “{label}”")));
            self.point_at(loss.event, field);
            if is_undone && loss.is_restart && loss.node == origin.node && self.source.stores(field) {
                self.explain_missing_flush(origin.event);
            }
            return Some(write);
        }
        // The first node may have dropped the value from a list of what it still has to pass on.
        let is_for_reader =
            |change: &Change<'_>| change.path.len() == 1 || change.path.contains(&&*reader.to_string());
        let drops = |change: &Change<'_>| matches!(change.how, How::Items { lost, .. } if effect.item.is_some_and(|it| lost.contains(it)));
        let dropped = since().filter(|call| call.node == origin.node).find_map(|call| {
            Some((
                call.event,
                call.entry_changes().into_iter().find(|it| drops(it) && is_for_reader(it))?.path[0],
            ))
        });
        if let Some((event, field)) = dropped {
            self.flag(event, 16, [format!("{reader} has not stored “{label}”")]);
            self.point_at(event, field);
        } else if let Some((event, is_response)) = self.first_delivery((origin, write), reader, answer) {
            // If the reader gets only responses, the first node may have noted that it has nothing more to send there.
            let is_note = |change: &Change<'_>| change.path.contains(&&*reader.to_string());
            let note = since().filter(|call| is_response && call.node == origin.node);
            match note
                .filter_map(|call| {
                    Some((call.event, call.entry_changes().into_iter().find(is_note)?.path[0]))
                })
                .next()
            {
                Some((event, field)) => {
                    self.flag(event, 16, [format!("{reader} has not stored “{label}”")]);
                    self.point_at(event, field);
                }
                None if is_response => {}
                None => self.flag(
                    event,
                    14,
                    [format!("its {} does not reflect “{label}”", name_entry(&effect.path_in(state)))],
                ),
            }
        } else if origin.node != reader && !is_register {
            self.explain_silence(origin, reader, answer);
            self.flag(
                answer,
                0,
                [format!("nothing that {} has sent since “{label}” has reached {reader}", origin.node)],
            );
            return Some(write);
        }
        self.flag(
            answer,
            0,
            (!is_register)
                .then(|| format!("its {} does not reflect “{label}”", name_entry(&effect.path_in(state)))),
        );
        Some(write)
    }

    /// Flags the call after which the node of `origin` no longer tries to reach `reader`.
    fn explain_silence(&mut self, origin: &'a Call, reader: ActorId, until: EventId) -> Option<()> {
        let (failure, node) = (self.narrator.failure, origin.node);
        let restart = failure
            .trace
            .facts_by_name_up_to(until, "started")
            .find(|it| it.actor == node && it.event > origin.event);
        let is_silent_from = |at| {
            failure
                .sent_between(at, failure.harm.at)
                .all(|(_, it)| it.from != node || it.sent < at || it.to.is_client())
        };
        if let Some(restart) = restart.filter(|it| is_silent_from(it.at)) {
            self.flag(restart.event, 15, [format!("from now on, {node} sends nothing to any other node")]);
            return Some(());
        }
        let added = origin.entry_changes();
        let is_removal =
            |change: &Change<'_>| change.is_regression() && added.iter().any(|it| it.path == change.path);
        let mut later = self.before(until).filter(|call| call.node == node && call.event > origin.event);
        if let Some((event, change)) =
            later.find_map(|call| Some((call.event, call.entry_changes().into_iter().find(is_removal)?)))
        {
            self.flag(event, 15, None);
            self.point_at(event, change.field());
            return Some(());
        }
        let is_timer =
            |event| failure.trace.event(event).is_some_and(|it| matches!(it.kind, EventKind::Timer(_)));
        let timer = self
            .narrator
            .evidence
            .firings
            .iter()
            .rfind(|it| it.actor == node && it.event < until && is_timer(it.event))?;
        let has_stopped = timer.at + SPREAD_TIME < failure.time_of(until);
        let remark = if has_stopped {
            format!("none of {node}'s timers fires again before the read")
        } else {
            format!("it sends nothing to {reader}")
        };
        failure
            .sent_in(timer.event)
            .all(|(_, it)| has_stopped || it.to != reader)
            .then(|| self.flag(timer.event, 13, [remark]))
    }

    /// Adds a remark if the call in `event` responds to a client without waiting for the disk.
    fn explain_missing_flush(&mut self, event: EventId) {
        let responds_at_once = self.start_of(event) == event
            && self.narrator.failure.sent_in(event).any(|(_, it)| it.to.is_client());
        let Some(line) = self.lines_run(event).find(|line| responds_at_once && self.source.responds(*line))
        else {
            return;
        };
        self.flag(event, 0, ["it responds without waiting for flush()".to_owned()]);
        self.suspects.entry(event).or_default().lines.push(line);
    }

    /// Flags a call that acknowledges an addition at once, but changes nothing.
    fn find_ignored_request(&mut self, writes: &[&'a OperationRecord]) -> Option<&'a OperationRecord> {
        let additions =
            writes.iter().filter(|it| it.function == "add" && it.input.last() != Some(&Value::Int(0)));
        let mut responses =
            additions.filter_map(|write| Some((*write, self.narrator.response_event(write)?)));
        let (write, event) = responses.find(|(write, event)| {
            self.is_request(*event, write) && self.call_at(*event).is_none() && !self.calls.is_empty()
        })?;
        self.flag(event, 15, ["its state does not change".to_owned()]);
        Some(write)
    }

    /// Whether `event` delivers the request of `operation`.
    fn is_request(&self, event: EventId, operation: &OperationRecord) -> bool {
        self.narrator.failure.delivered(event).is_some_and(|(_, arrow)| arrow.from == operation.client)
    }

    /// If the `lost` message is a response, flags the call that sent the request, and the next one that sends such a request again.
    pub(super) fn follow_retry(&mut self, lost: MessageId) -> Option<()> {
        let failure = self.narrator.failure;
        let response = failure.trace.story.arrow(lost).filter(|it| !it.asks && it.to.is_node())?;
        let (id, request) =
            failure.delivered(self.start_of(response.sent_by)).filter(|(_, it)| it.from == response.to)?;
        let kind = |id| Some(self.body(id)?.get("type")?.clone());
        let mut later = failure
            .sent_between(response.sent, failure.harm.at)
            .filter(|(_, it)| it.sent_by > response.sent_by);
        let (_, retry) = later
            .find(|(other, it)| (it.from, it.to) == (request.from, request.to) && kind(*other) == kind(id))?;
        [request, retry]
            .into_iter()
            .for_each(|it| self.flag(self.narrator.deciding_event(it.sent_by), 9, None));
        Some(())
    }

    /// If the handler of `request` timed out and retried before it responded, flags its first attempt and the retry.
    pub(super) fn follow_timeout(&mut self, request: &OperationRecord) -> Option<()> {
        let failure = self.narrator.failure;
        let response = self.narrator.response_event(request).filter(|it| *it <= failure.harm.event)?;
        let node = self.node_of(response)?;
        let chain = failure.triggers(response).take_while(|it| *it > request.invoked_by);
        let own = Vec::from_iter(chain.filter(|it| self.node_of(*it) == Some(node)));
        let kind_sent =
            |event: EventId| Some(self.body(failure.sent_in(event).next()?.0)?.get("type")?.clone());
        let (first, timeout, again) = own.iter().enumerate().find_map(|(index, &timeout)| {
            let first =
                failure.trace.event(timeout).filter(|it| matches!(it.kind, EventKind::Timer(_)))?.trigger;
            let kind = kind_sent(first).filter(|_| own.contains(&first))?;
            Some((first, timeout, *own[..=index].iter().rfind(|it| kind_sent(**it).as_ref() == Some(&kind))?))
        })?;
        self.flag(first, 10, [format!("it stops waiting at {}", failure.time_of(timeout))]);
        self.flag(again, 10, None);
        Some(())
    }

    /// What `write` changed in the fields that the handler at `answer` reads.
    fn effects_of(&self, write: &OperationRecord, answer: EventId) -> Vec<Effect<'a>> {
        let response = self.narrator.response_event(write);
        let during = self
            .before(write.completed_by.unwrap_or(answer))
            .rev()
            .take_while(|call| call.event > write.invoked_by);
        let mut effects = Vec::new();
        for origin in during.filter(|call| self.is_request(call.event, write) || Some(call.event) == response)
        {
            for Change { path, how } in
                origin.entry_changes().into_iter().filter(|it| self.reads(answer, it.field()))
            {
                // A later request builds on this one's effect, whereas a message that sets it back does not.
                let is_set_back = |call: &Call| {
                    let is_from_node =
                        self.narrator.failure.delivered(call.event).is_some_and(|(_, it)| it.from.is_node());
                    is_from_node && is_lower(entry_at(&call.after, &path), entry_at(&origin.after, &path))
                };
                let later = self.before(answer).filter(|call| {
                    call.node == origin.node
                        && call.event >= origin.event
                        && !call.is_restart
                        && !is_set_back(call)
                });
                match how {
                    How::Items { gained: [item, ..], .. } => {
                        effects.push(Effect { origin, path, item: Some(item), values: Vec::new() })
                    }
                    How::Items { .. } => {}
                    // A record of the request in progress is not its effect.
                    How::Set { now, .. } if contains_request(now) => {}
                    How::Set { was, .. } => {
                        let values = later
                            .map(|call| entry_at(&call.after, &path))
                            .filter(|it| *it != was && !it.is_null())
                            .collect();
                        effects.push(Effect { origin, path, item: None, values });
                    }
                }
            }
        }
        effects
    }

    /// The event in which `to` first handles a message that the node of `call` sent from then on, preferably one that carries `write`.
    /// Also returns whether that message is a mere response.
    fn first_delivery(
        &self,
        (call, write): (&Call, &OperationRecord),
        to: ActorId,
        until: EventId,
    ) -> Option<(EventId, bool)> {
        let failure = self.narrator.failure;
        let sent =
            failure.sent_between(failure.time_of(call.event), failure.time_of(until)).filter(|(_, it)| {
                (it.from, it.to) == (call.node, to)
                    && it.sent_by >= call.event
                    && !it.end.is_lost()
                    && it.end_event < until
            });
        let lacks_write = |id| self.body(id).is_none_or(|body| !holds(&body, write));
        let (lacks_write, is_response, event) =
            sent.map(|(id, it)| (lacks_write(id), !it.asks, it.end_event)).min()?;
        Some((event, is_response && lacks_write))
    }

    /// If the harm is in what a node logs, flags the other nodes' last calls that log something, which are the other side of it.
    pub(super) fn find_other_log_lines(&mut self) {
        let (trace, harm) = (&self.narrator.failure.trace, self.narrator.failure.harm.event);
        if self.log_line(harm).is_none() {
            return;
        }
        let mut nodes = SortedSet::from_iter(self.node_of(harm));
        let earlier =
            trace.facts_by_name_up_to(harm, super::LOG_FACT).filter(|fact| nodes.insert(fact.actor));
        for (points, fact) in [11, 6].into_iter().zip(earlier) {
            self.flag(fact.event, points, None);
        }
    }

    /// For requests that get no response, flags the last call that such a request led to, and the last changes of state.
    pub(super) fn describe_standstill(&mut self) {
        let failure = self.narrator.failure;
        let mut descendants =
            failure.descendants_of_stuck_request().into_iter().map(|it| self.narrator.deciding_event(it));
        if let Some(last) = descendants.rfind(|event| self.node_of(*event).is_some()) {
            self.flag(last, 12, None);
            self.trace_back(last, 9, 1);
        }
        let mut nodes = SortedSet::new();
        let since_fault = self.calls.iter().rev().take_while(|call| Some(call.event) > failure.first_fault());
        let losses = since_fault
            .filter(|call| call.entry_changes().iter().any(Change::is_regression) && nodes.insert(call.node));
        for (points, call) in [10, 7].into_iter().zip(losses) {
            self.flag(call.event, points, None);
        }
    }
}
