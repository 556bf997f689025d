//! [`SetModel`]: a set with additions, removals and whole-set reads.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::{CallsMadeLegal, Model, ModelError, PersistentSeq, expect_arguments};
use crate::history::{Operation, Outcome};
use crate::intern;
use crate::value::Value;

/// An initially empty set with `add`, `remove`, `contains` and `read` (of all elements).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct SetModel;

/// A call on a [`SetModel`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum SetCall {
    /// Adds the element, whether or not it is present.
    Add(Value),
    /// Removes the element, whether or not it is present.
    Remove(Value),
    /// Tests whether the element is present. `None` if the result is unknown.
    Contains(Value, Option<bool>),
    /// Reads all elements, sorted and deduplicated. `None` if the result is unknown.
    Read(Option<Arc<[Value]>>),
}

impl SetModel {
    /// Parses a list as sorted, deduplicated elements. Nil counts as the empty list.
    ///
    /// # Errors
    /// If the value is not a list.
    pub(crate) fn parse_elements(operation: &Operation, value: &Value) -> Result<Arc<[Value]>, ModelError> {
        match value {
            Value::Nil => Ok(Arc::from([])),
            Value::List(items) if items.is_sorted_by(|a, b| a < b) => Ok(Arc::clone(items)),
            Value::List(items) => {
                let mut items = items.to_vec();
                items.sort_unstable();
                items.dedup();
                Ok(items.into())
            }
            other => Err(ModelError::wrong_type(operation, other, "a list")),
        }
    }
}

impl Model for SetModel {
    type State = PersistentSeq;
    type Call = SetCall;

    fn initial(&self) -> PersistentSeq {
        PersistentSeq::default()
    }

    fn call(&self, operation: &Operation) -> Result<Option<SetCall>, ModelError> {
        let element = || expect_arguments::<1>(operation).map(|[element]| element.clone());
        let call = match &*operation.function {
            "read" => {
                let seen = operation.output.first().map(|value| Self::parse_elements(operation, value));
                SetCall::Read(seen.transpose()?)
            }
            "add" | "insert" | "write" | "broadcast" => SetCall::Add(element()?),
            "remove" | "delete" => SetCall::Remove(element()?),
            "contains" => {
                let seen = match operation.output.first() {
                    None => None,
                    Some(Value::Int(0) | Value::Nil) => Some(false),
                    Some(Value::Int(1)) => Some(true),
                    Some(Value::Word(word)) if **word == *"true" => Some(true),
                    Some(Value::Word(word)) if **word == *"false" => Some(false),
                    Some(other) => {
                        return Err(ModelError::wrong_type(operation, other, "true (1) or false (0)"));
                    }
                };
                SetCall::Contains(element()?, seen)
            }
            _ => {
                let known = "add or insert, remove, contains, read";
                return Err(ModelError::no_such_function(operation, "set", known));
            }
        };
        Ok((operation.outcome != Outcome::Failed).then_some(call))
    }

    fn step(&self, state: &PersistentSeq, call: &SetCall) -> Option<PersistentSeq> {
        let possible = match call {
            SetCall::Add(element) => match state.binary_search(element) {
                Ok(_) => true,
                Err(index) => return Some(state.with_inserted(index, element.clone())),
            },
            SetCall::Remove(element) => match state.binary_search(element) {
                Ok(index) => return Some(state.with_removed(index)),
                Err(_) => true,
            },
            SetCall::Contains(_, None) | SetCall::Read(None) => true,
            SetCall::Contains(element, Some(seen)) => state.binary_search(element).is_ok() == *seen,
            SetCall::Read(Some(seen)) => seen.len() == state.len() && state.iter().eq(seen.iter()),
        };
        possible.then(|| state.clone())
    }

    fn is_pure(&self, call: &SetCall) -> bool {
        matches!(call, SetCall::Contains(..) | SetCall::Read(_))
    }

    fn commute(&self, one: &SetCall, other: &SetCall) -> bool {
        match (one, other) {
            (SetCall::Add(_), SetCall::Add(_)) | (SetCall::Remove(_), SetCall::Remove(_)) => true,
            (SetCall::Add(one), SetCall::Remove(other)) | (SetCall::Remove(one), SetCall::Add(other)) => {
                one != other
            }
            _ => false,
        }
    }

    fn size(&self, state: &PersistentSeq) -> u64 {
        state.bytes_per_modified_copy()
    }

    fn needs(&self, call: &SetCall) -> Option<u64> {
        match call {
            SetCall::Contains(element, Some(_)) => Some(intern::hash_of(element)),
            _ => None,
        }
    }

    fn offers(&self, call: &SetCall) -> CallsMadeLegal {
        match call {
            SetCall::Add(element) | SetCall::Remove(element) => {
                CallsMadeLegal::Token(intern::hash_of(element))
            }
            SetCall::Contains(..) | SetCall::Read(_) => CallsMadeLegal::MakesNoCallLegal,
        }
    }

    fn feeds(&self, writer: &SetCall, reader: &SetCall) -> bool {
        match (writer, reader) {
            (SetCall::Add(element), SetCall::Read(Some(seen))) => seen.binary_search(element).is_ok(),
            (SetCall::Remove(element), SetCall::Read(Some(seen))) => seen.binary_search(element).is_err(),
            (SetCall::Add(element), SetCall::Contains(other, Some(true)))
            | (SetCall::Remove(element), SetCall::Contains(other, Some(false))) => element == other,
            _ => false,
        }
    }

    fn only_adds(&self, call: &SetCall) -> bool {
        !matches!(call, SetCall::Remove(_))
    }

    fn leads_to(&self, state: &PersistentSeq, goal: &SetCall) -> bool {
        match goal {
            // Usually the state is too large, or its newest element is missing from the read.
            SetCall::Read(Some(seen)) => state.len() <= seen.len() && is_subset(state.iter(), seen),
            SetCall::Contains(element, Some(false)) => state.binary_search(element).is_err(),
            _ => true,
        }
    }
}

/// Whether every element of `inner` is in `outer`; both are sorted.
fn is_subset<'a>(mut inner: impl Iterator<Item = &'a Value>, outer: &[Value]) -> bool {
    let mut rest = outer.iter();
    inner.all(|element| rest.any(|other| other == element))
}
