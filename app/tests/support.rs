//! Runs the command line in-process and captures its output and exit code. Also has other helpers that the tests share.

use std::ffi::OsString;
use std::io::Write;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use potholes::cli::{CliEnvironment, run_with_environment};
use tempfile::TempDir;

/// The captured result of a command.
pub struct Said {
    /// Its exit code.
    pub code: u8,
    /// Standard output.
    pub out: String,
    /// Standard error.
    pub err: String,
}

/// Runs `potholes` with these arguments and no display. `interrupted` simulates Ctrl-C.
pub fn say_if(words: &[&str], interrupted: bool) -> Said {
    let (mut out, mut err) = (Vec::new(), Vec::new());
    let code = say_to(words, &mut out, &mut err, interrupted);
    let text = |bytes| String::from_utf8(bytes).unwrap();
    Said { code, out: text(out), err: text(err) }
}

/// Like [`say_if`], but writes to the given streams and returns the exit code.
pub fn say_to(words: &[&str], out: &mut dyn Write, err: &mut dyn Write, interrupted: bool) -> u8 {
    let flag = Arc::new(AtomicBool::new(interrupted));
    let mut surroundings = CliEnvironment {
        out,
        err,
        watched: false,
        window: &|_| Err("there is no display here.".to_owned()),
        interrupted: &move || flag.clone(),
    };
    let args = std::iter::once("potholes").chain(words.iter().copied()).map(OsString::from);
    run_with_environment(args, &mut surroundings)
}

/// All of `labs` at full depth, and those with these IDs at quick depth.
pub fn sample_labs(labs: &sim::LabList, ids: &[&str]) -> Vec<&'static dyn sim::Lab> {
    testkit::sample_unless_deep(labs.iter().copied(), ids, |lab, id| lab.about().id == id)
}

/// A temporary folder for one test, which is deleted when dropped.
pub struct Folder(pub PathBuf, #[expect(dead_code, reason = "dropping it deletes the folder")] TempDir);

impl Folder {
    /// Creates a folder with a unique name.
    pub fn new() -> Self {
        // The default prefix would make it a hidden folder.
        let folder = TempDir::with_prefix("potholes-cli-").unwrap();
        Self(folder.path().to_owned(), folder)
    }

    /// The path of a file in this folder.
    pub fn file(&self, name: &str) -> String {
        self.0.join(name).to_str().unwrap().to_owned()
    }
}
