//! The sentences in which the app explains a node's decisions. Nothing here is part of the algorithm.
//!
//! A sentence is returned as a closure, which runs only when an event is being explained.

use super::phrases::{describe_entry, describe_log_end};
use crate::raft::fact::ReadConfirmation;
use crate::raft::node::{FollowerProgress, Role, VoteTally};
use crate::raft::{
    Configuration, Context, Entry, EntryId, EntryPayload, Fact, LogIndex, Message, MessageBody, RaftNode,
    Term,
};
use crate::store::{ClientCommand, Operation, Response, format_optional_value};
use sim::prelude::*;

// --- terms and sending ---

pub(crate) fn adopts_term<'a>(
    from: ActorId,
    mine: Term,
    message: &'a Message,
    context: &Context<'_>,
) -> impl FnOnce() -> String + use<'a> {
    let forgets = context.settings().potholes.vote_not_persisted;
    move || {
        // A vote reports for itself that it is not persisted.
        let forgets = forgets && !matches!(message.body, MessageBody::RequestVote { .. });
        let theirs = message.term;
        let lapse = if forgets { ", but does not persist it" } else { "" };
        format!("adopts {from}'s term, {theirs}, which is higher than its own, {mine}{lapse}")
    }
}

pub(crate) fn stale_term(from: ActorId, theirs: Term, mine: Term) -> impl FnOnce() -> String {
    move || {
        format!(
            "rejects a message from {from}, because its term, {theirs}, \
             is older than the current term, {mine}"
        )
    }
}

pub(crate) fn returns_to_old_term(from: ActorId, theirs: Term, mine: Term) -> impl FnOnce() -> String {
    move || format!("goes back from term {mine} to term {theirs} to obey {from}'s outdated request")
}

pub(crate) fn second_leader(from: ActorId, term: Term) -> impl FnOnce() -> String {
    move || format!("{from} also claims to be the leader of term {term}")
}

pub(crate) fn holds_back(to: ActorId) -> impl FnOnce() -> String {
    move || format!("holds back a message to {to} until an fsync finishes")
}

// --- elections ---

pub(crate) fn waits_for_lease() -> impl FnOnce() -> String {
    || "postpones its election, because the leader's lease may still be valid".into()
}

pub(crate) fn waits_for_disk() -> impl FnOnce() -> String {
    || "postpones its election until its own writes are durable".into()
}

pub(crate) fn times_out<'a>(node: &'a RaftNode, context: &Context<'_>) -> impl FnOnce() -> String + use<'a> {
    let (min, max) = (context.settings().election_min, context.settings().election_max);
    let now = context.monotonic_time();
    move || {
        let term = node.term();
        let reason = match (&node.role, node.last_heard_leader_at) {
            (Role::Candidate(_), _) => format!("its election in term {term} has produced no leader"),
            (Role::PreCandidate(_), _) => "its last pre-vote did not reach a majority".to_owned(),
            (_, Some(at)) => {
                format!("it has not heard from a leader for {}", now.since(at).rounded())
            }
            (_, None) => "it knows of no leader".to_owned(),
        };
        format!("reaches its election timeout (chosen at random from {min} to {max}), because {reason}")
    }
}

pub(crate) fn campaigns<'a>(node: &'a RaftNode, context: &Context<'_>) -> impl FnOnce() -> String + use<'a> {
    let forgets = context.settings().potholes.vote_not_persisted;
    move || {
        let lapse = if forgets { ", but does not persist its term or vote" } else { "" };
        let (term, log_end) = (node.term(), describe_log_end(node.last_entry_id()));
        format!("votes for itself in term {term} and requests votes with a log that {log_end}{lapse}")
    }
}

pub(crate) fn already_voted(from: ActorId, rival: ActorId, term: Term) -> impl FnOnce() -> String {
    move || format!("denies {from} its vote, because it has already voted for {rival} in term {term}")
}

pub(crate) fn log_is_behind(from: ActorId, last: EntryId, own_last: EntryId) -> impl FnOnce() -> String {
    move || format!("denies {from} its vote, because {}", explain_stale_log(last, own_last))
}

pub(crate) fn log_is_only_equal(from: ActorId, last: EntryId) -> impl FnOnce() -> String {
    move || {
        let log_end = describe_log_end(last);
        format!("denies {from} its vote, although {from}'s log, which {log_end}, is as up to date as its own")
    }
}

