//! Transactions and isolation.

use crate::{Term, define_term};

#[rustfmt::skip]
pub(super) const TERMS: &[Term] = &[
    define_term("transaction", "percolator 2pc spanner yours log isolation",
        "A group of reads and writes that either commits as a whole or has no effect.")
        .with_lesson("whole-or-not"),
    define_term("ACID", "2pc saga",
        "Atomicity, consistency, isolation and durability: the four guarantees of a classic database transaction.")
        .with_lesson("undoing"),
    define_term("atomicity", "2pc saga yours",
        "The guarantee that either all of a transaction takes effect or none of it does.")
        .with_synonyms("atomic").with_informal_names("all or nothing").with_lesson("whole-or-not"),
    define_term("commit", "2pc percolator isolation",
        "To make a transaction's writes permanent and visible to others.")
        .with_lesson("coordinator-gone"),
    define_term("abort", "2pc percolator isolation",
        "To end a transaction and discard its writes.")
        .with_synonyms("rollback, roll back").with_lesson("coordinator-gone"),
    define_term("atomic commit", "2pc spanner percolator",
        "The problem of ensuring that all the nodes involved in a transaction commit it, or all abort it.")
        .with_synonyms("distributed transaction").with_lesson("coordinator-gone"),
    define_term("two-phase commit", "2pc spanner",
        "An atomic commit protocol in which a coordinator asks every participant to prepare, and commits only if all of them vote yes.")
        .with_synonyms("2PC, XA").with_lesson("coordinator-gone"),
    define_term("three-phase commit", "three-phase-commit 2pc",
        "A variant of two-phase commit with an extra round that avoids blocking when the coordinator crashes. It is not safe under network partitions.")
        .with_synonyms("3PC").with_lesson("three-phase-commit"),
    define_term("coordinator", "2pc spanner dynamo",
        "The node that drives an operation across several other nodes and collects their responses. In two-phase commit, it decides the outcome.")
        .with_synonyms("transaction manager").with_lesson("coordinator-gone"),
    define_term("participant", "2pc",
        "A node that holds some of a distributed transaction's data and votes on whether to commit.")
        .with_synonyms("resource manager").with_lesson("coordinator-gone"),
    define_term("vote", "2pc raft",
        "A node's answer to a proposal or a candidate. In two-phase commit, a participant that votes yes gives up the right to abort on its own.")
        .with_lesson("coordinator-gone"),
    define_term("in doubt", "2pc",
        "The state of a participant that has voted yes but does not yet know the outcome. It must keep its locks until it finds out.")
        .with_synonyms("in-doubt transaction").with_lesson("coordinator-gone"),
    define_term("blocking", "2pc",
        "A protocol is blocking if the failure of one node can force healthy nodes to wait until it recovers.")
        .with_synonyms("blocked").with_lesson("coordinator-gone"),
    define_term("presumed abort", "2pc",
        "The convention that a transaction has aborted if the coordinator has no record of it, so aborts need not be logged.")
        .with_lesson("coordinator-gone"),
    define_term("cooperative termination", "2pc",
        "A procedure in which an in-doubt participant asks the other participants for the outcome when the coordinator is unreachable.")
        .with_synonyms("termination protocol").with_lesson("coordinator-gone"),
    define_term("lock", "2pc percolator spanner lock isolation",
        "A claim on a resource that makes conflicting operations wait or fail until it is released.")
        .with_lesson("coordinator-gone"),
    define_term("two-phase locking", "2pc spanner",
        "Concurrency control in which a transaction locks everything that it reads or writes, and acquires no lock after releasing one.")
        .with_synonyms("2PL, pessimistic locking").with_lesson("two-phase-locking"),
    define_term("deadlock", "2pc spanner isolation",
        "A cycle of transactions that each wait for a lock held by the next, so that none can proceed.")
        .with_lesson("two-phase-locking"),
    define_term("wait-die", "2pc",
        "A rule that prevents deadlock: an older transaction may wait for a younger one's lock, but a younger one aborts instead of waiting.")
        .with_lesson("two-phase-locking"),
    define_term("wound-wait", "spanner",
        "A rule that prevents deadlock: an older transaction aborts a younger one that holds a lock it needs, while a younger one waits.")
        .with_lesson("spanner-commit"),
    define_term("conservation", "2pc saga snapshot",
        "The invariant that transfers move money between accounts without changing the total.")
        .with_synonyms("conservation of money").with_lesson("moving-picture"),
    define_term("saga", "saga",
        "A sequence of local transactions in which a failure is handled by running compensating transactions for the steps already completed.")
        .with_synonyms("saga pattern").with_lesson("undoing"),
    define_term("local transaction", "saga",
        "A transaction that involves only one node or service and commits independently.")
        .with_lesson("undoing"),
    define_term("compensating transaction", "saga scale",
        "A transaction that reverses the effect of an earlier, committed one, such as a refund for a charge.")
        .with_synonyms("compensation").with_informal_names("undoing").with_lesson("undoing"),
    define_term("orchestrator", "saga",
        "The service that runs a saga's steps in order and starts the compensations if one fails.")
        .with_synonyms("orchestration").with_lesson("undoing"),
    define_term("transactional outbox", "saga",
        "A pattern in which a service stores outgoing messages in the same transaction as its state change, and then sends them until they are acknowledged.")
        .with_synonyms("outbox, outbox pattern").with_lesson("exactly-once"),
    define_term("isolation", "percolator saga",
        "The degree to which concurrent transactions are prevented from seeing each other's unfinished work.")
        .with_lesson("undoing"),
    define_term("isolation level", "isolation percolator",
        "A named guarantee that says which anomalies concurrent transactions may experience.")
        .with_lesson("write-skew"),
    define_term("read uncommitted", "isolation percolator",
        "The weakest isolation level. It prevents transactions from interleaving their writes, but allows dirty reads."),
    define_term("read committed", "isolation percolator",
        "The isolation level at which a transaction reads only committed data, though two reads of one item may differ.")
        .with_lesson("lost-updates"),
    define_term("read atomic", "percolator",
        "The guarantee that a transaction sees either all or none of another transaction's writes.")
        .with_synonyms("atomic visibility"),
    define_term("repeatable read", "isolation percolator",
        "The isolation level at which the items that a transaction has read do not change. In PostgreSQL, it is snapshot isolation.")
        .with_lesson("read-skew"),
    define_term("snapshot isolation", "percolator isolation",
        "The isolation level at which each transaction reads from one consistent snapshot, and two concurrent transactions that write the same item cannot both commit.")
        .with_synonyms("SI").with_lesson("write-skew"),
    define_term("serializability", "percolator spanner isolation",
        "The guarantee that transactions have the same result as if they had run one at a time, in some order.")
        .with_synonyms("serializable").with_lesson("serializable-yet-stale"),
    define_term("strict serializability", "spanner percolator 2pc clocks yours",
        "Serializability in an order that respects real time. A transaction that starts after another has committed is ordered after it.")
        .with_synonyms("strictly serializable, external consistency").with_lesson("consistency-hierarchy"),
    define_term("strong session serializability", "percolator",
        "Serializability in an order that also preserves the order of each client session's transactions."),
    define_term("strong session snapshot isolation", "percolator",
        "Snapshot isolation in which each transaction also sees the earlier transactions of its own session."),
    define_term("dirty write", "percolator",
        "A write that overwrites an unfinished transaction's write. It can lead to G0, a cycle of write dependencies."),
    define_term("aborted read", "percolator log",
        "A read of data written by a transaction that aborted.")
        .with_synonyms("G1a"),
    define_term("circular information flow", "percolator",
        "An anomaly in which transactions depend on each other's writes in a cycle.")
        .with_synonyms("G1c"),
    define_term("phantom read", "isolation percolator",
        "An anomaly in which a concurrent write changes which rows match a transaction's query.")
        .with_synonyms("phantom").with_lesson("double-booking"),
    define_term("dirty read", "saga percolator isolation",
        "A read of data written by a transaction that has not finished and may still be undone.")
        .with_lesson("undoing"),
    define_term("read skew", "isolation percolator 2pc",
        "An anomaly in which a transaction sees some data from before another transaction's commit and some from after it.")
        .with_synonyms("non-repeatable read, fractured read").with_lesson("two-phase-locking"),
    define_term("lost update", "isolation lock percolator",
        "An anomaly in which two clients read and then write the same item, so that one overwrites the other's change without having seen it.")
        .with_lesson("lock-expired"),
    define_term("write skew", "percolator isolation",
        "An anomaly in which two concurrent transactions read the same data and write different items, together violating a constraint that each one checked.")
        .with_lesson("write-skew"),
    define_term("write-write conflict", "percolator",
        "Two concurrent transactions writing the same item. Under snapshot isolation, one of them must abort.")
        .with_synonyms("first committer wins").with_lesson("write-skew"),
    define_term("read-write conflict", "percolator isolation",
        "One transaction reading an item that a concurrent transaction overwrites. The reader must come first in any serial order.")
        .with_synonyms("anti-dependency").with_lesson("write-skew"),
    define_term("MVCC", "percolator spanner isolation",
        "Keeping several timestamped versions of each item, so that transactions can read a consistent snapshot without blocking writers.")
        .with_synonyms("multi-version concurrency control").with_lesson("write-skew"),
    define_term("optimistic concurrency control", "optimistic-concurrency percolator",
        "Running transactions without taking locks first, checking for conflicts at commit, and aborting if there are any.")
        .with_synonyms("OCC, optimistic locking").with_lesson("optimistic-concurrency"),
    define_term("compare-and-set", "raft",
        "An atomic operation that writes a new value only if the current value equals an expected one.")
        .with_synonyms("CAS, compare-and-swap, conditional write").with_lesson("taken-by-whom"),
    define_term("timestamp oracle", "percolator",
        "A service that hands out strictly increasing timestamps for transactions.")
        .with_synonyms("oracle, TSO").with_lesson("serializable-yet-stale"),
    define_term("prewrite", "percolator",
        "The first phase of a Percolator commit, which locks each item and stores its new value without making it visible.")
        .with_lesson("percolator-commit"),
    define_term("primary lock", "percolator",
        "The one lock in a Percolator transaction that decides its outcome. The transaction commits at the moment this lock is replaced by a write record.")
        .with_lesson("percolator-commit"),
    define_term("read-only transaction", "spanner percolator",
        "A transaction that writes nothing, so it can read from a snapshot without taking locks.")
        .with_informal_names("look").with_lesson("a-second-ago"),
    define_term("snapshot read", "spanner percolator",
        "A read of the data as it was at a given timestamp.")
        .with_synonyms("time-travel query").with_lesson("a-second-ago"),
    define_term("commit timestamp", "spanner clocks percolator",
        "The timestamp that fixes a transaction's place in the serial order, and from which its writes are visible.")
        .with_synonyms("commit time").with_lesson("only-the-second"),
    define_term("safe time", "spanner",
        "The timestamp up to which a replica is sure that it has every write. It can serve reads up to that time on its own.")
        .with_synonyms("closed timestamp").with_lesson("a-second-ago"),
    define_term("commit point", "2pc",
        "The single step that makes a transaction's commit irrevocable. In two-phase commit, it is the coordinator's durable write of the commit record.")
        .with_lesson("coordinator-gone"),
    define_term("shared lock", "2pc",
        "A lock for reading. Many transactions can hold it at once, but it conflicts with an exclusive lock.")
        .with_lesson("two-phase-locking"),
    define_term("exclusive lock", "2pc",
        "A lock for writing. While one transaction holds it, no other transaction can lock the same item.")
        .with_lesson("two-phase-locking"),
    define_term("strict two-phase locking", "2pc",
        "Two-phase locking in which a transaction holds its locks until it commits or aborts, so that no other transaction depends on its uncommitted writes.")
        .with_lesson("two-phase-locking"),
    define_term("wait-for graph", "2pc",
        "A graph with an edge from each waiting transaction to the holder of the lock that it needs. A cycle in the graph is a deadlock.")
        .with_lesson("two-phase-locking"),
    define_term("semantic lock", "saga",
        "An application-level marker, such as a “pending” status, that tells other transactions that an unfinished saga has changed a record.")
        .with_lesson("undoing"),
    define_term("choreography", "saga",
        "A way to run a saga without an orchestrator. Each service reacts to the events that the other services publish.")
        .with_lesson("undoing"),
    define_term("pivot transaction", "saga",
        "The step after which a saga can no longer be compensated. Later steps are retried until they succeed.")
        .with_lesson("undoing"),
    define_term("secondary lock", "percolator",
        "In Percolator, any lock of a transaction other than its primary lock. It points to the primary, where the outcome is recorded.")
        .with_lesson("percolator-commit"),
    define_term("roll forward", "percolator",
        "To finish applying a transaction that has already committed, typically on behalf of a node that crashed.")
        .with_lesson("percolator-commit"),
    define_term("rollback record", "percolator",
        "A marker that a transaction was rolled back on a row. It makes the shard reject a delayed prewrite from that transaction.")
        .with_lesson("percolator-commit"),
    define_term("sticky session", "percolator",
        "Routing all of a user's requests to the same server, often to provide read-your-writes consistency.")
        .with_lesson("serializable-yet-stale"),
    define_term("Paxos group", "spanner",
        "A set of replicas that store one shard and use Paxos to agree on its log.")
        .with_lesson("spanner-commit"),
    define_term("read-write transaction", "spanner",
        "A transaction that may change data. In Spanner it uses two-phase locking, and also two-phase commit if it spans several Paxos groups.")
        .with_lesson("spanner-commit"),
    define_term("prepare record", "spanner",
        "The log record that a participant makes durable before voting yes. It lets the participant restore the transaction's locks and writes after a failure.")
        .with_lesson("spanner-commit"),
    define_term("commit record", "spanner",
        "The log record stating that a transaction has committed. A coordinator makes it durable before announcing the decision.")
        .with_lesson("spanner-commit"),
    define_term("leader lease", "spanner",
        "A period during which a majority of replicas have agreed not to elect another leader.")
        .with_lesson("spanner-commit"),
    define_term("strong read", "spanner",
        "A read that sees every transaction that committed before the read began.")
        .with_lesson("a-second-ago"),
    define_term("perimeter security", "lock",
        "Protecting services by keeping attackers out of the network, while trusting every client inside it.")
        .with_lesson("signed-token"),
    define_term("principle of least privilege", "lock",
        "The principle that each client should have only the rights that its task requires.")
        .with_lesson("signed-token"),
    define_term("cascading abort", "2pc",
        "An abort that is forced on a transaction because it read a value written by another transaction that then aborted. Strict two-phase locking prevents it.")
        .with_lesson("two-phase-locking"),
    define_term("conservative locking", "2pc",
        "Acquiring every lock that a transaction might need before it touches any data, also called simple locking. It avoids deadlock but reduces concurrency.")
        .with_lesson("two-phase-locking"),
    define_term("validation", "optimistic-concurrency percolator",
        "The commit-time check in optimistic concurrency control. A transaction aborts if a row that it read has since been changed by a committed transaction.")
        .with_lesson("optimistic-concurrency"),
    define_term("timestamp ordering", "percolator",
        "Concurrency control that gives each transaction a timestamp when it starts, and aborts any transaction whose read or write arrives too late to fit that order.")
        .with_lesson("write-skew"),
    define_term("prepare timestamp", "spanner",
        "The timestamp that a Spanner participant sends with its yes vote. The transaction's commit timestamp cannot be lower.")
        .with_lesson("only-the-second"),
    define_term("precedence graph", "2pc",
        "A graph with an edge from one transaction to another wherever an operation of the first conflicts with a later operation of the second.")
        .with_lesson("two-phase-locking"),
    define_term("conflict-serializable", "2pc",
        "Describes a schedule whose precedence graph has no cycle, so that it is equivalent to some serial order.")
        .with_lesson("two-phase-locking"),
    define_term("total availability", "yours",
        "The guarantee that every running node responds, even if it can reach no other node.")
        .with_synonyms("totally available").with_lesson("available-transactions"),
    define_term("intermediate read", "yours",
        "A read of a value that its writer later overwrites in the same transaction.")
        .with_lesson("available-transactions"),
    define_term("serializable snapshot isolation", "percolator isolation",
        "Snapshot isolation that also tracks read-write conflicts, and aborts a transaction that could complete a cycle.")
        .with_synonyms("SSI").with_lesson("write-skew"),
    define_term("serialization failure", "isolation",
        "An abort that an isolation level requires. The application must retry the whole transaction.")
        .with_synonyms("40001").with_lesson("serializable-retries"),
    define_term("contention", "yours",
        "Competition between concurrent operations for the same data, which makes them wait or retry.")
        .with_lesson("log-on-lin-kv"),
];
