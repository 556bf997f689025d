//! Reproduces the paper's numbers: messages per request, quorum sizes and view-change timeouts. [`super::raft_comparison`] adds a
//! comparison with Raft under a Byzantine leader. The paper's timings (tables 1 and 2) depend on its hardware and are not
//! reproduced.

use super::raft_comparison;
use crate::pbft::{Actor, Durable, Fact, Pbft, Replica, SequenceNumber};
use sim::lab::Simulation;
use sim::prelude::figures::*;
use sim::trace::TraceRecorder;
use sim::{RunPosition, World, bars};

sim::plots! {
    /// The view that each replica is in. Each step up is a view change.
    "views": "Views" in "view" {
        "view" => PlottedQuantity::TermOrViewNumber,
    }

    /// The last sequence number that each replica has executed. A jump means that a lagging replica installed
    /// another replica's state.
    "executed": "Requests executed" in "sequence number" {
        "executed" => PlottedQuantity::fact_value_per_actor("executed", 0),
    }
}

const CLUSTER_SIZE_LABELS: &[&str] = &["f = 1", "f = 2", "f = 3"];

const MESSAGE_COUNT_LABELS: &[&str] = &["request", "pre-prepare", "prepare", "commit", "reply", "total"];

const QUORUM_SIZE_LABELS: &[&str] = &[
    "replicas",
    "PREPAREs in a certificate",
    "COMMITs needed to execute",
    "matching replies",
    "votes for a stable checkpoint",
    "votes to start a new view",
    "votes to join a view change",
];

