//! Says what each fault did: which messages it cost, what a node forgot, and what would have happened without it.

use super::conditions::is_request;
use super::consequences::Consequence;
use super::fix::Remedy;
use super::investigation::Failure;
use super::replay::Replay;
use super::reruns::Reruns;
use super::steps::{Beat, Narrator, Purpose};
use super::terms::mentions;
use crate::blame::guarantee_applies_only_after_healing;
use crate::explanation::TraceExplainer;
use crate::loss_cause::MessageLossCauseFinder;
use crate::run::Run;
use crate::sorting::SharedSort;
use sim::command::{Command, TimedCommand};
use sim::ids::{ActorId, EventId, MessageId};
use sim::kit::{join_as_prose_list, pluralize};
use sim::names::NameKind;
use sim::ordered::SortedSet;
use sim::time::{Span, Time};
use sim::timeline_data::{ExecutedCommand, MessageArrow, OperationRecord, RoleCategory, TimelineActorState};
use sim::trace::{EventKind, FactRecord, Trace};

/// The maximum number of faults that are each left out of a rerun.
const MAX_FAULTS_RERUN: usize = 16;
/// If a story has more faults than this, only the losses of the clients' values are spelled out.
const MAX_FAULTS_IN_DETAIL: usize = 6;
/// The maximum number of facts of one run that are compared with another's.
pub(super) const MAX_FACTS_COMPARED: usize = 4_000;
/// A message serves a request if that request is among this many of its latest triggers.
const MAX_HOPS_FROM_REQUEST: usize = 4;
/// What a rerun without a fault does later than this after it is more likely a coincidence than the fault's effect.
pub(super) const REACH: Span = Span::secs(3);
/// How long after the harm a rerun's facts still count as having happened.
pub(super) const SLACK: Span = Span::millis(300);

/// What the nodes reported in the reruns that did not fail.
#[derive(Default)]
pub(super) struct Counterfactuals {
    /// For each necessary fault, its event and the facts of the rerun without it.
    pub without_fault: Vec<(EventId, SortedSet<String>)>,
    /// The facts of the rerun with the fix.
    pub with_fix: Option<SortedSet<String>>,
    /// What the faults led to, for those whose beats do not say so already.
    pub consequences: Vec<Consequence>,
}

/// The sentences of the last facts between two times.
fn facts_between(trace: &Trace, from: Time, to: Time) -> SortedSet<String> {
    let facts = trace.facts.iter().rev().skip_while(|fact| fact.at > to).take_while(|fact| fact.at >= from);
    facts.take(MAX_FACTS_COMPARED).map(|fact| fact.sentence.to_string()).collect()
}

