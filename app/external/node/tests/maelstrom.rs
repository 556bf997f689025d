//! Behaviour that must match Maelstrom's, and the diagnostics that go beyond it. The tests assert on the JSON report.

use std::collections::BTreeSet;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use check::isolation::lattice::Model;
use check::names::Guarantee;
use check::read::{HistoryReadOptions, read_history_from_bytes};
use node::{FaultKind, FinishedRun, OverallVerdict, RunConfig};
use serde_json::{Value, json};

use super::{passes, ran};

fn shorten(plan: &mut RunConfig) {
    (plan.time, plan.rest) = (Duration::from_millis(600), Duration::from_millis(50));
}

/// Like [`ran`], but for half as long.
fn short_run(workload: &str, nodes: u16, words: &str, change: impl Fn(&mut RunConfig)) -> FinishedRun {
    ran(workload, nodes, words, |plan| {
        shorten(plan);
        change(plan);
    })
}

/// Returns the JSON report of a run, which must have failed.
#[track_caller]
fn failure_report(run: &FinishedRun) -> Value {
    let report = run.to_json();
    assert_eq!(run.report.overall_verdict(), OverallVerdict::Violated, "{report}");
    report
}

/// Asserts that a list of findings or notes has one of this kind whose sentence contains `text`.
#[track_caller]
fn assert_lists(findings: &Value, kind: &str, text: &str) {
    let matches =
        |finding: &Value| finding["kind"] == kind && finding["sentence"].as_str().unwrap().contains(text);
    assert!(findings.as_array().is_some_and(|all| all.iter().any(matches)), "no “{text}” in {findings}");
}

/// Returns the bodies of the messages of one type in the saved run.
fn saved_bodies(run: &FinishedRun, message_type: &str) -> Vec<Value> {
    let mut file = Vec::new();
    run.write_run_as_json_lines(&mut file).unwrap();
    // Parsing every line of a long run would take longer than the run.
    let (text, quoted) = (String::from_utf8(file).unwrap(), format!("\"{message_type}\""));
    let lines = text
        .lines()
        .filter(|line| line.contains(&quoted))
        .map(|line| serde_json::from_str::<Value>(line).unwrap());
    let messages = lines.filter(|line| line["message"] == message_type);
    messages.map(|line| serde_json::from_str(line["body"].as_str().unwrap()).unwrap()).collect()
}

#[testkit::needs("python3")]
#[test]
fn a_short_run_is_partitioned_and_the_proof_names_the_node_and_the_partition() {
    let partition = |plan: &mut RunConfig| plan.faults = vec![FaultKind::Partition];
    let run = short_run("broadcast", 3, "broadcast.py once", partition);
    let report = failure_report(&run);
    assert!(run.history.lines().next().unwrap().contains(":f :start-partition"));
    let fault = &report["faults"][0];
    assert!(
        fault["kind"] == "partition" && fault["description"].as_str().unwrap().contains(" | "),
        "{fault}"
    );
    let operations = report["claims"][0]["evidence"]["operations"].as_array().unwrap();
    for operation in operations {
        let client: u32 = operation["client"].as_str().unwrap()[1..].parse().unwrap();
        assert_eq!(operation["node"], format!("n{}", client % 3));
    }
    assert!(operations.iter().any(|operation| &operation["fault"] == fault), "{report}");
    let results = run.report.to_results_edn();
    assert!(
        results.contains(":workload {:valid? false") && results.contains(":violations {:no-lost-write \"")
    );
}

#[testkit::needs("perl")]
#[test]
fn the_seed_determines_the_partitions() {
    let partitions = |seed: u64| {
        let run = short_run("unique-ids", 5, "ids.pl", |plan| {
            (plan.faults, plan.seed) = (vec![FaultKind::Partition], seed);
            (plan.interval, plan.time) = (Duration::from_millis(10), Duration::from_millis(400));
        });
        let report = run.to_json();
        assert_eq!(report["seed"], seed);
        [0, 1, 2, 3].map(|index| report["faults"][index]["description"].as_str().unwrap().to_owned())
    };
    let first = partitions(7);
    assert_eq!(partitions(7), first);
    assert_ne!(partitions(8), first);
}

#[testkit::needs("python3")]
#[test]
fn every_kind_of_request_must_succeed_once() {
    let run = short_run("lin-kv", 1, "alone.py reject-writes", |_| {});
    assert_lists(&failure_report(&run)["findings"], "unavailable", "no write request succeeded");
    let results = run.report.to_results_edn();
    assert!(results.starts_with("{:stats {:valid? false") && results.contains(":errors [\"no "), "{results}");
}

#[testkit::needs("python3")]
#[test]
fn a_compare_and_set_must_not_create_a_key() {
    let run = short_run("lin-kv", 1, "alone.py cas-creates", |plan| plan.rate = 1_000.0);
    let claim = &failure_report(&run)["claims"][0];
    assert_eq!((&claim["guarantee"], &claim["holds"]), (&json!("linearizable"), &json!(false)));
}

#[testkit::needs("python3")]
#[test]
fn committed_offsets_are_listed_throughout_a_run() {
    let run = short_run("kafka", 1, "alone.py list-crashes", |plan| plan.time *= 10);
    assert_lists(&failure_report(&run)["findings"], "exit", "exited unexpectedly");
}

