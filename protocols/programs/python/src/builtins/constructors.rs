//! What calling a built-in class does.

use num_bigint::BigInt;

use super::containers::update_dict;
use super::native::{Args, Native, native};
use crate::fault::{Outcome, type_error, value_error};
use crate::heap::{IterKind, Object, Range, Value};
use crate::limits::MAX_INT_DIGITS;
use crate::names::name;
use crate::types;
use crate::vm::Vm;

pub const CONSTRUCTORS: &[Native] = &[
    native("type(value, **)", |vm, args| match args.all {
        &[value] => Ok(vm.heap.class_of(value).into()),
        _ => {
            let new = vm.attribute(types::TYPE.into(), name!("__new__"))?;
            vm.call_with(new, types::TYPE.into(), args.all, args.keywords)
        }
    }),
    native("NoneType()", |_, _| Ok(Value::None)),
    native("bool(value?)", |vm, args| vm.is_true(args[0]).map(Value::Bool)),
    native("int(value?, base=)", int),
    native("float(value?)", float),
    native("str(object=, encoding=, errors=)", |vm, args| match args[1].if_set() {
        Some(encoding) => {
            vm.call_method(args[0], name!("decode"), &[encoding, args[2].or(name!("strict").value())])
        }
        None => vm.str(args[0].or(name!("").value())),
    }),
    native("bytes(source=, encoding=)", |vm, args| {
        vm.call_builtin(name!("_new_bytes"), &[args[0].or(Value::Int(0)), args[1].or(Value::None)])
    }),
    native("list(iterable?)", |vm, args| vm.collect(args[0]).map(|items| vm.heap.new_list(items))),
    native("tuple(iterable?)", |vm, args| match vm.heap.get(args[0]) {
        Object::Tuple(_) => Ok(args[0]),
        _ => vm.collect(args[0]).map(|items| vm.heap.new_tuple(items)),
    }),
    native("dict(**)", |vm, args| {
        let this = vm.heap.new_dict();
        update_dict(vm, &Args { this, ..*args }).map(|_| this)
    }),
    native("set(iterable?)", |vm, args| vm.set_from(args[0], false)),
    native("frozenset(iterable?)", |vm, args| {
        if vm.heap.class_of(args[0]) == types::FROZENSET { Ok(args[0]) } else { vm.set_from(args[0], true) }
    }),
    native("range(start, stop?, step?)", |vm, args| {
        let [start, stop, step] = bounds(args, Value::Int(0), Value::Int(1));
        let range = Range { start: vm.index(start)?, stop: vm.index(stop)?, step: vm.index(step)? };
        if range.step == 0 {
            value_error("range() arg 3 must not be zero")
        } else {
            Ok(vm.heap.add(Object::Range(range)))
        }
    }),
    native("slice(start, stop?, step?)", |vm, args| {
        Ok(vm.heap.add(Object::Slice(bounds(args, Value::None, Value::None))))
    }),
    native("method(function, receiver)", |vm, args| {
        Ok(vm.heap.add(Object::Method { function: args[0], receiver: args[1] }))
    }),
    native("super(class, receiver)", |vm, args| {
        Ok(vm.heap.add(Object::Super { class: vm.expect_class(args[0])?, receiver: args[1] }))
    }),
    native("reversed(sequence)", |vm, args| vm.reversed(args[0])),
    native("enumerate(iterable, start=)", |vm, args| {
        let (source, start) = (vm.iterate(args[0])?, vm.index(args[1].or(Value::Int(0)))?);
        Ok(vm.heap.new_iterator(IterKind::Enumerate, source, start))
    }),
    native("filter(function, iterable)", |vm, args| {
        vm.iterate(args[1]).map(|source| vm.heap.new_iterator(IterKind::Filter(args[0]), source, 0))
    }),
    native("map(function, iterable, *)", |vm, args| in_parallel(vm, IterKind::Map(args[0]), &args.all[1..])),
    native("zip(**)", |vm, args| {
        let [strict] = args.options(vm, "zip", ["strict"])?;
        if vm.is_true(strict)? {
            vm.call_builtin(name!("_zip_strictly"), args.positional())
        } else {
            in_parallel(vm, IterKind::Zip, args.positional())
        }
    }),
];

