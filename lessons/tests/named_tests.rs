//! Assignments with named tests, several files and a lab of their own.

use lessons::Assignment;
use lessons::assignment::audit;
use lessons::assignment::format::named_tests::NamedTest;
use lessons::assignment::format::{includes, link};
use lessons::assignment::judge::test_result::{FailureReason, TestOutcome};
use lessons::assignment::judge::{SearchOutcome, Status};
use lessons::assignment::marking::score::{Score, finish};
use lessons::condition::{Condition, ConditionEventWindow, ConditionValue};
use run::Playback;
use sim::lab::code::files::{self, ProgramFile};
use sim::{ProgramSource, RunPosition, Time};

/// The manual's example.
fn store_text() -> String {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../web/manual/named-tests.md");
    let page = std::fs::read_to_string(path).unwrap();
    page.split_once("~~~tested\n").unwrap().1.split_once("~~~\n").unwrap().0.to_owned()
}

fn parse(text: &str) -> Assignment {
    Assignment::parse("x.md", text).unwrap_or_else(|error| panic!("{error}"))
}

fn solution_of(assignment: &Assignment) -> ProgramSource {
    assignment.solution.as_ref().unwrap().run.parameters.code().unwrap().clone()
}

fn edited_solution(assignment: &Assignment, from: &str, to: &str) -> ProgramSource {
    let solution = solution_of(assignment);
    assert!(solution.text().contains(from), "{from}");
    ProgramSource::new(&solution.text().replace(from, to))
}

fn test(assignment: &Assignment, name: &str) -> NamedTest {
    assignment.tests().into_iter().find(|test| test.name == name).unwrap()
}

fn reason(assignment: &Assignment, name: &str, program: &ProgramSource) -> FailureReason {
    let result = test(assignment, name).run(program);
    result.failure().unwrap_or_else(|| panic!("{result:?}")).reason.clone()
}

fn score(assignment: &Assignment, program: &ProgramSource) -> Score {
    let mut run = assignment.given.as_ref().unwrap().run.clone();
    run.parameters.set_code(Some(program.clone()));
    assignment.score(&run, RunPosition::START, &finish)
}

fn passed(score: &Score) -> Vec<&str> {
    score.tests.iter().filter(|test| test.is_passed()).map(|test| test.name.as_str()).collect()
}

#[test]
fn each_test_earns_its_own_points() {
    let store = parse(&store_text());
    assert_eq!((audit::check_solvable(&store), store.scheme().total()), (Ok(()), 10.0));
    let starter = score(&store, store.given.as_ref().unwrap().run.parameters.code().unwrap());
    assert_eq!((starter.run.done, starter.run_credit), (Some(false), 0.3), "{:?}", starter.run);
    assert_eq!((passed(&starter), starter.run.why.len()), (vec!["basic", "small-disk"], 2));
    let hoarder = edited_solution(&store, "flush()", "disk_append('log', r['type']); flush()");
    assert_eq!(passed(&score(&store, &hoarder)), ["basic", "restart", "any-faults"]);
}

/// The manual's example, in which `small-disk` needs `restart`, and `basic` comes again at the end and needs `small-disk`.
fn store_with_needs() -> String {
    let again = "test: again | 1 | Requests succeed.\n  needs: basic, small-disk\ntest: any-faults";
    store_text()
        .replace("  require: disk_bytes", "  needs: restart\n  require: disk_bytes")
        .replace("test: any-faults", again)
}

#[test]
fn a_test_earns_nothing_unless_the_tests_that_it_needs_pass() {
    let store = parse(&store_with_needs());
    assert_eq!(test(&store, "again").needs, ["basic", "restart", "small-disk"]);
    assert_eq!(score(&store, &solution_of(&store)).run_credit, 1.0);

    let starter = score(&store, store.given.as_ref().unwrap().run.parameters.code().unwrap());
    assert_eq!((passed(&starter), starter.run_credit), (vec!["basic", "small-disk", "again"], 1.0 / 11.0));
    assert!(starter.tests[3].message().unwrap().contains("until the test “restart” passes"));
    assert!(starter.run.why.contains(&"the test “again” earns no points until “restart” passes".to_owned()));
    assert_eq!(audit::test_warnings(&store).len(), 1, "only the points of “basic” are free");
}

