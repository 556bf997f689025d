//! Shortcuts for the `copy` module.

use super::{Attempt, items};
use crate::builtins::Args;
use crate::builtins::functions::object_id;
use crate::fault::{Outcome, raise};
use crate::heap::{Dict, Entry, Handle, Heap, Instance, Object, Probe, Value};
use crate::limits::{ENTRY_BYTES, Meter};
use crate::names::{Name, name};
use crate::syntax::ast::BinaryOp;
use crate::types;
use crate::vm::Vm;

/// Whether a value is a number, a string or `None`, which are their own copies.
#[inline]
pub fn is_atom(heap: &Heap, value: Value) -> bool {
    match value {
        Value::Object(_) => matches!(
            heap.get(value),
            Object::Str(_) | Object::Bytes(_) | Object::BigInt(_) | Object::Unknown(_)
        ),
        _ => !matches!(value, Value::NotImplemented),
    }
}

/// Whether an object's `__deepcopy__` is the one that enums have, which returns the object.
pub fn is_singleton(vm: &mut Vm, object: Value) -> bool {
    let hook = vm.heap.special(object, name!("__deepcopy__"));
    hook.is_some()
        && hook == vm.heap.lookup(vm.machine.builtins, name!("_singleton_deepcopy"))
        && vm.heap.lookup(vm.heap.attributes(object), name!("__deepcopy__")).is_none()
}

/// Whether a clone of a dictionary's table is a deep copy, with no removed entries to pay for.
fn is_flat(heap: &Heap, dict: Value) -> bool {
    let is_plain =
        |entry: &Entry| entry.key.is_set() && is_atom(heap, entry.key) && is_atom(heap, entry.value);
    heap.dict(dict).entries.iter().all(is_plain)
}

/// Whether an instance is nothing but its attributes, and has neither `hook` nor any other say in how it is copied.
fn is_record(heap: &mut Heap, Instance { class, payload, .. }: Instance, hook: Name) -> bool {
    let hooks = [
        hook,
        name!("__reduce__"),
        name!("__reduce_ex__"),
        name!("__getnewargs__"),
        name!("__getstate__"),
        name!("__setstate__"),
    ];
    // The work is bounded, and the module's own code pays for these lookups if it repeats them.
    let meter = heap.meter.clone();
    let is_record = !payload.is_set()
        && !types::is_builtin(class)
        && hooks.into_iter().all(|name| heap.inherited(class, 0, name).is_none())
        && heap.inherited(class, 0, name!("__new__")) == heap.inherited(types::OBJECT, 0, name!("__new__"));
    if !is_record {
        heap.meter = meter;
    }
    is_record
}

fn set_state(vm: &mut Vm, instance: Value, state: Value) -> Outcome {
    let attributes = vm.own_attributes(instance);
    let table = match (vm.heap.get(state), vm.heap.length(attributes)) {
        (_, None) => return vm.wrong_type("cannot copy attributes to a '{}' object", &[instance]),
        (Object::Dict(table), Some(0)) if table.length() == table.entries.len() => table.clone(),
        _ => return vm.dict_update(attributes, state).map(|()| instance),
    };
    vm.heap.meter.record_bytes(table.length() as u64 * ENTRY_BYTES);
    *vm.heap.dict_mut(attributes) = table;
    Ok(instance)
}

pub fn copy(vm: &mut Vm, _: Value, args: &Args) -> Attempt {
    let (&[value], []) = (args.all, args.keywords) else { return Ok(None) };
    match *vm.heap.get(value) {
        Object::List(_) | Object::Dict(_) => Ok(Some(vm.heap.shallow_copy(value))),
        Object::Instance(instance) => {
            if !is_record(&mut vm.heap, instance, name!("__copy__")) {
                return Ok(None);
            }
            let result = vm.allocate_instance(instance.class, &[], &[])?;
            set_state(vm, result, instance.attributes).map(Some)
        }
        _ => Ok(is_atom(&vm.heap, value).then_some(value)),
    }
}

/// The data is `deepcopy` itself.
pub fn deepcopy(vm: &mut Vm, function: Value, args: &Args) -> Attempt {
    let (value, memo) = match (args.all, args.keywords) {
        (&[value], []) => (value, Memo::Private(Dict::default())),
        (&[value, memo], []) if vm.heap.class_of(memo) == types::DICT => (value, Memo::Shared(memo)),
        _ => return Ok(None),
    };
    if is_atom(&vm.heap, value) { Ok(Some(value)) } else { Copier { function, memo }.try_copy(vm, value) }
}

/// The copies made so far, by the `id` of their originals.
enum Memo {
    /// A table outside the heap, which serves until Python code needs the memo. Each entry is paid for with its copy.
    Private(Dict),
    Shared(Value),
}

impl Memo {
    /// Differs for each address, and spreads neighbouring addresses over the table.
    fn hash(original: Handle) -> i64 {
        original.0.wrapping_mul(0x9e37_79b9).swap_bytes().into()
    }

    fn get(&self, vm: &mut Vm, original: Handle) -> Attempt {
        match self {
            Self::Private(table) => {
                Ok(table.next_candidate(&mut Probe::new(Self::hash(original))).map(|(_, entry)| entry.value))
            }
            Self::Shared(dict) => vm.dict_get(*dict, object_id(original)),
        }
    }

