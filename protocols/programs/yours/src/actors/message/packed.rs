//! The body of a message between two Python nodes. It is measured and hashed exactly like its JSON, which is built only if
//! somebody looks at the message.
//!
//! A body that a packet cannot hold is converted at once, and only that conversion reports errors.

use super::sizes::Sizes;
use python::{Packet, Token};
use serde_json::{Map, Value as Json};
use sim::trace::digest::mix_into_hash;
use std::panic::{RefUnwindSafe, UnwindSafe};
use std::sync::OnceLock;

#[derive(Debug)]
pub(super) struct Packed {
    pub packet: Packet,
    pub in_reply_to: Option<u64>,
    pub sizes: Sizes,
    json: OnceLock<Map<String, Json>>,
}

// A packet reads only its program's strings, which never change.
impl UnwindSafe for Packed {}
impl RefUnwindSafe for Packed {}

impl Packed {
    pub fn new(packet: Packet, in_reply_to: Option<u64>, sizes: Sizes) -> Self {
        Self { packet, in_reply_to, sizes, json: OnceLock::new() }
    }

    pub fn body_type(&self) -> Option<&str> {
        self.packet
            .fields()
            .find_map(|field| if let ("type", Token::Text(kind)) = field { Some(kind) } else { None })
    }

    pub fn mix_into_hash(&self, mut hash: u64) -> u64 {
        for (key, token) in self.packet.tokens() {
            if let Some(key) = key {
                mix_into_hash(&mut hash, key);
            }
            match token {
                Token::None => {}
                Token::Bool(flag) => mix_into_hash(&mut hash, &flag),
                Token::Int(number) => mix_into_hash(&mut hash, &number),
                Token::Float(number) => mix_into_hash(&mut hash, &number),
                Token::Text(text) => mix_into_hash(&mut hash, text),
                Token::List(length) | Token::Dict(length) => mix_into_hash(&mut hash, &length),
            }
        }
        hash
    }

    pub fn json(&self) -> &Map<String, Json> {
        self.json.get_or_init(|| match next_entry(&mut self.packet.tokens()) {
            (_, Json::Object(fields)) => fields,
            _ => Map::new(),
        })
    }
}

/// Converts the next value, and returns it after its key, which is empty if it has none.
fn next_entry<'a>(tokens: &mut impl Iterator<Item = (Option<&'a str>, Token<'a>)>) -> (String, Json) {
    let (key, token) = tokens.next().unwrap_or((None, Token::None));
    let value = match token {
        Token::None => Json::Null,
        Token::Bool(flag) => flag.into(),
        Token::Int(number) => number.into(),
        Token::Float(number) => number.into(),
        Token::Text(text) => text.into(),
        Token::List(length) => Json::Array((0..length).map(|_| next_entry(tokens).1).collect()),
        Token::Dict(length) => Json::Object((0..length).map(|_| next_entry(tokens)).collect()),
    };
    (key.unwrap_or_default().to_owned(), value)
}
