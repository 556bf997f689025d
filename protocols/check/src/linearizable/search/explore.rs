//! Expands a configuration: chooses the operations that may be linearized next and prunes hopeless successors.

use std::collections::VecDeque;

use smallvec::SmallVec;

use super::calls::DequeueTimeWindow;
use super::tree::{LastEnqueuedElement, SearchConfiguration, SuccessorExpansionState};
use super::{CompletedOperation, LinearizabilitySearch, NO_INDEX};
use crate::models::Model;

/// How many upcoming responses the search examines when it prunes a configuration or chooses its next operation.
const LOOKAHEAD_RESPONSE_COUNT: usize = 16;

/// How many candidate operations the search tries while always expanding the configuration that got furthest. After that, it
/// alternates this strategy with one that also favours using few indeterminate operations.
const CANDIDATES_BEFORE_ALTERNATING_STRATEGIES: u64 = 4_096;
/// How many candidate operations a long search tries before it switches to its other strategy. One strategy expands the
/// configuration that got furthest, and the other also favours using few indeterminate operations.
const CANDIDATES_PER_STRATEGY: u64 = 256;

/// How much a configuration's score drops for each indeterminate operation that it linearizes. Each response that it gets past
/// scores 1.
const PROGRESS_PENALTY_PER_INDETERMINATE_OP: i64 = 8;

/// A value of [`SearchConfiguration::last_op_not_yet_read`] meaning that the last operation was a blind write (one that ignores
/// the previous state), no matter which.
const LAST_OP_ANY_BLIND_WRITE: u32 = NO_INDEX - 1;

/// A position in the list of responses, together with the operations that are pending there. An operation is pending if it was
/// invoked before that response and completes at or after it. The pending operations are stored as sorted response indexes.
#[derive(Clone, Debug, Default)]
pub(super) struct PendingOpsCursor {
    /// The number of responses up to and including the one that the cursor is at.
    passed_response_count: u32,
    /// The response indexes of the pending read-only operations.
    pending_reads: VecDeque<u32>,
    /// The response indexes of the pending updates.
    pub pending_updates: VecDeque<u32>,
}

impl<M: Model> LinearizabilitySearch<M> {
    /// Moves the cursor to response `response_count - 1`, so that it lists the operations pending at that response. The cost is
    /// proportional to the distance moved.
    pub(super) fn move_cursor_to_response(&mut self, response_count: u32) {
        let Self {
            pending_ops_cursor: PendingOpsCursor { passed_response_count, pending_reads, pending_updates },
            responses,
            first_response_by_invocation_time,
            call_table,
            ..
        } = self;
        let is_pure = |response_index: u32| {
            call_table.class_properties(responses[response_index as usize].call_class).is_read_only
        };
        while *passed_response_count < response_count {
            for list in [&mut *pending_reads, &mut *pending_updates] {
                if list.front().is_some_and(|next| *next < *passed_response_count) {
                    list.pop_front();
                }
            }
            let mut next = first_response_by_invocation_time[*passed_response_count as usize];
            while next != NO_INDEX {
                let list = if is_pure(next) { &mut *pending_reads } else { &mut *pending_updates };
                list.insert(list.partition_point(|other| *other < next), next);
                next = responses[next as usize].next_with_same_invocation_time;
            }
            *passed_response_count += 1;
        }
        let mut some_began = false;
        while *passed_response_count > response_count {
            *passed_response_count -= 1;
            some_began |= first_response_by_invocation_time[*passed_response_count as usize] != NO_INDEX;
            if let Some(passed) = passed_response_count.checked_sub(1) {
                if is_pure(passed) { &mut *pending_reads } else { &mut *pending_updates }.push_front(passed);
            }
        }
        if some_began {
            for list in [pending_reads, pending_updates] {
                list.retain(|response_index| responses[*response_index as usize].invoked_at < response_count);
            }
        }
    }

    /// Moves the cursor of pending operations back to response `response_count - 1` if it is beyond that response.
    pub(super) fn rewind_pending_cursor(&mut self, response_count: u32) {
        self.move_cursor_to_response(response_count.min(self.pending_ops_cursor.passed_response_count));
    }

    /// The extra steps to charge to the budget for expanding one configuration. Expansion compares the pending operations in
    /// pairs, so this is quadratic in their number, and 0 for fewer than 64.
    pub(super) fn step_cost_of_pending_ops(&self) -> u64 {
        ((self.pending_ops_cursor.pending_reads.len() + self.pending_ops_cursor.pending_updates.len()) as u64
            / 64)
            .pow(2)
    }
}

