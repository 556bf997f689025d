//! Checks PRAM and session guarantees for values that grow by appends.
//!
//! An append says what it adds, but not what it finds. If all clients see one order of updates, each append has one
//! value before and one after it, so linearizability and sequential consistency can treat it as a compare-and-set.
//! That fails for guarantees that give each session its own view, because two sessions may see two appends in
//! different orders. This module therefore checks those guarantees directly:
//!
//! - *PRAM*: each session needs a legal order of all updates and its own reads that respects every session's order.
//!   Sessions are searched one at a time. An indeterminate update can go last, so each session can decide separately
//!   whether it took effect. A PRAM violation also violates causal consistency.
//! - *Session guarantees* (Terry et al. 1994), by visibility: if only appends modify the keys and no fragment is
//!   appended twice, a read shows exactly the updates visible to it, in order. A read violates *read your writes* if
//!   it lacks a fragment that its session appended earlier, and *monotonic reads* if it lacks a fragment that its session
//!   read earlier. It violates *monotonic writes* or *writes follow reads* if it lacks or misorders a fragment that the
//!   writer of an observed fragment had previously appended or read, respectively.
//!
//! The remaining guarantees are decided only if a stronger one holds. These are the three variants of causal
//! consistency, and regularity, staleness and lost writes, which need to know which write a read observed.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::sequential::{self, OrderSearchStatus, ResumableOrderSearch};
use super::{ConsistencyOptions, CounterexampleCandidates, OpIndexes};
use crate::append_rewrite::AppendFragmentInterner;
use crate::history::{History, Operation, Outcome};
use crate::models::{RegisterCall, SingleValueModel, to_call_ignoring_outcome, to_call_unless_failed};
use crate::names::{DataModelName, Guarantee};
use crate::value::Value;

/// The maximum number of steps for checking PRAM by search, summed over all sessions.
const MAX_PRAM_SEARCH_STEPS: u64 = 20_000_000;
/// The maximum number of comparisons between appended fragments before the check of the session guarantees gives up.
const MAX_FRAGMENT_COMPARISONS: u64 = 300_000_000;

/// Whether this is a key-value history with appends.
pub(super) fn has_appends(history: &History, model: DataModelName) -> bool {
    model == DataModelName::Kv && history.operations().iter().any(|one| one.function == "append")
}

/// The maximum number of operations in a history for the fallback PRAM check, which searches for a legal order. The fallback is
/// needed when the incremental checker cannot tell which write a read observed.
pub(super) const MAX_PRAM_SEARCH_OPERATIONS: usize = 20_000;

/// Checks PRAM by searching, one session at a time, for a legal order of that session's reads and all updates. It is used when
/// the incremental checker cannot decide, for example because of appends or repeated values.
pub(super) struct PramOrderSearch {
    history: History,
    /// The process IDs of the sessions that contain a read and have yet to be searched.
    unsearched_sessions: Vec<u64>,
    current_search: Option<Box<dyn ResumableOrderSearch>>,
    options: ConsistencyOptions,
    search_steps_spent: u64,
    status: OrderSearchStatus,
}

impl PramOrderSearch {
    /// Prepares the search for a register history. If the history contains a compare-and-set, the search starts with the status
    /// `Unsupported`, because that operation's effect depends on the register's previous value.
    pub(super) fn new(history: &History, options: &ConsistencyOptions) -> Self {
        let is_swap = |one: &Operation| {
            let call = to_call_ignoring_outcome(&SingleValueModel::KeyValue, one);
            !matches!(
                call,
                None | Some(RegisterCall::Read(_) | RegisterCall::Write(_) | RegisterCall::Append(_))
            )
        };
        let swaps = history.operations().iter().any(is_swap);
        let reads = |one: &&Operation| one.outcome == Outcome::Ok && !is_update(one);
        let readers: BTreeSet<u64> =
            history.operations().iter().filter(reads).map(|one| one.process).collect();
        Self {
            history: if swaps { History::new() } else { history.clone() },
            unsearched_sessions: if swaps { Vec::new() } else { readers.into_iter().collect() },
            current_search: None,
            options: options.clone(),
            search_steps_spent: 0,
            status: if swaps { OrderSearchStatus::Unsupported } else { OrderSearchStatus::Running },
        }
    }

