//! The end of a protocol period: an unresponsive member becomes suspected, and a member whose suspicion expires is declared
//! dead.

use super::FailureDetector::{Phi, Swim, Timeout};
use super::MemberStatus::{Dead, Suspect};
use super::member::ProbeAttempt;
use super::member_status::{MembershipEntry, MembershipUpdateEffect};
use super::{Context, Fact, Member, MembershipUpdate, Settings};
use sim::prelude::*;

/// The maximum number of missed protocol periods that a member counts as failed probes when it resumes from a pause. A member
/// does this only with the injected bug `suspect_after_pause`.
const MAX_PERIODS_REPLAYED_AFTER_PAUSE: u64 = 1_000;

impl Member {
    pub(super) fn on_period_timer(&mut self, context: &mut Context<'_>) {
        let late = context.monotonic_time().since(self.period_ends_at);
        let (slack, period) = (context.settings().local_pause_threshold(), context.settings().period);
        if late > slack && !context.settings().potholes.suspect_after_pause {
            return self.on_local_pause(late, context);
        }
        if late > slack {
            context.rule("pause", || {
                let late = late.rounded();
                format!(
                    "treats its own pause as silence from other members, although its timer fired {late} late"
                )
            });
            if let Some(target) = self.unacknowledged_probe_target() {
                context.rule("pause", || format!("counts its last ping to {target} as failed, although it could not read an ack while paused"));
                context.concerns(&target);
            }
        }
        self.end_period(context);
        let missed = if late > slack { (late.0 / period.0).min(MAX_PERIODS_REPLAYED_AFTER_PAUSE) } else { 0 };
        for _ in 0..missed {
            self.current_probe = self.next_probe_target(context).map(|id| ProbeAttempt::new(id, 0));
            if let Some(ProbeAttempt { target, .. }) = self.current_probe {
                context.rule("pause", || {
                    format!("counts a missed period as a failed probe of {target}, although it sent no ping")
                });
                context.concerns(&target);
            }
            self.end_period(context);
        }
        self.start_period(None, context);
    }

    /// Handles a timer that fired `timer_delay` after its deadline because this member was paused or overloaded. Acks may have arrived
    /// that it has not processed yet, so it suspects nobody and probes the same target again.
    pub(super) fn on_local_pause(&mut self, timer_delay: Span, context: &mut Context<'_>) {
        context.report_fact(Fact::PauseDetected { late: timer_delay });
        let (now, slack) = (context.monotonic_time(), context.settings().local_pause_threshold());
        context.rule("pause", || {
            let late = timer_delay.rounded();
            format!("suspects no member, because its own timer fired {late} late (the limit is {slack})")
        });
        self.heartbeat_histories.values_mut().for_each(|heard| heard.reset_silence_timer(now));
        self.start_period(self.current_probe.map(|attempt| attempt.target), context);
    }

    /// Reports to the simulator which protocol rule is about to declare `member` dead, with a sentence that tells the user why.
    fn explain_why_declared_dead(&self, member: ActorId, context: &mut Context<'_>) {
        let Some(belief) = self.membership.get(&member) else { return };
        let Some(heard) = self.heartbeat_histories.get(&member) else { return };
        let (now, &Settings { detector, heartbeat_timeout, phi_threshold, .. }) =
            (context.monotonic_time(), context.settings());
        let rule = if detector == Swim { "confirm" } else { "silence" };
        context.rule(rule, || {
            let reason = match detector {
                Swim => {
                    let (since, accusers) = belief.start_period_and_accuser_count();
                    let accusers = pluralize(accusers, "member");
                    let waited = pluralize(self.completed_periods - since, "period");
                    format!("it has not refuted a suspicion by {accusers} within {waited}")
                }
                Timeout => {
                    let age = heard.silence_duration(now).rounded();
                    format!("its last heartbeat arrived {age} ago (the timeout is {heartbeat_timeout})")
                }
                Phi => format!("φ has reached {} (the threshold is {phi_threshold})", heard.phi),
            };
            format!("declares {member} dead, because {reason}")
        });
    }

    /// Suspects the probe target if it did not acknowledge, and declares members dead whose timeouts have expired.
    fn end_period(&mut self, context: &mut Context<'_>) {
        self.completed_periods += 1;
        let (me, now, period) = (context.me(), context.monotonic_time(), self.completed_periods);
        let accuse = |belief: &mut MembershipEntry, about, word| {
            belief.apply_update(MembershipUpdate { about, word, number: belief.number, by: me }, period)
        };
        if let Some(ProbeAttempt { target, is_acknowledged: false, .. }) = self.current_probe.take()
            && let Some(belief) = self.membership.get_mut(&target)
            && accuse(belief, target, Suspect) != MembershipUpdateEffect::Ignored
        {
            let number = belief.number;
            context.report_fact(Fact::Suspects { about: target, number });
            context.rule("suspect", || {
                format!("suspects {target} (incarnation {number}), because the period ended without an ack")
            });
            self.queue_gossip(target, context);
        }
        let (settings, heard) = (context.settings(), &mut self.heartbeat_histories);
        let mut has_expired = |member, belief: &MembershipEntry| match settings.detector {
            Swim => belief.has_suspicion_expired(period, settings),
            _ => heard.get_mut(&member).is_some_and(|heard| heard.has_timed_out(now, settings)),
        };
        let expired = self.membership.iter().filter(|(id, it)| has_expired(**id, it) && it.word != Dead);
        let expired: Vec<_> = expired.map(|(member, belief)| (*member, belief.number)).collect();
        for (member, number) in expired {
            self.explain_why_declared_dead(member, context);
            let Some(belief) = self.membership.get_mut(&member) else { continue };
            accuse(belief, member, Dead);
            context.report_fact(Fact::DeclaresDead { about: member, number });
            self.queue_gossip(member, context);
        }
    }
}
