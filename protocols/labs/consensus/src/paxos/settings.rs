//! The lab's settings and potholes, and the values derived from them.

use super::Invariant::{Agreement, PromisesKept};
use crate::requests::WorkloadMix;
use sim::{ActorId, Parameters, Span};

#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// The number of nodes. Each node is a proposer, an acceptor and a learner.
    #[count(5, 1..=9, "nodes")]
    pub nodes: u16,
    /// The number of clients of the key-value store. A client can send its requests to any node.
    #[count(3, 0..=12, "clients")]
    pub clients: u16,
    /// How long a node waits for another proposer to handle its requests before it starts its own ballot. The wait doubles
    /// after each rejection or timeout, up to four times this value.
    #[span(250ms, 5ms..=60s)]
    pub backoff: Span,
    /// How often the leader sends heartbeats, and how often a proposer resends unanswered messages.
    #[span(100ms, 2ms..=60s)]
    pub heartbeat: Span,
    /// A proposer contacts only a randomly chosen majority at first, and the remaining acceptors only if that fails.
    #[switch(off)]
    pub thrifty: bool,
    /// The leader announces a chosen value immediately instead of waiting for the next heartbeat.
    #[switch(on)]
    pub eager_announce: bool,
    #[common(10ms)]
    pub latency_min: Span,
    #[common(30ms)]
    pub latency_max: Span,
    #[common(2ms)]
    pub sync_min: Span,
    #[common(8ms)]
    pub sync_max: Span,
    #[common]
    pub processing_time: Span,
    #[common]
    pub load: bool,
    /// The number of keys that the background load uses. With a single key, that key is the shopping list.
    #[count(1, 1..=16, "keys")]
    pub keys: u16,
    #[common]
    pub think_time: Span,
    #[common]
    pub reads_share: u64,
    /// The share of background requests that are compare-and-set operations.
    #[count(15, 0..=100, "%")]
    pub cas_share: u64,
    /// How long a client waits for a response before it retries with another node.
    #[span(500ms, 5ms..=60s)]
    pub timeout: Span,
    #[common]
    pub client_deadline: Span,
    #[potholes]
    pub potholes: Potholes,
}

#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// An acceptor does not raise its promise when it accepts a value, so a late proposal from a lower ballot can overwrite
    /// that value.
    #[breaks("Accept without raising the promise", "linearizable", Agreement)]
    pub accept_without_promise: bool,
    /// A proposer counts promises for one of its earlier ballots towards the majority for its current ballot.
    #[breaks("Count stale promises", "linearizable", Agreement)]
    pub stale_promises: bool,
    /// A new leader proposes the first value that an acceptor reports instead of the value with the highest ballot.
    #[breaks("Adopt the first reported value", "linearizable", Agreement)]
    pub first_report: bool,
    /// An acceptor keeps its promise only in memory, so it forgets the promise in a crash.
    #[breaks("Promises not persisted", "linearizable", Agreement, PromisesKept)]
    pub forget_promise: bool,
    /// A rejected proposer immediately starts a higher ballot, and no node defers to another, so proposers keep preempting
    /// each other.
    #[breaks("Duelling proposers without backoff", "progress")]
    pub no_backoff: bool,
    /// An acceptor serves a prepare or accept request even if it has promised a higher ballot.
    #[breaks("Serve a lower ballot", "linearizable", Agreement, PromisesKept)]
    pub serve_lower_ballot: bool,
    /// An acceptor rejects a request from the very ballot that it has promised.
    #[breaks("Reject the promised ballot", "progress")]
    pub reject_equal_ballot: bool,
    /// An acceptor that has promised a ballot rejects all higher ballots.
    #[breaks("Reject a higher ballot", "progress")]
    pub reject_higher_ballot: bool,
    /// A new leader proposes its own value, even if a promise reports an accepted one.
    #[breaks("Ignore reported values", "linearizable", Agreement)]
    pub ignore_reports: bool,
    /// A new leader proposes the value that the most acceptors report instead of the value with the highest ballot.
    #[breaks("Adopt the most reported value", "linearizable", Agreement)]
    pub most_reported: bool,
    /// A proposer whose majority reports no value waits for one, instead of proposing its own.
    #[breaks("Wait for a reported value", "progress")]
    pub wait_for_report: bool,
}

/// The maximum number of times that the backoff doubles.
const MAX_BACKOFF_DOUBLINGS: u32 = 2;

impl Settings {
    /// Builds the settings from `parameters`. If the automatic workload is on and an enabled pothole (injected bug) needs
    /// competing ballots, overrides some settings so that the bug can occur. For example, it shortens the wait before a node
    /// starts its own ballot.
    pub fn of(parameters: &Parameters) -> Self {
        let mut settings = Self::read(parameters);
        let Potholes { accept_without_promise, stale_promises, .. } = settings.potholes;
        if settings.load && (accept_without_promise || stale_promises) {
            // Both bugs need competing ballots, so make nodes start their own ballots sooner.
            settings.backoff = settings.backoff.min(Span::millis(40));
            settings.think_time = settings.think_time.min(Span::millis(50));
        }
        if settings.load && accept_without_promise {
            // This bug needs an acceptor that accepts in a ballot whose prepare request it never received.
            settings.thrifty = true;
            settings.eager_announce = false;
            settings.heartbeat = settings.heartbeat.max(Span::secs(1));
        }
        settings
    }

    pub fn node_ids(&self) -> impl Iterator<Item = ActorId> + Clone + use<> {
        (1..=self.nodes).map(ActorId::node)
    }

    pub fn majority(&self) -> usize {
        usize::from(self.nodes) / 2 + 1
    }

    /// Returns how long a proposer waits before it retries after `failed_attempts` consecutive failures, before random jitter is
    /// added. The wait doubles with each failure, up to a limit.
    pub fn backoff_after(&self, failed_attempts: u32) -> Span {
        self.backoff * (1 << failed_attempts.min(MAX_BACKOFF_DOUBLINGS))
    }

    /// The longest possible backoff, including jitter.
    pub fn max_backoff(&self) -> Span {
        self.backoff_after(MAX_BACKOFF_DOUBLINGS) * 2
    }

    /// An upper bound on a request's latency in a fault-free cluster that has no leader yet. It covers the request, its
    /// forwarding, both Paxos phases, three fsyncs, announcing the chosen value and the response. It adds heartbeat intervals if
    /// the proposer contacts only a majority at first (`thrifty` on), or announces chosen values only with heartbeats (`eager_announce`
    /// off).
    pub fn max_request_latency(&self) -> Span {
        let waits = u64::from(self.thrifty) * 4 + u64::from(!self.eager_announce);
        self.latency_max * 8 + self.sync_max * 3 + self.processing_time * 12 + self.heartbeat * waits
    }

    pub fn workload_mix(&self) -> WorkloadMix {
        WorkloadMix { clients: self.clients, keys: self.keys, reads: self.reads_share, swaps: self.cas_share }
    }
}
