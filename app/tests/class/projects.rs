//! Programs of several files as they are handed in, and their marks per test.

use std::fs;
use std::path::Path;

use serde_json::{Value, json};

use super::gradebook::{CANVAS, MOODLE, column, grade, zip};
use crate::support::{Folder, Said, say_if};

pub(super) const TASK: &str = "---\ntitle: Week 1\nlab: yours workload=echo language=python nodes=1 clients=2\nfor: 1s\n\
    test: one-node | 3 | One node echoes.\ntest: two-nodes | 1 | Two nodes echo.\n  set: nodes=2\n---\nEcho.\n\n\
    ```program main.py\nimport wrap\nclass Node:\n    def request(self, r):\n        reply(r, wrap.body(None))\n```\n\
    ```supplied wrap.py\ndef body(text):\n    return {'echo': text}\n```\n";
pub(super) const MAIN: &str = "import my_text, wrap\nclass Node:\n    def request(self, r):\n        reply(r, wrap.body(my_text.of(r)))\n";
/// Versions of `my_text.py` that earn 4, 3 and 0 points.
pub(super) const RIGHT: &str = "def of(r):\n    return r['echo']\n";
pub(super) const PARTLY_RIGHT: &str =
    "from potholes import nodes\ndef of(r):\n    assert len(nodes()) == 1\n    return r['echo']\n";
pub(super) const WRONG: &str = "def of(r):\n    return r['text']\n";

pub(super) type Files = Vec<(String, Vec<u8>)>;

pub(super) fn files(prefix: &str, files: &[(&str, &str)]) -> Files {
    files.iter().map(|(name, text)| (format!("{prefix}{name}"), text.as_bytes().to_vec())).collect()
}

/// A folder from `potholes init` after a week of work. Its copy of the supplied file has been broken.
fn starter_folder(prefix: &str, my_text: &str) -> Files {
    let saved_run = run::Run::new(catalog::lab("yours").unwrap()).to_text(None, None);
    let all = [
        ("assignment.md", TASK),
        ("README.md", "```python\nclass Node: ...\n```\n"),
        ("main.py", MAIN),
        ("main_old.py", "class Node: pass\n"),
        ("my_text.py", my_text),
        ("wrap.py", "def body(:\n"),
        ("potholes.py", yours::PYTHON_MODULE),
        ("failure.txt", saved_run.as_str()),
        (".potholes/one-node.potholes", saved_run.as_str()),
        ("tests/test_my_text.py", "import my_text\n"),
        ("__pycache__/main.cpython-312.pyc", "\0\0"),
    ];
    files(prefix, &all)
}

pub(super) fn write_files(folder: &Folder, files: &[(impl AsRef<Path>, impl AsRef<[u8]>)]) {
    for (name, bytes) in files {
        let path = folder.0.join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, bytes).unwrap();
    }
}

fn grade_in(folder: &Folder, submission: &str, options: &[&str]) -> Said {
    write_files(folder, &[("task.md", TASK)]);
    let words = ["grade", "--assignment", &folder.file("task.md"), &folder.file(submission)];
    say_if(&[&words[..], options].concat(), false)
}

