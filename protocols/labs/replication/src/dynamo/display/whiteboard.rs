//! The lab's whiteboard: one key's versions on the nodes of its preference list, the requests for that key, and two
//! more panels that suit the run.

mod key_log;
mod keys;
mod merkle;
mod quorums;
mod responses;
mod sides;
mod timestamps;
mod version_graph;

use super::view;
use crate::dynamo::node::ring_from_members;
use crate::dynamo::ring::key_ring_position;
use crate::dynamo::store::DEFAULT_KEY;
use crate::dynamo::version::TOMBSTONE_TEXT;
use crate::dynamo::{
    ConflictResolution, DynamoLab, Fact, Invariant, Key, MembershipView, ResponseVersionInfo, Ring,
    VersionSet,
};
use crate::whiteboard_helpers::{
    RequestTimeline, anomaly_search_period, is_showing_violation_of, victim_first,
};
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Down, Faint, InTransition, Plain, Violation};

/// The smallest difference between two nodes' wall clocks at which the lab's diagram points out the skew.
const MIN_NOTABLE_CLOCK_SKEW: Span = Span::millis(200);

/// The key that the lab's diagram is about. It also records where and when an old version of the key reappeared, if one did.
struct DisplayedKey {
    key: Key,
    /// The node on which a deleted or overwritten version of the key reappeared, and when. `None` unless the diagram is showing
    /// that violation.
    resurrected_at: Option<(ActorId, Time)>,
}

pub(crate) fn draw(cluster: &Cluster<'_, DynamoLab>, past: &TraceSoFar<'_>) -> Whiteboard {
    let has_background_load = cluster.settings.load != crate::dynamo::settings::Workload::Off;
    let mut requests = RequestTimeline::new(past, has_background_load);
    let focus = focus_on_resurrected_key(past, &mut requests).unwrap_or_else(|| {
        let key = mark_lost_write(cluster, past, &mut requests)
            .or_else(|| Some(requests.mark_stale_read(Span::ZERO)?.key));
        // Under load the whiteboard stays on one key, instead of following the requests from key to key.
        let keys = || requests.recent_ops.iter().map(|operation| operation.key.clone());
        let usual = if has_background_load { keys().min() } else { keys().next_back() };
        let key = key.or(usual).unwrap_or_else(|| DEFAULT_KEY.into());
        DisplayedKey { key, resurrected_at: None }
    });
    let focus = match past.subject("key") {
        Some(key) if *key != *focus.key => DisplayedKey { key: key.into(), resurrected_at: None },
        _ => focus,
    };
    requests.recent_ops.retain(|operation| operation.key == focus.key);

    let ring = view::merged_membership_ring(cluster);
    let owners = ring.replicas_at(key_ring_position(&focus.key), cluster.settings.n);
    let lanes =
        owners.iter().map(|id| replica_lane(past, *id, &focus, requests.shown_period, has_background_load));
    let title = format!("Requests for key “{}”", focus.key);
    let mut panels = vec![
        draw_versions_panel(cluster, &owners, &focus).with_subject("key", &focus.key),
        requests
            .draw_panel(past, &title, lanes.collect(), &|id| format!("client {id}"))
            .with_subject("key", &focus.key),
    ];

    // Single requests can be followed only if the user sends them.
    let log = std::cell::LazyCell::new(|| key_log::KeyLog::new(past, &focus.key));
    let partition = sides::latest_partition(cluster, past);
    let third = match partition {
        _ if has_background_load => "ring",
        Some(_) => "sides",
        None => "responses",
    };
    let fourth = match cluster.settings.conflicts {
        ConflictResolution::Cassandra => "timestamps",
        _ if !has_background_load && version_graph::has_branched(&log) => "version-graph",
        _ => "quorums",
    };
    let is_drawn = |id: &str| id == third || id == fourth || past.is_requested(id);

    if is_drawn("ring") {
        panels.push(view::hash_ring_view(cluster, &ring).to_panel("Consistent-hashing ring").with_id("ring"));
    }
    panels.extend(is_drawn("responses").then(|| responses::panel(past, &log, &owners)));
    panels.extend(is_drawn("sides").then(|| sides::panel(cluster, past, &log, &owners, partition)));
    panels.extend(is_drawn("preference-list").then(|| preference_list_panel(cluster, &ring, &focus.key)));
    panels.extend(is_drawn("quorums").then(|| quorums::panel(cluster, past, &owners, &focus.key)));
    panels.extend(is_drawn("timestamps").then(|| timestamps::panel(past, &focus.key)));
    panels.extend(is_drawn("version-graph").then(|| version_graph::panel(cluster, past, &log)));
    panels.extend(is_drawn("keys").then(|| keys::panel(cluster)));
    panels.extend(is_drawn("merkle").then(|| merkle::panel(cluster, past, &ring, &focus.key)));
    Whiteboard { panels }
}

