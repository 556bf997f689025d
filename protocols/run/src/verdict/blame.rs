//! Attributes a violation of a guarantee or invariant to its cause: a pothole (a planted bug), a fault outside the
//! lab's fault model, the settings, the user's program, or a real bug in Potholes.

use crate::run::Run;
use crate::verdict::offered_guarantees::{self, GuaranteeToCheck};
use sim::command::moves::{self, Lateness};
use sim::command::{ActorSelector, ClockChange, Command, DiskFaultOrRepair, MessageSelector};
use sim::ids::EventId;
use sim::lab::{FaultClass, GuaranteeClaim, Invariant, Lab};
use sim::time::Span;
use sim::trace::timeline_data::ExecutedCommand;
use sim::trace::{EventKind, Trace};
use std::sync::{Arc, Mutex, PoisonError};

/// The ID of the guarantee that an SQL script states for itself.
const SCRIPT_INVARIANT: &str = "script-invariant";

/// The IDs of the labs that come from other crates than Potholes's own.
static THIRD_PARTY_LAB_IDS: Mutex<Vec<&'static str>> = Mutex::new(Vec::new());

/// Records, for the rest of the process, that this lab is not part of Potholes. [`ViolationCause::describe_for_lab`] then attributes its
/// unexplained violations to the lab. `potholes::main_with_labs` calls this for each lab that it adds.
pub fn mark_lab_as_third_party(lab: &dyn Lab) {
    THIRD_PARTY_LAB_IDS.lock().unwrap_or_else(PoisonError::into_inner).push(lab.about().id);
}

/// Whether an assignment defines this lab, or [`mark_lab_as_third_party`] has been called for it.
pub fn is_third_party_lab(lab: &dyn Lab) -> bool {
    lab.definition().is_some()
        || THIRD_PARTY_LAB_IDS.lock().unwrap_or_else(PoisonError::into_inner).contains(&lab.about().id)
}

/// The cause that a violation is attributed to.
#[derive(Clone, Debug, PartialEq)]
pub enum ViolationCause {
    /// There is no violation.
    NoViolation,
    /// A pothole (a planted bug) was enabled.
    Pothole {
        /// The ID of the setting that enables the planted bug.
        id: &'static str,
        /// The planted bug's display title.
        title: &'static str,
    },
    /// The violation is attributed to a fault that the guarantee's fault model does not cover.
    Outside {
        /// The command that injected the fault.
        command: Arc<str>,
        /// The event in which the fault was injected.
        event: EventId,
        /// A description such as `outside the fault model: n1's disk is wiped`.
        sentence: String,
    },
    /// The lab does not claim this guarantee under the run's settings, so the violation is allowed.
    NotPromised {
        /// A sentence that says which settings rule out the guarantee, such as `Not guaranteed with w=1.`
        sentence: String,
    },
    /// The user's program that the nodes were running is at fault.
    UserProgramBug,
    /// Nothing else explains the violation, so it is a bug in the lab's implementation. For a built-in lab, the user is asked to
    /// report it to the Potholes maintainers.
    SimulatorBug,
}

impl ViolationCause {
    /// Describes the cause of a violation in this lab for the user.
    pub fn describe_for_lab(&self, lab: &dyn Lab) -> String {
        match self {
            ViolationCause::SimulatorBug if is_third_party_lab(lab) => format!(
                "No pothole explains this, and all faults were within the fault model, so it is a bug in the lab \
                 “{}”: either its protocol does not provide a guarantee that it claims, or its checker is too strict.",
                lab.about().id
            ),
            _ => self.describe(),
        }
    }

    /// Like [`ViolationCause::describe_for_lab`], but assumes that the lab is built in.
    pub fn describe(&self) -> String {
        match self {
            ViolationCause::NoViolation => "The guarantee holds.".to_owned(),
            ViolationCause::Pothole { title, .. } => {
                format!("Caused by a pothole (a planted bug): “{title}”.")
            }
            ViolationCause::Outside { sentence: outside_fault_model, .. } => {
                format!("Caused by a fault {outside_fault_model}.")
            }
            ViolationCause::NotPromised { sentence } => sentence.clone(),
            ViolationCause::UserProgramBug => "Caused by the program that is running.".to_owned(),
            ViolationCause::SimulatorBug => {
                "No pothole explains this, and all faults were within the fault model, so it is a bug in \
                 Potholes. Please send us the link to this run."
                    .to_owned()
            }
        }
    }
}

