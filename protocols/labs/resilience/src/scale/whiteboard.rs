//! The lab's picture: throughput against the number of servers (or the chain of calls between microservices), where each
//! node's time goes, and order latency against its target.

mod comparison;

use super::settings::{Architecture, ReadPolicy, Settings};
use super::utilisation::CpuTimeTotals;
use super::{Actor, Fact, Invariant, ORDER_STEPS, OrderStep, ScalingLab, ServerSet};
use crate::charts::{ChartTimeWindow, CurvePoints, violation_style_if};
use sim::prelude::drawing::*;

type Cluster<'a> = sim::protocol::Cluster<'a, ScalingLab>;
type TimedFacts<'a> = crate::charts::TimedFacts<'a, Fact>;

/// The longest period over which throughput is averaged for each cluster size. The measurement uses the last part of the time
/// that the cluster spent at that size, or all of it if that was shorter.
const THROUGHPUT_SAMPLE_PERIOD: Span = Span::secs(2);

pub(super) fn draw(cluster: &Cluster<'_>, past: &TraceSoFar<'_>) -> Whiteboard {
    let recent = ChartTimeWindow::new(past, Span::secs(10));
    let facts = recent.facts::<Fact>();
    let members = cluster_members(cluster);
    let first = match cluster.settings.architecture {
        Architecture::Monolith => throughput_panel(cluster, &recent, &facts),
        Architecture::Microservices => call_chain_panel(cluster, &recent),
    };
    let last = overbilling_panel(cluster.settings, members, &facts)
        .filter(|_| !past.is_requested("latency"))
        .unwrap_or_else(|| latency_panel(cluster.settings, &recent, &facts));

    let mut panels = vec![first, utilisation_panel(cluster, members), last];
    panels.extend(past.is_requested("comparison").then(|| comparison::panel(cluster, past)));
    panels.extend(past.is_requested("capacity").then(|| comparison::capacity_panel(cluster)));
    Whiteboard { panels }
}

/// The nodes that are part of the shop, without the spares.
fn cluster_members(cluster: &Cluster<'_>) -> ServerSet {
    let count = cluster.settings.node_and_spare_counts().0;
    let first = ServerSet::first_n_nodes(count);
    match cluster.actors.first() {
        Some((_, Some(Actor::Server(leader)), _)) => leader.cluster_members(count),
        Some((.., disk)) => disk.log.joined.iter().fold(first, ServerSet::with_server),
        None => first,
    }
}

/// Returns the node's processing time and request counts for the last complete second, or `None` if it is down.
fn node_load_last_second(cluster: &Cluster<'_>, node: ActorId) -> Option<CpuTimeTotals> {
    Some(cluster.actor_state(node)?.utilisation_meter()?.last_second_cpu_totals())
}

fn node_label(node: ActorId, settings: &Settings) -> String {
    let part = match (settings.architecture, node.number()) {
        (Architecture::Monolith, 1) => "leader",
        (Architecture::Monolith, _) => "follower",
        (_, 1) => "front end",
        (_, 2) => "pricing",
        (_, 3) => "inventory",
        (_, 4) => "payments",
        _ => "orders",
    };
    format!("{part} {node}")
}

fn node_heading(node: ActorId, settings: &Settings) -> DiagramItem {
    DiagramItem::new(&node_label(node, settings), ItemStyle::Plain).selecting(node)
}

/// Whether the monolith's servers exceed their thread limit in a cluster of `members`. That happens only with the planted bug
/// `thread_per_peer`.
fn is_over_thread_limit(settings: &Settings, members: ServerSet) -> bool {
    let needs_too_many = settings.potholes.thread_per_peer && members.count() > settings.max_threads;
    settings.architecture == Architecture::Monolith && needs_too_many
}

