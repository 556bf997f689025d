//! The configuration: which servers are replicas, and in which order. The manager decides it and the servers follow it.

use sim::prelude::*;

/// The servers that currently act as replicas, and their order. The manager issues a new configuration, with the next number,
/// whenever either changes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, sim::Display)]
#[display("{}", join_with(members.iter(), " "))]
pub struct ChainConfig {
    /// The configuration's sequence number. It is 0 until a node has adopted the first configuration.
    pub number: u64,
    /// The replicas, from head to tail, or the primary followed by its standbys.
    pub members: Arc<[ActorId]>,
    /// The server in `members`, if any, that was just added back after being removed and may still lack committed writes. The
    /// manager clears this once the server reports that it has caught up.
    pub fresh: Option<ActorId>,
}

impl ChainConfig {
    pub fn has_member(&self, node: ActorId) -> bool {
        self.members.contains(&node)
    }

    fn index_of(&self, node: ActorId) -> Option<usize> {
        self.members.iter().position(|member| *member == node)
    }

    /// Returns the head or primary, which orders writes.
    pub fn head_or_primary(&self) -> Option<ActorId> {
        self.members.first().copied()
    }

    /// Returns the server that decides which writes are committed: the tail, or the primary.
    pub fn tail_or_primary(&self, topology: Topology) -> Option<ActorId> {
        if topology == Topology::Chain { self.members.last().copied() } else { self.head_or_primary() }
    }

    /// Returns the servers that `node` forwards writes to.
    pub fn downstream_of(&self, node: ActorId, topology: Topology) -> &[ActorId] {
        match (topology, self.index_of(node)) {
            (Topology::Chain, Some(index)) => self.members.get(index + 1..index + 2).unwrap_or_default(),
            (Topology::Primary, Some(0)) => &self.members[1..],
            _ => &[],
        }
    }

    /// Returns the server that `node` receives writes from.
    pub fn upstream_of(&self, node: ActorId, topology: Topology) -> Option<ActorId> {
        let previous = self.index_of(node)?.checked_sub(1)?;
        Some(self.members[if topology == Topology::Chain { previous } else { 0 }])
    }

    pub fn role_of(&self, node: ActorId, topology: Topology) -> ReplicaRole {
        let Some(index) = self.index_of(node) else { return ReplicaRole::Removed };
        match (topology, index) {
            _ if self.members.len() == 1 => ReplicaRole::OnlyReplica,
            (Topology::Chain, 0) => ReplicaRole::Head,
            (Topology::Chain, _) if index + 1 == self.members.len() => ReplicaRole::Tail,
            (Topology::Chain, _) => ReplicaRole::Middle,
            (Topology::Primary, 0) => ReplicaRole::Primary,
            (Topology::Primary, _) => ReplicaRole::Standby,
        }
    }
}

/// A server's role in a configuration.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub enum ReplicaRole {
    Head,
    Middle,
    Tail,
    Primary,
    Standby,
    /// The only remaining replica.
    OnlyReplica,
    /// Not a member of the configuration.
    #[default]
    Removed,
}

impl ReplicaRole {
    /// Returns the role's name for display, such as `head`. This is the same as [`ReplicaRole::id`] for every role but
    /// `OnlyReplica`, which has the ID `only copy` and is displayed as `only replica`.
    pub(super) fn display_name(self) -> &'static str {
        if self == ReplicaRole::OnlyReplica { "only replica" } else { self.id() }
    }

    pub fn id(self) -> &'static str {
        match self {
            ReplicaRole::Head => "head",
            ReplicaRole::Middle => "middle",
            ReplicaRole::Tail => "tail",
            ReplicaRole::Primary => "primary",
            ReplicaRole::Standby => "standby",
            ReplicaRole::OnlyReplica => "only replica",
            ReplicaRole::Removed => "removed",
        }
    }

    /// Returns true if a server in this role orders writes.
    pub fn is_leader(self) -> bool {
        matches!(self, ReplicaRole::Head | ReplicaRole::Primary | ReplicaRole::OnlyReplica)
    }

    pub fn display_role(self, config_number: u64) -> Role {
        let rank = match self {
            _ if self.is_leader() => RoleCategory::Leader,
            ReplicaRole::Removed => RoleCategory::Learner,
            _ => RoleCategory::Follower,
        };
        Role { rank, label: self.id(), version: config_number }
    }
}

/// How writes travel between replicas: along a chain, or from a primary to all its standbys.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum Topology {
    /// Each replica forwards writes to the next, and the tail replies (van Renesse and Schneider 2004, section 3).
    Chain,
    /// The primary sends writes to all standbys and replies itself (section 4).
    Primary,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn writes_go_from_source_to_followers() {
        let nodes: Arc<[ActorId]> = (1..=4).map(ActorId::node).collect();
        let config = ChainConfig { number: 1, members: nodes, fresh: None };
        for copies in [Topology::Chain, Topology::Primary] {
            let mut reached = 1;
            for node in config.members.iter() {
                for follower in config.downstream_of(*node, copies) {
                    assert_eq!(config.upstream_of(*follower, copies), Some(*node));
                    reached += 1;
                }
            }
            assert_eq!(reached, 4, "{copies:?}");
            assert_eq!(config.upstream_of(ActorId::node(1), copies), None);
        }
        assert_eq!(config.downstream_of(ActorId::node(9), Topology::Chain), []);
    }
}
