//! Draws a lane per node, with bars and points for the history of its fields, and arrows for its messages.

use super::drawing::Spec;
use super::items::{colour, stem};
use super::recorder::{Bar, Record};
use crate::{Actor, UserProgramProtocol};
use sim::EventId;
use sim::prelude::drawing::*;
use sim::trace::EventKind;
use sim::trace::timeline_data::{MessageArrow, MessageOutcome, TimelineActorState};

const DEFAULT_SPAN: Span = Span::secs(3);
const MIN_SPAN: Span = Span::millis(10);
const MAX_SPAN: Span = Span::secs(60);
/// The limits for the whole picture. The newest are shown.
const MAX_BARS: usize = 150;
const MAX_POINTS: usize = 150;
const MAX_ARROWS: usize = 120;
/// How many of a node's bars are considered. The period may end well before the newest.
const MAX_RECENT_BARS: usize = 600;

/// What one event changed in its node's lane; see [`Record::Fields`].
struct Change<'a> {
    event: EventId,
    at: Time,
    node: ActorId,
    is_start: bool,
    bars: &'a [Bar],
    points: &'a [String],
}

/// Returns the diagram and its key.
pub(super) fn draw(
    spec: &Spec,
    cluster: &Cluster<'_, UserProgramProtocol>,
    past: &TraceSoFar<'_>,
) -> (Diagram, String) {
    let changes = recent_changes(past);
    let period = period(spec, &changes, past);
    let nodes = Vec::from_iter(cluster.nodes_with_disks(Actor::node).map(|(id, ..)| id));

    let mut lanes = Swimlanes::new(period);
    for &node in &nodes {
        let kind = cluster.settings.algorithm().and_then(|algorithm| algorithm.kind_name(node));
        let heading = kind.map_or_else(|| node.to_string(), |kind| format!("{node}\n{kind}"));
        let mut lane = past.lane_with_downtime(&heading, node, period);

        let own = Vec::from_iter(changes.iter().filter(|change| change.node == node));
        let mut bars = bars(&own, node, past);
        bars.retain(|bar| bar.to >= period.0 && bar.from <= period.1);
        lane.bars.extend(newest(bars, MAX_BARS / nodes.len()));
        lane.points = newest(points(&own, period), MAX_POINTS / nodes.len());
        lanes.lanes.push(lane);
    }

    let hidden = add_arrows(&mut lanes, spec, &changes, past);
    let key = match hidden {
        0 => String::new(),
        _ => format!("Not shown: {}.", pluralize(hidden as u64, "earlier message")),
    };
    (Diagram::Lanes(lanes), key)
}

fn newest<T>(mut items: Vec<T>, count: usize) -> Vec<T> {
    items.split_off(items.len().saturating_sub(count))
}

/// The latest changes of all nodes, oldest first.
fn recent_changes<'a>(past: &TraceSoFar<'a>) -> Vec<Change<'a>> {
    let trace = past.trace();
    let records = trace.annotations_in::<Record>(EventId(0)..past.next_event_id());
    let change = |(event, record): (EventId, &'a Record)| {
        let Record::Fields { is_start, bars, points } = record else { return None };
        let happened = trace.event(event)?;
        Some(Change { event, at: happened.at, node: happened.actor?, is_start: *is_start, bars, points })
    };

    let mut changes =
        Vec::from_iter(records.rev().take(TraceSoFar::MAX_TRACE_RECORDS_PER_LOOKUP).filter_map(change));
    changes.reverse();
    changes
}

/// The period to show. Once nothing has happened for a while, it stops moving, so that the last events stay in view.
fn period(spec: &Spec, changes: &[Change<'_>], past: &TraceSoFar<'_>) -> (Time, Time) {
    let span = spec.text("span").parse().unwrap_or(DEFAULT_SPAN).max(MIN_SPAN).min(MAX_SPAN);
    let (from, to) = past.timeline_window(span);
    let half = Span(span.0 / 2);

    let is_idle = |last: &&Change<'_>| {
        past.scene_start().is_none()
            && last.bars.is_empty()
            && last.at + half < to
            && past.operations((from, to)).iter().all(|request| request.completed.is_some())
    };
    let Some(last) = changes.last().filter(is_idle) else { return (from, to) };

    let start = Time(last.at.0.saturating_sub(half.0));
    (start, start + span)
}

