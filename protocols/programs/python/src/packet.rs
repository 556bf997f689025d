//! Passes JSON data quickly between machines that were cloned from the same top level.

use std::sync::Arc;

use crate::error::Error;
use crate::heap::{Dict, Entry, Handle, Heap, Object, Text, Value};
use crate::machine::Machine;
use crate::names::Name;
use crate::program::Program;
use crate::view::View;

/// Packing is not metered, so these limits bound the work of an attempt that fails.
const MAX_NODES: usize = 16_384;
const MAX_DEPTH: u32 = 32;
const MAX_TEXT_BYTES: usize = 256 << 10;
/// A dictionary with at most this many keys, all of them interned, is sorted without comparing strings.
const MAX_RANKED_KEYS: usize = 16;
/// Inside a packet, the handles from this one up stand for the packet's own strings.
const FIRST_OWN_TEXT: u32 = 1 << 31;
const NO_KEY: Name = Name { handle: Handle(0), hash: 0 };

/// A flat copy of a JSON object. Its dictionaries are sorted by key.
#[derive(Clone)]
pub struct Packet {
    /// The tree in pre-order.
    nodes: Vec<Node>,
    /// The strings that are not interned.
    texts: Vec<Text>,
    /// The owner of the other strings. The extra `Arc` keeps threads from contending for the program's reference count.
    program: Arc<Program>,
}

/// A value in a packet. A list or a dictionary gives its length, and its contents follow it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Token<'a> {
    None,
    Bool(bool),
    Int(i64),
    Float(f64),
    Text(&'a str),
    List(usize),
    Dict(usize),
}

#[derive(Clone, Copy, PartialEq)]
struct Node {
    /// The node's key if its parent is a dictionary.
    key: Name,
    kind: Kind,
    /// A scalar's bits, a string's handle, or the number of children.
    data: i64,
}

#[derive(Clone, Copy, PartialEq)]
enum Kind {
    None,
    Bool,
    Int,
    Float,
    Text,
    List,
    Dict,
}

impl PartialEq for Packet {
    fn eq(&self, other: &Self) -> bool {
        self.nodes == other.nodes && self.texts.iter().zip(&other.texts).all(|(a, b)| *a.utf8 == *b.utf8)
    }
}

impl std::fmt::Debug for Packet {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_list().entries(self.tokens()).finish()
    }
}

impl Packet {
    /// Every value in pre-order, with its key if it is in a dictionary.
    #[inline]
    pub fn tokens(&self) -> impl Iterator<Item = (Option<&str>, Token<'_>)> {
        self.nodes.iter().map(|node| (self.text(node.key.handle), self.token(node)))
    }

    /// The entries of the outermost dictionary.
    #[inline]
    pub fn fields(&self) -> impl Iterator<Item = (&str, Token<'_>)> {
        self.outer_keys().map(|(index, key)| (key, self.token(&self.nodes[index])))
    }

    /// Adds an entry to the outermost dictionary, which must not have that key yet.
    pub fn insert_int(&mut self, key: &str, number: i64) {
        self.insert(key, Kind::Int, number);
    }

    /// Like [`Packet::insert_int`], for a string.
    pub fn insert_text(&mut self, key: &str, text: &str) {
        let name = self.add_text(text, || Text::new(text.into()));
        self.insert(key, Kind::Text, name.handle.0.into());
    }

    fn insert(&mut self, key: &str, kind: Kind, data: i64) {
        let next = self.outer_keys().find(|(_, other)| other.bytes().gt(key.bytes()));
        let index = next.map_or(self.nodes.len(), |(index, _)| index);
        let key = self.add_text(key, || Text::new(key.into()));
        self.nodes.insert(index, Node { key, kind, data });
        self.nodes[0].data += 1;
    }

    /// The keys of the outermost dictionary, each after the index of its node.
    #[inline]
    fn outer_keys(&self) -> impl Iterator<Item = (usize, &str)> {
        let mut index: usize = 1;
        std::iter::from_fn(move || {
            let (first, mut pending) = (index, 1);
            while pending > 0 {
                let node = self.nodes.get(index)?;
                pending += if matches!(node.kind, Kind::List | Kind::Dict) { node.data - 1 } else { -1 };
                index += 1;
            }
            Some((first, self.text(self.nodes[first].key.handle)?))
        })
    }

