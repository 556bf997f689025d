//! Estimates the size of a message's body. The estimates affect runs, so they must not depend on how the body is stored.

use python::{Packet, Token};
use serde_json::{Map, Value as Json};

/// The size that a Python node's limits count for a number, a key or a list, and for a dict without its entries.
pub(crate) const VALUE_BYTES: u64 = 32;
pub(crate) const DICT_BYTES: u64 = 128;

/// Three measures of a body, in bytes.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Sizes {
    pub serialized: u64,
    /// The memory that the body takes as JSON.
    pub heap: u64,
    /// What a Python node's limits count.
    pub metered: u64,
}

impl Sizes {
    pub fn of_packet(packet: &Packet) -> Self {
        let mut sizes = Self::default();
        for (key, token) in packet.tokens() {
            sizes.add(key.unwrap_or_default(), token);
        }
        sizes
    }

    pub fn of_json(body: &Map<String, Json>) -> Self {
        let mut sizes = Self::default();
        sizes.add_object("", body);
        sizes
    }

    fn add_object(&mut self, key: &str, fields: &Map<String, Json>) {
        self.add(key, Token::Dict(fields.len()));
        fields.iter().for_each(|(key, value)| self.add_json(key, value));
    }

    fn add_array(&mut self, key: &str, items: &[Json]) {
        self.add(key, Token::List(items.len()));
        items.iter().for_each(|item| self.add_json("", item));
    }

    #[inline(always)]
    fn add_json(&mut self, key: &str, value: &Json) {
        match value {
            Json::String(text) => self.add(key, Token::Text(text)),
            Json::Array(items) => self.add_array(key, items),
            Json::Object(fields) => self.add_object(key, fields),
            _ => self.add(key, Token::None),
        }
    }

    /// Counts a key, which may be empty, and its value without the contents.
    #[inline(always)]
    fn add(&mut self, key: &str, token: Token<'_>) {
        let (mut text_bytes, mut metered) = (key.len() as u64, VALUE_BYTES);
        let (serialized, heap) = match token {
            Token::Text(text) => {
                text_bytes += text.len() as u64;
                (3, 16)
            }
            Token::List(length) => (2, 32 * length as u64),
            Token::Dict(length) => {
                let length = length as u64;
                metered += DICT_BYTES + VALUE_BYTES * length;
                // An object is a B-tree, which allocates nodes of eleven entries each.
                (2 + 3 * length, 640 * length.div_ceil(11) + 32 * length)
            }
            _ => (5, 0),
        };
        self.serialized += text_bytes + serialized;
        self.heap += text_bytes + heap;
        self.metered += text_bytes + metered;
    }
}
