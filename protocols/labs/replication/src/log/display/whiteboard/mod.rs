//! The lab's whiteboard: each partition's log with its high watermark and the consumer group's offsets, next to a timeline of the
//! group's rebalances or the partition's leaders.

mod anomaly;
mod lanes;
mod topic;

use super::view::{coordinator_state, current_metadata};
use crate::log::coordinator::CoordinatorSnapshot;
use crate::log::metadata::ClusterMetadata;
use crate::log::records::{PartitionLog, Record, RecordContent};
use crate::log::{Actor, Fact, KafkaLogLab};
use crate::whiteboard_helpers::{anomaly_search_period, describe_shown_violation};
use anomaly::AnomalyKind::{AckedRecordLost, DuplicateOfOffset, ReprocessedAt, SkippedBy};
use anomaly::{Anomaly, AnomalyKind};
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Down, Faint, InTransition, Leader, Pending, Plain, Violation};
use std::ops::Range;

/// How many offsets of a partition are drawn.
const SHOWN_OFFSET_COUNT: u64 = 12;
/// What a scene may choose to show with a partition's records.
const LOG_DETAILS: [&str; 6] = ["acked", "watermark", "committed", "epochs", "sequences", "none"];
const USUAL_LOG_DETAILS: &str = "acked,watermark,committed";

/// The data from which the lab's whiteboard is drawn. The whiteboard is the explanatory diagram of the partitions' logs and of
/// recent leader changes or rebalances.
struct WhiteboardScene<'a> {
    cluster: &'a Cluster<'a, KafkaLogLab>,
    trace_so_far: &'a TraceSoFar<'a>,
    metadata: ClusterMetadata,
    coordinator_state: Arc<CoordinatorSnapshot>,
    /// The events that actors recently reported to the trace, oldest first, each with its time and the reporting actor. Routine
    /// events about requests, replication and watermarks are left out.
    recent_facts: Vec<(Time, ActorId, &'a Fact)>,
    anomaly: Option<Anomaly>,
}

pub(crate) fn draw(cluster: &Cluster<'_, KafkaLogLab>, trace_so_far: &TraceSoFar<'_>) -> Whiteboard {
    let is_routine =
        |it: &Fact| matches!(it, Fact::Replicated { .. } | Fact::Watermark { .. } | Fact::RequestSent { .. });
    let recent_facts =
        trace_so_far.facts(anomaly_search_period(trace_so_far)).filter(|(.., it)| !is_routine(it)).collect();
    let (metadata, coordinator_state) = (current_metadata(cluster), coordinator_state(cluster));
    let mut scene =
        WhiteboardScene { cluster, trace_so_far, metadata, coordinator_state, recent_facts, anomaly: None };
    scene.anomaly = scene.find_anomaly();

    let first = scene.anomaly.as_ref().map_or(1, |anomaly| anomaly.partition);
    let mut partition = scene.draw_partition_panel(first);
    let explanation = scene.anomaly.as_ref().map(|it| it.explanation.clone());
    if let Some(note) = explanation.or_else(|| describe_shown_violation(trace_so_far)) {
        partition.notes = vec![DiagramItem::new(&note, Violation)];
    }
    let kind = scene.anomaly.as_ref().map(|it| it.kind);
    let concerns_brokers = matches!(kind, Some(AckedRecordLost | DuplicateOfOffset(_)));
    let shows_leaders = cluster.settings.consumers == 0 || concerns_brokers;
    let leaders =
        (shows_leaders || trace_so_far.is_requested("leaders")).then(|| scene.draw_leaders_timeline(first));
    let consumers =
        (!shows_leaders || trace_so_far.is_requested("consumers")).then(|| scene.draw_group_timeline());
    let others = (1..=cluster.settings.partitions).filter(|it| *it != first);
    let others = others.map(|it| scene.draw_partition_panel(it));
    let topic = trace_so_far.is_requested("topic").then(|| scene.draw_topic_panel());
    let panels = [partition].into_iter().chain(leaders).chain(consumers).chain(others).chain(topic);
    Whiteboard { panels: panels.collect() }
}

