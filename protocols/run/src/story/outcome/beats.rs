//! Chooses an outcome's steps: the faults, the protocol's reactions, the repairs, and how the clients fared.

use super::Observed;
use super::episode::Episode;
use super::impact::{Impact, requests_during};
use super::reactions::Phase;
use super::requests::{ended, has_no_result, waited};
use super::wording::format_wait;
use crate::explain::explanation::TraceExplainer;
use crate::explain::responses::last_response;
use crate::format::history::find_operation;
use crate::sorting::SharedSort;
use crate::story::Harm;
use crate::story::scene::fault_label;
use crate::story::steps::{Beat, Purpose};
use sim::command::{ActorSelector, TimedCommand};
use sim::ids::{ActorId, EventId, MessageId};
use sim::kit::pluralize;
use sim::lab::roster::Roster;
use sim::names::NameKind;
use sim::time::{RunPosition, Span, Time};
use sim::trace::timeline_data::{
    ExecutedCommand, MessageArrow, MessageOutcome, OperationOutcome, OperationRecord, Role, RoleCategory,
    TimelineActorState,
};
use sim::trace::{EventKind, Trace};

const MAX_FAULTS_TOLD: usize = 3;
const MAX_REPAIRS_TOLD: usize = 2;
/// How many reactions are told while the faults last, and how many after their repair.
const MAX_REACTIONS: [usize; 2] = [3, 1];
/// What happens later than this after a repair is not taken for a reaction to it.
const RECOVERY: Span = Span::secs(1);
/// How many messages are searched for a request's last attempt, or for the first loss.
const MAX_MESSAGES_READ: usize = 2_000;

/// Returns the beats, and whether the nodes did anything that they do not do in the twin.
pub(super) fn collect(
    observed: &Observed<'_>,
    roster: &Roster,
    episode: &Episode<'_>,
    twin: &Trace,
    impact: &Impact,
    harm: Option<&Harm>,
) -> (Vec<Beat>, bool) {
    let Observed { run, trace, .. } = *observed;
    let mut beats = Vec::from_iter(
        episode.faults.iter().take(MAX_FAULTS_TOLD).map(|mark| command_beat(trace, roster, mark)),
    );
    if let Some([next, rest @ ..]) = episode.faults.get(MAX_FAULTS_TOLD..) {
        let last = rest.last().unwrap_or(next).at;
        let clause =
            format!("the run has {}, up to {last}", pluralize(1 + rest.len() as u64, "further fault"));
        beats.push(Beat { is_summary: true, ..Beat::new(next.event, Purpose::Fault, clause) });
    }
    add_repairs(trace, roster, episode, &mut beats);

    let mut has_reaction = false;
    if episode.has_effect() {
        let start = episode.faults[0].event;
        let end = EventId(trace.events.partition_point(|record| record.at <= impact.until) as u64)
            .min(episode.end_event);
        // An instantaneous fault has no repair, so all reactions belong to its first phase.
        let repair = episode.healed.filter(|(_, at)| *at > episode.start()).map_or(end, |(event, _)| event);
        let runs_program = run.lab().code(&run.parameters).is_some();
        let settled = trace.events.partition_point(|record| record.at <= trace.time_of(repair) + RECOVERY);
        for (events, count) in
            [start..repair, repair..end.min(EventId(settled as u64))].into_iter().zip(MAX_REACTIONS)
        {
            if !events.is_empty() {
                Phase { trace, twin, events, runs_program }.add_reactions(count, &mut beats);
            }
        }
        has_reaction = beats.iter().any(|beat| beat.purpose == Purpose::Link)
            || trace.timeline.kinds.iter().any(|kind| !twin.timeline.kinds.contains(kind));

        // Without an election or the like, the lost messages are the story.
        if beats.iter().filter(|beat| beat.purpose == Purpose::Link && beat.event < repair).count()
            < MAX_REACTIONS[0]
        {
            beats.extend(first_loss(trace, start..repair, impact.until));
        }
    }

    add_clients(trace, impact, &mut beats);
    beats.extend(
        harm.map(|harm| Beat::new(harm.event, Purpose::Evidence, harm.sentence.clone()).labelled(&harm.name)),
    );
    beats.order_by(|beat| (beat.event, beat.purpose));
    (beats, has_reaction)
}

fn role_before(trace: &Trace, actor: ActorId, event: EventId) -> Option<Role> {
    let periods = &trace.timeline.lane(actor)?.bands;
    match periods[..periods.partition_point(|period| period.event < event)].last()?.state {
        TimelineActorState::Role(role) => Some(role),
        _ => None,
    }
}

