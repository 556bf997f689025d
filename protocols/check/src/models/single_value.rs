//! [`SingleValueModel`]: the models that hold one value per key, namely registers, compare-and-set registers and key-value
//! stores.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::{CallsMadeLegal, Model, ModelError, expect_arguments};
use crate::history::{Operation, Outcome};
use crate::intern;
use crate::names::DataModelName;
use crate::value::Value;

/// A model with one value per key, initially [`Value::Nil`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum SingleValueModel {
    /// A register that supports only `read` and `write`.
    Register,
    /// A register that supports `read`, `write` and `cas` (compare-and-set).
    CasRegister,
    /// A key-value store that supports `read` (or `get`), `write` (or `put`), `cas`, `append` and `delete`.
    #[default]
    KeyValue,
}

/// A call on one [`SingleValueModel`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum RegisterCall {
    /// Reads the value. `None` if the result is unknown.
    Read(Option<Value>),
    /// Overwrites the value.
    Write(Value),
    /// A successful compare-and-set from `from` to `to`.
    Cas { from: Value, to: Value },
    /// A compare-and-set that failed: it expected `expected` and saw `seen`.
    Mismatch { expected: Value, seen: Value },
    /// A compare-and-set that failed because the register did not hold `expected`. The value that it did hold was not reported.
    Refused { expected: Value },
    /// Concatenates a string to a string, or appends any value to a list. [`Value::Nil`] counts as empty.
    Append(Value),
}

impl RegisterCall {
    /// The value that the call observes, if known.
    pub fn observed_value(&self) -> Option<&Value> {
        match self {
            RegisterCall::Read(observed) => observed.as_ref(),
            RegisterCall::Cas { from, .. } => Some(from),
            RegisterCall::Mismatch { seen: observed, .. } => Some(observed),
            RegisterCall::Write(_) | RegisterCall::Append(_) | RegisterCall::Refused { .. } => None,
        }
    }

    /// The value that a write or a successful compare-and-set stores. `None` for other calls, including an append, whose result
    /// depends on the previous value.
    pub fn written_value(&self) -> Option<&Value> {
        match self {
            RegisterCall::Write(value) | RegisterCall::Cas { to: value, .. } => Some(value),
            RegisterCall::Read(_)
            | RegisterCall::Mismatch { .. }
            | RegisterCall::Refused { .. }
            | RegisterCall::Append(_) => None,
        }
    }
}

impl SingleValueModel {
    /// The model's name as it appears in messages, such as "key-value store".
    pub fn name(self) -> &'static str {
        match self {
            SingleValueModel::Register => "register",
            SingleValueModel::CasRegister => "compare-and-set register",
            SingleValueModel::KeyValue => "key-value store",
        }
    }

    fn supported_functions(self) -> &'static str {
        match self {
            SingleValueModel::Register => "read, write",
            SingleValueModel::CasRegister => "read, write, cas, compare-and-set",
            SingleValueModel::KeyValue => "read or get, write or put, cas, compare-and-set, append, delete",
        }
    }

    fn unknown_function_error(self, operation: &Operation) -> ModelError {
        ModelError::no_such_function(operation, self.name(), self.supported_functions())
    }
}

impl Model for SingleValueModel {
    type State = Value;
    type Call = RegisterCall;

    fn initial(&self) -> Value {
        Value::Nil
    }

    fn call(&self, operation: &Operation) -> Result<Option<RegisterCall>, ModelError> {
        let (cas, store) = match self {
            SingleValueModel::Register => (false, false),
            SingleValueModel::CasRegister => (true, false),
            SingleValueModel::KeyValue => (true, true),
        };
        let failed = operation.outcome == Outcome::Failed;
        let call = match &*operation.function {
            "read" => RegisterCall::Read(operation.output.first().cloned()),
            "get" if store => RegisterCall::Read(operation.output.first().cloned()),
            "write" => RegisterCall::Write(expect_arguments::<1>(operation)?[0].clone()),
            "put" if store => RegisterCall::Write(expect_arguments::<1>(operation)?[0].clone()),
            "delete" if store => {
                expect_arguments::<0>(operation)?;
                RegisterCall::Write(Value::Nil)
            }
            "append" if store => RegisterCall::Append(expect_arguments::<1>(operation)?[0].clone()),
            function @ ("cas" | "compare-and-set") if cas => {
                let [from, to] = expect_arguments::<2>(operation)?.clone();
                match operation.output.first() {
                    Some(observed) if failed => {
                        return Ok(Some(RegisterCall::Mismatch { expected: from, seen: observed.clone() }));
                    }
                    None if failed && function == "compare-and-set" => {
                        return Ok(Some(RegisterCall::Refused { expected: from }));
                    }
                    _ => RegisterCall::Cas { from, to },
                }
            }
            _ => return Err(self.unknown_function_error(operation)),
        };
        Ok((!failed).then_some(call))
    }

