//! Incremental linearizability checking: is the history so far linearizable?
//!
//! A [`LinearizabilityMonitor`] receives the events of a run as they happen and checks each key independently. A register in which
//! every value is written at most once is decided immediately by the zone algorithm. Once a value repeats, and for
//! all other objects, the general search takes over. It runs in bounded steps through [`LinearizabilityMonitor::advance_searches`], and the
//! verdict is "undecided" until it has caught up.
//!
//! Linearizability is prefix-closed, so the position of the first violation also gives the verdict for every earlier
//! prefix: see [`LinearizabilityMonitor::verdict_at`].

use std::collections::BTreeSet;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::history::{History, HistoryError, Invocation, Operation, Outcome, events_sorted_by_position};
use crate::intern::InternMap;
use crate::linearizable::search::{LinearizabilitySearch, LinearizabilitySearchStatus};
use crate::linearizable::zones::RegisterZoneChecker;
use crate::models::{
    Any, Model, ModelError, SingleValueModel, to_call_ignoring_outcome, to_call_unless_failed,
};
use crate::names::DataModelName;
use crate::proof::{Explains, LinearizabilityProofSearch};
use crate::value::{Value, Values};

/// Whether a history is linearizable.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LinearizabilityVerdict {
    /// A linearization exists: some order of the operations explains every response.
    Holds,
    /// The history is not linearizable from the event at position `at` onwards.
    Broken {
        /// Position of the violating event. An earlier one may still be found while other keys are being searched.
        at: u64,
        /// The key with the violation, if the history has keys.
        key: Option<Arc<str>>,
    },
    /// No violation has been found, but some events have not been checked yet: see [`LinearizabilityMonitor::advance_searches`].
    NotDecided,
}

