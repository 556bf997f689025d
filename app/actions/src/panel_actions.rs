//! The actions of the individual panels and pages, with one type for each.

use check::isolation::lattice::{Model, OperationGranularity};
use check::names::Guarantee;
use run::format::export::ExportFormat;
use run::search::failure_search::SearchGoal;
use sim::{RunPosition, Time, TimedCommand};

use super::Selection;

/// A change to the open run's inputs, such as its settings or seed, or to its list of branches. A branch is an alternative
/// version of the run that the user can switch to.
#[derive(Clone, Debug, PartialEq)]
pub enum RunEdit {
    /// Replaces all of the run's scheduled simulator commands, such as crashes and partitions.
    Commands(Vec<TimedCommand>),
    /// Changes a setting, written as `PARAM=VALUE`.
    Parameter(String),
    /// Plays the run from its start, without its commands and with these settings changed.
    RestartWith(Vec<String>),
    /// Replaces the program that the nodes run with this source code.
    Code(String),
    /// Changes the random seed.
    Seed(u64),
    /// Changes how long the open run lasts in simulated time, given as text such as `60s`.
    Length(String),
    /// Changes the level of random fault injection.
    Chaos(sim::command::chaos::ChaosLevel),
    /// Switches to the branch (an alternative version of the run) with this index.
    Branch(usize),
    /// Deletes the branch (an alternative version of the run) with this index.
    ForgetBranch(usize),
    /// Renames the branch (an alternative version of the run) with this index.
    NameBranch(usize, String),
}

/// A user action that steps forwards or backwards through a lecture. A lecture is a run that pauses at set times to show
/// captions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LectureAction {
    /// Plays until the lecture next pauses to show a caption. If the run is already playing, it skips straight to that point.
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
    /// Rewinds to the start of the lesson's current step. The learner's attempt is kept as a branch (an alternative version of
    /// the run).
    RestartStep,
    /// Plays the recorded solution of the lesson's current step, so that the learner does not have to perform it.
    PerformStepAutomatically,
    /// Closes the lesson and keeps its run open.
    CloseLesson,
}

/// A user action on the figures page.
#[derive(Clone, Debug, PartialEq)]
pub enum FiguresAction {
    /// Shows another figure.
    Show(FigureChoice),
    /// Stores what the user has entered in the form that defines a custom chart.
    Fill(CustomFigureForm),
    /// Computes the selected figure. For a reproduction of a published figure, the value is the number of runs per curve or
    /// point, and `None` uses the figure's default. A custom figure ignores the value.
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
    /// A chart that the user defines. It plots a chosen metric over many repeats of the open run, each with a different seed.
    CustomFigure,
}

/// The form for a custom figure: which measure to plot, and over which runs.
#[derive(Clone, Debug, PartialEq)]
pub struct CustomFigureForm {
    pub measure: String,
    pub runs: u64,
    /// The setting to vary along the x axis. With `None`, the figure shows how the measured value is distributed over the runs.
    pub along: Option<String>,
    /// The values to try for the setting on the x axis, separated by commas.
    pub values: String,
    /// Whether to draw the measured values as a cumulative distribution function instead of a histogram. It applies when no
    /// setting is varied along the x axis.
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
    /// The same, but the setting changes only at this time, so that the runs share their past.
    LateSetting(String, Time),
    /// Compares the open run with a run of the lab that has this ID, using that lab's default settings.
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
    /// Rewinds so that the viewer can try something other than what led to the failure. It goes to just before the first manual
    /// command in the summary, or before the summary's first step if none is manual.
    RewindBeforeFailureCause,
    /// Plays a modified copy of the run, such as one with the bug turned off or one manual command left out. The copy opens as a
    /// new branch, so the original run is kept. The value is an index into `RunSummaryState::what_if_alternatives`.
    Otherwise(usize),
    /// Closes the summary that explains the run, and reveals all of the app's panels.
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
    /// Seeks to a marker on the imported history's timeline, such as an injected fault. The value is the ID of the marker's
    /// event.
    Flag(u64),
    /// Shows the evidence that this guarantee was violated.
    Choose(Guarantee),
    /// Closes the viewer for the imported history, and shows the simulated run again.
    Close,
}

