//! The lab's invariants and coverage goals.

use super::Fact;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// Every later head or primary has every acknowledged write, provided that writes wait for all replicas.
    #[always]
    Durability,
    /// Each replica applies each write once, in the order assigned by the head or primary (van Renesse and Schneider
    /// 2004, section 3.1).
    #[always]
    UpdatePropagation,
    /// The manager removes the head, and its successor becomes the new head (section 3.1).
    #[sometimes]
    HeadRemoved,
    /// The manager removes a middle server, and its predecessor resends the writes that its successor is missing
    /// (section 3.1).
    #[sometimes]
    MiddleServerRemoved,
    /// The manager removes the tail, which commits every write that its predecessor has (section 3.1).
    #[sometimes]
    TailRemoved,
    /// A removed server rejoins as the last replica and copies the writes that it missed (section 3.1).
    #[sometimes]
    ServerRejoins,
    /// A replica with a dirty version asks the tail or primary which version is committed (Terrace and Freedman 2009,
    /// section 2.3).
    #[sometimes(when = Fact::VersionQuery { .. })]
    ReadNeedsVersionQuery,
    /// A replica stops serving reads because its lease has expired and it may have been removed.
    #[sometimes(when = Fact::NoLease)]
    ReadLeaseExpires,
    /// A server recognises a retried request and does not execute it again.
    #[sometimes(when = Fact::DuplicateDetected { .. })]
    DuplicateRequestDetected,
    /// A client gives up on a request without learning its outcome.
    #[sometimes(when = Fact::GaveUp { .. })]
    ClientGivesUp,
}
