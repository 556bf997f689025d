//! Tests incremental checking: isolation violations are found at the right event, and staleness is measured by the
//! clock.

use check::consistency::{ConsistencyOptions, EventTimestampsByPosition, StalenessBound};
use check::live::LiveCheckers;
use check::names::{DataModelName, Guarantee as G};
use check::{Invocation, LinearizabilityVerdict, Outcome, Value, ViolationExplanation};

/// Runs one transaction per line, written as a client and `function key value` steps separated by `;`. Each completes
/// before the next begins, except that those of the clients in `late` complete at the end.
fn run(model: DataModelName, asked: &[G], lines: &str, late: &[u32]) -> LiveCheckers {
    let mut judges = LiveCheckers::new(model, asked).unwrap();
    let (mut at, mut waiting) = (0, Vec::new());
    for (id, line) in (0..).zip(lines.lines().filter(|line| !line.trim().is_empty())) {
        let (client, steps) = line.trim().split_once(' ').unwrap();
        let value = |text: &str| match text.strip_prefix('[') {
            Some(list) => {
                let items = list.trim_end_matches(']').split(',').filter(|item| !item.is_empty());
                Value::from(items.map(|item| item.parse::<i64>().unwrap().into()).collect::<Vec<Value>>())
            }
            None => text.parse::<i64>().map_or(Value::Nil, Value::Int),
        };
        let step = |text: &str, answered: bool| {
            let [f, key, given] = text.split_whitespace().collect::<Vec<_>>()[..] else { panic!("{text}") };
            let given = if f == "r" && !answered { Value::Nil } else { value(given) };
            Value::from(vec![f.into(), key.into(), given])
        };
        let all =
            |answered| Value::from(steps.split(';').map(|text| step(text, answered)).collect::<Vec<_>>());
        let lane = client.parse().unwrap();
        judges
            .record_invocation(at, Invocation::new(id, lane, "txn", None, [all(false)].into_iter().collect()))
            .unwrap();
        at += 1;
        if late.contains(&lane) {
            waiting.push((id, all(true)));
            continue;
        }
        judges.record_completion(at, id, Outcome::Ok, [all(true)].into_iter().collect()).unwrap();
        at += 1;
    }
    for (id, output) in waiting {
        judges.record_completion(at, id, Outcome::Ok, [output].into_iter().collect()).unwrap();
        at += 1;
    }
    (0..200).for_each(|_| assert!(judges.advance(100_000) <= 100_000));
    judges
}

fn story(judges: &LiveCheckers, guarantee: G) -> ViolationExplanation {
    let mut explaining = judges.start_counterexample_search(guarantee).unwrap();
    while !explaining.advance(judges, 1000) {}
    explaining.explanation(judges).unwrap()
}

#[test]
fn isolation_levels_are_checked_incrementally() {
    const ASKED: [G; 4] = [G::StrictSerializable, G::Serializable, G::SnapshotIsolation, G::ReadCommitted];
    // Each misses the other's write, which is write skew once the second completes.
    let skew = "1 r x nil; w y 2\n2 r y nil; w x 3\n0 r x 3";
    let judges = run(DataModelName::RwRegister, &ASKED, skew, &[1]);
    let last = judges.history().last_event_position().unwrap();
    assert_eq!(judges.verdict_at(G::ReadCommitted, last), LinearizabilityVerdict::Holds);
    assert_eq!(judges.verdict_at(G::SnapshotIsolation, last), LinearizabilityVerdict::Holds);
    for guarantee in [G::Serializable, G::StrictSerializable] {
        assert_eq!(
            judges.verdict_at(guarantee, last),
            LinearizabilityVerdict::Broken { at: last, key: None },
            "{guarantee}"
        );
        assert_eq!(judges.verdict_at(guarantee, last - 1), LinearizabilityVerdict::Holds);
    }
    let story = story(&judges, G::Serializable);
    assert!(story.headline.starts_with("Write skew"), "{story:?}");
    assert_eq!(story.proof.iter().map(|part| (part.id, part.lane)).collect::<Vec<_>>(), [(0, 1), (1, 2)]);
    assert!(story.proof[0].label.starts_with("T1 "), "{story:?}");
}

#[test]
fn list_append_histories_are_checked_incrementally() {
    let stale = "0 append x 1\n1 append x 2\n2 r x [1,2]\n1 r x [1]\n2 r x [1,2]";
    let judges = run(DataModelName::ListAppend, &[G::Serializable, G::StrongSessionSerializable], stale, &[]);
    assert_eq!(judges.verdict_at(G::Serializable, 100), LinearizabilityVerdict::Holds);
    // Client 1 misses its own append in the fourth transaction, which completes at position 7.
    assert_eq!(
        judges.verdict_at(G::StrongSessionSerializable, 100),
        LinearizabilityVerdict::Broken { at: 7, key: None }
    );
}

