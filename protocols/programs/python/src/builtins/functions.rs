//! The built-in functions that every program sees.

use super::containers::sort;
use super::native::{Args, Native, native, none};
use crate::fault::{Outcome, type_error, unsupported, value_error};
use crate::heap::{Handle, Object, Value};
use crate::names::{ascii_character, name};
use crate::syntax::ast::{BinaryOp, Relation};
use crate::vm::Vm;

pub const FUNCTIONS: &[Native] = &[
    native("print(**)", print),
    native("len(value)", |vm, args| vm.length(args[0]).map(Value::Int)),
    native("repr(value)", |vm, args| vm.repr(args[0])),
    native("ascii(value)", |vm, args| vm.convert(args[0], Some('a'))),
    native("format(value, spec?)", |vm, args| vm.format(args[0], args[1].or(name!("").value()))),
    native("hash(value)", |vm, args| vm.hash(args[0]).map(Value::Int)),
    native("id(value)", |vm, args| match args[0] {
        // Objects get even numbers, and scalars odd ones.
        Value::Object(handle) => {
            // Elsewhere, the library only tells objects apart by it.
            if vm.frame.code.is_user || &*vm.frame.code.name == "__repr__" {
                vm.note_address(handle);
            }
            Ok(object_id(handle))
        }
        scalar => Ok(Value::Int((vm.hash(scalar)? << 8) | (i64::from(vm.heap.class_of(scalar).0) << 1) | 1)),
    }),
    native("globals()", |vm, _| Ok(vm.frame.globals)),
    native("isinstance(value, classes)", |vm, args| vm.is_instance(args[0], args[1]).map(Value::Bool)),
    native("issubclass(class, classes)", |vm, args| vm.is_subclass(args[0], args[1]).map(Value::Bool)),
    native("callable(value)", |vm, args| {
        Ok(Value::Bool(vm.heap.special(args[0], name!("__call__")).is_some()))
    }),
    native("getattr(object, name, default?)", |vm, args| match (vm.attribute_name(args[1])?, args[2]) {
        (name, Value::Unset) => vm.attribute(args[0], name),
        (name, default) => Ok(vm.optional_attribute(args[0], name)?.unwrap_or(default)),
    }),
    native("hasattr(object, name)", |vm, args| {
        Ok(Value::Bool(vm.optional_attribute(args[0], vm.attribute_name(args[1])?)?.is_some()))
    }),
    native("setattr(object, name, value)", set_attribute),
    native("delattr(object, name)", set_attribute),
    native("iter(iterable, sentinel?)", |vm, args| {
        if args[1].is_set() { vm.call_builtin(name!("_call_until"), args.all) } else { vm.iterate(args[0]) }
    }),
    native("next(iterator, default?)", |vm, args| {
        if args[1].is_set() { Ok(vm.next(args[0])?.unwrap_or(args[1])) } else { vm.next_or_stop(args[0]) }
    }),
    native("any(iterable)", |vm, args| vm.any(args[0], &mut Vm::is_true).map(Value::Bool)),
    native("all(iterable)", |vm, args| {
        Ok(Value::Bool(!vm.any(args[0], &mut |vm, item| Ok(!vm.is_true(item)?))?))
    }),
    native("min(first, **)", |vm, args| extreme(vm, args, "min", Relation::Lt)),
    native("max(first, **)", |vm, args| extreme(vm, args, "max", Relation::Gt)),
    native("sum(iterable, start=)", |vm, args| {
        let mut total = args[1].or(Value::Int(0));
        if vm.heap.as_str(total).is_some() {
            return type_error("sum() can't sum strings [use ''.join(seq) instead]");
        }
        vm.for_each(args[0], |vm, item| vm.binary(BinaryOp::Add, total, item, false).map(|sum| total = sum))?;
        Ok(total)
    }),
    native("sorted(iterable, **)", |vm, args| {
        if args[1].is_set() {
            return type_error(format!("sorted expected 1 argument, got {}", args.positional().len()));
        }
        sort(vm, args[0], args).map(|items| vm.heap.new_list(items))
    }),
    native("abs(number)", |vm, args| {
        vm.call_special(args[0], name!("__abs__"), &[])?
            .map_or_else(|| vm.wrong_type("bad operand type for abs(): '{}'", args.all), Ok)
    }),
    native("round(number, ndigits=)", |vm, args| {
        let rounded = vm.call_special(args[0], name!("__round__"), args[1].if_given().as_slice())?;
        rounded.map_or_else(|| vm.wrong_type("type {} doesn't define __round__ method", args.all), Ok)
    }),
    native("chr(code)", |vm, args| match vm.clamped_index(args[0])? {
        code @ 0..0x11_0000 => match char::from_u32(code as u32) {
            Some(character) => vm.heap.new_str(character.encode_utf8(&mut [0; 4])),
            None => unsupported("a surrogate code point"),
        },
        _ => value_error("chr() arg not in range(0x110000)"),
    }),
    native("ord(character)", |vm, args| match vm.heap.get(vm.heap.payload(args[0])) {
        Object::Str(text) | Object::Bytes(text) => match text.utf8.parse::<char>() {
            Ok(character) => Ok(Value::Int(character as i64)),
            Err(_) => {
                type_error(format!("ord() expected a character, but string of length {} found", text.length))
            }
        },
        _ => vm.wrong_type("ord() expected string of length 1, but {} found", args.all),
    }),
];

