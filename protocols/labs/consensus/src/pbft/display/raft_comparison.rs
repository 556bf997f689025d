//! Computes the figure that compares Raft and PBFT when the leader is Byzantine.
//!
//! The paper has no such figure, but it proves the PBFT result (§4.5.1: no two honest replicas execute different requests at
//! the same sequence number). Raft guarantees nothing against a Byzantine node, so its result is measured here. Raft runs with
//! five nodes and PBFT with four, with the same clients, links and disks.

use crate::pbft::Invariant;
use crate::raft::checks::invariants::Invariant as RaftInvariant;
use sim::Lab;
use sim::figure::CurvePoint;
use sim::kit::Experiment;
use sim::prelude::*;

/// The leader behaviours that the Raft and PBFT chart compares, as `(label, Some((Raft argument, PBFT argument)))`. The arguments
/// are for the `lie` command, which makes a node Byzantine. The honest leader has `None`.
const BYZANTINE_LEADER_BEHAVIOURS: [(&str, Option<(&str, &str)>); 5] = [
    ("is honest", None),
    ("goes silent", Some(("silent", "silent"))),
    ("equivocates", Some(("equivocate", "equivocate"))),
    ("falsifies the request order", Some(("swap", "swap"))),
    ("inflates its term or view", Some(("higher-term", "rewrite"))),
];

pub(crate) const BYZANTINE_BEHAVIOUR_LABELS: [&str; BYZANTINE_LEADER_BEHAVIOURS.len()] = [
    BYZANTINE_LEADER_BEHAVIOURS[0].0,
    BYZANTINE_LEADER_BEHAVIOURS[1].0,
    BYZANTINE_LEADER_BEHAVIOURS[2].0,
    BYZANTINE_LEADER_BEHAVIOURS[3].0,
    BYZANTINE_LEADER_BEHAVIOURS[4].0,
];

/// The name of the chart series that shows the share of runs in which PBFT replicas diverge. The expected values for this series
/// are all zero, because the paper proves that honest replicas never diverge.
pub(crate) const PBFT_DIVERGENCE_CURVE_NAME: &str = "PBFT: runs that diverge";
pub(crate) const COMPARISON_CURVE_NAMES: [&str; 4] = [
    "Raft: runs that diverge",
    "Raft: requests answered",
    PBFT_DIVERGENCE_CURVE_NAME,
    "PBFT: requests answered",
];
/// The number of cases in the comparison: one for each combination of protocol (Raft or PBFT) and leader behaviour.
pub(crate) const COMPARISON_CASE_COUNT: u32 = 2 * BYZANTINE_LEADER_BEHAVIOURS.len() as u32;

/// The number of simulation runs, each with its own seed, for each combination of protocol and leader behaviour.
const RUNS_PER_LAB_AND_BEHAVIOUR: u32 = 12;
/// The simulated time at which the leader turns Byzantine in each run of the comparison.
const BYZANTINE_START_TIME: Time = Time::millis(2_000);

/// The client and network settings of both the Raft and the PBFT runs in the comparison.
const SHARED_EXPERIMENT_SETTINGS_TEXT: &str =
    "clients=3 latency_min=10ms latency_max=30ms think_time=100ms client_deadline=3s";

/// The Raft side of the comparison with PBFT, as `(lab, setting, role)`. `setting` is applied in addition to the shared settings,
/// and `role` is the word that selects the leader in a simulator command.
const RAFT_COMPARISON_SETUP: (&dyn Lab, &str, &str) = (&crate::raft::LAB, "nodes=5", "leader");
/// The PBFT side of the comparison with Raft, as `(lab, setting, role)`. `setting` is applied in addition to the shared settings,
/// and `role` is the word that selects the primary in a simulator command.
const PBFT_COMPARISON_SETUP: (&dyn Lab, &str, &str) = (&crate::pbft::LAB, "signatures=tags", "primary");

