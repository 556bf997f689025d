//! Shrinks a failing run while preserving the violated guarantee and its cause.
//!
//! First, randomness that might matter is turned into explicit, removable commands: chaos faults, roles, random message
//! losses and client requests. The commands are also moved earlier if the run still fails. Delta debugging
//! then removes them in ever smaller chunks, and finally in pairs, because a crash and its
//! restart may be removable only together. What remains is simplified: no torn writes, default settings, fewer nodes, round
//! times.
//!
//! Randomness is keyed by purpose and time, so removing a command leaves most of the run unchanged, which makes shrinking
//! fast. When nothing more can be removed, other seeds are tried, because another seed may reach directly a state that needed
//! a long prelude.
//!
//! An external program is different: its runs are slow, and any change shifts the timing of everything after it. The shrinker
//! therefore first looks for a short run with only the last few faults, and skips the steps that seldom repay their cost.
//!
//! Each attempt is one run, and [`Shrinker::advance_by_attempts`] makes a given number of attempts.

use super::delta_debugging::Chunk;
use super::edits::{
    convert_workload_to_commands, expand_random_faults_to_commands, keep_last_commands, node_count,
    replace_random_loss_with_drops, reset_or_decrement_parameter, resolve_role_selectors,
    shift_commands_earlier, simplify_command, truncate_after_violation, without_node,
};
use super::{ExecutionUntilViolation, FoundViolation};
use crate::run::{MAX_COMMANDS, Run};
use crate::verdict::guarantee_status::ViolationCause;
use sim::command::Command;
use sim::time::{Span, Time};

/// How far a failing run has been shrunk: its number of commands before and after, and the attempts made.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ShrinkStats {
    /// The number of commands before shrinking. It includes the random faults, message losses and client requests that the
    /// shrinker first turned into explicit commands.
    pub before: usize,
    /// The number of commands that remain.
    pub after: usize,
    /// The number of runs executed.
    pub attempts: u64,
}

/// An incremental shrinker for a failing run.
pub struct Shrinker {
    smallest_run: Run,
    violation: FoundViolation,
    initial_command_count: usize,
    attempt_count: u64,
    /// The total number of events simulated in all attempts.
    simulated_event_count: u64,
    /// The number of events simulated for `smallest_run`, or `u64::MAX` until an attempt has replaced the initial run.
    smallest_run_event_count: u64,
    stage: ShrinkStage,
    /// Whether to try other seeds too, which takes many runs.
    tries_other_seeds: bool,
    /// Whether the run's settings must stay as they are.
    keeps_settings: bool,
    /// Whether the current pass through the shrink stages has made the run smaller, in which case another pass follows.
    has_shrunk_this_round: bool,
    shrink_round_count: u32,
    current_attempt: Option<ExecutionUntilViolation>,
    /// Whether [`keep_last_commands`] has yet to be tried.
    skips_prelude: bool,
    requests: Requests,
}

/// Whether an external program's background load has been replaced with explicit requests.
enum Requests {
    Background,
    /// Holds the failure from before the replacement.
    Explicit(Box<(Run, FoundViolation)>),
    /// The replacement was undone, because the failure needs most of the requests.
    Needed,
}

/// The transformation that the shrinker will try next on the smallest failing run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ShrinkStage {
    /// Replace the random faults that the run's chaos level generates with explicit commands.
    ExpandRandomFaultsToCommands,
    /// Truncate the run after the violation.
    TruncateAfterViolation,
    /// Make this attempt at [`keep_last_commands`].
    KeepLastCommands(u64),
    /// Replace the lossy link command at this index with explicit drops.
    ReplaceLossyLinkWithDrops(usize),
    /// Replace the background load with explicit requests, each this many nanoseconds late. A request that is a command makes
    /// other random choices, such as which node to try first, and each delay draws them again.
    ExpandWorkloadToCommands(u64),
    /// Replace roles in the commands, such as `@leader`, with actor IDs.
    ResolveRoleSelectors,
    /// Move all commands earlier by the same amount. The value is an index into [`TARGET_TIMES_FOR_FIRST_COMMAND`], which gives
    /// the first command's new time.
    ShiftCommandsEarlier(usize),
    /// Remove these commands.
    RemoveCommandChunk(Chunk),
    /// Remove the commands at these two indices.
    RemoveCommandPair { first_index: usize, second_index: usize },
    /// Apply simplification number `simplification_index` (see [`simplify_command`]) to the command at `command_index`.
    SimplifyCommand { command_index: usize, simplification_index: u8 },
    /// Reset the parameter at `parameter_index` to its default if `simplification_index` is 0, or decrement it if that is 1.
    SimplifyParameter { parameter_index: usize, simplification_index: u8 },
    /// Remove this node and the commands that name it, and add `seed_offset` to the run's seed.
    RemoveNode { node: u32, seed_offset: u64 },
    /// Remove these commands, and add `seed_offset` to the run's seed.
    ReseedAndRemoveChunk { chunk: Chunk, seed_offset: u64 },
    /// Nothing is left to try.
    Done,
}

