//! Stories of objects that are no cells: in the words of their functions.

use super::{Teller, Told};
use crate::history::{Operation, Outcome};
use crate::judge::known_call;
use crate::models::{Lock, LockCall};
use crate::names::ModelName;
use crate::proof::Because;
use crate::value::{Value, Values};

/// What an operation did, in a few words: `enqueue a`, `dequeue: a`, `read: [a b]`.
pub(crate) fn label(operation: &Operation) -> String {
    let mut label = asked(operation);
    if operation.outcome == Outcome::Failed {
        label.push_str(" (failed)");
    } else if !operation.output.is_empty() {
        label.push_str(": ");
        label.push_str(&listed(&operation.output));
    }
    label
}

fn asked(operation: &Operation) -> String {
    let mut asked = operation.function.to_string();
    if let [from, to, amount] = operation.input.as_slice()
        && asked == "transfer"
    {
        return format!("transfer {amount} from {from} to {to}");
    }
    if !operation.input.is_empty() {
        asked.push(' ');
        asked.push_str(&listed(&operation.input));
    }
    asked
}

fn listed(values: &Values) -> String {
    let shown = |value: &Value| match value {
        Value::List(items) if items.is_empty() => "nothing".to_string(),
        value => value.to_string(),
    };
    let values: Vec<String> = values.iter().map(shown).collect();
    values.join(" ")
}

impl Teller<'_> {
    /// What an operation's client knows of it: "was told b for `dequeue`", "was told ok for `enqueue a`".
    fn was_told(&self, operation: &Operation) -> String {
        let asked = asked(operation);
        match operation.outcome {
            Outcome::Ok if operation.output.is_empty() => format!("told ok for \u{201c}{asked}\u{201d}"),
            Outcome::Ok => format!("told {} for \u{201c}{asked}\u{201d}", listed(&operation.output)),
            Outcome::Failed => format!("told that \u{201c}{asked}\u{201d} failed"),
            Outcome::Open | Outcome::Unknown => format!("waiting for \u{201c}{asked}\u{201d}"),
        }
    }

    /// The headline for a lock operation whose fencing token contradicts an earlier acquisition.
    fn bad_token(&self, last: &Operation) -> Option<String> {
        if self.proof.model != Some(ModelName::Lock) {
            return None;
        }
        let granted = |operation: &Operation| match known_call(&Lock::default(), operation)? {
            LockCall::Acquire { token, .. } => token,
            LockCall::Release { .. } => None,
        };
        let earlier = self.needed.iter().copied().filter(|operation| operation.precedes(last));
        let (before, previous) =
            earlier.rev().find_map(|operation| Some((operation, granted(operation)?)))?;
        let (who, other) = (self.who(last), self.who(before));
        match known_call(&Lock::default(), last)? {
            LockCall::Acquire { token: Some(token), .. } if token <= previous => Some(format!(
                "{who} acquired the lock with fencing token {token}, although {other} had already been given token \
                 {previous}. Each token must be larger than the one before."
            )),
            LockCall::Release { process, token: Some(token) }
                if process == before.process && token != previous =>
            {
                Some(format!(
                    "{who} released the lock with fencing token {token}, but had been given token {previous}."
                ))
            }
            _ => None,
        }
    }

    pub(super) fn no_order(&self) -> Told {
        let answered = self.needed.iter().copied().filter(|operation| operation.completed.is_some());
        let Some(last) = answered.max_by_key(|operation| operation.completed) else {
            return ("No order of these operations explains every answer.".to_string(), self.ties());
        };
        if let Some(told) = self.bad_token(last) {
            return (told, self.ties());
        }
        let told = format!("{} was {}", self.who(last), self.was_told(last));
        if self.needed.len() == 1 {
            let never = self.proof.whys.iter().any(|why| why.because == Because::NeverWritten);
            let freed = last.outcome == Outcome::Ok && matches!(&*last.function, "release" | "unlock");
            let headline = if freed {
                format!("{told}, although nobody can have held it: it was free.")
            } else if never {
                format!("{told}, which nobody had put there.")
            } else {
                format!("{told}. That cannot be.")
            };
            let reason =
                "Whatever the other operations did, and in whatever order, it could not have come to that.";
            return (headline, vec![reason.to_string()]);
        }
        let mut before: Vec<&Operation> =
            self.needed.iter().copied().filter(|operation| operation.precedes(last)).collect();
        before.sort_by_key(|operation| operation.completed);
        let had: Vec<String> = before
            .iter()
            .rev()
            .take(2)
            .rev()
            .map(|operation| format!("{} had been {}", self.who(operation), self.was_told(operation)))
            .collect();
        let headline = if had.is_empty() {
            format!("{told}. Together with the other operations of the proof, no order allows that.")
        } else {
            format!(
                "{told}, although before that {}. No order of the operations allows that.",
                had.join(" and ")
            )
        };
        (headline, self.ties())
    }
}
