//! Checks the invariants (figure 3) incrementally, from the facts that nodes report and the logs that those facts refer to.
//!
//! [`Monitor`] remembers every entry that was ever in a log, by index: its term, which nodes hold it now, whether it was
//! acknowledged to a client, and the term in which it was committed. Each node's log is thus one bit per entry, and each fact
//! is checked only against what it changed. Clones of the monitor share their data.

use crate::raft::Invariant::{self, *};
use crate::raft::display::phrases::describe_entry;
use crate::raft::{Actor, Entry, EntryId, EntryPayload, Fact, Log, LogIndex, RaftStore, Settings, Term};
use sim::prelude::*;
use smallvec::SmallVec;

/// The monitor's record of a log entry that some node holds or once held. One index can have several, because logs can diverge.
#[derive(Clone, Debug)]
struct ObservedLogEntry {
    /// The entry's term and payload. Different entries seen at one index normally have different terms. They share a term only if
    /// Log Matching is violated, for example by a Byzantine leader.
    entry: Entry,
    /// The term of the preceding log entry.
    preceding_entry_term: Term,
    /// A bit set of the nodes that hold the entry in their log or snapshot, indexed by node number.
    holding_nodes_bitmask: u32,
    is_acknowledged_to_client: bool,
    /// The term in which the entry was first seen to be committed, or `None` if no node has committed it. This is the current
    /// term of the node that committed it, which may be later than the entry's own term.
    committed_in_term: Option<Term>,
}

impl ObservedLogEntry {
    fn is_held_by(&self, node: ActorId) -> bool {
        self.holding_nodes_bitmask & node_bit(node) != 0
    }

    /// Records that `node` does not hold this entry. Returns true if an acknowledged write is thereby lost: the entry was
    /// acknowledged to a client, and `node` had the last copy.
    fn remove_holder_detecting_loss(&mut self, node: ActorId) -> bool {
        let held = self.is_held_by(node);
        self.holding_nodes_bitmask &= !node_bit(node);
        held && self.is_acknowledged_to_client && self.holding_nodes_bitmask == 0
    }

    /// One of the nodes that hold this entry and satisfy `condition`.
    fn find_holder(&self, condition: impl Fn(ActorId) -> bool) -> Option<ActorId> {
        (1..u32::BITS as u16).map(ActorId::node).find(|node| self.is_held_by(*node) && condition(*node))
    }

    fn id(&self, index: LogIndex) -> EntryId {
        EntryId { term: self.entry.term, index }
    }

    /// Names this entry, given its log index: "entry 2 of term 1".
    fn describe(&self, index: LogIndex) -> String {
        describe_entry(self.id(index))
    }
}

/// The monitor's record of one node.
#[derive(Clone, Debug, Default)]
struct TrackedNode {
    last_entry: EntryId,
    term: Term,
    is_leader: bool,
    commit_index: LogIndex,
    is_transfer_election: bool,
    /// The last index that each term had acknowledged when the node was elected, until its first commit. That includes its own
    /// and higher terms, because wiped nodes can elect a leader in any term.
    acked_before_election: Option<Arc<SortedMap<Term, LogIndex>>>,
}

#[derive(Clone, Debug, Default)]
pub struct Monitor {
    nodes: Vec<TrackedNode>,
    /// All entries ever seen at each index, starting at index 1.
    entries_by_index: ChunkedVec<SmallVec<ObservedLogEntry, 1>>,
    leader_by_term: Arc<SortedMap<Term, ActorId>>,
    candidate_by_term_and_voter: Arc<SortedMap<(Term, ActorId), ActorId>>,
    candidates_by_term: Arc<SortedMap<Term, SortedSet<ActorId>>>,
    /// The highest index committed by a leader of each term.
    commit_index_by_term: Arc<SortedMap<Term, LogIndex>>,
    /// The highest index that a leader of each term has acknowledged to a client.
    client_acked_index_by_term: Arc<SortedMap<Term, LogIndex>>,
    /// For each client, the retry that a leader last answered from its session table.
    deduplicated_retries: SortedMap<ActorId, DeduplicatedRetry>,
    /// Whether Log Matching has been violated, so that holding an entry no longer implies holding those before it.
    has_mismatched_logs: bool,
}

/// A client's retry that a leader recognised as a duplicate of a committed request. The original log entry counts as acknowledged
/// once the client receives the reply.
#[derive(Clone, Debug)]
struct DeduplicatedRetry {
    leader: ActorId,
    entry: EntryId,
    /// The display label of the retried operation. When the client reports a reply, the monitor compares labels to check that the
    /// reply is for this request.
    request_label: String,
}

