//! The list of built-in algorithms.

use super::Files;

/// Embeds the files of an algorithm, given its ID and the name of its workload.
macro_rules! algorithm {
    ($id:literal, $workload:literal) => {
        Files {
            definition: include_str!(concat!("../../algorithms/", $id, ".md")),
            program: include_str!(concat!("../../algorithms/", $id, ".py")),
            workload: include_str!(concat!("../../algorithms/workloads/", $workload, ".py")),
        }
    };
}

#[rustfmt::skip]
pub(super) static FILES: &[Files] = &[
    algorithm!("bully", "leadership"),
    algorithm!("ring-election", "elections"),
    algorithm!("ricart-agrawala", "mutex"),
    algorithm!("token-ring", "mutex"),
    algorithm!("reliable-broadcast", "deliveries"),
    algorithm!("causal-broadcast", "deliveries"),
    algorithm!("total-order-broadcast", "deliveries"),
    algorithm!("gossip", "versions"),
    algorithm!("chord", "lookups"),
    algorithm!("abd", "quorum_register"),
    algorithm!("optimistic-concurrency", "bookings"),
    algorithm!("three-phase-commit", "atomic_commit"),
    algorithm!("view-service", "failover"),
    algorithm!("mapreduce", "word_count"),
    algorithm!("gfs", "record_append"),
    algorithm!("nfs-and-afs", "shared_files"),
    algorithm!("zookeeper-lock", "session_lock"),
    algorithm!("cops", "causal_store"),
    algorithm!("bayou", "room_calendar"),
];