fn documents(said: &Said) -> Vec<Value> {
    assert!(!said.out.is_empty(), "{}", said.err);
    said.out.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

#[test]
fn a_main_file_a_folder_and_a_zip_get_the_same_marks() {
    let folder = Folder::new();
    write_files(&folder, &starter_folder("ada/", PARTLY_RIGHT));
    write_files(&folder, &files("bare/", &[("kv.py", MAIN), ("my_text.py", PARTLY_RIGHT)]));
    let mut packed = starter_folder("Project/echo/", &PARTLY_RIGHT.replace('\n', "\r\n"));
    packed.push(("__MACOSX/Project/echo/._main.py".to_owned(), vec![0, 5]));
    let joined = format!("# ==> main.py <==\n{MAIN}\n# ==> my_text.py <==\n{PARTLY_RIGHT}");
    write_files(&folder, &[("ada.zip", zip(&packed)), ("joined.py", joined.into_bytes())]);
    for submission in ["ada", "ada/main.py", "ada.zip", "bare", "bare/kv.py", "joined.py"] {
        let said = grade_in(&folder, submission, &["--json"]);
        let [only] = &documents(&said)[..] else { panic!("{submission}: {}", said.out) };
        assert_eq!((said.code, &only["points"]), (1, &json!(3)), "{submission}: {only}");
        let marks = |test: &Value| json!([test["name"], test["passed"], test["points"], test["max_points"]]);
        let tests: Value = only["tests"].as_array().unwrap().iter().map(marks).collect();
        assert_eq!(tests, json!([["one-node", true, 3, 3], ["two-nodes", false, 0, 1]]));
        assert!(only["tests"][1]["why"].as_str().unwrap().contains("line 3 of my_text.py"), "{only}");
    }
}

#[test]
fn every_report_has_the_marks_per_test() {
    let folder = Folder::new();
    write_files(
        &folder,
        &[starter_folder("all/ada/", PARTLY_RIGHT), starter_folder("all/bob/", RIGHT)].concat(),
    );
    let text = grade_in(&folder, "all", &[]).out;
    assert!(text.contains("3 of 4 points. Marks per test: one-node 3/3, two-nodes 0/1. "), "{text}");
    let table = grade_in(&folder, "all", &["--csv", "--points", "10"]).out;
    assert!(table.lines().next().unwrap().ends_with("points,test: one-node,test: two-nodes"), "{table}");
    assert_eq!(
        [10, 11, 12].map(|index| column(&table, index)),
        [["7.5", "10"], ["7.5", "7.5"], ["0", "2.5"]]
    );
    let said = grade_in(&folder, "all", &["--csv", "--points", "10", "-o", &folder.file("marks.csv")]);
    assert_eq!((said.out, fs::read_to_string(folder.file("marks.csv")).unwrap()), (String::new(), table));

    grade_in(&folder, "all/ada", &["--gradescope", &folder.file("results.json"), "--points", "8"]);
    let results: Value = serde_json::from_slice(&fs::read(folder.file("results.json")).unwrap()).unwrap();
    let marks = |test: &Value| json!([test["name"], test["status"], test["score"], test["max_score"]]);
    let tests: Value = results["tests"].as_array().unwrap().iter().map(marks).collect();
    assert_eq!(tests, json!([["one-node", "passed", 6, 6], ["two-nodes", "failed", 0, 2]]));
    assert_eq!(results["score"], 6);

    write_files(&folder, &[("roster.csv", format!("{CANVAS}Ada,1,,ada,A,,,\nBob,2,,bob,A,,,\n"))]);
    let [roster, output, feedback] = ["roster.csv", "out.csv", "feedback"].map(|name| folder.file(name));
    let said = grade_in(&folder, "all", &["--roster", &roster, "-o", &output, "--feedback", &feedback]);
    let read = |name| fs::read_to_string(folder.file(name)).unwrap_or_else(|_| panic!("{}", said.err));
    assert!(read("out.csv").ends_with("Week 1 (8)\nAda,1,,ada,A,15\nBob,2,,bob,A,20\n"), "{}", said.out);
    assert_eq!([6, 7].map(|index| column(&read("out.tests.csv"), index)), [["15", "15"], ["0", "5"]]);
    let comment = read("feedback/1-feedback.txt");
    assert!(comment.contains("one-node 15/15, two-nodes 0/5") && comment.contains("potholes test two-nodes"));
}

#[test]
fn downloads_keep_each_students_files_together() {
    let mut canvas = files(
        "",
        &[
            ("ada_1_11_main-2.py", MAIN),
            ("ada_1_12_my_text-1.py", RIGHT),
            ("bob_LATE_2_21_main.py", MAIN),
            ("bob_LATE_2_22_my_text.py", PARTLY_RIGHT),
            ("dan_4_41_main.py", MAIN),
            ("dan_4_42_my_text.py", RIGHT),
            ("dan_4_43_my_text-1.py", WRONG),
        ],
    );
    let with_backup = [starter_folder("echo/", RIGHT), starter_folder("echo/backup/", WRONG)].concat();
    canvas.push(("eve_3_31_echo.zip".to_owned(), zip(&with_backup)));
    let roster = format!("{CANVAS}Ada,1,,a,A,,,\nBob,2,,b,A,,,\nEve,3,,e,A,,,\nDan,4,,d,A,,,\n");
    let (said, table) = grade(TASK, roster, &zip(&canvas), &[]);
    assert_eq!(column(&table, 5), ["20", "15", "20"], "{}{}", said.out, said.err);
    assert!(said.out.contains("two versions of my_text.py"), "{}", said.out);

    let moodle = [
        files("Ada_1_assignsubmission_file_", &[("main.py", MAIN), ("my_text.py", RIGHT)]),
        starter_folder("Bob_2_assignsubmission_file/", PARTLY_RIGHT),
    ];
    let roster = format!(
        "{MOODLE}Participant 1,Ada,a@x.edu,Submitted,,4,,-,\nParticipant 2,Bob,b@x.edu,Submitted,,4,,-,\n"
    );
    let (said, table) = grade(TASK, roster, &zip(&moodle.concat()), &[]);
    assert_eq!(column(&table, 2), ["4", "3"], "{}{}", said.out, said.err);
    assert!(column(&table, 5)[1].contains("one-node 3/3, two-nodes 0/1"), "{table}");

    let plain = [
        starter_folder("ada/week1/echo/", RIGHT),
        vec![("bob.zip".to_owned(), zip(&starter_folder("echo/", WRONG)))],
    ];
    let (said, table) = grade(TASK, "Username\nada\nbob\neve\n", &zip(&plain.concat()), &[]);
    assert_eq!(
        table, "Username,Week 1,test: one-node,test: two-nodes\nada,4,3,1\nbob,0,0,0\neve,,,\n",
        "{}",
        said.out
    );

    let folder = Folder::new();
    let gradescope = [
        starter_folder("export/submission_1/", RIGHT),
        starter_folder("export/submission_2/", WRONG),
        files("export/", &[("submission_metadata.yml", "---\n")]),
    ];
    write_files(&folder, &[("all.zip", zip(&gradescope.concat()))]);
    assert_eq!(column(&grade_in(&folder, "all.zip", &["--csv"]).out, 10), ["4", "0"]);
}

#[test]
fn classmates_in_one_folder_stay_separate_and_cannot_import_each_other() {
    let folder = Folder::new();
    let ada = "class Node:\n    def request(self, r):\n        reply(r, {'echo': r['echo']})\n";
    let bob = "import ada\nclass Node(ada.Node):\n    pass\n";
    write_files(&folder, &[("all/ada.py", ada), ("all/bob.py", bob), ("all/eve.pdf", "%PDF")]);
    let passed = || -> Value {
        documents(&grade_in(&folder, "all", &["--json"]))
            .iter()
            .map(|it| json!([it["name"], it["done"]]))
            .collect()
    };
    assert_eq!(passed(), json!([["ada.py", true], ["bob.py", false], ["eve.pdf", false]]));
    // One student's file that was not renamed does not make the folder a project.
    write_files(&folder, &[("all/main.py", ada)]);
    assert_eq!(passed(), json!([["ada.py", true], ["bob.py", false], ["eve.pdf", false], ["main.py", true]]));
}

#[cfg(unix)]
#[test]
fn an_import_does_not_follow_a_link_out_of_the_folder() {
    let folder = Folder::new();
    write_files(&folder, &[("ada/main.py", MAIN), ("solution.py", RIGHT)]);
    std::os::unix::fs::symlink(folder.file("solution.py"), folder.file("ada/my_text.py")).unwrap();
    for submission in ["ada", "ada/main.py"] {
        let said = grade_in(&folder, submission, &["--json"]);
        assert!(documents(&said)[0]["error"].as_str().unwrap().contains("link"), "{}", said.out);
    }
}

#[cfg(unix)]
#[test]
fn a_main_file_that_links_to_other_work_earns_nothing() {
    let folder = Folder::new();
    write_files(
        &folder,
        &[("solution.py", MAIN.replace("my_text, ", "").replace("my_text.of(r)", "r['echo']"))],
    );
    for (student, name) in [("ada", "ada/main.py"), ("bob", "bob/node.py")] {
        fs::create_dir(folder.file(student)).unwrap();
        std::os::unix::fs::symlink(folder.file("solution.py"), folder.file(name)).unwrap();
        let said = grade_in(&folder, student, &["--json"]);
        assert!(documents(&said)[0]["error"].as_str().unwrap().contains("symbolic link"), "{}", said.out);
    }
}
