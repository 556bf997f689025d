//! The lab's whiteboard: the chain, or the primary and its standbys, with each replica's latest writes, next to the clients'
//! requests and the leader changes.

use super::view::{log_and_commit_position, newest_config};
use super::{Actor, ChainConfig, ChainLab, Fact, ReplicaRole, StandbyAckPolicy, Topology, WriteId, WriteLog};
use crate::whiteboard_helpers::{RequestTimeline, anomaly_search_period, draw_leadership_lane, victim_first};
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Down, Faint, InTransition, Leader, Pending, Plain, Violation};

/// The maximum number of recent writes that the lab's diagram lists for each replica.
const MAX_WRITES_SHOWN_PER_REPLICA: usize = 3;

/// The ID and request text of an acknowledged write that the head or primary lacks, or `None` if there is no such write.
type LostAckedWrite<'a> = Option<(WriteId, &'a str)>;

pub(super) fn draw(cluster: &Cluster<'_, ChainLab>, past: &TraceSoFar<'_>) -> Whiteboard {
    let settings = cluster.settings;
    let config = newest_config(cluster).cloned().unwrap_or_else(|| settings.initial_config());
    let mut requests = RequestTimeline::new(past, settings.load);
    let lost_write =
        past.violation().and_then(|_| mark_lost_write_on_timeline(cluster, past, &config, &mut requests));
    if past.violation().is_some() && lost_write.is_none() {
        requests.mark_stale_read(Span::ZERO);
    }
    let lane = |id| draw_leadership_lane(past, &format!("replica {id}"), id, requests.shown_period, "config");
    let lanes = settings.server_ids().map(lane).filter(|lane| !lane.bars.is_empty()).collect();
    let requests = requests.draw_panel(past, "Requests and failovers", lanes, &|id| format!("client {id}"));
    Whiteboard { panels: vec![draw_replicas_panel(cluster, &config, lost_write), requests] }
}

fn mark_lost_write_on_timeline<'a>(
    cluster: &Cluster<'_, ChainLab>,
    past: &TraceSoFar<'a>,
    config: &ChainConfig,
    requests: &mut RequestTimeline,
) -> LostAckedWrite<'a> {
    let first = config.head_or_primary()?;
    let (history, _) = log_and_commit_position(cluster, first)?;
    let mut facts = victim_first(past, past.facts::<Fact>(anomaly_search_period(past)), |fact| {
        if let Fact::Answered { text, .. } = fact { Some(text) } else { None }
    });
    facts.find_map(|(at, client, fact)| {
        let Fact::Answered { text, node, wrote, .. } = fact else { return None };
        if history.write_id_at(wrote.place) == Some(*wrote) {
        return None;
        }
        let role = config.role_of(first, cluster.settings.copies).display_name();
        requests.anomaly_caption = Some(format!(
            "Lost write: {node} acknowledged {client}'s “{text}”, but it is not in the log of the current {role}, {first}."
        ));
        requests.mark_lost_write(client, at);
        Some((*wrote, &**text))
    })
}

fn draw_replicas_panel(
    cluster: &Cluster<'_, ChainLab>,
    config: &ChainConfig,
    lost: LostAckedWrite<'_>,
) -> Panel {
    let settings = cluster.settings;
    let is_chain = settings.copies == Topology::Chain;
    let mut graph = Graph { layout: GraphLayout::FixedGrid, ..Graph::default() };
    let skips_standbys = !is_chain && settings.wait == StandbyAckPolicy::NoStandby;
    let is_asynchronous = settings.potholes.ok_from_head || skips_standbys;
    let (label, style) = if is_asynchronous { ("async", Pending) } else { ("writes", Plain) };
    for (index, id) in (0..).zip(config.members.iter()) {
        let (column, row) = if is_chain || index == 0 { (index, 0) } else { (1, index - 1) };
        graph.cards.push(replica_card(cluster, config, *id, lost).placed_at(column, row));
        if index > 0 {
            let upstream = if is_chain { usize::from(index) - 1 } else { 0 };
            graph.add_edge(upstream, index.into(), DiagramItem::new(label, style));
        }
    }
    let manager = settings.manager_id();
    let style = if cluster.actor_state(manager).is_some() { Plain } else { Down };
    let heading = DiagramItem::new(&format!("manager {manager}"), style).selecting(manager);
    let lines = vec![DiagramItem::new(&format!("configuration {}", config.number), Faint)];
    graph.cards.push(GraphCard { lines, ..GraphCard::new(heading).placed_at(0, 1) });
    let first_row = if is_chain { 1 } else { config.members.len().max(1) as u16 - 1 };
    for (index, id) in (0..).zip(settings.server_ids().filter(|id| !config.has_member(*id))) {
        let (column, row) = if is_chain { (1 + index, 1) } else { (1, first_row + index) };
        graph.cards.push(replica_card(cluster, config, id, lost).placed_at(column, row));
    }
    let title = if is_chain { "Replication chain" } else { "Primary and standbys" };
    let note = "Each replica's latest writes. A dirty write is not yet known to be committed.";
    Panel::new(title, Diagram::Graph(graph)).with_id("replicas").with_note(note, Faint)
}

fn replica_card(
    cluster: &Cluster<'_, ChainLab>,
    config: &ChainConfig,
    id: ActorId,
    lost: LostAckedWrite<'_>,
) -> GraphCard {
    let post = config.role_of(id, cluster.settings.copies);
    let state = cluster.actor_state(id);
    let acts_as_leader = matches!(state, Some(Actor::Server(server)) if server.role().is_leader());
    let (status, style) = match state {
        None => (", down", Down),
        _ if acts_as_leader && !post.is_leader() => (", stale leader", InTransition),
        _ if post == ReplicaRole::Removed => ("", Faint),
        _ if config.fresh == Some(id) => (", copying", InTransition),
        _ => ("", if post.is_leader() { Leader } else { Plain }),
    };
    let heading = DiagramItem::new(&format!("{} {id}{status}", post.display_name()), style);
    let mut card = GraphCard::new(heading.selecting(id));
    if let Some((history, commit_position)) = log_and_commit_position(cluster, id) {
        let commit_position = if state.is_some() { commit_position } else { u64::MAX };
        card.lines = draw_latest_writes(history, commit_position, lost.map(|(id, _)| id));
    }
    if let Some((_, text)) = lost.filter(|_| post.is_leader()) {
        card.lines.drain(..card.lines.len().saturating_sub(MAX_WRITES_SHOWN_PER_REPLICA - 1));
        let value = text.trim_start_matches("write ");
        card.lines.push(DiagramItem::new(&format!("{value} is missing"), Violation));
    }
    card
}

fn draw_latest_writes(history: &WriteLog, commit_position: u64, lost: Option<WriteId>) -> Vec<DiagramItem> {
    if history.last_write_id().place == 0 {
        return vec![DiagramItem::new("no data", Faint)];
    }
    let latest = history.entries().skip(history.entries().len().saturating_sub(MAX_WRITES_SHOWN_PER_REPLICA));
    let lines = latest.map(|update| {
        let (status, style) = match update.id {
            id if Some(id) == lost => (" (acked)", InTransition),
            id if id.place > commit_position => (" (dirty)", Pending),
            _ => ("", Plain),
        };
        let WriteId { place, config } = update.id;
        DiagramItem::new(&format!("{}={}{status}", update.key, update.value), style)
            .tooltip(&format!("Write {place}, made in configuration {config}."))
    });
    lines.collect()
}
