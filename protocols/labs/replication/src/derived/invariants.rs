//! The lab's invariants and coverage goals. Staleness is checked separately, from the clients' history.

use super::Fact;
use super::fact::StoreReadReason;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// A client never receives data that belongs to another tenant.
    #[always]
    TenantIsolation,
    /// A client that asks about one document never receives the contents of a different document.
    #[always]
    CorrectRetrieval,
    /// A derived copy rejects a read because it has not heard from the store recently enough.
    #[sometimes(when = Fact::TooStale { .. })]
    ReadRejectedAsTooStale,
    /// The cache rejects a fill because the document changed while the client was fetching it (Nishtala et al. 2013,
    /// section 3.2.1).
    #[sometimes(when = Fact::FillRejected { .. })]
    CacheRejectsStaleFill,
    /// A client stops waiting for another client to fill the cache and reads from the store instead.
    #[sometimes(when = Fact::Fetches { why: StoreReadReason::FillWaitTimedOut, .. })]
    CacheTimeout,
    /// A derived copy ignores an update because a newer version arrived first.
    #[sometimes(when = Fact::Late { .. })]
    OutOfOrderUpdateIgnored,
    /// The assistant reuses a cached answer for the same tenant and document version.
    #[sometimes(when = Fact::Reuses { .. })]
    CachedAnswerReused,
    /// The assistant switches to a new embedding model after re-embedding every document.
    #[sometimes(when = Fact::Switches { .. })]
    ModelUpgraded,
    /// A client gives up on a request without learning its outcome.
    #[sometimes(when = Fact::GaveUp { .. })]
    ClientGivesUp,
}
