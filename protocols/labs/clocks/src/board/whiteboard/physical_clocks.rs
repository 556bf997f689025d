//! The figures of physical time that a scene can ask for: the wall clocks' offsets, an NTP exchange, the corrections
//! that follow from it, and TrueTime's commit wait.

use super::super::fact::ClockCorrection;
use super::super::{Fact, MessageBoard, Settings, view};
use super::TimedPost;
use crate::sync::signed_difference_nanos;
use sim::prelude::drawing::*;
use sim::trace::timeline_data::MessageOutcome;
use sim::whiteboard::ItemStyle::{Faint, InTransition, Plain, SeriesColour, Violation};

/// Smaller errors come from processing times, and are not worth showing.
const NEGLIGIBLE_NANOS: u64 = 500_000;
/// Smaller corrections are routine, and would hide the large ones.
const MIN_SHOWN_CORRECTION: Span = Span::millis(5);
/// The figure of commit wait leaves out posts that are this much older than the latest one.
const COMMIT_WAIT_WINDOW: Span = Span::secs(1);

/// Rounds to whole milliseconds. Whole seconds, and everything from ten seconds on, are given in seconds.
fn format_rounded(nanos: u64) -> String {
    let millis = nanos.saturating_add(500_000) / 1_000_000;
    let in_seconds = millis >= 10_000 || (millis > 0 && millis.is_multiple_of(1_000));
    if in_seconds { format!("{} s", (millis + 500) / 1_000) } else { format!("{millis} ms") }
}

fn format_offset(nanos: i64) -> String {
    match nanos.unsigned_abs() {
        size if size < NEGLIGIBLE_NANOS => "correct".to_owned(),
        size => format!("{} {}", format_rounded(size), if nanos < 0 { "behind" } else { "ahead" }),
    }
}

/// Compares each running server's wall clock with the true time.
pub(super) fn offsets_panel(cluster: &Cluster<'_, MessageBoard>) -> Panel {
    let mut grid = Grid::with_columns("", ["clock", "offset"]);
    let true_time = DiagramItem::new(&cluster.now.to_string(), Faint);
    grid.push_row(DiagramItem::new("true time", Faint), [true_time]);

    for (server, _, reading, _) in view::clocks_of_running_servers(cluster) {
        let offset = signed_difference_nanos(reading, cluster.now);
        let style = if offset.unsigned_abs() < NEGLIGIBLE_NANOS { Plain } else { InTransition };
        let cells =
            [DiagramItem::new(&reading.to_string(), Plain), DiagramItem::new(&format_offset(offset), style)];
        grid.push_row(DiagramItem::new(&server.to_string(), Plain).selecting(server), cells);
    }
    Panel::new("The wall clocks now", Diagram::Grid(grid)).with_id("offsets")
}

/// Draws the latest NTP exchange of the subject `server` to scale, with the error of assuming equal delays.
pub(super) fn exchange_panel(settings: &Settings, past: &TraceSoFar<'_>) -> Panel {
    let chosen = settings.server_ids().find(|id| past.subject("server") == Some(id.to_string().as_str()));
    let server = chosen.or(settings.server_ids().next()).unwrap_or(Settings::TIME_SERVER);
    let lanes =
        latest_exchange(past, server).unwrap_or_else(|| exchange_lanes(server, past.now(), past.now()));

    let panel = Panel::new(&format!("{server}'s latest NTP exchange"), Diagram::Lanes(lanes));
    panel.with_id("exchange").with_subject("server", &server)
}

fn exchange_lanes(server: ActorId, from: Time, to: Time) -> Swimlanes {
    let margin = Span(to.since(from).0 / 6).max(Span::millis(5));
    let mut lanes = Swimlanes::new((Time(from.0.saturating_sub(margin.0)), to + margin));
    for (actor, role) in [(Settings::TIME_SERVER, "time server"), (server, "server")] {
        lanes.lanes.push(Lane::new(DiagramItem::new(&format!("{role} {actor}"), Plain).selecting(actor)));
    }
    lanes
}

fn latest_exchange(past: &TraceSoFar<'_>, server: ActorId) -> Option<Swimlanes> {
    let messages = past.messages_with_ids((Time::ZERO, past.now()));
    let (response_id, response, _) = messages.into_iter().rfind(|(_, message, kind)| {
        *kind == "time" && message.to == server && message.end == MessageOutcome::Delivered
    })?;
    let request_id = past.message_handled_in(response.sent_by)?;
    let request = past.message(request_id)?;

    let mut lanes = exchange_lanes(server, request.sent, response.ended);
    for (id, message, name) in [(request_id, request, "request"), (response_id, response, "response")] {
        let label = format!("{name}: {}", format_rounded(message.ended.since(message.sent).0));
        past.add_message(&mut lanes, id, DiagramItem::new(&label, SeriesColour(0)));
    }
    let round_trip = response.ended.since(request.sent);
    let label = format!("round trip: {}", format_rounded(round_trip.0));
    lanes.lanes[1].add_bar(request.sent, response.ended, DiagramItem::new(&label, Plain));

    // NTP takes the time server's reading to be from the middle of the round trip.
    let midpoint = request.sent + Span(round_trip.0 / 2);
    let (from, to) = (midpoint.min(response.sent), midpoint.max(response.sent));
    if to.since(from).0 >= NEGLIGIBLE_NANOS {
        let label = format!("error: {}", format_rounded(to.since(from).0));
        lanes.lanes[0].add_bar(from, to, DiagramItem::new(&label, InTransition));
    }
    lanes.time_markers.push((midpoint, DiagramItem::new("halfway", Faint)));
    Some(lanes)
}

