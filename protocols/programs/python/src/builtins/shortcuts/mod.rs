//! Native versions of the usual calls of hot library functions.
//!
//! The library attaches a shortcut to a Python function with `_shortcut(function, name, data)`. A call tries the shortcut first, and
//! runs the function's body if the shortcut declines. The body thus handles wrong arguments, rare options and deep recursion.
//!
//! A shortcut makes the same instances and random draws as the body, in the same order, and charges less.

mod collections;
mod copy;
mod dataclasses;
mod fields;
mod random;

use super::{Args, json};
use crate::fault::{Outcome, value_error};
use crate::heap::{Heap, Object, Value};
use crate::names::name;
use crate::vm::Vm;

/// The most arguments that a shortcut takes, and the most fields that it binds or compares.
pub const MAX_ARGUMENTS: usize = 16;

/// The result of a call, or `None` if the shortcut declines, which it must do before it has any effect.
pub type Attempt = Outcome<Option<Value>>;

/// Takes the data that it was attached with, and the arguments of the call.
pub type Shortcut = fn(&mut Vm, Value, &Args) -> Attempt;

/// `_shortcut(function, name, data)`, which returns the function.
pub(super) fn attach(vm: &mut Vm, args: &Args) -> Outcome {
    let shortcut: Shortcut = match &*vm.expect_str(args[1])? {
        "asdict" => dataclasses::asdict,
        "astuple" => dataclasses::astuple,
        "choice" => random::choice,
        "copy" => copy::copy,
        "dataclass_compare" => dataclasses::compare,
        "dataclass_hash" => dataclasses::hash,
        "dataclass_init" => dataclasses::init,
        "deepcopy" => copy::deepcopy,
        "defaultdict_missing" => collections::insert_default,
        "dumps" => json::dumps,
        "enum_by_value" => enum_by_value,
        "exception_argument" => exception_argument,
        "fromkeys" => collections::fromkeys,
        "json_scalar" => json::scalar,
        "loads" => json::loads,
        "namedtuple_field" => collections::tuple_field,
        "namedtuple_new" => collections::new_named_tuple,
        "randint" => random::randint,
        "random" => random::random,
        "randrange" => random::randrange,
        "replace" => dataclasses::replace,
        "uniform" => random::uniform,
        other => return value_error(format!("there is no shortcut named '{other}'")),
    };
    let Some(Object::Function(function)) = vm.heap.get_mut(args[0]) else {
        return vm.wrong_type("expected a function, not '{}'", args.all);
    };
    (function.shortcut, function.shortcut_data) = (Some(shortcut), args[2]);
    Ok(args[0])
}

/// The items of a list or a tuple. Any other value has none.
fn items(heap: &Heap, value: Value) -> &[Value] {
    if let Object::List(items) | Object::Tuple(items) = heap.get(value) { items } else { &[] }
}

/// `EnumType.__call__`
fn enum_by_value(vm: &mut Vm, _: Value, args: &Args) -> Attempt {
    let (&[class, value], []) = (args.all, args.keywords) else { return Ok(None) };
    if class == vm.heap.class_of(value).into() {
        return Ok(Some(value));
    }
    let members = vm.heap.lookup(vm.heap.attributes(class), name!("_value2member_map_"));
    Ok(members.and_then(|members| match (value, vm.heap.get(value), vm.heap.get(members)) {
        (Value::Int(_), _, Object::Dict(dict)) => dict.find_quickly(vm.heap.quick_hash(value)?, value)?,
        (_, Object::Str(_), _) => vm.heap.lookup(members, vm.heap.as_name(value)?),
        _ => None,
    }))
}

/// `_Argument.__get__`, which is behind attributes such as `StopIteration.value`.
fn exception_argument(vm: &mut Vm, _: Value, args: &Args) -> Attempt {
    let (&[descriptor, error, _], []) = (args.all, args.keywords) else { return Ok(None) };
    let heap = &mut *vm.heap;
    if let Some(Value::Int(index)) = heap.lookup(heap.attributes(descriptor), name!("index"))
        && let Some(Value::Int(needed)) = heap.lookup(heap.attributes(descriptor), name!("needed"))
        && crate::types::is_builtin(heap.class_of(error))
        && heap.length(heap.attributes(error)) == Some(0)
        && let Object::Exception(exception) = heap.get(heap.payload(error))
    {
        let is_present = heap.length(exception.args) >= Some(needed);
        return Ok(if is_present { item_at(heap, exception.args, index) } else { Some(Value::None) });
    }
    Ok(None)
}

fn item_at(heap: &Heap, sequence: Value, index: i64) -> Option<Value> {
    items(heap, sequence).get(usize::try_from(index).ok()?).copied()
}
