//! A check's answer in words. None of them calls a program correct.

use super::{Answer, Check, Ending, Limit, default_scope};
use crate::Run;
use crate::guarantees::describe_guarantee;
use sim::kit::{join_as_prose_list, pluralize};

impl Check {
    /// The answer in one sentence.
    pub fn headline(&self) -> Option<String> {
        let depth = pluralize(self.counts().depth.into(), "move");
        Some(match self.answer()? {
            Answer::Fails(failure) => {
                let moves = pluralize(failure.route.length().into(), "move");
                format!(
                    "An order of {moves} violates “{}”, and no shorter order fails.",
                    self.title_of(failure.guarantee)
                )
            }
            Answer::NoOrderFails if self.scope.requests.is_empty() => {
                "No order of these moves fails.".to_owned()
            }
            Answer::NoOrderFails => "No order of these requests fails.".to_owned(),
            Answer::Unfinished(Limit::Stopped) => format!("Unfinished: no order of up to {depth} fails."),
            Answer::Unfinished(Limit::Memory) => {
                let limit = self.options.max_bytes >> 20;
                format!("Unfinished at the memory limit of {limit} MiB: no order of up to {depth} fails.")
            }
            Answer::Refused(_) => "Every order cannot be checked here.".to_owned(),
        })
    }

    /// The scope, the counts and what the answer leaves open, or the reason for a refusal.
    pub fn summary(&self) -> String {
        if let Some(Answer::Refused(refusal)) = self.answer() {
            return refusal.reason.clone();
        }
        let requests = match (self.scope.requests.len() as u64, self.start.played_moves().is_empty()) {
            (count, true) => pluralize(count, "request"),
            (0, false) => "no further requests".to_owned(),
            (count, false) => pluralize(count, "further request"),
        };
        let states = self.counts().states;
        let noun = if states == 1 { "state" } else { "states" };
        let mut sentences = vec![format!(
            "Explored {} {noun}, for {requests} with {}.",
            with_commas(states),
            self.scope.describe_faults()
        )];

        let is_stuck = |needs_timeout| {
            self.outcomes.iter().any(|outcome| outcome.ending == Ending::Stuck { needs_timeout })
        };
        if is_stuck(false) {
            sentences.push("In some orders a request is stuck, with no move left.".to_owned());
        } else if is_stuck(true) {
            sentences.push(
                "In some orders a request is stuck until a timeout that the scope does not allow.".to_owned(),
            );
        }

        if self.answer() == Some(&Answer::NoOrderFails) {
            let checked = self.guarantees.iter().map(|id| format!("“{}”", self.title_of(id)));
            sentences.push(format!("This covers {}.", join_as_prose_list(checked)));
            if self.search.has_messages_to_self() {
                sentences.push("It assumes that a node's messages to itself arrive at once.".to_owned());
            }
            sentences.push("It says nothing about liveness, or about more requests or faults.".to_owned());
        }
        sentences.join(" ")
    }

    fn title_of(&self, guarantee: &str) -> String {
        describe_guarantee(self.start.lab(), guarantee).title.to_string()
    }
}

pub(super) fn ask_for_request(run: &Run) -> String {
    let example = default_scope(run).requests.first().map(|request| format!(", such as “{request}”"));
    format!("There is no request to check. Add one to the scope{}.", example.unwrap_or_default())
}

/// Such as `254,324`.
pub fn with_commas(number: u64) -> String {
    if number < 1_000 {
        number.to_string()
    } else {
        format!("{},{:03}", with_commas(number / 1_000), number % 1_000)
    }
}
