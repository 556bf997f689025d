//! The tree of explored configurations, with the memo table that detects dominated ones.

use smallvec::SmallVec;

use super::calls::{HASH_ENTRY_OVERHEAD_BYTES, InternedCallTable};
use super::{CompletedOperation, NO_INDEX};
use crate::intern::{InternMap, InternSet};
use crate::models::Model;

/// Which successors of a configuration have been tried.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SuccessorExpansionState {
    Unexpanded,
    /// Only the most promising successor has been tried.
    BestSuccessorTried,
    FullyExpanded,
}

/// A node of the search: a set of linearized operations and the state that they produce.
#[derive(Clone, Debug)]
pub(super) struct SearchConfiguration {
    /// The ID of the configuration that this one extends, or [`NO_INDEX`] for a root.
    pub parent_node_id: u32,
    /// The operation linearized last, or [`NO_INDEX`] for a root.
    pub last_linearized_op: u32,
    /// Whether `last_linearized_op` was placed retroactively just before the last blind write, which overwrites it, so that it
    /// has no effect on the current state.
    pub is_last_op_overwritten: bool,
    /// The first response whose operation has not been linearized.
    pub first_unlinearized_response: u32,
    pub state_id: u32,
    /// The `(start, end)` range of this configuration's entries in [`ConfigurationTree::responses_linearized_out_of_order`].
    /// Those entries are the sorted indexes of the responses after `first_unlinearized_response` whose operations are already
    /// linearized.
    pub out_of_order_responses_range: (u32, u32),
    /// The indeterminate operations linearized so far, as an index into [`ConfigurationTree::indeterminate_op_multisets`], or
    /// [`NO_INDEX`] for none.
    pub linearized_indeterminate_ops_id: u32,
    /// The time, counted in responses, of the last blind write (one that ignores the previous state), or 0 if there was none. A
    /// write invoked before this time can still be placed just before that write, which then overwrites it.
    pub last_blind_write_time: u32,
    /// The operation linearized last, or [`NO_INDEX`] once a read has observed its effect. The search uses it to skip successors
    /// that would only reorder or overwrite that operation. A blind write (one that ignores the previous state) may be stored as
    /// `LAST_OP_ANY_BLIND_WRITE`.
    pub last_op_not_yet_read: u32,
    /// For a FIFO queue, the earliest time at which the next element to be enqueued can be dequeued. That element must wait for
    /// all those that this configuration has already enqueued. A time is the number of responses so far.
    pub next_element_earliest_dequeue: u32,
    /// For a FIFO queue, the element enqueued last.
    pub last_enqueued: Option<LastEnqueuedElement>,
    /// Which successors have been tried.
    pub expansion_state: SuccessorExpansionState,
    /// The next configuration in the circular list of those with the same memo key.
    pub next_with_same_memo_key: u32,
}

/// What a configuration remembers about the element that it enqueued last. It is kept only if no other element has the same
/// value.
#[derive(Clone, Copy, Debug)]
pub(super) struct LastEnqueuedElement {
    /// The response index of the operation that dequeues the element, or [`NO_INDEX`] if none is known.
    pub dequeue_response_index: u32,
    /// Whether no dequeue with an unknown result can have removed the element. Only the dequeue at `dequeue_response_index`, if
    /// any, then removes it.
    pub has_only_one_possible_dequeuer: bool,
    /// The operation that enqueued the element.
    pub enqueue_op: u32,
    /// When the element was enqueued, as the index of the first response that had not been linearized then.
    pub first_unlinearized_response_at_enqueue: u32,
}

/// A multiset of the indeterminate operations that a configuration has linearized. It is a linked list of their call IDs in the
/// [`InternedCallTable`], in descending order. Operations with equal calls are linearized in invocation order, so the call IDs
/// are enough to identify them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct IndeterminateOpMultiset {
    head_call_class: u32,
    tail_multiset_id: u32,
    op_count: u32,
}

impl SearchConfiguration {
    /// The configuration in which nothing has been linearized.
    pub(super) fn root(state_id: u32) -> Self {
        Self {
            parent_node_id: NO_INDEX,
            last_linearized_op: NO_INDEX,
            is_last_op_overwritten: false,
            first_unlinearized_response: 0,
            state_id,
            out_of_order_responses_range: (0, 0),
            linearized_indeterminate_ops_id: NO_INDEX,
            last_blind_write_time: 0,
            last_op_not_yet_read: NO_INDEX,
            next_element_earliest_dequeue: 0,
            last_enqueued: None,
            expansion_state: SuccessorExpansionState::Unexpanded,
            next_with_same_memo_key: NO_INDEX,
        }
    }
}

/// The key that groups configurations in the memo table. Only a configuration with the same key can make another redundant. The
/// key holds the index of the first response that is not linearized, the state ID, and the response indexes of the later updates
/// that are already linearized.
type ConfigurationMemoKey = (u32, u32, SmallVec<u32, 4>);

