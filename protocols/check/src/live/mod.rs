//! Checks all guarantees of a run incrementally. Each event is reported once, in order, and the verdict for any
//! requested guarantee can be looked up at any past position.
//!
//! Linearizability is checked by [`crate::linearizability_monitor`] and the weaker guarantees by an
//! [`IncrementalConsistencyChecker`], both at a few microseconds per event. Sequential consistency and isolation levels are
//! too expensive for that. [`LiveCheckers::advance`] decides them for the history so far when there is idle time, and they are
//! undecided for later events.
//!
//! Transactions are `txn` operations in the format of [`crate::models::MultiRegisterModel`], or bank operations. Their
//! isolation levels are checked by the same checker as for files. For a bank, strict serializability is
//! linearizability with all accounts as one object.
//!
//! ```
//! use check::live::LiveCheckers;
//! use check::names::{Guarantee, DataModelName};
//! use check::{Invocation, LinearizabilityVerdict, Outcome, Value};
//! use smallvec::SmallVec;
//!
//! let guarantees = [Guarantee::MonotonicReads, Guarantee::ReadYourWrites];
//! let mut checkers = LiveCheckers::new(DataModelName::Register, &guarantees).expect("a register is no transaction");
//! checkers.record_invocation(1, Invocation::write(0, 0, None, "milk"))?;
//! checkers.record_completion(2, 0, Outcome::Ok, SmallVec::new())?;
//! checkers.record_invocation(3, Invocation::read(1, 0, None))?;
//! checkers.record_completion(4, 1, Outcome::Ok, SmallVec::from([Value::Nil]))?;
//! assert_eq!(checkers.verdict_at(Guarantee::MonotonicReads, 4), LinearizabilityVerdict::Holds);
//! assert_eq!(checkers.verdict_at(Guarantee::ReadYourWrites, 4), LinearizabilityVerdict::Broken { at: 4, key: None });
//! assert_eq!(checkers.verdict_at(Guarantee::ReadYourWrites, 3), LinearizabilityVerdict::Holds);
//! let mut search = checkers.start_counterexample_search(Guarantee::ReadYourWrites).expect("it is broken");
//! while !search.advance(&checkers, 1000) {}
//! let explanation = search.explanation(&checkers).expect("it is done");
//! assert_eq!(explanation.headline, "c0 found no value after its own write of milk had been acknowledged.");
//! # Ok::<(), check::RejectedEventError>(())
//! ```

mod deferred;

use crate::consistency::{self, ConsistencyOptions, GuaranteeStatus, IncrementalConsistencyChecker};
use crate::explanation::ViolationExplanation;
use crate::history::{History, Invocation, Outcome};
use crate::linearizability_monitor::{
    LinearizabilityMonitor, LinearizabilityVerdict, RejectedEventError, checker_for_model_name,
};
use crate::names::{DataModelName, Guarantee};
use crate::proof::Explains;
use crate::value::Values;
use deferred::DeferredGuaranteeCheck;

/// A limited search gets at least the steps of a history with this many events.
const MIN_EVENTS_CREDITED: usize = 1_000;

/// Whether `guarantee` is decided by the linearizability search for `model`. For list and register transactions, strict
/// serializability is decided from the dependency graph instead, because every transaction with an unknown outcome would slow the
/// search down.
fn uses_linearizability_search(model: DataModelName, guarantee: Guarantee) -> bool {
    guarantee == Guarantee::Linearizable
        || guarantee == Guarantee::StrictSerializable && !model.is_transactional()
}

/// Whether [`LiveCheckers`] can check `guarantee` for `model`.
pub fn can_check_incrementally(model: DataModelName, guarantee: Guarantee) -> bool {
    let is_of_transactions = model.is_transactional() || model == DataModelName::Bank;
    guarantee == Guarantee::Linearizable
        || guarantee == Guarantee::StrictSerializable && is_of_transactions
        || DeferredGuaranteeCheck::new(model, guarantee).is_some()
        || consistency::supported_guarantees(model).contains(&guarantee)
}

/// The incremental checkers for all requested guarantees of one run.
pub struct LiveCheckers {
    model: DataModelName,
    requested_guarantees: Vec<Guarantee>,
    linearizability_monitor: LinearizabilityMonitor,
    weak_consistency_checker: Option<IncrementalConsistencyChecker>,
    deferred_guarantee_checks: Vec<DeferredGuaranteeCheck>,
    /// The position of each invocation and completion recorded so far, in order.
    history_event_positions: Vec<u64>,
    /// The number of events at the last call to [`Self::advance`]. If it has not changed by the next call, the run is idle.
    event_count_at_last_advance: usize,
    needs_event_timestamps: bool,
    /// The steps that the linearizability search may take per event of the history, if they are limited.
    search_steps_per_event: Option<u64>,
    search_steps_taken: u64,
}

impl LiveCheckers {
    pub fn model(&self) -> DataModelName {
        self.model
    }

    /// Creates checkers with an empty history. Returns `None` if the model cannot be checked incrementally.
    pub fn new(model: DataModelName, requested: &[Guarantee]) -> Option<Self> {
        Self::with_options(model, requested, &ConsistencyOptions::default())
    }

