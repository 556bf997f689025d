//! Tests the isolation checker on AWDIT's and Elle's own examples, and checks the wording of its explanations.
//!
//! Only small examples are here, in the tests' compact notation. The larger ones are checked as files.

#![allow(clippy::unwrap_used)]

use crate::isolation;

use std::sync::Arc;

use check::isolation::{
    AnomalyFinding, HistoryFormatAssumptions, IsolationCheck, Model, ModelStatus, ModelVerdict,
    RequestedModels, TransactionHistory, UndecidedReason, explain_finding as isolation_story,
};
use isolation::{audit, history, plain};

/// AWDIT's examples (`res/tests`): a name, how many of read committed, read atomic and causal it satisfies, and the
/// history.
const AWDIT: [(&str, u32, &str); 9] = [
    ("fully-ser", 3, "1: w x 0, w y 1\n 2: w x 2\n 3: r x 2\n 3: r y 1"),
    ("long-fork", 3, "1: w x 0, w y 0\n 2: w x 1\n 2: r x 1, r y 0\n 3: w y 1\n 3: r y 1, r x 0"),
    ("lost-update", 3, "1: w x 0\n 2: r x 0, w x 1\n 3: r x 0, w x 2"),
    ("hb-cycle", 0, "1: r y 1\n 1: w x 0\n 2: r x 0\n 2: w y 1"),
    ("biswas-enea, read atomic", 2, "1: w x 1\n 1: w x 2\n 2: r x 2, w y 1\n 3: r x 1, r y 1"),
    (
        "biswas-enea, read committed",
        1,
        "1: w x 1, w y 1\n 2: w x 2, w y 2\n 3: w z 2\n 4: r x 1, r y 2, r z 2",
    ),
    ("non-repeatable-read", 1, "1: w x 0\n 2: w x 1\n 3: r x 0, r x 1"),
    ("initial state", 3, "1: r x 7, w x 1\n 2: r x 7"),
    ("two initial states", 0, "1: r x 7, w x 1\n 2: r x 8"),
];

fn report(history: &Arc<TransactionHistory>, goal: RequestedModels) -> check::isolation::IsolationReport {
    IsolationCheck::run_to_completion(Arc::clone(history), goal, 50_000_000)
}

#[test]
fn awdit_examples_satisfy_what_they_should() {
    for (name, levels, text) in AWDIT {
        let history = Arc::new(plain(text).build(HistoryFormatAssumptions::for_awdit_format()));
        for (guarantee, needs) in [("read-committed", 1), ("read-atomic", 2), ("causal", 3)] {
            let model = Model::from_guarantee_name(guarantee, history.conventions()).unwrap();
            for goal in [RequestedModels::One(model), RequestedModels::All] {
                match report(&history, goal).verdict_for(model) {
                    ModelVerdict::Holds(_) => assert!(levels >= needs, "{name} {guarantee}"),
                    ModelVerdict::Broken(finding) => {
                        assert!(levels < needs, "{name} {guarantee}: {finding:?}");
                        audit::finding(&history, &finding).unwrap();
                    }
                    ModelVerdict::Undecided(reason) => panic!("{name} {guarantee}: {reason}"),
                }
            }
        }
    }
}

/// Formats a finding as the user sees it.
fn format_finding(history: &TransactionHistory, finding: &AnomalyFinding) -> String {
    let story = isolation_story(history, finding);
    let mut lines = vec![story.headline];
    for part in story.proof {
        let when =
            part.answered.map_or_else(String::new, |answered| format!(", {} to {answered}", part.invoked));
        let process = history.process_display_name(part.lane);
        lines.push(format!("  {}  {process}{when}: {}", part.name.unwrap(), part.label));
    }
    lines.extend(story.because);
    lines.join("\n") + "\n"
}

/// The example from the Elle paper (Alvaro and Kingsbury 2020, "G2 in TiDB"), as in Elle's tests.
const PAPER: &str = "
    1 @0-1: a x 1, a x 3, a x 4, a y 2, a y 3, a y 4, a y 5, a z 1, a z 2
    1 @2-3: a y 8, r x [1 3 4]
    1 @4-5: a z 4, r y [2 3 4 5 8], r z [1 2 4], r x [1 3 4]
    1 @6-7: a w 10, r x [1 3 4], r y [2 3 4 5], a z 3";

#[test]
fn the_elle_papers_example_has_a_g_single_cycle() {
    let text = PAPER.replace("a w 10, ", "");
    let history = Arc::new(history(&text));
    let report = report(&history, RequestedModels::All);
    let ModelVerdict::Broken(finding) = report.verdict_for(Model::Serializable) else { panic!() };
    audit::finding(&history, &finding).unwrap();
    assert_eq!(finding.anomaly.name(), "G-single-item");
    let expected = "\
Read skew (G-single): a transaction missed a write by a transaction that must precede it.
  T1  process 1, 2 to 3: append y 8, read x [1 3 4]
  T2  process 1, 4 to 5: append z 4, read y [2 3 4 5 8], read z [1 2 4], read x [1 3 4]
  T3  process 1, 6 to 7: read x [1 3 4], read y [2 3 4 5], append z 3
T1 appended 8 to key y and T2 read key y as [2 3 4 5 8], so T1 must precede T2 (write-read dependency).
T2 appended 4 to key z before T3 appended 3 to key z, so T2 must precede T3 (write-write dependency).
T3 read key y as [2 3 4 5] and missed T1's append of 8 to key y, so T3 must precede T1 (anti-dependency).
This is a dependency cycle: T1 before T2 before T3 before T1. No order of the transactions can satisfy all of these dependencies.
";
    assert_eq!(format_finding(&history, &finding), expected);
}

