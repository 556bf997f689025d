//! All the mutable state of a machine, and the operations on it that never run Python code.

mod arena;
mod members;
mod object;
mod tables;

use std::sync::Arc;

use num_bigint::BigInt;
use num_traits::ToPrimitive;

use crate::fault::Outcome;
use crate::limits::{ENTRY_BYTES, Meter, check_int_size, check_string_size};
use crate::names::{Key, Name, ascii_character, name};
use crate::types;
pub use members::Overrides;
pub use object::*;
pub use tables::{Dict, Entry, Probe, Set};

#[derive(Clone, Debug, Default)]
pub struct Heap {
    pub arena: arena::Arena,
    pub meter: Meter,
    pub instances_made: u32,
    pub dependence: crate::identity::Dependence,
    /// Present if the heap can hold unknown values.
    pub watch: Option<Box<crate::unknown::Watch>>,
}

/// Defines the accessors for one kind of object. The caller must know that the value is of that kind.
macro_rules! accessors {
    ($($variant:ident: $kind:ty => $get:ident, $get_mut:ident;)*) => {$(
        #[inline]
        pub fn $get(&self, value: impl Into<Value>) -> &$kind {
            match self.get(value.into()) {
                Object::$variant(inner) => inner,
                _ => unreachable!(concat!("expected a ", stringify!($variant))),
            }
        }

        pub fn $get_mut(&mut self, value: impl Into<Value>) -> &mut $kind {
            match self.get_mut(value.into()) {
                Some(Object::$variant(inner)) => inner,
                _ => unreachable!(concat!("expected a ", stringify!($variant))),
            }
        }
    )*};
}

impl Heap {
    accessors! {
        List: Vec<Value> => list, list_mut;
        Deque: Deque => deque, deque_mut;
        Dict: Dict => dict, dict_mut;
        Set: Set => set, set_mut;
        Cell: Value => cell, cell_mut;
        Class: Class => class, class_mut;
        Function: Function => function, function_mut;
        Exception: Exception => exception, exception_mut;

        Generator: Generator => generator, generator_mut;
    }

    /// The object that a value refers to, or [`Object::Vacant`] for a scalar.
    #[inline(always)]
    pub fn get(&self, value: Value) -> &Object {
        static SCALAR: Object = Object::Vacant(None);
        if let Value::Object(handle) = value { self.arena.get(handle) } else { &SCALAR }
    }

    #[inline]
    pub fn get_mut(&mut self, value: Value) -> Option<&mut Object> {
        if let Value::Object(handle) = value { Some(self.arena.get_mut(handle)) } else { None }
    }

    pub fn edit_dict<T>(&mut self, dict: Value, edit: impl FnOnce(&mut Dict, &mut Meter) -> T) -> T {
        match dict {
            Value::Object(handle) if let Object::Dict(dict) = self.arena.get_mut(handle) => {
                edit(dict, &mut self.meter)
            }
            _ => unreachable!("expected a Dict"),
        }
    }

    pub fn edit_set<T>(&mut self, set: Value, edit: impl FnOnce(&mut Set, &mut Meter) -> T) -> T {
        match set {
            Value::Object(handle) if let Object::Set(set) = self.arena.get_mut(handle) => {
                edit(set, &mut self.meter)
            }
            _ => unreachable!("expected a Set"),
        }
    }

    #[inline(always)]
    pub fn allocate(&mut self, object: Object) -> Handle {
        self.meter.record_bytes(object.bytes());
        self.arena.insert(object)
    }

    #[inline(always)]
    pub fn add(&mut self, object: Object) -> Value {
        Value::Object(self.allocate(object))
    }

    pub fn new_str(&mut self, text: &str) -> Outcome {
        match *text.as_bytes() {
            [] => Ok(name!("").value()),
            [code] => Ok(ascii_character(code)),
            _ => self.new_text(text, Object::Str),
        }
    }

    pub fn new_bytes(&mut self, text: &str) -> Outcome {
        self.new_text(text, Object::Bytes)
    }

