//! Enforces an assignment's limits on faults, commands and settings.

use crate::assignment::{Assignment, AssignmentStartingRun};
use run::Run;
use sim::command::ActorSelector;
use sim::command::moves::{self, ModeCommand};
use sim::kit::pluralize;
use sim::{Command, Parameters, ProgramSource, Span, Time, TimedCommand};

/// Counts the faults that a run's enabled commands inject, such as crashes and partitions. Reseeding the run (`redraw`), adding
/// latency between sites (`apart`) and enabling a planted bug also count as faults. Moves that only choose the order of
/// events do not.
pub fn fault_count(run: &Run) -> u32 {
    count_faults(run, moves::without_ordering_moves(&run.commands).filter(|timed| !timed.disabled), &[])
}

fn count_faults<'a>(
    run: &Run,
    commands: impl Iterator<Item = &'a TimedCommand>,
    allowed_changes: &[String],
) -> u32 {
    let is_fault = |timed: &&TimedCommand| is_fault(run, &timed.command, allowed_changes);
    commands.filter(is_fault).map(|timed| equivalent_fault_count(run, timed)).sum()
}

/// The number of faults that one fault command counts as. A command that targets a site, such as `crash west`, counts once for
/// each node at that site. Any other, including a partition, counts once.
fn equivalent_fault_count(run: &Run, fault: &TimedCommand) -> u32 {
    let (Command::Crash { who, .. }
    | Command::Pause { who, .. }
    | Command::Slow { who, .. }
    | Command::Clock { who, .. }
    | Command::Disk { who, .. }
    | Command::Fire { who, .. }
    | Command::Byzantine { who, .. }) = &fault.command
    else {
        return 1;
    };
    let ActorSelector::Site(site) = who else { return 1 };
    let mut sites = run.lab().sites(&run.parameters);
    for timed in run.commands.iter().filter(|timed| timed.at <= fault.at) {
        if let Command::Site { name, who } = &timed.command {
            sites.set_members(name, who);
        }
    }
    let nodes = sites.members_of(site).iter().filter(|who| who.is_node()).count();
    u32::try_from(nodes).unwrap_or(u32::MAX).max(1)
}

fn is_fault(run: &Run, command: &Command, allowed_changes: &[String]) -> bool {
    match command {
        Command::Reseed(_) => true,
        Command::Apart { by, .. } => *by > Span::ZERO,
        Command::Set { parameter, value } => {
            // A switch has several spellings: on, yes and true.
            let is_pothole = run.parameters.find(parameter).is_ok_and(|(_, spec)| {
                spec.pothole && spec.parse_value(value).is_ok_and(|value| value != spec.default)
            });
            is_pothole && !may_student_change_setting(run, parameter, allowed_changes)
        }
        // Like `hold all`, it stops every message.
        other => other.is_fault() || matches!(ModeCommand::of(other), Some(ModeCommand::On { .. })),
    }
}

/// Whether the student may change the setting `id`. That is the case if `allowed_changes` lists the ID or its category:
/// `mistakes` for a pothole (a planted bug), and `settings` for any other setting.
pub(crate) fn may_student_change_setting(run: &Run, id: &str, allowed_changes: &[String]) -> bool {
    let is_pothole = run.lab().potholes().iter().any(|pothole| pothole.id == id);
    let kind = if is_pothole { "potholes" } else { "settings" };
    let is_requirement = TASK_SETTINGS.contains(&id);
    allowed_changes.iter().any(|word| word == id || word == kind && !is_requirement)
}

/// When a run with these `commands` must end. It is as long as the `starting` run, not counting the time that moves take.
fn time_limit(starting: &Run, commands: &[TimedCommand]) -> Time {
    let mut limit = Time(starting.end.0.saturating_sub(moves::time_in_mode(&starting.commands).0));
    let mut previous = Time::ZERO;
    for (timed, is_move) in moves::with_mode(commands) {
        if is_move && previous <= limit {
            limit += timed.at.at.since(previous);
        }
        previous = timed.at.at;
    }
    limit
}

/// The settings that say what a program must do. `change: settings` does not let students relax them.
const TASK_SETTINGS: [&str; 5] =
    ["election_safety", "replicate_writes", "services", "majority_progress", "survive_node_loss"];

/// Gives a program submitted from an earlier release the current defaults of the starting run, where it still has that release's. The
/// student did not change those settings; the lab did.
fn adopt_changed_defaults(submitted: &mut Parameters, starting: &AssignmentStartingRun) {
    for (index, spec) in submitted.specs().iter().enumerate() {
        let is_former = spec.earlier.iter().any(|(_, former)| submitted.value_at(index) == Some(*former));
        let is_fixed = !may_student_change_setting(&starting.run, spec.id, &starting.change);
        if is_former && is_fixed && starting.run.parameters.value_at(index) == Some(spec.default) {
            submitted.set_value(index, spec.default);
        }
    }
}

