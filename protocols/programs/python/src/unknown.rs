//! Values that stand for every result of a random draw or a clock at once, so that one run of a handler covers them all.
//!
//! A program can move an unknown value around, and do arithmetic on it. Anything else needs the value's class, because a class
//! decides what an object does, including its truth, equality and hash. [`Heap::class_of`] notes that as a [`Dependence`], which no
//! exception handler can undo. Only `is` needs no class, and [`Vm::are_identical`] covers it.
//!
//! [`Dependence`]: crate::Dependence

use crate::builtins::NativeId;
use crate::fault::Outcome;
use crate::heap::{Heap, Object, Value};
use crate::identity::Outside;
use crate::machine::Machine;
use crate::syntax::ast::BinaryOp;
use crate::vm::Vm;
use std::sync::OnceLock;

/// Each unknown operand doubles the work of finding a result's bounds.
const MAX_OPERANDS: usize = 4;

#[derive(Clone, Copy, Debug)]
pub struct Unknown {
    pub source: Outside,
    /// The least and the greatest value: two ints, or two floats if it may be a float. Without them, arithmetic is an observation too.
    pub bounds: Option<[Value; 2]>,
}

/// Watches for the observation of an unknown value.
#[derive(Clone, Debug, Default)]
pub struct Watch {
    /// The learner's line that is running.
    pub line: u32,
    /// The first observation that is not yet part of the machine's dependence, with its line.
    pub observed: OnceLock<(Outside, u32)>,
}

impl Heap {
    pub fn unknown(&self, value: Value) -> Option<Unknown> {
        if let Object::Unknown(unknown) = self.get(value) { Some(**unknown) } else { None }
    }

    pub fn new_unknown(&mut self, source: Outside, bounds: Option<[Value; 2]>) -> Value {
        self.add(Object::Unknown(Box::new(Unknown { source, bounds })))
    }

    /// Notes that the program's behaviour depends on `value`, if that is unknown.
    #[cold]
    pub fn observe(&self, value: Value) {
        if let Some((watch, unknown)) = self.watch.as_ref().zip(self.unknown(value)) {
            watch.observed.get_or_init(|| (unknown.source, watch.line));
        }
    }

    /// The bounds of a number, whether it is known or not.
    fn bounds(&self, value: Value) -> Option<[Value; 2]> {
        match value {
            Value::Int(_) | Value::Float(_) => Some([value; 2]),
            _ => self.unknown(value)?.bounds,
        }
    }

    /// An unknown number that may be any of `numbers`, or any between them. Returns `None` if one is not a number.
    pub fn unknown_among(&mut self, numbers: &[Value]) -> Option<Value> {
        let bounds = numbers.iter().map(|number| self.bounds(*number)).collect::<Option<Vec<_>>>()?;
        let bounds = bounds.as_flattened();

        let ints = bounds.iter().map(|bound| if let Value::Int(int) = bound { Some(*int) } else { None });
        let hull = if let Some(ints) = ints.collect::<Option<Vec<_>>>() {
            [*ints.iter().min()?, *ints.iter().max()?].map(Value::Int)
        } else {
            let floats = bounds.iter().map(|bound| to_finite(*bound)).collect::<Option<Vec<_>>>()?;
            [floats.iter().copied().reduce(f64::min)?, floats.into_iter().reduce(f64::max)?].map(Value::Float)
        };
        Some(self.new_unknown(Outside::Randomness, Some(hull)))
    }

    /// The least and the greatest value of a number, whether it is known or not.
    fn range(&self, value: Value) -> Option<(f64, f64)> {
        let [low, high] = self.bounds(value)?;
        to_finite(low).zip(to_finite(high))
    }
}

fn to_finite(number: Value) -> Option<f64> {
    match number {
        Value::Int(int) => Some(int as f64),
        Value::Float(float) => float.is_finite().then_some(float),
        _ => None,
    }
}

