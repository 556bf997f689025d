//! Detects vacuous histories. If nothing was read, every guarantee holds trivially, which says nothing about the
//! system.

use std::collections::BTreeSet;

use crate::history::{Operation, Outcome};
use crate::isolation::{MicroOp, ReadResult};
use crate::models::{MultiRegisterModel, RegisterCall, to_call_unless_failed};
use crate::names::DataModelName;
use crate::read::{HistoryContents, ImportedHistory};
use crate::value::Value;
use crate::versioned;

/// Whether any response in the history reveals something about the stored data, as a successful read does. If none does, the
/// history satisfies consistency guarantees only vacuously.
pub(super) fn responses_could_reveal_violation(imported: &ImportedHistory) -> bool {
    match &imported.subject {
        HistoryContents::Objects(history) => history
            .operations()
            .iter()
            .any(|operation| outcome_depends_on_object_state(imported.model, operation)),
        HistoryContents::Transactions(history) => (0..history.len()).any(|op_index| {
            history.outcome_of(op_index) == Outcome::Ok
                && history
                    .micro_ops(op_index)
                    .any(|mop| matches!(mop, MicroOp::Read { seen, .. } if seen != ReadResult::Unknown))
        }),
    }
}

/// Whether a counter's history has a successful addition but no read at all, not even a failed one. Jepsen's counter checker
/// accepts such a history.
pub(super) fn has_counter_updates_without_reads(imported: &ImportedHistory) -> bool {
    let HistoryContents::Objects(history) = &imported.subject else { return false };
    history.operations().iter().any(|operation| operation.outcome == Outcome::Ok)
        && !history.operations().iter().any(is_read)
}

/// Whether the history has writes, but its reads are too uninformative to detect a lost one. That is the case if every read
/// returned nothing (such as nil or an empty list) and began before any write was acknowledged. Always false unless the history
/// is of sets or registers.
pub(super) fn reads_cannot_reveal_lost_write(imported: &ImportedHistory) -> bool {
    let HistoryContents::Objects(history) = &imported.subject else { return false };
    if imported.model != DataModelName::Set && !imported.model.is_register_like() {
        return false;
    }
    let operations = history.operations().get(imported.synthetic_operations as usize..).unwrap_or_default();
    let writes = || operations.iter().filter(|operation| !is_read(operation));
    let acknowledged = writes()
        .filter(|operation| operation.outcome == Outcome::Ok)
        .filter_map(|operation| operation.completed)
        .min();
    let shows_something = |operation: &Operation| match (&*operation.function, operation.output.first()) {
        ("contains", Some(Value::Int(0))) | (_, Some(Value::Nil)) => false,
        ("contains", Some(Value::Word(word))) => **word != *"false",
        (_, Some(Value::List(items))) => !items.is_empty(),
        _ => true,
    };
    let could_show_loss = |operation: &Operation| {
        outcome_depends_on_object_state(imported.model, operation)
            && (shows_something(operation) || acknowledged.is_some_and(|at| at < operation.invoked))
    };
    writes().next().is_some() && !operations.iter().any(could_show_loss)
}

/// Whether no bank has two successful reads. A file does not state the initial total, so one read has nothing to be compared with.
pub(super) fn has_no_totals_to_compare(imported: &ImportedHistory) -> bool {
    let HistoryContents::Objects(history) = &imported.subject else { return false };
    let mut banks = BTreeSet::new();
    let mut reads = history
        .operations()
        .iter()
        .filter(|operation| is_read(operation) && operation.outcome == Outcome::Ok);
    reads.all(|read| banks.insert(&read.key))
}

fn is_read(operation: &Operation) -> bool {
    matches!(&*operation.function, "read" | "get" | "contains" | versioned::GET)
}

/// Whether an operation's outcome reveals anything about its object's state. The acknowledgement of a write does not.
fn outcome_depends_on_object_state(model: DataModelName, operation: &Operation) -> bool {
    match (model, operation.output.first()) {
        (DataModelName::MultiRegister, _) if operation.function == "txn" => {
            let steps = to_call_unless_failed(&MultiRegisterModel::default(), operation);
            return steps.is_some_and(|steps| {
                steps.0.iter().any(|(_, call)| matches!(call, RegisterCall::Read(Some(_))))
            });
        }
        // A read without accounts only says something next to a read that has some.
        (DataModelName::Bank, Some(Value::Nil)) => return false,
        (DataModelName::Bank, Some(Value::Map(accounts))) if accounts.is_empty() => return false,
        (DataModelName::Bank, Some(Value::List(accounts))) if accounts.is_empty() => return false,
        _ => {}
    }
    let outcome_reveals_state = match &*operation.function {
        // Its failure reveals that the register held a different value.
        "compare-and-set" => matches!(operation.outcome, Outcome::Ok | Outcome::Failed),
        versioned::PUT if operation.outcome == Outcome::Failed => !operation.output.is_empty(),
        versioned::PUT | "cas" | "acquire" | "release" | "lock" | "unlock" => {
            operation.outcome == Outcome::Ok
        }
        _ => false,
    };
    outcome_reveals_state || operation.outcome == Outcome::Ok && !operation.output.is_empty()
}
