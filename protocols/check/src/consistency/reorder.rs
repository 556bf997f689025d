//! Reorders a history for the guarantees that ignore real time.
//!
//! Causal consistency, PRAM and the session guarantees depend only on session order, so a read may return a value
//! that another session writes later in real time. (Sequential consistency allows this too, but its checker never
//! uses real time.) The incremental checkers, however, learn of a write only at its invocation. So if a read precedes
//! its write, the events are reordered such that session order is preserved and every write is invoked before it is
//! read. This does not affect those guarantees.
//!
//! The order is found by repeatedly taking the earliest event of any session that is not blocked. A session is
//! blocked while it has read a value whose write has yet to be invoked. If all remaining sessions are blocked, the
//! causal order has a cycle.
//!
//! A read is also ambiguous if its value has one write so far but is written again later, because it may have
//! observed either. Only the later writes of its own session can be ruled out.

use crate::sorting::SharedSort;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};
use std::sync::Arc;

use smallvec::SmallVec;

use crate::history::{History, Operation, Outcome, events_sorted_by_position};
use crate::models::{
    RegisterCall, SetCall, SetModel, SingleValueModel, to_call_ignoring_outcome, to_call_unless_failed,
};
use crate::names::DataModelName;
use crate::value::Value;

/// The result of reordering a history.
#[derive(Debug)]
pub(super) struct ReorderedHistory {
    /// The reordered history, or `None` if the order is unchanged. Operations keep their IDs.
    pub history_if_changed: Option<History>,
    /// The reads and set elements whose writer is ambiguous once later writes are taken into account.
    pub ambiguous_writers: AmbiguousWriters,
    /// Whether session order and reads-from form a cycle, so that no order of the events has every write invoked before it is
    /// read.
    pub has_causal_cycle: bool,
}

/// The reads and set elements that have several possible writers. The incremental checkers need these in advance, because they
/// cannot see writes that come later in the history.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct AmbiguousWriters {
    /// The history indexes of the operations that read a value with several possible writers. An operation is listed only if one
    /// of those writers may be invoked after it completes, which an incremental checker cannot foresee.
    pub ambiguous_op_indexes: BTreeSet<u32>,
    /// The (key, element) pairs for which the element is added to that key's set more than once.
    pub repeatedly_added_elements: BTreeSet<(Option<Arc<str>>, Value)>,
}

/// The interned values that an operation read and wrote.
#[derive(Clone, Debug, Default)]
struct ValuesReadAndWritten {
    read_value_ids: Vec<u32>,
    written_value_id: Option<u32>,
    /// For a compare-and-set, the value that it must have found if it took effect.
    cas_expected_value_id: Option<u32>,
}

/// The operations that may have written one value, and those that are waiting for it while the history is reordered.
#[derive(Clone, Debug, Default)]
struct ValueWritersAndWaiters {
    writers: SmallVec<u32, 2>,
    is_initial: bool,
    /// Whether a read of this value may complete yet in the new order. The initial value is visible from the start, and any other
    /// once a write of it has been invoked. A compare-and-set counts as such a write only when its expected value is visible too.
    is_visible_to_readers: bool,
    /// The processes whose next event is the completion of a read of this value. The new order delays that event until a write of
    /// the value has been invoked.
    blocked_processes: Vec<u64>,
    /// The history indexes of the compare-and-sets that are waiting for this value, which they expect to find. In the new order,
    /// the values that they write cannot be read until this one has been written.
    blocked_cas_operations: Vec<u32>,
}