/// The result of checking a submission against an assignment's rules. It holds the rules that were broken, and the cleaned-up run
/// that will be graded.
pub(crate) struct SubmissionRuleReport {
    /// The submitted run as it will be graded. If the assignment has a starting run, this run takes its end time, and commands
    /// after that time are dropped.
    pub normalized_run: Run,
    /// The indices in `normalized_run.commands` of the commands that the student added.
    pub student_command_indices: Vec<usize>,
    pub fault_count: u32,
    pub broken_rules: Vec<String>,
    /// Notes on the parts of the submission that grading ignores, such as commands issued after the time limit. Each is one
    /// sentence.
    pub ignored_change_notes: Vec<String>,
}

impl Assignment {
    /// Returns the run to which generated faults are added to test the learner's program. It is `learner_run` if that follows the
    /// assignment's rules, and otherwise the starting run with the learner's program; in both cases without commands. Returns
    /// `None` if the assignment has no `survives:` requirement or `learner_run` is from another lab.
    pub fn base_run_for_grading_program(&self, learner_run: &Run) -> Option<Run> {
        let mut run = self.starting_run_with_learner_program(learner_run).filter(|_| self.survives > 0)?;
        let checked = self.check_submission_rules(learner_run);
        if checked.broken_rules.is_empty() && !self.is_repair() {
            run = checked.normalized_run;
        }
        run.commands.clear();
        Some(run)
    }

    /// Returns the run to submit for grading, which is normally `learner_run`.
    ///
    /// If the assignment grades only the program and `learner_run` breaks the assignment's rules, this returns the starting run
    /// with the learner's program instead. That happens, for example, when the learner is viewing a minimised counterexample. A
    /// practice problem that asks for a repair always gets its starting run.
    pub fn run_to_submit(&self, learner_run: &Run) -> Run {
        if let Some(design) = self.design_of(learner_run) {
            return design;
        }
        if let Some(run) = self.run_for_named_tests(learner_run) {
            return run;
        }
        let only_program =
            self.survives > 0 && self.goal.is_none() && self.breaks.is_empty() && self.keeps.is_empty();
        let replaced = self.is_repair()
            || only_program && !self.check_submission_rules(learner_run).broken_rules.is_empty();
        replaced
            .then(|| self.starting_run_with_learner_program(learner_run))
            .flatten()
            .unwrap_or_else(|| learner_run.clone())
    }

    /// The rules that `run` breaks, each as a clause.
    pub fn broken_rules(&self, run: &Run) -> Vec<String> {
        self.check_submission_rules(run).broken_rules
    }

    /// The number of commands that `run` adds to the starting run.
    pub fn learner_command_count(&self, run: &Run) -> usize {
        self.check_submission_rules(run).student_command_indices.len()
    }

    /// The starting run with the program of `run`, which is all that named tests judge. `None` if the assignment has none, or
    /// `run` is from another lab.
    pub(crate) fn run_for_named_tests(&self, run: &Run) -> Option<Run> {
        self.has_named_tests().then(|| self.starting_run_with_learner_program(run))?
    }

    /// Returns `None` if `learner_run` is from another lab. The definition of an assignment's own lab never comes from that run.
    pub fn starting_run_with_learner_program(&self, learner_run: &Run) -> Option<Run> {
        let mut run =
            self.given.as_ref().filter(|given| given.run.lab_id() == learner_run.lab_id())?.run.clone();
        run.parameters.set_code(learner_run.parameters.code().cloned());
        Some(run)
    }

