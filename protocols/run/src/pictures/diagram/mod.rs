//! The message diagram of a part of a run. Every arrow in it is a message of the trace.
//!
//! A diagram says what there is to draw and in which order, but has no coordinates. `live` keeps one up to date as a run plays.
//! `replay` collects what the trace lacks, `arrows` chooses and folds the messages, `labels` words them, `periods` finds what lasts
//! a while, and `points` puts the events into columns. `moves` adds what is particular to move mode.

mod arrows;
mod field_bars;
mod labels;
mod live;
mod moves;
mod periods;
mod points;
mod replay;
mod spec;
mod tally;
mod template;

pub use live::LiveDiagram;
pub use moves::{Forecast, Ghost};
pub use replay::SubjectUse;
pub(crate) use spec::admits_kind;
pub use spec::{BarSpec, Colouring, DetailSpec, DiagramSpec, FieldBarSpec};
pub use tally::{HiddenReason, Tally};
pub use template::Template;

use sim::ids::{ActorId, EventId, MessageId};
use sim::names::NameKind;
use sim::time::{Span, Time};
use sim::trace::timeline_data::{MessageArrow, MessageOutcome, RoleCategory};
use sim::trace::{EventKind, Trace};

use crate::Playback;
use crate::pictures::scene::{Mark, Target};

#[derive(Clone, Debug, Default, PartialEq)]
pub struct MessageDiagram {
    pub lanes: Vec<Lane>,
    pub columns: Vec<Column>,
    /// In the order of their events.
    pub points: Vec<Point>,
    /// In the order in which they were sent.
    pub arrows: Vec<Arrow>,
    pub periods: Vec<Period>,
    /// For each lane, its last event in the past of the spec's cut, if it has reached the cut. Empty without a cut.
    pub cut: Vec<Option<EventId>>,
    pub tally: Tally,
    /// Whether the run is in move mode where the diagram ends.
    pub is_taking_moves: bool,
    /// See [`DiagramSpec::is_finished`].
    pub is_finished: bool,
    unknown_names: Vec<String>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Lane {
    pub actor: ActorId,
    /// What the actor is, such as “lock service”.
    pub kind: String,
    /// The chosen value when the diagram begins, if this is the only lane that has one.
    pub first_value: Option<String>,
}

/// Events that are drawn as simultaneous. A later event is never in an earlier column.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Column {
    pub first_event: EventId,
    /// The time since the previous column, if it is long enough to be drawn as a break.
    pub wait: Option<Span>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Point {
    pub event: EventId,
    pub at: Time,
    /// A loss or a command has no lane.
    pub lane: Option<usize>,
    pub column: usize,
    /// The chosen values that the event changed. A marked event also has those that it left unchanged.
    pub values: Vec<String>,
    /// What happened, in a few words, if the arrows do not say.
    pub note: Option<String>,
    pub is_violation: bool,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Arrow {
    pub message: MessageId,
    /// The sender's lane.
    pub from: usize,
    /// The receiver's lane.
    pub to: usize,
    pub sent_by: EventId,
    /// The event of its delivery or loss.
    pub ended_by: Option<EventId>,
    pub fate: MessageOutcome,
    pub label: String,
    pub tint: Tint,
    pub is_dashed: bool,
    /// Whether the network held it back.
    pub was_held: bool,
    /// Whether it is in an inbox, until a move delivers or drops it.
    pub is_waiting: bool,
    /// The later messages with the same ends, contents and fate, which it also stands for.
    pub folded: Vec<MessageId>,
    /// The index of the first arrow of its fan, whose arrows share one label.
    pub fan: usize,
}

/// What an item's colour stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tint {
    Plain,
    Actor(ActorId),
    /// The position of a subject's value, in order of appearance.
    Value(usize),
}

#[derive(Clone, Debug, PartialEq)]
pub struct Period {
    pub kind: PeriodKind,
    pub lane: usize,
    /// `None` if it began before the diagram does.
    pub start: Option<EventId>,
    /// `None` if it has not ended.
    pub end: Option<EventId>,
    pub label: String,
    pub tint: Tint,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PeriodKind {
    /// A client's pending request.
    Operation,
    /// See [`BarSpec`].
    Bar,
    Down,
    Paused,
    /// A partition that separates this lane and all before it from all the others.
    Partition,
    /// A partition that separates only some lanes, drawn after this lane. Bit `i` is set if it affects lane `i`.
    PartialPartition {
        lanes: u64,
    },
    /// A time in which the network is slow or unreliable, from this lane to the other one.
    Congestion {
        last_lane: usize,
    },
    /// Any other fault of the lane's actor or of its links.
    Fault,
    /// A leader or a candidate, in move mode.
    Role(RoleCategory),
}

impl PeriodKind {
    pub fn is_partition(self) -> bool {
        matches!(self, Self::Partition | Self::PartialPartition { .. })
    }

