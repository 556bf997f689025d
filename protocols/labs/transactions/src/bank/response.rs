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
    #[detail("{} in all: {}", total_balance(it), format_balances(it))]
    Balances(Arc<[(Account, Coins)]>),
    /// The request failed definitively and will never take effect.
    #[says("{}", it.label())]
    #[detail("no, {}", it.detail())]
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
    #[detail("not enough in {it}")]
    NotEnough(Account),
    /// Another transaction has locked the account, and this transaction is not allowed to wait for it.
    #[says("lock conflict")]
    #[detail("{it} is locked")]
    Held(Account),
    /// A participant did not respond before the deadline.
    #[says("timed out")]
    #[detail("it took too long")]
    #[named("late")]
    TimedOut,
    /// This participant has no record of the transaction, because it crashed or timed out.
    #[says("aborted")]
    #[detail("{it} has forgotten it")]
    Forgotten(ActorId),
    #[says("no such account")]
    #[detail("there is no account {it}")]
    NoAccount(Account),
    #[says("sold out")]
    #[detail("{it} is sold out")]
    SoldOut(&'static str),
    #[says("no such show")]
    #[detail("there is no show {it}")]
    NoShow(&'static str),
    /// A saga's deadline passed, so its completed steps were undone (compensated). A participant also gives this reason for a
    /// step whose compensation arrived first.
    #[says("cancelled")]
    #[detail("it took too long")]
    Cancelled,
}

impl BankResponse {
    /// Describes the response for display. It rewords the text of `detail()`, which cannot change because recorded runs are
    /// verified by a hash that includes it.
    pub(crate) fn describe(&self) -> String {
        super::names::response_display_text(&self.detail())
    }
}

impl RejectionReason {
    /// The reason as a clause: "account rent is locked".
    pub(crate) fn describe(&self) -> String {
        super::names::response_display_text(&self.detail())
    }
}

/// Formats balances as `rent 80, food 120`.
pub fn format_balances(balances: &[(Account, Coins)]) -> String {
    join_with(balances.iter().map(|(account, coins)| format!("{account} {coins}")), ", ")
}

pub fn total_balance(balances: &[(Account, Coins)]) -> Coins {
    balances.iter().map(|(_, coins)| *coins).sum()
}