pub(crate) fn grants_vote<'a>(
    node: &'a RaftNode,
    from: ActorId,
    last: EntryId,
    context: &Context<'_>,
) -> impl FnOnce() -> String + use<'a> {
    let forgets = context.settings().potholes.vote_not_persisted;
    move || {
        let (term, own_last) = (node.term(), node.last_entry_id());
        // Only a pothole grants these votes.
        if let Some(rival) = node.voted_for().filter(|rival| *rival != from) {
            return format!(
                "grants its vote to {from}, although it has already voted for {rival} in term {term}"
            );
        }
        if last < own_last {
            return format!("grants its vote to {from}, although {}", explain_stale_log(last, own_last));
        }

        let (reason, lapse) = match forgets {
            true => ("remembers no other vote", ", but does not persist the vote"),
            false => ("has voted for no other candidate", ""),
        };
        let log = explain_up_to_date(from, last, own_last);
        format!("grants its vote to {from}, because it {reason} in term {term} and {log}{lapse}")
    }
}

pub(crate) fn waits_for_own_vote(node: &RaftNode, votes: &VoteTally) -> impl FnOnce() -> String {
    move || {
        let (count, of) = (votes.granted.len(), node.configuration().voters().len());
        format!("has {count} of {of} votes, but waits until its own vote is durable")
    }
}

pub(crate) fn wins(node: &RaftNode, votes: &VoteTally) -> impl FnOnce() -> String {
    move || {
        let (count, of) = (votes.granted.len(), node.configuration().voters().len());
        let (term, voters) = (node.term(), join_as_prose_list(votes.granted.iter()));
        let members = describe_changed_membership(node);
        format!("wins the election for term {term} with {count} of {of} votes, from {voters}{members}")
    }
}

pub(crate) fn cannot_win(node: &RaftNode, votes: &VoteTally) -> impl FnOnce() -> String {
    move || {
        let of = node.configuration().voters().len();
        let denied = votes.denied.len();
        format!("cannot win this election, because {denied} of {of} nodes have denied their votes")
    }
}

pub(crate) fn needs_votes(node: &RaftNode, votes: &VoteTally) -> impl FnOnce() -> String {
    move || {
        let (members, count) = (node.configuration(), votes.granted.len());
        format!("has {count} of the {} votes that it needs", members.majority_size())
    }
}

pub(crate) fn protects_leader(node: &RaftNode, from: ActorId) -> impl FnOnce() -> String {
    move || {
        let reason = match node.known_leader() {
            Some(leader) if leader == node.id => "it is still the leader itself".to_owned(),
            Some(leader) => format!("it has recently heard from the leader, {leader}"),
            None => "it has recently heard from a leader".to_owned(),
        };
        format!("denies {from} its vote, because {reason}")
    }
}

pub(crate) fn answers_pre_vote(
    node: &RaftNode,
    from: ActorId,
    term: Term,
    last: EntryId,
    heard: bool,
    granted: bool,
) -> impl FnOnce() -> String {
    move || {
        let (own_term, own_last) = (node.term(), node.last_entry_id());
        if granted && last < own_last {
            return format!("grants the pre-vote, although {}", explain_stale_log(last, own_last));
        }
        let reason = match heard {
            _ if term < own_term => {
                format!("{from} is in term {term} and the current term is {own_term}")
            }
            true if node.is_leader() => "it is still the leader itself".to_owned(),
            true => "it has recently heard from a leader".to_owned(),
            false if last < own_last => explain_stale_log(last, own_last),
            false => explain_up_to_date(from, last, own_last),
        };
        format!("{} the pre-vote, because {reason}", if granted { "grants" } else { "denies" })
    }
}

pub(crate) fn late_pre_vote() -> impl FnOnce() -> String {
    || "ignores a late response to a pre-vote that has ended".into()
}

pub(crate) fn wins_pre_vote(node: &RaftNode, count: usize) -> impl FnOnce() -> String {
    move || {
        let of = node.configuration().voters().len();
        format!("wins the pre-vote with {count} of {of} votes")
    }
}

pub(crate) fn ignores_timeout_now(from: ActorId) -> impl FnOnce() -> String {
    move || format!("ignores TimeoutNow from {from}, because it is already the leader or is not a voter")
}

pub(crate) fn obeys_timeout_now(from: ActorId) -> impl FnOnce() -> String {
    move || format!("starts an election at once, because the leader, {from}, sent TimeoutNow")
}

