//! [`MultiValueRegisterModel`]: a multi-value register, which keeps the values of concurrent writes side by side.
//!
//! This is how each key of a store such as Dynamo or Riak would behave if there were a single replica. A write
//! replaces only the values that its client knew about. The rest remain as siblings until a client that has read them
//! writes. The known values travel with the write, like the *context* in DeCandia et al., SOSP 2007, § 4.4.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::{CallsMadeLegal, Model, ModelError, SetModel};
use crate::history::{Operation, Outcome};
use crate::intern;
use crate::value::Value;

/// An initially empty register that keeps the values of concurrent writes side by side. It supports `read` (or `get`), `write`
/// (or `put`) and `delete`.
///
/// A write or delete may name the values that it replaces in two lists: those that the client had read, and those that it had
/// written itself. Without the lists, it replaces all values.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct MultiValueRegisterModel;

/// The causal context of a write: the values that its client knew about, which the write replaces.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct WriteCausalContext {
    /// The values that the client has read, from any writer, sorted.
    pub read: Arc<[Value]>,
    /// The values that the client has written itself, sorted.
    pub written: Arc<[Value]>,
}

/// A call on [`MultiValueRegisterModel`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum MultiValueCall {
    /// Reads all siblings, sorted and deduplicated. `None` if the result is unknown.
    Read(Option<Arc<[Value]>>),
    /// Process `by` writes `value`, or deletes if `value` is `None`. The write replaces the siblings in its context
    /// `known`, or all siblings if that is `None`.
    Write { value: Option<Value>, by: u64, known: Option<WriteCausalContext> },
}

impl WriteCausalContext {
    fn replaces_sibling(&self, writing_process: u64, (value, writer): &(Value, u64)) -> bool {
        self.read.binary_search(value).is_ok()
            || *writer == writing_process && self.written.binary_search(value).is_ok()
    }

    /// Whether the write could remove a value that a read did not return, and so help to explain that read. This holds if the
    /// context lists any value that is missing from `read_values`, the read's sorted result.
    fn replaces_value_not_in(&self, read_values: &[Value]) -> bool {
        self.read.iter().chain(&*self.written).any(|value| read_values.binary_search(value).is_err())
    }

    fn is_empty(&self) -> bool {
        self.read.is_empty() && self.written.is_empty()
    }
}

impl MultiValueRegisterModel {
    fn parse_write_call(
        operation: &Operation,
        value: Option<Value>,
        context_lists: &[Value],
    ) -> Result<MultiValueCall, ModelError> {
        let list = |value: &Value| SetModel::parse_elements(operation, value);
        let context_lists = match context_lists {
            [] => None,
            [read, written] => Some(WriteCausalContext { read: list(read)?, written: list(written)? }),
            _ => {
                let given = u32::try_from(operation.input.len()).unwrap_or(u32::MAX);
                let expected = u32::from(value.is_some());
                let function = operation.function.to_string();
                return Err(ModelError::Arguments { id: operation.id, function, expected, given });
            }
        };
        Ok(MultiValueCall::Write { value, by: operation.process, known: context_lists })
    }
}

impl Model for MultiValueRegisterModel {
    /// The siblings with their writing processes, sorted.
    type State = Arc<[(Value, u64)]>;
    type Call = MultiValueCall;

    fn initial(&self) -> Self::State {
        Arc::from([])
    }

    fn call(&self, operation: &Operation) -> Result<Option<MultiValueCall>, ModelError> {
        let call = match (&*operation.function, operation.input.as_slice()) {
            ("read" | "get", _) => MultiValueCall::Read(match operation.output.first() {
                None => None,
                Some(several @ (Value::Nil | Value::List(_))) => {
                    Some(SetModel::parse_elements(operation, several)?)
                }
                Some(one) => Some(Arc::from([one.clone()])),
            }),
            ("write" | "put", [value, known @ ..]) => {
                Self::parse_write_call(operation, Some(value.clone()), known)?
            }
            ("write" | "put", []) => Self::parse_write_call(operation, Some(Value::Nil), &[Value::Nil])?,
            ("delete", known) => Self::parse_write_call(operation, None, known)?,
            _ => {
                let known = "read or get, write or put, delete";
                return Err(ModelError::no_such_function(operation, "multi-value register", known));
            }
        };
        Ok((operation.outcome != Outcome::Failed).then_some(call))
    }

