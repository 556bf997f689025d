//! Looks for the kinds of trouble that all distributed programs share: a request whose effect does not spread or is undone, state that a
//! crash loses, a race across an `await`, a timeout and a timer that stops. Each remark states something that the recorded calls show.

use super::super::anomaly::find_missed_operation;
use super::calls::{Call, Input, Message};
use super::changes::{Change, State, entry_at, items};
use super::data::{Datum, source_of_duplicate};
use super::inquiry::{CLOSEST, Inquiry, Note};
use sim::command::{ActorSelector, Command};
use sim::ids::ActorId;
use sim::kit::join_as_prose_list;
use sim::ordered::SortedMap;
use sim::time::Span;
use sim::timeline_data::{OperationOutcome, OperationRecord, Value};

/// How many of the last requests before a read are followed forwards.
const MAX_REQUESTS_FOLLOWED: usize = 200;
/// A request has had time to spread after this long, and a node whose timers have been silent for this long has none left.
const LONG_TIME: Span = Span::millis(1_000);
const DISK_WRITES: [&str; 3] = ["write", "disk_append", "disk_truncate"];

/// Chooses among the additions that a sum lacks, which are listed latest first: one that dwarfs all the others, or else the earliest.
fn most_telling_addition<'a>(missing: &[&'a OperationRecord]) -> Option<&'a OperationRecord> {
    let size = |it: &OperationRecord| match it.input.last() {
        Some(Value::Int(delta)) => u128::from(delta.unsigned_abs()),
        _ => 0,
    };
    let total: u128 = missing.iter().map(|it| size(it)).sum();
    missing.iter().find(|it| size(it) > 10 * (total - size(it))).or(missing.last()).copied()
}

impl<'a> Inquiry<'a> {
    /// Goes forwards from the request that the last witness has missed, to where its effect stopped or was undone.
    pub(super) fn follow_lost_effect(&mut self) {
        let (failure, requests) = (self.narrator.failure, self.requests.clone());
        let answer = requests.last().filter(|it| Datum::of(it).is_empty()).and_then(|it| self.responder(it));
        let mut writes = Vec::from_iter(requests.iter().copied().filter(|it| !Datum::of(it).is_empty()));
        if let Some(answer) = answer.filter(|_| writes.is_empty()) {
            // The proof of a wrong sum does not say which addition is missing.
            let began = failure.time_of(self.call(answer).event);
            let is_due = |it: &&OperationRecord| {
                it.function == "add"
                    && it.input.last() != Some(&Value::Int(0))
                    && it.outcome == OperationOutcome::Ok
                    && it.completed.is_some_and(|at| at + LONG_TIME <= began)
            };
            let earlier =
                failure.trace.story.operations.iter().rev().filter(is_due).take(MAX_REQUESTS_FOLLOWED);
            let missing = Vec::from_iter(earlier.filter(|it| self.is_missing(it, answer) == Some(true)));
            self.victim = most_telling_addition(&missing);
            writes.extend(self.victim);
            // Once the missing request is known, what else the reader has seen hardly matters.
            self.notes[answer].closeness -= 4 * i32::from(self.victim.is_some());
        }
        let named =
            failure.subjects_of_harm().filter_map(super::super::topic::actor_of).filter(|it| it.is_node());
        let nodes = Vec::from_iter(answer.map(|it| self.call(it).node).into_iter().chain(named));
        for write in &writes {
            let is_undone = self.find_undoing(write, answer);
            self.find_refusal(write, answer);
            if let Some(origin) = self
                .receiver(write)
                .filter(|_| failure.is_deadline() || matches!(write.function, "add" | "send"))
            {
                let writer = self.call(origin).node;
                nodes.iter().copied().find(|it| *it != writer && !is_undone).into_iter().for_each(|reader| {
                    self.follow_spread(write, origin, reader, answer.unwrap_or(self.notes.len()))
                });
            } else if let Some(response) = self.responder(write).filter(|_| write.function != "txn") {
                [Some(response), answer].into_iter().flatten().for_each(|it| self.locate(write, it));
            }
        }
        let is_stuck = failure.is_deadline() || failure.harm.guarantee() == Some("majority-progress");
        for node in nodes {
            is_stuck.then(|| self.find_stopped_timer(node));
            answer.is_none().then(|| self.find_last_scan(node));
        }
    }

