//! The measures computed from a run, and the plots over time.

use super::Fact;
use sim::count_facts;
use sim::figure::PlottedQuantity;
use sim::kit::{ResponseStats, percent};

sim::measures! {
    |trace, end|
    let probes = count_facts!(trace, Fact::Pings { .. });

    /// Requests completed per second.
    answered in "1/s" = ResponseStats::from_successes(trace, end).successes_per_second();
    /// The share of probes that got neither a direct nor an indirect ack.
    unanswered in "%" = percent(probes - count_facts!(trace, Fact::Reaches { .. }), probes);
    /// How many times a member suspected another member after its own probe failed.
    suspicions = count_facts!(trace, Fact::Suspects { .. });
    /// How many times a member declared another member dead after a timeout.
    burials = count_facts!(trace, Fact::Buries { .. });
    /// How many times a member refuted a report that it was suspected or dead.
    refuted = count_facts!(trace, Fact::Refutes { .. });
}

sim::plots! {
    /// How many members each member considers alive, including itself.
    "alive": "Members considered alive" in "members" {
        "alive" => PlottedQuantity::fact_value_per_actor("looks", 0),
    }

    /// With detector=phi, the highest φ that each member has for any other member. φ grows with the length of
    /// a silence, and the silent member is declared dead when φ reaches the threshold.
    "phi": "Suspicion level (φ)" in "" {
        "φ" => PlottedQuantity::fact_value_per_actor("looks", 1),
    }

    /// Requests completed per second, and requests that clients gave up on.
    "answers": "Requests" in "1/s" {
        "answered" => PlottedQuantity::SuccessRate,
        "given up" => PlottedQuantity::FailureRate,
    }
}
