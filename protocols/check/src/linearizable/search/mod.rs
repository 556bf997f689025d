//! A linearizability search for any model: Wing and Gong 1993, with Lowe's memoised configurations and just-in-time
//! linearization (Lowe 2017). It grows with the history and runs in bounded steps.
//!
//! # The search
//! A *configuration* is a set of linearized operations and the resulting state. Only a response can block a
//! configuration, because the completing operation must be in the set. The search then linearizes pending operations,
//! trying the completing one first, until it is in the set. At a dead end it backtracks. No configuration is explored
//! twice. If none is left, the history is not linearizable.
//!
//! A configuration is identified by its blocking response, its state, and the linearized operations among those
//! pending at that response. All operations that completed earlier are in the set, and none that were invoked later.
//!
//! # Batches
//! All events added since the last check are processed as one batch, using everything known at that point. A pending
//! write may take effect; if it later fails, the configurations that include it are discarded. If a batch is not
//! linearizable, searches over shorter prefixes find the violating event (`violating_prefix`), so the verdict is the same as
//! if each prefix had been checked in turn.
//!
//! # Pruning
//! Only one of several equivalent orders is explored, and a configuration is dropped once an upcoming response cannot
//! be satisfied.
//! - A read that is legal now is linearized immediately. It changes nothing, and later may be too late.
//! - Among identical operations, the first to complete goes first. The order of two commuting operations matters only
//!   if a read observed one without the other.
//! - A write and its readers can be placed just before any other write that took effect while they were pending. So a
//!   write is linearized only when it or one of its readers completes, either retroactively or at that point. It is
//!   linearized earlier only to enable a compare-and-set.
//! - An indeterminate operation need not take effect, so it is used only to enable another. A configuration is
//!   skipped if an otherwise equal one has used a subset of its indeterminate operations.
//! - Whatever a pending operation needs must be present or be offered in time ([`crate::Model::needs`]). If only
//!   add-only operations can precede a response, the state must not already contain too much
//!   ([`crate::Model::leads_to`]). In a FIFO queue, the dequeue order reveals the enqueue order (`fifo_pruning`).

mod calls;
mod explore;
mod fifo_pruning;
mod tree;
mod violating_prefix;

use std::collections::BinaryHeap;
use std::mem::size_of;

use crate::history::Outcome;
use crate::models::Model;

use calls::InternedCallTable;
use explore::PendingOpsCursor;
use tree::{ConfigurationTree, SuccessorExpansionState};
use violating_prefix::ViolatingPrefixSearch;

const NO_INDEX: u32 = u32::MAX;

/// Whether the events given to a [`LinearizabilitySearch`] are linearizable, as far as it has checked them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LinearizabilitySearchStatus {
    /// Some events have not been checked yet: call [`LinearizabilitySearch::advance`] again.
    NotDecided,
    /// All events so far are linearizable.
    Holds,
    /// The history is not linearizable from the event at this position onwards.
    Broken {
        /// The position in the history of the first event that violates linearizability.
        at: u64,
    },
}

#[derive(Clone, Copy, Debug)]
enum InvocationOrCompletion {
    Invocation { call_class: u32 },
    Completion { op_number: u32, position: u64, outcome: Outcome, call_class: u32 },
}

#[derive(Clone, Debug)]
struct InvokedOperation {
    /// The ID in the [`InternedCallTable`] of the operation's call as it was invoked, without its result.
    invoked_call_class: u32,
    /// The ID in the [`InternedCallTable`] of the operation's call, including its result once that is known. It is [`NO_INDEX`]
    /// if the operation had no effect.
    completed_call_class: u32,
    /// The operation's invocation time, measured as the number of responses that came before the invocation.
    invoked_at: u32,
    /// The index of its response, or [`NO_INDEX`] if it has none.
    response_index: u32,
}

/// An operation that has returned a result, which every linearization must include. The search calls these *responses* and
/// numbers them in completion order.
#[derive(Clone, Debug)]
struct CompletedOperation {
    op_number: u32,
    /// The ID of the operation's call, including its result, in the [`InternedCallTable`].
    call_class: u32,
    /// The operation's invocation time, measured as the number of responses that came before the invocation.
    invoked_at: u32,
    /// The index of the next response in the linked list of those with the same `invoked_at`, or [`NO_INDEX`] at the end.
    next_with_same_invocation_time: u32,
    /// The index of this operation's completion in the search's list of events.
    completion_event_index: u32,
}

