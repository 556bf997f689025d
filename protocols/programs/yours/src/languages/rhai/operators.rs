//! Evaluates operators. Common cases and everything that involves an array or a map are handled here; Rhai handles the rest.

use super::binary_operator::BinaryOp;
use super::binary_operator::OperatorKind::{Add, Comparison, Equal, NotEqual};
use super::error::{EvalResult, function_not_found_error};
use super::evaluator::Evaluator;
use super::syntax::Expr;
use super::value::Value;
use super::{format, rhai_builtins};

impl<'a> Evaluator<'a> {
    pub(super) fn evaluate_unary(&mut self, symbol: &str, operand: &'a Expr) -> EvalResult {
        match (symbol, self.evaluate_without_copy_charge(operand)?) {
            ("!", Value::Bool(flag)) => Ok(Value::Bool(!flag)),
            ("-", Value::Int(number)) if number != i64::MIN => Ok(Value::Int(-number)),
            (_, mut value) => rhai_builtins::call_rhai_builtin(symbol, Some(&mut value), &[], self.meter),
        }
    }

    pub(super) fn evaluate_binary(&mut self, op: &BinaryOp, left: &'a Expr, right: &'a Expr) -> EvalResult {
        let left = self.evaluate_without_copy_charge(left)?;
        if left.is_container() && !right.is_pure() {
            self.meter.charge_copy(&left)?;
        }
        let right = self.evaluate_without_copy_charge(right)?;
        self.apply_binary(op, left, right)
    }

    pub(super) fn apply_binary(&mut self, operator: &BinaryOp, mut left: Value, right: Value) -> EvalResult {
        let quick = match (&left, &right) {
            (Value::Int(a), Value::Int(b)) => operator.apply_to_integers(*a, *b),
            (Value::Str(a), Value::Str(b)) => {
                self.meter.charge_string_scan(a)?;
                operator.evaluate_comparison(a.cmp(b))
            }
            _ => None,
        };
        if let Some(result) = quick {
            return Ok(result);
        }
        let is_opaque = matches!(left, Value::Opaque(_)) || matches!(right, Value::Opaque(_));
        let has_container = left.is_container() || right.is_container();
        match (operator.kind, &left, &right) {
            (Equal, ..) => self.are_equal(&left, &right).map(Value::Bool),
            (NotEqual, ..) => self.are_equal(&left, &right).map(|equal| Value::Bool(!equal)),
            (Comparison(..), ..) if has_container && left.type_name() != right.type_name() => {
                Ok(Value::Bool(false))
            }
            (Add, Value::Str(_), _) | (Add, _, Value::Str(_)) if !is_opaque => {
                let mut text = String::new();
                format::write_display(&left, &mut text, self.meter)?;
                format::write_display(&right, &mut text, self.meter)?;
                self.meter.charge_new_value(text.as_str().into())
            }
            (Add, Value::Array(_), Value::Array(_)) | (Add, Value::Map(_), Value::Map(_)) => {
                self.meter.charge_copy(&left)?;
                self.meter.charge_copy(&right)?;
                self.compound_assign(operator, &mut left, right)?;
                self.meter.check_value_limits(&mut left)?;
                Ok(left)
            }
            _ => rhai_builtins::call_rhai_builtin(&operator.symbol, Some(&mut left), &[right], self.meter),
        }
    }

    /// Applies a compound assignment operator such as `+=` to a value in place.
    pub(super) fn compound_assign(
        &mut self,
        op: &BinaryOp,
        target: &mut Value,
        value: Value,
    ) -> EvalResult<()> {
        let method = match (op.kind, &*target, &value) {
            (Add, Value::Array(_), Value::Array(_)) => "append",
            (Add, Value::Array(_), _) => "push",
            (Add, Value::Map(_), Value::Map(_)) => "mixin",
            (Add, Value::Opaque(blob), Value::Int(_)) if blob.is_blob() => "push",
            (Add, Value::Opaque(blob), _) if blob.is_blob() => "append",
            _ => {
                *target = self.apply_binary(op, target.clone(), value)?;
                return Ok(());
            }
        };
        self.call_builtin(method, target, vec![value]).map(|_| ())
    }

    pub(super) fn are_equal(&mut self, left: &Value, right: &Value) -> EvalResult<bool> {
        let (a, b) = match (left, right) {
            (Value::Unit, Value::Unit) => return Ok(true),
            (Value::Bool(a), Value::Bool(b)) => return Ok(a == b),
            (Value::Int(a), Value::Int(b)) => return Ok(a == b),
            (Value::Char(a), Value::Char(b)) => return Ok(a == b),
            (Value::Str(a), Value::Str(b)) => return self.meter.charge_string_scan(a).map(|()| a == b),
            (Value::Str(text), Value::Char(letter)) | (Value::Char(letter), Value::Str(text)) => {
                return Ok(text.chars().eq([*letter]));
            }
            (Value::Array(a), Value::Array(b)) if a.len() == b.len() => {
                return self.are_pairwise_equal(a.iter().zip(b.iter()));
            }
            (Value::Map(a), Value::Map(b)) if a.keys().len() == b.keys().len() => {
                for (a, b) in a.keys().iter().zip(b.keys()) {
                    self.meter.charge_steps(1)?;
                    self.meter.charge_string_scan(a)?;
                    if a != b {
                        return Ok(false);
                    }
                }
                (a.values(), b.values())
            }
            (Value::Function(_), Value::Function(_)) => return function_not_found_error("==", [left, right]),
            (Value::Opaque(_), Value::Opaque(_)) if left.type_name() == right.type_name() => {
                let (mut left, right) = (left.clone(), std::slice::from_ref(right));
                let result = rhai_builtins::call_rhai_builtin("==", Some(&mut left), right, self.meter)?;
                return Ok(matches!(result, Value::Bool(true)));
            }
            _ => return Ok(false),
        };
        self.are_pairwise_equal(a.iter().zip(b))
    }

    fn are_pairwise_equal<'v>(
        &mut self,
        pairs: impl Iterator<Item = (&'v Value, &'v Value)>,
    ) -> EvalResult<bool> {
        for (a, b) in pairs {
            self.meter.charge_steps(1)?;
            if !self.are_equal(a, b)? {
                return Ok(false);
            }
        }
        Ok(true)
    }
}
