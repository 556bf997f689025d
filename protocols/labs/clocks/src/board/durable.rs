//! The durable state. A server stores its own posts, how many of them it has published, and the outcome of
//! each client's last post. The time server stores its last lease grant.

use super::Post;
use super::post::PostBuffer;
use sim::prelude::*;

/// An entry in the durable log of a board server or of the time server.
#[derive(Clone, Debug, Serialize)]
pub enum LogEntry {
    /// This server accepted and timestamped a post. No client or other server sees the post until this entry is durable.
    Post(Arc<Post>),
    /// This server has acknowledged and broadcast the posts that it accepted, up to this sequence number. The entry need not be
    /// synced, because receivers ignore a post that is broadcast again after a crash.
    Told(u32),
    /// A client's post was rejected, and a retry of the request must be rejected too.
    Refused {
        /// The client that sent the post.
        client: ActorId,
        /// The client's request number.
        request: u64,
    },
    /// The time server granted or renewed the lease.
    Granted {
        /// The lease's epoch number.
        epoch: u64,
        /// The server that received the lease.
        holder: ActorId,
    },
}

/// The outcome of a client's request to post, kept to deduplicate retries.
#[derive(Clone, Debug, Serialize)]
pub struct PostRequestOutcome {
    /// The client's request number.
    pub number: u64,
    /// The resulting post, or `None` if the request was rejected.
    pub post: Option<Arc<Post>>,
}

impl PostRequestOutcome {
    /// The outcome of the request that created `post`.
    pub fn accepted(post: &Arc<Post>) -> Self {
        Self { number: post.request, post: Some(Arc::clone(post)) }
    }
}

/// The state produced by applying a node's log entries.
#[derive(Clone, Debug, Default, Serialize)]
pub struct DurableState {
    /// The most recent posts that this server accepted from clients. Posts received from other servers are not stored.
    pub posts: PostBuffer,
    /// The sequence number of the last post that this server has acknowledged to its client and broadcast, or 0 if there is none.
    pub told: u32,
    /// The outcome of each client's last request to post.
    pub requests: SortedMap<ActorId, PostRequestOutcome>,
    /// The epoch and holder of the last lease granted.
    pub lease: Option<(u64, ActorId)>,
}

impl DurableState {
    /// Applies one log entry.
    pub fn apply(&mut self, entry: &LogEntry) {
        match entry {
            LogEntry::Post(post) => {
                self.requests.insert(post.client, PostRequestOutcome::accepted(post));
                self.posts.push(Arc::clone(post));
            }
            LogEntry::Refused { client, request } => {
                self.requests.insert(*client, PostRequestOutcome { number: *request, post: None });
            }
            LogEntry::Told(number) => self.told = self.told.max(*number),
            LogEntry::Granted { epoch, holder } => self.lease = Some((*epoch, *holder)),
        }
    }
}
