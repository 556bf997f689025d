//! The lab's picture: connections climbing to the database's limit (or instances following the load), who holds those
//! connections, and where the orders are.

use super::fact::{Fact, InstanceState, item_display_name};
use super::message::{InvocationTask, is_payload_well_formed};
use super::monitor::scaling_violation_message;
use super::settings::{DATABASE_NODE, INSTANCE_POOL_SIZE, PLATFORM_NODE};
use super::view::{database_if_up, platform_if_up};
use super::{Actor, Database, DurableOrderStore, FunctionInstance, OrderId, ServerlessLab};
use crate::charts::{ChartTimeWindow, violation_style_if};
use sim::prelude::drawing::*;

type Cluster<'a> = sim::protocol::Cluster<'a, ServerlessLab>;
/// The events that this lab's actors reported to the trace, oldest first, each with its time and its actor.
type TimedFacts<'a> = crate::charts::TimedFacts<'a, Fact>;

/// The maximum number of instances that get their own bar in the diagram of who holds the database's connections. A line of text
/// says how many more there are.
const MAX_INSTANCE_CONNECTION_BARS: usize = 8;
/// The maximum number of orders drawn for each status (waiting, running and so on) in the “Orders” panel.
const MAX_ORDERS_PER_ROW: usize = 3;

pub(super) fn draw(cluster: &Cluster<'_>, past: &TraceSoFar<'_>) -> Whiteboard {
    let recent = ChartTimeWindow::new(past, Span::secs(16));
    let (facts, settings) = (recent.facts::<Fact>(), cluster.settings);
    let has_autoscaler = settings.uses_autoscaler();
    let shows_connections = !has_autoscaler || settings.potholes.pool_per_instance;
    let mut panels = Vec::from_iter(shows_connections.then(|| connections_chart(cluster, &recent, &facts)));
    panels.extend(has_autoscaler.then(|| scaling_chart_panel(cluster, &recent, &facts)));
    panels.push(connection_holders_panel(cluster, &facts));
    panels.push(orders_by_status_panel(cluster, &facts, past.scene_start().is_some()));
    Whiteboard { panels }
}

/// Returns the legend entry for a chart's curve, in the series colour with this index.
fn legend_entry(name: &str, palette_index: u8) -> DiagramItem {
    DiagramItem::new(name, ItemStyle::SeriesColour(palette_index))
}

fn connections_chart(cluster: &Cluster<'_>, recent: &ChartTimeWindow<'_>, facts: &TimedFacts<'_>) -> Panel {
    let limit = cluster.settings.max_connections;
    let (functions, others) = database_if_up(cluster).map_or((0, 0), Database::connection_counts);
    let (mut used, mut instances, mut refusals) = (Vec::new(), Vec::new(), Vec::new());
    let mut is_exhausted = functions >= limit;
    for &(at, _, fact) in facts {
        match *fact {
            Fact::Connections { functions, others } => {
                is_exhausted |= functions >= limit;
                used.push((at, functions + others));
            }
            Fact::Instances { instances: count } => instances.push((at, count)),
            Fact::Serves { database: true } => used.push((at, 0)),
            Fact::Serves { database: false } => instances.push((at, 0)),
            Fact::Refuses { whom } if whom.is_client() => refusals.push((at.seconds(), f64::from(limit))),
            _ => {}
        }
    }
    let mut chart = recent.empty_chart("");
    let running = platform_if_up(cluster).map_or(0, |platform| platform.running_instance_count());
    let (used, instances) =
        (recent.gauge_curve(&used, functions + others), recent.gauge_curve(&instances, running));
    chart.add_curve(legend_entry("connections", 0), SeriesStyle::Staircase, used);
    chart.add_curve(legend_entry("instances", 1), SeriesStyle::Staircase, instances);
    let style = violation_style_if(is_exhausted, ItemStyle::Plain);
    chart.limit_lines.push((limit.into(), DiagramItem::new(&format!("max_connections = {limit}"), style)));
    recent.shade_outages(&mut chart, DATABASE_NODE);
    let mut note = format!("Function instances took all {limit} connections.");
    if !refusals.is_empty() {
        let times = pluralize(refusals.len() as u64, "time");
        note += &format!(" The back office was refused {times}: “too many clients”.");
        chart.add_curve(DiagramItem::new("refused", ItemStyle::Violation), SeriesStyle::Dots, refusals);
    }
    Panel::new("Database connections", Diagram::Chart(chart))
        .with_id("connections")
        .with_violation_note(is_exhausted.then_some(note))
}