/// Reorders the history so that every write is invoked before its value is read, keeping each session's order. Returns `None` if
/// the data model is not a register, key-value store or set. Also returns `None` if there is nothing to report: no event moves,
/// there is no causal cycle, and [`AmbiguousWriters`] would be empty.
pub(super) fn reorder_by_reads_from(history: &History, model: DataModelName) -> Option<ReorderedHistory> {
    let mut facts = match model {
        DataModelName::Register | DataModelName::CasRegister | DataModelName::Kv | DataModelName::Set => {
            EventReorderer::from_history(history, model)
        }
        _ => return None,
    };
    let order = facts.order_events(history);
    let is_reordered = order.is_reordered;
    let retimed =
        is_reordered.then(|| rebuild_history_in_event_order(history, &order.events_in_new_order)).flatten();
    let reordered = retimed.as_ref().unwrap_or(history);
    let ambiguous_writers = facts.find_ambiguous_writers(history, reordered);
    let differs = is_reordered || order.has_causal_cycle || ambiguous_writers != AmbiguousWriters::default();
    differs.then_some(ReorderedHistory {
        history_if_changed: retimed,
        ambiguous_writers,
        has_causal_cycle: order.has_causal_cycle,
    })
}

struct EventReorderer<'a> {
    values_read_and_written: Vec<ValuesReadAndWritten>,
    value_states: Vec<ValueWritersAndWaiters>,
    value_ids: BTreeMap<(Option<&'a Arc<str>>, Value), u32>,
    is_set_model: bool,
}

/// An order of the events in which every write is invoked before it is read.
#[derive(Default)]
struct ReorderedEvents {
    /// Each event as (operation index, whether it is a completion).
    events_in_new_order: Vec<(u32, bool)>,
    is_reordered: bool,
    has_causal_cycle: bool,
}

impl<'a> EventReorderer<'a> {
    fn from_history(history: &'a History, model: DataModelName) -> Self {
        let mut facts = Self {
            values_read_and_written: Vec::with_capacity(history.operations().len()),
            value_states: Vec::new(),
            value_ids: BTreeMap::new(),
            is_set_model: model == DataModelName::Set,
        };
        for (op_index, operation) in history.operations().iter().enumerate() {
            let access = if facts.is_set_model {
                facts.intern_set_model_values(operation)
            } else {
                facts.intern_register_model_values(operation)
            };
            if let Some(wrote) = access.written_value_id {
                facts.value_states[wrote as usize].writers.push(op_index as u32);
            }
            facts.values_read_and_written.push(access);
        }
        facts.drop_unsatisfiable_cas_writes();
        facts
    }

    /// Discards the writes of compare-and-sets whose expected value no other operation can have written.
    fn drop_unsatisfiable_cas_writes(&mut self) {
        loop {
            let can = |(op_index, needs): (u32, u32)| {
                let ValueWritersAndWaiters { is_initial, writers, .. } = &self.value_states[needs as usize];
                *is_initial || writers.iter().any(|writer| *writer != op_index)
            };
            let swaps = self
                .values_read_and_written
                .iter()
                .enumerate()
                .filter(|(_, access)| access.written_value_id.is_some());
            let swaps =
                swaps.filter_map(|(op_index, access)| Some((op_index as u32, access.cas_expected_value_id?)));
            let dropped: Vec<u32> = swaps.filter(|swap| !can(*swap)).map(|(op_index, _)| op_index).collect();
            if dropped.is_empty() {
                return;
            }
            for op_index in dropped {
                if let Some(wrote) = self.values_read_and_written[op_index as usize].written_value_id.take() {
                    self.value_states[wrote as usize].writers.retain(|writer| *writer != op_index);
                }
            }
        }
    }

    fn intern_value(&mut self, key: Option<&'a Arc<str>>, value: &Value) -> u32 {
        let Self { value_states, value_ids, is_set_model, .. } = self;
        *value_ids.entry((key, value.clone())).or_insert_with(|| {
            let is_initial = !*is_set_model && *value == Value::Nil;
            value_states.push(ValueWritersAndWaiters {
                is_initial,
                is_visible_to_readers: is_initial,
                ..ValueWritersAndWaiters::default()
            });
            value_states.len() as u32 - 1
        })
    }

