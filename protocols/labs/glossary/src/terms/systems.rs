//! Real systems, and the labs that model their ideas.

use crate::{Term, define_term};

#[rustfmt::skip]
pub(super) const TERMS: &[Term] = &[
    define_term("Kafka", "log",
        "A distributed event-streaming platform that stores records in partitioned, replicated logs.")
        .with_synonyms("Apache Kafka").with_lesson("in-sync-until-not"),
    define_term("Redis", "chain lock derived",
        "An in-memory data store with asynchronous primary-backup replication, often used for caching and locking.")
        .with_synonyms("Redis Sentinel").with_lesson("primary-dies"),
    define_term("etcd", "raft lock",
        "A key-value store replicated with Raft. Kubernetes keeps its cluster state in etcd."),
    define_term("Consul", "raft swim",
        "A service-discovery system that uses Raft for its state and a SWIM-based protocol for membership.")
        .with_lesson("leader-nobody-hears"),
    define_term("ZooKeeper", "lock raft zookeeper-lock",
        "A coordination service used for locks, leader election and configuration. It replicates with Zab, a leader-based protocol similar to Raft.")
        .with_synonyms("Zab"),
    define_term("Chubby", "lock paxos",
        "Google's lock service, which is replicated with Paxos.")
        .with_lesson("lock-expired"),
    define_term("Dynamo", "dynamo",
        "Amazon's leaderless key-value store, described in 2007. It inspired Cassandra and Riak.")
        .with_lesson("quorum-overlap"),
    define_term("Cassandra", "dynamo",
        "A leaderless database with tunable quorums that resolves conflicts by last writer wins.")
        .with_synonyms("Apache Cassandra").with_lesson("clock-decides"),
    define_term("Riak", "dynamo",
        "A Dynamo-style key-value store that can keep concurrent writes as siblings.")
        .with_lesson("siblings"),
    define_term("DynamoDB", "index dynamo",
        "Amazon's managed key-value database. Unlike Dynamo, it has a leader for each partition, but its reads are eventually consistent by default.")
        .with_lesson("everyone-asks"),
    define_term("Amazon S3", "index",
        "Amazon's object storage service, which relies on an index subsystem to locate each object.")
        .with_synonyms("S3").with_lesson("restart-of-hours"),
    define_term("PostgreSQL", "isolation chain percolator functions",
        "A relational database that uses MVCC and streams its write-ahead log to standbys, asynchronously by default.")
        .with_synonyms("Postgres").with_lesson("primary-dies"),
    define_term("MySQL", "chain derived",
        "A relational database whose replicas apply the primary's binary log, asynchronously by default."),
    define_term("MongoDB", "raft chain",
        "A document database whose replica sets elect a primary with a protocol derived from Raft."),
    define_term("Spanner", "spanner",
        "Google's globally distributed database. It combines Paxos, two-phase commit and TrueTime to provide strict serializability.")
        .with_synonyms("Cloud Spanner").with_lesson("only-the-second"),
    define_term("CockroachDB", "spanner regions clocks",
        "A distributed SQL database inspired by Spanner that uses Raft and hybrid logical clocks."),
    define_term("Percolator", "percolator",
        "Google's design for snapshot-isolation transactions on top of a key-value store. TiDB's transactions are based on it.")
        .with_lesson("write-skew"),
    define_term("Memcached", "derived resilience",
        "An in-memory key-value cache, usually used in the cache-aside pattern.")
        .with_synonyms("memcache").with_lesson("late-answer"),
    define_term("Elasticsearch", "derived",
        "A distributed search engine, often used as an index derived from a primary database.")
        .with_synonyms("OpenSearch"),
    define_term("Temporal", "jobs",
        "A durable execution platform that recovers workflows by replaying their event histories.")
        .with_lesson("agent-ran-twice"),
    define_term("Amazon SQS", "jobs functions",
        "Amazon's managed message queue, which redelivers a message when its visibility timeout expires.")
        .with_synonyms("SQS").with_lesson("got-it"),
    define_term("RabbitMQ", "jobs",
        "A message broker that redelivers any message that a consumer fails to acknowledge."),
    define_term("AWS Lambda", "functions",
        "Amazon's serverless platform, which starts function instances on demand.")
        .with_synonyms("Lambda").with_lesson("ten-each"),
    define_term("Bitcoin", "blocks",
        "A cryptocurrency whose ledger is a proof-of-work blockchain.")
        .with_lesson("six-blocks-deep"),
    define_term("Jepsen", "raft",
        "A framework that tests real databases by injecting faults and checking the recorded history against a consistency model."),
    define_term("Maelstrom", "yours",
        "A Jepsen-based workbench for writing and testing toy distributed systems, used by the Gossip Glomers challenges.")
        .with_synonyms("Gossip Glomers").with_lesson("first-program"),
];