/// How many recent terms the monitor remembers votes, candidates and acknowledgements for.
const MAX_TRACKED_TERMS: u64 = 100;

fn log_of_actor(state: Option<&Actor>) -> Option<&Log> {
    Some(&state?.server()?.durable_state().log)
}

fn node_bit(node: ActorId) -> u32 {
    1u32.checked_shl(u32::from(node.number())).unwrap_or(0)
}

impl sim::Monitor<RaftStore> for Monitor {
    fn new(settings: &Settings, _parameters: &Parameters) -> Self {
        let nodes = vec![TrackedNode::default(); usize::from(settings.nodes + settings.spares) + 1];
        Self { nodes, ..Self::default() }
    }

    fn on_fact(
        &mut self,
        _: Time,
        id: ActorId,
        fact: &Fact,
        state: Option<&Actor>,
        report: &mut MonitorReport,
    ) {
        self.check_fact(id, fact, log_of_actor(state), report);
        if let Some(node) = state.and_then(Actor::server) {
            super::premises::check(id, node, report);
        }
    }

    fn on_start(&mut self, _: Time, actor: ActorId, state: Option<&Actor>, report: &mut MonitorReport) {
        self.on_started(actor, log_of_actor(state), report);
    }

    fn on_crash(&mut self, actor: ActorId) {
        if actor.is_node() {
            self.tracked_node_mut(actor).is_leader = false;
        }
    }
}

impl Monitor {
    fn tracked_node_mut(&mut self, node: ActorId) -> &mut TrackedNode {
        let at = usize::from(node.number());
        if at >= self.nodes.len() {
            self.nodes.resize(at + 1, TrackedNode::default());
        }
        &mut self.nodes[at]
    }
    /// The monitor's record of the entry that `node` holds at `index`, if it holds one.
    fn entry_held_by(&self, node: ActorId, index: LogIndex) -> Option<&ObservedLogEntry> {
        self.entries_by_index.get(index.0 - 1)?.iter().find(|version| version.is_held_by(node))
    }

    fn check_fact(&mut self, actor: ActorId, fact: &Fact, log: Option<&Log>, report: &mut MonitorReport) {
        use Fact::*;
        Invariant::report_coverage(fact, report);
        match (fact, log) {
            (Follower { term, .. }, _) => {
                let record = self.tracked_node_mut(actor);
                (record.term, record.is_leader) = (*term, false);
            }
            (Candidate { term, transfer }, _) => self.on_became_candidate(actor, *term, *transfer, report),
            (Leader { term, .. }, _) => self.on_elected(actor, *term, report),
            // A vote counts once the candidate has received it. A crash may harmlessly undo one that was never sent.
            (Granted { term, voter }, _) => self.check_vote(*voter, *term, actor, report),
            (Appended { from, last, .. }, Some(log)) => {
                for index in from.range_through(last.index) {
                    self.record_entry_in_log(actor, index, log, report);
                }
                self.tracked_node_mut(actor).last_entry = *last;
            }
            (Truncated { from, last, .. }, _) => self.on_truncated(actor, *from, *last, report),
            (Committed { from, index, counted, .. }, _) => {
                for at in from.range_through(*index) {
                    self.record_commit(actor, at, *counted, report);
                }
                self.tracked_node_mut(actor).commit_index = *index;
                if *counted {
                    self.on_leader_committed(actor, *index, report);
                }
            }
            (Installed { last, .. }, Some(log)) => self.on_snapshot_installed(actor, *last, log, report),
            (Acknowledged { entry, .. }, _) => self.on_acknowledged_to_client(actor, *entry, report),
            (Deduplicated { late: false, client }, _) => self.on_retry_deduplicated(actor, *client),
            (ResponseReceived { text, answer, node }, _) => {
                if let Some(retry) = self.deduplicated_retries.remove(&actor)
                    && (retry.leader, &*retry.request_label, "ok") == (*node, &**text, &**answer)
                {
                    self.on_acknowledged_to_client(retry.leader, retry.entry, report);
                }
            }
            (GaveUp { .. }, _) => _ = self.deduplicated_retries.remove(&actor),
            _ => {}
        }
    }