    fn intern_register_model_values(&mut self, operation: &'a Operation) -> ValuesReadAndWritten {
        let key = operation.key.as_ref();
        let mut access = ValuesReadAndWritten::default();
        if has_definite_outcome(operation)
            && let Some(seen) = to_call_unless_failed(&SingleValueModel::KeyValue, operation)
                .as_ref()
                .and_then(RegisterCall::observed_value)
        {
            access.read_value_ids.push(self.intern_value(key, seen));
        }
        if operation.outcome != Outcome::Failed {
            let asked = to_call_ignoring_outcome(&SingleValueModel::KeyValue, operation);
            access.written_value_id = asked
                .as_ref()
                .and_then(RegisterCall::written_value)
                .map(|value| self.intern_value(key, value));
            if let Some(RegisterCall::Cas { from, .. }) = &asked {
                access.cas_expected_value_id = Some(self.intern_value(key, from));
            }
        }
        access
    }

    fn intern_set_model_values(&mut self, operation: &'a Operation) -> ValuesReadAndWritten {
        let key = operation.key.as_ref();
        let mut access = ValuesReadAndWritten::default();
        match to_call_unless_failed(&SetModel, operation).filter(|_| has_definite_outcome(operation)) {
            Some(SetCall::Read(Some(all))) => {
                access.read_value_ids = all.iter().map(|value| self.intern_value(key, value)).collect();
            }
            Some(SetCall::Contains(value, Some(true))) => {
                access.read_value_ids.push(self.intern_value(key, &value))
            }
            _ => {}
        }
        if operation.outcome != Outcome::Failed
            && let Some(SetCall::Add(value)) = to_call_ignoring_outcome(&SetModel, operation)
        {
            access.written_value_id = Some(self.intern_value(key, &value));
        }
        access
    }

    /// The ID of a value that the operation at `op_index` read but that is not available yet, because the operation that writes
    /// it comes later. Returns `None` if the read need not wait.
    fn find_value_blocking_read(&self, op_index: u32) -> Option<u32> {
        let waits = |value: &&u32| {
            let known = &self.value_states[**value as usize];
            !known.is_visible_to_readers && known.writers.iter().any(|writer| *writer != op_index)
        };
        self.values_read_and_written[op_index as usize].read_value_ids.iter().find(waits).copied()
    }

    /// Makes the value written by the operation at `op_index` available to readers. For a compare-and-set, this is deferred until
    /// its expected value is available. Returns the processes whose reads this unblocks.
    fn make_write_visible(&mut self, op_index: u32) -> Vec<u64> {
        let (mut woken, mut asked) = (Vec::new(), vec![op_index]);
        while let Some(op_index) = asked.pop() {
            let ValuesReadAndWritten { written_value_id, cas_expected_value_id, .. } =
                self.values_read_and_written[op_index as usize];
            let Some(written_value_id) = written_value_id else { continue };
            if let Some(cas_expected_value_id) = cas_expected_value_id.filter(|cas_expected_value_id| {
                !self.value_states[*cas_expected_value_id as usize].is_visible_to_readers
            }) {
                self.value_states[cas_expected_value_id as usize].blocked_cas_operations.push(op_index);
                continue;
            }
            let known = &mut self.value_states[written_value_id as usize];
            if !std::mem::replace(&mut known.is_visible_to_readers, true) {
                woken.append(&mut known.blocked_processes);
                asked.append(&mut known.blocked_cas_operations);
            }
        }
        woken
    }

