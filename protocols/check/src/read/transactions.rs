//! Assembles transactions from their events.
//!
//! A transaction is added to the history when it completes, so only pending ones are held in uncompressed form. The
//! first step that appends, writes or returns a value decides whether keys hold lists or registers.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::english::pluralize;
use crate::history::Outcome;
use crate::isolation::history::FIRST_ID_FOR_UNNUMBERED_PROCESSES;
use crate::isolation::{
    EventPositionAndTimestamp, HistoryFormatAssumptions, InitialValue, KeyDataType, MicroOpInput,
    TransactionHistory as History, TransactionHistoryBuilder, TransactionHistoryError, TransactionInput,
};
use crate::value::Value;
use text::shorten;

use super::MAX_OPERATIONS;
use super::error::{ReadError, ReadErrorCause};
use super::event::{EventType, RawEvent};
use super::initial_value::starts_at_zero;
use super::origin::OperationFileMetadata;
use super::pairing::{InvocationMatcher, ProcessIdInFile, ProcesslessPairingKey};
use super::value_arena::{ParsedValueKind, ParsedValueRef};
use super::values::ValueInterner;

/// Builds a transaction history while a file is read. It accepts either whole transactions, or invocation and completion events,
/// which it pairs up.
#[derive(Debug)]
pub(crate) struct TransactionCollector {
    format_assumptions: HistoryFormatAssumptions,
    builder: Option<TransactionHistoryBuilder>,
    /// Transactions that are held back until it is known whether keys hold lists or registers.
    transactions_awaiting_data_type: Vec<(TransactionInput, OperationFileMetadata)>,
    pending_transaction_slots: Vec<(TransactionInput, OperationFileMetadata)>,
    /// The indices in `pending_transaction_slots` that can be reused, because their transactions have completed.
    free_pending_slot_indices: Vec<u32>,
    transaction_origins: Vec<OperationFileMetadata>,
    /// Whether transactions use `:read` and `:write` instead of `:r` and `:w`, as in Knossos's multi-register tests. All
    /// transactions are then buffered until the end of the file, which shows whether [the keys start at 0](starts_at_zero).
    uses_knossos_micro_op_names: bool,
    /// Whether the user has named the initial value.
    pub(super) is_initial_value_given: bool,
    /// The display names of the processes that have no usable number in the file, by the ID that [`history_process_id`] gave them.
    process_names: BTreeMap<u64, Arc<str>>,
}

impl TransactionCollector {
    /// Creates an empty collector. `data_type` says whether keys hold lists or registers; if it is `None`, that is inferred from
    /// the transactions.
    pub(crate) fn new(data_type: Option<KeyDataType>, format_assumptions: HistoryFormatAssumptions) -> Self {
        let builder =
            data_type.map(|data_type| TransactionHistoryBuilder::new(data_type, format_assumptions.clone()));
        Self {
            format_assumptions,
            builder,
            transactions_awaiting_data_type: Vec::new(),
            pending_transaction_slots: Vec::new(),
            free_pending_slot_indices: Vec::new(),
            transaction_origins: Vec::new(),
            uses_knossos_micro_op_names: false,
            is_initial_value_given: false,
            process_names: BTreeMap::new(),
        }
    }