/// Draws when and how each server corrected its wall clock.
pub(super) fn corrections_panel(settings: &Settings, past: &TraceSoFar<'_>) -> Panel {
    let period = past.timeline_window(Span::secs(10));
    let lane = |server| past.lane_with_downtime(&format!("server {server}"), server, period);
    let mut lanes = Swimlanes { lanes: settings.server_ids().map(lane).collect(), ..Swimlanes::new(period) };

    for (at, server, event, fact) in past.facts_with_events::<Fact>(period) {
        let (Fact::Adjusted { behind, how }, Some(index)) = (fact, lanes.lane_of(server)) else { continue };
        let lane = &mut lanes.lanes[index];
        let size = behind.unsigned_abs();
        if size < MIN_SHOWN_CORRECTION.0 {
            continue;
        }
        let item = |verb: &str, style| {
            DiagramItem::new(&format!("{verb} {}", format_rounded(size)), style).for_event(event)
        };

        // A new measurement replaces a correction that is still in progress.
        if let Some(bar) = lane.bars.last_mut() {
            bar.to = bar.to.min(at);
        }
        let end = |duration: u64| Time(at.0.saturating_add(duration)).min(past.now());
        match how {
            ClockCorrection::Slewed => {
                let duration = size as f64 * 1e9 / settings.slew_rate.max(1) as f64;
                lane.add_bar(at, end(duration as u64), item("slews by", SeriesColour(0)));
            }
            ClockCorrection::FrozenUntilCaughtUp => {
                lane.add_bar(at, end(size), item("held for", InTransition))
            }
            ClockCorrection::Stepped => lane.points.push((at, item("steps forward by", InTransition))),
            ClockCorrection::SteppedBackwards => lane.points.push((at, item("steps back by", InTransition))),
        }
    }
    Panel::new("Clock corrections", Diagram::Lanes(lanes)).with_id("corrections")
}

/// Draws the latest posts in true time, each with its TrueTime interval, its commit timestamp and its commit wait.
pub(super) fn commit_wait_panel(past: &TraceSoFar<'_>, posts: &[TimedPost<'_>]) -> Panel {
    let latest = posts.last().map_or(past.now(), |(at, _)| *at);
    let mut lanes = Swimlanes::new((latest, latest + Span::millis(10)));

    for (at, post) in posts.iter().filter(|(at, _)| latest.since(*at) <= COMMIT_WAIT_WINDOW) {
        let (server, interval) = (post.id.origin, &post.stamps.interval);
        let heading = |text: String| Lane::new(DiagramItem::new(&text, Plain));
        let item = |text: &str, style| DiagramItem::new(text, style).with_words(&post.text);
        let colour = super::post_style(post, None);

        let mut believed = heading(format!("“{}”\nTrueTime at {server}", post.text));
        let style = if (interval.earliest..=interval.latest).contains(at) { colour } else { Violation };
        let label = format!("2ε = {}", format_rounded(interval.latest.since(interval.earliest).0));
        believed.add_bar(interval.earliest, interval.latest, item(&label, style).with_words("interval"));
        believed.points.push((post.stamps.commit, item("timestamp", colour)));

        let mut actual = heading(format!("“{}”\nwhat happens", post.text));
        let is_release = |fact: &Fact| matches!(fact, Fact::Published { id, .. } if *id == post.id);
        let released = past.facts::<Fact>((*at, past.now())).find(|(.., fact)| is_release(fact));
        let end = released.map_or(past.now(), |(time, ..)| time);
        actual.add_bar(*at, end, item(&format!("wait: {}", format_rounded(end.since(*at).0)), Plain));
        actual.points.push((*at, item("arrives", Plain)));

        lanes.start_time = lanes.start_time.min(interval.earliest).min(*at);
        lanes.end_time = lanes.end_time.max(post.stamps.commit).max(end);
        lanes.lanes.extend([believed, actual]);
    }

    let margin = Span(lanes.end_time.since(lanes.start_time).0 / 10);
    lanes.start_time = Time(lanes.start_time.0.saturating_sub(margin.0));
    lanes.end_time += margin;
    if lanes.lanes.is_empty() {
        lanes.lanes.push(Lane::new(DiagramItem::new("no post yet", Faint)));
    }
    Panel::new("Commit wait", Diagram::Lanes(lanes)).with_id("commit-wait")
}
