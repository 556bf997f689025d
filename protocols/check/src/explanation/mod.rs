//! Explains a violation in prose: a headline, the operations of the counterexample, and the reasoning.
//!
//! All sentences about single-object counterexamples are built here. `registers` covers linearizability of registers,
//! `data_types` covers linearizability of other objects, and `weak_consistency` covers the weaker guarantees.

mod data_types;
mod registers;
mod weak_consistency;

pub(crate) use data_types::operation_label;
pub(crate) use weak_consistency::{describe_staleness, format_duration};

use serde::{Deserialize, Serialize};

use crate::english::{capitalized, describe_part_of_total, format_key_value, format_value_or_nil};
use crate::history::{Operation, Outcome};
use crate::models::{RegisterCall, SingleValueModel, to_call_ignoring_outcome, to_call_unless_failed};
use crate::names::{DataModelName, Guarantee};
use crate::proof::{OrderingConstraintReason, ViolationProof};
use crate::value::Value;

/// The maximum number of sentences about ordering constraints in one explanation.
const MAX_LISTED_REASONS: usize = 8;

/// The end of the headline for a linearizability violation that has no more specific explanation.
const NO_VALID_ORDER_CLAUSE: &str =
    "but no order that respects real time explains both this result and the other operations in the proof.";

/// The summary of a linearizability violation whose counterexample has no completed operation whose result could be described.
const FALLBACK_HEADLINE: &str = "No order of these operations explains every response.";

/// The data model used to interpret the operations of any register history. It is the key-value model, because that one supports
/// the functions of all register models.
const GENERAL_REGISTER_MODEL: SingleValueModel = SingleValueModel::KeyValue;

/// One operation of a counterexample, ready to be drawn on the timeline.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProofOperation {
    /// The operation's name in the explanation, such as `T1`. If `None`, the explanation refers to it by its client instead.
    pub name: Option<String>,
    /// The operation's ID.
    pub id: u64,
    /// The row of the timeline that shows the operation's client.
    pub lane: u32,
    /// A short description, such as `write milk` or `read: milk`.
    pub label: String,
    /// The position of the operation's invocation.
    pub invoked: u64,
    /// The position of the operation's response. `None` if it is pending or indeterminate.
    pub answered: Option<u64>,
    /// Whether the counterexample includes this operation only because another operation read its value.
    pub source: bool,
}

/// The explanation of a violation that is shown to the user.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ViolationExplanation {
    /// A short summary of the violation.
    pub headline: String,
    /// A sentence that gives the size of the counterexample, such as `The minimal proof uses 3 of 5 operations`.
    pub counted: String,
    /// The operations of the counterexample, in invocation order.
    pub proof: Vec<ProofOperation>,
    /// A caption that says that the operations in `proof` ran one after another. It is `None` if they overlap, if there are fewer
    /// than two, or if the guarantee is not linearizability.
    pub between: Option<String>,
    /// The sentences that explain why the operations violate the guarantee. There is at least one.
    pub because: Vec<String>,
}

/// The text of an explanation: a summary of the violation, and the sentences that justify it.
type HeadlineAndReasons = (String, Vec<String>);

impl ViolationProof {
    /// Explains the proof, naming the clients `c0`, `c1` and so on by lane.
    pub fn explain(&self) -> ViolationExplanation {
        self.explain_with_client_names(&|lane| format!("c{lane}"))
    }

    /// Explains the proof, using `client_name` to name the client on each lane.
    pub fn explain_with_client_names(&self, client_name: &dyn Fn(u32) -> String) -> ViolationExplanation {
        if self.model == Some(DataModelName::MvRegister)
            && self.operations.iter().any(|operation| operation.input.len() > 1)
        {
            // Leave the context lists out of the descriptions.
            let mut plain = self.clone();
            for operation in &mut plain.operations {
                operation.input.truncate(usize::from(&*operation.function != "delete"));
            }
            return plain.explain_with_client_names(client_name);
        }
        let narrator = ViolationExplainer {
            proof: self,
            client_name_for_lane: client_name,
            necessary_operations: self.necessary_operations().collect(),
        };
        let in_order = self.guarantee == Guarantee::Linearizable;
        let (headline, because) = match (in_order, narrator.is_register_history()) {
            (true, true) => narrator.explain_register_violation(),
            (true, false) => narrator.explain_data_type_violation(),
            (false, _) => (narrator.weak_consistency_headline(), narrator.weak_consistency_reasons()),
        };
        let proof = if self.minimal { "The minimal proof" } else { "The proof" };
        let part = |operation: &Operation| ProofOperation {
            name: None,
            id: operation.id,
            lane: operation.lane,
            label: narrator.operation_label(operation),
            invoked: operation.invoked,
            answered: operation.completed.filter(|_| has_definite_outcome(operation)),
            source: self.sources.contains(&operation.id),
        };
        ViolationExplanation {
            headline,
            counted: format!(
                "{proof} uses {}",
                describe_part_of_total(self.operations.len() as u64, self.of, "operation")
            ),
            proof: self.operations.iter().map(part).collect(),
            between: self.real_time_order_caption().filter(|_| in_order),
            because,
        }
    }