    /// Records a transaction's invocation or completion, whose `:value` lists its reads, writes and appends. `position` is the
    /// event's index in the history.
    ///
    /// # Errors
    /// If the event contradicts an earlier one, or its `:value` is not such a list.
    pub(crate) fn add_event(
        &mut self,
        matcher: &mut InvocationMatcher,
        interner: &mut ValueInterner,
        event: &RawEvent<'_>,
        process_id: &ProcessIdInFile,
        position: u64,
    ) -> Result<(), ReadError> {
        let line = event.line;
        let client =
            event.client.and_then(ParsedValueRef::as_keyword_name).map(|name| interner.intern_text(name));
        let indices = matcher.assign_process_indices(process_id, client.as_ref());
        let moment = Some(EventPositionAndTimestamp { at: position, time: event.timestamp_nanos });
        if self.builder.is_none() && !self.is_initial_value_given {
            self.uses_knossos_micro_op_names |= event.value.is_some_and(has_knossos_micro_op_names);
        }
        if event.kind == EventType::Invoke {
            let slot_index = self.free_pending_slot_indices.pop().unwrap_or_else(|| {
                self.pending_transaction_slots
                    .push((TransactionInput::default(), OperationFileMetadata::new(line, None, None)));
                self.pending_transaction_slots.len() as u32 - 1
            });
            let (draft, origin) = &mut self.pending_transaction_slots[slot_index as usize];
            *origin = OperationFileMetadata::new(line, event.jepsen_index, event.timestamp_nanos);
            draft.label = event.jepsen_index.and_then(|index| u64::try_from(index).ok()).unwrap_or(position);
            draft.process = history_process_id(&mut self.process_names, process_id, indices.process_index);
            (draft.began, draft.ended, draft.outcome) = (moment, None, Outcome::Pending);
            parse_micro_ops(event, interner, &mut draft.steps)?;
            return matcher.record_invocation(process_id, indices, line, slot_index, || {
                match_key_for_anonymous_txn(&self.pending_transaction_slots[slot_index as usize].0)
            });
        }
        let mut lone = TransactionInput::default();
        // A failure's value may be an arbitrary error message, but a success must list its steps.
        if event.kind == EventType::Ok || event.value.is_some_and(is_micro_op_list) {
            parse_micro_ops(event, interner, &mut lone.steps)?;
        }
        let open = matcher
            .match_completion(process_id, indices, line, position, || match_key_for_anonymous_txn(&lone))?;
        let (mut draft, mut origin) = match open {
            Some(slot_index) => {
                self.free_pending_slot_indices.push(slot_index);
                let (draft, origin) = &mut self.pending_transaction_slots[slot_index as usize];
                (std::mem::take(draft), *origin)
            }
            None => {
                lone.label =
                    event.jepsen_index.and_then(|index| u64::try_from(index).ok()).unwrap_or(position);
                lone.process = history_process_id(&mut self.process_names, process_id, indices.process_index);
                (
                    std::mem::take(&mut lone),
                    OperationFileMetadata::new(line, event.jepsen_index, event.timestamp_nanos),
                )
            }
        };
        // Anonymous events are matched by their contents, so there is nothing to compare.
        if event.kind == EventType::Ok && open.is_some() && *process_id != ProcessIdInFile::Anonymous {
            check_response_matches_request(&draft.steps, &lone.steps).map_err(|because| {
                ReadError::on_line(
                    line,
                    ReadErrorCause::OtherAnswer { since: origin.invocation_line(), because },
                )
            })?;
        }
        // A transaction that did not commit may list only the steps that it got through.
        if !lone.steps.is_empty() && (event.kind == EventType::Ok || lone.steps.len() >= draft.steps.len()) {
            draft.steps = lone.steps;
        }
        draft.ended = moment;
        draft.outcome = event.kind.outcome();
        origin.record_completion(line, event.timestamp_nanos);
        self.add_transaction(draft, origin)
    }

    /// Adds a complete transaction.
    ///
    /// # Errors
    /// If it is inconsistent with the earlier ones.
    pub(crate) fn add_transaction(
        &mut self,
        draft: TransactionInput,
        origin: OperationFileMetadata,
    ) -> Result<(), ReadError> {
        if self.transaction_origins.len() as u64 >= MAX_OPERATIONS {
            return Err(ReadError::on_line(
                origin.invocation_line(),
                ReadErrorCause::TooMany(MAX_OPERATIONS),
            ));
        }
        if self.builder.is_none() {
            let held = draft.steps.iter().find_map(implied_data_type);
            let Some(data_type) = held.filter(|_| !self.uses_knossos_micro_op_names) else {
                self.transactions_awaiting_data_type.push((draft, origin));
                return Ok(());
            };
            self.start_history_builder(data_type)?;
        }
        self.add_to_builder(&draft, origin)
    }

    fn start_history_builder(&mut self, data_type: KeyDataType) -> Result<(), ReadError> {
        let steps = self.transactions_awaiting_data_type.iter().flat_map(|(draft, _)| &draft.steps);
        let values_read = steps.filter_map(|step| match step {
            MicroOpInput::Read { seen, .. } => seen.clone(),
            _ => None,
        });
        if self.uses_knossos_micro_op_names
            && data_type == KeyDataType::Registers
            && self.format_assumptions.initial == InitialValue::Empty
            && starts_at_zero(values_read)
        {
            self.format_assumptions.initial = InitialValue::Written(Value::Int(0));
        }
        self.builder = Some(TransactionHistoryBuilder::new(data_type, self.format_assumptions.clone()));
        for (draft, origin) in std::mem::take(&mut self.transactions_awaiting_data_type) {
            self.add_to_builder(&draft, origin)?;
        }
        Ok(())
    }

