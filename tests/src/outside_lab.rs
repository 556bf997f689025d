//! Code that was written outside the workspace against an earlier release must compile unchanged and give the same results.

#![allow(dead_code, deprecated, reason = "the included files must stay as they were released")]

mod second_release {
    include!("../released/81bbf7f/outside-lab.rs");

    pub(super) static SHARED: &dyn sim::Lab = &LAB;
}

#[rustfmt::skip]
#[path = "../released/15d1688/outside-lab.rs"]
mod third_release;

static THIRD: sim::LabOf<third_release::Backup> = sim::LabOf::new();

/// The hash of a run with random faults, in which a client must see a stale read.
fn hash_of_stale_read(lab: &'static dyn sim::Lab) -> String {
    let mut run = run::Run::new(lab);
    run.chaos = sim::chaos::ChaosLevel::High;
    let violations = run::sweep::execute_with_seed(&run, 0).violations;
    assert_eq!(violations.first().and_then(|violation| violation.guarantee), Some("linearizable"));
    run::execute_run(&run.with_seed(0)).trace_hash
}

/// The runs' faults overlap, so these are their hashes since each fault has had its own lifetime.
#[test]
fn outside_labs_find_a_stale_read() {
    assert_eq!([second_release::SHARED, &THIRD].map(hash_of_stale_read), ["36451d4728436885"; 2]);
}
