//! The lab's views: each node's role in each range, a table of replica placement, the replicas' logs, and RPO and RTO gauges.
//!
//! Conditions can refer to these fields: `open`, `epoch`, `has`, `bound`, `bound_has` and `listed` on a node; `asks`, `waits` and
//! `queue` on a client.

use super::{Actor, Durable, MultiRegionLab, NODE_COUNT, Node, RangeId, Region, Replica, ReplicaRole};
use crate::chain::fact::format_write_count;
use crate::chain::write_log::WriteLog;
use sim::prelude::*;
use sim::view::{Emphasis, Gauge, StatePanel, TableEntry, TableRow};

/// The state of all of this lab's nodes and clients at one moment, as the views read it.
pub(super) type ClusterState<'a> = Cluster<'a, MultiRegionLab>;

pub(super) fn all_node_ids() -> impl Iterator<Item = ActorId> {
    (1..=NODE_COUNT).map(ActorId::node)
}

/// Fills `view` with what the UI shows about a node or client. `state` is `None` if the actor is down, and then only the contents
/// of its disk are shown.
pub(super) fn describe_actor(me: ActorId, state: Option<&Actor>, durable: &Durable, view: &mut ActorView) {
    match state {
        Some(Actor::Node(node)) => fill_node_view(me, node, view),
        Some(Actor::Client(client)) => client.fill_view(view, |request| request.ask.label()),
        None => {
            for (range, log) in &durable.logs {
                let (id, name) = match range {
                    RangeId::AnyRegion => ("unrestricted-writes", "unrestricted writes on disk"),
                    RangeId::EuOnly => ("eu-only-role", "EU-only writes on disk"),
                };
                view.add_field(id, name, log.history.last_write_id().place, "");
            }
        }
    }
}

/// Returns true if `replica` is a non-voter with an empty log. The UI leaves such a replica out of the replica table and, for the
/// EU-only range, out of the node's badge.
fn is_non_voter_without_writes(replica: &Replica) -> bool {
    replica.current_role() == ReplicaRole::NonVoter && replica.log_end() == 0
}

fn fill_node_view(me: ActorId, node: &Node, view: &mut ActorView) {
    let with_role = |range| node.replicas.get(&range).map(|it| (it, it.current_role()));
    let [open, bound] = RangeId::ALL.map(with_role);
    let bound = bound.filter(|(replica, _)| !is_non_voter_without_writes(replica));
    view.badge = match (open, bound) {
        (Some((_, ReplicaRole::Leader)), _) => "leader",
        (_, Some((_, ReplicaRole::Leader))) => "EU leader",
        (_, Some((_, ReplicaRole::NonVoter))) => "EU replica",
        (Some((_, post)), _) => post.display_name(),
        (None, Some(_)) => "EU voter",
        (None, None) => "unused",
    }
    .to_owned();
    let describe = |(replica, post): (&Replica, ReplicaRole)| {
        let (role, range) = (sim::kit::capitalized(post.display_name()), replica.range.display_name());
        format!("{role} for the {range} rows in epoch {}", replica.epoch())
    };
    // Show the range that this node leads first.
    let ranges = if matches!(bound, Some((_, ReplicaRole::Leader))) { [bound, open] } else { [open, bound] };
    let mut lines = ranges.into_iter().flatten().map(describe);
    let region = Region::of_actor(me).display_name();
    view.headline = lines.next().unwrap_or_else(|| "Stores no rows and only forwards requests".to_owned());
    view.subline = lines.next().unwrap_or_else(|| format!("Accepts client requests in {region}"));
    if let Some((replica, post)) = open {
        view.add_field(
            "unrestricted-role",
            "role for unrestricted rows",
            post.display_name(),
            "role-assigned",
        );
        view.add_field("epoch", "epoch", replica.epoch(), "role-assigned");
        view.add_field("unrestricted-writes", "writes to unrestricted rows", replica.log_end(), "appended");
    }
    if let Some((replica, post)) = bound {
        view.add_field("eu-only-role", "role for EU-only rows", post.display_name(), "role-assigned");
        view.add_field("eu-only-writes", "writes to EU-only rows", replica.log_end(), "appended");
    }
    let keys =
        (!node.eu_keys_in_row_directory.is_empty()).then(|| join_with(&node.eu_keys_in_row_directory, " "));
    view.add_field_if_some("listed", "keys in global metadata", keys, "key-listed");
}

