//! The events that nodes and clients record. Monitors, timeline bands, measures and lesson conditions all
//! read them.

use super::post::PostSortOrder;
use super::{Post, PostId};
use crate::logical::HybridClock;
use sim::prelude::*;

/// How a node's wall clock was corrected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum ClockCorrection {
    /// The clock was corrected gradually, by changing its rate.
    Slewed,
    /// The clock was behind, and jumped forward.
    Stepped,
    /// The clock was ahead, and holds its reading until time catches up.
    FrozenUntilCaughtUp,
    /// The clock was ahead, and was set back.
    SteppedBackwards,
}

impl ClockCorrection {
    fn id_and_description(self) -> (&'static str, &'static str) {
        use ClockCorrection::{FrozenUntilCaughtUp, Slewed, Stepped, SteppedBackwards};
        match self {
            Slewed => ("slewed", "slews the clock gradually"),
            Stepped => ("stepped", "steps the clock forward"),
            FrozenUntilCaughtUp => ("clock-held", "holds the clock still until real time catches up"),
            SteppedBackwards => ("set-back", "sets the clock back"),
        }
    }
}

pub(super) const TIME_SERVER_ROLE: Role = Role::new(RoleCategory::Learner, "time server", 0);
pub(super) const SERVER_ROLE: Role = Role::new(RoleCategory::Follower, "server", 0);

/// The role that a server reports while it holds the lease with this `epoch`. It counts as a leader role.
pub(super) const fn leaseholder_role(epoch: u64) -> Role {
    Role::new(RoleCategory::Leader, "leaseholder", epoch)
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    #[says("{me} starts as the time server, which also grants leases")]
    #[role(TIME_SERVER_ROLE)]
    #[minor]
    TimeServerStarted,
    /// A message board server started or restarted. `posts` is how many posts it had accepted from clients before, according to
    /// its log.
    #[says("{me} starts as a message board server{}", match posts {
        0 => String::new(),
        _ => format!(" and recovers {} from its log", pluralize(u64::from(*posts), "post")),
    })]
    #[role(SERVER_ROLE)]
    #[minor]
    ServerStarted { posts: u32 },
    /// A server reports how accurate its clock is. `doubt` is the uncertainty ε, half the width of its TrueTime interval.
    /// `behind` is its estimate of how many nanoseconds its wall clock lags the time server's, and is negative if it is ahead.
    #[says("{me} sets its clock uncertainty to ±{}", format_nanos(to_signed_nanos(*doubt)))]
    #[values(to_signed_nanos(*doubt) / 1_000, behind / 1_000)]
    Uncertainty { doubt: Span, behind: i64 },
    #[named(how.id_and_description().0)]
    #[says("{me} finds that its wall clock is {} {} and {}", format_nanos(behind.saturating_abs()), ahead_or_behind_word(*behind), how.id_and_description().1)]
    #[values(behind / 1_000)]
    #[matters(*how != ClockCorrection::Slewed)]
    Adjusted { behind: i64, how: ClockCorrection },
    /// A server accepted and timestamped a post. `order` is the board's sort order at that moment.
    #[says("{me} gives the post “{}” the {}", post.text, describe_timestamp(post, *order))]
    #[values(post.text, to_signed_nanos(post.stamps.interval.uncertainty()) / 1_000, post.stamps.vector.to_string(), post.stamps.lamport.to_string(), post.stamps.wall.to_string())]
    Posted { post: Arc<Post>, order: PostSortOrder },
    /// A server acknowledged a durable post to its client and broadcast it to the other servers. `commit` is the post's commit
    /// timestamp. `waited` says whether the server first waited for that time to pass (commit wait).
    #[says("{}", describe_post_published(me, text, *commit, *waited))]
    #[values(text, to_signed_nanos(Span(commit.0)) / 1_000)]
    #[matters]
    Published {
        id: PostId,
        text: Arc<str>,
        commit: Time,
        #[serde(skip)]
        waited: bool,
    },
    /// A server received another server's post. `hybrid` is the receiver's hybrid clock after merging the post's timestamp, and
    /// `wall` is the wall-clock reading that the merge used.
    #[says("{me} receives the post “{}” from {}", post.text, post.id.origin)]
    #[values(post.text, post.id.origin)]
    Received { post: Arc<Post>, hybrid: HybridClock, wall: Time },
    #[says("{me} rejects post {id} because its timestamp is {} ahead of {me}'s wall clock", format_nanos(to_signed_nanos(*ahead)))]
    #[values(id.origin, to_signed_nanos(*ahead) / 1_000)]
    #[matters]
    Refused { id: PostId, ahead: Span },
    #[says(
        "{me} rejects {client}'s post because {client} has seen a timestamp {} ahead of {me}'s wall clock",
        format_nanos(to_signed_nanos(*ahead))
    )]
    #[values(client, to_signed_nanos(*ahead) / 1_000)]
    #[matters]
    #[named("refused")]
    Declined { client: ActorId, ahead: Span },
    #[says("{me} recognises request {number} from {client} as a duplicate")]
    Duplicate { client: ActorId, number: u64 },
    #[says("{me} grants lease {epoch} to {holder}")]
    Granted { epoch: u64, holder: ActorId },
    #[says("{me} acquires lease {epoch}")]
    #[role(leaseholder_role(*epoch))]
    Holds { epoch: u64 },
    #[says("{me}'s lease {epoch} expires")]
    #[role(SERVER_ROLE)]
    Lapsed { epoch: u64 },
    #[says("{me} pins the post “{text}” under lease {epoch}")]
    #[matters]
    Pinned { epoch: u64, text: Arc<str> },
    #[says("{me} asks {node} to {}", describe_request(text))]
    #[values(text, node)]
    RequestSent { number: u64, text: Arc<str>, node: ActorId },
    #[says("{me} retries, asking {node} to {}", describe_request(text))]
    Retried { text: Arc<str>, node: ActorId },
    /// A client received a response from the server `node`. `text` describes the request, such as `post milk`, and `post` is the
    /// post in the response, if any.
    #[says("{me} receives {node}'s response to its request to {}", describe_request(text))]
    #[values(text, node)]
    #[matters]
    ResponseReceived { text: Arc<str>, node: ActorId, post: Option<PostId> },
    #[says(
        "{me}'s request to {} is rejected because its timestamp is too far ahead of {node}'s clock",
        describe_request(text)
    )]
    #[matters]
    Rejected { text: Arc<str>, node: ActorId },
    #[says("{me} gives up on its request to {}, without knowing the outcome", describe_request(text))]
    #[matters]
    GaveUp { text: Arc<str> },
}

