//! The lab's settings and its injectable bugs.

use super::Invariant;
use super::script::{Example, Script};
use sim::prelude::*;
use sql::interleavings::{Interleaving, Tally};
use sql::observation::ConnectionId;
use sql::script::ScriptError;
use sql::syntax::IsolationLevel;
use sql::workload::Workload;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum Level {
    ReadCommitted,
    RepeatableRead,
    Serializable,
}

#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// The built-in script that the connections run, unless you have written your own.
    #[choice]
    pub script: Example,
    /// The isolation level of a transaction that chooses none for itself.
    #[choice]
    pub level: Level,
    /// The order in which the connections send their statements. With 0, it is the order of the script's lines. Any other number
    /// chooses one of the interleavings at this isolation level.
    #[count(0, 0..=50_000)]
    pub interleaving: u32,
    /// The least number of connections. There are more if the script names more.
    #[count(2, 1..=4, "connections")]
    pub clients: u8,
    /// The connections send the script's statements automatically, and not only when you tell them to.
    #[switch(on)]
    #[live]
    pub load: bool,
    /// The time between one line of the script and the next.
    #[span(300ms, 10ms..=60s)]
    pub statement_interval: Span,
    /// How long either end of a busy connection waits for a sign of life before it closes the connection.
    #[span(3s, 100ms..=600s)]
    pub connection_timeout: Span,
    #[common(10ms)]
    pub latency_min: Span,
    #[common(10ms)]
    pub latency_max: Span,
    #[potholes]
    pub potholes: Potholes,
    #[derived]
    parsed: Arc<Script>,
}

/// The bugs that can be injected.
#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// A SELECT sees the newest version of each row, even if its writer has not committed.
    #[breaks("Read uncommitted data", Invariant::NoDirtyReads, Invariant::SerialOrder)]
    pub dirty_reads: bool,
    /// At read committed, a statement that has waited for a row goes on with the values that it saw before the wait.
    #[breaks("Skip the recheck after a wait", Invariant::CursorStability, Invariant::SerialOrder)]
    pub skip_recheck: bool,
    /// SELECT … FOR UPDATE takes no lock.
    #[breaks("Ignore FOR UPDATE", Invariant::CursorStability, Invariant::SerialOrder)]
    pub ignore_for_update: bool,
}

impl Level {
    pub fn all() -> impl Iterator<Item = Self> {
        Self::ALL.iter().copied()
    }

    /// The next stronger level, or the weakest after the strongest.
    pub fn next(self) -> Self {
        Self::ALL[(self as usize + 1) % Self::ALL.len()]
    }

    pub fn in_sql(self) -> IsolationLevel {
        IsolationLevel::ALL[self as usize]
    }

    pub fn assignment(self) -> String {
        format!("level={}", Self::WORDS[self as usize])
    }
}

impl Settings {
    pub fn of(parameters: &Parameters) -> Self {
        let settings = Self::read(parameters);
        let parsed = Script::of(parameters.code().unwrap_or_else(|| settings.script.source()));
        Self { parsed, ..settings }
    }

    /// It is empty if the script has an error.
    pub fn workload(&self) -> &Workload {
        &self.parsed.workload
    }

    pub fn script_error(&self) -> Option<&ScriptError> {
        self.parsed.error.as_ref()
    }

    pub fn has_own_script(&self) -> bool {
        !Arc::ptr_eq(&self.parsed, &Script::of(self.script.source()))
    }

    pub fn connection_count(&self) -> u8 {
        self.clients.max(self.workload().connection_count())
    }

    pub fn engine_potholes(&self) -> sql::engine::Potholes {
        let Potholes { dirty_reads, skip_recheck, ignore_for_update } = self.potholes;
        sql::engine::Potholes { dirty_reads, skip_recheck, ignore_for_update }
    }

    /// The weakest level at which a transaction may run, unless the learner types a weaker one.
    pub fn weakest_level(&self) -> IsolationLevel {
        self.workload().chosen_levels().fold(self.level.in_sql(), IsolationLevel::min)
    }

    pub fn tally(&self, level: Level) -> Result<&Tally, &ScriptError> {
        self.parsed.tally(level, self.engine_potholes())
    }

    /// Returns `None` if the script runs as it was written.
    pub fn chosen_interleaving(&self) -> Option<&Interleaving> {
        let index = self.interleaving.checked_sub(1)?;
        self.tally(self.level).ok()?.interleavings.get(index as usize)
    }

    /// Whose turn it is. Once the chosen order has run out, as it does after a retry, the connections take turns.
    pub fn connection_at(&self, turn: u32) -> ConnectionId {
        let order = self.chosen_interleaving().map_or(&self.workload().written_order, |chosen| &chosen.order);
        let in_rotation =
            || (turn % u32::from(self.workload().connection_count().max(1))) as ConnectionId + 1;
        order.get(turn as usize).copied().unwrap_or_else(in_rotation)
    }
}
