//! The actions of the individual panels and pages, with one type for each.

use check::isolation::lattice::{Model, OperationGranularity};
use check::names::Guarantee;
use run::export::ExportFormat;
use run::failure_search::SearchGoal;
use sim::{RunPosition, Time, TimedCommand};

use super::Selection;

/// A change to the run's definition or to its branches.
#[derive(Clone, Debug, PartialEq)]
pub enum RunEdit {
    /// Replaces the whole list of commands.
    Commands(Vec<TimedCommand>),
    /// Changes a setting, written as `PARAM=VALUE`.
    Parameter(String),
    /// Replaces the program that the nodes run.
    Code(String),
    /// Changes the random seed.
    Seed(u64),
    /// Changes the run's duration, given as text such as `60s`.
    Length(String),
    /// Changes the level of random fault injection.
    Chaos(sim::chaos::ChaosLevel),
    /// Switches to the branch with this index.
    Branch(usize),
    /// Deletes the branch with this index.
    ForgetBranch(usize),
    /// Renames the branch with this index.
    NameBranch(usize, String),
}

/// A move to the next or previous stop of a lecture, which is a run that pauses at set times to show captions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LectureAction {
    /// Plays until the next stop (a time at which the lecture pauses to show a caption). During playback, it jumps straight
    /// there.
    PlayToNextPausePoint,
    /// Seeks back to the previous stop (a time at which the lecture pauses to show a caption), or to the start if there is none.
    GoToPreviousPausePoint,
}

/// A user action in the lesson panel.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LessonAction {
    /// Starts the lesson with this name.
    Begin(String),
    /// Selects an answer to the lesson's multiple-choice question by its index, without submitting it. An index one past the last
    /// answer means "I am not sure".
    Choose(usize),
    /// Submits the selected answer to the lesson's multiple-choice question.
    SubmitAnswer,
    /// Continues to the next step, or skips the current step if its goal has not been met.
    NextStep,
    /// Goes back one step.
    PreviousStep,
    /// Returns to the start of this step, and keeps the learner's attempt as a branch.
    RestartStep,
    /// Performs the step's action for the learner.
    PerformStepAutomatically,
    /// Closes the lesson and keeps its run open.
    CloseLesson,
}

/// A user action on the figures page.
#[derive(Clone, Debug, PartialEq)]
pub enum FiguresAction {
    /// Shows another figure.
    Show(FigureChoice),
    /// Replaces the contents of the custom figure's form.
    Fill(CustomFigureForm),
    /// Computes the selected figure. For a reproduction of a published figure, `Some` overrides the number of runs to simulate.
    Compute(Option<u64>),
    /// Stops computing and keeps the partial result.
    CancelComputation,
}

/// Which figure is selected on the figures page.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum FigureChoice {
    /// The lab's first published figure, or the custom figure if it has none.
    #[default]
    LabDefault,
    /// The reproduction of a figure from a publication, by its index among the lab's figures.
    Published(usize),
    /// A figure that the user defines, which plots any measure over many seeds of the open run.
    CustomFigure,
}

/// The form for a custom figure: which measure to plot, and over which runs.
#[derive(Clone, Debug, PartialEq)]
pub struct CustomFigureForm {
    pub measure: String,
    pub runs: u64,
    /// The setting to vary along the x axis. With `None`, the figure is a distribution.
    pub along: Option<String>,
    /// The values to try for the setting on the x axis, separated by commas.
    pub values: String,
    /// Whether to draw the distribution as a cumulative distribution function instead of as a histogram.
    pub shares: bool,
}

/// A user action in the side-by-side comparison of two runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ComparisonAction {
    /// Starts comparing the run with a variant of it.
    Compare(ComparisonVariation),
    /// Seeks to this time, at which the two compared runs first differ.
    ToDifference(Time),
    /// Saves a picture of both runs.
    SavePicture,
    /// Ends the comparison.
    EndComparison,
}

