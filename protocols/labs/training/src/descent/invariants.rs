//! The lab's invariants, and the coverage goals that a sweep must reach.

use super::Fact;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// The saved model is exactly what a single machine would learn from the same samples by plain gradient descent.
    #[always("as on one machine")]
    WeightsMatchSingleMachine,
    /// Each sample in a step is processed by only one worker.
    #[always("samples count once")]
    SampleProcessedOncePerStep,
    /// Once a client has been told that a step is saved, that step survives any crash.
    #[always("a checkpoint is kept")]
    CheckpointSurvivesCrash,
    /// The saved model is exactly what a single machine would learn if it applied each gradient late by the configured staleness.
    #[always("as with delayed gradients", only_claimed)]
    WeightsMatchDelayedSgd,
    /// A gradient is late, and a worker has to wait for it and ask again.
    #[sometimes("all wait for one", when = Fact::Waits { .. })]
    SometimesGradientIsLate,
    /// The server removes a failed worker, and the other workers resume from the last checkpoint and share its samples.
    #[sometimes("a worker is given up", when = Fact::Misses { .. })]
    SometimesFailedWorkerRemoved,
    /// A checksum reveals that a worker has sent a corrupt gradient.
    #[sometimes("a wrong sum is found", when = Fact::Finds { .. })]
    SometimesCorruptGradientDetected,
    /// A batch has fewer samples than there are workers, so one worker gets none.
    #[sometimes("a worker has no samples")]
    SometimesWorkerGetsNoSamples,
    /// Steps are repeated because they were finished after the last checkpoint.
    #[sometimes("steps are done again")]
    SometimesStepsRepeated,
    /// The server rejects a training request because too many steps are pending.
    #[sometimes("a request is refused")]
    SometimesTrainingRequestRejected,
    /// A client gives up on a request without knowing whether it took effect.
    #[sometimes("a client gives up", when = Fact::GaveUp { .. })]
    SometimesClientGivesUp,
}
