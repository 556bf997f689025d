//! PBFT's inspector fields and strips. The strips show the requests by sequence number, and the votes for one of them.
//!
//! Conditions refer to the fields by ID. A replica has `view`, `executed`, `stable`, `committed` (the last committed sequence
//! number), `prepared` (prepared numbers above the stable checkpoint), `pending` (requests not yet executed), `patience` (the
//! view-change timeout), `asks` (during a view change, the view that each replica has requested) and `values`. A client has
//! `asks`, `replies`, `queue` and `believes` (the last known view).

use crate::pbft::{Actor, Digest, Durable, Pbft, PbftClient, Replica, Role, SequenceNumber};
use sim::kit::inspector::*;
use sim::trace::timeline_data::Role as ShownRole;
use sim::view::Bar;
use std::sync::Arc;

pub(crate) fn describe_actor(id: ActorId, state: Option<&Actor>, durable: &Durable, view: &mut ActorView) {
    match state {
        Some(Actor::Replica(replica)) => describe_replica(replica, view),
        Some(Actor::Client(client)) => describe_client(client, view),
        None if id.is_client() => {}
        None => describe_crashed_replica(durable, view),
    }
}

fn describe_replica(replica: &Replica, view: &mut ActorView) {
    if !view.lies.is_empty() {
        view.badge = "Byzantine".to_owned();
    }
    let number = replica.view();
    if replica.is_outside_replica_group() {
        let role = ShownRole::new(RoleCategory::Learner, "non-member", number.0);
        return view.set_heading(role, "Excluded from the replica group");
    }
    let (rank, label, headline) = match replica.role() {
        Role::Primary(_) => (RoleCategory::Leader, "primary", "Primary of"),
        Role::Backup => (RoleCategory::Follower, "backup", "Backup in"),
        Role::Changing => (RoleCategory::Candidate, "changing view", "Changing to"),
    };
    view.set_heading(ShownRole::new(rank, label, number.0), &format!("{headline} view {number}"));
    if matches!(replica.role(), Role::Changing) && view.badge.is_empty() {
        view.badge = "view change".to_owned();
    }
    let asking = replica.view_changes().filter(|change| change.view >= number).count();
    view.subline = match (replica.role(), replica.pending_requests().next()) {
        (Role::Changing, _) if asking <= 1 => "No other replica has joined yet".to_owned(),
        (Role::Changing, _) => format!("{asking} replicas have requested this view or a later one"),
        (_, Some(it)) => format!("Waiting to execute {}'s request “{}”", it.client, it.short_label()),
        (_, None) => "No pending requests".to_owned(),
    };
    view.add_field("view", "view", number, "entered");
    view.add_field("executed", "last executed sequence number", replica.last_executed(), "executed");
    let last = replica.votes_by_slot().iter().rev().find(|(_, slot)| slot.committed.is_some());
    let last = last.map_or(replica.last_executed(), |(number, _)| *number).max(replica.last_executed());
    view.add_field("committed", "last committed sequence number", last, "committed");
    let prepared = join_or_none(replica.durable_state().prepared.keys());
    view.add_field("prepared", "prepared certificates", prepared, "prepared");
    view.add_field("stable", "stable checkpoint", replica.stable_checkpoint(), "stable");
    let pending = replica.pending_requests().map(|it| format!("{} of {}", it.short_label(), it.client));
    view.add_field("pending", "pending requests", join_or_none(pending), "pre-prepared");
    view.add_field("view-change-timeout", "view-change timeout", replica.view_change_timeout(), "changing");
    if matches!(replica.role(), Role::Changing) {
        let asking = replica.view_changes().map(|change| format!("{} {}", change.by, change.view));
        view.add_field("request", "view requested by each replica", join_or_none(asking), "changing");
    }
    let values = replica.store().values().map(|(key, value)| format!("{key}={value}"));
    view.add_field("values", "stored values", join_or_none(values), "executed");
}

fn join_or_none(items: impl Iterator<Item = impl ToString>) -> String {
    join_or_fallback(items, ", ", "none")
}

/// Adds what is on a crashed replica's disk to the display `view`: its view number, prepared certificates and stable checkpoint.
fn describe_crashed_replica(durable: &Durable, view: &mut ActorView) {
    view.add_field("view", "view on disk", durable.view(), "");
    view.add_field("prepared", "prepared certificates", join_or_none(durable.prepared.keys()), "");
    view.add_field("stable", "stable checkpoint", durable.stable_checkpoint_number(), "stable");
}

