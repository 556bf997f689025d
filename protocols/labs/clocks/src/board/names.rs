//! Display titles and aliases for the IDs of this lab.

use sim::names::Name;

pub(super) const DISPLAY_NAMES: &[Name] = &[
    // Settings
    Name::setting("servers", "Servers"),
    Name::setting("poll", "Clock sync interval")
        .with_alias("poll_interval")
        .with_real_world_equivalent("NTP: minpoll and maxpoll"),
    Name::setting("doubt_rate", "Uncertainty growth rate")
        .with_alias("uncertainty_rate")
        .with_real_world_equivalent("Spanner: applied drift rate (200 µs per second)"),
    Name::setting("drift", "Clock drift"),
    Name::setting("skew", "Initial clock skew"),
    Name::setting("adjust", "Clock correction"),
    Name::setting("slew", "Slew rate")
        .with_alias("slew_rate")
        .with_real_world_equivalent("chrony: maxslewrate"),
    Name::setting("step_over", "Step threshold")
        .with_alias("step_threshold")
        .with_real_world_equivalent("ntpd: tinker step"),
    Name::setting("ahead", "Maximum clock offset")
        .with_alias("max_offset")
        .with_real_world_equivalent("CockroachDB: --max-offset"),
    Name::setting("order", "Sort order"),
    Name::setting("lease", "Lease duration").with_alias("lease_duration"),
    Name::setting("gossip", "Gossip interval").with_alias("gossip_interval"),
    Name::setting("reads", "Share of reads"),
    Name::setting("pins", "Share of requests that pin a post"),
    Name::choice("adjust=slew", "Slew"),
    Name::choice("adjust=step", "Step"),
    Name::choice("order=hybrid", "Hybrid logical clock"),
    Name::choice("order=lamport", "Lamport clock"),
    Name::choice("order=commit", "TrueTime commit timestamp"),
    // Potholes
    Name::pothole("order_by_wall", "Ordered causally", "Ordered by wall clock"),
    Name::pothole("set_back", "Clocks never go back", "Clocks can go back").with_alias("step_backwards"),
    Name::pothole("lease_on_wall", "Lease on monotonic clock", "Lease on wall clock")
        .with_alias("wall_clock_lease"),
    Name::pothole("follow_any_clock", "With offset limit", "Without offset limit")
        .with_alias("no_max_offset"),
    Name::pothole("no_commit_wait", "With commit wait", "Without commit wait"),
    Name::pothole("clients_unstamped", "Clients carry timestamps", "Clients drop timestamps")
        .with_alias("clients_drop_timestamps"),
    Name::pothole("doubt_stands_still", "Uncertainty grows between syncs", "Uncertainty stays fixed")
        .with_alias("fixed_uncertainty"),
    // Guarantees
    Name::guarantee("causal-order", "Causal order", "Effect ordered before its cause"),
    Name::guarantee(
        "Lamport's clock condition",
        "Lamport's clock condition",
        "Lamport timestamps out of order",
    )
    .with_alias("lamport-clock-condition"),
    Name::guarantee("vectors tell before from neither", "Vector clock condition", "Wrong vector timestamp")
        .with_alias("vector-clock-condition"),
    Name::guarantee("hybrid clock condition", "Hybrid clock condition", "Hybrid timestamps out of order")
        .with_alias("hybrid-clock-condition"),
    Name::guarantee("bounded-ahead", "Bounded clock offset", "Hybrid clock too far ahead")
        .with_alias("bounded-offset"),
    Name::guarantee("never-back", "Monotonic timestamps", "Clock went backwards")
        .with_alias("monotonic-timestamps"),
    Name::guarantee(
        "the interval holds the time",
        "TrueTime interval accuracy",
        "True time outside the interval",
    )
    .with_alias("interval-accuracy"),
    Name::guarantee("external-order", "External consistency", "Commit timestamps out of order")
        .with_alias("external-consistency"),
    Name::guarantee("one-holder", "Lease exclusivity", "Two leaseholders").with_alias("lease-exclusivity"),
    // Coverage goals
    Name::coverage("wall clocks invert cause and effect", "Wall clocks invert cause and effect"),
    Name::coverage("Lamport orders what neither knew of", "Lamport clocks order concurrent posts")
        .with_alias("lamport-clocks-order-concurrent-posts"),
    Name::coverage("neither was before the other", "Two posts are concurrent")
        .with_alias("two-posts-concurrent"),
    Name::coverage("a hybrid clock counts", "A hybrid clock uses its counter")
        .with_alias("hybrid-clock-uses-counter"),
    Name::coverage("a hybrid clock misses what nobody told it", "Hybrid clocks miss real-time order")
        .with_alias("hybrid-clocks-miss-real-time-order"),
    Name::coverage("intervals order what no message did", "TrueTime orders concurrent posts")
        .with_alias("truetime-orders-concurrent-posts"),
    Name::coverage("two intervals overlap", "Two uncertainty intervals overlap"),
    Name::coverage("a stamp is not followed", "A remote timestamp is rejected")
        .with_alias("remote-timestamp-rejected"),
    Name::coverage("a client's post is not taken", "A client's post is rejected")
        .with_alias("client-post-rejected"),
    Name::coverage(
        "a client tells a node what it did not know of",
        "A client carries newer timestamps to a server",
    )
    .with_alias("client-carries-new-timestamps"),
    Name::coverage("a clock is slewed", "A clock is slewed"),
    Name::coverage("a clock is stepped", "A clock is stepped"),
    Name::coverage("a clock stands still", "A clock waits instead of stepping back").with_alias("clock-held"),
    Name::coverage("the lease changes hands", "The lease changes hands"),
    Name::coverage("a lease runs out", "A lease expires").with_alias("lease-expires"),
    Name::coverage("a post survives a crash before it is told", "An unpublished post survives a crash")
        .with_alias("unpublished-post-survives-crash"),
    Name::coverage("a post is lost before it is durable", "An unsynced post is lost")
        .with_alias("unsynced-post-lost"),
    Name::coverage("a request is known by its number", "A duplicate request is detected")
        .with_alias("duplicate-request-detected"),
    Name::coverage("a client gives up", "A client gives up"),
    // Measures
    Name::measure("availability", "Availability").success_rate(),
    Name::measure("wait", "Time to publish").with_alias("publish_delay"),
    Name::measure("doubt", "Mean clock uncertainty").with_alias("uncertainty"),
    Name::measure("doubt_most", "Maximum clock uncertainty").with_alias("max_uncertainty"),
    Name::measure("refused", "Rejected posts").with_alias("rejected"),
    // Facts
    Name::fact("keeps", "Time server started").with_alias("time-server-started"),
    Name::fact("serves", "Server started").with_alias("server-started"),
    Name::fact("doubts", "Uncertainty updated").with_alias("uncertainty"),
    Name::fact("slewed", "Clock slewed"),
    Name::fact("stepped", "Clock stepped"),
    Name::fact("stands", "Clock held still").with_alias("clock-held"),
    Name::fact("set-back", "Clock set back"),
    Name::fact("posted", "Post timestamped"),
    Name::fact("released", "Post published").with_alias("published"),
    Name::fact("heard", "Post received").with_alias("received"),
    Name::fact("refused", "Post rejected"),
    Name::fact("recognised", "Duplicate request").with_alias("duplicate"),
    Name::fact("granted", "Lease granted"),
    Name::fact("holds", "Lease acquired"),
    Name::fact("lapsed", "Lease expired"),
    Name::fact("pinned", "Post pinned"),
    Name::fact("asked", "Request sent"),
    Name::fact("retried", "Request retried"),
    Name::fact("answered", "Response received"),
    Name::fact("turned-away", "Request rejected").with_alias("rejected"),
    Name::fact("gave-up", "Client gave up"),
    // Fields
    Name::field("until", "Lease expiry"),
    Name::field("granted", "Latest lease"),
    Name::field("wall", "Last wall-clock reading"),
    Name::field("lamport", "Lamport clock"),
    Name::field("vector", "Vector clock"),
    Name::field("hybrid", "Hybrid clock"),
    Name::field("time", "Clock synchronised").with_alias("synchronised"),
    Name::field("posts", "Known posts"),
    Name::field("pending", "Unpublished posts"),
    Name::field("logged", "Own posts saved to disk"),
    Name::field("lease", "Lease"),
    Name::field("pinned", "Pinned post"),
    Name::field("told", "Latest timestamps seen").with_alias("seen"),
    // Messages
    Name::message("poll", "time request"),
    Name::message("time", "time response"),
    Name::message("news", "post").with_alias("posts"),
    Name::message("have", "gossip request").with_alias("gossip"),
    Name::message("ask", "lease request").with_alias("lease-request"),
    Name::message("lease", "lease grant"),
    Name::message("taken", "lease refusal").with_alias("lease-refused"),
    Name::message("post", "post request"),
    Name::message("read", "read request"),
    Name::message("pin", "pin request"),
    Name::message("reply", "response"),
    // Roles and views
    Name::role("time server", "time server"),
    Name::role("server", "server"),
    Name::role("holder", "leaseholder").with_alias("leaseholder"),
    Name::state_panel("The board", "Message board"),
    Name::state_panel("Clocks around true time", "Clock offsets"),
    Name::state_panel("What the clocks show", "Clock readings"),
    // Timers and commands
    Name::timer("poll", "clock-sync"),
    Name::timer("release", "commit-wait").with_alias("commit-wait"),
    Name::timer("gossip", "gossip"),
    Name::timer("ask", "lease-renewal").with_alias("renew"),
    Name::timer("lapse", "lease-expiry").with_alias("lease-expiry"),
    Name::command("post", "Post", "{who} posts “{rest}”"),
    Name::command("read", "Read", "{who} reads the latest post {rest} | {who} reads the latest post"),
    Name::command("pin", "Pin", "{who} pins “{rest}”"),
    // Released wording that is hashed, is an ID or can be matched by goals
    Name::reworded("not known", "not synced"),
    Name::reworded("at", "server"),
    Name::reworded("doubt", "uncertainty"),
    Name::reworded("behind", "offset"),
    Name::reworded("in how many", "sources that agree"),
    Name::reworded("without a wall clock's help", "naive algorithm"),
    // The timestamps that a client has seen, for each number of servers.
    Name::reworded("Lamport {}, vector {}, hybrid {}", "Lamport {}, vector [{}], hybrid {}"),
    Name::reworded("Lamport {}, vector {} {}, hybrid {}", "Lamport {}, vector [{}, {}], hybrid {}"),
    Name::reworded("Lamport {}, vector {} {} {}, hybrid {}", "Lamport {}, vector [{}, {}, {}], hybrid {}"),
    Name::reworded(
        "Lamport {}, vector {} {} {} {}, hybrid {}",
        "Lamport {}, vector [{}, {}, {}, {}], hybrid {}",
    ),
    Name::reworded(
        "Lamport {}, vector {} {} {} {} {}, hybrid {}",
        "Lamport {}, vector [{}, {}, {}, {}, {}], hybrid {}",
    ),
    Name::reworded(
        "Lamport {}, vector {} {} {} {} {} {}, hybrid {}",
        "Lamport {}, vector [{}, {}, {}, {}, {}, {}], hybrid {}",
    ),
    // Legends of figures and charts.
    Name::reworded("from", "lower bound"),
    Name::reworded("to", "upper bound"),
    Name::reworded("given up", "failed or timed out"),
];