impl WhiteboardScene<'_> {
    /// Returns a broker's log and high watermark for `partition`. If the broker is down, both are read from its disk.
    fn log_and_watermark(&self, broker: ActorId, partition: u16) -> (PartitionLog, u64) {
        if let Some(broker) = self.cluster.actor_state(broker).and_then(Actor::broker) {
            return (broker.partition_log(partition), broker.high_watermark(partition));
        }
        let on_disk = self.cluster.disk(broker).and_then(|disk| disk.logs.get(&partition));
        on_disk.map(|log| (log.records.clone(), log.watermark)).unwrap_or_default()
    }

    /// The recent facts, after some earlier ones, so that the rows of an idle log do not empty with time.
    fn latest_facts(&self) -> impl Iterator<Item = (Time, ActorId, &Fact)> {
        const MAX_EARLIER_FACTS: usize = 200;
        let earlier = self.trace_so_far.facts((Time::ZERO, anomaly_search_period(self.trace_so_far).0));
        Vec::from_iter(earlier.rev().take(MAX_EARLIER_FACTS))
            .into_iter()
            .rev()
            .chain(self.recent_facts.iter().copied())
    }

    /// The details that a partition's log shows, separated by commas.
    fn log_details(&self) -> &str {
        let is_known = |details: &&str| details.split(',').all(|detail| LOG_DETAILS.contains(&detail));
        self.trace_so_far.subject("show").filter(is_known).unwrap_or(USUAL_LOG_DETAILS)
    }

    fn shows(&self, detail: &str) -> bool {
        self.log_details().split(',').any(|shown| shown == detail)
    }

    fn leader_of(&self, partition: u16) -> Option<ActorId> {
        self.metadata.partitions.get(&partition)?.leader
    }

    /// Returns the kind of the highlighted anomaly if it involves the record at `offset` of `partition`. For a duplicated record,
    /// both of its offsets match.
    fn anomaly_at(&self, partition: u16, offset: u64) -> Option<AnomalyKind> {
        let anomaly = self.anomaly.as_ref().filter(|it| it.partition == partition)?;
        (anomaly.offset == offset || anomaly.kind == DuplicateOfOffset(offset)).then_some(anomaly.kind)
    }

    fn draw_partition_panel(&self, partition: u16) -> Panel {
        let settings = self.cluster.settings;
        let ends = settings.broker_ids().map(|id| self.log_and_watermark(id, partition).0.end_offset());
        let end = ends.max().unwrap_or(0);
        let committed = self.coordinator_state.group.offsets.get(&partition).copied().unwrap_or(0);
        let anomaly = self.anomaly.as_ref().filter(|it| it.partition == partition);
        let focus = anomaly.map_or(end.saturating_sub(1), |it| it.offset);
        let last = (focus + SHOWN_OFFSET_COUNT / 3).min(end).max(focus + 1).max(4);
        let shown_offsets = last.saturating_sub(SHOWN_OFFSET_COUNT)..last;
        let mut grid = Grid::with_columns("offset", shown_offsets.clone());
        grid.focused_column = Some(column_of_offset(&shown_offsets, focus));
        grid.rows.extend(self.shows("acked").then(|| self.acked_records_row(partition, &shown_offsets)));
        grid.rows.extend(settings.broker_ids().map(|id| self.broker_row(id, partition, &shown_offsets)));
        grid.rows.extend(settings.consumer_ids().map(|id| self.consumer_row(id, partition, &shown_offsets)));

        // A crashed leader's disk has only an old checkpoint of the watermark.
        let leader = self.leader_of(partition).filter(|leader| self.cluster.actor_state(*leader).is_some());
        let watermark = leader.map(|leader| self.log_and_watermark(leader, partition).1);
        let mut mark = |offset: u64, name: &str, style, detail| {
            let item = DiagramItem::new(&format!("{name} {offset}"), style).tooltip(detail);
            grid.column_markers.push((column_of_offset(&shown_offsets, offset), item));
        };
        if let Some(watermark) = watermark.filter(|_| self.shows("watermark")) {
            mark(watermark, "high watermark", Leader, "Every in-sync replica has the earlier records.");
        }
        if settings.consumers > 0 && self.shows("committed") {
            mark(committed, "committed offset", InTransition, "The group resumes here after a rebalance.");
        }

        // A scene's key explains only what is on screen.
        let is_dashed =
            |cell: &DiagramItem| cell.style == Pending && cell.words.iter().any(|word| word == "record");
        let has_dashed = grid.rows.iter().flat_map(|row| row.cells.iter().flatten()).any(is_dashed);
        let is_usual = self.log_details() == USUAL_LOG_DETAILS;
        let mut key = "Dashed records are not known to be replicated.".to_owned();
        if let Some(watermark) = watermark.filter(|_| settings.consumers > 0 && is_usual) {
            key += &format!(" Consumer lag: {}.", watermark.saturating_sub(committed));
        }

        let mut panel = Panel::new(&format!("Log of partition p{partition}"), Diagram::Grid(grid));
        if is_usual || has_dashed {
            panel.add_note(&key, Faint);
        }
        panel.with_id(&format!("log-p{partition}")).with_subject("show", &self.log_details())
    }

    /// Builds the "acked to producer" row of the grid that shows `partition`'s log, with one column per offset. It has a cell for
    /// each recently acknowledged record, highlighted if the record was lost.
    fn acked_records_row(&self, partition: u16, shown_offsets: &Range<u64>) -> GridRow {
        let mut row = empty_row(DiagramItem::new("acked to producer", Faint), shown_offsets);
        for (_, client, fact) in self.latest_facts() {
            if let Fact::ResponseReceived { text, learned: Some(learned), .. } = fact
                && learned.is_produce_ack
                && learned.partition == partition
                && let Some(cell) = cell_at(&mut row, shown_offsets, learned.offset)
                && cell.as_ref().is_none_or(|it| it.style != Violation)
            {
                let is_lost = self.anomaly_at(partition, learned.offset) == Some(AckedRecordLost);
                let item = DiagramItem::new(produced_value(text), if is_lost { Violation } else { Faint });
                *cell = Some(item.tooltip(&format!("Producer {client} received an acknowledgement.")));
            }
        }
        row
    }

    fn broker_row(&self, id: ActorId, partition: u16, shown_offsets: &Range<u64>) -> GridRow {
        let is_leader = self.leader_of(partition) == Some(id);
        let (status, style) = match self.metadata.partitions.get(&partition) {
            _ if self.cluster.actor_state(id).is_none() => ("down", Down),
            _ if is_leader => ("leader", Leader),
            Some(it) if it.in_sync.contains(&id) => ("in sync", Plain),
            _ => ("out of sync", InTransition),
        };
        let (records, watermark) = self.log_and_watermark(id, partition);
        let cell = |offset: u64| {
            let wrong = self.anomaly_at(partition, offset);
            let Some(record) = records.get(offset) else {
                return (is_leader && wrong == Some(AckedRecordLost))
                    .then(|| DiagramItem::new("lost", Violation));
            };
            let style = match wrong {
                Some(DuplicateOfOffset(_)) => Violation,
                Some(AckedRecordLost) if is_leader => Violation,
                _ if offset >= watermark && style != Down => Pending,
                _ => ItemStyle::series_colour_for(record.epoch),
            };

            let mut item = record_cell(record, style).with_words("record");
            if self.shows("epochs") {
                item.text += &format!("\nepoch {}", record.epoch);
            } else if let Some(sequence) = record.sequence.filter(|_| self.shows("sequences")) {
                item.text += &format!("\n{}, no. {}", record.by.0, sequence.number);
            }
            Some(item)
        };
        let head = DiagramItem::new(&format!("broker {id}, {status}"), style).selecting(id);
        GridRow { cells: shown_offsets.clone().map(cell).collect(), ..GridRow::new(head) }
    }

    /// Builds consumer `id`'s row of the grid that shows `partition`'s log, with one column per offset. It marks the records that
    /// the consumer has recently processed or is processing, and points to the next offset that it will process.
    fn consumer_row(&self, id: ActorId, partition: u16, shown_offsets: &Range<u64>) -> GridRow {
        let (status, style) = match self.cluster.actor_state(id) {
            None => (", down", Down),
            _ if self.trace_so_far.is_paused(id) => (", paused", Down),
            _ => ("", Plain),
        };
        let head = DiagramItem::new(&format!("consumer {id}{status}"), style).selecting(id);
        let mut row = empty_row(head, shown_offsets);
        if let Some(Actor::Consumer(consumer)) = self.cluster.actor_state(id)
            && let Some(task) = consumer.tasks.get(&partition)
        {
            let position = DiagramItem::new(&format!("position {}", task.next), Plain);
            let column = column_of_offset(shown_offsets, task.next);
            row.column_pointers.push((column, position.tooltip("The next offset to process.")));
            if let Some(cell) = task.record.as_ref().and_then(|(at, _)| cell_at(&mut row, shown_offsets, *at))
            {
                *cell = Some(DiagramItem::new("working", Pending));
            }
        }
        for (_, _, fact) in self.latest_facts().filter(|(_, actor, _)| *actor == id) {
            if let Fact::Processed { partition: of, offset, .. } = fact
                && *of == partition
                && let Some(cell) = cell_at(&mut row, shown_offsets, *offset)
            {
                let is_repeated = matches!(self.anomaly_at(partition, *offset), Some(ReprocessedAt(_)));
                *cell = Some(DiagramItem::new("processed", if is_repeated { Violation } else { Plain }));
            }
        }
        if let Some(anomaly) = &self.anomaly
            && (anomaly.partition, anomaly.kind) == (partition, SkippedBy(id))
            && let Some(cell) = cell_at(&mut row, shown_offsets, anomaly.offset)
        {
            *cell = Some(DiagramItem::new("skipped", Violation));
        }
        row
    }
}

