//! Actions on the debugger's values, histories and watches.

use std::sync::Arc;

use sim::ActorId;

#[derive(Clone, Debug, PartialEq)]
pub enum ValuesAction {
    Show(ValuesTab),
    /// Lists the changes of the value at this location.
    AskHistory(run::debug::Location),
    /// Lists the changes of a watched expression on one node, or on all.
    AskWatchHistory(Arc<str>, Option<ActorId>),
    /// Copies the current value of whatever the history is about.
    CopyValue,
    /// Moves the keyboard focus to the field for a new watch.
    NewWatch,
    AddWatch(String),
    RemoveWatch(Arc<str>),
}

/// A tab of the values pane.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ValuesTab {
    #[default]
    State,
    Disk,
    Clients,
    Messages,
    Output,
}
