//! Runs programs in several languages as nodes, in real time. Correct programs must pass, and faulty ones must be diagnosed.
//! Each test takes a second or two, mostly waiting.
#![allow(clippy::unwrap_used)]

mod maelstrom;
mod right;
mod wrong;

use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::atomic::AtomicBool;
use std::sync::{Condvar, Mutex};
use std::time::Duration;

use node::{FinishedRun, OverallVerdict, RunConfig, run_cluster};
use workload::Workload;

/// Resolves a program in `tests/programs` and its arguments.
fn program(words: &str) -> (PathBuf, Vec<String>) {
    let mut words = words.split(' ').map(str::to_owned);
    let name = words.next().unwrap();
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/programs").join(&name);
    let program = match path.extension().and_then(|ending| ending.to_str()) {
        Some("c") => {
            let built = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("{name}.run"));
            assert!(Command::new("cc").arg("-o").arg(&built).arg(&path).status().unwrap().success());
            built
        }
        Some(_) => path,
        // A Rust program, built as an example.
        None => example(&name),
    };
    (program, words.collect())
}

/// Returns the path of an example that `cargo test` has built. With a separate build directory, it stays in the target directory.
fn example(name: &str) -> PathBuf {
    let tests = std::env::current_exe().unwrap();
    // The tests are in `PROFILE/build/PACKAGE/HASH/out`.
    let mut profile = tests.ancestors().nth(5).unwrap().to_owned();
    if std::env::var_os("CARGO_BUILD_BUILD_DIR").is_some() {
        let root = PathBuf::from(concat!(env!("CARGO_MANIFEST_DIR"), "/../../.."));
        let target = std::env::var_os("CARGO_TARGET_DIR").unwrap_or_else(|| "target".into());
        profile = root.join(target).join(profile.file_name().unwrap());
    }
    profile.join("examples").join(name)
}

/// The maximum number of concurrent runs, so that CPU contention does not cause timeouts.
const MAX_CONCURRENT_RUNS: usize = 10;

/// A permit for one run, released when dropped.
struct RunPermit;

static RUNS: (Mutex<usize>, Condvar) = (Mutex::new(0), Condvar::new());

impl RunPermit {
    fn wait() -> Self {
        let runs = RUNS.0.lock().unwrap();
        *RUNS.1.wait_while(runs, |runs| *runs >= MAX_CONCURRENT_RUNS).unwrap() += 1;
        RunPermit
    }
}

impl Drop for RunPermit {
    fn drop(&mut self) {
        *RUNS.0.lock().unwrap() -= 1;
        RUNS.1.notify_one();
    }
}

/// Runs a program briefly at a high request rate.
fn ran(workload: &str, nodes: u16, words: &str, change: impl Fn(&mut RunConfig)) -> FinishedRun {
    let workload: Workload = workload.parse().unwrap();
    let (program, arguments) = program(words);
    let mut plan = RunConfig::new(workload, program).with_node_count(nodes);
    plan.arguments = arguments.into_iter().map(Into::into).collect();
    (plan.rate, plan.time, plan.rest) = (150.0, Duration::from_millis(1200), Duration::from_millis(600));
    plan.clients = 4;
    if workload == Workload::Kafka {
        // Only one operation in 64 assigns logs to a client.
        plan.rate = 1_000.0;
    }
    change(&mut plan);
    let _turn = RunPermit::wait();
    let ran = run_cluster(&plan, &AtomicBool::new(false), &mut |_| {})
        .unwrap_or_else(|bad| panic!("{words}: {bad}"));
    // Every result must be exportable.
    let mut file = Vec::new();
    ran.write_run_as_json_lines(&mut file).unwrap();
    assert!(file.starts_with(b"{\"potholes\":\"history\""));
    ran
}

/// Formats the report for an assertion message.
fn told(ran: &FinishedRun) -> String {
    serde_json::to_string_pretty(&ran.report).unwrap()
}

/// Asserts that a program passes a workload.
fn passes(workload: &str, nodes: u16, words: &str, change: impl Fn(&mut RunConfig)) -> FinishedRun {
    let ran = ran(workload, nodes, words, change);
    assert_eq!(ran.report.overall_verdict(), OverallVerdict::GuaranteesHeld, "{words}: {}", told(&ran));
    assert!(ran.report.operations.ok > 20, "{words}: {}", told(&ran));
    ran
}
