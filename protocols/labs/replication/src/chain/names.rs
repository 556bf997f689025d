//! Display titles and aliases for this lab's IDs.

use sim::names::Name;

pub(super) const DISPLAY_NAMES: &[Name] = &[
    // Settings
    Name::setting("nodes", "Replicas"),
    Name::setting("copies", "Replication topology").with_alias("topology"),
    Name::choice("copies=chain", "chain"),
    Name::choice("copies=primary", "primary-backup"),
    Name::setting("reads", "Reads served by"),
    Name::choice("reads=any", "any replica"),
    Name::choice("reads=one", "the tail or primary"),
    Name::setting("wait", "Synchronous standbys")
        .with_alias("sync_standbys")
        .with_real_world_equivalent("PostgreSQL: synchronous_standby_names"),
    Name::choice("wait=all", "all"),
    Name::choice("wait=one", "one"),
    Name::choice("wait=none", "none (asynchronous)"),
    Name::choice("wait=semi-sync", "one if available (semi-synchronous)"),
    Name::setting("promote", "Standby to promote"),
    Name::choice("promote=newest", "most up to date"),
    Name::choice("promote=next", "first standby in the list"),
    Name::setting("beat", "Heartbeat interval").with_alias("heartbeat_interval"),
    Name::setting("dead_after", "Failure timeout")
        .with_alias("failure_timeout")
        .with_real_world_equivalent("Redis Sentinel: down-after-milliseconds"),
    Name::setting("drift_limit", "Maximum clock drift"),
    Name::setting("update", "Write execution time").with_alias("write_time"),
    Name::setting("difference", "Write replay time").with_alias("replay_time"),
    Name::setting("query", "Read execution time").with_alias("read_time"),
    Name::setting("keys", "Keys"),
    // Potholes
    Name::pothole("ok_from_head", "Acknowledge after replicating", "Acknowledge before replicating")
        .with_alias("ack_before_replication"),
    Name::pothole("empty_primary_returns", "With persistence", "Without persistence")
        .with_alias("primary_restarts_empty"),
    Name::pothole("read_newest", "Read committed versions", "Read uncommitted versions")
        .with_alias("read_uncommitted"),
    Name::pothole("removed_still_answers", "With read leases", "Without read leases")
        .with_alias("no_read_lease"),
    Name::pothole("resend_unchecked", "With deduplication", "Without deduplication")
        .with_alias("no_deduplication"),
    // Guarantees
    Name::guarantee("an acknowledged write survives", "Durability", "Lost write")
        .with_alias("durability")
        .with_lost_write_detection(),
    Name::guarantee(
        "writes are taken once, in order",
        "Update propagation",
        "Write duplicated or out of order",
    )
    .with_alias("update-propagation"),
    // Coverage goals
    Name::coverage("a head is removed", "The head is removed"),
    Name::coverage("a server in the middle is removed", "A middle server is removed"),
    Name::coverage("a tail is removed", "The tail is removed"),
    Name::coverage("a server returns", "A server rejoins"),
    Name::coverage("a read asks which version is committed", "A read needs a version query"),
    Name::coverage("a lease runs out", "A read lease expires"),
    Name::coverage("a repeated request is recognised", "A duplicate request is detected"),
    Name::coverage("a client gives up", "A client gives up"),
    // Measures
    Name::measure("lost", "Lost writes"),
    Name::measure("unanswered", "Longest write outage").with_alias("write_outage"),
    Name::measure("lag", "Replication lag"),
    Name::measure("messages", "Messages per request"),
    // Facts
    Name::fact("stands", "Role assigned").with_alias("role-assigned"),
    Name::fact("takes", "Write appended").with_alias("appended"),
    Name::fact("committed", "Writes committed"),
    Name::fact("copied", "Snapshot installed"),
    Name::fact("asks", "Version query sent").with_alias("version-query"),
    Name::fact("no-lease", "Lease expired"),
    Name::fact("recognised", "Duplicate detected").with_alias("duplicate-detected"),
    Name::fact("configures", "Configuration changed"),
    Name::fact("removes", "Replica removed"),
    Name::fact("adds", "Replica added"),
    Name::fact("promotes", "Replica promoted"),
    Name::fact("asked", "Request sent"),
    Name::fact("retried", "Request retried"),
    Name::fact("answered", "Response received"),
    Name::fact("gave-up", "Request abandoned"),
    Name::fact("declined", "Command rejected"),
    // Fields
    Name::field("wrote", "Last acknowledged write"),
    Name::field("config", "Configuration"),
    Name::field("has", "Writes in the log").with_alias("writes"),
    Name::field("post", "Role").with_alias("role"),
    Name::field("committed", "Commit position"),
    Name::field("asking", "Reads waiting for a version query").with_alias("waiting-reads"),
    Name::field("members", "Replicas"),
    Name::field("told", "Reported log positions").with_alias("reported"),
    // Messages
    Name::message("get", "read request"),
    Name::message("put", "write request"),
    Name::message("reply", "response"),
    Name::message("updates", "replication message"),
    Name::message("has", "acknowledgement").with_alias("ack"),
    Name::message("copy", "snapshot").with_alias("snapshot"),
    Name::message("which", "version query").with_alias("version-query"),
    Name::message("committed", "version query response"),
    Name::message("alive", "heartbeat").with_alias("heartbeat"),
    Name::message("members", "configuration update"),
    // Roles
    Name::role("head", "head"),
    Name::role("middle", "middle replica"),
    Name::role("tail", "tail"),
    Name::role("primary", "primary"),
    Name::role("standby", "standby"),
    Name::role("only copy", "only replica"),
    Name::role("removed", "removed replica"),
    Name::role("manager", "manager"),
    // Views
    Name::state_panel("Histories", "Logs"),
    Name::state_panel("Copies", "Replicas"),
    // Timers
    Name::timer("beat", "heartbeat").with_alias("heartbeat"),
    // Commands
    Name::command("put", "Write", "{who} writes {1}"),
    Name::command("get", "Read", "{who} reads key “{1}” | {who} reads the list"),
    Name::command("promote", "Promote to primary", "an operator asks the manager to promote {who}"),
    // Released texts that are hashed or that goals can match
    Name::reworded(
        "a chain has no standby to promote; set copies=primary",
        "a chain has no standby to promote; set topology=primary",
    ),
    Name::reworded("{}: n{}", "{} (n{})"),
    Name::reworded("only copy", "only replica"),
    Name::reworded("is", "role"),
    Name::reworded("has", "writes"),
    Name::reworded("behind", "lag"),
    // Legends of figures and charts.
    Name::reworded("any copy", "reads at any replica (CRAQ)"),
    Name::reworded("the tail alone", "reads at the tail only"),
];