    /// Handles the leader `node` recognising a request from `client` as a duplicate. The monitor takes the client's newest
    /// committed entry to be the original request. It marks that entry as acknowledged later, when the client receives the reply.
    fn on_retry_deduplicated(&mut self, node: ActorId, client: ActorId) {
        let TrackedNode { is_leader: true, commit_index, .. } = *self.tracked_node_mut(node) else { return };
        let retry = (1..=commit_index.0).rev().find_map(|index| {
            let version = self.entry_held_by(node, LogIndex(index))?;
            let EntryPayload::Command(command) = &version.entry.payload else { return None };
            let entry = EntryId { term: version.entry.term, index: LogIndex(index) };
            let command = Some(command).filter(|command| command.client == client)?;
            Some(DeduplicatedRetry { leader: node, entry, request_label: command.operation.label() })
        });
        if let Some(retry) = retry {
            self.deduplicated_retries.insert(client, retry);
        }
    }

    // --- elections ---

    fn on_became_candidate(&mut self, node: ActorId, term: Term, transfer: bool, report: &mut MonitorReport) {
        let record = self.tracked_node_mut(node);
        let before = std::mem::replace(&mut record.term, term);
        record.is_transfer_election = transfer;
        let had_rivals =
            self.candidates_by_term.get(&before).is_some_and(|all| all.len() > 1 && all.contains(&node));
        report.goal_reached_if(had_rivals && !self.leader_by_term.contains_key(&before), SplitVote);
        let candidates = Arc::make_mut(&mut self.candidates_by_term);
        candidates.entry(term).or_default().insert(node);
        candidates.retain(|old, _| old.0 + MAX_TRACKED_TERMS > term.0);
    }

    fn on_elected(&mut self, node: ActorId, term: Term, report: &mut MonitorReport) {
        let acked = Some(Arc::clone(&self.client_acked_index_by_term));
        let record = self.tracked_node_mut(node);
        (record.term, record.is_leader, record.acked_before_election) = (term, true, acked);
        report.goal_reached_if(record.is_transfer_election, LeadershipTransferred);
        let is_replacement = self.leader_by_term.last_key_value().is_some_and(|(_, last)| *last != node);
        report.goal_reached_if(is_replacement, LeaderReplaced);
        let first = *Arc::make_mut(&mut self.leader_by_term).entry(term).or_insert(node);
        report.violation_if(first != node, ElectionSafety, || {
            format!("{first} and {node} were both elected leader in term {term}")
        });
        report.concerns(&(first, node, term));
        self.check_leader_completeness(node, term, report);
    }

    /// Leader Completeness: the leader must hold the last entry committed in an earlier term. By Log Matching, it then holds
    /// all earlier entries, so they are checked only if that property has been violated.
    fn check_leader_completeness(&mut self, node: ActorId, term: Term, report: &mut MonitorReport) {
        let committed = self.commit_index_by_term.range(..term).map(|(_, index)| *index);
        let Some(last) = committed.max() else { return };

        let first = if self.has_mismatched_logs { 1 } else { last.0 };
        let missing = (first..=last.0).rev().find_map(|index| {
            let versions = self.entries_by_index.get(index - 1)?.iter();
            let mut earlier =
                versions.filter(|version| version.committed_in_term.is_some_and(|at| at < term));
            Some((LogIndex(index), earlier.find(|version| !version.is_held_by(node))?))
        });

        if let Some((index, version)) = missing {
            let id = version.describe(index);
            let sentence = format!(
                "{node} is the leader of term {term} but lacks {id}, which was committed in an earlier term"
            );
            report.violation(LeaderCompleteness, sentence);
            report.concerns(&(node, term, version.id(index), &version.entry));
        }
    }

    /// Checks that `voter` has voted for no other candidate in `term`.
    fn check_vote(&mut self, voter: ActorId, term: Term, candidate: ActorId, report: &mut MonitorReport) {
        let votes = Arc::make_mut(&mut self.candidate_by_term_and_voter);
        if let Some(other) = votes.get(&(term, voter)) {
            report.violation_if(*other != candidate, OneVotePerTerm, || {
                format!("{voter} voted for both {other} and {candidate} in term {term}")
            });
            report.concerns(&(voter, other, candidate, term));
        } else {
            votes.insert((term, voter), candidate);
            votes.retain(|(old, _), _| old.0 + MAX_TRACKED_TERMS > term.0);
        }
    }

    // --- logs ---

