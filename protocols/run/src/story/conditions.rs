//! Finds a minimal set of commands and settings that reproduces a failure.
//!
//! Candidates are removed cumulatively, in ever smaller chunks. If two faults can each do the job, one of them survives, whereas
//! leaving out one at a time from the whole run would find neither necessary.
//!
//! A rerun counts only if it has the same victim, so that the story stays about the failure that the user saw.

use super::failure::Failure;
use super::fix::{Change, SCENARIO_SETTINGS, TIMING_SETTINGS};
use super::harm::Harm;
use super::reruns::{Rerun, Reruns};
use crate::format::history::find_operation;
use crate::run::Run;
use crate::search::failure_search::delta_debugging::Chunk;
use crate::verdict::guarantee_status::{ViolationCause, attribute_violation};
use sim::command::moves::{ModeCommand, only_chooses_order, with_mode};
use sim::command::{ActorSelector, Command, TimedCommand};
use sim::lab::parameter::{Parameter, ParameterKind};
use sim::time::{Span, Time};
use std::collections::VecDeque;

/// How many runs the minimiser remembers, so that it need not simulate them again.
const MAX_REJECTED_RUNS: usize = 64;
/// From a run with more commands than this, they are first removed in chunks.
const MAX_COMMANDS_REMOVED_SINGLY: usize = 16;
/// In a busy run, nearly every earlier fault shifts the timing enough to change the victim. So only the commands from the start of the
/// incident on are tested one by one, and their number is in this range.
const BUSY_RUN_COMMANDS_TESTED: std::ops::RangeInclusive<usize> = 16..=32;
/// The earlier commands of a busy run are removed in at most this many chunks.
const BUSY_RUN_CHUNKS: usize = 4;
/// How long the fault-free rerun continues past the original violation.
const FAULT_FREE_MARGIN: Span = Span::secs(20);

/// A run from which nothing more could be removed.
pub(super) struct Minimal {
    pub run: Run,
    /// The harm in this run.
    pub harm: Harm,
    /// What that harm is attributed to, which cannot be a fault that is not necessary.
    pub cause: ViolationCause,
    /// The earlier commands of a busy run, which are kept without being tested one by one.
    pub untested: Vec<TimedCommand>,
    /// How far its reruns went.
    pub until: Time,
    /// Whether reruns showed that every other command and every setting is necessary.
    pub is_proved: bool,
    /// The settings that the failure does not need, but that are kept because the fix does, or because they set the scene.
    pub incidental: Vec<usize>,
    /// Whether it comes from a busy run, in which many faults are necessary only because they set the timing.
    pub was_busy: bool,
    /// When a busy run violates the same guarantee with all its faults removed, if it does.
    pub fails_without_faults_at: Option<Time>,
}

/// When a fault ends by itself. Returns `None` for one that needs a repair, and for any other command.
pub(super) fn end_of_fault(timed: &TimedCommand) -> Option<Time> {
    match timed.command {
        Command::Byzantine { span: None, .. } => Some(Time::MAX),
        Command::Partition { span, .. }
        | Command::PartitionOneWay { span, .. }
        | Command::Pause { span, .. }
        | Command::Byzantine { span, .. }
        | Command::Slow { span, .. }
        | Command::Clock { span, .. }
        | Command::Disk { span, .. } => Some(timed.at.at + span?),
        _ => None,
    }
}

/// Whether `command` makes a client send a request.
pub(super) fn is_request(command: &Command) -> bool {
    matches!(command, Command::LabCommand { who: ActorSelector::Actor(actor), .. } if actor.is_client())
}

/// Pairs each command with whether it is *given*: no fault, and kept in every rerun because other commands depend on it. The
/// definitions of sites are given, and so are the moves that only choose the order of events.
pub(super) fn with_givens(run: &Run) -> impl Iterator<Item = (&TimedCommand, bool)> {
    with_mode(&run.commands).map(|(timed, is_move)| {
        let command = &timed.command;
        let is_ordering = ModeCommand::of(command).is_some() || is_move && only_chooses_order(command);
        (timed, is_ordering || matches!(command, Command::Site { .. }))
    })
}

/// The given commands of `run`, and those that `is_kept` accepts together with their index.
fn select_commands(run: &Run, is_kept: impl Fn(usize, &TimedCommand) -> bool) -> Vec<TimedCommand> {
    let all = with_givens(run).enumerate();
    let kept = all.filter(|(index, (timed, is_given))| *is_given || is_kept(*index, timed));
    kept.map(|(_, (timed, _))| timed.clone()).collect()
}

pub(super) fn without_faults(run: &Run) -> Run {
    let mut run = run.clone();
    run.chaos = sim::command::chaos::ChaosLevel::None;
    run.commands = select_commands(&run, |_, timed| is_request(&timed.command));
    run
}

