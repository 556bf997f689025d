//! What a replay shows that the trace does not record: the rules that fired, and what each message was about.

use super::failure::Failure;
use super::replay::{MAX_EXPLAINED_EVENTS, Replay};
use super::reruns::Reruns;
use crate::sorting::SharedSort;
use sim::ids::{EventId, MessageId};
use sim::rules::RuleFiring;
use sim::trace::subject::MessageContents;

/// A program's message that is longer than this is told without its body.
const MAX_BODY_BYTES: usize = 4_000;

/// The last stretch of a failing run, up to its harm.
#[derive(Default)]
pub(super) struct Evidence {
    pub firings: Vec<RuleFiring>,
    /// In order of their IDs.
    messages: Vec<MessageContents>,
    /// The events before which a replay can stop. A command and the events that it triggers are one step.
    step_starts: Vec<EventId>,
}

impl Evidence {
    pub async fn gather(reruns: &Reruns, Failure { run, harm, .. }: &Failure) -> Self {
        let (mut evidence, mut replay) =
            (Self::default(), Replay::new(&reruns.quickened(run), &reruns.meter));
        replay.skip_to(EventId(harm.event.0.saturating_sub(MAX_EXPLAINED_EVENTS))).await;
        while let (start, first_message) = (replay.simulation.events(), replay.simulation.messages())
            && start <= harm.event
        {
            evidence.firings.extend(replay.rules_up_to(EventId(start.0 + 1), run.end).await);
            if replay.simulation.events() == start {
                break;
            }
            evidence.step_starts.push(start);
            if replay.simulation.messages() > first_message {
                let mut sent = replay.simulation.messages_since(first_message);
                sent.order_by(|message| message.id);
                sent.iter_mut()
                    .for_each(|message| _ = message.body.take_if(|body| body.len() > MAX_BODY_BYTES));
                evidence.messages.extend(sent);
            }
        }
        evidence
    }

    /// The rules that fired in `event`.
    pub fn rules_in(&self, event: EventId) -> &[RuleFiring] {
        let from = self.firings.partition_point(|firing| firing.event < event);
        &self.firings[from..self.firings.partition_point(|firing| firing.event <= event)]
    }

    pub fn message(&self, id: MessageId) -> Option<&MessageContents> {
        self.messages.get(self.messages.binary_search_by_key(&id, |message| message.id).ok()?)
    }

    /// The first event of the step that contains `event`.
    pub fn step_start(&self, event: EventId) -> EventId {
        let count = self.step_starts.partition_point(|start| *start <= event);
        self.step_starts[..count].last().copied().unwrap_or(event)
    }

    /// The first event that is covered.
    pub fn first_event(&self) -> EventId {
        self.step_starts.first().copied().unwrap_or(EventId(0))
    }
}
