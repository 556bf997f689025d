//! From a roster and a download of submissions to the file that Canvas or Moodle imports.

use std::io::Write;

use lessons::Assignment;
use lessons::assignment::format::variants::personalize;
use sim::RunPosition;
use state::problems::assignment::assignment_link_params;

use crate::support::{Folder, Said, say_if};

const TASK: &str = "---\ntitle: Week 1\nvary: t = 10ms..900ms\nvariants: 60\nlab: snapshot load=off\nfor: 1s\npoints: 10\n\
    due: 2027-01-15 17:00 UTC\nlate: 20%\ngoal: did(crash, n1) = {t} and down(n2)\npartial: 2.5 did(crash, n1) = {t} | n1 crashes <on time>\n\
    solution: {t} crash n1\nsolution: 950ms crash n2\n---\nCrash n1 at {t}, and then n2.\n";
pub(super) const CANVAS: &str = "Student,ID,SIS User ID,SIS Login ID,Section,Essay (7),Week 1 (8),Final Score\n,,,,,Manual Posting,,\n    \
    Points Possible,,,,,5.00,20.00,(read only)\n";
pub(super) const MOODLE: &str = "Identifier,Full name,Email address,Status,Grade,Maximum grade,Online text,Last modified (grade),Feedback comments\n";

/// The link of `student`, with the first so many commands that solve the variant of `author`.
fn link(student: &str, author: &str, commands: usize) -> String {
    let variant = |id| Assignment::parse("x.md", &personalize(TASK, id, &[])).unwrap();
    let mut run = variant(author).solution.unwrap().run;
    run.commands.truncate(commands);
    format!(
        "https://example.org/#{}{}",
        run.to_link(RunPosition::START, None),
        assignment_link_params(&variant(student))
    )
}

fn solved(student: &str) -> Vec<u8> {
    link(student, student, 2).into()
}

fn html(link: &str) -> Vec<u8> {
    format!("<html><body><p>Here: <a href=\"{0}\">{0}</a></p></body></html>", link.replace('&', "&amp;"))
        .into()
}

/// A deflated archive. As in a streamed one, the sizes are only in the Zip64 fields of its central directory.
pub(super) fn zip(files: &[(impl AsRef<str>, Vec<u8>)]) -> Vec<u8> {
    fn put(out: &mut Vec<u8>, fields: &[(usize, usize)]) {
        for (value, width) in fields {
            out.extend(value.to_le_bytes().into_iter().chain(std::iter::repeat(0)).take(*width));
        }
    }
    let (mut archive, mut directory) = (Vec::new(), Vec::new());
    for (name, bytes) in files {
        let name = name.as_ref();
        let mut writer = flate2::CrcWriter::new(flate2::write::DeflateEncoder::new(
            Vec::new(),
            flate2::Compression::fast(),
        ));
        writer.write_all(bytes).unwrap();
        let (checksum, packed) = (writer.crc().sum() as usize, writer.into_inner().finish().unwrap());
        put(
            &mut directory,
            &[
                (0x0201_4b50, 10),
                (8, 6),
                (checksum, 4),
                (usize::MAX, 8),
                (name.len(), 2),
                (20, 12),
                (archive.len(), 4),
            ],
        );
        directory.extend(name.bytes());
        put(&mut directory, &[(1, 2), (16, 2), (bytes.len(), 8), (packed.len(), 8)]);
        put(&mut archive, &[(0x0403_4b50, 26), (name.len(), 4)]);
        archive.extend(name.bytes().chain(packed));
    }
    let end = [(0x0605_4b50, 10), (files.len(), 2), (directory.len(), 4), (archive.len(), 6)];
    put(&mut directory, &end);
    [archive, directory].concat()
}

/// Grades a download. Returns what the command printed and the file that it wrote.
pub(super) fn grade(
    task: &str,
    roster: impl AsRef<[u8]>,
    download: &[u8],
    options: &[&str],
) -> (Said, String) {
    let folder = Folder::new();
    let [assignment, list, archive, output] =
        ["task.md", "roster.csv", "all.zip", "out.csv"].map(|name| folder.file(name));
    for (path, bytes) in [(&assignment, task.as_bytes()), (&list, roster.as_ref()), (&archive, download)] {
        std::fs::write(path, bytes).unwrap();
    }
    let words = ["grade", "--assignment", &assignment, "--roster", &list, &archive, "-o", &output];
    let said = say_if(&[&words[..], options].concat(), false);
    (said, std::fs::read_to_string(output).unwrap_or_default().replace('\u{feff}', ""))
}