    /// Records that a node holds the entry that its `log` has at index `index`, if any, and checks Log Matching.
    fn record_entry_in_log(&mut self, node: ActorId, index: LogIndex, log: &Log, report: &mut MonitorReport) {
        let Some(entry) = log.get(index) else { return };
        let preceding_entry_term = log.term_at(index.previous()).unwrap_or_default();
        let offset = index.0 - 1;
        self.entries_by_index.pad_to(index.0);
        let Some(mut versions) = self.entries_by_index.get(offset).cloned() else { return };
        let mut same_term = versions.iter().filter(|version| version.entry.term == entry.term);
        if let Some(other) =
            same_term.find(|it| it.entry != *entry || it.preceding_entry_term != preceding_entry_term)
        {
            let (id, other_term) = (other.describe(index), other.preceding_entry_term);
            let sentence = if other.entry == *entry {
                format!(
                    "{id} follows an entry of term {preceding_entry_term} in {node}'s log, \
                     but an entry of term {other_term} in another log"
                )
            } else {
                let (here, there) = (entry.payload.short_label(), other.entry.payload.short_label());
                format!("{id} is “{here}” in {node}'s log, but “{there}” in another log")
            };
            report.violation(LogMatching, sentence);
            self.has_mismatched_logs = true;
            let other_node = other.find_holder(|it| it != node);
            report.concerns(&(node, other_node, other.id(index), entry, &other.entry));
        }
        match versions.iter_mut().find(|version| version.entry == *entry) {
            Some(version) => version.holding_nodes_bitmask |= node_bit(node),
            None => versions.push(ObservedLogEntry {
                entry: entry.clone(),
                preceding_entry_term,
                holding_nodes_bitmask: node_bit(node),
                is_acknowledged_to_client: false,
                committed_in_term: None,
            }),
        }
        self.entries_by_index.set(offset, versions);
    }

    /// Records that `node` has lost its entries at indexes `from` to `to`, inclusive. Reports a violation if it had the last copy
    /// of an entry that was acknowledged to a client.
    fn record_lost_entries(
        &mut self,
        node: ActorId,
        from: LogIndex,
        to: LogIndex,
        report: &mut MonitorReport,
    ) {
        for index in from.range_through(to) {
            let Some(mut versions) = self.entries_by_index.get(index.0 - 1).cloned() else { break };
            for version in &mut versions {
                if version.remove_holder_detecting_loss(node) {
                    let (id, text) = (version.describe(index), version.entry.payload.short_label());
                    let sentence =
                        format!("{id} ({text}) was acknowledged, but {node} has lost the last copy of it");
                    report.violation(Durability, sentence);
                    report.concerns(&(node, version.id(index), &version.entry));
                }
            }
            self.entries_by_index.set(index.0 - 1, versions);
        }
    }

    fn on_truncated(&mut self, node: ActorId, from: EntryId, last: EntryId, report: &mut MonitorReport) {
        if self.tracked_node_mut(node).is_leader {
            let sentence =
                format!("{node} deleted {} from its own log while it was the leader", describe_entry(from));
            report.violation(LeaderAppendOnly, sentence);
            report.concerns(&(node, from, self.entry_held_by(node, from.index).map(|it| &it.entry)));
        }
        self.record_lost_entries(node, from.index, last.index, report);
        self.tracked_node_mut(node).last_entry = EntryId { term: Term(0), index: from.index.previous() };
    }

    /// Updates a node's record when it starts. Its disk may lack entries that it had written, or hold entries that it had
    /// overwritten.
    fn on_started(&mut self, node: ActorId, log: Option<&Log>, report: &mut MonitorReport) {
        let Some(log) = log else { return };
        let (before, last) = (self.tracked_node_mut(node).last_entry, log.last_entry_id());
        report.goal_reached_if(before != last && before != EntryId::ZERO, UnsyncedWriteLost);
        self.resync_with_log(node, log.last_compacted().index, log, report);
        self.tracked_node_mut(node).is_leader = false;
    }

    /// Updates the monitor's record of `node` to match its actual `log`, after a start or the installation of a snapshot. `base`
    /// is the index up to which a snapshot has replaced the log. Only later entries are compared, and `base` becomes the node's
    /// recorded commit index.
    fn resync_with_log(&mut self, node: ActorId, base: LogIndex, log: &Log, report: &mut MonitorReport) {
        let last = self.tracked_node_mut(node).last_entry.index.max(log.last_entry_id().index);
        // Compare index by index, so that an entry that the node still holds never counts as lost.
        for index in base.next().range_through(last) {
            if self.entry_held_by(node, index).map(|version| &version.entry) != log.get(index) {
                self.record_lost_entries(node, index, index, report);
            }
            self.record_entry_in_log(node, index, log, report);
        }
        let record = self.tracked_node_mut(node);
        (record.commit_index, record.last_entry) = (base, log.last_entry_id());
    }

