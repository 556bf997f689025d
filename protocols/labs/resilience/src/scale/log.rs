//! The monolith's replicated log, and the rest of each node's durable state.

use super::order::OrderRecord;
use super::shop_state::OrderStepChange;
use super::{Architecture, Order, OrderId, ShopState};
use sim::prelude::*;

/// What a log entry records: a client's order, or the addition of a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum EntryPayload {
    Order(OrderId, Order),
    /// A membership change that adds a server.
    Joins(ActorId),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct LogEntry {
    /// The leader's incarnation number when it wrote the entry, which works like a Raft term. A crash loses the leader's unsynced
    /// entries, and this number lets followers detect the stale copies that they still hold.
    pub life: u32,
    /// The order or membership change that the entry records.
    pub what: EntryPayload,
}

/// A set of servers, as a bit mask of node numbers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct ServerSet(u32);

impl ServerSet {
    /// The set of the first `count` nodes.
    pub fn first_n_nodes(count: u16) -> Self {
        (1..=count).map(ActorId::node).fold(Self::default(), Self::with_server)
    }

    #[must_use]
    pub fn with_server(self, server: ActorId) -> Self {
        Self(self.0 | 1u32.checked_shl(u32::from(server.number())).unwrap_or_default())
    }

    pub fn contains(self, server: ActorId) -> bool {
        self.with_server(server) == self
    }

    pub fn count(self) -> u32 {
        self.0.count_ones()
    }

    pub fn iter(self) -> impl Iterator<Item = ActorId> + Clone {
        (1..32).map(ActorId::node).filter(move |server| self.contains(*server))
    }
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct Log {
    entries: ChunkedVec<LogEntry>,
    /// The servers that were added by entries in this log.
    pub joined: ServerSet,
}

impl Log {
    /// The index of the last entry, or 0 if the log is empty.
    pub fn last_index(&self) -> u64 {
        self.entries.len()
    }

    /// Returns the entry at `index`, or `None` if there is none. Log indexes start at 1.
    pub fn get(&self, index: u64) -> Option<&LogEntry> {
        self.entries.get(index.checked_sub(1)?)
    }

    /// The leader incarnation of the entry at this index, or 0 if there is no such entry.
    pub fn leader_incarnation_at(&self, index: u64) -> u32 {
        self.get(index).map_or(0, |entry| entry.life)
    }

    /// Up to `count` entries that follow index `index`.
    pub fn entries_after(&self, index: u64, count: u64) -> impl Iterator<Item = &LogEntry> {
        self.entries.range(index, index.saturating_add(count))
    }

    pub fn push(&mut self, entry: LogEntry) {
        if let EntryPayload::Joins(server) = entry.what {
            self.joined = self.joined.with_server(server);
        }
        self.entries.push(entry);
    }

    /// Truncates the log to `len` entries.
    pub fn truncate(&mut self, len: u64) {
        self.entries.truncate(len);
        self.joined = self.entries.iter().fold(ServerSet::default(), |joined, entry| match entry.what {
            EntryPayload::Joins(server) => joined.with_server(server),
            EntryPayload::Order(..) => joined,
        });
    }
}

/// An atomic update to the durable state.
#[derive(Clone, Copy, Debug, Serialize)]
pub enum DiskWrite {
    /// Records the node's architecture, which then stays fixed even if the setting changes.
    Is(Architecture),
    /// Appends an entry to the log.
    Add(LogEntry),
    /// Truncates the log to this length.
    Cut(u64),
    /// A checkpoint: the first `upto` log entries have been applied, so a restart resumes from there. `twice` is true if the
    /// server applied them with outdated code, which charges twice for an order marked as a gift (see
    /// [`ShopState::evaluate_step`]).
    CarriedOut { upto: u64, twice: bool },
    /// A microservice applied one step of an order, such as charging the client, or reversed it.
    Change(OrderStepChange),
    /// The front end saves its record of this client's latest order, replacing the previous record.
    Case(ActorId, OrderRecord),
}

/// A node's on-disk state. A monolith server stores a log and a checkpoint of the shop's state, a microservice stores its current
/// shop state, and the front end stores each client's latest order.
#[derive(Clone, Debug, Default, Serialize)]
pub struct DurableState {
    /// The architecture that the node first started with.
    pub shape: Option<Architecture>,
    pub log: Log,
    /// The shop's state. For a monolith server, this is its last checkpoint, and for a microservice, its current state.
    pub books: ShopState,
    /// The index of the last log entry that the checkpoint includes.
    pub carried_out: u64,
    /// The front end's record of each client's latest order.
    pub cases: SortedMap<ActorId, OrderRecord>,
}

impl DurableState {
    pub fn apply(&mut self, write: &DiskWrite) {
        match write {
            DiskWrite::Is(shape) => self.shape = Some(*shape),
            DiskWrite::Add(entry) => self.log.push(*entry),
            DiskWrite::Cut(len) => self.log.truncate(*len),
            DiskWrite::CarriedOut { upto, twice } => {
                for entry in self.log.entries_after(self.carried_out, upto.saturating_sub(self.carried_out)) {
                    if let EntryPayload::Order(id, order) = &entry.what {
                        self.books.apply_all_order_steps(*id, order, *twice);
                    }
                }
                self.carried_out = *upto;
            }
            DiskWrite::Change(change) => self.books.apply(change),
            DiskWrite::Case(client, case) => drop(self.cases.insert(*client, *case)),
        }
    }
}