    fn add_to_builder(
        &mut self,
        draft: &TransactionInput,
        origin: OperationFileMetadata,
    ) -> Result<(), ReadError> {
        let Some(builder) = &mut self.builder else { return Ok(()) };
        builder.add(draft).map_err(|error| bad_transaction_error(error, origin))?;
        self.transaction_origins.push(origin);
        Ok(())
    }

    /// Finishes the history, including the transactions that never completed. Returns it with each transaction's location in the
    /// file.
    ///
    /// # Errors
    /// If a transaction that was still buffered is invalid, for example because it overlaps another of the same process.
    pub(crate) fn into_history_and_sources(
        mut self,
    ) -> Result<(History, Vec<OperationFileMetadata>), ReadError> {
        let mut free = std::mem::take(&mut self.free_pending_slot_indices);
        free.sort_unstable();
        let open = std::mem::take(&mut self.pending_transaction_slots);
        for (slot_index, (draft, origin)) in open.into_iter().enumerate() {
            if free.binary_search(&(slot_index as u32)).is_err() {
                self.add_transaction(draft, origin)?;
            }
        }
        if self.builder.is_none() {
            let mut steps = self.transactions_awaiting_data_type.iter().flat_map(|(draft, _)| &draft.steps);
            // If nothing was ever read or written, either kind of object will do.
            self.start_history_builder(steps.find_map(implied_data_type).unwrap_or(KeyDataType::Registers))?;
        }
        let builder = self.builder.unwrap_or_else(|| {
            TransactionHistoryBuilder::new(KeyDataType::Registers, self.format_assumptions)
        });
        let mut history = builder.finish();
        history.set_process_names(self.process_names);
        Ok((history, self.transaction_origins))
    }
}

fn bad_transaction_error(error: TransactionHistoryError, origin: OperationFileMetadata) -> ReadError {
    ReadError::on_line(origin.invocation_line(), ReadErrorCause::BadTransaction(error.to_string()))
}

/// Returns the numeric ID that a process has in the transaction history. A process keeps its number from the file if that is in
/// `0..FIRST_ID_FOR_UNNUMBERED_PROCESSES`. Any other process gets an ID above that range, and its display name, if it has one, is
/// added to `names`.
fn history_process_id(
    names: &mut BTreeMap<u64, Arc<str>>,
    id_in_file: &ProcessIdInFile,
    process_index: u32,
) -> u64 {
    let made = FIRST_ID_FOR_UNNUMBERED_PROCESSES + u64::from(process_index);
    match id_in_file {
        ProcessIdInFile::Number(own) if (0..FIRST_ID_FOR_UNNUMBERED_PROCESSES as i64).contains(own) => {
            return *own as u64;
        }
        ProcessIdInFile::Number(own) => drop(names.insert(made, Arc::from(format!("process {own}")))),
        ProcessIdInFile::Name(name) => drop(names.insert(made, Arc::clone(name))),
        ProcessIdInFile::Anonymous => {}
    }
    made
}

/// Checks that a transaction's completion lists the same steps as its invocation, apart from the values read. The error describes
/// the first difference.
fn check_response_matches_request(
    requested: &[MicroOpInput],
    returned: &[MicroOpInput],
) -> Result<(), String> {
    if requested.is_empty() || returned.is_empty() {
        return Ok(());
    }
    if requested.len() != returned.len() {
        return Err(format!(
            "the request has {requested_steps}, but the response has {returned_steps}",
            requested_steps = pluralize(requested.len() as u64, "step"),
            returned_steps = returned.len()
        ));
    }
    for (number, (requested, returned)) in (1..).zip(requested.iter().zip(returned)) {
        let fits = match (requested, returned) {
            (MicroOpInput::Read { key, .. }, MicroOpInput::Read { key: other, .. }) => key == other,
            (MicroOpInput::Append { key, value }, MicroOpInput::Append { key: other, value: given })
            | (MicroOpInput::Write { key, value }, MicroOpInput::Write { key: other, value: given }) => {
                key == other && (value == given || *value == Value::Nil)
            }
            _ => false,
        };
        if !fits {
            return Err(format!(
                "step {number} is {} in the request, but {} in the response",
                describe_micro_op(requested),
                describe_micro_op(returned)
            ));
        }
    }
    Ok(())
}

