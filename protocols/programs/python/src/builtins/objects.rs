//! The native attributes of objects, classes, functions, exceptions and generators.

use super::native::{Args, Native, native, none};
use crate::bytecode::Code;
use crate::fault::{Outcome, raise, type_error, unsupported};
use crate::heap::{GeneratorState, Handle, Object, Value};
use crate::names::{Name, name};
use crate::types;
use crate::vm::Vm;
use crate::vm::generators::{Exit, Resumption};

pub const OBJECT: &[Native] = &[
    native("__class__", |vm, args| Ok(vm.heap.class_of(args.receiver).into())),
    native("__dict__", |vm, args| match vm.own_attributes(args.receiver) {
        attributes if vm.heap.as_class(args.receiver).is_some() => Ok(vm.heap.shallow_copy(attributes)),
        attributes
            if attributes.is_set() && !vm.heap.class(vm.heap.class_of(args.receiver)).slots.is_set() =>
        {
            Ok(attributes)
        }
        _ => raise(
            types::ATTRIBUTE_ERROR,
            format!("'{}' object has no attribute '__dict__'", vm.heap.type_name(args.receiver)),
        ),
    }),
    native("__init__(**)", |vm, args| {
        if !args.all.is_empty() && vm.heap.as_class(args.receiver).is_none() {
            return type_error("object.__init__() takes exactly one argument (the instance to initialize)");
        }
        Ok(Value::None)
    }),
    native("__eq__(other)", |_, args| {
        Ok(if args.receiver == args[0] { Value::Bool(true) } else { Value::NotImplemented })
    }),
    native("__ne__(other)", |vm, args| match vm.call_special(args.receiver, name!("__eq__"), args.all)? {
        None | Some(Value::NotImplemented) => Ok(Value::NotImplemented),
        Some(is_equal) => Ok(Value::Bool(!vm.is_true(is_equal)?)),
    }),
    native("__hash__()", |vm, args| vm.builtin_hash(args.this).map(Value::Int)),
    native("__str__()", |vm, args| vm.repr(args.receiver)),
    native("__format__(spec)", |vm, args| vm.default_format(args.receiver, args[0])),
    native("__getattribute__(name)", |vm, args| {
        vm.default_attribute(args.receiver, vm.attribute_name(args[0])?)
    }),
    native("__setattr__(name, value)", set_attribute),
    native("__delattr__(name)", set_attribute),
];

fn set_attribute(vm: &mut Vm, args: &Args) -> Outcome {
    vm.default_set_attribute(args.receiver, vm.attribute_name(args[0])?, args[1]).map(none)
}

fn values(classes: &[Handle]) -> Vec<Value> {
    classes.iter().copied().map(Value::Object).collect()
}

pub const TYPE: &[Native] = &[
    native("__name__", |vm, args| vm.heap.new_str(&vm.heap.class(args.this).name.clone())),
    native("__qualname__", |vm, args| vm.heap.new_str(&vm.heap.class(args.this).qualified_name.clone())),
    native("__module__", |vm, args| {
        let module = vm.heap.lookup(vm.heap.attributes(args.this), name!("__module__"));
        Ok(module.filter(|module| matches!(module, Value::Object(_))).unwrap_or(name!("builtins").value()))
    }),
    native("__bases__", |vm, args| Ok(vm.heap.new_tuple(values(&vm.heap.class(args.this).bases)))),
    native("__mro__", |vm, args| Ok(vm.heap.new_tuple(values(&vm.heap.class(args.this).mro)))),
    native("__subclasses__()", |vm, args| match vm.expect_class(args.this)? {
        class if types::is_builtin(class) => unsupported("__subclasses__ of a built-in class"),
        class => Ok(vm.heap.new_list(values(&vm.heap.class(class).subclasses))),
    }),
    native("__call__(**)", |vm, args| vm.instantiate(vm.expect_class(args.this)?, args.all, args.keywords)),
    native("__instancecheck__(value)", |vm, args| {
        Ok(Value::Bool(vm.heap.is_instance(args[0], vm.expect_class(args.this)?)))
    }),
    native("__subclasscheck__(class)", |vm, args| {
        Ok(Value::Bool(vm.heap.is_subclass(vm.expect_class(args[0])?, vm.expect_class(args.this)?)))
    }),
];

fn code<'a>(vm: &Vm<'a>, args: &Args) -> &'a Code {
    vm.program.code(match vm.heap.get(args.this) {
        Object::Generator(generator) => generator.code,
        _ => vm.heap.function(args.this).code,
    })
}

const NAME: Native = native("__name__", |vm, args| vm.heap.new_str(&code(vm, args).name));
const QUALIFIED_NAME: Native =
    native("__qualname__", |vm, args| vm.heap.new_str(&code(vm, args).qualified_name));
const CALL: Native =
    native("__call__(**)", |vm, args| vm.call_with(args.this, Value::Unset, args.all, args.keywords));

fn tuple_or_none(vm: &mut Vm, items: Vec<Value>) -> Outcome {
    Ok(if items.is_empty() { Value::None } else { vm.heap.new_tuple(items) })
}

