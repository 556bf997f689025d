//! Cluster configurations (Ongaro 2014, chapter 4). One server joins or leaves at a time, so that any majority of the old
//! configuration overlaps any majority of the new one.
//!
//! The latest configuration in a log takes effect immediately, committed or not. If its entry is truncated, the previous one
//! applies again. `admin_commands.rs` implements the fix from 2015 (Ongaro, raft-dev, 10 July): a leader must first commit an
//! entry of its own term.

use super::{LogIndex, RaftNode};
use sim::prelude::*;
use smallvec::SmallVec;

/// A configuration: the set of voting servers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, sim::Display, sim::ToValue)]
#[display("{}", join_with(voters.iter(), " "))]
#[value(self.voters[..])]
pub struct Configuration {
    voters: Arc<[ActorId]>,
}

impl Configuration {
    pub fn new(voters: impl IntoIterator<Item = ActorId>) -> Self {
        let sorted: SortedSet<ActorId> = voters.into_iter().collect();
        Self { voters: sorted.into_iter().collect() }
    }

    pub fn with_voter_count(count: u16) -> Self {
        Self::new((1..=count).map(ActorId::node))
    }

    /// The voters, in ascending order.
    pub fn voters(&self) -> &[ActorId] {
        &self.voters
    }

    pub fn is_voter(&self, node: ActorId) -> bool {
        self.voters.contains(&node)
    }

    pub fn with_voter(&self, node: ActorId) -> Self {
        Self::new(self.voters.iter().copied().chain([node]))
    }

    pub fn without_voter(&self, node: ActorId) -> Self {
        Self::new(self.voters.iter().copied().filter(|voter| *voter != node))
    }

    pub fn majority_size(&self) -> usize {
        self.voters.len() / 2 + 1
    }

    /// Whether `nodes` includes a majority of the voters. Non-voters are ignored.
    pub fn has_majority(&self, nodes: &SortedSet<ActorId>) -> bool {
        self.voters.iter().filter(|voter| nodes.contains(voter)).count() >= self.majority_size()
    }

    /// The highest value that a majority of the voters has reached, where `value_of` gives each voter's value. `None` if there are no
    /// voters.
    pub fn majority_value<T: Ord + Copy>(&self, value_of: impl Fn(ActorId) -> T) -> Option<T> {
        let mut values: SmallVec<T, 9> = self.voters.iter().map(|voter| value_of(*voter)).collect();
        values.sort();
        let index = values.len().checked_sub(self.majority_size())?;
        values.get(index).copied()
    }
}

impl RaftNode {
    /// The current configuration: the latest in the node's log, committed or not.
    pub fn configuration(&self) -> &Configuration {
        self.durable_state.latest_configuration().map_or(&self.initial_configuration, |(_, members)| members)
    }

    pub(super) fn configuration_at(&self, index: LogIndex) -> &Configuration {
        self.durable_state.configuration_at(index).unwrap_or(&self.initial_configuration)
    }

    /// The index of the latest configuration, if it is not yet committed.
    pub(super) fn uncommitted_configuration_index(&self) -> Option<LogIndex> {
        let (index, _) = self.durable_state.latest_configuration()?;
        (index > self.commit_index).then_some(index)
    }

    pub fn is_voter(&self) -> bool {
        self.configuration().is_voter(self.id)
    }

    /// Whether the node is a voter, or its removal is not yet committed. Until then it may still start an
    /// election, because it could be the only node whose log is up to date (Ongaro 2014, §4.2.2).
    pub(super) fn is_member(&self) -> bool {
        let was_voter = |index: LogIndex| self.configuration_at(index.previous()).is_voter(self.id);
        self.is_voter() || self.uncommitted_configuration_index().is_some_and(was_voter)
    }

    /// The voters other than this node.
    pub(super) fn peers(&self) -> Vec<ActorId> {
        self.configuration().voters().iter().copied().filter(|voter| *voter != self.id).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_quorum_value_is_the_median() {
        let values = [5u64, 9, 1, 7, 3];
        let of = |who: ActorId| values[usize::from(who.number()) - 1];
        assert_eq!(Configuration::with_voter_count(5).majority_value(of), Some(5));
        assert_eq!(Configuration::with_voter_count(4).majority_value(of), Some(5));
        assert_eq!(Configuration::with_voter_count(3).majority_value(of), Some(5));
        assert_eq!(Configuration::with_voter_count(2).majority_value(of), Some(5));
        assert_eq!(Configuration::with_voter_count(1).majority_value(of), Some(5));
        assert_eq!(Configuration::default().majority_value(of), None);
    }

    #[test]
    fn majorities_before_and_after_one_change_share_a_server() {
        for size in 1..=8u16 {
            let (old, new) = (
                Configuration::with_voter_count(size),
                Configuration::with_voter_count(size).with_voter(ActorId::node(size + 1)),
            );
            assert!(old.majority_size() + new.majority_size() > usize::from(size) + 1);
        }
        assert!(
            !Configuration::with_voter_count(3).has_majority(&[ActorId::node(1), ActorId::node(9)].into())
        );
        assert_eq!(Configuration::with_voter_count(3).without_voter(ActorId::node(2)).to_string(), "n1 n3");
    }
}
