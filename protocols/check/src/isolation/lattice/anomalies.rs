//! The anomalies, their names and the implications between them.
//!
//! A dependency cycle is classified by its shape and by the orders that it uses: data dependencies only, session
//! order, or real-time order. The implications are those of Elle (`consistency_model.clj`). Seven anomalies are
//! additions to Elle's table: reads of unwritten values, non-repeatable reads, the violations of monotonic atomic
//! view, read atomic and causal consistency as defined by Biswas and Enea (OOPSLA 2019), and [`Anomaly::NoOrder`],
//! which Elle calls `X-cycle-exists`.
//!
//! Adapted from Elle, copyright Jepsen, LLC. This file is under the Eclipse Public License 2.0; see `LICENSE-EPL`.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::models::Model;

/// Defines an enum from a table of variants, each with its name and description. Variants with fields go in brackets
/// before or after the table.
macro_rules! described {
    (
        $(#[$about:meta])* $type:ident,
        $([$($first:tt)*])?
        $($member:ident = $name:literal $words:literal,)+
        $([$($last:tt)*])?
    ) => {
        $(#[$about])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
        pub enum $type {
            $($($first)*,)?
            $(#[doc = $words] $member,)+
            $($($last)*)?
        }

        impl $type {
            /// The variants without fields.
            const PLAIN: [$type; [$($name),+].len()] = [$($type::$member),+];

            /// The name and description of a variant without fields.
            pub(super) fn described(self) -> (&'static str, &'static str) {
                match self {
                    $($type::$member => ($name, $words),)+
                    #[allow(unreachable_patterns, reason = "some have no others")]
                    _ => ("", ""),
                }
            }
        }
    };
}

described! {
    /// The shape of a dependency cycle (Adya 1999; G-nonadjacent follows Cerone and Gotsman 2016). The `item`
    /// variants involve only single keys, not predicates.
    CycleShape,
    G0 = "G0" "Dirty write (G0): transactions overwrote each other's writes in a cycle",
    G1c = "G1c" "Circular information flow (G1c): transactions read or overwrote each other's writes in a cycle",
    G1 = "G1" "G1 anomaly: the history has an aborted read, an intermediate read or circular information flow",
    GSingleItem = "G-single-item" "Read skew (G-single): a transaction missed a write by a transaction that must precede it",
    GSingle = "G-single" "Read skew (G-single): a transaction missed a write by a transaction that must precede it",
    GNonadjacentItem = "G-nonadjacent-item" "Snapshot anomaly (G-nonadjacent): transactions form a cycle in which no two anti-dependencies are adjacent",
    GNonadjacent = "G-nonadjacent" "Snapshot anomaly (G-nonadjacent): transactions form a cycle in which no two anti-dependencies are adjacent",
    G2Item = "G2-item" "Anti-dependency cycle (G2): transactions missed each other's writes, so no serial order explains their reads",
    G2 = "G2" "Anti-dependency cycle (G2): transactions missed each other's writes, so no serial order explains their reads",
}

/// The ordering edges that a cycle uses in addition to data dependencies.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum ExtraOrderingEdges {
    /// No extra edges: only write-write, write-read and read-write dependencies count.
    #[serde(rename = "Data")]
    DataDependenciesOnly,
    /// Session-order edges, between transactions of the same process, count as well as data dependencies.
    #[serde(rename = "Process")]
    SessionOrder,
    /// Real-time edges, from a transaction to those that began after it completed, count as well as session order and data
    /// dependencies.
    RealTime,
}

impl ExtraOrderingEdges {
    /// All variants, from the fewest extra edges to the most.
    pub const ALL: [ExtraOrderingEdges; 3] = [
        ExtraOrderingEdges::DataDependenciesOnly,
        ExtraOrderingEdges::SessionOrder,
        ExtraOrderingEdges::RealTime,
    ];

    fn anomaly_name_suffix(self) -> &'static str {
        match self {
            ExtraOrderingEdges::DataDependenciesOnly => "",
            ExtraOrderingEdges::SessionOrder => "-process",
            ExtraOrderingEdges::RealTime => "-realtime",
        }
    }
}

described! {
    /// A phenomenon in a history that some models forbid.
    Anomaly,
    [
        /// A dependency cycle. [`CycleShape::G1`] stands for any of G1a, G1b and G1c.
        Graph(CycleShape, ExtraOrderingEdges)
    ]
    G1a = "G1a" "Aborted read (G1a): a transaction read a value written by an aborted transaction.",
    G1b = "G1b" "Intermediate read (G1b): a transaction read a version that was not its writer's final write to that key.",
    DirtyUpdate = "dirty-update" "Dirty update: a committed transaction built on a write by an aborted transaction.",
    IncompatibleOrder = "incompatible-order"
        "Incompatible order: two reads returned versions of the same list, and neither is a prefix of the other.",
    FutureRead = "future-read" "Future read: a transaction read one of its own writes before making it.",
    DuplicateElements = "duplicate-elements" "Duplicate elements: an element that was appended once appears twice in a list.",
    CyclicVersions = "cyclic-versions" "Cyclic versions: the version order of a key contains a cycle.",
    Internal = "internal" "Internal inconsistency: a read contradicts an earlier read or write in the same transaction.",
    LostUpdate = "lost-update"
        "Lost update: two transactions read the same version of a key and both overwrote it, so one update was lost.",
    WriteSkew = "write-skew" "Write skew: two transactions each missed the other's write.",
    GCursor = "G-cursor" "Lost cursor update (G-cursor): an update made through a cursor overwrote a concurrent update.",
    GMonotonic = "G-monotonic" "Non-monotonic read (G-monotonic): a transaction read an older state than it had already read.",
    GMsr = "G-MSR" "Non-snapshot read (G-MSR): a single read did not observe a consistent snapshot.",
    // Adya's missed effects and interference. Models forbid the first two names; the others are implied by other
    // anomalies.
    GSIb = "G-SIb" "Missed effects: a transaction missed the writes of a transaction that it depends on or that committed \
         before it began.",
    GSI = "G-SI" "The history violates Adya's definition of snapshot isolation (G-SI).",
    StartGSIa = "GSIa" "Interference: a transaction depends on a transaction that had not committed when it began.",
    StartGSIb = "GSIb" "Missed effects: a transaction missed the writes of a transaction that it depends on or that committed \
         before it began.",
    StartGSI = "GSI" "The history violates Adya's definition of snapshot isolation (G-SI).",
    GUpdate = "G-update" "Read-only anomaly (G-update): a transaction's reads do not fit any serial order of the update transactions.",
    PredicateReadMiss = "predicate-read-miss" "Predicate read miss: a query missed a row, although every version of that row matches its predicate.",
    UnwrittenRead = "unwritten-read" "Garbage read: a transaction read a value that was never written.",
    NonRepeatableRead = "non-repeatable-read"
        "Non-repeatable read: a transaction read the same key twice and saw versions from two different writers.",
    [
        /// A transaction read one of another's writes, and later read an older version of a key that the other wrote.
        Vanished(ExtraOrderingEdges),
        /// A transaction read one of another's writes, and earlier or later an older version of a key that the other
        /// wrote.
        Fractured(ExtraOrderingEdges),
        /// A transaction read a version older than one written in its causal past.
        NotCausal(ExtraOrderingEdges),
        /// No version order satisfies this model.
        NoOrder(Model),
    ]
}

use Anomaly::*;
use CycleShape::*;

impl Anomaly {
    /// All anomalies.
    pub fn all() -> Vec<Anomaly> {
        let graphs = CycleShape::PLAIN
            .into_iter()
            .flat_map(|shape| ExtraOrderingEdges::ALL.map(|order| Graph(shape, order)));
        let mut all: Vec<Anomaly> = graphs.chain(Anomaly::PLAIN).collect();
        for order in [ExtraOrderingEdges::DataDependenciesOnly, ExtraOrderingEdges::SessionOrder] {
            all.extend([Vanished(order), Fractured(order), NotCausal(order)]);
        }
        all.extend(Model::ALL.map(NoOrder));
        all
    }

    /// The anomalies that any history with this anomaly also has, one implication away. [`Anomaly::all_implied_anomalies`] gives
    /// the transitive closure.
    pub fn directly_implied_anomalies(self) -> Vec<Anomaly> {
        match self {
            Graph(shape, order) => anomalies_implied_by_cycle(shape, order),
            G1a | G1b => vec![Graph(G1, ExtraOrderingEdges::DataDependenciesOnly)],
            DirtyUpdate | IncompatibleOrder | UnwrittenRead => vec![G1a],
            FutureRead => vec![Graph(G1c, ExtraOrderingEdges::DataDependenciesOnly)],
            LostUpdate => vec![WriteSkew, Graph(G2Item, ExtraOrderingEdges::DataDependenciesOnly)],
            WriteSkew => vec![Graph(G2, ExtraOrderingEdges::DataDependenciesOnly)],
            StartGSIa | StartGSIb => vec![StartGSI],
            // Whichever version is newer, the read of the other has an anti-dependency to its writer.
            NonRepeatableRead => {
                vec![Internal, Graph(GSingleItem, ExtraOrderingEdges::DataDependenciesOnly)]
            }
            // In every version order without G1, the reader has an anti-dependency to a writer that it observed.
            Vanished(ExtraOrderingEdges::DataDependenciesOnly) => vec![
                GMonotonic,
                Fractured(ExtraOrderingEdges::DataDependenciesOnly),
                Vanished(ExtraOrderingEdges::SessionOrder),
            ],
            Vanished(order) => vec![Fractured(order)],
            Fractured(ExtraOrderingEdges::DataDependenciesOnly) => vec![
                NotCausal(ExtraOrderingEdges::DataDependenciesOnly),
                Fractured(ExtraOrderingEdges::SessionOrder),
            ],
            Fractured(order) => vec![NotCausal(order)],
            NotCausal(ExtraOrderingEdges::DataDependenciesOnly) => vec![
                Graph(GSingleItem, ExtraOrderingEdges::DataDependenciesOnly),
                NotCausal(ExtraOrderingEdges::SessionOrder),
            ],
            NotCausal(order) => vec![Graph(GSingleItem, order)],
            _ => Vec::new(),
        }
    }

    /// This anomaly's identifier, such as `G1c` or `lost-update`. It matches the name that the Elle checker uses, if there is
    /// one.
    pub fn name(self) -> String {
        let (name, order) = match self {
            Graph(shape, order) => (shape.described().0, order),
            Vanished(order) => ("observed-transaction-vanishes", order),
            Fractured(order) => ("fractured-read", order),
            NotCausal(order) => ("causality-violation", order),
            NoOrder(model) => {
                return format!("{}-cycle-exists", model.short_name().unwrap_or(model.name()));
            }
            plain => (plain.described().0, ExtraOrderingEdges::DataDependenciesOnly),
        };
        format!("{name}{}", order.anomaly_name_suffix())
    }

    /// Looks up an anomaly by name.
    pub fn from_name(name: &str) -> Option<Anomaly> {
        Anomaly::all().into_iter().find(|anomaly| anomaly.name() == name)
    }
}

fn anomalies_implied_by_cycle(shape: CycleShape, order: ExtraOrderingEdges) -> Vec<Anomaly> {
    let mut implied: Vec<Anomaly> = match shape {
        G0 => vec![Graph(G1c, order)],
        G1c => vec![Graph(G1, order)],
        GSingleItem => vec![Graph(GSingle, order), Graph(GNonadjacentItem, order)],
        GSingle => vec![Graph(GNonadjacent, order)],
        GNonadjacentItem => vec![Graph(GNonadjacent, order), Graph(G2Item, order)],
        GNonadjacent | G2Item => vec![Graph(G2, order)],
        G1 | G2 => Vec::new(),
    };
    if (shape, order) == (GSingle, ExtraOrderingEdges::DataDependenciesOnly) {
        implied.push(StartGSIb);
    }
    // A cycle is also a cycle under any stronger order. Real-time order includes session order, because a process
    // runs one transaction at a time.
    match order {
        ExtraOrderingEdges::DataDependenciesOnly => {
            implied.push(Graph(shape, ExtraOrderingEdges::SessionOrder))
        }
        ExtraOrderingEdges::SessionOrder => implied.push(Graph(shape, ExtraOrderingEdges::RealTime)),
        ExtraOrderingEdges::RealTime => {}
    }
    implied
}

impl fmt::Display for Anomaly {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name())
    }
}
