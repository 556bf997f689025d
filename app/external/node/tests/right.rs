//! Correct programs, which must pass.

use std::sync::atomic::AtomicBool;
use std::time::Duration;

use check::check::{HistoryCheck, HistoryCheckOptions};
use check::names::Guarantee;
use check::read::{HistoryReadOptions, read_history_from_bytes};
use node::{
    FaultKind, LatencyDistribution, LatencyDistributionKind, MessageTracingOptions, RunConfig,
    RunProgressEvent, run_cluster,
};
use workload::Workload;

use super::passes;

#[testkit::needs("python3")]
#[test]
fn one_node_can_do_everything() {
    std::thread::scope(|all| {
        for workload in Workload::ALL.iter().copied() {
            all.spawn(move || {
                let words = match workload {
                    Workload::Broadcast => "alone.py broadcast",
                    Workload::GSet => "alone.py set",
                    _ => "alone.py",
                };
                passes(workload.name(), 1, words, |_| {});
            });
        }
    });
}

#[testkit::needs("python3")]
#[test]
fn a_register_that_nobody_wrote_may_be_read_as_zero() {
    let ran = passes("txn-rw-register", 1, "alone.py zero", |_| {});
    assert!(ran.report.notes[0].sentence.starts_with("returned 0, which no client writes"));
    assert!(!ran.history.contains("[:r 0 0]"), "{}", ran.history);
}

#[testkit::needs("bash")]
#[test]
fn an_echo_in_bash() {
    passes("echo", 2, "echo.sh", |_| {});
}

#[testkit::needs("cc")]
#[test]
fn an_echo_in_c() {
    passes("echo", 2, "echo.c", |_| {});
}

#[testkit::needs("python3")]
#[test]
fn a_slow_starting_node_receives_init_first() {
    passes("echo", 3, "early.py", |_| {});
}

#[testkit::needs("bash")]
#[test]
fn messages_can_be_overheard() {
    let (program, _) = super::program("echo.sh");
    let mut plan = RunConfig::new(Workload::Echo, program).with_node_count(1);
    (plan.rate, plan.time) = (100.0, Duration::from_millis(300));
    plan.overhears = MessageTracingOptions { sent: true, received: true };
    let (mut sent, mut received) = (Vec::new(), Vec::new());
    let mut tell = |sign: RunProgressEvent<'_>| {
        if let RunProgressEvent::Message { sent: is_sent, line, .. } = sign {
            let message: serde_json::Value = serde_json::from_str(line).unwrap();
            if is_sent { &mut sent } else { &mut received }.push(message);
        }
    };
    let ran = run_cluster(&plan, &AtomicBool::new(false), &mut tell).unwrap();
    assert!(sent.len() as u64 == ran.report.messages.all.sent && sent.len() > 10, "{}", sent.len());
    assert_eq!(sent, received, "nothing was lost, and one comes after another");
    assert_eq!(sent[0]["body"]["type"], "init");
}

#[testkit::needs("perl")]
#[test]
fn unique_ids_in_perl_under_partitions() {
    passes("unique-ids", 3, "ids.pl", |plan| {
        (plan.faults, plan.interval) = (vec![FaultKind::Partition], Duration::from_millis(400));
        plan.availability = Some("total".parse().unwrap());
    });
}

#[testkit::needs("python3")]
#[test]
fn a_broadcast_in_python_under_partitions_latency_and_loss() {
    let ran = passes("broadcast", 5, "broadcast.py", |plan| {
        (plan.faults, plan.interval) = (vec![FaultKind::Partition], Duration::from_millis(400));
        plan.latency = LatencyDistribution {
            mean: Duration::from_millis(10),
            spread: LatencyDistributionKind::Exponential,
        };
        (plan.loss, plan.rate) = (0.1, 60.0);
    });
    let elements = ran.report.elements.unwrap();
    assert!(elements.stable > 10 && elements.lost == 0, "{elements:?}");
    assert!(elements.stable_latency_ms.unwrap().max >= 10.0, "it takes time to tell all: {elements:?}");
    assert!(ran.report.messages.servers.sent > 100, "{:?}", ran.report.messages);
    // The file contains the requests, faults and messages.
    let mut file = Vec::new();
    ran.write_run_as_json_lines(&mut file).unwrap();
    let read = read_history_from_bytes("run.jsonl", &file, &HistoryReadOptions::default()).unwrap();
    assert_eq!((read.model.name(), read.guessed), ("set", false));
    assert!(read.marks.iter().any(|mark| &*mark.name == "start-partition"));
    assert!(read.messages.iter().any(|one| &*one.name == "gossip" && one.lost.as_deref() == Some("cut")));
    assert!(read.messages.iter().any(|one| one.lost.as_deref() == Some("lost")));
}

#[testkit::needs("node")]
#[test]
fn a_store_in_javascript_over_a_service() {
    let ran = passes("lin-kv", 3, "kv.js", |plan| plan.latency.mean = Duration::from_millis(2));
    let read = &ran.report.functions["read"];
    assert!(read.latency_ms.unwrap().min >= 4.0, "there and back: {read:?}");
    // The history is self-describing, so importing it needs no options.
    let read = read_history_from_bytes("history.edn", ran.history.as_bytes(), &HistoryReadOptions::default())
        .unwrap();
    assert_eq!(
        read.subject.len(),
        ran.report.operations.ok + ran.report.operations.failed + ran.report.operations.unknown
    );
}

#[testkit::needs("python3")]
#[test]
fn a_store_that_one_node_keeps_for_all() {
    passes("lin-kv", 3, "leader.py", |_| {});
}

#[test]
fn a_counter_in_rust_over_a_service_that_is_behind() {
    passes("g-counter", 3, "counter", |_| {});
}

#[testkit::needs("node")]
#[test]
fn nodes_that_are_killed_come_back() {
    let ran = passes("lin-kv", 3, "kv.js", |plan| {
        (plan.faults, plan.interval) = (vec![FaultKind::Kill], Duration::from_millis(300));
        plan.limits.answer = Some(Duration::from_millis(300));
    });
    assert!(ran.history.contains(":f :kill") && ran.history.contains(":f :start"), "{}", ran.history);
    assert!(ran.report.findings.is_empty());
}

#[testkit::needs("python3")]
#[test]
fn the_saved_files_of_a_counter_get_the_verdict_of_its_run() {
    let ran = passes("pn-counter", 1, "alone.py", |_| {});
    for name in ["run", "history.edn", "history.json", "history.jsonl"] {
        let mut file = Vec::new();
        if name == "run" {
            ran.write_run_as_json_lines(&mut file)
        } else {
            ran.write_history(name, &mut file)
        }
        .unwrap();
        let imported = read_history_from_bytes(name, &file, &HistoryReadOptions::default()).unwrap();
        assert_eq!(imported.asked, [Guarantee::Convergent], "{name}");
        let request =
            HistoryCheckOptions { guarantees: imported.asked.clone(), ..HistoryCheckOptions::default() };
        let mut checking = HistoryCheck::new(imported, &request).unwrap();
        while !checking.advance(10_000) {}
        assert_eq!(checking.guarantee_results()[0].holds, Some(true), "{name}");
    }
}
