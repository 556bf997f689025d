//! The `heal` command, and whether the cluster is free of faults.

use super::faults::ProtocolDependentEffect;
use super::state::ActorFaults;
use super::{ActorIndex, Kernel};
use crate::command::syntax::ActorSelector;
use crate::ids::EventId;
use crate::time::Time;
use crate::trace::TraceRecorder;
use crate::view::ActorStatus;

impl Kernel {
    /// Resumes random fault injection, which every `heal` stops. Called after each randomly generated command, so that a
    /// generated `heal` does not cancel the Byzantine faults planned after it. A user's `heal` stops random faults permanently.
    pub(crate) fn resume_random_faults(&mut self) {
        if std::mem::take(&mut self.is_chaos_stopped) {
            self.update_next_command();
        }
    }

    /// Carries out a `heal` command: stops random fault injection, ends the active faults and restarts crashed nodes. That covers
    /// partitions, degraded or held links, pauses, slowdowns, clock drift, Byzantine behaviour and disk faults. Lost data and
    /// clock offsets remain. If `selectors` is not empty, only the selected nodes, the clients and the links among them are
    /// healed.
    ///
    /// A node with an unreported disk failure would abort later, and nothing would restart it, so it is crashed and restarted
    /// now.
    pub(super) fn heal_faults(
        &mut self,
        selectors: &[ActorSelector],
        event: EventId,
        trace: &mut TraceRecorder<'_>,
        effects: &mut Vec<ProtocolDependentEffect>,
    ) {
        let is_whole_cluster = selectors.is_empty();
        let chosen = self.resolve_actors(selectors);
        let healed: Vec<ActorIndex> = self
            .actor_indices()
            .filter(|s| is_whole_cluster || self.actor_id(*s).is_client() || chosen.contains(s))
            .collect();
        self.is_chaos_stopped = true;
        self.update_next_command();
        if is_whole_cluster {
            self.cluster_healed_at = Some(self.now());
            self.links.pending_message_drops.clear();
        }
        self.heal_partitions_among(&healed);
        let directions: Vec<(ActorIndex, ActorIndex)> = healed
            .iter()
            .flat_map(|a| healed.iter().map(move |b| (*a, *b)))
            .filter(|(a, b)| a != b)
            .collect();
        for (from, to) in &directions {
            if self.links.get(*from, *to).is_holding_messages {
                self.links.get_mut(*from, *to).is_holding_messages = false;
            }
            self.links.restore(*from, *to);
        }
        self.deliver_held_messages(&directions);
        for actor_index in healed {
            self.actor_mut(actor_index).faults = ActorFaults::default();
            self.follow_faults(actor_index, event, trace);
            // The node would abort when its disk failure is reported.
            let doomed = self.actor(actor_index).disk.has_unreported_failure;
            if doomed {
                effects.push(ProtocolDependentEffect::CrashActor {
                    actor_index,
                    surviving_writes: None,
                    has_torn_write: false,
                });
            }
            if doomed || self.actor(actor_index).status == ActorStatus::Down {
                effects.push(ProtocolDependentEffect::StartActor(actor_index));
            }
        }
        effects.push(ProtocolDependentEffect::NotifyMonitorOfHeal { is_whole_cluster });
    }

    fn has_late_move(&self) -> bool {
        self.move_mode.as_ref().is_some_and(|mode| mode.has_been_late)
    }

    /// Returns when the last message in flight will arrive, or `None` if any fault other than a crash is active.
    pub(crate) fn calm_from(&self) -> Option<Time> {
        let is_well = |index: ActorIndex| {
            let actor = self.actor(index);
            actor.status == ActorStatus::Down || !actor.faults.is_any_active()
        };
        (self.links.are_all_links_healthy() && !self.has_late_move() && self.actor_indices().all(is_well))
            .then(|| {
                let handles = self.in_flight_messages.handles_oldest_first();
                let arrivals = handles.iter().map(|handle| self.in_flight_messages.get(*handle).arrives_at);
                // A message that awaits a sync has no arrival time yet.
                arrivals.filter(|at| *at != Time::MAX).fold(self.now(), Time::max)
            })
    }

    /// Whether no fault is active and random fault injection is off or has been stopped by `heal`. It does not matter whether
    /// earlier faults were healed or ended by themselves.
    pub fn is_cluster_fault_free(&self) -> bool {
        let is_well = |actor_index: ActorIndex| {
            let actor = self.actor(actor_index);
            matches!(actor.status, ActorStatus::Up | ActorStatus::NotStarted)
                && !actor.faults.is_any_active()
                && !actor.disk.has_unreported_failure
        };
        (self.is_chaos_stopped || self.chaos_commands.is_empty())
            && self.links.are_all_links_healthy()
            && !self.has_late_move()
            && self.actor_indices().all(is_well)
    }
}
