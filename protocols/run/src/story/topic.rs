//! Measures how much an event has to do with a failure, by the [subjects](sim::trace::subject) that they share.
//!
//! A rare subject says more than a common one: nearly every event has the current term, but few have the slot that went wrong.

use super::evidence::Evidence;
use super::failure::Failure;
use super::harm::written_text;
use sim::collections::ordered::{SortedMap, SortedSet};
use sim::ids::{ActorId, EventId, MessageId};
use sim::trace::subject::Subject;
use sim::trace::timeline_data::{OperationRecord, Value};
use sim::trace::{FactRecord, Trace};

/// How closely a subject is tied to the failure. The violation or its proof names a central one, and a related one occurs together
/// with those.
pub(super) const CENTRAL: u32 = 3;
pub(super) const RELATED: u32 = 2;
/// Subjects are counted in this many of the last facts.
pub(super) const MAX_FACTS_READ: usize = 6_000;
const MAX_RARITY: u32 = 5;
/// A subject of at least this rarity picks out one thing among many.
const DISTINCTIVE: u32 = 3;

/// What a failure is about.
#[derive(Default)]
pub(super) struct Topic {
    weights: SortedMap<Subject, u32>,
    /// In how many facts each subject occurs, sorted by subject.
    counts: Vec<(Subject, u32)>,
    fact_count: u32,
    /// The actors that the harm involves.
    pub actors: SortedSet<ActorId>,
}

/// The texts by which an operation's own data can be recognised: its label and what it writes or, if it has no input, what it is given.
pub(super) fn subjects_of_operation(operation: &OperationRecord) -> Vec<Subject> {
    let mut texts = Vec::new();
    if let Some(text) = written_text(operation) {
        // What is appended to a list of words begins with a space.
        texts.extend([operation.label.to_string(), format!(" {text}"), text]);
    }
    texts.extend(written_steps(operation).into_iter().map(|[.., value]| value.to_string()));
    texts.extend(operation.output.first().filter(|_| operation.function == "generate").map(Value::to_string));
    texts.into_iter().map(|it| Subject::Text(it.into())).collect()
}

/// The steps of a transaction, or of a request to a log, that write a value, each as its verb, key and value.
pub(super) fn written_steps(operation: &OperationRecord) -> Vec<[&Value; 3]> {
    // The names of three logs look like a step too.
    if operation.function == "assign" { Vec::new() } else { steps_in(&operation.input) }
}

fn steps_in(input: &[Value]) -> Vec<[&Value; 3]> {
    match input {
        [verb @ Value::Text(_), key, value @ (Value::Int(_) | Value::Text(_))] => vec![[verb, key, value]],
        _ => input
            .iter()
            .flat_map(|it| if let Value::List(parts) = it { steps_in(parts) } else { Vec::new() })
            .collect(),
    }
}

/// The subjects of the facts that were reported in `event`.
pub(super) fn subjects_of_facts(trace: &Trace, event: EventId) -> impl Iterator<Item = Subject> {
    trace.facts.iter_for_event(event).flat_map(|fact| fact.subjects())
}

/// The subjects of `event`: those of its facts, of the message that it delivers, and of those that it sends.
pub(super) fn subjects_of_event(failure: &Failure, evidence: &Evidence, event: EventId) -> Vec<Subject> {
    let messages =
        failure.trace.delivered(event).into_iter().chain(failure.trace.sent_in(event)).map(|(id, _)| id);
    let of_message =
        |id: MessageId| evidence.message(id).into_iter().flat_map(|it| it.subjects.iter().cloned());
    let of_rules = evidence.rules_in(event).iter().flat_map(|it| it.subjects.iter().cloned());
    subjects_of_facts(&failure.trace, event).chain(of_rules).chain(messages.flat_map(of_message)).collect()
}

