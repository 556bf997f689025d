//! `potholes sweep`.

use super::*;

#[test]
fn a_sweep_finds_what_is_wrong_and_says_how_to_see_it() {
    let folder = Folder::new();
    let file = folder.file("broken.potholes");
    let said = say(&[BREAKS, &["--save", &file]].concat());
    assert_eq!(said.code, EXIT_VIOLATION);
    let documents = lines(&said);
    let (summary, violations) = documents.split_last().unwrap();
    assert!(!violations.is_empty());
    for violation in violations {
        assert_eq!(violation["schema"], 2);
        assert!(violation["seed"].is_u64());
        assert!(violation["guarantee"].is_string() != violation["invariant"].is_string(), "{violation}");
        let replay = shell(violation["replay"].as_str().unwrap());
        assert_eq!(replay[..3], ["potholes", "run", "raft"]);
        let replay: Vec<&str> = replay[1..].iter().map(String::as_str).chain(["--json"]).collect();
        let (code, again) = json(&replay);
        assert_eq!((code, &again["seed"]), (EXIT_VIOLATION, &violation["seed"]));
        let judged = ["claims", "invariants"].map(|kind| again[kind].as_array().unwrap().as_slice()).concat();
        assert!(judged.iter().any(|one| one["holds"] == false));
    }
    let (code, replayed) = json(&["replay", &file, "--json"]);
    assert_eq!((code, &replayed["seed"]), (EXIT_VIOLATION, &violations[0]["seed"]));
    let summary = &summary["summary"];
    assert_eq!(summary["lab"], "raft");
    assert_eq!(summary["violations"].as_u64(), Some(violations.len() as u64));
    assert!(summary["wall_ms"].is_u64() && summary["events"].is_u64());
    assert_eq!(
        summary["seeds"].as_u64(),
        Some(violations[0]["seed"].as_u64().unwrap() + 1),
        "it stopped there"
    );
    for name in ["p50", "p99", "max"] {
        assert!(summary["measures"]["elections"][name].is_number(), "{summary}");
    }
}

#[test]
fn a_sweep_says_the_same_with_any_number_of_threads_and_machines() {
    let sweep = |more: &[&str]| {
        let base = ["sweep", "raft", "--chaos", "high", "--for", "8s", "--keep-going", "--json"];
        let set = ["--set", "unconfirmed_reads=on"];
        let said = say(&[&base[..], &set, more].concat());
        let mut documents = lines(&said);
        let mut summary = documents.pop().unwrap();
        summary["summary"]["wall_ms"] = Value::Null;
        (documents, summary["summary"].clone())
    };
    let one = sweep(&["--seeds", "0..40", "--jobs", "1"]);
    assert_eq!(sweep(&["--seeds", "0..40", "--jobs", "7"]), one);
    let shards = ["0/3", "1/3", "2/3"].map(|shard| sweep(&["--seeds", "0..40", "--shard", shard]));
    let sum = |name: &str| shards.iter().map(|(_, summary)| summary[name].as_u64().unwrap()).sum::<u64>();
    for name in ["seeds", "violations", "events"] {
        assert_eq!(Some(sum(name)), one.1[name].as_u64(), "{name}");
    }
    let mut together: Vec<Value> = shards.into_iter().flat_map(|(violations, _)| violations).collect();
    together.sort_by_key(|violation| violation["seed"].as_u64());
    assert_eq!(together, one.0);
}

#[test]
fn a_sweep_that_holds_says_what_it_never_reached() {
    let replaced =
        run::verdict::guarantees::describe_guarantee(catalog::lab("raft").unwrap(), "leader-replaced").title;
    let words = ["sweep", "raft", "--seeds", "0..3", "--for", "1s", "--set", "clients=0"];
    let said = say(&[&words[..], &["--json"]].concat());
    assert_eq!(said.code, EXIT_OK);
    assert!(
        said.err.contains("no seed reached these coverage goals: ") && said.err.contains(&*replaced),
        "{}",
        said.err
    );
    assert_eq!(lines(&said)[0]["summary"]["sometimes"]["leader-replaced"], 0);
    let text = say(&words);
    assert!(text.out.starts_with("No violations in 3 seeds.\n"), "{}", text.out);
    assert!(text.out.contains(&format!("not reached  {replaced}")) && text.err.is_empty(), "{}", text.out);
    let none = say(&["sweep", "raft", "--seeds", "4..4", "--json"]);
    assert_eq!(none.code, EXIT_INCONCLUSIVE, "nothing was run: nothing is known");
    assert!(none.err.contains("no seed to run"), "{}", none.err);
    assert_eq!(lines(&none)[0]["summary"]["seeds"], 0);
}

#[test]
fn an_interrupted_sweep_reports_partial_results() {
    let said = say_if(&["sweep", "raft", "--seeds", "0..9007199254740992", "--json"], true);
    assert_eq!(said.code, EXIT_INCONCLUSIVE, "the rest is not known");
    assert!(said.err.contains("of 9007199254740992 seeds"), "{}", said.err);
    assert_eq!(lines(&said).len(), 1);
    assert!(lines(&said)[0]["summary"]["seeds"].is_u64());
}
