//! The consistency models: their names, implications and forbidden anomalies.
//!
//! The first 36 are taken from Elle (`consistency_model.clj`, based on Adya 1999; Adya, Liskov and O'Neil 2000;
//! Bailis et al. 2014; Cerone, Bernardi and Gotsman 2015; Daudjee and Salem 2004 and 2006; and Bernstein, Hadzilacos
//! and Goodman 1987). Five more are the strong session variants that Biswas and Enea 2019 define and that AWDIT and
//! PolySI check. The last six are single-object guarantees from [`crate::names::Guarantee`]: the other two variants
//! of causal consistency (Bouajjani, Enea, Guerraoui and Hamza 2017), and the recency guarantees (Lamport 1986;
//! Bailis et al. 2012). Anomalies that the papers forbid but Elle does not are listed separately in
//! [`Model::forbidden_anomalies_elle_omits`].
//!
//! Adapted from Elle, copyright Jepsen, LLC. This file is under the Eclipse Public License 2.0; see `LICENSE-EPL`.

use std::sync::LazyLock;

use serde::{Deserialize, Serialize};

use super::ModelSet;
use super::anomalies::{Anomaly, CycleShape, ExtraOrderingEdges};

/// Defines [`Model`] from a table of each model's name, optional short name (such as Adya's) and definition.
macro_rules! models {
    ($($model:ident = $name:literal $short:literal $words:literal,)+) => {
        /// A consistency model.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
        pub enum Model {
            $(#[doc = $words] #[serde(rename = $name)] $model,)+
        }

        impl Model {
            /// All models, indexed by [`Model::index`].
            pub const ALL: [Model; [$($name),+].len()] = [$($model),+];

            fn names(self) -> (&'static str, &'static str) {
                match self {
                    $($model => ($name, $short),)+
                }
            }

            /// The model's definition, in two sentences.
            pub fn words(self) -> &'static str {
                match self {
                    $($model => $words,)+
                }
            }
        }
    };
}

