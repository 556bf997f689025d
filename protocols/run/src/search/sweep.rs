//! Repeats a run with many seeds. [`execute_with_seed`] is a pure function of the seed, so a caller can distribute a sweep over threads,
//! workers or machines, and [`SweepSummary`] aggregates the results in any order. [`check_seed_determinism`] is a cheap
//! determinism check: it executes a seed in two different ways and compares the events.

use crate::measures;
use crate::report::{
    DEFAULT_CHECKER_STEP_BUDGET, JSON_SCHEMA_VERSION, OperationCounts, ReportTitlesById, RunExecution,
    run_checkers_to_completion,
};
use crate::run::{Run, SEED_UPPER_BOUND};
use crate::verdict::guarantee_status::ViolationCause;
use serde::Serialize;
use serde_json::{Value, json};
use sim::ids::EventId;
use sim::kit::{capitalized, join_as_prose_list};
use sim::lab::{InvariantMode, MeasureSpec, StopReason};
use sim::time::{RunPosition, Time};
use sim::trace::{EventRecord, Trace, TraceRecorder};
use std::fmt;
use std::str::FromStr;
use text::escape::shell_word;

/// A half-open range of seeds: `A..B`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SeedRange {
    /// The first seed.
    pub from: u64,
    /// The end of the range, exclusive.
    pub to: u64,
}

/// The error for a string that is not a valid range of seeds.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("“{0}” is not a valid range of seeds. Use A..B, which excludes B; both must be below 2^53")]
pub struct ParseSeedRangeError(String);

impl FromStr for SeedRange {
    type Err = ParseSeedRangeError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let wrong = || ParseSeedRangeError(text.chars().take(40).collect());
        let (from, to) = text.split_once("..").ok_or_else(wrong)?;
        let number = |text: &str| {
            let digits = !text.is_empty() && text.bytes().all(|b| b.is_ascii_digit());
            digits.then(|| text.parse().ok()).flatten().filter(|n| *n <= SEED_UPPER_BOUND).ok_or_else(wrong)
        };
        let (from, to) = (number(from)?, number(to)?);
        if from <= to { Ok(Self { from, to }) } else { Err(wrong()) }
    }
}

impl fmt::Display for SeedRange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}..{}", self.from, self.to)
    }
}

impl SeedRange {
    /// Splits the range round-robin into `shard_count` parts, so that a sweep can be divided among machines, and returns the
    /// seeds of part `shard`, counting from 0. Part 1 of 3 of `3..10` is 4 and 7.
    pub fn seeds_for_shard(self, shard: u64, shard_count: u64) -> impl Iterator<Item = u64> {
        let shard_count = shard_count.max(1);
        let first = self.from.saturating_add(shard);
        (first..self.to).step_by(usize::try_from(shard_count).unwrap_or(usize::MAX))
    }
}

/// A violation that a sweep found.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct SweepViolationRecord {
    /// The version of the JSON output format ([`JSON_SCHEMA_VERSION`]).
    pub schema: u32,
    /// The seed of the run in which the violation occurred.
    pub seed: u64,
    /// The ID of the violated guarantee, such as `linearizable`. `None` if the violation is of an invariant that is not reported
    /// as a guarantee.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub guarantee: Option<&'static str>,
    /// The ID of the violated invariant. `None` if the violation is of a guarantee that is not one of the lab's invariants.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub invariant: Option<&'static str>,
    /// The time of the violation, in nanoseconds.
    pub at_ns: u64,
    /// A description of the violation.
    pub sentence: String,
    /// A sentence that says what caused the violation: a pothole (a deliberate bug that can be switched on), a fault or the
    /// settings.
    pub blame: String,
    /// The command line that reproduces the run with this violation.
    pub replay: String,
}

/// The result of executing a run with one seed of a sweep.
#[derive(Clone, Debug, PartialEq)]
pub struct SeedResult {
    /// The seed that the run was executed with.
    pub seed: u64,
    /// The number of events simulated in this run.
    pub events: u64,
    /// A hash of the run's whole trace, for comparing executions.
    pub digest: u64,
    /// The violations found.
    pub violations: Vec<SweepViolationRecord>,
    /// The IDs of the guarantees that the checkers could neither confirm nor refute.
    pub undecided: Vec<&'static str>,
    /// One flag per invariant of the lab, in declaration order. It is true if the invariant is a coverage goal (a `sometimes`
    /// condition) and this run reached it.
    pub reached: Vec<bool>,
    /// The value of each of the lab's measures (metrics) in this run, in declaration order.
    pub measures: Vec<f64>,
    /// The outcomes of the client operations.
    pub operations: OperationCounts,
    /// Why the run was stopped early, if it was.
    pub stopped: Option<String>,
    /// A message that says why this seed's result is inconclusive, with the command line that reproduces the run. It is `None`
    /// unless the run was stopped early or a guarantee has no verdict.
    pub open: Option<String>,
}

