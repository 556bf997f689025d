//! Compares the isolation checker with the brute-force oracle on small random histories.

#![allow(clippy::unwrap_used)]

use crate::common::rounds;
use crate::isolation;

use std::sync::Arc;

use check::isolation::{
    Anomaly, AnomalyProof, HistoryFormatAssumptions, IsolationCheck, Model, ModelStatus, ModelVerdict,
    RequestedModels,
};
use isolation::source::{contended, small};
use isolation::{PlainHistory, Random, audit, oracle};
use testkit::pick_by_test_depth;

/// Compares the verdicts for every model that the oracle defines, and audits the witnesses and evidence.
fn compare(history: &PlainHistory, seed: u64) {
    let built = Arc::new(history.build(HistoryFormatAssumptions::jepsen()));
    let report = IsolationCheck::run_to_completion(Arc::clone(&built), RequestedModels::All, 10_000_000);
    for model in Model::ALL {
        let Some(expected) = oracle::satisfies(history, model) else { continue };
        let status = report.statuses.get(model);
        let needs_time = matches!(
            model,
            Model::StrictSerializable
                | Model::StrongSnapshotIsolation
                | Model::StrongReadCommitted
                | Model::StrongReadUncommitted
        );
        let decided = match status {
            ModelStatus::Holds => Some(true),
            ModelStatus::Violated => Some(false),
            ModelStatus::Undecided => None,
        };
        let timeless = history.transactions.iter().any(|plain| plain.ran.is_none());
        let may_be_open = needs_time && timeless;
        assert!(
            decided == Some(expected) || (decided.is_none() && may_be_open),
            "seed {seed}: {} is {expected} by the oracle, but {status:?}: {:?}\n{history}{:#?}",
            model.name(),
            report.verdict_for(model),
            report.findings,
        );
        match report.verdict_for(model) {
            ModelVerdict::Undecided(reason) => {
                assert!(decided.is_none(), "{} {reason:?}\n{history}", model.name())
            }
            ModelVerdict::Holds(witness) => {
                let explains = oracle::explains(history, model, &witness);
                assert_eq!(
                    explains,
                    Some(true),
                    "seed {seed}: {} {witness:?}\n{history}{:#?}",
                    model.name(),
                    report.findings
                );
            }
            ModelVerdict::Broken(finding) => assert!(finding.anomaly.ruled_out_models().contains(model)),
        }
    }
    for finding in &report.findings {
        if let Err(error) = audit::finding(&built, finding) {
            panic!("seed {seed}: {error}\n{history}{finding:#?}");
        }
    }
}

fn sweep(lists: bool, seeds: std::ops::Range<u64>, most: u32) {
    for seed in seeds {
        let mut random = Random(seed.wrapping_mul(0x9E37_79B9_7F4A_7C15) ^ u64::from(lists));
        compare(&small(&mut random, lists, most), seed);
    }
}

#[test]
fn registers_are_judged_as_defined() {
    sweep(false, 0..u64::from(rounds(4_000)), 4);
}

#[test]
fn lists_are_judged_as_defined() {
    sweep(true, 0..u64::from(rounds(4_000)), 4);
}

#[test]
fn unknown_version_orders_are_found_or_refuted() {
    let (mut cases, mut circles, mut exhausted, mut held) = (0, 0, 0, 0);
    for seed in 0..pick_by_test_depth(100, 3_000) {
        let mut random = Random(seed ^ 0x5EED);
        let history = contended(&mut random, 6);
        let built = Arc::new(history.build(HistoryFormatAssumptions::jepsen()));
        for model in [
            Model::Serializable,
            Model::StrongSessionSerializable,
            Model::ParallelSnapshotIsolation,
            Model::Prefix,
            Model::SnapshotIsolation,
        ] {
            let heavy = matches!(model, Model::Prefix | Model::SnapshotIsolation);
            if heavy && seed % 10 != 0 {
                continue;
            }
            let expected = oracle::satisfies(&history, model);
            let report = IsolationCheck::run_to_completion(
                Arc::clone(&built),
                RequestedModels::One(model),
                10_000_000,
            );
            match report.verdict_for(model) {
                ModelVerdict::Holds(witness) => {
                    held += 1;
                    assert_eq!(expected, Some(true), "seed {seed}: {}\n{history}", model.name());
                    let explains = oracle::explains(&history, model, &witness);
                    assert_eq!(explains, Some(true), "seed {seed}: {} {witness:?}\n{history}", model.name());
                }
                ModelVerdict::Broken(finding) => {
                    assert_eq!(expected, Some(false), "seed {seed}: {}\n{history}{finding:#?}", model.name());
                    if let Err(error) = audit::finding(&built, &finding) {
                        panic!("seed {seed}: {error}\n{history}{finding:#?}");
                    }
                    let is_search = matches!(finding.anomaly, Anomaly::NoOrder(_));
                    match finding.proof {
                        AnomalyProof::Cases(_) => cases += 1,
                        AnomalyProof::Exhausted { .. } => exhausted += 1,
                        AnomalyProof::Cycle(_) if is_search => circles += 1,
                        _ => {}
                    }
                }
                ModelVerdict::Undecided(reason) => {
                    panic!("seed {seed}: {} {reason:?}\n{history}", model.name())
                }
            }
        }
    }
    eprintln!("{cases} {circles} {exhausted} {held}");
    assert!(cases.min(held) > pick_by_test_depth(0, 100), "{cases} {circles} {exhausted} {held}");
}