/// Returns two curves of measured throughput against the number of servers: `[orders per second, reads per second]`. They cover
/// the sizes that the cluster had during `recent`, and `servers` is its current size.
fn throughput_curves(servers: u32, recent: &ChartTimeWindow<'_>, facts: &TimedFacts<'_>) -> [CurvePoints; 2] {
    let (mut points, mut counts) = ([Vec::new(), Vec::new()], [0.0; 2]);
    let (mut servers, mut end) = (servers, recent.trace_so_far.now());
    let mut finish = |servers: u32, length: Span, counts: [f64; 2]| {
        for (points, count) in points.iter_mut().zip(counts).filter(|_| length >= Span::millis(300)) {
            points.push((servers.into(), count / length.min(THROUGHPUT_SAMPLE_PERIOD).seconds()));
        }
    };
    for &(at, _, fact) in facts.iter().rev().take_while(|(at, ..)| *at >= recent.starts_at) {
        match fact {
            Fact::Joins { .. } => {
                finish(servers, end.since(at), std::mem::take(&mut counts));
                (servers, end) = (servers.saturating_sub(1), at);
            }
            Fact::Bought { .. } if end.since(at) < THROUGHPUT_SAMPLE_PERIOD => counts[0] += 1.0,
            Fact::Saw { .. } if end.since(at) < THROUGHPUT_SAMPLE_PERIOD => counts[1] += 1.0,
            _ => {}
        }
    }
    finish(servers, end.since(recent.starts_at), counts);
    points
}

/// Returns the theoretical maximum `[orders per second, reads per second]` for a monolith with `servers` servers, as limited by
/// processing time and fsync latency.
fn max_monolith_ops_per_second(settings: &Settings, servers: f64) -> [f64; 2] {
    let batch = settings.batch_window_timeout().0.min(settings.clients.max(1).into()) as f64;
    let replication = 2.0 * (servers - 1.0) * settings.message_time.seconds() / batch;
    let per_order = settings.order_processing_time().seconds() + replication;
    let mean_sync = (settings.sync_min + settings.sync_max).seconds() / 2.0;
    let fsync = if settings.potholes.no_batching { mean_sync } else { 0.0 };
    let readers = if settings.reads == ReadPolicy::Any { servers } else { 1.0 };
    [1.0 / per_order.max(fsync), readers / settings.read_time.seconds()]
}

fn throughput_panel(cluster: &Cluster<'_>, recent: &ChartTimeWindow<'_>, facts: &TimedFacts<'_>) -> Panel {
    let (settings, members) = (cluster.settings, cluster_members(cluster));
    let largest = (settings.nodes + settings.spares + 2).max(7);
    let mut chart = Chart::new("servers", "per second");
    let measured = throughput_curves(members.count(), recent, facts);
    let orders = measured[0].first().map(|point| point.1);
    let mut top: f64 = 100.0;
    for (kind, mut dots) in measured.into_iter().enumerate() {
        let style = ItemStyle::SeriesColour(kind as u8);
        let capacity = |size: f64| (size, max_monolith_ops_per_second(settings, size)[kind]);
        let mut curve: CurvePoints = (1..=largest).map(f64::from).map(capacity).collect();
        curve.retain(|point| point.1.is_finite());
        top = curve.iter().chain(&dots).fold(top, |top, point| top.max(point.1));
        // A logarithmic axis has no zero, so a rate below one is drawn on the axis.
        dots.iter_mut().for_each(|point| point.1 = point.1.max(1.0));
        chart.add_curve(DiagramItem::new("", style), SeriesStyle::Dashed, curve);
        chart.add_curve(DiagramItem::new(["orders", "reads"][kind], style), SeriesStyle::Dots, dots);
    }
    let right = f64::from(largest) + 0.5;
    (chart.x_axis.range, chart.y_axis.range, chart.y_axis.log) =
        (Some((0.5, right)), Some((1.0, top * 3.0)), true);
    let is_out = is_over_thread_limit(settings, members);
    if is_out {
        let left = f64::from(settings.max_threads) + 0.5;
        chart.labelled_x_ranges.push((left, right, DiagramItem::new("out of threads", ItemStyle::Violation)));
    }
    let mut panel = Panel::new("Throughput against servers", Diagram::Chart(chart)).with_id("throughput");
    let servers = pluralize(members.count().into(), "server");
    if let Some(orders) = orders {
        let note = match is_out {
            true => format!("Growing to {servers} cut throughput to {orders:.0} orders per second."),
            false => format!("With {servers}: {orders:.0} orders per second."),
        };
        panel.add_note(&note, violation_style_if(is_out, ItemStyle::Plain));
    }
    panel.with_note("Dots: measured. Dashed: calculated capacity.", ItemStyle::Faint)
}

