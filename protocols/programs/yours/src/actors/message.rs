//! Messages with JSON bodies in Maelstrom's format: `{"type": "broadcast", "message": 7}`.

mod packed;
pub(crate) mod sizes;

use crate::display::whiteboard::Labels;
use crate::external::connections::Sequence;
use crate::languages::program::Program;
use crate::languages::rhai as lang;
use crate::languages::rhai::Value;
use crate::languages::value_conversion::summarize_json_for_display;
use packed::Packed;
use serde::ser::SerializeStruct;
use serde_json::{Map, Value as Json};
use sim::debug::SendCall;
use sim::prelude::*;
use sizes::Sizes;
use std::panic::{RefUnwindSafe, UnwindSafe};
use text::shorten;

/// The fields of a message body that Maelstrom's protocol defines. All other fields are payload.
pub(crate) const ENVELOPE_FIELDS: [&str; 3] = ["type", "msg_id", "in_reply_to"];

/// The length of an external program's message label on the canvas, and in a sentence.
const MAX_LABEL_CHARS: usize = 34;
const MAX_LONG_LABEL_CHARS: usize = 160;
/// Common names for the field that says whether a request succeeded.
const OUTCOME_FIELDS: [&str; 5] = ["accepted", "granted", "ok", "success", "vote_granted"];

/// The size of a message without its body, in bytes.
const HEADER_BYTES: u64 = 38;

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

#[derive(Clone, Debug)]
pub struct Message {
    /// The name of this message's type on the timeline and in commands. For a client request, it is the operation's name. For a
    /// script's message, it is the body's `type` if that word occurs in the program's source, or else `message` or
    /// `answer`.
    message_kind: &'static str,
    // This is empty if the message is packed. Only a node receives such a message, so no other crate sees one.
    pub body: Arc<Map<String, Json>>,
    /// The body as the sender's program had it, if it is small. The receiver then need not convert it back from JSON.
    cached_value: CachedBodyValue,
    packed: Option<Arc<Packed>>,
    /// The original sender, if an external program forwarded this message by putting another actor's ID in its `src` field. The
    /// receiving program sees that actor as the sender.
    pub(crate) forwarded_from: Option<sim::ActorId>,
    is_external: bool,
    /// The message's place in its connection, with `transport=tcp`.
    pub(crate) sequence: Option<Sequence>,
    /// The event and the number of its [`SendCall`], packed because every message has them.
    send_call: Option<(u32, u32)>,
    /// The sender's `LABELS`.
    pub(crate) labels: Option<Arc<Labels>>,
}

impl Serialize for Message {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut message = serializer.serialize_struct("Message", 2)?;
        message.serialize_field("message_kind", self.message_kind)?;
        message.serialize_field("body", self.fields())?;
        message.end()
    }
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
        Self {
            message_kind: kind.unwrap_or_else(|| default_kind(body.contains_key("in_reply_to"))),
            body: Arc::new(body),
            cached_value: CachedBodyValue(None),
            packed: None,
            forwarded_from: None,
            is_external: false,
            sequence: None,
            send_call: None,
            labels: None,
        }
    }

    pub(crate) fn set_send_call(&mut self, event: sim::EventId, number: u32) {
        self.send_call = u32::try_from(event.0).ok().map(|event| (event, number));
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

    /// Like [`Self::new`], for a message between two Python nodes. The last two arguments describe the packet.
    pub(crate) fn from_packet(
        kind: Option<&'static str>,
        packet: python::Packet,
        in_reply_to: Option<u64>,
        sizes: Sizes,
    ) -> Self {
        let mut message = Self::new(kind.or(Some(default_kind(in_reply_to.is_some()))), Map::new());
        message.packed = Some(Arc::new(Packed::new(packet, in_reply_to, sizes)));
        message
    }

    /// The body, whether or not it is packed.
    pub(crate) fn fields(&self) -> &Map<String, Json> {
        self.packed.as_deref().map_or(&*self.body, Packed::json)
    }

    fn sizes(&self) -> Sizes {
        self.packed.as_ref().map_or_else(|| Sizes::of_json(&self.body), |packed| packed.sizes)
    }

    pub(crate) fn packet(&self) -> Option<&python::Packet> {
        self.packed.as_deref().map(|packed| &packed.packet)
    }

    /// Returns the message body as the map that the receiving node's handler is given.
    pub(crate) fn to_map(&self) -> lang::Map {
        let cached = self.cached_value.0.as_ref().and_then(Value::as_map);
        cached.cloned().unwrap_or_else(|| lang::Map::from_json(self.fields()))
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
        let kind = self.packed.as_deref().map_or_else(|| self.body.get("type")?.as_str(), Packed::body_type);
        kind.unwrap_or(self.message_kind)
    }
}

