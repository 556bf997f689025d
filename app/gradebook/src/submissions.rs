//! Stores the submissions that `potholes serve --collect` receives, one file each, for `potholes grade` to read.
//!
//! A submission must be a link to a run. It is parsed and saved, but never executed. Names are sanitised so that they cannot
//! escape the folder, and no file is ever overwritten. Each file ends with a receipt that says when it arrived.

use std::collections::VecDeque;
use std::fs::{self, File};
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};
use std::sync::mpsc::Sender;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant, SystemTime};

use console::CliError;
use run::Run;
use serde::Deserialize;
use server::{SubmissionOutcome, SubmissionRequest};

use crate::receipt::SubmissionReceipt;

/// The URL path to which the web app posts assignment submissions.
const SUBMISSION_URL_PATH: &str = "/hand-in";
/// The maximum number of files in the submissions folder. Once it is full, further submissions are rejected.
pub const MAX_SUBMISSION_FILES: usize = 2_000;
/// The maximum number of submissions accepted per minute. It is high enough for a whole class to submit at once.
pub const MAX_SUBMISSIONS_PER_MINUTE: usize = 200;
/// The maximum length of a student's name.
const MAX_STUDENT_NAME_CHARS: usize = 60;
/// File names that Windows reserves.
const WINDOWS_RESERVED_NAMES: &[&str] = &["con", "prn", "aux", "nul"];

/// The JSON body that the web app posts when a student submits an assignment.
#[derive(Deserialize)]
struct SubmissionRequestBody {
    #[serde(rename = "name")]
    student_name: String,
    #[serde(rename = "link")]
    run_link: String,
}

/// Validates the assignment submissions that students send to `potholes serve --collect`, and saves each one as a file.
pub struct SubmissionCollector {
    folder: PathBuf,
    /// The arrival times of recent submissions, for the rate limit.
    recent_arrival_times: Mutex<VecDeque<Instant>>,
    /// Sends a status message for the teacher about each submission: `Ok` if it was saved, and `Err` if saving failed.
    save_outcome_sender: Sender<Result<String, String>>,
}

impl SubmissionCollector {
    /// Saves submissions in this folder, creating it if necessary.
    pub fn new(
        folder: &Path,
        outcome_sender: Sender<Result<String, String>>,
    ) -> Result<SubmissionCollector, CliError> {
        let to_error = |error| CliError::from_file_io(folder, error);
        fs::create_dir_all(folder).map_err(to_error)?;
        let folder = folder.canonicalize().map_err(to_error)?;
        // The teacher must learn of a read-only folder before the class does.
        tempfile::tempfile_in(&folder).map_err(to_error)?;
        Ok(SubmissionCollector {
            folder,
            recent_arrival_times: Mutex::default(),
            save_outcome_sender: outcome_sender,
        })
    }

    /// Validates and saves one submission. The result's message is shown to the student.
    pub fn accept_submission(&self, request: SubmissionRequest<'_>) -> SubmissionOutcome {
        if request.path != SUBMISSION_URL_PATH {
            return Err("This address does not accept submissions".to_owned());
        }
        let submission: SubmissionRequestBody = serde_json::from_slice(request.body)
            .map_err(|_| "Your submission was damaged in transit. Please try again".to_owned())?;
        let damaged = |wrong| format!("Your submission is not a valid run: {wrong}");
        Run::from_link(&submission.run_link, catalog::labs()).map_err(damaged)?;
        let name = sanitize_file_name(&submission.student_name).ok_or("Please enter your name")?;
        // Handle one submission at a time, so that the limits cannot be exceeded.
        let mut recent = self.recent_arrival_times.lock().unwrap_or_else(PoisonError::into_inner);
        while recent.front().is_some_and(|at| at.elapsed() > Duration::from_secs(60)) {
            recent.pop_front();
        }
        let saved = if recent.len() >= MAX_SUBMISSIONS_PER_MINUTE {
            Err(format!(
                "more than {MAX_SUBMISSIONS_PER_MINUTE} submissions arrived at once. Try again in a minute"
            ))
        } else {
            self.save_submission(&name, submission.run_link.trim()).map_err(|error| error.to_string())
        };
        // Sending fails only when the server is shutting down.
        match saved {
            Ok((path, receipt)) => {
                recent.push_back(Instant::now());
                let _ = self.save_outcome_sender.send(Ok(format!("Saved as {} ({receipt})", path.display())));
                let advice = if receipt.submission_number > 1 && !name.contains('@') {
                    ". This name was used before. If that was not you, submit again with your email address"
                } else {
                    ""
                };
                Ok(format!("Submitted as {name}. Your teacher has received it{advice}"))
            }
            Err(why) => {
                let folder = self.folder.display();
                let _ = self
                    .save_outcome_sender
                    .send(Err(format!("the submission from {name} was not saved in {folder}: {why}")));
                Err(format!("Not submitted, because your teacher's computer could not save it: {why}"))
            }
        }
    }