/// Executes `run` with this seed. The result depends on nothing else.
pub fn execute_with_seed(run: &Run, seed: u64) -> SeedResult {
    execute_run_for_sweep(&run.with_seed(seed))
}

/// Executes a run with its own seed, and returns its result for a sweep.
pub fn execute_run_for_sweep(run: &Run) -> SeedResult {
    let seed = run.seed;
    let mut execution = RunExecution::new(run);
    while !execution.poll_run_ended(u64::MAX) {}
    // A sweep reports only claimed guarantees, so skip the expensive search otherwise.
    if execution.is_main_guarantee_claimed() {
        run_checkers_to_completion(&mut execution, DEFAULT_CHECKER_STEP_BUDGET);
    }
    let mut violations: Vec<SweepViolationRecord> = Vec::new();
    let mut undecided = Vec::new();
    let mut doubt = None;
    let mut found =
        |guarantee: Option<&'static str>, invariant, at: Time, sentence, blame: ViolationCause| {
            // An invariant that is also claimed as a guarantee is one violation with both names.
            if let Some(known) =
                violations.iter_mut().find(|known| guarantee.is_some() && known.invariant == guarantee)
            {
                known.guarantee = guarantee;
                return;
            }
            violations.push(SweepViolationRecord {
                schema: JSON_SCHEMA_VERSION,
                seed,
                guarantee,
                invariant,
                at_ns: at.0,
                sentence,
                blame: blame.describe_for_lab(run.lab()),
                replay: replay_command_line(run),
            });
        };
    for violation in &execution.trace().violations {
        let Some(invariant) = run.lab().invariants().get(violation.invariant) else { continue };
        if !execution.violation_counts_as_failure(invariant.name, violation.event) {
            continue;
        }
        let blame = execution.attribute_violation(invariant.name, violation.event);
        found(None, Some(invariant.name), violation.at, violation.sentence.to_string(), blame);
    }
    for promise in
        execution.guarantee_statuses().into_iter().filter(|promise| promise.counts_toward_run_failure())
    {
        match promise.broken {
            Some(broken) => {
                let blame = execution.attribute_violation(promise.guarantee, broken.event);
                found(Some(promise.guarantee), None, broken.at, broken.sentence, blame);
            }
            None if promise.holds.is_none() || promise.doubt.is_some() => {
                undecided.push(promise.guarantee);
                doubt = doubt.or(promise.doubt);
            }
            None => {}
        }
    }
    let stopped = execution.stop_reason().map(str::to_owned);
    let open = match (&stopped, undecided.is_empty()) {
        (Some(why), _) => Some(format!("{}\n  Replay:  {}", capitalized(why), replay_command_line(run))),
        (None, false) => {
            let why = match doubt {
                Some(doubt) => format!(". {}", doubt.reason),
                None => execution.uncheckable_reason().map(|why| format!(" ({why})")).unwrap_or_default(),
            };
            let titles = join_as_prose_list(
                undecided
                    .iter()
                    .map(|id| crate::verdict::guarantees::describe_guarantee(run.lab(), id).title),
            );
            Some(format!("No verdict for {titles}{why}\n  Replay:  {}", replay_command_line(run)))
        }
        (None, true) => None,
    };
    SeedResult {
        seed,
        events: execution.event_count().0,
        digest: execution.trace_digest(),
        violations,
        undecided,
        reached: execution.invariant_statuses().iter().map(|standing| standing.reached.is_some()).collect(),
        measures: execution.measure_values(),
        operations: OperationCounts::from_trace(execution.trace()),
        stopped,
        open,
    }
}

