//! The workload generator for household clients: picks random transactions and moves on from exhausted
//! households.

use super::{Account, LedgerEntries, TransactionRequest, balance, insufficient_funds_text};
use crate::bank::Coins;
use sim::client::unique_value;
use sim::prelude::*;

/// The combined balance at or below which a household counts as out of money, so that clients move on to the next one.
const BALANCE_TRIGGERING_HOUSEHOLD_SWITCH: Coins = Coins(10);
/// The number of ledger entries in a household's accounts at which clients move on to the next household.
const LEDGER_ENTRIES_BEFORE_HOUSEHOLD_SWITCH: usize = 12;
/// The number of requests after which a client moves on to the next household, even if it has not seen the current one run out of
/// money or reach `LEDGER_ENTRIES_BEFORE_HOUSEHOLD_SWITCH`. Every version of an account holds all of its entries, so the lists must stay
/// short.
const MAX_REQUESTS_PER_HOUSEHOLD: u64 = 40;

/// The parameters of the household workload, such as the share of read-only requests. They come from a lab's settings.
#[derive(Clone, Copy, Debug)]
pub struct WorkloadMix {
    pub clients: u16,
    /// The number of households in use at a time.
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
    /// The name of the latest request, such as `milk`. It is unique across all clients.
    pub what: Arc<str>,
    /// The index of the first household still in use.
    first_active_household: u32,
    /// The value of `request_count` when the client moved to `first_active_household`.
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

    /// Stores a unique name for the client's next request in `what`, and counts the request. Moves on to the next household after
    /// more than `MAX_REQUESTS_PER_HOUSEHOLD` requests without a move.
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
        let found = values_read.iter().map(|(name, cell)| format!("{name} {}", balance(cell, mix.opening)));
        let response = if request.is_read_only() { join_with(found, ", ") } else { "ok".to_owned() };
        (request.to_history_ops(&self.what, Some(values_read)), response)
    }

    /// Records a transaction that was declined because the household has only `balance`. Returns the operation's output for the
    /// history, and the response text. The output holds the reason and the values read, which the checkers verify like any other
    /// reads.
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

    /// Moves the client past the household of `request` if that household is in use and has run out of money or has too many
    /// entries. `balance` and `entry_count` are totals over the accounts that the request read.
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

/// The command that would issue the same operation.
pub fn to_user_command(operation: &OperationRecord) -> Option<String> {
    let (verb, words) = TransactionRequest::command_from_history_ops(&operation.input)?;
    Some(format!("{verb} {} {words}", operation.client))
}

crate::deprecated::aliases!(household::generator);