    /// Whether this is a partition that may have stopped `arrow`.
    pub fn blocks(self, arrow: &Arrow) -> bool {
        match self {
            Self::PartialPartition { lanes } => {
                [arrow.from, arrow.to].into_iter().all(|lane| lanes & lane_bit(lane) != 0)
            }
            kind => kind == Self::Partition,
        }
    }
}

/// Zero for a lane beyond the 64th.
fn lane_bit(lane: usize) -> u64 {
    1_u64.checked_shl(lane as u32).unwrap_or(0)
}

/// An item that a mark points at, as an index into one of the diagram's lists.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Anchor {
    Arrow(usize),
    /// Where an arrow arrives or is lost.
    ArrowEnd(usize),
    Point(usize),
    /// A command, on the lane of an actor that it concerns.
    Command {
        point: usize,
        lane: usize,
    },
    Period(usize),
    Lane(usize),
}

/// The part of each lane that happens before an event, and the part that happens after it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cone {
    /// For each lane, the last column in the event's past.
    pub past: Vec<Option<usize>>,
    /// For each lane, the first column in the event's future.
    pub future: Vec<Option<usize>>,
}

impl MessageDiagram {
    /// The diagram up to the moment shown. This replays the run, so use a [`LiveDiagram`] to draw it in every frame.
    pub fn of(playback: &Playback, spec: &DiagramSpec, marks: &[Mark]) -> Self {
        let mut live = LiveDiagram::default();
        live.update(playback, spec, marks, false);
        live.into_diagram()
    }

    /// Whether there is to be room for the forecast of another move.
    pub fn awaits_move(&self) -> bool {
        self.is_taking_moves && !self.is_finished
    }

    /// Whether it has nothing but its lanes.
    pub fn is_empty(&self) -> bool {
        self.arrows.is_empty() && self.points.is_empty() && self.periods.is_empty()
    }

    /// Whether any part of `target` is drawn.
    pub fn shows(&self, target: &Target) -> bool {
        !self.anchors(target).is_empty()
    }

    /// An error for each subject or value that the spec names, but that nothing in the diagram's period has.
    pub fn unknown_names(&self) -> Vec<String> {
        self.unknown_names.clone()
    }

    /// The parts of `target` that are drawn.
    pub fn anchors(&self, target: &Target) -> Vec<Anchor> {
        let mut anchors = Vec::new();
        let mut events = target.events.clone();
        for (index, arrow) in self.arrows.iter().enumerate() {
            let is_end_marked = arrow.ended_by.is_some_and(|end| target.events.contains(&end));
            let is_marked = arrow.messages().any(|message| target.messages.contains(&message));
            if is_marked || (is_end_marked && arrow.fate.is_lost()) {
                anchors.push(if is_end_marked { Anchor::ArrowEnd(index) } else { Anchor::Arrow(index) });
                events.retain(|event| *event != arrow.sent_by && Some(*event) != arrow.ended_by);
            }
        }

        let lanes: Vec<usize> = target.actors.iter().filter_map(|actor| self.lane_of(*actor)).collect();
        let mut has_command = false;
        for event in events {
            let Some(point) = self.point_index(event) else { continue };
            let is_command = self.points[point].lane.is_none();
            has_command |= is_command;
            // A command that starts a fault is drawn as that fault.
            match self.periods.iter().position(|period| is_command && period.start == Some(event)) {
                Some(fault) => anchors.push(Anchor::Period(fault)),
                None if is_command && !lanes.is_empty() => {
                    anchors.extend(lanes.iter().map(|lane| Anchor::Command { point, lane: *lane }));
                }
                None => anchors.push(Anchor::Point(point)),
            }
        }

        if !has_command {
            anchors.extend(lanes.into_iter().map(Anchor::Lane));
        }
        anchors
    }

    pub fn lane_of(&self, actor: ActorId) -> Option<usize> {
        self.lanes.iter().position(|lane| lane.actor == actor)
    }

    pub fn point_index(&self, event: EventId) -> Option<usize> {
        self.points.binary_search_by_key(&event, |point| point.event).ok()
    }

    /// The column of `event`, or of the latest drawn event before it.
    pub fn column_of(&self, event: EventId) -> usize {
        self.columns.partition_point(|column| column.first_event <= event).saturating_sub(1)
    }

