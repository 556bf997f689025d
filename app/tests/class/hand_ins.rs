//! Whatever surrounds a student's program, `grade` marks that program or asks the teacher.

use std::fs;

use serde_json::{Value, json};
use sim::environment::random::{KeyedRng, RandomPurpose};

use super::gradebook::{column, zip};
use super::projects::{Files, MAIN, PARTLY_RIGHT, RIGHT, TASK, WRONG, files, write_files};
use crate::support::{Folder, Said, say_if};

const ROSTER: &str = "Name,Username\nAda Lovelace,ada\nZoë Müller,zoe\n";
const STARTER: &str =
    "import wrap\nclass Node:\n    def request(self, r):\n        reply(r, wrap.body(None))\n";
/// Programs of one file that earn 4 and 0 points.
const GOOD: &str = "class Node:\n    def request(self, r):\n        reply(r, {'echo': r['echo']})\n";
const BAD: &str = "class Node:\n    def request(self, r):\n        reply(r, {'id': 1})\n";
const OTHER_TASK: &str =
    "---\ntitle: Week 0\nlab: yours workload=unique-ids language=python\ntest: ids | 4 | IDs.\n---\n";
const GZIP: &str = "\x1f\x08\0\0";

/// A teacher's folder, with the assignment, a roster and the download `all`.
struct Class(Folder);

impl Class {
    fn new(download: &[(&str, &str)]) -> Self {
        Self::of_files(&files("all/", download))
    }

    fn of_files(download: &Files) -> Self {
        let folder = Folder::new();
        write_files(&folder, &[("task.md", TASK), ("roster.csv", ROSTER)]);
        write_files(&folder, download);
        Self(folder)
    }

    fn grade(&self, download: &str, options: &[&str]) -> Said {
        let words = ["grade", "--assignment", &self.0.file("task.md"), &self.0.file(download)];
        say_if(&[&words[..], options].concat(), false)
    }

    /// Grades with the roster, and gives missing students 0. Also returns the marks.
    fn enter_marks(&self, download: &str) -> (Said, Vec<String>) {
        let [roster, output, feedback] = ["roster.csv", "grades", "feedback"].map(|name| self.0.file(name));
        let said = self.grade(
            download,
            &["--roster", &roster, "-o", &output, "--feedback", &feedback, "--zero-missing"],
        );
        assert_ne!(said.code, 2, "{}", said.err);
        let table = fs::read_to_string(output).unwrap();
        let index = table.lines().next().unwrap().split(',').position(|title| title == "Week 1").unwrap();
        (said, column(&table, index))
    }

    #[track_caller]
    fn assert_marks(&self, download: &str, marks: &[&str], code: u8, named: &str) {
        let (said, found) = self.enter_marks(download);
        assert!(
            found == marks && said.code == code && said.out.contains(named),
            "{found:?}, {}: {}",
            said.code,
            said.out
        );
    }

    fn gradescope(&self, upload: &str) -> Value {
        self.grade(upload, &["--gradescope", &self.0.file("results.json")]);
        serde_json::from_slice(&fs::read(self.0.file("results.json")).unwrap()).unwrap()
    }

    /// The name and the points of each submission, without a roster.
    fn rows(&self) -> (u8, Value) {
        let said = self.grade("all", &["--json"]);
        let documents = said.out.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
        (said.code, documents.map(|row| json!([row["name"], row["points"]])).collect())
    }
}

/// Runs `potholes test` on a program. Returns its points, and the saved failure of the first test if there is one.
fn test_program(program: &[(&str, &str)]) -> (String, Option<String>) {
    let folder = Folder::new();
    write_files(&folder, &[program, &[("assignment.md", TASK)]].concat());
    let said = say_if(&["test", &folder.file(""), "--json"], false);
    let report: Value = serde_json::from_str(&said.out).unwrap_or_else(|_| panic!("{}", said.err));
    (report["points"].to_string(), fs::read_to_string(folder.file(".potholes/one-node.potholes")).ok())
}

