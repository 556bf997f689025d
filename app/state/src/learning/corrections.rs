//! Brings a teacher's corrections to the saved copy of a hosted lesson, course or assignment.
//!
//! The saved copy opens at once, so it works offline, and its file is downloaded again in the background. The saved state records
//! which file each downloaded version came from. A lesson from a dropped file, or from another site on the same origin, has no
//! such record, and is left alone.

use lessons::assignment::format::variants::personalize;
use lessons::{Assignment, LessonFolder};

use super::user_lessons::UserLessonContent;
use crate::State;
use crate::problems::assignment::assignment_link_params;
use crate::problems::practice::start_action;
use crate::storage::keys::Key;
use crate::storage::saved_state::SavedUserProgram;

fn folder_text(folder: &LessonFolder) -> String {
    folder.files.iter().flat_map(|file| [file.name.as_str(), file.text.as_str()]).collect()
}

/// An assignment's text without the student's ID and answers.
fn task_text(assignment: &Assignment) -> String {
    personalize(&assignment.text, "", &[])
}

/// `assignment` as the copy of `student`, with as many of the answers as it has exercises for.
fn students_copy(assignment: &Assignment, student: &str, answers: &[String]) -> Option<Assignment> {
    (0..=answers.len()).rev().find_map(|count| {
        Assignment::parse("assignment.md", &personalize(&assignment.text, student, &answers[..count])).ok()
    })
}

impl State {
    /// The key of the name of the file that `text` was downloaded from.
    fn source_key(&self, text: &str) -> Key {
        let site = self.page_address.rsplit_once('/').map_or("", |(folder, _)| folder);
        Key::Source(format!("{:x}", sim::trace::digest::hash_of(format!("{site} {text}").as_str())))
    }

    fn source_of(&self, text: &str) -> Option<&str> {
        self.saved.text_of(&self.source_key(text))
    }

    fn record_source(&mut self, source: &str, text: &str) {
        let key = self.source_key(text);
        *self.saved.entry_mut(&key) = SavedUserProgram { run: source.to_owned(), edition: 1 };
    }

    /// Records that the saved lessons came from the hosted file `source`.
    pub(super) fn record_folder_source(&mut self, source: &str) {
        if let Some(text) = self.saved.folder.as_ref().map(folder_text) {
            self.record_source(source, &text);
        }
    }

    /// The hosted file that the saved lessons came from, if any.
    pub(crate) fn folder_source(&self) -> Option<&str> {
        self.source_of(&folder_text(self.saved.folder.as_ref()?))
    }

    /// The hosted file that the open assignment came from, if any.
    pub(crate) fn assignment_source(&self) -> Option<&str> {
        let open = self.assignment.as_ref().filter(|open| !open.shows_outside_work())?;
        self.source_of(&task_text(open.definition()))
    }

    /// Downloads the saved lessons and the open assignment again, if they are hosted.
    pub fn check_for_corrections(&mut self) {
        let sources = [self.folder_source(), self.assignment_source()].map(|it| it.map(str::to_owned));
        for source in sources.into_iter().flatten() {
            self.start_background_download(&source);
        }
    }

    /// Replaces the saved copy of the file `source` with `content`, unless the learner has moved on to something else.
    pub(super) fn apply_correction(&mut self, source: &str, content: UserLessonContent) {
        match content {
            UserLessonContent::Lessons(folder) if self.folder_source() == Some(source) => {
                self.correct_lessons(folder);
                self.record_folder_source(source);
            }
            UserLessonContent::Assignment(assignment) if self.assignment_source() == Some(source) => {
                let is_corrected = self.try_correct_assignment(source, &assignment);
                if !is_corrected {
                    self.toasts.show_with_buttons(
                        format!("Your teacher has replaced this assignment with “{}”", assignment.title),
                        vec![("Open it", start_action(&assignment))],
                    );
                }
            }
            _ => {}
        }
    }