fn command_beat(trace: &Trace, roster: &Roster, mark: &ExecutedCommand) -> Beat {
    let Some(mut command) = mark.command.clone() else {
        return Beat::new(mark.event, Purpose::Fault, mark.text.to_string());
    };

    // A role is replaced by its holder if there is only one.
    command.visit_actors(&mut |selector| {
        let ActorSelector::Role(name) = selector else { return };
        let actors = trace.timeline.lanes.iter().map(|lane| lane.actor);
        let holds_it = |actor: &ActorId| {
            let is_it = |role: Role| {
                role.label == &**name || &**name == "leader" && role.rank == RoleCategory::Leader
            };
            role_before(trace, *actor, mark.event).is_some_and(is_it)
        };
        if let [holder] = Vec::from_iter(actors.filter(holds_it))[..] {
            *selector = ActorSelector::Actor(holder);
        }
    });
    let actors = Vec::from_iter(command.actors().iter().filter_map(ActorSelector::actor));

    let mut clause = trace.names().describe_command(&command);
    if mark.nothing_to_do {
        clause = format!("the command “{command}” is not carried out: {}", mark.why);
    } else if command.is_fault() {
        let leading = |actor: &ActorId| {
            Some((
                *actor,
                role_before(trace, *actor, mark.event).filter(|role| role.rank == RoleCategory::Leader)?,
            ))
        };
        // The step already says what kind of node it is.
        if let Some((leader, role)) = actors.iter().find_map(leading)
            && let title = trace.names().title(NameKind::Role, role.label)
            && !roster.kind_of(leader).name.contains(&*title)
        {
            let holders = trace.timeline.lanes.iter().filter(|lane| leading(&lane.actor).is_some()).count();
            let title =
                if holders == 1 { format!("the {title}") } else { sim::kit::with_indefinite_article(&title) };
            let subject = if actors.len() == 1 { "It".to_owned() } else { leader.to_string() };
            clause += &format!(". {subject} is {title}");
        }
    }

    let label = fault_label(&command).map(str::to_owned);
    let faults = vec![TimedCommand::new(RunPosition::end_of(mark.at), command)];
    Beat { actors, faults, label, ..Beat::new(mark.event, Purpose::Fault, clause) }
}

fn add_repairs(trace: &Trace, roster: &Roster, episode: &Episode<'_>, beats: &mut Vec<Beat>) {
    let told = &episode.repairs[episode.repairs.len().saturating_sub(MAX_REPAIRS_TOLD)..];
    beats.extend(told.iter().map(|mark| command_beat(trace, roster, mark)));

    if let Some((event, _)) = episode.healed
        && trace.event(event).is_some_and(|record| record.kind == EventKind::FaultEnded)
    {
        let clause = if episode.faults.len() == 1 { "the fault ends" } else { "the last of the faults ends" };
        let actors = beats[0].actors.iter().copied().take(1).collect();
        beats.push(Beat { actors, ..Beat::new(event, Purpose::Fault, clause.to_owned()).labelled("Healed") });
    }
}

/// Tells the first message that is lost during `events`, preferring one that is not routine, and what follows it by `now`.
fn first_loss(trace: &Trace, events: std::ops::Range<EventId>, now: Time) -> Option<Beat> {
    let sent_since = |time| trace.sent_between(time, now).take(MAX_MESSAGES_READ);
    // A spare node loses its messages with or without a fault.
    let has_started = |arrow: &MessageArrow| trace.timeline.state_period_at(arrow.to, arrow.ended).is_some();
    let is_loss =
        |arrow: &MessageArrow| arrow.end.is_lost() && events.contains(&arrow.end_event) && has_started(arrow);
    let lost = sent_since(trace.time_of(events.start)).filter(|(_, arrow)| is_loss(arrow));
    let (id, arrow) = lost.min_by_key(|(_, arrow)| arrow.routine)?;

    let is_alike =
        |other: &MessageArrow| (other.from, other.to, other.kind) == (arrow.from, arrow.to, arrow.kind);
    let later = sent_since(arrow.sent).filter(|(other_id, other)| *other_id > id && is_alike(other));
    let later = Vec::from_iter(later.map(|(_, other)| other));
    let has_ended = |other: &&MessageArrow| other.ended <= now;
    let sequel = match later.iter().filter(has_ended).find(|other| other.end == MessageOutcome::Delivered) {
        Some(next) => {
            format!(
                ". The next of its kind gets through {} later",
                format_wait(next.ended.since(arrow.ended))
            )
        }
        None if later.iter().filter(has_ended).any(|other| other.end.is_lost()) => {
            ". More of its kind are lost too".to_owned()
        }
        None if later.is_empty() && sent_since(arrow.sent).count() < MAX_MESSAGES_READ => {
            format!(". No more of its kind are sent to {}", arrow.to)
        }
        None => String::new(),
    };

    let clause = TraceExplainer::new(trace).describe_lost_message(&arrow) + sequel.as_str();
    Some(Beat { messages: vec![id], ..Beat::new(arrow.end_event, Purpose::Link, clause) })
}

