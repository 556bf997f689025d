//! Gossip: which updates are piggybacked on messages, and how a member applies those that it receives.

use super::MemberStatus::{Alive, Dead, Suspect};
use super::member_status::MembershipUpdateEffect::{EntryChanged, Ignored, SuspectedByAnotherMember};
use super::message::Gossip;
use super::{Context, Fact, FailureDetector, Member, MembershipUpdate};
use sim::ActorId;

impl Member {
    /// Queues the current status of `member` for gossip, so that it is piggybacked on a limited number of outgoing messages.
    pub(super) fn queue_gossip(&mut self, member: ActorId, context: &mut Context<'_>) {
        self.gossip_sends_left_by_member.insert(member, context.settings().gossip_retransmit_count());
    }

    fn membership_update_for(&self, about: ActorId) -> MembershipUpdate {
        let own = MembershipUpdate { about, word: Alive, number: self.incarnation, by: about };
        self.membership.get(&about).map_or(own, |belief| belief.to_update(about))
    }

    /// The updates to piggyback on a message to `to`: those in the queue, and the entry for `to` itself if it is suspected or
    /// dead.
    pub(super) fn take_piggyback_updates(&mut self, to: ActorId, context: &mut Context<'_>) -> Gossip {
        if context.settings().detector != FailureDetector::Swim {
            return [].into();
        }
        let mut members: Vec<ActorId> = self.gossip_sends_left_by_member.keys().copied().collect();
        self.gossip_sends_left_by_member.values_mut().for_each(|left| *left -= 1);
        self.gossip_sends_left_by_member.retain(|_, left| *left > 0);
        if !members.contains(&to) && self.believed_status_with_incarnation(to).0 != Alive {
            members.push(to);
        }
        members.into_iter().map(|member| self.membership_update_for(member)).collect()
    }

    /// This member's whole membership list as one update per member, including an entry for itself, `me`.
    pub(super) fn membership_list(&self, me: ActorId) -> Gossip {
        self.membership.keys().copied().chain([me]).map(|member| self.membership_update_for(member)).collect()
    }

    pub(super) fn apply_updates(
        &mut self,
        from: ActorId,
        updates: &[MembershipUpdate],
        context: &mut Context<'_>,
    ) {
        updates.iter().for_each(|updates| self.apply_update(from, *updates, context));
    }

    /// Merges another member's full membership list into this member's. If that list marks a member as dead and this one does
    /// not, the member is only suspected, which gives it time to refute the report. The reason is that after a partition, each
    /// side wrongly lists the other as dead.
    pub(super) fn merge_membership_list(
        &mut self,
        from: ActorId,
        news: &[MembershipUpdate],
        context: &mut Context<'_>,
    ) {
        for update in news {
            let is_alive = self.membership.get(&update.about).is_some_and(|belief| belief.word != Dead);
            let word = if is_alive { update.word.min(Suspect) } else { update.word };
            self.apply_update(from, MembershipUpdate { word, ..*update }, context);
        }
    }

    fn apply_update(&mut self, from: ActorId, update: MembershipUpdate, context: &mut Context<'_>) {
        let MembershipUpdate { about: member, word, number, by } = update;
        if member == context.me() {
            return self.on_update_about_self(update, context);
        }
        let (period, ignores) = (self.completed_periods, context.settings().potholes.stale_gossip_revives);
        let Some(belief) = self.membership.get_mut(&member) else { return };
        let (before, known) = (belief.word, belief.to_update(member));
        if (before, word) == (Dead, Dead) && number > belief.number {
            context.report_fact(Fact::HearsAgain { about: member, number });
            if ignores {
                context.rule("gossip", || format!("does not record the incarnation in “{update}”, because it already considers {member} dead"));
                context.concerns(&Fact::HearsAgain { about: member, number });
                belief.died = Some(number);
                return;
            }
        }
        if ignores && (before, word) == (Dead, Alive) && number <= belief.number {
            context.rule("gossip", || {
                format!("accepts the stale update “{update}” from {from}, although it knows that {known}")
            });
            context.concerns(&Fact::Returns { about: member, number });
            belief.mark_alive_ignoring_incarnation(update);
            return context.report_fact(Fact::Returns { about: member, number });
        }
        let change = belief.apply_update(update, period);
        if change == EntryChanged {
            context.rule("gossip", || {
                format!("accepts the update “{update}” from {from}, which overrides “{known}”")
            });
        }
        match change {
            Ignored if (word, number) == (belief.word, belief.number) => return,
            // The sender of a stale update has missed the newer one, so gossip that again.
            Ignored => context.rule("gossip", || {
                format!("ignores the stale update “{update}”, because it knows that {known}")
            }),
            SuspectedByAnotherMember => context.rule("gossip", || {
                format!("shortens the suspicion timeout for {member}, because {by} suspects it too")
            }),
            EntryChanged => match (before, word) {
                (Alive, Alive) => context.report_fact(Fact::Renews { about: member, number }),
                (_, Alive) => context.report_fact(Fact::Returns { about: member, number }),
                (_, Suspect) => context.report_fact(Fact::HearsSuspect { about: member, number }),
                (Dead, Dead) => {}
                (_, Dead) => context.report_fact(Fact::HearsDead { about: member, number }),
            },
        }
        self.queue_gossip(member, context);
    }

    /// Handles an update about this member itself, and refutes it if necessary.
    fn on_update_about_self(&mut self, update: MembershipUpdate, context: &mut Context<'_>) {
        let newest = self.pending_incarnation.unwrap_or(self.incarnation);
        if update.number < self.incarnation {
            // The sender has missed the refutation, so gossip it again.
            return self.queue_gossip(update.about, context);
        }
        if update.word == Alive || update.number < newest {
            return;
        }
        if update.number > newest && context.settings().potholes.reset_incarnation {
            return context.rule("refute", || {
                format!("does not refute “{update}”, because its own incarnation is only {newest}")
            });
        }
        let number = update.number + 1;
        context.report_fact(Fact::Refutes { number, by: update.by });
        context.rule("refute", || format!("refutes “{update}” by raising its incarnation to {number}"));
        self.raise_incarnation(number, context);
    }
}
