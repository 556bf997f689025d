//! Single-object guarantees weaker than linearizability: sequential and causal consistency, PRAM, session guarantees,
//! regularity, bounded staleness, convergence, and the invariants of sets, counters and banks.
//!
//! A [`ConsistencyCheck`] checks a complete history in bounded steps and gives a [`ConsistencyResult`] for each requested
//! guarantee. The guarantee either holds (with the order, for sequential consistency), is violated (with a minimal
//! [`ViolationProof`]), or is undecided (with the reason). An [`IncrementalConsistencyChecker`] checks incrementally, event by event.
//!
//! | guarantee | module | cost | source |
//! |-|-|-|-|
//! | sequential | `sequential` | NP-complete; usually nearly linear | Lamport 1979; Gibbons and Korach 1997 |
//! | causal | `session_views` | per read, a few steps per writing session | Ahamad et al. 1995; Bouajjani et al. 2017 |
//! | weak-causal, causal-convergence | `causal` | the same, plus a topological order | Bouajjani et al. 2017 |
//! | pram | `session_views` | as for causal | Lipton and Sandberg 1988 |
//! | the four session guarantees | `sessions` | a few steps per observed session | Terry et al. 1994 |
//! | regular, bounded-staleness, no-lost-write | `recency` | nearly linear | Lamport 1986; Shao et al. 2011; Bailis et al. 2012 |
//! | convergent | `convergence` | nearly linear | Vogels 2009 |
//! | these on sets, and no-lost-or-stale | `grow_only_set` | elements × reads | as above; Jepsen's `set-full` |
//! | pram and session guarantees with appends | `appends` | a search per session; fragments × reads | as above |
//! | interval-counter, conservation | `sums` | nearly linear | Jepsen's `counter` and `bank` |
//!
//! # Variants of causal consistency
//! Three definitions share the name. `causal` is *causal memory* (CM, Ahamad et al. 1995), the oldest and the most
//! intuitive for a client: each session sees all writes in one order of its own that respects happens-before.
//! `weak-causal` (CC) allows a different order for each read, and `causal-convergence` (CCv) requires one order for
//! all sessions. CM and CCv are incomparable and each implies CC. Sequential consistency implies all three.
//!
//! # Interpreting the results
//! The checks use only what clients observed, never the state of replicas. If each value is written once, every read
//! has a unique writer and the verdict is exact. If a read's writer is ambiguous, any violation found is real, but
//! otherwise the result is undecided, never "holds".
//!
//! Reading a value that was never written, or whose write failed, violates every guarantee in the table. Reading a
//! value whose write is invoked only later violates the real-time guarantees (regular, bounded staleness, no lost
//! write). The others ignore real time, so `reorder` reorders such a history for them. An [`IncrementalConsistencyChecker`] cannot see the
//! future and treats the value as never written.

mod appends;
mod causal;
mod convergence;
mod full_check;
mod grow_only_set;
mod incremental;
mod normalize;
mod proof;
mod reads_from;
mod recency;
mod reorder;
mod sequential;
mod session_views;
mod sessions;
mod sums;

use std::sync::Arc;

use smallvec::SmallVec;

pub use full_check::{ConsistencyCheck, ConsistencyResult, ConsistencyWitness, supported_guarantees};
pub use incremental::{GuaranteeStatus, IncrementalConsistencyChecker};
pub use proof::CounterexampleSearch;
pub use recency::Staleness;
pub use sums::CounterAdditions;

use crate::names::Guarantee;
use crate::proof::ViolationProof;
use crate::value::Value;

/// Parameters for checking a history.
#[derive(Clone, Debug, Default)]
pub struct ConsistencyOptions {
    /// The limit for bounded staleness. Without one, the guarantee allows any staleness and only measures it.
    pub bound: StalenessBound,
    /// How long after the last write to a key its reads may still disagree without violating [`Guarantee::Convergent`]. It is in
    /// nanoseconds if `times` has timestamps, and otherwise in history positions.
    pub settle: u64,
    /// The timestamps of the events.
    pub times: EventTimestampsByPosition,
    /// A map of a bank's initial balances, if known.
    pub accounts: Option<Value>,
    /// The number of synthetic operations at the start of the history. No client made them: they are added when a history is
    /// imported, to set its initial values.
    pub synthetic_operations: u32,
    /// The memory limit in bytes for the sequential consistency search, 1 GB by default. It also caps the memory that the other
    /// checkers use for vector clocks.
    pub memory: Option<u64>,
}

/// How stale a read may be under bounded staleness, in versions, in time or both. A read must stay within every limit that is
/// set.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct StalenessBound {
    /// The maximum number of versions by which a read may lag, counted as the newer writes that were acknowledged before it
    /// began.
    pub versions: Option<u64>,
    /// The maximum time between the acknowledgement of the first newer write that a read missed and the start of that read, in
    /// the units of [`ConsistencyOptions::times`].
    pub time: Option<u64>,
}

impl StalenessBound {
    fn is_exceeded_by(self, versions: u64, time: u64) -> bool {
        self.versions.is_some_and(|max| versions > max) || self.time.is_some_and(|max| time > max)
    }
}

