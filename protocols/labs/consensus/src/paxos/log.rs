//! Ballots, slots, and a node's persistent state, which is built by applying a sequence of typed writes.

use crate::store::{ClientCommand, DEFAULT_KEY, Operation};
use sim::prelude::*;
use sim::trace::timeline_data::ToValue;

/// A ballot (proposal) number, where 0 means none. No two nodes use the same number (“Paxos Made Simple”, section 2.5): with five
/// nodes, n1 uses 1, 6, 11 and so on.
#[derive(
    Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default, Serialize, sim::Display, sim::ToValue,
)]
#[display("{it}")]
#[value(self.0)]
pub struct Ballot(pub u64);

impl Ballot {
    /// The node that owns this ballot in a cluster of `node_count` nodes.
    pub fn owner(self, node_count: u16) -> ActorId {
        let index = self.0.saturating_sub(1) % u64::from(node_count.max(1));
        ActorId::node(1 + u16::try_from(index).unwrap_or_default())
    }

    /// The next higher ballot that `node` owns.
    pub fn next_owned_by(self, node: ActorId, node_count: u16) -> Self {
        let (first, node_count) = (u64::from(node.number()), u64::from(node_count.max(node.number())));
        Self(first + (self.0 + node_count - first) / node_count * node_count)
    }
}

/// A position in the log, counting from 1. Each slot is a separate instance of Paxos (“Paxos Made Simple”, section 3).
#[derive(
    Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default, Serialize, sim::Display, sim::ToValue,
)]
#[display("{it}")]
#[value(self.0)]
pub struct Slot(pub u64);

impl Slot {
    pub fn next(self) -> Self {
        Self(self.0 + 1)
    }
}

/// A value that can be chosen for a slot.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub enum SlotValue {
    /// A command that does nothing. A new leader proposes it to fill a gap in the log, so that later slots can be applied (“Paxos
    /// Made Simple”, section 3).
    NoOp,
    Command(Arc<ClientCommand>),
}

impl SlotValue {
    /// Returns a short label for diagrams, such as `milk`, `x=1`, `read` or `no-op`. A compare-and-set that expects
    /// [`DEFAULT_KEY`] to have no value yet is labelled like a write, with just the new value.
    pub fn short_label(&self) -> String {
        let SlotValue::Command(command) = self else { return "no-op".to_owned() };
        match &command.operation {
            read @ Operation::Get { .. } => read.label(),
            Operation::Cas { key, from: None, to } if &**key == DEFAULT_KEY => to.to_string(),
            other => other.short_label(),
        }
    }

    /// Returns a label for use inside a sentence, such as `“milk”`, `“swap milk→tea”` or `a no-op`.
    pub(super) fn quoted_label(&self) -> String {
        let SlotValue::Command(command) = self else { return "a no-op".to_owned() };
        match &command.operation {
            swap @ Operation::Cas { from: Some(_), .. } => format!("“{}”", swap.label()),
            _ => format!("“{}”", self.short_label()),
        }
    }

    /// The quoted label, with the client's name if it is a read, because all reads have the same label.
    pub(super) fn distinct_label(&self) -> String {
        match self {
            SlotValue::Command(command) if command.operation.is_read() => {
                format!("{}'s {}", command.client, self.quoted_label())
            }
            _ => self.quoted_label(),
        }
    }
}

impl ToValue for SlotValue {
    fn to_value(&self) -> Value {
        Value::from(&*self.short_label())
    }
}

/// The value that a node has accepted, or learned to be chosen, for one log slot, with its ballot.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct AcceptedValue {
    /// The ballot in which the node accepted the value, or in which it learned that the value was chosen.
    pub ballot: Ballot,
    pub payload: SlotValue,
    /// Whether the node knows that the value is chosen.
    pub chosen: bool,
}

