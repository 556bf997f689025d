//! What the history editor can ask for.

use lessons::history_editor::{Edit, Model};

/// An action on the history editor that is shown, on its page or in a lesson.
#[derive(Clone, Debug, PartialEq)]
pub enum HistoryEditorAction {
    Edit(Edit),
    /// Shows an edit of the history as it was when the drag began.
    Drag(Edit),
    /// Ends a drag, which then counts as one edit.
    Drop,
    Undo,
    Redo,
    /// Returns to the history that the editor was opened with.
    StartOver,
    /// Opens the example with this index.
    OpenExample(usize),
    /// Shows this model's proof.
    ChooseModel(Model),
    /// Shows this client's order in the proof of causal consistency.
    ChooseClient(usize),
    CopyLink,
}
