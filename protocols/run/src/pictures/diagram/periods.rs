//! Finds what lasts a while: clients' operations, crashes, pauses, other faults and the spec's bars.

use std::ops::Range;

use sim::command::{Command, LinkSelector};
use sim::ids::{ActorId, EventId};
use sim::names::NameKind;
use sim::trace::FactRecord;
use sim::trace::timeline_data::{MessageOutcome, TimelineActorState, Value};
use sim::view::ActiveFault;

use super::replay::FaultPeriod;
use super::{Arrow, BarSpec, Colouring, MessageDiagram, Period, PeriodKind, Source, Tint};

/// How many of the latest operations are considered.
const MAX_OPERATIONS: usize = 200;
/// How many facts before the diagram are searched for the start of a bar.
const MAX_EARLIER_FACTS: usize = 2_000;

/// Adds the periods that overlap `events`.
pub(super) fn add(source: &Source<'_>, events: &Range<EventId>, diagram: &mut MessageDiagram) {
    let mut periods = if source.spec.hides_requests { Vec::new() } else { operations(source, diagram) };
    if source.spec.role_bars.is_empty() {
        periods.extend(super::moves::role_periods(source, diagram));
    }
    for (lane, actor) in diagram.lanes.iter().map(|lane| lane.actor).enumerate() {
        periods.extend(stops(source, lane, actor));
        periods.extend(role_bars(source, lane, actor));
    }
    for bar in &source.spec.bars {
        periods.extend(bars(source, diagram, bar));
    }
    periods.extend(source.replay.field_bars.periods(diagram));
    for fault in &source.replay.faults {
        periods.extend(fault_periods(source, diagram, fault));
    }

    if source.spec.hides_faults {
        periods.retain(|period| !matches!(period.kind, PeriodKind::Fault | PeriodKind::Congestion { .. }));
    }

    let is_marked = |event: EventId| source.marked_events().any(|marked| marked == event);
    periods.retain(|period| {
        period.end.is_none_or(|end| end >= events.start) || period.start.is_some_and(is_marked)
    });
    periods.retain(|period| period.start < Some(events.end));
    for period in &mut periods {
        period.start = period.start.filter(|start| *start >= events.start || is_marked(*start));
        period.end = period.end.filter(|end| *end < events.end);
    }
    diagram.periods = periods;
}

/// An actor has a colour only if the arrows' colours stand for actors.
fn actor_tint(source: &Source<'_>, actor: ActorId) -> Tint {
    match source.spec.colouring {
        Colouring::Origin | Colouring::Sender => Tint::Actor(actor),
        Colouring::Subject(_) | Colouring::None => Tint::Plain,
    }
}

fn operations(source: &Source<'_>, diagram: &MessageDiagram) -> Vec<Period> {
    let all = &source.trace.timeline.operations;
    let invoked = &all[..all.partition_point(|operation| operation.invoked_by < source.window.end)];
    let is_drawn = |event: EventId| {
        diagram.arrows.iter().any(|arrow| arrow.sent_by == event || arrow.ended_by == Some(event))
            || source.marked_events().any(|marked| marked == event)
    };

    invoked[invoked.len().saturating_sub(MAX_OPERATIONS)..]
        .iter()
        .filter(|operation| {
            !source.is_limited()
                || is_drawn(operation.invoked_by)
                || operation.completed_by.is_some_and(is_drawn)
        })
        .filter_map(|operation| {
            Some(Period {
                kind: PeriodKind::Operation,
                lane: diagram.lane_of(operation.client)?,
                start: Some(operation.invoked_by),
                end: operation.completed_by,
                label: operation.label.to_string(),
                tint: actor_tint(source, operation.client),
            })
        })
        .collect()
}

/// The periods in which an actor is down or paused.
fn stops(source: &Source<'_>, lane: usize, actor: ActorId) -> Vec<Period> {
    let bands = source.trace.timeline.lane(actor).map_or(&[][..], |lane| &lane.bands);
    let first = bands.partition_point(|band| band.event < source.window.start).saturating_sub(1);
    let last = bands.partition_point(|band| band.event < source.window.end);

    let period = |index: usize| {
        let (kind, label) = match bands[index].state {
            TimelineActorState::Down => (PeriodKind::Down, "down"),
            TimelineActorState::Paused => (PeriodKind::Paused, "paused"),
            TimelineActorState::Up | TimelineActorState::Role(_) => return None,
        };
        let end = bands.get(index + 1).map(|next| next.event);
        Some(Period {
            kind,
            lane,
            start: Some(bands[index].event),
            end,
            label: label.to_owned(),
            tint: Tint::Plain,
        })
    };
    (first..last).filter_map(period).collect()
}