    /// Follows the append that a read finds twice, instead of that read.
    pub(super) fn follow_repeated_write(&mut self) -> Option<()> {
        let read = *self.requests.last()?;
        let root = self.receiver(source_of_duplicate(&self.narrator.failure.trace, read)?)?;
        let (reader, answer) = (self.receiver(read).filter(|it| *it != root)?, self.responder(read)?);
        self.select(|it| it.root == reader).for_each(|(index, _)| self.notes[index] = Note::default());
        // The response is told, but is too far from the cause to be traced back.
        self.anchor(Some(answer), 1);
        self.notes[answer].points = CLOSEST;
        for (index, call) in self.select(|_| true) {
            let appends = call.changes.iter().any(|it| self.moves_data(it) && !self.is_transient(it));
            if appends || call.root == root && matches!(call.input, Input::Timeout(_)) {
                self.anchor(Some(index), CLOSEST - 1);
                self.anchor(call.cause.filter(|_| call.changes.iter().any(|it| it.index.is_some())), CLOSEST);
            }
        }
        Some(())
    }

    /// Flags the first duplicate of a client's addition to a counter that changes a number. A wrong sum names no request.
    pub(super) fn find_repeated_addition(&mut self) -> Option<()> {
        let is_addition = |it: &Message| it.arrow.from.is_client() && it.body["delta"].is_number();
        let (index, change) = self
            .select(|it| it.message().is_some_and(is_addition) && self.handles_duplicate(it))
            .find_map(|(index, call)| Some((index, call.changes.iter().find(|it| it.was.is_number())?)))?;
        self.flag(index, 8, None).paths.push(change.path.clone());
        // Once the repeated addition is known, what else the reader has seen hardly matters.
        self.notes[self.reader?].closeness -= 4;
        Some(())
    }

    /// What `write` changes at the node that receives it, in the fields that `answer` reads.
    fn effects(&self, write: &OperationRecord, answer: Option<usize>) -> Vec<(usize, &'a Change)> {
        let Some(root) = self.receiver(write) else { return Vec::new() };
        let calls = self.select(|it| it.root == root && it.node == self.call(root).node);
        let all = calls.flat_map(|(index, call)| call.changes.iter().map(move |it| (index, it)));
        let is_read = |change: &Change| answer.is_some_and(|it| self.reads(self.call(it), change.field()));
        all.filter(|(_, it)| is_read(it) && !self.is_transient(it)).collect()
    }

    /// Whether the node of `answer` lacks the effect of `write`, or of any later request at the same node.
    fn is_missing(&self, write: &OperationRecord, answer: usize) -> Option<bool> {
        let Some(&(origin, change)) = self.effects(write, Some(answer)).first() else {
            return self
                .responder(write)
                .map(|it| Some(it) == self.receiver(write) && self.call(it).changes.is_empty());
        };
        let seen = entry_at(&self.call(answer).state, &change.path);
        let mut later =
            self.changes_before(self.call(origin).node, answer).take_while(|(index, _)| *index >= origin);
        let is_seen = |(index, it): (usize, &Change)| {
            let is_own =
                self.call(self.call(index).root).message().is_some_and(|it| it.arrow.from.is_client());
            is_own
                && it.path == change.path
                && (it.now == *seen || it.index.is_some() && items(seen).ends_with(items(&it.now)))
        };
        // The reader may keep its copy of a field under another name, so a message that it acts on is taken to bring the change.
        let has_arrived = change.path.len() == 1
            && self
                .first_arrival(origin, self.call(answer).node, |_| true)
                .is_some_and(|it| !it.1.changes.is_empty());
        Some(!has_arrived && !later.any(is_seen))
    }

