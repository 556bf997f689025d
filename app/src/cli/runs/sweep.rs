//! `potholes sweep`: runs many seeds, using one thread per core. Results are printed in seed order, so the output does not depend
//! on scheduling. Ctrl-C stops the sweep and prints the results so far.

mod text;

use std::collections::BTreeMap;
use std::num::NonZero;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError};
use std::time::{Duration, Instant};

use ::run::Run;
use ::run::search::randomize;
use ::run::search::sweep::{self, SeedRange, SeedResult, SweepSummary, SweepViolationRecord};
use ::run::verdict::guarantees;
use console::{CliError, Console, truncate_for_error_message};
use sim::Lab;
use state::background::spawn_tasks;

use super::run;
use crate::cli::programs::external;
use crate::cli::{EXIT_INCONCLUSIVE, EXIT_OK, wording};
use args::{RunOutputOptions, SweepArgs};

/// The pseudo-invariant ID under which a sweep reports that two runs with the same seed differed.
const DETERMINISM_INVARIANT_ID: &str = "the same run twice is the same";
/// The pseudo-invariant ID under which a sweep reports that a run panicked.
const NO_PANIC_INVARIANT_ID: &str = "the program does not panic";
/// One seed in this many is run twice and compared event by event, as a cheap check of determinism.
const DETERMINISM_CHECK_SEED_INTERVAL: u64 = 64;
/// The limit on `--jobs`. A larger number of threads is probably a typo.
const MAX_PARALLEL_JOBS: usize = 1_024;
/// How often the sweep checks for Ctrl-C.
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// The time between progress updates.
const PROGRESS_INTERVAL: Duration = Duration::from_millis(250);

/// The seeds that this machine runs. With N shards, that is every Nth seed of the range.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct SeedShard {
    first_seed: u64,
    seed_stride: u64,
    seed_count: u64,
}

impl SeedShard {
    fn new(seeds: SeedRange, shard: u64, shard_count: u64) -> Self {
        let first_seed = seeds.from.saturating_add(shard).min(seeds.to);
        Self {
            first_seed,
            seed_stride: shard_count,
            seed_count: (seeds.to - first_seed).div_ceil(shard_count.max(1)),
        }
    }

    /// The seed at `index`, which must be below `seed_count`.
    fn nth_seed(self, index: u64) -> u64 {
        self.first_seed + index * self.seed_stride
    }
}

/// The template for every run in a sweep: a base run, and whether each seed also randomises the lab's settings (`--vary`).
#[derive(Clone)]
struct SweepRunTemplate {
    base_run: Run,
    randomizes_settings_per_seed: bool,
}

impl SweepRunTemplate {
    fn build_run_for_seed(&self, seed: u64) -> Run {
        if self.randomizes_settings_per_seed {
            randomize::randomized_run(&self.base_run, seed)
        } else {
            self.base_run.with_seed(seed)
        }
    }
}

/// The outcome of simulating one seed, which a worker thread sends to the [`SweepReporter`].
struct CompletedSeed {
    seed_index: u64,
    result: SeedResult,
    was_rerun_to_check_determinism: bool,
}

