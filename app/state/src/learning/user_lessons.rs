//! User-written lessons and assignments, opened from a file or a link. The lessons are saved between visits, so that the learner
//! can continue where they left off.

use std::collections::VecDeque;

use lessons::library::folder::{COURSE_FILE_NAME, CourseManifest, LessonFile, is_sibling_markdown_name};
use lessons::{Assignment, CourseFileKind, Lesson, LessonFolder};
use sim::lab::code::ProgramSource;

use super::lesson::{self, ActiveLesson};
use crate::{AppShellRequest, State};

/// A lesson, course or assignment that a user wrote, loaded from a file or folder.
#[derive(Clone, Debug, PartialEq)]
pub enum UserLessonContent {
    /// A single lesson or a whole course.
    Lessons(LessonFolder),
    Assignment(Box<Assignment>),
}

impl UserLessonContent {
    /// Parses the file called `name`, whose contents are `text`. Returns `Ok(None)` if it is neither a lesson nor an assignment.
    ///
    /// # Errors
    /// A message that names the invalid line and says what is expected there.
    pub fn parse(name: &str, text: &str) -> Result<Option<UserLessonContent>, String> {
        match CourseFileKind::detect(name, text) {
            Some(CourseFileKind::Lesson) => {
                validate_referenced_names(&Lesson::parse(name, text).map_err(|error| error.to_string())?)?;
                Ok(Some(UserLessonContent::Lessons(LessonFolder::from_single_lesson(name, text))))
            }
            Some(CourseFileKind::Assignment) => {
                let assignment = Assignment::parse(name, text).map_err(|error| error.to_string())?;
                Ok(Some(UserLessonContent::Assignment(Box::new(assignment))))
            }
            Some(CourseFileKind::Course) | None => Ok(None),
        }
    }
}

/// Checks that the names that a lesson refers to, such as the nodes in its conditions, exist. A condition on an unknown name
/// would make the lesson wait forever. The error describes the first problem, with its line number.
fn validate_referenced_names(lesson: &Lesson) -> Result<(), String> {
    match lessons::check::check_referenced_names(lesson).first() {
        Some(error) => Err(format!("{}:{}: {error}", lesson.id, error.line)),
        None => Ok(()),
    }
}

/// The download of a lesson, an assignment or a course that a link names. The files are fetched one at a time.
#[derive(Debug, Default)]
pub(crate) struct LinkedFileDownload {
    /// The name of the first file: the lesson, the assignment or the course's list.
    source: String,
    /// Whether the download only looks for corrections to a saved copy. If it fails, the learner is not told.
    is_background: bool,
    /// The zero-based index of the step at which to open the lesson once it has been downloaded.
    start_step_index: usize,
    /// The lab and the program of the link's run, if it has one.
    linked_program: Option<(&'static str, Option<ProgramSource>)>,
    /// The files that have not arrived yet, in download order.
    remaining_files: VecDeque<String>,
    /// The course's title and the lesson files that have been downloaded so far.
    lessons_downloaded_so_far: LessonFolder,
}

/// The result of receiving one file of a download.
enum LessonDownloadProgress {
    /// The course also needs the file with this name.
    AwaitingCourseFile(String),
    /// The download has finished.
    Complete(UserLessonContent),
}

impl LinkedFileDownload {
    /// Processes one downloaded file, which is a course's list of lessons, one of those lessons, or a standalone lesson or
    /// assignment. Returns either the next file to fetch or the content to open. The error is a message for the user.
    fn receive_file(&mut self, name: &str, text: &str) -> Result<LessonDownloadProgress, String> {
        if name == COURSE_FILE_NAME && CourseFileKind::detect(name, text) == Some(CourseFileKind::Course) {
            let list = CourseManifest::parse(text).map_err(|error| error.to_string())?;
            self.lessons_downloaded_so_far.title = list.title;
            self.remaining_files = list.files.into_iter().map(|(_, name)| name).collect();
        } else if self.lessons_downloaded_so_far.title.is_empty() {
            return match UserLessonContent::parse(name, text)? {
                Some(content) => Ok(LessonDownloadProgress::Complete(content)),
                None => Err("this file is neither a lesson nor an assignment".to_owned()),
            };
        } else {
            self.lessons_downloaded_so_far.files.push(LessonFile::new(name, text));
        }
        Ok(match self.remaining_files.front() {
            Some(next) => LessonDownloadProgress::AwaitingCourseFile(next.clone()),
            None => LessonDownloadProgress::Complete(UserLessonContent::Lessons(std::mem::take(
                &mut self.lessons_downloaded_so_far,
            ))),
        })
    }
}

impl State {
    /// Opens a user-written assignment, or the first of some user-written lessons.
    pub fn open_user_lesson_content(&mut self, content: UserLessonContent) {
        match content {
            UserLessonContent::Lessons(folder) => {
                let first = folder.files.first().map(|file| file.name.clone()).unwrap_or_default();
                self.open_lesson_in_folder(folder, &first, None);
            }
            UserLessonContent::Assignment(assignment) => self.open_assignment(*assignment),
        }
    }