sim::figures! {
    /// By the paper's description, one operation takes 1 request, 3f pre-prepares, 3f prepares from each of
    /// the 3f backups, 3f commits from each of the 3f+1 replicas, and 3f+1 replies. Our values are counted in
    /// a run without message loss.
    "messages": "Messages per request" {
        source: "Castro and Liskov, OSDI 1999, counted from the protocol description in sections 4.1 and 4.2",
        provenance: DerivedFromPublishedFormula,
        x: Axis::categories("message", MESSAGE_COUNT_LABELS),
        y: Axis::linear("messages", ""),
        published: &[
            bars!("f = 1" => 1.0, 3.0, 9.0, 12.0, 4.0, 29.0),
            bars!("f = 2" => 1.0, 6.0, 36.0, 42.0, 7.0, 92.0),
            bars!("f = 3" => 1.0, 9.0, 81.0, 90.0, 10.0, 191.0),
        ],
        ours: FigureReproductionMethod::Computed { names: CLUSTER_SIZE_LABELS, parts: 3, part: message_count_points },
        tolerance: "equal",
    }

    /// PBFT needs 3f+1 replicas. A request is prepared with its pre-prepare and 2f prepares. Commits,
    /// checkpoints and view changes need 2f+1 messages. A client needs f+1 matching replies, and a replica
    /// joins a view change that f+1 others have started. Our values come from runs: we count the messages in
    /// each certificate, or those that a replica had received when it acted.
    "quorums": "Quorum sizes" {
        source: "Castro and Liskov, OSDI 1999, sections 3, 4.1 to 4.5.2",
        provenance: DerivedFromPublishedFormula,
        x: Axis::categories("step", QUORUM_SIZE_LABELS),
        y: Axis::linear("quorum size", ""),
        published: &[
            bars!("f = 1" => 4.0, 2.0, 3.0, 2.0, 3.0, 3.0, 2.0),
            bars!("f = 2" => 7.0, 4.0, 5.0, 3.0, 5.0, 5.0, 3.0),
            bars!("f = 3" => 10.0, 6.0, 7.0, 4.0, 7.0, 7.0, 4.0),
        ],
        ours: FigureReproductionMethod::Computed { names: CLUSTER_SIZE_LABELS, parts: 3, part: quorum_size_points },
        tolerance: "equal",
    }

    /// Once 2f+1 replicas have asked for a view, a replica waits for time T. If the view does not start, it
    /// moves on to the next view and waits 2T, and so on. In this run, every NEW-VIEW message is lost and the
    /// timeout has no upper limit.
    "patience": "View-change timeout backoff" {
        source: "Castro and Liskov, OSDI 1999, section 4.5.2",
        provenance: DerivedFromPublishedFormula,
        x: Axis::linear("view", ""),
        y: Axis::logarithmic("time waited", "T"),
        published: &[
            ReferenceCurve { name: "n7", points: &[(2.0, 1.0), (3.0, 2.0), (4.0, 4.0), (5.0, 8.0), (6.0, 16.0)] },
        ],
        ours: FigureReproductionMethod::Computed { names: &["n7"], parts: 1, part: view_change_backoff_points },
        tolerance: "within 5 %: the view-change messages take time to reach 2f+1 replicas",
    }

    /// With f = 1, one request takes 29 messages, which contain 32 signed statements. Each statement is 64
    /// bytes plus a signature, whose size is set by its standard. The chart shows the total size of the
    /// messages for one request.
    "bytes": "Bytes per request" {
        source: "Our own calculation. Signature sizes: RFC 8032, and table 2 of FIPS 204 and of FIPS 205. Message counts: \
                 Castro and Liskov, OSDI 1999, sections 4.1 and 4.2",
        provenance: OwnMeasurement,
        x: Axis::categories("signature scheme", SIGNATURE_SCHEME_NAMES),
        y: Axis::linear("total traffic", "kB"),
        published: &[bars!("one request" => 4.096, 79.488, 107.936, 253.44)],
        ours: FigureReproductionMethod::Computed {
            names: &["one request"],
            parts: SIGNATURE_SCHEME_NAMES.len() as u32,
            part: kilobytes_per_write_points,
        },
        tolerance: "equal",
    }

    /// Raft runs with five nodes and PBFT with four. After two seconds, the leader turns Byzantine. The
    /// curves show the share of runs in which nodes execute different requests at the same position, and the
    /// share of later requests that get a response. Both protocols tolerate a silent leader, which looks like
    /// a crash, but Raft's followers trust whatever their leader sends. PBFT's zeros follow from the paper's
    /// safety proof; the paper says nothing about Raft.
    "one-liar": "A Byzantine leader in Raft and PBFT" {
        source: "Castro and Liskov, OSDI 1999, section 4.5.1: honest replicas never diverge if at most f replicas are faulty",
        provenance[raft_comparison::PBFT_DIVERGENCE_CURVE_NAME]: DerivedFromPublishedFormula,
        provenance: OwnMeasurement,
        x: Axis::categories("the leader's behaviour", &raft_comparison::BYZANTINE_BEHAVIOUR_LABELS),
        y: Axis::linear("share", "%"),
        published: &[
            bars!(raft_comparison::PBFT_DIVERGENCE_CURVE_NAME => 0.0, 0.0, 0.0, 0.0, 0.0),
            bars!(raft_comparison::COMPARISON_CURVE_NAMES[0] => 0.0, 0.0, 100.0, 100.0),
        ],
        ours: FigureReproductionMethod::Computed { names: &raft_comparison::COMPARISON_CURVE_NAMES, parts: raft_comparison::COMPARISON_CASE_COUNT, part: raft_comparison::raft_pbft_comparison_points },
        tolerance: "equal: PBFT never diverges, and Raft always does when its leader sends false entries",
    }
}

const SAMPLE_WRITE_COMMAND: &str = "100ms put c1 list=milk";

const SIGNATURE_SCHEME_NAMES: &[&str] = &["ed25519", "ml-dsa-44", "ml-dsa-65", "slh-dsa-128s"];

/// An experiment on a cluster that tolerates `f` faults. It has one client that sends only when told to, simulated signatures and
/// instantaneous fsyncs.
fn idle_cluster_experiment(f: u32) -> Experiment {
    let settings = format!("clients=1 load=off signatures=tags sync_min=0s sync_max=0s f={f}");
    Experiment::new(&crate::pbft::LAB).set(&settings)
}

/// Runs an experiment for `seconds`, and returns the replicas' final state along with the trace.
fn run_experiment_for_seconds(experiment: Experiment, seconds: u64) -> (World<Pbft>, Trace) {
    let mut world = World::new(experiment.into_setup(Span::secs(seconds)));
    let trace = Experiment::record_trace(&mut world);
    (world, trace)
}

