//! The core checks of a lab: sweeps under random faults, planted bugs, the monitor, determinism and extreme settings.

use run::Run;
use run::report::RunExecution;
use run::search::randomize::randomized_run;
use run::search::sweep::{self, SeedResult, SweepSummary};
use sim::command::chaos::ChaosLevel;
use sim::lab::parameter::{ParameterKind, ParameterValue};
use sim::lab::{Lab, Pothole, RunSetup};
use sim::trace::TraceRecorder;
use sim::{Parameter, RunPosition, Span, Time, Trace};

use crate::golden_files::{GoldenFilesFolder, MAX_SEEDS_TO_SEARCH, is_golden_update_requested};
use crate::parallel::run_seeds_in_parallel;
use crate::run_helpers::{build_run_setup, high_chaos_run};
use crate::test_depth::{are_deep_tests_requested, select_by_test_depth};

/// The default number of random seeds to simulate per check in the longer tests that `POTHOLES_DEPTH=deep` selects.
const DEEP_SWEEP_SEED_COUNT: u64 = 300;
/// The default number of random seeds to simulate per check in quick tests. Tests are quick unless `POTHOLES_DEPTH=deep` is set.
const QUICK_SWEEP_SEED_COUNT: u64 = 3;
/// The simulated duration of each run in the tests that try many random seeds.
const SWEEP_RUN_DURATION: Time = Time::millis(30_000);
const DEEP_LONG_RUN_DURATION: Time = Time::millis(3_600_000);

/// The number of seeds that a sweep runs: the `SEEDS` environment variable if it is set, or else the default for quick or deep
/// tests.
fn sweep_seed_count() -> u64 {
    let Ok(seeds) = std::env::var("SEEDS") else {
        return select_by_test_depth(QUICK_SWEEP_SEED_COUNT, DEEP_SWEEP_SEED_COUNT);
    };
    seeds.parse().unwrap_or_else(|_| panic!("SEEDS must be a number, not “{seeds}”"))
}

/// Simulates many seeds, asserts that every guarantee was decided and held, and returns a summary. It runs at least `min_seeds`
/// seeds, then continues until `is_enough` returns true or `max_seeds` is reached. `execute` derives each seed's run from `run`,
/// and executes it.
fn assert_sweep_has_no_violations(
    run: &Run,
    min_seeds: u64,
    max_seeds: u64,
    execute: impl Fn(&Run, u64) -> SeedResult + Sync,
    is_enough: impl Fn(&SweepSummary) -> bool,
) -> SweepSummary {
    let mut summary = SweepSummary::new(run);
    let mut problems = Vec::new();
    run_seeds_in_parallel(
        max_seeds.max(min_seeds),
        |seed| execute(run, seed),
        |result| {
            summary.add_result(&result);
            problems.extend(result.violations.iter().map(|v| format!("{}\n  {}", v.sentence, v.replay)));
            problems.extend(result.open);
            problems.len() > 3 || (summary.seeds >= min_seeds && is_enough(&summary))
        },
    );
    assert!(problems.is_empty(), "{}", problems.join("\n"));
    summary
}

/// Asserts that no seed violates a guarantee.
///
/// In deep tests, the sweep continues until it has reached every coverage goal. In quick tests,
/// it must reach at least one, if the lab has any.
pub fn assert_guarantees_hold(lab: &'static dyn Lab) {
    let is_enough = |summary: &SweepSummary| {
        if are_deep_tests_requested() {
            summary.unreached_coverage_goals().is_empty()
        } else {
            let goals = summary.coverage_goal_counts();
            goals.is_empty() || goals.iter().any(|(_, seeds)| *seeds > 0)
        }
    };
    let seeds = sweep_seed_count();
    let summary = assert_sweep_has_no_violations(
        &high_chaos_run(lab),
        seeds,
        select_by_test_depth(seeds, MAX_SEEDS_TO_SEARCH),
        sweep::execute_with_seed,
        is_enough,
    );
    assert!(is_enough(&summary), "never reached: {:?}", summary.unreached_coverage_goals());
}

/// Asserts that no guarantee is violated when each seed also chooses random settings.
pub fn assert_random_settings_safe(lab: &'static dyn Lab) {
    assert_sweep_has_no_violations(
        &high_chaos_run(lab),
        sweep_seed_count(),
        sweep_seed_count(),
        execute_with_random_settings,
        |_| true,
    );
}

