//! Finds the exact violating event after a batch of events turned out not to be linearizable.
//!
//! A batch is checked with hindsight: a compare-and-set that eventually failed could have been linearized while it
//! was pending. So fresh searches check shorter prefixes, starting where the failed search got stuck, with
//! exponentially growing steps and then by bisection.

use super::{InvocationOrCompletion, LinearizabilitySearch, LinearizabilitySearchStatus, NO_INDEX};
use crate::models::Model;

/// State of the search for the shortest non-linearizable prefix.
#[derive(Clone, Debug)]
pub(super) struct ViolatingPrefixSearch<M: Model> {
    /// The length of the longest prefix known to be linearizable.
    linearizable_prefix_len: u32,
    /// The length of the shortest prefix known not to be linearizable.
    violating_prefix_len: u32,
    /// How many events to add to the longest linearizable prefix to get the next prefix to check. It doubles whenever a prefix
    /// proves linearizable. A trial never adds more than half of the events that are still undecided.
    events_added_per_trial: u32,
    /// The prefix that is being checked now, as its length in events and the search over it.
    running_trial: Option<(u32, LinearizabilitySearch<M>)>,
}

impl<M: Model> ViolatingPrefixSearch<M> {
    /// The length of the longest prefix known to be linearizable.
    pub(super) fn known_linearizable_len(&self) -> u32 {
        self.linearizable_prefix_len
    }

    /// Approximate memory use, in bytes.
    pub(super) fn used_bytes(&self) -> u64 {
        self.running_trial.as_ref().map_or(0, |(_, trial)| trial.used_bytes())
    }
}

impl<M: Model> LinearizabilitySearch<M> {
    /// Creates a new search over only the first `event_count` events.
    fn new_search_over_prefix(&self, event_count: u32) -> LinearizabilitySearch<M> {
        let mut search = LinearizabilitySearch::new_offline(self.call_table.model().clone());
        let call = |call_class: u32| {
            (call_class != NO_INDEX).then(|| self.call_table.call_of_class(call_class).clone())
        };
        for event in &self.events[..event_count as usize] {
            match *event {
                InvocationOrCompletion::Invocation { call_class } => {
                    search.record_invocation(call(call_class));
                }
                InvocationOrCompletion::Completion { op_number, position, outcome, call_class } => {
                    search.record_completion(op_number, position, outcome, call(call_class))
                }
            }
        }
        search
    }

    /// Handles a batch of events that turned out not to be linearizable. Records the position of the violation if it is already
    /// known, or else starts searching shorter prefixes for the exact event.
    pub(super) fn handle_non_linearizable_batch(&mut self) {
        // Everything before the furthest blocking response is linearizable.
        let blocked = self
            .responses
            .get(self.furthest_response_reached as usize)
            .map_or(self.processed_event_count, |answer| answer.completion_event_index);
        let linearizable_prefix_len = blocked.max(self.linearizable_event_count);
        if !self.should_locate_violating_event {
            let last = self
                .responses
                .get(self.furthest_response_reached.max(self.furthest_response_pruned_by_lookahead) as usize);
            self.violation_position = Some(self.last_completion_history_position(
                last.map_or(self.processed_event_count, |answer| answer.completion_event_index + 1),
            ));
        } else if self.furthest_response_pruned_by_lookahead <= self.furthest_response_reached
            && self.fails_regardless_of_later_outcomes(linearizable_prefix_len)
        {
            self.violation_position =
                Some(self.last_completion_history_position(linearizable_prefix_len + 1));
        } else {
            self.prefix_search = Some(Box::new(ViolatingPrefixSearch {
                linearizable_prefix_len,
                violating_prefix_len: self.processed_event_count,
                events_added_per_trial: 1,
                running_trial: None,
            }));
        }
    }

    /// Whether the failed search would also have failed without the outcomes reported from event index `event` onwards. This
    /// holds if every update that was pending where the search got stuck took effect exactly as invoked. Events recorded after
    /// that search began are ignored, because it did not see them.
    fn fails_regardless_of_later_outcomes(&self, event: u32) -> bool {
        self.events[event as usize..self.processed_event_count as usize].iter().all(|event| match *event {
            InvocationOrCompletion::Completion { op_number, call_class, .. } => {
                let asked = self.invoked_ops[op_number as usize].invoked_call_class;
                let early = self.invoked_ops[op_number as usize].invoked_at <= self.furthest_response_reached;
                !early
                    || call_class == asked
                    || asked != NO_INDEX && self.call_table.class_properties(asked).is_read_only
            }
            InvocationOrCompletion::Invocation { .. } => true,
        })
    }

    /// Continues the search for the shortest prefix that is not linearizable, subtracting the steps used from `budget`. Records
    /// the position of the violation once that prefix is found.
    pub(super) fn advance_prefix_search(
        &mut self,
        mut prefix_search: Box<ViolatingPrefixSearch<M>>,
        budget: &mut u64,
    ) {
        let ViolatingPrefixSearch {
            linearizable_prefix_len,
            violating_prefix_len,
            events_added_per_trial,
            ..
        } = *prefix_search;
        if violating_prefix_len - linearizable_prefix_len <= 1 {
            self.violation_position = Some(self.last_completion_history_position(violating_prefix_len));
            return;
        }
        let (event_count, mut trial) = prefix_search.running_trial.take().unwrap_or_else(|| {
            let event_count = linearizable_prefix_len
                + events_added_per_trial.min((violating_prefix_len - linearizable_prefix_len) / 2).max(1);
            *budget = budget.saturating_sub(u64::from(event_count) / 8);
            (event_count, self.new_search_over_prefix(event_count))
        });
        trial.advance_with_budget(budget);
        match trial.status() {
            LinearizabilitySearchStatus::NotDecided => {
                prefix_search.running_trial = Some((event_count, trial))
            }
            LinearizabilitySearchStatus::Holds => {
                (prefix_search.linearizable_prefix_len, prefix_search.events_added_per_trial) =
                    (event_count, events_added_per_trial * 2)
            }
            LinearizabilitySearchStatus::Broken { .. } => prefix_search.violating_prefix_len = event_count,
        }
        self.prefix_search = Some(prefix_search);
    }

    /// Position of the last completion among the first `event_count` events.
    fn last_completion_history_position(&self, event_count: u32) -> u64 {
        let completed = |event: &InvocationOrCompletion| match event {
            InvocationOrCompletion::Completion { position, .. } => Some(*position),
            InvocationOrCompletion::Invocation { .. } => None,
        };
        self.events[..event_count as usize].iter().rev().find_map(completed).unwrap_or(0)
    }
}
