//! Display titles and aliases for this lab's IDs.

use std::borrow::Cow;

use sim::names::{Name, Reword};

pub(crate) const DISPLAY_NAMES: &[Name] = &[
    // Settings
    Name::setting("brokers", "Brokers").with_real_world_equivalent("Kafka: default.replication.factor"),
    Name::setting("partitions", "Partitions").with_real_world_equivalent("Kafka: num.partitions"),
    Name::setting("consumers", "Consumers in the group"),
    Name::setting("handling", "Processing time per record").with_alias("record_processing_time"),
    Name::setting("acks", "Producer acks").with_real_world_equivalent("Kafka: acks").always_stated(),
    Name::choice("acks=all", "all in-sync replicas"),
    Name::choice("acks=1", "leader only"),
    Name::choice("acks=0", "none"),
    Name::setting("min_insync", "Minimum in-sync replicas")
        .with_real_world_equivalent("Kafka: min.insync.replicas")
        .always_stated(),
    Name::switch("strict_min_insync", "Strict min-ISR rule", "Without strict min-ISR", "With strict min-ISR"),
    Name::setting("fsync", "Fsync policy").with_real_world_equivalent("Kafka: flush.messages"),
    Name::choice("fsync=record", "after every record"),
    Name::choice("fsync=checkpoint", "at each checkpoint"),
    Name::setting("lag", "Maximum follower lag")
        .with_alias("max_replica_lag")
        .with_real_world_equivalent("Kafka: replica.lag.time.max.ms"),
    Name::setting("fetch", "Maximum fetch wait")
        .with_alias("fetch_wait")
        .with_real_world_equivalent("Kafka: replica.fetch.wait.max.ms"),
    Name::setting("batch", "Fetch batch size")
        .with_real_world_equivalent("Kafka: replica.fetch.max.bytes, in bytes"),
    Name::setting("heartbeat", "Heartbeat interval")
        .with_alias("heartbeat_interval")
        .with_real_world_equivalent("Kafka: broker.heartbeat.interval.ms and heartbeat.interval.ms"),
    Name::setting("session", "Session timeout")
        .with_alias("session_timeout")
        .with_real_world_equivalent("Kafka: broker.session.timeout.ms and session.timeout.ms"),
    Name::setting("checkpoint", "Checkpoint interval")
        .with_alias("checkpoint_interval")
        .with_real_world_equivalent("Kafka: replica.high.watermark.checkpoint.interval.ms"),
    Name::setting("transactions", "Share of transactions"),
    Name::setting("timeout", "Client retry timeout").with_real_world_equivalent("Kafka: request.timeout.ms"),
    Name::setting("give_up", "Client deadline")
        .with_alias("client_deadline")
        .with_real_world_equivalent("Kafka: delivery.timeout.ms"),
    // Potholes
    Name::pothole("cut_to_watermark", "Truncate by leader epoch", "Truncate to the high watermark")
        .with_alias("truncate_to_watermark"),
    Name::pothole("join_at_watermark", "Rejoin the ISR when caught up", "Rejoin the ISR too early"),
    Name::pothole("unclean_election", "Clean elections only", "With unclean elections")
        .with_real_world_equivalent("Kafka: unclean.leader.election.enable"),
    Name::pothole("no_flush", "Acknowledge after fsync", "Acknowledge before fsync"),
    Name::pothole("cut_to_leaders_end", "Truncate until the logs match", "Truncate only once")
        .with_alias("truncate_once"),
    Name::pothole("no_sequences", "With idempotence", "Without idempotence")
        .with_alias("no_idempotence")
        .with_real_world_equivalent("Kafka: enable.idempotence=false"),
    Name::pothole("commit_before_work", "Commit after processing", "Commit before processing")
        .with_alias("commit_before_processing"),
    Name::pothole("one_epoch", "One epoch per transaction", "One epoch for all transactions"),
    // Guarantees
    Name::guarantee("linearizable", "Linearizability", "Not linearizable"),
    Name::guarantee("ok survives", "Durability", "Acknowledged record lost")
        .with_alias("durability")
        .with_lost_write_detection(),
    Name::guarantee("logs agree", "Log matching", "Committed logs diverged").with_alias("log-matching"),
    Name::guarantee("once", "Idempotent writes", "Record duplicated or reordered")
        .with_alias("idempotent-writes"),
    Name::guarantee("whole transactions", "Transaction atomicity", "Transaction not atomic")
        .with_alias("transaction-atomicity"),
    Name::guarantee("nothing skipped", "At-least-once processing", "Record never processed")
        .with_alias("at-least-once")
        .with_headline_from_violation_text(),
    Name::guarantee(
        "replicated before acknowledged",
        "Minimum replication",
        "Acknowledged with too few replicas",
    )
    .with_alias("minimum-replication"),
    Name::guarantee("processed once", "At-most-once processing", "Record processed twice")
        .with_alias("at-most-once")
        .with_headline_from_violation_text(),
    // Coverage goals
    Name::coverage("one copy is in sync", "Only one replica is in sync"),
    Name::coverage("a log is cut", "A log is truncated"),
    Name::coverage("a follower is in sync again", "A follower rejoins the in-sync replicas"),
    Name::coverage("a record that is sent again is known", "A duplicate record is detected"),
    Name::coverage("a new leader's watermark lags", "A new leader's high watermark lags"),
    Name::coverage("nobody can lead", "A partition has no leader"),
    Name::coverage("too few are in sync", "Too few replicas are in sync"),
    Name::coverage("a transaction is aborted", "A transaction is aborted"),
    Name::coverage("another consumer goes on", "Another consumer takes over a partition"),
    Name::coverage("a commit of an old generation is refused", "A stale offset commit is rejected"),
    Name::coverage("a client gives up", "A client gives up"),
    // Measures
    Name::measure("availability", "Availability").success_rate(),
    Name::measure("ok_p50", "Median produce latency").with_alias("ack_p50"),
    Name::measure("ok_p99", "99th percentile produce latency").with_alias("ack_p99"),
    Name::measure("lost", "Lost records"),
    Name::measure("elections", "Leader elections"),
    Name::measure("cut", "Truncated records").with_alias("truncated"),
    Name::measure("messages", "Messages per request"),
    Name::measure("reprocessed", "Reprocessed records"),
    // Facts
    Name::fact("decides", "Controller started").with_alias("controller-started"),
    Name::fact("consumes", "Consumer started").with_alias("consumer-started"),
    Name::fact("leads", "Became leader"),
    Name::fact("follows", "Became follower"),
    Name::fact("idle", "No known leader"),
    Name::fact("appended", "Record appended"),
    Name::fact("copied", "Records replicated").with_alias("replicated"),
    Name::fact("watermark", "High watermark advanced"),
    Name::fact("cut", "Log truncated").with_alias("truncated"),
    Name::fact("known", "Duplicate detected").with_alias("duplicate-detected"),
    Name::fact("too-few", "Not enough replicas").with_alias("not-enough-replicas"),
    Name::fact("elected", "Leader elected"),
    Name::fact("leaderless", "Partition offline"),
    Name::fact("in-sync", "In-sync replicas changed"),
    Name::fact("fenced", "Broker fenced"),
    Name::fact("registered", "Broker registered"),
    Name::fact("asked", "Request sent"),
    Name::fact("retried", "Request retried"),
    Name::fact("refused", "Request rejected"),
    Name::fact("answered", "Response received"),
    Name::fact("gave-up", "Request abandoned"),
    Name::fact("generation", "Group rebalanced"),
    Name::fact("silent", "Consumer session expired").with_alias("session-expired"),
    Name::fact("committed", "Offset committed"),
    Name::fact("outdated", "Stale commit rejected"),
    Name::fact("joined", "Joined the group"),
    Name::fact("done", "Record processed").with_alias("processed"),
    Name::fact("transacted", "Transaction completed"),
    Name::fact("decided", "Transaction decided"),
    Name::fact("declined", "Command rejected"),
    // Fields
    Name::field("next", "Next offset"),
    Name::field("end", "Log end offset"),
    Name::field("leader", "Leader"),
    Name::field("epoch", "Leader epoch"),
    Name::field("in-sync", "In-sync replicas"),
    Name::field("coordinator", "Coordinator"),
    Name::field("watermark", "High watermark"),
    Name::field("others", "Followers' log end offsets").with_alias("follower-offsets"),
    Name::field("waiting", "Waiting producers"),
    Name::field("group", "Group members"),
    Name::field("generation", "Generation"),
    Name::field("done", "Committed offset").with_alias("committed-offset"),
    Name::field("transaction", "Open transaction"),
    Name::field("record", "Current record"),
    // Messages
    Name::message("send", "Produce request").with_paper_name("Produce"),
    Name::message("poll", "poll request"),
    Name::message("join", "JoinGroup request").with_paper_name("JoinGroup"),
    Name::message("alive", "consumer Heartbeat")
        .with_alias("consumer-heartbeat")
        .with_paper_name("Heartbeat"),
    Name::message("commit", "OffsetCommit request").with_paper_name("OffsetCommit"),
    Name::message("begin", "request to begin a transaction"),
    Name::message("end", "EndTxn request").with_paper_name("EndTxn"),
    Name::message("mark", "WriteTxnMarkers request").with_alias("marker").with_paper_name("WriteTxnMarkers"),
    Name::message("reply", "response"),
    Name::message("fetch", "Fetch request").with_paper_name("Fetch"),
    Name::message("records", "Fetch response").with_paper_name("FetchResponse"),
    Name::message("differs", "DivergingEpoch response")
        .with_alias("truncate")
        .with_paper_name("DivergingEpoch"),
    Name::message("heartbeat", "BrokerHeartbeat request").with_paper_name("BrokerHeartbeat"),
    Name::message("propose", "AlterPartition request")
        .with_alias("alter-isr")
        .with_paper_name("AlterPartition"),
    Name::message("map", "metadata update").with_alias("metadata"),
    // Roles
    Name::role("leader", "leader"),
    Name::role("follower", "follower"),
    Name::role("controller", "controller"),
    Name::role("coordinator", "coordinator"),
    Name::role("consumer", "consumer"),
    // Views
    Name::state_panel("Log of p1", "Partition p1"),
    Name::state_panel("Log of p2", "Partition p2"),
    Name::state_panel("Log of p3", "Partition p3"),
    Name::state_panel("Copies", "Replicas"),
    Name::state_panel("Group", "Consumer group"),
    // Timers
    Name::timer("heartbeat", "heartbeat"),
    Name::timer("session", "session"),
    Name::timer("fetch", "fetch"),
    Name::timer("late", "follower lag check").with_alias("lag-check"),
    Name::timer("checkpoint", "checkpoint"),
    Name::timer("work", "record processing").with_alias("processing"),
    Name::timer("ask", "consumer retry").with_alias("consumer-retry"),
    // Commands
    Name::command(
        "send",
        "Send",
        "{who} sends the record “{1}” to partition {3} | {who} sends the record “{1}”",
    ),
    Name::command("poll", "Poll", "{who} polls from offset {rest} | {who} polls for the next record"),
    Name::command("transact", "Send a transaction", "{who} sends {1} and {2} in a transaction"),
    Name::command("elect", "Make leader", "an operator asks the controller to make {who} the leader"),
    // Released texts that are hashed or that goals can match
    Name::reworded("transact {} {} {} {} {}", "send {}, {}, {}, {} and {}"),
    Name::reworded("transact {} {} {} {}", "send {}, {}, {} and {}"),
    Name::reworded("transact {} {} {}", "send {}, {} and {}"),
    Name::reworded("transact {} {}", "send {} and {}"),
    Name::reworded("poll {}", "poll offset {}"),
    Name::reworded("ok, at {}", "ack, offset {}"),
    Name::reworded("nothing yet", "no new records"),
    Name::reworded(
        "there is no p{}: set transactions above 0",
        "p{} does not exist; set transactions above 0",
    ),
    // The broker may be a partition's leader or a group's coordinator.
    Name::reworded("ask {}", "redirect to {}"),
    // Goals may still use this wording.
    Name::reworded("ask {}", "leader is {}"),
    Name::reworded("too few in sync", "too few replicas"),
    Name::reworded("not yet", "retry later"),
    Name::reworded("no partition is free", "no partitions"),
    Name::reworded("p{} from {}", "p{} from offset {}"),
    Name::reworded("{} of p{}", "offset {} of p{}"),
    Name::reworded("{} of p{}", "{} in p{}"),
    Name::reworded("p{}: nobody", "p{}: none"),
    Name::reworded("nobody", "none"),
    Name::reworded("leads", "leader"),
    Name::reworded("leads ({})", "leader ({})"),
    Name::reworded("behind", "lagging"),
    Name::reworded("behind ({})", "lagging ({})"),
    Name::reworded("waits for {}", "awaits offset {}"),
    // Legends of figures and charts.
    Name::reworded("shortest", "best case"),
    Name::reworded("longest", "worst case"),
];

/// Converts a label in the trace to the wording that users now see. The trace keeps the wording of an earlier release, because
/// changing it would change the trace hashes of saved runs. A single word is returned unchanged, because it may be a record's
/// value.
pub(crate) fn modernize_legacy_label(text: &str) -> Cow<'_, str> {
    if text.contains(' ') { DISPLAY_NAMES.reword(text) } else { text.into() }
}
