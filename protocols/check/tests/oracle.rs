//! Compares the linearizability checkers with the oracle on small random histories: verdict, violating event, witness
//! and proof.

#![allow(clippy::unwrap_used)]

use crate::common;

use check::linearizable::search::{LinearizabilitySearch, LinearizabilitySearchStatus};
use check::linearizable::zones::RegisterZoneChecker;
use check::{
    Invocation, LinearizabilityMonitor, LinearizabilityVerdict, Model, Operation, Outcome, SingleValueModel,
    Value, Values, ViolationProof,
};
use common::{Event, Mix, Plain, Random, feed, history, is_witness, judged, linearizable, recorded, rounds};

/// Counts of the outcomes in a batch of histories.
#[derive(Debug, Default)]
struct Tally {
    holds: u32,
    broken: u32,
    plain_stories: u32,
}

fn prefix(judge: &LinearizabilityMonitor, at: u64) -> Vec<Operation> {
    judge.history().operations().iter().filter_map(|operation| operation.as_of_position(at)).collect()
}

/// The first position at which the oracle finds no linearization. Also asserts that no later prefix has one.
fn first_break(judge: &LinearizabilityMonitor, events: &[Event]) -> Option<u64> {
    let mut first = None;
    for (place, event) in events.iter().enumerate() {
        let at = place as u64 * 3;
        if first.is_none() && matches!(event, Event::Invoke(_)) {
            continue;
        }
        let plain: Vec<Plain> = prefix(judge, at).iter().map(Plain::of).collect();
        let holds = linearizable(&plain);
        assert!(first.is_none() || !holds, "orderable again at {at}: {events:?}");
        if !holds && first.is_none() {
            first = Some(at);
        }
    }
    first
}

fn moment(verdict: &LinearizabilityVerdict) -> Option<u64> {
    match verdict {
        LinearizabilityVerdict::Holds => None,
        LinearizabilityVerdict::Broken { at, .. } => Some(*at),
        LinearizabilityVerdict::NotDecided => panic!("not decided"),
    }
}

/// Runs the zone checker and the search separately on one key, and returns the violation that each finds.
fn alone(judge: &LinearizabilityMonitor, key: Option<&str>) -> (Option<Option<u64>>, Option<u64>) {
    let operations: Vec<&Operation> =
        judge.history().operations().iter().filter(|operation| operation.key.as_deref() == key).collect();
    let mut events: Vec<(u64, usize, bool)> = Vec::new();
    for (number, operation) in operations.iter().enumerate() {
        events.push((operation.invoked, number, false));
        events.extend(operation.completed.map(|at| (at, number, true)));
    }
    events.sort_unstable();
    let (mut zones, mut search) =
        (Some(RegisterZoneChecker::new()), LinearizabilitySearch::new(SingleValueModel::KeyValue));
    for (at, number, completes) in events {
        let operation = operations[number];
        if completes {
            let call = SingleValueModel::KeyValue.call(operation).unwrap();
            let number = number as u32;
            zones = zones.take_if(|zones| {
                zones.record_completion(number, at, operation.outcome, call.as_ref()).is_ok()
            });
            search.record_completion(number, at, operation.outcome, call);
        } else {
            let call =
                SingleValueModel::KeyValue.call(&operation.as_of_position(at).unwrap()).unwrap().unwrap();
            if zones.as_mut().is_some_and(|zones| zones.record_invocation(at, &call).is_err()) {
                zones = None;
            }
            search.record_invocation(Some(call));
        }
    }
    let searched = loop {
        match search.advance(7) {
            LinearizabilitySearchStatus::NotDecided => {}
            LinearizabilitySearchStatus::Holds => break None,
            LinearizabilitySearchStatus::Broken { at } => break Some(at),
        }
    };
    (zones.map(|zones| zones.violation().map(|breach| breach.at)), searched)
}

fn evidence_of(judge: &LinearizabilityMonitor) -> ViolationProof {
    let mut explain = judge.start_counterexample_search().unwrap();
    while !explain.advance(50) {}
    explain.evidence().unwrap().clone()
}

