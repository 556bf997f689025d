//! The input types of a [`super::TransactionHistoryBuilder`]: transactions as they appear in a file, format conventions, and
//! errors.

use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::history::Outcome;
use crate::value::Value;

/// What the keys of a history hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum KeyDataType {
    /// Lists: transactions append to them and read them whole (Elle's list-append).
    Lists,
    /// Registers: transactions write and read them (Elle's rw-register).
    Registers,
}

/// The value of a key before its first write. Lists always start empty.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum InitialValue {
    /// Keys start empty, so a read returns [`Value::Nil`].
    #[default]
    #[serde(rename = "Nothing")]
    Empty,
    /// Every key starts with this value, as if a transaction before all others had written it.
    Written(Value),
    /// The initial values are not given. A value that is read but never written is taken as its key's initial value.
    #[serde(rename = "Unstated")]
    InferredFromReads,
}

/// Which isolation levels must respect session order.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum LevelsRequiringSessionOrder {
    /// Only the strong session levels, and the levels that imply them, must respect session order (Adya, Elle).
    #[default]
    #[serde(rename = "WhereNamed")]
    OnlyStrongSessionLevels,
    /// Every isolation level must respect session order (Biswas and Enea; AWDIT, PolySI, Plume, Cobra).
    #[serde(rename = "Always")]
    RequiredAtAllIsolationLevels,
}

/// What a history format assumes without stating it in the file: the initial value of keys, and which isolation levels must
/// respect session order.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HistoryFormatAssumptions {
    /// The initial value of each key.
    pub initial: InitialValue,
    /// Which levels must respect session order.
    pub sessions: LevelsRequiringSessionOrder,
}

impl HistoryFormatAssumptions {
    /// The conventions of Jepsen and Elle histories: keys start empty, and only the strong session levels, and those that imply
    /// them, must respect session order.
    pub fn jepsen() -> Self {
        Self::default()
    }

    /// Returns the assumptions for the text format of the AWDIT checker. A value that is read but never written is taken as its
    /// key's initial value. Every isolation level must respect session order.
    pub fn for_awdit_format() -> Self {
        Self {
            initial: InitialValue::InferredFromReads,
            sessions: LevelsRequiringSessionOrder::RequiredAtAllIsolationLevels,
        }
    }

    /// Returns the assumptions for the text format of the Plume and PolySI checkers. Every key is initially 0, and every
    /// isolation level must respect session order.
    pub fn for_plume_format() -> Self {
        Self {
            initial: InitialValue::Written(Value::Int(0)),
            sessions: LevelsRequiringSessionOrder::RequiredAtAllIsolationLevels,
        }
    }

    /// Returns the assumptions for the JSON format of the dbcop checker. Keys start empty, and every isolation level must respect
    /// session order.
    pub fn dbcop() -> Self {
        Self {
            initial: InitialValue::Empty,
            sessions: LevelsRequiringSessionOrder::RequiredAtAllIsolationLevels,
        }
    }
}

/// When a transaction began or ended: a position in the history's sequence of events, and optionally a timestamp.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EventPositionAndTimestamp {
    /// The event's position among the events of the history.
    pub at: u64,
    /// The timestamp in nanoseconds since an arbitrary origin, if known. It is displayed but never used for checking.
    pub time: Option<i64>,
}

impl EventPositionAndTimestamp {
    /// An event at position `position`, without a timestamp.
    pub fn at_position(position: u64) -> Self {
        Self { at: position, time: None }
    }
}

/// One step of a transaction, as input to a [`super::TransactionHistoryBuilder`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum MicroOpInput {
    /// Appends `value` to the list under `key`.
    Append { key: Value, value: Value },
    /// Writes `value` to the register under `key`.
    Write { key: Value, value: Value },
    /// Reads `key`.
    Read {
        key: Value,
        /// The result: a list if keys hold lists, `Nil` for an unwritten key, or `None` if it is unknown.
        seen: Option<Value>,
    },
}

/// One transaction, as input to a [`super::TransactionHistoryBuilder`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TransactionInput {
    /// The caller's identifier for the transaction, such as its index in a file. It does not affect checking.
    pub label: u64,
    /// The ID of the process (session) that ran the transaction.
    pub process: u64,
    /// When the transaction was invoked, if known.
    pub began: Option<EventPositionAndTimestamp>,
    /// When the transaction completed, if known.
    pub ended: Option<EventPositionAndTimestamp>,
    /// Whether the transaction committed, aborted or has an unknown outcome.
    pub outcome: Outcome,
    /// The transaction's reads and writes, in program order.
    pub steps: Vec<MicroOpInput>,
}

/// Why a [`super::TransactionHistoryBuilder`] rejected a transaction. The builder is left unchanged.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum TransactionHistoryError {
    /// Transaction `label` appends to a register or writes to a list. `does` ("appends to" or "writes") and `hold` ("registers"
    /// or "lists") are the words for the error message.
    #[error(
        "transaction {label} {does} key {key}, but the keys in this history hold {hold}; choose the model that \
         matches the history"
    )]
    WrongStep { label: u64, does: &'static str, key: Value, hold: &'static str },
    /// A read of a list returned something other than a list.
    #[error(
        "transaction {label} read {seen} from key {key}, but the keys in a list-append history must hold lists"
    )]
    NotAList { label: u64, key: Value, seen: Value },
    /// The transaction ended before it began.
    #[error(
        "transaction {label} ends at position {ended}, before it begins at position {began}; positions must \
         increase over time"
    )]
    EndsBeforeItBegins { label: u64, began: u64, ended: u64 },
    /// Two transactions of one process overlap in time. Transaction `label` begins at position `began`, but the process's
    /// previous transaction, `other`, runs until position `ended`.
    #[error(
        "transaction {label} of process {process} begins at position {began}, but transaction {other} of the same \
         process runs until position {ended}; a process must run its transactions one at a time, in the order in \
         which they are added"
    )]
    Overlaps { label: u64, process: u64, began: u64, other: u64, ended: u64 },
    /// The transaction's start or end position is `u64::MAX - 1` or more, or adding it would make the history too large for its
    /// 32-bit indexes.
    #[error(
        "transaction {label} exceeds a history's limit on positions or on the number of transactions, steps or values"
    )]
    TooLarge { label: u64 },
}
