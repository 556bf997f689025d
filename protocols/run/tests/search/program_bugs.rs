//! The search, measured against known one-line bugs in Raft and Multi-Paxos programs (`protocols/programs/yours/tests/bugs`).

use run::Run;
use run::search::failure_search::{FailureSearch, SearchGoal, run_until_violation};
use sim::command::parse_timed_command;
use sim::lab::code::Language;
use sim::{ProgramSource, Span, Time};
use testkit::pick_by_test_depth;

const LANGUAGES: [Language; 2] = [Language::Rhai, Language::Python];
/// A second Raft, whose leaders append a no-op and whose heartbeats carry entries.
const OTHER_RAFT: &str = "data/raft.rhai";

/// The default budget of `potholes break` for a program, in events.
const BUDGET: u64 = 10_000_000;

/// The one bug that the search finds too seldom to test. It needs five nodes, three leaders and a reply that is delayed
/// across two elections.
const HARDEST: &str = "stale-append-reply";

/// Reads a file from the tests of the `yours` lab.
fn read(path: &str) -> String {
    std::fs::read_to_string(format!("{}/../programs/yours/tests/{path}", env!("CARGO_MANIFEST_DIR"))).unwrap()
}

/// One block of `bugs.txt`, in one language.
struct Bug(String, Language);

impl Bug {
    fn all() -> Vec<Bug> {
        let in_both = |block: &str| LANGUAGES.map(|language| Bug(block.to_owned(), language));
        read("bugs/bugs.txt").split("\n\n").flat_map(in_both).collect()
    }

    fn name(&self) -> String {
        format!("{}.{}", self.value("bug"), self.1.extension())
    }

    fn values(&self, key: &'static str) -> impl Iterator<Item = &str> {
        self.0.lines().filter_map(move |line| Some(line.strip_prefix(key)?.strip_prefix(':')?.trim()))
    }

    fn value(&self, key: &'static str) -> &str {
        self.values(key).next().unwrap_or_else(|| panic!("no “{key}” in {}", self.0))
    }

    /// A run of the correct program, and one of the buggy program.
    fn runs(&self) -> [Run; 2] {
        let program = &read(&format!("bugs/{}.{}", self.value("program"), self.1.extension()));
        let (correct, buggy) = match self.1 {
            Language::Rhai | Language::Sql => (self.value("correct"), self.value("buggy")),
            Language::Python => (self.value("correct in Python"), self.value("buggy in Python")),
        };
        assert_eq!(program.matches(correct).count(), 1, "{}", self.name());
        [program, &program.replace(correct, buggy)].map(|text| {
            let mut run = key_value_store(text);
            self.values("set").for_each(|setting| run.parameters.assign(setting).unwrap());
            run
        })
    }
}

fn key_value_store(program: &str) -> Run {
    let mut run = Run::new(catalog::lab("yours").unwrap());
    run.parameters.assign("workload=lin-kv").unwrap();
    run.parameters.set_code(Some(ProgramSource::new(program)));
    run
}

fn scripted<'a>(mut run: Run, length: Span, script: impl Iterator<Item = &'a str>) -> Run {
    run.parameters.assign("load=off").unwrap();
    run.end = Time::ZERO + length;
    run.commands = script.map(|line| parse_timed_command(line).unwrap()).collect();
    run.update_command_names();
    run
}

/// Searches until the first failure, or for this many events.
fn search(run: &Run, events: u64) -> FailureSearch {
    let mut chase = FailureSearch::new(run, SearchGoal::AnyViolation);
    while chase.smallest_failure().is_none() && chase.total_runs_and_events().1 < events {
        chase.advance_and_check_done(u64::MAX);
    }
    chase
}

/// [`OTHER_RAFT`], with a leader that commits entries from earlier terms by counting replicas.
fn other_raft_with_figure_8_bug() -> Run {
    let buggy = read(OTHER_RAFT).replace(" && this.log[n].term == this.term {", " {");
    key_value_store(&buggy.replace("this.log.push(#{ term: this.term, op: () });", ""))
}

#[test]
fn each_bug_is_proved_by_a_script_that_the_correct_program_survives() {
    let bugs = Bug::all();
    assert!(bugs.len() >= 2 * 22);
    for bug in bugs {
        let length = bug.value("for").parse().unwrap();
        let [correct, buggy] = bug.runs().map(|run| {
            run_until_violation(&scripted(run, length, bug.values("at")), SearchGoal::AnyViolation).0
        });
        assert_eq!(correct, None, "{}", bug.name());
        let violated = buggy.map(|broken| broken.goal.guarantee_id(catalog::lab("yours").unwrap()));
        assert_eq!(violated, Some(bug.value("violates")), "{}", bug.name());
    }
}