    /// Checks a submitted run against the assignment's limits on faults, commands and settings. The report includes the run as it
    /// will be graded: without disabled commands, with current names, and ending when the starting run does.
    pub(crate) fn check_submission_rules(&self, submitted: &Run) -> SubmissionRuleReport {
        let mut checked = SubmissionRuleReport::new(submitted);
        let allowed_changes = match &self.given {
            Some(given) => {
                checked.record_deviations_from_starting_run(given);
                given.change.as_slice()
            }
            None => &[],
        };
        let SubmissionRuleReport {
            normalized_run, student_command_indices, broken_rules, fault_count, ..
        } = &mut checked;
        let commands: Vec<&TimedCommand> =
            student_command_indices.iter().filter_map(|at| normalized_run.commands.get(*at)).collect();
        let chargeable = self.without_free_moves(normalized_run, student_command_indices);
        *fault_count = count_faults(normalized_run, chargeable.iter().copied(), allowed_changes);
        if let Some(limit) = self.faults.filter(|limit| *fault_count > *limit) {
            broken_rules.push(format!(
                "the run has {fault_count}, but {at_most_n_are_allowed}",
                fault_count = pluralize((*fault_count).into(), "fault"),
                at_most_n_are_allowed = describe_count_limit(limit as usize)
            ));
        }
        if let Some(limit) = self.commands.filter(|limit| commands.len() > *limit) {
            broken_rules.push(format!(
                "the run has {command_count}, but {at_most_n_are_allowed}",
                command_count = pluralize(commands.len() as u64, "command"),
                at_most_n_are_allowed = describe_count_limit(limit)
            ));
        }
        for timed in
            chargeable.iter().filter(|timed| is_fault(normalized_run, &timed.command, allowed_changes))
        {
            let words = timed.command.to_string();
            if !self.permits_kind_of(&timed.command) {
                broken_rules.push(format!(
                    "“{words}” is not allowed, because its type is “{}”; the permitted types of fault are {}",
                    timed.command.keyword(),
                    self.allowed_faults_text()
                ));
            }
        }
        checked
    }

    /// Whether `command` is a fault that no passing run can have.
    pub fn forbids(&self, run: &Run, command: &Command) -> bool {
        is_fault(run, command, self.given.as_ref().map_or(&[], |given| &given.change))
            && !self.is_free_move(command, moves::ends_in_mode(&run.commands))
            && (self.faults == Some(0) || !self.permits_kind_of(command))
    }

    /// The commands of `run` at `indices`, except the free moves. No move is free until the assignment's own commands have run,
    /// because it would change the position that they set up.
    fn without_free_moves<'a>(&self, run: &'a Run, indices: &[usize]) -> Vec<&'a TimedCommand> {
        let last_given = self.given.as_ref().and_then(|given| given.run.commands.last());
        let is_free = |timed: &TimedCommand, is_move: bool| {
            last_given.is_some_and(|given| timed.at >= given.at) && self.is_free_move(&timed.command, is_move)
        };

        let modes = Vec::from_iter(moves::with_mode(&run.commands));
        let selected = indices.iter().filter_map(|index| modes.get(*index).copied());
        selected.filter_map(|(timed, is_move)| (!is_free(timed, is_move)).then_some(timed)).collect()
    }

    /// Whether `command` only chooses the order of events, in an assignment that starts in move mode. In any other, such moves
    /// would be a way round the limits on faults.
    fn is_free_move(&self, command: &Command, is_move: bool) -> bool {
        self.given.as_ref().is_some_and(|given| moves::ends_in_mode(&given.run.commands))
            && (ModeCommand::of(command).is_some() || is_move && moves::only_chooses_order(command))
    }

    fn permits_kind_of(&self, fault: &Command) -> bool {
        self.kinds.is_empty() || self.kinds.iter().any(|allowed| allowed == fault.keyword())
    }
}

impl AssignmentStartingRun {
    /// Returns a bare `program` as it is judged, with the supplied files, or says why it cannot be run or does not count.
    pub(crate) fn admit(&self, program: &ProgramSource) -> Result<ProgramSource, String> {
        let starter = self.run.parameters.code();
        let program = crate::assignment::format::supplied::restore(starter, program)
            .map_err(|error| error.to_string())?;
        if !program.is_external() {
            self.run.lab().read_code(program.text()).map_err(|error| error.describe_in(program.text()))?;
        }

        let mut run = self.run.clone();
        run.parameters.set_code(Some(program.clone()));
        let mut checked = SubmissionRuleReport::new(&run);
        checked.record_deviations_from_starting_run(self);
        if checked.broken_rules.is_empty() { Ok(program) } else { Err(checked.broken_rules.join("; ")) }
    }
}

impl SubmissionRuleReport {
    /// A report before any rule has been checked, in which every enabled command counts as the student's.
    fn new(submitted: &Run) -> Self {
        let mut normalized_run = submitted.clone();
        normalized_run.commands.retain(|timed| !timed.disabled);
        normalized_run.update_command_names();
        Self {
            student_command_indices: (0..normalized_run.commands.len()).collect(),
            fault_count: 0,
            broken_rules: Vec::new(),
            ignored_change_notes: Vec::new(),
            normalized_run,
        }
    }