/// Returns a node's replica of `range`, if the node is up and has one.
pub(super) fn live_replica<'a>(
    cluster: &'a ClusterState<'_>,
    id: ActorId,
    range: RangeId,
) -> Option<&'a Replica> {
    cluster.actor_state(id)?.node()?.replicas.get(&range)
}

/// Returns the running leader of `range` with the highest epoch, and its replica, or `None` if no running node leads.
pub(super) fn newest_leader<'a>(
    cluster: &'a ClusterState<'_>,
    range: RangeId,
) -> Option<(ActorId, &'a Replica)> {
    let replicas = cluster.running(Actor::node).filter_map(|(id, it)| Some((id, it.replicas.get(&range)?)));
    replicas.filter(|(_, replica)| replica.is_leader()).max_by_key(|(_, replica)| replica.epoch())
}

/// Returns an upper bound on how stale `replica` is: the age of its closed timestamp, on node `id`'s clock. The replica has every
/// write acknowledged before that timestamp. Returns `None` if the node is down or has no closed timestamp yet.
pub(super) fn replica_staleness(cluster: &ClusterState<'_>, id: ActorId, replica: &Replica) -> Option<Span> {
    Some(cluster.clock_readings(id)?.0.since(replica.closed_timestamp()?.since))
}

// --- state panels ---

pub(super) fn state_panels(cluster: &ClusterState<'_>) -> Vec<StatePanel> {
    let legend = "The number and colour show the epoch in which a write was made. Filled writes are known to be committed.";
    let logs = |title, rows| StatePanel::cell_rows(title, legend, log_panel_rows(cluster, rows));
    let (open, bound) = (logs("Open rows", RangeId::AnyRegion), logs("Bound rows", RangeId::EuOnly));
    vec![replica_placement_table(cluster), open, bound, data_loss_and_outage_gauges(cluster)]
}

/// Builds two gauges for the rows that are not restricted to the EU. One shows how many acknowledged writes would be lost
/// if the leader's region failed now, and is omitted if there is no leader. The other shows the seconds since a leader
/// last confirmed its leadership.
fn data_loss_and_outage_gauges(cluster: &ClusterState<'_>) -> StatePanel {
    let open_replica = |id| live_replica(cluster, id, RangeId::AnyRegion);
    let all = || all_node_ids().filter_map(|id| Some((id, open_replica(id)?)));
    let ago = |id, at| cluster.clock_readings(id).map_or(Span::ZERO, |(now, _)| now.since(at));
    let leader = newest_leader(cluster, RangeId::AnyRegion);
    let mut gauges = Vec::new();
    if let Some((leader, replica)) = leader {
        let region = Region::of_actor(leader);
        let shares = |(id, other): &(ActorId, &Replica)| {
            let last = other.log().last_write_id();
            Region::of_actor(*id) != region && replica.log().write_id_at(last.place) == Some(last)
        };
        let elsewhere = all().filter(shares).map(|(_, other)| other.log_end()).max();
        let alone = replica.commit_position().saturating_sub(elsewhere.unwrap_or_default());
        let name = format!("data lost if {} fails", region.display_name().trim_end_matches(" region"));
        let detail = "Acknowledged writes that no other region has. A recovery point objective (RPO) limits this loss.";
        gauges.push(Gauge::new(&name, alone as f64, "writes", detail));
    }
    let able = leader.and_then(|(id, replica)| Some(ago(id, replica.closed_timestamp()?.since)));
    let silent = able.or_else(|| all().map(|(id, replica)| ago(id, replica.leader_last_heard_at)).min());
    let seconds = (silent.unwrap_or_default().0 / 100_000_000) as f64 / 10.0;
    let detail = "The time since a leader last confirmed its leadership. A recovery time objective (RTO) limits this \
                  outage.";
    gauges.push(Gauge::new("write outage so far", seconds, "s", detail));
    let legend = "Data loss and outage time are measured for the rows that any region may store.";
    StatePanel::gauges("What a cut costs", legend, gauges)
}

/// Returns node `id`'s log of `range` and the highest position known to be committed, or `None` if it has no replica.
/// For a node that is down, these are the log on its disk and its last compacted position.
pub(super) fn log_and_commit_position<'a>(
    cluster: &'a ClusterState<'_>,
    id: ActorId,
    range: RangeId,
) -> Option<(&'a WriteLog, super::replica::LogPosition)> {
    if cluster.actor_state(id).is_some() {
        return live_replica(cluster, id, range).map(|replica| (replica.log(), replica.commit_position()));
    }
    cluster.disk(id)?.logs.get(&range).map(|log| (&log.history, log.history.last_compacted().place))
}

