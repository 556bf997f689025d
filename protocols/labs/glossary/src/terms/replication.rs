//! Replication, with and without a leader.

use crate::{Term, define_term};

#[rustfmt::skip]
pub(super) const TERMS: &[Term] = &[
    define_term("replication", "chain raft dynamo log regions",
        "Keeping copies of the same data on several nodes, to survive failures or to serve more reads.")
        .with_lesson("one-then-two"),
    define_term("replica", "chain raft dynamo pbft spanner regions",
        "A node that holds a copy of the data.")
        .with_informal_names("copy").with_lesson("one-then-two"),
    define_term("primary-backup", "chain",
        "Replication in which one node, the primary, accepts all writes and forwards them to backups that can take over if it fails.")
        .with_synonyms("primary-replica, leader-follower, master-slave, single-leader replication").with_lesson("primary-dies"),
    define_term("primary", "chain pbft",
        "The replica that accepts and orders writes.")
        .with_synonyms("master").with_lesson("primary-dies"),
    define_term("backup", "chain pbft",
        "A replica that follows the primary and can take over from it.")
        .with_synonyms("standby, secondary").with_lesson("two-who-lead"),
    define_term("synchronous replication", "chain regions",
        "Replication in which a write is acknowledged only after replicas have confirmed that they have it.")
        .with_synonyms("sync replication").with_lesson("primary-dies"),
    define_term("asynchronous replication", "chain regions",
        "Replication in which a write is acknowledged before replicas have it. It is fast, but a failover can lose acknowledged writes.")
        .with_synonyms("async replication").with_lesson("primary-dies"),
    define_term("replication lag", "derived chain regions",
        "How far a replica is behind the source of its data, measured in time or in writes.")
        .with_synonyms("lag, replica lag").with_lesson("index-that-lagged"),
    define_term("failover", "chain regions",
        "Promoting a replica to take over from a primary that appears to have failed.")
        .with_synonyms("promotion").with_lesson("primary-dies"),
    define_term("failover manager", "chain",
        "A service that monitors replicas, removes failed ones and decides which replica is the primary.")
        .with_synonyms("configuration manager").with_lesson("two-who-lead"),
    define_term("split brain", "chain regions raft view-service",
        "A state in which two nodes both act as the leader and accept conflicting writes.")
        .with_synonyms("dual primary").with_lesson("two-who-lead"),
    define_term("epoch", "sharding log regions chain training",
        "A number that increases whenever leadership or ownership changes, so that messages from an earlier configuration can be rejected.")
        .with_synonyms("generation, leader epoch").with_lesson("which-shard"),
    define_term("chain replication", "chain",
        "Replication in which each write passes along a fixed sequence of nodes and is acknowledged by the last one.")
        .with_lesson("ask-the-tail"),
    define_term("head", "chain",
        "The first node in chain replication, which receives all writes.")
        .with_lesson("ask-the-tail"),
    define_term("tail", "chain",
        "The last node in chain replication. It has only committed writes, so it can serve consistent reads.")
        .with_lesson("ask-the-tail"),
    define_term("CRAQ", "chain",
        "A variant of chain replication in which any node can serve reads. A node first checks with the tail if its latest version is dirty, meaning not yet known to be committed.")
        .with_synonyms("apportioned queries").with_lesson("ask-the-tail"),
    define_term("read replica", "regions scale spanner",
        "A replica that serves reads to reduce latency or the load on the leader. Its data may be stale.")
        .with_synonyms("follower read, non-voting replica").with_lesson("may-not-leave"),
    define_term("voter", "regions raft",
        "A replica that takes part in elections and counts towards the quorum for writes.")
        .with_synonyms("voting replica"),
    define_term("region", "regions",
        "A geographic area with one or more data centres. Messages between regions take tens to hundreds of milliseconds.")
        .with_synonyms("multi-region, geo-replication").with_lesson("cut-for-seconds"),
    define_term("availability zone", "regions",
        "One or more data centres within a region that are designed to fail independently of the region's other zones.")
        .with_synonyms("zone, AZ").with_lesson("cut-for-seconds"),
    define_term("RPO", "regions",
        "The most data that may be lost in a disaster, expressed as a period of recent writes.")
        .with_synonyms("recovery point objective").with_lesson("cut-for-seconds"),
    define_term("RTO", "regions",
        "The longest time that a service may stay unavailable after a disaster.")
        .with_synonyms("recovery time objective").with_lesson("cut-for-seconds"),
    define_term("data residency", "regions",
        "The requirement that certain data is stored only in a particular country or region.")
        .with_synonyms("data domiciling, data sovereignty").with_lesson("may-not-leave"),
    define_term("multi-leader replication", "documents",
        "Replication in which several nodes accept writes independently, so conflicting writes must be resolved afterwards.")
        .with_synonyms("multi-master, active-active").with_lesson("siblings"),
    define_term("leaderless replication", "dynamo",
        "Replication in which any replica can accept a write, and reads and writes each contact several replicas.")
        .with_synonyms("Dynamo-style replication").with_lesson("quorum-overlap"),
    define_term("strict quorum", "dynamo",
        "A scheme in which a write waits for W of a key's N replicas and a read for R, with R + W > N, so that every read quorum overlaps every write quorum.")
        .with_synonyms("R + W > N").with_lesson("quorum-overlap"),
    define_term("sloppy quorum", "dynamo",
        "A quorum that counts substitute nodes when a key's usual replicas are unreachable. Writes stay available, but reads may miss them.")
        .with_synonyms("fallback node").with_informal_names("stand in").with_lesson("quorum-overlap"),
    define_term("hinted handoff", "dynamo",
        "Storing a write on a substitute node, which forwards it to the intended replica once that replica is reachable again.")
        .with_synonyms("hint").with_lesson("merkle-trees"),
    define_term("preference list", "dynamo",
        "The ordered list of nodes that are responsible for storing a key.")
        .with_synonyms("replica set").with_lesson("the-ring"),
    define_term("read repair", "dynamo",
        "Updating the stale replicas that a read discovers when it compares their responses.")
        .with_lesson("quorum-overlap"),
    define_term("anti-entropy", "dynamo bayou",
        "A background process in which replicas compare their data and copy whatever is missing.")
        .with_synonyms("background repair").with_lesson("deleted-returns"),
    define_term("version vector", "dynamo",
        "A set of counters, one per replica, attached to a value. Comparing two version vectors shows whether one write supersedes the other or they are concurrent.")
        .with_lesson("siblings"),
    define_term("siblings", "dynamo",
        "Values of the same key that were written concurrently. The store keeps all of them until a client merges them.")
        .with_synonyms("concurrent writes, conflicting writes").with_lesson("siblings"),
    define_term("conflict resolution", "dynamo documents",
        "Combining concurrent versions of the same data into one.")
        .with_synonyms("reconciliation, merge").with_lesson("siblings"),
    define_term("last writer wins", "dynamo documents",
        "Resolving a conflict by keeping the write with the latest timestamp and discarding the others.")
        .with_synonyms("LWW, last write wins").with_lesson("clock-decides"),
    define_term("tombstone", "dynamo documents derived",
        "A record that a value was deleted. It stops a replica that missed the deletion from bringing the value back.")
        .with_synonyms("deletion marker").with_informal_names("mark").with_lesson("deleted-returns"),
    define_term("garbage collection", "documents dynamo",
        "Discarding data that is no longer needed. A tombstone can be discarded safely only after every replica has seen it.")
        .with_synonyms("tombstone collection").with_lesson("old-phone"),
    define_term("CRDT", "documents yours",
        "A data type whose replicas can be updated independently and merged automatically, always converging to the same state.")
        .with_synonyms("conflict-free replicated data type").with_lesson("crdt-convergence"),
    define_term("operational transformation", "documents",
        "An alternative to CRDTs for collaborative editing, in which each edit is adjusted for the concurrent edits that were applied before it.")
        .with_lesson("edited-on-the-train"),
    define_term("commutative", "documents",
        "Two operations are commutative if applying them in either order gives the same result.")
        .with_synonyms("commutativity").with_lesson("count-once"),
    define_term("concurrent edits", "documents",
        "Changes made to the same document on different devices, each without knowledge of the other.")
        .with_synonyms("collaborative editing").with_lesson("edited-on-the-train"),
    define_term("interleaving", "documents isolation",
        "One of the orders in which concurrent steps can happen. In collaborative editing, it is also the anomaly in which two passages inserted concurrently at one position end up mixed together.")
        .with_lesson("edited-on-the-train"),
    define_term("local-first", "documents",
        "Software that keeps its data on the user's device, works offline and synchronises when it can.")
        .with_synonyms("offline-first").with_lesson("edited-on-the-train"),
    define_term("ABD register", "abd yours",
        "An algorithm for a linearizable read/write register without a leader. Every operation contacts a majority, and a read writes its result back before returning.")
        .with_synonyms("ABD, quorum register").with_lesson("abd"),
    define_term("distributed hash table", "chord",
        "A key-value lookup service spread over many nodes, each of which knows only a few others. In Chord, a lookup among n nodes takes about log n hops.")
        .with_lesson("chord"),
    define_term("dotted version vector", "dynamo",
        "A version vector that stores a write's own ID (its dot) separately from the versions that its writer had seen, so that concurrent writes through one coordinator are recognised as concurrent.")
        .with_lesson("siblings"),
    define_term("resurrection", "dynamo",
        "The return of deleted data, copied back from a replica that missed the deletion after the other replicas have lost their record of it.")
        .with_lesson("deleted-returns"),
    define_term("grace period", "dynamo",
        "How long a tombstone is kept before it is purged. Every replica must receive the tombstone within this time, or the deleted data can come back.")
        .with_lesson("deleted-returns"),
    define_term("G-counter", "documents",
        "A grow-only counter CRDT. Each replica increments its own entry, a merge takes the maximum of each entry, and the value is the sum of the entries.")
        .with_lesson("crdt-convergence"),
    define_term("state-based CRDT", "documents",
        "A CRDT whose replicas exchange their whole state and combine it with a merge that is commutative, associative and idempotent.")
        .with_lesson("crdt-convergence"),
    define_term("operation-based CRDT", "documents",
        "A CRDT whose replicas exchange individual operations. Concurrent operations must commute, and each must be applied exactly once, usually in causal order.")
        .with_lesson("crdt-convergence"),
    define_term("associative", "documents",
        "Describes an operation for which grouping does not matter: merging a with b and then with c gives the same result as merging a with the merge of b and c.")
        .with_lesson("crdt-convergence"),
    define_term("causal delivery", "documents",
        "Applying a message or operation only after all those that happened before it have been applied.")
        .with_lesson("crdt-convergence"),
    define_term("observed-remove set", "documents",
        "A set CRDT (OR-set) in which each addition has a unique ID and a removal deletes only the IDs that it has seen. An addition therefore wins over a concurrent removal.")
        .with_lesson("crdt-convergence"),
    define_term("RGA", "documents",
        "Replicated Growable Array, a list CRDT that places each item after an existing item and orders insertions at the same position newest first.")
        .with_lesson("edited-on-the-train"),
    define_term("Fugue", "documents",
        "A list CRDT that attaches each item to its left or right neighbour in a tree, so that concurrent runs of insertions do not interleave.")
        .with_lesson("edited-on-the-train"),
    define_term("last-writer-wins register", "documents",
        "A CRDT that holds one value and resolves concurrent writes by keeping the one with the highest timestamp.")
        .with_lesson("edited-on-the-train"),
    define_term("multi-value register", "documents",
        "A CRDT that keeps the values of all concurrent writes until a later write, which has seen them, replaces them.")
        .with_lesson("edited-on-the-train"),
    define_term("causal stability", "documents",
        "The state of an update that every replica is known to have applied, so that no concurrent update can still arrive. The metadata of a stable update can be discarded.")
        .with_lesson("old-phone"),
    define_term("semi-synchronous replication", "chain",
        "Replication in which a write waits for one standby, while the other standbys receive it asynchronously.")
        .with_lesson("primary-dies"),
    define_term("dirty version", "chain",
        "In CRAQ, a version that a replica has stored but does not yet know to be committed.")
        .with_lesson("ask-the-tail"),
    define_term("clean version", "chain",
        "In CRAQ, a version that a replica knows to be committed. If its newest version is clean, the replica can serve a read locally.")
        .with_lesson("ask-the-tail"),
    define_term("version query", "chain",
        "In CRAQ, a replica's request to the tail for the number of a key's latest committed version.")
        .with_lesson("ask-the-tail"),
    define_term("update propagation invariant", "chain",
        "In chain replication, the property that each replica's log is a prefix of its predecessor's log.")
        .with_lesson("chain-failures"),
    define_term("state transfer", "chain view-service",
        "Copying the current data to a new or lagging replica so that it can take part in replication.")
        .with_lesson("chain-failures"),
    define_term("fail-stop", "chain",
        "A failure model in which a faulty node halts, and the other nodes can reliably detect that it has halted.")
        .with_lesson("chain-failures"),
    define_term("metadata", "regions",
        "Data that describes other data, such as a record of which nodes store which keys.")
        .with_lesson("may-not-leave"),
    define_term("re-replication", "regions",
        "Creating a new replica to replace a lost one, in order to restore the replication factor.")
        .with_lesson("may-not-leave"),
    define_term("output rule", "chain",
        "In VMware FT, the primary holds back each output until the backup has acknowledged the log entry for the operation that produced it.")
        .with_lesson("primary-dies"),
    define_term("view service", "view-service",
        "A service that monitors servers and announces numbered views, each of which names the current primary and backup.")
        .with_lesson("view-service"),
    define_term("test-and-set", "regions",
        "An atomic operation that sets a flag and returns its previous value, so that only one of several callers finds the flag clear.")
        .with_lesson("cut-for-seconds"),
    define_term("read-one, write-all", "dynamo",
        "A quorum scheme with R = 1 and W = N. Reads are fast and highly available, but a single unavailable replica stops all writes.")
        .with_lesson("quorum-overlap"),
    define_term("finger table", "chord",
        "A Chord node's routing table, which lists the successors of the positions 1, 2, 4, 8 and so on ahead of it. It lets a lookup among n nodes finish in O(log n) hops.")
        .with_lesson("chord"),
    define_term("stabilisation", "chord",
        "Chord's periodic repair of successor pointers. Each node asks its successor for that node's predecessor, and so discovers nodes that have joined between them.")
        .with_lesson("chord"),
    define_term("successor list", "chord",
        "A Chord node's list of the next few nodes on the ring, which lets it replace a successor that has failed.")
        .with_lesson("chord"),
    define_term("tentative write", "bayou",
        "In Bayou, a write that a replica has applied but whose place in the order is not final. It may be rolled back and run again with a different result.")
        .with_lesson("bayou"),
    define_term("committed write", "bayou",
        "In Bayou, a write whose place in the order has been fixed by the primary replica, so that its result can no longer change.")
        .with_lesson("bayou"),
    define_term("causal context", "dynamo",
        "The version information that a client gets from a read and sends with its next write, to say which values that write replaces.")
        .with_lesson("siblings"),
    define_term("record append", "gfs",
        "A GFS operation that adds a record to a file at least once, at an offset that the primary chooses.")
        .with_lesson("gfs"),
    define_term("chunk version number", "gfs",
        "A counter that the GFS master raises with each new lease, to detect stale replicas.")
        .with_lesson("gfs"),
    define_term("merge procedure", "bayou",
        "In Bayou, deterministic code in a write that chooses another update if the write meets a conflict.")
        .with_lesson("bayou"),
    define_term("dependency check", "cops",
        "In COPS, waiting until a write's causal predecessors are visible locally. In Bayou, a write's test for a conflict.")
        .with_lesson("cops"),
];