    /// Records the first copy of `original`, and returns the copy.
    fn insert(&mut self, vm: &mut Vm, original: Handle, value: Value) -> Outcome {
        let key = object_id(original);
        match self {
            Self::Private(table) => {
                table.push(Entry { hash: Self::hash(original), key, value }, &mut Meter::default())
            }
            Self::Shared(dict) => vm.dict_insert(*dict, key, value)?,
        }
        Ok(value)
    }

    fn share(&mut self, vm: &mut Vm) -> Outcome {
        match self {
            Self::Private(table) => {
                let dict = vm.heap.new_dict();
                table.iter().try_for_each(|entry| vm.dict_insert(dict, entry.key, entry.value))?;
                *self = Self::Shared(dict);
                Ok(dict)
            }
            Self::Shared(dict) => Ok(*dict),
        }
    }
}

struct Copier {
    /// `deepcopy`, whose body copies the objects that [`Copier::try_copy`] declines.
    function: Value,
    memo: Memo,
}

impl Copier {
    fn copy(&mut self, vm: &mut Vm, value: Value) -> Outcome {
        if is_atom(&vm.heap, value) {
            return vm.charge(1).map(|()| value);
        }
        if let Some(result) = vm.if_shallow(|vm| self.try_copy(vm, value))? {
            return Ok(result);
        }
        let memo = self.memo.share(vm)?;
        vm.call(self.function, &[value, memo])
    }

    fn try_copy(&mut self, vm: &mut Vm, value: Value) -> Attempt {
        let Value::Object(original) = value else { return Ok(None) };
        let build: fn(&mut Self, &mut Vm, Handle) -> Outcome = match *vm.heap.get(value) {
            Object::List(_) => Self::list,
            Object::Tuple(_) => Self::tuple,
            Object::Dict(_) => Self::dict,
            Object::Set(ref set) if !set.is_frozen => Self::set,
            Object::Instance(instance) => {
                if !is_record(&mut vm.heap, instance, name!("__deepcopy__")) {
                    return Ok(is_singleton(vm, value).then_some(value));
                }
                Self::record
            }
            _ => return Ok(None),
        };
        vm.charge(2)?;
        self.memo.get(vm, original)?.map_or_else(|| build(self, vm, original), Ok).map(Some)
    }

    fn list(&mut self, vm: &mut Vm, original: Handle) -> Outcome {
        let all = vm.heap.list(original);
        let mut index = all.iter().take_while(|&&item| is_atom(&vm.heap, item)).count();
        let atoms = all[..index].to_vec();
        let result = vm.heap.new_list(atoms);
        self.memo.insert(vm, original, result)?;
        while let Some(item) = vm.heap.item(original.into(), index) {
            let item = self.copy(vm, item)?;
            vm.append(result, item);
            index += 1;
        }
        Ok(result)
    }

    fn copy_all(&mut self, vm: &mut Vm, mut items: Vec<Value>) -> Outcome<Vec<Value>> {
        vm.charge_scan(items.len())?;
        for item in &mut items {
            *item = self.copy(vm, *item)?;
        }
        Ok(items)
    }

    fn tuple(&mut self, vm: &mut Vm, original: Handle) -> Outcome {
        let parts = items(&vm.heap, original.into()).to_vec();
        let copies = self.copy_all(vm, parts)?;
        // A tuple on a cycle has been copied in the meantime.
        if let Some(result) = self.memo.get(vm, original)? {
            return Ok(result);
        }
        let is_unchanged = copies == items(&vm.heap, original.into());
        let result = if is_unchanged { original.into() } else { vm.heap.new_tuple(copies) };
        self.memo.insert(vm, original, result)
    }

    fn set(&mut self, vm: &mut Vm, original: Handle) -> Outcome {
        let (result, members) = (vm.heap.new_set(false), vm.collect(original.into())?);
        self.memo.insert(vm, original, result)?;
        let copies = self.copy_all(vm, members)?;
        let copies = vm.heap.new_list(copies);
        vm.set_operation_in_place(BinaryOp::Or, result, copies).map(|_| result)
    }

    fn dict(&mut self, vm: &mut Vm, original: Handle) -> Outcome {
        if is_flat(&vm.heap, original.into()) {
            let result = vm.heap.shallow_copy(original.into());
            return self.memo.insert(vm, original, result);
        }
        let (result, length, mut position) = (vm.heap.new_dict(), vm.heap.dict(original).length(), 0);
        self.memo.insert(vm, original, result)?;
        vm.charge_scan(vm.heap.dict(original).entries.len())?;
        while let Some(&Entry { key, value, .. }) = vm.heap.dict(original).entries.get(position) {
            position += 1;
            if key.is_set() {
                // An assignment evaluates its value before its key.
                let (value, key) = (self.copy(vm, value)?, self.copy(vm, key)?);
                vm.dict_insert(result, key, value)?;
                if vm.heap.dict(original).length() != length {
                    return raise(types::RUNTIME_ERROR, "dictionary changed size during iteration");
                }
            }
        }
        Ok(result)
    }

    fn record(&mut self, vm: &mut Vm, original: Handle) -> Outcome {
        let result = vm.allocate_instance(vm.heap.class_of(original.into()), &[], &[])?;
        self.memo.insert(vm, original, result)?;
        let state = vm.heap.attributes(original.into());
        let state = if is_flat(&vm.heap, state) { state } else { self.copy(vm, state)? };
        set_state(vm, result, state)
    }
}
