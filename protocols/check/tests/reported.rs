//! Regression tests with histories reconstructed from the reports of users who check real clusters. Each file
//! represents a kind of problem, and the tests here cover further cases of it.

use std::path::Path;

use check::check::{HistoryCheck, HistoryCheckOptions};
use check::read::{HistoryReadOptions, read_history_from_bytes};

use crate::common::one_wrong_read::long_register_history;

/// Checks one guarantee, and returns the verdict and all accompanying text.
pub(crate) fn judged(
    name: &str,
    bytes: &[u8],
    options: &HistoryReadOptions,
    guarantee: &str,
) -> (&'static str, String) {
    let imported = match read_history_from_bytes(name, bytes, options) {
        Ok(imported) => imported,
        Err(wrong) => return ("refused", wrong.to_string()),
    };
    let mut said = imported.notes.clone();
    let request = HistoryCheckOptions {
        guarantees: vec![guarantee.parse().unwrap()],
        ..HistoryCheckOptions::default()
    };
    let mut checking = match HistoryCheck::new(imported, &request) {
        Ok(checking) => checking,
        Err(wrong) => return ("refused", wrong.to_string()),
    };
    while !checking.advance(10_000) {}
    let claim = checking.guarantee_results().remove(0);
    said.extend(claim.undecided);
    if let Some(evidence) = claim.evidence {
        said.push(evidence.sentence);
        said.extend(evidence.operations.iter().map(|shown| format!("{} {}", shown.client, shown.label)));
        said.extend(evidence.because);
    }
    let comes_out = match claim.holds {
        Some(true) => "holds",
        Some(false) => "broken",
        None => "open",
    };
    (comes_out, said.join("\n"))
}

pub(crate) fn plainly(text: &str, guarantee: &str) -> (&'static str, String) {
    judged("", text.as_bytes(), &HistoryReadOptions::default(), guarantee)
}

