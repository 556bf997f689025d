//! The events that nodes and clients record. Monitors, timeline bands, measures and lesson conditions all
//! read them.

use super::RejectionReason;
use sim::prelude::*;

pub(super) const CLIENT_ROLE: Role = Role::new(RoleCategory::Client, "client", 0);

/// Returns the role to display for a client that believes it holds the lock. It is drawn like a leader, with `fencing_token` in
/// place of a term number.
pub(super) const fn lock_holder_role(fencing_token: u64) -> Role {
    Role::new(RoleCategory::Leader, "holder", fencing_token)
}

/// Describes how the request `text` ended, as in "request to read the key “mon” returns “milk”". `answer` is `ok`, `nothing`, the
/// value read, or the reason for a failure. An `answer` that contains a space is taken to be a reason, because values are single
/// words.
fn describe_outcome(text: &str, answer: &str) -> String {
    let action = describe_request(text);
    match answer {
        "ok" => format!("request to {action} succeeds"),
        "nothing" => format!("request to {action} finds no value"),
        reason if reason.contains(' ') => {
            format!("request to {action} fails because {reason}")
        }
        value => format!("request to {action} returns “{value}”"),
    }
}

/// Describes a write for use after the verb "set": `mon milk` or `mon=milk` becomes "the key “mon” to “milk”".
fn describe_list_write(entry: &str) -> String {
    match entry.split_once([' ', '=']) {
        Some((key, value)) => format!("the key “{key}” to “{value}”"),
        None => format!("the key “{entry}”"),
    }
}

/// Formats shopping list entries for a sentence: `mon milk, tue tea` becomes "mon=milk and tue=tea".
fn describe_list_entries(text: &str) -> String {
    sim::kit::join_as_prose_list(text.split(", ").map(|entry| entry.replacen(' ', "=", 1)))
}

/// Turns a request such as `read mon` or `write mon=milk` into a verb phrase such as "read the key “mon”".
fn describe_request(text: &str) -> String {
    match text.split_once(' ') {
        Some(("write", entry)) => format!("set {}", describe_list_write(entry)),
        Some((verb, key)) => format!("{verb} the key “{key}”"),
        None => text.to_owned(),
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    // --- the lock service and Redlock nodes ---
    #[says("{me} receives a lock request from {client}")]
    LockRequested { client: ActorId },
    #[says("{client} is queued because {holder} holds the lock")]
    Queued { client: ActorId, holder: ActorId },
    #[says("{me} grants the lock to {client} with fencing token {lock}")]
    #[matters]
    Granted { client: ActorId, lock: u64 },
    #[says("{me} grants its Redlock vote to {client}")]
    Votes { client: ActorId },
    #[says("{client}'s lease on the lock expires at {me}")]
    #[matters]
    Expired { client: ActorId },
    #[says("{me} releases {client}'s lock{}", if by == client { String::new() } else { format!(" at {by}'s request") })]
    #[values(by, client)]
    Freed { by: ActorId, client: ActorId },
    #[says("{me} drops {client} from the queue because its lock request is too old")]
    RequestExpired { client: ActorId },
    #[says("{me} grants no locks for {span}, because it lost track of the lock holder when it restarted")]
    #[values(span.0)]
    Blocked { span: Span },
    // --- the store ---
    #[says("{me} returns the shopping list to {client}")]
    #[values(client, lock)]
    ListRead { client: ActorId, lock: u64 },
    #[says("{me} stores {client}'s version of the shopping list, which sets {}", describe_list_write(text))]
    #[values(client, text, lock)]
    #[matters]
    WriteAccepted { client: ActorId, text: Arc<str>, lock: u64 },
    /// A lost update: the client wrote back a stale copy of the list, which erased the entries in `text`.
    #[says("{client}'s write overwrites newer data and erases {}", describe_list_entries(text))]
    #[matters]
    LostUpdate { client: ActorId, text: String },
    #[says("{me} rejects {client}'s request because {why}")]
    #[values(client, why.to_string())]
    #[matters]
    Refused { client: ActorId, why: RejectionReason },
    #[says("{me} recognises {client}'s write as a duplicate")]
    Duplicate { client: ActorId },
    // --- clients ---
    #[says("{me} acquires the lock with {} left on its lease", left.rounded())]
    #[values(lock, left.0)]
    #[role(lock_holder_role(*lock))]
    Holds { lock: u64, left: Span },
    /// The client checked its lease for the last time before writing, and had `left` remaining.
    #[says("{me} checks that its lease has {} left and starts editing the shopping list", left.rounded())]
    #[values(left.0)]
    Checked { left: Span },
    #[says("{me} sets {} and sends the edited shopping list to the store", describe_list_write(text))]
    #[matters]
    Sends { text: Arc<str> },
    #[says("{me} releases the lock")]
    #[role(CLIENT_ROLE)]
    #[minor]
    Released,
    #[says("{me} notices that its lease has expired")]
    #[role(CLIENT_ROLE)]
    ExpiryNoticed,
    #[says("{me} starts over because {why}")]
    StartsOver { why: String },
    #[says("{me} starts a request to {}", describe_request(text))]
    RequestSent { text: Arc<str> },
    #[says("{me}'s {}", describe_outcome(text, answer))]
    #[matters]
    ResponseReceived { text: Arc<str>, answer: Arc<str> },
    #[says("{me} gives up on its request to {}, without knowing the outcome", describe_request(text))]
    #[role(CLIENT_ROLE)]
    GaveUp { text: Arc<str> },
    // --- the lock service, with durable leases ---
    #[says("{me} recovers {client}'s lock (fencing token {lock}) from its log and renews the lease")]
    #[matters]
    Recovers { client: ActorId, lock: u64 },
}
