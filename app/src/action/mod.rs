//! Actions: the changes that the UI can request.
//!
//! Panels, the canvas and the timeline never change the state. They return a list of actions after painting, and `State::apply_action`
//! carries those out.

mod focus;
mod layout;
mod panel_actions;
mod selection;

use sim::{ActorId, Command, EventId, RunPosition};

use crate::command;

pub(crate) use focus::TimelineAutoFitTarget;
pub use layout::{AppPage, CHARTS_TAB_ID, OVERVIEW_TAB_ID, RULES_TAB_ID, SidePanelTab, WindowLayoutMode};
pub use panel_actions::{
    AlternativeRunsAction, ComparedRunDifference, ComparisonAction, ConsistencyMapAction, CustomFigureForm,
    ExportRequest, FigureChoice, FiguresAction, ImportedHistoryAction, LectureAction, LessonAction,
    RecoveryBackupAction, RunEdit, RunSummaryAction, ViolationSearchAction,
};
pub use selection::Selection;

/// A change that the UI requests from the state.
#[derive(Clone, Debug, PartialEq)]
pub enum UiAction {
    /// Replaces the selection.
    Select(Selection),
    /// Adds an actor to the selection, or removes it if it is already selected.
    Toggle(ActorId),
    /// Runs a command at the current moment.
    Do(Command),
    /// Runs a command that heals a fault or turns off a pothole.
    Mend(Command),
    /// Previews the effect of the command under the pointer. `None` ends the preview.
    Preview(Option<Command>),
    /// Seeks to this moment.
    Seek(RunPosition),
    /// Seeks to the moment of an event.
    ShowEvent(EventId),
    /// Shows the causes of an event in the inspector.
    OpenWhy(EventId),
    /// Runs until this condition, written in the lessons' condition language, holds.
    RunUntil(String),
    /// Runs a window command, as if its shortcut had been pressed.
    Window(command::Command),
    /// Opens a page. `None` closes the open page.
    Open(Option<AppPage>),
    /// Brings a tab to the front, wherever the current layout has it.
    ShowTab(SidePanelTab),
    /// Shows the view with this ID below the canvas.
    ShowStrip(String),
    /// Shows or hides the chart with this ID.
    TogglePlot(String),
    /// Starts a new run of the lab with this ID.
    OpenLab(&'static str),
    /// Opens a link or the text of a run.
    OpenText(String),
    /// Edits the run's definition or its branches.
    Edit(RunEdit),
    /// Controls the lesson.
    Lesson(LessonAction),
    /// Controls the figures page.
    Figures(FiguresAction),
    /// Opens and plays the gallery failure with this title.
    PlayFailure(&'static str),
    /// Switches the window's layout.
    Stage(WindowLayoutMode),
    /// Starts the assignment that these link parameters describe (`&task=…&goal=…`). `None` leaves the open assignment.
    Assign(Option<String>),
    /// Controls the side-by-side comparison.
    Beside(ComparisonAction),
    /// Controls the summary of a shared run.
    Tale(RunSummaryAction),
    /// Moves through the lecture that a link opened.
    Lecture(LectureAction),
    /// Controls the map of consistency models.
    Models(ConsistencyMapAction),
    /// Controls the view of an imported history.
    History(ImportedHistoryAction),
    /// Controls the search for a run that violates a guarantee.
    Search(ViolationSearchAction),
    /// Sets the playback speed as a factor of the normal speed: 0.25 is a quarter.
    Pace(f32),
    /// Controls the search for the point of no return, and the comparison of branches.
    Futures(AlternativeRunsAction),
    /// Exports part of the run to a file.
    Export(ExportRequest),
    /// Copies this text to the clipboard.
    Copy(String),
    /// Shows this message to confirm that text was copied, unless there is no clipboard.
    Copied(&'static str),
    /// Saves these bytes under this file name, or offers them as a download.
    Save(String, Vec<u8>),
    /// Submits the assignment to the teacher's server, under this student name.
    HandIn(String),
    /// Opens, saves or deletes the backup of unusable saved state.
    Aside(RecoveryBackupAction),
    /// Shows this message as a toast.
    Say(String),
}

crate::deprecated::aliases!(action);
