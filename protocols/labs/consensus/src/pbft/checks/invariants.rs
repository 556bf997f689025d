//! The lab's invariants (section 4.5), and the coverage goals that a sweep must reach.

use crate::pbft::fact::ViewChangeReason;
use crate::pbft::{ExecutionResult, Fact, RejectionReason, View};

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// No two replicas execute different requests at the same sequence number (Castro and Liskov, §4.5.1).
    #[always]
    Agreement,
    /// Within one view, at most one request is prepared at each sequence number (Castro and Liskov, §4.2).
    #[always]
    UniquePrepare,
    /// A new view carries over every request that was executed since the last stable checkpoint (Castro and Liskov, §4.4).
    #[always]
    ViewChangeSafety,
    /// All checkpoints at the same sequence number have the same state (Castro and Liskov, §4.3).
    #[always]
    CheckpointAgreement,
    /// A client accepts only a result that a replica really computed or, for a direct read, stored (Castro and Liskov,
    /// §4.1).
    #[always]
    CorrectResults,
    /// Every message that a replica relies on was really signed by the replica that it names (Castro and Liskov, §2).
    #[always]
    Authenticity,
    /// A quorum of 2f+1 messages comes from 2f+1 different replicas (Castro and Liskov, §4.2 to §4.4).
    #[always]
    OneVotePerReplica,
    /// A new primary takes over after a view change.
    #[sometimes(when = Fact::Primary { view } if *view > View(1))]
    ViewChangeCompletes,
    /// Requests that were prepared in an earlier view keep their sequence numbers in the new view.
    #[sometimes]
    RequestsCarriedOver,
    /// A new primary fills an unused sequence number with a null request (§4.4).
    #[sometimes]
    NullRequestFillsGap,
    /// A replica joins a view change because f+1 other replicas have started it (§4.5.2).
    #[sometimes(when = Fact::Changing { why: ViewChangeReason::RequestedByOtherReplicas, .. })]
    ReplicaJoinsViewChange,
    /// A view change times out because the next primary does not start its view (§4.5.2).
    #[sometimes(when = Fact::Changing { why: ViewChangeReason::NewViewTimedOut, .. })]
    ViewChangeTimeout,
    /// 2f+1 replicas agree on a checkpoint, so the log before it can be discarded.
    #[sometimes(when = Fact::Stable { .. })]
    CheckpointBecomesStable,
    /// A replica lags so far behind that it has to fetch a checkpoint from another replica.
    #[sometimes(when = Fact::Installed { .. })]
    StateTransfer,
    /// A backup receives two different pre-prepares for one sequence number, both signed by the primary.
    #[sometimes(when = Fact::Equivocation { .. })]
    EquivocationDetected,
    /// A replica rejects a message that was sent in another replica's name.
    #[sometimes(when = Fact::Rejected { what: RejectionReason::InvalidSignature, .. })]
    ForgedSignatureRejected,
    /// A replica rejects an invalid proof that a request was prepared or that a checkpoint is stable.
    #[sometimes(when = Fact::Rejected { what: RejectionReason::MalformedCertificate, .. })]
    InvalidCertificateRejected,
    /// A replica rejects a NEW-VIEW message that does not follow from the certificates it contains.
    #[sometimes(when = Fact::Rejected { what: RejectionReason::InvalidNewView, .. })]
    InvalidNewViewRejected,
    /// A replica rejects a transferred state whose digest is not backed by 2f+1 replicas.
    #[sometimes(when = Fact::Rejected { what: RejectionReason::StateDigestMismatch, .. })]
    InvalidStateTransferRejected,
    /// A client receives different replies to the same request.
    #[sometimes(when = Fact::ConflictingReply { .. })]
    ConflictingReplies,
    /// A replica receives a request that it has already executed (§4.1).
    #[sometimes(when = Fact::Repeated { .. })]
    DuplicateDetected,
    /// A request is assigned two sequence numbers, but takes effect only at the first.
    #[sometimes(when = Fact::Executed { done: Some(ExecutionResult { again: true, .. }), .. })]
    TwoSequenceNumbers,
    /// A replica restarts from an older state and executes committed requests again.
    #[sometimes]
    ReplicaRecoversFromOlderState,
    /// A client gives up on a request without knowing whether it took effect.
    #[sometimes(when = Fact::GaveUp { .. })]
    ClientGivesUp,
}
