//! Helpers shared by the four labs' whiteboards: the time window to show, and a sequence diagram of one
//! transaction.

use sim::prelude::*;
use sim::trace::timeline_data::MessageOutcome;
use sim::whiteboard::{DiagramItem, ItemStyle, Lane, LaneArrow, Panel, Swimlanes, TraceSoFar};

/// How far before the displayed moment a whiteboard diagram looks for events in the trace.
const MAX_DIAGRAM_LOOKBACK: Span = Span::secs(60);
/// The maximum number of arrows with the same sender, receiver, label and style in a sequence diagram. For lost messages, the
/// limit is one.
const MAX_REPEATED_ARROWS: usize = 12;

/// The `(start, end)` of the part of the trace that a whiteboard diagram is drawn from. It ends shortly after a recent violation,
/// or at the present if there is none.
pub fn diagram_time_range(past: &TraceSoFar<'_>) -> (Time, Time) {
    let focus = past.time_in_view();
    (Time(focus.0.saturating_sub(MAX_DIAGRAM_LOOKBACK.0)), past.now().min(focus + Span::secs(2)))
}

/// Returns the `(start, end)` of a time axis that covers `from` to `to`, with a small margin on the left and room for labels on
/// the right.
pub fn padded_time_axis(from: Time, to: Time) -> (Time, Time) {
    let length = to.since(from).0.max(Span::millis(100).0);
    (Time(from.0.saturating_sub(length / 30)), from + Span(length + length / 5))
}

/// Returns the `count` highest distinct timestamps, in ascending order. Diagrams of account versions use them as column headings.
pub fn newest_timestamps<T: Ord>(timestamps: impl Iterator<Item = T>, count: usize) -> Vec<T> {
    let mut distinct: Vec<T> = timestamps.collect::<SortedSet<T>>().into_iter().collect();
    distinct.split_off(distinct.len().saturating_sub(count))
}

/// The series colour of the transaction at `index`, counting from 0. The first two are the colours of the first two clients.
pub fn transaction_colour(index: u64) -> u8 {
    const COLOURS: [u8; 4] = [1, 4, 2, 3];
    COLOURS[usize::try_from(index % 4).unwrap_or_default()]
}

/// Whether the arrows in `edges` lead from `from` to `to`.
pub fn has_path<T: Copy + Ord>(edges: &[(T, T)], from: T, to: T) -> bool {
    let mut reached = SortedSet::from([from]);
    let mut frontier = vec![from];
    while let Some(node) = frontier.pop() {
        let targets = edges.iter().filter(|(source, _)| *source == node).map(|(_, target)| *target);
        frontier.extend(targets.filter(|target| reached.insert(*target)));
    }
    reached.contains(&to)
}

/// Adds a note to `panel` that says what went wrong. The text is `diagnosis` if there is one, or else a generic sentence about a
/// recent violation. With neither, no note is added.
pub fn add_violation_note(panel: &mut Panel, diagnosis: Option<&str>, past: &TraceSoFar<'_>) {
    let general = past.shown_violation().map(|violation| match violation.id {
        "progress" => "Clients are getting no responses, although no fault is active.".to_owned(),
        _ => format!("A guarantee was violated at {}.", violation.at),
    });
    if let Some(text) = diagnosis.or(general.as_deref()) {
        panel.add_note(text, ItemStyle::Violation);
    }
}

/// A builder for the sequence diagram of one two-phase commit transaction or one saga. The diagram has one lane per actor, and
/// its messages come from the trace.
pub struct SequenceDiagram<'a> {
    trace_so_far: &'a TraceSoFar<'a>,
    lanes: Swimlanes,
    /// The actor of each lane.
    lane_actors: Vec<ActorId>,
    /// The `(time, actor)` of each event in this transaction. The diagram draws only messages that one of these actors sent or
    /// received at the matching time.
    actor_activity_times: Vec<(Time, ActorId)>,
}

impl<'a> SequenceDiagram<'a> {
    pub fn new(trace_so_far: &'a TraceSoFar<'a>) -> Self {
        Self {
            trace_so_far,
            lanes: Swimlanes::default(),
            lane_actors: Vec::new(),
            actor_activity_times: Vec::new(),
        }
    }

    /// Adds a lane, unless the actor already has one.
    pub fn add_lane(&mut self, actor: ActorId, heading: &str) {
        if !self.lane_actors.contains(&actor) {
            self.lane_actors.push(actor);
            self.lanes.lanes.push(Lane::new(DiagramItem::new(heading, ItemStyle::Plain).selecting(actor)));
        }
    }

    fn lane_index(&self, actor: ActorId) -> Option<usize> {
        self.lane_actors.iter().position(|other| *other == actor)
    }

    /// Records that `actor` took a step in the transaction at time `at`, so that the messages that it sent or received at that
    /// time are drawn.
    pub fn record_actor_activity(&mut self, at: Time, actor: ActorId) {
        self.actor_activity_times.push((at, actor));
    }

