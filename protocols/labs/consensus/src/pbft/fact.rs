//! The events that replicas and clients report. Monitors, timeline bands, measures and lesson conditions read them.

use super::{Digest, SequenceNumber, View};
use crate::store::Response;
use sim::prelude::*;

/// Why a replica starts a view change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum ViewChangeReason {
    /// A pending request was not executed in time.
    RequestTimedOut,
    /// The user gave the `suspect` command.
    UserSuspectedPrimary,
    /// The view that the replica had asked for did not start in time.
    NewViewTimedOut,
    /// f+1 other replicas, at least one of them honest, asked for this view or a later one.
    RequestedByOtherReplicas,
}

/// Why a replica rejected a message as invalid.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum RejectionReason {
    /// The message was not signed by the actor that it names.
    InvalidSignature,
    /// A certificate or message lacks a required part.
    MalformedCertificate,
    /// A NEW-VIEW's pre-prepares do not follow from its certificates.
    InvalidNewView,
    /// The snapshot received in a state transfer does not match the digest in its checkpoint proof.
    StateDigestMismatch,
}

impl RejectionReason {
    pub fn name(self) -> &'static str {
        match self {
            RejectionReason::InvalidSignature => "signature",
            RejectionReason::MalformedCertificate => "certificate",
            RejectionReason::InvalidNewView => "new view",
            RejectionReason::StateDigestMismatch => "state",
        }
    }
}

/// The result of executing a request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ExecutionResult {
    pub client: ActorId,
    /// The number that the client gave this request. PBFT calls it a timestamp, but it is a counter.
    pub timestamp: u64,
    pub response: Response,
    /// The request's short label.
    pub text: Arc<str>,
    /// Whether the request had already executed at another sequence number, and so had no effect this time.
    pub again: bool,
}

/// An event at a replica or client. Each `text` field holds a request's short label.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    #[says("{me} becomes the primary of view {view}")]
    #[role(Role::new(RoleCategory::Leader, "primary", view.0))]
    Primary { view: View },
    #[says("{me} becomes a backup in view {view}")]
    #[values(view)]
    #[role(Role::new(RoleCategory::Follower, "backup", view.0))]
    #[matters(*led)]
    Backup {
        view: View,
        /// Whether the replica was the primary until now.
        led: bool,
    },
    /// The replica has started a view change to `view`, and no longer takes part in earlier views.
    #[says("{me} {}", describe_view_change(*view, *why))]
    #[values(view)]
    #[role(Role::new(RoleCategory::Candidate, "changing view", view.0))]
    Changing { view: View, why: ViewChangeReason },
    /// The replica has entered `view`. `order` lists the sequence number, digest and label of each request carried over from
    /// earlier views.
    #[says("{}", describe_view_entry(me, *view, order))]
    #[values(view, from, order.len() as u64)]
    #[matters(!order.is_empty())]
    Entered {
        view: View,
        /// The sequence number of the stable checkpoint from which the view starts. It is the highest one in the view's
        /// VIEW-CHANGE messages.
        from: SequenceNumber,
        order: Arc<[(SequenceNumber, Digest, Arc<str>)]>,
    },
    #[says(
        "{me} accepts the pre-prepare that assigns sequence number {number} to {} in view {view}",
        format_quoted_request_label(text)
    )]
    #[values(number, text, view)]
    PrePrepared { view: View, number: SequenceNumber, text: Arc<str> },
    #[says("{me} has prepared {} at sequence number {number} in view {view}", describe_request(text, *digest))]
    #[values(number, text, view)]
    Prepared { view: View, number: SequenceNumber, digest: Digest, text: Arc<str> },
    #[says("{me} commits {} at sequence number {number}", describe_request(text, *digest))]
    #[values(number, text)]
    Committed { number: SequenceNumber, digest: Digest, text: Arc<str> },
    /// The replica has executed the request at sequence number `number`, which committed in `view`. `done` holds the result, or
    /// `None` for a null request.
    #[says("{}", describe_execution(me, *number, done.as_ref()))]
    #[values(number, done.as_ref().map_or("null", |done| &done.text))]
    Executed { number: SequenceNumber, view: View, digest: Digest, done: Option<ExecutionResult> },
    #[says("{me} takes a checkpoint at sequence number {number}, with digest {digest}")]
    #[values(number, digest.to_string())]
    Checkpointed { number: SequenceNumber, digest: Digest },
    #[says("{me} learns that the checkpoint at sequence number {number} is stable")]
    Stable { number: SequenceNumber },
    #[says("{me} catches up by installing {from}'s state at sequence number {number}")]
    #[values(number, from)]
    #[matters]
    Installed { number: SequenceNumber, digest: Digest, from: ActorId },
    #[says(
        "{me} detects that the primary, {primary}, has signed two different pre-prepares for sequence \
         number {number}"
    )]
    #[values(number, primary)]
    #[matters]
    Equivocation { primary: ActorId, number: SequenceNumber },
    /// The replica rejects an invalid message from `from`, for the reason `what`. `named` is the message's claimed signer, who
    /// may differ from the sender.
    #[says("{}", describe_rejection(me, what, *from, *named))]
    #[values(what.name(), from, named)]
    #[matters]
    Rejected { what: RejectionReason, from: ActorId, named: ActorId },
    #[says("{me} recognises a request from {client} that it has already executed")]
    Repeated { client: ActorId },
    #[says(
        "{me} recovers its state up to sequence number {number}{}",
        if *torn { " and discards a torn write" } else { "" }
    )]
    #[values(number)]
    Recovered { number: SequenceNumber, torn: bool },
    /// The client has sent a request to `node`, or to all replicas if `node` is `None`.
    #[says("{me} sends the request “{text}” to {}", node.map_or_else(|| "all replicas".to_owned(), |node| node.to_string()))]
    RequestSent { text: Arc<str>, node: Option<ActorId> },
    #[says("{me} times out and resends the request “{text}” to all replicas")]
    Retried { text: Arc<str> },
    /// The client accepts a result after `replies` matching replies.
    #[says("{me} accepts {} in response to “{text}” after {}", quote_client_result(&response.detail()), match replies {
        1 => "a single reply".to_owned(),
        many => format!("{many} matching replies"),
    })]
    #[values(text, response.summary(), replies)]
    #[matters]
    ResponseReceived {
        text: Arc<str>,
        response: Response,
        /// The number that the client gave the request (PBFT's timestamp), or `None` for a read that replicas answered without
        /// ordering it.
        timestamp: Option<u64>,
        replies: u16,
    },
    /// The client has received conflicting replies to one request. `node` sent the reply that revealed the conflict.
    #[says("{me} receives a conflicting reply from {node} to its request “{text}”")]
    #[matters]
    ConflictingReply { text: Arc<str>, node: ActorId },
    #[says("{me} gives up on the request “{text}” without knowing whether it took effect")]
    #[matters]
    GaveUp { text: Arc<str> },
}

