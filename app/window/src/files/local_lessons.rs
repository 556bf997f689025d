//! Loads lessons and assignments from local files, and reloads them when the author saves a change.

pub mod included_files;

use std::fs;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use lessons::format::file::MAX_LESSON_FILE_BYTES;
use lessons::library::folder::COURSE_FILE_NAME;
use lessons::{CourseFileKind, LessonFolder};
use state::learning::user_lessons::UserLessonContent;

/// The interval for polling files for changes, in seconds.
pub const POLL_INTERVAL_SECONDS: f64 = 0.5;
/// The maximum number of files read from a course's folder.
const MAX_COURSE_FILES: usize = 300;

/// Returns the name and text of the file at `path`, or of each Markdown file in it if it is a folder. An assignment's
/// `from PATH` blocks are filled in.
///
/// # Errors
/// Returns a message that names the file that could not be read.
pub fn read_lesson_texts_by_name(path: &Path) -> Result<Vec<(String, String)>, String> {
    let expand = |(name, text): (String, String)| {
        let file = if path.is_dir() { path.join(&name) } else { path.to_owned() };
        Ok((name, included_files::expand(&file, &text)?))
    };
    read_unexpanded(path)?.into_iter().map(expand).collect()
}

fn read_unexpanded(path: &Path) -> Result<Vec<(String, String)>, String> {
    let mut found = Vec::new();
    for file in list_source_files(path)? {
        let name = file.file_name().map(|name| name.to_string_lossy().into_owned()).unwrap_or_default();
        let cannot = |why: String| format!("{}: {why}", file.display());
        let length = fs::metadata(&file).map_err(|error| cannot(error.to_string()))?.len();
        if length > MAX_LESSON_FILE_BYTES as u64 {
            if path.is_dir() {
                continue;
            }
            return Err(cannot(format!(
                "the file is too large for a lesson (the limit is {} kB)",
                MAX_LESSON_FILE_BYTES / 1000
            )));
        }
        let bytes = fs::read(&file).map_err(|error| cannot(error.to_string()))?;
        found.push((name, lessons::format::text_decoding::decode_text_file(&bytes).map_err(cannot)?));
    }
    Ok(found)
}

/// Returns `path` itself or, for a folder, its Markdown files sorted by name.
pub fn list_source_files(path: &Path) -> Result<Vec<PathBuf>, String> {
    if !path.is_dir() {
        return Ok(vec![path.to_owned()]);
    }
    let listed = fs::read_dir(path).map_err(|error| format!("{}: {error}", path.display()))?;
    let mut files: Vec<PathBuf> = listed
        .flatten()
        .map(|entry| entry.path())
        .filter(|file| file.extension().is_some_and(|ending| ending == "md") && file.is_file())
        .take(MAX_COURSE_FILES)
        .collect();
    files.sort();
    Ok(files)
}

/// Loads the lesson, assignment or course folder at `path`. Returns `None` if it is none of these.
///
/// # Errors
/// Returns a message with the file, the line and what was expected there.
pub fn load_lesson_content(path: &Path) -> Result<Option<UserLessonContent>, String> {
    let is_list = path.file_name().is_some_and(|name| name == COURSE_FILE_NAME);
    let folder = if is_list { path.parent().map(|folder| folder.join(".")) } else { None };
    let path = folder.as_deref().unwrap_or(path);
    if path.is_dir() {
        let whole = path.canonicalize().unwrap_or_else(|_| path.to_owned());
        let named = whole.file_name().map(|name| name.to_string_lossy().into_owned()).unwrap_or_default();
        let folder = LessonFolder::from_course_files(&named, &read_unexpanded(path)?)
            .map_err(|error| error.to_string())?;
        return Ok(Some(UserLessonContent::Lessons(folder)));
    }
    // A file that is not text cannot be a lesson. The caller tries the other formats.
    let Ok(files) = read_unexpanded(path) else { return Ok(None) };
    match files.first() {
        Some((name, text)) if CourseFileKind::detect(name, text).is_some() => {
            UserLessonContent::parse(name, &included_files::expand(path, text)?)
        }
        _ => Ok(None),
    }
}

/// Watches a lesson file, assignment file or course folder for changes by polling modification times and sizes.
pub struct FileWatcher {
    path: PathBuf,
    /// The files that an assignment's `from PATH` blocks name.
    included: Vec<PathBuf>,
    last_mtimes_and_sizes: Vec<(PathBuf, Option<SystemTime>, u64)>,
    next_poll_at_seconds: f64,
}

