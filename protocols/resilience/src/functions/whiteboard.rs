//! The lab's picture: connections climbing to the database's limit (or instances following the load), who holds those
//! connections, and where the orders are.

use super::fact::describe_payload;
use super::message::is_payload_well_formed;
use super::monitor::describe_scaling_error;
use super::settings::INSTANCE_POOL_SIZE;
use super::view::{running_database, running_platform};
use super::{
    Actor, DATABASE_NODE, DurableOrderStore, Fact, FunctionInstance, InstanceState, InvocationTask, OrderId,
    PLATFORM_NODE, ServerlessLab,
};
use crate::charts::{ChartTimeWindow, error_style_if};
use sim::prelude::drawing::*;

type Cluster<'a> = sim::protocol::Cluster<'a, ServerlessLab>;
type TimedFacts<'a> = crate::charts::TimedFacts<'a, Fact>;

/// The maximum number of instances that get a row of their own.
const MAX_INSTANCE_ROWS: usize = 8;
/// The maximum number of orders shown in one row.
const MAX_ORDERS_PER_ROW: usize = 3;

pub(super) fn draw(cluster: &Cluster<'_>, past: &TraceSoFar<'_>) -> Whiteboard {
    let recent = ChartTimeWindow::new(past, Span::secs(16));
    let (facts, settings) = (recent.facts::<Fact>(), cluster.settings);
    let mut panels = Vec::new();
    if !settings.uses_autoscaler() || settings.potholes.pool_per_instance {
        panels.push(connections_panel(cluster, &recent, &facts));
    }
    if settings.uses_autoscaler() {
        panels.push(autoscaler_panel(cluster, &recent, &facts));
    }
    panels.extend([connection_holders_panel(cluster, &facts), orders_panel(cluster, &facts)]);
    Whiteboard { panels }
}

