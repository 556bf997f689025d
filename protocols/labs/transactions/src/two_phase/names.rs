//! Titles and aliases for the IDs of this lab.

use sim::names::Name;

use crate::bank::names::{
    ACCOUNT_FIELD_NAMES, BANK_DISPLAY_NAMES, BANK_RESPONSE_DISPLAY_TEXTS, TRANSACTION_DISPLAY_NAMES,
    TRANSFER_LABEL_DISPLAY_TEXTS, TRANSFER_SENTENCE_TEMPLATE,
};
use crate::names::{concat_name_tables, total_name_count};

pub(super) const DISPLAY_NAMES: &[Name] =
    &concat_name_tables::<{ total_name_count(DISPLAY_NAME_TABLES) }>(DISPLAY_NAME_TABLES);

const DISPLAY_NAME_TABLES: &[&[Name]] = &[
    LAB_DISPLAY_NAMES,
    TRANSACTION_ID_REWORDINGS,
    TRANSACTION_DISPLAY_NAMES,
    BANK_DISPLAY_NAMES,
    ACCOUNT_FIELD_NAMES,
    BANK_RESPONSE_DISPLAY_TEXTS,
    TRANSFER_LABEL_DISPLAY_TEXTS,
];

const LAB_DISPLAY_NAMES: &[Name] = &[
    Name::setting("coordinators", "Coordinators"),
    Name::setting("decide", "Coordinator timeout").with_alias("vote_timeout"),
    Name::setting("ask", "Inquiry interval").with_alias("inquiry_interval"),
    Name::setting("idle", "Idle transaction timeout")
        .with_alias("idle_timeout")
        .with_real_world_equivalent("PostgreSQL: idle_in_transaction_session_timeout"),
    Name::setting("resend", "COMMIT resend interval").with_alias("resend_interval"),
    Name::switch(
        "cooperative",
        "Cooperative termination",
        "Without cooperative termination",
        "With cooperative termination",
    ),
    Name::setting("deadlocks", "Deadlock handling"),
    Name::choice("deadlocks=wait-die", "Wait-die"),
    Name::choice("deadlocks=time-out", "Timeout").with_alias("timeout"),
    Name::setting("amount", "Maximum transfer amount").with_alias("max_amount"),
    Name::pothole("vote_before_durable", "Voting after fsync", "Voting before fsync"),
    Name::pothole("abort_in_doubt", "Waiting while in doubt", "Aborting while in doubt"),
    Name::pothole("tell_before_logging", "Commit logged first", "Commit announced first")
        .with_alias("announce_before_logging"),
    Name::pothole("presume_while_deciding", "Inquiries wait for the decision", "Presuming abort too early"),
    Name::pothole("forget_before_acks", "Commit kept until all ACKs", "Commit forgotten too early"),
    Name::pothole("ack_before_durable", "Acknowledging after fsync", "Acknowledging before fsync"),
    Name::pothole("unlock_at_vote", "Locks held until the decision", "Locks released when voting"),
    Name::pothole("audit_without_locks", "Audits with locks", "Audits without locks"),
    Name::pothole("commit_in_doubt", "Committing only when told", "Committing while in doubt"),
    Name::pothole("commit_without_record", "COMMIT needs a record", "COMMIT without a record"),
    Name::pothole("silent_after_restart", "Answering after a restart", "Silent after a restart"),
    Name::guarantee("conservation", "Conservation of money", "Total balance changed"),
    Name::guarantee("strict-serializable", "Strict serializability", "Inconsistent audit"),
    Name::guarantee("a yes is kept", "Binding votes", "Yes vote was not honoured")
        .with_alias("binding-votes"),
    Name::guarantee("an ok is kept", "Durability", "Acknowledged transfer was lost").with_alias("durability"),
    Name::guarantee("locks are held by the living", "No orphaned locks", "Orphaned lock")
        .with_alias("no-orphaned-locks"),
    Name::guarantee("doubt ends", "Termination", "Participant stuck in doubt").with_alias("termination"),
    Name::coverage(
        "a coordinator goes between the votes and the decision",
        "A coordinator crashes before deciding",
    )
    .with_alias("crash-before-decision"),
    Name::coverage("a request waits for an account in doubt", "An in-doubt transaction blocks another")
        .with_alias("blocking"),
    Name::coverage("doubt survives a crash", "A participant restarts in doubt")
        .with_alias("in-doubt-recovery"),
    Name::coverage("a decision survives a crash", "A commit decision survives a crash")
        .with_alias("decision-recovery"),
    Name::coverage("an abort is presumed", "A coordinator presumes abort").with_alias("presumed-abort"),
    Name::coverage("a shard hears the outcome from another", "A participant learns the outcome from a peer")
        .with_alias("cooperative-termination"),
    Name::coverage("a transaction dies", "Wait-die aborts a transaction").with_alias("wait-die-abort"),
    Name::coverage("a transaction waits", "A transaction waits for a lock").with_alias("lock-wait"),
    Name::coverage("a shard votes no", "A participant votes no").with_alias("vote-no"),
    Name::coverage("a retry is recognised", "A retry is recognised"),
    Name::coverage("an audit succeeds", "An audit succeeds"),
    Name::measure("doubt_longest", "Longest time in doubt").with_alias("in_doubt_max"),
    Name::measure("doubt", "Total time in doubt").with_alias("in_doubt_total"),
    Name::measure("messages", "Messages per commit"),
    Name::measure("forced", "Forced writes per commit").with_alias("forced_writes"),
    Name::fact("coordinates", "Coordinator started").with_alias("coordinator-started"),
    Name::fact("begun", "Transaction started"),
    Name::fact("worked", "Transaction executed").with_alias("executed"),
    Name::fact("waits", "Waiting for a lock"),
    Name::fact("died", "Aborted by wait-die"),
    Name::fact("asks", "PREPARE sent").with_alias("prepare-sent"),
    Name::fact("voted", "Voted no or read-only"),
    Name::fact("prepared", "Prepared and voted yes"),
    Name::fact("decided", "Outcome decided"),
    Name::fact("logged", "Commit record durable"),
    Name::fact("read", "Audit completed"),
    Name::fact("committed", "Committed"),
    Name::fact("forgot", "Transaction forgotten"),
    Name::fact("recovered", "In doubt after recovery"),
    Name::fact("inquires", "Inquiry sent"),
    Name::fact("presumed", "Abort presumed"),
    Name::fact("helped", "Outcome shared with a peer"),
    Name::fact("held-up", "Blocked transactions").with_alias("blocked"),
    Name::field("life", "Incarnation").with_alias("incarnation"),
    Name::field("open", "Open transactions"),
    Name::field("undecided", "Undecided transactions"),
    Name::field("untold", "Unacknowledged commits").with_alias("unacknowledged"),
    Name::field("in_doubt", "Transactions in doubt"),
    Name::field("waiting", "Waiting for a lock"),
    Name::field("held", "Locked accounts").with_alias("locks"),
    Name::field("latest", "Latest logged state"),
    Name::field("forced", "Latest forced record"),
    Name::field("prepared", "Prepared transaction"),
    Name::message("transfer", "transfer request"),
    Name::message("work", "execution request").with_alias("execute"),
    Name::message("worked", "execution result").with_alias("executed"),
    Name::message("refused", "rejection").with_alias("rejected"),
    Name::message("prepare", "PREPARE message").with_paper_name("PREPARE"),
    Name::message("vote", "VOTE message").with_paper_name("VOTE"),
    Name::message("commit", "COMMIT message").with_paper_name("COMMIT"),
    Name::message("abort", "ABORT message").with_paper_name("ABORT"),
    Name::message("ack", "ACK message").with_paper_name("ACK"),
    Name::message("inquire", "INQUIRY message").with_paper_name("INQUIRY"),
    Name::role("coordinator", "coordinator"),
    Name::state_panel("Accounts", "Accounts"),
    Name::state_panel("All money", "Total money"),
    Name::timer("decide", "vote").with_alias("vote-timeout"),
    Name::timer("resend", "resend"),
    Name::timer("ask", "inquiry").with_alias("inquiry"),
    Name::timer("idle", "idle-transaction"),
    Name::command("transfer", "Transfer", TRANSFER_SENTENCE_TEMPLATE),
    Name::reworded("only read", "read-only"),
    Name::reworded("life {}", "incarnation {}"),
    // The curves of figures.
    Name::reworded("coordinator: records", "coordinator log records"),
    Name::reworded("of these forced", "coordinator forced writes"),
    Name::reworded("messages to the shard", "messages to the participant"),
    Name::reworded("shard: records", "participant log records"),
    Name::reworded("of those forced", "participant forced writes"),
    Name::reworded("never away", "no crash"),
    Name::reworded("away for {}", "coordinator down for {}"),
];

