//! Picks the few events that connect a story's faults with its harm, such as the election that follows a crash.

use super::MAX_STEPS;
use super::cues;
use super::effects::{Counterfactuals, MAX_FACTS_COMPARED, is_abort};
use super::fix::Remedy;
use super::investigation::Failure;
use super::mechanism::{Misfire, is_refusal};
use super::reruns::Meter;
use super::signs::score;
use super::steps::{Beat, Narrator, Purpose, describe_rule};
use super::terms::{Terms, is_gauge, level, mentions, overlap, restates, wording};
use crate::sorting::SharedSort;
use sim::ids::{ActorId, EventId};
use sim::ordered::{SortedMap, SortedSet};
use sim::rules::Cue;
use sim::time::{Span, Time};
use sim::trace::{FactRecord, Trace};

/// A clue needs this score to be told.
const MIN_SCORE: i32 = 7;
/// These scores are enough while the story has only 0, 1, 2, 3 or 4 steps.
const MIN_SCORES: [i32; 5] = [3, 3, 4, 5, 5];
/// This many clues are told even if that means merging steps.
const MIN_LINKS: usize = 4;
/// The share of a claim, in percent, that a clue must match to be the event that the claim is about.
const MIN_CLAIM_MATCH: u32 = 50;
/// Reading a clue takes about as long as simulating this many events.
const CLUE_COST: u64 = 10;

/// A fact or an application of a rule that could be told.
pub(super) struct Clue<'a> {
    pub event: EventId,
    pub actor: ActorId,
    /// The fact's name or the rule's ID.
    pub kind: &'a str,
    pub fact: Option<FactRecord<'a>>,
    pub text: String,
    pub terms: Terms,
    pub score: i32,
    /// Whether it is worth telling even after another clue of its kind.
    pub is_distinct: bool,
    /// Whether it is so routine that only a cue can get it told.
    pub is_routine: bool,
}

