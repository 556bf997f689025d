//! The `progress` (liveness) guarantee: once all faults have healed, each client gets a response within the lab's bound.

use crate::run::Run;
use crate::verdict::breach::GuaranteeViolation;
use crate::verdict::offered_guarantees::guarantees_after_events;
use crate::verdict::outage::has_definite_response;
use sim::command::moves::ModeCommand;
use sim::command::{ActorSelector, Command, DiskFaultOrRepair};
use sim::ids::{ActorId, EventId, OperationId};
use sim::lab::{FaultClass, GuaranteeClaim};
use sim::time::{Span, Time};
use sim::trace::timeline_data::{ExecutedCommand, OperationOutcome, OperationRecord};
use sim::trace::{EventKind, Trace};
use std::collections::{BTreeMap, VecDeque};

/// Returns the first case, up to `now`, of a client waiting longer than `claim`'s time limit while the cluster was healthy. The
/// cluster still counts as healthy with as many Byzantine nodes as `claim` tolerates. [Exempt requests](exempt_requests) are ignored.
pub(crate) fn first_liveness_violation(
    run: &Run,
    trace: &Trace,
    claim: &GuaranteeClaim,
    now: Time,
) -> Option<GuaranteeViolation> {
    // A new setting may lengthen the limit, but that does not excuse a stall that had already exceeded it.
    let before_change = |mark: &ExecutedCommand| {
        let terms = guarantees_after_events(run.lab(), &run.parameters, trace, mark.event).into_iter();
        let earlier =
            terms.map(|term| term.claimed_by_lab).find(|earlier| earlier.guarantee == claim.guarantee)?;
        (earlier.within < claim.within).then(|| first_stall_that_counts(run, trace, &earlier, mark.at))?
    };
    let mut changes = trace
        .timeline
        .marks
        .iter()
        .filter(|mark| matches!(mark.command, Some(Command::Set { .. })) && mark.at <= now);
    changes.find_map(before_change).or_else(|| first_stall_that_counts(run, trace, claim, now))
}

fn first_stall_that_counts(
    run: &Run,
    trace: &Trace,
    claim: &GuaranteeClaim,
    now: Time,
) -> Option<GuaranteeViolation> {
    // Few runs have a stall, and only those need their commands examined.
    let stall = first_stall(trace, claim, now, &|_| true)?;
    let exempt = exempt_requests(run, trace);
    if exempt.is_empty() {
        return Some(stall);
    }
    first_stall(trace, claim, now, &|operation| !exempt.contains_key(&operation.id))
}

/// Returns the first stall of an exempt request up to `now`, and why liveness does not cover that request.
pub(crate) fn first_exempt_stall(
    run: &Run,
    trace: &Trace,
    claim: &GuaranteeClaim,
    now: Time,
) -> Option<(GuaranteeViolation, String)> {
    let mut exempt = Some(exempt_requests(run, trace)).filter(|exempt| !exempt.is_empty())?;
    let stall = first_stall(trace, claim, now, &|operation| exempt.contains_key(&operation.id))?;
    let reason = exempt.remove(stall.operations.first()?)?;
    Some((stall, reason))
}

/// Why liveness does not cover the stall that was detected at `event`, if it does not.
pub(crate) fn exemption_at(
    run: &Run,
    trace: &Trace,
    claim: &GuaranteeClaim,
    event: EventId,
) -> Option<String> {
    let (stall, reason) = first_exempt_stall(run, trace, claim, Time::MAX)?;
    let is_also_violated = || first_liveness_violation(run, trace, claim, stall.at).is_some();
    (stall.event == event && !is_also_violated()).then_some(reason)
}

/// Whether `violation`, which a status reports for `guarantee`, is only the stall of an exempt request.
pub(crate) fn is_exempt_stall(
    run: &Run,
    trace: &Trace,
    guarantee: &str,
    violation: &GuaranteeViolation,
) -> bool {
    guarantee == "progress"
        && violation.operations.iter().any(|id| exempt_requests(run, trace).contains_key(id))
}

