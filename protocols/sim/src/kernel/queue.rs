//! The priority queue of scheduled events.
//!
//! Events are ordered by [`EventQueueKey`]: (time, target, origin, ordinal at that origin and instant, creation time). There is no
//! global counter, so extra events at one actor do not change the order of other actors' events.
//!
//! The queue is a 4-ary heap. It is half as deep as a binary heap, and with 32-byte entries, the children of an entry fill
//! two adjacent cache lines. Deletion is lazy: a cancelled or rescheduled entry stays in the heap, and the generation or incarnation in
//! [`ScheduledEvent`] marks it as stale.

use super::ActorIndex;
use crate::time::Time;

/// The maximum number of children of an entry in the heap.
const HEAP_ARITY: usize = 4;

/// The sort key of a scheduled event. Events are ordered by due time. Ties are broken by target actor, originating actor, the
/// originator's sequence number and finally the time of scheduling. The two actors and the sequence number are packed into one
/// `u64`, so a comparison involves only three integers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct EventQueueKey {
    due_nanos: u64,
    packed_tie_breaker: u64,
    scheduled_at_nanos: u64,
}

impl EventQueueKey {
    #[inline]
    pub fn new(time: Time, target: u16, origin: u16, ordinal: u32, created: Time) -> Self {
        let packed_tie_breaker = u64::from(target) << 48 | u64::from(origin) << 32 | u64::from(ordinal);
        Self { due_nanos: time.0, packed_tie_breaker, scheduled_at_nanos: created.0 }
    }

    pub fn due_time(&self) -> Time {
        Time(self.due_nanos)
    }

    /// Returns this key with a different time.
    pub fn with_time(self, time: Time) -> Self {
        Self { due_nanos: time.0, ..self }
    }

    /// Equivalent to `<`, but optimised for the common case that the times differ.
    #[inline]
    fn is_before(&self, other: &Self) -> bool {
        if self.due_nanos == other.due_nanos {
            self.wins_tie_break_against(other)
        } else {
            self.due_nanos < other.due_nanos
        }
    }

    #[cold]
    fn wins_tie_break_against(&self, other: &Self) -> bool {
        (self.packed_tie_breaker, self.scheduled_at_nanos)
            < (other.packed_tie_breaker, other.scheduled_at_nanos)
    }
}

/// An event that waits in the event queue until it is due. Most variants carry a generation or incarnation number. If that no
/// longer matches the current one, for example after a crash or a rescheduling, the event is stale and is skipped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ScheduledEvent {
    /// A message arrives or is lost.
    MessageArrival { message_handle: u32, arrival_generation: u32 },
    /// A timer expires.
    Timer { actor_index: ActorIndex, schedule_generation: u32 },
    /// A sync completes.
    SyncCompletion { actor_index: ActorIndex, incarnation: u32 },
    /// A node is notified that its disk is full or has failed.
    DiskFailed { actor_index: ActorIndex, incarnation: u32 },
    /// A busy actor becomes free to handle its next queued event.
    ActorBecomesIdle { actor_index: ActorIndex, incarnation: u32 },
    /// An actor starts.
    Boot { actor_index: ActorIndex },
    /// A temporary fault ends. Holds its ID.
    FaultEnd(u32),
}

/// A [`ScheduledEvent`] packed into one word. From the lowest bit: 3 bits for the variant, 29 for the message handle, actor index
/// or fault index, and 32 for the generation or incarnation.
#[derive(Clone, Copy, Debug)]
struct PackedScheduledEvent(u64);

impl From<ScheduledEvent> for PackedScheduledEvent {
    #[inline]
    fn from(event: ScheduledEvent) -> Self {
        let pack = |kind: u64, handle: u32, arrival_generation: u32| {
            debug_assert!(handle < 1 << 29, "{event:?}");
            Self(u64::from(arrival_generation) << 32 | u64::from(handle) << 3 | kind)
        };
        match event {
            ScheduledEvent::MessageArrival { message_handle, arrival_generation } => {
                pack(0, message_handle, arrival_generation)
            }
            ScheduledEvent::Timer { actor_index, schedule_generation: arrival_generation } => {
                pack(1, actor_index.into(), arrival_generation)
            }
            ScheduledEvent::SyncCompletion { actor_index, incarnation } => {
                pack(2, actor_index.into(), incarnation)
            }
            ScheduledEvent::DiskFailed { actor_index, incarnation } => {
                pack(3, actor_index.into(), incarnation)
            }
            ScheduledEvent::ActorBecomesIdle { actor_index, incarnation } => {
                pack(4, actor_index.into(), incarnation)
            }
            ScheduledEvent::Boot { actor_index } => pack(5, actor_index.into(), 0),
            ScheduledEvent::FaultEnd(at) => pack(6, at, 0),
        }
    }
}