    /// Compares the run with the starting run, records forbidden changes and identifies the student's own commands.
    fn record_deviations_from_starting_run(&mut self, starting: &AssignmentStartingRun) {
        let SubmissionRuleReport {
            normalized_run,
            student_command_indices,
            broken_rules,
            ignored_change_notes,
            ..
        } = self;
        if !normalized_run.has_same_lab(&starting.run) {
            let (used, required) = (normalized_run.lab_id(), starting.run.lab_id());
            broken_rules.push(if used == required {
                "the run's lab or workload differs from the assignment's".to_owned()
            } else {
                format!("the run uses the lab “{used}” instead of “{required}”")
            });
            return;
        }
        normalized_run.end = time_limit(&starting.run, &normalized_run.commands);
        let before = normalized_run.commands.len();
        normalized_run.commands.retain(|timed| timed.at.at <= normalized_run.end);
        let late = before - normalized_run.commands.len();
        if late > 0 {
            let (late_commands, end) = (pluralize(late as u64, "command"), Span(starting.run.end.0));
            ignored_change_notes
                .push(format!("ignored {late_commands} issued after the time limit of {end}"));
        }
        let may = |word: &str| starting.change.iter().any(|allowed| allowed == word);
        if normalized_run.seed != starting.run.seed && !may("seed") {
            broken_rules
                .push(format!("the seed is {} instead of {}", normalized_run.seed, starting.run.seed));
        }
        if normalized_run.chaos != starting.run.chaos {
            broken_rules.push(format!(
                "the chaos level is {} instead of {}",
                normalized_run.chaos, starting.run.chaos
            ));
        }
        if normalized_run.parameters.code() != starting.run.parameters.code() && !may("program") {
            broken_rules.push("the program was changed".to_owned());
        }
        let is_built_in = |run: &Run| {
            let Some(code) = run.parameters.code() else { return true };
            ["rhai", "python"].iter().any(|language| {
                let mut parameters = normalized_run.parameters.clone();
                // A lab without this setting has only one built-in program.
                _ = parameters.set("language", language);
                run.lab().code(&parameters).map(str::trim) == Some(code.text().trim())
            })
        };
        if may("program") && is_built_in(normalized_run) && !is_built_in(&starting.run) {
            broken_rules.push(
                "the run has no program of your own. The lab's built-in program does not count".to_owned(),
            );
        }
        if may("program") {
            let (starter, program) = (starting.run.parameters.code(), normalized_run.parameters.code());
            match program
                .map(|program| crate::assignment::format::supplied::restore(starter, program))
                .transpose()
            {
                Ok(program) => normalized_run.parameters.set_code(program),
                Err(error) => broken_rules.push(error.to_string()),
            }
            adopt_changed_defaults(&mut normalized_run.parameters, starting);
        }
        for (id, is, was) in differing_settings(&normalized_run.parameters, &starting.run.parameters) {
            if !may_student_change_setting(normalized_run, id, &starting.change) {
                broken_rules.push(format!("{id} is {is} instead of {was}"));
            }
        }
        for timed in &normalized_run.commands {
            let Command::Set { parameter, value } = &timed.command else { continue };
            let mut set = starting.run.parameters.clone();
            let changes = set.set(parameter, value).is_ok() && set != starting.run.parameters;
            if changes
                && !may_student_change_setting(normalized_run, parameter, &starting.change)
                && !starting.run.commands.contains(timed)
            {
                broken_rules.push(format!("the run sets {parameter}={value}, which is not allowed"));
            }
        }
        // Each given command matches only once, so a repeat counts as the student's own.
        let mut left = starting.run.commands.clone();
        student_command_indices.clear();
        for (at, timed) in normalized_run.commands.iter().enumerate() {
            match left.iter().position(|given| given == timed) {
                Some(given) => drop(left.remove(given)),
                None => student_command_indices.push(at),
            }
        }
        broken_rules.extend(
            left.iter().map(|timed| {
                format!("the assignment's command “{} {}” was removed", timed.at, timed.command)
            }),
        );
    }
}

/// Phrases a limit for an error message, such as "at most 2 are allowed".
fn describe_count_limit(limit: usize) -> String {
    match limit {
        0 => "none are allowed".to_owned(),
        1 => "at most 1 is allowed".to_owned(),
        _ => format!("at most {limit} are allowed"),
    }
}

/// The settings that differ, each as its ID, its value in `actual` and its value in `expected`.
pub(crate) fn differing_settings(
    actual: &Parameters,
    expected: &Parameters,
) -> Vec<(&'static str, String, String)> {
    let one = |(at, spec): (usize, &'static sim::Parameter)| {
        let (actual, expected) = (actual.value_at(at)?, expected.value_at(at)?);
        (actual != expected).then(|| (spec.id, spec.format_value(actual), spec.format_value(expected)))
    };
    actual.specs().iter().enumerate().filter_map(one).collect()
}