impl sim::Message for Message {
    fn kind(&self) -> &'static str {
        self.message_kind
    }

    fn subtype(&self) -> Option<&str> {
        // The trace records every response as `answer`, and a request under the name of its operation.
        let may_differ = matches!(self.message_kind, "answer" | "add" | "assign");
        may_differ.then(|| self.body_type()).filter(|body_type| *body_type != self.message_kind)
    }

    fn program_body(&self) -> Option<String> {
        serde_json::to_string(self.fields()).ok()
    }

    fn write_body(&self, writer: &mut sim::debug::TreeWriter<'_>) {
        writer.serialize(self.fields());
    }

    fn send_call(&self) -> Option<SendCall> {
        self.send_call.map(|(event, number)| SendCall { event: sim::EventId(event.into()), number })
    }

    fn trace_digest(&self, mut seed: u64) -> u64 {
        sim::trace::digest::mix_into_hash(&mut seed, self.message_kind);
        if let Some(packed) = &self.packed {
            return packed.mix_into_hash(seed);
        }
        sim::trace::digest::mix_into_hash(&mut seed, &*self.body);
        seed
    }

    fn asks(&self) -> bool {
        self.in_reply_to().is_none()
    }

    /// The message's type and its first payload value: `broadcast 7`, `ok`. An external program's message with several
    /// values names the most telling: `vote term=3 granted=true`.
    fn label(&self) -> String {
        let kind = self.body_type();
        let labels = self.labels.as_ref().filter(|labels| labels.has(kind));
        if let Some(label) = labels.and_then(|labels| labels.message(kind, &self.to_map().into())) {
            return label;
        }
        let kind = shorten::to_fit(if kind.ends_with("_ok") { "ok" } else { kind }, 40);
        if let Some(label) = self.label_with_fields(&kind, MAX_LABEL_CHARS) {
            return label;
        }
        // As a label, this option of a service's `cas` would read like its result.
        let is_payload = |key: &str| !ENVELOPE_FIELDS.contains(&key) && key != "create_if_not_exists";
        match self.fields().iter().find(|(key, value)| is_payload(key) && !(value.is_null() && self.asks())) {
            // Without its name, any boolean would read like the outcome.
            Some(first @ (_, Json::Bool(_))) if kind != "error" => {
                let outcome = self
                    .fields()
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
        shorten::to_fit(&serde_json::to_string(self.fields()).unwrap_or_default(), 1_500)
    }

    fn bytes(&self) -> u32 {
        u32::try_from(HEADER_BYTES + self.sizes().serialized).unwrap_or(u32::MAX)
    }

    fn heap_bytes(&self) -> u32 {
        let original = self.cached_value.0.as_ref().map_or(0, |value| value.size().bytes);
        u32::try_from(self.sizes().heap + original).unwrap_or(u32::MAX)
    }

    fn routine(&self) -> bool {
        self.message_kind == "heartbeat"
    }
}

fn default_kind(is_response: bool) -> &'static str {
    if is_response { "answer" } else { "message" }
}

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

    #[test]
    fn messages_are_unwind_safe() {
        fn assert_unwind_safe<T: UnwindSafe + RefUnwindSafe>() {}
        assert_unwind_safe::<super::Message>();
    }
}
