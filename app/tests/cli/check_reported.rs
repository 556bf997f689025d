//! `potholes check` on the histories in `histories/`, each of which shows a trap in histories from real stores.

use std::fmt::Write as _;

use serde_json::Value;

use crate::support::{Folder, Said, say_if};

fn path(name: &str) -> String {
    format!("{}/tests/histories/{name}", env!("CARGO_MANIFEST_DIR"))
}

fn run(file: &str, options: &[&str]) -> Said {
    say_if(&[&["check", file, "--json"][..], options].concat(), false)
}

/// Checks a file, asserts the exit code and returns the report.
fn report(file: &str, options: &[&str], code: u8) -> Value {
    let said = run(file, options);
    assert_eq!(said.code, code, "{}{}", said.out, said.err);
    serde_json::from_str(&said.out).unwrap()
}

fn claim<'r>(report: &'r Value, guarantee: &str) -> &'r Value {
    let mut claims = report["claims"].as_array().unwrap().iter();
    claims
        .find(|claim| claim["guarantee"] == guarantee)
        .unwrap_or_else(|| panic!("no {guarantee} in {report}"))
}

fn holds(report: &Value, guarantee: &str) -> Option<bool> {
    claim(report, guarantee)["holds"].as_bool()
}

fn sentence<'r>(report: &'r Value, guarantee: &str) -> &'r str {
    claim(report, guarantee)["evidence"]["sentence"].as_str().unwrap()
}

fn lists(list: &Value, name: &str) -> bool {
    list.as_array().unwrap().iter().any(|item| item == name)
}

#[test]
fn loss_is_undecided_when_no_broadcast_was_acknowledged_or_seen() {
    let report = report(&path("broadcast-none-acknowledged.edn"), &[], 3);
    assert_eq!(holds(&report, "linearizable"), Some(true));
    assert_eq!((holds(&report, "no-lost-write"), holds(&report, "no-lost-or-stale")), (None, None));
    assert!(!lists(&report["models"]["holds"], "no-lost-write"));
}

#[test]
fn an_element_seen_before_it_is_added_is_not_called_missing() {
    let report = report(&path("shown-before-added.edn"), &[], 1);
    assert!(
        sentence(&report, "no-lost-write").ends_with("before any client had tried to add 0."),
        "{report}"
    );
    assert!(!report.to_string().contains("Together with the other operations"), "{report}");
}

#[test]
fn a_counter_converges_although_early_reads_are_stale() {
    let report = report(&path("counter-final-right.edn"), &["--guarantee", "convergent"], 0);
    assert_eq!(holds(&report, "convergent"), Some(true));
}

#[test]
fn a_final_read_that_misses_an_addition_breaks_convergence() {
    let report = report(&path("counter-final-short.edn"), &["--guarantee", "convergent"], 1);
    assert_eq!(claim(&report, "convergent")["evidence"]["operations"][0]["completed_line"], 12);
}

#[test]
fn a_counter_without_an_answered_read_is_undecided() {
    let report = report(&path("counter-no-read-answered.edn"), &[], 3);
    assert_eq!(report["model"], "counter");
    assert!(report["claims"].as_array().unwrap().iter().all(|claim| claim["holds"].is_null()), "{report}");
}

#[test]
fn a_message_that_nobody_polled_for_is_not_unseen() {
    let report = report(&path("kafka-sent-last.edn"), &[], 3);
    assert_eq!((holds(&report, "no-unseen"), holds(&report, "no-lost-write")), (None, Some(true)));
}

#[test]
fn a_value_seen_before_any_write_suggests_an_initial_value() {
    let file = path("starts-at-zero.txt");
    assert!(report(&file, &[], 1)["notes"][0].as_str().unwrap().ends_with("--initial 0"));
    assert_eq!(holds(&report(&file, &["--initial", "0"], 0), "linearizable"), Some(true));
}

