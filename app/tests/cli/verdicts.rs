//! Runs that once got a wrong verdict or none. Their commands and programs are in `scripts`.

use serde_json::Value;

use crate::support::{Folder, Said, say_if};

/// Runs `potholes run`. A word that starts with `@` names a file in `scripts`.
fn say(words: &str, more: &[&str]) -> Said {
    let in_scripts = |word: &str| match word.strip_prefix('@') {
        Some(name) => format!("{}/tests/scripts/{name}", env!("CARGO_MANIFEST_DIR")),
        None => word.to_owned(),
    };
    let words: Vec<String> = words.split_whitespace().map(in_scripts).collect();
    let words = ["run"].into_iter().chain(words.iter().map(String::as_str)).chain(more.iter().copied());
    say_if(&words.collect::<Vec<_>>(), false)
}

fn report(words: &str, commands: &[&str], code: u8) -> Value {
    let more: Vec<&str> = commands.iter().flat_map(|command| ["--at", command]).chain(["--json"]).collect();
    let said = say(words, &more);
    assert_eq!(said.code, code, "{words}: {}{}", said.out, said.err);
    serde_json::from_str(&said.out).unwrap()
}

const FIXED_RAFT: &str = "raft --set load=off --set latency_min=20ms --set latency_max=20ms --set nodes=3";

#[test]
fn a_late_reply_from_an_earlier_term_confirms_no_raft_read() {
    for script in ["@raft-late-refusal.txt", "@raft-late-snapshot-reply.txt --set snapshot_every=2"] {
        let report = report(&format!("{FIXED_RAFT} --for 5s --script {script}"), &[], 0);
        assert_eq!(report["nothing_to_do"], serde_json::json!([]), "the late reply is delivered");
    }
}

#[test]
fn an_acknowledgement_from_before_a_wipe_does_not_count_for_the_new_member() {
    let report = report(&format!("{FIXED_RAFT} --for 14s --script @raft-rejoin.txt"), &[], 0);
    assert_eq!((&report["operations"]["ok"], &report["nothing_to_do"]), (&3.into(), &serde_json::json!([])));
}

#[test]
fn a_late_refusal_from_an_earlier_coordinator_is_not_the_answer_to_a_transfer() {
    let folder = Folder::new();
    let history = folder.file("history.edn");
    say("2pc --set load=off --for 5s --script @2pc-late-refusal.txt --history", &[&history]);
    assert_eq!(say_if(&["check", &history, "--guarantee", "linearizable"], false).code, 0);
}

#[test]
fn a_built_in_program_ignores_a_duplicate_that_outlives_a_crash() {
    for script in ["@rhai-late-cas.txt -w lin-kv", "@rhai-torn-write.txt -w lin-kv", "@rhai-torn-add.txt"] {
        report(&format!("yours --set load=off --for 6s --script {script}"), &[], 0);
    }
}

#[test]
fn a_response_from_before_a_crash_renews_no_lease_and_sets_no_clock() {
    let index = "index --set requests=off --set index_servers=1 --set storage_servers=1 --for 9s";
    assert_eq!(report(&format!("{index} --script @index-late-answer.txt"), &[], 0)["operations"]["ok"], 0);
    let clocks = report("clocks --for 125s --script @clocks-late-poll.txt", &[], 0);
    assert_eq!(clocks["operations"]["failed"], 0);
}

#[test]
fn a_drop_ends_with_its_last_message() {
    let commands = ["1s add c1 5", "1.06s drop next 1 c4->n1 answer", "6s read c1"];
    let report = report("yours --code @blind-retry.py -w g-counter --set load=off --for 8s", &commands, 1);
    assert_eq!(report["story"]["at_ns"].as_u64().map(|at| at / 1_000_000_000), Some(6), "{report}");
}

#[test]
fn a_fault_can_name_a_response_by_its_type() {
    let words = "zookeeper-lock --code @retry-create.py --set load=off --for 12s";
    let report = report(words, &["0.9s drop next 1 n1->n2 create_ok", "1s enter c1"], 1);
    assert_eq!(report["notes"], Value::Null);
}

#[test]
fn an_abandoned_request_can_take_the_lock_after_a_restart() {
    let commands = [
        "200ms crash n3 keep 0",
        "3.6s fire c2 give-up",
        "3.682s fire c2 think",
        "3.682s fire c2 give-up",
        "3.683s fire c2 think",
        "3.7s restart n3",
    ];
    report("zookeeper-lock --set clients=2 --seed 12690 --for 8s", &commands, 0);
}

