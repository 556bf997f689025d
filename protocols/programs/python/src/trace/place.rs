//! Places in the heap, which can be read at any time without running code.

use crate::heap::{Dict, GeneratorState, Heap, Object, Probe, Value};
use crate::machine::Machine;
use std::sync::Arc;

/// Tuples that are nested more deeply than this are equal only if they are identical.
const MAX_KEY_DEPTH: u32 = 4;

/// Selects one part of an object.
#[derive(Clone, Debug, PartialEq)]
pub enum Part {
    Attribute(Arc<str>),
    /// A position in a list, a tuple or a deque.
    Index(usize),
    /// What subscripting with this value gives.
    Key(Value),
    /// A member of a set, or a key of a dictionary rather than its value.
    Member(Value),
}

/// Somewhere in the heap that holds a value. It is valid in every event of a machine and of its clones.
#[derive(Clone, Debug, PartialEq)]
pub struct Place {
    /// A built-in container, a cell or a generator.
    pub(super) holder: Value,
    pub(super) slot: Slot,
}

/// A key is compared by identity, because its object need not exist in another event.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Slot {
    /// The entry of a dictionary whose key is this string.
    Name(Arc<str>),
    Entry {
        hash: i64,
        key: Value,
    },
    Member {
        hash: i64,
        key: Value,
    },
    Index(usize),
    Cell,
    /// A local variable of a suspended generator or coroutine.
    Saved(u32),
    /// The holder itself.
    Contents,
    /// Another slot, whose reading ignores the items of its value.
    Shallow(Box<Slot>),
}

/// What a place holds. If that is a container, the readings before and after a change of its items differ.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Reading {
    pub(super) has_holder: bool,
    value: Value,
    contents_hash: u64,
}

impl Reading {
    pub fn value(&self) -> Option<Value> {
        self.value.if_set()
    }

    /// The number of items that were hashed to take this reading, which must be fresh.
    pub(super) fn hashed_items(&self, heap: &Heap) -> u64 {
        let length = heap.length(heap.payload(self.value)).filter(|_| self.contents_hash != 0);
        length.map_or(0, i64::unsigned_abs)
    }
}

impl Machine {
    /// Addresses are reused, so a reading that equals a much later one may be of another object. Compare after every event.
    pub fn read(&self, place: &Place) -> Reading {
        place.read(&self.heap)
    }
}

impl Place {
    /// The place of a part of `container`, which need not have a value. Returns `None` if only running code could find it.
    pub fn of(machine: &Machine, container: Value, part: &Part) -> Option<Self> {
        let heap = &*machine.heap;
        if !exists(heap, container)
            || matches!(*part, Part::Key(key) | Part::Member(key) if !exists_or_scalar(heap, key))
        {
            return None;
        }
        let holder = heap.payload(container);
        let slot = match (heap.get(holder), part) {
            (_, Part::Attribute(name)) => return Self::of_attribute(heap, container, name),
            (Object::List(_) | Object::Tuple(_) | Object::Deque(_), _) => Slot::Index(match *part {
                Part::Index(index) => index,
                Part::Key(Value::Int(index @ 0..)) => index.try_into().ok()?,
                Part::Key(Value::Int(index)) => (index + heap.length(holder)?).try_into().ok()?,
                _ => return None,
            }),
            (Object::Dict(_), &Part::Key(key)) if let Some(text) = heap.as_str(key) => {
                Slot::Name(text.into())
            }
            (Object::Dict(dict), &Part::Key(key)) => {
                let (hash, key) = find_key(heap, &mut dict.iter().map(|it| (it.hash, it.key)), key)?;
                Slot::Entry { hash, key }
            }
            (Object::Dict(dict), &Part::Member(key)) => {
                let (hash, key) = find_key(heap, &mut dict.iter().map(|it| (it.hash, it.key)), key)?;
                Slot::Member { hash, key }
            }
            (Object::Set(set), &Part::Member(key)) => {
                let (hash, key) = find_key(heap, &mut set.iter(), key)?;
                Slot::Member { hash, key }
            }
            _ => return None,
        };
        Some(Self { holder, slot })
    }

    fn of_attribute(heap: &Heap, object: Value, name: &Arc<str>) -> Option<Self> {
        let own = heap.attributes(object);
        let class = heap.as_class(object).unwrap_or_else(|| heap.class_of(object));
        let inherited = || heap.class(class).mro.iter().map(|&class| heap.class(class).attributes);
        if let Object::Tuple(_) = heap.get(heap.payload(object))
            && let Some(fields) = inherited().find_map(|dict| heap.lookup_text(dict, "_fields"))
            && let Object::Tuple(fields) = heap.get(fields)
            && let Some(index) = fields.iter().position(|&field| heap.as_str(field) == Some(name))
        {
            return Some(Self { holder: heap.payload(object), slot: Slot::Index(index) });
        }
        let holder =
            [own].into_iter().chain(inherited()).find(|&dict| heap.lookup_text(dict, name).is_some());
        Some(Self { holder: holder.or(own.if_set())?, slot: Slot::Name(name.clone()) })
    }

    /// The items of a container, or the state of a generator or a coroutine.
    pub fn contents(object: Value) -> Self {
        Self { holder: object, slot: Slot::Contents }
    }

    /// The same place, except that it changes only when its value is replaced.
    pub fn shallow(self) -> Self {
        Self { slot: Slot::Shallow(Box::new(self.slot)), ..self }
    }

