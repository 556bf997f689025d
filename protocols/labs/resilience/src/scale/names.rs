//! Display titles and aliases for the IDs of this lab.

use sim::names::Name;

pub(super) const DISPLAY_NAMES: &[Name] = &[
    // Settings
    Name::setting("shape", "Architecture").with_alias("architecture"),
    Name::setting("nodes", "Servers"),
    Name::setting("spares", "Spare servers"),
    Name::setting("reads", "Read routing"),
    Name::setting("batch", "Batch size")
        .with_alias("batch_size")
        .with_real_world_equivalent("HashiCorp Raft: MaxAppendEntries"),
    Name::setting("window", "Pipeline window").with_real_world_equivalent("etcd/raft: MaxInflightMsgs"),
    Name::setting("pieces", "Maximum items per order").with_alias("max_items"),
    Name::setting("step", "Processing time per step").with_alias("step_time"),
    Name::setting("message", "Processing time per message").with_alias("message_time"),
    Name::setting("query", "Processing time per read").with_alias("read_time"),
    Name::setting("beat", "Heartbeat interval")
        .with_alias("heartbeat_interval")
        .with_real_world_equivalent("etcd: --heartbeat-interval"),
    Name::setting("resend", "Retransmission timeout").with_alias("retransmit_timeout"),
    Name::setting("deadline", "Order deadline"),
    Name::setting("partner", "External partner latency").with_alias("partner_latency"),
    Name::setting("threads", "Thread limit").with_alias("max_threads"),
    Name::choice("shape=one", "Monolith").with_alias("monolith"),
    Name::choice("shape=five", "Microservices").with_alias("microservices"),
    Name::choice("reads=leader", "Leader only"),
    Name::choice("reads=any", "Any server"),
    // Potholes
    Name::pothole("sync_each", "With batching", "Without batching").with_alias("no_batching"),
    Name::pothole("thread_per_peer", "Fixed number of threads", "One thread per peer"),
    Name::pothole("call_per_item", "One call per order", "One call per item"),
    Name::pothole("one_queue", "Concurrent orders", "One queue for all orders").with_alias("single_queue"),
    Name::pothole("half_deployed", "All servers upgraded", "One server not upgraded"),
    // Guarantees
    Name::guarantee("charged once", "Correct billing", "Client was charged the wrong amount")
        .with_alias("correct-charge"),
    Name::guarantee("all of an order or nothing", "Order atomicity", "Partially applied order")
        .with_alias("order-atomicity"),
    Name::guarantee("servers agree", "Replica agreement", "Replicas diverged")
        .with_alias("replica-agreement"),
    Name::guarantee("nobody goes back in time", "Monotonic reads", "Read went back in time")
        .with_alias("monotonic-session"),
    Name::guarantee("in time", "Latency target", "Orders are too slow")
        .gradual()
        .with_alias("latency-target"),
    Name::guarantee("growth stops nobody", "Safe scale-out", "Outage after adding a server")
        .with_alias("safe-scale-out"),
    // Coverage goals
    Name::coverage("one server more, and fewer orders", "Adding a server lowers throughput")
        .with_alias("adding-server-lowers-throughput"),
    Name::coverage("several orders share a sync", "Several orders share an fsync")
        .with_alias("several-orders-share-fsync"),
    Name::coverage("a read waits for its server", "A read waits for a lagging server")
        .with_alias("read-waits-for-lagging-server"),
    Name::coverage("the leader goes on from its log", "The leader recovers its log")
        .with_alias("leader-recovers-log"),
    Name::coverage("what the leader has lost is dropped", "A follower truncates its log")
        .with_alias("follower-truncates-log"),
    Name::coverage("a client gives up", "A client gives up"),
    // Measures
    Name::measure("orders", "Order throughput").higher_is_better(),
    Name::measure("reads", "Read throughput").higher_is_better(),
    Name::measure("latency_p50", "Median order latency"),
    Name::measure("latency_p99", "99th percentile order latency"),
    Name::measure("late", "Late orders"),
    Name::measure("messages", "Messages per request"),
    // Facts
    Name::fact("serves", "Node started"),
    Name::fact("busy", "Utilisation measured"),
    Name::fact("shares", "Group commit").with_alias("group-commit"),
    Name::fact("returns", "Log recovered").with_alias("recovered"),
    Name::fact("drops", "Log truncated").with_alias("truncated"),
    Name::fact("joins", "Server added"),
    Name::fact("caught-up", "Server caught up"),
    Name::fact("no-thread", "Thread limit exceeded").with_alias("thread-limit"),
    Name::fact("parks", "Read delayed").with_alias("read-delayed"),
    Name::fact("sums", "State checksum").with_alias("checksum"),
    Name::fact("overcharges", "Client overcharged"),
    Name::fact("did", "Step applied").with_alias("step-applied"),
    Name::fact("cancels", "Rollback started"),
    Name::fact("ends", "Order finished"),
    Name::fact("asked", "Request sent"),
    Name::fact("retried", "Request retried"),
    Name::fact("saw", "Order read"),
    Name::fact("bought", "Order completed"),
    Name::fact("refused", "Order timed out"),
    Name::fact("gave-up", "Client gave up"),
    // Fields
    Name::field("took", "Latest order latency (ms)").with_alias("order-latency"),
    Name::field("looked", "Latest read latency (ms)").with_alias("read-latency"),
    Name::field("orders", "Orders in the last second"),
    Name::field("reads", "Reads in the last second"),
    Name::field("own", "Time on orders and reads (%)").with_alias("client-work"),
    Name::field("others", "Time on coordination (%)").with_alias("coordination"),
    Name::field("log", "Log length"),
    Name::field("committed", "Commit index"),
    Name::field("open", "Orders in progress"),
    Name::field("line", "Queued orders").with_alias("queued"),
    // Messages
    Name::message("buy", "order"),
    Name::message("look", "lookup request").with_alias("lookup"),
    Name::message("reply", "response"),
    Name::message("append", "append request"),
    Name::message("has", "append response").with_alias("ack"),
    Name::message("price", "pricing message"),
    Name::message("reserve", "reservation message"),
    Name::message("release", "stock release message"),
    Name::message("charge", "charge message"),
    Name::message("refund", "refund message"),
    Name::message("record", "order-recording message"),
    // Roles and views
    Name::role("leader", "leader"),
    Name::role("follower", "follower"),
    Name::role("front", "front end"),
    Name::role("prices", "pricing service"),
    Name::role("stock", "inventory service"),
    Name::role("payments", "payment service"),
    Name::role("records", "order service"),
    Name::state_panel("Throughput", "Throughput"),
    Name::state_panel("Work", "Utilisation"),
    // Timers and commands
    Name::timer("go", "batch").with_alias("batch"),
    Name::timer("beat", "heartbeat").with_alias("heartbeat"),
    Name::timer("second", "metrics").with_alias("metrics"),
    Name::timer("again", "retransmission").with_alias("retransmit"),
    Name::command("buy", "Buy", "{who} orders {1} × {2} as a {3} | {who} orders {1} × {2}"),
    Name::command(
        "look",
        "Look up an order",
        "{who} looks up {1}'s latest order | {who} looks up its latest order",
    )
    .with_alias("lookup"),
    Name::command("add", "Add a server", "{who} is added to the cluster"),
    // Released wording that is hashed, is an ID or can be matched by goals
    Name::reworded("look", "lookup"),
    Name::reworded("look {}", "look up {}'s order"),
    Name::reworded("buy {} {} gift", "buy {} × {} as a gift"),
    Name::reworded("buy {} {}", "buy {} × {}"),
    Name::reworded("busy with others", "coordination"),
    Name::reworded("nine reads to a write", "90 % reads"),
    // Legends of figures and charts.
    Name::reworded("late", "late orders"),
    Name::reworded("without β", "without β (Amdahl's law)"),
];
