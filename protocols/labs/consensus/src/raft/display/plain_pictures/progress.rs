//! Whether the cluster makes progress, at true scale: slow periods of the network, who leads or seeks votes, and the clients' requests.

use crate::raft::{Fact, RaftStore};
use sim::MessageId;
use sim::command::Command;
use sim::prelude::drawing::*;
use sim::trace::timeline_data::{ExecutedCommand, MessageOutcome, TimelineActorState};

pub(super) const ID: &str = "progress";
/// The length of the time axis outside a scene.
const USUAL_LENGTH: Span = Span::secs(5);
/// The most bars in a lane. They are the newest.
const MAX_BARS: usize = 40;
/// With more periods without a leader than this, only the first has a label.
const MAX_LABELLED_GAPS: usize = 5;

type Period = (Time, Time);

pub(super) fn panel(cluster: &Cluster<'_, RaftStore>, past: &TraceSoFar<'_>) -> Panel {
    let period = past.timeline_window(USUAL_LENGTH);
    let shows_votes = past.subject("votes") == Some("on");
    let shows_timeouts = past.subject("timeouts") == Some("on");
    let shows_terms = past.subject("terms") == Some("on");

    let servers = (1..=cluster.settings.nodes).map(ActorId::node);
    let servers = Vec::from_iter(servers.map(|server| {
        let mut lane = server_lane(past, server, period, shows_votes, shows_terms);
        if shows_timeouts {
            add_timeouts(&mut lane, past, server, period);
        }
        lane
    }));
    let clients = (1..=cluster.settings.clients).map(ActorId::client);

    let mut lanes = Swimlanes::new(period);
    lanes.lanes.extend(network_lane(past, period));
    lanes.lanes.push(leaderless_lane(&servers, period.0, past.now()));
    lanes.lanes.extend(servers);
    lanes.lanes.extend(clients.filter_map(|client| client_lane(past, client, period)));
    if shows_votes && let Some(round_trip) = add_round_trip(&mut lanes, past, period) {
        let timeouts = (cluster.settings.election_min, cluster.settings.election_max);
        lanes.lanes.extend(comparison_lanes(round_trip, timeouts));
    }

    Panel::new("Leaders and requests over time", Diagram::Lanes(lanes))
        .with_id(ID)
        .with_subject("votes", &if shows_votes { "on" } else { "off" })
        .with_subject("timeouts", &if shows_timeouts { "on" } else { "off" })
        .with_subject("terms", &if shows_terms { "on" } else { "off" })
}

/// A lane with the periods in which links delay messages and the time since the last, or `None` if there are none.
fn network_lane(past: &TraceSoFar<'_>, (start, _): Period) -> Option<Lane> {
    let delay_of = |executed: &ExecutedCommand| match executed.command.as_ref()? {
        Command::Link { quality, span, .. } => {
            Some((executed.at, executed.at + (*span)?, quality.as_ref()?.delay?))
        }
        _ => None,
    };
    let recent = super::recent_commands(past, MAX_BARS)
        .filter(|command| matches!(command.command, Some(Command::Link { .. })));

    let mut lane = Lane::new(DiagramItem::new("network", ItemStyle::Plain));
    for (from, to, delay) in recent.filter_map(delay_of).filter(|(_, to, _)| *to > start) {
        let item = DiagramItem::new(&format!("congested: {delay} delay"), ItemStyle::InTransition);
        lane.add_bar(from, to.min(past.now()), item.bare());
    }

    let stable_since = lane.bars.iter().map(|bar| bar.to).max()?;
    if stable_since < past.now() {
        lane.add_bar(stable_since, past.now(), DiagramItem::new("fast again", ItemStyle::Plain));
    }
    Some(lane)
}

/// A lane with the periods from `start` to `now` in which none of the `servers` leads.
fn leaderless_lane(servers: &[Lane], start: Time, now: Time) -> Lane {
    let bars = servers.iter().flat_map(|lane| &lane.bars).filter(|bar| bar.item.style == ItemStyle::Leader);
    let led: SortedSet<Period> = bars.map(|bar| (bar.from, bar.to)).chain([(now, now)]).collect();

    let mut lane = Lane::new(DiagramItem::new("cluster", ItemStyle::Plain));
    let mut led_until = start;
    for &(from, to) in led.iter() {
        if from > led_until {
            lane.add_bar(
                led_until,
                from,
                DiagramItem::new("no leader", ItemStyle::Plain).with_words("leaderless"),
            );
        }
        led_until = led_until.max(to);
    }

    // Many short gaps have no room for a label each.
    if lane.bars.len() > MAX_LABELLED_GAPS {
        for bar in &mut lane.bars[1..] {
            bar.item.text.clear();
        }
    }
    lane
}

