//! The lab's picture: a matrix of who believes what, beside the heartbeats, the probes or the verdicts that led to it.

mod heartbeats;
mod probe;

use super::Invariant::{self, *};
use super::{Actor, Fact, FailureDetector, MemberStatus, Settings, Swim};
use ItemStyle::{Down, Faint, InTransition, Plain, Violation};
use sim::prelude::drawing::*;
use sim::trace::timeline_data::TimelineActorState;

/// How many recent protocol periods the diagram of suspicions and declared deaths covers.
const TIMELINE_LENGTH_IN_PERIODS: u64 = 40;
const MAX_LANE_MARKERS: usize = 24;
/// The colour of a member that is believed to be alive.
const ALIVE_STYLE: ItemStyle = ItemStyle::SeriesColour(3);

pub(super) fn draw(cluster: &Cluster<'_, Swim>, past: &TraceSoFar<'_>) -> Whiteboard {
    let (lanes, note) = suspicion_timeline_with_note(cluster, past);
    let is_stuck = |lane: &Lane| lane.bars.iter().any(|it| it.item.style == Violation && it.to == past.now());
    let stuck = cluster.settings.member_ids().zip(&lanes.lanes).find(|(_, lane)| is_stuck(lane));
    let mut beliefs = status_matrix_panel(cluster, past, stuck.map(|(member, _)| member));
    beliefs.notes = note.map_or(beliefs.notes, |note| vec![DiagramItem::new(&note, Violation)]);
    if past.scene_start().is_some() {
        // The lesson's text says what went wrong.
        beliefs.notes.clear();
    }
    let is_uneventful = lanes.lanes.iter().all(|lane| lane.points.is_empty() && lane.bars.is_empty());

    let mut panels = vec![beliefs];
    let has_timeout = cluster.settings.detector == FailureDetector::Timeout;
    if has_timeout || past.is_requested("heartbeats") {
        panels.push(heartbeats::panel(cluster, past, (lanes.start_time, lanes.end_time)));
    }
    if is_uneventful && !has_timeout || past.is_requested("probes") {
        panels.push(probes_panel(cluster, past));
    }
    if !is_uneventful || past.is_requested("suspicions") {
        let lanes = Diagram::Lanes(with_partition_lane(past, lanes));
        panels.push(Panel::new("Failures, suspicions and verdicts", lanes).with_id("suspicions"));
    }
    panels.extend(past.is_requested("probe").then(|| probe::panel(cluster.settings, past)));
    Whiteboard { panels }
}

/// Whether the lab's diagram is showing a violation of `invariant`. It shows the run's first violation for a short time after it
/// happens.
fn is_illustrating_violation_of(past: &TraceSoFar<'_>, invariant: Invariant) -> bool {
    past.shown_violation().is_some_and(|violation| violation.id == invariant.name())
}

/// Builds a table of what each member believes about every member, below a row with their actual states. `stuck` is the member,
/// if any, that answers pings but cannot finish jobs (a gray failure).
fn status_matrix_panel(cluster: &Cluster<'_, Swim>, past: &TraceSoFar<'_>, stuck: Option<ActorId>) -> Panel {
    let members = cluster.settings.member_ids();
    let actual = |member| match cluster.actor_state(member) {
        None => "crashed",
        Some(_) if past.is_paused(member) => "paused",
        Some(_) if stuck == Some(member) => "stuck",
        Some(_) => "running",
    };
    let truth: Vec<&str> = members.clone().map(actual).collect();
    let state_style = |state: &str| if state == "running" { Plain } else { Down };
    let mut grid = Grid::with_columns("belief about", members.clone());
    let actual_states = truth.iter().map(|it| DiagramItem::new(it, state_style(it)));
    grid.push_row(DiagramItem::new("actual state", Plain), actual_states);
    let incarnations = past.subject("incarnations").unwrap_or("on");
    let mut mistake = None;
    let crash_is_overdue = is_illustrating_violation_of(past, Completeness);
    for (member, own_state) in members.clone().zip(&truth) {
        let heading = DiagramItem::new(&format!("member {member}"), state_style(own_state));
        let mut row = GridRow::new(heading.selecting(member));
        for (about, actual) in members.clone().zip(&truth) {
            let Some(state) = cluster.actor_state(member).and_then(Actor::member) else { break };
            let (word, incarnation) = state.believed_status_with_incarnation(about);
            let style = match (word, *actual) {
                (MemberStatus::Dead, "running") | (MemberStatus::Alive, "stuck") => Violation,
                (MemberStatus::Dead, _) => Down,
                (_, "crashed") if crash_is_overdue => Violation,
                (MemberStatus::Suspect, _) => InTransition,
                (MemberStatus::Alive, _) => ALIVE_STYLE,
            };
            let detail = format!("{member} lists {about} as {word} at incarnation {incarnation}");
            if style == Violation && mistake.is_none() {
                mistake = Some(format!("{detail}, but {about} is {actual}."));
            }
            let text = if incarnations == "off" { word.to_string() } else { format!("{word} {incarnation}") };
            row.cells.push(Some(DiagramItem::new(&text, style).tooltip(&detail)));
        }
        grid.rows.push(row);
    }
    let panel = Panel::new("Membership lists: who believes what", Diagram::Grid(grid))
        .with_id("beliefs")
        .with_subject("incarnations", &incarnations);
    let is_lasting = is_illustrating_violation_of(past, EventualAccuracy);
    let prefix = if is_lasting { "Long after all faults healed," } else { "False belief:" };
    match mistake {
        Some(mistake) => panel.with_note(&format!("{prefix} {mistake}"), Violation),
        None => panel.with_note("Each row is one member's list. The numbers are incarnations.", Faint),
    }
}