    fn step(&self, state: &Value, call: &RegisterCall) -> Option<Value> {
        match call {
            RegisterCall::Read(None) => Some(state.clone()),
            RegisterCall::Read(Some(observed)) => (observed == state).then(|| state.clone()),
            RegisterCall::Write(value) => Some(value.clone()),
            RegisterCall::Cas { from, to } => (from == state).then(|| to.clone()),
            RegisterCall::Mismatch { expected, seen: observed } => {
                (observed == state && observed != expected).then(|| state.clone())
            }
            RegisterCall::Refused { expected } => (expected != state).then(|| state.clone()),
            RegisterCall::Append(value) => value_after_append(state, value),
        }
    }

    fn is_pure(&self, call: &RegisterCall) -> bool {
        matches!(call, RegisterCall::Read(_) | RegisterCall::Mismatch { .. } | RegisterCall::Refused { .. })
    }

    fn is_blind(&self, call: &RegisterCall) -> bool {
        matches!(call, RegisterCall::Write(_))
    }

    fn size(&self, state: &Value) -> u64 {
        state.shallow_size_bytes()
    }

    fn needs(&self, call: &RegisterCall) -> Option<u64> {
        call.observed_value().map(intern::hash_of)
    }

    fn uses_up(&self, call: &RegisterCall) -> bool {
        matches!(call, RegisterCall::Cas { from, to } if from != to)
    }

    fn offers(&self, call: &RegisterCall) -> CallsMadeLegal {
        match call {
            RegisterCall::Read(_) | RegisterCall::Mismatch { .. } | RegisterCall::Refused { .. } => {
                CallsMadeLegal::MakesNoCallLegal
            }
            RegisterCall::Write(value) | RegisterCall::Cas { to: value, .. } => {
                CallsMadeLegal::Token(intern::hash_of(value))
            }
            RegisterCall::Append(_) => CallsMadeLegal::MayMakeAnyCallLegal,
        }
    }

    fn feeds(&self, writer: &RegisterCall, reader: &RegisterCall) -> bool {
        let added = match writer {
            RegisterCall::Write(value) | RegisterCall::Cas { to: value, .. } => value,
            RegisterCall::Append(value) => value,
            RegisterCall::Read(_) | RegisterCall::Mismatch { .. } | RegisterCall::Refused { .. } => {
                return false;
            }
        };
        if let RegisterCall::Refused { expected } = reader {
            return added != expected || matches!(writer, RegisterCall::Append(_));
        }
        match reader.observed_value() {
            Some(observed) => {
                observed == added
                    || contains_appended_value(observed, added)
                    || matches!(added, Value::List(_))
            }
            // An append needs a string or list to extend, so any write may enable it.
            None => matches!(reader, RegisterCall::Append(_)),
        }
    }

    fn only_adds(&self, call: &RegisterCall) -> bool {
        self.is_pure(call) || matches!(call, RegisterCall::Append(_))
    }

    fn leads_to(&self, state: &Value, goal: &RegisterCall) -> bool {
        goal.observed_value().is_none_or(|observed| is_reachable_by_appends(state, observed))
    }

    fn left_by(&self, call: &RegisterCall) -> Option<Value> {
        call.written_value().cloned()
    }

    fn as_cell<'c>(&self, call: &'c RegisterCall) -> Option<&'c RegisterCall> {
        Some(call)
    }

    fn known_as(&self) -> Option<DataModelName> {
        Some(match self {
            SingleValueModel::Register => DataModelName::Register,
            SingleValueModel::CasRegister => DataModelName::CasRegister,
            SingleValueModel::KeyValue => DataModelName::Kv,
        })
    }
}

/// Whether appends could turn `state` into `observed`.
fn is_reachable_by_appends(state: &Value, observed: &Value) -> bool {
    match (state, observed) {
        (Value::Nil, Value::Nil | Value::Text(_) | Value::List(_)) => true,
        (Value::Text(state), Value::Text(observed)) => observed.starts_with(&**state),
        (Value::List(state), Value::List(observed)) => observed.starts_with(state),
        _ => state == observed,
    }
}

/// Whether the string or list `observed` contains `added`, as a substring or an element respectively. Every string and list
/// counts as containing nil, because appends may have started from it.
fn contains_appended_value(observed: &Value, added: &Value) -> bool {
    match (observed, added) {
        (Value::Text(observed), Value::Text(added)) => observed.contains(&**added),
        (Value::List(observed), added) => *added == Value::Nil || observed.contains(added),
        (Value::Text(_), Value::Nil) => true,
        _ => false,
    }
}

