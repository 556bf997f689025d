//! The app's state, independent of any screen: the run, the current moment, the selection and the saved data.
//!
//! The UI reads [`State`] while painting. [`State::apply_action`] carries out the user's actions and [`State::tick`] advances one frame,
//! so tests can drive the whole app without a window.
//!
//! Each feature keeps its data and logic in a type of its own, such as [`SideBySideComparison`] or [`SearchPanelState`]. The `impl
//! State` block in the feature's module connects that type to the rest, and holds the public accessors.
//!
//! | module | job |
//! |-|-|
//! | `apply`, `ui_commands` | dispatch actions and window commands |
//! | `frame` | advances playback and background work |
//! | `moves` | lets the learner be the network |
//! | `opening` | opens labs, links and files |
//! | `orders` | checks every order of moves |
//! | `scene` | chooses between the scene of a lesson or story and the workbench |
//!
//! Most other modules are grouped by topic.
//!
//! | module | topic |
//! |-|-|
//! | `workbench` | the selection, commands, playback and views |
//! | `failures` | verdicts, stories, searches and comparisons |
//! | `debugger` | the position in a handler, values and the questions about them |
//! | `learning` | lessons and lectures |
//! | `history_editor` | a small history that the learner edits, on its page or in a lesson |
//! | `problems` | assignments and practice problems |
//! | `programs` | the learner's program and its drafts |
//! | `links` | what a link or the page's JSON says about the state |
//! | `storage` | what is saved, restored or downloaded |
//! | `pages` | the home page, the gallery and other pages that cover the run |

mod apply;
pub mod background;
pub mod debugger;
pub mod downloads;
pub mod failures;
mod frame;
pub mod history_editor;
pub mod learning;
pub mod links;
pub mod moves;
mod opening;
mod orders;
pub mod pages;
pub mod palette_search;
pub mod problems;
pub mod programs;
pub mod scene;
pub mod storage;
mod toast;
mod ui_commands;
pub mod workbench;

use actions::Page;
use actions::{ExportRequest, Overlay, Selection, SidePanelTab, WindowLayoutMode};
use run::Playback;
use sim::{Command, EventId, Lab};

use failures::alerts::AlertsAlreadyShown;
use failures::alternative_runs::AlternativeRunsState;
use failures::comparison::SideBySideComparison;
use failures::highlight::HighlightMode;
use failures::search::SearchPanelState;
use learning::lesson::ActiveLesson;
use learning::user_lessons::LinkedFileDownload;
use links::crash_link::CrashRecoveryLinkTimer;
pub use links::crash_link::crash_recovery_link;
use links::view_params::LinkableViewState;
use pages::consistency_models::ConsistencyModelsPage;
use pages::figures::FiguresPageState;
use problems::assignment::ActiveAssignment;
use storage::deferred::ActionAwaitingDownload;
use storage::run_navigation::RunNavigationHistory;
use storage::saved_state::SavedState;
use toast::ToastQueue;
use workbench::narration::NarrationState;
use workbench::playback_speed::PlaybackSpeed;

/// A request to the app shell, the UI layer around [`State`], for something that the state cannot do itself, such as using the
/// clipboard, files or the screen.
#[derive(Clone, Debug, PartialEq)]
pub enum AppShellRequest {
    /// Copy this text to the clipboard.
    Copy(String),
    OpenPalette,
    OpenRunUntilDialog,
    OpenExportDialog,
    /// Export part of the run to a file.
    Export(ExportRequest),
    /// Save a picture of both runs of the side-by-side comparison.
    SaveComparisonScreenshot,
    /// Save these bytes under this file name, or offer them as a download.
    Save(String, Vec<u8>),
    /// Download the file with this name from the same web directory as the app, and pass the result to
    /// [`State::on_file_fetched`].
    Fetch(String),
    /// Submit this link under this student name to the teacher's server, which also serves the page.
    HandIn {
        name: String,
        link: String,
    },
    /// Apply the theme, text size and motion preferences, which have changed.
    ApplyPreferences,
    /// Delete the backup that was made when the state saved by an earlier visit could not be loaded.
    DeleteSavedStateBackup,
}

