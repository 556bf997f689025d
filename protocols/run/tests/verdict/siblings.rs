//! Tests that Dynamo's history is checked as a multi-value register.

use run::report::RunExecution;
use run::verdict::live_checker::LiveVerdict;
use run::{Run, report};
use sim::Time;
use sim::command::parse_timed_command;

fn verdict(set: &[&str], commands: &[&str]) -> LiveVerdict {
    let mut run = Run::new(catalog::lab("dynamo").unwrap());
    run.end = Time::millis(4_000);
    for assignment in ["load=off"].iter().chain(set) {
        run.parameters.assign(assignment).unwrap();
    }
    run.commands = commands.iter().map(|text| parse_timed_command(text).unwrap()).collect();
    let mut execution = RunExecution::new(&run);
    while !execution.poll_run_ended(1_000_000) {}
    while !execution.poll_checkers_done(report::DEFAULT_CHECKER_STEP_BUDGET) {}
    execution.main_guarantee_verdict()
}

#[test]
fn concurrent_siblings_are_linearizable() {
    let both = ["1s put c1 list=corn", "2s put c2 list=figs", "3s get c3 list"];
    assert_eq!(verdict(&[], &both), LiveVerdict::Holds { answered: 3, open: 0 });
    // If two clients write the same value, each later write replaces only its own client's version.
    let same = ["0.5s put c1 list=corn", "1s put c2 list=corn", "2s put c1 list=figs", "3s get c3 list"];
    assert_eq!(verdict(&[], &same), LiveVerdict::Holds { answered: 4, open: 0 });
}

#[test]
fn a_read_that_misses_an_acknowledged_write_is_a_violation() {
    let stale = [
        "0.5s put c1 list=corn",
        "1s partition n1 n2 | n3 n4 n5",
        "1.5s put c1 list=figs to n1",
        "3s get c2 list to n5",
    ];
    let verdict = verdict(&[], &stale);
    assert!(matches!(verdict, LiveVerdict::Broken { .. }), "{verdict:?}");
}
