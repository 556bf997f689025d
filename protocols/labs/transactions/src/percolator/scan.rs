//! Checks the invariants by scanning every row. It is independent of the monitor.

use super::{AccountRow, Actor, Invariant, Percolator};
use crate::bank::Coins;
use crate::household::{Account, balance};
use sim::prelude::*;

/// Returns the invariants that the cluster's current state violates, each with an explanation. Nothing is checked while a shard
/// is down, because the writes that it lost are known only once it restarts.
pub(super) fn find_violations(cluster: &Cluster<'_, Percolator>) -> Vec<(Invariant, String)> {
    let shards = cluster.running(Actor::shard).map(|(_, shard)| shard.store());
    let rows: SortedMap<Account, &AccountRow> = shards.clone().flat_map(|store| store.rows()).collect();
    if shards.count() < usize::from(cluster.settings.shards) {
        return Vec::new();
    }
    row_violations(&rows, cluster.settings.initial_balance)
}

fn row_violations(rows: &SortedMap<Account, &AccountRow>, opening: Coins) -> Vec<(Invariant, String)> {
    let mut violations = Vec::new();
    let versions = rows.values().flat_map(|row| &row.versions);
    let committed: SortedSet<_> = versions.map(|version| version.start).collect();
    for (account, row) in rows {
        let Some(start) = row.rolled_back.iter().find(|start| committed.contains(start)) else { continue };
        let sentence = format!(
            "the transaction with start timestamp {start} was rolled back on account “{account}” but committed on another"
        );
        violations.push((Invariant::Atomic, sentence));
    }
    let holds = |account: Account| {
        let Some(row) = rows.get(&account) else { return opening };
        let lock = row.lock.as_ref().filter(|lock| committed.contains(&lock.start));
        let cell = lock.map(|lock| &lock.cell).or(row.versions.last().map(|version| &version.cell));
        cell.map_or(opening, |cell| balance(cell, opening))
    };
    for pair in rows.keys().map(|account| account.household()) {
        let [one, other] = Account::of_household(pair);
        let sum = holds(one) + holds(other);
        if sum < Coins(0) {
            let sentence = format!("accounts “{one}” and “{other}” have a combined balance of {sum}");
            violations.push((Invariant::NoOverdraft, sentence));
        }
    }
    violations
}

#[cfg(test)]
mod tests {
    use super::super::store::Version;
    use super::super::timestamp::Timestamp;
    use super::*;
    use crate::household::LedgerEntry;

    /// A row in which the transaction that began at `start` has withdrawn `amount`.
    fn withdrawn(start: u64, amount: i64) -> AccountRow {
        let cell = [LedgerEntry { what: "milk".into(), amount: Coins(-amount) }].into();
        let version =
            Version { what: "milk".into(), start: Timestamp(start), at: Timestamp(start + 1), cell };
        AccountRow { versions: vec![version], ..AccountRow::default() }
    }

    fn found(ann: &AccountRow, bob: &AccountRow) -> Vec<Invariant> {
        let rows = [(Account(0), ann), (Account(1), bob)].into_iter().collect();
        let mut found: Vec<_> =
            row_violations(&rows, Coins(100)).into_iter().map(|(invariant, _)| invariant).collect();
        found.dedup();
        found
    }

    #[test]
    fn a_transaction_that_is_both_committed_and_rolled_back_is_found() {
        let rolled_back = |start| AccountRow { rolled_back: vec![Timestamp(start)], ..AccountRow::default() };
        assert!(found(&withdrawn(1, 10), &rolled_back(3)).is_empty());
        assert_eq!(found(&withdrawn(1, 10), &rolled_back(1)), [Invariant::Atomic]);
    }

    #[test]
    fn an_overdrawn_household_is_found() {
        assert!(found(&withdrawn(1, 150), &withdrawn(3, 50)).is_empty());
        assert_eq!(found(&withdrawn(1, 150), &withdrawn(3, 51)), [Invariant::NoOverdraft]);
    }
}
