//! Display titles and aliases for the IDs of this lab.

use sim::names::Name;

pub(super) const DISPLAY_NAMES: &[Name] = &[
    // Settings
    Name::setting("lock", "Lock algorithm"),
    Name::setting("store", "Token checks at the store"),
    Name::setting("ttl", "Lease duration")
        .with_alias("lock_ttl")
        .with_real_world_equivalent("Redis: the PX option of SET"),
    Name::setting("lock_delay", "Lock delay").with_real_world_equivalent("Chubby: lock-delay"),
    Name::setting("edit", "Time to edit the list").with_alias("edit_time"),
    Name::switch("durable_leases", "Durable leases", "Without durable leases", "With durable leases"),
    Name::choice("lock=service", "Lock service"),
    Name::choice("lock=redlock", "Redlock"),
    Name::choice("store=numbers", "Fencing tokens").with_alias("fencing"),
    Name::choice("store=token", "Signed tokens").with_alias("signed-token"),
    Name::choice("store=blind", "No checks").with_alias("unchecked"),
    // Potholes
    Name::pothole("no_numbers", "With fencing", "Without fencing").with_alias("no_fencing"),
    Name::pothole("reads_unchecked", "Reads and writes fenced", "Only writes fenced")
        .with_alias("unfenced_reads"),
    Name::pothole("grant_after_expiry", "Expired lock requests dropped", "Expired lock requests granted"),
    Name::pothole("release_any", "Only the holder unlocks", "Any client unlocks"),
    Name::pothole("expire_by_wall_clock", "Expiry by monotonic clock", "Expiry by wall clock"),
    Name::pothole("trust_the_network", "Tokens verified", "Tokens not verified"),
    Name::pothole("caveats_unread", "Token caveats checked", "Token caveats ignored")
        .with_alias("ignore_caveats"),
    // Guarantees
    Name::guarantee("newest-holder-wins", "Fencing", "Stale lock holder was served").with_alias("fencing"),
    Name::guarantee("grants-are-live", "Leases are valid when granted", "Expired lease was granted")
        .with_alias("no-expired-grants"),
    Name::guarantee("only-its-holder-frees-it", "Only the holder unlocks", "Lock released by another client")
        .with_alias("only-holder-unlocks"),
    Name::guarantee("a-lease-lasts", "Mutual exclusion", "Two lock holders").with_alias("mutual-exclusion"),
    Name::guarantee("nothing-beyond-its-token", "Authorisation", "Unauthorised access")
        .with_alias("authorisation"),
    // Coverage goals
    Name::coverage("two believe that they have it", "Two clients claim the lock")
        .with_alias("two-clients-claim-lock"),
    Name::coverage("an old holder is turned away", "A stale holder is fenced off")
        .with_alias("stale-holder-fenced-off"),
    Name::coverage("the lock runs out", "A lease expires").with_alias("lease-expires"),
    Name::coverage("a client waits for its turn", "A client waits for the lock")
        .with_alias("client-waits-for-lock"),
    Name::coverage("who waited is forgotten", "A queued request expires")
        .with_alias("queued-request-expires"),
    Name::coverage("a write is known by its number", "A duplicate write is detected")
        .with_alias("duplicate-write-detected"),
    Name::coverage("a client gives up", "A client gives up"),
    // Measures
    Name::measure("expired", "Expired leases"),
    Name::measure("refused", "Rejected requests").with_alias("rejected"),
    Name::measure("undone", "Lost updates").with_alias("lost_updates"),
    // Facts
    Name::fact("heard", "Lock requested").with_alias("lock-requested"),
    Name::fact("waits", "Client queued").with_alias("queued"),
    Name::fact("gives", "Lock granted").with_alias("granted"),
    Name::fact("votes", "Redlock vote granted"),
    Name::fact("expired", "Lease expired"),
    Name::fact("freed", "Lock freed"),
    Name::fact("forgot", "Queued request expired").with_alias("request-expired"),
    Name::fact("shut", "Lock unavailable after a restart").with_alias("blocked"),
    Name::fact("shown", "List read").with_alias("list-read"),
    Name::fact("took", "Write accepted").with_alias("write-accepted"),
    Name::fact("undone", "Lost update").with_alias("lost-update"),
    Name::fact("refused", "Request rejected"),
    Name::fact("known", "Duplicate write").with_alias("duplicate"),
    Name::fact("holds", "Lock acquired"),
    Name::fact("checked", "Lease checked"),
    Name::fact("sends", "Write sent"),
    Name::fact("gave-back", "Lock released").with_alias("released"),
    Name::fact("ran-out", "Lease expiry noticed").with_alias("expiry-noticed"),
    Name::fact("starts-over", "Client starts over"),
    Name::fact("asked", "Request started"),
    Name::fact("answered", "Request finished"),
    Name::fact("gave-up", "Client gave up"),
    Name::fact("recovers", "Lease recovered"),
    // Fields
    Name::field("lock", "Fencing token"),
    Name::field("holder", "Lock holder"),
    Name::field("list", "Shopping list"),
    Name::field("newest", "Highest fencing token seen").with_alias("highest-token"),
    Name::field("waiting", "Queued clients"),
    Name::field("token", "Signed token"),
    Name::field("step", "Current step"),
    // Messages
    Name::message("lock", "lock request"),
    Name::message("granted", "lock grant"),
    Name::message("taken", "lock refusal"),
    Name::message("done", "lock release").with_alias("unlock"),
    Name::message("read", "read request"),
    Name::message("write", "write request"),
    Name::message("reply", "response"),
    // Roles and views
    Name::role("holder", "lock holder"),
    Name::role("lock node", "Redlock node"),
    Name::role("lock service", "lock service"),
    Name::role("store", "store"),
    Name::state_panel("Who has the lock", "Lock holders"),
    Name::state_panel("The list", "Shopping list"),
    // Timers and commands
    Name::timer("expire", "lock-expiry"),
    Name::timer("edit", "edit"),
    Name::timer("lease", "lease"),
    Name::byzantine_behaviour("intruder", "token forgery").with_alias("forge-token"),
    Name::command("put", "Write", "{who} asks to write {1}"),
    Name::command("get", "Read", "{who} asks to read the key “{1}”"),
    // Released wording that is hashed, is an ID or can be matched by goals
    Name::reworded("lock {} is newer", "its fencing token is older than token {}"),
    Name::reworded("the token is not genuine", "its token has no valid signature"),
    Name::reworded("the token is for reading", "its token is read-only"),
    Name::reworded("too few have answered", "too few Redlock nodes have responded"),
    Name::reworded("the lock came when it had run out", "its lease expired before the grant arrived"),
    Name::reworded("the lock has run out", "its lease has expired"),
    Name::reworded("others have it", "other clients hold the lock"),
    Name::reworded("too little time is left", "too little time is left on its lease"),
    Name::reworded("it cannot write any more", "its lease expired before it could write"),
    Name::reworded("write {} {}", "write {}={}"),
    Name::reworded("lock {}", "token {}"),
    Name::reworded("asks for it", "acquiring the lock"),
    Name::reworded("reads the list", "reading the list"),
    Name::reworded("changes the list", "editing the list"),
    Name::reworded("writes the list", "writing the list"),
    Name::reworded("{} waits", "waiting: {}"),
    Name::reworded("over", "expired"),
    Name::reworded("shut", "blocked"),
    Name::reworded("lock", "holder"),
    Name::reworded("left", "time left"),
    Name::reworded("does", "status"),
    Name::reworded("given", "granted by"),
    Name::reworded("refused or given up", "rejected or abandoned"),
    Name::reworded("taken by the store", "accepted by the store"),
    Name::reworded("orders that lose something", "interleavings that lose a write"),
];
