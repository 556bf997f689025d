//! Chooses the few lines of a program that a step quotes: what the call did and, for a decisive call, why.

use super::changes::Change;
use super::inquiry::{Inquiry, Suspect};
use super::source::{changes_local_of, stores_field, uses_field, writes_field};
use sim::ordered::SortedSet;

/// A call with this score is quoted with the condition that it depends on.
const DECISIVE_SCORE: u32 = 13;

/// How many of the lines that compute a response's value are quoted.
const MAX_INPUT_LINES: usize = 2;

impl Inquiry<'_> {
    /// The lines to quote for `suspect`, whose step describes `changes`.
    pub(super) fn excerpt(&self, suspect: &Suspect, changes: &[Change<'_>]) -> Vec<(u32, String)> {
        let (source, event) = (self.source, suspect.event);
        let run = SortedSet::from_iter(self.lines_run(self.start_of(event)).chain(self.lines_run(event)));
        let run = Vec::from_iter(run);
        let last = |test: &dyn Fn(u32) -> bool| run.iter().copied().rfind(|line| test(*line));
        // A field may also change through a local variable that refers to one of its entries.
        let writer = |change: &Change<'_>| {
            last(&|line| writes_field(source.line(line), change.field())).or_else(|| {
                last(&|line| {
                    source.line(line).contains(" = ") && uses_field(source.line(line), change.field())
                })
            })
        };
        let response = last(&|line| source.responds(line));
        let mut lines =
            Vec::from_iter(changes.iter().filter_map(writer).chain(suspect.lines.iter().copied()));
        if changes.is_empty() && suspect.lines.is_empty() {
            let send = response.or_else(|| last(&|line| source.sends(line)));
            lines.extend(send.or_else(|| {
                last(&|line| source.is_condition(line) || source.line(line).contains(['=', '(']))
            }));
        }
        let is_anchor = self.anchors().first() == Some(&event);
        let is_decisive =
            is_anchor || suspect.score >= DECISIVE_SCORE || self.narrator.failure.oddity_of(event).is_some();
        let decision = lines.iter().min().and_then(|first| self.decision_before(&run, *first));
        if let Some(decision) = decision.filter(|_| is_decisive || changes.is_empty()) {
            lines.push(decision);
            lines.extend(self.inputs_of(&run, decision).take(is_decisive.into()));
        }
        if let Some(response) = response.filter(|_| is_anchor) {
            // If a helper responds, the handler has decided that this node may do so.
            let is_in_handler =
                |line| matches!(source.function_of(line), Some((_, "request" | "message" | "timer")));
            if changes.is_empty()
                && !is_in_handler(response)
                && let Some(condition) = last(&|it| is_in_handler(it) && source.is_condition(it))
            {
                lines.extend(
                    [condition]
                        .into_iter()
                        .chain(run.iter().copied().find(|it| *it > condition && is_in_handler(*it))),
                );
            }
            let inputs = Vec::from_iter(self.inputs_of(&run, response).take(MAX_INPUT_LINES));
            lines.extend(
                inputs
                    .iter()
                    .chain([&response])
                    .find_map(|line| self.result_of_helper(&run, *line))
                    .into_iter()
                    .flatten(),
            );
            // The state may have changed since those lines ran.
            lines.extend(inputs.last().and_then(|input| {
                last(&|it| (*input..response).contains(&it) && source.line(it).starts_with("await "))
            }));
            lines.extend(inputs.last().map(|_| response).into_iter().chain(inputs));
        }
        // If one request is enough to fail, its handler's reads matter as much as its writes.
        if is_anchor && self.narrator.failure.trace.story.operations.len() == 1 {
            let is_use = |line: &&u32| {
                changes.iter().any(|it| {
                    uses_field(source.line(**line), it.field())
                        && !stores_field(source.line(**line), it.field())
                })
            };
            lines.extend(run.iter().filter(is_use).take(MAX_INPUT_LINES + 1));
        }
        // What is stored matters if the node restarts later.
        if self
            .calls
            .iter()
            .any(|it| it.is_restart && it.event > event && Some(it.node) == self.node_of(event))
        {
            lines.extend(
                run.iter().find(|line| suspect.fields.iter().any(|it| stores_field(source.line(**line), it))),
            );
        }
        source.excerpt(&source.with_structure(&lines))
    }

    /// The lines of `run` up to `line` that are in the same function, in reverse order.
    fn lines_up_to(&self, run: &[u32], line: u32) -> impl Iterator<Item = u32> {
        let start = self.source.function_of(line).map_or(0, |(start, _)| start);
        run.iter().rev().copied().filter(move |it| (start..=line).contains(it))
    }

    /// The last condition that runs up to `line`, unless it only dispatches on a message's type.
    fn decision_before(&self, run: &[u32], line: u32) -> Option<u32> {
        self.lines_up_to(run, line)
            .find(|it| self.source.is_condition(*it))
            .filter(|it| !self.source.is_dispatch(*it))
    }

    /// If `line` calls one of the program's functions, the line that returns its result and the last one that computes it.
    fn result_of_helper(&self, run: &[u32], line: u32) -> Option<Vec<u32>> {
        let is_called = |other| {
            self.source
                .function_of(other)
                .is_some_and(|(_, name)| self.source.line(line).contains(&format!(".{name}(")))
        };
        let result =
            run.iter().copied().rfind(|it| self.source.line(*it).starts_with("return ") && is_called(*it))?;
        Some(self.inputs_of(run, result).take(1).chain([result]).collect())
    }

    /// The lines that give values to the local variables in `line`, in reverse order.
    fn inputs_of(&self, run: &[u32], line: u32) -> impl Iterator<Item = u32> {
        self.lines_up_to(run, line)
            .filter(move |it| changes_local_of(self.source.line(*it), self.source.line(line)))
    }
}