pub(super) fn column(table: &str, index: usize) -> Vec<String> {
    csv::Reader::from_reader(table.as_bytes())
        .into_records()
        .map(|row| row.unwrap()[index].to_owned())
        .collect()
}

/// The marks of the students with the IDs from 1 to `count`. A student who has no row gets an empty one.
fn marks_of(table: &str, id_column: usize, mark_column: usize, count: usize) -> Vec<String> {
    let rows: Vec<_> = column(table, id_column).into_iter().zip(column(table, mark_column)).collect();
    let find =
        |id: usize| rows.iter().find(|(key, _)| key.trim_start_matches("Participant ") == id.to_string());
    (1..=count).map(|id| find(id).map(|(_, mark)| mark.clone()).unwrap_or_default()).collect()
}

#[test]
fn a_canvas_class_of_namesakes_gets_only_certain_marks() {
    let cases = [
        ("1_91_run.txt", solved("s1@example.edu"), "20", ""),
        ("LATE_2_text.html", html(&link("s2", "s2", 2)), "16", "20% deducted"),
        ("3_93_run-2.txt", link("s3", "s3", 1).into(), "5", "Partial credit"),
        (
            "4_94_work.zip",
            zip(&[("x_1_1_a.txt", solved("7004")), ("notes.md", b"Hi there".into())]),
            "20",
            "one of 2 files",
        ),
        ("5_95_run.txt", solved("s1"), "", "variant of Müller, Zoë (s1)"),
        ("6_96_run.txt", link("s6", "s1", 2).into(), "0", "goal was not met. It requires"),
        ("7_97_run.txt", solved("s7x"), "", "worth 20 points"),
        ("8_98_run.pdf", b"%PDF-1.7".into(), "", "PDF"),
        ("9_99_run.txt", [b"Gr\xfc\xdfe \x96 ", &solved("s9")[..]].concat(), "20", ""),
        ("10_90_run.txt", vec![b'x'; 600_000], "", "longer than"),
        ("11_90_two.zip", zip(&[("a.txt", solved("s11")), ("b.txt", solved("s1"))]), "", "More than one"),
        ("999_90_run.txt", solved("s12"), "", "No submission"),
    ];
    let size = if testkit::is_deep_test_run() { 120 } else { 13 };
    let rows: Vec<String> =
        (1..=size).map(|id| format!("\"Müller, Zoë\",{id},0{},s{id},A,3,,60\n", 7000 + id)).collect();
    let roster = format!("{CANVAS}{}=1+1,500,,ex,A,,EX,\n", rows.concat());
    let mut files: Vec<_> =
        cases.iter().map(|(name, bytes, ..)| (format!("müllerzoë_{name}"), bytes.clone())).collect();
    files.extend((13..=size).map(|id| {
        (format!("müllerzoë_{id}_link.html"), html(&link(&format!("s{id}"), &format!("s{id}"), 2)))
    }));
    let (said, table) = grade(TASK, roster, &zip(&files), &["--zero-missing"]);
    assert_eq!(said.code, 3, "{}", said.err);
    assert!(
        table.starts_with("Student,ID,SIS User ID,SIS Login ID,Section,Week 1 (8)\n")
            && !table.contains(",ex,"),
        "{table}"
    );
    let marks = marks_of(&table, 1, 5, size);
    for (((_, _, expected, note), mark), line) in cases.iter().zip(&marks).zip(said.out.lines()) {
        assert!(mark == expected && line.contains(note), "{mark}: {line}");
    }
    assert!(
        marks[12..size].iter().all(|mark| mark == "20")
            && said.out.contains("1 missing, 5 to review, 1 unmatched file"),
        "{}",
        said.out
    );
}

