//! Names shared by the labs that run the key-value store.

/// A lab's table of names, followed by the names for the store, its clients and its measures.
macro_rules! with_store_names {
    ($($own:expr),* $(,)?) => {
        &[
            $($own,)*
            Name::setting("keys", "Keys"),
            Name::setting("cas_share", "Share of compare-and-sets"),
            Name::coverage("duplicate-detected", "A duplicate request is detected"),
            Name::coverage("client-gives-up", "A client gives up"),
            Name::measure("availability", "Availability").success_rate(),
            Name::measure("messages", "Messages per operation"),
            Name::fact("request-sent", "Request sent"),
            Name::fact("retried", "Request retried"),
            Name::fact("response-received", "Response received"),
            Name::fact("gave-up", "Client gave up"),
            Name::field("values", "Stored values"),
            Name::message("get", "read request"),
            Name::message("put", "write request"),
            Name::message("cas", "compare-and-set request"),
            Name::message("append-request", "append request"),
            Name::message("reply", "response"),
            Name::command("put", "Write", "{who} writes {1}"),
            Name::command("get", "Read", "{who} reads the key “{1}” | {who} reads the list"),
            Name::command("cas", "Compare and set", "{who} tries to change the key “{1}” from {2} to {3} | {who} sends the compare-and-set {1}"),
            Name::command("append", "Append", "{who} sends the append request {1}"),
        ]
    };
}

pub(crate) use with_store_names;
