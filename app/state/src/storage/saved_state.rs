//! The data that persists between visits: preferences, the layout, progress, the field guide and the open run.
//!
//! It is stored as one JSON document. A document that cannot be read is kept as a backup and never stops the app from starting.

use actions::SidePanelTab;
use actions::within::Within;
use sim::Lab;
use sim::collections::ordered::{SortedMap, SortedSet};

use serde::{Deserialize, Serialize};

use crate::programs::linked_work::LinkedWork;

/// The key under which [`SavedState`] is kept, as JSON, in the app's persistent storage.
pub const STATE_STORAGE_KEY: &str = "potholes";
/// The storage key for a backup copy of the saved state. The copy is made when the state cannot be read or has crashed the app.
pub const STATE_BACKUP_STORAGE_KEY: &str = "potholes-unread";
/// The storage key for the number of times in a row that the app has crashed on startup. `page.js` also writes this value.
pub const STARTUP_CRASH_COUNT_KEY: &str = "potholes-stops";
/// The maximum size of the saved state's JSON, in bytes. The app never writes a larger document, and refuses to load one.
pub const MAX_SAVED_BYTES: usize = 4 << 20;

/// The colour theme.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum ThemeChoice {
    /// Follows the operating system's theme.
    #[default]
    System,
    Dark,
    Light,
}

/// The user's preferences.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Preferences {
    /// The colour theme.
    pub theme: ThemeChoice,
    /// Whether single-letter keyboard shortcuts are enabled.
    pub letter_keys: bool,
    /// Whether animations are off, regardless of the system's setting.
    pub reduced_motion: bool,
    /// Whether animations are on even if the system asks for reduced motion.
    pub full_motion: bool,
    /// The text size, as a factor of the default.
    pub text_scale: f32,
    /// The playback speed, as a factor of the normal speed.
    pub pace: f32,
    /// Whether controls are enlarged for touch input.
    pub touch: bool,
}

impl Default for Preferences {
    fn default() -> Self {
        Self {
            theme: ThemeChoice::System,
            letter_keys: true,
            reduced_motion: false,
            full_motion: false,
            text_scale: 1.0,
            pace: 1.0,
            touch: false,
        }
    }
}

impl Preferences {
    /// Whether animations are off. `system_prefers_reduced` says whether the system asks for reduced motion.
    pub fn is_motion_reduced(&self, system_prefers_reduced: bool) -> bool {
        self.reduced_motion || system_prefers_reduced && !self.full_motion
    }

    /// Turns animations off (`is_reduced`) or on. A choice that matches the system's setting is not stored as an override.
    pub fn set_reduced_motion(&mut self, is_reduced: bool, system_prefers_reduced: bool) {
        (self.reduced_motion, self.full_motion) =
            (is_reduced && !system_prefers_reduced, !is_reduced && system_prefers_reduced);
    }
}

/// Which panels are visible, and which tab each shows.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct PanelLayout {
    /// Whether the welcome screen is shown: only the cluster, one sentence and one button.
    pub first: bool,
    /// Whether the lab's views are shown beside the cluster.
    pub logs: bool,
    /// Whether the timeline is shown.
    pub time: bool,
    /// Whether the inspector, the editor and the other panels may be shown.
    pub inspector: bool,
    /// Whether the top bar shows the status of the guarantees.
    pub verdict: bool,
    /// Whether the panel named by `tab` is open. In a wide window, the editor is open even without this.
    pub drawer: bool,
    /// The selected tab of the side panel.
    pub tab: SidePanelTab,
    /// The selected tab of the bottom sheet in the phone layout.
    pub sheet: SidePanelTab,
    /// Whether the tabs below the cluster diagram include the Charts tab.
    pub figures: bool,
    /// The user's choice of view for each lab, by lab ID.
    pub shelves: SortedMap<String, LabTabSelection>,
}

