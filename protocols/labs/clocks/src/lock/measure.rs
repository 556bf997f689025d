//! The metrics computed from a run, and the plots over its duration.

use super::Fact;
use sim::count_facts;
use sim::figure::PlottedQuantity;
use sim::kit::ResponseStats;

sim::measures! {
    |trace, end|
    let answers = ResponseStats::from_successes(trace, end);

    /// Requests completed per second.
    throughput in "1/s" = answers.successes_per_second();
    /// The median latency of successful requests.
    latency_p50 in "ms" = answers.latency_percentile_ms(50);
    /// The 99th percentile latency of successful requests.
    latency_p99 in "ms" = answers.latency_percentile_ms(99);
    /// How many leases expired before their holder released the lock.
    expired = count_facts!(trace, Fact::Expired { .. });
    /// How many requests the store rejected.
    rejected = count_facts!(trace, Fact::Refused { .. });
    /// How many times a client overwrote other clients' changes with a stale copy of the list.
    lost_updates = count_facts!(trace, Fact::LostUpdate { .. });
}

sim::plots! {
    /// The latest fencing token that was granted, and the token of the latest write that the store accepted.
    /// A drop in the second curve means that a stale lock holder has overwritten a newer one.
    "locks": "Fencing tokens" in "" {
        "granted by" => PlottedQuantity::fact_value_per_actor("granted", 1),
        "accepted by the store" => PlottedQuantity::fact_value_per_actor("write-accepted", 2),
    }

    /// Requests per second that completed, and requests that were rejected or abandoned.
    "answers": "Throughput" in "1/s" {
        "answered" => PlottedQuantity::SuccessRate,
        "rejected or abandoned" => PlottedQuantity::FailureRate,
    }
}