fn saved_failure() -> String {
    test_program(&[("main.py", BAD)]).1.unwrap()
}

#[test]
fn the_folder_for_this_assignment_is_graded_and_the_rest_is_named() {
    let failure = saved_failure();
    let this = [("ada/echo/assignment.md", TASK), ("ada/echo/main.py", GOOD)];
    for (download, skipped) in [
        (
            [&this[..], &[("ada/assignment.md", OTHER_TASK), ("ada/main.py", BAD)]].concat(),
            "echo/main.py and skipped main.py",
        ),
        (
            [&this[..], &[("ada/a/assignment.md", OTHER_TASK), ("ada/a/main.py", BAD)]].concat(),
            "skipped a/main.py",
        ),
        (
            vec![("ada/assignment.md", TASK), ("ada/Main.py", GOOD), ("ada/starter/main.py", STARTER)],
            "starter/main.py",
        ),
        (
            vec![("ada/assignment.md", TASK), ("ada/main.py", STARTER), ("ada/mine.py", GOOD)],
            "skipped main.py",
        ),
        (vec![("ada/main.py", GOOD), ("ada/failure.txt", &*failure)], "skipped failure.txt"),
        (vec![("ada/new/main.py", GOOD), ("ada/old/main.py", BAD)], "skipped old/main.py"),
        (vec![("ada/assignment.md", TASK), ("ada/Main.py", GOOD)], ""),
        (vec![("ada/ada/ds-main/a/b/c/project/echo/main.py", GOOD)], ""),
    ] {
        let class = Class::new(&download);
        class.assert_marks("all", &["4", "0"], 0, skipped);
        let results = class.gradescope("all/ada");
        assert!(results["score"] == 4 && results["output"].as_str().unwrap().contains(skipped), "{results}");
    }
}

#[test]
fn doubtful_work_gets_no_mark() {
    let too_deep = format!("ada/{}main.py", "a/".repeat(40));
    let other = [("ada/assignment.md", OTHER_TASK), ("ada/main.py", BAD)];
    for (download, reason) in [
        (other.to_vec(), "another assignment, “Week 0”"),
        // A later stage's starter can be the solution to this one.
        ([&other[..], &[("ada/starter/main.py", GOOD)]].concat(), "another assignment"),
        (vec![("ada/a/main.py", GOOD), ("ada/b/main.py", BAD)], "(a/main.py, b/main.py)"),
        (vec![("ada/main.py", BAD), ("ada/main (1).py", GOOD)], "may be in main (1).py"),
        (vec![("ada/main.py", STARTER), ("ada/work.ipynb", "{}")], "may be in work.ipynb"),
        (vec![("ada/main.py", BAD), ("ada/final.7z", GZIP)], "7z archive"),
        (vec![("ada.tar.gz", GZIP)], ".tar.gz) archive"),
        (vec![("ada/.work/main.py", GOOD)], "hidden files"),
        (vec![(&*too_deep, GOOD)], "levels deep"),
    ] {
        Class::new(&download).assert_marks("all", &["", "0"], 3, reason);
    }
    assert_eq!(Class::new(&other).rows(), (3, json!([["ada/main.py", null]])));
    Class::new(&[("ada/zoe/main.py", GOOD)]).assert_marks("all", &["", ""], 3, "could be from");
}

#[test]
fn a_students_file_beside_the_teachers_starter_is_graded() {
    let class =
        Class::new(&[("assignment.md", TASK), ("main.py", STARTER), ("ada.py", GOOD), ("zoe/main.py", GOOD)]);
    class.assert_marks("all", &["4", "4"], 3, "main.py: it matches nobody");
    assert_eq!(class.rows().1, json!([["ada.py", 4], ["zoe/main.py", 4]]));
}

