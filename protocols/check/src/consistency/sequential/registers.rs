//! Sequential consistency for registers in which each value is written once.
//!
//! With each operation as its own transaction, sequential consistency is strong session serializability. The
//! isolation checker therefore finds the order or shows that none exists.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::{OrderSearchStatus, ResumableOrderSearch};
use crate::history::{History, Operation, Outcome};
use crate::intern::InternMap;
use crate::isolation::{
    self, HistoryFormatAssumptions, IsolationCheck, KeyDataType, MicroOpInput, Model, RequestedModels,
    TransactionHistory, TransactionHistoryBuilder, TransactionInput, WitnessOrder,
};
use crate::models::{RegisterCall, SingleValueModel, to_call_ignoring_outcome, to_call_unless_failed};
use crate::value::Value;

/// The sequential consistency check of one register history.
pub(super) struct RegisterSequentialConsistencyCheck {
    status: OrderSearchStatus,
    isolation_check: Option<IsolationCheck>,
    /// Each operation is checked as its own transaction. This maps each transaction's number to the operation's history index.
    op_index_by_txn: Vec<u32>,
}

impl RegisterSequentialConsistencyCheck {
    pub(super) fn new(history: &History, max_bytes: u64) -> Self {
        match applied_operations_as_transactions(history) {
            Ok((transactions, op_index_by_txn)) => {
                let goal = RequestedModels::One(Model::StrongSessionSerializable);
                let examination =
                    IsolationCheck::new(Arc::new(transactions), goal, u64::MAX).with_memory_limit(max_bytes);
                Self {
                    status: OrderSearchStatus::Running,
                    isolation_check: Some(examination),
                    op_index_by_txn,
                }
            }
            Err(status) => Self { status, isolation_check: None, op_index_by_txn: Vec::new() },
        }
    }
}

impl ResumableOrderSearch for RegisterSequentialConsistencyCheck {
    fn answer(&self) -> &OrderSearchStatus {
        &self.status
    }

    fn work(&mut self, budget: &mut u64) {
        let Some(examination) =
            self.isolation_check.as_mut().filter(|_| self.status == OrderSearchStatus::Running)
        else {
            return;
        };
        examination.advance_with_budget(budget);
        let Some(report) = examination.report() else { return };
        self.status = match report.verdict_for(Model::StrongSessionSerializable) {
            isolation::ModelVerdict::Holds(WitnessOrder::Order(order) | WitnessOrder::Snapshots(order)) => {
                OrderSearchStatus::Holds(
                    order.iter().map(|number| self.op_index_by_txn[*number as usize]).collect(),
                )
            }
            isolation::ModelVerdict::Broken(_) => OrderSearchStatus::Violated,
            isolation::ModelVerdict::Undecided(_) => OrderSearchStatus::LimitExceeded,
        };
    }
}

/// What one operation of a register history read and wrote. Each value ID is an index into [`WritersByKeyAndValue`].
struct RegisterAccess {
    op_index: usize,
    key: Value,
    read_value_id: Option<usize>,
    written_value_id: Option<usize>,
}

/// Maps each (key, value) pair to the history indexes of the operations that may have written that value to that key.
type WritersByKeyAndValue = InternMap<(Value, Value), Vec<usize>>;