fn value_after_append(state: &Value, value: &Value) -> Option<Value> {
    match (state, value) {
        (Value::Nil, Value::Text(_)) => Some(value.clone()),
        (Value::Text(text), Value::Text(more)) => {
            let mut whole = String::with_capacity(text.len() + more.len());
            whole.push_str(text);
            whole.push_str(more);
            Some(Value::from(whole.as_str()))
        }
        (Value::Nil, _) => Some(Value::List(Arc::from([value.clone()]))),
        (Value::List(items), _) => {
            Some(Value::List(items.iter().chain(std::iter::once(value)).cloned().collect()))
        }
        (Value::Int(_) | Value::Text(_) | Value::Word(_) | Value::Map(_), _) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::{History, Invocation};
    use crate::value::Values;
    use smallvec::SmallVec;

    #[test]
    fn unsupported_functions_and_wrong_arguments_are_rejected() {
        let mut history = History::new();
        history.record_invocation(0, Invocation::cas(1, 0, None, 1, 2)).unwrap();
        history.record_invocation(1, Invocation::new(2, 0, "write", None, Values::new())).unwrap();
        let [cas, write] = history.operations() else { panic!() };
        assert!(matches!(
            SingleValueModel::Register.call(cas),
            Err(ModelError::NoSuchFunction { id: 1, .. })
        ));
        assert!(SingleValueModel::CasRegister.call(cas).unwrap().is_some());
        assert!(matches!(
            SingleValueModel::Register.call(write),
            Err(ModelError::Arguments { expected: 1, given: 0, .. })
        ));
    }

    #[test]
    fn a_failed_compare_and_set_saw_something_or_did_not_happen() {
        let mut history = History::new();
        history.record_invocation(0, Invocation::cas(1, 0, None, 1, 2)).unwrap();
        history.record_invocation(1, Invocation::cas(2, 0, None, 1, 2)).unwrap();
        history.record_completion(2, 1, Outcome::Failed, SmallVec::from([Value::Nil])).unwrap();
        history.record_completion(3, 2, Outcome::Failed, Values::new()).unwrap();
        let calls: Vec<_> = history
            .operations()
            .iter()
            .map(|operation| SingleValueModel::KeyValue.call(operation).unwrap())
            .collect();
        let mismatch = RegisterCall::Mismatch { expected: Value::Int(1), seen: Value::Nil };
        assert_eq!(calls, [Some(mismatch.clone()), None]);
        assert_eq!(SingleValueModel::KeyValue.step(&Value::Nil, &mismatch), Some(Value::Nil));
        assert_eq!(SingleValueModel::KeyValue.step(&Value::Int(1), &mismatch), None);
    }

    #[test]
    fn a_refused_cas_found_a_different_value() {
        let mut history = History::new();
        let input = SmallVec::from([Value::Int(1), Value::Int(2)]);
        history.record_invocation(0, Invocation::new(1, 0, "compare-and-set", None, input)).unwrap();
        history.record_completion(1, 1, Outcome::Failed, Values::new()).unwrap();
        let refused = SingleValueModel::CasRegister.call(&history.operations()[0]).unwrap().unwrap();
        assert_eq!(refused, RegisterCall::Refused { expected: Value::Int(1) });
        assert_eq!(SingleValueModel::CasRegister.step(&Value::Int(1), &refused), None);
        assert_eq!(SingleValueModel::CasRegister.step(&Value::Nil, &refused), Some(Value::Nil));
        let write = |value: i64| RegisterCall::Write(value.into());
        assert!(
            SingleValueModel::CasRegister.feeds(&write(2), &refused)
                && !SingleValueModel::CasRegister.feeds(&write(1), &refused)
        );
    }

    #[test]
    fn appends_grow_texts_and_lists_and_nothing_else() {
        let model = SingleValueModel::KeyValue;
        let grow = |state: &Value, value: Value| model.step(state, &RegisterCall::Append(value));
        assert_eq!(grow(&"a".into(), "b".into()), Some("ab".into()));
        assert_eq!(grow(&Value::Nil, "b".into()), Some("b".into()));
        assert_eq!(grow(&Value::Nil, 1.into()), Some(vec![1.into()].into()));
        assert_eq!(grow(&vec![1.into()].into(), 2.into()), Some(vec![1.into(), 2.into()].into()));
        assert_eq!(grow(&3.into(), 2.into()), None);
        let leads = |state: Value, seen: Value| model.leads_to(&state, &RegisterCall::Read(Some(seen)));
        assert!(leads("a".into(), "ab".into()) && leads(Value::Nil, vec![1.into()].into()));
        assert!(!leads("b".into(), "ab".into()) && !leads("a".into(), Value::Nil));
    }
}
