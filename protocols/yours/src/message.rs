//! Messages with JSON bodies in Maelstrom's format: `{"type": "broadcast", "message": 7}`.

use super::external::connections::Sequence;
use super::lang::{self, Value};
use super::program::Program;
use super::value_conversion::summarize_json_for_display;
use serde_json::{Map, Value as Json};
use sim::prelude::*;
use std::panic::{RefUnwindSafe, UnwindSafe};
use std::sync::OnceLock;

/// The fields of a message body that Maelstrom's protocol defines. All other fields are payload.
pub(crate) const ENVELOPE_FIELDS: [&str; 3] = ["type", "msg_id", "in_reply_to"];

/// The length of an external program's message label on the canvas, and in a sentence.
const MAX_LABEL_CHARS: usize = 34;
const MAX_LONG_LABEL_CHARS: usize = 160;
/// Common names for the field that says whether a request succeeded.
const OUTCOME_FIELDS: [&str; 5] = ["accepted", "granted", "ok", "success", "vote_granted"];

/// The largest body, in bytes, for which a message also caches the sender's unserialised value.
const MAX_CACHED_BODY_BYTES: u64 = 4_096;

/// The interpreter value that was serialised into a message's body, if the message caches it.
///
/// This wrapper keeps [`Message`] unwind-safe, although Rhai's types allow interior mutability. That is sound because the cached
/// value is never mutated: receivers get a copy-on-write clone. `AssertUnwindSafe` does not fit, as it is not `Clone`.
#[derive(Clone, Debug)]
struct CachedBodyValue(Option<Value>);

impl UnwindSafe for CachedBodyValue {}
impl RefUnwindSafe for CachedBodyValue {}

/// A Python node's message in the form that another node reads quickly, with what the kernel asks about its body.
#[derive(Debug)]
struct Packed {
    packet: python::Packet,
    in_reply_to: Option<u64>,
    bytes: u32,
    heap_bytes: u32,
    /// A seed, and the digest for it.
    digest: OnceLock<(u64, u64)>,
}

#[derive(Clone, Debug, Serialize)]
pub struct Message {
    /// The name of this message's type on the timeline and in commands. For a client request, it is the operation's name. For a
    /// script's message, it is the body's `type` if that word occurs in the program's source, or else `message` or
    /// `answer`.
    message_kind: &'static str,
    pub body: Arc<Map<String, Json>>,
    /// The body as the sender's program had it, if it is small. The receiver then need not convert it back from JSON.
    #[serde(skip)]
    cached_value: CachedBodyValue,
    #[serde(skip)]
    packed: Option<Arc<Packed>>,
    /// The original sender, if an external program forwarded this message by putting another actor's ID in its `src` field. The
    /// receiving program sees that actor as the sender.
    #[serde(skip)]
    pub(crate) forwarded_from: Option<sim::ActorId>,
    #[serde(skip)]
    is_external: bool,
    /// The message's place in its connection, with `transport=tcp`.
    #[serde(skip)]
    pub(crate) sequence: Option<Sequence>,
}

impl Message {
    /// Creates a message that a node or a service sends. The timeline and commands name it by the body's `type` if that word
    /// occurs in the source of `program`. Otherwise they call it `answer` if it is a reply, and `message` if it is not.
    pub fn from_body(body: Map<String, Json>, program: &Program) -> Self {
        let named =
            body.get("type").and_then(Json::as_str).and_then(|kind| program.find_interned_source_word(kind));
        Self::new(named, body)
    }

    /// Creates a message with the given `body`. `kind` is the name of the message's type on the timeline and in commands. It
    /// defaults to `answer` for a body with `in_reply_to`, and to `message` otherwise.
    pub(crate) fn new(kind: Option<&'static str>, body: Map<String, Json>) -> Self {
        let usual = if body.contains_key("in_reply_to") { "answer" } else { "message" };
        Self {
            message_kind: kind.unwrap_or(usual),
            body: Arc::new(body),
            cached_value: CachedBodyValue(None),
            packed: None,
            forwarded_from: None,
            is_external: false,
            sequence: None,
        }
    }

    pub(crate) fn mark_sent_by_external_program(self, forwarded_from: Option<sim::ActorId>) -> Self {
        Self { forwarded_from, is_external: true, ..self }
    }

    /// Caches `value`, the unserialised form of the body, so that the receiver need not convert the body back from JSON. A value
    /// is not cached if it is large, or if a round trip through JSON would change it.
    pub(crate) fn with_cached_body_value(self, value: Option<Value>) -> Self {
        let cached_value = value.filter(|value| {
            value.size().bytes <= MAX_CACHED_BODY_BYTES && value.size().char_typed_value_count == 0
        });
        Self { cached_value: CachedBodyValue(cached_value), ..self }
    }

