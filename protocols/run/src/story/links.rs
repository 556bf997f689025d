//! Picks the few events that connect a built-in lab's faults with its harm, such as the election that follows a crash.
//!
//! Each event is scored by signs that it lies on that path: shared subjects, causal order, and absence from the reruns that do not
//! fail. The scores only choose which true events are told. No claim of cause rests on them.

use super::failure::Failure;
use super::faults::{Counterfactual, REACH, SLACK};
use super::fix::Remedy;
use super::mechanism::Misfire;
use super::replay::Replay;
use super::reruns::Meter;
use super::steps::{Beat, Narrator, Purpose};
use super::topic::{MAX_FACTS_READ, actor_of, subjects_of_facts, subjects_of_operation};
use crate::debug::{Root, read};
use crate::explain::causal_cone::{EventSet, compute_causal_past};
use crate::sorting::SharedSort;
use sim::collections::ordered::{SortedMap, SortedSet};
use sim::ids::{ActorId, EventId};
use sim::rules::RuleFiring;
use sim::time::{Span, Time};
use sim::trace::digest::hash_of;
use sim::trace::subject::Subject;
use sim::trace::timeline_data::{OperationRecord, Value};
use sim::trace::{EventKind, FactRecord, Trace};
use std::cmp::Reverse;

/// The score that a clue needs while the story has this many steps or fewer, not counting its faults.
const MIN_SCORES: [(usize, i32); 4] = [(2, 4), (4, 7), (6, 9), (8, 12)];
const MAX_LINKS: usize = 6;
/// How far back the triggers of a told event are followed.
const MAX_HOPS: usize = 5;
/// How many events can lie between a request and its response.
const MAX_REQUEST_HOPS: usize = 32;
/// Scoring a clue takes about as long as simulating this many events.
const CLUE_COST: u64 = 4;
/// A kind of fact that is reported this often is routine.
const ROUTINE_COUNT: usize = 40;
/// News of an event reaches the other nodes within this time.
const ECHO_TIME: Span = Span::millis(150);

/// Adds up the points of the signs that apply.
pub(super) fn total<const N: usize>(signs: [(bool, i32); N]) -> i32 {
    signs.into_iter().filter(|(applies, _)| *applies).map(|(_, points)| points).sum()
}

/// Identifies a fact across runs by what it says, whenever it is reported.
pub(super) fn identity(fact: &FactRecord<'_>) -> u64 {
    let values = Vec::from_iter(fact.values.iter().map(Value::to_string));
    hash_of(&(fact.actor, fact.name, values))
}

/// The identities of the last facts of `trace` up to `until`, sorted.
pub(super) fn identities(trace: &Trace, until: Time) -> Vec<u64> {
    let facts = trace.facts.iter().rev().skip_while(|fact| fact.at > until).take(2 * MAX_FACTS_READ);
    let mut all = Vec::from_iter(facts.map(|fact| identity(&fact)));
    all.sort_unstable();
    all
}

enum Source<'a> {
    Fact(Box<FactRecord<'a>>),
    /// The rule of an event that reports no fact.
    Rule(&'a RuleFiring),
}

/// A fact or an application of a rule that could be told.
struct Clue<'a> {
    source: Source<'a>,
    event: EventId,
    actor: ActorId,
    /// The fact's name or the rule's ID.
    kind: &'static str,
    subjects: Vec<Subject>,
    score: i32,
}