impl Topic {
    /// `operations` are those that prove the harm or that it needs.
    pub fn new(failure: &Failure, operations: &[&OperationRecord]) -> Self {
        let Failure { trace, harm, .. } = failure;
        let end = trace.facts.first_fact_index_from_event(EventId(harm.event.0 + 1));
        let facts = Vec::from_iter(
            trace.facts.range(end.saturating_sub(MAX_FACTS_READ)..end).map(|it| it.subjects()),
        );
        let mut all: Vec<&Subject> = facts.iter().flatten().collect();
        all.sort_unstable();
        let counts =
            all.chunk_by(|one, next| one == next).map(|same| (same[0].clone(), same.len() as u32)).collect();
        let mut topic = Self { counts, fact_count: facts.len() as u32, ..Self::default() };
        for operation in operations {
            let is_witness = harm.witnesses.contains(&operation.id);
            topic.add(subjects_of_operation(operation), if is_witness { CENTRAL } else { RELATED });
            topic.add([Subject::Text(operation.key.clone())], 1);
            topic
                .actors
                .extend(operation.answered_by.into_iter().chain([operation.client]).filter(|_| is_witness));
        }
        // A node may know a request by a name of its own, which it uses when it responds.
        let responses = operations
            .iter()
            .filter(|it| harm.witnesses.contains(&it.id))
            .filter_map(|it| failure.trace.delivered(it.completed_by?));
        let names = responses.flat_map(|(_, arrow)| subjects_of_facts(trace, arrow.sent_by));
        let names = Vec::from_iter(
            names.filter(|it| matches!(it, Subject::Text(_)) && topic.rarity(it) == MAX_RARITY),
        );
        topic.add(names, CENTRAL);
        topic.add_violation(failure, harm.guarantee(), harm.event);
        // The fact that a value is acknowledged or stored usually gives the entry or the version that holds it.
        let is_value =
            |it: &Subject| matches!(it, Subject::Text(_)) && topic.weights.get(it) == Some(&CENTRAL);
        let beside_values =
            facts.iter().filter(|subjects| subjects.len() < 16 && subjects.iter().any(is_value)).flatten();
        let ids =
            beside_values.filter(|it| matches!(it, Subject::Id { .. }) && topic.rarity(it) >= DISTINCTIVE);
        topic.add(Vec::from_iter(ids.cloned()), RELATED);
        topic
    }

    /// Adds the subjects of the violation of `guarantee`, if that is an invariant, which is violated in `event`.
    pub fn add_violation(
        &mut self,
        failure @ Failure { trace, .. }: &Failure,
        guarantee: Option<&str>,
        event: EventId,
    ) {
        if trace.violations.iter().all(|it| it.event != event) {
            return;
        }
        let named = Vec::from_iter(failure.subjects_of(guarantee).cloned());
        // A deadline is noticed at whichever event comes next, which is usually about something else.
        let is_arbitrary = event == failure.harm.event && failure.is_deadline() && !named.is_empty();
        let reported = Vec::from_iter(subjects_of_facts(trace, event).filter(|_| !is_arbitrary));
        self.actors.extend(named.iter().chain(&reported).filter_map(actor_of));
        self.actors.extend(trace.event(event).and_then(|record| record.actor).filter(|_| !is_arbitrary));
        self.add(reported, if named.is_empty() { CENTRAL } else { RELATED });
        // Every read has the same label.
        let reads = trace.timeline.operations.iter().filter(|it| it.input.is_empty());
        let labels = SortedSet::from_iter(reads.map(|it| Subject::Text(it.label.clone())));
        self.add(named.into_iter().filter(|it| !labels.contains(it)), CENTRAL);
    }

    pub fn add(&mut self, subjects: impl IntoIterator<Item = Subject>, weight: u32) {
        for subject in subjects {
            let known = self.weights.entry(subject).or_default();
            *known = weight.max(*known);
        }
    }

    /// From 0 for a subject that most facts have, to [`MAX_RARITY`].
    fn rarity(&self, subject: &Subject) -> u32 {
        let count =
            self.counts.binary_search_by(|(other, _)| other.cmp(subject)).map_or(1, |at| self.counts[at].1);
        ((self.fact_count + 16) / count).max(1).ilog2().min(MAX_RARITY)
    }

    /// Whether `fact` is a mere reading, such as the length of a queue.
    pub fn is_reading(&self, fact: &FactRecord<'_>) -> bool {
        !fact.is_key_event && !self.is_central(&fact.subjects())
    }

    /// Whether `subject` picks out one thing among many.
    pub fn is_distinctive(&self, subject: &Subject) -> bool {
        actor_of(subject).is_none() && self.rarity(subject) >= DISTINCTIVE - 1
    }