/// Checks that a proof's needed operations are not linearizable whatever the others did, that each is necessary, and
/// that the proof alone is not linearizable.
fn check_evidence(judge: &LinearizabilityMonitor, evidence: &ViolationProof, events: &[Event]) {
    assert!(evidence.minimal);
    let all: Vec<Operation> =
        prefix(judge, evidence.at).into_iter().filter(|operation| operation.key == evidence.key).collect();
    let needed: Vec<u64> = evidence.necessary_operations().map(|operation| operation.id).collect();
    let with = |needed: &[u64]| -> Vec<Plain> {
        let of = |operation: &Operation| match needed.contains(&operation.id) {
            true => Some(Plain::of(operation)),
            // A failed write had no effect, unless no other operation can have written its value.
            false if common::is_undone(operation, &all) => None,
            false => Some(Plain::forgotten(operation)),
        };
        all.iter().filter_map(of).collect()
    };
    assert!(!linearizable(&with(&needed)), "{needed:?} can be ordered: {events:#?}");
    for id in &needed {
        let others: Vec<u64> = needed.iter().copied().filter(|other| other != id).collect();
        assert!(linearizable(&with(&others)), "{id} of {needed:?} is superfluous: {events:#?}");
    }
    let proof: Vec<Plain> = evidence.operations.iter().map(Plain::of).collect();
    assert!(!linearizable(&proof), "the proof alone can be ordered: {:#?}", evidence.operations);
}

fn check_one(events: &[Event], tally: &mut Tally) {
    let judge = judged(events);
    let truth = first_break(&judge, events);
    assert_eq!(moment(&judge.verdict()), truth, "{events:#?}");

    let mut live = LinearizabilityMonitor::new(SingleValueModel::KeyValue);
    for (place, event) in events.iter().enumerate() {
        let at = place as u64 * 3;
        feed(&mut live, at, event);
        while live.advance_searches(3) == 0 {}
        assert_eq!(moment(&live.verdict()), truth.filter(|broke| *broke <= at), "live at {at}: {events:#?}");
        assert_eq!(live.verdict_at(at), judge.verdict_at(at));
    }

    let apart = [None, Some("k")].map(|key| alone(&judge, key));
    let searched = apart.iter().filter_map(|(_, searched)| *searched).min();
    assert_eq!(searched, truth, "search alone: {events:#?}");
    for (zones, searched) in apart {
        assert!(
            zones.is_none_or(|zones| zones == searched),
            "zones alone: {zones:?} {searched:?} {events:#?}"
        );
    }

    match truth {
        None => {
            tally.holds += 1;
            let order = judge.linearization().unwrap();
            assert!(is_witness(judge.history().operations(), &order), "{order:?} {events:#?}");
            assert!(judge.start_counterexample_search().is_none());
        }
        Some(_) => {
            tally.broken += 1;
            let evidence = evidence_of(&judge);
            check_evidence(&judge, &evidence, events);
            let story = evidence.explain();
            assert_eq!(story.proof.len(), evidence.operations.len());
            assert!(!story.headline.is_empty() && !story.because.is_empty(), "{story:?}");
            tally.plain_stories += u32::from(story.headline.contains("of the proof"));
        }
    }
}

fn batch(mix: Mix, seed: u64, count: u32) {
    let mut tally = Tally::default();
    let mut random = Random(seed);
    for _ in 0..count {
        check_one(&history(&mut random, mix), &mut tally);
    }
    // Both verdicts must be common enough for the batch to be meaningful.
    assert!(tally.holds > count / 10 && tally.broken > count / 10, "{mix:?}: {tally:?}");
    println!("{mix:?}: {tally:?}");
}

#[test]
fn unique_values_agree_with_the_oracle() {
    batch(Mix::Unique, 1, rounds(50_000));
}

#[test]
fn repeated_values_agree_with_the_oracle() {
    batch(Mix::Repeated, 2, rounds(30_000));
}

#[test]
fn appends_agree_with_the_oracle() {
    batch(Mix::Appends, 3, rounds(20_000));
}

