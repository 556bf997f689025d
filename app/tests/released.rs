//! Files, links, JSON keys, names and options from earlier releases still work.
//!
//! Each folder in `tests/released` was written by the release that it is named after. Never edit those files: if a test here
//! fails, fix the program.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use run::Run;
use serde_json::Value;
use sim::names::{DisplayNames, NameKind};
use state::State;
use state::storage::saved_state::SavedState;

use crate::support::{Folder, Said, say_if};

const RELEASES: [&str; 7] = ["b088c50", "81bbf7f", "15d1688", "8cd27e8", "a61b44f", "c4d5c14", "25c1b36"];

/// The verdicts that a release got wrong, each as its run file and the ID of the guarantee.
const CORRECTED: &[(&str, &str)] = &[
    // A workflow was dead-lettered before its email was sent.
    ("81bbf7f/jobs-a.run", "at-least-once-email"),
    // These were said to hold, although they are not checked under the run's settings or while its faults last.
    ("81bbf7f/functions-a.run", "no-valid-dead-letters"),
    ("b088c50/01-raft.run", "progress"),
    ("b088c50/03-raft.run", "progress"),
    ("b088c50/05-dynamo.run", "fresh-reads"),
    ("b088c50/05-dynamo.run", "monotonic-quorum-reads"),
];

/// A release's folder may leave out a file that has not changed, so this falls back to the releases before it.
fn path(release: &str, name: &str) -> PathBuf {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/released");
    let newest_first = RELEASES.into_iter().rev().skip_while(|later| *later != release);
    let found = newest_first.map(|folder| root.join(folder).join(name)).find(|file| file.exists());
    found.unwrap_or_else(|| panic!("{release} has no {name}"))
}

/// The files with this prefix and suffix in one folder of a release, sorted by name. Fails if there are none.
fn files(release: &str, folder: &str, prefix: &str, suffix: &str) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(path(release, folder)).unwrap().map(Result::unwrap);
    let matches = |name: &str| name.starts_with(prefix) && name.ends_with(suffix);
    let matching = entries.filter(|entry| matches(&entry.file_name().to_string_lossy()));
    let mut files: Vec<PathBuf> = matching.map(|entry| entry.path()).collect();
    files.sort();
    assert!(!files.is_empty(), "{release} has no {prefix}*{suffix}");
    files
}

fn read(file: &Path) -> String {
    std::fs::read_to_string(file).unwrap_or_else(|error| panic!("{}: {error}", file.display()))
}

fn read_json(file: &Path) -> Value {
    serde_json::from_str(&read(file)).unwrap()
}

fn potholes(args: &[&str]) -> Said {
    say_if(args, false)
}

/// Returns a command's JSON report and its standard error.
fn potholes_json(args: &[&str]) -> (Value, String) {
    let said = potholes(&[args, &["--json"]].concat());
    let report =
        serde_json::from_str(&said.out).unwrap_or_else(|_| panic!("{args:?}: {}{}", said.out, said.err));
    (report, said.err)
}

fn assert_succeeds(args: &[&str]) {
    let said = potholes(args);
    assert_eq!(said.code, 0, "{args:?}: {}{}", said.out, said.err);
}

fn names_of(lab: &Value) -> DisplayNames {
    DisplayNames::WITHOUT_LAB_SPECIFIC_NAMES
        .of_lab(catalog::lab(lab.as_str().unwrap()).map_or("yours", |lab| lab.names().lab()))
}

