//! The topology: the region of each node and client, the two ranges of rows, and the placement of their replicas.

use VoterPlacement::{Regions, Standby, Zones};
use sim::prelude::*;

const fn node_id(node_number: u16) -> ActorId {
    ActorId::node(node_number)
}

/// The fixed number of database nodes: n1 to n3 in the east region, n4 in the west, and n5 to n7 in Europe.
pub const NODE_COUNT: u16 = 7;

/// One of the three geographic regions that hold nodes and clients. The west region is in another provider's cloud.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum Region {
    East,
    West,
    Europe,
}

impl Region {
    pub const ALL: [Region; 3] = [Region::East, Region::West, Region::Europe];

    /// Returns an actor's region. Clients are assigned in turn: c1 to the east, c2 to the west, c3 to Europe, and so on.
    pub fn of_actor(actor: ActorId) -> Self {
        let index = usize::from(actor.number().saturating_sub(1));
        match (actor.is_client(), actor.number()) {
            (true, _) => Self::ALL[index % 3],
            (false, 1..=3) => Region::East,
            (false, 4) => Region::West,
            (false, _) => Region::Europe,
        }
    }

    /// Returns the region's name for use in a sentence, such as "the east region" or "Europe".
    pub(super) fn display_name(self) -> &'static str {
        match self {
            Region::East => "the east region",
            Region::West => "the west region",
            Region::Europe => "Europe",
        }
    }

    pub fn short_id(self) -> &'static str {
        match self {
            Region::East => "east",
            Region::West => "west",
            Region::Europe => "europe",
        }
    }

    /// Returns all nodes in the order in which this region's clients try them as their gateway (the node they send
    /// requests to): a local node, then one in each other region, then the rest.
    pub fn gateway_preference_order(self) -> [ActorId; 7] {
        match self {
            Region::East => [1, 5, 4, 2, 6, 3, 7].map(node_id),
            Region::West => [4, 1, 5, 2, 6, 3, 7].map(node_id),
            Region::Europe => [5, 1, 4, 6, 2, 7, 3].map(node_id),
        }
    }
}

/// One of the two sets into which rows are split by key: those that must stay in Europe, and all others. Each range is
/// replicated separately, with its own voters, leader and log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, sim::Display)]
pub enum RangeId {
    /// The rows that any region may store: those whose keys do not begin with `eu/`.
    #[display("open")]
    AnyRegion,
    /// EU-only rows, which must not leave Europe. Their keys begin with `eu/`.
    #[display("bound")]
    EuOnly,
}

impl RangeId {
    pub const ALL: [RangeId; 2] = [RangeId::AnyRegion, RangeId::EuOnly];

    /// Returns the range's name in text for users: “unrestricted” or “EU-only”. `Display` gives its stable ID instead.
    pub(super) fn display_name(self) -> &'static str {
        match self {
            RangeId::AnyRegion => "unrestricted",
            RangeId::EuOnly => "EU-only",
        }
    }

    pub fn of_key(key: &str) -> Self {
        if key.starts_with("eu/") { RangeId::EuOnly } else { RangeId::AnyRegion }
    }

    /// Returns the region where the range's leader normally runs, and to which leadership returns after a failover:
    /// Europe for the EU-only rows, and the east region for the rest.
    pub fn home_region(self) -> Region {
        match self {
            RangeId::AnyRegion => Region::East,
            RangeId::EuOnly => Region::Europe,
        }
    }

    /// Returns true if `node` may store this range: EU-only rows need a node in Europe, and other rows may be anywhere.
    pub fn may_be_stored_on(self, node: ActorId) -> bool {
        self == RangeId::AnyRegion || Region::of_actor(node) == self.home_region()
    }

    /// Returns the range's voters, which elect the leader and form write quorums. Those in the home region come first, as the
    /// preferred leaders.
    pub fn voter_nodes(self, placement: VoterPlacement) -> &'static [ActorId] {
        match (self, placement) {
            (RangeId::EuOnly, _) => const { &[node_id(5), node_id(6), node_id(7)] },
            (_, Regions) => const { &[node_id(1), node_id(2), node_id(5), node_id(6), node_id(4)] },
            (_, Zones) => const { &[node_id(1), node_id(2), node_id(3)] },
            (_, Standby) => const { &[node_id(1), node_id(4), node_id(5)] },
        }
    }

    /// Returns the nodes that store this range without voting, so that each region without a voter can serve reads
    /// locally. It is empty for the EU-only rows, and if every region has a voter.
    pub fn non_voter_nodes(self, placement: VoterPlacement) -> &'static [ActorId] {
        const REMOTE_NON_VOTERS: &[ActorId] = &[node_id(4), node_id(5)];
        if self == RangeId::AnyRegion && placement == Zones { REMOTE_NON_VOTERS } else { &[] }
    }

    /// Returns the only voter that may lead `epoch`. Epochs are assigned round-robin, so no epoch has two leaders.
    pub fn leader_of_epoch(self, placement: VoterPlacement, epoch: u64) -> ActorId {
        let voters = self.voter_nodes(placement);
        let index = epoch.saturating_sub(1) % voters.len() as u64;
        voters[usize::try_from(index).unwrap_or_default()]
    }
}

/// Where the voting replicas are for the rows that any region may store (keys that do not begin with `eu/`). The voters
/// for `eu/` rows are always the three nodes in Europe.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum VoterPlacement {
    /// Five voters in three regions, two of them in the home region. A write waits for three.
    Regions,
    /// Three voters in the home region, one per zone. A write waits for two.
    Zones,
    /// One voter per region, replicated asynchronously. A write waits only for the leader.
    Standby,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn clients_try_a_local_gateway_first() {
        for region in Region::ALL {
            let mut doors = region.gateway_preference_order();
            assert_eq!(Region::of_actor(doors[0]), region);
            doors.sort_unstable();
            assert_eq!(
                doors,
                [node_id(1), node_id(2), node_id(3), node_id(4), node_id(5), node_id(6), node_id(7)]
            );
        }
    }

    #[test]
    fn first_leader_is_in_the_home_region_and_eu_voters_are_in_europe() {
        for copies in [VoterPlacement::Regions, VoterPlacement::Zones, VoterPlacement::Standby] {
            for rows in RangeId::ALL {
                assert_eq!(Region::of_actor(rows.leader_of_epoch(copies, 1)), rows.home_region());
                assert!(rows.voter_nodes(copies).iter().all(|node| rows.may_be_stored_on(*node)));
                let round = rows.voter_nodes(copies).len() as u64;
                assert_eq!(rows.leader_of_epoch(copies, 2), rows.leader_of_epoch(copies, 2 + round));
            }
        }
        let voters = RangeId::AnyRegion.voter_nodes(VoterPlacement::Regions);
        let of = |region| voters.iter().filter(|node| Region::of_actor(**node) == region).count();
        assert!(Region::ALL.into_iter().all(|region| of(region) <= 2), "any region may be lost");
    }
}
