//! The changes to a failing run that the shrinker tries.

use super::scenario::WORKLOAD_SETTINGS;
use super::{FoundViolation, moment_before_event};
use crate::explain::loss_cause;
use crate::report::RunExecution;
use crate::run::{MAX_COMMANDS, Run};
use crate::sorting::SharedSort;
use sim::command::chaos::ChaosLevel;
use sim::command::{self, ActorSelector, Command, LinkQualityOverrides, MessageSelector, TimedCommand};
use sim::ids::{ActorId, EventId};
use sim::lab::parameter::{Parameter, ParameterValue};
use sim::time::{RunPosition, Span, Time};
use sim::trace::timeline_data::{MessageOutcome, OperationRecord};
use sim::trace::{Trace, TraceRecorder};
use std::cmp::Ordering;

/// How long a truncated run continues after the violation.
const RUN_TIME_KEPT_AFTER_VIOLATION: Span = Span::millis(100);
/// How much of a wait [`long_waits`] leaves, so that the cluster can still react to the command before it.
const MIN_WAIT: Span = Span::millis(200);
/// Delta debugging deals with a smaller [`CommandGroup`] as quickly.
const MIN_GROUP_SIZE: usize = 3;

/// Replaces the random faults that the run's chaos level generates with the equivalent explicit commands. Returns `None` if chaos
/// is off.
pub(crate) fn expand_random_faults_to_commands(run: &Run) -> Option<Run> {
    if run.chaos == ChaosLevel::None {
        return None;
    }
    let drawn = crate::moves::random_faults(run);
    let mut explicit = run.clone();
    explicit.chaos = ChaosLevel::None;
    explicit.commands.extend(drawn);
    explicit.sort_commands();
    Some(explicit)
}

/// Removes the commands after the violation, and ends the run shortly after it.
pub(super) fn truncate_after_violation(run: &Run, violation: &FoundViolation) -> Run {
    truncate_at(run, violation.at)
}

pub(super) fn truncate_at(run: &Run, at: Time) -> Run {
    let mut short = run.clone();
    short.commands.retain(|timed| timed.at.at <= at);
    // Round up to whole milliseconds for readability.
    let end = (at + RUN_TIME_KEPT_AFTER_VIOLATION).0.div_ceil(1_000_000) * 1_000_000;
    short.end = Time(end).min(run.end);
    short
}

/// Shifts all commands and the end of the run earlier, so that the first command is at `wanted`. Returns `None` if there is no
/// command or the first is already that early.
pub(super) fn shift_commands_earlier(run: &Run, wanted: Time) -> Option<Run> {
    let first = run.commands.first()?.at.at;
    if first <= wanted {
        return None;
    }
    let sooner = first.since(wanted);
    let mut early = run.clone();
    for timed in &mut early.commands {
        timed.at = RunPosition::at(Time(timed.at.at.0.saturating_sub(sooner.0)));
    }
    early.end = Time(run.end.0.saturating_sub(sooner.0));
    Some(early)
}

/// Keeps only the commands of the run's last few seconds, moves them to its start, and changes the seed. Each `attempt` tries
/// another length and seed. Returns `None` if the run would not be much shorter.
pub(super) fn keep_last_commands(run: &Run, attempt: u64) -> Option<Run> {
    let length = Span::millis(1_500 + 700 * (attempt % 6));
    let start = Time::millis(600 + 200 * (attempt % 5));
    let mut short = run.with_seed((run.seed + attempt) % crate::run::SEED_UPPER_BOUND);
    short.commands.retain(|timed| timed.at.at + length >= run.end);
    // With another seed, the violation may come a little later.
    short.end = run.end + Span::millis(500);
    shift_commands_earlier(&short, start).filter(|short| short.end.0 < run.end.0 / 3 * 2)
}

