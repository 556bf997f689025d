//! Services, read-only clients, the checks of sets, counters and IDs, and the Kafka rules that apply only without faults.

use sim::command::chaos::ChaosLevel;
use sim::lab::code::ProgramSource;
use sim::{Lab as _, Parameters, Time};
use tests::run_helpers::{
    FinishedRun, assert_guarantees_hold_under_chaos, build_run_setup, parameters_with_overrides, run_to_end,
};
use yours::LAB;

fn run(code: &str, seconds: u64, settings: &[&str], commands: &[&str]) -> FinishedRun {
    let mut setup =
        build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(seconds * 1_000), settings, commands);
    setup.parameters.set_code(Some(ProgramSource::new(code)));
    run_to_end(&LAB, setup)
}

/// The explanation of the first violation, or an empty string.
fn violation(played: &FinishedRun) -> String {
    played.trace.violations.first().map(|violation| violation.sentence.to_string()).unwrap_or_default()
}

/// Generates IDs with `lin-tso`.
const IDS: &str = r#"
fn start() { this.waiting = []; }
fn request(r) { send("lin-tso", #{ type: "ts", msg_id: this.waiting.len() }); this.waiting.push(r); }
fn message(m) { if m.src != "lin-tso" { throw m.src; } reply(this.waiting[m.in_reply_to], #{ id: m.ts }); }"#;

#[test]
fn a_service_stays_reachable_when_the_nodes_are_partitioned() {
    let played = run(IDS, 3, &["workload=unique-ids"], &["1ms partition n1 | n2 | n3", "1s crash n3"]);
    assert_eq!(violation(&played), "");
    let late =
        played.trace.timeline.operations.iter().filter(|operation| operation.invoked > Time::millis(1_000));
    assert!(
        late.filter(|operation| operation.outcome == sim::trace::timeline_data::OperationOutcome::Ok).count()
            > 5
    );
}

#[test]
fn only_lin_kv_makes_a_proxy_linearizable() {
    let is_linearizable = |service: &str| {
        let mut run = tests::run_helpers::high_chaos_run(&LAB);
        (run.chaos, run.end) = (ChaosLevel::None, Time::millis(3_000));
        run.parameters = parameters_with_overrides(&LAB, &["workload=lin-kv", "think_time=20ms"]);
        run.parameters.set_code(Some(ProgramSource::new(&format!(
            r#"fn request(r) {{ this.client = r.src; send("{service}", r); }}
               fn message(m) {{ m.remove("src"); send(this.client, m); }}"#
        ))));
        tests::run_helpers::guarantee_held_with_seed(&run, 1, "linearizable")
    };
    assert_eq!(["lin-kv", "seq-kv", "lww-kv"].map(is_linearizable), [Some(true), Some(false), Some(false)]);
}

#[test]
fn a_service_runs_only_if_a_string_names_it() {
    let clients = |code: &str| {
        let mut parameters = parameters_with_overrides(&LAB, &[]);
        parameters.set_code(Some(ProgramSource::new(code)));
        LAB.population(&parameters).clients
    };
    assert_eq!([clients("// \"lin-kv\""), clients(IDS), clients(r#"["lin-kv", "seq-kv"]"#)], [3, 4, 5]);
    let computed = run(r#"fn request(r) { send("lin" + "-kv", r); }"#, 1, &[], &[]);
    assert!(violation(&computed).contains("lin-kv is not running"), "{}", violation(&computed));
}

/// Sends requests with a value of 60 kB to `lin-kv` every millisecond, and stops at the first error response.
fn flood(requests: &str) -> String {
    let code = format!(
        r#"fn start() {{ this.n = 0; this.text = ""; this.text.pad(60000, 'x'); set_timer("t", 1);
               send("lin-kv", #{{ type: "write", key: 0, value: this.text }}); }}
           fn request(r) {{}}
           fn timer(name) {{ this.n += 1; {requests} }}
           fn message(m) {{ if m.code == 11 {{ throw m.text; }} }}"#
    );
    // The last command keeps the run from going quiet once the node has stopped.
    violation(&run(
        &code,
        10,
        &["load=off", "nodes=1", "latency_min=1ms", "latency_max=1ms"],
        &["11s reseed 1"],
    ))
}

#[test]
fn a_service_has_limited_memory_and_bandwidth() {
    let writes =
        flood(r#"send("lin-kv", #{ type: "write", key: this.n, value: this.text }); set_timer("t", 2);"#);
    assert!(writes.contains("lin-kv is full. Its capacity is 32 MB"), "{writes}");
    let reads = flood(
        r#"for i in 0..800 { send("lin-kv", #{ type: "read", key: 0 }); } if this.n < 2 { set_timer("t", 5); }"#,
    );
    assert!(reads.contains("lin-kv is overloaded"), "{reads}");
}

#[test]
fn read_only_clients_check_every_node() {
    for workload in ["broadcast", "g-counter", "kafka"] {
        let workload = format!("workload={workload}");
        assert_guarantees_hold_under_chaos(&LAB, 2, &[&workload, "clients=1"]);
        // Only n1 answers correctly. The other nodes claim to be empty.
        let settings = [&workload, "clients=1", "convergence_time=1s"];
        let empty = r#"fn request(r) { if me() == "n1" { this.serve_request(r); } else {
            reply(r, switch r.type { "poll" => #{ msgs: #{ "0": [], "1": [], "2": [] } }, "read" => READ, _ => #{ offsets: #{} } }); } }"#;
        let read = if workload.ends_with("broadcast") { "#{ messages: [] }" } else { "#{ value: 0 }" };
        let correct = LAB.code(&parameters_with_overrides(&LAB, &settings)).unwrap();
        let code = correct.replace("fn request(", "fn serve_request(") + empty.replace("READ", read).as_str();
        let found = violation(&run(&code, 6, &settings, &[]));
        assert!(found.contains("n2") || found.contains("n3"), "{workload}: {found}");
    }
}

#[test]
fn runs_of_earlier_revisions_have_no_read_only_clients() {
    let with_one_client = |revision| {
        let mut parameters = Parameters::defaults_at_revision(LAB.parameters(), revision);
        parameters.assign("clients=1").unwrap();
        (LAB.population(&parameters).clients, LAB.setting_warnings(&parameters).len())
    };
    assert_eq!([2, 3].map(with_one_client), [(1, 1), (3, 0)]);
}

#[test]
fn a_duplicate_in_a_log_is_a_violation_only_without_faults() {
    let code = r#"fn request(r) {
        if r.type == "send" { reply(r, #{ offset: 0 }); } else { reply(r, #{ msgs: #{ a: [[0, 7], [1, 7]] } }); } }"#;
    let (settings, requests) = (["workload=kafka", "load=off"], ["1s send c1 a 7", "1.5s poll c1 a 0"]);
    assert!(violation(&run(code, 2, &settings, &requests)).contains("already at offset 0"));
    let commands = [&["100ms link all duplicate 100% for 1s"][..], &requests].concat();
    assert_eq!(violation(&run(code, 2, &settings, &commands)), "");
}

/// The first violation when every node acknowledges writes, and answers other requests with the fields in `result`.
fn violation_with_fixed_result(workload: &str, result: &str, requests: &[&str]) -> String {
    let code = format!(
        r#"fn request(r) {{ if r.type == "add" {{ reply(r, #{{}}); }} else {{ reply(r, #{{ {result} }}); }} }}"#
    );
    // The last command keeps the run from going quiet.
    let commands = [requests, &["6s reseed 1"]].concat();
    violation(&run(
        &code,
        5,
        &[&format!("workload={workload}"), "load=off", "convergence_time=2s"],
        &commands,
    ))
}

#[test]
fn a_read_must_include_old_additions_and_may_include_recent_ones() {
    let requests = ["100ms add c1 5", "3s add c2 2", "4s read c3"];
    for (workload, value, expected) in [
        ("g-set", "[5]", ""),
        ("g-set", "[2, 5]", ""),
        (
            "g-set",
            "[2]",
            "the value 5 was acknowledged, but it is missing from n3's response to c3's read. Nodes must converge within 2 s (convergence_time)",
        ),
        ("g-set", "[5, 9]", "n3 returned the value 9 to c3, but no client ever added that value"),
        ("g-counter", "5", ""),
        ("g-counter", "7", ""),
        (
            "g-counter",
            "2",
            "c3 read 2 from n3, but the counter should be between 5 and 7. Nodes must converge within 2 s (convergence_time)",
        ),
        ("g-counter", "6", "c3 read 6 from n3, but no combination of the clients' additions has that sum"),
        ("g-counter", "8", "c3 read 8 from n3, but the counter should be between 5 and 7"),
    ] {
        assert_eq!(violation_with_fixed_result(workload, &format!("value: {value}"), &requests), expected);
    }
}

#[test]
fn an_impossible_sum_is_a_violation_before_the_nodes_have_had_time_to_converge() {
    let requests = ["100ms add c1 7", "200ms read c2"];
    let violation = |value| violation_with_fixed_result("g-counter", &format!("value: {value}"), &requests);
    assert_eq!([0, 7].map(violation), ["", ""]);
    assert_eq!(
        violation(14),
        "c2 read 14 from n2, but no combination of the clients' additions has that sum"
    );
}

#[test]
fn a_request_can_be_selected_by_its_type_or_by_its_operation() {
    let code = "fn request(r) { reply(r, #{}); }";
    let is_delivered = |kind: &str| {
        let commands = [&format!("1ms drop next 1 c1->n1 {kind}"), "10ms broadcast c1 7", "3s reseed 1"];
        let played = run(code, 2, &["workload=broadcast", "load=off"], &commands);
        played.trace.timeline.operations[0].outcome == sim::trace::timeline_data::OperationOutcome::Ok
    };
    assert_eq!(["broadcast", "add", "read"].map(is_delivered), [false, false, true]);
}

#[test]
fn an_id_may_be_issued_only_once() {
    assert_eq!(
        violation_with_fixed_result("unique-ids", "id: 7", &["1s generate c1", "2s generate c2"]),
        "c2 received the ID 7, which had already been given to c1"
    );
}
