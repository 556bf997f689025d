//! A conversation between several clients and one server.

use super::DiagramItem;

/// One column per client, in which time runs downwards. Long labels wrap, and a label's second line is the response.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Transcript {
    pub columns: Vec<TranscriptColumn>,
    /// Each has a row to itself, and the index of its column unless it concerns them all.
    pub entries: Vec<(Option<usize>, DiagramItem)>,
    /// What the user can do with the whole conversation.
    pub buttons: Vec<DiagramItem>,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct TranscriptColumn {
    pub heading: DiagramItem,
    /// What the client can say next. These go below all the entries.
    pub prompts: Vec<DiagramItem>,
}

impl Transcript {
    pub(super) fn items(&self) -> impl Iterator<Item = &DiagramItem> {
        let headings = self.columns.iter().map(|column| &column.heading);
        let prompts = self.columns.iter().flat_map(|column| &column.prompts);
        headings.chain(self.entries.iter().map(|(_, item)| item)).chain(prompts).chain(&self.buttons)
    }
}