/// How long a fault lasts, if it ends by itself.
fn duration_mut(command: &mut Command) -> Option<&mut Span> {
    match command {
        Command::Partition { span, .. }
        | Command::PartitionOneWay { span, .. }
        | Command::Pause { span, .. }
        | Command::Slow { span, .. }
        | Command::Clock { span, .. }
        | Command::Disk { span, .. }
        | Command::Byzantine { span, .. }
        | Command::Link { span, .. } => span.as_mut(),
        Command::Delay { by, .. } => Some(by),
        _ => None,
    }
}

/// The stretches in which no command runs and no fault ends, in order. Each has a start, and a round length that could be removed.
pub(super) fn long_waits(run: &Run) -> Vec<(Time, Span)> {
    let mut times = vec![Time::ZERO];
    for mut timed in run.commands.iter().cloned() {
        times.push(timed.at.at);
        times.extend(duration_mut(&mut timed.command).map(|span| timed.at.at + *span));
    }
    times.retain(|at| *at <= run.end);
    times.order_by(|at| *at);
    let waits = times.windows(2).map(|pair| (pair[0] + MIN_WAIT, pair[1]));
    let long = waits.filter(|(from, to)| *from + MIN_WAIT <= *to);
    long.map(|(from, to)| (from, Span::millis(to.since(from).0 / 100_000_000 * 100))).collect()
}

/// Removes a stretch of time. Everything after it happens earlier, including the ends of the faults that span it.
pub(super) fn without_time(run: &Run, from: Time, length: Span) -> Run {
    let moved = |at: Time| Time(at.0.saturating_sub(length.0)).max(at.min(from));
    let mut short = run.clone();
    short.end = moved(run.end);
    for timed in &mut short.commands {
        let start = timed.at.at;
        timed.at.at = moved(start);
        if let Some(span) = duration_mut(&mut timed.command) {
            *span = moved(start + *span).since(moved(start));
        }
    }
    short
}

/// The index of the command that probably repairs the fault at `index`.
pub(super) fn repair_of(run: &Run, index: usize) -> Option<usize> {
    let fault = &run.commands.get(index)?.command;
    (index + 1..run.commands.len()).find(|later| match (fault, &run.commands[*later].command) {
        (Command::Crash { who, .. }, Command::Restart(repaired))
        | (Command::Pause { who, span: None }, Command::Resume(repaired)) => who == repaired,
        (
            Command::Partition { span: None, .. } | Command::PartitionOneWay { span: None, .. },
            Command::Reconnect(_),
        )
        | (Command::Hold(_), Command::Release(_)) => true,
        _ => false,
    })
}

/// Commands that a failure often needs none of.
#[derive(PartialEq)]
pub(super) enum CommandGroup {
    /// Faults, repairs and changes of settings.
    AllButRequests,
    /// One kind of request, or one kind of fault with its repairs.
    Keyword(String),
    /// The requests with this first argument.
    Key(String),
    Client(ActorSelector),
}

impl CommandGroup {
    /// The groups that are worth trying to remove from `run`, largest first.
    pub fn all_in(run: &Run) -> Vec<Self> {
        let mut sizes: Vec<(Self, usize)> = Vec::new();
        for group in run.commands.iter().flat_map(|timed| Self::of(&timed.command)) {
            match sizes.iter_mut().find(|(known, _)| *known == group) {
                Some((_, size)) => *size += 1,
                None => sizes.push((group, 1)),
            }
        }
        sizes.retain(|(_, size)| *size >= MIN_GROUP_SIZE);
        sizes.order_by(|(_, size)| std::cmp::Reverse(*size));
        sizes.into_iter().map(|(group, _)| group).collect()
    }

    pub fn contains(&self, command: &Command) -> bool {
        Self::of(command).contains(self)
    }

    fn of(command: &Command) -> Vec<Self> {
        let keyword = match command {
            Command::LabCommand { verb, who, words } => {
                let mut groups = vec![Self::Keyword(verb.to_string()), Self::Client(who.clone())];
                groups.extend(words.first().map(|key| Self::Key(key.to_string())));
                return groups;
            }
            Command::Restart(_) => "crash",
            Command::Resume(_) => "pause",
            Command::Reconnect(_) => "partition",
            Command::Release(_) => "hold",
            other => other.keyword(),
        };
        vec![Self::AllButRequests, Self::Keyword(keyword.to_owned())]
    }
}

