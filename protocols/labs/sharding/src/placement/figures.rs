//! Figures of balance and disruption, computed with the placement functions alone.

use super::hash::{hash_pair, splitmix};
use super::maglev::{self, PreferenceList};
use super::rendezvous::rendezvous_owner;
use super::ring::HashRing;
use super::{PlacementParameters, PlacementScheme, assign_shards, bounded};
use sim::bars;
use sim::figure::{Axis, CurvePoint, FigureReproductionMethod, ReferenceCurve};

const SCHEME_NAMES: [&str; 7] = {
    let [a, b, c, d, e, f, g] = PlacementScheme::DISPLAY_ORDER;
    [a.name(), b.name(), c.name(), d.name(), e.name(), f.name(), g.name()]
};
const MAGLEV_SLOT_COUNT: u32 = 65_537;
/// The x values of the bounded-loads figure: how far a node's capacity exceeds the mean load, as a fraction of that mean (the
/// paper's ε).
const SPARE_CAPACITY_FRACTIONS: [f64; 5] = [0.1, 0.25, 0.5, 1.0, 2.0];
/// The x values of the Maglev resilience figure: how many of its 1,000 nodes fail.
const MAGLEV_FIGURE_FAILED_NODE_COUNTS: [u32; 7] = [1, 5, 10, 20, 30, 40, 50];

sim::figures! {
    /// The standard deviation of the shares that 1,000 nodes own on a hash ring, relative to the mean share.
    /// With one virtual node each, some nodes own five times the mean; it takes 100 virtual nodes to bring
    /// the deviation down to 10 %. The reference values come from the Beta distribution of a node's share,
    /// whose relative deviation is close to 1/√k for k virtual nodes. This figure does not run the lab: it
    /// calls the lab's placement functions directly.
    "ring-spread": "Load balance on a hash ring" {
        source: "Karger et al., STOC 1997; Lamping and Veach, 2014, table 1",
        provenance: DerivedFromPublishedFormula,
        x: Axis::logarithmic("virtual nodes", "per node"),
        y: Axis::logarithmic("standard deviation of node load", "× mean"),
        published: &[ReferenceCurve {
            name: "ring",
            points: &[(1.0, 0.999), (10.0, 0.3161), (100.0, 0.0999), (1_000.0, 0.0316)],
        }],
        ours: FigureReproductionMethod::Computed { names: &["ring"], parts: 4, part: measure_ring_load_deviation },
        tolerance: "within 8 %",
    }

    /// The share of keys that move when a cluster grows from ten nodes to eleven, and the share that move
    /// unnecessarily between the original ten. At best, one key in eleven moves, and none moves
    /// unnecessarily. The reference is that minimum, except for modulo (10/11) and for ranges that are split
    /// again evenly (one half). Maglev and bounded loads move slightly more keys in exchange for better
    /// balance. This figure does not run the lab: it calls the lab's placement functions directly.
    "disruption": "Keys moved when an eleventh node joins" {
        source: "Lamping and Veach, 2014, section 1; Eisenbud et al., NSDI 2016, section 3.4",
        provenance: DerivedFromPublishedFormula,
        x: Axis::categories("scheme", &SCHEME_NAMES),
        y: Axis::linear("keys", "%"),
        published: &[bars!("moved" => 50.0, 90.91, 9.09, 9.09, 9.09, 9.09)],
        ours: FigureReproductionMethod::Computed { names: &["moved", "moved unnecessarily"], parts: 7, part: measure_keys_moved_on_join },
        tolerance: "within 1 percentage point for the ring, whose virtual nodes are placed at random, and \
             within 0.5 for the other schemes",
    }

    /// How far the busiest of 1,000 nodes is above the average in a lookup table with 65,537 slots. Every
    /// node needs this much spare capacity. The paper reports 49.5 % for rendezvous hashing; our results over
    /// many tables range from 36 % to 51 %. We could not reproduce its 29.7 % for Karger's ring, so the ring
    /// is omitted. This figure does not run the lab: it calls the lab's placement functions directly.
    "over-provision": "Overprovisioning for 1,000 nodes" {
        source: "Eisenbud et al., NSDI 2016, section 5.3",
        provenance: Published,
        x: Axis::categories("scheme", &["maglev", "rendezvous"]),
        y: Axis::linear("load above the average", "%"),
        published: &[ReferenceCurve { name: "busiest node", points: &[(1.0, 49.5)] }],
        ours: FigureReproductionMethod::Computed { names: &["busiest node"], parts: 2, part: measure_peak_load_over_mean },
        tolerance: "rendezvous between 36 % and 51 %; Maglev, for which the paper gives no number, between 0.5 % and 1 %",
    }

    /// The share of a Maglev table's 65,537 slots that change owner when some of 1,000 nodes fail. The failed
    /// nodes' slots must change; the rest is the cost of keeping the table balanced. The paper shows a curve
    /// but gives no numbers, so a test checks that these values are within 10 % of a separate simulation of
    /// ours. This figure does not run the lab: it calls the lab's placement functions directly.
    "resilience": "Maglev table changes after node failures" {
        source: "Eisenbud et al., NSDI 2016, section 5.3 and figure 12",
        x: Axis::linear("failed nodes", "%"),
        y: Axis::linear("slots that change", "%"),
        published: &[],
        ours: FigureReproductionMethod::Computed { names: &["65,537 slots", "theoretical minimum"], parts: 7, part: measure_maglev_slot_changes },
        tolerance: "",
    }

    /// How many of 20,000 keys move when one of 200 nodes is removed, relative to the mean load, if no node
    /// may hold more than 1 + ε times the mean. With a large ε, only the removed node's keys move; with a
    /// small ε, they displace other keys too. The paper proves a bound of O(1/ε²) for small ε but gives no
    /// numbers, so a test checks that these values are within 25 % of a separate simulation of ours. This
    /// figure does not run the lab: it calls the lab's placement functions directly.
    "bounded-moves": "Keys moved under bounded loads" {
        source: "Mirrokni, Thorup and Zadimoghaddam, arXiv 1608.01350, sections 1 and 4",
        x: Axis::logarithmic("spare capacity ε", "× mean load"),
        y: Axis::linear("keys moved", "× mean load"),
        published: &[],
        ours: FigureReproductionMethod::Computed { names: &["moved"], parts: 5, part: measure_bounded_load_moves },
        tolerance: "",
    }
}

