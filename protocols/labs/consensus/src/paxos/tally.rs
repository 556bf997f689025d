//! The monitor's own count of votes. A value is chosen once a majority has accepted it in one ballot, whether or not any
//! node learns of that.

use super::{Ballot, Slot, SlotValue};
use sim::prelude::*;
use smallvec::SmallVec;
use std::cmp::Ordering;

/// A value proposed in one ballot, and the acceptors that accepted it.
#[derive(Clone, Debug)]
struct TalliedProposal {
    ballot: Ballot,
    payload: SlotValue,
    /// The set of acceptors that accepted this proposal. Bit `i` is set if node number `i` did.
    acceptor_bitmask: u32,
}

#[derive(Clone, Debug, Default)]
pub(super) struct AcceptorVoteTally {
    /// For each log slot, every proposal that an acceptor has voted for. Index 0 holds slot 1.
    proposals_by_slot: ChunkedVec<SmallVec<TalliedProposal, 1>>,
    /// The slot and ballot of each vote that each acceptor has cast since it last started. Only these votes can be lost in a
    /// crash.
    votes_since_restart: SortedMap<ActorId, ChunkedVec<(Slot, Ballot)>>,
}

fn node_bitmask(node: ActorId) -> u32 {
    1u32.checked_shl(u32::from(node.number())).unwrap_or(0)
}

impl AcceptorVoteTally {
    /// Records that `acceptor` has accepted `payload` for a slot in a ballot.
    pub(super) fn record_vote(&mut self, acceptor: ActorId, slot: Slot, ballot: Ballot, payload: &SlotValue) {
        let acceptor_bitmask = node_bitmask(acceptor);
        self.proposals_by_slot.pad_to(slot.0);
        let Some(mut proposals) = self.proposals_by_slot.get(slot.0 - 1).cloned() else { return };
        match proposals.iter_mut().find(|known| known.ballot == ballot && known.payload == *payload) {
            Some(known) => known.acceptor_bitmask |= acceptor_bitmask,
            None => proposals.push(TalliedProposal { ballot, payload: payload.clone(), acceptor_bitmask }),
        }
        self.proposals_by_slot.set(slot.0 - 1, proposals);
        self.votes_since_restart.entry(acceptor).or_default().push((slot, ballot));
    }

    /// Removes from the tally the votes that `node` lost in a crash because they had not reached its disk.
    /// `on_disk` returns the ballot of the vote that its disk holds for a slot.
    pub(super) fn drop_unsynced_votes(&mut self, node: ActorId, on_disk: impl Fn(Slot) -> Option<Ballot>) {
        let Some(recent) = self.votes_since_restart.remove(&node) else { return };
        // Writes reach the disk in order, so a vote was durable if a later one for its slot is. A bug can give that one a lower ballot.
        let (mut lost, mut stored) = (Vec::new(), SortedMap::new());
        for (index, (slot, ballot)) in recent.iter().enumerate() {
            match on_disk(*slot).cmp(&Some(*ballot)) {
                Ordering::Less => lost.push((index, slot, ballot)),
                Ordering::Equal => _ = stored.insert(*slot, index),
                Ordering::Greater => {}
            }
        }
        for (_, slot, ballot) in lost.into_iter().filter(|(index, slot, _)| stored.get(*slot) < Some(index)) {
            let Some(mut proposals) = self.proposals_by_slot.get(slot.0 - 1).cloned() else { continue };
            for proposal in proposals.iter_mut().filter(|proposal| proposal.ballot == *ballot) {
                proposal.acceptor_bitmask &= !node_bitmask(node);
            }
            self.proposals_by_slot.set(slot.0 - 1, proposals);
        }
    }

    /// Returns each value that a majority of the acceptors has accepted for `slot` in a single ballot, with that ballot. `nodes`
    /// is the total number of acceptors.
    pub(super) fn chosen_values(&self, slot: Slot, nodes: u16) -> impl Iterator<Item = (Ballot, &SlotValue)> {
        let proposals = self.proposals_by_slot.get(slot.0 - 1).into_iter().flatten();
        let chosen = proposals.filter(move |it| it.acceptor_bitmask.count_ones() * 2 > u32::from(nodes));
        chosen.map(|proposal| (proposal.ballot, &proposal.payload))
    }

    /// The acceptors, out of `nodes`, that have accepted `value` for `slot` in `ballot`.
    pub(super) fn acceptors(
        &self,
        slot: Slot,
        (ballot, value): (Ballot, &SlotValue),
        nodes: u16,
    ) -> Vec<ActorId> {
        let mut proposals = self.proposals_by_slot.get(slot.0 - 1).into_iter().flatten();
        let proposal = proposals.find(|it| it.ballot == ballot && it.payload == *value);
        let bitmask = proposal.map_or(0, |it| it.acceptor_bitmask);
        (1..=nodes).map(ActorId::node).filter(|node| bitmask & node_bitmask(*node) != 0).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_vote_lost_in_a_crash_does_not_count() {
        let (n1, n2, slot, ballot) = (ActorId::node(1), ActorId::node(2), Slot(1), Ballot(4));
        for (stored, chosen) in [(Some(Ballot(7)), 1), (Some(ballot), 1), (Some(Ballot(1)), 0), (None, 0)] {
            let mut tally = AcceptorVoteTally::default();
            tally.record_vote(n1, slot, ballot, &SlotValue::NoOp);
            assert_eq!(tally.chosen_values(slot, 3).count(), 0);
            tally.record_vote(n2, slot, ballot, &SlotValue::NoOp);
            tally.drop_unsynced_votes(n2, |_| stored);
            assert_eq!(tally.chosen_values(slot, 3).count(), chosen, "{stored:?}");
        }
    }

    #[test]
    fn a_durable_vote_counts_after_a_lower_ballot_has_overwritten_it() {
        let (n1, n2, slot, high, low) = (ActorId::node(1), ActorId::node(2), Slot(1), Ballot(20), Ballot(18));
        for (votes, chosen) in [([high, low], 1), ([low, high], 0)] {
            let mut tally = AcceptorVoteTally::default();
            tally.record_vote(n1, slot, high, &SlotValue::NoOp);
            votes.into_iter().for_each(|ballot| tally.record_vote(n2, slot, ballot, &SlotValue::NoOp));
            tally.drop_unsynced_votes(n2, |_| Some(low));
            assert_eq!(tally.chosen_values(slot, 3).count(), chosen, "{votes:?}");
        }
    }
}
