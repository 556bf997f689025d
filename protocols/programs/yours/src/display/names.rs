//! Display titles and aliases for the IDs of this lab. Programs invent their own messages and fields, so those have no aliases.

use sim::names::{Name, Reword};
use std::borrow::Cow;

/// Translates text recorded in a run, such as a request's label, to the wording that users see. The recorded text itself cannot
/// be reworded, because it is hashed.
pub(crate) fn trace_text_for_display(text: &str) -> Cow<'_, str> {
    DISPLAY_NAMES.reword(text)
}

pub(crate) const DISPLAY_NAMES: &[Name] = &[
    // Settings
    Name::setting("workload", "Workload").with_real_world_equivalent("Maelstrom: --workload"),
    Name::setting("nodes", "Nodes").with_real_world_equivalent("Maelstrom: --node-count"),
    Name::setting("clients", "Clients").with_real_world_equivalent("Maelstrom: --concurrency"),
    Name::setting("timeout", "Client timeout"),
    Name::setting("settle", "Convergence time").with_alias("convergence_time"),
    Name::setting("fault_model", "Fault model"),
    Name::choice("fault_model=all", "All faults"),
    Name::choice("fault_model=frequent-duplicates", "All faults, with frequent duplicates"),
    Name::choice("fault_model=no-duplicates", "No duplicated messages"),
    Name::choice("fault_model=no-crashes-or-duplicates", "No crashes or duplicated messages"),
    Name::setting("consistency", "Consistency model")
        .with_real_world_equivalent("Maelstrom: --consistency-models"),
    Name::choice("consistency=strict-serializable", "Strict serializability"),
    Name::choice("consistency=strong-session-serializable", "Strong session serializability"),
    Name::choice("consistency=strong-session-snapshot-isolation", "Strong session snapshot isolation"),
    Name::choice("consistency=serializable", "Serializability"),
    Name::choice("consistency=snapshot-isolation", "Snapshot isolation"),
    Name::choice("consistency=repeatable-read", "Repeatable read"),
    Name::choice("consistency=causal", "Causal consistency"),
    Name::choice("consistency=read-atomic", "Read atomic"),
    Name::choice("consistency=read-committed", "Read committed"),
    Name::choice("consistency=read-uncommitted", "Read uncommitted"),
    Name::switch(
        "read_all_nodes",
        "Read from every node",
        "Only nodes with clients are read",
        "Every node is read",
    ),
    Name::setting("request_mix", "Request mix"),
    Name::setting("transport", "Transport"),
    Name::choice("transport=datagram", "Datagrams"),
    Name::choice("transport=tcp", "Connections like TCP"),
    Name::setting("build", "Build"),
    Name::choice("build=original", "Original"),
    Name::choice("build=fixed", "Fixed"),
    Name::switch("vary_nodes", "Test other cluster sizes", "Tests use one size", "Tests use several sizes"),
    Name::switch(
        "replicate_writes",
        "Require replication",
        "Replication is not checked",
        "Writes must reach every node",
    ),
    Name::switch(
        "election_safety",
        "Require one leader per term",
        "Roles are not checked",
        "Each term may have one leader",
    ),
    Name::switch("list_commits", "List committed offsets", "Commits are not checked", "Commits are checked"),
    Name::switch("services", "Services", "Services are forbidden", "Services are allowed"),
    Name::switch(
        "majority_progress",
        "Require progress on a majority",
        "Progress only after healing",
        "Progress on a majority",
    ),
    Name::switch(
        "survive_node_loss",
        "Require data to survive node loss",
        "One copy is enough",
        "Data outlives any one node",
    ),
    Name::setting("time_limit", "Time limit").with_real_world_equivalent("Maelstrom: --time-limit"),
    Name::setting("key_count", "Keys in use").with_real_world_equivalent("Maelstrom: --key-count"),
    Name::setting("max_txn_length", "Maximum transaction length")
        .with_real_world_equivalent("Maelstrom: --max-txn-length"),
    Name::setting("max_writes_per_key", "Writes per key")
        .with_real_world_equivalent("Maelstrom: --max-writes-per-key"),
    Name::switch("exponential_latency", "Exponential latency", "Uniform latencies", "Exponential latencies"),
    Name::setting("language", "Language"),
    Name::choice("language=rhai", "Rhai"),
    Name::choice("language=python", "Python"),
    Name::choice("workload=pn-counter", "PN-counter"),
    Name::choice("workload=echo", "Echo"),
    Name::choice("workload=unique-ids", "Unique IDs"),
    Name::choice("workload=broadcast", "Broadcast"),
    Name::choice("workload=lin-kv", "Linearizable key-value store"),
    Name::choice("workload=lock", "Distributed lock"),
    Name::choice("workload=election", "Leader election"),
    Name::choice("workload=g-set", "Grow-only set"),
    Name::choice("workload=g-counter", "Grow-only counter"),
    Name::choice("workload=kafka", "Kafka-style log"),
    Name::choice("workload=txn-list-append", "List-append transactions"),
    Name::choice("workload=txn-rw-register", "Read-write transactions"),
    // Potholes
    Name::pothole("count_twice", "With deduplication", "Without deduplication")
        .with_alias("no_deduplication"),
    Name::pothole("last_message_wins", "Stale gossip ignored", "Stale gossip accepted"),
    Name::pothole("forget_sync", "With flush", "Without flush").with_alias("no_flush"),
    // Guarantees
    Name::guarantee("no mistake", "No program errors", "Program error").with_alias("no-program-errors"),
    Name::guarantee("answers fit", "Valid responses", "Invalid response").with_alias("valid-responses"),
    Name::guarantee("no id twice", "Unique IDs", "Duplicate ID").with_alias("unique-ids"),
    Name::guarantee("nothing made up", "No fabricated values", "Fabricated value")
        .with_alias("no-fabricated-values"),
    Name::guarantee("nothing lost", "No lost values", "Lost value").with_alias("no-lost-values"),
    Name::guarantee("the sum is right", "Counter accuracy", "Wrong counter value")
        .with_alias("counter-accuracy"),
    Name::guarantee("one holder", "Mutual exclusion", "Two lock holders").with_alias("mutual-exclusion"),
    Name::guarantee("one leader a term", "Election Safety", "Two leaders in one term")
        .with_alias("election-safety"),
    Name::guarantee("one message a place", "Consistent offsets", "Two messages at one offset")
        .with_alias("consistent-offsets"),
    Name::guarantee("nothing skipped", "Ordered, gap-free polls", "Skipped or reordered message")
        .with_alias("no-skipped-messages"),
    Name::guarantee("requests are served", "Availability", "Requests keep failing")
        .with_alias("availability"),
    Name::guarantee("majority-progress", "Progress on a majority", "Majority makes no progress"),
    Name::guarantee("survives-node-loss", "Data survives node loss", "Data lost with one node"),
    Name::guarantee("own-invariants", "Your invariants", "Invariant violated"),
    // Coverage goals
    Name::coverage("a node starts again", "A node restarts").with_alias("node-restarts"),
    Name::coverage("a client gives up", "A client times out").with_alias("client-times-out"),
    // Measures
    Name::measure("available", "Availability").with_alias("availability").higher_is_better(),
    Name::measure("latency", "Median latency"),
    Name::measure("latency_99", "99th percentile latency"),
    Name::measure("messages", "Messages per request"),
    Name::measure("mistakes", "Program errors").with_alias("program_errors"),
    // Facts
    Name::fact("starts", "Node started"),
    Name::fact("becomes", "Role changed"),
    Name::fact("says", "Log output").with_alias("logs"),
    Name::fact("fails", "Program error"),
    Name::fact("asked", "Request sent"),
    Name::fact("answered", "Response received"),
    Name::fact("refused", "Error response"),
    Name::fact("nonsense", "Invalid response").with_alias("invalid-response"),
    Name::fact("gave-up", "Client timed out"),
    // Fields and messages that the lab adds to those of the program
    Name::field("disk", "Stored on disk"),
    Name::message("answer", "response"),
    // Roles, views and timers
    Name::role("node", "node"),
    Name::role("leader", "leader"),
    Name::role("primary", "primary"),
    Name::role("coordinator", "coordinator"),
    Name::role("candidate", "candidate"),
    Name::role("follower", "follower"),
    Name::role("backup", "backup"),
    Name::role("replica", "replica"),
    Name::state_panel("What nodes remember", "Node state"),
    Name::timer("own", "program").with_alias("timer"),
    // Commands
    Name::command("broadcast", "Broadcast", "{who} broadcasts {1}"),
    Name::command("add", "Add", "{who} adds {1}"),
    Name::command("read", "Read", "{who} reads key {1} | {who} sends a read request"),
    Name::command("write", "Write", "{who} writes {2} to key {1}"),
    Name::command(
        "cas",
        "Compare-and-set",
        "{who} tries to change key {1} from {2} to {3} with a compare-and-set",
    ),
    Name::command("echo", "Echo", "{who} sends an echo request with the text “{rest}”"),
    Name::command("generate", "Generate an ID", "{who} requests a unique ID"),
    Name::command("acquire", "Acquire the lock", "{who} requests the lock"),
    Name::command("release", "Release the lock", "{who} releases the lock"),
    Name::command("leader", "Ask for the leader", "{who} asks which node is the leader"),
    Name::command("send", "Send to a log", "{who} appends message {2} to log {1}"),
    Name::command("poll", "Poll a log", "{who} polls log {1} from offset {2}"),
    Name::command("txn", "Transaction", "{who} runs the transaction “{rest}”"),
    // Texts that are hashed or that goals can match
    Name::reworded("assign", "list_committed_offsets"),
    Name::reworded("1 keys", "1 key"),
    Name::reworded("answered", "successful"),
    Name::reworded("refused or given up", "failed or timed out"),
];