/// Reads a run's report of schema 1, and follows the changelog's steps for upgrading it.
fn read_upgraded_report(file: &Path) -> Value {
    let mut report = read_json(file);
    let names = names_of(&report["lab"]);

    if let Some(at_end) = report.get_mut("at_end").and_then(Value::as_object_mut)
        && let Some(responses) = at_end.remove("told")
    {
        at_end.insert("last_responses".to_owned(), responses);
    }
    for (pointer, kind) in [
        ("/measures", NameKind::Measure),
        ("/titles/measures", NameKind::Measure),
        ("/titles/guarantees", NameKind::Guarantee),
    ] {
        if let Some(Value::Object(map)) = report.pointer_mut(pointer) {
            *map = map
                .iter()
                .map(|(id, value)| (names.current_id(kind, id).to_owned(), value.clone()))
                .collect();
        }
    }
    for (list, key) in [("claims", "guarantee"), ("invariants", "name")] {
        for entry in report.get_mut(list).and_then(Value::as_array_mut).into_iter().flatten() {
            entry[key] = names.current_id(NameKind::Guarantee, entry[key].as_str().unwrap()).into();
        }
    }
    report
}

/// What identifies a run across releases, whose trace hashes differ.
fn course_of(report: &Value) -> [&Value; 2] {
    [&report["events"], &report["virtual_ns"]]
}

/// Whether the lab still has the revision that it had in the release. Only then must its runs be identical.
fn is_unchanged(release: &str, lab: &str) -> bool {
    let released = read_json(&path(release, &format!("cli-lab-{lab}.json")));
    released["revision"] == catalog::lab(lab).unwrap().about().revision
}

/// The paths of the keys that `old` has and `new` lacks. Arrays are compared by their first element.
fn missing_keys(old: &Value, new: &Value, at: &str) -> Vec<String> {
    match (old, new) {
        (Value::Object(old), Value::Object(new)) => old
            .iter()
            .flat_map(|(key, old)| match new.get(key) {
                Some(new) => missing_keys(old, new, &format!("{at}.{key}")),
                None => vec![format!("{at}.{key}")],
            })
            .collect(),
        (Value::Array(old), Value::Array(new)) => {
            old.iter().zip(new).take(1).flat_map(|(old, new)| missing_keys(old, new, at)).collect()
        }
        _ => Vec::new(),
    }
}

#[test]
fn a_missing_key_is_found_at_any_depth() {
    let old = serde_json::json!({ "a": 1, "b": [{ "c": 1, "d": 2 }] });
    let new = serde_json::json!({ "b": [{ "c": 3, "e": 4 }] });
    assert_eq!(missing_keys(&old, &new, ""), [".a", ".b.d"]);
}

/// The guarantees and safety invariants that a report decides, and whether each holds.
fn verdicts(report: &Value) -> BTreeSet<(&str, bool)> {
    let entries =
        ["claims", "invariants"].into_iter().flat_map(|key| report[key].as_array().into_iter().flatten());
    let safety = entries.filter(|entry| entry["mode"] != "sometimes");
    safety
        .filter_map(|it| Some((it.get("guarantee").unwrap_or(&it["name"]).as_str()?, it["holds"].as_bool()?)))
        .collect()
}

/// The IDs of the verdicts in the report `old` that `new` reverses or no longer gives.
fn changed_verdicts(old: &Value, new: &Value) -> Vec<String> {
    verdicts(old).difference(&verdicts(new)).map(|(id, _)| (*id).to_owned()).collect()
}

#[test]
fn a_flipped_verdict_is_found() {
    let recorded = read_json(&path("8cd27e8", "raft-a.json"));
    assert_eq!(changed_verdicts(&recorded, &recorded), [""; 0]);
    let mut flipped = recorded.clone();
    flipped["claims"][0]["holds"] = (recorded["claims"][0]["holds"] == false).into();
    assert_eq!(changed_verdicts(&flipped, &recorded), ["linearizable"]);
}