/// The tab and the charts that the user has chosen to see below the cluster diagram in one lab.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct LabTabSelection {
    /// The ID of the selected view, or empty for the default.
    pub strip: String,
    /// The IDs of the selected charts, or `None` for the lab's defaults.
    pub plots: Option<Vec<String>>,
}

/// The maximum number of charts that the Charts tab shows at once.
pub const MAX_CHARTS_SHOWN: usize = 12;
/// The maximum number of labs for which the user's choice of tab is remembered.
const MAX_SAVED_TAB_SELECTIONS: usize = 200;

impl Default for PanelLayout {
    fn default() -> Self {
        Self {
            first: true,
            logs: false,
            time: false,
            inspector: false,
            verdict: false,
            drawer: false,
            tab: SidePanelTab::Inspector,
            sheet: SidePanelTab::Lesson,
            figures: false,
            shelves: SortedMap::new(),
        }
    }
}

impl PanelLayout {
    /// Shows all panels, as when the user opens a lab.
    pub fn reveal_all_panels(&mut self) {
        (self.first, self.logs, self.time, self.inspector, self.verdict) = (false, true, true, true, true);
        self.figures = true;
    }

    /// Shows the panel that lesson files call `panel`, such as `timeline` or `inspector`. Unknown names are ignored.
    pub(crate) fn reveal_panel(&mut self, panel: &str) {
        match panel {
            "logs" | "strip" => self.logs = true,
            "figures" => (self.logs, self.figures) = (true, true),
            "time" | "timeline" => self.time = true,
            "inspector" => self.inspector = true,
            "verdict" => (self.verdict, self.inspector) = (true, true),
            "program" => {
                (self.inspector, self.drawer) = (true, true);
                if self.tab == SidePanelTab::Inspector {
                    self.tab = SidePanelTab::CodeEditor;
                }
            }
            _ => {}
        }
    }

    /// Opens the side panel at `tab`, and leaves the phone's sheet as it is.
    pub(crate) fn open_side_panel(&mut self, tab: SidePanelTab) {
        (self.inspector, self.drawer, self.tab) = (true, true, tab);
    }

    /// Brings a tab to the front, in both the desktop and the phone layout.
    pub(crate) fn show_tab(&mut self, tab: SidePanelTab) {
        self.sheet = tab;
        match tab {
            SidePanelTab::LabSpecificViews => self.logs = true,
            SidePanelTab::Timeline => self.time = true,
            SidePanelTab::Lesson | SidePanelTab::Cluster => {}
            SidePanelTab::Verdict
            | SidePanelTab::Inspector
            | SidePanelTab::Commands
            | SidePanelTab::Settings
            | SidePanelTab::ClientRequests
            | SidePanelTab::ViolationSearch
            | SidePanelTab::CodeEditor
            | SidePanelTab::Comparison => {
                self.verdict |= tab == SidePanelTab::Verdict;
                self.open_side_panel(tab);
            }
        }
    }

    /// The user's choice of view for this lab, if they have made one.
    pub(crate) fn chosen_tab_for_lab(&self, lab: &dyn Lab) -> Option<&LabTabSelection> {
        self.shelves.get(lab.about().id)
    }

    pub(crate) fn tab_selection_mut(&mut self, lab: &dyn Lab) -> &mut LabTabSelection {
        self.shelves.entry(lab.about().id.to_owned()).or_default()
    }
}

/// A violation that the user has caused, with a link that reproduces it. The "Field guide" page lists these.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UserCausedViolation {
    /// A sentence that describes the violation.
    pub sentence: String,
    /// The lab's title.
    pub lab: String,
    /// The link that reproduces the violation.
    pub link: String,
}

/// The learner's progress in one lesson.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct LessonProgress {
    /// The IDs of the completed steps.
    pub done: SortedSet<String>,
    /// Whether the lesson has ever been finished.
    pub finished: bool,
    /// The learner's answer to each step's "what will happen?" question, as text, by step ID.
    pub predicted: SortedMap<String, String>,
}