#[test]
fn a_moodle_worksheet_gives_the_same_marks_after_excel_saved_it() {
    let statuses = [
        "Submitted for grading",
        "Submitted for grading - 1 day 2 hours late",
        "Draft (not submitted)",
        "Submitted for grading",
        "No submission",
    ];
    let rows: Vec<String> = (1..)
        .zip(statuses)
        .map(|(id, status)| format!("Participant {id},Zoë Li,s{id}@uni.edu,{status},,10.00,=1,-,\n"))
        .collect();
    let roster = format!("{MOODLE}{}", rows.concat());
    let download = zip(&[
        ("Zoë Li_1_assignsubmission_onlinetext/onlinetext.html", html(&link("s1", "s1", 1))),
        ("Zoë Li_1_assignsubmission_file/run.txt", link("s1", "s1", 1).into()),
        ("Zoë Li_2_assignsubmission_file_run.txt", solved("s2")),
        ("Zoë Li_3_assignsubmission_file_/run.txt", solved("s3")),
        ("__MACOSX/._x", vec![0]),
    ]);
    let daily = TASK.replace("20%", "20% per day");
    let (said, table) = grade(&daily, &roster, &download, &["--zero-missing"]);
    assert_eq!(column(&table, 2), ["2.5", "6", "", "", "0"], "{}{}", said.out, said.err);
    assert!(table.contains("&lt;on time&gt;") && table.contains(",-,") && !table.contains("=1"), "{table}");
    let excel =
        format!("sep=;\n{roster};;;\n").replace(',', ";").replace("10.00", "10,00").replace('\n', "\r\n");
    let (_, again) =
        grade(&daily, excel.chars().map(|c| c as u8).collect::<Vec<_>>(), &download, &["--zero-missing"]);
    assert_eq!(again.replace("\"10,00\"", "10.00"), table);
}

#[test]
fn collected_files_are_matched_by_id_or_by_a_unique_name() {
    let roster = "Name,Email\nWei Li,a.li@uni.edu\nWei Li,b.li@uni.edu\n\"Müller, Zoë\",zm@uni.edu\n";
    let file = |name: &str, day: u8, link: String| {
        (
            format!("{name}-{day}.txt"),
            format!("{link}\n\nsubmission 1 from {name}, received 2027-01-{day} 10:00:00 UTC\n").into_bytes(),
        )
    };
    let files = [
        file("Wei Li a.li@uni.edu", 14, link("a.li", "a.li", 2)),
        file("a.li", 15, link("a.li", "a.li", 2) + "&say=again"),
        file("Wei Li", 14, link("b.li", "b.li", 2)),
        file("zoe Mu\u{308}ller", 14, link("zm", "zm", 2)),
    ];
    let (said, table) = grade(TASK, roster, &zip(&files), &[]);
    assert_eq!(column(&table, 2), ["10", "", "10"], "{}{}", said.out, said.err);
    for note in
        ["the latest of 2", "could be from Wei Li (a.li@uni.edu) or Wei Li (b.li@uni.edu)", "Matched by name"]
    {
        assert!(said.out.contains(note), "{note}: {}", said.out);
    }
}

#[test]
fn different_work_collected_under_one_name_is_left_for_review() {
    for order in [[1, 2], [2, 1]] {
        let files = [0, 1].map(|index| {
            let receipt = format!("submission 1 from s1, received 2027-01-1{index} 10:00:00 UTC");
            (
                format!("s1-{index}.txt"),
                format!("{}\n\n{receipt}\n", link("s1", "s1", order[index])).into_bytes(),
            )
        });
        let (said, table) = grade(TASK, "Username\ns1\n", &zip(&files), &[]);
        assert!(
            said.code == 3 && said.out.starts_with("REVIEW") && column(&table, 1) == [""],
            "{}",
            said.out
        );
        assert!(
            said.out.contains("earns 2.5 points") && said.out.contains("earns 10 points"),
            "{}",
            said.out
        );

        let folder = Folder::new();
        let [task, archive] = ["task.md", "all.zip"].map(|name| folder.file(name));
        std::fs::write(&task, TASK).unwrap();
        std::fs::write(&archive, zip(&files)).unwrap();
        let said = say_if(&["grade", "--assignment", &task, &archive, "--csv"], false);
        assert!(said.code == 3 && column(&said.out, 10) == ["", ""], "{}", said.out);
    }
}