models! {
    ReadUncommitted = "read-uncommitted" "PL-1"
        "Transactions never interleave their writes to the same keys, so all keys agree on which transaction \
         wrote first. Reads may return uncommitted data, including data that is later rolled back.",
    ReadCommitted = "read-committed" "PL-2"
        "A transaction reads only committed data, never an intermediate or aborted write, and information never \
         flows in a cycle. Two reads of the same key may still differ.",
    MonotonicView = "monotonic-view" "PL-2L"
        "Read committed holds, and once a transaction has observed another transaction, its later reads reflect \
         everything that the other transaction depends on. Its earlier reads may be stale.",
    MonotonicSnapshotRead = "monotonic-snapshot-read" "PL-MSR"
        "Each read observes a snapshot of the database, and later reads observe later snapshots. Different reads \
         in one transaction may use different snapshots.",
    CursorStability = "cursor-stability" "PL-CS"
        "Read committed holds, and no other transaction can modify a row while a cursor is on it, so updates made \
         through a cursor are never lost. Histories do not record cursors, so the checker treats every read as a \
         cursor read.",
    ConsistentView = "consistent-view" "PL-2+"
        "A transaction that misses another transaction's writes also misses everything that depends on them. It \
         reads a consistent state, but its own writes may still conflict with those of other transactions.",
    ForwardConsistentView = "forward-consistent-view" "PL-FCV"
        "A transaction has a consistent view that includes everything committed before it began. It may also see \
         later commits, as long as its view stays consistent.",
    UpdateSerializable = "update-serializable" "PL-3U"
        "Update transactions are serializable, and each read-only transaction fits into some serial order of \
         them. Two readers may disagree about the order of two independent writers.",
    MonotonicAtomicView = "monotonic-atomic-view" "MAV"
        "Once a transaction has observed one of another transaction's writes, its later reads return that \
         transaction's other writes or newer versions. Its earlier reads may have returned older versions.",
    ReadAtomic = "read-atomic" "RA"
        "A transaction sees either all or none of another transaction's writes, whatever the order of its reads. \
         It may still miss the transactions that those writes depend on.",
    CausalCerone = "causal-cerone" ""
        "Read atomic holds, and a transaction that observes another also observes everything that the other had \
         observed. Concurrent transactions may be observed in different orders.",
    UpdateAtomic = "update-atomic" ""
        "Read atomic holds, and if two transactions write the same key, one of them observes the other. No update \
         is lost, but a reader may miss the causal dependencies of a write that it observes.",
    Prefix = "prefix" ""
        "Transactions commit in one total order, and each transaction observes a prefix of that order. Two \
         transactions may still write the same key without observing each other.",
    ParallelSnapshotIsolation = "parallel-snapshot-isolation" "PSI"
        "Causal consistency holds, and if two transactions write the same key, one of them observes the other. \
         Different sites may observe independent transactions in different orders.",
    RepeatableRead = "repeatable-read" "PL-2.99"
        "Transactions that read by key behave as if they had run one at a time. Only predicate reads may miss \
         rows that other transactions insert concurrently (phantoms).",
    SnapshotIsolation = "snapshot-isolation" "PL-SI"
        "A transaction reads from one snapshot and commits only if no concurrent transaction has written the same \
         keys. Two transactions can still each miss the other's write (write skew).",
    Serializable = "serializable" "PL-3"
        "The result is the same as if the transactions had run one at a time, in some order. That order need not \
         match real time or any client's own order.",
    ViewSerializable = "view-serializable" ""
        "There is a serial order in which every read returns the same version and every key has the same final \
         write. Unlike conflict serializability, it does not constrain the order of the other writes.",
    StrongSessionReadUncommitted = "strong-session-read-uncommitted" "strong-session-PL-1"
        "Read uncommitted holds, and each client's writes take effect in the order in which it issued them. \
         Writes by different clients may take effect in any order.",
    StrongSessionReadCommitted = "strong-session-read-committed" "strong-session-PL-2"
        "Read committed holds, and information flow respects each client's session order. A client's later \
         transaction cannot influence what it read earlier.",
    StrongReadUncommitted = "strong-read-uncommitted" "strong-PL-1"
        "Read uncommitted holds, and if one transaction completes before another begins, its writes come first. \
         The version order therefore agrees with real time.",
    StrongReadCommitted = "strong-read-committed" "strong-PL-2"
        "Read committed holds, and information never flows backwards in time, so no transaction is observed \
         before it begins. Reads may still be stale.",
    StrongSessionSnapshotIsolation = "strong-session-snapshot-isolation" ""
        "Snapshot isolation holds, and a client's snapshot includes everything that it has already written or \
         read. The snapshot may miss recent commits by other clients.",
    StrongSnapshotIsolation = "strong-snapshot-isolation" ""
        "Snapshot isolation holds, and each snapshot includes everything committed before its transaction began. \
         Write skew is still possible.",
    StrongSessionSerializable = "strong-session-serializable" ""
        "Transactions are serializable in an order that preserves each session's order. A client always sees its \
         own earlier transactions, but may see those of other clients late.",
    StrictSerializable = "strict-serializable" "PL-SS"
        "Transactions are serializable in an order that is consistent with real time. To its clients, the system \
         looks like a single machine that runs one transaction at a time.",
    SessionSerializable = "session-serializable" ""
        "The replicas behave like a single database that runs transactions one at a time and preserves each \
         session's order. Different sessions may interleave in any order.",
    OneCopySerializable = "one-copy-serializable" "1SR"
        "However many replicas there are, clients see the same results as from a single database that runs \
         transactions one at a time. The transactions may run in any order.",
    Linearizable = "linearizable" ""
        "Every operation appears to take effect at one instant between its request and its response. Any \
         operation that begins after that response sees its effect.",
    Sequential = "sequential" ""
        "All operations appear to run in one order that preserves each client's own order. That order need not \
         match real time, so reads may be stale.",
    Causal = "causal" ""
        "If one operation could have influenced another, every client sees the two in that order. Concurrent \
         operations may be seen in any order.",
    WritesFollowReads = "writes-follow-reads" ""
        "A write takes effect after every write that its client had already read. For example, a reply never \
         appears without the post that it answers.",
    Pram = "pram" "PRAM"
        "All clients see any one client's writes in the order in which it issued them. Writes by different \
         clients may be seen in any order.",
    MonotonicReads = "monotonic-reads" ""
        "A client never reads an older value than one it has already read. Its view of the data only moves forwards.",
    MonotonicWrites = "monotonic-writes" ""
        "A client's writes take effect in the order in which it issued them. A later write is never visible \
         without the earlier ones.",
    ReadYourWrites = "read-your-writes" ""
        "A client's reads reflect its own earlier writes. Other clients may not see those writes until later.",
    StrongSessionMonotonicAtomicView = "strong-session-monotonic-atomic-view" ""
        "Monotonic atomic view holds, with a commit order that preserves each session's order. Biswas and Enea \
         call this model read committed.",
    StrongSessionReadAtomic = "strong-session-read-atomic" ""
        "Read atomic holds, and each session sees its own earlier writes. Biswas and Enea call this model read \
         atomic.",
    StrongSessionCausal = "strong-session-causal" ""
        "A transaction that observes another also observes everything that the other's session had written or \
         read, and all sessions agree on one order of writes. That order need not match real time.",
    StrongSessionPrefix = "strong-session-prefix" ""
        "Every transaction observes a prefix of one commit order, including its own session's earlier \
         transactions. Lost updates are still possible.",
    StrongSessionParallelSnapshotIsolation = "strong-session-parallel-snapshot-isolation" ""
        "Parallel snapshot isolation holds, and each session sees its own earlier transactions. Different sites \
         may still disagree about the order of independent transactions.",
    Regular = "regular" ""
        "A read returns the last completed write or a write that overlaps the read. While a write is in progress, \
         one read may return the new value and a later read the old value.",
    BoundedStaleness = "bounded-staleness" ""
        "A read may be stale, but only by a bounded number of versions or amount of time. The checker also \
         measures how stale the reads actually were.",
    NoLostWrite = "no-lost-write" ""
        "An acknowledged write is never lost, so reads eventually return it or a newer value. It may be temporarily \
         missing.",
    Convergent = "convergent" ""
        "Once writes stop, all reads eventually return the same value. Until then, reads may return different values.",
    WeakCausal = "weak-causal" "CC"
        "Each read reflects its causal past. Different reads may order concurrent writes differently, even within \
         one session.",
    CausalConvergence = "causal-convergence" "CCv"
        "Each read reflects its causal past, and all reads agree on one order of the writes. Replicas that have \
         received the same writes therefore return the same value.",
}

