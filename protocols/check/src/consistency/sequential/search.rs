//! A depth-first search for a sequentially consistent order, for any model.
//!
//! A configuration is a state and the progress of each session. Legal reads are scheduled immediately, and no
//! configuration is visited twice. If all operations are add-only, the state must still be able to lead to every
//! remaining result.

use std::collections::BTreeMap;

use super::{OrderSearchStatus, ResumableOrderSearch};
use crate::history::{History, Outcome};
use crate::intern::InternSet;
use crate::models::{Model, to_call_ignoring_outcome, to_call_unless_failed};

/// Approximate overhead of one hash table entry, in bytes.
const HASH_ENTRY_OVERHEAD_BYTES: u64 = 24;

#[derive(Clone, Debug)]
struct SessionCall<C> {
    op_index: u32,
    call: C,
    /// Whether the operation completed, so that the order must include it.
    must_be_scheduled: bool,
}

/// One frame of the depth-first search's stack. It holds the session whose operation was ordered last, the data model's state
/// after that operation, and the next session to try.
#[derive(Clone, Debug)]
struct SearchFrame {
    last_scheduled_session: u32,
    state_id: u32,
    next_session_to_try: u32,
    has_scheduled_read_greedily: bool,
}

/// A resumable depth-first search for a legal order of one history's operations that preserves each session's order.
#[derive(Clone, Debug)]
pub(super) struct SequentialConsistencySearch<M: Model> {
    model: M,
    calls_by_session: Vec<Vec<SessionCall<M::Call>>>,
    interned_states: InternSet<M::State>,
    /// The approximate memory used by the interned states and visited configurations.
    used_bytes: u64,
    /// The memory limit in bytes. The search gives up once `used_bytes` exceeds it.
    max_memory_bytes: u64,
    scheduled_count_by_session: Vec<u32>,
    /// The number of completed operations that are not yet in the order being built. The search succeeds when this reaches 0.
    unscheduled_completed_call_count: u32,
    stack: Vec<SearchFrame>,
    /// The search states that have already been visited. Each is the ID of the data model's state, followed by the number of
    /// operations that have been ordered so far from each session.
    visited_configurations: InternSet<Box<[u32]>>,
    is_state_grow_only: bool,
    status: OrderSearchStatus,
}

impl<M: Model> SequentialConsistencySearch<M> {
    /// Creates a search that gives up once it uses more than `max_memory_bytes`. The first `initial_write_count` operations of
    /// `history` set up the initial state, so they come before all others in any order.
    pub(super) fn new(model: M, history: &History, max_memory_bytes: u64, initial_write_count: u32) -> Self {
        let (first, _) =
            history.operations().split_at_checked(initial_write_count as usize).unwrap_or_default();
        let calls = first.iter().filter_map(|operation| to_call_unless_failed(&model, operation));
        let initial = calls.fold(model.initial(), |state, call| model.step(&state, &call).unwrap_or(state));
        let mut search = Self {
            calls_by_session: Vec::new(),
            interned_states: InternSet::from_iter([initial]),
            used_bytes: 0,
            max_memory_bytes,
            scheduled_count_by_session: Vec::new(),
            unscheduled_completed_call_count: 0,
            stack: vec![SearchFrame {
                last_scheduled_session: u32::MAX,
                state_id: 0,
                next_session_to_try: 0,
                has_scheduled_read_greedily: false,
            }],
            visited_configurations: InternSet::default(),
            is_state_grow_only: true,
            status: OrderSearchStatus::Running,
            model,
        };
        search.group_operations_into_sessions(history, first.len());
        search
    }

    fn group_operations_into_sessions(&mut self, history: &History, initial_write_count: usize) {
        let mut by_process: BTreeMap<u64, usize> = BTreeMap::new();
        // The last operation of each process. An indeterminate operation must not be followed by another.
        let mut last: BTreeMap<u64, u32> = BTreeMap::new();
        for (op_index, operation) in history.operations().iter().enumerate().skip(initial_write_count) {
            let answered = matches!(operation.outcome, Outcome::Ok | Outcome::Failed);
            let call = if answered {
                to_call_unless_failed(&self.model, operation)
            } else {
                to_call_ignoring_outcome(&self.model, operation)
            };
            let before = last.insert(operation.process, op_index as u32);
            let before = before.map(|before| &history.operations()[before as usize]);
            if before.is_some_and(|before| !before.precedes_in_real_time(operation)) {
                self.status = OrderSearchStatus::Unsupported;
            }
            let Some(call) = call.filter(|call| answered || !self.model.is_pure(call)) else { continue };
            let next = by_process.len();
            let session = *by_process.entry(operation.process).or_insert(next);
            if session == next {
                self.calls_by_session.push(Vec::new());
            }
            self.is_state_grow_only &= self.model.only_adds(&call);
            self.unscheduled_completed_call_count += u32::from(answered);
            self.calls_by_session[session].push(SessionCall {
                op_index: op_index as u32,
                call,
                must_be_scheduled: answered,
            });
        }
        self.scheduled_count_by_session = vec![0; self.calls_by_session.len()];
    }

