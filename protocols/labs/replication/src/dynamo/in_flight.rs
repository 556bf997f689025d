//! What a node remembers about the work that it has started: the requests that it coordinates, and its handoffs.

use super::{ClientResponse, Dot, Key, VersionSet};
use sim::prelude::*;
use smallvec::SmallVec;

/// The progress of a coordinated request at one of the key's replicas: which node was asked, whether it has responded, and any
/// read repair.
#[derive(Clone, Debug, Serialize)]
pub struct ReplicaRequest {
    /// The replica of the key that this sub-request is meant for, even if a fallback node was asked instead.
    pub owner: ActorId,
    /// The node that was asked most recently: `owner` itself, or a fallback node that stands in for it.
    pub node: ActorId,
    /// True if the intended replica, `owner`, has responded. A response from a fallback node does not count.
    pub(super) owner_responded: bool,
    /// True if a fallback node has responded in the replica's place.
    pub(super) fallback_responded: bool,
    /// For a get, the entry that the node returned.
    pub(super) returned_versions: Option<Arc<VersionSet>>,
    /// True if a read repair has been sent to the owner.
    pub(super) is_repair_sent: bool,
    /// True if the owner has acknowledged the read repair.
    pub(super) is_repair_acked: bool,
}

/// The read or write that a coordinator is collecting a quorum for, with the versions involved.
#[derive(Clone, Debug, Serialize)]
pub enum QuorumOperation {
    /// A write, with the new version as it is sent to the replicas.
    Put { dot: Dot, entry: Arc<VersionSet> },
    /// A read of all versions.
    Get {
        /// The versions merged from the replicas' responses so far. Once blocking read repair starts, later responses are left
        /// out of the client's result, because the repaired replicas would lack them.
        found: VersionSet,
        /// True once blocking read repair has begun.
        repairing: bool,
    },
}

/// A request that this node is coordinating.
#[derive(Clone, Debug, Serialize)]
pub struct CoordinatedRequest {
    pub(super) client: ActorId,
    pub(super) request_id: u64,
    pub(super) key: Key,
    /// The request's label, for display.
    pub(super) label: Arc<str>,
    pub(super) operation: QuorumOperation,
    pub(super) replica_requests: SmallVec<ReplicaRequest, 3>,
    /// True once the coordinator has responded to the client. After that, the request is kept only to bring the key's remaining
    /// replicas up to date.
    pub(super) has_replied_to_client: bool,
}

/// A client's latest request, remembered for deduplication.
#[derive(Clone, Debug, Serialize)]
pub struct RequestDeduplicationEntry {
    pub(super) request_id: u64,
    /// The response, or `None` while the request is in progress.
    pub(super) response: Option<ClientResponse>,
}

/// A handoff in progress: an entry being sent to the nodes that should store it.
#[derive(Clone, Debug, Serialize)]
pub struct Handoff {
    pub(super) message_id: u64,
    pub(super) versions: Arc<VersionSet>,
    pub(super) recipients: Vec<ActorId>,
    /// The recipients that have not yet acknowledged the entry.
    pub(super) unacked_recipients: SortedSet<ActorId>,
}
