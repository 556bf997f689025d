//! Says why a fault is necessary, by comparing the failing run with the rerun that lacks it.

use super::effects::{MAX_FACTS_COMPARED, REACH, SLACK, is_abort};
use super::investigation::Failure;
use super::steps::{Beat, Narrator, Purpose};
use super::terms::{Terms, mentions, overlap, wording};
use sim::command::Command;
use sim::ids::{ActorId, EventId};
use sim::ordered::SortedMap;
use sim::time::Time;
use sim::trace::{FactRecord, Trace};

/// How many differences between the two runs are searched for one that belongs in the story.
const MAX_DIFFERENCES: usize = 24;

/// A significant fact that only one of two runs reports.
struct Difference {
    at: Time,
    event: EventId,
    actor: ActorId,
    name: &'static str,
    text: String,
}

/// How the nodes act differently because of a fault.
pub(super) struct Consequence {
    fault: EventId,
    /// What happens only with the fault.
    caused: Vec<Difference>,
    /// What happens only without it.
    prevented: Vec<Difference>,
}

fn actors_in(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| !letter.is_alphanumeric()).filter(|word| word.parse::<ActorId>().is_ok())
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
fn unmatched(ours: &Trace, theirs: &Trace, from: EventId, until: Time) -> Vec<Difference> {
    let key = |fact: &FactRecord<'_>| {
        let text = fact.sentence.to_string();
        actors_in(&text).take(2).fold(wording(&text), |key, actor| key + actor)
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
    let facts = significant_facts(ours, from, until).filter(is_unmatched).take(MAX_DIFFERENCES);
    facts
        .map(|it| Difference {
            at: it.at,
            event: it.event,
            actor: it.actor,
            name: it.name,
            text: it.sentence.to_string(),
        })
        .collect()
}

impl Consequence {
    /// Compares the failing run with `without`, the trace of a rerun that lacks the fault at event `fault`.
    pub fn find(Failure { trace, harm, .. }: &Failure, fault: EventId, without: &Trace) -> Self {
        let mut caused = unmatched(trace, without, fault, harm.at);
        caused.retain(|it| it.event <= harm.event);
        // A node that does the same in both runs, for another reason, has not been prevented from anything.
        let mut prevented = unmatched(without, trace, fault, harm.at);
        prevented.retain(|it| caused.iter().all(|other| (other.actor, other.name) != (it.actor, it.name)));
        Self { fault, caused, prevented }
    }

    /// Tells the first event that the fault causes or prevents, of those that concern the rest of the story.
    pub fn add_to(&self, narrator: &Narrator<'_>, beats: &mut Vec<Beat>) {
        let Some(own) = beats.iter().position(|it| it.event == self.fault && it.fault.is_some()) else {
            return;
        };
        let others = || beats.iter().filter(|it| it.fault.is_none());
        let is_in_story = |actor: &str| others().flat_map(|it| &it.sentences).any(|it| mentions(it, actor));
        let is_hit = |actor: &str| mentions(&beats[own].sentences[0], actor);
        let is_relevant = |it: &&Difference| {
            narrator.is_on_topic(&it.text)
                && actors_in(&it.text).all(|actor| is_in_story(actor) || is_hit(actor))
        };
        // Any fault changes much that has nothing to do with the harm.
        let bears_on_harm = |it: &&Difference| {
            narrator.mentions_value(&it.text)
                || Terms::of(&it.text).shares_place(&narrator.topic)
                || overlap(&it.text, &narrator.failure.harm.evidence) >= 50
                || matches!(
                    beats[own].fault.as_ref().map(|it| &it.command),
                    Some(Command::Pause { .. } | Command::Crash { .. })
                ) && actors_in(&it.text).next().is_some_and(|actor| is_hit(actor) && !is_in_story(actor))
        };
        let caused = self.caused.iter().find(is_relevant);
        let soon = self.prevented.iter().take_while(|it| it.at <= narrator.time_of(self.fault) + REACH);
        let prevented = soon.filter(is_relevant).find(bears_on_harm);
        if let Some(Difference { at, text, .. }) =
            prevented.filter(|it| caused.is_none_or(|other| it.at < other.at))
        {
            // Overlapping faults often prevent the same event.
            let sentence = format!("in a rerun without this, {text}");
            if !beats.iter().flat_map(|beat| &beat.sentences).any(|said| said.starts_with(&sentence)) {
                beats[own].sentences.push(format!("{sentence} (at {at})"));
            }
        } else if let Some(caused) = caused.filter(|it| beats.iter().all(|beat| beat.event != it.event)) {
            let mut facts = narrator.failure.trace.facts.iter_for_event(caused.event);
            let fact = facts.find(|it| it.sentence.to_string() == caused.text);
            beats.extend(fact.map(|it| Beat::new(it.event, Purpose::Link, narrator.describe_fact(&it))));
        }
    }
}