/// An operation that may be linearized next.
#[derive(Clone, Copy, Debug)]
struct LinearizationCandidate {
    op_number: u32,
    call_class: u32,
    /// The index of its response, or [`NO_INDEX`] if it is indeterminate.
    response_index: u32,
    is_treated_as_overwritten: bool,
}

impl<M: Model> LinearizabilitySearch<M> {
    /// Adds a root configuration for each possible initial state.
    pub(super) fn add_root_configurations(&mut self) {
        for start in self.initial_state_ids.clone() {
            self.add_successor_configuration(SearchConfiguration::root(start), NO_INDEX, NO_INDEX, None);
        }
    }

    /// Tries successors of the most promising configuration. Returns the number of candidate operations tried, or `None` if no
    /// configuration is left to explore.
    pub(super) fn expand_next_configuration(&mut self) -> Option<u64> {
        let frugal = self.linearization_attempt_count >= CANDIDATES_BEFORE_ALTERNATING_STRATEGIES
            && (self.linearization_attempt_count / CANDIDATES_PER_STRATEGY).is_multiple_of(2);
        if frugal && self.frontier_preferring_determinate_ops.is_none() {
            let most_frugal = self
                .frontier_by_linearized_prefix
                .iter()
                .map(|(_, node_id)| (self.exploration_priority(*node_id), *node_id));
            self.frontier_preferring_determinate_ops = Some(most_frugal.collect());
        }
        let next = self.next_configuration_or_backtrack(frugal)?;
        let tried = self.configuration_tree.node(next).expansion_state;
        let first = tried == SuccessorExpansionState::Unexpanded;
        if tried == SuccessorExpansionState::FullyExpanded
            || first && self.configuration_tree.is_subsumed_by_memoized_configuration(next, next)
        {
            self.configuration_tree.nodes[next as usize].expansion_state =
                SuccessorExpansionState::FullyExpanded;
            self.linearization_attempt_count += 1;
            return Some(0);
        }
        self.configuration_tree.nodes[next as usize].expansion_state = if first {
            SuccessorExpansionState::BestSuccessorTried
        } else {
            SuccessorExpansionState::FullyExpanded
        };
        if first && self.try_linearize_next_completing_op(next) {
            self.linearization_attempt_count += 1;
            return Some(1);
        }
        let mut candidates = self.next_candidates(next);
        if !first {
            candidates.reverse();
        }
        for one in &candidates {
            if self.linearize_candidate(next, *one).is_some() && first {
                break;
            }
        }
        let count = candidates.len() as u64;
        self.linearization_attempt_count += 1 + count;
        Some(count)
    }

    /// Tries to extend configuration `node_id` with the operation that completes next, which is usually the best choice. Returns
    /// true if that added a configuration.
    fn try_linearize_next_completing_op(&mut self, node_id: u32) -> bool {
        let node = self.configuration_tree.node(node_id);
        let (overwrites, goal) = (node.last_blind_write_time, node.first_unlinearized_response);
        let CompletedOperation { op_number, call_class, invoked_at, .. } = self.responses[goal as usize];
        let next = LinearizationCandidate {
            op_number,
            call_class,
            response_index: goal,
            is_treated_as_overwritten: false,
        };
        let known = self.call_table.class_properties(call_class);
        if known.is_read_only || self.call_table.is_fifo_queue || self.is_redundant_successor(&next, node) {
            return false;
        }
        let over = known.is_blind_write
            && invoked_at < overwrites
            && !self.is_observed_by_upcoming_read(node_id, call_class);
        self.linearize_candidate(node_id, LinearizationCandidate { is_treated_as_overwritten: over, ..next })
            .is_some()
    }

    /// Scores configuration `node_id`: the number of responses that it has got past, minus a penalty for each indeterminate
    /// operation that it has linearized.
    fn exploration_priority(&self, node_id: u32) -> i64 {
        let node = self.configuration_tree.node(node_id);
        i64::from(node.first_unlinearized_response)
            - PROGRESS_PENALTY_PER_INDETERMINATE_OP
                * i64::from(
                    self.configuration_tree.indeterminate_multiset_size(node.linearized_indeterminate_ops_id),
                )
    }

