//! Round-trip tests: a history that is written and read back is unchanged.

#![allow(clippy::unwrap_used)]

use std::sync::Arc;

use check::isolation::TransactionHistory;
use check::names::{DataModelName, Guarantee};
use check::read::{HistoryContents, HistoryReadOptions, ImportedHistory, read_history_from_bytes};
use check::write::{OutputFormat, write_history};
use check::{History, Operation, Outcome, Value, Values};
use proptest::prelude::*;

const FORMS: [OutputFormat; 3] = [OutputFormat::JsonLines, OutputFormat::Edn, OutputFormat::Json];

fn written(history: &ImportedHistory, form: OutputFormat) -> String {
    let mut bytes = Vec::new();
    write_history(history, form, &mut bytes).unwrap();
    String::from_utf8(bytes).unwrap()
}

fn word() -> impl Strategy<Value = Value> {
    let words =
        ["true", ":x", "1.5", "1/2", "##Inf", "12345678901234567890", "a b", "nil", "5N", "\\a", ":a/b", ""];
    prop::sample::select(words.to_vec()).prop_map(|word| Value::Word(Arc::from(word)))
}

fn value() -> impl Strategy<Value = Value> {
    let leaf = prop_oneof![
        Just(Value::Nil),
        any::<i64>().prop_map(Value::from),
        (0..4_i64).prop_map(Value::from),
        any::<String>().prop_map(|text| Value::from(text.as_str())),
        prop::sample::select(vec!["", "7", "word", "map", "nil", ":k"]).prop_map(Value::from),
        word(),
    ];
    leaf.prop_recursive(3, 12, 4, |inner| {
        prop_oneof![
            prop::collection::vec(inner.clone(), 0..4).prop_map(Value::from),
            prop::collection::vec((inner.clone(), inner), 0..3).prop_map(Value::map),
        ]
    })
}

#[derive(Clone, Debug)]
struct Draft {
    function: &'static str,
    key: Option<&'static str>,
    given: Vec<Value>,
    brought: Vec<Value>,
    outcome: Outcome,
    process: u64,
}

/// Generates operations with arguments and results that suit their model.
fn draft() -> impl Strategy<Value = (DataModelName, Draft)> {
    let functions = prop::sample::select(vec![
        (DataModelName::Kv, "read", 0, 1),
        (DataModelName::Kv, "get", 0, 1),
        (DataModelName::Kv, "write", 1, 0),
        (DataModelName::Kv, "put", 1, 0),
        (DataModelName::Kv, "append", 1, 0),
        (DataModelName::Kv, "delete", 0, 0),
        (DataModelName::Kv, "cas", 2, 0),
        (DataModelName::Kv, "compare-and-set", 2, 0),
        (DataModelName::Mutex, "acquire", 0, 1),
        (DataModelName::Mutex, "release", 0, 0),
        (DataModelName::Queue, "enqueue", 1, 0),
        (DataModelName::Queue, "dequeue", 0, 1),
        (DataModelName::Queue, "drain", 0, 1),
        (DataModelName::Bank, "transfer", 3, 0),
        (DataModelName::Bank, "read", 0, 1),
        (DataModelName::Counter, "inc", 1, 0),
        (DataModelName::Counter, "dec", 0, 0),
        (DataModelName::Log, "append", 1, 1),
        (DataModelName::Log, "read", 1, 1),
        (DataModelName::Set, "contains", 1, 1),
    ]);
    let outcomes = prop::sample::select(vec![
        Outcome::Ok,
        Outcome::Ok,
        Outcome::Failed,
        Outcome::Unknown,
        Outcome::Pending,
    ]);
    let values = || prop::collection::vec(value(), 3);
    (functions, values(), values(), outcomes, 0..4_u64, any::<(bool, bool)>()).prop_map(
        |((model, function, given, brings), inputs, outputs, outcome, process, (known, keyed))| {
            let sees = outcome == Outcome::Ok || outcome == Outcome::Failed && function == "cas";
            let brings = if function == "cas" && outcome == Outcome::Failed { 1 } else { brings };
            let brought = outputs.into_iter().take(if sees && known { brings } else { 0 }).collect();
            let key = (keyed && model == DataModelName::Kv).then_some("k");
            let draft = Draft {
                function,
                key,
                given: inputs.into_iter().take(given).collect(),
                brought,
                outcome,
                process,
            };
            (model, draft)
        },
    )
}

