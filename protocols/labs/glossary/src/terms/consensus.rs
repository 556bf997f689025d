//! Consensus, Raft and Paxos.

use crate::{Term, define_term};

#[rustfmt::skip]
pub(super) const TERMS: &[Term] = &[
    define_term("consensus", "raft paxos pbft",
        "The problem of getting several nodes to agree on one value, and never change that decision, even though some nodes fail.")
        .with_synonyms("distributed agreement").with_lesson("two-proposers"),
    define_term("FLP impossibility", "paxos",
        "The result that no deterministic algorithm is guaranteed to reach consensus in an asynchronous network if even one node may crash.")
        .with_synonyms("FLP").with_lesson("duelling-proposers"),
    define_term("replicated state machine", "raft paxos pbft",
        "A design in which every replica applies the same deterministic commands in the same order, and so reaches the same state.")
        .with_synonyms("state machine replication, SMR").with_lesson("leader-nobody-hears"),
    define_term("total order", "yours raft log",
        "A single order of all messages or operations on which every node agrees.")
        .with_lesson("before-and-after"),
    define_term("majority", "raft paxos yours",
        "More than half of the nodes. Any two majorities have at least one node in common.")
        .with_informal_names("more than half").with_lesson("three-not-four"),
    define_term("quorum", "dynamo raft paxos pbft yours",
        "A set of nodes large enough to make a decision or complete an operation, often a majority. Quorums are sized so that they overlap.")
        .with_lesson("quorum-overlap"),
    define_term("quorum intersection", "paxos dynamo pbft",
        "The property that any two quorums share a node, so that a later quorum always learns what an earlier one decided.")
        .with_synonyms("quorum overlap").with_lesson("two-proposers"),
    define_term("leader", "raft paxos log regions spanner scale",
        "The node that orders writes for a group and replicates them to the other nodes.")
        .with_informal_names("crown, crowned one").with_lesson("lost-write"),
    define_term("follower", "raft log scale",
        "A node that replicates the leader's log and does not order writes itself.")
        .with_lesson("leader-nobody-hears"),
    define_term("candidate", "raft",
        "A node that has started an election and is asking the other nodes for their votes.")
        .with_lesson("vote-remembered"),
    define_term("leader election", "raft yours",
        "The process by which nodes choose a new leader, usually after the old one has stopped responding.")
        .with_synonyms("election").with_lesson("vote-remembered"),
    define_term("stale leader", "raft chain paxos",
        "A node that still believes it is the leader although it has been replaced.")
        .with_synonyms("deposed leader, zombie leader").with_informal_names("hollow crown").with_lesson("leader-nobody-hears"),
    define_term("Raft", "raft",
        "A consensus algorithm in which an elected leader replicates a log. An entry from its own term commits, with all earlier ones, once a majority has stored it.")
        .with_lesson("leader-nobody-hears"),
    define_term("term", "raft yours",
        "A numbered period in Raft that starts with an election and has at most one leader. Nodes reject messages from earlier terms.")
        .with_lesson("leader-nobody-hears"),
    define_term("election timeout", "raft",
        "How long a follower waits without hearing from a leader before it starts an election. It is randomised to make split votes unlikely.")
        .with_lesson("randomised-timeouts"),
    define_term("split vote", "raft",
        "An election in which no candidate wins a majority, so another election is needed.")
        .with_lesson("randomised-timeouts"),
    define_term("RequestVote", "raft",
        "The Raft message in which a candidate asks for a vote. A node grants one vote per term, and only if the candidate's log is at least as up to date as its own.")
        .with_synonyms("vote request").with_lesson("vote-remembered"),
    define_term("AppendEntries", "raft",
        "The Raft message in which the leader sends log entries to a follower. With no entries, it serves as a heartbeat.")
        .with_informal_names("letter").with_lesson("old-letter"),
    define_term("log", "raft log paxos derived yours",
        "A sequence of records that grows only at the end. Replicas that apply the same log in order reach the same state.")
        .with_synonyms("replicated log, append-only log").with_lesson("one-order"),
    define_term("log entry", "raft",
        "One command in a replicated log, stored with its index and the term in which the leader created it.")
        .with_synonyms("entry").with_lesson("which-log"),
    define_term("committed", "raft log chain pbft scale",
        "A log entry is committed once it is replicated widely enough that no future leader can lose it. Only then may it be applied.")
        .with_lesson("copied-not-committed"),
    define_term("applied", "raft paxos pbft",
        "A committed command is applied when a replica runs it on its state machine.")
        .with_synonyms("executed").with_lesson("copied-not-committed"),
    define_term("Election Safety", "raft",
        "Raft's guarantee that at most one leader is elected in each term.")
        .with_lesson("vote-remembered"),
    define_term("Log Matching", "raft",
        "Raft's guarantee that if two logs have an entry with the same index and term, they are identical up to that index.")
        .with_lesson("log-repair"),
    define_term("Leader Completeness", "raft",
        "Raft's guarantee that a leader's log contains every entry committed in earlier terms.")
        .with_lesson("which-log"),
    define_term("State Machine Safety", "raft",
        "Raft's guarantee that no two nodes apply different entries at the same log index.")
        .with_lesson("copied-not-committed"),
    define_term("pre-vote", "raft",
        "A trial election that a node must win before it increments its term. It stops a poorly connected node from deposing a healthy leader.")
        .with_synonyms("PreVote").with_lesson("half-broken-link"),
    define_term("quorum check", "raft",
        "The rule that a leader steps down when it has not heard from a majority for an election timeout.")
        .with_synonyms("CheckQuorum").with_lesson("half-broken-link"),
    define_term("read index", "raft",
        "A way to serve linearizable reads without writing to the log. The leader confirms with a majority that it is still the leader before it responds.")
        .with_synonyms("ReadIndex").with_lesson("who-may-read"),
    define_term("log compaction", "raft",
        "Replacing the oldest part of a log with a snapshot of the state that it produced. In Kafka, it means keeping only the latest record for each key.")
        .with_synonyms("log snapshot").with_lesson("raft-snapshots"),
    define_term("membership change", "raft chain",
        "Adding or removing nodes while a cluster is running. The old and new configurations must never be able to make decisions independently.")
        .with_synonyms("reconfiguration, configuration change").with_lesson("changing-members"),
    define_term("client session", "raft paxos",
        "A replicated record of each client's latest request and its result, which lets any leader recognise a retry instead of executing it again.")
        .with_synonyms("session").with_lesson("taken-by-whom"),
    define_term("no-op", "paxos raft pbft",
        "A command that changes nothing. A new leader uses it to fill a gap in the log or to commit earlier entries.")
        .with_synonyms("null request").with_lesson("copied-not-committed"),
    define_term("Paxos", "paxos",
        "A consensus algorithm in which a proposer first collects promises from a majority of acceptors and then asks them to accept a value.")
        .with_lesson("two-proposers"),
    define_term("Multi-Paxos", "paxos",
        "Paxos applied to a sequence of log slots, with a stable leader that runs the prepare phase once for all of them.")
        .with_lesson("multi-paxos"),
    define_term("Viewstamped Replication", "raft",
        "A leader-based replication protocol that resembles Raft and Multi-Paxos. It replaces a failed primary through a view change.")
        .with_synonyms("VSR"),
    define_term("proposer", "paxos",
        "A node in Paxos that starts a ballot and tries to get a value chosen.")
        .with_lesson("two-proposers"),
    define_term("acceptor", "paxos",
        "A node in Paxos that votes on proposals. It must remember its highest promise and its highest-numbered vote across crashes.")
        .with_lesson("two-proposers"),
    define_term("ballot", "paxos",
        "A uniquely numbered attempt by a Paxos proposer to get a value chosen. Higher ballots supersede lower ones.")
        .with_synonyms("proposal number").with_lesson("two-proposers"),
    define_term("slot", "paxos",
        "A position in a replicated log, for which one instance of consensus chooses one command.")
        .with_lesson("one-of-five"),
    define_term("prepare", "paxos 2pc spanner",
        "The request that opens a two-phase protocol. In Paxos it asks acceptors for a promise; in two-phase commit it asks participants for a vote.")
        .with_synonyms("prepare phase").with_lesson("two-proposers"),
    define_term("promise", "paxos",
        "A Paxos acceptor's response to a prepare request. The acceptor agrees to reject lower ballots and reports the highest-numbered proposal that it has accepted.")
        .with_lesson("two-proposers"),
    define_term("accepted", "paxos",
        "A Paxos proposal is accepted by an acceptor that has voted for it. An accepted value is not necessarily chosen.")
        .with_lesson("one-of-five"),
    define_term("chosen", "paxos",
        "A value is chosen in Paxos once a majority of acceptors have accepted it in the same ballot.")
        .with_synonyms("decided").with_lesson("two-proposers"),
    define_term("livelock", "paxos",
        "A state in which nodes keep working but make no progress, as when two proposers keep superseding each other's ballots.")
        .with_lesson("duelling-proposers"),
    define_term("single-decree Paxos", "paxos",
        "The basic form of Paxos, which chooses a single value.")
        .with_lesson("one-of-five"),
    define_term("learner", "paxos",
        "In Paxos, a node that finds out which value was chosen and acts on it. In Raft, a member that receives the log but does not vote.")
        .with_lesson("one-of-five"),
    define_term("stable storage", "paxos",
        "Storage, such as a disk, whose contents survive a crash and restart.")
        .with_lesson("one-of-five"),
    define_term("preempted", "paxos",
        "Describes a Paxos proposer that cannot finish its ballot because acceptors have promised a higher one.")
        .with_lesson("duelling-proposers"),
    define_term("distinguished proposer", "paxos",
        "The one proposer that is meant to start ballots, usually called the leader. Paxos needs it for liveness but not for safety.")
        .with_lesson("duelling-proposers"),
    define_term("stable leader", "paxos",
        "A Multi-Paxos proposer that keeps its ballot for many slots, and so needs only phase 2 for each command.")
        .with_lesson("multi-paxos"),
    define_term("deterministic command", "paxos",
        "A command whose result depends only on the current state and the command itself, so that every replica computes the same result.")
        .with_lesson("multi-paxos"),
    define_term("votedFor", "raft",
        "The candidate that a Raft node has voted for in its current term, if any. The node writes it to disk before it sends the vote.")
        .with_lesson("vote-remembered"),
    define_term("currentTerm", "raft",
        "The highest term that a Raft node has seen. It is stored on disk and never decreases.")
        .with_lesson("vote-remembered"),
    define_term("persistent state", "raft",
        "The state that a node must write to disk before it replies to a message. In Raft, this is currentTerm, votedFor and the log.")
        .with_lesson("vote-remembered"),
    define_term("randomised election timeout", "raft",
        "An election timeout that a node picks at random from a range each time it resets its timer, so that one candidate usually starts well before the others.")
        .with_lesson("randomised-timeouts"),
    define_term("broadcast time", "raft",
        "The time that a node needs to send a message to all other nodes in parallel and receive their replies. Raft's election timeout must be much longer.")
        .with_lesson("randomised-timeouts"),
    define_term("uncommitted entry", "raft",
        "A log entry that has not been committed. A later leader may either commit it or overwrite it.")
        .with_lesson("which-log"),
    define_term("up-to-date log", "raft",
        "Of two Raft logs, the more up-to-date one is the log whose last entry has the higher term or, if those terms are equal, the longer log.")
        .with_lesson("which-log"),
    define_term("conflicting entries", "raft",
        "Two log entries that have the same index but different terms.")
        .with_lesson("log-repair"),
    define_term("nextIndex", "raft",
        "The index of the next entry that a Raft leader will send to a follower. It starts just past the leader's last entry and is lowered when the follower rejects AppendEntries.")
        .with_lesson("log-repair"),
    define_term("matchIndex", "raft",
        "The highest index that a Raft leader knows to be replicated on a follower. It starts at 0 and determines which entries can be committed.")
        .with_lesson("log-repair"),
    define_term("prevLogIndex", "raft",
        "The field of AppendEntries that gives the index of the entry just before the new entries.")
        .with_lesson("log-repair"),
    define_term("prevLogTerm", "raft",
        "The field of AppendEntries that gives the term of the leader's entry at prevLogIndex.")
        .with_lesson("log-repair"),
    define_term("consistency check", "raft",
        "The rule that a Raft follower rejects AppendEntries unless its log has an entry at prevLogIndex with term prevLogTerm.")
        .with_lesson("log-repair"),
    define_term("log truncation", "raft",
        "A follower's deletion of the first entry that conflicts with the leader's log, together with all later entries.")
        .with_lesson("log-repair"),
    define_term("Leader Append-Only", "raft",
        "Raft's guarantee that a leader never overwrites or deletes entries in its own log.")
        .with_lesson("log-repair"),
    define_term("lastApplied", "raft",
        "The index of the highest log entry that a node has applied to its state machine. It never exceeds the node's commit index.")
        .with_lesson("copied-not-committed"),
    define_term("leaderCommit", "raft",
        "The field of AppendEntries that tells a follower the leader's commit index.")
        .with_lesson("copied-not-committed"),
    define_term("disruptive server", "raft",
        "A node that receives no heartbeats and keeps starting elections, whose higher terms force healthy leaders to step down.")
        .with_lesson("half-broken-link"),
    define_term("cluster configuration", "raft",
        "The set of nodes whose votes and acknowledgements count towards a majority. Raft stores it as a log entry.")
        .with_lesson("changing-members"),
    define_term("single-server change", "raft",
        "A membership change that adds or removes only one node, so that every majority of the old configuration overlaps every majority of the new one.")
        .with_lesson("changing-members"),
    define_term("joint consensus", "raft",
        "A way to change several members at once, using a transitional configuration in which elections and commits need a majority of both the old and the new members.")
        .with_lesson("changing-members"),
    define_term("state machine snapshot", "raft",
        "A saved copy of a node's state as of some applied log entry. It replaces that entry and all earlier ones.")
        .with_lesson("raft-snapshots"),
    define_term("lastIncludedIndex", "raft",
        "The index of the last log entry that a snapshot covers. The snapshot also records that entry's term, lastIncludedTerm.")
        .with_lesson("raft-snapshots"),
    define_term("trailing logs", "raft",
        "Recent log entries that a node keeps after taking a snapshot, so that a slightly lagging follower can catch up without the snapshot.")
        .with_lesson("raft-snapshots"),
    define_term("leadership transfer", "raft",
        "A planned handover in which a Raft leader brings a follower up to date and tells it to start an election immediately.")
        .with_lesson("changing-members"),
    define_term("Flexible Paxos", "paxos",
        "A variant of Paxos that requires only that every phase 1 quorum intersects every phase 2 quorum.")
        .with_lesson("two-proposers"),
    define_term("distinguished learner", "paxos",
        "In Paxos, the one learner to which acceptors report. It tells the other learners which value was chosen.")
        .with_lesson("multi-paxos"),
    define_term("apply", "raft",
        "To execute a committed log entry on the state machine.")
        .with_lesson("build-raft-log"),
    define_term("election restriction", "raft",
        "Raft's rule that a node votes only for a candidate whose log is at least as up to date as its own.")
        .with_lesson("which-log"),
    define_term("volatile state", "raft",
        "State that is kept only in memory, and is rebuilt after a crash.")
        .with_lesson("build-raft-persistence"),
    define_term("session table", "raft",
        "The part of a state machine that stores each client's latest request ID and its result.")
        .with_lesson("build-raft-store"),
    define_term("commit index", "raft",
        "The index of the highest log entry that a node knows to be committed.")
        .with_lesson("copied-not-committed"),
    define_term("duelling proposers", "paxos",
        "Proposers that keep superseding each other's ballots, so that no value is chosen.")
        .with_lesson("duelling-proposers"),
    define_term("request ID", "raft",
        "An identifier that a client gives to a request and repeats in every retry.")
        .with_lesson("lost-answer"),
    define_term("total order broadcast", "total-order-broadcast paxos",
        "Reliable broadcast in which all nodes deliver the messages in the same order. It is equivalent to consensus.")
        .with_synonyms("atomic broadcast").with_lesson("total-order-broadcast"),
    define_term("InstallSnapshot", "raft",
        "The message in which a Raft leader sends its snapshot to a follower that needs entries that have been discarded.")
        .with_lesson("raft-snapshots"),
];