impl FileWatcher {
    /// Starts watching `path`.
    pub fn new(path: PathBuf) -> FileWatcher {
        let included = files_included_by(&path);
        let last_mtimes_and_sizes = file_mtimes_and_sizes(&path, &included);
        FileWatcher { path, included, last_mtimes_and_sizes, next_poll_at_seconds: 0.0 }
    }

    /// Reloads the contents if they have changed since the last poll. `now_seconds` is the UI clock's time in seconds.
    pub fn reload_if_changed(&mut self, now_seconds: f64) -> Option<Result<UserLessonContent, String>> {
        if now_seconds < self.next_poll_at_seconds {
            return None;
        }
        self.next_poll_at_seconds = now_seconds + POLL_INTERVAL_SECONDS;
        let current = file_mtimes_and_sizes(&self.path, &self.included);
        // The file may briefly be missing while an editor replaces it.
        if current == self.last_mtimes_and_sizes || current.is_empty() || !self.path.exists() {
            return None;
        }
        self.included = files_included_by(&self.path);
        self.last_mtimes_and_sizes = file_mtimes_and_sizes(&self.path, &self.included);
        load_lesson_content(&self.path).transpose()
    }
}

fn files_included_by(path: &Path) -> Vec<PathBuf> {
    let files = if path.is_dir() { Vec::new() } else { read_unexpanded(path).unwrap_or_default() };
    files.iter().flat_map(|(_, text)| included_files::list(path, text)).collect()
}

fn file_mtimes_and_sizes(path: &Path, included: &[PathBuf]) -> Vec<(PathBuf, Option<SystemTime>, u64)> {
    let files = list_source_files(path).unwrap_or_default().into_iter().chain(included.iter().cloned());
    let one = |file: PathBuf| {
        let found = fs::metadata(&file).ok()?;
        Some((file, found.modified().ok(), found.len()))
    };
    files.filter_map(one).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const LESSON: &str =
        "---\ntitle: T\nlab: raft 1\n---\n## One {#one}\nLook.\ndo: crash n1\nuntil: down(n1)\n";

    #[test]
    fn a_lesson_is_read_again_when_it_was_saved() {
        let scratch = tempfile::tempdir().unwrap();
        let folder = scratch.path();
        let file = folder.join("a.md");
        fs::write(&file, LESSON).unwrap();
        assert!(matches!(load_lesson_content(&file), Ok(Some(UserLessonContent::Lessons(_)))));
        assert!(matches!(load_lesson_content(folder), Ok(Some(UserLessonContent::Lessons(_)))));
        let mut watched = FileWatcher::new(file.clone());
        assert!(watched.reload_if_changed(0.0).is_none(), "nothing was saved");
        fs::write(&file, LESSON.replace("title: T", "title: Another")).unwrap();
        assert!(watched.reload_if_changed(0.1).is_none(), "it looks now and then");
        let Some(Ok(UserLessonContent::Lessons(again))) = watched.reload_if_changed(1.0) else {
            panic!("it was saved")
        };
        assert_eq!(again.files[0].title, "Another");
        fs::write(&file, LESSON.replace("until:", "untill:")).unwrap();
        let wrong = watched.reload_if_changed(2.0).unwrap().unwrap_err();
        assert!(wrong.starts_with("a.md:8: ") && wrong.contains("“until:”"), "{wrong}");
        fs::write(folder.join("b.md"), b"\x89PNG").unwrap();
        assert!(matches!(load_lesson_content(&folder.join("b.md")), Ok(None)));
    }

    #[test]
    fn an_assignment_is_read_again_when_an_included_file_was_saved() {
        let scratch = tempfile::tempdir().unwrap();
        let folder = scratch.path();
        let text = "---\ntitle: T\nlab: yours workload=echo\nsurvives: 1\n---\n```program main.py from a.py\n```\nEcho.\n";
        fs::write(folder.join("a.md"), text).unwrap();
        assert!(load_lesson_content(&folder.join("a.md")).unwrap_err().contains("a.py"));
        let mut watched = FileWatcher::new(folder.join("a.md"));
        fs::write(folder.join("a.py"), "class Node:\n    def request(self, r):\n        answer = 42\n")
            .unwrap();
        let Some(Ok(UserLessonContent::Assignment(assignment))) = watched.reload_if_changed(0.0) else {
            panic!("it was saved")
        };
        assert!(assignment.text.contains("answer = 42"));
    }
}
