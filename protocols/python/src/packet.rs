//! Passes small messages quickly between machines that were cloned from the same top level.

use crate::error::Error;
use crate::heap::{Dict, Entry, Heap, Object, Value};
use crate::machine::Machine;
use crate::names::{Interner, Name};

const MAX_TOKENS: usize = 512;
const MAX_DEPTH: u32 = 8;
const MAX_KEYS: usize = 16;
const MAX_TEXT_BYTES: usize = 64;

/// Small JSON data, whose keys are all strings of the program's source. Its dictionaries are sorted by key.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Packet(Vec<Token>);

#[derive(Clone, Debug, PartialEq)]
enum Token {
    /// A scalar, or a string that has the same address in every clone.
    Constant(Value),
    Text(std::sync::Arc<str>),
    /// This many items follow.
    List(usize),
    /// This many keys follow, each with its value.
    Dict(usize),
    Key(Name),
}

impl Packet {
    fn add(&mut self, heap: &Heap, names: &Interner, value: Value, depth: u32) -> Option<()> {
        if self.0.len() >= MAX_TOKENS || depth > MAX_DEPTH {
            return None;
        }
        let handle = match value {
            Value::Object(handle) if !names.contains(handle) => handle,
            Value::None | Value::Bool(_) | Value::Int(_) | Value::Object(_) => {
                self.0.push(Token::Constant(value));
                return Some(());
            }
            _ => return None,
        };
        match heap.arena.get(handle) {
            Object::Str(text) if text.utf8.len() <= MAX_TEXT_BYTES => {
                self.0.push(Token::Text(text.utf8.clone()));
            }
            Object::List(items) | Object::Tuple(items) => {
                self.0.push(Token::List(items.len()));
                items.iter().try_for_each(|item| self.add(heap, names, *item, depth + 1))?;
            }
            Object::Dict(dict) if dict.entries.len() <= MAX_KEYS => {
                // Each element is a key's rank, followed by eight bits for its position.
                let mut order = [0; MAX_KEYS];
                let order = &mut order[..dict.entries.len()];
                for ((slot, entry), position) in order.iter_mut().zip(&dict.entries).zip(0..) {
                    let Value::Object(key) = entry.key else { return None };
                    *slot = u64::from(names.rank(key)?) << 8 | position;
                }
                order.sort_unstable();
                self.0.push(Token::Dict(order.len()));
                for entry in order.iter().map(|slot| &dict.entries[usize::from(*slot as u8)]) {
                    let Value::Object(handle) = entry.key else { return None };
                    self.0.push(Token::Key(Name { handle, hash: entry.hash as u32 }));
                    self.add(heap, names, entry.value, depth + 1)?;
                }
            }
            _ => return None,
        }
        Some(())
    }
}

impl Machine {
    /// Overwrites `packet` with a copy of `value`. Returns false if a packet cannot hold that value.
    pub fn pack(&self, value: Value, packet: &mut Packet) -> bool {
        packet.0.clear();
        packet.add(&self.heap, &self.program.0.names, value, 0).is_some()
    }

    /// Builds the value in a packet. If it is a dictionary, `extra` is stored in it last.
    pub fn unpack(&mut self, packet: &Packet, extra: (&str, &str)) -> Result<Value, Error> {
        let value = self.unpack_next(&mut packet.0.iter())?;
        let (key, text) = (self.new_str(extra.0)?, self.new_str(extra.1)?);
        if let (Object::Dict(_), Some(key)) = (self.heap.get(value), self.heap.as_name(key)) {
            self.heap.store(value, key, text);
        }
        self.charge_steps(packet.0.len() as u64 / 2).map(|()| value)
    }

    fn unpack_next(&mut self, tokens: &mut std::slice::Iter<Token>) -> Result<Value, Error> {
        match tokens.next() {
            Some(Token::Constant(value)) => Ok(*value),
            Some(Token::Text(text)) => self.new_str(text),
            Some(&Token::List(length)) => {
                let mut items = Vec::with_capacity(length);
                for _ in 0..length {
                    items.push(self.unpack_next(tokens)?);
                }
                Ok(self.heap.new_list(items))
            }
            Some(&Token::Dict(length)) => {
                let mut entries = Vec::with_capacity(length + 1);
                while entries.len() < length
                    && let Some(Token::Key(key)) = tokens.next()
                {
                    let value = match tokens.as_slice() {
                        [Token::Constant(value), ..] => tokens.next().map_or(Value::None, |_| *value),
                        _ => self.unpack_next(tokens)?,
                    };
                    entries.push(Entry { hash: key.hash.into(), key: key.value(), value });
                }
                let dict = Dict::of_distinct(entries, &mut self.heap.meter);
                Ok(self.heap.add(Object::Dict(dict)))
            }
            Some(Token::Key(_)) | None => unreachable!("a packet holds one whole value"),
        }
    }
}