    /// Like [`Self::new`], but with `options` such as a staleness bound and event timestamps. Use [`Self::record_timestamp`] to
    /// supply the timestamps of later events.
    pub fn with_options(
        model: DataModelName,
        requested: &[Guarantee],
        options: &ConsistencyOptions,
    ) -> Option<Self> {
        let known = consistency::supported_guarantees(model);
        let is_watched = |one: &Guarantee| known.contains(one) && *one != Guarantee::Sequential;
        let watched: Vec<Guarantee> = requested.iter().copied().filter(is_watched).collect();
        let weak_consistency_checker =
            (!watched.is_empty()).then(|| IncrementalConsistencyChecker::new(model, &watched, options));
        let is_searched = |one: &&Guarantee| uses_linearizability_search(model, **one);
        let examined = requested.iter().filter(|one| !is_searched(one));
        let deferred_guarantee_checks: Vec<DeferredGuaranteeCheck> =
            examined.filter_map(|one| DeferredGuaranteeCheck::new(model, *one)).collect();
        // For a bank, linearizability implies most of the requested guarantees.
        let is_checking = requested.iter().any(|one| is_searched(&one))
            || model == DataModelName::Bank && !deferred_guarantee_checks.is_empty();
        Some(Self {
            model,
            requested_guarantees: requested.to_vec(),
            linearizability_monitor: LinearizabilityMonitor::with_checker(
                checker_for_model_name(model, None)?,
                is_checking,
            ),
            weak_consistency_checker,
            deferred_guarantee_checks,
            history_event_positions: Vec::new(),
            event_count_at_last_advance: 0,
            needs_event_timestamps: options.times.has_timestamps(),
            search_steps_per_event: None,
            search_steps_taken: 0,
        })
    }

    /// Limits the linearizability search, which can take exponential time, to this many steps per event of the history. It has no
    /// effect if any of the `essential` guarantees depends on that search.
    pub fn limit_search(&mut self, steps_per_event: u64, essential: &[Guarantee]) {
        let is_needed = |one: &Guarantee| {
            uses_linearizability_search(self.model, *one) || self.deferred_check(*one).is_some()
        };
        self.search_steps_per_event = (!essential.iter().any(is_needed)).then_some(steps_per_event);
    }

    fn search_steps_left(&self) -> u64 {
        // A short history, as in a lesson, is always worth deciding.
        let events = self.history_event_positions.len().max(MIN_EVENTS_CREDITED) as u64;
        self.search_steps_per_event
            .map_or(u64::MAX, |steps| (steps * events).saturating_sub(self.search_steps_taken))
    }

    /// The history recorded so far.
    pub fn history(&self) -> &History {
        self.linearizability_monitor.history()
    }

    fn is_requested(&self, guarantee: Guarantee) -> bool {
        self.requested_guarantees.contains(&guarantee)
    }

    /// Whether the checkers were configured with timestamps, in which case the caller should call [`Self::record_timestamp`]
    /// before each event.
    pub fn needs_event_timestamps(&self) -> bool {
        self.needs_event_timestamps
    }

    /// Records that the next event, which will be at `position`, happens at time `nanos`, in nanoseconds.
    pub fn record_timestamp(&mut self, position: u64, nanos: u64) {
        if let Some(watch) = &mut self.weak_consistency_checker {
            watch.record_timestamp(position, nanos);
        }
    }

    /// Records an invocation at position `position`.
    ///
    /// # Errors
    /// If the event would make the history malformed, or the model does not support the operation.
    pub fn record_invocation(
        &mut self,
        position: u64,
        invocation: Invocation,
    ) -> Result<(), RejectedEventError> {
        let op_index = self.linearizability_monitor.record_invocation(position, invocation)?;
        self.history_event_positions.push(position);
        if let Some(watch) = &mut self.weak_consistency_checker {
            watch.on_invoke(self.linearizability_monitor.history(), op_index);
        }
        Ok(())
    }

    /// Records the completion of operation `id` at position `position`, with its return values in `output`.
    ///
    /// # Errors
    /// If the event would make the history malformed, or the output is invalid for the model.
    pub fn record_completion(
        &mut self,
        position: u64,
        id: u64,
        outcome: Outcome,
        output: Values,
    ) -> Result<(), RejectedEventError> {
        let op_index = self.linearizability_monitor.record_completion(position, id, outcome, output)?;
        self.history_event_positions.push(position);
        if let Some(watch) = &mut self.weak_consistency_checker {
            watch.on_complete(self.linearizability_monitor.history(), op_index);
        }
        Ok(())
    }

    /// Runs the unfinished checks for about `steps` units of search work. Returns how many of the steps were left unused.
    pub fn advance(&mut self, steps: u64) -> u64 {
        let allowed = steps.min(self.search_steps_left());
        let taken = allowed - self.linearizability_monitor.advance_searches(allowed);
        self.search_steps_taken += taken;
        let left = steps - taken;
        let is_idle =
            std::mem::replace(&mut self.event_count_at_last_advance, self.history_event_positions.len())
                == self.history_event_positions.len();
        // Linearizability implies all the deferred guarantees.
        if self.linearizability_monitor.verdict() == LinearizabilityVerdict::Holds {
            return left;
        }
        let Self { deferred_guarantee_checks, linearizability_monitor, history_event_positions, .. } = self;
        deferred_guarantee_checks.iter_mut().fold(left, |left, later| {
            if left == 0 {
                0
            } else {
                later.advance(linearizability_monitor.history(), history_event_positions, is_idle, left)
            }
        })
    }