#[test]
fn an_undecided_prerequisite_leaves_the_points_undecided_unless_another_has_failed() {
    let store = parse(&store_with_needs());
    let again = test(&store, "again");
    let result_after = |restart: TestOutcome| {
        let others = [
            test(&store, "basic").result(TestOutcome::Undecided("it ran for too long".to_owned())),
            test(&store, "restart").result(restart),
            test(&store, "small-disk").result(TestOutcome::Passed),
        ];
        let result = again.apply_needs(again.result(TestOutcome::Passed), &others);
        (result.earned(), result.is_decided())
    };
    let failed = test(&store, "restart").run(&ProgramSource::new("(")).outcome;
    assert_eq!([result_after(TestOutcome::Passed), result_after(failed)], [(0.0, false), (0.0, true)]);
}

#[test]
fn only_earlier_tests_can_be_needed() {
    for (names, words) in [
        ("restrat", "one of these: basic, restart"),
        ("any-faults", "only earlier tests"),
        ("small-disk", "only earlier tests"),
        ("basic restart", "as in “needs: basic, restart”"),
        ("", "as in “needs: basic, restart”"),
    ] {
        let text = store_with_needs().replace("needs: restart", &format!("needs: {names}"));
        let error = Assignment::parse("x.md", &text).unwrap_err().to_string();
        assert!(error.contains(words) && error.contains("13"), "{names}: {error}");
    }
}

/// The requirement's verdict on a node whose `start` handler runs `body`, after the top level has run `top`.
fn unmet_memory_limit(top: &str, body: &str) -> Option<String> {
    let assignment = parse(&format!(
        "---\ntitle: T\nlab: yours workload=echo nodes=1 load=off\nfor: 1s\ntest: small | 1 | It holds little.\n  \
         require: state_bytes(*) < 500 and reachable_bytes(*) < 500 | it is small\n---\n```program\n{top}\nclass Node:\n    shared = []\n    \
         async def start(self, disk):\n        data = list(range(1000))\n        {body}\n    \
         def request(self, r):\n        pass\n```\n"
    ));
    test(&assignment, "small")
        .run(assignment.given.as_ref().unwrap().run.parameters.code().unwrap())
        .message()
}

#[test]
fn reachable_bytes_finds_data_outside_the_nodes_attributes() {
    for (top, body) in [
        ("LOG = []", "LOG.extend(data)"),
        ("LOG = [None] * 1000", "LOG[:] = data"),
        ("TEXT = ''", "global TEXT; TEXT = str(data)"),
        ("", "Node.shared += data"),
        ("", "self.read = lambda: data"),
        ("", "self.items = iter(data)"),
        ("", "await sleep(5000)"),
        ("def remember(items, log=[]):\n    log += items", "remember(data)"),
        ("import json", "json.log = data"),
    ] {
        let message = unmet_memory_limit(top, body).unwrap_or_else(|| panic!("{body} goes unnoticed"));
        assert!(
            message.contains("n1's memory holds ") && message.contains("global variables"),
            "{body}: {message}"
        );
    }
}

#[test]
fn reachable_bytes_ignores_constants_libraries_and_garbage() {
    for (top, body) in [
        ("TABLE = list(range(1000))", "self.first = TABLE[0]"),
        ("import dataclasses, json, random", "random.seed(me()); json.dumps(data)"),
        ("", "self.me = self"),
    ] {
        assert_eq!(unmet_memory_limit(top, body), None, "{body}");
    }
}

#[test]
fn free_points_and_commands_without_effect_get_warnings() {
    let warnings = |text: &str| audit::test_warnings(&parse(text));
    let lines = |text: &str| Vec::from_iter(warnings(text).into_iter().map(|(line, _)| line));
    assert_eq!(lines(&store_text()), [5, 12]);
    assert_eq!(lines(&store_text().replace("basic | 1", "basic | 0")), [12]);
    let idle = warnings(&store_text().replace("  at: 1s crash", "  at: 500ms restart n1\n  at: 1s crash"));
    assert!(matches!(&idle[..], [_, (7, it), _] if it.contains("restart n1” has no effect")), "{idle:?}");
}

#[test]
fn a_solution_that_fails_a_test_is_reported() {
    let strict = parse(&store_text().replace("<= 200", "<= 5"));
    let (_, reason) = audit::check_solvable(&strict).unwrap_err();
    assert!(reason.contains("“small-disk”") && reason.contains("n1's disk holds "), "{reason}");
}