    /// Whether the violation consists of a single register operation that saw a value which no client had written.
    pub(crate) fn is_unwritten_value_read(&self) -> bool {
        let narrator = ViolationExplainer {
            proof: self,
            client_name_for_lane: &|_| String::new(),
            necessary_operations: self.necessary_operations().collect(),
        };
        narrator.is_register_history()
            && if narrator.is_linearizability_proof() {
                narrator.is_single_op_unwritten_read()
            } else {
                narrator.is_read_of_unwritten_value()
            }
    }

    fn real_time_order_caption(&self) -> Option<String> {
        let operations = &self.operations;
        let in_row = operations.windows(2).all(|pair| pair[0].precedes_in_real_time(&pair[1]));
        match operations.len() {
            2.. if !in_row => None,
            0 | 1 => None,
            2 => Some("The first operation completed before the second began.".to_string()),
            _ => Some("Each operation completed before the next began.".to_string()),
        }
    }
}

/// Whether `value` is a list of words stored as text with a space before each word, such as " milk eggs". The leading space
/// identifies it.
fn is_space_separated_append_list(value: &Value) -> bool {
    matches!(value, Value::Text(text) if text.starts_with(' ') && text.len() > 1)
}

/// Formats a value for use in a sentence.
fn value_in_prose(value: &Value) -> String {
    match value {
        Value::Text(text) if is_space_separated_append_list(value) => {
            text.split_whitespace().collect::<Vec<&str>>().join(", ")
        }
        _ => value.to_string(),
    }
}

/// The verb that an explanation uses for appending `appended_value`. It is "add" for a list item, which is text with a leading
/// space such as " milk", and otherwise "append".
fn prose_verb_for_append(appended_value: &Value) -> &'static str {
    if is_space_separated_append_list(appended_value) { "add" } else { "append" }
}

fn has_definite_outcome(operation: &Operation) -> bool {
    matches!(operation.outcome, Outcome::Ok | Outcome::Failed)
}

/// Builds the sentences that explain one [`ViolationProof`] to the user.
struct ViolationExplainer<'a> {
    proof: &'a ViolationProof,
    client_name_for_lane: &'a dyn Fn(u32) -> String,
    necessary_operations: Vec<&'a Operation>,
}

