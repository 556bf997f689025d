//! A search that passes says which faults it injected and which lines never ran.

use run::Run;
use run::report::RunExecution;
use run::search::failure_search::{
    CoverageReport, FailureSearch, LineRange, SearchBudget, SearchCoordinator, SearchWorker,
};
use sim::trace::coverage::Coverage;
use sim::{ProgramSource, Time};

/// In both programs, a comment marks the lines that cannot run, and those that only a restart runs.
const PYTHON: &str = r#"
def initial():
    """Runs only at the top level."""
    match 0:
        case _:
            while (
                len("a")
            ):
                return 0

ZERO = initial()

@invariant
def counts_up(cluster):
    for node in cluster.values():
        if node.starts < ZERO:
            return False  # dead

class Node:
    def start(self, disk):
        self.starts = ZERO
        if "starts" in disk:
            self.starts = disk["starts"]  # recovery
        write("starts", self.starts + 1)
        flush()

    async def request(self, r: dict) -> None:
        await sleep(1)
        if r["type"] == "echo":
            reply(r, {"echo": r["echo"]})
        else:
            log(wall_clock())  # dead
            reply(r)  # dead
"#;
const RHAI: &str = r#"
fn initial() {
    1
        - 1
}
const ZERO = initial();
fn invariant_counts_up(cluster) {
    for node in cluster.values() {
        if node.starts < ZERO {
            return false; // dead
        }
    }
}
fn start(disk) {
    this.starts = ZERO;
    if "starts" in disk {
        this.starts = disk.starts; // recovery
    }
    write("starts", this.starts + 1);
    flush();
}
fn request(r) {
    switch r.type {
        "echo" => reply(r, #{ echo: r.echo }),
        _ => log(wall_clock()), // dead
    }
}
"#;

fn echo(program: &str, commands: &[&str]) -> Run {
    let mut run = Run::new(catalog::lab("yours").unwrap());
    for setting in ["workload=echo", "nodes=2", "clients=2"] {
        run.parameters.assign(setting).unwrap();
    }
    run.parameters.set_code(Some(ProgramSource::new(program)));
    run.commands = commands.iter().map(|it| sim::command::parse_timed_command(it).unwrap()).collect();
    run.end = Time::millis(3_000);
    run
}

fn coverage_of(run: &Run) -> Coverage {
    let mut execution = RunExecution::new(run);
    while !execution.poll_run_ended(u64::MAX) {}
    execution.coverage().clone()
}

fn assert_never_ran(run: &Run, coverage: &Coverage, comments: &[&str]) {
    let ranges = CoverageReport::new(run, coverage).never_ran.unwrap();
    let lines = (1..).zip(run.parameters.code().unwrap().text().lines());
    let marked = lines.filter(|(_, line)| comments.iter().any(|comment| line.ends_with(comment)));
    let expected: Vec<u32> = marked.map(|(number, _)| number).collect();
    assert_eq!(Vec::from_iter(ranges.iter().flat_map(|it| it.first_line..=it.last_line)), expected);
}

fn search(run: &Run, worker_count: usize) -> Coverage {
    let search = FailureSearch::for_challenge(run, SearchBudget::Tests(testkit::pick_by_test_depth(2, 5)));
    let mut coordinator = SearchCoordinator::new(search, worker_count);
    let mut workers = Vec::from_iter((0..worker_count).map(|_| SearchWorker::default()));
    while !coordinator.search.is_done() {
        for (worker, message) in coordinator.take_messages() {
            if let Some(response) = workers[worker].handle(&message, catalog::LABS).unwrap() {
                coordinator.receive(worker, Some(&response));
            }
        }
        coordinator.advance_and_check_idle(u64::MAX);
    }
    assert!(coordinator.search.has_passed());
    coordinator.search.coverage().clone()
}

#[test]
fn a_search_reaches_recovery_but_not_dead_code_with_or_without_workers() {
    for program in [PYTHON, RHAI] {
        let run = echo(program, &[]);
        assert_never_ran(&run, &coverage_of(&run), &["dead", "recovery"]);
        let alone = search(&run, 0);
        assert_never_ran(&run, &alone, &["dead"]);
        assert_eq!(search(&run, 2), alone);
    }
}

#[test]
fn only_faults_that_take_effect_are_listed() {
    for (command, expected) in [
        ("1s crash n1", "crash"),
        ("1s partition n1", "partition"),
        ("1s pause n1", "pause"),
        ("1s clock n1 step +1s", "clock-step"),
        ("1s disk n1 wipe", "wiped-disk"),
        ("1s link c1 loss 100%", "loss"),
        ("1s link c1 duplicate 100% reorder 100% delay 5ms", "duplication reordering delay"),
        // The nodes have no leader, and never talk to each other.
        ("1s crash @leader", ""),
        ("1s link n1→n2 loss 100%", ""),
        ("1s fire c1 think", ""),
    ] {
        let run = echo(RHAI, &[command]);
        assert_eq!(CoverageReport::new(&run, &coverage_of(&run)).faults.join(" "), expected, "{command}");
    }
}

#[test]
fn reading_the_wall_clock_is_noticed_but_logging_is_not() {
    let python =
        |call| format!("import logging, time\nclass Node:\n    def request(self, r):\n        {call}\n");
    for (program, expected) in [
        (python("wall_clock()"), true),
        (python("time.time()"), true),
        (python("logging.warning(now())"), false),
        ("fn request(r) { wall_clock(); }".to_owned(), true),
        (RHAI.to_owned(), false),
    ] {
        assert_eq!(coverage_of(&echo(&program, &[])).has_read_wall_clock, expected, "{program}");
    }
}

#[test]
fn a_textbook_algorithm_has_lines_and_a_lab_in_rust_has_none() {
    for (lab, has_lines) in [("causal-broadcast", true), ("raft", false)] {
        let mut run = Run::new(catalog::lab(lab).unwrap());
        run.end = Time::millis(100);
        assert_eq!(CoverageReport::new(&run, &coverage_of(&run)).never_ran.is_some(), has_lines);
    }
}

#[test]
fn a_long_list_of_lines_is_cut_short() {
    let ranges = (1..=14).map(|tens| LineRange {
        first_line: 10 * tens,
        last_line: 10 * tens + 1,
        ..LineRange::default()
    });
    let text = CoverageReport { faults: Vec::new(), never_ran: Some(ranges.collect()) }.to_string();
    assert!(text.contains("120–121 and 4 others never ran"), "{text}");
}