    fn new_text(&mut self, text: &str, kind: fn(Text) -> Object) -> Outcome {
        check_string_size(text.len() as u64)?;
        self.meter.charge(2)?;
        Ok(self.add(kind(Text::new(text.into()))))
    }

    pub fn new_int(&mut self, number: BigInt) -> Outcome {
        check_int_size(number.bits())?;
        Ok(number.to_i64().map_or_else(|| self.add(Object::BigInt(Arc::new(number))), Value::Int))
    }

    pub fn new_list(&mut self, items: Vec<Value>) -> Value {
        self.add(Object::List(items))
    }

    pub fn new_tuple(&mut self, items: Vec<Value>) -> Value {
        self.add(Object::Tuple(items))
    }

    pub fn new_dict(&mut self) -> Value {
        self.add(Object::Dict(Dict::default()))
    }

    pub fn new_set(&mut self, is_frozen: bool) -> Value {
        self.add(Object::Set(Set::new(is_frozen)))
    }

    pub fn new_iterator(&mut self, kind: IterKind, source: Value, position: i64) -> Value {
        self.add(Object::Iterator(Iter { kind, source, position }))
    }

    pub fn new_instance(&mut self, class: Handle, payload: Value) -> Value {
        let attributes = self.new_dict();
        self.instances_made = self.instances_made.wrapping_add(1);
        self.add(Object::Instance(Instance { class, serial: self.instances_made, attributes, payload }))
    }

    pub fn new_exception(&mut self, class: Handle, args: &[Value]) -> Value {
        let exception = Exception {
            args: self.new_tuple(args.to_vec()),
            cause: Value::Unset,
            context: Value::None,
            trace: Vec::new(),
        };
        let payload = self.add(Object::Exception(Box::new(exception)));
        self.new_instance(class, payload)
    }

    pub fn shallow_copy(&mut self, object: Value) -> Value {
        self.add(self.get(object).clone())
    }

    /// The built-in value that an instance of a subclass stands for, or else the value itself.
    #[inline]
    pub fn payload(&self, value: Value) -> Value {
        if let Object::Instance(instance) = self.get(value) { instance.payload.or(value) } else { value }
    }

    /// The hash of a string or of a small number, which needs no work.
    #[inline(always)]
    pub fn quick_hash(&self, value: Value) -> Option<i64> {
        match (value, self.get(value)) {
            (Value::Int(number @ 0..0x1000_0000_0000_0000), _) => Some(number),
            (_, Object::Str(text)) => Some(text.hash.into()),
            _ => None,
        }
    }

    #[inline]
    pub fn as_str(&self, value: Value) -> Option<&str> {
        if let Object::Str(text) = self.get(self.payload(value)) { Some(&text.utf8) } else { None }
    }

    pub fn as_name(&self, value: Value) -> Option<Name> {
        let Value::Object(handle) = self.payload(value) else { return None };
        if let Object::Str(text) = self.arena.get(handle) {
            Some(Name { handle, hash: text.hash })
        } else {
            None
        }
    }

    pub fn name_text(&self, name: Name) -> &str {
        self.as_str(name.value()).unwrap_or_default()
    }

    pub fn as_class(&self, value: Value) -> Option<Handle> {
        if let (Value::Object(handle), Object::Class(_)) = (value, self.get(value)) {
            Some(handle)
        } else {
            None
        }
    }

    /// An item of a list, a tuple or a deque.
    pub fn item(&self, sequence: Value, index: usize) -> Option<Value> {
        match self.get(sequence) {
            Object::List(items) | Object::Tuple(items) => items.get(index).copied(),
            Object::Deque(deque) => deque.items.get(index).copied(),
            _ => None,
        }
    }

    /// The length of a built-in container.
    pub fn length(&self, value: Value) -> Option<i64> {
        let length = match self.get(value) {
            Object::Str(text) | Object::Bytes(text) => text.length,
            Object::List(items) | Object::Tuple(items) => items.len(),
            Object::Deque(deque) => deque.items.len(),
            Object::Dict(dict) => dict.length(),
            Object::DictView(_, dict) => self.dict(*dict).length(),
            Object::Set(set) => set.length,
            Object::Range(range) => return Some(range.length()),
            _ => return None,
        };
        Some(length as i64)
    }