    /// Makes `folder` the current set of user-written lessons, and opens its lesson `name` at the zero-based `step`, or else where
    /// the learner left it.
    fn open_lesson_in_folder(&mut self, folder: LessonFolder, name: &str, step: Option<usize>) {
        self.saved.folder = Some(folder);
        self.begin_lesson(name);
        if let Some(step) =
            step.filter(|step| self.lesson.as_ref().is_some_and(|open| open.step_index() != *step))
        {
            self.resume_lesson(name, step);
            self.offer_later_step();
        }
    }

    /// Replaces the open lesson or assignment with `content` after its file was edited. A lesson is replayed up to the step that
    /// the user had reached.
    pub fn reload_user_content(&mut self, content: UserLessonContent) {
        let UserLessonContent::Lessons(folder) = content else {
            return self.open_user_lesson_content(content);
        };
        let open = self.lesson.as_ref().map(|open| open.lesson_id().to_owned());
        let Some(name) = open.filter(|name| folder.find_file(name).is_some()) else {
            return self.open_user_lesson_content(UserLessonContent::Lessons(folder));
        };
        self.saved.folder = Some(folder);
        match self.replay_edited_lesson() {
            Ok(()) => self.toasts.show_message(format!("Reloaded {name}")),
            Err(error) => self.toasts.show_message(error),
        }
    }

    /// Replays the saved version of the open lesson, up to the step that the user has reached.
    pub(super) fn replay_edited_lesson(&mut self) -> Result<(), String> {
        let Some(open) = &self.lesson else { return Ok(()) };
        let edited = lesson::find_lesson(open.lesson_id(), self.saved.folder.as_ref())?;
        let same_position = open.step_index().min(edited.steps.len().saturating_sub(1));
        let step = edited.step_index(&open.current_step().id).unwrap_or(same_position);
        let (resumed, playback) = ActiveLesson::resume(edited, step)?;
        self.switch_to_resumed_lesson(resumed, playback);
        Ok(())
    }

    /// Opens the lesson `name` from a link, at the zero-based `step`. `text` is the lesson's source, if the link embeds it.
    /// Otherwise the lesson is looked up by name, and downloaded unless it is built in. A saved copy opens in the meantime.
    pub(crate) fn open_linked_lesson(&mut self, name: &str, step: usize, text: Option<String>) {
        let is_saved = self.saved.folder.as_ref().is_some_and(|folder| folder.find_file(name).is_some());
        match text {
            Some(text) => match UserLessonContent::parse(name, &text) {
                Ok(Some(UserLessonContent::Lessons(folder))) => {
                    self.open_lesson_in_folder(folder, name, Some(step))
                }
                Ok(_) => self.toasts.show_message(format!("The file {name} in this link is not a lesson")),
                Err(error) => self.toasts.show_message(error),
            },
            None if !name.ends_with(".md") => {
                self.resume_lesson(name, step);
                self.offer_later_step();
            }
            None if is_saved => {
                self.resume_lesson(name, step);
                self.offer_later_step();
                let is_course = self.saved.folder.as_ref().is_some_and(|folder| !folder.title.is_empty());
                let source = if is_course { COURSE_FILE_NAME } else { name };
                // The link says that the lesson is hosted, which earlier releases did not record.
                self.record_folder_source(source);
                self.start_background_download(source);
            }
            None => self.start_lesson_download(name, step),
        }
    }

    /// Starts downloading the Markdown file `name` from the folder that the web page is served from. If the file is a single
    /// lesson, it opens at the zero-based step `start_step_index`. A name outside that folder is rejected with a toast.
    pub(crate) fn start_lesson_download(&mut self, name: &str, start_step_index: usize) {
        if !is_sibling_markdown_name(name) {
            return self
                .toasts
                .show_message("This link refers to a file that is not in the same folder as the page");
        }
        self.linked_file_downloads.retain(|other| other.is_background && other.source != name);
        self.start_download(name, LinkedFileDownload { start_step_index, ..LinkedFileDownload::default() });
    }

