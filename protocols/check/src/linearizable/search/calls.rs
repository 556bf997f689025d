//! Interns the calls and states of a search, so that each is stored once and referred to by number.
//!
//! Operations with equal calls form a *class*. Each class caches the model's hints and lists its indeterminate
//! operations. Times are measured as the number of responses so far.

use std::mem::size_of;

use super::NO_INDEX;
use crate::intern::{InternMap, InternSet};
use crate::models::{CallsMadeLegal, Model};

/// Approximate overhead of one hash table entry, in bytes.
pub(super) const HASH_ENTRY_OVERHEAD_BYTES: usize = 3 * size_of::<usize>();

/// A wildcard that takes the place of a precondition ID. As what a call provides, it means that the call may make any other call
/// legal. As what a call dequeues, it means that the element is unknown.
const ANY_PRECONDITION_ID: u32 = u32::MAX - 1;

#[derive(Clone, Debug)]
pub(super) struct CallClassProperties {
    pub is_read_only: bool,
    pub is_blind_write: bool,
    /// Whether [`Model::commute`] holds for this call paired with itself, as it does for an enqueue on an unordered queue. Such a
    /// call is legal in every state.
    pub commutes_with_itself: bool,
    /// Whether the call only adds to the state: see [`Model::only_adds`].
    pub only_adds_to_state: bool,
    /// The ID of this call's precondition, such as the value that a read returned, or [`NO_INDEX`] for none: see
    /// [`Model::needs`]. If the call is illegal, it stays so until another call satisfies that precondition.
    pub required_precondition_id: u32,
    /// The ID of the precondition that this call satisfies for other calls, as a write does for the reads of its value: see
    /// [`Model::offers`]. It is [`NO_INDEX`] for none, or [`ANY_PRECONDITION_ID`] if the call may satisfy any.
    pub provided_precondition_id: u32,
    /// The ID of the value that the call removes from a FIFO queue: see [`Model::takes`]. It is [`ANY_PRECONDITION_ID`] if the
    /// value is unknown, and [`NO_INDEX`] if the call dequeues nothing.
    pub dequeued_element_id: u32,
    /// The operations that make this call and may or may not have taken effect, as operation numbers in invocation order.
    /// Read-only ones are omitted because they have no effect, as are those that make no other call legal.
    pub indeterminate_ops: Vec<u32>,
}

/// The operations that satisfy one precondition. A precondition is something that a call needs in order to be legal, such as a
/// write of the value that a read returned. For a FIFO queue it stands for an element's value, and the dequeues of that value are
/// recorded too.
#[derive(Clone, Debug, Default)]
struct PreconditionUsage {
    /// The sorted invocation times of the completed operations that satisfy this precondition, such as the writes of one value. A
    /// time is the number of responses so far.
    provider_invocation_times: Vec<u32>,
    /// The IDs of the calls that satisfy this precondition and have operations whose outcome is unknown.
    indeterminate_provider_classes: Vec<u32>,
    /// How many of the operations invoked so far could satisfy this precondition, for example by writing the value that a read
    /// needs.
    invoked_provider_count: u32,
    /// The response indexes of the completed operations that satisfy this precondition, such as the writes of one value.
    provider_response_indexes: Vec<u32>,
    /// The response indexes of the completed dequeues that returned this queue element.
    dequeue_response_indexes: Vec<u32>,
    /// The sorted invocation times of the completed dequeues that returned this queue element. A time is the number of responses
    /// so far.
    dequeue_invocation_times: Vec<u32>,
}

/// Bounds on when an element of a FIFO queue is dequeued, derived from the dequeues in the history.
#[derive(Clone, Copy, Debug)]
pub(super) struct DequeueTimeWindow {
    /// The earliest time at which this queue element can be dequeued, or [`NO_INDEX`] if it is never dequeued. A time is the
    /// number of responses so far.
    pub earliest_dequeue_time: u32,
    /// The index of the last response that could be this element's dequeue. It is [`NO_INDEX`] if too few completed dequeues
    /// returned the element's value for one of them to be sure to have removed it.
    pub latest_dequeue_response: u32,
    /// Whether no other enqueued element has the same value.
    pub is_element_unique: bool,
    /// Whether the element is known not to have been removed by a dequeue with an unknown result.
    pub is_unknown_dequeue_ruled_out: bool,
}

/// Whether any of the sorted times in `sorted_times` is greater than `after` and at most `before`.
fn contains_time_in_range(sorted_times: &[u32], after: u32, before: u32) -> bool {
    let next = sorted_times.partition_point(|sorted_times| *sorted_times <= after);
    sorted_times.get(next).is_some_and(|sorted_times| *sorted_times <= before)
}