    /// Marks an instant in an actor's lane.
    pub fn add_point(&mut self, at: Time, actor: ActorId, item: DiagramItem) {
        self.record_actor_activity(at, actor);
        if let Some(index) = self.lane_index(actor) {
            self.lanes.lanes[index].points.push((at, item));
        }
    }

    /// Starts a bar labelled `text` in `actor`'s lane at time `at`, and ends the previous bar there. If the previous bar has the
    /// same text, it continues instead.
    pub fn enter_state(&mut self, at: Time, actor: ActorId, text: &str, style: ItemStyle) {
        self.record_actor_activity(at, actor);
        let Some(index) = self.lane_index(actor) else { return };
        let lane = &mut self.lanes.lanes[index];
        if let Some(previous) = lane.bars.last_mut() {
            if previous.item.text == text {
                return;
            }
            previous.to = at;
        }
        lane.add_bar(at, Time::MAX, DiagramItem::new(text, style));
    }

    /// Finishes the diagram: adds crashes and message arrows, and fits the time axis to them. The axis extends to the present if
    /// `is_transaction_running` is set. `arrow_label` maps a message kind to its label, or to `None` to omit such messages.
    pub fn into_lane_diagram(
        mut self,
        is_transaction_running: bool,
        arrow_label: fn(&'static str) -> Option<&'static str>,
    ) -> Swimlanes {
        let (past, now) = (self.trace_so_far, diagram_time_range(self.trace_so_far).1);
        let first = self.actor_activity_times.first().map_or(now, |(at, _)| *at);
        let last =
            self.actor_activity_times.last().filter(|_| !is_transaction_running).map_or(now, |(at, _)| *at);
        let (mut from, mut to) = (first, last);
        let period = (Time(first.0.saturating_sub(Span::millis(500).0)), last + Span::millis(200));
        for (id, message, kind) in past.messages_with_ids(period) {
            let has_lanes = [message.from, message.to].iter().all(|actor| self.lane_actors.contains(actor));
            let label =
                arrow_label(kind).filter(|_| has_lanes && self.is_message_part_of_transaction(&message));
            let Some(label) = label else { continue };
            let text = if message.end.is_lost() { format!("{label} lost") } else { label.to_owned() };
            let item = DiagramItem::new(&text, ItemStyle::Plain);
            let Some(arrow) = past.message_arrow(id, &|actor| self.lane_index(actor), item) else { continue };
            (from, to) = (from.min(message.sent), to.max(arrow.to.1.min(period.1)));
            self.add_arrow(arrow);
        }
        (self.lanes.start_time, self.lanes.end_time) = padded_time_axis(from, to);
        for (lane, actor) in self.lanes.lanes.iter_mut().zip(self.lane_actors) {
            // A final state may run on into the margin, where its label has room.
            for bar in lane.bars.iter_mut().filter(|_| is_transaction_running) {
                bar.to = bar.to.min(now);
            }
            for outage in past.lane_with_downtime("", actor, (from, to)).bars {
                // A state that a restart replaces ended with the crash.
                if let Some(bar) =
                    lane.bars.iter_mut().find(|bar| bar.from <= outage.from && bar.to == outage.to)
                {
                    bar.to = outage.from;
                }
                lane.bars.push(outage);
            }
        }
        self.lanes
    }

    /// Adds a message arrow, unless the diagram already has enough with the same sender, receiver, label and style (see
    /// `MAX_REPEATED_ARROWS`). Arrows for lost messages go first in the list, so that their labels get space before the others.
    fn add_arrow(&mut self, arrow: LaneArrow) {
        let arrows = &mut self.lanes.arrows;
        let is_same = |other: &&LaneArrow| {
            (other.from.0, other.to.0, &other.item.text, other.item.style)
                == (arrow.from.0, arrow.to.0, &arrow.item.text, arrow.item.style)
        };
        match (arrow.item.style, arrows.iter().filter(is_same).count()) {
            (ItemStyle::Down, 0) => arrows.insert(0, arrow),
            (ItemStyle::Down, _) | (_, MAX_REPEATED_ARROWS..) => {}
            _ => arrows.push(arrow),
        }
    }

    /// Whether `message` belongs to the transaction in the diagram. It does if its sending or delivery coincides with that
    /// actor's entry in `actor_activity_times`. For a message that waited for a disk sync, the time when the sync was requested
    /// also counts as its sending.
    fn is_message_part_of_transaction(&self, message: &sim::trace::timeline_data::MessageArrow) -> bool {
        let requested = self.trace_so_far.sync_request(message.sent_by).map(|event| event.at);
        self.actor_activity_times.iter().any(|&(at, actor)| {
            actor == message.from && (at == message.sent || Some(at) == requested)
                || actor == message.to && at == message.ended && message.end == MessageOutcome::Delivered
        })
    }
}
