//! What each actor is for: broker, consumer, database and so on.
//!
//! An actor's [`ActorKind`] follows from the lab's settings and stays the same while it runs, unlike its
//! [`Role`](crate::trace::timeline_data::Role) (leader, follower). The roster is used for display only, and never affects a run.

mod prefix_ids;

use crate::ids::ActorId;

/// The icon for a kind of actor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ActorIcon {
    /// A server or replica with no more specific purpose.
    Server,
    /// A database, a shard or any other store.
    Database,
    /// A log broker or a message queue.
    Log,
    /// A controller, coordinator, orchestrator or scheduler.
    Controller,
    /// A lock service.
    Lock,
    /// A cache.
    Cache,
    /// A search index or a metadata service.
    Index,
    /// A gateway, router or load balancer.
    Gateway,
    /// A worker, a consumer or an application service.
    Worker,
    /// An instance of a serverless function.
    ServerlessFunction,
    /// A time server or a timestamp oracle.
    Clock,
    /// A bank or a payment service.
    Bank,
    /// A miner.
    Miner,
    /// A monitor, witness or auditor.
    Observer,
    /// A GPU or another accelerator.
    Accelerator,
    /// A phone or a tablet.
    MobileDevice,
    /// A client program or its user.
    Client,
}

/// What an actor is in the system's architecture, such as a broker or a consumer, with its icon. Unlike a role, it does not
/// change during a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ActorKind {
    /// A noun in lower case that can precede the actor's ID, as in "consumer n5".
    pub name: &'static str,
    /// The icon that the actor is drawn with.
    pub icon: ActorIcon,
}

impl ActorKind {
    /// The default kind of a node, used when the lab does not assign it one.
    pub const NODE: ActorKind = ActorKind { name: "node", icon: ActorIcon::Server };
    /// The default kind of a client, used when the lab does not assign it one.
    pub const CLIENT: ActorKind = ActorKind { name: "client", icon: ActorIcon::Client };
}

/// Actors that belong together, such as a consumer group or the replicas of one shard.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ActorGroup {
    /// The group's label.
    pub name: String,
    /// The actors in the group.
    pub members: Vec<ActorId>,
}

/// A lab's architecture, for display: each actor's kind (such as broker or consumer), the groups of actors, and which actors talk
/// to each other.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Roster {
    actor_kinds: Vec<(ActorId, ActorKind)>,
    groups: Vec<ActorGroup>,
    connected_group_pairs: Vec<[Vec<ActorId>; 2]>,
}

impl Roster {
    /// Declares what these actors are in the architecture, such as brokers or consumers, and which icon they are drawn with. For
    /// an actor named in several calls, the last one wins.
    #[must_use]
    pub fn with_kind(mut self, name: &'static str, icon: ActorIcon, actors: &[ActorId]) -> Self {
        self.actor_kinds.extend(actors.iter().map(|actor| (*actor, ActorKind { name, icon })));
        self
    }

    /// Adds a labelled group. Its members should be next to each other in the lab's
    /// [`ClusterLayout`](crate::lab::ClusterLayout).
    #[must_use]
    pub fn with_group(mut self, name: &str, members: &[ActorId]) -> Self {
        self.groups.push(ActorGroup { name: name.to_owned(), members: members.to_vec() });
        self
    }

    /// Declares that each actor in `actors` exchanges messages with each actor in `peers`. Once a lab declares any connection, the
    /// cluster diagram hides the undeclared links, unless they carry a message, have a fault or are selected.
    #[must_use]
    pub fn with_connections(mut self, actors: &[ActorId], peers: &[ActorId]) -> Self {
        self.connected_group_pairs.push([actors.to_vec(), peers.to_vec()]);
        self
    }

    /// Returns an actor's kind, such as broker or consumer. The default is [`ActorKind::NODE`] or [`ActorKind::CLIENT`].
    pub fn kind_of(&self, actor: ActorId) -> ActorKind {
        let default = if actor.is_client() { ActorKind::CLIENT } else { ActorKind::NODE };
        self.actor_kinds.iter().rfind(|(id, _)| *id == actor).map_or(default, |(_, part)| *part)
    }

    /// Returns the name of an actor's kind followed by its ID, such as `consumer n5`.
    pub fn kind_prefixed_id(&self, actor: ActorId) -> String {
        format!("{} {actor}", self.kind_of(actor).name)
    }

    /// The labelled groups.
    pub fn groups(&self) -> &[ActorGroup] {
        &self.groups
    }

    /// Whether the lab declares which actors are connected.
    pub fn has_declared_connections(&self) -> bool {
        !self.connected_group_pairs.is_empty()
    }

    /// Whether the lab declares a connection between these two actors. Always true if it declares no connections at all.
    pub fn are_connected(&self, one: ActorId, other: ActorId) -> bool {
        let joins = |[these, those]: &[Vec<ActorId>; 2]| {
            these.contains(&one) && those.contains(&other) || these.contains(&other) && those.contains(&one)
        };
        self.connected_group_pairs.is_empty() || self.connected_group_pairs.iter().any(joins)
    }
}

/// Returns `count` consecutive node IDs starting at number `first`. For example, `node_ids(2, 3)` is n2, n3 and n4.
pub fn node_ids(first: u16, count: u16) -> Vec<ActorId> {
    (first..first + count).map(ActorId::node).collect()
}

/// The clients `c1` to `c{count}`.
pub fn client_ids(count: u16) -> Vec<ActorId> {
    (1..=count).map(ActorId::client).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_later_part_overrides_an_earlier_one() {
        let cast = Roster::default().with_kind("broker", ActorIcon::Log, &node_ids(1, 3));
        let cast = cast.with_kind("controller", ActorIcon::Controller, &node_ids(3, 1));
        let labels =
            [node_ids(2, 3), client_ids(1)].concat().into_iter().map(|actor| cast.kind_prefixed_id(actor));
        assert_eq!(labels.collect::<Vec<_>>(), ["broker n2", "controller n3", "node n4", "client c1"]);
    }

    #[test]
    fn all_actors_are_connected_until_the_lab_declares_connections() {
        let [n1, n2, c1] = [ActorId::node(1), ActorId::node(2), ActorId::client(1)];
        assert!(Roster::default().are_connected(n1, n2));
        let cast = Roster::default().with_connections(&[c1], &[n1, n2]);
        assert!(cast.are_connected(n2, c1) && cast.are_connected(c1, n1) && !cast.are_connected(n1, n2));
    }
}