fn scaling_chart_panel(cluster: &Cluster<'_>, recent: &ChartTimeWindow<'_>, facts: &TimedFacts<'_>) -> Panel {
    let (mut instances, mut loads, mut errors) = (Vec::new(), Vec::new(), Vec::new());
    let mut worst: Option<(u64, String)> = None;
    for &(at, _, fact) in facts {
        let Fact::Scales { wanted, load, .. } = *fact else { continue };
        instances.push((at.seconds(), f64::from(wanted)));
        loads.push((at.seconds(), load as f64 / 100.0));
        if let Some(error) = scaling_violation_message(cluster.settings, PLATFORM_NODE, fact) {
            errors.push((at.seconds(), f64::from(wanted)));
            let size = load.abs_diff(u64::from(wanted) * 100);
            if worst.as_ref().is_none_or(|(largest, _)| size > *largest) {
                worst = Some((size, error));
            }
        }
    }
    let mut chart = recent.empty_chart("");
    let peak = loads.iter().fold(0.0, |peak, point| point.1.max(peak));
    if peak > 3.0 * f64::from(cluster.settings.instances) {
        // On a linear axis, such a load would flatten the number of instances.
        (chart.y_axis.log, chart.y_axis.range) = (true, Some((0.5, peak * 1.5)));
        loads.iter_mut().for_each(|point| point.1 = point.1.max(0.5));
    }
    chart.add_curve(legend_entry("concurrent requests", 0), SeriesStyle::Line, loads);
    chart.add_curve(legend_entry("instances", 1), SeriesStyle::Staircase, instances);
    let style = violation_style_if(worst.is_some(), ItemStyle::Plain);
    chart.add_curve(DiagramItem::new("", style), SeriesStyle::Dots, errors);
    let limit = DiagramItem::new("concurrency limit", ItemStyle::Plain);
    chart.limit_lines.push((cluster.settings.instances.into(), limit));
    recent.shade_outages(&mut chart, PLATFORM_NODE);
    let is_cpu_only = cluster.settings.potholes.scale_on_cpu;
    let title = if is_cpu_only { "Autoscaler (measures only CPU)" } else { "Autoscaler" };
    Panel::new(title, Diagram::Chart(chart))
        .with_id("scaling")
        .with_violation_note(worst.map(|(_, error)| format!("Platform {error}.")))
}

/// Returns the panel of the lab's state diagram that shows who holds the database's connections. The top bar shows the total.
/// Below it are the shares of each instance and of the client that queries the database directly.
fn connection_holders_panel(cluster: &Cluster<'_>, facts: &TimedFacts<'_>) -> Panel {
    let (settings, database) = (cluster.settings, database_if_up(cluster));
    let (functions, others) = database.map_or((0, 0), |database| database.connection_counts());
    let (has_own_pool, is_full) =
        (settings.potholes.pool_per_instance, functions >= settings.max_connections);
    let limit = if has_own_pool { settings.max_connections } else { settings.pool_size };
    let meter = |id: ActorId, heading: &str, (value, style): (&str, ItemStyle), segments| {
        let heading = DiagramItem::new(heading, ItemStyle::Plain).selecting(id);
        let value_label = DiagramItem::new(value, style).with_words(&format!("{id} status"));
        MeterBar { heading, segments, capacity: None, value_label }
    };
    let usage = (&*format!("{functions} of {limit}"), violation_style_if(is_full, ItemStyle::Plain));
    let value = if database.is_some() { usage } else { ("down", ItemStyle::Down) };
    let total = meter(DATABASE_NODE, if has_own_pool { "database n2" } else { "shared pool" }, value, vec![]);
    let mut meters = vec![MeterBar { capacity: Some(limit.into()), ..total }];
    let was_refused = |whom| facts.iter().any(|(.., fact)| **fact == Fact::Refuses { whom });
    let mut unlisted = 0;
    for id in settings.instance_nodes() {
        let held = database.map_or(0, |database| database.connections_held_by(id));
        let instance = cluster.actor_state(id).and_then(Actor::instance);
        let (status, life) =
            (instance.map_or("down", FunctionInstance::status_label), instance.map(FunctionInstance::state));
        let colour = ItemStyle::series_colour_for(id.number().into());
        let share = (held.into(), DiagramItem::new(&held.to_string(), colour));
        meters[0].segments.push(share.clone());
        if held == 0 && life == Some(InstanceState::NotRunning) {
            continue;
        }
        if meters.len() > MAX_INSTANCE_CONNECTION_BARS {
            unlisted += 1;
            continue;
        }
        let value = match life {
            _ if is_full && held == 0 && was_refused(id) => ("refused", ItemStyle::Violation),
            Some(InstanceState::Busy) => (status, ItemStyle::Plain),
            Some(InstanceState::ColdStarting) => (status, ItemStyle::InTransition),
            _ => (status, ItemStyle::Down),
        };
        let pool = (share.0, share.1.with_words(&format!("{id} pool")));
        meters.push(meter(id, &format!("instance {id}"), value, vec![pool]));
    }
    let office = settings.direct_database_client();
    let value = match is_full {
        true => (if was_refused(office) { "refused" } else { "none left" }, ItemStyle::Violation),
        false => (if others > 0 { "connected" } else { "idle" }, ItemStyle::Faint),
    };
    let share = (others.into(), DiagramItem::default());
    meters.push(meter(office, &format!("back office {office}"), value, vec![share]));
    let panel =
        Panel::new("Connections held by serverless functions", Diagram::MeterBars(meters)).with_id("holders");
    let mut key = match has_own_pool {
        true => format!("Each instance keeps its own pool of {INSTANCE_POOL_SIZE}, even while frozen."),
        false => "Instances borrow a connection for each query.".to_owned(),
    };
    if unlisted > 0 {
        key += &format!(" Not shown: {}.", pluralize(unlisted, "more instance"));
    }
    panel.with_note(&key, violation_style_if(is_full, ItemStyle::Faint))
}

