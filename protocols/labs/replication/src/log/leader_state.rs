//! What a partition's leader keeps in memory: its followers' progress, and the requests that it has not answered yet.

use super::{Acks, BrokerResponse};
use sim::prelude::*;

/// A follower's replication progress, as seen by the leader in its current epoch.
#[derive(Clone, Debug, Serialize)]
pub struct FollowerProgress {
    /// The follower's incarnation at its latest fetch. Records that an earlier incarnation had may be gone (KIP-903).
    pub(super) incarnation: u32,
    /// The follower's durable log end offset, or `None` if it has not fetched in this epoch.
    pub end: Option<u64>,
    /// The latest time at which the follower was known to have the leader's entire log.
    pub(super) last_caught_up_at: Time,
    /// The time of the follower's latest fetch, and the leader's log end offset at that time.
    pub(super) leader_end_at_last_fetch: (Time, u64),
    /// The fetch that is waiting for new data: its ID, its offset and the follower's high watermark.
    pub(super) fetch_awaiting_new_data: Option<(u64, u64, u64)>,
}

/// A request whose response is deferred, normally until the records below `upto` are committed.
#[derive(Clone, Debug, Serialize)]
pub struct DeferredRequest {
    pub client: ActorId,
    /// The ID of the client's request.
    pub number: u64,
    /// The log offset that the request is waiting on. A long poll waits for a readable record at or after it. Any other request
    /// waits until the records below it are stored; see [`DeferredResponseCondition`].
    pub upto: u64,
    pub wants: DeferredResponseCondition,
}

/// What must happen before the leader responds to a [`DeferredRequest`].
#[derive(Clone, Debug, Serialize)]
pub enum DeferredResponseCondition {
    /// A producer waits for the acknowledgement of its record, whose offset is one below [`DeferredRequest::upto`]. With acks=all
    /// the record must be committed, and with acks=1 only the leader's disk must have it.
    Ok(Acks),
    /// A consumer's long poll waits for the first record that it may read at or after the offset [`DeferredRequest::upto`].
    Record,
    /// This response is ready, and is sent once the records below the offset [`DeferredRequest::upto`] are committed.
    Answer(BrokerResponse),
}

/// A partition leader's volatile state in its current epoch.
#[derive(Clone, Debug, Default, Serialize)]
pub struct LeaderState {
    /// The log end offset when this leader's epoch began.
    pub(super) epoch_start_offset: u64,
    /// The progress of each follower.
    pub others: SortedMap<ActorId, FollowerProgress>,
    /// The set of in-sync replicas (ISR) that the leader has proposed to the controller, with each member's incarnation number.
    /// `None` if no proposal is pending.
    pub proposed: Option<Arc<SortedMap<ActorId, u32>>>,
    /// The requests whose responses are deferred.
    pub waiting: Vec<DeferredRequest>,
    /// The offset of the first record of each open transaction, by producer. Only the log below the high watermark counts, so a
    /// transaction stays open until its marker is committed.
    pub(super) open_transaction_offsets: SortedMap<ActorId, u64>,
    /// The offset up to which the log has been scanned for open transactions.
    pub(super) open_transaction_scan_offset: u64,
}