/// A new revision of a lab may change a run's trace, but not its verdicts.
#[test]
fn run_files_and_links_keep_their_verdicts_and_keys() {
    let mut changed = BTreeSet::new();
    for release in RELEASES {
        for file in files(release, "", "", ".run") {
            let old = read_upgraded_report(&file.with_extension("json"));
            let link = format!("#{}", old["link"].as_str().unwrap().trim_start_matches('#'));
            let from_file = Run::parse(&read(&file), catalog::labs()).unwrap();
            let from_link = Run::from_link(&link, catalog::labs()).unwrap();
            let is_same = from_file.run == from_link.run && from_file.warning == from_link.warning;
            let mut sources = vec![file.to_str().unwrap()];
            if !is_same || testkit::is_deep_test_run() {
                sources.push(&link);
            }
            for source in sources {
                let (new, warnings) = potholes_json(&["replay", source]);
                assert_eq!((&new["lab"], &new["seed"]), (&old["lab"], &old["seed"]), "{source}");
                if is_unchanged(release, old["lab"].as_str().unwrap()) {
                    assert_eq!(course_of(&new), course_of(&old), "{source}");
                    assert_eq!(warnings, "", "{source} has a notice");
                } else {
                    assert!(warnings.contains("revision"), "{source} has no notice");
                    if testkit::is_deep_test_run() {
                        assert!(potholes(&["replay", source]).err.contains("revision"), "{source} as text");
                    }
                }
                assert_eq!(missing_keys(&old, &new, ""), [""; 0], "{source}");
                let name = format!("{release}/{}", file.file_name().unwrap().display());
                changed.extend(changed_verdicts(&old, &new).into_iter().map(|id| (name.clone(), id)));
            }
        }
    }
    assert_eq!(changed, CORRECTED.iter().map(|(file, id)| (file.to_string(), id.to_string())).collect());
}

#[test]
fn labs_understand_every_name() {
    let names = |list: &Value| -> BTreeSet<String> {
        let name =
            |item: &Value| item.get("id").or(item.get("name")).unwrap_or(item).as_str().unwrap().to_owned();
        list.as_array().into_iter().flatten().map(name).collect()
    };
    // Describing a lab simulates it, so each lab is described once.
    let mut descriptions = BTreeMap::new();
    for release in RELEASES {
        for file in files(release, "", "cli-lab-", ".json") {
            let old = read_json(&file);
            let id = old["id"].as_str().unwrap();
            let new: &Value =
                descriptions.entry(id.to_owned()).or_insert_with(|| potholes_json(&["lab", id]).0);
            assert_eq!(missing_keys(&old, new, ""), [""; 0], "{release}: {id}");
            let mut lists = vec![
                ("parameters", NameKind::Setting),
                ("potholes", NameKind::Setting),
                ("guarantees", NameKind::Guarantee),
                ("measures", NameKind::Measure),
            ];
            // The names that goals use were first published together with the list of facts.
            if old.get("facts").is_some() {
                lists.extend([
                    ("verbs", NameKind::LabCommand),
                    ("invariants", NameKind::Guarantee),
                    ("facts", NameKind::Fact),
                    ("fields", NameKind::Field),
                    ("messages", NameKind::Message),
                ]);
            }
            for (list, kind) in lists {
                let current = names(&new[list]);
                let mut lost = names(&old[list]);
                lost.retain(|name| !current.contains(names_of(&old["id"]).current_id(kind, name)));
                assert!(lost.is_empty(), "{release}: {id} lost {list} {lost:?}");
            }
        }
    }
}

#[test]
fn commands_keep_every_option() {
    fn options(help: &str) -> BTreeSet<&str> {
        let definitions = help.lines().filter(|line| line.trim_start().starts_with('-'));
        let words = definitions.flat_map(|line| line.split(|c: char| !c.is_ascii_lowercase() && c != '-'));
        words.filter(|word| word.len() > 2 && word.starts_with("--")).collect()
    }
    for release in RELEASES {
        let help = format!("\n{}", read(&path(release, "cli-help.txt")));
        let pages: Vec<&str> = help.split("\nUsage: ").skip(1).collect();
        assert!(pages.len() >= 5, "{release}: only {} commands", pages.len());
        for old in pages {
            let command = old.split_whitespace().nth(1).unwrap();
            let new = potholes(&["help", command]).out;
            let lost: Vec<_> = options(old).difference(&options(&new)).copied().collect();
            assert!(lost.is_empty(), "{release}: {command} lost {lost:?}");
        }
    }
}

