//! The parameters, the mistakes that can be put in, and what follows from them.

use super::device::BATCH;
use super::invariants::Invariant;
use sim::{ActorId, Span};

/// A lab run's parameters.
#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// Devices that share the document, each with a person: c1 types on n1.
    #[count(3, 1..=8, "devices")]
    pub nodes: u16,
    /// How often a device tells the others which changes it has, and so asks for the rest.
    #[span(500ms, 10ms..=60s)]
    pub beat: Span,
    #[common(10ms)]
    pub latency_min: Span,
    #[common(30ms)]
    pub latency_max: Span,
    #[common(2ms)]
    pub sync_min: Span,
    #[common(8ms)]
    pub sync_max: Span,
    #[common]
    pub work: Span,
    #[common]
    pub load: bool,
    #[common(400ms)]
    pub think: Span,
    #[common(10)]
    pub reads_share: u64,
    #[common(400ms)]
    pub timeout: Span,
    #[common(3s)]
    pub give_up: Span,
    /// After which a device forgets deletes, where it forgets them by their age.
    #[span(3s, 100ms..=600s)]
    pub forget_after: Span,
    #[potholes]
    pub potholes: Potholes,
}

/// The mistakes that can be put in.
#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// Devices send the whole document, and keep the one that was changed last.
    #[breaks(
        "the newest file wins",
        Invariant::NothingLost,
        Invariant::Deleted,
        Invariant::Convergent,
        Invariant::LaterWins
    )]
    pub newest_file_wins: bool,
    /// Of two values the one with the later wall clock stays, though clocks differ.
    #[breaks("the wall clock decides", Invariant::LaterWins)]
    pub winner_by_wall_clock: bool,
    /// What is put in at the same place stands in the order of its time, the newest first, as in RGA.
    #[breaks("the newest item stands first", Invariant::Whole)]
    pub insert_newest_first: bool,
    /// A device forgets what was deleted some time ago, whether all others have heard of it or not.
    #[breaks("deletes are forgotten by their age", Invariant::Deleted, Invariant::Convergent)]
    pub forget_deletes_by_age: bool,
    /// A change is sent before it is on the disk. After a crash its name is given to another one.
    #[breaks(
        "sent before it is durable",
        Invariant::Convergent,
        Invariant::NothingLost,
        Invariant::Deleted,
        Invariant::LaterWins
    )]
    pub send_before_durable: bool,
    /// A change is carried out as soon as it comes, though its author had seen others that are not here yet.
    #[breaks(
        "carried out before what it rests on",
        Invariant::Causal,
        Invariant::Convergent,
        Invariant::Deleted
    )]
    pub apply_at_once: bool,
    /// A change is sent once, and nobody asks for what did not arrive.
    #[breaks("sent once and never asked for", Invariant::Arrives)]
    pub send_once: bool,
}

impl Settings {
    pub fn devices(&self) -> impl Iterator<Item = ActorId> + Clone + use<> {
        (1..=self.nodes).map(ActorId::node)
    }

    /// The longest that an answer takes while all is well: there, on the disk, and back.
    fn one_answer(&self) -> Span {
        self.latency_max * 2 + self.sync_max * 4 + self.work * 8
    }

    /// Whether devices get done with what others send them, and people wait for as long as an answer takes.
    pub fn is_timely(&self) -> bool {
        let arrives = u64::from(self.nodes) * 16;
        self.work * arrives <= self.beat.min(self.think).min(self.timeout)
            && self.give_up >= self.one_answer() + self.timeout
    }

    /// What a disk had begun while it was a hundred times as slow takes that long, also once all is mended.
    fn slow_sync(&self) -> Span {
        self.sync_max * 100
    }

    /// Until all devices have what one of them has, once all is mended: so many changes, at most, that one lacks.
    pub fn arrival(&self, lacks: u64) -> Span {
        self.slow_sync() + self.beat * 2 + self.one_answer() * (lacks / BATCH as u64 + 4) + Span::secs(1)
    }

    /// Until somebody is answered once all is mended: what was asked before may be given up, what is asked then is answered.
    pub fn recovery(&self) -> Span {
        self.slow_sync() + self.give_up + self.timeout * 2 + self.one_answer() * 2 + Span::secs(1)
    }
}
