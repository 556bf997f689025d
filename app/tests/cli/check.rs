//! `potholes check`, and the histories that runs write.

use super::*;

#[test]
fn transactions_are_judged_by_their_link_as_by_their_file() {
    let folder = Folder::new();
    let file = folder.file("history.jsonl");
    for (isolation, is_serializable) in [("isolation=serializable", true), ("isolation=snapshot", false)] {
        let both = ["--at", "1s take c1 ann 150", "--at", "1s take c2 bob 150"];
        let run = ["run", "percolator", "--for", "3s", "--set", "load=off", "--set", isolation];
        let ran = json(&[&run[..], &both, &["--history", &file, "--json"]].concat()).1;
        let verdicts = |history: &str| {
            let (said, judged) = json(&["check", history, "--json"]);
            assert_eq!(said, EXIT_OK, "{isolation} gives what it offers: {judged}");
            let claims = judged["claims"].as_array().unwrap().iter();
            let serializable = claims.clone().find(|claim| claim["guarantee"] == "serializable").unwrap();
            assert_eq!(serializable["holds"], is_serializable, "{isolation}");
            claims.map(|claim| (claim["guarantee"].clone(), claim["holds"].clone())).collect::<Vec<_>>()
        };
        assert_eq!(verdicts(&format!("#{}", ran["link"].as_str().unwrap())), verdicts(&file));
    }
}

#[test]
fn a_link_is_checked_against_its_labs_bounds() {
    let judged = |more: &[&str], guarantee: &str| {
        let ran = json(&[&["run", "derived", "--seed", "20", "--for", "10s", "--json"], more].concat()).1;
        say(&["check", &format!("#{}", ran["link"].as_str().unwrap()), "--guarantee", guarantee]).code
    };
    assert_ne!(judged(&[], "convergent"), EXIT_VIOLATION, "a copy may lag for a moment after the last write");
    assert_eq!(judged(&[], "bounded-staleness"), EXIT_OK);
    assert_eq!(
        judged(&["--set", "silence_is_fresh=on", "--at", "2s partition n3 | n1"], "bounded-staleness"),
        EXIT_VIOLATION
    );
}

#[test]
fn logs_under_keys_are_known_in_a_file_that_names_no_model() {
    let folder = Folder::new();
    for file in [folder.file("jobs.edn"), folder.file("jobs.json")] {
        say(&["run", "jobs", "--for", "3s", "--history", &file]);
        let (code, judged) = json(&["check", &file, "--json"]);
        assert_eq!((code, &judged["model"]), (EXIT_OK, &"log".into()), "{judged}");
    }
}

#[test]
fn a_history_is_lines_of_json_or_of_edn() {
    let folder = Folder::new();
    let (lines, edn, json) = (folder.file("h.jsonl"), folder.file("h.edn"), folder.file("h.json"));
    for file in [&lines, &edn, &json] {
        assert_eq!(say(&["run", "raft", "--for", "5s", "--history", file]).code, EXIT_OK);
        let said = say(&["check", file, "--model", "kv", "--guarantee", "linearizable", "--json"]);
        assert_eq!((said.code, said.err.as_str()), (EXIT_OK, ""));
    }
    let text = std::fs::read_to_string(&lines).unwrap();
    let mut steps: Vec<Value> = text.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    assert_eq!(steps.remove(0)["potholes"], "history");
    assert!(steps.len() > 5);
    for step in &steps {
        assert!(["invoke", "ok", "fail", "info"].contains(&step["type"].as_str().unwrap()), "{step}");
        assert!(step["process"].is_u64() && step["time"].is_u64() && step["f"].is_string(), "{step}");
    }
    let text = std::fs::read_to_string(&edn).unwrap();
    assert_eq!(text.lines().count(), steps.len());
    assert!(text.starts_with("{:index 0, :time ") && text.contains(", :type :invoke, "), "{text}");
}