fn measure_ring_load_deviation(point_index: u32) -> Vec<CurvePoint> {
    let (nodes, points) = (1_000, 10u32.pow(point_index));
    let shares = HashRing::new(0..nodes, points).ownership_fractions(nodes);
    let squares: f64 = shares.iter().map(|share| (share * 1_000.0 - 1.0) * (share * 1_000.0 - 1.0)).sum();
    vec![(0, f64::from(points), (squares / 1_000.0).sqrt())]
}

fn measure_keys_moved_on_join(point_index: u32) -> Vec<CurvePoint> {
    const KEY_COUNT: u32 = 40_000;
    let scheme = PlacementScheme::DISPLAY_ORDER[point_index as usize];
    let tuning = PlacementParameters { points: 200, percent: 105, slots: MAGLEV_SLOT_COUNT };
    let [before, after] = [10, 11].map(|n| assign_shards(scheme, KEY_COUNT, &Vec::from_iter(1..=n), tuning));
    let moved = before.iter().zip(&after).filter(|(old, new)| old != new);
    let (all, needless) = (moved.clone().count(), moved.filter(|(_, new)| **new != 11).count());
    let percent = |count: usize| 100.0 * count as f64 / f64::from(KEY_COUNT);
    vec![(0, f64::from(point_index), percent(all)), (1, f64::from(point_index), percent(needless))]
}

