//! Checks grow-only sets for session guarantees, causal consistency, and lost or stale elements.
//!
//! A read of a set shows exactly which additions were visible to it, so the definitions of Terry et al. (1994), PRAM
//! and causal consistency apply directly. Each requires certain elements to be present, and is violated by a read
//! that lacks one:
//!
//! | guarantee | the read must contain |
//! |-|-|
//! | read your writes | its session's acknowledged additions |
//! | monotonic reads | everything its session has read before |
//! | monotonic writes | whatever a writer added before an element that the session reads or has read |
//! | writes follow reads | whatever a writer had read before adding an element that the session reads or has read |
//! | PRAM | its session's additions, and for each element it reads or has read, that writer's earlier additions |
//! | causal | its whole causal past (additions commute, so the three variants coincide) |
//! | no lost or stale | every element that was acknowledged, or returned by a completed read, before it began |
//! | no lost write | every acknowledged element; one is lost if the latest reads lack it (Jepsen's `set-full`) |
//!
//! If a session misses an element that it has read before, that counts only against monotonic reads, not also against
//! monotonic writes and writes follow reads. Reading an element that was added twice creates no dependency, because
//! its writer is ambiguous.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use smallvec::SmallVec;

use super::reads_from::{OUT_OF_MEMORY_REASON, VectorClock, VectorClockEntryLimit};
use super::{AnomalyInterval, CounterexampleCandidates, FirstViolationByGuarantee};
use crate::history::{History, Operation, Outcome};
use crate::models::{SetCall, SetModel, to_call_ignoring_outcome, to_call_unless_failed};
use crate::names::Guarantee;
use crate::value::Value;

/// One `add` operation on a set.
#[derive(Clone, Debug)]
struct ElementAddition {
    op_index: u32,
    session: u32,
    /// The number of this addition among those of its session, counting from 1.
    sequence_number: u32,
    is_acknowledged: bool,
    /// The additions that causally precede this one, as a vector clock indexed by session.
    causal_past: VectorClock,
}

#[derive(Clone, Debug, Default)]
struct SetElementState {
    additions: SmallVec<ElementAddition, 1>,
    failed_additions: SmallVec<u32, 1>,
    /// The first evidence that the element is in the set: a read that returned it, or an acknowledged addition. It is (that
    /// operation's completion position plus 1, its history index).
    first_known_present: Option<(u64, u32)>,
    /// When an addition of the element was first acknowledged, or `None` if none has been. Like the other times in this struct,
    /// it is a history position plus 1.
    acknowledged_at: Option<u64>,
    /// When the latest read that returned the element began. It is a history position plus 1, so that 0 can mean that there is no
    /// such read.
    last_seen_present_at: u64,
    /// When the latest read began that missed the element although its addition had been acknowledged. It is a history position
    /// plus 1, so that 0 can mean that there is no such read.
    last_seen_absent_at: u64,
    /// The index of the element's open interval in `lost_element_intervals`, or `None` if it is not lost now. An element is lost
    /// while the latest read misses it although its addition was acknowledged.
    ongoing_loss_interval_index: Option<usize>,
    /// Whether several operations add this element, according to an earlier pass over the whole history.
    is_added_repeatedly: bool,
}

#[derive(Clone, Debug, Default)]
struct SetSessionState {
    addition_count: u32,
    causal_past: VectorClock,
    /// For each session, the sequence number of its latest addition that this session has read.
    latest_observed_additions: VectorClock,
    /// For each element that the session has read, its first read of that element. The value is (number of additions that the
    /// session had made before that read, history index of the read).
    first_observation_by_element: BTreeMap<u32, (u32, u32)>,
    pending_op_index: Option<u32>,
}