impl Clue<'_> {
    /// Whether it is a fact that its lab marks as significant.
    pub fn matters(&self) -> bool {
        self.fact.as_ref().is_some_and(|it| it.matters)
    }

    pub fn to_beat(&self, narrator: &Narrator<'_>) -> Beat {
        let sentence = self.fact.as_ref().map_or_else(|| self.text.clone(), |it| narrator.describe_fact(it));
        // The first thing that an event reports is often the reason for the rest.
        let reason = narrator
            .significant_facts(self.event)
            .next()
            .filter(|it| overlap(it, &sentence) < 50 && overlap(&sentence, it) < 50);
        let mut beat = Beat::new(self.event, Purpose::Link, sentence);
        beat.sentences.splice(..0, reason.filter(|_| self.matters()));
        beat.sentences.splice(..0, narrator.describe_odd_arrival(self.event));
        beat.sentences.splice(..0, describe_lie(narrator, self.event));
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

/// If `event` delivers a Byzantine node's message about a client's value, contrasts what the two nodes do with that value.
fn describe_lie(narrator: &Narrator<'_>, event: EventId) -> Option<String> {
    let arrow = narrator.byzantine_message(event)?;
    let about_value = |event: EventId| {
        let facts = narrator.failure.trace.facts.iter_for_event(event);
        facts
            .map(|fact| (fact.name, fact.sentence.to_string()))
            .find(|(_, text)| narrator.mentions_value(text))
    };
    let (ours, theirs) =
        (about_value(event)?, narrator.failure.triggers(arrow.sent_by).take(2).find_map(about_value)?);
    let differs = ours.0 == theirs.0 && Terms::of(&ours.1).references != Terms::of(&theirs.1).references;
    differs.then(|| format!("{}, but it tells {} otherwise. {}", theirs.1, arrow.to, ours.1))
}

/// The facts and rules before the harm, newest first. A routine one is included only if `is_cued` accepts its text.
async fn collect_clues<'a>(
    narrator: &Narrator<'a>,
    meter: &Meter,
    is_cued: impl Fn(EventId, &str) -> bool,
) -> Vec<Clue<'a>> {
    let Failure { trace, harm, .. } = narrator.failure;
    let operations = &trace.story.operations;
    let outcomes: SortedSet<EventId> = operations.iter().filter_map(|it| it.completed_by).collect();
    let facts = trace.facts.range(..trace.facts.first_fact_index_from_event(EventId(harm.event.0 + 1)));
    // The faults have their own beats, and other clients' requests are noise.
    let is_noise = |fact: &FactRecord<'_>| {
        let is_request = fact.actor.is_client() && (fact.name == "asked" || outcomes.contains(&fact.event));
        is_request || matches!(fact.name, "crashed" | "started" | "wiped") || is_abort(fact)
    };
    let facts = facts.rev().take(MAX_FACTS_COMPARED);
    let facts = facts.map(|it| (it.event, it.actor, it.name, it.sentence.to_string(), Some(it)));
    let rules = |by_node: bool| {
        let all = narrator.firings.iter().rev().filter(|it| it.event <= harm.event);
        let all = all.filter(move |it| it.actor.is_node() == by_node).take(MAX_FACTS_COMPARED);
        all.map(|it| (it.event, it.actor, it.rule_id, describe_rule(it), None))
    };
    let mut all: Vec<_> = facts.chain([true, false].into_iter().flat_map(rules)).collect();
    all.order_by(|it| std::cmp::Reverse(it.0));
    let mut clues = Vec::new();
    for (event, actor, kind, text, fact) in all {
        let is_routine = fact.as_ref().map_or(actor.is_client(), is_noise) || is_gauge(&text);
        if narrator.time_of(event) == Time::ZERO || is_routine && !is_cued(event, &text) {
            continue;
        }
        clues.push(Clue {
            event,
            actor,
            kind,
            fact,
            terms: Terms::of(&text),
            text,
            score: 0,
            is_distinct: false,
            is_routine,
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
    cues: &[Cue],
    beats: &mut Vec<Beat>,
) {
    let cues = cues::Cues::new(narrator, misfire, cues);
    let mut clues = collect_clues(narrator, meter, |event, text| cues.any_matches(event, text)).await;
    let failure = narrator.failure;
    let internal = remedy.and_then(|remedy| failure.first_internal_violation(remedy));
    let own = Some((&failure.harm.evidence, failure.harm.event)).filter(|_| !failure.has_proof());
    for (claims, until) in
        own.into_iter().chain(internal.map(|it| (&it.violation.sentence, it.violation.event)))
    {
        add_claimed_events(narrator, &clues, claims, until, beats);
    }
    let surges = remedy.map_or_else(Vec::new, |remedy| add_surges(narrator, remedy, &clues, beats));
    beats.extend(stall_beat(narrator, beats));
    beats.extend(remedy.filter(|_| failure.harm.is_gradual()).and_then(|remedy| peak_beat(narrator, remedy)));
    score(narrator, (misfire, remedy), counterfactuals, beats, &mut clues);

    let cued = cues.add_events(&clues, beats);
    for consequence in &counterfactuals.consequences {
        consequence.add_to(narrator, beats);
    }
    clues.retain(|clue| !clue.is_routine && !surges.contains(&clue.kind));

    let room = MAX_STEPS.saturating_sub(narrator.group(beats.clone()).len()).max(MIN_LINKS - cued.min(2));
    let mut wordings = Vec::new();
    for _ in 0..room.saturating_sub(surges.len()) {
        // A short story takes weaker clues, unless the card has said what it needs.
        let needed = MIN_SCORES
            .get(narrator.group(beats.clone()).len())
            .filter(|_| cued < 2)
            .copied()
            .unwrap_or(MIN_SCORE);
        // Of two clues with the same score, the earlier one is told.
        clues.order_by(|it| (std::cmp::Reverse(it.score), it.event, it.fact.is_none()));
        let Some(best) = clues.iter().take_while(|it| it.score >= needed).find(|it| !it.is_told_in(beats))
        else {
            break;
        };
        // A third sentence in the same words is routine.
        let words = wording(&best.text);
        if best.is_distinct || wordings.iter().filter(|it| **it == words).count() < 2 {
            beats.push(best.to_beat(narrator));
        }
        wordings.push(words);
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
            it.event <= until
                && !it.is_routine
                && !it.terms.strays_from(&whole)
                && !it.terms.strays_from(&narrator.topic)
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
    surges.order_with(Ord::cmp);
    let misfire = beats.iter().filter(|beat| beat.purpose == Purpose::Misfire).map(|beat| beat.event).min();
    let start = misfire.or(beats.iter().map(|beat| beat.event).min()).unwrap_or(EventId(0));
    let mut kinds = Vec::new();
    for (is_node, count, usual, name) in surges.into_iter().rev().take(MAX_SURGES) {
        let is_it = |it: &&Clue<'_>| {
            it.fact.is_some() && !it.is_routine && (it.kind, it.actor.is_node()) == (name, is_node)
        };
        let Some(first) = clues.iter().filter(is_it).rfind(|it| it.event > start) else { continue };
        let mut beat = first.to_beat(narrator);
        beat.sentences.push(format!(
            "between {from} and {}, there are {count} events of this kind, against {usual} with the fix",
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

/// If the story goes on after the harm to a client that gets no response, tells where that client's request is held up.
fn stall_beat(narrator: &Narrator<'_>, beats: &[Beat]) -> Option<Beat> {
    let harm = narrator.failure.harm.event;
    let last = beats.iter().find(|beat| beat.purpose == Purpose::Evidence && beat.event > harm)?;
    let is_client = |word: &&str| word.parse::<ActorId>().is_ok_and(|it| it.is_client());
    let client = last.sentences.first()?.split([' ', '\'']).find(is_client)?;
    let mut later = narrator.firings.iter().filter(|it| (harm..last.event).contains(&it.event));
    let stall = later.find(|it| it.actor.is_node() && is_refusal(it) && mentions(&it.explanation, client))?;
    Some(Beat::new(stall.event, Purpose::Link, describe_rule(stall)))
}
