//! Explains linearizability violations in objects other than registers, using the names of their functions.

use super::{FALLBACK_HEADLINE, HeadlineAndReasons, NO_VALID_ORDER_CLAUSE, ViolationExplainer};
use crate::history::{Operation, Outcome};
use crate::models::{LockCall, LockModel, to_call_unless_failed};
use crate::names::DataModelName;
use crate::proof::OrderingConstraintReason;
use crate::sorting::SharedSort;
use crate::value::{Value, Values};

/// A short description of an operation: `enqueue a`, `dequeue: a`, `read: [a b]`.
pub(crate) fn operation_label(operation: &Operation) -> String {
    let mut label = request_label(operation);
    if operation.outcome == Outcome::Failed {
        label.push_str(" (failed)");
    } else if !operation.output.is_empty() {
        label.push_str(": ");
        label.push_str(&join_values(&operation.output));
    }
    label
}

fn request_label(operation: &Operation) -> String {
    let mut asked = operation.function.to_string();
    if let [from, to, amount] = operation.input.as_slice()
        && asked == "transfer"
    {
        return format!("transfer {amount} from {from} to {to}");
    }
    if !operation.input.is_empty() {
        asked.push(' ');
        asked.push_str(&join_values(&operation.input));
    }
    asked
}

fn join_values(values: &Values) -> String {
    let shown = |value: &Value| match value {
        Value::List(items) if items.is_empty() => "nothing".to_string(),
        value => value.to_string(),
    };
    let values: Vec<String> = values.iter().map(shown).collect();
    values.join(" ")
}

/// What a successful operation returned, if anything.
pub(super) fn result_text(operation: &Operation) -> Option<String> {
    (operation.outcome == Outcome::Ok && !operation.output.is_empty()).then(|| join_values(&operation.output))
}

impl ViolationExplainer<'_> {
    /// An operation's request as a noun phrase: "enqueue of a", "dequeue".
    pub(super) fn request_noun_phrase(&self, operation: &Operation) -> String {
        let noun = match &*operation.function {
            "get" => "read",
            "put" => "write",
            "add" => "addition",
            "remove" => "removal",
            "contains" => "lookup",
            "inc" => "increment",
            "dec" => "decrement",
            "txn" => "transaction",
            other => other,
        };
        match (noun, operation.input.as_slice()) {
            (_, [] | [Value::Nil]) => noun.to_owned(),
            ("transfer", [from, to, amount]) => {
                format!("transfer of {amount} from account {from} to account {to}")
            }
            ("read", [offset]) if self.proof.model == Some(DataModelName::Log) => {
                format!("read at offset {offset}")
            }
            ("transaction", _) => format!("{noun} {}", join_values(&operation.input)),
            _ => format!("{noun} of {}", join_values(&operation.input)),
        }
    }

    /// An operation's outcome as a clause: "c1's dequeue returned b". `auxiliary` is "had " for the past perfect, or else empty.
    pub(super) fn outcome_clause(&self, operation: &Operation, auxiliary: &str) -> String {
        let request = self.request_phrase_with_client(operation);
        match (operation.outcome, result_text(operation)) {
            (_, Some(result)) => format!("{request} {auxiliary}returned {result}"),
            (Outcome::Ok, _) => format!("{request} {auxiliary}succeeded"),
            (Outcome::Failed, _) => format!("{request} {auxiliary}failed"),
            (Outcome::Pending | Outcome::Unknown, _) => format!("{request} {auxiliary}received no response"),
        }
    }

    /// Returns the summary of a fencing token violation, in which the token of `last_operation` contradicts an earlier
    /// acquisition of the lock. Returns `None` for any other violation.
    fn fencing_violation_headline(&self, last_operation: &Operation) -> Option<String> {
        if self.proof.model != Some(DataModelName::Lock) {
            return None;
        }
        let granted = |operation: &Operation| match to_call_unless_failed(&LockModel::default(), operation)? {
            LockCall::Acquire { token, .. } => token,
            LockCall::Release { .. } => None,
        };
        let earlier = self
            .necessary_operations
            .iter()
            .copied()
            .filter(|operation| operation.precedes_in_real_time(last_operation));
        let (before, previous) =
            earlier.rev().find_map(|operation| Some((operation, granted(operation)?)))?;
        let (client, other) = (self.client_name(last_operation), self.client_name(before));
        match to_call_unless_failed(&LockModel::default(), last_operation)? {
            LockCall::Acquire { token: Some(token), .. } if token <= previous => Some(format!(
                "{client} acquired the lock with fencing token {token}, although {other} had already been given token \
                 {previous}. Each token must be larger than the one before."
            )),
            LockCall::Release { process, token: Some(token) }
                if process == before.process && token != previous =>
            {
                Some(format!(
                    "{client} released the lock with fencing token {token}, but had been given token {previous}."
                ))
            }
            _ => None,
        }
    }

    pub(super) fn explain_data_type_violation(&self) -> HeadlineAndReasons {
        let answered =
            self.necessary_operations.iter().copied().filter(|operation| operation.completed.is_some());
        let Some(last) = answered.max_by_key(|operation| operation.completed) else {
            return (FALLBACK_HEADLINE.to_string(), self.ordering_constraint_sentences());
        };
        if let Some(told) = self.fencing_violation_headline(last) {
            return (told, self.ordering_constraint_sentences());
        }
        let last_result = self.outcome_clause(last, "");
        if self.necessary_operations.len() == 1 {
            let never =
                self.proof.whys.iter().any(|why| why.because == OrderingConstraintReason::ValueNeverWritten);
            let freed = last.outcome == Outcome::Ok && matches!(&*last.function, "release" | "unlock");
            let headline = if freed {
                format!("{last_result}, although no client could have held the lock.")
            } else if never {
                format!("{last_result}, but no client had added that value.")
            } else {
                format!("{last_result}, which is impossible.")
            };
            let reason = "No order of the other operations leads to this result.";
            return (headline, vec![reason.to_string()]);
        }
        let mut before: Vec<&Operation> = self
            .necessary_operations
            .iter()
            .copied()
            .filter(|operation| operation.precedes_in_real_time(last))
            .collect();
        before.order_by(|operation| operation.completed);
        let just_succeeded =
            |operation: &Operation| operation.outcome == Outcome::Ok && operation.output.is_empty();
        let earlier_results = match before[..] {
            [] => {
                return (
                    format!("{last_result}, {NO_VALID_ORDER_CLAUSE}"),
                    self.ordering_constraint_sentences(),
                );
            }
            [only] => self.outcome_clause(only, "had "),
            [.., first, second] if just_succeeded(first) && just_succeeded(second) => {
                format!(
                    "{} and {} had both succeeded",
                    self.request_phrase_with_client(first),
                    self.request_phrase_with_client(second)
                )
            }
            [.., first, second] => {
                format!("{} and {}", self.outcome_clause(first, "had "), self.outcome_clause(second, "had "))
            }
        };
        let headline = format!(
            "{last_result} after {earlier_results}. No order that respects real time explains these results."
        );
        (headline, self.ordering_constraint_sentences())
    }
}
