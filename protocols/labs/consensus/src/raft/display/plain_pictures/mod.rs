//! Pictures that are drawn only on request. Most avoid Raft's vocabulary, for lessons that come before terms and logs.

mod lease;
mod lists;
mod progress;
mod sessions;

use super::whiteboard;
use crate::raft::RaftStore;
use sim::prelude::drawing::*;
use sim::trace::timeline_data::ExecutedCommand;

/// Returns the lab's usual picture, and whichever plain panels are requested.
pub(crate) fn draw(cluster: &Cluster<'_, RaftStore>, past: &TraceSoFar<'_>) -> Whiteboard {
    let mut picture = whiteboard::draw(cluster, past);
    if past.is_requested(lists::ID) {
        picture.panels.push(lists::panel(cluster, past));
    }
    if past.is_requested(progress::ID) {
        picture.panels.push(progress::panel(cluster, past));
    }
    if past.is_requested(sessions::ID) {
        picture.panels.push(sessions::panel(cluster));
    }
    if past.is_requested(lease::ID) {
        picture.panels.push(lease::panel(cluster, past));
    }
    picture
}

/// The last `count` commands that have run by the moment being displayed, newest first.
fn recent_commands<'a>(past: &TraceSoFar<'a>, count: usize) -> impl Iterator<Item = &'a ExecutedCommand> {
    let commands = &past.trace().timeline.marks;
    let end = commands.partition_point(|command| command.event < past.next_event_id());
    commands[..end].iter().rev().take(count)
}
