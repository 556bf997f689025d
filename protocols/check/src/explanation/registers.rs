//! Explains linearizability violations in registers and key-value stores.

use super::{
    FALLBACK_HEADLINE, GENERAL_REGISTER_MODEL, HeadlineAndReasons, NO_VALID_ORDER_CLAUSE, ViolationExplainer,
    has_definite_outcome, value_in_prose,
};
use crate::english::capitalized;
use crate::history::{Operation, Outcome};
use crate::models::{RegisterCall, to_call_ignoring_outcome, to_call_unless_failed};
use crate::proof::OrderingConstraintReason;
use crate::value::Value;
use std::collections::BTreeSet;

/// The operations necessary for a violation, each with its interpretation as a register call. The call is `None` if the operation
/// failed without observing anything.
type ProofOpsWithCalls<'n> = &'n [(&'n Operation, Option<RegisterCall>)];

/// The item that a list has more than once, if there is exactly one such item.
fn only_repeated_item(list: &Value) -> Option<&Value> {
    let Value::List(items) = list else { return None };
    let mut seen = BTreeSet::new();
    let mut repeats = items.iter().filter(|item| !seen.insert(*item));
    let first = repeats.next()?;
    repeats.all(|item| item == first).then_some(first)
}

impl ViolationExplainer<'_> {
    pub(super) fn explain_register_violation(&self) -> HeadlineAndReasons {
        let necessary_ops: Vec<(&Operation, Option<RegisterCall>)> = self
            .necessary_operations
            .iter()
            .map(|operation| (*operation, to_call_unless_failed(&GENERAL_REGISTER_MODEL, operation)))
            .collect();
        self.explain_impossible_operation(&necessary_ops)
            .or_else(|| self.explain_observed_failed_write(&necessary_ops))
            .or_else(|| self.explain_cas_succeeding_twice(&necessary_ops))
            .or_else(|| self.explain_stale_read(&necessary_ops))
            .or_else(|| self.explain_missing_append(&necessary_ops))
            .unwrap_or_else(|| self.generic_explanation())
    }

    /// Returns the subject and possessive forms of an operation's client, such as ("c1", "c1's"). `already_named` is an operation
    /// that the sentence has mentioned earlier. If it has the same client, the result is ("it", "its own").
    fn client_subject_and_possessive(
        &self,
        operation: &Operation,
        already_named: Option<&Operation>,
    ) -> (String, String) {
        let client_name = self.client_name(operation);
        match already_named {
            Some(other) if other.lane == operation.lane => ("it".to_owned(), "its own".to_owned()),
            _ => (client_name.clone(), format!("{client_name}'s")),
        }
    }

    /// Describes what an operation did, in the simple past: "c2 read milk", "c1's write of salt was acknowledged". If the
    /// sentence has `already_named` an operation of the same client, that client is called "it".
    fn describe_call_past_tense(
        &self,
        operation: &Operation,
        call: &RegisterCall,
        already_named: Option<&Operation>,
    ) -> String {
        self.describe_register_call_in_tense(operation, call, already_named, ("", "was"))
    }

    /// Like [`Self::describe_call_past_tense`], in the past perfect: "c2 had read milk", "c1's write of salt had been acknowledged".
    fn describe_call_past_perfect(
        &self,
        operation: &Operation,
        call: &RegisterCall,
        already_named: Option<&Operation>,
    ) -> String {
        self.describe_register_call_in_tense(operation, call, already_named, ("had ", "had been"))
    }

    fn describe_register_call_in_tense(
        &self,
        operation: &Operation,
        call: &RegisterCall,
        already_named: Option<&Operation>,
        (had, was): (&str, &str),
    ) -> String {
        let (client_name, whose) = self.client_subject_and_possessive(operation, already_named);
        let value = |value: &Value| self.describe_value(operation, value);
        let request = self.request_phrase(operation);
        let found = format!("{had}found");
        match call {
            RegisterCall::Read(Some(Value::Nil)) => {
                format!(
                    "{client_name} {found} no value{for_key}",
                    for_key = self.key_phrase_if_several_keys("for", operation)
                )
            }
            RegisterCall::Read(Some(seen)) => format!("{client_name} {had}read {}", value(seen)),
            RegisterCall::Mismatch { seen, .. } => {
                format!("{whose} compare-and-set {found} {actual_value}", actual_value = value(seen))
            }
            RegisterCall::Refused { expected } => {
                format!(
                    "{whose} compare-and-set {found} a value other than {expected_value}",
                    expected_value = value(expected)
                )
            }
            _ if operation.outcome != Outcome::Ok => format!("{whose} {request} {had}started"),
            RegisterCall::Cas { .. } => format!("{whose} {request} {had}succeeded"),
            _ => format!("{whose} {request} {was} acknowledged"),
        }
    }

    /// Whether the violation needs just one operation, and that operation saw a value that no client had written. This test is
    /// for linearizability proofs.
    pub(super) fn is_single_op_unwritten_read(&self) -> bool {
        let [operation] = self.necessary_operations.as_slice() else { return false };
        let saw = match to_call_unless_failed(&GENERAL_REGISTER_MODEL, operation) {
            Some(RegisterCall::Mismatch { expected, seen }) => expected != seen,
            call => call.is_some_and(|call| call.observed_value().is_some()),
        };
        saw && self.proof.whys.iter().any(|why| why.because == OrderingConstraintReason::ValueNeverWritten)
    }

    fn is_value_written(&self, value: &Value) -> bool {
        self.proof.operations.iter().any(|operation| {
            operation.outcome != Outcome::Failed
                && to_call_ignoring_outcome(&GENERAL_REGISTER_MODEL, operation)
                    .and_then(|call| call.written_value().cloned())
                    .as_ref()
                    == Some(value)
        })
    }

    /// Explains a violation that needs just one operation, whose result is impossible whatever the others did. Returns `None` if
    /// the proof has a different form.
    fn explain_impossible_operation(
        &self,
        necessary_ops: ProofOpsWithCalls<'_>,
    ) -> Option<HeadlineAndReasons> {
        let [(operation, Some(call))] = necessary_ops else { return None };
        let client_name = self.client_name(operation);
        if let RegisterCall::Mismatch { expected, seen } = call
            && expected == seen
        {
            let value = self.describe_value(operation, seen);
            let headline = format!(
                "{client_name}'s compare-and-set failed, although it found the expected value, {value}."
            );
            return Some((
                headline,
                vec!["A compare-and-set that finds the expected value must succeed.".to_string()],
            ));
        }
        let (observation, value) = (
            self.describe_call_past_tense(operation, call, None),
            self.describe_value(operation, call.observed_value()?),
        );
        let found_own_value =
            matches!(call, RegisterCall::Mismatch { seen, .. } if operation.input.last() == Some(seen));
        let (headline, because) = if found_own_value && self.is_single_op_unwritten_read() {
            (
                format!("{observation} and failed, but only that request itself could have written {value}."),
                "A compare-and-set that fails must have no effect.".to_owned(),
            )
        } else if self.is_single_op_unwritten_read() {
            (
                format!("{observation}, but no client had written {value}."),
                format!("No write of {value} had begun when {client_name} received its response."),
            )
        } else if let Some(item) = call.observed_value().and_then(only_repeated_item) {
            let item = value_in_prose(item);
            (
                format!(
                    "{observation}, which repeats {item}. The other operations cannot have produced that list."
                ),
                format!("No order of the operations that had begun by then results in {value}."),
            )
        } else {
            (
                format!("{observation}, but the other operations cannot have produced {value}."),
                format!("No order of the operations that had begun by then results in {value}."),
            )
        };
        Some((headline, vec![because]))
    }

    /// Explains a violation in which a client read the value of a write that failed. Returns `None` if the proof has a different
    /// form.
    fn explain_observed_failed_write(
        &self,
        necessary_ops: ProofOpsWithCalls<'_>,
    ) -> Option<HeadlineAndReasons> {
        let (failed, _) = necessary_ops.iter().find(|(operation, call)| {
            call.is_none()
                || (operation.outcome == Outcome::Failed
                    && matches!(call, Some(RegisterCall::Mismatch { .. } | RegisterCall::Refused { .. })))
        })?;
        let value = to_call_ignoring_outcome(&GENERAL_REGISTER_MODEL, failed)?.written_value()?.clone();
        let (reader, call) = necessary_ops
            .iter()
            .filter_map(|(operation, call)| Some((operation, call.as_ref()?)))
            .find(|(operation, call)| operation.id != failed.id && call.observed_value() == Some(&value))?;
        if necessary_ops.len() != 2 || self.is_value_written(&value) {
            return None;
        }
        let headline = format!(
            "{observation}, although {write} failed.",
            observation = self.describe_call_past_tense(reader, call, None),
            write = self.request_phrase_with_client(failed)
        );
        let because = format!(
            "A failed operation must have no effect, and no other operation wrote {}.",
            self.describe_value(failed, &value)
        );
        Some((headline, vec![because]))
    }

    /// Explains a violation in which two compare-and-sets both succeeded in replacing a value that was written only once. Returns
    /// `None` if the proof has a different form.
    fn explain_cas_succeeding_twice(
        &self,
        necessary_ops: ProofOpsWithCalls<'_>,
    ) -> Option<HeadlineAndReasons> {
        let swaps: Vec<(&Operation, &Value)> = necessary_ops
            .iter()
            .filter_map(|(operation, call)| match call {
                Some(RegisterCall::Cas { from, .. }) if operation.outcome == Outcome::Ok => {
                    Some((*operation, from))
                }
                _ => None,
            })
            .collect();
        let [(first, value), (second, other)] = swaps.as_slice() else { return None };
        if value != other || necessary_ops.len() != 2 {
            return None;
        }
        let (one, two) = (self.client_name(first), self.client_name(second));
        let value = if **value == Value::Nil { "nil".to_owned() } else { self.describe_value(first, value) };
        let headline = if one == two {
            format!(
                "{one} performed two successful compare-and-sets from {value}, but only one of them could have found that value."
            )
        } else {
            format!(
                "{one} and {two} each performed a successful compare-and-set from {value}, but only one of them could have found that value."
            )
        };
        Some((
            headline,
            vec![format!(
                "The first compare-and-set replaced {value}, and no client wrote that value again."
            )],
        ))
    }

    /// Explains a read of a value that was known to have been overwritten: a stale read or a lost write.
    fn explain_stale_read(&self, necessary_ops: ProofOpsWithCalls<'_>) -> Option<HeadlineAndReasons> {
        let simple =
            necessary_ops.iter().all(|(_, call)| !matches!(call, None | Some(RegisterCall::Append(_))));
        if !simple || !(2..=4).contains(&necessary_ops.len()) {
            return None;
        }
        let (latest, Some(call)) = necessary_ops.last()? else { return None };
        let old = call.observed_value()?;
        let shows = |call: &RegisterCall| call.written_value().or_else(|| call.observed_value()).cloned();
        let (earlier, earlier_call) = necessary_ops
            .iter()
            .filter_map(|(operation, call)| Some((*operation, call.as_ref()?)))
            .filter(|(operation, call)| {
                operation.precedes_in_real_time(latest) && shows(call).as_ref() != Some(old)
            })
            .max_by_key(|(operation, _)| operation.completed)?;
        let new = shows(earlier_call)?;
        let headline = format!(
            "{later_operation} after {earlier_operation}. No order that respects real time explains both.",
            later_operation = self.describe_call_past_tense(latest, call, None),
            earlier_operation = self.describe_call_past_perfect(earlier, earlier_call, Some(latest)),
        );
        let (old_value, new_value) = (self.describe_value(latest, old), self.describe_value(latest, &new));
        let because = if *old == Value::Nil {
            format!("No client deleted {new_value}, so either the write was lost or the read was stale.")
        } else {
            match self.explain_value_order(necessary_ops, old, earlier)? {
                Some(order_of_values) => format!("{order_of_values}, and no client wrote {old_value} again."),
                None if new == Value::Nil => {
                    format!("The value {old_value} had been deleted and was not written again.")
                }
                None => format!(
                    "The value {old_value} had been overwritten by {new_value} and was not written again."
                ),
            }
        };
        Some((headline, vec![because]))
    }

    /// Explains a read of an append-only value that lacks an acknowledged append: a stale read or a lost write.
    fn explain_missing_append(&self, necessary_ops: ProofOpsWithCalls<'_>) -> Option<HeadlineAndReasons> {
        let (latest, Some(call @ RegisterCall::Read(Some(seen)))) = necessary_ops.last()? else {
            return None;
        };
        let only_grew = self.proof.operations.iter().all(|operation| {
            matches!(
                to_call_ignoring_outcome(&GENERAL_REGISTER_MODEL, operation),
                Some(RegisterCall::Append(_) | RegisterCall::Read(_))
            )
        });
        let lacks = |piece: &Value| match (seen, piece) {
            (Value::Nil, _) => true,
            (Value::Text(seen), Value::Text(piece)) => !seen.contains(&**piece),
            (Value::List(items), piece) => !items.contains(piece),
            _ => false,
        };
        let added = |operation: &Operation, call: &RegisterCall| {
            let RegisterCall::Append(piece) = call else { return None };
            let counts =
                operation.outcome == Outcome::Ok && operation.precedes_in_real_time(latest) && lacks(piece);
            counts.then(|| self.describe_value(operation, piece))
        };
        let (earlier, earlier_call, piece) = necessary_ops
            .iter()
            .filter_map(|(operation, call)| Some((*operation, call.as_ref()?)))
            .filter_map(|(operation, call)| Some((operation, call, added(operation, call)?)))
            .max_by_key(|(operation, ..)| operation.completed)
            .filter(|_| only_grew)?;
        let headline = format!(
            "{} after {}.",
            self.describe_call_past_tense(latest, call, None),
            self.describe_call_past_perfect(earlier, earlier_call, Some(latest))
        );
        let because =
            format!("No client removed {piece}, so either the write was lost or the read was stale.");
        Some((headline, vec![because]))
    }

    /// Explains how the proof shows that `value` is older than the value that `newer` wrote or read. Returns
    /// `Some(Some(sentence))` with the reason, or `None` if the proof does not show it. Returns `Some(None)` if no sentence is
    /// needed: `newer` is a write that began after the write of `value` completed, or a compare-and-set that replaced `value`.
    fn explain_value_order(
        &self,
        necessary_ops: ProofOpsWithCalls<'_>,
        value: &Value,
        newer: &Operation,
    ) -> Option<Option<String>> {
        let newer_call = to_call_unless_failed(&GENERAL_REGISTER_MODEL, newer)?;
        if matches!(&newer_call, RegisterCall::Cas { from, .. } if from == value) {
            return Some(None);
        }
        let shows = |operation: &Operation, call: &RegisterCall| {
            operation.precedes_in_real_time(newer)
                && (call.observed_value() == Some(value) || call.written_value() == Some(value))
        };
        let known = necessary_ops.iter().filter_map(|(operation, call)| Some((*operation, call.clone()?)));
        let all = self
            .proof
            .operations
            .iter()
            .filter_map(|one| Some((one, to_call_unless_failed(&GENERAL_REGISTER_MODEL, one)?)));
        let (older, older_call) = known.chain(all).find(|(operation, call)| shows(operation, call))?;
        let written = |call: &RegisterCall| call.written_value().is_some();
        let told = (!written(&older_call) || !written(&newer_call)).then(|| {
            let (first, then) = (
                self.describe_call_past_perfect(older, &older_call, None),
                self.describe_call_past_tense(newer, &newer_call, Some(older)),
            );
            capitalized(&format!("{first} before {then}"))
        });
        Some(told)
    }

    /// Explains a violation that matches no specific pattern. The headline reports the last response, and the reasons list the
    /// ordering constraints between the operations.
    fn generic_explanation(&self) -> HeadlineAndReasons {
        let answered = self.proof.operations.iter().filter(|operation| has_definite_outcome(operation));
        let last = answered.max_by_key(|operation| operation.completed);
        let headline =
            match last.and_then(|last| Some((last, to_call_unless_failed(&GENERAL_REGISTER_MODEL, last)?))) {
                Some((last, call)) => {
                    format!("{}, {NO_VALID_ORDER_CLAUSE}", self.describe_call_past_tense(last, &call, None))
                }
                None => FALLBACK_HEADLINE.to_string(),
            };
        (headline, self.ordering_constraint_sentences())
    }
}