/// The time of each event of a history. It is a timestamp in nanoseconds if the history has timestamps, and otherwise the event's
/// position.
#[derive(Clone, Debug, Default)]
pub struct EventTimestampsByPosition {
    /// The (history position, timestamp in nanoseconds) pairs, sorted by position. It is `None` if the history has no timestamps.
    timestamps_by_position: Option<Arc<Vec<(u64, u64)>>>,
    /// The offset to subtract from a position before looking up its timestamp. It is nonzero when the counterexample search has
    /// inserted operations at the start of the history.
    position_shift_since_recording: u64,
}

impl EventTimestampsByPosition {
    /// Creates the event times from (history position, timestamp in nanoseconds) pairs, which must be sorted by position.
    pub fn from_timestamps(clock: impl IntoIterator<Item = (u64, u64)>) -> Self {
        Self {
            timestamps_by_position: Some(Arc::new(clock.into_iter().collect())),
            position_shift_since_recording: 0,
        }
    }

    /// Records that the event at `position`, the newest so far, happened at the time `nanos`. Does nothing unless
    /// [`Self::has_timestamps`] is true.
    fn push_timestamp(&mut self, position: u64, nanos: u64) {
        if let Some(clock) = &mut self.timestamps_by_position {
            Arc::make_mut(clock).push((position, nanos));
        }
    }

    /// Whether times are in nanoseconds rather than positions.
    pub fn has_timestamps(&self) -> bool {
        self.timestamps_by_position.is_some()
    }

    fn with_position_offset(&self, offset: u64) -> Self {
        Self {
            timestamps_by_position: self.timestamps_by_position.clone(),
            position_shift_since_recording: self.position_shift_since_recording + offset,
        }
    }

    /// The time of the last event at or before `position`.
    fn time_at_history_position(&self, position: u64) -> u64 {
        let position = position.saturating_sub(self.position_shift_since_recording);
        let Some(clock) = &self.timestamps_by_position else { return position };
        let upto = clock.partition_point(|(other, _)| *other <= position);
        upto.checked_sub(1).map_or(0, |last| clock[last].1)
    }

    /// The time elapsed between two history positions: in nanoseconds if there are timestamps, and otherwise in positions.
    fn elapsed_between(&self, from_position: u64, to_position: u64) -> u64 {
        self.time_at_history_position(to_position)
            .saturating_sub(self.time_at_history_position(from_position))
    }
}

/// Indexes of operations in the history.
type OpIndexes = SmallVec<u32, 6>;

/// The operations from which the search for a minimal counterexample starts. The search then removes those that the violation
/// does not need.
#[derive(Clone, Debug, PartialEq, Eq)]
enum CounterexampleCandidates {
    /// The search for a minimal counterexample starts from the operations with these indexes.
    ShrinkFromOperations(OpIndexes),
    /// The search for a minimal counterexample starts from all operations up to the violation.
    ShrinkFromAllOperations,
    /// The operations with these indexes are already the counterexample, so no search is needed. Counters and banks use this:
    /// their explanation gives the expected total instead of listing the operations that add up to it.
    ExactCounterexample(OpIndexes),
}

/// A range of history positions during which some condition held, such as a write being missing. The end is exclusive, and is
/// `None` while the condition still holds.
#[derive(Clone, Debug)]
struct AnomalyInterval {
    start_position: u64,
    end_position: Option<u64>,
    suspect_operations: CounterexampleCandidates,
}

impl AnomalyInterval {
    fn contains(&self, position: u64) -> bool {
        self.start_position <= position && self.end_position.is_none_or(|until| until > position)
    }
}

/// The first violation of each requested guarantee.
#[derive(Clone, Debug, Default)]
struct FirstViolationByGuarantee {
    requested_guarantees: Vec<Guarantee>,
    recorded_violations: Vec<(Guarantee, u64, CounterexampleCandidates)>,
}

impl FirstViolationByGuarantee {
    fn new(requested: &[Guarantee]) -> Self {
        Self { requested_guarantees: requested.to_vec(), recorded_violations: Vec::new() }
    }

    /// Whether the guarantee was requested and has not been violated yet.
    fn is_requested_and_unviolated(&self, guarantee: Guarantee) -> bool {
        self.requested_guarantees.contains(&guarantee) && self.first_violation_of(guarantee).is_none()
    }

    fn first_violation_of(&self, guarantee: Guarantee) -> Option<(u64, &CounterexampleCandidates)> {
        let found = self.recorded_violations.iter().find(|(broken, ..)| *broken == guarantee)?;
        Some((found.1, &found.2))
    }

    /// Records that `guarantee` was violated at this history position, unless it was not requested or already has a violation.
    /// `suspects` are the operations from which to search for a counterexample.
    fn record(&mut self, guarantee: Guarantee, position: u64, suspects: CounterexampleCandidates) {
        if self.is_requested_and_unviolated(guarantee) {
            self.recorded_violations.push((guarantee, position, suspects));
        }
    }

    /// Records a violation of every requested guarantee.
    fn record_violation_of_all_guarantees(&mut self, position: u64, suspects: &CounterexampleCandidates) {
        for guarantee in self.requested_guarantees.clone() {
            self.record(guarantee, position, suspects.clone());
        }
    }
}
