//! Connections like TCP between external programs, which `transport=tcp` selects.
//!
//! The kernel keeps each link in order and retransmits what it loses, but a partition, a crash or a command can still remove,
//! repeat or delay a message. The receiver treats that as a broken connection, so its program sees what a socket would show it.

use sim::prelude::*;

use crate::Context;

/// How messages travel between the nodes of an external program.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, sim::Choice)]
pub enum Transport {
    #[default]
    Datagram,
    Tcp,
}

/// A message's position in the stream between two nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Sequence {
    /// How often the sender and the receiver had started when the message was sent.
    starts: (u32, u32),
    number: u32,
}

/// What the receiver does with a message.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Arrival {
    InOrder,
    /// Earlier messages may have been lost, so the program must first be told that it has a new connection.
    Reconnected,
    /// The message belongs to a connection that has ended.
    Stale,
}

/// A node's connections since it last started.
#[derive(Clone, Debug, Default)]
pub(super) struct Connections {
    sent: SortedMap<ActorId, u32>,
    received: SortedMap<ActorId, Sequence>,
}

impl Connections {
    /// Numbers the next message to `to`. Returns `None` if it does not travel over a connection.
    pub fn send(&mut self, to: ActorId, context: &Context<'_>) -> Option<Sequence> {
        if !context.settings().has_connections() || !to.is_node() {
            return None;
        }
        let number = self.sent.get(&to).map_or(1, |number| number + 1);
        self.sent.insert(to, number);
        Some(Sequence { starts: (context.start_count(context.me()), context.start_count(to)), number })
    }

    pub fn receive(&mut self, from: ActorId, sequence: Sequence, context: &Context<'_>) -> Arrival {
        // A node may send before its peer has started for the first time.
        let starts = (sequence.starts.0, sequence.starts.1.max(1));
        let last = self.received.get(&from).copied().unwrap_or(Sequence { starts: (1, 1), number: 0 });
        let is_current = starts == (context.start_count(from), context.start_count(context.me()));
        if !is_current || last.starts == starts && sequence.number <= last.number {
            return Arrival::Stale;
        }
        self.received.insert(from, Sequence { starts, ..sequence });
        match last.starts == starts && sequence.number == last.number + 1 {
            true => Arrival::InOrder,
            false => Arrival::Reconnected,
        }
    }
}
