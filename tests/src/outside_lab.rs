//! A lab that was written outside the workspace against release 81bbf7f must compile unchanged and give the same results.

#![allow(dead_code, deprecated, reason = "the included file must stay as it was released")]

include!("../released/81bbf7f/outside-lab.rs");

#[test]
fn outside_lab_finds_stale_read() {
    let mut run = run::Run::new(&LAB);
    run.chaos = sim::chaos::ChaosLevel::High;
    let violations = run::sweep::execute_with_seed(&run, 0).violations;
    assert_eq!(violations.first().and_then(|violation| violation.guarantee), Some("linearizable"));
    // The run's faults overlap, so this is its hash since each fault has had its own lifetime.
    assert_eq!(run::execute_run(&run.with_seed(0)).trace_hash, "36451d4728436885");
}