use Model::*;

/// Whether a system can provide a model and stay available during a network partition. The sources are Bailis et al.,
/// "Highly Available Transactions: Virtues and Limitations", VLDB 2014, table 3, and for causal consistency also
/// Mahajan, Alvisi and Dahlin, "Consistency, Availability, and Convergence", 2011. [`Model::availability_under_partition`] infers
/// some further cases.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum PartitionAvailability {
    /// Totally available: every reachable node can serve requests.
    #[serde(rename = "total")]
    TotallyAvailable,
    /// Sticky available: nodes can serve requests as long as each client stays with the same node.
    #[serde(rename = "sticky")]
    StickyAvailable,
    /// Unavailable: some nodes must stop serving requests.
    Unavailable,
    /// The published literature does not say whether the model can stay available during a partition.
    #[serde(rename = "not-stated")]
    NotStatedInLiterature,
}

/// The kind of history that a model applies to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum OperationGranularity {
    /// Multi-step transactions.
    Transactions,
    /// Histories of individual operations, each on one object and not grouped into transactions.
    #[serde(rename = "operations")]
    SingleObjectOperations,
}

impl Model {
    /// This model's index in [`Model::ALL`].
    pub fn index(self) -> u32 {
        self as u32
    }

    /// Whether this is one of the 36 models that Elle, Jepsen's transaction checker, defines.
    pub fn is_defined_by_elle(self) -> bool {
        self.index() < 36
    }

