//! Checks the invariants incrementally, from facts. What a shard lost in a crash is read from its state on
//! restart.

use super::settings::NodeLayout;
use super::{Actor, Fact, Invariant, Percolator, Settings, Timestamp};
use crate::bank::Coins;
use crate::household::{Account, balance, transaction_name};
use sim::kit::monitor::keep_highest_keys;
use sim::prelude::*;
use smallvec::SmallVec;

/// The maximum number of transactions that the monitor tracks, and separately of accounts. Beyond that, it forgets the oldest
/// transactions and the lowest-numbered accounts, which clients have stopped using.
const MAX_TRACKED_TRANSACTIONS_OR_ACCOUNTS: usize = 1_024;

/// An account's committed balance and lock at its shard.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct AccountState {
    committed_balance: Coins,
    /// The lock holder's start timestamp, and the balance if it commits.
    prewrite: Option<(Timestamp, Coins)>,
}

/// The accounts on which a transaction was committed (`true`) or rolled back (`false`), each with the transaction's
/// name. Two transactions share a start timestamp only if the oracle reissues it.
type IsCommittedByAccount = SmallVec<(Account, bool, Arc<str>), 2>;

#[derive(Clone, Debug)]
pub struct Monitor {
    layout: NodeLayout,
    initial_balance: Coins,
    accounts: Arc<SortedMap<Account, AccountState>>,
    outcomes_by_start_ts: Arc<SortedMap<Timestamp, IsCommittedByAccount>>,
}

impl sim::Monitor<Percolator> for Monitor {
    fn new(settings: &Settings, _parameters: &Parameters) -> Self {
        let (layout, initial_balance) = (settings.node_layout(), settings.initial_balance);
        Self { layout, initial_balance, accounts: Arc::default(), outcomes_by_start_ts: Arc::default() }
    }

    fn on_fact(&mut self, _: Time, _: ActorId, fact: &Fact, _: Option<&Actor>, report: &mut MonitorReport) {
        Invariant::report_coverage(fact, report);
        match fact {
            Fact::Locks { account, start, holds, .. } => {
                self.account_mut(*account).prewrite = Some((*start, *holds))
            }
            Fact::Commits { account, start, what, .. } => {
                let tracked = self.account_mut(*account);
                if let Some((_, holds)) = tracked.prewrite.take_if(|(by, _)| by == start) {
                    tracked.committed_balance = holds;
                }
                self.record_commit_or_rollback(*start, *account, true, what, report);
                self.check_overdrafts(*start, *account, report);
            }
            Fact::RollsBack { account, start, what } => {
                self.account_mut(*account).prewrite.take_if(|(by, _)| by == start);
                self.record_commit_or_rollback(*start, *account, false, what, report);
            }

            _ => {}
        }
    }

    /// Resets the tracked state of a restarted shard to what it recovered. Writes that were not durable were never revealed.
    fn on_start(&mut self, _: Time, node: ActorId, state: Option<&Actor>, _: &mut MonitorReport) {
        let Some(Actor::Shard(shard)) = state else { return };
        let (nodes, opening) = (self.layout, self.initial_balance);
        let is_here = |account: &Account| nodes.shard_of(*account) == node;
        for (account, tracked) in Arc::make_mut(&mut self.accounts).iter_mut().filter(|(it, _)| is_here(it)) {
            let row = shard.store().row(*account);
            let last = row.and_then(|row| row.versions.last());
            tracked.committed_balance = last.map_or(opening, |version| balance(&version.cell, opening));
            let lock = row.and_then(|row| row.lock.as_ref());
            tracked.prewrite = lock.map(|lock| (lock.start, balance(&lock.cell, opening)));
        }
        for (start, outcomes) in Arc::make_mut(&mut self.outcomes_by_start_ts).iter_mut() {
            outcomes.retain(|(account, committed, _)| match shard.store().row(*account) {
                _ if !is_here(account) => true,
                Some(row) if *committed => row.commit_timestamp_of(*start).is_some(),
                Some(row) => row.rolled_back.contains(start),
                None => false,
            });
        }
    }
}

impl Monitor {
    fn account_mut(&mut self, account: Account) -> &mut AccountState {
        let (accounts, opening) = (Arc::make_mut(&mut self.accounts), self.initial_balance);
        keep_highest_keys(accounts, MAX_TRACKED_TRANSACTIONS_OR_ACCOUNTS);
        accounts.entry(account).or_insert(AccountState { committed_balance: opening, prewrite: None })
    }