/// Some settings make finite work, such as a script, outlast the run. Its verdict must then come in a longer run.
fn execute_with_random_settings(run: &Run, seed: u64) -> SeedResult {
    let mut run = randomized_run(run, seed);
    let result = sweep::execute_run_for_sweep(&run);
    if !result.violations.is_empty() || result.undecided.is_empty() || !ends_before_its_verdict(&run) {
        return result;
    }

    run.end = DEEP_LONG_RUN_DURATION;
    sweep::execute_run_for_sweep(&run)
}

fn ends_before_its_verdict(run: &Run) -> bool {
    let mut execution = RunExecution::new(run);
    while !execution.poll_run_ended(u64::MAX) {}
    execution
        .guarantee_statuses()
        .into_iter()
        .filter_map(|status| status.doubt)
        .any(|doubt| doubt.is_premature)
}

/// Asserts that no guarantee is violated in a long run. Such a run exposes problems with unbounded growth, expiry and clock
/// drift.
///
/// The run lasts a simulated hour in deep tests, and a minute in quick tests. The test tries one seed, or 200 if the `SEEDS`
/// environment variable is above 300.
pub fn assert_long_run_safe(lab: &'static dyn Lab) {
    let mut run = high_chaos_run(lab);
    run.end = select_by_test_depth(Time::millis(60_000), DEEP_LONG_RUN_DURATION);
    let seeds = if sweep_seed_count() > DEEP_SWEEP_SEED_COUNT { 200 } else { 1 };
    assert_sweep_has_no_violations(&run, seeds, seeds, sweep::execute_with_seed, |_| true);
}

// --- potholes ---

/// Runs one seed under high chaos with the planted bug `pothole` enabled. Returns the result, and the IDs of the violated
/// guarantees and invariants.
fn run_with_injected_bug(
    lab: &'static dyn Lab,
    pothole: &Pothole,
    seed: u64,
) -> (SeedResult, Vec<&'static str>) {
    let mut run = high_chaos_run(lab);
    run.parameters.assign(pothole.set).unwrap();
    let result = sweep::execute_with_seed(&run, seed);
    let names = result.violations.iter().filter_map(|v| v.guarantee.or(v.invariant)).collect();
    (result, names)
}

/// Asserts that each planted bug (pothole) violates at least one of the guarantees that it declares, and none that it does not
/// declare. This proves that the checks can fail.
///
/// The recorded seed is tried first. If it no longer works, up to 2,000 seeds are searched. In deep tests, the first
/// hundred seeds are also checked for unlisted violations.
pub fn assert_planted_bugs_are_detected(lab: &'static dyn Lab, golden_folder: GoldenFilesFolder) {
    let id = lab.about().id;
    let update = is_golden_update_requested();
    let mut found = String::new();
    for pothole in lab.potholes() {
        let mut first: Option<u64> = None;
        let mut surprises = Vec::new();
        // Records one seed's result, and returns whether any seed has shown the pothole yet.
        let mut record = |seed: u64, (result, names): (SeedResult, Vec<&str>)| {
            let other = names.iter().filter(|name| !pothole.breaks.contains(name));
            surprises.extend(other.map(|name| format!("{name}: {}", result.violations[0].replay)));
            if names.iter().any(|name| pothole.breaks.contains(name)) {
                let blame = &result.violations[0];
                assert!(blame.blame.contains(pothole.title), "{}", blame.blame);
                let option = format!("--set {}", pothole.set);
                assert!(blame.replay.contains(&option), "{}", blame.replay);
                first = Some(first.map_or(seed, |first| first.min(seed)));
            }
            first.is_some()
        };
        let known = golden_folder.read_bug_triggering_seed(lab, pothole).filter(|_| !update);
        let shown = known.is_some_and(|seed| record(seed, run_with_injected_bug(lab, pothole, seed)));
        if are_deep_tests_requested() || !shown {
            run_seeds_in_parallel(
                MAX_SEEDS_TO_SEARCH,
                |seed| (seed, run_with_injected_bug(lab, pothole, seed)),
                |(seed, outcome)| record(seed, outcome) && seed >= select_by_test_depth(0, 100),
            );
        }
        assert!(
            surprises.is_empty(),
            "{} violates guarantees that it does not declare:\n{}",
            pothole.set,
            surprises.join("\n")
        );
        let first = first
            .unwrap_or_else(|| panic!("{id}: {} broke nothing in {MAX_SEEDS_TO_SEARCH} seeds", pothole.set));
        found.push_str(&format!("{id} {} {first}\n", pothole.set));
    }
    if update {
        golden_folder.write_bug_triggering_seeds(id, &found);
    }
}

// --- the monitor ---