#[test]
fn a_failure_that_may_not_be_the_students_gets_no_mark_without_a_roster_either() {
    let crash = "---\ntitle: Crash\nlab: snapshot load=off\nfor: 1s\ngoal: down(n2)\n---\n";
    let saved =
        Assignment::parse("x.md", crash).unwrap().given.unwrap().run.to_text(Some(RunPosition::START), None);
    let (cut_off, _) = saved.split_once("shown").unwrap();
    for (task, name, work, reason) in [
        (TASK.replace("load=off", "load=off seed=9"), "a.txt", link("s1", "s1", 2), "different version"),
        (
            TASK.replace("20%", "20% per day"),
            "ada_LATE_1_2_a.txt",
            link("s1", "s1", 2),
            "unknown number of days",
        ),
        (crash.to_owned(), "a.txt", cut_off.to_owned(), "may be truncated"),
    ] {
        let said = grade_file(&task, name, &work, &[]);
        assert!(said.code == 3 && said.out.contains(reason), "{reason}: {}", said.out);
    }
    assert_eq!(grade_file(crash, "a.txt", &saved, &[]).code, 1);
}

#[test]
fn what_cannot_be_decided_is_left_to_the_teacher() {
    let roster = format!("{CANVAS}Ada,1,,s1,A,,7,\n");
    for (from, to, hint) in [
        ("20%", "20% per day", "unknown number of days"),
        ("load=off", "load=off seed=9", "different version"),
        ("900ms", "901ms", "another assignment"),
        ("down(n2)", "down(n3)", "own solution fails"),
    ] {
        let (said, table) =
            grade(&TASK.replace(from, to), &roster, &zip(&[("ada_LATE_1_2_a.txt", solved("s1"))]), &[]);
        assert!(
            said.code == 3 && said.out.contains(hint) && column(&table, 5).is_empty(),
            "{}{}",
            said.out,
            said.err
        );
    }
}

#[test]
fn a_bad_roster_or_download_writes_nothing() {
    let (roster, good) = (format!("{CANVAS}Ada,1,,s1,A,,,\n"), zip(&[("ada_1_2_a.txt", solved("s1"))]));
    let mut huge = zip(&(0..20).map(|id| (format!("{id}.wasm"), vec![0; 0x1234])).collect::<Vec<_>>());
    while let Some(at) = huge.windows(6).position(|bytes| bytes == [16, 0, 0x34, 0x12, 0, 0]) {
        huge[at + 4..at + 6].copy_from_slice(&[0xff, 3]);
    }
    for (roster, download, hint) in [
        (roster.replace("Week 1", "HW"), &good[..], "--column with one of “Essay (7)”, “HW (8)”"),
        (roster.replace("Ada,1", "Ada,1.2E+11"), &good, "row 4"),
        (roster.replace("20.00", "0"), &good, "maximum"),
        (roster.replace("s1", ""), &good, "no usernames"),
        (format!("{roster}Bob,1,,s2,A,,,\n"), &good, "two rows"),
        ("Name\nAda\n".to_owned(), &good, "no column identifies"),
        ("Name,Email\nLi, Ada,s1\n".to_owned(), &good, "more cells"),
        (roster.clone(), &good[..good.len() - 9], "damaged"),
        (roster.clone(), &huge, "too large"),
    ] {
        let (said, table) = grade(TASK, roster, download, &[]);
        assert!(said.code == 2 && said.err.contains(hint) && table.is_empty(), "{hint}: {}", said.err);
    }
    for at in testkit::every_nth_unless_deep(0..good.len(), 60) {
        let mut damaged = good.clone();
        damaged[at] ^= 0xff;
        let (said, table) = grade(TASK, &roster, &damaged, &[]);
        assert!(said.code != 0 || column(&table, 5) == ["20"], "{at}: {table}");
    }
}

#[test]
fn a_module_is_preferred_to_its_source_and_never_run_natively() {
    let task = "---\ntitle: IDs\nlab: yours workload=unique-ids nodes=1\nfor: 10s\nsurvives: 1\n---\n";
    let module = wat::parse_str(include_str!("../cli/wasi/ids.wat")).unwrap();
    let files = [
        ("ada/node.wasm", module),
        ("ada/main.rs", b"fn request() {}".into()),
        ("bob/node.wasm", b"#!/bin/sh\n".into()),
    ];
    let (said, table) = grade(task, "Username\nada\nbob\n", &zip(&files), &["--points", "2.5"]);
    assert_eq!(column(&table, 1), ["2.5", ""], "{}{}", said.out, said.err);
}

