//! The debugger, errors and coverage in a program of several files.

use super::{N1, answer, play_program};
use run::debug::{SourceLine, Stepper, line_runs};
use run::report::RunExecution;
use run::search::failure_search::CoverageReport;
use run::{Playback, Run};

const PROGRAM: &str = r#"# ==> kv.py <==
from node import Node
LIMIT = 100

# ==> node.py <==
from potholes import *
import store

class Node:
    def start(self, disk):
        self.data = {}

    def request(self, r):
        store.apply(self.data, r)
        reply(r)

async def send():
    pass

# ==> store.py <==
from rules import check as is_allowed
LIMIT = 5

def apply(data, r):
    if r["type"] == "read":
        raise KeyError("read")
    data[r["key"]] = r["value"]
    send("n2", {"type": "note"})

@invariant
def small(cluster):
    assert all(map(is_allowed, cluster.values()))

# ==> rules.py (supplied) <==
def check(node):
    return 9 not in node.data.values()

def unused():
    return 1
"#;

fn line(code: &str) -> SourceLine {
    SourceLine::new(PROGRAM.lines().position(|line| line.trim() == code).unwrap() as u32 + 1)
}

fn play(commands: &[&str]) -> Playback {
    play_program(PROGRAM, &[], commands)
}

fn first_violation(playback: &Playback) -> String {
    playback.trace().violations[0].sentence.to_string()
}

#[test]
fn steps_and_conditions_follow_a_call_into_another_file() {
    let playback = play(&["100ms write c1 1 3", "300ms write c1 1 7"]);
    let (call, write) = (line("store.apply(self.data, r)"), line(r#"data[r["key"]] = r["value"]"#));
    // The condition sees the `LIMIT` of its own file.
    let found = answer(&playback, line_runs(write, None, Some("r['value'] > LIMIT"))).unwrap();
    let [run] = &found.runs[..] else { panic!("{found:?}") };
    let stepper = Stepper::new(&playback, run.position.event).unwrap();
    let lines = Vec::from_iter(stepper.execution().steps.iter().map(|step| step.at));
    assert_eq!(lines[..3], [call, line(r#"if r["type"] == "read":"#), write]);
    assert!(stepper.why_skipped(line(r#"raise KeyError("read")"#)).is_some());
    assert_eq!(answer(&playback, line_runs(line("self.data = {}"), Some(N1), None)).unwrap().runs.len(), 1);
}

#[test]
fn errors_and_invariants_name_their_files() {
    let playback = play(&["100ms read c1 1"]);
    let error = "line 6 of store.py: KeyError: 'read' (in apply, called from request at line 9 of node.py)";
    assert!(first_violation(&playback).ends_with(error), "{}", first_violation(&playback));
    let violation = first_violation(&play(&["100ms write c1 1 9"]));
    assert!(violation.contains("small (line 12 of store.py)"), "{violation}");
    let broken = play_program(&PROGRAM.replace("LIMIT = 5", "LIMIT ="), &[], &[]);
    assert!(
        first_violation(&broken).contains("line 2 of store.py: SyntaxError"),
        "{}",
        first_violation(&broken)
    );
}

#[test]
fn coverage_is_reported_by_file_and_spares_supplied_ones() {
    let run: Run = play(&["100ms write c1 1 3"]).run().clone();
    let mut execution = RunExecution::new(&run);
    while !execution.poll_run_ended(u64::MAX) {}
    let report = CoverageReport::new(&run, execution.coverage());
    let json = serde_json::to_value(&report).unwrap();
    let last = json["never_ran"].as_array().unwrap().last().unwrap();
    assert_eq!(*last, serde_json::json!({ "first_line": 6, "last_line": 6, "file": "store.py" }));
    assert_eq!(serde_json::from_value::<CoverageReport>(json).unwrap().to_string(), report.to_string());
    assert_eq!(report.never_ran.unwrap().last().unwrap().first_line, line(r#"raise KeyError("read")"#).line);
}
