//! Keeps the failing run of each test, in a hidden folder beside the program.

use std::fs;
use std::path::{Path, PathBuf};

use ::lessons::assignment::test_runner::TestResult;
use console::{CliError, atomic_write};

pub(super) struct SavedFailures {
    folder: PathBuf,
}

impl SavedFailures {
    pub fn in_folder(program_folder: &Path) -> Self {
        Self { folder: program_folder.join(".potholes") }
    }

    fn path_of(&self, test: &str) -> PathBuf {
        self.folder.join(format!("{test}.potholes"))
    }

    /// Whether the test has failed since it last passed.
    pub fn contains(&self, test: &str) -> bool {
        self.path_of(test).is_file()
    }

    /// Saves a failing run as a link that opens in the debugger, and returns its file. A pass removes the test's earlier failure.
    pub fn record(&self, result: &TestResult) -> Result<Option<PathBuf>, CliError> {
        let path = self.path_of(&result.name);
        if let Some(link) = result.failure().and_then(|failure| failure.link.as_ref()) {
            if !self.folder.is_dir() {
                fs::create_dir(&self.folder).map_err(|error| CliError::from_file_io(&self.folder, error))?;
                atomic_write::write_atomically(&self.folder.join(".gitignore"), "*\n")?;
            }
            atomic_write::write_atomically(&path, format!("#{link}&debug=on\n"))?;
            return Ok(Some(path));
        }
        if result.is_passed() && path.is_file() {
            fs::remove_file(&path).map_err(|error| CliError::from_file_io(&path, error))?;
        }
        Ok(None)
    }
}
