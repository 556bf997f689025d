//! Assignments: a goal to achieve in a lab, with rules about what the student may change.
//!
//! The teacher's file (`file`) defines the assignment, and a student submits a run. [`Grader`] trusts only that run, and
//! ignores any task or goal in the submitted link. The app applies the same rules, so students know the result before submitting.

pub mod audit;
pub mod format;
pub mod judge;
pub mod marking;
pub mod observations;
#[cfg(not(target_arch = "wasm32"))]
pub mod ready;

pub use crate::format::header::ASSIGNMENT_REQUIREMENT_KEYS;
pub use judge::rules::fault_count;
pub use marking::grade::Grade;
pub use marking::grading::Grader;

use crate::condition::Condition;
use crate::format::prose::Paragraph;
use crate::unknown_word_message;
use run::Run;
use sim::RunPosition;
use sim::kit::pluralize;
use sim::names::{DisplayNames, NameKind, is_same_name};
use text::spelling::closest_match;

/// The maximum length, in characters, of the task text in a legacy assignment link. The text becomes the assignment's title, and
/// any excess is cut off.
const MAX_TASK_TITLE_CHARS: usize = 300;
/// The maximum length, in characters, of the goal expression in a legacy assignment link. Any excess is cut off.
const MAX_GOAL_CONDITION_CHARS: usize = 500;

/// A line number, from 1, and what is wrong there.
type LineError = (usize, String);

/// A task for students, with its requirements and rules.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Assignment {
    /// The title shown to students.
    pub title: String,
    /// The task description.
    pub task: Vec<Paragraph>,
    /// A condition that must hold either at the position in the run where the student submits it, or at the end of the run.
    pub goal: Option<Condition>,
    /// The goal in plain words, which students see instead of the [`Self::goal`] expression. Empty if the teacher gave none.
    pub waiting: String,
    /// The IDs of the guarantees that the run must violate.
    pub breaks: Vec<&'static str>,
    /// The IDs of the guarantees that must hold until the end of the run.
    pub keeps: Vec<&'static str>,
    /// The number of trials, besides the submitted run, in which the student's program must not violate any guarantee.
    /// Zero if the assignment has no such requirement.
    pub survives: u64,
    /// The maximum number of faults that the student may inject. `None` means no limit.
    pub faults: Option<u32>,
    /// The types of fault that the student may inject, as command IDs such as `crash`. Empty means that all are allowed.
    pub kinds: Vec<String>,
    /// The maximum number of commands that the student may add to the starting run. `None` means no limit.
    pub commands: Option<usize>,
    /// Whether every command that the student adds must be necessary: removing any one of them must leave a requirement unmet.
    pub smallest: bool,
    /// The run that students start from, and what they may change in it. `None` if the assignment came from a link in the legacy
    /// format, which holds only a task, a goal and a fault limit (see [`Self::from_legacy_link_fields`]).
    pub given: Option<AssignmentStartingRun>,
    /// The teacher's solution, if the file has one. It is graded to confirm that the assignment can be passed.
    pub solution: Option<ReferenceSolution>,
    /// The file's text without the key, the solution, the hidden tests and the comments. Students receive only this.
    pub text: String,
    /// The header lines that define the hidden tests. Those tests are graded, but are left out of [`Self::text`].
    pub hidden_tests: String,
    /// The teacher's key, if the file has it. [`Self::text`] has only its ID.
    pub key: Option<marking::key::Key>,
}

/// The teacher's solution to an assignment.
#[derive(Clone, Debug, PartialEq)]
pub struct ReferenceSolution {
    /// The run that meets the requirements.
    pub run: Run,
    /// The position in the run at which the solution counts as submitted. Present only if the solution was given as a link.
    pub shown: Option<RunPosition>,
    /// The solution's line number in the file, from 1.
    pub line: usize,
}

/// An assignment's starting run, and what the student may change in it.
#[derive(Clone, Debug, PartialEq)]
pub struct AssignmentStartingRun {
    /// The lab, settings, seed and commands that every student starts from.
    pub run: Run,
    /// What the student may change in the starting run. Each entry is the ID of one setting, or a category: `seed`, `program`,
    /// `mistakes` (all settings that plant a bug) or `settings` (all other settings).
    pub change: Vec<String>,
}