    /// Flags the first call that takes away what `write` had changed, or the one that acknowledges it and changes nothing. Returns
    /// whether the change is undone at the node that made it.
    fn find_undoing(&mut self, write: &OperationRecord, answer: Option<usize>) -> bool {
        let (effects, label, mut is_undone) = (self.effects(write, answer), &write.label, false);
        if let Some(origin) = self.receiver(write) {
            let is_ignored = self.responder(write) == Some(origin) && self.call(origin).changes.is_empty();
            self.reach(origin, CLOSEST - if answer.is_some() { 2 } else { 6 }).is_anchor |= is_ignored;
        }
        for &(origin, effect) in &effects {
            self.reach(origin, CLOSEST - 2).paths.push(effect.path.clone());
            let nodes = [Some(origin), answer].into_iter().flatten().map(|it| self.call(it).node);
            let later = nodes.flat_map(|node| self.changes_before(node, answer.unwrap_or(usize::MAX)));
            let undoings = later.filter(|(index, it)| {
                // A read only reuses the fields in which the node keeps its current request.
                *index > origin
                    && Some(self.call(*index).root) != self.reader
                    && it.removes(effect)
                    && (it.now.is_number() || self.moves_data(it) && !holds(&self.call(*index).state, write))
            });
            if let Some((index, change)) = undoings.min_by_key(|it| it.0) {
                // A request may change several numbers, of which only some are set back.
                let Call { node, state, .. } = self.call(index);
                let is_kept = |(at, it): &(usize, &Change)| {
                    self.call(*at).node == *node
                        && it.now.is_number()
                        && !self.moves_data(change)
                        && entry_at(state, &it.path) == &it.now
                };
                let remark = (!effects.iter().any(is_kept)).then(|| format!("that undoes “{label}”"));
                is_undone |= remark.is_some() && *node == self.call(origin).node;
                self.flag(index, 8, remark).paths.push(change.path.clone());
            }
        }
        is_undone
    }

    /// Flags the last call that `write` leads to in which a condition keeps the node from changing its state. If the write is missing
    /// from `answer`, that must be the same node.
    fn find_refusal(&mut self, write: &OperationRecord, answer: Option<usize>) -> Option<()> {
        let (root, source, reader) = (self.receiver(write)?, self.source, answer.map(|it| self.call(it)));
        let guards = |call: &Call| {
            let is_guard = |line: &u32| {
                source.is_skipped(*line, &call.lines) && call.telling_tests(*line).next().is_some()
            };
            Vec::from_iter(call.lines.iter().copied().filter(is_guard))
        };
        let is_lost_at = |call: &Call, message: &Message| match reader {
            Some(it) => {
                write.outcome == OperationOutcome::Ok && it.node == call.node && call.event < it.event
            }
            None => write.outcome == OperationOutcome::Unknown && self.has_data(&message.body),
        };
        let is_refusal = |call: &Call| {
            call.root == root
                && call.changes.is_empty()
                && call.message().is_some_and(|it| it.arrow.asks && is_lost_at(call, it))
        };
        let (index, call) = self.select(is_refusal).rfind(|(_, it)| !guards(it).is_empty())?;
        self.flag(index, 8, None).lines.extend(guards(call).last());
        Some(())
    }

    /// The first call in which `reader` handles a wanted message that another node has sent since its call at `origin`.
    fn first_arrival(
        &self,
        origin: usize,
        reader: ActorId,
        is_wanted: impl Fn(&Message) -> bool,
    ) -> Option<(usize, &'a Call)> {
        let Call { node, event, .. } = *self.call(origin);
        let is_it = |it: &Message| it.arrow.from == node && it.arrow.sent_by >= event && is_wanted(it);
        self.select(|call| call.node == reader && call.message().is_some_and(is_it)).next()
    }