    fn order_events(&mut self, history: &History) -> ReorderedEvents {
        let operations = history.operations();
        let mut sessions: BTreeMap<u64, std::vec::IntoIter<(u64, u32, bool)>> = BTreeMap::new();
        let mut by_process: BTreeMap<u64, Vec<(u64, u32, bool)>> = BTreeMap::new();
        for (at, op_index, completes) in events_sorted_by_position(operations) {
            by_process
                .entry(operations[op_index as usize].process)
                .or_default()
                .push((at, op_index, completes));
        }
        let mut ready = BinaryHeap::new();
        for (process, events) in by_process {
            let mut events = events.into_iter();
            ready.extend(events.next().map(|event| Reverse((event, process))));
            sessions.insert(process, events);
        }
        let mut order = ReorderedEvents::default();
        // The next event of each blocked process.
        let mut blocked_events: BTreeMap<u64, (u64, u32, bool)> = BTreeMap::new();
        while let Some(Reverse((event, process))) = ready.pop() {
            let (_, op_index, completes) = event;
            if let Some(value) = self.find_value_blocking_read(op_index).filter(|_| completes) {
                self.value_states[value as usize].blocked_processes.push(process);
                blocked_events.insert(process, event);
                order.is_reordered = true;
                continue;
            }
            order.events_in_new_order.push((op_index, completes));
            let next = sessions.get_mut(&process).and_then(Iterator::next);
            ready.extend(next.map(|event| Reverse((event, process))));
            if !completes {
                for woken in self.make_write_visible(op_index) {
                    ready.extend(blocked_events.remove(&woken).map(|event| Reverse((event, woken))));
                }
            }
        }
        order.has_causal_cycle = !blocked_events.is_empty();
        order
    }

    fn find_ambiguous_writers(&self, history: &History, reordered: &History) -> AmbiguousWriters {
        let mut foreseen = AmbiguousWriters::default();
        if self.is_set_model {
            let again = self
                .value_ids
                .iter()
                .filter(|(_, value)| self.value_states[**value as usize].writers.len() > 1);
            foreseen.repeatedly_added_elements =
                again.map(|((key, value), _)| (key.cloned(), value.clone())).collect();
            return foreseen;
        }
        let all = history.operations();
        for (op_index, access) in self.values_read_and_written.iter().enumerate() {
            let operation = &all[op_index];
            let sees = if has_definite_outcome(operation) {
                access.read_value_ids.first()
            } else {
                access.cas_expected_value_id.as_ref()
            };
            let Some(ValueWritersAndWaiters { writers, is_initial, .. }) =
                sees.map(|value| &self.value_states[*value as usize])
            else {
                continue;
            };
            if writers.len() + usize::from(*is_initial) < 2 {
                continue;
            }
            let possible = writers.iter().map(|writer| &all[*writer as usize]).filter(|writer| {
                let is_own_later = writer.process == operation.process && writer.invoked > operation.invoked;
                writer.id != operation.id && !is_own_later
            });
            let (mut count, mut later) = (u32::from(*is_initial), false);
            for writer in possible.take(64) {
                count += 1;
                later |= operation.completed.is_none_or(|completed| writer.invoked > completed);
            }
            // With this many writers, either some are later or the earlier ones are already ambiguous.
            if count > 1 && (later || writers.len() > 64) {
                foreseen.ambiguous_op_indexes.extend(reordered.index_of(operation.id));
            }
        }
        foreseen
    }
}

fn has_definite_outcome(operation: &Operation) -> bool {
    matches!(operation.outcome, Outcome::Ok | Outcome::Failed)
}

/// Rebuilds the history with its events in the order of `events`, at positions from 0. Each event is (operation index, whether it
/// is a completion). Returns `None` if the result is not a valid history.
fn rebuild_history_in_event_order(history: &History, events: &[(u32, bool)]) -> Option<History> {
    let all = history.operations();
    let mut moments: Vec<(Option<u64>, Option<u64>)> = vec![(None, None); all.len()];
    for (at, (op_index, completes)) in events.iter().enumerate() {
        let moment = &mut moments[*op_index as usize];
        if *completes { moment.1 = Some(at as u64) } else { moment.0 = Some(at as u64) }
    }
    let mut operations: Vec<Operation> = all
        .iter()
        .zip(moments)
        .filter_map(|(operation, (invoked, completed))| {
            let mut operation = operation.clone();
            (operation.invoked, operation.completed) = (invoked?, completed);
            if completed.is_none() {
                operation.outcome = Outcome::Pending;
                operation.output.clear();
            }
            Some(operation)
        })
        .collect();
    operations.order_by(|operation| operation.invoked);
    History::from_operations(operations).ok()
}