/// Attributes the violation of the named guarantee or invariant at `event` to its most likely cause, without any rerun.
pub fn attribute_violation(run: &Run, trace: &Trace, guarantee: &str, event: EventId) -> ViolationCause {
    attribute_among(&injected_bugs_enabled_up_to(run, trace, event), run, trace, guarantee, event)
}

/// If [`attribute_violation`] blames a pothole although there is another explanation, returns `run` without that pothole.
pub(crate) fn without_suspected_pothole(
    run: &Run,
    trace: &Trace,
    guarantee: &str,
    event: EventId,
) -> Option<Run> {
    let on = injected_bugs_enabled_up_to(run, trace, event);
    let ViolationCause::Pothole { id, .. } = attribute_among(&on, run, trace, guarantee, event) else {
        return None;
    };
    let is_only_explanation = matches!(on[..], [pothole] if pothole.breaks.contains(&guarantee))
        && attribute_among(&[], run, trace, guarantee, event) == ViolationCause::SimulatorBug
        && !is_third_party_lab(run.lab());
    let (index, spec) = run.parameters.find(id).ok().filter(|_| !is_only_explanation)?;

    // The commands stay, so that the rerun has the same events until the pothole first makes a difference.
    let mut fixed = run.clone();
    fixed.parameters.set_value(index, spec.default);
    for timed in &mut fixed.commands {
        if let Command::Set { parameter, value } = &mut timed.command
            && &**parameter == id
        {
            *value = spec.format_value(spec.default).into();
        }
    }
    (fixed != *run).then_some(fixed)
}

/// Attributes a violation, given the potholes that are `on`.
fn attribute_among(
    on: &[&sim::lab::Pothole],
    run: &Run,
    trace: &Trace,
    guarantee: &str,
    event: EventId,
) -> ViolationCause {
    let lab = run.lab();
    let after = EventId(event.0 + 1);
    let terms = offered_guarantees::guarantees_after_events(lab, &run.parameters, trace, after);
    let term = terms.iter().find(|term| term.claimed_by_lab.guarantee == guarantee);
    if let Some(GuaranteeToCheck { claimed_by_lab, not_guaranteed_reason: Some(reason) }) = term {
        return ViolationCause::NotPromised { sentence: reason.sentence(lab, claimed_by_lab.guarantee) };
    }
    if term.is_none() && lab.invariants().iter().all(|invariant| invariant.name != guarantee) {
        return ViolationCause::NotPromised {
            sentence: offered_guarantees::NEVER_GUARANTEED_MESSAGE.to_owned(),
        };
    }
    if let Some(term) = term.filter(|_| guarantee == "progress")
        && let Some(sentence) =
            crate::verdict::liveness::exemption_at(run, trace, &term.claimed_by_lab, event)
    {
        return ViolationCause::NotPromised { sentence };
    }
    let named = |pothole: &&&sim::lab::Pothole| pothole.breaks.contains(&guarantee);
    let pothole =
        |pothole: &sim::lab::Pothole| ViolationCause::Pothole { id: pothole.id, title: pothole.title };
    if let Some(found) = on.iter().find(named) {
        return pothole(found);
    }
    // An invariant without its own claim uses the fault model of the first claim.
    let claim = term.or(terms.first()).map(|term| &term.claimed_by_lab);
    let commands = commands_that_took_effect(trace, after);
    let unsupported = |(command, _): &(Command, &ExecutedCommand)| {
        let Command::LabCommand { verb, words, .. } = command else { return None };
        let reason = lab.unsupported_request(&run.parameters, verb, words)?;
        Some(ViolationCause::NotPromised {
            sentence: format!("Not guaranteed after an unsupported request: {reason}."),
        })
    };
    // If a textbook algorithm's assumptions are not enforced, its program may fail in any way.
    let unassumed = || {
        let is_unenforced =
            run.parameters.get("assumptions") == Some(sim::lab::parameter::ParameterValue::Switch(false));
        let (_, mark) = commands.iter().find(|(command, _)| {
            !matches!(command, Command::LabCommand { .. } | Command::Moves(_) | Command::Set { .. })
        })?;
        is_unenforced.then(|| ViolationCause::Outside {
            command: mark.text.clone(),
            event: mark.event,
            sentence: "outside the algorithm's assumptions, which this run does not enforce".to_owned(),
        })
    };
    match claim.and_then(|claim| find_command_outside_fault_model(run, claim, guarantee, &terms, &commands)) {
        Some(outside) => outside,
        // A script answers only for its own invariant, and the database for the rest.
        None if run.has_own_node_program()
            || run.parameters.code().is_some() && guarantee == SCRIPT_INVARIANT =>
        {
            ViolationCause::UserProgramBug
        }
        None => commands
            .iter()
            .find_map(unsupported)
            .or(on.first().map(|found| pothole(found)))
            .or_else(unassumed)
            .unwrap_or(ViolationCause::SimulatorBug),
    }
}