/// A user action in the panel that searches for a run that violates a guarantee.
#[derive(Clone, Debug, PartialEq)]
pub enum ViolationSearchAction {
    /// Selects the guarantee or invariant for which the search should find a violation.
    Choose(SearchGoal),
    /// Sets whether the search keeps the open run's simulator commands, such as the user's crashes and partitions, in every run
    /// that it tries.
    Keep(bool),
    /// Starts searching for a run that violates the selected guarantee or invariant.
    StartSearch,
    /// Selects the guarantee or invariant with this name, and starts searching for a run that violates it.
    BeginWith(&'static str),
    /// Stops the search and keeps the best result so far.
    StopSearch,
    /// Opens one of the lab's prepared runs that demonstrate a bug, paused where the user has to act. The value is an index into
    /// the result of `demos_for_lab`.
    Ready(usize),
    /// Opens the run that was found, at the moment of the violation.
    OpenFoundRun,
    /// Plays the smallest failing run that the search has found, from shortly before its first simulator command (such as a
    /// crash).
    PlayFoundRun,
}

/// A user action that compares alternative versions of a run, or estimates when its violation became almost inevitable. The
/// estimate comes from replaying the run from several points with new random seeds. Each such replay is called a future.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum WhatIfAnalysisAction {
    /// Starts estimating when the run's first violation became almost inevitable, by replaying the run from several points with
    /// new random seeds. The value is the number of replays from each point.
    Begin(u32),
    /// Stops the replays that estimate when a violation became almost inevitable, and keeps the results so far.
    StopFailureForecast,
    Close,
    /// Opens one of the replays with a new random seed, as a new branch of the run. `step` is the index of the point at which the
    /// replay departs from the original run. `breaks` selects a replay that violates the guarantee (true) or one that does not
    /// (false).
    Open {
        step: usize,
        breaks: bool,
    },
    /// Leaves a replay with a new random seed, and returns to the original run that it was forked from.
    ReturnToOriginalRun,
    /// Compares the current run with the branch (an alternative version of the run) that has this index. `None` ends the
    /// comparison.
    Compare(Option<usize>),
}

/// A request to export part of the run to a file.
#[derive(Clone, Debug, PartialEq)]
pub struct ExportRequest {
    pub format: ExportFormat,
    /// The time range to export, such as `1s..2.5s`, or `scene` or `workbench` for a picture of what the stage shows.
    pub window: String,
    /// Whether to export only the causes and effects that are currently highlighted in the app. It has no effect if none are
    /// highlighted.
    pub causes: bool,
    /// The file's name.
    pub name: String,
}

impl ExportRequest {
    /// What it is a picture of, or `None` if it exports a time range.
    pub fn subject(&self) -> Option<PictureSubject> {
        [PictureSubject::Scene, PictureSubject::Workbench]
            .into_iter()
            .find(|subject| subject.id() == self.window)
    }
}

/// What a saved picture shows.
#[derive(Clone, Copy, PartialEq)]
pub enum PictureSubject {
    Scene,
    /// The cluster, the view beside it and any open lanes, or two compared runs.
    Workbench,
}

impl PictureSubject {
    fn id(self) -> &'static str {
        match self {
            Self::Scene => "scene",
            Self::Workbench => "workbench",
        }
    }

    pub fn request(self, format: ExportFormat, name: String) -> ExportRequest {
        ExportRequest { format, window: self.id().to_owned(), causes: false, name }
    }

    /// The ways to save such a picture of `run`, each with its label in menus.
    pub fn menu_entries(self, run: &run::Run) -> [(&'static str, ExportRequest); 2] {
        let [svg, png] = match self {
            Self::Scene => ["Save the scene as SVG", "Save the scene as PNG"],
            Self::Workbench => ["Save a picture as SVG", "Save a picture as PNG"],
        };
        [(svg, ExportFormat::Svg), (png, ExportFormat::Png)].map(|(label, format)| {
            let name = format!("{}-{}-{}{}", run.lab_id(), run.seed, self.id(), format.file_extension());
            (label, self.request(format, name))
        })
    }
}

/// A user action on the backup of the app's saved state. The app makes this backup when the state cannot be read or causes a
/// crash.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AppStateBackupAction {
    /// Opens the run from the backup of the app's saved state, which is made when that state cannot be read or causes a crash.
    OpenBackedUpRun,
    /// Saves the backup as a file.
    SaveToFile,
    Delete,
}
