//! The lab's whiteboard: the three regions with each replica's data, next to the clients' requests and the leader changes.

mod logs;

use super::view::{
    ClusterState, all_node_ids, live_replica, log_and_commit_position, newest_leader, replica_staleness,
};
use super::{Actor, Fact, RangeId, Region, Replica, ReplicaRole};
use crate::whiteboard_helpers::{RequestTimeline, anomaly_search_period, draw_leadership_lane, victim_first};
use ItemStyle::{Down, Faint, InTransition, Leader, Pending, Plain, Violation};
use sim::prelude::drawing::*;

/// A replica that lacks an acknowledged write or served a stale read. The diagram of the regions highlights it.
#[derive(Clone, Copy, PartialEq, Eq)]
struct ViolatingReplica {
    node: ActorId,
    range: RangeId,
}

pub(super) fn draw(cluster: &ClusterState<'_>, past: &TraceSoFar<'_>) -> Whiteboard {
    let settings = cluster.settings;
    let mut requests = RequestTimeline::new(past, settings.load);
    let violating_replica = past.violation().and_then(|_| {
        blame_leader_for_lost_write(cluster, past, &mut requests).or_else(|| {
            let max_age = if settings.allows_follower_reads() { settings.max_staleness } else { Span::ZERO };
            let read = requests.mark_stale_read(max_age)?;
            Some(ViolatingReplica { node: read.answered_by?, range: RangeId::of_key(&read.key) })
        })
    });
    let head = |part: &str, id: ActorId| format!("{part} {id}, {}", short_region_name(Region::of_actor(id)));
    let lane = |id| draw_leadership_lane(past, &head("replica", id), id, requests.shown_period, "epoch");
    let caused_violation = |id| violating_replica.is_some_and(|replica| replica.node == id);
    let lanes = all_node_ids()
        .filter_map(|id| Some(lane(id)).filter(|it| !it.bars.is_empty() || caused_violation(id)));
    let client_head = |id| head("client", id);
    let mut requests = requests.draw_panel(past, "Requests and failovers", lanes.collect(), &client_head);
    let mut regions = draw_regions_panel(cluster, violating_replica);
    // The regions may fill the whole width, so the note about a violation goes with them.
    regions.notes.append(&mut requests.notes);

    let mut panels = vec![regions, requests];
    panels.extend(past.is_requested("logs").then(|| logs::panel(cluster, past)));
    Whiteboard { panels }
}

fn short_region_name(region: Region) -> &'static str {
    if region == Region::Europe { "Europe" } else { region.short_id() }
}

/// Finds a recently acknowledged write that is missing from the log of its range's current leader. Flags it as lost in
/// `timeline_to_mark` and sets that timeline's caption to an explanation. Returns the leader's replica, or `None` if there is no
/// such write.
fn blame_leader_for_lost_write(
    cluster: &ClusterState<'_>,
    past: &TraceSoFar<'_>,
    timeline_to_mark: &mut RequestTimeline,
) -> Option<ViolatingReplica> {
    let leaders = RangeId::ALL.map(|range| newest_leader(cluster, range));
    let mut facts = victim_first(past, past.facts::<Fact>(anomaly_search_period(past)), |fact| {
        if let Fact::ResponseReceived { text, .. } = fact { Some(text) } else { None }
    });
    facts.find_map(|(at, client, fact)| {
        let Fact::ResponseReceived { text, node, wrote, eu_only_write, .. } = fact else { return None };
        let (range, id) = super::fact::pick_nonzero_write_id(*wrote, *eu_only_write);
        let (leader, current) = leaders[range as usize]?;
        if current.epoch() < id.config || current.log().write_id_at(id.place) == Some(id) {
            return None;
        }
        timeline_to_mark.anomaly_caption = Some(format!(
            "Lost write: {node} acknowledged {client}'s “{text}”, but the current leader, {leader} in {}, does not \
             have it.",
            Region::of_actor(leader).display_name()
        ));
        timeline_to_mark.mark_lost_write(client, at);
        Some(ViolatingReplica { node: leader, range })
    })
}

