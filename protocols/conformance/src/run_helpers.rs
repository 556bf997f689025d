//! Helpers for tests that set up a run from a few strings, simulate it to the end and inspect the violations.

use run::search::sweep;
use run::verdict::live_checker::LiveChecker;
use run::{LiveVerdict, Run};
use sim::command::chaos::ChaosLevel;
use sim::lab::{InvariantMode, RunSetup, StopReason};
use sim::trace::TraceRecorder;
use sim::{EventId, Lab, Parameters, RunPosition, Simulation, Time, TimedCommand, Trace};
use std::collections::BTreeSet;

use crate::parallel::run_seeds_in_parallel;
use crate::test_depth::select_by_test_depth;

/// A finished run: its final state and its trace.
pub struct FinishedRun {
    pub lab: &'static dyn Lab,
    /// The simulation, stopped at the end of the run.
    pub simulation: Box<dyn Simulation>,
    pub trace: Trace,
}

/// The lab's default parameters, changed by assignments such as `nodes=3`.
pub fn parameters_with_overrides(lab: &dyn Lab, assignments: &[&str]) -> Parameters {
    let mut parameters = Parameters::defaults(lab.parameters()).with_names(lab.names());
    for assignment in assignments {
        parameters.assign(assignment).unwrap();
    }
    parameters
}

/// Builds the inputs of a run. Commands start with their time, as in `1.5s partition n1 | n2 n3`.
pub fn build_run_setup(
    lab: &dyn Lab,
    seed: u64,
    chaos: ChaosLevel,
    end: Time,
    assignments: &[&str],
    commands: &[&str],
) -> RunSetup {
    let parameters = parameters_with_overrides(lab, assignments);
    let timed = commands.iter().map(|text| {
        let timed: TimedCommand =
            sim::command::parse_timed_command(text).unwrap_or_else(|e| panic!("{text}: {e}"));
        lab.check(&timed.command, &parameters).unwrap_or_else(|e| panic!("{text}: {e}"));
        timed
    });
    let mut timed: Vec<TimedCommand> = timed.collect();
    timed.sort_by_key(|timed| timed.at);
    RunSetup { parameters, seed, chaos, end, commands: timed.into() }
}

/// Simulates a run until `setup.end`, and returns its final state and its trace.
pub fn run_to_end(lab: &'static dyn Lab, setup: RunSetup) -> FinishedRun {
    let end = setup.end;
    let mut simulation = lab.start(setup);
    let mut trace = Trace::default();
    let stop =
        simulation.advance(RunPosition::end_of(end), u64::MAX, &mut TraceRecorder::for_trace(&mut trace));
    assert!(matches!(stop, StopReason::ReachedTargetTime | StopReason::NoMoreEvents), "{stop:?}");
    FinishedRun { lab, simulation, trace }
}

/// Checks the history of client operations against the lab's main guarantee, which is the first one that can be checked from a
/// history. Returns text such as `linearizable`, `not linearizable` or `not decided`.
pub fn main_guarantee_verdict_text(running: &dyn Simulation, lab: &'static dyn Lab, trace: &Trace) -> String {
    let mut live = LiveChecker::new(lab, &running.setup().parameters);
    live.feed_new_history_steps(trace);
    live.poll_for_new_result(5_000_000);
    match live.main_guarantee_verdict(trace, EventId(u64::MAX)) {
        LiveVerdict::Holds { .. } => live.main().name().to_owned(),
        LiveVerdict::Broken { .. } => format!("not {}", live.main().name()),
        LiveVerdict::NotDecided { .. } => "not decided".to_owned(),
    }
}

impl FinishedRun {
    pub fn main_guarantee_verdict(&self) -> String {
        main_guarantee_verdict_text(&*self.simulation, self.lab, &self.trace)
    }

    /// The ID of each violated invariant, with the time and description of the violation.
    pub fn violations(&self) -> Vec<(&'static str, String)> {
        let named = |v: &sim::trace::Violation| {
            (self.lab.invariants()[v.invariant].name, format!("{} {}", v.at, v.sentence))
        };
        self.trace.violations.iter().map(named).collect()
    }

    /// The IDs of the coverage goals that were reached.
    pub fn reached_coverage_goals(&self) -> BTreeSet<&'static str> {
        let standings = self.simulation.standings().iter().zip(self.lab.invariants());
        let reached = standings.filter(|(s, i)| i.mode == InvariantMode::Sometimes && s.reached.is_some());
        reached.map(|(_, invariant)| invariant.name).collect()
    }

    /// Asserts that the monitor, which checks invariants during the run, missed no violation that is visible in the final state.
    /// `seed` is used only in the failure message.
    pub fn assert_monitor_reported_all_violations(&self, seed: u64) {
        for (name, sentence) in self.simulation.scan() {
            let known = self.trace.violations.iter().any(|v| self.lab.invariants()[v.invariant].name == name);
            assert!(known, "seed {seed}: only the scan saw that {sentence}");
        }
    }
}

/// Simulates `run` with `seed`, and returns the ID of each property that was violated. That is the ID of the guarantee if the
/// violation names one, and otherwise the ID of the invariant.
pub fn violated_guarantees(run: &Run, seed: u64) -> BTreeSet<&'static str> {
    sweep::execute_with_seed(run, seed)
        .violations
        .iter()
        .filter_map(|violation| violation.guarantee.or(violation.invariant))
        .collect()
}

/// Simulates `run` with `seed`, and returns whether the guarantee with ID `guarantee` held. The lab need not promise that
/// guarantee under the run's settings. Returns `None` if it was not checked, or if the check was inconclusive.
pub fn guarantee_held_with_seed(run: &Run, seed: u64, guarantee: &str) -> Option<bool> {
    let claims = run::execute_run(&run.with_seed(seed)).claims;
    claims.iter().find(|claim| claim.guarantee == guarantee).and_then(|claim| claim.holds)
}

/// Asserts that no guarantee is violated under high chaos with these settings, and returns the IDs of the coverage goals that
/// were reached. Runs `seed_count` seeds in deep tests, and one in quick tests.
pub fn assert_guarantees_hold_under_chaos(
    lab: &'static dyn Lab,
    seed_count: u64,
    assignments: &[&str],
) -> BTreeSet<&'static str> {
    let mut run = high_chaos_run(lab);
    assignments.iter().for_each(|assignments| run.parameters.assign(assignments).unwrap());
    let mut summary = sweep::SweepSummary::new(&run);
    let mut problems = Vec::new();
    run_seeds_in_parallel(
        select_by_test_depth(1, seed_count),
        |seed| sweep::execute_with_seed(&run, seed),
        |result| {
            summary.add_result(&result);
            problems.extend(result.violations.iter().map(|v| format!("{}\n  {}", v.sentence, v.replay)));
            problems.extend(result.open);
            problems.len() > 3
        },
    );
    assert!(problems.is_empty(), "{}", problems.join("\n"));
    let reached = summary.coverage_goal_counts().into_iter().filter(|(_, seed_count)| *seed_count > 0);
    reached.map(|(name, _)| name).collect()
}

/// Returns the lab's default run with random faults injected at the highest rate. It also applies the lab's settings for faster
/// tests, such as simulated signatures.
pub fn high_chaos_run(lab: &'static dyn Lab) -> Run {
    let mut run = Run::new(lab);
    run.chaos = ChaosLevel::High;
    lab.quick().iter().for_each(|assignments| run.parameters.assign(assignments).unwrap());
    run
}