pub fn object_id(handle: Handle) -> Value {
    Value::Int(i64::from(handle.0) * 16)
}

fn set_attribute(vm: &mut Vm, args: &Args) -> Outcome {
    vm.set_attribute(args[0], vm.attribute_name(args[1])?, args[2]).map(none)
}

fn print(vm: &mut Vm, args: &Args) -> Outcome {
    let [separator, end, file, _] = args.options(vm, "print", ["sep", "end", "file", "flush"])?;
    let [separator, end] = [(separator, b' '), (end, b'\n')]
        .map(|(text, default)| text.if_given().unwrap_or(ascii_character(default)));
    let mut line = String::new();
    for (index, &value) in args.positional().iter().enumerate() {
        if index > 0 {
            vm.write(&mut line, &vm.expect_str(separator)?)?;
        }
        let text = vm.str_text(value)?;
        vm.write(&mut line, &text)?;
    }
    vm.write(&mut line, &vm.expect_str(end)?)?;
    let sys = vm.heap.lookup(vm.machine.modules, name!("sys"));
    match file.if_given().or_else(|| vm.heap.lookup(vm.heap.attributes(sys?), name!("stdout"))) {
        Some(file) => {
            vm.heap.new_str(&line).and_then(|line| vm.call_method(file, name!("write"), &[line])).map(none)
        }
        None => Ok(vm.host.print(&line, vm.location()).map(none)?),
    }
}

fn extreme(vm: &mut Vm, args: &Args, function: &str, beats: Relation) -> Outcome {
    if let (&[first, second], []) = (args.all, args.keywords) {
        return Ok(if vm.holds(beats, second, first)? { second } else { first });
    }
    let [key, default] = args.options(vm, function, ["key", "default"])?;
    let (mut best, mut best_rank) = (default, Value::Unset);
    let mut consider = |vm: &mut Vm, item| {
        let rank = vm.apply_key(key, item)?;
        if !best_rank.is_set() || vm.holds(beats, rank, best_rank)? {
            (best, best_rank) = (item, rank);
        }
        vm.charge(1)
    };
    match args.positional() {
        &[iterable] => vm.for_each(iterable, |vm, item| consider(vm, item))?,
        items => items.iter().try_for_each(|&item| consider(vm, item))?,
    }
    best.if_set().map_or_else(|| value_error(format!("{function}() arg is an empty sequence")), Ok)
}
