//! Measures all the data that a program can reach, as if it were written as compact JSON.

use crate::heap::{Handle, Object, Value};
use crate::machine::Machine;

/// A string up to this long counts wherever it is used, so that it makes no difference whether equal strings are one object.
const MAX_SHORT_STRING_BYTES: usize = 64;

impl Machine {
    /// The size of the data that `root` and the modules lead to, in bytes. A shared object counts once. Code, the names of
    /// attributes and whatever is still as the top level left it do not count.
    pub fn reachable_bytes(&self, root: Value) -> u64 {
        let mut walk = Walk {
            machine: self,
            random_class: self.global("random", "Random"),
            seen: vec![false; self.heap.arena.end()],
            pending: Vec::new(),
        };
        let mut bytes = 0;
        for value in [self.builtins, self.modules, root] {
            walk.discover(value, false);
        }

        while let Some((handle, holds_attributes)) = walk.pending.pop() {
            bytes += walk.visit(handle, holds_attributes);
        }
        bytes
    }
}

struct Walk<'a> {
    machine: &'a Machine,
    random_class: Option<Value>,
    /// Whether the object at each address has been discovered.
    seen: Vec<bool>,
    /// The objects to visit, each with whether it is the dictionary of another object's attributes.
    pending: Vec<(Handle, bool)>,
}

impl Walk<'_> {
    /// Returns whether `value` is an object that the walk has not met before.
    fn discover(&mut self, value: Value, holds_attributes: bool) -> bool {
        let Value::Object(handle) = value else { return false };
        let is_new = !std::mem::replace(&mut self.seen[handle.index()], true);
        if is_new {
            self.pending.push((handle, holds_attributes));
        }
        is_new
    }

    /// Discovers an object's parts. Returns the size of its punctuation and of those parts that have no parts themselves.
    fn visit(&mut self, handle: Handle, holds_attributes: bool) -> u64 {
        let machine = self.machine;
        let arena = &machine.heap.arena;
        let object = arena.get(handle);
        let attributes = machine.heap.attributes(handle.into());
        if self.is_random_generator(object) {
            return 0;
        }
        let parts = parts_of(object);
        let original_parts = arena.is_permanent(handle).then(|| parts_of(arena.original(handle)));

        let is_container = matches!(
            object,
            Object::List(_) | Object::Tuple(_) | Object::Deque(_) | Object::Set(_) | Object::Dict(_)
        );
        let has_brackets = is_container && original_parts.is_none();
        let mut bytes = u64::from(has_brackets) * (1 + u64::from(parts.is_empty()));

        for (index, &part) in parts.iter().enumerate() {
            let is_original = original_parts.as_ref().is_some_and(|parts| parts.get(index) == Some(&part));
            let is_name = holds_attributes && index % 2 == 0 && machine.is_interned(part);
            let is_new = self.discover(part, part == attributes);
            if part.is_set() && !is_original && !is_name {
                bytes += u64::from(is_container) + self.scalar_bytes(part, is_new);
            }
        }
        bytes
    }

    /// A seeded generator has a state of about 7 kB, which never grows and is not the program's data.
    fn is_random_generator(&self, object: &Object) -> bool {
        matches!(object, Object::Instance(instance) if self.random_class == Some(instance.class.into()))
    }

    /// The size of a value that has no parts, or else 0.
    fn scalar_bytes(&self, value: Value, is_new: bool) -> u64 {
        let bytes = match (value, self.machine.heap.get(value)) {
            (Value::None | Value::Bool(true), _) => 4,
            (Value::Bool(false), _) => 5,
            (Value::Int(number), _) => number.to_string().len(),
            (Value::Float(number), _) => format!("{number:?}").len(),
            (_, Object::Str(text) | Object::Bytes(text))
                if is_new || text.utf8.len() <= MAX_SHORT_STRING_BYTES =>
            {
                text.utf8.len() + 2
            }
            // A decimal digit holds about 10/3 bits.
            (_, Object::BigInt(number)) => return number.bits() * 3 / 10 + 1,
            _ => 0,
        };
        bytes as u64
    }
}

/// The values that an object holds. A dictionary's keys and values alternate.
fn parts_of(object: &Object) -> Vec<Value> {
    match object {
        Object::List(items) | Object::Tuple(items) => items.clone(),
        Object::Deque(deque) => deque.items.iter().copied().collect(),
        Object::Set(set) => set.iter().map(|(_, key)| key).collect(),
        Object::Dict(dict) => dict.iter().flat_map(|entry| [entry.key, entry.value]).collect(),
        Object::Cell(value) => vec![*value],
        Object::Instance(instance) => vec![instance.attributes, instance.payload, instance.class.into()],
        _ => {
            let mut parts = Vec::new();
            object.visit_handles(&mut |&handle| parts.push(Value::from(handle)));
            if let Object::Generator(generator) = object {
                parts.extend(generator.stack.iter().filter(|local| !matches!(local, Value::Object(_))));
            }
            parts
        }
    }
}
