//! The primitives that the library is built on. A learner's code cannot name them, but they check their arguments all the same.

use num_traits::{Signed, Zero};

use super::elementary;
use super::native::{Args, Native, native, none};
use crate::fault::{Outcome, raise, unsupported, value_error};
use crate::heap::{Object, Value};
use crate::identity::Outside;
use crate::names::name;
use crate::syntax::KEYWORDS;
use crate::types;
use crate::vm::Vm;
use crate::vm::numbers::quadratic_cost;

pub const FUNCTIONS: &[Native] = &[
    native("_host(name, *)", |vm, args| match args[0] {
        Value::Object(handle) if let Some(name) = vm.program.names.text_at(handle) => {
            vm.call_host(name, &args.all[1..])
        }
        name => vm.call_host(&vm.expect_str(name)?, &args.all[1..]),
    }),
    native("_random_below(bound)", |vm, args| match args[0] {
        Value::Int(bound) => Ok(random_below(vm, bound)?.unwrap_or(Value::None)),
        _ => Ok(Value::None),
    }),
    native("_write(text)", |vm, args| {
        let text = vm.scan_str(args[0])?;
        Ok(vm.host.print(&text, vm.location()).map(none)?)
    }),
    native("_random_word()", |vm, _| {
        Ok(unknown_below(vm, 1 << 32).unwrap_or_else(|| Value::Int(random_word(vm))))
    }),
    native("_wall_clock_ms()", |vm, _| match vm.heap.watch {
        Some(_) => Ok(vm.heap.new_unknown(Outside::Clock, None)),
        None => Ok(Value::Int(vm.host.wall_clock_ms())),
    }),
    native("_location()", |vm, _| {
        let at = vm.location();
        let (function, line) = (vm.heap.new_str(at.function)?, vm.program.line_in_file(at.line));
        Ok(vm.heap.new_tuple(vec![function, Value::Int(line.into())]))
    }),
    native("_unsupported(feature)", |vm, args| unsupported(&vm.expect_str(args[0])?)),
    native("_shortcut(function, name, data?)", super::shortcuts::attach),
    native("_modules()", |vm, _| Ok(vm.machine.modules)),
    native("_user_module()", |vm, _| {
        let globals = vm.user_frames().next_back().unwrap_or(&vm.frame).globals;
        Ok(vm.heap.lookup(globals, name!("__name__")).unwrap_or(Value::None))
    }),
    native("_recursion_limit(limit?)", |vm, args| {
        vm.machine.recursion_limit =
            vm.index_or(args[0], vm.machine.recursion_limit as i64)?.clamp(1, i32::MAX.into()) as usize;
        Ok(vm.machine.recursion_limit.into())
    }),
    native("_handled_exception()", |vm, _| Ok(vm.handled_exception().unwrap_or(Value::None))),
    native("_allocate(class, **)", |vm, args| {
        vm.allocate_instance(vm.expect_class(args[0])?, &args.all[1..], args.keywords)
    }),
    native("_allocate_class(metaclass, bases, ancestors, slots)", |vm, args| {
        vm.allocate_class(args[0], args[1], args[2], args[3])
    }),
    native("_wrap(class, payload)", |vm, args| match vm.expect_class(args[0])? {
        class
            if matches!(vm.heap.get(args[1]), Object::DictView(..))
                && !types::is_builtin(class)
                && vm.heap.class(class).layout == vm.heap.class_of(args[1]) =>
        {
            Ok(vm.heap.new_instance(class, args[1]))
        }
        _ => value_error("expected a dictionary view and a subclass of its class"),
    }),
    native("_is_keyword(word)", |vm, args| Ok(Value::Bool(KEYWORDS.contains(&&*vm.expect_str(args[0])?)))),
    native("_define(class, name, value)", |vm, args| {
        vm.define(vm.expect_class(args[0])?, vm.attribute_name(args[1])?, args[2]).map(none)
    }),
    native("_slots(class)", |vm, args| Ok(vm.heap.class(vm.expect_class(args[0])?).slots.or(Value::None))),
    native("_special(value, name)", |vm, args| {
        Ok(vm.heap.special(args[0], vm.attribute_name(args[1])?).unwrap_or(Value::None))
    }),
    native("_attributes(value)", |vm, args| Ok(vm.heap.attributes(args[0]).or(Value::None))),
    native("_get_fields(object, names)", |vm, args| {
        let mut values = Vec::new();
        while let Some(name) = vm.heap.item(args[1], values.len()) {
            vm.charge(1)?;
            values.push(vm.attribute(args[0], vm.attribute_name(name)?)?);
        }
        Ok(vm.heap.new_tuple(values))
    }),
    native("_set_fields(object, names, values, setter)", |vm, args| {
        let mut index = 0;
        while let (Some(name), Some(value)) = (vm.heap.item(args[1], index), vm.heap.item(args[2], index)) {
            vm.call(args[3], &[args[0], name, value])?;
            index += 1;
        }
        Ok(Value::None)
    }),
    native("_index(value)", |vm, args| vm.integer(args[0])),
    native("_real(value)", |vm, args| vm.float(args[0]).map(Value::Float)),
    native("_power_modulo(base, exponent, modulus)", |vm, args| {
        let (base, exponent, modulus) = (vm.big(args[0])?, vm.big(args[1])?, vm.big(args[2])?);
        if modulus.is_zero() {
            return value_error("pow() 3rd argument cannot be 0");
        }
        let per_bit = 8 + 2 * quadratic_cost(modulus.bits(), modulus.bits());
        vm.charge((exponent.bits() + 64) * per_bit + quadratic_cost(base.bits(), modulus.bits()))?;
        vm.heap.new_int(base.modpow(&exponent.abs(), &modulus))
    }),
    native("_frexp(number)", |vm, args| {
        let (fraction, exponent) = libm::frexp(vm.float(args[0])?);
        Ok(vm.heap.new_tuple(vec![Value::Float(fraction), Value::Int(exponent.into())]))
    }),
    native("_math(name, x, y?)", math),
    native("_is_unknown(value)", |vm, args| Ok(Value::Bool(vm.heap.unknown(args[0]).is_some()))),
    native("_unknown_text()", |vm, _| Ok(vm.heap.new_unknown(Outside::Randomness, None))),
];