fn first_stall(
    trace: &Trace,
    claim: &GuaranteeClaim,
    now: Time,
    is_judged: &dyn Fn(&OperationRecord) -> bool,
) -> Option<GuaranteeViolation> {
    let max_wait = claim.within?;
    // Nobody is waiting in a run that has been stopped.
    let now = if trace.lab_error(EventId(u64::MAX)).is_some() { now.min(trace.timeline.end) } else { now };
    let mut periods = without_move_mode(trace, healthy_periods(trace, claim, now)).into_iter();
    periods
        .find_map(|(healed_at, until)| first_stalled_operation(trace, healed_at, until, max_wait, is_judged))
}

/// The requests that liveness does not cover, each with a sentence that says why.
fn exempt_requests(run: &Run, trace: &Trace) -> BTreeMap<OperationId, String> {
    let mut queues: BTreeMap<ActorId, VecDeque<(EventId, Option<String>)>> = BTreeMap::new();
    for mark in trace.timeline.marks.iter().filter(|mark| !mark.nothing_to_do && mark.is_client_request()) {
        if let Some(command @ Command::LabCommand { who: ActorSelector::Actor(client), .. }) = &mark.command {
            queues.entry(*client).or_default().push_back((mark.event, exemption(run, *client, command)));
        }
    }
    queues.retain(|_, queue| queue.iter().any(|(_, reason)| reason.is_some()));
    if queues.is_empty() {
        return BTreeMap::new();
    }

    // An operation does not record its command. But a client starts the user's requests in order, ahead of generated ones.
    let reason_for = |operation: &OperationRecord| {
        let queue = queues.get_mut(&operation.client)?;
        let (_, reason) = queue.pop_front_if(|(issued, _)| *issued <= operation.invoked_by)?;
        Some((operation.id, reason?))
    };
    trace.timeline.operations.iter().filter_map(reason_for).collect()
}

/// Why liveness does not cover `request`, if it does not.
fn exemption(run: &Run, client: ActorId, request: &Command) -> Option<String> {
    let (lab, parameters) = (run.lab(), &run.parameters);
    let Command::LabCommand { verb, words, .. } = request else { return None };

    // A program's clients never try another node. The user's own program may support any request.
    if lab.has_node_program(parameters) {
        let reason =
            lab.unsupported_request(parameters, verb, words).filter(|_| parameters.code().is_none())?;
        return Some(format!("Not guaranteed for an unsupported request: {reason}."));
    }

    // Liveness assumes that a client may look for a node that can serve it, such as the leader. A node that the request cannot do
    // without, such as the recipient of a transfer, does not pin it.
    let (arguments, Some(node)) = sim::client::strip_target_node_argument(words).ok()? else { return None };
    let mut unpinned = request.clone();
    if let Command::LabCommand { words, .. } = &mut unpinned {
        *words = arguments.into();
    }
    lab.check(&unpinned, parameters).ok()?;
    Some(format!(
        "Not guaranteed for a request that is pinned to {node}, because {client} cannot try another node."
    ))
}

/// Removes the time in move mode from `periods`, because the user then decides how long a client waits.
fn without_move_mode(trace: &Trace, mut periods: Vec<(Time, Time)>) -> Vec<(Time, Time)> {
    let switches = trace
        .timeline
        .marks
        .iter()
        .filter(|mark| matches!(mark.command, Some(Command::Moves(_))) && !mark.nothing_to_do);
    let mut sessions: Vec<(Time, Time)> = Vec::new();
    for mark in switches {
        match (mark.command.as_ref().and_then(ModeCommand::of), sessions.last_mut()) {
            (Some(ModeCommand::Off), Some((_, end))) => *end = mark.at,
            (Some(ModeCommand::On { .. }), _) if sim::command::moves::record(trace, mark.event).is_none() => {
                sessions.push((mark.at, Time::MAX));
            }
            _ => {}
        }
    }

    for (start, end) in sessions {
        let parts = periods.iter().flat_map(|&(from, to)| [(from, to.min(start)), (from.max(end), to)]);
        periods = parts.filter(|(from, to)| from < to).collect();
    }
    periods
}

