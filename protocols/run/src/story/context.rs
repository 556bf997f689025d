//! Picks the few facts that connect a story's faults with its harm, such as the election that follows a crash.

use super::MAX_STEPS;
use super::effects::{Counterfactuals, MAX_FACTS_COMPARED};
use super::fix::Remedy;
use super::harm::{HarmKind, mentions};
use super::investigation::Failure;
use super::steps::{Beat, Narrator, Purpose, overlap, restates};
use crate::causal_cone::compute_causal_past;
use sim::ids::EventId;
use sim::ordered::SortedMap;
use sim::time::{Span, Time};
use sim::timeline_data::{RoleCategory, TimelineActorState};
use sim::trace::{FactRecord, Trace};

/// A fact needs this score to be told.
const MIN_SCORE: i32 = 6;
/// This score is enough while the story has fewer than [`MIN_STEPS`] steps.
const LOW_SCORE: i32 = 3;
const MIN_STEPS: usize = 5;
/// How far back the chain of triggers of a key event is followed.
const MAX_CHAIN_EVENTS: usize = 12;
/// This many facts are told even if that means merging steps.
const MIN_LINKS: usize = 4;

struct Candidate<'a> {
    fact: FactRecord<'a>,
    text: String,
    score: i32,
}

/// Adds the facts that best explain how the other beats led to the harm.
pub(super) fn add_links(
    narrator: &Narrator<'_>,
    counterfactuals: &Counterfactuals,
    first_difference: Option<EventId>,
    beats: &mut Vec<Beat>,
) {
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
    // An earlier event of the same kind is often the other half of a conflict: the first append of a duplicated record.
    let is_decisive = |beat: &&Beat| matches!(beat.purpose, Purpose::Misfire | Purpose::Evidence);
    let key_facts =
        beats.iter().filter(is_decisive).filter_map(|beat| trace.facts.iter_for_event(beat.event).next());
    let key_facts: Vec<(&str, EventId)> = key_facts.map(|fact| (fact.name, fact.event)).collect();
    let started = narrator.witnesses.iter().map(|operation| operation.invoked_by);
    let start = beats.iter().map(|beat| beat.event).chain(started).min().unwrap_or(EventId(0));
    let is_symptom = !matches!(harm.kind, HarmKind::Violation(_)) || harm.is_gradual();

    let facts = trace.facts.range(..trace.facts.first_fact_index_from_event(EventId(harm.event.0 + 1)));
    let facts = facts.rev().take(MAX_FACTS_COMPARED).filter(|fact| fact.at.0 > 0);
    let (mut candidates, mut leaders) = (Vec::new(), Vec::new());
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
        let is_effect = |(fault, facts): &(EventId, sim::ordered::SortedSet<String>)| {
            *fault < fact.event && !facts.contains(&text)
        };
        let leads = trace.story.lane(fact.actor).is_some_and(|lane| {
            let band = lane.bands.get(lane.bands.partition_point(|band| band.event < fact.event));
            band.is_some_and(|band| {
                band.event == fact.event
                    && matches!(band.state, TimelineActorState::Role(role) if role.rank == RoleCategory::Leader)
            })
        });
        let is_named = mentions(&harm.evidence, &fact.actor.to_string());
        // Facts come newest first, and only a node's latest election explains what it does next.
        let is_current = leads && fact.matters && !leaders.contains(&fact.actor);
        leaders.extend(is_current.then_some(fact.actor));
        let score = [
            (is_current && is_named, 3),
            (first_difference == Some(fact.event), 4),
            (is_cause, 1),
            (fact.event < start, -3),
            (fact.matters, 2),
            (fact.actor.is_client(), -1),
            (is_current, 3),
            (narrator.mentions_value(&text), 2),
            (counterfactuals.without_fault.iter().any(is_effect), 2),
            (counterfactuals.with_fix.as_ref().is_some_and(|facts| !facts.contains(&text)), 1),
            (chains.contains(&fact.event), 1),
            (
                is_cause
                    && fact.event >= start
                    && key_facts.iter().any(|(name, event)| *name == fact.name && fact.event < *event),
                3,
            ),
            (is_named, 1),
            (overlap(&text, &harm.evidence) >= 50, 1),
        ];
        let score = score.iter().filter(|(applies, _)| *applies).map(|(_, points)| points).sum();
        candidates.push(Candidate { fact, text, score });
    }

    let room = MAX_STEPS.saturating_sub(narrator.group(beats.clone()).len()).max(MIN_LINKS);
    for _ in 0..room {
        let needed = if narrator.group(beats.clone()).len() < MIN_STEPS { LOW_SCORE } else { MIN_SCORE };
        let is_told = |it: &Candidate<'_>| {
            let is_said = |said: &String| restates(&it.text, said);
            beats.iter().any(|beat| beat.event == it.fact.event || beat.sentences.iter().any(is_said))
        };
        // Candidates are newest first, so a tie goes to the earliest.
        let best =
            candidates.iter().filter(|it| it.score >= needed && !is_told(it)).max_by_key(|it| it.score);
        let Some(Candidate { fact, text, .. }) = best else { break };
        let (event, name, actor, has_value) =
            (fact.event, fact.name, fact.actor, narrator.mentions_value(text));
        beats.push(Beat::new(event, Purpose::Link, narrator.describe_fact(fact)));
        for other in candidates.iter_mut().filter(|it| it.fact.name == name) {
            let is_twin = has_value
                && other.fact.actor == actor
                && actor.is_node()
                && narrator.mentions_value(&other.text);
            other.score += if is_twin { 4 } else { -2 };
        }
    }
}