#[test]
fn a_garbage_read_is_detected() {
    // Elle calls this serializable, but 3 was never written.
    let history = Arc::new(history("0 @1-2: w x 2\n 0 @3-4: r x 3\n 0 @5-6: r x 2"));
    for name in ["serializable", "read-committed", "causal"] {
        let model = Model::from_guarantee_name(name, history.conventions()).unwrap();
        let ModelVerdict::Broken(finding) = report(&history, RequestedModels::One(model)).verdict_for(model)
        else {
            panic!("{name}")
        };
        let story = format_finding(&history, &finding);
        assert!(story.contains("T1 read x=3, but no transaction wrote that value."), "{story}");
    }
    let uncommitted =
        report(&history, RequestedModels::One(Model::ReadUncommitted)).verdict_for(Model::ReadUncommitted);
    assert!(matches!(uncommitted, ModelVerdict::Holds(_)));
}

#[test]
fn an_implicit_initial_write_can_be_read() {
    let text = "1: r x 0, w x 1\n 2: r x 1, r y 0";
    let history = Arc::new(plain(text).build(HistoryFormatAssumptions::for_plume_format()));
    let model = Model::from_guarantee_name("serializable", history.conventions()).unwrap();
    assert!(matches!(
        report(&history, RequestedModels::One(model)).verdict_for(model),
        ModelVerdict::Holds(_)
    ));
    // Without the implicit initial write, 0 was never written.
    let history = Arc::new(plain(text).build(HistoryFormatAssumptions::dbcop()));
    assert!(matches!(
        report(&history, RequestedModels::One(model)).verdict_for(model),
        ModelVerdict::Broken(_)
    ));
}

#[test]
fn ambiguous_or_untimed_histories_stay_undecided() {
    // The read of 1 has two possible writers.
    let history = Arc::new(history("1 @1-2: w x 1\n 2 @3-4: w x 1\n 3 @5-6: r x 1"));
    let report_all = report(&history, RequestedModels::All);
    assert!(matches!(
        report_all.verdict_for(Model::Serializable),
        ModelVerdict::Undecided(UndecidedReason::Unclear { .. }) | ModelVerdict::Holds(_)
    ));
    // Strict serializability cannot be decided without timing.
    let timeless = Arc::new(isolation::history("1: w x 1\n 2: r x 1"));
    let report_all = report(&timeless, RequestedModels::All);
    assert_eq!(report_all.statuses.get(Model::StrictSerializable), ModelStatus::Undecided);
    assert_eq!(
        report_all.verdict_for(Model::StrictSerializable),
        ModelVerdict::Undecided(UndecidedReason::NoTimingInformation)
    );
    assert_eq!(report_all.statuses.get(Model::StrongSessionSerializable), ModelStatus::Holds);
}

#[test]
fn a_case_that_fails_at_once_becomes_a_step_of_the_proof() {
    let text = "1: w x 1, w y 1\n 2: w x 2, w z 2\n 3: r x 1, r z 2\n 4: r x 2, r y 1";
    let history = Arc::new(history(text));
    let ModelVerdict::Broken(finding) =
        report(&history, RequestedModels::One(Model::Serializable)).verdict_for(Model::Serializable)
    else {
        panic!()
    };
    audit::finding(&history, &finding).unwrap();
    let expected = "\
Read skew (G-single): a transaction missed a write by a transaction that must precede it.
  T1  process 1: write x 1, write y 1
  T2  process 2: write x 2, write z 2
  T3  process 3: read x 1, read z 2
  T4  process 4: read x 2, read y 1
T1 wrote y=1 and T4 read y=1, so T1 must precede T4 (write-read dependency). Since T4 read x=2 from T2, T1's writes are older than T2's.
T2 wrote z=2 and T3 read z=2, so T2 must precede T3 (write-read dependency).
T3 read x=1 and missed T2's write of x=2, so T3 must precede T2 (anti-dependency).
This is a dependency cycle: T2 before T3 before T2. No order of the transactions can satisfy all of these dependencies.
";
    assert_eq!(format_finding(&history, &finding), expected);
}

#[test]
fn a_case_analysis_is_explained_case_by_case() {
    let history = Arc::new(history("1: r x nil, w x 1\n 2: r x nil, w x 2"));
    let report = report(&history, RequestedModels::All);
    let mut stories = report.findings.iter().map(|finding| format_finding(&history, finding));
    let story =
        stories.find(|story| story.contains("Suppose that T1 wrote key x before T2 did.\n  ")).unwrap();
    assert!(
        story.starts_with("Lost update") && story.contains("Suppose that T2 wrote key x before T1 did."),
        "{story}"
    );
}
