//! The titles of the IDs of this lab.

use sim::names::Name;

use crate::bank::names::{ACCOUNT_FIELD_NAMES, BANK_DISPLAY_NAMES, TRANSACTION_DISPLAY_NAMES};
use crate::names::{concat_name_tables, field_names_from_ids, total_name_count};

pub(super) const DISPLAY_NAMES: &[Name] =
    &concat_name_tables::<{ total_name_count(DISPLAY_NAME_TABLES) }>(DISPLAY_NAME_TABLES);

const DISPLAY_NAME_TABLES: &[&[Name]] = &[
    LAB_DISPLAY_NAMES,
    TRANSACTION_DISPLAY_NAMES,
    BANK_DISPLAY_NAMES,
    ACCOUNT_FIELD_NAMES,
    THEATRE_SHOW_FIELD_NAMES,
];

const THEATRE_SHOW_FIELD_NAMES: &[Name] = &field_names_from_ids(super::order::THEATRE_SHOW_NAMES);

const LAB_DISPLAY_NAMES: &[Name] = &[
    Name::setting("shows", "Shows"),
    Name::setting("seats", "Seats per show"),
    Name::setting("price", "Seat price"),
    Name::setting("saga_deadline", "Saga deadline"),
    Name::setting("resend_interval", "Outbox resend interval"),
    Name::pothole("no_idempotency_keys", "With idempotency keys", "Without idempotency keys"),
    Name::pothole("compensate_without_key", "Idempotent compensation", "Non-idempotent compensation"),
    Name::pothole("no_compensation_retry", "With compensation retries", "Without compensation retries"),
    Name::pothole("forgets_compensation", "Early compensation recorded", "Early compensation forgotten"),
    Name::pothole("dual_write", "With an outbox", "Without an outbox"),
    Name::guarantee("conservation", "Conservation of money and seats", "Total money or seats changed"),
    Name::guarantee("idempotence", "Idempotence", "Step applied twice"),
    Name::guarantee("termination", "Termination", "Order never finished"),
    Name::coverage("order-completed", "An order completes"),
    Name::coverage("order-compensated", "An order is compensated"),
    Name::coverage("order-cancelled", "An order misses its deadline"),
    Name::coverage("early-compensation", "A compensation overtakes its step"),
    Name::coverage("duplicate-step", "A duplicate step is detected"),
    Name::coverage("duplicate-request", "A duplicate request is detected"),
    Name::coverage("open-order-survives-crash", "An open order survives a crash"),
    Name::coverage("show-sells-out", "A show sells out"),
    Name::coverage("audit-misses-money-in-transit", "An audit misses money in transit"),
    Name::measure("order_time_max", "Longest order duration"),
    Name::measure("rolled_back", "Rolled-back orders"),
    Name::measure("messages", "Messages per order"),
    Name::measure("forced_writes", "Forced writes per order"),
    Name::fact("orchestrator-started", "Orchestrator started"),
    Name::fact("begun", "Order accepted"),
    Name::fact("step-requested", "Step requested"),
    Name::fact("cancelled", "Order cancelled"),
    Name::fact("done", "Order completed"),
    Name::fact("rolled-back", "Order rolled back"),
    Name::fact("applied", "Step applied"),
    Name::fact("refused", "Step rejected"),
    Name::fact("empty-compensation", "Nothing to compensate"),
    Name::fact("duplicate", "Duplicate step skipped"),
    Name::fact("audited", "Audit completed"),
    Name::fact("orders", "Open orders"),
    Name::field("open", "Open orders"),
    Name::field("steps", "Current step of each order"),
    Name::field("compensating", "Orders being compensated"),
    Name::field("keys", "Idempotency keys"),
    Name::field("outbox", "Outbox"),
    Name::message("buy", "order request"),
    Name::message("charge", "charge request"),
    Name::message("refund", "refund request"),
    Name::message("book", "booking request"),
    Name::message("unbook", "seat release request"),
    Name::message("pay", "payment request"),
    Name::message("done", "success response"),
    Name::message("rejected", "rejection"),
    Name::message("ack", "acknowledgement"),
    Name::message("read-balances", "balance request"),
    Name::message("balances", "balance response"),
    Name::role("orchestrator", "orchestrator"),
    Name::state_panel("Orders", "Orders"),
    Name::state_panel("Accounts and seats", "Accounts and seats"),
    Name::state_panel("All money, all seats", "Totals"),
    Name::timer("relay", "outbox resend"),
    Name::timer("saga-deadline", "saga deadline"),
    Name::command(
        "buy",
        "Buy a seat",
        "{who} orders a seat at the “{1}” show, paid from account “{3}” | {who} orders a seat at the “{1}” show, paid from account “{2}”",
    ),
];