/// Executes a run to its end, or to the event limit, with a full trace.
fn execute_with_trace(run: &Run) -> RunExecution {
    let mut execution = RunExecution::new(run);
    execution.set_max_events(super::MAX_EVENTS_PER_CANDIDATE);
    execution.poll_run_ended(u64::MAX);
    execution
}

/// Makes the random message loss set by the command at `command_index` explicit. The loss rate is removed, and each message that
/// it lost gets its own `drop next 1` command. Returns `None` if the command sets no loss rate or the conversion fails, for
/// example with too many commands.
pub(super) fn replace_random_loss_with_drops(run: &Run, command_index: usize) -> Option<Run> {
    let Command::Link { quality: Some(quality), .. } = &run.commands.get(command_index)?.command else {
        return None;
    };
    quality.loss.filter(|loss| *loss > 0)?;
    with_explicit_drops(run, execute_with_trace(run).trace(), command_index)
}

/// Like [`replace_random_loss_with_drops`], given the run's trace.
pub(super) fn with_explicit_drops(run: &Run, trace: &Trace, command_index: usize) -> Option<Run> {
    let timed = run.commands.get(command_index)?;
    let Command::Link { links, quality: Some(quality), span } = &timed.command else { return None };
    if quality.loss.unwrap_or(0) == 0 {
        return None;
    }
    let mut explicit = run.clone();
    let rest = LinkQualityOverrides { loss: None, ..quality.clone() };
    if rest == LinkQualityOverrides::default() {
        explicit.commands.remove(command_index);
    } else {
        explicit.commands[command_index].command =
            Command::Link { links: links.clone(), quality: Some(rest), span: *span };
    }
    let until = span.map_or(Time::MAX, |span| timed.at.at + span);
    for arrow in trace.timeline.arrows.iter().filter(|arrow| arrow.end == MessageOutcome::LostOnLink) {
        let (from, to) = (ActorSelector::Actor(arrow.from), ActorSelector::Actor(arrow.to));
        if arrow.sent < timed.at.at
            || arrow.sent > until
            || !loss_cause::may_include_link(links, arrow.from, arrow.to)
        {
            continue;
        }
        let kind = trace.timeline.kinds.get(usize::from(arrow.kind))?;
        let which = MessageSelector { from: Some(from), to: Some(to), kind: Some((*kind).into()), number: 1 };
        let command_index = moment_before_event(trace, arrow.sent_by)?;
        explicit.commands.push(TimedCommand::new(command_index, Command::DropNext { count: 1, which }));
        if explicit.commands.len() > MAX_COMMANDS {
            return None;
        }
    }
    explicit.sort_commands();
    Some(explicit)
}

/// Replaces the automatic client workload with one explicit command per request, so that the shrinker can remove requests
/// individually. Returns `None` if there is no such workload or it cannot be converted.
pub(super) fn convert_workload_to_commands(run: &Run, delay: Span) -> Option<Run> {
    can_stop_load(run).then(|| with_explicit_requests(run, execute_with_trace(run).trace(), delay))?
}

fn can_stop_load(run: &Run) -> bool {
    run.lab().quiet().iter().any(|set| would_change_parameters(run, set))
}

