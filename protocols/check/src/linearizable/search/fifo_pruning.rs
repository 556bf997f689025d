//! Pruning for FIFO queues ([`crate::Model::takes`]): the timing of the dequeues constrains the order of the
//! enqueues.

use super::calls::DequeueTimeWindow;
use super::tree::SearchConfiguration;
use super::{LinearizabilitySearch, NO_INDEX};
use crate::models::Model;

impl DequeueTimeWindow {
    /// Whether the search can skip enqueuing `op`'s element next in `node`, because it explores an equivalent order anyway. That
    /// order puts the element before the one that `node` enqueued last. It is possible if that last element is dequeued later, or
    /// if neither has a known dequeue.
    pub(super) fn is_enqueue_order_redundant(
        &self,
        op: u32,
        invoked_at: u32,
        node: &SearchConfiguration,
        linearized_ahead: &[u32],
    ) -> bool {
        node.last_enqueued.is_some_and(|last| {
            let is_there = last.dequeue_response_index >= node.first_unlinearized_response
                && linearized_ahead.binary_search(&last.dequeue_response_index).is_err();
            let is_plain = self.is_unknown_dequeue_ruled_out && last.has_only_one_possible_dequeuer
                || self.latest_dequeue_response == NO_INDEX && last.dequeue_response_index == NO_INDEX;
            is_there
                && is_plain
                && self.is_element_unique
                && invoked_at <= last.first_unlinearized_response_at_enqueue
                && (self.latest_dequeue_response, op) < (last.dequeue_response_index, last.enqueue_op)
        })
    }
}

impl<M: Model> LinearizabilitySearch<M> {
    /// Returns the earliest and latest times at which an element would be dequeued if it were enqueued next in configuration
    /// `node`. `class` is the ID of the enqueuing call, and `linearized_ahead` lists the responses that `node` has linearized out
    /// of order. Returns `None` unless that call enqueues a known element in a FIFO queue.
    pub(super) fn dequeue_window_if_enqueued(
        &self,
        class: u32,
        node: &SearchConfiguration,
        linearized_ahead: &[u32],
    ) -> Option<DequeueTimeWindow> {
        let calls = &self.call_table;
        let offers = |class: u32| calls.class_properties(class).provided_precondition_id;
        let token = offers(class);
        if !calls.is_fifo_queue || !calls.is_specific_precondition(token) {
            return None;
        }
        let linearized_ahead =
            linearized_ahead.iter().map(|answer| self.responses[*answer as usize].call_class);
        let others = linearized_ahead
            .chain(self.configuration_tree.multiset_call_classes(node.linearized_indeterminate_ops_id))
            .filter(|class| offers(*class) == token)
            .count();
        Some(calls.dequeue_time_bounds(
            token,
            others + calls.count_precondition_providers_before(token, node.first_unlinearized_response),
        ))
    }

    /// Finds a dequeue that FIFO order makes impossible in configuration `node`, and returns its response index. Its element's
    /// enqueue is still pending, yet the dequeue completes before the elements already enqueued can leave the queue.
    /// `linearized_ahead` lists the responses that `node` has linearized out of order.
    pub(super) fn find_dequeue_violating_fifo_order(
        &self,
        node: &SearchConfiguration,
        linearized_ahead: &[u32],
    ) -> Option<u32> {
        let left = self
            .pending_ops_cursor
            .pending_updates
            .iter()
            .filter(|answer| linearized_ahead.binary_search(answer).is_err());
        let taken = |answer: &u32| {
            Some(
                self.dequeue_window_if_enqueued(
                    self.responses[*answer as usize].call_class,
                    node,
                    linearized_ahead,
                )?
                .latest_dequeue_response,
            )
        };
        if node.next_element_earliest_dequeue == 0 {
            None
        } else {
            left.filter_map(taken).find(|taken| *taken < node.next_element_earliest_dequeue)
        }
    }
}
