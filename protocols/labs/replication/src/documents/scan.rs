//! Checks the invariants against the devices' current documents, independently of the monitor.

use super::{Actor, DocumentsLab, Invariant, ListCrdt, Replica};
use sim::prelude::*;

/// Returns the invariants that the current state violates.
pub(super) fn find_violations(cluster: &Cluster<'_, DocumentsLab>) -> Vec<(Invariant, String)> {
    let devices: Vec<_> = cluster.running(Actor::device).map(|(id, it)| (id, it.replica())).collect();
    let mut violations = Vec::new();
    for (at, (a, one)) in devices.iter().enumerate() {
        let differs = |other: &Replica| other.document.format_contents() != one.document.format_contents();
        for (b, _) in devices[at + 1..].iter().filter(|(_, other)| other.have == one.have && differs(other)) {
            let sentence = format!("{a} and {b} have the same version vector but show different documents");
            violations.push((Invariant::Convergent, sentence));
        }
        if has_interleaving_anomaly(&one.document.list) {
            violations
                .push((Invariant::NonInterleaving, format!("on {a}, a concurrent insertion separates two items that one user added next to each other")));
        }
    }
    violations
}

/// Returns true if the list has an interleaving anomaly: between two items that one user inserted in a row lies a third, whose
/// author had seen neither.
fn has_interleaving_anomaly(list: &ListCrdt) -> bool {
    let shown = list.visible_items();
    shown.iter().filter(|(_, item)| item.goes_on).any(|(second, _)| {
        let pair = [second.previous(), *second];
        let mut pieces = shown.split(|(id, _)| pair.contains(id));
        let (Some(between), Some(_)) = (pieces.nth(1), pieces.next()) else { return false };
        between.iter().any(|(_, item)| pair.iter().all(|id| !item.seen.contains(*id)))
    })
}
