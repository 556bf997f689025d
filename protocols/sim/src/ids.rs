//! Identifiers for actors, events, messages, operations and syncs.

use serde::{Deserialize, Serialize};
use std::fmt;
use std::str::FromStr;

/// A node (`n1`, `n2`, …) or a client (`c1`, …). Numbers start at 1.
///
/// Nodes sort before clients, and by number among themselves.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct ActorId(u16);

/// The bit that is set in a client's ID.
const CLIENT_ID_FLAG: u16 = 0x8000;

impl ActorId {
    /// The `number`-th node, from 1.
    pub const fn node(number: u16) -> Self {
        Self(number & !CLIENT_ID_FLAG)
    }

    /// The `number`-th client, from 1.
    pub const fn client(number: u16) -> Self {
        Self(number | CLIENT_ID_FLAG)
    }

    /// Whether this is a client.
    pub const fn is_client(self) -> bool {
        self.0 & CLIENT_ID_FLAG != 0
    }

    /// Whether this is a node.
    pub const fn is_node(self) -> bool {
        !self.is_client()
    }

    /// The number in the ID, such as 3 for `n3` or `c3`.
    pub const fn number(self) -> u16 {
        self.0 & !CLIENT_ID_FLAG
    }

    /// The inverse of [`ActorId::raw`].
    pub(crate) const fn from_raw(raw: u16) -> Self {
        Self(raw)
    }

    /// The ID as one integer, for ordering events and hashing: the actor's number, with the top bit set for a client.
    pub const fn raw(self) -> u16 {
        self.0
    }
}

impl fmt::Display for ActorId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", if self.is_client() { 'c' } else { 'n' }, self.number())
    }
}

impl fmt::Debug for ActorId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// The error for a string that is not a valid actor ID.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("“{0}” is not a node or a client. Use n1, n2, … for nodes and c1, c2, … for clients")]
pub struct ParseActorIdError(pub String);

impl FromStr for ActorId {
    type Err = ParseActorIdError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let wrong = || ParseActorIdError(text.chars().take(20).collect());
        let (client, digits) = match text.as_bytes() {
            [b'n', ..] => (false, &text[1..]),
            [b'c', ..] => (true, &text[1..]),
            _ => return Err(wrong()),
        };
        if digits.is_empty() || !digits.bytes().all(|b| b.is_ascii_digit()) {
            return Err(wrong());
        }
        match digits.parse::<u16>() {
            Ok(number) if (1..CLIENT_ID_FLAG).contains(&number) => {
                Ok(if client { Self::client(number) } else { Self::node(number) })
            }
            _ => Err(wrong()),
        }
    }
}

macro_rules! number {
    ($(#[$doc:meta])* $name:ident) => {
        $(#[$doc])*
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize, Deserialize)]
        pub struct $name(pub u64);

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(f, "{}", self.0)
            }
        }
    };
}

number! {
    /// An event's index in the trace, from 0.
    EventId
}
number! {
    /// A message's sequence number in the run, from 0. It identifies the message in the trace and never affects event order.
    MessageId
}
number! {
    /// A client operation's sequence number in the run, from 0. Retries share their operation's ID.
    OperationId
}
number! {
    /// Identifies one fsync of a node's disk. Syncs complete in the order in which they were requested.
    SyncId
}

/// Narrows an event or message ID to 32 bits for storage. A trace would need a hundred gigabytes before this overflowed. The
/// sentinel `u64::MAX` survives a round trip through [`widen_id_to_u64`].
#[inline]
pub(crate) fn narrow_id_to_u32(number: u64) -> u32 {
    u32::try_from(number).unwrap_or(u32::MAX)
}

/// Widens an ID that [`narrow_id_to_u32`] produced back to 64 bits.
#[inline]
pub(crate) fn widen_id_to_u64(number: u32) -> u64 {
    if number == u32::MAX { u64::MAX } else { number.into() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn actors_print_and_parse() {
        for id in [ActorId::node(1), ActorId::node(100), ActorId::client(3)] {
            assert_eq!(id.to_string().parse(), Ok(id));
        }
        for wrong in ["", "n", "n0", "x1", "n1x", "n99999", "c-1", "n+1", "é1"] {
            assert!(wrong.parse::<ActorId>().is_err(), "{wrong}");
        }
        assert!(ActorId::node(9) < ActorId::client(1));
    }
}
