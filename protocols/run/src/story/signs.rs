//! Scores an event by the signs that it lies on the path from a story's faults to its harm.
//!
//! The scores only choose which true events are told. No claim of cause rests on them.

use super::context::Clue;
use super::effects::{Counterfactuals, MAX_FACTS_COMPARED};
use super::fix::Remedy;
use super::harm::HarmKind;
use super::investigation::Failure;
use super::mechanism::{Misfire, is_refusal};
use super::steps::{Beat, Narrator, Purpose, describe_rule, written_keys};
use super::terms::{Terms, mentions, overlap, wording};
use crate::causal_cone::{EventSet, compute_causal_past};
use sim::ids::{ActorId, EventId};
use sim::ordered::SortedSet;
use sim::timeline_data::{OperationRecord, RoleCategory, TimelineActorState};
use sim::trace::{EventKind, FactRecord, Trace};

/// How far back the chain of triggers of a key event is followed.
const MAX_CHAIN_EVENTS: usize = 12;

/// Adds up the points of the signs that apply.
fn total<const N: usize>(signs: [(bool, i32); N]) -> i32 {
    signs.into_iter().filter(|(applies, _)| *applies).map(|(_, points)| points).sum()
}

/// What the story says so far, against which clues are judged.
struct Judge<'a> {
    narrator: &'a Narrator<'a>,
    misfire: &'a Misfire,
    counterfactuals: &'a Counterfactuals,
    /// The causal pasts of the events that are told, and their chains of triggers.
    pasts: Vec<EventSet>,
    chains: Vec<EventId>,
    /// The first event that is told.
    start: EventId,
    /// The text of the misfire and the violations, and its terms.
    decisive: String,
    told: Terms,
    /// The facts and the rule of those events, each with its event.
    key_kinds: Vec<(&'a str, EventId)>,
    told_facts: Vec<FactRecord<'a>>,
    /// The events that directly trigger the first violation.
    deciding: Vec<EventId>,
    /// The names of the facts in the run with the fix.
    usual_kinds: Option<SortedSet<&'a str>>,
    restarts: Vec<EventId>,
}

