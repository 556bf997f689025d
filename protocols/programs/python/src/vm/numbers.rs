//! Arithmetic on integers of any size and on floats, and the conversions between them.

use std::cmp::Ordering;

use num_bigint::BigInt;
use num_integer::Integer;
use num_traits::{FromPrimitive, Signed, ToPrimitive, Zero};

use super::Vm;
use crate::builtins::elementary;
use crate::fault::{Outcome, raise, unsupported, value_error};
use crate::heap::{Object, Value};
use crate::limits::check_int_size;
use crate::names::name;
use crate::syntax::ast::BinaryOp::{self, *};
use crate::types;

/// Integers up to this size are exact as floats.
const MAX_EXACT_INT: u64 = 1 << 53;

/// The result if it fits in 64 bits and needs no special handling.
#[inline]
pub fn small_arithmetic(op: BinaryOp, a: i64, b: i64) -> Option<i64> {
    match op {
        Add => a.checked_add(b),
        Sub => a.checked_sub(b),
        Mul => a.checked_mul(b),
        FloorDiv if b > 0 => Some(a.div_euclid(b)),
        Mod if b > 0 => Some(a.rem_euclid(b)),
        Pow => a.checked_pow(b.try_into().ok()?),
        Shl if (0..63).contains(&b) => a.checked_mul(1 << b),
        Shr if b >= 0 => Some(a >> b.min(63)),
        And => Some(a & b),
        Or => Some(a | b),
        Xor => Some(a ^ b),
        _ => None,
    }
}

/// The steps for multiplying or dividing integers with these numbers of bits.
pub fn quadratic_cost(a_bits: u64, b_bits: u64) -> u64 {
    (a_bits / 64 + 1) * (b_bits / 64 + 1) / 2
}

fn zero_division(message: &str) -> Outcome {
    raise(types::ZERO_DIVISION_ERROR, message)
}

fn float_arithmetic(op: BinaryOp, a: f64, b: f64) -> Outcome {
    Ok(Value::Float(match op {
        Add => a + b,
        Sub => a - b,
        Mul => a * b,
        Div if b == 0.0 => return zero_division("float division by zero"),
        FloorDiv if b == 0.0 => return zero_division("float floor division by zero"),
        Mod if b == 0.0 => return zero_division("float modulo"),
        Div => a / b,
        FloorDiv => float_divmod(a, b).0,
        Mod => float_divmod(a, b).1,
        Pow if a == 0.0 && b < 0.0 => return zero_division("0.0 cannot be raised to a negative power"),
        Pow => match elementary::pow(a, b) {
            power if power.is_finite() || !a.is_finite() || !b.is_finite() => power,
            power if power.is_nan() => return unsupported("a fractional power of a negative number"),
            _ => return raise(types::OVERFLOW_ERROR, "(34, 'Numerical result out of range')"),
        },
        _ => return Ok(Value::NotImplemented),
    }))
}

fn float_divmod(a: f64, b: f64) -> (f64, f64) {
    let mut remainder = libm::fmod(a, b);
    let mut quotient = (a - remainder) / b;
    if remainder != 0.0 && (remainder < 0.0) != (b < 0.0) {
        remainder += b;
        quotient -= 1.0;
    }
    (quotient.round().copysign(a / b), remainder.copysign(b))
}

/// Divides with one rounding: the quotient gets spare bits, the last of which records whether there was a remainder.
fn true_divide(a: &BigInt, b: &BigInt) -> Outcome {
    let shift = 62 + b.bits() as i64 - a.bits() as i64;
    let (quotient, remainder) = (a.magnitude() << shift.max(0)).div_rem(&(b.magnitude() << (-shift).max(0)));
    let bits = quotient.to_u64().unwrap_or_default() | u64::from(!remainder.is_zero());
    match libm::scalbn(bits as f64, -shift as i32) {
        f64::INFINITY => raise(types::OVERFLOW_ERROR, "integer division result too large for a float"),
        magnitude => {
            Ok(Value::Float(if a.is_negative() == b.is_negative() { magnitude } else { -magnitude }))
        }
    }
}

