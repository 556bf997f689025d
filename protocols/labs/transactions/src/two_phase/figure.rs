//! The lab's figures: the measured cost of a commit compared with the paper's rules, and the time spent in
//! doubt.

use super::measure::COMMIT_PROTOCOL_MESSAGE_KINDS;
use sim::figure::{Axis, CurvePoint, CurveScenario, FigureReproductionMethod, ReferenceCurve};
use sim::kit::Experiment;
use sim::trace::EventKind;
use sim::{ActorId, Lab, Span, bars};

/// The kinds of transaction that the chart of two-phase commit's cost compares, as `(label, commands)`. The simulator commands
/// run one transaction of that kind.
const COMMIT_COST_CASES: &[(&str, &[&str])] = &[
    ("committed update", &["1ms transfer c1 rent→food 20"]),
    ("read-only", &["1ms audit c1"]),
    // n4 loses its work before it is asked to prepare, and votes no.
    ("aborted by a no vote", &["1ms transfer c1 rent→food 20", "25ms crash n4", "26ms restart n4"]),
];
const COMMIT_COST_CASE_LABELS: &[&str] =
    &[COMMIT_COST_CASES[0].0, COMMIT_COST_CASES[1].0, COMMIT_COST_CASES[2].0];

const COST_CURVE_NAMES: &[&str] = &[
    "coordinator log records",
    "coordinator forced writes",
    "messages to the participant",
    "participant log records",
    "participant forced writes",
    "messages to the coordinator",
];

const COORDINATOR_NODE: ActorId = ActorId::node(1);
const PARTICIPANT_NODE: ActorId = ActorId::node(3);

/// The expected counts of log records, forced writes and messages, derived from the presumed-abort rules in the R* paper (Mohan
/// et al., 1986). Each curve has one value per entry of [`COMMIT_COST_CASES`].
const PUBLISHED_COMMIT_COSTS: &[ReferenceCurve] = &[
    bars!(COST_CURVE_NAMES[0] => 2.0, 0.0, 1.0),
    bars!(COST_CURVE_NAMES[1] => 1.0, 0.0, 0.0),
    bars!(COST_CURVE_NAMES[2] => 2.0, 1.0, 2.0),
    bars!(COST_CURVE_NAMES[3] => 2.0, 0.0, 2.0),
    bars!(COST_CURVE_NAMES[4] => 2.0, 0.0, 1.0),
    bars!(COST_CURVE_NAMES[5] => 2.0, 1.0, 1.0),
];

sim::figures! {
    /// Log records, forced log writes and commit-protocol messages per transaction, for the coordinator and
    /// for one participant. The reference values follow from the rules of presumed abort; ours are counted in
    /// a run of this lab. A participant that votes no logs nothing here, whereas in the paper it writes an
    /// unforced abort record.
    "cost": "Cost of two-phase commit" {
        source: "Mohan, Lindsay and Obermarck, ACM TODS 11(4), 1986, sections 2.1 and 3",
        provenance: DerivedFromPublishedFormula,
        x: Axis::categories("transaction", COMMIT_COST_CASE_LABELS),
        y: Axis::linear("count", ""),
        published: PUBLISHED_COMMIT_COSTS,
        ours: FigureReproductionMethod::Computed { names: COST_CURVE_NAMES, parts: COMMIT_COST_CASES.len() as u32, part: commit_cost_points },
        tolerance: "equal",
    }

    /// The longest time that a participant was in doubt, over many runs in which one coordinator crashes and
    /// restarts. Without a crash, a participant is in doubt for only a few message delays. With a crash, a
    /// participant that has voted yes is blocked until the coordinator returns, unless another participant
    /// knows the outcome.
    "doubt": "Time spent in doubt" {
        source: "Bernstein, Hadzilacos and Goodman, 1987, section 7.3 (if messages can be lost, every \
             commit protocol can block)",
        x: Axis::linear("longest time in doubt", "s"),
        y: Axis::linear("runs", ""),
        published: &[],
        ours: FigureReproductionMethod::Distribution {
            measure: "in_doubt_max",
            settings: &[
                CurveScenario { name: "no crash", set: &[], at: &[] },
                CurveScenario { name: "coordinator down for 1 s", set: &[], at: &["4s crash @coordinator", "5s heal"] },
                CurveScenario { name: "coordinator down for 3 s", set: &[], at: &["4s crash @coordinator", "7s heal"] },
            ],
            seeds: 200,
            length: Span::secs(10),
        },
        tolerance: "",
    }
}

/// Runs the transaction at index `case` of [`COMMIT_COST_CASES`] with fixed latencies, and counts its log records, forced writes
/// and messages. Returns one `(index into COST_CURVE_NAMES, case, count)` point per count.
fn commit_cost_points(case: u32) -> Vec<CurvePoint> {
    let (_, commands) = COMMIT_COST_CASES[case as usize % COMMIT_COST_CASES.len()];
    let setup = Experiment::new(&super::LAB)
        .set("load=off shards=2 accounts=2 clients=1 latency_min=10ms latency_max=10ms processing_time=0s")
        .commands(commands)
        .into_setup(Span::millis(350));
    let mut running = super::LAB.start(setup);
    let trace = Experiment::record_trace(&mut *running);
    let view = running.view();
    let records = |node| {
        let field = view.actor(node).and_then(|it| it.fields.iter().find(|field| field.id == "records"));
        field.and_then(|field| field.value.parse::<u64>().ok()).unwrap_or_default()
    };
    let forced = |node| {
        let syncs = trace.events.iter().filter(|event| event.kind == EventKind::DiskSynced);
        syncs.filter(|event| event.actor == Some(node)).count() as u64
    };
    let kinds = &trace.timeline.kinds;
    let messages = |from, to| {
        let ours = |kind: u16| {
            kinds.get(usize::from(kind)).is_some_and(|it| COMMIT_PROTOCOL_MESSAGE_KINDS.contains(it))
        };
        let between = trace.timeline.arrows.iter().filter(|arrow| (arrow.from, arrow.to) == (from, to));
        between.filter(|arrow| ours(arrow.kind)).count() as u64
    };
    // Subtract the coordinator's incarnation record, which is forced before any transaction.
    let counts = [
        records(COORDINATOR_NODE).saturating_sub(1),
        forced(COORDINATOR_NODE).saturating_sub(1),
        messages(COORDINATOR_NODE, PARTICIPANT_NODE),
        records(PARTICIPANT_NODE),
        forced(PARTICIPANT_NODE),
        messages(PARTICIPANT_NODE, COORDINATOR_NODE),
    ];
    counts.into_iter().enumerate().map(|(curve, count)| (curve, f64::from(case), count as f64)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn measured_costs_match_the_paper() {
        for case in 0..COMMIT_COST_CASES.len() as u32 {
            for (curve, x, ours) in commit_cost_points(case) {
                let published =
                    PUBLISHED_COMMIT_COSTS[curve].points.iter().find(|(at, _)| *at == x).map(|(_, y)| *y);
                assert_eq!(
                    Some(ours),
                    published,
                    "{}: {}",
                    COMMIT_COST_CASES[case as usize].0,
                    COST_CURVE_NAMES[curve]
                );
            }
        }
    }
}