    /// The dictionary that holds an object's own attributes, or unset.
    #[inline]
    pub fn attributes(&self, value: Value) -> Value {
        match self.get(value) {
            Object::Instance(instance) => instance.attributes,
            Object::Function(function) => function.attributes,
            Object::Class(class) => class.attributes,
            _ => Value::Unset,
        }
    }

    pub fn class_of(&self, value: Value) -> Handle {
        let object = match value {
            Value::Object(handle) => self.arena.get(handle),
            Value::None | Value::Unset => return types::NONE,
            Value::Bool(_) => return types::BOOL,
            Value::Int(_) => return types::INT,
            Value::Float(_) => return types::FLOAT,
            Value::Native(_) => return types::NATIVE,
            Value::NotImplemented => return types::NOT_IMPLEMENTED,
            Value::Ellipsis => return types::ELLIPSIS,
        };
        match object {
            Object::Instance(instance) => instance.class,
            Object::Class(class) => class.metaclass,
            Object::Str(_) => types::STR,
            Object::Bytes(_) => types::BYTES,
            Object::BigInt(_) => types::INT,
            Object::List(_) => types::LIST,
            Object::Tuple(_) => types::TUPLE,
            Object::Deque(_) => types::DEQUE,
            Object::Dict(_) => types::DICT,
            Object::Set(set) if set.is_frozen => types::FROZENSET,
            Object::Set(_) => types::SET,
            Object::DictView(DictPart::Keys, _) => types::DICT_KEYS,
            Object::DictView(DictPart::Values, _) => types::DICT_VALUES,
            Object::DictView(DictPart::Items, _) => types::DICT_ITEMS,
            Object::Range(_) => types::RANGE,
            Object::Slice(_) => types::SLICE,
            Object::Cell(_) => types::CELL,
            Object::Function(_) => types::FUNCTION,
            Object::Method { .. } => types::METHOD,
            Object::Super { .. } => types::SUPER,
            Object::Generator(generator) if generator.is_coroutine => types::COROUTINE,
            Object::Generator(_) => types::GENERATOR,
            Object::Iterator(iterator) => match iterator.kind {
                IterKind::Sequence if matches!(self.get(iterator.source), Object::List(_)) => {
                    types::LIST_ITERATOR
                }
                IterKind::Indexed { backwards: true } => types::REVERSED,
                IterKind::Enumerate => types::ENUMERATE,
                IterKind::Zip => types::ZIP,
                IterKind::Map(_) => types::MAP,
                IterKind::Filter(_) => types::FILTER,
                _ => types::ITERATOR,
            },
            Object::Vacant(_) | Object::Exception(_) => types::OBJECT,
            Object::Unknown(_) => {
                self.observe(value);
                types::OBJECT
            }
        }
    }

    pub fn type_name(&self, value: Value) -> &str {
        &self.class(self.class_of(value)).name
    }

    pub fn is_subclass(&self, class: Handle, base: Handle) -> bool {
        class == base || self.class(class).mro.contains(&base)
    }

    pub fn is_instance(&self, value: Value, class: Handle) -> bool {
        self.is_subclass(self.class_of(value), class)
    }

    /// The position and value of a string key in `dict`, which may be unset. Adds the slots visited to `cost`.
    #[inline(always)]
    fn find_name(&self, dict: Value, name: Name, cost: &mut u64) -> Option<(usize, Value)> {
        let Object::Dict(dict) = self.get(dict) else { return None };
        self.find_name_in(dict, name, cost)
    }

    #[inline(always)]
    fn find_name_in(&self, dict: &Dict, name: Name, cost: &mut u64) -> Option<(usize, Value)> {
        if let Some(found) = dict.locate_quickly(name.hash.into(), name.value()) {
            *cost += 1;
            return found.map(|(position, entry)| (position, entry.value));
        }
        self.search_for_name(dict, name, cost)
    }

