//! Shortcuts for the `random` module's own generator, which is their data, as long as it has no seed.

use super::{Attempt, item_at, items};
use crate::builtins::Args;
use crate::builtins::internals::{random_below, random_word};
use crate::heap::Value;
use crate::identity::Outside;
use crate::names::name;
use crate::syntax::ast::BinaryOp;
use crate::vm::Vm;

/// The arguments after the receiver, if they are positional and the receiver draws from the host.
fn operands<'a>(vm: &mut Vm, shared: Value, args: &Args<'a>) -> Option<&'a [Value]> {
    let (&receiver, operands) = args.all.split_first()?;

    // Only a shortcut can make a draw unknown without observing it, so the program's own generators then take them too.
    let is_served = receiver == shared
        || vm.heap.watch.is_some() && vm.heap.class_of(receiver) == vm.heap.class_of(shared);
    let is_unseeded =
        is_served && vm.heap.lookup(vm.heap.attributes(receiver), name!("_state")) == Some(Value::None);
    (is_unseeded && args.keywords.is_empty()).then_some(operands)
}

fn in_range(vm: &mut Vm, start: i64, stop: i64) -> Attempt {
    let Some(width) = stop.checked_sub(start) else { return Ok(None) };
    random_below(vm, width)?
        .map(|offset| vm.binary(BinaryOp::Add, Value::Int(start), offset, false))
        .transpose()
}

fn fraction(vm: &mut Vm) -> Value {
    if vm.heap.watch.is_some() {
        return vm.heap.new_unknown(Outside::Randomness, Some([0.0, 1.0_f64.next_down()].map(Value::Float)));
    }

    let (high, low) = (random_word(vm) >> 5, random_word(vm) >> 6);
    Value::Float(((high << 26) | low) as f64 / (1_u64 << 53) as f64)
}

pub fn randrange(vm: &mut Vm, shared: Value, args: &Args) -> Attempt {
    match operands(vm, shared, args) {
        Some(&[Value::Int(stop)]) => in_range(vm, 0, stop),
        Some(&[Value::Int(start), Value::Int(stop)]) => in_range(vm, start, stop),
        _ => Ok(None),
    }
}

pub fn randint(vm: &mut Vm, shared: Value, args: &Args) -> Attempt {
    match operands(vm, shared, args) {
        Some(&[Value::Int(low), Value::Int(high)]) if high < i64::MAX => in_range(vm, low, high + 1),
        _ => Ok(None),
    }
}

pub fn choice(vm: &mut Vm, shared: Value, args: &Args) -> Attempt {
    let Some(&[sequence]) = operands(vm, shared, args) else { return Ok(None) };
    let length = items(&vm.heap, sequence).len() as i64;
    match random_below(vm, length)? {
        Some(Value::Int(index)) => Ok(item_at(&vm.heap, sequence, index)),
        Some(_) => {
            let choices = items(&vm.heap, sequence).to_vec();
            vm.charge_scan(choices.len())?;
            Ok(vm.heap.unknown_among(&choices))
        }
        None => Ok(None),
    }
}

pub fn random(vm: &mut Vm, shared: Value, args: &Args) -> Attempt {
    Ok(matches!(operands(vm, shared, args), Some([])).then(|| fraction(vm)))
}

pub fn uniform(vm: &mut Vm, shared: Value, args: &Args) -> Attempt {
    let Some(&[low @ (Value::Int(_) | Value::Float(_)), high @ (Value::Int(_) | Value::Float(_))]) =
        operands(vm, shared, args)
    else {
        return Ok(None);
    };
    let (width, draw) = (vm.binary(BinaryOp::Sub, high, low, false)?, fraction(vm));
    let offset = vm.binary(BinaryOp::Mul, width, draw, false)?;
    vm.binary(BinaryOp::Add, low, offset, false).map(Some)
}
