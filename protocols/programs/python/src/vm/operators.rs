//! Dispatches unary and binary operators to built-in behaviour or to special methods.

use super::Vm;
use super::numbers::small_arithmetic;
use crate::fault::Outcome;
use crate::heap::{Object, Value};
use crate::limits::{ITEM_BYTES, check_string_size};
use crate::names::{Name, name};
use crate::syntax::ast::{BinaryOp, UnaryOp};
use crate::types;

/// The normal, reflected and in-place methods of an operator.
fn methods(op: BinaryOp) -> [Name; 3] {
    match op {
        BinaryOp::Add => [name!("__add__"), name!("__radd__"), name!("__iadd__")],
        BinaryOp::Sub => [name!("__sub__"), name!("__rsub__"), name!("__isub__")],
        BinaryOp::Mul => [name!("__mul__"), name!("__rmul__"), name!("__imul__")],
        BinaryOp::MatMul => [name!("__matmul__"), name!("__rmatmul__"), name!("__imatmul__")],
        BinaryOp::Div => [name!("__truediv__"), name!("__rtruediv__"), name!("__itruediv__")],
        BinaryOp::FloorDiv => [name!("__floordiv__"), name!("__rfloordiv__"), name!("__ifloordiv__")],
        BinaryOp::Mod => [name!("__mod__"), name!("__rmod__"), name!("__imod__")],
        BinaryOp::Pow => [name!("__pow__"), name!("__rpow__"), name!("__ipow__")],
        BinaryOp::Shl => [name!("__lshift__"), name!("__rlshift__"), name!("__ilshift__")],
        BinaryOp::Shr => [name!("__rshift__"), name!("__rrshift__"), name!("__irshift__")],
        BinaryOp::And => [name!("__and__"), name!("__rand__"), name!("__iand__")],
        BinaryOp::Or => [name!("__or__"), name!("__ror__"), name!("__ior__")],
        BinaryOp::Xor => [name!("__xor__"), name!("__rxor__"), name!("__ixor__")],
    }
}

