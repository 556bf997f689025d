//! The lab's settings, its injectable bugs, and the bounds derived from them.

use super::Invariant::*;
use super::Post;
use super::post::SortKey;
use crate::sync::{max_relative_drift_ppb, scale_by_ppb};
use sim::environment::clock::InherentClockError;
use sim::lab::relation::Relation;
use sim::prelude::*;

pub use super::post::PostSortOrder;

/// How wall clocks are corrected: by slewing small errors and stepping large ones, or by stepping all errors.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum ClockCorrectionPolicy {
    Slew,
    Step,
}

/// The settings of a run. [`Settings::of`] converts `drift` and `slew_rate` from ppm to parts per billion.
#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// The number of servers that host the message board, not counting the time server, n1.
    #[count(3, 1..=6, "nodes")]
    pub servers: u16,
    /// The number of clients that post, read and pin.
    #[count(3, 0..=12, "clients")]
    pub clients: u16,
    /// How often each server synchronises with the time server.
    #[span(1s, 50ms..=60s)]
    pub poll_interval: Span,
    /// Twice the maximum drift that any clock is assumed to have. Between synchronisations, uncertainty grows at this
    /// rate, plus a small margin because a slow clock undercounts elapsed time.
    #[count(2000, 0..=100_000, "ppm")]
    pub uncertainty_rate: i64,
    /// The maximum natural drift of a server's clock. It is capped at half of uncertainty_rate.
    #[count(400, 0..=50_000, "ppm")]
    pub drift: i64,
    /// The maximum error of a wall clock at the start of the run.
    #[span(20ms, 0s..=10s)]
    pub skew: Span,
    /// How small wall-clock errors are corrected: “slew” changes the clock's rate for a while, and “step” corrects the
    /// clock at once.
    #[choice]
    pub adjust: ClockCorrectionPolicy,
    /// How much faster or slower a clock runs while it is being slewed.
    #[count(50_000, 500..=500_000, "ppm")]
    pub slew_rate: i64,
    /// Errors above this threshold are not slewed. A clock that is behind jumps forward, and a clock that is ahead is
    /// held until real time catches up.
    #[span(128ms, 0s..=10s)]
    pub step_threshold: Span,
    /// A server rejects a hybrid timestamp that is more than this far ahead of its own wall clock.
    #[span(500ms, 1ms..=60s)]
    pub max_offset: Span,
    /// The timestamps that order the message board: “hybrid” for hybrid logical clocks, “lamport” for Lamport clocks or
    /// “commit” for TrueTime commit timestamps.
    #[choice]
    pub order: PostSortOrder,
    /// How long a lease lasts. Only the leaseholder may pin posts.
    #[span(2s, 100ms..=60s)]
    pub lease_duration: Span,
    /// How often a server asks another server for posts that it may have missed.
    #[span(500ms, 20ms..=60s)]
    pub gossip_interval: Span,
    #[common(2ms)]
    pub latency_min: Span,
    #[common(8ms)]
    pub latency_max: Span,
    #[common(1ms)]
    pub sync_min: Span,
    #[common(4ms)]
    pub sync_max: Span,
    #[common(20us)]
    pub processing_time: Span,
    #[common]
    pub load: bool,
    #[common(300ms)]
    pub think_time: Span,
    /// The percentage of background requests that read the message board.
    #[count(20, 0..=50, "%")]
    pub reads: u64,
    /// The percentage of background requests that pin a post.
    #[count(20, 0..=50, "%")]
    pub pins: u64,
    #[common(500ms)]
    pub timeout: Span,
    #[common(4s)]
    pub client_deadline: Span,
    /// The maximum drift of any clock for which the uncertainty bound holds, in parts per billion.
    #[derived]
    pub drift_limit: i64,
    /// The maximum relative drift of two such clocks, in parts per billion.
    #[derived]
    pub apart: i64,
    /// The growth rate of the uncertainty. It equals `apart`, or 0 with the `fixed_uncertainty` bug.
    #[derived]
    pub rate: i64,
    #[potholes]
    pub potholes: Potholes,
}

/// The bugs that can be injected into the message board, each with its own switch.
#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// The message board is sorted by wall-clock timestamps, which can contradict causality.
    #[breaks("Order posts by wall clock", CausalOrder)]
    pub order_by_wall: bool,
    /// A server sets its wall clock back when the clock is ahead, or when the machine's clock is set back.
    #[breaks("Let clocks go backwards", MonotonicTimestamps)]
    pub step_backwards: bool,
    /// The leaseholder and the time server each check the lease's expiry against their own wall clock instead of a
    /// monotonic clock.
    #[breaks("Time leases by wall clock", LeaseExclusivity)]
    pub wall_clock_lease: bool,
    /// A hybrid clock adopts every timestamp that it receives, however far ahead it is.
    #[breaks("No limit on clock offset", BoundedOffset)]
    pub no_max_offset: bool,
    /// A server acknowledges and publishes a post without waiting for its commit timestamp to pass.
    #[breaks("Skip commit wait", ExternalConsistency)]
    pub no_commit_wait: bool,
    /// Clients do not pass on the timestamps that they have seen, so causality is tracked only between servers.
    #[breaks(
        "Clients drop timestamps",
        CausalOrder,
        LamportClockCondition,
        VectorClockCondition,
        HybridClockCondition
    )]
    pub clients_drop_timestamps: bool,
    /// A server does not widen its TrueTime interval between synchronisations, as if its clock could not drift.
    #[breaks("Uncertainty never grows", ExternalConsistency, IntervalAccuracy)]
    pub fixed_uncertainty: bool,
}

