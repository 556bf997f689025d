//! The result of reading a file: a history, with the source location of each operation.

use std::sync::Arc;

use crate::history::{History, HistoryError, Operation};
use crate::isolation::{InitialValue, KeyDataType, TransactionHistory};
use crate::names::{DataModelName, Guarantee};
use crate::value::Value;

use super::error::{ReadError, ReadErrorCause};
use super::format::Format;
use super::model_inference;
use super::origin::OperationFileMetadata;

/// An event of Jepsen's fault injector (the nemesis), such as the start or end of a network partition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NemesisEvent {
    /// The event's index among all events of the history, including invocations and completions.
    pub position: u64,
    /// The line of the file on which the event appears.
    pub line: u64,
    /// The event's timestamp in nanoseconds, if the file has one.
    pub time: Option<i64>,
    /// The nemesis function, such as `start-partition` or `kill`.
    pub name: Arc<str>,
    /// The event's `:value`, which gives details such as the affected nodes.
    pub value: Value,
}

/// A network message recorded in the Potholes format. It is drawn on the timeline but does not affect checking.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NetworkMessage {
    /// The sender's name.
    pub from: Arc<str>,
    /// The receiver's name.
    pub to: Arc<str>,
    /// The message type.
    pub name: Arc<str>,
    /// When the message was sent, in nanoseconds.
    pub sent: i64,
    /// When the message arrived or was lost, in nanoseconds. `None` if it was still in flight at the end of the history.
    pub ended: Option<i64>,
    /// Why the message was lost, if it was: `cut` (a network partition), `down` (a crashed node) or `lost` (dropped).
    pub lost: Option<Arc<str>>,
}

/// A history read from a file, with its metadata.
#[derive(Clone, Debug)]
pub struct ImportedHistory {
    /// The file's format.
    pub format: Format,
    /// The data model that the history is checked against, such as a register, set or queue.
    pub model: DataModelName,
    /// Whether the model was inferred from the operations.
    pub guessed: bool,
    /// The operations or transactions.
    pub subject: HistoryContents,
    /// Each operation's line numbers and timestamps in the file, in the same order as the history's operations.
    pub origins: Vec<OperationFileMetadata>,
    /// The display name of each client's row (lane) on the timeline, such as `process 3` or `c1`, indexed by [`Operation::lane`].
    pub lanes: Vec<Arc<str>>,
    /// The nemesis events, which record the faults that were injected.
    pub marks: Vec<NemesisEvent>,
    /// The network messages in send order, if the file has any.
    pub messages: Vec<NetworkMessage>,
    /// Messages that tell the user what was assumed while reading the file, such as `every key is assumed to have the initial
    /// value 0`.
    pub notes: Vec<String>,
    /// The number of synthetic operations that were prepended to the history to set initial values. They are not in the file.
    pub synthetic_operations: u32,
    /// Whether at least one event lacks a `:process` field. Each such operation is treated as having a process of its own.
    pub nameless: bool,
    /// The consistency guarantees that the file says its history should satisfy. Other guarantees are still checked, but the
    /// history is not expected to satisfy them. An empty list means that all are expected.
    pub asked: Vec<Guarantee>,
    /// The first line at which the clients' timestamps go backwards.
    pub(crate) time_goes_back_at: Option<u64>,
    /// The line of the first successful read whose result the file omits, unless the user has said to ignore such reads.
    pub(crate) result_missing_at: Option<u64>,
}

/// The contents of a history: single-object operations or transactions.
#[derive(Clone, Debug)]
pub enum HistoryContents {
    /// Operations that are not transactions, such as the reads and writes of a register.
    Objects(History),
    /// Multi-step transactions.
    Transactions(Arc<TransactionHistory>),
}

impl HistoryContents {
    /// The number of operations or transactions.
    pub fn len(&self) -> u64 {
        match self {
            HistoryContents::Objects(history) => history.operations().len() as u64,
            HistoryContents::Transactions(history) => u64::from(history.len()),
        }
    }

    /// Whether the history is empty.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }
}

impl ImportedHistory {
    /// Creates an imported history with no notes, nemesis events, network messages or expected guarantees. `requested_model` is
    /// the model that the user or the file specified; if it is `None`, `model` is marked as inferred.
    fn from_required_parts(
        format: Format,
        requested_model: Option<DataModelName>,
        model: DataModelName,
        contents: HistoryContents,
        origins: Vec<OperationFileMetadata>,
        lane_names: Vec<Arc<str>>,
    ) -> Self {
        Self {
            format,
            model,
            guessed: requested_model.is_none(),
            subject: contents,
            origins,
            lanes: lane_names,
            marks: Vec::new(),
            messages: Vec::new(),
            notes: Vec::new(),
            synthetic_operations: 0,
            nameless: false,
            asked: Vec::new(),
            time_goes_back_at: None,
            result_missing_at: None,
        }
    }

