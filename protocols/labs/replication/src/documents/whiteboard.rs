//! The lab's whiteboard: each device's document, which the user can edit, next to the history of edits and syncs.

mod lists;
mod metadata;

use super::anomalies::{self, Anomaly, AnomalyLocation};
use super::{Actor, Change, ChangeId, DocumentsLab, Fact, ListCrdt, Replica, view};
use ItemStyle::{Down, Faint, Pending, Plain, Violation};
use sim::prelude::drawing::*;

/// The length of simulated time that the timeline of edits shows. If users generate no edits of their own, the timeline shows
/// twice as much once the run is this old.
const VISIBLE_HISTORY_DURATION: Span = Span::secs(5);
/// On a slow network, the timeline grows up to this length.
const MAX_HISTORY_DURATION: Span = Span::secs(24);
/// The most lines that fit in a device's box.
const MAX_LINES_PER_CARD: usize = 12;
/// The timeline draws arrows from each edit to the devices that received it only while it shows at most this many edits. With
/// more, it draws only the arrows that mark a violation.
const HIDE_ARROWS_ABOVE_EDIT_COUNT: usize = 12;
/// The maximum number of edits on the whiteboard's timeline. The most recent ones are shown.
const MAX_SHOWN_EDITS: usize = 120;

pub(super) fn draw(cluster: &Cluster<'_, DocumentsLab>, past: &TraceSoFar<'_>) -> Whiteboard {
    let anomalies = anomalies::find_anomalies(cluster, past);
    let cards = view::device_replicas(cluster).map(|(device, replica)| {
        let own: Vec<&Anomaly> = anomalies.iter().filter(|it| it.device == device).collect();
        device_card(device, cluster.actor_state(device), replica, &own)
    });
    let graph = Graph { cards: cards.collect(), ..Graph::default() };
    let mut documents = Panel::new("Document on each device", Diagram::Graph(graph)).with_id("documents");
    let hint = "Click an item to delete it. Its colour shows which device added it.";
    let (note, style) = anomalies.first().map_or((hint, Faint), |it| (&it.explanation, Violation));
    documents.add_note(note, style);

    let mut panels = vec![documents, draw_history_panel(cluster.settings, past, anomalies.first())];
    panels.extend(metadata::panels(cluster, past));
    panels.extend(past.is_requested("lists").then(|| lists::panel(cluster)));
    panels.extend(past.is_requested("order").then(|| lists::order_panel(cluster)));
    Whiteboard { panels }
}

fn device_colour_style(device: ActorId) -> ItemStyle {
    ItemStyle::series_colour_for(u64::from(device.number()) + 5)
}

/// Whether a text can be part of a command without quoting.
fn is_alphanumeric(text: &str) -> bool {
    text.chars().all(char::is_alphanumeric)
}

/// Builds the whiteboard card that shows one device's status and its copy of the document, with `anomalies` highlighted. `state`
/// is `None` if the device is down.
fn device_card(id: ActorId, state: Option<&Actor>, replica: &Replica, anomalies: &[&Anomaly]) -> GraphCard {
    let (status, style) = match state.and_then(Actor::device).map(|it| it.unreplicated_change_count()) {
        Some(unshared @ 1..) => (format!(", {unshared} unshared"), Pending),
        Some(_) => (String::new(), Plain),
        None => (", down".to_owned(), Down),
    };
    let head = DiagramItem::new(&format!("device {id}{status}"), style).selecting(id);
    let (document, user) = (&replica.document, ActorId::client(id.number()));
    let ask = |text: &str, prompt: &str, verb: &str, prefix: &str| {
        let action = ClickAction::PromptForCommand(format!("{verb} {user} {prefix}{{}}"));
        DiagramItem::new(text, Plain).tooltip(prompt).with_click_action(action)
    };

    let extra = anomalies.iter().filter(|it| it.location == AnomalyLocation::ExtraRow).take(2);
    let mut rest =
        Vec::from_iter(extra.map(|it| DiagramItem::new(&it.label, Violation).tooltip(&it.explanation)));
    rest.push(ask("+ add item", "Item to add to the list", "add", ""));
    for (key, entry) in document.map.iter().take(2) {
        let text = format!("{key} = {}", entry.value);
        let line = ask(&text, &format!("New value for {key}"), "put", &format!("{key}="));
        rest.push(if is_alphanumeric(key) { line } else { DiagramItem::new(&line.text, Plain) });
    }
    if document.tags().next().is_some() {
        rest.push(ask(&format!("tags: {}", join_with(document.tags(), ", ")), "Tag to remove", "untag", ""));
    }
    let counter = DiagramItem::new(&format!("counter: {}", document.counter_value()), Plain);
    let increment = ClickAction::RunCommand(format!("count {user}"));
    rest.push(counter.tooltip("Increment the counter").with_click_action(increment));
    let mut lines = render_list_crdt_items(&document.list, user, anomalies, MAX_LINES_PER_CARD - rest.len());
    lines.append(&mut rest);
    if lines.len() + 2 <= MAX_LINES_PER_CARD {
        lines.push(ask("+ add tag", "Tag to add", "tag", ""));
        let set_shop = || ask("+ set shop", "Value for the key “shop”", "put", "shop=");
        lines.extend(document.map.is_empty().then(set_shop));
    }
    GraphCard { lines, ..GraphCard::new(head) }
}

