//! The titles of this lab's IDs.

use sim::names::Name;

pub(super) const DISPLAY_NAMES: &[Name] = &[
    // Settings
    Name::setting("nodes", "Devices"),
    Name::setting("sync_interval", "Sync interval"),
    Name::setting("tombstone_ttl", "Tombstone lifetime")
        .with_real_world_equivalent("Cassandra: gc_grace_seconds"),
    // Potholes
    Name::pothole("newest_file_wins", "With CRDT merging", "Newest file wins"),
    Name::pothole("winner_by_wall_clock", "With Lamport timestamps", "With wall-clock timestamps"),
    Name::pothole("insert_newest_first", "With Fugue ordering", "With RGA ordering"),
    Name::pothole("expire_tombstones", "Tombstones kept until delivered", "Tombstones expire by age"),
    Name::pothole("send_before_durable", "Send after fsync", "Send before fsync"),
    Name::pothole("no_causal_delivery", "With causal delivery", "Without causal delivery"),
    Name::pothole("send_once", "With retransmission", "Without retransmission"),
    // Guarantees
    Name::guarantee("convergent", "Strong eventual consistency", "Replicas diverged"),
    Name::guarantee("causal", "Causal delivery", "Change applied out of causal order"),
    Name::guarantee("no-lost-edits", "No lost edits", "Lost edit"),
    Name::guarantee("causal-overwrites", "Overwrites respect causality", "Overwritten value still shown"),
    Name::guarantee("non-interleaving", "Non-interleaving", "Concurrent insertions interleaved"),
    Name::guarantee("no-resurrection", "No resurrection", "Deleted item reappeared"),
    Name::guarantee("eventual-delivery", "Eventual delivery", "Change never delivered"),
    // Coverage goals
    Name::coverage("two-devices-edit-concurrently", "Two devices edit concurrently"),
    Name::coverage("change-waits-for-dependencies", "A change waits for its dependencies"),
    Name::coverage("tag-survives-concurrent-removal", "A tag survives a concurrent removal"),
    Name::coverage("tombstone-garbage-collected", "A tombstone is garbage-collected"),
    Name::coverage("duplicate-request-detected", "A duplicate request is detected"),
    Name::coverage("client-gives-up", "A client gives up"),
    // Measures
    Name::measure("propagation_delay", "Propagation delay"),
    Name::measure("buffered", "Buffered changes"),
    // Facts
    Name::fact("applied", "Change applied"),
    Name::fact("buffered", "Change buffered"),
    Name::fact("copied", "Full document received"),
    Name::fact("collected", "Tombstones collected"),
    Name::fact("duplicate-detected", "Duplicate detected"),
    Name::fact("request-sent", "Request sent"),
    Name::fact("retried", "Request retried"),
    Name::fact("response-received", "Response received"),
    Name::fact("gave-up", "Request abandoned"),
    // Fields
    Name::field("list", "List"),
    Name::field("counter", "Counter"),
    Name::field("entries", "Counter's entries"),
    Name::field("tags", "Tags"),
    Name::field("changes", "Changes applied"),
    Name::field("unshared", "Unshared changes"),
    Name::field("waiting", "Buffered changes"),
    Name::field("tombstones", "Tombstones"),
    // Messages
    Name::message("read", "read request"),
    Name::message("add", "add request"),
    Name::message("delete", "delete request"),
    Name::message("put", "write request"),
    Name::message("tag", "tag request"),
    Name::message("untag", "untag request"),
    Name::message("count", "increment request"),
    Name::message("reply", "response"),
    Name::message("changes", "batch of changes"),
    Name::message("version-vector", "version vector"),
    Name::message("file", "full document"),
    // Roles
    Name::role("device", "device"),
    // Views
    Name::state_panel("Lists", "Lists"),
    Name::state_panel("Tags, count, values", "Other data"),
    // Timers
    Name::timer("sync", "sync"),
    // Commands
    Name::command(
        "add",
        "Add an item",
        "{who} adds {1} to the list {2} {3} | {who} adds {1} at the {2} of the list | {who} adds {1} to the list",
    ),
    Name::command("delete", "Delete an item", "{who} deletes {1} from the list"),
    Name::command("read", "Read", "{who} reads the list"),
    Name::command("put", "Set a value", "{who} sets {1}"),
    Name::command("tag", "Add a tag", "{who} adds the tag “{1}”"),
    Name::command("untag", "Remove a tag", "{who} removes the tag “{1}”"),
    Name::command("count", "Increment", "{who} increments the counter by {1} | {who} increments the counter"),
];