    /// Saves a link as `NAME.txt`, or as `NAME-2.txt` and so on if the name was used before.
    fn save_submission(&self, name: &str, link: &str) -> io::Result<(PathBuf, SubmissionReceipt)> {
        if fs::read_dir(&self.folder)?.count() >= MAX_SUBMISSION_FILES {
            return Err(io::Error::other(format!("the folder is full ({MAX_SUBMISSION_FILES} files)")));
        }
        let mut number = 1;
        loop {
            let suffix = if number == 1 { String::new() } else { format!("-{number}") };
            let path = self.folder.join(format!("{name}{suffix}.txt"));
            let receipt = SubmissionReceipt::new(name, number, SystemTime::now());
            match create_new_file(&path, |file| file.write_all(format!("{link}\n\n{receipt}\n").as_bytes())) {
                Err(error) if error.kind() == ErrorKind::AlreadyExists => number += 1,
                written => return written.map(|()| (path, receipt)),
            }
        }
    }
}

/// Creates a file that does not exist yet. If it cannot be written completely, it is removed.
fn create_new_file(path: &Path, write_contents: impl FnOnce(&mut File) -> io::Result<()>) -> io::Result<()> {
    let mut file = File::create_new(path)?;
    let written = write_contents(&mut file).and_then(|()| file.sync_all());
    if written.is_err() {
        drop(file);
        // The error of the write is the one to report.
        let _ = fs::remove_file(path);
    }
    written
}

/// Whether a character from a student's name may be used in a file name. In ASCII, only letters, digits, spaces, `-`, `_` and `'`
/// are allowed. Elsewhere only control, invisible and text-direction characters are excluded, because many writing systems need
/// combining marks and joiners.
fn is_allowed_in_file_name(c: char) -> bool {
    let is_invisible = matches!(
        c,
        '\u{ad}' | '\u{61c}' | '\u{200b}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{206f}' | '\u{feff}'
    );
    if c.is_ascii() {
        c.is_ascii_alphanumeric() || " -_'".contains(c)
    } else {
        !c.is_control() && !is_invisible
    }
}