    #[inline(never)]
    fn search_for_name(&self, dict: &Dict, name: Name, cost: &mut u64) -> Option<(usize, Value)> {
        let mut probe = Probe::new(name.hash.into());
        let found = loop {
            let Some((position, entry)) = dict.next_candidate(&mut probe) else { break None };
            if entry.key == name.value() || self.spells(entry.key, name, cost) {
                break Some((position, entry.value));
            }
        };
        *cost += 1 + probe.cost;
        found
    }

    fn spells(&self, key: Value, name: Name, cost: &mut u64) -> bool {
        let text = self.name_text(name);
        *cost += text.len() as u64 / 16;
        self.as_str(key) == Some(text)
    }

    #[inline]
    fn locate(&mut self, dict: Value, name: Name) -> Option<(usize, Value)> {
        let mut cost = 0;
        let found = self.find_name(dict, name, &mut cost);
        self.meter.record_steps(cost / 8);
        found
    }

    #[inline]
    pub fn lookup(&mut self, dict: Value, name: Name) -> Option<Value> {
        self.locate(dict, name).map(|(_, value)| value)
    }

    /// Looks up a key for the embedder, without charge.
    pub fn lookup_text(&self, dict: Value, text: &str) -> Option<Value> {
        self.lookup_key(dict, Key::new(text))
    }

    #[inline(always)]
    pub fn lookup_key(&self, dict: Value, key: Key) -> Option<Value> {
        let Object::Dict(dict) = self.get(dict) else { return None };
        match dict.first_with_hash(key.hash.into()) {
            Some(None) => None,
            Some(Some((_, entry))) if matches!(self.get(entry.key), Object::Str(text) if *text.utf8 == *key.text) => {
                Some(entry.value)
            }
            _ => self.search_for_key(dict, key),
        }
    }

    #[cold]
    fn search_for_key(&self, dict: &Dict, key: Key) -> Option<Value> {
        let mut probe = Probe::new(key.hash.into());
        let mut candidates = std::iter::from_fn(|| dict.next_candidate(&mut probe));
        candidates.find(|(_, entry)| self.as_str(entry.key) == Some(key.text)).map(|(_, entry)| entry.value)
    }

    pub fn store(&mut self, dict: Value, name: Name, value: Value) {
        let position = self.locate(dict, name).map(|(position, _)| position);
        self.store_at(dict, position, Entry { hash: name.hash.into(), key: name.value(), value });
    }

    /// Replaces the value at `position`, or adds the entry if its key was not found.
    pub fn store_at(&mut self, dict: Value, position: Option<usize>, entry: Entry) {
        match position {
            Some(position) => self.dict_mut(dict).entries[position].value = entry.value,
            None => self.edit_dict(dict, |dict, meter| dict.push(entry, meter)),
        }
    }

    /// Adds the entries of `source` to `dict`, if both are small dictionaries and no key can be in both. Returns whether it did.
    pub fn merge_quickly(&mut self, dict: Value, source: Value) -> bool {
        const MAX_ENTRIES: usize = 16;
        let (Object::Dict(old), Object::Dict(new)) = (self.get(dict), self.get(source)) else { return false };
        let count = old.entries.len() + new.entries.len();
        if count > MAX_ENTRIES
            || !new.iter().all(|entry| matches!(old.first_with_hash(entry.hash), Some(None)))
        {
            return false;
        }
        // The spare entry is for a display such as `{**message, "term": 1}`.
        let (mut entries, added) = (Vec::with_capacity(count + 1), new.length() as u64);
        old.iter().chain(new.iter()).for_each(|entry| entries.push(*entry));
        self.meter.record_bytes(added * ENTRY_BYTES);
        self.edit_dict(dict, |dict, meter| *dict = Dict::of_distinct(entries, meter));
        true
    }

    pub fn remove(&mut self, dict: Value, name: Name) -> Option<Value> {
        let (position, _) = self.locate(dict, name)?;
        Some(self.edit_dict(dict, |dict, meter| dict.remove(position, meter).value))
    }
}
