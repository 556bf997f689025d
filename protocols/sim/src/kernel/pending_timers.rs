//! The pending timers of one actor.
//!
//! Most actors have two or three timers, which are searched linearly. A busy client has one per open request, so an index is
//! built when there are more than [`MAX_TIMERS_FOR_LINEAR_SEARCH`].

use super::queue::EventQueueKey;
use crate::ids::EventId;
use crate::time::{Span, Time};
use smallvec::SmallVec;
use std::collections::BTreeMap;

/// The maximum number of pending timers that an actor searches linearly. With more, it builds an index, which would be no faster
/// below this size.
const MAX_TIMERS_FOR_LINEAR_SEARCH: usize = 16;

/// A pending timer.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PendingTimer {
    pub packed_timer_id: u64,
    /// A number that changes each time the timer is set or rescheduled. An expiry that waits in a busy node's queue carries this
    /// number, and is discarded if the number has changed since.
    pub generation: u32,
    /// The expiry time on the node's monotonic clock.
    pub deadline: Time,
    pub duration: Span,
    pub is_shown_in_ui: bool,
    /// The timer's sort key in the event queue, which includes the simulated time at which it is due. If the clock's drift
    /// changes, the due time is recomputed and the key's tie-breakers stay the same.
    pub event_queue_key: EventQueueKey,
    pub set_by_event: EventId,
}

/// A timer's entry in the event queue.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TimerQueueEntry {
    pub entry_generation: u32,
    pub queue_key: EventQueueKey,
}

#[derive(Clone, Copy, Debug)]
struct TimerSlot {
    timer: PendingTimer,
    /// The timer's entry in the event queue, or `None` once that has been popped. The entry may be due before the timer, but
    /// never after it, because postponing a timer leaves its old entry in place.
    queue_entry: Option<TimerQueueEntry>,
    /// The timer's sequence number among the actor's timers; lower is older. Rescheduling a pending timer does not change it.
    creation_order: u32,
}

/// Lookup tables for finding a timer's index in `PendingTimers::timer_slots`. One is keyed by the timer's ID (the protocol's
/// timer encoded as a `u64`), and the other by the generation number of its event queue entry.
#[derive(Clone, Debug, Default)]
struct TimerLookupIndex {
    index_by_timer_id: BTreeMap<u64, usize>,
    index_by_queue_generation: BTreeMap<u32, usize>,
}

/// The pending timers of one actor.
#[derive(Clone, Debug, Default)]
pub(crate) struct PendingTimers {
    timer_slots: SmallVec<TimerSlot, 2>,
    lookup_index: Option<Box<TimerLookupIndex>>,
    next_creation_order: u32,
}

impl PendingTimers {
    pub fn len(&self) -> usize {
        self.timer_slots.len()
    }

    pub fn clear(&mut self) {
        *self = Self::default();
    }

    /// Iterates over the timers in arbitrary order.
    pub fn iter(&self) -> impl Iterator<Item = &PendingTimer> {
        self.timer_slots.iter().map(|alarm| &alarm.timer)
    }

    pub fn oldest_first(&self) -> Vec<&PendingTimer> {
        let by_age =
            BTreeMap::from_iter(self.timer_slots.iter().map(|slot| (slot.creation_order, &slot.timer)));
        by_age.into_values().collect()
    }

    /// Returns the timer with the smallest `key` among those that satisfy `predicate`. The oldest wins a tie.
    pub fn min_matching_by_key<K: Ord>(
        &self,
        predicate: impl Fn(&PendingTimer) -> bool,
        key: impl Fn(&PendingTimer) -> K,
    ) -> Option<&PendingTimer> {
        let fitting = self.timer_slots.iter().filter(|alarm| predicate(&alarm.timer));
        fitting.min_by_key(|alarm| (key(&alarm.timer), alarm.creation_order)).map(|alarm| &alarm.timer)
    }

    #[inline]
    pub fn get(&self, packed_id: u64) -> Option<&PendingTimer> {
        self.index_of(packed_id).map(|index| &self.timer_slots[index].timer)
    }

    /// Returns the timer at `index`, and its entry in the event queue if it has one.
    #[inline]
    pub fn timer_mut_with_queue_entry(
        &mut self,
        index: usize,
    ) -> (&mut PendingTimer, Option<TimerQueueEntry>) {
        let alarm = &mut self.timer_slots[index];
        (&mut alarm.timer, alarm.queue_entry)
    }