/// One cell of the “Orders” grid in the lab's state diagram: `(order ID, name of the item ordered, drawing style)`.
type OrderCell<'a> = (OrderId, &'a str, ItemStyle);

/// Returns one row of the “Orders” panel. It is labelled with `heading` and the count `total_orders`, and has a cell for each of
/// the last `MAX_ORDERS_PER_ROW` entries of `orders`.
fn order_status_row(heading: &str, total_orders: usize, orders: &[OrderCell<'_>]) -> GridRow {
    let cell = |(id, word, style): &OrderCell<'_>| {
        Some(DiagramItem::new(&format!("{}\n{id}", item_display_name(word)), *style))
    };
    let cells = orders[orders.len().saturating_sub(MAX_ORDERS_PER_ROW)..].iter().map(cell).collect();
    let heading = format!("{heading}\n{}", pluralize(total_orders as u64, "order"));
    GridRow { cells, ..GridRow::new(DiagramItem::new(&heading, ItemStyle::Plain)) }
}

/// A scene leaves out the orders that are waiting or running while there are none.
fn orders_by_status_panel(cluster: &Cluster<'_>, facts: &TimedFacts<'_>, is_scene: bool) -> Panel {
    let empty = DurableOrderStore::default();
    let [accepted, stored] = [PLATFORM_NODE, DATABASE_NODE]
        .map(|node| cluster.latest_durable_state(node, Actor::platform_or_database_store).unwrap_or(&empty));
    let [mut queued, mut running, mut done, mut dead, mut valid_dead, mut lost] = [const { Vec::new() }; 6];
    if let Some(platform) = platform_if_up(cluster) {
        let tasks = platform.instance_slots().iter().filter_map(|slot| platform.in_flight_task(*slot));
        let orders = tasks.flat_map(InvocationTask::orders);
        running.extend(orders.map(|order| (order.id, &*order.word, ItemStyle::InTransition)));
    }
    for (id, letter) in accepted.queue.iter() {
        match (letter.aside, is_payload_well_formed(&letter.word)) {
            (true, true) => valid_dead.push((*id, &*letter.word, ItemStyle::Violation)),
            (true, false) => dead.push((*id, &*letter.word, ItemStyle::Down)),
            _ if running.iter().any(|(order, ..)| order == id) => {}
            _ => queued.push((*id, &*letter.word, ItemStyle::Pending)),
        }
    }
    let is_gone = |order| !stored.done.contains_key(order) && !accepted.queue.contains_key(order);
    for (.., fact) in facts {
        match fact {
            Fact::Done { order, word } => done.push((*order, &**word, ItemStyle::Plain)),
            Fact::Swallows { order } if is_gone(order) => lost.push((*order, "lost", ItemStyle::Violation)),
            _ => {}
        }
    }
    dead.extend(&valid_dead);
    let mut rows = vec![
        order_status_row("waiting", queued.len(), &queued),
        order_status_row("running", running.len(), &running),
        order_status_row("stored", stored.done.len(), &done),
        order_status_row("dead letters", dead.len(), &dead),
    ];
    if is_scene && queued.is_empty() && running.is_empty() {
        rows.drain(..2);
    }
    rows.extend((!lost.is_empty()).then(|| order_status_row("deleted", lost.len(), &lost)));
    let grid = Grid { column_headings: vec![String::new(); MAX_ORDERS_PER_ROW], rows, ..Grid::default() };
    let swallowed = lost.last().map(|(id, ..)| {
        format!("Order {id} failed, but the function reported success, so it was deleted and never stored.")
    });
    let reason = match cluster.settings.potholes {
        potholes if potholes.whole_batch => ", because one failure fails its whole batch",
        potholes if potholes.count_throttles => ", because throttling counts as a failure",
        _ => "",
    };
    let describe = |&(id, item, _)| format!("The valid order {id} ({item}) was dead-lettered{reason}.");
    let dead_lettered = valid_dead.last().map(describe);
    Panel::new("Orders", Diagram::Grid(grid))
        .with_id("outcomes")
        .with_violation_note(swallowed.or(dead_lettered))
}
