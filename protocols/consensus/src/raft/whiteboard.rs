//! Raft's picture: the servers' logs (figures 6 to 8 of the paper) beside their terms over time (figure 5).

use super::node::Role;
use super::{Actor, EntryId, EntryPayload, Fact, Log, LogIndex, RaftNode, RaftStore};
use crate::whiteboard_helpers::{self, MAX_FACTS_SCANNED_PER_DIAGRAM, last_log_positions};
use sim::prelude::drawing::*;
use sim::timeline_data::TimelineActorState;

/// The maximum number of log entries shown for each server.
const MAX_SHOWN_ENTRIES: u64 = 12;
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
    log: &'a Log,
    commit_index: LogIndex,
}

/// A committed or acknowledged entry that the newest leader lacks.
struct LostEntry {
    id: EntryId,
    label: String,
}

pub(super) fn draw(cluster: &Cluster<'_, RaftStore>, past: &TraceSoFar<'_>) -> Whiteboard {
    let mut servers = Vec::new();
    for (id, live_node, durable) in cluster.nodes_with_disks(Actor::server) {
        let disk = live_node.map_or(durable, RaftNode::durable_state);
        let commit_index = live_node.map_or(disk.snapshot_index(), RaftNode::commit_index);
        if live_node.is_some() || id.number() <= cluster.settings.nodes || !disk.log.is_empty() {
            servers.push(ServerLog { id, live_node, log: &disk.log, commit_index });
        }
    }
    let running = cluster.running(Actor::server).map(|(_, raft)| raft);
    let leader = running.filter(|raft| raft.is_leader()).max_by_key(|raft| raft.term());
    let mut terms = terms_panel(cluster, past, &servers);
    if let Some(text) = leader.and_then(|leader| describe_stalled_leader(cluster, leader)) {
        terms.add_note(&text, ItemStyle::Violation);
    } else if terms.notes.is_empty() {
        terms.add_note("Dashed: a server seeking votes, or a request in progress.", ItemStyle::Faint);
    }
    Whiteboard { panels: vec![logs_panel(past, &servers, leader), terms] }
}

fn logs_panel(past: &TraceSoFar<'_>, servers: &[ServerLog<'_>], leader: Option<&RaftNode>) -> Panel {
    let last = servers.iter().map(|server| server.log.last_entry_id().index.0).max().unwrap_or(0);
    let mut lost = leader.map_or_else(Vec::new, |leader| lost_entries(past, servers, leader));
    lost.retain(|lost| past.shown_violation().is_some() || lost.id.index.0 + MAX_SHOWN_ENTRIES > last);
    let focus = lost.iter().map(|lost| lost.id.index.0).min().unwrap_or(last);
    let columns = last_log_positions(last.min(focus + MAX_SHOWN_ENTRIES / 3), MAX_SHOWN_ENTRIES);
    let mut grid = whiteboard_helpers::empty_log_grid("log index", &columns, focus);
    for server in servers {
        let cells = columns.clone().map(|index| log_entry_cell(server, LogIndex(index), &lost));
        grid.push_row(server_heading(server, leader), cells);
    }
    if !lost.is_empty() {
        let label = |lost: &LostEntry| format!("{}\nterm {}", lost.label, lost.id.term);
        let item = |lost| DiagramItem::new(&label(lost), ItemStyle::Violation);
        let cells = columns.clone().map(|index| lost.iter().find(|it| it.id.index.0 == index).map(item));
        grid.push_row(DiagramItem::new("lost entry", ItemStyle::Violation), cells);
    }
    let committed = servers.iter().map(|server| server.commit_index.0).max().unwrap_or(0);
    if columns.contains(&committed) {
        let marker = DiagramItem::new(&format!("commit index {committed}"), ItemStyle::Leader);
        grid.column_markers.push(((committed + 1 - columns.start()) as usize, marker));
    }
    let mut panel = Panel::new("Replicated log", Diagram::Grid(grid)).with_id("logs");
    whiteboard_helpers::add_violation_note(&mut panel, past);
    if panel.notes.is_empty() {
        let key = "Colours show terms. Dashed: the server does not know that the entry is committed.";
        panel.add_note(key, ItemStyle::Faint);
    }
    panel
}

