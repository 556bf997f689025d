//! Lets the embedder read values without running code or charging the meter.

use crate::heap::{Entry, Object, Value};
use crate::machine::Machine;
use crate::names::Key;

/// One level of a value. An instance of a subclass of a built-in class is viewed as the built-in.
#[derive(Clone, Debug, PartialEq)]
pub enum View<'a> {
    None,
    Bool(bool),
    Int(i64),
    /// The decimal digits.
    BigInt(String),
    Float(f64),
    Str(&'a str),
    Bytes(Vec<u8>),
    List(&'a [Value]),
    Tuple(&'a [Value]),
    Deque(Vec<Value>),
    Set(Vec<Value>),
    Dict(Vec<(Value, Value)>),
    Enum {
        class: &'a str,
        name: &'a str,
        value: Value,
    },
    Instance {
        class: &'a str,
        fields: Vec<(&'a str, Value)>,
    },
    Function {
        name: &'a str,
        line: u32,
        parameters: usize,
        is_async: bool,
    },
    Class {
        name: &'a str,
    },
    Coroutine,
    Other,
}

/// The keys and values of a dictionary, in its order.
#[derive(Clone, Debug)]
pub struct Entries<'a> {
    slots: std::slice::Iter<'a, Entry>,
    length: usize,
}

impl Iterator for Entries<'_> {
    type Item = (Value, Value);

    #[inline]
    fn next(&mut self) -> Option<Self::Item> {
        let entry = self.slots.find(|entry| entry.key.is_set())?;
        self.length -= 1;
        Some((entry.key, entry.value))
    }

    #[inline]
    fn size_hint(&self) -> (usize, Option<usize>) {
        (self.length, Some(self.length))
    }
}

impl DoubleEndedIterator for Entries<'_> {
    #[inline]
    fn next_back(&mut self) -> Option<Self::Item> {
        let entry = self.slots.rfind(|entry| entry.key.is_set())?;
        self.length -= 1;
        Some((entry.key, entry.value))
    }
}

impl ExactSizeIterator for Entries<'_> {}

impl Machine {
    pub fn global(&self, module: &str, name: &str) -> Option<Value> {
        self.own_attribute(self.heap.lookup_text(self.modules, module)?, Key::new(name))
    }

    pub fn globals(&self, module: &str) -> Vec<(&str, Value)> {
        self.heap.lookup_text(self.modules, module).map(|module| self.fields(module)).unwrap_or_default()
    }

    /// Looks in the object, and then in its class and the bases. Methods and properties are returned unbound.
    pub fn attribute(&self, object: Value, name: &str) -> Option<Value> {
        self.first_attribute(object, &[Key::new(name)])
    }

    /// The first of these attributes that the object has.
    pub fn first_attribute(&self, object: Value, names: &[Key]) -> Option<Value> {
        let heap = &self.heap;
        let (own, class) = match heap.get(object) {
            Object::Instance(instance) => (instance.attributes, instance.class),
            _ => (heap.attributes(object), heap.as_class(object).unwrap_or_else(|| heap.class_of(object))),
        };
        names.iter().find_map(|&name| {
            let inherited = |&class| heap.lookup_key(heap.class(class).attributes, name);
            heap.lookup_key(own, name).or_else(|| heap.class(class).mro.iter().find_map(inherited))
        })
    }

    #[inline]
    pub fn as_exact_str(&self, value: Value) -> Option<&str> {
        if let Object::Str(text) = self.heap.get(value) { Some(&text.utf8) } else { None }
    }

    /// The entries of a dictionary, or of an instance of a subclass of `dict`. Unlike [`Machine::view`], this copies nothing.
    #[inline]
    pub fn entries(&self, dict: Value) -> Option<Entries<'_>> {
        let dict = match self.heap.get(dict) {
            Object::Instance(instance) if instance.payload.is_set() && self.view_enum(dict).is_none() => {
                self.heap.get(instance.payload)
            }
            other => other,
        };
        let Object::Dict(dict) = dict else { return None };
        Some(Entries { slots: dict.entries.iter(), length: dict.length() })
    }

    /// Whether the value is a string that stays at its address for good, so that no other value will ever be identical to it.
    pub fn is_interned(&self, value: Value) -> bool {
        matches!(value, Value::Object(handle) if self.program.0.names.contains(handle))
    }

    fn own_attribute(&self, object: Value, name: Key) -> Option<Value> {
        self.heap.lookup_key(self.heap.attributes(object), name)
    }

    fn fields(&self, object: Value) -> Vec<(&str, Value)> {
        let Object::Dict(dict) = self.heap.get(self.heap.attributes(object)) else { return Vec::new() };
        let mut fields = Vec::with_capacity(dict.length());
        fields.extend(dict.iter().filter_map(|entry| Some((self.heap.as_str(entry.key)?, entry.value))));
        fields
    }

    pub fn type_name(&self, value: Value) -> &str {
        self.heap.type_name(value)
    }

    pub(crate) fn view_enum(&self, member: Value) -> Option<View<'_>> {
        let value = self.own_attribute(member, const { Key::new("_value_") })?;
        let name =
            self.heap.as_str(self.own_attribute(member, const { Key::new("_name_") })?).unwrap_or_default();
        Some(View::Enum { class: self.type_name(member), name, value })
    }

    #[inline]
    pub fn view(&self, value: Value) -> View<'_> {
        match (value, self.heap.get(value)) {
            (Value::Int(number), _) => View::Int(number),
            (_, Object::Str(text)) => View::Str(&text.utf8),
            (_, Object::List(items)) => View::List(items),
            (_, Object::Instance(_)) if let Some(member) = self.view_enum(value) => member,
            _ => self.view_payload(value),
        }
    }

    fn view_payload(&self, value: Value) -> View<'_> {
        match self.heap.payload(value) {
            Value::None => View::None,
            Value::Bool(truth) => View::Bool(truth),
            Value::Int(number) => View::Int(number),
            Value::Float(number) => View::Float(if number.is_nan() { f64::NAN } else { number }),
            payload => match self.heap.get(payload) {
                Object::BigInt(number) => View::BigInt(number.to_string()),
                Object::Str(text) => View::Str(&text.utf8),
                Object::Bytes(text) => View::Bytes(text.utf8.chars().map(|c| c as u8).collect()),
                Object::List(items) => View::List(items),
                Object::Tuple(items) => View::Tuple(items),
                Object::Deque(deque) => View::Deque(deque.items.iter().copied().collect()),
                Object::Set(set) => View::Set(set.iter().map(|(_, key)| key).collect()),
                Object::Dict(dict) => {
                    let mut entries = Vec::with_capacity(dict.length());
                    entries.extend(dict.iter().map(|entry| (entry.key, entry.value)));
                    View::Dict(entries)
                }
                Object::Instance(_) | Object::Exception(_) => {
                    View::Instance { class: self.type_name(value), fields: self.fields(value) }
                }
                Object::Function(function) => {
                    let code = self.program.0.code(function.code);
                    View::Function {
                        name: &code.name,
                        line: code.first_line,
                        parameters: code.signature.positional,
                        is_async: code.is_async,
                    }
                }
                Object::Class(class) => View::Class { name: &class.name },
                Object::Generator(generator) if generator.is_coroutine => View::Coroutine,
                _ => View::Other,
            },
        }
    }
}