/// The timestamp that decides where a post goes on a board that is sorted by Lamport clock, and otherwise when it is published.
fn describe_timestamp(post: &Post, order: PostSortOrder) -> String {
    match order {
        PostSortOrder::Lamport => format!("Lamport timestamp {}", post.stamps.lamport),
        _ => format!("commit timestamp {}", post.stamps.commit),
    }
}

fn describe_post_published(me: ActorId, text: &str, commit_timestamp: Time, did_commit_wait: bool) -> String {
    if did_commit_wait {
        format!(
            "{me} publishes the post “{text}” after waiting for its commit timestamp, {commit_timestamp}, to pass"
        )
    } else {
        format!("{me} publishes the post “{text}” with the commit timestamp {commit_timestamp}")
    }
}

fn ahead_or_behind_word(nanos_behind: i64) -> &'static str {
    if nanos_behind < 0 { "ahead" } else { "behind" }
}

/// Formats signed nanoseconds for display, such as `3.2 ms` or `−12.0 ms`.
pub(super) fn format_nanos(nanos: i64) -> String {
    let size = nanos.unsigned_abs();
    let sign = if nanos < 0 { "−" } else { "" };
    match size {
        0..=999_999 => format!("{sign}{} µs", size / 1_000),
        1_000_000..=99_999_999 => format!("{sign}{}.{} ms", size / 1_000_000, size / 100_000 % 10),
        100_000_000..=9_999_999_999 => format!("{sign}{} ms", size / 1_000_000),
        _ => format!("{sign}{} s", size / 1_000_000_000),
    }
}

pub(super) fn to_signed_nanos(span: Span) -> i64 {
    i64::try_from(span.0).unwrap_or(i64::MAX)
}

/// Turns a request's label into a verb phrase for display: `post milk` becomes `post “milk”`, and `read` becomes `read the latest
/// post`.
fn describe_request(text: &str) -> String {
    match text.split_once(' ') {
        Some((verb, post)) => format!("{verb} “{post}”"),
        None => "read the latest post".to_owned(),
    }
}
