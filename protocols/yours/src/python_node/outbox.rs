//! Remembers the messages that a node has sent lately. Heartbeats and broadcasts repeat the same body, which is then converted to JSON
//! only once.

use crate::message::Message;
use python::Packet;

const REMEMBERED_MESSAGES: usize = 6;

#[derive(Clone, Debug, Default)]
pub(super) struct Outbox {
    /// Each message has a packet, and comes with the size that the limits count for it.
    recent: Vec<(Message, u64)>,
    oldest: usize,
    /// The body that is being sent.
    pub draft: Packet,
}

impl Outbox {
    pub fn find_draft(&self) -> Option<&(Message, u64)> {
        self.recent.iter().find(|(message, _)| message.packet() == Some(&self.draft))
    }

    /// Gives `message` the draft as its packet, and remembers it.
    pub fn remember(&mut self, message: Message, size_bytes: u64) -> Message {
        let message = message.with_packet(self.draft.clone());
        if self.recent.len() < REMEMBERED_MESSAGES {
            self.recent.push((message.clone(), size_bytes));
        } else {
            self.recent[self.oldest] = (message.clone(), size_bytes);
            self.oldest = (self.oldest + 1) % REMEMBERED_MESSAGES;
        }
        message
    }
}
