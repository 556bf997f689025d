//! An error in an assignment's own code is reported as the teacher's, and a goal needs a real violation.

use lessons::Assignment;
use lessons::assignment::Grader;
use lessons::assignment::audit::lab_errors;
use lessons::assignment::marking::score::{Score, finish};
use run::report::execute_run;
use run::{Playback, Run};
use sim::{ProgramSource, RunPosition};

/// `CLIENT` and `CHECKER` stand for statements, and `TASK` for the header's last lines.
const PING: &str = r#"---
title: Ping
lab: own
for: 2s
TASK
---
```lab
set: nodes=1 clients=1 think_time=100ms
request: ping | {who} pings | The node answers.
safety: pong | Pong | Wrong response | Every response says pong.
```
```workload
from workload import *

class Client:
    def __init__(self, name):
        pass

    def next(self, last):
        CLIENT

class Checker(BaseChecker):
    def completed(self, op):
        CHECKER
```
"#;
const CLIENT: &str = "return 'ping'";
const CHECKER: &str = "if op.ok and op.response['text'] != 'pong': violation('pong', 'not pong')";
const TASKS: [&str; 4] = [
    "survives: 1",
    "test: script | 1 | Pings.\n  require: successes(*, ping) >= 1 | Pings succeed",
    "test: search | 1 | Pings.\n  search: 1k",
    "change: program\ngoal: successes(*, ping) >= 3",
];

fn ping(task: &str, client: &str, checker: &str) -> String {
    PING.replace("TASK", task).replace("CLIENT", client).replace("CHECKER", checker)
}

fn node(statement: &str) -> String {
    format!("class Node:\n    def request(self, r):\n        {statement}\n")
}

fn with_program(text: &str, program: &str) -> (Assignment, Run) {
    let assignment = Assignment::parse("x.md", text).unwrap();
    let mut run = assignment.given.as_ref().unwrap().run.clone();
    run.parameters.set_code(Some(assignment.with_supplied_files(&ProgramSource::new(program)).unwrap()));
    (assignment, run)
}

fn score(text: &str, program: &str) -> Score {
    let (assignment, run) = with_program(text, program);
    assignment.score(&run, RunPosition::START, &finish)
}

/// The lines of `text` that have errors, and those that have warnings.
fn flagged(text: &str) -> [Vec<&str>; 2] {
    let (errors, warnings) = lab_errors::find(&Assignment::parse("x.md", text).unwrap(), text);
    [errors, warnings]
        .map(|all| all.iter().map(|(line, _)| text.lines().nth(line - 1).unwrap().trim()).collect())
}

#[test]
fn an_error_in_the_workload_leaves_a_correct_program_without_a_mark() {
    let correct = node("reply(r, {'text': 'pong'})");
    for task in TASKS {
        assert_eq!(score(&ping(task, CLIENT, CHECKER), &correct).run.done, Some(true), "{task}");
        for (client, checker, line) in [(CLIENT, "op.sucess", 12), ("return last.typ", CHECKER, 8)] {
            let grade = score(&ping(task, client, checker), &correct).run;
            let expected = format!("an error in the assignment, at line {line} of the workload");
            assert!(grade.done.is_none() && grade.why[0].contains(&expected), "{task}: {grade:?}");
        }
    }
}

