//! Finds the majority of nodes that can work undisturbed, for monitors that expect progress despite faults elsewhere.

use super::{ActorIndex, Kernel};
use crate::ids::ActorId;
use crate::view::ActorStatus;

impl Kernel {
    /// Returns the connected majority, as [`crate::Monitor::on_majority`] defines it, or nothing if there is none. In a cluster
    /// with replicated groups, it must contain a majority of each.
    pub(crate) fn connected_majority(&self) -> Vec<ActorId> {
        let is_well = |index: ActorIndex| {
            let actor = self.actor(index);
            actor.status == ActorStatus::Up
                && !actor.faults.is_any_active()
                && !actor.disk.has_unreported_failure
        };
        let both_ways = |a, b| [self.links.get(a, b), self.links.get(b, a)];
        let connected =
            |a, b| a == b || both_ways(a, b).iter().all(|link| link.is_open() && !link.has_quality_override);
        let separated = |a, b| both_ways(a, b).iter().all(|link| link.blocking_partition_count > 0);
        let nodes = 0..self.node_count();
        let group_of =
            |first| nodes.clone().filter(|node| is_well(*node) && connected(first, *node)).collect();
        let replica_groups = self.sites.groups();
        let is_large_enough = |side: &[ActorIndex]| match replica_groups.replicated().next() {
            Some(_) => {
                replica_groups.have_majorities(|node| side.iter().any(|it| self.actor_id(*it) == node))
            }
            None => side.len() * 2 > nodes.len(),
        };
        let is_majority = |group: &Vec<ActorIndex>| {
            // A node that reaches only part of the group, or in one direction, can disrupt it forever.
            let fits = |node| match group.contains(&node) {
                true => group.iter().all(|member| connected(node, *member)),
                false => {
                    self.actor(node).status != ActorStatus::Up
                        || group.iter().all(|member| separated(node, *member))
                }
            };
            is_large_enough(group) && nodes.clone().all(fits)
        };
        let majority = nodes.clone().map(group_of).find(is_majority);
        let Some(group) = majority.filter(|_| self.links.pending_message_drops.is_empty()) else {
            return Vec::new();
        };
        let clients = self.actor_indices().skip(nodes.len());
        let clients =
            clients.filter(|client| is_well(*client) && group.iter().all(|node| connected(*client, *node)));
        group.iter().copied().chain(clients).map(|index| self.actor_id(index)).collect()
    }
}