/// Measures the total size, in kB, of all the messages that one write causes, and returns it as a single chart point. `scheme_index` is
/// the index of the signature scheme in `SIGNATURE_SCHEME_NAMES`.
fn kilobytes_per_write_points(scheme_index: u32) -> Vec<CurvePoint> {
    let Some(scheme) = SIGNATURE_SCHEME_NAMES.get(scheme_index as usize) else { return Vec::new() };
    let experiment =
        idle_cluster_experiment(1).set(&format!("signatures={scheme}")).command(SAMPLE_WRITE_COMMAND);
    let mut world = World::<Pbft>::new(experiment.into_setup(Span::millis(400)));
    let mut sent = SortedMap::new();
    // Every message is in flight for at least 10 ms, so sampling every 5 ms sees them all.
    for sample in 0..80 {
        let until = RunPosition::end_of(Time::millis(5 * sample));
        world.advance(until, 1_000_000, &mut TraceRecorder::discarding());
        sent.extend(world.view().in_flight.iter().map(|flight| (flight.id, flight.bytes)));
    }
    let bytes: u32 = sent.values().sum();
    vec![(0, f64::from(scheme_index), f64::from(bytes) / 1_000.0)]
}

/// Counts the messages that one write causes in a cluster that tolerates f = `cluster_size_index` + 1 faults. Returns a chart point for each
/// kind of message, and one for the total.
fn message_count_points(cluster_size_index: u32) -> Vec<CurvePoint> {
    let trace =
        idle_cluster_experiment(cluster_size_index + 1).command(SAMPLE_WRITE_COMMAND).run(Span::secs(2));
    let count = |kind| match kind {
        "total" => trace.timeline.arrows.len() as f64,
        "request" => trace.count_messages(&["put"]),
        kind => trace.count_messages(&[kind]),
    };
    let labels = (0u32..).zip(MESSAGE_COUNT_LABELS);
    labels.map(|(index, kind)| (cluster_size_index as usize, f64::from(index), count(*kind))).collect()
}

/// The persistent state of the replica with node number `node_number` (2 for n2), or `None` if it is not running.
fn replica_durable_state(world: &World<Pbft>, node_number: u16) -> Option<&Durable> {
    world.actor(ActorId::node(node_number)).and_then(Actor::replica).map(Replica::durable_state)
}

/// Measures how many replicas or messages each protocol step needs in a cluster that tolerates f = `cluster_size_index` + 1 faults. Returns a
/// chart point for each step in `QUORUM_SIZE_LABELS`.
fn quorum_size_points(cluster_size_index: u32) -> Vec<CurvePoint> {
    let f = cluster_size_index + 1;
    let idle = || idle_cluster_experiment(f);
    let (first, trace) = run_experiment_for_seconds(idle().command(SAMPLE_WRITE_COMMAND), 2);
    let (stable, _) =
        run_experiment_for_seconds(idle().set("checkpoint_every=1").command(SAMPLE_WRITE_COMMAND), 2);
    // f replicas are told to start a view change. The others join only when one more does.
    let suspecting = idle().commands((2..=f + 1).map(|n| format!("{}ms suspect n{n}", 100 + n)));
    let (quiet, _) = run_experiment_for_seconds(suspecting.clone(), 2);
    let (changed, change_trace) =
        run_experiment_for_seconds(suspecting.command(&format!("1s suspect n{}", f + 2)), 3);
    let certificate = replica_durable_state(&first, 2).and_then(|disk| disk.prepared.get(&SequenceNumber(1)));
    let prepares = certificate.map(|certificate| certificate.prepares.len());
    let proof = replica_durable_state(&stable, 2).map(|disk| disk.proof.len());
    let begun = replica_durable_state(&changed, 3).and_then(|it| Some(it.new_view.as_ref()?.changes.len()));
    // No replica joined while only f had asked, and the rest joined after f+1.
    let waited = replica_durable_state(&quiet, 3 * u16::try_from(f).unwrap_or(1) + 1)
        .is_some_and(|it| it.view().0 == 1);
    let joined = count_facts!(change_trace, Fact::Changing { .. }) > f64::from(f + 1);
    let asked = (waited && joined).then_some(f as usize + 1);
    let replies = trace.facts_of_type().find_map(|(.., fact)| match fact {
        Fact::ResponseReceived { replies, .. } => Some(usize::from(*replies)),
        _ => None,
    });
    let replicas = first.view().actors.iter().filter(|actor| actor.id.is_node()).count();
    let sizes = [Some(replicas), prepares, commit_messages_received(&trace), replies, proof, begun, asked];
    let sizes = sizes.map(|size| size.map_or(f64::NAN, |size| size as f64));
    (0u32..).zip(sizes).map(|(index, size)| (cluster_size_index as usize, f64::from(index), size)).collect()
}