/// Returns a phrase that explains why the log of `candidate`, which ends with `last_entry`, is at least as up to date as the
/// voter's, which ends with `own_last_entry` (§5.4.1).
fn explain_up_to_date(candidate: ActorId, last_entry: EntryId, own_last_entry: EntryId) -> String {
    let (candidate_end, own_end) = (describe_log_end(last_entry), describe_log_end(own_last_entry));
    if last_entry == own_last_entry {
        format!("{candidate}'s log, which {candidate_end}, is as up to date as its own")
    } else {
        format!("{candidate}'s log, which {candidate_end}, is ahead of its own, which {own_end}")
    }
}

/// Returns a phrase that explains why a candidate whose log ends with `last` is less up to date than a voter whose log ends with
/// `own`.
fn explain_stale_log(last: EntryId, own: EntryId) -> String {
    if last.term < own.term {
        format!("the candidate's last log term, {}, is older than its own, {}", last.term, own.term)
    } else {
        format!("the candidate's log ends at index {}, but its own reaches index {}", last.index, own.index)
    }
}

/// A clause that names the voters, or an empty string if they are the initial ones.
fn describe_changed_membership(node: &RaftNode) -> String {
    if *node.configuration() == node.initial_configuration {
        return String::new();
    }
    format!("; its configuration consists of {}", join_as_prose_list(node.configuration().voters()))
}

// --- followers ---

pub(crate) fn accepts_entries<'a>(
    previous: EntryId,
    entries: &'a [Entry],
    context: &Context<'_>,
) -> impl FnOnce() -> String + use<'a> {
    let skips_wait = context.settings().potholes.ack_before_fsync;
    // Figure 8 turns on which term's entry each server holds at an index.
    let term_matters = context.settings().potholes.commit_old_terms;
    move || {
        let upto = previous.index.plus(entries.len() as u64);
        let last = entries.last().filter(|_| term_matters);
        let term = last.map(|entry| format!(" (term {})", entry.term)).unwrap_or_default();
        let when = if skips_wait { "without waiting for fsync" } else { "after fsync" };
        let matched = previous.index;
        format!(
            "accepts the entries up to index {upto}{term}, because its log matches the leader's at \
             index {matched}, and acknowledges them {when}"
        )
    }
}

pub(crate) fn deletes_committed(node: &RaftNode, index: LogIndex) -> impl FnOnce() -> String {
    let committed = node.commit_index;
    move || format!("it would have to delete entry {index}, but its log is committed up to index {committed}")
}

pub(crate) fn truncates_conflict(index: LogIndex) -> impl FnOnce() -> String {
    move || {
        format!("truncates its log from index {index}, because that entry's term differs from the leader's")
    }
}

pub(crate) fn keeps_conflict(index: LogIndex) -> impl FnOnce() -> String {
    move || format!("keeps its entry {index}, although that entry's term differs from the leader's")
}

pub(crate) fn overlooks_mismatch(own: EntryId, expected: Term) -> impl FnOnce() -> String {
    move || {
        let EntryId { index, term } = own;
        format!(
            "accepts AppendEntries, although its entry {index} has term {term} instead of term {expected}"
        )
    }
}

pub(crate) fn rejects_overlap(previous: LogIndex, last: LogIndex) -> impl FnOnce() -> String {
    move || {
        format!(
            "rejects AppendEntries, although its log matches at index {previous}, because that log already \
             reaches index {last}"
        )
    }
}

pub(crate) fn truncates_match(
    index: LogIndex,
    last: EntryId,
    last_sent: LogIndex,
) -> impl FnOnce() -> String {
    move || {
        let truncates = format!("truncates its log from index {index}");
        let dropped = match last.index.0.saturating_sub(last_sent.0) {
            0 => return format!("{truncates} and appends the leader's entries again"),
            1 => last.index.to_string(),
            _ => format!("{} to entry {}", last_sent.next(), last.index),
        };
        format!(
            "{truncates}, although that entry matches the leader's, and so drops entry {dropped}, \
             which this AppendEntries does not carry"
        )
    }
}

pub(crate) fn rejects_entries(node: &RaftNode, previous: EntryId) -> impl FnOnce() -> String {
    move || {
        let (index, last) = (previous.index, node.last_log_index());
        let reason = match node.log().term_at(index) {
            Some(term) => format!("its entry {index} has term {term} instead of term {}", previous.term),
            None => format!("its log ends at index {last} and has no entry {index}"),
        };
        format!("rejects AppendEntries, because {reason}")
    }
}