/// The indices of the settings that differ from their defaults, other than those that only stop the background load, speed up
/// the simulation or choose a program's task.
pub(super) fn changed_settings(run: &Run) -> Vec<usize> {
    let neutral = || run.lab().quiet().iter().chain(run.lab().quick());
    let specs = run.parameters.specs().iter().enumerate();
    let is_task = |spec: &Parameter| match run.lab().runs_sql() {
        true => spec.id == "script",
        false => run.parameters.code().is_some() && matches!(spec.kind, ParameterKind::Choice(_)),
    };
    let changed =
        specs.filter(|(index, spec)| run.parameters.value_at(*index) != Some(spec.default) && !is_task(spec));
    changed
        .map(|(index, _)| index)
        .filter(|index| !neutral().any(|set| **set == assignment(run, *index)))
        .collect()
}

/// The setting at `index` as `ID=VALUE`.
pub(super) fn assignment(run: &Run, index: usize) -> String {
    let spec = &run.parameters.specs()[index];
    format!("{}={}", spec.id, spec.format_value(run.parameters.value_at(index).unwrap_or(spec.default)))
}

/// Whether the lab accepts every command of `run`, which it may not after a setting has changed.
pub(super) fn is_valid(run: &Run) -> bool {
    run.commands
        .iter()
        .all(|timed| run.lab().check_in(&timed.command, &run.parameters, &run.commands).is_ok())
}

struct Minimizer {
    reruns: Reruns,
    /// How long a rerun goes on after the harm.
    margin: Span,
    fix: Option<Change>,
    /// The harm that the user saw, and whether a rerun's must also come at the same time.
    original: Harm,
    is_busy: bool,
    smallest: Minimal,
    /// The latest runs that did not fail in the same way, with how they were judged. The next pass over the commands repeats many of them.
    rejected: VecDeque<(Run, Time, bool)>,
}

fn cause_of(run: &Run, trace: &sim::trace::Trace, harm: &Harm) -> ViolationCause {
    harm.guarantee().map_or(ViolationCause::NoViolation, |id| attribute_violation(run, trace, id, harm.event))
}

/// Minimises the run of `failure`. Each rerun goes on for `margin` after the harm.
pub(super) async fn minimize(
    reruns: Reruns,
    failure: &Failure,
    margin: Span,
    fix: Option<Change>,
) -> Minimal {
    let Failure { run, trace, harm, .. } = failure;
    let smallest = Minimal {
        run: run.clone(),
        harm: harm.clone(),
        cause: cause_of(run, trace, harm),
        untested: Vec::new(),
        until: reruns.until,
        is_proved: false,
        incidental: Vec::new(),
        was_busy: failure.is_busy(),
        fails_without_faults_at: None,
    };
    let is_busy = failure.is_busy() && !failure.is_gradual();
    let mut search = Minimizer {
        reruns,
        margin,
        fix,
        original: harm.clone(),
        is_busy,
        smallest,
        rejected: VecDeque::new(),
    };
    search.remove(|_, timed| timed.at.at > harm.at).await;
    // If an invariant fails without any fault, the faults have only decided when it shows.
    search.is_busy &= !harm.witnesses.is_empty();
    let needs_faults =
        !is_busy || search.is_busy || !search.remove(|_, timed| !is_request(&timed.command)).await;
    let is_busy = is_busy && needs_faults;
    search.is_busy = is_busy;
    if is_busy {
        let longer = Reruns { until: run.end.min(harm.at + FAULT_FREE_MARGIN), ..search.reruns.share(25) };
        search.smallest.fails_without_faults_at =
            longer.test(&without_faults(run)).await.and_then(|it| Some(it.harm?.at));
    }
    // Removing one command at a time keeps a short run closest to the one that is told.
    let count = search.smallest.run.commands.len();
    let is_large = |size, count| size > 1 && (!is_busy || size * BUSY_RUN_CHUNKS * 2 > count);
    search
        .remove_chunks(Chunk::first_half(count).filter(|_| count > MAX_COMMANDS_REMOVED_SINGLY), is_large)
        .await;
    let commands = &search.smallest.run.commands;
    if is_busy && commands.len() > *BUSY_RUN_COMMANDS_TESTED.start() + MAX_COMMANDS_REMOVED_SINGLY / 2 {
        let began = harm
            .witnesses
            .iter()
            .filter_map(|id| find_operation(trace, *id))
            .map(|it| it.invoked)
            .min()
            .unwrap_or(harm.at);
        let recent = commands.iter().filter(|timed| timed.at.at + super::faults::REACH >= began).count();
        let tested = recent.clamp(*BUSY_RUN_COMMANDS_TESTED.start(), *BUSY_RUN_COMMANDS_TESTED.end());
        search.smallest.untested = commands[..commands.len().saturating_sub(tested)].to_vec();
    }
    // Each removal can make another condition unnecessary.
    while !search.reruns.is_exhausted() {
        search.smallest.is_proved = true;
        let first = Chunk::first_item(search.smallest.run.commands.len());
        if !search.remove_chunks(first, |_, _| true).await && !search.reset_settings().await {
            return search.smallest;
        }
    }
    Minimal { is_proved: false, ..search.smallest }
}

