//! Picks the few events that connect a story's faults with its harm, such as the election that follows a crash.

use super::MAX_STEPS;
use super::effects::{Counterfactuals, MAX_FACTS_COMPARED, is_abort};
use super::fix::Remedy;
use super::harm::HarmKind;
use super::investigation::Failure;
use super::mechanism::{Misfire, is_refusal};
use super::reruns::Meter;
use super::steps::{Beat, Narrator, Purpose, describe_rule, written_keys};
use super::terms::{Terms, is_gauge, level, mentions, overlap, restates};
use crate::causal_cone::compute_causal_past;
use sim::ids::{ActorId, EventId};
use sim::ordered::{SortedMap, SortedSet};
use sim::time::{Span, Time};
use sim::timeline_data::{RoleCategory, TimelineActorState};
use sim::trace::{FactRecord, Trace};

/// A clue needs this score to be told.
const MIN_SCORE: i32 = 7;
/// These scores are enough while the story has only 0, 1, 2, 3 or 4 steps.
const MIN_SCORES: [i32; 5] = [3, 3, 4, 5, 5];
/// How far back the chain of triggers of a key event is followed.
const MAX_CHAIN_EVENTS: usize = 12;
/// This many clues are told even if that means merging steps.
const MIN_LINKS: usize = 4;
/// The share of a claim, in percent, that a clue must match to be the event that the claim is about.
const MIN_CLAIM_MATCH: u32 = 50;
/// Reading a clue takes about as long as simulating this many events.
const CLUE_COST: u64 = 10;

/// A fact or an application of a rule that could be told.
struct Clue<'a> {
    event: EventId,
    actor: ActorId,
    /// The fact's name or the rule's ID.
    kind: &'a str,
    fact: Option<FactRecord<'a>>,
    text: String,
    terms: Terms,
    score: i32,
    /// Whether it is worth telling even after another clue of its kind.
    is_distinct: bool,
}

impl Clue<'_> {
    fn to_beat(&self, narrator: &Narrator<'_>) -> Beat {
        let sentence = self.fact.as_ref().map_or_else(|| self.text.clone(), |it| narrator.describe_fact(it));
        // The first thing that an event reports is often the reason for the rest.
        let reason = narrator
            .significant_facts(self.event)
            .next()
            .filter(|it| overlap(it, &sentence) < 50 && overlap(&sentence, it) < 50);
        let mut beat = Beat::new(self.event, Purpose::Link, sentence);
        beat.sentences.splice(..0, reason.filter(|_| self.fact.as_ref().is_some_and(|it| it.matters)));
        beat.sentences.splice(..0, narrator.describe_odd_arrival(self.event));
        beat
    }

    fn is_told_in(&self, beats: &[Beat]) -> bool {
        let is_said = |said: &String| !self.is_distinct && restates(&self.text, said);
        beats.iter().any(|beat| {
            beat.event == self.event && beat.purpose != Purpose::Fault
                || beat.purpose != Purpose::Evidence && beat.sentences.iter().any(is_said)
        })
    }
}

/// The facts and the nodes' rules before the harm, newest first.
async fn collect_clues<'a>(narrator: &Narrator<'a>, meter: &Meter) -> Vec<Clue<'a>> {
    let Failure { trace, harm, .. } = narrator.failure;
    let operations = &trace.story.operations;
    let outcomes: SortedSet<EventId> = operations.iter().filter_map(|it| it.completed_by).collect();
    let facts = trace.facts.range(..trace.facts.first_fact_index_from_event(EventId(harm.event.0 + 1)));
    // The faults have their own beats, and other clients' requests are noise.
    let facts = facts.rev().take(MAX_FACTS_COMPARED).filter(|fact| {
        let is_request = fact.actor.is_client() && (fact.name == "asked" || outcomes.contains(&fact.event));
        !is_request && !matches!(fact.name, "crashed" | "started" | "wiped") && !is_abort(fact)
    });
    let facts = facts.map(|it| (it.event, it.actor, it.name, it.sentence.to_string(), Some(it)));
    let rules = narrator.firings.iter().rev().filter(|it| it.event <= harm.event && it.actor.is_node());
    let rules =
        rules.take(MAX_FACTS_COMPARED).map(|it| (it.event, it.actor, it.rule_id, describe_rule(it), None));
    let is_news = |event, text: &str| narrator.time_of(event) > Time::ZERO && !is_gauge(text);
    let mut all: Vec<_> = facts.chain(rules).filter(|it| is_news(it.0, &it.3)).collect();
    all.sort_by_key(|it| std::cmp::Reverse(it.0));
    let mut clues = Vec::new();
    for (event, actor, kind, text, fact) in all {
        clues.push(Clue {
            event,
            actor,
            kind,
            fact,
            terms: Terms::of(&text),
            text,
            score: 0,
            is_distinct: false,
        });
        meter.charge_for_reading(CLUE_COST).await;
    }
    clues
}