/// A change to a Paxos node's persistent state, as written to its disk.
#[derive(Clone, Debug, Serialize)]
pub enum DiskRecord {
    /// The node promises to reject lower ballots.
    Promise(Ballot),
    Accept {
        slot: Slot,
        ballot: Ballot,
        payload: SlotValue,
    },
    /// A chosen value. Nothing waits for this write, because a node that loses it can learn the value again.
    Chosen {
        slot: Slot,
        ballot: Ballot,
        payload: SlotValue,
    },
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct Durable {
    pub promised: Ballot,
    /// The value that this node has accepted or learned for each log slot, or `None` if it has none. Index 0 holds slot 1.
    votes_by_slot: ChunkedVec<Option<AcceptedValue>>,
}

impl Durable {
    pub fn apply(&mut self, write: &DiskRecord) {
        match write {
            DiskRecord::Promise(ballot) => self.promised = *ballot,
            DiskRecord::Accept { slot, ballot, payload } => {
                let chosen = self.chosen_value(*slot) == Some(payload);
                self.set_vote(*slot, AcceptedValue { ballot: *ballot, payload: payload.clone(), chosen });
            }
            DiskRecord::Chosen { slot, ballot, payload } => {
                // A value accepted in a higher ballot is the same value, so the vote keeps the higher ballot.
                let ballot = self.vote_in_slot(*slot).map_or(*ballot, |known| known.ballot.max(*ballot));
                self.set_vote(*slot, AcceptedValue { ballot, payload: payload.clone(), chosen: true });
            }
        }
    }

    fn set_vote(&mut self, slot: Slot, vote: AcceptedValue) {
        self.votes_by_slot.pad_to(slot.0);
        self.votes_by_slot.set(slot.0 - 1, Some(vote));
    }

    pub fn vote_in_slot(&self, slot: Slot) -> Option<&AcceptedValue> {
        self.votes_by_slot.get(slot.0.checked_sub(1)?)?.as_ref()
    }

    /// The slot's value, if the node knows it to be chosen.
    pub fn chosen_value(&self, slot: Slot) -> Option<&SlotValue> {
        self.vote_in_slot(slot).filter(|vote| vote.chosen).map(|vote| &vote.payload)
    }

    /// The highest log slot for which this node holds an accepted or chosen value, or slot 0 if there is none.
    pub fn last_slot(&self) -> Slot {
        Slot(self.votes_by_slot.len())
    }

    /// The votes for slots `from` to `to` inclusive, skipping gaps.
    pub fn votes_in_range(
        &self,
        from: Slot,
        to: Slot,
    ) -> impl DoubleEndedIterator<Item = (Slot, &AcceptedValue)> {
        let slots = (from.0.max(1)..=to.min(self.last_slot()).0).map(Slot);
        slots.filter_map(|slot| Some((slot, self.vote_in_slot(slot)?)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_node_has_ballots_of_its_own() {
        for nodes in 1..=9 {
            for who in (1..=nodes).map(ActorId::node) {
                for after in (0..40).map(Ballot) {
                    let next = after.next_owned_by(who, nodes);
                    assert_eq!(next.owner(nodes), who, "{next} after {after} of {nodes}");
                    assert!(next > after && next.0 <= after.0 + u64::from(nodes));
                }
            }
        }
    }

    #[test]
    fn what_is_chosen_stays_chosen_in_a_higher_ballot() {
        let mut disk = Durable::default();
        let (slot, payload) = (Slot(3), SlotValue::NoOp);
        disk.apply(&DiskRecord::Accept { slot, ballot: Ballot(4), payload: payload.clone() });
        assert_eq!(
            (disk.chosen_value(slot), disk.last_slot(), disk.vote_in_slot(Slot(2))),
            (None, slot, None)
        );
        disk.apply(&DiskRecord::Chosen { slot, ballot: Ballot(1), payload: payload.clone() });
        disk.apply(&DiskRecord::Accept { slot, ballot: Ballot(7), payload: payload.clone() });
        assert_eq!(
            disk.vote_in_slot(slot),
            Some(&AcceptedValue { ballot: Ballot(7), payload, chosen: true })
        );
        assert_eq!(disk.votes_in_range(Slot(0), Slot(9)).count(), 1);
    }
}
