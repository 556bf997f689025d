//! Reads histories from the files of Jepsen, Porcupine, several isolation checkers and Potholes itself.
//!
//! [`read_history`] streams a file and holds only one event's text besides the history. [`read_history_from_bytes`] does the same for bytes in
//! memory, such as a file dropped onto the window.
//!
//! ```
//! use check::read::{HistoryContents, HistoryReadOptions, read_history_from_bytes};
//!
//! let file = b"{:process 0, :type :invoke, :f :write, :value 3}
//!              {:process 0, :type :ok, :f :write, :value 3}
//!              {:process 1, :type :invoke, :f :read, :value nil}";
//! let imported = read_history_from_bytes("history.edn", file, &HistoryReadOptions::default())?;
//! assert_eq!((imported.format.name(), imported.model.name()), ("edn", "register"));
//! let HistoryContents::Objects(history) = imported.subject else { panic!("no transactions here") };
//! assert_eq!(history.operations().len(), 2);
//! assert_eq!(imported.origins[1].invocation_line(), 3);
//! # Ok::<(), check::read::ReadError>(())
//! ```
//!
//! # Pipeline
//! | step | module |
//! |-|-|
//! | detect the format | `detect` |
//! | read bytes with line and column; convert UTF-16; handle Unicode spaces | `source`, `utf16`, `unicode_spaces` |
//! | parse EDN or JSON, one event at a time | `syntax`, `value_arena` |
//! | extract an event's fields | `event` |
//! | refuse unknown fields that may decide an outcome | `outcome_fields` |
//! | match completions with invocations | `pairing`, then `operation_collector` or `transactions` |
//! | compare times and indexes with the order of the lines | `event_order` |
//! | infer the model and interpret values | `model_inference`, `results` |
//! | apply initial values | `initial_value` |
//! | formats that are not EDN or JSON event lists | `jepsen_log`, `porcupine`, `porcupine_page`, `transaction_text`, `dbcop`, `bincode` |
//!
//! Each format's quirks are documented where they are handled.
//!
//! # Limits
//! To protect the stack and memory, the reader rejects input that no real history needs, and reports its location:
//! nesting deeper than [`MAX_NESTING_DEPTH`], strings longer than [`MAX_TOKEN_BYTES`] bytes, lines longer than [`MAX_LINE_BYTES`]
//! bytes, events with more than [`MAX_VALUES_PER_EVENT`] values, and more than [`MAX_OPERATIONS`] operations. The numbers of
//! processes, pending operations and lines are limited only by memory.

mod bincode;
mod dbcop;
mod detect;
pub(crate) mod error;
mod event;
mod event_list;
pub(crate) mod event_order;
mod format;
mod imported;
mod initial_value;
mod jepsen_log;
mod model_inference;
mod operation_collector;
pub(crate) mod origin;
mod outcome_fields;
mod pairing;
mod porcupine;
mod porcupine_page;
mod results;
mod source;
mod syntax;
mod time_limits;
mod transaction_text;
mod transactions;
mod unicode_spaces;
mod value_arena;
mod values;

use std::io::Read;

use crate::names::DataModelName;
use crate::value::Value;
use source::ByteSource;

pub use error::{ReadError, ReadErrorCause};
pub use format::Format;
pub use imported::{HistoryContents, ImportedHistory, NemesisEvent, NetworkMessage};
pub use origin::OperationFileMetadata;
pub use time_limits::{HistoryFile, TimeLimits};

/// The maximum nesting depth of values.
pub const MAX_NESTING_DEPTH: u32 = 64;
/// The maximum length of a string or token, in bytes.
pub const MAX_TOKEN_BYTES: usize = 16 << 20;
/// The maximum length of a line in line-based formats, in bytes.
pub const MAX_LINE_BYTES: usize = 64 << 20;
/// The maximum number of parsed values in one event, including those nested in lists and maps.
pub const MAX_VALUES_PER_EVENT: usize = 16_000_000;
/// The maximum number of operations in a history.
pub const MAX_OPERATIONS: u64 = 500_000_000;

/// Options that override what would be inferred from the file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HistoryReadOptions {
    /// The file's format, or `None` to detect it.
    pub format: Option<Format>,
    /// The data model to check the history against, such as a register, set or queue. If it is `None`, the model comes from the
    /// file's header or is inferred from the operations.
    pub model: Option<DataModelName>,
    /// Whether to split each event's value as a `[key value]` pair, so that every key is checked as an independent object.
    pub independent: IndependentKeysMode,
    /// How to interpret a read that returns nil. The default is [`NilReadMeaning::Absent`].
    pub nil_reads: Option<NilReadMeaning>,
    /// The initial value of every object, if it is not nil.
    pub initial: Option<Value>,
}