    /// The one of `subjects` that picks out a thing best, if any does. Of equally rare ones, it is the first.
    pub fn rarest(&self, subjects: impl Iterator<Item = Subject>) -> Option<Subject> {
        subjects.filter(|it| self.is_distinctive(it)).min_by_key(|it| std::cmp::Reverse(self.rarity(it)))
    }

    /// From 0 for unrelated subjects to 7.
    pub fn relevance(&self, subjects: &[Subject]) -> i32 {
        let (mut best, mut second) = ((0, None), 0);
        for subject in subjects {
            let Some(weight) = self.weights.get(subject) else { continue };
            let points =
                weight * self.rarity(subject) / if matches!(subject, Subject::Actor(_)) { 3 } else { 1 };
            if points > best.0 {
                (second, best) = (best.0, (points, Some(subject)));
            } else if best.1 != Some(subject) {
                second = second.max(points);
            }
        }
        ((2 * best.0 + second) / 6) as i32
    }

    /// Whether `subjects` include one that the violation or its proof names.
    pub fn is_central(&self, subjects: &[Subject]) -> bool {
        self.central_among(subjects).next().is_some()
    }

    /// How well `subjects` agree with what the violation names. Each subject of a kind that it names counts for or against, and the
    /// first counts double, because a rule names first what it is applied to.
    pub fn agreement(&self, subjects: &[Subject]) -> i32 {
        let kind = |subject: &Subject| match subject {
            Subject::Id { kind, .. } => *kind,
            Subject::Text(_) => "text",
            Subject::Actor(actor) => {
                if actor.is_node() {
                    "node"
                } else {
                    "client"
                }
            }
        };
        let named = || self.weights.iter().filter(|(_, weight)| **weight == CENTRAL).map(|(it, _)| it);
        let vote = |it: &Subject| {
            if named().any(|own| own == it) {
                1
            } else {
                -i32::from(named().any(|own| kind(own) == kind(it)))
            }
        };
        subjects.first().map_or(0, vote) + SortedSet::from_iter(subjects).into_iter().map(vote).sum::<i32>()
    }

    /// Whether the IDs among `subjects` match the violation's in every kind that both have. It is `None` if they share no kind.
    pub fn has_all_named_ids(&self, subjects: &[Subject]) -> Option<bool> {
        let kind = |it: &Subject| if let Subject::Id { kind, .. } = it { Some(*kind) } else { None };
        let named = || self.weights.iter().filter(|(_, weight)| **weight == CENTRAL).map(|(it, _)| it);
        let shared = SortedSet::from_iter(named().filter_map(kind));
        let mut ids = subjects.iter().filter_map(kind).filter(|it| shared.contains(it)).peekable();
        ids.peek()?;
        Some(ids.all(|it| named().any(|own| kind(own) == Some(it) && subjects.contains(own))))
    }

    /// The subjects of the violation or its proof that are among `subjects`, and that pick out one thing among many.
    pub fn central_among<'s>(&self, subjects: &'s [Subject]) -> impl Iterator<Item = &'s Subject> {
        subjects.iter().filter(|it| self.weights.get(*it) == Some(&CENTRAL) && self.is_distinctive(it))
    }

    /// Whether `subjects` name only other things of a kind of which the failure is about one: slot 7, where the topic is slot 5.
    pub fn strays(&self, subjects: &[Subject]) -> bool {
        let is_distinctive = |it: &Subject| self.rarity(it) >= DISTINCTIVE;
        let has_rival = |subject: &Subject| {
            self.weights.iter().any(|(other, weight)| match (subject, other) {
                (Subject::Id { kind, .. }, Subject::Id { kind: theirs, .. }) => {
                    let is_named = *weight == CENTRAL && self.weights.get(subject) != Some(&CENTRAL);
                    kind == theirs && (is_named || *weight >= RELATED && is_distinctive(other))
                }
                _ => false,
            })
        };
        let is_shared = |it: &Subject| {
            !matches!(it, Subject::Actor(_)) && self.weights.get(it) >= Some(&RELATED) && is_distinctive(it)
        };
        subjects.iter().any(has_rival) && !subjects.iter().any(is_shared)
    }
}

pub(super) fn actor_of(subject: &Subject) -> Option<ActorId> {
    if let Subject::Actor(actor) = subject { Some(*actor) } else { None }
}
