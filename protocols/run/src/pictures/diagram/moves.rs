//! What move mode adds to a diagram: notes on timers and roles, bars for roles, and the forecast of a move.
//!
//! The diagram matches the board. Every message in an inbox has its own arrow, even a routine one, and every move has its own
//! column, which undo removes. Only the effects of commands are drawn. `forecast` draws a preview faintly, in a strip that the
//! layout always reserves.

use std::ops::Range;

use sim::command::Command;
use sim::ids::EventId;
use sim::names::NameKind;
use sim::trace::timeline_data::{
    ActorStatePeriod, MessageArrow, MessageOutcome, Role, RoleCategory, TimelineActorState,
};
use sim::trace::{EventKind, Trace};
use sim::view::ActorStatus;

use super::labels::MAX_LABEL_CHARS;
use super::{DiagramSpec, MessageDiagram, Period, PeriodKind, Source, Tint};
use crate::moves::{ActorChange, ModeCommand, Preview};
use text::shorten;

/// The parts of a run that were played in move mode. One that has not ended is open-ended.
pub(super) struct Spells(Vec<Range<EventId>>);

impl Spells {
    const OPEN: EventId = EventId(u64::MAX);

    pub fn before(trace: &Trace, end: EventId) -> Self {
        let mut spells: Vec<Range<EventId>> = Vec::new();
        let commands = trace.timeline.marks.iter().take_while(|command| command.event < end);
        for command in commands
            .filter(|command| matches!(command.command, Some(Command::Moves(_))) && !command.nothing_to_do)
        {
            let open = spells.last_mut().filter(|spell| spell.end == Self::OPEN);
            match (command.command.as_ref().and_then(ModeCommand::of), open) {
                (Some(ModeCommand::On { .. }), None) => spells.push(command.event..Self::OPEN),
                (Some(ModeCommand::Off), Some(open)) => open.end = command.event,
                _ => {}
            }
        }
        Self(spells)
    }

    pub fn is_open(&self) -> bool {
        self.0.last().is_some_and(|spell| spell.end == Self::OPEN)
    }

    pub fn contains(&self, event: EventId) -> bool {
        self.0.iter().any(|spell| spell.contains(&event))
    }

    fn overlaps(&self, start: EventId, end: Option<EventId>) -> bool {
        self.0.iter().any(|spell| start < spell.end && end.is_none_or(|end| end > spell.start))
    }

    /// Whether a message was ever in an inbox. What an actor sends to itself arrives within the move.
    pub fn has_held(&self, message: &MessageArrow) -> bool {
        let end = (message.end != MessageOutcome::InFlight).then_some(message.end_event);
        (message.from != message.to || end.is_none()) && self.overlaps(message.sent_by, end)
    }
}

/// Whether a move was made after `earlier`, up to `event`.
pub(super) fn is_move_between(source: &Source<'_>, earlier: EventId, event: EventId) -> bool {
    let commands = &source.trace.timeline.marks;
    let latest = commands[..commands.partition_point(|command| command.event <= event)].last();
    latest.is_some_and(|command| command.event > earlier && source.spells.contains(command.event))
}

/// A note for each event in which a move fired a timer or changed a node's role.
pub(super) fn notes(source: &Source<'_>) -> Vec<(EventId, String)> {
    let trace = source.trace;
    let names = trace.names();
    let is_wanted = |event: EventId| source.window.contains(&event) && source.spells.contains(event);

    let mut notes = Vec::new();
    for command in trace.timeline.marks.iter().filter(|command| is_wanted(command.event)) {
        let Some(Command::Fire { timer, .. }) = command.command.as_ref() else { continue };
        let of_move = (command.event.0 + 1..source.window.end.0).map(EventId);
        let mut of_move = of_move.take_while(|event| !is_move_between(source, command.event, *event));
        let is_timer = |event: &EventId| {
            trace.event(*event).is_some_and(|record| matches!(record.kind, EventKind::Timer(_)))
        };

        let (kind, _) = sim::command::moves::split_timer(timer);
        let title = names.title(NameKind::Timer, names.current_id(NameKind::Timer, kind));
        notes.extend(of_move.find(is_timer).map(|event| (event, format!("{title} timer"))));
    }

    // The spec's own bars say what the roles are.
    if !source.spec.role_bars.is_empty() {
        return notes;
    }

    for lane in trace.timeline.lanes.iter().filter(|lane| lane.actor.is_node()) {
        for pair in lane.bands.windows(2).filter(|pair| is_wanted(pair[1].event)) {
            let Some((before, after)) = role_in(&pair[0]).zip(role_in(&pair[1])) else { continue };
            if before.label == after.label {
                continue;
            }

            let title = names.title(NameKind::Role, after.label);
            match notes.iter_mut().find(|(event, _)| *event == pair[1].event) {
                Some((_, timer)) => *timer = format!("{timer}: {title}"),
                None => notes.push((pair[1].event, title.into_owned())),
            }
        }
    }
    notes
}

