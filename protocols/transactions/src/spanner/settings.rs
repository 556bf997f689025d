//! The parameters, the mistakes that can be put in, and what follows from them.

use super::groups::Groups;
use super::invariants::Invariant;
use crate::bank::Coins;
use crate::household::Habits;
use clocks::truetime::Interval;
use sim::clock::Crystal;
use sim::random::Draw;
use sim::{Span, Time};

/// Of when a client reads that changes nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum Looks {
    Now,
    Past,
}

#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// Groups of replicas. Each keeps some of the accounts.
    #[count(2, 1..=4, "groups")]
    pub groups: u16,
    /// Copies of what a group keeps. One of them leads.
    #[count(3, 1..=5, "replicas")]
    pub replicas: u16,
    /// Clients of the bank.
    #[count(3, 0..=12, "clients")]
    pub clients: u16,
    /// Households whose accounts clients use at a time; once one has spent its money, the next comes.
    #[count(1, 1..=8, "households")]
    pub households: u32,
    /// What is in each account at first. A household has two, and may spend what both have together.
    #[count(100, 0..=100_000, "coins")]
    pub opening: Coins,
    /// How wrong a clock may be, either way: the paper's ε. Each is wrong by some of that, and nobody knows by how much.
    #[span(50ms, 0s..=10s)]
    pub doubt: Span,
    /// Who changes nothing reads what is there now; or what was there a while ago, which any replica can tell at once that
    /// hears its leader.
    #[choice]
    #[live]
    pub looks: Looks,
    /// How long ago that is.
    #[span(1s, 0s..=600s)]
    #[live]
    pub ago: Span,
    /// How long a replica votes for nobody else, after it has heard from its leader. Nobody can lead where that is less than
    /// twice the doubt.
    #[span(1s, 20ms..=60s)]
    pub lease: Span,
    /// How often a leader says that it still leads, and up to when all is known.
    #[span(50ms, 5ms..=10s)]
    pub heartbeat: Span,
    /// After which a leader takes the client of a transaction for gone.
    #[span(700ms, 50ms..=600s)]
    pub patience: Span,
    #[common]
    pub latency_min: Span,
    #[common]
    pub latency_max: Span,
    #[common]
    pub sync_min: Span,
    #[common]
    pub sync_max: Span,
    #[common]
    pub work: Span,
    #[common]
    pub load: bool,
    #[common(500ms)]
    pub think: Span,
    #[common]
    pub reads_share: u64,
    #[common(300ms)]
    pub timeout: Span,
    #[common(8s)]
    pub give_up: Span,
    #[potholes]
    pub potholes: Potholes,
}

/// The mistakes that can be put in.
#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// A transaction is answered, and its locks are let go, as soon as it is in the log: its time may not have come yet.
    #[breaks("no commit wait", "strict-serializable")]
    pub no_commit_wait: bool,
    /// Clocks are taken to be ten times as good as they are.
    #[breaks(
        "clocks are worse than they say",
        "strict-serializable",
        "serializable",
        Invariant::Rise,
        Invariant::Stays,
        Invariant::Atomic
    )]
    pub doubt_too_small: bool,
    /// A new leader takes all before its lease for settled. But what an earlier one had prepared may yet be booked there.
    #[breaks(
        "a new leader forgets what was prepared",
        "strict-serializable",
        "serializable",
        Invariant::Stays
    )]
    pub lease_start_is_safe: bool,
    /// Replicas vote for a new leader though the lease of the old one is not over.
    #[breaks(
        "the old lease is not waited for",
        "strict-serializable",
        "serializable",
        Invariant::Rise,
        Invariant::Stays,
        Invariant::Atomic
    )]
    pub old_lease_ignored: bool,
    /// A leader says up to when all is known only when it has something to log: a group where nothing happens leaves readers
    /// waiting.
    #[breaks("idle groups promise nothing", "progress")]
    pub idle_says_nothing: bool,
}

impl Settings {
    pub fn groups(&self) -> Groups {
        Groups { groups: self.groups, replicas: self.replicas }
    }

    pub fn habits(&self) -> Habits {
        let Self { clients, households, reads_share, opening, .. } = *self;
        Habits { clients, households, reads_share, opening }
    }

    /// `TT.now()`, while the wall clock shows this.
    pub fn now(&self, wall: Time) -> Interval {
        let doubt = if self.potholes.doubt_too_small { Span(self.doubt.0 / 10) } else { self.doubt };
        Interval { earliest: Time(wall.0.saturating_sub(doubt.0)), latest: wall + doubt }
    }

    /// A clock as it comes: wrong by no more than the doubt.
    pub fn crystal(&self, draw: &mut Draw) -> Crystal {
        let skew = i128::from(draw.below(2 * self.doubt.0 + 1)) - i128::from(self.doubt.0);
        Crystal { skew: i64::try_from(skew).unwrap_or_default(), drift: 0 }
    }

    /// The longest that a node is busy with what all others may ask of it at once.
    fn busy(&self) -> Span {
        self.work * (8 + 4 * u64::from(self.clients + self.groups + self.replicas))
    }

    /// There and back, and a disk.
    fn trip(&self) -> Span {
        self.latency_max * 2 + self.sync_max + self.busy()
    }

    /// The longest that a transaction holds what others want, while all is well: it reads, prepares, commits, waits.
    fn one_after_another(&self) -> Span {
        self.trip() * 5 + self.doubt * 4 + self.heartbeat
    }

    /// Until a group has a leader that serves, once all is mended: the old lease runs out, and who wants to lead may be told to wait.
    fn election(&self) -> Span {
        self.lease + self.doubt * 4 + self.heartbeat * 8 + self.trip() * 4
    }

    /// Until a client is answered once all is mended: what a disk had begun while it was a hundred times as slow is done, there
    /// are leaders, locks of the dead are gone, and the others have had their turn.
    pub fn recovery(&self) -> Span {
        let turns = self.one_after_another() * (u64::from(self.clients) + 1);
        self.sync_max * 100 + self.election() + self.patience + turns + self.timeout * 2
    }

    /// Whether a lease outlives the messages that renew it, and clients wait for as long as an answer may take.
    pub fn is_timely(&self) -> bool {
        self.give_up >= self.recovery()
            && self.lease >= self.doubt * 4 + self.heartbeat * 3 + self.trip() * 2
            && self.heartbeat >= self.busy() * 2
            && self.patience >= self.timeout + self.trip() * 2
    }
}
