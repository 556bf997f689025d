//! Reads dbcop's JSON format: a list of sessions, each a list of transactions `{"events": [..], "committed": true}`.
//!
//! An event is `{"Read": {"variable": 0, "version": 1}}`, `["r", 0, 1]`, or in older versions `{"write": false,
//! "variable": 0, "value": 1, "success": true}`. The list may be under `"data"` in an object that also holds the
//! generator's parameters.

use crate::history::Outcome;
use crate::isolation::{MicroOpInput, TransactionInput};

use super::HistoryReadOptions;
use super::error::{ReadError, ReadErrorCause};
use super::format::Format;
use super::imported::ImportedHistory;
use super::origin::OperationFileMetadata;
use super::outcome_fields::Understood;
use super::source::{ByteSource, LineColumn};
use super::syntax::{InputSyntax, StreamingParser};
use super::transaction_text::{build_history_without_timestamps, collect_dbcop_transactions};
use super::value_arena::{ParsedValueKind, ParsedValueRef};
use super::values::ValueInterner;

struct DbcopJsonParser {
    interner: ValueInterner,
    transaction_drafts: Vec<(TransactionInput, OperationFileMetadata)>,
    session_count: u64,
    location: LineColumn,
}

/// Reads a whole dbcop JSON history.
pub(super) fn read_dbcop_json(
    source: &mut ByteSource<'_>,
    options: &HistoryReadOptions,
) -> Result<ImportedHistory, ReadError> {
    let location = source.location();
    let mut document = DbcopJsonParser {
        interner: ValueInterner::default(),
        transaction_drafts: Vec::new(),
        session_count: 0,
        location,
    };
    let mut reader = StreamingParser::new(source, InputSyntax::Json);
    while let Some((tape, location)) = reader.next_event()? {
        document.location = location;
        if let Some(root) = tape.root() {
            document.read_top_level_value(root)?;
        }
    }
    build_history_without_timestamps(
        Format::Dbcop,
        options,
        collect_dbcop_transactions(document.transaction_drafts, options)?,
        document.session_count,
    )
}

impl DbcopJsonParser {
    fn unexpected_value_error(&self, expected: &str, found: ParsedValueRef<'_>) -> ReadError {
        let session = self.session_count;
        let cause = format!("expected {expected} in session {session}, found {}", found.excerpt_for_error());
        ReadError::at_location(self.location, ReadErrorCause::BadDocument(cause))
    }

    /// Reads one top-level value: a session, or the object that wraps all sessions.
    fn read_top_level_value(&mut self, root: ParsedValueRef<'_>) -> Result<(), ReadError> {
        if root.kind() == ParsedValueKind::List {
            return self.read_session(root);
        }
        let data = root.map_entries().find(|(name, _)| matches!(name.as_text(), Some("data" | "sessions")));
        match data {
            Some((_, sessions)) if sessions.kind() == ParsedValueKind::List => {
                sessions.children().try_for_each(|session| self.read_session(session))
            }
            _ => Err(self.unexpected_value_error("a list of sessions", root)),
        }
    }

    fn read_session(&mut self, session: ParsedValueRef<'_>) -> Result<(), ReadError> {
        if session.kind() != ParsedValueKind::List {
            return Err(self.unexpected_value_error("a list of transactions", session));
        }
        for transaction in session.children() {
            self.read_transaction(transaction)?;
        }
        self.session_count += 1;
        Ok(())
    }

    fn read_transaction(&mut self, transaction: ParsedValueRef<'_>) -> Result<(), ReadError> {
        let mut draft = TransactionInput {
            label: self.transaction_drafts.len() as u64,
            process: self.session_count,
            outcome: Outcome::Ok,
            ..TransactionInput::default()
        };
        let mut events = None;
        for (name, item) in transaction.map_entries() {
            match name.as_text() {
                Some("events") => events = Some(item),
                Some("committed" | "success") if item.as_text() == Some("false") => {
                    draft.outcome = Outcome::Failed;
                }
                _ => {}
            }
        }
        let Some(events) = events.filter(|events| events.kind() == ParsedValueKind::List) else {
            return Err(self.unexpected_value_error("a transaction with a list of events", transaction));
        };
        let advice = "Record an aborted transaction with \"committed\": false";
        let understood = Understood { line: self.location.line, outcome: draft.outcome, value: None, advice };
        understood.check_fields(transaction, &["events"])?;
        for event in events.children() {
            match self.parse_micro_op(event) {
                Some(Some(step)) => {
                    if draft.outcome == Outcome::Ok {
                        for fields in event.map_entries().take(1).map(|(_, inner)| inner).chain([event]) {
                            understood
                                .check_fields(fields, &["read", "write", "variable", "version", "value"])?;
                        }
                    }
                    draft.steps.push(step);
                }
                Some(None) => {}
                None => return Err(self.unexpected_value_error("an event such as {\"Read\": {..}}", event)),
            }
        }
        self.transaction_drafts.push((draft, OperationFileMetadata::for_single_line(self.location.line)));
        Ok(())
    }

    /// Parses one read or write of a dbcop transaction. Returns `None` if it is malformed, and `Some(None)` if the file marks it
    /// with `"success": false`.
    fn parse_micro_op(&mut self, event: ParsedValueRef<'_>) -> Option<Option<MicroOpInput>> {
        if let Some([name, key, value]) = event.as_fixed_list::<3>() {
            let is_write = match name.as_text()? {
                "w" => true,
                "r" => false,
                _ => return None,
            };
            return Some(Some(self.build_micro_op(is_write, key, value)));
        }
        let mut fields = event;
        let mut is_write = None;
        if let Some((name, inner)) = event.map_entries().next()
            && let Some(name @ ("Read" | "Write")) = name.as_text()
        {
            (fields, is_write) = (inner, Some(name == "Write"));
        }
        let (mut key, mut value, mut success) = (None, None, true);
        for (name, item) in fields.map_entries() {
            match name.as_text() {
                Some("variable") => key = Some(item),
                Some("version" | "value") => value = Some(item),
                Some("write") => is_write = Some(item.as_text() == Some("true")),
                Some("success") => success = item.as_text() != Some("false"),
                _ => {}
            }
        }
        let is_write = is_write?;
        let step = self.build_micro_op(is_write, key?, value?);
        // An unsuccessful write belongs to an aborted transaction, and an unsuccessful read returned nothing.
        Some(success.then_some(step))
    }

    fn build_micro_op(
        &mut self,
        is_write: bool,
        key: ParsedValueRef<'_>,
        value: ParsedValueRef<'_>,
    ) -> MicroOpInput {
        // Treat quoted numbers as numbers.
        let (key, value) = (self.interner.intern_key(key), self.interner.intern_key(value));
        if is_write {
            MicroOpInput::Write { key, value }
        } else {
            MicroOpInput::Read { key, seen: Some(value) }
        }
    }
}