/// Turns each operation that definitely took effect into its own transaction. Returns the transactions and, for each, its
/// operation's history index. Returns `Err(Violated)` if a violation is evident without a search, and `Err(Unsupported)` if the
/// history cannot be checked this way, for example because it has appends.
fn applied_operations_as_transactions(
    history: &History,
) -> Result<(TransactionHistory, Vec<u32>), OrderSearchStatus> {
    let operations = history.operations();
    let mut writers = WritersByKeyAndValue::default();
    let mut accesses: Vec<RegisterAccess> = Vec::new();
    for (op_index, operation) in operations.iter().enumerate() {
        let call = if has_definite_outcome(operation) {
            to_call_unless_failed(&SingleValueModel::KeyValue, operation)
        } else {
            to_call_ignoring_outcome(&SingleValueModel::KeyValue, operation)
        };
        match &call {
            None | Some(RegisterCall::Read(None)) => continue,
            // The value that it found is unknown.
            Some(RegisterCall::Refused { .. } | RegisterCall::Append(_)) => {
                return Err(OrderSearchStatus::Unsupported);
            }
            Some(RegisterCall::Mismatch { expected, seen }) if expected == seen => {
                return Err(OrderSearchStatus::Violated);
            }
            Some(_) => {}
        }
        let key = operation.key.clone().map_or(Value::Nil, Value::Text);
        let mut number = |value: &Value| {
            let entry = writers.entry((key.clone(), value.clone()));
            let number = entry.index();
            entry.or_default();
            number
        };
        let read_value_id = call.as_ref().and_then(RegisterCall::observed_value).map(&mut number);
        let written_value_id = call.as_ref().and_then(RegisterCall::written_value).map(number);
        if let Some(written_value_id) = written_value_id {
            writers[written_value_id].push(op_index);
        }
        accesses.push(RegisterAccess { op_index, key, read_value_id, written_value_id });
    }
    let certain = find_definitely_applied_operations(operations, &accesses, &writers)?;
    let mut builder =
        TransactionHistoryBuilder::new(KeyDataType::Registers, HistoryFormatAssumptions::jepsen());
    let mut op_indexes = Vec::new();
    let mut last: BTreeMap<u64, &Operation> = BTreeMap::new();
    for RegisterAccess { op_index, key, read_value_id, written_value_id } in
        accesses.into_iter().filter(|access| certain[access.op_index])
    {
        let operation = &operations[op_index];
        if last
            .insert(operation.process, operation)
            .is_some_and(|last| !last.precedes_in_real_time(operation))
        {
            // Overlapping operations, or one after an indeterminate one, have no session order.
            return Err(OrderSearchStatus::Unsupported);
        }
        let value =
            |number: usize| writers.get_index(number).map_or(Value::Nil, |((_, value), _)| value.clone());
        let read = read_value_id
            .map(|read_value_id| MicroOpInput::Read { key: key.clone(), seen: Some(value(read_value_id)) });
        let write = written_value_id
            .map(|written_value_id| MicroOpInput::Write { key: key.clone(), value: value(written_value_id) });
        let steps = read.into_iter().chain(write).collect();
        let draft = TransactionInput {
            process: operation.process,
            outcome: Outcome::Ok,
            steps,
            ..TransactionInput::default()
        };
        builder.add(&draft).map_err(|_| OrderSearchStatus::LimitExceeded)?;
        op_indexes.push(op_index as u32);
    }
    Ok((builder.finish(), op_indexes))
}

fn has_definite_outcome(operation: &Operation) -> bool {
    matches!(operation.outcome, Outcome::Ok | Outcome::Failed)
}

/// Returns a flag for each operation that says whether it definitely took effect. It did if it is in `accesses` and has a
/// definite outcome, or if another operation that definitely took effect read its value. Returns `Err(Violated)` if a value that
/// was read was never written, and `Err(Unsupported)` if several writes could have produced it.
fn find_definitely_applied_operations(
    operations: &[Operation],
    accesses: &[RegisterAccess],
    writers: &WritersByKeyAndValue,
) -> Result<Vec<bool>, OrderSearchStatus> {
    let mut certain = vec![false; operations.len()];
    let mut saw_of = vec![None; operations.len()];
    accesses.iter().for_each(|access| saw_of[access.op_index] = access.read_value_id);
    let answered = accesses
        .iter()
        .map(|access| access.op_index)
        .filter(|op_index| has_definite_outcome(&operations[*op_index]));
    let mut worklist: Vec<usize> = answered.collect();
    while let Some(op_index) = worklist.pop() {
        if std::mem::replace(&mut certain[op_index], true) {
            continue;
        }
        let Some(((_, value), writers)) = saw_of[op_index].and_then(|saw| writers.get_index(saw)) else {
            continue;
        };
        match (writers.as_slice(), *value == Value::Nil) {
            ([], true) => {}
            ([], false) => return Err(OrderSearchStatus::Violated),
            ([one], false) => worklist.push(*one),
            // The writer is ambiguous.
            _ => return Err(OrderSearchStatus::Unsupported),
        }
    }
    Ok(certain)
}