impl Assignment {
    /// Builds an assignment from a link in the legacy format, which holds only a task, a goal and a fault limit. If `run` is
    /// given, the names in the goal are checked against it.
    ///
    /// # Errors
    /// Returns a message if the goal cannot be parsed or is not a valid true-or-false condition.
    pub fn from_legacy_link_fields(
        task: &str,
        goal: &str,
        max_faults: Option<u32>,
        run: Option<&Run>,
    ) -> Result<Self, String> {
        let goal: String = goal.trim().chars().take(MAX_GOAL_CONDITION_CHARS).collect();
        let condition = Condition::parse(&goal).map_err(|e| e.to_string())?;
        condition.validate_as_boolean(run)?;
        let title = task.trim().chars().take(MAX_TASK_TITLE_CHARS).collect();
        Ok(Self { title, goal: Some(condition), faults: max_faults, ..Self::default() })
    }

    /// Generates the text of an assignment that starts from `run`.
    pub fn generate_assignment_file_text(
        run: &Run,
        task: &str,
        goal: &str,
        max_faults: Option<u32>,
    ) -> String {
        format::file::generate_assignment_text(run, task, goal, max_faults)
    }

    /// Describes the requirements and rules, one sentence each.
    pub fn describe_requirements(&self) -> Vec<String> {
        let mut asks = judge::goal::Goal::of(self).map(|goal| goal.describe()).unwrap_or_default();
        if self.survives > 0 {
            asks.push(format!(
                "Your program passes {}, which inject faults and check every guarantee",
                pluralize(self.survives, "trial")
            ));
        }
        if self.has_named_tests() {
            asks.push("Your program passes every test".to_owned());
        }
        let takes_moves =
            self.given.as_ref().is_some_and(|given| sim::command::moves::ends_in_mode(&given.run.commands));
        match (self.faults, self.allowed_faults_text()) {
            // The board then offers none.
            (Some(0), _) if takes_moves => {}
            (Some(0), _) => asks.push("Use no faults".to_owned()),
            (Some(limit), kinds) if kinds.is_empty() => {
                asks.push(format!("Use at most {}", pluralize(limit.into(), "fault")));
            }
            (Some(limit), kinds) => {
                asks.push(format!("Use at most {}, chosen from: {kinds}", pluralize(limit.into(), "fault")));
            }
            (None, kinds) if !kinds.is_empty() => asks.push(format!("Use only these faults: {kinds}")),
            _ => {}
        }
        asks.extend(self.commands.map(|limit| format!("Use at most {}", pluralize(limit as u64, "command"))));
        if self.smallest {
            asks.push("Every one of your commands must be necessary".to_owned());
        }
        if let Some(given) = self.given.as_ref().filter(|given| !given.change.is_empty()) {
            let names = given.run.lab().names();
            let title = |id: &String| match id.as_str() {
                "seed" | "program" | "settings" => format!("the {id}"),
                "potholes" => "the potholes (planted bugs)".to_owned(),
                id => format!("“{}”", names.title(NameKind::Setting, id)),
            };
            asks.push(format!(
                "You may change {}",
                sim::kit::join_as_prose_list(given.change.iter().map(title))
            ));
        }
        asks
    }

    /// The display title of the guarantee with this ID.
    fn guarantee_title(&self, id: &str) -> String {
        let name = self
            .given
            .as_ref()
            .map(|given| run::verdict::guarantees::describe_guarantee(given.run.lab(), id));
        name.unwrap_or_else(|| run::verdict::guarantees::describe_standard_guarantee(id)).title.into_owned()
    }

    /// The permitted types of fault, as a list.
    fn allowed_faults_text(&self) -> String {
        self.kinds.join(", ")
    }

    /// The goal in the teacher's words, or else the text of its condition.
    fn goal_text(&self) -> Option<String> {
        let words = Some(self.waiting.clone()).filter(|words| !words.is_empty());
        words.or_else(|| self.goal.as_ref().map(ToString::to_string))
    }
}

/// Returns the entry of `ids` that `name` stands for, which may be a former name. Case is ignored, and spaces, underscores and
/// hyphens are interchangeable. If none matches, the error describes `name` as an unknown `noun`.
fn find_id(
    noun: &str,
    name: &str,
    ids: &[&'static str],
    (names, kind): (DisplayNames, NameKind),
) -> Result<&'static str, String> {
    let find = |word: &str| ids.iter().copied().find(|id| is_same_name(id, word));
    find(name).or_else(|| find(names.current_id(kind, &name.to_lowercase()))).ok_or_else(|| {
        match closest_match(&name.replace([' ', '_'], "-").to_lowercase(), ids.iter().copied()) {
            Some(meant) => format!("unknown {noun} “{name}”; did you mean “{meant}”?"),
            None => unknown_word_message(noun, name, ids),
        }
    })
}
