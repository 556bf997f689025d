//! Reads the text formats for transactions of AWDIT, Plume and PolySI, and dbcop.
//!
//! None of them has timestamps. They give only session order.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::history::Outcome;
use crate::isolation::{HistoryFormatAssumptions, InitialValue, KeyDataType, MicroOpInput, TransactionInput};
use crate::value::Value;
use text::shorten;

use super::HistoryReadOptions;
use super::error::{ReadError, ReadErrorCause};
use super::format::Format;
use super::imported::ImportedHistory;
use super::origin::OperationFileMetadata;
use super::source::ByteSource;
use super::transactions::TransactionCollector;
use super::values::ValueInterner;

/// The error for a line that does not match the format.
pub(super) fn bad_line_error(line: u64, expected: &'static str, found: &str) -> ReadError {
    let found = format!("“{}”", shorten::after(found.trim(), 60));
    ReadError::on_line(line, ReadErrorCause::BadLine { expected, found })
}

/// Builds the imported history for a format that has no timestamps, with one timeline lane per session. Fails if there are no
/// transactions.
pub(super) fn build_history_without_timestamps(
    format: Format,
    options: &HistoryReadOptions,
    transactions: TransactionCollector,
    session_count: u64,
) -> Result<ImportedHistory, ReadError> {
    let (history, origins) = transactions.into_history_and_sources()?;
    if history.is_empty() {
        return Err(ReadError::for_whole_file(ReadErrorCause::NoOperations));
    }
    let lanes = (0..session_count).map(|session| Arc::from(format!("session {session}"))).collect();
    ImportedHistory::from_transactions(format, options.model, history, origins, lanes)
}

/// Returns `conventions` with the keys' initial value replaced by `options.initial`, if that is set.
pub(super) fn override_initial_value(
    mut conventions: HistoryFormatAssumptions,
    options: &HistoryReadOptions,
) -> HistoryFormatAssumptions {
    match &options.initial {
        None => {}
        Some(Value::Nil) => conventions.initial = InitialValue::Empty,
        Some(value) => conventions.initial = InitialValue::Written(value.clone()),
    }
    conventions
}

/// Reads the test format of the AWDIT isolation checker. Each line is `r KEY VALUE`, `w KEY VALUE`, `---` to end a transaction,
/// or `===` to end a session. A value that is read but never written is taken as the key's initial value.
pub(super) fn read_awdit_format_history(
    source: &mut ByteSource<'_>,
    options: &HistoryReadOptions,
) -> Result<ImportedHistory, ReadError> {
    const EXPECTED_LINE_SYNTAX_HINT: &str =
        "`r KEY VALUE`, `w KEY VALUE`, `---` after a transaction or `===` after a session";
    let conventions = override_initial_value(HistoryFormatAssumptions::for_awdit_format(), options);
    let mut transactions = TransactionCollector::new(Some(KeyDataType::Registers), conventions);
    let mut interner = ValueInterner::default();
    let mut draft = TransactionInput::default();
    let (mut session, mut begun) = (0, 0);
    source.for_each_line(|line, text| {
        let text = text.trim();
        let rule = |sign| text.bytes().all(|byte| byte == sign);
        if rule(b'-') || rule(b'=') {
            end_transaction(&mut transactions, &mut draft, session, begun)?;
            session += u64::from(rule(b'='));
            return Ok(());
        }
        let mut words = text.split_ascii_whitespace();
        let (Some(name), Some(key), Some(value), None) =
            (words.next(), words.next(), words.next(), words.next())
        else {
            return Err(bad_line_error(line, EXPECTED_LINE_SYNTAX_HINT, text));
        };
        let (key, value) =
            (parse_integer_or_name(&mut interner, key), parse_integer_or_name(&mut interner, value));
        if draft.steps.is_empty() {
            begun = line;
        }
        draft.steps.push(match name {
            "r" => MicroOpInput::Read { key, seen: Some(value) },
            "w" => MicroOpInput::Write { key, value },
            _ => return Err(bad_line_error(line, EXPECTED_LINE_SYNTAX_HINT, text)),
        });
        Ok(())
    })?;
    end_transaction(&mut transactions, &mut draft, session, begun)?;
    build_history_without_timestamps(Format::Awdit, options, transactions, session + 1)
}

/// Moves `draft` into `transactions` as a committed transaction of `session` that began on `line`. Does nothing if `draft` has no
/// reads or writes.
fn end_transaction(
    transactions: &mut TransactionCollector,
    draft: &mut TransactionInput,
    session: u64,
    line: u64,
) -> Result<(), ReadError> {
    if draft.steps.is_empty() {
        return Ok(());
    }
    draft.process = session;
    draft.label = line;
    draft.outcome = Outcome::Ok;
    transactions.add_transaction(std::mem::take(draft), OperationFileMetadata::for_single_line(line))
}

