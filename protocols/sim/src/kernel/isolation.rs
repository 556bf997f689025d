//! The kernel's part in running [one actor at a time](crate::world::isolation).

use super::Kernel;
use super::overrides::Lifetime;
use super::state::ActorState;
use crate::command::moves::Granularity;
use crate::environment::network::Network;
use crate::view::ActorStatus;

impl Kernel {
    /// A kernel in move mode at the same moment, in which no actor has anything to do and no link has a fault.
    pub(crate) fn idle_copy(&self) -> Self {
        let mut network = Network::clone(&self.network);
        network.nodes.duplicate = 0;
        network.clients.duplicate = 0;

        let latency = self.disk_sync_latency_range;
        let mut idle = Self::new(0, self.actor_counts, network, latency, u32::MAX, [].into(), [].into());
        idle.advance_time_to(self.now);
        idle.enter_move_mode(Granularity::Plain);
        if let Some(mode) = &mut idle.move_mode {
            mode.is_isolated = true;
        }

        // An actor that has started once ignores the event that would boot it.
        let unstarted = idle.actors.clone();
        idle.actors.iter_mut().for_each(|actor| actor.boot_count = 1);
        idle.peek_rest_of_move();
        idle.actors = unstarted;
        idle
    }

    pub(crate) fn set_next_operation_id(&mut self, id: u64) {
        self.invoked_operation_count = id;
    }

    /// The active fault that would change what a move does, if any. A crash or a lasting partition only rules some moves out.
    pub(crate) fn fault_that_changes_moves(&self) -> Option<String> {
        let describe = |actor: &ActorState| match actor.status {
            ActorStatus::Paused => Some(format!("{} is paused", actor.id)),
            _ if actor.faults.disk_failing.is_active() || actor.faults.disk_full.is_active() => {
                Some(format!("{}'s disk rejects writes", actor.id))
            }
            _ => None,
        };
        let has_drops = !self.links.pending_message_drops.is_empty();
        let drops = has_drops.then(|| "a “drop next” command is waiting for its message".to_owned());
        let will_heal =
            self.links.partitions.iter().any(|partition| matches!(partition.lifetime, Lifetime::Until(..)));
        let partition = will_heal.then(|| "a partition is waiting to heal by itself".to_owned());
        self.actors.iter().find_map(describe).or(drops).or(partition)
    }
}
