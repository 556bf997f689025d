//! Remembers which tests did not pass, with their failing runs, in a hidden folder beside the program.

use std::fs;
use std::path::{Path, PathBuf};

use ::lessons::Assignment;
use ::lessons::assignment::judge::test_result::{FailureReason, TestResult};
use console::{CliError, atomic_write};

/// The extension of a test's failing run.
const RUN: &str = "potholes";
/// The extension of an empty file that marks a test that did not pass, but has no failing run.
const MARKER: &str = "failed";

pub(super) struct SavedFailures {
    folder: PathBuf,
    /// The names of all the assignment's tests.
    tests: Vec<String>,
}

impl SavedFailures {
    pub fn in_folder(program_folder: &Path, assignment: &Assignment) -> Self {
        let tests = assignment.tests().into_iter().map(|test| test.name).collect();
        Self { folder: program_folder.join(".potholes"), tests }
    }

    fn path_of(&self, test: &str, extension: &str) -> PathBuf {
        self.folder.join(format!("{test}.{extension}"))
    }

    fn existing_files(&self, test: &str) -> impl Iterator<Item = PathBuf> {
        [RUN, MARKER].map(|extension| self.path_of(test, extension)).into_iter().filter(|path| path.is_file())
    }

    /// Whether the test has failed, or been undecided, since it last passed.
    pub fn contains(&self, test: &str) -> bool {
        self.existing_files(test).next().is_some()
    }

    /// Saves a failing run as a link that opens in the debugger, and returns its file. A pass removes the test's earlier failure.
    pub fn record(&self, result: &TestResult) -> Result<Option<PathBuf>, CliError> {
        if result.is_passed() {
            for path in self.existing_files(&result.name) {
                fs::remove_file(&path).map_err(|error| CliError::from_file_io(&path, error))?;
            }
            return Ok(None);
        }

        if !self.folder.is_dir() {
            fs::create_dir(&self.folder).map_err(|error| CliError::from_file_io(&self.folder, error))?;
            atomic_write::write_atomically(&self.folder.join(".gitignore"), "*\n")?;
        }
        let failure = result.failure();
        if let Some(link) = failure.and_then(|failure| failure.link.as_ref()) {
            let path = self.path_of(&result.name, RUN);
            atomic_write::write_atomically(&path, format!("#{link}&debug=on\n"))?;
            return Ok(Some(path));
        }

        // A program that cannot be run fails every test, including those that were not selected.
        let fails_all =
            failure.is_some_and(|failure| matches!(failure.reason, FailureReason::InvalidProgram { .. }));
        let failed = if fails_all { &self.tests[..] } else { std::slice::from_ref(&result.name) };
        for test in failed.iter().filter(|test| !self.contains(test)) {
            atomic_write::write_atomically(&self.path_of(test, MARKER), "")?;
        }
        Ok(None)
    }
}
