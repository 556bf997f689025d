//! Reads dbcop's binary format, `history.bincode`, which PolySI also writes.
//!
//! Numbers are eight bytes, little-endian. Booleans are one byte, and strings are a length followed by their bytes.
//! The header has five numbers (history ID, nodes, variables, transactions per session, events per transaction) and
//! three strings (description, start time, end time). Each session is a length-prefixed list of transactions. Each
//! transaction is a length-prefixed list of events (is write, variable, value, success), followed by whether it
//! committed. The header's numbers are ignored because they are not always right.

use crate::history::Outcome;
use crate::isolation::{MicroOpInput, TransactionInput};
use crate::value::Value;

use super::error::{ReadError, ReadErrorCause};
use super::format::Format;
use super::imported::ImportedHistory;
use super::origin::OperationFileMetadata;
use super::source::ByteSource;
use super::transaction_text::{build_history_without_timestamps, collect_dbcop_transactions};
use super::{HistoryReadOptions, MAX_OPERATIONS};

/// The maximum length of a header string, in bytes.
const MAX_STRING_BYTES: u64 = 1 << 16;

/// Whether `head`, the first bytes of a file, looks like the header of a dbcop bincode history.
pub(super) fn is_bincode_header(head: &[u8]) -> bool {
    let number = |at: usize| {
        let bytes: Option<[u8; 8]> = head.get(at..at + 8).and_then(|bytes| bytes.try_into().ok());
        bytes.map(u64::from_le_bytes)
    };
    let mut at = 40;
    for _ in 0..3 {
        let Some(length) = number(at).filter(|length| *length <= 256) else { return false };
        let text = head.get(at + 8..at + 8 + length as usize);
        if text.is_none_or(|text| !text.iter().all(u8::is_ascii)) {
            return false;
        }
        at += 8 + length as usize;
    }
    number(at).is_some_and(|sessions| sessions < 1 << 32)
}

/// Reads the values of a dbcop bincode file, tracking the current byte, session and transaction for error messages.
struct BincodeReader<'a, 'b> {
    source: &'a mut ByteSource<'b>,
    /// The number of bytes read so far.
    byte_offset: u64,
    session_index: u64,
    transaction_index: u64,
}

impl BincodeReader<'_, '_> {
    fn error_here(&self, problem: &str) -> ReadError {
        let Self { byte_offset, session_index, transaction_index, .. } = self;
        let cause = format!(
            "{problem} at byte {byte_offset}, in transaction {transaction_index} of session {session_index} (counting from 0); the file \
             is truncated or is not a dbcop history"
        );
        ReadError::for_whole_file(ReadErrorCause::BadDocument(cause))
    }

    fn read_byte(&mut self) -> Result<u8, ReadError> {
        match self.source.next_byte() {
            Some(byte) => {
                self.byte_offset += 1;
                Ok(byte)
            }
            None => {
                Err(self.source.take_io_error().unwrap_or_else(|| self.error_here("unexpected end of file")))
            }
        }
    }

    fn read_u64(&mut self) -> Result<u64, ReadError> {
        let mut bytes = [0; 8];
        for byte in &mut bytes {
            *byte = self.read_byte()?;
        }
        Ok(u64::from_le_bytes(bytes))
    }

    fn read_bool(&mut self) -> Result<bool, ReadError> {
        match self.read_byte()? {
            0 => Ok(false),
            1 => Ok(true),
            _ => Err(self.error_here("invalid Boolean value")),
        }
    }

    fn read_value(&mut self) -> Result<Value, ReadError> {
        let number = self.read_u64()?;
        Ok(i64::try_from(number).map_or_else(|_| Value::Word(number.to_string().into()), Value::Int))
    }

    fn skip_string(&mut self) -> Result<(), ReadError> {
        let length = self.read_u64()?;
        if length > MAX_STRING_BYTES {
            return Err(self.error_here("implausibly long string"));
        }
        (0..length).try_for_each(|_| self.read_byte().map(drop))
    }

    /// Reads one transaction, omitting the reads and writes that the file marks as unsuccessful.
    fn read_transaction(&mut self) -> Result<TransactionInput, ReadError> {
        let mut draft = TransactionInput { process: self.session_index, ..TransactionInput::default() };
        for _ in 0..self.read_u64()? {
            let writes = self.read_bool()?;
            let (key, value) = (self.read_value()?, self.read_value()?);
            if self.read_bool()? {
                draft.steps.push(if writes {
                    MicroOpInput::Write { key, value }
                } else {
                    MicroOpInput::Read { key, seen: Some(value) }
                });
            }
        }
        draft.outcome = if self.read_bool()? { Outcome::Ok } else { Outcome::Failed };
        Ok(draft)
    }
}

/// Reads a whole history in dbcop's binary (bincode) format.
pub(super) fn read_bincode_history(
    source: &mut ByteSource<'_>,
    options: &HistoryReadOptions,
) -> Result<ImportedHistory, ReadError> {
    let mut reader = BincodeReader { source, byte_offset: 0, session_index: 0, transaction_index: 0 };
    let mut drafts: Vec<(TransactionInput, OperationFileMetadata)> = Vec::new();
    for _ in 0..5 {
        reader.read_u64()?;
    }
    for _ in 0..3 {
        reader.skip_string()?;
    }
    let sessions = reader.read_u64()?;
    for session in 0..sessions {
        reader.session_index = session;
        for transaction in 0..reader.read_u64()? {
            reader.transaction_index = transaction;
            let draft = TransactionInput { label: drafts.len() as u64, ..reader.read_transaction()? };
            if drafts.len() as u64 >= MAX_OPERATIONS {
                return Err(ReadError::for_whole_file(ReadErrorCause::TooMany(MAX_OPERATIONS)));
            }
            if !draft.steps.is_empty() {
                drafts.push((draft, OperationFileMetadata::for_single_line(0)));
            }
        }
    }
    build_history_without_timestamps(
        Format::DbcopBincode,
        options,
        collect_dbcop_transactions(drafts, options)?,
        sessions.min(reader.byte_offset),
    )
}
