//! The commands on the Gossip Glomers pages in virtual time, with the right and wrong solutions in `tests/programs/go-glomers`.

use std::process::Command;

use serde_json::Value as Json;

use crate::support::{Folder, Said, say_if};

const EFFICIENT_BROADCAST: &str = "broadcast --node-count 25 --time-limit 20 --rate 100 --latency 100";

struct Solutions(Folder);

impl Solutions {
    fn build() -> Self {
        let folder = Folder::new();
        let status = Command::new("go")
            .args(["build", "-buildvcs=false", "-o", &folder.file("solution")])
            .env("CGO_ENABLED", "0")
            .current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/programs/go-glomers"))
            .status();
        assert!(status.unwrap().success());
        Self(folder)
    }

    fn say(&self, command: &str, more: &[&str]) -> Said {
        let program = self.0.file("solution");
        say_if(&[&Vec::from_iter(command.split(' ')), &["--bin", &program][..], more].concat(), false)
    }

    /// Runs `potholes node -w OPTIONS` and checks its exit code.
    fn test(&self, options: &str, variants: &str, exit_code: u8) -> Said {
        let store = self.0.file("store");
        let mut more =
            vec!["--virtual-time", "--store", &store, "--arg", options.split(' ').next().unwrap(), "--"];
        more.extend(variants.split_whitespace());
        let said = self.say(&format!("node -w {options}"), &more);
        assert_eq!(said.code, exit_code, "{options} {variants}: {}{}", said.out, said.err);
        said
    }

    /// Returns the JSON report of a test that must pass.
    fn pass(&self, options: &str, variants: &str) -> Json {
        serde_json::from_str(&self.test(&format!("{options} --json"), variants, 0).out).unwrap()
    }
}

fn figure(report: &Json, path: &str) -> f64 {
    report["maelstrom"].pointer(path).and_then(Json::as_f64).expect(path)
}

#[testkit::needs(deep, ptrace, "go")]
#[test]
fn right_solutions_pass_at_the_requested_rate() {
    let solutions = Solutions::build();
    let (slow, busy) = ("--time-limit 20 --rate 10", "--concurrency 2n --time-limit 20 --rate 1000");
    let available = "--availability total --nemesis partition";
    let txn = format!("txn-rw-register {busy} --consistency-models");
    for (options, variants, requests) in [
        ("echo --node-count 1 --time-limit 10", "", 50.0),
        (&format!("unique-ids --time-limit 30 --rate 1000 --node-count 3 {available}"), "", 30_000.0),
        (&format!("broadcast --node-count 1 {slow}"), "", 200.0),
        (&format!("broadcast --node-count 5 {slow}"), "no-retry", 200.0),
        (&format!("broadcast --node-count 5 {slow} --nemesis partition"), "", 200.0),
        (&format!("{EFFICIENT_BROADCAST} --nemesis partition --topology tree4"), "batches", 2_000.0),
        ("g-counter --node-count 3 --rate 100 --time-limit 20 --nemesis partition", "", 2_000.0),
        (&format!("kafka --node-count 1 {busy}"), "", 20_000.0),
        (&format!("kafka --node-count 2 {busy}"), "lin-kv", 20_000.0),
        (&format!("{txn} read-uncommitted --node-count 1 --availability total"), "", 20_000.0),
        (&format!("{txn} read-uncommitted --node-count 2"), "synchronous", 20_000.0),
        (&format!("{txn} read-uncommitted --node-count 2 {available}"), "intermediate", 20_000.0),
        (&format!("{txn} read-committed --node-count 2 {available}"), "", 20_000.0),
    ] {
        let succeeded = figure(&solutions.pass(options, variants), "/operations/ok");
        assert!((0.8..1.2).contains(&(succeeded / requests)), "{options}: {succeeded}");
    }
}

#[testkit::needs(deep, ptrace, "go")]
#[test]
fn efficient_broadcasts_have_the_figures_of_their_designs() {
    let solutions = Solutions::build();
    // Half of the requests are broadcasts. In a star, each takes two hops, 24 messages and 24 acknowledgements.
    for (variants, ranges) in [
        ("star", [22.0..26.0, 150.0..200.0, 190.0..210.0]),
        ("star batches", [1.0..5.0, 400.0..1_000.0, 600.0..1_010.0]),
    ] {
        let report = solutions.pass(EFFICIENT_BROADCAST, variants);
        let paths = [
            "/messages/servers/per_operation",
            "/elements/stable_latency_ms/p50",
            "/elements/stable_latency_ms/max",
        ];
        let figures = paths.map(|path| figure(&report, path));
        assert!(ranges.iter().zip(&figures).all(|(range, it)| range.contains(it)), "{variants}: {figures:?}");
    }
}

