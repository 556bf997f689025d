//! Keeps old certificates valid when `three_f` or `weak_quorums` is switched during a run.
//!
//! These potholes change the size of a quorum, and `three_f` also changes who is the primary of a view. Every view change carries
//! the certificates of earlier requests, so if those were judged by the new rules, no view change could ever succeed again.

use super::{Pbft, SequenceNumber, Settings, View};
use sim::prelude::*;

/// The rules that applied until the settings changed, and how far the replicas had got by then.
#[derive(Clone, Copy, Debug)]
pub(super) struct FormerQuorum {
    three_f: bool,
    weak_quorums: bool,
    last_view: View,
    last_number: SequenceNumber,
}

/// Returns the former rules, including those of `cluster`, whose settings are about to change.
pub(super) fn after_change(cluster: &Cluster<'_, Pbft>) -> Vec<FormerQuorum> {
    let disks = || cluster.actors.iter().map(|(.., disk)| disk);
    let numbers =
        disks().flat_map(|disk| disk.accepted.keys().copied().chain([disk.stable_checkpoint_number()]));
    let (three_f, weak_quorums) = (cluster.settings.potholes.three_f, cluster.settings.potholes.weak_quorums);
    let mut all = cluster.settings.signers.former_quorums.clone();
    all.retain(|old| (old.three_f, old.weak_quorums) != (three_f, weak_quorums));
    all.push(FormerQuorum {
        three_f,
        weak_quorums,
        last_view: disks().map(|disk| disk.view()).max().unwrap_or(View(0)),
        last_number: numbers.max().unwrap_or(SequenceNumber(0)),
    });
    all
}

impl Settings {
    /// Whether `is_valid` accepts something from this view and sequence number, under the current rules or under any that still
    /// applied back then.
    pub(super) fn is_or_was_valid(
        &self,
        view: View,
        number: SequenceNumber,
        is_valid: impl Fn(&Self) -> bool,
    ) -> bool {
        let was_valid = |former: &FormerQuorum| {
            let mut then = self.clone();
            (then.potholes.three_f, then.potholes.weak_quorums) = (former.three_f, former.weak_quorums);
            is_valid(&then)
        };
        let applied = |former: &&FormerQuorum| view <= former.last_view && number <= former.last_number;
        is_valid(self) || self.signers.former_quorums.iter().filter(applied).any(was_valid)
    }
}