#[test]
fn every_reported_history_gets_its_expected_verdict() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/histories/reported");
    let table = include_str!("histories/reported/VERDICTS.tsv");
    let mut wrong = Vec::new();
    for line in table.lines().skip(1) {
        let [file, model, form, guarantee, comes_out, told] = line.split('\t').collect::<Vec<_>>()[..] else {
            panic!("{line}")
        };
        let options = HistoryReadOptions {
            model: (!model.is_empty()).then(|| model.parse().unwrap()),
            format: (!form.is_empty()).then(|| form.parse().unwrap()),
            ..HistoryReadOptions::default()
        };
        let bytes = std::fs::read(folder.join(file)).unwrap();
        let (found, said) = judged(file, &bytes, &options, guarantee);
        if found != comes_out || !said.contains(told) {
            wrong.push(format!("{file}, {guarantee}: {found}, not {comes_out} with “{told}”\n{said}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
}

#[test]
fn one_wrong_read_is_found_and_explained_among_thousands_of_calls() {
    for calls in testkit::every_nth_unless_deep([1_600, 7_000], 2) {
        assert_eq!(plainly(&long_register_history(calls, false), "linearizable").0, "holds");
        let (found, said) = plainly(&long_register_history(calls, true), "linearizable");
        assert!(found == "broken" && said.contains("explains"), "{calls}: {said}");
    }
}

#[test]
fn a_singleton_set_is_not_a_type_mismatch() {
    let text = "{:process 0, :type :invoke, :f :add, :value 1}\n{:process 0, :type :ok, :f :add, :value 1}\n\
                {:process 0, :type :invoke, :f :add, :value 3}\n{:process 0, :type :ok, :f :add, :value 3}\n\
                {:process 1, :type :invoke, :f :read, :value nil}\n{:process 1, :type :ok, :f :read, :value [3]}\n";
    let (found, said) = plainly(text, "linearizable");
    assert!(found == "broken" && said.contains("[3]") && !said.contains("only in its type"), "{said}");
}

#[test]
fn a_history_without_processes_says_nothing_of_sessions() {
    let text = "{:type :invoke, :f :write, :value 1}\n{:type :ok, :f :write, :value 1}\n\
                {:type :invoke, :f :write, :value 2}\n{:type :ok, :f :write, :value 2}\n\
                {:type :invoke, :f :read, :value nil}\n{:type :ok, :f :read, :value LAST}\n";
    let stale = text.replace("LAST", "1");
    assert_eq!(plainly(&stale, "linearizable").0, "broken");
    for guarantee in ["sequential", "read-your-writes", "monotonic-reads", "pram"] {
        let (found, said) = plainly(&stale, guarantee);
        assert_eq!(found, "open", "{guarantee}");
        assert!(said.contains("events have no process") && said.contains("which client issued"), "{said}");
    }
}

#[test]
fn a_response_for_another_key_is_rejected_with_both_lines() {
    let lines = "{\"type\":\"invoke\",\"process\":1,\"f\":\"read\",\"key\":\"a\"}\n\
                 {\"type\":\"ok\",\"process\":1,\"f\":\"read\",\"key\":\"b\",\"value\":1}";
    let (found, said) = plainly(lines, "linearizable");
    assert_eq!(
        (found, &*said),
        (
            "refused",
            "line 2: this response does not match its request at line 1: the request is for key a, \
             but the response is for key b"
        )
    );
    let independent = "{:process 0, :type :invoke, :f :read, :value [5 nil]}\n\
                       {:process 0, :type :ok, :f :read, :value [6 1]}";
    let (found, said) = plainly(independent, "linearizable");
    assert_eq!(found, "refused");
    assert!(
        said.starts_with("line 2: ")
            && said.contains("the request is for key 5, but the response is for key 6"),
        "{said}"
    );
}

#[test]
fn a_transactions_response_must_match_its_request() {
    let told = |answer: &str| {
        let text = format!(
            "{{:process 0, :type :invoke, :f :txn, :value [[:append 1 1] [:r 2 nil]]}}\n\
             {{:process 0, :type :ok, :f :txn, :value {answer}}}"
        );
        plainly(&text, "serializable")
    };
    assert_eq!(told("[[:append 1 1] [:r 2 []]]").0, "holds");
    for (answer, because) in [
        ("[[:append 1 1]]", "the request has 2 steps, but the response has 1"),
        ("[[:append 1 1] [:r 3 []]]", "step 2 is `read 2` in the request, but `read 3` in the response"),
        (
            "[[:append 1 2] [:r 2 []]]",
            "step 1 is `append 1 to 1` in the request, but `append 2 to 1` in the response",
        ),
    ] {
        let (found, said) = told(answer);
        assert_eq!(found, "refused");
        assert!(said.ends_with(because), "{said}");
    }
}

/// PowerShell's `>` and `Out-File` write UTF-16.
#[test]
fn any_form_may_be_in_utf_16() {
    let edn = include_str!("histories/reported/unique-ids.edn");
    let log = include_str!("histories/reported/set-history.txt");
    for (text, comes_out) in [(edn, "broken"), (log, "holds")] {
        let marked = format!("\u{feff}{}", text.replace('\n', "\r\n"));
        for bytes in [
            marked.encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<u8>>(),
            marked.encode_utf16().flat_map(u16::to_be_bytes).collect(),
        ] {
            let options = HistoryReadOptions {
                model: (comes_out == "holds").then(|| "set".parse().unwrap()),
                ..HistoryReadOptions::default()
            };
            assert_eq!(judged("", &bytes, &options, "linearizable").0, comes_out);
        }
    }
}

/// Uses Jepsen's own log format, with transactions and strings.
#[test]
fn a_text_log_is_checked_like_edn() {
    let log = "2024-02-10 18:10:58,541{GMT}\tINFO\t[jepsen worker 0] jepsen.util: 0\t:invoke\t:txn\t[[:append \"a b\" 1]]\n\
               2024-02-10 18:10:58,551{GMT}\tINFO\t[jepsen worker 0] jepsen.util: 0\t:ok\t:txn\t[[:append \"a b\" 1]]\n\
               2024-02-10 18:10:58,561{GMT}\tINFO\t[jepsen nemesis] jepsen.util: :nemesis\t:info\t:start\tnil\n\
               2024-02-10 18:10:58,571{GMT}\tINFO\t[jepsen worker 1] jepsen.util: 1\t:invoke\t:txn\t[[:r \"a b\" nil]]\n\
               2024-02-10 18:10:58,581{GMT}\tINFO\t[jepsen worker 1] jepsen.util: 1\t:ok\t:txn\t[[:r \"a b\" []]]\n";
    assert_eq!(plainly(log, "strict-serializable").0, "broken");
    assert_eq!(plainly(log, "serializable").0, "holds");
}

#[test]
fn a_read_that_leaves_out_an_account_with_money_is_not_linearizable() {
    let bytes = include_bytes!("histories/reported/bank-one-account-missing.edn");
    let imported = read_history_from_bytes("", bytes, &HistoryReadOptions::default()).unwrap();
    let mut checking = HistoryCheck::new(imported, &HistoryCheckOptions::default()).unwrap();
    while !checking.advance(10_000) {}
    let holds = |name: &str| {
        let claims = checking.guarantee_results();
        claims.iter().find(|claim| claim.guarantee.name() == name).and_then(|claim| claim.holds)
    };
    assert_eq!((holds("linearizable"), holds("conservation")), (Some(false), Some(false)));
}
