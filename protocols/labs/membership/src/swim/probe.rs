//! Probing. In each protocol period, a member pings one target, directly and then indirectly. It also occasionally tries to
//! reconnect to a dead member.

use super::member::{DeferredAction, ProbeAttempt};
use super::message::ProbeId;
use super::{Context, Fact, FailureDetector, Member, Message, Timer};
use sim::prelude::*;

impl Member {
    pub(super) fn set_period_timer(&mut self, after: Span, context: &mut Context<'_>) {
        self.period_ends_at = context.monotonic_time() + after;
        context.set_timer(Timer::Period, after);
    }

    /// The next probe target that is not considered dead. The list of targets is reshuffled after each round.
    pub(super) fn next_probe_target(&mut self, context: &mut Context<'_>) -> Option<ActorId> {
        for _ in 0..2 {
            while let Some(next) = self.probe_order.pop() {
                if !self.considers_dead(next) {
                    return Some(next);
                }
            }
            self.probe_order = self.live_peers().collect();
            shuffle(&mut self.probe_order, context);
        }
        None
    }

    /// Starts a protocol period by sending a ping or heartbeats. If a pause of this member interrupted the last probe,
    /// `interrupted_target` is that probe's target, and it is pinged again.
    pub(super) fn start_period(&mut self, interrupted_target: Option<ActorId>, context: &mut Context<'_>) {
        let (settings, me) = (context.settings(), context.me());
        let wait = settings.effective_ping_timeout();
        self.set_period_timer(settings.period, context);
        let (alive, phi) = (self.live_members(me).len() as u64, self.highest_live_member_phi());
        context.report_fact(Fact::PeriodStarts { alive, phi });
        if let Some(incarnation) = self.pending_incarnation
            && !self
                .deferred_actions
                .iter()
                .any(|(_, it)| matches!(it, DeferredAction::RaiseOwnIncarnation(_)))
        {
            self.raise_incarnation(incarnation, context);
        }
        if context.settings().detector != FailureDetector::Swim {
            return self.defer_until_synced(DeferredAction::SendHeartbeats, context);
        }
        let next = interrupted_target.or_else(|| self.next_probe_target(context));
        if self.probe_order.is_empty() {
            self.contact_next_dead_member(context);
        }
        self.current_probe = None;
        let Some(target) = next else { return };
        self.last_probe_number += 1;
        self.current_probe = Some(ProbeAttempt::new(target, self.last_probe_number));
        context.report_fact(Fact::Pings { about: target });
        context.rule("probe", || match interrupted_target {
            Some(_) => format!("pings {target} again, because its own pause interrupted the last probe"),
            None => format!("pings {target}, the next member in its shuffled list"),
        });
        let news = self.take_piggyback_updates(target, context);
        let probe = ProbeId { by: me, number: self.last_probe_number };
        context.send(target, Message::Ping { probe, news });
        self.ping_deadline = context.monotonic_time() + wait;
        context.set_timer(Timer::PingTimeout, wait);
    }

    /// Tries to reconnect to a member that is considered dead, by sending it the membership list. Dead members take turns in ID
    /// order. This happens after each round of probes, and in every period if no live member is left to probe.
    fn contact_next_dead_member(&mut self, context: &mut Context<'_>) {
        let dead = self.membership.keys().copied().filter(|target| self.considers_dead(*target));
        let after = dead.clone().find(|target| Some(*target) > self.last_reconnect_target);
        let Some(next) = after.or_else(|| dead.clone().next()) else { return };
        if context.settings().potholes.no_reconnect {
            context.rule("reconnect", || format!("does not contact {next}, because it considers it dead"));
            return context.concerns(&next);
        }
        self.last_reconnect_target = Some(next);
        context.rule("reconnect", || format!("sends its membership list to {next}, which it considers dead"));
        context.send(next, Message::ReconnectRequest { news: self.membership_list(context.me()) });
    }

    /// Returns the accrual detector's highest suspicion level φ among the members that are not considered dead, or 0 if there are
    /// none.
    fn highest_live_member_phi(&self) -> u64 {
        let living = self.heartbeat_histories.iter().filter(|(target, _)| !self.considers_dead(**target));
        living.map(|(_, heard)| heard.phi).max().unwrap_or(0)
    }

    pub(super) fn on_ping_timeout(&mut self, context: &mut Context<'_>) {
        let (late, settings) = (context.monotonic_time().since(self.ping_deadline), context.settings());
        if late > settings.local_pause_threshold() && !settings.potholes.suspect_after_pause {
            return self.on_local_pause(late, context);
        }
        let Some(attempt) = self.current_probe.filter(|attempt| !attempt.is_acknowledged) else { return };
        let (target, probe) = (attempt.target, ProbeId { by: context.me(), number: attempt.probe_number });
        let mut helpers: Vec<ActorId> = self.live_peers().filter(|other| *other != target).collect();
        shuffle(&mut helpers, context);
        helpers.truncate(usize::try_from(context.settings().indirect_probes).unwrap_or(0));
        if helpers.is_empty() {
            return;
        }
        context.report_fact(Fact::ProbesIndirectly { about: target });
        let wait = context.settings().effective_ping_timeout();
        context.rule("indirect", || {
            format!(
                "asks {} to ping {target}, because no ack arrived within {wait}",
                join_as_prose_list(&helpers)
            )
        });
        for helper in helpers {
            let news = self.take_piggyback_updates(helper, context);
            context.send(helper, Message::PingReq { probe, about: target, news });
        }
    }

    pub(super) fn on_ack(&mut self, probe: ProbeId, is_indirect: bool, context: &mut Context<'_>) {
        let is_awaited = |it: &&mut ProbeAttempt| it.probe_number == probe.number && !it.is_acknowledged;
        let Some(attempt) = self.current_probe.as_mut().filter(is_awaited) else { return };
        attempt.is_acknowledged = true;
        let (target, kind) = (attempt.target, if is_indirect { "indirect" } else { "direct" });
        context.report_fact(Fact::AckReceived { about: target, helped: is_indirect });
        context.rule("ack", || {
            format!("will not suspect {target} in this period, because its {kind} ack arrived in time")
        });
    }
}

fn shuffle(members: &mut [ActorId], context: &mut Context<'_>) {
    let mut draw = context.new_rng();
    for last in (1..members.len()).rev() {
        members.swap(last, usize::try_from(draw.random_below(last as u64 + 1)).unwrap_or(0));
    }
}
