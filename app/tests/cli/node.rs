//! `potholes node`, from the command line to its output files. The behaviour of node programs is tested in `app/external/node`.

#![cfg(unix)]

use std::collections::BTreeMap;
use std::process::Command;

use potholes::cli::{EXIT_INVALID_REQUEST, EXIT_OK, EXIT_VIOLATION};
use serde_json::Value;

use crate::support::{Folder, say_if};

/// Runs a command line in which `{programs}` stands for the test programs' folder.
fn said(line: &str) -> (u8, String, String) {
    let programs = concat!(env!("CARGO_MANIFEST_DIR"), "/external/node/tests/programs");
    let words: Vec<String> = line.split(' ').map(|word| word.replace("{programs}", programs)).collect();
    let said = say_if(&words.iter().map(String::as_str).collect::<Vec<_>>(), false);
    (said.code, said.out, said.err)
}

#[testkit::needs("bash")]
#[test]
fn maelstrom_command_lines_are_accepted() {
    let folder = Folder::new();
    let store = folder.file("store");
    let line = format!(
        "node test -w echo --bin {{programs}}/echo.sh --node-count 2 --time-limit 1 --rate 50 --log-stderr --json --store {store}"
    );
    let (code, out, err) = said(&line);
    let report: Value = serde_json::from_str(&out).unwrap();
    assert_eq!(code, EXIT_OK, "{report}");
    assert!(err.contains("s  n1  I am n1"), "{err}");
    for name in ["workload", "nodes", "seconds", "operations", "functions", "claims", "findings", "messages"]
    {
        assert!(!report[name].is_null(), "{name}");
    }
    assert_eq!((&report["schema"], &report["workload"]), (&Value::from(2), &Value::from("echo")));
    let read = |name: &str| std::fs::read_to_string(format!("{store}/{name}")).unwrap();
    assert!(read("history.edn").starts_with("{:index 0, :time "));
    assert!(read("run.jsonl").contains(r#"{"message":"echo_ok","from":"n"#));
    assert!(read("node-logs/n0.log").ends_with("I am n0\n"));
    let results = read("results.edn");
    assert!(results.contains(" :ok-count ") && results.ends_with(" :valid? true}\n"), "{results}");
    assert_eq!(serde_json::from_str::<Value>(&read("results.json")).unwrap(), report);
    let picture = folder.file("run.png");
    let said = say_if(&["picture", "--open", &format!("{store}/run.jsonl"), "-o", &picture], false);
    assert_eq!(said.code, EXIT_OK, "{}", said.err);
    assert!(std::fs::read(picture).unwrap().len() > 10_000);
}

/// Runs `potholes node --json` on the test program `alone.py` in `folder`, and returns the exit code and the report.
fn run_in_folder(folder: &Folder, options: &str) -> (Option<i32>, Value) {
    let program = concat!(env!("CARGO_MANIFEST_DIR"), "/external/node/tests/programs/alone.py");
    let output = Command::new(env!("CARGO_BIN_EXE_potholes"))
        .args([
            "node",
            "--json",
            "--bin",
            program,
            "--node-count",
            "1",
            "--time-limit",
            "0.4",
            "--rate",
            "500",
        ])
        .args(options.split(' '))
        .current_dir(&folder.0)
        .output()
        .unwrap();
    (output.status.code(), serde_json::from_slice(&output.stdout).unwrap())
}

#[testkit::needs("python3")]
#[test]
fn repeated_tests_are_stored_and_stop_at_the_first_failure() {
    let folder = Folder::new();
    let (code, report) =
        run_in_folder(&folder, "-w txn-list-append --consistency-models PL-CS --test-count 2 --seed 7");
    assert!(code == Some(0) && report["tests_run"] == 2 && report["seed"] == 8, "{report}");
    assert_eq!(report["models"][0]["model"], "cursor-stability");
    let runs = std::fs::read_dir(folder.file("store/txn-list-append")).unwrap();
    assert_eq!(runs.count(), 3, "two runs and the link to the latest");
    let (code, report) = run_in_folder(&folder, "-w lin-kv --test-count 3 --seed 20 -- reject-writes");
    assert!(code == Some(1) && report["tests_run"] == 1, "{report}");
    let latest = std::fs::read(folder.file("store/latest/results.json")).unwrap();
    assert_eq!(serde_json::from_slice::<Value>(&latest).unwrap()["seed"], 20);
    run_in_folder(&folder, "-w echo --no-store");
    assert!(!folder.0.join("store/echo").exists());
}

/// Counts the records of each phase in a Perfetto trace.
fn phases(trace: &Value) -> BTreeMap<&str, usize> {
    let mut phases = BTreeMap::new();
    for record in trace["traceEvents"].as_array().unwrap() {
        *phases.entry(record["ph"].as_str().unwrap()).or_default() += 1;
    }
    phases
}

#[testkit::needs("python3")]
#[test]
fn a_run_can_be_shown_by_other_viewers() {
    let folder = Folder::new();
    let (log, trace) = (folder.file("run.shiviz"), folder.file("run.perfetto.json"));
    let line = format!(
        "node -w broadcast --bin {{programs}}/broadcast.py --node-count 3 --time-limit 1 --rest 0.3 --rate 20 \
         --nemesis partition --nemesis-interval 0.4 --no-store --export {log} --export {trace}"
    );
    let (code, out, err) = said(&line);
    assert_eq!(code, EXIT_OK, "{out}{err}");
    // Each host numbers its own events consecutively from 1, and no vector clock entry exceeds that host's event count.
    let log = std::fs::read_to_string(log).unwrap();
    let mut counts: BTreeMap<String, u64> = BTreeMap::new();
    let events: Vec<&str> = log.lines().skip(2).collect();
    for pair in events.chunks(2) {
        let (host, clock) = pair[1].split_once(' ').unwrap();
        let clock: BTreeMap<String, u64> = serde_json::from_str(clock).unwrap();
        *counts.entry(host.to_owned()).or_default() += 1;
        assert!(pair[0].contains(" → ") || pair[0].contains(" ← "), "{pair:?}");
        assert_eq!(clock[host], counts[host], "{pair:?}");
        assert!(clock.iter().all(|(other, count)| counts.get(other) >= Some(count)), "{pair:?}");
    }
    assert!(counts["n0"] > 20 && counts.contains_key("c0"), "{counts:?}");
    let trace: Value = serde_json::from_str(&std::fs::read_to_string(trace).unwrap()).unwrap();
    let phases = phases(&trace);
    assert!(phases["X"] == phases["s"] + phases["f"] && phases["f"] > 50, "{phases:?}");
    assert!(phases["b"] == phases["e"] && phases["b"] > 10 && phases["i"] > 0, "{phases:?}");
}

#[test]
fn unsupported_maelstrom_options_suggest_an_alternative() {
    let refused = |line: &str| {
        let said = say_if(&line.split('_').collect::<Vec<_>>(), false);
        assert_eq!(said.code, EXIT_INVALID_REQUEST, "{line}");
        said.err
    };
    assert!(refused("node_--bin_x_--no-ssh").contains("SSH is not used"));
    assert!(refused("node_serve").contains("To open a saved run, use `potholes FILE`"));
    assert!(refused("node_--bin_x_--consistency-models_strict").contains("expected one of read-uncommitted"));
    assert!(refused("node_--bin_x_--export_run.svg").contains("as .shiviz or .perfetto.json"));
    assert!(refused("node_--bin_x_--save_nowhere/run.jsonl").contains("the folder nowhere does not exist"));
    // Dashes as pasted from a web page are treated as option prefixes.
    let dashed = refused("node_–-bin_./nowhere_—time-limit_1");
    assert!(dashed.contains("cannot find the program ./nowhere"), "{dashed}");
}

#[testkit::needs("python3")]
#[test]
fn a_faulty_program_is_reported_and_a_missing_one_rejected() {
    let line = "node -w echo --bin {programs}/bad.py --node-count 1 --time-limit 1 --no-store -- noise";
    let (code, out, _) = said(line);
    assert_eq!(code, EXIT_VIOLATION, "{out}");
    assert!(
        out.starts_with("Failed: n0 wrote invalid output.\n") && out.contains("got Please echo"),
        "{out}"
    );
    assert!(out.contains("n0 wrote a line to standard output that is not valid JSON"), "{out}");
    let (code, out, err) = said("node --bin ./nowhere");
    assert_eq!((code, out.as_str()), (EXIT_INVALID_REQUEST, ""));
    assert!(err.contains("cannot find the program ./nowhere"), "{err}");
}

#[testkit::needs("python3")]
#[test]
fn invariants_that_cpython_ignores_leave_a_run_undecided() {
    let folder = Folder::new();
    let (module, program) = (folder.file("potholes.py"), folder.file("main.py"));
    let source = "class Node:\n    def request(self, r):\n        reply(r, {'echo': r['echo']})\n\n\
                  @invariant\ndef never(cluster):\n    return False\n";
    std::fs::write(&module, yours::PYTHON_MODULE).unwrap();
    std::fs::write(&program, source).unwrap();

    let options = "-w echo --bin python3 --node-count 1 --time-limit 0.4 --rest 0 --no-store";
    let (code, out, err) = said(&format!("node {options} -- {module} {program}"));
    assert_eq!(code, 3, "{out}{err}");
    assert!(out.contains("CPython cannot check"), "{out}");
}
