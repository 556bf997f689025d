//! The lab's views: each device's unshared changes, its list with tombstones shown pale, and the rest of its document.
//!
//! Conditions can refer to these fields: `list`, `counter`, `entries`, `tags`, `changes`, `only`, `waiting` and `deleted` on a
//! device; `asks`, `waits` and `queue` on a user.

use super::document::{RegisterEntry, format_list};
use super::{Actor, Device, DocumentsLab, Replica, Settings};
use sim::kit::inspector::*;
use std::ops::RangeInclusive;
use std::sync::Arc;

pub(super) fn describe_actor(_: ActorId, state: Option<&Actor>, durable: &Replica, view: &mut ActorView) {
    match state {
        Some(Actor::Device(device)) => describe_device(device, view),
        Some(Actor::Person(client)) => {
            client.fill_view(view, |ask| ask.label());
            view.headline = "User who edits the document".to_owned();
        }
        None if view.id.is_node() => {
            view.add_field("changes", "changes on disk", durable.have.change_count(), "")
        }
        None => {}
    }
}

fn describe_device(device: &Device, view: &mut ActorView) {
    let (replica, only) = (device.replica(), device.unreplicated_change_count());
    view.role = Some(Role { rank: RoleCategory::Follower, label: "device", version: 0 });
    view.badge = format!("{only} unshared");
    view.headline = match only {
        0 => "Device whose changes have all been shared".to_owned(),
        _ => format!("Device with {} that no other device has", pluralize(only, "change")),
    };
    view.subline = format!("List: {}", replica.document.format_contents());
    view.add_field("list", "list", format_list(&replica.document.visible_list_item_texts()), "applied");
    describe_counter_and_tags(device, view);
    view.add_field("changes", "changes applied", replica.have.change_count(), "applied");
    view.add_field("unshared", "unshared changes", only, "");
    let buffered = device.buffered_change_count();
    view.add_field_if_some("waiting", "buffered changes", (buffered > 0).then_some(buffered), "buffered");
    let deleted = replica.document.list.len() - replica.document.visible_list_item_texts().len() as u64;
    view.add_field_if_some("tombstones", "tombstones", (deleted > 0).then_some(deleted), "collected");
}

fn describe_counter_and_tags(device: &Device, view: &mut ActorView) {
    let document = &device.replica().document;
    let entries = device.device_ids().into_iter().map(|id| document.counter_entry(id));
    view.add_field("counter", "counter", document.counter_value(), "applied");
    view.add_field("entries", "counter's entries", format!("[{}]", join_with(entries, ", ")), "applied");

    let with_ids = |tag: &Arc<str>| format!("{tag} ({})", join_with(document.tag_addition_ids(tag), ", "));
    let tags = join_with(document.tags().map(with_ids), ", ");
    view.add_field("tags", "tags", if tags.is_empty() { "no tags" } else { &tags }, "applied");
}

/// Lays out up to four devices in two columns, each device with its user beside it. More devices go on a circle, because in a
/// column of three the middle device would hide the link between the other two.
pub(super) fn canvas_layout(settings: &Settings) -> ClusterLayout {
    if settings.nodes > 4 {
        return ClusterLayout::Circle;
    }
    let half = settings.nodes.div_ceil(2);
    let people = |some: RangeInclusive<u16>| some.map(ActorId::client).collect();
    let devices = |some: RangeInclusive<u16>| some.map(ActorId::node).collect();
    let (left, right) = (1..=half, half + 1..=settings.nodes);
    ClusterLayout::Columns(vec![people(left.clone()), devices(left), devices(right.clone()), people(right)])
}

/// Returns each device's replica, read from disk if the device is down.
pub(super) fn device_replicas<'a>(
    cluster: &'a Cluster<'_, DocumentsLab>,
) -> impl Iterator<Item = (ActorId, &'a Replica)> {
    let devices = cluster.nodes_with_disks(Actor::device);
    devices.map(|(id, device, disk)| (id, device.map_or(disk, Device::replica)))
}

pub(super) fn state_panels(cluster: &Cluster<'_, DocumentsLab>) -> Vec<StatePanel> {
    vec![list_crdt_panel(cluster), tags_and_registers_panel(cluster)]
}

fn list_crdt_panel(cluster: &Cluster<'_, DocumentsLab>) -> StatePanel {
    let row = |(id, replica): (ActorId, &Replica)| {
        let entry = |(of, item): (super::change::ChangeId, &super::list::ListItem)| {
            let text = &item.text;
            let entry = TableEntry::new(Arc::clone(text)).with_version(of.device().number().into());
            let Some(by) = item.first_deleting_change().map(|by| by.device()) else {
                return entry.with_tooltip(format!("{text}, added by {}", of.device()));
            };
            entry.emphasised(Emphasis::Faint).with_tooltip(format!("{text}, deleted by {by}"))
        };
        TableRow::for_actor(id, replica.document.list.in_list_order().map(entry))
    };
    let mut rows: Vec<TableRow> = device_replicas(cluster).map(row).collect();
    let longest = rows.iter().map(|row| row.entries.len()).max().unwrap_or_default().max(1);
    rows.iter_mut().for_each(|row| row.entries.resize(longest, TableEntry::default()));
    let legend = "Each list runs from left to right. The number and colour show which device added an item. Pale \
                  items are tombstones.";
    StatePanel::table("Lists", legend, 1..=longest, rows)
}

fn tags_and_registers_panel(cluster: &Cluster<'_, DocumentsLab>) -> StatePanel {
    let keys = device_replicas(cluster).flat_map(|(_, replica)| replica.document.map.keys());
    let keys: SortedSet<_> = keys.cloned().collect();
    let row = |(id, replica): (ActorId, &Replica)| {
        let document = &replica.document;
        let value = |key: &Arc<str>| {
            let RegisterEntry { value, id, .. } = document.map.get(key)?;
            Some(TableEntry::new(Arc::clone(value)).with_tooltip(format!("{value}, set by {}", id.device())))
        };
        let own = [join_with(document.tags(), ", "), document.counter_value().to_string()];
        let values = keys.iter().map(|key| value(key).unwrap_or_default());
        TableRow::for_actor(id, own.into_iter().map(TableEntry::new).chain(values))
    };
    let columns = ["tags", "count"].into_iter().chain(keys.iter().map(|key| &**key));
    let legend = "The tags, the counter and the key-value pairs, as each device shows them.";
    StatePanel::table("Tags, count, values", legend, columns, device_replicas(cluster).map(row))
}
