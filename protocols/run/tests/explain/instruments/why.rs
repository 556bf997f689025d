//! Tests of causal explanations on Raft clusters.

use run::explain::causal_cone;
use run::{Playback, Run};
use sim::command::parse_timed_command;
use sim::trace::EventKind;
use sim::trace::timeline_data::MessageArrow;
use sim::{ActorId, EventId, RunPosition, Time};

/// Plays a Raft run with these settings and commands to its end, in milliseconds.
fn raft(set: &[&str], done: &[&str], end: u64) -> Playback {
    let mut run = Run::new(catalog::lab("raft").unwrap()).with_seed(4);
    set.iter().for_each(|set| run.parameters.assign(set).unwrap());
    run.commands = done.iter().map(|text| parse_timed_command(text).unwrap()).collect();
    run.end = Time::millis(end);
    let mut playback = Playback::new(run);
    playback.jump_to(RunPosition::end_of(Time::millis(end)));
    playback
}

/// The event of the first command with this keyword.
fn mark(playback: &Playback, word: &str) -> EventId {
    playback.timeline().marks.iter().find(|mark| &*mark.word == word).unwrap().event
}

/// Explains the last event that matches the predicate.
fn chain(
    playback: &Playback,
    like: impl Fn(&sim::trace::EventRecord) -> bool,
) -> Vec<run::explain::explanation::ExplanationStep> {
    let event = playback.trace().events.iter().rposition(|record| like(&record)).expect("there is one");
    playback.explain_event(EventId(event as u64))
}

fn has(steps: &[run::explain::explanation::ExplanationStep], event: EventId) -> bool {
    steps.iter().any(|step| step.event == event)
}

#[test]
fn a_loss_is_explained_by_the_fault_that_caused_it() {
    let playback = raft(&["load=off"], &["1s partition @leader", "1.2s pause n1 for 10ms"], 3_000);
    let leads = |fact: &sim::trace::FactRecord<'_>| fact.name == "leader" && fact.at > Time::millis(1_000);
    let elected = playback.trace().facts.iter().find(leads).expect("another leader").event;
    let steps = playback.explain_event(elected);
    assert!(has(&steps, mark(&playback, "partition")), "{steps:#?}");
    assert!(!has(&steps, mark(&playback, "pause")), "{steps:#?}");
}

#[test]
fn a_periodic_timer_is_not_explained_by_lost_messages() {
    let playback = raft(&["load=off"], &["1s partition @leader"], 1_500);
    let old = playback.trace().facts.iter().find(|fact| fact.name == "leader").unwrap().actor;
    let beat = |record: &sim::trace::EventRecord| {
        let set = playback.trace().event(record.trigger);
        let is_lost_heartbeat =
            |arrow: MessageArrow| arrow.sent_by == record.trigger && arrow.routine && arrow.end.is_lost();
        record.actor == Some(old)
            && matches!(record.kind, EventKind::Timer(_))
            && set.is_some_and(|set| set.kind == record.kind)
            && playback.timeline().arrows.iter().any(is_lost_heartbeat)
    };
    let steps = chain(&playback, beat);
    let is_loss = |step: &run::explain::explanation::ExplanationStep| {
        matches!(playback.trace().event(step.event).unwrap().kind, EventKind::Lost(_))
    };
    assert!(!steps.iter().any(is_loss), "{steps:#?}");
    assert!(!has(&steps, mark(&playback, "partition")), "{steps:#?}");
}

#[test]
fn forced_timers_and_restarts_are_explained_by_their_command() {
    let playback = raft(&["load=off", "spares=1"], &["1s fire n1 election", "2s restart n6"], 3_000);
    let (fire, restart) = (mark(&playback, "fire"), mark(&playback, "restart"));
    let steps = chain(&playback, |record| {
        record.actor == Some(ActorId::node(1))
            && matches!(record.kind, EventKind::Timer(_))
            && record.at == Time::millis(1_000)
    });
    assert!(has(&steps, fire), "{steps:#?}");
    let started = |record: &sim::trace::EventRecord| {
        record.actor == Some(ActorId::node(6)) && record.kind == EventKind::ActorStarted
    };
    let steps = chain(&playback, started);
    assert!(has(&steps, restart), "{steps:#?}");
    // The command is also in the start's causal past, rather than concurrent with it.
    let start = playback.trace().events.iter().rposition(|record| started(&record)).unwrap();
    assert!(causal_cone::compute_causal_past(playback.trace(), EventId(start as u64)).contains(restart));
}

#[test]
fn unrelated_commands_do_not_crowd_out_the_cause() {
    let pauses: Vec<String> = (0..12).map(|at| format!("{}ms pause n1 for 1ms", 700 + 10 * at)).collect();
    let mut done: Vec<&str> = pauses.iter().map(String::as_str).collect();
    done.extend(["1s partition @leader", "3s put c1 list=tea", "4.5s get c2 list to n5"]);
    done.insert(0, "600ms put c1 list=rice");
    let set = ["load=off", "check_quorum=off", "unconfirmed_reads=on"];
    let mut playback = raft(&set, &done, 5_000);
    while playback.advance_seek_and_checks(100_000) != run::PlaybackProgress::Done {}
    let evidence = playback.counterexample().expect("it is broken");
    assert!(has(&evidence.moments, mark(&playback, "partition")), "{:#?}", evidence.moments);
}