/// Returns the command line that reproduces a run.
pub fn replay_command_line(run: &Run) -> String {
    let replay_link = || format!("potholes replay {}", run.to_link(RunPosition::START, None));
    if run.lab().definition().is_some() {
        return replay_link();
    }
    let mut line =
        format!("potholes run {} --seed {} --for {}", run.lab_id(), run.seed, RunPosition::at(run.end));
    for set in run.parameters.non_default_assignments() {
        line.push_str(&format!(" --set {set}"));
    }
    if let Some(code) = run.parameters.code().filter(|code| code.is_external()) {
        line.push_str(&external_program_cli_flags(run, code));
    } else if let Some(code) = run.parameters.code() {
        // A program without a file can be passed only in a link.
        let Some(file) = code.file_name() else { return replay_link() };
        line.push_str(&format!(" --code {}", shell_word(file)));
    }
    if run.chaos != sim::command::chaos::ChaosLevel::None {
        line.push_str(&format!(" --chaos {}", run.chaos));
    }
    for timed in crate::run::enabled_commands(&run.commands) {
        line.push_str(&format!(" --at {}", shell_word(&format!("{} {}", timed.at, timed.command))));
    }
    line
}

/// Returns the command-line flags that make `potholes run` use the external `program`. Each flag has a leading space, so the
/// result can be appended to a command line.
fn external_program_cli_flags(run: &Run, program: &sim::ProgramSource) -> String {
    let mut text = String::new();
    // With `--bin`, these settings do not take the lab's defaults, so they are always spelled out.
    for id in ["workload", "fault_model"] {
        if let Ok((index, spec)) = run.parameters.find(id)
            && run.parameters.value_at(index) == Some(spec.default)
        {
            text.push_str(&format!(" --set {id}={}", spec.format_value(spec.default)));
        }
    }
    if program.command_line_options().is_empty() {
        text.push_str(" --bin PROGRAM");
    }
    for word in program.command_line_options() {
        text.push_str(&format!(" {}", shell_word(word)));
    }
    text
}

/// The first difference between two executions of the same seed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "seed {seed} is not deterministic. At event {event}, the first run had {first} and the second had {second}"
)]
pub struct NondeterminismError {
    /// The seed whose two executions differed.
    pub seed: u64,
    /// The first event that differs.
    pub event: EventId,
    /// A description of the differing event in the first execution.
    pub first: String,
    /// A description of the differing event in the second execution.
    pub second: String,
}

/// Checks determinism by executing `run` with `seed` twice and comparing the traces. The first execution runs straight through;
/// the second advances in small steps and clones the simulation before each one.
///
/// # Errors
/// Returns the first difference.
pub fn check_seed_determinism(run: &Run, seed: u64) -> Result<(), NondeterminismError> {
    check_run_determinism(&run.with_seed(seed))
}

/// Checks determinism by executing `run` twice with its own seed and comparing the traces, as [`check_seed_determinism`] does.
///
/// # Errors
/// Returns the first difference.
pub fn check_run_determinism(run: &Run) -> Result<(), NondeterminismError> {
    let seed = run.seed;
    let most = crate::run::DEFAULT_MAX_EVENTS;
    let end = RunPosition::end_of(run.end);
    let mut first = Trace::default();
    let mut straight = run.lab().start(run.simulator_setup());
    straight.advance(end, most, &mut TraceRecorder::for_trace(&mut first));
    let mut second = Trace::default();
    let mut copied = run.lab().start(run.simulator_setup());
    let mut step = 1;
    while copied.events().0 < most {
        copied = copied.fork();
        // Vary the step size, so that some forks happen in the middle of an instant.
        step = step % 997 + 1;
        let left = most - copied.events().0;
        if copied.advance(end, left.min(step), &mut TraceRecorder::for_trace(&mut second))
            != StopReason::EventLimitReached
        {
            break;
        }
    }
    let parted = |at: usize| NondeterminismError {
        seed,
        event: EventId(at as u64),
        first: describe_event(first.events.get(at)),
        second: describe_event(second.events.get(at)),
    };
    if let Some(at) = first.events.iter().zip(&second.events).position(|(a, b)| a != b) {
        return Err(parted(at));
    }
    let ends = first.events.len() == second.events.len()
        && straight.digest() == copied.digest()
        && straight.state_digest() == copied.state_digest()
        && first.facts == second.facts
        && first.timeline.operations == second.timeline.operations;
    if ends { Ok(()) } else { Err(parted(first.events.len().min(second.events.len()))) }
}

