//! Looks for the signs of trouble that replicated programs share: two nodes that execute different entries at one index, two leaders
//! with one number, a stored field that is forgotten, a client's value that disappears, and a late message that is acted on.

use super::calls::{Call, State, holders, holds, is_scalar, list_change, states_at};
use super::changes::{is_lower, show};
use super::inquiry::Inquiry;
use super::source::Cursor;
use crate::causal_cone::compute_causal_past;
use serde_json::Value as Json;
use sim::code::Language;
use sim::ids::EventId;
use sim::kit::join_as_prose_list;
use sim::ordered::SortedMap;
use sim::timeline_data::{OperationRecord, Value};

/// A field with one of these words in its name numbers the leaders.
const EPOCH_WORDS: [&str; 4] = ["term", "ballot", "epoch", "view"];

/// The field that numbers the leaders, and its value.
fn epoch(state: &State) -> Option<(&str, &Json)> {
    let is_epoch = |field: &str| EPOCH_WORDS.iter().any(|word| field.to_lowercase().ends_with(word));
    state
        .iter()
        .map(|(field, value)| (field.as_str(), value))
        .find(|(field, value)| value.is_number() && is_epoch(field) && !field.starts_with("snapshot"))
}

/// A list's entry without its own numbers, such as its ballot, which may differ between copies of the same command.
fn command_of(entry: &Json) -> Json {
    let mut command = entry.clone();
    if let Json::Object(fields) = &mut command {
        fields.retain(|_, value| !value.is_number());
    }
    command
}

fn entry_at<'a>(state: &'a State, list: &str, index: u64) -> Option<&'a Json> {
    state.get(list)?.get(usize::try_from(index).ok()?)
}

/// Says how each list of records ends, as in "its `log` ends at index 3 with `{term: 2}`".
fn describe_lists(state: &State, language: Language) -> Vec<String> {
    let describe = |(field, value): (&String, &Json)| {
        let mut last = value.as_array()?.last()?.as_object()?.clone();
        last.retain(|_, value| is_scalar(value));
        Some(format!(
            "its `{field}` ends at index {} with {}",
            value.as_array()?.len() - 1,
            show(&Json::Object(last), language)
        ))
    };
    state.iter().filter_map(describe).collect()
}