/// Formats one read, write or append of a transaction for an error message, such as `write 2 to x`.
fn describe_micro_op(step: &MicroOpInput) -> String {
    let said = match step {
        MicroOpInput::Read { key, .. } => format!("`read {key}`"),
        MicroOpInput::Append { key, value } => format!("`append {value} to {key}`"),
        MicroOpInput::Write { key, value } => format!("`write {value} to {key}`"),
    };
    if said.chars().count() <= 60 { said } else { shorten::to_fit(&said, 60) + "`" }
}

/// Returns the key that pairs a transaction's invocation with its completion when the events name no process. It consists of the
/// transaction's appends and writes.
fn match_key_for_anonymous_txn(draft: &TransactionInput) -> ProcesslessPairingKey {
    let written = draft.steps.iter().filter_map(|step| match step {
        MicroOpInput::Append { key, value } | MicroOpInput::Write { key, value } => {
            Some(Value::from(vec![key.clone(), value.clone()]))
        }
        MicroOpInput::Read { .. } => None,
    });
    (Arc::from(""), Value::from(written.collect::<Vec<_>>()))
}

/// Infers from one read, write or append whether the history's keys hold lists or registers. Returns `None` for a read of nil or
/// of an unknown value, which fits both.
fn implied_data_type(step: &MicroOpInput) -> Option<KeyDataType> {
    match step {
        MicroOpInput::Append { .. } => Some(KeyDataType::Lists),
        MicroOpInput::Write { .. } => Some(KeyDataType::Registers),
        MicroOpInput::Read { seen: Some(Value::List(_)), .. } => Some(KeyDataType::Lists),
        MicroOpInput::Read { seen: None | Some(Value::Nil), .. } => None,
        MicroOpInput::Read { .. } => Some(KeyDataType::Registers),
    }
}

/// Whether a value is a list of a transaction's reads, writes and appends (micro-operations), such as `[[:r :x nil] [:w :y 2]]`.
/// An empty list qualifies.
pub(crate) fn is_micro_op_list(value: ParsedValueRef<'_>) -> bool {
    value.kind() == ParsedValueKind::List
        && value.children().all(|part| {
            let mut items = part.children();
            part.kind() == ParsedValueKind::List
                && items.next().and_then(ParsedValueRef::as_keyword_name).is_some_and(is_micro_op_name)
                && matches!(items.count(), 1 | 2)
        })
}

fn has_knossos_micro_op_names(value: ParsedValueRef<'_>) -> bool {
    value.children().any(|part| {
        matches!(part.children().next().and_then(ParsedValueRef::as_text), Some(":read" | ":write"))
    })
}

fn is_micro_op_name(name: &str) -> bool {
    matches!(name, "r" | "read" | "w" | "write" | "append" | "a")
}

/// Parses the reads, writes and appends in a transaction event's value, and replaces the contents of `steps` with them.
fn parse_micro_ops(
    event: &RawEvent<'_>,
    interner: &mut ValueInterner,
    steps: &mut Vec<MicroOpInput>,
) -> Result<(), ReadError> {
    steps.clear();
    let Some(value) = event.value.filter(|value| !value.is_nil()) else { return Ok(()) };
    let bad_step = |item: ParsedValueRef<'_>| {
        Err(ReadError::on_line(event.line, ReadErrorCause::BadMop(item.excerpt_for_error())))
    };
    if value.kind() != ParsedValueKind::List {
        return bad_step(value);
    }
    for part in value.children() {
        let mut items =
            if part.kind() == ParsedValueKind::List { part.children() } else { return bad_step(part) };
        let (Some(name), Some(key)) = (items.next().and_then(ParsedValueRef::as_keyword_name), items.next())
        else {
            return bad_step(part);
        };
        let given = items.next();
        if items.next().is_some() {
            return bad_step(part);
        }
        let key = interner.intern_key(key);
        steps.push(match (name, given) {
            ("append" | "a", Some(value)) => {
                MicroOpInput::Append { key, value: interner.intern_value(value) }
            }
            ("w" | "write", Some(value)) => MicroOpInput::Write { key, value: interner.intern_value(value) },
            // Only a successful completion has read results.
            ("r" | "read", Some(value)) if event.kind == EventType::Ok => {
                MicroOpInput::Read { key, seen: Some(interner.convert_without_interning_root(value)) }
            }
            ("r" | "read", _) => MicroOpInput::Read { key, seen: None },
            _ => return bad_step(part),
        });
    }
    Ok(())
}
