//! The titles of the IDs of this lab.

use sim::names::Name;

pub(super) const DISPLAY_NAMES: &[Name] = &[
    // Settings
    Name::setting("opening_balance", "Opening balance"),
    Name::setting("retransmit_timeout", "Retransmission timeout"),
    Name::setting("snapshots", "Share of snapshot requests"),
    // Potholes
    Name::pothole("no_markers", "With markers", "Without markers"),
    Name::pothole("ignore_channels", "With channel state", "Without channel state"),
    Name::pothole("late_markers", "Markers sent at once", "Markers sent late"),
    Name::pothole("non_fifo", "FIFO channels", "Non-FIFO channels"),
    // Guarantees
    Name::guarantee("consistent-cut", "Consistent cut", "Inconsistent snapshot"),
    Name::guarantee("conservation", "Conservation of money", "Snapshot has the wrong total"),
    // Coverage goals
    Name::coverage("snapshot-completes", "A snapshot completes"),
    Name::coverage("money-in-flight", "Money is in flight"),
    Name::coverage("two-snapshots-overlap", "Two snapshots overlap"),
    Name::coverage("recorded-state-never-existed", "A snapshot differs from every instantaneous state"),
    Name::coverage("message-arrives-out-of-order", "A message arrives out of order"),
    Name::coverage("transfer-declined", "A transfer is declined"),
    Name::coverage("duplicate-request-detected", "A duplicate request is detected"),
    Name::coverage("client-gives-up", "A client gives up"),
    // Measures
    Name::measure("snapshots", "Completed snapshots"),
    Name::measure("snapshot_time", "Mean snapshot duration"),
    Name::measure("in_flight", "Money in flight"),
    Name::measure("markers", "Markers per snapshot"),
    // Facts
    Name::fact("opens", "Account opened"),
    Name::fact("paid", "Money sent"),
    Name::fact("received", "Money received"),
    Name::fact("insufficient-funds", "Insufficient funds"),
    Name::fact("begins", "Snapshot started"),
    Name::fact("records", "Local state recorded"),
    Name::fact("channel-recorded", "Channel state recorded"),
    Name::fact("taken", "Snapshot completed"),
    Name::fact("out-of-order", "Out-of-order message"),
    Name::fact("duplicate", "Duplicate request"),
    Name::fact("request-sent", "Request sent"),
    Name::fact("retried", "Request retried"),
    Name::fact("response-received", "Response received"),
    Name::fact("gave-up", "Client gave up"),
    // Fields
    Name::field("balance", "Balance"),
    Name::field("unacknowledged", "Money sent but not acknowledged"),
    Name::field("recorded", "Recorded state"),
    Name::field("parts", "Local states collected"),
    Name::field("total", "Total in latest snapshot"),
    Name::field("in-flight", "In flight in latest snapshot"),
    // Messages
    Name::message("money", "transfer"),
    Name::message("marker", "marker"),
    Name::message("get-balance", "balance query"),
    Name::message("local-state", "local state report"),
    Name::message("ack", "acknowledgement"),
    Name::message("send", "transfer request"),
    Name::message("snapshot", "snapshot request"),
    Name::message("reply", "response"),
    // Roles and views
    Name::role("branch", "bank branch"),
    Name::role("recording", "node recording a snapshot"),
    Name::state_panel("Accounts, and snapshots of them", "Balances"),
    Name::state_panel("All money", "Total money"),
    // Timers and commands
    Name::timer("resend", "retransmission"),
    Name::timer("late", "late-marker"),
    Name::command(
        "send",
        "Transfer",
        "{who} requests a transfer of {1} from {3} to {5} | {who} requests a transfer of {1} from {3} | {who} requests a transfer of {rest}",
    ),
    Name::command(
        "snapshot",
        "Take a snapshot",
        "{who} requests a snapshot {rest} | {who} requests a snapshot",
    ),
    Name::command("sample", "Move the cut here", "the cut through {who} is moved to this moment"),
];