/// The incremental checker for all guarantees of grow-only sets.
#[derive(Clone, Debug, Default)]
pub(super) struct GrowOnlySetChecker {
    elements: Vec<SetElementState>,
    /// For each key, maps the value of a set element to its index in `elements`.
    element_ids_by_key: BTreeMap<Option<Arc<str>>, BTreeMap<Value, u32>>,
    sessions: Vec<SetSessionState>,
    session_by_process: BTreeMap<u64, u32>,
    /// The history position from which the guarantees that depend on session order can no longer be checked, and a message that
    /// says why.
    session_guarantees_undecidable_from: Option<(u64, String)>,
    /// The total number of entries in all vector clocks.
    vector_clock_entry_count: u64,
    clock_entry_limit: VectorClockEntryLimit,
    /// The history position at which an element was first removed. From there on the set is not grow-only, so checking stops.
    first_removal_position: Option<u64>,
    /// The history position at which a read first returned an element that several operations add. It is unclear which of those
    /// additions the read observed.
    first_ambiguous_read_position: Option<u64>,
    pub lost_element_intervals: Vec<AnomalyInterval>,
    /// Position of the first completed read.
    first_completed_read_position: Option<u64>,
    /// The (key, element) pairs that several operations add, according to an earlier pass over the whole history.
    repeatedly_added_elements: BTreeSet<(Option<Arc<str>>, Value)>,
}

impl GrowOnlySetChecker {
    pub(super) fn new(clock_entry_limit: VectorClockEntryLimit) -> Self {
        Self { clock_entry_limit, ..Self::default() }
    }

    /// The approximate number of steps to check a completion. A read is compared with every element of its set.
    pub(super) fn estimated_steps_to_check(&self, operation: &Operation) -> u64 {
        let elements = self.element_ids_by_key.get(&operation.key).filter(|_| operation.function == "read");
        elements.map_or(0, |elements| elements.len() as u64 / 4)
    }

    /// Sets the (key, element) pairs that several operations add. Call it before adding events, because the checker cannot see
    /// additions that come later in the history.
    pub(super) fn set_repeatedly_added_elements(
        &mut self,
        repeatedly_added: BTreeSet<(Option<Arc<str>>, Value)>,
    ) {
        self.repeatedly_added_elements = repeatedly_added;
    }

    /// The reason why a guarantee is undecided at `position`, if it is.
    pub(super) fn undecided_reason(&self, guarantee: Guarantee, position: u64) -> Option<String> {
        let by_then = |since: Option<u64>| since.is_some_and(|since| since <= position);
        if by_then(self.first_removal_position) {
            return Some(
                "the history removes elements, but this guarantee is only checked for grow-only sets"
                    .to_string(),
            );
        }
        if !by_then(self.first_completed_read_position) {
            return Some("the history has no completed reads".to_string());
        }
        if matches!(guarantee, Guarantee::NoLostOrStaleElement | Guarantee::NoLostWrite) {
            return None;
        }
        if let Some((_, why)) =
            self.session_guarantees_undecidable_from.as_ref().filter(|(since, _)| *since <= position)
        {
            return Some(why.clone());
        }
        if matches!(guarantee, Guarantee::ReadYourWrites | Guarantee::MonotonicReads) {
            return None;
        }
        by_then(self.first_ambiguous_read_position).then(|| {
            "some elements were added more than once, so it is unclear which addition a read observed"
                .to_string()
        })
    }

    fn intern_element(&mut self, key: &Option<Arc<str>>, value: &Value) -> u32 {
        let next = self.elements.len() as u32;
        let element_id =
            *self.element_ids_by_key.entry(key.clone()).or_default().entry(value.clone()).or_insert(next);
        if element_id == next {
            let is_added_repeatedly = !self.repeatedly_added_elements.is_empty()
                && self.repeatedly_added_elements.contains(&(key.clone(), value.clone()));
            self.elements.push(SetElementState { is_added_repeatedly, ..SetElementState::default() });
        }
        element_id
    }

    fn intern_session(&mut self, process: u64) -> u32 {
        let next = self.sessions.len() as u32;
        let session_index = *self.session_by_process.entry(process).or_insert(next);
        if session_index == next {
            self.sessions.push(SetSessionState::default());
        }
        session_index
    }