/// Adds a beat for each fault that is necessary, or without which the run fails differently.
pub(super) async fn add_faults(
    reruns: &Reruns,
    narrator: &Narrator<'_>,
    minimal: &Run,
    remedy: Option<&Remedy>,
    beats: &mut Vec<Beat>,
) -> Counterfactuals {
    let Failure { run, trace, harm, .. } = narrator.failure;
    let end = harm.at + SLACK;
    let with_fix = remedy.map(|remedy| facts_between(&remedy.rerun.trace, Time::ZERO, end));
    let mut counterfactuals = Counterfactuals { with_fix, ..Counterfactuals::default() };
    let faults: Vec<_> = narrator.failure.commands().filter(|(_, it, _)| !is_request(&it.command)).collect();
    let reruns = Reruns { until: reruns.until.min(harm.at + super::mechanism::TOLERANCE), ..reruns.clone() };
    let happened = facts_between(trace, Time::ZERO, end);
    for &(index, timed, mark) in &faults {
        let is_necessary = minimal.commands.contains(timed);
        let mut without = run.clone();
        without.commands.remove(index);
        let is_worth_it =
            faults.len() <= MAX_FAULTS_RERUN || is_necessary && minimal.commands.len() <= MAX_FAULTS_RERUN;
        let rerun = if is_worth_it && !mark.nothing_to_do { reruns.test(&without).await } else { None };
        // If the run fails just the same without this fault, a reader need not hear of it. But a repeat of a necessary fault may
        // do most of the damage in this run, although the first would have been enough.
        let is_repeat = faults.len() <= MAX_FAULTS_IN_DETAIL
            && !mark.nothing_to_do
            && minimal.commands.iter().any(|it| it.command == timed.command);
        if !is_necessary && !is_repeat && rerun.as_ref().is_none_or(|it| it.harm.is_some()) {
            continue;
        }
        let mut beat = Beat::new(mark.event, Purpose::Fault, describe_fault(trace, timed, mark));
        beat.fault = Some(timed.clone());
        // A bug in the recovery would contradict the usual wording.
        if beats.iter().any(|it| it.purpose == Purpose::Misfire && narrator.time_of(it.event) == mark.at) {
            beat.sentences[0] = beat.sentences[0].replace(" and recovers from its disk", "");
        }
        if &*mark.word == "heal"
            && harm.guarantee().is_some_and(|id| guarantee_applies_only_after_healing(run.lab(), id))
        {
            beat.sentences.push("the guarantee applies only once the faults have healed".to_owned());
        }
        let is_brief = faults.len() > MAX_FAULTS_IN_DETAIL;
        if &*mark.word == "heal" {
            let back = restarts(trace, harm.event).into_iter().filter(|it| narrator.time_of(it.2) == mark.at);
            let nodes = join_as_prose_list(back.map(|(node, ..)| node));
            beat.sentences.splice(1..1, (!nodes.is_empty()).then(|| format!("that restarts {nodes}")));
        }
        let (victims, has_cost_value) =
            add_lost_messages(narrator, &timed.command, mark, is_brief, &mut beat);
        if let Some(rerun) = rerun.filter(|it| it.harm.is_none()) {
            let facts = rerun.trace.facts.range(rerun.trace.facts.first_fact_index_from_event(mark.event)..);
            // Otherwise the lost messages are the effect, or there is no one value to follow.
            let is_wanted = !is_brief && beat.messages.is_empty() && !harm.is_gradual();
            let facts = facts
                .take_while(|fact| fact.at <= harm.at.min(mark.at + REACH) && is_wanted)
                .take(MAX_FACTS_COMPARED);
            let is_hit = |actor: ActorId| {
                victims.contains(&actor) || victims.is_empty() && mentions(&mark.text, &actor.to_string())
            };
            // What a node stores is the direct effect. What it tells a client is a later consequence.
            let facts = facts
                .filter(|fact| fact.actor.is_node() && is_hit(fact.actor))
                .map(|it| it.sentence.to_string());
            let mut prevented =
                facts.filter(|text| narrator.mentions_value(text) && !happened.contains(text));
            let first = prevented
                .next()
                .filter(|text| !narrator.witnesses.iter().any(|it| mentions(text, &it.client.to_string())));
            let is_repair = matches!(&*mark.word, "restart" | "heal" | "mend" | "resume" | "release");
            if first.is_none() && !is_repair && !has_cost_value && !harm.is_gradual() {
                counterfactuals.consequences.push(Consequence::find(
                    narrator.failure,
                    mark.event,
                    &rerun.trace,
                ));
            }
            beat.sentences.extend(first.map(|fact| format!("in a rerun without this, {fact}")));
            counterfactuals.without_fault.push((mark.event, facts_between(&rerun.trace, mark.at, end)));
        }
        if beat.sentences.len() == 1 && !is_brief {
            beat.sentences.extend(describe_wait(narrator, &timed.command, mark));
        }
        beats.push(beat);
    }
    counterfactuals
}

/// Names the first significant message that has to wait for a paused actor.
fn describe_wait(narrator: &Narrator<'_>, command: &Command, mark: &ExecutedCommand) -> Option<String> {
    let Command::Pause { span, .. } = command else { return None };
    let Failure { trace, harm, .. } = narrator.failure;
    let end = span.map_or(harm.at, |span| harm.at.min(mark.at + span));
    let mut arrows = trace.story.arrows.range(trace.story.arrow_indices_between(mark.at, end));
    let waiting = arrows.find(|it| {
        let is_held = it.end_event > mark.event && it.ended >= end && it.sent + SLACK < end;
        is_held && !it.routine && !it.end.is_lost() && mentions(&mark.text, &it.to.to_string())
    })?;
    let noun = TraceExplainer::new(trace).message_type_noun(&waiting);
    Some(format!(
        "its messages have to wait, such as the {noun} that {} sends at {}",
        waiting.from, waiting.sent
    ))
}

