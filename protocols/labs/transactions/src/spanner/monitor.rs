//! Checks the invariants incrementally, from facts. A write that two successive leaders both report counts
//! once.

use super::{Actor, Fact, Invariant, Settings, Spanner, TransactionAttempt};
use crate::household::Account;
use sim::kit::monitor::keep_highest_keys;
use sim::prelude::*;
use smallvec::SmallVec;

/// The monitor's limit on tracked transactions, and its separate limit on tracked accounts. Beyond the limit it drops the oldest
/// entries, because clients have moved on to newer ones.
const MAX_TRACKED_TRANSACTIONS_OR_ACCOUNTS: usize = 1_024;

/// The timestamps at which an account has been written and read.
#[derive(Clone, Debug, Default)]
struct AccountHistory {
    write_timestamps: SmallVec<Time, 8>,
    /// The highest timestamp at which a read was served.
    highest_read_timestamp: Time,
    /// The client that read at `highest_read_timestamp`.
    highest_reader: Option<ActorId>,
}

#[derive(Clone, Debug, Default)]
pub struct Monitor {
    accounts: Arc<SortedMap<Account, AccountHistory>>,
    /// Each transaction's outcome as first reported: its commit timestamp, or `None` for an abort.
    commit_timestamp_by_attempt: Arc<SortedMap<TransactionAttempt, Option<Time>>>,
}

impl sim::Monitor<Spanner> for Monitor {
    fn new(_settings: &Settings, _parameters: &Parameters) -> Self {
        Self::default()
    }

    fn on_fact(&mut self, _: Time, _: ActorId, fact: &Fact, _: Option<&Actor>, report: &mut MonitorReport) {
        Invariant::report_coverage(fact, report);
        match fact {
            Fact::Applied { account, txn, at, .. } => {
                self.on_write(*account, txn, *at, report);
                self.check_groups_agree_on_outcome(txn, Some(*at), report);
            }
            Fact::Drops { txn } => self.check_groups_agree_on_outcome(txn, None, report),
            Fact::ReadServed { account, client, at } => {
                let history = self.account_mut(*account);
                if *at >= history.highest_read_timestamp {
                    (history.highest_read_timestamp, history.highest_reader) = (*at, Some(*client));
                }
            }

            _ => {}
        }
    }
}

impl Monitor {
    fn account_mut(&mut self, account: Account) -> &mut AccountHistory {
        let accounts = Arc::make_mut(&mut self.accounts);
        keep_highest_keys(accounts, MAX_TRACKED_TRANSACTIONS_OR_ACCOUNTS);
        accounts.entry(account).or_default()
    }

    fn on_write(&mut self, account: Account, txn: &TransactionAttempt, at: Time, report: &mut MonitorReport) {
        let known = self.commit_timestamp_by_attempt.contains_key(txn);
        let history = self.account_mut(account);
        if history.write_timestamps.contains(&at) && known {
            return;
        }
        let last = history.write_timestamps.last().copied();
        let (shown, reader) = (history.highest_read_timestamp, history.highest_reader);
        history.write_timestamps.push(at);
        if let Some(last) = last.filter(|last| *last >= at) {
            let sentence = format!(
                "transaction “{txn}” wrote to account “{account}” at timestamp {at}, although an earlier \
                 write already had timestamp {last}"
            );
            report.violation(Invariant::MonotonicTimestamps, sentence);
            let mut outcomes = self.commit_timestamp_by_attempt.iter();
            let earlier = outcomes.find(|&(other, outcome)| other != txn && *outcome == Some(last));
            report.concerns(&(
                account,
                name_and_client(txn),
                earlier.map(|(other, _)| name_and_client(other)),
            ));
        }
        if at <= shown {
            let sentence = format!(
                "a client read account “{account}” at timestamp {shown}, and transaction “{txn}” then \
                 wrote to it at timestamp {at}"
            );
            report.violation(Invariant::StableSnapshots, sentence);
            report.concerns(&(account, name_and_client(txn), reader));
        }
    }

    fn check_groups_agree_on_outcome(
        &mut self,
        txn: &TransactionAttempt,
        commit_timestamp: Option<Time>,
        report: &mut MonitorReport,
    ) {
        let outcomes = Arc::make_mut(&mut self.commit_timestamp_by_attempt);
        keep_highest_keys(outcomes, MAX_TRACKED_TRANSACTIONS_OR_ACCOUNTS);
        let before = *outcomes.entry(txn.clone()).or_insert(commit_timestamp);
        if before != commit_timestamp {
            let describe =
                |at: Option<_>| at.map_or("aborted".into(), |at| format!("committed at timestamp {at}"));
            let (first, second) = (describe(before), describe(commit_timestamp));
            let sentence = format!("transaction “{txn}” was {first} in one group but {second} in another");
            report.violation(Invariant::Atomic, sentence);
            report.concerns(&name_and_client(txn));
        }
    }
}

/// Identifies `txn` in a violation. The attempt's number is left out, because other clients use the same numbers.
fn name_and_client(txn: &TransactionAttempt) -> (&str, ActorId) {
    (&*txn.what, txn.client)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bank::{Coins, violated_invariant_names};
    use sim::Monitor as _;
    use sim::protocol::MonitorEvent;

    const ANN: Account = Account(0);
    const BOB: Account = Account(1);

    fn after(facts: &[Fact]) -> Vec<&'static str> {
        let parameters = Parameters::defaults(Settings::PARAMETERS);
        let mut monitor = Monitor::new(&Settings::read(&parameters), &parameters);
        let mut report = MonitorReport::default();
        for fact in facts {
            monitor.observe(Time::ZERO, ActorId::node(1), &MonitorEvent::Fact(fact), None, &mut report);
        }
        violated_invariant_names(&report, Invariant::ALL)
    }

    fn txn(number: u64) -> TransactionAttempt {
        TransactionAttempt { since: Time::ZERO, client: ActorId::client(1), number, what: "milk".into() }
    }

    fn books(account: Account, number: u64, at: u64) -> Fact {
        Fact::Applied { account, txn: txn(number), amount: Coins(1), at: Time::millis(at) }
    }

    #[test]
    fn detects_a_partial_commit() {
        let whole = [books(ANN, 1, 10), books(BOB, 1, 10), books(ANN, 1, 10)];
        assert!(after(&whole).is_empty(), "the next leader says it again");
        assert_eq!(after(&[books(ANN, 1, 10), Fact::Drops { txn: txn(1) }]), [Invariant::Atomic.name()]);
        assert_eq!(after(&[books(ANN, 1, 10), books(BOB, 1, 11)]), [Invariant::Atomic.name()]);
    }

    #[test]
    fn detects_a_changed_snapshot_and_unordered_timestamps() {
        let shows = |at| Fact::ReadServed { account: ANN, client: ActorId::client(1), at: Time::millis(at) };
        assert!(after(&[books(ANN, 1, 10), shows(10), books(ANN, 1, 10), books(ANN, 2, 11)]).is_empty());
        assert_eq!(after(&[shows(10), books(ANN, 1, 10)]), [Invariant::StableSnapshots.name()]);
        for at in [9, 10] {
            assert_eq!(
                after(&[books(ANN, 1, 10), books(ANN, 2, at)]),
                [Invariant::MonotonicTimestamps.name()]
            );
        }
    }
}
