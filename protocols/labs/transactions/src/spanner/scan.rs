//! Checks the invariants by scanning every replica's log, independently of the monitor. Reads are not logged,
//! so it cannot check snapshot stability.

use super::{Actor, DurableState, Invariant, LogRecord, Spanner};
use sim::prelude::*;

pub(super) fn find_violations(cluster: &Cluster<'_, Spanner>) -> Vec<(Invariant, String)> {
    find_violations_in_durable_state(cluster.running(Actor::replica).map(|(_, replica)| &replica.core().disk))
}

fn find_violations_in_durable_state<'a>(
    disks: impl Iterator<Item = &'a DurableState> + Clone,
) -> Vec<(Invariant, String)> {
    let mut violations = Vec::new();
    let mut committed = SortedMap::new();
    for (account, versions) in disks.clone().flat_map(|disk| disk.store.versions_by_account()) {
        for pair in versions.windows(2).filter(|pair| pair[0].at >= pair[1].at) {
            let sentence = format!(
                "transaction “{}” wrote to account “{account}” before transaction “{}” but does not have \
                 an earlier timestamp",
                pair[0].txn, pair[1].txn
            );
            violations.push((Invariant::MonotonicTimestamps, sentence));
        }
        for version in versions {
            if committed.insert(&version.txn, version.at).is_some_and(|before| before != version.at) {
                let sentence = format!("transaction “{}” has two different commit timestamps", version.txn);
                violations.push((Invariant::Atomic, sentence));
            }
        }
    }
    for record in disks.flat_map(|disk| disk.log.range(0, disk.applied)) {
        let LogRecord::Settle { txn, at: None } = record else { continue };
        if committed.contains_key(txn) {
            let sentence = format!("transaction “{txn}” was committed in one group but aborted in another");
            violations.push((Invariant::Atomic, sentence));
        }
    }
    violations
}

#[cfg(test)]
mod tests {
    use super::super::log::{Ballot, DiskRecord};
    use super::super::txn::TransactionAttempt;
    use super::*;
    use crate::bank::Coins;
    use crate::household::Account;
    use sim::{ActorId, Time};

    fn txn(number: u64) -> TransactionAttempt {
        TransactionAttempt { since: Time::ZERO, client: ActorId::client(1), number, what: "milk".into() }
    }

    fn commit(number: u64, account: u32, millis: u64) -> LogRecord {
        LogRecord::Commit {
            txn: txn(number),
            books: [(Account(account), Coins(1))].into(),
            at: Time::millis(millis),
        }
    }

    /// Scans one replica for each log, with all its records applied.
    fn found(logs: &[&[LogRecord]]) -> Vec<Invariant> {
        let disk = |records: &&[LogRecord]| {
            let mut disk = DurableState::default();
            disk.apply(&DiskRecord::Append {
                ballot: Ballot::default(),
                from: 0,
                records: (*records).into(),
            });
            disk.apply(&DiskRecord::Apply(disk.log.len()));
            disk
        };
        let disks: Vec<DurableState> = logs.iter().map(disk).collect();
        find_violations_in_durable_state(disks.iter()).into_iter().map(|(invariant, _)| invariant).collect()
    }

    #[test]
    fn timestamps_that_do_not_rise_are_found() {
        assert!(found(&[&[commit(1, 0, 10), commit(2, 0, 11)]]).is_empty());
        assert_eq!(found(&[&[commit(1, 0, 10), commit(2, 0, 10)]]), [Invariant::MonotonicTimestamps]);
    }

    #[test]
    fn groups_that_disagree_about_a_transaction_are_found() {
        assert!(found(&[&[commit(1, 0, 10)], &[commit(1, 1, 10)]]).is_empty());
        assert_eq!(found(&[&[commit(1, 0, 10)], &[commit(1, 1, 11)]]), [Invariant::Atomic]);
        let abort = LogRecord::Settle { txn: txn(1), at: None };
        assert_eq!(found(&[&[commit(1, 0, 10)], &[abort]]), [Invariant::Atomic]);
    }
}