#[derive(Clone, Debug)]
pub(super) struct InternedCallTable<M: Model> {
    model: M,
    interned_calls: InternSet<M::Call>,
    /// The properties of each call class, cached from the model.
    properties_by_call_class: Vec<CallClassProperties>,
    usage_by_precondition: InternMap<u64, PreconditionUsage>,
    /// The IDs of all calls that have at least one operation in their `indeterminate_ops`, that is, an update whose outcome is
    /// unknown.
    classes_with_indeterminate_ops: Vec<u32>,
    /// The operations that could make any call legal, rather than only the calls with one particular precondition.
    providers_of_any_precondition: PreconditionUsage,
    /// The sorted invocation times of the completed operations that may remove or overwrite part of the state. A time is the
    /// number of responses so far.
    destructive_invocation_times: Vec<u32>,
    /// Response indexes of the read-only operations.
    read_response_indexes: Vec<u32>,
    /// How many operations dequeued an element whose value is unknown.
    unknown_element_dequeue_count: usize,
    interned_states: InternSet<M::State>,
    /// Memory used by the states, in bytes.
    total_interned_state_bytes: u64,
    /// Whether any call changes the state without removing or overwriting anything, as adding an element to a set does.
    pub has_add_only_updates: bool,
    /// Whether some updates that only add to the state do not commute, as with appends to a list.
    pub order_of_adds_affects_state: bool,
    /// Whether any call that changes the state has a precondition, as a compare-and-set does: see [`Model::needs`].
    pub has_updates_with_preconditions: bool,
    /// Whether the object is a FIFO queue.
    pub is_fifo_queue: bool,
}

impl<M: Model> InternedCallTable<M> {
    pub(super) fn new(model: M) -> Self {
        Self {
            model,
            interned_calls: InternSet::default(),
            properties_by_call_class: Vec::new(),
            usage_by_precondition: InternMap::default(),
            classes_with_indeterminate_ops: Vec::new(),
            providers_of_any_precondition: PreconditionUsage::default(),
            destructive_invocation_times: Vec::new(),
            read_response_indexes: Vec::new(),
            unknown_element_dequeue_count: 0,
            interned_states: InternSet::default(),
            total_interned_state_bytes: 0,
            has_add_only_updates: false,
            order_of_adds_affects_state: false,
            has_updates_with_preconditions: false,
            is_fifo_queue: false,
        }
    }

    pub(super) fn model(&self) -> &M {
        &self.model
    }

    /// Approximate memory use, in bytes.
    pub(super) fn used_bytes(&self) -> u64 {
        let classes = self.properties_by_call_class.len()
            * (size_of::<CallClassProperties>() + size_of::<M::Call>() + HASH_ENTRY_OVERHEAD_BYTES);
        self.total_interned_state_bytes
            + (classes + self.usage_by_precondition.len() * size_of::<PreconditionUsage>()) as u64
    }

    /// Interns the model's initial state and returns its state ID.
    pub(super) fn intern_initial_state(&mut self) -> u32 {
        let initial = self.model.initial();
        self.intern_state(initial)
    }

    pub(super) fn intern_state(&mut self, state: M::State) -> u32 {
        let size = self.model.size(&state) + HASH_ENTRY_OVERHEAD_BYTES as u64;
        let (number, is_new) = self.interned_states.insert_full(state);
        self.total_interned_state_bytes += if is_new { size } else { 0 };
        number as u32
    }

    /// Interns a call and returns its class, an ID shared by all equal calls. Returns [`NO_INDEX`] if `call` is `None`.
    pub(super) fn intern_call(&mut self, call: Option<M::Call>) -> u32 {
        let Some(call) = call else { return NO_INDEX };
        if let Some(number) = self.interned_calls.get_index_of(&call) {
            return number as u32;
        }
        let required_precondition_id =
            self.model.needs(&call).map_or(NO_INDEX, |token| self.intern_precondition(token));
        let (provided_precondition_id, dequeued_element_id) = (
            self.intern_provided_precondition(self.model.offers(&call)),
            self.intern_provided_precondition(self.model.takes(&call)),
        );
        let (is_read_only, is_blind_write) = (self.model.is_pure(&call), self.model.is_blind(&call));
        let (only_adds_to_state, commutes_with_itself) =
            (self.model.only_adds(&call), self.model.commute(&call, &call));
        self.has_add_only_updates |= only_adds_to_state && !is_read_only;
        self.order_of_adds_affects_state |= only_adds_to_state && !is_read_only && !commutes_with_itself;
        self.is_fifo_queue |= dequeued_element_id != NO_INDEX;
        self.has_updates_with_preconditions |= required_precondition_id != NO_INDEX && !is_read_only;
        let indeterminate_ops = Vec::new();
        self.properties_by_call_class.push(CallClassProperties {
            is_read_only,
            is_blind_write,
            commutes_with_itself,
            only_adds_to_state,
            required_precondition_id,
            provided_precondition_id,
            dequeued_element_id,
            indeterminate_ops,
        });
        self.interned_calls.insert_full(call).0 as u32
    }

