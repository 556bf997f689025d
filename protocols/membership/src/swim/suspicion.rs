//! The end of a protocol period: an unresponsive member becomes suspected, and a member whose suspicion expires is declared
//! dead.

use super::member::ProbeAttempt;
use super::member_status::{MembershipEntry, MembershipUpdateEffect};
use super::{Context, Fact, FailureDetector, Member, MemberStatus, MembershipUpdate, Settings};
use sim::prelude::*;

/// The maximum number of missed periods that the `judge_after_pause` pothole replays.
const MAX_MISSED_PERIODS: u64 = 1_000;

impl Member {
    pub(super) fn on_period_timer(&mut self, context: &mut Context<'_>) {
        let timer_delay = context.monotonic_time().since(self.period_ends_at);
        let (slack, period) = (context.settings().max_timer_delay(), context.settings().period);
        if timer_delay > slack && !context.settings().potholes.judge_after_pause {
            return self.on_local_pause(timer_delay, context);
        }
        if timer_delay > slack {
            context.rule("pause", || {
                format!(
                    "treats the {} for which it was paused as silence from other members",
                    timer_delay.rounded()
                )
            });
        }
        self.end_period(context);
        if timer_delay > slack {
            for _ in 0..(timer_delay.0 / period.0).min(MAX_MISSED_PERIODS) {
                let target = self.next_probe_target(context);
                self.current_probe = target.map(|member| ProbeAttempt {
                    target: member,
                    probe_number: 0,
                    is_acknowledged: false,
                });
                self.end_period(context);
            }
        }
        self.start_period(None, context);
    }

    /// Handles a timer that fired late because this member was paused or overloaded. Acks may still be queued behind the timer,
    /// so it suspects no member and probes the same target again.
    pub(super) fn on_local_pause(&mut self, timer_delay: Span, context: &mut Context<'_>) {
        context.report_fact(Fact::Slept { late: timer_delay });
        let slack = context.settings().max_timer_delay();
        context.rule("pause", || {
            let timer_delay = timer_delay.rounded();
            format!(
                "suspects no member, because its own timer fired {timer_delay} late (the limit is {slack})"
            )
        });
        let now = context.monotonic_time();
        self.heartbeat_histories.values_mut().for_each(|heard| heard.reset_silence_timer(now));
        let again = self.current_probe.map(|attempt| attempt.target);
        self.start_period(again, context);
    }

    /// Records why `member` is about to be declared dead.
    fn explain_declaring_dead(&self, member: ActorId, context: &mut Context<'_>) {
        let (Some(belief), Some(heard)) =
            (self.membership.get(&member), self.heartbeat_histories.get(&member))
        else {
            return;
        };
        let (now, Settings { detector, silence, phi, .. }) = (context.monotonic_time(), context.settings());
        let (detector, timeout, threshold) = (*detector, *silence, *phi);
        let rule = if detector == FailureDetector::Swim { "confirm" } else { "silence" };
        context.rule(rule, || {
            let reason = match detector {
                FailureDetector::Swim => {
                    let (since, accusers) = belief.suspicion_start_and_count();
                    let waited = pluralize(self.completed_periods - since, "period");
                    format!(
                        "it has not refuted a suspicion by {} within {waited}",
                        pluralize(accusers, "member")
                    )
                }
                FailureDetector::FixedTimeout => format!(
                    "its last heartbeat arrived {} ago (the timeout is {timeout})",
                    heard.silence_duration(now).rounded()
                ),
                FailureDetector::PhiAccrual => {
                    format!("φ has reached {} (the threshold is {threshold})", heard.phi)
                }
            };
            format!("declares {member} dead, because {reason}")
        });
    }

    /// Suspects the probe target if it did not acknowledge, and declares members dead whose timeouts have expired.
    fn end_period(&mut self, context: &mut Context<'_>) {
        self.completed_periods += 1;
        let (me, now, period) = (context.me(), context.monotonic_time(), self.completed_periods);
        let silent = self
            .current_probe
            .take()
            .filter(|attempt| !attempt.is_acknowledged)
            .map(|attempt| attempt.target);
        if let Some((member, belief)) =
            silent.and_then(|member| Some((member, self.membership.get_mut(&member)?)))
        {
            let number = belief.number;
            if belief.apply_update(
                MembershipUpdate { about: member, word: MemberStatus::Suspect, number, by: me },
                period,
            ) != MembershipUpdateEffect::Ignored
            {
                context.report_fact(Fact::Suspects { about: member, number });
                context.rule("suspect", || {
                    format!(
                        "suspects {member} (incarnation {number}), because the period ended without an ack"
                    )
                });
                self.queue_gossip(member, context);
            }
        }
        let (settings, heard) = (context.settings(), &mut self.heartbeat_histories);
        let expired = |(member, belief): (&ActorId, &MembershipEntry)| {
            let is_gone = match settings.detector {
                FailureDetector::Swim => belief.has_suspicion_expired(period, settings),
                _ => heard.get_mut(member).is_some_and(|heard| heard.has_timed_out(now, settings)),
            };
            (is_gone && belief.word != MemberStatus::Dead).then_some((*member, belief.number))
        };
        let expired: Vec<(ActorId, u64)> = self.membership.iter().filter_map(expired).collect();
        for (member, number) in expired {
            self.explain_declaring_dead(member, context);
            if let Some(belief) = self.membership.get_mut(&member) {
                belief.apply_update(
                    MembershipUpdate { about: member, word: MemberStatus::Dead, number, by: me },
                    period,
                );
            }
            context.report_fact(Fact::Buries { about: member, number });
            self.queue_gossip(member, context);
        }
    }
}