/// Describes a command, and says so if it hits a leader.
fn describe_fault(trace: &Trace, timed: &TimedCommand, mark: &ExecutedCommand) -> String {
    let mut text = trace.names().describe_command(&timed.command);
    let sites = trace.story.marks.iter().filter(|it| it.event < mark.event && &*it.word == "site");
    for site in sites.filter_map(|it| sim::command::parse_command(&it.text).ok()) {
        if let Command::Site { name, who } = site {
            text = text.replacen(
                &format!("site {name}"),
                &format!("site {name} ({})", join_as_prose_list(who)),
                1,
            );
        }
    }
    let before = Time(mark.at.0.saturating_sub(1));
    let leader = |actor: ActorId| match trace.story.state_period_at(actor, before)?.state {
        TimelineActorState::Role(role) if role.rank == RoleCategory::Leader => {
            Some((actor, trace.names().title(NameKind::Role, role.label)))
        }
        _ => None,
    };
    let subject = text.split_once(' ').and_then(|(word, rest)| Some((leader(word.parse().ok()?)?, rest)));
    if matches!(timed.command, Command::Restart(_)) {
        return text;
    }
    if let Some(((actor, role), rest)) = subject.filter(|(_, rest)| !rest.starts_with("and ")) {
        return format!("the {role}, {actor}, {rest}");
    }
    // A command such as `cut @leader` does not say which node it hit.
    let mut leaders = trace.story.lanes.iter().filter_map(|lane| leader(lane.actor));
    match (leaders.next(), leaders.next()) {
        (Some((actor, role)), None) => match text.strip_prefix(&format!("the {role} ")) {
            Some(rest) if !rest.starts_with("at ") => format!("the {role}, {actor}, {rest}"),
            _ => text
                .strip_suffix(&format!(" {actor}"))
                .map_or(text.clone(), |rest| format!("{rest} the {role}, {actor}")),
        },
        _ => text,
    }
}

