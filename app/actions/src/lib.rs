//! Actions: the changes that the UI can request.
//!
//! Panels, the canvas and the timeline never change the state. They return a list of actions after painting, and `State::apply_action`
//! carries those out.

pub mod causal_filter;
pub mod command;
mod debug;
pub mod fault_controls;
mod focus;
mod history_editor;
pub mod icon;
mod layout;
pub mod moves;
pub mod number_format;
pub mod orders;
pub mod page;
mod panel_actions;
mod problem;
mod selection;
mod study;
pub mod text_format;
pub mod verdict;
pub mod within;

use sim::{ActorId, Command, EventId, RunPosition};

pub use debug::*;
pub use focus::TimelineAutoFitTarget;
pub use history_editor::HistoryEditorAction;
pub use layout::{CHARTS_TAB_ID, OVERVIEW_TAB_ID, RULES_TAB_ID, SidePanelTab, WindowLayoutMode};
pub use layout::{ExtraPictureId, MESSAGES_TAB_ID, OUTCOME_TAB_ID, PictureId};
pub use orders::OrderAction;
pub use page::{Overlay, Page};
pub use panel_actions::PictureSubject;
pub use panel_actions::{
    AppStateBackupAction, ComparisonAction, ComparisonVariation, ConsistencyMapAction, CustomFigureForm,
    ExportRequest, FigureChoice, FiguresAction, ImportedHistoryAction, LectureAction, LessonAction, RunEdit,
    RunSummaryAction, ViolationSearchAction, WhatIfAnalysisAction,
};
pub use problem::{ProblemAction, ProblemKind, ProblemView, TestAction, WorkAction};
pub use selection::Selection;
pub use study::{HandleDrag, StudyAction};

/// A change to the app's state that a UI component requests. Components return actions instead of changing the state themselves.
#[derive(Clone, Debug, PartialEq)]
pub enum Action {
    // The open run
    /// Replaces the selection.
    Select(Selection),
    /// Adds an actor to the selection, or removes it if it is already selected.
    Toggle(ActorId),
    /// Applies a simulator command, such as a crash or a partition, at the current moment of the run.
    Do(Command),
    /// Describes what the simulator command under the mouse pointer would do, without applying it. `None` ends the preview.
    Preview(Option<Command>),
    Drag(HandleDrag),
    /// Changes the open run's inputs, such as its settings or seed, or its branches (alternative versions of the run).
    Edit(RunEdit),
    /// Moves playback to this position in the run.
    Seek(RunPosition),
    /// Seeks to the moment of an event.
    ShowEvent(EventId),
    /// Shows the causes of an event in the inspector.
    OpenWhy(EventId),
    /// Runs the simulation until this condition holds, such as `leads(n2)`. The syntax is that of the `until:` lines in lesson
    /// files.
    RunUntil(String),
    /// Sets the playback speed as a factor of the normal speed: 0.25 is a quarter.
    Pace(f32),

    // What the window shows
    /// Runs a UI command (as opposed to a simulator command), as if its keyboard shortcut had been pressed.
    Menu(command::MenuCommand),
    /// Shows a page in place of the run.
    Navigate(Page),
    Open(Overlay),
    /// Closes the overlay, or else the page.
    Close,
    /// Shows the scene of the lesson step or story in place of the workbench.
    OpenScene,
    OpenWorkbench,
    /// Shows the board of moves, and closes the verdict.
    OpenBoard,
    /// Brings a tab to the front, wherever the current layout has it.
    ShowTab(SidePanelTab),
    /// Shows the tab with this ID, such as `Rules`, in the panel below the cluster diagram.
    ShowView(String),
    /// Shows or hides the chart with this ID.
    TogglePlot(String),
    /// Switches the window's layout.
    SetLayout(WindowLayoutMode),

