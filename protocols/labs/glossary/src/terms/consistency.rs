//! Consistency models and their anomalies.

use crate::{Term, define_term};

#[rustfmt::skip]
pub(super) const TERMS: &[Term] = &[
    define_term("consistency model", "dynamo raft",
        "A contract that says which results reads may return when data is replicated or accessed concurrently.")
        .with_synonyms("consistency level").with_lesson("consistency-hierarchy"),
    define_term("linearizability", "raft paxos pbft chain dynamo log yours",
        "The guarantee that every operation appears to take effect at one instant between its request and its response, as if there were a single copy of the data.")
        .with_synonyms("linearizable, strong consistency, atomic consistency").with_lesson("one-copy"),
    define_term("sequential consistency", "raft",
        "The guarantee that all operations appear to run in one order that preserves each client's own order, though not necessarily real time.")
        .with_synonyms("sequentially consistent")
        .with_lesson("consistency-hierarchy"),
    define_term("causal consistency", "documents clocks",
        "The guarantee that a client that sees a write also sees every write that causally precedes it.")
        .with_lesson("consistency-hierarchy"),
    define_term("weak causal consistency", "documents",
        "The guarantee that each read reflects its causal past, although different reads may order concurrent writes differently."),
    define_term("causal convergence", "documents",
        "The guarantee that reads respect causality and that all clients order concurrent writes in the same way.")
        .with_synonyms("causal+ consistency"),
    define_term("PRAM consistency", "dynamo",
        "The guarantee that all clients see any one client's writes in the order in which it issued them.")
        .with_synonyms("FIFO consistency"),
    define_term("eventual consistency", "dynamo derived documents",
        "The guarantee that once writes stop, all replicas eventually return the same value.")
        .with_synonyms("eventually consistent").with_lesson("cap-while-cut"),
    define_term("strong eventual consistency", "documents",
        "Every update eventually reaches every correct replica, and replicas with the same updates, in any order, have the same state.")
        .with_lesson("crdt-convergence"),
    define_term("convergence", "documents derived dynamo blocks",
        "The process by which replicas reach the same state after exchanging their updates.")
        .with_synonyms("convergent").with_lesson("edited-on-the-train"),
    define_term("bounded staleness", "derived regions spanner",
        "The guarantee that a read may return stale data, but never data that was replaced more than a fixed time ago.")
        .with_lesson("index-that-lagged"),
    define_term("read-your-writes", "derived percolator dynamo",
        "The guarantee that a client's reads reflect its own earlier writes.")
        .with_synonyms("read-after-write consistency, read your own writes").with_lesson("serializable-yet-stale"),
    define_term("monotonic reads", "derived dynamo",
        "The guarantee that a client never reads an older value than one it has already read.")
        .with_lesson("consistency-hierarchy"),
    define_term("monotonic writes", "dynamo",
        "The guarantee that a client's writes take effect in the order in which it issued them."),
    define_term("writes follow reads", "dynamo",
        "The guarantee that a write takes effect after every write that its client had already read."),
    define_term("regular register", "dynamo",
        "A register whose reads return either the last completed write or a write that overlaps the read. It is weaker than a linearizable register.")
        .with_lesson("quorum-overlap"),
    define_term("stale read", "raft chain derived dynamo regions percolator spanner",
        "A read that returns a value that had already been overwritten when the read began.")
        .with_synonyms("stale data").with_informal_names("old answer").with_lesson("leader-nobody-hears"),
    define_term("lost write", "raft chain log dynamo",
        "A write that was acknowledged but later disappears from the system.")
        .with_synonyms("data loss").with_lesson("clock-decides"),
    define_term("CAP theorem", "dynamo",
        "The result that during a network partition, a system cannot both stay linearizable and respond to every request.")
        .with_synonyms("CAP, Brewer's theorem").with_lesson("cap-while-cut"),
    define_term("PACELC", "regions dynamo",
        "An extension of the CAP theorem: during a partition a system trades availability against consistency, and otherwise it trades latency against consistency.")
        .with_lesson("cap-while-cut"),
    define_term("session guarantees", "dynamo",
        "Four guarantees about what a single client observes: read-your-writes, monotonic reads, monotonic writes and writes follow reads.")
        .with_lesson("consistency-hierarchy"),
    define_term("CP", "dynamo",
        "Describes a system that stays linearizable during a network partition by refusing some requests.")
        .with_lesson("cap-while-cut"),
    define_term("AP", "dynamo",
        "Describes a system that keeps answering on every side of a network partition, and may therefore return stale results.")
        .with_lesson("cap-while-cut"),
    define_term("composable", "dynamo",
        "A consistency model is composable if a system satisfies it whenever each of its objects does. Linearizability is composable, but sequential consistency is not.")
        .with_lesson("consistency-hierarchy"),
    define_term("write-only transaction", "dynamo",
        "A transaction that reads nothing and makes its writes to several keys visible together.")
        .with_lesson("cap-while-cut"),
];
