//! Display titles and aliases for this lab's IDs.

use sim::names::Name;

pub(crate) const DISPLAY_NAMES: &[Name] = &[
    // Settings
    Name::setting("spares", "Spare nodes"),
    Name::setting("n", "Replication factor (N)")
        .with_real_world_equivalent("Cassandra: replication_factor")
        .always_stated(),
    Name::setting("r", "Read quorum (R)")
        .with_real_world_equivalent("Cassandra: read consistency level")
        .always_stated(),
    Name::setting("w", "Write quorum (W)")
        .with_real_world_equivalent("Cassandra: write consistency level")
        .always_stated(),
    Name::setting("points", "Virtual nodes per node")
        .with_alias("vnodes")
        .with_real_world_equivalent("Cassandra: num_tokens"),
    Name::setting("quorum", "Quorum type").with_real_world_equivalent("Riak: sloppy_quorum"),
    Name::choice("quorum=sloppy", "sloppy"),
    Name::choice("quorum=strict", "strict"),
    Name::setting("coordinator", "Coordinator"),
    Name::choice("coordinator=owner", "a replica of the key").with_alias("replica"),
    Name::choice("coordinator=asked", "the contacted node").with_alias("contacted"),
    Name::setting("conflicts", "Conflict resolution")
        .with_real_world_equivalent("Riak: allow_mult and last_write_wins"),
    Name::choice("conflicts=siblings", "keep siblings"),
    Name::choice("conflicts=newest", "return the newest sibling"),
    Name::choice("conflicts=cassandra", "last write wins (Cassandra)"),
    Name::setting("grace", "Tombstone grace period")
        .with_alias("gc_grace")
        .with_real_world_equivalent("Cassandra: gc_grace_seconds"),
    Name::setting("read_repair", "Read repair").with_real_world_equivalent("Cassandra: read_repair"),
    Name::choice("read_repair=after", "after responding"),
    Name::choice("read_repair=before", "before responding"),
    Name::choice("read_repair=off", "off"),
    Name::setting("handoff", "Hinted handoff interval").with_alias("handoff_interval"),
    Name::setting("compare", "Anti-entropy interval").with_alias("anti_entropy_interval"),
    Name::setting("gossip", "Gossip interval").with_alias("gossip_interval"),
    Name::setting("patience", "Replica timeout")
        .with_alias("replica_timeout")
        .with_real_world_equivalent("Cassandra: speculative_retry, for reads only"),
    Name::setting("deadline", "Quorum timeout")
        .with_alias("quorum_timeout")
        .with_real_world_equivalent("Cassandra: read_request_timeout and write_request_timeout"),
    Name::setting("links", "Latency model").with_alias("latency_model"),
    Name::choice("links=uniform", "uniform"),
    Name::choice("links=lnkd-ssd", "LinkedIn's SSD measurements"),
    Name::setting("load", "Background load"),
    Name::choice("load=mixed", "mixed requests"),
    Name::choice("load=probe", "staleness probes"),
    Name::choice("load=off", "off"),
    Name::setting("keys", "Keys"),
    Name::setting("lag", "Probe read delay").with_alias("probe_delay"),
    Name::setting("deletes_share", "Share of deletions"),
    Name::switch("reconcile", "Sibling reconciliation", "Without reconciliation", "With reconciliation"),
    // Potholes
    Name::pothole("weak_quorum", "With the configured quorums", "With R = W = 1"),
    Name::pothole("fallbacks_count", "Strict quorums exclude fallbacks", "Strict quorums count fallbacks"),
    Name::pothole("newest_wins", "With vector clocks", "With last-write-wins").with_alias("last_write_wins"),
    Name::pothole("no_repair", "With replica repair", "Without replica repair"),
    Name::pothole("no_tombstones", "With tombstones", "Without tombstones"),
    Name::pothole("no_dots", "With dotted version vectors", "With plain version vectors"),
    Name::pothole("retries_anew", "With idempotent retries", "Without idempotent retries")
        .with_alias("non_idempotent_retries"),
    Name::pothole("ack_before_fsync", "Acknowledge after fsync", "Acknowledge before fsync"),
    // Guarantees
    Name::guarantee("an acknowledged write survives", "Durability", "Lost write")
        .with_alias("durability")
        .with_lost_write_detection(),
    Name::guarantee(
        "what is replaced or deleted stays gone",
        "No resurrection on replicas",
        "Old value reappeared on a replica",
    )
    .with_alias("no-resurrection"),
    Name::guarantee("the owners of a key become alike", "Replica convergence", "Replicas did not converge")
        .with_alias("replica-convergence"),
    Name::guarantee(
        "while nothing fails, a read covers all acknowledged before it",
        "Fresh reads without faults",
        "Stale read without any fault",
    )
    .with_alias("fresh-reads-without-faults"),
    Name::guarantee("a read covers all acknowledged before it", "Fresh reads", "Stale read")
        .with_alias("fresh-reads"),
    Name::guarantee(
        "a read covers all that was read before it",
        "Monotonic quorum reads",
        "Read went back in time",
    )
    .with_alias("monotonic-quorum-reads"),
    Name::guarantee(
        "what a client replaced or deleted is not read again",
        "No resurrection in reads",
        "Deleted or overwritten value read",
    )
    .with_alias("no-resurrected-reads"),
    // Coverage goals
    Name::coverage("siblings are kept", "Concurrent writes create siblings"),
    Name::coverage("siblings are reconciled", "A client reconciles siblings"),
    Name::coverage("a fallback is counted", "A fallback node counts towards a quorum"),
    Name::coverage("a hint is delivered", "A hint is delivered"),
    Name::coverage("a read repairs a replica", "Read repair updates a replica"),
    Name::coverage("replicas are found to differ", "Anti-entropy finds a difference"),
    Name::coverage("a node joins", "A node joins the ring"),
    Name::coverage("a node leaves", "A node leaves the ring"),
    Name::coverage("a key is handed over", "A key moves to new replicas"),
    Name::coverage("a key is unavailable", "A request fails to reach a quorum"),
    Name::coverage("a read misses an acknowledged write", "A read misses an acknowledged write"),
    Name::coverage("a suspected node is heard again", "A suspected node responds again"),
    Name::coverage("a retried write is kept twice", "Two coordinators execute the same write"),
    Name::coverage("an unsynced write is lost", "An unsynced write is lost"),
    Name::coverage("a client gives up", "A client gives up"),
    // Measures
    Name::measure("availability", "Availability").success_rate(),
    Name::measure("fresh", "Fresh reads").higher_is_better(),
    Name::measure("siblings", "Reads with siblings"),
    Name::measure("hints", "Hints stored"),
    Name::measure("repairs", "Read repairs"),
    Name::measure("messages", "Messages per operation"),
    // Facts
    Name::fact("serves", "In the ring").with_alias("in-ring"),
    Name::fact("retired", "Not in the ring").with_alias("not-in-ring"),
    Name::fact("joined", "Node joined"),
    Name::fact("left", "Node left"),
    Name::fact("declined", "Command rejected"),
    Name::fact("suspected", "Node suspected"),
    Name::fact("trusted", "Suspicion cleared"),
    Name::fact("made", "Version created").with_alias("version-created"),
    Name::fact("stored", "Write stored"),
    Name::fact("hinted", "Hint stored"),
    Name::fact("delivered", "Hint delivered"),
    Name::fact("handed-over", "Key handed off"),
    Name::fact("forgot", "Deleted key purged").with_alias("purged"),
    Name::fact("hints", "Hint count changed"),
    Name::fact("repaired", "Read repair sent"),
    Name::fact("differs", "Difference found"),
    Name::fact("acknowledged", "Write acknowledged"),
    Name::fact("read", "Read served"),
    Name::fact("unavailable", "Quorum not reached"),
    Name::fact("recovered", "Recovered from disk"),
    Name::fact("asked", "Request sent"),
    Name::fact("retried", "Request retried"),
    Name::fact("answered", "Response received"),
    Name::fact("reconciled", "Siblings reconciled"),
    Name::fact("refused", "Request failed"),
    Name::fact("gave-up", "Request abandoned"),
    // Fields
    Name::field("members", "Ring members"),
    Name::field("suspects", "Suspected nodes"),
    Name::field("keys", "Keys stored"),
    Name::field("values", "Stored values"),
    Name::field("siblings", "Siblings"),
    Name::field("hints", "Hints held"),
    Name::field("hint", "Hint"),
    Name::field("coordinates", "Coordinating"),
    Name::field("knows", "Causal context").with_alias("context"),
    // Messages
    Name::message("get", "get request"),
    Name::message("put", "put request"),
    Name::message("del", "delete request"),
    Name::message("forward", "forwarded request"),
    Name::message("reply", "response"),
    Name::message("hint", "hinted write"),
    Name::message("store", "replica write"),
    Name::message("repair", "read repair"),
    Name::message("handoff", "handoff"),
    Name::message("kept", "write acknowledgement").with_alias("ack"),
    Name::message("fetch", "replica read"),
    Name::message("fetched", "replica read response").with_alias("fetch-response"),
    Name::message("gossip", "gossip message"),
    Name::message("gossiped", "gossip response").with_alias("gossip-response"),
    Name::message("compare", "Merkle tree comparison"),
    Name::message("exchange", "anti-entropy request"),
    Name::message("exchanged", "anti-entropy response").with_alias("exchange-response"),
    // Roles
    Name::role("member", "ring member"),
    Name::role("not a member", "non-member"),
    // Views
    Name::state_panel("Keys", "Keys"),
    Name::state_panel("Ring", "Hash ring"),
    // Timers
    Name::timer("gossip", "gossip"),
    Name::timer("handoff", "hinted handoff"),
    Name::timer("compare", "anti-entropy").with_alias("anti-entropy"),
    Name::timer("patience", "replica response").with_alias("replica-timeout"),
    Name::timer("deadline", "quorum").with_alias("quorum-timeout"),
    Name::timer("lag", "probe read").with_alias("probe-read"),
    // Commands
    Name::command("put", "Write", "{who} writes {1}"),
    Name::command("get", "Read", "{who} reads key “{1}” | {who} reads the list"),
    Name::command("del", "Delete", "{who} deletes key “{1}” | {who} deletes the list"),
    Name::command(
        "merge",
        "Merge siblings",
        "{who} merges the siblings of key “{1}” | {who} merges the siblings of the list",
    ),
    Name::command("join", "Join the ring", "{who} joins the ring"),
    Name::command("leave", "Leave the ring", "{who} leaves the ring"),
    // Released texts that are hashed or that goals can match
    Name::reworded(
        "{} cannot leave, each key is to be kept by {} of {}",
        "{1} cannot leave, because the ring would have fewer than N = {2} members",
    ),
    Name::reworded("{} up to nothing", "empty for key “{}”"),
    Name::reworded("{} up to {}", "{2} for key “{1}”"),
    Name::reworded("{} under {}", "{} for key “{}”"),
    Name::reworded("{}: {}, for {}", "{} = {}, held for {}"),
    // Legends of figures and charts.
    Name::reworded("fresh after", "time until reads are fresh"),
];