#[test]
fn a_starter_or_an_earlier_stage_is_not_a_second_submission() {
    let class = Class::new(&[
        ("ada/assignment.md", TASK),
        ("ada/main.py", GOOD),
        ("ada/starter/main.py", STARTER),
        ("eve/README.md", "# My repository"),
        ("eve/echo/main.py", GOOD),
        ("zoe/assignment.md", OTHER_TASK),
        ("zoe/main.py", BAD),
        ("zoe/echo/assignment.md", TASK),
        ("zoe/echo/main.py", GOOD),
    ]);
    assert_eq!(
        class.rows(),
        (0, json!([["ada/main.py", 4], ["eve/echo/main.py", 4], ["zoe/echo/main.py", 4]]))
    );
}

#[cfg(unix)]
#[test]
fn no_symbolic_link_in_a_download_is_followed() {
    for (link, target) in
        [("all/ada", "right"), ("all/ada/work.zip", "right.zip"), ("all/ada.py", "right/main.py")]
    {
        let class = Class::new(&[("zoe/main.py", GOOD)]);
        write_files(
            &class.0,
            &[("right/main.py", GOOD.into()), ("right.zip", zip(&files("", &[("main.py", GOOD)])))],
        );
        let link = class.0.0.join(link);
        fs::create_dir_all(link.parent().unwrap()).unwrap();
        std::os::unix::fs::symlink(class.0.file(target), link).unwrap();
        class.assert_marks("all", &["", "4"], 3, "symbolic link");
    }
}

#[test]
fn a_students_control_characters_reach_no_output() {
    let program = "class Node:\n    def request(self, r):\n        raise ValueError('\\x1b[31mred\\x9b\\u202e\\r\\nsecond')\n";
    let class = Class::new(&[("ada/main.py", program)]);
    let with_roster = class.enter_marks("all").0.out;
    for (text, lines) in [
        (class.grade("all", &[]).out, 1),
        (class.grade("all", &["--csv"]).out, 2),
        (class.grade("all", &["--json"]).out, 1),
        (with_roster.split_inclusive('\n').next().unwrap().to_owned(), 1),
        (fs::read_to_string(class.0.file("feedback/ada-feedback.txt")).unwrap(), 1),
        (class.gradescope("all/ada")["tests"][0]["output"].as_str().unwrap().to_owned(), 3),
    ] {
        let is_plain = !text.contains(|c: char| c.is_control() && c != '\n' || c == '\u{202e}');
        assert!(is_plain && text.contains("second") && text.lines().count() == lines, "{text:?}");
    }
}

#[test]
fn owners_are_found_in_zip_files_whatever_the_assignment() {
    let repository = files("ds-main/", &[("README.md", "# Notes"), ("echo/main.py", GOOD)]);
    let class = Class::of_files(&vec![("all/ada.zip".to_owned(), zip(&repository))]);
    class.assert_marks("all", &["4", "0"], 0, "");

    // Windows Explorer writes names in code page 437.
    let mut explorer = zip(&files("", &[("Zo? M!ller/main.py", GOOD)]));
    while let Some(at) = explorer.windows(6).position(|bytes| bytes == b"Zo? M!") {
        explorer[at..at + 6].copy_from_slice(b"Zo\x89 M\x81");
    }
    write_files(&class.0, &[("explorer.zip", explorer)]);
    class.assert_marks("explorer.zip", &["0", "4"], 0, "");

    let without_tests = "---\ntitle: Week 1\nlab: yours workload=echo language=python nodes=1\nfor: 6s\nsurvives: 1\npoints: 4\n---\n";
    write_files(&class.0, &[("task.md", without_tests)]);
    class.assert_marks("all", &["4", "0"], 0, "");
}