/// Whether the lab promises, at this point of the run, that an invariant will hold. It depends on the settings and on the faults
/// so far, and is used for invariants that have not been violated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum InvariantGuaranteeStatus {
    /// The invariant is guaranteed to hold at this point of the run.
    AppliesNow,
    /// The invariant is guaranteed only after all faults have healed, and a fault is still active.
    SuspendedUntilFaultsHeal,
    /// The invariant is not guaranteed, because of the settings or because a fault outside its fault model occurred.
    NotGuaranteed,
}

/// Returns, for each of the lab's invariants, whether it is guaranteed to hold after the first `event_count` events. That depends
/// on the fault model in the lab's [`GuaranteeClaim`] for the invariant. An invariant without one uses the fault model of the
/// lab's first listed guarantee.
pub(crate) fn invariant_guarantee_statuses_at(
    run: &Run,
    trace: &Trace,
    event_count: EventId,
) -> Vec<InvariantGuaranteeStatus> {
    let lab = run.lab();
    let terms = offered_guarantees::guarantees_after_events(lab, &run.parameters, trace, event_count);
    let commands = commands_that_took_effect(trace, event_count);
    let mended = crate::verdict::liveness::are_all_faults_healed(trace, event_count);
    let due = |invariant: &Invariant| {
        let own = terms.iter().find(|term| term.claimed_by_lab.guarantee == invariant.name);
        let term = own.or(terms.first());
        let is_outside = || {
            term.is_some_and(|term| {
                find_command_outside_fault_model(run, &term.claimed_by_lab, invariant.name, &terms, &commands)
                    .is_some()
            })
        };
        match own.is_some_and(|term| term.not_guaranteed_reason.is_some()) || is_outside() {
            true => InvariantGuaranteeStatus::NotGuaranteed,
            false if !mended && guarantee_applies_only_after_healing(lab, invariant.name) => {
                InvariantGuaranteeStatus::SuspendedUntilFaultsHeal
            }
            false => InvariantGuaranteeStatus::AppliesNow,
        }
    };
    lab.invariants().iter().map(due).collect()
}

/// Whether a guarantee applies only after all faults have healed, as liveness does.
pub(crate) fn guarantee_applies_only_after_healing(lab: &dyn Lab, guarantee: &str) -> bool {
    guarantee == "progress" || lab.after_healing().contains(&guarantee)
}

/// Returns the commands in the first `event_count` events, leaving out no-ops such as restarting a running node. Each parsed
/// command is paired with its record in the trace. A move that only chooses the order of events is left out too, and a late
/// move brings its [equivalent fault](equivalent_fault).
pub(crate) fn commands_that_took_effect(
    trace: &Trace,
    event_count: EventId,
) -> Vec<(Command, &ExecutedCommand)> {
    let lateness = |mark: &ExecutedCommand| moves::record(trace, mark.event)?.lateness;
    let marks = trace.timeline.marks.iter().filter(|mark| mark.event < event_count);
    let marks = marks.filter(|mark| !mark.nothing_to_do || lateness(mark).is_some());
    let marks = marks.filter(|mark| {
        !matches!(mark.command, Some(Command::Drop(_) | Command::DropNext { .. }))
            || !is_part_of_crash(trace, mark)
    });
    let mut commands = Vec::new();
    for (command, mark) in
        sim::environment::sites::expand_sites_in_recorded_commands(&trace.timeline.sites, marks)
    {
        let is_ordering = moves::only_chooses_order(&command) && moves::record(trace, mark.event).is_some();
        if !is_ordering && !mark.nothing_to_do {
            commands.push((command, mark));
        }
        commands.extend(lateness(mark).map(|lateness| (equivalent_fault(lateness), mark)));
    }
    commands
}