/// Builds the panel that shows the front end and the four services that it calls in sequence, each with its current request rate.
fn call_chain_panel(cluster: &Cluster<'_>, recent: &ChartTimeWindow<'_>) -> Panel {
    let (settings, is_violated) = (cluster.settings, recent.trace_so_far.violation().is_some());
    let mut graph = Graph { layout: GraphLayout::FixedGrid, ..Graph::default() };
    let front_node = Settings::ORDER_ENTRY_NODE;
    let card = |node: ActorId, name: String| {
        let rate = node_load_last_second(cluster, node).map(|done| u64::from(done.orders));
        let style = if rate.is_some() { ItemStyle::Plain } else { ItemStyle::Down };
        let mut card = GraphCard::new(DiagramItem::new(&name, style).selecting(node));
        let is_front = node == front_node;
        let noun = if is_front { "order" } else { "call" };
        let text = rate.map_or("down".to_owned(), |rate| format!("{}/s", pluralize(rate, noun)));
        let is_chatty = is_violated && !is_front && settings.potholes.call_per_item;
        card.lines.push(DiagramItem::new(&text, violation_style_if(is_chatty, ItemStyle::Plain)));
        card
    };
    let mut front = card(front_node, node_label(front_node, settings)).placed_at(0, 1);
    if let Some(Actor::Front(state)) = cluster.actor_state(front_node) {
        let (open, queued) = state.running_and_queued_counts();
        let style = violation_style_if(is_violated && queued > 0, ItemStyle::Plain);
        front.lines.push(DiagramItem::new(&format!("{open} running, {queued} queued"), style));
    }
    graph.cards.push(front);
    for (step, (column, row)) in ORDER_STEPS.into_iter().zip([(0, 0), (1, 0), (1, 2), (0, 2)]) {
        let node = Settings::service_node(step);
        graph.add_edge(0, graph.cards.len(), DiagramItem::default());
        let name = format!("{}. {}", step as u8 + 1, node_label(node, settings));
        graph.cards.push(card(node, name).placed_at(column, row));
    }
    Panel::new("Microservices, called in series", Diagram::Graph(graph)).with_id("services")
}

fn utilisation_panel(cluster: &Cluster<'_>, members: ServerSet) -> Panel {
    let (settings, is_out) = (cluster.settings, is_over_thread_limit(cluster.settings, members));
    let (needed, limit) = (members.count(), settings.max_threads);
    let meter = |node: ActorId| {
        let busy = node_load_last_second(cluster, node).map(|done| done.client_vs_coordination_percent());
        // A task counts in full in one second even if it runs into the next, so the sum can exceed 100.
        let (own, others) = busy.unwrap_or_default();
        let own = own.min(100);
        let others = others.min(100 - own);

        let (text, style) = match busy {
            None => ("down".to_owned(), ItemStyle::Down),
            Some(_) if is_out => (format!("{needed} of {limit} threads"), ItemStyle::Violation),
            Some(_) => (format!("{} %", own + others), ItemStyle::Plain),
        };
        let value_label = DiagramItem::new(&text, style);
        let work = (own as f64, DiagramItem::new("work", ItemStyle::Plain).with_words(&node.to_string()));
        let coordination =
            DiagramItem::new("coordination", ItemStyle::InTransition).with_words(&node.to_string());
        let segments = vec![work, (others as f64, coordination)];
        MeterBar { heading: node_heading(node, settings), segments, capacity: Some(100.0), value_label }
    };
    let problem = format!(
        "With one thread per peer, every server needs {needed} threads but may have only {limit}, so all reject requests."
    );
    Panel::new("CPU use in the last second", Diagram::MeterBars(members.iter().map(meter).collect()))
        .with_id("cpu")
        .with_violation_note(is_out.then_some(problem))
        .with_note("Grey: orders and reads. Coloured: coordination.", ItemStyle::Faint)
}