#[test]
fn an_assignment_is_checked_before_it_is_handed_out() {
    let folder = Folder::new();
    let path = folder.file("01-retries.md");
    let say = |command: &str, text: &str| {
        std::fs::write(&path, text.replace("variants: 60", "variants: 6")).unwrap();
        say_if(&["lesson", command, &path], false)
    };
    // About one pair of students in six shares a variant.
    let said = say("check", TASK);
    assert!(
        said.out.contains("in all 6 variants; a copied answer fails for 78.5%")
            && said.out.contains("fewer than 95%"),
        "{}",
        said.out
    );
    for (text, hint) in [
        (TASK.replace("{t} crash", "5ms crash"), "in the variant for student1 (t = "),
        (TASK.replace("solution:", "at:"), "needs a solution"),
        (personalize(TASK, "ada", &[]), "remove the “student:” line"),
        (format!("{TASK}## Model answer\nCrash them.\n"), ":16: this looks like a solution"),
    ] {
        let said = say("link", &text);
        assert!(said.code == 2 && said.out.is_empty() && said.err.contains(hint), "{hint}: {}", said.err);
    }
    let said = say_if(&["assignments", folder.0.to_str().unwrap()], false);
    assert_eq!(said.out.matches("Wrote ").count(), 11);
    assert!(std::fs::read_to_string(&path).unwrap().contains("Model answer"), "an edited file is kept");
}

#[test]
fn only_the_later_arrival_is_flagged_as_a_copy() {
    let folder = Folder::new();
    std::fs::write(folder.file("task.md"), TASK).unwrap();
    for (name, day) in [("Aaron", 16), ("Zoe", 10)] {
        let text = format!(
            "{}\n\nsubmission 1 from {name}, received 2027-01-{day} 10:00:00 UTC\n",
            link("zoe", "zoe", 2)
        );
        std::fs::write(folder.file(name), text).unwrap();
    }
    let said = say_if(
        &["grade", "--assignment", &folder.file("task.md"), &folder.file(""), "--csv", "--points", "2.5"],
        false,
    );
    assert_eq!([5, 9, 10].map(|index| column(&said.out, index)), [["Zoe", ""], ["zoe", "zoe"], ["2", "2.5"]]);
    assert!(said.err.contains("without --roster or --student"));
}

#[test]
fn a_classmates_id_is_left_for_review_and_the_test_student_is_ignored() {
    let roster = format!(
        "{CANVAS}A,1,,s1,A,,,\nB,2,,s2,A,,,\nC,3,,s3,A,,,\nD,4,,s4,A,,,\nE,5,,s5,A,,,\n\"Student, Test\",6,,f00,A,,,\n"
    );
    let files = [(1, "s1"), (2, "s1"), (3, "s4"), (6, "s4")].map(|(key, id)| {
        (format!("{}_{key}_9_a.txt", ["", "a", "b", "c", "", "", "studenttest"][key]), solved(id))
    });
    let unlike = ("e_5_9_a.txt".to_owned(), link("s1", "s1", 0).into_bytes());
    let (said, table) = grade(TASK, roster, &zip(&[&files[..], &[unlike]].concat()), &[]);
    assert_eq!(column(&table, 5), ["20"], "{}", said.out);
    for hint in ["1 graded, 1 missing, 3 to review, 0 unmatched", "the variant of A (s1)", "Same run as A"] {
        assert!(said.out.contains(hint) && !said.out.contains("Test"), "{hint}: {}", said.out);
    }
}