impl Minimizer {
    /// Tries to remove chunks of commands, counted from the end, while `is_wanted` accepts their size and the number of commands.
    /// Returns whether any was removed.
    async fn remove_chunks(
        &mut self,
        mut next: Option<Chunk>,
        is_wanted: impl Fn(usize, usize) -> bool,
    ) -> bool {
        let mut has_shrunk = false;
        while let count = self.smallest.run.commands.len()
            && let Some(chunk) = next.filter(|it| is_wanted(it.size, count) && !self.reruns.is_exhausted())
        {
            let from_end = chunk.indices(count);
            let is_removed =
                !self.smallest.untested.contains(&self.smallest.run.commands[count - from_end.end])
                    && self.remove(|index, _| from_end.contains(&(count - 1 - index))).await;
            has_shrunk |= is_removed;
            next = chunk.next(is_removed, self.smallest.run.commands.len());
        }
        self.smallest.is_proved &= next.is_none();
        has_shrunk
    }

    async fn remove(&mut self, is_removed: impl Fn(usize, &TimedCommand) -> bool) -> bool {
        let mut run = self.smallest.run.clone();
        run.commands = select_commands(&run, |index, timed| !is_removed(index, timed));
        self.adopt_if_failing(run).await
    }

    async fn reset_settings(&mut self) -> bool {
        let mut has_shrunk = false;
        self.smallest.incidental.clear();
        for index in changed_settings(&self.smallest.run) {
            let mut run = self.smallest.run.clone();
            run.parameters.set_value(index, run.parameters.specs()[index].default);
            if !is_valid(&run) {
                continue;
            }
            let id = run.parameters.specs()[index].id;
            let is_scenario = SCENARIO_SETTINGS.contains(&id) || TIMING_SETTINGS.contains(&id);
            let Some((harm, cause)) = self.same_harm_in(&run).await else { continue };
            // A default may cause a failure of the same kind by itself, and the user's faults would then seem unnecessary.
            if !is_scenario && self.smallest.harm.is_same_incident(&harm) && self.is_still_fixable(&run).await
            {
                self.adopt(run, harm, cause).await;
                has_shrunk = true;
            } else {
                self.smallest.incidental.push(index);
            }
        }
        has_shrunk
    }

    /// Whether the fix also works for `run`. If not, the change of settings has replaced the failure with another.
    async fn is_still_fixable(&self, run: &Run) -> bool {
        let Some(fixed) = self.fix.map(|fix| fix.applied_to(run)).filter(|fixed| fixed != run) else {
            return true;
        };
        let withdraws = |run| self.fix.is_some_and(|fix| fix.withdraws(run, &self.smallest.harm));
        if withdraws(run) && !withdraws(&self.smallest.run) {
            return false;
        }
        self.reruns.test(&fixed).await.is_none_or(|rerun| rerun.harm.is_none())
    }

    async fn same_harm_in(&mut self, run: &Run) -> Option<(Harm, ViolationCause)> {
        let attempt = (run.clone(), self.reruns.until, self.is_busy);
        if self.rejected.contains(&attempt) {
            return None;
        }
        let rerun = self.reruns.test(run).await;
        self.smallest.is_proved &= rerun.is_some();
        // A broken promise must not turn into an anomaly that the settings or the fault model allow.
        let is_promised = |harm: &Harm| (harm.is_failure(), harm.promised.not_offered_reason().is_none());
        let is_same = |harm: &Harm| {
            if self.is_busy {
                self.original.is_same_incident(harm)
            } else {
                self.original.has_same_victim(harm)
            }
        };
        // But if the failure comes at the very same time, the pothole that made it count as a broken promise has played no part.
        let clears_pothole = |harm: &Harm| {
            matches!(self.smallest.cause, ViolationCause::Pothole { .. })
                && harm.is_failure()
                && harm.at == self.smallest.harm.at
        };
        let is_as_serious =
            |harm: &Harm| is_promised(harm) >= is_promised(&self.smallest.harm) || clears_pothole(harm);
        let Rerun { harm, trace, .. } = rerun?;
        let Some(harm) = harm.filter(|harm| is_as_serious(harm) && is_same(harm)) else {
            self.rejected.truncate(MAX_REJECTED_RUNS - 1);
            self.rejected.push_front(attempt);
            return None;
        };
        let cause = cause_of(run, &trace, &harm);
        Some((harm, cause))
    }

    async fn adopt_if_failing(&mut self, run: Run) -> bool {
        if run == self.smallest.run {
            return false;
        }
        let Some((harm, cause)) = self.same_harm_in(&run).await else { return false };
        self.adopt(run, harm, cause).await;
        true
    }

    async fn adopt(&mut self, run: Run, harm: Harm, cause: ViolationCause) {
        // A checker may need much later operations to prove an early harm.
        let shorter = Reruns { until: harm.at + self.margin, ..self.reruns.clone() };
        if shorter.until < self.reruns.until && shorter.test(&run).await.is_some_and(|it| it.harm.is_some()) {
            self.reruns = shorter;
        }
        (self.smallest.run, self.smallest.harm, self.smallest.until) = (run, harm, self.reruns.until);
        self.smallest.cause = cause;
    }
}
