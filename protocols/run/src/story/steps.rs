//! Words the events that a story needs, and groups them into at most [`MAX_STEPS`] steps.

use super::conditions::is_request;
use super::fix::Remedy;
use super::harm::{Harm, written_text};
use super::investigation::Failure;
use super::mechanism::{Misfire, is_lapse};
use super::terms::{Terms, is_gauge, mentions, overlap, restates, wording};
use super::{MAX_STEPS, Message, Step};
use crate::explanation::{TraceExplainer, describe_outcome};
use crate::guarantee_status::GuaranteeOfferStatus;
use crate::history::find_operation;
use crate::run::Run;
use crate::sorting::SharedSort;
use sim::command::TimedCommand;
use sim::ids::{ActorId, EventId, MessageId};
use sim::kit::{capitalized, join_as_prose_list};
use sim::ordered::SortedSet;
use sim::roster::Roster;
use sim::rules::RuleFiring;
use sim::time::{Span, Time};
use sim::timeline_data::{ExecutedCommand, OperationOutcome, OperationRecord, Value};
use sim::trace::{EventKind, FactRecord};

/// The maximum number of the proof's operations that get a beat of their own.
const MAX_WITNESSES: usize = 4;
/// If a failure needs more requests than this besides those, they are only counted.
const MAX_REQUESTS_TOLD: usize = 6;

/// How many operations after a request's command are searched for that request.
const MAX_QUEUED_REQUESTS: usize = 100;
const MAX_PARAGRAPH_BYTES: usize = 240;
const MILLISECOND: u64 = 1_000_000;
/// Within a step, a beat that comes this long after the previous one says when it happens.
const NOTABLE_GAP: u64 = 100 * MILLISECOND;

/// Why a [`Beat`] is in the story. Of two beats at one event, the first in this order is told first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Purpose {
    /// A fault or another command.
    Fault,
    /// The rule that did the damage.
    Misfire,
    /// An event that connects other beats.
    Link,
    /// A client's request or its outcome.
    Request,
    /// A violation, or the event at which it was detected.
    Evidence,
}

/// One event of the story. A step has one or more beats.
#[derive(Clone, Debug)]
pub(super) struct Beat {
    pub event: EventId,
    pub purpose: Purpose,
    pub sentences: Vec<String>,
    pub fault: Option<TimedCommand>,
    /// The messages that it mentions, other than the one that its event delivers.
    pub messages: Vec<MessageId>,
    pub code: Vec<(u32, String)>,
}

impl Beat {
    pub fn new(event: EventId, purpose: Purpose, sentence: String) -> Self {
        Self {
            event,
            purpose,
            sentences: vec![sentence],
            fault: None,
            messages: Vec::new(),
            code: Vec::new(),
        }
    }
}

/// Describes the events of one failing run.
pub(super) struct Narrator<'a> {
    pub failure: &'a Failure,
    /// The operations that show the harm.
    pub witnesses: Vec<&'a OperationRecord>,
    /// The words that those operations wrote or read.
    pub values: Vec<String>,
    /// What the violations and the misfire are about.
    pub topic: Terms,
    pub firings: &'a [RuleFiring],
    /// The rules that the responsible pothole changes.
    pub buggy_rules: Vec<&'static str>,
    roster: Roster,
}

/// The event in which an operation ended or, if it never did, began.
fn last_event(operation: &OperationRecord) -> EventId {
    operation.completed_by.unwrap_or(operation.invoked_by)
}

/// The words that `operations` wrote or read. Numbers are left out, because they match too much.
fn written_words<'a>(operations: impl Iterator<Item = &'a OperationRecord>) -> Vec<String> {
    operations.filter_map(written_text).filter(|value| value.contains(char::is_alphabetic)).collect()
}

/// A rule's application as a clause.
pub(super) fn describe_rule(firing: &RuleFiring) -> String {
    format!("{} {}", firing.actor, firing.explanation)
}

/// The keys that a transaction wrote.
pub(super) fn written_keys(operation: &OperationRecord) -> impl Iterator<Item = String> {
    writes_of(operation).map(|(key, _)| key.to_string())
}

/// Each key and value that a transaction wrote.
pub(super) fn writes_of(operation: &OperationRecord) -> impl Iterator<Item = (&Value, &Value)> {
    operation.output.iter().filter(|_| operation.function == "txn").filter_map(|step| match step {
        Value::List(parts) if parts.len() == 3 && parts[0] != "r".into() => Some((&parts[1], &parts[2])),
        _ => None,
    })
}

