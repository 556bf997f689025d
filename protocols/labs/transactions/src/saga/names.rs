//! Titles and aliases for the IDs of this lab.

use sim::names::Name;

use crate::bank::names::{
    ACCOUNT_FIELD_NAMES, BANK_DISPLAY_NAMES, BANK_RESPONSE_DISPLAY_TEXTS, TRANSACTION_DISPLAY_NAMES,
};
use crate::names::{concat_name_tables, field_names_from_ids, total_name_count};

pub(super) const DISPLAY_NAMES: &[Name] =
    &concat_name_tables::<{ total_name_count(DISPLAY_NAME_TABLES) }>(DISPLAY_NAME_TABLES);

const DISPLAY_NAME_TABLES: &[&[Name]] = &[
    LAB_DISPLAY_NAMES,
    TRANSACTION_DISPLAY_NAMES,
    BANK_DISPLAY_NAMES,
    ACCOUNT_FIELD_NAMES,
    THEATRE_SHOW_FIELD_NAMES,
    BANK_RESPONSE_DISPLAY_TEXTS,
    ORDER_LABELS,
];

/// Rewords a purchase for display on the timeline. For the show "jazz" and the account "rent", "jazz from rent" becomes "jazz
/// seat (rent account)".
const ORDER_LABELS: &[Name] = &[Name::reworded("{} from {}", "{} seat ({} account)")];

const THEATRE_SHOW_FIELD_NAMES: &[Name] = &field_names_from_ids(super::order::THEATRE_SHOW_NAMES);

const LAB_DISPLAY_NAMES: &[Name] = &[
    Name::setting("shows", "Shows"),
    Name::setting("seats", "Seats per show"),
    Name::setting("price", "Seat price"),
    Name::setting("patience", "Saga deadline").with_alias("saga_deadline"),
    Name::setting("resend", "Outbox resend interval").with_alias("resend_interval"),
    Name::pothole("no_keys", "With idempotency keys", "Without idempotency keys")
        .with_alias("no_idempotency_keys"),
    Name::pothole("undo_without_key", "Idempotent compensation", "Non-idempotent compensation")
        .with_alias("compensate_without_key"),
    Name::pothole("undo_once", "With compensation retries", "Without compensation retries")
        .with_alias("no_compensation_retry"),
    Name::pothole("forgets_undo", "Early compensation recorded", "Early compensation forgotten")
        .with_alias("forgets_compensation"),
    Name::pothole("outbox_apart", "With an outbox", "Without an outbox").with_alias("dual_write"),
    Name::guarantee("conservation", "Conservation of money and seats", "Total money or seats changed"),
    Name::guarantee("a step happens once", "Idempotence", "Step applied twice").with_alias("idempotence"),
    Name::guarantee("every order ends", "Termination", "Order never finished").with_alias("termination"),
    Name::coverage("an order is done", "An order completes").with_alias("order-completed"),
    Name::coverage("an order is undone", "An order is compensated").with_alias("order-compensated"),
    Name::coverage("an order is cancelled", "An order misses its deadline").with_alias("order-cancelled"),
    Name::coverage("an undoing overtakes its step", "A compensation overtakes its step")
        .with_alias("early-compensation"),
    Name::coverage("a step is known by its key", "A duplicate step is detected").with_alias("duplicate-step"),
    Name::coverage("a request is known by its number", "A duplicate request is detected")
        .with_alias("duplicate-request"),
    Name::coverage("an order survives a crash", "An open order survives a crash"),
    Name::coverage("a show is sold out", "A show sells out"),
    Name::coverage("an audit misses money", "An audit misses money in transit"),
    Name::measure("open_longest", "Longest order duration").with_alias("order_time_max"),
    Name::measure("undone", "Rolled-back orders").with_alias("rolled_back"),
    Name::measure("messages", "Messages per order"),
    Name::measure("forced", "Forced writes per order").with_alias("forced_writes"),
    Name::fact("orchestrates", "Orchestrator started").with_alias("orchestrator-started"),
    Name::fact("begun", "Order accepted"),
    Name::fact("goes", "Step requested").with_alias("step-requested"),
    Name::fact("cancelled", "Order cancelled"),
    Name::fact("done", "Order completed"),
    Name::fact("undone", "Order rolled back").with_alias("rolled-back"),
    Name::fact("did", "Step applied").with_alias("applied"),
    Name::fact("refused", "Step rejected"),
    Name::fact("nothing", "Nothing to compensate").with_alias("empty-compensation"),
    Name::fact("known", "Duplicate step skipped").with_alias("duplicate"),
    Name::fact("audited", "Audit completed"),
    Name::fact("orders", "Open orders"),
    Name::field("open", "Open orders"),
    Name::field("at", "Current step of each order").with_alias("steps"),
    Name::field("undoing", "Orders being compensated").with_alias("compensating"),
    Name::field("keys", "Idempotency keys"),
    Name::field("outbox", "Outbox"),
    Name::message("buy", "order request"),
    Name::message("charge", "charge request"),
    Name::message("refund", "refund request"),
    Name::message("book", "booking request"),
    Name::message("unbook", "seat release request"),
    Name::message("pay", "payment request"),
    Name::message("done", "success response"),
    Name::message("refused", "rejection").with_alias("rejected"),
    Name::message("got", "acknowledgement").with_alias("ack"),
    Name::message("look", "balance request").with_alias("read-balances"),
    Name::message("seen", "balance response").with_alias("balances"),
    Name::role("orchestrator", "orchestrator"),
    Name::state_panel("Orders", "Orders"),
    Name::state_panel("Accounts and seats", "Accounts and seats"),
    Name::state_panel("All money, all seats", "Totals"),
    Name::timer("relay", "outbox resend"),
    Name::timer("patience", "saga deadline").with_alias("saga-deadline"),
    Name::command(
        "buy",
        "Buy a seat",
        "{who} orders a seat at the “{1}” show, paid from account “{3}” | {who} orders a seat at the “{1}” show, paid from account “{2}”",
    ),
    // Log records, then the cells of the Orders view.
    Name::reworded("no charge {}", "reject charge {}"),
    Name::reworded("no book {}", "reject book {}"),
    Name::reworded("no pay {}", "reject pay {}"),
    Name::reworded("asked for", "requested"),
    Name::reworded("must not be", "cancelled"),
    Name::reworded("undone", "compensated"),
    Name::reworded("undone, {} times", "compensated {} times"),
    Name::reworded("undone {} times{}", "compensated {} times{}"),
];