/// The periods in which an actor has one of the roles that the spec names.
fn role_bars(source: &Source<'_>, lane: usize, actor: ActorId) -> Vec<Period> {
    let bands = source.trace.timeline.lane(actor).map_or(&[][..], |lane| &lane.bands);
    let first = bands.partition_point(|band| band.event < source.window.start).saturating_sub(1);
    let last = bands.partition_point(|band| band.event < source.window.end);

    let mut periods: Vec<Period> = Vec::new();
    for (index, band) in bands.iter().enumerate().take(last).skip(first) {
        let TimelineActorState::Role(role) = band.state else { continue };
        let is_wanted = |word: &str| source.trace.names().current_id(NameKind::Role, word) == role.label;
        let Some((label, _)) = source.spec.role_bars.iter().find(|(_, word)| is_wanted(word)) else {
            continue;
        };

        let start = Some(band.event);
        let end = bands.get(index + 1).map(|next| next.event);
        if let Some(previous) =
            periods.last_mut().filter(|previous| previous.end == start && previous.label == *label)
        {
            previous.end = end;
        } else if end != start {
            let tint = actor_tint(source, actor);
            periods.push(Period { kind: PeriodKind::Bar, lane, start, end, label: label.clone(), tint });
        }
    }
    periods
}

/// The actors that `event` crashed or paused.
pub(super) fn actors_stopped_by<'a>(
    source: &Source<'a>,
    event: EventId,
) -> impl Iterator<Item = ActorId> + use<'a> {
    let stopped = source.trace.timeline.lanes.iter().filter(move |lane| {
        lane.bands.get(lane.bands.partition_point(|band| band.event < event)).is_some_and(|band| {
            band.event == event && matches!(band.state, TimelineActorState::Down | TimelineActorState::Paused)
        })
    });
    stopped.map(|lane| lane.actor)
}

fn bars(source: &Source<'_>, diagram: &MessageDiagram, bar: &BarSpec) -> Vec<Period> {
    let facts = &source.trace.facts;
    let is_called = |fact: &FactRecord<'_>, word: &str| {
        source.trace.names().current_id(NameKind::Fact, word) == fact.name
    };
    let first = facts.first_fact_index_from_event(source.window.start).saturating_sub(MAX_EARLIER_FACTS);

    let mut periods: Vec<Period> = Vec::new();
    for fact in facts.range(first..facts.first_fact_index_from_event(source.window.end)) {
        let Some(lane) = diagram.lane_of(fact.actor) else { continue };
        let starts = is_called(&fact, &bar.start);
        if !starts && !bar.ends.iter().any(|end| is_called(&fact, end)) {
            continue;
        }

        if let Some(open) = periods.iter_mut().rfind(|period| period.lane == lane) {
            open.end.get_or_insert(fact.event);
        }
        if starts {
            let owner = fact.values.iter().find_map(|value| match value {
                Value::Actor(actor) => Some(*actor),
                _ => None,
            });
            if owner.is_some_and(|owner| diagram.lane_of(owner).is_none()) {
                continue;
            }
            periods.push(Period {
                kind: PeriodKind::Bar,
                lane,
                start: Some(fact.event),
                end: None,
                label: owner.map_or_else(|| bar.noun.clone(), |owner| format!("{owner}'s {}", bar.noun)),
                tint: Tint::Actor(owner.unwrap_or(fact.actor)),
            });
        }
    }
    periods
}

/// The first and the last lane that a fault of links lies between, if both of its sides have a lane.
fn lanes_of_links(diagram: &MessageDiagram, fault: &ActiveFault) -> Option<(usize, usize)> {
    if fault.sides.is_empty() {
        return Some((0, diagram.lanes.len().checked_sub(1)?));
    }

    let has_lane = |side: &Vec<ActorId>| side.iter().any(|actor| diagram.lane_of(*actor).is_some());
    let lanes = || fault.sides.iter().flatten().filter_map(|actor| diagram.lane_of(*actor));
    lanes().min().zip(lanes().max()).filter(|_| fault.sides.iter().all(has_lane))
}

fn congestion_label(source: &Source<'_>, period: &FaultPeriod) -> String {
    let started_by = source.trace.timeline.marks.iter().find(|command| Some(command.event) == period.start);
    match started_by.and_then(|mark| mark.command.as_ref()) {
        Some(Command::Link { links: LinkSelector::All, quality: Some(quality), .. })
            if let Some(delay) = quality.delay
                && quality.loss.is_none() =>
        {
            format!("slow network: {delay} extra delay")
        }
        _ => period.fault.text.clone(),
    }
}

