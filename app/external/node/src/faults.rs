//! The schedule of faults, for both real and virtual time.
//!
//! As in Jepsen, each fault and each gap lasts between zero and twice the interval. A fault affects one node, less than a third,
//! half, or a ring in which each node sees a different majority.

use std::collections::{BTreeMap, BTreeSet};

use rand::RngExt;
use serde::Serialize;

use crate::config::{FaultKind, RunConfig};
use crate::network::ParticipantIndex;
use crate::rng::SplitMix64;

/// A fault that the nemesis injected. Times are in seconds since the start of the run.
#[derive(Clone, Debug, PartialEq, Serialize)]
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

/// What a fault does. Nodes are indices into [`RunConfig::nodes`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FaultTargets {
    /// Blocks these (receiver, sender) pairs, which form the named shape.
    Partition(BTreeSet<(u32, u32)>, &'static str),
    /// Kills these nodes, and restarts them when it ends.
    Kill(Vec<u32>),
}

impl FaultTargets {
    /// Groups the nodes of a partition with these blocked links by the nodes that they cannot reach.
    pub fn nodes_by_unreachable(links: &BTreeSet<(u32, u32)>) -> BTreeMap<Vec<u32>, Vec<u32>> {
        let mut groups: BTreeMap<Vec<u32>, Vec<u32>> = BTreeMap::new();
        for node in BTreeSet::from_iter(links.iter().map(|(node, _)| *node)) {
            let unreachable = links.range((node, 0)..=(node, u32::MAX)).map(|(_, other)| *other);
            groups.entry(unreachable.collect()).or_default().push(node);
        }
        groups
    }
}

/// One fault of a schedule. Times are in nanoseconds since the start of the run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScheduledFault {
    pub start_ns: u64,
    pub end_ns: u64,
    pub targets: FaultTargets,
}

impl ScheduledFault {
    /// Describes the fault for the report.
    pub(crate) fn injected_at(&self, at_ns: u64, names: &[String]) -> InjectedFault {
        let (kind, description) = match &self.targets {
            FaultTargets::Partition(links, _) => ("partition", describe_partition(links, names)),
            FaultTargets::Kill(nodes) => ("kill", format!("killed {}", join_names(nodes, names))),
        };
        InjectedFault { kind, started_at: at_ns as f64 / 1e9, healed_at: None, description }
    }

    /// The name and value of the history's events for the start and the end of the fault.
    pub(crate) fn nemesis_actions(&self, names: &[String]) -> [(&'static str, String); 2] {
        match &self.targets {
            FaultTargets::Partition(links, shape) => {
                let describe = |(node, name): (u32, &String)| {
                    let from =
                        join_names(links.range((node, 0)..=(node, u32::MAX)).map(|(_, from)| from), names);
                    (!from.is_empty()).then(|| format!("{name} cannot receive messages from {from}"))
                };
                let blocked: Vec<String> = (0..).zip(names).filter_map(describe).collect();
                [
                    ("start-partition", format!("{shape}: {}", blocked.join(", "))),
                    ("stop-partition", String::new()),
                ]
            }
            FaultTargets::Kill(nodes) => ["kill", "start"].map(|action| (action, join_names(nodes, names))),
        }
    }
}

fn join_names<'a>(nodes: impl IntoIterator<Item = &'a u32>, names: &[String]) -> String {
    nodes.into_iter().map(|node| names[*node as usize].as_str()).collect::<Vec<_>>().join(" ")
}

/// The faults that a run's seed determines, in order. The last one ends by the time limit.
pub struct FaultSchedule<'a> {
    config: &'a RunConfig,
    kinds: std::iter::Cycle<std::slice::Iter<'a, FaultKind>>,
    rng: SplitMix64,
    next_start_ns: u64,
    end_ns: u64,
}

impl<'a> FaultSchedule<'a> {
    /// The schedule for a workload that starts at `start_ns`. The first fault starts at once.
    pub fn new(config: &'a RunConfig, start_ns: u64) -> Self {
        Self {
            config,
            kinds: config.faults.iter().cycle(),
            rng: SplitMix64::new(!config.seed),
            next_start_ns: start_ns,
            end_ns: start_ns.saturating_add(u64::try_from(config.time.as_nanos()).unwrap_or(u64::MAX)),
        }
    }

    /// Postpones all faults by a random time of up to half the interval or half the time limit, whichever is less.
    #[must_use]
    pub fn with_random_delay(mut self) -> Self {
        let longest = self.config.interval.min(self.config.time).as_nanos() as f64;
        self.next_start_ns += (longest * SplitMix64::new(self.config.seed).random_range(0.0..0.5)) as u64;
        self
    }

    fn random_period_ns(&mut self) -> u64 {
        ((self.config.interval.as_nanos() as f64 * self.rng.random_range(0.0..2.0)) as u64).max(1)
    }
}

impl Iterator for FaultSchedule<'_> {
    type Item = ScheduledFault;

    fn next(&mut self) -> Option<ScheduledFault> {
        let (start_ns, nodes) = (self.next_start_ns, self.config.nodes.len() as u32);
        let targets = match self.kinds.next().filter(|_| start_ns < self.end_ns)? {
            FaultKind::Partition => {
                let (links, shape) = pick_partition(nodes, &mut self.rng);
                FaultTargets::Partition(links, shape)
            }
            FaultKind::Kill => FaultTargets::Kill(pick_fault_targets(nodes, &mut self.rng)),
        };
        let end_ns = start_ns.saturating_add(self.random_period_ns()).min(self.end_ns);
        self.next_start_ns = end_ns.saturating_add(self.random_period_ns());
        Some(ScheduledFault { start_ns, end_ns, targets })
    }
}

/// Describes a partition for the report, such as `partition n1 n2 | n3`, given the (receiver, sender) pairs that it blocks.
fn describe_partition(
    blocked_links: &BTreeSet<(ParticipantIndex, ParticipantIndex)>,
    node_names: &[String],
) -> String {
    let groups: Vec<(String, String)> = FaultTargets::nodes_by_unreachable(blocked_links)
        .iter()
        .map(|(unreachable, nodes)| (join_names(nodes, node_names), join_names(unreachable, node_names)))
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
fn pick_fault_targets(node_count: u32, rng: &mut SplitMix64) -> Vec<ParticipantIndex> {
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
fn pick_partition(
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
    fn the_seed_varies_when_faults_start_and_all_end_by_the_time_limit() {
        let mut config = RunConfig::new(workload::Workload::Broadcast, "node");
        assert_eq!(FaultSchedule::new(&config, 0).next(), None);
        config.faults = vec![FaultKind::Partition];
        let (mut first_starts, mut last_ends) = (BTreeSet::new(), BTreeSet::new());
        for seed in 0..20 {
            config.seed = seed;
            let faults = Vec::from_iter(FaultSchedule::new(&config, 0).with_random_delay());
            assert!(faults.iter().flat_map(|fault| [fault.start_ns, fault.end_ns]).is_sorted());
            first_starts.insert(faults[0].start_ns);
            last_ends.insert(faults.last().unwrap().end_ns);
        }
        assert_eq!((first_starts.len(), last_ends.last()), (20, Some(&60_000_000_000)));
    }

    #[test]
    fn partitions_cut_both_ways_and_leave_some_majority() {
        let mut draw = SplitMix64::new(1);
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
        let mut draw = SplitMix64::new(1);
        assert_eq!(pick_fault_targets(1, &mut draw), [0]);
        for _ in 0..100 {
            assert!((1..=2).contains(&pick_fault_targets(5, &mut draw).len()));
        }
    }
}
