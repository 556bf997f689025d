//! The events that replicas and clients record. Monitors, timeline bands, measures and lesson conditions all
//! read them.

use super::{Ballot, TransactionAttempt};
use crate::bank::{ClientFact, Coins};
use crate::household::Account;
use sim::prelude::*;

pub(super) const LEADER_ROLE: Role = Role::new(RoleCategory::Leader, "leader", 0);
pub(super) const CANDIDATE_ROLE: Role = Role::new(RoleCategory::Candidate, "candidate", 0);
pub(super) const REPLICA_ROLE: Role = Role::new(RoleCategory::Follower, "replica", 0);

/// An event that an actor reports in a Spanner run. Events identify a transaction by its display name, which is a purchase such
/// as “milk”. Times are converted to microseconds when they are recorded as the event's values in the trace.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    #[says("{me} is a replica of group {}", group + 1)]
    #[values(group + 1)]
    #[role(REPLICA_ROLE)]
    #[minor]
    Replica { group: u16 },
    #[says("replica {me} starts an election in group {}", group + 1)]
    #[values(group + 1, ballot.round)]
    #[role(CANDIDATE_ROLE)]
    #[minor]
    Candidate { group: u16, ballot: Ballot },
    #[says("{me} becomes the leader of group {} and will assign timestamps after {after}", group + 1)]
    #[values(group + 1, ballot.round, time_in_micros(*after))]
    #[role(LEADER_ROLE)]
    Leads { group: u16, ballot: Ballot, after: Time },
    #[says("replica {me} follows leader {leader}")]
    #[values(leader)]
    #[role(REPLICA_ROLE)]
    #[minor]
    Follows { leader: ActorId },
    /// A new leader found a transaction that an earlier leader had prepared.
    #[says(
        "leader {me} finds transaction “{txn}” prepared by an earlier leader and asks the coordinator \
         for the outcome"
    )]
    #[values(txn)]
    #[matters]
    Inherits { txn: TransactionAttempt },

    #[says("transaction “{txn}” waits for a lock that transaction “{holder}” holds")]
    #[values(txn, holder)]
    #[matters]
    Waits { txn: TransactionAttempt, holder: TransactionAttempt },
    #[says(
        "leader {me} aborts transaction “{txn}” because the older transaction “{by}” needs its locks \
         (wound-wait)"
    )]
    #[values(txn, by)]
    #[matters]
    Wounds { txn: TransactionAttempt, by: TransactionAttempt },
    #[says("leader {me} aborts transaction “{txn}” and releases its locks because the client has timed out")]
    #[values(txn)]
    #[matters]
    ClientTimeout { txn: TransactionAttempt },

    /// The group's Paxos log has committed the prepare record of `txn`, with prepare timestamp `at`.
    #[says("leader {me} prepares transaction “{txn}” with prepare timestamp {at}")]
    #[values(txn, time_in_micros(*at))]
    Prepared { txn: TransactionAttempt, at: Time },
    /// The coordinator chose the commit timestamp, after every group had prepared.
    #[says("leader {me} assigns commit timestamp {at} to transaction “{txn}”")]
    #[values(txn, time_in_micros(*at))]
    #[matters]
    Timestamped { txn: TransactionAttempt, at: Time },
    /// The coordinator acknowledged the commit to the client. `waited` is the time since it chose the commit timestamp.
    #[says(
        "leader {me} acknowledges transaction “{txn}” to client {}, {} ms after choosing its timestamp",
        txn.client,
        waited.0 / 1_000_000
    )]
    #[values(txn, waited.0 / 1_000)]
    #[matters]
    Acknowledged { txn: TransactionAttempt, waited: Span },
    /// The leader applied a committed write: `txn` added `amount` to `account` at commit timestamp `at`.
    #[says("leader {me} changes the balance of account “{account}” by {:+} for transaction “{txn}” at timestamp {at}", amount.0)]
    #[values(account, txn, time_in_micros(*at))]
    Applied { account: Account, txn: TransactionAttempt, amount: Coins, at: Time },
    #[says("leader {me} discards its part of the aborted transaction “{txn}”")]
    #[values(txn)]
    #[matters]
    Drops { txn: TransactionAttempt },

    #[says(
        "replica {me} delays client {client}'s read at timestamp {at} because its safe time is only {safe}"
    )]
    #[values(client, time_in_micros(*at), time_in_micros(*safe))]
    #[matters]
    ReadDelayed { client: ActorId, at: Time, safe: Time },
    #[says("replica {me} serves client {client}'s read of account “{account}” at timestamp {at}")]
    #[values(account, client, time_in_micros(*at))]
    ReadServed { account: Account, client: ActorId, at: Time },

    #[transparent]
    Client(ClientFact),
}

fn time_in_micros(time: Time) -> i64 {
    (time.signed_nanos() / 1_000) as i64
}
