//! Names the anomaly that a proof shows. The name comes from the proof's cycles, and has no effect on any verdict.

use super::evidence::{AnomalyFinding, AnomalyProof, Dependency, DependencyReason, VersionOrderCaseAnalysis};
use super::forced_orders::split_off_forced_orders;
use super::history::TransactionHistory;
use super::lattice::{Anomaly, CycleShape, ExtraOrderingEdges};

const LOST_UPDATE: &str = "Lost update: a transaction read a key and then overwrote it, missing another transaction's update in between.";
const LONG_FORK: &str = "Long fork: two transactions saw two independent writes in opposite orders.";

/// Returns the first sentence of a finding's explanation.
pub(super) fn headline(history: &TransactionHistory, finding: &AnomalyFinding) -> String {
    let name = match (&finding.proof, finding.anomaly) {
        (AnomalyProof::Cycle(links), Anomaly::NoOrder(_) | Anomaly::GUpdate) => name_cycle(history, links),
        (AnomalyProof::Cycle(links), _) => name_textbook_pattern(history, links),
        (AnomalyProof::Cases(cases), _) => name_cases(history, split_off_forced_orders(history, cases).1),
        _ => None,
    };
    name.unwrap_or_else(|| finding.anomaly.description())
}

/// Names an anomaly only if it occurs in every case.
fn name_cases(history: &TransactionHistory, cases: &VersionOrderCaseAnalysis) -> Option<String> {
    match cases {
        VersionOrderCaseAnalysis::Circle(links) => name_cycle(history, links),
        VersionOrderCaseAnalysis::Either { if_first, if_second, .. } => {
            let name = name_cases(history, if_first)?;
            name_cases(history, if_second).filter(|other| *other == name)
        }
    }
}

fn name_cycle(history: &TransactionHistory, links: &[Dependency]) -> Option<String> {
    name_textbook_pattern(history, links).or_else(|| classify(history, links).map(Anomaly::description))
}

/// Classifies a cycle by its anti-dependencies, if it has any.
fn classify(history: &TransactionHistory, links: &[Dependency]) -> Option<Anomaly> {
    let order_of = |link: &Dependency| match link.because {
        DependencyReason::RealTimeOrder => ExtraOrderingEdges::RealTime,
        DependencyReason::SessionOrder => ExtraOrderingEdges::SessionOrder,
        _ => ExtraOrderingEdges::DataDependenciesOnly,
    };
    let order = links.iter().map(order_of).max()?;
    let is_missed = |at: usize| missed_key(history, &links[at % links.len()]).is_some();
    let is_read_only = |txn| history.micro_ops(txn).all(|step| step.written_version().is_none());
    let readers = links.iter().filter(|link| is_read_only(link.from)).count();
    let shape = match (0..links.len()).filter(|at| is_missed(*at)).count() {
        0 => return None,
        1 => CycleShape::GSingleItem,
        _ if !(0..links.len()).any(|at| is_missed(at) && is_missed(at + 1)) => CycleShape::GNonadjacentItem,
        _ if readers == 1 && order == ExtraOrderingEdges::DataDependenciesOnly => {
            return Some(Anomaly::GUpdate);
        }
        _ => CycleShape::G2Item,
    };
    Some(Anomaly::Graph(shape, order))
}

/// Recognises a lost update, write skew or a long fork, whichever model it violates.
fn name_textbook_pattern(history: &TransactionHistory, links: &[Dependency]) -> Option<String> {
    let [one, other] = links else { return is_long_fork(links).then(|| LONG_FORK.to_owned()) };
    match (missed_key(history, one), missed_key(history, other)) {
        (Some(key), Some(other_key)) if key != other_key => Some(Anomaly::WriteSkew.description()),
        // Each read the key, missed the other's write to it, and wrote it.
        (Some(_), Some(_)) => Some(LOST_UPDATE.to_owned()),
        (Some(key), None) => is_overwrite(history, other, key).then(|| LOST_UPDATE.to_owned()),
        (None, Some(key)) => is_overwrite(history, one, key).then(|| LOST_UPDATE.to_owned()),
        (None, None) => None,
    }
}

/// The key of an anti-dependency.
fn missed_key(history: &TransactionHistory, link: &Dependency) -> Option<u32> {
    let DependencyReason::Missed { written, .. } = link.because else { return None };
    Some(history.key_of_version(written))
}

/// Whether `link` says that its later transaction overwrote the earlier one's write to `key`.
fn is_overwrite(history: &TransactionHistory, link: &Dependency, key: u32) -> bool {
    match link.because {
        DependencyReason::Overwrote { later, .. } => history.key_of_version(later) == key,
        DependencyReason::AssumedWriteOrder => {
            history.micro_ops(link.to).any(|step| step.key() == key && step.written_version().is_some())
        }
        _ => false,
    }
}

/// Whether `links` is a cycle in which each of two readers saw one writer and missed the other.
fn is_long_fork(links: &[Dependency]) -> bool {
    let is_saw = |index: usize| matches!(links[index % 4].because, DependencyReason::Saw { .. });
    let is_missed = |index: usize| matches!(links[index % 4].because, DependencyReason::Missed { .. });
    links.len() == 4
        && (0..2).any(|at| is_saw(at) && is_missed(at + 1) && is_saw(at + 2) && is_missed(at + 3))
}
