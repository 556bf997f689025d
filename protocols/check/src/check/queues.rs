//! At-least-once delivery for queues, as in Jepsen's `total-queue`: an element may be delivered twice or out of order, but every
//! acknowledged element must come out.

use std::collections::BTreeSet;

use super::{Counterexample, CounterexampleOperation, GuaranteeResult, GuaranteeWitness};
use crate::history::{History, Operation, Outcome};
use crate::names::Guarantee;
use crate::read::ImportedHistory;
use crate::value::Value;

/// Whether `operation` left the queue empty.
fn empties_queue(operation: &Operation) -> bool {
    operation.outcome == Outcome::Ok
        && (operation.function == "drain" && !operation.output.is_empty()
            || operation.function == "dequeue" && operation.output.first() == Some(&Value::Nil))
}

/// The last operation that left the queue empty, with its index.
fn last_emptying(history: &History) -> Option<(u32, &Operation)> {
    (0..).zip(history.operations()).filter(|(_, operation)| empties_queue(operation)).last()
}

/// Whether the history ends with a drain, and shows the result of every removal.
pub(super) fn is_drained(history: &History) -> bool {
    let operations = history.operations();
    last_emptying(history).is_some_and(|(_, last)| {
        last.function == "drain"
            && operations.iter().all(|it| !is_acknowledged_enqueue(it) || it.completed < Some(last.invoked))
    }) && !operations.iter().any(is_unknown_removal)
}

fn is_acknowledged_enqueue(operation: &Operation) -> bool {
    operation.function == "enqueue" && operation.outcome == Outcome::Ok
}

fn is_unknown_removal(operation: &Operation) -> bool {
    operation.function != "enqueue" && operation.outcome != Outcome::Failed && operation.output.is_empty()
}

pub(super) fn check_at_least_once(imported: &ImportedHistory, history: &History) -> GuaranteeResult {
    let operations = history.operations();
    let mut delivered: BTreeSet<&Value> = BTreeSet::new();
    for operation in operations.iter().filter(|operation| operation.outcome == Outcome::Ok) {
        match (&*operation.function, operation.output.first()) {
            ("drain", Some(Value::List(items))) => delivered.extend(items.iter()),
            ("dequeue", Some(item)) => _ = delivered.insert(item),
            _ => {}
        }
    }
    let is_missing = |operation: &Operation| {
        is_acknowledged_enqueue(operation)
            && operation.input.first().is_some_and(|item| !delivered.contains(item))
    };
    let missing: Vec<(u32, &Operation)> = (0..).zip(operations).filter(|(_, it)| is_missing(it)).collect();
    if missing.is_empty() {
        let witness =
            GuaranteeWitness::from_description("Every acknowledged element was delivered at least once.");
        return GuaranteeResult::satisfied_with_witness(Guarantee::NoLostWrite, witness);
    }
    let undecided = |reason| GuaranteeResult::undecided_because(Guarantee::NoLostWrite, reason);
    let emptying = last_emptying(history);
    let was_due =
        |operation: &Operation| emptying.is_some_and(|(_, last)| operation.completed < Some(last.invoked));
    let due: Vec<_> = missing.iter().filter(|(_, operation)| was_due(operation)).collect();
    let (Some((last, _)), Some((index, enqueue))) = (emptying, due.first()) else {
        return undecided("some elements may still be in the queue; end the test with a drain");
    };
    // Each dequeue with an unknown result may have taken one element, and such a drain any number.
    let capacity = |operation: &Operation| if operation.function == "drain" { due.len() } else { 1 };
    let unknown_removals = || (0..).zip(operations).filter(|(_, operation)| is_unknown_removal(operation));
    let excused: usize = unknown_removals().map(|(_, operation)| capacity(operation)).sum();
    if excused >= due.len() {
        return undecided("a dequeue or a drain with an unknown result may have taken the missing elements");
    }

    // The proof needs one more missing element than the unknown removals can account for.
    let describe = |index| CounterexampleOperation::from_history_index(imported, index);
    let enqueues = due[..=excused].iter().map(|(index, _)| *index);
    let proof: BTreeSet<u32> =
        enqueues.chain(unknown_removals().map(|(index, _)| index)).chain([last]).collect();
    let which = if excused == 0 { "that enqueue" } else { "these enqueues" };
    let mut because = vec![
        format!("{} emptied the queue after {which} had completed.", describe(last).client),
        format!("Acknowledged elements that no response contains: {}.", due.len()),
    ];
    let sentence = if excused == 0 {
        let element = enqueue.input.first().map(ToString::to_string).unwrap_or_default();
        let client = describe(*index).client;
        format!("{client}'s enqueue of {element} was acknowledged, but the element was never delivered.")
    } else {
        because.push(format!("Dequeues with an unknown result can have taken at most {excused} of them."));
        "An acknowledged element was never delivered.".to_owned()
    };
    let evidence =
        Counterexample { sentence, because, operations: proof.into_iter().map(describe).collect() };
    GuaranteeResult::violated(Guarantee::NoLostWrite, evidence)
}
