//! What the controller decides and everybody else hears of: who leads each partition, in which epoch, and who is in sync.

use super::coordinator::LOG;
use super::settings::Settings;
use serde::Serialize;
use sim::ActorId;
use sim::ordered::{SortedMap, SortedSet};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Registration {
    /// How often the broker had started when it registered. What it knew in an earlier life, about followers and proposals, is
    /// gone.
    pub life: u32,
    /// It was silent for too long: it may not lead, nor be in sync.
    pub fenced: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Partition {
    pub leader: Option<ActorId>,
    /// Of the leader, or of the last one.
    pub epoch: u64,
    /// The in-sync set (ISR): each of them has all that was acknowledged.
    pub in_sync: SortedSet<ActorId>,
    /// Grows with each change: a change names the version that it changes.
    pub version: u64,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Map {
    pub version: u64,
    pub brokers: SortedMap<ActorId, Registration>,
    /// By number, from 1; and the coordinator's log, p0.
    pub partitions: SortedMap<u16, Partition>,
}

impl Map {
    /// As all brokers know it from the start: everybody is in sync, and each leads its share.
    pub fn first(settings: &Settings) -> Self {
        let in_sync: SortedSet<ActorId> = settings.brokers().collect();
        let partition = |number| {
            let leader = Some(preferred(number, settings.brokers));
            (number, Partition { leader, epoch: 1, in_sync: in_sync.clone(), version: 1 })
        };
        Self {
            version: 1,
            brokers: in_sync.iter().map(|id| (*id, Registration { life: 0, fenced: false })).collect(),
            partitions: settings.logs().map(partition).collect(),
        }
    }

    /// The partitions that producers send to.
    pub fn topic(&self) -> impl Iterator<Item = (u16, &Partition)> + Clone {
        self.partitions
            .iter()
            .map(|(number, partition)| (*number, partition))
            .filter(|(number, _)| *number != LOG)
    }

    pub fn is_live(&self, broker: ActorId) -> bool {
        self.brokers.get(&broker).is_some_and(|registration| !registration.fenced)
    }

    /// A broker is silent, or has lost its memory: it leads nothing any more, and is in sync only where it is the last that was.
    pub fn fence(&mut self, broker: ActorId) {
        if let Some(registration) = self.brokers.get_mut(&broker) {
            registration.fenced = true;
        }
        for partition in self.partitions.values_mut() {
            let leaves = partition.in_sync.len() > 1 && partition.in_sync.remove(&broker);
            let led = partition.leader.take_if(|leader| *leader == broker).is_some();
            partition.version += u64::from(leaves || led);
        }
    }

    /// Partitions without a leader get one of their in-sync set, if one is there. `unclean`: else whoever is there.
    pub fn elect(&mut self, unclean: bool) {
        let count = self.brokers.len() as u16;
        let live: SortedSet<ActorId> = self.brokers.keys().copied().filter(|id| self.is_live(*id)).collect();
        for (number, partition) in self.partitions.iter_mut().filter(|(_, it)| it.leader.is_none()) {
            let first = preferred(*number, count).number();
            let turn = |id: &ActorId| (id.number() + count - first) % count.max(1);
            let clean = partition.in_sync.intersection(&live).copied().min_by_key(turn);
            if let Some(leader) = clean {
                partition.lead(leader);
            } else if let Some(leader) = live.iter().copied().min_by_key(turn).filter(|_| unclean) {
                partition.in_sync = [leader].into_iter().collect();
                partition.lead(leader);
            }
        }
    }

    /// These brokers, and how often each had started when it registered.
    pub fn with_lives<'a>(&self, brokers: impl Iterator<Item = &'a ActorId>) -> SortedMap<ActorId, u32> {
        brokers.filter_map(|id| Some((*id, self.brokers.get(id)?.life))).collect()
    }

    /// A leader wants another in-sync set, and says in which life it has seen each member: one that has started again since may
    /// lack what it had (KIP-903). Whether the controller answers with a new version: it does also where it declines,
    /// because a copy of the proposal may still be on its way.
    pub fn propose(
        &mut self,
        leader: ActorId,
        number: u16,
        version: u64,
        in_sync: &SortedMap<ActorId, u32>,
    ) -> bool {
        let is_that = |(id, life): (&ActorId, &u32)| {
            self.brokers.get(id) == Some(&Registration { life: *life, fenced: false })
        };
        let allowed = in_sync.iter().all(is_that) && in_sync.contains_key(&leader);
        let partition = self.partitions.get_mut(&number);
        let Some(partition) = partition.filter(|it| it.leader == Some(leader) && it.version == version)
        else {
            return false;
        };
        partition.version += 1;
        if allowed {
            partition.in_sync = in_sync.keys().copied().collect();
        }
        true
    }

    /// Why [`Map::prefer`] would change nothing for this node, if that is so.
    pub fn why_not_elected(&self, node: ActorId) -> Option<String> {
        let mut others =
            self.partitions.values().filter(|partition| partition.leader != Some(node)).peekable();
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

    /// Somebody in sync is to lead, wherever it can (Kafka's preferred leader election).
    pub fn prefer(&mut self, broker: ActorId) {
        let live = self.is_live(broker);
        for partition in self.partitions.values_mut() {
            if live && partition.in_sync.contains(&broker) && partition.leader != Some(broker) {
                partition.lead(broker);
            }
        }
    }
}

impl Partition {
    fn lead(&mut self, leader: ActorId) {
        self.leader = Some(leader);
        self.epoch += 1;
        self.version += 1;
    }
}

/// Who leads a partition where anybody could: they go round. The coordinator is the last of them.
pub fn preferred(partition: u16, brokers: u16) -> ActorId {
    let brokers = brokers.max(1);
    ActorId::node((partition + brokers - 1) % brokers + 1)
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::Parameters;

    /// n3 has caught up, starts again, and may lack its end. What its leader saw before says nothing of it (KIP-903).
    #[test]
    fn who_has_started_again_is_not_in_sync_by_what_it_had() {
        let [n1, n2, n3] = [1, 2, 3].map(ActorId::node);
        let mut map = Map::first(&Settings::of(&Parameters::defaults(Settings::PARAMETERS)));
        map.fence(n3);
        map.brokers.insert(n3, Registration { life: 1, fenced: false });
        let version = map.partitions[&1].version;
        let seen = |life| [(n1, 0), (n2, 0), (n3, life)].into_iter().collect();
        assert!(map.propose(n1, 1, version, &seen(0)), "it is told that nothing changed");
        assert_eq!(map.partitions[&1].in_sync, [n1, n2].into_iter().collect());
        assert!(map.propose(n1, 1, version + 1, &seen(1)));
        assert_eq!(map.partitions[&1].in_sync, [n1, n2, n3].into_iter().collect());
    }
}