    /// Updates the checker for the invocation of the operation at this index of the history.
    pub(super) fn on_invoke(&mut self, history: &History, op_index: u32) {
        let operation = &history.operations()[op_index as usize];
        let session = self.intern_session(operation.process);
        if self.sessions[session as usize].pending_op_index.replace(op_index).is_some() {
            let process = operation.process;
            self.session_guarantees_undecidable_from.get_or_insert_with(|| {
                let why = "has two operations in flight at once, or continues after an operation with an unknown outcome";
                (operation.invoked, format!("process {process} {why}"))
            });
        }
        match to_call_ignoring_outcome(&SetModel, operation) {
            Some(SetCall::Add(value)) => {
                let element = self.intern_element(&operation.key, &value);
                let own_session = &mut self.sessions[session as usize];
                own_session.addition_count += 1;
                let kept = self.session_guarantees_undecidable_from.is_none();
                let (sequence_number, causal_past) = (
                    own_session.addition_count,
                    if kept { own_session.causal_past.clone() } else { VectorClock::default() },
                );
                self.vector_clock_entry_count += causal_past.entry_count();
                if self.vector_clock_entry_count > self.clock_entry_limit.0 {
                    self.session_guarantees_undecidable_from
                        .get_or_insert_with(|| (operation.invoked, OUT_OF_MEMORY_REASON.to_string()));
                }
                let added = ElementAddition {
                    op_index,
                    session,
                    sequence_number,
                    is_acknowledged: false,
                    causal_past,
                };
                self.elements[element as usize].additions.push(added);
            }
            Some(SetCall::Remove(_)) => {
                self.first_removal_position.get_or_insert(operation.invoked);
            }
            _ => {}
        }
    }

    /// Updates the checker for the completion of the operation at this index of the history.
    pub(super) fn on_complete(
        &mut self,
        history: &History,
        op_index: u32,
        violations: &mut FirstViolationByGuarantee,
    ) {
        let operation = &history.operations()[op_index as usize];
        if matches!(operation.outcome, Outcome::Unknown | Outcome::Pending)
            || self.first_removal_position.is_some()
        {
            return;
        }
        let session = self.intern_session(operation.process);
        if self.sessions[session as usize].pending_op_index == Some(op_index) {
            self.sessions[session as usize].pending_op_index = None;
        }
        let position = operation.completed.unwrap_or(operation.invoked);
        match (to_call_ignoring_outcome(&SetModel, operation), to_call_unless_failed(&SetModel, operation)) {
            (Some(SetCall::Add(value)), known) => {
                let element = self.intern_element(&operation.key, &value);
                let succeeded = known.is_some();
                self.on_element_addition_completed(
                    session, element, op_index, position, succeeded, violations,
                );
            }
            (_, Some(SetCall::Read(Some(seen)))) => {
                self.check_set_read(operation, session, op_index, &seen, violations)
            }
            (_, Some(SetCall::Contains(value, Some(seen)))) => {
                self.first_completed_read_position.get_or_insert(position);
                let element = self.intern_element(&operation.key, &value);
                self.record_observation(operation, session, op_index, element, seen, violations);
            }
            _ => {}
        }
    }

    /// Updates the checker when an `add` completes at history position `position`. A failed `add` violates every guarantee if its
    /// element has already been read and no other `add` could have put it there.
    fn on_element_addition_completed(
        &mut self,
        session: u32,
        element_id: u32,
        op_index: u32,
        position: u64,
        succeeded: bool,
        violations: &mut FirstViolationByGuarantee,
    ) {
        let element = &mut self.elements[element_id as usize];
        let Some(which) = element.additions.iter().position(|added| added.op_index == op_index) else {
            return;
        };
        if !succeeded {
            element.additions.remove(which);
            element.failed_additions.push(op_index);
            if let Some((_, by)) = element.first_known_present.filter(|_| element.additions.is_empty()) {
                let suspect_operations =
                    CounterexampleCandidates::ShrinkFromOperations(SmallVec::from([op_index, by]));
                violations.record_violation_of_all_guarantees(position, &suspect_operations);
                self.lost_element_intervals.push(AnomalyInterval {
                    start_position: position,
                    end_position: None,
                    suspect_operations,
                });
            }
            return;
        }
        let added = &mut element.additions[which];
        added.is_acknowledged = true;
        let index = added.sequence_number;
        element.first_known_present.get_or_insert((position + 1, op_index));
        element.acknowledged_at.get_or_insert(position + 1);
        let own_session = &mut self.sessions[session as usize];
        own_session.causal_past.raise_to_at_least(session, index);
    }