    /// Flags the message that should have brought `write` to `reader`, and the last call in which its first node could have sent another.
    fn follow_spread(&mut self, write: &OperationRecord, origin: usize, reader: ActorId, until: usize) {
        let (node, data, is_sum) = (self.call(origin).node, Datum::of(write), self.victim.is_some());
        // A counter's messages have totals, in which an addition cannot be recognised.
        let carries = |it: &Message| {
            it.arrow.to.is_node() && (is_sum || data.iter().any(|datum| datum.is_in(&it.body)))
        };
        // A library encodes its data, so any of its messages may have it.
        let is_opaque = self.narrator.failure.run.has_external_program();
        if let Some((index, call)) = self.first_arrival(origin, reader, |it| is_opaque || carries(it)) {
            let is_unchanged = call.changes.is_empty() && !call.sends.is_empty() && !call.state.is_empty();
            self.flag(index, 3, is_unchanged.then(|| "its state does not change".to_owned())).is_anchor |=
                call.changes.is_empty();
            if is_sum {
                // The sender may have left the change out.
                call.cause
                    .filter(|_| call.changes.is_empty())
                    .into_iter()
                    .for_each(|sender| _ = self.flag(sender, 1, None));
                return;
            }
        }
        let is_between = |call: &Call| {
            self.timed_out_request(call)
                .is_some_and(|it| [[node, reader], [reader, node]].contains(&[it.arrow.from, it.arrow.to]))
        };
        let timeouts =
            [node, reader].map(|end| self.select(|it| it.node == end && is_between(it)).next_back());
        timeouts.into_iter().flatten().for_each(|(index, _)| _ = self.flag(index, 5, None));
        // A node either pushes its data on a timer, or sends it when it is asked.
        let own = || {
            self.calls.all[..until]
                .iter()
                .enumerate()
                .skip(origin + 1)
                .filter(|(_, it)| it.node == node && !it.lines.is_empty())
        };
        let kind = |call: &'a Call| call.message().map(|it| (it.arrow.from, &it.body["type"]));
        let effects = &self.call(origin).changes;
        let could_send = |call: &Call| effects.iter().any(|it| self.reads(call, it.field()));
        let is_asked = |call: &'a Call| kind(call).is_some_and(|it| it.0 == reader);
        let pushes = own().any(|(_, it)| it.message().is_none() && could_send(it));
        let answered = own().find(|(_, it)| {
            is_asked(it)
                && (it.sends.iter().any(carries) || !pushes && could_send(it) && it.changes.is_empty())
        });
        let asked = answered.and_then(|(_, it)| kind(it));
        let chance = own().rfind(|(_, it)| kind(it) == asked && !matches!(it.input, Input::Synced));
        if self.find_stopped_timer(node).is_some() {
            return;
        }
        // A cursor for the reader that moves on explains every later message that lacks the write.
        let moves_on = |it: &&Change| {
            it.path[1..] == [reader.to_string()]
                && it.was.is_number()
                && !it.is_regression()
                && chance.is_some_and(|(_, call)| self.reads(call, it.field()))
        };
        if let Some((index, cursor)) =
            own().find_map(|(index, it)| Some((index, it.changes.iter().find(moves_on)?)))
            && self.first_arrival(origin, reader, carries).is_none()
            && !is_sum
        {
            let remark = format!("no message from {node} brings “{}” to {reader}", write.label);
            self.flag(index, 8, Some(remark)).paths.push(cursor.path.clone());
            self.anchor(Some(index), CLOSEST - 1);
            self.anchor(self.call(index).cause.filter(|_| self.call(index).message().is_some()), CLOSEST - 2);
            // What else the reader has seen hardly matters.
            self.notes.get_mut(until).into_iter().for_each(|it| it.closeness -= 4);
            return;
        }
        // If the first node is done, another may have been meant to pass the write on.
        let relay = || {
            self.select(|it| it.node != node && it.message().is_some_and(carries) && !it.changes.is_empty())
                .next()
        };
        if let Some((index, call)) = chance.or_else(relay).filter(|(_, it)| it.node != reader)
            && !call.sends.iter().any(|it| it.arrow.to == reader && carries(it))
        {
            self.anchor(Some(index), CLOSEST - 1);
            self.flag(index, 0, Some(format!("it does not send “{}” to {reader}", write.label)));
            // What it sends instead may be a digest that the reader accepts, or a copy that a relay ignores.
            let is_ignored =
                |it: &Call| it.cause == Some(index) && it.node != call.node && it.changes.is_empty();
            let is_telling = |it: &Call| match it.message().is_some_and(carries) {
                true => !is_sum && !holds(&it.state, write),
                false => it.node == reader && !it.tests.iter().all(|test| test.is_of_text),
            };
            self.anchor(
                self.select(|it| is_ignored(it) && is_telling(it)).next().map(|it| it.0),
                CLOSEST - 2,
            );
        }
    }

    /// Flags the last call in which `node` goes through a queue of messages, and leaves the one with the failure's data in it.
    fn find_last_scan(&mut self, node: ActorId) -> Option<()> {
        let (index, queued) = self.changes_before(node, usize::MAX).find(|(_, it)| self.moves_data(it))?;
        let field = items(&queued.now).first()?.get("src").map(|_| queued.field())?;
        let is_scan = |it: &Call| it.node == node && !it.changes.is_empty() && self.reads(it, field);
        let (last, call) = self.select(is_scan).next_back().filter(|(last, _)| *last > index)?;
        let item = items(entry_at(&call.state, &queued.path)).iter().find(|it| self.has_data(it))?;
        self.anchor(Some(last), CLOSEST);
        self.flag(last, 4, Some(format!("{} stays in `{field}`", self.print(|it| it.show(item)))));
        Some(())
    }

