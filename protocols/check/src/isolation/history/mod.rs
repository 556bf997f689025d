//! A compact representation of transaction histories.
//!
//! A [`TransactionHistoryBuilder`] takes one [`TransactionInput`] at a time and interns its keys, processes and *versions*. A version is a
//! key-value pair that a write or append installs and a read observes. From then on they are all small integers,
//! which methods such as [`TransactionHistory::version_value`] map back to their values.
//!
//! # Lists
//! The reads of a list are mostly prefixes of one another. For each key the builder keeps one reference list
//! ([`TransactionHistory::longest_read_list`], also called the *spine*), which grows whenever a read extends it. A read that is a
//! prefix of it is stored as a length, in about twenty bytes. Only a read that diverges is stored element by element.
//!
//! # Order and time
//! Each process's transactions must be added in session order. Positions (`EventPositionAndTimestamp::at`) are any numbers that
//! increase with time, such as line numbers. One transaction precedes another in real time if it ended at a smaller
//! position than the other began. A history without positions has no real-time order.
//!
//! # Outcomes
//! Outcomes are the same as for single operations ([`Outcome`]). A failed transaction definitely aborted. An
//! indeterminate or pending one may commit at any later time or never, and any read results that it reports are
//! ignored.

mod builder;
mod draft;
mod repeated_values;

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::history::Outcome;
use crate::value::Value;

pub use builder::TransactionHistoryBuilder;
pub use draft::{
    EventPositionAndTimestamp, HistoryFormatAssumptions, InitialValue, KeyDataType,
    LevelsRequiringSessionOrder, MicroOpInput, TransactionHistoryError, TransactionInput,
};

/// The limit on the length of each of a history's tables: `transactions`, `micro_ops`, `versions` and `non_prefix_list_storage`.
/// It is well below `u32::MAX` to leave room for the dependency graph's extra nodes and edge-kind bits.
const MAX_HISTORY_TABLE_LEN: usize = 1 << 27;

/// A handle to a list that a transaction read. [`TransactionHistory::list_elements`] returns its elements.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ObservedListHandle {
    key_id: u32,
    /// The list's length if it is a prefix of [`TransactionHistory::longest_read_list`]. Otherwise an offset into
    /// `non_prefix_list_storage`, where the list is stored as its length followed by its elements.
    prefix_len_or_storage_offset: u32,
    is_prefix_of_longest_read: bool,
}

impl ObservedListHandle {
    /// The list's length if it is a prefix of its key's [`TransactionHistory::longest_read_list`], or `None` if it diverges from
    /// that list.
    pub fn len_if_prefix_of_longest(self) -> Option<u32> {
        self.is_prefix_of_longest_read.then_some(self.prefix_len_or_storage_offset)
    }
}

/// The result of a read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReadResult {
    /// The result is unknown.
    Unknown,
    /// The version that a register read returned, which may be the key's [`TransactionHistory::initial_version`].
    Version(u32),
    /// The contents of a list.
    List(ObservedListHandle),
}

/// One step of a transaction: a micro-operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MicroOp {
    /// Appends an element to the list under `key`. `version` identifies the element: see [`TransactionHistory::version_value`].
    Append { key: u32, version: u32 },
    /// Writes to the register under `key`. `version` identifies the value: see [`TransactionHistory::version_value`].
    Write { key: u32, version: u32 },
    /// Reads a key.
    Read { key: u32, seen: ReadResult },
}

impl MicroOp {
    /// The number of the key that this micro-operation reads or writes.
    pub fn key(self) -> u32 {
        match self {
            MicroOp::Append { key, .. } | MicroOp::Write { key, .. } | MicroOp::Read { key, .. } => key,
        }
    }

    /// The version that this micro-operation writes or appends, or `None` for a read.
    pub fn written_version(self) -> Option<u32> {
        match self {
            MicroOp::Append { version, .. } | MicroOp::Write { version, .. } => Some(version),
            MicroOp::Read { .. } => None,
        }
    }
}

/// One transaction of a history, without its steps ([`TransactionHistory::micro_ops`]).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Transaction {
    /// The caller's identifier for the transaction, such as its index in a file.
    pub label: u64,
    /// The index of the process that ran the transaction. [`TransactionHistory::original_process_id`] maps it back to the
    /// caller's ID.
    pub process: u32,
    /// When the transaction was invoked, if known.
    pub began: Option<EventPositionAndTimestamp>,
    /// When the transaction completed, if known.
    pub ended: Option<EventPositionAndTimestamp>,
    /// Whether the transaction committed, aborted or has an unknown outcome.
    pub outcome: Outcome,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct KeyVersion {
    key_id: u32,
    value: Value,
}

