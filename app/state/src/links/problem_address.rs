//! Short addresses for assignments whose text is too long for the address bar, so that each tab reloads its own.
//!
//! `problem=ID` opens a built-in problem, and `stage=ID` a stage of the project. `resume=NAME` opens an assignment whose text this browser has saved.

use lessons::Assignment;

use super::percent_encoding::{percent_decode, percent_encode};
use crate::State;
use crate::problems::assignment::ActiveAssignment;
use crate::problems::{practice, project};
use crate::storage::keys::Key;

#[derive(PartialEq)]
pub(crate) enum ProblemAddress {
    BuiltIn(String),
    Stage(String),
    Saved(String),
}

impl ProblemAddress {
    pub fn of(open: &ActiveAssignment) -> Self {
        let is_unchanged = |it: &Assignment| it.text == open.definition().text;
        if let Some(stage) = open.stage().filter(|it| project::assignment_of(it).is_some_and(is_unchanged)) {
            return Self::Stage(stage.id.to_owned());
        }
        let built_in = practice::problems().iter().find(|it| is_unchanged(&it.assignment));
        built_in.map_or_else(|| Self::Saved(open.work_name()), |it| Self::BuiltIn(it.id.to_owned()))
    }

    pub fn parse(link: &str) -> Option<Self> {
        match run::format::link::url_payload(link).split('&').next()?.split_once('=')? {
            ("problem", id) => Some(Self::BuiltIn(percent_decode(id))),
            ("stage", id) => Some(Self::Stage(percent_decode(id))),
            ("resume", name) => Some(Self::Saved(percent_decode(name))),
            _ => None,
        }
    }

    pub fn to_fragment(&self) -> String {
        match self {
            Self::BuiltIn(id) => format!("problem={id}"),
            Self::Stage(id) => format!("stage={id}"),
            Self::Saved(name) => format!("resume={}", percent_encode(name)),
        }
    }
}

impl State {
    pub(crate) fn open_problem_address(&mut self, address: &ProblemAddress) -> Result<(), String> {
        let assignment = match address {
            ProblemAddress::BuiltIn(id) => practice::find(id)
                .map(|it| it.assignment.clone())
                .ok_or_else(|| format!("There is no problem called “{id}”. Choose one under “Practice”")),
            ProblemAddress::Stage(id) => lessons::library::project::find(id)
                .and_then(project::assignment_of)
                .cloned()
                .ok_or_else(|| format!("There is no stage called “{id}”. Choose one under “Project”")),
            ProblemAddress::Saved(name) => {
                let link = self.saved.text_of(&Key::AssignmentLink(name.clone()));
                link.and_then(|link| lessons::assignment::format::link::read(link).ok().flatten()).ok_or_else(
                    || format!("“{name}” is not saved in this browser. Open your teacher's link instead"),
                )
            }
        };
        self.open_assignment(assignment?);
        Ok(())
    }

    /// Saves the open assignment's text if `address` relies on that.
    pub(super) fn save_assignment_behind(&mut self, address: &str) {
        if let (Some(ProblemAddress::Saved(name)), Some(open)) =
            (ProblemAddress::parse(address), &self.assignment)
        {
            let key = Key::AssignmentLink(name);
            let link = open.unanswered_link_param();
            if self.saved.text_of(&key) != Some(link.as_str()) {
                self.saved.store_text(&key, link);
            }
        }
    }
}
