//! `potholes break`.

use super::*;

#[test]
fn a_violation_is_found_shrunk_and_replayable() {
    let folder = Folder::new();
    let (lab, pothole, length) = testkit::pick_by_test_depth(
        ("chain", "ack_before_replication=on", "1s"),
        ("raft", "unconfirmed_reads=on", "30s"),
    );
    // The budget is long enough that a busy machine cannot cut the search short.
    let words =
        ["break", lab, "--guarantee", "linearizable", "--set", pothole, "--for", length, "--budget", "1h"];
    let save = folder.file("small.potholes");
    let (code, found) = json(&[&words[..], &["--json", "--save", &save]].concat());
    assert_eq!(
        (code, &found["schema"], &found["guarantee"]),
        (EXIT_VIOLATION, &2.into(), &"linearizable".into())
    );
    let small = &found["found"];
    assert_eq!(small["broken"], "linearizable");
    let (before, after) =
        (small["commands_before"].as_u64().unwrap(), small["commands"].as_array().unwrap().len());
    assert!(after <= 8 && before as usize >= after, "{before} commands, shrunk to {after}");
    assert!(small["blame"].as_str().unwrap().contains("pothole"), "{small}");
    crate::stories::assert_replay_exports(&small["story"], &save);
    let replay = shell(small["replay"].as_str().unwrap());
    let replay: Vec<&str> = replay.iter().skip(1).map(String::as_str).collect();
    for again in [replay, vec!["replay", &save], vec!["replay", small["link"].as_str().unwrap()]] {
        let said = say(&again);
        assert_eq!(said.code, EXIT_VIOLATION, "{again:?}: {}{}", said.out, said.err);
    }
}

#[test]
fn a_pass_says_what_it_covered() {
    let folder = Folder::new();
    let code = folder.file("echo.rhai");
    std::fs::write(&code, "fn request(r) { reply(r, #{ echo: r.echo }); }\nfn unused() { log(1); }").unwrap();
    let words = ["break", "yours", "-w", "echo", "--for", "3s", "--budget", "5k", "--code", &code];
    let coverage = &json(&[&words[..], &["--json"]].concat()).1["coverage"];
    assert_eq!(coverage["never_ran"], serde_json::json!([{ "first_line": 2, "last_line": 2 }]));
    assert!(coverage["faults"].as_array().unwrap().contains(&"crash".into()), "{coverage}");
    assert!(say(&words).out.contains("Line 2 never ran"));
}

#[test]
fn a_program_of_several_files_is_run_reproduced_and_protected() {
    let folder = Folder::new();
    let [main, helper, saved] = ["main.py", "helper.py", "run.potholes"].map(|name| folder.file(name));
    let node = "import helper\nclass Node:\n    def request(self, r): helper.respond(r)\n";
    std::fs::write(&main, node).unwrap();
    std::fs::write(&helper, "def respond(r):\n    reply(r, {'echo': r['typo']})\n").unwrap();
    let words = ["break", "yours", "-w", "echo", "--for", "2s", "--budget", "5k", "--code", &main];
    let (code, found) = json(&[&words[..], &["--json", "--save", &saved]].concat());
    assert!(code == EXIT_VIOLATION && found.to_string().contains("line 2 of helper.py"), "{found}");

    let refused = say(&[&words[..], &["--save", &helper]].concat());
    assert!(
        refused.code == EXIT_INVALID_REQUEST && refused.err.contains("will not overwrite"),
        "{}",
        refused.err
    );

    std::fs::write(&helper, "\n\ndef respond(r)\n").unwrap();
    assert!(say(&words).err.contains("helper.py: line 3: SyntaxError"), "{}", say(&words).err);
    assert!(say(&["replay", &saved]).out.contains("KeyError"), "a saved run has its own copy of every file");
}

#[test]
fn the_result_is_reported_even_if_saving_fails() {
    let folder = Folder::new();
    let save = folder.file("no such folder/small.potholes");
    let code = folder.file("broken.rhai");
    std::fs::write(&code, "fn start() { throw \"broken\"; } fn request(r) {}").unwrap();
    let (lab, options) = testkit::pick_by_test_depth(
        ("yours", vec!["-w", "echo", "--set", "nodes=1", "--for", "10ms", "--code", &code]),
        ("raft", vec!["--set", "ack_before_majority=on", "--for", "4s"]),
    );
    let said = say(&[vec!["break", lab, "--save", &save], options].concat());
    assert_eq!(said.code, EXIT_INVALID_REQUEST);
    assert!(said.out.contains(&format!("Replay:  potholes run {lab}")), "{}", said.out);
    assert!(said.err.contains("no such folder"), "{}", said.err);
}