/// Adds the events that happen far more often just before the harm than they do with the fix. They show what keeps an overload
/// going after its trigger has ended.
pub(super) fn add_surges(narrator: &Narrator<'_>, remedy: Option<&Remedy>, beats: &mut Vec<Beat>) {
    const PERIOD: Span = Span::secs(2);
    const MIN_COUNT: usize = 12;
    const MIN_FACTOR: usize = 4;
    const MAX_SURGES: usize = 2;
    let (Failure { trace, harm, .. }, Some(remedy)) = (narrator.failure, remedy) else { return };
    let from = Time(harm.at.0.saturating_sub(PERIOD.0));
    let is_lasting =
        beats.iter().any(|beat| beat.purpose == Purpose::Misfire && narrator.time_of(beat.event) < from);
    if !(harm.is_gradual() || is_lasting && harm.witnesses.is_empty()) {
        return;
    }
    let recent = |trace: &Trace| {
        let mut counts = SortedMap::<&str, (usize, usize)>::new();
        let facts = trace.facts.iter().enumerate().rev().skip_while(|(_, fact)| fact.at > harm.at);
        for (index, fact) in facts.take_while(|(_, fact)| fact.at > from) {
            counts.entry(fact.name).or_insert((0, index)).0 += 1;
        }
        counts
    };
    let fixed = recent(&remedy.rerun.trace);
    let counts = recent(trace)
        .into_iter()
        .map(|(name, (count, last))| (count, fixed.get(&name).map_or(0, |it| it.0), last));
    let mut surges: Vec<_> =
        counts.filter(|(count, usual, _)| *count >= MIN_COUNT.max(usual * MIN_FACTOR)).collect();
    surges.sort_unstable();
    for (count, usual, last) in surges.into_iter().rev().take(MAX_SURGES) {
        let Some(fact) = trace.facts.get(last) else { continue };
        let mut beat = Beat::new(fact.event, Purpose::Link, narrator.describe_fact(&fact));
        beat.sentences.push(format!(
            "there were {count} such events in the last {PERIOD}, against {usual} in a rerun without the failure"
        ));
        beats.push(beat);
    }
}
