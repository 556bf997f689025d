//! The clients' latest operations as intervals, with what each read depends on and a checker's proof.
//!
//! Starts and ends are spaced by their order, which is all that a consistency model depends on.

use check::names::Guarantee;
use check::sorting::SharedSort;
use sim::kit::join_as_prose_list;
use sim::trace::timeline_data::{OperationOutcome, OperationRecord, Value};
use sim::whiteboard::LaneItemKind;
use sim::whiteboard::{Diagram, DiagramItem, ItemStyle, Lane, LaneArrow, Panel, Swimlanes, TraceSoFar};
use sim::{ActorId, Time};

use super::verdict::Verdict;
use super::{HISTORY, NO_MODEL, subject};
use crate::Playback;
use crate::pictures::scene::PanelSpec;

const MAX_OPERATIONS: usize = 7;
/// The distance from an operation's start to an end that follows directly. Any other two neighbours are one unit apart.
const OPERATION_UNITS: u16 = 7;
/// The axis has room for three operations, so that the first ones do not fill it.
const MIN_AXIS_UNITS: u16 = 3 * (OPERATION_UNITS + 1) + 1;
const NANOS_PER_UNIT: f32 = 1e6;

/// An operation and its place in the figure.
struct Interval<'a> {
    operation: &'a OperationRecord,
    lane: usize,
    start: f32,
    end: f32,
    style: ItemStyle,
}

fn time_at(units: f32) -> Time {
    Time((units * NANOS_PER_UNIT) as u64)
}

fn is_read(operation: &OperationRecord) -> bool {
    matches!(operation.function, "read" | "get")
}

fn written_value(operation: &OperationRecord) -> Option<&Value> {
    operation.input.first().filter(|_| matches!(operation.function, "write" | "put"))
}

/// The values that a read returned. There are several if the store keeps siblings.
fn returned_values(operation: &OperationRecord) -> &[Value] {
    match operation.output.first().filter(|_| is_read(operation)) {
        Some(Value::List(siblings)) => siblings,
        Some(value) => std::slice::from_ref(value),
        None => &[],
    }
}

pub(super) fn panel(playback: &Playback, spec: &PanelSpec) -> Panel {
    let now = playback.shown_moment().at;
    let past = TraceSoFar::new(playback.trace(), playback.shown_event_count(), now, None);
    let operations = past.operations((Time::ZERO, now));
    let actors = playback.timeline().lanes.iter().map(|lane| lane.actor);
    let is_wanted = |actor: &ActorId| spec.actors.is_empty() || spec.actors.contains(actor);
    let clients = Vec::from_iter(actors.filter(|actor| actor.is_client()).filter(is_wanted));

    let is_in_period =
        |operation: &&OperationRecord| operation.completed_by.is_none_or(|end| end >= spec.since);
    let mut intervals = Vec::from_iter(operations.iter().filter(is_in_period).filter_map(|operation| {
        let lane = clients.iter().position(|client| *client == operation.client)?;
        Some(Interval { operation, lane, start: 0.0, end: 0.0, style: ItemStyle::Plain })
    }));
    let hidden = intervals.len().saturating_sub(MAX_OPERATIONS);
    intervals.drain(..hidden);
    let length = space_by_order(&mut intervals);
    colour_by_value(&mut intervals, &operations);

    let mut lanes = Swimlanes::new((Time::ZERO, time_at(length)));
    let heading =
        |client: &ActorId| DiagramItem::new(&client.to_string(), ItemStyle::Plain).selecting(*client);
    lanes.lanes.extend(clients.iter().map(heading).map(Lane::new));
    let caption = match hidden {
        0 => "time, not to scale".to_owned(),
        _ => format!("time, not to scale ({hidden} earlier hidden)"),
    };
    lanes.axis_caption = Some(caption);

    let name = subject(spec, "model").unwrap_or(Guarantee::Linearizable.name());
    let model: Option<Guarantee> = name.parse().ok();
    add_dependencies(&mut lanes, &intervals, model == Some(Guarantee::Causal));
    if let Some(model) = model {
        add_proof(&mut lanes, &mut intervals, model, &Verdict::of(playback, model));
    }
    // An order already says which write each read returns.
    if lanes.lanes.iter().any(|lane| !lane.points.is_empty()) {
        lanes.arrows.clear();
    }

    let has_several_keys = intervals.iter().any(|other| other.operation.key != intervals[0].operation.key);
    let names_nodes = subject(spec, "nodes") != Some("off");
    for interval in &intervals {
        let item = bar_item(interval, has_several_keys, names_nodes);
        lanes.lanes[interval.lane].add_bar(time_at(interval.start), time_at(interval.end), item);
    }

    let shown = if model.is_some() { name } else { NO_MODEL };
    let (id, title) = HISTORY;
    Panel::new(title, Diagram::Lanes(lanes))
        .with_id(id)
        .with_subject("model", &shown)
        .with_subject("nodes", &if names_nodes { "on" } else { "off" })
}