/// The linearizability search for one object. Operations are numbered from 0 in invocation order.
#[derive(Clone, Debug)]
pub struct LinearizabilitySearch<M: Model> {
    call_table: InternedCallTable<M>,
    events: Vec<InvocationOrCompletion>,
    /// How many events the search has processed.
    processed_event_count: u32,
    /// How many events are known to be linearizable.
    linearizable_event_count: u32,
    invocation_count: u32,
    /// Position of the first completion that is not yet known to be linearizable.
    first_undecided_completion_position: u64,
    invoked_ops: Vec<InvokedOperation>,
    responses: Vec<CompletedOperation>,
    /// For each invocation time (counted in responses), the head of the linked list of responses whose operations were invoked
    /// then, or [`NO_INDEX`].
    first_response_by_invocation_time: Vec<u32>,
    /// The earliest invocation time of an indeterminate operation that may remove or overwrite part of the state, or [`NO_INDEX`]
    /// if there is none. A time is the number of responses so far.
    first_destructive_invocation_time: u32,
    /// The possible initial states.
    initial_state_ids: Vec<u32>,
    /// The index of the first response with an impossible result, or [`NO_INDEX`] if there is none. A result is impossible if
    /// neither an initial state nor any operation invoked before the response could have produced it.
    first_thin_air_response: u32,
    pending_ops_cursor: PendingOpsCursor,
    configuration_tree: ConfigurationTree,
    /// The IDs of the configurations on the path from a root to the end of the most recently found linearization.
    last_linearization_path: Vec<u32>,
    /// The length of the prefix of `last_linearization_path` that backtracking has not yet revisited.
    path_len_left_to_backtrack: usize,
    /// The configurations still to expand, as (first unlinearized response, configuration ID), so that the one that got furthest
    /// is on top.
    frontier_by_linearized_prefix: BinaryHeap<(u32, u32)>,
    /// The configurations still to expand, ordered by progress minus a penalty for indeterminate operations. It is only built
    /// once a search runs long.
    frontier_preferring_determinate_ops: Option<BinaryHeap<(i64, u32)>>,
    /// The number of attempts to linearize an operation since the current batch of events was added.
    linearization_attempt_count: u64,
    /// The ID of a configuration that has linearized all required responses, once one is found.
    accepting_configuration: Option<u32>,
    /// How far the search has got in the current batch of events: the highest `first_unlinearized_response` of any configuration.
    furthest_response_reached: u32,
    /// The index of the latest response that made the search prune a configuration. The search prunes one when it looks ahead and
    /// finds a response that cannot be satisfied.
    furthest_response_pruned_by_lookahead: u32,
    scratch_response_indices: Vec<u32>,
    /// Whether a violation must be traced to the first event that makes the history non-linearizable. It is false for
    /// [`Self::new_offline`].
    should_locate_violating_event: bool,
    /// The memory limit, in bytes.
    max_memory_bytes: u64,
    prefix_search: Option<Box<ViolatingPrefixSearch<M>>>,
    violation_position: Option<u64>,
}

impl<M: Model> LinearizabilitySearch<M> {
    /// A search over an empty history.
    pub fn new(model: M) -> Self {
        let mut call_table = InternedCallTable::new(model);
        Self {
            initial_state_ids: vec![call_table.intern_initial_state()],
            call_table,
            events: Vec::new(),
            processed_event_count: 0,
            linearizable_event_count: 0,
            invocation_count: 0,
            first_undecided_completion_position: u64::MAX,
            invoked_ops: Vec::new(),
            responses: Vec::new(),
            first_response_by_invocation_time: vec![NO_INDEX],
            first_destructive_invocation_time: NO_INDEX,
            first_thin_air_response: NO_INDEX,
            pending_ops_cursor: PendingOpsCursor::default(),
            configuration_tree: ConfigurationTree::default(),
            last_linearization_path: Vec::new(),
            path_len_left_to_backtrack: 0,
            frontier_by_linearized_prefix: BinaryHeap::new(),
            frontier_preferring_determinate_ops: None,
            linearization_attempt_count: 0,
            accepting_configuration: None,
            furthest_response_reached: 0,
            furthest_response_pruned_by_lookahead: 0,
            scratch_response_indices: Vec::new(),
            should_locate_violating_event: true,
            max_memory_bytes: u64::MAX,
            prefix_search: None,
            violation_position: None,
        }
    }

    /// Creates a search for a complete history. It uses the final outcome of every operation, and reports a violation at the
    /// first response that no order can then explain. Unlike [`Self::new`], it does not go on to find the exact event at which
    /// the history stopped being linearizable.
    pub fn new_offline(model: M) -> Self {
        Self { should_locate_violating_event: false, ..Self::new(model) }
    }

