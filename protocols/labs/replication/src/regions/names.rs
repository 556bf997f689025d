//! Display titles and aliases for this lab's IDs.

use std::borrow::Cow;

use sim::names::{Name, Reword};

pub(super) const DISPLAY_NAMES: &[Name] = &[
    // Settings
    Name::setting("copies", "Replica placement").with_alias("placement").with_real_world_equivalent(
        "CockroachDB: SURVIVE ZONE FAILURE for zones, SURVIVE REGION FAILURE for regions",
    ),
    Name::choice("copies=regions", "across regions"),
    Name::choice("copies=zones", "across zones"),
    Name::choice("copies=standby", "asynchronous standbys"),
    Name::setting("reads", "Reads served by"),
    Name::choice("reads=near", "the nearest replica").with_alias("nearest"),
    Name::choice("reads=home", "the leader").with_alias("leader"),
    Name::setting("max_age", "Maximum staleness")
        .with_alias("max_staleness")
        .with_real_world_equivalent("CockroachDB: with_max_staleness()"),
    Name::setting("close_after", "Closed timestamp lag")
        .with_alias("closed_timestamp_lag")
        .with_real_world_equivalent("CockroachDB: kv.closed_timestamp.target_duration"),
    Name::setting("beat", "Heartbeat interval").with_alias("heartbeat_interval"),
    Name::setting("patience", "Election timeout").with_alias("election_timeout"),
    Name::setting("drift_limit", "Maximum clock drift"),
    Name::setting("east_west", "Latency from east to west"),
    Name::setting("east_europe", "Latency from east to Europe"),
    Name::setting("west_europe", "Latency from west to Europe"),
    // Potholes
    Name::pothole("promote_unfenced", "With fencing", "Without fencing"),
    Name::pothole("stale_without_bound", "With bounded staleness", "With unbounded staleness")
        .with_alias("unbounded_staleness"),
    Name::pothole("readers_everywhere", "EU replicas only in Europe", "EU replicas in every region")
        .with_alias("non_voters_everywhere")
        .with_real_world_equivalent("CockroachDB: PLACEMENT DEFAULT"),
    Name::pothole("keys_in_global_map", "EU keys stay in Europe", "EU keys in global metadata")
        .with_alias("keys_in_global_metadata"),
    Name::pothole("repair_abroad", "Replicas rebuilt only in Europe", "Replicas rebuilt in any region"),
    // Guarantees
    Name::guarantee("one leader says ok", "Single active leader", "Split brain")
        .with_alias("single-active-leader"),
    Name::guarantee("an acknowledged write survives", "Write durability", "Lost write")
        .with_alias("durability")
        .with_lost_write_detection(),
    Name::guarantee("bound rows stay at home", "Data residency", "EU-only data stored outside Europe")
        .with_alias("data-residency"),
    // Coverage goals
    Name::coverage("another region takes over", "Another region takes over"),
    Name::coverage("somebody at home leads again", "Leadership returns to the home region"),
    Name::coverage("a leader stops answering", "A leader's lease expires"),
    Name::coverage("a read is refused as too old", "A read is rejected as too stale"),
    Name::coverage("a copy throws writes away", "A replica discards writes"),
    Name::coverage("a repeated request is recognised", "A duplicate request is detected"),
    Name::coverage("a client gives up", "A client gives up"),
    // Measures
    Name::measure("lost", "Lost writes"),
    Name::measure("unanswered", "Longest write outage").with_alias("write_outage"),
    Name::measure("write_east", "Write latency from the east"),
    Name::measure("write_west", "Write latency from the west"),
    Name::measure("write_europe", "Write latency from Europe"),
    Name::measure("read", "Read latency").with_alias("read_latency"),
    Name::measure("age", "Average read staleness").with_alias("staleness"),
    // Facts
    Name::fact("stands", "Role assigned").with_alias("role-assigned"),
    Name::fact("bids", "Election started").with_alias("election-started"),
    Name::fact("hands-over", "Leadership transferred"),
    Name::fact("takes", "Write appended").with_alias("appended"),
    Name::fact("confirms", "Write acknowledged").with_alias("acknowledged"),
    Name::fact("copied", "Snapshot installed"),
    Name::fact("no-lease", "Lease expired"),
    Name::fact("near", "Local read served").with_alias("local-read"),
    Name::fact("too-old", "Stale read rejected").with_alias("too-stale"),
    Name::fact("recognised", "Duplicate detected").with_alias("duplicate-detected"),
    Name::fact("lists", "Key added to global metadata").with_alias("key-listed"),
    Name::fact("repairs", "Replica replaced"),
    Name::fact("asked", "Request sent"),
    Name::fact("retried", "Request retried"),
    Name::fact("answered", "Response received"),
    Name::fact("gave-up", "Request abandoned"),
    // Fields
    Name::field("open", "Role for unrestricted rows").with_alias("unrestricted-role"),
    Name::field("epoch", "Epoch"),
    Name::field("has", "Writes to unrestricted rows").with_alias("unrestricted-writes"),
    Name::field("bound", "EU-only rows").with_alias("eu-only-role"),
    Name::field("bound_has", "Writes to EU-only rows").with_alias("eu-only-writes"),
    Name::field("listed", "Keys in global metadata"),
    // Messages
    Name::message("get", "read request"),
    Name::message("put", "write request"),
    Name::message("reply", "response"),
    Name::message("updates", "replication message"),
    Name::message("copy", "snapshot").with_alias("snapshot"),
    Name::message("has", "acknowledgement").with_alias("ack"),
    Name::message("poll", "pre-vote request").with_alias("pre-vote"),
    Name::message("polled", "pre-vote response").with_alias("pre-vote-response"),
    Name::message("bid", "vote request").with_alias("vote-request"),
    Name::message("promise", "vote").with_alias("vote"),
    Name::message("outdated", "stale-epoch notice"),
    Name::message("take-over", "leadership transfer"),
    Name::message("lists", "metadata update").with_alias("metadata"),
    // Roles
    Name::role("leader", "leader"),
    Name::role("voter", "voter"),
    Name::role("reader", "non-voter").with_alias("non-voter"),
    // Views
    Name::state_panel("Where copies lie", "Replica placement"),
    Name::state_panel("Open rows", "Unrestricted rows"),
    Name::state_panel("Bound rows", "EU-only rows"),
    Name::state_panel("What a cut costs", "RPO and RTO"),
    // Timers
    Name::timer("beat", "heartbeat").with_alias("heartbeat"),
    // Commands
    Name::command("put", "Write", "{who} writes {1}"),
    Name::command("get", "Read", "{who} reads key “{1}” | {who} reads the list"),
    // Released texts that are hashed or that goals can match
    Name::reworded("too old", "too stale"),
    Name::reworded("reader", "non-voter"),
    Name::reworded("reader: {}", "non-voter: {}"),
    Name::reworded("open to all regions", "unrestricted rows"),
    Name::reworded("surely complete", "up to date as of"),
    Name::reworded("bound to Europe (eu/)", "EU-only rows (eu/)"),
    Name::reworded("knows the keys", "keys in metadata"),
    // Legends of figures and charts.
    Name::reworded("survives a zone", "survives a zone failure"),
    Name::reworded("survives a region", "survives a region failure"),
];

/// Converts a response's label in the trace to the wording that users see, such as `too old` to `too stale`. The labels in the
/// trace cannot change, because that would change the trace hashes of saved runs. A label without a space is returned unchanged,
/// because it may be the value that a read returned.
pub(super) fn reword_response_label(label: &str) -> Cow<'_, str> {
    if label.contains(' ') { DISPLAY_NAMES.reword(label) } else { label.into() }
}
