//! The leader's side of a replica. It orders writes, replicates them, and replies once a quorum has them and its lease is valid.

use super::durable::RangeDiskRecord;
use super::message::ClosedTimestamp;
use super::{ClientResponse, Context, Fact, Message, RangeId, Replica, RequestOrigin};
use crate::chain::message::ClientOperation;
use crate::chain::write_log::{LogEntry, WriteId};
use PendingClientReply::{ReadResult, WriteAck};
use sim::prelude::*;

/// The maximum number of [`ClosedTimestampCandidate`]s that a leader creates during one `closed_timestamp_lag` period, the time that each
/// waits before it is sent. A higher number lets the closed timestamp advance in smaller steps, which makes follower reads
/// fresher but uses more memory.
const MAX_CLOSED_TIMESTAMP_CANDIDATES: u64 = 16;

/// The leader's view of one follower's replication progress.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
struct FollowerProgress {
    acked_position: u64,
    /// The last log position sent to the follower. Some of those entries may have been lost.
    last_sent_position: u64,
    /// True if the follower's log is known to match the leader's up to `acked_position`.
    log_matches_leader: bool,
    /// True if the follower can reach a majority of the voters, and so could lead.
    can_reach_majority: bool,
    /// When the leader sent the latest message that this follower acknowledged, on the leader's clock, or `None` before
    /// the first acknowledgement. The leader's lease is counted from these times.
    acked_message_sent_at: Option<Time>,
    /// The send time of the follower's latest acknowledgement, on the follower's clock.
    follower_sent_ack_at: Time,
}

#[derive(Clone, Debug, Serialize)]
enum PendingClientReply {
    /// The client waits for an acknowledgement of its write, which is due once this log position is committed.
    WriteAck { write_position: u64 },
    /// The client waits for the committed value of `key`.
    ReadResult { key: Arc<str> },
}

/// A closed timestamp that the leader has prepared for its followers. It promises that the log up to `commit_position` has every
/// write acknowledged before the time in `closed_time_by_follower`. The leader starts sending it `closed_timestamp_lag` (a setting) after
/// `taken_at`.
#[derive(Clone, Debug, Serialize)]
struct ClosedTimestampCandidate {
    taken_at: Time,
    commit_position: u64,
    /// The closed timestamp for each follower: the send time of the last acknowledgement that the leader had from it when this
    /// candidate was created. Each time is on that follower's own clock, so it can compute its staleness without synchronised
    /// clocks.
    closed_time_by_follower: Vec<(ActorId, Time)>,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct LeaderState {
    elected_at: Time,
    /// The position of the last log entry when this leader was elected. An earlier leader may have acknowledged entries
    /// up to here, so this one replies to no client until they are committed.
    log_end_when_elected: u64,
    followers: SortedMap<ActorId, FollowerProgress>,
    pending_replies: Vec<(RequestOrigin, PendingClientReply)>,
    closed_timestamp_candidates: VecDeque<ClosedTimestampCandidate>,
    /// The node outside Europe to which the leader also sends the EU-only rows, in place of an unresponsive voter. It
    /// is `None` unless the `repair_abroad` pothole (an injected bug) has chosen one.
    silent_voter_replacement: Option<ActorId>,
}

impl Replica {
    pub(super) fn become_leader(&mut self, context: &mut Context<'_>) {
        let (elected_at, log_end_when_elected) = (context.monotonic_time(), self.log_end());
        self.leader_last_heard_at = elected_at;
        self.leader_state = Some(LeaderState { elected_at, log_end_when_elected, ..LeaderState::default() });
        self.record_role_in_trace(context);
        self.replicate_to_followers(true, context);
        self.commit_and_reply_to_clients(context);
    }

    /// Returns when the leader's lease expires, on its own clock; no other leader can be elected before then. Returns
    /// `None` if this replica is not the leader or no majority has acknowledged it yet.
    pub(super) fn lease_expires_at(&self, context: &Context<'_>) -> Option<Time> {
        let (leading, settings) = (self.leader_state.as_ref()?, context.settings());
        let last_acked = |voter| leading.followers.get(voter)?.acked_message_sent_at;
        let mut answered: Vec<_> = settings.voter_nodes(self.range).iter().filter_map(last_acked).collect();
        answered.sort_unstable_by(|one, other| other.cmp(one));
        // The leader itself counts towards the majority.
        answered.get(settings.majority_size(self.range) - 2).map(|at| *at + settings.lease_duration())
    }

