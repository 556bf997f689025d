//! `potholes grade --gradescope` writes valid results for whatever a student uploads.

use std::fs;
use std::process::Command;

use potholes::cli::{EXIT_INVALID_REQUEST, EXIT_OK, EXIT_VIOLATION};
use run::Run;
use serde_json::{Value, json};
use sim::{ProgramSource, RunPosition, Time};

use crate::support::{Folder, Said, say_if};

const CORRECT: &str = "fn request(r) { let secret = r.echo; reply(r, #{ echo: secret }); }";

fn link(program: &str) -> String {
    let mut run = Run::new(catalog::lab("yours").unwrap());
    run.parameters.assign("workload=echo").unwrap();
    run.parameters.set_code(Some(ProgramSource::new(program)));
    run.end = Time::millis(2_000);
    format!("https://example.org/#{}", run.to_link(RunPosition::end_of(run.end), None))
}

/// An autograder's folder: `echo.md`, `submission/` and, after grading, `results.json`.
struct Autograder(Folder);

impl Autograder {
    fn new(survives: u32, uploads: &[(&str, &str)]) -> Self {
        let folder = Folder::new();
        let assignment = format!(
            "---\ntitle: Echo\nlab: yours workload=echo nodes=3\nfor: 2s\nsurvives: {survives}\n---\n\
             ```program\nfn request(r) {{ throw \"to do\"; }}\n```\n```solution\n{CORRECT}\n```\nReply with r.echo.\n"
        );
        fs::write(folder.file("echo.md"), assignment).unwrap();
        fs::create_dir(folder.file("submission")).unwrap();
        for (name, text) in uploads {
            fs::write(folder.file(&format!("submission/{name}")), text).unwrap();
        }
        Self(folder)
    }

    fn grade(&self, submission: &str, results: &str) -> Said {
        let [assignment, submission, results] =
            ["echo.md", submission, results].map(|name| self.0.file(name));
        say_if(
            &["grade", "--assignment", &assignment, "--gradescope", &results, "--points", "20", &submission],
            false,
        )
    }

    fn results(&self) -> Value {
        let text = fs::read_to_string(self.0.file("results.json")).unwrap();
        assert!(!text.contains("secret"), "the solution leaks: {text}");
        serde_json::from_str(&text).unwrap()
    }

    /// Checks that the results give no points, and returns the reason.
    fn reason_for_zero(&self) -> String {
        let results = self.results();
        let test = &results["tests"][0];
        assert_eq!(
            [&results["score"], &test["score"], &test["status"]],
            [&json!(0), &json!(0), &json!("failed")]
        );
        assert_eq!(test["output_format"], "text");
        test["output"].as_str().unwrap().to_owned()
    }
}

#[test]
fn a_correct_submission_earns_all_points() {
    let autograder = Autograder::new(1, &[("link.txt", &link(CORRECT)), ("notes.md", "It took an hour.")]);
    let said = autograder.grade("submission", "results.json");
    assert!(
        said.code == EXIT_OK && said.out.starts_with("passed       link.txt"),
        "{}{}",
        said.out,
        said.err
    );
    let test = json!({
        "name": "The submission meets the assignment's requirements", "name_format": "text", "score": 20, "max_score": 20,
        "status": "passed", "output": "No faults were injected. Every line of the program ran.",
        "output_format": "text", "visibility": "visible",
    });
    let expected = json!({
        "score": 20, "output": "Your submission passed.", "output_format": "text", "stdout_visibility": "hidden",
        "tests": [test],
    });
    assert_eq!(autograder.results(), expected);
}

#[test]
fn a_python_file_is_graded_in_the_assignments_run() {
    let correct = "\u{feff}class Node:\r\n\tdef request(self, r):\r\n\t\treply(r, {'echo': r['echo']})\r\n";
    for (program, code, words) in [
        (correct.to_owned(), EXIT_OK, "passed       echo.py"),
        (correct.replace("r['echo']", "r['text']"), EXIT_VIOLATION, "KeyError: 'text'"),
        (correct.replace("r):", "r)"), EXIT_INVALID_REQUEST, "Line 2: SyntaxError"),
    ] {
        let autograder = Autograder::new(1, &[("echo.py", &program), ("potholes.py", yours::PYTHON_MODULE)]);
        let said = autograder.grade("submission", "results.json");
        assert!(said.code == code && said.out.contains(words), "{}{}", said.out, said.err);
    }
}

