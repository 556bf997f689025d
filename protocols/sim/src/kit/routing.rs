//! How a client picks the node for a request: at random, in turn, or by following redirects to the leader. These items
//! are exported by [`crate::client`].

use crate::environment::random::KeyedRng;
use crate::ids::ActorId;
use serde::Serialize;

/// The maximum number of consecutive redirects that a client follows, because two nodes may each point to the other.
const MAX_CONSECUTIVE_REDIRECTS: u8 = 3;

/// Picks one of the first `node_count` nodes uniformly at random.
pub fn random_node(node_count: u16, mut rng: KeyedRng) -> ActorId {
    ActorId::node(1 + u16::try_from(rng.random_below(node_count.into())).unwrap_or_default())
}

/// Picks one of `candidates` uniformly at random. If there are none, returns the first node, `n1`.
pub fn random_actor_among(candidates: &[ActorId], mut rng: KeyedRng) -> ActorId {
    let index = usize::try_from(rng.random_below(candidates.len() as u64)).unwrap_or_default();
    candidates.get(index).copied().unwrap_or(ActorId::node(1))
}

/// The node after `node` among the first `node_count` nodes, wrapping around to n1.
pub fn next_node(node: ActorId, node_count: u16) -> ActorId {
    ActorId::node(node.number() % node_count.max(1) + 1)
}

/// One request's search for the leader: follow a few redirects, and after a timeout try the next node.
///
/// Call [`restart_from_node`](Self::restart_from_node) from [`Requests::begin`](crate::client::Requests::begin),
/// [`next_node`](Self::next_node) for a retry, and [`follow_redirect`](Self::follow_redirect) when a node replies that it is not the
/// leader.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct LeaderSearch {
    /// The node that the client last chose itself. Redirects do not move it, so retries reach every node even if some
    /// keep pointing to a dead leader.
    last_node_chosen_without_redirect: ActorId,
    /// The number of redirects followed since the client last chose a node itself.
    redirect_count: u8,
}

impl Default for LeaderSearch {
    fn default() -> Self {
        Self { last_node_chosen_without_redirect: ActorId::node(1), redirect_count: 0 }
    }
}

impl LeaderSearch {
    /// Starts a new search at `node`, and returns that node.
    pub fn restart_from_node(&mut self, node: ActorId) -> ActorId {
        *self = Self { last_node_chosen_without_redirect: node, redirect_count: 0 };
        node
    }

    /// Moves on to the node after the one that the client last chose itself, and returns it. Nodes are tried in turn from `n1` to
    /// node `node_count`, and then from `n1` again.
    pub fn next_node(&mut self, node_count: u16) -> ActorId {
        self.restart_from_node(next_node(self.last_node_chosen_without_redirect, node_count))
    }

    /// Returns the node to resend the request to at once, given the `leader` that a redirect names. Returns `None` if it
    /// names none or there have been too many redirects, in which case the client should wait before it retries.
    pub fn follow_redirect(&mut self, leader: Option<ActorId>) -> Option<ActorId> {
        let leader = leader.filter(|_| self.redirect_count < MAX_CONSECUTIVE_REDIRECTS)?;
        self.redirect_count += 1;
        Some(leader)
    }

    /// Whether the node that the client is now trying came from a redirect, rather than being its own choice.
    pub fn was_redirected(self) -> bool {
        self.redirect_count > 0
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::environment::random::RandomPurpose;

    #[test]
    fn a_redirect_loop_ends_and_does_not_keep_retries_from_any_node() {
        let mut search = LeaderSearch::default();
        search.restart_from_node(ActorId::node(2));
        for expected in [3, 1, 2] {
            let followed = (0..10).map_while(|_| search.follow_redirect(Some(ActorId::node(1)))).count();
            assert_eq!(followed, usize::from(MAX_CONSECUTIVE_REDIRECTS));
            assert_eq!(search.next_node(3), ActorId::node(expected));
            assert!(!search.was_redirected());
        }
    }

    #[test]
    fn random_choices_reach_every_candidate_and_nothing_else() {
        let draws = || (0..100).map(|time| KeyedRng::new(1, RandomPurpose::ProtocolChoice, 1, time, 0));
        let numbers = |nodes: Vec<ActorId>| {
            nodes.iter().map(|node| node.number()).collect::<std::collections::BTreeSet<_>>()
        };
        assert_eq!(numbers(draws().map(|draw| random_node(3, draw)).collect()), [1, 2, 3].into());
        let candidates = [ActorId::node(2), ActorId::node(5)];
        assert_eq!(
            numbers(draws().map(|draw| random_actor_among(&candidates, draw)).collect()),
            [2, 5].into()
        );
    }
}