/// A float, or an integer that converts to one without rounding.
fn exact_float(value: Value) -> Option<f64> {
    match value {
        Value::Float(number) => Some(number),
        Value::Int(number) if number.unsigned_abs() <= MAX_EXACT_INT => Some(number as f64),
        Value::Bool(truth) => Some(truth.into()),
        _ => None,
    }
}

fn bool_to_int(value: Value) -> Value {
    if let Value::Bool(truth) = value { Value::Int(truth.into()) } else { value }
}

impl Vm<'_> {
    /// Whether the value is exactly an `int` or a `bool`.
    pub fn is_integer(&self, value: Value) -> bool {
        matches!(self.heap.class_of(value), types::INT | types::BOOL)
    }

    fn as_big(&mut self, value: Value) -> Option<BigInt> {
        let number = match (bool_to_int(value), self.heap.get(value)) {
            (Value::Int(number), _) => number.into(),
            (_, Object::BigInt(number)) => BigInt::clone(number),
            _ => return None,
        };
        self.heap.meter.record_steps(4 + number.bits() / 128);
        Some(number)
    }

    /// Converts to an exact `int` through `__index__`, if the value has that.
    pub fn try_integer(&mut self, value: Value) -> Outcome<Option<Value>> {
        let payload = self.heap.payload(value);
        let integer = if self.is_integer(payload) {
            Some(payload)
        } else {
            self.call_override(value, name!("__index__"), &[])?
        };
        Ok(integer.filter(|&integer| self.is_integer(integer)).map(bool_to_int))
    }

    pub fn integer(&mut self, value: Value) -> Outcome {
        self.try_integer(value)?
            .map_or_else(|| self.wrong_type("'{}' object cannot be interpreted as an integer", &[value]), Ok)
    }

    pub fn big(&mut self, value: Value) -> Outcome<BigInt> {
        self.integer(value).map(|integer| self.as_big(integer).unwrap_or_default())
    }

    pub fn index(&mut self, value: Value) -> Outcome<i64> {
        match self.integer(value)? {
            Value::Int(index) => Ok(index),
            _ => unsupported("a count or a range beyond 64 bits"),
        }
    }

    /// An index for which all huge values mean the same. It can be negated without overflow.
    pub fn clamped_index(&mut self, value: Value) -> Outcome<i64> {
        Ok(match self.integer(value)? {
            Value::Int(index) => index.max(-i64::MAX),
            huge if self.big(huge)?.is_negative() => -i64::MAX,
            _ => i64::MAX,
        })
    }

    pub fn index_or(&mut self, value: Value, default: i64) -> Outcome<i64> {
        value.if_given().map_or(Ok(default), |value| self.clamped_index(value))
    }

    pub fn try_float(&mut self, value: Value) -> Outcome<Option<f64>> {
        let number = match self.call_override(value, name!("__float__"), &[])? {
            Some(number) => number,
            None => self.try_integer(value)?.unwrap_or(value),
        };
        match (number, self.heap.get(number)) {
            (Value::Float(number), _) => Ok(Some(number)),
            (Value::Int(number), _) => Ok(Some(number as f64)),
            (_, Object::BigInt(number)) => {
                match (number.bits() <= 1024).then(|| true_divide(number, &1.into())) {
                    Some(Ok(Value::Float(number))) => self.charge(16).map(|()| Some(number)),
                    _ => raise(types::OVERFLOW_ERROR, "int too large to convert to float"),
                }
            }
            _ => Ok(None),
        }
    }

    pub fn float(&mut self, value: Value) -> Outcome<f64> {
        match exact_float(value) {
            Some(number) => Ok(number),
            None => self
                .try_float(value)?
                .map_or_else(|| self.wrong_type("must be real number, not {}", &[value]), Ok),
        }
    }

    pub fn truncate(&mut self, number: f64) -> Outcome {
        if let Some(small) = number.to_i64() {
            return Ok(Value::Int(small));
        }
        match BigInt::from_f64(number) {
            Some(integer) => self.heap.new_int(integer),
            None if number.is_nan() => value_error("cannot convert float NaN to integer"),
            None => raise(types::OVERFLOW_ERROR, "cannot convert float infinity to integer"),
        }
    }

    /// `None` unless both are numbers, and `Some(None)` if one is NaN.
    #[inline(never)]
    pub(super) fn compare_numbers(&mut self, left: Value, right: Value) -> Option<Option<Ordering>> {
        if let (Some(a), Some(b)) = (exact_float(left), exact_float(right)) {
            return Some(a.partial_cmp(&b));
        }
        Some(match (left, right) {
            (Value::Float(_), _) => self.compare_numbers(right, left)?.map(Ordering::reverse),
            (_, Value::Float(b)) => {
                // The integer is so large that the float's fraction cannot matter.
                let a = self.as_big(left)?;
                BigInt::from_f64(b).map_or(0.0.partial_cmp(&b), |b| Some(a.cmp(&b)))
            }
            _ if !self.is_integer(right) => return None,
            _ => Some(self.as_big(left)?.cmp(&self.as_big(right)?)),
        })
    }

    /// Applies an operator to numbers, or returns `NotImplemented`.
    #[inline(never)]
    pub(super) fn arithmetic(&mut self, op: BinaryOp, left: Value, right: Value) -> Outcome {
        let is_number = |value| matches!(value, Value::Float(_)) || self.is_integer(value);
        match (bool_to_int(left), bool_to_int(right)) {
            (Value::Int(a), Value::Int(b)) if let Some(result) = small_arithmetic(op, a, b) => {
                Ok(match (op, left, right) {
                    (And | Or | Xor, Value::Bool(_), Value::Bool(_)) => Value::Bool(result != 0),
                    _ => Value::Int(result),
                })
            }
            _ if !is_number(left) || !is_number(right) => Ok(Value::NotImplemented),
            (Value::Float(_), _) | (_, Value::Float(_)) => self.arithmetic_as_floats(op, left, right),
            (_, Value::Int(..0)) if op == Pow => self.arithmetic_as_floats(op, left, right),
            (_, Value::Int(0)) if op == Div => zero_division("division by zero"),
            (_, Value::Int(0)) if op == FloorDiv => zero_division("integer division or modulo by zero"),
            (_, Value::Int(0)) if op == Mod => zero_division("integer modulo by zero"),
            _ if op == Div && exact_float(left).and(exact_float(right)).is_some() => {
                self.arithmetic_as_floats(op, left, right)
            }
            _ => self.big_arithmetic(op, left, right),
        }
    }

    fn arithmetic_as_floats(&mut self, op: BinaryOp, left: Value, right: Value) -> Outcome {
        self.heap.meter.record_steps(if op == Pow { elementary::STEPS } else { 1 });
        float_arithmetic(op, self.float(left)?, self.float(right)?)
    }

    fn big_arithmetic(&mut self, op: BinaryOp, left: Value, right: Value) -> Outcome {
        let (a, b) = (self.big(left)?, self.big(right)?);
        if matches!(op, Mul | FloorDiv | Mod) {
            self.charge(quadratic_cost(a.bits(), b.bits()))?;
        }
        // A huge exponent keeps its parity, which is all that matters when the base is 0, 1 or -1.
        let count = b.to_u32().unwrap_or(u32::MAX - u32::from(b.is_even()));
        let result = match op {
            Add => a + b,
            Sub => a - b,
            Mul => a * b,
            Div => return true_divide(&a, &b),
            FloorDiv => a.div_floor(&b),
            Mod => a.mod_floor(&b),
            And => a & b,
            Or => a | b,
            Xor => a ^ b,
            Shl | Shr if b.is_negative() => return value_error("negative shift count"),
            Shl if a.is_zero() => a,
            Shl => check_int_size(count.into()).map(|()| a << count)?,
            Shr => a >> count,
            Pow if b.is_negative() => return self.arithmetic_as_floats(op, left, right),
            Pow => {
                let bits = a.bits().saturating_sub(1) * u64::from(count);
                check_int_size(bits)?;
                self.charge(32 + quadratic_cost(bits, bits) / 2)?;
                a.pow(count)
            }
            MatMul => return Ok(Value::NotImplemented),
        };
        self.heap.new_int(result)
    }
}