/// Parses a token as an integer if possible, and otherwise returns it as a string.
fn parse_integer_or_name(interner: &mut ValueInterner, word: &str) -> Value {
    match word.parse::<i64>() {
        Ok(number) => Value::Int(number),
        Err(_) => Value::Text(interner.intern_text(word)),
    }
}

/// Whether a token is an integer or an identifier. Anything else, such as `1E+0`, `#N/A` or an empty field, is probably a number
/// mangled by a spreadsheet. Accepting it would make `1E+0` and `1` count as different values.
fn is_integer_or_name(word: &str) -> bool {
    let digits = word.strip_prefix('-').unwrap_or(word);
    let is_number = !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit());
    let is_name = word.starts_with(|c: char| c.is_alphabetic() || c == '_')
        && word.chars().all(|c| c.is_alphanumeric() || "_-.:".contains(c))
        && word.parse::<f64>().is_err();
    is_number || is_name
}

/// Reads the text format of the Plume and PolySI isolation checkers. Each line is one read or write, such as
/// `w(key,value,session,transaction)`; a transaction ID of -1 means that the transaction aborted. Every key is initially 0,
/// unless the file itself writes a 0.
pub(super) fn read_plume(
    source: &mut ByteSource<'_>,
    options: &HistoryReadOptions,
) -> Result<ImportedHistory, ReadError> {
    const EXPECTED_LINE_SYNTAX_HINT: &str =
        "`r(key,value,session,transaction)` or `w(key,value,session,transaction)`";
    let mut conventions = HistoryFormatAssumptions::for_plume_format();
    let mut interner = ValueInterner::default();
    let mut aborted: Vec<(TransactionInput, u64)> = Vec::new();
    let mut drafts: Vec<(TransactionInput, u64)> = Vec::new();
    let mut by_name: BTreeMap<i64, u32> = BTreeMap::new();
    let mut sessions = 0;
    source.for_each_line(|line, text| {
        let text = text.trim();
        let wrong = || bad_line_error(line, EXPECTED_LINE_SYNTAX_HINT, text);
        let (name, rest) = text.split_once('(').ok_or_else(wrong)?;
        let mut parts = rest.strip_suffix(')').ok_or_else(wrong)?.split(',').map(str::trim);
        let (Some(key), Some(value), Some(session), Some(number), None) =
            (parts.next(), parts.next(), parts.next(), parts.next(), parts.next())
        else {
            return Err(wrong());
        };
        if !is_integer_or_name(key) || !is_integer_or_name(value) {
            return Err(bad_line_error(line, "an integer or a name for both the key and the value", text));
        }
        let session: u32 = session.parse().map_err(|_| wrong())?;
        let number: i64 = number.parse().map_err(|_| wrong())?;
        let (key, value) = (parse_integer_or_name(&mut interner, key), parse_integer_or_name(&mut interner, value));
        let step = match name.trim() {
            "r" => MicroOpInput::Read { key, seen: Some(value) },
            "w" => MicroOpInput::Write { key, value },
            _ => return Err(wrong()),
        };
        let session = u64::from(session);
        sessions = sessions.max(session + 1);
        if number == -1 {
            // The file does not group aborted steps, so each becomes its own transaction.
            let (label, process, outcome) = (line, session, Outcome::Failed);
            let draft = TransactionInput { label, process, outcome, steps: vec![step], ..TransactionInput::default() };
            aborted.push((draft, line));
            return Ok(());
        }
        let place = *by_name.entry(number).or_insert(drafts.len() as u32);
        if place as usize == drafts.len() {
            let (label, outcome) = (u64::try_from(number).unwrap_or(line), Outcome::Ok);
            drafts.push((TransactionInput { label, process: session, outcome, ..TransactionInput::default() }, line));
        }
        let (draft, since) = &mut drafts[place as usize];
        if draft.process != session {
            let (process, since) = (draft.process, *since);
            let cause = format!(
                "transaction {number} belongs to session {session} here, but to session {process} at line {since}"
            );
            return Err(ReadError::on_line(line, ReadErrorCause::BadDocument(cause)));
        }
        draft.steps.push(step);
        Ok(())
    })?;

    // A 0 that the file writes has that writer. No other value can be the initial one.
    let steps = || aborted.iter().chain(&drafts).flat_map(|(draft, _)| &draft.steps);
    if steps().any(|step| matches!(step, MicroOpInput::Write { value: Value::Int(0), .. })) {
        let written = BTreeSet::from_iter(steps().filter_map(|step| match step {
            MicroOpInput::Write { key, value } => Some((key, value)),
            _ => None,
        }));
        let is_explained = |step: &MicroOpInput| match step {
            MicroOpInput::Read { key, seen: Some(value) } => {
                *value == Value::Int(0) || written.contains(&(key, value))
            }
            _ => true,
        };
        if steps().all(is_explained) {
            conventions.initial = InitialValue::InferredFromReads;
        }
    }

    let mut transactions =
        TransactionCollector::new(Some(KeyDataType::Registers), override_initial_value(conventions, options));
    for (draft, line) in aborted.into_iter().chain(drafts) {
        transactions.add_transaction(draft, OperationFileMetadata::for_single_line(line))?;
    }
    build_history_without_timestamps(Format::Plume, options, transactions, sessions.min(1 << 20))
}

