//! Lists every single fault of a short run: each message lost or delayed, and each node crashed or isolated after each event.
//!
//! Trying them all is not a proof. It covers one seed, one fault at a time, and one duration for each fault.

use super::origin::ExplorationBranchPoint;
use crate::report::RunExecution;
use sim::command::{ActorSelector, Command, MessageSelector, TimedCommand};
use sim::ids::{ActorId, EventId};
use sim::lab::FaultClass;
use sim::time::{RunPosition, Span};
use sim::timeline_data::MessageArrow;
use sim::trace::{EventKind, Trace};
use std::sync::Arc;

/// A run is short if it has at most this many events.
pub const MAX_EVENTS_IN_SHORT_RUN: u64 = 1_000;
/// Events between two keyframes of the run.
const EVENTS_PER_KEYFRAME: u64 = 64;
/// How long a fault lasts, unless that is more than half of the remaining run.
const DEFAULT_FAULT_DURATION: Span = Span::millis(1_000);

/// One fault, and a state before it to continue from.
pub(super) struct SingleFaultCandidate {
    pub start_point: Arc<ExplorationBranchPoint>,
    pub commands: Vec<TimedCommand>,
}

/// The single faults of a finished run that the lab's fault model allows, or none if the run is not short. The list is shuffled,
/// so that any part of it covers the whole run.
pub(super) fn list_single_faults(execution: &RunExecution) -> Vec<SingleFaultCandidate> {
    let (run, trace) = (execution.run(), execution.trace());
    let (mut faults, classes) = (Vec::new(), run.lab().faults(&run.parameters));
    if execution.event_count().0 > MAX_EVENTS_IN_SHORT_RUN {
        return faults;
    }
    let nodes = run.lab().population(&run.parameters).nodes;
    let mut origin = ExplorationBranchPoint::new(run.clone(), RunPosition::START, None);
    let mut started = Vec::new();
    for event in (0..execution.event_count().0).map(EventId) {
        let record = trace.event(event).filter(|record| record.kind == EventKind::ActorStarted);
        started.extend(record.and_then(|record| record.actor).map(ActorSelector::Actor));
        let Some(before) = super::moment_before_event(trace, event) else { continue };
        if event.0 % EVENTS_PER_KEYFRAME == EVENTS_PER_KEYFRAME - 1 {
            origin = ExplorationBranchPoint::new(run.clone(), before, Some(origin));
        }
        let after = RunPosition { after: before.after + 1, ..before };
        let span = DEFAULT_FAULT_DURATION.min(Span(run.end.since(after.at).0 / 2)).max(Span::millis(1));
        let mut add = |class, command, undo: Option<Command>| {
            let undo = undo.map(|undo| TimedCommand::new(RunPosition::at(after.at + span), undo));
            let commands = std::iter::once(TimedCommand::new(after, command)).chain(undo).collect();
            faults.extend(
                classes
                    .contains(&class)
                    .then(|| SingleFaultCandidate { start_point: Arc::clone(&origin), commands }),
            );
        };
        for who in (1..=nodes).map(ActorId::node).map(ActorSelector::Actor) {
            let crash = Command::Crash { who: who.clone(), keep: Some(0), torn: false };
            if started.contains(&who) {
                add(FaultClass::Crash, crash, Some(Command::Restart(who.clone())));
            }
            if nodes > 1 {
                add(FaultClass::Partition, Command::Cut { groups: vec![vec![who]], span: Some(span) }, None);
            }
        }
        for which in messages_sent_during(trace, event) {
            add(FaultClass::Loss, Command::Drop(which.clone()), None);
            add(FaultClass::Delay, Command::Delay { which, by: span }, None);
        }
    }
    let mut draw =
        sim::random::KeyedRng::new(run.seed, sim::random::RandomPurpose::RandomFaultInjection, 0, 0, 0);
    for last in (1..faults.len()).rev() {
        faults.swap(last, draw.random_below(last as u64 + 1) as usize);
    }
    faults
}

/// A selector for each message that was sent during this event and is in flight after it.
fn messages_sent_during(trace: &Trace, event: EventId) -> Vec<MessageSelector> {
    let is_in_flight = |arrow: &MessageArrow| {
        arrow.sent_by <= event
            && (arrow.end == sim::timeline_data::MessageOutcome::InFlight || arrow.end_event > event)
    };
    let in_flight: Vec<MessageArrow> = trace.story.arrows.iter().filter(is_in_flight).collect();
    let selector = |(index, arrow): (usize, &MessageArrow)| {
        let is_alike =
            |other: &&MessageArrow| (other.from, other.to, other.kind) == (arrow.from, arrow.to, arrow.kind);
        MessageSelector {
            from: Some(ActorSelector::Actor(arrow.from)),
            to: Some(ActorSelector::Actor(arrow.to)),
            kind: trace.story.kinds.get(usize::from(arrow.kind)).map(|kind| (*kind).into()),
            number: in_flight[..=index].iter().filter(is_alike).count() as u32,
        }
    };
    in_flight.iter().enumerate().filter(|(_, arrow)| arrow.sent_by == event).map(selector).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run::Run;

    #[test]
    fn each_fault_takes_effect_and_a_fork_matches_a_fresh_run() {
        let mut run = Run::new(catalog::lab("raft").unwrap());
        run.parameters.assign("nodes=3").unwrap();
        run.end = sim::Time::millis(700);
        let mut base = RunExecution::new(&run);
        base.advance_and_check_ended(u64::MAX);
        assert!(base.event_count().0 > EVENTS_PER_KEYFRAME);
        for fault in list_single_faults(&base).into_iter().take(testkit::pick_by_test_depth(60, usize::MAX)) {
            let mut fork = fault.start_point.resume_from_nearest_keyframe();
            assert!(fault.start_point.replay_towards_start_point(&mut fork, u64::MAX));
            fork.add_commands(fault.commands.clone());
            fork.advance_and_check_ended(u64::MAX);
            assert!(!fork.trace().story.marks[0].nothing_to_do, "{}", fault.commands[0]);
            let mut fresh = RunExecution::new(fork.run());
            fresh.advance_and_check_ended(u64::MAX);
            assert_eq!(fork.trace_digest(), fresh.trace_digest(), "{}", fault.commands[0]);
        }
    }

    #[test]
    fn a_long_run_is_not_enumerated() {
        let mut base = RunExecution::new(&Run::new(catalog::lab("raft").unwrap()));
        base.advance_and_check_ended(MAX_EVENTS_IN_SHORT_RUN + 1);
        assert!(list_single_faults(&base).is_empty());
    }
}
