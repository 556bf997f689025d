//! Chooses the targets of faults as Jepsen does: one node, less than a third, half, or a ring in which each node sees a
//! different majority. Also describes the injected faults for the report.

use std::collections::{BTreeMap, BTreeSet};

use rand::RngExt;
use serde::Serialize;

use crate::network::ParticipantIndex;
use crate::rng::SplitMix64;

/// A fault that the nemesis injected. Times are in seconds since the start of the run.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct InjectedFault {
    /// The kind of fault: `partition` or `kill`.
    pub kind: &'static str,
    /// When the fault began, in seconds since the start of the run.
    #[serde(rename = "start")]
    pub started_at: f64,
    /// When the fault healed, in seconds since the start of the run, or `None` if the run ended first.
    #[serde(rename = "end")]
    pub healed_at: Option<f64>,
    /// A description that names the affected nodes, such as `killed n1 n3`.
    pub description: String,
}

impl InjectedFault {
    pub(crate) fn new(kind: &'static str, start_ns: u64, description: String) -> Self {
        Self { kind, started_at: start_ns as f64 / 1e9, healed_at: None, description }
    }
}

/// Describes a partition for the report, such as `partition n1 n2 | n3`, given the (receiver, sender) pairs that it blocks.
pub(crate) fn describe_partition(
    blocked_links: &BTreeSet<(ParticipantIndex, ParticipantIndex)>,
    node_names: &[String],
) -> String {
    let mut nodes_by_unreachable: BTreeMap<Vec<&str>, Vec<&str>> = BTreeMap::new();
    for (node, name) in (0..).zip(node_names) {
        let blocked = blocked_links.range((node, 0)..=(node, ParticipantIndex::MAX));
        let unreachable = blocked.map(|(_, other)| node_names[*other as usize].as_str()).collect();
        nodes_by_unreachable.entry(unreachable).or_default().push(name);
    }
    let groups: Vec<(String, String)> = nodes_by_unreachable
        .iter()
        .map(|(unreachable, nodes)| (nodes.join(" "), unreachable.join(" ")))
        .collect();
    match groups.as_slice() {
        [] | [_] => "partition without effect, because there is only one node".to_owned(),
        [(one_side, other_side), _] => format!("partition {other_side} | {one_side}"),
        ring => {
            let describe =
                |(nodes, unreachable): &(String, String)| format!("{nodes} cannot reach {unreachable}");
            format!("ring partition: {}", ring.iter().map(describe).collect::<Vec<_>>().join(", "))
        }
    }
}

/// Returns the nodes in random order.
fn shuffled_nodes(node_count: u32, rng: &mut SplitMix64) -> Vec<ParticipantIndex> {
    let mut order: Vec<ParticipantIndex> = (0..node_count).collect();
    for index in (1..order.len()).rev() {
        order.swap(index, rng.random_range(0..=index as u64) as usize);
    }
    order
}

/// Picks random nodes for a fault to affect: a single node, just under a third of the cluster, or half of it rounded down. The
/// result is sorted and never empty.
pub(crate) fn pick_fault_targets(node_count: u32, rng: &mut SplitMix64) -> Vec<ParticipantIndex> {
    let count = match rng.random_range(0..3) {
        0 => 1,
        1 => node_count.saturating_sub(1) / 3,
        _ => node_count / 2,
    };
    let mut targets = shuffled_nodes(node_count, rng);
    targets.truncate(count.max(1) as usize);
    targets.sort_unstable();
    targets
}

/// Picks a random network partition. Returns the blocked (receiver, sender) pairs and a name for the partition's shape, such as
/// `majorities-ring`. In a cluster of one node, nothing is blocked.
pub(crate) fn pick_partition(
    node_count: u32,
    rng: &mut SplitMix64,
) -> (BTreeSet<(ParticipantIndex, ParticipantIndex)>, &'static str) {
    if node_count < 2 {
        return (BTreeSet::new(), "nobody");
    }
    // How many neighbours on each side a node can still reach in the ring.
    let near = (node_count / 2).div_ceil(2);
    let has_ring = 2 * near + 1 < node_count;
    if has_ring && rng.random_range(0..4) == 0 {
        let ring = shuffled_nodes(node_count, rng);
        let apart = |one: usize, other: usize| {
            let distance = one.abs_diff(other) as u32;
            distance.min(node_count - distance) > near
        };
        let indices = 0..ring.len();
        let pairs = indices.clone().flat_map(|one| indices.clone().map(move |other| (one, other)));
        let blocked_links =
            pairs.filter(|(one, other)| apart(*one, *other)).map(|(one, other)| (ring[one], ring[other]));
        return (blocked_links.collect(), "majorities-ring");
    }
    let isolated = pick_fault_targets(node_count, rng);
    let others: Vec<ParticipantIndex> = (0..node_count).filter(|node| !isolated.contains(node)).collect();
    let blocked_links =
        isolated.iter().flat_map(|one| others.iter().flat_map(|other| [(*one, *other), (*other, *one)]));
    let name = match isolated.len() as u32 {
        1 => "one",
        count if count == node_count / 2 => "majority",
        _ => "minority-third",
    };
    (blocked_links.collect(), name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn partitions_cut_both_ways_and_leave_some_majority() {
        let mut draw = SplitMix64(1);
        let mut names = BTreeSet::new();
        assert!(pick_partition(1, &mut draw).0.is_empty());
        for nodes in 2..=9 {
            for _ in 0..100 {
                let (cuts, name) = pick_partition(nodes, &mut draw);
                names.insert(name);
                assert!(!cuts.is_empty(), "{nodes}");
                assert!(cuts.iter().all(|(one, other)| one != other && cuts.contains(&(*other, *one))));
                let hears = |node: ParticipantIndex| {
                    (0..nodes).filter(|other| !cuts.contains(&(node, *other))).count() as u32
                };
                let most = (0..nodes).map(hears).max().unwrap();
                assert!(most > nodes / 2 || nodes % 2 == 0 && most == nodes / 2, "{nodes} {name}: {cuts:?}");
                if name == "majorities-ring" {
                    assert!((0..nodes).all(|node| hears(node) > nodes / 2 && hears(node) < nodes));
                }
            }
        }
        assert!(names.iter().eq(&["majorities-ring", "majority", "minority-third", "one"]), "{names:?}");
    }

    #[test]
    fn never_all_are_killed_where_there_are_several() {
        let mut draw = SplitMix64(1);
        assert_eq!(pick_fault_targets(1, &mut draw), [0]);
        for _ in 0..100 {
            assert!((1..=2).contains(&pick_fault_targets(5, &mut draw).len()));
        }
    }
}
