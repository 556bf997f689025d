//! What a lecturer can do about copying: reviews of published solutions, stages without answers, and tests that students lack.

use std::fs;

use lessons::Assignment;
use lessons::format::link_encoding::encode_text_for_url;
use serde_json::{Value, json};
use sim::{ProgramSource, RunPosition};

use super::projects::{MAIN, PARTLY_RIGHT, RIGHT, TASK, files, write_files};
use crate::support::{Folder, say_if};

const PROJECT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../lessons/project");

/// Grades `ada` against `task.md` for Gradescope. Returns the exit code and the results.
fn gradescope(folder: &Folder) -> (u8, Value) {
    let [task, work, results] = ["task.md", "ada", "results.json"].map(|name| folder.file(name));
    let said = say_if(&["grade", "--assignment", &task, "--gradescope", &results, &work], false);
    (said.code, serde_json::from_slice(&fs::read(results).unwrap()).unwrap())
}

/// Grades `ada` against `task.md` with a roster. Returns the exit code, the report, the gradebook and her feedback.
fn enter_marks(folder: &Folder) -> (u8, [String; 3]) {
    write_files(folder, &[("roster.csv", "Username\nada\n")]);
    let [task, work, roster, output, feedback] =
        ["task.md", "ada", "roster.csv", "marks", "feedback"].map(|name| folder.file(name));
    let words =
        ["grade", "--assignment", &task, "--roster", &roster, &work, "-o", &output, "--feedback", &feedback];
    let said = say_if(&words, false);
    let read = |name: &str| fs::read_to_string(folder.file(name)).unwrap();
    (said.code, [said.out, read("marks"), read("feedback/ada-feedback.txt")])
}

#[test]
fn the_next_stages_starter_gets_no_mark() {
    let folder = Folder::new();
    assert_eq!(say_if(&["init", "log", &folder.file("ada")], false).code, 0);

    // The first two tests are enough, and are quicker.
    let text = lessons::library::project::find("election").unwrap().text().unwrap();
    let third_test = text.match_indices("\ntest:").nth(2).unwrap().0;
    let header_end = text.find("\n---\n").unwrap();
    write_files(&folder, &[("task.md", format!("{}{}", &text[..third_test], &text[header_end..]))]);

    let (code, [report, marks, _]) = enter_marks(&folder);
    assert!(code == 3 && report.starts_with("REVIEW") && marks.ends_with("\nada,,,\n"), "{report}{marks}");
    assert!(report.contains("contains 100% of the published solution to stage 2"), "{report}");

    let (code, results) = gradescope(&folder);
    assert_eq!((code, results.get("score"), &results["tests"][0]["score"]), (3, None, &json!(0)));
    assert!(results["output"].as_str().unwrap().starts_with("REVIEW"), "{results}");
}

#[test]
fn what_students_see_does_not_depend_on_a_test_that_they_lack() {
    let public = TASK.replace("test: two-nodes | 1 | Two nodes echo.\n  set: nodes=2\n", "");
    let marked = TASK.replace("  set: nodes=2\n", "  set: nodes=2\n  hidden: yes\n");
    for (task, students_copy) in [(TASK, &*public), (&*marked, "")] {
        let seen = [(RIGHT, 4), (PARTLY_RIGHT, 3)].map(|(my_text, score)| {
            let folder = Folder::new();
            // The second program puts the choice of file in doubt, which is mentioned only if the work fails.
            let work = [("main.py", MAIN), ("my_text.py", my_text), ("more/main.py", "class Node: pass\n")];
            write_files(&folder, &files("ada/", &work));
            write_files(&folder, &[("task.md", task), ("ada/handout.md", students_copy)]);

            let (_, mut results) = gradescope(&folder);
            assert_eq!(results["score"].take(), score);
            let hidden = results["tests"].as_array_mut().unwrap().pop().unwrap();
            assert_eq!([&hidden["name"], &hidden["visibility"]], ["two-nodes", "after_published"]);

            fs::remove_dir_all(folder.file("ada/more")).unwrap();
            let (_, [report, _, feedback]) = enter_marks(&folder);
            assert!(feedback.contains(&format!("one-node 3/3, hidden tests {}/1", score - 3)), "{feedback}");
            assert!(
                !feedback.contains("two-nodes") && report.contains("two-nodes") == (score < 4),
                "{report}"
            );
            results
        });
        assert_eq!(seen[0], seen[1]);
        assert_eq!(seen[0]["tests"][0]["visibility"], "visible");
    }
}

#[test]
fn a_stage_can_be_written_without_the_earlier_answers() {
    let folder = Folder::new();
    let (edition, work) = (folder.file("edition"), folder.file("work"));
    assert_eq!(say_if(&["init", "5", &edition, "--no-answers"], false).code, 0);
    assert_eq!(say_if(&["init", &format!("{edition}/assignment.md"), &work], false).code, 0);

    let read = |path: String| fs::read_to_string(path).unwrap();
    assert_eq!(read(format!("{work}/raft.py")), read(format!("{PROJECT}/starters/2/raft.py")));
    assert!(read(format!("{work}/README.md")).contains("Use your own `raft.py`"));

    let refused = say_if(&["init", &format!("{edition}/assignment.md"), &work, "--no-answers"], false);
    assert!(refused.code == 2 && refused.err.contains("needs a stage's number or ID"), "{}", refused.err);
}

#[test]
fn grading_runs_tests_that_students_do_not_have() {
    let folder = Folder::new();
    let public = TASK.replace("test: two-nodes | 1 | Two nodes echo.\n  set: nodes=2\n", "");
    let own = [("assignment.md", public.as_str()), ("main.py", MAIN), ("my_text.py", PARTLY_RIGHT)];
    write_files(&folder, &files("ada/", &own));
    assert_eq!(say_if(&["test", &folder.file("ada")], false).code, 0);

    // The link from “Submit” holds the student's copy of the assignment.
    let assignment = Assignment::parse("task.md", &public).unwrap();
    let program = format!("# ==> main.py <==\n{MAIN}\n# ==> my_text.py <==\n{PARTLY_RIGHT}");
    let mut run = assignment.given.as_ref().unwrap().run.clone();
    run.parameters.set_code(Some(assignment.with_supplied_files(&ProgramSource::new(&program)).unwrap()));
    let run_link = run.to_link(RunPosition::end_of(run.end), None);
    let link = format!("{run_link}&assignment={}", encode_text_for_url(&assignment.text));
    write_files(&folder, &[("private.md", TASK), ("link.txt", link.as_str())]);

    let private = folder.file("private.md");
    for submission in ["ada", "link.txt"] {
        let said = say_if(&["grade", "--assignment", &private, &folder.file(submission), "--json"], false);
        let result: Value = serde_json::from_str(&said.out).unwrap();
        assert_eq!((said.code, &result["points"]), (1, &json!(3)), "{result}");
        assert_eq!(result["tests"][1]["passed"], false, "{result}");
        assert!(!said.out.contains("different version"), "{result}");
    }
    assert_eq!(say_if(&["test", "--assignment", &private, &folder.file("ada")], false).code, 1);
}
