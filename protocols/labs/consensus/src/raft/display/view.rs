//! Raft's inspector fields and the strip of logs.
//!
//! Conditions refer to the fields by ID. A node has `term`, `voted`, `leader`, `committed`, `applied`, `last` (the index and
//! term of its last entry), `durable` (the last written and last synced index), `members`, `snapshot`, `values` and `log`. A
//! leader also has `heard` (when a majority last responded), `leads` (why it has not stepped down), `matched`, `reads` and, if it has
//! one, `lease`. A client has `asks`, `waits`, `queue` and `believes` (the last known leader).

use crate::raft::node::Role;
use crate::raft::{
    Actor, Durable, EntryId, EntryPayload, LeaderState, Log, LogIndex, RaftClient, RaftNode, RaftStore,
};

use sim::kit::inspector::*;
use sim::trace::timeline_data::Role as ShownRole;

/// The maximum number of entries shown for one node in the "Logs" panel. The newest are shown.
const MAX_CELLS_PER_ROW: u64 = 200;
/// The maximum number of entries in the `log` field.
const MAX_ENTRIES_IN_FIELD: usize = 6;

pub(crate) fn describe_actor(id: ActorId, state: Option<&Actor>, durable: &Durable, view: &mut ActorView) {
    match state {
        Some(Actor::Server(raft)) => describe_server(raft, view),
        Some(Actor::Client(client)) => describe_client(client, view),
        None if id.is_client() => {}
        None => describe_crashed_server(durable, view),
    }
}

fn describe_server(raft: &RaftNode, view: &mut ActorView) {
    let term = raft.term();
    let (rank, label, headline) = match raft.role() {
        Role::Leader(_) => (RoleCategory::Leader, "leader", "Leader of"),
        Role::Candidate(_) => (RoleCategory::Candidate, "candidate", "Candidate in"),
        Role::PreCandidate(_) => (RoleCategory::Candidate, "pre-candidate", "Pre-candidate in"),
        Role::Follower { .. } if raft.is_voter() => (RoleCategory::Follower, "follower", "Follower in"),
        Role::Follower { .. } => (RoleCategory::Learner, "non-member", "Non-member in"),
    };
    view.set_heading(ShownRole::new(rank, label, term.0), &format!("{headline} term {term}"));
    view.subline = status_subtitle(raft, view.reaches);
    view.add_field("term", "current term", term, "follower");
    view.add_field("voted", "voted for", join_or_fallback(raft.durable_state().vote, "", "nobody"), "voted");
    add_log_field(&raft.durable_state().log, view);
    if !raft.is_leader() {
        view.add_field("leader", "leader", join_or_fallback(raft.known_leader(), "", "nobody"), "follows");
    }
    view.add_field("committed", "commit index", raft.commit_index(), "committed");
    view.add_field("applied", "last applied", raft.last_applied(), "applied");
    let last = raft.last_entry_id();
    view.add_field("last", "last log entry", format!("index {}, term {}", last.index, last.term), "appended");
    let indexes = format!("{}, {}", last.index, raft.durable_index());
    view.add_field("durable", "last written and last synced index", indexes, "appended");
    view.add_field("members", "members", raft.configuration(), "members");
    add_snapshot_field(raft.durable_state(), view);
    view.add_field("values", "stored values", raft.store().describe_values(), "applied");
    if let Role::Leader(leader) = raft.role() {
        let heard = leader.majority_last_heard_at(raft.id, raft.configuration());
        let answered = heard.map_or_else(|| "not needed".to_owned(), |heard| format!("at {heard}"));
        view.add_field("last-heard", "last heard from a majority (local clock)", answered, "");
        let reason = explain_why_still_leader(raft, leader, heard);
        view.add_field("leader-reason", "reason for remaining leader", reason, "");
        let matched = leader.progress.iter().map(|(node, progress)| format!("{node} {}", progress.matched));
        view.add_field("matched", "match index", join_with(matched, ", "), "");
        view.add_field("reads", "pending reads", leader.reads.len(), "");
        let expiry = leader.lease.map(|lease| lease.monotonic);
        view.add_field_if_some("lease", "lease expiry (local clock)", expiry, "");
        let (successor, joining) = (leader.transfer.map(|it| it.to), leader.joining.map(|it| it.node));
        view.add_field_if_some("transfer", "transferring leadership to", successor, "transferring");
        view.add_field_if_some("joining", "node catching up", joining, "catching-up");
    }
}

/// Returns a phrase that tells the user why this node is still the leader. `heard_at` is when a majority last responded, on the
/// leader's own clock, or `None` if the leader is the only voter.
fn explain_why_still_leader(raft: &RaftNode, leader: &LeaderState, heard_at: Option<Time>) -> String {
    let Some(majority_heard_at) = heard_at else { return "it is the only voter".to_owned() };
    let silent = leader.rounds.iter().filter(|(_, sent)| sent.monotonic > majority_heard_at).count();
    let term = raft.term();
    match (silent, leader.patience) {
        (0..=2, _) => format!("a majority last responded at {majority_heard_at}"),
        (_, Some(patience)) => format!(
            "it has seen no term higher than {term}, and although no majority has responded since {majority_heard_at}, it waits {} \
             before stepping down",
            patience.to_command_syntax()
        ),
        (_, None) => format!(
            "it has seen no term higher than {term}, and with check_quorum off it does not step down, although no \
             majority has responded since {majority_heard_at}"
        ),
    }
}