    /// Records that a node has installed a snapshot, and so holds all committed entries up to `last`.
    fn on_snapshot_installed(&mut self, node: ActorId, last: EntryId, log: &Log, report: &mut MonitorReport) {
        for at in self.tracked_node_mut(node).commit_index.next().range_through(last.index) {
            if let Some(mut versions) = self.entries_by_index.get(at.0 - 1).cloned()
                && let Some(version) = versions.iter_mut().find(|version| version.committed_in_term.is_some())
            {
                let had = version.is_held_by(node);
                version.holding_nodes_bitmask |= node_bit(node);
                self.entries_by_index.set(at.0 - 1, versions);
                if !had {
                    self.record_conflicting_entries_lost(node, at, report);
                }
            }
        }
        self.resync_with_log(node, last.index, log, report);
    }

    /// Records that the committed entry at index `at` has replaced whatever uncommitted entry `node` held there. Reports a
    /// violation if the replaced entry had been acknowledged to a client and this was its last copy.
    fn record_conflicting_entries_lost(&mut self, node: ActorId, at: LogIndex, report: &mut MonitorReport) {
        let Some(mut versions) = self.entries_by_index.get(at.0 - 1).cloned() else { return };
        for version in versions.iter_mut().filter(|version| version.committed_in_term.is_none()) {
            if version.remove_holder_detecting_loss(node) {
                let id = version.describe(at);
                let sentence = format!("{id} was acknowledged, but {node} has lost the last copy of it");
                report.violation(Durability, sentence);
                report.concerns(&(node, version.id(at), &version.entry));
            }
        }
        self.entries_by_index.set(at.0 - 1, versions);
    }

    /// Records that the leader `node` has acknowledged `entry` to a client. Checks that every current leader of a later term
    /// holds the entry, if that leader has already committed anything.
    fn on_acknowledged_to_client(&mut self, node: ActorId, entry: EntryId, report: &mut MonitorReport) {
        let offset = entry.index.0.saturating_sub(1);
        let Some(mut versions) = self.entries_by_index.get(offset).cloned() else { return };
        let of_term = |version: &ObservedLogEntry| version.entry.term == entry.term;
        let own = versions.iter().position(|version| of_term(version) && version.is_held_by(node));
        if let Some(at) = own.or_else(|| versions.iter().position(of_term)) {
            versions[at].is_acknowledged_to_client = true;
            self.entries_by_index.set(offset, versions);
        }
        let term = self.tracked_node_mut(node).term;
        let acknowledged = Arc::make_mut(&mut self.client_acked_index_by_term);
        let highest = acknowledged.entry(term).or_default();
        *highest = (*highest).max(entry.index);
        acknowledged.retain(|old, _| old.0 + MAX_TRACKED_TERMS > term.0);
        for (leader, later) in self.leaders_of_later_terms(term) {
            if self.commit_index_by_term.contains_key(&later) {
                self.check_leader_has_write(leader, later, entry.index, report);
            }
        }
    }

    /// Checks that `node`, the leader of `term`, holds the acknowledged entry at `index`.
    fn check_leader_has_write(&self, node: ActorId, term: Term, index: LogIndex, report: &mut MonitorReport) {
        let Some(versions) = self.entries_by_index.get(index.0.saturating_sub(1)) else { return };
        let mut acknowledged = versions.iter().filter(|version| version.is_acknowledged_to_client);
        if let Some(version) = acknowledged.find(|version| !version.is_held_by(node)) {
            let (id, text) = (version.describe(index), version.entry.payload.short_label());
            let lacks = format!("was acknowledged, but the leader of term {term}, {node}, does not have it");
            let is_retry =
                |it: &ObservedLogEntry| it.is_held_by(node) && it.entry.payload == version.entry.payload;
            let mut entries = (1u64..).zip(self.entries_by_index.range(0, u64::MAX));
            // If a retry survives, the entry is lost but the value is not.
            let retry = entries.find(|(_, versions)| versions.iter().any(is_retry)).map(|(at, _)| at);
            let sentence = match retry {
                Some(at) => format!("{id} {lacks} and holds another copy of that request at index {at}"),
                None => format!("{id} ({text}) {lacks}"),
            };
            report.violation(Durability, sentence);
            let lost = retry.is_none().then_some(&version.entry);
            report.concerns(&(node, term, version.id(index), lost, retry.map(LogIndex)));
        }
    }