    fn intern_provided_precondition(&mut self, enabled_calls: CallsMadeLegal) -> u32 {
        match enabled_calls {
            CallsMadeLegal::MakesNoCallLegal => NO_INDEX,
            CallsMadeLegal::Token(token) => self.intern_precondition(token),
            CallsMadeLegal::MayMakeAnyCallLegal => ANY_PRECONDITION_ID,
        }
    }

    fn intern_precondition(&mut self, token: u64) -> u32 {
        let entry = self.usage_by_precondition.entry(token);
        let number = entry.index() as u32;
        entry.or_default();
        number
    }

    /// Whether `token` is the ID of one particular precondition, rather than [`NO_INDEX`] (none) or the wildcard
    /// [`ANY_PRECONDITION_ID`].
    pub(super) fn is_specific_precondition(&self, token: u32) -> bool {
        (token as usize) < self.usage_by_precondition.len()
    }

    pub(super) fn class_properties(&self, class: u32) -> &CallClassProperties {
        &self.properties_by_call_class[class as usize]
    }

    /// Returns the call with ID `class`. All operations with equal calls share that ID.
    pub(super) fn call_of_class(&self, class: u32) -> &M::Call {
        &self.interned_calls[class as usize]
    }

    /// Returns the state after a call, or `None` if the call is illegal in `state`.
    pub(super) fn apply_call(&mut self, state: u32, class: u32) -> Option<u32> {
        let before = &self.interned_states[state as usize];
        let after = self.model.step(before, self.call_of_class(class))?;
        if self.class_properties(class).is_read_only || after == *before {
            Some(state)
        } else {
            Some(self.intern_state(after))
        }
    }

    /// Whether a call is legal in `state`.
    pub(super) fn is_call_legal(&self, state: u32, class: u32) -> bool {
        self.model.step(&self.interned_states[state as usize], self.call_of_class(class)).is_some()
    }

    /// Whether calls that only add to the state (such as set insertions) could lead from `state` to a state in which the call of
    /// `class` is legal. False positives are allowed.
    pub(super) fn may_become_legal_by_adding(&self, state: u32, class: u32) -> bool {
        self.model.leads_to(&self.interned_states[state as usize], self.call_of_class(class))
    }

    /// Whether the call with ID `class` may satisfy the precondition with ID `token`: see [`Model::offers`]. If `token` is
    /// [`NO_INDEX`], returns whether the call may satisfy any precondition at all.
    pub(super) fn may_provide_precondition(&self, class: u32, token: u32) -> bool {
        match self.class_properties(class).provided_precondition_id {
            NO_INDEX => false,
            ANY_PRECONDITION_ID => true,
            offered => token == NO_INDEX || offered == token,
        }
    }

    /// Whether the calls with these two IDs are always legal and give the same state in either order.
    pub(super) fn classes_commute(&self, first_class: u32, second_class: u32) -> bool {
        self.class_properties(first_class).commutes_with_itself
            && self.model.commute(self.call_of_class(first_class), self.call_of_class(second_class))
    }

    /// Whether two calls lead from state `before` to the same state in either order. `first_class` and `second_class` are the
    /// calls' IDs in this table. `after` must be the state that the first call produces from `before`.
    pub(super) fn calls_commute_in_state(
        &self,
        (before, after): (u32, u32),
        first_class: u32,
        second_class: u32,
    ) -> bool {
        if self.classes_commute(first_class, second_class) {
            return true;
        }
        let step = |state: &M::State, class: u32| self.model.step(state, self.call_of_class(class));
        let swapped = step(&self.interned_states[before as usize], second_class)
            .and_then(|state| step(&state, first_class));
        swapped.is_some() && swapped == step(&self.interned_states[after as usize], second_class)
    }

    /// Whether the call of `enabling_class` could ever help to make the call of `dependent_class` legal, as a write can for a read.
    pub(super) fn can_make_call_legal(&self, enabling_class: u32, dependent_class: u32) -> bool {
        self.model.feeds(self.call_of_class(enabling_class), self.call_of_class(dependent_class))
    }

