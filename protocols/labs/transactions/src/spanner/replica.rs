//! A replica: follows a leader, stores its log records, and runs for election when the leader is silent.
//!
//! # Leases (sections 2.1 and 4.1.1, and the paper's appendix)
//!
//! By acknowledging an append, a replica grants the leader a lease vote. The leader measures the lease from
//! `TT.now().earliest` before its request, and the replica from `TT.now().latest` at its response, so the
//! vote always expires at the leader first. A leader assigns no timestamp beyond the votes of a majority, and
//! its successor can collect a majority only after those have expired. The successor's timestamps are
//! therefore all later, even if it never learns the earlier ones.

use super::leader::Leader;
use super::replica_core::PendingRead;
use super::{Ballot, Context, DiskRecord, DurableState, Event, Fact, LogRecord, Message, Timer};
use super::{ReplicaCore, truetime_now};
use clocks::truetime::TrueTime;
use sim::prelude::*;

/// A replica's role in its Paxos group.
#[derive(Clone, Debug, Serialize)]
pub enum Role {
    Follows,
    /// A candidate in an election.
    Stands(Candidacy),
    /// The group's leader.
    Leads(Box<Leader>),
}

#[derive(Clone, Debug, Serialize)]
pub struct Candidacy {
    ballot: Ballot,
    /// Whether the candidate has won and adopted the most up-to-date log. It leads once that log is durable.
    has_won_election: bool,
    votes: SortedMap<ActorId, ReportedLogSuffix>,
}

/// The part of a voter's log that it sent with its vote. It omits the prefix that the candidate already knows to be committed.
#[derive(Clone, Debug, Serialize)]
struct ReportedLogSuffix {
    accepted_ballot: Ballot,
    record_count: u64,
    /// The index of the first record in `records`.
    first_index: u64,
    records: Arc<[LogRecord]>,
}

impl ReportedLogSuffix {
    /// A key that orders logs by ballot and then by length. The greatest log in a majority holds every chosen
    /// record.
    fn log_recency_key(&self) -> (Ballot, u64) {
        (self.accepted_ballot, self.record_count)
    }
}

#[derive(Clone, Debug, Serialize)]
pub struct Replica {
    /// The index of this replica's group, starting at 0.
    pub group: u16,
    core: ReplicaCore,
    role: Role,
    /// When the lease vote granted to the current leader expires. Until then, the replica votes for no other
    /// candidate.
    lease_vote_expiry: Option<Time>,
    /// The highest `Ballot::round` that this replica has seen. Its next election uses a higher round.
    highest_round_seen: u64,
}

impl Replica {
    /// Starts or recovers a replica from its disk.
    pub fn start(disk: &DurableState, recovery: RecoveryInfo, context: &mut Context<'_>) -> Self {
        context.assert_or_abort(!recovery.corrupt, || "a log record is corrupt".to_owned());
        let (groups, me) = (context.settings().group_layout(), context.me());
        let is_restart = recovery.starts > 0;
        // Lease votes and assigned timestamps are not persisted, so after a restart wait until any of them
        // has certainly expired.
        let lease_vote_expiry = is_restart.then(|| truetime_now(context).latest + context.settings().lease);
        let group = groups.group_of_node(me);
        context.report_fact(Fact::Replica { group });
        let core = ReplicaCore::new(disk);
        let replica = Self { group, core, role: Role::Follows, lease_vote_expiry, highest_round_seen: 0 };
        if groups.index_in_group(me) == 0 && !is_restart {
            context.set_timer(Timer::Election, Span::ZERO);
        } else {
            replica.reset_election_timer(context);
        }
        replica
    }

    pub fn core(&self) -> &ReplicaCore {
        &self.core
    }

