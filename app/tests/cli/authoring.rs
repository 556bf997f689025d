//! The messages that the CLI gives teachers about their own files, and about an interrupted search.

use potholes::cli::{EXIT_INCONCLUSIVE, EXIT_OK};
use serde_json::Value;

use crate::support::{Folder, say_if};

#[test]
fn a_goal_with_an_unknown_fact_gets_a_warning() {
    let folder = Folder::new();
    let (homework, run) = (folder.file("homework.md"), folder.file("run.txt"));
    let text = "---\ntitle: T\nlab: 2pc\nfor: 2s\ngoal: down(n1) and not fact(elected)\nsolution: 1s crash n1\n---\nCrash n1.\n";
    std::fs::write(&homework, text).unwrap();
    let checked = say_if(&["lesson", "check", &homework], false);
    assert_eq!(checked.code, EXIT_OK);
    assert!(
        checked
            .out
            .contains("homework.md:5: warning: in the goal: no sample run of “2pc” has a fact “elected”"),
        "{}",
        checked.out
    );
    say_if(&["run", &homework, "--at", "1s crash n1", "--save", &run], false);
    let graded = say_if(&["grade", "--assignment", &homework, &run], false);
    assert!(graded.code == EXIT_OK && graded.err.contains("“elected”"), "{}", graded.err);
}

#[test]
fn a_course_keeps_a_lesson_whose_bullet_is_a_dash() {
    let folder = Folder::new();
    let lesson = "---\ntitle: T\nlab: 2pc\n---\n## One {#one}\nCrash n1.\ndo: crash n1\nuntil: down(n1)\n";
    std::fs::write(folder.file("a.md"), lesson).unwrap();
    std::fs::write(folder.file("course.md"), "# Q\n- a.md\n– missing.md\n").unwrap();
    let said = say_if(&["lesson", "check", folder.0.to_str().unwrap()], false);
    assert!(said.err.contains("course.md:3: there is no lesson “missing.md”"), "{}", said.err);
}

#[test]
fn an_interrupted_search_decides_nothing() {
    let said = say_if(&["break", "raft", "--json"], true);
    assert_eq!(said.code, EXIT_INCONCLUSIVE, "{}", said.err);
    assert_eq!(serde_json::from_str::<Value>(&said.out).unwrap()["interrupted"], true);
}