/// Runs `potholes sweep` and returns its exit code.
pub(crate) fn run_sweep_command(args: &SweepArgs, out: &mut Console<'_>) -> Result<u8, CliError> {
    run::validate_output_options(&args.to)?;
    if args.what.how.seed.is_some() {
        return Err(CliError::Other("a sweep uses --seeds A..B instead of --seed".to_owned()));
    }
    let plan = SweepRunTemplate {
        base_run: super::run_spec::build_run_from_args(&args.what)?,
        randomizes_settings_per_seed: args.vary,
    };
    external::ensure_program_available(&plan.base_run)?;
    let seeds: SeedRange = args
        .seeds
        .parse()
        .map_err(|wrong: sweep::ParseSeedRangeError| CliError::Other(format!("--seeds: {wrong}")))?;
    let (shard, shard_count) = parse_shard_index_and_count(args.shard.as_deref())?;
    let seed_shard = SeedShard::new(seeds, shard, shard_count);
    let jobs = external::allowed_parallel_runs(&plan.base_run, resolve_job_count(args.jobs)?);

    let began = Instant::now();
    let interrupted = out.interrupt_flag();
    let mut reporter = SweepReporter::new(&plan.base_run, seed_shard.seed_count, args, out);
    reporter.receive_results(spawn_seeds(plan.clone(), seed_shard, jobs), &interrupted)?;
    let SweepReporter { summary, is_finished, first_failing_seed, .. } = reporter;
    if let Some(seed) = first_failing_seed {
        save_failing_seed(&plan, seed, &args.to, out)?;
    }
    let wall_ms = u64::try_from(began.elapsed().as_millis()).unwrap_or(u64::MAX);
    let lab = plan.base_run.lab();
    if args.to.json {
        out.print_json(&summary.to_json(wall_ms))?;
        let unreached = summary.unreached_coverage_goals();
        if !unreached.is_empty() && summary.seeds > 0 && !is_finished {
            let titles: Vec<_> =
                unreached.iter().map(|id| guarantees::describe_guarantee(lab, id).title).collect();
            out.print_error(&format!(
                "potholes: no seed reached these coverage goals: {}",
                titles.join("; ")
            ));
        }
    } else {
        let is_complete = summary.seeds == seed_shard.seed_count;
        out.print_line(&text::format_summary(lab, &summary, is_complete, wall_ms))?;
    }
    if let Some(seed) = first_failing_seed.filter(|_| plan.base_run.has_external_program()) {
        run::course_faults::note_if_beyond_maelstrom(&plan.build_run_for_seed(seed), out);
    }
    if interrupted.load(Ordering::Relaxed) && summary.seeds < seed_shard.seed_count {
        out.print_error(&format!(
            "potholes: stopped after {} of {} seeds",
            summary.seeds, seed_shard.seed_count
        ));
    }
    if seed_shard.seed_count == 0 {
        out.print_error(
            "potholes: there is no seed to run. The range A..B excludes B, and a shard can be empty",
        );
    }
    Ok(match summary.exit_code() {
        // The sweep was interrupted or its output was closed, so the remaining seeds are unknown.
        EXIT_OK if summary.seeds < seed_shard.seed_count => EXIT_INCONCLUSIVE,
        code => code,
    })
}

/// Reruns a failing seed and writes the files that `output_options` asks for: the saved run, its history and any exports.
fn save_failing_seed(
    plan: &SweepRunTemplate,
    seed: u64,
    output_options: &RunOutputOptions,
    out: &mut Console<'_>,
) -> Result<(), CliError> {
    if output_options.save.is_none() && output_options.history.is_none() && output_options.export.is_empty() {
        return Ok(());
    }
    let broken = plan.build_run_for_seed(seed);
    let execution = run::simulate_with_guarantee_checks(&broken, out);
    run::write_output_files(&broken, &execution, None, output_options, out)
}

/// Starts the shard's seeds on `jobs` threads. Dropping the receiver stops the sweep.
fn spawn_seeds(plan: SweepRunTemplate, seed_shard: SeedShard, jobs: usize) -> Receiver<CompletedSeed> {
    let threads = jobs.min(usize::try_from(seed_shard.seed_count).unwrap_or(usize::MAX));
    let threads = NonZero::new(threads).unwrap_or(NonZero::<usize>::MIN);
    spawn_tasks(seed_shard.seed_count, Some(threads), move |index| {
        run_seed(&plan, index, seed_shard.nth_seed(index))
    })
}

/// Runs one seed. A panic is a bug in the lab or in Potholes; it is reported with its seed, and the sweep continues.
fn run_seed(plan: &SweepRunTemplate, seed_index: u64, seed: u64) -> CompletedSeed {
    let was_rerun_to_check_determinism = seed_index.is_multiple_of(DETERMINISM_CHECK_SEED_INTERVAL);
    let worked = catch_unwind(AssertUnwindSafe(|| {
        let run = plan.build_run_for_seed(seed);
        let mut result = sweep::execute_run_for_sweep(&run);
        if was_rerun_to_check_determinism && let Err(difference) = sweep::check_run_determinism(&run) {
            let sentence = difference.to_string();
            result.violations.push(violation_for_internal_bug(
                plan,
                seed,
                DETERMINISM_INVARIANT_ID,
                sentence,
            ));
        }
        if (was_rerun_to_check_determinism || !result.violations.is_empty())
            && let Some(sentence) = external::describe_nondeterminism(&run, usize::MAX)
        {
            let blame = "The program depends on something that virtual time does not control.".to_owned();
            let violation = violation_for_internal_bug(plan, seed, DETERMINISM_INVARIANT_ID, sentence);
            result.violations.push(SweepViolationRecord { blame, ..violation });
        }
        result
    }));
    let result = worked.unwrap_or_else(|panic| {
        let message = panic.downcast_ref::<String>().map(String::as_str);
        let message =
            message.or_else(|| panic.downcast_ref::<&str>().copied()).unwrap_or("the panic has no message");
        SeedResult {
            seed,
            events: 0,
            digest: 0,
            violations: vec![violation_for_internal_bug(
                plan,
                seed,
                NO_PANIC_INVARIANT_ID,
                message.to_owned(),
            )],
            undecided: Vec::new(),
            reached: Vec::new(),
            measures: Vec::new(),
            operations: ::run::report::OperationCounts::default(),
            stopped: None,
            open: None,
        }
    });
    CompletedSeed { seed_index, result, was_rerun_to_check_determinism }
}