/// The maximum number of times that the shrinker repeats its sequence of [`ShrinkStage`]s on one run.
const MAX_SHRINK_ROUNDS: u32 = 12;
/// The times to which the shrinker tries to move a run's first command, earliest first. None is zero, because a cluster needs
/// time to start up.
const TARGET_TIMES_FOR_FIRST_COMMAND: [Time; 3] =
    [Time::millis(200), Time::millis(1_000), Time::millis(3_000)];
/// How many other seeds to try after removing a chunk of commands. The second, larger number applies to runs within both
/// [`MAX_COMMANDS_FOR_EXPENSIVE_SHRINKING`] and [`MAX_EVENTS_FOR_EXTRA_SEEDS`].
const SEEDS_TRIED_PER_REMOVED_CHUNK: [u64; 2] = [16, 64];
/// The shrinker tries its costliest steps only on runs with at most this many commands. Those steps are removing every pair of
/// commands, and trying the larger number of seeds in [`SEEDS_TRIED_PER_REMOVED_CHUNK`].
const MAX_COMMANDS_FOR_EXPENSIVE_SHRINKING: usize = 16;
/// The shrinker tries the larger number of seeds in [`SEEDS_TRIED_PER_REMOVED_CHUNK`] only on runs with at most this many events.
const MAX_EVENTS_FOR_EXTRA_SEEDS: u64 = 5_000;
/// How many other seeds the shrinker tries when it removes a node, in case the smaller cluster does not fail with the current
/// seed.
const SEEDS_TRIED_PER_REMOVED_NODE: u64 = 8;
/// A soft limit on the number of runs that one shrinker tries. Once it is reached, the shrinker starts no further pass through
/// its stages, and stops trying other seeds to remove commands.
const MAX_SHRINK_ATTEMPTS: u64 = 6_000;
/// How many more times the shrinker tries to replace the background load with explicit requests.
const WORKLOAD_RETRIES: u64 = 16;
/// The number of simplifications to try per command; see [`simplify_command`].
pub(super) const SIMPLIFICATION_ATTEMPTS_PER_COMMAND: u8 = 9;
/// How many lengths and seeds to try with [`keep_last_commands`].
const ATTEMPTS_TO_SKIP_PRELUDE: u64 = 40;
/// After simulating this many events of an external program, the shrinker only truncates the run and removes chunks of commands.
const MAX_EXTERNAL_EVENTS_FOR_POLISHING: u64 = 40_000;

impl Shrinker {
    /// Creates a shrinker for a run with this violation.
    pub fn new(run: &Run, violation: FoundViolation) -> Self {
        let mut smallest_run = run.clone();
        smallest_run.commands = crate::run::enabled_commands(&smallest_run.commands);
        let drawn = smallest_run.lab().start(smallest_run.simulator_setup()).chaos().len();
        Self {
            initial_command_count: smallest_run.commands.len() + drawn,
            smallest_run,
            violation,
            attempt_count: 0,
            simulated_event_count: 0,
            smallest_run_event_count: u64::MAX,
            stage: ShrinkStage::ExpandRandomFaultsToCommands,
            tries_other_seeds: true,
            keeps_settings: false,
            has_shrunk_this_round: false,
            shrink_round_count: 0,
            current_attempt: None,
            skips_prelude: run.has_external_program(),
            requests: Requests::Background,
        }
    }

    /// Like [`Shrinker::new`], but never tries other seeds. This is faster, but the result is often larger.
    pub fn without_reseeding(run: &Run, violation: FoundViolation) -> Self {
        Self { skips_prelude: false, ..Self::first_pass(run, violation) }
    }

    /// Like [`Shrinker::without_reseeding`], but the result also has the same settings, apart from its load.
    pub(crate) fn keeping_settings(run: &Run, violation: FoundViolation) -> Self {
        Self { keeps_settings: true, ..Self::without_reseeding(run, violation) }
    }