pub(crate) fn ignores_snapshot(committed: LogIndex) -> impl FnOnce() -> String {
    move || format!("ignores the snapshot, because its log is already committed up to index {committed}")
}

pub(crate) fn installs_snapshot(index: LogIndex, committed: LogIndex) -> impl FnOnce() -> String {
    move || format!("installs a snapshot up to index {index}, which is beyond its commit index, {committed}")
}

// --- leaders ---

pub(crate) fn redirects(client: ActorId) -> impl FnOnce() -> String {
    move || format!("turns {client} away, because it is not the leader")
}

pub(crate) fn refuses_during_transfer(client: ActorId) -> impl FnOnce() -> String {
    move || format!("turns {client} away, because it is transferring its leadership")
}

pub(crate) fn answers_from_session(client: ActorId, sequence: u64) -> impl FnOnce() -> String {
    move || format!("answers {client}'s request {sequence} from its session table")
}

pub(crate) fn appends_request(client: ActorId, entry: EntryId) -> impl FnOnce() -> String {
    move || format!("{} and waits for a majority", describe_appended_request(client, entry))
}

pub(crate) fn acknowledges_early(client: ActorId, entry: EntryId) -> impl FnOnce() -> String {
    move || {
        let appends = describe_appended_request(client, entry);
        format!("{appends} and acknowledges it without waiting for a majority")
    }
}

fn describe_appended_request(client: ActorId, EntryId { term, index }: EntryId) -> String {
    format!("appends {client}'s request at index {index} in term {term}")
}

pub(crate) fn sends_snapshot(to: ActorId, index: LogIndex) -> impl FnOnce() -> String {
    move || {
        format!(
            "sends {to} a snapshot up to index {index}, because the entries that {to} needs have \
             been compacted"
        )
    }
}

pub(crate) fn lost_quorum(timeout: Span) -> impl FnOnce() -> String {
    move || format!("steps down, because it has not heard from a majority for {timeout}")
}

pub(crate) fn impossible_match(by: ActorId, index: LogIndex, last: LogIndex) -> impl FnOnce() -> String {
    move || {
        format!(
            "{by} claims to match the leader's log up to index {index}, but that log ends at index \
             {last}"
        )
    }
}

pub(crate) fn lost_entries(
    from: ActorId,
    previous: LogIndex,
    progress: &FollowerProgress,
) -> impl FnOnce() -> String {
    let matched = progress.match_index();
    move || {
        format!(
            "sees {from} reject the entries after index {previous}, although {from} \
             had acknowledged up to index {matched}"
        )
    }
}

pub(crate) fn backs_up(from: ActorId, previous: LogIndex, guess: LogIndex) -> impl FnOnce() -> String {
    move || format!("retries from index {guess}, because {from}'s log does not match at index {previous}")
}

pub(crate) fn commits(node: &RaftNode, id: EntryId, mine: LogIndex) -> impl FnOnce() -> String {
    move || {
        let (term, index) = (node.term(), id.index);
        let of_term = if id.term == term { "and it is from" } else { "although it is older than" };
        let entry = describe_entry(id);
        let holders = join_as_prose_list(voters_holding(node, index, mine));
        let needs_unsynced = node.majority_value(node.durable_index, |it| it.matched) < Some(index);
        let own = if needs_unsynced { ", counting its own copy without waiting for fsync" } else { "" };
        let members = describe_changed_membership(node);
        format!(
            "commits {entry}, because a majority has it ({holders}{own}), {of_term} the current \
             term, {term}{members}"
        )
    }
}

pub(crate) fn cannot_commit(id: EntryId, term: Term) -> impl FnOnce() -> String {
    move || {
        let entry = describe_entry(id);
        format!("cannot commit {entry} by counting replicas, because the current term is {term}")
    }
}

pub(crate) fn blocked_by_old_entry(id: EntryId, oldest: EntryId) -> impl FnOnce() -> String {
    move || {
        let entry = describe_entry(id);
        let oldest = describe_entry(oldest);
        format!("does not commit {entry}, although a majority has it, because {oldest} is still uncommitted")
    }
}