/// Cross-checks the lab's two ways of detecting invariant violations. Asserts that the monitor, which follows events as they
/// happen, reports every violation that a scan of the whole cluster state finds. This is checked with each planted bug enabled in
/// turn, and with none.
///
/// A scan that never finds anything would pass, so it must also find a violation in at least one run. If no planted bug causes one
/// under random faults, pass settings and commands that do.
pub fn assert_monitor_matches_full_scan(
    lab: &'static dyn Lab,
    golden_folder: GoldenFilesFolder,
    (settings, commands): (&[&str], &[&str]),
) {
    let (end, interval) = select_by_test_depth(
        (Time::millis(8_000), Span::millis(100)),
        (SWEEP_RUN_DURATION, Span::millis(25)),
    );
    let with = |pothole: &Pothole| [lab.quick(), &[pothole.set]].concat();
    let mut has_fired = false;
    for set in lab.potholes().iter().map(with).chain([lab.quick().to_vec()]) {
        let mut differ = Vec::new();
        let look = |seed| {
            cross_check_monitor_at_intervals(
                lab,
                build_run_setup(lab, seed, ChaosLevel::High, end, &set, &[]),
                interval,
            )
        };
        run_seeds_in_parallel(select_by_test_depth(1, 3), look, |result| {
            has_fired |= result == Ok(true);
            differ.extend(result.err().map(|difference| format!("{set:?}: {difference}")));
            !differ.is_empty()
        });
        assert!(differ.is_empty(), "{}", differ.join("\n"));
    }
    // Otherwise try the lab's example, a program that cannot be read, and the seeds that are known to show the potholes.
    let seeds = if settings.is_empty() { 0 } else { 5 };
    let examples = (0..seeds)
        .map(|seed| build_run_setup(lab, seed, ChaosLevel::None, Time::millis(15_000), settings, commands));
    let known = lab.potholes().iter().filter_map(|pothole| {
        Some(build_run_setup(
            lab,
            golden_folder.read_bug_triggering_seed(lab, pothole)?,
            ChaosLevel::High,
            SWEEP_RUN_DURATION,
            &with(pothole),
            &[],
        ))
    });
    let mut unreadable = build_run_setup(lab, 0, ChaosLevel::None, end, &[], &[]);
    unreadable.parameters.set_code(Some(sim::ProgramSource::new("(")));
    let mut others = examples.chain(lab.code(&unreadable.parameters).map(|_| unreadable)).chain(known);
    let fires = |setup| {
        cross_check_monitor_at_intervals(lab, setup, Span::millis(100))
            .unwrap_or_else(|difference| panic!("{difference}"))
    };
    assert!(has_fired || others.any(fires), "the scan never finds anything, even with potholes in");
}

/// Simulates a run and scans the whole cluster for invariant violations every `interval`. Returns whether any scan found one, or
/// an error if a scan found one that the lab's incremental monitor had not reported.
fn cross_check_monitor_at_intervals(
    lab: &'static dyn Lab,
    setup: RunSetup,
    interval: Span,
) -> Result<bool, String> {
    let (seed, looks) = (setup.seed, setup.end.0 / interval.0);
    let (mut running, mut trace, mut has_fired) = (lab.start(setup), Trace::default(), false);
    for look in 1..=looks {
        let until = RunPosition::end_of(Time::ZERO + interval * look);
        running.advance(until, u64::MAX, &mut TraceRecorder::for_trace(&mut trace));
        for (name, sentence) in running.scan() {
            if !trace.violations.iter().any(|violation| lab.invariants()[violation.invariant].name == name) {
                return Err(format!("{until}, seed {seed}: only the scan saw {name}: {sentence}"));
            }
            has_fired = true;
        }
    }
    Ok(has_fired)
}

/// Asserts that the lab's scan of the whole cluster state can detect a violation of each invariant in `invariant_names`. It tries
/// up to 100 seeds per invariant, with frequent random faults. `assignments` are the settings to use, each written as `id=value`.
pub fn assert_full_scan_detects_violations(
    lab: &'static dyn Lab,
    assignments: &[&str],
    invariant_names: &[&str],
) {
    let assignments = &[lab.quick(), assignments].concat();
    for name in invariant_names {
        let look = |seed| {
            let mut running =
                lab.start(build_run_setup(lab, seed, ChaosLevel::High, SWEEP_RUN_DURATION, assignments, &[]));
            (1..=SWEEP_RUN_DURATION.0 / Span::millis(100).0).any(|look| {
                let until = RunPosition::end_of(Time::ZERO + Span::millis(100) * look);
                running.advance(until, u64::MAX, &mut TraceRecorder::discarding());
                running.scan().iter().any(|(found, _)| found == name)
            })
        };
        // One of the first seeds usually succeeds, so other threads would only waste their runs.
        assert!((0..100).any(look), "no scan saw that {name} is broken");
    }
}

