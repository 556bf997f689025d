//! The lab's invariants, and the coverage goals that a sweep must reach.

use super::Fact;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// A member suspects another member or declares it dead only if it was itself running for the whole time that it
    /// waited.
    #[always]
    PauseAwareness,
    /// Once a member is declared dead, no update with an older incarnation revives it; in SWIM, only a higher incarnation
    /// does.
    #[always]
    MonotonicIncarnations,
    /// Every running member declares a crashed member dead within a bounded number of protocol periods (SWIM paper, section
    /// 3).
    #[always(only_claimed)]
    Completeness,
    /// Some time after all faults have healed, no healthy member is still considered dead.
    #[always(after_healing, only_claimed)]
    EventualAccuracy,
    /// A member that acknowledges a ping has finished the jobs that it received earlier; under disk faults, this requires
    /// check_disk.
    #[always(only_claimed)]
    NoGrayFailure,
    /// A member that has crashed is declared dead.
    #[sometimes]
    CrashDetected,
    /// A running member is declared dead because it is paused or partitioned, or because its messages were lost.
    #[sometimes]
    FalsePositive,
    /// A member that was declared dead is considered alive again.
    #[sometimes]
    DeadMemberRejoins,
    /// A member refutes a suspicion by incrementing its incarnation number.
    #[sometimes(when = Fact::Refutes { .. })]
    SuspicionRefuted,
    /// A direct ping goes unanswered, but an indirect probe through another member succeeds.
    #[sometimes(when = Fact::AckReceived { helped: true, .. })]
    IndirectProbeSucceeds,
    /// A member notices that it was paused and does not suspect other members because of it.
    #[sometimes(when = Fact::PauseDetected { .. })]
    PauseDetected,
    /// A client gives up on a job without knowing whether it ran.
    #[sometimes(when = Fact::GaveUp)]
    ClientGivesUp,
}