/// Names the most telling message that was lost to a fault. Returns the receivers of all the lost messages, and whether a partition
/// cost a message with a client's value, which explains the fault by itself.
fn add_lost_messages(
    narrator: &Narrator<'_>,
    command: &Command,
    mark: &ExecutedCommand,
    is_brief: bool,
    beat: &mut Beat,
) -> (Vec<ActorId>, bool) {
    let Failure { trace, harm, .. } = narrator.failure;
    let (story, explainer) = (&trace.story, TraceExplainer::new(trace));
    let finder = MessageLossCauseFinder::new(&story.sites, &story.marks);
    let range = story.arrow_indices_between(mark.at, harm.at);
    let arrows = range.clone().map(|index| MessageId(index as u64)).zip(story.arrows.range(range));
    let lost = arrows
        .filter(|(_, arrow)| arrow.end.is_lost() && (mark.event..=harm.event).contains(&arrow.end_event));
    let mut lost: Vec<(MessageId, MessageArrow)> = lost
        .take(MAX_FACTS_COMPARED)
        .filter(|(_, arrow)| finder.cause_of_loss(arrow).is_some_and(|cause| cause.event == mark.event))
        .collect();
    // Of two overlapping partitions, the later one is credited only with the messages that the earlier one lets through.
    let earlier = &story.marks[..story.marks.partition_point(|it| it.event < mark.event)];
    let earlier = MessageLossCauseFinder::new(&story.sites, earlier);
    let is_own = |(_, arrow): &(MessageId, MessageArrow)| earlier.cause_of_loss(arrow).is_none();
    if matches!(command, Command::Cut { .. } | Command::CutOneWay { .. }) && lost.iter().any(is_own) {
        lost.retain(is_own);
    }
    let carries_value = |(_, arrow): &&(MessageId, MessageArrow)| {
        let chain = || narrator.failure.triggers(arrow.sent_by);
        let mut facts = chain().take(2).flat_map(|event| trace.facts.iter_for_event(event));
        let is_sent_for = |write: &&OperationRecord| {
            let is_request = |event: EventId| match trace.event(event).map(|record| record.kind) {
                Some(EventKind::Deliver(id)) => story.arrow(id).is_some_and(|it| it.from == write.client),
                _ => false,
            };
            let is_pending = |event: &EventId| {
                *event > write.invoked_by && write.completed_by.is_none_or(|end| *event < end)
            };
            !write.input.is_empty() && chain().take(MAX_HOPS_FROM_REQUEST).filter(is_pending).any(is_request)
        };
        facts.any(|fact| fact.actor == arrow.from && narrator.mentions_value(&fact.sentence.to_string()))
            || narrator.witnesses.iter().any(is_sent_for)
    };
    let notable = || lost.iter().filter(|(_, arrow)| !arrow.routine && arrow.from.is_node());
    let carrier = notable()
        .filter(|(_, arrow)| arrow.rank == RoleCategory::Leader)
        .find(carries_value)
        .or(notable().find(carries_value));
    // Nodes that stop hearing from their leader replace it, which explains more than the votes that are lost afterwards.
    let from_leader =
        lost.iter().filter(|(_, arrow)| arrow.rank == RoleCategory::Leader && arrow.to.is_node());
    let is_named = |actor: ActorId| narrator.topic.words.contains(&actor.to_string());
    let from_leader = from_leader.min_by_key(|(_, arrow)| !is_named(arrow.to));
    let Some((_, first)) = carrier.or(from_leader).or(notable().next()).or(lost.first()) else {
        return (Vec::new(), false);
    };
    let copies =
        || lost.iter().filter(|(_, arrow)| (arrow.sent_by, arrow.kind) == (first.sent_by, first.kind));
    beat.messages = copies().map(|(id, _)| *id).collect();
    let receivers: SortedSet<ActorId> = copies().map(|(_, arrow)| arrow.to).collect();
    let (from, to, noun) = (first.from, join_as_prose_list(&receivers), explainer.message_type_noun(first));
    beat.sentences.extend(match command {
        Command::Drop(_) | Command::DropNext { .. } => {
            let is_named =
                beat.sentences[0].contains(&noun) && mentions(&beat.sentences[0], &from.to_string());
            let which = if lost.len() == 1 { "it is" } else { "one of them is" };
            match is_named {
                true => (first.sent > mark.at + SLACK).then(|| format!("{which} sent at {}", first.sent)),
                false => Some(format!("{which} the {noun} that {from} sends to {to} at {}", first.sent)),
            }
        }
        // What a crashed node misses matters less than the state that it loses.
        Command::Crash { .. } if first.rank != RoleCategory::Leader && !is_named(first.from) => None,
        _ if carrier.is_some() => {
            Some(format!("as a result, the {noun} that {from} sends at {} never reaches {to}", first.sent))
        }
        Command::Crash { .. } if first.from.is_node() => None,
        _ if is_brief => None,
        _ if lost.len() == 1 => Some(format!("as a result, {from}'s {noun} to {to} is lost")),
        _ => Some(format!("as a result, {} messages are lost, such as {from}'s {noun} to {to}", lost.len())),
    });
    let is_partition = matches!(command, Command::Cut { .. } | Command::CutOneWay { .. });
    (lost.iter().map(|(_, arrow)| arrow.to).collect(), is_partition && carrier.is_some())
}

