//! The messages between clients and the lock nodes, and between clients and the store.

use super::ShoppingList;
use super::shopping_list::{DayIndex, day_name};
use super::token::Macaroon;
use sim::prelude::*;
use std::fmt;

/// The credential that a lock holder presents to the store.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub enum LockCredential {
    /// A plain fencing token, or 0 if the lock issues none.
    Number(u64),
    /// A signed token that contains the fencing token.
    Token(Arc<Macaroon>),
}

impl LockCredential {
    /// The fencing token's number.
    pub fn fencing_token(&self) -> u64 {
        match self {
            LockCredential::Number(number) => *number,
            LockCredential::Token(token) => token.id(),
        }
    }
}

impl fmt::Display for LockCredential {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            LockCredential::Number(0) => f.write_str("with no fencing token"),
            LockCredential::Number(number) => write!(f, "with fencing token {number}"),
            LockCredential::Token(token) => write!(f, "with signed token “{}”", token.to_text()),
        }
    }
}

/// A request to the store.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum StoreRequest {
    #[says("read")]
    Read,
    /// Replaces the whole list, in which the client has changed the entry for `day`.
    #[says("{} {}", day_name(*day), list.get(*day).map_or("empty", |line| &**line))]
    #[detail("write the list ({})", list.format_entries())]
    Write { day: DayIndex, list: ShoppingList },
}

impl StoreRequest {
    /// The label of the message, which shows that a write carries the whole list.
    fn summary(&self) -> String {
        match self {
            StoreRequest::Read => self.label(),
            StoreRequest::Write { list, .. } => list.format_values(),
        }
    }
}

/// Why the store rejected a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, sim::Display)]
pub enum RejectionReason {
    /// The store has already seen this higher fencing token.
    #[display("its fencing token is older than token {it}")]
    Newer(u64),
    /// The request has no signed token, or its signature is invalid.
    #[display("its token has no valid signature")]
    ForgedToken,
    #[display("its token is read-only")]
    ReadOnlyToken,
}

/// The store's response.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum StoreResponse {
    /// The current list, in response to a read.
    #[says("list")]
    #[detail("the list contains {}", it.format_entries())]
    Shown(ShoppingList),
    #[says("ok")]
    Stored,
    #[says("rejected")]
    #[detail("rejected because {it}")]
    Refused(RejectionReason),
}

#[derive(Clone, Debug, Serialize, sim::Message)]
pub enum Message {
    /// Requests the lock. `asked` is the client's clock reading, which uniquely identifies the request at
    /// that client.
    #[says("acquire")]
    #[detail("requests the lock at {asked} by the client's clock")]
    #[asks]
    Lock { asked: Time },
    #[says("{}", if pass.fencing_token() == 0 { "granted".to_owned() } else { format!("token {}", pass.fencing_token()) })]
    #[detail("grants the lock {pass}, in response to the request sent at {asked}")]
    Granted { asked: Time, pass: LockCredential },
    /// This Redlock node has already granted its lock to another request.
    #[says("already locked")]
    Taken { asked: Time },
    /// Releases the lock, or withdraws a pending request for it. `asked` is the timestamp of the original `Lock` message.
    #[says("release")]
    #[detail("releases the lock requested at {asked}")]
    #[asks]
    Unlock { asked: Time },
    #[named(ask.kind())]
    #[says("{}", ask.summary())]
    #[detail("request {number} {pass}: {}", ask.detail())]
    #[asks]
    Request { number: u64, pass: LockCredential, ask: StoreRequest },
    #[says("{}", answer.label())]
    #[detail("response to request {number}: {}", answer.detail())]
    Reply { number: u64, answer: StoreResponse },
}
