//! Remembers the messages that a node has sent lately, so that few need converting to JSON. Heartbeats and broadcasts repeat a
//! body, and most other messages differ from an earlier one only in their numbers.

use crate::message::Message;
use python::Packet;

const REMEMBERED_MESSAGES: usize = 24;
/// The outbox does not count towards a node's memory, so it holds no large messages.
const MAX_REMEMBERED_BYTES: u64 = 128 << 10;

/// A clone starts empty, because a message that it shared could not be reused.
#[derive(Debug, Default)]
pub(super) struct Outbox {
    /// The most used come first.
    recent: Vec<Sent>,
    /// The body that is being sent.
    pub draft: Packet,
}

#[derive(Debug)]
struct Sent {
    /// Copied from the message's packet, so that a scan follows no pointers.
    fingerprint: u32,
    message: Message,
    size_bytes: u64,
}

impl Clone for Outbox {
    fn clone(&self) -> Self {
        Self::default()
    }
}

impl Outbox {
    /// Returns a recent message, updated to have the draft's body, and the size that the limits count for it.
    pub fn reuse_for_draft(&mut self) -> Option<(Message, u64)> {
        let draft = &mut self.draft;
        let index = self
            .recent
            .iter_mut()
            .position(|it| it.fingerprint == draft.fingerprint && it.message.try_repack(draft))?;
        self.recent.swap(index, index / 2);
        let sent = &self.recent[index / 2];
        Some((sent.message.clone(), sent.size_bytes))
    }

    /// Gives `message` the draft as its packet, and remembers it.
    pub fn remember(&mut self, message: Message, size_bytes: u64) -> Message {
        let message = message.with_packet(self.draft.clone());
        if size_bytes > MAX_REMEMBERED_BYTES {
            return message;
        }
        self.recent.truncate(REMEMBERED_MESSAGES - 1);
        let sent = Sent { fingerprint: self.draft.fingerprint, message: message.clone(), size_bytes };
        self.recent.insert(self.recent.len() / 2, sent);
        message
    }
}
