//! Display titles and aliases for the IDs of this lab.

use sim::names::Name;

pub(super) const DISPLAY_NAMES: &[Name] = &[
    // Settings
    Name::setting("services", "Services"),
    Name::setting("devices", "Devices per client"),
    Name::setting("period", "Request interval").with_alias("request_interval"),
    Name::setting("keys", "Keys"),
    Name::setting("deadline", "Call deadline").with_real_world_equivalent("gRPC: deadline"),
    Name::setting("timeout", "Device timeout"),
    Name::setting("front_timeout", "Front-end timeout").with_real_world_equivalent("Envoy: per_try_timeout"),
    Name::setting("store_timeout", "Store timeout"),
    Name::setting("attempts", "Maximum attempts")
        .with_alias("max_attempts")
        .with_real_world_equivalent("gRPC: maxAttempts"),
    Name::setting("retrying", "Layers that retry"),
    Name::setting("budget", "Retry budget")
        .with_alias("retry_budget")
        .with_real_world_equivalent("Finagle: percentCanRetry in RetryBudget"),
    Name::setting("backoff", "Initial backoff").with_real_world_equivalent("gRPC: initialBackoff"),
    Name::setting("backoff_max", "Maximum backoff").with_real_world_equivalent("gRPC: maxBackoff"),
    Name::setting("hedge", "Hedging delay")
        .with_alias("hedge_delay")
        .with_real_world_equivalent("gRPC: hedgingDelay"),
    Name::setting("guard", "Overload protection"),
    Name::setting("open_for", "Circuit breaker open time")
        .with_alias("breaker_open_time")
        .with_real_world_equivalent("Resilience4j: waitDurationInOpenState"),
    Name::setting("queue", "Queue limit").with_alias("queue_limit"),
    Name::setting("order", "Queue discipline"),
    Name::setting("fetches", "Bulkhead size")
        .with_alias("bulkhead")
        .with_real_world_equivalent("Resilience4j: maxConcurrentCalls"),
    Name::setting("cached", "Cache TTL").with_alias("cache_ttl"),
    Name::setting("front_work", "Front-end processing time").with_alias("front_time"),
    Name::setting("work", "Service processing time").with_alias("service_time"),
    Name::setting("refusal", "Cost of shedding a request").with_alias("shed_time"),
    Name::setting("store_work", "Store processing time").with_alias("store_time"),
    Name::choice("retrying=everywhere", "Every layer"),
    Name::choice("retrying=devices", "Devices only"),
    Name::choice("guard=breaker", "Circuit breaker"),
    Name::choice("guard=throttle", "Client-side throttling"),
    Name::choice("guard=off", "None"),
    Name::choice("order=fifo", "First in, first out"),
    Name::choice("order=lifo", "Last in, first out"),
    // Potholes
    Name::pothole("retry_without_budget", "With a retry budget", "Without a retry budget"),
    Name::pothole("no_jitter", "With jitter", "Without jitter"),
    Name::pothole("deadline_not_passed", "Deadline propagated", "Deadline not propagated")
        .with_alias("no_deadline_propagation"),
    Name::pothole("stale_work_served", "Expired requests dropped", "Expired requests served")
        .with_alias("serve_expired"),
    Name::pothole("cold_cache_open", "With stampede protection", "Without stampede protection")
        .with_alias("cache_stampede"),
    Name::pothole("stragglers_close", "Late responses ignored", "Late responses close the breaker")
        .with_alias("late_response_closes"),
    // Guarantees
    Name::guarantee("goodput", "Goodput recovery", "Goodput did not recover").gradual(),
    Name::guarantee("a queue has an end", "Bounded queues", "Queue limit exceeded")
        .with_alias("bounded-queues"),
    Name::guarantee("one read of a key", "Request coalescing", "Duplicate reads of one key")
        .with_alias("request-coalescing"),
    Name::guarantee("the bulkhead holds", "Bulkhead", "Too many concurrent reads").with_alias("bulkhead"),
    Name::guarantee("retries stay in their budget", "Retry budget", "Retry budget exceeded")
        .with_alias("retry-budget"),
    Name::guarantee("nobody serves who has gone", "No work past the deadline", "Expired request was served")
        .with_alias("no-expired-work"),
    Name::guarantee("a breaker stays open", "Circuit breaker stays open", "Circuit breaker closed too early")
        .with_alias("breaker-stays-open"),
    // Coverage goals
    Name::coverage("goodput is lost and returns", "Goodput collapses and recovers")
        .with_alias("goodput-collapses-and-recovers"),
    Name::coverage("a request is turned away", "A request is shed").with_alias("request-shed"),
    Name::coverage("a request is passed over", "A queued request expires")
        .with_alias("queued-request-expires"),
    Name::coverage("a retry is answered", "A retry succeeds").with_alias("retry-succeeds"),
    Name::coverage("a hedge is answered first", "A hedged request wins").with_alias("hedged-request-wins"),
    Name::coverage("there is no budget for a retry", "The retry budget runs out")
        .with_alias("retry-budget-runs-out"),
    Name::coverage("a breaker opens", "A circuit breaker opens").with_alias("circuit-breaker-opens"),
    Name::coverage("a breaker closes", "A circuit breaker closes").with_alias("circuit-breaker-closes"),
    Name::coverage("several wait for one read", "Cache misses are coalesced")
        .with_alias("cache-misses-coalesced"),
    Name::coverage("a cache is lost", "A cache loses its contents"),
    Name::coverage("devices connect again", "Devices reconnect after a front-end restart")
        .with_alias("devices-reconnect"),
    // Measures
    Name::measure("goodput", "Goodput"),
    Name::measure("good", "Success rate").with_alias("success_rate").success_rate(),
    Name::measure("good_late", "Final success rate").with_alias("final_success_rate").higher_is_better(),
    Name::measure("latency_p999", "99.9th percentile latency"),
    Name::measure("busy", "Service utilisation").with_alias("utilisation"),
    Name::measure("front_attempts", "Requests to the front end per call"),
    Name::measure("service_attempts", "Requests to services per call"),
    Name::measure("store_reads", "Store reads per call"),
    // Facts
    Name::fact("serves", "Node started"),
    Name::fact("cold", "Cache empty").with_alias("cache-empty"),
    Name::fact("queue", "Queue length changed"),
    Name::fact("works", "Node became busy or idle"),
    Name::fact("turned-away", "Request shed").with_alias("shed"),
    Name::fact("expired", "Queued request expired"),
    Name::fact("served-late", "Expired request served"),
    Name::fact("retries", "Retry scheduled"),
    Name::fact("hedges", "Hedged request sent"),
    Name::fact("helped", "Later attempt succeeded").with_alias("attempt-succeeded"),
    Name::fact("unaffordable", "Retry budget exhausted").with_alias("budget-exhausted"),
    Name::fact("breaker", "Circuit breaker state changed"),
    Name::fact("fetches", "Store read"),
    Name::fact("shares", "Request coalesced").with_alias("coalesced"),
    Name::fact("keeps", "Value cached").with_alias("cached"),
    Name::fact("answered", "Call succeeded"),
    Name::fact("gave-up", "Call failed"),
    Name::fact("reconnects", "Devices reconnected"),
    Name::fact("surge", "Request rate changed"),
    // Fields
    Name::field("waiting", "Queued requests"),
    Name::field("held", "Waiting on downstream calls").with_alias("downstream"),
    Name::field("cached", "Cached keys"),
    Name::field("retries", "Retries made"),
    Name::field("budget", "Retry budget left"),
    Name::field("breaker", "Circuit breaker"),
    Name::field("open", "Calls in progress"),
    Name::field("good", "Successes in the last 32 calls").with_alias("successes"),
    Name::field("surge", "Request rate multiplier"),
    // Messages
    Name::message("request", "request"),
    Name::message("retry", "retry"),
    Name::message("reply", "response"),
    Name::message("refusal", "error response"),
    Name::message("hello", "restart notice"),
    // Roles and views
    Name::role("front", "front end"),
    Name::role("service", "service"),
    Name::role("store", "store"),
    Name::state_panel("Goodput", "Goodput"),
    Name::state_panel("Waiting", "Queues"),
    Name::state_panel("Callers", "Callers"),
    // Timers and commands
    Name::timer("next", "processing"),
    Name::timer("tick", "next-call").with_alias("next-call"),
    Name::timer("calm", "surge-end").with_alias("surge-end"),
    Name::timer("attempt", "attempt"),
    Name::timer("retry", "backoff"),
    Name::timer("hedge", "hedging"),
    Name::timer("due", "deadline").with_alias("deadline"),
    Name::command("get", "Get", "{who} requests {1}"),
    Name::command("surge", "Surge", "{who} sends requests at {1} its normal rate for {2}"),
    Name::command("flush", "Flush the cache", "{who}'s cache is flushed"),
    // Released wording that is hashed, is an ID or can be matched by goals
    Name::reworded("asked", "started"),
    Name::reworded("answered in time", "completed in time"),
    Name::reworded("given up", "failed"),
    Name::reworded("no back-off", "no backoff"),
    // Legends of figures and charts.
    Name::reworded("one in 100", "1 in 100 responses is slow"),
    Name::reworded("one in 10,000", "1 in 10,000 responses is slow"),
    Name::reworded("decorrelated", "decorrelated jitter"),
];