/// The facts and rules before the harm, newest first. Faults and the clients' requests have beats of their own.
fn collect_clues<'a>(narrator: &Narrator<'a>, misfire: &Misfire) -> Vec<Clue<'a>> {
    let Failure { trace, harm, .. } = narrator.failure;
    let operations = trace.timeline.operations.iter();
    let mut of_requests =
        Vec::from_iter(operations.flat_map(|it| [Some(it.invoked_by), it.completed_by]).flatten());
    of_requests.sort_unstable();
    let is_clue = |event: EventId| {
        narrator.failure.trace.time_of(event) > Time::ZERO && of_requests.binary_search(&event).is_err()
    };
    let facts = trace.facts.range(..trace.facts.first_fact_index_from_event(EventId(harm.event.0 + 1)));
    let facts =
        facts.rev().take(MAX_FACTS_READ).filter(|it| !it.is_from_kernel() && is_clue(it.event)).map(|it| {
            Clue {
                event: it.event,
                actor: it.actor,
                kind: it.name,
                subjects: it.subjects(),
                score: 0,
                source: Source::Fact(Box::new(it)),
            }
        });
    let is_silent = |it: &&RuleFiring| {
        let has_no_fact = || trace.facts.iter_for_event(it.event).next().is_none();
        it.event <= harm.event
            && (is_clue(it.event) && has_no_fact()
                || misfire
                    .strike_in(it.event)
                    .is_some_and(|strike| strike.source_location == it.source_location))
    };
    let rules = narrator.evidence.firings.iter().rev().filter(is_silent).take(MAX_FACTS_READ).map(|it| {
        let subjects =
            if it.subjects.is_empty() { narrator.subjects_of(it.event) } else { it.subjects.clone() };
        Clue {
            event: it.event,
            actor: it.actor,
            kind: it.rule_id,
            subjects,
            score: 0,
            source: Source::Rule(it),
        }
    });
    let mut clues = Vec::from_iter(facts.chain(rules));
    // An event may do the same for several partitions or orders.
    clues
        .order_by(|clue| (Reverse(clue.event), clue.kind, Reverse(narrator.topic.agreement(&clue.subjects))));
    clues.dedup_by_key(|clue| (clue.event, clue.kind));
    clues
}