impl From<PackedScheduledEvent> for ScheduledEvent {
    #[inline]
    fn from(PackedScheduledEvent(word): PackedScheduledEvent) -> Self {
        let (handle, arrival_generation) = (word as u32 >> 3, (word >> 32) as u32);
        let actor_index = handle as ActorIndex;
        match word & 7 {
            0 => ScheduledEvent::MessageArrival { message_handle: handle, arrival_generation },
            1 => ScheduledEvent::Timer { actor_index, schedule_generation: arrival_generation },
            2 => ScheduledEvent::SyncCompletion { actor_index, incarnation: arrival_generation },
            3 => ScheduledEvent::DiskFailed { actor_index, incarnation: arrival_generation },
            4 => ScheduledEvent::ActorBecomesIdle { actor_index, incarnation: arrival_generation },
            5 => ScheduledEvent::Boot { actor_index },
            _ => ScheduledEvent::FaultEnd(handle),
        }
    }
}

/// A scheduled event and the key by which the event queue orders it.
#[derive(Clone, Copy, Debug)]
struct HeapEntry {
    key: EventQueueKey,
    event: PackedScheduledEvent,
}

/// A min-heap of scheduled events.
#[derive(Clone, Debug, Default)]
pub(crate) struct EventQueue {
    heap: Vec<HeapEntry>,
}

impl EventQueue {
    /// Schedules an event.
    #[inline]
    pub fn push(&mut self, key: EventQueueKey, event: ScheduledEvent) {
        let at = self.heap.len();
        self.heap.push(HeapEntry { key, event: event.into() });
        if at > 0 {
            self.sift_up(at);
        }
    }

    /// Moves the entry at index `index` up until the heap is ordered.
    fn sift_up(&mut self, mut index: usize) {
        let entry = self.heap[index];
        while index > 0 {
            let parent = (index - 1) / HEAP_ARITY;
            if !entry.key.is_before(&self.heap[parent].key) {
                break;
            }
            self.heap[index] = self.heap[parent];
            index = parent;
        }
        self.heap[index] = entry;
    }

    /// The time of the earliest entry.
    #[inline]
    pub fn next_time(&self) -> Option<Time> {
        self.heap.first().map(|entry| Time(entry.key.due_nanos))
    }

    /// Returns the earliest entry and its time.
    pub fn peek(&self) -> Option<(Time, ScheduledEvent)> {
        self.heap.first().map(|entry| (Time(entry.key.due_nanos), entry.event.into()))
    }

    /// Removes and returns the earliest entry.
    #[inline]
    pub fn pop(&mut self) -> Option<ScheduledEvent> {
        let event = self.heap.first()?.event;
        match self.heap.len() - 1 {
            0 => self.heap.clear(),
            last => {
                let entry = self.heap[last];
                self.heap.truncate(last);
                self.sift_down(entry);
            }
        }
        Some(event.into())
    }

    /// Like [`Self::pop`], but also returns the entry's key.
    pub fn pop_with_key(&mut self) -> Option<(EventQueueKey, ScheduledEvent)> {
        Some((self.heap.first()?.key, self.pop()?))
    }

    /// Replaces the root with `entry`, and moves it down until the heap is ordered.
    fn sift_down(&mut self, entry: HeapEntry) {
        let mut at = 0;
        while let Some(child) = self.earliest_child(at) {
            if !self.heap[child].key.is_before(&entry.key) {
                break;
            }
            self.heap[at] = self.heap[child];
            at = child;
        }
        self.heap[at] = entry;
    }