    /// Handles a completed read of the whole set.
    fn check_set_read(
        &mut self,
        operation: &Operation,
        session: u32,
        op_index: u32,
        returned_elements: &[Value],
        violations: &mut FirstViolationByGuarantee,
    ) {
        self.first_completed_read_position.get_or_insert(operation.completed.unwrap_or(operation.invoked));
        let mut shown: Vec<u32> =
            returned_elements.iter().map(|value| self.intern_element(&operation.key, value)).collect();
        shown.sort_unstable();
        for element in &shown {
            self.record_observation(operation, session, op_index, *element, true, violations);
        }
        let all = self
            .element_ids_by_key
            .get(&operation.key)
            .map(|all| all.values().copied().collect::<Vec<u32>>());
        for element in all.into_iter().flatten().filter(|element| shown.binary_search(element).is_err()) {
            self.record_observation(operation, session, op_index, element, false, violations);
        }
    }

    /// Records that the read `operation` found one element present or absent, along with any violations that follow. A present
    /// element also enters the session's causal past, if only one operation adds it.
    fn record_observation(
        &mut self,
        operation: &Operation,
        session: u32,
        op_index: u32,
        element_id: u32,
        is_present: bool,
        violations: &mut FirstViolationByGuarantee,
    ) {
        let position = operation.completed.unwrap_or(operation.invoked);
        let read_invoked_at = operation.invoked + 1;
        if !is_present {
            self.check_absent_element(session, op_index, element_id, position, read_invoked_at, violations);
            return;
        }
        let Self {
            elements,
            sessions,
            lost_element_intervals,
            first_ambiguous_read_position,
            session_guarantees_undecidable_from,
            vector_clock_entry_count,
            clock_entry_limit,
            ..
        } = self;
        let element = &mut elements[element_id as usize];
        if element.additions.is_empty() {
            let found: SmallVec<u32, 6> =
                std::iter::once(op_index).chain(element.failed_additions.iter().copied()).collect();
            lost_element_intervals.push(AnomalyInterval {
                start_position: position,
                end_position: None,
                suspect_operations: CounterexampleCandidates::ShrinkFromOperations(found.clone()),
            });
            violations.record_violation_of_all_guarantees(
                position,
                &CounterexampleCandidates::ShrinkFromOperations(found),
            );
            return;
        }
        element.first_known_present.get_or_insert((position + 1, op_index));
        element.last_seen_present_at = element.last_seen_present_at.max(read_invoked_at);
        if element.last_seen_present_at > element.last_seen_absent_at
            && let Some(span) = element.ongoing_loss_interval_index.take()
        {
            lost_element_intervals[span].end_position = Some(position);
        }
        let own_session = &mut sessions[session as usize];
        let count = own_session.addition_count;
        if session_guarantees_undecidable_from.is_some()
            || own_session.first_observation_by_element.contains_key(&element_id)
        {
            return;
        }
        // An entry of `first_observation_by_element` takes about as much memory as six numbers of a clock.
        *vector_clock_entry_count += 6;
        if *vector_clock_entry_count > clock_entry_limit.0 {
            *session_guarantees_undecidable_from = Some((position, OUT_OF_MEMORY_REASON.to_string()));
        }
        own_session.first_observation_by_element.insert(element_id, (count, op_index));
        match element.additions.as_slice() {
            [one] if !element.is_added_repeatedly => {
                own_session.latest_observed_additions.raise_to_at_least(one.session, one.sequence_number);
                own_session.causal_past.join(&one.causal_past);
                own_session.causal_past.raise_to_at_least(one.session, one.sequence_number);
            }
            _ => {
                first_ambiguous_read_position.get_or_insert(position);
            }
        }
    }