    fn correct_lessons(&mut self, mut folder: LessonFolder) {
        let old = self.saved.folder.take().unwrap_or_default();
        for file in &mut folder.files {
            // A faulty edit or a proxy's error page must not replace a lesson that works.
            if let Some(saved) = old.find_file(&file.name)
                && saved.text != file.text
                && file.parse().is_err()
            {
                file.clone_from(saved);
            }
        }
        let open = self.lesson.as_ref().and_then(|open| folder.find_file(open.lesson_id()));
        let changed = open.filter(|file| old.find_file(&file.name) != Some(*file));
        let message = changed.map(|file| format!("Your teacher has updated “{}”", file.title));
        self.saved.folder = Some(folder);
        if let Some(message) = message {
            match self.replay_edited_lesson() {
                Ok(()) => self.toasts.show_message(message),
                Err(_) => self.saved.folder = Some(old),
            }
        }
    }

    /// Records that `assignment` came from the hosted file `source`. If it is a version of the open assignment, continues with
    /// that version and returns true. As for drafts and scores, the title identifies an assignment.
    pub(super) fn try_correct_assignment(&mut self, source: &str, assignment: &Assignment) -> bool {
        self.record_source(source, &task_text(assignment));
        let Some(open) = self.assignment.as_ref().filter(|open| !open.shows_outside_work()) else {
            return false;
        };
        if task_text(open.definition()) == task_text(assignment) {
            return true;
        }
        let student = open.scheme.student.as_deref();
        // Another key draws other exercises.
        let has_same_key = open.scheme.variants.key_id == assignment.scheme().variants.key_id;
        let answers = if has_same_key { &open.scheme.answers[..] } else { &[] };
        let copy = student.and_then(|student| students_copy(assignment, student, answers));
        let corrected = copy.unwrap_or_else(|| assignment.clone());
        if corrected.title != open.definition().title {
            return false;
        }
        let message = format!("Your teacher has updated “{}”", corrected.title);
        if corrected.given.as_ref().map(|it| &it.run) == open.definition().given.as_ref().map(|it| &it.run) {
            self.set_assignment_from_params(Some(&assignment_link_params(&corrected)));
            self.toasts.show_message(message);
        } else {
            self.open_assignment(corrected);
            self.toasts
                .show_message(format!("{message}. It starts from a new run, and Undo returns to yours"));
        }
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::AppShellRequest;
    use crate::storage::saved_state::SavedState;
    use actions::Action;

    const LESSON: &str = "---\ntitle: Old\nlab: raft 1\n---\n## One {#one}\nLook.\nfirst: wait 500ms\ndo: crash n1\n\
                          until: down(n1)\n## Two {#two}\nAgain.\ndo: restart n1\nuntil: up(n1)\n";
    const HOMEWORK: &str = "---\ntitle: Week 1\nlab: raft seed=7 nodes=3\nfor: 10s\npoints: 5\nfaults: 2\n\
                            goal: down(n2)\nexercise: 1 majority\n---\nCrash n3.\n";

    /// Answers the app's downloads from `files`, and returns how many it asked for.
    fn serve(state: &mut State, files: &[(&str, &str)]) -> usize {
        let mut count = 0;
        while let Some(request) = state.requests.pop() {
            if let AppShellRequest::Fetch(name) = request {
                let file = files.iter().find(|file| file.0 == name);
                let bytes = file.map(|file| file.1.as_bytes().to_vec());
                state.on_file_fetched(&name, bytes.ok_or_else(|| "offline".to_owned()));
                count += 1;
            }
        }
        count
    }

    fn visit(saved: SavedState, link: &str, files: &[(&str, &str)]) -> State {
        let had_run = saved.has_open_run();
        let mut state = State::restore(saved);
        if !link.is_empty() {
            state.open_startup_link(link, had_run);
        }
        state.check_for_corrections();
        serve(&mut state, files);
        state
    }

    fn place(state: &State) -> (&str, &str) {
        let open = state.lesson.as_ref().unwrap();
        (&open.lesson().title, &open.current_step().id)
    }

    #[test]
    fn a_corrected_lesson_arrives_however_the_student_returns() {
        let mut state = visit(SavedState::default(), "#lesson=a.md.2", &[("a.md", LESSON)]);
        state.saved.progress.entry("a.md".to_owned()).or_default().done.insert("one".to_owned());
        state.save_program_draft("# mine");
        state.run_frames_until_idle();
        let address = state.remember_url_fragment().unwrap();
        let added = "## Added {#added}\nMore.\ndo: crash n2\nuntil: down(n2)\n## Two";
        let corrected = LESSON.replace("Old", "New").replace("## Two", added);
        for link in ["", &address, "#lesson=a.md.2"] {
            let again = visit(state.to_saved_state(), link, &[("a.md", &corrected)]);
            assert_eq!(place(&again), ("New", "two"), "{link}");
            assert_eq!(
                (again.saved_program_draft(), again.page.is_some()),
                (Some("# mine"), link.is_empty())
            );
            assert!(again.saved.progress["a.md"].done.contains("one"));
            assert_eq!(again.folder_source(), Some("a.md"));
        }
        for file in [("other.md", ""), ("a.md", "<title>Sign in</title>"), ("a.md", LESSON)] {
            let again = visit(state.to_saved_state(), &address, &[file]);
            assert_eq!((place(&again), again.toasts.visible_toasts().len()), (("Old", "two"), 0));
        }
    }

    #[test]
    fn a_course_gains_lessons_keeps_those_that_broke_and_opens_offline() {
        let files = [("course.md", "# C\n- a.md\n"), ("a.md", LESSON)];
        let state = visit(SavedState::default(), "#lesson=course.md", &files);
        let files = [("course.md", "# C\n- b.md\n- a.md\n"), ("a.md", "<html>"), ("b.md", LESSON)];
        let again = visit(state.to_saved_state(), "", &files);
        assert_eq!(again.lesson.as_ref().unwrap().lesson_id(), "a.md");
        let offline = visit(again.to_saved_state(), "#lesson=course.md", &[]);
        assert_eq!(offline.lesson.as_ref().unwrap().lesson_id(), "b.md");
        assert!(offline.saved.folder.unwrap().files.iter().all(|file| file.text == LESSON));
    }

    #[test]
    fn a_lesson_from_elsewhere_is_left_alone() {
        let mut state = visit(SavedState::default(), "#lesson=a.md", &[("a.md", LESSON)]);
        let mut other_site = State::restore(state.to_saved_state());
        other_site.page_address = "https://class.example/other/#".to_owned();
        state.check_for_corrections();
        state.open_file("a.md", LESSON.replace("Old", "Mine").as_bytes());
        assert_eq!(serve(&mut state, &[("a.md", LESSON)]), 1);
        assert_eq!(place(&state).0, "Mine");
        for mut state in [state, other_site] {
            state.check_for_corrections();
            assert_eq!(serve(&mut state, &[]), 0);
        }
    }

    #[test]
    fn a_corrected_assignment_keeps_the_students_answers_and_run() {
        const LINK: &str = "#assignment=h.md";
        let mut state = visit(SavedState::default(), LINK, &[("h.md", HOMEWORK)]);
        let copy = state.assignment.as_ref().unwrap().link_param_for("ada", &["3".to_owned()]);
        state.set_assignment_from_params(Some(&format!("&{copy}")));
        state.run_frames_until_idle();
        state.apply_action(Action::Do(sim::command::parse_command("crash n1").unwrap()));
        state.run_frames_until_idle();
        let address = state.remember_url_fragment().unwrap();
        // Returns whether the edit arrived, the answers, and the number of commands.
        let after_edit = |link: &str, old: &str, new: &str| {
            let again = visit(state.to_saved_state(), link, &[("h.md", &HOMEWORK.replace(old, new))]);
            let open = again.assignment.as_ref().unwrap();
            (
                open.definition().text.contains(new),
                open.scheme.answers.concat(),
                again.playback.run().commands.len(),
            )
        };
        for link in ["", &address, LINK] {
            assert_eq!(after_edit(link, "Crash n3", "Crash n2"), (true, "3".to_owned(), 1), "{link}");
        }
        assert_eq!(after_edit(LINK, "---", "<html>"), (false, "3".to_owned(), 1));
        let key_id = format!("key-id: {}\npoints", "7".repeat(32));
        assert_eq!(after_edit(LINK, "points", &key_id), (true, String::new(), 1), "the exercise is new");
        assert_eq!(after_edit("", "seed=7", "seed=8"), (true, "3".to_owned(), 0));
        assert_eq!(after_edit("", "Week 1", "Week 2"), (false, "3".to_owned(), 1));
        assert_eq!(after_edit(LINK, "Week 1", "Week 2"), (true, String::new(), 0));
    }
}