// --- determinism ---

/// Asserts that running a seed twice gives the same events. Also asserts that a copy of a running simulation, made with `fork`,
/// continues exactly like the original.
pub fn assert_deterministic(lab: &'static dyn Lab) {
    let run = high_chaos_run(lab);
    let mut different = Vec::new();
    run_seeds_in_parallel(
        select_by_test_depth(1, 6),
        |seed| sweep::check_seed_determinism(&run, seed * 7_919),
        |result| {
            different.extend(result.err().map(|difference| difference.to_string()));
            false
        },
    );
    assert!(different.is_empty(), "{}", different.join("\n"));
    for seed in 0..select_by_test_depth(1, 3) {
        let make = || lab.start(run.with_seed(seed).simulator_setup());
        let (mut one, mut two) = (make(), make());
        let mut trace = Trace::default();
        for slice in 1..=select_by_test_depth(10, 30) {
            let until = RunPosition::end_of(Time::ZERO + Span::secs(slice));
            one.advance(until, u64::MAX, &mut TraceRecorder::for_trace(&mut trace));
            two = two.fork();
            two.advance(until, u64::MAX, &mut TraceRecorder::discarding());
            assert_eq!(one.digest(), two.digest(), "seed {seed}, second {slice}");
            assert_eq!(one.state_digest(), two.state_digest(), "seed {seed}, second {slice}");
        }
    }
}

// --- limits ---

/// Returns the `id=value` assignments that set a parameter to its minimum and its maximum. For a switch or a choice, returns one
/// for every value.
pub fn boundary_value_assignments(parameter: &Parameter) -> Vec<String> {
    let write = |value| format!("{}={}", parameter.id, parameter.format_value(value));
    match parameter.kind {
        ParameterKind::Switch => {
            vec![write(ParameterValue::Switch(true)), write(ParameterValue::Switch(false))]
        }
        ParameterKind::Count { min, max } => {
            vec![write(ParameterValue::Count(min)), write(ParameterValue::Count(max))]
        }
        ParameterKind::Span { min, max } => {
            vec![write(ParameterValue::Span(min)), write(ParameterValue::Span(max))]
        }
        ParameterKind::Choice(words) => words.iter().map(|word| format!("{}={word}", parameter.id)).collect(),
    }
}

/// Sets parameters to the ends of their ranges, one at a time and then all at once. No run may panic, get stuck or violate a
/// guarantee.
pub fn assert_extreme_settings_safe(lab: &'static dyn Lab) {
    let holds = |set: &[&str], length: u64| {
        let mut run = high_chaos_run(lab);
        run.end = Time::millis(length);
        set.iter().for_each(|set| run.parameters.assign(set).unwrap());
        let result = sweep::execute_with_seed(&run, 3);
        let problems: Vec<_> =
            result.violations.iter().map(|v| format!("{} {}", v.sentence, v.replay)).collect();
        assert!(problems.is_empty(), "{set:?}: {}", problems.join("\n"));
    };
    let specs = || lab.parameters().iter().filter(|parameter| !parameter.pothole);
    for end in specs().flat_map(boundary_value_assignments) {
        holds(&[&end], select_by_test_depth(1_000, 4_000));
    }
    let all: Vec<Vec<String>> = specs().map(boundary_value_assignments).collect();
    for pick in [0, 1] {
        let set: Vec<&str> = all.iter().map(|ends| ends[pick.min(ends.len() - 1)].as_str()).collect();
        holds(&set, select_by_test_depth(100, 400));
    }
    let still = [
        "latency_min=0s",
        "latency_max=0s",
        "sync_min=0s",
        "sync_max=0s",
        "processing_time=0s",
        "think_time=1ms",
    ];
    let known = |set: &&str| lab.parameters().iter().any(|it| set.split('=').next() == Some(it.id));
    let still: Vec<&str> = still.into_iter().filter(known).collect();
    holds(&still, select_by_test_depth(100, 1_000));
}

// --- optional parts ---

/// Checks the lab's two teaching aids, if it has them. They are the [rule card](crate::rule_cards::check_rule_card), a pseudocode
/// summary of the protocol, and the [whiteboard](crate::whiteboards::check_whiteboard), a diagram of its state.
pub fn check_rule_card_and_whiteboard(lab: &'static dyn Lab, golden_folder: GoldenFilesFolder) {
    if !lab.card().is_empty() {
        crate::rule_cards::check_rule_card(lab);
    }
    if lab.has_whiteboard() {
        crate::whiteboards::check_whiteboard(lab, golden_folder);
    }
}