    pub(crate) fn with_packet(self, packet: python::Packet) -> Self {
        use sim::Message as _;
        let (in_reply_to, bytes, heap_bytes) = (self.in_reply_to(), self.bytes(), self.heap_bytes());
        Self {
            packed: Some(Arc::new(Packed {
                packet,
                in_reply_to,
                bytes,
                heap_bytes,
                digest: OnceLock::new(),
            })),
            ..self
        }
    }

    /// Makes `packet` this message's body, if the two are equal, or if they have the same shape and no copy of the message is left.
    /// Returns whether it did, after which the contents of `packet` are unspecified. The cached sizes stay valid, because
    /// they ignore scalar values.
    #[inline]
    pub(crate) fn try_repack(&mut self, packet: &mut python::Packet) -> bool {
        let Some(packed) = &mut self.packed else { return false };
        if packed.packet == *packet {
            return true;
        }
        if packed.packet.has_shape_of(packet)
            && let Some(packed) = Arc::get_mut(packed)
            && let Some(body) = Arc::get_mut(&mut self.body)
        {
            std::mem::swap(&mut packed.packet, packet);
            let mut scalars = packed.packet.scalars();
            body.values_mut().for_each(|value| replace_scalars(value, &mut scalars));
            packed.in_reply_to = body.get("in_reply_to").and_then(Json::as_u64);
            packed.digest.take();
            return true;
        }
        false
    }

    pub(crate) fn packet(&self) -> Option<&python::Packet> {
        self.packed.as_deref().map(|packed| &packed.packet)
    }

    /// Returns the message body as the map that the receiving node's handler is given.
    pub(crate) fn to_map(&self) -> lang::Map {
        let cached = self.cached_value.0.as_ref().and_then(Value::as_map);
        cached.cloned().unwrap_or_else(|| lang::Map::from_json(&self.body))
    }

    /// Creates a client request from `body`, adding the field `msg_id`. `function` names the operation, such as `read`, and
    /// becomes the message kind.
    pub fn client_request(function: &'static str, body: &Json, msg_id: u64) -> Self {
        let mut body = body.as_object().cloned().unwrap_or_default();
        body.insert("msg_id".to_owned(), msg_id.into());
        Self::new(Some(function), body)
    }

    /// Returns the `in_reply_to` field, if this is a response.
    pub fn in_reply_to(&self) -> Option<u64> {
        match &self.packed {
            Some(packed) => packed.in_reply_to,
            None => self.body.get("in_reply_to")?.as_u64(),
        }
    }

    /// Like the label, but with all the fields that a sentence has room for.
    pub(crate) fn long_label(&self) -> String {
        self.label_with_fields(self.body_type(), MAX_LONG_LABEL_CHARS).unwrap_or_else(|| self.label())
    }

    fn label_with_fields(&self, kind: &str, max_chars: usize) -> Option<String> {
        self.is_external.then(|| crate::external::label::label(kind, &self.body, max_chars))?
    }

    fn body_type(&self) -> &str {
        self.body.get("type").and_then(Json::as_str).unwrap_or(self.message_kind)
    }
}

impl sim::Message for Message {
    fn kind(&self) -> &'static str {
        self.message_kind
    }

    fn subtype(&self) -> Option<&str> {
        (self.message_kind == "answer").then(|| self.body_type())
    }

    fn program_body(&self) -> Option<String> {
        serde_json::to_string(&*self.body).ok()
    }

    fn trace_digest(&self, seed: u64) -> u64 {
        let compute = || {
            let mut digest = seed;
            sim::digest::mix_into_hash(&mut digest, self);
            digest
        };
        match self.packed.as_ref().map(|packed| packed.digest.get_or_init(|| (seed, compute()))) {
            Some(&(cached_seed, digest)) if cached_seed == seed => digest,
            _ => compute(),
        }
    }

    fn asks(&self) -> bool {
        self.in_reply_to().is_none()
    }

    /// The message's type and its first payload value: `broadcast 7`, `ok`. An external program's message with several
    /// values names the most telling: `vote term=3 granted=true`.
    fn label(&self) -> String {
        let kind = self.body_type();
        let kind = shorten::to_fit(if kind.ends_with("_ok") { "ok" } else { kind }, 40);
        if let Some(label) = self.label_with_fields(&kind, MAX_LABEL_CHARS) {
            return label;
        }
        // As a label, this option of a service's `cas` would read like its result.
        let is_payload = |key: &str| !ENVELOPE_FIELDS.contains(&key) && key != "create_if_not_exists";
        match self.body.iter().find(|(key, value)| is_payload(key) && !(value.is_null() && self.asks())) {
            // Without its name, any boolean would read like the outcome.
            Some(first @ (_, Json::Bool(_))) if kind != "error" => {
                let outcome = self
                    .body
                    .iter()
                    .find(|(key, value)| value.is_boolean() && OUTCOME_FIELDS.contains(&key.as_str()));
                let (key, value) = outcome.unwrap_or(first);
                format!("{kind} {}={value}", shorten::to_fit(key, MAX_LABEL_CHARS))
            }
            Some((_, value)) if kind != "error" => format!("{kind} {}", summarize_json_for_display(value)),
            _ => kind,
        }
    }

    fn detail(&self) -> String {
        shorten::to_fit(&serde_json::to_string(&*self.body).unwrap_or_default(), 1_500)
    }

    fn bytes(&self) -> u32 {
        if let Some(packed) = &self.packed {
            return packed.bytes;
        }
        u32::try_from(40 + estimate_object_json_len(&self.body)).unwrap_or(u32::MAX)
    }

    fn heap_bytes(&self) -> u32 {
        if let Some(packed) = &self.packed {
            return packed.heap_bytes;
        }
        let original = self.cached_value.0.as_ref().map_or(0, |value| value.size().bytes);
        u32::try_from(map_heap_bytes(&self.body) + original).unwrap_or(u32::MAX)
    }

    fn routine(&self) -> bool {
        self.message_kind == "heartbeat"
    }
}

