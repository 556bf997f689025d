//! The workload generator for household clients: picks random transactions and moves on from exhausted
//! households.

use super::{Account, LedgerEntries, TransactionRequest, balance, insufficient_funds_text};
use crate::bank::Coins;
use sim::client::unique_value;
use sim::prelude::*;

/// The combined balance at or below which a household counts as out of money, so that clients move on to the next one.
const BALANCE_TRIGGERING_HOUSEHOLD_SWITCH: Coins = Coins(10);
/// How many ledger entries a household's two accounts may reach in total before clients switch to the next household. This keeps
/// the stored values short.
const LEDGER_ENTRIES_BEFORE_HOUSEHOLD_SWITCH: usize = 12;
/// The most requests that a client makes before it moves on to the next household (pair of accounts), even if the current one
/// still seems usable. This keeps the ledgers short, which matters because every version of an account holds all of its entries.
const MAX_REQUESTS_PER_HOUSEHOLD: u64 = 40;

/// The settings that shape the clients' random transactions on households (pairs of accounts), such as the share of read-only
/// requests.
#[derive(Clone, Copy, Debug)]
pub struct WorkloadMix {
    pub clients: u16,
    /// How many households (pairs of accounts) a client chooses among for each request. Exhausted households are replaced by new
    /// ones.
    pub households: u32,
    /// The percentage of requests that are read-only.
    pub reads_share: u64,
    /// The initial balance of each account.
    pub opening: Coins,
}

/// Generates one client's transactions, and tracks which households it is using.
#[derive(Clone, Debug, Default, Serialize)]
pub struct HouseholdWorkload {
    /// The number of requests made so far.
    request_count: u64,
    /// The name of the client's latest transaction, such as `milk`. It labels the ledger entries that the transaction writes, and
    /// is unique across all clients.
    pub what: Arc<str>,
    /// The index of the lowest household (pair of accounts) that the client still generates transactions for. It has moved on
    /// from all earlier ones.
    first_active_household: u32,
    /// How many requests the client had made when it last moved on to a new household (pair of accounts).
    request_count_at_household_switch: u64,
}

impl HouseholdWorkload {
    pub fn random_transaction(&self, mix: WorkloadMix, mut draw: KeyedRng) -> TransactionRequest {
        let pair = self.first_active_household + draw.random_range(0..mix.households.max(1));
        let [mut one, mut other] = Account::of_household(pair);
        if draw.random_range(0..2) == 0 {
            (one, other) = (other, one);
        }
        let amount = Coins(10 * draw.random_range(1..=7));
        match (draw.random_range(0..100) < mix.reads_share, draw.random_range(0..4)) {
            (true, _) => TransactionRequest::read_household(one),
            (false, 0) => TransactionRequest::transfer(one, other, amount),
            (false, 1) => TransactionRequest::deposit(one, amount),
            (false, _) => TransactionRequest::withdrawal(&[one], amount),
        }
    }

    /// Gives the client's next transaction a unique name, stored in `what`, and increments the request count. If the client has
    /// made more than `MAX_REQUESTS_PER_HOUSEHOLD` requests since it last switched households (pairs of accounts), it switches to
    /// the next one.
    pub fn name_next_transaction(&mut self, client: ActorId, mix: WorkloadMix) {
        let client_index = u64::from(client.number()) - 1;
        self.what = unique_value(self.request_count * u64::from(mix.clients.max(1)) + client_index);
        self.request_count += 1;
        if self.request_count - self.request_count_at_household_switch > MAX_REQUESTS_PER_HOUSEHOLD {
            (self.first_active_household, self.request_count_at_household_switch) =
                (self.first_active_household + 1, self.request_count);
        }
    }

    /// Records a successful transaction. Returns its reads and writes for the history, including the values read, and the
    /// response text.
    pub fn record_success(
        &mut self,
        request: &TransactionRequest,
        values_read: &[(Account, LedgerEntries)],
        mix: WorkloadMix,
    ) -> (Vec<Value>, String) {
        let left = values_read.iter().map(|(_, cell)| balance(cell, mix.opening)).sum();
        let entry_count = values_read.iter().map(|(_, cell)| cell.len()).sum();
        self.switch_household_if_used_up(request, left, entry_count, mix);
        let response =
            if request.is_read_only() { mix.format_balances(values_read) } else { "ok".to_owned() };
        (request.to_history_ops(&self.what, Some(values_read)), response)
    }

    /// Records that a transaction was declined because its household (pair of accounts) has only `balance`. Returns `(output for
    /// the history, response text)`. The output is the reason followed by the values read, so that the checkers can verify those
    /// reads too.
    pub fn record_insufficient_funds(
        &mut self,
        request: &TransactionRequest,
        balance: Coins,
        values_read: &[(Account, LedgerEntries)],
        mix: WorkloadMix,
    ) -> (Vec<Value>, String) {
        self.switch_household_if_used_up(request, balance, 0, mix);
        let response = insufficient_funds_text(balance);
        let reads = request.to_history_read_ops(values_read);
        ([response.to_value()].into_iter().chain(reads).collect(), response)
    }

    /// Stops using the household (pair of accounts) that `request` read, and all earlier ones, if it has run out of money or its
    /// ledgers are too long. Does nothing if the client is not currently using that household. `balance` and `entry_count` are
    /// totals over the accounts that the request read.
    fn switch_household_if_used_up(
        &mut self,
        request: &TransactionRequest,
        balance: Coins,
        entry_count: usize,
        mix: WorkloadMix,
    ) {
        let own = self.first_active_household..self.first_active_household + mix.households;
        // A read of only one account does not reveal the household's balance.
        let is_spent = balance <= BALANCE_TRIGGERING_HOUSEHOLD_SWITCH && request.looks.len() > 1;
        let Some(pair) = request.looks.last().map(|account| account.household()) else { return };
        if (is_spent || entry_count >= LEDGER_ENTRIES_BEFORE_HOUSEHOLD_SWITCH) && own.contains(&pair) {
            (self.first_active_household, self.request_count_at_household_switch) =
                (pair + 1, self.request_count);
        }
    }
}

/// Returns the user command that would repeat a recorded transaction, such as `deposit c1 ann 20`.
pub fn to_user_command(operation: &OperationRecord) -> Option<String> {
    let (verb, words) = TransactionRequest::command_from_history_ops(&operation.input)?;
    Some(format!("{verb} {} {words}", operation.client))
}

impl WorkloadMix {
    /// The balances of the accounts that a transaction read, such as `ann 100, bob 50`.
    pub(crate) fn format_balances(self, values_read: &[(Account, LedgerEntries)]) -> String {
        join_with(
            values_read.iter().map(|(name, cell)| format!("{name} {}", balance(cell, self.opening))),
            ", ",
        )
    }
}