    /// The past and the future of a point. Only drawn messages count, so that the reader can follow every path.
    pub fn cone(&self, event: EventId) -> Option<Cone> {
        let point = &self.points[self.point_index(event)?];
        let mut past = vec![None; self.lanes.len()];
        past[point.lane?] = Some(event);
        let mut future = past.clone();

        let mut deliveries: Vec<(EventId, &Arrow)> = self
            .arrows
            .iter()
            .filter(|arrow| arrow.fate == MessageOutcome::Delivered)
            .filter_map(|arrow| Some((arrow.ended_by?, arrow)))
            .collect();
        deliveries.sort_by_key(|(arrival, _)| *arrival);

        for (arrival, arrow) in deliveries.iter().rev() {
            if past[arrow.to] >= Some(*arrival) {
                past[arrow.from] = past[arrow.from].max(Some(arrow.sent_by));
            }
        }
        for (arrival, arrow) in &deliveries {
            if future[arrow.from].is_some_and(|first| first <= arrow.sent_by) {
                future[arrow.to].get_or_insert(*arrival);
            }
        }

        let columns = |events: Vec<Option<EventId>>| {
            events.into_iter().map(|event| event.map(|event| self.column_of(event))).collect()
        };
        Some(Cone { past: columns(past), future: columns(future) })
    }

    /// Whether the two differ at most in what they hide.
    fn is_drawn_like(&self, other: &Self) -> bool {
        self.lanes == other.lanes
            && self.points == other.points
            && self.columns == other.columns
            && self.arrows == other.arrows
            && self.periods == other.periods
            && self.cut == other.cut
            && self.is_finished == other.is_finished
            && self.is_taking_moves == other.is_taking_moves
    }
}

impl Arrow {
    /// The messages that it stands for.
    pub fn messages(&self) -> impl Iterator<Item = MessageId> {
        std::iter::once(self.message).chain(self.folded.iter().copied())
    }
}

/// What a diagram is made from.
struct Source<'a> {
    playback: &'a Playback,
    trace: &'a Trace,
    spec: &'a DiagramSpec,
    replay: &'a replay::Observer,
    /// The events that may be drawn.
    window: std::ops::Range<EventId>,
    spells: moves::Spells,
    marks: &'a [Target],
    /// Whether the reader has asked to see what the spec hides.
    shows_all: bool,
}

impl Source<'_> {
    fn marked_events(&self) -> impl Iterator<Item = EventId> {
        let events = self.marks.iter().flat_map(|target| &target.events).copied();
        events.filter(|event| self.window.contains(event))
    }

    /// The position of the first mark that points at a message, or at its loss.
    fn mark_of(&self, message: MessageId) -> Option<usize> {
        let loss = self.trace.timeline.arrow(message).filter(|arrow| arrow.end.is_lost());
        self.marks.iter().position(|target| {
            target.messages.contains(&message)
                || loss.is_some_and(|arrow| target.events.contains(&arrow.end_event))
        })
    }

    /// Whether only what the marks need is drawn. Until there is a mark, everything is.
    fn is_limited(&self) -> bool {
        self.spec.is_limited_to_marks
            && !self.shows_all
            && self.marks.iter().any(|target| !target.events.is_empty() || !target.messages.is_empty())
    }

    /// The event that decided to send a message, which may have had to wait for the disk.
    fn deciding_event(&self, sent_by: EventId) -> EventId {
        let sync = self.trace.event(sent_by).filter(|record| record.kind == EventKind::DiskSynced);
        sync.map_or(sent_by, |record| record.trigger)
    }

    fn kind_of(&self, message: &MessageArrow) -> &'static str {
        self.trace.timeline.kinds.get(usize::from(message.kind)).copied().unwrap_or_default()
    }

    /// Whether `kinds` has the ID of a message's kind, or a former name of it.
    fn is_among(&self, message: &MessageArrow, kinds: &[String]) -> bool {
        let kind = self.kind_of(message);
        kinds.iter().any(|word| self.trace.names().current_id(NameKind::Message, word) == kind)
    }

    fn build(&self) -> MessageDiagram {
        let mut diagram = MessageDiagram {
            is_taking_moves: self.spells.is_open(),
            is_finished: self.spec.is_finished,
            ..MessageDiagram::default()
        };
        let annotations = points::annotations(self);
        let first_event = arrows::add(self, &annotations, &mut diagram);

        let mut events = first_event..self.window.end;
        if self.is_limited() {
            let arrow_ends = diagram.arrows.iter().map(|arrow| arrow.ended_by.unwrap_or(arrow.sent_by));
            events.end =
                arrow_ends.chain(self.marked_events()).max().map_or(events.end, |last| EventId(last.0 + 1));
        }

        periods::add(self, &events, &mut diagram);
        diagram.cut = points::cut(self, &events, &diagram);
        points::add(self, &events, annotations, &mut diagram);
        diagram.unknown_names = self.replay.unknown_names(self);
        diagram
    }
}
