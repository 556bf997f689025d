//! The supported history file formats and their names on the command line.

use crate::names::names;

names! {
    /// A supported history file format.
    Format, "format",
    /// Jepsen's EDN history, as one map per line or one list of maps.
    Edn = "edn",
    /// Jepsen's history as JSON, as elle-cli reads it: one list of objects, or one object per line.
    Json = "json",
    /// The Potholes format, with one JSON object per line. See [`crate::write`].
    JsonLines = "lines",
    /// Jepsen's text logs, history.txt and jepsen.log, whose lines end in events like `3 :invoke :cas [1 2]`.
    JepsenTextLog = "etcd",
    /// Porcupine's key-value histories: one EDN map per line, with a `:key`.
    PorcupineEdn = "porcupine",
    /// Go `porcupine.Operation` values, marshalled as JSON or embedded in Porcupine's visualisation.
    PorcupineOperations = "operations",
    /// AWDIT's text format: `r KEY VALUE` and `w KEY VALUE`, with `---` after a transaction and `===` after a
    /// session.
    Awdit = "awdit",
    /// The text format of Plume and PolySI: `w(key,value,session,transaction)`.
    Plume = "plume",
    /// The JSON format of dbcop: a list of sessions, each a list of transactions.
    Dbcop = "dbcop",
    /// The text format of dbcop: transactions like `[x:=1 y==2]`, with `---` after a session.
    DbcopText = "dbcop-text",
    /// The binary format of dbcop and PolySI: `history.bincode`.
    DbcopBincode = "bincode",
}