/// How the second run of a side-by-side comparison differs from the open run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ComparisonVariation {
    /// One setting differs, written as `PARAM=VALUE`.
    Setting(String),
    /// The second run uses the lab with this ID, with its default settings.
    Lab(&'static str),
}

/// A user action on the summary that explains a run to someone who opens a shared link to it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RunSummaryAction {
    /// Previews the summary that a link to this run would show, so that the sender can write a caption.
    EditCaption,
    /// Sets the caption that the person sharing the run writes for it: a headline, and optionally an explanation on the following
    /// lines.
    Say(String),
    /// Rewinds to just before the first event that led to the failure, so that the person viewing the shared run can try
    /// something else.
    RewindBeforeFailureCause,
    /// Plays a what-if variant of the run, such as one that skips a manual step, as a new branch. The value is an index into
    /// `RunSummaryState::what_if_alternatives`.
    Otherwise(usize),
    /// Closes the summary and shows all panels.
    Close,
}

/// A user action on the page that maps how the consistency models relate to each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ConsistencyMapAction {
    /// Selects this consistency model and shows its explanation.
    Choose(Model),
    /// Switches between single-object models and transactional models.
    Show(OperationGranularity),
}

/// A user action in the viewer for a history imported from a file.
#[derive(Clone, Debug, PartialEq)]
pub enum ImportedHistoryAction {
    Seek(RunPosition),
    Select(Selection),
    /// Seeks to the fault in the imported history that has this event ID.
    Flag(u64),
    /// Shows the evidence that this guarantee was violated.
    Choose(Guarantee),
    /// Closes the history and returns to the run.
    Close,
}

/// A user action in the panel that searches for a run that violates a guarantee.
#[derive(Clone, Debug, PartialEq)]
pub enum ViolationSearchAction {
    /// Selects the guarantee to violate.
    Choose(SearchGoal),
    /// Sets whether every run that the search tries also includes the commands of the open run.
    Keep(bool),
    /// Starts searching for the selected goal.
    StartSearch,
    /// Starts searching for a run that violates the property with this name.
    BeginWith(&'static str),
    /// Stops the search and keeps the best result so far.
    StopSearch,
    /// Opens the lab's ready-made bug demonstration with this index.
    Ready(usize),
    /// Opens the run that was found, at the moment of the violation.
    OpenFoundRun,
    /// Plays the run that was found, from shortly before its first command.
    PlayFoundRun,
}

/// A user action that compares branches or looks for the point of no return: the step after which a violation became almost
/// inevitable. The search replays the run from several steps with new random seeds, and each such replay is called a future.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum WhatIfAnalysisAction {
    /// Starts searching for the step after which the first violation became almost inevitable. The value is the number of
    /// reseeded replays to run from each step.
    Begin(u32),
    /// Stops the search for the step at which a violation became almost inevitable, and keeps the results so far.
    StopFailureForecast,
    Close,
    /// Opens, as a new branch, one of the reseeded replays that were forked at `step`. If `breaks` is true, it picks a replay
    /// that violates the guarantee, and otherwise one that does not.
    Open {
        step: usize,
        breaks: bool,
    },
    /// Returns from a reseeded replay to the run that it was forked from.
    ReturnToOriginalRun,
    /// Compares the branch with this index with the current branch. `None` ends the comparison.
    Compare(Option<usize>),
}

/// A request to export part of the run to a file.
#[derive(Clone, Debug, PartialEq)]
pub struct ExportRequest {
    pub format: ExportFormat,
    /// The time range to export, such as `1s..2.5s`.
    pub window: String,
    /// Whether to export only the events that are causes or effects of the selection.
    pub causes: bool,
    /// The file's name.
    pub name: String,
}

/// An action on the backup of saved state that crashed the app or could not be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AppStateBackupAction {
    /// Opens the run that is stored in the backup.
    OpenBackedUpRun,
    /// Saves the backup as a file.
    SaveToFile,
    Delete,
}

crate::deprecated::aliases!(action::panel_actions);