/// Whether no fault is active after the first `event_count` events. Byzantine faults are ignored, because a lab may tolerate them
/// forever.
pub(crate) fn are_all_faults_healed(trace: &Trace, event_count: EventId) -> bool {
    let marks = &trace.timeline.marks;
    let upto = marks.partition_point(|mark| mark.event < event_count);
    let breaks = |mark: &&ExecutedCommand| {
        !matches!(mark.command, Some(Command::Set { .. }))
            && matches!(
                command_health_effect(trace, mark, false, 0),
                CommandEffectOnClusterHealth::InjectsFault
            )
    };
    let Some(broken) = marks[..upto].iter().rev().find(breaks).map(|mark| mark.event) else { return true };
    let heals = |mark: &&ExecutedCommand| {
        mark.event > broken
            && matches!(
                command_health_effect(trace, mark, false, 0),
                CommandEffectOnClusterHealth::HealsNodes(_)
            )
    };
    let whole = trace.timeline.whole.iter().any(|(event, _)| *event >= broken && *event < event_count);
    whole || marks[..upto].iter().rev().any(|mark| heals(&mark))
}

/// Returns the `(start, end)` of each period up to `now` in which the liveness guarantee `claim` applies. A period starts with
/// the run or when faults are healed, and ends at the next fault. Byzantine nodes end it only if there are more than `claim`
/// tolerates.
fn healthy_periods(trace: &Trace, claim: &GuaranteeClaim, now: Time) -> Vec<(Time, Time)> {
    let mut stretches: Vec<(Time, Time)> = Vec::new();
    let mut since = Some(Time::ZERO);
    let mut over = Time::ZERO;
    let nodes = trace.timeline.lanes.iter().filter(|lane| lane.actor.is_node()).count();
    let liars = claim.tolerates.iter().find_map(|class| match class {
        FaultClass::Lies { limit } => Some(usize::from(*limit)),
        _ => None,
    });
    // The faulty nodes in a period are those that were not healed, plus the healed ones that are Byzantine.
    let (mut healed, mut lying): (Vec<ActorSelector>, Vec<ActorSelector>) = Default::default();
    let mut whole = trace.timeline.whole.iter().filter(|(_, at)| *at <= now).peekable();
    let mut mended_before = |event: EventId| {
        let mut last = None;
        while let Some((_, at)) = whole.next_if(|(of, _)| *of < event) {
            last = Some(*at);
        }
        last
    };
    for mark in trace.timeline.marks.iter().filter(|mark| mark.at <= now) {
        if let Some(at) = mended_before(mark.event) {
            since.get_or_insert(at.max(over));
            (healed, lying) = Default::default();
        }
        if let Some(until) = self_healing_fault_end_time(mark, claim) {
            over = over.max(until);
            if let Some(since) = &mut since {
                stretches.push((*since, mark.at));
                *since = over;
            }
            continue;
        }
        match command_health_effect(trace, mark, claim.partial_heal, nodes) {
            CommandEffectOnClusterHealth::HealsNodes(who) => {
                since.get_or_insert(mark.at.max(over));
                lying.clear();
                healed = who;
            }
            CommandEffectOnClusterHealth::MakesByzantine(who) => {
                // A role may resolve to a different node each time.
                let role = matches!(who, ActorSelector::Role(_) | ActorSelector::RoleAt(..));
                if role || ((healed.is_empty() || healed.contains(&who)) && !lying.contains(&who)) {
                    lying.push(who);
                }
                let down = if healed.is_empty() { 0 } else { nodes.saturating_sub(healed.len()) };
                if liars.is_none_or(|limit| down + lying.len() > limit) {
                    stretches.extend(since.take().map(|since| (since, mark.at)));
                }
            }
            CommandEffectOnClusterHealth::InjectsFault => {
                stretches.extend(since.take().map(|since| (since, mark.at)))
            }
            CommandEffectOnClusterHealth::RestartsLivenessDeadline => {
                if let Some(since) = &mut since {
                    stretches.push((*since, mark.at));
                    *since = mark.at.max(over);
                }
            }
            CommandEffectOnClusterHealth::NeitherHarmsNorHeals => {}
        }
    }
    if let Some(at) = mended_before(EventId(u64::MAX)) {
        since.get_or_insert(at.max(over));
    }
    stretches.extend(since.map(|since| (since, now)));
    stretches
}