fn bounds(args: &Args, start: Value, step: Value) -> [Value; 3] {
    if args[1].is_set() { [args[0], args[1], args[2].or(step)] } else { [start, args[0], step] }
}

fn in_parallel(vm: &mut Vm, kind: IterKind, iterables: &[Value]) -> Outcome {
    let iterators = iterables.iter().map(|&iterable| vm.iterate(iterable)).collect::<Outcome<_>>()?;
    let source = vm.heap.new_tuple(iterators);
    Ok(vm.heap.new_iterator(kind, source, 0))
}

/// The text of a string or bytes, prepared for parsing. Misplaced underscores are left in, to be rejected later.
fn numeral(vm: &mut Vm, value: Value) -> Option<String> {
    let (Object::Str(text) | Object::Bytes(text)) = vm.heap.get(vm.heap.payload(value)) else { return None };
    let mut numeral = text.utf8.trim().to_ascii_lowercase();
    vm.heap.meter.record_steps(6 + text.length as u64);
    let is_digit = |index: usize| numeral.as_bytes().get(index).is_some_and(u8::is_ascii_alphanumeric);
    if numeral.match_indices('_').all(|(index, _)| is_digit(index.wrapping_sub(1)) && is_digit(index + 1)) {
        numeral.retain(|character| character != '_');
    }
    Some(numeral)
}

fn parse_int(numeral: &str, base: u32) -> Option<BigInt> {
    let unsigned = numeral.strip_prefix(['+', '-']).unwrap_or(numeral);
    let (radix, digits) = match (base, unsigned.split_at_checked(2)) {
        (0 | 2, Some(("0b", digits))) => (2, digits),
        (0 | 8, Some(("0o", digits))) => (8, digits),
        (0 | 16, Some(("0x", digits))) => (16, digits),
        (0, _) => (10, unsigned),
        _ => (base, unsigned),
    };
    let magnitude = BigInt::parse_bytes(digits.as_bytes(), radix)
        .filter(|_| digits.chars().all(|digit| digit.is_digit(radix)))?;
    Some(if numeral.starts_with('-') { -magnitude } else { magnitude })
}

fn int(vm: &mut Vm, args: &Args) -> Outcome {
    let value = args[0].or(Value::Int(0));
    let Some(numeral) = numeral(vm, value) else {
        if args[1].is_set() {
            return type_error("int() can't convert non-string with explicit base");
        }
        let converted = vm.call_special(value, name!("__int__"), &[])?.unwrap_or(value);
        let problem = "int() argument must be a string, a bytes-like object or a real number, not '{}'";
        return vm.try_integer(converted)?.map_or_else(|| vm.wrong_type(problem, &[value]), Ok);
    };
    let base @ (0 | 2..=36) = vm.index_or(args[1], 10)? else {
        return value_error("int() base must be >= 2 and <= 36, or 0");
    };
    if base.count_ones() != 1 && numeral.len() > MAX_INT_DIGITS {
        return value_error(format!(
            "Exceeds the limit ({MAX_INT_DIGITS} digits) for integer string conversion"
        ));
    }
    match parse_int(&numeral, base as u32) {
        Some(number) => vm.heap.new_int(number),
        None => value_error(format!("invalid literal for int() with base {base}: {}", vm.repr_text(value)?)),
    }
}

fn float(vm: &mut Vm, args: &Args) -> Outcome {
    let value = args[0].or(Value::Int(0));
    match numeral(vm, value).map(|numeral| numeral.parse()) {
        Some(Ok(number)) => Ok(Value::Float(number)),
        Some(Err(_)) => value_error(format!("could not convert string to float: {}", vm.repr_text(value)?)),
        None if let Some(number) = vm.try_float(value)? => Ok(Value::Float(number)),
        None => vm.wrong_type("float() argument must be a string or a real number, not '{}'", &[value]),
    }
}