    /// Adds configuration `node_id` to the priority queues of configurations to expand.
    pub(super) fn push_to_frontier(&mut self, node_id: u32) {
        self.frontier_by_linearized_prefix
            .push((self.configuration_tree.node(node_id).first_unlinearized_response, node_id));
        let thrift = self.exploration_priority(node_id);
        self.frontier_preferring_determinate_ops
            .iter_mut()
            .for_each(|most_frugal| most_frugal.push((thrift, node_id)));
    }

    /// Lists the operations that may be linearized next in configuration `node_id`, best first: the one that completes next, then
    /// those that could make it legal, then the rest.
    fn next_candidates(&mut self, node_id: u32) -> Vec<LinearizationCandidate> {
        self.move_cursor_to_response(self.configuration_tree.node(node_id).first_unlinearized_response + 1);
        let node = self.configuration_tree.node(node_id);
        let linearized_ahead = self.configuration_tree.responses_linearized_out_of_order(node);
        let Self { pending_ops_cursor, responses, call_table, .. } = &*self;
        let goal = &responses[node.first_unlinearized_response as usize];
        let is_left = |response_index: &&u32| linearized_ahead.binary_search(response_index).is_err();
        let class_of = |response_index: &u32| responses[*response_index as usize].call_class;
        let updates: SmallVec<u32, LOOKAHEAD_RESPONSE_COUNT> =
            pending_ops_cursor.pending_updates.iter().filter(is_left).copied().collect();
        let reads: SmallVec<u32, LOOKAHEAD_RESPONSE_COUNT> =
            pending_ops_cursor.pending_reads.iter().filter(is_left).map(class_of).collect();
        let update_classes: SmallVec<u32, LOOKAHEAD_RESPONSE_COUNT> = updates.iter().map(class_of).collect();
        let (wanted, helping) =
            self.pending_preconditions_with_providers(goal.call_class, &update_classes, &reads);

        // An operation that is always legal can be postponed until it matters.
        let matters = |one: u32| {
            let mut others = reads.iter().chain(&update_classes).chain(&helping);
            others.any(|other| call_table.is_call_order_significant(one, *other))
        };
        let due = |call_class: u32| match call_table.class_properties(call_class) {
            known if known.commutes_with_itself => matters(call_class),
            known => {
                !known.is_blind_write
                    || wanted
                        .iter()
                        .any(|(token, now)| *now && call_table.may_provide_precondition(call_class, *token))
            }
        };
        let answered = updates.iter().map(|response_index| {
            let CompletedOperation { op_number, call_class, .. } = responses[*response_index as usize];
            LinearizationCandidate {
                op_number,
                call_class,
                response_index: *response_index,
                is_treated_as_overwritten: false,
            }
        });
        let can_come = |call_class: &&u32| {
            call_table.class_properties(**call_class).is_blind_write
                || call_table.is_call_legal(node.state_id, **call_class)
        };
        let lost = helping.iter().filter(can_come).filter_map(|call_class| {
            let op_number = *call_table.class_properties(*call_class).indeterminate_ops.get(
                self.configuration_tree
                    .count_occurrences_in_multiset(*call_class, node.linearized_indeterminate_ops_id),
            )?;
            let begun = self.invoked_ops[op_number as usize].invoked_at <= node.first_unlinearized_response;
            begun.then_some(LinearizationCandidate {
                op_number,
                call_class: *call_class,
                response_index: NO_INDEX,
                is_treated_as_overwritten: false,
            })
        });
        let all: SmallVec<LinearizationCandidate, LOOKAHEAD_RESPONSE_COUNT> = answered.chain(lost).collect();

        let mut found: Vec<LinearizationCandidate> = Vec::new();
        let mut add = |one: LinearizationCandidate| {
            let alike = |other: &LinearizationCandidate| {
                (other.call_class, other.is_treated_as_overwritten)
                    == (one.call_class, one.is_treated_as_overwritten)
            };
            if !found.iter().any(alike) {
                found.push(one);
            }
        };
        let is_goal = |one: &&LinearizationCandidate| one.response_index == node.first_unlinearized_response;
        let needed = call_table.class_properties(goal.call_class).required_precondition_id;
        let helps =
            |one: &&LinearizationCandidate| call_table.may_provide_precondition(one.call_class, needed);
        // A write may have been visible to its readers only until the last blind write overwrote it.
        let seen = call_table.class_properties(goal.call_class).is_read_only
            && goal.invoked_at < node.last_blind_write_time;
        for one in all.iter().filter(|one| is_goal(one) || seen && helps(one)) {
            if call_table.class_properties(one.call_class).is_blind_write
                && self.invoked_ops[one.op_number as usize].invoked_at < node.last_blind_write_time
            {
                add(LinearizationCandidate { is_treated_as_overwritten: true, ..*one });
            }
        }
        let (next, others): (Vec<&LinearizationCandidate>, Vec<&LinearizationCandidate>) = all
            .iter()
            .filter(|one| is_goal(one) || due(one.call_class))
            .partition(|one| is_goal(one) || helps(one));
        next.into_iter().chain(others).for_each(|one| add(*one));
        found.retain(|one| one.is_treated_as_overwritten || !self.is_redundant_successor(one, node));
        if call_table.is_fifo_queue {
            // Enqueue first the element that is dequeued first.
            found.sort_by_key(|one| {
                match self.dequeue_window_if_enqueued(one.call_class, node, linearized_ahead) {
                    Some(turn) => turn.latest_dequeue_response,
                    None if one.response_index == node.first_unlinearized_response => 0,
                    None => NO_INDEX,
                }
            });
        }

        if let [over, live, ..] = found.as_slice()
            && over.is_treated_as_overwritten
            && over.op_number == live.op_number
            && self.is_observed_by_upcoming_read(node_id, live.call_class)
        {
            found.swap(0, 1);
        }
        found
    }

