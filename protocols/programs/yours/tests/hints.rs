//! Errors suggest the fix for Python and JavaScript habits, on the right line. The cases are in `data/hints.txt`.

use sim::Time;
use sim::command::chaos::ChaosLevel;
use sim::lab::code::ProgramSource;
use tests::run_helpers::{build_run_setup, run_to_end};
use yours::LAB;
use yours::languages::program::Program;

/// The first error of a program whose `start` handler has this body, with its line.
fn first_error(body: &str) -> Option<String> {
    let code = format!(
        "fn start(m) {{ let a = [2, 1]; let n = 1; {body}\n}} fn request(r) {{}} fn helper() {{ this.x = 1; }}"
    );
    if let Err(error) = Program::validate(&code) {
        return Some(error.to_string());
    }
    let mut setup = build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(100), &[], &[]);
    setup.parameters.set_code(Some(ProgramSource::new(&code)));
    let trace = run_to_end(&LAB, setup).trace;
    let event = trace.facts.iter().find(|fact| fact.name == "fails")?;
    let (_, error) = event.sentence.split_once(" stops at ").unwrap();
    assert!(trace.violations[0].sentence.ends_with(error), "the verdict differs for {body}");
    let error = error.replacen(" of its program", "", 1);
    // The editor shows the error with which the node aborted.
    assert!(
        trace.facts.iter().any(|fact| fact.name == "aborted" && fact.sentence.ends_with(&error)),
        "{body}"
    );
    Some(error)
}

#[test]
fn errors_suggest_a_fix_that_works() {
    let mut failures = Vec::new();
    for case in
        include_str!("data/hints.txt").lines().filter(|line| !line.is_empty() && !line.starts_with("//"))
    {
        let case = case.replace('¶', "\n");
        let [wrong, line, hint, fixed] = case.split(" ¦ ").collect::<Vec<_>>()[..] else { panic!("{case}") };
        let error = first_error(wrong).unwrap_or_default();
        if !error.starts_with(&format!("line {line}: ")) || !error.contains(hint) {
            failures.push(format!("{wrong:?} should say “{hint}” on line {line}: {error}"));
        }
        failures.extend(first_error(fixed).map(|error| format!("{fixed:?} should work: {error}")));
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// A link can hold a program that does not parse, and the error of its run is hashed.
#[test]
fn a_hint_leaves_the_stable_error_unchanged() {
    let error = Program::parse("fn request(r) {\n let a = 1\n let b = 2;\n}").unwrap_err();
    assert_eq!(error.to_string(), "line 2: Expecting ';' to terminate this statement");
}

#[test]
fn a_no_break_space_is_a_space_except_in_a_string() {
    assert_eq!(first_error("let\u{a0}b\u{202f}=\u{200b}1;"), None);
    assert_eq!(first_error("if \"\u{a0}\" == \" \" { throw 1; }"), None);
}