/// The style for a stale read or a lost write, which is red only if the run has violated one of these invariants.
/// A panel that nobody has asked for is never red, because that would draw the window away from the picture of the violation.
fn alarm_style(past: &TraceSoFar<'_>, invariants: &[Invariant]) -> ItemStyle {
    let mut names = invariants.iter().map(|invariant| invariant.name());
    let is_violated = past.violation().is_some_and(|violation| names.any(|name| violation.id == name));
    if is_violated && past.scene_start().is_some() { Violation } else { InTransition }
}

/// Draws the ring with one key on it, and lists the nodes in the order in which a walk from that key meets them.
fn preference_list_panel(cluster: &Cluster<'_, DynamoLab>, ring: &Ring, key: &Key) -> Panel {
    let (settings, position) = (cluster.settings, key_ring_position(key));
    let node_item = |node: ActorId| {
        let colour = ItemStyle::series_colour_for(u64::from(node.number()).saturating_sub(1));
        DiagramItem::new(&node.to_string(), colour).selecting(node)
    };
    let token = |(position, node): (u32, ActorId), change| RingToken {
        position,
        item: node_item(node).with_words("token"),
        change,
    };

    let initial = ring_from_members(&MembershipView::initial(settings.nodes), settings.vnodes);
    let removed = initial.tokens().iter().filter(|old| !ring.tokens().contains(old));
    let mut tokens =
        Vec::from_iter(ring.tokens().iter().map(|current| token(*current, TokenChange::Unchanged)));
    tokens.extend(removed.map(|old| token(*old, TokenChange::Removed)));
    tokens.sort_by_key(|token| token.position);

    // Only the tokens that the walk passes keep their colours.
    let old_replicas = initial.replicas_at(position, settings.n);
    let replicas = ring.replicas_at(position, settings.n);
    let start = tokens.partition_point(|token| token.position < position);
    let (earlier, later) = tokens.split_at_mut(start);
    let mut nodes = Vec::new();
    for token in later.iter_mut().chain(earlier) {
        let node = token.item.actor();
        if replicas.iter().all(|replica| nodes.contains(replica)) {
            token.item.style = Faint;
        } else {
            token.item.words.push("walk".to_owned());
        }
        nodes.extend(node.filter(|node| !nodes.contains(node)));
    }

    let stores = view::node_storage_views(cluster);
    let has_changed = old_replicas != replicas;
    let mut table = Grid::with_columns(
        "",
        if has_changed { &["before", "after", "value"][..] } else { &["role", "value"] },
    );
    for node in nodes {
        let role = |replicas: &[ActorId], word: &str| match replicas.contains(&node) {
            true => DiagramItem::new("replica", Plain).with_words(word),
            false => DiagramItem::new("–", Faint),
        };
        let entry =
            stores.iter().find(|store| store.id == node).and_then(|store| store.durable.entries.get(key));
        let value = entry.map_or("–".to_owned(), ToString::to_string);
        let cells = [role(&old_replicas, "initial")]
            .into_iter()
            .chain(has_changed.then(|| role(&replicas, "current")));
        table.push_row(node_item(node), cells.chain([DiagramItem::new(&value, Faint)]));
    }

    let item = DiagramItem::new(key, Plain).with_words("key");
    let keys = vec![RingKey { position, item, caption: "key".to_owned() }];
    let summary = DiagramItem::new("Preference list", Plain).with_words("summary");
    let diagram = Diagram::TokenRing(TokenRing { tokens, keys, summary, table, shows_walk: true });
    Panel::new(&format!("The replicas of key “{key}”"), diagram)
        .with_id("preference-list")
        .with_subject("key", key)
}