/// The fault that would make the same thing late outside move mode.
pub(crate) fn equivalent_fault(lateness: Lateness) -> Command {
    match lateness {
        Lateness::Message { from, to } => {
            let [from, to] = [from, to].map(|actor| Some(ActorSelector::Actor(actor)));
            Command::Delay { which: MessageSelector { from, to, kind: None, number: 1 }, by: Span::ZERO }
        }
        Lateness::Actor(actor) => Command::Pause { who: ActorSelector::Actor(actor), span: None },
    }
}

/// Describes `fault`, which [`commands_that_took_effect`] has paired with `mark`.
fn describe_fault(run: &Run, fault: &Command, mark: &ExecutedCommand) -> String {
    let is_equivalent = fault.keyword() != &*mark.word;
    match fault {
        Command::Delay { which: MessageSelector { from: Some(from), to: Some(to), .. }, .. }
            if is_equivalent =>
        {
            format!(
                "the moves keep a message from {from} to {to} waiting, but the protocol assumes timely messages"
            )
        }
        Command::Pause { who, .. } if is_equivalent => {
            format!(
                "the moves keep {who} waiting past a deadline, but the protocol assumes that nodes act on time"
            )
        }
        _ => mark.describe(run.lab().names()),
    }
}

/// Whether the `drop` command `mark` stands for a send that a crash prevented. That is so if the message was sent at the instant
/// at which its sender crashes, and every later message of that handler is dropped too.
fn is_part_of_crash(trace: &Trace, mark: &ExecutedCommand) -> bool {
    let Some(EventKind::Lost(message)) = trace.event(EventId(mark.event.0 + 1)).map(|record| record.kind)
    else {
        return false;
    };
    let mut arrows =
        trace.timeline.arrows.range(usize::try_from(message.0).unwrap_or(usize::MAX)..).peekable();
    let Some(&first) = arrows.peek().filter(|arrow| arrow.sent == mark.at) else { return false };
    let crashes_sender = |other: &ExecutedCommand| {
        !other.nothing_to_do
            && matches!(other.command.as_ref(), Some(Command::Crash { who: ActorSelector::Actor(who), .. }) if *who == first.from)
    };
    let later =
        &trace.timeline.marks[trace.timeline.marks.partition_point(|other| other.event <= mark.event)..];
    later.iter().take_while(|other| other.at == mark.at).any(crashes_sender)
        && arrows.take_while(|arrow| arrow.sent_by == first.sent_by).all(|arrow| arrow.ended == mark.at)
}

/// Finds the first of `commands` that injects a fault which `claim` does not tolerate, and returns it as a
/// [`ViolationCause::Outside`]. A claim pairs a guarantee with its fault model. `guarantee` is the ID of the guarantee or
/// invariant being judged, and `checked_guarantees` holds all of the lab's claims.
pub(crate) fn find_command_outside_fault_model(
    run: &Run,
    claim: &GuaranteeClaim,
    guarantee: &str,
    checked_guarantees: &[GuaranteeToCheck],
    commands: &[(Command, &ExecutedCommand)],
) -> Option<ViolationCause> {
    let (fault, mark) =
        first_command_outside(run, &claim.tolerates, guarantee, checked_guarantees, commands)?;
    let outside_lab = first_command_outside_lab_model(run, claim, guarantee, checked_guarantees, commands);
    let model =
        if outside_lab.is_some_and(|other| other.event == mark.event) { "the" } else { "this guarantee's" };
    Some(ViolationCause::Outside {
        command: mark.text.clone(),
        event: mark.event,
        sentence: format!("outside {model} fault model: {}", describe_fault(run, fault, mark)),
    })
}

/// Finds the first of `commands` that neither `claim` nor the lab as a whole tolerates. The lab tolerates the faults that it
/// would inject at random under every version of the run's settings.
pub(crate) fn first_command_outside_lab_model<'a>(
    run: &Run,
    claim: &GuaranteeClaim,
    guarantee: &str,
    checked_guarantees: &[GuaranteeToCheck],
    commands: &[(Command, &'a ExecutedCommand)],
) -> Option<&'a ExecutedCommand> {
    let mut parameters = run.parameters.clone();
    let mut tolerated = run.lab().faults(&parameters);
    for (command, _) in commands {
        if let Command::Set { parameter, value } = command
            && parameters.set(parameter, value).is_ok()
        {
            let still = run.lab().faults(&parameters);
            tolerated.retain(|fault| still.contains(fault));
        }
    }

    tolerated.extend(claim.tolerates.iter().cloned());
    first_command_outside(run, &tolerated, guarantee, checked_guarantees, commands).map(|(_, mark)| *mark)
}