    /// Returns true if this replica leads and may reply to clients: it has committed every entry from earlier leaders, and its
    /// lease is valid. The injected bug `promote_unfenced` skips the lease check.
    pub fn can_serve_requests(&self, context: &Context<'_>) -> bool {
        self.leader_state.as_ref().is_some_and(|leading| self.commit_position >= leading.log_end_when_elected)
            && (context.settings().potholes.promote_unfenced
                || self.lease_expires_at(context).is_some_and(|until| context.monotonic_time() < until))
    }

    /// Returns true if this replica leads and its lease has run out. Returns false if it has not had a lease yet. Always returns
    /// false with the injected bug `promote_unfenced`, which ignores leases.
    pub fn has_lease_expired(&self, context: &Context<'_>) -> bool {
        self.lease_expires_at(context).is_some_and(|until| context.monotonic_time() >= until)
            && !context.settings().potholes.promote_unfenced
    }

    /// Returns true if the lease has been expired for a whole election timeout. The leader must then step down, because voters
    /// that still receive its heartbeats would never elect another leader.
    fn should_step_down(&self, context: &Context<'_>) -> bool {
        let (settings, Some(leading)) = (context.settings(), &self.leader_state) else { return false };
        let over = self.lease_expires_at(context).unwrap_or(leading.elected_at + settings.lease_duration());
        context.monotonic_time() >= over + settings.election_timeout && !settings.potholes.promote_unfenced
    }

    pub(super) fn on_heartbeat_timer_as_leader(&mut self, context: &mut Context<'_>) {
        if self.should_step_down(context) {
            context.rule("heartbeat", || "steps down, because no majority has renewed its lease for an election timeout since it expired".to_owned());
            return self.step_down_to_follower(context);
        }
        self.update_closed_timestamp_candidates(context);
        self.inject_repair_abroad_bug(context);
        self.replicate_to_followers(true, context);
        self.try_transfer_leadership_to_home_region(context);
    }

    // --- requests ---

    pub fn on_client_request(
        &mut self,
        origin: RequestOrigin,
        operation: &ClientOperation,
        context: &mut Context<'_>,
    ) {
        use ClientOperation::{Get, Put};
        let RequestOrigin { client, number, .. } = origin;
        let reply = match (operation, self.log().last_request_id_with_position(client)) {
            (Get { key }, _) => ReadResult { key: Arc::clone(key) },
            (Put { .. }, Some((newest, _))) if newest > number => {
                return context.rule("write", || {
                    format!("ignores an old request, because {client} has since sent request {newest}")
                });
            }
            (Put { .. }, Some((newest, position))) if newest == number => {
                context.report_fact(Fact::DuplicateDetected { client, number });
                WriteAck { write_position: position }
            }
            (Put { key, value }, _) => {
                let id = WriteId { place: self.log_end() + 1, config: self.epoch() };
                let (key, value) = (Arc::clone(key), Arc::clone(value));
                self.append_write(LogEntry { id, client, number, key, value }, context);
                WriteAck { write_position: id.place }
            }
        };
        let Some(leading) = &mut self.leader_state else { return };
        leading.pending_replies.retain(|(other, _)| other.client != client);
        leading.pending_replies.push((origin, reply));
        if self.has_lease_expired(context) {
            context.report_fact(Fact::NoLease { rows: self.range });
            context.rule("commit", || {
                format!("withholds its reply to {client}, because a majority has not renewed its lease")
            });
        }
        self.commit_and_reply_to_clients(context);
    }

    fn append_write(&mut self, entry: LogEntry, context: &mut Context<'_>) {
        let (id, key, text) = (entry.id, Arc::clone(&entry.key), Arc::clone(&entry.value));
        let is_new = self.log().value_as_of(&key, self.log_end()).is_none();
        context.report_fact(Fact::Appended { id, key: Arc::clone(&key), text, from: None });
        self.apply_and_persist(RangeDiskRecord::Take([entry].into()), context);
        self.replicate_to_followers(false, context);
        let range = self.range.display_name();
        let position = id.place;
        context.rule("write", || format!("sends write {position} to the other replicas of the {range} rows"));
        if is_new && self.range == RangeId::EuOnly && context.settings().potholes.keys_in_global_metadata {
            context.rule("write", || {
                format!("sends the new key “{key}” to the metadata on every node, although it is EU-only")
            });
            context.concerns(&key);
            for node in (1..=context.node_count()).map(ActorId::node) {
                self.send_after_sync(node, Message::Metadata { key: Arc::clone(&key) }, context);
            }
        }
    }

