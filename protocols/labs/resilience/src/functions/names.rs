//! Display titles and aliases for the IDs of this lab.

use sim::names::{Name, Reword};

/// Converts a request's label to the wording that users see. The label itself is hashed into the trace, so changing it
/// would change recorded runs.
pub(super) fn request_label_for_display(label: &str) -> String {
    DISPLAY_NAMES.reword(label).into_owned()
}

pub(super) const DISPLAY_NAMES: &[Name] = &[
    // Settings
    Name::setting("instances", "Concurrency limit")
        .with_real_world_equivalent("Lambda: reserved concurrency"),
    Name::setting("period", "Request interval").with_alias("request_interval"),
    Name::setting("bad", "Share of malformed orders").with_alias("malformed_share"),
    Name::setting("scaling", "Scaling mode"),
    Name::setting("sample", "Autoscaler interval")
        .with_alias("sample_interval")
        .with_real_world_equivalent("Kubernetes: --horizontal-pod-autoscaler-sync-period"),
    Name::setting("target", "Target utilisation")
        .with_alias("target_utilisation")
        .with_real_world_equivalent("Kubernetes: averageUtilization"),
    Name::setting("cold", "Cold start time").with_alias("cold_start_time"),
    Name::setting("idle", "Idle timeout").with_alias("idle_timeout"),
    Name::setting("compute", "Compute time").with_alias("compute_time"),
    Name::setting("limit", "Function timeout")
        .with_alias("function_timeout")
        .with_real_world_equivalent("Lambda: Timeout"),
    Name::setting("batch", "Batch size")
        .with_alias("batch_size")
        .with_real_world_equivalent("Lambda: BatchSize"),
    Name::setting("gather", "Batching window")
        .with_alias("batch_window")
        .with_real_world_equivalent("Lambda: MaximumBatchingWindowInSeconds"),
    Name::setting("runs", "Maximum attempts")
        .with_alias("max_attempts")
        .with_real_world_equivalent("SQS: maxReceiveCount"),
    Name::setting("again", "Initial backoff").with_alias("backoff"),
    Name::setting("queue", "Queue retry mode"),
    Name::setting("visibility", "Visibility timeout")
        .with_alias("visibility_timeout")
        .with_real_world_equivalent("SQS: VisibilityTimeout"),
    Name::setting("slots", "Database connection limit")
        .with_alias("max_connections")
        .with_real_world_equivalent("PostgreSQL: max_connections"),
    Name::setting("pool", "Connection pool size")
        .with_alias("pool_size")
        .with_real_world_equivalent("PgBouncer: default_pool_size"),
    Name::setting("query", "Query time").with_alias("query_time"),
    Name::switch(
        "count_timeouts",
        "Count timeouts as failures",
        "Timeouts are not failures",
        "Timeouts count as failures",
    ),
    Name::choice("scaling=requests", "On demand"),
    Name::choice("scaling=autoscaler", "Autoscaler"),
    Name::choice("queue=backoff", "Retry failed orders with backoff"),
    Name::choice("queue=sqs", "SQS, whole batch"),
    Name::choice("queue=sqs-partial", "SQS, partial batch responses"),
    // Potholes
    Name::pothole("pool_per_instance", "Shared connection pool", "One pool per instance"),
    Name::pothole("swallowed_error", "Errors reported", "Errors swallowed"),
    Name::pothole("whole_batch", "Only failed orders are retried", "Whole batch fails"),
    Name::pothole("throttled_is_tried", "Throttling is not a failure", "Throttling counts as a failure")
        .with_alias("count_throttles"),
    Name::pothole("scale_on_cpu", "Not scaled on CPU", "Scaled on CPU alone"),
    Name::pothole("count_starting", "Only ready instances counted", "Booting instances counted"),
    // Guarantees
    Name::guarantee("others get a connection", "No connection exhaustion", "Database connections exhausted")
        .with_alias("no-connection-exhaustion"),
    Name::guarantee(
        "good orders are not set aside",
        "Valid orders not dead-lettered",
        "Valid order was dead-lettered",
    )
    .with_alias("no-valid-dead-letters"),
    Name::guarantee(
        "set aside only after a run",
        "No premature dead-lettering",
        "Dead-lettered without an attempt",
    )
    .with_alias("attempt-before-dead-letter"),
    Name::guarantee("instances follow the load", "Scaling tracks load", "Wrong number of instances")
        .with_alias("scaling-tracks-load"),
    // Coverage goals
    Name::coverage("a cold start", "A cold start occurs").with_alias("cold-start-occurs"),
    Name::coverage("a request is turned away", "A request is throttled").with_alias("request-throttled"),
    Name::coverage("an order runs twice", "An order runs twice"),
    Name::coverage("a bad order is set aside", "A malformed order is dead-lettered")
        .with_alias("malformed-order-dead-lettered"),
    Name::coverage("a function waits for a connection", "A function waits for a connection"),
    Name::coverage("nothing is heard of an instance", "An instance stops responding")
        .with_alias("instance-stops-responding"),
    Name::coverage("a client gives up", "A client gives up"),
    // Measures
    Name::measure("cold", "Cold start rate").with_alias("cold_starts"),
    Name::measure("turned_away", "Error responses").with_alias("errors"),
    Name::measure("instances", "Peak instances"),
    Name::measure("slots", "Peak connections").with_alias("connections"),
    Name::measure("given", "Order deliveries").with_alias("deliveries"),
    Name::measure("set_aside", "Dead-lettered orders").with_alias("dead_lettered"),
    Name::measure("storage_delay", "Mean storage delay"),
    Name::measure("mean_instances", "Mean instances"),
    // Facts
    Name::fact("serves", "Node started"),
    Name::fact("is", "Instance state changed").with_alias("instance-state"),
    Name::fact("works", "Instance busy or frozen"),
    Name::fact("accepts", "Order accepted"),
    Name::fact("runs", "Function invoked").with_alias("invoked"),
    Name::fact("done", "Order stored"),
    Name::fact("swallows", "Error swallowed"),
    Name::fact("handled", "Order deleted from the queue"),
    Name::fact("returns", "Retry scheduled").with_alias("retry-scheduled"),
    Name::fact("set-aside", "Order dead-lettered").with_alias("dead-lettered"),
    Name::fact("throttled", "Invocation throttled"),
    Name::fact("silent", "Instance unresponsive").with_alias("unresponsive"),
    Name::fact("instances", "Instance count changed"),
    Name::fact("slots", "Connection count changed").with_alias("connections"),
    Name::fact("refuses", "Connection refused"),
    Name::fact("waits", "Waiting for a connection"),
    Name::fact("scales", "Scaling decision"),
    Name::fact("turned-away", "Error response").with_alias("error"),
    Name::fact("gave-up", "Client gave up"),
    Name::fact("surge", "Request rate changed"),
    // Fields
    Name::field("life", "State").with_alias("state"),
    Name::field("open", "Requests in progress"),
    Name::field("surge", "Request rate multiplier"),
    Name::field("queue", "Queued orders"),
    Name::field("aside", "Dead-lettered orders").with_alias("dead-lettered"),
    Name::field("instances", "Known instances"),
    Name::field("waiting", "Requests waiting for an instance"),
    Name::field("taken", "Connections in use").with_alias("connections"),
    Name::field("functions", "Connections used by functions"),
    Name::field("done", "Completed orders"),
    // Messages
    Name::message("order", "order"),
    Name::message("accepted", "order acknowledgement"),
    Name::message("find", "lookup request"),
    Name::message("found", "lookup response"),
    Name::message("refused", "error response"),
    Name::message("call", "invocation").with_alias("invoke"),
    Name::message("stop", "stop request"),
    Name::message("return", "invocation result").with_alias("result"),
    Name::message("query", "query"),
    Name::message("answer", "query result").with_alias("query-result"),
    // Roles and views
    Name::role("platform", "platform"),
    Name::role("database", "database"),
    Name::role("instance", "function instance"),
    Name::role("starting", "starting instance"),
    Name::role("gone", "inactive instance"),
    Name::state_panel("Connections", "Connections"),
    Name::state_panel("Instances", "Instances"),
    Name::state_panel("Queue", "Queue"),
    // Timers and commands
    Name::timer("ask", "next-request").with_alias("next-request"),
    Name::timer("calm", "surge-end").with_alias("surge-end"),
    Name::timer("again", "retry").with_alias("retry"),
    Name::timer("poll", "queue-poll"),
    Name::timer("sample", "autoscaler"),
    Name::timer("idle", "idle"),
    Name::timer("silence", "invocation").with_alias("invocation"),
    Name::timer("start", "cold-start"),
    Name::timer("limit", "function-timeout").with_alias("function-timeout"),
    Name::timer("query", "query"),
    Name::timer("unheard", "idle-connection").with_alias("idle-connection"),
    Name::command("order", "Order", "{who} submits an order with the payload “{1}”"),
    Name::command("find", "Find an order", "{who} looks up its order #{1} | {who} looks up its latest order"),
    Name::command("count", "Count orders", "{who} asks the database to count the completed orders"),
    Name::command("surge", "Surge", "{who} sends requests at {1} its normal rate for {2}"),
    // Released wording that is hashed, is an ID or can be matched by goals
    Name::reworded("order bad", "send a malformed order"),
    Name::reworded("find {}", "look up order {}"),
    Name::reworded("gone", "not running"),
    Name::reworded("stopped", "not running"),
    Name::reworded("free", "idle"),
    Name::reworded("lost", "unresponsive"),
    Name::reworded("called", "invoked"),
    Name::reworded("the platform believes", "platform's view"),
    Name::reworded("it is", "actual state"),
    Name::reworded("set aside", "dead-lettered"),
    Name::reworded("with {}", "running on {}"),
    Name::reworded("waits", "queued"),
    Name::reworded("is", "status"),
    Name::reworded("failed runs", "failed attempts"),
    Name::reworded("done", "stored"),
    Name::reworded("asked", "sent"),
    Name::reworded("starting ones counted", "starting instances counted"),
    Name::reworded("ready ones counted", "only ready instances counted"),
    // Legends of figures and charts.
    Name::reworded("given up", "failed or timed out"),
];
