//! Display titles and aliases for the IDs of this lab.

use sim::names::Name;

pub(super) const DISPLAY_NAMES: &[Name] = &[
    // Settings
    Name::setting("opening", "Opening balance").with_alias("opening_balance"),
    Name::setting("resend", "Retransmission timeout").with_alias("retransmit_timeout"),
    Name::setting("snapshots", "Share of snapshot requests"),
    // Potholes
    Name::pothole("just_ask", "With markers", "Without markers").with_alias("no_markers"),
    Name::pothole("forget_channels", "With channel state", "Without channel state")
        .with_alias("ignore_channels"),
    Name::pothole("late_markers", "Markers sent at once", "Markers sent late"),
    Name::pothole("unordered", "FIFO channels", "Non-FIFO channels").with_alias("non_fifo"),
    // Guarantees
    Name::guarantee("consistent-cut", "Consistent cut", "Inconsistent snapshot"),
    Name::guarantee("conservation", "Conservation of money", "Snapshot has the wrong total"),
    // Coverage goals
    Name::coverage("a snapshot is taken", "A snapshot completes").with_alias("snapshot-completes"),
    Name::coverage("money is on its way", "Money is in flight").with_alias("money-in-flight"),
    Name::coverage("two snapshots at once", "Two snapshots overlap").with_alias("two-snapshots-overlap"),
    Name::coverage("the recorded state never was", "A snapshot differs from every instantaneous state")
        .with_alias("recorded-state-never-existed"),
    Name::coverage("a message is taken late", "A message arrives out of order")
        .with_alias("message-arrives-out-of-order"),
    Name::coverage("there is too little to send", "A transfer is declined").with_alias("transfer-declined"),
    Name::coverage("a request is known by its number", "A duplicate request is detected")
        .with_alias("duplicate-request-detected"),
    Name::coverage("a client gives up", "A client gives up"),
    // Measures
    Name::measure("snapshots", "Completed snapshots"),
    Name::measure("snapshot_time", "Mean snapshot duration"),
    Name::measure("on_its_way", "Money in flight").with_alias("in_flight"),
    Name::measure("markers", "Markers per snapshot"),
    // Facts
    Name::fact("opens", "Account opened"),
    Name::fact("paid", "Money sent"),
    Name::fact("got", "Money received").with_alias("received"),
    Name::fact("short", "Insufficient funds").with_alias("insufficient-funds"),
    Name::fact("begins", "Snapshot started"),
    Name::fact("records", "Local state recorded"),
    Name::fact("closes", "Channel state recorded").with_alias("channel-recorded"),
    Name::fact("taken", "Snapshot completed"),
    Name::fact("waited", "Out-of-order message").with_alias("out-of-order"),
    Name::fact("recognised", "Duplicate request").with_alias("duplicate"),
    Name::fact("asked", "Request sent"),
    Name::fact("retried", "Request retried"),
    Name::fact("answered", "Response received"),
    Name::fact("gave-up", "Client gave up"),
    // Fields
    Name::field("account", "Balance").with_alias("balance"),
    Name::field("unknown", "Money sent but not acknowledged").with_alias("unacknowledged"),
    Name::field("recorded", "Recorded state"),
    Name::field("parts", "Local states collected"),
    Name::field("total", "Total in latest snapshot"),
    Name::field("way", "In flight in latest snapshot").with_alias("in-flight"),
    // Messages
    Name::message("money", "transfer"),
    Name::message("marker", "marker"),
    Name::message("look", "balance query").with_alias("get-balance"),
    Name::message("part", "local state report").with_alias("local-state"),
    Name::message("arrived", "acknowledgement").with_alias("ack"),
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
    // Released wording that is hashed, is an ID or can be matched by goals
    Name::reworded("{} in all", "total {}"),
    Name::reworded("too little", "insufficient funds"),
    Name::reworded("{}: {} and {} on their way", "snapshot {1}: balance {2}, with {3} in flight"),
    Name::reworded("on its way", "in flight"),
    Name::reworded("refused or given up", "rejected or abandoned"),
];
