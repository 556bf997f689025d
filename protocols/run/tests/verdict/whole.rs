//! Tests of complete runs: the JSON report, sweeps, history files and the attribution of violations.

#![allow(clippy::unwrap_used, reason = "a test")]

use crate::support;

use run::search::sweep::{self, SeedRange, SweepSummary};
use run::{Run, execute_run, run_json_request};
use sim::Time;
use sim::command::parse_timed_command;

fn short() -> Run {
    let mut run = Run::new(&support::LAB);
    run.end = Time::millis(3_000);
    run
}

#[test]
fn a_sweep_of_a_sound_lab_finds_nothing_and_is_deterministic() {
    let mut run = short();
    run.chaos = sim::command::chaos::ChaosLevel::High;
    let mut summary = SweepSummary::new(&run);
    let seeds: u64 = testkit::pick_by_test_depth(40, 120);
    for seed in 0..seeds {
        let result = sweep::execute_with_seed(&run, seed);
        assert_eq!(result.violations, [], "seed {seed}");
        assert_eq!(result.stopped, None);
        summary.add_result(&result);
        if seed % 10 == 0 {
            sweep::check_seed_determinism(&run, seed).unwrap();
            assert_eq!(format!("{:?}", sweep::execute_with_seed(&run, seed)), format!("{result:?}"));
        }
    }
    assert_eq!(summary.exit_code(), 0);
    assert_eq!(summary.unreached_coverage_goals(), [] as [&str; 0]);
    let json = summary.to_json(7);
    assert_eq!(json["schema"], 2);
    assert_eq!(json["summary"]["seeds"], seeds);
    assert!(json["summary"]["measures"]["answers"]["p50"].as_f64().unwrap() > 10.0);
    assert!(json["summary"]["measures"]["nothing"].is_null());
}

#[test]
fn a_sweep_finds_the_pothole_and_its_replay_shows_it_again() {
    let mut run = short();
    run.chaos = sim::command::chaos::ChaosLevel::High;
    run.parameters.assign("ack_early=on").unwrap();
    let expected = ["linearizable", "no-lost-write", "what was acknowledged is kept"];
    let mut broken = std::collections::BTreeSet::new();
    for seed in 0..200 {
        for violation in sweep::execute_with_seed(&run, seed).violations {
            broken.insert(violation.guarantee.or(violation.invariant).unwrap());
            assert!(violation.blame.contains("pothole"), "{violation:?}");
            assert!(violation.replay.starts_with(&format!(
                "potholes run notebook --seed {seed} --for 3s --set ack_early=on --chaos high"
            )));
        }
        if !testkit::is_deep_test_run() && expected.iter().all(|it| broken.contains(it)) {
            break;
        }
    }
    for guarantee in expected {
        assert!(broken.contains(guarantee), "{guarantee} never broke: {broken:?}");
    }
}

#[test]
fn liveness_is_violated_only_by_a_stall_without_faults() {
    let mut run = short();
    // A new fault starts before every client's deadline has passed, so only the healthy period in between counts.
    for command in ["500ms crash n1", "1s heal", "1.8s crash n1"] {
        run.commands.push(parse_timed_command(command).unwrap());
    }
    let report = execute_run(&run);
    assert_eq!(report.exit_code(), 0, "{report:?}");
    // After healing, half of all messages are still lost. That comes from a setting, so it does not count as a fault.
    run.commands.clear();
    run.commands.push(parse_timed_command("1s heal").unwrap());
    run.parameters.assign("loss=5000").unwrap();
    run.parameters.assign("clients=1").unwrap();
    let missed = (0..300)
        .map(|seed| sweep::execute_with_seed(&run, seed))
        .find(|result| !result.violations.is_empty());
    let violation = &missed.expect("half of all messages are lost: some seed stalls").violations[0];
    assert_eq!(violation.guarantee, Some("progress"));
    assert!(violation.blame.contains("a bug in Potholes"), "{violation:?}");
}

