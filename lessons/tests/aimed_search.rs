//! A test's `aim:` line. The project's tests show each situation catching a bug in a replicated system.

use lessons::Assignment;
use run::search::failure_search::Situation;
use sim::ProgramSource;

/// Returns the manual's example, with `lines` in place of its search.
fn store_with(lines: &str) -> String {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../web/manual/named-tests.md");
    let page = std::fs::read_to_string(path).unwrap();
    let text = page.split_once("~~~tested\n").unwrap().1.split_once("~~~\n").unwrap().0;
    assert!(text.contains("  search: 5k\n"));
    text.replace("  search: 5k\n", lines)
}

/// Returns whether the solution passes a search that is aimed at `situation`, once `from` has been replaced by `to`.
fn passes(situation: Situation, from: &str, to: &str) -> bool {
    let text = store_with(&format!("  search: 20k\n  aim: {}\n", situation.name()));
    let store = Assignment::parse("x.md", &text).unwrap();
    let solution = store.solution.as_ref().unwrap().run.parameters.code().unwrap().text();
    assert!(solution.contains(from), "{from}");

    let test = store.tests().into_iter().find(|test| test.name == "any-faults").unwrap();
    assert!(test.describe().iter().any(|line| line.contains(situation.description())));
    test.run(&ProgramSource::new(&solution.replace(from, to))).is_passed()
}

#[test]
fn an_aimed_search_passes_a_correct_program() {
    for situation in Situation::ALL {
        assert!(passes(*situation, "flush()", "flush()"), "{situation:?}");
    }
}

#[test]
fn old_messages_expose_a_program_that_repeats_requests() {
    assert!(!passes(Situation::OldMessage, "<= self.latest", "== self.latest"));
}

#[test]
fn interruptions_expose_a_program_that_never_flushes() {
    assert!(!passes(Situation::Admin, "flush()", "pass"));
}

#[test]
fn an_aim_needs_a_known_situation_and_a_search() {
    let error = |lines: &str| Assignment::parse("x.md", &store_with(lines)).err().unwrap().to_string();
    assert!(error("  search: 5k\n  aim: snapshots\n").contains("catch-up, old-message, admin"));
    assert!(error("  aim: admin\n").contains("search: 100k"));
}