    #[inline(always)]
    fn token(&self, &Node { kind, data, .. }: &Node) -> Token<'_> {
        match kind {
            Kind::None => Token::None,
            Kind::Bool => Token::Bool(data != 0),
            Kind::Int => Token::Int(data),
            Kind::Float => Token::Float(f64::from_bits(data as u64)),
            Kind::Text => Token::Text(self.text(Handle(data as u32)).unwrap_or_default()),
            Kind::List => Token::List(data as usize),
            Kind::Dict => Token::Dict(data as usize),
        }
    }

    #[inline(always)]
    fn text(&self, handle: Handle) -> Option<&str> {
        match handle.0.checked_sub(FIRST_OWN_TEXT) {
            Some(index) => Some(&self.texts[index as usize].utf8),
            None => self.program.0.names.text_at(handle),
        }
    }

    /// Names a string. `copy` is called unless the program has interned an equal one.
    fn add_text(&mut self, text: &str, copy: impl FnOnce() -> Text) -> Name {
        self.program.0.names.get(text).unwrap_or_else(|| {
            let copy = copy();
            let name = Name { handle: Handle(FIRST_OWN_TEXT + self.texts.len() as u32), hash: copy.hash };
            self.texts.push(copy);
            name
        })
    }
}

struct Packer<'a> {
    machine: &'a Machine,
    packet: &'a mut Packet,
    text_bytes_left: usize,
}

impl Packer<'_> {
    #[inline(always)]
    fn add(&mut self, key: Name, value: Value, depth: u32) -> Option<()> {
        let (kind, data) = match value {
            Value::Int(number) => (Kind::Int, number),
            Value::Bool(truth) => (Kind::Bool, truth.into()),
            Value::None => (Kind::None, 0),
            Value::Float(number) if number.is_finite() => (Kind::Float, number.to_bits() as i64),
            Value::Object(handle) if self.machine.program.0.names.contains(handle) => {
                (Kind::Text, handle.0.into())
            }
            _ => return self.add_object(key, value, depth + 1),
        };
        self.packet.nodes.push(Node { key, kind, data });
        Some(())
    }

    fn add_object(&mut self, key: Name, value: Value, depth: u32) -> Option<()> {
        let machine = self.machine;
        let room = MAX_NODES.checked_sub(self.packet.nodes.len()).filter(|_| depth <= MAX_DEPTH)?;
        match machine.heap.get(value) {
            Object::Str(text) => {
                self.text_bytes_left = self.text_bytes_left.checked_sub(text.utf8.len())?;
                let name = self.packet.add_text(&text.utf8, || text.clone());
                self.packet.nodes.push(Node { key, kind: Kind::Text, data: name.handle.0.into() });
                Some(())
            }
            Object::List(items) | Object::Tuple(items) if items.len() <= room => {
                self.packet.nodes.push(Node { key, kind: Kind::List, data: items.len() as i64 });
                items.iter().try_for_each(|item| self.add(NO_KEY, *item, depth))
            }
            Object::Dict(dict) if dict.entries.len() <= room => {
                self.packet.nodes.push(Node { key, kind: Kind::Dict, data: dict.length() as i64 });
                self.add_entries(dict, depth)
            }
            Object::Instance(instance) => {
                let plain = match machine.view_enum(value) {
                    // As in `json.dumps`, a member of a `StrEnum` or an `IntEnum` stands for its value.
                    Some(View::Enum { value: plain, .. }) => {
                        machine.attribute(value, "__add__").and(Some(plain))?
                    }
                    _ => instance.payload,
                };
                if let Object::Instance(_) = machine.heap.get(plain) {
                    None
                } else {
                    self.add(key, plain, depth)
                }
            }
            _ => None,
        }
    }

    #[inline(always)]
    fn add_entries(&mut self, dict: &Dict, depth: u32) -> Option<()> {
        // Each element is a key's rank, followed by eight bits for its position.
        let mut order = [0_u32; MAX_RANKED_KEYS];
        let Some(order) = order.get_mut(..dict.entries.len()) else {
            return self.add_entries_sorted_by_text(dict, depth);
        };
        for ((slot, entry), position) in order.iter_mut().zip(&dict.entries).zip(0_u32..) {
            match entry.key {
                Value::Object(key) if let Some(rank) = self.machine.program.0.names.rank(key) => {
                    *slot = rank << 8 | position;
                }
                _ => return self.add_entries_sorted_by_text(dict, depth),
            }
        }
        order.sort_unstable();
        for entry in order.iter().map(|slot| &dict.entries[usize::from(*slot as u8)]) {
            let Value::Object(handle) = entry.key else { return None };
            self.add(Name { handle, hash: entry.hash as u32 }, entry.value, depth)?;
        }
        Some(())
    }

    fn add_entries_sorted_by_text(&mut self, dict: &Dict, depth: u32) -> Option<()> {
        let (machine, mut entries) = (self.machine, Vec::with_capacity(dict.length()));
        for entry in dict.iter() {
            let Object::Str(key) = machine.heap.get(entry.key) else { return None };
            self.text_bytes_left = self.text_bytes_left.checked_sub(8 + key.utf8.len())?;
            entries.push((key, entry.value));
        }
        entries.sort_unstable_by(|a, b| a.0.utf8.bytes().cmp(b.0.utf8.bytes()));
        entries.into_iter().try_for_each(|(key, value)| {
            let key = self.packet.add_text(&key.utf8, || key.clone());
            self.add(key, value, depth)
        })
    }
}

