//! [`MultiRegisterModel`]: many registers as one object, for operations that access several atomically.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::{CallsMadeLegal, Model, ModelError, RegisterCall, SingleValueModel};
use crate::history::{Operation, Outcome};
use crate::isolation::history::InitialValue;
use crate::value::Value;

/// A multi-register. It supports all of [`SingleValueModel::KeyValue`], plus `txn`: an atomic list of micro-operations
/// `[function, key, value]`, where the function is `read` (`r`), `write` (`w`) or `append`. The output is a list of
/// the same form with the read values filled in. A read without a value has an unknown result.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MultiRegisterModel {
    /// The initial value of every register. With [`InitialValue::InferredFromReads`], each register's first read determines it.
    pub initial: InitialValue,
}

/// A call on [`MultiRegisterModel`]: a sequence of calls on single registers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct MultiRegisterCall(pub Arc<[(Arc<str>, RegisterCall)]>);

/// The registers' values, sorted by key. Registers that hold their initial value are omitted.
type RegisterValues = Arc<[(Arc<str>, Value)]>;

impl MultiRegisterModel {
    fn parse_micro_op(
        operation: &Operation,
        requested: &Value,
        returned: Option<&Value>,
    ) -> Result<(Arc<str>, RegisterCall), ModelError> {
        let wrong = |value: &Value| ModelError::wrong_type(operation, value, "[function key value]");
        let parts = |value: &Value| match value {
            Value::List(items) => match &**items {
                [function, key] => Ok((function.clone(), key.clone(), Value::Nil)),
                [function, key, value] => Ok((function.clone(), key.clone(), value.clone())),
                _ => Err(wrong(value)),
            },
            other => Err(wrong(other)),
        };
        let (function, key, value) = parts(requested)?;
        let (Value::Text(function) | Value::Word(function)) = function else { return Err(wrong(requested)) };
        let key: Arc<str> = match key {
            Value::Text(key) | Value::Word(key) => key,
            other => Arc::from(other.to_string()),
        };
        let call = match function.trim_start_matches(':') {
            "r" | "read" => {
                let returned =
                    returned.filter(|returned| !matches!(returned, Value::List(items) if items.len() == 2));
                RegisterCall::Read(returned.map(parts).transpose()?.map(|(_, _, value)| value))
            }
            "w" | "write" => RegisterCall::Write(value),
            "append" => RegisterCall::Append(value),
            _ => return Err(wrong(requested)),
        };
        Ok((key, call))
    }
}

impl MultiRegisterModel {
    /// The current value of a register, if known.
    fn current_value<'c>(&'c self, registers: &'c [(Arc<str>, Value)], key: &str) -> Option<&'c Value> {
        match (registers.binary_search_by(|(other, _)| (**other).cmp(key)), &self.initial) {
            (Ok(at), _) => Some(&registers[at].1),
            (Err(_), InitialValue::Empty) => Some(&Value::Nil),
            (Err(_), InitialValue::Written(value)) => Some(value),
            (Err(_), InitialValue::InferredFromReads) => None,
        }
    }
}

impl Model for MultiRegisterModel {
    type State = RegisterValues;
    type Call = MultiRegisterCall;

    fn initial(&self) -> RegisterValues {
        Arc::from([])
    }

    fn call(&self, operation: &Operation) -> Result<Option<MultiRegisterCall>, ModelError> {
        if operation.function != "txn" {
            let key = operation.key.clone().unwrap_or_else(|| Arc::from(""));
            let call = SingleValueModel::KeyValue.call(operation)?;
            return Ok(call.map(|call| MultiRegisterCall(Arc::from([(key, call)]))));
        }
        let list = |values: &crate::value::Values| match values.as_slice() {
            [Value::List(items)] if items.iter().all(|item| matches!(item, Value::List(_))) => items.to_vec(),
            values => values.to_vec(),
        };
        // A failed transaction observed nothing: its output is the reason for the failure.
        let answered = (operation.outcome != Outcome::Failed).then_some(&operation.output);
        let (given, seen) = (list(&operation.input), answered.map(list).unwrap_or_default());
        let calls =
            given.iter().enumerate().map(|(at, micro)| Self::parse_micro_op(operation, micro, seen.get(at)));
        let calls = calls.collect::<Result<Arc<[_]>, _>>()?;
        Ok((operation.outcome != Outcome::Failed).then_some(MultiRegisterCall(calls)))
    }

    fn step(&self, state: &RegisterValues, call: &MultiRegisterCall) -> Option<RegisterValues> {
        let mut registers: Option<Vec<(Arc<str>, Value)>> = None;
        for (key, call) in call.0.iter() {
            let now = registers.as_deref().unwrap_or(state);
            let (before, at_first) = (self.current_value(now, key), self.current_value(&[], key));
            let after = match (before, call) {
                (None, RegisterCall::Read(None)) => continue,
                (None, RegisterCall::Read(Some(seen))) => seen.clone(),
                (before, call) => SingleValueModel::KeyValue.step(before.unwrap_or(&Value::Nil), call)?,
            };
            if before == Some(&after) {
                continue;
            }
            let registers = registers.get_or_insert_with(|| state.to_vec());
            match registers.binary_search_by(|(other, _)| other.cmp(key)) {
                Ok(at) if at_first == Some(&after) => drop(registers.remove(at)),
                Ok(at) => registers[at].1 = after,
                Err(at) => registers.insert(at, (Arc::clone(key), after)),
            }
        }
        Some(registers.map_or_else(|| Arc::clone(state), Arc::from))
    }

    fn is_pure(&self, call: &MultiRegisterCall) -> bool {
        // Reading an unstated initial value fixes that value, which changes the state.
        self.initial != InitialValue::InferredFromReads
            && call.0.iter().all(|(_, call)| SingleValueModel::KeyValue.is_pure(call))
    }

    fn size(&self, state: &RegisterValues) -> u64 {
        size_of_val(&**state) as u64
    }

    fn offers(&self, call: &MultiRegisterCall) -> CallsMadeLegal {
        if self.is_pure(call) {
            CallsMadeLegal::MakesNoCallLegal
        } else {
            CallsMadeLegal::MayMakeAnyCallLegal
        }
    }

    fn feeds(&self, writer: &MultiRegisterCall, reader: &MultiRegisterCall) -> bool {
        let pairs = writer.0.iter().flat_map(|one| reader.0.iter().map(move |other| (one, other)));
        pairs.into_iter().any(|((key, one), (other, reader))| {
            key == other && SingleValueModel::KeyValue.feeds(one, reader)
        })
    }

    fn only_adds(&self, call: &MultiRegisterCall) -> bool {
        call.0.iter().all(|(_, call)| SingleValueModel::KeyValue.only_adds(call))
    }

    fn leads_to(&self, state: &RegisterValues, goal: &MultiRegisterCall) -> bool {
        // Only the first access to each key observes the previous state.
        let mut looked: Vec<&str> = Vec::new();
        goal.0.iter().all(|(key, call)| {
            if looked.contains(&&**key) {
                return true;
            }
            looked.push(key);
            self.current_value(state, key).is_none_or(|now| SingleValueModel::KeyValue.leads_to(now, call))
        })
    }

    fn part<'a>(&self, _operation: &'a Operation) -> Option<&'a Arc<str>> {
        None
    }
}
