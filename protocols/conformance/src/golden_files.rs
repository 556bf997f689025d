//! The files in which the conformance tests record their results.

use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use sim::lab::{Lab, Pothole};

/// The maximum number of seeds that a test tries when searching for a rare outcome. That is either a planted bug being triggered,
/// or a coverage goal (a situation that some run should reach).
pub(crate) const MAX_SEEDS_TO_SEARCH: u64 = 2_000;
const BUG_TRIGGERING_SEEDS_FILE: &str = "potholes.txt";

/// A folder of golden files (expected test results), which several labs can share. The tests rewrite the files when the `UPDATE`
/// environment variable is set.
///
/// | file | contents |
/// |-|-|
/// | `potholes.txt` | The first seed that triggers each planted bug. It saves the tests a search. |
/// | `hashes.txt` | Runs and their [trace hashes](crate::hashes). |
/// | `text/` | Samples of each lab's [generated text](crate::generated_text). |
#[derive(Clone, Copy, Debug)]
pub struct GoldenFilesFolder {
    folder: Option<&'static str>,
}

impl GoldenFilesFolder {
    /// No folder: the tests search for seeds every time, and cannot check hashes or text.
    pub const NONE: GoldenFilesFolder = GoldenFilesFolder { folder: None };

    /// Uses the golden files in `folder`, which is created on the first write.
    pub const fn in_folder(folder: &'static str) -> Self {
        Self { folder: Some(folder) }
    }

    /// The path of a file in the folder.
    pub(crate) fn path(self, name: &str) -> PathBuf {
        Path::new(self.folder.expect("this check needs GoldenFilesFolder::in_folder")).join(name)
    }

    /// The contents of a file, or `None` if it has not been recorded.
    pub(crate) fn read(self, name: &str) -> Option<String> {
        std::fs::read_to_string(Path::new(self.folder?).join(name)).ok()
    }

    pub(crate) fn write(self, name: &str, text: &str) {
        let path = self.path(name);
        let created = path.parent().map_or(Ok(()), std::fs::create_dir_all);
        let written = created.and_then(|()| std::fs::write(&path, text));
        written.unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    }

    /// The seed listed in `potholes.txt` as making this planted bug violate a guarantee, or `None` if no valid seed is listed.
    pub(crate) fn read_bug_triggering_seed(self, lab: &dyn Lab, pothole: &Pothole) -> Option<u64> {
        find_recorded_seed(&self.read(BUG_TRIGGERING_SEEDS_FILE)?, lab.about().id, pothole.set)
    }

    /// Replaces the lines for `lab` in `potholes.txt` with `seed_lines`, each of the form `LAB SETTING SEED`. Does nothing if
    /// there is no folder.
    pub(crate) fn write_bug_triggering_seeds(self, lab: &str, seed_lines: &str) {
        static SEEDS_FILE_LOCK: Mutex<()> = Mutex::new(());
        if self.folder.is_none() {
            return;
        }
        let _guard = SEEDS_FILE_LOCK.lock().unwrap_or_else(PoisonError::into_inner);
        let text = self.read(BUG_TRIGGERING_SEEDS_FILE).unwrap_or_default();
        let others = text.lines().filter(|line| line.split(' ').next() != Some(lab));
        let mut lines: Vec<&str> = others.chain(seed_lines.lines()).collect();
        lines.sort_unstable();
        self.write(BUG_TRIGGERING_SEEDS_FILE, &(lines.join("\n") + "\n"));
    }
}

/// Whether the `UPDATE` environment variable is set, which asks the tests to rewrite the golden files.
pub(crate) fn is_golden_update_requested() -> bool {
    std::env::var_os("UPDATE").is_some()
}

fn find_recorded_seed(text: &str, lab: &str, assignment: &str) -> Option<u64> {
    let prefix = format!("{lab} {assignment} ");
    let seed = text.lines().find_map(|line| line.strip_prefix(&prefix))?;
    seed.trim().parse().ok().filter(|seed| *seed < MAX_SEEDS_TO_SEARCH)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_seed_is_looked_up_by_the_whole_assignment() {
        let text = "raft a=on 7\nraft ab=on 8\nraft big=on 2000\nraft none=on x\n";
        assert_eq!(find_recorded_seed(text, "raft", "a=on"), Some(7));
        assert_eq!(find_recorded_seed(text, "raft", "ab=on"), Some(8));
        for unknown in ["b=on", "big=on", "none=on"] {
            assert_eq!(find_recorded_seed(text, "raft", unknown), None);
        }
    }

    #[test]
    fn seeds_and_hashes_can_be_recorded_in_a_new_folder() {
        let scratch = tempfile::tempdir().unwrap();
        let folder = scratch.path();
        let records = GoldenFilesFolder::in_folder(folder.join("new").to_str().unwrap().to_owned().leak());
        let lab = catalog::lab("snapshot").unwrap();
        let pothole = &lab.potholes()[0];
        assert_eq!(records.read_bug_triggering_seed(lab, pothole), None);
        records.write_bug_triggering_seeds("snapshot", &format!("snapshot {} 7\n", pothole.set));
        records.write_bug_triggering_seeds("other", "other bug=on 8\n");
        assert_eq!(records.read_bug_triggering_seed(lab, pothole), Some(7));
        crate::hashes::update_trace_hashes(&[lab], records);
        crate::hashes::assert_golden_trace_hashes_match(lab, records);
    }
}