pub fn random_word(vm: &mut Vm) -> i64 {
    vm.note_dependence(Outside::Randomness);
    (vm.host.random() >> 32) as i64
}

/// Every draw below a positive bound at once, if the machine uses unknown values.
fn unknown_below(vm: &mut Vm, bound: i64) -> Option<Value> {
    vm.heap.watch.as_ref()?;
    match bound {
        ..=0 => None,
        1 => Some(Value::Int(0)),
        _ => vm.heap.unknown_among(&[Value::Int(0), Value::Int(bound - 1)]),
    }
}

/// Draws as `Random._below` does with a generator that has no seed, if the bound is positive and fits in one word.
pub fn random_below(vm: &mut Vm, bound: i64) -> Outcome<Option<Value>> {
    if let Some(unknown) = unknown_below(vm, bound) {
        return Ok(Some(unknown));
    }
    if !(1..0x1_0000_0000).contains(&bound) {
        return Ok(None);
    }

    vm.note_dependence(Outside::Randomness);
    loop {
        vm.charge(4)?;
        let number = (vm.host.random() >> bound.leading_zeros()) as i64;
        if number < bound {
            return Ok(Some(Value::Int(number)));
        }
    }
}

fn math(vm: &mut Vm, args: &Args) -> Outcome {
    let (name, x, y) = (vm.expect_str(args[0])?, vm.float(args[1])?, vm.float(args[2].or(Value::Int(0)))?);
    vm.charge(if &*name == "sqrt" { 2 } else { elementary::STEPS })?;
    let Some(result) = elementary::evaluate(&name, x, y) else { return unsupported(&format!("math.{name}")) };
    let overflows = result.is_infinite() && x.is_finite() && y.is_finite();
    let is_pole = overflows && (x == 0.0 || matches!(&*name, "log1p" | "atanh"));
    if is_pole || result.is_nan() && !x.is_nan() && !y.is_nan() {
        return value_error("math domain error");
    }
    if overflows { raise(types::OVERFLOW_ERROR, "math range error") } else { Ok(Value::Float(result)) }
}