    /// On the leader, advances the commit position to the last entry that a majority of the voters has on disk (or the
    /// leader alone, if it waits for no replica). Then sends the client replies that are due and compacts the log.
    pub(super) fn commit_and_reply_to_clients(&mut self, context: &mut Context<'_>) {
        let Some(leading) = &self.leader_state else { return };
        let settings = context.settings();
        let stored_by = |voter: &ActorId| match leading.followers.get(voter) {
            _ if *voter == context.me() => self.durable_log_position,
            Some(known) if known.log_matches_leader => known.acked_position,
            _ => 0,
        };
        let position = if settings.acks_without_replication(self.range) {
            self.durable_log_position
        } else {
            let mut positions: Vec<u64> = settings.voter_nodes(self.range).iter().map(stored_by).collect();
            positions.sort_unstable_by(|one, other| other.cmp(one));
            positions[settings.majority_size(self.range) - 1]
        };
        self.commit_position = self.commit_position.max(position);
        self.send_due_client_replies(context);
        self.compact_log(context);
    }

    fn send_due_client_replies(&mut self, context: &mut Context<'_>) {
        if !self.can_serve_requests(context) {
            return;
        }
        let (rows, epoch, committed) = (self.range, self.epoch(), self.commit_position);
        self.closed_timestamp = Some(ClosedTimestamp { place: committed, since: context.monotonic_time() });
        let Some(leading) = &mut self.leader_state else { return };
        let is_due = |wants: &_| !matches!(*wants, WriteAck { write_position } if write_position > committed);
        let due: Vec<_> = leading.pending_replies.extract_if(.., |(_, wants)| is_due(&*wants)).collect();
        for (origin, wants) in due {
            let answer = match wants {
                ReadResult { key } => {
                    if context.settings().potholes.promote_unfenced
                        && self
                            .lease_expires_at(context)
                            .is_none_or(|until| until <= context.monotonic_time())
                    {
                        context.rule("commit", || { let client = origin.client;
format!("serves {client}'s read as the leader of epoch {epoch}, although it has no valid lease") });
                        context.concerns(&(origin.client, &key));
                    }
                    ClientResponse::Found(self.log().value_as_of(&key, committed).cloned())
                }
                WriteAck { write_position: place } => {
                    context.report_fact(Fact::Acknowledged { rows, epoch, client: origin.client });
                    let is_alone = context.settings().acks_without_replication(rows);
                    let unfenced = context.settings().potholes.promote_unfenced;
                    context.rule("commit", || {
                        let holder = if is_alone { "its own disk" } else { "a majority of the voters" };
                        let rest = if unfenced {
                            ", without waiting for a majority or checking its lease"
                        } else {
                            " and its lease is valid"
                        };
                        format!("replies to {}, because {holder} has write {place}{rest}", origin.client)
                    });
                    let id = self.log().write_id_at(place).unwrap_or(WriteId { place, config: epoch });
                    context.concerns(&(origin.client, id));
                    ClientResponse::Done { id }
                }
            };
            reply_via_gateway(origin, answer, context);
        }
    }

    /// Compacts the committed entries that every follower has. A follower that lags too far is not waited for, and gets a
    /// snapshot.
    fn compact_log(&mut self, context: &mut Context<'_>) {
        let Some(leading) = &self.leader_state else { return };
        let needed = leading.followers.values().map(|known| known.acked_position).min().unwrap_or_default();
        let Some(upto) = self.log().compaction_point(self.commit_position, needed) else { return };
        self.apply_and_persist(RangeDiskRecord::Fold(upto), context);
    }

    // --- replication ---

    fn replicate_to_followers(&mut self, resend_unacked: bool, context: &mut Context<'_>) {
        let (me, mut copies) = (context.me(), context.settings().replica_nodes(self.range));
        copies.extend(self.leader_state.as_ref().and_then(|leading| leading.silent_voter_replacement));
        for follower in copies.into_iter().filter(|follower| *follower != me) {
            self.send_log_entries_to(follower, resend_unacked, context);
        }
    }