    /// Sets the memory limit in bytes, at which the search stops: see [`Self::is_over_memory_limit`].
    #[must_use]
    pub fn with_memory_limit(mut self, bytes: u64) -> Self {
        self.set_memory_limit(bytes);
        self
    }

    /// Changes the memory limit, in bytes.
    pub fn set_memory_limit(&mut self, bytes: u64) {
        self.max_memory_bytes = bytes;
    }

    /// Whether the search has exceeded its memory limit and can make no more progress.
    pub fn is_over_memory_limit(&self) -> bool {
        self.used_bytes() > self.max_memory_bytes
    }

    /// Replaces the initial state by a set of possible initial states.
    #[must_use]
    pub fn with_initial_states(mut self, states: Vec<M::State>) -> Self {
        self.initial_state_ids =
            states.into_iter().map(|state| self.call_table.intern_state(state)).collect();
        self
    }

    /// Records an invocation and returns the operation's number. Pass `None` for an operation that is irrelevant to this search.
    pub fn record_invocation(&mut self, call: Option<M::Call>) -> u32 {
        let call_class = self.call_table.intern_call(call);
        self.events.push(InvocationOrCompletion::Invocation { call_class });
        self.invocation_count += 1;
        self.invocation_count - 1
    }

    /// Records the completion of operation `op_number` at `position` in the history. `call` includes the operation's result, and
    /// is `None` if it definitely did not take effect.
    pub fn record_completion(
        &mut self,
        op_number: u32,
        position: u64,
        outcome: Outcome,
        call: Option<M::Call>,
    ) {
        let call_class = self.call_table.intern_call(call);
        self.events.push(InvocationOrCompletion::Completion { op_number, position, outcome, call_class });
        self.first_undecided_completion_position = self.first_undecided_completion_position.min(position);
    }

    /// The current status.
    pub fn status(&self) -> LinearizabilitySearchStatus {
        match self.violation_position {
            Some(position) => LinearizabilitySearchStatus::Broken { at: position },
            None if self.linearizable_event_count as usize == self.events.len() => {
                LinearizabilitySearchStatus::Holds
            }
            None => LinearizabilitySearchStatus::NotDecided,
        }
    }

    /// The position before which the history is known to be linearizable.
    pub fn end_of_known_linearizable_prefix(&self) -> u64 {
        if let Some(position) = self.violation_position {
            return position;
        }
        match &self.prefix_search {
            Some(exact) => self.next_completion_history_position(exact.known_linearizable_len()),
            None => self.first_undecided_completion_position,
        }
    }

    /// Position of the first completion after the first `event_count` events.
    fn next_completion_history_position(&self, event_count: u32) -> u64 {
        let completed = |event: &InvocationOrCompletion| match event {
            InvocationOrCompletion::Completion { position, .. } => Some(*position),
            InvocationOrCompletion::Invocation { .. } => None,
        };
        self.events[event_count as usize..].iter().find_map(completed).unwrap_or(u64::MAX)
    }

    /// Approximate memory use, in bytes.
    pub fn used_bytes(&self) -> u64 {
        let each = size_of::<InvokedOperation>() + size_of::<CompletedOperation>() + size_of::<u32>();
        let events = self.events.len() * size_of::<InvocationOrCompletion>() + self.invoked_ops.len() * each;
        let exact = self.prefix_search.as_ref().map_or(0, |exact| exact.used_bytes());
        events as u64 + self.call_table.used_bytes() + self.configuration_tree.used_bytes() + exact
    }

    /// Continues the search for about `steps` steps and returns its status. A step is roughly one attempt to linearize an
    /// operation.
    pub fn advance(&mut self, steps: u64) -> LinearizabilitySearchStatus {
        self.advance_with_budget(&mut { steps });
        self.status()
    }

    /// Like [`Self::advance`], but subtracts the steps used from `budget`.
    pub fn advance_with_budget(&mut self, budget: &mut u64) {
        while *budget > 0 && self.violation_position.is_none() && !self.is_over_memory_limit() {
            *budget -= 1;
            if let Some(exact) = self.prefix_search.take() {
                self.advance_prefix_search(exact, budget);
            } else if self.linearizable_event_count == self.processed_event_count {
                if self.processed_event_count as usize == self.events.len() {
                    return;
                }
                self.process_new_events();
                *budget = budget.saturating_sub(
                    u64::from(self.processed_event_count - self.linearizable_event_count) / 8,
                );
            } else if let Some(last) = self.accepting_configuration.take() {
                if self.first_thin_air_response == NO_INDEX {
                    self.record_linearization(last);
                } else {
                    self.handle_non_linearizable_batch();
                }
            } else if let Some(tried) = self.expand_next_configuration() {
                *budget = budget.saturating_sub(tried + self.step_cost_of_pending_ops());
            } else {
                self.handle_non_linearizable_batch();
            }
        }
    }