/// Lets a condition name a transaction as people see it (`T1`, `T1.4`) or as earlier releases did (`n1.1`, `n1.4`).
const TRANSACTION_ID_REWORDINGS: &[Name] = &[
    // The `prepared` field.
    Name::reworded("n{}.1: {}", "T{} ({})"),
    Name::reworded("n{}.{}: {}", "T{}.{} ({})"),
    // The `open` field. These cover lists with up to two transactions.
    Name::reworded("n{}.1 at work", "T{} executing"),
    Name::reworded("n{}.{} at work", "T{}.{} executing"),
    Name::reworded("n{}.1 votes are asked for", "T{} collecting votes"),
    Name::reworded("n{}.{} votes are asked for", "T{}.{} collecting votes"),
    Name::reworded("n{} at work; n{} at work", "T{} executing; T{} executing"),
    Name::reworded("n{} at work; n{} votes are asked for", "T{} executing; T{} collecting votes"),
    Name::reworded("n{} votes are asked for; n{} at work", "T{} collecting votes; T{} executing"),
    Name::reworded(
        "n{} votes are asked for; n{} votes are asked for",
        "T{} collecting votes; T{} collecting votes",
    ),
    Name::reworded("n{} by all; n{} at work", "T{} by all; T{} executing"),
    Name::reworded("n{} by all; n{} votes are asked for", "T{} by all; T{} collecting votes"),
    Name::reworded("n{}.1 {}; n{}.{}", "T{} {}; T{}.{}"),
    Name::reworded("n{}.{}; n{}.{}", "T{}.{}; T{}.{}"),
    Name::reworded("n{}.1 {}", "T{} {}"),
    // The `held` field, with up to two accounts.
    Name::reworded("{} by n{}.1, {} by n{}.1", "{} by T{}, {} by T{}"),
    Name::reworded("{} by n{}.{}, {} by n{}.{}", "{} by T{}.{}, {} by T{}.{}"),
    Name::reworded("{} by n{}.1", "{} by T{}"),
    Name::reworded("{} by n{}.{}", "{} by T{}.{}"),
    // Log records.
    Name::reworded("prepare n{}.1", "prepare T{}"),
    Name::reworded("prepare n{}.{}", "prepare T{}.{}"),
    Name::reworded("commit n{}.1", "commit T{}"),
    Name::reworded("commit n{}.{}", "commit T{}.{}"),
    Name::reworded("abort n{}.1", "abort T{}"),
    Name::reworded("abort n{}.{}", "abort T{}.{}"),
    Name::reworded("end n{}.1", "end T{}"),
    Name::reworded("end n{}.{}", "end T{}.{}"),
    // The ID alone, or at the start of a text.
    Name::reworded("n1.1", "T1"),
    Name::reworded("n1.{}", "T1.{}"),
    Name::reworded("n2.1", "T2"),
    Name::reworded("n2.{}", "T2.{}"),
    Name::reworded("n3.1", "T3"),
    Name::reworded("n3.{}", "T3.{}"),
    Name::reworded("n4.1", "T4"),
    Name::reworded("n4.{}", "T4.{}"),
];
