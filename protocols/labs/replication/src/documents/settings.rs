//! The lab's settings and potholes (injected bugs), and the time bounds derived from them.

use super::Invariant::*;
use super::device::MAX_CHANGES_PER_BATCH;
use sim::lab::relation::Relation;
use sim::{ActorId, Span};

/// The settings of a run.
#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// The number of devices that share the document. Each has its own user: c1 works on n1, c2 on n2, and so on.
    #[count(3, 1..=8, "devices")]
    pub nodes: u16,
    /// How often a device sends its version vector to the others, so that they can send the changes that it lacks.
    #[span(500ms, 10ms..=60s)]
    pub sync_interval: Span,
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
    #[common(400ms)]
    pub think_time: Span,
    #[common(10)]
    pub reads_share: u64,
    #[common(400ms)]
    pub timeout: Span,
    #[common(3s)]
    pub client_deadline: Span,
    /// With the pothole expire_tombstones, how long a device keeps a tombstone.
    #[span(3s, 100ms..=600s)]
    pub tombstone_ttl: Span,
    #[potholes]
    pub potholes: Potholes,
}

/// The bugs that can be injected.
#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// Devices exchange the whole document and keep whichever copy was modified last, instead of merging the copies.
    #[breaks("Newest file wins", NoLostEdits, NoResurrection, Convergent, CausalOverwrites)]
    pub newest_file_wins: bool,
    /// Of two values for a key, devices keep the one with the later wall-clock timestamp, even though their clocks are
    /// skewed.
    #[breaks("Last write wins by wall clock", CausalOverwrites)]
    pub winner_by_wall_clock: bool,
    /// Items inserted at the same position are ordered by timestamp, newest first, as in RGA. Concurrent runs of
    /// insertions can then interleave.
    #[breaks("Order insertions newest first", NonInterleaving)]
    pub insert_newest_first: bool,
    /// A device discards a tombstone after a fixed time, even if other devices have not received the deletion.
    #[breaks("Expire tombstones by age", NoResurrection, Convergent)]
    pub expire_tombstones: bool,
    /// A device sends a change before syncing it to disk, so after a crash it can reuse that change's ID for a
    /// different change.
    #[breaks("Send changes before fsync", Convergent, NoLostEdits, NoResurrection, CausalOverwrites)]
    pub send_before_durable: bool,
    /// A device applies each change as soon as it arrives, even if the changes that it depends on are missing.
    #[breaks("Apply changes out of causal order", Causal, Convergent, NoResurrection)]
    pub no_causal_delivery: bool,
    /// A device sends each change only once, and lost changes are never requested again.
    #[breaks("No retransmission", EventualDelivery)]
    pub send_once: bool,
}

impl Settings {
    pub fn device_ids(&self) -> impl Iterator<Item = ActorId> + Clone + use<> {
        (1..=self.nodes).map(ActorId::node)
    }

    /// An upper bound on the response time without faults: a round trip, fsyncs and processing.
    fn max_response_time(&self) -> Span {
        self.latency_max * 2 + self.sync_max * 4 + self.processing_time * 8
    }

    /// Returns true if these settings allow the lab to guarantee liveness. Devices must process messages fast enough for their
    /// load, and users must wait long enough for a response before they give up.
    pub fn can_guarantee_progress(&self) -> bool {
        self.progress_relations().iter().all(Relation::holds)
    }

    pub(super) fn progress_relations(&self) -> [Relation; 4] {
        let burst = self.processing_time * (u64::from(self.nodes) * 16);
        [
            Relation::at_least(
                "sync_interval",
                self.sync_interval,
                "the time to process a burst of messages",
                burst,
            ),
            Relation::at_least(
                "think_time",
                self.think_time,
                "the time to process a burst of messages",
                burst,
            ),
            Relation::at_least("timeout", self.timeout, "the time to process a burst of messages", burst),
            Relation::at_least(
                "client_deadline",
                self.client_deadline,
                "timeout plus the longest response time",
                self.max_response_time() + self.timeout,
            ),
        ]
    }

    /// Returns the longest time that an fsync can take, which is 100 times the normal maximum. An fsync that starts during a
    /// slow-disk fault stays that slow even after the fault heals.
    fn slowest_fsync(&self) -> Span {
        self.sync_max * 100
    }

    /// Returns an upper bound on the time that devices need to converge after all faults have healed, if no device lacks more
    /// than `missing_change_count` changes.
    pub fn max_convergence_time(&self, missing_change_count: u64) -> Span {
        let round_trips = missing_change_count / MAX_CHANGES_PER_BATCH as u64 + 4;
        self.slowest_fsync() + self.sync_interval * 2 + self.max_response_time() * round_trips + Span::secs(1)
    }

    /// Returns an upper bound on the time from when all faults have healed until a user gets a response. It includes the time for
    /// the user to give up on a request that was already pending.
    pub fn max_recovery_time(&self) -> Span {
        self.slowest_fsync()
            + self.client_deadline
            + self.timeout * 2
            + self.max_response_time() * 2
            + Span::secs(1)
    }
}
