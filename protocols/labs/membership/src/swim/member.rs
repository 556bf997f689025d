//! A member's state and event dispatch. A member probes others, gossips the results, refutes suspicions and runs clients' jobs.

use super::heartbeat_detector::HeartbeatHistory;
use super::member_status::MembershipEntry;
use super::message::ProbeId;
use super::{Context, Durable, Event, Fact, MemberStatus, Message, Timer};
use sim::prelude::*;

/// The probe of the current protocol period.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub(super) struct ProbeAttempt {
    pub(super) target: ActorId,
    pub(super) probe_number: u64,
    pub(super) is_acknowledged: bool,
}

impl ProbeAttempt {
    pub(super) fn new(target: ActorId, probe_number: u64) -> Self {
        Self { target, probe_number, is_acknowledged: false }
    }
}

/// An action that a member may have to postpone until a disk write is durable.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub(super) enum DeferredAction {
    /// Adopt a higher incarnation number, which no other member may see before it is durable.
    RaiseOwnIncarnation(u64),
    /// Acknowledge a ping.
    SendAck { to: ActorId, probe: ProbeId },
    /// Reply to a reconnection attempt from a member that considers this one dead.
    ReplyToReconnect { to: ActorId },
    /// Send this period's heartbeat to the other members.
    SendHeartbeats,
    /// Respond to a client's request, now that the disk write for it is durable.
    FinishJob { client: ActorId, request_number: u64 },
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct Member {
    /// The incarnation number that this member uses in its messages. A higher number takes its place only once that number is
    /// durable.
    pub(super) incarnation: u64,
    /// A higher incarnation number that is not yet durable.
    pub(super) pending_incarnation: Option<u64>,
    pub(super) membership: SortedMap<ActorId, MembershipEntry>,
    pub(super) heartbeat_histories: SortedMap<ActorId, HeartbeatHistory>,
    /// The members that remain to be probed in the current pass over the membership list. The next target is at the end.
    pub(super) probe_order: Vec<ActorId>,
    pub(super) current_probe: Option<ProbeAttempt>,
    pub(super) last_probe_number: u64,
    /// The member, considered dead, to which this member last sent a reconnection attempt. The next attempt goes to the following
    /// dead member in ID order.
    pub(super) last_reconnect_target: Option<ActorId>,
    /// The gossip queue. It maps each member whose status recently changed to the number of outgoing messages that will still
    /// carry that status.
    pub(super) gossip_sends_left_by_member: SortedMap<ActorId, u32>,
    /// The number of protocol periods that have ended while this member was running.
    pub(super) completed_periods: u64,
    /// When the period timer is due, on the local monotonic clock.
    pub(super) period_ends_at: Time,
    pub(super) ping_deadline: Time,
    pub(super) deferred_actions: VecDeque<(SyncId, DeferredAction)>,
}

impl Member {
    pub fn start(durable: &Durable, recovery: RecoveryInfo, context: &mut Context<'_>) -> Self {
        let (settings, me, now) = (context.settings(), context.me(), context.monotonic_time());
        let (period, forgets) = (settings.period, settings.potholes.reset_incarnation);
        let others = settings.member_ids().filter(|other| *other != me);
        let incarnation = if forgets { 0 } else { durable.number };
        let mut member = Self {
            incarnation,
            membership: others.clone().map(|other| (other, MembershipEntry::new(other))).collect(),
            heartbeat_histories: others.map(|other| (other, HeartbeatHistory::new(now))).collect(),
            last_probe_number: recovery.first_request_number(),
            period_ends_at: now,
            ping_deadline: now,
            ..Self::default()
        };
        context.report_fact(Fact::Begins { number: incarnation + 1 });
        context.rule("start", || {
            let (own, stored) = (incarnation + 1, durable.number);
            let relation = if forgets && stored > 0 { "ignoring" } else { "one more than" };
            format!("starts with incarnation {own}, {relation} the one on its disk ({stored})")
        });
        member.raise_incarnation(incarnation + 1, context);
        // Stagger the members' protocol periods.
        member.set_period_timer(Span(context.new_rng().random_range(0..period.0)), context);
        member
    }

    pub fn incarnation(&self) -> u64 {
        self.incarnation
    }

    pub fn membership(&self) -> impl Iterator<Item = (ActorId, &MembershipEntry)> {
        self.membership.iter().map(|(about, belief)| (*about, belief))
    }

    /// The status and incarnation number that this member has for `member`, which may be itself.
    pub(super) fn believed_status_with_incarnation(&self, member: ActorId) -> (MemberStatus, u64) {
        let belief = self.membership.get(&member);
        belief.map_or((MemberStatus::Alive, self.incarnation), |belief| (belief.word, belief.number))
    }

    pub(super) fn considers_dead(&self, member: ActorId) -> bool {
        self.believed_status_with_incarnation(member).0 == MemberStatus::Dead
    }

