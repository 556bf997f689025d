//! The invariants, and what a sweep must have reached.

#[derive(Clone, Copy, Debug, sim::Invariants)]
pub enum Invariant {
    /// PMS 2.1: only a single value is chosen for a slot. No two majorities accept different values, and every learner learns
    /// the same value.
    #[always("one value a slot")]
    OneValue,
    /// PMS 2.2: whoever has promised a ballot accepts and promises nothing in a lower one, crashes or not.
    #[always("promises only rise")]
    PromisesRise,
    /// It was accepted by some, and nobody had counted a majority (PMS 2.2, phase 2a).
    #[sometimes("a dead leader's value is finished")]
    Finished,
    /// A new leader finds a slot empty before others that are not (PMS 3).
    #[sometimes("a hole gets a no-op")]
    Filled,
    /// The one with the lower ballot does not know yet.
    #[sometimes("two lead at once")]
    TwoLead,
    /// Of those who promised somebody knew what was chosen for a slot, and the new leader did not.
    #[sometimes("a leader starts with an incomplete log")]
    Incomplete,
    /// It was refused, or asked for a promise in a higher ballot.
    #[sometimes("a leader gives way")]
    GivesWay,
    /// A client asks again for what was applied already.
    #[sometimes("a retry is recognised")]
    Retry,
    /// It does not know what became of its request.
    #[sometimes("a client gives up")]
    GaveUp,
}
