//! The lab's invariants and coverage goals.

use super::Fact;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// Every later head or primary has every acknowledged write, provided that writes wait for all replicas.
    #[always("an acknowledged write survives")]
    AckedWriteSurvives,
    /// Each replica applies each write once, in the order assigned by the head or primary (van Renesse and Schneider
    /// 2004, section 3.1).
    #[always("writes are taken once, in order")]
    ExactlyOnceInOrder,
    /// The manager removes the head, and its successor becomes the new head (section 3.1).
    #[sometimes("a head is removed")]
    SometimesHeadRemoval,
    /// The manager removes a middle server, and its predecessor resends the writes that its successor is missing
    /// (section 3.1).
    #[sometimes("a server in the middle is removed")]
    SometimesMiddleRemoval,
    /// The manager removes the tail, which commits every write that its predecessor has (section 3.1).
    #[sometimes("a tail is removed")]
    SometimesTailRemoval,
    /// A removed server rejoins as the last replica and copies the writes that it missed (section 3.1).
    #[sometimes("a server returns")]
    SometimesServerRejoin,
    /// A replica with a dirty version asks the tail or primary which version is committed (Terrace and Freedman 2009,
    /// section 2.3).
    #[sometimes("a read asks which version is committed", when = Fact::Asks { .. })]
    SometimesVersionQuery,
    /// A replica stops serving reads because its lease has expired and it may have been removed.
    #[sometimes("a lease runs out", when = Fact::LeaseExpired)]
    SometimesReadLeaseExpiry,
    /// A server recognises a retried request and does not execute it again.
    #[sometimes("a repeated request is recognised", when = Fact::Recognised { .. })]
    SometimesDuplicateRequest,
    /// A client gives up on a request without learning its outcome.
    #[sometimes("a client gives up", when = Fact::GaveUp { .. })]
    SometimesClientGivesUp,
}