#[test]
fn a_failure_opens_at_its_violation_however_the_work_is_sliced() {
    let store = parse(&store_text());
    let forgetful = edited_solution(&store, "disk.get(\"state\", [{}, {}])", "{}, {}");
    for name in ["restart", "any-faults"] {
        let whole = test(&store, name).run(&forgetful);
        let mut sliced = test(&store, name).judge(&forgetful);
        while sliced.advance(7) != Status::Done {}
        assert_eq!(test(&store, name).result_of(sliced.verdict()), whole);
        let failure = whole.failure().unwrap();
        assert!(
            matches!(&failure.reason, FailureReason::Violation { guarantee, .. } if guarantee == "linearizable"),
            "{failure:?}"
        );
        let mut playback = Playback::open(failure.open().unwrap());
        while playback.advance_seek_and_checks(100_000) != run::PlaybackProgress::Done {}
        assert!(playback.has_violation(), "{name}");
    }
}

#[test]
fn errors_and_unmet_requirements_have_their_own_reasons() {
    let store = parse(&store_text());
    let invalid = reason(&store, "basic", &edited_solution(&store, "flush()", "flush(]"));
    assert!(
        matches!(&invalid, FailureReason::InvalidProgram { message } if message.contains("line 14 of main.py")),
        "{invalid}"
    );
    let raised = test(&store, "basic").run(&edited_solution(&store, "flush()", "1 // 0"));
    assert!(raised.message().unwrap().contains("ZeroDivisionError") && raised.events < 500, "{raised:?}");
    let greedy = parse(&store_text().replace("successes(*) >= 20", "up(n1) and failures(*, write) > 0"));
    assert_eq!(
        reason(&greedy, "basic", &solution_of(&store)),
        FailureReason::Requirement {
            text: "At least 20 requests succeed".into(),
            measured: Some("no “write” request fails (expected more than 0)".into())
        }
    );
}

#[test]
fn the_caller_can_run_the_search() {
    let store = parse(&store_text());
    let mut judge = test(&store, "any-faults").judge(&solution_of(&store));
    assert_eq!(judge.take_search().unwrap().budget_used(), Some((0, 5_000)));
    assert_eq!(judge.advance(1), Status::AwaitingSearch);
    judge.finish_search(SearchOutcome {
        doubt: Some("A run has no verdict.".to_owned()),
        ..SearchOutcome::default()
    });
    assert!(matches!(judge.finish().outcome, TestOutcome::Undecided(_)));
}

#[test]
fn grading_takes_only_the_students_own_files() {
    let store = parse(&store_text());
    let (solution, given) = (solution_of(&store), &store.given.as_ref().unwrap().run);
    let main = files::split(solution.text()).remove(0);
    let tampered = files::join(&[main.clone(), ProgramFile::supplied("commands.py", "1 // 0\n")]).unwrap();
    for text in [&main.text, &tampered] {
        assert_eq!(store.with_supplied_files(&ProgramSource::new(text)), Ok(solution.clone()));
    }
    let mut run = given.with_seed(9);
    run.parameters.assign("think_time=10s").unwrap();
    run.parameters.set_code(Some(ProgramSource::new(&tampered)));
    assert_eq!(store.score(&run, RunPosition::START, &finish).run_credit, 1.0);
    run.parameters.set_code(None);
    let built_in = store.score(&run, RunPosition::START, &finish);
    assert_eq!((built_in.run.done, built_in.run_credit, built_in.tests.len()), (Some(false), 0.0, 4));
    let stopped = store.score(given, RunPosition::START, &|_| {});
    assert_eq!((stopped.run.done, stopped.tests.len()), (None, 4));
}

#[test]
fn a_students_copy_has_everything_but_the_solution() {
    let store = parse(&format!("{}```solution extra.py\nSECRET = 1\n```\n", store_text()));
    assert_eq!(files::split(solution_of(&store).text()).len(), 3);
    let packed = lessons::format::link_encoding::encode_text_for_url(&store.text);
    let copy = link::read(&format!("#assignment={packed}")).unwrap().unwrap();
    assert!(copy.solution.is_none() && !copy.text.contains("SECRET") && !copy.text.contains("flush"));
    assert_eq!((&copy.given, copy.tests().len()), (&store.given, 4));
    let names = Vec::from_iter(copy.starter_files().into_iter().map(|file| (file.name, file.is_supplied)));
    assert_eq!(names, [("main.py".to_owned(), false), ("commands.py".to_owned(), true)]);
    assert_eq!(copy.handout(), "Make the store durable, and ignore duplicated requests.\n");
}