    /// Records that the leader `node` has committed up to `index`. At the leader's first commit, checks that it holds every write
    /// that was acknowledged to a client in an earlier term or before its election. A copy on another node is not enough, because
    /// clients are now served from this leader's log.
    fn on_leader_committed(&mut self, node: ActorId, index: LogIndex, report: &mut MonitorReport) {
        let term = self.tracked_node_mut(node).term;
        if let Some(before) = self.tracked_node_mut(node).acked_before_election.take() {
            for (_, acknowledged) in before.range(term..).chain(self.client_acked_index_by_term.range(..term))
            {
                self.check_leader_has_write(node, term, *acknowledged, report);
            }
        }
        let highest = Arc::make_mut(&mut self.commit_index_by_term).entry(term).or_default();
        *highest = (*highest).max(index);
        // The current leaders of later terms must have the newly committed entries too.
        for (leader, later) in self.leaders_of_later_terms(term) {
            self.check_leader_completeness(leader, later, report);
        }
    }

    /// The nodes that are currently leaders of a term above `term`, with their terms.
    fn leaders_of_later_terms(&self, term: Term) -> SmallVec<(ActorId, Term), 2> {
        let nodes = (0u16..).zip(&self.nodes);
        let later = nodes.filter(|(_, record)| record.is_leader && record.term > term);
        later.map(|(number, record)| (ActorId::node(number), record.term)).collect()
    }

