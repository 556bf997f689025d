//! The contents of a consistent-hashing ring.

use super::{DiagramItem, Grid};

/// A circle of hash values, which grow clockwise from the top. A token owns the arc that ends at it.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct TokenRing {
    /// The servers' tokens, sorted by position.
    pub tokens: Vec<RingToken>,
    /// The keys or shards, sorted by position.
    pub keys: Vec<RingKey>,
    /// The heading in the middle of the ring, such as `4 of 24 shards moved`.
    pub summary: DiagramItem,
    /// A small table below that heading.
    pub table: Grid,
    /// Whether the picture is about the walk from its first key to the furthest token that is not faint, and not about who owns
    /// the arcs.
    pub shows_walk: bool,
}

/// One of a server's positions on a [`TokenRing`].
#[derive(Clone, Debug, PartialEq)]
pub struct RingToken {
    /// The position, as a share of 2^32.
    pub position: u32,
    /// The server's name and colour.
    pub item: DiagramItem,
    /// What the latest change of membership did to the token.
    pub change: TokenChange,
}

/// What a change of membership did to a token.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TokenChange {
    /// It was there before.
    Unchanged,
    /// Its server joined.
    Added,
    /// Its server left, so it no longer owns an arc.
    Removed,
}

/// A key or a shard on a [`TokenRing`].
#[derive(Clone, Debug, PartialEq)]
pub struct RingKey {
    /// The position, as a share of 2^32.
    pub position: u32,
    /// The key's name, in its owner's colour.
    pub item: DiagramItem,
    /// A few words beside the name, such as `n4 → n6`. A key that has them stands out.
    pub caption: String,
}