    /// Like [`Shrinker::without_reseeding`], except that it may change the seed to shorten an external program's run.
    pub(super) fn first_pass(run: &Run, violation: FoundViolation) -> Self {
        Self { tries_other_seeds: false, ..Self::new(run, violation) }
    }

    /// Makes a shrinker created by [`Shrinker::without_reseeding`] go on to try other seeds. Does nothing if it already tries
    /// them.
    pub fn continue_with_other_seeds(&mut self) {
        if !self.tries_other_seeds {
            self.tries_other_seeds = true;
            self.shrink_round_count = 0;
            self.stage = self.first_reseeding_stage();
        }
    }

    /// Whether the shrinker also tries other random seeds. With another seed, the run may need fewer commands to fail.
    pub fn is_reseeding_enabled(&self) -> bool {
        self.tries_other_seeds
    }

    /// Returns the stage at which shrinking with other seeds begins: removing the highest-numbered node.
    fn first_reseeding_stage(&self) -> ShrinkStage {
        ShrinkStage::RemoveNode { node: node_count(&self.smallest_run).unwrap_or(0), seed_offset: 0 }
    }

    /// The smallest failing run so far.
    pub fn smallest_run(&self) -> &Run {
        &self.smallest_run
    }

    /// The violation in the smallest failing run so far.
    pub fn violation(&self) -> &FoundViolation {
        &self.violation
    }

    /// The numbers of commands before and after shrinking so far, and of attempts made.
    pub fn stats(&self) -> ShrinkStats {
        ShrinkStats {
            before: self.initial_command_count,
            after: self.smallest_run.commands.len(),
            attempts: self.attempt_count,
        }
    }

    /// The total number of events simulated.
    pub fn simulated_event_count(&self) -> u64 {
        self.simulated_event_count
    }

    /// Whether nothing is left to try.
    pub fn is_done(&self) -> bool {
        self.stage == ShrinkStage::Done
    }

    /// Makes up to `attempts` attempts. Returns true when shrinking is finished.
    pub fn advance_by_attempts(&mut self, attempts: u64) -> bool {
        let until = self.attempt_count + attempts;
        while !self.is_done() && self.attempt_count < until {
            self.advance_and_check_done(u64::MAX);
        }
        self.is_done()
    }

    /// Simulates about `events` events, completing at most one attempt. Returns true when shrinking is finished.
    pub fn advance_and_check_done(&mut self, events: u64) -> bool {
        let trying = match self.current_attempt.take() {
            Some(trying) => Some(trying),
            None => self.candidate_run().filter(|run| self.is_eligible_candidate(run)).map(|run| {
                self.attempt_count += 1;
                ExecutionUntilViolation::new(run, self.violation.goal)
            }),
        };
        let kept = match trying {
            None => false,
            Some(mut look) => {
                if !look.advance_and_check_done(events) {
                    self.current_attempt = Some(look);
                    return false;
                }
                let length = look.event_count();
                self.simulated_event_count += length;
                let (run, found) = look.into_run_and_violation();
                let kept = self.adopt_if_same_violation(run, found);
                if kept {
                    self.smallest_run_event_count = length;
                }
                kept
            }
        };
        self.stage = self.next_stage(kept);
        self.restore_load_if_needed();
        let more = self.has_shrunk_this_round && self.shrink_round_count < MAX_SHRINK_ROUNDS;
        if self.stage == ShrinkStage::Done && more && self.attempt_count < MAX_SHRINK_ATTEMPTS {
            // The simplifications may allow more removals.
            self.shrink_round_count += 1;
            self.has_shrunk_this_round = false;
            self.stage = ShrinkStage::TruncateAfterViolation;
        }
        self.is_done()
    }

    fn is_eligible_candidate(&self, run: &Run) -> bool {
        *run != self.smallest_run
            && run.commands.len() <= MAX_COMMANDS
            && (!run.has_external_program() || self.is_worth_a_slow_run())
    }