#[test]
fn moodle_feedback_keeps_the_teachers_comment_and_explains_a_review() {
    let rows =
        [(1, "Appeal [Automatic feedback: Old.]upheld"), (2, ""), (3, ""), (4, "")].map(|(id, comment)| {
            format!("Participant {id},Li,s{id}@uni.edu,Submitted for grading,,10,,-,{comment}\n")
        });
    let files = [
        (1, link("s1", "s1", 2)),
        (2, link("s2", "s2", 1).split('&').next().unwrap().to_owned()),
        (3, format!("{}&assignment=2damaged", link("s3", "s3", 2).split('&').next().unwrap())),
        (4, link("s4", "s4", 1)),
    ]
    .map(|(id, link)| (format!("Li_{id}_assignsubmission_file/a.txt"), link.into_bytes()));
    let reworded = TASK.replace("and then", "and later");
    let (said, table) = grade(&reworded, format!("{MOODLE}{}", rows.concat()), &zip(&files), &[]);
    assert_eq!(column(&table, 2), ["10", "", "", "2.5"], "{}", said.out);
    let hints = [
        "Appeal upheld [Automatic feedback: 10 of 10 points. Meets",
        "for marking. This is not the whole link",
        "a.txt: this link is damaged",
    ];
    for (comment, hint) in column(&table, 5).iter().zip(hints) {
        assert!(comment.contains(hint), "{comment}");
    }
    assert!(said.out.contains("your existing comment"));
}

#[test]
fn a_teacher_tries_answers_in_one_students_variant() {
    let folder = Folder::new();
    let [task, ada, mine] = ["task.md", "ada.md", "mine.txt"].map(|name| folder.file(name));
    std::fs::write(&task, TASK.replace("late: 20%", "exercise: 2 vector")).unwrap();
    let variant = say_if(&["variant", &task, "ada"], false).out;
    std::fs::write(&ada, &variant).unwrap();
    let first = variant.lines().find_map(|line| line.strip_prefix("solution: ")).unwrap();
    for (second, code) in [("950ms crash n2", 0), ("950ms crash n3", 1)] {
        say_if(&["run", &ada, "--at", first, "--at", second, "--save", &mine], false);
        let said = say_if(&["grade", "--assignment", &ada, &mine], false);
        assert_eq!(said.code, code, "{}{}", said.out, said.err);
    }
    let said = say_if(&["grade", "--assignment", &task, &mine, "--student", "ada"], false);
    assert!(said.code == 1 && said.out.contains("2.5 of 10"), "{}", said.out);
}

const ECHO_TASK: &str = "---\ntitle: Week 1\nlab: yours workload=echo language=python nodes=1 clients=2\nfor: 6s\nsurvives: 1\npoints: 10\n---\n";
const ECHO: &str = "class Node:\n    def request(self, r):\n        reply(r, {'echo': r['echo']})\n";

/// Grades one file without a roster.
fn grade_file(task: &str, name: &str, text: &str, options: &[&str]) -> Said {
    let folder = Folder::new();
    std::fs::write(folder.file("task.md"), task).unwrap();
    std::fs::write(folder.file(name), text).unwrap();
    say_if(
        &[&["grade", "--assignment", &folder.file("task.md"), &folder.file(name)], options].concat(),
        false,
    )
}

#[test]
fn only_a_pass_says_what_it_covered() {
    let coverage = |program: &str| {
        let said = grade_file(ECHO_TASK, "a.py", program, &["--json"]);
        serde_json::from_str::<serde_json::Value>(&said.out).unwrap()["coverage"].take()
    };
    let passed = coverage(&format!("{ECHO}    def unused(self):\n        log(1)\n"));
    assert_eq!(passed["never_ran"], serde_json::json!([{ "first_line": 5, "last_line": 5 }]));
    assert!(coverage(&ECHO.replace("r['echo']", "0")).is_null());
}

#[test]
fn the_feedback_links_to_a_shrunk_run() {
    let always = "class Node:\n    def request(self, r): reply(r)\n";
    let after_restart = format!(
        "{ECHO}    def start(self, disk):\n        assert not disk\n        write('used', 1)\n        flush()\n"
    );
    for (program, commands) in [(always, 1), (after_restart.as_str(), 2)] {
        let said =
            grade_file(&ECHO_TASK.replace("survives: 1", "survives: 20"), "a.py", program, &["--json"]);
        let remarks = serde_json::from_str::<serde_json::Value>(&said.out).unwrap()["remarks"].to_string();
        let link = remarks.split('\'').nth(1).expect("a link to the failure");
        let run = run::Run::from_link(link, catalog::labs()).unwrap().run;
        assert!(run.commands.len() <= commands && !run.parameters.get_switch("load"), "{run:?}");
        assert_eq!((said.code, say_if(&["run", link], false).code), (1, 1));
    }
}