#[test]
fn an_abandoned_request_can_take_the_lock_while_its_client_waits_for_a_retry() {
    let commands = [
        "1s enter c2 to n3",
        "1.001s delay c2->n3 by 20ms",
        "1.002s fire c2 give-up",
        "1.003s enter c2 to n3",
        "1.01s crash n3",
        "1.03s restart n3",
        "1.5s enter c1 to n2",
    ];
    let words = "zookeeper-lock --set load=off --set latency_min=20ms --set latency_max=20ms --for 5s";
    assert_eq!(report(words, &commands, 0)["operations"]["ok"], 0, "c1 waits behind c2's znode");
}

#[test]
fn a_vote_that_is_first_sent_after_a_restart_conserves_money() {
    let commands = [
        "321.914584ms transfer c2 books→trips 10",
        "403ms duplicate n2→n5 prepare",
        "403ms delay n2→n5 prepare #2 by 616ms",
        "420ms pause n5",
        "1s crash n5 keep 0",
        "1s restart n5",
    ];
    assert_eq!(report("2pc --set load=off --seed 130667 --for 2s", &commands, 0)["operations"]["ok"], 1);
}

#[test]
fn a_broadcast_program_gets_the_topology_that_it_expects() {
    report("yours --code @topology.py -w broadcast --for 6s", &[], 0);
}

#[test]
fn a_lock_can_be_released_by_a_command() {
    let commands = ["100ms acquire c1", "500ms release c1", "1s acquire c2"];
    assert_eq!(report("yours -w lock --set load=off --for 2s", &commands, 0)["operations"]["ok"], 3);
}

#[test]
fn an_algorithms_own_progress_has_one_verdict_and_a_story() {
    let report = report("optimistic-concurrency --code @stuck-txn.py --for 20s", &[], 1);
    let claim = report["claims"].as_array().unwrap().iter().find(|claim| claim["guarantee"] == "progress");
    assert_eq!(
        (&claim.unwrap()["holds"], &report["story"]["guarantee"]),
        (&false.into(), &"progress".into())
    );
}

#[test]
fn a_guarantee_that_was_not_checked_is_listed_unless_it_is_another_workloads() {
    let is_listed =
        |said: &Said, id| said.out.lines().any(|line| line.contains("not checked") && line.contains(id));
    assert!(is_listed(&say("chord --set assumptions=off --for 1s", &[]), "correct-lookups"));
    let said = say("yours -w broadcast --for 1s --at", &["500ms crash n2"]);
    assert!(is_listed(&said, "Lost") || is_listed(&said, "lost"), "{}", said.out);
    assert!(!said.out.contains("exclusion") && !said.out.contains("ounter"), "{}", said.out);
}

#[test]
fn a_large_program_runs_and_its_output_is_shown() {
    let folder = Folder::new();
    let (program, log) = (folder.file("node.py"), folder.file("output.log"));
    let padding = "# A comment that makes the file large.\n".repeat(6_000);
    let code = "class Node:\n    def request(self, r):\n        print('asked')\n        reply(r, {'id': 'x' * 70000})\n";
    std::fs::write(&program, padding + code).unwrap();
    let said = say("yours -w unique-ids --for 250ms --code", &[&program, "--export", &log]);
    assert!(said.code == 0 && said.out.contains("Program output"), "{}", said.err);
    assert!(std::fs::read_to_string(log).unwrap().lines().all(|line| line.ends_with("\tasked")));
}

#[test]
fn a_program_that_prints_its_messages_gets_a_hint() {
    let folder = Folder::new();
    let code = "class Node:\n    def request(self, r):\n        print({'dest': r['src'], 'body': {}})\n";
    std::fs::write(folder.file("node.py"), code).unwrap();
    let said = say("yours -w echo --for 100ms --json --code", &[&folder.file("node.py")]);
    assert!(serde_json::from_str::<Value>(&said.out).unwrap()["notes"].to_string().contains("--bin"));
}

#[test]
fn a_violation_outside_the_fault_model_is_not_guaranteed_but_fails_the_run() {
    let mut args = vec!["run", "raft", "--set", "nodes=1", "--set", "load=off", "--for", "5s"];
    for command in ["1s put c1 list=milk", "2s crash n1", "2.1s disk n1 wipe", "2.2s restart n1", "4s get c1"]
    {
        args.extend(["--at", command]);
    }
    let said = say_if(&args, false);
    let (above, below) = said.out.split_once("Not guaranteed in this run").unwrap();
    assert!(!above.contains("  violated  ") && below.contains("  violated  "), "{}", said.out);
    assert!(above.lines().nth(1).unwrap().ends_with("(outside the fault model)"), "{above}");
    assert_eq!(said.code, 1);
    args.push("--json");
    let report: Value = serde_json::from_str(&say_if(&args, false).out).unwrap();
    let flags =
        ["holds", "promised", "affects_exit_code"].map(|key| report["claims"][0][key].as_bool().unwrap());
    assert_eq!(flags, [false, false, true]);
}
