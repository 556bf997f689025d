//! Names for the settings, measures, facts and timers that labs share. A lab can override any of them.

use super::Name;

pub(super) const NAMES_SHARED_BY_ALL_LABS: &[Name] = &[
    Name::setting("latency_min", "Minimum message latency"),
    Name::setting("latency_max", "Maximum message latency"),
    Name::setting("sync_min", "Minimum fsync time"),
    Name::setting("sync_max", "Maximum fsync time"),
    Name::setting("processing_time", "Processing time per event"),
    Name::switch("load", "Background load", "Without background load", "With background load"),
    Name::setting("think_time", "Client think time"),
    Name::setting("reads_share", "Share of reads"),
    Name::setting("timeout", "Client retry timeout"),
    Name::setting("client_deadline", "Client deadline"),
    Name::setting("nodes", "Nodes"),
    Name::setting("clients", "Clients"),
    Name::measure("throughput", "Throughput"),
    Name::measure("latency_p50", "Median latency"),
    Name::measure("latency_p99", "99th percentile latency"),
    Name::fact("crashed", "Crashed"),
    Name::fact("started", "Restarted"),
    Name::fact("aborted", "Aborted"),
    Name::fact("wiped", "Disk wiped"),
    Name::field("request", "Request"),
    Name::field("waiting-for", "Waiting for"),
    Name::field("queue", "Queued requests"),
    Name::role("client", "client"),
    Name::timer("think", "think-time"),
    Name::timer("retry", "retry"),
    Name::timer("give-up", "deadline"),
];