    /// Returns the preconditions of the pending calls, and the indeterminate calls that could satisfy them. The arguments are
    /// call IDs: the call that completes next, the pending updates and the pending reads.
    ///
    /// The first list holds precondition IDs ([`NO_INDEX`] for no specific one), each with whether it must be satisfied now. A
    /// precondition that only reads have can wait until they complete. The second list holds call IDs. Indeterminate operations
    /// whose calls are not in it need not take effect.
    fn pending_preconditions_with_providers(
        &self,
        goal_class: u32,
        update_classes: &[u32],
        read_classes: &[u32],
    ) -> (Vec<(u32, bool)>, Vec<u32>) {
        let calls = &self.call_table;
        let mut wanted: Vec<(u32, bool)> = Vec::new();
        let want = |wanted: &mut Vec<(u32, bool)>, class: u32, now: bool| {
            let class = calls.class_properties(class);
            let known = wanted
                .iter()
                .any(|(token, then)| *token == class.required_precondition_id && (*then || !now));
            if !known && !class.is_blind_write && !class.commutes_with_itself {
                wanted.push((class.required_precondition_id, now));
            }
        };
        update_classes.iter().chain([&goal_class]).for_each(|class| want(&mut wanted, *class, true));
        read_classes.iter().for_each(|class| want(&mut wanted, *class, false));
        let mut helping: Vec<u32> = Vec::new();
        let mut at = 0;
        while let Some((token, now)) = wanted.get(at).copied() {
            at += 1;
            for class in calls
                .indeterminate_providers_of_precondition(token)
                .filter(|class| now || !calls.class_properties(*class).is_blind_write)
            {
                want(&mut wanted, class, true);
                helping.push(class);
            }
        }
        helping.sort_unstable();
        helping.dedup();
        let helps = |class: &u32| {
            read_classes.iter().chain(update_classes).any(|other| calls.can_make_call_legal(*class, *other))
        };
        helping.retain(|class| !calls.class_properties(*class).commutes_with_itself || helps(class));
        (wanted, helping)
    }

    /// Whether the search can skip linearizing `candidate` next in `node`, because it explores an equivalent order anyway. This
    /// requires that no read has observed `node`'s last operation. In addition, either `candidate` overwrites that operation's
    /// effect, or the two commute and `candidate` completes earlier.
    fn is_redundant_successor(&self, candidate: &LinearizationCandidate, node: &SearchConfiguration) -> bool {
        let Some(last) = self.invoked_ops.get(node.last_op_not_yet_read as usize) else {
            return node.last_op_not_yet_read == LAST_OP_ANY_BLIND_WRITE
                && self.call_table.class_properties(candidate.call_class).is_blind_write;
        };
        let before = self.configuration_tree.node(node.parent_node_id).state_id;
        (candidate.response_index, candidate.call_class) < (last.response_index, last.completed_call_class)
            && self.call_table.calls_commute_in_state(
                (before, node.state_id),
                last.completed_call_class,
                candidate.call_class,
            )
    }

