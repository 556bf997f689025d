//! Runs the program in a learner's folder, and runs it again whenever they save one of its files or its assignment.

use std::path::{Path, PathBuf};

use console::program_folder::{ASSIGNMENT_FILE, load_program, main_file_like};
use lessons::{CourseFileKind, LessonFolder};
use sim::lab::code::files::ProgramFile;
use state::State;
use state::learning::user_lessons::UserLessonContent;
use state::programs::zip::{ZippedProgram, is_zip_file};

use super::local_lessons;

pub(crate) const POLL_INTERVAL_SECONDS: f64 = 0.3;

fn is_python_file(path: &Path) -> bool {
    path.extension().is_some_and(|it| it == "py") && path.is_file()
}

fn is_archive(path: &Path) -> bool {
    is_zip_file(&path.to_string_lossy()) && path.is_file()
}

fn unzip(path: &Path) -> Result<ZippedProgram, String> {
    let bytes = std::fs::read(path).map_err(|error| error.to_string());
    bytes
        .and_then(|bytes| ZippedProgram::read(&bytes, None))
        .map_err(|error| format!("{}: {error}", path.display()))
}

fn assignment_file(path: &Path) -> PathBuf {
    if path.is_dir() { path.join(ASSIGNMENT_FILE) } else { path.with_file_name(ASSIGNMENT_FILE) }
}

/// Whether `path` is a Python file, a zip file, or a folder that has a Python file and no lessons.
pub fn is_program(path: &Path) -> bool {
    let is_lesson = |(name, text): &(String, String)| {
        name != ASSIGNMENT_FILE
            && CourseFileKind::detect(name, text).is_some_and(|it| it != CourseFileKind::Assignment)
    };
    is_python_file(path)
        || is_archive(path)
        || path.read_dir().is_ok_and(|entries| entries.flatten().any(|it| is_python_file(&it.path())))
            && !local_lessons::read_lesson_texts_by_name(path).is_ok_and(|texts| texts.iter().any(is_lesson))
}

/// Loads the assignment that lies beside the program at `path`. Without one, the result is an empty set of lessons.
pub fn load_assignment(path: &Path) -> Result<UserLessonContent, String> {
    let none = || UserLessonContent::Lessons(LessonFolder::default());
    if is_archive(path) {
        return Ok(unzip(path)?.assignment.map(Box::new).map_or_else(none, UserLessonContent::Assignment));
    }

    let file = assignment_file(path);
    if !file.exists() {
        return Ok(none());
    }
    match local_lessons::load_lesson_content(&file)? {
        Some(assignment @ UserLessonContent::Assignment(_)) => Ok(assignment),
        _ => {
            Err(format!("{} is not an assignment. Restore it, or move it out of the folder", file.display()))
        }
    }
}

/// Reads the text of the program at `path`.
pub fn read_program(path: &Path) -> Result<String, String> {
    if is_archive(path) {
        return Ok(unzip(path)?.text);
    }
    load_program(path).map(|program| program.text().to_owned()).map_err(|error| error.to_string())
}

/// What is on disk. Modification times are too coarse on some file systems, and these files are small.
#[derive(Clone, PartialEq)]
struct Reading {
    program: Result<String, String>,
    assignment: Option<Vec<u8>>,
}

impl Reading {
    fn of(path: &Path, assignment: Option<&OpenedAssignment>) -> Self {
        let main = assignment.and_then(|opened| main_file_like(&opened.starters, path));
        Self {
            program: read_program(main.as_deref().unwrap_or(path)),
            assignment: std::fs::read(assignment_file(path)).ok(),
        }
    }
}

/// The assignment that lay beside the program when it was last opened.
struct OpenedAssignment {
    title: String,
    starters: Vec<ProgramFile>,
}