#[testkit::needs(deep, ptrace, "go")]
#[test]
fn wrong_solutions_fail() {
    let solutions = Solutions::build();
    let busy = "--node-count 2 --concurrency 2n --time-limit 1 --rate 1000";
    let txn = "txn-rw-register --consistency-models read-committed";
    for (options, variants, reason) in [
        ("broadcast --time-limit 20 --rate 10 --nemesis partition", "no-retry", "is missing from"),
        ("broadcast --node-count 25 --topology total --latency 100", "storm no-retry", "flooded the network"),
        (&format!("unique-ids {busy}"), "milliseconds", "had already been given"),
        ("g-counter --time-limit 1 --rate 100", "no-cas", "the counter should be"),
        (&format!("kafka {busy}"), "lin-kv no-cas", "an earlier response put"),
        ("kafka --node-count 1 --time-limit 1 --rate 100", "hides-last", "violated"),
        (&format!("{txn} {busy}"), "intermediate", "violated"),
        (
            &format!("{txn} --node-count 2 --availability total --nemesis partition"),
            "synchronous",
            "% were required",
        ),
    ] {
        let said = solutions.test(options, variants, 1);
        assert!(said.out.contains(reason), "{options}: {}", said.out);
    }
}

#[testkit::needs(deep, ptrace, "go")]
#[test]
fn options_take_effect_and_the_stored_run_repeats() {
    let solutions = Solutions::build();
    let options = "txn-rw-register --node-count 1 --time-limit 4 --key-count 1 --max-txn-length 1 --max-writes-per-key 99";
    let said = solutions.test(&format!("{options} --test-count 2 --log-stderr --log-net-send"), "", 0);
    let transactions = Vec::from_iter(said.err.lines().filter(|line| line.contains("\"txn\":")));
    assert!(
        transactions.len() > 40 && transactions.iter().all(|it| it.contains("\",0,") && !it.contains("],["))
    );
    assert!(said.out.contains("with seed 2") && said.err.contains("c1 → n1 txn"), "{}", said.out);

    // A read makes two round trips to the service, and the client's own messages are not delayed.
    let options = "g-counter --time-limit 4 --latency 100";
    let latency = |report: &Json| figure(report, "/functions/read/latency_ms/max").round();
    assert_eq!(latency(&solutions.pass(options, "")), 400.0);
    let report = solutions.pass(&format!("{options} --latency-dist exponential"), "");
    assert!(latency(&report) > 400.0);
    let said = solutions.say("run", &[&solutions.0.file("store/run.potholes"), "--arg", "g-counter"]);
    assert!(said.code == 0 && said.out.contains(report["trace_hash"].as_str().unwrap()), "{}", said.out);
}

#[testkit::needs(deep, ptrace, "go")]
#[test]
fn a_report_says_when_maelstrom_would_not_inject_the_fault() {
    let solutions = Solutions::build();
    for (fault, is_noted) in
        [("1s link all loss 50% for 3s", true), ("1s partition n1 c1 | n2 n3 for 3s", false)]
    {
        let said =
            solutions.say("run -w broadcast --for 9s --arg broadcast --arg no-retry", &["--at", fault]);
        assert_eq!((said.code, said.err.contains("Maelstrom never injects")), (1, is_noted), "{fault}");
    }
}

#[testkit::needs(deep, ptrace, "python3")]
#[test]
fn a_flaw_that_maelstrom_tolerates_gets_a_warning() {
    const READS_ZERO: &str = "
import json, sys
for m in map(json.loads, sys.stdin):
    b = m['body']
    body = {'type': b['type'] + '_ok', 'in_reply_to': b['msg_id']}
    if 'txn' in b:
        body['txn'] = [[f, k, v or 0] for f, k, v in b['txn']]
    print(json.dumps({'src': m['dest'], 'dest': m['src'], 'body': body}), flush=True)
";
    let folder = Folder::new();
    let program = folder.file("zero.py");
    std::fs::write(&program, READS_ZERO).unwrap();
    let command = "node -w txn-rw-register --node-count 1 --time-limit 2 --virtual-time --no-store --json --bin python3 --arg";
    let said = say_if(&Vec::from_iter(command.split(' ').chain([program.as_str()])), false);
    let report: Json = serde_json::from_str(&said.out).expect(&said.err);
    assert_eq!(report["maelstrom"]["notes"][0]["kind"], "null", "{}", said.out);
}