    /// Whether an upcoming read needs the effect of the call with ID `class` in configuration `node_id`. This holds if, among the
    /// next few reads, one that only the call makes legal comes before any that is legal already. The call should then not be
    /// treated as already overwritten.
    fn is_observed_by_upcoming_read(&mut self, node_id: u32, class: u32) -> bool {
        let SearchConfiguration { first_unlinearized_response, state_id, .. } =
            *self.configuration_tree.node(node_id);
        let after = self.call_table.apply_call(state_id, class);
        let linearized_ahead =
            self.configuration_tree.responses_linearized_out_of_order(self.configuration_tree.node(node_id));
        let next = self
            .responses
            .iter()
            .enumerate()
            .skip(first_unlinearized_response as usize)
            .take(LOOKAHEAD_RESPONSE_COUNT);
        for (place, response_index) in next {
            if !self.call_table.class_properties(response_index.call_class).is_read_only
                || linearized_ahead.binary_search(&(place as u32)).is_ok()
            {
                continue;
            }
            if self.call_table.is_call_legal(state_id, response_index.call_class) {
                return false;
            }
            if after.is_some_and(|after| self.call_table.is_call_legal(after, response_index.call_class)) {
                return true;
            }
        }
        false
    }

    /// Extends configuration `node_id` by linearizing `candidate`. Returns the new configuration's ID, or `None` if the step is
    /// illegal or redundant.
    fn linearize_candidate(&mut self, node_id: u32, candidate: LinearizationCandidate) -> Option<u32> {
        let SearchConfiguration {
            first_unlinearized_response: first_unlinearized_response_at_enqueue,
            state_id: old,
            ..
        } = *self.configuration_tree.node(node_id);
        let LinearizationCandidate { op_number, call_class, response_index, is_treated_as_overwritten } =
            candidate;
        let mut node = SearchConfiguration {
            parent_node_id: node_id,
            last_linearized_op: op_number,
            is_last_op_overwritten: is_treated_as_overwritten,
            expansion_state: SuccessorExpansionState::Unexpanded,
            ..self.configuration_tree.node(node_id).clone()
        };
        let after = self.call_table.apply_call(old, call_class)?;
        let before = self.configuration_tree.node(node_id);
        if is_treated_as_overwritten {
            if response_index != first_unlinearized_response_at_enqueue
                && !self.call_table.is_call_legal(
                    after,
                    self.responses[first_unlinearized_response_at_enqueue as usize].call_class,
                )
            {
                return None;
            }
        } else {
            let call_class = self.call_table.class_properties(call_class);
            if after == old && response_index == NO_INDEX && !call_class.is_blind_write {
                return None;
            }
            let (is_next, begun) = (
                response_index == first_unlinearized_response_at_enqueue,
                self.invoked_ops[op_number as usize].invoked_at,
            );
            node.state_id = after;
            node.last_op_not_yet_read = match is_next {
                _ if call_class.is_blind_write
                    && (!is_next || begun < node.last_blind_write_time && after != old) =>
                {
                    LAST_OP_ANY_BLIND_WRITE
                }
                false => op_number,
                _ => NO_INDEX,
            };
            if call_class.is_blind_write {
                node.last_blind_write_time = first_unlinearized_response_at_enqueue + 1;
            }
            if self.call_table.dequeues_unknown_element(candidate.call_class) {
                // It may have dequeued the last element.
                node.last_enqueued = None;
            }
            if let Some(turn) = self.dequeue_window_if_enqueued(
                candidate.call_class,
                before,
                self.configuration_tree.responses_linearized_out_of_order(before),
            ) {
                if turn.latest_dequeue_response < node.next_element_earliest_dequeue {
                    self.furthest_response_pruned_by_lookahead =
                        self.furthest_response_pruned_by_lookahead.max(turn.latest_dequeue_response);
                    return None;
                }
                if turn.is_enqueue_order_redundant(
                    op_number,
                    begun,
                    before,
                    self.configuration_tree.responses_linearized_out_of_order(before),
                ) {
                    return None;
                }
                node.next_element_earliest_dequeue =
                    node.next_element_earliest_dequeue.max(turn.earliest_dequeue_time);
                let DequeueTimeWindow {
                    latest_dequeue_response: dequeue_response_index,
                    is_element_unique,
                    is_unknown_dequeue_ruled_out,
                    ..
                } = turn;
                node.last_enqueued = is_element_unique.then_some(LastEnqueuedElement {
                    dequeue_response_index,
                    has_only_one_possible_dequeuer: is_unknown_dequeue_ruled_out,
                    enqueue_op: op_number,
                    first_unlinearized_response_at_enqueue,
                });
            }
        }
        let lost = if response_index == NO_INDEX { call_class } else { NO_INDEX };
        self.add_successor_configuration(
            node,
            response_index,
            lost,
            is_treated_as_overwritten.then_some(after),
        )
    }