fn measure_peak_load_over_mean(point_index: u32) -> Vec<CurvePoint> {
    const NODE_COUNT: u32 = 1_000;
    let owners = match point_index {
        0 => maglev::build_lookup_table(&Vec::from_iter(0..NODE_COUNT), MAGLEV_SLOT_COUNT),
        _ => (0..MAGLEV_SLOT_COUNT).filter_map(|slot| rendezvous_owner(slot.into(), 0..NODE_COUNT)).collect(),
    };
    let mut counts = [0u32; NODE_COUNT as usize];
    owners.iter().for_each(|owner| counts[*owner as usize] += 1);
    let average = f64::from(MAGLEV_SLOT_COUNT) / f64::from(NODE_COUNT);
    let max_load = counts.iter().copied().max().unwrap_or_default();
    vec![(0, f64::from(point_index), 100.0 * (f64::from(max_load) / average - 1.0))]
}

fn measure_maglev_slot_changes(point_index: u32) -> Vec<CurvePoint> {
    const MAGLEV_TABLE_SAMPLES: u32 = 4;
    let failed = MAGLEV_FIGURE_FAILED_NODE_COUNTS[point_index as usize];
    let share = |table: u32| {
        let node = |at: u32| PreferenceList::for_node(at + 10_000 * table, MAGLEV_SLOT_COUNT);
        let all: Vec<PreferenceList> = (0..1_000).map(node).collect();
        // Failing the first nodes is as good as a random choice, because their preference lists are random.
        let before = maglev::populate_table(&all, MAGLEV_SLOT_COUNT);
        let after = maglev::populate_table(&all[failed as usize..], MAGLEV_SLOT_COUNT);
        let changed = before.iter().zip(&after).filter(|(old, new)| **old != **new + failed);
        changed.count() as f64 / f64::from(MAGLEV_SLOT_COUNT)
    };
    let mean = (0..MAGLEV_TABLE_SAMPLES).map(share).sum::<f64>() / f64::from(MAGLEV_TABLE_SAMPLES);
    let x = f64::from(failed) / 10.0;
    vec![(0, x, 100.0 * mean), (1, x, x)]
}