    fn is_worth_a_slow_run(&self) -> bool {
        let has_budget = self.simulated_event_count <= MAX_EXTERNAL_EVENTS_FOR_POLISHING;
        match self.stage {
            ShrinkStage::TruncateAfterViolation | ShrinkStage::RemoveCommandChunk(_) => true,
            ShrinkStage::ExpandWorkloadToCommands(_) => {
                has_budget && !matches!(self.requests, Requests::Needed)
            }
            ShrinkStage::RemoveCommandPair { first_index, second_index } => {
                let commands = &self.smallest_run.commands;
                has_budget
                    && match (&commands[first_index].command, &commands[second_index].command) {
                        (Command::Crash { who, .. }, Command::Restart(restarted)) => who == restarted,
                        _ => second_index == first_index + 1,
                    }
            }
            _ => has_budget,
        }
    }

    /// Goes back to the background load if no large chunk of the explicit requests could be removed. Trying them one by one
    /// would take hundreds of runs, and leave a longer list of steps than before.
    fn restore_load_if_needed(&mut self) {
        let commands = self.smallest_run.commands.len();
        if let ShrinkStage::RemoveCommandChunk(chunk) = self.stage
            && let Requests::Explicit(earlier) = &self.requests
            && commands > (chunk.size * MAX_COMMANDS_FOR_EXPENSIVE_SHRINKING).max(earlier.0.commands.len())
        {
            (self.smallest_run, self.violation) = (**earlier).clone();
            (self.requests, self.stage) = (Requests::Needed, ShrinkStage::ShiftCommandsEarlier(0));
        }
    }

    /// Makes `run` the smallest failing run if `found`, its violation, has the same guarantee and cause as the current one.
    /// Returns whether it did.
    fn adopt_if_same_violation(&mut self, run: Run, found: Option<FoundViolation>) -> bool {
        let Some(violation) = found.filter(|violation| is_same_violation(violation, &self.violation)) else {
            return false;
        };
        // Some potholes widen the fault model, so that every run with them fails in that way.
        if run.parameters != self.smallest_run.parameters
            && self.fails_without_pothole(run.clone())
            && !self.fails_without_pothole(self.smallest_run.clone())
        {
            return false;
        }
        self.initial_command_count = self.initial_command_count.max(run.commands.len());
        if matches!(self.stage, ShrinkStage::ExpandWorkloadToCommands(_)) && run.has_external_program() {
            self.requests = Requests::Explicit(Box::new((self.smallest_run.clone(), self.violation.clone())));
        }
        self.smallest_run = run;
        self.violation = violation;
        true
    }

    /// Whether `run` has settings, such as too few nodes, under which it fails even without the pothole that is being blamed.
    fn fails_without_pothole(&mut self, mut run: Run) -> bool {
        let ViolationCause::Pothole { id, .. } = self.violation.blame else { return false };
        let Ok((index, spec)) = run.parameters.find(id) else { return false };
        run.parameters.set_value(index, spec.default);
        let mut control = ExecutionUntilViolation::new(run, self.violation.goal);
        control.advance_and_check_done(u64::MAX);
        self.simulated_event_count += control.event_count();
        control.violation().is_some_and(|it| matches!(it.blame, ViolationCause::Outside { .. }))
    }

    /// Applies the current stage's transformation to the smallest failing run, and returns the run to try next. Returns `None` if
    /// the transformation does not apply.
    fn candidate_run(&self) -> Option<Run> {
        match self.stage {
            ShrinkStage::ExpandRandomFaultsToCommands => expand_random_faults_to_commands(&self.smallest_run),
            ShrinkStage::TruncateAfterViolation => {
                Some(truncate_after_violation(&self.smallest_run, &self.violation))
            }
            ShrinkStage::ReplaceLossyLinkWithDrops(command_index) => {
                replace_random_loss_with_drops(&self.smallest_run, command_index)
            }
            ShrinkStage::ExpandWorkloadToCommands(delay) => {
                convert_workload_to_commands(&self.smallest_run, Span(delay))
            }
            ShrinkStage::ResolveRoleSelectors => resolve_role_selectors(&self.smallest_run),
            ShrinkStage::ShiftCommandsEarlier(which) => {
                shift_commands_earlier(&self.smallest_run, *TARGET_TIMES_FOR_FIRST_COMMAND.get(which)?)
            }
            ShrinkStage::KeepLastCommands(attempt) => keep_last_commands(&self.smallest_run, attempt),
            ShrinkStage::RemoveCommandChunk(chunk) => Some(self.without_chunk(chunk, 0)),
            ShrinkStage::RemoveCommandPair { first_index, second_index } => {
                (second_index < self.smallest_run.commands.len()).then(|| {
                    let mut run = self.smallest_run.clone();
                    run.commands.remove(second_index);
                    run.commands.remove(first_index);
                    run
                })
            }
            ShrinkStage::ReseedAndRemoveChunk { chunk, seed_offset } => {
                Some(self.without_chunk(chunk, seed_offset))
            }
            ShrinkStage::SimplifyCommand { command_index, simplification_index } => {
                simplify_command(&self.smallest_run, command_index, simplification_index)
            }
            ShrinkStage::SimplifyParameter { .. } if self.keeps_settings => None,
            ShrinkStage::SimplifyParameter { parameter_index, simplification_index } => {
                reset_or_decrement_parameter(&self.smallest_run, parameter_index, simplification_index)
            }
            ShrinkStage::RemoveNode { node, seed_offset } => {
                without_node(&self.smallest_run, node, seed_offset)
            }
            ShrinkStage::Done => None,
        }
    }