/// Why an event was rejected. The checker is left unchanged.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum RejectedEventError {
    /// The event would make the history malformed.
    #[error(transparent)]
    History(#[from] HistoryError),
    /// The model does not support the operation.
    #[error(transparent)]
    Model(#[from] ModelError),
}

/// Records a history event by event and checks its linearizability as it grows. [`Self::verdict_at`] gives the verdict on any
/// earlier prefix. Events cannot be undone, so a different continuation needs a new monitor.
pub struct LinearizabilityMonitor {
    history: History,
    checker: Box<dyn LinearizabilityChecker>,
    /// Whether events are passed to the checker. If false, the history is only recorded and nothing is decided.
    is_checking_enabled: bool,
}

impl LinearizabilityMonitor {
    /// Creates a checker with an empty history.
    pub fn new<M: Model>(model: M) -> Self {
        Self::with_checker(new_linearizability_checker(model, None), true)
    }

    pub(crate) fn with_checker(checker: Box<dyn LinearizabilityChecker>, is_checking_enabled: bool) -> Self {
        Self { history: History::new(), checker, is_checking_enabled }
    }

    /// The history recorded so far.
    pub fn history(&self) -> &History {
        &self.history
    }

    /// Records an invocation at position `position`. Returns the operation's index in the history.
    ///
    /// # Errors
    /// If the event would make the history malformed, or the model does not support the operation.
    pub fn record_invocation(
        &mut self,
        position: u64,
        invocation: Invocation,
    ) -> Result<u32, RejectedEventError> {
        self.checker.check(&invocation.clone().into_pending_operation(position))?;
        let index = self.history.record_invocation(position, invocation)?;
        if self.is_checking_enabled {
            self.checker.invoke(&self.history, index);
        }
        Ok(index)
    }

    /// Records the completion of operation `id` at position `position`. `output` is the value that a read returned or that
    /// a failed compare-and-set found; otherwise it is empty.
    ///
    /// # Errors
    /// If the event would make the history malformed, or the output is invalid for the model.
    pub fn record_completion(
        &mut self,
        position: u64,
        id: u64,
        outcome: Outcome,
        output: impl IntoIterator<Item = Value>,
    ) -> Result<u32, RejectedEventError> {
        let output: Values = output.into_iter().collect();
        if let Some(begun) = self.history.get(id) {
            self.checker.check(&Operation { outcome, output: output.clone(), ..begun.clone() })?;
        }
        let index = self.history.record_completion(position, id, outcome, output)?;
        if self.is_checking_enabled {
            self.checker.complete(&self.history, index);
        }
        Ok(index)
    }

    /// Continues the unfinished searches for up to `steps` steps, each roughly one attempt to linearize an operation. Returns the
    /// number of unused steps.
    pub fn advance_searches(&mut self, steps: u64) -> u64 {
        self.checker.work(steps)
    }

    /// The verdict on all events so far.
    pub fn verdict(&self) -> LinearizabilityVerdict {
        self.verdict_at(u64::MAX)
    }

    /// The verdict on the events up to and including `position`.
    pub fn verdict_at(&self, position: u64) -> LinearizabilityVerdict {
        if self.is_checking_enabled {
            self.checker.verdict_at(position)
        } else {
            LinearizabilityVerdict::NotDecided
        }
    }

    /// Returns a linearization as a list of operation IDs, if the verdict is [`LinearizabilityVerdict::Holds`]. Operations that need
    /// not have taken effect are omitted.
    pub fn linearization(&self) -> Option<Vec<u64>> {
        self.checker.witness(&self.history)
    }

    /// Starts the search for a minimal counterexample, if the verdict is [`LinearizabilityVerdict::Broken`].
    pub fn start_counterexample_search(&self) -> Option<Box<dyn Explains>> {
        self.checker.explain(&self.history)
    }
}

/// A linearizability checker with the model type erased. The owner of the history reports each event to it, in order.
pub(crate) trait LinearizabilityChecker: Send {
    /// Checks that the model supports the operation.
    fn check(&self, operation: &Operation) -> Result<(), ModelError>;
    /// Updates the checker for the invocation of the operation at this index of the history.
    fn invoke(&mut self, history: &History, index: u32);
    /// Updates the checker for the completion of the operation at this index of the history.
    fn complete(&mut self, history: &History, index: u32);
    /// Continues the unfinished searches for up to `steps` steps, each roughly one attempt to linearize an operation. Returns the
    /// number of unused steps.
    fn work(&mut self, steps: u64) -> u64;
    /// Whether the searches have reached their memory limit and can make no more progress.
    fn is_full(&self) -> bool;
    fn verdict_at(&self, position: u64) -> LinearizabilityVerdict;
    fn witness(&self, history: &History) -> Option<Vec<u64>>;
    fn explain(&self, history: &History) -> Option<Box<dyn Explains>>;
}

/// Creates a linearizability checker for the named model. Returns `None` for the Kafka model, which has no sequential
/// specification. `offline` is `Some` to check a complete history, and `None` to check events as they happen.
pub(crate) fn checker_for_model_name(
    model: DataModelName,
    offline: Option<OfflineCheckOptions>,
) -> Option<Box<dyn LinearizabilityChecker>> {
    Some(match model {
        DataModelName::Register => new_linearizability_checker(SingleValueModel::Register, offline),
        DataModelName::CasRegister => new_linearizability_checker(SingleValueModel::CasRegister, offline),
        DataModelName::Kv => new_linearizability_checker(SingleValueModel::KeyValue, offline),
        DataModelName::ListAppend | DataModelName::RwRegister => {
            return checker_for_model_name(DataModelName::MultiRegister, offline);
        }
        other => new_linearizability_checker(Any::from_name(other, None)?, offline),
    })
}

/// Creates a linearizability checker for `model`.
pub(crate) fn new_linearizability_checker<M: Model>(
    model: M,
    offline: Option<OfflineCheckOptions>,
) -> Box<dyn LinearizabilityChecker> {
    let (partitions_by_key, partition_and_local_index_by_op, unfinished_partitions) = Default::default();
    Box::new(PerKeyLinearizabilityChecker {
        model,
        partitions_by_key,
        partition_and_local_index_by_op,
        unfinished_partitions,
        next_partition_to_advance: 0,
        earliest_violation_location: None,
        offline_options: offline,
        used_bytes: 0,
    })
}

/// Options for checking a complete history offline.
#[derive(Clone, Copy, Debug)]
pub(crate) struct OfflineCheckOptions {
    /// Memory limit for all searches together, in bytes.
    pub max_memory_bytes: u64,
}

enum KeyCheckAlgorithm<M: Model> {
    RegisterZones(RegisterZoneChecker),
    GeneralSearch(Box<LinearizabilitySearch<M>>),
}

/// The operations on one key.
struct KeyPartition<M: Model> {
    /// The history indexes of the operations on this key. The zone checker and the search number each operation by its index in
    /// this list.
    op_indexes: Vec<u32>,
    algorithm: KeyCheckAlgorithm<M>,
    /// The memory that this key's search was using when last measured, in bytes.
    used_bytes: u64,
}

/// How many steps one key's search may take before the next key gets a turn.
const SEARCH_STEPS_PER_KEY: u64 = 20_000;

struct PerKeyLinearizabilityChecker<M: Model> {
    model: M,
    /// The subhistory and checker of each key.
    partitions_by_key: InternMap<Option<Arc<str>>, KeyPartition<M>>,
    /// Where each operation of the history is checked: the index of its key's [`KeyPartition`], and its index among that key's
    /// operations.
    partition_and_local_index_by_op: Vec<(u32, u32)>,
    /// The indexes of the key partitions whose search still has events to check.
    unfinished_partitions: BTreeSet<u32>,
    /// The next partition to work on, in round-robin order.
    next_partition_to_advance: u32,
    earliest_violation_location: Option<(u64, u32)>,
    /// The options for checking a complete history, or `None` when checking events as they happen. An offline check locates a
    /// violation using every operation's final outcome, which is faster than finding the exact event.
    offline_options: Option<OfflineCheckOptions>,
    /// Bytes used by all searches together.
    used_bytes: u64,
}

impl<M: Model> LinearizabilityChecker for PerKeyLinearizabilityChecker<M> {
    fn check(&self, operation: &Operation) -> Result<(), ModelError> {
        self.model.call(operation).map(drop)
    }

    fn invoke(&mut self, history: &History, index: u32) {
        let operation = &history.operations()[index as usize];
        let call = to_call_ignoring_outcome(&self.model, operation);
        let cell = call.as_ref().and_then(|call| self.model.as_cell(call));
        let part = self.intern_key_partition(operation, cell.is_some());
        let partition = &mut self.partitions_by_key[part as usize];
        self.partition_and_local_index_by_op.push((part, partition.op_indexes.len() as u32));
        partition.op_indexes.push(index);
        match &mut partition.algorithm {
            KeyCheckAlgorithm::RegisterZones(zones) => {
                let accepted = cell.map(|cell| {
                    zones.violation().is_some() || zones.record_invocation(operation.invoked, cell).is_ok()
                });
                if accepted == Some(false) {
                    self.switch_to_general_search(history, part, operation.invoked);
                }
            }
            KeyCheckAlgorithm::GeneralSearch(search) => {
                search.record_invocation(call);
                self.unfinished_partitions.insert(part);
            }
        }
    }

    fn complete(&mut self, history: &History, index: u32) {
        let operation = &history.operations()[index as usize];
        let Some(position) = operation.completed else { return };
        let call = to_call_unless_failed(&self.model, operation);
        let (part, number) = self.partition_and_local_index_by_op[index as usize];
        match &mut self.partitions_by_key[part as usize].algorithm {
            KeyCheckAlgorithm::RegisterZones(zones) => {
                if zones.violation().is_some() {
                    return;
                }
                let cell = call.as_ref().and_then(|call| self.model.as_cell(call));
                let accepted = zones.record_completion(number, position, operation.outcome, cell);
                match zones.violation().map(|breach| breach.at) {
                    Some(position) => self.record_violation(position, part),
                    None if accepted.is_err() => self.switch_to_general_search(history, part, position),
                    None => {}
                }
            }
            KeyCheckAlgorithm::GeneralSearch(search) => {
                search.record_completion(number, position, operation.outcome, call);
                self.unfinished_partitions.insert(part);
            }
        }
    }

    /// Works on the partitions in round-robin order, so that a slow search does not starve the others.
    fn work(&mut self, steps: u64) -> u64 {
        let mut left = steps;
        while left > 0
            && !self.is_full()
            && let Some(part) = self
                .unfinished_partitions
                .range(self.next_partition_to_advance..)
                .next()
                .or(self.unfinished_partitions.first())
                .copied()
        {
            let partition = &mut self.partitions_by_key[part as usize];
            let KeyCheckAlgorithm::GeneralSearch(search) = &mut partition.algorithm else {
                self.unfinished_partitions.remove(&part);
                continue;
            };
            let mut turn = left.min(SEARCH_STEPS_PER_KEY);
            left -= turn;
            if let Some(OfflineCheckOptions { max_memory_bytes }) = self.offline_options {
                search.set_memory_limit(max_memory_bytes - (self.used_bytes - partition.used_bytes));
            }
            search.advance_with_budget(&mut turn);
            left += turn;
            self.used_bytes += search.used_bytes();
            self.used_bytes -= std::mem::replace(&mut partition.used_bytes, search.used_bytes());
            self.next_partition_to_advance = part + 1;
            match search.status() {
                LinearizabilitySearchStatus::NotDecided => continue,
                LinearizabilitySearchStatus::Holds => {}
                LinearizabilitySearchStatus::Broken { at: position } => self.record_violation(position, part),
            }
            self.unfinished_partitions.remove(&part);
        }
        left
    }

    fn is_full(&self) -> bool {
        self.offline_options.is_some_and(|offline| self.used_bytes > offline.max_memory_bytes)
    }

    fn verdict_at(&self, position: u64) -> LinearizabilityVerdict {
        if let Some((at, part)) = self.earliest_violation_location
            && at <= position
        {
            return LinearizabilityVerdict::Broken { at, key: self.partition_key(part) };
        }
        let is_behind = |part: &u32| match &self.partitions_by_key[*part as usize].algorithm {
            KeyCheckAlgorithm::RegisterZones(_) => false,
            KeyCheckAlgorithm::GeneralSearch(search) => search.end_of_known_linearizable_prefix() <= position,
        };
        if self.unfinished_partitions.iter().any(is_behind) {
            LinearizabilityVerdict::NotDecided
        } else {
            LinearizabilityVerdict::Holds
        }
    }

    fn witness(&self, history: &History) -> Option<Vec<u64>> {
        if self.verdict_at(u64::MAX) != LinearizabilityVerdict::Holds {
            return None;
        }
        // Each key has its own linearization. Give every operation the latest invocation time among itself and its
        // predecessors on that key. That time lies within the operation's interval, so sorting by it merges the
        // linearizations.
        let mut moments: Vec<(u64, u32, u32, u64)> = Vec::new();
        for (part_number, part) in self.partitions_by_key.values().enumerate() {
            let order = match &part.algorithm {
                KeyCheckAlgorithm::RegisterZones(zones) => zones.linearization(),
                KeyCheckAlgorithm::GeneralSearch(search) => search.last_found_linearization(),
            };
            let mut moment = 0;
            for (rank, number) in order.into_iter().enumerate() {
                let operation = &history.operations()[part.op_indexes[number as usize] as usize];
                moment = moment.max(operation.invoked);
                moments.push((moment, part_number as u32, rank as u32, operation.id));
            }
        }
        moments.sort_unstable();
        Some(moments.into_iter().map(|(_, _, _, id)| id).collect())
    }

    fn explain(&self, history: &History) -> Option<Box<dyn Explains>> {
        let (position, part) = self.earliest_violation_location?;
        // Offline, use the final outcomes: an operation that was pending at the violation and later failed needs no
        // explanation.
        let known = if self.offline_options.is_some() { history.last_event_position()? } else { position };
        let KeyPartition { op_indexes, algorithm, .. } = &self.partitions_by_key[part as usize];
        let all = op_indexes.iter().map(|index| &history.operations()[*index as usize]);
        let then: Vec<Operation> =
            all.filter(|one| one.invoked <= position).filter_map(|one| one.as_of_position(known)).collect();
        let suspects = match algorithm {
            KeyCheckAlgorithm::RegisterZones(zones) => {
                zones.violation().map(|breach| breach.suspects.to_vec())
            }
            KeyCheckAlgorithm::GeneralSearch(_) => None,
        };
        let several_keys = self.partitions_by_key.len() > 1;
        let model = self.model.clone();
        let explain = LinearizabilityProofSearch::new(
            model,
            known,
            self.partition_key(part),
            several_keys,
            then,
            suspects,
        );
        Some(Box::new(
            explain
                .with_memory_limit(self.offline_options.map_or(u64::MAX, |offline| offline.max_memory_bytes)),
        ))
    }
}

impl<M: Model> PerKeyLinearizabilityChecker<M> {
    fn record_violation(&mut self, position: u64, partition_index: u32) {
        if self.earliest_violation_location.is_none_or(|(earlier, _)| position < earlier) {
            self.earliest_violation_location = Some((position, partition_index));
        }
    }

    fn partition_key(&self, partition_index: u32) -> Option<Arc<str>> {
        self.partitions_by_key.get_index(partition_index as usize)?.0.clone()
    }

    fn intern_key_partition(&mut self, operation: &Operation, is_register: bool) -> u32 {
        let entry = self.partitions_by_key.entry(self.model.part(operation).cloned());
        let number = entry.index() as u32;
        entry.or_insert_with(|| {
            let algorithm = match is_register {
                true => KeyCheckAlgorithm::RegisterZones(RegisterZoneChecker::new()),
                false => KeyCheckAlgorithm::GeneralSearch(Box::new(replay_into_search(
                    &self.model,
                    &[],
                    0,
                    self.offline_options.is_some(),
                ))),
            };
            KeyPartition { op_indexes: Vec::new(), algorithm, used_bytes: 0 }
        });
        number
    }

    /// Switches a partition from the zone checker to the general search, replaying its events up to position `until_position`.
    /// The history may already contain later events.
    fn switch_to_general_search(&mut self, history: &History, partition_index: u32, until_position: u64) {
        let partition = &mut self.partitions_by_key[partition_index as usize];
        let operations: Vec<&Operation> =
            partition.op_indexes.iter().map(|index| &history.operations()[*index as usize]).collect();
        partition.algorithm = KeyCheckAlgorithm::GeneralSearch(Box::new(replay_into_search(
            &self.model,
            &operations,
            until_position,
            self.offline_options.is_some(),
        )));
        self.unfinished_partitions.insert(partition_index);
    }
}

/// Creates a search and replays the events of `operations` into it, up to and including `until_position`. `is_offline` selects
/// [`LinearizabilitySearch::new_offline`].
fn replay_into_search<M: Model>(
    model: &M,
    operations: &[&Operation],
    until_position: u64,
    is_offline: bool,
) -> LinearizabilitySearch<M> {
    let model_of = model.clone();
    let mut search = if is_offline {
        LinearizabilitySearch::new_offline(model_of)
    } else {
        LinearizabilitySearch::new(model_of)
    };
    let events = events_sorted_by_position(operations.iter().copied());
    for (position, number, completes) in
        events.into_iter().take_while(|(position, ..)| *position <= until_position)
    {
        let operation = operations[number as usize];
        if completes {
            search.record_completion(
                number,
                position,
                operation.outcome,
                to_call_unless_failed(model, operation),
            );
        } else {
            search.record_invocation(to_call_ignoring_outcome(model, operation));
        }
    }
    search
}

/// Returns a linearization of a key-value history as operation indexes, if one can be found without searching.
pub(crate) fn linearize_without_search(history: &History) -> Option<Vec<u32>> {
    let mut judge = checker_for_model_name(DataModelName::Kv, None)?;
    for (_, index, completes) in events_sorted_by_position(history.operations()) {
        if completes {
            judge.complete(history, index);
        } else {
            judge.invoke(history, index);
        }
        if judge.verdict_at(u64::MAX) != LinearizabilityVerdict::Holds {
            return None;
        }
    }
    judge.witness(history)?.into_iter().map(|id| history.index_of(id)).collect()
}