/// Compares zones, the search and `LinearizabilityMonitor` on longer histories of an atomic register, with and without corrupted
/// results.
fn long_batch(repeated: bool, seed: u64, count: u32) {
    let mut random = Random(seed);
    let (mut broken, mut minimal) = (0, 0);
    for round in 0..count {
        let lies = if round % 2 == 0 { 0 } else { 300 };
        let length = 5 + random.below(120);
        let clients = 1 + random.below(6) as usize;
        let events = recorded(&mut random, length, clients, repeated, lies);
        let judge = judged(&events);
        let (zones, searched) = alone(&judge, None);
        assert!(repeated || zones.is_some(), "zones decide where values are unique");
        assert_eq!(moment(&judge.verdict()), searched, "{events:#?}");
        assert!(zones.is_none_or(|zones| zones == searched), "{zones:?} {searched:?} {events:#?}");
        match searched {
            None => {
                let order = judge.linearization().unwrap();
                assert!(is_witness(judge.history().operations(), &order), "{order:?} {events:#?}");
            }
            Some(_) => {
                assert!(lies > 0, "a true history is judged broken: {events:#?}");
                broken += 1;
                let evidence = evidence_of(&judge);
                minimal += u32::from(evidence.minimal);
                if evidence.operations.len() <= 8 {
                    let proof: Vec<Plain> = evidence.operations.iter().map(Plain::of).collect();
                    assert!(!linearizable(&proof), "{:#?}", evidence.operations);
                }
            }
        }
    }
    println!("repeated {repeated}: {broken} of {count} broken, {minimal} with minimal evidence");
    assert!(broken > count / 10 && minimal * 10 >= broken * 9);
}

#[test]
fn long_histories_of_unique_values_agree() {
    long_batch(false, 4, rounds(2_000));
}

#[test]
fn long_histories_of_repeated_values_agree() {
    long_batch(true, 5, testkit::pick_by_test_depth(120, 400));
}

/// Among identical indeterminate operations, the first invoked must be used first, not the first to time out. The
/// other may be too late.
#[test]
fn identical_indeterminate_writes_are_used_in_invocation_order() {
    let write = |id, value: i64| Event::Invoke(Invocation::write(id, id as u32, None, value));
    let read = |id| Event::Invoke(Invocation::read(id, 9, None));
    let saw = |id, value: i64| Event::Complete(id, Outcome::Ok, Values::from_iter([value.into()]));
    let unknown = |id| Event::Complete(id, Outcome::Unknown, Values::new());
    let events = [
        write(0, 5),
        write(1, 5),
        read(2),
        saw(2, 5),
        write(3, 1),
        read(4),
        saw(4, 1),
        write(5, 1),
        unknown(5),
        unknown(3),
        // The first write of 5 failed after all, so the search starts over.
        Event::Complete(0, Outcome::Failed, Values::new()),
    ];
    check_one(&events, &mut Tally::default());
    assert_eq!(judged(&events).verdict(), LinearizabilityVerdict::Holds);
}

/// A value that seemed to be overwritten unobserved may turn out to have been read by an operation that was pending
/// then.
#[test]
fn an_overwritten_value_may_still_be_read_by_a_pending_operation() {
    let begin = |call| Event::Invoke(call);
    let unknown = |id| Event::Complete(id, Outcome::Unknown, Values::new());
    let saw = |id, outcome, value: i64| Event::Complete(id, outcome, Values::from_iter([value.into()]));
    let events = [
        begin(Invocation::write(0, 0, None, 1)),
        begin(Invocation::cas(1, 3, None, Value::Nil, 2)),
        unknown(1),
        unknown(0),
        begin(Invocation::cas(2, 3, None, 1, 3)),
        unknown(2),
        begin(Invocation::cas(3, 1, None, 1, 4)),
        begin(Invocation::read(5, 1, None)),
        saw(5, Outcome::Ok, 3),
        saw(3, Outcome::Failed, 2),
    ];
    check_one(&events, &mut Tally::default());
    assert_eq!(judged(&events).verdict(), LinearizabilityVerdict::Holds);
}