fn violation_for_internal_bug(
    plan: &SweepRunTemplate,
    seed: u64,
    invariant: &'static str,
    sentence: String,
) -> SweepViolationRecord {
    let lab = plan.base_run.lab();
    let blame = if ::run::is_third_party_lab(lab) {
        format!("This is probably a bug in the lab “{}”.", lab.about().id)
    } else {
        "This is a bug in Potholes. Please report it and include this output.".to_owned()
    };
    SweepViolationRecord {
        schema: ::run::report::JSON_SCHEMA_VERSION,
        seed,
        guarantee: None,
        invariant: Some(invariant),
        at_ns: 0,
        sentence,
        blame,
        replay: sweep::replay_command_line(&plan.build_run_for_seed(seed)),
    }
}

/// Collects the results of a sweep from the worker threads, which finish in any order, and prints them in seed order.
struct SweepReporter<'t, 'a> {
    lab: &'static dyn Lab,
    summary: SweepSummary,
    out_of_order_results: BTreeMap<u64, CompletedSeed>,
    next_seed_index: u64,
    total_seed_count: u64,
    args: &'t SweepArgs,
    out: &'t mut Console<'a>,
    last_progress_at: Instant,
    /// The first seed with a violation.
    first_failing_seed: Option<u64>,
    /// Whether the sweep has stopped at a violation, as it does without `--keep-going`.
    is_finished: bool,
}

impl<'t, 'a> SweepReporter<'t, 'a> {
    fn new(base_run: &Run, total_seed_count: u64, args: &'t SweepArgs, out: &'t mut Console<'a>) -> Self {
        Self {
            lab: base_run.lab(),
            summary: SweepSummary::new(base_run),
            out_of_order_results: BTreeMap::new(),
            next_seed_index: 0,
            total_seed_count,
            args,
            out,
            last_progress_at: Instant::now(),
            first_failing_seed: None,
            is_finished: false,
        }
    }

    /// Receives and records results from the worker threads until every seed is done, a violation stops the sweep, the user
    /// presses Ctrl-C or standard output is closed.
    fn receive_results(
        &mut self,
        results: Receiver<CompletedSeed>,
        interrupted: &AtomicBool,
    ) -> Result<(), CliError> {
        while self.next_seed_index < self.total_seed_count
            && !self.is_finished
            && !self.out.is_stdout_closed()
            && !interrupted.load(Ordering::Relaxed)
        {
            match results.recv_timeout(POLL_INTERVAL) {
                Ok(completed) => self.record_result(completed)?,
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => break,
            }
            if self.last_progress_at.elapsed() > PROGRESS_INTERVAL {
                self.last_progress_at = Instant::now();
                let SweepSummary { seeds, violations, events, .. } = &self.summary;
                let told = format!(
                    "Sweeping: {seeds} of {} seeds, {violations} violations, {events} events",
                    self.total_seed_count
                );
                self.out.show_progress(&told);
            }
        }
        Ok(())
    }

    fn record_result(&mut self, completed: CompletedSeed) -> Result<(), CliError> {
        self.out_of_order_results.insert(completed.seed_index, completed);
        while let Some(completed) = self.out_of_order_results.remove(&self.next_seed_index) {
            self.next_seed_index += 1;
            self.summary.add_result(&completed.result);
            self.summary.twice += u64::from(completed.was_rerun_to_check_determinism);
            self.print_violations(&completed.result.violations)?;
            if let Some(open) = completed.result.open.as_ref().filter(|_| !self.args.to.json) {
                self.out.print_line(&format!("Seed {}: {open}", completed.result.seed))?;
            }
            if !completed.result.violations.is_empty() {
                self.first_failing_seed.get_or_insert(completed.result.seed);
                if !self.args.keep_going {
                    self.is_finished = true;
                    break;
                }
            }
        }
        Ok(())
    }

    /// Prints the violations of one seed.
    fn print_violations(&mut self, violations: &[SweepViolationRecord]) -> Result<(), CliError> {
        if self.args.to.json {
            return violations
                .iter()
                .try_for_each(|violation| self.out.print_json(&violation_json(self.lab, violation)?));
        }
        text::format_violations(self.lab, &text::sorted_by_time(violations))
            .map_or(Ok(()), |text| self.out.print_line(&text))
    }
}