/// Says so where a message that a told event sent was lost, unless a fault's beat has named it already.
pub(super) fn add_fates_of_messages(Failure { trace, harm, .. }: &Failure, beats: &mut [Beat]) {
    /// A message may wait this long for a disk sync.
    const SYNC: Span = Span::millis(100);
    const MAX_FATES_TOLD: usize = 2;
    let (story, explainer) = (&trace.story, TraceExplainer::new(trace));
    let mut named: Vec<MessageId> = beats.iter().flat_map(|beat| beat.messages.iter().copied()).collect();
    let mut told = 0;
    for beat in beats.iter_mut().filter(|it| matches!(it.purpose, Purpose::Misfire | Purpose::Link)) {
        let Some(at) = trace.event(beat.event).map(|it| it.at).filter(|_| told < MAX_FATES_TOLD) else {
            continue;
        };
        let is_sent_for_it = |arrow: &MessageArrow| {
            let sync = trace.event(arrow.sent_by).filter(|it| it.kind == EventKind::DiskSynced);
            arrow.sent_by == beat.event || sync.is_some_and(|it| it.trigger == beat.event)
        };
        let range = story.arrow_indices_between(at, at + SYNC);
        let sent = range.clone().map(|index| MessageId(index as u64)).zip(story.arrows.range(range));
        let sent: Vec<_> = sent.filter(|(_, it)| !it.routine && is_sent_for_it(it)).collect();
        // If one copy of a broadcast arrives, the loss of the others is rarely the point.
        let is_lost = |(id, it): &(MessageId, MessageArrow)| {
            it.end.is_lost() && it.end_event <= harm.event && !named.contains(id)
        };
        let Some((_, first)) = sent.first().filter(|_| sent.iter().all(is_lost)) else { continue };
        let copies = || sent.iter().filter(|(_, it)| it.kind == first.kind);
        let receivers: SortedSet<ActorId> = copies().map(|(_, it)| it.to).collect();
        let (noun, to) = (explainer.message_type_noun(first), join_as_prose_list(receivers));
        beat.sentences.push(format!("{}'s {noun} never reaches {to}", first.from));
        beat.messages.extend(copies().map(|(id, _)| *id));
        named.extend(&beat.messages);
        told += 1;
    }
}

/// A built-in program's rules only name its handlers, so this says how the bug, and each request, changed the node's state.
pub(super) async fn add_program_states(reruns: &Reruns, narrator: &Narrator<'_>, beats: &mut Vec<Beat>) {
    let Failure { run, trace, .. } = narrator.failure;
    if run.lab().code(&run.parameters).is_none() || run.has_external_program() {
        return;
    }
    let strikes = beats.iter().filter(|it| it.purpose == Purpose::Misfire).map(|it| it.event);
    let is_told = |it: &&OperationRecord| beats.iter().any(|beat| Some(beat.event) == it.completed_by);
    let requests = trace.story.operations.iter().filter(is_told).filter_map(|it| narrator.response_event(it));
    let events: SortedSet<EventId> = strikes.chain(requests).collect();
    let mut replay = Replay::new(&reruns.quickened(run), &reruns.meter);
    for event in events {
        let Some(node) = trace.event(event).and_then(|it| it.actor) else { continue };
        replay.skip_to(event).await;
        let before = replay.fields(node);
        replay.skip_to(EventId(event.0 + 1)).await;
        let after = replay.fields(node);
        let changes = after.iter().filter_map(|now| {
            let was =
                before.iter().find(|it| it.id == now.id && it.value != now.value && !it.value.is_empty())?;
            Some(format!("{node} changes “{}” from `{}` to `{}`", now.name, was.value, now.value))
        });
        beats.extend(changes.take(2).map(|it| Beat::new(event, Purpose::Link, it)));
    }
}

/// Whether a node reports that it has stopped itself, as opposed to aborting a transaction.
pub(super) fn is_abort(fact: &FactRecord<'_>) -> bool {
    fact.name == "aborted" && fact.sentence.to_string().contains(" aborts: ")
}

/// The crashes before `until` after which a node came back, as the node and the events of its crash and its restart.
fn restarts(trace: &Trace, until: EventId) -> Vec<(ActorId, EventId, EventId)> {
    let mut all = Vec::new();
    for lane in &trace.story.lanes {
        let pairs = lane.bands.windows(2).skip(1).filter(|pair| pair[0].state == TimelineActorState::Down);
        all.extend(
            pairs
                .filter(|pair| pair[1].event <= until)
                .map(|pair| (lane.actor, pair[0].event, pair[1].event)),
        );
    }
    all.order_by(|(_, _, restart)| *restart);
    all
}