/// Returns at most `limit` display lines for the document's list, centred on the first item that `anomalies` marks as wrong.
/// Tombstones are shown only if everything fits. Clicking an item deletes it on behalf of `user`.
fn render_list_crdt_items(
    list: &ListCrdt,
    user: ActorId,
    anomalies: &[&Anomaly],
    limit: usize,
) -> Vec<DiagramItem> {
    let items =
        if list.len() <= limit as u64 { list.in_list_order().collect() } else { list.visible_items() };
    let anomaly = |id: ChangeId| anomalies.iter().find(|it| it.location == AnomalyLocation::AtListItem(id));
    let count = if items.len() > limit { limit - 1 } else { items.len() };
    let first_anomaly = items.iter().position(|(id, _)| anomaly(*id).is_some());
    let first = first_anomaly.map_or(0, |index| index.saturating_sub(count / 2));
    let mut lines = Vec::new();
    for (id, item) in items.iter().skip(first.min(items.len() - count)).take(count) {
        let text = &item.text;
        let mut line = match (anomaly(*id), item.visible_text()) {
            (Some(anomaly), _) => DiagramItem::new(&anomaly.label, Violation),
            (_, Some(_)) => DiagramItem::new(text, device_colour_style(id.device())),
            (_, None) => DiagramItem::new(&format!("{text} (tombstone)"), Faint),
        };
        if item.visible_text().is_some() && is_alphanumeric(text) {
            let delete = ClickAction::RunCommand(format!("delete {user} {text}"));
            let tooltip = format!("Delete “{text}”, which {} added", id.device());
            line = line.tooltip(&tooltip).with_click_action(delete);
        }
        lines.push(line);
    }
    if count < items.len() {
        let hidden = pluralize((items.len() - count) as u64, "more item");
        lines.push(DiagramItem::new(&format!("and {hidden}"), Faint));
    }
    lines
}

/// Draws a timeline with one lane per device, showing its edits and how they reached the other devices. The edit behind
/// `anomaly`, if any, is highlighted.
fn draw_history_panel(settings: &super::Settings, past: &TraceSoFar<'_>, anomaly: Option<&Anomaly>) -> Panel {
    // Without background load there are few edits, so a longer period fits.
    let is_long = !settings.load && past.time_in_view() >= Time::ZERO + VISIBLE_HISTORY_DURATION;
    let length = if is_long { VISIBLE_HISTORY_DURATION * 2 } else { VISIBLE_HISTORY_DURATION };
    let period = past.timeline_window((settings.latency_max * 12).clamp(length, MAX_HISTORY_DURATION));
    let mut lanes = Swimlanes::new(period);
    let lane = |device| past.lane_with_downtime(&format!("device {device}"), device, period);
    lanes.lanes.extend(settings.device_ids().map(lane));
    let row = |device: ActorId| usize::from(device.number()).wrapping_sub(1);
    let facts = past.facts::<Fact>(period);
    let edits = facts.clone().filter_map(|(at, _, fact)| match fact {
        Fact::Makes { change, .. } => Some((at, &**change)),
        _ => None,
    });
    let edits: Vec<(Time, &Change)> = edits.rev().take(MAX_SHOWN_EDITS).collect();
    let is_quiet = edits.len() <= HIDE_ARROWS_ABOVE_EDIT_COUNT;
    let merges = facts.clone().filter(|(.., fact)| matches!(fact, Fact::Copied { .. })).count();
    let shows_merges = !settings.load && merges <= HIDE_ARROWS_ABOVE_EDIT_COUNT;
    for (at, change) in &edits {
        let author = change.id.device();
        let is_anomaly = anomaly.is_some_and(|it| it.change_id == change.id);
        let style = if is_anomaly { Violation } else { device_colour_style(author) };
        if let Some(lane) = lanes.lanes.get_mut(row(author)) {
            lane.points.push((*at, DiagramItem::new(&change.edit.label(), style)));
        }
    }
    for (at, _, event, fact) in past.facts_with_events::<Fact>(period) {
        let is_violation = past.violation().is_some_and(|it| it.at == at);
        let style = if is_violation { Violation } else { Faint };
        let label = match fact {
            Fact::Takes { change, .. }
                if (is_quiet || is_violation) && edits.iter().any(|(_, edit)| *edit == &**change) =>
            {
                ""
            }
            Fact::Copied { replaced, .. } if is_violation || is_quiet && (*replaced || shows_merges) => {
                if *replaced {
                    "overwrites"
                } else {
                    "full copy"
                }
            }
            _ => continue,
        };
        // One message can carry several edits.
        let is_new = |id: &_| lanes.arrows.last().is_none_or(|arrow| arrow.item.message != Some(*id));
        if let Some(id) = past.message_handled_in(event).filter(is_new) {
            past.add_message(&mut lanes, id, DiagramItem::new(label, style));
        }
    }
    past.add_partition_bars(&mut lanes);
    Panel::new("Edits and syncs", Diagram::Lanes(lanes)).with_id("edits")
}
