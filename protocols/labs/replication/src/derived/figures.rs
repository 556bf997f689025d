//! The thundering herd after a cache invalidation: measured in runs and compared with our own calculation.

use super::Fact;
use sim::prelude::figures::*;

const CURVE_NAMES: &[&str] = &["without leases", "with leases"];
/// The setting to apply for each curve in `CURVE_NAMES`: first with the cache's leases disabled, then with them enabled.
const CACHE_LEASE_SETTING_OVERRIDES: [&str; 2] = ["no_lease=on", "no_lease=off"];
/// The x values of the thundering herd figure: how many other clients request a document while the first client is
/// fetching it from the store.
const READER_COUNTS_DURING_FETCH: [u32; 5] = [0, 3, 6, 9, 12];

sim::figures! {
    /// A document is invalidated in the cache. While one client fetches it, n other clients request it too.
    /// Without leases, all 1 + n clients query the store; with leases, one client does and the others wait.
    /// The paper has no such curve. It reports that leases reduced the peak database query rate for keys
    /// prone to thundering herds from 17,000 to 1,300 per second.
    "herd": "Thundering herd after an invalidation" {
        source: "Our own example of the leases in Nishtala et al., “Scaling Memcache at Facebook”, NSDI 2013, section 3.2.1",
        provenance: OwnMeasurement,
        x: Axis::linear("additional readers of the same document", "clients"),
        y: Axis::linear("load on the store", "queries"),
        published: &[
            ReferenceCurve {
                name: CURVE_NAMES[0],
                points: &[(0.0, 1.0), (3.0, 4.0), (6.0, 7.0), (9.0, 10.0), (12.0, 13.0)],
            },
            ReferenceCurve { name: CURVE_NAMES[1], points: &[(0.0, 1.0), (12.0, 1.0)] },
        ],
        ours: FigureReproductionMethod::Computed { names: CURVE_NAMES, parts: 2 * READER_COUNTS_DURING_FETCH.len() as u32, part: count_herd_store_queries },
        tolerance: "exactly equal",
    }
}

/// Measures a thundering herd: one client misses the cache, and others request the same document 3 ms apart. `scenario_index` 0
/// to 4 picks the number of other readers from `READER_COUNTS_DURING_FETCH` with cache leases off, and 5 to 9 does the same with
/// them on. Returns one point, `(curve index, other readers, queries that reached the store)`.
fn count_herd_store_queries(scenario_index: u32) -> Vec<CurvePoint> {
    let curve = scenario_index as usize / READER_COUNTS_DURING_FETCH.len() % CURVE_NAMES.len();
    let others = READER_COUNTS_DURING_FETCH[scenario_index as usize % READER_COUNTS_DURING_FETCH.len()];
    let trace = Experiment::new(&super::LAB)
        .set("load=off tenants=1 latency_min=10ms latency_max=10ms processing_time=0s")
        .set(&format!("clients={} {}", others + 1, CACHE_LEASE_SETTING_OVERRIDES[curve]))
        .command("200ms put c1 menu=milk")
        .commands((0..=others).map(|other| format!("{}ms get c{} menu", 1_000 + 3 * other, other + 1)))
        .run(Span::secs(2));
    vec![(curve, f64::from(others), count_facts!(trace, Fact::Fetches { .. }))]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn leases_reduce_a_herd_to_one_query() {
        for part in 0..2 * READER_COUNTS_DURING_FETCH.len() as u32 {
            let [(curve, others, asked)] = count_herd_store_queries(part)[..] else {
                panic!("no point in part {part}")
            };
            let rule = if curve == 0 { 1.0 + others } else { 1.0 };
            assert_eq!(asked, rule, "{}, {others} others", CURVE_NAMES[curve]);
            let drawn = FIGURES[0].published[curve].points.iter().find(|(at, _)| *at == others);
            assert!(drawn.is_none_or(|(_, theirs)| *theirs == rule));
        }
    }
}