fn role_in(band: &ActorStatePeriod) -> Option<Role> {
    if let TimelineActorState::Role(role) = band.state { Some(role) } else { None }
}

fn has_bar(rank: RoleCategory) -> bool {
    matches!(rank, RoleCategory::Leader | RoleCategory::Candidate)
}

/// The periods in which a node was a leader or a candidate in move mode.
pub(super) fn role_periods(source: &Source<'_>, diagram: &MessageDiagram) -> Vec<Period> {
    let mut periods = Vec::new();
    for (lane, actor) in diagram.lanes.iter().map(|lane| lane.actor).enumerate() {
        let bands = source.trace.timeline.lane(actor).map_or(&[][..], |lane| &lane.bands);
        for (index, band) in bands.iter().enumerate() {
            let end = bands.get(index + 1).map(|next| next.event);
            if let Some(role) = role_in(band).filter(|role| has_bar(role.rank))
                && source.spells.overlaps(band.event, end)
            {
                let label = source.trace.names().title(NameKind::Role, role.label).into_owned();
                let kind = PeriodKind::Role(role.rank);
                periods.push(Period { kind, lane, start: Some(band.event), end, label, tint: Tint::Plain });
            }
        }
    }
    periods
}

/// What a move would add to a diagram.
#[derive(Clone, Debug, PartialEq)]
pub struct Forecast {
    /// Such as “If you deliver it”.
    pub title: &'static str,
    /// The waiting arrow that the move concerns, and what would become of it. A duplicated message stays in flight.
    pub arrow: Option<(usize, MessageOutcome)>,
    /// The lane of the actor that would handle the move.
    pub lane: Option<usize>,
    /// What would become of that actor.
    pub note: Option<String>,
    /// Its new role, if that has a bar.
    pub role: Option<RoleCategory>,
    pub is_violation: bool,
    pub sent: Vec<Ghost>,
    /// How many more messages would be sent, which the diagram would not draw.
    pub hidden: usize,
}

/// A message that a move would send.
#[derive(Clone, Debug, PartialEq)]
pub struct Ghost {
    pub from: usize,
    pub to: usize,
    pub label: String,
}

impl MessageDiagram {
    /// `spec` is the one that the diagram was made from.
    pub fn forecast(&self, preview: &Preview, spec: &DiagramSpec) -> Forecast {
        let (title, fate) = match preview.command {
            _ if preview.no_effect.is_some() => ("Nothing would happen", MessageOutcome::InFlight),
            Command::Deliver(_) if preview.actor.is_some() => {
                ("If you deliver it", MessageOutcome::Delivered)
            }
            Command::Deliver(_) => ("If you deliver it", MessageOutcome::ReceiverDown),
            Command::Drop(_) => ("If you drop it", MessageOutcome::DroppedByCommand),
            Command::Duplicate(_) => ("If you duplicate it", MessageOutcome::InFlight),
            Command::Fire { .. } => ("If you fire it", MessageOutcome::InFlight),
            Command::Crash { .. } => ("If you crash it", MessageOutcome::InFlight),
            Command::Restart(_) => ("If you restart it", MessageOutcome::InFlight),
            _ => ("If you make this move", MessageOutcome::InFlight),
        };
        let arrow =
            self.arrows.iter().position(|arrow| arrow.is_waiting && Some(arrow.message) == preview.message);

        let is_drawn = |kind: &str| super::admits_kind(&spec.only, &spec.except, kind);
        let sent = preview.sent.iter().filter(|message| is_drawn(message.kind)).filter_map(|message| {
            let label = shorten::to_fit(&message.label, MAX_LABEL_CHARS);
            Some(Ghost { from: self.lane_of(message.from)?, to: self.lane_of(message.to)?, label })
        });
        let sent: Vec<Ghost> = sent.collect();

        let change = preview.actor.and_then(|actor| preview.change(actor));
        Forecast {
            title,
            arrow: arrow.map(|arrow| (arrow, fate)),
            lane: preview.actor.and_then(|actor| self.lane_of(actor)),
            note: change.filter(|change| change.actor.is_node()).and_then(describe_change),
            role: change.and_then(ActorChange::new_role).map(|role| role.rank).filter(|rank| has_bar(*rank)),
            is_violation: !preview.violations.is_empty(),
            hidden: preview.sent.len() - sent.len(),
            sent,
        }
    }
}

fn describe_change(ActorChange { before, after, .. }: &ActorChange) -> Option<String> {
    if matches!(after.status, ActorStatus::Down) {
        return Some("down".to_owned());
    }
    (after.role_title != before.role_title && !after.role_title.is_empty()).then(|| after.role_title.clone())
}