impl ViolationExplainer<'_> {
    fn is_register_history(&self) -> bool {
        self.proof.model.is_some_and(DataModelName::is_register_like)
    }

    fn client_name(&self, operation: &Operation) -> String {
        (self.client_name_for_lane)(operation.lane)
    }

    /// Formats a value that `operation` wrote or saw. If the history has several keys, the text includes the operation's key, as
    /// in "x=3".
    fn describe_value(&self, operation: &Operation, value: &Value) -> String {
        match (&operation.key, value) {
            (Some(key), Value::Nil) if self.proof.several_keys => format!("no value for {key}"),
            (Some(key), _) if self.proof.several_keys => format_key_value(key, value_in_prose(value)),
            _ => value_in_prose(value),
        }
    }

    /// A short description of an operation, such as `write milk`.
    fn operation_label(&self, operation: &Operation) -> String {
        if !self.is_register_history() {
            return match &operation.key {
                Some(key) if self.proof.several_keys && !self.is_linearizability_proof() => {
                    format!("{} on {key}", operation_label(operation))
                }
                _ => operation_label(operation),
            };
        }
        let known = to_call_unless_failed(&GENERAL_REGISTER_MODEL, operation);
        let failed = if known.is_none() { " (failed)" } else { "" };
        let value = |value: &Value| self.describe_value(operation, value);
        match known.or_else(|| to_call_ignoring_outcome(&GENERAL_REGISTER_MODEL, operation)) {
            Some(RegisterCall::Read(Some(seen))) => format!("read: {}", value(&seen)),
            Some(RegisterCall::Read(None)) => format!("read{failed}"),
            Some(RegisterCall::Write(Value::Nil)) => format!("delete{failed}"),
            Some(RegisterCall::Write(new)) => format!("write {}{failed}", value(&new)),
            Some(RegisterCall::Append(new)) => {
                format!("{} {}{failed}", prose_verb_for_append(&new), value(&new))
            }
            Some(RegisterCall::Cas { from: Value::Nil, to }) => format!("CAS nil to {}{failed}", value(&to)),
            Some(RegisterCall::Cas { from, to }) => format!("CAS {} to {to}{failed}", value(&from)),
            Some(RegisterCall::Mismatch { expected, seen }) => {
                format!("CAS expected {}, found {seen}", value(&expected))
            }
            Some(RegisterCall::Refused { expected }) => format!("CAS from {}: mismatch", value(&expected)),
            None => operation.function.to_string(),
        }
    }

    fn is_linearizability_proof(&self) -> bool {
        self.proof.guarantee == Guarantee::Linearizable
    }

    /// A phrase that names the operation's key, with a leading space: " for key x" if `preposition` is "for". Empty unless the
    /// history has several keys.
    fn key_phrase_if_several_keys(&self, preposition: &str, operation: &Operation) -> String {
        let key = operation.key.as_ref().filter(|_| self.proof.several_keys);
        key.map_or_else(String::new, |key| format!(" {preposition} key {key}"))
    }

    /// An operation's request as a noun phrase: "write of milk", "dequeue".
    fn request_phrase(&self, operation: &Operation) -> String {
        let value = |value: &Value| self.describe_value(operation, value);
        match to_call_ignoring_outcome(&GENERAL_REGISTER_MODEL, operation)
            .filter(|_| self.is_register_history())
        {
            Some(RegisterCall::Write(Value::Nil)) => {
                format!("delete{}", self.key_phrase_if_several_keys("of", operation))
            }
            Some(RegisterCall::Write(new)) => format!("write of {}", value(&new)),
            Some(RegisterCall::Append(new)) => {
                let noun = if is_space_separated_append_list(&new) { "addition" } else { "append" };
                format!(
                    "{noun} of {}{}",
                    value_in_prose(&new),
                    self.key_phrase_if_several_keys("to", operation)
                )
            }
            Some(RegisterCall::Cas { from, to }) => {
                format!(
                    "compare-and-set{} from {} to {}",
                    self.key_phrase_if_several_keys("of", operation),
                    format_value_or_nil(&from),
                    format_value_or_nil(&to)
                )
            }
            Some(_) => format!("read{}", self.key_phrase_if_several_keys("of", operation)),
            None => {
                format!(
                    "{}{}",
                    self.request_noun_phrase(operation),
                    self.key_phrase_if_several_keys("on", operation)
                )
            }
        }
    }

    /// Names an operation by its client and its request, as in "c1's write of milk".
    fn request_phrase_with_client(&self, operation: &Operation) -> String {
        format!("{}'s {}", self.client_name(operation), self.request_phrase(operation))
    }

    /// Like [`ViolationExplainer::request_phrase_with_client`], but with the result of a read: "c2's read of milk".
    fn request_phrase_with_result(&self, operation: &Operation) -> String {
        let client = self.client_name(operation);
        if !self.is_register_history() {
            return match data_types::result_text(operation) {
                Some(result) => {
                    format!("{} (which returned {result})", self.request_phrase_with_client(operation))
                }
                None => self.request_phrase_with_client(operation),
            };
        }
        match to_call_unless_failed(&GENERAL_REGISTER_MODEL, operation) {
            Some(RegisterCall::Read(Some(Value::Nil))) => {
                format!("{client}'s empty {}", self.request_phrase(operation))
            }
            Some(RegisterCall::Read(Some(seen))) => {
                format!("{client}'s read of {}", self.describe_value(operation, &seen))
            }
            _ => self.request_phrase_with_client(operation),
        }
    }

    /// One sentence for each ordering constraint in the proof, up to `MAX_LISTED_REASONS`. If the proof has none, returns a
    /// single generic sentence.
    fn ordering_constraint_sentences(&self) -> Vec<String> {
        let named = |id: u64| {
            let operation = self.proof.operations.iter().find(|operation| operation.id == id);
            operation.map_or_else(String::new, |operation| self.request_phrase_with_result(operation))
        };
        let is_lock = matches!(self.proof.model, Some(DataModelName::Mutex | DataModelName::Lock));
        let reasons = self.proof.whys.iter().map(|why| {
            let (earlier, later) = (why.earlier.map(named).unwrap_or_default(), named(why.later));
            capitalized(&match why.because {
                OrderingConstraintReason::RealTimeOrder => {
                    format!("{earlier} completed before {later} began.")
                }
                OrderingConstraintReason::ReadsFrom if self.proof.model == Some(DataModelName::Set) => {
                    format!("{later} involves the same element as {earlier}.")
                }
                OrderingConstraintReason::ReadsFrom => format!("{later} observed {earlier}."),
                OrderingConstraintReason::CasReplacedValue if !self.is_register_history() => {
                    format!("{later} must take effect directly after {earlier}.")
                }
                OrderingConstraintReason::CasReplacedValue => {
                    format!("{later} replaced the value from {earlier}.")
                }
                OrderingConstraintReason::LaterOpReadInitialValue if is_lock => {
                    format!("{later} requires the lock to be free.")
                }
                OrderingConstraintReason::LaterOpReadInitialValue if !self.is_register_history() => {
                    format!("{later} requires the object to be empty.")
                }
                OrderingConstraintReason::LaterOpReadInitialValue => {
                    format!("{later} must come before the first write or after a delete.")
                }
                OrderingConstraintReason::ValueNeverWritten => {
                    format!("{later} depends on a value that no client had written.")
                }
                OrderingConstraintReason::OperationFailed => {
                    format!("{later} failed, so it cannot have taken effect.")
                }
            })
        });
        let mut reasons: Vec<String> = reasons.take(MAX_LISTED_REASONS).collect();
        if reasons.is_empty() {
            reasons.push(
                "Every possible order of these operations contradicts at least one response.".to_string(),
            );
        }
        reasons
    }
}
