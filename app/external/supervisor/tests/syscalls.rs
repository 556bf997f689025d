//! Each area of the kernel's interface behaves as usual, in virtual time. `probe.c` holds most of the assertions.

use std::collections::BTreeSet;

use supervisor::{ClockReadings, Error, LaunchConfig, Process, ProcessExit, StepOutput};

use crate::cluster::{SECOND, clocks};
use crate::toolchains;

pub fn probe(name: &str, seed: u64) -> LaunchConfig {
    LaunchConfig { args: vec![name.into()], ..LaunchConfig::new(toolchains::probe(), seed) }
}

/// Gives the program `input`, follows its alarms until it has none, and returns all of its output as one step.
pub fn run(launch: &LaunchConfig, mut input: Option<&str>) -> Result<StepOutput, Error> {
    let mut process = Process::spawn(launch)?;
    let mut total = StepOutput { next_wakeup_ns: Some(0), ..StepOutput::default() };
    while let Some(time) = total.next_wakeup_ns {
        let step = process.step(clocks(time), input.take())?;
        total = StepOutput {
            stdout_lines: [total.stdout_lines, step.stdout_lines].concat(),
            stderr: total.stderr + &step.stderr,
            ..step
        };
    }
    Ok(total)
}

/// Runs a probe twice, checks that it succeeds with the same output, and returns its lines.
fn repeatable_output(name: &str, seed: u64) -> Vec<String> {
    let [first, second] = [(); 2].map(|()| run(&probe(name, seed), None).unwrap());
    assert_eq!(first.exit, Some(ProcessExit::Code(0)), "{name}, seed {seed}: {}", first.stderr);
    assert_eq!(first, second, "{name}, seed {seed}");
    first.stdout_lines
}

#[testkit::needs(deep, "cc")]
#[test]
fn waits_signals_and_child_processes_work_in_any_thread_order() {
    for name in ["timeouts", "descriptors", "signals", "processes", "bad_addresses"] {
        for seed in 0..10 {
            repeatable_output(name, seed);
        }
    }
}

#[testkit::needs(deep, "cc")]
#[test]
fn every_source_of_randomness_depends_on_the_seed() {
    let [first, second] = [1, 2].map(|seed| repeatable_output("entropy", seed));
    assert_eq!(first.len(), 6);
    for (first, second) in first.iter().zip(&second) {
        assert_ne!(first, second);
    }
}

#[testkit::needs(deep, "cc")]
#[test]
fn the_machine_has_four_cpus_and_fixed_addresses() {
    assert_eq!(repeatable_output("machine", 1)[..2], ["4", "0"]);
}

#[testkit::needs(deep, "cc")]
#[test]
fn the_seed_chooses_the_thread_order() {
    let orders: BTreeSet<_> = (0..10).map(|seed| repeatable_output("race", seed)).collect();
    assert!(orders.len() > 5, "{orders:?}");
}

#[testkit::needs(deep, "cc")]
#[test]
fn reopened_and_duplicated_streams_carry_a_line_larger_than_a_pipe() {
    let line = "milk, tea; ".repeat(30_000);
    let step = run(&probe("echo", 1), Some(&line)).unwrap();
    assert!(step.stdout_lines == [line]);
    assert_eq!((step.stderr.as_str(), step.exit), ("started\n", None));
}

#[testkit::needs(deep, "cc")]
#[test]
fn the_wall_clock_follows_the_caller_from_any_thread() {
    let mut process = Process::spawn(&probe("print_wall_clock", 1)).unwrap();
    let mut read = |monotonic_ns, wall_ns| {
        process.step(ClockReadings { monotonic_ns, wall_ns }, Some("")).unwrap().stdout_lines
    };
    assert_eq!(read(0, 900 * SECOND), ["900"]);
    assert_eq!(
        std::thread::scope(|scope| scope.spawn(|| read(SECOND, 500 * SECOND)).join().unwrap()),
        ["500"]
    );
}

#[testkit::needs(deep, "cc")]
#[test]
fn time_passes_for_a_thread_that_polls_the_clock() {
    assert!(repeatable_output("poll_for_a_second", 1).is_empty());
}

#[testkit::needs(deep, "cc")]
#[test]
fn a_line_may_span_steps_or_end_with_the_program() {
    assert_eq!(repeatable_output("split_line", 1), ["milk tea", "end"]);
}

#[testkit::needs(deep, "cc")]
#[test]
fn a_crash_is_reported_by_every_later_step() {
    let mut process = Process::spawn(&probe("crash", 1)).unwrap();
    for time in [0, SECOND] {
        assert_eq!(process.step(clocks(time), Some("milk")).unwrap().exit, Some(ProcessExit::Signal(11)));
    }
}
