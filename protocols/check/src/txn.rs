//! Converts a run's history, in which each transaction is one `txn` operation, into the isolation checker's input.

use std::sync::Arc;

use crate::history::History;
use crate::isolation::{
    EventPositionAndTimestamp, HistoryFormatAssumptions, KeyDataType, MicroOpInput, TransactionHistory,
    TransactionHistoryBuilder, TransactionHistoryError, TransactionInput,
};
use crate::models::{MultiRegisterModel, RegisterCall, to_call_ignoring_outcome, to_call_unless_failed};
use crate::names::DataModelName;
use crate::value::Value;

/// Converts a history of `txn` operations into the isolation checker's input. Each operation is one whole transaction, as
/// [`MultiRegisterModel`] defines it. Keys hold lists if `model` is `ListAppend`, and registers otherwise.
pub(crate) fn to_transaction_history(
    history: &History,
    model: DataModelName,
) -> Result<TransactionHistory, TransactionHistoryError> {
    let objects =
        if model == DataModelName::ListAppend { KeyDataType::Lists } else { KeyDataType::Registers };
    let (mut builder, registers) = (
        TransactionHistoryBuilder::new(objects, HistoryFormatAssumptions::jepsen()),
        MultiRegisterModel::default(),
    );
    for operation in history.operations() {
        let call = to_call_unless_failed(&registers, operation)
            .or_else(|| to_call_ignoring_outcome(&registers, operation));
        let step = |(key, call): &(Arc<str>, RegisterCall)| {
            let key = Value::Text(Arc::clone(key));
            Some(match call {
                RegisterCall::Read(seen) => MicroOpInput::Read { key, seen: seen.clone() },
                RegisterCall::Write(value) => MicroOpInput::Write { key, value: value.clone() },
                RegisterCall::Append(value) => MicroOpInput::Append { key, value: value.clone() },
                _ => return None,
            })
        };
        let steps = call.iter().flat_map(|call| call.0.iter()).filter_map(step).collect();
        let draft = TransactionInput {
            label: operation.id,
            process: operation.process,
            began: Some(EventPositionAndTimestamp::at_position(operation.invoked)),
            ended: operation.completed.map(EventPositionAndTimestamp::at_position),
            outcome: operation.outcome,
            steps,
        };
        builder.add(&draft)?;
    }
    Ok(builder.finish())
}
