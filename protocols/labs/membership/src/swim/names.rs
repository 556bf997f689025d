//! Titles and aliases for the IDs of the failure detection lab.

use sim::names::Name;

pub(super) const DISPLAY_NAMES: &[Name] = &[
    Name::setting("nodes", "Members"),
    Name::setting("detector", "Failure detector"),
    Name::choice("detector=swim", "SWIM"),
    Name::choice("detector=timeout", "Heartbeats with a fixed timeout"),
    Name::choice("detector=phi", "φ accrual"),
    Name::setting("period", "Protocol period").with_real_world_equivalent("memberlist: ProbeInterval"),
    Name::setting("patience", "Ping timeout")
        .with_alias("ping_timeout")
        .with_real_world_equivalent("memberlist: ProbeTimeout"),
    Name::setting("helpers", "Indirect probes")
        .with_alias("indirect_probes")
        .with_real_world_equivalent("memberlist: IndirectChecks"),
    Name::setting("suspicion", "Maximum suspicion timeout")
        .with_alias("suspicion_max")
        .with_real_world_equivalent("memberlist: SuspicionMaxTimeoutMult, as a multiple of the minimum"),
    Name::setting("suspicion_min", "Minimum suspicion timeout")
        .with_real_world_equivalent("memberlist: SuspicionMult, which is scaled by cluster size"),
    Name::setting("silence", "Heartbeat timeout").with_alias("heartbeat_timeout"),
    Name::setting("phi", "φ threshold")
        .with_alias("phi_threshold")
        .with_real_world_equivalent("Cassandra: phi_convict_threshold"),
    Name::setting("acceptable_pause", "Acceptable heartbeat pause")
        .with_real_world_equivalent("Akka: acceptable-heartbeat-pause"),
    Name::switch("check_disk", "Disk check before each ack", "Without the disk check", "With the disk check"),
    Name::pothole("judge_after_pause", "With pause detection", "Without pause detection")
        .with_alias("suspect_after_pause"),
    Name::pothole("never_call_the_dead", "With reconnection attempts", "Without reconnection attempts")
        .with_alias("no_reconnect"),
    Name::pothole("restart_at_one", "Incarnation persisted", "Incarnation reset on restart")
        .with_alias("reset_incarnation"),
    Name::pothole("old_news_revives", "Stale gossip ignored", "Stale gossip accepted")
        .with_alias("stale_gossip_revives"),
    Name::pothole("ack_without_work", "Ping proves only reachability", "Ping used as a health check")
        .with_alias("ping_as_health_check"),
    Name::guarantee("evidence", "Local pause awareness", "Suspicion caused by a local pause")
        .with_alias("pause-awareness"),
    Name::guarantee("no-way-back", "Monotonic incarnations", "Stale update revived a dead member")
        .with_alias("monotonic-incarnations"),
    Name::guarantee("the-dead-are-found", "Strong completeness", "Crash not detected")
        .with_alias("completeness"),
    Name::guarantee("the-living-return", "Eventual accuracy", "Healthy member still considered dead")
        .with_alias("eventual-accuracy"),
    Name::guarantee("alive-means-working", "Meaningful health checks", "Undetected gray failure")
        .with_alias("no-gray-failure"),
    Name::coverage("a dead member is found", "A crash is detected"),
    Name::coverage("a living member is buried", "A running member is declared dead")
        .with_alias("false-positive"),
    Name::coverage("a member returns", "A member rejoins after being declared dead"),
    Name::coverage("an accused member answers", "A member refutes a suspicion")
        .with_alias("suspicion-refuted"),
    Name::coverage("others reach a member", "An indirect probe succeeds")
        .with_alias("indirect-probe-succeeds"),
    Name::coverage("a member notices that it slept", "A member detects its own pause")
        .with_alias("pause-detected"),
    Name::coverage("a client gives up", "A client gives up"),
    Name::measure("unanswered", "Failed probes").with_alias("failed_probes"),
    Name::measure("suspicions", "Suspicions raised"),
    Name::measure("burials", "Declarations of death").with_alias("declared_dead"),
    Name::measure("refuted", "Refutations"),
    Name::measure("detection_time", "Crash detection time"),
    Name::fact("begins", "Member started"),
    Name::fact("looks", "Protocol period started").with_alias("period-starts"),
    Name::fact("pings", "Ping sent"),
    Name::fact("slept", "Local pause detected").with_alias("pause-detected"),
    Name::fact("asks-others", "Indirect probe started").with_alias("probes-indirectly"),
    Name::fact("reaches", "Ack received").with_alias("ack-received"),
    Name::fact("suspects", "Member suspected"),
    Name::fact("buries", "Member declared dead").with_alias("declares-dead"),
    Name::fact("hears-suspect", "Suspicion received"),
    Name::fact("hears-dead", "Failure report received"),
    Name::fact("hears-again", "Newer failure report received"),
    Name::fact("returns", "Member rejoined"),
    Name::fact("renews", "New incarnation learned"),
    Name::fact("refutes", "Suspicion refuted"),
    Name::fact("takes", "Job accepted"),
    Name::fact("works", "Job finished"),
    Name::fact("disk-fails", "Disk error"),
    Name::fact("asked", "Job sent").with_alias("request-sent"),
    Name::fact("retried", "Job resent"),
    Name::fact("answered", "Response received").with_alias("response-received"),
    Name::fact("gave-up", "Client gave up"),
    Name::field("alive", "Live members"),
    Name::field("suspects", "Suspected members"),
    Name::field("dead", "Dead members"),
    Name::field("number", "Incarnation").with_alias("incarnation"),
    Name::field("pinged", "Probe target"),
    Name::field("phi", "φ at the last check"),
    Name::message("ping", "ping"),
    Name::message("ack", "ack"),
    Name::message("ask", "indirect ping request").with_alias("ping-req"),
    Name::message("reached", "indirect ack").with_alias("indirect-ack"),
    Name::message("call", "reconnection attempt").with_alias("reconnect-request"),
    Name::message("alive", "reconnection response"),
    Name::message("beat", "heartbeat").with_alias("heartbeat"),
    Name::message("work", "job"),
    Name::message("done", "job result"),
    Name::role("member", "member"),
    Name::state_panel("Who believes what", "Membership lists"),
    Name::timer("period", "protocol-period"),
    Name::timer("patience", "ping-timeout").with_alias("ping-timeout"),
    Name::command(
        "work",
        "Send a job",
        "{who} sends a job to {2} | {who} sends a job to {1} | {who} sends a job",
    ),
    // Legends of figures and charts.
    Name::reworded("given up", "failed or timed out"),
];
