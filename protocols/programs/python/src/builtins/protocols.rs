//! The special methods of built-in classes. Subclasses inherit their behaviour through these, and `super()` finds them.

use super::native::{Args, Native, native, none};
use crate::fault::Outcome;
use crate::heap::Value;
use crate::names::name;
use crate::syntax::ast::BinaryOp::{self, *};
use crate::syntax::ast::{Relation, UnaryOp};
use crate::types;
use crate::vm::Vm;

#[inline(never)]
fn compare(vm: &mut Vm, args: &Args, relation: Relation) -> Outcome {
    vm.builtin_compare(relation, args.this, vm.heap.payload(args[0]))
}

#[inline(never)]
fn forward(vm: &mut Vm, args: &Args, op: BinaryOp) -> Outcome {
    vm.builtin_binary(op, args.this, vm.heap.payload(args[0]))
}

#[inline(never)]
fn reflected(vm: &mut Vm, args: &Args, op: BinaryOp) -> Outcome {
    vm.builtin_binary(op, vm.heap.payload(args[0]), args.this)
}

pub const COMPARABLE: &[Native] = &[
    native("__eq__(other)", |vm, args| compare(vm, args, Relation::Eq)),
    native("__ne__(other)", |vm, args| compare(vm, args, Relation::Ne)),
    native("__lt__(other)", |vm, args| compare(vm, args, Relation::Lt)),
    native("__le__(other)", |vm, args| compare(vm, args, Relation::Le)),
    native("__gt__(other)", |vm, args| compare(vm, args, Relation::Gt)),
    native("__ge__(other)", |vm, args| compare(vm, args, Relation::Ge)),
];

pub const PRINTABLE: &[Native] = &[native("__repr__()", |vm, args| vm.repr(args.this))];

pub const ADDABLE: &[Native] = &[
    native("__add__(other)", |vm, args| forward(vm, args, Add)),
    native("__radd__(other)", |vm, args| reflected(vm, args, Add)),
    native("__mul__(other)", |vm, args| forward(vm, args, Mul)),
    native("__rmul__(other)", |vm, args| reflected(vm, args, Mul)),
];

pub const SUBTRACTABLE: &[Native] = &[
    native("__sub__(other)", |vm, args| forward(vm, args, Sub)),
    native("__rsub__(other)", |vm, args| reflected(vm, args, Sub)),
];

pub const MODULO: &[Native] = &[
    native("__mod__(other)", |vm, args| forward(vm, args, Mod)),
    native("__rmod__(other)", |vm, args| reflected(vm, args, Mod)),
];

pub const UNION: &[Native] = &[
    native("__or__(other)", |vm, args| forward(vm, args, Or)),
    native("__ror__(other)", |vm, args| reflected(vm, args, Or)),
];

pub const BITWISE: &[Native] = &[
    native("__and__(other)", |vm, args| forward(vm, args, And)),
    native("__rand__(other)", |vm, args| reflected(vm, args, And)),
    native("__xor__(other)", |vm, args| forward(vm, args, Xor)),
    native("__rxor__(other)", |vm, args| reflected(vm, args, Xor)),
];