    /// Flags the last call in which `node` wakes up or cancels a timer, if it then stays asleep for a long time.
    fn find_stopped_timer(&mut self, node: ActorId) -> Option<()> {
        let (failure, source) = (self.narrator.failure, self.source);
        let runs = |call: &Call, function| call.lines.iter().any(|it| source.calls(*it, &[function]));
        let is_wakeup = |call: &Call| {
            call.message().is_none() && !matches!(call.input, Input::Synced) || runs(call, "cancel_timer")
        };
        let (index, call) =
            self.select(|it| it.node == node && !it.lines.is_empty() && is_wakeup(it)).next_back()?;
        let mut crashes = failure.trace.facts_by_name_up_to(failure.harm.event, "crashed");
        let is_down = crashes.any(|it| it.actor == node && it.event > call.event);
        let all_lines = || 1..=source.line_count();
        let has_timers = all_lines().any(|line| source.calls(line, &["set_timer", "sleep", "rpc"]));
        if is_down
            || !has_timers
            || matches!(call.input, Input::Start)
            || failure.time_of(call.event) + LONG_TIME >= failure.harm.at
        {
            return None;
        }
        let function = call.lines.iter().find_map(|it| source.function_of(*it));
        let skipped =
            all_lines().find(|it| source.calls(*it, &["set_timer"]) && source.function_of(*it) == function);
        let remark = match skipped {
            _ if self.calls.all[index..].iter().any(|it| it.node == node && runs(it, "set_timer")) => {
                format!("no timer of {node} is due again before {}", failure.harm.at)
            }
            Some(line) => {
                format!("it skips the set_timer() in line {line}, and none of {node}'s timers fires again")
            }
            None => format!("none of {node}'s timers fires again"),
        };
        self.anchor(Some(index), CLOSEST - 1);
        self.flag(index, 2, Some(remark));
        Some(())
    }

    /// Says which nodes have `write` after the call at `index`, if some lack it.
    fn locate(&mut self, write: &OperationRecord, index: usize) {
        let calls = &self.calls.all[..=index];
        let states =
            SortedMap::from_iter(calls.iter().filter(|it| it.node.is_node()).map(|it| (it.node, &it.state)));
        let holders = Vec::from_iter(states.iter().filter(|(_, it)| holds(it, write)).map(|(node, _)| *node));
        let is_news = match Some(index) == self.responder(write) {
            true => matches!(write.function, "write" | "cas") && 2 * holders.len() <= states.len(),
            // A node that has the write only in a queue may still respond without it.
            false => !holders.iter().any(|it| {
                *it == calls[index].node
                    || calls[index].message().is_some_and(|message| message.arrow.from == *it)
            }),
        };
        let is_missed = self.responder(write) != Some(index)
            && find_missed_operation(&self.requests).is_some_and(|it| it.id == write.id);
        if (is_missed || Some(index) != self.responder(write))
            && let Some((field, _)) =
                calls[index].state.iter().find(|(_, it)| Datum::of(write).iter().any(|datum| datum.is_in(it)))
        {
            self.notes[index].remark.get_or_insert(format!("its `{field}` has “{}”", write.label));
        } else if is_news && !holders.is_empty() {
            self.notes[index].remark.get_or_insert(format!(
                "“{}” is now stored only on {}",
                write.label,
                join_as_prose_list(holders)
            ));
        }
    }