    fn without_chunk(&self, chunk: Chunk, seed_offset: u64) -> Run {
        let mut run = self
            .smallest_run
            .with_seed((self.smallest_run.seed + seed_offset) % crate::run::SEED_UPPER_BOUND);
        run.commands.drain(chunk.indices(run.commands.len()));
        run
    }

    /// Returns the next stage, given whether the current stage's candidate was adopted.
    fn next_stage(&mut self, was_adopted: bool) -> ShrinkStage {
        let commands = self.smallest_run.commands.len();
        let simplify = ShrinkStage::SimplifyCommand { command_index: 0, simplification_index: 0 };
        let reseed = |chunk: Option<Chunk>| {
            chunk.map_or(ShrinkStage::Done, |chunk| ShrinkStage::ReseedAndRemoveChunk {
                chunk,
                seed_offset: 1,
            })
        };
        match self.stage {
            ShrinkStage::ExpandRandomFaultsToCommands => ShrinkStage::TruncateAfterViolation,
            ShrinkStage::TruncateAfterViolation if self.skips_prelude => ShrinkStage::KeepLastCommands(0),
            ShrinkStage::KeepLastCommands(_) if was_adopted => ShrinkStage::TruncateAfterViolation,
            ShrinkStage::KeepLastCommands(attempt) if attempt + 1 < ATTEMPTS_TO_SKIP_PRELUDE => {
                ShrinkStage::KeepLastCommands(attempt + 1)
            }
            ShrinkStage::TruncateAfterViolation | ShrinkStage::KeepLastCommands(_) => {
                self.skips_prelude = false;
                ShrinkStage::ResolveRoleSelectors
            }
            ShrinkStage::ResolveRoleSelectors => ShrinkStage::ReplaceLossyLinkWithDrops(0),
            ShrinkStage::ReplaceLossyLinkWithDrops(command_index) if command_index < commands => {
                self.has_shrunk_this_round |= was_adopted;
                if was_adopted {
                    ShrinkStage::ReplaceLossyLinkWithDrops(command_index)
                } else {
                    ShrinkStage::ReplaceLossyLinkWithDrops(command_index + 1)
                }
            }
            ShrinkStage::ReplaceLossyLinkWithDrops(_) => ShrinkStage::ExpandWorkloadToCommands(0),
            // Retries are worth their cost only once the faults have been shrunk.
            ShrinkStage::ExpandWorkloadToCommands(delay)
                if !was_adopted
                    && delay < WORKLOAD_RETRIES
                    && commands <= MAX_COMMANDS_FOR_EXPENSIVE_SHRINKING =>
            {
                ShrinkStage::ExpandWorkloadToCommands(delay + 1)
            }
            ShrinkStage::ExpandWorkloadToCommands(_) => ShrinkStage::ShiftCommandsEarlier(0),
            ShrinkStage::ShiftCommandsEarlier(which)
                if !was_adopted && which + 1 < TARGET_TIMES_FOR_FIRST_COMMAND.len() =>
            {
                ShrinkStage::ShiftCommandsEarlier(which + 1)
            }
            ShrinkStage::ShiftCommandsEarlier(_) => {
                Chunk::first_half(commands).map_or(simplify, ShrinkStage::RemoveCommandChunk)
            }
            ShrinkStage::RemoveCommandChunk(chunk) => {
                self.has_shrunk_this_round |= was_adopted;
                match chunk.next(was_adopted, commands) {
                    Some(next) => ShrinkStage::RemoveCommandChunk(next),
                    None if (2..=MAX_COMMANDS_FOR_EXPENSIVE_SHRINKING).contains(&commands) => {
                        ShrinkStage::RemoveCommandPair { first_index: 0, second_index: 1 }
                    }
                    None => simplify,
                }
            }
            ShrinkStage::RemoveCommandPair { first_index, second_index } => {
                self.has_shrunk_this_round |= was_adopted;
                // The removal shifted the later commands down.
                let second_index = if was_adopted { first_index + 1 } else { second_index + 1 };
                match (second_index < commands, first_index + 2 < commands) {
                    (true, _) => ShrinkStage::RemoveCommandPair { first_index, second_index },
                    (false, true) => ShrinkStage::RemoveCommandPair {
                        first_index: first_index + 1,
                        second_index: first_index + 2,
                    },
                    (false, false) => simplify,
                }
            }
            ShrinkStage::SimplifyCommand { command_index, simplification_index }
                if command_index < commands =>
            {
                if simplification_index + 1 < SIMPLIFICATION_ATTEMPTS_PER_COMMAND {
                    ShrinkStage::SimplifyCommand {
                        command_index,
                        simplification_index: simplification_index + 1,
                    }
                } else {
                    ShrinkStage::SimplifyCommand { command_index: command_index + 1, simplification_index: 0 }
                }
            }
            ShrinkStage::SimplifyCommand { .. } => {
                ShrinkStage::SimplifyParameter { parameter_index: 0, simplification_index: 0 }
            }
            ShrinkStage::SimplifyParameter { parameter_index, simplification_index } => {
                self.has_shrunk_this_round |= was_adopted && simplification_index > 0;
                let count = self.smallest_run.parameters.specs().len();
                match (parameter_index < count, simplification_index, was_adopted) {
                    (false, ..) if !self.tries_other_seeds => ShrinkStage::Done,
                    (false, ..) => self.first_reseeding_stage(),
                    // A decremented count may shrink further.
                    (true, 1, true) => {
                        ShrinkStage::SimplifyParameter { parameter_index, simplification_index: 1 }
                    }
                    (true, 0, false) => {
                        ShrinkStage::SimplifyParameter { parameter_index, simplification_index: 1 }
                    }
                    _ => ShrinkStage::SimplifyParameter {
                        parameter_index: parameter_index + 1,
                        simplification_index: 0,
                    },
                }
            }
            ShrinkStage::RemoveNode { node, seed_offset } => {
                self.has_shrunk_this_round |= was_adopted;
                match (was_adopted, seed_offset < SEEDS_TRIED_PER_REMOVED_NODE, node) {
                    (false, true, 1..) => ShrinkStage::RemoveNode { node, seed_offset: seed_offset + 1 },
                    (.., 2..) => ShrinkStage::RemoveNode { node: node - 1, seed_offset: 0 },
                    _ => reseed(Chunk::first_half(commands)),
                }
            }
            ShrinkStage::ReseedAndRemoveChunk { chunk, seed_offset } => {
                self.has_shrunk_this_round |= was_adopted;
                if self.attempt_count >= MAX_SHRINK_ATTEMPTS {
                    return ShrinkStage::Done;
                }
                let reseeds = SEEDS_TRIED_PER_REMOVED_CHUNK[usize::from(
                    commands <= MAX_COMMANDS_FOR_EXPENSIVE_SHRINKING
                        && self.smallest_run_event_count <= MAX_EVENTS_FOR_EXTRA_SEEDS,
                )];
                if was_adopted {
                    // The seed has changed, so retry all the cheaper stages with it first.
                    ShrinkStage::TruncateAfterViolation
                } else if seed_offset < reseeds {
                    ShrinkStage::ReseedAndRemoveChunk { chunk, seed_offset: seed_offset + 1 }
                } else {
                    reseed(chunk.next(false, commands))
                }
            }
            ShrinkStage::Done => ShrinkStage::Done,
        }
    }
}

/// Whether two violations have the same guarantee and cause. Comparing causes keeps a failure due to a pothole (a planted bug) from
/// shrinking into one that no protocol could avoid.
pub(super) fn is_same_violation(violation: &FoundViolation, original: &FoundViolation) -> bool {
    let blame = match (&violation.blame, &original.blame) {
        (ViolationCause::Pothole { id, .. }, ViolationCause::Pothole { id: before, .. }) => id == before,
        (now, before) => std::mem::discriminant(now) == std::mem::discriminant(before),
    };
    let name = crate::verdict::guarantees::reported_name;
    blame && violation.goal == original.goal && name(&violation.sentence) == name(&original.sentence)
}
