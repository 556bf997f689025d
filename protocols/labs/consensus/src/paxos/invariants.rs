//! The lab's invariants, and the coverage goals that a sweep must reach.

use super::Fact;

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// At most one value is chosen for each slot, and every node learns that same value (Paxos Made Simple, §2.1).
    #[always]
    Agreement,
    /// An acceptor that has promised a ballot never promises or accepts a lower one, even after a crash (Paxos Made Simple,
    /// §2.2).
    #[always]
    PromisesKept,
    /// A new leader proposes a value that some acceptors accepted from a leader that has since crashed (Paxos Made Simple,
    /// §2.2).
    #[sometimes]
    ValueRecovered,
    /// A new leader finds a gap in the log and fills it with a no-op (Paxos Made Simple, §3).
    #[sometimes(when = Fact::Fills { .. })]
    GapFilledWithNoOp,
    /// Two nodes act as leader at once, because the node with the lower ballot has not heard of the higher one.
    #[sometimes]
    TwoLeaders,
    /// A new leader learns from the acceptors' promises about a chosen value that it had missed.
    #[sometimes]
    LeaderStartsWithIncompleteLog,
    /// A leader steps down after it learns of a higher ballot.
    #[sometimes]
    LeaderPreempted,
    /// A client retries a request that has already been applied.
    #[sometimes(when = Fact::Deduplicated { .. })]
    DuplicateDetected,
    /// A client gives up on a request without knowing whether it took effect.
    #[sometimes(when = Fact::GaveUp { .. })]
    ClientGivesUp,
    /// A node learns a value only after a majority of the acceptors has accepted it in one ballot (Paxos Made Simple, §2.3).
    #[always]
    LearnedValuesAreChosen,
}