/// Builds the panel that explains the latest order for which a client was charged too much money. It lists each charging node's
/// code version (old or new) and the amount that it bills. Returns `None` if `facts` has no such order.
fn overbilling_panel(settings: &Settings, members: ServerSet, facts: &TimedFacts<'_>) -> Option<Panel> {
    let (culprit, client, coins, owed) = facts.iter().rev().find_map(|&(_, node, fact)| match *fact {
        Fact::Overcharges { client, coins, owed } => Some((node, client, coins, owed)),
        _ => None,
    })?;
    let mut grid = Grid::with_columns("", ["code version", "charges"]);
    let payments = Settings::service_node(OrderStep::ChargeClient);
    for node in
        members.iter().filter(|node| settings.architecture == Architecture::Monolith || *node == payments)
    {
        let style = violation_style_if(node == culprit, ItemStyle::Plain);
        let (version, coins) = if node == culprit { ("old", coins) } else { ("new", owed) };
        let cells = [DiagramItem::new(version, style), DiagramItem::new(&format!("{coins} coins"), style)];
        grid.push_row(node_heading(node, settings), cells);
    }
    let note = format!(
        "The deployment missed {culprit}. Its old code reads the gift flag as “charge again”, and took {coins} coins instead of {owed}."
    );
    let panel = Panel::new(&format!("Bill for {client}'s gift order"), Diagram::Grid(grid)).with_id("bill");
    Some(panel.with_violation_note(Some(note)))
}

fn latency_panel(settings: &Settings, recent: &ChartTimeWindow<'_>, facts: &TimedFacts<'_>) -> Panel {
    let (mut medians, mut timeouts, mut rest) = (Vec::new(), Vec::new(), facts);
    for end in recent.sample_times() {
        let (step, later) = rest.split_at(rest.partition_point(|(at, ..)| *at <= end));
        rest = later;
        let (mut latencies, mut timeout) = (Vec::new(), None);
        for &(.., fact) in step {
            match *fact {
                Fact::Bought { took, partner: false, .. } => latencies.push(took.0),
                Fact::GaveUp { took, buys: true, .. } | Fact::Refused { took, .. } => timeout = Some(took),
                _ => {}
            }
        }
        latencies.sort_unstable();
        let median = latencies.get(latencies.len() / 2);
        medians.extend(median.map(|median| (end.seconds(), *median as f64 / 1e6)));
        timeouts.extend(timeout.map(|took: Span| (end.seconds(), took.seconds() * 1e3)));
    }
    let (target, is_slow) =
        (settings.latency_target(), recent.is_first_violation_of(Invariant::LatencyTarget.name()));
    let worst = medians.iter().chain(&timeouts).fold(0.0, |worst, point| point.1.max(worst));
    let mut chart = recent.empty_chart("ms");
    let style = violation_style_if(is_slow, ItemStyle::SeriesColour(0));
    chart.add_curve(DiagramItem::new("median", style), SeriesStyle::Line, medians);
    if !timeouts.is_empty() {
        let style = violation_style_if(recent.trace_so_far.violation().is_some(), ItemStyle::InTransition);
        chart.add_curve(DiagramItem::new("timed out", style), SeriesStyle::Dots, timeouts);
    }
    chart.limit_lines.push((target.seconds() * 1e3, DiagramItem::new("target", ItemStyle::Plain)));
    recent.shade_outages(&mut chart, Settings::ORDER_ENTRY_NODE);
    let cause = match settings.potholes {
        potholes if potholes.single_queue => ", because they queue behind each other",
        potholes if potholes.call_per_item => ", because every item needs its own calls",
        potholes if potholes.no_batching => ", because each needs its own fsync",
        _ => "",
    };
    let problem = (is_slow && worst > target.seconds() * 1e3)
        .then(|| format!("Orders take up to {worst:.0} ms against a target of {}{cause}.", target.rounded()));
    Panel::new("Order latency", Diagram::Chart(chart)).with_id("latency").with_violation_note(problem)
}
