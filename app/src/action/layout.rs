//! The window's layouts, pages and tabs.

/// The window's overall layout, which a link or a command can choose.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum WindowLayoutMode {
    /// The full workbench, with all panels.
    #[default]
    AllPanels,
    /// For embedding in a web page: only the cluster, the timeline and the playback controls.
    Embedded,
    /// For presenting: large, uncluttered and controlled from the keyboard.
    Presentation,
}

/// A page that covers or replaces the workbench.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AppPage {
    /// The home page, which leads back to the open run and on to everything else. Lessons, labs and failures are its sections.
    Home,
    /// The list of labs.
    Labs,
    /// The list of lessons.
    Lessons,
    /// The field guide: the violations that the learner has caused, each with a link.
    ViolationsCausedByLearner,
    /// Preferences and keyboard shortcuts.
    Settings,
    /// The glossary.
    Glossary,
    /// Reproductions of the lab's published figures, and distributions over many runs.
    Figures,
    /// The map of consistency models.
    ConsistencyModels,
    /// The gallery of well-known failures.
    FailureGallery,
    /// The form for creating an assignment.
    CreateAssignment,
    /// The open assignment's instructions.
    AssignmentInstructions,
    /// The form for submitting the open assignment.
    SubmitAssignment,
}

/// A tab of the desktop's side panel or of the phone's bottom sheet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
pub enum SidePanelTab {
    /// The open lesson.
    Lesson,
    /// Details of the selection.
    Inspector,
    /// The lab's own views, such as its replicated logs.
    #[serde(rename = "Logs")]
    LabSpecificViews,
    /// The timeline, in layouts where it shares its space with the lab's views.
    #[serde(rename = "Time")]
    Timeline,
    /// The status of each guarantee.
    Verdict,
    /// The list of the run's commands.
    Commands,
    /// Settings, potholes, the seed and the chaos level.
    Settings,
    /// Sends requests as one of the clients.
    #[serde(rename = "Client")]
    ClientRequests,
    /// The search for a run that violates a guarantee.
    #[serde(rename = "Break")]
    ViolationSearch,
    /// The editor for the program that the nodes run.
    #[serde(rename = "Code")]
    CodeEditor,
    /// The side-by-side comparison with another run.
    #[serde(rename = "Beside")]
    Comparison,
    /// The cluster, in layouts that have no separate space for it.
    Cluster,
}

/// The ID of the tab with charts over the run's time, which every lab has.
pub const CHARTS_TAB_ID: &str = "Figures";

/// The ID and title of the tab with the lab's picture.
pub const OVERVIEW_TAB_ID: &str = "Overview";

/// The ID and title of the tab with the lab's rule card.
pub const RULES_TAB_ID: &str = "Rules";

crate::deprecated::aliases!(action::layout);
