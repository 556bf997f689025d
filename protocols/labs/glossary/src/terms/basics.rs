//! Networks, failures and general properties.

use crate::{Term, define_term};

#[rustfmt::skip]
pub(super) const TERMS: &[Term] = &[
    define_term("node", "raft dynamo",
        "One process or machine in a distributed system. It has its own state and communicates with other nodes only through messages.")
        .with_lesson("one-then-two"),
    define_term("client", "raft yours",
        "A program that sends requests to a system and waits for the responses."),
    define_term("network partition", "raft dynamo chain regions swim",
        "A network failure that stops some nodes from communicating with others, while the nodes themselves keep running.")
        .with_synonyms("partition, netsplit, network split").with_informal_names("cut off").with_lesson("lost-write"),
    define_term("partial partition", "raft",
        "A network failure in which only some links, or only one direction of a link, stop working. Nodes then disagree about which nodes are reachable.")
        .with_informal_names("half-broken link").with_lesson("half-broken-link"),
    define_term("asynchronous network", "swim paxos",
        "A network with no upper bound on message delay. In such a network, a crashed node cannot be told apart from a slow one.")
        .with_synonyms("asynchronous model, unbounded delay").with_lesson("slow-or-dead"),
    define_term("in-flight message", "snapshot",
        "A message that has been sent but not yet received.")
        .with_synonyms("in flight, in transit").with_informal_names("on its way").with_lesson("moving-picture"),
    define_term("message loss", "yours saga",
        "A network fault in which a message never arrives. The sender can detect it only by the absence of a response.")
        .with_synonyms("packet loss, dropped message, unreliable network").with_lesson("tell-everybody"),
    define_term("message duplication", "yours saga log",
        "The arrival of the same message more than once, usually because it was retransmitted.")
        .with_synonyms("duplicate message").with_lesson("count-once"),
    define_term("message reordering", "raft snapshot",
        "The arrival of messages in a different order from the one in which they were sent.")
        .with_synonyms("out-of-order delivery").with_lesson("old-letter"),
    define_term("timeout", "resilience swim index raft",
        "A limit on how long to wait for a response. When it expires, the caller cannot tell whether the request was carried out.")
        .with_informal_names("patience").with_lesson("slow-or-dead"),
    define_term("acknowledgement", "jobs log chain raft",
        "A message confirming that a request or message has been received, stored or processed.")
        .with_synonyms("ack, acknowledgment").with_informal_names("ok").with_lesson("got-it"),
    define_term("process pause", "lock swim",
        "A period in which a process does not run, for example during garbage collection or a virtual machine migration. The process resumes unaware that time has passed.")
        .with_synonyms("GC pause, stop-the-world pause").with_informal_names("sleep").with_lesson("lock-expired"),
    define_term("crash recovery", "raft 2pc yours",
        "Restarting after a crash, with everything in memory lost, and rebuilding state from what was saved on disk.")
        .with_synonyms("crash-recovery model").with_lesson("system-models"),
    define_term("fsync", "raft yours log paxos dynamo scale",
        "The system call that forces buffered writes to disk. Data that has been written but not synced can be lost in a crash.")
        .with_synonyms("flush to disk, disk sync").with_lesson("no-id-twice"),
    define_term("write-ahead log", "2pc yours saga",
        "An append-only file in which a node records each change before acting on it, so that it can recover after a crash.")
        .with_synonyms("WAL, redo log, forced write").with_lesson("whole-or-not"),
    define_term("durability", "raft yours chain log dynamo paxos 2pc saga clocks",
        "The guarantee that a write is not lost once it has been acknowledged, even if nodes crash.")
        .with_synonyms("durable").with_informal_names("for good").with_lesson("one-then-two"),
    define_term("safety", "paxos raft",
        "A property stating that something bad never happens, such as two different values being chosen.")
        .with_synonyms("safety property").with_lesson("safety-and-liveness"),
    define_term("liveness", "paxos raft pbft",
        "A property stating that something good eventually happens, such as every request getting a response.")
        .with_synonyms("progress, liveness property").with_lesson("half-broken-link"),
    define_term("availability", "scale dynamo raft",
        "The fraction of time, or of requests, for which a system responds successfully. In the CAP theorem, it means that every request to a working node eventually succeeds.")
        .with_synonyms("high availability, uptime").with_lesson("five-pieces"),
    define_term("fault tolerance", "raft pbft",
        "The ability of a system to keep working when some of its parts fail. Tolerating f crashes with majority quorums takes 2f + 1 nodes.")
        .with_synonyms("redundancy").with_lesson("one-then-two"),
    define_term("single point of failure", "index 2pc",
        "A component whose failure stops the whole system, because every request depends on it.")
        .with_synonyms("SPOF, critical path").with_informal_names("on the path").with_lesson("one-then-two"),
    define_term("latency", "scale regions",
        "The time from sending a request to receiving its response.")
        .with_synonyms("response time").with_lesson("ten-more-servers"),
    define_term("round-trip latency", "regions clocks",
        "The time that a message takes to reach another node, plus the time that the reply takes to come back.")
        .with_synonyms("round trip, RTT, round-trip time").with_informal_names("there and back").with_lesson("cut-for-seconds"),
    define_term("tail latency", "training resilience",
        "The latency of the slowest requests, such as the slowest 1%. It matters most when an operation must wait for many nodes.")
        .with_synonyms("p99, 99th percentile").with_lesson("all-wait-for-one"),
    define_term("throughput", "scale",
        "The number of operations that a system completes per unit of time.")
        .with_synonyms("requests per second, QPS").with_lesson("ten-more-servers"),
    define_term("race condition", "derived lock",
        "A bug in which the result depends on the order of concurrent events.")
        .with_synonyms("race").with_lesson("late-answer"),
    define_term("Two Generals problem", "saga raft",
        "The result that two parties cannot become certain of their agreement over a link that may lose messages, because the last message can always be lost.")
        .with_synonyms("two generals").with_lesson("lost-answer"),
    define_term("checksum", "training",
        "A small value computed from data and stored or sent with it, so that corruption can be detected.")
        .with_lesson("whole-or-not"),
    define_term("silent data corruption", "training",
        "A hardware fault that produces wrong data without reporting an error.")
        .with_synonyms("SDC, bit flip"),
    define_term("failure", "raft",
        "The system as a whole not providing its service, for example by losing data or not responding. Compare a fault, which affects one component.")
        .with_lesson("one-then-two"),
    define_term("partial failure", "swim",
        "A situation in which some nodes or links have stopped working while the rest of the system keeps running, often without knowing which parts are affected.")
        .with_lesson("slow-or-dead"),
    define_term("synchronous network", "swim",
        "A system model with a known upper bound on message delays and process pauses. In this model, a timeout can detect crashes without false positives.")
        .with_lesson("slow-or-dead"),
    define_term("eventually perfect failure detector", "swim",
        "A failure detector that may make mistakes for a while, but eventually suspects every crashed node and no live node.")
        .with_lesson("slow-or-dead"),
    define_term("system model", "raft",
        "The assumptions that an algorithm makes about how links, nodes and timing may misbehave. Its guarantees hold only while those assumptions do.")
        .with_lesson("system-models"),
    define_term("fair-loss link", "raft",
        "A link that may lose, duplicate or reorder messages, but eventually delivers a message that is resent often enough.")
        .with_lesson("system-models"),
    define_term("reliable link", "raft",
        "A link that delivers every message exactly once if neither end crashes. It can be built from a fair-loss link with retries and deduplication.")
        .with_lesson("system-models"),
    define_term("crash-stop model", "raft",
        "The assumption that a node fails only by crashing, and that a crashed node never returns.")
        .with_lesson("system-models"),
    define_term("synchronous model", "raft",
        "The assumption that message delays and processing times have known upper bounds, so that a timeout proves a crash.")
        .with_lesson("system-models"),
    define_term("partial synchrony", "raft",
        "The assumption that delays are bounded most of the time, but may exceed the bound for finite periods of unknown length.")
        .with_lesson("system-models"),
    define_term("agreement", "paxos",
        "The safety property of consensus that no two nodes decide on different values.")
        .with_lesson("safety-and-liveness"),
    define_term("validity", "paxos",
        "The safety property of consensus that the decided value was proposed by some node.")
        .with_lesson("safety-and-liveness"),
    define_term("integrity", "paxos",
        "The safety property of consensus that no node decides more than once.")
        .with_lesson("safety-and-liveness"),
    define_term("termination", "paxos",
        "The liveness property of consensus that every node that does not crash eventually decides.")
        .with_lesson("safety-and-liveness"),
    define_term("event handler", "yours",
        "A function that a node runs when something happens, such as a request or a message arriving or a timer expiring.")
        .with_lesson("first-program"),
    define_term("restart counter", "yours",
        "A number on disk that a node increments every time it starts, so that nothing it issues after a restart can be confused with what it issued before. It is also called an incarnation number.")
        .with_lesson("no-id-twice"),
    define_term("retransmission", "yours",
        "Sending a message again until the receiver acknowledges it. It overcomes message loss but can create duplicates.")
        .with_lesson("tell-everybody"),
    define_term("best-effort broadcast", "reliable-broadcast yours",
        "A broadcast that reaches every correct node as long as the sender does not crash. If the sender crashes, some nodes may deliver the message and others may not.")
        .with_lesson("reliable-broadcast"),
    define_term("PN-counter", "yours",
        "A CRDT counter that supports subtraction. It combines one G-counter for increments with another for decrements, and its value is their difference.")
        .with_lesson("count-once"),
    define_term("critical section", "yours",
        "Code that uses a shared resource and that only one client may run at a time.")
        .with_lesson("one-holder"),
    define_term("write-back", "yours",
        "The second phase of an ABD read, which stores the newest value on a majority before returning it, so that no later read can return an older value.")
        .with_lesson("more-than-half"),
    define_term("stub", "raft",
        "Generated code that turns a function call into a request message, or a request message back into a function call.")
        .with_lesson("lost-answer"),
    define_term("marshalling", "raft",
        "Encoding a call's arguments or result as bytes, so that they can be sent in a message.")
        .with_lesson("lost-answer"),
    define_term("detection time", "swim",
        "The time from a node's crash until a failure detector declares it dead.")
        .with_lesson("slow-or-dead"),
    define_term("omission failure", "raft",
        "A failure in which a node or link drops some messages but otherwise keeps working.")
        .with_lesson("system-models"),
    define_term("timing failure", "raft",
        "A failure in which a correct result comes outside its specified time bound.")
        .with_lesson("system-models"),
    define_term("response failure", "raft",
        "A failure in which a server replies with a wrong value or makes a wrong state change.")
        .with_lesson("system-models"),
    define_term("FIFO client order", "yours",
        "ZooKeeper's guarantee that each client's requests are executed in the order in which that client sent them.")
        .with_lesson("one-copy"),
    define_term("watch", "zookeeper-lock",
        "In ZooKeeper, a one-time notification that a znode has changed. It reaches the client before the client can read the new data.")
        .with_lesson("zookeeper-lock"),
    define_term("token-ring mutual exclusion", "token-ring",
        "A locking algorithm in which one token circulates around a ring, and only the node that holds it may enter the critical section.")
        .with_lesson("token-ring"),
    define_term("ephemeral znode", "zookeeper-lock",
        "A ZooKeeper record that is deleted automatically when its creator's session ends or times out.")
        .with_lesson("zookeeper-lock"),
    define_term("bully algorithm", "bully",
        "An election algorithm in which a node becomes leader if no node with a higher ID replies before a timeout. It assumes a synchronous system.")
        .with_lesson("bully-election"),
    define_term("ring election", "ring-election",
        "An election in which IDs travel around a ring and only the highest survives. The node that receives its own ID becomes the leader.")
        .with_lesson("ring-election"),
    define_term("Ricart-Agrawala algorithm", "ricart-agrawala",
        "Mutual exclusion without a server: a node enters once every other node has given permission, and Lamport timestamps decide between competing requests.")
        .with_lesson("ricart-agrawala"),
    define_term("bivalent", "paxos",
        "Describes a state of a consensus algorithm from which either of two decisions is still possible. The FLP proof keeps a run bivalent forever.")
        .with_lesson("safety-and-liveness"),
    define_term("univalent", "paxos",
        "Describes a state of a consensus algorithm from which only one decision is still possible, even if no node knows it yet.")
        .with_lesson("staying-undecided"),
    define_term("model checking", "yours",
        "Exploring every state that a small system can reach, to find a run that violates a guarantee or to show that there is none.")
        .with_synonyms("model checker").with_lesson("every-order"),
    define_term("state space", "yours",
        "All the states that a system can reach. A state includes the nodes' variables and the messages in flight.")
        .with_lesson("every-order"),
    define_term("counterexample", "yours",
        "A run that violates a guarantee. A breadth-first model checker finds a shortest one.")
        .with_lesson("every-order"),
    define_term("scope", "abd",
        "The nodes, requests and faults that a model checker may use. A check that passes says nothing about runs outside its scope.")
        .with_lesson("small-scope"),
    define_term("state explosion", "abd",
        "The exponential growth of the state space as nodes, concurrent requests or faults are added.")
        .with_lesson("small-scope"),
    define_term("small-scope hypothesis", "abd",
        "The observation that most bugs have a counterexample with only a few nodes, requests and faults.")
        .with_lesson("small-scope"),
    define_term("asymmetric partition", "raft",
        "A network failure in which messages get through in one direction but not in the other.")
        .with_synonyms("one-way link").with_lesson("half-broken-link"),
];