impl OpenedAssignment {
    /// Opens the assignment in `content`, or else the lab for learners' programs.
    fn open(state: &mut State, content: UserLessonContent) -> Option<Self> {
        let UserLessonContent::Assignment(assignment) = content else {
            state.open_lab(&yours::LAB);
            return None;
        };
        let opened = Self { title: assignment.title.clone(), starters: assignment.starter_files() };
        state.open_assignment(*assignment);
        Some(opened)
    }
}

/// A program on disk that the window follows.
pub struct WatchedProgram {
    /// The folder or the main file. A zip file is read only once.
    path: PathBuf,
    assignment: Option<OpenedAssignment>,
    last_read: Reading,
    /// The reading that the window last acted on. An editor may be in the middle of saving, so a change counts once it has been seen twice.
    applied: Reading,
    next_poll_at_seconds: f64,
}

impl WatchedProgram {
    /// Opens `content`, which comes from [`load_assignment`], with the program at `path`.
    pub fn open(state: &mut State, content: UserLessonContent, path: PathBuf) -> Self {
        let assignment = OpenedAssignment::open(state, content);
        let reading = Reading::of(&path, assignment.as_ref());
        let watched = Self {
            path,
            assignment,
            last_read: reading.clone(),
            applied: reading,
            next_poll_at_seconds: 0.0,
        };
        watched.run(state);
        if state.assignment.is_some() {
            state.pause_playback();
        }
        watched
    }

    /// Returns whether the nodes now run the program. Otherwise the user is told why not.
    fn run(&self, state: &mut State) -> bool {
        let outcome = self.applied.program.clone().and_then(|program| state.run_outside_program(&program));
        outcome.map_err(|error| state.toasts.show_message(error)).is_ok()
    }

