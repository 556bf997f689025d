//! The teacher's key and the students' copy.

use std::fs;

use lessons::Assignment;
use lessons::assignment::format::variants::personalize;
use lessons::format::link_encoding::{decode_text_from_url, encode_text_for_url};
use sim::RunPosition;

use crate::support::{Folder, Said, say_if};

const QUIZ: &str = "---\ntitle: Quiz\nlab: raft\npoints: 6\nexercise: 3 vector\nexercise: 3 lamport\n---\nAnswer both. <!-- Easy. -->\n";
/// A student's own task, whose solution passes.
const MINE: &str = "---\ntitle: Mine\nlab: raft\nfor: 20ms\npoints: 10\ngoal: down(n1)\nsolution: 1ms crash n1\n\
    exercise: 3 vector\nexercise: 3 lamport\n---\n";

fn say(words: &[&str]) -> Said {
    say_if(words, false)
}

fn write(folder: &Folder, name: &str, text: &str) -> String {
    fs::write(folder.file(name), text).unwrap();
    folder.file(name)
}

/// Writes the quiz and gives it a key. Returns the paths of the teacher's file and of the students' copy.
fn hand_out(folder: &Folder) -> (String, String) {
    let quiz = write(folder, "quiz.md", QUIZ);
    let copy = folder.file("site/quiz.md");
    assert!(say(&["add-key", &quiz]).out.contains("hand the assignment out again"));
    assert_eq!(say(&["handout", &quiz, "-o", &copy]).code, 0);
    (quiz, copy)
}

fn key_line(path: &str) -> String {
    fs::read_to_string(path).unwrap().lines().find(|line| line.starts_with("key")).unwrap().to_owned()
}

/// The questions and the answers that `potholes variant` prints for Ada.
fn variant(path: &str) -> (String, Vec<String>) {
    let printed = say(&["variant", path, "ada"]).out;
    let questions = printed.split_once("<!-- Exercise 1").unwrap().1.to_owned();
    (questions, Assignment::parse("ada.md", &printed).unwrap().scheme().answers)
}

/// Ada's submission, made from the assignment at `path`.
fn submission(path: &str, answers: &[String]) -> String {
    let text = personalize(&fs::read_to_string(path).unwrap(), "ada", answers);
    let run = Assignment::parse("ada.md", &text).unwrap().given.unwrap().run;
    format!("#{}&assignment={}", run.to_link(RunPosition::START, None), encode_text_for_url(&text))
}

#[test]
fn only_the_teachers_file_prints_and_marks_the_answers() {
    let folder = Folder::new();
    let (quiz, copy) = hand_out(&folder);
    let (questions, right) = variant(&quiz);
    assert_eq!(variant(&copy), (questions, vec![String::new(); 2]));

    let wrong = [right[0].replace('1', "2"), right[1].replace('1', "2")];
    let [right, wrong] = [&right[..], &wrong].map(|answers| submission(&copy, answers));
    assert!(say(&["grade", "--assignment", &quiz, &right]).out.contains("6 of 6"));
    assert!(say(&["grade", "--assignment", &quiz, &wrong]).out.contains("0 of 6"));

    for options in [&["--json"][..], &["--csv"], &[], &["--assignment", &copy, "--json"]] {
        let [right, wrong] = [&right, &wrong].map(|link| {
            let said = say(&[&["grade", &write(&folder, "ada.txt", link)], options].concat());
            (said.code, said.out)
        });
        assert_eq!(right, wrong);
        assert!(right.0 == 3 && right.1.contains("teacher's own file"), "{right:?}");
    }

    let said = say(&["grade", "--assignment", &copy, "--gradescope", &folder.file("results.json"), &right]);
    assert!(said.code == 2 && said.err.contains("students' copy"), "{}", said.err);
}

#[test]
fn gradescope_shows_the_same_for_right_and_wrong_answers() {
    let folder = Folder::new();
    let (quiz, copy) = hand_out(&folder);
    let (_, right) = variant(&quiz);
    let wrong = [right[0].clone(), right[1].replace('1', "2")];
    // A failing submission of another version gets a remark.
    let edited =
        write(&folder, "edited.md", &fs::read_to_string(copy).unwrap().replace("raft", "raft seed=2"));

    let [right, wrong] = [&right[..], &wrong].map(|answers| {
        let (upload, results) =
            (write(&folder, "ada.txt", &submission(&edited, answers)), folder.file("results.json"));
        say(&["grade", "--assignment", &quiz, "--student", "ada", "--gradescope", &results, &upload]);
        serde_json::from_str::<serde_json::Value>(&fs::read_to_string(results).unwrap()).unwrap()
    });
    assert_eq!((&right["output"], &right["tests"][0]), (&wrong["output"], &wrong["tests"][0]));
    assert_eq!((&right["score"], &wrong["score"]), (&6.into(), &3.into()));
    assert_eq!(wrong["tests"][1]["visibility"], "after_published");
}