/// Builds a sequential history from the drafts of one model.
fn history(drafts: &[(DataModelName, Draft)], model: DataModelName) -> Option<ImportedHistory> {
    let mut operations: Vec<Operation> = Vec::new();
    let mut processes: Vec<u64> = Vec::new();
    let mut at = 0;
    for (_, draft) in drafts.iter().filter(|(of, _)| *of == model) {
        let process = processes.iter().position(|process| *process == draft.process).unwrap_or_else(|| {
            processes.push(draft.process);
            processes.len() - 1
        });
        if operations
            .iter()
            .any(|earlier| earlier.process == process as u64 && earlier.outcome == Outcome::Pending)
        {
            continue;
        }
        operations.push(Operation {
            id: at,
            lane: process as u32,
            process: process as u64,
            function: draft.function.into(),
            key: draft.key.map(Arc::from),
            input: Values::from_vec(draft.given.clone()),
            output: Values::from_vec(draft.brought.clone()),
            invoked: at,
            completed: (draft.outcome != Outcome::Pending).then_some(at + 1),
            outcome: draft.outcome,
        });
        at += if draft.outcome == Outcome::Pending { 1 } else { 2 };
    }
    if operations.is_empty() {
        return None;
    }
    let lanes = (0..processes.len()).map(|lane| Arc::from(format!("c{lane}"))).collect();
    let history = History::from_operations(operations).unwrap();
    Some(ImportedHistory::from_history(Some(model), history, lanes, &|at| Some(at as i64 * 10)))
}

fn objects(imported: &ImportedHistory) -> &[Operation] {
    let HistoryContents::Objects(history) = &imported.subject else { panic!("transactions") };
    history.operations()
}

proptest! {
    #![proptest_config(ProptestConfig { cases: testkit::pick_by_test_depth(10, 400), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn operations_come_back(drafts in prop::collection::vec(draft(), 1..20)) {
        for model in DataModelName::ALL {
            let Some(history) = history(&drafts, *model) else { continue };
            for form in FORMS {
                let text = written(&history, form);
                let options = HistoryReadOptions { model: Some(*model), ..HistoryReadOptions::default() };
                let back = read_history_from_bytes("", text.as_bytes(), &options).unwrap_or_else(|wrong| panic!("{wrong}\n{text}"));
                prop_assert_eq!(objects(&back), objects(&history), "{:?}\n{}", form, text);
                prop_assert_eq!(&back.lanes, &history.lanes);
                let times = |imported: &ImportedHistory| -> Vec<_> {
                    imported.origins.iter().map(|origin| (origin.invoked_nanos(), origin.completed_nanos())).collect()
                };
                prop_assert_eq!(times(&back), times(&history));
            }
        }
    }
}

/// A compare-and-set to a pair looks like a keyed operation in Jepsen's `independent` format.
#[test]
fn a_cas_to_a_pair_is_not_mistaken_for_a_keyed_operation() {
    let pair = |one: i64, other: i64| Value::from(vec![Value::from(one), Value::from(other)]);
    let draft = Draft {
        function: "cas",
        key: None,
        given: vec![Value::from(5), pair(1, 2)],
        brought: vec![],
        outcome: Outcome::Ok,
        process: 0,
    };
    let history = history(&[(DataModelName::Kv, draft)], DataModelName::Kv).unwrap();
    let options = HistoryReadOptions { model: Some(DataModelName::Kv), ..HistoryReadOptions::default() };
    for form in FORMS {
        let text = written(&history, form);
        let back = read_history_from_bytes("", text.as_bytes(), &options).unwrap();
        assert_eq!(objects(&back), objects(&history), "{form:?}\n{text}");
        // Without the exact input, only a `key` field rules that reading out, and EDN has none.
        let by_hand = text.replace(",\"input\":[5,[1,2]]", "").replace(", :input [5 [1 2]]", "");
        assert_ne!(by_hand, text);
        let back = read_history_from_bytes("", by_hand.as_bytes(), &options).unwrap();
        let key = objects(&back)[0].key.as_deref();
        assert_eq!(key, (form == OutputFormat::Edn).then_some("5"), "{form:?}\n{by_hand}");
    }
}

fn describe(history: &TransactionHistory) -> Vec<String> {
    let mut told: Vec<String> = (0..history.len())
        .map(|place| {
            let transaction = history.get(place);
            let process = history.original_process_id(transaction.process);
            let began = transaction.began.is_some();
            format!("{process} {began} {:?} {}", transaction.outcome, history.describe_transaction(place))
        })
        .collect();
    told.sort();
    told
}