/// A history of transactions. Transactions, keys, versions and processes are numbered from 0.
#[derive(Clone, Debug)]
pub struct TransactionHistory {
    data_type: KeyDataType,
    format_assumptions: HistoryFormatAssumptions,
    transactions: Vec<Transaction>,
    /// The end of each transaction's range in `micro_ops`, which is also the start of the next one's.
    micro_op_end_offsets: Vec<u32>,
    micro_ops: Vec<MicroOp>,
    key_names: Vec<Value>,
    /// The initial version of each key.
    initial_version_by_key: Vec<u32>,
    version_table: Vec<KeyVersion>,
    longest_read_list_by_key: Vec<Vec<u32>>,
    non_prefix_list_storage: Vec<u32>,
    process_ids: Vec<u64>,
    /// The names of the processes that have a name instead of a number.
    process_names: BTreeMap<u64, Arc<str>>,
}

/// The first of the IDs that the importer generates for processes in a history file. A process gets one if it has a name, no ID
/// at all, or a number that is negative or at least this large.
pub(crate) const FIRST_ID_FOR_UNNUMBERED_PROCESSES: u64 = 1 << 62;

impl TransactionHistory {
    /// An empty history.
    pub fn new(data_type: KeyDataType, conventions: HistoryFormatAssumptions) -> Self {
        Self {
            data_type,
            format_assumptions: conventions,
            transactions: Vec::new(),
            micro_op_end_offsets: Vec::new(),
            micro_ops: Vec::new(),
            key_names: Vec::new(),
            initial_version_by_key: Vec::new(),
            version_table: Vec::new(),
            longest_read_list_by_key: Vec::new(),
            non_prefix_list_storage: Vec::new(),
            process_ids: Vec::new(),
            process_names: BTreeMap::new(),
        }
    }

    /// Whether the keys hold lists or registers.
    pub fn data_type(&self) -> KeyDataType {
        self.data_type
    }

    /// What the history's format assumes about initial values and session order.
    pub fn conventions(&self) -> &HistoryFormatAssumptions {
        &self.format_assumptions
    }

    /// The number of transactions.
    pub fn len(&self) -> u32 {
        self.transactions.len() as u32
    }

    /// Whether there are no transactions.
    pub fn is_empty(&self) -> bool {
        self.transactions.is_empty()
    }

    /// The number of keys.
    pub fn key_count(&self) -> u32 {
        self.key_names.len() as u32
    }

    /// The number of versions, including the initial ones.
    pub fn version_count(&self) -> u32 {
        self.version_table.len() as u32
    }

    /// The number of processes.
    pub fn process_count(&self) -> u32 {
        self.process_ids.len() as u32
    }

    /// The number of micro-operations (reads, writes and appends) in all transactions together.
    pub fn total_micro_op_count(&self) -> u32 {
        self.micro_ops.len() as u32
    }

    /// The transaction with this number.
    pub fn get(&self, txn: u32) -> Transaction {
        self.transactions[txn as usize]
    }

    /// The outcome of a transaction.
    pub fn outcome_of(&self, txn: u32) -> Outcome {
        self.transactions[txn as usize].outcome
    }

    /// The number of the process that ran a transaction.
    pub fn process_of(&self, txn: u32) -> u32 {
        self.transactions[txn as usize].process
    }

    /// The history-wide indexes of a transaction's micro-operations, for use with [`Self::micro_op`].
    pub fn micro_op_range(&self, txn: u32) -> std::ops::Range<u32> {
        let begin = txn.checked_sub(1).map_or(0, |before| self.micro_op_end_offsets[before as usize]);
        begin..self.micro_op_end_offsets[txn as usize]
    }