/// Converts a student's name to a safe file name without an extension. Returns `None` if the result has no letter or digit.
fn sanitize_file_name(name: &str) -> Option<String> {
    // Email addresses and usernames such as `a.lee` stay whole.
    let chars: Vec<char> = name.chars().collect();
    let is_inside_word = |at: usize| {
        at > 0 && chars[at - 1].is_alphanumeric() && chars.get(at + 1).is_some_and(|c| c.is_alphanumeric())
    };
    let is_joiner = |c: char| ".@".contains(c) || c == '+' && name.contains('@');
    let keep = |(at, c): (usize, char)| {
        if is_allowed_in_file_name(c) || is_joiner(c) && is_inside_word(at) { c } else { ' ' }
    };
    let name: String = name.chars().enumerate().map(keep).collect();
    let name = name.split_whitespace().collect::<Vec<_>>().join(" ");
    let name: String =
        name.trim_start_matches(['-', ' ', '\'']).chars().take(MAX_STUDENT_NAME_CHARS).collect();
    let name = name.trim_end().to_owned();
    let is_reserved =
        WINDOWS_RESERVED_NAMES.contains(&name.to_lowercase().split('.').next().unwrap_or_default());
    match name.chars().any(char::is_alphanumeric) {
        true if is_reserved && name.contains('.') => Some(format!("_ {name}")),
        true if is_reserved => Some(format!("{name}_")),
        true => Some(name),
        false => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_stays_in_the_folder() {
        for (name, file) in [
            ("Zoë Müller", Some("Zoë Müller")),
            ("../../etc/passwd", Some("etc passwd")),
            ("/root\\x\0y\n", Some("root x y")),
            (".hidden.", Some("hidden")),
            ("=1+1", Some("1 1")),
            ("--json", Some("json")),
            ("Ada <a.lee+ds@uni.edu>", Some("Ada a.lee+ds@uni.edu")),
            ("con.lee@uni.edu", Some("_ con.lee@uni.edu")),
            ("CON", Some("CON_")),
            ("", None),
            ("../..", None),
        ] {
            assert_eq!(sanitize_file_name(name).as_deref(), file, "{name:?}");
        }
        assert_eq!(sanitize_file_name(&"x".repeat(9_000)).unwrap().len(), MAX_STUDENT_NAME_CHARS);
    }

    #[test]
    fn names_in_any_script_are_kept() {
        for name in [
            "लक्ष्मी शर्मा",
            "น้ำผึ้ง",
            "தமிழ்ச்செல்வன்",
            "Zoe\u{308} Mu\u{308}ller",
            "علی\u{200c}رضا",
            "O’Brien",
            "李 明",
        ] {
            assert_eq!(sanitize_file_name(name).as_deref(), Some(name));
        }
        assert_eq!(sanitize_file_name("Ada\u{202e}txt\u{85}\u{a0}x").as_deref(), Some("Ada txt x"));
    }

    #[test]
    fn a_failed_write_leaves_no_file() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("full.txt");
        assert!(create_new_file(&path, |_| Err(ErrorKind::StorageFull.into())).is_err());
        assert!(!path.exists());
    }

    #[test]
    fn limits_are_kept_and_nothing_is_written_over() {
        let temporary = tempfile::tempdir().unwrap();
        let folder = temporary.path().join("submissions");
        let (told, heard) = std::sync::mpsc::channel();
        let collector = SubmissionCollector::new(&folder, told).unwrap();
        let run = Run::new(catalog::lab("raft").unwrap());
        let link = run.to_link(sim::RunPosition::START, None);
        let take = |name: &str, link: &str| {
            let body = serde_json::json!({ "name": name, "link": link }).to_string();
            collector
                .accept_submission(SubmissionRequest { path: SUBMISSION_URL_PATH, body: body.as_bytes() })
        };
        assert!(take("Ada", &link).is_ok() && take("Ada", &link).is_ok());
        assert!(take("Ada", "2nonsense").is_err() && take("..", &link).is_err());
        assert!(collector.accept_submission(SubmissionRequest { path: "/", body: b"{}" }).is_err());
        assert!(
            collector
                .accept_submission(SubmissionRequest { path: SUBMISSION_URL_PATH, body: b"\x89PNG" })
                .is_err()
        );
        let mut names: Vec<_> =
            fs::read_dir(&folder).unwrap().map(|file| file.unwrap().file_name()).collect();
        names.sort();
        assert_eq!(names, ["Ada-2.txt", "Ada.txt"]);
        assert_eq!(heard.try_iter().count(), 2);
        for _ in 2..MAX_SUBMISSIONS_PER_MINUTE {
            collector.recent_arrival_times.lock().unwrap().push_back(Instant::now());
        }
        assert!(take("Bob", &link).unwrap_err().contains("in a minute"));
        collector.recent_arrival_times.lock().unwrap().clear();
        for number in 2..MAX_SUBMISSION_FILES {
            fs::write(folder.join(format!("{number}")), "").unwrap();
        }
        assert!(take("Bob", &link).unwrap_err().contains("full"));
        fs::remove_dir_all(&folder).unwrap();
        assert!(take("Bob", &link).unwrap_err().starts_with("Not submitted"));
        let failures: Vec<String> = heard.try_iter().map(Result::unwrap_err).collect();
        assert_eq!(failures.len(), 3, "the teacher hears of every submission that was not saved");
        assert!(failures.iter().all(|line| line.contains("from Bob was not saved")), "{failures:?}");
    }
}
