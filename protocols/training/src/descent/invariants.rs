//! The invariants, and what a sweep must have reached.

#[derive(Clone, Copy, Debug, sim::Invariants)]
pub enum Invariant {
    /// The model that is saved is the one that a single machine would have learned from the same samples, by plain
    /// gradient descent. Stale gradients give this up.
    #[always("as on one machine")]
    OneMachine,
    /// Of the samples of a step each is worked out by one worker.
    #[always("samples count once")]
    Once,
    /// What a client was told is saved is still there after a crash.
    #[always("a checkpoint is kept")]
    Kept,
    /// With stale gradients, staleness is the only difference: the saved model is the one that a single machine would learn
    /// if each gradient were applied `staleness` steps late.
    #[always("as with delayed gradients", only_claimed)]
    Delayed,
    /// The ring, or the server, stands still until it comes.
    #[sometimes("all wait for one")]
    Waits,
    /// The others go back to the last checkpoint, and share its samples.
    #[sometimes("a worker is given up")]
    GivenUp,
    /// Somebody miscounted, and it was noticed.
    #[sometimes("a wrong sum is found")]
    Found,
    /// Fewer samples than workers are left.
    #[sometimes("a worker has no samples")]
    NoSamples,
    /// Steps were learned that no checkpoint has.
    #[sometimes("steps are done again")]
    Again,
    /// Too many steps are still to be done.
    #[sometimes("a request is refused")]
    Refused,
    /// It does not know what became of its request.
    #[sometimes("a client gives up")]
    GaveUp,
}