    /// The other members that are not considered dead, in ascending order.
    pub(super) fn live_peers(&self) -> impl Iterator<Item = ActorId> {
        self.membership().filter(|(_, belief)| belief.word != MemberStatus::Dead).map(|(id, _)| id)
    }

    /// The probe target whose ack is outstanding, if any.
    pub fn unacknowledged_probe_target(&self) -> Option<ActorId> {
        self.current_probe.filter(|attempt| !attempt.is_acknowledged).map(|attempt| attempt.target)
    }

    /// The members that are not considered dead, including `me`, in ascending order.
    pub fn live_members(&self, me: ActorId) -> Vec<ActorId> {
        let mut alive: Vec<ActorId> = self.live_peers().chain([me]).collect();
        alive.sort_unstable();
        alive
    }

    /// Iterates over the other members, each with its most recently computed suspicion level φ.
    pub fn phi_by_member(&self) -> impl Iterator<Item = (ActorId, u64)> {
        self.heartbeat_histories.iter().map(|(about, heard)| (*about, heard.phi))
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Timer(Timer::Period) => self.on_period_timer(context),
            Event::Timer(Timer::PingTimeout) => self.on_ping_timeout(context),
            Event::Synced(sync) => {
                while let Some((_, action)) = self.deferred_actions.pop_front_if(|(id, _)| *id <= sync) {
                    self.run_deferred(action, context);
                }
            }
            // The pending writes may never become durable. Drop their actions, because the senders will retry.
            Event::DiskFailed { .. } => {
                for client in self.waiting_clients() {
                    context.rule("job", || {
                        format!("drops {client}'s job, because the disk write for it failed")
                    });
                }
                self.deferred_actions.clear();
                context.report_fact(Fact::DiskFails);
            }
            Event::Message { from, message } => self.on_message(from, message, context),
            Event::Timer(_) | Event::LabCommand { .. } => {}
        }
    }

    fn on_message(&mut self, from: ActorId, message: Message, context: &mut Context<'_>) {
        match message {
            Message::Ping { probe, news } => {
                self.apply_updates(from, &news, context);
                self.defer_until_synced(DeferredAction::SendAck { to: from, probe }, context);
            }
            Message::Ack { probe, news } => {
                self.apply_updates(from, &news, context);
                if probe.by == context.me() {
                    self.on_ack(probe, false, context);
                } else {
                    context.rule("ping-req", || format!("forwards {from}'s ack to {}", probe.by));
                    context.send(probe.by, Message::IndirectAck { probe, about: from });
                }
            }
            Message::PingReq { probe, about, news } => {
                self.apply_updates(from, &news, context);
                context.rule("ping-req", || format!("pings {about} on behalf of {from}"));
                let news = self.take_piggyback_updates(about, context);
                context.send(about, Message::Ping { probe, news });
            }
            Message::IndirectAck { probe, .. } => self.on_ack(probe, true, context),
            Message::ReconnectRequest { news } => {
                context.rule("reconnect", || {
                    format!("merges {from}'s membership list and responds with its own")
                });
                self.merge_membership_list(from, &news, context);
                self.defer_until_synced(DeferredAction::ReplyToReconnect { to: from }, context);
            }
            Message::Alive { news } => self.merge_membership_list(from, &news, context),
            Message::Heartbeat { number } => self.on_heartbeat(from, number, context),
            Message::Work { number } => {
                context.report_fact(Fact::Takes { client: from, number });
                let finish = DeferredAction::FinishJob { client: from, request_number: number };
                self.defer_until_synced(finish, context);
            }
            Message::Done { .. } => {}
        }
    }

    /// Records a heartbeat, and marks its sender alive again if it was considered dead. A heartbeat with an outdated incarnation
    /// number is ignored.
    fn on_heartbeat(&mut self, from: ActorId, incarnation: u64, context: &mut Context<'_>) {
        let now = context.monotonic_time();
        let Some(belief) = self.membership.get_mut(&from) else { return };
        let Some(heard) = self.heartbeat_histories.get_mut(&from) else { return };
        if incarnation < belief.number {
            return context.rule("heartbeat", || {
                format!("ignores a heartbeat from {from} with the old incarnation {incarnation}")
            });
        }
        if belief.word == MemberStatus::Dead {
            context.report_fact(Fact::Returns { about: from, number: incarnation });
            context.rule("heartbeat", || {
                format!("marks {from} alive again, because a heartbeat arrived from it")
            });
            // After a false alarm, the gap goes into the history. The downtime of a member that restarted does not.
            if incarnation > belief.number {
                heard.reset_silence_timer(now);
            }
            heard.phi = 0;
        }
        heard.record_heartbeat(now, context.settings());
        (belief.word, belief.number) = (MemberStatus::Alive, incarnation);
    }
}
