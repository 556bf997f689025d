//! Titles and aliases for the IDs of the Raft lab.

use crate::names::with_store_names;
use sim::names::Name;

pub(crate) const DISPLAY_NAMES: &[Name] = with_store_names![
    Name::setting("spares", "Spare nodes"),
    Name::setting("election_min", "Minimum election timeout")
        .with_real_world_equivalent("etcd: --election-timeout"),
    Name::setting("election_max", "Maximum election timeout")
        .with_real_world_equivalent("TiKV: raftstore.raft-max-election-timeout-ticks"),
    Name::setting("heartbeat", "Heartbeat interval").with_real_world_equivalent("etcd: --heartbeat-interval"),
    Name::setting("batch", "Entries per AppendEntries")
        .with_real_world_equivalent("HashiCorp Raft: MaxAppendEntries"),
    Name::switch("eager", "Eager replication", "Replication with heartbeats", "Eager replication")
        .with_alias("eager_replication"),
    Name::switch("blocking_fsync", "Blocking fsync", "Non-blocking fsync", "Blocking fsync"),
    Name::setting("snapshot_every", "Entries between snapshots")
        .with_real_world_equivalent("etcd: --snapshot-count"),
    Name::setting("trailing", "Entries kept after a snapshot")
        .with_alias("trailing_logs")
        .with_real_world_equivalent("HashiCorp Raft: TrailingLogs"),
    Name::switch("prevote", "Pre-vote", "Without pre-vote", "With pre-vote")
        .with_real_world_equivalent("etcd: --pre-vote"),
    Name::switch(
        "parallel_votes",
        "Request votes during fsync",
        "Votes requested after fsync",
        "Votes requested during fsync"
    ),
    Name::switch("check_quorum", "Quorum check", "Without the quorum check", "With the quorum check")
        .with_real_world_equivalent("etcd/raft: CheckQuorum"),
    Name::switch("sticky", "Leader stickiness", "Without leader stickiness", "With leader stickiness")
        .with_alias("leader_stickiness"),
    Name::setting("reads", "Read mode").with_real_world_equivalent("etcd/raft: ReadOnlyOption"),
    Name::choice("reads=index", "ReadIndex"),
    Name::choice("reads=lease", "Leader lease"),
    Name::setting("drift_limit", "Maximum clock drift"),
    Name::setting("churn", "Time between membership changes").with_alias("membership_churn"),
    Name::pothole("ack_before_majority", "Acknowledge after replicating", "Acknowledge before replicating"),
    Name::pothole("vote_not_persisted", "Vote persisted", "Vote not persisted"),
    Name::pothole("ack_before_fsync", "Acknowledge after fsync", "Acknowledge before fsync"),
    Name::pothole("commit_old_terms", "Count only current-term entries", "Count old-term entries too"),
    Name::pothole("read_without_asking", "With a leadership check", "Without a leadership check")
        .with_alias("unconfirmed_reads"),
    Name::pothole("lease_under_drift", "Reads safe under clock drift", "Lease ignores clock drift"),
    Name::pothole("no_sessions", "With client sessions", "Without client sessions"),
    Name::pothole(
        "unfixed_membership",
        "New leader commits before reconfiguring",
        "New leader reconfigures at once"
    )
    .with_alias("early_reconfiguration"),
    Name::pothole("prefix_truncates", "Truncate only on a conflict", "Always truncate the log")
        .with_alias("always_truncate"),
    Name::pothole("vote_ignores_log", "Voters compare logs", "Voters ignore logs"),
    Name::pothole("vote_twice", "One vote in a term", "Several votes in a term"),
    Name::pothole("vote_needs_newer_log", "Vote for an equal log", "Vote only for a newer log"),
    Name::pothole("obey_old_terms", "Reject old terms", "Obey old terms"),
    Name::pothole("skip_consistency_check", "With the consistency check", "Without the consistency check"),
    Name::pothole("keep_conflicts", "Delete conflicting entries", "Keep conflicting entries"),
    Name::pothole("reject_overlap", "Accept overlapping entries", "Reject overlapping entries"),
    Name::pothole("never_commit_old_terms", "Commit old entries with new ones", "Never commit old entries"),
    Name::guarantee("at most one leader a term", "Election Safety", "Two leaders in one term")
        .with_alias("election-safety"),
    Name::guarantee(
        "a leader never removes from its log",
        "Leader Append-Only",
        "Leader deleted its own entry"
    )
    .with_alias("leader-append-only"),
    Name::guarantee("logs that agree in an entry agree before it", "Log Matching", "Logs do not match")
        .with_alias("log-matching"),
    Name::guarantee(
        "a leader has everything committed before it",
        "Leader Completeness",
        "Leader lacks a committed entry"
    )
    .with_alias("leader-completeness"),
    Name::guarantee(
        "all apply the same entry at an index",
        "State Machine Safety",
        "Nodes applied different entries"
    )
    .with_alias("state-machine-safety"),
    Name::guarantee("at most one vote a term", "One vote per term", "Node voted twice in one term")
        .with_alias("one-vote-per-term"),
    Name::guarantee("fresh-read-confirmations", "Fresh read confirmations", "Leader counted an old reply"),
    Name::guarantee("an acknowledged write survives", "Durability", "Lost write")
        .with_alias("durability")
        .with_lost_write_detection(),
    Name::coverage("a leader is replaced", "The leader is replaced"),
    Name::coverage("a vote is split", "An election ends in a split vote"),
    Name::coverage("an entry is overwritten", "A log entry is overwritten"),
    Name::coverage("a snapshot is installed", "A snapshot is installed"),
    Name::coverage("a member is added", "A node joins the cluster"),
    Name::coverage("a member is removed", "A node leaves the cluster"),
    Name::coverage("an older term's entry is committed", "An entry from an earlier term is committed"),
    Name::coverage("a stale leader is told", "A stale leader steps down")
        .with_alias("stale-leader-steps-down"),
    Name::coverage("an unsynced write is lost", "An unsynced write is lost"),
    Name::coverage("leadership is transferred", "Leadership is transferred"),
    Name::measure("leaderless", "Time without a leader"),
    Name::measure("failover", "Failover time"),
    Name::measure("elections", "Leaders elected"),
    Name::measure("committed", "Commit rate"),
    Name::fact("follower", "Became a follower"),
    Name::fact("precandidate", "Pre-vote started"),
    Name::fact("candidate", "Election started"),
    Name::fact("leader", "Leader elected"),
    Name::fact("follows", "Leader recognised"),
    Name::fact("voted", "Vote cast"),
    Name::fact("granted", "Vote received"),
    Name::fact("denied", "Vote denied"),
    Name::fact("appended", "Entries appended"),
    Name::fact("truncated", "Log truncated"),
    Name::fact("committed", "Entries committed"),
    Name::fact("applied", "Entries applied"),
    Name::fact("compacted", "Snapshot taken"),
    Name::fact("installed", "Snapshot installed"),
    Name::fact("members", "Configuration changed"),
    Name::fact("added", "Node added"),
    Name::fact("removed", "Node removed"),
    Name::fact("catching-up", "New node catching up"),
    Name::fact("declined", "Command refused"),
    Name::fact("transferring", "Leadership transfer started"),
    Name::fact("transfer-failed", "Leadership transfer failed"),
    Name::fact("acknowledged", "Write acknowledged"),
    Name::fact("read", "Read served"),
    Name::fact("deduplicated", "Duplicate request detected"),
    Name::fact("recovered", "Log recovered"),
    Name::fact("redirected", "Client redirected"),
    Name::field("term", "Current term"),
    Name::field("voted", "Voted for"),
    Name::field("leader", "Leader"),
    Name::field("committed", "Commit index"),
    Name::field("applied", "Last applied"),
    Name::field("last", "Last log entry"),
    Name::field("log", "Terms in the log"),
    Name::field("durable", "Last written and last synced index"),
    Name::field("members", "Members"),
    Name::field("snapshot", "Last snapshot index"),
    Name::field("heard", "Last heard from a majority"),
    Name::field("leads", "Reason for remaining leader"),
    Name::field("matched", "Match index"),
    Name::field("reads", "Pending reads"),
    Name::field("lease", "Lease expiry"),
    Name::field("transfer", "Leadership transfer target"),
    Name::field("joining", "Node catching up"),
    Name::field("believes", "Last known leader").with_alias("known-leader"),
    Name::message("prevote", "PreVote request").with_paper_name("PreVote"),
    Name::message("prevoted", "PreVote reply").with_alias("prevote-response").with_paper_name("PreVoteReply"),
    Name::message("vote", "RequestVote message").with_alias("request-vote").with_paper_name("RequestVote"),
    Name::message("voted", "RequestVote reply")
        .with_alias("vote-response")
        .with_paper_name("RequestVoteReply"),
    Name::message("append", "AppendEntries request")
        .with_alias("append-entries")
        .with_paper_name("AppendEntries"),
    Name::message("heartbeat", "heartbeat"),
    Name::message("matched", "AppendEntries acknowledgement")
        .with_alias("append-ok")
        .with_paper_name("AppendEntriesOk"),
    Name::message("refused", "AppendEntries rejection")
        .with_alias("append-rejected")
        .with_paper_name("AppendEntriesRejected"),
    Name::message("snapshot", "InstallSnapshot request").with_paper_name("InstallSnapshot"),
    Name::message("timeout-now", "TimeoutNow request").with_paper_name("TimeoutNow"),
    Name::message("add", "AddServer request").with_paper_name("AddServer"),
    Name::message("remove", "RemoveServer request").with_paper_name("RemoveServer"),
    Name::message("transfer", "leadership transfer request"),
    Name::role("leader", "leader"),
    Name::role("follower", "follower"),
    Name::role("candidate", "candidate"),
    Name::role("pre-candidate", "pre-candidate"),
    Name::role("not a member", "non-member"),
    Name::state_panel("Logs", "Logs"),
    Name::timer("election", "election"),
    Name::timer("heartbeat", "heartbeat"),
    Name::timer("transfer", "leadership-transfer"),
    Name::timer("operate", "membership-change").with_alias("reconfigure"),
    Name::byzantine_behaviour("equivocate", "equivocation"),
    Name::byzantine_behaviour("swap", "forged log entries").with_alias("forge-entries"),
    Name::byzantine_behaviour("vote-twice", "double voting"),
    Name::byzantine_behaviour("higher-term", "term inflation"),
    Name::byzantine_behaviour("silent", "silence"),
    Name::command("push", "Add to list", "{who} sends the list append {1}"),
    Name::command("add", "Add to cluster", "the operator asks the leader to add {who} to the cluster"),
    Name::command(
        "remove",
        "Remove from cluster",
        "the operator asks the leader to remove {who} from the cluster"
    ),
    Name::command(
        "transfer",
        "Transfer leadership",
        "the operator asks the leader to transfer leadership to {who}"
    ),
    // Hashed responses, and hashed reasons for refusing a command. The first pattern that matches is shown.
    Name::reworded("no, it holds {}", "failed, the value is {}"),
    Name::reworded(
        "transfer {}: it does not lead",
        "cannot transfer leadership to {}, because it is not the leader itself"
    ),
    Name::reworded(
        "transfer {}: it leads already",
        "cannot transfer leadership to {1}, because {1} is already the leader"
    ),
    Name::reworded(
        "transfer {}: it is not a member",
        "cannot transfer leadership to {1}, because {1} is not a member"
    ),
    Name::reworded(
        "{} {}: it does not lead",
        "cannot {} {}, because only the leader can change the membership"
    ),
    Name::reworded(
        "{} {}: it is giving its office away",
        "cannot {} {}, because a leadership transfer is in progress"
    ),
    Name::reworded(
        "{} {}: the change in entry {} is not committed yet",
        "cannot {} {}, because the membership change at index {} is not committed yet"
    ),
    Name::reworded(
        "{} {}: no entry of term {} is committed yet",
        "cannot {} {}, because it has not yet committed an entry in term {}"
    ),
    Name::reworded("add {}: it is a member", "cannot add {1}, because {1} is already a member"),
    Name::reworded(
        "add {}: {} is being added",
        "cannot add {}, because another new member, {}, is still catching up"
    ),
    Name::reworded(
        "add {}: it did not catch up in {} rounds",
        "cannot add {1}, because {1} did not catch up in {2} rounds"
    ),
    Name::reworded("add {}: it is not heard", "cannot add {1}, because {1} is not responding"),
    Name::reworded("remove {}: it is not a member", "cannot remove {1}, because {1} is not a member"),
    Name::reworded("remove {}: it is the only member", "cannot remove {1}, because {1} is the only member"),
    // Cells and field values that goals can match.
    Name::reworded("start", "no-op"),
    Name::reworded("{}, term {}", "index {}, term {}"),
    Name::reworded("needs none", "not needed"),
    Name::reworded("it is a majority by itself", "it is the only voter"),
    Name::reworded("a majority answers it, last at {}", "a majority last responded at {}"),
    Name::reworded(
        "no majority has answered since {}, and it steps down only {} after that; nobody told it of a term after {}",
        "it has seen no term higher than {3}, and although no majority has responded since {1}, it waits {2} before stepping down"
    ),
    Name::reworded(
        "nobody told it of a term after {}; no majority has answered since {}, but with check_quorum off it does not step down for that",
        "it has seen no term higher than {}, and with check_quorum off it does not step down, although no majority has responded since {}"
    ),
];
