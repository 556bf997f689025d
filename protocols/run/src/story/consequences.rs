//! Says why a fault is necessary, by comparing the failing run with the rerun that lacks it.

use super::effects::{MAX_FACTS_COMPARED, is_abort};
use super::investigation::Failure;
use super::steps::{Beat, Narrator, Purpose};
use super::terms::{mentions, wording};
use sim::ids::{ActorId, EventId};
use sim::ordered::SortedMap;
use sim::time::{Span, Time};
use sim::trace::{FactRecord, Trace};

/// An event that the other run reports this soon after the harm has only been delayed.
const SLACK: Span = Span::millis(300);

/// Where the nodes first act differently because of a fault.
pub(super) struct Consequence {
    fault: EventId,
    /// The first significant event that happens only with the fault.
    caused: Option<(EventId, String)>,
    /// The first significant event that happens only without it, with its time.
    prevented: Option<(Time, String)>,
}

/// The significant facts that nodes report from event `from` until `until`, other than those that only restate a fault.
fn significant_facts(trace: &Trace, from: EventId, until: Time) -> impl Iterator<Item = FactRecord<'_>> {
    let facts = trace.facts.range(trace.facts.first_fact_index_from_event(from)..);
    facts.take_while(move |it| it.at <= until).take(MAX_FACTS_COMPARED).filter(|it| {
        it.matters
            && it.actor.is_node()
            && !matches!(it.name, "crashed" | "started" | "wiped")
            && !is_abort(it)
    })
}

/// The facts of `ours` that have no counterpart in `theirs`. Numbers are ignored, because any fault shifts times and counters.
fn unmatched<'a>(ours: &'a Trace, theirs: &Trace, from: EventId, until: Time) -> Vec<FactRecord<'a>> {
    let key = |fact: &FactRecord<'_>| {
        let text = fact.sentence.to_string();
        let words = text.split(|letter: char| !letter.is_alphanumeric());
        wording(&text) + &words.filter(|word| word.parse::<ActorId>().is_ok()).take(2).collect::<String>()
    };
    let mut counts = SortedMap::<String, i64>::new();
    for fact in significant_facts(theirs, from, until + SLACK) {
        *counts.entry(key(&fact)).or_default() += 1;
    }
    let is_unmatched = |fact: &FactRecord<'_>| {
        let left = counts.entry(key(fact)).or_default();
        *left -= 1;
        *left < 0
    };
    significant_facts(ours, from, until).filter(is_unmatched).collect()
}

impl Consequence {
    /// Compares the failing run with `without`, the trace of a rerun that lacks the fault at event `fault`.
    pub fn find(narrator: &Narrator<'_>, fault: EventId, without: &Trace) -> Self {
        let Failure { trace, harm, .. } = narrator.failure;
        let is_on_topic = |fact: &FactRecord<'_>| narrator.is_on_topic(&fact.sentence.to_string());
        let caused = unmatched(trace, without, fault, harm.at).into_iter().find(is_on_topic);
        let prevented = unmatched(without, trace, fault, harm.at).into_iter().find(is_on_topic);
        Self {
            fault,
            caused: caused
                .filter(|it| it.event <= harm.event)
                .map(|it| (it.event, narrator.describe_fact(&it))),
            prevented: prevented.map(|it| (it.at, it.sentence.to_string())),
        }
    }

    /// Tells whichever comes first: the event that the fault causes, or the one that it prevents.
    pub fn add_to(&self, narrator: &Narrator<'_>, beats: &mut Vec<Beat>) {
        let caused_at = self.caused.as_ref().map(|(event, _)| narrator.time_of(*event));
        let prevented = self.prevented.as_ref().filter(|(at, _)| caused_at.is_none_or(|other| *at < other));
        if let Some((at, text)) = prevented {
            // Overlapping faults often prevent the same event.
            let is_news = !beats
                .iter()
                .flat_map(|beat| &beat.sentences)
                .any(|said| said.starts_with("in a rerun") && mentions(said, text));
            let beat = beats.iter_mut().find(|beat| beat.event == self.fault && beat.fault.is_some());
            if let Some(beat) = beat.filter(|_| is_news) {
                beat.sentences.push(format!("in a rerun without this, {text} (at {at})"));
            }
        } else if let Some((event, text)) = &self.caused
            && beats.iter().all(|beat| beat.event != *event)
        {
            beats.push(Beat::new(*event, Purpose::Link, text.clone()));
        }
    }
}