/// The first few kinds of significant fact that follow `misfire` and are about its rarest subject, such as a transaction or a slot.
fn consequences(
    narrator: &Narrator<'_>,
    misfire: &RuleFiring,
    clues: &[Clue<'_>],
) -> Vec<(EventId, &'static str)> {
    const MAX_CONSEQUENCES: usize = 2;
    let facts =
        subjects_of_facts(&narrator.failure.trace, misfire.event).filter(|_| misfire.subjects.is_empty());
    let subject = narrator.topic.rarest(misfire.subjects.iter().cloned().chain(facts));
    let Some(subject) = subject.filter(|_| !narrator.failure.is_gradual()) else { return Vec::new() };
    let is_significant = |it: &&Clue<'_>| matches!(&it.source, Source::Fact(fact) if fact.is_key_event);
    let mut kinds =
        SortedSet::from_iter(clues.iter().filter(|it| it.event == misfire.event).map(|it| it.kind));
    let later = clues.iter().rev().filter(|it| it.event > misfire.event && it.subjects.contains(&subject));
    later
        .filter(is_significant)
        .filter(|it| kinds.insert(it.kind))
        .take(MAX_CONSEQUENCES)
        .map(|it| (it.event, it.kind))
        .collect()
}

/// What the story says so far, against which clues are judged.
struct Judge<'a> {
    narrator: &'a Narrator<'a>,
    misfire: &'a Misfire,
    counterfactuals: &'a [Counterfactual],
    with_fix: Option<Vec<u64>>,
    /// The causal pasts of the events that are told, and the events that directly led to them.
    pasts: Vec<EventSet>,
    chains: Vec<EventId>,
    /// The event that sent the message on which an invariant fails, if the receiver reports nothing of note.
    last_sender: Option<EventId>,
    /// The events in which the witnesses were sent, and those that directly led to their responses.
    witness_chains: Vec<EventId>,
    /// The event in which a blamed node handles the proof's last request and, if that request was slow, its last delivery.
    encounters: Vec<EventId>,
    /// For each misfire, its node's previous significant fact about the same key, slot or request.
    previous_writes: Vec<EventId>,
    /// For each misfire, the next significant facts about the thing that it concerns, each with its name.
    consequences: Vec<(EventId, &'static str)>,
    /// The events that decided the responses to reads, which say where a value came from.
    reads: Vec<EventId>,
    acknowledgements: Vec<EventId>,
    /// The events in which a node acts on a witness's write. If there are several, the client has sent it again.
    receipts: Vec<EventId>,
    /// The events in which a node began an election that it won.
    candidacies: Vec<EventId>,
    /// The kinds of fact in the events at which something went wrong.
    decisive_kinds: Vec<&'static str>,
    start: EventId,
    actors: SortedSet<ActorId>,
    counts: SortedMap<&'static str, usize>,
}

impl<'a> Judge<'a> {
    fn new(narrator: &'a Narrator<'a>, findings: Findings<'a>, beats: &[Beat], clues: &[Clue<'_>]) -> Self {
        let failure @ Failure { trace, harm, .. } = narrator.failure;
        let told = beats.iter().filter(|beat| beat.faults.is_empty() && beat.event <= harm.event);
        let key_events = told
            .clone()
            .map(|beat| beat.event)
            .chain([harm.event].into_iter().filter(|_| !failure.is_deadline()));
        let decisive =
            told.filter(|it| matches!(it.purpose, Purpose::Misfire | Purpose::Evidence)).map(|it| it.event);
        let began =
            beats.iter().map(|beat| beat.event).chain(narrator.witnesses.iter().map(|it| it.invoked_by));
        let mut counts = SortedMap::new();
        clues.iter().for_each(|clue| *counts.entry(clue.kind).or_default() += 1);
        let is_read = |it: &OperationRecord| {
            it.input.is_empty() || it.function == "txn" && it.completed_by == Some(harm.event)
        };
        let reads = narrator.witnesses.iter().filter(|it| is_read(it));
        let writes = narrator.witnesses.iter().filter(|it| !is_read(it));
        let receipts_of = |write: &OperationRecord| {
            let (client, values) = (write.client, subjects_of_operation(write));
            let has_value = |it: &&Clue<'_>| {
                it.event > write.invoked_by && values.iter().any(|value| it.subjects.contains(value))
            };
            let is_request =
                |event: &EventId| failure.trace.delivered(*event).is_some_and(|(_, it)| it.from == client);
            SortedSet::from_iter(clues.iter().filter(has_value).map(|it| it.event).filter(is_request))
        };
        let receipts = writes
            .clone()
            .map(|it| receipts_of(it))
            .max_by_key(SortedSet::len)
            .into_iter()
            .flatten()
            .collect();
        let victories =
            clues.iter().filter(|it| failure.trace.becomes_leader(it.actor, it.event)).take(MAX_LINKS);
        let own_triggers = |won: &Clue<'_>| {
            let is_own = |it: &EventId| trace.event(*it).is_some_and(|it| it.actor == Some(won.actor));
            Vec::from_iter(failure.trace.triggers(won.event).skip(1).take(MAX_HOPS).filter(is_own))
        };
        let previous_writes = |firing: &'a RuleFiring| {
            let facts = subjects_of_facts(trace, firing.event).chain(firing.subjects.iter().cloned());
            let own = Vec::from_iter(facts.filter(|it| narrator.topic.is_distinctive(it)));
            let is_earlier = move |it: &&Clue<'_>| {
                let is_write = matches!(&it.source, Source::Fact(fact) if fact.is_key_event);
                is_write
                    && it.actor == firing.actor
                    && it.event < firing.event
                    && it.subjects.iter().any(|it| own.contains(it))
            };
            clues.iter().find(is_earlier).map(|it| it.event)
        };
        let ends = narrator.witnesses.iter().filter_map(|it| it.completed_by);
        let witness_chains = ends
            .flat_map(|end| failure.trace.triggers(end).take(MAX_HOPS))
            .chain(narrator.witnesses.iter().map(|it| it.invoked_by));
        let actors = findings.misfire.firings.iter().map(|it| it.actor);
        let mut encounters = Vec::new();
        if let Some(last) = narrator.witnesses.iter().max_by_key(|it| it.completed_by)
            && let Some(end) = last.completed_by
        {
            let is_culprit = |event: &EventId| {
                trace.event(*event).is_some_and(|it| actors.clone().any(|actor| Some(actor) == it.actor))
            };
            encounters.extend(
                failure
                    .trace
                    .triggers(end)
                    .take(MAX_REQUEST_HOPS)
                    .take_while(|it| *it > last.invoked_by)
                    .filter(is_culprit)
                    .last(),
            );
            let is_slow = last.invoked + SLACK < failure.trace.time_of(end);
            let is_sent = |it: &&Clue<'_>| {
                (last.invoked_by..end).contains(&it.event)
                    && failure.trace.delivered(it.event).is_some_and(|(_, it)| it.from == last.client)
            };
            let own = clues
                .iter()
                .filter(is_sent)
                .max_by_key(|it| (actors.clone().any(|actor| actor == it.actor), it.event));
            encounters.extend(own.filter(|_| is_slow).map(|it| it.event));
        }
        Self {
            narrator,
            misfire: findings.misfire,
            counterfactuals: findings.counterfactuals,
            with_fix: findings.remedy.map(|it| identities(&it.rerun.trace, harm.at + SLACK)),
            pasts: key_events.clone().map(|event| compute_causal_past(trace, event)).collect(),
            chains: key_events.flat_map(|event| failure.trace.triggers(event).take(MAX_HOPS)).collect(),
            reads: reads.filter_map(|it| narrator.response_event(it)).collect(),
            last_sender: failure
                .trace
                .triggers(harm.event)
                .take(2)
                .find_map(|it| failure.trace.delivered(it))
                .map(|(_, it)| narrator.deciding_event(it.sent_by))
                .filter(|_| {
                    !failure.is_deadline()
                        && !failure.has_proof()
                        && trace.facts.iter_for_event(harm.event).all(|it| narrator.topic.is_reading(&it))
                }),
            witness_chains: witness_chains.collect(),
            encounters,
            previous_writes: findings.misfire.firings.iter().filter_map(previous_writes).collect(),
            consequences: findings
                .misfire
                .firings
                .iter()
                .flat_map(|it| consequences(narrator, it, clues))
                .collect(),
            receipts,
            acknowledgements: writes.filter_map(|it| narrator.response_event(it)).collect(),
            candidacies: victories.flat_map(own_triggers).collect(),
            decisive_kinds: decisive
                .flat_map(|event| trace.facts.iter_for_event(event))
                .map(|it| it.name)
                .collect(),
            start: began.min().unwrap_or(EventId(0)),
            actors: narrator.topic.actors.iter().copied().chain(actors).collect(),
            counts,
        }
    }

    /// How many events lie between `event` and the nearest misfire or, if there is none, the harm.
    fn distance(&self, event: EventId) -> u64 {
        let distances = self.misfire.firings.iter().map(|it| it.event.0.abs_diff(event.0));
        distances.min().unwrap_or(self.narrator.failure.harm.event.0 - event.0)
    }

    /// If `clue` is about a message that was sent again, and it leads to no told event, returns the index of the clue about an earlier copy.
    fn original_of(&self, clue: &Clue<'_>, clues: &[Clue<'_>]) -> Option<usize> {
        let Narrator { failure, evidence, .. } = self.narrator;
        let paths = [&self.chains, &self.witness_chains, &self.receipts];
        let is_on_path = paths.iter().any(|events| events.contains(&clue.event));
        if is_on_path || failure.is_deadline() || self.misfire.strike_in(clue.event).is_some() {
            return None;
        }

        let message_of = |event: EventId| {
            let (id, arrow) = failure.trace.delivered(event)?;
            Some((arrow.from, arrow.to, arrow.kind, &evidence.message(id)?.subjects))
        };
        let message = message_of(clue.event)?;
        clues.iter().position(|other| {
            other.event < clue.event
                && other.kind != clue.kind
                && matches!(other.source, Source::Fact(_))
                && message_of(other.event) == Some(message)
        })
    }

    /// `is_current_election` says whether the clue is its actor's last election before the harm.
    fn score(&self, clue: &Clue<'_>, is_current_election: bool) -> i32 {
        let (Narrator { failure, topic, .. }, event) = (self.narrator, clue.event);
        let is_cause = failure.is_deadline() || self.pasts.iter().any(|past| past.contains(event));
        let (is_involved, is_central) = (self.actors.contains(&clue.actor), topic.is_central(&clue.subjects));
        let is_strike = self.misfire.strike_in(event).is_some();
        let own = match &clue.source {
            Source::Rule(rule) => {
                topic.relevance(&clue.subjects) / if rule.subjects.is_empty() { 2 } else { 1 }
            }
            Source::Fact(fact) => {
                let id = identity(fact);
                let is_absent = |facts: &Vec<u64>| facts.binary_search(&id).is_err();
                topic.relevance(&clue.subjects)
                    + total([
                        (fact.is_key_event, 3),
                        (topic.is_reading(fact) && clue.subjects.iter().all(|it| actor_of(it).is_some()), -3),
                        (self.receipts.contains(&event), if self.receipts.len() > 1 { 8 } else { 1 }),
                        (self.with_fix.as_ref().is_some_and(is_absent), 1),
                        (self.counterfactuals.iter().any(|it| it.fault < event && is_absent(&it.facts)), 1),
                        (
                            self.counterfactuals.iter().any(|it| it.first_effect == Some(event))
                                && fact.is_key_event,
                            3,
                        ),
                        // The other half of a conflict, such as the first of two votes in a term.
                        (is_central && self.decisive_kinds.contains(&clue.kind), 3),
                    ])
            }
        };
        own + total([
            (is_cause, 1),
            (!is_cause && !is_central, -2),
            (is_involved, 1),
            (clue.actor.is_client(), -1),
            (event < self.start && !is_central, -3),
            // A busy run has many incidents with the same key or account.
            (
                failure.is_busy()
                    && failure.trace.time_of(event) + REACH < failure.trace.time_of(self.start)
                    && !(is_central && failure.is_deadline()),
                -9,
            ),
            (self.chains.contains(&event), 2),
            (self.last_sender == Some(event), 4),
            (event == failure.harm.event && failure.is_deadline() && !is_central, -9),
            (self.reads.contains(&event), 5),
            // The client's step says that its write was acknowledged, and an election's outcome implies its start.
            (self.acknowledgements.contains(&event), -5),
            (!is_current_election && self.candidacies.contains(&event), -6),
            (is_strike && (is_central || is_cause && is_involved), 2),
            (is_strike && (is_current_election || self.witness_chains.contains(&event)), 6),
            (self.previous_writes.contains(&event) || self.encounters.contains(&event), 6),
            (self.consequences.contains(&(event, clue.kind)), 6),
            // The work went on after an earlier strike, so that one did not stop it.
            (
                is_strike && failure.is_deadline() && self.misfire.firings.iter().all(|it| event < it.event),
                -9,
            ),
            (is_current_election, if is_involved { 5 } else { 1 }),
            (!is_current_election && topic.strays(&clue.subjects), if failure.is_busy() { -8 } else { -4 }),
            (is_central && topic.agreement(&clue.subjects) > 1, 2),
            (self.counts.get(clue.kind) > Some(&ROUTINE_COUNT) && !is_central, -1),
        ])
    }
}

