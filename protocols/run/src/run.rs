//! [`Run`]: the complete input of a simulation. Everything on screen is a pure function of a `Run` and a moment in it.

use sim::command::chaos::ChaosLevel;
use sim::command::{ActorSelector, Command, CommandError, TimedCommand};
use sim::ids::ActorId;
use sim::lab::parameter::Parameters;
use sim::lab::{Lab, RunSetup};
use sim::time::{RunPosition, Time};
use std::fmt;

/// The input of one simulation: the lab, its parameters, the random seed and the commands to apply.
///
/// A run is saved as a text file ([`Run::to_text`], [`Run::parse`]) or as a link ([`Run::to_link`], [`Run::from_link`]).
#[derive(Clone)]
pub struct Run {
    lab: &'static dyn Lab,
    /// The lab's parameters at the start.
    pub parameters: Parameters,
    /// The random seed, below 2^53.
    pub seed: u64,
    /// The level of random fault injection.
    pub chaos: ChaosLevel,
    /// The virtual time at which the run ends. Randomly injected faults are healed once 80 % of this time has passed.
    pub end: Time,
    /// The scheduled commands, including disabled ones, sorted by moment.
    pub commands: Vec<TimedCommand>,
}

/// The exclusive upper bound on seeds, chosen so that a JSON number can hold any seed exactly.
pub const SEED_UPPER_BOUND: u64 = 1 << 53;
/// The maximum length of a run: ten hours of virtual time.
pub const MAX_RUN_LENGTH: Time = Time(36_000_000_000_000);
/// The default limit on events in a run. The trace takes a few hundred bytes per event and would otherwise exhaust
/// memory, which is scarcer in a browser.
pub const DEFAULT_MAX_EVENTS: u64 = if cfg!(target_pointer_width = "32") { 2_000_000 } else { 5_000_000 };

/// The maximum number of commands in a run.
pub const MAX_COMMANDS: usize = 5_000;

impl Run {
    /// Creates the lab's default run: default parameters, seed 1, no chaos, 30 seconds and no commands.
    pub fn new(lab: &'static dyn Lab) -> Self {
        Self {
            lab,
            parameters: Parameters::defaults(lab.parameters()).with_names(lab.names()),
            seed: 1,
            chaos: ChaosLevel::None,
            end: Time(30_000_000_000),
            commands: Vec::new(),
        }
    }

    /// The lab that this run simulates.
    pub fn lab(&self) -> &'static dyn Lab {
        self.lab
    }

    /// The lab's ID as used in commands and links, such as `raft`.
    pub fn lab_id(&self) -> &'static str {
        self.lab.about().id
    }

    /// Whether both runs simulate the same lab; see [`is_same_lab`].
    pub fn has_same_lab(&self, other: &Self) -> bool {
        is_same_lab(self.lab, other.lab)
    }

    /// Whether the nodes run a program of the user's.
    pub fn has_own_node_program(&self) -> bool {
        self.parameters.code().is_some() && !self.lab().runs_sql()
    }

    /// Whether the nodes run an external program, which makes each event far more expensive.
    pub fn has_external_program(&self) -> bool {
        self.parameters.code().is_some_and(sim::ProgramSource::is_external)
    }

    /// Returns a copy of this run with a different seed.
    pub fn with_seed(&self, seed: u64) -> Self {
        let mut run = self.clone();
        run.seed = seed;
        run
    }

    /// The run's **setup**: its lab, settings, seed, chaos level and length, without its program and commands.
    pub fn to_setup(&self) -> Self {
        let mut parameters = self.parameters.clone();
        parameters.set_code(None);
        Self { parameters, end: self.end_without_moves(), commands: Vec::new(), ..*self }
    }

    /// Returns the inputs that the simulator needs to start this run. They include only the enabled commands, in execution order.
    pub fn simulator_setup(&self) -> RunSetup {
        RunSetup {
            parameters: self.parameters.clone(),
            seed: self.seed,
            chaos: self.chaos,
            end: self.end_without_moves(),
            commands: enabled_commands(&self.commands).into(),
        }
    }

    /// When the run would end if its moves took no time. Random faults are planned for this length.
    pub(crate) fn end_without_moves(&self) -> Time {
        Time(self.end.0.saturating_sub(sim::command::moves::time_in_mode(&self.commands).0).max(1))
    }

    /// Replaces the commands, and moves the end by the time that the moves gain or lose. Moves thus never use up the run.
    pub fn set_commands_keeping_length(&mut self, commands: Vec<TimedCommand>) {
        let end = self.end_without_moves() + sim::command::moves::time_in_mode(&commands);
        (self.commands, self.end) = (commands, end.min(MAX_RUN_LENGTH));
    }

    /// Removes the commands that the settings or the program no longer allow, such as the crash of a node that is gone. A run with
    /// such a command could be saved, but not opened again.
    pub(crate) fn drop_invalid_commands(&mut self) {
        self.commands.retain(|timed| self.lab.check(&timed.command, &self.parameters).is_ok());
    }

    /// Replaces any former names in the run's commands by the current ones, such as `cut` by `partition`.
    /// Call this after adding commands that a user typed.
    pub fn update_command_names(&mut self) {
        let names = self.lab.names();
        self.commands.iter_mut().for_each(|timed| names.update_names(&mut timed.command));
    }

    /// Sorts the commands into execution order. Commands at the same moment keep their relative order.
    pub fn sort_commands(&mut self) {
        TimedCommand::sort(&mut self.commands);
    }
}

