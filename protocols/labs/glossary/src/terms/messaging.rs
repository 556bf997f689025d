//! Logs, queues and workflows.

use crate::{Term, define_term};

#[rustfmt::skip]
pub(super) const TERMS: &[Term] = &[
    define_term("broker", "log",
        "A server that stores messages from producers and serves them to consumers.")
        .with_synonyms("message broker").with_lesson("kafka-partitions"),
    define_term("producer", "log",
        "A client that appends records to a log or queue.")
        .with_synonyms("publisher").with_lesson("kafka-partitions"),
    define_term("consumer", "log",
        "A client that reads and processes records from a log or queue.")
        .with_synonyms("subscriber").with_lesson("kafka-partitions"),
    define_term("publish-subscribe", "log",
        "A messaging pattern in which senders publish messages to a topic and every subscriber to that topic receives them.")
        .with_synonyms("pub/sub"),
    define_term("event sourcing", "log jobs",
        "Storing a system's state as a log of the events that produced it, and rebuilding the state by replaying them.")
        .with_lesson("workflow-replay"),
    define_term("record", "log",
        "One message in a log.")
        .with_lesson("in-sync-until-not"),
    define_term("topic partition", "log",
        "One of the ordered logs into which a topic is divided. Each partition has its own leader, and records are ordered only within a partition.")
        .with_synonyms("Kafka partition").with_lesson("kafka-partitions"),
    define_term("offset", "log yours",
        "The position of a record in a partition's log.")
        .with_informal_names("place").with_lesson("one-order"),
    define_term("committed offset", "log",
        "The position that a consumer group has saved for a partition. Consumption resumes there after a crash or a rebalance.")
        .with_synonyms("offset commit, consumer offset").with_lesson("consumer-groups"),
    define_term("consumer group", "log",
        "A set of consumers that divide a topic's partitions among themselves, so that each partition is read by one member at a time.")
        .with_lesson("consumer-groups"),
    define_term("consumer rebalance", "log",
        "The reassignment of partitions when a consumer joins or leaves its group. Records that were processed but not committed are processed again.")
        .with_synonyms("group rebalance").with_lesson("consumer-groups"),
    define_term("consumer lag", "log",
        "The number of records in a partition that a consumer has not yet processed.")
        .with_lesson("consumer-groups"),
    define_term("stream processing", "log",
        "Computing results continuously from an unbounded sequence of events, usually read from a log.")
        .with_synonyms("event streaming"),
    define_term("group coordinator", "log",
        "The broker that tracks a consumer group's members and stores its committed offsets.")
        .with_lesson("consumer-groups"),
    define_term("controller", "log",
        "The node in a Kafka cluster that tracks which brokers are alive and appoints each partition's leader.")
        .with_lesson("in-sync-until-not"),
    define_term("in-sync replicas", "log",
        "The replicas of a partition that are keeping up with its leader. A record is committed once all of them have it.")
        .with_synonyms("ISR, in sync").with_lesson("in-sync-until-not"),
    define_term("min.insync.replicas", "log",
        "The Kafka setting for how many replicas must be in sync before a write with acks=all can succeed.")
        .with_synonyms("minimum ISR").with_lesson("in-sync-until-not"),
    define_term("acks", "log",
        "The Kafka producer setting for when a write counts as done: without waiting (0), once the leader has it (1), or once all in-sync replicas have it (all).")
        .with_lesson("in-sync-until-not"),
    define_term("high watermark", "log",
        "The offset below which every in-sync replica has all records. Consumers can read only up to this point.")
        .with_synonyms("high-water mark").with_lesson("kafka-partitions"),
    define_term("unclean leader election", "log",
        "Electing a replica that is not in sync as the leader. It restores availability but can lose committed records.")
        .with_synonyms("unclean election").with_lesson("in-sync-until-not"),
    define_term("idempotent producer", "log",
        "A producer that numbers its records, so that the broker can discard the duplicates caused by retries.")
        .with_lesson("sent-again"),
    define_term("sequence number", "log pbft",
        "A number that gives a message's position in a series, used to order messages and to detect gaps or duplicates.")
        .with_lesson("sent-again"),
    define_term("transaction marker", "log",
        "A special record that tells consumers whether a transaction's records in a partition were committed or aborted.")
        .with_synonyms("control record").with_lesson("kafka-transactions"),
    define_term("at-most-once delivery", "jobs log",
        "Delivery without retries. A message is never processed twice, but it may be lost.")
        .with_synonyms("at most once").with_lesson("got-it"),
    define_term("at-least-once delivery", "jobs log saga functions",
        "Delivery that is retried until it is acknowledged. A message is never lost, but it may be processed more than once.")
        .with_synonyms("at least once").with_lesson("got-it"),
    define_term("exactly-once processing", "saga log jobs",
        "The guarantee that each message takes effect once. It is built from at-least-once delivery plus deduplication or idempotence.")
        .with_synonyms("exactly once, effectively once").with_lesson("exactly-once"),
    define_term("idempotence", "saga yours jobs",
        "The property that performing an operation several times has the same effect as performing it once.")
        .with_synonyms("idempotent, idempotency").with_lesson("sent-again"),
    define_term("idempotency key", "saga jobs",
        "A unique ID that stays the same across all retries of a request, so that the receiver can recognise duplicates.")
        .with_synonyms("deduplication key").with_lesson("exactly-once"),
    define_term("task queue", "jobs functions",
        "A service that holds tasks until a worker takes them and acknowledges that they are done.")
        .with_synonyms("message queue, job queue, work queue").with_lesson("got-it"),
    define_term("worker", "jobs training percolator",
        "A process that carries out tasks on behalf of a larger job, and that can be replaced if it fails.")
        .with_lesson("got-it"),
    define_term("visibility timeout", "jobs functions",
        "How long a queue hides a task after handing it to a worker. If the task is not acknowledged by then, it is delivered again.")
        .with_synonyms("ack deadline").with_lesson("got-it"),
    define_term("redelivery", "jobs functions",
        "Delivering a message again because its earlier delivery was not acknowledged.")
        .with_lesson("got-it"),
    define_term("poison message", "functions jobs",
        "A message that makes its consumer fail every time it is delivered.")
        .with_synonyms("poison pill").with_lesson("one-bad-order"),
    define_term("dead-letter queue", "functions jobs",
        "A separate queue for messages that have failed too many times, where they wait for a person to inspect them.")
        .with_synonyms("DLQ, dead letter").with_informal_names("set aside").with_lesson("one-bad-order"),
    define_term("partial batch failure", "functions",
        "A failure of only some messages in a batch. Unless the consumer reports which ones failed, the whole batch is retried.")
        .with_synonyms("partial batch response").with_lesson("one-bad-order"),
    define_term("durable execution", "jobs",
        "Running code so that it survives crashes, by recording the result of each step and resuming from that record on another worker.")
        .with_lesson("workflow-replay"),
    define_term("workflow", "jobs",
        "A long-running process of several steps that must complete despite failures.")
        .with_informal_names("job").with_lesson("workflow-replay"),
    define_term("workflow replay", "jobs",
        "Rebuilding a workflow's state by running its code again with the recorded result of each step. The code must make the same decisions as before.")
        .with_synonyms("deterministic replay").with_lesson("workflow-replay"),
    define_term("workflow versioning", "jobs",
        "Keeping each running workflow on the code version that it started with, so that a replay still matches its history.")
        .with_lesson("workflow-replay"),
    define_term("side effect", "jobs",
        "A change that an operation makes outside its own state, such as charging a card or sending an email.")
        .with_lesson("agent-ran-twice"),
    define_term("topic", "log",
        "A named stream of records that producers append to and consumers read. Kafka splits each topic into partitions.")
        .with_lesson("kafka-partitions"),
    define_term("partition key", "log",
        "The part of a record that determines its partition. Records with the same key go to the same partition, and so stay in order.")
        .with_lesson("kafka-partitions"),
    define_term("replication factor", "log",
        "The number of replicas that store each piece of data, including the leader.")
        .with_lesson("in-sync-until-not"),
    define_term("producer ID", "log",
        "The identifier that Kafka assigns to an idempotent producer. Together with a sequence number, it lets a broker recognise a retried record.")
        .with_lesson("sent-again"),
    define_term("session timeout", "log",
        "How long a group coordinator waits for a consumer's heartbeat before removing that consumer and reassigning its partitions.")
        .with_lesson("consumer-groups"),
    define_term("Kafka transaction", "log",
        "A group of writes to one or more partitions, optionally including offset commits, that commit or abort together.")
        .with_lesson("kafka-transactions"),
    define_term("transaction coordinator", "log",
        "In Kafka, the broker that logs whether a producer's transaction commits or aborts, and sends markers to the partitions.")
        .with_lesson("kafka-transactions"),
    define_term("read_committed", "log",
        "The Kafka consumer isolation level that skips the records of aborted transactions and stops at the first open transaction.")
        .with_lesson("kafka-transactions"),
    define_term("last stable offset", "log",
        "The offset at which a partition's oldest open transaction begins, or the high watermark if none is open. Consumers that use read_committed read only below it.")
        .with_lesson("kafka-transactions"),
    define_term("producer epoch", "log",
        "A number that accompanies a Kafka producer's requests. The coordinator increases it so that brokers reject requests from an earlier instance or transaction.")
        .with_lesson("kafka-transactions"),
    define_term("zombie fencing", "log",
        "Rejecting the requests of a producer that has been replaced or timed out but is still running, by checking its epoch.")
        .with_lesson("kafka-transactions"),
    define_term("transactional ID", "log",
        "A name that identifies a Kafka producer across restarts, so that a new instance can fence the previous one and abort its open transaction.")
        .with_lesson("kafka-transactions"),
    define_term("deduplication", "saga jobs",
        "Recognising a repeated request or message by its ID, so that it takes effect only once.")
        .with_synonyms("duplicate detection").with_lesson("exactly-once"),
    define_term("spanning tree", "yours",
        "A set of links that connects all nodes without a cycle.")
        .with_lesson("efficient-broadcast"),
    define_term("fan-out", "yours",
        "The number of nodes to which one node sends or relays a message.")
        .with_lesson("efficient-broadcast"),
    define_term("event history", "jobs",
        "The durable record of a workflow's steps and their results.")
        .with_lesson("workflow-replay"),
];
