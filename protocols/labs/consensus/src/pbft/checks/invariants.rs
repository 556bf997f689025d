//! The lab's invariants (section 4.5), and the coverage goals that a sweep must reach.

use crate::pbft::fact::ViewChangeReason;
use crate::pbft::{ExecutionResult, Fact, RejectionReason, View};

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// No two replicas execute different requests at the same sequence number (Castro and Liskov, §4.5.1).
    #[always("agreement")]
    Agreement,
    /// Within one view, at most one request is prepared at each sequence number (Castro and Liskov, §4.2).
    #[always("no two requests prepare under one number of one view")]
    OnePreparedRequestPerSlot,
    /// A new view carries over every request that was executed since the last stable checkpoint (Castro and Liskov, §4.4).
    #[always("a new view keeps what was executed")]
    NewViewKeepsExecutedRequests,
    /// All checkpoints at the same sequence number have the same state (Castro and Liskov, §4.3).
    #[always("states after the same number are the same")]
    CheckpointStatesMatch,
    /// A client accepts only a result that a replica really computed or, for a direct read, stored (Castro and Liskov,
    /// §4.1).
    #[always("what a client believes was executed")]
    AcceptedResultsWereExecuted,
    /// Every message that a replica relies on was really signed by the replica that it names (Castro and Liskov, §2).
    #[always("nobody speaks for another")]
    VotesAreAuthentic,
    /// A quorum of 2f+1 messages comes from 2f+1 different replicas (Castro and Liskov, §4.2 to §4.4).
    #[always("one vote each")]
    OneVotePerReplica,
    /// A new primary takes over after a view change.
    #[sometimes("a view is changed", when = Fact::Primary { view } if *view > View(1))]
    SometimesViewChange,
    /// Requests that were prepared in an earlier view keep their sequence numbers in the new view.
    #[sometimes("a new view takes over an order")]
    SometimesPreparedRequestSurvivesViewChange,
    /// A new primary fills an unused sequence number with a null request (§4.4).
    #[sometimes("a null request fills a gap")]
    SometimesNullRequestGapFill,
    /// A replica joins a view change because f+1 other replicas have started it (§4.5.2).
    #[sometimes("a view is joined", when = Fact::Changing { why: ViewChangeReason::RequestedByOtherReplicas, .. })]
    SometimesReplicaJoinsViewChange,
    /// A view change times out because the next primary does not start its view (§4.5.2).
    #[sometimes("a view is waited for in vain", when = Fact::Changing { why: ViewChangeReason::NewViewTimedOut, .. })]
    SometimesViewChangeTimeout,
    /// 2f+1 replicas agree on a checkpoint, so the log before it can be discarded.
    #[sometimes("a checkpoint becomes stable", when = Fact::Stable { .. })]
    SometimesStableCheckpoint,
    /// A replica lags so far behind that it has to fetch a checkpoint from another replica.
    #[sometimes("a state is taken over", when = Fact::Installed { .. })]
    SometimesStateTransfer,
    /// A backup receives two different pre-prepares for one sequence number, both signed by the primary.
    #[sometimes("a liar contradicts itself", when = Fact::Equivocation { .. })]
    SometimesEquivocationDetected,
    /// A replica rejects a message that was sent in another replica's name.
    #[sometimes("a forged signature is refused", when = Fact::Refused { what: RejectionReason::InvalidSignature, .. })]
    SometimesForgedSignature,
    /// A replica rejects an invalid proof that a request was prepared or that a checkpoint is stable.
    #[sometimes("a false certificate is refused", when = Fact::Refused { what: RejectionReason::MalformedCertificate, .. })]
    SometimesInvalidCertificate,
    /// A replica rejects a NEW-VIEW message that does not follow from the certificates it contains.
    #[sometimes("a false new view is refused", when = Fact::Refused { what: RejectionReason::InvalidNewView, .. })]
    SometimesInvalidNewView,
    /// A replica rejects a transferred state whose digest is not backed by 2f+1 replicas.
    #[sometimes("a false state is refused", when = Fact::Refused { what: RejectionReason::StateDigestMismatch, .. })]
    SometimesUncertifiedStateRejected,
    /// A client receives different replies to the same request.
    #[sometimes("a client hears replies that differ", when = Fact::Differ { .. })]
    SometimesConflictingReplies,
    /// A replica receives a request that it has already executed (§4.1).
    #[sometimes("a retry is recognised", when = Fact::Repeated { .. })]
    SometimesDuplicateRequest,
    /// A request is assigned two sequence numbers, but takes effect only at the first.
    #[sometimes("a request has two numbers", when = Fact::Executed { done: Some(ExecutionResult { again: true, .. }), .. })]
    SometimesRequestOrderedTwice,
    /// A replica restarts from an older state and executes committed requests again.
    #[sometimes("a replica recovers with less than it had executed")]
    SometimesStaleStateRestart,
    /// A client gives up on a request without knowing whether it took effect.
    #[sometimes("a client gives up", when = Fact::GaveUp { .. })]
    SometimesClientGivesUp,
}