/// Everything that the window shows and remembers.
///
/// The optional parts are independent layers, not alternatives: a page can cover the home page, and one link can open a lesson,
/// an assignment and a comparison together.
pub struct State {
    /// The open run, with the position in it that the window shows.
    pub playback: Playback,
    /// The playback direction and speed.
    pub pace: PlaybackSpeed,
    /// The selected actor, link, message or event.
    pub selection: Selection,
    /// The simulator command, such as `crash n1`, that the user is hovering over, and a description of what it would do.
    pub preview: Option<(Command, String)>,
    /// The event whose causes the inspector shows.
    pub why: Option<EventId>,
    /// What the canvas and the timeline highlight: an event's causes and effects, the events that one actor can know about, or
    /// nothing.
    highlight_mode: HighlightMode,
    /// The view state that links save and restore, such as the timeline's visible time range.
    pub linkable_view_state: LinkableViewState,
    /// Background analyses of how the run could have gone: a comparison with another branch, and replays with new seeds that find
    /// when a violation became inevitable.
    alternative_runs: AlternativeRunsState,
    outcome: failures::outcome::OutcomeState,
    pub lineups: pages::lineup::Lineups,
    pub debugger: debugger::Debugger,
    /// The home page, or the list of lessons, labs or failures, that is shown in place of the run, if any.
    pub page: Option<Page>,
    history_editor_page: history_editor::HistoryEditorPage,
    /// The page, such as the glossary or the preferences, that is open on top of the run or the home page. `None` if there is no
    /// such page.
    pub overlay: Option<Overlay>,
    /// The open lesson.
    pub lesson: Option<ActiveLesson>,
    /// The data that persists between visits.
    pub saved: SavedState,
    /// The state of the page that plots a lab's published figures and custom ones: the selected figure, the form that defines a
    /// custom figure, and the computed results.
    pub figures: FiguresPageState,
    /// The state of the panel that searches for a run that violates a guarantee.
    pub search: SearchPanelState,
    /// The state of the page that shows which consistency models a history satisfies.
    pub models: ConsistencyModelsPage,
    /// Whether the window shows the full workbench, the reduced view for embedding in a web page, or the presentation view.
    pub stage: WindowLayoutMode,
    /// The open assignment.
    pub assignment: Option<ActiveAssignment>,
    /// Set if the open run came with a link, and its program or its work on an assignment is not the learner's.
    linked_work: Option<programs::linked_work::LinkedWork>,
    /// The progress of downloading the lesson, assignment or course files that a link refers to.
    linked_file_downloads: Vec<LinkedFileDownload>,
    /// A user action that has been postponed until the lessons' text has been downloaded.
    deferred_action: Option<ActionAwaitingDownload>,
    /// Whether a clipboard is available. A page served without HTTPS has none.
    pub clipboard: bool,
    /// Whether the web server that hosts the app also collects students' solutions to assignments.
    pub collects: bool,
    /// The page's URL up to and including `#`. On the desktop it is just `#`.
    pub page_address: String,
    /// The side-by-side comparison with a variant of the open run, if one is shown.
    pub beside: Option<SideBySideComparison>,
    /// The text that explains the open run: the summary of a run opened from a shared link, and the captions of a presentation.
    narration: NarrationState,
    scene: scene::SceneState,
    moves: moves::MovesState,
    orders: orders::OrdersState,
    gesture: Option<workbench::dragging::Gesture>,
    /// A history of client operations imported from a file, if one is open. It is shown instead of the run.
    pub history: Option<pages::history::ImportedHistorySession>,
    /// A backup of the state saved by an earlier visit, kept if that state could not be loaded. It is the JSON of a
    /// [`SavedState`], possibly damaged.
    pub backup: Option<String>,
    /// The runs that Back and Forward lead to.
    navigation_history: RunNavigationHistory,
    /// Short, temporary messages.
    pub toasts: ToastQueue,
    /// The progress of a long seek, from 0 to 1, while one is under way.
    pub seek_progress: Option<f32>,
    /// Requests that the UI layer has yet to carry out, such as copying to the clipboard, oldest first.
    pub requests: Vec<AppShellRequest>,
    /// Whether the window is wide enough for the program editor to be open by default.
    pub wide: bool,
    /// Whether the window is so small that its panels are the tabs of one sheet.
    pub has_sheet: bool,
    /// Whether the window is drawn in the dark theme, which may be the system's choice.
    pub is_dark: bool,
    /// Whether the user has expanded the time bar into a lane for each actor.
    are_lanes_open: bool,
    /// Whether the user made the selection, and has not moved on. Otherwise it is only a highlight, and has no card.
    is_selected_by_user: bool,
    /// The leader that the user has just isolated, while playback waits for their next action.
    isolated_leader: Option<sim::ActorId>,
    /// The violations that have already paused playback and the warnings that have already been shown, so that each is reported
    /// only once.
    shown_alerts: AlertsAlreadyShown,
    /// The timer that periodically refreshes [`crash_recovery_link`], the link that reopens the run if the app crashes.
    recovery_link_refresh_timer: CrashRecoveryLinkTimer,
}

