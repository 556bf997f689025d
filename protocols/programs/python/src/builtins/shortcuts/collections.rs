//! Shortcuts for dictionaries and named tuples.

use super::fields::Fields;
use super::{Attempt, item_at};
use crate::builtins::Args;
use crate::heap::{Object, Value};
use crate::names::name;
use crate::types;
use crate::vm::Vm;

pub fn fromkeys(vm: &mut Vm, _: Value, args: &Args) -> Attempt {
    let (&[Value::Object(types::DICT), keys] | &[Value::Object(types::DICT), keys, _], []) =
        (args.all, args.keywords)
    else {
        return Ok(None);
    };
    if !matches!(vm.heap.get(keys), Object::List(_) | Object::Tuple(_) | Object::Set(_) | Object::Range(_)) {
        return Ok(None);
    }
    let (dict, value) = (vm.heap.new_dict(), args[2].or(Value::None));
    vm.for_each(keys, |vm, key| vm.dict_insert(dict, key, value))?;
    Ok(Some(dict))
}

/// `defaultdict.__missing__`. The data is the class, because a subclass may compute `default_factory`.
pub fn insert_default(vm: &mut Vm, class: Value, args: &Args) -> Attempt {
    let (&[dict, key], []) = (args.all, args.keywords) else { return Ok(None) };
    let factory = vm.heap.lookup(vm.heap.attributes(dict), name!("default_factory"));
    let Some(factory) = factory.and_then(Value::if_given).filter(|_| class == vm.heap.class_of(dict).into())
    else {
        return Ok(None);
    };
    let value = vm.call(factory, &[])?;
    vm.set_item(dict, key, value).map(|()| Some(value))
}

pub fn new_named_tuple(vm: &mut Vm, _: Value, args: &Args) -> Attempt {
    if let Some(class) = vm.heap.as_class(args[0])
        && (vm.heap.class(class).layout, vm.heap.class(class).metaclass) == (types::TUPLE, types::TYPE)
        && let Some(signature) = vm.heap.inherited(class, 0, name!("_signature"))
        && let Some(fields) = Fields::bind(&mut vm.heap, signature, args)
    {
        let payload = vm.heap.new_tuple(fields.values().to_vec());
        return Ok(Some(vm.heap.new_instance(class, payload)));
    }
    Ok(None)
}

/// `_TupleField.__get__`
pub fn tuple_field(vm: &mut Vm, _: Value, args: &Args) -> Attempt {
    let (&[field, instance, _], []) = (args.all, args.keywords) else { return Ok(None) };
    let tuple = vm.heap.payload(instance);
    Ok(match (vm.heap.lookup(vm.heap.attributes(field), name!("index")), vm.heap.get(tuple)) {
        (Some(Value::Int(index)), Object::Tuple(_)) => item_at(&vm.heap, tuple, index),
        _ => None,
    })
}
