//! A parsed step of a lesson.

use sim::Span;

use super::StepAction;
use crate::condition::Condition;
use crate::exercise::Spec;
use crate::exercise::node::NodeSpec;
use crate::format::notes::Note;
use crate::format::prose::Paragraph;
use crate::history_editor;
use crate::scene::{FigureLine, WrittenMark};
use crate::task::line::{ControlLine, Miss};

/// One step of a lesson.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct LessonStep {
    /// The step's ID, which is unique within the lesson.
    pub id: String,
    /// The step's heading.
    pub title: String,
    /// The line number of the heading, for error messages.
    pub line: usize,
    /// The line numbers of its instructions.
    pub lines: StepInstructionLineNumbers,
    /// The introductory text.
    pub prose: Vec<Paragraph>,
    /// The UI elements that this step reveals. See [`REVEALABLE_UI_ELEMENTS`](super::REVEALABLE_UI_ELEMENTS).
    pub show: Vec<String>,
    /// The title of the lab's state panel to bring to the front, in lower case, such as `open rows`. Set by `show:
    /// strip=open-rows`.
    pub strip: Option<String>,
    /// The `scene:` lines. `scene: workbench` has no figure.
    pub(crate) scene: Vec<Numbered<Option<FigureLine>>>,
    /// The marks in the step's text, its replies and its `then:` line, in that order.
    pub(crate) marks: Vec<WrittenMark>,
    pub task: StepTask,
    /// The setup actions that run immediately when the step is entered.
    pub setup: Vec<StepAction>,
    /// The `play:` condition. The step begins by playing the run automatically until this holds, and then pauses for the learner.
    pub play: Option<Condition>,
    /// The status text shown while the step plays the run automatically, until its `play:` condition holds.
    pub meanwhile: String,
    /// The prediction question, if any.
    pub predict: Option<PredictionQuestion>,
    /// The actions that complete the step, from its `do:` line.
    pub solution: Vec<StepAction>,
    /// The label of a button that performs the solution. Empty if there is no button.
    pub button: String,
    /// The condition that completes the step.
    pub until: Option<Condition>,
    /// The `until:` condition in plain words, shown while the step waits for the learner to act. Empty if the lesson gives none.
    pub waiting: String,
    /// The `goal:` line, which states the task of a step without a button.
    pub goal: Option<String>,
    /// The controls of all `controls:` lines.
    pub(crate) controls: Vec<Numbered<ControlLine>>,
    pub(crate) misses: Vec<Numbered<Miss>>,
    /// The `demo:` line, which shows a challenge's program at work once it has passed.
    pub(crate) demo: Vec<StepAction>,
    /// The hints, earliest first.
    pub hints: Vec<Hint>,
    /// The text shown once the step is done.
    pub then: Vec<Paragraph>,
    /// The notes and proofs that follow the step.
    pub notes: Vec<Note>,
}

/// What the learner works on in a step.
#[derive(Clone, Debug, Default, PartialEq)]
pub enum StepTask {
    /// The lesson's run. One step may ask for a prediction, and then for a goal that is reached with controls or a program.
    #[default]
    Run,
    /// A generated exercise.
    Exercise(Spec),
    /// A “be the node” exercise.
    NodeExercise(NodeSpec),
    /// A history to edit.
    History(Box<history_editor::Task>),
}

/// What a line of the file says, with the line's number, from 1.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Numbered<T> {
    pub line: usize,
    pub value: T,
}

impl LessonStep {
    pub fn exercise(&self) -> Option<Spec> {
        if let StepTask::Exercise(spec) = self.task { Some(spec) } else { None }
    }

    pub fn node_exercise(&self) -> Option<NodeSpec> {
        if let StepTask::NodeExercise(spec) = self.task { Some(spec) } else { None }
    }

    pub fn history_task(&self) -> Option<&history_editor::Task> {
        if let StepTask::History(task) = &self.task { Some(task) } else { None }
    }

    /// Whether the task is an exercise of either kind.
    pub fn has_exercise(&self) -> bool {
        matches!(self.task, StepTask::Exercise(_) | StepTask::NodeExercise(_))
    }

    /// Whether the learner works on the lesson's run, rather than on something that takes its place.
    pub fn is_about_run(&self) -> bool {
        matches!(self.task, StepTask::Run)
    }

    pub fn has_controls(&self) -> bool {
        !self.controls.is_empty()
    }

    /// Whether the step has a `goal:`, `controls:` or `missed:` line.
    pub(crate) fn has_task_lines(&self) -> bool {
        self.goal.is_some() || self.has_controls() || !self.misses.is_empty()
    }

    /// The index of each choice that has a target, and what follows its `@`.
    pub(crate) fn choice_targets(&self) -> impl Iterator<Item = (usize, &str)> {
        let choices = self.predict.iter().flat_map(|question| &question.choices);
        choices.enumerate().filter_map(|(index, choice)| Some((index, choice.target.as_deref()?)))
    }

    /// The figures of the step's own `scene:` lines.
    pub(crate) fn figures(&self) -> impl Iterator<Item = &FigureLine> {
        self.scene.iter().filter_map(|line| line.value.as_ref())
    }

    /// The step's text, the replies to its choices and its closing text.
    pub(crate) fn paragraphs(&self) -> impl Iterator<Item = &Paragraph> {
        let replies = self.predict.iter().flat_map(|question| &question.choices).map(|choice| &choice.reply);
        self.prose.iter().chain(replies).chain(&self.then)
    }
}

/// The line numbers of a step's instructions, from 1. Zero means that the instruction is absent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct StepInstructionLineNumbers {
    /// The line of `play:`.
    pub play: usize,
    /// The line of `predict:`.
    pub predict: usize,
    /// The line of `do:`.
    pub solution: usize,
    /// The line of `until:`.
    pub until: usize,
}

/// A multiple-choice question. "I am not sure" is always offered as well.
#[derive(Clone, Debug, PartialEq)]
pub struct PredictionQuestion {
    /// The text of the question.
    pub question: String,
    /// The choices, in file order.
    pub choices: Vec<AnswerChoice>,
}

/// One choice of a question.
#[derive(Clone, Debug, PartialEq)]
pub struct AnswerChoice {
    /// Its line number in the file.
    pub line: usize,
    /// The text of the choice.
    pub text: String,
    /// What follows the choice's `@`: the part of the scene that it stands for.
    pub(crate) target: Option<String>,
    /// The choice is correct if this condition holds in the learner's run.
    pub when: Option<Condition>,
    /// Whether the lesson file marks this choice as always correct, with `*`. If the answer depends on what happens in the run, a
    /// choice has a condition in [`Self::when`] instead.
    pub right: bool,
    /// The feedback for a learner who picks this choice.
    pub reply: Paragraph,
    /// An expression for the time that the feedback's link jumps to.
    pub see: Option<Condition>,
}

/// A hint that appears when the learner is stuck.
#[derive(Clone, Debug, PartialEq)]
pub struct Hint {
    /// How long the learner must go without progress before it appears.
    pub after: Span,
    /// What the hint does.
    pub kind: HintKind,
}

/// What a hint does.
#[derive(Clone, Debug, PartialEq)]
pub enum HintKind {
    /// Shows text. Any lines after the first are the items of a list.
    Words(String),
    /// Tells the learner to look for the UI control with this name.
    Point(String),
    /// Shows a "Do it for me" button that performs the step's solution, unless the step already has a button for that.
    OfferSolution,
}