/// Like [`convert_workload_to_commands`], given the run's trace.
pub(super) fn with_explicit_requests(run: &Run, trace: &Trace, delay: Span) -> Option<Run> {
    let lab = run.lab();
    let mut explicit = can_stop_load(run).then(|| run.clone())?;
    for set in lab.quiet() {
        explicit.parameters.assign(set).ok()?;
    }
    // Manual requests are already commands.
    let by_hand: Vec<EventId> =
        trace.timeline.marks.iter().filter(|mark| mark.is_client_request()).map(|mark| mark.event).collect();
    let asked_by_hand = |operation: &OperationRecord| {
        let record = trace.event(operation.invoked_by);
        record.is_some_and(|record| by_hand.contains(&record.trigger))
            || by_hand.contains(&operation.invoked_by)
    };
    for operation in trace.timeline.operations.iter().filter(|operation| !asked_by_hand(operation)) {
        let command = command::parse_command(&lab.by_hand(operation)?).ok()?;
        let at = moment_before_event(trace, operation.invoked_by)?;
        let at = if delay == Span::ZERO { at } else { RunPosition::at(at.at + delay) };
        explicit.commands.push(TimedCommand::new(at, command));
        if explicit.commands.len() > MAX_COMMANDS {
            return None;
        }
    }
    explicit.sort_commands();
    Some(explicit)
}

/// Replaces each role in the commands, such as `@leader`, with the ID of the actor that had the role at the time. Returns `None`
/// if no command names a role.
pub(super) fn resolve_role_selectors(run: &Run) -> Option<Run> {
    let named =
        |timed: &TimedCommand| timed.command.actors().iter().any(|who| matches!(who, ActorSelector::Role(_)));
    if !run.commands.iter().any(named) {
        return None;
    }
    let mut explicit = run.clone();
    let mut world = run.lab().start(run.simulator_setup());
    for (at, timed) in run.commands.iter().enumerate().filter(|(_, timed)| named(timed)) {
        let before = match timed.at.after {
            0 => RunPosition::end_of(Time(timed.at.at.0.saturating_sub(1))),
            after => RunPosition { at: timed.at.at, after: after - 1 },
        };
        world.advance(before, super::MAX_EVENTS_PER_CANDIDATE, &mut TraceRecorder::discarding());
        explicit.commands[at].command.visit_actors(&mut |who| {
            if let ActorSelector::Role(role) = who
                && let Some(actor) = world.who(role)
            {
                *who = ActorSelector::Actor(actor);
            }
        });
    }
    // A partition may now name a node twice, which a run file cannot.
    let can_be_saved = |timed: &TimedCommand| command::parse_command(&timed.command.to_string()).is_ok();
    explicit.commands.iter().all(can_be_saved).then_some(explicit)
}

fn would_change_parameters(run: &Run, assignment: &str) -> bool {
    let mut set = run.parameters.clone();
    set.assign(assignment).is_ok() && set != run.parameters
}

/// Applies simplification number `simplification` to a command: removing options or randomness, keeping one side of a partition,
/// removing duplicate names, or rounding its time.
pub(super) fn simplify_command(run: &Run, command_index: usize, simplification: u8) -> Option<Run> {
    let timed = run.commands.get(command_index)?;
    let mut simple = run.clone();
    let slot = &mut simple.commands[command_index];
    match (simplification, &timed.command) {
        (0, Command::Crash { who, keep, torn }) if *torn || *keep != Some(0) => {
            slot.command = Command::Crash { who: who.clone(), keep: Some(0), torn: false };
        }
        // Make the random number of surviving writes, and any torn write, explicit.
        (4..=6, Command::Crash { who, keep: None, .. }) => {
            slot.command =
                Command::Crash { who: who.clone(), keep: Some(u32::from(simplification - 3)), torn: false };
        }
        (7 | 8, Command::Crash { who, keep: None, .. }) => {
            slot.command =
                Command::Crash { who: who.clone(), keep: Some(u32::from(simplification - 7)), torn: true };
        }
        (4, Command::Partition { groups, span }) => {
            let mut once = groups.clone();
            for group in &mut once {
                let named = std::mem::take(group);
                named.into_iter().for_each(|who| {
                    if !group.contains(&who) {
                        group.push(who)
                    }
                });
            }
            if once == *groups {
                return None;
            }
            slot.command = Command::Partition { groups: once, span: *span };
        }
        (0, Command::Partition { groups, span }) if groups.len() == 2 => {
            // One side is enough if the other side is all remaining nodes.
            let smaller = groups.iter().min_by_key(|group| group.len())?;
            slot.command = Command::Partition { groups: vec![smaller.clone()], span: *span };
        }
        (1, Command::Partition { groups, span: Some(_) }) => {
            slot.command = Command::Partition { groups: groups.clone(), span: None };
        }
        (1, Command::Pause { who, span: Some(_) }) => {
            slot.command = Command::Pause { who: who.clone(), span: None };
        }
        (2 | 3, _) => {
            let grain = if simplification == 2 { 100_000_000 } else { 1_000_000 };
            let rounded = RunPosition::at(Time(timed.at.at.0 / grain * grain));
            let room = command_index.checked_sub(1).is_none_or(|before| run.commands[before].at <= rounded);
            if !room || rounded == timed.at {
                return None;
            }
            slot.at = rounded;
        }
        _ => return None,
    }
    Some(simple)
}