/// Says what a committed transaction read and wrote, in the terms of the checker's proof.
fn describe_transaction(operation: &OperationRecord) -> Option<String> {
    let (mut reads, mut writes) = (Vec::new(), Vec::new());
    for step in operation.output.iter().filter(|_| operation.function == "txn") {
        let Value::List(parts) = step else { continue };
        match &parts[..] {
            [verb, key, value] if *verb != "r".into() => writes.push(format!("“{value}” to “{key}”")),
            [_, key, Value::List(items)] => reads.push(match items.last() {
                Some(last) => format!("“{key}” as of the write “{last}”"),
                None => format!("the initial version of “{key}”"),
            }),
            [_, key, value] => reads.push(format!("“{key}” as {value}")),
            _ => {}
        }
    }
    let parts = [("read", reads), ("wrote", writes)].into_iter().filter(|(_, list)| !list.is_empty());
    let parts: Vec<String> =
        parts.map(|(verb, list)| format!("{verb} {}", join_as_prose_list(list))).collect();
    (!parts.is_empty())
        .then(|| format!("this transaction, sent at {}, {}", operation.invoked, parts.join(", and ")))
}

/// Combines two sentences that differ only in the receiver of a message or the far end of a link.
fn combine(first: &str, second: &str) -> Option<String> {
    if let Some((sender, rest)) =
        second.strip_prefix("the link between ").and_then(|it| it.split_once(" and "))
    {
        let (actor, end) = rest.split_once(' ')?;
        let link = format!("between {sender} and {actor}");
        return match first.split_once(", as does that ") {
            Some((start, _)) => start.ends_with(end).then(|| format!("{first}, and that {link}")),
            None => first.ends_with(end).then(|| format!("{first}, as does that {link}")),
        };
    }
    let (start, rest) = second.split_once(" to ")?;
    let (actor, end) = rest.split_once(' ').filter(|(actor, _)| actor.parse::<ActorId>().is_ok())?;
    let known = first.strip_suffix(end)?.trim_end();
    let is_alike = known.to_lowercase().contains(&format!("{start} to ").to_lowercase());
    is_alike.then(|| format!("{known} and to {actor} {end}"))
}

/// Turns a clause into a sentence that names each actor's kind and has no more than three decimals in a number.
pub(super) fn polish(roster: &Roster, clause: &str) -> String {
    let shorten = |word: &str| match word.split_once('.') {
        Some((whole, part)) if part.len() > 3 && word.parse::<f64>().is_ok() => {
            format!("{whole}.{}", &part[..3])
        }
        _ => word.to_owned(),
    };
    let words: Vec<String> = clause.trim_end_matches('.').split(' ').map(shorten).collect();
    capitalized(&roster.label_ids_with_actor_kinds(&words.join(" "))) + "."
}

impl<'a> Narrator<'a> {
    pub fn new(failure: &'a Failure, firings: &'a [RuleFiring]) -> Self {
        let Failure { run, trace, harm, .. } = failure;
        let mut witnesses: Vec<_> =
            harm.witnesses.iter().filter_map(|id| find_operation(trace, *id)).collect();
        witnesses.order_by(|operation| last_event(operation));
        witnesses.drain(..witnesses.len().saturating_sub(MAX_WITNESSES));
        let values = written_words(witnesses.iter().copied());
        let (topic, roster) = (Terms::default(), run.lab().cast(&run.parameters));
        Self { failure, witnesses, values, topic, firings, buggy_rules: Vec::new(), roster }
    }

    /// Narrows the story to what the reruns found.
    pub fn about(mut self, minimal: &Run, misfire: &Misfire, remedy: Option<&Remedy>) -> Self {
        let requests = self.necessary_requests(minimal);
        if self.values.is_empty() && requests.len() <= MAX_WITNESSES {
            self.values = written_words(requests.iter().filter_map(|(.., operation)| *operation));
        }
        let internal = remedy.and_then(|remedy| self.failure.first_internal_violation(remedy));
        let mut text = vec![self.failure.harm.evidence.clone()];
        text.extend(internal.map(|it| it.violation.sentence.clone()));
        let violations = Terms::of(&text.join(". "));
        text.extend(
            misfire.firing.iter().map(describe_rule).filter(|it| !Terms::of(it).strays_from(&violations)),
        );
        let text = text.join(". ");
        if self.witnesses.is_empty() && self.mentions_value(&text) {
            self.values.retain(|value| mentions(&text, value));
        }
        self.topic = Terms::of(&text);
        self.buggy_rules.clone_from(&misfire.buggy_rules);
        self
    }