    /// Whether the relative order of two calls can matter.
    pub(super) fn is_call_order_significant(&self, first_class: u32, second_class: u32) -> bool {
        if self.class_properties(second_class).is_read_only {
            self.can_make_call_legal(first_class, second_class)
        } else {
            !self.classes_commute(first_class, second_class)
        }
    }

    /// The IDs of the calls that may satisfy precondition `token` and have operations whose outcome is unknown. If `token` is
    /// [`NO_INDEX`], it returns every call that has such operations.
    pub(super) fn indeterminate_providers_of_precondition(&self, token: u32) -> impl Iterator<Item = u32> {
        let (own, others) = match self.usage_by_precondition.get_index(token as usize).map(|(_, token)| token)
        {
            Some(token) => (
                &token.indeterminate_provider_classes,
                &*self.providers_of_any_precondition.indeterminate_provider_classes,
            ),
            None => (&self.classes_with_indeterminate_ops, &[][..]),
        };
        own.iter().chain(others).copied()
    }

    /// Whether a completed operation that may remove or overwrite part of the state was invoked after time `after` and no later
    /// than `before`. A time is the number of responses so far.
    pub(super) fn has_destructive_op_between(&self, after: u32, before: u32) -> bool {
        contains_time_in_range(&self.destructive_invocation_times, after, before)
    }

    /// Returns the first response index at or after `response_index` that belongs to a read-only operation.
    pub(super) fn next_read_response_index(&self, response_index: u32) -> Option<u32> {
        self.read_response_indexes
            .get(self.read_response_indexes.partition_point(|seer| *seer < response_index))
            .copied()
    }

    /// Whether a completed operation that may satisfy the precondition with ID `token` was invoked after time `after` and no
    /// later than `before`. An example is a write of the value that a read needs. A time is the number of responses so far.
    pub(super) fn has_precondition_provider_between(&self, token: u32, after: u32, before: u32) -> bool {
        [&self.usage_by_precondition[token as usize], &self.providers_of_any_precondition]
            .into_iter()
            .any(|token| contains_time_in_range(&token.provider_invocation_times, after, before))
    }

    fn provided_precondition_usage_mut(&mut self, class: u32) -> Option<&mut PreconditionUsage> {
        match self.properties_by_call_class[class as usize].provided_precondition_id {
            ANY_PRECONDITION_ID => Some(&mut self.providers_of_any_precondition),
            token => self.usage_by_precondition.get_index_mut(token as usize).map(|(_, token)| token),
        }
    }

    /// Counts a newly invoked operation among those that could satisfy a precondition, such as the writes of one value. `class`
    /// is the ID of its call, which determines the precondition.
    pub(super) fn record_invocation(&mut self, class: u32) {
        if let Some(token) = self.provided_precondition_usage_mut(class) {
            token.invoked_provider_count += 1;
        }
    }

    /// Whether a completed call returned a result that nothing could have produced. Either it needs a value that is in no initial
    /// state and that no operation invoked so far provides, or it dequeues an element more often than it was enqueued. `class` is
    /// the call's ID in this table.
    pub(super) fn is_thin_air_result(&self, class: u32, initial_state_ids: &[u32]) -> bool {
        let CallClassProperties { required_precondition_id, dequeued_element_id, .. } =
            *self.class_properties(class);
        let asked = |token: &PreconditionUsage| {
            token.invoked_provider_count + self.providers_of_any_precondition.invoked_provider_count
        };
        let taken = self
            .usage_by_precondition
            .get_index(dequeued_element_id as usize)
            .map(|(_, token)| token)
            .is_some_and(|token| asked(token) < token.dequeue_response_indexes.len() as u32);
        let lacks = self
            .usage_by_precondition
            .get_index(required_precondition_id as usize)
            .map(|(_, token)| token)
            .is_some_and(|token| asked(token) == 0);
        taken || lacks && !initial_state_ids.iter().any(|start| self.is_call_legal(*start, class))
    }

