//! The board of moves in lessons and puzzles: the manual's examples, and the mistakes that `lesson check` rejects.

use lessons::assignment::audit::check_solvable;
use lessons::{Assignment, Lesson, check};

const MANUAL: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../web/manual/hands-on.md");
const SCENE_LINE: usize = 7;

/// The manual's example with this title.
fn example(title: &str) -> String {
    let page = std::fs::read_to_string(MANUAL).unwrap();
    let start = page.find(&format!("---\ntitle: {title}")).unwrap();
    page[start..].split("~~~").next().unwrap().to_owned()
}

fn lesson_problems(text: &str) -> Vec<(usize, String)> {
    match Lesson::parse("t.md", text) {
        Ok(lesson) => {
            let wrong = check::check_lesson_allowing_redundant_actions(lesson).problems;
            wrong.into_iter().map(|problem| (problem.line, problem.reason)).collect()
        }
        Err(error) => vec![(error.line, error.reason)],
    }
}

fn puzzle_problem(text: &str) -> Option<(usize, String)> {
    match Assignment::parse("p.md", text) {
        Ok(puzzle) => check_solvable(&puzzle).err(),
        Err(error) => Some((error.line, error.reason)),
    }
}

#[test]
fn a_mistake_in_a_board_s_line_is_named() {
    let lesson = example("Raft elections");
    assert_eq!(lesson_problems(&lesson), []);

    for (from, to, word) in [
        ("fields=", "feilds=", "did you mean “fields”"),
        ("deliver,drop", "deliver,dorp", "did you mean “drop”"),
        ("voted_for", "vetoed", "vetoed"),
        ("timers=election", "timers=election,alarm", "alarm"),
        ("timers=election", "except=letter", "letter"),
        ("timers=election", "facts=leader", "facts=none"),
        ("moves n1..n3", "moves n1..n9", "n9 is not a node"),
        ("first: wait 1ms; moves on", "first: wait 1ms", "moves on"),
    ] {
        // Without a goal, the check does not also ask whether the board offers the solution.
        let text = lesson.replace("goal: Elect n1.", "waiting: a leader").replace(from, to);
        let text = if to == "first: wait 1ms" {
            text.replace("; deliver n1->n2 request-vote; deliver n2->n1", "")
        } else {
            text
        };
        let problems = lesson_problems(&text);
        assert!(
            problems.iter().any(|(line, reason)| *line == SCENE_LINE && reason.contains(word)),
            "{to}: {problems:?}"
        );
    }
}

#[test]
fn a_mistake_in_a_puzzle_s_board_is_named() {
    let puzzle = example("Elect n2");
    assert_eq!(puzzle_problem(&puzzle), None);

    for (from, to, line, word) in [
        ("fields=term", "fields=tern", 6, "did you mean “term”"),
        ("board: n1..n3", "board: n1..n8", 6, "n4 is not a node"),
        ("fields=term", "offer=explode", 6, "explode"),
        ("request: put c1 list=tea to n2", "request: crash n1", 7, "not one of the lab's requests"),
        ("request: put c1", "request: put c99", 7, "c99"),
    ] {
        let problem = puzzle_problem(&puzzle.replace(from, to));
        assert!(
            problem.as_ref().is_some_and(|(at, reason)| *at == line && reason.contains(word)),
            "{to}: {problem:?}"
        );
    }

    // Outside the mode, a solution needs times.
    let timed =
        puzzle.replace("at: 1ms moves on", "at: 1ms crash n3").replace("solution: ", "solution: 1ms ");
    let (line, reason) = puzzle_problem(&timed).unwrap();
    assert!(line == 6 && reason.contains("moves on"), "{line}: {reason}");
}