#[test]
fn figure_8_is_proved_by_a_script_in_the_other_raft() {
    let script = read("bugs/figure-8.txt");
    let run = scripted(other_raft_with_figure_8_bug(), Span::secs(2), script.lines());
    assert_eq!(
        run_until_violation(&run, SearchGoal::AnyViolation).0.unwrap().goal,
        SearchGoal::Guarantee("linearizable")
    );
}

#[testkit::needs(deep)]
#[test]
fn the_search_finds_and_shrinks_figure_8() {
    let mut chase = search(&other_raft_with_figure_8_bug(), BUDGET);
    assert!(chase.try_start_shrinking());
    while !chase.advance_and_check_done(u64::MAX) {}
    let (run, broken, made) = chase.smallest_failure().unwrap();
    assert_eq!(broken.goal, SearchGoal::Guarantee("linearizable"));
    assert!(made.after < made.before / 2, "{made:?}");
    assert_eq!(run_until_violation(&run, broken.goal).0, Some(broken));
}

#[test]
fn the_tests_use_the_default_budget() {
    let default = run::search::failure_search::SearchBudget::default_for(&other_raft_with_figure_8_bug());
    assert_eq!(default, run::search::failure_search::SearchBudget::Events(BUDGET));
}

/// The quick tests replay each bug's script, and search only [`TWO_STEP_CHECKPOINT`].
#[testkit::needs(deep)]
#[test]
fn the_search_finds_the_bugs() {
    for bug in Bug::all().into_iter().filter(|bug| bug.value("bug") != HARDEST) {
        let [_, buggy] = bug.runs();
        assert!(search(&buggy, BUDGET).smallest_failure().is_some(), "{}", bug.name());
    }
}

#[test]
fn the_search_finds_nothing_in_correct_programs() {
    for program in ["bugs/raft.rhai", "bugs/paxos.rhai", "bugs/raft.py", "bugs/paxos.py", OTHER_RAFT] {
        let mut run = key_value_store(&read(program));
        run.end = Time::millis(8_000);
        assert_eq!(search(&run, pick_by_test_depth(5_000, 500_000)).smallest_failure(), None, "{program}");
    }
}

/// A counter for one node, which adds its journal twice if it crashes between the two writes of a checkpoint.
const TWO_STEP_CHECKPOINT: &str = r#"from potholes import *

class Node:
    def start(self, disk):
        self.total, self.latest = disk.get("checkpoint", [0, {}])
        for r in disk.get("journal", []):
            self.apply(r)
        set_timer("checkpoint", 500)

    def apply(self, r):
        self.total += r["delta"]
        self.latest[r["src"]] = r["msg_id"]

    def request(self, r):
        if r["type"] == "read":
            reply(r, {"value": self.total})
        elif r["msg_id"] > self.latest.get(r["src"], -1):
            self.apply(r)
            disk_append("journal", r)
            flush()
            reply(r)

    def timer(self, name):
        write("checkpoint", [self.total, self.latest])
        disk_truncate("journal", 0)
        flush()
        set_timer("checkpoint", 500)
"#;

#[test]
fn a_crash_between_two_writes_is_found_shrunk_on_one_node_and_explained() {
    let mut base = Run::new(catalog::lab("yours").unwrap());
    base.parameters.assign("nodes=1").unwrap();
    base.parameters.set_code(Some(ProgramSource::new(TWO_STEP_CHECKPOINT)));
    let mut chase = search(&base, 100_000);
    assert!(chase.try_start_shrinking());
    while !chase.advance_and_check_done(u64::MAX) {}
    let (run, ..) = chase.smallest_failure().unwrap();
    assert_eq!(run.parameters.get_integer("nodes"), 1);
    assert!(run.commands.iter().any(|it| matches!(it.command, sim::Command::Crash { keep: Some(1..), .. })));

    let mut execution = run::report::RunExecution::new(&run);
    execution.poll_run_ended(u64::MAX);
    while !execution.poll_checkers_done(1_000_000) {}
    let story = run::story::Story::tell(&run, execution.harm().unwrap());
    for part in ["timer(“checkpoint”)", "unsynced writes reached the disk"] {
        assert!(story.steps.iter().any(|it| it.text.contains(part)), "{part}: {:#?}", story.steps);
    }
}