#[test]
fn edits_to_a_saved_failure_are_detected() {
    let folder = Folder::new();
    let save = folder.file("small.run");
    let (_, text) = &*FOUND;
    std::fs::write(&save, text).unwrap();
    assert_eq!(say(&["replay", &save]).err, "");
    let put = text.lines().find(|line| line.contains(" put ")).expect("the failure needs a write").to_owned();
    std::fs::write(&save, text.replace(&put, &format!("{put}x"))).unwrap();
    let said = say(&["replay", &save]);
    assert!(said.err.contains("changed since it was saved"), "{}", said.err);
}

#[test]
fn a_search_without_attempts_is_undecided() {
    let said = say(&["break", "raft", "--budget", "0s"]);
    assert_eq!(said.code, EXIT_INCONCLUSIVE, "{}", said.out);
    assert!(said.out.contains("before it could try any runs"), "{}", said.out);
}

#[test]
fn a_search_without_a_violation_reports_its_effort() {
    let said = say(&["break", "raft", "--budget", "1s"]);
    assert_eq!((said.code, said.err.as_str()), (EXIT_OK, ""));
    assert_eq!(json(&["break", "raft", "--budget", "0s", "--json"]).1["guarantee"], "any promise");
    assert!(said.out.starts_with("No violation was found.\nThe search tried "), "{}", said.out);
    for (words, told) in [
        (
            &["break", "raft", "--guarantee", "serializable"][..],
            "has no guarantee called “serializable”. Choose one of linearizable",
        ),
        (&["break", "raft", "--budget", "soon"], "--budget: “soon” is not a valid duration"),
        (&["break", "raft", "--budget", "-1s"], "--budget: “-1s” is not a valid duration"),
        (&["run", "raft", "--seed", "-1"], "invalid value '-1' for '--seed <N>'"),
        (&["replay", "nosuch.txt"], "the file “nosuch.txt” does not exist"),
        (&["break", "rift"], "rift"),
    ] {
        let said = say(words);
        assert_eq!((said.code, said.out.as_str()), (EXIT_INVALID_REQUEST, ""), "{words:?}");
        assert!(said.err.contains(told), "{}", said.err);
    }
}

#[test]
fn a_guarantee_that_the_settings_do_not_offer_is_not_said_to_hold() {
    let search = |acks| say(&["break", "log", "--set", acks, "--guarantee", "durability", "--budget", "10k"]);
    let (withdrawn, offered) = (search("acks=1"), search("acks=all"));

    assert_eq!((withdrawn.code, offered.code), (3, 0));
    assert!(withdrawn.out.contains("These settings do not offer Durability"));
    assert!(offered.out.starts_with("No violation of Durability"));
}

#[test]
fn a_requirement_that_cannot_be_checked_is_undecided_in_every_command() {
    let program = concat!(env!("CARGO_MANIFEST_DIR"), "/../protocols/programs/yours/src/programs/proxy.rhai");
    let options = [
        "yours",
        "-w",
        "lin-kv",
        "--code",
        program,
        "--set",
        "nodes=2",
        "--set",
        "majority_progress=on",
        "--for",
        "1s",
    ];

    for command in [&["run"][..], &["sweep", "--seeds", "0..1"], &["break", "--budget", "1k"]] {
        let said = say(&[&command[..1], &options, &command[1..]].concat());
        assert_eq!(said.code, 3, "{}{}", said.out, said.err);
        assert!(said.out.contains("fewer than 3 nodes have no majority"), "{}", said.out);
    }
}

#[test]
fn a_search_without_requests_is_undecided() {
    let said = say(&["break", "chain", "--set", "load=off", "--for", "1s", "--budget", "5k"]);
    assert!(said.code == 3 && said.out.starts_with("Undecided: no client sent a request"), "{}", said.out);
}

#[test]
fn a_request_to_a_missing_node_is_refused() {
    let said = say(&["break", "raft", "--at", "1s put c1 x=1 to n9"]);
    assert!(
        said.code == 2 && said.err.contains("there is no node n9 (this run has n1 to n5)"),
        "{}",
        said.err
    );
}

#[test]
fn an_anomaly_that_the_settings_allow_is_listed_but_is_no_violation() {
    let (code, report) =
        json(&["break", "percolator", "--set", "isolation=snapshot", "--budget", "1k", "--json"]);
    let anomaly = &report["allowed"]["anomalies"][0];
    assert_eq!((code, &anomaly["fix"]), (EXIT_OK, &"isolation=serializable".into()), "{report}");

    let replayed = say(&["replay", anomaly["link"].as_str().unwrap()]);
    assert!(replayed.out.contains(anomaly["anomaly"].as_str().unwrap()), "{}", replayed.out);
}
