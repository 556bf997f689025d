//! Checks that a request never takes effect if its client was told that it failed. The two events can come in either order.

use sim::kit::monitor::push_bounded;
use sim::prelude::*;
use std::ops::RangeInclusive;

/// How many of each client's latest refusals, and how many of its latest commits, are remembered.
const MAX_OUTCOMES_PER_CLIENT: usize = 32;

/// The numbers under which a client sent one request. It renumbers the request whenever the server has restarted.
pub(crate) type RequestNumbers = RangeInclusive<u64>;

/// Matches refused requests with committed ones. `Id` identifies a transaction or an order.
#[derive(Clone, Debug)]
pub(crate) struct RefusalLedger<Id> {
    refused: SortedMap<ActorId, VecDeque<RequestNumbers>>,
    committed: SortedMap<ActorId, VecDeque<(u64, Id)>>,
}

impl<Id> Default for RefusalLedger<Id> {
    fn default() -> Self {
        Self { refused: SortedMap::new(), committed: SortedMap::new() }
    }
}

impl<Id: Copy> RefusalLedger<Id> {
    /// Records that `client` received a refusal. Returns the transaction that has committed the request, if any.
    pub(crate) fn record_refusal(&mut self, client: ActorId, numbers: &RequestNumbers) -> Option<Id> {
        push_bounded(self.refused.entry(client).or_default(), numbers.clone(), MAX_OUTCOMES_PER_CLIENT);
        self.committed.get(&client)?.iter().find(|(number, _)| numbers.contains(number)).map(|(_, id)| *id)
    }

    /// Records that `id` committed request `number` of `client`. Returns true if that request was refused.
    pub(crate) fn record_commit(&mut self, client: ActorId, number: u64, id: Id) -> bool {
        push_bounded(self.committed.entry(client).or_default(), (number, id), MAX_OUTCOMES_PER_CLIENT);
        self.refused.get(&client).is_some_and(|all| all.iter().any(|numbers| numbers.contains(&number)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refusal_covers_every_number_of_its_request_and_no_other() {
        let (client, other) = (ActorId::client(1), ActorId::client(2));
        let mut ledger = RefusalLedger::default();
        assert!(!ledger.record_commit(client, 1, 'a'));
        assert_eq!(ledger.record_refusal(client, &(2..=3)), None);
        assert!(!ledger.record_commit(other, 2, 'b'));
        assert!(ledger.record_commit(client, 2, 'c'));
        assert!(!ledger.record_commit(client, 4, 'd'));
        assert_eq!(ledger.record_refusal(client, &(4..=5)), Some('d'));
    }
}