impl Machine {
    /// Makes a packet for [`Machine::pack`] to fill.
    pub fn new_packet(&self) -> Packet {
        Packet { nodes: Vec::new(), texts: Vec::new(), program: Arc::new(self.program.clone()) }
    }

    /// Overwrites `packet` with a copy of `dict`. Returns false if a packet cannot hold that value.
    pub fn pack(&self, dict: Value, packet: &mut Packet) -> bool {
        packet.nodes.clear();
        packet.texts.clear();
        let mut packer = Packer { machine: self, packet, text_bytes_left: MAX_TEXT_BYTES };
        packer.add_object(NO_KEY, dict, 0).is_some() && packer.packet.nodes[0].kind == Kind::Dict
    }

    /// Builds the dictionary in a packet, and then sets the interned string `key` to `value` in it.
    pub fn unpack(&mut self, packet: &Packet, (key, value): (Value, Value)) -> Result<Value, Error> {
        let extra = self.heap.as_name(key).map(|name| Entry { hash: name.hash.into(), key, value });
        self.build(|heap| {
            let mut unpacker = Unpacker { heap, nodes: packet.nodes.iter(), texts: &packet.texts };
            Ok(unpacker.next(extra.as_ref()).value)
        })
    }

    /// Like [`Machine::new_dict`], but quicker. The keys must be distinct strings.
    pub fn new_json_object(&mut self, entries: &[(Value, Value)]) -> Result<Value, Error> {
        self.build(|heap| {
            let entry = |&(key, value): &(Value, Value)| Entry {
                hash: heap.quick_hash(key).unwrap_or_default(),
                key,
                value,
            };
            let entries = entries.iter().map(entry).collect();
            let dict = Dict::of_distinct(entries, &mut heap.meter);
            Ok(heap.add(Object::Dict(dict)))
        })
    }
}

/// Its allocations pay for its work.
struct Unpacker<'a> {
    heap: &'a mut Heap,
    nodes: std::slice::Iter<'a, Node>,
    texts: &'a [Text],
}

impl Unpacker<'_> {
    #[inline(always)]
    fn next(&mut self, extra: Option<&Entry>) -> Entry {
        let &Node { key, kind, data } = self.nodes.next().expect("a packet holds one whole value");
        let value = match kind {
            Kind::None => Value::None,
            Kind::Bool => Value::Bool(data != 0),
            Kind::Int => Value::Int(data),
            Kind::Float => Value::Float(f64::from_bits(data as u64)),
            Kind::Text => self.text(Handle(data as u32)).into(),
            Kind::List => self.list(data as usize).into(),
            Kind::Dict => self.dict(data as usize, extra).into(),
        };
        Entry { hash: key.hash.into(), key: self.text(key.handle).into(), value }
    }

    #[inline(always)]
    fn text(&mut self, handle: Handle) -> Handle {
        handle.0.checked_sub(FIRST_OWN_TEXT).map_or(handle, |index| self.own_text(index as usize))
    }

    #[inline(never)]
    fn own_text(&mut self, index: usize) -> Handle {
        self.heap.allocate(Object::Str(self.texts[index].clone()))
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