/// Draws one card per region, listing its replicas and highlighting `violating_replica`. The top left card is the region of the
/// leader of [`RangeId::AnyRegion`], or the east region if there is no leader. Arrows from it show replication to the other two
/// regions, labelled with the one-way latency.
fn draw_regions_panel(cluster: &ClusterState<'_>, violating_replica: Option<ViolatingReplica>) -> Panel {
    let settings = cluster.settings;
    let order = match newest_leader(cluster, RangeId::AnyRegion).map(|(id, _)| Region::of_actor(id)) {
        Some(Region::West) => [Region::East, Region::West, Region::Europe],
        Some(Region::Europe) => [Region::West, Region::Europe, Region::East],
        _ => [Region::West, Region::East, Region::Europe],
    };
    let mut graph = Graph { layout: GraphLayout::FixedGrid, ..Graph::default() };
    for ((column, row), region) in [(1, 0), (0, 0), (0, 1)].into_iter().zip(order) {
        let title = if region == Region::Europe { "Europe" } else { &format!("US {}", region.short_id()) };
        let mut card = GraphCard::new(DiagramItem::new(title, Plain)).placed_at(column, row);
        for range in RangeId::ALL {
            for id in all_node_ids().filter(|id| Region::of_actor(*id) == region) {
                let caused_violation = violating_replica == Some(ViolatingReplica { node: id, range });
                add_replica_to_region_card(&mut card, cluster, id, range, caused_violation);
            }
        }
        graph.cards.push(card);
    }
    for side in [0, 2] {
        let latency = match order[2 - side] {
            Region::Europe => settings.east_west,
            Region::West => settings.east_europe,
            Region::East => settings.west_europe,
        };
        let style = if settings.acks_without_replication(RangeId::AnyRegion) { Pending } else { Plain };
        let label = DiagramItem::new(&latency.to_string(), style);
        graph.add_edge(1, side, label.tooltip("The one-way latency of replication."));
    }
    let note = "Each replica's latest write. The eu/ rows have their own leader, and must stay in Europe.";
    Panel::new("Replicas in each region", Diagram::Graph(graph)).with_id("regions").with_note(note, Faint)
}

/// Adds a line to a region's `card` with the role and latest write of node `id`'s replica of `range`, highlighted if
/// `caused_violation`. If the node serves follower reads and is the first choice of the region's clients, another line shows its
/// staleness. A node outside Europe gets a warning line if it stores the key of an EU-only row.
fn add_replica_to_region_card(
    card: &mut GraphCard,
    cluster: &ClusterState<'_>,
    id: ActorId,
    range: RangeId,
    caused_violation: bool,
) {
    if let Some(Actor::Node(node)) = cluster.actor_state(id)
        && let Some(key) = node.eu_keys_in_row_directory.iter().next().filter(|_| !range.may_be_stored_on(id))
    {
        card.lines.push(DiagramItem::new(&format!("{id} metadata: {key}"), Violation).selecting(id));
    }
    let Some((history, _)) = log_and_commit_position(cluster, id, range) else { return };
    let (replica, latest) = (live_replica(cluster, id, range), history.entries().next_back());
    if latest.is_none() && !range.may_be_stored_on(id) {
        return;
    }
    let is_stale = || newest_leader(cluster, range).is_none_or(|(newest, _)| newest != id);
    let (role, style) = match replica.map(Replica::current_role) {
        None => (", down", Down),
        Some(ReplicaRole::Leader) if is_stale() => (" stale leader", InTransition),
        Some(ReplicaRole::Leader) => (" leader", Leader),
        Some(_) => ("", Plain),
    };
    let empty = if range == RangeId::AnyRegion { "no data" } else { "no EU-only rows" };
    let data = latest.map_or(empty.to_owned(), |update| format!("{}={}", update.key, update.value));
    let style = if caused_violation || !range.may_be_stored_on(id) { Violation } else { style };
    let detail = format!("A replica of the {} rows.", range.display_name());
    card.lines.push(DiagramItem::new(&format!("{id}{role}: {data}"), style).tooltip(&detail).selecting(id));

    let is_nearest = Region::of_actor(id).gateway_preference_order()[0] == id;
    let serves_reads = range == RangeId::AnyRegion && cluster.settings.allows_follower_reads();
    let follower = replica.filter(|it| is_nearest && serves_reads && !it.is_leader());
    if let Some(age) = follower.and_then(|it| replica_staleness(cluster, id, it)) {
        let style = if age > cluster.settings.max_staleness { InTransition } else { Faint };
        card.lines.push(DiagramItem::new(&format!("{id} is up to {:.1} s stale", age.seconds()), style));
    }
}
