//! The lab's views: inspector fields for each actor, and strips for the logs, the ISRs and the consumer group.
//!
//! Conditions can refer to these fields, whose values are prefixed with the partition if there are several:
//! - broker: `end`, `watermark`, `in-sync`
//! - controller: `leader`, `epoch`, `in-sync`
//! - client: `asks`, `waits`, `queue`, `next`
//! - consumer: `generation`, `next`, `record`
//! - coordinator: `group`, `generation`, `done`

use crate::log::coordinator::{COORDINATOR_PARTITION, CoordinatorSnapshot};
use crate::log::fact::join_node_ids;
use crate::log::metadata::PartitionMetadata;
use crate::log::{Actor, Broker, ClusterMetadata, Consumer, Durable, KafkaLogLab, PartitionRole, fact};
use sim::kit::capitalized;
use sim::kit::inspector::*;
use std::fmt::Display;
use std::sync::Arc;

/// How many of a log's latest records are shown.
const MAX_SHOWN_RECORDS: u64 = 200;

pub(crate) fn describe_actor(_: ActorId, state: Option<&Actor>, durable: &Durable, view: &mut ActorView) {
    match state {
        Some(Actor::Broker(broker)) => describe_broker(broker, view),
        Some(Actor::Controller(controller)) => {
            let headline = "Controller, which elects leaders and tracks in-sync replicas";
            view.set_heading(fact::CONTROLLER_ROLE, headline);
            view.badge = format!("metadata v{}", controller.metadata().version);

            describe_cluster_metadata(controller.metadata(), view);
        }
        Some(Actor::Consumer(consumer)) => describe_consumer(consumer, view),
        Some(Actor::Client(client)) => {
            client.fill_view(view, |request| request.label());
            for (partition, next) in &client.memory.positions {
                let position = format!("offset {next} of p{partition}");
                view.add_field("next", "next offset to read", position, "response-received");
            }
        }
        None => {
            for (partition, kept) in durable.logs.iter().filter(|(it, _)| **it != COORDINATOR_PARTITION) {
                let value = format!("{} in p{partition}", kept.records.end_offset());
                view.add_field("end", "records on disk", value, "");
            }
        }
    }
}

fn describe_cluster_metadata(metadata: &ClusterMetadata, view: &mut ActorView) {
    let fenced = join_as_prose_list(metadata.brokers.keys().filter(|broker| !metadata.is_live(**broker)));
    if !fenced.is_empty() {
        view.subline = format!("Fenced brokers: {fenced}");
    }
    for (number, partition) in metadata.topic_partitions() {
        let leader = partition.leader.map_or_else(|| "none".to_owned(), |leader| leader.to_string());
        let shown = |value: &dyn Display| with_partition_prefix(number, metadata, value);
        view.add_field("leader", "leader", shown(&leader), "elected");
        view.add_field("epoch", "leader epoch", shown(&partition.epoch), "elected");
        view.add_field("in-sync", "in-sync replicas", shown(&join_node_ids(&partition.in_sync)), "in-sync");
    }
    let coordinator = metadata.partitions.get(&COORDINATOR_PARTITION).and_then(|log| log.leader);
    view.add_field_if_some("coordinator", "coordinator", coordinator, "elected");
}

/// Formats `value` with its partition's name in front, as in `p2: 5`. The prefix is omitted if the topic has only one partition.
fn with_partition_prefix(partition: u16, metadata: &ClusterMetadata, value: impl Display) -> String {
    let is_only_partition = metadata.topic_partitions().count() == 1;
    if is_only_partition { value.to_string() } else { format!("p{partition}: {value}") }
}

