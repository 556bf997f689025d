//! The workloads of the `yours` lab, through the command line. The programs are in `workloads/`.

use serde_json::Value;

use crate::support::{Folder, Said, say_if};

fn input(name: &str) -> String {
    format!("{}/tests/cli/workloads/{name}", env!("CARGO_MANIFEST_DIR"))
}

/// Runs a command line. `words` is split at spaces, and `more` is passed as it is.
fn potholes(words: &str, more: &[&str], code: u8) -> Said {
    let arguments: Vec<&str> = words.split(' ').chain(more.iter().copied()).collect();
    let said = say_if(&arguments, false);
    assert_eq!(said.code, code, "{arguments:?}: {}{}", said.out, said.err);
    said
}

/// The report of a run of the lab.
fn run(words: &str, more: &[&str], code: u8) -> Value {
    serde_json::from_str(&potholes(&format!("run yours --json {words}"), more, code).out).unwrap()
}

/// A guarantee's entry in a report.
fn claim<'r>(report: &'r Value, guarantee: &str) -> &'r Value {
    let mut claims = report["claims"].as_array().unwrap().iter();
    claims
        .find(|claim| claim["guarantee"] == guarantee)
        .unwrap_or_else(|| panic!("no {guarantee} in {report}"))
}

#[track_caller]
fn assert_violated(report: &Value, guarantee: &str, reason: &str) {
    let claim = claim(report, guarantee);
    assert!(claim["holds"] == false && claim.to_string().contains(reason), "{claim}");
}

#[test]
fn a_raft_without_snapshots_stays_within_the_limits() {
    let raft = concat!(env!("CARGO_MANIFEST_DIR"), "/../protocols/programs/yours/tests/data/raft.rhai");
    let length = testkit::pick_by_test_depth("3s", "30s");
    let report = run("--set workload=lin-kv --set clients=6", &["--code", raft, "--for", length], 0);
    assert_eq!(claim(&report, "linearizable")["holds"], true);
    assert!(report["operations"]["ok"].as_u64() > Some(10), "{report}");
}

#[test]
fn a_rejected_compare_and_set_is_a_response() {
    let report =
        run("--set workload=lin-kv --set load=off --for 10s", &["--script", &input("refused-cas.txt")], 0);
    assert_eq!(report["operations"]["failed"], 8);
    assert_eq!(claim(&report, "progress")["holds"], true);
}

#[test]
fn a_programs_timer_fires_by_name() {
    let (words, code) = ("run yours --json --set workload=election --for 250ms", input("own-timer.rhai"));
    let fire = |timer: &str, exit| {
        potholes(words, &["--code", &code, "--at", &format!("20ms fire n1 {timer}")], exit)
    };
    // No election timeout expires this early by itself, and the heartbeat timer is not running yet.
    for (timer, starts_election) in [("election", true), ("own", true), ("beat", false)] {
        let report: Value = serde_json::from_str(&fire(timer, 0).out).unwrap();
        assert_eq!(report["measures"]["messages"].as_f64() > Some(0.0), starts_election, "{timer}: {report}");
    }
    let said = fire("electon", 2);
    let message = format!("{}{}", said.out, said.err);
    assert!(
        message.contains("(did you mean “election”?); the program's timers are election, beat"),
        "{message}"
    );
}

#[test]
fn a_sweep_counts_a_violated_guarantee_once() {
    let words = "sweep yours --set workload=unique-ids --seeds 0..10 --chaos high --jobs 1 --code";
    let code = input("told-twice.rhai");
    let said = potholes(words, &[&code, "--json"], 1);
    let lines: Vec<Value> = said.out.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    let [violation, summary] = &lines[..] else { panic!("{}", said.out) };
    assert_eq!([&violation["guarantee"], &violation["invariant"]], ["unique-ids"; 2]);
    assert_eq!(summary["summary"]["violations"], 1);
    assert!(potholes(words, &[&code], 1).out.contains("\n1 violation in 1 seed"));
}

