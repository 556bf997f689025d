//! The cluster metadata that the controller maintains and broadcasts: each partition's leader, leader epoch and ISR.

use super::Settings;
use super::coordinator_state::COORDINATOR_PARTITION;
use sim::prelude::*;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct BrokerRegistration {
    /// The broker's incarnation number (how many times it had restarted) when it registered. Replication progress and proposals
    /// of in-sync replicas from an earlier incarnation no longer count.
    pub life: u32,
    /// True if the broker's session has expired. A fenced broker can neither lead nor join an ISR.
    pub fenced: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct PartitionMetadata {
    pub leader: Option<ActorId>,
    /// The epoch of the current leader or, if there is none, of the previous leader.
    pub epoch: u64,
    /// The in-sync replicas (ISR), each of which has every acknowledged record.
    pub in_sync: SortedSet<ActorId>,
    /// The version of this partition's metadata, which every change increments. A leader's proposal of new in-sync replicas is
    /// accepted only if it names the current version.
    pub version: u64,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct ClusterMetadata {
    pub version: u64,
    pub brokers: SortedMap<ActorId, BrokerRegistration>,
    /// The topic's partitions, numbered from 1, and the coordinator's log, p0.
    pub partitions: SortedMap<u16, PartitionMetadata>,
}

impl ClusterMetadata {
    /// Returns the initial metadata, which every broker knows: all replicas are in sync, and leaders are assigned round-robin.
    pub fn initial(settings: &Settings) -> Self {
        let in_sync: SortedSet<ActorId> = settings.broker_ids().collect();
        let partition = |number| {
            let leader = Some(preferred_leader(number, settings.brokers));
            (number, PartitionMetadata { leader, epoch: 1, in_sync: in_sync.clone(), version: 1 })
        };
        Self {
            version: 1,
            brokers: in_sync.iter().map(|id| (*id, BrokerRegistration { life: 0, fenced: false })).collect(),
            partitions: settings.all_partition_numbers().map(partition).collect(),
        }
    }

    /// Returns the topic's partitions, without the coordinator's log.
    pub fn topic_partitions(&self) -> impl Iterator<Item = (u16, &PartitionMetadata)> + Clone {
        self.partitions.range(COORDINATOR_PARTITION + 1..).map(|(number, partition)| (*number, partition))
    }

    pub fn is_live(&self, broker: ActorId) -> bool {
        self.brokers.get(&broker).is_some_and(|registration| !registration.fenced)
    }

    /// Fences a broker that timed out or restarted. It loses its leaderships and leaves every ISR of which it is not the last
    /// member.
    pub fn fence_broker(&mut self, broker: ActorId) {
        if let Some(registration) = self.brokers.get_mut(&broker) {
            registration.fenced = true;
        }
        for partition in self.partitions.values_mut() {
            let leaves = partition.in_sync.len() > 1 && partition.in_sync.remove(&broker);
            let led = partition.leader.take_if(|leader| *leader == broker).is_some();
            partition.version += u64::from(leaves || led);
        }
    }

    /// Elects a live in-sync replica for each leaderless partition. If there is none and `allow_unclean` is set, elects any live
    /// broker.
    pub fn elect_missing_leaders(&mut self, allow_unclean: bool) {
        let count = self.brokers.len() as u16;
        let live: SortedSet<ActorId> = self.brokers.keys().copied().filter(|id| self.is_live(*id)).collect();
        for (number, partition) in self.partitions.iter_mut().filter(|(_, it)| it.leader.is_none()) {
            let first = preferred_leader(*number, count).number();
            let turn = |id: &ActorId| (id.number() + count - first) % count.max(1);
            if let Some(leader) = partition.in_sync.intersection(&live).copied().min_by_key(turn) {
                partition.set_leader_in_new_epoch(leader);
            } else if let Some(leader) = live.iter().copied().min_by_key(turn).filter(|_| allow_unclean) {
                partition.in_sync = [leader].into_iter().collect();
                partition.set_leader_in_new_epoch(leader);
            }
        }
    }

    /// Maps each of `brokers` to its registered incarnation.
    pub fn incarnations_of<'a>(&self, brokers: impl Iterator<Item = &'a ActorId>) -> SortedMap<ActorId, u32> {
        brokers.filter_map(|id| Some((*id, self.brokers.get(id)?.life))).collect()
    }

    /// Applies a leader's proposal of new in-sync replicas (ISR), and returns true if the partition's version was incremented. It
    /// returns false and changes nothing if `leader` or `version` is out of date.
    ///
    /// `in_sync` gives each member's incarnation, because a broker that has since restarted may have lost records (KIP-903). The
    /// proposal is declined if a member has restarted or is fenced, or if it omits the leader. The version is incremented even
    /// then, so that a duplicate of the proposal that is still in flight cannot succeed.
    pub fn apply_isr_proposal(
        &mut self,
        leader: ActorId,
        partition_number: u16,
        version: u64,
        in_sync: &SortedMap<ActorId, u32>,
    ) -> bool {
        let live = |life| BrokerRegistration { life, fenced: false };
        let all_live = in_sync.iter().all(|(id, life)| self.brokers.get(id) == Some(&live(*life)));
        let allowed = all_live && in_sync.contains_key(&leader);
        let is_current = |it: &&mut PartitionMetadata| it.leader == Some(leader) && it.version == version;
        let partition = self.partitions.get_mut(&partition_number);
        let Some(partition) = partition.filter(is_current) else { return false };
        partition.version += 1;
        if allowed {
            partition.in_sync = in_sync.keys().copied().collect();
        }
        true
    }

    /// Returns the reason why [`ClusterMetadata::elect_preferred_leader`] would have no effect for `node`, or `None` if it would have one.
    pub fn why_node_cannot_be_elected(&self, node: ActorId) -> Option<String> {
        let mut others = self.partitions.values().filter(|it| it.leader != Some(node)).peekable();
        let reason = if !self.brokers.contains_key(&node) {
            "is not a broker, and only brokers can lead a partition"
        } else if !self.is_live(node) {
            "is fenced, because the controller has stopped receiving its heartbeats"
        } else if others.peek().is_none() {
            "is already the leader"
        } else if !others.any(|partition| partition.in_sync.contains(&node)) {
            "is not an in-sync replica"
        } else {
            return None;
        };
        Some(format!("{node} {reason}"))
    }

    /// Makes `broker` the leader of every partition for which it is in sync (Kafka's preferred leader election).
    pub fn elect_preferred_leader(&mut self, broker: ActorId) {
        let live = self.is_live(broker);
        for partition in self.partitions.values_mut() {
            if live && partition.in_sync.contains(&broker) && partition.leader != Some(broker) {
                partition.set_leader_in_new_epoch(broker);
            }
        }
    }
}

impl PartitionMetadata {
    fn set_leader_in_new_epoch(&mut self, leader: ActorId) {
        self.leader = Some(leader);
        self.epoch += 1;
        self.version += 1;
    }
}

/// Returns a partition's preferred leader. Partitions are assigned round-robin, and the coordinator's log goes to the last
/// broker.
pub fn preferred_leader(partition: u16, broker_count: u16) -> ActorId {
    let broker_count = broker_count.max(1);
    ActorId::node((partition + broker_count - 1) % broker_count + 1)
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::Parameters;

    /// n3 catches up and then restarts, so it may have lost its last records. What the leader saw earlier no longer applies
    /// (KIP-903).
    #[test]
    fn a_restarted_broker_cannot_join_the_isr_on_old_progress() {
        let [n1, n2, n3] = [1, 2, 3].map(ActorId::node);
        let mut map = ClusterMetadata::initial(&Settings::of(&Parameters::defaults(Settings::PARAMETERS)));
        map.fence_broker(n3);
        map.brokers.insert(n3, BrokerRegistration { life: 1, fenced: false });
        let version = map.partitions[&1].version;
        let seen = |life| [(n1, 0), (n2, 0), (n3, life)].into_iter().collect();
        assert!(map.apply_isr_proposal(n1, 1, version, &seen(0)), "it is told that nothing changed");
        assert_eq!(map.partitions[&1].in_sync, [n1, n2].into_iter().collect());
        assert!(map.apply_isr_proposal(n1, 1, version + 1, &seen(1)));
        assert_eq!(map.partitions[&1].in_sync, [n1, n2, n3].into_iter().collect());
    }
}
