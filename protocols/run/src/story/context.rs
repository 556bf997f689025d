//! Picks the few facts that connect a story's faults with its harm, such as the election that follows a crash.

use super::MAX_STEPS;
use super::effects::{Counterfactuals, MAX_FACTS_COMPARED};
use super::harm::{HarmKind, mentions};
use super::investigation::Failure;
use super::steps::{Beat, Narrator, Purpose, overlap};
use crate::causal_cone::compute_causal_past;
use sim::ids::EventId;
use sim::timeline_data::{RoleCategory, TimelineActorState};
use sim::trace::FactRecord;

/// A fact needs this score to be told.
const MIN_SCORE: i32 = 6;
/// How far back the chain of triggers of a key event is followed.
const MAX_CHAIN_EVENTS: usize = 12;
/// This many facts are told even if that means merging steps.
const MIN_LINKS: usize = 3;

struct Candidate<'a> {
    fact: FactRecord<'a>,
    text: String,
    score: i32,
}

/// Adds the facts that best explain how the other beats led to the harm.
pub(super) fn add_links(narrator: &Narrator<'_>, counterfactuals: &Counterfactuals, beats: &mut Vec<Beat>) {
    let Failure { trace, harm, .. } = narrator.failure;
    let key_events: Vec<EventId> = beats
        .iter()
        .filter(|beat| beat.purpose != Purpose::Fault && beat.event <= harm.event)
        .map(|beat| beat.event)
        .chain([harm.event])
        .collect();
    let pasts: Vec<_> = key_events.iter().map(|event| compute_causal_past(trace, *event)).collect();
    let trigger = |event: &EventId| Some(trace.event(*event)?.trigger).filter(|it| it < event);
    let chain = |event: &EventId| std::iter::successors(Some(*event), trigger).take(MAX_CHAIN_EVENTS);
    let chains: Vec<EventId> = key_events.iter().flat_map(chain).collect();
    let started = narrator.witnesses.iter().map(|operation| operation.invoked_by);
    let start = beats.iter().map(|beat| beat.event).chain(started).min().unwrap_or(EventId(0));
    let is_symptom = !matches!(harm.kind, HarmKind::Violation(_)) || harm.is_gradual();

    let facts = trace.facts.range(..trace.facts.first_fact_index_from_event(EventId(harm.event.0 + 1)));
    let facts = facts.rev().take(MAX_FACTS_COMPARED).filter(|fact| fact.at.0 > 0);
    let mut candidates: Vec<Candidate<'_>> = Vec::new();
    for fact in facts {
        let is_own_outcome = narrator.failure.trace.story.operations.iter().rev().take(200).any(|it| {
            it.client == fact.actor && (it.completed_by == Some(fact.event) || it.invoked_by == fact.event)
        });
        // The faults have their own beats, and other clients' requests are noise.
        if matches!(fact.name, "crashed" | "started" | "wiped") || is_own_outcome {
            continue;
        }
        let text = fact.sentence.to_string();
        let is_cause = is_symptom || pasts.iter().any(|past| past.contains(fact.event));
        let is_effect = |(fault, facts): &(EventId, sim::ordered::SortedSet<String>)| *fault < fact.event && !facts.contains(&text);
        let leads = trace.story.lane(fact.actor).is_some_and(|lane| {
            let band = lane.bands.get(lane.bands.partition_point(|band| band.event < fact.event));
            band.is_some_and(|band| {
                band.event == fact.event
                    && matches!(band.state, TimelineActorState::Role(role) if role.rank == RoleCategory::Leader)
            })
        });
        let score = [
            (is_cause, 1),
            (fact.event < start, -3),
            (fact.matters, 2),
            (leads && fact.matters, 3),
            (narrator.mentions_value(&text), 2),
            (counterfactuals.without_fault.iter().any(is_effect), 2),
            (counterfactuals.with_fix.as_ref().is_some_and(|facts| !facts.contains(&text)), 1),
            (chains.contains(&fact.event), 1),
            (mentions(&harm.evidence, &fact.actor.to_string()), 1),
            (overlap(&text, &harm.evidence) >= 50, 1),
        ];
        let score = score.iter().filter(|(applies, _)| *applies).map(|(_, points)| points).sum();
        candidates.push(Candidate { fact, text, score });
    }

    let room = MAX_STEPS.saturating_sub(narrator.group(beats.clone()).len()).max(MIN_LINKS);
    for _ in 0..room {
        let is_told = |it: &Candidate<'_>| {
            let is_said = |said: &String| overlap(&it.text, said) >= 85;
            beats.iter().any(|beat| beat.event == it.fact.event || beat.sentences.iter().any(is_said))
        };
        // Candidates are newest first, so a tie goes to the earliest.
        let best = candidates.iter().filter(|it| it.score >= MIN_SCORE && !is_told(it)).max_by_key(|it| it.score);
        let Some(Candidate { fact, .. }) = best else { break };
        let (event, name) = (fact.event, fact.name);
        beats.push(Beat::new(event, Purpose::Link, narrator.describe_fact(fact)));
        candidates.iter_mut().filter(|it| it.fact.name == name).for_each(|it| it.score -= 2);
    }
}