/// Whether `event` leaves the state of `actor` as it was.
async fn changes_nothing(failure: &Failure, meter: &Meter, actor: ActorId, event: EventId) -> bool {
    let mut replay = Replay::new(&failure.run, meter);
    replay.skip_to(event).await;
    let before = read(&*replay.simulation, Root::State(actor), &[], None);
    replay.skip_to(EventId(event.0 + 1)).await;
    before.is_some() && before == read(&*replay.simulation, Root::State(actor), &[], None)
}

/// What the reruns have found.
#[derive(Clone, Copy)]
pub(super) struct Findings<'a> {
    pub misfire: &'a Misfire,
    pub remedy: Option<&'a Remedy>,
    pub counterfactuals: &'a [Counterfactual],
}

/// Adds the events that best explain how the other beats led to the harm.
pub(super) async fn add_links(
    narrator: &Narrator<'_>,
    meter: &Meter,
    findings: Findings<'_>,
    beats: &mut Vec<Beat>,
) {
    let failure = narrator.failure;
    let mut clues = collect_clues(narrator, findings.misfire);
    if let Some(remedy) = findings.remedy.filter(|_| failure.is_gradual()) {
        add_surges(narrator, remedy, &mut clues, beats);
    }
    beats.extend(stall_beat(narrator).filter(|stall| beats.iter().all(|it| it.event != stall.event)));
    let judge = Judge::new(narrator, findings, beats, &clues);
    let (mut leaders, mut later_kinds) = (SortedSet::new(), SortedSet::new());
    for clue in &mut clues {
        let is_election = matches!(&clue.source, Source::Fact(fact) if fact.is_key_event)
            && failure.trace.becomes_leader(clue.actor, clue.event);
        clue.score = judge.score(clue, is_election && leaders.insert(clue.actor));
        // Work that never finishes is explained by its last steps.
        if failure.is_deadline()
            && !failure.is_gradual()
            && narrator.topic.is_central(&clue.subjects)
            && !later_kinds.insert(clue.kind)
        {
            clue.score -= 5;
        }
        meter.charge_for_reading(CLUE_COST).await;
    }
    // A told event gets a second step only for a significant fact that its first step, a rule, need not mention.
    clues.retain(|clue| {
        let mut same = beats.iter().filter(|beat| beat.event == clue.event && beat.purpose != Purpose::Fault);
        same.next().is_none()
            || failure.trace.becomes_leader(clue.actor, clue.event)
                && judge.misfire.firings.iter().any(|it| it.event == clue.event)
    });
    let mut decisions = SortedSet::from_iter(findings.misfire.firings.iter().map(|it| it.source_location));
    for _ in 0..MAX_LINKS {
        let is_consequence = |beat: &Beat| judge.consequences.iter().any(|it| it.0 == beat.event);
        let told = beats.iter().filter(|it| it.purpose != Purpose::Fault && !is_consequence(it)).count();
        let needed =
            MIN_SCORES.iter().find(|(steps, _)| told <= *steps).map_or(i32::MAX, |(_, score)| *score);
        // Each thing that the violation names should have its history in some step.
        let earlier = beats.iter().filter(|it| it.faults.is_empty() && it.event != failure.harm.event);
        let known = earlier.flat_map(|it| subjects_of_facts(&failure.trace, it.event));
        let known =
            Vec::from_iter(known.chain(narrator.witnesses.iter().flat_map(|it| subjects_of_operation(it))));
        let named = Vec::from_iter(failure.subjects_of_harm().filter(|it| !known.contains(it)));
        let is_news = |clue: &Clue<'_>| {
            let mut own = narrator.topic.central_among(&clue.subjects);
            own.any(|it| named.contains(&it))
                || clue.actor.is_node()
                    && named
                        .iter()
                        .any(|it| actor_of(it).is_some_and(ActorId::is_client) && clue.subjects.contains(it))
        };
        let chosen = {
            let score = |at: &usize| clues[*at].score + 4 * i32::from(is_news(&clues[*at]));
            // Of two clues with the same score, the earlier one is told, but in a busy run that may belong to another incident.
            let rank = |at: &usize| {
                (score(at), failure.is_busy().then(|| Reverse(judge.distance(clues[*at].event))))
            };
            (0..clues.len()).filter(|at| score(at) >= needed).max_by_key(rank)
        };
        let Some(index) = chosen else { break };

        let mut best = clues.remove(index);
        if let Some(original) = judge.original_of(&best, &clues)
            && changes_nothing(failure, meter, best.actor, best.event).await
        {
            best = clues.remove(original);
        }
        beats.extend(
            narrator.odd_arrival_beat(best.event).filter(|_| beats.iter().all(|it| it.event != best.event)),
        );
        // A strike says what is wrong with the event, and the fact of an election says who won it.
        let strike = findings.misfire.strike_in(best.event).filter(|it| decisions.insert(it.source_location));
        beats.extend(strike.map(|it| Beat::of_rule(it, Purpose::Link)));
        beats.extend(
            (strike.is_none() || failure.trace.becomes_leader(best.actor, best.event))
                .then(|| best.to_beat()),
        );
        clues.retain(|other| other.event != best.event);
        let at = failure.trace.time_of(best.event);
        for other in &mut clues {
            // The other replicas do the same with the same data, and whoever hears of it reports it in other words.
            let is_culprit =
                findings.misfire.firings.iter().any(|it| it.actor == other.actor && it.actor != best.actor);
            let is_soon = failure.trace.time_of(other.event).0.abs_diff(at.0) <= ECHO_TIME.0 && !is_culprit;
            let is_echo = is_soon
                && best
                    .subjects
                    .iter()
                    .all(|it| other.subjects.contains(it) || matches!(it, Subject::Actor(_)));
            let is_alike = other.kind == best.kind && !failure.trace.becomes_leader(other.actor, other.event);
            other.score -= total([(is_alike, 3), (is_echo, 4)]);
        }
    }
    add_timeout(narrator, &clues, beats);
    add_named_actors(narrator, beats);
}

