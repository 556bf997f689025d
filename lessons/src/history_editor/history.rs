//! The history that is edited, and its limits.

use run::sorting::SharedSort;

pub const MAX_CLIENTS: usize = 4;
pub const MAX_OPERATIONS: usize = 12;
pub const MAX_KEYS: usize = 3;
/// Times are whole numbers from 0 to this.
pub const END_OF_TIME: usize = 16;
/// A shorter operation would have no room for its label.
pub const MIN_DURATION: usize = 2;
/// What a read returns if its key has not been written.
pub const NOTHING: &str = "nothing";

/// The name of the client with this index: `c1` for 0.
pub fn client_name(index: usize) -> String {
    format!("c{}", index + 1)
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Call {
    Write(String),
    /// A read and its result.
    Read(Option<String>),
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Operation {
    pub client: usize,
    pub start: usize,
    pub end: usize,
    pub key: String,
    pub call: Call,
}

impl Operation {
    pub fn is_write(&self) -> bool {
        matches!(self.call, Call::Write(_))
    }

    pub fn verb(&self) -> &'static str {
        if self.is_write() { "write" } else { "read" }
    }

    /// The value that is written or returned.
    pub fn value(&self) -> Option<&str> {
        match &self.call {
            Call::Write(value) => Some(value),
            Call::Read(result) => result.as_deref(),
        }
    }

    /// Whether it has ended by the time that `other` starts. Operations that only touch do not overlap.
    pub fn precedes(&self, other: &Operation) -> bool {
        self.end <= other.start
    }

    /// Such as `c1 writes x = soup`.
    pub fn describe(&self) -> String {
        format!("{} {}", client_name(self.client), self.describe_call())
    }

    /// Such as `writes x = soup`.
    pub(super) fn describe_call(&self) -> String {
        format!("{}s {} = {}", self.verb(), self.key, self.value().unwrap_or(NOTHING))
    }
}

/// Completed reads and writes of a few keys.
///
/// A client's operations never overlap, no value is written to a key twice, and a read returns a written value or nothing. Every
/// read therefore has one source, which makes the checkers exact.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct History {
    pub(super) clients: usize,
    pub(super) operations: Vec<Operation>,
}

impl History {
    pub fn clients(&self) -> usize {
        self.clients
    }

    /// The operations. Each keeps its index when it is moved.
    pub fn operations(&self) -> &[Operation] {
        &self.operations
    }

    /// The indexes of the operations, in the order in which they start.
    pub fn chronological_order(&self) -> Vec<usize> {
        let mut order = Vec::from_iter(0..self.operations.len());
        order.order_by(|index| (self.operations[*index].start, self.operations[*index].client));
        order
    }

    /// The write whose value the operation returns or, if it is a write, the operation itself.
    pub fn source(&self, index: usize) -> Option<usize> {
        let operation = &self.operations[index];
        self.operations.iter().position(|other| {
            other.is_write() && other.key == operation.key && other.value() == operation.value()
        })
    }

    /// The keys in use.
    pub fn keys(&self) -> Vec<&str> {
        let mut keys = Vec::from_iter(self.operations.iter().map(|operation| operation.key.as_str()));
        keys.order_with(Ord::cmp);
        keys.dedup();
        keys
    }

    /// The values that are written to `key`.
    pub fn values<'a>(&'a self, key: &'a str) -> impl Iterator<Item = &'a str> {
        let writes = self.operations.iter().filter(move |write| write.is_write() && write.key == key);
        writes.filter_map(Operation::value)
    }

    /// Whether `client` is idle from `start` to `end`, apart from the operation with the index `ignored`.
    pub(super) fn is_idle(&self, client: usize, start: usize, end: usize, ignored: Option<usize>) -> bool {
        self.operations.iter().enumerate().all(|(index, other)| {
            Some(index) == ignored || other.client != client || other.end <= start || end <= other.start
        })
    }
}
