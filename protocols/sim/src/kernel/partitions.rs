//! Starts and ends network partitions. A link is blocked while any partition crosses it.

use super::overrides::Lifetime;
use super::{ActorIndex, Kernel};
use crate::command::syntax::{ActorSelector, Command};

/// The number of simultaneous partitions at which a command can add no more.
pub(crate) const MAX_PARTITIONS: usize = 256;

/// An active network partition.
#[derive(Clone, Debug)]
pub(crate) struct Partition {
    pub lifetime: Lifetime,
    /// The groups of actors. A one-way partition blocks messages from the first to the second.
    pub sides: Vec<Vec<ActorIndex>>,
    pub is_one_way: bool,
}

impl Partition {
    /// Whether the two have the same sides. The order of the actors is irrelevant, and so is that of a two-way partition's sides.
    fn is_same_as(&self, other: &Self) -> bool {
        let same = |a: &[ActorIndex], b: &[ActorIndex]| {
            a.iter().all(|actor| b.contains(actor)) && b.iter().all(|actor| a.contains(actor))
        };
        let within = |a: &Self, b: &Self| {
            a.sides.iter().all(|side| side.is_empty() || b.sides.iter().any(|other| same(side, other)))
        };
        match (self.is_one_way, other.is_one_way) {
            (true, true) => self.sides.iter().zip(&other.sides).all(|(a, b)| same(a, b)),
            (false, false) => within(self, other) && within(other, self),
            _ => false,
        }
    }

    /// Returns the partitions that block the same links as this one, except for those between two `healed` actors. They end when
    /// this one would have.
    fn without_links_among(self, healed: &[ActorIndex]) -> Vec<Self> {
        let split = |side: &Vec<ActorIndex>| side.iter().partition(|actor| healed.contains(actor));
        let (inside, outside): (Vec<Vec<ActorIndex>>, Vec<Vec<ActorIndex>>) =
            self.sides.iter().map(split).unzip();
        if inside.iter().filter(|side| !side.is_empty()).count() < 2 {
            return vec![self];
        }
        let mut pieces = Vec::new();
        for (index, unhealed) in outside.iter().enumerate() {
            let opposite = inside.iter().enumerate().filter(|(other, _)| *other != index);
            let mut sides = vec![unhealed.clone(), opposite.flat_map(|(_, side)| side).copied().collect()];
            if self.is_one_way && index == 1 {
                sides.reverse();
            }
            pieces.push(sides);
        }
        pieces.push(outside);
        pieces.into_iter().map(|sides| Self { sides, ..self }).collect()
    }
}

impl Kernel {
    /// Resolves each group of selectors to the actors on one side of a partition. If there is only one group, all other nodes
    /// form the second side.
    pub(crate) fn resolve_partition_sides(&self, groups: &[Vec<ActorSelector>]) -> Vec<Vec<ActorIndex>> {
        let mut sides: Vec<Vec<ActorIndex>> = groups.iter().map(|group| self.resolve_actors(group)).collect();
        if let [only] = &sides[..] {
            let rest = self
                .actor_indices()
                .filter(|actor_index| self.actor_id(*actor_index).is_node() && !only.contains(actor_index));
            sides.push(rest.collect());
        }
        sides
    }

    /// Returns the partition that a `partition` command describes.
    fn resolve_partition(&self, command: &Command, lifetime: Lifetime) -> Option<Partition> {
        let (sides, is_one_way) = match command {
            Command::Partition { groups, .. } => (self.resolve_partition_sides(groups), false),
            Command::PartitionOneWay { from, to, .. } => {
                (vec![self.resolve_actors(from), self.resolve_actors(to)], true)
            }
            _ => return None,
        };
        Some(Partition { lifetime, sides, is_one_way })
    }

    /// Carries out a `partition` command, and returns whether it had any effect.
    pub(super) fn start_partition(&mut self, command: &Command, lifetime: Lifetime) -> bool {
        self.links.partitions.len() < MAX_PARTITIONS
            && self
                .resolve_partition(command, lifetime)
                .is_some_and(|partition| self.add_partition(partition))
    }

    /// Adds a partition, unless it separates nobody or the same one already lasts as long.
    fn add_partition(&mut self, new: Partition) -> bool {
        if new.sides.iter().filter(|side| !side.is_empty()).count() < 2 {
            return false;
        }
        match self.links.partitions.iter_mut().find(|old| old.is_same_as(&new)) {
            Some(old) if old.lifetime.outlasts(new.lifetime) => return false,
            Some(old) => old.lifetime = new.lifetime,
            None => {
                self.links.set_partition_links_blocked(&new, true);
                self.links.partitions.push(new);
            }
        }
        true
    }

    /// Carries out a `reconnect` command for the partition that `which` describes, or for all. Returns whether there was one.
    pub(super) fn reconnect(&mut self, which: Option<&Command>) -> bool {
        let Some(command) = which else { return !self.remove_partitions(|_| true).is_empty() };
        self.resolve_partition(command, Lifetime::Permanent)
            .is_some_and(|named| !self.remove_partitions(|partition| partition.is_same_as(&named)).is_empty())
    }

    /// Ends and returns the partitions for which `ends` is true.
    pub(super) fn remove_partitions(&mut self, ends: impl Fn(&Partition) -> bool) -> Vec<Partition> {
        let removed: Vec<Partition> = self.links.partitions.extract_if(.., |it| ends(it)).collect();
        removed.iter().for_each(|partition| self.links.set_partition_links_blocked(partition, false));
        removed
    }

    /// Reconnects the `healed` actors with each other. A healed actor that was cut off from an actor outside that list stays cut
    /// off from it, so one partition may be split into several.
    pub(super) fn heal_partitions_among(&mut self, healed: &[ActorIndex]) {
        for partition in self.remove_partitions(|_| true) {
            for piece in partition.without_links_among(healed) {
                self.add_partition(piece);
            }
        }
    }
}