/// Tells the request that fared worst and, if it failed, when its client was served again.
fn add_clients(trace: &Trace, impact: &Impact, beats: &mut Vec<Beat>) {
    let Some(worst) = impact.worst.and_then(|id| find_operation(trace, id)) else { return };
    beats.push(request_beat(trace, worst, impact.until));

    let Some(disruption) = impact.disruption.as_ref().filter(|_| !worst.is_ok()) else { return };
    let mut later = requests_during(trace, disruption.until, impact.until);
    let recovery = later.find(|request| {
        request.client == worst.client && request.is_ok() && ended(request, impact.until).is_some()
    });
    beats.extend(recovery.and_then(|request| {
        let clause = format!("{} is served again: its request “{}” succeeds", request.client, request.label);
        Some(Beat::new(request.completed_by?, Purpose::Request, clause).labelled("Served again"))
    }));
}

/// Tells what has become of `request` by `now`, without a final full stop.
pub fn narrate_request(trace: &Trace, request: &OperationRecord, now: Time) -> String {
    request_beat(trace, request, now).clause
}

fn request_beat(trace: &Trace, request: &OperationRecord, now: Time) -> Beat {
    let OperationRecord { client, label, .. } = request;
    let wait = format_wait(waited(request, now));
    let end = request.completed_by.filter(|_| ended(request, now).is_some());
    let response = last_response(trace, request).filter(|(event, _)| trace.time_of(*event) <= now);
    let reason = response.as_ref().and_then(|(_, response)| response.reason());

    let Some(event) = end else {
        let why = explain_silence(trace, request, now, reason);
        let clause = format!("{client} is still waiting for “{label}” at {now}, after {wait}{why}");
        let latest =
            EventId(trace.events.partition_point(|record| record.at <= now).saturating_sub(1) as u64);
        return Beat { is_summary: true, ..Beat::new(latest, Purpose::Request, clause) };
    };

    let from = request.answered_by.map(|node| format!(" from {node}")).unwrap_or_default();
    let because = reason.map(|reason| format!(": {reason}")).unwrap_or_default();
    let clause = match request.outcome {
        _ if has_no_result(request) && request.answered_by.is_none() => {
            format!(
                "{client} gives up on “{label}” after {wait}{}",
                explain_silence(trace, request, now, reason)
            )
        }
        OperationOutcome::Ok => format!(
            "{client} gets its response to “{label}”{from}, after {wait}{}",
            describe_attempts(trace, request)
        ),
        OperationOutcome::Failed => {
            format!("{client} gets a refusal of “{label}”{from} after {wait}{because}")
        }
        _ => format!(
            "{client} gets an error{from} after {wait}, so the outcome of “{label}” is unknown{because}"
        ),
    };
    Beat::new(event, Purpose::Request, clause).labelled(&format!("After {wait}"))
}

/// A further sentence on how often the client sent a request that has ended, if it did so more than once.
fn describe_attempts(trace: &Trace, request: &OperationRecord) -> String {
    let end = request.completed.unwrap_or(request.invoked);
    // The messages of a client's concurrent requests cannot be told apart.
    let mut concurrent = requests_during(trace, request.invoked, end).filter(|other| other.invoked < end);
    let is_alone = concurrent.all(|other| other.client != request.client || other.id == request.id);
    let first = trace.sent_in(request.invoked_by).find(|(_, arrow)| arrow.from == request.client);
    let Some((_, first)) = first.filter(|_| is_alone) else { return String::new() };

    let sent = trace.sent_between(request.invoked, end).take(MAX_MESSAGES_READ).map(|(_, arrow)| arrow);
    let attempts = sent.filter(|arrow| {
        (arrow.from, arrow.kind) == (first.from, first.kind)
            && arrow.sent_by >= request.invoked_by
            && arrow.sent < end
    });
    let mut events = Vec::from_iter(attempts.map(|arrow| arrow.sent_by));
    events.dedup();
    if events.len() > 1 { format!(". That took {} attempts", events.len()) } else { String::new() }
}

/// A further sentence on the last message that the client sent while it waited for `request`, or on the last refusal.
fn explain_silence(trace: &Trace, request: &OperationRecord, now: Time, refusal: Option<&str>) -> String {
    let until = ended(request, now).map_or(now, |end| Time(end.0.saturating_sub(1)));
    if let Some(TimelineActorState::Paused | TimelineActorState::Down) =
        trace.timeline.state_period_at(request.client, until).map(|period| period.state)
    {
        return ". The client itself is not running".to_owned();
    }
    if let Some(reason) = refusal {
        return format!(". An attempt was turned down: {reason}");
    }

    let is_attempt = |(_, arrow): &(MessageId, MessageArrow)| {
        arrow.from == request.client && arrow.sent >= request.invoked && !arrow.routine
    };
    let attempt = trace.sent_between(request.invoked, until).rev().take(MAX_MESSAGES_READ).find(is_attempt);
    let Some((_, attempt)) = attempt else { return String::new() };

    let node = attempt.to;
    match trace.timeline.state_period_at(node, until).map(|period| period.state) {
        Some(TimelineActorState::Down) => format!(". It last tried {node}, which is down"),
        Some(TimelineActorState::Paused) => format!(". It last tried {node}, which is paused"),
        _ if attempt.end.is_lost() && attempt.ended <= now => {
            format!(". Its last message, to {node}, was lost")
        }
        _ => format!(". It last tried {node}"),
    }
}