fn describe_broker(broker: &Broker, view: &mut ActorView) {
    use PartitionRole::{Follower, Idle, Leader};
    let map = &broker.metadata;
    view.role = Some(broker.display_role());
    let mut roles: Vec<String> = Vec::new();
    let mut behind = false;
    for (number, replica) in broker.replica_by_partition.range(COORDINATOR_PARTITION + 1..) {
        let Some(partition) = map.partitions.get(number) else { continue };
        let in_sync = partition.in_sync.contains(&view.id);
        behind |= !in_sync;
        roles.push(match &replica.role {
            Leader(_) => format!("leader of p{number} in epoch {}", partition.epoch),
            Follower { leader, .. } if in_sync => format!("follower of {leader} for p{number}"),
            Follower { leader, .. } => format!("out-of-sync follower of {leader} for p{number}"),
            Idle => format!("replica of p{number}, which has no known leader"),
        });
        let shown = |value: &dyn Display| with_partition_prefix(*number, map, value);
        view.add_field("end", "log end offset", shown(&broker.log_end_offset(*number)), "appended");
        view.add_field("watermark", "high watermark", shown(&replica.watermark), "watermark");
        view.add_field("in-sync", "in-sync replicas", shown(&join_node_ids(&partition.in_sync)), "");
        if let Leader(leader) = &replica.role {
            let ends = leader.others.iter().map(|(other, progress)| {
                progress.end.map_or_else(|| format!("{other} ?"), |end| format!("{other} {end}"))
            });
            view.add_field(
                "follower-offsets",
                "followers' log end offsets",
                shown(&join_with(ends, ", ")),
                "",
            );
            view.add_field("waiting", "waiting producers", shown(&leader.waiting.len()), "");
        }
    }
    if broker.is_coordinator() {
        let state = broker.coordinator_state();
        roles.push("group and transaction coordinator".to_owned());
        view.add_field("group", "group members", join_node_ids(state.group.members.keys()), "generation");
        view.add_field("generation", "generation", state.group.generation, "generation");
        for (partition, offset) in &state.group.offsets {
            let offset = with_partition_prefix(*partition, map, offset);
            view.add_field("committed-offset", "committed offset", offset, "committed");
        }
        for (producer, transaction) in state.transactions.iter().filter(|(_, it)| it.end.is_none()) {
            let value = format!("{producer}, epoch {}", transaction.epoch);
            view.add_field("transaction", "open transaction", value, "");
        }
    }
    view.headline =
        if roles.is_empty() { "Unregistered broker".to_owned() } else { capitalized(&roles.join("; ")) };
    view.badge = match broker.highest_epoch_as_leader() {
        Some(epoch) if map.topic_partitions().count() == 1 => format!("epoch {epoch}"),
        Some(_) => "leader".to_owned(),
        // An isolated broker does not learn that it has left the in-sync set, so it cannot claim to be in it.
        None => if behind { "lagging" } else { "follower" }.to_owned(),
    };
}

fn describe_consumer(consumer: &Consumer, view: &mut ActorView) {
    view.role = Some(fact::CONSUMER_ROLE);
    let mut works = Vec::new();
    for (partition, task) in &consumer.tasks {
        let position = format!("offset {} of p{partition}", task.next);
        view.add_field("next", "next offset to process", position, "processed");
        works.push(match &task.record {
            Some((offset, value)) => {
                view.add_field("record", "current record", value, "");
                format!("processing {value} at offset {offset} of p{partition}")
            }
            None => format!("waiting for records from p{partition}"),
        });
    }
    view.add_field("generation", "generation", consumer.generation, "joined");
    view.headline = match works.is_empty() {
        true if consumer.generation == 0 => "Consumer waiting to join the group".to_owned(),
        true => "Idle consumer with no partition assigned".to_owned(),
        false => format!("Consumer {}", join_as_prose_list(&works)),
    };
    let partitions = join_as_prose_list(consumer.tasks.keys().map(|partition| format!("p{partition}")));
    view.badge = if works.is_empty() { "idle".to_owned() } else { format!("owns {partitions}") };
}

// --- strips ---

/// The titles of the panels that show each partition's log. They are listed in full because a panel's title must be a static
/// string.
const PARTITION_LOG_TITLES: [&str; 3] = ["Log of p1", "Log of p2", "Log of p3"];

pub(crate) fn state_panels(cluster: &Cluster<'_, KafkaLogLab>) -> Vec<StatePanel> {
    let legend = "The number and colour show the leader epoch in which a record was appended. Filled records are \
                  below the broker's high watermark.";
    let partitions = (1..=cluster.settings.partitions).zip(PARTITION_LOG_TITLES);
    let logs = partitions.map(|(it, title)| StatePanel::cell_rows(title, legend, log_rows(cluster, it)));
    let group = (cluster.settings.consumers > 0).then(|| consumer_group_panel(cluster));
    logs.chain([replica_status_panel(cluster)]).chain(group).collect()
}

/// The coordinator's state, according to the most up-to-date replica of its log.
pub(crate) fn coordinator_state(cluster: &Cluster<'_, KafkaLogLab>) -> Arc<CoordinatorSnapshot> {
    let logs = cluster.nodes_with_disks(Actor::broker).map(|(_, broker, disk)| match broker {
        Some(broker) => broker.partition_log(COORDINATOR_PARTITION),
        None => disk.partition_log(COORDINATOR_PARTITION),
    });
    let newest = logs.max_by_key(|log| (log.last_epoch(), log.end_offset())).unwrap_or_default();
    CoordinatorSnapshot::latest_before_offset(&newest, newest.end_offset())
}

