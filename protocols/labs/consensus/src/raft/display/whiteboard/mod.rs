//! Raft's picture: the servers' logs, their terms over time (figure 5 of the paper), their votes, and their earlier logs.

mod frames;
mod history;
mod logs;
mod votes;

use crate::raft::node::Role;
use crate::raft::{Actor, Durable, Log, LogIndex, RaftNode, RaftStore};
use crate::whiteboard_helpers;
use history::{Change, History};
use sim::prelude::drawing::*;
use sim::trace::timeline_data::TimelineActorState;

/// The maximum number of role changes shown for each server.
const MAX_SHOWN_ROLE_CHANGES: usize = 25;
/// The number of elected leaders at which the timeline diagram starts to warn that leadership is unstable. Only elections in the
/// time range shown count.
const MIN_ELECTIONS_FOR_INSTABILITY_WARNING: usize = 4;
type TimeRange = (Time, Time);
/// The term and the winner of an election.
type Election = (u64, ActorId);
/// A period that a server spent in one state, as `(start, end, state)`. The state is a Raft role, or a condition such as down or
/// paused.
type RoleInterval = (Time, Time, TimelineActorState);

/// A server's log, read from its disk if the server is down.
struct ServerLog<'a> {
    id: ActorId,
    live_node: Option<&'a RaftNode>,
    /// What the server has synced, and so would still have after a crash.
    disk: &'a Durable,
    log: &'a Log,
    commit_index: LogIndex,
}

impl ServerLog<'_> {
    /// The heading of the server's row. `leader` is the leader with the highest term.
    fn heading(&self, leader: Option<&RaftNode>, shows_term: bool) -> DiagramItem {
        let id = self.id;
        let Some(raft) = self.live_node else {
            return DiagramItem::new(&format!("{id}\ndown"), ItemStyle::Down).selecting(id);
        };

        let is_stale = leader.is_some_and(|newest| newest.term() > raft.term());
        let (role, style) = match raft.role() {
            Role::Leader(_) if is_stale => ("stale leader", ItemStyle::Plain),
            Role::Leader(_) => ("leader", ItemStyle::Leader),
            Role::Candidate(_) => ("candidate", ItemStyle::InTransition),
            Role::PreCandidate(_) => ("pre-candidate", ItemStyle::InTransition),
            Role::Follower { .. } if raft.is_voter() => ("follower", ItemStyle::Plain),
            Role::Follower { .. } => ("non-member", ItemStyle::Faint),
        };
        let term = if shows_term { format!(" in term {}", raft.term()) } else { String::new() };
        DiagramItem::new(&format!("{id}{term}\n{role}"), style).selecting(id)
    }
}

pub(crate) fn draw(cluster: &Cluster<'_, RaftStore>, past: &TraceSoFar<'_>) -> Whiteboard {
    let mut servers = Vec::new();
    for (id, live_node, disk) in cluster.nodes_with_disks(Actor::server) {
        let state = live_node.map_or(disk, RaftNode::durable_state);
        let commit_index = live_node.map_or(state.snapshot_index(), RaftNode::commit_index);
        if live_node.is_some() || id.number() <= cluster.settings.nodes || !state.log.is_empty() {
            servers.push(ServerLog { id, live_node, disk, log: &state.log, commit_index });
        }
    }
    let running = cluster.running(Actor::server).map(|(_, raft)| raft);
    let leader = running.filter(|raft| raft.is_leader()).max_by_key(|raft| raft.term());
    let newest = leader.or_else(|| servers.iter().find_map(|server| server.live_node));
    let voters = newest.map_or(servers.len(), |raft| raft.configuration().voters().len());

    let mut terms = terms_panel(cluster, past, &servers);
    if let Some(text) = leader.and_then(|leader| describe_stalled_leader(cluster, leader)) {
        terms.add_note(&text, ItemStyle::Violation);
    } else if terms.notes.is_empty() {
        terms.add_note("Dashed: a server seeking votes, or a request in progress.", ItemStyle::Faint);
    }

    let history = History::new(past, &servers);
    let mut panels =
        vec![logs::panel(&history, leader, voters), terms, votes::panel(&history, leader, voters)];

    // Earlier logs add nothing to the present ones until an entry has been deleted.
    let has_deletion = history.changes.iter().any(Change::is_deletion);
    if has_deletion && history.wins.len() > 1 || past.is_requested(frames::ID) {
        panels.push(frames::panel(&history));
    }
    Whiteboard { panels }
}

/// Those of a panel's `details` that a scene lists under the subject `show`.
fn chosen_details(past: &TraceSoFar<'_>, details: &[&'static str]) -> Vec<&'static str> {
    let chosen = past.subject("show").unwrap_or_default();
    details.iter().copied().filter(|name| chosen.split(',').any(|word| word == *name)).collect()
}

/// Removes the empty cells at the end of each row, which leaves that room to labels.
fn trim_rows(grid: &mut Grid) {
    for row in &mut grid.rows {
        while row.cells.pop_if(|cell| cell.is_none()).is_some() {}
    }
}