#[test]
fn a_link_that_a_program_cites_is_not_graded() {
    let wrong =
        grade_file(ECHO_TASK, "a.py", "class Node:\n    def request(self, r): reply(r)\n", &["--json"]);
    let remarks = serde_json::from_str::<serde_json::Value>(&wrong.out).unwrap()["remarks"].to_string();
    let link = format!("https://example.org/{}", remarks.split('\'').nth(1).expect("a link to the failure"));
    for (text, code) in [
        (format!("# Fixes {link}\n{ECHO}"), 0),
        (format!("\"\"\"See\n{link}\n\"\"\"\n{ECHO}"), 0),
        (format!("// {link}\nfn request(r) {{ reply(r, #{{ echo: r.echo }}); }}\n"), 0),
        (format!("My submission is {link}\nand its code is\n{ECHO}"), 1),
    ] {
        assert_eq!(grade_file(ECHO_TASK, "a.py", &text, &[]).code, code, "{text}");
    }
}

#[test]
fn a_built_in_program_with_a_comment_is_left_for_review() {
    let task = ECHO_TASK.replace("echo", "lin-kv");
    let mut parameters = Assignment::parse("x.md", &task).unwrap().given.unwrap().run.parameters;
    parameters.set_code(None);
    let built_in = catalog::lab("yours").unwrap().code(&parameters).unwrap();
    let said = grade_file(&task, "a.py", &format!("# All my own work\n{built_in}"), &[]);
    assert!(said.code == 3 && said.out.contains("built-in"), "{}", said.out);
}

#[test]
fn a_number_in_a_name_is_an_id_only_beside_that_students_name() {
    let canvas = format!("{CANVAS}\"Example, Ada\",1,,ada,A,,,\n\"Søren, Bob\",2,,bob,A,,,\n");
    let files =
        [("cs_1_2027_week1/srenbob_2_9_node.py", ECHO.into()), ("cs_1_2027_solution.py", ECHO.into())];
    let (said, table) = grade(ECHO_TASK, canvas, &zip(&files), &[]);
    assert!(said.code == 3 && marks_of(&table, 1, 5, 2) == ["", "20"], "{}", said.out);

    let header = MOODLE.replace("Status", "Group,Status");
    let moodle = format!(
        "{header}Participant 1,Ada Li,a@x.edu,Li's,Submitted,,10.000,,-,\nParticipant 2,. Sari,s@x.edu,B,Submitted,,10.000,,-,\n"
    );
    let files = ["Li's_1", "Others_1", ". Sari_2"]
        .map(|name| (format!("{name}_assignsubmission_file/a.py"), ECHO.into()));
    let (said, table) = grade(ECHO_TASK, moodle, &zip(&files), &[]);
    assert!(marks_of(&table, 0, 2, 2) == ["", "10"] && said.out.contains("2 unmatched"), "{}", said.out);
}

#[test]
fn only_a_student_whose_time_is_up_gets_zero() {
    let statuses = [
        "Submitted for grading",
        "\"No submission - Extension granted until: Friday, 22 January 2100, 5:00 PM\"",
        "\"No submission - Extension granted until: Monday, 3 January 2000, 5:00 PM\"",
        "Reopened",
    ];
    let rows: String = (1..)
        .zip(statuses)
        .map(|(id, it)| format!("Participant {id},Li,s{id}@x.edu,{it},,10,,-,\n"))
        .collect();
    let download = zip(&[("Li_1_assignsubmission_file/a.py", ECHO.into())]);
    let (said, table) = grade(ECHO_TASK, format!("{MOODLE}{rows}"), &download, &["--zero-missing"]);
    assert_eq!(marks_of(&table, 0, 2, 4), ["10", "", "0", ""], "{}", said.out);
}