/// Returns when `invariant` was violated, or `None` if the lab's diagram is not currently showing a violation of it.
fn violated_at(past: &TraceSoFar<'_>, invariant: Invariant) -> Option<Time> {
    Some(past.violation().filter(|_| is_showing_violation_of(past, invariant.name()))?.at)
}

fn focus_on_resurrected_key(past: &TraceSoFar<'_>, requests: &mut RequestTimeline) -> Option<DisplayedKey> {
    let at = violated_at(past, Invariant::NoResurrection)?;
    past.facts::<Fact>((at, at)).find_map(|(_, node, fact)| {
        let Fact::Stored { key, text } = fact else { return None };
        requests.anomaly_caption = Some(format!(
            "Old data came back: replica {node} stores “{text}” again, although it had seen that version deleted or \
             overwritten."
        ));
        Some(DisplayedKey { key: key.clone(), resurrected_at: Some((node, at)) })
    })
}

/// Marks a lost write in `requests` and returns its key, if the diagram is showing a durability violation. A lost write is
/// one acknowledged before the violation that no node now stores or has superseded.
fn mark_lost_write(
    cluster: &Cluster<'_, DynamoLab>,
    past: &TraceSoFar<'_>,
    requests: &mut RequestTimeline,
) -> Option<Key> {
    let until = violated_at(past, Invariant::Durability)?;
    let conflicts = cluster.settings.conflicts;
    let mut facts =
        victim_first(past, past.facts::<Fact>((anomaly_search_period(past).0, until)).rev(), |fact| {
            if let Fact::ResponseReceived { text, .. } = fact { Some(text) } else { None }
        });
    facts.find_map(|(at, client, fact)| {
        let Fact::ResponseReceived { text, key, learned, .. } = fact else { return None };
        let ResponseVersionInfo::Wrote(dot) = *learned else { return None };
        let stores = view::node_storage_views(cluster);
        let mut entries = stores.iter().map(|it| it.durable.versions_including_hints(key, conflicts));
        if entries.any(|entry| entry.combined_clock().contains(dot)) {
            return None;
        }
        let by_timestamp = conflicts == ConflictResolution::Cassandra;
        let reason = if by_timestamp { " Only the highest timestamp is kept." } else { "" };
        requests.anomaly_caption =
            Some(format!("Lost write: {client}'s “{text}” was acknowledged, but no replica has it.{reason}"));
        requests.mark_lost_write(client, at);
        Some(key.clone())
    })
}

