//! Makes old messages arrive in the present, by editing the past of a run.
//!
//! A stale message does most harm when its receiver is back in the role that it had when the message was sent, which no delay that
//! is chosen in advance can aim for. So the search picks such messages afterwards, and runs again with a command that delays each
//! until now. A message that was lost can be delayed, and any other can be duplicated, without changing what happened since.

use super::Draw;
use super::messages::{is_alike, selector};
use crate::report::RunExecution;
use sim::command::{Command, MessageSelector, TimedCommand};
use sim::environment::random::KeyedRng;
use sim::ids::ActorId;
use sim::time::{RunPosition, Span, Time};
use sim::trace::timeline_data::{MessageArrow, MessageOutcome, TimelineActorState};

/// How many of the latest messages of a run are considered.
const MAX_MESSAGES_CONSIDERED: usize = 4_000;

/// Returns the commands, all in the past, that make some old messages reach `node` soon. `may_duplicate` says whether the fault
/// model allows duplicates.
pub(super) fn revive(
    execution: &RunExecution,
    node: ActorId,
    may_duplicate: bool,
    rng: &mut KeyedRng,
) -> Vec<TimedCommand> {
    let (trace, now) = (execution.trace(), execution.now());
    let arrows = &trace.timeline.arrows;
    let (from, until) = choose_period(execution, node, rng);
    let is_candidate = |(_, arrow): &(usize, MessageArrow)| {
        let was_lost = matches!(arrow.end, MessageOutcome::LostToPartition | MessageOutcome::ReceiverDown);
        arrow.to == node
            && (from..until).contains(&arrow.sent)
            && (was_lost || arrow.end == MessageOutcome::Delivered)
    };
    let first = arrows.len().saturating_sub(MAX_MESSAGES_CONSIDERED);
    let mut old: Vec<(usize, MessageArrow)> =
        (first..).zip(arrows.range(first..)).filter(is_candidate).collect();
    // The last message of its kind from each sender is the one that the receiver is most likely to mistake for a new one.
    let mut chosen: Vec<(usize, MessageArrow)> = Vec::new();
    if rng.one_in(3) {
        rng.shuffle(&mut old);
    }
    for (index, arrow) in old.into_iter().rev() {
        if !chosen.iter().any(|(_, other)| is_alike(other, &arrow)) {
            chosen.push((index, arrow));
        }
    }
    rng.shuffle(&mut chosen);
    chosen.truncate(rng.pick(&[1, 3, 8, 8]));
    let spread = rng.pick(&[2, 2, 60, 300]);
    let mut commands = Vec::new();
    for (index, arrow) in chosen {
        let at = Time::millis(arrow.sent.0 / 1_000_000 + 1);
        let Some(which) = selector(trace, index, at).filter(|_| at < arrow.ended) else { continue };
        let by = Span::millis(now.since(arrow.ended).0 / 1_000_000 + 1 + rng.random_below(spread));
        let mut add = |command| commands.push(TimedCommand::new(RunPosition::at(at), command));
        if may_duplicate && arrow.end == MessageOutcome::Delivered {
            let later = arrows.range(index + 1..).take_while(|other| other.sent < at);
            let copy = which.number
                + 1
                + later.filter(|other| is_alike(other, &arrow) && other.ended >= at).count() as u32;
            add(Command::Duplicate(which.clone()));
            add(Command::Delay { which: MessageSelector { number: copy, ..which }, by });
        } else {
            add(Command::Delay { which, by });
        }
    }
    commands
}

/// Chooses when the messages were sent: usually while the node last had its present role, or else at any time before it got that role.
fn choose_period(execution: &RunExecution, node: ActorId, rng: &mut KeyedRng) -> (Time, Time) {
    let bands =
        Vec::from_iter(super::roles::periods(execution, node).into_iter().map(|band| match band.state {
            TimelineActorState::Role(role) => (band.from, Some(role.label)),
            _ => (band.from, None),
        }));
    let Some(&(since, role)) = bands.last().filter(|_| bands.len() > 1) else {
        return (Time::ZERO, Time(rng.random_below(execution.now().0 + 1)));
    };
    match bands.windows(2).rfind(|pair| pair[0].1 == role) {
        // Responses to what the node sent in that role may have left a little later.
        Some(pair) if !rng.one_in(4) => (pair[0].0, since.min(pair[1].0 + Span::millis(rng.pick(&[0, 100])))),
        _ => (Time::ZERO, Time(rng.random_between(since.0 / 2, since.0 + 1))),
    }
}
