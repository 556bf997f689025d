//! Any events in any order must give an error or a verdict, never a panic.

#![allow(clippy::unwrap_used)]

use check::{
    Invocation, LinearizabilityMonitor, LinearizabilityVerdict, Outcome, SingleValueModel, Value, Values,
};
use proptest::prelude::*;

#[derive(Clone, Debug)]
enum Fed {
    Invoke { at: u64, id: u64, function: &'static str, input: Vec<Value> },
    Complete { at: u64, id: u64, outcome: Outcome, output: Vec<Value> },
    Work(u64),
}

fn value() -> impl Strategy<Value = Value> {
    prop_oneof![
        Just(Value::Nil),
        any::<i64>().prop_map(Value::from),
        (0..3_i64).prop_map(Value::from),
        "[ab]{0,3}".prop_map(|text| Value::from(text.as_str())),
        prop::collection::vec((0..3_i64).prop_map(Value::from), 0..3).prop_map(Value::from),
    ]
}

fn position() -> impl Strategy<Value = u64> {
    prop_oneof![8 => 0..1000_u64, 1 => any::<u64>(), 1 => Just(u64::MAX)]
}

fn fed() -> impl Strategy<Value = Fed> {
    let functions =
        prop::sample::select(vec!["read", "write", "cas", "append", "delete", "get", "put", "", "drop"]);
    let outcomes = prop::sample::select(vec![
        Outcome::Pending,
        Outcome::Ok,
        Outcome::Ok,
        Outcome::Failed,
        Outcome::Unknown,
    ]);
    let values = || prop::collection::vec(value(), 0..3);
    prop_oneof![
        5 => (position(), 0..20_u64, functions, values())
            .prop_map(|(at, id, function, input)| Fed::Invoke { at, id, function, input }),
        5 => (position(), 0..20_u64, outcomes, values())
            .prop_map(|(at, id, outcome, output)| Fed::Complete { at, id, outcome, output }),
        1 => (0..50_u64).prop_map(Fed::Work),
    ]
}

/// Feeds the events to a checker. Most positions are replaced by increasing ones, so that some events are accepted.
fn run(cell: SingleValueModel, all: Vec<Fed>) {
    let mut judge = LinearizabilityMonitor::new(cell);
    for (place, one) in all.into_iter().enumerate() {
        let before = judge.verdict();
        let settle = |at: u64| if at < 900 { place as u64 * 10 } else { at };
        let refused = match one {
            Fed::Invoke { at, id, function, input } => judge
                .record_invocation(settle(at), Invocation::new(id, 0, function, None, input.into()))
                .is_err(),
            Fed::Complete { at, id, outcome, output } => {
                judge.record_completion(settle(at), id, outcome, Values::from_vec(output)).is_err()
            }
            Fed::Work(steps) => judge.advance_searches(steps) > steps,
        };
        assert!(!refused || judge.verdict() == before);
    }
    while judge.advance_searches(100) == 0 {}
    assert_ne!(judge.verdict(), LinearizabilityVerdict::NotDecided);
    assert_eq!(
        judge.start_counterexample_search().is_none(),
        judge.verdict() == LinearizabilityVerdict::Holds
    );
    if let Some(mut explain) = judge.start_counterexample_search() {
        while !explain.advance(100) {}
        assert!(explain.evidence().is_some_and(|evidence| !evidence.explain().headline.is_empty()));
    }
}

/// A new completion arrives while the checker is still locating an earlier violation.
#[test]
fn events_may_arrive_while_a_violation_is_being_located() {
    let cas =
        |id: u64, from: Value| Fed::Invoke { at: 0, id, function: "cas", input: vec![from, Value::Nil] };
    let ok = |id: u64| Fed::Complete { at: 0, id, outcome: Outcome::Ok, output: vec![] };
    let append = Fed::Invoke { at: 0, id: 0, function: "append", input: vec![Value::Nil] };
    run(
        SingleValueModel::KeyValue,
        vec![append, cas(3, Value::Int(0)), ok(3), Fed::Work(1), cas(12, Value::Nil), ok(12)],
    );
}

proptest! {
    #![proptest_config(ProptestConfig { cases: testkit::pick_by_test_depth(40, 2_000), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn anything_fed_is_an_error_or_judged(
        cell in prop::sample::select(vec![SingleValueModel::Register, SingleValueModel::CasRegister, SingleValueModel::KeyValue]),
        all in prop::collection::vec(fed(), 0..60),
    ) {
        run(cell, all);
    }
}
