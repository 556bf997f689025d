//! A proof lists every operation that it relies on: those operations alone must violate the guarantee too.

use check::check::{Counterexample, GuaranteeResult, HistoryCheck, HistoryCheckOptions};
use check::read::{HistoryReadOptions, read_history_from_bytes};
use std::collections::BTreeSet;

use crate::common::Random;

/// One operation of a sequential history, as its two lines of EDN.
fn operation(process: u64, function: &str, request: &str, outcome: &str, response: &str) -> String {
    let line =
        |kind, value| format!("{{:process {process}, :type :{kind}, :f :{function}, :value {value}}}\n");
    line("invoke", request) + &line(outcome, response)
}

fn results(history: &[String], model: &str) -> Vec<GuaranteeResult> {
    let options = HistoryReadOptions { model: Some(model.parse().unwrap()), ..Default::default() };
    let imported = read_history_from_bytes("", history.concat().as_bytes(), &options).unwrap();
    let mut checking = HistoryCheck::new(imported, &HistoryCheckOptions::default()).unwrap();
    while !checking.advance(100_000) {}
    checking.guarantee_results()
}

fn proof(history: &[String], model: &str, guarantee: &str) -> Option<Counterexample> {
    results(history, model).into_iter().find(|result| result.guarantee.name() == guarantee)?.evidence
}

fn indexes(proof: &Counterexample) -> Vec<usize> {
    let mut indexes = Vec::from_iter(proof.operations.iter().map(|operation| operation.operation as usize));
    indexes.sort_unstable();
    indexes
}

fn random_kafka_history(random: &mut Random) -> Vec<String> {
    let mut processes = [0, 1, 2];
    let mut next = |_| {
        let client = random.below(3) as usize;
        let process = processes[client];
        let outcome = ["ok", "ok", "ok", "fail", "info"][random.below(5) as usize];
        if outcome == "info" {
            processes[client] += 3;
        }

        let entries = Vec::from_iter((0..=random.below(2)).map(|_| (random.below(6), random.below(6))));
        let list = |each: &dyn Fn(u64, u64) -> String| {
            format!("[{}]", Vec::from_iter(entries.iter().map(|entry| each(entry.0, entry.1))).join(" "))
        };
        if random.percent(50) {
            let polled = list(&|offset, message| format!("[{offset} {message}]"));
            return operation(process, "txn", "[[:poll]]", outcome, &format!("[[:poll {{:x {polled}}}]]"));
        }
        let request = list(&|_, message| format!("[:send :x {message}]"));
        let with_offsets = list(&|offset, message| format!("[:send :x [{offset} {message}]]"));
        operation(
            process,
            "txn",
            &request,
            outcome,
            if random.percent(80) { &with_offsets } else { &request },
        )
    };
    (0..6).map(&mut next).collect()
}

#[test]
fn the_operations_of_a_kafka_proof_violate_its_guarantee_by_themselves() {
    let mut random = Random(7);
    let mut seen = BTreeSet::new();
    for _ in 0..testkit::pick_by_test_depth(150, 2_000) {
        let history = random_kafka_history(&mut random);
        for result in results(&history, "kafka") {
            let (guarantee, Some(evidence)) = (result.guarantee.name(), result.evidence) else { continue };
            let listed = Vec::from_iter(indexes(&evidence).into_iter().map(|index| history[index].clone()));
            assert!(proof(&listed, "kafka", guarantee).is_some(), "{}{evidence:#?}", history.concat());
            seen.insert(guarantee);
        }
    }
    assert!(seen.len() >= 12, "{seen:?}");
}

#[test]
fn an_aborted_poll_is_listed_with_the_offset_that_it_saw() {
    let history = [
        operation(0, "send", "[[:send 4 10]]", "ok", "[[:send 4 [0 10]]]"),
        operation(2, "poll", "[[:poll]]", "ok", "[[:poll {4 [[0 10]]}]]"),
        operation(1, "txn", "[[:poll]]", "fail", "[[:poll {4 [[7 10]]}]]"),
    ];
    let proof = proof(&history, "kafka", "no-duplicate").unwrap();
    assert_eq!(indexes(&proof), [0, 2]);
    assert!(proof.operations[1].label.contains("[7 10]"), "{proof:?}");
}

#[test]
fn a_wrong_sum_is_listed_with_the_additions_that_count() {
    let add = |process, amount, outcome| operation(process, "add", amount, outcome, amount);
    let history =
        [add(0, "1", "ok"), add(0, "2", "fail"), add(1, "4", "info"), operation(0, "read", "nil", "ok", "9")];
    assert_eq!(indexes(&proof(&history, "counter", "convergent").unwrap()), [0, 2, 3]);
}

#[test]
fn a_lost_element_is_listed_with_the_dequeues_that_may_have_taken_it() {
    let enqueue = |element| operation(0, "enqueue", element, "ok", element);
    let unknown = operation(1, "dequeue", "nil", "info", "nil");
    let history =
        [enqueue("1"), enqueue("2"), enqueue("3"), unknown, operation(0, "drain", "nil", "ok", "[]")];
    let imported = read_history_from_bytes("", history.concat().as_bytes(), &Default::default()).unwrap();
    let options =
        HistoryCheckOptions { guarantees: vec!["no-lost-write".parse().unwrap()], ..Default::default() };
    let mut checking = HistoryCheck::new(imported, &options).unwrap();
    while !checking.advance(100_000) {}
    assert_eq!(indexes(checking.guarantee_results()[0].evidence.as_ref().unwrap()), [0, 1, 3, 4]);
}
