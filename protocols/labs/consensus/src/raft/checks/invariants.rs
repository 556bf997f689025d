//! The lab's invariants (figure 3, and what a client relies on), and the coverage goals that a sweep must reach.

use crate::raft::{BecameFollowerReason, Fact};

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// At most one leader is elected in any term (§5.2 of the Raft paper).
    #[always]
    ElectionSafety,
    /// A leader never overwrites or deletes entries in its own log (§5.3 of the Raft paper).
    #[always]
    LeaderAppendOnly,
    /// If two logs have an entry with the same index and term, they are identical up to that index (§5.3 of the Raft
    /// paper).
    #[always]
    LogMatching,
    /// A leader's log contains every entry that was committed in an earlier term (§5.4 of the Raft paper).
    #[always]
    LeaderCompleteness,
    /// No two nodes apply different entries at the same index (§5.4.3 of the Raft paper).
    #[always]
    StateMachineSafety,
    /// A node votes for at most one candidate per term, even if it crashes and restarts (§5.2 of the Raft paper).
    #[always]
    OneVotePerTerm,
    /// An acknowledged write stays in some node's log or snapshot, and every later leader that commits an entry has it.
    #[always]
    Durability,
    /// A different node is elected leader.
    #[sometimes]
    LeaderReplaced,
    /// Several candidates compete in one term, and none of them is elected.
    #[sometimes]
    SplitVote,
    /// A follower deletes entries that conflict with the leader's log (§5.3).
    #[sometimes(when = Fact::Truncated { same: false, .. })]
    LogEntryOverwritten,
    /// A follower lags so far behind that the leader has to send it a snapshot.
    #[sometimes(when = Fact::Installed { .. })]
    SnapshotInstalled,
    /// A configuration change that adds a node is committed.
    #[sometimes(when = Fact::Added { .. })]
    NodeJoinsCluster,
    /// A configuration change that removes a node is committed.
    #[sometimes(when = Fact::Removed { .. })]
    NodeLeavesCluster,
    /// An entry from an earlier term is committed together with an entry from the leader's own term (§5.4.2).
    #[sometimes]
    OldTermEntryCommitted,
    /// A node receives a request that it has already applied, and does not apply it again (§8).
    #[sometimes(when = Fact::Deduplicated { late: false, .. })]
    DuplicateDetected,
    /// A stale leader learns of a newer term and steps down.
    #[sometimes(when = Fact::Follower { why: BecameFollowerReason::NewerTerm(_), led: true, .. })]
    StaleLeaderStepsDown,
    /// A node restarts without log entries that it had written but not yet synced.
    #[sometimes]
    UnsyncedWriteLost,
    /// A node takes over as leader at the previous leader's request.
    #[sometimes]
    LeadershipTransferred,
    /// A client gives up on a request without knowing whether it took effect.
    #[sometimes(when = Fact::GaveUp { .. })]
    ClientGivesUp,
    /// A leader confirms a read only with replies to heartbeats that it sent after the read arrived (Ongaro 2014, §6.4).
    #[always]
    FreshReadConfirmations,
}