#[derive(Clone, Debug, Default)]
pub(super) struct ConfigurationTree {
    pub nodes: Vec<SearchConfiguration>,
    responses_linearized_out_of_order: Vec<u32>,
    indeterminate_op_multisets: InternSet<IndeterminateOpMultiset>,
    /// For each memo key, the ID of the first configuration with that key. It heads a circular list of the others.
    memo_table: InternMap<ConfigurationMemoKey, u32>,
}

impl ConfigurationTree {
    /// Approximate memory use, in bytes.
    pub(super) fn used_bytes(&self) -> u64 {
        let nodes = self.nodes.len() * size_of::<SearchConfiguration>()
            + self.responses_linearized_out_of_order.len() * size_of::<u32>();
        let multiset = self.indeterminate_op_multisets.len()
            * (size_of::<IndeterminateOpMultiset>() + HASH_ENTRY_OVERHEAD_BYTES);
        (nodes
            + multiset
            + self.memo_table.len() * (size_of::<ConfigurationMemoKey>() + HASH_ENTRY_OVERHEAD_BYTES))
            as u64
    }

    pub(super) fn node(&self, node_id: u32) -> &SearchConfiguration {
        &self.nodes[node_id as usize]
    }

    fn parent_state(&self, node: &SearchConfiguration) -> Option<u32> {
        Some(self.nodes.get(node.parent_node_id as usize)?.state_id)
    }

    pub(super) fn responses_linearized_out_of_order(&self, node: &SearchConfiguration) -> &[u32] {
        &self.responses_linearized_out_of_order
            [node.out_of_order_responses_range.0 as usize..node.out_of_order_responses_range.1 as usize]
    }

    /// Returns the ID of the multiset made by adding one indeterminate operation to the multiset with ID `multiset`. `class` is
    /// the ID of that operation's call in the [`InternedCallTable`].
    pub(super) fn with_indeterminate_op(&mut self, class: u32, multiset: u32) -> u32 {
        let others = match self.indeterminate_op_multisets.get_index(multiset as usize).copied() {
            Some(last) if last.head_call_class > class => {
                let others = self.with_indeterminate_op(class, last.tail_multiset_id);
                return self.prepend_to_multiset(last.head_call_class, others);
            }
            _ => multiset,
        };
        self.prepend_to_multiset(class, others)
    }

    /// Returns the ID of the multiset made by adding `head_call_class` to the front of multiset `tail_multiset_id`, interning it
    /// if it is new.
    fn prepend_to_multiset(&mut self, head_call_class: u32, tail_multiset_id: u32) -> u32 {
        let op_count = self.indeterminate_multiset_size(tail_multiset_id) + 1;
        self.indeterminate_op_multisets
            .insert_full(IndeterminateOpMultiset { head_call_class, tail_multiset_id, op_count })
            .0 as u32
    }

    /// The number of indeterminate operations in the multiset with ID `multiset`.
    pub(super) fn indeterminate_multiset_size(&self, multiset: u32) -> u32 {
        self.indeterminate_op_multisets.get_index(multiset as usize).map_or(0, |multiset| multiset.op_count)
    }

    /// The call ID of each indeterminate operation in the multiset with ID `multiset`, in descending order. The IDs refer to the
    /// [`InternedCallTable`].
    pub(super) fn multiset_call_classes(&self, mut multiset: u32) -> impl Iterator<Item = u32> {
        std::iter::from_fn(move || {
            let IndeterminateOpMultiset { head_call_class, tail_multiset_id, .. } =
                *self.indeterminate_op_multisets.get_index(multiset as usize)?;
            multiset = tail_multiset_id;
            Some(head_call_class)
        })
    }

    /// Counts the indeterminate operations in the multiset with ID `multiset` whose call has the ID `class`.
    pub(super) fn count_occurrences_in_multiset(&self, class: u32, mut multiset: u32) -> usize {
        let mut count = 0;
        while let Some(one) = self
            .indeterminate_op_multisets
            .get_index(multiset as usize)
            .filter(|one| one.head_call_class >= class)
        {
            count += usize::from(one.head_call_class == class);
            multiset = one.tail_multiset_id;
        }
        count
    }

    /// Whether the multiset `subset` is a subset of `superset`.
    fn is_submultiset(&self, mut subset: u32, mut superset: u32) -> bool {
        while subset != superset {
            let (Some(one), Some(other)) = (
                self.indeterminate_op_multisets.get_index(subset as usize),
                self.indeterminate_op_multisets.get_index(superset as usize),
            ) else {
                return subset == NO_INDEX;
            };
            if one.head_call_class > other.head_call_class || one.op_count > other.op_count {
                return false;
            }
            subset = if one.head_call_class == other.head_call_class { one.tail_multiset_id } else { subset };
            superset = other.tail_multiset_id;
        }
        true
    }