    /// The last linearization found, as operation numbers. It is a witness if the history is linearizable.
    pub fn last_found_linearization(&self) -> Vec<u32> {
        // An overwritten write and its readers go just before the last blind write.
        let mut order: Vec<u32> = Vec::new();
        let mut overwriting = 0;
        for number in &self.last_linearization_path {
            let node = self.configuration_tree.node(*number);
            let mut overwritten = Vec::new();
            if node.is_last_op_overwritten {
                overwritten.push(node.last_linearized_op);
            } else if node.last_linearized_op != NO_INDEX {
                if self
                    .call_table
                    .class_properties(self.invoked_ops[node.last_linearized_op as usize].completed_call_class)
                    .is_blind_write
                {
                    overwriting = order.len();
                }
                order.push(node.last_linearized_op);
            }
            for answer in
                self.configuration_tree.newly_linearized_reads(*number, &self.call_table, &self.responses)
            {
                let CompletedOperation { op_number, call_class, .. } = self.responses[answer as usize];
                let list = if self.call_table.is_call_legal(node.state_id, call_class) {
                    &mut order
                } else {
                    &mut overwritten
                };
                list.push(op_number);
            }
            let end = overwriting + overwritten.len();
            order.splice(overwriting..overwriting, overwritten);
            overwriting = end;
        }
        order
    }

    /// Processes all newly recorded events as one batch. The search then resumes from the last configuration that those events
    /// cannot affect.
    fn process_new_events(&mut self) {
        let known = self.invoked_ops.len() as u32;
        // Configurations remain valid up to the first response at which something new could be linearized.
        let mut changed_response = NO_INDEX;
        for number in self.processed_event_count..self.events.len() as u32 {
            match self.events[number as usize] {
                InvocationOrCompletion::Invocation { call_class } => {
                    if call_class != NO_INDEX {
                        self.call_table.record_invocation(call_class);
                    }
                    self.invoked_ops.push(InvokedOperation {
                        invoked_call_class: call_class,
                        completed_call_class: call_class,
                        invoked_at: self.responses.len() as u32,
                        response_index: NO_INDEX,
                    });
                }
                InvocationOrCompletion::Completion {
                    op_number,
                    outcome: Outcome::Ok | Outcome::Failed,
                    call_class,
                    ..
                } => {
                    let InvokedOperation { invoked_call_class, invoked_at, .. } =
                        self.invoked_ops[op_number as usize];
                    if op_number < known && invoked_call_class != NO_INDEX {
                        self.call_table.remove_indeterminate_op(invoked_call_class, op_number);
                    }
                    changed_response = changed_response.min(invoked_at);
                    self.invoked_ops[op_number as usize].completed_call_class = call_class;
                    if call_class != NO_INDEX {
                        self.add_response(op_number, number);
                    }
                }
                InvocationOrCompletion::Completion { .. } => {}
            }
        }
        self.processed_event_count = self.events.len() as u32;
        for (op_number, InvokedOperation { completed_call_class: call_class, response_index, .. }) in
            self.invoked_ops.iter().enumerate().skip(known as usize)
        {
            if *response_index == NO_INDEX && *call_class != NO_INDEX {
                self.call_table.add_indeterminate_op(*call_class, op_number as u32);
            }
        }
        let non_additive = self
            .call_table
            .indeterminate_providers_of_precondition(NO_INDEX)
            .map(|call_class| self.call_table.class_properties(call_class))
            .filter(|call_class| !call_class.only_adds_to_state);
        let invoked_at = non_additive
            .filter_map(|call_class| call_class.indeterminate_ops.first())
            .map(|op_number| self.invoked_ops[*op_number as usize].invoked_at);
        self.first_destructive_invocation_time = invoked_at.min().unwrap_or(NO_INDEX);
        self.resume_search_before_changed_response(changed_response);
    }

