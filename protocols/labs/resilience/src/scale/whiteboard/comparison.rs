//! The figures for scenes: a measurement beside its value before a change, and the capacity of each cluster size.

use super::super::Actor;
use super::super::settings::Settings;
use super::{Cluster, cluster_members, max_monolith_ops_per_second, node_load_last_second};
use sim::prelude::drawing::*;

/// The subject `measure` is `orders` for the throughput, or `read-latency` for the first client's latest read.
/// A change of settings replays the run, so the subject `before` has to supply the earlier value.
pub(super) fn panel(cluster: &Cluster<'_>, past: &TraceSoFar<'_>) -> Panel {
    let measure = past.subject("measure").unwrap_or("orders");
    let (title, unit, current) = match measure {
        "read-latency" => {
            let client = cluster.running(Actor::client).next();
            let latency = client.and_then(|(_, client)| client.memory.last_lookup_latency);
            ("Read latency", "ms", latency.map_or(0, |latency| latency.0 / 1_000_000))
        }
        _ => {
            let load = node_load_last_second(cluster, Settings::ORDER_ENTRY_NODE);
            ("Throughput", "orders/s", load.map_or(0, |load| u64::from(load.orders)))
        }
    };

    let bar = |heading: &str, value: u64, style| MeterBar {
        heading: DiagramItem::new(heading, ItemStyle::Plain),
        segments: vec![(value as f64, DiagramItem::new("", style).with_words(&format!("{heading} value")))],
        capacity: None,
        value_label: DiagramItem::new(&format!("{value} {unit}"), ItemStyle::Plain),
    };
    let before = past.subject("before").and_then(|value| value.parse().ok());
    let mut bars = Vec::from_iter(before.map(|value| bar("before", value, ItemStyle::Faint)));
    bars.push(bar("now", current, ItemStyle::SeriesColour(0)));

    let panel = Panel::new(title, Diagram::MeterBars(bars)).with_id("comparison");
    panel.with_subject("measure", &measure).with_subject("before", &past.subject("before").unwrap_or("none"))
}

/// Plots the calculated capacity for orders and for reads. It ends at the cluster's size, so it predicts nothing for the learner.
pub(super) fn capacity_panel(cluster: &Cluster<'_>) -> Panel {
    let servers = cluster_members(cluster).count();
    let mut chart = Chart::new("servers", "per second");
    chart.x_axis.range = Some((1.0, f64::from(servers.max(2))));

    for (kind, name) in ["orders", "reads"].into_iter().enumerate() {
        let capacity = |size: f64| (size, max_monolith_ops_per_second(cluster.settings, size)[kind]);
        let curve = (1..=servers).map(f64::from).map(capacity).filter(|point| point.1.is_finite());
        let label = DiagramItem::new(name, ItemStyle::SeriesColour(kind as u8));
        chart.add_curve(label, SeriesStyle::Line, curve.collect());
    }
    Panel::new("Calculated capacity", Diagram::Chart(chart)).with_id("capacity")
}