fn describe_view_change(view: View, reason: ViewChangeReason) -> String {
    use ViewChangeReason::*;
    match reason {
        RequestTimedOut => {
            format!("times out waiting for a request to execute and starts a view change to view {view}")
        }
        UserSuspectedPrimary => format!("starts a view change to view {view}, as instructed"),
        NewViewTimedOut => {
            let previous = view.0.saturating_sub(1);
            format!("times out waiting for view {previous} to start and moves on to view {view}")
        }
        RequestedByOtherReplicas => {
            format!("joins the view change to view {view}, because f+1 replicas have asked for a new view")
        }
    }
}

/// Returns a sentence saying that `replica` enters `view`. It lists the requests in `order` (sequence number, digest, label),
/// which are carried over from earlier views.
fn describe_view_entry(replica: ActorId, view: View, order: &[(SequenceNumber, Digest, Arc<str>)]) -> String {
    if order.is_empty() {
        return format!("{replica} enters view {view}, with no requests to carry over");
    }
    let requests =
        sim::kit::join_as_prose_list(order.iter().enumerate().map(|(position, (number, digest, text))| {
            let request = describe_request(text, *digest);
            let noun = if position == 0 { "sequence number " } else { "" };
            format!("{request} at {noun}{number}")
        }));
    format!("{replica} enters view {view}, carrying over {requests}")
}

/// Turns a request's short label into a quoted phrase for display. A write's label is just its value, so `milk` becomes `“write
/// milk”`. A compare-and-set's label is the old and new value, so `milk→tea` becomes `“swap milk→tea”`.
pub(super) fn format_quoted_request_label(text: &str) -> String {
    match text {
        "read" => "“read”".to_owned(),
        _ if text.contains('→') => format!("“swap {text}”"),
        _ => format!("“write {text}”"),
    }
}

/// Names a request for use in a sentence: "a null request", "the request with digest …" if `text` is only the digest, or else the
/// quoted form from [`format_quoted_request_label`].
pub(super) fn describe_request(text: &str, digest: Digest) -> String {
    if digest == Digest::NULL {
        "a null request".to_owned()
    } else if text == digest.to_string() {
        format!("the request with digest {digest}")
    } else {
        format_quoted_request_label(text)
    }
}

/// Returns a sentence saying that `replica` executes the request at `number`, or skips it as a duplicate. `result` is `None` for a
/// null request.
fn describe_execution(replica: ActorId, number: SequenceNumber, result: Option<&ExecutionResult>) -> String {
    let Some(ExecutionResult { client, text, again, .. }) = result else {
        return format!("{replica} executes a null request at sequence number {number}");
    };
    let action = if *again { format!("skips {client}'s duplicate") } else { format!("executes {client}'s") };
    format!("{replica} {action} request {} at sequence number {number}", format_quoted_request_label(text))
}

/// Describes an invalid message that `from` sent in the name of `claimed_signer`.
fn describe_rejection(
    replica: ActorId,
    reason: &RejectionReason,
    from: ActorId,
    claimed_signer: ActorId,
) -> String {
    let message = match reason {
        RejectionReason::InvalidNewView => "NEW-VIEW message",
        RejectionReason::StateDigestMismatch => "state transfer",
        RejectionReason::InvalidSignature | RejectionReason::MalformedCertificate => reason.name(),
    };
    if from == claimed_signer {
        format!("{replica} rejects an invalid {message} from {from}")
    } else {
        format!("{replica} rejects an invalid {message} that {from} sent in {claimed_signer}'s name")
    }
}

/// A clause that admits to a quorum of only `count` replicas, or an empty string if it has the `safe` size.
pub(super) fn describe_small_quorum(count: usize, safe: usize) -> String {
    if count < safe { format!(", a quorum of {count} instead of {safe}") } else { String::new() }
}
