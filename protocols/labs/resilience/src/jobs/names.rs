//! Display titles and aliases for the IDs of this lab.

use sim::names::Name;

pub(super) const DISPLAY_NAMES: &[Name] = &[
    // Settings
    Name::setting("workers", "Workers"),
    Name::setting("mails", "Emails per workflow").with_alias("emails"),
    Name::setting("hands", "Worker concurrency")
        .with_alias("worker_slots")
        .with_real_world_equivalent("Temporal: MaxConcurrentActivityExecutionSize"),
    Name::setting("thinking", "AI model latency").with_alias("model_latency"),
    Name::setting("later", "Share of postponed orders").with_alias("postponed_share"),
    Name::setting("pause", "Delay for postponed orders").with_alias("postpone_time"),
    Name::setting("hide", "Visibility timeout")
        .with_alias("visibility_timeout")
        .with_real_world_equivalent("SQS: VisibilityTimeout"),
    Name::setting("rest", "Initial backoff")
        .with_alias("backoff")
        .with_real_world_equivalent("Temporal: Initial Interval"),
    Name::setting("rest_most", "Maximum backoff")
        .with_alias("backoff_max")
        .with_real_world_equivalent("Temporal: Maximum Interval"),
    Name::setting("retries", "Retry policy").with_real_world_equivalent("Temporal: Maximum Attempts"),
    Name::setting("on_mismatch", "On replay mismatch"),
    Name::setting("deliveries", "Maximum deliveries")
        .with_alias("max_deliveries")
        .with_real_world_equivalent("SQS: maxReceiveCount"),
    Name::setting("resend", "External call timeout").with_alias("call_timeout"),
    Name::setting("restart", "Worker restart time").with_alias("restart_time"),
    Name::choice("retries=unlimited", "Unlimited retries"),
    Name::choice("retries=limited", "Limited retries"),
    Name::choice("on_mismatch=retry", "Retry the task"),
    Name::choice("on_mismatch=fail", "Fail the workflow"),
    // Potholes
    Name::pothole("key_per_try", "Stable idempotency key", "New key per attempt")
        .with_alias("key_per_attempt"),
    Name::pothole("ack_first", "Acknowledge after processing", "Acknowledge before processing"),
    Name::pothole("short_visibility", "Adequate visibility timeout", "Short visibility timeout"),
    Name::pothole("map_order", "Deterministic order", "Hash map order"),
    Name::pothole("deploy_over", "With versioning", "Without versioning").with_alias("no_versioning"),
    Name::pothole("poison", "With a dead-letter queue", "Without a dead-letter queue")
        .with_alias("no_dead_letter_queue"),
    // Guarantees
    Name::guarantee("paid once", "At-most-once payment", "Duplicate payment")
        .with_alias("at-most-once-payment"),
    Name::guarantee("every job ends", "Workflow termination", "Workflow is stuck").with_alias("termination"),
    Name::guarantee("others go on", "Poison-task isolation", "Poison task blocked other workflows")
        .with_alias("poison-isolation"),
    Name::guarantee("replay agrees", "Deterministic replay", "Non-deterministic replay")
        .with_alias("deterministic-replay"),
    Name::guarantee(
        "no repeat without a fault",
        "No duplicates without faults",
        "Duplicate email without a fault",
    )
    .with_alias("no-needless-duplicates"),
    Name::guarantee("mailed at least once", "At-least-once email", "Email never sent")
        .with_alias("at-least-once-email"),
    // Coverage goals
    Name::coverage("a payment is tried again", "A payment is deduplicated")
        .with_alias("payment-deduplicated"),
    Name::coverage("two workers do the same step", "Two workers run the same activity")
        .with_alias("two-workers-run-same-activity"),
    Name::coverage("an answer comes too late", "A result arrives too late")
        .with_alias("result-arrives-too-late"),
    Name::coverage("a mail is sent twice", "An email is sent twice").with_alias("email-sent-twice"),
    Name::coverage("a timer is overdue", "A timer is overdue"),
    Name::coverage("a job kills a worker", "A poison task crashes a worker")
        .with_alias("poison-task-crashes-worker"),
    Name::coverage("a job is set aside", "A workflow is dead-lettered").with_alias("workflow-dead-lettered"),
    Name::coverage("a client gives up", "A client gives up"),
    // Measures
    Name::measure("done", "Workflow throughput").with_alias("completed").higher_is_better(),
    Name::measure("aside", "Dead-lettered workflows").with_alias("dead_lettered"),
    Name::measure("paid_again", "Duplicate payments").with_alias("duplicate_payments"),
    Name::measure("mailed_again", "Duplicate emails").with_alias("duplicate_emails"),
    Name::measure("given", "Deliveries per task").with_alias("deliveries_per_task"),
    Name::measure("messages", "Messages per request"),
    // Facts
    Name::fact("keeps", "Workflow service started").with_alias("service-started"),
    Name::fact("works", "Worker started").with_alias("worker-started"),
    Name::fact("serves", "External service started"),
    Name::fact("begins", "Workflow started"),
    Name::fact("gives", "Task delivered").with_alias("delivered"),
    Name::fact("silent", "Task timed out").with_alias("timed-out"),
    Name::fact("given-back", "Task requeued").with_alias("requeued"),
    Name::fact("late", "Late result ignored"),
    Name::fact("records", "Activity recorded"),
    Name::fact("overdue", "Overdue timer fired"),
    Name::fact("ends", "Workflow ended"),
    Name::fact("deploys", "Code deployed"),
    Name::fact("takes", "Activity started").with_alias("activity-started"),
    Name::fact("stops", "Replay mismatch").with_alias("replay-mismatch"),
    Name::fact("dies", "Worker crashed"),
    Name::fact("pays", "Payment taken"),
    Name::fact("knows", "Payment deduplicated").with_alias("deduplicated"),
    Name::fact("mails", "Email sent"),
    Name::fact("asks-again", "Request retried").with_alias("retried"),
    Name::fact("gives-up", "Client gave up"),
    Name::fact("declined", "Command ignored"),
    // Fields
    Name::field("open", "Open workflows"),
    Name::field("version", "Code version"),
    Name::field("tasks", "Running activities"),
    Name::field("done", "Payments or emails completed"),
    // Messages
    Name::message("order", "order"),
    Name::message("reply", "response"),
    Name::message("run", "workflow task").with_alias("workflow-task"),
    Name::message("do", "activity task").with_alias("activity-task"),
    Name::message("acknowledge", "acknowledgement"),
    Name::message("next", "workflow task result").with_alias("workflow-result"),
    Name::message("report", "activity result").with_alias("activity-result"),
    Name::message("give-back", "negative acknowledgement").with_alias("nack"),
    Name::message("here", "heartbeat").with_alias("heartbeat"),
    Name::message("pay", "payment request"),
    Name::message("mail", "email request"),
    Name::message("paid", "payment confirmation"),
    Name::message("mailed", "email confirmation"),
    Name::message("books", "ledger request").with_alias("ledger"),
    Name::message("found", "ledger response").with_alias("ledger-page"),
    // Roles and views
    Name::role("service", "workflow service"),
    Name::role("worker", "worker"),
    Name::role("restarting", "restarting worker"),
    Name::role("pay", "payment service"),
    Name::role("mail", "email service"),
    Name::state_panel("Jobs", "Workflows"),
    Name::state_panel("Payments", "Payments"),
    // Timers and commands
    Name::timer("job", "task").with_alias("task"),
    Name::timer("beat", "heartbeat").with_alias("heartbeat"),
    Name::timer("rise", "restart").with_alias("restart"),
    Name::command("order", "Order", "{who} places an order"),
    Name::command(
        "books",
        "Read the ledger",
        "{who} reads {1} of the payment ledger | {who} reads the payment ledger",
    )
    .with_alias("ledger"),
    Name::command("blank", "Poison order", "{who} receives a poison order with a blank address"),
    Name::command("deploy", "Deploy", "{who} deploys another version of the workflow code"),
    // Released wording that is hashed, is an ID or can be matched by goals
    Name::reworded("books {}", "read ledger {}"),
    Name::reworded("mail the {}", "email the {}"),
    Name::reworded("mail desk {}", "email recipient {}"),
    Name::reworded("run its code", "run the workflow code"),
    Name::reworded("order something", "place an order"),
    Name::reworded("given out", "deliveries"),
    // Legends of figures and charts.
    Name::reworded("runs", "deliveries"),
];