/// Finds the first of `commands` that is outside the fault model `tolerated` of `guarantee`.
///
/// Liveness guarantees assume the lab's default latencies, so added latency between sites is outside their fault model.
///
/// A lab-specific command such as `leave n1` is outside the fault model if another of the lab's claims tolerates it and
/// this one does not.
fn first_command_outside<'a, 'b>(
    run: &Run,
    tolerated: &[FaultClass],
    guarantee: &str,
    checked_guarantees: &[GuaranteeToCheck],
    commands: &'b [(Command, &'a ExecutedCommand)],
) -> Option<&'b (Command, &'a ExecutedCommand)> {
    let lab = run.lab();
    let claimed = checked_guarantees.iter().filter(|term| term.not_guaranteed_reason.is_none());
    let elsewhere =
        claimed.flat_map(|term| &term.claimed_by_lab.tolerates).filter(|class| !tolerated.contains(class));
    let word = |class: &FaultClass| match class {
        FaultClass::Verb { text, .. } => text.split(' ').next(),
        _ => None,
    };
    let excluded_verbs: Vec<&str> = elsewhere.filter_map(word).collect();
    let distant = |command: &Command| matches!(command, Command::Apart { by, .. } if *by > Span::ZERO);
    let is_late =
        |command: &Command| distant(command) && guarantee_applies_only_after_healing(lab, guarantee);
    // Byzantine behaviour that no claim tolerates.
    let beyond = lab.lies_beyond(&run.parameters);
    let is_beyond = |command: &Command| match command {
        Command::Byzantine { how, .. } | Command::Tamper { how, .. } => beyond.contains(&&**how),
        _ => false,
    };
    let never = |command: &Command| is_late(command) || is_beyond(command);
    first_untolerated_command(commands, tolerated, &excluded_verbs, never)
}

/// Returns the lab's planted bugs ("potholes") that were enabled at any time up to `event`, and that the nodes' code contains. Those
/// still enabled at that event come first.
pub(crate) fn injected_bugs_enabled_up_to(
    run: &Run,
    trace: &Trace,
    event: EventId,
) -> Vec<&'static sim::lab::Pothole> {
    let marks = trace
        .timeline
        .marks
        .iter()
        .filter(|mark| mark.event <= event && matches!(mark.command, Some(Command::Set { .. })));
    let set: Vec<&Command> = marks.filter_map(|mark| mark.command.as_ref()).collect();
    // For each `set` command on this pothole, whether it enabled the pothole.
    let times_set = |id: &str| {
        let on = |value: &str| {
            let spec = run.parameters.find(id).map(|(_, spec)| spec);
            spec.is_ok_and(|spec| spec.parse_value(value).is_ok_and(|value| value != spec.default))
        };
        let of_it = set.iter().filter_map(|command| match command {
            Command::Set { parameter, value } if &**parameter == id => Some(on(value)),
            _ => None,
        });
        of_it.collect::<Vec<bool>>()
    };
    let differs = |id: &str| {
        run.parameters.find(id).is_ok_and(|(at, spec)| run.parameters.value_at(at) != Some(spec.default))
    };
    let (mut on, mut before) = (Vec::new(), Vec::new());
    for pothole in run.lab().potholes().iter().filter(|pothole| is_planted(run, pothole)) {
        let (first, set) = (differs(pothole.id), times_set(pothole.id));
        if set.last().copied().unwrap_or(first) {
            on.push(pothole);
        } else if first || set.contains(&true) {
            before.push(pothole);
        }
    }
    on.extend(before);
    on
}

/// Whether the code that the nodes run has `pothole`. The user's program has only those whose IDs it quotes.
pub(crate) fn is_planted(run: &Run, pothole: &sim::lab::Pothole) -> bool {
    let quotes_id =
        |text: &str| ['"', '\''].iter().any(|quote| text.contains(&format!("{quote}{}{quote}", pothole.id)));
    run.lab().runs_sql() || run.parameters.code().is_none_or(|code| quotes_id(code.text()))
}