fn describe_client(client: &Client<PbftClient>, view: &mut ActorView) {
    view.set_heading(ShownRole::CLIENT, "Client");
    match (client.outstanding_request(), client.next_queued_request()) {
        (Some(open), _) => {
            let label = open.request.operation.label();
            let replies = client.memory.replies.iter();
            let said = replies.map(|(by, reply)| format!("{by} {}", reply.response.summary()));
            view.add_field("request", "request", &label, "request-sent");
            view.add_field("replies", "replies", join_or_none(said), "conflicting-reply");
            let heard = match client.memory.max_matching_reply_count() {
                0 => "no reply yet".to_owned(),
                1 => "1 reply".to_owned(),
                many => format!("{many} matching replies"),
            };
            view.subline = sim::kit::capitalized(&heard);
            view.waiting = Some((label, heard));
        }
        (None, Some(next)) => view.waiting = Some((next.operation.label(), "next request".to_owned())),
        (None, None) => view.subline = "No request in progress".to_owned(),
    }
    if client.queued_count() > 0 {
        view.add_field("queue", "queued requests", client.queued_count(), "");
    }
    view.add_field("known-view", "last known view", client.memory.view, "response-received");
}

// --- strips ---

/// The label of every request that any replica holds, by digest.
struct RequestLabels(SortedMap<Digest, Arc<str>>);

impl RequestLabels {
    fn from_cluster(cluster: &Cluster<'_, Pbft>) -> Self {
        let mut labels = SortedMap::new();
        for (_, replica, durable) in cluster.nodes_with_disks(Actor::replica) {
            for (digest, request) in replica.map_or(durable, Replica::durable_state).requests() {
                labels.entry(digest).or_insert_with(|| request.short_label());
            }
        }
        Self(labels)
    }

    fn label_for(&self, digest: Digest) -> Arc<str> {
        self.0.get(&digest).cloned().unwrap_or_else(|| digest.to_string().into())
    }
}

pub(crate) fn state_panels(cluster: &Cluster<'_, Pbft>) -> Vec<StatePanel> {
    let labels = RequestLabels::from_cluster(cluster);
    let members = cluster.nodes_with_disks(Actor::replica).filter(|(id, ..)| cluster.settings.is_member(*id));
    let rows = members.map(|(id, replica, disk)| replica_log_row(id, disk, replica, &labels));
    let legend = "Number and colour show the view. Dashed: pre-prepared. Outline: prepared. Filled: committed. \
        Tick: last executed.";
    let requests = StatePanel::cell_rows("Requests", legend, rows);
    let legend = "Each row shows what one replica has received from each sender for a sequence number. Outlined votes \
        differ from the majority.";
    let votes = vote_rows(cluster, &labels);
    let said = StatePanel::table("Who says what", legend, cluster.settings.replica_ids(), votes);
    let has_queues = cluster.settings.link > 0 || !cluster.backlog.is_empty();
    has_queues.then(|| send_queues_panel(cluster)).into_iter().chain([requests, said]).collect()
}

/// Builds a bar chart of the data that is waiting to be sent on each link between replicas, in kB.
fn send_queues_panel(cluster: &Cluster<'_, Pbft>) -> StatePanel {
    let members = || cluster.settings.replica_ids();
    let links = members().flat_map(|from| members().filter(move |to| *to != from).map(move |to| (from, to)));
    let bar = |(from, to): (ActorId, ActorId)| {
        let waits = cluster.backlog.iter().find(|(one, other, _)| (*one, *other) == (from, to));
        let bytes = waits.map_or(0, |(.., bytes)| *bytes);
        let parts = [(bytes as f64 / 1_000.0, Emphasis::InTransition)];
        let detail = format!("{bytes} bytes are queued at {from} for the link to {to}");
        Bar::stacked(Some(from), &format!("{from}→{to}"), parts, &detail)
    };
    let legend = "The data that is waiting to be sent on each link.";
    StatePanel::bars("Waiting to leave", legend, "kB", links.map(bar))
}

