//! Checks the invariants by scanning the whole cluster, reading the decisions from the logs. It is slow, and
//! independent of the monitor, which is tested against it.

use super::monitor::describe_orphaned_lock;
use super::{Actor, BalanceChange, Invariant, LogRecord, TransactionId, TwoPhaseCommit};
use crate::bank::views_and_metrics::node_logs;
use crate::bank::{Coins, describe_overdraft};
use sim::prelude::*;

/// Returns `(in accounts, in transit)`: the sum of all committed balances, and the net change that participants have prepared but
/// not yet applied. The latter counts only transactions for which `is_committed` returns true.
pub(super) fn money_totals(
    cluster: &Cluster<'_, TwoPhaseCommit>,
    is_committed: impl Fn(&TransactionId) -> bool,
) -> (Coins, Coins) {
    let branches = cluster.settings.account_placement();
    let (mut in_accounts, mut in_transit) = (Coins(0), Coins(0));
    for (node, log, _) in node_logs(cluster, Actor::log_with_durable_len) {
        in_accounts += branches.accounts_on(node).map(|it| log.balance(it, branches.opening)).sum();
        for (_, prepared) in log.prepared.iter().filter(|(id, _)| is_committed(id)) {
            in_transit += prepared.changes.iter().map(BalanceChange::delta).sum();
        }
    }
    (in_accounts, in_transit)
}

/// Scans the cluster's current state, and returns each violated invariant with a description. Conservation of money is not
/// checked while a node is down, because only its restart shows what it has lost.
pub(super) fn find_violations(cluster: &Cluster<'_, TwoPhaseCommit>) -> Vec<(Invariant, String)> {
    let mut violations = Vec::new();
    let branches = cluster.settings.account_placement();
    let (mut committed, mut aborted, mut decided) = (SortedMap::new(), SortedMap::new(), SortedSet::new());
    for (node, log, durable_count) in node_logs(cluster, Actor::log_with_durable_len) {
        if cluster.actor_state(node).is_none() {
            continue;
        }
        for (at, record) in (0..).zip(log.records().iter()) {
            match record {
                LogRecord::Committed(id) => drop(committed.insert(*id, node)),
                LogRecord::Aborted(id) => drop(aborted.insert(*id, node)),
                LogRecord::Commit { id, .. } if at < durable_count => drop(decided.insert(*id)),
                _ => {}
            }
        }
        for account in branches.accounts_on(node) {
            let coins = log.balance(account, branches.opening);
            if coins < Coins(0) {
                violations.push((Invariant::NoOverdraft, describe_overdraft(node, account, coins)));
            }
        }
    }
    let (in_accounts, in_transit) =
        money_totals(cluster, |id| committed.contains_key(id) || decided.contains(id));
    let total = branches.total_money();
    let all_up = cluster.actors.iter().all(|(_, actor, _)| actor.is_some());
    if all_up && in_accounts + in_transit != total {
        let sentence = format!(
            "the money in accounts ({in_accounts}) and in transit ({in_transit}) does not add up to {total}"
        );
        violations.push((Invariant::Conservation, sentence));
    }
    for (id, one) in &committed {
        let Some(other) = aborted.get(id) else { continue };
        let sentence =
            format!("participant {one} committed transaction {id}, but participant {other} aborted it");
        violations.push((Invariant::Atomic, sentence));
    }
    for (node, shard) in cluster.running(Actor::shard) {
        for (account, lock) in shard.locks().iter() {
            let holders = lock.holders.iter().map(|claim| claim.age.id);
            for id in holders.filter(|id| !shard.transactions().contains_key(id)) {
                violations.push((Invariant::NoOrphanedLocks, describe_orphaned_lock(node, account, id)));
            }
        }
    }
    violations
}

#[cfg(test)]
mod tests {
    use super::super::log::TransactionLog;
    use super::super::settings::Settings;
    use super::super::shard::Shard;
    use super::super::transaction::WaitDiePriority;
    use super::*;
    use crate::bank::{Account, Fold};
    use sim::{Parameters, Time};

    const N3: ActorId = ActorId::node(3);
    const ID: TransactionId = TransactionId { coordinator: ActorId::node(1), life: 1, number: 1 };
    const RENT: Account = Account(0);

    /// Scans a cluster in which one shard has this log, and returns whether the scan reports `invariant`.
    fn finds(invariant: Invariant, log: &TransactionLog, change: impl Fn(Shard) -> Shard) -> bool {
        let settings = &Settings::of(&Parameters::defaults(Settings::PARAMETERS));
        let shard = Actor::Shard(Box::new(change(Shard::from_log(N3, settings.account_placement(), log))));
        let actors = vec![(N3, Some(&shard), log)];
        let cluster = Cluster { now: Time::ZERO, settings, actors, clocks: Vec::new(), backlog: Vec::new() };
        find_violations(&cluster).iter().any(|(found, _)| found.name() == invariant.name())
    }

    #[test]
    fn an_overdrawn_account_is_found() {
        for (balance, overdrawn) in [(0, false), (-1, true)] {
            let mut log = TransactionLog::default();
            let changes = [BalanceChange { account: RENT, before: Coins(100), after: Coins(balance) }].into();
            let age = WaitDiePriority { began: Time::ZERO, id: ID };
            log.apply(&LogRecord::Prepare { id: ID, age, writers: [N3].into(), changes, settled: ID });
            log.apply(&LogRecord::Committed(ID));
            assert_eq!(finds(Invariant::NoOverdraft, &log, |shard| shard), overdrawn);
        }
    }

    #[test]
    fn a_lock_without_a_transaction_is_found() {
        assert!(!finds(Invariant::NoOrphanedLocks, &TransactionLog::default(), |shard| shard));
        assert!(finds(Invariant::NoOrphanedLocks, &TransactionLog::default(), |shard| shard
            .with_orphaned_lock(RENT, ID)));
    }
}
