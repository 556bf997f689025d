//! The lab's invariants and coverage goals. Staleness is checked separately, from the clients' history.

use super::Fact;
use super::fact::StoreReadReason;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// A client never receives data that belongs to another tenant.
    #[always("answers stay with their customer")]
    TenantIsolation,
    /// A client that asks about one document never receives the contents of a different document.
    #[always("the answer is to the question")]
    RequestedDocumentReturned,
    /// A derived copy rejects a read because it has not heard from the store recently enough.
    #[sometimes("a copy says that it may be too old", when = Fact::Behind { .. })]
    SometimesReadRejectedAsStale,
    /// The cache rejects a fill because the document changed while the client was fetching it (Nishtala et al. 2013,
    /// section 3.2.1).
    #[sometimes("the cache does not keep a late answer", when = Fact::Refuses { .. })]
    SometimesStaleFillRejected,
    /// A client stops waiting for another client to fill the cache and reads from the store instead.
    #[sometimes("a client waits in vain for the cache", when = Fact::Fetches { why: StoreReadReason::FillWaitTimedOut, .. })]
    SometimesCacheFillWaitTimesOut,
    /// A derived copy ignores an update because a newer version arrived first.
    #[sometimes("a change comes too late for a copy", when = Fact::Late { .. })]
    SometimesOutdatedUpdateIgnored,
    /// The assistant reuses a cached answer for the same tenant and document version.
    #[sometimes("an answer is given again", when = Fact::Reuses { .. })]
    SometimesCachedAnswerReuse,
    /// The assistant switches to a new embedding model after re-embedding every document.
    #[sometimes("a new model takes over", when = Fact::Switches { .. })]
    SometimesEmbeddingModelSwitch,
    /// A client gives up on a request without learning its outcome.
    #[sometimes("a client gives up", when = Fact::GaveUp { .. })]
    SometimesClientGivesUp,
}
