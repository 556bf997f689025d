//! Titles and aliases for the IDs of this lab.

use crate::bank::names::FAILURE_DISPLAY_TEXTS;
use crate::household::names::{ACCOUNT_FIELD_NAMES, HOUSEHOLD_DISPLAY_NAMES, OPERATION_LABELS};
use crate::names::{concat_name_tables, total_name_count};
use sim::names::Name;

pub(super) const DISPLAY_NAMES: &[Name] =
    &concat_name_tables::<{ total_name_count(DISPLAY_NAME_TABLES) }>(DISPLAY_NAME_TABLES);

const DISPLAY_NAME_TABLES: &[&[Name]] = &[
    LAB_DISPLAY_NAMES,
    crate::bank::names::TRANSACTION_DISPLAY_NAMES,
    HOUSEHOLD_DISPLAY_NAMES,
    ACCOUNT_FIELD_NAMES,
    FAILURE_DISPLAY_TEXTS,
    OPERATION_LABELS,
];

const LAB_DISPLAY_NAMES: &[Name] = &[
    Name::setting("groups", "Paxos groups"),
    Name::setting("replicas", "Replicas per group"),
    Name::setting("doubt", "Clock uncertainty")
        .with_alias("uncertainty")
        .with_real_world_equivalent("Spanner: TrueTime's ε"),
    Name::setting("looks", "Read mode")
        .with_alias("read_mode")
        .with_real_world_equivalent("Cloud Spanner: timestamp bound"),
    Name::choice("looks=now", "Strong reads").with_alias("strong"),
    Name::choice("looks=past", "Stale reads").with_alias("stale"),
    Name::setting("ago", "Read staleness")
        .with_alias("staleness")
        .with_real_world_equivalent("Cloud Spanner: exact_staleness"),
    Name::setting("lease", "Leader lease duration")
        .with_real_world_equivalent("Spanner: Paxos leader lease (10 s by default)"),
    Name::setting("heartbeat", "Heartbeat interval"),
    Name::setting("patience", "Idle transaction timeout").with_alias("transaction_timeout"),
    Name::pothole("no_commit_wait", "With commit wait", "Without commit wait"),
    Name::pothole("doubt_too_small", "Correct clock error bound", "Clock error bound too small")
        .with_alias("uncertainty_too_small"),
    Name::pothole("lease_start_is_safe", "Prepared transactions respected", "Prepared transactions ignored")
        .with_alias("safe_time_ignores_prepared"),
    Name::pothole("old_lease_ignored", "Election waits for lease expiry", "Election before lease expiry"),
    Name::pothole("idle_says_nothing", "Safe time advances when idle", "Safe time stalls when idle")
        .with_alias("safe_time_stalls"),
    Name::guarantee("snapshots stay", "Stable snapshots", "Snapshot changed after a read")
        .with_alias("stable-snapshots"),
    Name::guarantee("times rise", "Monotonic timestamps", "Timestamps out of order")
        .with_alias("monotonic-timestamps"),
    Name::coverage("a read waits for safe time", "A read waits for safe time"),
    Name::coverage(
        "a prepared transaction outlives its leader",
        "A prepared transaction outlives its leader",
    ),
    Name::coverage("an older transaction takes a lock away", "Wound-wait aborts a transaction")
        .with_alias("wound-wait-abort"),
    Name::coverage("a transaction is aborted in a group that was prepared", "A prepared transaction aborts")
        .with_alias("abort-after-prepare"),
    Name::coverage("a group gets another leader", "A group elects a new leader").with_alias("leader-change"),
    Name::measure("waited", "Mean commit wait").with_alias("commit_wait"),
    Name::measure("wounded", "Wound-wait aborts"),
    Name::measure("read_later", "Reads delayed by safe time").with_alias("delayed_reads"),
    Name::fact("keeps", "Became a replica").with_alias("replica"),
    Name::fact("stands", "Election started").with_alias("candidate"),
    Name::fact("leads", "Became leader"),
    Name::fact("follows", "Following a leader"),
    Name::fact("inherits", "Prepared transaction inherited"),
    Name::fact("waits", "Waiting for a lock"),
    Name::fact("wounds", "Aborted by wound-wait"),
    Name::fact("silent", "Client timed out").with_alias("client-timeout"),
    Name::fact("prepared", "Transaction prepared"),
    Name::fact("stamps", "Commit timestamp chosen").with_alias("timestamped"),
    Name::fact("released", "Commit acknowledged").with_alias("acknowledged"),
    Name::fact("books", "Write applied").with_alias("applied"),
    Name::fact("drops", "Prepared transaction aborted"),
    Name::fact("later", "Read delayed").with_alias("read-delayed"),
    Name::fact("shows", "Read served").with_alias("read-served"),
    Name::field("last", "Last timestamp"),
    Name::field("lease", "Lease expiry"),
    Name::field("safe", "Safe time"),
    Name::field("readers", "Reads waiting for safe time"),
    Name::field("log", "Log records"),
    Name::field("prepared", "Prepared transactions"),
    Name::message("read", "locking read"),
    Name::message("commit", "commit request"),
    Name::message("release", "lock release"),
    Name::message("look", "snapshot read").with_alias("snapshot-read"),
    Name::message("prepared", "prepare vote"),
    Name::message("settled", "commit decision").with_alias("decision"),
    Name::message("elect", "vote request").with_alias("request-vote"),
    Name::message("vote", "vote"),
    Name::message("later", "lease rejection").with_alias("lease-active"),
    Name::message("outdated", "ballot rejection").with_alias("stale-ballot"),
    Name::message("append", "append request"),
    Name::message("stored", "append acknowledgement").with_alias("ack"),
    Name::message("lacks", "catch-up request").with_alias("catch-up"),
    Name::role("leader", "leader"),
    Name::role("candidate", "candidate"),
    Name::role("replica", "replica"),
    Name::state_panel("Clocks around true time", "TrueTime intervals"),
    Name::state_panel("Transactions by their times", "Transactions"),
    Name::timer("stand", "election").with_alias("election"),
    Name::timer("beat", "heartbeat").with_alias("heartbeat"),
    Name::timer("pass", "commit-wait").with_alias("commit-wait"),
    // The columns of the Transactions view.
    Name::reworded("time", "timestamp"),
    Name::reworded("booked", "writes"),
    // The curves of figures.
    Name::reworded("a write", "write latency"),
];
