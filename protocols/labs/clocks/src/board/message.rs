//! The messages for clock synchronisation, post replication and the lease, and those between clients and
//! servers.

use super::{MaxSeenTimestamps, Post, Timestamps};
use crate::sync::signed_difference_nanos;
use sim::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum ClientRequest {
    #[says("post {it}")]
    Post(Arc<str>),
    /// Reads the last post on the board.
    #[says("read")]
    Read,
    /// Pins a post with this text to the top of the message board. Only the leaseholder can serve this request.
    #[says("pin {it}")]
    Pin(Arc<str>),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum Response {
    #[says("ok")]
    Posted(Arc<Post>),
    /// The post is rejected, because the client has seen a timestamp too far ahead of the server's clock.
    #[says("clock offset error")]
    #[named("too-far-ahead")]
    TimestampTooFarAhead,
    /// The last post in the board's sort order, if there is one.
    #[says("{}", it.as_ref().map_or("empty", |post| &*post.text))]
    Last(Option<Arc<Post>>),
    /// The leaseholder pinned the text to the top of the message board. The number is the epoch of its lease.
    #[says("ok")]
    Pinned(u64),
    /// The server does not hold the lease. It names the likely holder, if it knows one.
    #[says("not leaseholder")]
    NotMine(Option<ActorId>),
}

#[derive(Clone, Debug, Serialize, sim::Message)]
#[bytes(48)]
pub enum Message {
    /// A server asks the time server for the current time. `number` identifies the request, and `sent` is when it was sent, by
    /// the sender's monotonic clock.
    #[says("time request")]
    #[detail("asks for the current time; sent at {sent} by the sender's clock")]
    #[asks]
    #[routine]
    Poll { number: u64, sent: Time },
    /// The time server's response to a `Poll`, whose `number` and `sent` it echoes. `received` and `answered` are when the time
    /// server received the request and responded, by its own clock.
    #[says("{answered}")]
    #[detail("the time server received the request at {received} and responded {} ns later", signed_difference_nanos(*answered, *received))]
    #[routine]
    Time { number: u64, sent: Time, received: Time, answered: Time },
    /// Consecutive posts from one server. `skip` means that the sender no longer has the earlier ones, so the
    /// receiver should accept the gap.
    #[says("{}", posts_label(posts))]
    #[detail("{}", posts.iter().map(|post| describe_post(post)).collect::<Vec<_>>().join("; "))]
    #[asks]
    #[bytes(120 * u32::try_from(posts.len()).unwrap_or(u32::MAX / 120))]
    Posts { posts: Arc<[Arc<Post>]>, skip: bool },
    /// A gossip request for missing posts. `counts` is the sender's version vector.
    #[says("gossip")]
    #[detail("asks for missing posts; the sender's version vector is [{}]", join_with(counts.iter(), ", "))]
    #[asks]
    #[routine]
    Gossip { counts: Arc<[u32]> },
    #[says("lease request")]
    #[detail("asks to acquire or renew the lease")]
    #[asks]
    #[routine]
    LeaseRequest { number: u64 },
    /// The time server grants the lease, in response to the `AskLease` with the same `number`. `epoch` increases with each new
    /// holder. `until` is the expiry time on the time server's wall clock.
    #[says("lease {epoch}")]
    #[detail("grants lease {epoch} until {until} by the time server's wall clock")]
    #[routine]
    Lease { number: u64, epoch: u64, until: Time },
    #[says("{holder} holds the lease")]
    #[detail("the lease is refused because {holder} holds it")]
    #[routine]
    LeaseRefused { holder: ActorId },
    /// A client asks a server to perform `ask`; `number` is the client's request number. In a request to post, `told` holds the
    /// highest timestamps of the posts that the client has seen, if it has seen any.
    #[named(ask.kind())]
    #[says("{}", ask.label())]
    #[detail("request {number}: {}{}", ask.label(), told.as_deref().map(describe_seen_timestamps).unwrap_or_default())]
    #[asks]
    Request { number: u64, ask: ClientRequest, told: Option<Arc<MaxSeenTimestamps>> },
    #[says("{}", answer.label())]
    #[detail("response to request {number}: {}", answer.label())]
    Reply { number: u64, answer: Response },
}

fn posts_label(posts: &[Arc<Post>]) -> String {
    match posts {
        [post] => post.text.to_string(),
        _ => format!("{} posts", posts.len()),
    }
}

fn describe_post(post: &Post) -> String {
    let Timestamps { wall, lamport, vector, hybrid, commit, .. } = &post.stamps;
    format!(
        "post {} “{}” (wall {wall}, Lamport {lamport}, vector {vector}, hybrid {hybrid}, commit {commit})",
        post.id, post.text
    )
}

fn describe_seen_timestamps(seen: &MaxSeenTimestamps) -> String {
    let MaxSeenTimestamps { lamport, vector, hybrid } = seen;
    format!(" (the client has seen Lamport {lamport}, vector {vector}, hybrid {hybrid})")
}