/// The number of COMMIT messages that replica n2 held, including its own, when it first committed a request. Returns `None` if it
/// never did.
fn commit_messages_received(trace: &Trace) -> Option<usize> {
    let n2 = ActorId::node(2);
    let mut at_n2 = trace.facts.iter().filter(|record| record.actor == n2);
    let fact = at_n2.find(|record| matches!(record.downcast(), Some(Fact::Committed { .. })))?;
    let kind = trace.timeline.kinds.iter().position(|kind| *kind == "commit")?;
    let commits =
        trace.timeline.arrows.iter().filter(|arrow| usize::from(arrow.kind) == kind && arrow.to == n2);
    let heard = commits.filter(|arrow| arrow.end_event <= fact.event && arrow.ended <= fact.at);
    Some(heard.count() + 1)
}

/// Computes the points of the timeout backoff figure: for each view, how long replica n7 waits for it to start when every
/// NEW-VIEW is lost. Times are multiples of the initial view-change timeout T. The figure uses n7 because it is the last to
/// become primary.
fn view_change_backoff_points(_case_index: u32) -> Vec<CurvePoint> {
    // n1 is silent, and no later primary's NEW-VIEW arrives.
    let trace = idle_cluster_experiment(2)
        .set("view_change_timeout=1s view_change_timeout_max=600s status_interval=100ms client_deadline=600s")
        .commands(["0s byzantine n1 silent", "0s drop next 100000 *→* new-view", SAMPLE_WRITE_COMMAND])
        .run(Span::secs(60));
    let changes = trace.facts_of_type().filter_map(|(at, replica, fact)| match fact {
        Fact::Changing { view, .. } if replica == ActorId::node(7) => Some((view.0 as f64, at.seconds())),
        _ => None,
    });
    let changes: Vec<(f64, f64)> = changes.collect();
    changes.windows(2).map(|pair| (0, pair[0].0, pair[1].1 - pair[0].1)).take(5).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::figure::Figure;

    /// Computes a figure's measured points, as the app does.
    fn ours(figure: &Figure) -> Vec<CurvePoint> {
        let FigureReproductionMethod::Computed { parts, part, .. } = figure.simulated else {
            panic!("{} is not computed", figure.id)
        };
        (0..parts).flat_map(part).collect()
    }

    #[test]
    fn messages_quorums_and_bytes_equal_the_reference() {
        for figure in FIGURES[..2].iter().chain([&FIGURES[3]]) {
            let ours = ours(figure);
            for (at, curve) in figure.published.iter().enumerate() {
                let same: Vec<(f64, f64)> =
                    ours.iter().filter(|(curve, ..)| *curve == at).map(|(_, x, y)| (*x, *y)).collect();
                assert_eq!(same, curve.points, "{}, {}", figure.id, curve.name);
            }
        }
    }

    #[test]
    fn the_sums_are_29_92_and_191() {
        for (f, curve) in (1u32..).zip(FIGURES[0].published) {
            let f = f64::from(f);
            let sum = 1.0 + 3.0 * f + 9.0 * f * f + 3.0 * f * (3.0 * f + 1.0) + 3.0 * f + 1.0;
            assert_eq!(curve.points.last(), Some(&(5.0, sum)));
        }
    }

    #[test]
    fn the_view_change_timeout_doubles() {
        let figure = &FIGURES[2];
        let ours = ours(figure);
        assert_eq!(ours.len(), figure.published[0].points.len(), "{ours:?}");
        for ((_, x, y), (view, waits)) in ours.iter().zip(figure.published[0].points) {
            assert!(x == view && (y / waits - 1.0).abs() < 0.05, "view {x}: {y} where the paper has {waits}");
        }
    }
}