    /// Adds the new configuration `node` to the tree and returns its ID, or `None` if it is pruned. It first linearizes the reads
    /// that have become legal and moves past all linearized responses.
    ///
    /// The other arguments describe the operation just linearized. If it has completed, `response_index` is its response;
    /// otherwise `indeterminate_class` is the ID of its call. An unused one of these is [`NO_INDEX`]. If the operation is a write
    /// placed just before the last blind write, `overwritten_state` is the state between the two writes.
    fn add_successor_configuration(
        &mut self,
        mut node: SearchConfiguration,
        response_index: u32,
        indeterminate_class: u32,
        overwritten_state: Option<u32>,
    ) -> Option<u32> {
        let mut linearized_ahead = std::mem::take(&mut self.scratch_response_indices);
        linearized_ahead.clear();
        let mut began = 0;
        if let Some(before) = self.configuration_tree.nodes.get(node.parent_node_id as usize) {
            began = before.first_unlinearized_response;
            linearized_ahead
                .extend_from_slice(self.configuration_tree.responses_linearized_out_of_order(before));
        }
        if response_index != NO_INDEX {
            linearized_ahead
                .insert(linearized_ahead.partition_point(|other| *other < response_index), response_index);
        }
        if let Some(overwritten_state) = overwritten_state {
            self.move_cursor_to_response(node.first_unlinearized_response + 1);
            self.linearize_legal_pending_reads(
                overwritten_state,
                node.last_blind_write_time,
                &mut linearized_ahead,
            );
        }
        let mut seen = false;
        loop {
            let passed = linearized_ahead
                .iter()
                .zip(node.first_unlinearized_response..)
                .take_while(|(response_index, next)| *response_index == next)
                .count();
            linearized_ahead.drain(..passed);
            node.first_unlinearized_response += passed as u32;
            if node.first_unlinearized_response == self.response_count_to_linearize() {
                break;
            }
            self.move_cursor_to_response(node.first_unlinearized_response + 1);
            if !self.linearize_legal_pending_reads(node.state_id, NO_INDEX, &mut linearized_ahead) {
                break;
            }
            seen = true;
        }
        // A write that only reads needed could have been postponed.
        if seen
            && (node.last_op_not_yet_read != LAST_OP_ANY_BLIND_WRITE
                || node.first_unlinearized_response > began)
        {
            node.last_op_not_yet_read = NO_INDEX;
        }
        let is_done = node.first_unlinearized_response == self.response_count_to_linearize();
        self.furthest_response_reached = self.furthest_response_reached.max(node.first_unlinearized_response);
        let hopeless =
            if is_done { None } else { self.find_unsatisfiable_response(&node, &linearized_ahead) };
        let node_id = match hopeless {
            Some(response_index) => {
                self.furthest_response_pruned_by_lookahead =
                    self.furthest_response_pruned_by_lookahead.max(response_index);
                None
            }
            None => {
                if indeterminate_class != NO_INDEX {
                    node.linearized_indeterminate_ops_id = self
                        .configuration_tree
                        .with_indeterminate_op(indeterminate_class, node.linearized_indeterminate_ops_id);
                }
                self.configuration_tree.add_unless_dominated(
                    node,
                    &linearized_ahead,
                    &self.call_table,
                    &self.responses,
                )
            }
        };
        self.scratch_response_indices = linearized_ahead;
        node_id.into_iter().for_each(|node_id| self.push_to_frontier(node_id));
        if is_done && node_id.is_some() {
            self.accepting_configuration = node_id;
        }
        node_id
    }