    fn call_order_from_stack(&self) -> Vec<u32> {
        let mut at = vec![0; self.calls_by_session.len()];
        let sessions = self.stack.iter().skip(1).map(|node| node.last_scheduled_session as usize);
        sessions
            .map(|session| {
                at[session] += 1;
                self.calls_by_session[session][at[session] - 1].op_index
            })
            .collect()
    }

    fn intern_state(&mut self, state: M::State) -> u32 {
        let size = self.model.size(&state) + HASH_ENTRY_OVERHEAD_BYTES;
        let (number, is_new) = self.interned_states.insert_full(state);
        self.used_bytes += if is_new { size } else { 0 };
        number as u32
    }

    fn search_one_step(&mut self) {
        let Some(top) = self.stack.last_mut() else { return };
        let (state, session, alone) =
            (top.state_id, top.next_session_to_try as usize, top.has_scheduled_read_greedily);
        if session == 0 && !alone {
            if self.is_dead_end(state) {
                self.backtrack();
                return;
            }
            if let Some(session) = self.session_with_legal_next_read(state) {
                if let Some(top) = self.stack.last_mut() {
                    (top.has_scheduled_read_greedily, top.next_session_to_try) = (true, u32::MAX);
                }
                self.schedule_next_call_of_session(session, state);
                return;
            }
        }
        if session >= self.calls_by_session.len() {
            self.backtrack();
            return;
        }
        if let Some(top) = self.stack.last_mut() {
            top.next_session_to_try += 1;
        }
        let Some(step) =
            self.calls_by_session[session].get(self.scheduled_count_by_session[session] as usize)
        else {
            return;
        };
        if let Some(after) = self.model.step(&self.interned_states[state as usize], &step.call) {
            let after = self.intern_state(after);
            self.schedule_next_call_of_session(session, after);
        }
    }

    /// Finds a session whose next operation is read-only and returns a result that matches the state with ID `state`. Returns the
    /// session's index.
    fn session_with_legal_next_read(&self, state: u32) -> Option<usize> {
        let state = &self.interned_states[state as usize];
        (0..self.calls_by_session.len()).find(|session| {
            let step =
                self.calls_by_session[*session].get(self.scheduled_count_by_session[*session] as usize);
            step.is_some_and(|step| {
                self.model.is_pure(&step.call) && self.model.step(state, &step.call).is_some()
            })
        })
    }

    fn is_dead_end(&self, state: u32) -> bool {
        let state = &self.interned_states[state as usize];
        self.is_state_grow_only
            && self.calls_by_session.iter().zip(&self.scheduled_count_by_session).any(|(steps, placed)| {
                let ahead = steps[*placed as usize..].iter();
                let mut required = ahead.filter(|step| step.must_be_scheduled);
                required.any(|step| !self.model.leads_to(state, &step.call))
            })
    }

    fn schedule_next_call_of_session(&mut self, session: usize, state_id: u32) {
        self.scheduled_count_by_session[session] += 1;
        let here: Box<[u32]> =
            [state_id].into_iter().chain(self.scheduled_count_by_session.iter().copied()).collect();
        let size = size_of_val(&*here) as u64 + 2 * HASH_ENTRY_OVERHEAD_BYTES;
        if !self.visited_configurations.insert(here) {
            self.scheduled_count_by_session[session] -= 1;
            return;
        }
        self.used_bytes += size;
        self.unscheduled_completed_call_count -= u32::from(
            self.calls_by_session[session][self.scheduled_count_by_session[session] as usize - 1]
                .must_be_scheduled,
        );
        self.stack.push(SearchFrame {
            last_scheduled_session: session as u32,
            state_id,
            next_session_to_try: 0,
            has_scheduled_read_greedily: false,
        });
    }

    fn backtrack(&mut self) {
        let Some(node) = self.stack.pop() else { return };
        let Some(placed) = self.scheduled_count_by_session.get_mut(node.last_scheduled_session as usize)
        else {
            self.status = OrderSearchStatus::Violated;
            self.stack.push(node);
            return;
        };
        *placed -= 1;
        let step = &self.calls_by_session[node.last_scheduled_session as usize][*placed as usize];
        self.unscheduled_completed_call_count += u32::from(step.must_be_scheduled);
    }
}

impl<M: Model> ResumableOrderSearch for SequentialConsistencySearch<M> {
    fn answer(&self) -> &OrderSearchStatus {
        &self.status
    }

    fn work(&mut self, budget: &mut u64) {
        while *budget > 0 && self.status == OrderSearchStatus::Running {
            // Each step looks at all sessions.
            *budget = budget.saturating_sub(1 + self.calls_by_session.len() as u64 / 16);
            if self.is_state_grow_only {
                // It also looks ahead at every operation that is not placed yet.
                *budget = budget.saturating_sub(u64::from(self.unscheduled_completed_call_count) / 256);
            }
            if self.used_bytes > self.max_memory_bytes {
                self.status = OrderSearchStatus::LimitExceeded;
                return;
            }
            if self.unscheduled_completed_call_count == 0 {
                self.status = OrderSearchStatus::Holds(self.call_order_from_stack());
                return;
            }
            self.search_one_step();
        }
    }
}