    /// Sends `follower` the log entries not yet sent or, if `resend_unacked` is set, all that it has not acknowledged.
    /// Sends a snapshot instead if those entries were compacted. A follower that has never responded gets no entries,
    /// only a heartbeat, whose response says where its log ends.
    fn send_log_entries_to(&mut self, follower: ActorId, resend_unacked: bool, context: &mut Context<'_>) {
        let (rows, epoch, committed) = (self.range, self.epoch(), self.commit_position);
        let sent = context.monotonic_time();
        let lag = context.settings().closed_timestamp_lag;
        let last = self.log().last_write_id();
        let Some(leading) = &mut self.leader_state else { return };
        let oldest = leading.closed_timestamp_candidates.front().filter(|it| it.taken_at + lag <= sent);
        let closed = oldest.and_then(|candidate| {
            let (_, since) = candidate.closed_time_by_follower.iter().find(|(node, _)| *node == follower)?;
            Some(ClosedTimestamp { place: candidate.commit_position, since: *since })
        });
        let known = leading.followers.get_mut(&follower).map(|known| {
            let already_sent = std::mem::replace(&mut known.last_sent_position, last.place);
            if resend_unacked { known.acked_position } else { already_sent.max(known.acked_position) }
        });
        let after = known.and_then(|position| self.log().write_id_at(position)).unwrap_or(last);
        let message = match self.log().entries_after(after.place) {
            Some(updates) => Message::Updates { rows, epoch, after, updates, committed, sent, closed },
            None => self.build_snapshot_message(sent),
        };
        self.send_after_sync(follower, message, context);
    }

    fn build_snapshot_message(&self, sent_at: Time) -> Message {
        let (rows, epoch, committed) = (self.range, self.epoch(), self.commit_position);
        Message::Snapshot { rows, epoch, history: Arc::new(self.log().clone()), committed, sent: sent_at }
    }

    #[expect(clippy::too_many_arguments, reason = "what the message has")]
    pub fn on_follower_ack(
        &mut self,
        from: ActorId,
        epoch: u64,
        last_write: WriteId,
        is_log_matched: bool,
        requests_missing: bool,
        can_reach_majority: bool,
        echoed_sent_at: Time,
        ack_sent_at: Time,
        context: &mut Context<'_>,
    ) {
        if epoch != self.epoch() || !self.is_leader() {
            return;
        }
        let logs_match = self.log().write_id_at(last_write.place) == Some(last_write);
        let Some(leading) = &mut self.leader_state else { return };
        let known = leading.followers.entry(from).or_default();
        known.acked_message_sent_at = known.acked_message_sent_at.max(Some(echoed_sent_at));
        if known.follower_sent_ack_at <= ack_sent_at {
            (known.follower_sent_ack_at, known.can_reach_majority) = (ack_sent_at, can_reach_majority);
        }
        if logs_match {
            // A follower that requests entries has nothing beyond `last_write`, whatever it reported before: its disk may have been
            // replaced.
            known.acked_position =
                if requests_missing { last_write.place } else { known.acked_position.max(last_write.place) };
            known.log_matches_leader |= is_log_matched;
            if requests_missing || !is_log_matched {
                self.send_log_entries_to(from, true, context);
            }
        } else {
            context.rule("replicate", || {
                format!("sends {from} a snapshot, because their logs differ at write {}", last_write.place)
            });
            self.send_after_sync(from, self.build_snapshot_message(context.monotonic_time()), context);
        }
        self.commit_and_reply_to_clients(context);
    }

