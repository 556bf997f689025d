//! Reproduces figures from the chain replication and CRAQ papers by simulation.

use super::Fact;
use super::measure::measure;
use sim::bars;
use sim::prelude::figures::*;

const WRITE_LATENCY_CURVE_NAME: &str = "write";
const READ_LATENCY_CURVE_NAME: &str = "read";
const FAILOVER_OUTAGE_CURVE_NAME: &str = "outage";
const ALL_REPLICA_READS_CURVE_NAME: &str = "reads at any replica (CRAQ)";
const TAIL_READS_CURVE_NAME: &str = "reads at the tail only";

const REPLICA_COUNT_AXIS: Axis = Axis::linear("replicas", "");

sim::figures! {
    /// A message takes 1 ms, executing a write 50 ms, applying its result on another replica 20 ms, and a
    /// read 5 ms. A write passes through the whole chain, which takes 21t + 31 ms with t replicas, while a
    /// read involves only one replica. The paper gives the results for three replicas (94 ms and 7 ms); the
    /// other reference values follow from the same costs.
    "latency": "Latency by chain length" {
        source: "van Renesse and Schneider, OSDI 2004, section 5.1",
        provenance: DerivedFromPublishedFormula,
        x: REPLICA_COUNT_AXIS,
        y: Axis::linear("latency", "ms"),
        published: &[
            ReferenceCurve { name: WRITE_LATENCY_CURVE_NAME, points: &[(2.0, 73.0), (3.0, 94.0), (10.0, 241.0)] },
            ReferenceCurve { name: READ_LATENCY_CURVE_NAME, points: &[(2.0, 7.0), (3.0, 7.0), (10.0, 7.0)] },
        ],
        ours: FigureReproductionMethod::Computed { names: &[WRITE_LATENCY_CURVE_NAME, READ_LATENCY_CURVE_NAME], parts: 3, part: measure_read_write_latency },
        tolerance: "within 0.01 ms",
    }

    /// Reads served per second when clients send requests back to back. One replica is calibrated to serve
    /// 20,552 reads per second, as in the paper, and the other values follow from that. The simulation runs a
    /// thousand times slower, so its results are multiplied by 1,000.
    "reads": "Read throughput with CRAQ" {
        source: "Terrace and Freedman, USENIX ATC 2009, figure 5, without writes",
        provenance: Published,
        x: REPLICA_COUNT_AXIS,
        y: Axis::linear("read throughput", "1/s"),
        published: &[
            ReferenceCurve { name: ALL_REPLICA_READS_CURVE_NAME, points: &[(3.0, 59_882.0), (5.0, 99_466.0), (7.0, 138_833.0)] },
            ReferenceCurve { name: TAIL_READS_CURVE_NAME, points: &[(3.0, 20_552.0)] },
        ],
        ours: FigureReproductionMethod::Computed { names: &[ALL_REPLICA_READS_CURVE_NAME, TAIL_READS_CURVE_NAME], parts: 6, part: measure_read_throughput },
        tolerance: "within 5 %",
    }

    /// The number of message delays between the manager's decision and the moment service resumes. The
    /// paper's last message notifies the clients, whereas the lab's clients find out by retrying. The paper's
    /// manager first asks the standbys which is most up to date, whereas the lab's manager uses their last
    /// heartbeats. The lab's primary also queries the standbys' positions whenever one is removed.
    "outages": "Outage after a server fails" {
        source: "van Renesse and Schneider, OSDI 2004, section 4",
        provenance: Published,
        x: Axis::categories("failed server", &["head", "tail", "primary", "standby"]),
        y: Axis::linear("message delays", ""),
        published: &[bars!(FAILOVER_OUTAGE_CURVE_NAME => 2.0, 2.0, 5.0, 1.0)],
        ours: FigureReproductionMethod::Computed { names: &[FAILOVER_OUTAGE_CURVE_NAME], parts: 4, part: measure_failover_outage },
        tolerance: "exactly one fewer for a head or tail, three fewer for a primary and one more for a standby",
    }
}

/// Returns the base setup for this file's simulated measurements: a cluster with no background load, fsync latency or processing
/// time.
fn idle_cluster_experiment() -> Experiment {
    Experiment::new(&super::LAB).set("load=off sync_min=0s sync_max=0s processing_time=0s")
}

/// Measures the latency of one write and one read in a chain of 2, 3 or 10 replicas, for `chain_length_index` 0, 1 or 2. Returns
/// a point for the write and one for the read, with the chain length as x and milliseconds as y.
fn measure_read_write_latency(chain_length_index: u32) -> Vec<CurvePoint> {
    let replica_count = [2, 3, 10][chain_length_index.min(2) as usize];
    let costs = "latency_min=1ms latency_max=1ms write_time=50ms replay_time=20ms read_time=5ms";
    let trace = idle_cluster_experiment()
        .set(&format!("{costs} nodes={replica_count}"))
        .commands(["1s put c1 list=milk", &format!("2s get c1 list to n{replica_count}")])
        .run(Span::secs(3));
    let latencies = trace.timeline.operations.iter().map(|it| it.latency()).enumerate();
    latencies.filter_map(|(curve, it)| Some((curve, f64::from(replica_count), it?.milliseconds()))).collect()
}

