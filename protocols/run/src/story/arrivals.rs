//! Says what is unusual about the way in which a message arrives: late, twice, out of order or from a Byzantine node.

use super::steps::Narrator;
use super::terms::mentions;
use crate::explanation::TraceExplainer;
use sim::command::{ActorSelector, Command, TimedCommand};
use sim::ids::EventId;
use sim::kit::with_indefinite_article;
use sim::rules::RuleFiring;
use sim::time::Span;
use sim::timeline_data::{ExecutedCommand, MessageArrow, MessageOutcome};
use sim::trace::EventKind;

/// How many earlier messages a message is compared with.
const SAMPLE: usize = 200;

impl Narrator<'_> {
    /// The message that `event` delivers, if its sender was Byzantine at the time.
    pub fn byzantine_message(&self, event: EventId) -> Option<MessageArrow> {
        let trace = &self.failure.trace;
        let EventKind::Deliver(id) = trace.event(event)?.kind else { return None };
        let arrow = trace.story.arrow(id)?;
        let is_lying = |(_, timed, mark): (_, &TimedCommand, &ExecutedCommand)| match timed.command {
            Command::Lie { who: ActorSelector::Actor(who), span, .. } => {
                who == arrow.from
                    && mark.at <= arrow.sent
                    && span.is_none_or(|span| arrow.sent < mark.at + span)
            }
            _ => false,
        };
        self.failure.commands().any(is_lying).then_some(arrow)
    }

    /// Says so if a rule acts on a message from a node that has turned Byzantine, unless the rule names that node itself.
    pub fn describe_byzantine_sender(&self, firing: &RuleFiring) -> Option<String> {
        let arrow = self
            .byzantine_message(firing.event)
            .filter(|it| !mentions(&firing.explanation, &it.from.to_string()))?;
        let noun =
            with_indefinite_article(&TraceExplainer::new(&self.failure.trace).message_type_noun(&arrow));
        Some(format!("{} receives {noun} from {}, which is Byzantine", arrow.to, arrow.from))
    }

    /// Whether `event` delivers a message that a fault has held up for a long time.
    pub fn was_held_up(&self, event: EventId) -> bool {
        const LONG: Span = Span::millis(150);
        let story = &self.failure.trace.story;
        let Some(EventKind::Deliver(id)) = self.failure.trace.event(event).map(|it| it.kind) else {
            return false;
        };
        story.arrow(id).is_some_and(|it| !it.routine && it.ended.since(it.sent) >= LONG)
            && self.describe_odd_arrival(event).is_some()
    }

    /// Says so if the message that `event` delivers is a duplicate, or arrives long after it was sent.
    pub fn describe_odd_arrival(&self, event: EventId) -> Option<String> {
        /// A message is late if it takes this many times as long as the median of those sent before it.
        const LATE_FACTOR: u64 = 4;
        let (trace, story) = (&self.failure.trace, &self.failure.trace.story);
        let EventKind::Deliver(id) = trace.event(event)?.kind else { return None };
        let arrow = story.arrow(id)?;
        let what = format!("{}'s {}", arrow.from, TraceExplainer::new(trace).message_type_noun(&arrow));
        let mut earlier =
            story.arrows.range(story.arrow_indices_between(arrow.sent, arrow.ended)).filter(|other| {
                (other.from, other.to) == (arrow.from, arrow.to)
                    && other.end == MessageOutcome::Delivered
                    && other.end_event < event
            });
        let was_ordered = |words: &[&str]| {
            story
                .marks
                .iter()
                .any(|mark| mark.event <= event && words.iter().any(|word| mark.text.contains(word)))
        };
        let duplicates = was_ordered(&["duplicate"]);
        if duplicates
            && earlier.clone().any(|other| (other.sent_by, other.kind) == (arrow.sent_by, arrow.kind))
        {
            return Some(format!("{} receives {what} a second time", arrow.to));
        }
        if !was_ordered(&["delay", "hold", "reorder", "pause"]) {
            return None;
        }
        let sample = story
            .arrows
            .range(..id.0 as usize + 1)
            .rev()
            .take(SAMPLE)
            .filter(|it| it.end == MessageOutcome::Delivered);
        let mut latencies: Vec<u64> = sample.map(|it| it.ended.since(it.sent).0).collect();
        latencies.sort_unstable();
        let overtaken =
            if earlier.any(|other| other.sent_by > arrow.sent_by) { ", out of order" } else { "" };
        (arrow.ended.since(arrow.sent).0 > latencies.get(latencies.len() / 2)? * LATE_FACTOR)
            .then(|| format!("{what} from {} reaches {} only now{overtaken}", arrow.sent, arrow.to))
    }

    /// Says so if the message that `event` delivers has overtaken one that the buggy rule sent to the same node.
    pub fn describe_overtaking(&self, event: EventId) -> Option<String> {
        let (story, explainer) = (&self.failure.trace.story, TraceExplainer::new(&self.failure.trace));
        let EventKind::Deliver(id) = self.failure.trace.event(event)?.kind else { return None };
        let arrow = story.arrow(id)?;
        let mut earlier = story.arrows.range(..id.0 as usize).rev().take(SAMPLE);
        let overtaken = earlier.find(|it| {
            (it.from, it.to) == (arrow.from, arrow.to)
                && it.kind != arrow.kind
                && !it.routine
                && it.end_event > event
                && self.rules_in(it.sent_by).iter().any(|rule| self.buggy_rules.contains(&rule.rule_id))
        })?;
        let [first, second] = [&arrow, &overtaken].map(|it| explainer.message_type_noun(it));
        Some(format!("{}'s {first} overtakes its earlier {second} to {}", arrow.from, arrow.to))
    }
}