/// Adds the events that best explain how the other beats led to the harm.
pub(super) async fn add_links(
    narrator: &Narrator<'_>,
    meter: &Meter,
    (misfire, remedy): (&Misfire, Option<&Remedy>),
    counterfactuals: &Counterfactuals,
    beats: &mut Vec<Beat>,
) {
    let mut clues = collect_clues(narrator, meter).await;
    let failure = narrator.failure;
    let internal = remedy.and_then(|remedy| failure.first_internal_violation(remedy));
    let own = Some((&failure.harm.evidence, failure.harm.event)).filter(|_| !failure.has_proof());
    for (claims, until) in
        own.into_iter().chain(internal.map(|it| (&it.violation.sentence, it.violation.event)))
    {
        add_claimed_events(narrator, &clues, claims, until, beats);
    }
    let surges = remedy.map_or_else(Vec::new, |remedy| add_surges(narrator, remedy, &clues, beats));
    clues.retain(|clue| !surges.contains(&clue.kind));
    beats.extend(remedy.filter(|_| failure.harm.is_gradual()).and_then(|remedy| peak_beat(narrator, remedy)));
    score(narrator, (misfire, remedy), counterfactuals, beats, &mut clues);

    let room = MAX_STEPS.saturating_sub(narrator.group(beats.clone()).len()).max(MIN_LINKS);
    for _ in 0..room.saturating_sub(surges.len()) {
        // A short story takes weaker clues.
        let needed = MIN_SCORES.get(narrator.group(beats.clone()).len()).copied().unwrap_or(MIN_SCORE);
        // Of two clues with the same score, the earlier one is told.
        clues.sort_by_key(|it| (std::cmp::Reverse(it.score), it.event, it.fact.is_none()));
        let Some(best) = clues.iter().take_while(|it| it.score >= needed).find(|it| !it.is_told_in(beats))
        else {
            break;
        };
        beats.push(best.to_beat(narrator));
        let (event, actor, has_value) = (best.event, best.actor, narrator.mentions_value(&best.text));
        let kinds: Vec<&str> = clues.iter().filter(|it| it.event == event).map(|it| it.kind).collect();
        for other in clues.iter_mut().filter(|it| kinds.contains(&it.kind) && !it.is_distinct) {
            // A node that does the same with the client's value twice has probably duplicated it.
            let is_twin =
                has_value && other.actor == actor && actor.is_node() && narrator.mentions_value(&other.text);
            other.score += if is_twin { 2 } else { -4 };
        }
    }
}

/// A violation such as "n4 aborted it, but n3 committed it" claims that several things happened. Adds the event behind each.
fn add_claimed_events(
    narrator: &Narrator<'_>,
    clues: &[Clue<'_>],
    claims: &str,
    until: EventId,
    beats: &mut Vec<Beat>,
) {
    let whole = Terms::of(claims);
    let mut clauses = vec![claims];
    for separator in [", but ", " but ", ", although ", " while ", " after ", ": ", "; ", ". "] {
        clauses = clauses.into_iter().flat_map(|clause| clause.split(separator)).collect();
    }
    let candidates = || {
        clues.iter().filter(|it| {
            it.event <= until && !it.terms.strays_from(&whole) && !it.terms.strays_from(&narrator.topic)
        })
    };
    let subject_of =
        |clause: &str| clause.split([' ', '\'']).take(3).find_map(|word| word.parse::<ActorId>().ok());
    // Elections have signs of their own.
    for clause in clauses.iter().filter(|it| clauses.len() > 1 && !it.contains("the leader of")) {
        // A rare word says more than a common one.
        let weigh = |word: &'_ String| {
            let count = clues.iter().filter(|it| it.terms.words.contains(word)).count();
            (word.clone(), clues.len().checked_div(count).map_or(1, |rarity| 2 + rarity.ilog2()))
        };
        let terms = Terms::of(clause);
        let weights: Vec<(String, u32)> = terms.words.iter().map(weigh).collect();
        let total: u32 = weights.iter().map(|(_, weight)| weight).sum();
        let subject = subject_of(clause);
        // What happens to a client's request is up to a node.
        let doer = subject.filter(|it| it.is_node()).or(subject_of(claims));
        let quality = |clue: &&Clue<'_>| {
            let shared = weights.iter().filter(|(word, _)| clue.terms.words.contains(word));
            let share = shared.map(|(_, weight)| weight).sum::<u32>() * 100 / total.max(1);
            let references = clue.terms.references.intersection(&terms.references).count() as u32;
            let is_by_subject = doer == Some(clue.actor);
            share
                + 15 * references
                + 10 * u32::from(clue.terms.shares_place(&whole))
                + 10 * u32::from(is_by_subject)
        };
        let best =
            candidates().filter(|it| subject.is_none_or(|actor| it.terms.words.contains(&actor.to_string())));
        let Some(top) = best.clone().map(|it| quality(&it)).max().filter(|top| *top >= MIN_CLAIM_MATCH + 20)
        else {
            continue;
        };
        let best = best.filter(|it| quality(it) == top);
        // If nothing identifies the event, the latest is meant. Otherwise later ones only repeat the first.
        let chosen = if whole.references.is_empty() { best.clone().next() } else { best.clone().next_back() };
        if !best.take(MAX_STEPS).any(|it| it.is_told_in(beats)) {
            beats.extend(chosen.filter(|it| !it.is_told_in(beats)).map(|it| it.to_beat(narrator)));
        }
    }
}