/// Measures read throughput with twelve clients, each of which sends reads back to back to one replica. `point_index` 0 to 2 uses
/// 3, 5 or 7 replicas that all serve reads, and 3 to 5 does the same with reads only at the tail. Returns one point in reads per
/// second, multiplied by 1,000 to match the faster servers in the CRAQ paper.
fn measure_read_throughput(point_index: u32) -> Vec<CurvePoint> {
    let (replica_count, curve) = ([3, 5, 7][point_index as usize % 3], point_index as usize / 3);
    let seconds = 2;
    let requests = (1..=12).flat_map(|client| {
        let node = if curve == 0 { client % replica_count + 1 } else { replica_count };
        (0..20 * seconds + 5).map(move |_| format!("1ms get c{client} list to n{node}"))
    });
    let measures = idle_cluster_experiment()
        .set("latency_min=0s latency_max=0s read_time=48657us clients=12 timeout=60s client_deadline=600s")
        .set(&format!("nodes={replica_count} reads={}", if curve == 0 { "any" } else { "one" }))
        .commands(requests)
        .measure(Span::secs(seconds), measure);
    vec![(curve, f64::from(replica_count), measures.throughput * 1_000.0)]
}

/// Crashes a server during a write: the head, tail, primary or a standby for `scenario_index` 0 to 3. Returns one point: the time
/// from the manager's reconfiguration until service resumes, in one-way message delays. Returns no point if service does not
/// resume.
fn measure_failover_outage(scenario_index: u32) -> Vec<CurvePoint> {
    let (scheme, victim) =
        [("chain", 1), ("chain", 3), ("primary", 1), ("primary", 3)][scenario_index.min(3) as usize];
    let trace = idle_cluster_experiment()
        .set(&format!("latency_min=10ms latency_max=10ms topology={scheme}"))
        .commands(["1s put c1 list=milk", &format!("1015ms crash n{victim}")])
        .run(Span::secs(3));
    let first_after = |since: Time, test: fn(&Fact) -> bool| {
        trace.facts_of_type().find(|&(at, _, fact)| at > since && test(fact)).map(|(at, ..)| at)
    };
    let decided = first_after(Time::millis(1_015), |fact| matches!(fact, Fact::Configures { .. }));
    // A chain that lost its head resumes when the new head takes over. The others resume when the write commits.
    let takes_over = |fact: &Fact| matches!(fact, Fact::RoleAssigned { .. });
    let commits = |fact: &Fact| matches!(fact, Fact::Committed { .. });
    let resumes: fn(&Fact) -> bool = if scenario_index == 0 { takes_over } else { commits };
    let took = decided.and_then(|decided| Some(first_after(decided, resumes)?.since(decided)));
    took.into_iter().map(|took| (0, f64::from(scenario_index), took.0 as f64 / 1e7)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::figure::Figure;

    /// Asserts that `holds` for each computed point and the published point with the same curve and x. Returns the number
    /// compared.
    fn compare(figure: &Figure, holds: impl Fn(f64, f64) -> bool) -> usize {
        let FigureReproductionMethod::Computed { parts, part, names } = figure.simulated else { return 0 };
        let mut compared = 0;
        for (curve, x, y) in (0..parts).flat_map(part) {
            let published = figure.published.iter().filter(|it| it.name == names[curve]);
            for (_, theirs) in published.flat_map(|it| it.points).filter(|(at, _)| *at == x) {
                assert!(holds(y, *theirs), "{}, {} with {x}: {y}, not {theirs}", figure.id, names[curve]);
                compared += 1;
            }
        }
        compared
    }

    #[test]
    fn write_latency_matches_the_paper() {
        assert_eq!(compare(&FIGURES[0], |ours, theirs| (ours - theirs).abs() < 0.01), 6);
    }

    #[test]
    fn service_resumes_once_the_new_configuration_arrives() {
        let fewer = [1.0, 1.0, 3.0, -1.0];
        for (died, fewer) in (0..).zip(fewer) {
            let theirs = FIGURES[2].published[0].points[died as usize].1;
            assert_eq!(measure_failover_outage(died), [(0, f64::from(died), theirs - fewer)]);
        }
    }

    #[test]
    fn read_throughput_scales_with_replicas_as_in_the_paper() {
        assert_eq!(compare(&FIGURES[1], |ours, theirs| (ours / theirs - 1.0).abs() < 0.05), 4);
    }
}