/// Runs one combination of protocol and leader behaviour, and returns two chart points. The first is the percentage of runs in
/// which nodes diverged, and the second the percentage of requests after `BYZANTINE_START_TIME` that were answered. An even
/// `case_index` runs Raft and an odd one PBFT, with the behaviour at index `case_index / 2`.
pub(crate) fn raft_pbft_comparison_points(case_index: u32) -> Vec<CurvePoint> {
    let (behaviour_index, is_pbft) =
        (case_index as usize / 2 % BYZANTINE_LEADER_BEHAVIOURS.len(), case_index % 2 == 1);
    let ((lab, own_setting, _), same) = if is_pbft {
        (PBFT_COMPARISON_SETUP, Invariant::Agreement.name())
    } else {
        (RAFT_COMPARISON_SETUP, RaftInvariant::StateMachineSafety.name())
    };
    let command = byzantine_leader_command(is_pbft, behaviour_index);
    let experiment =
        Experiment::new(lab).set(SHARED_EXPERIMENT_SETTINGS_TEXT).set(own_setting).commands(command);
    let (mut differ, mut answered, mut ended) = (0u32, 0u32, 0u32);
    for seed in 0..RUNS_PER_LAB_AND_BEHAVIOUR {
        let trace = experiment.clone().seed(seed.into()).run(Span::secs(8));
        differ += u32::from(trace.violations.iter().any(|v| lab.invariants()[v.invariant].name == same));
        let later = trace.timeline.operations.iter().filter(|it| it.invoked > BYZANTINE_START_TIME);
        for operation in later.filter(|it| it.outcome != OperationOutcome::Pending) {
            ended += 1;
            answered += u32::from(operation.outcome != OperationOutcome::Unknown);
        }
    }
    let (curve, x) = (2 * usize::from(is_pbft), behaviour_index as f64);
    let diverged = percent(differ.into(), RUNS_PER_LAB_AND_BEHAVIOUR.into());
    vec![(curve, x, diverged), (curve + 1, x, percent(answered.into(), ended.into()))]
}

/// The simulator command that gives the leader the behaviour at `behaviour_index` in `BYZANTINE_LEADER_BEHAVIOURS`, or `None` if
/// that behaviour is honest. The command is for PBFT if `is_pbft` is set, and otherwise for Raft.
fn byzantine_leader_command(is_pbft: bool, behaviour_index: usize) -> Option<String> {
    let (raft, pbft) = BYZANTINE_LEADER_BEHAVIOURS[behaviour_index].1?;
    let (leads, lie) =
        if is_pbft { (PBFT_COMPARISON_SETUP.2, pbft) } else { (RAFT_COMPARISON_SETUP.2, raft) };
    Some(format!("2s byzantine @{leads} {lie}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::Parameters;

    #[test]
    fn pbft_tolerates_the_lies_that_break_raft() {
        // The quick test takes only the leader that equivocates.
        for row in testkit::pick_by_test_depth(2..3, 0..COMPARISON_CASE_COUNT / 2) {
            let ours = [2 * row, 2 * row + 1].map(raft_pbft_comparison_points).concat();
            let [raft_differs, raft_answers, pbft_differs, pbft_answers] = [0_usize, 1, 2, 3].map(|curve| {
                let found = ours.iter().find(|(at, x, _)| (*at, *x) == (curve, f64::from(row)));
                found.map_or(f64::NAN, |(.., y)| *y)
            });
            let context = format!("the leader {}: {ours:?}", BYZANTINE_BEHAVIOUR_LABELS[row as usize]);
            assert!(pbft_differs == 0.0 && pbft_answers > 95.0, "{context}");
            match row {
                0 => assert!(raft_differs == 0.0 && raft_answers > 95.0, "{context}"),
                1 => assert!(raft_differs == 0.0 && raft_answers > 80.0, "{context}"),
                2 | 3 => assert_eq!(raft_differs, 100.0, "{context}"),
                _ => {}
            }
        }
    }

    #[test]
    fn the_settings_and_commands_are_valid() {
        for (is_pbft, (lab, own, _)) in [(false, RAFT_COMPARISON_SETUP), (true, PBFT_COMPARISON_SETUP)] {
            let mut parameters = Parameters::defaults(lab.parameters());
            for assignment in SHARED_EXPERIMENT_SETTINGS_TEXT.split_whitespace().chain([own]) {
                parameters.assign(assignment).unwrap();
            }
            for text in (0..BYZANTINE_LEADER_BEHAVIOURS.len())
                .filter_map(|row| byzantine_leader_command(is_pbft, row))
            {
                let timed = sim::command::parse_timed_command(&text).unwrap();
                assert_eq!(timed.at.at, BYZANTINE_START_TIME);
                lab.check(&timed.command, &parameters).unwrap();
            }
        }
    }
}