#[test]
fn a_students_own_task_asks_other_questions_or_gives_no_answers() {
    let folder = Folder::new();
    let (quiz, copy) = hand_out(&folder);
    let (questions, _) = variant(&quiz);
    let id_line = key_line(&copy);
    let own_key = format!("key: secret-{}", "0".repeat(32));
    let mine = |lines: &str| write(&folder, "mine.md", &MINE.replace("title", &format!("{lines}\ntitle")));

    for lines in ["", &own_key, &id_line.replace("key-id: ", "key: secret-")] {
        let (other_questions, answers) = variant(&mine(lines));
        assert_ne!(other_questions, questions, "{lines}");
        // Nor does the teacher accept answers to those questions.
        let said = say(&["grade", "--assignment", &quiz, &submission(&mine(lines), &answers)]);
        assert!(said.code != 0 && said.out.contains("other “key:”"), "{}", said.out);
    }

    assert_eq!(variant(&mine(&id_line)), (questions, vec![String::new(); 2]));
    let said = say(&["variant", &mine(&format!("{own_key}\n{id_line}")), "ada"]);
    assert!(said.code == 2 && said.err.contains("only one"), "{}", said.err);
}

#[test]
fn a_file_without_a_key_is_offered_one() {
    let folder = Folder::new();
    let quiz = write(&folder, "quiz.md", &QUIZ.replace('\n', "\r\n"));
    let copy = folder.file("copy.md");
    let said = say(&["lesson", "check", &quiz]);
    assert!(
        said.code == 0 && said.out.contains(":5: warning") && said.out.contains("add-key"),
        "{}",
        said.out
    );
    assert_eq!(say(&["handout", &quiz, "-o", &copy]).code, 2);
    assert_eq!(say(&["handout", &quiz, "-o", &copy, "--without-key"]).code, 0);
    assert_eq!(variant(&copy), variant(&quiz));

    say(&["add-key", &quiz]);
    let line = key_line(&quiz);
    assert!(say(&["add-key", &quiz]).out.contains("already has a key"));
    let expected = QUIZ.replacen("---\n", &format!("---\n{line}\n"), 1).replace('\n', "\r\n");
    assert_eq!(fs::read_to_string(&quiz).unwrap(), expected);
    assert!(!say(&["lesson", "check", &quiz]).out.contains("add-key"));
}

#[test]
fn a_folder_made_from_the_teachers_file_has_no_secrets() {
    let folder = Folder::new();
    let work = Folder::new();
    let text = "---\ntitle: Echo\nlab: yours workload=echo language=python nodes=1\ntest: basic | 1 | It replies.\n\
        test: secret-test | 2 | It survives a crash.\n  hidden: yes\n  at: 1s crash n1\n---\nEcho each request.\n";
    let homework = write(&folder, "echo.md", text);
    say(&["add-key", &homework]);
    assert_eq!(say(&["init", &homework, &work.file("")]).code, 0);
    for name in ["README.md", "assignment.md"] {
        let text = fs::read_to_string(work.file(name)).unwrap();
        assert!(text.contains("basic") && !text.contains("secret-"), "{text}");
    }
}

#[test]
fn the_ready_assignments_get_new_keys() {
    let keys = [Folder::new(), Folder::new()].map(|folder| {
        say(&["assignments", &folder.file("")]);
        ["01-retries.md", "02-clocks.md"].map(|name| key_line(&folder.file(name)))
    });
    assert_eq!(std::collections::BTreeSet::from_iter(keys.concat()).len(), 4);
}

#[test]
fn a_folder_is_checked_linked_and_handed_out_whole() {
    let folder = Folder::new();
    let site = Folder::new();
    let source = folder.file("");
    write(&folder, "a.md", &format!("<!-- Week 1 -->\n{MINE}"));
    write(&folder, "b.md", QUIZ);
    write(&folder, "notes.md", "Private.\n");
    say(&["add-key", &source]);
    assert_eq!(say(&["lesson", "check", &source]).out.matches(": ok").count(), 2);

    let said = say(&["handout", &source, "-o", &site.file("")]);
    assert!(said.code == 0 && said.out.contains("Left out"), "{}{}", said.out, said.err);
    let links = say(&["lesson", "link", &source]).out;
    assert_eq!((links.lines().count(), fs::read_dir(&site.0).unwrap().count()), (2, 2));
    for (name, link) in links.lines().map(|line| line.split_once("  #assignment=").unwrap()) {
        let copy = fs::read_to_string(site.file(name)).unwrap();
        assert_eq!(decode_text_from_url(link).unwrap(), copy);
        assert!(["secret-", "solution", "Easy", "Week"].iter().all(|word| !copy.contains(word)), "{copy}");
    }

    assert_eq!(say(&["handout", &source, "-o", &site.file("")]).code, 0, "a copy may be replaced");
    for target in ["a.md", "b.md", "notes.md"] {
        let said = say(&["handout", &folder.file("a.md"), "-o", &folder.file(target)]);
        assert!(said.err.contains("will not overwrite"), "{target}: {}", said.err);
    }
    assert!(say(&["variant", &source, "ada"]).err.contains("is a folder"));
}