fn server_heading(server: &ServerLog<'_>, leader: Option<&RaftNode>) -> DiagramItem {
    let id = server.id;
    let Some(raft) = server.live_node else {
        return DiagramItem::new(&format!("server {id}\ndown"), ItemStyle::Down).selecting(id);
    };
    let is_stale = leader.is_some_and(|newest| newest.term() > raft.term());
    let (role, style) = match raft.role() {
        Role::Leader(_) if is_stale => ("stale leader", ItemStyle::InTransition),
        Role::Leader(_) => ("leader", ItemStyle::Leader),
        Role::Candidate(_) => ("candidate", ItemStyle::InTransition),
        Role::PreCandidate(_) => ("pre-candidate", ItemStyle::InTransition),
        Role::Follower { .. } if raft.is_voter() => ("follower", ItemStyle::Plain),
        Role::Follower { .. } => ("non-member", ItemStyle::Faint),
    };
    DiagramItem::new(&format!("{role} {id}\nterm {}", raft.term()), style).selecting(id)
}

fn log_entry_cell(server: &ServerLog<'_>, index: LogIndex, lost: &[LostEntry]) -> Option<DiagramItem> {
    if index <= server.log.last_compacted().index {
        let item = DiagramItem::new("snapshot", ItemStyle::Faint);
        return Some(item.tooltip("A snapshot has replaced this entry."));
    }
    let entry = server.log.get(index)?;
    let is_committed = index <= server.commit_index;
    let replaces_lost = lost.iter().any(|lost| lost.id.index == index && lost.id.term != entry.term);
    let pending = ItemStyle::PendingSeriesColour((entry.term.0 % 6) as u8);
    let (style, detail) = match server.live_node {
        Some(raft) if replaces_lost && (is_committed || raft.is_leader()) => {
            (ItemStyle::Violation, "This entry has taken the place of the lost one.")
        }
        None => (ItemStyle::Down, "On the disk of a server that is down."),
        _ if is_committed => (ItemStyle::series_colour_for(entry.term.0), "Committed."),
        Some(raft) if index > raft.durable_index() => {
            (pending, "Not yet on disk, and not known to be committed.")
        }
        _ => (pending, "On disk, but not known to be committed."),
    };
    let text = entry_text(&entry.payload);
    Some(DiagramItem::new(&format!("{text}\nterm {}", entry.term), style).tooltip(detail))
}

/// Returns the entries of earlier terms that `leader` lacks although they were committed or acknowledged to a client. It searches
/// only if the run has violated an invariant, and otherwise returns an empty list.
fn lost_entries(past: &TraceSoFar<'_>, servers: &[ServerLog<'_>], leader: &RaftNode) -> Vec<LostEntry> {
    let Some(violation) = past.violation() else { return Vec::new() };
    let log = &leader.durable_state().log;
    let is_lost =
        |id: EntryId| id.term < leader.term() && id.index > log.last_compacted().index && !log.contains(id);
    let mut lost = Vec::new();
    for (.., fact) in past.facts((Time::ZERO, violation.at)).rev().take(MAX_FACTS_SCANNED_PER_DIAGRAM) {
        if let Fact::Acknowledged { entry, text, .. } = fact
            && is_lost(*entry)
        {
            lost.push(LostEntry { id: *entry, label: text.to_string() });
        }
    }
    for server in servers {
        let recent = server.log.iter().rev().take(4 * MAX_SHOWN_ENTRIES as usize);
        let missing = recent.filter(|(id, _)| id.index <= server.commit_index && is_lost(*id));
        lost.extend(missing.map(|(id, entry)| LostEntry { id, label: entry_text(&entry.payload) }));
    }
    lost
}

fn entry_text(payload: &EntryPayload) -> String {
    let prefix = if matches!(payload, EntryPayload::Members(_)) { "config " } else { "" };
    format!("{prefix}{}", payload.short_label())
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