    /// Linearizes the pending reads that are legal in `state` and were invoked before time `invoked_before`, by adding their
    /// response indexes to the sorted list `linearized_ahead`. Returns true if it added any.
    fn linearize_legal_pending_reads(
        &self,
        state: u32,
        invoked_before: u32,
        linearized_ahead: &mut Vec<u32>,
    ) -> bool {
        let known = linearized_ahead.len();
        for response_index in &self.pending_ops_cursor.pending_reads {
            let CompletedOperation { call_class, invoked_at, .. } = self.responses[*response_index as usize];
            if invoked_at < invoked_before
                && linearized_ahead[..known].binary_search(response_index).is_err()
                && self.call_table.is_call_legal(state, call_class)
            {
                linearized_ahead.push(*response_index);
            }
        }
        linearized_ahead[..].sort_unstable();
        linearized_ahead.len() > known
    }

    /// Looks ahead for a response that no extension of `node` can satisfy, and returns its index.
    fn find_unsatisfiable_response(
        &self,
        node: &SearchConfiguration,
        linearized_ahead: &[u32],
    ) -> Option<u32> {
        let too_much = || {
            self.call_table
                .has_add_only_updates
                .then(|| self.find_response_lacking_added_elements(node, linearized_ahead))
                .flatten()
        };
        self.find_dequeue_violating_fifo_order(node, linearized_ahead)
            .or_else(|| self.find_op_with_unsatisfiable_precondition(node, linearized_ahead))
            .or_else(too_much)
    }

    /// Finds a pending operation that is illegal in `node`'s state and that no other operation can make legal before it
    /// completes. Returns its response index.
    fn find_op_with_unsatisfiable_precondition(
        &self,
        node: &SearchConfiguration,
        linearized_ahead: &[u32],
    ) -> Option<u32> {
        let Self { call_table, responses, pending_ops_cursor, .. } = self;
        let class = |response_index: &u32| responses[*response_index as usize].call_class;
        let left = |response_index: &&u32| linearized_ahead.binary_search(response_index).is_err();
        let updates = pending_ops_cursor.pending_updates.iter().filter(left);
        let needy_doers =
            if call_table.has_updates_with_preconditions { Some(updates.clone()) } else { None };
        let mut needy =
            pending_ops_cursor.pending_reads.iter().filter(left).chain(needy_doers.into_iter().flatten());
        let found = needy.find(|response_index| {
            let needed = call_table.class_properties(class(response_index)).required_precondition_id;
            needed != NO_INDEX
                && !call_table.has_precondition_provider_between(
                    needed,
                    node.first_unlinearized_response,
                    **response_index,
                )
                && !updates.clone().any(|other| {
                    other != *response_index && call_table.may_provide_precondition(class(other), needed)
                })
                && call_table.indeterminate_providers_of_precondition(needed).next().is_none()
                && !call_table.is_call_legal(node.state_id, class(response_index))
        });
        found.copied()
    }

    /// Finds an upcoming response that cannot be satisfied because the state already contains too much, and the operations that
    /// can precede it only add more. An example is a read of a grow-only set that lacks an element already added. Returns the
    /// response's index.
    fn find_response_lacking_added_elements(
        &self,
        node: &SearchConfiguration,
        linearized_ahead: &[u32],
    ) -> Option<u32> {
        let Self { call_table, responses, pending_ops_cursor, .. } = self;
        let class = |response_index: u32| responses[response_index as usize].call_class;
        let left = |response_index: &u32| linearized_ahead.binary_search(response_index).is_err();
        if pending_ops_cursor.pending_updates.iter().any(|response_index| {
            !call_table.class_properties(class(*response_index)).only_adds_to_state && left(response_index)
        }) {
            return None;
        }
        // Check the next few responses and all pending reads. If order matters, also check the next read, however far
        // away.
        let last = pending_ops_cursor
            .pending_reads
            .back()
            .map_or(0, |last| last + 1)
            .max(node.first_unlinearized_response + LOOKAHEAD_RESPONSE_COUNT as u32)
            .min(self.response_count_to_linearize());
        let looks = if call_table.order_of_adds_affects_state {
            call_table.next_read_response_index(last)
        } else {
            None
        };
        (node.first_unlinearized_response..last)
            .chain(looks.filter(|next| *next < self.response_count_to_linearize()))
            .take_while(|next| {
                self.first_destructive_invocation_time > *next
                    && !call_table.has_destructive_op_between(node.first_unlinearized_response, *next)
            })
            .find(|next| left(next) && !call_table.may_become_legal_by_adding(node.state_id, class(*next)))
    }
}