#[test]
fn bank_operations_are_checked_as_transactions() {
    let mut judges = LiveCheckers::new(DataModelName::Bank, &[G::Serializable]).unwrap();
    let mut at = 0;
    let mut done =
        |judges: &mut LiveCheckers, f: &'static str, input: Vec<Value>, output: Option<[i64; 2]>| {
            let balances = output.map(|[a, b]| Value::map([("a".into(), a.into()), ("b".into(), b.into())]));
            judges.record_invocation(at, Invocation::new(at, 0, f, None, input.into())).unwrap();
            judges.record_completion(at + 1, at, Outcome::Ok, balances.into_iter().collect()).unwrap();
            at += 2;
            while judges.advance(100_000) == 0 {}
        };
    done(&mut judges, "read", vec![], Some([10, 0]));
    done(&mut judges, "transfer", vec!["a".into(), "b".into(), 5.into()], None);
    // This read misses the transfer, which is stale but serializable.
    done(&mut judges, "read", vec![], Some([10, 0]));
    assert_eq!(judges.verdict_at(G::Serializable, 9), LinearizabilityVerdict::Holds);
    done(&mut judges, "read", vec![], Some([5, 0]));
    assert_eq!(judges.verdict_at(G::Serializable, 9), LinearizabilityVerdict::Broken { at: 7, key: None });
    assert_eq!(judges.verdict_at(G::Serializable, 6), LinearizabilityVerdict::Holds);
}

/// A failure with only a reason reveals nothing about the data.
#[test]
fn a_transaction_that_failed_may_say_why() {
    let mut judges = LiveCheckers::new(DataModelName::ListAppend, &[G::Serializable]).unwrap();
    let read = Value::from(vec!["r".into(), "x".into()]);
    judges.record_invocation(0, Invocation::new(0, 0, "txn", None, [read].into_iter().collect())).unwrap();
    let why = ["another was faster".into()];
    judges.record_completion(1, 0, Outcome::Failed, why.into_iter().collect()).unwrap();
    while judges.advance(1_000) == 0 {}
    assert_eq!(judges.verdict_at(G::Serializable, 1), LinearizabilityVerdict::Holds);
}

/// The read-only anomaly of Fekete, O'Neil and O'Neil (2004), with a rejected transaction as the reader. It sees the
/// second transaction but not the first, which missed the second.
#[test]
fn the_reads_of_a_rejected_transaction_must_be_serializable() {
    let step = |parts: &[Value]| Value::from(parts.to_vec());
    let asks = |key: &str| step(&["r".into(), key.into()]);
    let saw = |key: &str, list: &[Value]| step(&["r".into(), key.into(), step(list)]);
    let append = |key: &str, value: i64| step(&["append".into(), key.into(), value.into()]);
    let verdict = |told: Vec<Value>| {
        let mut judges = LiveCheckers::new(DataModelName::ListAppend, &[G::Serializable]).unwrap();
        let txn = |id: u32, steps: Vec<Value>| Invocation::new(id.into(), id, "txn", None, steps.into());
        judges.record_invocation(0, txn(0, vec![asks("y"), asks("x"), append("x", 1)])).unwrap();
        judges.record_invocation(1, txn(1, vec![append("y", 2)])).unwrap();
        judges.record_completion(2, 1, Outcome::Ok, vec![append("y", 2)].into()).unwrap();
        judges.record_invocation(3, txn(2, vec![asks("x"), asks("y"), append("x", 3)])).unwrap();
        judges.record_completion(4, 2, Outcome::Failed, told.into()).unwrap();
        judges
            .record_completion(5, 0, Outcome::Ok, vec![saw("y", &[]), saw("x", &[]), append("x", 1)].into())
            .unwrap();
        while judges.advance(100_000) == 0 {}
        judges.verdict_at(G::Serializable, 5)
    };
    let refusal = |x: &[Value]| vec!["not enough".into(), saw("x", x), saw("y", &[2.into()])];
    assert_eq!(verdict(refusal(&[])), LinearizabilityVerdict::Broken { at: 5, key: None });
    assert_eq!(verdict(refusal(&[1.into()])), LinearizabilityVerdict::Holds);
    assert_eq!(verdict(vec!["another was faster".into()]), LinearizabilityVerdict::Holds);
}

/// Tea is acknowledged at 30 ns, so a read of milk more than a microsecond later is too stale.
#[test]
fn staleness_is_measured_by_the_clock() {
    for (asked, expected) in
        [(1_030, LinearizabilityVerdict::Holds), (1_031, LinearizabilityVerdict::Broken { at: 5, key: None })]
    {
        let bound = StalenessBound { time: Some(1_000), versions: None };
        let setting = ConsistencyOptions {
            bound,
            times: EventTimestampsByPosition::from_timestamps([]),
            ..ConsistencyOptions::default()
        };
        let mut judges =
            LiveCheckers::with_options(DataModelName::Register, &[G::BoundedStaleness], &setting).unwrap();
        assert!(judges.needs_event_timestamps());
        let mut at = 0;
        let mut tell = |judges: &mut LiveCheckers, nanos| {
            judges.record_timestamp(at, nanos);
            at += 1;
            at - 1
        };
        for (id, value, asked) in [(0, "milk", 0), (1, "tea", 20)] {
            let place = tell(&mut judges, asked);
            judges.record_invocation(place, Invocation::write(id, 0, None, value)).unwrap();
            let place = tell(&mut judges, asked + 10);
            judges.record_completion(place, id, Outcome::Ok, Default::default()).unwrap();
        }
        let place = tell(&mut judges, asked);
        judges.record_invocation(place, Invocation::read(2, 1, None)).unwrap();
        let place = tell(&mut judges, asked + 10);
        judges.record_completion(place, 2, Outcome::Ok, ["milk".into()].into_iter().collect()).unwrap();
        assert_eq!(judges.verdict_at(G::BoundedStaleness, place), expected, "asked at {asked} ns");
    }
}