    // Opening a run
    /// Starts a new run of the lab with this ID.
    OpenLab(&'static str),
    /// Starts a run of the lab with this ID on its built-in program, whatever the learner has written.
    OpenBuiltInProgram(&'static str),
    /// Opens this run at its start.
    OpenRun(Box<run::Run>),
    /// Opens a run, given either a link to it or the contents of a run file.
    OpenText(String),
    /// Opens and plays the example with this title from the gallery of well-known failures.
    PlayFailure(&'static str),

    // Failures
    /// Controls the search for a run that violates a guarantee.
    Search(ViolationSearchAction),
    Orders(Box<OrderAction>),
    Debug(DebugAction),
    /// Controls the summary that explains a run to someone who opens a link to it.
    RunSummary(RunSummaryAction),
    /// Shows what the latest fault did.
    ShowOutcome,
    /// Opens this run at this moment, and shows what its fault did.
    OpenOutcome(Box<run::Run>, RunPosition),
    /// Opens the page “One fault, many systems” on the open run's system and fault.
    TryFaultOnOtherSystems,
    /// Chooses that page's fault and systems.
    SetLineup(run::pictures::lineup::LineupSpec),
    /// Shows the next stage of the hints about a failing program.
    NextHint,
    /// Opens the smaller rerun that the story describes, at this moment.
    OpenRerun(RunPosition),
    /// Replaces a failure that was opened while it was being shrunk with the result.
    OpenShrunkRun,
    /// Controls the side-by-side comparison of the open run with a run that uses a different setting or lab.
    Comparison(ComparisonAction),
    /// Controls the what-if analyses: comparing alternative versions of the run, and estimating when its violation became almost
    /// inevitable.
    WhatIf(WhatIfAnalysisAction),

    // Lessons
    /// Controls the lesson.
    Lesson(LessonAction),
    Study(StudyAction),
    /// Performs the actions of one of a lesson step's controls.
    PressControl(Vec<lessons::format::file::StepAction>),
    /// Moves to the next or previous stop of a lecture, which is a run that pauses at set times to show captions.
    Lecture(LectureAction),

    // Assignments and problems
    /// Opens the practice problem with this ID where the learner left it.
    OpenProblem(&'static str),
    /// Opens the project's stage with this ID where the learner left it.
    OpenStage(&'static str),
    /// Starts an assignment on the open run, or closes the current assignment if `None`. The string describes the assignment as
    /// URL parameters (`&task=…&goal=…`).
    Assign(Option<String>),
    Work(WorkAction),
    Test(TestAction),
    Problem(ProblemAction),
    /// Submits the assignment to the teacher's server, under this student name.
    HandIn(String),

    // Pages
    /// Controls the figures page.
    Figures(FiguresAction),
    /// Controls the map of consistency models.
    Models(ConsistencyMapAction),
    /// Controls the view of an imported history.
    History(ImportedHistoryAction),
    OpenHistoryEditor,
    HistoryEditor(HistoryEditorAction),

    // Files, the clipboard and messages
    /// Exports a time range of the run to a file, such as an SVG space-time diagram.
    Export(ExportRequest),
    /// Saves these bytes under this file name, or offers them as a download.
    Save(String, Vec<u8>),
    /// Opens, saves or deletes the backup of the app's saved state. The app makes this backup when the state cannot be read or
    /// causes a crash.
    Backup(AppStateBackupAction),
    /// Copies this text to the clipboard.
    Copy(String),
    /// Shows this confirmation message as a toast after text has been copied. It does nothing if the app has no access to a
    /// clipboard.
    Copied(&'static str),
    /// Shows this message as a toast.
    Toast(String),
}

/// Lets a panel push the action of one part, as in `actions.push(TestAction::RunAll.into())`.
macro_rules! impl_from {
    ($($part:ty => $wrap:expr,)*) => { $(
        impl From<$part> for Action {
            fn from(action: $part) -> Self {
                $wrap(action)
            }
        }
    )* };
}

impl_from! {
    DebugAction => Action::Debug,
    CodeAction => |action| Action::Debug(DebugAction::Code(action)),
    ValuesAction => |action| Action::Debug(DebugAction::Values(action)),
    HistoryEditorAction => Action::HistoryEditor,
    OrderAction => |action| Action::Orders(Box::new(action)),
    ProblemAction => Action::Problem,
    TestAction => Action::Test,
}

/// Opens the search panel and starts a search.
pub const BREAK_IT: [Action; 2] = [
    Action::Menu(command::MenuCommand::SearchForViolation),
    Action::Search(ViolationSearchAction::StartSearch),
];
