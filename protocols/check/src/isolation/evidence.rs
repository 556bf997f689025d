//! Structured evidence for anomalies, which `story` turns into prose.
//!
//! Transactions, keys and versions are identified by their numbers in the examined history.

use litemap::LiteMap;
use serde::{Deserialize, Serialize};

use super::lattice::Anomaly;

/// Why one transaction must come before another.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum DependencyReason {
    /// Write-write dependency: the earlier transaction wrote version `earlier` of a key, and the later transaction wrote version
    /// `later`, which follows it.
    Overwrote { earlier: u32, later: u32 },
    /// Write-read dependency: the later transaction read this version, which the earlier one wrote.
    Saw { version: u32 },
    /// Anti-dependency: the earlier transaction read a version older than the one that the later transaction wrote.
    Missed {
        /// The version that the earlier transaction read, possibly the initial one.
        seen: u32,
        written: u32,
    },
    /// Session order: one process ran both, in this order.
    #[serde(rename = "Process")]
    SessionOrder,
    /// Real-time order: the earlier transaction completed before the later one began.
    #[serde(rename = "Time")]
    RealTimeOrder,
    /// The isolation level forces an order on two writes of one key. The earlier transaction wrote version `other`, and the later
    /// one wrote version `seen`. The level requires `reader` to see the earlier transaction's writes, yet it read `seen`, so
    /// `other` must be the older version.
    Must {
        reader: u32,
        seen: u32,
        other: u32,
        /// The chain of dependencies from the writer of `other` to `reader`. It shows that `reader` must see that write.
        via: Vec<Dependency>,
    },
    /// The order of the two transactions' writes to a key is not known, but is assumed in this branch of a
    /// [`VersionOrderCaseAnalysis`].
    #[serde(rename = "Supposed")]
    AssumedWriteOrder,
}

/// A dependency between two transactions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Dependency {
    /// The transaction that must come first.
    pub from: u32,
    /// The transaction that must come second.
    pub to: u32,
    /// Why `from` must come before `to`.
    pub because: DependencyReason,
}

/// What a read should have returned, given its transaction's earlier reads and writes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ExpectedInternalRead {
    /// The read should have returned this version of the register.
    Version(u32),
    /// The read should have returned exactly this list.
    List(Vec<u32>),
    /// The read should have returned a list that ends in these elements, which its own transaction had appended.
    Ending(Vec<u32>),
}

/// A proof by cases that no version order is valid. It is a binary tree whose inner nodes split on which of two transactions
/// wrote a key first. Each leaf is a dependency cycle that follows from the choices above it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum VersionOrderCaseAnalysis {
    /// A leaf of the case analysis: a dependency cycle. It consists of dependencies that the history shows and those that follow
    /// from the write orders assumed in the enclosing cases.
    Circle(Vec<Dependency>),
    /// Transactions `first` and `second` both wrote `key`, and either order leads to a contradiction. `if_first`
    /// assumes that `first` wrote earlier, and `if_second` assumes the opposite.
    Either {
        key: u32,
        first: u32,
        second: u32,
        if_first: Box<VersionOrderCaseAnalysis>,
        if_second: Box<VersionOrderCaseAnalysis>,
    },
}

impl VersionOrderCaseAnalysis {
    /// The number of cycles, that is, of leaves in the case analysis.
    pub fn cycle_count(&self) -> u32 {
        match self {
            VersionOrderCaseAnalysis::Circle(_) => 1,
            VersionOrderCaseAnalysis::Either { if_first, if_second, .. } => {
                if_first.cycle_count() + if_second.cycle_count()
            }
        }
    }
}

/// The evidence for an anomaly.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum AnomalyProof {
    /// A dependency cycle.
    Cycle(Vec<Dependency>),
    /// `reader` read a version that only an aborted transaction wrote (G1a).
    Aborted { reader: u32, writer: u32, version: u32 },
    /// `reader` read a version that its writer later overwrote in the same transaction (G1b).
    Intermediate { reader: u32, writer: u32, version: u32 },
    /// A dirty update: a transaction built on an aborted write. `reader` read a list in which element `version`, appended by the
    /// aborted transaction `failed`, is followed by element `later`, appended by transaction `by`.
    DirtyUpdate { reader: u32, failed: u32, version: u32, by: u32, later: u32 },
    /// Transactions `first` and `second` read lists from `key` that have different elements at index `at`.
    Incompatible { key: u32, first: u32, second: u32, at: u32 },
    /// `reader` saw one transaction's appends out of order. `writer` appended element `earlier` and then element `later`, but the
    /// list that `reader` read has `later` without `earlier` before it.
    OutOfOrder { reader: u32, writer: u32, earlier: u32, later: u32 },
    /// A future read: `transaction` read `version`, which it only wrote in a later step.
    Future { transaction: u32, version: u32 },
    /// `reader` read a list that contains this element twice.
    Duplicate { reader: u32, version: u32 },
    /// A read contradicts an earlier read or write of its own transaction.
    Internal {
        transaction: u32,
        /// The index of the read among the transaction's steps.
        step: u32,
        expected: ExpectedInternalRead,
    },
    /// A non-repeatable read: `transaction` read version `first` of a key and then a different version, `second`, without writing
    /// the key in between.
    NotRepeated { transaction: u32, first: u32, second: u32 },
    /// A lost update: transactions `first` and `second` both read `version` and then both wrote its key.
    LostUpdate { first: u32, second: u32, version: u32 },
    /// `reader` read a version that was never written.
    Unwritten { reader: u32, version: u32 },
    /// A cycle in the version order of one key.
    Versions {
        versions: Vec<u32>,
        /// One pair of transactions for each entry of `versions`, as evidence that this version is older than the next. The first
        /// transaction read or wrote this version. The second, which may be the same one, afterwards read or wrote the next
        /// version.
        transactions: Vec<(u32, u32)>,
    },
    /// A case analysis showing that every version order leads to a cycle.
    Cases(VersionOrderCaseAnalysis),
    /// Every version order of these transactions leads to a cycle, but there are too many cases to list.
    Exhausted { transactions: Vec<u32> },
}

