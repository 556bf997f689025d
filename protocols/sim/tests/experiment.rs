//! Tests that an experiment runs a lab with its settings, seed and commands.

use crate::support::chatter::Chatter;
use sim::kit::Experiment;
use sim::{ActorId, ProtocolLab, Span, Time};

static LAB: ProtocolLab<Chatter> = ProtocolLab::new();

#[test]
fn settings_apply_and_commands_run_in_order_of_time() {
    let experiment = Experiment::new(&LAB).set("nodes=9 nodes=3");
    assert_eq!(experiment.parameters().get_integer("nodes"), 3);
    let trace = experiment.commands(["200ms crash n1", "100ms crash n2"]).run(Span::millis(300));
    let crashes = trace.facts.iter().filter(|record| record.is_crash());
    let crashes: Vec<_> = crashes.map(|record| (record.at, record.actor)).collect();
    assert_eq!(crashes, [(Time::millis(100), ActorId::node(2)), (Time::millis(200), ActorId::node(1))]);
}

#[test]
fn the_seed_determines_the_run() {
    let events = |seed| Experiment::new(&LAB).seed(seed).run(Span::millis(100)).events;
    assert_eq!(events(2), events(2));
    assert_ne!(events(2), events(3));
}

#[test]
fn measures_see_the_whole_run() {
    let (end, asked, all) = Experiment::new(&LAB).measure(Span::millis(100), |trace, end| {
        (end, trace.count_messages(&["ask"]), trace.timeline.arrows.len() as f64)
    });
    assert_eq!(end, Time::millis(100));
    assert!(0.0 < asked && asked < all, "{asked} of {all}");
}

#[test]
#[cfg(debug_assertions)]
#[should_panic(expected = "nods=3")]
fn a_mistyped_setting_fails_in_debug_builds() {
    let _ = Experiment::new(&LAB).set("nods=3");
}