    fn add_response(&mut self, op_number: u32, completion_event_index: u32) {
        let InvokedOperation { completed_call_class, invoked_at, .. } = self.invoked_ops[op_number as usize];
        let number = self.responses.len() as u32;
        self.rewind_pending_cursor(invoked_at);
        let next_with_same_invocation_time =
            std::mem::replace(&mut self.first_response_by_invocation_time[invoked_at as usize], number);
        self.invoked_ops[op_number as usize].response_index = number;
        self.call_table.record_response(completed_call_class, invoked_at, number);
        self.responses.push(CompletedOperation {
            op_number,
            call_class: completed_call_class,
            invoked_at,
            next_with_same_invocation_time,
            completion_event_index,
        });
        if self.first_thin_air_response == NO_INDEX
            && self.call_table.is_thin_air_result(completed_call_class, &self.initial_state_ids)
        {
            self.first_thin_air_response = number;
        }
        self.first_response_by_invocation_time.push(NO_INDEX);
    }

    /// The number of responses that a configuration must linearize to end the search. This is all of them, unless one has a
    /// result that nothing could have produced (`first_thin_air_response`). Only the responses before that one then count.
    fn response_count_to_linearize(&self) -> u32 {
        self.first_thin_air_response.min(self.responses.len() as u32)
    }

    /// Resumes the search after new events. `changed_response` is the index of the first response that those events can affect.
    /// The part of the last linearization before that response is kept, and the later configurations are discarded.
    fn resume_search_before_changed_response(&mut self, changed_response: u32) {
        while self.last_linearization_path.last().is_some_and(|last| {
            self.configuration_tree.node(*last).first_unlinearized_response >= changed_response
        }) {
            self.last_linearization_path.pop();
        }
        let last = self.last_linearization_path.last().copied();
        self.configuration_tree.discard_configurations_after(last);
        self.frontier_by_linearized_prefix.clear();
        (self.frontier_preferring_determinate_ops, self.linearization_attempt_count) = (None, 0);
        self.path_len_left_to_backtrack = self.last_linearization_path.len();
        (self.furthest_response_reached, self.furthest_response_pruned_by_lookahead) = (0, 0);
        match last {
            Some(last)
                if self.configuration_tree.node(last).first_unlinearized_response
                    == self.response_count_to_linearize() =>
            {
                self.accepting_configuration = Some(last)
            }
            Some(_) => {}
            None => self.add_root_configurations(),
        }
    }

    /// Returns the ID of the next configuration to expand, or `None` if none is left. It picks the one that got furthest; if
    /// `penalize_indeterminate` is set, each indeterminate operation that a configuration uses counts against it. When none is
    /// queued, it backtracks along the last linearization found.
    fn next_configuration_or_backtrack(&mut self, penalize_indeterminate: bool) -> Option<u32> {
        while self.frontier_by_linearized_prefix.is_empty() && self.path_len_left_to_backtrack > 0 {
            self.path_len_left_to_backtrack -= 1;
            let number = self.last_linearization_path[self.path_len_left_to_backtrack];
            let node = &mut self.configuration_tree.nodes[number as usize];
            // New dequeues may have been invoked in the meantime.
            (node.expansion_state, node.next_element_earliest_dequeue, node.last_enqueued) =
                (SuccessorExpansionState::Unexpanded, 0, None);
            if self.configuration_tree.try_memoize_configuration(number, &self.call_table, &self.responses) {
                self.push_to_frontier(number);
            }
        }
        let furthest = self.frontier_by_linearized_prefix.peek()?.1;
        let next = match &self.frontier_preferring_determinate_ops {
            Some(most_frugal) if penalize_indeterminate => {
                most_frugal.peek().map_or(furthest, |(_, number)| *number)
            }
            _ => furthest,
        };
        // It stays in the frontier until all its successors have been tried.
        if self.configuration_tree.node(next).expansion_state != SuccessorExpansionState::Unexpanded {
            if furthest == next {
                self.frontier_by_linearized_prefix.pop();
            }
            if let Some(most_frugal) = &mut self.frontier_preferring_determinate_ops
                && most_frugal.peek().is_some_and(|(_, number)| *number == next)
            {
                most_frugal.pop();
            }
        }
        Some(next)
    }

    /// Records the linearization of all processed events that ends in configuration `final_node`.
    fn record_linearization(&mut self, final_node: u32) {
        self.linearizable_event_count = self.processed_event_count;
        self.first_undecided_completion_position =
            self.next_completion_history_position(self.processed_event_count);
        let mut order = Vec::new();
        let mut next = final_node;
        let shared = loop {
            match self.last_linearization_path.binary_search(&next) {
                Ok(shared) => break shared + 1,
                Err(_) if next == NO_INDEX => break 0,
                Err(_) => order.push(next),
            }
            next = self.configuration_tree.node(next).parent_node_id;
        };
        self.last_linearization_path.truncate(shared);
        self.last_linearization_path.extend(order.into_iter().rev());
    }
}