/// A program that the user wrote.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct SavedUserProgram {
    /// The saved text. For an editor draft, it is the editor's contents. For a lab's latest program, it is a serialised run
    /// without commands, whose parameters hold the program and its settings.
    pub run: String,
    /// A version number, which grows each time the program is saved.
    pub edition: u32,
}

/// All the data that persists between visits.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct SavedState {
    pub preferences: Preferences,
    pub layout: PanelLayout,
    /// The learner's progress, by lesson ID.
    pub progress: SortedMap<String, LessonProgress>,
    /// The violations that the user has caused, as listed on the "Field guide" page, newest last.
    pub field_guide: Vec<UserCausedViolation>,
    /// The open run in its text format, including the playback position. `None` if no run was open.
    pub run: Option<String>,
    /// The open lesson, as `(lesson ID, zero-based step index)`. For a built-in lesson, the step's ID is appended to the
    /// lesson's, as in `lesson~step`. That identifies the step even if a later version adds steps before it.
    pub lesson: Option<(String, usize)>,
    /// The part of the page's URL after `#`, at the time of saving.
    pub address: Option<String>,
    /// The user's programs and other texts, such as test results. A lab's latest program is stored under the lab's ID. The editor's
    /// text for a lesson step or an assignment is stored under `draft of EXERCISE_ID`.
    // The app itself uses the typed keys in `keys.rs`.
    pub programs: SortedMap<String, SavedUserProgram>,
    /// The user-written lessons that were opened last. The open lesson may be one of them.
    pub folder: Option<lessons::LessonFolder>,
    /// The open assignment, encoded as the URL parameters of a link that reopens it.
    pub assignment: Option<String>,
    /// Set if the open run is work that came with a link.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub linked_work: Option<LinkedWork>,
}

impl SavedState {
    /// Parses saved state.
    ///
    /// # Errors
    /// A message for the user, if the text is too large or malformed.
    pub fn from_json(text: &str) -> Result<SavedState, String> {
        if text.len() > MAX_SAVED_BYTES {
            return Err(
                "The data saved from your last visit is too large to load. It has been kept as a backup."
                    .to_owned(),
            );
        }
        let mut saved: SavedState = serde_json::from_str(text).map_err(|error| {
            format!(
                "Could not read the data saved from your last visit ({error}). It has been kept as a backup."
            )
        })?;
        saved.clamp_to_limits();
        Ok(saved)
    }

    /// Recovers what it can from JSON that is not a valid [`SavedState`]. The preferences, the lesson progress, the list of
    /// violations that the user has caused and the user's programs are each parsed separately. A part that cannot be parsed, and
    /// everything else, gets its default value.
    pub fn salvage_from_damaged_json(text: &str) -> SavedState {
        fn take_json_field<T: Default + serde::de::DeserializeOwned>(
            parts: &mut serde_json::Value,
            name: &str,
        ) -> T {
            let part = parts.get_mut(name).map(serde_json::Value::take);
            part.and_then(|part| serde_json::from_value(part).ok()).unwrap_or_default()
        }
        if text.len() > MAX_SAVED_BYTES {
            return SavedState::default();
        }
        let mut parts: serde_json::Value = serde_json::from_str(text).unwrap_or_default();
        let mut saved = SavedState {
            preferences: take_json_field(&mut parts, "preferences"),
            progress: take_json_field(&mut parts, "progress"),
            field_guide: take_json_field(&mut parts, "field_guide"),
            programs: take_json_field(&mut parts, "programs"),
            ..SavedState::default()
        };
        saved.clamp_to_limits();
        saved
    }

    /// Whether a run or a lesson was open when this state was saved.
    pub fn has_open_run(&self) -> bool {
        self.run.is_some() || self.lesson.is_some()
    }

    /// Parses the saved run, if there is one. The error is a message for the user.
    pub fn parse_run(&self) -> Option<Result<run::ParsedRun, String>> {
        let to_message = |error| format!("Could not reopen your last run: {error}");
        self.run.as_deref().map(|text| run::Run::parse(text, catalog::labs()).map_err(to_message))
    }