#[test]
fn histories_keep_their_verdict() {
    for (release, name, exit_code) in [
        ("b088c50", "hist.edn", 0),
        ("b088c50", "hist.jsonl", 1),
        ("81bbf7f", "hist.edn", 0),
        ("81bbf7f", "hist.json", 0),
        ("15d1688", "hist.edn", 0),
        ("15d1688", "hist.json", 0),
        ("8cd27e8", "hist.edn", 0),
        ("8cd27e8", "hist.json", 0),
    ] {
        let said = potholes(&["check", path(release, name).to_str().unwrap(), "--guarantee", "linearizable"]);
        assert_eq!(said.code, exit_code, "{release}/{name}: {}{}", said.out, said.err);
    }
}

#[test]
fn hand_ins_keep_their_mark() {
    assert_succeeds(&["grade", path("b088c50", "assignment-handed-in.txt").to_str().unwrap()]);
    for release in &RELEASES[1..] {
        let [assignment, hand_in] = ["homework.md", "homework-handed-in.txt"].map(|name| path(release, name));
        assert_succeeds(&["grade", "--assignment", assignment.to_str().unwrap(), hand_in.to_str().unwrap()]);
    }
}

/// The quick tests leave out the stage's search.
#[test]
fn a_solved_stage_folder_keeps_its_marks() {
    let (filter, skipped_points) =
        testkit::pick_by_test_depth((["-k", "not any-faults"].as_slice(), 2.0), ([].as_slice(), 0.0));

    for (release, points) in [("c4d5c14", 16.0), ("25c1b36", 23.0)] {
        // Testing a folder writes to it.
        let folder = Folder::new();
        for file in files(release, "stage-1", "", "") {
            std::fs::copy(&file, folder.0.join(file.file_name().unwrap())).unwrap();
        }

        let (report, _) = potholes_json(&[&["test", folder.0.to_str().unwrap()], filter].concat());
        assert_eq!(report["points"].as_f64(), Some(points - skipped_points), "{release}: {report}");
        assert_eq!(report["points"], report["max_points"]);
    }
}

#[test]
fn a_run_of_a_program_of_several_files_keeps_its_verdicts_and_keys() {
    let old = read_upgraded_report(&path("c4d5c14", "stage-1-run.json"));
    let file = path("c4d5c14", "stage-1-run.potholes");
    let link = format!("#{}", old["link"].as_str().unwrap().trim_start_matches('#'));
    for source in [file.to_str().unwrap(), &link] {
        let (new, warnings) = potholes_json(&["replay", source]);
        assert!(course_of(&new) == course_of(&old) || warnings.contains("revision"), "{source}");
        assert_eq!(changed_verdicts(&old, &new), [""; 0], "{source}");
        assert_eq!(missing_keys(&old, &new, ""), [""; 0], "{source}");
    }
}

#[test]
fn a_student_keeps_the_same_variant() {
    let goals = |text: &str| text.lines().filter(|line| line.starts_with("goal:")).collect::<String>();
    let said = potholes(&["variant", path("8cd27e8", "varied.md").to_str().unwrap(), "ada"]);
    assert_eq!(goals(&said.out), goals(&read(&path("8cd27e8", "varied-ada.md"))));
}

/// Every lesson must still parse and hold, whatever its lab's revision. The quick tests replay a sample.
#[test]
fn lesson_files_still_hold() {
    for release in &RELEASES[1..] {
        let files = files(release, "lessons", "", ".md");
        files.iter().for_each(|file| _ = lessons::Lesson::parse("released", &read(file)).unwrap());
        let sample = ["ask-the-tail.md", "lock-expired.md", "moving-picture.md"];
        let is_sampled = |file: &&PathBuf| sample.iter().any(|name| file.ends_with(name));
        for file in files.iter().filter(|file| testkit::is_deep_test_run() || is_sampled(file)) {
            assert_succeeds(&["lesson", "check", file.to_str().unwrap()]);
        }
    }
}