/// Scores each clue by how many signs say that it lies on the path from the faults to the harm.
fn score(
    narrator: &Narrator<'_>,
    (misfire, remedy): (&Misfire, Option<&Remedy>),
    counterfactuals: &Counterfactuals,
    beats: &[Beat],
    clues: &mut [Clue<'_>],
) {
    let Failure { trace, harm, .. } = narrator.failure;
    let is_decisive = |beat: &&Beat| matches!(beat.purpose, Purpose::Misfire | Purpose::Evidence);
    let key_events = beats.iter().filter(|beat| beat.purpose != Purpose::Fault && beat.event <= harm.event);
    let key_events: Vec<EventId> = key_events.map(|beat| beat.event).chain([harm.event]).collect();
    let pasts: Vec<_> = key_events.iter().map(|event| compute_causal_past(trace, *event)).collect();
    let chain = |event: &EventId| narrator.failure.triggers(*event).take(MAX_CHAIN_EVENTS);
    let chains: Vec<EventId> = key_events.iter().flat_map(chain).collect();
    // An earlier event of the same kind is often the other half of a conflict: the first append of a duplicated record.
    let first_facts =
        beats.iter().filter(is_decisive).filter_map(|it| trace.facts.iter_for_event(it.event).next());
    let key_kinds: Vec<(&str, EventId)> = first_facts
        .map(|fact| (fact.name, fact.event))
        .chain(misfire.firing.iter().map(|it| (it.rule_id, it.event)))
        .collect();
    let decisive = beats.iter().filter(is_decisive).flat_map(|beat| &beat.sentences);
    let decisive = decisive.chain([&harm.evidence]).map(String::as_str).collect::<Vec<_>>().join(". ");
    let told = Terms::of(&decisive);
    let told_facts: Vec<FactRecord<'_>> = beats
        .iter()
        .filter(|beat| beat.purpose != Purpose::Request)
        .flat_map(|beat| trace.facts.iter_for_event(beat.event))
        .collect();
    let is_about_repetition = ["twice", "a second time"].iter().any(|words| decisive.contains(words));
    let amounts: Vec<&str> = harm
        .evidence
        .split([' ', ','])
        .map(|it| it.trim_end_matches('.'))
        .filter(|it| {
            it.parse::<u64>().is_ok_and(|number| number > 1) && told.references.iter().all(|(_, id)| id != it)
        })
        .collect();
    let leads_at_harm =
        |actor| trace.story.state_period_at(actor, harm.at).is_some_and(|it| is_leader(it.state));
    // An invariant often fails in the event that a vote or an acknowledgement triggers.
    let evidence = beats.iter().filter(|beat| beat.purpose == Purpose::Evidence);
    let deciding: Vec<EventId> =
        evidence.take(1).flat_map(|beat| chain(&beat.event).skip(1).take(2)).collect();
    let last_witness = narrator.witnesses.last().filter(|it| it.input.is_empty());
    let usual_kinds: Option<SortedSet<&str>> = remedy
        .map(|it| it.rerun.trace.facts.iter().take(MAX_FACTS_COMPARED * 4).map(|fact| fact.name).collect());
    let keys: Vec<String> = narrator.witnesses.iter().flat_map(|it| written_keys(it)).collect();
    let readers =
        narrator.witnesses.iter().filter(|it| it.function == "txn" && written_keys(it).next().is_none());
    let started = narrator.witnesses.iter().map(|operation| operation.invoked_by);
    let start = beats.iter().map(|beat| beat.event).chain(started).min().unwrap_or(EventId(0));
    let is_symptom = !matches!(harm.kind, HarmKind::Violation(_)) || harm.is_gradual();
    let restarts: Vec<EventId> =
        trace.facts_by_name_up_to(harm.event, "started").map(|it| it.event).collect();

    let mut leaders = Vec::new();
    for clue in clues {
        let Clue { event, actor, kind, fact, text, terms, .. } = &*clue;
        let is_cause = is_symptom || pasts.iter().any(|past| past.contains(*event));
        let is_absent = |facts: &SortedSet<String>| fact.is_some() && !facts.contains(text);
        let is_effect = |(fault, facts): &(EventId, SortedSet<String>)| fault < event && is_absent(facts);
        let matters = fact.as_ref().is_some_and(|it| it.matters);
        let is_named = mentions(&harm.evidence, &actor.to_string());
        let is_election = matters && becomes_leader(trace, *actor, *event);
        // Clues come newest first, and only a node's latest election explains what it does next.
        let is_current = is_election && !leaders.contains(actor);
        leaders.extend(is_current.then_some(*actor));
        let is_key_kind = |(name, at): &(&str, EventId)| name == kind && event < at;
        let is_key_election = is_current && is_named || is_election && terms.shares_reference(&told);
        let is_first_time = is_about_repetition
            && fact.is_some()
            && actor.is_node()
            && overlap(text, &decisive) >= 70
            && (matters || narrator.mentions_value(text))
            && told_facts.iter().any(|it| (it.name, it.actor) == (kind, *actor) && *event < it.event);
        let is_rival = fact.is_none()
            && is_named
            && misfire.firing.as_ref().is_some_and(|it| it.rule_id == *kind && it.actor != *actor)
            && !narrator.rules_in(*event).iter().any(is_refusal)
            && trace.facts.iter_for_event(*event).next().is_some();
        let actors = || terms.words.iter().filter(|word| word.parse::<ActorId>().is_ok());
        let is_between_named = actors().count() > 1 && actors().all(|it| mentions(&harm.evidence, it));
        // A client that gives up on one node may reach a stale one.
        let is_detour = last_witness.is_some_and(|it| {
            it.client == *actor
                && it.invoked_by < *event
                && it.answered_by.is_some_and(|node| mentions(text, &node.to_string()))
        });
        let serves_reader = readers.clone().any(|it| {
            actor.is_node()
                && it.invoked_by < *event
                && it.completed_by.is_some_and(|end| *event < end)
                && mentions(text, &it.client.to_string())
        });
        let signs = [
            (serves_reader && keys.iter().any(|key| mentions(text, key)), 7),
            (is_detour, 7),
            (
                is_symptom
                    && harm.guarantee().is_some()
                    && fact.is_some()
                    && usual_kinds.as_ref().is_some_and(|it| !it.contains(kind)),
                3,
            ),
            (fact.is_none() && text.contains(" vote to ") && deciding.contains(event), 7),
            (is_first_time, 8),
            (matches!(harm.kind, HarmKind::Outage(_)) && fact.is_none() && text.contains(" waits for "), 3),
            (is_rival && is_cause, 2),
            (is_between_named && amounts.iter().any(|it| mentions(text, it)), 7),
            (actors().any(|it| !told.words.contains(it)) && !matters, -1),
            (matches!(harm.kind, HarmKind::Outage(_)) && leads_at_harm(*actor), 2),
            (is_current, 3),
            (is_current && is_named, 3),
            (is_election && terms.shares_reference(&told), 3),
            (misfire.first_difference == Some(*event), 4),
            (is_cause, 1),
            (*event < start, -3),
            (matters, 2),
            (actor.is_client(), -1),
            (narrator.mentions_value(text), 3),
            (counterfactuals.without_fault.iter().any(is_effect), 2),
            (counterfactuals.with_fix.as_ref().is_some_and(is_absent), 1),
            (chains.contains(event), 1),
            (is_cause && *event >= start && key_kinds.iter().any(is_key_kind), 3),
            (is_named, 1),
            (terms.shares_place(&narrator.topic), 2),
            (terms.shares_reference(&told), 1),
            (terms.strays_from(&narrator.topic), -5),
            (is_cause && narrator.was_held_up(*event), 3),
            (is_cause && *event > start && restarts.contains(event) && !terms.references.is_empty(), 3),
        ];
        clue.score = signs.iter().filter(|(applies, _)| *applies).map(|(_, points)| points).sum();
        clue.is_distinct = is_key_election || is_first_time;
    }
}

fn becomes_leader(trace: &Trace, actor: ActorId, event: EventId) -> bool {
    let band = trace
        .story
        .lane(actor)
        .and_then(|lane| lane.bands.get(lane.bands.partition_point(|it| it.event < event)));
    band.is_some_and(|band| band.event == event && is_leader(band.state))
}

fn is_leader(state: TimelineActorState) -> bool {
    matches!(state, TimelineActorState::Role(role) if role.rank == RoleCategory::Leader)
}

/// Adds the events that happen far more often just before the harm than they do with the fix, each where it begins. They show
/// what keeps an overload going after its trigger has ended. Returns the names of their facts.
fn add_surges<'a>(
    narrator: &Narrator<'_>,
    remedy: &Remedy,
    clues: &[Clue<'a>],
    beats: &mut Vec<Beat>,
) -> Vec<&'a str> {
    const PERIOD: Span = Span::secs(2);
    const MIN_COUNT: usize = 12;
    const MIN_FACTOR: usize = 4;
    const MAX_SURGES: usize = 3;
    let Failure { trace, harm, .. } = narrator.failure;
    let from = Time(harm.at.0.saturating_sub(PERIOD.0));
    let is_lasting =
        beats.iter().any(|beat| beat.purpose == Purpose::Misfire && narrator.time_of(beat.event) < from);
    if !(harm.is_gradual() || is_lasting && harm.witnesses.is_empty()) {
        return Vec::new();
    }
    let recent = |trace: &Trace| {
        let mut counts = SortedMap::<(&str, bool), usize>::new();
        let facts = trace.facts.iter().rev().skip_while(|fact| fact.at > harm.at);
        for fact in facts.take_while(|fact| fact.at > from) {
            *counts.entry((fact.name, fact.actor.is_node())).or_default() += 1;
        }
        counts
    };
    let fixed = recent(&remedy.rerun.trace);
    let mut surges: Vec<_> = recent(trace)
        .into_iter()
        .map(|(kind, count)| (kind.1, count, fixed.get(&kind).copied().unwrap_or(0), kind.0))
        .filter(|(_, count, usual, _)| *count >= MIN_COUNT.max(usual * MIN_FACTOR))
        .collect();
    // What the nodes do explains more than the errors that the clients get.
    surges.sort_unstable();
    let misfire = beats.iter().filter(|beat| beat.purpose == Purpose::Misfire).map(|beat| beat.event).min();
    let start = misfire.or(beats.iter().map(|beat| beat.event).min()).unwrap_or(EventId(0));
    let mut kinds = Vec::new();
    for (is_node, count, usual, name) in surges.into_iter().rev().take(MAX_SURGES) {
        let is_it = |it: &&Clue<'_>| it.fact.is_some() && (it.kind, it.actor.is_node()) == (name, is_node);
        let Some(first) = clues.iter().filter(is_it).rfind(|it| it.event > start) else { continue };
        let mut beat = first.to_beat(narrator);
        beat.sentences.push(format!(
            "between {from} and {}, this happens {count} times, against {usual} with the fix",
            harm.at
        ));
        beats.push(beat);
        kinds.push(first.kind);
    }
    kinds
}

