//! Clocks, ordering, snapshots and locks.

use crate::{Term, define_term};

#[rustfmt::skip]
pub(super) const TERMS: &[Term] = &[
    define_term("wall clock", "clocks",
        "A clock that tells the date and time. It can differ between nodes and can jump forwards or backwards when it is corrected.")
        .with_synonyms("time-of-day clock, physical clock, system clock").with_informal_names("clock on the wall").with_lesson("clock-steps-back"),
    define_term("monotonic clock", "clocks",
        "A clock that never goes backwards. It is suitable for measuring durations, but its readings cannot be compared between nodes.")
        .with_lesson("clock-steps-back"),
    define_term("timestamp", "clocks dynamo",
        "A clock reading, physical or logical, that is attached to an event.")
        .with_informal_names("stamp").with_lesson("clock-steps-back"),
    define_term("clock skew", "clocks dynamo spanner",
        "The difference between two clocks' readings at the same instant.")
        .with_synonyms("clock offset").with_lesson("before-and-after"),
    define_term("clock drift", "clocks raft",
        "The rate at which a clock runs fast or slow compared with true time.")
        .with_synonyms("drift").with_lesson("who-may-read"),
    define_term("NTP", "clocks",
        "A protocol that estimates a clock's offset by exchanging timestamps with a time server. The error can be up to half the round-trip time.")
        .with_synonyms("Network Time Protocol, clock synchronisation, time server").with_lesson("ntp"),
    define_term("clock step", "clocks",
        "A correction that changes a clock's reading all at once.")
        .with_synonyms("clock jump").with_lesson("clock-steps-back"),
    define_term("slew", "clocks",
        "To correct a clock gradually by running it slightly faster or slower.")
        .with_lesson("ntp"),
    define_term("clock uncertainty", "clocks spanner",
        "A bound on how far a clock may be from true time. It grows between synchronisations.")
        .with_synonyms("uncertainty, uncertainty interval").with_informal_names("doubt").with_lesson("waiting-out-doubt"),
    define_term("TrueTime", "spanner clocks",
        "Spanner's clock API, which returns an interval that is guaranteed to contain the true time.")
        .with_lesson("only-the-second"),
    define_term("commit wait", "spanner clocks",
        "Delaying a commit's acknowledgement until its timestamp is certainly in the past, so that every later transaction gets a later timestamp.")
        .with_lesson("waiting-out-doubt"),
    define_term("happens-before", "clocks",
        "Event A happens before event B if A could have influenced B, through earlier steps on the same node or a chain of messages.")
        .with_synonyms("happened before, causality, causal order").with_lesson("before-and-after"),
    define_term("concurrent", "clocks dynamo documents",
        "Two events are concurrent if neither happens before the other.")
        .with_synonyms("concurrent events").with_lesson("no-now"),
    define_term("Lamport clock", "clocks",
        "A counter that a node increments on each event and advances past every timestamp that it receives. If A happens before B, A has the smaller timestamp.")
        .with_lesson("no-now"),
    define_term("vector clock", "clocks dynamo",
        "A logical clock with one counter per node. Comparing two vector timestamps shows whether one event happened before the other or they are concurrent.")
        .with_synonyms("vector timestamp").with_lesson("vector-clocks"),
    define_term("hybrid logical clock", "clocks",
        "A clock that combines the highest wall-clock time seen with a counter. It respects causality while staying close to real time.")
        .with_synonyms("HLC, hybrid clock").with_lesson("half-clock-half-count"),
    define_term("distributed snapshot", "snapshot",
        "A record of the state of every node and every channel, taken while the system keeps running.")
        .with_synonyms("global snapshot").with_lesson("moving-picture"),
    define_term("Chandy-Lamport algorithm", "snapshot",
        "An algorithm that takes a consistent snapshot by sending a marker along every FIFO channel.")
        .with_synonyms("Chandy-Lamport").with_lesson("moving-picture"),
    define_term("local state", "snapshot",
        "The data held by a single node at some moment.")
        .with_lesson("moving-picture"),
    define_term("channel state", "snapshot",
        "The messages that are in flight on a channel at the point of a snapshot.")
        .with_lesson("moving-picture"),
    define_term("marker", "snapshot",
        "A control message that separates the messages sent before a snapshot from those sent after it.")
        .with_lesson("moving-picture"),
    define_term("FIFO channel", "snapshot",
        "A one-way connection that delivers messages in the order in which they were sent.")
        .with_synonyms("channel, FIFO").with_lesson("moving-picture"),
    define_term("cut", "snapshot",
        "A division of every node's events into a past and a future. In a space-time diagram, it is a line that crosses each node's timeline once.")
        .with_lesson("moving-picture"),
    define_term("consistent cut", "snapshot",
        "A division of every node's events into past and future such that no message is received in the past but sent in the future.")
        .with_lesson("moving-picture"),
    define_term("stable property", "snapshot",
        "A property that stays true once it becomes true, such as deadlock or termination. A snapshot can detect it reliably.")
        .with_lesson("moving-picture"),
    define_term("distributed lock", "lock yours",
        "A lock that clients on different machines acquire from a shared service. It usually expires, so that a crashed holder cannot block the others forever.")
        .with_synonyms("lock service").with_lesson("lock-expired"),
    define_term("mutual exclusion", "lock yours clocks",
        "The guarantee that at most one process holds a lock at a time.")
        .with_synonyms("mutex").with_lesson("one-holder"),
    define_term("lease", "lock raft chain regions derived index spanner clocks gfs",
        "A right, such as holding a lock or acting as the leader, that is granted for a limited time and expires unless it is renewed.")
        .with_lesson("lock-expired"),
    define_term("fencing", "regions lock chain",
        "Preventing a former leader or lock holder from doing any more work once it has been replaced.")
        .with_synonyms("fence, STONITH").with_lesson("cut-for-seconds"),
    define_term("fencing token", "lock",
        "A number that increases each time a lock is granted. The storage service rejects any request whose token is lower than one it has already seen.")
        .with_synonyms("sequencer").with_informal_names("fencing number").with_lesson("lock-expired"),
    define_term("lock-delay", "lock",
        "A period after a lock expires in which it is not granted again, so that the old holder's in-flight requests can drain.")
        .with_lesson("lock-expired"),
    define_term("Redlock", "lock",
        "A locking algorithm in which a client must acquire the lock on a majority of independent Redis nodes within a time limit. It provides no fencing token.")
        .with_synonyms("Redis lock").with_lesson("lock-expired"),
    define_term("space-time diagram", "clocks",
        "A diagram with one timeline per process and an arrow for each message. One event happens before another if a path leads from the first to the second.")
        .with_lesson("no-now"),
    define_term("partial order", "clocks",
        "An order in which some pairs of elements are not comparable. Happens-before is a partial order, because it leaves concurrent events unordered.")
        .with_lesson("no-now"),
    define_term("round-trip delay", "clocks",
        "The time that a request and its response spend in the network. NTP computes it as (T4 − T1) − (T3 − T2), which leaves out the server's processing time.")
        .with_lesson("ntp"),
    define_term("Cristian's algorithm", "clocks",
        "A way to synchronise a clock by asking a time server for the time and adding half the round-trip delay.")
        .with_lesson("ntp"),
    define_term("stratum", "clocks",
        "A level in NTP's hierarchy. Reference clocks are stratum 0, and a server's stratum is one more than that of its source.")
        .with_lesson("ntp"),
    define_term("leap second", "clocks",
        "A second that is occasionally added to UTC to keep it aligned with the Earth's rotation. Many systems handle it by repeating a second.")
        .with_lesson("ntp"),
    define_term("leap smear", "clocks",
        "Absorbing a leap second by running clocks slightly slow for many hours, so that they never jump.")
        .with_lesson("ntp"),
    define_term("clock condition", "clocks",
        "The requirement that if event A happens before event B, then A has the smaller timestamp. For Lamport clocks, the converse does not hold.")
        .with_lesson("before-and-after"),
    define_term("causal history", "clocks",
        "An event together with all the events that happen before it. A vector timestamp summarises this set.")
        .with_lesson("vector-clocks"),
    define_term("FIFO broadcast", "causal-broadcast",
        "Reliable broadcast in which every node delivers each sender's messages in the order in which they were sent.")
        .with_lesson("causal-broadcast"),
    define_term("causal broadcast", "causal-broadcast",
        "Reliable broadcast in which a node delivers a message only after every message whose broadcast happened before it.")
        .with_lesson("causal-broadcast"),
    define_term("hold-back queue", "causal-broadcast",
        "A buffer in which a received message waits until the messages that must precede it have been delivered.")
        .with_lesson("causal-broadcast"),
    define_term("physical component", "clocks",
        "The part of a hybrid timestamp that holds the highest wall-clock time that the node has seen.")
        .with_lesson("half-clock-half-count"),
    define_term("logical component", "clocks",
        "The counter in a hybrid timestamp, which orders events that have the same physical component.")
        .with_lesson("half-clock-half-count"),
    define_term("maximum clock offset", "clocks",
        "The largest clock skew that a system assumes between its nodes. A node rejects timestamps that are further ahead of its own wall clock than this.")
        .with_lesson("half-clock-half-count"),
    define_term("Berkeley algorithm", "clocks",
        "Clock synchronisation without a reference clock. A coordinator averages the nodes' clocks, ignoring outliers, and sends each node a correction.")
        .with_lesson("ntp"),
    define_term("snapshot ID", "snapshot",
        "An identifier on each marker that lets nodes keep overlapping snapshots apart.")
        .with_lesson("moving-picture"),
    define_term("eager reliable broadcast", "reliable-broadcast",
        "Reliable broadcast in which each node relays a message to all the others when it first receives it. It costs O(n²) messages.")
        .with_lesson("reliable-broadcast"),
    define_term("Lamport timestamp", "clocks",
        "The value of a node's Lamport clock at an event. The node's ID breaks ties.")
        .with_lesson("no-now"),
    define_term("logical clock", "clocks",
        "A clock that counts events instead of measuring time, so that a cause is always ordered before its effects.")
        .with_lesson("no-now"),
    define_term("global state", "snapshot",
        "The state of every node, together with all messages in flight.")
        .with_lesson("moving-picture"),
];
