//! Says what is unusual about the way in which a message arrives: late, twice, out of order or from a Byzantine node.

use super::failure::Failure;
use super::steps::{Beat, Narrator, Purpose};
use crate::explain::explanation::TraceExplainer;
use sim::command::{ActorSelector, Command, TimedCommand};
use sim::ids::EventId;
use sim::time::Span;
use sim::trace::timeline_data::{ExecutedCommand, MessageOutcome};

/// How many earlier messages a message's latency is compared with.
const SAMPLE: usize = 200;
/// A message is late if it takes this many times as long as their median, and at least [`MIN_LATE`].
const LATE_FACTOR: u64 = 4;
const MIN_LATE: Span = Span::millis(60);

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Oddity {
    Byzantine,
    Duplicate,
    Late,
    LateAndOvertaken,
}

impl Failure {
    /// Whether the sender of the message that `event` delivers crashed while it was in flight.
    pub fn outlives_its_sender(&self, event: EventId) -> bool {
        let Some((_, arrow)) = self.trace.delivered(event) else { return false };
        let facts = &self.trace.facts;
        let mut in_flight = facts.range(
            facts.first_fact_index_from_event(arrow.sent_by)..facts.first_fact_index_from_event(event),
        );
        in_flight.any(|fact| fact.is_crash() && fact.actor == arrow.from)
    }

    /// Whether a fault makes the network duplicate messages.
    pub fn has_duplicates(&self) -> bool {
        self.commands().any(|(_, timed, _)| match &timed.command {
            Command::Link { quality, .. } => quality.as_ref().is_some_and(|it| it.duplicate.is_some()),
            other => matches!(other, Command::Duplicate(_)),
        })
    }

    /// What is unusual about the message that `event` delivers, if anything.
    pub fn oddity_of(&self, event: EventId) -> Option<Oddity> {
        let ((id, arrow), arrows) = (self.trace.delivered(event)?, &self.trace.timeline.arrows);
        let is_lying = |(_, timed, mark): (_, &TimedCommand, &ExecutedCommand)| match timed.command {
            Command::Byzantine { who: ActorSelector::Actor(who), span, .. } => {
                who == arrow.from
                    && mark.at <= arrow.sent
                    && span.is_none_or(|span| arrow.sent < mark.at + span)
            }
            _ => false,
        };
        if self.commands().any(is_lying) {
            return Some(Oddity::Byzantine);
        }
        let mut earlier =
            self.trace.sent_between(arrow.sent, arrow.ended).map(|(_, other)| other).filter(|other| {
                (other.from, other.to) == (arrow.from, arrow.to)
                    && other.end == MessageOutcome::Delivered
                    && other.end_event < event
            });
        if self.has_duplicates()
            && earlier.clone().any(|other| (other.sent_by, other.kind) == (arrow.sent_by, arrow.kind))
        {
            return Some(Oddity::Duplicate);
        }
        let latency = arrow.ended.since(arrow.sent);
        let sample = arrows.range(..id.0 as usize).rev().take(if latency < MIN_LATE { 0 } else { SAMPLE });
        let mut latencies = Vec::from_iter(
            sample.filter(|it| it.end == MessageOutcome::Delivered).map(|it| it.ended.since(it.sent).0),
        );
        latencies.sort_unstable();
        // In a run without faults, a slow message has only waited in a queue.
        let is_late = self.fault_count() > 0 && latency.0 > latencies.get(latencies.len() / 2)? * LATE_FACTOR;
        is_late.then(|| {
            if earlier.any(|other| other.sent_by > arrow.sent_by) {
                Oddity::LateAndOvertaken
            } else {
                Oddity::Late
            }
        })
    }
}

impl Narrator<'_> {
    /// A beat for the arrival of the message that `event` delivers, if that is unusual.
    pub fn odd_arrival_beat(&self, event: EventId) -> Option<Beat> {
        let (oddity, (_, arrow)) = (self.failure.oddity_of(event)?, self.failure.trace.delivered(event)?);
        let (from, to, sent) = (arrow.from, arrow.to, arrow.sent);
        let noun = TraceExplainer::new(&self.failure.trace).message_type_noun(&arrow);
        let clause = match oddity {
            Oddity::Byzantine => format!("{to} receives the {noun} of {from}, which is Byzantine"),
            Oddity::Duplicate => format!("{to} receives {from}'s {noun} from {sent} a second time"),
            Oddity::Late => format!("{from}'s {noun} from {sent} reaches {to} only now"),
            Oddity::LateAndOvertaken => {
                format!("{from}'s {noun} from {sent} reaches {to} only now, out of order")
            }
        };
        let label = match oddity {
            Oddity::Byzantine => "From a Byzantine node",
            Oddity::Duplicate => "Arrives again",
            Oddity::Late | Oddity::LateAndOvertaken => "Arrives late",
        };
        Some(Beat { actors: vec![from], ..Beat::new(event, Purpose::Fault, clause).labelled(label) })
    }
}