fn describe_event(event: Option<EventRecord>) -> String {
    match event {
        None => "no further event (or the same event with different contents)".to_owned(),
        Some(event) => {
            let who = event.actor.map_or_else(|| "the cluster".to_owned(), |actor| actor.to_string());
            format!("{:?} at {who}, {} ns", event.kind, event.at.0)
        }
    }
}

/// The aggregated results of a sweep.
#[derive(Clone, Debug)]
pub struct SweepSummary {
    run: Run,
    /// The number of seeds that have been run.
    pub seeds: u64,
    /// The number of violations found in all seeds.
    pub violations: u64,
    /// The number of events simulated in all seeds.
    pub events: u64,
    /// The number of seeds whose run was stopped early, or ended without a verdict on whether some guarantee held.
    pub undecided: u64,
    /// The number of seeds that were run twice to check determinism.
    pub twice: u64,
    /// The outcomes of the client operations, summed over all seeds.
    pub operations: OperationCounts,
    seeds_reaching_each_invariant: Vec<u64>,
    samples_by_measure: Vec<Vec<f64>>,
}

impl SweepSummary {
    /// Creates an empty summary for a sweep that repeats `run` with many seeds.
    pub fn new(run: &Run) -> Self {
        Self {
            run: run.clone(),
            seeds: 0,
            violations: 0,
            events: 0,
            undecided: 0,
            twice: 0,
            operations: OperationCounts::default(),
            seeds_reaching_each_invariant: vec![0; run.lab().invariants().len()],
            samples_by_measure: vec![Vec::new(); run.lab().measures().len()],
        }
    }

    /// Adds the result of one seed.
    pub fn add_result(&mut self, result: &SeedResult) {
        self.seeds += 1;
        self.violations += result.violations.len() as u64;
        self.events += result.events;
        self.operations.add(&result.operations);
        self.undecided += u64::from(!result.undecided.is_empty() || result.stopped.is_some());
        for (count, reached) in self.seeds_reaching_each_invariant.iter_mut().zip(&result.reached) {
            *count += u64::from(*reached);
        }
        for (all, value) in self.samples_by_measure.iter_mut().zip(&result.measures) {
            all.extend(Some(*value).filter(|value| value.is_finite()));
        }
    }

    /// Returns the name of each coverage goal (a condition that should `sometimes` occur), with the number of seeds that reached
    /// it.
    pub fn coverage_goal_counts(&self) -> Vec<(&'static str, u64)> {
        let invariants = self.run.lab().invariants().iter().zip(&self.seeds_reaching_each_invariant);
        invariants
            .filter(|(i, _)| i.mode == InvariantMode::Sometimes)
            .map(|(i, count)| (i.name, *count))
            .collect()
    }

    /// Returns the names of the coverage goals (conditions that should `sometimes` occur) that no seed reached.
    pub fn unreached_coverage_goals(&self) -> Vec<&'static str> {
        self.coverage_goal_counts()
            .into_iter()
            .filter(|(_, count)| *count == 0)
            .map(|(name, _)| name)
            .collect()
    }

    /// Returns each measure's distribution over the seeds, or `None` if no seed has a value for it.
    pub fn measure_distributions(&self) -> Vec<(&'static MeasureSpec, Option<MeasureDistribution>)> {
        let spread = |(measure, values): (&'static MeasureSpec, &Vec<f64>)| {
            (
                measure,
                MeasureDistribution::from_values(
                    values,
                    measures::is_higher_measure_better(self.run.lab(), measure.id),
                ),
            )
        };
        self.run.lab().measures().iter().zip(&self.samples_by_measure).map(spread).collect()
    }

    /// Returns the summary as the JSON object that ends a sweep's JSON output. `wall_ms` is how long the sweep took, in
    /// milliseconds of real time.
    pub fn to_json(&self, wall_ms: u64) -> Value {
        let mut measures = serde_json::Map::new();
        for (measure, found) in self.measure_distributions() {
            let value = found.map(|found| found.to_json());
            measures.insert(measure.id.to_owned(), value.unwrap_or(Value::Null));
        }
        let sometimes: serde_json::Map<String, Value> = self
            .coverage_goal_counts()
            .into_iter()
            .map(|(name, count)| (name.to_owned(), count.into()))
            .collect();
        let claims = self.run.lab().claims(&self.run.parameters);
        json!({ "schema": JSON_SCHEMA_VERSION, "summary": {
            "lab": self.run.lab_id(),
            "seeds": self.seeds,
            "violations": self.violations,
            "undecided": self.undecided,
            "events": self.events,
            "wall_ms": wall_ms,
            "run_twice": self.twice,
            "operations": self.operations,
            "measures": measures,
            "sometimes": sometimes,
            "titles": ReportTitlesById::for_lab(self.run.lab(), claims.iter().map(|claim| claim.guarantee)),
        }})
    }

    /// Whether requests ended, but not one succeeded. The guarantees about responses then had nothing to judge.
    pub fn has_only_failed_requests(&self) -> bool {
        self.operations.ok == 0 && self.operations.failed + self.operations.unknown > 0
    }

    /// The process exit code: 0 if everything held, 1 for a violation, and 3 if something is undecided, no seed was run or no
    /// request succeeded.
    pub fn exit_code(&self) -> u8 {
        match (self.violations, self.undecided) {
            (0, 0) if self.seeds > 0 && !self.has_only_failed_requests() => 0,
            (0, _) => 3,
            _ => 1,
        }
    }
}

