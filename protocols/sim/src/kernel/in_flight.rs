//! The metadata of messages in flight, indexed by handle. The world stores each payload under the same handle.

use super::ActorIndex;
use super::queue::EventQueueKey;
use crate::ids::{EventId, MessageId};
use crate::time::Time;
use std::collections::BTreeMap;

/// What will happen to a message at its scheduled arrival time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PlannedDeliveryOutcome {
    Deliver,
    LostOnLink,
    DroppedByCommand,
}

/// The delivery stage of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DeliveryStage {
    /// The message will be sent when its sender's disk sync completes. It gets its message ID only then.
    AwaitingSync,
    InFlight,
    /// The message is waiting on a link that a `hold` command has blocked, or for a move.
    HeldOnLink,
    /// The message has arrived and is queued at a busy or paused receiver.
    QueuedAtReceiver,
    /// Delivered or lost. The handle is free for reuse.
    DeliveredOrLost,
}

/// A message in flight.
#[derive(Clone, Copy, Debug)]
pub(crate) struct InFlightMessage {
    pub id: MessageId,
    pub from: ActorIndex,
    pub to: ActorIndex,
    pub kind: &'static str,
    pub subtype: Option<SubtypeHash>,
    pub is_request: bool,
    pub is_background_traffic: bool,
    pub size_bytes: u32,
    /// The heap memory that the payload occupies, in bytes, as reported by [`crate::Message::heap_bytes`].
    pub heap_bytes: u32,
    /// The event that sent the message.
    pub send_event: EventId,
    pub sent_at: Time,
    pub arrives_at: Time,
    pub planned_outcome: PlannedDeliveryOutcome,
    pub stage: DeliveryStage,
    /// Whether a `deliver` command lets this message through although a `hold` command is blocking its link.
    pub may_cross_held_link: bool,
    /// Changes whenever the arrival is rescheduled, which invalidates older queue entries.
    pub arrival_generation: u32,
    /// The message's sequence number among all the events that its sender scheduled at the same simulated time, including timers.
    /// It breaks ties in the event order. It is also part of the seed for random choices about the message, such as its latency.
    pub send_order_within_instant: u32,
}

/// A slab of all messages in flight.
#[derive(Clone, Debug, Default)]
pub(crate) struct InFlightMessages {
    slab: Vec<InFlightMessage>,
    free_slab_indices: Vec<u32>,
    /// The total heap memory of the messages in flight.
    heap_bytes: u64,
    /// The original of each copy that a `duplicate` command has made on a FIFO link.
    originals: BTreeMap<MessageId, MessageId>,
}

impl InFlightMessages {
    #[inline]
    pub fn get(&self, handle: u32) -> &InFlightMessage {
        &self.slab[handle as usize]
    }

    #[inline]
    pub fn get_mut(&mut self, handle: u32) -> &mut InFlightMessage {
        &mut self.slab[handle as usize]
    }

    #[inline]
    pub fn is_scheduled_arrival_current(&self, handle: u32, generation: u32) -> bool {
        let flight = self.get(handle);
        flight.stage == DeliveryStage::InFlight && flight.arrival_generation == generation
    }

    #[inline]
    pub fn insert(&mut self, flight: InFlightMessage) -> u32 {
        self.heap_bytes += u64::from(flight.heap_bytes);
        match self.free_slab_indices.pop() {
            Some(handle) => {
                self.slab[handle as usize] = flight;
                handle
            }
            None => {
                self.slab.push(flight);
                self.slab.len() as u32 - 1
            }
        }
    }

    /// Removes a message that has been delivered or lost, and frees its handle. Its payload is stored outside the kernel and
    /// remains there until the handle is reused.
    #[inline]
    pub fn remove(&mut self, handle: u32) {
        self.heap_bytes = self.heap_bytes.saturating_sub(u64::from(self.get(handle).heap_bytes));
        self.get_mut(handle).stage = DeliveryStage::DeliveredOrLost;
        self.free_slab_indices.push(handle);
    }

    /// The number of messages in flight, including those that wait for their sender's sync.
    #[inline]
    pub fn count(&self) -> usize {
        self.slab.len() - self.free_slab_indices.len()
    }

    /// The total heap memory of all messages in flight, in bytes, including those that wait for their sender's sync.
    pub fn heap_bytes(&self) -> u64 {
        self.heap_bytes
    }

    /// Returns the handles of the messages in flight that satisfy `predicate`, in arbitrary order. Messages that still wait for
    /// their sender's disk sync are left out.
    pub fn matching_handles(&self, predicate: impl Fn(&InFlightMessage) -> bool) -> Vec<u32> {
        let on_its_way = |flight: &InFlightMessage| {
            !matches!(flight.stage, DeliveryStage::AwaitingSync | DeliveryStage::DeliveredOrLost)
                && predicate(flight)
        };
        (0..).zip(&self.slab).filter(|(_, flight)| on_its_way(flight)).map(|(handle, _)| handle).collect()
    }

    /// Returns the handles of the messages in flight, oldest first. Messages that still wait for their sender's disk sync are
    /// left out.
    pub fn handles_oldest_first(&self) -> Vec<u32> {
        let mut live = self.matching_handles(|_| true);
        live.sort_by_key(|handle| self.get(*handle).id);
        live
    }

    /// Like [`Self::handles_oldest_first`], but in the order that FIFO links keep.
    pub fn handles_in_link_order(&self) -> Vec<u32> {
        let mut live = self.handles_oldest_first();
        live.sort_by_key(|handle| self.position_on_link(*handle));
        live
    }

    /// Sorts the messages on a FIFO link. A copy shares the position of its original.
    pub fn position_on_link(&self, handle: u32) -> MessageId {
        let id = self.get(handle).id;
        self.originals.get(&id).copied().unwrap_or(id)
    }

    pub fn place_beside(&mut self, copy: u32, original: u32) {
        self.originals.insert(self.get(copy).id, self.position_on_link(original));
    }
}

/// The hash of a [`Message::subtype`](crate::Message::subtype).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct SubtypeHash(std::num::NonZeroU32);

impl SubtypeHash {
    pub fn of(name: &str) -> Self {
        Self(std::num::NonZeroU32::MIN | crate::trace::digest::hash_of(name) as u32)
    }
}

impl InFlightMessage {
    /// Whether a command that selects messages by `name` applies to this one.
    pub fn is_named(&self, name: &str) -> bool {
        name == self.kind || self.subtype.is_some_and(|subtype| subtype == SubtypeHash::of(name))
    }

    /// Returns the event queue key for this message's arrival, given the raw actor IDs of its sender and receiver.
    #[inline]
    pub fn arrival_queue_key(&self, raw_sender_id: u16, raw_receiver_id: u16) -> EventQueueKey {
        EventQueueKey::new(
            self.arrives_at,
            raw_receiver_id,
            raw_sender_id,
            self.send_order_within_instant,
            self.sent_at,
        )
    }
}