    /// Adds a [`ClosedTimestampCandidate`] for the current commit position, and drops obsolete ones. It adds one only if the
    /// leader may serve requests, and at most [`MAX_CLOSED_TIMESTAMP_CANDIDATES`] per `closed_timestamp_lag` period. A candidate is ready
    /// to send once it is `closed_timestamp_lag` old, and only the newest ready one is kept.
    fn update_closed_timestamp_candidates(&mut self, context: &mut Context<'_>) {
        let now = context.monotonic_time();
        let lag = context.settings().closed_timestamp_lag;
        let (has_lease, commit_position) = (self.can_serve_requests(context), self.commit_position);
        let Some(leading) = &mut self.leader_state else { return };
        let candidates = &mut leading.closed_timestamp_candidates;
        let interval = Span(lag.0 / MAX_CLOSED_TIMESTAMP_CANDIDATES);
        if has_lease && candidates.back().is_none_or(|last| last.taken_at + interval <= now) {
            let closed_time_by_follower =
                leading.followers.iter().map(|(node, known)| (*node, known.follower_sent_ack_at)).collect();
            let candidate =
                ClosedTimestampCandidate { taken_at: now, commit_position, closed_time_by_follower };
            candidates.push_back(candidate);
        }
        while candidates.get(1).is_some_and(|next| next.taken_at + lag <= now) {
            candidates.pop_front();
        }
    }

    /// Hands leadership to a voter in the range's home region, once this replica has led from another region for two election
    /// timeouts. Does nothing unless such a voter has responded recently, can reach a majority and has every committed write. The
    /// voter may lack uncommitted writes, because under load some are always in flight.
    fn try_transfer_leadership_to_home_region(&mut self, context: &mut Context<'_>) {
        let (now, settings, needed) = (context.monotonic_time(), context.settings(), self.commit_position);
        let election_timeout = settings.election_timeout;
        let voters = settings.voter_nodes(self.range);
        let Some(leading) = &self.leader_state else { return };
        if self.is_in_home_region(context.me()) || now < leading.elected_at + election_timeout * 2 {
            return;
        }
        let is_recent = |at: Time| now.since(at) < Span(election_timeout.0 / 2);
        let is_ready = |it: &FollowerProgress| {
            let is_up_to_date = it.log_matches_leader && it.acked_position >= needed;
            it.can_reach_majority && is_up_to_date && it.acked_message_sent_at.is_some_and(is_recent)
        };
        let mut at_home = voters.iter().copied().filter(|node| self.is_in_home_region(*node));
        let Some(node) = at_home.find(|id| leading.followers.get(id).is_some_and(is_ready)) else { return };
        context.report_fact(Fact::HandsOver { rows: self.range, node });
        context.rule("transfer", || format!("steps down for {node}, which is in the home region and has every write up to the commit position, {needed}"));
        self.send_after_sync(node, Message::TakeOver { rows: self.range, epoch: self.epoch() }, context);
        self.leader_last_heard_at = now;
        self.step_down_to_follower(context);
    }

    /// Injects the `repair_abroad` bug, if it is on: when a voter for the EU-only rows has not responded for an
    /// election timeout, their leader starts replicating them to n4, in the US west region, which breaks data
    /// residency. Every European node already has a replica, so no compliant replacement exists.
    fn inject_repair_abroad_bug(&mut self, context: &mut Context<'_>) {
        let (now, settings, me) = (context.monotonic_time(), context.settings(), context.me());
        let election_timeout = settings.election_timeout;
        let voters = settings.voter_nodes(self.range);
        if self.range != RangeId::EuOnly || !settings.potholes.repair_abroad {
            return;
        }
        let Some(leading) = &mut self.leader_state else { return };
        let is_silent = |voter: &&ActorId| {
            let answered = leading.followers.get(voter).and_then(|known| known.acked_message_sent_at);
            **voter != me && now.since(answered.unwrap_or(leading.elected_at)) > election_timeout
        };
        let missing = voters.iter().find(is_silent).copied();
        let (Some(missing), None) = (missing, leading.silent_voter_replacement) else { return };
        let node = *leading.silent_voter_replacement.insert(ActorId::node(4));
        context.report_fact(Fact::Repairs { rows: self.range, node, missing });
        context.rule("heartbeat", || format!("picks {node} without checking its region, because {missing} has been silent for more than {election_timeout}"));
        context.concerns(&node);
    }
}

/// Sends `answer` to the client in `origin`: through the node that the client first contacted (its gateway) if that
/// node forwarded the request here, and directly otherwise.
pub(super) fn reply_via_gateway(origin: RequestOrigin, answer: ClientResponse, context: &mut Context<'_>) {
    let node = context.me();
    let to = origin.through.filter(|through| *through != node).unwrap_or(origin.client);
    context.send(to, Message::Reply { asker: origin, answer, node });
}