/// The voters that the leader counts as holding entry `index`, if its own log counts up to `own_index`.
fn voters_holding(node: &RaftNode, index: LogIndex, own_index: LogIndex) -> Vec<ActorId> {
    let Role::Leader(leader) = &node.role else { return Vec::new() };
    let holds = |voter: &ActorId| match leader.progress.get(voter) {
        Some(progress) => progress.matched >= index,
        None => *voter == node.id && own_index >= index,
    };
    node.configuration().voters().iter().copied().filter(holds).collect()
}

// --- the log and the state machine ---

/// Reports that `entries` have been appended at index `from`, and any new configuration among them.
pub(crate) fn report_appended(node: &RaftNode, from: LogIndex, entries: &[Entry], context: &mut Context<'_>) {
    let oldest = entries.first().map_or(node.term(), |entry| entry.term);
    context.report_fact(Fact::Appended { from, last: node.last_entry_id(), oldest });
    if entries.iter().any(|entry| matches!(entry.payload, EntryPayload::Members(_)))
        && let Some((index, members)) = node.durable_state.latest_configuration()
    {
        context.report_fact(Fact::Members { members: members.clone(), index });
    }
}

/// The fact that the commit index has advanced from `before`. Only a leader commits by counting replicas.
pub(crate) fn committed_fact(node: &RaftNode, before: LogIndex) -> Fact {
    let (index, current_term, counted) = (node.commit_index, node.term(), node.is_leader());
    let older_term = node.log().term_at(index).filter(|term| counted && *term < current_term);
    Fact::Committed {
        from: before.next(),
        index,
        counted,
        older: older_term.map(|term| (term, current_term)),
    }
}

/// Says what `command` does at `index`, if a session table would have skipped it.
pub(crate) fn missed_duplicate<'a>(
    node: &'a RaftNode,
    index: LogIndex,
    command: &'a ClientCommand,
    context: &Context<'_>,
) -> Option<impl FnOnce() -> String + use<'a>> {
    if !context.settings().potholes.no_sessions || !context.is_replaying_for_explanation() {
        return None;
    }
    let ClientCommand { client, sequence, operation } = command;
    let is_copy = |entry: &Entry| matches!(&entry.payload, EntryPayload::Command(it) if **it == *command);
    let first = node.durable_state.log.iter().find(|(id, entry)| id.index < index && is_copy(entry));
    let earlier = match (first, node.store.cached_response(*client, *sequence)) {
        (Some((id, _)), _) => format!("the same request at index {}", id.index),
        (None, Some(Response::Superseded)) => format!("a later request from {client}"),
        (None, Some(_)) => "the same request".to_owned(),
        (None, None) => return None,
    };
    Some(move || {
        let mut store = node.store.clone();
        let response = store.apply(command);
        let [old, new] = [&node.store, &store].map(|it| it.get(operation.key()).cloned());
        let (old, new) = (format_optional_value(&old), format_optional_value(&new));
        let responds = matches!(&node.role, Role::Leader(leader) if leader.waiting.contains_key(&index));
        let effect = match response {
            Response::Mismatch(_) if responds => format!(
                "this copy fails, because the value is now “{old}”, and that failure is sent to {client}"
            ),
            Response::Mismatch(_) => format!("this copy fails, because the value is now “{old}”"),
            _ if old == new => format!("the value remains “{old}”"),
            _ => format!("the value changes from “{old}” to “{new}”"),
        };
        format!(
            "applies {client}'s request “{}” at index {index}, although it has already applied \
             {earlier}; {effect}",
            operation.label()
        )
    })
}

pub(crate) fn acknowledged_fact(client: ActorId, entry: EntryId, command: &ClientCommand) -> Fact {
    Fact::Acknowledged { client, entry, text: command.operation.short_label().into() }
}

pub(crate) fn skips_duplicate(client: ActorId, sequence: u64) -> impl FnOnce() -> String {
    move || format!("skips {client}'s request {sequence}, which its session table already covers")
}

pub(crate) fn applies_write(entry: EntryId, command: &ClientCommand) -> impl FnOnce() -> String {
    move || {
        let client = command.client;
        let write = command.operation.short_label();
        format!("applies {}, so {client}'s write “{write}” takes effect", describe_entry(entry))
    }
}

pub(crate) fn responds(entry: EntryId, client: ActorId) -> impl FnOnce() -> String {
    move || format!("applies {} and responds to {client}", describe_entry(entry))
}

pub(crate) fn compacts(last: EntryId, every: u64) -> impl FnOnce() -> String {
    move || {
        let (index, entries) = (last.index, pluralize(every, "entry"));
        format!("compacts its log up to index {index}, because it takes a snapshot every {entries}")
    }
}