fn record_cell(record: &Record, style: ItemStyle) -> DiagramItem {
    let item = match record.content {
        RecordContent::Value(_) => DiagramItem::new(&record.display_text(), style),
        _ => DiagramItem::new(&format!("[{}]", record.display_text()), Faint),
    };
    item.tooltip(&format!("Appended in leader epoch {}.", record.epoch))
}

/// Extracts the record's value from the label of a produce request: `send milk` gives `milk`.
fn produced_value(request: &str) -> &str {
    request.trim_start_matches("send ")
}

fn empty_row(head: DiagramItem, shown_offsets: &Range<u64>) -> GridRow {
    GridRow { cells: shown_offsets.clone().map(|_| None).collect(), ..GridRow::new(head) }
}

/// Returns the index of the grid column that shows `offset`. An offset outside `shown_offsets` is clamped to the grid's left or
/// right edge.
fn column_of_offset(shown_offsets: &Range<u64>, offset: u64) -> usize {
    offset.min(shown_offsets.end).saturating_sub(shown_offsets.start) as usize
}

fn cell_at<'a>(row: &'a mut GridRow, shown: &Range<u64>, offset: u64) -> Option<&'a mut Option<DiagramItem>> {
    row.cells.get_mut(usize::try_from(offset.checked_sub(shown.start)?).ok()?)
}