    #[inline]
    fn index_of(&self, packed_id: u64) -> Option<usize> {
        match &self.lookup_index {
            None => self.timer_slots.iter().position(|alarm| alarm.timer.packed_timer_id == packed_id),
            Some(index) => index.index_by_timer_id.get(&packed_id).copied(),
        }
    }

    /// Returns the index of the timer that an event queue entry belongs to, if any. `generation` is the number that identifies
    /// the entry.
    #[inline]
    pub fn index_for_queue_generation(&self, generation: u32) -> Option<usize> {
        match &self.lookup_index {
            None => self.timer_slots.iter().position(|alarm| {
                alarm.queue_entry.is_some_and(|entry| entry.entry_generation == generation)
            }),
            Some(index) => index.index_by_queue_generation.get(&generation).copied(),
        }
    }

    /// Whether the event queue entry identified by `generation` is up to date. It is not if its timer has been cancelled, or
    /// rescheduled to another time.
    pub fn is_queue_entry_current(&self, generation: u32) -> bool {
        let alarm = self.index_for_queue_generation(generation).map(|index| &self.timer_slots[index]);
        alarm.is_some_and(|alarm| {
            alarm.queue_entry.is_some_and(|entry| entry.queue_key == alarm.timer.event_queue_key)
        })
    }

    /// Sets or reschedules a timer, and returns its index.
    #[inline]
    pub fn set(&mut self, timer: PendingTimer) -> usize {
        if let Some(at) = self.index_of(timer.packed_timer_id) {
            self.timer_slots[at].timer = timer;
            return at;
        }
        let at = self.timer_slots.len();
        self.timer_slots.push(TimerSlot {
            timer,
            queue_entry: None,
            creation_order: self.next_creation_order,
        });
        self.next_creation_order = self.next_creation_order.wrapping_add(1);
        if let Some(index) = &mut self.lookup_index {
            index.index_by_timer_id.insert(timer.packed_timer_id, at);
        } else if at == MAX_TIMERS_FOR_LINEAR_SEARCH {
            self.lookup_index = Some(Box::new(self.build_timer_lookup_index()));
        }
        at
    }

    fn build_timer_lookup_index(&self) -> TimerLookupIndex {
        let each = || self.timer_slots.iter().enumerate();
        TimerLookupIndex {
            index_by_timer_id: each().map(|(index, alarm)| (alarm.timer.packed_timer_id, index)).collect(),
            index_by_queue_generation: each()
                .filter_map(|(index, alarm)| Some((alarm.queue_entry?.entry_generation, index)))
                .collect(),
        }
    }

    /// Replaces the queue entry of the timer at `timer_index`.
    #[inline]
    pub fn set_queue_entry(&mut self, timer_index: usize, entry: Option<TimerQueueEntry>) {
        let before = std::mem::replace(&mut self.timer_slots[timer_index].queue_entry, entry);
        if let Some(index) = &mut self.lookup_index {
            if let Some(before) = before {
                index.index_by_queue_generation.remove(&before.entry_generation);
            }
            if let Some(entry) = entry {
                index.index_by_queue_generation.insert(entry.entry_generation, timer_index);
            }
        }
    }

    /// Removes a timer and returns it.
    #[inline]
    pub fn remove(&mut self, packed_id: u64) -> Option<PendingTimer> {
        let at = self.index_of(packed_id)?;
        let removed = self.timer_slots.swap_remove(at);
        let Some(index) = &mut self.lookup_index else { return Some(removed.timer) };
        index.index_by_timer_id.remove(&packed_id);
        if let Some(entry) = removed.queue_entry {
            index.index_by_queue_generation.remove(&entry.entry_generation);
        }
        // `swap_remove` moved the last timer to this index.
        if let Some(moved) = self.timer_slots.get(at) {
            index.index_by_timer_id.insert(moved.timer.packed_timer_id, at);
            if let Some(entry) = moved.queue_entry {
                index.index_by_queue_generation.insert(entry.entry_generation, at);
            }
        }
        if self.timer_slots.len() < MAX_TIMERS_FOR_LINEAR_SEARCH / 2 {
            self.lookup_index = None;
        }
        Some(removed.timer)
    }
}