#[test]
fn nodes_without_a_client_are_read() {
    let (words, code) =
        ("--set workload=broadcast --set nodes=5 --for 4s --code", input("nodes-nobody-asks.rhai"));
    let lost = claim(&run(words, &[&code], 1), "no-lost-values").to_string();
    assert!(lost.contains("missing from n4") || lost.contains("missing from n5"), "{lost}");
    run(words, &[&code, "--set", "read_all_nodes=off"], 0);
}

/// The story reruns the storm to find its causes. At quick depth, `runaways` stops a storm without explaining it.
#[testkit::needs(deep)]
#[test]
fn a_message_storm_is_stopped() {
    let report = run("--set workload=broadcast --for 3s --code", &[&input("storm.rhai")], 1);
    assert_violated(&report, "no-program-errors", "message storm");
}

#[test]
fn a_poll_must_not_return_offsets_below_the_requested_one() {
    let report = run("--set workload=kafka --for 4s --code", &[&input("poll-from-zero.rhai")], 1);
    assert_violated(&report, "valid-responses", "but n1 returned offset 0");
}

#[test]
fn a_listed_offset_must_have_been_committed() {
    let program = std::fs::read_to_string(input("poll-from-zero.rhai")).unwrap();
    let program = program.replace("let at = 0;", "let at = r.offsets[key];");
    let folder = Folder::new();
    let code = folder.file("commits.rhai");
    std::fs::write(&code, program.replace("offsets: #{}", "offsets: #{ \"0\": 1000000 }")).unwrap();
    let report = run("--set workload=kafka --for 2s --code", &[&code], 1);
    assert_violated(&report, "no-fabricated-values", "up to offset 1000000");
}

#[test]
fn check_reads_the_labs_kafka_history() {
    let folder = Folder::new();
    let check = |name: &str, options: &[&str], code| {
        let history = folder.file(name);
        run("--set workload=kafka --for 4s", &[options, &["--history", &history]].concat(), code);
        serde_json::from_str::<Value>(&potholes("check --json", &[&history], code).out).unwrap()
    };
    // A consumer may seek back to the beginning.
    let correct = check("correct.edn", &["--at", "3.5s poll c1 0 0 1 0 2 0"], 0);
    assert_eq!(claim(&correct, "no-lost-write")["holds"], true);
    let rewinding = check("rewinding.jsonl", &["--code", &input("poll-from-zero.rhai")], 1);
    assert_eq!(claim(&rewinding, "no-nonmonotonic-poll")["holds"], false);
}

#[test]
fn a_counter_can_use_seq_kv() {
    let (words, code) = ("--set workload=g-counter --for 4s --code", input("service.rhai"));
    let report = run(words, &[&code], 0);
    assert_eq!(claim(&report, "counter-accuracy")["holds"], true);
    assert!(report["measures"]["messages"].as_f64() > Some(1.0), "calls to services count: {report}");
    let said = potholes(&format!("run yours {words}"), &[&code, "--at", "1s add c4 1"], 2);
    assert!(said.err.contains("c4 is the seq-kv service"), "{}", said.err);
}

#[test]
fn transactions_are_checked_against_the_chosen_model() {
    let (words, code) =
        ("--set workload=txn-rw-register --set think_time=30ms --for 2s", input("txn-available.rhai"));
    let options = ["--code", &code, "--at", "0.5s partition n1 | n2 | n3"];
    assert_eq!(claim(&run(words, &options, 1), "strict-serializable")["holds"], false);
    for (model, holds) in [("read-committed", true), ("snapshot-isolation", false)] {
        let report = run(&format!("{words} --set consistency={model}"), &options, u8::from(!holds));
        assert_eq!(claim(&report, model)["holds"], holds);
    }
}