    /// Returns the earliest and latest times at which an element of a FIFO queue can be dequeued. `token` is the ID of the
    /// element's value, and `earlier_enqueue_count` is the number of equal elements enqueued before it.
    pub(super) fn dequeue_time_bounds(&self, token: u32, earlier_enqueue_count: usize) -> DequeueTimeWindow {
        let token = &self.usage_by_precondition[token as usize];
        let lost = token
            .indeterminate_provider_classes
            .iter()
            .map(|class| self.class_properties(*class).indeterminate_ops.len());
        let offered = token.provider_invocation_times.len() + lost.sum::<usize>();
        // This many may have been removed by dequeues whose result is unknown.
        let unknown = offered
            .saturating_sub(token.dequeue_response_indexes.len())
            .min(self.unknown_element_dequeue_count);
        let earliest_dequeue_time = match earlier_enqueue_count.checked_sub(unknown) {
            None => 0,
            Some(earlier_enqueue_count) => {
                token.dequeue_invocation_times.get(earlier_enqueue_count).copied().unwrap_or(NO_INDEX)
            }
        };
        let latest_dequeue_response =
            token.dequeue_response_indexes.get(earlier_enqueue_count).copied().unwrap_or(NO_INDEX);
        DequeueTimeWindow {
            earliest_dequeue_time,
            latest_dequeue_response,
            is_element_unique: offered == 1,
            is_unknown_dequeue_ruled_out: unknown == 0,
        }
    }

    /// Whether the call with ID `class` is a FIFO dequeue whose result is unknown.
    pub(super) fn dequeues_unknown_element(&self, class: u32) -> bool {
        self.class_properties(class).dequeued_element_id == ANY_PRECONDITION_ID
    }

    /// Counts the operations that satisfy a precondition and completed before response `response_index`, such as the enqueues of
    /// one value. `token` is the precondition's ID.
    pub(super) fn count_precondition_providers_before(&self, token: u32, response_index: u32) -> usize {
        self.usage_by_precondition[token as usize]
            .provider_response_indexes
            .partition_point(|other| *other < response_index)
    }

    /// Records that an operation completed as response number `response_index`. `class` is the ID of its call, and `invoked_at`
    /// is the number of responses that came before its invocation.
    pub(super) fn record_response(&mut self, class: u32, invoked_at: u32, response_index: u32) {
        let insert =
            |list: &mut Vec<u32>| list.insert(list.partition_point(|other| *other <= invoked_at), invoked_at);
        if !self.properties_by_call_class[class as usize].only_adds_to_state {
            insert(&mut self.destructive_invocation_times);
        }
        if let Some(token) = self.provided_precondition_usage_mut(class) {
            insert(&mut token.provider_invocation_times);
            token.provider_response_indexes.push(response_index);
        }
        if self.properties_by_call_class[class as usize].is_read_only {
            self.read_response_indexes.push(response_index);
        }
        match self.properties_by_call_class[class as usize].dequeued_element_id {
            ANY_PRECONDITION_ID => self.unknown_element_dequeue_count += 1,
            takes => {
                if let Some(token) =
                    self.usage_by_precondition.get_index_mut(takes as usize).map(|(_, token)| token)
                {
                    insert(&mut token.dequeue_invocation_times);
                    token.dequeue_response_indexes.push(response_index);
                }
            }
        }
    }

    /// Records that operation `op` has no response, so it may or may not take effect. `class` is the ID of its call. Operations
    /// with the same call must be added in invocation order.
    pub(super) fn add_indeterminate_op(&mut self, class: u32, op: u32) {
        let CallClassProperties {
            is_read_only,
            provided_precondition_id,
            dequeued_element_id,
            indeterminate_ops,
            ..
        } = &mut self.properties_by_call_class[class as usize];
        if *is_read_only || *provided_precondition_id == NO_INDEX {
            return;
        }
        indeterminate_ops.push(op);
        self.unknown_element_dequeue_count += usize::from(*dequeued_element_id == ANY_PRECONDITION_ID);
        if indeterminate_ops.len() == 1 {
            self.classes_with_indeterminate_ops.push(class);
            self.provided_precondition_usage_mut(class)
                .into_iter()
                .for_each(|token| token.indeterminate_provider_classes.push(class));
        }
    }

    /// Removes an operation from the indeterminate ones because it has succeeded or failed.
    pub(super) fn remove_indeterminate_op(&mut self, class: u32, op: u32) {
        let CallClassProperties { dequeued_element_id, indeterminate_ops, .. } =
            &mut self.properties_by_call_class[class as usize];
        let Ok(at) = indeterminate_ops.binary_search(&op) else { return };
        indeterminate_ops.remove(at);
        self.unknown_element_dequeue_count -= usize::from(*dequeued_element_id == ANY_PRECONDITION_ID);
        if indeterminate_ops.is_empty() {
            self.classes_with_indeterminate_ops.retain(|other| *other != class);
            self.provided_precondition_usage_mut(class)
                .into_iter()
                .for_each(|token| token.indeterminate_provider_classes.retain(|other| *other != class));
        }
    }
}
