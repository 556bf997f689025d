//! Chooses the few lines of a program that a step quotes: what the call did, and the lines that decided it.

use super::super::links::total;
use super::calls::Call;
use super::changes::Change;
use super::inquiry::Inquiry;
use super::source::words;
use crate::sorting::SharedSort;
use sim::ordered::SortedMap;

/// The weight of a line that does what a step says. A line on which it depends weighs less, and one below `MIN_WEIGHT` is left out.
const FULL_WEIGHT: i32 = 10;
const MIN_WEIGHT: i32 = 6;
const MAX_FLAGGED_LINES: usize = 4;
const MAX_SLICE_LINES: usize = 7;
const OUTPUTS: [&str; 4] = ["reply", "fail", "send", "rpc"];

impl Inquiry<'_> {
    /// The line of `call` that makes `change`, perhaps through a local variable.
    pub(super) fn writer(&self, call: &Call, change: &Change) -> Option<u32> {
        let fit = |line: u32| {
            let target = self.source.target(line);
            let depth = change.path.iter().rposition(|key| words(target).any(|word| word == *key));
            let variable = words(target).next().filter(|it| *it != self.source.language.state_variable());
            let is_field = |other: &u32| {
                variable.is_some()
                    && *other < line
                    && words(self.source.target(*other)).next() == variable
                    && self.source.reads(*other, change.field())
            };
            let is_alias = variable.is_some() && (target.contains('[') || call.lines.iter().any(is_field));
            // `entries = self.logs.setdefault(…)` matters less than the `entries.append(…)` that follows it.
            let depth = depth.or(call.lines.iter().any(is_field).then_some(0));
            (depth.is_some() && target.contains(['.', '[']) || is_alias).then_some((depth, line))
        };
        call.lines.iter().filter_map(|line| fit(*line)).max().map(|(_, line)| line)
    }

    /// If a response is wrong without any fault or other request, notes the lines that compute it. They may run before the handler
    /// waits, or on the node that it asks.
    pub(super) fn slice_response(&mut self) -> Option<()> {
        let ([request], calls, source) = (&self.requests[..], self.calls, self.source) else { return None };
        if self.victim.is_some() || request.output.is_empty() || self.narrator.failure.fault_count() > 0 {
            return None;
        }
        let (last, mut slice) = (self.responder(request)?, Vec::new());
        let causes = std::iter::successors(Some(last), |it| calls.all[*it].cause);
        for index in causes.filter(|it| calls.all[*it].node.is_node()).take(2) {
            let call = self.call(index);
            slice.extend(call.sends.iter().filter(|it| !it.arrow.asks).find_map(|it| it.line));
            let known = slice.len();
            let mut next = 0;
            while let Some(&line) = slice.get(next) {
                let inputs = self.data_inputs(call, line).filter(|it| !slice.contains(it));
                slice.extend(Vec::from_iter(inputs));
                next += 1;
            }
            let own = slice[known..].iter().copied().filter(|it| !source.is_boilerplate(*it));
            self.notes[index].slice =
                own.filter(|it| !source.returns_variable(*it)).take(MAX_SLICE_LINES).collect();
        }
        Some(())
    }

    /// At most `count` lines for the step of the call at `index`, which is one of the `told` calls.
    pub(super) fn excerpt(&self, index: usize, told: &[usize], count: usize) -> Vec<u32> {
        let (call, note, source) = (self.call(index), &self.notes[index], self.source);
        let changes = self.changes_to_tell(index);
        let writers = changes.iter().filter_map(|it| self.writer(call, it));
        let sent = self.message_to_tell(index, told).and_then(|it| it.line);
        let mut pending = Vec::from_iter(
            writers.chain(note.lines.iter().copied()).chain(sent).map(|line| (line, FULL_WEIGHT)),
        );
        for &line in &call.lines {
            // If a call does nothing, its conditions and its assignments say why.
            let is_decision =
                changes.is_empty() && (source.is_condition(line) || source.target(line).contains(['.', '[']));
            let is_output =
                source.calls(line, &OUTPUTS) && (changes.is_empty() || note.is_anchor && note.points == 0);
            pending.push((line, if is_decision || is_output { FULL_WEIGHT - 1 } else { FULL_WEIGHT / 2 }));
        }
        let is_dull =
            |line| source.is_boilerplate(line) || call.dispatches(line) && source.target(line).is_empty();
        // Otherwise the step would quote nothing at all.
        if pending.iter().all(|(line, weight)| *weight < MIN_WEIGHT || is_dull(*line)) {
            pending.iter_mut().for_each(|(_, weight)| *weight = FULL_WEIGHT - 1);
        }
        let mut weights = SortedMap::new();
        while let Some((line, weight)) = pending.pop() {
            if weights.get(&line) < Some(&weight) {
                weights.insert(line, weight);
                pending.extend(self.inputs_of(call, line).map(|input| (input, weight - 1)));
            }
        }
        // What tells this call from the others matters more than what they all do.
        let others =
            Vec::from_iter(told.iter().map(|it| &self.call(*it).lines).filter(|it| **it != call.lines));
        let unusual = Vec::from_iter(
            self.unusual_lines(call).filter(|_| call.message().is_some() || call.is_resumed()),
        );
        let functions = Vec::from_iter(call.lines.iter().filter_map(|it| Some(source.function_of(*it)?.1)));
        for (&line, weight) in weights.iter_mut().filter(|(_, weight)| **weight < FULL_WEIGHT) {
            *weight += total([
                (others.iter().any(|it| it.contains(&line)), -1),
                (unusual.contains(&line), 3),
                (
                    source.calls(line, &functions)
                        && !source.is_condition(line)
                        && (source.target(line).is_empty() || !changes.is_empty()),
                    -3,
                ),
                (source.returns_variable(line), -3),
                // A request that has an effect has passed the check for duplicates, which matters only if it is one.
                (
                    source.line(line).contains("msg_id") && !changes.is_empty(),
                    if self.handles_duplicate(call) { FULL_WEIGHT } else { -3 },
                ),
            ]);
        }
        let mut lines = Vec::from_iter(
            weights.iter().filter(|(line, weight)| !is_dull(**line) && **weight >= MIN_WEIGHT),
        );
        lines.order_by(|(line, weight)| std::cmp::Reverse((**weight, **line)));
        lines.retain(|(line, _)| !note.slice.contains(line));
        let count = if note.slice.is_empty() { count } else { count.min(2) };
        lines.truncate(count.max(note.lines.len().min(MAX_FLAGGED_LINES)));
        let lines = lines.iter().map(|(line, _)| *line).chain(&note.slice);
        source.with_structure(&Vec::from_iter(lines.copied()), &call.lines)
    }

    /// For a call whose lines another step has quoted, the condition that decides its first change or, without one, its last condition.
    pub(super) fn deciding_lines(&self, index: usize) -> Vec<u32> {
        let call = self.call(index);
        let writer = self.changes_to_tell(index).first().and_then(|it| self.writer(call, it));
        let mut conditions = call.lines.iter().copied().filter(|it| call.telling_tests(*it).next().is_some());
        Vec::from_iter(conditions.rfind(|it| writer.is_none_or(|writer| *it < writer)))
    }

    /// The lines of `call` that compute the variables of `line`, or the results of the functions that it calls.
    fn data_inputs(&self, call: &Call, line: u32) -> impl Iterator<Item = u32> {
        let source = self.source;
        let (start, _) = source.function_of(line).unwrap_or_default();
        let is_used = move |word: &str| {
            word != source.language.state_variable() && word != "let" && source.reads(line, word)
        };
        call.lines.iter().copied().filter(move |other| {
            (start..line).contains(other) && words(source.target(*other)).take(2).any(is_used)
                || source.line(*other).starts_with("return ") && source.calls_function_of(line, *other)
        })
    }

    /// The lines of `call` on which `line` depends: its data, the last condition before it, the conditions and effects of the
    /// functions that it calls, and the line that calls its own function.
    fn inputs_of(&self, call: &Call, line: u32) -> impl Iterator<Item = u32> {
        let source = self.source;
        let (start, _) = source.function_of(line).unwrap_or_default();
        let lines = call.lines.iter().copied();
        let condition = lines.clone().rfind(|it| (start..line).contains(it) && source.is_condition(*it));
        let others = lines.filter(move |&other| {
            let is_decisive = source.is_condition(other) || source.target(other).contains('.');
            is_decisive && source.calls_function_of(line, other) || source.calls_function_of(other, line)
        });
        self.data_inputs(call, line).chain(condition).chain(others)
    }
}