#[test]
fn the_lab_offers_the_same_models_as_potholes_node() {
    let mut parameters = run::Run::new(catalog::lab("yours").unwrap()).parameters;
    parameters.assign("workload=txn-list-append").unwrap();
    for model in check::check::TRANSACTION_GUARANTEES {
        parameters.assign(&format!("consistency={model}")).unwrap();
        assert_eq!(catalog::lab("yours").unwrap().claims(&parameters)[0].guarantee, model.name());
    }
}

#[test]
fn the_counters_potholes_are_suggested_only_for_the_built_in_counter() {
    let suggestions = |workload: &str, code: Option<&str>| {
        let mut run = run::Run::new(catalog::lab("yours").unwrap());
        run.parameters.assign(&format!("workload={workload}")).unwrap();
        run.parameters.set_code(code.map(sim::ProgramSource::new));
        run::search::failure_search::relevant_potholes::potholes_able_to_violate(
            &run,
            run::search::failure_search::SearchGoal::AnyViolation,
        )
        .count()
    };
    let own = Some("fn request(r) { reply(r, #{ echo: r.echo }); }");
    assert_eq!(suggestions("g-counter", None), 3);
    assert_eq!([suggestions("g-counter", own), suggestions("echo", own), suggestions("echo", None)], [0; 3]);
}

#[test]
fn a_request_of_another_workload_never_reaches_the_built_in_program() {
    let words = "run yours --set workload=txn-list-append --set load=off --for 2s --at";
    let refusal = potholes(words, &["1s write c1 1 2"], 2).err;
    assert!(refusal.contains("“write 1 2” is not a valid request"), "{refusal}");
    // A run that an earlier release saved with such a request still opens.
    let folder = Folder::new();
    let saved = folder.file("old.run");
    let text =
        "potholes 1\nlab yours 3\nset workload=txn-list-append\nfor 2s\nat 1s write c1 1 2\nshown 2s\n";
    std::fs::write(&saved, text).unwrap();
    let report: Value = serde_json::from_str(&potholes("replay --json", &[&saved], 0).out).unwrap();
    assert_eq!(report["nothing_to_do"].as_array().map(Vec::len), Some(1), "{report}");
}

#[test]
fn a_program_that_leaves_out_the_hard_part_fails() {
    let refuses_cas = "class Node:
    def start(self, disk):
        self.values = {}
    def request(self, r):
        if r['type'] == 'cas':
            return fail(r, 22, 'the value differs')
        if r['type'] == 'write':
            self.values[r['key']] = r['value']
            return reply(r, {})
        reply(r, {'value': self.values.get(r['key'])})
";
    let polls_nothing = "class Node:
    def start(self, disk):
        self.offset = 0
    def request(self, r):
        self.offset += 1
        reply(r, {'send': {'offset': self.offset}, 'poll': {'msgs': {}}, 'commit_offsets': {}}.get(r['type'], {'offsets': {}}))
";
    let stores_nothing = "class Node:
    def request(self, r):
        reply(r, {'txn': r['txn']})
";
    let everyone_leads = "class Node:
    def start(self, disk):
        self.role, self.term = 'leader', 1
    def request(self, r):
        reply(r, {'echo': r['echo']})
";
    let folder = Folder::new();
    for (program, workload, guarantee) in [
        (everyone_leads, "echo --set nodes=2 --set election_safety=on", "election-safety"),
        (refuses_cas, "lin-kv", "availability"),
        (polls_nothing, "kafka --set list_commits=off", "no-lost-values"),
        (
            stores_nothing,
            "txn-rw-register --set consistency=read-committed --set replicate_writes=on",
            "no-lost-values",
        ),
    ] {
        let file = folder.file("node.py");
        std::fs::write(&file, program).unwrap();
        let report = run(&format!("--for 60s --set nodes=1 --set workload={workload} --code"), &[&file], 1);
        assert_eq!(claim(&report, guarantee)["holds"], false, "{workload}");
    }
}