#[test]
fn an_older_assignment_has_one_test() {
    let echo =
        parse("---\ntitle: T\nlab: yours workload=echo nodes=1\nfor: 2s\nsurvives: 1\npoints: 5\n---\n");
    assert!(echo.tests_program() && !echo.has_named_tests() && echo.tests()[0].points == 5.0);
    let passes = |body: &str| {
        let program = ProgramSource::new(&format!("fn request(r) {{ reply(r, #{{ echo: {body} }}); }}"));
        test(&echo, "survives").run(&program).is_passed()
    };
    assert!(passes("r.echo") && !passes("0"));
}

#[test]
fn each_mistake_is_reported_on_its_line() {
    for (from, to, line, hint) in [
        ("basic | 1 |", "basic |", 5, "a name, points and a sentence"),
        ("basic |", "../basic |", 5, "cannot be a test's name"),
        ("basic | 1", "basic | NaN", 5, "not a number of points"),
        ("test: restart", "test: Basic", 7, "two tests are called"),
        ("  at: 1s crash n1", "  at: 1s crash n9", 8, "n9"),
        ("  at: 1s crash n1", "  for: 1s", 9, "after the end"),
        ("  seeds: 3", "  seed: 3", 10, "“seeds”"),
        ("  seeds: 3", "seeds: 3", 10, "Indent it"),
        ("  seeds: 3", "  seeds: 0", 7, "just a search"),
        ("  seeds: 3", "  set: node=3", 10, "node=3"),
        ("disk_bytes(n1)", "disk_byte(n1)", 13, "“disk_bytes”"),
        ("search: 5k", "search: 5s", 15, "number of events"),
        ("search: 5k", "search: 5k\n  survives: 2", 16, "one search"),
        ("for: 3s", "survives: 3", 5, "tests replace"),
        ("for: 3s", "points: 9", 5, "add up to 10 points"),
        ("supplied commands.py", "supplied", 30, "needs the name"),
        ("solution main.py", "solution commands.py", 42, "is supplied"),
        ("supplied commands.py", "supplied a.py from a.py", 30, "cannot be read from here"),
        ("supplied commands.py", "workload", 30, "lab: own"),
    ] {
        let error = Assignment::parse("x.md", &store_text().replace(from, to));
        let error = error.err().unwrap_or_else(|| panic!("{to} is accepted"));
        assert!(error.line == line && error.reason.contains(hint), "{to}: {error}");
    }
}

#[test]
fn blocks_are_filled_from_files_inside_the_folder() {
    let text = |label: &str| format!("Text.\n<!--\n```lab from none.txt\n```\n-->\n```{label}\n```\nMore.");
    let mut read = |path: &str| match path {
        "lib/a.py" => Ok("\u{feff}'''\r\n```\r\n'''\r\n".to_owned()),
        "big.py" => Ok("x".repeat(200_000)),
        _ => Err("no such file".to_owned()),
    };
    let expanded = includes::expand("x.md", &text("supplied a.py from lib/a.py"), &mut read).unwrap();
    assert!(expanded.ends_with("-->\n````supplied a.py\n'''\n```\n'''\n````\nMore."), "{expanded}");
    assert_eq!(includes::expand("x.md", &expanded, &mut read).unwrap(), expanded);
    let students = includes::expand_for_students("x.md", &text("solution from s.py"), &mut read).unwrap();
    assert!(students.ends_with("-->\nMore."), "{students}");
    let lesson = includes::expand("x.md", &text("program from build-raft-election~starter"), &mut read);
    assert!(lesson.unwrap().contains("class Node"));
    for (path, hint) in [
        ("s.py", "no such file"),
        ("../a.py", "inside"),
        ("/lib/a.py", "inside"),
        ("C:\\a.py", "inside"),
        ("big.py", "larger"),
        ("no~such", "no built-in lesson"),
        ("lib/a.py\nx = 1", "must be empty"),
    ] {
        let error = includes::expand("x.md", &text(&format!("solution from {path}")), &mut read).unwrap_err();
        assert!(error.line == 6 && error.reason.contains(hint), "{path}: {error}");
    }
}

