//! Display titles and aliases for this lab's IDs.

use sim::names::Name;

/// The user-facing names of this lab's settings, injected bugs, messages and other items. Each entry maps an internal ID, such as
/// `max_age`, to the title that the UI shows. It may add an alias that users can type instead, such as `max_staleness`.
pub(super) const DISPLAY_NAMES: &[Name] = &[
    // Settings
    Name::setting("customers", "Tenants").with_alias("tenants"),
    Name::setting("documents", "Documents per tenant"),
    Name::setting("fresh", "Read freshness").with_alias("freshness"),
    Name::choice("fresh=bounded", "bounded staleness"),
    Name::choice("fresh=session", "bounded, with session guarantees"),
    Name::choice("fresh=any", "unbounded staleness"),
    Name::setting("max_age", "Maximum staleness")
        .with_alias("max_staleness")
        .with_real_world_equivalent("MongoDB: maxStalenessSeconds"),
    Name::setting("poll", "Poll interval")
        .with_alias("poll_interval")
        .with_real_world_equivalent("Kafka Connect JDBC source: poll.interval.ms"),
    Name::setting("lease", "Cache lease duration").with_alias("lease_ttl"),
    Name::setting("compose", "Answer generation time").with_alias("generation_time"),
    Name::setting("embed", "Embedding time per document").with_alias("embedding_time"),
    // Potholes
    Name::pothole("dual_write", "With a change log", "With dual writes"),
    Name::pothole(
        "silence_is_fresh",
        "Freshness checked with the store",
        "Freshness assumed without checking",
    ),
    Name::pothole("no_lease", "With cache leases", "Without cache leases"),
    Name::pothole("drop_if_older", "With cache leases", "With non-atomic version checks")
        .with_alias("non_atomic_version"),
    Name::pothole("last_arrival_wins", "Highest version wins", "Last arrival wins"),
    Name::pothole("mixed_models", "With matching embedding models", "With mixed embedding models"),
    Name::pothole("no_customer", "Answers cached per tenant", "Answers shared across tenants")
        .with_alias("shared_answer_cache"),
    // Guarantees
    Name::guarantee("answers stay with their customer", "Tenant isolation", "Data leaked to another tenant")
        .with_alias("tenant-isolation"),
    Name::guarantee("the answer is to the question", "Correct retrieval", "Wrong document returned")
        .with_alias("correct-retrieval"),
    // Coverage goals
    Name::coverage("a copy says that it may be too old", "A read is rejected as too stale"),
    Name::coverage("the cache does not keep a late answer", "The cache rejects a stale fill"),
    Name::coverage("a client waits in vain for the cache", "A client times out waiting for the cache"),
    Name::coverage("a change comes too late for a copy", "An out-of-order update is ignored"),
    Name::coverage("an answer is given again", "A cached answer is reused"),
    Name::coverage("a new model takes over", "An embedding model upgrade completes"),
    Name::coverage("a client gives up", "A client gives up"),
    // Measures
    Name::measure("from_store", "Reads served by the store"),
    Name::measure("behind", "Reads rejected as too stale").with_alias("stale_rejections"),
    Name::measure("refused", "Rejected cache fills").with_alias("rejected_fills"),
    Name::measure("messages", "Messages per request"),
    // Facts
    Name::fact("starts", "Started"),
    Name::fact("writes", "Document written"),
    Name::fact("caught-up", "Caught up"),
    Name::fact("takes", "Change applied").with_alias("applied"),
    Name::fact("late", "Late update ignored"),
    Name::fact("behind", "Stale read rejected").with_alias("too-stale"),
    Name::fact("drops", "Cache entry invalidated").with_alias("invalidated"),
    Name::fact("leases", "Lease granted"),
    Name::fact("keeps", "Document cached").with_alias("cached"),
    Name::fact("refuses", "Cache fill rejected").with_alias("fill-rejected"),
    Name::fact("reuses", "Answer reused"),
    Name::fact("embeds", "Re-embedding started"),
    Name::fact("switches", "Model switched"),
    Name::fact("asked", "Request sent"),
    Name::fact("retried", "Request retried"),
    Name::fact("fetches", "Read from the store"),
    Name::fact("answered", "Response received"),
    Name::fact("gave-up", "Request abandoned"),
    Name::fact("declined", "Command ignored"),
    // Fields
    Name::field("model", "Embedding model"),
    Name::field("next", "Re-embedded so far"),
    Name::field("place", "Change log position").with_alias("position"),
    // Messages
    Name::message("put", "write request"),
    Name::message("done", "write acknowledgement").with_alias("ack"),
    Name::message("read", "read request"),
    Name::message("look", "lookup request").with_alias("lookup"),
    Name::message("found", "read response"),
    Name::message("behind", "staleness error").with_alias("too-stale"),
    Name::message("missing", "cache miss response").with_alias("miss"),
    Name::message("wait", "retry-later response"),
    Name::message("keep", "cache fill").with_alias("fill"),
    Name::message("since", "change log poll").with_alias("poll"),
    Name::message("changes", "batch of changes"),
    Name::message("publish", "change notification"),
    // Roles
    Name::role("store", "primary store"),
    Name::role("cache", "cache"),
    Name::role("index", "search index"),
    Name::role("assistant", "AI assistant"),
    // Views
    Name::state_panel("Documents", "Documents"),
    Name::state_panel("Answers", "Cached answers"),
    // Timers
    Name::timer("poll", "poll"),
    Name::timer("embed", "embedding"),
    Name::timer("again", "cache read retry").with_alias("cache-retry"),
    // Commands
    Name::command("put", "Write", "{who} writes {1}"),
    Name::command("delete", "Delete", "{who} deletes the document “{1}”"),
    Name::command("get", "Read via the cache", "{who} reads the document “{1}” through the cache"),
    Name::command("find", "Search", "{who} searches the index for “{1}”"),
    Name::command("ask", "Ask the assistant", "{who} asks the assistant about “{1}”"),
    Name::command(
        "upgrade",
        "Upgrade the model",
        "the assistant is told to upgrade to the next embedding model",
    ),
    // Released texts that are hashed or that goals can match
    Name::reworded("1 documents", "1 document"),
    Name::reworded("fetched …", "fetching…"),
    Name::reworded("thinks it is", "estimated age"),
    Name::reworded("new", "not synced"),
    Name::reworded("has changed", "outdated"),
    Name::reworded("read from", "source"),
    Name::reworded("says", "answer"),
    Name::reworded("ask {}", "ask about {}"),
    Name::reworded("find {}", "search for {}"),
];
