//! The window's layouts and tabs.

/// The window's overall layout. The user can switch it in the app, and a link to a run can specify it.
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

/// A tab of the desktop's side panel or of the phone's bottom sheet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
pub enum SidePanelTab {
    /// The open lesson.
    Lesson,
    /// Details of the selection.
    Inspector,
    /// The visualisations that are specific to the open lab, such as a table of the nodes' replicated logs.
    #[serde(rename = "Logs")]
    LabSpecificViews,
    /// The timeline, in layouts where it shares its space with the lab's views.
    #[serde(rename = "Time")]
    Timeline,
    /// The status of each guarantee.
    Verdict,
    /// The list of the run's scheduled simulator commands, such as crashes and partitions.
    Commands,
    /// The panel for the lab's settings, its potholes (deliberate bugs), the seed and the level of random fault injection.
    Settings,
    /// The panel in which the user sends requests as one of the clients.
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
    /// The diagram of the cluster, in layouts that have no separate space for it.
    Cluster,
}

/// The ID of the tab that charts measurements over simulated time. Every lab has this tab.
pub const CHARTS_TAB_ID: &str = "Figures";

/// The ID of the tab that shows diagrams of the protocol's current state. The same text is shown as the tab's title.
pub const OVERVIEW_TAB_ID: &str = "Overview";

/// The ID of the tab that lists the rules of the lab's protocol. The same text is shown as the tab's title.
pub const RULES_TAB_ID: &str = "Rules";

/// The ID and title of the view that shows a message diagram of the latest part of the run.
pub const MESSAGES_TAB_ID: &str = "Messages";

/// The ID of the view that tells what the latest fault did.
pub const OUTCOME_TAB_ID: &str = "Outcome";

/// One of the overview's pictures, by its index. Its view ID is `Overview/INDEX`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PictureId(pub usize);

impl PictureId {
    /// Returns `None` for the ID of any other view. A title after the index, which older saved state has, is ignored.
    pub fn from_view_id(id: &str) -> Option<Self> {
        id.strip_prefix(OVERVIEW_TAB_ID)?.strip_prefix('/')?.split('/').next()?.parse().ok().map(Self)
    }

    pub fn to_view_id(self) -> String {
        format!("{OVERVIEW_TAB_ID}/{}", self.0)
    }
}

/// A picture that the overview draws only on request, by its panel's ID. Its view ID is `Overview/ID`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ExtraPictureId<'a>(pub &'a str);

impl<'a> ExtraPictureId<'a> {
    /// Returns `None` for the ID of any other view.
    pub fn from_view_id(id: &'a str) -> Option<Self> {
        Self::parse(id.strip_prefix(OVERVIEW_TAB_ID)?.strip_prefix('/')?)
    }

    /// Returns `None` unless `text` begins with a letter, as a panel's ID does.
    pub fn parse(text: &'a str) -> Option<Self> {
        text.starts_with(|first: char| first.is_ascii_alphabetic()).then_some(Self(text))
    }

    pub fn to_view_id(self) -> String {
        format!("{OVERVIEW_TAB_ID}/{}", self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_slash_in_a_lab_s_view_id_does_not_make_it_a_picture() {
        let ids = [&PictureId(2).to_view_id(), "Overview/1/Reads/s", "Overview", "Reads/s", "Shard/1"];
        assert_eq!(
            ids.map(PictureId::from_view_id),
            [Some(PictureId(2)), Some(PictureId(1)), None, None, None]
        );
    }
}