fn member_lanes(settings: &Settings, past: &TraceSoFar<'_>, period: (Time, Time)) -> Swimlanes {
    let lane = |member| past.lane_with_downtime(&format!("member {member}"), member, period);
    Swimlanes { lanes: settings.member_ids().map(lane).collect(), ..Swimlanes::new(period) }
}

fn lane_index(member: ActorId) -> usize {
    usize::from(member.number()).wrapping_sub(1)
}

/// Builds a space-time diagram of the probes or heartbeats in the last protocol period, like figure 1 of the SWIM paper.
fn probes_panel(cluster: &Cluster<'_, Swim>, past: &TraceSoFar<'_>) -> Panel {
    let period = past.timeline_window(cluster.settings.period);
    let mut lanes = member_lanes(cluster.settings, past, period);
    for (id, _, kind) in past.messages_with_ids(period) {
        let (label, style) = match kind {
            "ping" => ("ping", ItemStyle::SeriesColour(0)),
            "ack" | "indirect-ack" => ("ack", ALIVE_STYLE),
            "ping-req" => ("ping-req", InTransition),
            "heartbeat" => ("", ItemStyle::SeriesColour(0)),
            _ => continue,
        };
        past.add_message(&mut lanes, id, DiagramItem::new(label, style));
    }
    let sent = if cluster.settings.detector == FailureDetector::Swim { "Probes" } else { "Heartbeats" };
    let when = if past.scene_start().is_some() { "over time" } else { "in the last protocol period" };
    Panel::new(&format!("{sent} {when}"), Diagram::Lanes(lanes)).with_id("probes")
}

/// Builds the timeline of suspicions, declared deaths and refutations, with one lane per member. Also returns a note for the user
/// if one of those events violated an invariant.
fn suspicion_timeline_with_note(
    cluster: &Cluster<'_, Swim>,
    past: &TraceSoFar<'_>,
) -> (Swimlanes, Option<String>) {
    let period = past.timeline_window(cluster.settings.period * TIMELINE_LENGTH_IN_PERIODS);
    let mut lanes = member_lanes(cluster.settings, past, period);
    let mut note = None;
    for (at, member, fact) in past.facts::<Fact>(period) {
        use Fact::*;
        let Some(lane) = lanes.lanes.get_mut(lane_index(member)) else { continue };
        let violates = |invariant| at == past.time_in_view() && is_illustrating_violation_of(past, invariant);
        let (text, style) = match fact {
            Suspects { about, .. } | DeclaresDead { about, .. } if violates(PauseAwareness) => {
                if note.is_some() {
                    continue;
                }
                let dead = members_declared_dead_by(past, member);
                let (label, verdict) = match dead.len() {
                    0 => (format!("suspects {about}"), format!("suspected {about}")),
                    count => (
                        format!("declares {count} dead"),
                        format!("declared {} dead", join_as_prose_list(&dead)),
                    ),
                };
                note =
                    Some(format!("{member} mistook its own pause for silence from others, and {verdict}."));
                (label, Violation)
            }
            Returns { about, number } | Renews { about, number } | HearsSuspect { about, number }
                if violates(MonotonicIncarnations) && note.is_none() =>
            {
                note = Some(format!(
                    "Stale gossip with incarnation {number} made {member} revive {about}, which it knew to be dead."
                ));
                (format!("revives {about}"), Violation)
            }
            Suspects { about, .. } => (format!("suspects {about}"), InTransition),
            DeclaresDead { about, .. } => (format!("declares {about} dead"), Plain),
            Refutes { .. } => ("refutes".to_owned(), ALIVE_STYLE),
            Begins { number } if at > Time::ZERO => {
                (format!("restarts at incarnation {number}"), ALIVE_STYLE)
            }
            _ => continue,
        };
        // The verdicts of one instant would be drawn on top of each other.
        if style == Violation || lane.points.last().is_none_or(|(last, _)| *last != at) {
            lane.points.push((at, DiagramItem::new(&text, style)));
        }
    }
    note = add_disk_stall_bars(cluster.settings, past, &mut lanes).or(note);
    // Keep each lane's latest points, and those that mark a violation.
    for Lane { points, .. } in &mut lanes.lanes {
        let oldest = points.len().checked_sub(MAX_LANE_MARKERS).map_or(Time::ZERO, |index| points[index].0);
        points.retain(|(at, item)| *at >= oldest || item.style == Violation);
    }
    (lanes, note)
}