/// One node's bars, in the order in which they began.
fn bars(changes: &[&Change<'_>], node: ActorId, past: &TraceSoFar<'_>) -> Vec<IntervalBar> {
    let mut bars: Vec<IntervalBar> = Vec::new();
    // Each open bar, with its index in `bars`.
    let mut open: Vec<(&Bar, usize)> = Vec::new();
    for change in changes {
        open.retain(|(bar, index)| {
            let continues = !change.is_start && change.bars.contains(*bar);
            if !continues {
                bars[*index].to = change.at;
            }
            continues
        });
        for bar in change.bars {
            if open.iter().all(|(other, _)| *other != bar) {
                open.push((bar, bars.len()));
                let style = if bar.is_marked { ItemStyle::Leader } else { colour(&stem(&bar.label).into()) };
                let item =
                    DiagramItem::new(&bar.label, style).with_words(stem(&bar.label)).for_event(change.event);
                bars.push(IntervalBar { from: change.at, to: past.now(), item });
            }
        }
    }

    let mut bars = newest(bars, MAX_RECENT_BARS);
    for bar in &mut bars {
        // A node records nothing when it crashes.
        let states = past.actor_states(node, (bar.from, bar.to));
        let crash =
            states.iter().find(|(from, _, state)| *from >= bar.from && *state == TimelineActorState::Down);
        bar.to = crash.map_or(bar.to, |(from, ..)| *from);
        bar.item.tooltip = format!("{node}: {}, for {}", bar.item.text, bar.to.since(bar.from));
    }
    bars
}

fn points(changes: &[&Change<'_>], (from, to): (Time, Time)) -> Vec<(Time, DiagramItem)> {
    let shown = changes.iter().filter(|change| (from..=to).contains(&change.at) && !change.points.is_empty());
    let point = |change: &&Change<'_>| {
        let label = change.points.join(", ");
        (change.at, DiagramItem::new(&label, ItemStyle::Plain).tooltip(&label).for_event(change.event))
    };
    shown.map(point).collect()
}

/// Adds an arrow for each message of the kinds that `spec` names. Returns the number that do not fit.
fn add_arrows(lanes: &mut Swimlanes, spec: &Spec, changes: &[Change<'_>], past: &TraceSoFar<'_>) -> usize {
    let kinds = spec.list("arrows");
    if kinds.is_empty() {
        return 0;
    }

    // A slow message may have been sent long before the period.
    let lookback = lanes.end_time.since(lanes.start_time).0.saturating_mul(4);
    let mut messages =
        past.messages_with_ids((Time(lanes.start_time.0.saturating_sub(lookback)), lanes.end_time));
    messages.retain(|(_, message, kind)| {
        kinds.contains(kind)
            && message.from.is_node()
            && message.to.is_node()
            && message.ended >= lanes.start_time
    });
    let hidden = messages.len().saturating_sub(MAX_ARROWS);

    let has_points = !spec.list("points").is_empty();
    for (id, message, kind) in newest(messages, MAX_ARROWS) {
        let has_effect = changes.binary_search_by_key(&message.end_event, |change| change.event).is_ok();
        let is_redundant = has_points && message.end == MessageOutcome::Delivered && !has_effect;
        let text = if is_redundant || message.end.is_lost() { "" } else { label(&message, kind, past) };
        let style = match is_redundant {
            true => ItemStyle::Faint,
            false => ItemStyle::series_colour_for(u64::from(message.from.number()) - 1),
        };

        let tooltip = format!("{kind} from {} to {}", message.from, message.to);
        past.add_message(lanes, id, DiagramItem::new(text, style).tooltip(&tooltip));
    }
    hidden
}

/// Only the first message of a fan has a label.
fn label<'a>(message: &MessageArrow, kind: &str, past: &TraceSoFar<'a>) -> &'a str {
    // A message may have waited for a flush.
    let synced = past.trace().event(message.sent_by).filter(|record| record.kind == EventKind::DiskSynced);
    let event = synced.map_or(message.sent_by, |record| record.trigger);
    let mut records = past.trace().annotations_in::<Record>(event..EventId(event.0 + 1));
    let label = records.find_map(|(_, record)| match record {
        Record::Sent { to, kind: sent, label } if *to == message.to && *sent == kind => Some(label.as_str()),
        _ => None,
    });
    label.unwrap_or_default()
}