    /// The verdict for a guarantee on the events up to and including `position`.
    pub fn verdict_at(&self, guarantee: Guarantee, position: u64) -> LinearizabilityVerdict {
        if !self.is_requested(guarantee) {
            return LinearizabilityVerdict::NotDecided;
        }
        if uses_linearizability_search(self.model, guarantee) {
            return self.linearizability_monitor.verdict_at(position);
        }
        if let Some(later) = self.deferred_check(guarantee) {
            let follows = self.linearizability_monitor.verdict_at(position) == LinearizabilityVerdict::Holds;
            return if follows {
                LinearizabilityVerdict::Holds
            } else {
                later.verdict_at(&self.history_event_positions, position)
            };
        }
        match self.weak_consistency_checker.as_ref().map(|watch| watch.status_at(guarantee, position)) {
            Some(GuaranteeStatus::Holds) => LinearizabilityVerdict::Holds,
            Some(GuaranteeStatus::Broken { at }) => LinearizabilityVerdict::Broken { at, key: None },
            Some(GuaranteeStatus::Undecided(_)) | None => LinearizabilityVerdict::NotDecided,
        }
    }

    fn deferred_check(&self, guarantee: Guarantee) -> Option<&DeferredGuaranteeCheck> {
        self.deferred_guarantee_checks.iter().find(|later| later.guarantee == guarantee)
    }

    /// The reason why a guarantee cannot be decided, if there is one.
    pub fn undecided_reason(&self, guarantee: Guarantee) -> Option<String> {
        if !self.is_requested(guarantee) {
            return None;
        }
        if uses_linearizability_search(self.model, guarantee) {
            let is_open = self.linearizability_monitor.verdict() == LinearizabilityVerdict::NotDecided;
            let reason = "the search was cut short, because this guarantee is not offered; “potholes check” searches longer";
            return (is_open && self.search_steps_left() == 0).then(|| reason.to_owned());
        }
        if let Some(later) = self.deferred_check(guarantee) {
            return later.undecided_reason().map(str::to_owned);
        }
        match self.weak_consistency_checker.as_ref()?.status_at(guarantee, u64::MAX) {
            GuaranteeStatus::Undecided(why) => Some(why),
            _ => None,
        }
    }

    /// Starts the search for a counterexample, if the history so far violates the guarantee.
    pub fn start_counterexample_search(&self, guarantee: Guarantee) -> Option<LiveCounterexampleSearch> {
        let source = match guarantee {
            _ if !self.is_requested(guarantee) => return None,
            _ if uses_linearizability_search(self.model, guarantee) => CounterexampleSource::Linearizability(
                self.linearizability_monitor.start_counterexample_search()?,
            ),
            _ if self.deferred_check(guarantee).is_some() => CounterexampleSource::DeferredCheck(guarantee),
            _ => {
                let watch = self.weak_consistency_checker.as_ref()?;
                CounterexampleSource::WeakConsistency(Box::new(watch.start_counterexample_search(
                    self.history(),
                    guarantee,
                    u64::MAX,
                )?))
            }
        };
        Some(LiveCounterexampleSearch { source, is_finished: false })
    }
}

enum CounterexampleSource {
    Linearizability(Box<dyn Explains>),
    WeakConsistency(Box<consistency::CounterexampleSearch>),
    /// No search is needed, because the [`DeferredGuaranteeCheck`] for this guarantee already holds the explanation.
    DeferredCheck(Guarantee),
}

/// A resumable search for a counterexample.
pub struct LiveCounterexampleSearch {
    source: CounterexampleSource,
    is_finished: bool,
}

impl LiveCounterexampleSearch {
    /// Runs for about `steps` steps. Returns true once the counterexample has been found.
    pub fn advance(&mut self, _checkers: &LiveCheckers, steps: u64) -> bool {
        self.is_finished = match &mut self.source {
            CounterexampleSource::Linearizability(explain) => explain.advance(steps),
            CounterexampleSource::WeakConsistency(explain) => explain.advance(steps),
            CounterexampleSource::DeferredCheck(_) => true,
        };
        self.is_finished
    }

    /// The explanation, once the counterexample has been found.
    pub fn explanation(&self, checkers: &LiveCheckers) -> Option<ViolationExplanation> {
        match &self.source {
            _ if !self.is_finished => None,
            CounterexampleSource::Linearizability(explain) => Some(explain.evidence()?.explain()),
            CounterexampleSource::WeakConsistency(explain) => {
                Some(explain.proof(checkers.history()).explain())
            }
            CounterexampleSource::DeferredCheck(guarantee) => {
                checkers.deferred_check(*guarantee)?.violation_explanation().cloned()
            }
        }
    }
}