fn first_untolerated_command<'a, 'b>(
    commands: &'b [(Command, &'a ExecutedCommand)],
    tolerated: &[FaultClass],
    excluded_verbs: &[&str],
    is_never_tolerated: impl Fn(&Command) -> bool,
) -> Option<&'b (Command, &'a ExecutedCommand)> {
    let mut byzantine: Vec<&ActorSelector> = Vec::new();
    for entry @ (command, _) in commands {
        if let Command::Byzantine { who, .. } = command
            && !byzantine.contains(&who)
        {
            byzantine.push(who);
        }
        let ordered =
            matches!(command, Command::LabCommand { verb, .. } if excluded_verbs.contains(&&**verb));
        if ordered
            || is_never_tolerated(command)
            || !is_command_tolerated(command, tolerated, byzantine.len())
        {
            return Some(entry);
        }
    }
    None
}

/// Whether `command` stays within a fault model that allows the fault classes in `tolerated`. `byzantine_count` is the number of
/// Byzantine nodes so far, which is compared with the model's limit.
pub(crate) fn is_command_tolerated(
    command: &Command,
    tolerated: &[FaultClass],
    byzantine_count: usize,
) -> bool {
    let has = |class: FaultClass| tolerated.contains(&class);
    let lies = |count: usize| {
        tolerated
            .iter()
            .any(|class| matches!(class, FaultClass::Lies { limit } if count <= usize::from(*limit)))
    };
    match command {
        Command::Partition { .. } => has(FaultClass::Partition),
        Command::PartitionOneWay { .. } => has(FaultClass::OneWayPartition),
        Command::Crash { .. } => has(FaultClass::Crash),
        Command::Pause { .. } => has(FaultClass::Pause),
        Command::Slow { factor, .. } => *factor <= 1 || has(FaultClass::SlowNode),
        Command::Clock { change: ClockChange::Step(_), .. } => has(FaultClass::ClockStep),
        Command::Clock { change: ClockChange::Drift(drift), .. } => tolerated.iter().any(
            |class| matches!(class, FaultClass::ClockDrift { limit_ppb } if drift.unsigned_abs() <= limit_ppb.unsigned_abs()),
        ) || *drift == 0,
        Command::Disk { change, .. } => match change {
            DiskFaultOrRepair::Slow(_) => has(FaultClass::SlowDisk),
            DiskFaultOrRepair::FailWritesAndSyncs => has(FaultClass::FailingDisk),
            DiskFaultOrRepair::Full => has(FaultClass::FullDisk),
            DiskFaultOrRepair::Wipe | DiskFaultOrRepair::CorruptLatestDurableWrite => has(FaultClass::WipedDisk),
            DiskFaultOrRepair::Healthy => true,
        },
        Command::Byzantine { how, .. } => &**how == "off" || lies(byzantine_count),
        Command::Tamper { .. } => lies(1),
        Command::Link { quality: Some(quality), .. } => {
            (quality.loss.unwrap_or(0) == 0 || has(FaultClass::Loss))
                && (quality.duplicate.unwrap_or(0) == 0 || has(FaultClass::Duplication))
                && (quality.reorder.unwrap_or(0) == 0 || has(FaultClass::Reordering))
                && ((quality.delay.is_none() && quality.bandwidth.is_none()) || has(FaultClass::Delay))
        }
        Command::Drop(_) | Command::DropNext { .. } => has(FaultClass::Loss),
        Command::Delay { .. } | Command::Hold(_) => has(FaultClass::Delay),
        Command::Apart { by, .. } => *by == Span::ZERO || has(FaultClass::Delay),
        Command::Deliver(_) => has(FaultClass::Reordering) || has(FaultClass::Delay),
        Command::Duplicate(_) => has(FaultClass::Duplication),
        // Repairs are not faults, and neither are early timers, parameter changes and requests.
        Command::Reconnect(_)
        | Command::Restart(_)
        | Command::Resume(_)
        | Command::Link { quality: None, .. }
        | Command::Release(_)
        | Command::Fire { .. }
        | Command::Set { .. }
        | Command::Reseed(_)
        | Command::Heal(_)
        | Command::Site { .. }
        | Command::LabCommand { .. } | Command::Moves(_) => true,
    }
}
