//! A group's replicated log, and a replica's durable state.
//!
//! Each election has a [`Ballot`], and Paxos chooses the log as a whole. A candidate adopts the longest log
//! of the highest ballot that a majority reports, and then replicates it to the others. The log therefore has
//! no gaps.

use super::store::MultiVersionStore;
use super::{BalanceChanges, PreparedParticipantState, TransactionAttempt};
use crate::household::Account;
use sim::prelude::*;
use std::fmt;

/// A Paxos ballot number, unique to the node that created it. Every real ballot is greater than the default
/// value.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Ballot {
    pub round: u64,
    leader_number: u16,
}

impl Ballot {
    pub fn new(round: u64, leader: ActorId) -> Self {
        Self { round, leader_number: leader.number() }
    }

    /// The node that owns this ballot, or `None` for the default ballot.
    pub fn leader(self) -> Option<ActorId> {
        (self.leader_number > 0).then(|| ActorId::node(self.leader_number))
    }
}

/// Formats as `2.n1`.
impl fmt::Display for Ballot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.leader() {
            Some(leader) => write!(f, "{}.{leader}", self.round),
            None => f.write_str("none"),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub enum LogRecord {
    /// This group has prepared its part, and will commit it if the coordinator decides to.
    Prepare { txn: TransactionAttempt, part: PreparedParticipantState },
    /// The coordinator's commit record. Once it is chosen, the transaction is committed at timestamp `at`.
    Commit { txn: TransactionAttempt, books: BalanceChanges, at: Time },
    /// The coordinator's decision, as logged by a participant: the commit timestamp, or `None` for an abort.
    Settle { txn: TransactionAttempt, at: Option<Time> },
}

impl LogRecord {
    /// A short description of this record, such as `commit milk` for the transaction named "milk". It labels the `Append` message
    /// that carries the record.
    pub fn label(&self) -> String {
        match self {
            LogRecord::Prepare { txn, .. } => format!("prepare {txn}"),
            LogRecord::Commit { txn, .. } | LogRecord::Settle { txn, at: Some(_) } => format!("commit {txn}"),
            LogRecord::Settle { txn, at: None } => format!("abort {txn}"),
        }
    }
}

/// One write to the disk.
#[derive(Clone, Debug, Serialize)]
pub enum DiskRecord {
    /// A promise to reject every lower ballot.
    Promise(Ballot),
    /// Truncates the log to `from` records, appends `records` and marks the log as accepted in `ballot`.
    Append { ballot: Ballot, from: u64, records: Arc<[LogRecord]> },
    /// Marks this many records at the start of the log as committed by Paxos, and applies them to the store. This write need not
    /// be synced, because a replica can learn the commit index again.
    Apply(u64),
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct DurableState {
    /// The highest ballot that the replica has promised. It rejects lower ballots.
    pub promised: Ballot,
    /// The ballot of the leader whose log this replica most recently accepted.
    pub accepted: Ballot,
    pub log: ChunkedVec<LogRecord>,
    /// The number of log records that have been applied to `store`.
    pub applied: u64,
    /// The account versions and prepared transactions that result from the log records applied so far.
    pub store: MultiVersionStore,
}

impl DurableState {
    pub fn apply(&mut self, write: &DiskRecord) {
        match write {
            DiskRecord::Promise(ballot) => self.promised = *ballot,
            DiskRecord::Append { ballot, from, records } => {
                self.log.truncate(*from);
                records.iter().for_each(|record| self.log.push(record.clone()));
                self.accepted = *ballot;
                self.promised = self.promised.max(*ballot);
            }
            DiskRecord::Apply(upto) => {
                self.log.range(self.applied, *upto).for_each(|record| self.store.apply(record));
                self.applied = self.applied.max(*upto);
            }
        }
    }

    /// The records from index `from` onwards.
    pub fn records_from(&self, from: u64) -> Arc<[LogRecord]> {
        self.log.range(from, self.log.len()).cloned().collect()
    }

    /// Whether the log holds a decision on the transaction that has not been applied yet.
    pub fn has_unapplied_decision(&self, txn: &TransactionAttempt) -> bool {
        let mut open = self.log.range(self.applied, self.log.len());
        open.any(|record| matches!(record, LogRecord::Settle { txn: settled, .. } if settled == txn))
    }

    /// The transaction's commit timestamp, if it has committed a write to `account`.
    pub fn commit_timestamp_of(&self, account: Account, txn: &TransactionAttempt) -> Option<Time> {
        self.store.versions(account).iter().rfind(|version| version.txn == *txn).map(|version| version.at)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_later_ballot_overwrites_unchosen_records() {
        let txn = |what: &str| TransactionAttempt {
            since: Time::ZERO,
            client: ActorId::client(1),
            number: 1,
            what: what.into(),
        };
        let settle = |what: &str| LogRecord::Settle { txn: txn(what), at: None };
        let (one, two) = (Ballot::new(1, ActorId::node(1)), Ballot::new(1, ActorId::node(2)));
        let mut disk = DurableState::default();
        disk.apply(&DiskRecord::Append {
            ballot: one,
            from: 0,
            records: [settle("milk"), settle("tea")].into(),
        });
        disk.apply(&DiskRecord::Apply(1));
        assert!(disk.has_unapplied_decision(&txn("tea")) && !disk.has_unapplied_decision(&txn("milk")));
        disk.apply(&DiskRecord::Append { ballot: two, from: 1, records: [settle("salt")].into() });
        assert_eq!((disk.log.len(), disk.accepted, disk.promised), (2, two, two));
        assert_eq!(disk.records_from(1)[..], [settle("salt")]);
        assert!(one < two && Ballot::default() < one);
    }
}
