//! Renders the households' accounts as a table strip.

use super::{Account, LedgerEntries, balance, format_entries};
use crate::bank::Coins;
use sim::prelude::*;
use sim::view::{Emphasis, StatePanel, TableEntry, TableRow};

/// The maximum number of households (pairs of accounts) in the Accounts table.
const MAX_SHOWN_HOUSEHOLDS: usize = 3;

/// The display state of an account: its entries and its lock, if any.
#[derive(Clone, Debug, Default)]
pub struct ShownAccount {
    pub cell: LedgerEntries,
    pub lock: Option<ShownLock>,
}

/// A lock on an account, as the Accounts table shows it. `what` is the name of the transaction that holds it, and `detail` is the
/// tooltip.
#[derive(Clone, Debug)]
pub struct ShownLock {
    pub what: Arc<str>,
    /// The account's balance if the transaction commits, when that is known.
    pub would: Option<Coins>,
    pub detail: String,
}

/// Builds the Accounts table for the newest households, newest first: a row for each of a household's two accounts, then their
/// total. `shard_of` gives the node that stores an account, and `initial_balance` is each account's initial balance.
pub fn accounts_table_panel(
    shown: &SortedMap<Account, ShownAccount>,
    shard_of: impl Fn(Account) -> ActorId,
    initial_balance: Coins,
) -> StatePanel {
    let mut pairs: Vec<u32> = shown.keys().rev().map(|account| account.household()).collect();
    pairs.dedup();
    if pairs.is_empty() {
        pairs.push(0);
    }
    let of_account = |account: Account| {
        let ShownAccount { cell, lock } = shown.get(&account).cloned().unwrap_or_default();
        let holds = balance(&cell, initial_balance);
        let pending = |text: String| TableEntry::new(text).emphasised(Emphasis::InTransition);
        let holds = match lock.as_ref().map(|lock| lock.would) {
            None => TableEntry::new(holds.to_string()),
            Some(None) => pending(format!("{holds}?")),
            Some(Some(would)) if would == holds => TableEntry::new(format!("{holds} (unchanged)")),
            Some(Some(would)) => pending(format!("{holds} or {would}?")),
        };
        let locked = lock
            .map_or_else(TableEntry::default, |lock| TableEntry::new(lock.what).with_tooltip(lock.detail));
        let entries = TableEntry::new(join_with(cell.iter().rev(), ", ")).with_tooltip(format_entries(&cell));
        TableRow::with_label(Some(shard_of(account)), account, [holds, locked, entries])
    };
    let of_pair = |pair: u32| {
        let both = Account::of_household(pair);
        let holds = |account: &Account| {
            shown.get(account).map_or(initial_balance, |it| balance(&it.cell, initial_balance))
        };
        let sum: Coins = both.iter().map(holds).sum();
        let tone = if sum < Coins(0) { Emphasis::Divergent } else { Emphasis::Plain };
        let together =
            [TableEntry::new(sum.to_string()).emphasised(tone), TableEntry::default(), TableEntry::default()];
        both.into_iter().map(of_account).chain([TableRow::with_label(None, "household total", together)])
    };
    let rows = pairs.into_iter().take(MAX_SHOWN_HOUSEHOLDS).flat_map(of_pair);
    let legend = "Each entry names a transaction and its amount. A coloured balance is not final yet.";
    StatePanel::table("Accounts", legend, ["balance", "locked by", "latest entries"], rows)
}
