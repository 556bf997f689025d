//! Explains the displayed moment: the actors' roles, the lab's diagram, and the rules that fired.

use sim::ids::EventId;
use sim::lab::roster::Roster;
use sim::rules::RuleFiring;
use sim::time::RunPosition;
use sim::trace::EventKind;
use sim::trace::timeline_data::MessageArrow;
use sim::whiteboard::{TraceSoFar, Violation, Whiteboard};

use super::{MAX_EXPLANATION_REPLAY_EVENTS, Playback};
use crate::explain::explanation::ExplanationStep;

impl Playback {
    /// Each actor's function in the lab, such as broker or consumer.
    pub fn actor_roles(&self) -> &Roster {
        self.shown_moment_cache.actor_roles.get_or_init(|| self.lab().cast(self.parameters()))
    }

    /// The lab's own diagrams of its state at the current playback position, as shown in the Overview tab. Returns `None` if the
    /// lab draws none.
    pub fn overview_diagrams(&self) -> Option<&Whiteboard> {
        let draw = || {
            let past = TraceSoFar::new(
                &self.trace,
                self.shown_event_count(),
                self.shown_moment.at,
                self.violation_to_draw(),
            );
            self.shown_simulation().whiteboard(&past)
        };
        self.shown_moment_cache.whiteboard.get_or_init(draw).as_ref()
    }

    /// Returns the violation to show in the lab's diagrams, which is the one that the verdict and the story lead with.
    pub(super) fn violation_to_draw(&self) -> Option<Violation<'_>> {
        let harm = self.harm()?;
        // Settings such as a slow network exceed the usual time limit, and the picture should not stop for that.
        let id = harm.guarantee().filter(|id| {
            *id != "progress"
                || !matches!(harm.promised, crate::verdict::guarantee_status::GuaranteeOfferStatus::No(_))
        })?;
        let proof = self.guarantee_statuses().iter().find(|status| status.guarantee == id);
        let operations = proof.and_then(|status| status.broken.as_ref()).map_or(&[][..], |it| &it.operations);
        Some(Violation { id, at: harm.at, operations })
    }

    /// Returns a record of each time that an actor applied one of the protocol's rules, after position `from` and up to `to`.
    /// This replays that part of the run.
    pub fn rules_fired_between(&self, from: RunPosition, to: RunPosition) -> Vec<RuleFiring> {
        self.replay_to(from)
            .advance_collecting_rules(to.min(self.latest_simulated_moment), MAX_EXPLANATION_REPLAY_EVENTS)
    }

    /// Returns one list for each of `steps`, with the protocol rules that fired in that step. For a step that covers several
    /// responses, such as the votes in an election, the list has the rule by which each sender responded. No firing is listed
    /// twice.
    pub fn rules_explaining_steps(&self, steps: &[ExplanationStep]) -> Vec<Vec<RuleFiring>> {
        let (mut explained, mut responses) = (Vec::new(), Vec::<MessageArrow>::new());
        let mut explain = |step: &ExplanationStep| {
            let names_responses =
                responses.len() > 1 && responses.last().is_some_and(|it| it.end_event == step.event);
            let mut events: Vec<EventId> = match names_responses {
                true => responses
                    .iter()
                    .rev()
                    .flat_map(|arrow| self.possible_send_decision_events(arrow))
                    .collect(),
                false => vec![step.event],
            };
            events.retain(|event| !explained.contains(event));
            explained.extend(&events);
            let record = self.trace.event(step.event);
            responses = record
                .map_or_else(Vec::new, |record| self.trace_explainer().quorum_responses(step.event, record));
            events.into_iter().flat_map(|event| self.rules_fired_in(event)).collect()
        };
        steps.iter().map(&mut explain).collect()
    }

    /// Returns the events in which the sender may have decided to send `message`, oldest first. The last is the event that sent
    /// it. If the message was held back until a disk sync finished, the event that started the sync comes first.
    fn possible_send_decision_events(&self, message: &MessageArrow) -> Vec<EventId> {
        let sync = self.trace.event(message.sent_by).filter(|record| record.kind == EventKind::DiskSynced);
        sync.map(|record| record.trigger).into_iter().chain([message.sent_by]).collect()
    }

    /// The lines of the learner's program that ran during an event, in ascending order and counted from 1. This replays the run
    /// from the previous keyframe.
    pub fn executed_program_lines(&self, event: EventId) -> Vec<u32> {
        let lines = self.rules_fired_in(event).into_iter().flat_map(|it| it.executed_program_line_numbers);
        sim::collections::ordered::SortedSet::from_iter(lines).into_iter().collect()
    }

    /// Returns a record of each protocol rule that an actor applied during `event`. This replays the run from the previous
    /// snapshot (keyframe).
    pub fn rules_fired_in(&self, event: EventId) -> Vec<RuleFiring> {
        let Some((before, at)) = self.moments_before_and_after(event) else { return Vec::new() };
        let mut firings = self.rules_fired_between(before, at);
        firings.retain(|firing| firing.event == event);
        firings
    }
}
