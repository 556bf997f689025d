//! Reconstructs each transaction's attempts, with what they read and how they ended.

use super::{account_row, find_name_and_worker};
use crate::bank::Coins;
use crate::household::history::ClientTransaction;
use crate::household::{Account, LedgerEntries, balance, transaction_name, transaction_number};
use crate::percolator::{AbortReason, Fact, Percolator, Timestamp};
use crate::whiteboard_helpers::transaction_colour;
use sim::EventId;
use sim::prelude::drawing::*;

/// A transaction that has taken at least one snapshot.
pub(super) struct Transaction<'a> {
    pub request: &'a ClientTransaction,
    /// The purchase that identifies the transaction in facts and in ledger entries.
    pub purchase: &'a str,
    pub attempts: Vec<Attempt>,
}

pub(super) struct Attempt {
    pub start: Timestamp,
    pub began: EventId,
    pub reads: Vec<(Account, LedgerEntries)>,
    pub end: Option<(EventId, Ending)>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Ending {
    Committed(Timestamp),
    Aborted(AbortReason),
    /// The snapshot had only this combined balance.
    Declined(Coins),
}

impl<'a> Transaction<'a> {
    pub fn find(
        cluster: &Cluster<'_, Percolator>,
        request: &'a ClientTransaction,
        facts: &[(Time, ActorId, EventId, &'a Fact)],
    ) -> Option<Self> {
        let purchase = find_name_and_worker(request, facts).0?;
        let mut attempts: Vec<Attempt> = Vec::new();
        for &(at, _, event, fact) in facts.iter().filter(|(at, ..)| *at >= request.operation.invoked) {
            let ending = match fact {
                Fact::Begins { what, start, .. } if **what == *purchase && at <= request.completed_at() => {
                    let reads = request
                        .read_set
                        .iter()
                        .map(|account| (*account, entries_at(cluster, *account, *start)));
                    attempts.push(Attempt { start: *start, began: event, reads: reads.collect(), end: None });
                    continue;
                }
                Fact::Commits { what, at, .. } if **what == *purchase => Ending::Committed(*at),
                Fact::AttemptAborted { what, why } if **what == *purchase => Ending::Aborted(*why),
                Fact::InsufficientFunds { what, left } if **what == *purchase => Ending::Declined(*left),
                _ => continue,
            };

            // The first commit, that of the primary, is final. A decline is not, because the oracle may reject it.
            if let Some(attempt) = attempts.last_mut().filter(|attempt| !attempt.has_committed()) {
                attempt.end = Some((event, ending));
            }
        }

        // With a planted bug, a transaction may read something other than its snapshot. Its response says what.
        for (account, entries) in &mut attempts.last_mut()?.reads {
            if let Some(reported) = request.entries_read(*account) {
                *entries = reported;
            }
        }
        Some(Self { request, purchase, attempts })
    }

    pub fn name(&self) -> String {
        transaction_name(self.purchase)
    }

    pub fn colour(&self) -> u8 {
        transaction_colour(transaction_number(self.purchase).map_or(0, |number| number - 1))
    }
}

impl Attempt {
    pub fn ending(&self) -> Option<Ending> {
        self.end.map(|(_, ending)| ending)
    }

    pub fn has_committed(&self) -> bool {
        matches!(self.ending(), Some(Ending::Committed(_)))
    }

    /// The balances that the attempt read, such as `ann 100, bob 100`.
    pub fn format_reads(&self, opening: Coins) -> String {
        let format = |(account, entries): &(Account, LedgerEntries)| {
            format!("{account} {}", format_coins(balance(entries, opening)))
        };
        join_with(self.reads.iter().map(format), ", ")
    }

    /// The balances that the attempt writes if it commits, such as `ann = −50`.
    pub fn format_writes(&self, request: &ClientTransaction, opening: Coins) -> String {
        let writes = request.changes().filter_map(|(account, amount)| {
            let (_, entries) = self.reads.iter().find(|(read, _)| *read == account)?;
            Some(format!("{account} = {}", format_coins(balance(entries, opening) + amount)))
        });
        join_with(writes, ", ")
    }
}

/// An account's entries in the snapshot at `timestamp`.
pub(super) fn entries_at(
    cluster: &Cluster<'_, Percolator>,
    account: Account,
    timestamp: Timestamp,
) -> LedgerEntries {
    let version = account_row(cluster, account).and_then(|row| row.version_at(timestamp));
    version.map(|version| Arc::clone(&version.cell)).unwrap_or_default()
}

/// Formats an amount with a true minus sign.
pub(super) fn format_coins(coins: Coins) -> String {
    coins.to_string().replace('-', "−")
}