impl AnomalyProof {
    /// The transactions involved, without duplicates, in order of first mention.
    pub fn transactions(&self) -> Vec<u32> {
        let mut txns = Vec::new();
        match self {
            AnomalyProof::Cycle(links) => collect_txns_in_dependencies(links, &mut txns),
            AnomalyProof::Aborted { reader, writer, .. }
            | AnomalyProof::Intermediate { reader, writer, .. }
            | AnomalyProof::OutOfOrder { reader, writer, .. } => {
                txns.extend([*writer, *reader]);
            }
            AnomalyProof::DirtyUpdate { reader, failed, by, .. } => txns.extend([*failed, *by, *reader]),
            AnomalyProof::Incompatible { first, second, .. }
            | AnomalyProof::LostUpdate { first, second, .. } => {
                txns.extend([*first, *second]);
            }
            AnomalyProof::Future { transaction, .. }
            | AnomalyProof::Internal { transaction, .. }
            | AnomalyProof::NotRepeated { transaction, .. } => txns.push(*transaction),
            AnomalyProof::Duplicate { reader, .. } | AnomalyProof::Unwritten { reader, .. } => {
                txns.push(*reader)
            }
            AnomalyProof::Versions { transactions, .. } => {
                txns.extend(transactions.iter().flat_map(|(earlier, later)| [*earlier, *later]));
            }
            AnomalyProof::Cases(cases) => collect_txns_in_case_analysis(cases, &mut txns),
            AnomalyProof::Exhausted { transactions } => txns.extend(transactions),
        }
        let mut seen = std::collections::BTreeSet::new();
        txns.retain(|txn| seen.insert(*txn));
        txns
    }
}

fn collect_txns_in_dependencies(links: &[Dependency], txns: &mut Vec<u32>) {
    for link in links {
        txns.extend([link.from, link.to]);
        if let DependencyReason::Must { reader, via, .. } = &link.because {
            txns.push(*reader);
            collect_txns_in_dependencies(via, txns);
        }
    }
}

fn collect_txns_in_case_analysis(cases: &VersionOrderCaseAnalysis, txns: &mut Vec<u32>) {
    match cases {
        VersionOrderCaseAnalysis::Circle(links) => collect_txns_in_dependencies(links, txns),
        VersionOrderCaseAnalysis::Either { first, second, if_first, if_second, .. } => {
            txns.extend([*first, *second]);
            collect_txns_in_case_analysis(if_first, txns);
            collect_txns_in_case_analysis(if_second, txns);
        }
    }
}

/// One kind of anomaly found in a history, with the evidence for one occurrence and a count.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AnomalyFinding {
    /// The kind of anomaly.
    pub anomaly: Anomaly,
    /// The evidence for the first occurrence of the anomaly that was found.
    pub proof: AnomalyProof,
    /// A lower bound on how often the anomaly occurred. It can be too low because the search for each kind of cycle stops at the
    /// first one that it finds.
    pub times: u64,
}

/// The first finding of each kind of anomaly.
#[derive(Clone, Debug, Default)]
pub(crate) struct AnomalyFindings {
    by_anomaly: LiteMap<Anomaly, AnomalyFinding>,
}

impl AnomalyFindings {
    /// Records an anomaly. `proof` is called only for the first of its kind.
    pub(crate) fn record(&mut self, anomaly: Anomaly, proof: impl FnOnce() -> AnomalyProof) {
        match self.by_anomaly.get_mut(&anomaly) {
            Some(finding) => finding.times += 1,
            None => {
                drop(self.by_anomaly.insert(anomaly, AnomalyFinding { anomaly, proof: proof(), times: 1 }))
            }
        }
    }

    /// Whether any finding implies this anomaly.
    pub(crate) fn implies_anomaly(&self, anomaly: Anomaly) -> bool {
        self.by_anomaly.keys().any(|found| found.all_implied_anomalies().contains(&anomaly))
    }

    pub(crate) fn anomalies(&self) -> impl Iterator<Item = Anomaly> + '_ {
        self.by_anomaly.keys().copied()
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &AnomalyFinding> {
        self.by_anomaly.values()
    }
}