fn connections_panel(cluster: &Cluster<'_>, recent: &ChartTimeWindow<'_>, facts: &TimedFacts<'_>) -> Panel {
    let limit = cluster.settings.slots;
    let (functions, others) =
        running_database(cluster).map_or((0, 0), |database| database.connection_counts());
    let (mut used, mut instances, mut refusals) = (Vec::new(), Vec::new(), Vec::new());
    let mut is_exhausted = functions >= limit;
    for &(at, _, fact) in facts {
        match *fact {
            Fact::Slots { functions, others } => {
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
    let running = running_platform(cluster).map_or(0, |platform| platform.running_instance_count());
    let used = recent.gauge_curve(&used, functions + others);
    chart.add_curve(
        DiagramItem::new("connections", ItemStyle::SeriesColour(0)),
        SeriesStyle::Staircase,
        used,
    );
    chart.add_curve(
        DiagramItem::new("instances", ItemStyle::SeriesColour(1)),
        SeriesStyle::Staircase,
        recent.gauge_curve(&instances, running),
    );
    let label = format!("max_connections = {limit}");
    chart
        .limit_lines
        .push((limit.into(), DiagramItem::new(&label, error_style_if(is_exhausted, ItemStyle::Plain))));
    recent.shade_outages(&mut chart, DATABASE_NODE);
    let mut note = format!("Function instances took all {limit} connections.");
    if !refusals.is_empty() {
        let times = pluralize(refusals.len() as u64, "time");
        note += &format!(" The back office was refused {times}: “too many clients”.");
        chart.add_curve(DiagramItem::new("refused", ItemStyle::Violation), SeriesStyle::Dots, refusals);
    }
    Panel::new("Database connections", Diagram::Chart(chart))
        .with_violation_note(is_exhausted.then_some(note))
}

fn autoscaler_panel(cluster: &Cluster<'_>, recent: &ChartTimeWindow<'_>, facts: &TimedFacts<'_>) -> Panel {
    let (mut instances, mut loads, mut errors) = (Vec::new(), Vec::new(), Vec::new());
    let mut worst: Option<(u64, String)> = None;
    for &(at, _, fact) in facts {
        let Fact::Scales { wanted, load, most } = *fact else { continue };
        instances.push((at.seconds(), f64::from(wanted)));
        loads.push((at.seconds(), load as f64 / 100.0));
        if let Some(error) =
            describe_scaling_error(cluster.settings, PLATFORM_NODE, wanted.into(), load, most)
        {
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
    chart.add_curve(
        DiagramItem::new("concurrent requests", ItemStyle::SeriesColour(0)),
        SeriesStyle::Line,
        loads,
    );
    chart.add_curve(
        DiagramItem::new("instances", ItemStyle::SeriesColour(1)),
        SeriesStyle::Staircase,
        instances,
    );
    chart.add_curve(
        DiagramItem::new("", error_style_if(worst.is_some(), ItemStyle::Plain)),
        SeriesStyle::Dots,
        errors,
    );
    chart
        .limit_lines
        .push((cluster.settings.instances.into(), DiagramItem::new("concurrency limit", ItemStyle::Plain)));
    recent.shade_outages(&mut chart, PLATFORM_NODE);
    let is_cpu_only = cluster.settings.potholes.scale_on_cpu;
    let title = if is_cpu_only { "Autoscaler (measures only CPU)" } else { "Autoscaler" };
    Panel::new(title, Diagram::Chart(chart))
        .with_violation_note(worst.map(|(_, error)| format!("Platform {error}.")))
}

/// The database's connections as one bar, and below it the share of each instance and of the back office.
fn connection_holders_panel(cluster: &Cluster<'_>, facts: &TimedFacts<'_>) -> Panel {
    let (settings, database) = (cluster.settings, running_database(cluster));
    let (functions, others) = database.map_or((0, 0), |database| database.connection_counts());
    let (has_own_pool, is_full) = (settings.potholes.pool_per_instance, functions >= settings.slots);
    let limit = if has_own_pool { settings.slots } else { settings.pool };
    let value_label = match database {
        Some(_) => {
            DiagramItem::new(&format!("{functions} of {limit}"), error_style_if(is_full, ItemStyle::Plain))
        }
        None => DiagramItem::new("down", ItemStyle::Down),
    };
    let heading =
        DiagramItem::new(if has_own_pool { "database n2" } else { "shared pool" }, ItemStyle::Plain)
            .selecting(DATABASE_NODE);
    let mut meters =
        vec![MeterBar { heading, segments: Vec::new(), capacity: Some(limit.into()), value_label }];
    let mut unlisted = 0;
    for id in settings.instance_nodes() {
        let held = database.map_or(0, |database| database.connections_held_by(id));
        let instance = cluster.actor_state(id).and_then(Actor::instance);
        let (status, life) =
            (instance.map_or("down", FunctionInstance::status_label), instance.map(FunctionInstance::state));
        let share = (
            held.into(),
            DiagramItem::new(&held.to_string(), ItemStyle::series_colour_for(id.number().into())),
        );
        meters[0].segments.push(share.clone());
        if held == 0 && life == Some(InstanceState::NotRunning) {
            continue;
        }
        if meters.len() > MAX_INSTANCE_ROWS {
            unlisted += 1;
            continue;
        }
        let value_label = match life {
            _ if is_full && held == 0 && was_connection_refused(id, facts) => {
                DiagramItem::new("refused", ItemStyle::Violation)
            }
            Some(InstanceState::Busy) => DiagramItem::new(status, ItemStyle::Plain),
            Some(InstanceState::ColdStarting) => DiagramItem::new(status, ItemStyle::InTransition),
            _ => DiagramItem::new(status, ItemStyle::Down),
        };
        let heading = DiagramItem::new(&format!("instance {id}"), ItemStyle::Plain).selecting(id);
        meters.push(MeterBar { heading, segments: vec![share], capacity: None, value_label });
    }
    let office = settings.back_office_client();
    let value_label = match is_full {
        true => DiagramItem::new(
            if was_connection_refused(office, facts) { "refused" } else { "none left" },
            ItemStyle::Violation,
        ),
        false => DiagramItem::new(if others > 0 { "connected" } else { "idle" }, ItemStyle::Faint),
    };
    let heading = DiagramItem::new(&format!("back office {office}"), ItemStyle::Plain).selecting(office);
    meters.push(MeterBar {
        heading,
        segments: vec![(others.into(), DiagramItem::default())],
        capacity: None,
        value_label,
    });
    let mut panel = Panel::new("Connections held by serverless functions", Diagram::Meters(meters));
    let mut key = match has_own_pool {
        true => {
            format!("Each instance keeps its own pool of {INSTANCE_POOL_SIZE}, even while frozen.")
        }
        false => "Instances borrow a connection for each query.".to_owned(),
    };
    if unlisted > 0 {
        key += &format!(" Not shown: {}.", pluralize(unlisted, "more instance"));
    }
    panel.add_note(&key, error_style_if(is_full, ItemStyle::Faint));
    panel
}

fn was_connection_refused(actor: ActorId, facts: &TimedFacts<'_>) -> bool {
    facts.iter().any(|(.., fact)| matches!(fact, Fact::Refuses { whom } if *whom == actor))
}

/// An order in the picture: its ID, its payload and its style.
type ShownOrderCell<'a> = (OrderId, &'a str, ItemStyle);

/// A grid row that shows the total `count` and the last few of `orders`.
fn order_row(heading: &str, count: usize, orders: &[ShownOrderCell<'_>]) -> GridRow {
    let cell = |(id, word, style): &ShownOrderCell<'_>| {
        Some(DiagramItem::new(&format!("{}\n{id}", describe_payload(word)), *style))
    };
    let cells = orders[orders.len().saturating_sub(MAX_ORDERS_PER_ROW)..].iter().map(cell).collect();
    let head =
        DiagramItem::new(&format!("{heading}\n{}", pluralize(count as u64, "order")), ItemStyle::Plain);
    GridRow { cells, ..GridRow::new(head) }
}

fn orders_panel(cluster: &Cluster<'_>, facts: &TimedFacts<'_>) -> Panel {
    let empty = DurableOrderStore::default();
    let [accepted, stored] = [PLATFORM_NODE, DATABASE_NODE]
        .map(|node| cluster.memory_or_disk(node, Actor::store).unwrap_or(&empty));
    let [mut queued, mut running, mut done, mut dead, mut valid_dead, mut lost] = [const { Vec::new() }; 6];
    if let Some(platform) = running_platform(cluster) {
        let orders = platform
            .instance_slots()
            .iter()
            .filter_map(|seat| platform.task_in_slot(*seat))
            .flat_map(InvocationTask::orders);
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
    for (.., fact) in facts {
        match fact {
            Fact::Done { order, word } => done.push((*order, &**word, ItemStyle::Plain)),
            Fact::Swallows { order }
                if !stored.done.contains_key(order) && !accepted.queue.contains_key(order) =>
            {
                lost.push((*order, "lost", ItemStyle::Violation));
            }
            _ => {}
        }
    }
    dead.extend(&valid_dead);
    let mut rows = vec![
        order_row("waiting", queued.len(), &queued),
        order_row("running", running.len(), &running),
        order_row("stored", stored.done.len(), &done),
        order_row("dead letters", dead.len(), &dead),
    ];
    rows.extend((!lost.is_empty()).then(|| order_row("deleted", lost.len(), &lost)));
    let grid = Grid { column_headings: vec![String::new(); MAX_ORDERS_PER_ROW], rows, ..Grid::default() };
    let swallowed = lost.last().map(|(id, ..)| {
        format!("Order {id} failed, but the function reported success, so it was deleted and never stored.")
    });
    let reason = match cluster.settings.potholes {
        potholes if potholes.whole_batch => ", because one failure fails its whole batch",
        potholes if potholes.throttled_is_tried => ", because throttling counts as a failure",
        _ => "",
    };
    let dead_lettered = valid_dead
        .last()
        .map(|(id, payload, _)| format!("The valid order {id} ({payload}) was dead-lettered{reason}."));
    Panel::new("Orders", Diagram::Grid(grid)).with_violation_note(swallowed.or(dead_lettered))
}
