//! One student's program, carried through the project's stages with `potholes init --from`.

use super::*;
use lessons::library::project::{STAGES, Stage};
use std::fs;
use std::path::Path;

const PROJECT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../lessons/project");

/// The name and the source path of each file in a stage's solution.
fn solution_files(stage: &Stage) -> Vec<(String, String)> {
    let text = fs::read_to_string(format!("{PROJECT}/{}.md", stage.name())).unwrap();
    let blocks = text.lines().filter_map(|line| line.strip_prefix("```solution ")?.split_once(" from "));
    blocks.map(|(name, path)| (name.to_owned(), path.to_owned())).collect()
}

/// Does the work of one stage. Files that its solution shares with the stage before it must already be in the folder.
fn solve(stage: &Stage, earlier: &Stage, work: &str) {
    let inherited = solution_files(earlier);
    for (name, path) in solution_files(stage).iter().filter(|file| !inherited.contains(file)) {
        fs::copy(Path::new(PROJECT).join(path), Path::new(work).join(name)).unwrap();
    }
}

fn first_test(work: &str) -> String {
    let (_, list) = json(&["test", work, "--list", "--json"]);
    list["tests"][0]["name"].as_str().unwrap().to_owned()
}

/// Runs every test of the stage, or in quick mode the first.
fn assert_passes(work: &str) {
    let (code, report) = match testkit::is_deep_test_run() {
        true => json(&["test", work, "--json"]),
        false => json(&["test", work, &first_test(work), "--json"]),
    };
    assert_eq!(code, EXIT_OK, "{report}");
}

/// Checks that the tests run the folder's `raft.py` and not ours, by breaking it for one test.
fn assert_own_raft_is_tested(work: &str) {
    let path = Path::new(work).join("raft.py");
    let raft = fs::read_to_string(&path).unwrap();
    fs::write(&path, format!("{raft}\nRaft = None\n")).unwrap();

    let (code, report) = json(&["test", work, &first_test(work), "--json"]);
    assert_eq!(code, EXIT_VIOLATION, "{report}");
    fs::write(&path, raft).unwrap();
}

#[test]
fn one_program_passes_stages_2_to_8_on_its_own_raft() {
    let folder = Folder::new();
    let read_raft = |work: &str| fs::read_to_string(Path::new(work).join("raft.py")).unwrap();
    let mut previous = None::<String>;
    for (earlier, stage) in STAGES.iter().zip(&STAGES[1..]) {
        let work = folder.file(&stage.name());
        let mut args = vec!["init", stage.id, work.as_str()];
        if let Some(previous) = &previous {
            args.extend(["--from", previous.as_str()]);
        }
        let said = say(&args);
        assert_eq!(said.code, EXIT_OK, "{args:?}: {}{}", said.out, said.err);
        if let Some(previous) = &previous {
            assert_eq!(read_raft(&work), read_raft(previous), "{}", stage.id);
        }

        solve(stage, earlier, &work);
        assert_passes(&work);
        assert_own_raft_is_tested(&work);
        previous = Some(work);
    }
}