    /// The request whose timeout `call` catches.
    pub(super) fn timed_out_request(&self, call: &Call) -> Option<&'a Message> {
        let Input::Timeout(which) = call.input else { return None };
        self.call(call.cause?).sends.get(which)
    }

    /// Says what a service has done with the request whose timeout `call` catches.
    fn fate_of_request(&self, call: &Call) -> Option<String> {
        let request = self.timed_out_request(call)?;
        let (arrow, kind) = (request.arrow, request.body["type"].as_str().filter(|it| *it != "read")?);
        let is_it = |it: &Call| it.event < call.event && it.message().is_some_and(|it| it.arrow == arrow);
        let (_, service) = self.select(is_it).next().filter(|it| it.1.node.is_client())?;
        let is_refused = service.sends.first()?.body["type"] == "error";
        let verb = if is_refused { "refused" } else { "applied" };
        Some(format!("{} has {verb} the “{kind}” that timed out", arrow.to))
    }

    /// Looks for trouble in the call at `index`, once the closeness of all later ones is known.
    pub(super) fn check_call(&mut self, index: usize) {
        let call = self.call(index);
        match call.input {
            Input::Restart => {
                self.check_recovery(index);
                self.find_interrupted_writes(index);
            }
            _ if self.notes[index].closeness < CLOSEST / 2 => {}
            _ if call.node.is_client() && !call.changes.is_empty() => {
                self.flag(index, if self.loses(index) { 6 } else { 2 }, None);
                // A node that overwrites a value after reading it has decided to do so.
                let overwrites = call.changes.iter().any(|it| it.was.is_string());
                call.cause
                    .filter(|it| overwrites && self.call(*it).is_resumed())
                    .into_iter()
                    .for_each(|it| _ = self.flag(it, 4, None));
            }
            Input::Timeout(_) => _ = self.flag(index, 2, self.fate_of_request(call)),
            _ if self.handles_refused_update(call) => {
                let waits = call.lines.iter().filter(|it| self.source.line(**it).contains("await "));
                let waits = Vec::from_iter(waits.copied());
                self.flag(index, 5, None).lines.extend(waits);
            }
            _ if call.is_resumed() => _ = self.check_resumption(index),
            _ => self.check_skipped_wakeup(index),
        }
    }

    /// Whether `call` learns that a compare-and-set for one of the witnesses has failed.
    fn handles_refused_update(&self, call: &Call) -> bool {
        let has_type = |call: &Call, kind: &str| call.message().is_some_and(|it| it.body["type"] == kind);
        has_type(call, "error")
            && call.cause.is_some_and(|it| has_type(self.call(it), "cas"))
            && self.requests.last().is_some_and(|it| self.receiver(it) == Some(call.root))
    }

    /// Quotes the condition that keeps a request's handler from setting a timer or starting a task.
    fn check_skipped_wakeup(&mut self, index: usize) {
        let (call, source) = (self.call(index), self.source);
        let guards_wakeup = |line: &u32| {
            source.is_skipped(*line, &call.lines)
                && !source.is_boilerplate(*line)
                && !call.dispatches(*line)
                && source.block(*line).any(|it| source.calls(it, &["set_timer", "spawn"]))
        };
        if call.root == index && call.message().is_some() && self.reader != Some(index) {
            self.notes[index].lines.extend(call.lines.iter().copied().filter(guards_wakeup));
        }
    }

    /// Flags a restart that loses what the harm depends on, and the call that had not waited for the disk to store it.
    fn check_recovery(&mut self, index: usize) -> Option<()> {
        let (restart, paths) = (self.call(index), self.notes[index].paths.clone());
        let later = self.select(|it| it.node == restart.node && it.event > restart.event);
        let (_, reader) = later
            .max_by_key(|(other, _)| self.notes[*other].closeness)
            .filter(|it| self.notes[it.0].closeness >= CLOSEST / 2)?;
        self.find_unflushed_write(index);
        if restart.changes.iter().all(|it| !paths.contains(&it.path)) && !self.narrator.failure.is_busy() {
            // The recorded states do not show that a tuple has come back as a list, or a number as a string.
            let read =
                self.changes_before(restart.node, index).filter(|(_, it)| self.reads(reader, it.field()));
            let lines = Vec::from_iter(read.filter_map(|(_, it)| self.writer(restart, it)));
            self.flag(index, i32::from(!lines.is_empty()), None).lines.extend(lines);
        }
        let losses = restart.changes.iter().filter(|it| paths.contains(&it.path));
        // Its peers can tell it their entries again.
        let is_own = |it: &Change| it.path.get(1) == Some(&restart.node.to_string());
        let loses_own = losses.clone().any(is_own);
        for lost in losses.filter(|it| !loses_own || is_own(it) || it.path.len() == 1) {
            self.flag(index, 3, None);
            let Some((last, _)) =
                self.changes_before(restart.node, index).find(|(_, it)| it.path.starts_with(&lost.path))
            else {
                continue;
            };
            let (call, closeness) = (self.call(last), self.notes[index].closeness);
            let writes =
                Vec::from_iter(call.lines.iter().copied().filter(|it| self.source.calls(*it, &DISK_WRITES)));
            let hasty = call.sends.iter().find(|it| it.arrow.sent_by == call.event && !writes.is_empty());
            let verb = |it: &Message| if it.arrow.asks { "sends a message" } else { "responds" };
            let note = self.reach(last, closeness - 2);
            note.paths.push(lost.path.clone());
            note.lines.extend(writes.into_iter().chain(hasty.and_then(|it| it.line)));
            self.flag(last, 3, hasty.map(|it| format!("it {} without waiting for flush()", verb(it))));
        }
        Some(())
    }

    /// Flags a node's last write to its disk before the restart at `index`, if no flush followed it.
    fn find_unflushed_write(&mut self, index: usize) -> Option<()> {
        let (restart, source) = (self.call(index), self.source);
        let line_of =
            |call: &Call, functions| call.lines.iter().copied().rfind(|it| source.calls(*it, functions));
        let earlier = self.select(|it| it.node == restart.node && it.event < restart.event).rev();
        let mut unflushed = earlier.take_while(|(_, it)| line_of(it, &["flush"]).is_none());
        let (last, line) = unflushed.find_map(|(index, it)| Some((index, line_of(it, &DISK_WRITES)?)))?;
        // A later write is flagged with the change that the crash loses.
        let is_first = matches!(self.call(last).input, Input::Start | Input::Restart);
        is_first.then(|| {
            self.flag(last, 8, Some("it writes to its disk, and no flush() follows".to_owned()))
                .lines
                .push(line)
        })
    }

    /// Flags the last call that writes to the disk before the restart at `index`, if the crash kept some unsynced writes.
    fn find_interrupted_writes(&mut self, index: usize) -> Option<()> {
        let (restart, source, failure) = (self.call(index), self.source, self.narrator.failure);
        let commands = failure.run.commands.iter().rev();
        let mut earlier = commands.filter(|it| !it.disabled && it.at.at <= failure.time_of(restart.event));
        let kept = earlier.find_map(|it| match it.command {
            Command::Crash { who: ActorSelector::Actor(node), keep, .. } if node == restart.node => {
                Some(keep)
            }
            _ => None,
        })?;
        kept.filter(|count| *count > 0 && !failure.is_busy())?;
        let writes = |call: &Call| {
            Vec::from_iter(call.lines.iter().copied().filter(|it| source.calls(*it, &DISK_WRITES)))
        };
        let (last, call) = self
            .select(|it| it.node == restart.node && it.event < restart.event && !writes(it).is_empty())
            .next_back()?;
        self.flag(index, 5, None);
        self.flag(last, 8, None).lines.extend(writes(call));
        Some(())
    }

    /// Flags the timeout that ends a handler, if that handler had made the last change on which a witness's response depends.
    pub(super) fn find_abandoned_change(&mut self) -> Option<()> {
        let is_abandoned =
            |call: &Call| self.notes[call.root].is_source && self.call(call.root).node == call.node;
        let (index, _) = self
            .select(|it| matches!(it.input, Input::Timeout(_)) && it.sends.is_empty() && is_abandoned(it))
            .next_back()?;
        self.anchor(Some(index), CLOSEST - 1);
        Some(())
    }

    /// Flags a handler that acts on state which another one has changed while it waited.
    fn check_resumption(&mut self, index: usize) -> Option<()> {
        let (call, closeness) = (self.call(index), self.notes[index].closeness);
        let mut causes = std::iter::successors(call.cause, |it| self.call(*it).cause);
        let began = causes.find(|it| self.call(*it).node == call.node).filter(|_| !call.lines.is_empty())?;
        let is_stale = |it: &Change| {
            self.reads(self.call(began), it.field())
                && call.changes.iter().any(|own| own.path == it.path)
                && !self.is_routine(call, it)
        };
        let between = self.changes_before(call.node, index).take_while(|(other, _)| *other > began);
        let (other, change) =
            between.into_iter().find(|(other, it)| self.call(*other).root != call.root && is_stale(it))?;
        let remark = format!("it resumes after another handler has changed `{}`", change.field());
        self.flag(index, 5, Some(remark)).paths.push(change.path.clone());
        self.reach(other, closeness - 1).paths.push(change.path.clone());
        self.anchor(Some(began), closeness);
        let wait = self.call(began).lines.iter().rposition(|it| call.lines.contains(it))?;
        self.notes[began].lines.extend(self.calls.all[began].lines[..=wait].iter().rev().take(4));
        Some(())
    }
}

/// Whether `state` contains what `write` wrote.
fn holds(state: &State, write: &OperationRecord) -> bool {
    Datum::of(write).iter().any(|datum| state.values().any(|it| datum.is_in(it)))
}