#[test]
fn a_malformed_response_that_stops_the_checker_does_not_pass() {
    for task in TASKS {
        let grade = score(&ping(task, CLIENT, CHECKER), &node("reply(r, {'txt': 'pong'})")).run;
        assert!(grade.done.is_none() && grade.why[0].contains(r#""txt":"pong""#), "{task}: {grade:?}");
    }
    assert_eq!(
        score(&ping(TASKS[0], CLIENT, CHECKER), &node("reply(r, {'text': 'no'})")).run.done,
        Some(false)
    );
}

#[test]
fn nothing_holds_after_the_checker_has_raised() {
    // The second is raised after the run's last event.
    for checker in ["op.sucess", "pass\n    def tick(self):\n        assert now() < 1500"] {
        let text = ping(TASKS[0], "return None if last else 'ping'", checker)
            .replace("think_time=100ms", "load=off");
        let (_, mut run) = with_program(&text, &node("reply(r)"));
        run.commands.push(run::format::text_format::parse_timed_command("10ms ping c1").unwrap());

        let report = execute_run(&run);
        assert_eq!(report.exit_code(), 3, "{checker}");
        assert!(report.claims.iter().all(|claim| claim.holds.is_none()), "{report:?}");
        assert!(report.invariants.iter().all(|invariant| invariant.holds.is_none()), "{report:?}");

        let mut playback = Playback::new(run.clone());
        playback.jump_to(RunPosition::end_of(run.end));
        assert!(playback.lab_error().is_some_and(|error| error.is_certain), "{checker}");
        playback.jump_to(RunPosition::START);
        assert_eq!(playback.lab_error(), None);
    }
}

#[test]
fn an_error_in_the_workload_is_found_without_a_solution() {
    for mistake in [
        "op.sucess",
        "op.request['typ']",
        "len(op.response)",
        "if op.node == 'n9': violaton('pong', 'never reached')",
        "violation('pnog', 'misspelt')",
    ] {
        assert_eq!(flagged(&ping(TASKS[0], CLIENT, mistake)), [vec![mistake], vec![]]);
    }
    let on_crash = ping(TASKS[0], CLIENT, "pass\n    def crashed(self, node):\n        self.down.add(node)");
    assert_eq!(flagged(&on_crash)[0], ["self.down.add(node)"]);
    assert_eq!(flagged(&ping(TASKS[0], "return 'pnig'", "pass"))[0], ["class Client:"]);
}

#[test]
fn a_checker_that_trusts_a_response_gets_a_warning_unless_the_solution_stops_it() {
    let text = ping(TASKS[0], CLIENT, CHECKER);
    let solved = |field: &str| {
        format!("{text}```solution\n{}```\n", node(&format!("reply(r, {{'{field}': 'pong'}})")))
    };
    assert_eq!(flagged(&text), [vec![], vec![CHECKER]]);
    assert_eq!(flagged(&solved("text")), [vec![], vec![CHECKER]]);
    assert_eq!(flagged(&solved("txt")), [vec![CHECKER], vec![]]);
    assert_eq!(flagged(&text.replace("['text']", ".get('text')")), [[""; 0]; 2]);
}

#[test]
fn an_error_in_a_supplied_file_is_the_teachers_unless_its_caller_may_have_caused_it() {
    let supplying = |statement: &str| {
        format!(
            "---\ntitle: Echo\nlab: yours workload=echo language=python nodes=1\nsurvives: 1\n---\n```program main.py\n{}```\n\
             ```supplied box.py\nclass Box:\n    def open(self, request):\n        {statement}\n```\n",
            node("pass")
        )
    };
    let program = |argument: &str| {
        format!("import box\n{}", node(&format!("reply(r, {{'echo': box.Box().open({argument})}})")))
    };

    let correct = supplying("return request['echo']");
    assert_eq!(score(&correct, &program("r")).run.done, Some(true));
    assert_eq!(score(&correct, &program("{}")).run.done, Some(false));
    assert_eq!(flagged(&correct), [[""; 0]; 2]);

    for mistake in ["return reqest['echo']", "return self.contnets"] {
        let grade = score(&supplying(mistake), &program("r")).run;
        assert!(
            grade.done.is_none() && grade.why[0].contains("assignment, at line 3 of box.py"),
            "{grade:?}"
        );
    }
    assert_eq!(flagged(&supplying("return reqest['echo']"))[0], ["return reqest['echo']"]);
    assert_eq!(flagged(&supplying("pass\nSIZE = 1 // 0"))[0], ["SIZE = 1 // 0"]);
}

#[test]
fn a_pinned_request_neither_breaks_liveness_nor_keeps_it_during_a_fault() {
    let passes = |goal: &str, commands: &[&str]| {
        let text = format!(
            "---\ntitle: T\nlab: raft nodes=3 load=off client_deadline=10s\nfor: 12s\nat: 10ms fire n1 election\n{goal}\n---\n"
        );
        let assignment = Assignment::parse("x.md", &text).unwrap();
        let mut run = assignment.given.as_ref().unwrap().run.clone();
        run.commands
            .extend(commands.iter().map(|text| run::format::text_format::parse_timed_command(text).unwrap()));
        Grader::new(&assignment, &run, RunPosition::end_of(run.end)).grade_to_completion().done
    };
    let pinned = "2s put c1 x=2 to n2";
    assert_eq!(passes("breaks: progress", &[pinned]), Some(false));
    assert_eq!(passes("goal: broken(progress)", &[pinned]), Some(false));
    assert_eq!(passes("keeps: progress", &[pinned]), Some(true));
    assert_eq!(passes("keeps: progress", &[pinned, "11s crash n1"]), Some(false));
}