#[test]
fn an_echo_history_is_refused_without_suggesting_a_model() {
    let said = run(&path("echo.edn"), &[]);
    assert_eq!((said.code, said.out.as_str()), (2, ""));
    assert!(said.err.contains("potholes node -w echo") && !said.err.contains("--model"), "{}", said.err);
}

#[test]
fn a_smaller_fencing_token_breaks_a_lock() {
    let report = report(&path("fence.edn"), &["--model", "lock"], 1);
    assert!(sentence(&report, "linearizable").contains("fencing token 33"), "{report}");
}

#[test]
fn a_bank_that_loses_its_accounts_satisfies_no_model() {
    let report = report(&path("bank-empty-read.edn"), &["--model", "bank"], 1);
    for guarantee in ["linearizable", "sequential", "conservation"] {
        assert_eq!(holds(&report, guarantee), Some(false), "{guarantee}");
    }
    assert_eq!(report["models"]["holds"], serde_json::json!([]));
    assert!(lists(&report["models"]["broken"], "strict-serializable"));
}

#[test]
fn a_no_break_space_is_a_space() {
    assert!(std::fs::read_to_string(path("nbsp.edn")).unwrap().contains('\u{a0}'));
    let report = report(&path("nbsp.edn"), &["--guarantee", "linearizable"], 0);
    assert_eq!(holds(&report, "linearizable"), Some(true));
}

#[test]
fn reads_inside_a_transaction_count_as_observations() {
    let options = ["--model", "multi-register", "--guarantee", "linearizable"];
    assert_eq!(holds(&report(&path("multi-register.edn"), &options, 0), "linearizable"), Some(true));
}

#[test]
fn an_overdrawn_account_is_reported() {
    let file = path("bank-overdrawn.edn");
    let alone = report(&file, &["--guarantee", "no-negative-balance"], 1);
    assert!(sentence(&alone, "no-negative-balance").contains("-5"));
    assert_eq!(holds(&report(&file, &[], 1), "conservation"), Some(true));
}

/// Checks `count` operations of three processes under a limit of 2 MB. `operation` gives the function, argument and
/// result of each. Returns the report and the peak number of bytes allocated.
fn under_limit(count: u32, options: &[&str], operation: impl Fn(u32) -> [String; 3]) -> (Value, u64) {
    let mut text = String::new();
    for n in 0..count {
        let [function, argument, result] = operation(n);
        for (kind, value) in [("invoke", argument), ("ok", result)] {
            writeln!(text, "{{:process {}, :type :{kind}, :f :{function}, :value {value}}}", n % 3).unwrap();
        }
    }
    let folder = Folder::new();
    let file = folder.file("history.edn");
    std::fs::write(&file, text).unwrap();
    // The budget is far more than is needed, so only the memory limit can end a search.
    let options = [options, &["--memory", "2MB", "--budget", "600s"]].concat();
    let mut out = String::new();
    let allocated = allocation_counter::measure(|| out = run(&file, &options).out);
    (serde_json::from_str(&out).unwrap(), allocated.bytes_max)
}

#[test]
fn many_duplicate_ids_need_no_more_memory_than_their_history() {
    let (report, peak) = under_limit(3_000, &[], |n| ["generate".into(), "nil".into(), (n / 3).to_string()]);
    assert_eq!((holds(&report, "linearizable"), holds(&report, "sequential")), (Some(false), Some(false)));
    assert!(peak < 4_000_000, "{peak}");
}

#[test]
fn a_search_over_many_objects_stops_at_the_memory_limit() {
    let options = ["--independent", "--guarantee", "sequential"];
    for (function, model) in [("add", "counter"), ("add", "set"), ("enqueue", "queue"), ("append", "log")] {
        let write = |n| [function.to_owned(), format!("[{n} 1]"), format!("[{n} 1]")];
        let (report, peak) = under_limit(1_000, &[&options[..], &["--model", model]].concat(), write);
        assert!(claim(&report, "sequential")["undecided"].as_str().unwrap().contains("memory"), "{report}");
        assert!(peak < 5_000_000, "{model}: {peak}");
    }
}

