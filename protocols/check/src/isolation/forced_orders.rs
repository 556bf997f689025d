//! Shortens a proof by cases. If one order of two writers contradicts the history at once, the proof can state the other order
//! as a fact. That is typical of a transaction that writes the starting values.

use super::evidence::{Dependency, DependencyReason, VersionOrderCaseAnalysis};
use super::history::TransactionHistory;

/// The evidence that transaction `earlier` wrote before transaction `later`.
pub(super) struct ForcedOrder<'a> {
    pub earlier: u32,
    pub later: u32,
    /// The dependencies from `earlier` to `later`, or to the reader in `read`. None is an anti-dependency.
    pub path: Vec<&'a Dependency>,
    /// A transaction that follows `earlier`, and the version that it read from `later` although `earlier` also wrote that key.
    pub read: Option<(u32, u32)>,
}

/// Returns the forced orders at the start of `cases`, and the rest of the proof, which relies on them.
pub(super) fn split_off_forced_orders<'a>(
    history: &TransactionHistory,
    mut cases: &'a VersionOrderCaseAnalysis,
) -> (Vec<ForcedOrder<'a>>, &'a VersionOrderCaseAnalysis) {
    let mut orders = Vec::new();
    while let VersionOrderCaseAnalysis::Either { first, second, if_first, if_second, .. } = cases {
        let candidates = [
            forced_order(history, *first, *second, if_second).map(|order| (order, &**if_first)),
            forced_order(history, *second, *first, if_first).map(|order| (order, &**if_second)),
        ];
        let best = candidates.into_iter().flatten().min_by_key(|(order, _)| order.read.is_some());
        let Some((order, rest)) = best else { break };
        orders.push(order);
        cases = rest;
    }
    (orders, cases)
}

/// Turns `opposite`, the case in which `later` wrote first, into direct evidence that `earlier` did.
fn forced_order<'a>(
    history: &TransactionHistory,
    earlier: u32,
    later: u32,
    opposite: &'a VersionOrderCaseAnalysis,
) -> Option<ForcedOrder<'a>> {
    let VersionOrderCaseAnalysis::Circle(links) = opposite else { return None };
    let at = links.iter().position(|link| link.to == earlier)?;
    let is_from_later = |seen| history.micro_ops(later).any(|step| step.written_version() == Some(seen));
    let read = match links[at].because {
        DependencyReason::AssumedWriteOrder if links[at].from == later => None,
        // A read that contradicts the history's own order is more likely the anomaly than evidence for another one.
        DependencyReason::Missed { seen, .. } if earlier < later && is_from_later(seen) => {
            Some((links[at].from, seen))
        }
        _ => return None,
    };
    let path: Vec<&Dependency> = links[at + 1..].iter().chain(&links[..at]).collect();
    let is_direct = !path.iter().any(|link| matches!(link.because, DependencyReason::Missed { .. }));
    is_direct.then_some(ForcedOrder { earlier, later, path, read })
}