    /// The subhistory of a session's own operations and all updates.
    fn subhistory_for_process(&self, process: u64) -> History {
        let visible =
            |one: &&Operation| one.process == process || (is_update(one) && one.outcome != Outcome::Failed);
        let operations = self.history.operations().iter().filter(visible).cloned().collect();
        // A subhistory of a well-formed history is well formed.
        History::from_operations(operations).unwrap_or_default()
    }
}

fn is_update(operation: &Operation) -> bool {
    matches!(
        to_call_ignoring_outcome(&SingleValueModel::KeyValue, operation),
        Some(RegisterCall::Write(_) | RegisterCall::Append(_))
    )
}

impl ResumableOrderSearch for PramOrderSearch {
    fn answer(&self) -> &OrderSearchStatus {
        &self.status
    }

    fn work(&mut self, budget: &mut u64) {
        while *budget > 0 && self.status == OrderSearchStatus::Running {
            let Some(decider) = &mut self.current_search else {
                let Some(process) = self.unsearched_sessions.pop() else {
                    self.status = OrderSearchStatus::Holds(Vec::new());
                    return;
                };
                let view = self.subhistory_for_process(process);
                *budget = budget.saturating_sub(1 + view.operations().len() as u64);
                self.current_search =
                    Some(sequential::new_depth_first_order_search(DataModelName::Kv, &view, &self.options));
                continue;
            };
            let before = *budget;
            decider.work(budget);
            self.search_steps_spent += before - *budget;
            match decider.answer() {
                OrderSearchStatus::Running if self.search_steps_spent > MAX_PRAM_SEARCH_STEPS => {
                    self.status = OrderSearchStatus::LimitExceeded
                }
                OrderSearchStatus::Running => {}
                OrderSearchStatus::Holds(_) => self.current_search = None,
                other => self.status = other.clone(),
            }
        }
    }
}

/// The violations of the four session guarantees that were found in a history with appends.
pub(super) struct AppendSessionViolations {
    /// The violated guarantees, each with the operations from which to search for a minimal counterexample.
    pub violations: Vec<(Guarantee, CounterexampleCandidates)>,
}

/// The message that explains why a session guarantee is undecided when the checker cannot tell which appends each read saw.
pub(super) const AMBIGUOUS_APPEND_VISIBILITY_REASON: &str = "this guarantee can only be checked on appends if each value is appended once and nothing else modifies the \
     keys; no stronger guarantee was shown to hold either";
/// The message that explains why a guarantee is undecided when it cannot be checked directly on a history with appends.
pub(super) const UNSUPPORTED_ON_APPENDS_REASON: &str =
    "for histories with appends, this guarantee is only decided when a stronger guarantee holds";

/// One string or list element that was appended to a key, described by the operation that appended it.
#[derive(Clone, Copy, Debug)]
struct AppendedFragment {
    op_index: u32,
    process: u64,
    /// The sequence number of the append within its session.
    sequence_number: u32,
    has_failed: bool,
}

type ObjectKey = Option<Arc<str>>;

/// Records when a session first appended, and first read, each appended string or list element. The key is (ID of the string or
/// element, `true` for a read or `false` for an append). The value is (the operation's sequence number in the session, its index
/// in the history).
type FirstAccessByFragment = BTreeMap<(u32, bool), (u32, u32)>;

/// One session's progress through the history, and the strings or list elements that it has appended or read so far.
#[derive(Default)]
struct SessionAppendState<'a> {
    operation_count: u32,
    /// The position, among the history's events, of the completion of the session's last operation. `None` if that operation's
    /// outcome is unknown.
    last_completed_at: Option<u64>,
    /// The fragments that the session has appended or read, by key.
    known_fragments_by_key: BTreeMap<&'a ObjectKey, FirstAccessByFragment>,
}

/// A read, and the IDs of the appended strings or list elements that make up its result, in order.
struct ReadOfAppendedFragments<'a> {
    op_index: u32,
    process: u64,
    sequence_number: u32,
    key: &'a ObjectKey,
    returned_fragments: Vec<u32>,
}

/// The latest append by each writer that one reader has seen. The key is the writer's process ID. The value is (ID of the
/// appended string or list element, the append's sequence number in the writer's session, history index of the read that saw it).
type LatestObservedFragmentByWriter = BTreeMap<u64, (u32, u32, u32)>;

/// The session guarantees that can be checked on a history with appends, by comparing which appends each read saw.
pub(super) const SESSION_GUARANTEES_CHECKABLE_ON_APPENDS: [Guarantee; 4] = [
    Guarantee::ReadYourWrites,
    Guarantee::MonotonicReads,
    Guarantee::MonotonicWrites,
    Guarantee::WritesFollowReads,
];