    /// This model's name on the command line and in files, such as `serializable`.
    pub fn name(self) -> &'static str {
        self.names().0
    }

    /// This model's abbreviation, such as Adya's `PL-2`, if it has one.
    pub fn short_name(self) -> Option<&'static str> {
        Some(self.names().1).filter(|short| !short.is_empty())
    }

    /// Looks up a model by [`Model::name`], [`Model::short_name`] or a common alias, ignoring case.
    pub fn from_name(name: &str) -> Option<Model> {
        let same = |other: &str| !other.is_empty() && other.eq_ignore_ascii_case(name);
        let found = Model::ALL.into_iter().find(|model| same(model.names().0) || same(model.names().1));
        found.or_else(|| {
            const MODEL_NAME_ALIASES: [(&str, Model); 8] = [
                ("conflict-serializable", Serializable),
                ("strong-serializable", StrictSerializable),
                ("strict-1SR", StrictSerializable),
                ("rola", UpdateAtomic),
                ("transactional-causal", StrongSessionCausal),
                ("causal-plus", StrongSessionCausal),
                ("strong-session-PL-SI", StrongSessionSnapshotIsolation),
                ("strong-session-PL-3", StrongSessionSerializable),
            ];
            MODEL_NAME_ALIASES.into_iter().find(|(other, _)| same(other)).map(|(_, model)| model)
        })
    }

    /// Whether this model applies to histories of transactions or of single operations.
    pub fn operation_granularity(self) -> OperationGranularity {
        match self {
            Linearizable | Sequential | Causal | WritesFollowReads | Pram | MonotonicReads
            | MonotonicWrites | ReadYourWrites | Regular | BoundedStaleness | NoLostWrite | Convergent
            | WeakCausal | CausalConvergence => OperationGranularity::SingleObjectOperations,
            _ => OperationGranularity::Transactions,
        }
    }

    /// The next weaker models in the hierarchy: any history that satisfies this model also satisfies them.
    /// [`Model::all_implied_models`] gives the transitive closure.
    pub fn directly_implied_models(self) -> &'static [Model] {
        match self {
            ReadUncommitted | ViewSerializable | OneCopySerializable => &[],
            WritesFollowReads | MonotonicReads | MonotonicWrites | ReadYourWrites => &[],
            BoundedStaleness | NoLostWrite | Convergent => &[],
            ReadCommitted => &[ReadUncommitted],
            MonotonicView | MonotonicSnapshotRead | CursorStability | MonotonicAtomicView => &[ReadCommitted],
            ConsistentView => &[CursorStability, MonotonicView],
            ForwardConsistentView => &[ConsistentView],
            UpdateSerializable => &[ForwardConsistentView],
            ReadAtomic => &[MonotonicAtomicView],
            CausalCerone | UpdateAtomic => &[ReadAtomic],
            Prefix => &[CausalCerone],
            ParallelSnapshotIsolation => &[CausalCerone, UpdateAtomic],
            RepeatableRead => &[CursorStability, MonotonicAtomicView],
            SnapshotIsolation => &[
                ForwardConsistentView,
                MonotonicSnapshotRead,
                MonotonicAtomicView,
                ParallelSnapshotIsolation,
                Prefix,
            ],
            Serializable => &[RepeatableRead, UpdateSerializable, SnapshotIsolation, ViewSerializable],
            StrongSessionReadUncommitted => &[ReadUncommitted],
            StrongSessionReadCommitted => &[ReadCommitted, StrongSessionReadUncommitted],
            StrongReadUncommitted => &[StrongSessionReadUncommitted],
            StrongReadCommitted => &[StrongSessionReadCommitted, StrongReadUncommitted],
            StrongSessionSnapshotIsolation => &[
                SnapshotIsolation,
                StrongSessionReadCommitted,
                StrongSessionPrefix,
                StrongSessionParallelSnapshotIsolation,
            ],
            StrongSnapshotIsolation => &[StrongSessionSnapshotIsolation, StrongReadCommitted],
            StrongSessionSerializable => &[Serializable, StrongSessionSnapshotIsolation],
            StrictSerializable => &[
                Serializable,
                SnapshotIsolation,
                Linearizable,
                StrongSnapshotIsolation,
                StrongSessionSerializable,
                SessionSerializable,
            ],
            SessionSerializable => &[OneCopySerializable],
            Linearizable => &[Sequential, Regular, Convergent],
            Regular => &[BoundedStaleness, NoLostWrite],
            Sequential => &[Causal, CausalConvergence],
            Causal => &[Pram, WeakCausal],
            CausalConvergence => &[WeakCausal, MonotonicReads],
            WeakCausal => &[ReadYourWrites, MonotonicWrites, WritesFollowReads],
            Pram => &[MonotonicReads, MonotonicWrites, ReadYourWrites],
            StrongSessionMonotonicAtomicView => &[MonotonicAtomicView, StrongSessionReadCommitted],
            StrongSessionReadAtomic => &[ReadAtomic, StrongSessionMonotonicAtomicView],
            StrongSessionCausal => &[CausalCerone, StrongSessionReadAtomic],
            StrongSessionPrefix => &[Prefix, StrongSessionCausal],
            StrongSessionParallelSnapshotIsolation => &[ParallelSnapshotIsolation, StrongSessionCausal],
        }
    }

    /// The anomalies that the Elle checker lists as directly forbidden by this model, beyond those that weaker models forbid.
    /// Every model `m` also forbids [`Anomaly::NoOrder`] for `m`, which means that no version order satisfies it.
    pub fn anomalies_forbidden_by_elle(self) -> Vec<Anomaly> {
        use Anomaly::*;
        use ExtraOrderingEdges::*;
        let g1 = Graph(CycleShape::G1, DataDependenciesOnly);
        match self {
            ReadUncommitted => {
                vec![Graph(CycleShape::G0, DataDependenciesOnly), DuplicateElements, CyclicVersions]
            }
            ReadCommitted => vec![g1],
            MonotonicView => vec![g1, GMonotonic],
            MonotonicSnapshotRead => vec![g1, GMsr],
            CursorStability => vec![g1, GCursor, LostUpdate],
            ConsistentView => vec![g1, Graph(CycleShape::GSingle, DataDependenciesOnly)],
            ForwardConsistentView => vec![g1, GSIb],
            UpdateSerializable => vec![g1, GUpdate],
            CausalCerone | Prefix | ParallelSnapshotIsolation => vec![Internal, G1a],
            ReadAtomic => vec![Internal, G1a, FutureRead],
            UpdateAtomic => vec![LostUpdate],
            RepeatableRead => vec![g1, Graph(CycleShape::G2Item, DataDependenciesOnly), LostUpdate],
            SnapshotIsolation => {
                vec![Internal, g1, GSI, Graph(CycleShape::GNonadjacent, DataDependenciesOnly)]
            }
            Serializable => {
                vec![Internal, g1, Graph(CycleShape::G2, DataDependenciesOnly), PredicateReadMiss]
            }
            StrictSerializable => vec![g1, Graph(CycleShape::G1c, RealTime), Graph(CycleShape::G2, RealTime)],
            StrongSessionReadUncommitted => vec![Graph(CycleShape::G0, SessionOrder)],
            StrongSessionReadCommitted => vec![Graph(CycleShape::G1c, SessionOrder)],
            StrongReadUncommitted => vec![Graph(CycleShape::G0, RealTime)],
            StrongReadCommitted => vec![Graph(CycleShape::G1c, RealTime)],
            StrongSessionSnapshotIsolation => {
                vec![
                    Internal,
                    Graph(CycleShape::G1, SessionOrder),
                    Graph(CycleShape::GNonadjacent, SessionOrder),
                ]
            }
            StrongSnapshotIsolation => {
                vec![Internal, Graph(CycleShape::G1, RealTime), Graph(CycleShape::GNonadjacent, RealTime)]
            }
            StrongSessionSerializable => {
                vec![Graph(CycleShape::G1, SessionOrder), Graph(CycleShape::G2, SessionOrder)]
            }
            _ => Vec::new(),
        }
    }

    /// The anomalies that this model's published definition forbids, but that the Elle checker's table
    /// ([`Self::anomalies_forbidden_by_elle`]) omits.
    pub fn forbidden_anomalies_elle_omits(self) -> Vec<Anomaly> {
        use Anomaly::*;
        use ExtraOrderingEdges::*;
        match self {
            MonotonicAtomicView => vec![Vanished(DataDependenciesOnly)],
            ReadAtomic => vec![Fractured(DataDependenciesOnly)],
            CausalCerone => vec![NotCausal(DataDependenciesOnly)],
            // Cerone, Gotsman and Yang 2015: no cycle with at most one rw.
            ParallelSnapshotIsolation => vec![Graph(CycleShape::GSingle, DataDependenciesOnly)],
            ConsistentView => vec![NoOrder(ParallelSnapshotIsolation)],
            // Without predicate reads, repeatable read is as strong as serializability.
            RepeatableRead => vec![NoOrder(Serializable)],
            // Clients can observe a violation of these only if no serial order exists at all.
            ViewSerializable | OneCopySerializable => {
                let graphs = [
                    Graph(CycleShape::G1, DataDependenciesOnly),
                    Graph(CycleShape::G2, DataDependenciesOnly),
                ];
                [&graphs[..], &[Internal, DuplicateElements, CyclicVersions, NoOrder(Serializable)]].concat()
            }
            SessionSerializable => {
                vec![
                    Graph(CycleShape::G1, SessionOrder),
                    Graph(CycleShape::G2, SessionOrder),
                    NoOrder(StrongSessionSerializable),
                ]
            }
            StrongSessionMonotonicAtomicView => vec![Vanished(SessionOrder)],
            StrongSessionReadAtomic => vec![Internal, Fractured(SessionOrder)],
            StrongSessionCausal => vec![Internal, NotCausal(SessionOrder)],
            StrongSessionParallelSnapshotIsolation => {
                vec![Internal, Graph(CycleShape::GSingle, SessionOrder)]
            }
            StrongSessionPrefix => vec![Internal],
            _ => Vec::new(),
        }
    }

    /// Whether a system can provide this model during a network partition. A model is at most as available as any
    /// that it implies. Any model that forbids lost updates or write skew is unavailable, because a partitioned node
    /// cannot prevent them (Bailis et al.).
    pub fn availability_under_partition(self) -> PartitionAvailability {
        static TOO_STRONG: LazyLock<ModelSet> = LazyLock::new(|| {
            Anomaly::LostUpdate.ruled_out_models().union(Anomaly::WriteSkew.ruled_out_models())
        });
        if TOO_STRONG.contains(self)
            || self
                .all_implied_models()
                .iter()
                .any(|model| model.availability_stated_in_literature() == PartitionAvailability::Unavailable)
        {
            return PartitionAvailability::Unavailable;
        }
        self.availability_stated_in_literature()
    }

    /// This model's availability under a partition as the literature states it, without inferring anything from related models.
    fn availability_stated_in_literature(self) -> PartitionAvailability {
        match self {
            StrictSerializable | Serializable | RepeatableRead | CursorStability | SnapshotIsolation
            | Linearizable | Sequential | OneCopySerializable | Regular | BoundedStaleness => {
                PartitionAvailability::Unavailable
            }
            Causal | Pram | ReadYourWrites | WeakCausal | CausalConvergence => {
                PartitionAvailability::StickyAvailable
            }
            ReadUncommitted | ReadCommitted | MonotonicAtomicView | WritesFollowReads | MonotonicReads
            | MonotonicWrites | Convergent => PartitionAvailability::TotallyAvailable,
            _ => PartitionAvailability::NotStatedInLiterature,
        }
    }
}