    fn record_commit_or_rollback(
        &mut self,
        start: Timestamp,
        account: Account,
        is_committed: bool,
        transaction: &str,
        report: &mut MonitorReport,
    ) {
        let outcomes = Arc::make_mut(&mut self.outcomes_by_start_ts);
        keep_highest_keys(outcomes, MAX_TRACKED_TRANSACTIONS_OR_ACCOUNTS);
        let fate = outcomes.entry(start).or_default();
        if let Some((other, _, name)) = fate.iter().find(|(_, committed, _)| *committed != is_committed) {
            let (ours, theirs) = ((account, transaction), (*other, &**name));
            let ((one, first), (other, second)) = if is_committed { (ours, theirs) } else { (theirs, ours) };
            let first = transaction_name(first);
            let second = transaction_name(second);
            let sentence = match first == second {
                true if one == other => {
                    format!("transaction {first} was both rolled back and committed on account “{one}”")
                }
                true => format!(
                    "transaction {first} was committed on account “{one}” but rolled back on account “{other}”"
                ),
                false => format!(
                    "start timestamp {start} identifies two transactions: {first} was committed on account “{one}”, but \
                     {second} was rolled back on account “{other}”"
                ),
            };
            report.violation(Invariant::Atomic, sentence);
            report.concerns(&(start, first, second, one, other));
        }
        fate.push((account, is_committed, transaction.into()));
    }

    /// The balance that a new reader of `account` would see. If the account is locked by a transaction that has already committed
    /// on another account, this includes that transaction's write.
    fn balance_visible_to_readers(&self, account: Account) -> Coins {
        let Some(tracked) = self.accounts.get(&account) else { return self.initial_balance };
        let outcomes = |start| self.outcomes_by_start_ts.get(&start).into_iter().flatten();
        let done = tracked.prewrite.filter(|(start, _)| outcomes(*start).any(|(_, committed, _)| *committed));
        done.map_or(tracked.committed_balance, |(_, holds)| holds)
    }

    /// The start timestamp and name of the latest transaction whose write a new reader of `account` would see.
    fn latest_visible_writer(&self, account: Account) -> Option<(Timestamp, &str)> {
        let holder = self.accounts.get(&account).and_then(|it| it.prewrite).map(|(start, _)| start);
        self.outcomes_by_start_ts.iter().rev().find_map(|(start, outcomes)| {
            let holds_lock = holder == Some(*start);
            let (_, _, name) =
                outcomes.iter().find(|(on, committed, _)| *committed && (*on == account || holds_lock))?;
            Some((*start, &**name))
        })
    }

    /// Reports a violation if a commit leaves a household (a pair of accounts) with a negative combined balance. The transaction
    /// that began at `start` has just committed on `account`. The households of the accounts that it still has locked are checked
    /// too.
    fn check_overdrafts(&self, start: Timestamp, account: Account, report: &mut MonitorReport) {
        let locked = self.accounts.iter().filter(|(_, it)| it.prewrite.is_some_and(|(by, _)| by == start));
        for pair in locked.map(|(account, _)| account.household()).chain([account.household()]) {
            let [one, other] = Account::of_household(pair);
            let sum = self.balance_visible_to_readers(one) + self.balance_visible_to_readers(other);
            if sum < Coins(0) {
                let sentence = format!("accounts “{one}” and “{other}” have a combined balance of {sum}");
                report.violation(Invariant::NoOverdraft, sentence);
                // In write skew, each of the two transactions wrote one of the accounts.
                let writers = [one, other].map(|it| self.latest_visible_writer(it));
                report.concerns(&(start, writers, one, other));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bank::violated_invariant_names;
    use sim::Monitor as _;
    use sim::protocol::MonitorEvent;

    const ANN: Account = Account(0);
    const BOB: Account = Account(1);

    fn after(facts: &[Fact]) -> Vec<&'static str> {
        let parameters = Parameters::defaults(Settings::PARAMETERS);
        let mut monitor = Monitor::new(&Settings::read(&parameters), &parameters);
        let mut report = MonitorReport::default();
        for fact in facts {
            monitor.observe(Time::ZERO, ActorId::node(4), &MonitorEvent::Fact(fact), None, &mut report);
        }
        violated_invariant_names(&report, Invariant::ALL)
    }

    fn locks(account: Account, start: u64, holds: i64) -> Fact {
        Fact::Locks { account, what: "milk".into(), start: Timestamp(start), holds: Coins(holds) }
    }

    fn commits(account: Account, start: u64) -> Fact {
        Fact::Commits { account, what: "milk".into(), start: Timestamp(start), at: Timestamp(start + 5) }
    }

    #[test]
    fn detects_a_partial_commit() {
        let back = Fact::RollsBack { account: BOB, what: "milk".into(), start: Timestamp(1) };
        let begun = [locks(ANN, 1, 80), locks(BOB, 1, 120), commits(ANN, 1)];
        assert!(after(&[&begun[..], &[commits(BOB, 1)]].concat()).is_empty());
        assert_eq!(after(&[&begun[..], &[back]].concat()), [Invariant::Atomic.name()]);
    }

    #[test]
    fn a_household_may_spend_only_its_combined_balance() {
        let taken = |ann, bob| [locks(ANN, 1, ann), commits(ANN, 1), locks(BOB, 2, bob), commits(BOB, 2)];
        assert!(after(&taken(-60, 60)).is_empty());
        assert_eq!(after(&taken(-60, 50)), [Invariant::NoOverdraft.name()]);
        let moved = [locks(BOB, 1, 190), locks(ANN, 1, -90), commits(ANN, 1)];
        assert!(after(&moved).is_empty(), "bob has it, though his shard has not heard of it yet");
    }
}