    pub fn is_on_topic(&self, text: &str) -> bool {
        !Terms::of(text).strays_from(&self.topic)
    }

    pub fn time_of(&self, event: EventId) -> Time {
        self.failure.trace.event(event).map_or(Time::ZERO, |record| record.at)
    }

    pub fn mentions_value(&self, text: &str) -> bool {
        self.values.iter().any(|value| mentions(text, value))
    }

    /// The rules that fired in `event`.
    pub fn rules_in(&self, event: EventId) -> &'a [RuleFiring] {
        let from = self.firings.partition_point(|firing| firing.event < event);
        &self.firings[from..self.firings.partition_point(|firing| firing.event <= event)]
    }

    /// Describes an event by its most significant fact, or else by its kind.
    pub fn describe_event(&self, event: EventId) -> String {
        let trace = &self.failure.trace;
        trace
            .event(event)
            .map_or_else(String::new, |record| TraceExplainer::new(trace).describe_event(event, record))
    }

    /// Describes a fact. If a rule says the same with its reason, returns the rule's words instead.
    pub fn describe_fact(&self, fact: &FactRecord<'_>) -> String {
        let sentence = fact.sentence.to_string();
        let is_fuller = |(firing, rule): &(&RuleFiring, String)| {
            let has_reason =
                ["because", "although", "without", " votes"].iter().any(|word| rule.contains(word));
            let is_buggy = self.buggy_rules.contains(&firing.rule_id);
            overlap(&sentence, rule) >= 55
                && (has_reason || (is_buggy || !fact.matters) && rule.len() > sentence.len())
        };
        let rules = self.rules_in(fact.event).iter().map(|it| (it, describe_rule(it)));
        let same = rules.filter(is_fuller).map(|(_, rule)| rule).max_by_key(|rule| overlap(&sentence, rule));
        same.unwrap_or(sentence)
    }

    /// The event in which the response to `operation` was decided, which may be before a disk sync held it back.
    pub fn response_event(&self, operation: &OperationRecord) -> Option<EventId> {
        let trace = &self.failure.trace;
        let delivery = trace.event(operation.completed_by?)?;
        let sent = Some(delivery.trigger).filter(|_| matches!(delivery.kind, EventKind::Deliver(_)))?;
        let sync =
            trace.event(sent).filter(|it| it.kind == EventKind::DiskSynced && self.rules_in(sent).is_empty());
        Some(sync.map_or(sent, |sync| sync.trigger))
    }

    /// Tells how an operation ended or, if that was after `until`, that it began.
    fn request_beat(&self, operation: &OperationRecord, until: EventId) -> Beat {
        let trace = &self.failure.trace;
        let has_response = operation.outcome != OperationOutcome::Unknown;
        let Some(event) = operation.completed_by.filter(|event| *event <= until && has_response) else {
            let sentence = format!("{} sends the request “{}”", operation.client, operation.label);
            return Beat::new(operation.invoked_by, Purpose::Request, sentence);
        };
        let own =
            trace.facts.iter_for_event(event).find(|fact| fact.matters && fact.actor == operation.client);
        let sentence =
            own.map_or_else(|| describe_outcome(operation, trace.names()), |it| it.sentence.to_string());
        let mut beat = Beat::new(event, Purpose::Request, sentence);
        beat.sentences.extend(describe_transaction(operation));
        beat
    }

    /// Says which other nodes make the same decision at about the same time, or which other nodes this one treats alike.
    fn describe_peers(&self, firing: &RuleFiring, misfire: &Misfire) -> Option<String> {
        const NEAR: Span = Span::millis(50);
        let from = self.firings.partition_point(|it| it.at + NEAR < firing.at);
        let near = self.firings[from..]
            .iter()
            .take_while(|it| it.at <= firing.at + NEAR && it.event <= self.failure.harm.event);
        let near = near.filter(|it| {
            it.rule_id == firing.rule_id && self.buggy_rules.contains(&it.rule_id) && is_lapse(it)
        });
        let is_told =
            |actor| misfire.again.iter().chain(&misfire.related).chain([firing]).any(|it| it.actor == actor);
        let peers: SortedSet<ActorId> = near
            .clone()
            .filter(|it| !is_told(it.actor) && it.explanation == firing.explanation)
            .map(|it| it.actor)
            .collect();
        let object = |it: &RuleFiring| {
            it.explanation
                .split(' ')
                .nth(1)?
                .parse::<ActorId>()
                .ok()
                .filter(|_| wording(&it.explanation) == wording(&firing.explanation))
        };
        let objects: SortedSet<ActorId> = near
            .filter(|it| it.actor == firing.actor && it.at == firing.at)
            .filter_map(object)
            .filter(|it| Some(*it) != object(firing))
            .collect();
        match (peers.len(), objects.len()) {
            (0, 0) => None,
            (0, _) => Some(format!("it does the same to {}", join_as_prose_list(objects))),
            (1, _) => Some(format!("so does {}", join_as_prose_list(peers))),
            _ => Some(format!("so do {}", join_as_prose_list(peers))),
        }
    }

    /// Tells an application of the buggy rule, with how its message arrived and what came of it.
    fn misfire_beat(&self, firing: &RuleFiring) -> Beat {
        // A rule may fire once for each partition or receiver.
        let same = self.rules_in(firing.event).iter().filter(|it| it.rule_id == firing.rule_id);
        let rule = [firing].into_iter().chain(same).map(describe_rule).find(|rule| self.is_on_topic(rule));
        let mut beat =
            Beat::new(firing.event, Purpose::Misfire, rule.unwrap_or_else(|| describe_rule(firing)));
        beat.sentences
            .splice(..0, self.describe_byzantine_sender(firing).or(self.describe_odd_arrival(firing.event)));
        let mut facts: Vec<FactRecord<'_>> = self.failure.trace.facts.iter_for_event(firing.event).collect();
        let evidence = &self.failure.harm.evidence;
        facts.order_by(|fact| {
            let text = fact.sentence.to_string();
            std::cmp::Reverse((self.mentions_value(&text), overlap(&text, evidence)))
        });
        let has_significant = facts.iter().any(|fact| fact.matters && fact.name != "started");
        let mut names = vec!["started"];
        for fact in facts.iter().filter(|fact| fact.matters == has_significant) {
            let text = self.describe_fact(fact);
            let is_news = beat
                .sentences
                .iter()
                .all(|said| overlap(&text, said) < 60 || fact.matters && !restates(&text, said));
            if is_news
                && (self.is_on_topic(&text) || facts.len() == 1)
                && (fact.matters || !is_gauge(&text))
                && !names.contains(&fact.name)
                && names.len() <= 1 + usize::from(has_significant)
            {
                names.push(fact.name);
                beat.sentences.push(text);
            }
        }
        beat
    }

    /// The requests that `minimal` keeps, each with its record in the trace and the operation that it started.
    fn necessary_requests(
        &self,
        minimal: &Run,
    ) -> Vec<(&'a TimedCommand, &'a ExecutedCommand, Option<&'a OperationRecord>)> {
        let Failure { run, trace, .. } = self.failure;
        let (mut matched, mut requests) = (Vec::new(), Vec::new());
        for (_, timed, mark) in self.failure.commands().filter(|(_, it, _)| is_request(&it.command)) {
            let first = trace.story.operations.partition_point(|operation| operation.invoked_by < mark.event);
            let client = mark.text.split(' ').nth(1).and_then(|word| word.parse::<ActorId>().ok());
            // A busy client sends the request later.
            let is_it = |it: &&OperationRecord| {
                let is_same =
                    || run.lab().by_hand(it).is_some_and(|text| text.split(' ').next() == Some(&mark.word));
                Some(it.client) == client && !matched.contains(&it.id) && (it.invoked == mark.at || is_same())
            };
            let operation = trace.story.operations[first..].iter().take(MAX_QUEUED_REQUESTS).find(is_it);
            matched.extend(operation.map(|it| it.id));
            requests.extend(minimal.commands.contains(timed).then_some((timed, mark, operation)));
        }
        requests
    }

    /// The beats that every story has, apart from its faults: the misfire, the requests, and the violations.
    pub fn essential_beats(&self, minimal: &Run, misfire: &Misfire, remedy: Option<&Remedy>) -> Vec<Beat> {
        let Failure { run, trace, harm, violations, .. } = self.failure;
        let mut beats: Vec<Beat> =
            misfire.firing.iter().chain(&misfire.again).map(|it| self.misfire_beat(it)).collect();
        if let (Some(beat), Some(firing)) = (beats.first_mut(), &misfire.firing) {
            let rule = beat.sentences.iter().position(|it| wording(it) == wording(&describe_rule(firing)));
            if let Some((rule, peers)) = rule.zip(self.describe_peers(firing, misfire)) {
                beat.sentences.insert(rule + 1, peers);
                let mut index = 0..;
                beat.sentences.retain(|it| {
                    index.next() <= Some(rule) || wording(it) != wording(&describe_rule(firing))
                });
            }
        }
        if let (Some(beat), Some((count, fixed))) = (beats.first_mut(), misfire.repeats) {
            beat.sentences.push(format!(
                "from here until {}, this rule fires {count} times, against {fixed} with the fix",
                harm.at
            ));
        }
        beats.extend(
            misfire.related.iter().map(|it| Beat { purpose: Purpose::Link, ..self.misfire_beat(it) }),
        );
        let is_program = run.parameters.code().is_some();
        for operation in &self.witnesses {
            let beat = self.request_beat(operation, harm.event);
            let decided = self.response_event(operation).filter(|event| *event < beat.event && !is_program);
            let rule = decided.filter(|event| beats.iter().all(|it| it.event != *event));
            let has_reason =
                |it: &&RuleFiring| ["because", "without"].iter().any(|word| it.explanation.contains(word));
            let rule = rule
                .and_then(|it| self.rules_in(it).last())
                .filter(|it| operation.input.is_empty() || has_reason(it))
                // Of the nodes that serve a read-only transaction, the last to respond need not matter.
                .filter(|_| operation.function != "txn" || written_keys(operation).next().is_some());
            beats.extend(rule.map(|it| Beat::new(it.event, Purpose::Request, describe_rule(it))));
            beats.push(beat);
        }
        let (mut requests, necessary) = (Vec::new(), self.necessary_requests(minimal));
        for &(timed, mark, operation) in &necessary {
            match operation {
                Some(it) if harm.witnesses.contains(&it.id) => {}
                Some(it) if it.invoked_by <= harm.event => requests.push(self.request_beat(it, harm.event)),
                _ => requests.push(Beat::new(
                    mark.event,
                    Purpose::Request,
                    trace.names().describe_command(&timed.command),
                )),
            }
        }
        if let [(_, first, _), .., (_, last, _)] = necessary[..]
            && requests.len() > MAX_REQUESTS_TOLD
        {
            let (count, until) = (necessary.len(), last.at);
            let sentence =
                format!("from now until {until}, clients make {count} requests that the failure needs");
            requests = vec![Beat::new(first.event, Purpose::Request, sentence)];
        }
        beats.extend(requests);

        if let Some(first) = remedy.and_then(|remedy| self.failure.first_internal_violation(remedy)) {
            let title = crate::guarantees::describe_guarantee(run.lab(), first.id).title;
            let mut beat = Beat::new(
                first.violation.event,
                Purpose::Evidence,
                match first.promised {
                    GuaranteeOfferStatus::No(_) => first.violation.sentence.clone(),
                    _ => format!("{}, which violates “{title}”", first.violation.sentence),
                },
            );
            beat.sentences.splice(..0, self.significant_facts(beat.event).take(1));
            beats.push(beat);
        }
        if harm.guarantee().is_some() && !self.failure.has_proof() {
            beats.extend(self.detection_beat(harm));
            let others = remedy.into_iter().flat_map(|remedy| self.failure.related_violations(remedy));
            let seen =
                others.filter(|it| !it.violation.operations.is_empty() && it.violation.event > harm.event);
            beats.extend(seen.min_by_key(|it| it.violation.event).map(|it| {
                let last = it.violation.operations.iter().filter_map(|id| find_operation(trace, *id));
                match last.max_by_key(|operation| last_event(operation)).filter(|_| it.id != "progress") {
                    Some(operation) => self.request_beat(operation, it.violation.event),
                    None => {
                        let sentence = Harm::of_violation(run, trace, it, violations).sentence;
                        Beat::new(it.violation.event, Purpose::Evidence, sentence)
                    }
                }
            }));
        }
        beats
    }

    pub fn significant_facts(&self, event: EventId) -> impl Iterator<Item = String> {
        let facts = self.failure.trace.facts.iter_for_event(event);
        let facts = facts.filter(|fact| fact.matters && fact.name != "started");
        facts.map(|fact| self.describe_fact(&fact)).filter(|text| self.is_on_topic(text))
    }

    /// Blames a lapse of the buggy rule in the violation's own event. It may be too late for a fix to help, so no rerun finds it.
    pub fn blame_final_lapse(&self, beats: &mut Vec<Beat>) {
        let event = self.failure.harm.event;
        let strikes = self.rules_in(event).iter().filter(|it| self.buggy_rules.contains(&it.rule_id));
        let lapse = strikes.map(describe_rule).find(|it| it.contains("although") && self.is_on_topic(it));
        beats.extend(lapse.map(|it| Beat::new(event, Purpose::Misfire, it)));
    }

    /// Tells the event at which an invariant failed, without repeating the headline.
    fn detection_beat(&self, harm: &Harm) -> Option<Beat> {
        // A missed deadline is noticed at whichever event comes next.
        if ["healed", "long after"].iter().any(|words| harm.evidence.contains(words))
            && harm.lost_value.is_none()
        {
            return None;
        }
        let mut sentences: Vec<String> = self.significant_facts(harm.event).take(2).collect();
        if sentences.is_empty() {
            let fact =
                self.failure.trace.facts.iter_for_event(harm.event).find(|fact| fact.name != "started");
            let rule = self.rules_in(harm.event).last().map(describe_rule);
            sentences.extend(fact.map(|fact| self.describe_fact(&fact)).or(rule).filter(|it| !is_gauge(it)));
        }
        sentences.splice(..0, self.describe_overtaking(harm.event));
        if harm.lost_value.is_some() {
            sentences.push(harm.evidence.clone());
        }
        let beat = Beat::new(harm.event, Purpose::Evidence, String::new());
        (!sentences.is_empty()).then_some(Beat { sentences, ..beat })
    }

    /// Puts the beats in order, and merges the closest neighbours until they fit into [`MAX_STEPS`] steps.
    pub fn group(&self, mut beats: Vec<Beat>) -> Vec<Vec<Beat>> {
        beats.order_by(|beat| match beat.purpose {
            // The rules of one event are told in the order in which they fired.
            Purpose::Misfire | Purpose::Link => {
                let is_told =
                    |rule: &RuleFiring| beat.sentences.iter().any(|it| it.contains(&rule.explanation));
                let position = self.rules_in(beat.event).iter().position(is_told);
                (beat.event, Purpose::Link, position.unwrap_or(usize::MAX))
            }
            purpose => (beat.event, purpose, 0),
        });
        let has_many_faults = beats.iter().filter(|beat| beat.fault.is_some()).count() > MAX_STEPS;
        let mut groups: Vec<Vec<Beat>> = beats.into_iter().map(|beat| vec![beat]).collect();
        let cost = |pair: &[Vec<Beat>]| {
            let (left, right) = (&pair[0][pair[0].len() - 1], &pair[1][0]);
            let gap = self.time_of(right.event).since(self.time_of(left.event)).0;
            let is_alike = left.purpose == right.purpose;
            let length: usize = pair.iter().flatten().map(|beat| beat.sentences.len()).sum();
            match left.event == right.event
                || gap < MILLISECOND && (is_alike || left.purpose == Purpose::Fault)
            {
                true => 0,
                // A long series of faults shares a step, which leaves the others for the mechanism.
                false if has_many_faults && pair.iter().flatten().all(|it| it.purpose == Purpose::Fault) => {
                    length as u64
                }
                false => {
                    (1 + gap.isqrt()).saturating_mul((length * length) as u64 * if is_alike { 1 } else { 2 })
                }
            }
        };
        while let Some((cost, index)) = groups.windows(2).map(cost).zip(0..).min()
            && (cost == 0 || groups.len() > MAX_STEPS)
        {
            let next = groups.remove(index + 1);
            groups[index].extend(next);
        }
        groups
    }

    /// Words a group of beats, which must not be empty.
    pub fn step(&self, group: &[Beat]) -> Step {
        let (first, last) = (group[0].event, group[group.len() - 1].event);
        let mut sentences: Vec<(EventId, String)> = Vec::new();
        let mut told_time = self.time_of(first);
        for beat in group {
            let is_key = beat.fault.is_some() || beat.purpose == Purpose::Misfire || !beat.code.is_empty();
            for sentence in &beat.sentences {
                let (sentence, at) = (sentence.trim_end_matches('.'), self.time_of(beat.event));
                let repeats = |(event, earlier): &(EventId, String)| {
                    *event == beat.event && restates(sentence, earlier)
                };
                if beat.fault.is_none() && sentences.iter().any(repeats) {
                    continue;
                }
                if at.since(told_time).0 >= if is_key { MILLISECOND } else { NOTABLE_GAP } {
                    sentences.push((beat.event, format!("At {at}, {sentence}")));
                    told_time = at;
                } else if let Some((_, last)) = sentences.last_mut().filter(|_| beat.fault.is_some())
                    && let Some(both) = combine(last, sentence)
                {
                    *last = both;
                } else {
                    sentences.push((beat.event, capitalized(sentence)));
                }
            }
        }
        // A long step gets a line for each event.
        let is_long = sentences.iter().map(|(_, text)| text.len()).sum::<usize>() > MAX_PARAGRAPH_BYTES;
        let lines = sentences.chunk_by(|one, next| one.0 == next.0 || !is_long).map(|line| {
            polish(&self.roster, &line.iter().map(|(_, text)| text.as_str()).collect::<Vec<_>>().join(". "))
        });
        let text = lines.collect::<Vec<_>>().join("\n");
        let mut actors: Vec<ActorId> = Vec::new();
        for actor in text.split(|letter: char| !letter.is_alphanumeric()).filter_map(|word| word.parse().ok())
        {
            if !actors.contains(&actor) && self.failure.trace.story.lane(actor).is_some() {
                actors.push(actor);
            }
        }
        Step {
            at: self.time_of(first),
            moment: self.failure.position_after_events(last.0 + 1),
            event: last,
            actors,
            values: self.values.iter().filter(|value| mentions(&text, value)).cloned().collect(),
            text,
            faults: group.iter().filter_map(|beat| beat.fault.clone()).collect(),
            code: group.iter().flat_map(|beat| beat.code.clone()).collect(),
        }
    }

    /// The messages that the beats depend on: those that they mention or that triggered them, and the witnesses' requests.
    pub fn messages_of(&self, beats: &[Beat]) -> Vec<Message> {
        let trace = &self.failure.trace;
        let delivered = |event: EventId| match trace.event(event)?.kind {
            EventKind::Deliver(id) => Some(id),
            _ => None,
        };
        let request_of = |operation: &OperationRecord| {
            let first = trace.story.arrows.partition_point(|arrow| arrow.sent < operation.invoked);
            let sent =
                trace.story.arrows.range(first..).take_while(|arrow| arrow.sent_by <= last_event(operation));
            let answered = |to| operation.answered_by.is_none_or(|node| node == to);
            let mut own =
                (first as u64..).zip(sent).filter(|(_, it)| it.from == operation.client && answered(it.to));
            own.next().map(|(id, _)| MessageId(id))
        };
        let mut ids: Vec<MessageId> = beats.iter().flat_map(|beat| beat.messages.iter().copied()).collect();
        ids.extend(beats.iter().filter_map(|beat| delivered(beat.event)));
        ids.extend(self.witnesses.iter().filter_map(|operation| request_of(operation)));
        ids.order_with(Ord::cmp);
        ids.dedup();
        let explainer = TraceExplainer::new(trace);
        let message = |id: MessageId| {
            let arrow = trace.story.arrow(id)?;
            let witness = self.witnesses.iter().find(|it| request_of(it) == Some(id));
            let answered = self.witnesses.iter().find(|it| it.completed_by == Some(arrow.end_event));
            let label = witness.map(|it| it.label.to_string()).or(answered.map(|it| it.result_label()));
            Some(Message {
                event: arrow.end_event,
                from: arrow.from,
                to: arrow.to,
                label: label.unwrap_or_else(|| explainer.message_type_title(&arrow).into_owned()),
                is_request: arrow.asks,
                is_lost: arrow.end.is_lost(),
            })
        };
        let mut messages: Vec<Message> = ids.into_iter().filter_map(message).collect();
        messages.order_by(|message| message.event);
        messages
    }
}