/// Tells the moment at which a queue or another level is furthest above anything that it reaches with the fix.
fn peak_beat(narrator: &Narrator<'_>, remedy: &Remedy) -> Option<Beat> {
    const MIN_LEVEL: u64 = 8;
    const MIN_FACTOR: u64 = 3;
    let Failure { trace, harm, .. } = narrator.failure;
    let peaks = |trace: &Trace| {
        let mut peaks = SortedMap::<(ActorId, &str), (u64, EventId, String)>::new();
        let facts = trace.facts.iter().take_while(|fact| fact.at <= harm.at);
        for fact in facts.filter(|fact| !fact.matters && fact.actor.is_node()).take(MAX_FACTS_COMPARED * 4) {
            let text = fact.sentence.to_string();
            let Some(level) = level(&text) else { continue };
            let peak = peaks.entry((fact.actor, fact.name)).or_default();
            if level > peak.0 {
                *peak = (level, fact.event, text);
            }
        }
        peaks
    };
    let fixed = peaks(&remedy.rerun.trace);
    let all = peaks(trace).into_iter().map(|(key, peak)| (fixed.get(&key).map_or(0, |it| it.0), peak));
    let high = all.filter(|(usual, (level, ..))| *level >= MIN_LEVEL.max(usual * MIN_FACTOR));
    let (usual, (_, event, text)) = high.max_by_key(|(usual, (level, ..))| level - usual)?;
    let mut beat = Beat::new(event, Purpose::Link, text);
    beat.sentences.push(format!("with the fix, that number never exceeds {usual}"));
    Some(beat)
}