fn fault_periods(source: &Source<'_>, diagram: &MessageDiagram, period: &FaultPeriod) -> Vec<Period> {
    let FaultPeriod { fault, start, end } = period;
    let at = |kind, lane, label| Period { kind, lane, start: *start, end: *end, label, tint: Tint::Plain };
    if matches!(fault.mend, Command::Link { .. }) {
        let band = lanes_of_links(diagram, fault).map(|(lane, last_lane)| {
            at(PeriodKind::Congestion { last_lane }, lane, congestion_label(source, period))
        });
        return Vec::from_iter(band);
    }

    let is_marked = source.marked_events().any(|event| [*start, *end].contains(&Some(event)));
    // A held message shows the fault better than a line on its sender's lane.
    if matches!(fault.mend, Command::Release(_))
        && !is_marked
        && diagram.arrows.iter().any(|arrow| arrow.was_held)
    {
        return Vec::new();
    }
    if !matches!(fault.mend, Command::Reconnect(_)) {
        // A fault of the whole network names no actors.
        let lane = match fault.sides.first() {
            Some(side) => side.iter().find_map(|actor| diagram.lane_of(*actor)),
            None => (!diagram.lanes.is_empty()).then_some(0),
        };
        return lane.map(|lane| at(PeriodKind::Fault, lane, fault.text.clone())).into_iter().collect();
    }

    let side_of = |lane: usize| fault.sides.iter().position(|side| side.contains(&diagram.lanes[lane].actor));
    let is_in_force = |event: EventId| *start <= Some(event) && end.is_none_or(|end| event < end);
    let has_blocked = |arrow: &Arrow| {
        arrow.fate == MessageOutcome::LostToPartition
            && side_of(arrow.from).zip(side_of(arrow.to)).is_some_and(|(from, to)| from != to)
            && (is_in_force(arrow.sent_by) || arrow.ended_by.is_some_and(is_in_force))
    };
    // Beside marks, a partition that explains nothing would only distract.
    let has_marks = source.marked_events().next().is_some() && !source.shows_all;
    if has_marks && !is_marked && !diagram.arrows.iter().any(has_blocked) {
        return Vec::new();
    }

    // A band between two lanes claims that nothing gets from one side of it to the other.
    let count = diagram.lanes.len();
    let separates = |border: usize| {
        let are_apart = |near, far| side_of(near).zip(side_of(far)).is_some_and(|(near, far)| near != far);
        let gets_across = |arrow: &Arrow| {
            arrow.fate == MessageOutcome::Delivered
                && (arrow.from <= border) != (arrow.to <= border)
                && arrow.ended_by > *start
                && end.is_none_or(|end| arrow.sent_by < end)
        };
        !fault.one_way
            && (0..=border).all(|near| (border + 1..count).all(|far| are_apart(near, far)))
            && !diagram.arrows.iter().any(gets_across)
    };

    let sides: Vec<(usize, usize)> = (0..count).filter_map(|lane| Some((lane, side_of(lane)?))).collect();
    let borders: Vec<usize> =
        sides.windows(2).filter(|pair| pair[0].1 != pair[1].1).map(|pair| pair[0].0).collect();
    if borders.iter().copied().all(separates) {
        return borders
            .into_iter()
            .map(|lane| at(PeriodKind::Partition, lane, "partition".to_owned()))
            .collect();
    }

    // Otherwise it is an open band that names its sides, just before the last lane that it separates from another.
    let lanes = sides.iter().fold(0, |lanes, (lane, _)| lanes | super::lane_bit(*lane));
    let last_pair = sides.windows(2).rfind(|pair| pair[0].1 != pair[1].1);
    let label = partial_partition_label(diagram, fault);
    Vec::from_iter(last_pair.map(|pair| at(PeriodKind::PartialPartition { lanes }, pair[1].0 - 1, label)))
}

/// Names only the actors that have a lane.
fn partial_partition_label(diagram: &MessageDiagram, fault: &ActiveFault) -> String {
    let names = |side: &Vec<ActorId>| {
        let drawn = side.iter().filter(|actor| diagram.lane_of(**actor).is_some());
        Vec::from_iter(drawn.map(ToString::to_string)).join(", ")
    };
    let sides = Vec::from_iter(fault.sides.iter().map(names).filter(|side| !side.is_empty()));
    match &sides[..] {
        [from, to] if fault.one_way => format!("{from} cannot send to {to}"),
        [one, other] => format!("{one} cannot reach {other}"),
        _ => format!("partition {}", sides.join(" | ")),
    }
}