fn measure_bounded_load_moves(point_index: u32) -> Vec<CurvePoint> {
    const TRIAL_COUNT: u64 = 120;
    const KEY_COUNT: u64 = 20_000;
    let spare = SPARE_CAPACITY_FRACTIONS[point_index as usize];
    let max_load = (100.0 * (1.0 + spare)) as u32;
    let trial = |run: u64| {
        let positions: Vec<u64> = (0..KEY_COUNT).map(|ball| hash_pair(ball, splitmix(run))).collect();
        let assign =
            |nodes| bounded::assign_with_bounded_loads(&HashRing::new(nodes, 1), &positions, max_load);
        let first = run as u32 * 200;
        let (before, after) = (assign(first..first + 200), assign(first + 1..first + 200));
        before.iter().zip(&after).filter(|((old, _), (new, _))| old != new).count() as f64 / 100.0
    };
    vec![(0, spare, (0..TRIAL_COUNT).map(trial).sum::<f64>() / TRIAL_COUNT as f64)]
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Computes a figure's values as (curve index, x, y).
    fn ours(id: &str) -> Vec<CurvePoint> {
        let figure = FIGURES.iter().find(|figure| figure.id == id).unwrap();
        let FigureReproductionMethod::Computed { parts, part, .. } = figure.simulated else {
            panic!("{id} is not computed")
        };
        (0..parts).flat_map(part).collect()
    }

    fn at(values: &[(usize, f64, f64)], curve: usize, x: f64) -> f64 {
        values.iter().find(|(c, place, _)| (*c, *place) == (curve, x)).unwrap().2
    }

    fn published(id: &str) -> &'static [(f64, f64)] {
        FIGURES.iter().find(|figure| figure.id == id).unwrap().published[0].points
    }

    #[test]
    fn ring_imbalance_matches_the_beta_distribution() {
        let ours = ours("ring-spread");
        for (x, y) in published("ring-spread") {
            let value = at(&ours, 0, *x);
            assert!((value / y - 1.0).abs() < 0.08, "{x} points: {value}, not {y}");
        }
    }

    /// The busiest node's load as a multiple of the average. With 100 virtual nodes each, it is 1.157 for 10 nodes and 1.270 for
    /// 100.
    #[test]
    fn peak_load_on_a_ring_matches_the_expected_value() {
        for (nodes, points, mean) in [(10u32, 1, 2.96), (10, 100, 1.157), (100, 10, 1.97), (100, 100, 1.27)] {
            let rings = 60;
            let fullest = |ring: u32| {
                let first = ring * nodes;
                let shares = HashRing::new(first..first + nodes, points).ownership_fractions(first + nodes);
                shares.iter().fold(0.0f64, |most, share| most.max(*share)) * f64::from(nodes)
            };
            let ours = (0..rings).map(fullest).sum::<f64>() / f64::from(rings);
            assert!((ours / mean - 1.0).abs() < 0.07, "{nodes} nodes, {points} points: {ours}, not {mean}");
        }
    }

    #[test]
    fn adding_a_node_moves_the_expected_share_of_keys() {
        let ours = ours("disruption");
        for (x, y) in published("disruption") {
            let value = at(&ours, 0, *x);
            let scheme = PlacementScheme::DISPLAY_ORDER[*x as usize];
            let most = if scheme == PlacementScheme::Ring { 1.0 } else { 0.5 };
            assert!((value - y).abs() < most, "{}: {value} %, not {y} %", scheme.name());
            let needless = at(&ours, 1, *x);
            assert!(
                !scheme.minimizes_moves_on_join() || *x == 0.0 || needless == 0.0,
                "{}: {needless} %",
                scheme.name()
            );
        }
        // Bounded loads pays for its balance with extra moves.
        let bounded = (at(&ours, 0, 6.0), at(&ours, 1, 6.0));
        assert!(bounded.0 < 70.0 && bounded.1 > 0.0, "{bounded:?}");
    }

    #[testkit::needs(deep)]
    #[test]
    fn overprovisioning_matches_the_maglev_paper() {
        // At quick depth, the other tests here measure balance on smaller clusters.
        let ours = ours("over-provision");
        let (maglev, rendezvous) = (at(&ours, 0, 0.0), at(&ours, 0, 1.0));
        assert!((0.5..1.0).contains(&maglev), "{maglev}");
        assert!((36.0..51.0).contains(&rendezvous), "{rendezvous}");
    }

    #[test]
    fn maglev_disruption_matches_the_reference_simulation() {
        let expected =
            [(0.1, 0.68), (0.5, 2.32), (1.0, 3.33), (2.0, 4.68), (3.0, 5.81), (4.0, 7.14), (5.0, 8.27)];
        for (part, (x, mean)) in testkit::every_nth_unless_deep((0..).zip(expected), 7) {
            let value = at(&measure_maglev_slot_changes(part), 0, x);
            assert!((value / mean - 1.0).abs() < 0.1, "{x} %: {value}, not {mean}");
        }
    }

    #[test]
    fn bounded_load_moves_match_the_reference_simulation() {
        // Means of 1,500 runs of an independent implementation, with bins and balls at uniformly random positions.
        let expected = [(2.0, 1.17), (1.0, 1.55), (0.5, 2.37), (0.25, 4.03), (0.1, 7.55)];
        for (part, (x, mean)) in testkit::every_nth_unless_deep((0..5).rev().zip(expected), 5) {
            let value = at(&measure_bounded_load_moves(part), 0, x);
            assert!((value / mean - 1.0).abs() < 0.25, "{x}: {value}, not {mean}");
        }
    }
}
