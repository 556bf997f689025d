//! Passes small messages quickly between machines that were cloned from the same top level.

use std::sync::Arc;

use crate::error::Error;
use crate::heap::{Dict, Entry, Handle, Heap, Object, Value};
use crate::machine::Machine;
use crate::names::{Interner, Name};

const MAX_NODES: usize = 1024;
const MAX_DEPTH: u32 = 8;
const MAX_KEYS: usize = 16;
const MAX_TEXT_BYTES: usize = 64;
const NO_KEY: Name = Name { handle: Handle(0), hash: 0 };

/// Small JSON data, whose keys are all strings of the program's source. Its dictionaries are sorted by key.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Packet {
    /// The tree in pre-order.
    nodes: Vec<Node>,
    /// The strings that are not interned.
    texts: Vec<Arc<str>>,
    /// Packets of the same shape have the same fingerprint.
    pub fingerprint: u32,
}

#[derive(Clone, Copy, Debug, PartialEq)]
struct Node {
    /// The node's key if its parent is a dictionary.
    key: Name,
    kind: Kind,
    /// A scalar's value, a string's handle or index, or the number of children.
    data: i64,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Kind {
    Int,
    Bool,
    None,
    InternedText,
    Text,
    List,
    Dict,
}

impl Node {
    fn scalar(&self) -> Option<Value> {
        match self.kind {
            Kind::Int => Some(Value::Int(self.data)),
            Kind::Bool => Some(Value::Bool(self.data != 0)),
            _ => None,
        }
    }
}

impl Packet {
    /// Whether the two differ at most in the values of their integers and booleans.
    #[inline]
    pub fn has_shape_of(&self, other: &Self) -> bool {
        let is_alike = |(a, b): (&Node, &Node)| {
            (a.key, a.kind) == (b.key, b.kind) && (a.data == b.data || a.scalar().is_some())
        };
        self.nodes.len() == other.nodes.len()
            && self.nodes.iter().zip(&other.nodes).all(is_alike)
            && self.texts == other.texts
    }

    /// The integers and booleans, in pre-order.
    pub fn scalars(&self) -> impl Iterator<Item = Value> {
        self.nodes.iter().filter_map(Node::scalar)
    }

    #[inline(always)]
    fn add(&mut self, source: Source, key: Name, value: Value) -> Option<()> {
        let (kind, data) = match value {
            Value::Int(number) => (Kind::Int, number),
            Value::Bool(truth) => (Kind::Bool, truth.into()),
            Value::None => (Kind::None, 0),
            Value::Object(handle) if source.names.contains(handle) => {
                self.fingerprint = self.fingerprint.rotate_left(11) ^ handle.0;
                (Kind::InternedText, handle.0.into())
            }
            Value::Object(handle) => return self.add_object(source, key, handle),
            _ => return None,
        };
        self.nodes.push(Node { key, kind, data });
        Some(())
    }

    fn add_object(&mut self, source: Source, key: Name, handle: Handle) -> Option<()> {
        let room = MAX_NODES.checked_sub(self.nodes.len()).filter(|_| source.depth < MAX_DEPTH)?;
        let inner = Source { depth: source.depth + 1, ..source };
        match source.heap.arena.get(handle) {
            Object::Str(text) if text.utf8.len() <= MAX_TEXT_BYTES => {
                self.nodes.push(Node { key, kind: Kind::Text, data: self.texts.len() as i64 });
                self.texts.push(text.utf8.clone());
            }
            Object::List(items) | Object::Tuple(items) if items.len() <= room => {
                self.nodes.push(Node { key, kind: Kind::List, data: items.len() as i64 });
                items.iter().try_for_each(|item| self.add(inner, NO_KEY, *item))?;
            }
            Object::Dict(dict) if dict.entries.len() <= MAX_KEYS => {
                // Each element is a key's rank, followed by eight bits for its position.
                let mut order = [0; MAX_KEYS];
                let order = &mut order[..dict.entries.len()];
                for ((slot, entry), position) in order.iter_mut().zip(&dict.entries).zip(0..) {
                    let Value::Object(key) = entry.key else { return None };
                    *slot = source.names.rank(key)? << 8 | position;
                }
                order.sort_unstable();
                self.nodes.push(Node { key, kind: Kind::Dict, data: order.len() as i64 });
                for entry in order.iter().map(|slot| &dict.entries[usize::from(*slot as u8)]) {
                    let Value::Object(handle) = entry.key else { return None };
                    self.add(inner, Name { handle, hash: entry.hash as u32 }, entry.value)?;
                }
            }
            _ => return None,
        }
        Some(())
    }
}

#[derive(Clone, Copy)]
struct Source<'a> {
    heap: &'a Heap,
    names: &'a Interner,
    depth: u32,
}

impl Machine {
    /// Overwrites `packet` with a copy of `value`. Returns false if a packet cannot hold that value.
    pub fn pack(&self, value: Value, packet: &mut Packet) -> bool {
        packet.nodes.clear();
        packet.texts.clear();
        packet.fingerprint = 0;
        packet
            .add(Source { heap: &self.heap, names: &self.program.0.names, depth: 0 }, NO_KEY, value)
            .is_some()
    }

    /// Builds the value in a packet. If it is a dictionary, the interned string `key` is then set to `value` in it.
    pub fn unpack(&mut self, packet: &Packet, (key, value): (Value, Value)) -> Result<Value, Error> {
        let texts = packet.texts.iter().map(|text| self.new_str(text)).collect::<Result<Vec<_>, _>>()?;
        let extra = self.heap.as_name(key).map(|name| Entry { hash: name.hash.into(), key, value });
        let mut unpacker = Unpacker { heap: &mut self.heap, nodes: packet.nodes.iter(), texts: &texts };
        let root = unpacker.next(extra.as_ref()).value;
        self.charge_steps(packet.nodes.len() as u64 / 2).map(|()| root)
    }
}

struct Unpacker<'a> {
    heap: &'a mut Heap,
    nodes: std::slice::Iter<'a, Node>,
    texts: &'a [Value],
}

impl Unpacker<'_> {
    #[inline(always)]
    fn next(&mut self, extra: Option<&Entry>) -> Entry {
        let &Node { key, kind, data } = self.nodes.next().expect("a packet holds one whole value");
        let value = match kind {
            Kind::Int => Value::Int(data),
            Kind::Bool => Value::Bool(data != 0),
            Kind::None => Value::None,
            Kind::InternedText => Handle(data as u32).into(),
            Kind::Text => self.texts[data as usize],
            Kind::List => self.list(data as usize).into(),
            Kind::Dict => self.dict(data as usize, extra).into(),
        };
        Entry { hash: key.hash.into(), key: key.value(), value }
    }

    fn list(&mut self, length: usize) -> Handle {
        let items = (0..length).map(|_| self.next(None).value).collect();
        self.heap.allocate(Object::List(items))
    }

    fn dict(&mut self, length: usize, extra: Option<&Entry>) -> Handle {
        let mut entries = Vec::with_capacity(length + usize::from(extra.is_some()));
        entries.extend((0..length).map(|_| self.next(None)));
        if let Some(extra) = extra {
            match entries.iter_mut().find(|entry| entry.hash == extra.hash && entry.key == extra.key) {
                Some(entry) => entry.value = extra.value,
                None => entries.push(*extra),
            }
        }
        let dict = Dict::of_distinct(entries, &mut self.heap.meter);
        self.heap.allocate(Object::Dict(dict))
    }
}