/// Returns the time at which the lab-specific fault `executed` ends by itself, since `heal` does not end such faults. Its
/// duration is the command's last argument, such as `2s` in `surge c1 16x 2s`. Returns `None` for any other command, or if
/// `claim` does not tolerate the fault.
fn self_healing_fault_end_time(executed: &ExecutedCommand, claim: &GuaranteeClaim) -> Option<Time> {
    let Some(Command::LabCommand { verb, words, .. }) = executed.command.as_ref() else { return None };
    let of_chaos = |fault: &FaultClass| match fault {
        FaultClass::Verb { text, .. } => text.split(' ').next() == Some(&*verb),
        _ => false,
    };
    let span: Span = words.last()?.parse().ok()?;
    claim.tolerates.iter().any(of_chaos).then(|| executed.at + span)
}

enum CommandEffectOnClusterHealth {
    /// The command ends the faults on these nodes, or on all nodes if the list is empty.
    HealsNodes(Vec<ActorSelector>),
    MakesByzantine(ActorSelector),
    InjectsFault,
    /// The command restarts the time limit within which clients must get a response. It is not a fault, but it may start work,
    /// such as an upgrade, that takes as long as recovering from one.
    RestartsLivenessDeadline,
    NeitherHarmsNorHeals,
}

fn command_health_effect(
    trace: &Trace,
    executed: &ExecutedCommand,
    allows_partial_heal: bool,
    node_count: usize,
) -> CommandEffectOnClusterHealth {
    let as_move = sim::command::moves::record(trace, executed.event);
    if as_move.is_some_and(|record| record.lateness.is_some()) {
        return CommandEffectOnClusterHealth::InjectsFault;
    }
    if executed.nothing_to_do && !matches!(executed.command, Some(Command::Heal(_))) {
        return CommandEffectOnClusterHealth::NeitherHarmsNorHeals;
    }
    match executed.command.as_ref() {
        Some(Command::Fire { .. }) if as_move.is_some() => CommandEffectOnClusterHealth::NeitherHarmsNorHeals,
        Some(Command::Heal(who)) if who.is_empty() || (allows_partial_heal && who.len() * 2 > node_count) => {
            CommandEffectOnClusterHealth::HealsNodes(who.clone())
        }
        Some(Command::Byzantine { how, .. }) if &**how == "off" => {
            CommandEffectOnClusterHealth::NeitherHarmsNorHeals
        }
        // A site may hold more Byzantine nodes than the lab tolerates.
        Some(Command::Byzantine { who: ActorSelector::Site(_), .. }) => {
            CommandEffectOnClusterHealth::InjectsFault
        }
        Some(Command::Byzantine { who, .. }) => CommandEffectOnClusterHealth::MakesByzantine(who.clone()),
        Some(
            Command::Heal(_)
            | Command::Reconnect(_)
            | Command::Restart(_)
            | Command::Resume(_)
            | Command::Release(_)
            | Command::Reseed(_)
            | Command::Site { .. }
            | Command::Apart { .. }
            | Command::Deliver(_),
        ) => CommandEffectOnClusterHealth::NeitherHarmsNorHeals,
        Some(Command::Disk { change: DiskFaultOrRepair::Healthy, .. }) => {
            CommandEffectOnClusterHealth::NeitherHarmsNorHeals
        }
        Some(Command::Link { quality: None, .. } | Command::Slow { factor: 0 | 1, .. }) => {
            CommandEffectOnClusterHealth::NeitherHarmsNorHeals
        }
        Some(Command::LabCommand { who: ActorSelector::Actor(who), .. }) if who.is_client() => {
            CommandEffectOnClusterHealth::NeitherHarmsNorHeals
        }
        Some(Command::LabCommand { .. } | Command::Moves(_)) => {
            CommandEffectOnClusterHealth::RestartsLivenessDeadline
        }
        _ => CommandEffectOnClusterHealth::InjectsFault,
    }
}

