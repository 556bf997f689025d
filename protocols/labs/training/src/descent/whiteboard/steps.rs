//! The figures of training steps that a scene can ask for: where each worker's time goes, and which weights each
//! gradient was computed from.

use super::super::{Fact, Model, Settings};
use sim::command::Command;
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Faint, InTransition, Plain, SeriesColour};

/// How many of the latest steps the table of updates shows.
const MAX_SHOWN_UPDATES: usize = 5;
/// How many of the latest commands are searched for one that slows a worker down.
const MAX_SEARCHED_COMMANDS: usize = 100;

/// Draws each worker's computation, and its wait for the sum, to scale. With `empty=shown`, it also marks the steps in
/// which a worker has no samples.
pub(super) fn timeline_panel(settings: &Settings, past: &TraceSoFar<'_>) -> Panel {
    // The axis begins just before the first computation.
    let (from, to) = past.timeline_window(Span::secs(1));
    let first = past.facts::<Fact>((from, to)).find(|(.., fact)| matches!(fact, Fact::Computes { .. }));
    let from = first.map_or(from, |(at, ..)| Time(at.0.saturating_sub(to.since(at).0 / 40)));
    let period = (from, to);

    let empty = past.subject("empty").unwrap_or("hidden");
    let lane = |worker| worker_lane(settings, past, worker, period, empty == "shown");
    let lanes = Swimlanes { lanes: settings.worker_ids().map(lane).collect(), ..Swimlanes::new(period) };

    let panel = Panel::new("Where the time goes", Diagram::Lanes(lanes)).with_id("steps");
    let key = "Filled: computing a gradient. Hollow: waiting for the sum.";
    panel.with_subject("empty", &empty).with_note(key, Faint)
}

fn worker_lane(
    settings: &Settings,
    past: &TraceSoFar<'_>,
    worker: ActorId,
    period: (Time, Time),
    shows_empty_batches: bool,
) -> Lane {
    let mut lane = past.lane_with_downtime(&format!("worker {worker}"), worker, period);
    let facts = past.facts::<Fact>(period).filter(|(_, actor, _)| *actor == worker);
    let mut busy_until = Time::ZERO;

    for (at, _, fact) in facts.clone() {
        let Fact::Computes { step, share, .. } = *fact else { continue };
        let number = step + 1;
        let item = |text: &str, style| DiagramItem::new(text, style).with_words(&format!("step{number}"));
        let mut add_bar = |from: Time, to: Time, verb: &str, style| {
            let has_room = to.since(from).0 > period.1.since(period.0).0 / 12;
            let bar = item(if has_room { verb } else { "" }, style).with_words(verb);
            if to > from {
                lane.add_bar(from, to, bar.tooltip(&format!("{worker} {verb} in step {number}.")));
            }
        };

        // With stale gradients, one event can start several computations, which then run one after another.
        let start = at.max(busy_until);
        let duration = settings.sample_time * (u64::from(share.count_ones()) * slowdown(past, worker, at));
        busy_until = start + duration;
        add_bar(start, busy_until.min(past.now()), "computes", SeriesColour(0));

        let is_skipped = share == 0 && settings.potholes.uneven_batches;
        let is_last = |fact: &Fact| matches!(fact, Fact::Learns { step, .. } if *step == number);
        let finished = facts.clone().find(|(time, _, fact)| *time >= at && is_last(fact));
        if !is_skipped {
            add_bar(busy_until, finished.map_or(past.now(), |(time, ..)| time), "waits", Faint);
        }
        if share == 0 && shows_empty_batches {
            let text = if is_skipped { "skips the step" } else { "sends zeros" };
            lane.points.push((at, item(text, InTransition)));
        }
    }
    lane
}

/// The factor by which the latest `slow` command before `at` stretches a worker's computation.
fn slowdown(past: &TraceSoFar<'_>, worker: ActorId, at: Time) -> u64 {
    let commands = &past.trace().timeline.marks;
    let count = commands.partition_point(|mark| mark.event < past.next_event_id() && mark.at <= at);
    let recent = commands[..count].iter().rev().take(MAX_SEARCHED_COMMANDS);

    let mut relevant =
        recent.filter(|mark| matches!(mark.command, Some(Command::Slow { .. } | Command::Heal(_))));
    let factor = relevant.find_map(|mark| match mark.command.as_ref()? {
        Command::Slow { who, factor, span } if who.actor() == Some(worker) => {
            span.is_none_or(|span| at <= mark.at + span).then_some(*factor)
        }
        Command::Heal(nodes) if nodes.is_empty() || nodes.iter().any(|who| who.actor() == Some(worker)) => {
            Some(1)
        }
        _ => None,
    });
    factor.map_or(1, u64::from)
}

/// Lists the latest steps, with the weights that their gradients came from and the loss that resulted.
pub(super) fn updates_panel(past: &TraceSoFar<'_>) -> Panel {
    let mut weights_used = SortedMap::new();
    let mut losses = SortedMap::new();
    losses.insert(0, Model::default().loss());
    for (.., fact) in past.facts::<Fact>((Time::ZERO, past.now())) {
        match *fact {
            Fact::Computes { step, seen, .. } => _ = weights_used.insert(step + 1, seen),
            Fact::Learns { step, off } => _ = losses.insert(step, off),
            _ => {}
        }
    }

    let older = weights_used.len().saturating_sub(MAX_SHOWN_UPDATES);
    let steps = Vec::from_iter(weights_used.iter().skip(older).map(|(step, seen)| (*step, *seen)));
    let source = |&(step, seen): &(u64, u64)| {
        let text = if seen == 0 { "initial".to_owned() } else { format!("step {seen}") };
        match seen + 1 < step {
            true => DiagramItem::new(&text, InTransition).with_words("stale"),
            false => DiagramItem::new(&text, Plain),
        }
    };
    let loss = |(step, _): &(u64, u64)| {
        losses.get(step).map(|loss| DiagramItem::new(&loss.to_string(), Plain).with_words("result"))
    };

    let mut grid = Grid::with_columns("step", steps.iter().map(|(step, _)| step));
    grid.push_row(DiagramItem::new("weights used", Plain), steps.iter().map(source));
    grid.push_row(DiagramItem::new("loss afterwards", Plain), steps.iter().map(loss));
    Panel::new("The latest updates", Diagram::Grid(grid)).with_id("updates")
}
