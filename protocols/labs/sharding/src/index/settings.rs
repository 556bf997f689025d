//! The lab's settings and potholes, and the values derived from them.

use super::Invariant;
use sim::lab::relation::Relation;
use sim::{ActorId, Span};

/// The settings of a run.
#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// Number of index servers. Each one holds the whole index in memory.
    #[count(3, 1..=6, "nodes")]
    pub index_servers: u16,
    /// Number of storage servers, which depend on the index for their membership data.
    #[count(9, 1..=24, "nodes")]
    pub storage_servers: u16,
    /// Number of clients.
    #[count(4, 0..=12, "clients")]
    pub clients: u16,
    /// How long an index server takes to load the index from disk when it starts.
    #[span(1s, 1ms..=600s)]
    pub load_time: Span,
    /// How long an index server takes to process one lookup. In a real system this grows with the size of the
    /// membership data.
    #[span(80ms, 1ms..=10s)]
    #[live]
    pub lookup_time: Span,
    /// Maximum number of lookups that can be queued at one index server.
    #[count(6, 1..=1_000, "questions")]
    pub queue_limit: u16,
    /// Makes index servers drop queued lookups whose responses would arrive too late.
    #[switch(off)]
    #[live]
    pub load_shedding: bool,
    /// Makes storage servers query the index for every client request instead of holding a lease, as in S3. An index
    /// outage then affects clients immediately.
    #[switch(off)]
    pub on_path: bool,
    /// How long a storage server may serve clients after a successful lookup, counted from when it sent the lookup.
    #[span(4s, 10ms..=600s)]
    pub lease: Span,
    /// How long a storage server waits for the response to a lookup before it retries.
    #[span(200ms, 1ms..=60s)]
    #[live]
    pub timeout: Span,
    /// Maximum delay before a storage server retries a lookup. Each delay is random (full jitter), below a limit that
    /// doubles up to this value.
    #[span(1s, 0s..=600s)]
    #[live]
    pub backoff: Span,
    /// Makes clients generate requests automatically, in addition to any that you send.
    #[switch(on)]
    pub requests: bool,
    /// Average time that a client waits between a response and its next request.
    #[span(100ms, 1ms..=600s)]
    pub think_time: Span,
    /// How long a client keeps retrying before its request fails.
    #[span(500ms, 1ms..=600s)]
    pub client_deadline: Span,
    #[common(5ms)]
    pub latency_min: Span,
    #[common(15ms)]
    pub latency_max: Span,
    #[potholes]
    pub potholes: Potholes,
}

/// The bugs that can be injected.
#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// The operator console restarts index servers immediately, however many are already down.
    #[breaks("Restart all index servers at once", Invariant::RollingRestart, "progress")]
    pub restart_all_at_once: bool,
    /// After a timeout, a storage server retries immediately and sends its lookup to every index server.
    #[breaks("Retry without backoff", "progress")]
    pub no_backoff: bool,
    /// A storage server keeps serving until its expiry timer fires, without checking the clock. After a pause, that
    /// timer fires late.
    #[breaks("Lease expiry relies on a timer", Invariant::ValidLease)]
    pub timer_trusted: bool,
}

impl Settings {
    /// The operator console's node.
    pub const CONSOLE_NODE: ActorId = ActorId::node(1);

    pub fn index_server_ids(&self) -> impl ExactSizeIterator<Item = ActorId> + use<> {
        (2..self.index_servers + 2).map(ActorId::node)
    }

    pub fn storage_server_ids(&self) -> impl ExactSizeIterator<Item = ActorId> + use<> {
        (self.index_servers + 2..self.index_servers + self.storage_servers + 2).map(ActorId::node)
    }

    /// Whether this node is an index server.
    pub fn is_index_server(&self, actor: ActorId) -> bool {
        self.index_server_ids().any(|index| index == actor)
    }