/// Returns the first operation that waited for `max_wait` during a healthy period while its client got no response at all.
///
/// Each client is checked separately. Otherwise a system that starves one client would pass.
fn first_stalled_operation(
    trace: &Trace,
    healed_at: Time,
    until: Time,
    max_wait: Span,
    is_judged: &dyn Fn(&OperationRecord) -> bool,
) -> Option<GuaranteeViolation> {
    let mut answers: BTreeMap<ActorId, Vec<Time>> = BTreeMap::new();
    for operation in trace.timeline.operations.iter().filter(|o| has_definite_response(o)) {
        if let Some(at) = operation.completed.filter(|at| *at >= healed_at && *at <= until) {
            answers.entry(operation.client).or_default().push(at);
        }
    }
    answers.values_mut().for_each(|times| times.sort_unstable());
    for (operation_index, operation) in trace.timeline.operations.iter().enumerate() {
        let from = operation.invoked.max(healed_at);
        if from + max_wait > until
            || operation.completed.is_some_and(|at| at < healed_at)
            || !is_judged(operation)
        {
            continue;
        }
        // These include the operation's own response.
        let times = answers.get(&operation.client).map_or(&[][..], Vec::as_slice);
        let answer = times.get(times.partition_point(|at| *at < from));
        let is_missed = |due: &Time| *due <= until && answer.is_none_or(|at| at > due);
        let due = Some(from + max_wait).filter(is_missed);
        let due =
            due.and_then(|due| deadline_excluding_pauses(trace, operation_index, due, max_wait, is_judged));
        let Some(due) = due.filter(is_missed) else { continue };
        let others = answers.values().any(|times| times.iter().any(|at| (from..=due).contains(at)));
        let was_rejected = operation.outcome == OperationOutcome::Failed && operation.completed <= Some(due);
        let event = trace.events.partition_point(|record| record.at <= due).saturating_sub(1);
        return Some(GuaranteeViolation {
            at: due,
            event: EventId(event as u64),
            sentence: format!(
                "There have been no faults since {healed_at}, but {delay} later {client} still has no {response} to “{request}”{other_clients}.",
                response = if was_rejected { "successful response" } else { "response" },
                delay = Span::millis(due.since(healed_at).0 / 1_000_000),
                client = operation.client,
                request = operation.label,
                other_clients = if others {
                    ", although other clients got responses"
                } else {
                    ", and no other client got a response either"
                }
            ),
            operations: vec![operation.id],
        });
    }
    None
}

