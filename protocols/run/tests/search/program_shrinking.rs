//! What shrinking a program's failure achieves, and what it costs in events.

use run::Run;
use run::search::failure_search::{FailureSearch, ProgramShrinker, SearchGoal, run_until_violation};
use sim::command::parse_timed_command;
use sim::{ProgramSource, Time};

/// An echo server that raises an exception unless `condition` holds.
fn echo_server(condition: &str) -> Run {
    let program = format!(
        "class Node:
    def start(self, disk):
        self.count = 0
    def request(self, r):
        self.count += 1
        assert {condition}
        reply(r, {{'echo': r['echo']}})
"
    );
    let mut run = Run::new(catalog::lab("yours").unwrap());
    for setting in ["workload=echo", "nodes=1", "clients=1"] {
        run.parameters.assign(setting).unwrap();
    }
    run.parameters.set_code(Some(ProgramSource::new(&program)));
    run
}

/// Adds a long outage and a clock step, followed by a burst of requests.
fn with_burst(mut run: Run, requests: u64) -> Run {
    let faults = ["1s crash n1", "200s restart n1", "210s clock n1 step +5s"].map(str::to_owned);
    let burst = (0..requests).map(|number| format!("{}ms echo c1 v{number}", 300_000 + 100 * number));
    run.commands = faults.into_iter().chain(burst).map(|line| parse_timed_command(&line).unwrap()).collect();
    run.parameters.assign("load=off").unwrap();
    run.end = Time::millis(400_000);
    run
}

/// Shrinks in slices of `events`. Returns the result and its cost.
fn shrink(run: &Run, events: u64) -> (Run, u64) {
    let violation = run_until_violation(run, SearchGoal::AnyViolation).0.unwrap();
    let mut shrinker = ProgramShrinker::new((run.clone(), violation), Vec::new(), 0);
    while !shrinker.advance_and_check_done(events) {}
    let (small, violation, _) = shrinker.smallest_failure();
    assert_eq!(run_until_violation(&small, violation.goal).0, Some(violation));
    (small, shrinker.events_used())
}

#[test]
fn an_exception_in_the_first_run_needs_almost_no_work() {
    let mut search = FailureSearch::new(&echo_server("False"), SearchGoal::AnyViolation);
    while !search.advance_and_check_done(u64::MAX) {}
    assert_eq!((search.total_runs_and_events().0, search.smallest_failure().unwrap().2.after), (1, 1));
    assert!((1..2_000).contains(&search.shrinking_event_count()), "{}", search.shrinking_event_count());
}

#[test]
fn an_outage_and_a_burst_shrink_alike_in_slices_of_any_size() {
    let run = with_burst(echo_server("self.count < 3 or r['echo'] != 'v99'"), 100);
    let (small, events) = shrink(&run, u64::MAX);
    assert!(small.commands.len() == 3 && small.end < Time::millis(2_000), "{small:?}");
    assert!(events < 10_000, "{events}");
    assert_eq!(shrink(&run, 7), (small, events));
}

#[test]
fn the_budget_ends_the_shrinking_of_a_failure_that_needs_every_request() {
    let (small, events) = shrink(&with_burst(echo_server("self.count < 100"), 100), u64::MAX);
    assert_eq!(small.commands.len(), 100);
    assert!((30_000..70_000).contains(&events), "{events}");
}