/// Whether each value in a Jepsen history is a `[key value]` pair, as with `jepsen.independent`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum IndependentKeysMode {
    /// Assume independent keys if the values are pairs and reads are invoked with `[key nil]`.
    #[default]
    AutoDetect,
    /// Always treat each value as a `[key value]` pair, and check every key as an independent object.
    AlwaysSplitKeys,
    /// Never treat a value as a `[key value]` pair, even if it looks like one.
    NeverSplitKeys,
}

/// The meaning of a read that returns nil.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NilReadMeaning {
    /// Nil means that the object was empty.
    Absent,
    /// Nil means that the read's result is unknown, so it matches any state. This is the convention of Knossos, Jepsen's
    /// linearizability checker.
    UnknownResult,
}

/// Reads a history from `file`. Its `file_name` helps to detect the format.
///
/// # Errors
/// If the file is not a valid history. The error gives the line and advice.
pub fn read_history(
    file_name: &str,
    file: &mut dyn Read,
    options: &HistoryReadOptions,
) -> Result<ImportedHistory, ReadError> {
    read_history_file(file_name, file, options).map(|file| file.history)
}

/// Like [`read_history`], but also returns the time limits that the file states.
///
/// # Errors
/// The same as [`read_history`].
pub fn read_history_file(
    file_name: &str,
    file: &mut dyn Read,
    options: &HistoryReadOptions,
) -> Result<HistoryFile, ReadError> {
    let mut limits = TimeLimits::default();
    let mut source = ByteSource::new(file);
    if detect::skip_comments(source.unread_bytes()).is_empty() {
        source.skip_comments();
    }
    let is_web_page = porcupine_page::is_web_page(source.unread_bytes());
    let format = match options.format {
        _ if is_web_page => Format::PorcupineOperations,
        Some(format) => format,
        None => match detect::detect_format(file_name, source.unread_bytes()) {
            Ok(format) => format,
            // An unreadable file looks empty, so prefer the I/O error.
            Err(error) => return Err(source.take_io_error().unwrap_or(error)),
        },
    };
    let imported = match format {
        Format::Edn | Format::Json | Format::JsonLines | Format::PorcupineEdn => {
            event_list::read_event_list(&mut source, format, options, &mut limits)
        }
        Format::JepsenTextLog => jepsen_log::read_text_log(&mut source, options),
        Format::PorcupineOperations if is_web_page => porcupine_page::read_page(&mut source, options),
        Format::PorcupineOperations => porcupine::read_porcupine_operations(&mut source, options),
        Format::Awdit => transaction_text::read_awdit_format_history(&mut source, options),
        Format::Plume => transaction_text::read_plume(&mut source, options),
        Format::Dbcop => dbcop::read_dbcop_json(&mut source, options),
        Format::DbcopText => transaction_text::read_dbcop_text(&mut source, options),
        Format::DbcopBincode => bincode::read_bincode_history(&mut source, options),
    };
    let mut imported = imported?;
    event_order::check_times_of_each_process(&imported)?;
    if let Some(line) = results::first_response_without_result(&imported) {
        match options.nil_reads {
            Some(NilReadMeaning::UnknownResult) => {
                imported
                    .notes
                    .push("a read that returned nil is treated as having an unknown result".to_owned());
            }
            _ => imported.result_missing_at = Some(line),
        }
    }
    if matches!(&imported.subject, HistoryContents::Objects(history) if crate::versioned::is_versioned(history))
    {
        let note = "this is a versioned store, as in MIT 6.5840: a put succeeds only if it names the key's current version. \
                    Only linearizability is checked";
        imported.notes.push(note.to_owned());
    }
    Ok(HistoryFile {
        history: initial_value::apply_or_suggest_initial(imported, options.initial.as_ref())?,
        limits,
    })
}

/// Like [`read_history`], but reads from bytes in memory.
///
/// # Errors
/// The same as [`read_history`].
pub fn read_history_from_bytes(
    file_name: &str,
    mut bytes: &[u8],
    options: &HistoryReadOptions,
) -> Result<ImportedHistory, ReadError> {
    read_history(file_name, &mut bytes, options)
}