#[test]
fn sizes_and_requests_are_measured() {
    let program = "class Node:\n    def start(self, disk):\n        self.a_long_name = [10, 'ab']\n        \
        if me() == 'n1':\n            write('k', {'x': [1, 2]})\n            send('n2', {'type': 'hi', 'pad': 'x' * 1000})\n    \
        def message(self, m):\n        pass\n    def request(self, r):\n        reply(r, {'echo': r['echo']})\n";
    let text = format!(
        "---\ntitle: T\nlab: yours workload=echo nodes=2 clients=2 load=off\nfor: 9s\nat: 100ms echo c1 a to n1\n\
         at: 1s echo c1 b to n1\nat: 1500ms crash n2\nat: 2s echo c2 c to n2\ngoal: down(n1)\n---\n```program\n{program}```\n"
    );
    let mut playback = Playback::new(parse(&text).given.unwrap().run);
    playback.advance_to(Time::millis(9_000));
    let number = |text: &str| {
        let expression = Condition::parse(text).unwrap();
        expression.validate_as_value_expression(Some(playback.run())).unwrap();
        match expression.evaluate(&playback, ConditionEventWindow::default()) {
            ConditionValue::Number(number) => number,
            other => panic!("{text} is {other:?}"),
        }
    };
    let (disk, state) = (r#"{"k":{"x":[1,2]}}"#.len() as i64, r#"[[10,"ab"]]"#.len() as i64);
    assert_eq!(
        ["disk_bytes(*)", "disk_bytes(n2)", "state_bytes(n1 n2)", "state_bytes(n2)"].map(number),
        [disk, 2, state, 0]
    );
    assert!((1_000..1_200).contains(&number("bytes_sent(n1 n1 n2)")) && number("bytes_sent(n2)") == 0);
    let counts =
        ["successes(*)", "successes(c1, echo, 1s)", "successes(c2)", "failures(*)", "failures(*, 3s)"];
    assert_eq!(counts.map(number), [2, 1, 0, 1, 0]);
}

#[test]
fn a_condition_can_name_the_parts_of_a_group() {
    let text = "---\ntitle: T\nlab: yours workload=echo nodes=5 load=off\ngoal: down(n1)\n---\n```program\n\
        GROUPS = {'g1': ['n1', 'n2'], 'g2': ['n3', 'n4', 'n5']}\nclass Node:\n    def start(self, disk):\n        \
        self.term, self.role = 1, 'leader' if me() in ('n1', 'n4') else 'follower'\n        \
        write('k', 'x' * 10 * int(me()[1]))\n    def request(self, r):\n        pass\n```\n";
    let mut playback = Playback::new(parse(text).given.unwrap().run);
    playback.advance_to(Time::millis(1_000));
    let validate = |text: &str| Condition::parse(text).unwrap().validate_as_boolean(Some(playback.run()));
    for (part, size) in [("g1.all", 28), ("g2.leader", 48), ("g2.follower", 38), ("g2.followers", 58)] {
        let text = format!("disk_bytes(@{part}) = {size}");
        assert_eq!(validate(&text), Ok(()));
        assert!(Condition::parse(&text).unwrap().holds(&playback, ConditionEventWindow::default()), "{text}");
    }
    assert!(validate("down(@g3.all)").unwrap_err().contains("unknown group"));
}

const LISTS: &str = r#"---
title: Lists
lab: own
for: 2s
test: appends | 1 | An append is applied once.
  require: successes(*, append) >= 3 | Appends succeed
---
```lab
set: nodes=1 clients=1 think_time=50ms
history: lists
safety: linearizable
```
```workload
from workload import *

class Client:
    def __init__(self, name):
        self.count = 0

    def next(self, last):
        self.count += 1
        return f"append x {self.count}" if self.count % 2 else "get x"

class Checker(BaseChecker):
    pass
```
```solution
class Node:
    def start(self, disk):
        self.values = []

    def request(self, r):
        if r["type"] == "append":
            self.values += [r["value"]]
        reply(r, {"values": self.values} if r["type"] == "get" else {})
```
"#;

#[test]
fn an_assignments_own_lab_judges_the_program() {
    let lists = parse(LISTS);
    assert_eq!(audit::check_solvable(&lists), Ok(()));
    let twice = edited_solution(&lists, "[r[\"value\"]]", "[r[\"value\"]] * 2");
    let result = test(&parse(&lists.text), "appends").run(&twice);
    assert!(result.failure().unwrap().open().unwrap().run.has_same_lab(&lists.given.as_ref().unwrap().run));
    // The program passes with a workload that never reads, but a submitted run cannot bring its own.
    let lenient = parse(&LISTS.replace("self.count % 2", "True"));
    assert_eq!(score(&lenient, &twice).run_credit, 1.0);
    let mut run = lenient.given.unwrap().run;
    run.parameters.set_code(Some(twice));
    assert_eq!(lists.score(&run, RunPosition::START, &finish).run_credit, 0.0);
    let error = Assignment::parse("x.md", &LISTS.replace("history:", "histroy:")).unwrap_err();
    assert!(error.line == 10 && error.reason.contains("line 2 of the lab block"), "{error}");
}