pub const NUMERIC: &[Native] = &[
    native("__truediv__(other)", |vm, args| forward(vm, args, Div)),
    native("__rtruediv__(other)", |vm, args| reflected(vm, args, Div)),
    native("__floordiv__(other)", |vm, args| forward(vm, args, FloorDiv)),
    native("__rfloordiv__(other)", |vm, args| reflected(vm, args, FloorDiv)),
    native("__pow__(other)", |vm, args| forward(vm, args, Pow)),
    native("__rpow__(other)", |vm, args| reflected(vm, args, Pow)),
    native("__neg__()", |vm, args| vm.unary(UnaryOp::Minus, args.this)),
    native("__pos__()", |vm, args| vm.unary(UnaryOp::Plus, args.this)),
    native("__bool__()", |vm, args| vm.is_true(args.this).map(Value::Bool)),
    native("__float__()", |vm, args| vm.float(args.this).map(Value::Float)),
    native("__int__()", |vm, args| whole(vm, args.this, f64::trunc)),
    native("__trunc__()", |vm, args| whole(vm, args.this, f64::trunc)),
    native("__floor__()", |vm, args| whole(vm, args.this, f64::floor)),
    native("__ceil__()", |vm, args| whole(vm, args.this, f64::ceil)),
    native("__round__(digits?)", round),
    native("__abs__()", |vm, args| match args.this {
        Value::Float(number) => Ok(Value::Float(number.abs())),
        number if vm.holds(Relation::Lt, number, Value::Int(0))? => vm.unary(UnaryOp::Minus, number),
        number => vm.integer(number),
    }),
];

fn whole(vm: &mut Vm, number: Value, rounding: fn(f64) -> f64) -> Outcome {
    if let Value::Float(number) = number { vm.truncate(rounding(number)) } else { vm.integer(number) }
}

fn round(vm: &mut Vm, args: &Args) -> Outcome {
    /// Every float is unchanged when it is rounded to this many decimals.
    const ALL_DECIMALS: i64 = 330;
    let Some(digits) = args[0].if_given() else { return whole(vm, args.this, f64::round_ties_even) };
    match (args.this, vm.clamped_index(digits)?) {
        (_, ..0) => vm.call_builtin(name!("_round_to_tens"), &[args.this, digits]),
        (Value::Float(number), decimals) => {
            let text = format!("{number:.*}", decimals.min(ALL_DECIMALS) as usize);
            vm.charge(8 + 4 * text.len() as u64)?;
            Ok(Value::Float(text.parse().unwrap_or(number)))
        }
        (integer, _) => vm.integer(integer),
    }
}

pub const INTEGRAL: &[Native] = &[
    native("__lshift__(other)", |vm, args| forward(vm, args, Shl)),
    native("__rlshift__(other)", |vm, args| reflected(vm, args, Shl)),
    native("__rshift__(other)", |vm, args| forward(vm, args, Shr)),
    native("__rrshift__(other)", |vm, args| reflected(vm, args, Shr)),
    native("__invert__()", |vm, args| vm.unary(UnaryOp::Invert, args.this)),
    native("__index__()", |vm, args| vm.integer(args.this)),
    native("bit_length()", |vm, args| Ok(Value::Int(vm.big(args.this)?.bits() as i64))),
    native("bit_count()", |vm, args| Ok(Value::Int(vm.big(args.this)?.magnitude().count_ones() as i64))),
];

pub const COLLECTION: &[Native] = &[
    native("__len__()", |vm, args| vm.length(args.this).map(Value::Int)),
    native("__iter__()", |vm, args| vm.iterate(args.this)),
    native("__contains__(item)", |vm, args| vm.contains(args.this, args[0]).map(Value::Bool)),
];

pub const INDEXABLE: &[Native] = &[
    native("__reversed__()", |vm, args| vm.reversed(args.this)),
    native("__getitem__(key)", |vm, args| {
        let found = match vm.heap.class_of(args.this) {
            types::DICT if let Some(value) = vm.dict_get(args.this, args[0])? => Some(value),
            types::DICT => vm.call_special(args.receiver, name!("__missing__"), args.all)?,
            _ => None,
        };
        found.map_or_else(|| vm.item(args.this, args[0]), Ok)
    }),
];

pub const ASSIGNABLE: &[Native] = &[
    native("__setitem__(key, value)", |vm, args| vm.set_item(args.this, args[0], args[1]).map(none)),
    native("__delitem__(key)", |vm, args| vm.delete_item(args.this, args[0]).map(none)),
];

pub const ITERATOR: &[Native] = &[
    native("__iter__()", |_, args| Ok(args.this)),
    native("__next__()", |vm, args| vm.next_or_stop(args.this)),
];