impl Vm<'_> {
    pub fn unary(&mut self, op: UnaryOp, operand: Value) -> Outcome {
        let (symbol, method, equivalent, left) = match op {
            UnaryOp::Minus => ('-', name!("__neg__"), BinaryOp::Mul, -1),
            UnaryOp::Plus => ('+', name!("__pos__"), BinaryOp::Mul, 1),
            UnaryOp::Invert => ('~', name!("__invert__"), BinaryOp::Xor, -1),
        };
        if self.heap.watch.is_some()
            && let Some(result) = self.unknown_arithmetic(equivalent, Value::Int(left), operand)
        {
            return Ok(result);
        }

        match self.arithmetic(equivalent, Value::Int(left), operand)? {
            Value::NotImplemented => match self.call_override(operand, method, &[])? {
                Some(result) => Ok(result),
                None => self.wrong_type(&format!("bad operand type for unary {symbol}: '{{}}'"), &[operand]),
            },
            result => Ok(result),
        }
    }

    #[inline(always)]
    pub fn binary(&mut self, op: BinaryOp, left: Value, right: Value, in_place: bool) -> Outcome {
        if let (Value::Int(a), Value::Int(b)) = (left, right)
            && let Some(result) = small_arithmetic(op, a, b)
        {
            return Ok(Value::Int(result));
        }
        self.binary_objects(op, left, right, in_place)
    }

    #[inline(never)]
    fn binary_objects(&mut self, op: BinaryOp, left: Value, right: Value, in_place: bool) -> Outcome {
        if self.heap.watch.is_some()
            && let Some(result) = self.unknown_arithmetic(op, left, right)
        {
            return Ok(result);
        }

        let [normal, reflected, assigning] = methods(op);
        let mut result = Value::NotImplemented;
        if in_place && !matches!(self.heap.get(left), Object::Vacant(_) | Object::Str(_)) {
            result = self.call_special(left, assigning, &[right])?.unwrap_or(result);
        }
        if result == Value::NotImplemented {
            result = self.builtin_binary(op, left, right)?;
        }
        if result == Value::NotImplemented {
            result = if self.heap.class_of(left) == self.heap.class_of(right) {
                self.call_special(left, normal, &[right])?.unwrap_or(result)
            } else {
                let right_first = self.is_more_derived(right, left)
                    && self.heap.special(left, reflected) != self.heap.special(right, reflected);
                self.dispatch([(left, normal, right), (right, reflected, left)], right_first)?
            };
        }
        if result == Value::NotImplemented {
            self.bad_operands(op, left, right, in_place)
        } else {
            Ok(result)
        }
    }

    pub(super) fn is_more_derived(&self, value: Value, than: Value) -> bool {
        let (class, base) = (self.heap.class_of(value), self.heap.class_of(than));
        class != base && self.heap.is_subclass(class, base)
    }

    /// Tries the method of each operand until one returns something other than `NotImplemented`.
    pub(super) fn dispatch(&mut self, mut attempts: [(Value, Name, Value); 2], right_first: bool) -> Outcome {
        if right_first {
            attempts.reverse();
        }
        for &(receiver, method, argument) in &attempts {
            if let Some(result) = self.call_special(receiver, method, &[argument])?
                && result != Value::NotImplemented
            {
                return Ok(result);
            }
        }
        Ok(Value::NotImplemented)
    }

    #[cold]
    fn bad_operands(&self, op: BinaryOp, left: Value, right: Value, in_place: bool) -> Outcome {
        let is_sequence =
            |value| matches!(self.heap.class_of(value), types::STR | types::LIST | types::TUPLE);
        match op {
            BinaryOp::Add if is_sequence(left) => {
                self.wrong_type("can only concatenate {} (not \"{}\") to {}", &[left, right, left])
            }
            BinaryOp::Add if self.heap.class_of(left) == types::BYTES => {
                self.wrong_type("can't concat {} to bytes", &[right])
            }
            BinaryOp::Mul if is_sequence(left) || is_sequence(right) => self.wrong_type(
                "can't multiply sequence by non-int of type '{}'",
                &[if is_sequence(left) { right } else { left }],
            ),
            _ => {
                let suffix = if in_place {
                    "="
                } else if op == BinaryOp::Pow {
                    " or pow()"
                } else {
                    ""
                };
                self.wrong_type(
                    &format!("unsupported operand type(s) for {}{suffix}: '{{}}' and '{{}}'", op.symbol()),
                    &[left, right],
                )
            }
        }
    }

    /// Applies an operator to built-in values, or returns `NotImplemented`.
    pub fn builtin_binary(&mut self, op: BinaryOp, left: Value, right: Value) -> Outcome {
        use {BinaryOp::*, Object::*};
        match (op, self.heap.get(left), self.heap.get(right)) {
            (Add, Str(a), Str(b)) | (Add, Bytes(a), Bytes(b)) => {
                self.text_like(left, &[&*a.utf8, &*b.utf8].concat())
            }
            (Add, List(a), List(b)) | (Add, Tuple(a), Tuple(b)) => {
                self.heap.meter.check_room((a.len() + b.len()) as u64 * ITEM_BYTES)?;
                Ok(self.sequence_like(left, [&a[..], b].concat()))
            }
            (Mul, Str(_) | Bytes(_) | List(_) | Tuple(_), _) if self.is_integer(right) => {
                self.repeat(left, right)
            }
            (Mul, _, Str(_) | Bytes(_) | List(_) | Tuple(_)) if self.is_integer(left) => {
                self.repeat(right, left)
            }
            (Mod, Str(template), _) => self.percent_format(&template.utf8.clone(), right),
            (Or | And | Sub | Xor, Set(_), Set(_)) => self.set_operation(op, left, right),
            (Or, Dict(_), Dict(_)) => {
                let merged = self.heap.shallow_copy(left);
                self.dict_update(merged, right).map(|()| merged)
            }
            _ => self.arithmetic(op, left, right),
        }
    }

    /// Makes bytes if `model` is bytes, and a string otherwise.
    pub(super) fn text_like(&mut self, model: Value, text: &str) -> Outcome {
        if let Object::Bytes(_) = self.heap.get(model) {
            self.heap.new_bytes(text)
        } else {
            self.heap.new_str(text)
        }
    }

    /// Makes a tuple if `model` is a tuple, and a list otherwise.
    pub(super) fn sequence_like(&mut self, model: Value, items: Vec<Value>) -> Value {
        if let Object::Tuple(_) = self.heap.get(model) {
            self.heap.new_tuple(items)
        } else {
            self.heap.new_list(items)
        }
    }

    fn repeat(&mut self, sequence: Value, count: Value) -> Outcome {
        let count = self.clamped_index(count)?.clamp(0, i32::MAX.into()) as u64;
        match self.heap.get(sequence) {
            Object::Str(text) | Object::Bytes(text) => {
                check_string_size(count * text.utf8.len() as u64)?;
                self.text_like(sequence, &text.utf8.repeat(count as usize))
            }
            Object::List(items) | Object::Tuple(items) => {
                self.heap.meter.check_room(count * items.len() as u64 * ITEM_BYTES)?;
                Ok(self.sequence_like(sequence, items.repeat(count as usize)))
            }
            _ => Ok(Value::NotImplemented),
        }
    }
}