/// Draws a table of the versions of `focus.key`. It has a row for each of the key's replicas (`owners`), then one for each other
/// node that holds a version.
fn draw_versions_panel(cluster: &Cluster<'_, DynamoLab>, owners: &[ActorId], focus: &DisplayedKey) -> Panel {
    let (settings, key) = (cluster.settings, &focus.key);
    let shows_timestamps = settings.conflicts != ConflictResolution::Siblings;
    let heading = if shows_timestamps { "value, timestamp" } else { "value, vector clock" };
    let (mut grid, stores) = (Grid::with_columns("", [heading]), view::node_storage_views(cluster));
    let others = stores.iter().map(|store| store.id).filter(|id| !owners.contains(id));
    for id in owners.iter().copied().chain(others) {
        let Some(store) = stores.iter().find(|it| it.id == id).map(|it| it.durable) else { continue };
        let (entry, is_owner) =
            (store.versions_including_hints(key, settings.conflicts), owners.contains(&id));
        if entry.is_empty() && !is_owner {
            continue;
        }
        let part = if is_owner { "replica" } else { "fallback" };
        let (status, style) = match (cluster.actor_state(id), store.hints_for_key(key).next()) {
            (None, _) => ("\ndown".to_owned(), Down),
            (_, Some((owner, _))) => (format!("\nhint for {owner}"), InTransition),
            _ => (String::new(), Plain),
        };
        let mut cell = stored_versions_diagram_item(&entry, shows_timestamps);
        if focus.resurrected_at.is_some_and(|(node, _)| node == id) && !entry.is_empty() {
            cell.style = Violation;
        }
        grid.push_row(DiagramItem::new(&format!("{part} {id}{status}"), style).selecting(id), [cell]);
    }
    let mut panel = Panel::new(&format!("Versions of key “{key}”"), Diagram::Grid(grid)).with_id("versions");
    let (n, r, w) = (settings.n, settings.r, settings.w);
    panel.add_note(&format!("Quorums: N={n}, W={w}, R={r}"), Faint);
    if let Some((node, direction)) = most_skewed_clock(cluster).filter(|_| shows_timestamps) {
        panel.add_note(
            &format!("The highest timestamp wins, and {node}'s clock is {direction}."),
            InTransition,
        );
    }
    panel
}

fn stored_versions_diagram_item(entry: &VersionSet, shows_timestamps: bool) -> DiagramItem {
    let item = match entry.versions() {
        [] => return DiagramItem::new("nothing", Faint),
        [one] => {
            let (value, clock) = (one.value.as_deref().unwrap_or("tombstone"), one.vector_clock());
            let version = if shows_timestamps { one.stamp.to_string() } else { clock.to_string() };
            let style = ItemStyle::series_colour_for(clock.write_count().saturating_sub(1));
            DiagramItem::new(&format!("{value}\n{version}"), style)
        }
        siblings => DiagramItem::new(&format!("{entry}\n{} siblings", siblings.len()), InTransition),
    };
    item.tooltip(&crate::dynamo::message::format_versions(entry))
}

/// Returns the node whose wall clock is furthest from true time, and in which direction, if the clocks differ notably.
fn most_skewed_clock(cluster: &Cluster<'_, DynamoLab>) -> Option<(ActorId, &'static str)> {
    let clocks = cluster.clocks.iter().filter(|(id, _)| id.is_node());
    let times = clocks.map(|(id, clock)| (clock.wall_error_nanos(cluster.now), *id));
    let ((slowest, behind), (fastest, ahead)) = (times.clone().min()?, times.max()?);
    let worst =
        if fastest.unsigned_abs() > slowest.unsigned_abs() { (ahead, "ahead") } else { (behind, "behind") };
    (fastest.abs_diff(slowest) >= MIN_NOTABLE_CLOCK_SKEW.0).then_some(worst)
}

/// Draws the timeline row of replica `id` over `period`. It shows the replica's downtime and each value that it stored for
/// `focus.key`. If clients generate their own requests (`has_background_load`), only a resurrected value gets a label.
fn replica_lane(
    past: &TraceSoFar<'_>,
    id: ActorId,
    focus: &DisplayedKey,
    period: (Time, Time),
    has_background_load: bool,
) -> Lane {
    let mut lane = past.lane_with_downtime(&format!("replica {id}"), id, period);
    for (at, _, fact) in past.facts::<Fact>(period).filter(|(_, actor, _)| *actor == id) {
        let Fact::Stored { key, text } = fact else { continue };
        let is_resurrected = focus.resurrected_at == Some((id, at));
        let item = match &**text {
            _ if *key != focus.key => continue,
            _ if is_resurrected => DiagramItem::new(&format!("{text} again"), Violation),
            _ if has_background_load => DiagramItem::new("", Faint),
            _ => DiagramItem::new(text, if &**text == TOMBSTONE_TEXT { InTransition } else { Plain }),
        };
        lane.points.push((at, item.tooltip(&format!("Replica {id} stores “{text}”."))));
    }
    lane
}