    fn step(&self, state: &Self::State, call: &MultiValueCall) -> Option<Self::State> {
        match call {
            MultiValueCall::Read(None) => Some(Arc::clone(state)),
            MultiValueCall::Read(Some(seen)) => {
                let mut there: Vec<&Value> = state.iter().map(|(value, _)| value).collect();
                there.dedup();
                there.into_iter().eq(seen.iter()).then(|| Arc::clone(state))
            }
            MultiValueCall::Write { value, by, known } => {
                let stays = |one: &&(Value, u64)| {
                    known.as_ref().is_some_and(|known| !known.replaces_sibling(*by, one))
                };
                let mut next: Vec<(Value, u64)> = state.iter().filter(stays).cloned().collect();
                if let Some(value) = value {
                    let written = (value.clone(), *by);
                    if let Err(at) = next.binary_search(&written) {
                        next.insert(at, written);
                    }
                }
                Some(next.into())
            }
        }
    }

    fn is_pure(&self, call: &MultiValueCall) -> bool {
        matches!(call, MultiValueCall::Read(_))
    }

    fn is_blind(&self, call: &MultiValueCall) -> bool {
        matches!(call, MultiValueCall::Write { known: None, .. })
    }

    fn size(&self, state: &Self::State) -> u64 {
        size_of_val(&**state) as u64
    }

    fn needs(&self, call: &MultiValueCall) -> Option<u64> {
        match call {
            // Any of several siblings may be the one written last.
            MultiValueCall::Read(Some(seen)) => match &**seen {
                [] => Some(intern::hash_of(&Value::Nil)),
                [one] => Some(intern::hash_of(one)),
                _ => None,
            },
            _ => None,
        }
    }

    fn offers(&self, call: &MultiValueCall) -> CallsMadeLegal {
        match call {
            MultiValueCall::Read(_) => CallsMadeLegal::MakesNoCallLegal,
            MultiValueCall::Write { value: Some(value), .. } => CallsMadeLegal::Token(intern::hash_of(value)),
            // A delete may expose any of the remaining siblings.
            MultiValueCall::Write { value: None, .. } => CallsMadeLegal::MayMakeAnyCallLegal,
        }
    }

    fn feeds(&self, writer: &MultiValueCall, reader: &MultiValueCall) -> bool {
        let (MultiValueCall::Write { value, known, .. }, MultiValueCall::Read(Some(seen))) = (writer, reader)
        else {
            return false;
        };
        value.as_ref().is_some_and(|value| seen.binary_search(value).is_ok())
            || known.as_ref().is_none_or(|known| known.replaces_value_not_in(seen))
    }

    fn only_adds(&self, call: &MultiValueCall) -> bool {
        match call {
            MultiValueCall::Read(_) => true,
            MultiValueCall::Write { known, .. } => known.as_ref().is_some_and(WriteCausalContext::is_empty),
        }
    }

    fn leads_to(&self, state: &Self::State, goal: &MultiValueCall) -> bool {
        match goal {
            MultiValueCall::Read(Some(seen)) => {
                state.iter().all(|(value, _)| seen.binary_search(value).is_ok())
            }
            _ => true,
        }
    }

    fn wrote(&self, writer: &MultiValueCall, reader: &MultiValueCall) -> bool {
        match (writer, reader) {
            (MultiValueCall::Write { value: Some(value), .. }, MultiValueCall::Read(Some(seen))) => {
                seen.binary_search(value).is_ok()
            }
            _ => false,
        }
    }
}
