//! The requests that each replica has executed, without the phases and views that led there.

use super::{MAX_SHOWN_SLOTS, RequestColours, RequestStage, SlotProgress};
use crate::pbft::Settings;
use crate::whiteboard_helpers::last_log_positions;
use sim::prelude::drawing::*;

/// Only the sequence numbers at which the replicas differ are coloured.
pub(super) fn panel(settings: &Settings, progress: &[SlotProgress<'_>], colours: &RequestColours) -> Panel {
    let executions = Vec::from_iter(progress.iter().filter(|entry| entry.stage == RequestStage::Executed));
    let last = executions.iter().map(|entry| entry.number.0).max().unwrap_or(0);
    let columns = last_log_positions(last, MAX_SHOWN_SLOTS);

    let mut grid = Grid::with_columns("number", columns.clone());
    for replica in settings.replica_ids() {
        let cell = |number: u64| {
            let mut column = executions.iter().filter(|entry| entry.number.0 == number);
            let entry = column.clone().find(|entry| entry.replica == replica)?;
            let is_disputed = column.any(|other| other.digest != entry.digest);

            Some(match entry.digest.filter(|_| is_disputed) {
                Some(digest) => DiagramItem::new(entry.label, colours.style(digest)).with_words("differs"),
                None => DiagramItem::new(entry.label, ItemStyle::Plain),
            })
        };
        let heading = DiagramItem::new(&replica.to_string(), ItemStyle::Plain).selecting(replica);
        grid.push_row(heading, columns.clone().map(cell));
    }
    Panel::new("What each replica has executed", Diagram::Grid(grid)).with_id("histories")
}
