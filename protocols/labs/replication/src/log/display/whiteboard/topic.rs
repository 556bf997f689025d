//! The topic as readers see it: one row per partition, with the records in its leader's log.

use super::{SHOWN_OFFSET_COUNT, WhiteboardScene, column_of_offset};
use crate::log::records::{PartitionLog, Record, RecordContent};
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Faint, InTransition, Pending, Plain};

impl WhiteboardScene<'_> {
    pub(super) fn draw_topic_panel(&self) -> Panel {
        let shows_stable = self.trace_so_far.subject("stable") == Some("on");
        let log_of = |partition: u16| match self.leader_of(partition) {
            Some(leader) => self.log_and_watermark(leader, partition).0,
            None => PartitionLog::default(),
        };
        let logs: Vec<PartitionLog> = (1..=self.cluster.settings.partitions).map(log_of).collect();
        let end = logs.iter().map(PartitionLog::end_offset).max().unwrap_or(0).max(4);
        let offsets = end.saturating_sub(SHOWN_OFFSET_COUNT)..end;

        let mut grid = Grid::with_columns("offset", offsets.clone());
        for (partition, log) in (1..).zip(&logs) {
            let leader =
                self.leader_of(partition).map_or("no leader".to_owned(), |id| format!("leader {id}"));
            let mut row = GridRow::new(DiagramItem::new(&format!("p{partition}\n{leader}"), Plain));
            row.cells.extend(offsets.clone().map(|offset| Some(record_cell(log, offset, log.get(offset)?))));

            let is_open = |offset: &u64| {
                let producer = log.get(*offset).and_then(Record::transactional_producer);
                producer.is_some_and(|producer| outcome(log, *offset, producer).is_none())
            };
            if let Some(offset) = offsets.clone().find(is_open).filter(|_| shows_stable) {
                let pointer = DiagramItem::new(&format!("last stable offset {offset}"), InTransition);
                row.column_pointers.push((column_of_offset(&offsets, offset), pointer));
            }
            grid.rows.push(row);
        }

        Panel::new("The topic's partitions", Diagram::Grid(grid))
            .with_id("topic")
            .with_subject("stable", &if shows_stable { "on" } else { "off" })
    }
}

/// Whether the transaction of `producer`'s record at `offset` committed, or `None` if the log has no marker for it yet.
fn outcome(log: &PartitionLog, offset: u64, producer: ActorId) -> Option<bool> {
    log.range(offset, log.end_offset()).find_map(|record| match record.content {
        RecordContent::End { producer: of, committed, .. } if of == producer => Some(committed),
        _ => None,
    })
}

fn record_cell(log: &PartitionLog, offset: u64, record: &Record) -> DiagramItem {
    let text = record.display_text();
    if !matches!(record.content, RecordContent::Value(_)) {
        return DiagramItem::new(&format!("[{text}]\nmarker"), Faint);
    }

    let colour = ItemStyle::series_colour_for(record.epoch);
    match record.transactional_producer().map(|producer| outcome(log, offset, producer)) {
        None => DiagramItem::new(&text, colour),
        Some(None) => DiagramItem::new(&format!("{text}\nopen"), Pending),
        Some(Some(true)) => DiagramItem::new(&format!("{text}\ncommitted"), colour),
        Some(Some(false)) => DiagramItem::new(&format!("{text}\naborted"), Pending),
    }
}