#[test]
fn a_fault_outside_the_claim_is_named() {
    let mut run = short();
    for command in ["1.5s disk n1 wipe", "1.6s restart n1"] {
        run.commands.push(parse_timed_command(command).unwrap());
    }
    let violations = sweep::execute_with_seed(&run, 3).violations;
    assert!(!violations.is_empty());
    for violation in violations {
        assert!(violation.blame.contains("outside the fault model: n1's disk is wiped"), "{violation:?}");
        assert!(violation.replay.contains(r#"--at "1.5s disk n1 wipe" --at "1.6s restart n1""#));
    }
}

#[test]
fn the_json_report_has_a_stable_shape() {
    let mut run = short();
    run.seed = 5;
    let json: serde_json::Value = serde_json::to_value(execute_run(&run)).unwrap();
    assert_eq!((&json["schema"], &json["lab"], &json["seed"]), (&2.into(), &"notebook".into(), &5.into()));
    assert_eq!(json["virtual_ns"], 3_000_000_000u64);
    assert_eq!(json["trace_hash"].as_str().unwrap().len(), 16);
    assert!(json["operations"]["ok"].as_u64().unwrap() > 10);
    assert!(json["measures"]["nothing"].is_null());
    assert_eq!(json["claims"][0]["guarantee"], "linearizable");
    assert_eq!(json["claims"][0]["holds"], true);
    assert_eq!(json["invariants"][0]["holds"], true);
    let opened = Run::from_link(json["link"].as_str().unwrap(), &[&support::LAB]).unwrap();
    assert_eq!(opened.run, run);
    assert_eq!(execute_run(&run).trace_hash, json["trace_hash"].as_str().unwrap());
}

#[test]
fn invalid_requests_get_json_errors() {
    for wrong in [
        "",
        "{}",
        "[]",
        r#"{"lab":"nobody"}"#,
        r#"{"lab":"raft","sed":1}"#,
        r#"{"lab":"raft","seed":9007199254740992}"#,
        r#"{"lab":"raft","seed":-1}"#,
        r#"{"lab":"raft","for":"1000h"}"#,
        r#"{"lab":"raft","set":{"nodes":1e300}}"#,
        r#"{"lab":"raft","set":{"nodes":[]}}"#,
        r#"{"lab":"raft","at":["1s"]}"#,
        r#"{"lab":"raft","at":["1s crash n77"]}"#,
        r#"{"lab":"raft","chaos":"total"}"#,
    ] {
        let json: serde_json::Value = serde_json::from_str(&run_json_request(wrong, catalog::LABS)).unwrap();
        assert_eq!(json["schema"], 2);
        assert!(json["error"].is_string(), "{wrong} gives {json}");
    }
}

#[test]
fn seed_ranges_are_parsed_and_sharded() {
    let seeds: SeedRange = "3..10".parse().unwrap();
    assert_eq!(seeds.seeds_for_shard(0, 1).collect::<Vec<_>>(), [3, 4, 5, 6, 7, 8, 9]);
    assert_eq!(seeds.seeds_for_shard(1, 3).collect::<Vec<_>>(), [4, 7]);
    for wrong in ["", "3", "3..", "..3", "5..3", "a..b", "0..9007199254740993", "-1..3"] {
        assert!(wrong.parse::<SeedRange>().is_err(), "{wrong}");
    }
}

#[test]
fn the_history_is_written_line_by_line() {
    let mut execution = run::report::RunExecution::new(&short());
    while !execution.poll_run_ended(1_000) {}
    let text = run::format::history::to_json_lines(execution.trace(), "kv").unwrap();
    let mut lines = text.lines();
    assert_eq!(lines.next(), Some(r#"{"potholes":"history","version":1,"model":"kv"}"#));
    assert_eq!(lines.clone().count(), execution.trace().history.len());
    for line in lines {
        let line: serde_json::Value = serde_json::from_str(line).unwrap();
        assert!(line["type"].is_string() && line["process"].is_u64());
    }
    let back = check::read::read_history_from_bytes(
        "",
        text.as_bytes(),
        &check::read::HistoryReadOptions::default(),
    )
    .unwrap();
    let check::read::HistoryContents::Objects(history) = back.subject else { panic!("transactions") };
    let recorded = run::format::history::export_history(execution.trace(), "kv").unwrap();
    let check::read::HistoryContents::Objects(original) = recorded.subject else { panic!("transactions") };
    assert_eq!(history.operations().len(), original.operations().len());
    for (back, original) in history.operations().iter().zip(original.operations()) {
        assert_eq!((&back.input, &back.output), (&original.input, &original.output));
        assert_eq!(
            (&back.function, &back.key, back.outcome),
            (&original.function, &original.key, original.outcome)
        );
        assert_eq!((back.invoked, back.completed), (original.invoked, original.completed));
    }
}

/// The history file must include the values that transactions read. Otherwise every history would pass.
#[test]
fn history_files_include_transaction_reads() {
    use check::read::{HistoryContents, HistoryReadOptions, read_history_from_bytes};
    let mut run = Run::new(*catalog::LABS.iter().find(|lab| lab.about().id == "yours").unwrap());
    run.end = Time::millis(5_000);
    run.parameters.assign("workload=txn-list-append").unwrap();
    let mut execution = run::report::RunExecution::new(&run);
    while !execution.poll_run_ended(1_000) {}
    let text = run::format::history::to_json_lines(execution.trace(), "list-append").unwrap();
    let HistoryContents::Transactions(read) =
        read_history_from_bytes("", text.as_bytes(), &HistoryReadOptions::default()).unwrap().subject
    else {
        panic!("no transactions: {text}")
    };
    assert_eq!(read.len() as usize, execution.trace().timeline.operations.len());
    let saw = |line: &&str| {
        line.contains("\"ok\"") && line.split("[\"r\",").skip(1).any(|read| read.contains(",["))
    };
    assert!(text.lines().filter(saw).count() > 5, "{text}");
}

/// Every lab's history file must be well formed, with one operation at a time per process. If `check` has no model for
/// a lab's operations, the import must say so.
#[test]
fn every_labs_history_can_be_read_back() {
    use check::read::{HistoryContents, HistoryReadOptions, ReadErrorCause, read_history_from_bytes};
    let mut without_model = Vec::new();
    for lab in catalog::LABS {
        let id = lab.about().id;
        let mut run = Run::new(*lab);
        run.end = Time::millis(5_000);
        let mut execution = run::report::RunExecution::new(&run);
        while !execution.poll_run_ended(1_000) {}
        let text = run::format::history::to_json_lines(execution.trace(), "").unwrap();
        let read = match read_history_from_bytes("", text.as_bytes(), &HistoryReadOptions::default()) {
            Ok(read) => read,
            Err(wrong) if matches!(wrong.cause, ReadErrorCause::NoModel { .. }) => {
                without_model.push(id);
                continue;
            }
            Err(wrong) => panic!("potholes run {id} --for 5s --history FILE: {wrong}"),
        };
        let read = match read.subject {
            HistoryContents::Objects(history) => history.operations().len(),
            HistoryContents::Transactions(history) => history.len() as usize,
        };
        assert_eq!(read, execution.trace().timeline.operations.len(), "{id}");
    }
    assert_eq!(without_model, ["documents", "saga", "isolation", "clocks", "snapshot", "blocks", "swim"]);
}
