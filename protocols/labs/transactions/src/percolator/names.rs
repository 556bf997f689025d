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
    Name::setting("workers", "Workers"),
    Name::setting("shards", "Shards"),
    Name::setting("isolation", "Isolation level")
        .with_real_world_equivalent("PostgreSQL: default_transaction_isolation"),
    Name::choice("isolation=serializable", "Serializable"),
    Name::choice("isolation=snapshot", "Snapshot isolation"),
    Name::setting("looks", "Read mode").with_alias("read_mode"),
    Name::choice("looks=fresh", "Fresh reads"),
    Name::choice("looks=stale", "Stale reads"),
    Name::setting("stale_for", "Maximum staleness")
        .with_alias("max_staleness")
        .with_real_world_equivalent("TiDB: tidb_read_staleness"),
    Name::setting("pace", "Commit mode").with_alias("commit_mode"),
    Name::choice("pace=together", "Parallel").with_alias("parallel"),
    Name::choice("pace=one-by-one", "Sequential").with_alias("sequential"),
    Name::setting("patience", "Lock TTL")
        .with_alias("lock_ttl")
        .with_real_world_equivalent("TiKV: lock_ttl in a prewrite request"),
    Name::setting("resend", "Worker resend interval").with_alias("resend_interval"),
    Name::setting("tries", "Attempts per transaction")
        .with_alias("max_attempts")
        .with_real_world_equivalent("TiDB: tidb_retry_limit, which excludes the first attempt"),
    Name::pothole("no_rollback_record", "With rollback records", "Without rollback records"),
    Name::pothole("oracle_goes_back", "Monotonic timestamps", "Reissued timestamps")
        .with_alias("timestamp_regression"),
    Name::pothole("blind_retry", "Retries re-read the data", "Retries reuse old reads"),
    Name::pothole("ignore_locks", "Readers respect locks", "Readers ignore locks"),
    Name::pothole("missed_reads", "All reads tracked", "Some reads untracked").with_alias("untracked_reads"),
    Name::guarantee("no household is overdrawn", "No household overdrafts", "Household overdrawn")
        .with_alias("no-overdraft"),
    Name::coverage("a reader finishes what another left", "A reader rolls a lock forward")
        .with_alias("roll-forward"),
    Name::coverage("a reader rolls back what another left", "A reader rolls a lock back")
        .with_alias("roll-back"),
    Name::coverage("a live worker finds its lock gone", "A slow worker loses its lock")
        .with_alias("lock-lost"),
    Name::coverage("a transaction begins anew", "A transaction aborts and retries")
        .with_alias("transaction-retry"),
    Name::coverage("write skew is refused", "Write skew is prevented").with_alias("write-skew-prevented"),
    Name::coverage("there is not enough money", "A withdrawal exceeds two accounts' combined balance")
        .with_alias("insufficient-funds"),
    Name::coverage("the oracle starts again", "The timestamp oracle restarts").with_alias("oracle-restart"),
    Name::measure("anew", "Aborts per 100 requests").with_alias("aborts"),
    Name::measure("left_behind", "Leftover locks resolved").with_alias("locks_resolved"),
    Name::measure("overdrawn", "Household overdrawn"),
    Name::fact("tells", "Oracle started").with_alias("oracle-started"),
    Name::fact("runs", "Worker started").with_alias("worker-started"),
    Name::fact("keeps", "Shard started").with_alias("shard-started"),
    Name::fact("begins", "Transaction started"),
    Name::fact("waits", "Waiting for a lock"),
    Name::fact("passes-by", "Lock ignored").with_alias("lock-ignored"),
    Name::fact("finishes", "Leftover lock rolled forward").with_alias("rolls-forward"),
    Name::fact("clears", "Leftover lock rolled back"),
    Name::fact("too-little", "Insufficient funds").with_alias("insufficient-funds"),
    Name::fact("done", "Transaction committed"),
    Name::fact("anew", "Attempt aborted").with_alias("attempt-aborted"),
    Name::fact("locks", "Account prewritten"),
    Name::fact("commits", "Write committed"),
    Name::fact("rolls-back", "Write rolled back"),
    Name::fact("refuses", "Commit rejected"),
    Name::field("last", "Last timestamp"),
    Name::field("bound", "Timestamp limit on disk"),
    Name::field("life", "Incarnation").with_alias("incarnation"),
    Name::field("locked", "Locked accounts"),
    Name::message("request", "client request"),
    Name::message("back", "restart notice").with_alias("restarted"),
    Name::message("begin", "start timestamp request").with_alias("get-start-ts"),
    Name::message("began", "start timestamp").with_alias("start-ts"),
    Name::message("end", "commit timestamp request").with_alias("get-commit-ts"),
    Name::message("ended", "commit timestamp").with_alias("commit-ts"),
    Name::message("read", "read request"),
    Name::message("found", "read result").with_alias("read-result"),
    Name::message("busy", "lock conflict response"),
    Name::message("lock", "prewrite").with_alias("prewrite"),
    Name::message("locked", "prewrite response").with_alias("prewrite-result"),
    Name::message("commit", "commit request"),
    Name::message("committed", "commit response"),
    Name::message("ask", "transaction status request").with_alias("check-status"),
    Name::message("told", "transaction status").with_alias("status"),
    Name::message("settle", "lock resolution request").with_alias("resolve-lock"),
    Name::role("oracle", "timestamp oracle"),
    Name::role("worker", "worker"),
    Name::role("shard", "shard"),
    Name::state_panel("Transactions", "Transactions"),
    Name::timer("again", "resend").with_alias("resend"),
    // The columns and cells of the Transactions view.
    Name::reworded("did", "operation"),
    Name::reworded("from", "start"),
    Name::reworded("to", "commit"),
    Name::reworded("{}: no", "{} (declined)"),
    // The curves of figures.
    Name::reworded("one after the other", "sequential"),
    Name::reworded("all at once", "parallel"),
];