impl Settings {
    /// The ID of the time server. It also grants the lease that lets one board server at a time pin posts to the top of the
    /// board.
    pub const TIME_SERVER: ActorId = ActorId::node(1);

    pub fn of(parameters: &Parameters) -> Self {
        let mut settings = Self::read(parameters);
        settings.drift_limit = settings.uncertainty_rate * 500;
        settings.apart = max_relative_drift_ppb(settings.drift_limit);
        settings.rate = if settings.potholes.fixed_uncertainty { 0 } else { settings.apart };
        settings.drift = (settings.drift * 1_000).min(settings.drift_limit);
        settings.slew_rate *= 1_000;
        if settings.potholes.order_by_wall {
            settings.order = PostSortOrder::Wall;
        }
        settings
    }

    /// The servers that hold the message board.
    pub fn server_ids(&self) -> impl DoubleEndedIterator<Item = ActorId> + Clone {
        (0..self.servers).map(Self::server_id)
    }

    /// The server with this index, starting at 0.
    pub fn server_id(index: u16) -> ActorId {
        ActorId::node(index + 2)
    }

    /// The 0-based index of a board server, which is also its position in vector clocks. Server n2 has index 0.
    pub fn server_index(node: ActorId) -> u16 {
        node.number().saturating_sub(2)
    }

    /// Whether `node` is a message board server.
    pub fn is_board_server(&self, node: ActorId) -> bool {
        node.is_node() && (2..self.servers + 2).contains(&node.number())
    }

    /// Returns the skew and drift of `actor`'s hardware clock. For a board server, they are drawn from the random number
    /// generator `draw`. Every other clock is exact, including the time server's, which is the reference.
    pub fn random_clock_error(&self, actor: ActorId, draw: &mut KeyedRng) -> InherentClockError {
        if !self.is_board_server(actor) {
            return InherentClockError::default();
        }
        let mut either = |max: u64| draw.random_below(2 * max + 1) as i64 - max as i64;
        InherentClockError { skew: either(self.skew.0), drift: either(self.drift.unsigned_abs()) }
    }

    /// A post's sort key under the current order.
    pub fn sort_key(&self, post: &Post) -> SortKey {
        Self::sort_key_for_order(self.order, post)
    }

    /// A post's sort key under `order`.
    pub fn sort_key_for_order(order: PostSortOrder, post: &Post) -> SortKey {
        use PostSortOrder::{Commit, Hybrid, Lamport, Wall};
        let (major, minor) = match order {
            Hybrid => (post.stamps.hybrid.latest.0, post.stamps.hybrid.count),
            Lamport => (post.stamps.lamport.0, 0),
            Commit => (post.stamps.commit.0, 0),
            Wall => (post.stamps.wall.0, 0),
        };
        SortKey { major, minor, id: post.id }
    }

    /// Whether the clients' `client_deadline` timeout is long enough for a post to complete: a round trip, a disk sync, and a commit wait
    /// of twice the clock uncertainty. The uncertainty comes from one exchange with the time server plus the drift until the
    /// next.
    pub fn timeouts_allow_progress(&self) -> bool {
        self.progress_relations().iter().all(Relation::holds)
    }

    pub(super) fn progress_relations(&self) -> [Relation; 1] {
        let drift = Span(scale_by_ppb(self.poll_interval.0, self.apart).unsigned_abs());
        [Relation::above(
            "client_deadline",
            self.client_deadline,
            "the longest response time",
            self.latency_max * 6 + self.sync_max * 2 + drift * 2 + self.processing_time * 12,
        )]
    }

    /// The longest that a client should have to wait for a response after all faults have healed. It allows for clock
    /// synchronisation, commit wait, and the expiry of a lease whose holder no longer knows that it holds it.
    pub fn recovery_time_bound(&self) -> Span {
        let doubt = Span(self.apart.unsigned_abs() / 1_000 * 60_000);
        self.lease_duration * 4
            + self.poll_interval * 2
            + self.timeout * 4
            + self.think_time * 2
            + (self.latency_max + self.sync_max) * 12
            + doubt
            + Span::secs(1)
    }
}