#[testkit::needs("python3")]
#[test]
fn kafka_clients_behave_like_maelstroms() {
    // With this many clients, one of them restarts every 0.3 s on average. The final polls cover only logs with an
    // acknowledged send, so the last sends need time to complete.
    let run = passes("kafka", 1, "alone.py null-poll", |plan| {
        (plan.clients, plan.rest) = (100, Duration::from_secs(1))
    });
    let report = run.to_json();
    let sends = saved_bodies(&run, "send");
    let logs: BTreeSet<&str> = sends.iter().map(|send| send["key"].as_str().unwrap()).collect();
    let late_sends = sends.iter().filter(|send| send["msg"].as_u64() > Some(16));
    let long_logs: BTreeSet<&str> = late_sends.map(|send| send["key"].as_str().unwrap()).collect();
    assert!(logs.len() > 10 && long_logs.len() == 1, "{logs:?} {long_logs:?}");
    let from_zero: Value = logs.iter().map(|log| (*log, 0)).collect();
    let final_polls = saved_bodies(&run, "poll").into_iter().filter(|poll| poll["offsets"] == from_zero);
    assert!(final_polls.count() >= 100);
    assert!(run.asked.iter().any(|request| request.function == "send" && request.process >= 100));
    let count = |function: &str| report["functions"][function]["ok"].as_u64().unwrap();
    let operations = count("send") + count("poll") + count("assign");
    assert!(count("commit_offsets") > 0 && report["operations"]["ok"] == operations, "{report}");
    let messages = run.report.messages.all;
    assert_eq!(messages.per_operation, messages.sent as f64 / operations as f64);
}

#[testkit::needs("python3")]
#[test]
fn duplicates_in_a_read_are_only_noted() {
    let run = passes("broadcast", 1, "alone.py duplicates broadcast", shorten);
    assert_lists(&run.to_json()["notes"], "duplicate", "more than once in a read");
}

#[testkit::needs("bash")]
#[test]
fn every_init_has_message_id_one() {
    let run = passes("echo", 3, "echo.sh", shorten);
    let ids: Vec<Value> = saved_bodies(&run, "init").iter().map(|init| init["msg_id"].clone()).collect();
    assert_eq!(ids, [1, 1, 1]);
    assert!(run.report.to_results_edn().contains(":workload {:valid? true}"));
}

#[testkit::needs("python3")]
#[test]
fn a_counter_without_a_final_read_is_undecided() {
    let partition = |plan: &mut RunConfig| plan.faults = vec![FaultKind::Partition];
    let run = short_run("g-counter", 2, "alone.py no-reads", partition);
    let report = run.to_json();
    assert_ne!(run.report.overall_verdict(), OverallVerdict::GuaranteesHeld, "{report}");
    assert!(report["claims"].as_array().unwrap().iter().all(|claim| claim["holds"].is_null()), "{report}");
    // The history names its guarantee even though its first event is a fault.
    let saved =
        read_history_from_bytes("history.edn", run.history.as_bytes(), &HistoryReadOptions::default())
            .unwrap();
    assert_eq!(saved.asked, [Guarantee::Convergent]);
}

#[testkit::needs("python3")]
#[test]
fn a_faulty_init_ok_is_diagnosed() {
    std::thread::scope(|scope| {
        for (mistake, kind, advice) in [
            ("no-reply-id", "answer", "without \"in_reply_to\": 1"),
            ("no-newline", "noise", "without a newline"),
            ("no-flush", "hang", "Flush standard output"),
        ] {
            scope.spawn(move || {
                let run = short_run("echo", 1, &format!("bad.py {mistake}"), |_| {});
                assert_lists(&failure_report(&run)["findings"], kind, advice);
            });
        }
    });
}

#[testkit::needs("python3")]
#[test]
fn a_long_log_keeps_both_ends_and_marks_the_gap() {
    let run = passes("echo", 1, "bad.py chatty", shorten);
    assert_lists(&run.to_json()["notes"], "log", "missing from the middle of its log");
    let lines: Vec<&str> = run.said[0].1.iter().map(|(_, line)| line.as_str()).collect();
    assert!(lines[0].starts_with("0 x") && lines[lines.len() - 1].starts_with("1999 x"));
    assert!(lines.contains(&format!("[Potholes omitted {} lines here]", 2_001 - lines.len()).as_str()));
}

#[testkit::needs("python3")]
#[test]
fn omitted_messages_and_a_missed_rate_are_noted() {
    let run = short_run("echo", 1, "alone.py slow", |plan| (plan.rate, plan.limits.messages) = (300.0, 2));
    let notes = &run.to_json()["notes"];
    assert_lists(notes, "rate", "requests per second instead of 300");
    assert_lists(notes, "log", "the saved run has 2 of the");
}

#[testkit::needs("python3")]
#[test]
fn models_without_a_guarantee_are_checked() {
    for (mistake, model, holds) in
        [("right", Model::CursorStability, true), ("stale", Model::StrongSnapshotIsolation, false)]
    {
        let weakest = |plan: &mut RunConfig| plan.levels = vec![Guarantee::ReadUncommitted];
        let mut run = short_run("txn-list-append", 1, &format!("alone.py {mistake}"), weakest);
        run.check_models_lacking_equivalent_guarantee(&[model], &AtomicBool::new(false));
        let report = run.to_json();
        assert!(
            report["models"][0]["model"] == model.name() && report["models"][0]["holds"] == holds,
            "{report}"
        );
        assert_eq!(report["findings"][0]["kind"] == "model", !holds, "{report}");
    }
}

#[testkit::needs("bash")]
#[test]
fn a_violation_line_fails_the_run_under_its_name() {
    let run = short_run("echo", 1, "echo.sh", |plan| {
        let script = "echo 'violation One vote: n0 voted twice' >&2; exec \"$0\"";
        plan.arguments =
            vec!["-c".into(), script.into(), std::mem::replace(&mut plan.program, "bash".into()).into()];
    });
    assert_lists(&failure_report(&run)["findings"], "violation", "a violation of One vote");
    assert_eq!(run.report.findings[0].line.as_deref(), Some("n0 voted twice"));
}