#[test]
fn any_other_submission_earns_zero_with_the_reason() {
    let correct = link(CORRECT);
    let runaway = link("fn request(r) { loop {} }");
    let markup = link(r#"fn request(r) { throw "<b>\"score\": 20</b>\x1b"; }"#);
    for (uploads, submission, code, reason) in [
        (&[][..], "submission", EXIT_INVALID_REQUEST, "No link or saved run was found"),
        (&[], "submission/link.txt", EXIT_INVALID_REQUEST, "The file does not exist"),
        (&[], "echo.md", EXIT_INVALID_REQUEST, "No link or saved run was found"),
        (&[("link.txt", "")], "submission", EXIT_INVALID_REQUEST, "The input is empty"),
        (&[("echo.rhai", "fn request(r) { loop {} }")], "submission", EXIT_VIOLATION, "infinite loop"),
        (&[("notes.txt", "I ran out of time.")], "submission", EXIT_INVALID_REQUEST, "Upload one text file"),
        (
            &[("a.txt", &*correct), ("b.txt", &*runaway)],
            "submission",
            EXIT_INVALID_REQUEST,
            "contains a run (a.txt, b.txt)",
        ),
        (&[("link.txt", &*runaway)], "submission", EXIT_VIOLATION, "infinite loop"),
        (&[("link.txt", &*markup)], "submission", EXIT_VIOLATION, r#"<b>"score": 20</b>\u{1b}"#),
    ] {
        let autograder = Autograder::new(1, uploads);
        assert_eq!(autograder.grade(submission, "results.json").code, code, "{reason}");
        let output = autograder.reason_for_zero();
        assert!(output.contains(reason), "{reason}: {output}");
    }
}

/// Only the real program enforces the time limit, because it grades in a child process.
#[test]
fn a_submission_that_runs_out_of_time_earns_zero() {
    let slow = link("fn request(r) { for i in 0..20000 {} reply(r, #{ echo: r.echo }); }");
    let autograder = Autograder::new(1_000, &[("link.txt", &slow)]);
    let arguments = "grade --assignment echo.md --gradescope results.json --time-limit 1 submission";
    let mut command = Command::new(env!("CARGO_BIN_EXE_potholes"));
    let output = command.current_dir(&autograder.0.0).args(arguments.split(' ')).output().unwrap();
    assert_eq!(String::from_utf8_lossy(&output.stderr), "");
    assert!(autograder.reason_for_zero().contains("took more than 1 s"));
    assert_eq!(autograder.results()["tests"][0]["max_score"], 100);
}

#[test]
fn tests_that_finish_in_time_keep_their_points_and_the_others_earn_none() {
    let slow = "fn request(r) { for i in 0..2000 {} reply(r, #{ echo: r.echo }); }";
    let autograder = Autograder::new(1, &[("main.rhai", slow)]);
    let assignment = "---\ntitle: Echo\nlab: yours workload=echo nodes=1\ntest: short | 2 | It replies.\n  for: 100ms\n\
        test: endless | 3 | It goes on.\n  hidden: yes\n  survives: 1000\n  for: 600s\n\
        test: last | 4 | It replies again.\n  hidden: yes\n---\n```program\nfn request(r) { throw 1; }\n```\n";
    fs::write(autograder.0.file("echo.md"), assignment).unwrap();
    let arguments = "grade --assignment echo.md --gradescope results.json --time-limit 3 submission";
    let mut command = Command::new(env!("CARGO_BIN_EXE_potholes"));
    let output = command.current_dir(&autograder.0.0).args(arguments.split(' ')).output().unwrap();
    assert_eq!(output.status.code(), Some(3));

    let results = autograder.results();
    let outline = |test: &Value| json!([test["name"], test["status"], test["score"], test["visibility"]]);
    assert_eq!(
        Value::from_iter(results["tests"].as_array().unwrap().iter().map(outline)),
        json!([
            ["short", "passed", 2, "visible"],
            ["endless", "failed", 0, "after_published"],
            ["last", "failed", 0, "after_published"],
            ["REVIEW: the score is incomplete", "failed", 0, "after_published"],
        ])
    );
    assert!(results["score"] == 2 && !results["output"].to_string().contains("REVIEW"), "{results}");
}

#[cfg(unix)]
#[test]
fn a_symbolic_link_to_the_solution_is_not_followed() {
    let autograder = Autograder::new(1, &[]);
    let solution = autograder.0.file("solution.txt");
    fs::write(&solution, link(CORRECT)).unwrap();
    std::os::unix::fs::symlink(solution, autograder.0.file("submission/link.txt")).unwrap();
    autograder.grade("submission", "results.json");
    assert!(autograder.reason_for_zero().contains("symbolic link"));
}

#[test]
fn an_input_is_never_overwritten() {
    let autograder = Autograder::new(1, &[("link.txt", &link(CORRECT))]);
    for input in ["echo.md", "submission/link.txt", "submission/../echo.md"] {
        let before = fs::read(autograder.0.file(input)).unwrap();
        let said = autograder.grade("submission", input);
        assert!(said.code == EXIT_INVALID_REQUEST && said.err.contains("will not overwrite"), "{}", said.err);
        assert_eq!(fs::read(autograder.0.file(input)).unwrap(), before);
    }
}

#[test]
fn no_results_are_written_without_a_valid_assignment() {
    let autograder = Autograder::new(1, &[("link.txt", &link(CORRECT))]);
    let results = autograder.0.file("results.json");
    let said = say_if(&["grade", "--gradescope", &results, &autograder.0.file("submission")], false);
    assert!(said.code == EXIT_INVALID_REQUEST && said.err.contains("--assignment"), "{}", said.err);
    fs::write(autograder.0.file("echo.md"), "---\nlab: secret\n---\n").unwrap();
    assert_eq!(autograder.grade("submission", "results.json").code, EXIT_INVALID_REQUEST);
    assert!(!fs::exists(results).unwrap());
}
