//! Shortcuts for the `dataclasses` module and the methods that it generates.

use super::copy::{is_atom, is_singleton};
use super::fields::{Fields, is_same};
use super::{Attempt, MAX_ARGUMENTS, items};
use crate::builtins::Args;
use crate::fault::Outcome;
use crate::heap::{Dict, Entry, Heap, Object, Value};
use crate::names::{Name, name};
use crate::syntax::ast::Relation;
use crate::vm::Vm;

/// `_make_init` describes the data.
pub fn init(vm: &mut Vm, data: Value, args: &Args) -> Attempt {
    let &[signature, plan, missing, Value::Bool(is_frozen), Value::Bool(has_hook)] = items(&vm.heap, data)
    else {
        return Ok(None);
    };
    let Some(given) = Fields::bind(&mut vm.heap, signature, args) else { return Ok(None) };
    let (instance, mut index) = (args[0], 0);
    while let Some(&[name, position, factory]) = vm.heap.item(plan, index).map(|field| items(&vm.heap, field))
    {
        index += 1;
        vm.charge(1)?;
        let argument =
            if let Value::Int(position) = position { given.values().get(position as usize) } else { None };
        let value = match argument {
            Some(&value) if value != missing => value,
            _ if factory != missing => vm.call(factory, &[])?,
            _ => continue,
        };
        let name = vm.attribute_name(name)?;
        if is_frozen {
            vm.default_set_attribute(instance, name, value)?;
        } else {
            vm.set_attribute(instance, name, value)?;
        }
    }
    if has_hook {
        vm.call_method(instance, name!("__post_init__"), &[])?;
    }
    Ok(Some(Value::None))
}

/// The data is the corresponding method of `tuple`, and the names of the fields.
pub fn compare(vm: &mut Vm, data: Value, args: &Args) -> Attempt {
    let (&[Value::Native(method), names], &[left, right], []) =
        (items(&vm.heap, data), args.all, args.keywords)
    else {
        return Ok(None);
    };
    let relation = match method.name() {
        "__eq__" => Relation::Eq,
        "__lt__" => Relation::Lt,
        "__le__" => Relation::Le,
        "__gt__" => Relation::Gt,
        "__ge__" => Relation::Ge,
        _ => return Ok(None),
    };
    if vm.heap.class_of(left) != vm.heap.class_of(right) {
        return Ok(Some(Value::NotImplemented));
    }
    let Some(left) = Fields::read(vm, left, names)? else { return Ok(None) };
    let Some(right) = Fields::read(vm, right, names)? else { return Ok(None) };
    for (&a, &b) in left.values().iter().zip(right.values()) {
        if !vm.equals(a, b)? {
            return Ok(Some(if relation == Relation::Eq {
                Value::Bool(false)
            } else {
                vm.compare(relation, a, b)?
            }));
        }
    }
    Ok(Some(Value::Bool(!matches!(relation, Relation::Lt | Relation::Gt))))
}

/// The data is the names of the fields.
pub fn hash(vm: &mut Vm, names: Value, args: &Args) -> Attempt {
    let (&[instance], []) = (args.all, args.keywords) else { return Ok(None) };
    let Some(fields) = Fields::read(vm, instance, names)? else { return Ok(None) };
    let tuple = vm.heap.new_tuple(fields.values().to_vec());
    Ok(Some(Value::Int(vm.hash(tuple)?)))
}

/// The dictionary of `Field` objects, if the value is an instance of a dataclass.
fn specs_of(heap: &mut Heap, value: Value) -> Option<Value> {
    heap.special(value, name!("__dataclass_fields__"))
        .filter(|&specs| matches!(heap.get(specs), Object::Dict(_)))
}

pub fn replace(vm: &mut Vm, _: Value, args: &Args) -> Attempt {
    let &[instance] = args.positional() else { return Ok(None) };
    let Some(keywords) = replacement_keywords(&mut vm.heap, instance, args.keywords) else { return Ok(None) };
    vm.charge(keywords.len() as u64)?;
    let mut values = Vec::with_capacity(keywords.len());
    values.extend_from_slice(&args.all[1..]);
    for &name in &keywords[args.keywords.len()..] {
        values.push(vm.attribute(instance, name)?);
    }
    vm.call_with(vm.heap.class_of(instance).into(), Value::Unset, &values, &keywords).map(Some)
}

/// The `changed` names followed by the other parameters of `__init__`, or `None` if a changed name is not a parameter.
fn replacement_keywords(heap: &mut Heap, instance: Value, changed: &[Name]) -> Option<Vec<Name>> {
    let specs = specs_of(heap, instance)?;
    let count = Some(heap.dict(specs).entries.len()).filter(|&count| count <= MAX_ARGUMENTS)?;
    let (mut keywords, mut used) = (Vec::with_capacity(count), 0);
    keywords.extend_from_slice(changed);
    for position in 0..count {
        let Entry { key, value: spec, .. } = heap.dict(specs).entries[position];
        let name = heap.as_name(key)?;
        match heap.lookup(heap.attributes(spec), name!("init"))? {
            Value::Bool(true) if changed.iter().any(|&keyword| is_same(heap, keyword, name)) => used += 1,
            Value::Bool(true) => keywords.push(name),
            Value::Bool(false) => {}
            _ => return None,
        }
    }
    (used == changed.len()).then_some(keywords)
}