    /// Wraps an in-memory history so that it can be checked or written to a file. The model is inferred if it is not given.
    /// `lane_names` holds each client's display name, indexed by [`Operation::lane`], and `timestamp_at` maps an event position
    /// to its time in nanoseconds, if known.
    pub fn from_history(
        model: Option<DataModelName>,
        history: History,
        lane_names: Vec<Arc<str>>,
        timestamp_at: &dyn Fn(u64) -> Option<i64>,
    ) -> Self {
        let origin = |operation: &Operation| {
            let mut origin = OperationFileMetadata::new(0, None, timestamp_at(operation.invoked));
            origin.completed_nanos = operation.completed.and_then(timestamp_at).unwrap_or(i64::MIN);
            origin
        };
        let known = model
            .or_else(|| model_inference::infer_model(history.operations()).ok())
            .unwrap_or(DataModelName::Kv);
        let origins = history.operations().iter().map(origin).collect();
        Self::from_required_parts(
            Format::JsonLines,
            model,
            known,
            HistoryContents::Objects(history),
            origins,
            lane_names,
        )
    }

    /// Whether the file lists `guarantee` as expected to hold. If the file lists none, every guarantee is expected to hold.
    pub fn is_expected_to_hold(&self, guarantee: Guarantee) -> bool {
        self.asked.is_empty() || self.asked.contains(&guarantee)
    }

    /// Builds a history from operations that are not transactions. `requested_model` is the data model that the user or the file
    /// specified; if it is `None`, `model` is marked as inferred. `origins` holds each operation's location in the file.
    ///
    /// # Errors
    /// If `model` is transactional, or the operations do not form a valid history.
    pub(super) fn from_operations(
        format: Format,
        requested_model: Option<DataModelName>,
        model: DataModelName,
        operations: Vec<Operation>,
        origins: Vec<OperationFileMetadata>,
        lane_names: Vec<Arc<str>>,
    ) -> Result<Self, ReadError> {
        if model.is_transactional() {
            let found = "operations on single objects".to_owned();
            return Err(ReadError::for_whole_file(ReadErrorCause::NotOfModel {
                model: model.name(),
                found,
                known: "transactions",
            }));
        }
        let wrong =
            |wrong: HistoryError| ReadError::for_whole_file(ReadErrorCause::BadDocument(wrong.to_string()));
        let history = History::from_operations(operations).map_err(wrong)?;
        Ok(Self::from_required_parts(
            format,
            requested_model,
            model,
            HistoryContents::Objects(history),
            origins,
            lane_names,
        ))
    }

    /// Builds an imported history from transactions. Its data model is `ListAppend` if the keys hold lists, and `RwRegister` if
    /// they hold registers.
    ///
    /// # Errors
    /// If `requested_model` names any other model.
    pub(super) fn from_transactions(
        format: Format,
        requested_model: Option<DataModelName>,
        history: TransactionHistory,
        origins: Vec<OperationFileMetadata>,
        lane_names: Vec<Arc<str>>,
    ) -> Result<Self, ReadError> {
        let is = match history.data_type() {
            KeyDataType::Lists => DataModelName::ListAppend,
            KeyDataType::Registers => DataModelName::RwRegister,
        };
        if let Some(model) = requested_model.filter(|model| *model != is) {
            let found = format!("{is} transactions");
            let known = "only other kinds of operation";
            return Err(ReadError::for_whole_file(ReadErrorCause::NotOfModel {
                model: model.name(),
                found,
                known,
            }));
        }
        let note = match &history.conventions().initial {
            InitialValue::Empty => None,
            InitialValue::Written(value) => {
                Some(format!("every key is assumed to have the initial value {value}"))
            }
            InitialValue::InferredFromReads => {
                Some("a value that is read but never written is assumed to be the initial value".to_owned())
            }
        };
        let subject = HistoryContents::Transactions(Arc::new(history));
        let notes = note.into_iter().collect();
        Ok(Self {
            notes,
            ..Self::from_required_parts(format, requested_model, is, subject, origins, lane_names)
        })
    }
}