/// Resets a parameter to its default if `simplification` is 0, or decrements a count if `simplification` is 1.
pub(super) fn reset_or_decrement_parameter(
    run: &Run,
    parameter_index: usize,
    simplification: u8,
) -> Option<Run> {
    let spec = run.parameters.specs().get(parameter_index)?;
    let value = run.parameters.value_at(parameter_index)?;
    // Leave the settings that turn the load off or speed the run up: they are either essential or harmless.
    let fixed = run.lab().quiet().iter().chain(run.lab().quick());
    if fixed.into_iter().any(|set| set.split('=').next() == Some(spec.id)) {
        return None;
    }
    let mut plain = run.clone();
    match (simplification, value) {
        // A program is written for one workload. Under another, even a correct program fails.
        (_, ParameterValue::Choice(_)) if run.lab().code(&run.parameters).is_some() => return None,
        // These describe an external program: which services it uses, and how long it may take to recover.
        _ if run.has_external_program() && matches!(spec.id, "services" | "convergence_time") => return None,
        // With fewer nodes, the groups would have other members.
        _ if spec.id == NODE_COUNT_PARAMETER && !super::roles::groups(run).is_empty() => return None,
        (0, _) if run.parameters.code().is_some() && !is_safe_to_reset(spec, value) => return None,
        (0, _) if value != spec.default => {
            plain.parameters.set(spec.id, &spec.format_value(spec.default)).ok()?;
        }
        (1, ParameterValue::Count(count)) if count > 1 && is_size(spec) => {
            plain.parameters.set(spec.id, &(count - 1).to_string()).ok()?;
        }
        _ => return None,
    }
    commands_are_valid(&plain).then_some(plain)
}

/// Whether a user's program that is correct with this `value` should also be correct with the default. It may rely on having a
/// single node, on a bound on latency or on time to converge, and would fail for another reason without them.
fn is_safe_to_reset(spec: &Parameter, value: ParameterValue) -> bool {
    match (value, spec.default) {
        (ParameterValue::Count(count), ParameterValue::Count(default)) if is_size(spec) => default < count,
        _ => WORKLOAD_SETTINGS.contains(&spec.id),
    }
}

fn is_size(spec: &Parameter) -> bool {
    matches!(spec.unit, "nodes" | "clients" | "keys")
}

/// Whether all commands are valid for the run's parameters. Otherwise the run could not be saved or typed in again.
fn commands_are_valid(run: &Run) -> bool {
    run.commands.iter().all(|timed| {
        run.lab().check(&timed.command, &run.parameters).is_ok()
            && crate::run::validate_node_arguments(run.lab(), &timed.command, &run.parameters).is_ok()
    })
}

/// The ID of the parameter for the number of nodes.
const NODE_COUNT_PARAMETER: &str = "nodes";