    pub fn as_leader(&self) -> Option<&Leader> {
        if let Role::Leads(leader) = &self.role { Some(leader) } else { None }
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message } => self.on_message(from, message, context),
            Event::Timer(Timer::Election) => self.on_election_timeout(context),
            Event::Timer(Timer::Heartbeat) => self.send_heartbeat(context),
            Event::Synced(sync) => {
                self.core.unsynced.on_synced(sync);
                let is_durable = self.core.unsynced.pending_sync().is_none();
                match &mut self.role {
                    Role::Stands(it) if it.has_won_election && is_durable => self.become_leader(context),
                    Role::Leads(leader) => leader.on_synced(sync, context.me()),
                    _ => {}
                }
            }
            Event::Timer(Timer::CommitWait) if let Role::Leads(it) = &mut self.role => {
                it.on_timestamp_wait_timer()
            }
            _ => {}
        }
        if let Role::Leads(leader) = &mut self.role {
            leader.perform_pending_leader_work(&mut self.core, context);
        }
    }

    fn on_message(&mut self, from: ActorId, message: Message, context: &mut Context<'_>) {
        match message {
            Message::RequestVote { ballot, holds, from: index } => {
                self.on_vote_request(from, ballot, holds, index, context)
            }
            Message::Vote { ballot, accepted: accepted_ballot, length: record_count, records } => {
                let first_index = record_count - records.len() as u64;
                let log = ReportedLogSuffix { accepted_ballot, record_count, first_index, records };
                self.on_vote(from, ballot, log, context);
            }
            Message::LeaseActive { until } => self.on_lease_vote_refusal(until, context),
            Message::StaleBallot { promised, accepted } => self.on_stale_ballot(promised, accepted, context),
            Message::Append { ballot, from: first_index, records, chosen, safe, sent } => {
                if ballot < self.core.disk.promised {
                    return self.reject_stale_ballot(from, self.core.disk.promised, context);
                }
                self.on_append(from, ballot, first_index, &records, sent, context);
                if self.core.disk.accepted == ballot && chosen <= self.core.disk.log.len() {
                    self.core.apply_chosen_records(chosen, false, context);
                    self.core.safe = self.core.safe.max(safe);
                    self.core.serve_reads_within_safe_time(context);
                }
            }
            Message::Ack { ballot, length, sent, .. } => {
                let Some(leader) = self.as_leader_in_ballot(ballot) else { return };
                leader.on_append_ack(from, length, sent, context);
            }
            Message::CatchUp { ballot, from: first_index } => {
                let Some(leader) = self.as_leader_in_ballot(ballot) else { return };
                leader.on_missing_records(from, first_index);
            }
            Message::SnapshotRead { number, at, accounts } => {
                if let Some(leader) = self.as_leader() {
                    context.rule("lead", || {
let (ballot, until) = (self.core.disk.accepted, leader.lease_expiry());
format!("handles {from}'s read as the leader of ballot {ballot}, with a lease until {until}") });
                }
                self.core.serve_or_queue_read(PendingRead { client: from, number, at, accounts }, context);
            }
            Message::Reply { .. } => {}
            request => match &mut self.role {
                Role::Leads(leader) => leader.on_transaction_message(request, &mut self.core, context),
                _ => self.forward_to_leader(from, request, context),
            },
        }
    }

    fn as_leader_in_ballot(&mut self, ballot: Ballot) -> Option<&mut Leader> {
        let Role::Leads(leader) = &mut self.role else { return None };
        (self.core.disk.accepted == ballot).then_some(leader)
    }

    /// Forwards a request to the replica that this one believes to be the leader. A request that another replica of the group has
    /// already forwarded is dropped, because replicas that disagree about the leader could pass it around forever.
    fn forward_to_leader(&self, from: ActorId, message: Message, context: &mut Context<'_>) {
        let (groups, me) = (context.settings().group_layout(), context.me());
        let was_forwarded = from.is_node() && groups.group_of_node(from) == groups.group_of_node(me);
        let leader = self.core.disk.accepted.leader().filter(|leader| *leader != me);
        if let Some(leader) = leader.filter(|_| !was_forwarded) {
            context.send(leader, message);
        }
    }

    // --- leader election ---

    /// How much longer this replica is bound by its promise to vote for no other leader (its lease vote). Returns `None` if it is
    /// free to vote.
    fn lease_vote_remaining(&self, context: &Context<'_>) -> Option<Span> {
        let expiry = self.lease_vote_expiry.filter(|_| !context.settings().potholes.old_lease_ignored)?;
        TrueTime::remaining_commit_wait(truetime_now(context), expiry, 0)
    }

    /// Resets the election timer to a random timeout of 4 to 8 heartbeat intervals.
    fn reset_election_timer(&self, context: &mut Context<'_>) {
        let beat = context.settings().heartbeat;
        let jitter = Span(context.new_rng().random_below(beat.0 * 4));
        context.set_timer(Timer::Election, beat * 4 + jitter);
    }

    fn on_election_timeout(&mut self, context: &mut Context<'_>) {
        match self.lease_vote_remaining(context) {
            _ if self.as_leader().is_some() => {}
            Some(left) => {
                let jitter = Span(context.new_rng().random_below(context.settings().heartbeat.0));
                context.set_timer(Timer::Election, left + jitter);
            }
            None => self.start_election(None, context),
        }
    }

    /// Becomes a candidate and requests votes in a new ballot. `held_ballot` is this replica's current ballot if it is already
    /// the leader. The candidate promises the new ballot only after winning, so that failed elections during a partition do not
    /// make it reject the real leader later.
    fn start_election(&mut self, held_ballot: Option<Ballot>, context: &mut Context<'_>) {
        let (groups, me, disk) = (context.settings().group_layout(), context.me(), &self.core.disk);
        self.highest_round_seen = self.highest_round_seen.max(disk.promised.round) + 1;
        let (ballot, from) = (Ballot::new(self.highest_round_seen, me), disk.applied);
        context.report_fact(Fact::Candidate { group: groups.group_of_node(me), ballot });
        let lease = self.lease_vote_expiry.filter(|until| !truetime_now(context).is_definitely_after(*until));
        context.rule("elect", || match held_ballot {
None if let Some(until) = lease => format!("hears from no leader and asks for votes in ballot {ballot}, although a lease that it granted can \
                 last until {until}"),
            None => format!("asks for votes in ballot {ballot}, because it has not heard from a leader"),
            Some(old) => format!(
                "moves from ballot {old} to ballot {ballot}, because a replica has promised a higher ballot"
            ),
        });
        self.role = Role::Stands(Candidacy { ballot, has_won_election: false, votes: SortedMap::new() });
        let others = groups.members(groups.group_of_node(me)).filter(|other| *other != me);
        context.broadcast(others, &Message::RequestVote { ballot, holds: held_ballot, from });
        self.reset_election_timer(context);
        self.count_votes(context);
    }

    fn on_vote_request(
        &mut self,
        from: ActorId,
        ballot: Ballot,
        held_ballot: Option<Ballot>,
        first_index: u64,
        context: &mut Context<'_>,
    ) {
        self.highest_round_seen = self.highest_round_seen.max(ballot.round);
        let promised = match &self.role {
            Role::Stands(candidacy) => self.core.disk.promised.max(candidacy.ballot),
            _ => self.core.disk.promised,
        };
        if ballot < promised {
            context
                .rule("vote", || format!("refuses ballot {ballot}, which is lower than ballot {promised}"));
            return self.reject_stale_ballot(from, promised, context);
        }
        if ballot > promised {
            // The current leader may move to a higher ballot at any time, because its timestamps keep
            // increasing.
            let is_its_own = held_ballot == Some(self.core.disk.accepted);
            let is_bound = !is_its_own && self.lease_vote_remaining(context).is_some();
            if let Some(until) = self.lease_vote_expiry.filter(|_| is_bound) {
                context.rule("vote", || {
                    format!(
                        "refuses to vote for {from}, because the lease that it granted lasts until {until}"
                    )
                });
                return context.send(from, Message::LeaseActive { until });
            }
            let clock = truetime_now(context);
            context.rule("vote", || match self.lease_vote_expiry.filter(|until| !is_its_own && !clock.is_definitely_after(*until)) {
                Some(until) => format!("votes for {from} in ballot {ballot}, although the lease that it granted lasts until {until}"),
                None => format!("votes for {from} in ballot {ballot}, because no lease binds it to another leader"),
            });
            self.core.persist(DiskRecord::Promise(ballot), context);
            self.step_down(context);
        }
        let disk = &self.core.disk;
        let (accepted, length, records) = (disk.accepted, disk.log.len(), disk.records_from(first_index));
        let vote = Message::Vote { ballot, accepted, length, records };
        self.core.unsynced.send_after_sync(from, vote, context);
    }

    fn reject_stale_ballot(&self, from: ActorId, promised: Ballot, context: &mut Context<'_>) {
        let accepted = self.core.disk.accepted;
        self.core.unsynced.send_after_sync(from, Message::StaleBallot { promised, accepted }, context);
    }

    fn step_down(&mut self, context: &mut Context<'_>) {
        if !matches!(self.role, Role::Follows) {
            self.role = Role::Follows;
            context.cancel_timer(Timer::Heartbeat);
            context.cancel_timer(Timer::CommitWait);
            context.report_fact(Fact::Replica { group: self.group });
        }
        self.reset_election_timer(context);
    }

    fn on_vote(&mut self, from: ActorId, ballot: Ballot, log: ReportedLogSuffix, context: &mut Context<'_>) {
        let Role::Stands(candidacy) = &mut self.role else { return };
        if candidacy.ballot != ballot {
            return;
        }
        // The vote may answer a request from before a restart, when this replica's commit index
        // was higher.
        if log.first_index > self.core.disk.applied {
            return context.rule("elect", || {
                format!(
                    "ignores a vote whose log starts at index {}, because that would leave a gap in its own log",
                    log.first_index
                )
            });
        }
        candidacy.votes.insert(from, log);
        self.count_votes(context);
    }

    /// Wins the election if the candidate has votes from a majority, including itself. It then adopts the most up-to-date log
    /// among them, which contains every record that may have been committed.
    fn count_votes(&mut self, context: &mut Context<'_>) {
        let majority = context.settings().group_layout().majority_size();
        let Role::Stands(candidacy) = &mut self.role else { return };
        if candidacy.has_won_election || candidacy.votes.len() + 1 < majority {
            return;
        }
        candidacy.has_won_election = true;
        context.rule("elect", || {
            let voters = join_as_prose_list(
                candidacy.votes.keys().map(ToString::to_string).chain(["itself".to_owned()]),
            );
            let previous =
                self.core.disk.accepted.leader().filter(|it| Some(*it) != candidacy.ballot.leader());
            let takeover = previous.map_or(String::new(), |it| format!(" and takes over from {it}"));
            format!(
                "wins ballot {}{takeover}, because it has the votes of {voters} and needs {majority}",
                candidacy.ballot
            )
        });
        let (ballot, disk) = (candidacy.ballot, &self.core.disk);
        let best = candidacy.votes.values().max_by_key(|voted| voted.log_recency_key());
        let newer = best.filter(|voted| voted.log_recency_key() > (disk.accepted, disk.log.len()));
        let (from, records) =
            newer.map_or((disk.log.len(), [].into()), |it| (it.first_index, it.records.clone()));
        self.core.persist(DiskRecord::Append { ballot, from, records }, context);
    }

    fn become_leader(&mut self, context: &mut Context<'_>) {
        context.cancel_timer(Timer::Election);
        self.role = Role::Leads(Box::new(Leader::from_election_win(&mut self.core, context)));
        self.send_heartbeat(context);
    }

    /// If this replica is the leader, sends a heartbeat to renew its lease. The leader counts towards the majority, so it first
    /// extends its own promise to vote for no other candidate.
    fn send_heartbeat(&mut self, context: &mut Context<'_>) {
        let Role::Leads(leader) = &mut self.role else { return };
        self.lease_vote_expiry = Some(truetime_now(context).latest + context.settings().lease);
        leader.send_heartbeat(&self.core, context);
        context.set_timer(Timer::Heartbeat, context.settings().heartbeat);
    }

    /// Handles a voter's refusal on the grounds that the lease it granted to another leader lasts until `until`. The candidate
    /// gives up this election, and schedules the next for shortly after that time.
    fn on_lease_vote_refusal(&mut self, until: Time, context: &mut Context<'_>) {
        let Role::Stands(Candidacy { has_won_election: false, .. }) = self.role else { return };
        self.step_down(context);
        let left = TrueTime::remaining_commit_wait(truetime_now(context), until, 0).unwrap_or_default();
        let jitter = Span(context.new_rng().random_below(context.settings().heartbeat.0 * 2));
        context.set_timer(Timer::Election, left + jitter);
    }

    /// Handles a rejection from a replica that has promised the higher ballot `promised`. A leader steps down if `accepted` shows
    /// that the replica has accepted a newer leader's log, and otherwise runs for a still higher ballot. A candidate steps down.
    fn on_stale_ballot(&mut self, promised: Ballot, accepted: Ballot, context: &mut Context<'_>) {
        self.highest_round_seen = self.highest_round_seen.max(promised.round);
        let own = self.core.disk.accepted;
        match &self.role {
            Role::Leads(_) if promised > own && accepted <= own => self.start_election(Some(own), context),
            Role::Leads(_) if promised > own => self.step_down(context),
            Role::Stands(candidacy) if promised > candidacy.ballot => self.step_down(context),
            _ => {}
        }
    }

    // --- log replication ---

    fn on_append(
        &mut self,
        leader: ActorId,
        ballot: Ballot,
        first_index: u64,
        records: &[LogRecord],
        sent: Time,
        context: &mut Context<'_>,
    ) {
        let disk = &self.core.disk;
        let is_new = disk.accepted != ballot;
        // Of a log from another ballot, only the chosen prefix is certain to match.
        let known = if is_new { disk.applied } else { disk.log.len() };
        self.step_down(context);
        let Some(skip) = known.checked_sub(first_index) else {
            return context.send(leader, Message::CatchUp { ballot, from: known });
        };
        let records = records.get(usize::try_from(skip).unwrap_or(usize::MAX)..).unwrap_or_default();
        let idle = !is_new && records.is_empty();
        if is_new {
            context.report_fact(Fact::Follows { leader });
        }
        if !idle {
            context.rule("replicate", || {
                let records = pluralize(records.len() as u64, "log record");
                format!("stores {records} from leader {leader}, and extends its lease")
            });
            self.core.persist(DiskRecord::Append { ballot, from: known, records: records.into() }, context);
        }
        self.lease_vote_expiry = Some(truetime_now(context).latest + context.settings().lease);
        let length = self.core.disk.log.len();
        self.core.unsynced.send_after_sync(leader, Message::Ack { ballot, length, sent, idle }, context);
    }
}