#[test]
fn gradescopes_export_says_whose_each_folder_is() {
    const ADA: &str = "  - :name: A. Lovelace\n    :sid: '1001'\n    :email: ada@example.edu\n";
    const ZOE: &str = "  - :name: Zoë Müller\n";
    let list = |submitters: &str| format!("---\nsubmission_101:\n  :submitters:\n{submitters}");
    let export =
        |list: &str| Class::new(&[("submission_metadata.yml", list), ("submission_101/zoe.py", GOOD)]);

    export(&list(ADA)).assert_marks("all", &["4", "0"], 0, "0 unmatched");
    export(&list(&format!("{ADA}  - :name: Eve\n"))).assert_marks("all", &["4", ""], 3, "from Eve");
    let without_files = format!("{}submission_102:\n  :submitters:\n{ZOE}", list(ADA));
    export(&without_files).assert_marks("all", &["4", ""], 3, "has no files");

    let (said, marks) = export(&list(&format!("{ADA}{ZOE}"))).enter_marks("all");
    assert!(marks == ["4", "4"] && !said.out.contains("Same run"), "{}", said.out);

    let late = export(&list(&format!("{ADA}  :created_at: 2027-01-15 09:30:00.123000000 -08:00\n")));
    write_files(
        &late.0,
        &[("task.md", TASK.replace("for: 1s\n", "for: 1s\ndue: 2027-01-15 17:00 UTC\nlate: 25%\n"))],
    );
    late.assert_marks("all", &["3", "0"], 0, "late");

    let in_own_folder = [
        ("ada/submission_metadata.yml", &*list(ZOE)),
        ("ada/submission_101/main.py", BAD),
        ("ada/main.py", GOOD),
    ];
    Class::new(&in_own_folder).assert_marks("all", &["4", ""], 3, "in a student's folder");
}

#[test]
fn github_classrooms_folders_end_with_a_username() {
    Class::new(&[("echo-ada/main.py", GOOD)]).assert_marks("all", &["4", "0"], 0, "");
    for stranger in ["hw-1-mary-zoe", "hw-1-ada-zoe"] {
        let class = Class::new(&[("hw-1-ada/main.py", GOOD), (&format!("{stranger}/main.py"), BAD)]);
        class.assert_marks("all", &["4", ""], 3, stranger);
    }

    let class = Class::new(&[
        ("hw-1-submissions/hw-1-Count-Ada/main.py", GOOD),
        ("hw-1-submissions/hw-1-ada/main.py", BAD),
    ]);
    let roster =
        "identifier,github_username,github_id,name\na@x.edu,count-ada,1,\nb@x.edu,ada,2,\nc@x.edu,,,\n";
    write_files(&class.0, &[("roster.csv", roster)]);
    class.assert_marks("all", &["4", "0", "0"], 0, "2 graded, 1 missing");
}

#[test]
fn classroom_50s_reports_are_nobodys_work() {
    let scores = "username,first_name,last_name,email,section,score,max_score,datetime,submission_tag\n\
        ada,Ada,Lovelace,,,4,4,2027-01-15T10:00:00Z,submit/2\nada,Ada,Lovelace,,,0,4,2027-01-14T10:00:00Z,submit/1\n";
    let result = r#"{"schema": "classroom50/result/v1", "score": 0}"#;
    let download = |zoe: &str| {
        let scores = format!("{scores}zoe,Zoë,Müller,,,{zoe},,,\n");
        let all = [
            ("scores.csv", &*scores),
            ("ds-week-1-ada/main.py", STARTER),
            ("ds-week-1-ada/result.json", result),
        ];
        let class = Class::new(&all);
        write_files(&class.0, &[("roster.csv", scores)]);
        class
    };
    download("").assert_marks("all", &["0", "0"], 0, "1 graded, 1 missing");

    // She has a score without a repository, as a member of a group does.
    download("4").assert_marks("all", &["0", ""], 3, "no repository");
}