/// The distribution of a measure over the seeds of a sweep.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct MeasureDistribution {
    /// The number of seeds that produced a value for this measure.
    pub seeds: usize,
    /// Whether lower values are worse.
    pub low_is_bad: bool,
    /// The minimum.
    pub min: f64,
    /// The 1st percentile.
    pub p1: f64,
    /// The median.
    pub p50: f64,
    /// The 99th percentile.
    pub p99: f64,
    /// The maximum.
    pub max: f64,
}

/// The minimum number of seeds for which a tail percentile is reported. With fewer, the 1st and 99th percentiles are just the
/// minimum and the maximum.
const MIN_SEEDS_FOR_TAIL_PERCENTILE: usize = 100;

impl MeasureDistribution {
    /// Computes the percentiles by the nearest-rank method. Returns `None` if there are no values.
    fn from_values(values: &[f64], low_is_bad: bool) -> Option<Self> {
        let mut sorted = values.to_vec();
        sorted.sort_by(f64::total_cmp);
        let rank = |percent: usize| {
            let place = (sorted.len() * percent).div_ceil(100).saturating_sub(1);
            sorted.get(place).copied()
        };
        let (seeds, min) = (sorted.len(), *sorted.first()?);
        Some(Self { seeds, low_is_bad, min, p1: rank(1)?, p50: rank(50)?, p99: rank(99)?, max: rank(100)? })
    }

    /// The value at which the worst 1 % of seeds begin: the 1st percentile if lower values are worse, and otherwise the 99th.
    /// Returns `None` if fewer than 100 seeds have a value.
    pub fn worst_one_percent_threshold(&self) -> Option<f64> {
        let tail = if self.low_is_bad { self.p1 } else { self.p99 };
        (self.seeds >= MIN_SEEDS_FOR_TAIL_PERCENTILE).then_some(tail)
    }

    /// The worst value over all seeds: the minimum if lower values are worse (`low_is_bad`), and otherwise the maximum.
    pub fn worst_value(&self) -> f64 {
        if self.low_is_bad { self.min } else { self.max }
    }

    fn to_json(self) -> Value {
        json!({
            "p50": self.p50, "p99": self.p99, "max": self.max, "p1": self.p1, "min": self.min,
            "seeds": self.seeds, "low_is_bad": self.low_is_bad,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_bad_tail_is_on_the_side_that_is_bad() {
        // 97 seeds had only fresh reads, and three did not.
        let fresh: Vec<f64> = (0..100).map(|n| if n < 3 { f64::from(n) * 10.0 } else { 100.0 }).collect();
        let spread = MeasureDistribution::from_values(&fresh, true).unwrap();
        assert_eq!(
            (spread.p50, spread.worst_one_percent_threshold(), spread.worst_value()),
            (100.0, Some(0.0), 0.0)
        );
        let spread = MeasureDistribution::from_values(&fresh, false).unwrap();
        assert_eq!(
            (spread.p50, spread.worst_one_percent_threshold(), spread.worst_value()),
            (100.0, Some(100.0), 100.0)
        );
    }

    #[test]
    fn few_seeds_have_no_tail_percentile() {
        let spread = MeasureDistribution::from_values(&[3.0, 1.0, 2.0], false).unwrap();
        assert_eq!(
            (spread.p50, spread.worst_one_percent_threshold(), spread.worst_value()),
            (2.0, None, 3.0)
        );
        assert_eq!(MeasureDistribution::from_values(&[], false), None);
    }
}