#[test]
fn transactions_round_trip_with_their_conventions() {
    let files: [&str; 4] = [
        "w 0 1\nr :x y\n---\nr 0 1\n===\nr 1 5\nw 1 6",
        "w(1,2,0,0)\nr(1,0,1,1)\nw(1,9,1,-1)",
        "{:type :invoke, :process 1, :value [[:append 5 1] [:r 5 nil]]}\n\
         {:type :invoke, :process 2, :value [[:r 5 nil]]}\n\
         {:type :ok, :process 1, :value [[:append 5 1] [:r 5 [1]]]}\n\
         {:type :ok, :process 2, :value [[:r 5]]}\n\
         {:type :invoke, :process 1, :value [[:append :y \"a\"]]}\n\
         {:type :info, :process :nemesis, :f :kill, :value [\"n1\"]}\n\
         {:type :fail, :process 1, :value [[:append :y \"a\"]]}\n\
         {:type :invoke, :process 3, :value [[:append 5 2]]}",
        "[[{\"events\":[{\"Write\":{\"variable\":0,\"version\":1}}],\"committed\":true}],\
         [{\"events\":[{\"Read\":{\"variable\":0,\"version\":null}}],\"committed\":false}]]",
    ];
    for file in files {
        let first = read_history_from_bytes("", file.as_bytes(), &HistoryReadOptions::default()).unwrap();
        for form in FORMS {
            let text = written(&first, form);
            let back = read_history_from_bytes("", text.as_bytes(), &HistoryReadOptions::default()).unwrap();
            let (HistoryContents::Transactions(one), HistoryContents::Transactions(other)) =
                (&first.subject, &back.subject)
            else {
                panic!("{text}");
            };
            assert_eq!(describe(one), describe(other), "{text}");
            assert_eq!(back.marks.len(), first.marks.len());
            if form == OutputFormat::JsonLines {
                assert_eq!(one.conventions(), other.conventions(), "{text}");
            }
        }
    }
}

#[test]
fn what_jepsen_reads_is_what_jepsen_writes() {
    let text = "{:index 0, :type :invoke, :process 0, :client \"process 7\", :f :cas, :value [1 2]}\n\
                {:index 1, :type :fail, :process 0, :client \"process 7\", :f :cas, :value [1 2]}\n\
                {:index 2, :type :info, :process :nemesis, :f :kill, :value nil}\n\
                {:index 3, :type :invoke, :process 0, :client \"process 7\", :f :read, :value nil}\n\
                {:index 4, :type :ok, :process 0, :client \"process 7\", :f :read, :value 3}\n";
    let history = read_history_from_bytes("", text.as_bytes(), &HistoryReadOptions::default()).unwrap();
    assert_eq!(written(&history, OutputFormat::Edn), text);
}

#[test]
fn messages_round_trip() {
    let text = r#"{"potholes":"history","version":1,"model":"set"}
{"index":0,"time":3,"type":"invoke","process":0,"client":"c0","f":"add","key":null,"value":7}
{"index":1,"time":9,"type":"ok","process":0,"client":"c0","f":"add","key":null,"value":7}
{"message":"gossip","from":"n0","to":"n1","time":4,"ended":5}
{"message":"gossip","from":"n0","to":"n2","time":4,"ended":6,"lost":"cut"}
{"message":"a \"b\"","from":"n1","to":"n0","time":8}
"#;
    let read = read_history_from_bytes("run.jsonl", text.as_bytes(), &HistoryReadOptions::default()).unwrap();
    assert_eq!((read.subject.len(), read.messages.len()), (1, 3));
    assert_eq!((&*read.messages[2].name, read.messages[2].ended), ("a \"b\"", None));
    assert_eq!(written(&read, OutputFormat::JsonLines), text);
    assert!(!written(&read, OutputFormat::Edn).contains("gossip"), "Jepsen's tools know no messages");
    let lacks = text.replace(r#""to":"n1","#, "");
    let wrong =
        read_history_from_bytes("run.jsonl", lacks.as_bytes(), &HistoryReadOptions::default()).unwrap_err();
    assert_eq!(wrong.line, Some(4));
    assert!(wrong.to_string().contains("a message needs the fields message, from, to and time"), "{wrong}");
}

#[test]
fn the_header_lists_the_expected_guarantees() {
    let text = r#"{"potholes":"history","version":1,"model":"set","asked":["no-lost-write","convergent"]}
{"index":0,"time":3,"type":"invoke","process":0,"client":"c0","f":"add","key":null,"value":7}
{"index":1,"time":9,"type":"ok","process":0,"client":"c0","f":"add","key":null,"value":7}
"#;
    let read = read_history_from_bytes("run.jsonl", text.as_bytes(), &HistoryReadOptions::default()).unwrap();
    assert!(
        read.is_expected_to_hold(Guarantee::NoLostWrite)
            && !read.is_expected_to_hold(Guarantee::Linearizable)
    );
    assert_eq!(written(&read, OutputFormat::JsonLines), text);
    let misspelt = text.replace("convergent", "convergend");
    let wrong = read_history_from_bytes("run.jsonl", misspelt.as_bytes(), &HistoryReadOptions::default())
        .unwrap_err();
    assert!(wrong.line == Some(1) && wrong.to_string().contains("convergend"), "{wrong}");
}