impl AppendSessionViolations {
    /// Checks the four session guarantees on a history with appends. Returns `None` if it is unclear which appends a read saw, or
    /// if the check would be too expensive. Also returns `None` if a process's operations are not sequential: two overlap, or one
    /// follows an operation whose outcome is unknown.
    pub(super) fn check_history(history: &History) -> Option<Self> {
        let appended = AppendedFragmentIndex::from_history(history)?;
        let mut visible = Self { violations: Vec::new() };
        let mut sessions: BTreeMap<u64, SessionAppendState<'_>> = BTreeMap::new();
        // Collect each session's appends and reads before checking any read, because real time is irrelevant here.
        let mut piece_reads = Vec::new();
        for (op_index, operation) in (0..).zip(history.operations()) {
            let session = sessions.entry(operation.process).or_default();
            let is_next = session.last_completed_at.is_some_and(|answered| answered < operation.invoked);
            if session.operation_count > 0 && !is_next {
                // Overlapping operations, or one after an indeterminate one, have no session order.
                return None;
            }
            let known = matches!(operation.outcome, Outcome::Ok | Outcome::Failed);
            session.last_completed_at = operation.completed.filter(|_| known);
            session.operation_count += 1;
            let (key, sequence_number) = (&operation.key, session.operation_count);
            let had = session.known_fragments_by_key.entry(key).or_default();
            if let Some(piece) = appended.fragment_by_op_index.get(&op_index) {
                if operation.outcome != Outcome::Failed {
                    had.insert((*piece, false), (sequence_number, op_index));
                }
                continue;
            }
            let seen = to_call_unless_failed(&SingleValueModel::KeyValue, operation)
                .filter(|_| operation.outcome == Outcome::Ok);
            let Some(RegisterCall::Read(Some(value))) = seen else { continue };
            let Some(returned_fragments) = appended.split_into_fragments(key, &value) else {
                SESSION_GUARANTEES_CHECKABLE_ON_APPENDS
                    .into_iter()
                    .for_each(|one| visible.record_violation(one, &[op_index]));
                return Some(visible);
            };
            for piece in &returned_fragments {
                had.entry((*piece, true)).or_insert((sequence_number, op_index));
            }
            piece_reads.push(ReadOfAppendedFragments {
                op_index,
                process: operation.process,
                sequence_number,
                key,
                returned_fragments,
            });
        }
        let (mut latest_observed, mut compared_pair_count) = (BTreeMap::new(), 0);
        for read in &piece_reads {
            let latest_observed = latest_observed.entry(read.process).or_default();
            visible.check_read(read, latest_observed, &appended, &sessions, &mut compared_pair_count);
            if compared_pair_count > MAX_FRAGMENT_COMPARISONS {
                return None;
            }
        }
        Some(visible)
    }