// --- reads ---

pub(crate) fn delays_read<'a>(
    node: &'a RaftNode,
    read_index: LogIndex,
    round: u64,
    context: &Context<'_>,
) -> impl FnOnce() -> String + use<'a> {
    let (now, heartbeat) = (context.monotonic_time(), context.settings().heartbeat);
    move || {
        let obstacle = explain_missing_majority(node, now, heartbeat * 2).unwrap_or_default();
        format!(
            "delays a read at index {read_index} until a majority acknowledges heartbeat round \
             {round}{obstacle}"
        )
    }
}

pub(crate) fn answers_read<'a>(
    node: &'a RaftNode,
    client: ActorId,
    confirmation: ReadConfirmation,
    context: &Context<'_>,
) -> impl FnOnce() -> String + use<'a> {
    let is_leased = confirmation == ReadConfirmation::LeaderLease && context.is_replaying_for_explanation();
    let lapse = if is_leased { explain_unsafe_lease(node, context) } else { None };
    move || {
        let answers = format!("answers {client}'s read from its state at index {}", node.last_applied);
        match (lapse, &node.role) {
            (Some(lapse), _) => format!("{answers}, {lapse}"),
            (None, Role::Leader(leader)) if node.commit_index < leader.start => format!(
                "{answers} {confirmation}, and before it has committed an entry of its own term and \
                 applied the rest of its log, which reaches index {}",
                node.last_entry_id().index
            ),
            (None, _) => format!("{answers} {confirmation}"),
        }
    }
}

pub(crate) fn read_fact(
    client: ActorId,
    key: Arc<str>,
    value: &Option<Arc<str>>,
    sure: ReadConfirmation,
) -> Fact {
    let text = format!("{}: {}", Operation::Get { key }.label(), format_optional_value(value)).into();
    Fact::Read { client, text, sure }
}

/// Names the followers that have been silent for longer than `limit`, if the leader has no majority without
/// them.
fn explain_missing_majority(node: &RaftNode, now: Time, limit: Span) -> Option<String> {
    let Role::Leader(leader) = &node.role else { return None };
    let (members, mut silent) = (node.configuration(), node.peers());
    silent.retain(|peer| now.since(leader.last_heard_at(*peer)) > limit);
    (members.voters().len() - silent.len() < members.majority_size())
        .then(|| format!(", which cannot happen while it hears nothing from {}", join_as_prose_list(silent)))
}

/// Says why the leader trusts its lease, if a correctly timed lease would have expired by now.
fn explain_unsafe_lease(node: &RaftNode, context: &Context<'_>) -> Option<String> {
    let (Role::Leader(leader), settings) = (&node.role, context.settings()) else { return None };
    let until = leader.lease.filter(|_| settings.potholes.lease_under_drift)?;
    let age = (context.monotonic_time() + settings.lease_duration()).since(until.monotonic);
    let (safe, left) = (settings.safe_lease_duration(), until.wall.since(context.wall_clock()));
    (age >= safe).then(|| {
        format!(
            "because its wall clock says that its leader lease is valid for another {}, although it \
             renewed the lease {} ago by its monotonic clock, and a lease with a margin for drift \
             lasts only {}",
            left.rounded(),
            age.rounded(),
            safe.rounded()
        )
    })
}

// --- membership and leadership transfer ---

pub(crate) fn changes_membership(node: &RaftNode, members: &Configuration) -> impl FnOnce() -> String {
    move || {
        let is_proven = node.durable_state.log.term_at(node.commit_index) == Some(node.term());
        let state = if is_proven { "having" } else { "without having" };
        let (voters, term) = (join_as_prose_list(members.voters()), node.term());
        let index = node.last_entry_id().index.next();
        format!(
            "changes the membership to {voters} at index {index}, {state} committed an entry in \
             term {term}"
        )
    }
}

pub(crate) fn repeats_catch_up(server: ActorId, took: Span) -> impl FnOnce() -> String {
    move || {
        let took = took.rounded();
        format!("starts another catch-up round, because {server} took {took} to finish the last one")
    }
}

pub(crate) fn sends_timeout_now(to: ActorId, last: LogIndex) -> impl FnOnce() -> String {
    move || format!("sends TimeoutNow to {to}, whose log matches its own up to index {last}")
}
