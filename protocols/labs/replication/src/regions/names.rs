//! The titles of this lab's IDs.

use sim::names::Name;

pub(super) const DISPLAY_NAMES: &[Name] = &[
    // Settings
    Name::setting("placement", "Replica placement").with_real_world_equivalent(
        "CockroachDB: SURVIVE ZONE FAILURE for zones, SURVIVE REGION FAILURE for regions",
    ),
    Name::choice("placement=regions", "across regions"),
    Name::choice("placement=zones", "across zones"),
    Name::choice("placement=standby", "asynchronous standbys"),
    Name::setting("reads", "Reads served by"),
    Name::choice("reads=nearest", "the nearest replica"),
    Name::choice("reads=leader", "the leader"),
    Name::setting("max_staleness", "Maximum staleness")
        .with_real_world_equivalent("CockroachDB: with_max_staleness()"),
    Name::setting("closed_timestamp_lag", "Closed timestamp lag")
        .with_real_world_equivalent("CockroachDB: kv.closed_timestamp.target_duration"),
    Name::setting("heartbeat_interval", "Heartbeat interval"),
    Name::setting("election_timeout", "Election timeout"),
    Name::setting("drift_limit", "Maximum clock drift"),
    Name::setting("east_west", "Latency from east to west"),
    Name::setting("east_europe", "Latency from east to Europe"),
    Name::setting("west_europe", "Latency from west to Europe"),
    // Potholes
    Name::pothole("promote_unfenced", "With fencing", "Without fencing"),
    Name::pothole("unbounded_staleness", "With bounded staleness", "With unbounded staleness"),
    Name::pothole("non_voters_everywhere", "EU replicas only in Europe", "EU replicas in every region")
        .with_real_world_equivalent("CockroachDB: PLACEMENT DEFAULT"),
    Name::pothole("keys_in_global_metadata", "EU keys stay in Europe", "EU keys in global metadata"),
    Name::pothole("repair_abroad", "Replicas rebuilt only in Europe", "Replicas rebuilt in any region"),
    // Guarantees
    Name::guarantee("single-active-leader", "Single active leader", "Split brain"),
    Name::guarantee("durability", "Write durability", "Lost write").with_lost_write_detection(),
    Name::guarantee("data-residency", "Data residency", "EU-only data stored outside Europe"),
    // Coverage goals
    Name::coverage("region-takes-over", "Another region takes over"),
    Name::coverage("leadership-returns-to-home-region", "Leadership returns to the home region"),
    Name::coverage("leader-lease-expires", "A leader's lease expires"),
    Name::coverage("read-rejected-as-too-stale", "A read is rejected as too stale"),
    Name::coverage("replica-discards-writes", "A replica discards writes"),
    Name::coverage("duplicate-request-detected", "A duplicate request is detected"),
    Name::coverage("client-gives-up", "A client gives up"),
    // Measures
    Name::measure("lost", "Lost writes"),
    Name::measure("write_outage", "Longest write outage"),
    Name::measure("write_east", "Write latency from the east"),
    Name::measure("write_west", "Write latency from the west"),
    Name::measure("write_europe", "Write latency from Europe"),
    Name::measure("read_latency", "Read latency"),
    Name::measure("staleness", "Average read staleness"),
    // Facts
    Name::fact("role-assigned", "Role assigned"),
    Name::fact("election-started", "Election started"),
    Name::fact("hands-over", "Leadership transferred"),
    Name::fact("appended", "Write appended"),
    Name::fact("acknowledged", "Write acknowledged"),
    Name::fact("copied", "Snapshot installed"),
    Name::fact("no-lease", "Lease expired"),
    Name::fact("local-read", "Local read served"),
    Name::fact("too-stale", "Stale read rejected"),
    Name::fact("duplicate-detected", "Duplicate detected"),
    Name::fact("key-listed", "Key added to global metadata"),
    Name::fact("repairs", "Replica replaced"),
    Name::fact("request-sent", "Request sent"),
    Name::fact("retried", "Request retried"),
    Name::fact("response-received", "Response received"),
    Name::fact("gave-up", "Request abandoned"),
    // Fields
    Name::field("unrestricted-role", "Role for unrestricted rows"),
    Name::field("epoch", "Epoch"),
    Name::field("unrestricted-writes", "Writes to unrestricted rows"),
    Name::field("eu-only-role", "EU-only rows"),
    Name::field("eu-only-writes", "Writes to EU-only rows"),
    Name::field("listed", "Keys in global metadata"),
    // Messages
    Name::message("get", "read request"),
    Name::message("put", "write request"),
    Name::message("reply", "response"),
    Name::message("updates", "replication message"),
    Name::message("snapshot", "snapshot"),
    Name::message("ack", "acknowledgement"),
    Name::message("pre-vote", "pre-vote request"),
    Name::message("pre-vote-response", "pre-vote response"),
    Name::message("vote-request", "vote request"),
    Name::message("vote", "vote"),
    Name::message("outdated", "stale-epoch notice"),
    Name::message("take-over", "leadership transfer"),
    Name::message("metadata", "metadata update"),
    // Roles
    Name::role("leader", "leader"),
    Name::role("voter", "voter"),
    Name::role("non-voter", "non-voter"),
    // Views
    Name::state_panel("Where copies lie", "Replica placement"),
    Name::state_panel("Open rows", "Unrestricted rows"),
    Name::state_panel("Bound rows", "EU-only rows"),
    Name::state_panel("What a cut costs", "RPO and RTO"),
    // Timers
    Name::timer("heartbeat", "heartbeat"),
    // Commands
    Name::command("put", "Write", "{who} writes {1}"),
    Name::command("get", "Read", "{who} reads key “{1}” | {who} reads the list"),
];
