//! A check's answer in words. None of them calls a program correct.

use super::passes::SecondPass;
use super::{Answer, Check, Ending, Limit, RequestResult, Response, default_scope};
use crate::Run;
use crate::moves::{Granularity, MoveKind, PlayedMove};
use crate::verdict::guarantees::describe_guarantee;
use sim::kit::{join_as_prose_list, pluralize};

impl Check {
    /// The answer in one sentence.
    pub fn headline(&self) -> Option<String> {
        let depth = pluralize(self.counts().depth.into(), "move");
        Some(match self.answer()? {
            Answer::Fails(failure) => {
                let moves = pluralize(failure.route.length().into(), "move");
                let title = self.title_of(failure.guarantee);
                let qualifier =
                    if self.outside_fault_model.is_some() { " outside the fault model" } else { "" };
                format!("An order of {moves} violates “{title}”{qualifier}, and no shorter order fails.")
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
            Answer::Unfinished(Limit::NoSuccess) if self.has_error_response() => {
                "Undecided: no request succeeds in any order.".to_owned()
            }
            Answer::Unfinished(Limit::NoSuccess) => {
                "Undecided: no request is answered in any order.".to_owned()
            }
            Answer::Refused(_) => "Every order cannot be checked here.".to_owned(),
        })
    }

    /// The scope, the counts and what the answer leaves open, or the reason for a refusal.
    pub fn summary(&self) -> String {
        if let Some(Answer::Refused(refusal)) = self.answer() {
            return refusal.reason.clone();
        }
        let is_switch = |played: &PlayedMove| played.kind == MoveKind::Other;
        let requests =
            match (self.scope.requests.len() as u64, self.start().played_moves().iter().all(is_switch)) {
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

        if let Some(sentence) = &self.outside_fault_model {
            sentences.push(format!("{sentence} The guarantee is not offered after such a fault."));
        }
        sentences.extend(self.describe_second_pass());

        match self.answer() {
            Some(Answer::Unfinished(Limit::NoSuccess)) => sentences.push(self.explain_no_success()),
            _ => sentences.extend(self.describe_unanswered_requests()),
        }

        if self.answer() == Some(&Answer::NoOrderFails) {
            let statuses = self.start().guarantee_statuses();
            let is_unchecked = |id: &str| {
                let status = statuses.iter().find(|status| status.guarantee == id);
                status.and_then(|status| status.doubt.as_ref()).is_some_and(|doubt| !doubt.is_premature)
            };
            let checked = self.guarantees.iter().filter(|id| !is_unchecked(id));
            let checked = checked.map(|id| format!("“{}”", self.title_of(id)));
            sentences.push(format!("This covers {}.", join_as_prose_list(checked)));
            sentences.push("It says nothing about liveness, or about more requests or faults.".to_owned());
        }
        sentences.join(" ")
    }

    fn describe_second_pass(&self) -> Option<String> {
        const FINER_MOVES: &str = "disk syncs and a node's messages to itself are moves too";
        match (&self.second_pass, self.answer()?) {
            _ if self.granularity() == Granularity::All => Some(format!("Here {FINER_MOVES}.")),
            (_, Answer::Fails(_)) => None,
            (SecondPass::Agreed(states), _) => Some(format!(
                "A second pass, in which {FINER_MOVES}, found nothing new in {} states.",
                with_commas(*states)
            )),
            (SecondPass::Unfinished(Some(_)), _) => Some(format!(
                "This was the second pass, in which {FINER_MOVES}. No order of the first pass fails."
            )),
            (SecondPass::Unfinished(None), _) => Some(format!(
                "The second pass, in which {FINER_MOVES}, has not begun, and may find a shorter failure."
            )),
            _ => None,
        }
    }

    fn has_stuck_outcome(&self, needs_timeout: bool) -> bool {
        self.outcomes.iter().any(|outcome| outcome.ending == Ending::Stuck { needs_timeout })
    }

    fn has_error_response(&self) -> bool {
        self.pass.search.best_results().iter().any(|result| matches!(result.response, Response::Failed(_)))
    }

    fn explain_no_success(&self) -> String {
        let advice = if self.has_stuck_outcome(true) {
            "The nodes are waiting for a timer, so allow more timeouts."
        } else {
            "Change the requests, or allow more timeouts if the nodes must first elect a leader."
        };
        format!("No order fails, but that says nothing about what clients see. {advice}")
    }

    fn describe_unanswered_requests(&self) -> Option<String> {
        let is_unanswered =
            |result: &RequestResult| matches!(result.response, Response::Waiting | Response::TimedOut);
        let never_answered = self.pass.search.best_results().into_iter().find(is_unanswered);
        match never_answered.filter(|_| self.answer() == Some(&Answer::NoOrderFails)) {
            Some(RequestResult { client, request, .. }) => Some(format!(
                "{client}'s “{request}” is not answered in any order, so its response is unchecked."
            )),
            None if self.has_stuck_outcome(false) => {
                Some("In some orders a request is stuck, with no move left.".to_owned())
            }
            None => self.has_stuck_outcome(true).then(|| {
                "In some orders a request is stuck until a timeout that the scope does not allow.".to_owned()
            }),
        }
    }

    fn title_of(&self, guarantee: &str) -> String {
        describe_guarantee(self.start().lab(), guarantee).title.to_string()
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