/// Says which nodes a fault brought down, what they had not synced, and what they forgot but would have remembered with the fix.
pub(super) async fn add_crashes(
    reruns: &Reruns,
    failure: &Failure,
    remedy: Option<&Remedy>,
    beats: &mut Vec<Beat>,
) {
    let has_disk_fault = |node: ActorId| {
        let mut faults = beats.iter().filter_map(|beat| beat.fault.as_ref());
        faults.any(|it| {
            matches!(it.command, Command::Disk { .. }) && mentions(&it.command.to_string(), &node.to_string())
        })
    };
    let aborts = failure
        .trace
        .facts_by_name_up_to(failure.harm.event, "aborted")
        .filter(|it| is_abort(it) && has_disk_fault(it.actor));
    let aborts: Vec<Beat> = aborts
        .take(MAX_FAULTS_IN_DETAIL)
        .map(|it| {
            // A node with a faulty disk can also stop for another reason, such as a panic, which need not lose a write.
            let text = it
                .sentence
                .to_string()
                .replacen(
                    " aborts: its disk",
                    " crashes before its latest write is durable, because its disk",
                    1,
                )
                .replacen(" aborts: ", " crashes, because ", 1);
            Beat::new(it.event, Purpose::Fault, text)
        })
        .collect();
    beats.extend(aborts);
    let mut all = restarts(&failure.trace, failure.harm.event);
    all.retain(|(_, crash, _)| beats.iter().any(|beat| beat.event == *crash));
    for (node, crash, restart) in all.into_iter().take_while(|_| !reruns.is_exhausted()) {
        let mut replay = Replay::new(&reruns.quickened(&failure.run), &reruns.meter);
        replay.skip_to(crash).await;
        let (before, unsynced) = (replay.fields(node), replay.simulation.unsynced_writes(node));
        replay.skip_to(EventId(restart.0 + 1)).await;
        let after = replay.fields(node);
        if let Some(beat) =
            beats.iter_mut().find(|beat| beat.event == crash && beat.purpose == Purpose::Fault)
        {
            // Whether a crash would lose unsynced writes matters only if there are any.
            let text = beat.sentences[0].replace(" and loses its unsynced writes", "");
            beat.sentences[0] = match unsynced {
                0 => text,
                count if text == beat.sentences[0] => {
                    format!("{text}, with {} not yet synced", pluralize(count.into(), "write"))
                }
                count => format!("{text} and loses {}", pluralize(count.into(), "unsynced write")),
            };
        }
        // A buggy recovery says for itself what it gets wrong.
        let is_told = beats.iter().any(|it| it.event == restart && it.purpose == Purpose::Misfire);
        let Some(remedy) = remedy.filter(|_| !is_told) else { continue };

        let at = |trace: &Trace, event| trace.event(event).map(|record| record.at);
        let mut same = restarts(&remedy.rerun.trace, EventId(u64::MAX)).into_iter();
        let same =
            same.find(|it| it.0 == node && at(&remedy.rerun.trace, it.2) == at(&failure.trace, restart));
        let Some((.., fixed_restart)) = same else { continue };
        let mut replay = Replay::new(&reruns.quickened(&remedy.run), &reruns.meter);
        replay.skip_to(EventId(fixed_restart.0 + 1)).await;
        let fixed = replay.fields(node);
        let forgotten = after.iter().filter_map(|now| {
            let name = now.name;
            let was =
                before.iter().find(|it| it.id == now.id && it.value != now.value && fixed.contains(it))?;
            let [now, was] =
                [now, was].map(|field| if field.value.is_empty() { "empty" } else { &field.value });
            Some(format!("“{name}” is {now} (it was {was})"))
        });
        let forgotten: Vec<String> = forgotten.take(3).collect();
        if !forgotten.is_empty() {
            let sentence = format!("after {node}'s restart, {}", join_as_prose_list(forgotten));
            beats.push(Beat::new(restart, Purpose::Fault, sentence));
        }
    }
}