#[test]
fn a_teachers_mark_and_comment_stay() {
    let download = zip(&[("Li_1_assignsubmission_file/a.py", ECHO.into())]);
    for (mark, comment, options, expected) in [
        ("7", "", &[][..], ""),
        ("7", "", &["--replace-marks"], "10"),
        ("7", "[Automatic feedback: 2 of 10 points. Old.]", &[], ""),
        ("7.00", "[Automatic feedback: 7 of 10 points. Old.]", &[], "10"),
    ] {
        let roster =
            format!("{MOODLE}Participant 1,Li,s@x.edu,Submitted,{mark},10,,-,\"Good.\n- clear{comment}\"\n");
        let (said, table) = grade(ECHO_TASK, roster, &download, options);
        assert_eq!(marks_of(&table, 0, 2, 1), [expected], "{}", said.out);
        assert!(expected.is_empty() || table.contains("Good.\n- clear ["), "{table}");
    }
}

#[test]
fn canvas_students_get_their_feedback_in_files_that_canvas_accepts() {
    let folder = Folder::new();
    let download = zip(&[
        ("ada_1_2_a.txt", link("s1", "s1", 1).into()),
        ("bob_2_3_my_link.txt", link("s2", "s2", 1).into()),
        ("cy_3_text.html", html(&link("s3", "s3", 1))),
    ]);
    let roster = "Student,ID,SIS Login ID,Section,Week 1 (8)\nAda,1,s1,A,\nBob,2,s2,A,\nCy,3,s3,A,\n";
    let (said, _) = grade(TASK, roster, &download, &["--feedback", &folder.file("")]);
    assert!(said.out.contains("Points Possible"), "{}", said.out);
    for name in ["ada_1_2_a-feedback.txt", "bob_2_3_my_link_feedback.txt", "cy_3_text-feedback.txt"] {
        assert!(std::fs::read_to_string(folder.file(name)).unwrap().starts_with("2.5 of 10 points."));
        assert_eq!(said.out.contains(&format!("paste {name}")), name.starts_with("cy"), "{}", said.out);
    }
}

#[test]
fn the_same_work_handed_in_again_is_not_late_and_a_receipt_from_canvas_is_ignored() {
    let stamped = |day: u8| {
        format!("{}\n\nsubmission 1 from s1, received 2027-01-{day} 10:00:00 UTC\n", link("s1", "s1", 2))
    };
    let files = [("s1.txt", stamped(14).into()), ("s1-2.txt", stamped(16).into())];
    let (said, table) =
        grade(TASK, "Module,Systems\nEmail,teacher@x.edu\n,\nName,Email\nAda,s1@x.edu\n", &zip(&files), &[]);
    assert_eq!(column(&table, 2), ["10"], "{}", said.out);
    assert!(grade_file(TASK, "ada_LATE_1_2_a.txt", &stamped(14), &[]).out.contains("8 of 10"));
}

#[test]
fn exercises_are_not_answered_for_a_student_or_marked_when_unreadable() {
    let task = TASK.replace("late: 20%", "exercise: 2 schedule");
    let folder = Folder::new();
    std::fs::write(folder.file("decoded.md"), Assignment::parse("x.md", &task).unwrap().text).unwrap();
    let variant = say_if(&["variant", &folder.file("decoded.md"), "ada"], false).out;
    assert_eq!(Assignment::parse("x.md", &variant).unwrap().scheme().answers, [""]);

    let own = |answer: String| Assignment::parse("x.md", &personalize(&task, "ada", &[answer])).unwrap();
    let right = own(String::new()).scheme().exercises()[0].1.solution();
    for (answer, code) in
        [(right.replace(' ', "-"), 0), (right.replace(' ', " then "), 3), ("T1".to_owned(), 1)]
    {
        let own = own(answer);
        let run = &own.solution.as_ref().unwrap().run;
        let link = format!("#{}{}", run.to_link(RunPosition::START, None), assignment_link_params(&own));
        let results = folder.file("results.json");
        assert_eq!(
            grade_file(&task, "a.txt", &link, &["--student", "ada", "--gradescope", &results]).code,
            code
        );
        let results: serde_json::Value =
            serde_json::from_str(&std::fs::read_to_string(results).unwrap()).unwrap();
        assert_eq!(
            (&results["tests"][0]["score"], &results["tests"][1]["visibility"]),
            (&8.into(), &"after_published".into())
        );
    }
}