/// Reads the text format of the dbcop checker. In `[x:=1 y==2 z==?]`, a transaction writes 1 to x, reads 2 from y and reads z's
/// initial value; a trailing `!` means that it aborted. `---` ends a session, and `//` starts a comment. A read of 0 is also a
/// read of the initial value, unless some transaction writes 0 to that key.
pub(super) fn read_dbcop_text(
    source: &mut ByteSource<'_>,
    options: &HistoryReadOptions,
) -> Result<ImportedHistory, ReadError> {
    const EXPECTED_LINE_SYNTAX_HINT: &str =
        "transactions such as `[x:=1 y==2 z==?]`, or `---` after a session";
    let mut drafts = Vec::new();
    let mut interner = ValueInterner::default();
    let mut session = 0;
    source.for_each_line(|line, text| {
        let mut text = text.trim();
        if text.starts_with("//") {
            return Ok(());
        }
        if text.bytes().all(|byte| byte == b'-') {
            session += 1;
            return Ok(());
        }
        while !text.is_empty() {
            let wrong = || bad_line_error(line, EXPECTED_LINE_SYNTAX_HINT, text);
            let (steps, rest) =
                text.strip_prefix('[').and_then(|rest| rest.split_once(']')).ok_or_else(wrong)?;
            let steps: Option<Vec<MicroOpInput>> = steps
                .split_ascii_whitespace()
                .map(|step| parse_dbcop_micro_op(&mut interner, step))
                .collect();
            let steps = steps.ok_or_else(wrong)?;
            let (outcome, rest) = match rest.strip_prefix('!') {
                Some(rest) => (Outcome::Failed, rest),
                None => (Outcome::Ok, rest),
            };
            text = rest.trim_start();
            let draft = TransactionInput {
                label: line,
                process: session,
                outcome,
                steps,
                ..TransactionInput::default()
            };
            drafts.push((draft, OperationFileMetadata::for_single_line(line)));
        }
        Ok(())
    })?;
    let transactions = collect_dbcop_transactions(drafts, options)?;
    build_history_without_timestamps(Format::DbcopText, options, transactions, session + 1)
}

fn parse_dbcop_micro_op(interner: &mut ValueInterner, step: &str) -> Option<MicroOpInput> {
    if let Some((key, value)) = step.split_once(":=") {
        return Some(MicroOpInput::Write {
            key: parse_integer_or_name(interner, key),
            value: parse_integer_or_name(interner, value),
        });
    }
    let (key, value) = step.split_once("==")?;
    let seen = if value == "?" { Value::Nil } else { parse_integer_or_name(interner, value) };
    (!key.is_empty())
        .then(|| MicroOpInput::Read { key: parse_integer_or_name(interner, key), seen: Some(seen) })
}

/// Collects the transactions of a dbcop history. In dbcop, a key's initial version is 0, so a read of 0 becomes a read of nil
/// unless some transaction writes 0 to that key.
pub(super) fn collect_dbcop_transactions(
    mut drafts: Vec<(TransactionInput, OperationFileMetadata)>,
    options: &HistoryReadOptions,
) -> Result<TransactionCollector, ReadError> {
    let zero = Value::Int(0);
    let mut written = std::collections::BTreeSet::new();
    for (draft, _) in &drafts {
        written.extend(draft.steps.iter().filter_map(|step| match step {
            MicroOpInput::Write { key, value } if *value == zero => Some(key.clone()),
            _ => None,
        }));
    }
    let conventions = override_initial_value(HistoryFormatAssumptions::dbcop(), options);
    let mut transactions = TransactionCollector::new(Some(KeyDataType::Registers), conventions);
    for (mut draft, origin) in drafts.drain(..) {
        for step in &mut draft.steps {
            if let MicroOpInput::Read { key, seen: Some(seen) } = step
                && *seen == zero
                && !written.contains(key)
            {
                *seen = Value::Nil;
            }
        }
        transactions.add_transaction(draft, origin)?;
    }
    Ok(transactions)
}