/// Places the starts and the ends, and returns the length of the axis. An operation that has not ended reaches the axis's end.
fn space_by_order(intervals: &mut [Interval<'_>]) -> f32 {
    let mut events = Vec::new();
    for (index, Interval { operation, .. }) in intervals.iter().enumerate() {
        // A client may start an operation in the event that ends its previous one.
        events.push((operation.invoked_by.0, true, index));
        events.push((operation.completed_by.map_or(u64::MAX, |event| event.0), false, index));
    }
    events.order_with(Ord::cmp);

    let mut position = 0;
    let mut follows_start = false;
    for (_, is_start, index) in events {
        position += if follows_start && !is_start { OPERATION_UNITS } else { 1 };
        let interval = &mut intervals[index];
        *(if is_start { &mut interval.start } else { &mut interval.end }) = f32::from(position);
        follows_start = is_start;
    }

    let length = f32::from(MIN_AXIS_UNITS.max(position + 1));
    for interval in intervals.iter_mut().filter(|interval| interval.operation.completed_by.is_none()) {
        interval.end = length;
    }
    length
}

/// Gives each value a colour, in the order in which the run has written them.
fn colour_by_value(intervals: &mut [Interval<'_>], operations: &[OperationRecord]) {
    let writes = Vec::from_iter(operations.iter().filter_map(written_value));
    for interval in intervals {
        let operation = interval.operation;
        let returned = if let [value] = returned_values(operation) { Some(value) } else { None };
        let value = written_value(operation).or(returned);
        let colour = writes.iter().position(|written| Some(*written) == value).map(|index| (index % 6) as u8);

        interval.style = match operation.outcome {
            OperationOutcome::Ok => colour.map_or(ItemStyle::Plain, ItemStyle::SeriesColour),
            OperationOutcome::Failed => ItemStyle::Down,
            _ => colour.map_or(ItemStyle::Pending, ItemStyle::PendingSeriesColour),
        };
    }
}

fn bar_item(interval: &Interval<'_>, names_key: bool, names_node: bool) -> DiagramItem {
    let operation = interval.operation;
    let call = match written_value(operation) {
        Some(value) => format!("write {value}"),
        None if is_read(operation) => format!("read {}", join_as_prose_list(returned_values(operation))),
        None => operation.result_label(),
    };
    let ending = match (operation.outcome, operation.answered_by.filter(|_| names_node)) {
        (OperationOutcome::Pending, _) => "no response yet".to_owned(),
        (OperationOutcome::Unknown, _) => "timed out".to_owned(),
        (OperationOutcome::Failed, _) => "failed".to_owned(),
        (OperationOutcome::Ok, Some(node)) if names_key => format!("at {node}"),
        (OperationOutcome::Ok, node) => node.map_or(String::new(), |node| format!("through {node}")),
    };
    let remark = if names_key { format!("{} {ending}", operation.key) } else { ending };

    let text = format!("{}\n{}", call.trim_end(), remark.trim_end());
    let item = DiagramItem::new(text.trim_end(), interval.style).with_words(&operation.key);
    item.for_event(operation.completed_by.unwrap_or(operation.invoked_by))
}

/// Adds an arrow to each read from the write of its value and, for causal consistency, to each write from its client's read before it.
fn add_dependencies(lanes: &mut Swimlanes, intervals: &[Interval<'_>], follows_reads: bool) {
    let mut add = |from: &Interval<'_>, to: &Interval<'_>, rank: u8, style| {
        // The arrows to a read of siblings end side by side.
        let end = (to.start + 1.5 + 2.0 * f32::from(rank)).min(to.end - 0.5);
        let item = DiagramItem::new("", style)
            .bare()
            .with_words("dependency")
            .with_lane_kind(LaneItemKind::Dependency);
        let start = (from.end - 0.5).min(to.start - 0.5).max(from.start + 0.5);
        lanes.arrows.push(LaneArrow { from: (from.lane, time_at(start)), to: (to.lane, time_at(end)), item });
    };

    for (index, later) in intervals.iter().enumerate() {
        for (rank, value) in (0..=u8::MAX).zip(returned_values(later.operation)) {
            let is_source = |write: &&Interval<'_>| {
                write.operation.key == later.operation.key
                    && written_value(write.operation) == Some(value)
                    && write.start < later.end
            };
            if let Some(source) = intervals.iter().rfind(is_source) {
                add(source, later, rank, source.style);
            }
        }

        let previous = intervals[..index].iter().rfind(|earlier| earlier.lane == later.lane);
        let read = previous.filter(|previous| is_read(previous.operation));
        if let Some(read) = read.filter(|_| follows_reads && written_value(later.operation).is_some()) {
            add(read, later, 0, ItemStyle::Plain);
        }
    }
}

/// Numbers the operations if the model holds, and otherwise marks the one that cannot be explained.
fn add_proof(lanes: &mut Swimlanes, intervals: &mut [Interval<'_>], model: Guarantee, verdict: &Verdict) {
    let index_of = |id: &u64| intervals.iter().position(|interval| interval.operation.id.0 == *id);
    let is_in_real_time = model == Guarantee::Linearizable;
    match verdict {
        Verdict::Holds(order) => {
            let ordered = Vec::from_iter(order.iter().filter_map(index_of).map(|index| &intervals[index]));
            let spans = Vec::from_iter(ordered.iter().map(|interval| (interval.start, interval.end)));
            let points = match is_in_real_time {
                true => super::linearization_points(&spans).unwrap_or_default(),
                false => spans.iter().map(|(start, end)| start.midpoint(*end)).collect(),
            };

            for ((number, interval), point) in (1..).zip(ordered).zip(points) {
                let item = DiagramItem::new(&format!("{number}"), ItemStyle::Plain)
                    .with_words("on-bar point")
                    .with_lane_kind(LaneItemKind::PointOnBar);
                let tooltip = format!("This operation can take effect as number {number}.");
                lanes.lanes[interval.lane].points.push((time_at(point), item.tooltip(&tooltip)));
            }
        }
        Verdict::Violated(operations) => {
            let Some(last) = operations.last().and_then(index_of) else { return };
            let earlier = operations.iter().filter_map(index_of).map(|index| &intervals[index]);
            let missed =
                earlier.rev().find(|other| other.end < intervals[last].start && other.operation.is_ok());
            lanes.time_markers.extend(missed.filter(|_| is_in_real_time).and_then(end_marker));
            intervals[last].style = ItemStyle::Violation;
        }
        Verdict::Undecided => {}
    }
}

/// A line at the end of an operation, after which every read must return its value or a newer one.
fn end_marker(interval: &Interval<'_>) -> Option<(Time, DiagramItem)> {
    let text = match written_value(interval.operation) {
        Some(value) => format!("{value} is acknowledged"),
        None => format!("{} has been read", returned_values(interval.operation).first()?),
    };
    Some((time_at(interval.end), DiagramItem::new(&text, ItemStyle::Pending)))
}
