//! Commands that act on particular messages of a run.

use crate::report::RunExecution;
use sim::command::{ActorSelector, Command, MessageSelector};
use sim::ids::ActorId;
use sim::time::Time;
use sim::trace::Trace;
use sim::trace::timeline_data::MessageArrow;

/// How many messages before a given one are examined to see whether they are still in flight.
const MAX_EARLIER_MESSAGES: usize = 2_000;

/// Builds a selector for the trace's message `index`, to be used by a command at time `at` while the message is in flight.
pub(super) fn selector(trace: &Trace, index: usize, at: Time) -> Option<MessageSelector> {
    let arrow = trace.timeline.arrows.get(index)?;
    let earlier = trace.timeline.arrows.range(index.saturating_sub(MAX_EARLIER_MESSAGES)..index);
    let is_ahead = |other: &MessageArrow| {
        is_alike(other, &arrow)
            && if at == arrow.sent { other.end_event > arrow.sent_by } else { other.ended >= at }
    };
    Some(MessageSelector {
        from: Some(ActorSelector::Actor(arrow.from)),
        to: Some(ActorSelector::Actor(arrow.to)),
        kind: Some((*trace.timeline.kinds.get(usize::from(arrow.kind))?).into()),
        number: 1 + earlier.filter(is_ahead).count() as u32,
    })
}

pub(super) fn is_alike(first: &MessageArrow, second: &MessageArrow) -> bool {
    (first.from, first.to, first.kind) == (second.from, second.to, second.kind)
}

/// The indices in the trace of the messages that the latest event sent.
pub(super) fn just_sent(execution: &RunExecution) -> std::ops::Range<usize> {
    let (arrows, events) = (&execution.trace().timeline.arrows, execution.event_count().0);
    arrows.len() - arrows.iter().rev().take_while(|arrow| arrow.sent_by.0 + 1 == events).count()..arrows.len()
}

/// The commands that crash `node` in the handler that has just run, before its last `unsent` messages.
pub(super) fn crash_between_sends(execution: &RunExecution, node: ActorId, unsent: usize) -> Vec<Command> {
    // Going backwards keeps the numbers in the selectors valid.
    let unsent = just_sent(execution).rev().take(unsent);
    let drops =
        unsent.filter_map(|index| selector(execution.trace(), index, execution.now())).map(Command::Drop);
    drops.chain([Command::Crash { who: ActorSelector::Actor(node), keep: Some(0), torn: false }]).collect()
}
