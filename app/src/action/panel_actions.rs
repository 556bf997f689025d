//! The actions of the individual panels and pages, with one type for each.

use check::isolation::lattice::{Model, ModelHistoryKind};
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

/// A press of the presenter's remote.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LectureAction {
    /// Plays to the next stop.
    PlayToNextCaption,
    /// Returns to the previous stop.
    GoToPreviousPausePoint,
}

/// An action of the lesson panel.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LessonAction {
    /// Starts the lesson with this name.
    Begin(String),
    /// Selects a choice by its index, without submitting it. The index after the last choice means "I am not sure".
    Choose(usize),
    /// Submits the selected choice.
    SubmitAnswer,
    /// Continues to the next step, or skips the current step if its goal has not been met.
    NextStep,
    /// Goes back one step.
    PreviousStep,
    /// Returns to the start of this step, and keeps the learner's attempt as a branch.
    RestartStep,
    /// Performs the step's action for the learner.
    PerformStepForLearner,
    /// Closes the lesson and keeps its run open.
    CloseLesson,
}

/// An action of the figures page.
#[derive(Clone, Debug, PartialEq)]
pub enum FiguresAction {
    /// Shows another figure.
    Show(FigureChoice),
    /// Replaces the contents of the custom figure's form.
    Fill(CustomFigureForm),
    /// Computes the selected figure. For a published figure, the value is the number of runs to use.
    Compute(Option<u64>),
    /// Stops computing and keeps the partial result.
    CancelComputation,
}

/// Which figure the page shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum FigureChoice {
    /// The lab's first published figure, or the custom figure if it has none.
    #[default]
    LabDefault,
    /// One of the lab's published figures, by index.
    Published(usize),
    /// A custom figure: any measure, over many seeds of the open run.
    CustomFigure,
}

/// The form for a custom figure: which measure to plot, and over which runs.
#[derive(Clone, Debug, PartialEq)]
pub struct CustomFigureForm {
    pub measure: String,
    pub runs: u64,
    /// The setting to vary along the x axis. With `None`, the figure is a distribution.
    pub along: Option<String>,
    /// The setting's values, separated by commas.
    pub values: String,
    /// Whether to draw the distribution as fractions of runs instead of as a histogram.
    pub shares: bool,
}

/// An action of the side-by-side comparison.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ComparisonAction {
    /// Starts comparing the run with a variant of it.
    Compare(ComparedRunDifference),
    /// Seeks to the time of the first difference.
    ToDifference(Time),
    /// Saves a picture of both runs.
    SavePicture,
    /// Ends the comparison.
    EndComparison,
}

/// How the second run of a side-by-side comparison differs from the open run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ComparedRunDifference {
    /// One setting differs, written as `PARAM=VALUE`.
    Setting(String),
    /// Another lab, with its default settings.
    Lab(&'static str),
}

/// An action on the summary that is shown with a shared run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RunSummaryAction {
    /// Previews the summary that a link to this run would show, so that the sender can write a caption.
    EditCaption,
    /// Sets the sender's caption: a headline, and optionally an explanation on the following lines.
    Say(String),
    /// Rewinds to just before the failure's first cause, so that the reader can try something else.
    RewindToFirstCause,
    /// Plays the alternative with this index in `Telling::what_if_alternatives`.
    Otherwise(usize),
    /// Closes the summary and shows all panels.
    Close,
}

/// An action of the map of consistency models.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ConsistencyMapAction {
    /// Explains this model.
    Choose(Model),
    /// Switches between single-object models and transactional models.
    Show(ModelHistoryKind),
}

/// An action of the view of an imported history.
#[derive(Clone, Debug, PartialEq)]
pub enum ImportedHistoryAction {
    Seek(RunPosition),
    Select(Selection),
    /// Seeks to the fault marker with this event number.
    Flag(u64),
    /// Shows the evidence that this guarantee was violated.
    Choose(Guarantee),
    /// Closes the history and returns to the run.
    Close,
}

/// An action of the search for a run that violates a guarantee.
#[derive(Clone, Debug, PartialEq)]
pub enum ViolationSearchAction {
    /// Selects the guarantee to violate.
    Choose(SearchGoal),
    /// Sets whether every attempt includes the open run's commands.
    Keep(bool),
    /// Starts searching for the selected goal.
    StartSearch,
    /// Selects the goal with this name and starts searching.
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

/// An action of the search for the point of no return, or of the comparison of branches. A future is a replay that continues from
/// some step of the run with a new random seed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AlternativeRunsAction {
    /// Searches for the first violation's point of no return, with this many futures per step.
    Begin(u32),
    /// Stops the search and keeps the results so far.
    StopForecast,
    Close,
    /// Opens one of a step's futures as a branch: one that violates the guarantee if `breaks`, and otherwise one that does not.
    Open {
        step: usize,
        breaks: bool,
    },
    /// Returns to the run that the futures started from.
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
    /// Whether to export only the selection's causes and effects.
    pub causes: bool,
    /// The file's name.
    pub name: String,
}

/// An action on the backup of saved state that crashed the app or could not be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RecoveryBackupAction {
    /// Opens the backup's run.
    OpenBackedUpRun,
    /// Saves the backup as a file.
    SaveToFile,
    Delete,
}

crate::deprecated::aliases!(action::panel_actions);
