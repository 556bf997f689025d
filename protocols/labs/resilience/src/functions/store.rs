//! Durable state: the platform's queue of accepted orders, and the database's completed orders.

use super::{Context, Message, OrderPayload, ServerlessLab};
use sim::prelude::*;

/// An order's ID: the client that placed it, and its position among that client's orders, starting at 1. IDs sort by position
/// first, and then by client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, sim::Display)]
#[display("{client}.{number}")]
pub struct OrderId {
    /// The order's position among those that its client has placed, starting at 1.
    pub number: u32,
    pub client: ActorId,
}

/// An entry in the platform's queue: an order that has been accepted but not yet processed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct QueuedOrder {
    /// The name of the item ordered.
    pub word: OrderPayload,
    /// How many attempts to process the order have failed. At the configured limit, the order is dead-lettered.
    pub runs: u32,
    /// Whether the order has been dead-lettered and will not be retried.
    pub aside: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct DurableOrderStore {
    /// The platform's queued and dead-lettered orders.
    pub queue: SortedMap<OrderId, QueuedOrder>,
    /// The orders that the database has stored.
    pub done: SortedMap<OrderId, OrderPayload>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub enum OrderStoreDiskWrite {
    /// The platform adds the order to its queue.
    Accepts(OrderId, OrderPayload),
    /// Adds one to the queued order's count of failed attempts.
    Failed(OrderId),
    /// Marks the order as dead-lettered: it has failed too often, so the platform keeps it but never retries it.
    SetsAside(OrderId),
    /// The platform deletes the order from its queue as processed. It does that for every order of a finished batch that the
    /// function did not report as failed.
    Handled(OrderId),
    /// The order is stored in the database.
    Done(OrderId, OrderPayload),
}

impl DurableOrderStore {
    pub fn apply(&mut self, write: &OrderStoreDiskWrite) {
        use OrderStoreDiskWrite::*;
        match write {
            Accepts(order, word) => {
                self.queue.insert(*order, QueuedOrder { word: word.clone(), runs: 0, aside: false });
            }
            Failed(id) if let Some(queued) = self.queue.get_mut(id) => queued.runs += 1,
            SetsAside(id) if let Some(queued) = self.queue.get_mut(id) => queued.aside = true,
            Failed(_) | SetsAside(_) => {}
            Handled(order) => _ = self.queue.remove(order),
            Done(order, word) => _ = self.done.insert(*order, word.clone()),
        }
    }
}

/// An in-memory copy of the durable state, including writes that have not been synced yet.
#[derive(Clone, Debug, Default, Serialize)]
pub struct InMemoryOrderStore {
    pub store: DurableOrderStore,
    unsynced_writes: UnsyncedWrites,
}

impl InMemoryOrderStore {
    /// Returns an in-memory copy of `store`, the state recovered from disk, with no writes waiting for a sync.
    pub fn new(store: &DurableOrderStore) -> Self {
        Self { store: store.clone(), unsynced_writes: UnsyncedWrites::default() }
    }

    pub fn write(&mut self, write: OrderStoreDiskWrite, context: &mut Context<'_>) {
        self.store.apply(&write);
        self.unsynced_writes.write_and_sync::<ServerlessLab>(write, context);
    }

    pub fn on_synced(&mut self, sync: SyncId) {
        self.unsynced_writes.on_synced(sync);
    }

    /// Sends `message` once all earlier writes are durable, so that it never reveals state that a crash could lose.
    pub fn send_when_durable(&self, to: ActorId, message: Message, context: &mut Context<'_>) {
        self.unsynced_writes.send_after_sync(to, message, context);
    }
}
