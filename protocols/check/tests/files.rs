//! Tests the reader on valid, malformed and malicious files of every format.

#![allow(clippy::unwrap_used)]

#[allow(dead_code)]
use crate::common;

use std::path::{Path, PathBuf};

use check::check::{HistoryCheck, HistoryCheckError, HistoryCheckOptions};
use check::names::{DataModelName, Guarantee};
use check::read::{
    Format, HistoryContents, HistoryReadOptions, ImportedHistory, IndependentKeysMode, NilReadMeaning,
    read_history_from_bytes,
};
use check::{Operation, Outcome, Value};
use common::Random;
use testkit::pick_by_test_depth;

fn samples() -> Vec<(PathBuf, Vec<u8>)> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/histories");
    let mut folders = vec![root];
    let mut files = Vec::new();
    while let Some(folder) = folders.pop() {
        for entry in std::fs::read_dir(folder).unwrap() {
            let path = entry.unwrap().path();
            let ending = path.extension().and_then(|ending| ending.to_str()).unwrap_or_default();
            if path.is_dir() {
                folders.push(path);
            } else if ["bincode", "edn", "json", "jsonl", "log", "txt"].contains(&ending) {
                files.push((path.clone(), std::fs::read(&path).unwrap()));
            }
        }
    }
    files.sort();
    files
}

fn plain(text: &str) -> ImportedHistory {
    read_history_from_bytes("", text.as_bytes(), &HistoryReadOptions::default())
        .unwrap_or_else(|wrong| panic!("{wrong}\n{text}"))
}

fn operations(imported: &ImportedHistory) -> &[Operation] {
    let HistoryContents::Objects(history) = &imported.subject else { panic!("transactions") };
    history.operations()
}

/// Describes each operation in one line: function, key, input, output and outcome.
fn describe_operations(imported: &ImportedHistory) -> Vec<String> {
    operations(imported)
        .iter()
        .map(|operation| {
            let Operation { function, key, input, output, outcome, .. } = operation;
            let list = |values: &[Value]| Value::from(values.to_vec()).to_string();
            let key = key.as_ref().map_or_else(String::new, |key| format!("{key} "));
            format!("{function} {key}{} {} {outcome:?}", list(input), list(output))
        })
        .collect()
}

fn describe_transactions(imported: &ImportedHistory) -> Vec<String> {
    let HistoryContents::Transactions(history) = &imported.subject else { panic!("no transactions") };
    (0..history.len())
        .map(|place| format!("{} {:?}", history.describe_transaction(place), history.outcome_of(place)))
        .collect()
}

fn import_error(text: &str) -> String {
    read_history_from_bytes("", text.as_bytes(), &HistoryReadOptions::default()).unwrap_err().to_string()
}

#[test]
fn all_edn_variants_give_the_same_history() {
    let maps = [
        "{:process 0, :type :invoke, :f :write, :value 1}",
        "{:process 1 :type :invoke :f :read :value nil}",
        "{:process 0, :type :ok, :f :write, :value 1}",
        "#jepsen.history.Op{:index 3, :time 17, :process 1, :type :ok, :f :read, :value 1}",
        "{:process :nemesis :type :info :f :start-partition :value [:isolated {\"n1\" #{\"n2\"}}]}",
        "{:process 2, :type :invoke, :f :cas, :value [1 2]}",
        "{:process 2, :type :fail, :f :cas, :value [1 2], :error [:x {:y #{1}}] :exception #error{:a 1}}",
    ];
    let lines = maps.join("\n");
    let variants = [
        lines.clone(),
        format!("[{lines}]"),
        format!("({lines})"),
        format!("; told by hand\n[{}\n;; the end\n]", maps.join(" ; and then\n")),
        maps.join(" ,, "),
        format!("\u{feff}{lines}\r\n"),
    ];
    for variant in variants {
        let imported = plain(&variant);
        assert_eq!(imported.model, DataModelName::CasRegister);
        assert_eq!(
            describe_operations(&imported),
            ["write [1] [] Ok", "read [] [1] Ok", "cas [1 2] [] Failed"],
            "{variant}"
        );
        assert_eq!(imported.marks.len(), 1);
        assert_eq!(imported.origins[1].completed_nanos(), Some(17));
    }
}