    #[inline]
    fn earliest_child(&self, parent_index: usize) -> Option<usize> {
        let first = parent_index * HEAP_ARITY + 1;
        let children = self.heap.get(first..)?;
        let [a, b, c, d, ..] = children else {
            return index_of_earliest(children).map(|child| first + child);
        };
        // Compare times without branching, because the winner is unpredictable. Ties take the slow path.
        let [a, b, c, d] = [a.key.due_nanos, b.key.due_nanos, c.key.due_nanos, d.key.due_nanos];
        let (left, in_left) = if b < a { (b, 1) } else { (a, 0) };
        let (right, in_right) = if d < c { (d, 3) } else { (c, 2) };
        let child = if right < left { in_right } else { in_left };
        if (a == b) | (c == d) | (left == right) {
            return index_of_earliest(&children[..HEAP_ARITY]).map(|child| first + child);
        }
        Some(first + child)
    }
}

/// Returns the index of the entry with the smallest key.
#[cold]
fn index_of_earliest(entries: &[HeapEntry]) -> Option<usize> {
    (0..entries.len()).min_by_key(|at| entries[*at].key)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn packing_round_trips() {
        let most = (1 << 29) - 1;
        for what in [
            ScheduledEvent::MessageArrival { message_handle: most, arrival_generation: u32::MAX },
            ScheduledEvent::Timer { actor_index: ActorIndex::MAX, schedule_generation: 7 },
            ScheduledEvent::SyncCompletion { actor_index: 3, incarnation: u32::MAX },
            ScheduledEvent::DiskFailed { actor_index: 4, incarnation: 1 },
            ScheduledEvent::ActorBecomesIdle { actor_index: 5, incarnation: 0 },
            ScheduledEvent::Boot { actor_index: ActorIndex::MAX },
            ScheduledEvent::FaultEnd(most),
        ] {
            assert_eq!(ScheduledEvent::from(PackedScheduledEvent::from(what)), what);
        }
        assert_eq!(size_of::<HeapEntry>(), 32);
    }

    proptest! {
        /// Random pushes and pops, with few distinct times and actors so that keys often share a prefix.
        #[test]
        fn pops_in_key_order(
            steps in prop::collection::vec((0u64..6, 0u16..3, 0u16..3, 0u32..3, 0u64..3, any::<bool>()), 0..400),
        ) {
            let mut queue = EventQueue::default();
            let mut model: Vec<(EventQueueKey, u32)> = Vec::new();
            for (at, (time, target, origin, ordinal, created, pop)) in (0u32..).zip(steps) {
                let key = EventQueueKey::new(Time(time), target, origin, ordinal, Time(created));
                if model.iter().all(|(other, _)| *other != key) {
                    queue.push(key, ScheduledEvent::FaultEnd(at));
                    model.push((key, at));
                }
                model.sort();
                prop_assert_eq!(queue.peek(), model.first().map(|(key, at)| (Time(key.due_nanos), ScheduledEvent::FaultEnd(*at))));
                if pop {
                    let first = (!model.is_empty()).then(|| model.remove(0));
                    prop_assert_eq!(queue.pop(), first.map(|(_, at)| ScheduledEvent::FaultEnd(at)));
                }
            }
            for (_, at) in model {
                prop_assert_eq!(queue.pop(), Some(ScheduledEvent::FaultEnd(at)));
            }
            prop_assert_eq!(queue.pop(), None);
        }
    }

    /// Trace hashes depend on this order, but ties are too rare in ordinary runs to reveal every change to it.
    #[test]
    fn events_are_ordered_by_time_target_origin_ordinal_and_creation() {
        let fields: Vec<[u16; 5]> = (0..32).map(|bits| [4, 3, 2, 1, 0].map(|bit| bits >> bit & 1)).collect();
        let key = |&[time, target, origin, ordinal, created]: &[u16; 5]| {
            EventQueueKey::new(Time(time.into()), target, origin, ordinal.into(), Time(created.into()))
        };
        for (a, b) in fields.iter().flat_map(|a| fields.iter().map(move |b| (a, b))) {
            assert_eq!((key(a) < key(b), key(a).is_before(&key(b))), (a < b, a < b), "{a:?} and {b:?}");
        }
    }
}