/// There are problems of each kind. The quick tests open them all, and check only the puzzle.
#[test]
fn problem_files_still_open_and_hold() {
    for file in ["a61b44f", "c4d5c14", "25c1b36"]
        .into_iter()
        .flat_map(|release| files(release, "practice", "", ".md"))
    {
        let mut state = State::at_welcome_screen(SavedState::default());
        state.open_file("problem.md", read(&file).as_bytes());
        assert!(state.assignment.is_some(), "{}", file.display());
        if testkit::is_deep_test_run() || file.ends_with("acks-all.md") {
            assert_succeeds(&["lesson", "check", file.to_str().unwrap()]);
        }
    }
}

#[test]
fn a_solved_problem_and_a_draft_load_from_storage_and_from_a_progress_file() {
    let storage = read_json(&path("a61b44f", "browser-storage-with-work.json"));
    let restored = State::restore(SavedState::from_json(storage["potholes"].as_str().unwrap()).unwrap());
    let file = path("a61b44f", "potholes-progress.json");
    let mut loaded = State::at_welcome_screen(SavedState::default());
    loaded.open_file("potholes-progress.json", read(&file).as_bytes());
    loaded.open_link_or_run_text("#step=rule&lesson=causal-broadcast.2").unwrap();

    let written = read_json(&file);
    let draft = written["programs"]["draft of lesson causal-broadcast#rule"]["run"].as_str().unwrap();
    let problem = lessons::assignment::format::practice::built_in_text("design-shopping-cart").unwrap();
    let title = lessons::Assignment::parse("problem.md", problem).unwrap().title;
    for state in [restored, loaded] {
        assert_eq!(state.restorable_program_draft(), Some(draft));
        let solved = state.saved.progress.get(&format!("problem {title}")).unwrap();
        assert!(solved.finished && solved.done.contains("1"), "{solved:?}");
    }
}

#[test]
fn saved_progress_is_restored() {
    for release in RELEASES {
        let storage = read_json(&path(release, "browser-storage.json"));
        let text = storage["potholes"].as_str().unwrap();
        let old: Value = serde_json::from_str(text).unwrap();
        let state = State::restore(SavedState::from_json(text).unwrap());
        let progress = old["progress"].as_object().unwrap();
        assert!(!progress.is_empty(), "{release}");
        for (lesson, old) in progress {
            let new = state.saved.progress.get(lesson).unwrap();
            for step in old["done"].as_array().unwrap() {
                assert!(new.done.contains(step.as_str().unwrap()), "{release}: {lesson} lost {step}");
            }
        }
        let step = state.lesson.as_ref().map(|course| course.step_index() as u64);
        assert_eq!(step, old["lesson"][1].as_u64(), "{release}: the open step");
    }
}

#[test]
fn progress_in_a_core_lesson_opens_at_the_same_step() {
    let storage = read_json(&path("c4d5c14", "browser-storage.json"));
    let mut saved: Value = serde_json::from_str(storage["potholes"].as_str().unwrap()).unwrap();

    // Each line has a lesson's ID, and then the IDs that its steps had in that release.
    let lessons = read(&path("c4d5c14", "core-steps.txt"));
    let steps = lessons.lines().flat_map(|line| {
        let (lesson, steps) = line.split_once(' ').unwrap();
        steps.split(' ').enumerate().map(move |(index, step)| (format!("{lesson}~{step}"), index))
    });

    for (reference, index) in testkit::every_nth_unless_deep(steps, 17) {
        saved["lesson"] = serde_json::json!([reference, index]);
        let state = State::restore(SavedState::from_json(&saved.to_string()).unwrap());
        assert_eq!(state.lesson.map(|open| open.step_permalink_id()), Some(reference));
    }
}
