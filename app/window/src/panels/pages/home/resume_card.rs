//! Chooses where the home page's main button leads.

use super::thumbnail::ThumbnailSubject;
use actions::Page;
use actions::{Action, LessonAction};
use state::State;
use state::learning::lesson::ActiveLesson;

pub(super) struct ResumeCard<'a> {
    pub thumbnail: ThumbnailSubject<'a>,
    pub heading: &'static str,
    pub title: String,
    pub detail: String,
    pub button: &'static str,
    pub action: Action,
    /// The label and the action of the link below the card.
    pub link: Option<(String, Action)>,
}

fn open_lesson(id: &str) -> Action {
    Action::Lesson(LessonAction::Begin(id.to_owned()))
}

impl<'a> ResumeCard<'a> {
    pub fn of(state: &'a State) -> Self {
        let (title, detail) = state.current_activity_title_and_progress();
        let next = state.suggested_lesson();
        let card = Self {
            thumbnail: ThumbnailSubject::CurrentRun(state),
            heading: "Continue where you left off",
            title,
            detail,
            button: "Continue",
            action: Action::Close,
            link: next.map(|next| (format!("Next lesson: {}", next.title), open_lesson(&next.id))),
        };

        match &state.lesson {
            Some(open) if state.saved.has_finished_lesson(open.lesson_id()) => card.after_lesson(state, open),
            // The open step is not the one to work on: a link opened it, or it is the last and others were skipped.
            Some(open) if state.later_step_to_reopen().is_some() || open.session().is_finished() => {
                let step = state.saved.step_to_reopen(open.lesson());
                let detail = format!("Step {} of {}", step + 1, open.lesson().steps.len());
                Self { detail, action: open_lesson(open.lesson_id()), ..card }
            }
            _ if state.is_welcome_screen() => {
                let detail = "No background needed".to_owned();
                Self { heading: "Start here", detail, button: "Start", link: None, ..card }
            }
            _ if state.assignment.as_ref().is_some_and(|open| open.winning_score().is_some()) => {
                Self { heading: "Your last problem", button: "Open", ..card }
            }
            _ => card,
        }
    }

    /// Leads to the lesson that follows the `finished` one or, if none is left, to the practice problems.
    fn after_lesson(self, state: &'a State, finished: &ActiveLesson) -> Self {
        let link = Some((format!("Back to “{}”", self.title), Action::Close));
        let card = Self { heading: "Up next", button: "Start", link, ..self };

        let next_file =
            state.saved.folder.as_ref().and_then(|folder| folder.file_after(finished.lesson_id()));
        if let Some(file) = next_file {
            let detail = "The next of your imported lessons".to_owned();
            return Self { title: file.title.clone(), detail, action: open_lesson(&file.name), ..card };
        }

        let Some(next) = state.suggested_lesson() else {
            return Self {
                title: "Practice".to_owned(),
                detail: "Problems to solve on your own".to_owned(),
                button: "Open",
                action: Action::Navigate(Page::PRACTICE),
                ..card
            };
        };
        let step = state.saved.step_to_reopen(next);
        Self {
            thumbnail: ThumbnailSubject::Lesson(&next.id),
            title: next.title.clone(),
            detail: format!("Step {} of {}", step + 1, next.steps.len()),
            button: if step == 0 { "Start" } else { "Continue" },
            action: open_lesson(&next.id),
            ..card
        }
    }
}
