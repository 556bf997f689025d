//! A post and its timestamps, which record the same moment on five clocks.

use crate::logical::{HybridClock, LamportClock, VectorClock};
use crate::truetime::TimeInterval;
use sim::kit::monitor::push_bounded;
use sim::prelude::*;

/// A post ID: the server that accepted the post, and its sequence number there.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, sim::Display)]
#[display("{origin}.{number}")]
pub struct PostId {
    /// The server that accepted the post.
    pub origin: ActorId,
    /// The sequence number at that server, starting at 1.
    pub number: u32,
}

/// The readings of a server's five clocks (wall, Lamport, vector, hybrid logical and TrueTime) when it accepted a post, and the
/// post's commit timestamp.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Timestamps {
    /// The server's wall-clock time.
    pub wall: Time,
    /// The Lamport timestamp.
    pub lamport: LamportClock,
    /// The vector timestamp: for each server, how many of its posts happened before this post, counting this post too.
    pub vector: VectorClock,
    /// The hybrid logical timestamp.
    pub hybrid: HybridClock,
    /// The TrueTime interval.
    pub interval: TimeInterval,
    /// The commit timestamp. It is at least `interval.latest`, the upper bound of the server's TrueTime reading, and is higher
    /// than the server's previous commit timestamp.
    pub commit: Time,
}

/// A message on the board.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Post {
    /// The post's unique ID.
    pub id: PostId,
    /// The client that wrote the post.
    pub client: ActorId,
    /// The number of the client's request that created this post.
    pub request: u64,
    /// The text that the client posted.
    pub text: Arc<str>,
    /// The timestamps that the server assigned when it accepted the post.
    pub stamps: Timestamps,
}

/// The highest logical timestamps that a client has seen. They are attached to its posts, because a client is
/// a process like any other (Lamport 1978): whatever it has seen happens before what it posts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct MaxSeenTimestamps {
    /// The highest Lamport timestamp seen.
    pub lamport: LamportClock,
    /// The element-wise maximum of the vector timestamps seen.
    pub vector: VectorClock,
    /// The highest hybrid timestamp seen.
    pub hybrid: HybridClock,
}

impl MaxSeenTimestamps {
    /// Creates the value for a client that has seen only one post, by copying the Lamport, vector and hybrid timestamps from
    /// `stamps`.
    pub fn from_timestamps(stamps: &Timestamps) -> Self {
        Self { lamport: stamps.lamport, vector: stamps.vector.clone(), hybrid: stamps.hybrid }
    }

    /// Updates a client's highest seen timestamps with those of a post, by taking the maximum of each. No clock is incremented,
    /// because only servers assign timestamps.
    pub fn merge(&mut self, stamps: &Timestamps) {
        self.lamport = self.lamport.max(stamps.lamport);
        self.vector.merge(&stamps.vector);
        self.hybrid = self.hybrid.max(stamps.hybrid);
    }
}

/// The timestamp that the board is sorted by.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, sim::Choice)]
pub enum PostSortOrder {
    Hybrid,
    Lamport,
    Commit,
    /// Selected only by the `order_by_wall` bug.
    #[hidden]
    Wall,
}

/// A post's sort key on the board: a timestamp, with ties broken by post ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct SortKey {
    /// The value compared first: the Lamport, commit or wall-clock timestamp, or the physical part of the hybrid timestamp.
    pub major: u64,
    /// The counter of a hybrid timestamp, otherwise 0.
    pub minor: u32,
    /// The post's ID, which orders posts with equal timestamps.
    pub id: PostId,
}

/// The number of posts that a [`PostBuffer`] keeps. Older posts are dropped.
pub const POST_BUFFER_CAPACITY: usize = 48;

/// A bounded buffer of the newest posts from one server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct PostBuffer {
    posts: VecDeque<Arc<Post>>,
    last_post_number: u32,
}

impl PostBuffer {
    /// The sequence number of the newest post, or 0 if there is none.
    pub fn last_post_number(&self) -> u32 {
        self.last_post_number
    }

    /// The sequence number of the oldest post in the buffer, or `last_post_number() + 1` if the buffer is empty.
    pub fn oldest_buffered_post_number(&self) -> u32 {
        self.posts.front().map_or(self.last_post_number + 1, |post| post.id.number)
    }

    /// Appends a post, dropping the oldest if the buffer is full.
    pub fn push(&mut self, post: Arc<Post>) {
        self.last_post_number = post.id.number;
        push_bounded(&mut self.posts, post, POST_BUFFER_CAPACITY);
    }

    /// Iterates over the posts, oldest first.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &Arc<Post>> {
        self.posts.iter()
    }

    /// The posts with a sequence number greater than `number`.
    pub fn posts_after(&self, number: u32) -> impl Iterator<Item = &Arc<Post>> {
        self.posts.iter().filter(move |post| post.id.number > number)
    }
}
