//! Overload, and the defences against it.

use crate::{Term, define_term};

#[rustfmt::skip]
pub(super) const TERMS: &[Term] = &[
    define_term("retry", "resilience index raft",
        "Another attempt at a request that failed or timed out. The earlier attempt may still have taken effect.")
        .with_informal_names("ask again").with_lesson("lost-answer"),
    define_term("deadline", "resilience scale",
        "The time after which a request's result is no longer useful. Passing it along lets downstream services skip expired work.")
        .with_lesson("the-breaker"),
    define_term("retry storm", "resilience index",
        "An overload that is sustained by clients retrying the requests that the overload causes to fail.")
        .with_lesson("retries-that-kill"),
    define_term("retry amplification", "resilience",
        "The multiplication of load that occurs when several layers of a system each retry failed calls.")
        .with_lesson("retries-that-kill"),
    define_term("retry budget", "resilience",
        "A limit on retries as a fraction of ordinary requests, so that retries cannot multiply the load.")
        .with_lesson("retries-that-kill"),
    define_term("exponential backoff", "index resilience",
        "Waiting longer before each successive retry, typically twice as long, to give an overloaded service time to recover.")
        .with_synonyms("backoff, back-off").with_lesson("everyone-asks"),
    define_term("jitter", "index resilience",
        "Random variation added to a delay, so that clients that failed together do not all retry together.")
        .with_lesson("everyone-asks"),
    define_term("goodput", "resilience",
        "The rate of requests that succeed in time to be useful. Under overload, it can fall to zero while servers stay fully busy.")
        .with_lesson("retries-that-kill"),
    define_term("metastable failure", "resilience index",
        "An outage that continues after its trigger has gone, because a feedback loop such as retries keeps the system overloaded.")
        .with_synonyms("metastable, sustaining effect").with_lesson("retries-that-kill"),
    define_term("cascading failure", "resilience index",
        "A failure that spreads because the loss or slowness of one component overloads others.")
        .with_lesson("the-breaker"),
    define_term("circuit breaker", "resilience",
        "A guard that stops calling a failing service for a while and fails those calls immediately instead.")
        .with_synonyms("breaker").with_lesson("the-breaker"),
    define_term("half-open", "resilience",
        "The state in which a circuit breaker lets a few trial requests through to test whether the service has recovered.")
        .with_lesson("the-breaker"),
    define_term("bulkhead", "resilience",
        "A limit on the resources that calls to one dependency may use, so that its failure cannot exhaust them all.")
        .with_lesson("cold-cache"),
    define_term("hedged request", "resilience",
        "A duplicate request sent to another replica when the first is slow. The caller uses whichever response arrives first.")
        .with_synonyms("hedging").with_lesson("the-breaker"),
    define_term("load shedding", "resilience index",
        "Rejecting some requests under overload, so that the rest can be served in time.")
        .with_synonyms("admission control").with_informal_names("turn away").with_lesson("everyone-asks"),
    define_term("backpressure", "resilience",
        "A signal from an overloaded component that tells its callers to slow down.")
        .with_synonyms("flow control").with_lesson("retries-that-kill"),
    define_term("throttling", "functions resilience",
        "Rejecting or delaying requests that exceed a set limit on their rate or concurrency.")
        .with_synonyms("rate limiting, HTTP 429").with_lesson("ten-each"),
    define_term("graceful degradation", "resilience",
        "Returning a reduced but useful result when a dependency fails, instead of an error.")
        .with_synonyms("fallback").with_lesson("the-breaker"),
    define_term("front end", "resilience scale",
        "The service that receives client requests and calls other services to fulfil them.")
        .with_synonyms("gateway").with_informal_names("front").with_lesson("retries-that-kill"),
    define_term("rolling restart", "index scale",
        "Restarting or upgrading servers a few at a time, so that the rest keep serving.")
        .with_synonyms("rolling deployment, rolling update").with_lesson("restart-of-hours"),
    define_term("blast radius", "index",
        "How much of a system a single failure or operator error can affect.")
        .with_lesson("restart-of-hours"),
    define_term("hit ratio", "resilience",
        "The fraction of requests that a cache serves without reading from the store behind it.")
        .with_lesson("cold-cache"),
    define_term("gutter pool", "resilience",
        "A small pool of idle cache servers in Facebook's memcache that takes over the requests of a failed server, so that they do not reach the database.")
        .with_lesson("cold-cache"),
    define_term("activity", "jobs",
        "A step of a workflow that may be non-deterministic or have side effects. Its result is recorded in the event history, so that a replay does not execute it again.")
        .with_lesson("workflow-replay"),
    define_term("durable timer", "jobs",
        "A timer that is stored with a workflow's history, so that it survives crashes and occupies no worker while the workflow sleeps.")
        .with_lesson("workflow-replay"),
    define_term("non-determinism error", "jobs",
        "The error raised when replayed workflow code makes a call that differs from the one recorded in its event history.")
        .with_lesson("workflow-replay"),
    define_term("end-to-end argument", "jobs",
        "The principle that a guarantee such as duplicate suppression can be fully provided only by the endpoints, not by the layers between them.")
        .with_lesson("agent-ran-twice"),
    define_term("head-of-line blocking", "functions",
        "The delay of every message in an ordered queue because the message at the front cannot be processed.")
        .with_lesson("one-bad-order"),
    define_term("redrive", "functions",
        "Moving messages from a dead-letter queue back to their original queue, so that they are processed again.")
        .with_lesson("one-bad-order"),
    define_term("transient failure", "functions",
        "A failure with a temporary cause, such as an outage or overload, so that a later retry can succeed.")
        .with_lesson("one-bad-order"),
    define_term("Little's law", "functions",
        "In a stable system, the average number of requests in progress equals their arrival rate times their average duration.")
        .with_lesson("ten-each"),
    define_term("deadline propagation", "resilience",
        "Passing a request's deadline to every downstream call, so that each service can skip expired work.")
        .with_lesson("the-breaker"),
];
