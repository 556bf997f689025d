//! A key's latest two writes in true time, and where their coordinators' clocks place them under last write wins.

use super::alarm_style;
use crate::dynamo::{Fact, Invariant, Key};
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Faint, Plain};

/// The least distance that a clock can be dragged each way.
const MIN_REACH: Span = Span::millis(500);
/// The number of a clock's positions on each side of true time.
const STEPS_PER_REACH: u64 = 50;

struct Write<'a> {
    at: Time,
    coordinator: ActorId,
    value: &'a str,
    /// How far the coordinator's clock was ahead, in nanoseconds.
    offset: i64,
}

impl Write<'_> {
    /// The timestamp, in nanoseconds since the start of the run.
    fn timestamp(&self) -> i64 {
        self.at.0.cast_signed().saturating_add(self.offset)
    }
}

pub(super) fn panel(past: &TraceSoFar<'_>, key: &Key) -> Panel {
    let facts = past.facts_with_events::<Fact>((Time::ZERO, past.time_in_view())).rev();
    let made = facts.filter_map(|(at, coordinator, _, fact)| {
        let Fact::VersionCreated { key: other, text, timestamp, .. } = fact else { return None };
        let stamp = timestamp.filter(|_| other == key)?;
        let offset = i64::try_from(stamp.signed_nanos() - i128::from(at.0)).ok()?;
        Some(Write { at, coordinator, value: text, offset })
    });
    let mut writes = Vec::from_iter(made.take(2));
    writes.reverse();

    let title = format!("Timestamps of the writes to “{key}”");
    let mut panel = Panel::new(&title, Diagram::Lanes(lanes(past, &writes))).with_id("timestamps");
    panel.notes.push(match &writes[..] {
        [first, second] => verdict(past, first, second),
        _ => DiagramItem::new("Under last write wins, this compares a key's latest two writes.", Faint),
    });
    panel.with_subject("key", key)
}

fn lanes(past: &TraceSoFar<'_>, writes: &[Write<'_>]) -> Swimlanes {
    let (Some(first), Some(last)) = (writes.first(), writes.last()) else {
        return Swimlanes::new(past.timeline_window(MIN_REACH));
    };

    // The axis grows in large steps, so that it stays still during a drag.
    let offsets = writes.iter().map(|write| write.offset.unsigned_abs());
    let needed = offsets.fold(last.at.since(first.at).0.saturating_mul(3) / 2, u64::max);
    let mut reach = MIN_REACH.0;
    while reach < needed {
        reach = reach.saturating_mul(2);
    }
    let margin = reach.saturating_add(reach / 10);
    let mut lanes = Swimlanes::new((Time(first.at.0.saturating_sub(margin)), last.at + Span(margin)));
    lanes.lanes.push(Lane::new(DiagramItem::new("true time", Plain)));

    for (index, write) in writes.iter().enumerate() {
        let node = write.coordinator;
        let style = ItemStyle::series_colour_for(index as u64);
        lanes.lanes[0].points.push((write.at, DiagramItem::new(write.value, style).with_words("write")));

        let lane = lanes.lane_of(node).unwrap_or_else(|| {
            let heading = format!("{node}'s clock");
            lanes.lanes.push(Lane::new(DiagramItem::new(&heading, Plain).selecting(node)));
            lanes.lanes.len() - 1
        });
        let mut point = DiagramItem::new(&label_with_offset(write), style).with_words("timestamp");
        if lanes.lanes[lane].points.is_empty() {
            point = point.with_handle(clock_handle(write, reach));
        }

        let stamp = Time(write.timestamp().max(0).cast_unsigned());
        lanes.lanes[lane].points.push((stamp, point));
        let item = DiagramItem::new("", style).bare();
        lanes.arrows.push(LaneArrow { from: (0, write.at), to: (lane, stamp), item });
    }
    lanes
}

fn clock_handle(write: &Write<'_>, reach: u64) -> Handle {
    let node = write.coordinator;
    let step = reach / STEPS_PER_REACH;
    // The axis begins at the start of the run.
    let behind = reach.min(write.at.0 / step * step);
    Handle {
        id: format!("clock-{node}"),
        name: format!("Clock of {node}"),
        unit: HandleUnit::Nanoseconds,
        value: write.offset,
        range: -behind.cast_signed()..=reach.cast_signed(),
        step: step.cast_signed(),
        edit: HandleEdit::ClockOffset(node),
    }
}

fn label_with_offset(Write { value, offset, .. }: &Write<'_>) -> String {
    let size = Span(offset.unsigned_abs()).rounded();
    match offset {
        0 => (*value).to_owned(),
        1.. => format!("{value}, {size} ahead"),
        _ => format!("{value}, {size} behind"),
    }
}

fn verdict(past: &TraceSoFar<'_>, first: &Write<'_>, second: &Write<'_>) -> DiagramItem {
    let (old, new) = (first.value, second.value);
    let gap = second.at.since(first.at).rounded();
    let (text, style, word) = match second.timestamp().cmp(&first.timestamp()) {
        std::cmp::Ordering::Greater => {
            (format!("“{new}” came {gap} later and has the higher timestamp, so it wins."), Plain, "kept")
        }
        std::cmp::Ordering::Equal => (
            format!("“{new}” came {gap} later but has the same timestamp, so the values decide."),
            Plain,
            "tied",
        ),
        std::cmp::Ordering::Less => {
            let text =
                format!("Lost write: “{new}” came {gap} later but has the lower timestamp, so “{old}” wins.");
            (text, alarm_style(past, &[Invariant::Durability]), "lost")
        }
    };
    DiagramItem::new(&text, style).with_words("verdict").with_words(word)
}
