//! The lab's settings and potholes (injected bugs), and the time bounds derived from them.

use super::Invariant::{CorrectRetrieval, TenantIsolation};
use sim::lab::relation::Relation;
use sim::{ActorId, Span};

pub use super::fact::node_id_of;

/// The freshness guarantee for reads from derived copies.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum FreshnessPolicy {
    /// A copy serves reads only while it knows that its staleness is within the bound.
    Bounded,
    /// A copy serves reads only while it knows that its staleness is within the bound. In addition, a client reads from the store
    /// if a copy returns an older version of a document than the client has already seen.
    Session,
    /// A copy serves reads however stale it is, as most real systems do.
    Any,
}

#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// The number of clients. They are assigned to tenants in turn: c1 to the first, c2 to the second, and so on.
    #[count(4, 0..=16, "clients")]
    pub clients: u16,
    /// The number of tenants. No tenant may see another tenant's documents.
    #[count(2, 1..=4, "tenants")]
    pub tenants: u8,
    /// The number of documents per tenant.
    #[count(2, 1..=4, "documents")]
    pub documents: u8,
    /// How fresh reads from derived copies must be. “bounded” limits their staleness to max_staleness. “session” also
    /// ensures that a client never reads an older version than it has already seen. “any” allows arbitrarily stale
    /// reads.
    #[choice]
    #[live]
    pub freshness: FreshnessPolicy,
    /// How long a derived copy may keep serving reads after it last confirmed that it was up to date.
    #[span(1s, 10ms..=600s)]
    pub max_staleness: Span,
    /// How often a derived copy polls the store's change log.
    #[span(200ms, 10ms..=600s)]
    pub poll_interval: Span,
    /// How long a cache lease lasts. Meanwhile, other clients wait for the lease holder to fetch the document.
    #[span(10s, 10ms..=600s)]
    pub lease_ttl: Span,
    /// How long the assistant takes to generate an answer that it has not cached.
    #[span(50ms, 0ms..=10s)]
    pub generation_time: Span,
    /// How long the assistant takes to embed one document with a new model.
    #[span(200ms, 1ms..=600s)]
    pub embedding_time: Span,
    #[common(10ms)]
    pub latency_min: Span,
    #[common(20ms)]
    pub latency_max: Span,
    #[common]
    pub sync_min: Span,
    #[common]
    pub sync_max: Span,
    #[common]
    pub processing_time: Span,
    #[common]
    pub load: bool,
    #[common]
    pub think_time: Span,
    #[common(70)]
    pub reads_share: u64,
    #[common]
    pub timeout: Span,
    #[common]
    pub client_deadline: Span,
    #[potholes]
    pub potholes: Potholes,
}

/// The bugs that can be injected.
#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// The store writes a document and then notifies each derived copy once, instead of letting the copies read its
    /// change log. A lost notification is never recovered (DataHub issue 8295).
    #[breaks("Dual writes", "bounded-staleness", "convergent")]
    pub dual_write: bool,
    /// A derived copy assumes that it is up to date as long as no changes arrive. MySQL's Seconds_Behind_Source has the
    /// same flaw, and can show 0 when the network is slow.
    #[breaks("Assume freshness if no changes arrive", "bounded-staleness", "convergent")]
    pub silence_is_fresh: bool,
    /// The cache accepts any fill, even if the document changed while the client was fetching it (Nishtala et al. 2013,
    /// section 3.2.1).
    #[breaks("Cache fills without leases", "bounded-staleness", "convergent")]
    pub no_lease: bool,
    /// The cache compares versions instead of using leases, but a document's text and version are read separately.
    /// Stale text can be cached with a new version, and the invalidation then skips it (Meta 2022).
    #[breaks("Cache stale data under a new version", "bounded-staleness", "convergent")]
    pub non_atomic_version: bool,
    /// The index and the assistant apply changes in the order of arrival and ignore their versions, so a deleted
    /// document can reappear.
    #[breaks("Last update to arrive wins", "bounded-staleness", "convergent")]
    pub last_arrival_wins: bool,
    /// The assistant compares queries embedded by the new model with documents embedded by the old model. The vectors
    /// have the same length but belong to different spaces.
    #[breaks("Mixed embedding models", CorrectRetrieval, "bounded-staleness", "convergent")]
    pub mixed_models: bool,
    /// The assistant reuses a cached answer for any similar question, regardless of which tenant asks it.
    #[breaks("Answer cache shared across tenants", TenantIsolation, "bounded-staleness", "convergent")]
    pub shared_answer_cache: bool,
}

/// How many times a client retries a cache lookup, `CACHE_RETRY_INTERVAL` apart, before it reads from the store.
pub const MAX_LOOKUP_RETRIES: u32 = 10;
pub const CACHE_RETRY_INTERVAL: Span = Span::millis(50);

impl Settings {
    /// Returns the index of the tenant that `client` belongs to.
    pub fn tenant_index_of(&self, client: ActorId) -> u8 {
        let index = client.number().saturating_sub(1) % u16::from(self.tenants.max(1));
        u8::try_from(index).unwrap_or_default()
    }

    /// Returns the longest real time for which a derived copy may serve stale data: `max_staleness` plus 25 % and 1 ms. The margin
    /// allows for clock drift, because a copy measures `max_staleness` on its own clock, which may run 20 % slow.
    pub fn real_time_staleness_bound(&self) -> Span {
        Span(self.max_staleness.0 / 4 * 5) + Span::millis(1)
    }

    /// An upper bound on the time that the store needs to process simultaneous requests from all other actors.
    fn max_store_queue_delay(&self) -> Span {
        self.processing_time * (8 + 4 * u64::from(self.clients))
    }

    /// Returns an upper bound on a client's response time after all faults have healed. It allows for timeouts, for waiting while
    /// another client fills the cache, and for then querying the store. Fault injection can slow a disk by a factor of up to 100,
    /// so it also allows for one such slow fsync that is still in progress.
    pub fn max_recovery_time(&self) -> Span {
        let waits = (CACHE_RETRY_INTERVAL + self.latency_max * 2) * u64::from(MAX_LOOKUP_RETRIES);
        let store = self.latency_max * 2 + self.sync_max + self.max_store_queue_delay();
        self.timeout * 2 + waits + store * 2 + Span::millis(500).max(self.sync_max * 100)
    }

    /// Returns true if these settings let the lab guarantee that requests complete once faults have healed: the store keeps up
    /// with its load, and clients wait long enough for a response.
    pub fn can_guarantee_progress(&self) -> bool {
        self.progress_relations().iter().all(Relation::holds)
    }

    pub(super) fn progress_relations(&self) -> [Relation; 3] {
        [
            Relation::at_least(
                "timeout",
                self.timeout,
                "four times the store's queueing delay",
                self.max_store_queue_delay() * 4,
            ),
            Relation::at_least(
                "poll_interval",
                self.poll_interval,
                "100 × processing_time",
                self.processing_time * 100,
            ),
            Relation::at_least(
                "client_deadline",
                self.client_deadline,
                "the longest recovery time",
                self.max_recovery_time(),
            ),
        ]
    }
}