#[test]
fn environments_do_not_count_towards_the_limits() {
    let with_files_in = |folder: &str| {
        let mut entries: Files = (0..20_001).map(|index| (format!("{folder}/{index}"), Vec::new())).collect();
        entries.extend(files("", &[("main.py", GOOD), ("env/pyvenv.cfg", "")]));
        Class::of_files(&vec![("all/ada.zip".to_owned(), zip(&entries))])
    };
    with_files_in(".venv/lib").assert_marks("all", &["4", "0"], 0, "");
    with_files_in("env/lib").assert_marks("all", &["4", "0"], 0, "");
    with_files_in("data").assert_marks("all", &["", "0"], 3, "more than 20000 files");
}

#[test]
fn a_huge_zip_file_is_refused_unread() {
    let class = Class::new(&[]);
    fs::File::create(class.0.file("huge.zip")).unwrap().set_len((1 << 30) + 1).unwrap();
    let allocated = allocation_counter::measure(|| {
        let said = class.grade("huge.zip", &[]);
        assert!(said.code == 2 && said.out.contains("1024 MB"), "{}", said.out);
    });
    assert!(allocated.bytes_max < 100 << 20, "{allocated:?}");
}

/// A generated student's files, with paths inside the student's own folder.
struct HandIn {
    files: Files,
    /// The points that `potholes test` gives the program that the student meant.
    points: String,
    /// Whether nothing excuses a review.
    is_clear: bool,
}

/// Each program that a student may mean, with its points. The main file comes first.
type Programs = Vec<(Vec<(&'static str, &'static str)>, String)>;

fn pick<'a, T>(draw: &mut KeyedRng, items: &'a [T]) -> &'a T {
    &items[draw.random_below(items.len() as u64) as usize]
}

fn generate(draw: &mut KeyedRng, programs: &Programs, failure: &str) -> HandIn {
    let (program, points) = pick(draw, programs);
    let main_name = *pick(draw, &["main.py", "main.py", "Main.py", "kv.py"]);
    let around = *pick(draw, &["", "", "ds-main/", "Uni/Term 2/ds/a/b/c/"]);
    let folder = format!("{around}{}", pick(draw, &["", "echo/", "week 1 (final)/"]));
    let mut sometimes = || draw.random_below(3) == 0;
    let is_marked = !sometimes();
    let is_starter = program[0].1 == STARTER;
    // Grading the wrong program must change the mark.
    let decoy = if points == "4" { BAD } else { GOOD };

    let mut all = files(&folder, &[&[(main_name, program[0].1)], &program[1..]].concat());
    let mut add = |is_added: bool, folder: &str, added: &[(&str, &str)]| {
        all.extend(files(folder, added).into_iter().filter(|_| is_added));
        is_added
    };
    add(is_marked, &folder, &[("assignment.md", TASK), ("README.md", GOOD), ("wrap.py", "def body(:")]);
    add(sometimes(), &folder, &[("starter/main.py", STARTER)]);
    add(sometimes(), &folder, &[(".potholes/one-node.potholes", failure), (".venv/lib/main.py", decoy)]);
    add(sometimes(), &folder, &[("venv/pyvenv.cfg", ""), ("venv/bin/main.py", decoy)]);
    add(sometimes(), &folder, &[("tests/test_node.py", decoy), ("notes.txt", "It took a week.")]);
    add(sometimes() && !is_starter, &folder, &[("backup/main.py", decoy)]);
    let has_failure = add(sometimes(), &folder, &[("failure.txt", failure)]);
    let has_old_file = add(sometimes() && !is_starter, &folder, &[("main_old.py", decoy)]);
    let has_archive = add(sometimes() && sometimes(), around, &[("work.tar.gz", GZIP)]);

    // The other stage lies beside this one, inside it or around it.
    let stage = [("assignment.md", OTHER_TASK), ("main.py", decoy), ("starter/main.py", decoy)];
    let has_stages = [
        add(sometimes(), &format!("{around}week0/"), &stage),
        add(sometimes(), &format!("{folder}next/"), &stage),
        add(sometimes() && folder != around, around, &stage),
    ];

    let has_rival = has_failure || has_old_file || has_stages.contains(&true);
    let is_clear = !is_starter && !has_archive && (is_marked && main_name == "main.py" || !has_rival);
    HandIn { files: all, points: points.clone(), is_clear }
}

