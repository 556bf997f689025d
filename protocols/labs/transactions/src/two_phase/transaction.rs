//! Types shared by coordinators and participants: a transaction's ID, its wait-die age, and each
//! participant's part.

use self::ParticipantOperation::{Move, ReadAllAccounts};
use super::BankRequest;
use crate::bank::{Account, AccountPlacement, Coins};
use sim::prelude::*;
use std::fmt;

/// A transaction ID. `T1` is the first transaction that n1 began, `T1.4` is its fourth, and `T1.2.1` is the first of its second
/// incarnation.
///
/// A coordinator logs nothing when a transaction begins, so it cannot resume its counter after a restart.
/// Instead, it makes a new incarnation number durable before it assigns any ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, sim::ToValue)]
pub struct TransactionId {
    pub coordinator: ActorId,
    /// The coordinator's incarnation, starting at 1.
    pub life: u32,
    /// The transaction's sequence number within its coordinator's incarnation, starting at 1.
    pub number: u32,
}

impl fmt::Display for TransactionId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let coordinator = self.coordinator.number();
        match (self.life, self.number) {
            (0 | 1, 1) => write!(f, "T{coordinator}"),
            (0 | 1, number) => write!(f, "T{coordinator}.{number}"),
            (life, number) => write!(f, "T{coordinator}.{life}.{number}"),
        }
    }
}

impl TransactionId {
    /// A number derived from the ID, which selects the colour of the transaction's log records. It is not
    /// unique.
    pub fn log_record_colour_index(self) -> u64 {
        let restarts = u64::from(self.life.saturating_sub(1));
        u64::from(self.number) + restarts * 7 + u64::from(self.coordinator.number())
    }
}

/// A transaction's wait-die priority: its start time on the coordinator's wall clock, with ties broken by ID.
/// Clock skew makes waiting unfair but never unsafe, because any total order prevents deadlock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct WaitDiePriority {
    /// When the transaction began, on its coordinator's wall clock.
    pub began: Time,
    pub id: TransactionId,
}

/// The operation that one participant executes on its own accounts for a transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum ParticipantOperation {
    /// Reads all of the participant's accounts.
    ReadAllAccounts,
    /// Debits `amount` from the account `take` and credits it to the account `give`. Either is `None` if another participant
    /// stores that account.
    Move { take: Option<Account>, give: Option<Account>, amount: Coins },
}

impl ParticipantOperation {
    pub fn is_write(self) -> bool {
        matches!(self, Move { .. })
    }

    /// The accounts on `shard` that this operation reads or writes, sorted by index. All transactions lock accounts in this
    /// order.
    pub fn accounts(self, shard: ActorId, placement: &AccountPlacement) -> Vec<Account> {
        let Move { take, give, .. } = self else { return placement.accounts_on(shard).collect() };
        let mut accounts: Vec<Account> = take.into_iter().chain(give).collect();
        accounts.sort_unstable();
        accounts
    }

    /// A short label for the message that carries this operation in the cluster diagram. For example, `rent −20` debits 20 from
    /// the account named "rent".
    pub fn label(self) -> String {
        match self {
            ReadAllAccounts => "read all".to_owned(),
            Move { take: Some(from), give: None, amount } => format!("{from} −{amount}"),
            Move { take: None, give: Some(to), amount } => format!("{to} +{amount}"),
            Move { amount, .. } => format!("move {amount}"),
        }
    }
}

impl fmt::Display for ParticipantOperation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ReadAllAccounts => f.write_str("read every account"),
            Move { take: Some(from), give: None, amount } => {
                write!(f, "debit {amount} from account “{from}”")
            }
            Move { take: None, give: Some(to), amount } => write!(f, "credit {amount} to account “{to}”"),
            Move { take: Some(from), give: Some(to), amount } => {
                write!(f, "move {amount} from account “{from}” to account “{to}”")
            }
            Move { take: None, give: None, .. } => f.write_str("do nothing"),
        }
    }
}

/// Splits a client request into the operation that each participant must execute, keyed by participant.
pub fn split_by_shard(
    request: BankRequest,
    placement: &AccountPlacement,
) -> SortedMap<ActorId, ParticipantOperation> {
    let BankRequest::Transfer { from, to, amount } = request else {
        return placement.shards().map(|shard| (shard, ReadAllAccounts)).collect();
    };
    let (one, other) = (placement.shard_of(from), placement.shard_of(to));
    let part = |take, give| Move { take, give, amount };
    match one == other {
        true => [(one, part(Some(from), Some(to)))].into(),
        false => [(one, part(Some(from), None)), (other, part(None, Some(to)))].into(),
    }
}