impl Vm<'_> {
    /// `left is right`. Equal numbers are identical here.
    pub fn are_identical(&self, left: Value, right: Value) -> bool {
        let may_equal_unknown =
            |value| matches!(value, Value::Int(_) | Value::Float(_)) || self.heap.unknown(value).is_some();
        if self.heap.watch.is_some() && left != right && may_equal_unknown(left) && may_equal_unknown(right) {
            self.heap.observe(left);
            self.heap.observe(right);
        }
        left == right
    }

    /// The unknown result of an operator, if an operand is unknown and the result has bounds.
    #[cold]
    pub fn unknown_arithmetic(&mut self, op: BinaryOp, left: Value, right: Value) -> Option<Value> {
        let is_monotonic = match op {
            BinaryOp::Add | BinaryOp::Sub | BinaryOp::Mul | BinaryOp::Shl | BinaryOp::Shr => true,
            BinaryOp::Div | BinaryOp::FloorDiv => {
                self.heap.range(right).is_some_and(|(low, high)| low > 0.0 || high < 0.0)
            }
            BinaryOp::Pow => self.heap.range(left).is_some_and(|(low, _)| low > 0.0),
            _ => false,
        };
        let apply = |vm: &mut Self, operands: &[Value]| vm.binary(op, operands[0], operands[1], false);
        if is_monotonic { self.map_bounds(&[left, right], &apply) } else { None }
    }

    /// Like [`Self::unknown_arithmetic`], for a built-in function.
    #[cold]
    pub fn unknown_call(&mut self, native: NativeId, args: &[Value]) -> Option<Value> {
        let is_monotonic = matches!(
            (native.name(), args),
            ("int" | "float" | "round", [_]) | ("round", [_, Value::Int(_)]) | ("min" | "max", [_, _, ..])
        );
        let apply = |vm: &mut Self, args: &[Value]| vm.call(Value::Native(native), args);
        let result = if is_monotonic { self.map_bounds(args, &apply)? } else { return None };

        // Between two ints, `min` or `max` may still return its float.
        if matches!(native.name(), "min" | "max")
            && args.iter().any(|arg| matches!(self.heap.bounds(*arg), Some([Value::Float(_), _])))
        {
            return self.unknown_arithmetic(BinaryOp::Mul, result, Value::Float(1.0));
        }
        Some(result)
    }

    /// Applies a function that is monotonic in each operand, so that its extremes are at the operands' bounds.
    fn map_bounds(
        &mut self,
        operands: &[Value],
        function: &dyn Fn(&mut Self, &[Value]) -> Outcome,
    ) -> Option<Value> {
        if operands.len() > MAX_OPERANDS
            || operands.iter().all(|operand| self.heap.unknown(*operand).is_none())
        {
            return None;
        }
        let bounds = operands.iter().map(|operand| self.heap.bounds(*operand)).collect::<Option<Vec<_>>>()?;

        let mut results = Vec::new();
        for corner in 0..1_usize << bounds.len() {
            let values = bounds.iter().enumerate().map(|(index, bounds)| bounds[(corner >> index) & 1]);
            results.push(function(self, &Vec::from_iter(values)).ok()?);
        }
        self.heap.unknown_among(&results)
    }

    /// Notes that a native function has rejected its arguments, which it might have accepted if it had known them.
    #[cold]
    pub fn observe_all(&self, args: &[Value]) {
        args.iter().for_each(|arg| self.heap.observe(*arg));
    }
}

impl Machine {
    /// Makes random draws and the times of log records unknown from now on, and forgets what has been observed so far.
    pub fn use_unknown_values(&mut self) {
        self.heap.watch = Some(Box::default());
        self.heap.dependence = crate::Dependence::default();
    }

    pub fn is_unknown(&self, value: Value) -> bool {
        self.heap.unknown(value).is_some()
    }

    /// The least and the greatest value of an unknown number.
    pub fn unknown_range(&self, value: Value) -> Option<(f64, f64)> {
        self.heap.range(value).filter(|_| self.is_unknown(value))
    }
}