/// Returns the start and end of the time range that the timeline diagram shows, normally several election timeouts. If a
/// violation is shown, the range starts early enough to include the requests in its counterexample.
fn shown_time_range(cluster: &Cluster<'_, RaftStore>, past: &TraceSoFar<'_>) -> (Time, Time) {
    let elapsed = past.time_in_view().since(Time::ZERO);
    let length = (cluster.settings.election_max * 10).min(elapsed + Span(elapsed.0 / 5));
    let (from, to) = past.timeline_window(length.max(Span::secs(2)));
    let proof = if past.shown_violation().is_some() { past.counterexample_operations() } else { Vec::new() };
    (proof.iter().map(|request| request.invoked).fold(from, Time::min), to)
}

fn terms_panel(cluster: &Cluster<'_, RaftStore>, past: &TraceSoFar<'_>, servers: &[ServerLog<'_>]) -> Panel {
    let period = shown_time_range(cluster, past);
    let mut lanes = Swimlanes::new(period);
    let mut leaders: Vec<Election> = Vec::new();
    let mut elections = 0;
    for server in servers {
        for (from, _, state) in recent_role_intervals(past, server.id, period) {
            if let TimelineActorState::Role(role) = state
                && role.rank == RoleCategory::Leader
            {
                leaders.push((role.version, server.id));
                elections += usize::from(from >= period.0);
            }
        }
    }
    lanes.lanes = servers.iter().map(|server| server_lane(past, server.id, period, &leaders)).collect();
    let rivals =
        leaders.iter().find_map(|(term, id)| Some((term, id, other_leader_of_term(&leaders, *term, *id)?)));
    lanes.lanes.extend(whiteboard_helpers::client_lanes(past, period, cluster.settings.clients));
    let mut panel =
        Panel::new("Leader elections and client requests", Diagram::Lanes(lanes)).with_id("elections");
    if let Some((term, one, other)) = rivals {
        let text = format!("{one} and {other} were both elected leader in term {term}.");
        panel.add_note(&text, ItemStyle::Violation);
    } else if elections >= MIN_ELECTIONS_FOR_INSTABILITY_WARNING && past.violation().is_none() {
        let length = period.1.since(period.0).rounded();
        let text = format!("Leadership is unstable: {elections} elections were won in the {length} shown.");
        panel.add_note(&text, ItemStyle::Violation);
    }
    panel
}

fn recent_role_intervals(past: &TraceSoFar<'_>, server: ActorId, period: TimeRange) -> Vec<RoleInterval> {
    let mut states = past.actor_states(server, period);
    states.drain(..states.len().saturating_sub(MAX_SHOWN_ROLE_CHANGES));
    states
}

/// Returns a server other than `leader` that was also elected in `term`, if any. `leaders` holds the term and winner of each
/// election.
fn other_leader_of_term(leaders: &[Election], term: u64, leader: ActorId) -> Option<ActorId> {
    leaders.iter().find(|(other, id)| *other == term && *id != leader).map(|(_, id)| *id)
}

/// Builds the timeline row of `server`, with a bar for each role that it had during `period`. A role other than leader is
/// labelled only if it lasts for more than a third of `period`. `leaders` lists each election's term and winner, so that two
/// leaders of one term can be highlighted.
fn server_lane(past: &TraceSoFar<'_>, server: ActorId, period: TimeRange, leaders: &[Election]) -> Lane {
    let heading = DiagramItem::new(&format!("server {server}"), ItemStyle::Plain);
    let mut lane = Lane::new(heading.selecting(server));
    for (from, to, state) in recent_role_intervals(past, server, period) {
        let item = match state {
            TimelineActorState::Role(role) if role.rank == RoleCategory::Leader => {
                let term = role.version;
                let style = other_leader_of_term(leaders, term, server)
                    .map_or(ItemStyle::series_colour_for(term), |_| ItemStyle::Violation);
                DiagramItem::new(&format!("leader of term {term}"), style)
            }
            TimelineActorState::Role(role) => {
                let is_long = to.min(period.1).since(from.max(period.0)) * 3 > period.1.since(period.0);
                let style =
                    if role.rank == RoleCategory::Candidate { ItemStyle::Pending } else { ItemStyle::Faint };
                let detail = format!("{server} is a {} in term {}.", role.label, role.version);
                DiagramItem::new(if is_long { role.label } else { "" }, style).tooltip(&detail)
            }
            TimelineActorState::Down if to > from => DiagramItem::new("down", ItemStyle::Down),
            TimelineActorState::Paused => DiagramItem::new("paused", ItemStyle::Down),
            _ => continue,
        };
        lane.add_bar(from, to, item);
    }
    lane
}

/// Returns a note for the user if `leader` is stalled: it cannot commit, but nobody replaces it. That is the case if no majority
/// has responded for three maximum election timeouts, yet a majority still regards it as the leader.
fn describe_stalled_leader(cluster: &Cluster<'_, RaftStore>, leader: &RaftNode) -> Option<String> {
    let Role::Leader(state) = leader.role() else { return None };
    let (now, _) = cluster.clock_readings(leader.id)?;
    let silence = now.since(state.majority_last_heard_at(leader.id, leader.configuration())?);
    let followers =
        cluster.running(Actor::server).filter(|(_, raft)| raft.known_leader() == Some(leader.id)).count();
    (silence > cluster.settings.election_max * 3 && followers >= leader.configuration().majority_size()).then(|| {
        let (id, seconds) = (leader.id, silence.seconds());
        format!(
            "The leader, {id}, cannot commit, because no majority has responded for {seconds:.1} s. The others still \
             follow it, so nobody starts an election."
        )
    })
}
