//! The titles of the IDs of this lab.

use sim::names::Name;

pub(super) const DISPLAY_NAMES: &[Name] = &[
    // Settings
    Name::setting("script", "Script"),
    Name::choice("script=locks", "Row locks"),
    Name::choice("script=lost-update", "Lost update"),
    Name::choice("script=read-skew", "Read skew"),
    Name::choice("script=double-booking", "Double booking"),
    Name::choice("script=write-skew", "Write skew"),
    Name::choice("script=deadlock", "Deadlock"),
    Name::choice("script=blank", "Only a table"),
    Name::setting("level", "Isolation level"),
    Name::choice("level=read-committed", "Read committed"),
    Name::choice("level=repeatable-read", "Repeatable read"),
    Name::choice("level=serializable", "Serializable"),
    Name::setting("interleaving", "Interleaving"),
    Name::setting("clients", "Connections"),
    Name::switch("load", "Play the script", "One statement at a time", "Playing the script"),
    Name::setting("statement_interval", "Time between statements"),
    Name::setting("connection_timeout", "Connection timeout"),
    // Potholes
    Name::pothole("dirty_reads", "Reads from a snapshot", "Reads uncommitted data"),
    Name::pothole("skip_recheck", "With the recheck", "Without the recheck"),
    Name::pothole("ignore_for_update", "FOR UPDATE locks rows", "FOR UPDATE is ignored"),
    // Guarantees
    Name::guarantee("no-dirty-reads", "No dirty reads", "Dirty read"),
    Name::guarantee("cursor-stability", "Cursor stability", "Update lost despite a row lock"),
    Name::guarantee("no-lost-updates", "No lost updates", "Lost update"),
    Name::guarantee("repeatable-reads", "Repeatable reads", "Non-repeatable read"),
    Name::guarantee("no-read-skew", "No read skew", "Read skew"),
    Name::guarantee("no-phantoms", "No phantoms", "Phantom"),
    Name::guarantee("no-write-skew", "No write skew", "Write skew"),
    Name::guarantee("serial-order", "Serializability", "Not serializable"),
    Name::guarantee("script-invariant", "The script's invariant", "The invariant is false"),
    // Coverage goals
    Name::coverage("statement-completes", "A statement completes"),
    Name::coverage("statement-waits", "A statement waits"),
    Name::coverage("transaction-abandoned", "A transaction is abandoned"),
    // Measures
    Name::measure("statements", "Successful statements"),
    Name::measure("waits", "Statements that waited"),
    Name::measure("anomalies", "Kinds of anomaly"),
    Name::measure("errors", "Errors"),
    // Facts
    Name::fact("sends", "Statement sent"),
    Name::fact("takes-snapshot", "Snapshot taken"),
    Name::fact("waits", "Statement waits"),
    Name::fact("responds", "Response sent"),
    Name::fact("receives", "Result received"),
    Name::fact("receives-error", "Error received"),
    Name::fact("loses-connection", "Connection lost"),
    Name::fact("rolls-back", "Transaction abandoned"),
    Name::fact("finishes", "Script finished"),
    Name::fact("script-fails", "Error in the script"),
    // Fields
    Name::field("rows", "Committed rows"),
    Name::field("versions", "Row versions"),
    Name::field("open", "Open transactions"),
    Name::field("statement", "Outstanding statement"),
    Name::field("variables", "Variables"),
    // Messages
    Name::message("statement", "statement"),
    Name::message("response", "response"),
    Name::message("keepalive", "keepalive"),
    Name::message("still-waiting", "keepalive response"),
    Name::message("close", "notice of closing"),
    // Roles, timers and commands
    Name::role("database", "database"),
    Name::timer("turn", "next-statement"),
    Name::timer("keepalive", "keepalive"),
    Name::timer("silence", "idle-connection"),
    Name::command("next", "Next statement", "{who} sends its next statement"),
    Name::command("sql", "Send SQL", "{who} sends “{rest}”"),
    Name::command("disconnect", "Crash the connection", "{who}'s connection crashes"),
];
