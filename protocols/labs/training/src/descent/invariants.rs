//! The lab's invariants, and the coverage goals that a sweep must reach.

use super::Fact;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// The saved model is exactly what a single machine would learn from the same samples by plain gradient descent.
    #[always]
    SingleMachineEquivalence,
    /// Each sample in a step is processed by only one worker.
    #[always]
    NoDuplicateSamples,
    /// Once a client has been told that a step is saved, that step survives any crash.
    #[always]
    CheckpointDurability,
    /// The saved model is exactly what a single machine would learn if it applied each gradient late by the configured staleness.
    #[always(only_claimed)]
    DelayedGradientEquivalence,
    /// A gradient is late, and a worker has to wait for it and ask again.
    #[sometimes(when = Fact::Waits { .. })]
    Straggler,
    /// The server removes a failed worker, and the other workers resume from the last checkpoint and share its samples.
    #[sometimes(when = Fact::RemovesWorker { .. })]
    WorkerRemoved,
    /// A checksum reveals that a worker has sent a corrupt gradient.
    #[sometimes(when = Fact::DetectsCorruption { .. })]
    CorruptionDetected,
    /// A batch has fewer samples than there are workers, so one worker gets none.
    #[sometimes]
    WorkerWithoutSamples,
    /// Steps are repeated because they were finished after the last checkpoint.
    #[sometimes]
    StepsRepeatedAfterFailure,
    /// The server rejects a training request because too many steps are pending.
    #[sometimes]
    RequestRejected,
    /// A client gives up on a request without knowing whether it took effect.
    #[sometimes(when = Fact::GaveUp { .. })]
    ClientGivesUp,
}