    fn check_read(
        &mut self,
        read: &ReadOfAppendedFragments<'_>,
        latest_observed: &mut LatestObservedFragmentByWriter,
        appended: &AppendedFragmentIndex<'_>,
        sessions: &BTreeMap<u64, SessionAppendState<'_>>,
        compared_pair_count: &mut u64,
    ) {
        let ReadOfAppendedFragments { op_index, process, sequence_number, key, returned_fragments } = read;
        let piece = |piece: u32| appended.fragments[piece as usize];
        for latest in returned_fragments {
            let AppendedFragment { process, sequence_number, op_index: by, has_failed } = piece(*latest);
            if has_failed {
                SESSION_GUARANTEES_CHECKABLE_ON_APPENDS
                    .into_iter()
                    .for_each(|one| self.record_violation(one, &[*op_index, by]));
            }
            let known = latest_observed.entry(process).or_insert((*latest, sequence_number, *op_index));
            if known.1 < sequence_number {
                *known = (*latest, sequence_number, *op_index);
            }
        }
        let nothing = BTreeMap::new();
        let had = |process: &u64| sessions[process].known_fragments_by_key.get(key).unwrap_or(&nothing);
        let (own, there) = (had(process), BTreeSet::from_iter(returned_fragments));
        for ((lost, was_shown), (then, by)) in own {
            if then < sequence_number && !there.contains(lost) {
                let broken = if *was_shown { Guarantee::MonotonicReads } else { Guarantee::ReadYourWrites };
                self.record_violation(broken, &[*op_index, *by, piece(*lost).op_index]);
            }
        }
        // Each observed fragment must be preceded by the fragments that its writer knew. Fragments that the reader had read
        // before and lost count against monotonic reads instead.
        let broken = |was_shown| {
            if was_shown { Guarantee::WritesFollowReads } else { Guarantee::MonotonicWrites }
        };
        for (writer, (latest, made, by)) in latest_observed {
            for ((lost, was_shown), (then, source)) in had(writer) {
                *compared_pair_count += 1;
                let was_there = own.get(&(*lost, true)).is_some_and(|(then, _)| then < sequence_number);
                if then < made && !was_there && !there.contains(lost) {
                    let op_indexes =
                        [*op_index, *by, piece(*latest).op_index, piece(*lost).op_index, *source];
                    self.record_violation(broken(*was_shown), &op_indexes);
                }
            }
        }
        for (rank, later) in returned_fragments.iter().enumerate() {
            let AppendedFragment { process, sequence_number, op_index: by, .. } = piece(*later);
            for earlier in &returned_fragments[rank + 1..] {
                *compared_pair_count += 1;
                for was_shown in [false, true] {
                    let source =
                        had(&process).get(&(*earlier, was_shown)).filter(|(then, _)| *then < sequence_number);
                    if let Some((_, source)) = source {
                        self.record_violation(
                            broken(was_shown),
                            &[*op_index, by, piece(*earlier).op_index, *source],
                        );
                    }
                }
            }
        }
    }

    fn record_violation(&mut self, guarantee: Guarantee, op_indexes: &[u32]) {
        if !self.violations.iter().any(|(broken, _)| *broken == guarantee) {
            let mut op_indexes = OpIndexes::from(op_indexes);
            op_indexes.sort_unstable();
            op_indexes.dedup();
            self.violations.push((guarantee, CounterexampleCandidates::ExactCounterexample(op_indexes)));
        }
    }
}

/// An index of all the strings and list elements (fragments) that a history appends, by operation and by key. It can only be
/// built for a history in which appends are the only updates.
struct AppendedFragmentIndex<'a> {
    fragments: Vec<AppendedFragment>,
    fragment_by_op_index: BTreeMap<u32, u32>,
    fragments_by_key: BTreeMap<&'a ObjectKey, AppendFragmentInterner<'a>>,
}

impl<'a> AppendedFragmentIndex<'a> {
    fn from_history(history: &'a History) -> Option<Self> {
        let mut appended = Self {
            fragments: Vec::new(),
            fragment_by_op_index: BTreeMap::new(),
            fragments_by_key: BTreeMap::new(),
        };
        let mut steps: BTreeMap<u64, u32> = BTreeMap::new();
        for (op_index, operation) in (0..).zip(history.operations()) {
            let step = steps.entry(operation.process).or_default();
            *step += 1;
            let piece = match to_call_ignoring_outcome(&SingleValueModel::KeyValue, operation)? {
                RegisterCall::Append(_) => operation.input.first()?,
                RegisterCall::Read(_) => continue,
                _ => return None,
            };
            let number = appended.fragments.len() as u32;
            let known = appended
                .fragments_by_key
                .entry(&operation.key)
                .or_insert_with(|| AppendFragmentInterner::empty_for_value(piece));
            if known.intern_fragment(piece, number)? != number {
                return None;
            }
            let has_failed = operation.outcome == Outcome::Failed;
            appended.fragments.push(AppendedFragment {
                op_index,
                process: operation.process,
                sequence_number: *step,
                has_failed,
            });
            appended.fragment_by_op_index.insert(op_index, number);
        }
        appended.fragments_by_key.values().all(AppendFragmentInterner::is_prefix_free).then_some(appended)
    }

    /// Splits a value of `key` into the IDs of the appended fragments that it consists of, in order. Returns `None` if any part
    /// of it was never appended or occurs twice.
    fn split_into_fragments(&self, key: &ObjectKey, value: &Value) -> Option<Vec<u32>> {
        let of_key = self.fragments_by_key.get(key).map(|pieces| pieces.split_into_fragments(value));
        let parts = of_key
            .unwrap_or_else(|| AppendFragmentInterner::empty_for_value(value).split_into_fragments(value))?;
        let mut seen = BTreeSet::new();
        parts.iter().all(|piece| seen.insert(*piece)).then_some(parts)
    }
}
