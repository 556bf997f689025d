//! Runs the program in a learner's folder, and runs it again whenever they save one of its files.

use std::path::{Path, PathBuf};

use console::program_folder::{ASSIGNMENT_FILE, load_program, main_file_like};
use lessons::{CourseFileKind, LessonFolder};

use super::local_lessons;
use crate::state::State;
use crate::state::learning::user_lessons::UserLessonContent;

pub(crate) const POLL_INTERVAL_SECONDS: f64 = 0.3;

fn is_python_file(path: &Path) -> bool {
    path.extension().is_some_and(|it| it == "py") && path.is_file()
}

/// Whether `path` is a Python file, or a folder that has one and no lessons.
pub(crate) fn is_program(path: &Path) -> bool {
    let is_lesson = |(name, text): &(String, String)| {
        name != ASSIGNMENT_FILE
            && CourseFileKind::detect(name, text).is_some_and(|it| it != CourseFileKind::Assignment)
    };
    is_python_file(path)
        || path.read_dir().is_ok_and(|entries| entries.flatten().any(|it| is_python_file(&it.path())))
            && !local_lessons::read_lesson_texts_by_name(path).is_ok_and(|texts| texts.iter().any(is_lesson))
}

/// Loads the assignment that lies beside the program at `path`. Without one, the result is an empty set of lessons.
pub(crate) fn load_assignment(path: &Path) -> Result<UserLessonContent, String> {
    let file = if path.is_dir() { path.join(ASSIGNMENT_FILE) } else { path.with_file_name(ASSIGNMENT_FILE) };
    if !file.exists() {
        return Ok(UserLessonContent::Lessons(LessonFolder::default()));
    }
    match local_lessons::load_lesson_content(&file)? {
        Some(assignment @ UserLessonContent::Assignment(_)) => Ok(assignment),
        _ => {
            Err(format!("{} is not an assignment. Restore it, or move it out of the folder", file.display()))
        }
    }
}

/// A program on disk that the window follows.
pub(crate) struct WatchedProgram {
    /// The folder or the main file.
    path: PathBuf,
    /// The title of the assignment that lies beside the program.
    assignment_title: Option<String>,
    /// The result of the last reading. Modification times are too coarse on some file systems, and a program is small.
    last_read: Result<String, String>,
    /// The reading that the window last acted on. An editor may be in the middle of saving, so a change counts once it has been seen twice.
    applied: Result<String, String>,
    next_poll_at_seconds: f64,
}

fn read(path: &Path) -> Result<String, String> {
    load_program(path).map(|program| program.text().to_owned()).map_err(|error| error.to_string())
}

impl WatchedProgram {
    /// Opens `content`, which comes from [`load_assignment`], with the program at `path`.
    pub fn open(state: &mut State, content: UserLessonContent, path: PathBuf) -> Self {
        let path = match &content {
            UserLessonContent::Assignment(it) => main_file_like(&it.starter_files(), &path).unwrap_or(path),
            UserLessonContent::Lessons(_) => path,
        };
        let program = read(&path);
        let mut watched = Self {
            path,
            assignment_title: None,
            last_read: program.clone(),
            applied: program,
            next_poll_at_seconds: 0.0,
        };
        watched.open_content(state, content);
        watched.run(state);
        if state.assignment.is_some() {
            state.pause_playback();
        }
        watched
    }

    fn open_content(&mut self, state: &mut State, content: UserLessonContent) {
        match content {
            UserLessonContent::Assignment(assignment) => {
                self.assignment_title = Some(assignment.title.clone());
                state.open_assignment(*assignment);
            }
            UserLessonContent::Lessons(_) => state.open_lab(&yours::LAB),
        }
    }

    /// Returns whether the nodes now run the program. Otherwise the user is told why not.
    fn run(&self, state: &mut State) -> bool {
        let outcome = self.applied.clone().and_then(|program| state.run_outside_program(&program));
        outcome.map_err(|error| state.toasts.show_message(error)).is_ok()
    }

    /// Reruns the program if it has changed. `now_seconds` is the UI clock's time.
    pub fn poll(&mut self, state: &mut State, now_seconds: f64) {
        if now_seconds < self.next_poll_at_seconds {
            return;
        }
        self.next_poll_at_seconds = now_seconds + POLL_INTERVAL_SECONDS;
        let previous = std::mem::replace(&mut self.last_read, read(&self.path));
        if previous != self.last_read || previous == self.applied {
            return;
        }
        self.applied = previous;
        // The learner may have gone on to a lesson or another assignment, whose draft is not this program's place.
        let open_title = state.assignment.as_ref().map(|open| &open.definition().title);
        if state.lesson.is_some() || open_title != self.assignment_title.as_ref() {
            match load_assignment(&self.path) {
                Ok(content) => self.open_content(state, content),
                Err(error) => return state.toasts.show_message(error),
            }
            state.page = None;
        }
        if self.run(state) {
            state.home = None;
            state.toasts.show_message("Reloaded your program");
        }
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;
    use crate::state::storage::saved_state::SavedState;

    const MAIN: &str = "import log\nclass Node:\n    def request(self, r): pass\n";

    #[test]
    fn a_folder_is_run_again_when_a_file_is_saved() {
        let folder = std::env::temp_dir().join(format!("potholes-watched-{}", std::process::id()));
        fs::create_dir_all(&folder).unwrap();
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
        fs::remove_dir_all(&folder).unwrap();
    }
}
