//! The layout of nodes and accounts in Paxos groups, and a cache of each group's leader.

use crate::household::Account;
use sim::prelude::*;

/// The layout of the Paxos groups. Nodes are numbered group by group, so with three replicas the first group
/// is n1 to n3.
#[derive(Clone, Copy, Debug)]
pub struct GroupLayout {
    /// The number of Paxos groups.
    pub groups: u16,
    /// The number of replicas in each group.
    pub replicas: u16,
}

impl GroupLayout {
    pub fn node_count(self) -> u16 {
        self.groups * self.replicas
    }

    /// The replica at `index` in a group. The index wraps around.
    pub fn member_at_index(self, group: u16, index: u16) -> ActorId {
        ActorId::node(1 + group * self.replicas + index % self.replicas.max(1))
    }

    pub fn members(self, group: u16) -> impl DoubleEndedIterator<Item = ActorId> + use<> {
        (0..self.replicas).map(move |index| self.member_at_index(group, index))
    }

    /// The index of a node's group, starting at 0.
    pub fn group_of_node(self, node: ActorId) -> u16 {
        node.number().saturating_sub(1) / self.replicas.max(1)
    }

    /// The index of a node within its group, starting at 0.
    pub fn index_in_group(self, node: ActorId) -> u16 {
        node.number().saturating_sub(1) % self.replicas.max(1)
    }

    /// The index of the group that stores `account`. The workload uses accounts in pairs (households). If there is more than one
    /// group, the two accounts of a pair are in different groups.
    pub fn group_storing(self, account: Account) -> u16 {
        u16::try_from(account.0 % u32::from(self.groups.max(1))).unwrap_or_default()
    }

    pub fn majority_size(self) -> usize {
        usize::from(self.replicas) / 2 + 1
    }
}

/// The last known leader of each group, which defaults to the group's first replica.
#[derive(Clone, Debug, Default, Serialize)]
pub struct LeaderCache(SortedMap<u16, ActorId>);

impl LeaderCache {
    pub fn leader(&self, group: u16, groups: GroupLayout) -> ActorId {
        self.0.get(&group).copied().unwrap_or(groups.member_at_index(group, 0))
    }

    pub fn record_leader(&mut self, leader: ActorId, groups: GroupLayout) {
        self.0.insert(groups.group_of_node(leader), leader);
    }

    /// Switches to the group's next replica, after a request got no response.
    pub fn try_next_replica(&mut self, group: u16, groups: GroupLayout) {
        let next = groups.index_in_group(self.leader(group, groups)) + 1;
        self.0.insert(group, groups.member_at_index(group, next));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_replica_has_a_group_and_an_index() {
        let groups = GroupLayout { groups: 3, replicas: 5 };
        for group in 0..3 {
            for (place, node) in (0..5).zip(groups.members(group)) {
                assert_eq!((groups.group_of_node(node), groups.index_in_group(node)), (group, place));
            }
        }
        let [ann, bob] = Account::of_household(1);
        assert_ne!(groups.group_storing(ann), groups.group_storing(bob));
        let mut guide = LeaderCache::default();
        for expected in [6, 7, 8, 9, 10, 6] {
            assert_eq!(guide.leader(1, groups), ActorId::node(expected));
            guide.try_next_replica(1, groups);
        }
    }
}