/// Adds a "network" row to the timeline that shows when the network was partitioned. There is no room to show this for every
/// member, so the row shows the partitions of the member that was cut off the longest.
fn with_partition_lane(past: &TraceSoFar<'_>, mut lanes: Swimlanes) -> Swimlanes {
    let mut blocked = Swimlanes::new((lanes.start_time, lanes.end_time));
    blocked.lanes.extend(lanes.lanes.iter().map(|lane| Lane::new(lane.heading.clone())));
    past.add_partition_bars(&mut blocked);
    let duration = |lane: &Lane| lane.bars.iter().map(|bar| bar.to.since(bar.from).0).sum::<u64>();
    let longest = blocked.lanes.into_iter().max_by_key(duration);
    let Some(mut lane) = longest.filter(|it| !it.bars.is_empty()) else { return lanes };
    for bar in &mut lane.bars {
        let detail = format!("{} is {}", lane.heading.text, bar.item.text);
        bar.item = DiagramItem::new("partition", Down).tooltip(&detail);
    }
    lanes.lanes.push(Lane { heading: DiagramItem::new("network", Plain), ..lane });
    lanes
}

/// Returns the members that `member` declared dead at the instant that the diagram focuses on. That is the time of the run's
/// first violation if it was recent, and otherwise the present.
fn members_declared_dead_by(past: &TraceSoFar<'_>, member: ActorId) -> Vec<ActorId> {
    let verdict = |(_, actor, fact): (Time, ActorId, &Fact)| match fact {
        Fact::DeclaresDead { about, .. } if actor == member => Some(*about),
        _ => None,
    };
    let mut dead: Vec<_> =
        past.facts((past.time_in_view(), past.time_in_view())).filter_map(verdict).collect();
    dead.sort_unstable();
    dead
}

/// Adds a bar to a member's timeline row for each period in which client requests were stuck waiting for its disk. Returns a note
/// for the user if the member kept acknowledging pings during such a stall (a gray failure) and so violated an invariant.
fn add_disk_stall_bars(settings: &Settings, past: &TraceSoFar<'_>, lanes: &mut Swimlanes) -> Option<String> {
    let facts = past.facts::<Fact>((lanes.start_time, lanes.end_time));
    // Each stall's member and start, and its end unless it continues.
    let mut stalls: Vec<(ActorId, Time, Option<Time>)> = Vec::new();
    let is_long = |from: Time, to: Time| to.since(from) > settings.effective_ping_timeout() * 2;
    for (at, member, fact) in facts.clone() {
        match (fact, stalls.iter().position(|(who, _, end)| *who == member && end.is_none())) {
            (Fact::Takes { .. }, None) => stalls.push((member, at, None)),
            (Fact::Works { .. } | Fact::Begins { .. }, Some(open)) => match is_long(stalls[open].1, at) {
                true => stalls[open].2 = Some(at),
                false => _ = stalls.remove(open),
            },
            _ => {}
        }
    }
    let mut note = None;
    for (member, from, end) in stalls {
        let to = end.unwrap_or(past.now());
        let states = past.actor_states(member, (from, to));
        let stopped =
            states.iter().find(|it| matches!(it.2, TimelineActorState::Down | TimelineActorState::Paused));
        let to = stopped.map_or(to, |(since, ..)| *since);
        let is_gray =
            is_illustrating_violation_of(past, NoGrayFailure) && (from..=to).contains(&past.time_in_view());
        let lane = lanes.lanes.get_mut(lane_index(member))?;
        if is_gray || is_long(from, to) {
            let style = if is_gray { Violation } else { Down };
            lane.add_bar(from, to, DiagramItem::new("jobs stuck on disk", style));
        }
        let is_ack = |fact: &Fact| matches!(fact, Fact::AckReceived { about, .. } if *about == member);
        let acks = facts.clone().filter(|(at, _, fact)| is_gray && (from..=to).contains(at) && is_ack(fact));
        let acks: Vec<Time> = acks.map(|(at, ..)| at).collect();
        let Some(last) = acks.last() else { continue };
        let label = |at| DiagramItem::new(if at == last { "acks pings" } else { "" }, ALIVE_STYLE);
        lane.points.extend(acks.iter().map(|at| (*at, label(at))));
        let (seconds, pings) = (to.since(from).seconds(), pluralize(acks.len() as u64, "ping"));
        note = Some(format!(
            "Gray failure: {member} could not finish a job for {seconds:.1} s, but it acknowledged {pings} and so appeared healthy."
        ));
    }
    note
}