    /// A transaction's micro-operations, in program order. Its reads have [`ReadResult::Unknown`] unless its outcome is
    /// [`Outcome::Ok`].
    pub fn micro_ops(
        &self,
        txn: u32,
    ) -> impl DoubleEndedIterator<Item = MicroOp> + ExactSizeIterator + Clone + '_ {
        let range = self.micro_op_range(txn);
        self.micro_ops[range.start as usize..range.end as usize].iter().copied()
    }

    /// Returns the micro-operation with this history-wide index. [`Self::micro_op_range`] gives the indexes of one transaction.
    pub fn micro_op(&self, history_wide_index: u32) -> MicroOp {
        self.micro_ops[history_wide_index as usize]
    }

    /// The elements of a list as versions of its key, oldest first.
    pub fn list_elements(&self, list: ObservedListHandle) -> &[u32] {
        if list.is_prefix_of_longest_read {
            return &self.longest_read_list_by_key[list.key_id as usize]
                [..list.prefix_len_or_storage_offset as usize];
        }
        let begin = list.prefix_len_or_storage_offset as usize + 1;
        &self.non_prefix_list_storage
            [begin..begin + self.non_prefix_list_storage[list.prefix_len_or_storage_offset as usize] as usize]
    }

    /// The longest list read from `key`, as version numbers, ignoring reads that diverge from it. As the history is built, a read
    /// replaces it only by extending it. So some committed transaction read exactly this list, and every other read is a prefix
    /// of it or diverges from it.
    pub fn longest_read_list(&self, key: u32) -> &[u32] {
        &self.longest_read_list_by_key[key as usize]
    }

    /// The name of a key.
    pub fn key_name(&self, key: u32) -> &Value {
        &self.key_names[key as usize]
    }

    /// The version that `key` holds before any write. Its value is `Nil`, unless the key is a register and the history's format
    /// specifies [`InitialValue::Written`].
    pub fn initial_version(&self, key: u32) -> u32 {
        self.initial_version_by_key[key as usize]
    }

    /// The key of a version.
    pub fn key_of_version(&self, version: u32) -> u32 {
        self.version_table[version as usize].key_id
    }

    /// The value of a version.
    pub fn version_value(&self, version: u32) -> &Value {
        &self.version_table[version as usize].value
    }

    /// The caller's original ID for a process.
    pub fn original_process_id(&self, process: u32) -> u64 {
        self.process_ids[process as usize]
    }

    /// The display name of a process: `process 3`, or its name if it has one.
    pub fn process_display_name(&self, process: u32) -> String {
        let number = self.original_process_id(process);
        match self.process_names.get(&number) {
            Some(name) => name.to_string(),
            None if number >= FIRST_ID_FOR_UNNUMBERED_PROCESSES => "an unnamed client".to_owned(),
            None => format!("process {number}"),
        }
    }

    /// The name of a process, if it has one instead of a number.
    pub(crate) fn non_numeric_process_name(&self, process: u32) -> Option<&str> {
        self.process_names.get(&self.original_process_id(process)).map(|name| &**name)
    }

    /// Sets the names of the processes that have a name instead of a number.
    pub(crate) fn set_process_names(&mut self, names: BTreeMap<u64, Arc<str>>) {
        self.process_names = names;
    }

    /// Whether the history records enough to order its transactions in real time. Every transaction must have a `began`, and
    /// every one with outcome [`Outcome::Ok`] must also have an `ended`.
    pub fn has_real_time(&self) -> bool {
        let is_timed =
            |one: &Transaction| one.began.is_some() && (one.outcome != Outcome::Ok || one.ended.is_some());
        self.transactions.iter().all(is_timed)
    }

    /// Gives each transaction's beginning and end new positions, which must keep each process's events in order.
    pub(crate) fn move_events(&mut self, positions: &[[u64; 2]]) {
        for (transaction, positions) in self.transactions.iter_mut().zip(positions) {
            for (event, at) in [&mut transaction.began, &mut transaction.ended].into_iter().zip(positions) {
                event.iter_mut().for_each(|event| event.at = *at);
            }
        }
    }

    /// Stores a list that was read, and returns its handle. The list consists of the first `shared_prefix_len` elements of the
    /// key's [`Self::longest_read_list`], followed by `rest`. A list that extends the longest read list becomes the new longest
    /// one.
    fn store_list(&mut self, key_id: u32, shared_prefix_len: usize, rest: &[u32]) -> ObservedListHandle {
        let spine = &mut self.longest_read_list_by_key[key_id as usize];
        let length = shared_prefix_len + rest.len();
        if shared_prefix_len < spine.len() && !rest.is_empty() {
            let prefix_len_or_storage_offset = self.non_prefix_list_storage.len() as u32;
            self.non_prefix_list_storage.push(length as u32);
            self.non_prefix_list_storage.extend_from_slice(&spine[..shared_prefix_len]);
            self.non_prefix_list_storage.extend_from_slice(rest);
            return ObservedListHandle {
                key_id,
                prefix_len_or_storage_offset,
                is_prefix_of_longest_read: false,
            };
        }
        spine.extend_from_slice(rest);
        ObservedListHandle {
            key_id,
            prefix_len_or_storage_offset: length as u32,
            is_prefix_of_longest_read: true,
        }
    }

    /// Describes a transaction, as in `append x 3, read y [1 2]`.
    pub fn describe_transaction(&self, txn: u32) -> String {
        let step = |mop: MicroOp| {
            let key = self.key_name(mop.key());
            match mop {
                MicroOp::Append { version, .. } => format!("append {key} {}", self.version_value(version)),
                MicroOp::Write { version, .. } => format!("write {key} {}", self.version_value(version)),
                MicroOp::Read { seen: ReadResult::Unknown, .. } => format!("read {key}"),
                MicroOp::Read { seen: ReadResult::Version(version), .. } => {
                    format!("read {key} {}", crate::english::format_value_or_nil(self.version_value(version)))
                }
                MicroOp::Read { seen: ReadResult::List(list), .. } => {
                    let elements = self
                        .list_elements(list)
                        .iter()
                        .map(|version| self.version_value(*version).to_string());
                    format!("read {key} [{}]", elements.collect::<Vec<_>>().join(" "))
                }
            }
        };
        self.micro_ops(txn).map(step).collect::<Vec<_>>().join(", ")
    }
}