/// Puts the students' files in a download as one of several systems would. Returns the download's name too.
fn download(draw: &mut KeyedRng, system: u64, hand_ins: &[HandIn]) -> (Files, &'static str) {
    let (mut all, mut list) = (Files::new(), String::new());
    for (index, hand_in) in hand_ins.iter().enumerate() {
        let folder = match system {
            0 => format!("s{index}"),
            1 => format!("week-1-submissions/week-1-s{index}"),
            2 => format!("Student N{index}_{index}_assignsubmission_file"),
            _ => format!("export/submission_{index}"),
        };
        list += &format!("submission_{index}:\n  :submitters:\n  - :email: s{index}@example.edu\n");
        match draw.random_below(3) {
            0 => all.push((format!("{folder}/work.zip"), zip(&hand_in.files))),
            1 if system < 2 => all.push((format!("{folder}.zip"), zip(&hand_in.files))),
            _ => all.extend(
                hand_in.files.iter().map(|(name, bytes)| (format!("{folder}/{name}"), bytes.clone())),
            ),
        }
    }
    all.extend((system > 2).then(|| ("export/submission_metadata.yml".to_owned(), list.into_bytes())));

    if draw.random_below(2) == 0 {
        (vec![("all.zip".to_owned(), zip(&all))], "all.zip")
    } else {
        (all.into_iter().map(|(name, bytes)| (format!("all/{name}"), bytes)).collect(), "all")
    }
}

#[test]
fn a_generated_hand_in_gets_the_mark_of_its_program_or_a_review_with_a_reason() {
    const STUDENTS: usize = 40;
    let with_module = [RIGHT, PARTLY_RIGHT, WRONG].map(|text| vec![("main.py", MAIN), ("my_text.py", text)]);
    let programs = with_module.into_iter().chain([vec![("main.py", STARTER)]]);
    let programs: Programs = programs.map(|program| (program.clone(), test_program(&program).0)).collect();
    let failure = saved_failure();
    let roster: String = (0..STUDENTS).map(|index| format!("Student N{index},s{index}\n")).collect();

    for seed in 0..testkit::pick_by_test_depth(4, 60) {
        let mut draw = KeyedRng::new(seed, RandomPurpose::Workload, 0, 0, 0);
        let hand_ins = Vec::from_iter((0..STUDENTS).map(|_| generate(&mut draw, &programs, &failure)));
        let (all, name) = download(&mut draw, seed % 4, &hand_ins);
        let class = Class::of_files(&all);
        write_files(&class.0, &[("roster.csv", format!("Name,Username\n{roster}"))]);

        let (said, marks) = class.enter_marks(name);
        assert!(
            said.out.contains(" 0 missing") && said.out.contains(" 0 unmatched"),
            "seed {seed}: {}",
            said.out
        );
        assert_eq!((marks.len(), said.code), (STUDENTS, if marks.contains(&String::new()) { 3 } else { 0 }));
        for ((hand_in, mark), line) in hand_ins.iter().zip(&marks).zip(said.out.lines()) {
            let has_reason =
                ["The work may be in ", "More than one file"].iter().any(|reason| line.contains(reason));
            let is_reviewed = mark.is_empty() && line.starts_with("REVIEW") && has_reason;
            let names = Vec::from_iter(hand_in.files.iter().map(|(name, _)| name));
            assert!(
                *mark == hand_in.points || is_reviewed && !hand_in.is_clear,
                "seed {seed}: {names:?} is worth {}, but got: {line}",
                hand_in.points
            );
        }
    }
}