/// Tells the first time after a fault at which a node stops waiting for a client of the story, as when its lease expires.
fn add_timeout(narrator: &Narrator<'_>, clues: &[Clue<'_>], beats: &mut Vec<Beat>) {
    let Failure { trace, .. } = narrator.failure;
    let faults = beats.iter().filter(|beat| !beat.faults.is_empty());
    let Some(first_fault) =
        faults.clone().map(|beat| beat.event).min().filter(|_| !narrator.failure.is_busy())
    else {
        return;
    };
    let named = narrator.failure.subjects_of_harm().filter_map(actor_of);
    let clients = faults.flat_map(|beat| beat.actors.iter().copied()).chain(named);
    let clients = Vec::from_iter(clients.filter(|actor| actor.is_client()).map(Subject::Actor));

    let is_reaction = |clue: &&Clue<'_>| {
        matches!(&clue.source, Source::Fact(fact) if fact.is_key_event)
            && clue.event > first_fault
            && clue.actor.is_node()
            && matches!(trace.event(clue.event).map(|record| record.kind), Some(EventKind::Timer(_)))
            && clue.subjects.iter().any(|subject| clients.contains(subject))
    };
    let is_told =
        |clue: &Clue<'_>| beats.iter().any(|beat| beat.event == clue.event || beat.fact == Some(clue.kind));
    let reaction = clues.iter().rfind(is_reaction).filter(|clue| !is_told(clue));
    beats.extend(reaction.map(Clue::to_beat));
}