/// The ID of the guarantee or invariant that was violated.
fn violated_property_id(violation: &SweepViolationRecord) -> &'static str {
    violation.guarantee.or(violation.invariant).unwrap_or_default()
}

/// Returns the text that reports nondeterminism or a panic, as `(name of the check, description of the failure)`. Returns `None`
/// if `invariant_id` is an ordinary guarantee or invariant.
fn describe_internal_check_failure(
    lab: &dyn Lab,
    invariant_id: &str,
) -> Option<(&'static str, &'static str)> {
    match invariant_id {
        DETERMINISM_INVARIANT_ID => Some(("Determinism", "Two runs with the same seed differ")),
        NO_PANIC_INVARIANT_ID if ::run::is_third_party_lab(lab) => Some(("No panics", "The lab panicked")),
        NO_PANIC_INVARIANT_ID => Some(("No panics", "Potholes panicked")),
        _ => None,
    }
}

fn violation_json(lab: &dyn Lab, violation: &SweepViolationRecord) -> Result<serde_json::Value, CliError> {
    let mut document = serde_json::to_value(violation)?;
    match describe_internal_check_failure(lab, violated_property_id(violation)) {
        Some((title, _)) => document["title"] = title.into(),
        None => wording::add_guarantee_title_to_json(&mut document, lab, violated_property_id(violation)),
    }
    Ok(document)
}

fn parse_shard_index_and_count(text: Option<&str>) -> Result<(u64, u64), CliError> {
    let Some(text) = text else { return Ok((0, 1)) };
    let wrong = || {
        CliError::Other(format!(
            "--shard: “{}” is not a valid shard. Use I/N, where I is from 0 to N-1",
            truncate_for_error_message(text)
        ))
    };
    let (shard, shard_count) = text.split_once('/').ok_or_else(wrong)?;
    let (shard, shard_count): (u64, u64) =
        (shard.parse().map_err(|_| wrong())?, shard_count.parse().map_err(|_| wrong())?);
    if shard < shard_count { Ok((shard, shard_count)) } else { Err(wrong()) }
}

fn resolve_job_count(requested: Option<usize>) -> Result<usize, CliError> {
    match requested {
        Some(0) => Err(CliError::Other("--jobs must be at least 1".to_owned())),
        Some(jobs) if jobs > MAX_PARALLEL_JOBS => {
            Err(CliError::Other(format!("--jobs must be at most {MAX_PARALLEL_JOBS}")))
        }
        Some(jobs) => Ok(jobs),
        None => Ok(std::thread::available_parallelism().map_or(1, NonZero::get)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shards_and_jobs_are_checked() {
        assert_eq!(parse_shard_index_and_count(None).unwrap(), (0, 1));
        assert_eq!(parse_shard_index_and_count(Some("2/4")).unwrap(), (2, 4));
        for wrong in ["", "4/4", "1", "a/b", "1/0", "-1/2", "1/2/3"] {
            assert!(parse_shard_index_and_count(Some(wrong)).is_err(), "{wrong}");
        }
        assert!(
            resolve_job_count(Some(0)).is_err() && resolve_job_count(Some(MAX_PARALLEL_JOBS + 1)).is_err()
        );
        assert!(resolve_job_count(None).unwrap() >= 1);
    }

    #[test]
    fn the_shares_of_all_machines_are_the_seeds_once_each() {
        for (from, to, of) in [(0, 10, 3), (5, 6, 4), (7, 7, 2), (3, 100, 1), (0, 3, 7)] {
            let seeds = SeedRange { from, to };
            let mut all = Vec::new();
            for shard in 0..of {
                let share = SeedShard::new(seeds, shard, of);
                let mine: Vec<u64> = (0..share.seed_count).map(|index| share.nth_seed(index)).collect();
                assert_eq!(
                    mine,
                    seeds.seeds_for_shard(shard, of).collect::<Vec<_>>(),
                    "{from}..{to} {shard}/{of}"
                );
                all.extend(mine);
            }
            all.sort_unstable();
            assert_eq!(all, (from..to).collect::<Vec<_>>());
        }
        let widest = SeedRange { from: 0, to: 1 << 53 };
        assert_eq!(SeedShard::new(widest, 0, 1).seed_count, 1 << 53);
        assert_eq!(SeedShard::new(widest, u64::MAX - 1, u64::MAX).seed_count, 0);
    }
}
