//! A network partition as two sides: what the nodes on each side hold, and how their clients' requests have ended.

use super::key_log::{KeyLog, Outcome, Request};
use crate::dynamo::DynamoLab;
use crate::dynamo::display::view;
use sim::command::{ActorSelector, Command};
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Down, Faint, Pending, Plain};

/// The nodes on each side of the latest partition, or `None` if it may have ended or does not split the nodes in two.
pub(super) fn latest_partition(
    cluster: &Cluster<'_, DynamoLab>,
    past: &TraceSoFar<'_>,
) -> Option<[Vec<ActorId>; 2]> {
    let commands = &past.trace().timeline.marks;
    let so_far = &commands[..commands.partition_point(|command| command.event < past.next_event_id())];
    let mut recent = so_far.iter().rev().take(TraceSoFar::MAX_TRACE_RECORDS_PER_LOOKUP);
    let latest = recent.find(|command| {
        !command.nothing_to_do
            && matches!(
                command.command,
                Some(
                    Command::Partition { .. }
                        | Command::PartitionOneWay { .. }
                        | Command::Reconnect(_)
                        | Command::Heal(_)
                )
            )
    })?;
    let Command::Partition { groups, span } = latest.command.as_ref()? else { return None };
    if span.is_some_and(|span| latest.at + span <= past.now()) {
        return None;
    }

    let is_in = |group: &[ActorSelector], node: &ActorId| group.contains(&ActorSelector::Actor(*node));
    let nodes = view::node_storage_views(cluster).into_iter().map(|store| store.id);
    let (named, rest): (Vec<_>, Vec<_>) =
        nodes.partition(|node| groups.first().is_some_and(|group| is_in(group, node)));
    let is_split = match &groups[..] {
        [only] => only.iter().all(|member| member.actor().is_some()),
        [_, second] => rest.iter().all(|node| is_in(second, node)),
        _ => false,
    };

    let is_named_first = named.first()? < rest.first()?;
    is_split.then_some(if is_named_first { [named, rest] } else { [rest, named] })
}

pub(super) fn panel(
    cluster: &Cluster<'_, DynamoLab>,
    past: &TraceSoFar<'_>,
    log: &KeyLog<'_>,
    replicas: &[ActorId],
    partition: Option<[Vec<ActorId>; 2]>,
) -> Panel {
    let stores = view::node_storage_views(cluster);
    let is_split = partition.is_some();
    let sides = partition.map_or_else(|| vec![stores.iter().map(|store| store.id).collect()], Vec::from);

    // Each client appears once, below the node that it has contacted last.
    let requests = log.shown_requests(past);
    let latest = SortedMap::from_iter(requests.iter().map(|request| (request.client, request)));

    let mut graph = Graph { layout: GraphLayout::FixedGrid, ..Graph::default() };
    let mut column = 0;
    for (side, nodes) in sides.iter().enumerate() {
        if side > 0 {
            let gap = DiagramItem::new("partition", Plain).bare().with_icon(ItemIcon::No);
            graph.cards.push(GraphCard::new(gap).placed_at(column, 0));
            column += 1;
        }
        for store in stores.iter().filter(|store| nodes.contains(&store.id)) {
            let clients = latest.values().filter(|request| request.contacted == store.id);
            let node = node_card(cluster, log, store, replicas.contains(&store.id));
            for (row, mut card) in
                (0..).zip([node].into_iter().chain(clients.map(|request| client_card(log, request))))
            {
                for item in card.lines.iter_mut().chain([&mut card.heading]) {
                    item.words.push(format!("side{side}"));
                }
                graph.cards.push(card.placed_at(column, row));
            }
            column += 1;
        }
    }

    let title = if is_split { "The two sides of the partition" } else { "What each node stores" };
    let mut panel = Panel::new(title, Diagram::Graph(graph));
    for (side, nodes) in sides.iter().enumerate().filter(|_| is_split) {
        let count = nodes.iter().filter(|node| replicas.contains(node)).count();
        let text = format!("{}'s side: {}", nodes[0], pluralize(count as u64, "replica"));
        let label = DiagramItem::new(&text, Pending);
        panel.add_outline(&format!("side{side}"), label);
    }
    panel.with_id("sides").with_subject("key", &log.key)
}

fn node_card(
    cluster: &Cluster<'_, DynamoLab>,
    log: &KeyLog<'_>,
    store: &view::NodeStorageView<'_>,
    is_replica: bool,
) -> GraphCard {
    let entry = store.durable.versions_including_hints(&log.key, cluster.settings.conflicts);
    let (role, style) = match cluster.actor_state(store.id) {
        None => ("down", Down),
        Some(_) if is_replica => ("replica", Plain),
        Some(_) if entry.is_empty() => ("not a replica", Faint),
        Some(_) => ("substitute", Plain),
    };

    let value = entry.to_string();
    let line = DiagramItem::new(&value, if entry.is_empty() { Faint } else { log.style_of(&value) });
    let heading = DiagramItem::new(&format!("{}\n{role}", store.id), style).selecting(store.id);
    GraphCard { lines: vec![line.with_words("stored")], ..GraphCard::new(heading) }
}

fn client_card(log: &KeyLog<'_>, request: &Request<'_>) -> GraphCard {
    let outcome = match request.outcome {
        Outcome::Answered(answer) if request.is_read => DiagramItem::new(answer, log.style_of(answer)),
        Outcome::Answered(_) => DiagramItem::new("ok", Plain).with_icon(ItemIcon::Yes),
        Outcome::Waiting => DiagramItem::new("waiting", Faint).with_icon(ItemIcon::Clock),
        Outcome::Refused => DiagramItem::new("no quorum", Plain).with_icon(ItemIcon::No),
        Outcome::GaveUp => DiagramItem::new("timed out", Plain).with_icon(ItemIcon::No),
    };
    let heading = DiagramItem::new(&format!("{}\n{}", request.client, request.call()), Plain);
    let line = outcome.with_words("result").for_event(request.event);
    GraphCard { lines: vec![line], ..GraphCard::new(heading.selecting(request.client)) }
}