fn server_lane(
    past: &TraceSoFar<'_>,
    server: ActorId,
    period: Period,
    shows_votes: bool,
    shows_terms: bool,
) -> Lane {
    let mut lane =
        Lane::new(DiagramItem::new(&format!("server {server}"), ItemStyle::Plain).selecting(server));
    let states = past.actor_states(server, period);
    for &(from, to, state) in &states[states.len().saturating_sub(MAX_BARS)..] {
        let item = match state {
            TimelineActorState::Role(role) if shows_terms && role.rank == RoleCategory::Leader => {
                let term = role.version;
                DiagramItem::new(&format!("leads term {term}"), ItemStyle::Leader)
                    .with_words(&format!("term{term}"))
            }
            TimelineActorState::Role(role) if shows_terms && role.rank == RoleCategory::Candidate => {
                let term = role.version;
                let text =
                    if role.label == "candidate" { format!("term {term}") } else { "pre-vote".to_owned() };
                DiagramItem::new(&text, ItemStyle::Pending).with_words(&format!("seeking term{term}"))
            }
            TimelineActorState::Role(role) if role.rank == RoleCategory::Leader => {
                let is_new = past.scene_start().is_some_and(|start| from > start);
                DiagramItem::new("leader", ItemStyle::Leader).with_words(if is_new { "new" } else { "old" })
            }
            TimelineActorState::Role(role) if shows_votes && role.rank == RoleCategory::Candidate => {
                DiagramItem::new("", ItemStyle::Pending).tooltip(&format!("{server} asks for votes."))
            }
            TimelineActorState::Down if to > from => DiagramItem::new("down", ItemStyle::Down),
            TimelineActorState::Paused => DiagramItem::new("paused", ItemStyle::Down),
            _ => continue,
        };

        // Repeated pre-votes stay in one term, so they make one bar.
        match lane.bars.last_mut() {
            Some(last) if shows_terms && last.to == from && last.item.text == item.text => last.to = to,
            _ => lane.add_bar(from, to, item),
        }
    }
    lane
}

/// Adds the moments at which the server gave up on its leader and began to seek votes.
fn add_timeouts(lane: &mut Lane, past: &TraceSoFar<'_>, server: ActorId, period: Period) {
    let facts = past.facts_with_events::<Fact>(period).filter(|(_, actor, ..)| *actor == server);
    let mut is_seeking_votes = false;
    for (at, _, _, fact) in facts {
        match fact {
            Fact::Precandidate { .. } | Fact::Candidate { .. } => {
                if !is_seeking_votes && lane.points.len() < MAX_BARS {
                    lane.points.push((at, DiagramItem::new("times out", ItemStyle::Plain)));
                }
                is_seeking_votes = true;
            }
            Fact::Follows { .. } | Fact::Leader { .. } => is_seeking_votes = false,
            _ => {}
        }
    }
}

/// Two lanes that compare the round trip of a vote with the election timeout, which is between `min` and `max`.
fn comparison_lanes((sent, replied): Period, (min, max): (Span, Span)) -> [Lane; 2] {
    let lane = |heading: &str, text: String, length: Span| {
        let mut lane = Lane::new(DiagramItem::new(heading, ItemStyle::Plain));
        let item = DiagramItem::new(&text, ItemStyle::SeriesColour(0)).with_words(heading);
        lane.add_bar(sent, sent + length, item);
        lane
    };

    let round_trip = replied.since(sent);
    let timeout = match min > round_trip {
        true => lane("timeout", format!("≥ {min}"), min),
        false => lane("timeout", format!("≤ {max}"), max),
    };
    [lane("round trip", format!("{:.1} s", round_trip.seconds()), round_trip), timeout]
}

/// A lane with the client's requests, or `None` if it has made none in the period.
fn client_lane(past: &TraceSoFar<'_>, client: ActorId, period: Period) -> Option<Lane> {
    let mut lane =
        Lane::new(DiagramItem::new(&format!("client {client}"), ItemStyle::Plain).selecting(client));
    let start = past.scene_start().unwrap_or(period.0);
    let requests = past.operations((start, period.1));
    for request in requests.iter().rev().filter(|request| request.client == client).take(MAX_BARS) {
        let (outcome, style) = match request.outcome {
            OperationOutcome::Pending => ("", ItemStyle::Pending),
            OperationOutcome::Unknown => (": no reply", ItemStyle::Pending),
            OperationOutcome::Failed => (": error", ItemStyle::Plain),
            OperationOutcome::Ok if request.input.is_empty() => ("", ItemStyle::SeriesColour(0)),
            OperationOutcome::Ok => (": OK", ItemStyle::SeriesColour(0)),
        };
        let item = DiagramItem::new(&format!("{}{outcome}", request.result_label()), style);
        lane.add_bar(request.invoked, request.completed.unwrap_or(past.now()), item);
    }
    lane.bars.reverse();
    (!lane.bars.is_empty()).then_some(lane)
}

/// Adds one request for a vote and its reply: the pair that first won an election in the period, or else the first pair. The
/// attempt that sent the request gets a label. Returns when the request left and when the reply arrived.
fn add_round_trip(lanes: &mut Swimlanes, past: &TraceSoFar<'_>, period: Period) -> Option<Period> {
    let with_request = |reply: MessageId| {
        let arrow = past.message(reply).filter(|arrow| arrow.end == MessageOutcome::Delivered)?;
        let id = past.message_handled_in(arrow.sent_by)?;
        let request = past.message(id)?;
        let is_vote =
            request.rank == RoleCategory::Candidate && request.from == arrow.to && request.sent >= period.0;
        is_vote.then_some((id, request, reply))
    };

    let elections =
        past.facts_with_events::<Fact>(period).filter(|(.., fact)| matches!(fact, Fact::Leader { .. }));
    let winning = elections.filter_map(|(_, _, event, _)| past.message_handled_in(event));
    let others = past.messages_with_ids(period).into_iter().map(|(id, ..)| id);
    let (id, request, reply) = winning.chain(others).find_map(with_request)?;

    past.add_message(lanes, id, DiagramItem::new("request", ItemStyle::SeriesColour(0)));
    past.add_message(lanes, reply, DiagramItem::new("reply", ItemStyle::SeriesColour(0)));

    let lane = lanes.lane_of(request.from)?;
    if let Some(bar) = lanes.lanes[lane].bars.iter_mut().rfind(|bar| bar.from <= request.sent) {
        bar.item = DiagramItem::new("attempt", ItemStyle::PendingSeriesColour(0));
    }
    Some((request.sent, past.message(reply)?.ended))
}
