//! Packs the messages that a node sends to other nodes. Anything unusual is left to the conversion to JSON, which reports errors.

use crate::actors::message::Message;
use crate::actors::message::sizes::{Sizes, VALUE_BYTES};
use crate::languages::program::Program;
use python::{Machine, Packet, Token, Value};

const MAX_REMEMBERED_KINDS: usize = 16;

/// A clone starts empty, which keeps snapshots small.
#[derive(Debug, Default)]
pub(super) struct Outbox {
    /// The body that is being sent.
    draft: Option<Packet>,
    /// Heartbeats and broadcasts repeat a body, and then share this message.
    last: Option<(Message, u64)>,
    /// The types of earlier messages, which are quicker to search than all the words of the program.
    kinds: Vec<&'static str>,
}

impl Clone for Outbox {
    fn clone(&self) -> Self {
        Self::default()
    }
}

impl Outbox {
    /// Returns the message with this body, and the size that the limits count for it.
    pub fn message(&mut self, machine: &Machine, program: &Program, body: Value) -> Option<(Message, u64)> {
        self.pack(machine, body)?;
        self.finish_draft(program)
    }

    /// Like [`Self::message`], for the response to the request with this type and ID.
    pub fn response(
        &mut self,
        machine: &Machine,
        program: &Program,
        body: Value,
        (request_type, id): (&str, i64),
    ) -> Option<(Message, u64)> {
        let (draft, mut has_type) = (self.pack(machine, body)?, false);
        for (key, _) in draft.fields() {
            match key {
                "src" | "in_reply_to" => return None,
                _ => has_type |= key == "type",
            }
        }
        let size_bytes = Sizes::of_packet(draft).metered + VALUE_BYTES;
        if !has_type {
            draft.insert_text("type", &[request_type, "_ok"].concat());
        }
        draft.insert_int("in_reply_to", id);
        self.finish_draft(program).map(|(message, _)| (message, size_bytes))
    }

    fn pack(&mut self, machine: &Machine, body: Value) -> Option<&mut Packet> {
        let draft = self.draft.get_or_insert_with(|| machine.new_packet());
        machine.pack(body, draft).then_some(draft)
    }

    fn finish_draft(&mut self, program: &Program) -> Option<(Message, u64)> {
        let draft = self.draft.as_ref()?;
        if self.last.as_ref().is_none_or(|(last, _)| last.packet() != Some(draft)) {
            let (mut body_type, mut in_reply_to) = (None, None);
            for field in draft.fields() {
                match field {
                    ("type", Token::Text(text)) => body_type = Some(text),
                    ("in_reply_to", Token::Int(id @ 0..)) => in_reply_to = Some(id.unsigned_abs()),
                    ("in_reply_to", _) => return None,
                    _ => {}
                }
            }
            let (kind, sizes) = (find_kind(&mut self.kinds, program, body_type?), Sizes::of_packet(draft));
            self.last = Some((Message::from_packet(kind, draft.clone(), in_reply_to, sizes), sizes.metered));
        }
        self.last.clone()
    }
}

fn find_kind(known: &mut Vec<&'static str>, program: &Program, body_type: &str) -> Option<&'static str> {
    if let Some(&kind) = known.iter().find(|kind| **kind == body_type) {
        return Some(kind);
    }
    let kind = program.find_interned_source_word(body_type)?;
    if known.len() < MAX_REMEMBERED_KINDS {
        known.push(kind);
    }
    Some(kind)
}
