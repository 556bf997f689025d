//! Ring membership (§4.8): explicit commands to join or leave, which each node persists and spreads by gossip.
//!
//! For every node that it knows of, a node records the number of membership changes and whether that node has left. Two views are
//! merged by taking the later change for each node. If a join and a leave are concurrent, the leave wins.

use sim::prelude::*;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct MembershipStatus {
    /// How many times the node has joined or left.
    pub changes: u32,
    /// True if the node has left. The derived ordering compares `changes` first and this field second, so a leave wins over a
    /// concurrent join when views are merged.
    pub left: bool,
}

/// One node's view of the ring's membership.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, sim::Display)]
#[display("{}", join_with(self.iter(), " "))]
pub struct MembershipView(SortedMap<ActorId, MembershipStatus>);

impl MembershipView {
    /// Returns the initial membership, as a configuration file would list it: the nodes numbered from 1 to `node_count`.
    pub fn initial(node_count: u16) -> Self {
        Self((1..=node_count).map(|number| (ActorId::node(number), MembershipStatus::default())).collect())
    }

    pub fn contains(&self, node: ActorId) -> bool {
        self.0.get(&node).is_some_and(|standing| !standing.left)
    }

    pub fn iter(&self) -> impl Iterator<Item = ActorId> + '_ {
        self.0.iter().filter(|(_, standing)| !standing.left).map(|(node, _)| *node)
    }

    pub fn member_count(&self) -> u16 {
        u16::try_from(self.iter().count()).unwrap_or(u16::MAX)
    }

    /// Returns every known node, including those that have left, which must also learn of their removal.
    pub fn all_known_nodes(&self) -> impl Iterator<Item = ActorId> + '_ {
        self.0.keys().copied()
    }

    /// Applies a command for `node` to join or leave. Returns true if the membership changed.
    pub fn try_change_membership(&mut self, node: ActorId, is_join: bool) -> bool {
        if self.contains(node) == is_join {
            return false;
        }
        let changes = self.0.get(&node).map_or(0, |standing| standing.changes) + 1;
        self.0.insert(node, MembershipStatus { changes, left: !is_join });
        true
    }

    /// Merges another node's view into this one. Returns the nodes that joined or left as a result.
    pub fn merge(&mut self, other: &MembershipView) -> Vec<ActorId> {
        let mut changed = Vec::new();
        for (node, theirs) in &other.0 {
            let was_in = self.contains(*node);
            let ours = self.0.entry(*node).or_insert(*theirs);
            *ours = (*ours).max(*theirs);
            if was_in == ours.left {
                changed.push(*node);
            }
        }
        changed
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    const N: fn(u16) -> ActorId = ActorId::node;

    #[test]
    fn later_changes_win_and_leaving_wins_a_tie() {
        let mut one = MembershipView::initial(3);
        let mut two = one.clone();
        assert!(one.try_change_membership(N(3), false) && !one.try_change_membership(N(3), false));
        assert!(one.try_change_membership(N(3), true));
        two.try_change_membership(N(3), false);
        assert_eq!(two.merge(&one), [N(3)]);
        assert_eq!(two.to_string(), "n1 n2 n3");
        let mut left = two.clone();
        left.try_change_membership(N(4), true);
        left.try_change_membership(N(4), false);
        two.try_change_membership(N(4), true);
        assert_eq!(two.merge(&left), [N(4)]);
        assert_eq!((two.member_count(), two.all_known_nodes().count()), (3, 4));
        let mut nobody = MembershipView::default();
        assert_eq!(nobody.merge(&MembershipView::initial(2)), [N(1), N(2)]);
    }

    proptest! {
        #[test]
        fn membership_views_converge(orders in prop::collection::vec((0usize..3, 1u16..6, any::<bool>()), 0..20)) {
            let mut views = vec![MembershipView::initial(4); 3];
            for (at, node, joins) in orders {
                views[at].try_change_membership(N(node), joins);
            }
            let [a, b, c] = &views[..] else { unreachable!() };
            let join = |order: [&MembershipView; 3]| {
                let mut all = order[0].clone();
                all.merge(order[1]);
                all.merge(order[2]);
                all
            };
            prop_assert_eq!(join([a, b, c]), join([c, a, b]));
            let mut all = join([a, b, c]);
            prop_assert!(all.merge(b).is_empty());
        }
    }
}