    /// Keeps the open run's program for the lesson `name`, if that has yet to be downloaded.
    pub(crate) fn keep_program_for_download(&mut self, name: &str) {
        let run = self.playback.run();
        let mut downloads = self.linked_file_downloads.iter_mut();
        if let Some(download) = downloads.find(|download| download.source == name && !download.is_background)
        {
            download.linked_program = Some((run.lab_id(), run.parameters.code().cloned()));
        }
    }

    /// Starts downloading the hosted file `name` to look for corrections, unless it is being downloaded already.
    pub(super) fn start_background_download(&mut self, name: &str) {
        if is_sibling_markdown_name(name)
            && self.linked_file_downloads.iter().all(|other| other.source != name)
        {
            self.start_download(
                name,
                LinkedFileDownload { is_background: true, ..LinkedFileDownload::default() },
            );
        }
    }

    fn start_download(&mut self, name: &str, download: LinkedFileDownload) {
        let remaining_files = VecDeque::from([name.to_owned()]);
        self.linked_file_downloads.push(LinkedFileDownload {
            source: name.to_owned(),
            remaining_files,
            ..download
        });
        self.requests.push(AppShellRequest::Fetch(name.to_owned()));
    }

    /// Continues a lesson download with the result of an [`AppShellRequest::Fetch`]: the contents of the file `name`, or an error
    /// message. A file that no download is waiting for is ignored.
    pub fn on_file_fetched(&mut self, name: &str, bytes: Result<Vec<u8>, String>) {
        let is_waiting =
            |it: &LinkedFileDownload| it.remaining_files.front().is_some_and(|next| next == name);
        let Some(index) = self.linked_file_downloads.iter().position(is_waiting) else { return };
        let mut download = self.linked_file_downloads.remove(index);
        download.remaining_files.pop_front();
        let text = bytes.and_then(|bytes| lessons::format::text_decoding::decode_text_file(&bytes));
        match text.and_then(|text| download.receive_file(name, &text)) {
            Ok(LessonDownloadProgress::AwaitingCourseFile(next)) => {
                self.linked_file_downloads.push(download);
                self.requests.push(AppShellRequest::Fetch(next));
            }
            Ok(LessonDownloadProgress::Complete(content)) if download.is_background => {
                self.apply_correction(&download.source, content)
            }
            Ok(LessonDownloadProgress::Complete(content)) => self.open_download(&download, content),
            Err(_) if download.is_background => {}
            Err(error) => {
                if self.folder_source() == Some(download.source.as_str())
                    && let Some(saved) = self.saved.folder.clone()
                {
                    self.open_download(&download, UserLessonContent::Lessons(saved));
                }
                self.toasts.show_message(format!("{name}: {error}"));
            }
        }
    }