/// Builds one replica's row in the log display: its stable checkpoint, and the request and its stage at each later sequence
/// number. `replica` is `None` if the replica is down, in which case `disk` is shown.
fn replica_log_row(id: ActorId, disk: &Durable, replica: Option<&Replica>, labels: &RequestLabels) -> LogRow {
    let durable = replica.map_or(disk, Replica::durable_state);
    let stable = durable.stable_checkpoint_number();
    let executed = replica.map_or(stable, Replica::last_executed);
    let mut cells = Vec::new();
    if stable > SequenceNumber(0) {
        let state = if executed < stable { LogCellState::Volatile } else { LogCellState::Snapshot };
        cells.push(LogCell { column: stable.0, version: durable.view().0, text: "checkpoint".into(), state });
    }
    let committed = |number: SequenceNumber| replica?.votes_by_slot().get(&number)?.committed;
    let known = replica.into_iter().flat_map(|replica| replica.votes_by_slot().keys());
    let numbers: SortedSet<SequenceNumber> = known.chain(durable.accepted.keys()).copied().collect();
    for number in numbers.into_iter().filter(|number| *number > stable) {
        let proof = durable.prepared.get(&number);
        let is_prepared = |order| proof.is_some_and(|proof| proof.pre_prepare.matches_slot_and_digest(order));
        let (view, digest, state) = match (committed(number), durable.accepted.get(&number)) {
            (Some((view, digest)), _) if number <= executed => (view, digest, LogCellState::Applied),
            (Some((view, digest)), _) => (view, digest, LogCellState::Committed),
            (None, Some(order)) if is_prepared(order) => (order.view, order.digest, LogCellState::Durable),
            (None, Some(order)) => (order.view, order.digest, LogCellState::Written),
            (None, None) => continue,
        };
        cells.push(LogCell { column: number.0, version: view.0, text: labels.label_for(digest), state });
    }
    LogRow { actor: id, cells, first: stable.0 + 1 }
}

/// Picks the sequence number to show in the vote table: the lowest one with votes that some replica has not yet executed. If
/// there is none, it picks the highest one with votes. Returns `None` if there are no votes.
fn sequence_number_to_display(replicas: &[(ActorId, &Replica)]) -> Option<SequenceNumber> {
    let last = replicas.iter().filter_map(|(_, it)| it.votes_by_slot().keys().next_back()).max()?;
    let behind = replicas.iter().map(|(_, it)| it.last_executed()).min()?;
    let heard = replicas.iter().flat_map(|(_, it)| it.votes_by_slot().range(behind.next()..));
    Some(heard.map(|(number, _)| *number).min().unwrap_or(*last))
}

/// Builds the rows of the vote table for the sequence number that `sequence_number_to_display` picks. Each running replica has a
/// row, which shows the latest vote that it holds from each sender.
fn vote_rows(cluster: &Cluster<'_, Pbft>, labels: &RequestLabels) -> Vec<TableRow> {
    let replicas: Vec<_> =
        cluster.running(Actor::replica).filter(|(id, _)| cluster.settings.is_member(*id)).collect();
    let Some(number) = sequence_number_to_display(&replicas) else { return Vec::new() };
    let heard = |replica: &Replica, of: ActorId| {
        let slot = replica.votes_by_slot().get(&number);
        let commit = slot.and_then(|slot| slot.commits.get(&of)).map(|vote| (vote.view, vote.digest));
        let prepare = slot.and_then(|slot| slot.prepares.get(&of)).map(|vote| (vote.view, vote.digest));
        let order = replica.durable_state().accepted.get(&number).filter(|order| order.by == of);
        let earlier_phase = prepare.max(order.map(|order| (order.view, order.digest)));
        match commit {
            Some((view, digest)) if earlier_phase.is_none_or(|it| view >= it.0) => Some((digest, "commit")),
            _ => Some((earlier_phase?.1, if prepare.is_some() { "prepare" } else { "pre-prepare" })),
        }
    };
    let digests = |replica| cluster.settings.replica_ids().filter_map(move |of| Some(heard(replica, of)?.0));
    let all: Vec<Digest> = replicas.iter().flat_map(|(_, replica)| digests(*replica)).collect();
    let majority_digest = all.iter().max_by_key(|one| all.iter().filter(|it| it == one).count()).copied();
    let rows = replicas.iter().map(|(id, replica)| {
        let entries = cluster.settings.replica_ids().map(|of| {
            let Some((digest, phase)) = heard(replica, of) else { return TableEntry::default() };
            let tone = match phase {
                _ if Some(digest) != majority_digest => Emphasis::Divergent,
                "commit" => Emphasis::Plain,
                _ => Emphasis::Faint,
            };
            let (text, vote) = (labels.label_for(digest), phase.to_uppercase());
            let detail = format!(
                "{id} has a {vote} from {of} for “{text}” at sequence number {number} (digest {digest})"
            );
            TableEntry::new(format!("{text}, {phase}")).emphasised(tone).with_tooltip(detail)
        });
        TableRow::with_label(Some(*id), format!("{id}, seq {number}"), entries)
    });
    rows.collect()
}
