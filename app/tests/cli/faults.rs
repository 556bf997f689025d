//! Faults that overlap or change in mid-run, and requests that meet them.

use super::*;

/// Runs `potholes run` with these options and timed commands, and returns the exit code and the report.
fn run(options: &str, commands: &[&str]) -> (u8, Value) {
    let mut words = vec!["run", "--json"];
    words.extend(options.split(' '));
    words.extend(commands.iter().flat_map(|command| ["--at", command]));
    json(&words)
}

#[test]
fn ending_one_fault_neither_ends_nor_extends_another() {
    const RAFT: &str = "raft --set nodes=3 --set load=off --for 12s";
    const ALONE: &str = "raft --set nodes=1 --set load=off --for 10s";
    for (options, faults, successes) in [
        (RAFT, &["1s partition n1 | n2 | n3 for 2s", "2s heal n1 n2", "4s crash n1"][..], 1),
        (ALONE, &["1s link c1-n1 loss 100%", "2s link c1-n1 delay 5ms for 1s"], 0),
        (ALONE, &["1s link c1-n1 loss 100% for 2s", "2s link c1-n1 delay 5ms"], 1),
        (ALONE, &["1s disk n1 full", "2s disk n1 slow 2x for 1s"], 0),
        (ALONE, &["1s partition c1 | n1 for 1s", "1.5s partition c1 | n1"], 0),
        (ALONE, &["1s partition c1 | n1", "2s reconnect n1 | c1"], 1),
        (ALONE, &["1s pause n1", "2s pause n1 for 1s"], 0),
    ] {
        let (_, report) = run(options, &[faults, &["5s put c1 list=a"]].concat());
        assert_eq!(report["operations"]["ok"], successes, "{faults:?}");
    }
}

#[test]
fn a_wall_clock_set_back_before_the_start_keeps_running() {
    let options = "dynamo --set nodes=3 --set quorum=strict --set conflicts=cassandra --set coordinator=contacted \
                   --set load=off --for 8s";
    let code = |first: &str, second: &str| {
        let steps = [&format!("0.5s clock n2 step {first}"), &format!("0.5s clock n1 step {second}")];
        let requests = ["1s put c2 k=old to n2", "2s put c1 k=new to n1", "3s get c3 k to n3"];
        run(options, &[steps.map(String::as_str).as_slice(), &requests].concat()).0
    };
    assert_eq!([code("-60s", "-30s"), code("-30s", "-60s")], [EXIT_OK, EXIT_VIOLATION]);
}

#[test]
fn a_request_to_a_named_node_is_retried() {
    for (lab, request) in [("raft", "put c1 list=a"), ("dynamo", "put c1 list=a"), ("pbft", "put c1 list=a")]
    {
        let request = format!("1.5s {request} to n3");
        let commands = ["1s partition c1", &request, "1.6s heal"];
        let (_, report) = run(&format!("{lab} --set load=off --for 12s"), &commands);
        assert_eq!(report["operations"]["ok"], 1, "{lab}");
    }
}

#[test]
fn pbft_recovers_when_its_quorums_grow_after_a_view_change() {
    let commands = ["1s crash @primary", "3s set three_f=off", "5s heal"];
    let (code, report) = run("pbft --set three_f=on --for 20s", &commands);
    assert_eq!(code, EXIT_OK, "{report}");
}

#[test]
fn a_request_of_another_workload_is_refused() {
    let said = say(&["run", "yours", "-w", "txn-list-append", "--for", "3s", "--at", "1s write c1 1 2"]);
    assert!(said.code == EXIT_INVALID_REQUEST && said.err.contains("txn-list-append"), "{}", said.err);
}

#[test]
fn a_pothole_that_changes_the_design_is_refused_in_mid_run() {
    for (lab, pothole) in
        [("sharding", "modulo_placement"), ("pbft", "weak_reads"), ("blocks", "sign_before_fsync")]
    {
        for (time, refusals) in [("0s", 0), ("1s", 1)] {
            let (_, report) = run(&format!("{lab} --for 2s"), &[&format!("{time} set {pothole}=on")]);
            assert_eq!(report["nothing_to_do"].as_array().unwrap().len(), refusals, "{lab} at {time}");
        }
    }
}
