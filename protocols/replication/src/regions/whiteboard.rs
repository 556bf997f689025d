//! The lab's whiteboard: the three regions with each replica's data, next to the clients' requests and the leader changes.

use super::view::{
    Nodes, all_node_ids, live_replica, log_and_commit_position, newest_leader, replica_staleness,
};
use super::{Actor, Fact, Region, Replica, ReplicaRole, RowRange};
use crate::whiteboard_helpers::{RequestTimeline, draw_leadership_lane, lookback_period};
use ItemStyle::{Down, Faint, InTransition, Leader, Pending, Plain, Violation};
use sim::prelude::drawing::*;

pub(super) fn draw(cluster: &Nodes<'_>, past: &TraceSoFar<'_>) -> Whiteboard {
    let settings = cluster.settings;
    let mut requests = RequestTimeline::new(past, settings.load);
    // The node that lacks an acknowledged write or served a stale read, and the rows in question.
    let culprit = past.violation().and_then(|_| {
        find_and_mark_lost_write(cluster, past, &mut requests).or_else(|| {
            let max_age = if settings.allows_follower_reads() { settings.max_age } else { Span::ZERO };
            let read = requests.mark_stale_read(max_age)?;
            Some((read.answered_by?, RowRange::of_key(&read.key)))
        })
    });
    let head = |part: &str, id: ActorId| format!("{part} {id}, {}", short_region_name(Region::of_actor(id)));
    let lane = |id| draw_leadership_lane(past, &head("replica", id), id, requests.shown_period, "epoch");
    let is_culprit = |id| culprit.is_some_and(|(node, _)| node == id);
    let lanes =
        all_node_ids().filter_map(|id| Some(lane(id)).filter(|it| !it.bars.is_empty() || is_culprit(id)));
    let client_head = |id| head("client", id);
    let mut requests = requests.draw_panel(past, "Requests and failovers", lanes.collect(), &client_head);
    let mut regions = draw_regions_panel(cluster, culprit);
    // The regions may fill the whole width, so the note about a violation goes with them.
    regions.notes.append(&mut requests.notes);
    Whiteboard { panels: vec![regions, requests] }
}

fn short_region_name(region: Region) -> &'static str {
    if region == Region::Europe { "Europe" } else { region.short_id() }
}

/// Finds a recently acknowledged write that its range's current leader lacks, and marks and captions it in `requests`.
/// Returns that leader and the range, or `None` if there is no such write.
fn find_and_mark_lost_write(
    cluster: &Nodes<'_>,
    past: &TraceSoFar<'_>,
    requests: &mut RequestTimeline,
) -> Option<(ActorId, RowRange)> {
    let leaders = RowRange::ALL.map(|range| newest_leader(cluster, range));
    past.facts::<Fact>(lookback_period(past)).find_map(|(at, client, fact)| {
        let Fact::Answered { text, node, wrote, wrote_bound, .. } = fact else { return None };
        let (range, id) = super::fact::acked_range_and_write_id(*wrote, *wrote_bound);
        let (leader, current) = leaders[range as usize]?;
        if current.epoch() < id.config || current.log().write_id_at(id.place) == Some(id) {
            return None;
        }
        requests.anomaly_caption = Some(format!(
            "Lost write: {node} acknowledged {client}'s “{text}”, but the current leader, {leader} in {}, does not \
             have it.",
            Region::of_actor(leader).display_name()
        ));
        requests.mark_lost_write(client, at);
        Some((leader, range))
    })
}

/// Draws one card per region, listing its replicas. The middle card is the region of the leader for keys outside `eu/`,
/// with arrows to the others. `culprit` names a replica, by node and range, to highlight as the cause of a violation.
fn draw_regions_panel(cluster: &Nodes<'_>, culprit: Option<(ActorId, RowRange)>) -> Panel {
    let settings = cluster.settings;
    let order = match newest_leader(cluster, RowRange::Unrestricted).map(|(id, _)| Region::of_actor(id)) {
        Some(Region::West) => [Region::East, Region::West, Region::Europe],
        Some(Region::Europe) => [Region::West, Region::Europe, Region::East],
        _ => [Region::West, Region::East, Region::Europe],
    };
    let mut graph = Graph { layout: GraphLayout::FixedGrid, ..Graph::default() };
    for (column, region) in (0..).zip(order) {
        let title = if region == Region::Europe { "Europe" } else { &format!("US {}", region.short_id()) };
        let mut card = GraphCard::new(DiagramItem::new(title, Plain)).placed_at(column, 0);
        for range in RowRange::ALL {
            for id in all_node_ids().filter(|id| Region::of_actor(*id) == region) {
                add_replica_to_region_card(&mut card, cluster, id, range, culprit == Some((id, range)));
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
        let style = if settings.acks_without_replication(RowRange::Unrestricted) { Pending } else { Plain };
        let label = DiagramItem::new(&latency.to_string(), style);
        graph.add_edge(1, side, label.tooltip("The one-way latency of replication."));
    }
    let note = "Each replica's latest write. The eu/ rows have their own leader, and must stay in Europe.";
    Panel::new("Replicas in each region", Diagram::Graph(graph)).with_note(note, Faint)
}

/// Adds lines to `card` for node `id`'s replica of `range`, if any: its role, its latest write and, if it serves its
/// region's follower reads, its staleness. Also flags an EU-only key in the metadata of a node outside Europe.
/// `is_culprit` highlights the replica as the cause of a violation.
fn add_replica_to_region_card(
    card: &mut GraphCard,
    cluster: &Nodes<'_>,
    id: ActorId,
    range: RowRange,
    is_culprit: bool,
) {
    if let Some(Actor::Node(node)) = cluster.actor_state(id)
        && let Some(key) = node.eu_keys_in_metadata.iter().next().filter(|_| !range.may_be_stored_on(id))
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
    let empty = if range == RowRange::Unrestricted { "no data" } else { "no EU-only rows" };
    let data = latest.map_or(empty.to_owned(), |update| format!("{}={}", update.key, update.value));
    let style = if is_culprit || !range.may_be_stored_on(id) { Violation } else { style };
    let detail = format!("A replica of the {} rows.", range.display_name());
    card.lines.push(DiagramItem::new(&format!("{id}{role}: {data}"), style).tooltip(&detail).selecting(id));

    let is_nearest = Region::of_actor(id).gateway_preference_order()[0] == id;
    let serves_reads = range == RowRange::Unrestricted && cluster.settings.allows_follower_reads();
    let follower = replica.filter(|it| is_nearest && serves_reads && !it.is_leader());
    if let Some(age) = follower.and_then(|it| replica_staleness(cluster, id, it)) {
        let style = if age > cluster.settings.max_age { InTransition } else { Faint };
        card.lines.push(DiagramItem::new(&format!("{id} is up to {:.1} s stale", age.seconds()), style));
    }
}