impl Inquiry<'_> {
    /// Finds the first index at which two calls execute different commands, and the calls that led to each.
    pub(super) fn find_conflicting_entries(&mut self, cursor: &Cursor) -> Option<()> {
        let mut executed = SortedMap::<u64, (&Call, &Json)>::new();
        let (index, first, second) = self.calls.iter().find_map(|call| {
            let count = |state: &State| state.get(&cursor.counter).and_then(Json::as_u64);
            let from = if call.is_restart { 0 } else { count(&call.before)? };
            let entries = (from..count(&call.after)?).map(|it| it + cursor.offset);
            entries.map_while(|index| Some((index, entry_at(&call.after, &cursor.list, index)?))).find_map(
                |(index, entry)| {
                    let first = *executed.entry(index).or_insert((call, entry));
                    (command_of(first.1) != command_of(entry)).then_some((index, first, (call, entry)))
                },
            )
        })?;
        let place = format!("`{}[{index}]`", cursor.list);
        let has = |state: &State, entry: &Json| {
            entry_at(state, &cursor.list, index).is_some_and(|it| command_of(it) == command_of(entry))
        };
        for (call, entry) in [first, second] {
            let others = states_at(self.calls, call.event).into_iter().filter(|(node, _)| *node != call.node);
            let lacking =
                join_as_prose_list(others.filter(|(_, state)| !has(state, entry)).map(|(node, _)| node));
            let but = if lacking.is_empty() { String::new() } else { format!(", which is not on {lacking}") };
            self.flag(
                call.event,
                14,
                [format!("it executes {} at {place}{but}", show(entry, self.source.language))],
            );
            self.point_at(call.event, &cursor.counter);
        }
        // A node that has executed one of the two commands never executes the other, even if its list changes.
        let server = self.narrator.witnesses.last().and_then(|it| it.answered_by);
        let server = server.filter(|node| ![first.0.node, second.0.node].contains(node));
        let is_past = |state: &State| {
            state
                .get(&cursor.counter)
                .and_then(Json::as_u64)
                .is_some_and(|count| count + cursor.offset > index)
        };
        if let Some(call) = self.calls.iter().find(|it| Some(it.node) == server && is_past(&it.after)) {
            let entry = entry_at(&call.after, &cursor.list, index);
            self.flag(
                call.event,
                8,
                entry.map(|it| format!("it executes {place}, which is {}", show(it, self.source.language))),
            );
        }

        let gains = |call: &&Call, entry| !has(&call.before, entry) && has(&call.after, entry);
        let origin = self.calls.iter().find(|call| gains(call, second.1))?;
        // The last leader to take charge with the second command is the one that spreads it.
        let leaders = self
            .before(second.0.event)
            .filter(|call| call.takes_charge() && call.event > first.0.event.min(origin.event));
        let proposer = self
            .before(EventId(origin.event.0 + 1))
            .rfind(|call| call.node == origin.node && call.takes_charge());
        let winner = leaders.into_iter().rfind(|call| has(&call.after, second.1));
        self.flag(origin.event, 5, None);
        for (leader, points) in [(winner, 11), (proposer, if winner.is_some() { 7 } else { 11 })] {
            self.flag_election(leader, points);
        }
        let loses = |call: &&Call| has(&call.before, first.1) && !has(&call.after, first.1);
        let Some(loss) = self.before(EventId(second.0.event.0 + 1)).find(loses) else { return Some(()) };
        let is_executed = loss.event > first.0.event;
        self.flag(
            loss.event,
            if is_executed { 9 } else { 6 },
            is_executed.then(|| format!("{} had already executed that entry", first.0.node)),
        );
        Some(())
    }

    /// Flags the call in which a node takes charge, and the one on another node that sent the deciding message.
    fn flag_election(&mut self, leader: Option<&Call>, points: u32) {
        let Some(leader) = leader else { return };
        self.flag(leader.event, points, describe_lists(&leader.after, self.source.language));
        // The message may have waited for a flush.
        let sent: Vec<EventId> = self.narrator.failure.triggers(leader.event).take(3).collect();
        if let Some(vote) =
            self.before(leader.event).rfind(|call| sent.contains(&call.event) && call.node != leader.node)
        {
            self.flag(vote.event, points - 1, describe_lists(&vote.after, self.source.language));
        }
    }

    /// If a majority makes no progress because its nodes are all still campaigning, flags the last changes of two of them.
    pub(super) fn find_stuck_election(&mut self) -> bool {
        const CHANGES_PER_NODE: usize = 3;
        let harm = &self.narrator.failure.harm;
        let is_campaigning = |state: &State| {
            state.get("role").and_then(Json::as_str).is_some_and(|it| it.ends_with("candidate"))
        };
        let states = states_at(self.calls, harm.event).into_iter();
        let stuck = Vec::from_iter(states.filter(|(_, state)| is_campaigning(state)).map(|(node, _)| node));
        if harm.guarantee() != Some("majority-progress") || stuck.len() < 2 {
            return false;
        }
        for node in &stuck[..2] {
            let changes =
                self.before(harm.event).rev().filter(|it| it.node == *node && it.changes().next().is_some());
            for (age, call) in changes.take(CHANGES_PER_NODE).enumerate() {
                self.flag(
                    call.event,
                    15,
                    (age == 0).then(|| "that is the last change of its state".to_owned()),
                );
            }
        }
        true
    }

    /// Finds two nodes that take charge with the same number, and whatever let a node back both.
    pub(super) fn find_rival_leaders(&mut self) -> Option<()> {
        let leaders = || self.calls.iter().filter(|call| call.takes_charge());
        let (first, second) = leaders().find_map(|second| {
            let is_rival = |it: &&Call| {
                it.event < second.event && it.node != second.node && epoch(&it.after) == epoch(&second.after)
            };
            Some((leaders().find(is_rival)?, second))
        })?;
        let (field, number) = epoch(&second.after)?;
        self.flag(first.event, 15, [format!("its `{field}` is {number}")]);
        self.flag(
            second.event,
            16,
            [format!("{} took charge with the same `{field}`, {number}", first.node)],
        );
        let names = |call: &Call, leader: &Call| {
            let name = leader.node.to_string();
            let is_vote = |(field, _, now): &(&str, &Json, &Json)| {
                **now == *name && !field.to_lowercase().contains("leader")
            };
            call.changes()
                .find(is_vote)
                .map(|(field, ..)| field.to_owned())
                .filter(|_| epoch(&call.after) == epoch(&second.after))
        };
        let double_vote = self.before(second.event).find_map(|later| {
            let field = names(later, second)?;
            let earlier =
                self.before(later.event).rfind(|it| it.node == later.node && names(it, first).is_some())?;
            Some((earlier, later, field))
        });
        let Some((earlier, later, field)) = double_vote else {
            let choice = self
                .before(second.event)
                .rfind(|it| it.node == second.node && epoch(&it.before) != epoch(&it.after))?;
            self.flag(choice.event, 13, None);
            let mut later = self.calls.iter().filter(|it| it.event > second.event);
            if let Some(clash) = later.find(|it| it.replaces_entries()) {
                self.flag(clash.event, 12, None);
            }
            return Some(());
        };
        let between = self.before(later.event).filter(|it| it.node == later.node && it.event > earlier.event);
        for call in between.filter(|call| call.changes().any(|(changed, ..)| changed == field)) {
            self.flag(call.event, 18, None);
            self.point_at(call.event, &field);
        }
        self.flag(earlier.event, 15, None);
        [earlier, later].into_iter().for_each(|call| self.point_at(call.event, &field));
        self.flag(
            later.event,
            15,
            [format!("it has now backed both {} and {} with that number", first.node, second.node)],
        );
        Some(())
    }

    /// Flags the calls that answer the witnesses, and says where the written values are at those moments.
    pub(super) fn follow_responses(&mut self, writes: &[&OperationRecord], is_explained: bool) {
        let narrator = self.narrator;
        for (index, operation) in narrator.witnesses.iter().enumerate() {
            let Some(event) =
                narrator.response_event(operation).filter(|it| *it <= narrator.failure.harm.event)
            else {
                continue;
            };
            let mut remarks = Vec::new();
            let states = states_at(self.calls, event);
            let mut is_unfounded = false;
            for write in writes.iter().filter(|write| write.invoked_by < event) {
                if self.calls.iter().all(|call| holders(&call.after, write).is_empty()) {
                    continue;
                }
                let (held, without): (Vec<_>, Vec<_>) = states
                    .iter()
                    .map(|(node, it)| (node, holders(it, write)))
                    .partition(|it| !it.1.is_empty());
                // In a textbook workload, a request that returns data may be a read whose argument names what to read.
                if held.is_empty() && write.output.iter().any(|it| matches!(it, Value::Text(_))) {
                    continue;
                }
                is_unfounded |= write.id == operation.id
                    && without.iter().any(|(node, _)| Some(**node) == operation.answered_by);
                let place = |(node, fields): &(_, Vec<&str>)| {
                    format!("{node}'s {}", join_as_prose_list(fields.iter().map(|it| format!("`{it}`"))))
                };
                let (label, places) = (&write.label, held.iter().map(place).collect::<Vec<_>>().join(", "));
                remarks.push(match (held.is_empty(), without.is_empty()) {
                    (true, _) if self.before(event).all(|call| holders(&call.after, write).is_empty()) => {
                        format!("no node has stored “{label}” yet")
                    }
                    (true, _) => format!("no node has “{label}” now"),
                    (_, true) => format!("“{label}” is now in {places}"),
                    _ => format!("“{label}” is now only in {places}"),
                });
            }
            let is_last = index + 1 == narrator.witnesses.len();
            let points = match (is_unfounded, is_explained, is_last) {
                (true, ..) => 17,
                (_, true, _) => 0,
                (_, false, true) => 12,
                (_, false, false) => 6,
            };
            self.flag(event, points, remarks);
        }
    }

    /// Flags the calls in which a node loses a written value, applies it again, or takes charge without it.
    pub(super) fn follow_values(&mut self, writes: &[&OperationRecord], is_explained: bool) {
        let past = compute_causal_past(&self.narrator.failure.trace, self.narrator.failure.harm.event);
        for write in writes {
            // For each node, the fields that have held the value since the node started.
            let mut seen = SortedMap::<_, Vec<&str>>::new();
            for call in self.calls.iter().filter(|call| call.event > write.invoked_by) {
                let (before, after, label) =
                    (holders(&call.before, write), holders(&call.after, write), &write.label);
                let is_known = seen.iter().any(|(_, fields)| !fields.is_empty());
                let own = seen.entry(call.node).or_default();
                own.retain(|_| !call.is_restart);
                let again =
                    after.iter().find(|field| !before.contains(field) && own.contains(field)).copied();
                own.extend(after.iter().filter(|field| !before.contains(field) || call.is_restart));
                if !past.contains(call.event) {
                    continue;
                }
                if !before.is_empty() && after.is_empty() {
                    self.flag(
                        call.event,
                        if is_explained { 3 } else { 9 },
                        [format!("{} no longer has “{label}” in memory", call.node)],
                    );
                } else if let Some(field) = again.filter(|_| !is_explained) {
                    self.flag(
                        call.event,
                        13,
                        [format!("“{label}” is back in its `{field}`, after it had been overwritten")],
                    );
                } else if call.takes_charge() && after.is_empty() && is_known && !is_explained {
                    self.flag(call.event, 0, [format!("it does not have “{label}”")]);
                    self.flag_election(Some(call), 8);
                }
            }
        }
    }

    /// Flags each restart that changes a field which the program stores, and the last call to have set that field.
    pub(super) fn find_forgetting(&mut self) {
        for restart in self.calls.iter().filter(|call| call.is_restart) {
            for (field, was, now) in restart.changes().filter(|(field, ..)| self.source.stores(field)) {
                let sets = |call: &&Call| {
                    call.node == restart.node && call.changes().any(|(changed, ..)| changed == field)
                };
                let Some(last) = self.before(restart.event).rfind(sets) else { continue };
                let is_flushed = self.fired(last.event, "flush");
                // A counter that is stored only now and then is meant to fall back.
                if !is_flushed && list_change(was, now).is_none() {
                    continue;
                }
                self.flag(restart.event, 17, None);
                self.point_at(restart.event, field);
                self.flag(
                    last.event,
                    if is_flushed { 4 } else { 17 },
                    (!is_flushed).then(|| "it does not call flush()".to_owned()),
                );
                self.point_at(last.event, field);
            }
        }
    }

    /// Flags a restart that resets a counter, such as a version, if a peer then ignores a message that carries that counter.
    pub(super) fn find_reused_numbers(&mut self) {
        let idle =
            self.suspects.iter().map(|(event, _)| *event).filter(|event| self.call_at(*event).is_none());
        let resets = Vec::from_iter(idle.filter_map(|event| {
            let (id, arrow) = self.narrator.failure.delivered(event)?;
            let (body, restart) = (
                self.body(id)?,
                self.before(arrow.sent_by).rfind(|it| it.is_restart && it.node == arrow.from)?,
            );
            let (field, ..) = restart
                .changes()
                .find(|(field, was, now)| is_lower(now, was) && body.get(field).is_some())?;
            Some((restart.event, field))
        }));
        for (event, field) in resets {
            self.flag(event, 14, None);
            self.point_at(event, field);
        }
    }

    /// Flags the late and duplicated messages that are already suspect, and the last of the others that changed a list.
    pub(super) fn find_late_messages(&mut self) {
        let is_odd = |call: &&Call| self.narrator.failure.oddity_of(call.event).is_some();
        let odd: Vec<&Call> = self.calls.iter().filter(is_odd).collect();
        for call in odd.into_iter().filter(|call| call.takes_charge() || call.replaces_entries()) {
            let points = self.suspects.get(&call.event).map_or(6, |it| it.score + 2);
            self.flag(call.event, points, None);
        }
    }

    /// Flags the first call in which a list gains a second copy of a witness's request.
    pub(super) fn find_repeated_entry(&mut self) {
        let is_witness =
            |entry: &Json| self.narrator.witnesses.iter().any(|it| !it.input.is_empty() && holds(entry, it));
        let repeat = self.calls.iter().find_map(|call| {
            call.changes().find_map(|(field, was, now)| {
                let (_, _, new) = list_change(was, now)?;
                let copies = |entry| {
                    now.as_array().into_iter().flatten().filter(move |it| command_of(it) == command_of(entry))
                };
                new.iter()
                    .any(|entry| is_witness(entry) && copies(entry).count() > 1)
                    .then_some((call.event, field))
            })
        });
        if let Some((event, field)) = repeat {
            self.flag(event, 8, [format!("its `{field}` now has the same request more than once")]);
        }
    }

    /// Flags a call in which a node credits another with more entries than that one has, and the call that it answers.
    pub(super) fn find_false_progress(&mut self) -> Option<()> {
        let list = self.source.cursor()?.list;
        let last_index = |state: &State| Some(state.get(&list)?.as_array()?.len().checked_sub(1)? as u64);
        let at_harm = states_at(self.calls, self.narrator.failure.harm.event);
        let errors = self.calls.iter().filter_map(|call| {
            let (field, was, now) =
                call.changes().find(|(field, ..)| field.to_lowercase().contains("match"))?;
            states_at(self.calls, call.event).into_iter().find_map(|(node, state)| {
                let name = node.to_string();
                let claimed = now.get(&name).filter(|it| was.get(&name) != Some(*it))?.as_u64()?;
                let last = last_index(state).filter(|last| claimed > *last)?;
                let is_lasting =
                    at_harm.get(&node).and_then(|it| last_index(it)).is_some_and(|last| claimed > last);
                let remark = format!("{node}'s `{list}` ends at index {last}");
                Some((call, is_lasting, node, field, remark))
            })
        });
        // An error that the other node never makes up for comes first.
        let (call, _, node, field, remark) = errors.min_by_key(|(_, is_lasting, ..)| !is_lasting)?;
        self.flag(call.event, 13, [remark]);
        self.point_at(call.event, field);
        let mut handled = self.narrator.failure.triggers(call.event).skip(1).take(2);
        let request = handled.find(|event| !self.narrator.evidence.rules_in(*event).is_empty())?;
        self.flag(request, 12, None);
        // The response may have been true when it was sent.
        let since = self.before(call.event).filter(|it| it.node == node && it.event > request);
        for loss in since.filter(|it| last_index(&it.after) < last_index(&it.before)) {
            self.flag(loss.event, 14, ["it had already acknowledged that".to_owned()]);
        }
        Some(())
    }

    /// Flags the calls that also respond to a witness's request, although the client acts on another response.
    pub(super) fn find_other_responses(&mut self) {
        for operation in &self.narrator.witnesses {
            let failure = self.narrator.failure;
            let Some(end) = self.narrator.response_event(operation) else { continue };
            let mut sent =
                failure.sent_between(operation.invoked, failure.time_of(end)).map(|(_, arrow)| arrow);
            if let Some(other) =
                sent.find(|it| it.to == operation.client && (operation.invoked_by..end).contains(&it.sent_by))
            {
                let remark = "that is not the response that the client accepts".to_owned();
                self.flag(self.narrator.deciding_event(other.sent_by), 8, [remark]);
            }
        }
    }
}