pub const FUNCTION: &[Native] = &[
    NAME,
    QUALIFIED_NAME,
    CALL,
    native("__doc__", |vm, args| Ok(code(vm, args).doc.map_or(Value::None, Name::value))),
    native("__module__", |vm, args| {
        Ok(vm.heap.lookup(vm.heap.function(args.this).globals, name!("__name__")).unwrap_or(Value::None))
    }),
    native("__annotations__", |vm, args| {
        match vm.heap.lookup(vm.heap.attributes(args.this), name!("__wrapped__")) {
            Some(wrapped) => vm.attribute(wrapped, name!("__annotations__")),
            None => vm.call(vm.heap.function(args.this).annotator.or(types::DICT.into()), &[]),
        }
    }),
    native("__defaults__", |vm, args| {
        let (signature, defaults) = (code(vm, args).signature, &vm.heap.function(args.this).defaults);
        let positional =
            defaults[..defaults.len().saturating_sub(signature.named - signature.positional)].to_vec();
        tuple_or_none(vm, positional)
    }),
    native("__closure__", |vm, args| {
        let (code, cells) = (code(vm, args), &vm.heap.function(args.this).cells);
        let names =
            code.captures.iter().map(|capture| vm.heap.name_text(code.locals[capture.inner as usize]));
        let by_name: std::collections::BTreeMap<_, _> = names.zip(cells.iter().copied()).collect();
        let cells: Vec<Value> = by_name.into_values().collect();
        vm.charge(8 * cells.len() as u64)?;
        tuple_or_none(vm, cells)
    }),
    native("__code__", |vm, args| {
        let code = code(vm, args);
        let (name, line) = (vm.heap.new_str(&code.name)?, Value::Int(code.first_line.into()));
        let fields = [
            name,
            line,
            code.signature.positional.into(),
            Value::Bool(code.is_generator),
            Value::Bool(code.is_async),
        ];
        vm.call_builtin(name!("_Code"), &fields)
    }),
];

pub const NATIVE: &[Native] = &[
    CALL,
    native("__name__", |vm, args| {
        vm.heap.new_str(if let Value::Native(native) = args.this { native.name() } else { "" })
    }),
];

/// A field of a bound method, a slice or a range.
fn part(vm: &Vm, args: &Args, index: usize) -> Outcome {
    Ok(match *vm.heap.get(args.this) {
        Object::Method { function, receiver } => [function, receiver][index],
        Object::Slice(bounds) => bounds[index],
        Object::Range(range) => Value::Int([range.start, range.stop, range.step][index]),
        _ => unreachable!("the receiver has been checked"),
    })
}

pub const METHOD: &[Native] = &[
    CALL,
    native("__func__", |vm, args| part(vm, args, 0)),
    native("__self__", |vm, args| part(vm, args, 1)),
];

pub const BOUNDS: &[Native] = &[
    native("start", |vm, args| part(vm, args, 0)),
    native("stop", |vm, args| part(vm, args, 1)),
    native("step", |vm, args| part(vm, args, 2)),
];

pub const CELL: &[Native] = &[
    native("cell_contents", |vm, args| {
        vm.heap.cell(args.this).if_set().map_or_else(|| raise(types::VALUE_ERROR, "Cell is empty"), Ok)
    }),
    native("_fill(value)", |vm, args| {
        *vm.heap.cell_mut(args.this) = args[0];
        Ok(Value::None)
    }),
];

pub const EXCEPTION: &[Native] = &[
    native("__init__(**)", |vm, args| {
        if !args.keywords.is_empty() {
            return vm.wrong_type("{}() takes no keyword arguments", &[args.receiver]);
        }
        vm.heap.exception_mut(args.this).args = vm.heap.new_tuple(args.all.to_vec());
        Ok(Value::None)
    }),
    native("args", |vm, args| Ok(vm.heap.exception(args.this).args)),
    native("__cause__", |vm, args| Ok(vm.heap.exception(args.this).cause.or(Value::None))),
    native("__context__", |vm, args| Ok(vm.heap.exception(args.this).context)),
    native("__suppress_context__", |vm, args| Ok(Value::Bool(vm.heap.exception(args.this).cause.is_set()))),
    native("__traceback__", |vm, args| {
        if vm.heap.exception(args.this).trace.is_empty() {
            Ok(Value::None)
        } else {
            vm.call_builtin(name!("_Traceback"), &[])
        }
    }),
];

pub const GENERATOR: &[Native] = &[
    NAME,
    QUALIFIED_NAME,
    native("send(value)", |vm, args| vm.resume_or_stop(args.this, Resumption::Send(args[0]))),
    native("throw(exception, value?, traceback?)", |vm, args| {
        let exception = match args[1].if_given() {
            Some(value) if vm.heap.is_instance(value, types::BASE_EXCEPTION) => value,
            Some(value) => vm.call(args[0], &[value])?,
            None => args[0],
        };
        let exception = vm.exception_instance(exception)?;
        vm.resume_or_stop(args.this, Resumption::Throw(exception))
    }),
    native("close()", |vm, args| {
        let exception = vm.heap.new_exception(types::GENERATOR_EXIT, &[]);
        let exit = vm.resume(args.this, Resumption::Throw(exception));
        match vm.except(exit, types::GENERATOR_EXIT)? {
            Some(Exit::Yielded(_)) => {
                raise(types::RUNTIME_ERROR, format!("{} ignored GeneratorExit", vm.heap.type_name(args.this)))
            }
            _ => Ok(Value::None),
        }
    }),
    native("_state", |vm, args| {
        let generator = vm.heap.generator(args.this);
        vm.heap.new_str(match generator.state {
            GeneratorState::Suspended if generator.next_op == 0 => "CREATED",
            GeneratorState::Suspended => "SUSPENDED",
            GeneratorState::Running => "RUNNING",
            GeneratorState::Finished => "CLOSED",
        })
    }),
    native("_as_coroutine()", |vm, args| {
        vm.heap.generator_mut(args.this).is_coroutine = true;
        Ok(args.this)
    }),
];