/// Scores `clues`, which are newest first, given the `beats` that the story already has.
pub(super) fn score(
    narrator: &Narrator<'_>,
    findings: (&Misfire, Option<&Remedy>),
    counterfactuals: &Counterfactuals,
    beats: &[Beat],
    clues: &mut [Clue<'_>],
) {
    let judge = Judge::new(narrator, findings, counterfactuals, beats);
    let mut leaders = Vec::new();
    for clue in clues {
        let (is_cause, is_named) = (judge.is_cause(clue), judge.is_named(clue));
        let is_election = clue.matters() && becomes_leader(&narrator.failure.trace, clue.actor, clue.event);
        // Only a node's latest election explains what it does next.
        let is_current = is_election && !leaders.contains(&clue.actor);
        leaders.extend(is_current.then_some(clue.actor));
        let is_referred_to = is_election && clue.terms.shares_reference(&judge.told);
        let is_first_time = judge.is_first_of_two(clue);
        clue.is_distinct = is_current && is_named || is_referred_to || is_first_time;
        clue.score =
            total([(is_current, 3), (is_current && is_named, 3), (is_referred_to, 3), (is_first_time, 8)])
                + judge.by_causality(clue, is_cause)
                + judge.by_subject(clue)
                + judge.by_conflict(clue, is_cause)
                + judge.by_read(clue)
                + judge.by_symptom(clue);
    }
}

impl<'a> Judge<'a> {
    fn new(
        narrator: &'a Narrator<'a>,
        (misfire, remedy): (&'a Misfire, Option<&'a Remedy>),
        counterfactuals: &'a Counterfactuals,
        beats: &[Beat],
    ) -> Self {
        let Failure { trace, harm, .. } = narrator.failure;
        let chain = |event: EventId| narrator.failure.triggers(event).take(MAX_CHAIN_EVENTS);
        let key_events =
            beats.iter().filter(|beat| beat.purpose != Purpose::Fault && beat.event <= harm.event);
        let key_events = key_events.map(|beat| beat.event).chain([harm.event]);
        let decisive =
            beats.iter().filter(|beat| matches!(beat.purpose, Purpose::Misfire | Purpose::Evidence));
        let first_facts = decisive.clone().filter_map(|beat| trace.facts.iter_for_event(beat.event).next());
        let misfired = misfire.firing.iter().map(|it| (it.rule_id, it.event));
        let sentences = decisive.flat_map(|beat| &beat.sentences).chain([&harm.evidence]);
        let text = sentences.map(String::as_str).collect::<Vec<_>>().join(". ");
        let not_requests = beats.iter().filter(|beat| beat.purpose != Purpose::Request);
        let evidence = beats.iter().filter(|beat| beat.purpose == Purpose::Evidence).take(1);
        let started = narrator.witnesses.iter().map(|operation| operation.invoked_by);
        let fixed_facts = remedy.map(|it| it.rerun.trace.facts.iter().take(MAX_FACTS_COMPARED * 4));
        Self {
            narrator,
            misfire,
            counterfactuals,
            pasts: key_events.clone().map(|event| compute_causal_past(trace, event)).collect(),
            chains: key_events.flat_map(chain).collect(),
            start: beats.iter().map(|beat| beat.event).chain(started).min().unwrap_or(EventId(0)),
            told: Terms::of(&text),
            decisive: text,
            key_kinds: first_facts.map(|fact| (fact.name, fact.event)).chain(misfired).collect(),
            told_facts: not_requests.flat_map(|beat| trace.facts.iter_for_event(beat.event)).collect(),
            deciding: evidence.flat_map(|beat| chain(beat.event).skip(1).take(2)).collect(),
            usual_kinds: fixed_facts.map(|facts| facts.map(|fact| fact.name).collect()),
            restarts: trace.facts_by_name_up_to(harm.event, "started").map(|it| it.event).collect(),
        }
    }

    /// Whether the harm is a lasting condition, to which any earlier event may contribute.
    fn is_symptom(&self) -> bool {
        let harm = &self.narrator.failure.harm;
        !matches!(harm.kind, HarmKind::Violation(_)) || harm.is_gradual()
    }

    fn is_cause(&self, clue: &Clue<'_>) -> bool {
        self.is_symptom() || self.pasts.iter().any(|past| past.contains(clue.event))
    }

    fn is_named(&self, clue: &Clue<'_>) -> bool {
        mentions(&self.narrator.failure.harm.evidence, &clue.actor.to_string())
    }

    /// Whether it is the first time that a node does what the story says that it did twice.
    fn is_first_of_two(&self, clue: &Clue<'_>) -> bool {
        let is_repeat =
            |it: &FactRecord<'_>| (it.name, it.actor) == (clue.kind, clue.actor) && clue.event < it.event;
        ["twice", "a second time"].iter().any(|words| self.decisive.contains(words))
            && clue.fact.is_some()
            && clue.actor.is_node()
            && (clue.matters() || self.narrator.mentions_value(&clue.text))
            && self.told_facts.iter().any(is_repeat)
            && overlap(&clue.text, &self.decisive) >= 70
    }

    /// Does it lead to an event that is told, and is it missing from the reruns that do not fail?
    fn by_causality(&self, clue: &Clue<'_>, is_cause: bool) -> i32 {
        let event = clue.event;
        let is_absent = |facts: &SortedSet<String>| clue.fact.is_some() && !facts.contains(&clue.text);
        let is_effect = |(fault, facts): &(EventId, SortedSet<String>)| *fault < event && is_absent(facts);
        let is_recovery =
            event > self.start && self.restarts.contains(&event) && !clue.terms.references.is_empty();
        total([
            (is_cause, 1),
            (event < self.start, -3),
            (self.chains.contains(&event), 1),
            (self.misfire.first_difference == Some(event), 4),
            (self.counterfactuals.without_fault.iter().any(is_effect), 2),
            (self.counterfactuals.with_fix.as_ref().is_some_and(is_absent), 1),
            (is_cause && self.narrator.was_held_up(event), 3),
            (is_cause && is_recovery, 3),
            (clue.fact.is_none() && clue.text.contains(" vote to ") && self.deciding.contains(&event), 7),
        ])
    }

    /// Is it about the same actors, values and places as the harm?
    fn by_subject(&self, clue: &Clue<'_>) -> i32 {
        let (evidence, topic) = (&self.narrator.failure.harm.evidence, &self.narrator.topic);
        let actors = || clue.terms.words.iter().filter(|word| word.parse::<ActorId>().is_ok());
        let is_between_named = actors().count() > 1 && actors().all(|it| mentions(evidence, it));
        let is_amount = |word: &&str| {
            word.parse::<u64>().is_ok_and(|it| it > 1)
                && self.told.references.iter().all(|(_, id)| id != word)
        };
        let mut amounts = evidence.split([' ', ',']).map(|it| it.trim_end_matches('.')).filter(is_amount);
        total([
            (clue.matters(), 2),
            (clue.actor.is_client(), -1),
            (self.is_named(clue), 1),
            (!clue.matters() && actors().any(|it| !self.told.words.contains(it)), -1),
            (self.narrator.mentions_value(&clue.text), 3),
            (is_between_named && amounts.any(|it| mentions(&clue.text, it)), 7),
            (clue.terms.shares_place(topic), 2),
            (
                clue.text.contains(" creates ")
                    && clue
                        .text
                        .split('“')
                        .skip(1)
                        .filter_map(|it| it.split('”').next())
                        .all(|key| mentions(evidence, key))
                    && clue.terms.references.iter().any(|(_, id)| id.contains(':') && mentions(evidence, id)),
                7,
            ),
            (clue.terms.shares_place(topic) && clue.text.contains(" ignores "), 3),
            (clue.terms.shares_reference(&self.told), 1),
            (clue.terms.strays_from(topic) && !self.puts_off_read(clue), -5),
        ])
    }

    /// Is it the other half of a conflict: an earlier event of a decisive kind, or another node's use of the buggy rule?
    fn by_conflict(&self, clue: &Clue<'_>, is_cause: bool) -> i32 {
        let is_key_kind =
            self.key_kinds.iter().any(|(kind, event)| *kind == clue.kind && clue.event < *event);
        let rival_of = self.misfire.firing.as_ref().filter(|it| {
            (clue.fact.is_none() && it.rule_id == clue.kind && it.actor != clue.actor)
                && self.is_named(clue)
                && !self.narrator.rules_in(clue.event).iter().any(is_refusal)
                && self.narrator.failure.trace.facts.iter_for_event(clue.event).next().is_some()
        });
        let is_same_decision = rival_of.is_some_and(|it| wording(&describe_rule(it)) == wording(&clue.text));
        total([
            (is_cause && clue.event >= self.start && is_key_kind, 3),
            (is_cause && rival_of.is_some(), 2),
            (is_same_decision && clue.terms.shares_place(&self.narrator.topic), 3),
        ])
    }

    /// The read that shows the harm, if `clue` comes after it was sent.
    fn read_before(&self, clue: &Clue<'_>) -> Option<&'a OperationRecord> {
        self.narrator.witnesses.last().copied().filter(|it| it.input.is_empty() && it.invoked_by < clue.event)
    }

    /// Whether a node holds up that read, which another node then answers.
    fn puts_off_read(&self, clue: &Clue<'_>) -> bool {
        let trace = &self.narrator.failure.trace;
        let Some(EventKind::Deliver(id)) = trace.event(clue.event).map(|it| it.kind) else { return false };
        let read = self.read_before(clue).filter(|it| it.answered_by != Some(clue.actor));
        read.zip(trace.story.arrow(id)).is_some_and(|(read, arrow)| arrow.from == read.client)
            && clue.fact.is_none()
            && clue.text.contains(" delays ")
    }

    /// Does it say how a read came to be served by a stale node?
    fn by_read(&self, clue: &Clue<'_>) -> i32 {
        let names = |actor: ActorId| mentions(&clue.text, &actor.to_string());
        let is_detour = self
            .read_before(clue)
            .is_some_and(|it| it.client == clue.actor && it.answered_by.is_some_and(names));
        let witnesses = || self.narrator.witnesses.iter();
        let mut read_only =
            witnesses().filter(|it| it.function == "txn" && written_keys(it).next().is_none());
        let serves_reader = read_only.any(|it| {
            it.invoked_by < clue.event
                && it.completed_by.is_some_and(|end| clue.event < end)
                && names(it.client)
        });
        let names_written_key =
            || witnesses().flat_map(|it| written_keys(it)).any(|key| mentions(&clue.text, &key));
        total([
            (self.puts_off_read(clue), 9),
            (is_detour, 7),
            (clue.actor.is_node() && serves_reader && names_written_key(), 7),
        ])
    }

    /// Does it show why an outage, a churn of leaders or an overload goes on?
    fn by_symptom(&self, clue: &Clue<'_>) -> i32 {
        let Failure { trace, harm, .. } = self.narrator.failure;
        match harm.kind {
            HarmKind::Outage(_) => total([
                (clue.fact.is_none() && clue.text.contains(" waits for "), 3),
                (trace.story.state_period_at(clue.actor, harm.at).is_some_and(|it| is_leader(it.state)), 2),
            ]),
            HarmKind::Churn => {
                let is_reaction = self.misfire.firing.as_ref().is_some_and(|it| {
                    it.actor != clue.actor
                        && mentions(&clue.text, &it.actor.to_string())
                        && self.narrator.failure.triggers(clue.event).take(3).any(|cause| cause == it.event)
                });
                let is_first_rule =
                    self.narrator.rules_in(clue.event).first().is_some_and(|it| it.rule_id == clue.kind);
                total([
                    (is_reaction && is_first_rule, 12),
                    (clue.matters() && clue.text.contains(" steps down"), 5),
                ])
            }
            HarmKind::Violation(_) => {
                let is_unusual = self.usual_kinds.as_ref().is_some_and(|it| !it.contains(clue.kind));
                total([(harm.is_gradual() && clue.fact.is_some() && is_unusual, 3)])
            }
        }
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
