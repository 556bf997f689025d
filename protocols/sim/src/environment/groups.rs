//! Groups of nodes, such as the replicas of one shard. Each replicated group has its own leader, terms and majority.
//!
//! A lab declares its groups with [`Sites::with_groups`](crate::environment::sites::Sites::with_groups). Unlike sites, they never change during a
//! run. Commands refer to them with selectors such as `@g1.leader`.

use crate::command::{ActorSelector, TimedCommand};
use crate::environment::random::KeyedRng;
use crate::ids::ActorId;
use std::sync::Arc;

/// The longest name of a group.
pub const MAX_GROUP_NAME_CHARS: usize = 24;

/// Nodes that do one job together.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeGroup {
    /// The name that programs and commands use.
    pub name: Arc<str>,
    /// The group's nodes.
    pub members: Vec<ActorId>,
    /// Whether the members are replicas of each other. If not, the group has no leader and needs no majority.
    pub is_replicated: bool,
}

/// A cluster's groups, which do not overlap. If there are none, all nodes are replicas of each other.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Groups(Vec<NodeGroup>);

impl FromIterator<NodeGroup> for Groups {
    fn from_iter<I: IntoIterator<Item = NodeGroup>>(groups: I) -> Self {
        Self(groups.into_iter().collect())
    }
}

impl Groups {
    /// Whether the cluster is not divided into groups.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// All groups, in the order in which they were declared.
    pub fn iter(&self) -> impl Iterator<Item = &NodeGroup> + Clone {
        self.0.iter()
    }

    /// The groups whose members are replicas.
    pub fn replicated(&self) -> impl Iterator<Item = &NodeGroup> + Clone {
        self.iter().filter(|group| group.is_replicated)
    }

    /// The group with this name.
    pub fn named(&self, name: &str) -> Option<&NodeGroup> {
        self.iter().find(|group| *group.name == *name)
    }

    /// The group that `node` belongs to.
    pub fn of(&self, node: ActorId) -> Option<&NodeGroup> {
        self.iter().find(|group| group.members.contains(&node))
    }

    /// Whether two nodes take part in the same elections, so that their terms and states can be compared.
    pub fn are_peers(&self, one: ActorId, other: ActorId) -> bool {
        self.is_empty()
            || one == other
            || self.of(one).is_some_and(|group| group.is_replicated && group.members.contains(&other))
    }

    /// Whether more than half of every replicated group is available.
    pub fn have_majorities(&self, is_available: impl Fn(ActorId) -> bool) -> bool {
        self.replicated().all(|group| {
            group.members.iter().filter(|node| is_available(**node)).count() * 2 > group.members.len()
        })
    }

    /// Replaces each `@leader` in random faults with the leader of a random group. It draws nothing if there are no groups.
    pub fn spread_leader_faults(&self, faults: &mut [TimedCommand], rng: &mut KeyedRng) {
        let groups: Vec<&NodeGroup> = self.replicated().collect();
        if groups.is_empty() {
            return;
        }
        for fault in faults {
            fault.command.visit_actors(&mut |who| {
                if matches!(who, ActorSelector::Role(role) if &**role == "leader") {
                    let group = groups[rng.random_below(groups.len() as u64) as usize];
                    *who = ActorSelector::Role(format!("{}.leader", group.name).into());
                }
            });
        }
    }
}

/// Whether `name` can be a group's name: a letter, followed by letters, digits and underscores.
pub fn is_valid_group_name(name: &str) -> bool {
    name.len() <= MAX_GROUP_NAME_CHARS
        && name.starts_with(|c: char| c.is_ascii_alphabetic())
        && name.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'_')
}

/// The members of a group that a selector picks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GroupPart {
    /// The leader with the newest term.
    Leader,
    /// The first running member that does not act as a leader.
    Follower,
    /// Every member but the leader, if there is a leader.
    Followers,
    /// Every member.
    All,
}

impl GroupPart {
    /// Each part, with the word that follows the dot in a selector.
    pub(crate) const WORDS: [(&'static str, Self); 4] = [
        ("leader", Self::Leader),
        ("follower", Self::Follower),
        ("followers", Self::Followers),
        ("all", Self::All),
    ];

    /// Splits the role in a selector such as `@g1.leader` into the group's name and the part.
    pub fn parse(role: &str) -> Option<(&str, Self)> {
        let (group, word) = role.split_once('.')?;
        Self::WORDS.iter().find(|(known, _)| *known == word).map(|(_, part)| (group, *part))
    }

    /// Whether the part can have several members.
    pub(crate) fn is_plural(self) -> bool {
        matches!(self, Self::Followers | Self::All)
    }

    /// A noun phrase that takes a verb in the singular.
    pub(crate) fn describe(self, group: &str) -> String {
        match self {
            Self::Leader => format!("the leader of {group}"),
            Self::Follower => format!("a follower in {group}"),
            Self::Followers => format!("each follower in {group}"),
            Self::All => format!("group {group}"),
        }
    }
}