#[test]
fn a_history_is_judged_by_what_was_asked_of_the_cluster() {
    let folder = Folder::new();
    let file = folder.file("late.jsonl");
    let events = r#"
{"type":"invoke","process":0,"f":"add","value":7}
{"type":"ok","process":0,"f":"add","value":7}
{"type":"invoke","process":1,"f":"read"}
{"type":"ok","process":1,"f":"read","value":[]}
{"type":"invoke","process":1,"f":"read"}
{"type":"ok","process":1,"f":"read","value":[7]}
"#;
    for (asked, code) in [("", EXIT_VIOLATION), (r#","asked":["no-lost-write"]"#, EXIT_OK)] {
        let text = format!(r#"{{"potholes":"history","version":1,"model":"set"{asked}}}{events}"#);
        std::fs::write(&file, text).unwrap();
        let said = say(&["check", &file]);
        assert_eq!(said.code, code, "{asked}: {}", said.out);
        assert_eq!(said.out.contains("not required for this history"), !asked.is_empty(), "{}", said.out);
        // A guarantee that is named explicitly is required.
        assert_eq!(say(&["check", &file, "--guarantee", "linearizable"]).code, EXIT_VIOLATION);
    }
}

#[test]
fn a_check_respects_its_memory_and_time_limits() {
    let folder = Folder::new();
    let (sets, lists) = (folder.file("sets.edn"), folder.file("lists.edn"));
    let written = |file: &str, call: &dyn Fn(u32) -> String, more: &str| {
        let line = |n: u32, kind: &str| format!("{{:process {}, :type :{kind}, {}}}\n", n % 5, call(n));
        let lines = (0..10_000).flat_map(|n| [line(n, "invoke"), line(n, "ok")]);
        std::fs::write(file, lines.collect::<String>() + more).unwrap();
    };
    let all: Vec<String> = (0..10_000).map(|n| n.to_string()).collect();
    let read = format!(
        "{{:process 9, :type :invoke, :f :read}}\n{{:process 9, :type :ok, :f :read, :value [{}]}}\n",
        all.join(" ")
    );
    written(&sets, &|n| format!(":f :add, :value {n}"), &read);
    let judged = ["check", &sets, "--model", "set", "--guarantee", "linearizable"];
    assert_eq!(say(&judged).code, EXIT_OK);
    let said = say(&[&judged[..], &["--memory", "1MB"]].concat());
    assert_eq!(said.code, EXIT_INCONCLUSIVE);
    assert!(said.out.contains("needs more than 1 MB"), "{}", said.out);
    written(&lists, &|n| format!(":f :txn, :value [[:append 1 {n}]]"), "");
    // The time limit and Ctrl-C are checked between slices of work, so a slice must be small even when its steps are large.
    let first_slice =
        allocation_counter::measure(|| assert_eq!(say_if(&["check", &lists], true).code, EXIT_INCONCLUSIVE));
    assert!(first_slice.bytes_total < 25_000_000, "{first_slice:?}");
    assert_eq!(say(&["check", &lists, "--budget", "1ms"]).code, EXIT_INCONCLUSIVE);
}

/// The labs whose operations fit none of the checker's data models.
const WITHOUT_MODEL: [&str; 6] = ["documents", "saga", "clocks", "snapshot", "blocks", "swim"];

#[test]
fn every_labs_history_gets_the_verdict_of_its_run_in_all_three_formats() {
    let folder = Folder::new();
    let labs =
        support::sample_labs(catalog::LABS, &["raft", "dynamo", "log", "percolator", "lock", "clocks"]);
    let labs = labs.iter().map(|lab| vec![lab.about().id]);
    let workloads = yours::settings::WorkloadKind::WORDS.iter().map(|it| vec!["yours", "-w", it]);
    for lab in labs.chain(testkit::every_nth_unless_deep(workloads, 3)) {
        for seed in 0..testkit::pick_by_test_depth(1, 10) {
            let verdicts = ["h.jsonl", "h.edn", "h.json"].map(|name| {
                let chaos = if seed == 0 { "none" } else { "high" };
                let (file, seed) = (folder.file(name), seed.to_string());
                let length = testkit::pick_by_test_depth("5s", "20s");
                let run =
                    [&["run"], &lab[..], &["--seed", &seed, "--for", length, "--chaos", chaos]].concat();
                let ran = say(&[&run[..], &["--history", &file]].concat());
                assert_eq!(ran.code, EXIT_OK, "{run:?}");
                let checked = say(&["check", &file, "--json"]);
                if checked.code == EXIT_INVALID_REQUEST {
                    let is_announced =
                        ran.err.contains("cannot confirm") && checked.err.contains("no history model");
                    assert!(is_announced, "{run:?}, {name}: {}{}", ran.err, checked.err);
                    return None;
                }
                let report: Value = serde_json::from_str(&checked.out).unwrap();
                // A history decides nothing if faults kept it from having reads, or if the lab's guarantees are about other things.
                let may_be_open =
                    chaos == "high" || ["derived", "index", "resilience", "yours"].contains(&lab[0]);
                let expected: &[u8] = if may_be_open { &[EXIT_OK, EXIT_INCONCLUSIVE] } else { &[EXIT_OK] };
                assert!(expected.contains(&checked.code), "{run:?}, {name}: {report}");
                Some((checked.code, report["model"].clone(), report["asked"].clone()))
            });
            assert!(verdicts.iter().all(|it| *it == verdicts[0]), "{lab:?}: {verdicts:?}");
            if let [lab] = lab[..] {
                assert_eq!(verdicts[0].is_none(), WITHOUT_MODEL.contains(&lab), "{lab}");
            }
        }
    }
}

#[test]
fn a_runs_violation_is_found_in_its_history_in_all_three_formats() {
    let folder = Folder::new();
    for id in ["stale-leader", "write-skew", "forgotten-write", "causal-reverse"] {
        for name in ["h.jsonl", "h.edn", "h.json"] {
            let (run, file) =
                (format!("{}/state/gallery/{id}.txt", env!("CARGO_MANIFEST_DIR")), folder.file(name));
            let ran = say(&["replay", &run, "--history", &file]);
            assert_eq!(say(&["check", &file]).code, ran.code, "{id}, {name}: {}", ran.err);
        }
    }
}

#[test]
fn a_value_that_nobody_wrote_is_not_called_a_lost_write() {
    let folder = Folder::new();
    let history = "{:process 0, :type :invoke, :f :write, :value 1}\n{:process 0, :type :ok, :f :write, :value 1}\n\
                   {:process 1, :type :invoke, :f :read}\n{:process 1, :type :ok, :f :read, :value 7}\n";
    std::fs::write(folder.file("history.edn"), history).unwrap();
    let said = say(&["check", &folder.file("history.edn")]);
    assert!(said.out.starts_with("Violation: Read of unwritten value\n"), "{}", said.out);
}
