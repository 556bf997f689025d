//! Compares the causal past and future of events with a naive reference implementation.

use super::{played, troubled};
use proptest::prelude::*;
use run::Playback;
use run::explain::causal_cone::{self, CausalCone, CausalRelation};
use sim::Command;
use sim::EventId;
use sim::trace::EventKind;
use sim::trace::timeline_data::MessageOutcome;
use std::collections::BTreeSet;

/// Computes the causal past by following each cause in turn.
fn slow_past(playback: &Playback, event: EventId) -> BTreeSet<EventId> {
    let trace = playback.trace();
    let mut past = BTreeSet::new();
    let mut open = vec![event];
    while let Some(at) = open.pop() {
        for cause in causal_cone::direct_causes(trace, at, trace.event(at).unwrap()).into_iter().flatten() {
            assert!(cause < at);
            if past.insert(cause) {
                open.push(cause);
            }
        }
    }
    past
}

fn assert_cones(playback: &Playback, told: &str) {
    let trace = playback.trace();
    let all = trace.events.len() as u64;
    let pasts: Vec<BTreeSet<EventId>> =
        (0..all).step_by(41).map(|at| slow_past(playback, EventId(at))).collect();
    for (event, slow) in (0..all).step_by(41).map(EventId).zip(&pasts) {
        let cone = CausalCone::of_event(trace, event);
        assert!(cone.causal_past().iter().eq(slow.iter().copied()), "{told}: past of {event}");
        assert_eq!(cone.causal_past().len(), slow.len() as u64);
        // b is in a's future exactly if a is in b's past.
        for (other, past) in (0..all).step_by(41).map(EventId).zip(&pasts) {
            assert_eq!(
                cone.causal_future().contains(other),
                past.contains(&event),
                "{told}: {event} {other}"
            );
        }
    }
}

#[test]
fn cones_match_the_naive_implementation() {
    assert_cones(&troubled(), "troubled");
    for lab in catalog::LABS {
        let about = lab.about();
        let commands = ["300ms crash n1", "400ms partition n2 | n3", "500ms restart n1", "600ms heal"];
        assert_cones(&played(about.id, 7, 1_000, &commands), about.id);
    }
}

#[test]
fn a_grown_cone_equals_one_from_the_whole_trace() {
    let playback = troubled();
    let whole = playback.trace();
    let event = EventId(whole.events.len() as u64 / 3);
    let mut short = whole.clone();
    let messages = sim::MessageId(whole.timeline.arrows.len() as u64);
    short.truncate(EventId(whole.events.len() as u64 / 2), messages, whole.timeline.end);
    let mut cone = CausalCone::of_event(&short, event);
    cone.extend_causal_future(whole);
    assert_eq!(cone, CausalCone::of_event(whole, event));
}

#[test]
fn a_restart_comes_from_its_command() {
    let playback = troubled();
    let trace = playback.trace();
    let restart =
        trace.timeline.marks.iter().find(|mark| matches!(mark.command, Some(Command::Restart(_)))).unwrap();
    let mut events = trace.events.iter().zip(0..).skip(restart.event.0 as usize);
    let (record, start) = events.find(|(record, _)| record.kind == EventKind::ActorStarted).unwrap();
    let causes = causal_cone::direct_causes(trace, EventId(start), record);
    assert!(causes.contains(&Some(restart.event)), "{causes:?}");
}

#[test]
fn messages_are_classified_by_their_send_and_delivery() {
    let playback = troubled();
    let trace = playback.trace();
    let middle = EventId(trace.events.len() as u64 / 2);
    let cone = CausalCone::of_event(trace, middle);
    let mut seen = [0; 3];
    for arrow in &trace.timeline.arrows {
        let side = cone.classify_arrow(&arrow);
        match side {
            CausalRelation::Past => {
                assert!(arrow.end == MessageOutcome::Delivered && cone.causal_past().contains(arrow.sent_by));
                assert!(arrow.end_event <= middle);
            }
            CausalRelation::Future => assert!(arrow.sent_by >= middle),
            CausalRelation::Concurrent => {
                assert!(
                    !(cone.causal_past().contains(arrow.sent_by)
                        && cone.causal_past().contains(arrow.end_event))
                );
            }
            CausalRelation::SelectedEvent => panic!("an event is no message"),
        }
        seen[usize::from(side == CausalRelation::Future)
            + 2 * usize::from(side == CausalRelation::Concurrent)] += 1;
    }
    assert!(seen.iter().all(|count| *count > 5), "{seen:?}");
}

#[test]
fn an_isolated_node_is_concurrent_with_the_rest() {
    // n3 is isolated, so the causal future of its events contains only its own events.
    let playback = played("raft", 3, 2_000, &["500ms partition n3 | n1 n2 n4 n5"]);
    let trace = playback.trace();
    let n3 = sim::ActorId::node(3);
    let late = |at: u64, record: &sim::trace::EventRecord| (record.at > sim::Time::millis(at)).then_some(());
    let mut of_n3 = trace.events.iter().zip(0..).filter(|(record, _)| record.actor == Some(n3));
    let (_, event) = of_n3.find(|(record, _)| late(700, record).is_some()).unwrap();
    let cone = CausalCone::of_event(trace, EventId(event));
    for other in cone.causal_future().iter() {
        assert_eq!(trace.event(other).unwrap().actor.filter(|actor| *actor != n3), None, "{other}");
    }
    let (until, from) = cone.concurrent_interval(sim::ActorId::node(1));
    assert!(until.unwrap() < sim::Time::millis(600), "{until:?}");
    assert_eq!(from, None);
    assert_eq!(cone.concurrent_interval(n3).0, cone.concurrent_interval(n3).1);
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(testkit::pick_by_test_depth(3, 24)))]
    #[test]
    fn happens_before_is_antisymmetric(seed in 0u64..50, part in 0.0f64..1.0) {
        let playback = played("2pc", seed, 800, &[]);
        let trace = playback.trace();
        let event = EventId((trace.events.len() as f64 * part) as u64);
        let cone = CausalCone::of_event(trace, event);
        prop_assert!(cone.causal_past().iter().all(|other| other < event && !cone.causal_future().contains(other)));
        prop_assert!(cone.causal_future().iter().all(|other| other > event));
        for other in cone.causal_past().iter().step_by(17) {
            prop_assert!(CausalCone::of_event(trace, other).causal_future().contains(event));
        }
    }
}
