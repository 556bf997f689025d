//! The lab's invariants, and the coverage goals that a sweep must reach.

use super::Fact;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// A member suspects another member or declares it dead only if it was itself running for the whole time that it
    /// waited.
    #[always("evidence")]
    NoSuspicionFromOwnPause,
    /// Once a member is declared dead, no update with an older incarnation revives it; in SWIM, only a higher incarnation
    /// does.
    #[always("no-way-back")]
    NoRevivalByStaleGossip,
    /// Every running member declares a crashed member dead within a bounded number of protocol periods (SWIM paper, section
    /// 3).
    #[always("the-dead-are-found", only_claimed)]
    CrashesEventuallyDetected,
    /// Some time after all faults have healed, no healthy member is still considered dead.
    #[always("the-living-return", after_healing, only_claimed)]
    HealthyMembersRejoin,
    /// A member that acknowledges a ping has finished the jobs that it received earlier; under disk faults, this requires
    /// check_disk.
    #[always("alive-means-working", only_claimed)]
    AckImpliesNoStuckJobs,
    /// A member that has crashed is declared dead.
    #[sometimes("a dead member is found")]
    SometimesCrashDetection,
    /// A running member is declared dead because it is paused or partitioned, or because its messages were lost.
    #[sometimes("a living member is buried")]
    SometimesWronglyDeclaredDead,
    /// A member that was declared dead is considered alive again.
    #[sometimes("a member returns")]
    SometimesDeadMemberRevival,
    /// A member refutes a suspicion by incrementing its incarnation number.
    #[sometimes("an accused member answers", when = Fact::Refutes { .. })]
    SometimesSuspicionRefutation,
    /// A direct ping goes unanswered, but an indirect probe through another member succeeds.
    #[sometimes("others reach a member", when = Fact::Reaches { helped: true, .. })]
    SometimesIndirectAck,
    /// A member notices that it was paused and does not suspect other members because of it.
    #[sometimes("a member notices that it slept", when = Fact::Slept { .. })]
    SometimesLocalPauseDetection,
    /// A client gives up on a job without knowing whether it ran.
    #[sometimes("a client gives up", when = Fact::ClientGaveUp)]
    SometimesClientGivesUp,
}