    /// Whether the index servers have enough capacity for the lab to guarantee progress.
    ///
    /// With leases, a lookup must fit in its timeout. Also, with one index server down, the rest must be able to handle each of two
    /// loads: three times the normal rate of lease renewals, and the rate of retries under backoff.
    ///
    /// With a lookup per request (`on_path`), the index must answer the lookups of all clients within a client's retry timeout.
    pub fn can_guarantee_progress(&self) -> bool {
        self.think_time <= Span::secs(1) && self.progress_relations().iter().all(Relation::holds)
    }

    pub(super) fn progress_relations(&self) -> Vec<Relation> {
        if self.on_path {
            // Allow for each client's current lookup and one that it has abandoned.
            let lookup = self.lookup_time * (u64::from(self.clients) * 2) + self.latency_max * 4;
            let retry = self.client_retry_timeout();
            return vec![
                Relation::at_least("a client's retry timeout", retry, "the longest lookup", lookup),
                Relation::at_least("client_deadline", self.client_deadline, "two retry timeouts", retry * 2),
            ];
        }
        let remaining_servers = u64::from(self.index_servers).saturating_sub(1).max(1);
        let renewals =
            Span((u64::from(self.storage_servers) * self.lookup_time.0).div_ceil(remaining_servers));
        vec![
            Relation::at_least(
                "timeout",
                self.timeout,
                "lookup_time + 2 × latency_max",
                self.lookup_time + self.latency_max * 2,
            ),
            Relation::at_least(
                "a third of the renewal interval",
                Span(self.lease.0 / 6),
                "the time to renew every lease",
                renewals,
            ),
            Relation::at_least(
                "the mean retry interval",
                Span(self.timeout.0 + self.backoff.0 / 2),
                "the time to renew every lease",
                renewals,
            ),
            Relation::at_least(
                "client_deadline",
                self.client_deadline,
                "6 × latency_max",
                self.latency_max * 6,
            ),
        ]
    }

    /// How long a client waits before it retries at another storage server.
    pub fn client_retry_timeout(&self) -> Span {
        let index = if self.on_path { self.latency_max * 2 + self.timeout } else { Span::ZERO };
        self.latency_max * 2 + index + Span::millis(50)
    }

    /// The time within which a client must get a response after all faults heal. It allows for an index server to load the index
    /// and drain a full queue, for a storage server to back off and time out twice, and for the client to give up on one request
    /// and send the next.
    pub fn max_recovery_time(&self) -> Span {
        let queue_delay = self.lookup_time * u64::from(self.queue_limit);
        self.load_time
            + self.backoff * 2
            + queue_delay
            + self.timeout * 2
            + self.client_deadline
            + self.think_time * 2
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::Parameters;

    fn settings(set: &[&str]) -> Settings {
        let mut parameters = Parameters::defaults(Settings::PARAMETERS);
        set.iter().for_each(|assignment| parameters.assign(assignment).unwrap());
        Settings::read(&parameters)
    }

    #[test]
    fn an_undersized_index_does_not_guarantee_progress() {
        let plain = settings(&[]);
        assert!(
            plain.can_guarantee_progress() && plain.max_recovery_time() < Span::secs(6),
            "{}",
            plain.max_recovery_time()
        );
        for set in [
            &["storage_servers=24"][..],
            &["lookup_time=1s"],
            &["timeout=100ms"],
            &["backoff=0s"],
            &["index_servers=1"],
        ] {
            assert!(!settings(set).can_guarantee_progress(), "{set:?}");
        }
        assert!(settings(&["no_backoff=on"]).can_guarantee_progress());
    }

    #[test]
    fn node_ids_are_assigned_by_role() {
        let settings = settings(&[]);
        let index: Vec<u16> = settings.index_server_ids().map(ActorId::number).collect();
        assert_eq!((index, settings.storage_server_ids().count()), (vec![2, 3, 4], 9));
        assert!(settings.is_index_server(ActorId::node(4)) && !settings.is_index_server(ActorId::node(5)));
        assert!(!settings.is_index_server(Settings::CONSOLE_NODE));
    }
}