#[test]
fn a_transaction_that_misses_its_own_append_is_internally_inconsistent() {
    let said = say_if(&["check", &path("own-append-unseen.edn")], false);
    assert_eq!(said.out.lines().next(), Some("Violation: Internal inconsistency"));
}

#[test]
fn typographic_quotes_are_named_as_the_cause() {
    let said = run(&path("smart-quotes.edn"), &["--guarantee", "linearizable"]);
    assert!(said.code == 2 && said.err.contains(":4:") && said.err.contains("quot"), "{}", said.err);
}

#[test]
fn an_initial_value_is_assumed_whether_or_not_the_model_is_named() {
    let folder = Folder::new();
    let file = folder.file("initial.edn");
    let lines = ["invoke :f :txn :value [[:read :x nil]]", "ok :f :txn :value [[:read :x 0]]"];
    std::fs::write(&file, lines.map(|line| format!("{{:process 0 :type :{line}}}\n")).concat()).unwrap();
    assert_eq!([run(&file, &[]).code, run(&file, &["--model", "multi-register"]).code], [0, 0]);
}

#[test]
fn a_proof_shows_a_response_that_came_after_the_violation() {
    let report = report(&path("flicker.edn"), &[], 1);
    let operations = claim(&report, "monotonic-reads")["evidence"]["operations"].as_array().unwrap();
    assert!(operations.iter().all(|operation| operation["completed_line"].is_u64()), "{report}");
    assert!(
        say_if(&["check", &path("flicker.edn")], false).out.starts_with("Violation: Read went back in time")
    );
}

#[test]
fn a_long_fork_is_called_that() {
    assert!(
        sentence(&report(&path("two-readers.log"), &[], 1), "snapshot-isolation").starts_with("Long fork")
    );
    assert!(say_if(&["check", &path("two-readers.log")], false).out.starts_with("Violation: Long fork"));
}

#[test]
fn balances_can_be_a_list_and_a_bad_one_is_reported_at_its_response() {
    assert_eq!(holds(&report(&path("bank-list.edn"), &[], 1), "conservation"), Some(false));
    let folder = Folder::new();
    let text = std::fs::read_to_string(path("bank-list.edn")).unwrap();
    std::fs::write(folder.file("bad.edn"), text.replace("[10 10]", "[10 :ten]")).unwrap();
    let said = run(&folder.file("bad.edn"), &[]);
    assert!(format!("{}{}", said.out, said.err).contains("line 2:"), "{}", said.err);
}

#[test]
fn a_queue_may_deliver_twice_but_must_deliver() {
    let text = std::fs::read_to_string(path("redelivered.edn")).unwrap();
    let folder = Folder::new();
    let undrained: String = text.split_inclusive('\n').take(6).collect();
    let lossy = text.replace("[1 2]", "[1]");
    let unknown = format!("{{:process 9, :type :invoke, :f :dequeue, :value nil}}\n{lossy}");
    for (history, code) in [(text, 0), (lossy, 1), (undrained, 3), (unknown, 3)] {
        std::fs::write(folder.file("queue.edn"), history).unwrap();
        report(&folder.file("queue.edn"), &["--guarantee", "no-lost-write"], code);
    }
}

#[test]
fn a_proof_calls_a_broadcast_by_its_name() {
    let folder = Folder::new();
    let history = "{:process 0, :type :invoke, :f :broadcast, :value 4}
        {:process 0, :type :ok, :f :broadcast, :value 4}
        {:process 1, :type :invoke, :f :read, :value nil}
        {:process 1, :type :ok, :f :read, :value []}";
    std::fs::write(folder.file("lost.edn"), history).unwrap();
    for guarantee in ["no-lost-write", "linearizable"] {
        let proof =
            claim(&report(&folder.file("lost.edn"), &["--guarantee", guarantee], 1), guarantee).to_string();
        assert!(proof.contains("broadcast 4") && !proof.contains("addition"), "{proof}");
    }
}