fn log_panel_rows(cluster: &ClusterState<'_>, range: RangeId) -> Vec<sim::view::LogRow> {
    let row = |(id, _, durable): &sim::protocol::ActorSnapshot<'_, MultiRegionLab>| {
        let (history, committed) = log_and_commit_position(cluster, *id, range)?;
        let nothing = WriteLog::default();
        let disk = durable.logs.get(&range).map_or(&nothing, |log| &log.history);
        Some(history.to_view_row(*id, committed, disk))
    };
    cluster.actors.iter().filter(|(id, ..)| id.is_node()).filter_map(row).collect()
}

/// Returns a table entry with node `id`'s role in `range` and its last two writes. Returns `None` if the node has no
/// replica of `range`, or is a running non-voter with an empty log.
fn replica_summary_entry(cluster: &ClusterState<'_>, id: ActorId, range: RangeId) -> Option<TableEntry> {
    let replica = live_replica(cluster, id, range);
    let is_shown = !replica.is_some_and(is_non_voter_without_writes);
    let (history, _) = log_and_commit_position(cluster, id, range).filter(|_| is_shown)?;
    let role = replica.map_or("down", |replica| replica.current_role().display_name());
    let tone = match replica {
        _ if !range.may_be_stored_on(id) => Emphasis::Divergent,
        Some(replica) if replica.is_leader() => Emphasis::Leader,
        _ => Emphasis::Plain,
    };
    let all = history.last_write_id().place;
    let newest = history.entries().skip(history.entries().len().saturating_sub(2));
    let values = join_with(newest.map(|update| &update.value), " ");
    let text = match all {
        0 => role.to_owned(),
        1 | 2 => format!("{role}: {values}"),
        _ => format!("{role}: … {values}"),
    };
    Some(TableEntry::new(text).emphasised(tone).with_tooltip(format_write_count(all)))
}

/// Returns a table entry with the staleness of node `id`'s replica of [`RangeId::AnyRegion`], such as "1.2s ago". Returns
/// `None` if the node is down, has no such replica or does not know its staleness.
fn staleness_table_entry(cluster: &ClusterState<'_>, id: ActorId) -> Option<TableEntry> {
    let age = replica_staleness(cluster, id, live_replica(cluster, id, RangeId::AnyRegion)?)?;
    let rounded = Span::millis(age.0 / 100_000_000 * 100);
    let text = if rounded == Span::ZERO { "now".to_owned() } else { format!("{rounded} ago") };
    let tone = if age > cluster.settings.max_staleness { Emphasis::InTransition } else { Emphasis::Plain };
    Some(TableEntry::new(text).emphasised(tone))
}

fn replica_placement_table(cluster: &ClusterState<'_>) -> StatePanel {
    let any_listed = cluster.running(Actor::node).any(|(_, node)| !node.eu_keys_in_row_directory.is_empty());
    let row = |id: ActorId| {
        let [open, bound] = RangeId::ALL.map(|it| replica_summary_entry(cluster, id, it).unwrap_or_default());
        let mut entries = vec![open, staleness_table_entry(cluster, id).unwrap_or_default(), bound];
        if any_listed {
            let node = cluster.actor_state(id).and_then(Actor::node);
            let keys = node.map(|node| join_with(&node.eu_keys_in_row_directory, " ")).unwrap_or_default();
            let is_abroad = !keys.is_empty() && !RangeId::EuOnly.may_be_stored_on(id);
            let tone = if is_abroad { Emphasis::Divergent } else { Emphasis::Plain };
            entries.push(TableEntry::new(keys).emphasised(tone));
        }
        let name = format!("{id} {}", Region::of_actor(id).short_id()).into();
        TableRow { actor: Some(id), name, entries }
    };
    let mut columns = vec!["unrestricted rows", "up to date as of", "EU-only rows (eu/)"];
    columns.extend(any_listed.then_some("keys in metadata"));
    let legend = "Each entry shows a replica's role and its latest writes. Outlined entries break the data residency rule.";
    StatePanel::table("Where copies lie", legend, columns, all_node_ids().map(row))
}