/// Gives a step to each node that the violation names and that no step involves yet: its last fact about the same thing.
fn add_named_actors(narrator: &Narrator<'_>, beats: &mut Vec<Beat>) {
    let failure = narrator.failure;
    let Failure { trace, harm, .. } = failure;
    let (actors, things): (Vec<_>, Vec<_>) =
        failure.subjects_of_harm().partition(|subject| actor_of(subject).is_some());

    for node in actors.into_iter().filter_map(actor_of).filter(|actor| actor.is_node()) {
        let involves = |beat: &Beat| {
            trace.event(beat.event).is_some_and(|record| record.actor == Some(node))
                || !beat.faults.is_empty() && beat.actors.contains(&node)
        };
        if beats.iter().any(involves) {
            continue;
        }

        let facts = trace.facts.range(..trace.facts.first_fact_index_from_event(EventId(harm.event.0 + 1)));
        let mut own =
            facts.rev().take(MAX_FACTS_READ).filter(|fact| fact.actor == node && !fact.is_from_kernel());
        let last = own.find(|fact| fact.subjects().iter().any(|subject| things.contains(&subject)));
        beats.extend(last.map(|fact| Beat::of_fact(&fact, Purpose::Link)));
    }
}

impl Clue<'_> {
    fn to_beat(&self) -> Beat {
        match &self.source {
            Source::Fact(fact) => Beat::of_fact(fact, Purpose::Link),
            Source::Rule(firing) => Beat::of_rule(firing, Purpose::Link),
        }
    }
}