    /// Removes the open run, lesson and assignment. With `reset_preferences`, also resets the layout and the preferences.
    #[must_use]
    pub fn without_run(self, reset_preferences: bool) -> SavedState {
        let saved = SavedState { run: None, lesson: None, assignment: None, linked_work: None, ..self };
        if reset_preferences {
            return SavedState {
                layout: PanelLayout::default(),
                preferences: Preferences::default(),
                ..saved
            };
        }
        saved
    }

    /// Serialises the saved state as JSON.
    pub fn to_json(&self) -> String {
        // Serialising plain data with string keys cannot fail. If it did, an empty text would be read as no saved state.
        serde_json::to_string(self).unwrap_or_default()
    }

    /// Forces out-of-range values back within their limits after loading or merging. For example, it clamps the text scale and
    /// drops the oldest recorded violations if there are too many.
    pub(super) fn clamp_to_limits(&mut self) {
        let within = |value: f32, low: f32, high: f32| {
            if value.is_finite() { value.within(low, high) } else { 1.0 }
        };
        let preferences = &mut self.preferences;
        preferences.text_scale = within(preferences.text_scale, 0.5, 4.0);
        preferences.pace = within(preferences.pace, 0.0625, 16.0);
        let too_many = self.field_guide.len().saturating_sub(MAX_USER_CAUSED_VIOLATIONS);
        self.field_guide.drain(..too_many);
        let shelves = &mut self.layout.shelves;
        while shelves.len() > MAX_SAVED_TAB_SELECTIONS {
            shelves.pop_last();
        }
        for shelf in shelves.values_mut() {
            if let Some(plots) = &mut shelf.plots {
                plots.truncate(MAX_CHARTS_SHOWN);
            }
        }
    }
}

/// The maximum number of violations kept for the "Field guide" page. The oldest are dropped first.
pub const MAX_USER_CAUSED_VIOLATIONS: usize = 200;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn saved_state_round_trips() {
        let mut saved = SavedState::default();
        saved.preferences.letter_keys = false;
        saved.layout.reveal_all_panels();
        saved.run = Some("potholes 1\nlab raft 1\n".to_owned());
        saved.progress.entry("lost-write".to_owned()).or_default().done.insert("cut".to_owned());
        assert_eq!(SavedState::from_json(&saved.to_json()), Ok(saved));
    }

    #[test]
    fn the_system_is_followed_unless_the_learner_says_otherwise() {
        let mut preferences = Preferences::default();
        assert!(preferences.is_motion_reduced(true) && !preferences.is_motion_reduced(false));
        preferences.set_reduced_motion(false, true);
        assert!(!preferences.is_motion_reduced(true) && !preferences.is_motion_reduced(false));
        preferences.set_reduced_motion(true, true);
        assert_eq!(preferences, Preferences::default(), "as the system has it");
        preferences.set_reduced_motion(true, false);
        assert!(preferences.is_motion_reduced(true) && preferences.is_motion_reduced(false));
    }

    #[test]
    fn malformed_data_is_reported_and_missing_fields_get_defaults() {
        for wrong in ["", "x", "{", "[]]", "{\"preferences\": 3}", "{\"layout\":{\"tab\":\"Nowhere\"}}"] {
            let told = SavedState::from_json(wrong).unwrap_err();
            assert!(told.contains("backup"), "{told}");
        }
        assert!(SavedState::from_json(&" ".repeat(MAX_SAVED_BYTES + 1)).is_err());
        assert_eq!(SavedState::from_json("{}"), Ok(SavedState::default()));
        let odd = SavedState::from_json("{\"preferences\":{\"text_scale\":1e9,\"pace\":-3}}").unwrap();
        assert_eq!((odd.preferences.text_scale, odd.preferences.pace), (4.0, 0.0625));
    }
}
