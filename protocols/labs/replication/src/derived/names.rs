//! The titles of this lab's IDs.

use sim::names::Name;

pub(super) const DISPLAY_NAMES: &[Name] = &[
    // Settings
    Name::setting("tenants", "Tenants"),
    Name::setting("documents", "Documents per tenant"),
    Name::setting("freshness", "Read freshness"),
    Name::choice("freshness=bounded", "bounded staleness"),
    Name::choice("freshness=session", "bounded, with session guarantees"),
    Name::choice("freshness=any", "unbounded staleness"),
    Name::setting("max_staleness", "Maximum staleness")
        .with_real_world_equivalent("MongoDB: maxStalenessSeconds"),
    Name::setting("poll_interval", "Poll interval")
        .with_real_world_equivalent("Kafka Connect JDBC source: poll.interval.ms"),
    Name::setting("lease_ttl", "Cache lease duration"),
    Name::setting("generation_time", "Answer generation time"),
    Name::setting("embedding_time", "Embedding time per document"),
    // Potholes
    Name::pothole("dual_write", "With a change log", "With dual writes"),
    Name::pothole(
        "silence_is_fresh",
        "Freshness checked with the store",
        "Freshness assumed without checking",
    ),
    Name::pothole("no_lease", "With cache leases", "Without cache leases"),
    Name::pothole("non_atomic_version", "With cache leases", "With non-atomic version checks"),
    Name::pothole("last_arrival_wins", "Highest version wins", "Last arrival wins"),
    Name::pothole("mixed_models", "With matching embedding models", "With mixed embedding models"),
    Name::pothole("shared_answer_cache", "Answers cached per tenant", "Answers shared across tenants"),
    // Guarantees
    Name::guarantee("tenant-isolation", "Tenant isolation", "Data leaked to another tenant"),
    Name::guarantee("correct-retrieval", "Correct retrieval", "Wrong document returned"),
    // Coverage goals
    Name::coverage("read-rejected-as-too-stale", "A read is rejected as too stale"),
    Name::coverage("cache-rejects-stale-fill", "The cache rejects a stale fill"),
    Name::coverage("cache-timeout", "A client times out waiting for the cache"),
    Name::coverage("out-of-order-update-ignored", "An out-of-order update is ignored"),
    Name::coverage("cached-answer-reused", "A cached answer is reused"),
    Name::coverage("model-upgraded", "An embedding model upgrade completes"),
    Name::coverage("client-gives-up", "A client gives up"),
    // Measures
    Name::measure("from_store", "Reads served by the store"),
    Name::measure("stale_rejections", "Reads rejected as too stale"),
    Name::measure("rejected_fills", "Rejected cache fills"),
    Name::measure("messages", "Messages per request"),
    // Facts
    Name::fact("starts", "Started"),
    Name::fact("writes", "Document written"),
    Name::fact("caught-up", "Caught up"),
    Name::fact("applied", "Change applied"),
    Name::fact("late", "Late update ignored"),
    Name::fact("too-stale", "Stale read rejected"),
    Name::fact("invalidated", "Cache entry invalidated"),
    Name::fact("leases", "Lease granted"),
    Name::fact("cached", "Document cached"),
    Name::fact("fill-rejected", "Cache fill rejected"),
    Name::fact("reuses", "Answer reused"),
    Name::fact("embeds", "Re-embedding started"),
    Name::fact("switches", "Model switched"),
    Name::fact("request-sent", "Request sent"),
    Name::fact("retried", "Request retried"),
    Name::fact("fetches", "Read from the store"),
    Name::fact("response-received", "Response received"),
    Name::fact("gave-up", "Request abandoned"),
    Name::fact("declined", "Command ignored"),
    // Fields
    Name::field("model", "Embedding model"),
    Name::field("next", "Re-embedded so far"),
    Name::field("position", "Change log position"),
    // Messages
    Name::message("put", "write request"),
    Name::message("ack", "write acknowledgement"),
    Name::message("read", "read request"),
    Name::message("lookup", "lookup request"),
    Name::message("found", "read response"),
    Name::message("too-stale", "staleness error"),
    Name::message("miss", "cache miss response"),
    Name::message("wait", "retry-later response"),
    Name::message("fill", "cache fill"),
    Name::message("poll", "change log poll"),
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
    Name::timer("cache-retry", "cache read retry"),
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
];
