//! Server responses, and the reasons for rejecting a request.

use super::{Account, Coins};
use sim::prelude::*;

/// A server's response to a client request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum BankResponse {
    #[says("ok")]
    #[named("done")]
    Succeeded,
    /// The result of an audit: the balance of each account.
    #[says("total {}", total_balance(it))]
    #[detail("total {} ({})", total_balance(it), format_balances(it))]
    Balances(Arc<[(Account, Coins)]>),
    /// The request failed definitively and will never take effect.
    #[says("{}", it.label())]
    #[detail("{} because {}", it.outcome(), it.detail())]
    Refused(RejectionReason),
    /// The server has restarted and has no record of this request. `life` is its new incarnation number (how many times it has
    /// started), with which the client may resend the request.
    #[says("restarted")]
    #[detail("the server has restarted, so the client must resend the request")]
    Again { life: u32 },
}

/// Why a request was rejected or aborted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum RejectionReason {
    /// The account has insufficient funds.
    #[says("low balance")]
    #[detail("account “{it}” has insufficient funds")]
    NotEnough(Account),
    /// Another transaction has locked the account, and this transaction is not allowed to wait for it.
    #[says("lock conflict")]
    #[detail("account “{it}” is locked")]
    Held(Account),
    /// A participant did not respond before the deadline.
    #[says("timed out")]
    #[detail("the deadline passed")]
    #[named("late")]
    TimedOut,
    /// This participant has no record of the transaction, because it crashed or timed out.
    #[says("aborted")]
    #[detail("participant {it} no longer had a record of the transaction")]
    Forgotten(ActorId),
    #[says("no such account")]
    #[detail("account “{it}” does not exist")]
    NoAccount(Account),
    #[says("sold out")]
    #[detail("the “{it}” show is sold out")]
    SoldOut(&'static str),
    #[says("no such show")]
    #[detail("there is no “{it}” show")]
    NoShow(&'static str),
    /// A saga's deadline passed, so its completed steps were undone (compensated). A participant also gives this reason for a
    /// step whose compensation arrived first.
    #[says("cancelled")]
    #[detail("the deadline passed")]
    Cancelled,
}

impl RejectionReason {
    fn outcome(self) -> &'static str {
        match self {
            Self::NotEnough(_) | Self::NoAccount(_) | Self::SoldOut(_) | Self::NoShow(_) => "rejected",
            Self::Held(_) | Self::TimedOut | Self::Forgotten(_) | Self::Cancelled => "aborted",
        }
    }
}

/// Formats balances as `rent 80, food 120`.
pub fn format_balances(balances: &[(Account, Coins)]) -> String {
    join_with(balances.iter().map(|(account, coins)| format!("{account} {coins}")), ", ")
}

pub fn total_balance(balances: &[(Account, Coins)]) -> Coins {
    balances.iter().map(|(_, coins)| *coins).sum()
}