fn consumer_group_panel(cluster: &Cluster<'_, KafkaLogLab>) -> StatePanel {
    let state = coordinator_state(cluster);
    let partitions = 1..=cluster.settings.partitions;
    let entry = |id: ActorId, partition: u16| {
        let Some(Actor::Consumer(consumer)) = cluster.actor_state(id) else { return TableEntry::new("") };
        let Some(task) = consumer.tasks.get(&partition) else {
            return TableEntry::new("").emphasised(Emphasis::Faint);
        };
        match &task.record {
            Some((at, value)) => TableEntry::new(format!("{value} ({at})")).emphasised(Emphasis::Leader),
            None => TableEntry::new(format!("awaits offset {}", task.next)),
        }
    };
    let consumer = |id| TableRow::for_actor(id, partitions.clone().map(|partition| entry(id, partition)));
    let committed = |it: u16| TableEntry::new(state.group.offsets.get(&it).unwrap_or(&0).to_string());
    let committed = TableRow::with_label(None, "committed", partitions.clone().map(committed));
    let rows = cluster.settings.consumer_ids().map(consumer).chain([committed]);
    let legend = "Each column shows the record that a consumer is processing in that partition, and the group's \
                  committed offset. After a rebalance, processing resumes at that offset.";
    StatePanel::table("Group", legend, partitions.clone().map(|it| format!("p{it}")), rows)
}

fn log_rows(cluster: &Cluster<'_, KafkaLogLab>, partition: u16) -> Vec<LogRow> {
    let brokers = cluster.actors.iter().filter(|(id, ..)| cluster.settings.broker_ids().any(|it| it == *id));
    let row = |(id, state, durable): &(ActorId, Option<&Actor>, &Durable)| {
        let (records, durable, watermark) = match state {
            Some(Actor::Broker(it)) => {
                let durable = it.replica_by_partition.get(&partition).map_or(0, |replica| replica.durable);
                (it.partition_log(partition), durable, it.high_watermark(partition))
            }
            _ => (durable.partition_log(partition), u64::MAX, 0),
        };
        let state = |offset: u64| match offset {
            _ if offset < watermark => LogCellState::Committed,
            _ if offset < durable => LogCellState::Durable,
            _ => LogCellState::Written,
        };
        let first = records.end_offset().saturating_sub(MAX_SHOWN_RECORDS);
        let cell = |(column, it): (u64, &crate::log::Record)| {
            let (version, text) = (it.epoch, it.display_text());
            LogCell { column, version, text, state: state(column) }
        };
        let cells = (first..).zip(records.range(first, records.end_offset())).map(cell).collect();
        LogRow { actor: *id, cells, first: 0 }
    };
    brokers.map(row).collect()
}

/// Returns the controller's metadata, read from disk if the controller is down.
pub(crate) fn current_metadata(cluster: &Cluster<'_, KafkaLogLab>) -> ClusterMetadata {
    let controller = cluster.settings.controller_id();
    if let Some(Actor::Controller(controller)) = cluster.actor_state(controller) {
        return controller.metadata().clone();
    }
    let on_disk = cluster.disk(controller).and_then(|disk| disk.map.as_deref().cloned());
    on_disk.unwrap_or_else(|| ClusterMetadata::initial(cluster.settings))
}

fn replica_status_panel(cluster: &Cluster<'_, KafkaLogLab>) -> StatePanel {
    let map = current_metadata(cluster);
    let rows = cluster.settings.broker_ids().map(|id| {
        let broker = cluster.actor_state(id).and_then(Actor::broker);
        let cells = map.topic_partitions().map(|(number, it)| replica_cell(id, number, it, broker));
        TableRow::for_actor(id, cells)
    });
    let legend = "Each column shows a partition's leader and in-sync replicas. The numbers are the broker's high \
                  watermark and log end offset. Outlined replicas are out of sync.";
    StatePanel::table("Copies", legend, map.topic_partitions().map(|(it, _)| format!("p{it}")), rows)
}

fn replica_cell(id: ActorId, number: u16, state: &PartitionMetadata, broker: Option<&Broker>) -> TableEntry {
    let (what, tone) = match (state.leader == Some(id), state.in_sync.contains(&id)) {
        (true, _) => ("leader", Emphasis::Leader),
        (false, true) => ("in sync", Emphasis::Plain),
        (false, false) => ("lagging", Emphasis::Divergent),
    };
    let Some(broker) = broker else {
        return TableEntry::new(what).emphasised(tone).with_tooltip(format!("{id} is down"));
    };
    let (end, watermark) = (broker.log_end_offset(number), broker.high_watermark(number));
    let detail = format!("{id} has {}, and its high watermark is {watermark}", pluralize(end, "record"));
    let text = format!("{what} ({watermark} of {end})");
    let entry = TableEntry::new(text).emphasised(tone).with_tooltip(detail);
    if state.leader == Some(id) { entry.with_version(state.epoch) } else { entry }
}
