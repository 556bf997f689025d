//! [`CounterModel`]: an integer that starts at zero.

use serde::{Deserialize, Serialize};

use super::{CallsMadeLegal, Model, ModelError, expect_arguments};
use crate::history::{Operation, Outcome};
use crate::value::Value;

/// A counter with `add` (of any integer), `inc` and `dec` (by one or by a given amount), and `read`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct CounterModel;

/// A call on a [`CounterModel`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum CounterCall {
    /// Adds this amount.
    Add(i64),
    /// Reads the sum. `None` if the result is unknown.
    Read(Option<i64>),
}

impl CounterModel {
    /// Parses a counter value. Nil counts as zero.
    ///
    /// # Errors
    /// If the value is not an integer.
    pub(crate) fn parse_amount(operation: &Operation, value: &Value) -> Result<i64, ModelError> {
        match value {
            Value::Int(number) => Ok(*number),
            Value::Nil => Ok(0),
            other => Err(ModelError::wrong_type(operation, other, "an integer")),
        }
    }
}

impl Model for CounterModel {
    // Large enough for the sum of 2^32 64-bit numbers.
    type State = i128;
    type Call = CounterCall;

    fn initial(&self) -> i128 {
        0
    }

    fn call(&self, operation: &Operation) -> Result<Option<CounterCall>, ModelError> {
        let by = |sign: i64| -> Result<i64, ModelError> {
            if operation.input.is_empty() {
                return Ok(sign);
            }
            let [value] = expect_arguments::<1>(operation)?;
            match value {
                Value::Nil => Ok(sign),
                // `i64::MIN` cannot be negated, and is not a realistic amount.
                _ => Self::parse_amount(operation, value)?.checked_mul(sign).ok_or_else(|| {
                    ModelError::wrong_type(operation, value, "a number whose negation fits in 64 bits")
                }),
            }
        };
        let call = match &*operation.function {
            "read" | "get" => {
                let seen = operation.output.first().map(|value| Self::parse_amount(operation, value));
                CounterCall::Read(seen.transpose()?)
            }
            "add" => CounterCall::Add(Self::parse_amount(operation, &expect_arguments::<1>(operation)?[0])?),
            "inc" | "increment" => CounterCall::Add(by(1)?),
            "dec" | "decrement" => CounterCall::Add(by(-1)?),
            _ => {
                let known = "add, inc or increment, dec or decrement, read";
                return Err(ModelError::no_such_function(operation, "counter", known));
            }
        };
        Ok((operation.outcome != Outcome::Failed).then_some(call))
    }

    fn step(&self, state: &i128, call: &CounterCall) -> Option<i128> {
        match call {
            CounterCall::Add(number) => Some(state + i128::from(*number)),
            CounterCall::Read(None) => Some(*state),
            CounterCall::Read(Some(seen)) => (i128::from(*seen) == *state).then_some(*state),
        }
    }

    fn is_pure(&self, call: &CounterCall) -> bool {
        matches!(call, CounterCall::Read(_) | CounterCall::Add(0))
    }

    fn commute(&self, one: &CounterCall, other: &CounterCall) -> bool {
        matches!((one, other), (CounterCall::Add(_), CounterCall::Add(_)))
    }

    fn offers(&self, call: &CounterCall) -> CallsMadeLegal {
        if self.is_pure(call) {
            CallsMadeLegal::MakesNoCallLegal
        } else {
            CallsMadeLegal::MayMakeAnyCallLegal
        }
    }

    fn only_adds(&self, call: &CounterCall) -> bool {
        matches!(call, CounterCall::Read(_) | CounterCall::Add(0..))
    }

    fn leads_to(&self, state: &i128, goal: &CounterCall) -> bool {
        match goal {
            CounterCall::Read(Some(seen)) => *state <= i128::from(*seen),
            _ => true,
        }
    }
}