    fn open_download(&mut self, download: &LinkedFileDownload, content: UserLessonContent) {
        let source = download.source.as_str();
        match content {
            UserLessonContent::Lessons(folder) => {
                if folder.title.is_empty() {
                    self.open_lesson_in_folder(folder, source, Some(download.start_step_index));
                    if let Some((lab_id, program)) = download.linked_program.clone() {
                        self.show_linked_program(lab_id, program);
                    }
                } else {
                    self.open_user_lesson_content(UserLessonContent::Lessons(folder));
                }
                self.record_folder_source(source);
            }
            UserLessonContent::Assignment(assignment) => {
                if self.try_correct_assignment(source, &assignment) {
                    self.show_assignment_task();
                } else {
                    self.open_assignment(*assignment);
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::saved_state::SavedState;
    use actions::Action;

    fn text(title: &str, node: &str) -> String {
        format!(
            "---\ntitle: {title}\nlab: raft 1\n---\n## One {{#one}}\nLook.\nfirst: wait 500ms\ndo: crash {node}\nuntil: down({node})\n\
             ## Two {{#two}}\nAgain.\ndo: restart {node}\nuntil: up({node})\n"
        )
    }

    fn open(state: &State) -> (&str, usize) {
        state.lesson.as_ref().map_or(("", 0), |course| (course.lesson_id(), course.step_index()))
    }

    /// Skips a step. That takes two presses, because the first shows the step's outcome.
    fn skip(state: &mut State) {
        state.apply_action(Action::Lesson(actions::LessonAction::NextStep));
        state.apply_action(Action::Lesson(actions::LessonAction::NextStep));
    }

    #[test]
    fn a_user_written_lesson_works_like_a_built_in_one() {
        let mut state = State::at_welcome_screen(SavedState::default());
        let files = [("a.md", text("A", "n1")), ("b.md", text("B", "n2"))];
        let files = files.map(|(name, text)| (name.to_owned(), text));
        state.open_user_lesson_content(UserLessonContent::Lessons(
            LessonFolder::from_course_files("own", &files).unwrap(),
        ));
        assert_eq!(open(&state), ("a.md", 0));
        skip(&mut state);
        assert_eq!(open(&state), ("a.md", 1));
        state.apply_action(Action::Lesson(actions::LessonAction::PreviousStep));
        state.apply_action(Action::Do(sim::command::parse_command("crash n1").unwrap()));
        state.apply_action(Action::Lesson(actions::LessonAction::NextStep));
        assert!(state.saved.progress["a.md"].done.contains("one"));
        // The next visit resumes at that step, and the last step leads to the next lesson.
        let mut again = State::restore(SavedState::from_json(&state.to_saved_state().to_json()).unwrap());
        assert_eq!(open(&again), ("a.md", 1));
        again.apply_action(Action::Do(sim::command::parse_command("restart n1").unwrap()));
        let main = again.lesson.as_ref().unwrap().main(&again.saved).unwrap();
        assert_eq!(main.words, "Next: B");
        again.apply_action(Action::Lesson(main.ask));
        assert_eq!(open(&again), ("b.md", 0));
    }

    #[test]
    fn an_edited_lesson_is_replayed_to_the_same_step() {
        let own = |text: &str| UserLessonContent::parse("a.md", text).unwrap().unwrap();
        let mut state = State::at_welcome_screen(SavedState::default());
        state.open_user_lesson_content(own(&text("A", "n1")));
        skip(&mut state);
        state.reload_user_content(own(&text("A, mended", "n2")));
        assert_eq!(open(&state), ("a.md", 1));
        let course = state.lesson.as_ref().unwrap();
        assert_eq!(course.lesson().title, "A, mended");
        assert!(state.playback.run().commands.iter().any(|timed| timed.command.to_string() == "crash n2"));
        let wrong =
            UserLessonContent::parse("a.md", &text("A", "n1").replace("down(n1)", "down(n7)")).unwrap_err();
        assert!(wrong.starts_with("a.md:9: ") && wrong.contains("n1 to n5"), "{wrong}");
    }

    #[test]
    fn a_link_contains_a_lesson_or_names_files_to_download() {
        let mut state = State::at_welcome_screen(SavedState::default());
        let packed = lessons::format::link_encoding::encode_text_for_url(&text("A", "n1"));
        state.open_link_or_run_text(&format!("#lesson=a.md.2&text={packed}")).unwrap();
        assert_eq!(open(&state), ("a.md", 1));
        let asked = |state: &mut State| {
            state.requests.drain(..).find_map(|request| match request {
                AppShellRequest::Fetch(name) => Some(name),
                _ => None,
            })
        };
        state.open_link_or_run_text("#lesson=course.md").unwrap();
        assert_eq!(asked(&mut state).as_deref(), Some("course.md"));
        state.on_file_fetched("course.md", Ok(b"# Quorums\n- b.md\n- c.md\n".to_vec()));
        assert_eq!(asked(&mut state).as_deref(), Some("b.md"));
        state.on_file_fetched("b.md", Ok(text("B", "n2").into_bytes()));
        state.on_file_fetched("c.md", Ok(text("C", "n3").into_bytes()));
        assert_eq!(open(&state), ("b.md", 0));
        assert_eq!(state.saved.folder.as_ref().unwrap().title, "Quorums");
        // A missing or invalid file is reported, and the open lesson stays open.
        for bytes in [Err("there is no such file".to_owned()), Ok(b"\x89PNG".to_vec()), Ok(b"# Hi".to_vec())]
        {
            state.open_link_or_run_text("#lesson=d.md").unwrap();
            state.on_file_fetched("d.md", bytes);
            assert!(state.toasts.visible_toasts().last().unwrap().text.starts_with("d.md: "));
        }
        assert_eq!(open(&state), ("b.md", 0));
        state.requests.clear();
        state.open_link_or_run_text("#lesson=..%2Fsecret.md").unwrap();
        assert_eq!(asked(&mut state), None);
    }
}
