//! The lab's invariants (figure 3, and what a client relies on), and the coverage goals that a sweep must reach.

use crate::raft::{BecameFollowerReason, Fact};

#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Invariants)]
pub enum Invariant {
    /// At most one leader is elected in any term (§5.2 of the Raft paper).
    #[always("at most one leader a term")]
    ElectionSafety,
    /// A leader never overwrites or deletes entries in its own log (§5.3 of the Raft paper).
    #[always("a leader never removes from its log")]
    LeaderAppendOnly,
    /// If two logs have an entry with the same index and term, they are identical up to that index (§5.3 of the Raft
    /// paper).
    #[always("logs that agree in an entry agree before it")]
    LogMatching,
    /// A leader's log contains every entry that was committed in an earlier term (§5.4 of the Raft paper).
    #[always("a leader has everything committed before it")]
    LeaderCompleteness,
    /// No two nodes apply different entries at the same index (§5.4.3 of the Raft paper).
    #[always("all apply the same entry at an index")]
    StateMachineSafety,
    /// A node votes for at most one candidate per term, even if it crashes and restarts (§5.2 of the Raft paper).
    #[always("at most one vote a term")]
    OneVotePerTerm,
    /// An acknowledged write stays in some node's log or snapshot, and every later leader that commits an entry has it.
    #[always("an acknowledged write survives")]
    AcknowledgedWriteSurvives,
    /// A different node is elected leader.
    #[sometimes("a leader is replaced")]
    SometimesLeaderReplacement,
    /// Several candidates compete in one term, and none of them is elected.
    #[sometimes("a vote is split")]
    SometimesSplitVote,
    /// A follower deletes entries that conflict with the leader's log (§5.3).
    #[sometimes("an entry is overwritten", when = Fact::Truncated { same: false, .. })]
    SometimesEntryOverwrite,
    /// A follower lags so far behind that the leader has to send it a snapshot.
    #[sometimes("a snapshot is installed", when = Fact::Installed { .. })]
    SometimesSnapshotInstall,
    /// A configuration change that adds a node is committed.
    #[sometimes("a member is added", when = Fact::Added { .. })]
    SometimesMemberAddition,
    /// A configuration change that removes a node is committed.
    #[sometimes("a member is removed", when = Fact::Removed { .. })]
    SometimesMemberRemoval,
    /// An entry from an earlier term is committed together with an entry from the leader's own term (§5.4.2).
    #[sometimes("an older term's entry is committed")]
    SometimesOldTermEntryCommit,
    /// A node receives a request that it has already applied, and does not apply it again (§8).
    #[sometimes("a retry is recognised", when = Fact::Deduplicated { late: false, .. })]
    SometimesDuplicateRequest,
    /// A stale leader learns of a newer term and steps down.
    #[sometimes("a stale leader is told", when = Fact::Follower { why: BecameFollowerReason::NewerTerm(_), led: true, .. })]
    SometimesStaleLeaderStepDown,
    /// A node restarts without log entries that it had written but not yet synced.
    #[sometimes("an unsynced write is lost")]
    SometimesUnsyncedEntryLoss,
    /// A node takes over as leader at the previous leader's request.
    #[sometimes("leadership is transferred")]
    SometimesLeadershipTransfer,
    /// A client gives up on a request without knowing whether it took effect.
    #[sometimes("a client gives up", when = Fact::GaveUp { .. })]
    SometimesClientGivesUp,
    /// A leader confirms a read only with replies to heartbeats that it sent after the read arrived (Ongaro 2014, §6.4).
    #[always("fresh-read-confirmations")]
    FreshReadConfirmations,
}