fn status_subtitle(raft: &RaftNode, reachable_count: u16) -> String {
    let of = raft.configuration().voters().len();
    match raft.role() {
        Role::Leader(_) if of == 1 => "The only voting member".to_owned(),
        Role::Leader(_) if reachable_count <= 1 => "Isolated from the other nodes".to_owned(),
        Role::Leader(_) => format!("Can reach {} of {of} nodes", of.min(usize::from(reachable_count))),
        Role::Follower { leader: Some(leader) } => format!("Following {leader}"),
        Role::Follower { leader: None } => "No known leader".to_owned(),
        Role::PreCandidate(votes) => format!("Has {} of {of} pre-votes", votes.granted.len()),
        Role::Candidate(votes) => format!("Has {} of {of} votes", votes.granted.len()),
    }
}

/// Adds the term, vote, last log entry and snapshot on a crashed server's disk to `view`.
fn describe_crashed_server(durable: &Durable, view: &mut ActorView) {
    let last = durable.log.last_entry_id();
    view.add_field("term", "term on disk", durable.term, "");
    view.add_field_if_some("voted", "voted for", durable.vote, "voted");
    view.add_field("last", "last log entry", format!("index {}, term {}", last.index, last.term), "");
    add_snapshot_field(durable, view);
    add_log_field(&durable.log, view);
}

/// Adds the terms of the newest entries, each with its content unless it is a no-op, as in `1, 1 (milk), 3`.
fn add_log_field(log: &Log, view: &mut ActorView) {
    let newest = log.iter().rev().take(MAX_ENTRIES_IN_FIELD);
    let mut entries = Vec::from_iter(newest.map(|(id, entry)| match &entry.payload {
        EntryPayload::NoOp => id.term.to_string(),
        payload => format!("{} ({})", id.term, payload.short_label()),
    }));
    if (entries.len() as u64) < log.last_entry_id().index.0 {
        entries.push("…".to_owned());
    }

    view.add_field(
        "log",
        "terms in the log",
        join_or_fallback(entries.iter().rev(), ", ", "empty"),
        "appended",
    );
}

fn describe_client(client: &Client<RaftClient>, view: &mut ActorView) {
    client.fill_view(view, |request| request.operation.label());
    view.add_field_if_some("known-leader", "last known leader", client.memory.leader, "response-received");
}

/// Builds the "Logs" panel, which has one row per node and one cell per log entry.
pub(crate) fn state_panels(cluster: &Cluster<'_, RaftStore>) -> Vec<StatePanel> {
    let mut rows = Vec::new();
    for (id, raft, durable) in cluster.nodes_with_disks(Actor::server) {
        let spare = id.number() > cluster.settings.nodes;
        match raft {
            Some(raft) => {
                let state_of = |index: LogIndex| match index {
                    _ if index <= raft.last_applied() => LogCellState::Applied,
                    _ if index <= raft.commit_index() => LogCellState::Committed,
                    _ if index <= raft.durable_index() => LogCellState::Durable,
                    _ => LogCellState::Written,
                };
                rows.push(log_row(id, &raft.durable_state().log, state_of));
            }
            None if spare && durable.log.last_entry_id().index == LogIndex(0) => {}
            None => rows.push(log_row(id, &durable.log, |_| LogCellState::Durable)),
        }
    }
    let legend = "Number and colour show the term. Filled entries are known to be committed.";
    vec![StatePanel::cell_rows("Logs", legend, rows)]
}

fn log_row(actor: ActorId, log: &Log, state_of: impl Fn(LogIndex) -> LogCellState) -> LogRow {
    let base = log.last_compacted();
    let cell = |id: EntryId, text, state| LogCell { column: id.index.0, version: id.term.0, text, state };
    let newest = log.iter().rev().take(MAX_CELLS_PER_ROW as usize);
    let mut cells: Vec<LogCell> =
        newest.map(|(id, entry)| cell(id, entry.payload.short_label(), state_of(id.index))).collect();
    if base.index > LogIndex(0) && (cells.len() as u64) < MAX_CELLS_PER_ROW {
        cells.push(cell(base, "snapshot".into(), LogCellState::Snapshot));
    }
    cells.reverse();
    LogRow { actor, cells, first: base.index.0 + 1 }
}

fn add_snapshot_field(durable: &Durable, view: &mut ActorView) {
    let index = durable.snapshot.as_ref().map(|snapshot| snapshot.last.index);
    view.add_field_if_some("snapshot", "last snapshot index", index, "compacted");
}
