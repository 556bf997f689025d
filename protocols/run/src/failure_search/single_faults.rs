//! Lists every single fault of a short run: each message lost or delayed, and each node crashed or isolated after each event.
//!
//! Trying them all is not a proof. It covers one seed, one fault at a time, and one duration for each fault.

use super::origin::BranchPoint;
use crate::report::RunExecution;
use sim::command::{ActorSelector, Command, MessageSelector, TimedCommand};
use sim::ids::{ActorId, EventId};
use sim::lab::FaultClass;
use sim::time::{RunPosition, Span};
use sim::timeline_data::MessageArrow;
use sim::trace::{EventKind, Trace};
use std::sync::Arc;

/// The search tries every possible single fault only if the base run has at most this many events.
pub const MAX_EVENTS_FOR_EXHAUSTIVE_SEARCH: u64 = 1_000;
/// The number of events between the snapshots of the base run from which single-fault runs resume.
const EVENTS_PER_KEYFRAME: u64 = 64;
/// How long an injected crash, partition or delay lasts. It is capped at half of the time that remains in the run.
const DEFAULT_FAULT_DURATION: Span = Span::millis(1_000);

/// One fault to inject into the base run: its commands, and an earlier point of the run to resume from.
pub(super) struct SingleFaultCandidate {
    pub branch_point: Arc<BranchPoint>,
    pub commands: Vec<TimedCommand>,
}

/// Lists each fault that the lab's fault model allows to be injected into a finished run: a message lost or delayed, or a node
/// crashed or isolated after an event. The list is shuffled, so that any part of it samples the whole run. It is empty if the run
/// has more than [`MAX_EVENTS_FOR_EXHAUSTIVE_SEARCH`] events.
pub(super) fn list_single_faults(execution: &RunExecution) -> Vec<SingleFaultCandidate> {
    let (run, trace) = (execution.run(), execution.trace());
    let (mut faults, classes) = (Vec::new(), run.lab().faults(&run.parameters));
    if execution.event_count().0 > MAX_EVENTS_FOR_EXHAUSTIVE_SEARCH {
        return faults;
    }
    let nodes = run.lab().population(&run.parameters).nodes;
    let mut origin = BranchPoint::new(run.clone(), RunPosition::START, None);
    let mut started = Vec::new();
    for event in (0..execution.event_count().0).map(EventId) {
        let record = trace.event(event).filter(|record| record.kind == EventKind::ActorStarted);
        started.extend(record.and_then(|record| record.actor).map(ActorSelector::Actor));
        let Some(before) = super::moment_before_event(trace, event) else { continue };
        if event.0 % EVENTS_PER_KEYFRAME == EVENTS_PER_KEYFRAME - 1 {
            origin = BranchPoint::new(run.clone(), before, Some(origin));
        }
        let after = RunPosition { after: before.after + 1, ..before };
        let span = DEFAULT_FAULT_DURATION.min(Span(run.end.since(after.at).0 / 2)).max(Span::millis(1));
        let mut add = |class, command, undo: Option<Command>| {
            let undo = undo.map(|undo| TimedCommand::new(RunPosition::at(after.at + span), undo));
            let commands = std::iter::once(TimedCommand::new(after, command)).chain(undo).collect();
            faults.extend(
                classes
                    .contains(&class)
                    .then(|| SingleFaultCandidate { branch_point: Arc::clone(&origin), commands }),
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

/// Returns the messages that were sent during `event` and are still in flight after it. Each is given as a [`MessageSelector`],
/// which lets a command drop or delay it.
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
        base.poll_run_ended(u64::MAX);
        assert!(base.event_count().0 > EVENTS_PER_KEYFRAME);
        for fault in list_single_faults(&base).into_iter().take(testkit::pick_by_test_depth(60, usize::MAX)) {
            let mut fork = fault.branch_point.resume_from_nearest_snapshot();
            assert!(fault.branch_point.replay_towards_branch_point(&mut fork, u64::MAX));
            fork.add_commands(fault.commands.clone());
            fork.poll_run_ended(u64::MAX);
            assert!(!fork.trace().story.marks[0].nothing_to_do, "{}", fault.commands[0]);
            let mut fresh = RunExecution::new(fork.run());
            fresh.poll_run_ended(u64::MAX);
            assert_eq!(fork.trace_digest(), fresh.trace_digest(), "{}", fault.commands[0]);
        }
    }

    #[test]
    fn a_long_run_is_not_enumerated() {
        let mut base = RunExecution::new(&Run::new(catalog::lab("raft").unwrap()));
        base.poll_run_ended(MAX_EVENTS_FOR_EXHAUSTIVE_SEARCH + 1);
        assert!(list_single_faults(&base).is_empty());
    }
}