/// Adds the facts that are far more frequent just before the harm than they are with the fix, each where it begins. They show what
/// keeps an overload going after its trigger has ended. Other clues of those kinds are removed.
fn add_surges(narrator: &Narrator<'_>, remedy: &Remedy, clues: &mut Vec<Clue<'_>>, beats: &mut Vec<Beat>) {
    const PERIOD: Span = Span::secs(2);
    const MIN_COUNT: usize = 12;
    const MIN_FACTOR: usize = 4;
    const MAX_SURGES: usize = 2;
    let Failure { trace, harm, .. } = narrator.failure;
    let from = Time(harm.at.0.saturating_sub(PERIOD.0));
    let recent = |trace: &Trace| {
        let mut counts = SortedMap::<(bool, &str), usize>::new();
        let facts =
            trace.facts.iter().rev().skip_while(|fact| fact.at > harm.at).take_while(|fact| fact.at > from);
        facts.for_each(|fact| *counts.entry((fact.actor.is_node(), fact.name)).or_default() += 1);
        counts
    };
    let fixed = recent(&remedy.rerun.trace);
    let surges = recent(trace)
        .into_iter()
        .map(|(kind, count)| (kind.0, count, fixed.get(&kind).copied().unwrap_or(0), kind.1));
    let mut surges =
        Vec::from_iter(surges.filter(|(_, count, usual, _)| *count >= MIN_COUNT.max(usual * MIN_FACTOR)));
    // What the nodes do explains more than the errors that the clients get.
    surges.order_with(Ord::cmp);
    for (is_node, count, usual, name) in surges.into_iter().rev().take(MAX_SURGES) {
        let is_it = |it: &Clue<'_>| {
            matches!(it.source, Source::Fact(_)) && (it.kind, it.actor.is_node()) == (name, is_node)
        };
        let Some(first) =
            clues.iter().rfind(|it| is_it(it) && narrator.failure.trace.time_of(it.event) > from)
        else {
            continue;
        };
        let mut beat = first.to_beat();
        beat.clause +=
            &format!("; there are {count} such events by {}, against {usual} with the fix", harm.at);
        beats.push(beat);
        clues.retain(|it| !is_it(it));
    }
}

/// Tells the last thing that a node did about the request that gets no response.
fn stall_beat(narrator: &Narrator<'_>) -> Option<Beat> {
    let last = narrator.failure.descendants_of_stuck_request().into_iter().rev();
    let mut firings = last.filter_map(|event| narrator.evidence.rules_in(event).last());
    firings.find(|firing| firing.actor.is_node()).map(|firing| Beat::of_rule(firing, Purpose::Link))
}