pub(super) fn node_count(run: &Run) -> Option<u32> {
    let at = run.parameters.specs().iter().position(|spec| spec.id == NODE_COUNT_PARAMETER)?;
    match run.parameters.value_at(at)? {
        ParameterValue::Count(count) => u32::try_from(count).ok(),
        _ => None,
    }
}

/// Removes a node and the commands that name it, renumbers the later nodes, and adds `seed_offset` to the run's seed.
pub(super) fn without_node(run: &Run, node: u32, seed_offset: u64) -> Option<Run> {
    let count = node_count(run)
        .filter(|count| *count > 1 && node <= *count && super::roles::groups(run).is_empty())?;
    let mut fewer = run.with_seed((run.seed + seed_offset) % crate::run::SEED_UPPER_BOUND);
    fewer.parameters.set(NODE_COUNT_PARAMETER, &(count - 1).to_string()).ok()?;
    fewer.commands.retain_mut(|timed| renumber_nodes(&mut timed.command, node));
    commands_are_valid(&fewer).then_some(fewer)
}

/// Renumbers the nodes after `removed`. Returns false if the command names that node.
fn renumber_nodes(command: &mut Command, removed: u32) -> bool {
    let mut is_kept = true;
    command.visit_actors(&mut |who| {
        let Some(node) = who.actor().filter(|it| it.is_node()) else { return };
        match u32::from(node.number()).cmp(&removed) {
            Ordering::Less => {}
            Ordering::Equal => is_kept = false,
            Ordering::Greater => *who = ActorSelector::Actor(ActorId::node(node.number() - 1)),
        }
    });
    is_kept
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_commands_move_to_the_start_with_their_spacing() {
        let parse = |lines: &[&str]| {
            Vec::from_iter(lines.iter().map(|line| command::parse_timed_command(line).unwrap()))
        };
        let mut run = Run::new(catalog::lab("raft").unwrap());
        (run.commands, run.end) =
            (parse(&["2s pause n2", "11s crash n1", "11.5s restart n1"]), Time::millis(12_000));
        let short = keep_last_commands(&run, 0).unwrap();
        assert_eq!(short.commands, parse(&["600ms crash n1", "1.1s restart n1"]));
        assert!(keep_last_commands(&short, 0).is_none());
    }

    #[test]
    fn removing_a_wait_shortens_the_faults_that_span_it() {
        let parse = |lines: [&str; 3]| lines.map(|line| command::parse_timed_command(line).unwrap());
        let mut run = Run::new(catalog::lab("raft").unwrap());
        run.commands = parse(["200ms pause n2 for 20s", "300ms crash n1", "20.3s restart n1"]).into();
        let (from, length) = (Time::millis(500), Span::millis(19_700));
        assert_eq!(long_waits(&run), [(from, length)]);
        let short = without_time(&run, from, length);
        assert_eq!(short.commands, parse(["200ms pause n2 for 300ms", "300ms crash n1", "600ms restart n1"]));
        assert_eq!((short.end, repair_of(&short, 1)), (Time::millis(10_300), Some(2)));
    }

    #[test]
    fn removing_a_node_renumbers_only_node_ids() {
        let renamed = |text| {
            let mut command = command::parse_command(text).unwrap();
            renumber_nodes(&mut command, 3).then(|| command.to_string())
        };
        for gone in ["crash n3", "partition n7 n3 | n5", "drop next 1 n5→n3 append-entries"] {
            assert_eq!(renamed(gone), None, "{gone}");
        }
        for (old, new) in [
            ("partition n7 n2 | n4", "partition n6 n2 | n3"),
            ("put c5 list=nuts5 to n30", "put c5 list=nuts5 to n29"),
            ("drop next 1 n5→c3 n4th", "drop next 1 n4→c3 n4th"),
            ("put c1 n3=n4 @n5", "put c1 n3=n4 @n4"),
            ("site east n1 n4 c4", "site east n1 n3 c4"),
            ("crash @leader", "crash @leader"),
        ] {
            assert_eq!(renamed(old).as_deref(), Some(new));
        }
    }
}
