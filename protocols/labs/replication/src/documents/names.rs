//! Display titles and aliases for this lab's IDs.

use sim::names::Name;

pub(super) const DISPLAY_NAMES: &[Name] = &[
    // Settings
    Name::setting("nodes", "Devices"),
    Name::setting("beat", "Sync interval").with_alias("sync_interval"),
    Name::setting("forget_after", "Tombstone lifetime")
        .with_alias("tombstone_ttl")
        .with_real_world_equivalent("Cassandra: gc_grace_seconds"),
    // Potholes
    Name::pothole("newest_file_wins", "With CRDT merging", "Newest file wins"),
    Name::pothole("winner_by_wall_clock", "With Lamport timestamps", "With wall-clock timestamps"),
    Name::pothole("insert_newest_first", "With Fugue ordering", "With RGA ordering"),
    Name::pothole("forget_deletes_by_age", "Tombstones kept until delivered", "Tombstones expire by age")
        .with_alias("expire_tombstones"),
    Name::pothole("send_before_durable", "Send after fsync", "Send before fsync"),
    Name::pothole("apply_at_once", "With causal delivery", "Without causal delivery")
        .with_alias("no_causal_delivery"),
    Name::pothole("send_once", "With retransmission", "Without retransmission"),
    // Guarantees
    Name::guarantee("convergent", "Strong eventual consistency", "Replicas diverged"),
    Name::guarantee("causal", "Causal delivery", "Change applied out of causal order"),
    Name::guarantee("nothing is lost", "No lost edits", "Lost edit").with_alias("no-lost-edits"),
    Name::guarantee("later beats earlier", "Overwrites respect causality", "Overwritten value still shown")
        .with_alias("causal-overwrites"),
    Name::guarantee("words stay whole", "Non-interleaving", "Concurrent insertions interleaved")
        .with_alias("non-interleaving"),
    Name::guarantee("deleted stays deleted", "No resurrection", "Deleted item reappeared")
        .with_alias("no-resurrection"),
    Name::guarantee("every change arrives", "Eventual delivery", "Change never delivered")
        .with_alias("eventual-delivery"),
    // Coverage goals
    Name::coverage("two change it at once", "Two devices edit concurrently"),
    Name::coverage("a change waits", "A change waits for its dependencies"),
    Name::coverage("a tag outlives its removal", "A tag survives a concurrent removal"),
    Name::coverage("a deleted item is forgotten", "A tombstone is garbage-collected"),
    Name::coverage("a repeated request is recognised", "A duplicate request is detected"),
    Name::coverage("somebody gives up", "A client gives up"),
    // Measures
    Name::measure("behind", "Propagation delay").with_alias("propagation_delay"),
    Name::measure("waited", "Buffered changes").with_alias("buffered"),
    // Facts
    Name::fact("takes", "Change applied").with_alias("applied"),
    Name::fact("waits", "Change buffered").with_alias("buffered"),
    Name::fact("copied", "Full document received"),
    Name::fact("forgets", "Tombstones collected").with_alias("collected"),
    Name::fact("recognised", "Duplicate detected").with_alias("duplicate-detected"),
    Name::fact("asked", "Request sent"),
    Name::fact("retried", "Request retried"),
    Name::fact("answered", "Response received"),
    Name::fact("gave-up", "Request abandoned"),
    // Fields
    Name::field("list", "List"),
    Name::field("counter", "Counter"),
    Name::field("entries", "Counter's entries"),
    Name::field("tags", "Tags"),
    Name::field("changes", "Changes applied"),
    Name::field("only", "Unshared changes").with_alias("unshared"),
    Name::field("waiting", "Buffered changes"),
    Name::field("deleted", "Tombstones").with_alias("tombstones"),
    // Messages
    Name::message("look", "read request").with_alias("read"),
    Name::message("add", "add request"),
    Name::message("delete", "delete request"),
    Name::message("put", "write request"),
    Name::message("tag", "tag request"),
    Name::message("untag", "untag request"),
    Name::message("count", "increment request"),
    Name::message("reply", "response"),
    Name::message("changes", "batch of changes"),
    Name::message("have", "version vector").with_alias("version-vector"),
    Name::message("file", "full document"),
    // Roles
    Name::role("device", "device"),
    // Views
    Name::state_panel("Lists", "Lists"),
    Name::state_panel("Tags, count, values", "Other data"),
    // Timers
    Name::timer("beat", "sync").with_alias("sync"),
    // Commands
    Name::command(
        "add",
        "Add an item",
        "{who} adds {1} to the list {2} {3} | {who} adds {1} at the {2} of the list | {who} adds {1} to the list",
    ),
    Name::command("delete", "Delete an item", "{who} deletes {1} from the list"),
    Name::command("look", "Read", "{who} reads the list").with_alias("read"),
    Name::command("put", "Set a value", "{who} sets {1}"),
    Name::command("tag", "Add a tag", "{who} adds the tag “{1}”"),
    Name::command("untag", "Remove a tag", "{who} removes the tag “{1}”"),
    Name::command("count", "Increment", "{who} increments the counter by {1} | {who} increments the counter"),
    // Released texts that are hashed or that goals can match
    Name::reworded("look", "read"),
    Name::reworded("count {}", "count +{}"),
    // Legends of figures and charts.
    Name::reworded("letters torn apart", "adjacent letters split by interleaving"),
];