    /// Reruns the program if it or its assignment has changed. `now_seconds` is the UI clock's time.
    pub fn poll(&mut self, state: &mut State, now_seconds: f64) {
        if now_seconds < self.next_poll_at_seconds || is_archive(&self.path) {
            return;
        }
        self.next_poll_at_seconds = now_seconds + POLL_INTERVAL_SECONDS;
        let previous =
            std::mem::replace(&mut self.last_read, Reading::of(&self.path, self.assignment.as_ref()));
        if previous != self.last_read || previous == self.applied {
            return;
        }
        let has_new_assignment = previous.assignment != self.applied.assignment;
        self.applied = previous;

        // The learner may have gone on to a lesson or another assignment, whose draft is not this program's place.
        let open_title = state.assignment.as_ref().map(|open| &open.definition().title);
        let is_elsewhere =
            state.lesson.is_some() || open_title != self.assignment.as_ref().map(|opened| &opened.title);
        let mut message = "Reloaded your program".to_owned();
        if has_new_assignment || is_elsewhere {
            match load_assignment(&self.path) {
                Ok(content) => {
                    self.assignment = OpenedAssignment::open(state, content);
                    // The new assignment may name another main file.
                    self.applied.program = Reading::of(&self.path, self.assignment.as_ref()).program;
                    state.overlay = None;
                    if has_new_assignment {
                        message = format!("Reloaded your program, because {ASSIGNMENT_FILE} changed");
                    }
                }
                Err(error) if is_elsewhere => return state.toasts.show_message(error),
                // The earlier tests stay, and the program may have changed too.
                Err(error) => message = error,
            }
        }

        if self.run(state) {
            state.page = None;
            state.toasts.show_message(message);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;
    use state::storage::saved_state::SavedState;

    const MAIN: &str = "import log\nclass Node:\n    def request(self, r): pass\n";

    #[test]
    fn a_folder_is_run_again_when_a_file_is_saved() {
        let temporary = tempfile::tempdir().unwrap();
        let folder = temporary.path().to_owned();
        let write = |name: &str, text: &str| fs::write(folder.join(name), text).unwrap();
        assert!(!is_program(&folder));
        write("main.py", MAIN);
        write("log.py", "x = 1\n");
        write("README.md", "# The handout\n");
        let open = || {
            let mut state = State::at_welcome_screen(SavedState::default());
            let watched = WatchedProgram::open(&mut state, load_assignment(&folder).unwrap(), folder.clone());
            (state, watched)
        };
        let runs = |state: &State, code: &str| state.program_text().unwrap().contains(code);
        let (state, _) = open();
        assert!(is_program(&folder) && runs(&state, "x = 1") && state.assignment.is_none());

        let task =
            format!("---\ntitle: T\nlab: yours language=python\nsurvives: 1\n---\n```program\n{MAIN}```\n");
        write(ASSIGNMENT_FILE, &task.replace("import log\n", ""));
        let (mut state, mut watched) = open();
        assert!(runs(&state, "x = 1") && state.assignment.is_some());
        let mut seconds = 0.0;
        let mut wait = |state: &mut State| {
            for _ in 0..2 {
                seconds += 1.0;
                watched.poll(state, seconds);
            }
        };
        let edited = format!("{}# typed in the window", state.program_text().unwrap());
        state.save_program_draft(&edited);
        wait(&mut state);
        assert_eq!(state.restorable_program_draft(), Some(edited.as_str()), "nothing was saved");
        write("log.py", "x = 2\n");
        wait(&mut state);
        assert!(runs(&state, "x = 2") && state.earlier_drafts().contains(&edited.as_str()));

        fs::write(folder.join("log.py"), b"\x89PNG").unwrap();
        wait(&mut state);
        assert!(
            runs(&state, "x = 2") && state.toasts.visible_toasts().last().unwrap().text.contains("log.py")
        );
        state.open_lab(catalog::lab("raft").unwrap());
        write("log.py", "x = 3\n");
        wait(&mut state);
        assert!(runs(&state, "x = 3") && state.assignment.is_some());

        write("lesson.md", "---\ntitle: T\nlab: raft 1\n---\n");
        assert!(!is_program(&folder) && is_program(&folder.join("main.py")));
    }

    #[test]
    fn the_tests_follow_the_assignment_on_disk() {
        let folder = tempfile::tempdir().unwrap();
        let write = |name: &str, text: &str| fs::write(folder.path().join(name), text).unwrap();
        let program = MAIN.replace("import log\n", "");
        let task = |test: &str, main: &str| {
            format!(
                "---\ntitle: T\nlab: yours language=python\ntest: {test} | 1 | It runs.\n---\n```program {main}\n{program}```\n"
            )
        };
        write("main.py", &format!("{program}# first"));
        write("kv.py", &format!("{program}# second"));
        write(ASSIGNMENT_FILE, &task("old", "main.py"));
        let mut state = State::at_welcome_screen(SavedState::default());
        let content = load_assignment(folder.path()).unwrap();
        let mut watched = WatchedProgram::open(&mut state, content, folder.path().to_owned());

        let mut seconds = 0.0;
        let mut save = |text: &str| {
            write(ASSIGNMENT_FILE, text);
            for _ in 0..2 {
                seconds += 1.0;
                watched.poll(&mut state, seconds);
            }
            let test = state.assignment.as_ref().unwrap().definition().tests()[0].name.clone();
            format!("{test} {}", state.program_text().unwrap().lines().last().unwrap())
        };
        assert_eq!(save(&task("new", "main.py")), "new # first");
        assert_eq!(save("---\ntitle"), "new # first");
        assert_eq!(save(&task("newer", "kv.py")), "newer # second");
    }

    #[test]
    fn a_zip_file_opens_like_a_folder() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("program.zip");
        let program = format!("# ==> main.py <==\n{MAIN}\n# ==> log.py <==\nx = 1\n");
        fs::write(&path, state::programs::zip::pack(&sim::lab::code::files::spans(&program))).unwrap();
        assert!(is_program(&path));

        let mut state = State::at_welcome_screen(SavedState::default());
        WatchedProgram::open(&mut state, load_assignment(&path).unwrap(), path);
        assert_eq!(state.program_text(), Some(program.as_str()));
    }
}