pub fn asdict(vm: &mut Vm, data: Value, args: &Args) -> Attempt {
    Converter::run(vm, data, args, |heap, fields| {
        let dict = Dict::of_distinct(fields, &mut heap.meter);
        heap.add(Object::Dict(dict))
    })
}

pub fn astuple(vm: &mut Vm, data: Value, args: &Args) -> Attempt {
    Converter::run(vm, data, args, |heap, fields| {
        heap.new_tuple(fields.iter().map(|field| field.value).collect())
    })
}

/// Makes what an instance is converted to, from its converted fields.
type Build = fn(&mut Heap, Vec<Entry>) -> Value;

struct Converter {
    build: Build,
    /// The module's `_convert`, for the values that [`Converter::try_convert`] declines.
    fallback: Value,
    /// The Python equivalent of `build`.
    factory: Value,
}

impl Converter {
    fn run(vm: &mut Vm, data: Value, args: &Args, build: Build) -> Attempt {
        let (&[fallback, factory], &[instance], []) = (items(&vm.heap, data), args.all, args.keywords) else {
            return Ok(None);
        };
        let converter = Self { build, fallback, factory };
        specs_of(&mut vm.heap, instance).map(|specs| converter.instance(vm, instance, specs)).transpose()
    }

    #[inline]
    fn convert(&self, vm: &mut Vm, value: Value) -> Outcome {
        if is_atom(&vm.heap, value) {
            return Ok(value);
        }
        let converted = vm.if_shallow(|vm| self.try_convert(vm, value))?;
        converted.map_or_else(|| vm.call(self.fallback, &[value, self.factory]), Ok)
    }

    fn try_convert(&self, vm: &mut Vm, value: Value) -> Attempt {
        let mut object = match vm.heap.get(value) {
            object @ (Object::List(_) | Object::Tuple(_)) => object.clone(),
            Object::Dict(dict)
                if dict.entries.iter().all(|it| it.key.is_set() && is_atom(&vm.heap, it.key)) =>
            {
                Object::Dict(dict.clone())
            }
            &Object::Instance(instance) => {
                return match specs_of(&mut vm.heap, value) {
                    Some(specs) => self.instance(vm, value, specs).map(Some),
                    None => {
                        Ok((is_atom(&vm.heap, instance.payload) && is_singleton(vm, value)).then_some(value))
                    }
                };
            }
            Object::Dict(dict) => {
                let entries = dict.iter().copied().collect();
                return self.rehashed(vm, entries).map(Some);
            }
            _ => return Ok(None),
        };
        vm.charge(vm.heap.length(value).unwrap_or_default() as u64)?;
        let convert = |part: &mut Value| self.convert(vm, *part).map(|converted| *part = converted);
        match &mut object {
            Object::List(items) | Object::Tuple(items) => items.iter_mut().try_for_each(convert)?,
            Object::Dict(dict) => {
                dict.entries.iter_mut().map(|entry| &mut entry.value).try_for_each(convert)?
            }
            _ => {}
        }
        Ok(Some(vm.heap.add(object)))
    }

    /// Converts a dictionary whose table cannot be cloned.
    fn rehashed(&self, vm: &mut Vm, mut entries: Vec<Entry>) -> Outcome {
        vm.charge(2 * entries.len() as u64)?;
        for entry in &mut entries {
            (entry.key, entry.value) = (self.convert(vm, entry.key)?, self.convert(vm, entry.value)?);
        }
        let dict = vm.heap.new_dict();
        entries.iter().try_for_each(|entry| vm.dict_insert(dict, entry.key, entry.value)).map(|()| dict)
    }

    fn instance(&self, vm: &mut Vm, instance: Value, specs: Value) -> Outcome {
        let (mut fields, mut position) =
            (Vec::with_capacity(vm.heap.dict(specs).length().min(MAX_ARGUMENTS)), 0);
        while let Some(&Entry { hash, key, value: spec }) = vm.heap.dict(specs).entries.get(position) {
            position += 1;
            vm.charge(2)?;
            if key.is_set() && vm.attribute(spec, name!("_is_stored"))? == Value::Bool(true) {
                let value = vm.attribute(instance, vm.attribute_name(key)?)?;
                fields.push(Entry { hash, key, value: self.convert(vm, value)? });
            }
        }
        Ok((self.build)(&mut vm.heap, fields))
    }
}