    /// Adds `node` to the tree and returns its ID, or `None` if an existing configuration makes it redundant. `linearized_ahead`
    /// lists the responses that `node` has linearized out of order, that is, beyond its `first_unlinearized_response`.
    pub(super) fn add_unless_dominated<M: Model>(
        &mut self,
        mut node: SearchConfiguration,
        linearized_ahead: &[u32],
        calls: &InternedCallTable<M>,
        responses: &[CompletedOperation],
    ) -> Option<u32> {
        let length = self.responses_linearized_out_of_order.len();
        let before = self
            .nodes
            .get(node.parent_node_id as usize)
            .map_or((0, 0), |before| before.out_of_order_responses_range);
        // Usually this is the parent's list minus the responses just passed, so the storage can be shared.
        let same = before.1 - (linearized_ahead.len() as u32).min(before.1 - before.0);
        node.out_of_order_responses_range = if self.responses_linearized_out_of_order
            [same as usize..before.1 as usize]
            == *linearized_ahead
        {
            (same, before.1)
        } else {
            let start = self.responses_linearized_out_of_order.len() as u32;
            self.responses_linearized_out_of_order.extend_from_slice(linearized_ahead);
            (start, self.responses_linearized_out_of_order.len() as u32)
        };
        self.nodes.push(node);
        let node_id = self.nodes.len() as u32 - 1;
        let is_new = self.try_memoize_configuration(node_id, calls, responses);
        if !is_new {
            self.nodes.pop();
            self.responses_linearized_out_of_order.truncate(length);
        }
        is_new.then_some(node_id)
    }

    /// Adds configuration `node_id` to the memo table, unless one that is already there makes it redundant: see
    /// [`Self::is_subsumed_by_memoized_configuration`]. Returns true if it was added.
    pub(super) fn try_memoize_configuration<M: Model>(
        &mut self,
        node_id: u32,
        calls: &InternedCallTable<M>,
        responses: &[CompletedOperation],
    ) -> bool {
        let is_update =
            |answer: &&u32| !calls.class_properties(responses[**answer as usize].call_class).is_read_only;
        let node = self.node(node_id);
        let name: ConfigurationMemoKey = (
            node.first_unlinearized_response,
            node.state_id,
            self.responses_linearized_out_of_order(node).iter().filter(is_update).copied().collect(),
        );
        let first = self.memo_table.get(&name).copied();
        if first.is_some_and(|first| self.is_subsumed_by_memoized_configuration(node_id, first)) {
            return false;
        }
        // Insert after the head, so that the table entry stays valid.
        self.nodes[node_id as usize].next_with_same_memo_key = match first {
            Some(first) => {
                std::mem::replace(&mut self.nodes[first as usize].next_with_same_memo_key, node_id)
            }
            None => node_id,
        };
        if first.is_none() {
            self.memo_table.insert(name, node_id);
        }
        true
    }

    /// Whether configuration `node_id` need not be explored, because another one with the same memo key can do everything that it
    /// can. `memo_list_member` is any member of the circular list of configurations with that key.
    pub(super) fn is_subsumed_by_memoized_configuration(&self, node_id: u32, memo_list_member: u32) -> bool {
        let node = self.node(node_id);
        let mut next = memo_list_member;
        loop {
            let other = self.node(next);
            let mut theirs = self.responses_linearized_out_of_order(other).iter();
            if next != node_id
                && (other.last_op_not_yet_read == NO_INDEX
                    || other.last_op_not_yet_read == node.last_op_not_yet_read
                        && self.parent_state(other) == self.parent_state(node))
                && other.last_blind_write_time >= node.last_blind_write_time
                && other.last_enqueued.is_none_or(|last| {
                    node.last_enqueued.is_some_and(|its| {
                        last.first_unlinearized_response_at_enqueue
                            <= its.first_unlinearized_response_at_enqueue
                    })
                })
                && self
                    .responses_linearized_out_of_order(node)
                    .iter()
                    .all(|mine| theirs.any(|its| its == mine))
                && self.is_submultiset(
                    other.linearized_indeterminate_ops_id,
                    node.linearized_indeterminate_ops_id,
                )
            {
                return true;
            }
            next = other.next_with_same_memo_key;
            if next == memo_list_member {
                return false;
            }
        }
    }

    /// The response indexes of the reads that configuration `node_id` has linearized and its parent has not.
    pub(super) fn newly_linearized_reads<M: Model>(
        &self,
        node_id: u32,
        calls: &InternedCallTable<M>,
        responses: &[CompletedOperation],
    ) -> impl Iterator<Item = u32> {
        let node = self.node(node_id);
        let (blocked, before) = match self.nodes.get(node.parent_node_id as usize) {
            Some(before) => {
                (before.first_unlinearized_response, self.responses_linearized_out_of_order(before))
            }
            None => (0, &[][..]),
        };
        let all = (blocked..node.first_unlinearized_response)
            .chain(self.responses_linearized_out_of_order(node).iter().copied());
        all.filter(|answer| {
            calls.class_properties(responses[*answer as usize].call_class).is_read_only
                && before.binary_search(answer).is_err()
        })
    }

    /// Discards every configuration whose ID is greater than `last_kept_id`, or all of them if it is `None`, and clears the memo
    /// table.
    pub(super) fn discard_configurations_after(&mut self, last_kept_id: Option<u32>) {
        self.memo_table = InternMap::default();
        self.nodes.truncate(last_kept_id.map_or(0, |last_kept_id| last_kept_id as usize + 1));
        if self.nodes.is_empty() {
            self.responses_linearized_out_of_order.clear();
            self.indeterminate_op_multisets.clear();
        }
    }
}