/// Overwrites the numbers and booleans in `json`, in pre-order. Its objects are sorted by key, as a packet's are.
fn replace_scalars(json: &mut Json, scalars: &mut impl Iterator<Item = python::Value>) {
    match json {
        Json::Number(old) if let Some(python::Value::Int(new)) = scalars.next() => *old = new.into(),
        Json::Bool(old) if let Some(python::Value::Bool(new)) = scalars.next() => *old = new,
        Json::Array(items) => items.iter_mut().for_each(|item| replace_scalars(item, scalars)),
        Json::Object(fields) => fields.values_mut().for_each(|value| replace_scalars(value, scalars)),
        _ => {}
    }
}

/// Estimates the serialised size of an object's keys and values, in bytes.
fn estimate_object_json_len(map: &Map<String, Json>) -> usize {
    map.iter().map(|(key, value)| key.len() + 3 + estimate_json_len(value)).sum()
}

/// Estimates the serialised size of a value, in bytes.
fn estimate_json_len(value: &Json) -> usize {
    match value {
        Json::String(text) => text.len() + 3,
        Json::Array(list) => list.iter().map(estimate_json_len).sum::<usize>() + 2,
        Json::Object(map) => estimate_object_json_len(map) + 2,
        _ => 5,
    }
}

/// Estimates the heap memory of a JSON object, in bytes. The object is a B-tree, which allocates nodes of eleven entries each.
fn map_heap_bytes(map: &Map<String, Json>) -> u64 {
    let entries: u64 = map.iter().map(|(key, value)| 32 + key.len() as u64 + heap_bytes(value)).sum();
    640 * (map.len() as u64).div_ceil(11) + entries
}

fn heap_bytes(value: &Json) -> u64 {
    match value {
        Json::String(text) => 16 + text.len() as u64,
        Json::Array(items) => items.iter().map(|item| 32 + heap_bytes(item)).sum(),
        Json::Object(map) => map_heap_bytes(map),
        _ => 0,
    }
}

crate::deprecated::aliases!(message);

#[cfg(test)]
mod tests {
    use std::panic::{RefUnwindSafe, UnwindSafe};

    #[test]
    fn a_boolean_in_a_label_has_its_name() {
        let label =
            |body| sim::Message::label(&super::Message::new(None, serde_json::from_str(body).unwrap()));
        assert_eq!(label(r#"{"type": "reply", "heartbeat": false, "success": true}"#), "reply success=true");
        assert_eq!(label(r#"{"type": "sync", "full": false, "term": 2}"#), "sync full=false");
    }

    /// This fails if a dependency turns on serde_json's `preserve_order` feature.
    #[test]
    fn scalars_are_replaced_in_the_order_of_their_keys() {
        let mut json = serde_json::json!({"b": 0, "a": [0, false]});
        let scalars = [python::Value::Int(1), python::Value::Bool(true), python::Value::Int(2)];
        super::replace_scalars(&mut json, &mut scalars.into_iter());
        assert_eq!(json, serde_json::json!({"a": [1, true], "b": 2}));
    }

    #[test]
    fn messages_are_unwind_safe() {
        fn assert_unwind_safe<T: UnwindSafe + RefUnwindSafe>() {}
        assert_unwind_safe::<super::Message>();
    }
}