/// Whether two labs are the same. Their IDs do not settle that, because all the labs that assignments define share one.
/// A saved run has a copy of its lab's definition, which may use former names.
pub fn is_same_lab(one: &dyn Lab, other: &dyn Lab) -> bool {
    let updated = |lab: &dyn Lab| lab.definition().map(|text| lab.names().update_definition(text));
    one.about().id == other.about().id
        && (one.definition() == other.definition() || updated(one) == updated(other))
}

/// Validates a command that someone is adding to a run. This is stricter than [`Lab::check`], which stored runs have to pass.
///
/// # Errors
/// As for [`Lab::check_in`], or if an argument names a node that does not exist.
pub fn validate_new_command(
    lab: &dyn Lab,
    command: &Command,
    parameters: &Parameters,
    run_commands: &[TimedCommand],
) -> Result<(), CommandError> {
    lab.check_in(command, parameters, run_commands)?;
    validate_node_arguments(lab, command, parameters)
}

/// Checks that the nodes among the arguments of a lab's command exist, as in `put c1 x=1 to n9`.
pub(crate) fn validate_node_arguments(
    lab: &dyn Lab,
    command: &Command,
    parameters: &Parameters,
) -> Result<(), CommandError> {
    let Command::LabCommand { verb, who, words } = command else { return Ok(()) };

    for (index, word) in words.iter().enumerate() {
        let name = word.strip_prefix('@').unwrap_or(word);
        let Some(node) = name.parse().ok().filter(|actor: &ActorId| actor.is_node()) else { continue };
        let Err(missing) = lab.check(&Command::Restart(ActorSelector::Actor(node)), parameters) else {
            continue;
        };

        // A key or a value may look like a node's ID. The lab then accepts another word in its place.
        let mut other_words = words.clone();
        other_words[index] = word.replace(name, "x").into();
        let other = Command::LabCommand { verb: verb.clone(), who: who.clone(), words: other_words };
        if lab.check(&other, parameters).is_err() {
            return Err(missing);
        }
    }
    Ok(())
}

/// Returns the commands that are not disabled, in execution order.
pub(crate) fn enabled_commands(commands: &[TimedCommand]) -> Vec<TimedCommand> {
    let mut enabled: Vec<TimedCommand> = commands.iter().filter(|c| !c.disabled).cloned().collect();
    TimedCommand::sort(&mut enabled);
    enabled
}

impl PartialEq for Run {
    fn eq(&self, other: &Self) -> bool {
        let Self { lab, parameters, seed, chaos, end, commands } = self;
        is_same_lab(*lab, other.lab)
            && *parameters == other.parameters
            && (*seed, *chaos, *end) == (other.seed, other.chaos, other.end)
            && *commands == other.commands
    }
}

impl fmt::Debug for Run {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.to_text(None, None))
    }
}

/// A run parsed from a file or link, with the metadata that was saved alongside it.
#[derive(Clone, Debug, PartialEq)]
pub struct ParsedRun {
    /// The parsed run.
    pub run: Run,
    /// The moment that was on screen when the run was saved. Defaults to the start.
    pub shown: RunPosition,
    /// The saved hash of the run's events up to the position [`Self::shown`], if any, truncated by [`short_digest`]. It is used
    /// to detect a replay that differs from the original.
    pub digest: Option<u64>,
    /// A warning that the run may not replay as it did when it was saved, for example because the lab has changed since or the
    /// text is truncated.
    pub warning: Option<String>,
}

/// Truncates a trace digest to the lower 32 bits, which is the form stored in links and files.
pub const fn short_digest(digest: u64) -> u64 {
    digest & 0xffff_ffff
}