/// The toast shown when the user tries to play, step or search ahead before answering a lesson's "what will happen?" question.
const MAKE_PREDICTION_FIRST_MESSAGE: &str = "Make your prediction first";

impl State {
    /// Creates the state for this run, with the data saved from earlier visits.
    pub fn new(mut playback: Playback, saved: SavedState) -> State {
        saved.restore_own_setup(&mut playback);
        let pace = PlaybackSpeed::new(saved.preferences.pace);
        State {
            playback,
            pace,
            selection: Selection::None,
            preview: None,
            why: None,
            highlight_mode: HighlightMode::default(),
            linkable_view_state: LinkableViewState::default(),
            alternative_runs: AlternativeRunsState::default(),
            outcome: failures::outcome::OutcomeState::default(),
            lineups: pages::lineup::Lineups::default(),
            debugger: debugger::Debugger::default(),
            page: None,
            history_editor_page: history_editor::HistoryEditorPage::default(),
            overlay: None,
            lesson: None,
            figures: FiguresPageState::default(),
            search: SearchPanelState::default(),
            models: ConsistencyModelsPage::default(),
            history: None,
            beside: None,
            narration: NarrationState::default(),
            scene: scene::SceneState::default(),
            moves: moves::MovesState::default(),
            orders: orders::OrdersState::default(),
            gesture: None,
            stage: WindowLayoutMode::AllPanels,
            assignment: None,
            linked_work: None,
            linked_file_downloads: Vec::new(),
            deferred_action: None,
            clipboard: true,
            collects: false,
            page_address: "#".to_owned(),
            backup: None,
            navigation_history: RunNavigationHistory::default(),
            toasts: ToastQueue::default(),
            seek_progress: None,
            requests: vec![AppShellRequest::ApplyPreferences],
            wide: false,
            has_sheet: false,
            is_dark: true,
            are_lanes_open: saved.layout.sheet == SidePanelTab::Timeline,
            is_selected_by_user: false,
            isolated_leader: None,
            saved,
            shown_alerts: AlertsAlreadyShown::default(),
            recovery_link_refresh_timer: CrashRecoveryLinkTimer::default(),
        }
    }

    /// The open run's lab.
    pub fn lab(&self) -> &'static dyn Lab {
        self.playback.lab()
    }

    /// The title of the page or the window: the lesson or lab that is shown, then the app's name.
    pub fn window_title(&self) -> String {
        if let Some(page) = self.shown_page().filter(|page| *page != Page::Home) {
            return [page.title(), " · Potholes"].concat();
        }
        let subject = match &self.lesson {
            _ if self.shown_history_page().is_some() => history_editor::address::TITLE,
            _ if self.is_welcome_screen() || self.page.is_some() || self.history.is_some() => {
                return "Potholes".to_owned();
            }
            Some(course) => &course.lesson().title,
            None => self.lab().about().title,
        };
        [subject, " · Potholes"].concat()
    }

    /// Whether the window shows the welcome screen.
    pub fn is_welcome_screen(&self) -> bool {
        self.saved.layout.first
    }
}