/// Returns the time by which the client of the operation at `operation_index` must get a response. This is `due`, extended by
/// each idle gap longer than half of `max_wait` before a request that the user issued manually, since `max_wait` allows only for
/// normal think time. Returns `None` if the client stops sending requests before the deadline, or turns to one that is not judged.
fn deadline_excluding_pauses(
    trace: &Trace,
    operation_index: usize,
    mut due: Time,
    max_wait: Span,
    is_judged: &dyn Fn(&OperationRecord) -> bool,
) -> Option<Time> {
    let (first, later) = trace.timeline.operations[operation_index..].split_first()?;
    let by_hand = |operation: &OperationRecord| {
        trace.event(operation.invoked_by).is_some_and(|event| event.kind == EventKind::LabCommand)
    };
    let is_long = |idle: Span| idle * 2 > max_wait;
    let mut own = later.iter().filter(|operation| operation.client == first.client);
    let (mut busy_until, mut asked_again) = (first.completed, false);
    while let Some(over) = busy_until.filter(|at| *at < due) {
        let Some(next) = own.next().filter(|next| next.invoked < due) else {
            let rests = by_hand(first) && is_long(due.since(over));
            return (asked_again && !rests).then_some(due);
        };
        if !is_judged(next) {
            return None;
        }
        let idle = next.invoked.since(over);
        if by_hand(next) && is_long(idle) {
            due += idle;
        }
        (busy_until, asked_again) = (next.completed.map(|at| at.max(over)), true);
    }
    Some(due)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn mark(at: u64, text: &str) -> ExecutedCommand {
        let command = sim::command::parse_command(text).unwrap();
        ExecutedCommand { by_chaos: true, ..ExecutedCommand::new(Time::millis(at), EventId(0), command) }
    }

    /// Returns the healthy periods of a nine-second run with these commands, in milliseconds.
    fn healthy_periods_of(stands: &[FaultClass], marks: &[(u64, &str)]) -> Vec<(u64, u64)> {
        let within = Some(Span::secs(1));
        let claim =
            GuaranteeClaim { guarantee: "progress", tolerates: stands.to_vec(), within, partial_heal: false };
        let mut trace = Trace::default();
        trace.timeline.marks = marks.iter().map(|(at, text)| mark(*at, text)).collect();
        let healthy_periods = healthy_periods(&trace, &claim, Time::millis(9_000));
        healthy_periods.iter().map(|(from, to)| (from.0 / 1_000_000, to.0 / 1_000_000)).collect()
    }

    #[test]
    fn it_is_not_calm_before_a_surge_is_over() {
        let of = |marks: &[(u64, &str)]| {
            healthy_periods_of(
                &[
                    FaultClass::Crash,
                    FaultClass::Verb { text: "surge c1 16x 2s", stream: 0x47d5_17ff_06f8_4249 },
                ],
                marks,
            )
        };
        assert_eq!(of(&[(1_000, "crash n1"), (2_000, "heal")]), [(0, 1_000), (2_000, 9_000)]);
        assert_eq!(of(&[(1_500, "surge c1 16x 2s"), (2_000, "heal")]), [(0, 1_500), (3_500, 9_000)]);
        assert_eq!(of(&[(2_000, "heal"), (4_000, "surge c2 4x 1s")]), [(0, 4_000), (5_000, 9_000)]);
        assert_eq!(of(&[(2_000, "heal"), (4_000, "get c2 milk")]), [(0, 9_000)], "a request is no fault");
        assert_eq!(of(&[(4_000, "upgrade n4")]), [(0, 4_000), (4_000, 9_000)], "an order breaks nothing");
    }

    #[test]
    fn as_many_liars_as_a_lab_stands_end_no_calm() {
        let one = |marks: &[(u64, &str)]| {
            healthy_periods_of(&[FaultClass::Crash, FaultClass::Lies { limit: 1 }], marks)
        };
        let liar = [
            (1_000, "byzantine n2 random"),
            (2_000, "heal"),
            (3_000, "byzantine n1 random"),
            (4_000, "byzantine n1 silent"),
        ];
        assert_eq!(one(&liar), [(0, 9_000)], "n2 has told the truth since the heal");
        assert_eq!(one(&[&liar[..], &[(5_000, "byzantine n1 off")]].concat()), [(0, 9_000)]);
        assert_eq!(
            one(&[&liar[..], &[(5_000, "byzantine n2 random")]].concat()),
            [(0, 5_000)],
            "these are two"
        );
        assert_eq!(
            healthy_periods_of(&[FaultClass::Crash], &liar),
            [(0, 1_000), (2_000, 3_000)],
            "a lab that stands none"
        );
    }
}