#[test]
fn json_histories_are_read() {
    let list = r#"[{"type":"invoke","f":"txn","value":[["append","x",1],["r","y",null]],"process":0},
                   {"type":"ok","f":"txn","value":[["append","x",1],["r","y",[2]]],"process":0}]"#;
    let lines = list.trim_matches(|c| c == '[' || c == ']').replace("},\n", "}\n");
    for text in [list, &lines] {
        let imported = plain(text);
        assert_eq!((imported.format, imported.model), (Format::Json, DataModelName::ListAppend));
        assert_eq!(describe_transactions(&imported), ["append x 1, read y [2] Ok"]);
    }
    let bank = r#"[{"type":"invoke","f":"read","process":0,"index":0},
                   {"type":"ok","f":"read","process":0,"value":{"0":101,"7":-1},"index":1},
                   {"type":"invoke","f":"transfer","process":1,"value":{"from":0,"to":7,"amount":3}}]"#;
    let imported = plain(bank);
    assert_eq!(imported.model, DataModelName::Bank);
    assert_eq!(describe_operations(&imported), ["read [] [{0 101, 7 -1}] Ok", "transfer [0 7 3] [] Pending"]);
}

/// Balances may be a map, or a list of (account, balance) pairs with no account repeated.
#[test]
fn bank_balances_may_be_a_map_or_a_list() {
    const LINES: &str = r#"{"process":0,"type":"invoke","f":"read"}
        {"process":0,"type":"ok","f":"read","value":SEEN}
        {"process":0,"type":"invoke","f":"transfer","value":{"from":"a","to":"b","amount":3}}
        {"process":0,"type":"ok","f":"transfer","value":{"from":"a","to":"b","amount":3}}
        {"process":0,"type":"invoke","f":"read"}
        {"process":0,"type":"ok","f":"read","value":[["b",8],["a",7]]}"#;
    let judged = |seen: &str| -> Result<Option<bool>, HistoryCheckError> {
        let options =
            HistoryReadOptions { model: Some(DataModelName::Bank), ..HistoryReadOptions::default() };
        let imported = read_history_from_bytes("", LINES.replace("SEEN", seen).as_bytes(), &options).unwrap();
        let mut checking = HistoryCheck::new(imported, &HistoryCheckOptions::default())?;
        while !checking.advance(10_000) {}
        let claims = checking.guarantee_results();
        Ok(claims
            .iter()
            .find(|claim| claim.guarantee == Guarantee::Linearizable)
            .and_then(|claim| claim.holds))
    };
    assert_eq!(judged(r#"[["b",5],["a",10]]"#).unwrap(), Some(true));
    assert_eq!(judged(r#"{"a":10,"b":5}"#).unwrap(), Some(true));
    assert_eq!(judged(r#"[["b",6],["a",10]]"#).unwrap(), Some(false));
    assert!(judged(r#"[["b",5],["b",10]]"#).is_err());
    assert!(judged(r#"["b","a"]"#).is_err());
}

#[test]
fn a_nil_read_found_no_value_unless_an_option_says_otherwise() {
    let edn = "{:process 0 :type :invoke :f :read :value nil}\n{:process 0 :type :ok :f :read :value nil}\n\
               {:process 0 :type :invoke :f :write :value 1}";
    assert_eq!(describe_operations(&plain(edn))[0], "read [] [nothing] Ok");
    let options = HistoryReadOptions {
        nil_reads: Some(NilReadMeaning::UnknownResult),
        ..HistoryReadOptions::default()
    };
    assert_eq!(
        describe_operations(&read_history_from_bytes("", edn.as_bytes(), &options).unwrap())[0],
        "read [] [] Ok"
    );
    let log = "INFO  jepsen.util - 0\t:invoke\t:read\tnil\nINFO  jepsen.util - 0 :ok   :read nil\n";
    assert_eq!(describe_operations(&plain(log)), ["read [] [nothing] Ok"], "etcd: absent");
    let porcupine = "{:process 0, :type :invoke, :f :get, :key \"4\", :value nil}\n\
                     {:process 0, :type :ok, :f :get, :key \"4\", :value \"\"}\n";
    assert_eq!(
        describe_operations(&plain(porcupine)),
        ["get 4 [] [nothing] Ok"],
        "an empty text is an absent key"
    );
}

#[test]
fn etcd_logs() {
    let log = "starting\n\
               INFO  jepsen.util - 3\t:invoke\t:cas\t[1 2]\n\
               INFO  jepsen.util - 4 :invoke :read nil\n\
               INFO  jepsen.util - 3\t:fail\t:cas\t[1 2]\n\
               INFO  jepsen.util - 4 :fail :read :timed-out\n\
               INFO  jepsen.util - :nemesis :info :start nil\n\
               INFO  jepsen.util - 5 :invoke :write 4\n\
               INFO  jepsen.util - 5 :info :write :timed-out\n";
    let imported = read_history_from_bytes(
        "",
        log.as_bytes(),
        &HistoryReadOptions { format: Some(Format::JepsenTextLog), ..HistoryReadOptions::default() },
    );
    let imported = imported.unwrap();
    assert_eq!(imported.model, DataModelName::CasRegister);
    let told = describe_operations(&imported);
    assert_eq!(told, ["compare-and-set [1 2] [] Failed", "read [] [] Failed", "write [4] [] Unknown"]);
    // A typo must not cause an operation to be dropped.
    let slip = "INFO  jepsen.util - 3 :invoke :write 1\nINFO  jepsen.util - 3 :okk :write 1\n";
    let wrong = read_history_from_bytes(
        "",
        slip.as_bytes(),
        &HistoryReadOptions { format: Some(Format::JepsenTextLog), ..HistoryReadOptions::default() },
    );
    let wrong = wrong.unwrap_err().to_string();
    assert!(wrong.starts_with("line 2:") && wrong.contains("“:okk”"), "{wrong}");
}

#[test]
fn missing_invocations_are_placed_as_early_as_possible() {
    let imported = plain(
        "{:process 0 :type :invoke :f :write :value 1}\n{:process 1 :type :ok :f :write :value 2}\n\
         {:process 0 :type :ok :f :write :value 1}\n{:process 1 :type :ok :f :read :value 1}",
    );
    let spans: Vec<_> = operations(&imported)
        .iter()
        .map(|operation| (operation.invoked, operation.completed.unwrap()))
        .collect();
    assert_eq!(describe_operations(&imported), ["write [2] [] Ok", "write [1] [] Ok", "read [] [1] Ok"]);
    assert_eq!(spans, [(0, 2), (1, 4), (3, 5)]);
    assert_eq!(
        imported.origins.iter().map(check::read::OperationFileMetadata::invocation_line).collect::<Vec<_>>(),
        [2, 1, 4]
    );
}

#[test]
fn anonymous_events_are_paired() {
    let imported = plain(
        "{:index 1, :type :invoke :f :read :value nil}\n{:index 2, :type :invoke :f :write :value 425}\n\
         {:index 3, :type :ok :f :write :value 425}\n{:index 9, :type :ok :f :read :value #{2 425}}",
    );
    assert_eq!(imported.model, DataModelName::Set);
    assert_eq!(describe_operations(&imported), ["read [] [[2 425]] Ok", "add [425] [] Ok"]);
    assert_eq!(imported.origins[0].jepsen_index(), Some(1));
}

#[test]
fn independent_keys_are_inferred_only_when_unambiguous() {
    let keyed = "{:process 0 :type :invoke :f :read :value [7 nil]}\n{:process 1 :type :invoke :f :cas :value [8 [1 2]]}\n\
                 {:process 0 :type :ok :f :read :value [7 3]}\n{:process 1 :type :fail :f :cas :value [8 [1 2]]}";
    let imported = plain(keyed);
    assert_eq!(imported.model, DataModelName::CasRegister);
    assert_eq!(describe_operations(&imported), ["read 7 [] [3] Ok", "cas 8 [1 2] [] Failed"]);
    let whole = HistoryReadOptions {
        independent: IndependentKeysMode::NeverSplitKeys,
        ..HistoryReadOptions::default()
    };
    let whole = read_history_from_bytes("", keyed.as_bytes(), &whole).unwrap();
    assert_eq!(describe_operations(&whole)[0], "read [] [[7 3]] Ok");

    let swaps =
        "{:process 0 :type :invoke :f :cas :value [7 8]}\n{:process 0 :type :ok :f :cas :value [7 8]}";
    assert_eq!(describe_operations(&plain(swaps)), ["cas [7 8] [] Ok"], "two values are no key and value");
    let writes = "{:process 0 :type :invoke :f :write :value [7 8]}";
    assert_eq!(describe_operations(&plain(writes)), ["write [[7 8]] [] Pending"], "nobody asked with a key");
    let forced = HistoryReadOptions {
        independent: IndependentKeysMode::AlwaysSplitKeys,
        ..HistoryReadOptions::default()
    };
    assert_eq!(
        describe_operations(&read_history_from_bytes("", writes.as_bytes(), &forced).unwrap()),
        ["write 7 [8] [] Pending"]
    );
    let no_pair = "{:process 0 :type :invoke :f :write :value 7}";
    let wrong = read_history_from_bytes("", no_pair.as_bytes(), &forced).unwrap_err().to_string();
    assert!(
        wrong.starts_with("line 1: write expects [key value] in a history of independent objects"),
        "{wrong}"
    );
}

#[test]
fn transactions_of_every_spelling() {
    let imported = plain(
        "{:type :ok, :value [[:append 5 1] [:r 5 [1]]]}\n{:type :info :value [[:append 5 2]]}\n\
         {:type :fail :value [[:append 5 3]]}\n{:type :ok :value [[:r :x] [:r 5 nil]]}",
    );
    assert_eq!(
        describe_transactions(&imported),
        ["append 5 1, read 5 [1] Ok", "append 5 2 Unknown", "append 5 3 Failed", "read :x, read 5 [] Ok"]
    );
    let long_fork = plain(
        "{:process 0 :type :invoke :f :read :value [[:r 1 nil] [:r 2 nil]]}\n{:process 1 :type :invoke :f :write :value [[:w 2 1]]}\n\
         {:process 1 :type :ok :f :write :value [[:w 2 1]]}\n{:process 0 :type :ok :f :read :value [[:r 1 nil] [:r 2 1]]}",
    );
    assert_eq!(long_fork.model, DataModelName::RwRegister);
    assert_eq!(describe_transactions(&long_fork), ["write 2 1 Ok", "read 1 nil, read 2 1 Ok"]);
    let knossos = plain(
        "[{:process 0 :type :invoke :f :txn :value [[:read :x nil] [:write :y 2]]} {:process 0 :type :ok :f :txn :value [[:read :x 0] [:write :y 2]]}]",
    );
    assert_eq!(describe_transactions(&knossos), ["read :x 0, write :y 2 Ok"]);
    assert!(
        knossos.notes[0].contains("every key is assumed to have the initial value 0"),
        "{:?}",
        knossos.notes
    );
}

#[test]
fn an_initial_value_can_be_given() {
    let text = "{:process 0 :type :invoke :f :read}\n{:process 0 :type :ok :f :read :value 5}\n\
                {:process 1 :type :invoke :f :write :value 1}";
    let options = HistoryReadOptions { initial: Some(5.into()), ..HistoryReadOptions::default() };
    let imported = read_history_from_bytes("", text.as_bytes(), &options).unwrap();
    assert_eq!(describe_operations(&imported), ["write [5] [] Ok", "read [] [5] Ok", "write [1] [] Pending"]);
    assert_eq!((imported.synthetic_operations, &*imported.lanes[2]), (1, "initially"));
    assert_eq!(operations(&imported)[1].invoked, 2);
    let mutex = read_history_from_bytes("", b"{:process 0 :type :invoke :f :acquire}", &options)
        .unwrap_err()
        .to_string();
    assert!(
        mutex.starts_with("--initial does not apply to the mutex model; it applies to registers"),
        "{mutex}"
    );
    let awdit = read_history_from_bytes("", b"r 1 5\n", &options).unwrap();
    assert_eq!(awdit.notes, ["every key is assumed to have the initial value 5"]);
}

#[test]
fn transaction_text_formats_are_read() {
    let awdit = plain("w 0 1\nr 0 1\n-----\nw 1 x\n=====\n\nr 1 x\n");
    assert_eq!(awdit.format, Format::Awdit);
    assert_eq!(describe_transactions(&awdit), ["write 0 1, read 0 1 Ok", "write 1 x Ok", "read 1 x Ok"]);
    let plume = plain("w(1,2,0,0)\nr(1,2,1,7)\nw(1,9,1,-1)\nr(1,0,1,7)\n");
    assert_eq!(plume.format, Format::Plume);
    assert_eq!(describe_transactions(&plume), ["write 1 9 Failed", "write 1 2 Ok", "read 1 2, read 1 0 Ok"]);
    let text = plain("// who\n[x:=1 y==0] [y==?]!\n---\n[x==1]\n");
    assert_eq!(text.format, Format::DbcopText);
    assert_eq!(describe_transactions(&text), ["write x 1, read y nil Ok", "read y Failed", "read x 1 Ok"]);
    for json in [
        r#"[[{"events":[{"Write":{"variable":0,"version":1}},{"Read":{"variable":0,"version":null}}],"committed":true}],[]]"#,
        r#"{"params":{"id":0},"info":"","data":[[{"events":[["w",0,1],["r",0,null]],"committed":true}]]}"#,
        r#"{"data":[[{"events":[{"write":true,"variable":0,"value":1,"success":true},{"write":false,"variable":0,"value":0,"success":true}],"success":true}]]}"#,
    ] {
        let imported = plain(json);
        assert_eq!(imported.format, Format::Dbcop);
        assert_eq!(describe_transactions(&imported), ["write 0 1, read 0 nil Ok"], "{json}");
    }
}

#[test]
fn models_are_guessed_where_that_is_safe() {
    let event = |process: u32, kind: &str, f: &str, value: &str| {
        format!("{{:process {process} :type :{kind} :f :{f} :value {value}}}\n")
    };
    let both = |f: &str, asked: &str, got: &str| event(0, "invoke", f, asked) + &event(0, "ok", f, got);
    let cases = [
        (both("acquire", "nil", "nil"), Some(DataModelName::Mutex)),
        (
            both("enqueue", "1", "1") + &both("dequeue", "nil", "1") + &both("drain", "nil", "[]"),
            Some(DataModelName::Queue),
        ),
        (both("add", "1", "1") + &both("read", "nil", "1"), Some(DataModelName::Counter)),
        (both("add", "1", "1") + &both("read", "nil", "#{1}"), Some(DataModelName::Set)),
        (both("add", "1", "1") + &both("add", "1", "1"), Some(DataModelName::Counter)),
        (both("add", "1", "1") + &both("add", "2", "2"), Some(DataModelName::Set)),
        (both("add", "1", "1") + &both("add", "-2", "-2"), Some(DataModelName::Counter)),
        (both("acquire", "nil", "1") + &both("acquire", "nil", "2"), Some(DataModelName::Lock)),
        (both("append", "1", "1") + &both("read", "nil", "[1]"), Some(DataModelName::Log)),
        (both("read", "nil", "{0 10}"), Some(DataModelName::Bank)),
        (both("append", "\"a\"", "\"a\"") + &both("get", "nil", "\"a\""), Some(DataModelName::Kv)),
        (both("add", "1", "1") + &both("read", "nil", "1") + &both("read", "nil", "[1]"), None),
    ];
    for (text, model) in cases {
        match (read_history_from_bytes("", text.as_bytes(), &HistoryReadOptions::default()), model) {
            (Ok(imported), Some(model)) => assert_eq!(imported.model, model, "{text}"),
            (Err(wrong), None) => assert!(wrong.to_string().contains("specify it with --model"), "{wrong}"),
            (other, _) => panic!("{model:?} expected: {other:?}\n{text}"),
        }
    }
}

#[test]
fn inconsistent_files_are_rejected_with_their_line() {
    let invoke = "{:process 3 :type :invoke :f :read}";
    let ok = "{:process 3 :type :ok :f :read :value 1}";
    let cases = [
        (
            format!("{invoke}\n{invoke}"),
            "line 2: process 3 invokes an operation here while its operation from line 1 is",
        ),
        (
            format!("{invoke}\n{ok}\n{ok}"),
            "line 3: process 3 completes an operation here, but has none in flight; its last operation completed at line 2",
        ),
        (
            format!("{ok}\n{invoke}"),
            "line 2: process 3 invokes an operation here, but its completion at line 1 had no invocation",
        ),
        (
            format!("{invoke}\n{{:process 3 :type :ok :f :write :value 1}}"),
            "line 2: process 3 completes `write` here, but it invoked `read` at line 1",
        ),
        ("{:f :read}".into(), "line 1, column 1: this event has no :type"),
        ("{:type :done}".into(), "line 1, column 1: :done is not a valid event type"),
        ("{:type :ok :process [1]}".into(), "line 1, column 1: [1] is not a valid process"),
        ("{:type :ok :process 1 :f 3}".into(), "line 1, column 1: 3 is not a valid function"),
        ("{:type :ok :process 1 :value 3}".into(), "line 1: this operation has no function"),
        ("[1 2]".into(), "cannot recognise the format of this history (it begins with “[1 2]”)"),
        (
            "[{:type :ok :f :read :process 1} 7]".into(),
            "line 1, column 34: expected an event, which is a map such as",
        ),
        (
            "{:process 1 :type :invoke :f :cas :value 1}".into(),
            "line 1: cas expects [expected new], but got 1",
        ),
        ("{:process 1 :type :invoke :f :write}".into(), "line 1: write expects one value, but got nothing"),
        (
            "{:type :ok :value [[:r 1 nil]]}\n{:process 1 :type :invoke :f :write :value 3}".into(),
            "line 2, column 1: this operation is not a transaction",
        ),
        (
            "{:type :ok :f :txn :value [[:rp 1 nil]]}".into(),
            "line 1: [:rp 1 nil] is not a valid transaction step",
        ),
        (
            "{:type :ok :value [[:append 1 1]]}\n{:type :ok :value [[:w 1 2]]}".into(),
            "line 2: transaction 1 writes key 1, but the keys in this history hold lists",
        ),
        (
            "w(1,2,0,0)\nw(1,3,1,0)".into(),
            "line 2: transaction 0 belongs to session 1 here, but to session 0 at line 1",
        ),
        ("w 1 2\nq 1 2".into(), "line 2: expected `r KEY VALUE`"),
        ("w(1,2,0,0)\nw(1,2)".into(), "line 2: expected `r(key,value,session,transaction)`"),
        (
            "{:process 1 :type :invoke".into(),
            "line 1, column 26: the file ends inside the map that begins at line 1, column 1",
        ),
        ("[[{\"events\":[{\"Peek\":1}]}]]".into(), "line 1, column 2: expected an event such as"),
        (
            "{\"potholes\":\"history\",\"version\":2}".into(),
            "line 1, column 1: this file uses version 2 of the format",
        ),
        (String::new(), "this file contains no operations"),
        ("; nothing\n\n".into(), "this file contains no operations"),
        ("[]".into(), "this file contains no operations"),
        ("hello".into(), "cannot recognise the format of this history (it begins with “hello”)"),
    ];
    for (text, expected) in cases {
        let told = import_error(&text);
        assert!(told.starts_with(expected), "{text}\n{told}");
    }
}

#[test]
fn unsupported_formats_are_rejected_with_advice() {
    let refused = |name: &str, bytes: &[u8]| {
        read_history_from_bytes(name, bytes, &HistoryReadOptions::default()).unwrap_err().to_string()
    };
    assert!(
        refused("store/x/test.jepsen", b"JEPSEN\0\0").contains("use the history.edn file in the same folder")
    );
    assert!(refused("history.bincode", b"\x01\0\0\0").contains("unexpected end of file at byte 4"));
    assert!(refused("T0.log", b"S\0\0\0\0\0\0\0\x01").contains("binary Cobra log"));
    assert!(refused("x.edn", b"\x89PNG\r\n\x1a\n\0\0").contains("binary file"));
    assert!(refused("x.edn", b"{:f \xff}").contains("line 1, column 5: invalid UTF-8"));
}

#[test]
fn malicious_files_are_rejected_or_read_quickly() {
    let deep = format!("{{:type :ok :value {}", "[".repeat(1_000_000));
    assert!(import_error(&deep).contains("nested deeper than the limit of 64"));
    let tags = format!("{{:type :ok :value {}", "#a ".repeat(1_000_000));
    assert!(import_error(&tags).contains("nested deeper than the limit of 64"));
    let token = format!("{{:type :ok :value \"{}", "x".repeat(20 << 20));
    assert!(import_error(&token).contains("this string is longer than the limit"));
    let number = format!("{{:process 1 :type :invoke :f :write :value {}}}", "9".repeat(1_000_000));
    assert_eq!(describe_operations(&plain(&number)).len(), 1);
    let zero = "{:type :ok :process 1 :f :read :value \0}";
    assert!(import_error(zero).contains("binary") || import_error(zero).contains("not a valid value"));
    let ints = format!("{{:process {} :type :invoke :f :write :value {}}}", i64::MIN, i64::MAX);
    assert_eq!(describe_operations(&plain(&ints)), [format!("write [{}] [] Pending", i64::MAX)]);

    // Very many pending operations, and very many anonymous ones.
    let (processes, anonymous) = pick_by_test_depth((10_000, 3_000), (1_000_000, 300_000));
    let mut open = String::new();
    for process in 0..processes {
        open.push_str(&format!("{{:process {process} :type :invoke :f :write :value {}}}\n", process % 7));
    }
    assert_eq!(plain(&open).subject.len(), processes);
    let mut nobody = String::new();
    for number in 0..anonymous {
        nobody.push_str(&format!("{{:type :invoke :f :write :value {number}}}\n"));
    }
    for number in (0..anonymous).rev() {
        nobody.push_str(&format!("{{:type :ok :f :write :value {number}}}\n"));
    }
    let imported = plain(&nobody);
    assert!(operations(&imported).iter().all(|operation| operation.outcome == Outcome::Ok));
}

/// Applies random mutations to a sample file.
fn mutated(random: &mut Random, bytes: &[u8]) -> Vec<u8> {
    const PIECES: [&[u8]; 24] = [
        b"{",
        b"}",
        b"[",
        b"]",
        b"(",
        b")",
        b"\"",
        b"\\",
        b"#",
        b"#_",
        b"^",
        b":",
        b";",
        b"\n",
        b"\0",
        b"\xff",
        b"nil",
        b" -9223372036854775808 ",
        b"99999999999999999999",
        b":type :ok",
        b"#{",
        b"1/0",
        b"\xe2\x82",
        b"---",
    ];
    // Keep it small, so that many mutations can be tried.
    let start = random.below(bytes.len() as u64) as usize * usize::from(random.percent(50));
    let length = 1 + random.below(4_000) as usize;
    let mut bytes = bytes[start..(start + length).min(bytes.len())].to_vec();
    for _ in 0..random.below(5) {
        let at = random.below(bytes.len() as u64 + 1) as usize;
        let end = (at + random.below(200) as usize).min(bytes.len());
        match random.below(6) {
            0 => bytes.truncate(at),
            1 if at < bytes.len() => bytes[at] ^= 1 << random.below(8),
            2 => drop(bytes.drain(at..end)),
            3 => {
                let copy = bytes[at..end].to_vec();
                let to = random.below(bytes.len() as u64 + 1) as usize;
                bytes.splice(to..to, copy);
            }
            4 => {
                let lines: Vec<&[u8]> = bytes.split(|byte| *byte == b'\n').collect();
                let (one, other) = (random.below(lines.len() as u64), random.below(lines.len() as u64));
                let mut lines = lines.clone();
                lines.swap(one as usize, other as usize);
                bytes = lines.join(&b'\n');
            }
            _ => {
                let piece = PIECES[random.below(PIECES.len() as u64) as usize];
                bytes.splice(at..at, piece.iter().copied());
            }
        }
    }
    bytes
}

/// Run `FUZZ=1000000 cargo test -p potholes-check files` for more cases. A failure reports its seed.
#[test]
fn mutated_files_never_cause_a_panic() {
    let samples = samples();
    let tries: u64 = std::env::var("FUZZ")
        .ok()
        .and_then(|tries| tries.parse().ok())
        .unwrap_or(pick_by_test_depth(500, 20_000));
    let (mut read, mut refused, mut judged) = (0_u64, 0_u64, 0_u64);
    for seed in 0..tries {
        let mut random = Random(seed);
        let (path, bytes) = &samples[random.below(samples.len() as u64) as usize];
        let bytes = mutated(&mut random, bytes);
        let format = random.percent(20).then(|| Format::ALL[random.below(Format::ALL.len() as u64) as usize]);
        let model = random
            .percent(20)
            .then(|| DataModelName::ALL[random.below(DataModelName::ALL.len() as u64) as usize]);
        let independent = if random.percent(10) {
            IndependentKeysMode::AlwaysSplitKeys
        } else {
            IndependentKeysMode::AutoDetect
        };
        let options = HistoryReadOptions { format, model, independent, ..HistoryReadOptions::default() };
        let name = path.display().to_string();
        let tried = std::panic::catch_unwind(|| match read_history_from_bytes(&name, &bytes, &options) {
            Err(wrong) => {
                assert!(!wrong.to_string().is_empty());
                (false, false)
            }
            Ok(imported) => {
                let Ok(mut checking) = HistoryCheck::new(imported, &HistoryCheckOptions::default()) else {
                    return (true, false);
                };
                for _ in 0..50 {
                    if checking.advance(500) {
                        break;
                    }
                }
                (
                    true,
                    checking
                        .guarantee_results()
                        .iter()
                        .all(|claim| claim.holds != Some(false) || claim.evidence.is_some()),
                )
            }
        });
        match tried {
            Ok((false, _)) => refused += 1,
            Ok((true, had_reasons)) => {
                read += 1;
                judged += u64::from(had_reasons);
            }
            Err(_) => panic!("seed {seed} of {name}"),
        }
    }
    assert!(read > tries / 20 && refused > tries / 20, "{read} read, {refused} refused, {judged} judged");
}

#[test]
fn a_register_may_hold_lists() {
    let register = "{:process 0 :type :invoke :f :write :value [\"a\" \"b\"]}\n\
                    {:process 0 :type :ok :f :write :value [\"a\" \"b\"]}\n\
                    {:process 1 :type :invoke :f :read :value nil}\n\
                    {:process 1 :type :ok :f :read :value [\"a\" \"b\"]}\n";
    assert_eq!(plain(register).model, DataModelName::Register);
}