    /// Records every violation that follows from the read at `op_index` not returning this element. `position` is the history
    /// position at which the read completed. `read_invoked_at` is the position of its invocation plus 1, to match the times in
    /// [`SetElementState`].
    fn check_absent_element(
        &mut self,
        session: u32,
        op_index: u32,
        element_id: u32,
        position: u64,
        read_invoked_at: u64,
        violations: &mut FirstViolationByGuarantee,
    ) {
        let (own_session, element) = (&self.sessions[session as usize], &self.elements[element_id as usize]);
        let seen_by = own_session.first_observation_by_element.get(&element_id).map(|(_, by)| *by);
        let these = |others: &[u32]| {
            let mut found: SmallVec<u32, 6> = SmallVec::from([op_index]);
            found.extend(element.additions.iter().map(|added| added.op_index));
            found.extend(others);
            CounterexampleCandidates::ShrinkFromOperations(found)
        };
        if let Some((_, by)) = element.first_known_present.filter(|(known, _)| *known < read_invoked_at) {
            violations.record(Guarantee::NoLostOrStaleElement, position, these(&[by]));
        }
        if self.session_guarantees_undecidable_from.is_some() {
            self.mark_element_if_lost(op_index, element_id, position, read_invoked_at);
            return;
        }
        if let Some(by) = seen_by {
            violations.record(Guarantee::MonotonicReads, position, these(&[by]));
        }
        for added in &element.additions {
            let own = added.session == session && added.is_acknowledged;
            if own {
                violations.record(Guarantee::ReadYourWrites, position, these(&[]));
            }
            if own || own_session.latest_observed_additions.get(added.session) >= added.sequence_number {
                violations.record(
                    Guarantee::Pram,
                    position,
                    CounterexampleCandidates::ShrinkFromAllOperations,
                );
            }
            if own_session.causal_past.get(added.session) >= added.sequence_number {
                for guarantee in [Guarantee::Causal, Guarantee::WeakCausal, Guarantee::CausalConvergence] {
                    violations.record(guarantee, position, CounterexampleCandidates::ShrinkFromAllOperations);
                }
            }
            if seen_by.is_none()
                && own_session.latest_observed_additions.get(added.session) > added.sequence_number
            {
                violations.record(
                    Guarantee::MonotonicWrites,
                    position,
                    CounterexampleCandidates::ShrinkFromAllOperations,
                );
            }
        }
        let was_seen_before = |(other, theirs): (usize, &SetSessionState)| {
            theirs
                .first_observation_by_element
                .get(&element_id)
                .is_some_and(|(count, _)| *count < own_session.latest_observed_additions.get(other as u32))
        };
        let is_open =
            seen_by.is_none() && violations.is_requested_and_unviolated(Guarantee::WritesFollowReads);
        if is_open
            && element.first_known_present.is_some()
            && self.sessions.iter().enumerate().any(was_seen_before)
        {
            violations.record(
                Guarantee::WritesFollowReads,
                position,
                CounterexampleCandidates::ShrinkFromAllOperations,
            );
        }
        self.mark_element_if_lost(op_index, element_id, position, read_invoked_at);
    }

    /// Records that the read at `op_index` did not return the element, which may make the element lost. It is lost if its
    /// addition was acknowledged before this read began, and no read that began later has returned it.
    fn mark_element_if_lost(&mut self, op_index: u32, element_id: u32, position: u64, read_invoked_at: u64) {
        let Self { elements, lost_element_intervals, .. } = self;
        let element = &mut elements[element_id as usize];
        if element.acknowledged_at.is_some_and(|acknowledged| acknowledged < read_invoked_at) {
            element.last_seen_absent_at = element.last_seen_absent_at.max(read_invoked_at);
            if element.last_seen_absent_at > element.last_seen_present_at
                && element.ongoing_loss_interval_index.is_none()
            {
                element.ongoing_loss_interval_index = Some(lost_element_intervals.len());
                let found = std::iter::once(op_index)
                    .chain(element.additions.iter().map(|added| added.op_index))
                    .collect();
                lost_element_intervals.push(AnomalyInterval {
                    start_position: position,
                    end_position: None,
                    suspect_operations: CounterexampleCandidates::ShrinkFromOperations(found),
                });
            }
        }
    }
}