    /// Records that `node` has committed its entry at `index`, and checks State Machine Safety. `counted` is true if the node
    /// committed it as leader, by counting replicas.
    fn record_commit(&mut self, node: ActorId, index: LogIndex, counted: bool, report: &mut MonitorReport) {
        let term = self.tracked_node_mut(node).term;
        let Some(versions) = self.entries_by_index.get(index.0 - 1) else { return };
        let Some(mine) = versions.iter().position(|version| version.is_held_by(node)) else { return };
        let here = &versions[mine];
        let mut committed = versions.iter().filter(|version| version.committed_in_term.is_some());
        if let Some(other) = committed.find(|version| version.entry != here.entry) {
            let describe = |it: &Entry| format!("“{}” from term {}", it.payload.short_label(), it.term);
            let (own, theirs) = (describe(&here.entry), describe(&other.entry));
            let sentence =
                format!("{node} applied {own} at index {index}, but another node applied {theirs}");
            report.violation(StateMachineSafety, sentence);
            let other_node = other.find_holder(|it| {
                self.nodes.get(usize::from(it.number())).is_some_and(|record| record.commit_index >= index)
            });
            report.concerns(&(node, other_node, here.id(index), other.id(index), &here.entry, &other.entry));
        }
        report.goal_reached_if(counted && here.entry.term < term, OldTermEntryCommitted);
        if here.committed_in_term.is_none() {
            let mut versions = versions.clone();
            versions[mine].committed_in_term = Some(term);
            self.entries_by_index.set(index.0 - 1, versions);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::raft::configuration::Configuration;

    fn monitor() -> Monitor {
        let parameters = Parameters::defaults(Settings::PARAMETERS);
        sim::Monitor::new(&Settings::of(&parameters), &parameters)
    }

    fn log(terms: &[u64]) -> Log {
        let mut log = Log::default();
        log.append(
            &terms.iter().map(|t| Entry { term: Term(*t), payload: EntryPayload::NoOp }).collect::<Vec<_>>(),
        );
        log
    }

    const N1: ActorId = ActorId::node(1);
    const N2: ActorId = ActorId::node(2);

    /// The invariants that the monitor reports as violated after these facts.
    fn violations_after(facts: &[(ActorId, Fact, &[u64])]) -> Vec<&'static str> {
        let (mut monitor, mut report) = (monitor(), MonitorReport::default());
        for (who, fact, terms) in facts {
            monitor.check_fact(*who, fact, Some(&log(terms)), &mut report);
        }
        report.all_violations().map(|(index, _)| Invariant::ALL[index].name).collect()
    }

    fn leader(term: u64) -> Fact {
        Fact::Leader { term: Term(term), last: EntryId::ZERO }
    }

    fn appended(from: u64, index: u64, term: u64) -> Fact {
        Fact::Appended { from: LogIndex(from), last: EntryId::new(index, term), oldest: Term(term) }
    }

    fn committed(from: u64, index: u64) -> Fact {
        Fact::Committed { from: LogIndex(from), index: LogIndex(index), counted: true, older: None }
    }

    #[test]
    fn two_leaders_in_one_term_are_reported() {
        assert!(violations_after(&[(N1, leader(1), &[]), (N2, leader(2), &[])]).is_empty());
        assert_eq!(
            violations_after(&[(N1, leader(1), &[]), (N2, leader(1), &[])]),
            [Invariant::ElectionSafety.name()]
        );
    }

    #[test]
    fn a_leader_that_truncates_its_log_is_reported() {
        let truncated = Fact::Truncated { from: EntryId::new(1, 1), last: EntryId::new(1, 1), same: false };
        let add = (N1, appended(1, 1, 1), &[1][..]);
        assert!(violations_after(&[add.clone(), (N1, truncated.clone(), &[])]).is_empty());
        assert_eq!(
            violations_after(&[(N1, leader(1), &[]), add, (N1, truncated, &[])]),
            [Invariant::LeaderAppendOnly.name()]
        );
    }

    #[test]
    fn a_log_matching_violation_is_reported() {
        let good = [(N1, appended(1, 2, 2), &[1, 2][..]), (N2, appended(1, 2, 2), &[1, 2][..])];
        assert!(violations_after(&good).is_empty());
        let bad = [(N1, appended(1, 3, 3), &[1, 1, 3][..]), (N2, appended(1, 3, 3), &[1, 2, 3][..])];
        assert_eq!(violations_after(&bad), [Invariant::LogMatching.name()]);
    }

    #[test]
    fn a_leader_without_a_committed_entry_is_reported() {
        let first =
            [(N1, leader(1), &[][..]), (N1, appended(1, 1, 1), &[1][..]), (N1, committed(1, 1), &[1][..])];
        let with =
            [first.clone().to_vec(), vec![(N2, appended(1, 1, 1), &[1][..]), (N2, leader(2), &[1][..])]];
        assert!(violations_after(&with.concat()).is_empty());
        let without = [first.to_vec(), vec![(N2, leader(2), &[][..])]];
        assert_eq!(violations_after(&without.concat()), [Invariant::LeaderCompleteness.name()]);
        let [led, added, committed] = first;
        let late = [led, added, (N2, leader(2), &[][..]), committed];
        assert_eq!(
            violations_after(&late),
            [Invariant::LeaderCompleteness.name()],
            "committed once another leads a later term"
        );
    }

    #[test]
    fn a_leader_elected_after_a_write_must_have_it_even_in_a_lower_term() {
        let loses_write = |is_elected_first: bool| {
            let (mut monitor, mut report) = (monitor(), MonitorReport::default());
            if is_elected_first {
                monitor.on_elected(N2, Term(1), &mut report);
            }
            for fact in [leader(2), appended(1, 2, 2)] {
                monitor.check_fact(N1, &fact, Some(&log(&[1, 2])), &mut report);
            }
            monitor.on_acknowledged_to_client(N1, EntryId::new(2, 2), &mut report);
            for fact in &[leader(1), appended(1, 1, 1), committed(1, 1)][usize::from(is_elected_first)..] {
                monitor.check_fact(N2, fact, Some(&log(&[1])), &mut report);
            }
            report.all_violations().any(|(index, _)| Invariant::ALL[index].name == Durability.name())
        };
        assert_eq!([false, true].map(loses_write), [true, false]);
    }

    #[test]
    fn different_entries_committed_at_one_index_are_reported() {
        let one = [(N1, appended(1, 1, 1), &[1][..]), (N1, committed(1, 1), &[1][..])];
        let same = [(N2, appended(1, 1, 1), &[1][..]), (N2, committed(1, 1), &[1][..])];
        let other = [(N2, appended(1, 1, 2), &[2][..]), (N2, committed(1, 1), &[2][..])];
        assert!(violations_after(&[one.clone(), same].concat()).is_empty());
        assert_eq!(violations_after(&[one, other].concat()), [Invariant::StateMachineSafety.name()]);
    }

    /// A Byzantine leader can create different entries with the same index and term.
    #[test]
    fn conflicting_entries_of_one_term_are_reported() {
        let (mut monitor, mut report) = (monitor(), MonitorReport::default());
        let members = log(&[1]);
        let mut other = Log::default();
        other.append(&[Entry {
            term: Term(1),
            payload: EntryPayload::Members(Configuration::with_voter_count(3)),
        }]);
        for (who, log) in [(N1, &members), (N2, &other)] {
            monitor.check_fact(who, &appended(1, 1, 1), Some(log), &mut report);
            monitor.check_fact(who, &committed(1, 1), Some(log), &mut report);
        }
        let told: Vec<_> =
            report.all_violations().map(|(at, told)| (Invariant::ALL[at].name, told)).collect();
        assert!(told.iter().any(|(name, _)| *name == Invariant::LogMatching.name()), "{told:?}");
        let differ = (
            Invariant::StateMachineSafety.name(),
            "n2 applied “n1 n2 n3” from term 1 at index 1, but another node applied “no-op” from term 1",
        );
        assert!(told.contains(&differ), "{told:?}");
    }

    #[test]
    fn a_double_vote_is_reported() {
        let vote = |term| Fact::Granted { term: Term(term), voter: ActorId::node(3) };
        assert!(violations_after(&[(N1, vote(1), &[]), (N1, vote(1), &[]), (N2, vote(2), &[])]).is_empty());
        assert_eq!(
            violations_after(&[(N1, vote(1), &[]), (N2, vote(1), &[])]),
            [Invariant::OneVotePerTerm.name()]
        );
    }

    #[test]
    fn an_acknowledged_entry_must_be_somewhere() {
        let ok =
            Fact::Acknowledged { client: ActorId::client(1), entry: EntryId::new(1, 1), text: "milk".into() };
        let truncated = Fact::Truncated { from: EntryId::new(1, 1), last: EntryId::new(1, 1), same: false };
        let mut facts = vec![(N1, appended(1, 1, 1), &[1][..]), (N1, ok, &[1][..])];
        facts.push((N2, appended(1, 1, 1), &[1][..]));
        facts.push((N1, truncated.clone(), &[][..]));
        assert!(violations_after(&facts).is_empty());
        facts.push((N2, truncated, &[][..]));
        assert_eq!(violations_after(&facts), [Invariant::Durability.name()]);
    }

    /// The client's only “ok” answers a retry, and comes from the leader's session table.
    #[test]
    fn a_write_acknowledged_on_a_retry_must_survive() {
        use crate::store::{ClientCommand, Operation};
        let client = ActorId::client(1);
        let operation = Operation::Put { key: "x".into(), value: "1".into() };
        let answered =
            Fact::ResponseReceived { text: operation.label().into(), answer: "ok".into(), node: N1 };
        let payload = EntryPayload::Command(Arc::new(ClientCommand { client, sequence: 1, operation }));
        let mut written = Log::default();
        written.append(&[Entry { term: Term(1), payload }]);
        for (reply_arrives, broken) in [(false, vec![]), (true, vec![Invariant::Durability.name()])] {
            let (mut monitor, mut report) = (monitor(), MonitorReport::default());
            let retry = Fact::Deduplicated { client, late: false };
            for fact in [leader(1), appended(1, 1, 1), committed(1, 1), retry] {
                monitor.check_fact(N1, &fact, Some(&written), &mut report);
            }
            if reply_arrives {
                monitor.check_fact(client, &answered, None, &mut report);
            }
            monitor.on_started(N1, Some(&Log::default()), &mut report);
            let names: Vec<_> =
                report.all_violations().map(|(index, _)| Invariant::ALL[index].name).collect();
            assert_eq!(names, broken);
        }
    }

    /// A copy that no leader will ever read does not count as surviving.
    #[test]
    fn later_leaders_must_hold_an_acknowledged_entry() {
        let ok =
            Fact::Acknowledged { client: ActorId::client(1), entry: EntryId::new(1, 1), text: "milk".into() };
        let told = [(N1, leader(1), &[][..]), (N1, appended(1, 1, 1), &[1][..]), (N1, ok, &[1][..])];
        let with = [
            (N2, appended(1, 1, 1), &[1][..]),
            (N2, leader(2), &[1][..]),
            (N2, appended(2, 2, 2), &[1, 2][..]),
            (N2, committed(1, 2), &[1, 2][..]),
        ];
        assert!(violations_after(&[&told[..], &with].concat()).is_empty());
        let without =
            [(N2, leader(2), &[][..]), (N2, appended(1, 1, 2), &[2][..]), (N2, committed(1, 1), &[2][..])];
        assert_eq!(violations_after(&[&told[..], &without].concat()), [Invariant::Durability.name()]);
        let [led, added, ok] = told;
        let late = [&[led, added], &without[..], &[ok]].concat();
        assert_eq!(
            violations_after(&late),
            [Invariant::Durability.name()],
            "told ok once another has gone on without it"
        );
    }
}