    pub(super) fn read(&self, heap: &Heap) -> Reading {
        if !exists(heap, self.holder) {
            return Reading { has_holder: false, value: Value::Unset, contents_hash: 0 };
        }
        let holder = heap.get(self.holder);
        let mut slot = &self.slot;
        while let Slot::Shallow(inner) = slot {
            slot = inner;
        }
        let value = match (holder, slot) {
            (_, Slot::Contents) => Some(self.holder),
            (_, Slot::Name(name)) => heap.lookup_text(self.holder, name),
            (Object::Dict(dict), &Slot::Entry { hash, key }) => entry(dict, hash, key),
            (Object::Dict(dict), &Slot::Member { hash, key }) => entry(dict, hash, key).map(|_| key),
            (Object::Set(set), &Slot::Member { hash, key }) if set.length > 0 => {
                let mut probe = Probe::new(hash);
                std::iter::from_fn(|| set.next_candidate(&mut probe)).map(|it| it.1).find(|&it| it == key)
            }
            (_, &Slot::Index(index)) => heap.item(self.holder, index),
            (&Object::Cell(value), Slot::Cell) => Some(value),
            (Object::Generator(generator), &Slot::Saved(slot)) => generator.stack.get(slot as usize).copied(),
            _ => None,
        };
        let value = value.unwrap_or(Value::Unset);
        let contents_hash = match (holder, &self.slot) {
            (_, Slot::Shallow(_)) => 0,
            (Object::Generator(generator), Slot::Contents) => {
                let is_finished = generator.state == GeneratorState::Finished;
                generator.stack.iter().fold(2 * generator.next_op as u64 + u64::from(is_finished), mix)
            }
            _ => hash_contents(heap, value),
        };
        Reading { has_holder: true, value, contents_hash }
    }
}

/// Whether a value is an object of this heap.
pub(super) fn exists(heap: &Heap, value: Value) -> bool {
    matches!(value, Value::Object(handle) if heap.arena.contains(handle))
}

pub(super) fn exists_or_scalar(heap: &Heap, value: Value) -> bool {
    !matches!(value, Value::Object(_)) || exists(heap, value)
}

pub(super) fn is_mutable_container(heap: &Heap, value: Value) -> bool {
    exists(heap, value)
        && matches!(
            heap.get(heap.payload(value)),
            Object::List(_) | Object::Deque(_) | Object::Dict(_) | Object::Set(_)
        )
}

/// The parts of a container or an instance, with their values.
pub(super) fn parts(heap: &Heap, object: Value) -> Vec<(Part, Value)> {
    let mut parts: Vec<_> = match heap.get(heap.payload(object)) {
        Object::List(items) | Object::Tuple(items) => {
            (0..).map(Part::Index).zip(items.iter().copied()).collect()
        }
        Object::Deque(deque) => (0..).map(Part::Index).zip(deque.items.iter().copied()).collect(),
        Object::Dict(dict) => dict.iter().map(|entry| (Part::Key(entry.key), entry.value)).collect(),
        Object::Set(set) => set.iter().map(|(_, key)| (Part::Member(key), key)).collect(),
        _ => Vec::new(),
    };
    if let Object::Instance(instance) = heap.get(object) {
        let attributes = heap.dict(instance.attributes).iter();
        parts.extend(
            attributes.filter_map(|it| Some((Part::Attribute(heap.as_str(it.key)?.into()), it.value))),
        );
    }
    parts
}

fn entry(dict: &Dict, hash: i64, key: Value) -> Option<Value> {
    let mut probe = Probe::new(hash);
    std::iter::from_fn(|| dict.next_candidate(&mut probe))
        .find(|(_, it)| it.key == key)
        .map(|(_, it)| it.value)
}

/// The hash and the identity of the key among `keys` that equals `wanted`. A small integer has both even if it is absent.
fn find_key(
    heap: &Heap,
    keys: &mut dyn Iterator<Item = (i64, Value)>,
    wanted: Value,
) -> Option<(i64, Value)> {
    match (wanted, heap.quick_hash(wanted)) {
        (Value::Int(_), Some(hash)) => Some((hash, wanted)),
        _ => keys.filter(|&(_, key)| is_same(heap, key, wanted, MAX_KEY_DEPTH)).last(),
    }
}

fn is_same(heap: &Heap, left: Value, right: Value, depth: u32) -> bool {
    left == right
        || match (heap.get(heap.payload(left)), heap.get(heap.payload(right))) {
            (Object::Str(a), Object::Str(b)) | (Object::Bytes(a), Object::Bytes(b)) => a.utf8 == b.utf8,
            (Object::Tuple(a), Object::Tuple(b)) if depth > 0 && a.len() == b.len() => {
                a.iter().zip(b).all(|(&a, &b)| is_same(heap, a, b, depth - 1))
            }
            _ => false,
        }
}

/// Hashes the identities of a mutable container's items.
fn hash_contents(heap: &Heap, value: Value) -> u64 {
    match heap.get(heap.payload(value)) {
        Object::List(items) => items.iter().fold(1, mix),
        Object::Deque(deque) => deque.items.iter().fold(1, mix),
        Object::Dict(dict) => dict.iter().fold(1, |hash, entry| mix(mix(hash, &entry.key), &entry.value)),
        // A set may reorder its members when it is resized.
        Object::Set(set) => set.iter().fold(1, |sum, (_, key)| mix(1, &key).wrapping_add(sum)),
        _ => 0,
    }
}

fn mix(hash: u64, value: &Value) -> u64 {
    let (kind, bits) = match *value {
        Value::Int(number) => (1, number as u64),
        Value::Object(handle) => (2, handle.index() as u64),
        Value::Float(number) => (3, number.to_bits()),
        Value::Bool(truth) => (4, truth.into()),
        Value::None => (5, 0),
        _ => (6, 0),
    };
    [kind, bits].into_iter().fold(hash, |hash, word| {
        let product = (hash ^ word).wrapping_add(1).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        product ^ (product >> 32)
    })
}
