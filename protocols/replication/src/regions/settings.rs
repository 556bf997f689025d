//! The parameters, the mistakes that can be put in, and what follows from them.

use super::invariants::Invariant;
use super::region::{NODES, Rows};
use crate::chain::settings::lease;
use sim::{ActorId, Span};

/// Where the copies lie that a write to an open row waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum Copies {
    /// Five in three regions, two of them at home; three must have it.
    Regions,
    /// Three at home, in a zone each; two must have it.
    Zones,
    /// One in each region. The leader waits for none, and the others follow.
    Standby,
}

/// Who answers reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum Reads {
    /// Whoever is asked, if its copy is young enough.
    Near,
    /// The leader.
    Home,
}

/// A lab run's parameters.
#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// Clients: c1 is in the east, c2 in the west, c3 in Europe, and so on.
    #[count(3, 0..=12, "clients")]
    pub clients: u16,
    /// Which copies a write waits for: three of five in three regions (“regions”), so that one region may be lost; two of three in
    /// the home region (“zones”), so that one data centre may; or none (“standby”): the others follow as they can.
    #[choice]
    pub copies: Copies,
    /// Who answers reads: the copy next door, which may be a little old, or the leader.
    #[choice]
    pub reads: Reads,
    /// So old at most may be what a copy next door answers. One that is older asks the leader, or refuses.
    #[span(5s, 100ms..=600s)]
    pub max_age: Span,
    /// What happened so long ago the leader tells the other copies to be complete. CockroachDB: 3 s.
    #[span(3s, 0s..=60s)]
    #[live]
    pub close_after: Span,
    /// How often a leader speaks to all copies.
    #[span(200ms, 5ms..=60s)]
    pub beat: Span,
    /// After so long without a word from the leader another voter tries to lead.
    #[span(1500ms, 10ms..=600s)]
    pub patience: Span,
    /// How far a clock's rate may be off, either way: the margin that a lease leaves.
    #[count(100_000, 0..=500_000, "ppm")]
    pub drift_limit: i64,
    /// One way between east and west.
    #[span(33ms, 0s..=10s)]
    pub east_west: Span,
    /// One way between the east and Europe.
    #[span(30ms, 0s..=10s)]
    pub east_europe: Span,
    /// One way between the west and Europe.
    #[span(70ms, 0s..=10s)]
    pub west_europe: Span,
    #[common(500us)]
    pub latency_min: Span,
    #[common(2ms)]
    pub latency_max: Span,
    #[common]
    pub sync_min: Span,
    #[common]
    pub sync_max: Span,
    #[common]
    pub work: Span,
    #[common]
    pub load: bool,
    #[common]
    pub think: Span,
    #[common(50)]
    pub reads_share: u64,
    #[common]
    pub timeout: Span,
    #[common(5s)]
    pub give_up: Span,
    #[potholes]
    pub potholes: Potholes,
}

/// The mistakes that can be put in.
#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// A leader says ok by itself, and goes on when others can no longer hear it: nobody sees to it that it stops before another
    /// one is promoted.
    #[breaks(
        "promoted, and the old one not stopped",
        Invariant::OneLeader,
        Invariant::Survives,
        "bounded-staleness"
    )]
    pub promote_unfenced: bool,
    /// A copy answers with what it has, however old that is.
    #[breaks("a copy of any age answers", "bounded-staleness")]
    pub stale_without_bound: bool,
    /// Each region gets a copy to read from, also of bound rows.
    #[breaks("a copy to read from in each region", Invariant::AtHome)]
    pub readers_everywhere: bool,
    /// The list that says where each row lies is known everywhere, and the rows' keys stand in it.
    #[breaks("keys in a list that all regions have", Invariant::AtHome)]
    pub keys_in_global_map: bool,
    /// Where a copy is missing, another node gets one, wherever it is.
    #[breaks("a lost copy is replaced abroad", Invariant::AtHome)]
    pub repair_abroad: bool,
}

impl Settings {
    pub fn voters(&self, rows: Rows) -> &'static [ActorId] {
        rows.voters(self.copies)
    }

    pub fn majority(&self, rows: Rows) -> usize {
        self.voters(rows).len() / 2 + 1
    }

    /// Whom a leader sends what it writes: voters, and copies to read from.
    pub fn keepers(&self, rows: Rows) -> Vec<ActorId> {
        let mut keepers = self.voters(rows).to_vec();
        keepers.extend(rows.readers(self.copies));
        if rows == Rows::Bound && self.potholes.readers_everywhere {
            keepers.extend([ActorId::node(1), ActorId::node(4)]);
        }
        keepers
    }

    /// Whether an ok for such a row says no more than that the leader has the write.
    pub fn says_ok_alone(&self, rows: Rows) -> bool {
        self.potholes.promote_unfenced || rows == Rows::Open && self.copies == Copies::Standby
    }

    pub fn reads_near(&self) -> bool {
        self.reads == Reads::Near || self.potholes.stale_without_bound
    }

    /// How long a leader may answer after it sent what most voters have heard, by its own clock. They help nobody else for as
    /// long as their patience lasts, by theirs.
    pub fn lease(&self) -> Span {
        lease(self.patience, self.drift_limit)
    }

    /// So old may a copy be by its own clock, which may be slow.
    pub fn max_age_shown(&self) -> Span {
        let (whole, slow) = (1_000_000u128, u128::from(self.drift_limit.unsigned_abs()));
        Span(u64::try_from(u128::from(self.max_age.0) * (whole - slow) / whole).unwrap_or_default())
    }

    /// The longest way there and back, with a disk.
    fn round(&self) -> Span {
        let far = self.east_west.max(self.east_europe).max(self.west_europe);
        (far + self.latency_max + self.sync_max) * 2 + self.work * 20
    }

    /// Whether leaders are heard often enough to stay in office, nodes get done with what all ask, and clients wait for as long as
    /// an answer takes.
    pub fn is_timely(&self) -> bool {
        let asked = u64::from(self.clients + NODES) * 8;
        self.lease() >= self.beat * 3 + self.round() * 2
            && self.work * asked <= self.beat.min(self.timeout).min(self.think * 4)
            && self.give_up >= self.round() * 3 + self.timeout
    }

    /// Until a client is answered once all is mended: a leader is found, perhaps at the second try, gives its office back to
    /// somebody at home, and the client asks again.
    pub fn recovery(&self) -> Span {
        let slowest_disk = self.sync_max * 100;
        self.patience * 10
            + self.round() * 10
            + self.timeout * 4
            + self.give_up
            + self.think * 2
            + slowest_disk
    }
}
