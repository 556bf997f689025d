//! Tests the clients against a small server that is either correct or has one bug.

use std::collections::{BTreeMap, BTreeSet};

use rand::TryRng;
use serde_json::{Value, json};

use crate::{
    LogEndOffsets, MaelstromService, RequestOutcome, Workload, WorkloadClient, WorkloadOptions,
    WorkloadRequest,
};

/// A deterministic generator: a mixed Weyl sequence.
pub struct Draws(pub u64);

impl TryRng for Draws {
    type Error = std::convert::Infallible;
    fn try_next_u32(&mut self) -> Result<u32, Self::Error> {
        self.try_next_u64().map(|drawn| (drawn >> 32) as u32)
    }
    fn try_next_u64(&mut self) -> Result<u64, Self::Error> {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        Ok(mixed ^ (mixed >> 31))
    }
    fn try_fill_bytes(&mut self, bytes: &mut [u8]) -> Result<(), Self::Error> {
        bytes.chunks_mut(8).for_each(|chunk| {
            let drawn = self.try_next_u64().unwrap_or_default().to_le_bytes();
            chunk.copy_from_slice(&drawn[..chunk.len()]);
        });
        Ok(())
    }
}

/// A correct single-node server.
#[derive(Default)]
struct Server {
    ids: u64,
    set: Vec<Value>,
    sum: i64,
    cells: BTreeMap<String, Value>,
    logs: BTreeMap<String, Vec<Value>>,
}

impl Server {
    fn reply(&mut self, workload: Workload, body: &Value) -> Value {
        let kind = body["type"].as_str().unwrap();
        let key = body["key"].to_string();
        let mut reply = match kind {
            "echo" => json!({"echo": body["echo"]}),
            "generate" => {
                self.ids += 1;
                json!({"id": self.ids})
            }
            "broadcast" => {
                self.set.push(body["message"].clone());
                json!({})
            }
            "add" if workload == Workload::GSet => {
                self.set.push(body["element"].clone());
                json!({})
            }
            "add" => {
                self.sum += body["delta"].as_i64().unwrap();
                json!({})
            }
            "read" if workload == Workload::Broadcast => json!({"messages": self.set}),
            "read" if workload == Workload::GSet => json!({"value": self.set}),
            "read" if workload == Workload::LinKv => match self.cells.get(&key) {
                Some(value) => json!({"value": value}),
                None => return json!({"type": "error", "code": 20, "text": "not there", "in_reply_to": 1}),
            },
            "read" => json!({"value": self.sum}),
            "write" => {
                self.cells.insert(key, body["value"].clone());
                json!({})
            }
            "cas" if self.cells.get(&key) == Some(&body["from"]) => {
                self.cells.insert(key, body["to"].clone());
                json!({})
            }
            "cas" => return json!({"type": "error", "code": 22, "text": "other value", "in_reply_to": 1}),
            "send" => {
                let log = self.logs.entry(body["key"].as_str().unwrap().to_owned()).or_default();
                log.push(body["msg"].clone());
                json!({"offset": log.len() - 1})
            }
            "poll" => {
                let mut messages = serde_json::Map::new();
                for (log, from) in body["offsets"].as_object().unwrap() {
                    let log_of = self.logs.entry(log.clone()).or_default();
                    let from = from.as_u64().unwrap() as usize;
                    let pairs: Vec<Value> = log_of
                        .iter()
                        .enumerate()
                        .skip(from)
                        .map(|(offset, message)| json!([offset, message]))
                        .collect();
                    messages.insert(log.clone(), json!(pairs));
                }
                json!({"msgs": messages})
            }
            "commit_offsets" | "acquire" | "release" => json!({}),
            "leader" => json!({"leader": "n1", "term": 1}),
            "list_committed_offsets" => json!({"offsets": {}}),
            "txn" => {
                let mut steps = body["txn"].as_array().unwrap().clone();
                for step in &mut steps {
                    let cell = self.cells.entry(step[1].to_string()).or_default();
                    match step[0].as_str().unwrap() {
                        "r" => step[2] = cell.clone(),
                        "w" => *cell = step[2].clone(),
                        "append" => match cell {
                            Value::Array(items) => items.push(step[2].clone()),
                            _ => *cell = json!([step[2]]),
                        },
                        other => panic!("{other}"),
                    }
                }
                json!({"txn": steps})
            }
            other => panic!("{other}"),
        };
        reply["type"] = format!("{kind}_ok").into();
        reply["in_reply_to"] = 1.into();
        reply
    }
}

#[test]
fn names_read_back() {
    for workload in Workload::ALL {
        assert_eq!(workload.name().parse(), Ok(*workload));
    }
    let wrong = "raft".parse::<Workload>().unwrap_err();
    assert!(wrong.starts_with("unknown workload “raft”. The workloads are echo, unique-ids,"), "{wrong}");
}

#[test]
fn clients_send_valid_requests_with_unique_values() {
    for workload in Workload::ALL.iter().copied() {
        let (mut server, mut draws) = (Server::default(), Draws(7));
        let mut clients: Vec<WorkloadClient> =
            (0..3).map(|who| WorkloadClient::new(workload, who, 3)).collect();
        let mut functions = BTreeSet::new();
        let mut written = BTreeSet::new();
        for turn in 0..1500 {
            let client = &mut clients[turn % 3];
            let request = client.next_request(&mut draws);
            functions.insert(request.function);
            let values: Vec<String> = match (workload.checker_model_name(), request.function) {
                ("set", "add") | ("kv", "write") => vec![request.input[0].to_string()],
                ("kv", "cas") => vec![request.input[1].to_string()],
                ("kafka", "send") => vec![request.input[0][0][2].to_string()],
                (_, "txn") => {
                    assert!((1..=4).contains(&request.input.len()));
                    request
                        .input
                        .iter()
                        .filter(|step| step[0] != "r")
                        .map(|step| step[2].to_string())
                        .collect()
                }
                _ => Vec::new(),
            };
            for value in values {
                assert!(written.insert(value), "{workload}: {request:?}");
            }
            let reply = server.reply(workload, &request.body);
            let answer = client
                .handle_response(&request, &reply)
                .unwrap_or_else(|wrong| panic!("{workload}: {wrong}"));
            let conflicts = request.function == "cas";
            assert!(
                matches!(answer, RequestOutcome::Ok(_)) || conflicts,
                "{workload}: {request:?} {answer:?}"
            );
        }
        let expected: &[&str] = match workload.checker_model_name() {
            "" if workload == Workload::Election => &["leader"],
            "" => &["echo"],
            "mutex" => &["acquire", "release"],
            "unique-ids" => &["generate"],
            "set" | "counter" => &["add", "read"],
            "kv" => &["cas", "read", "write"],
            "kafka" => &["assign", "commit_offsets", "poll", "send"],
            _ => &["txn"],
        };
        assert!(functions.iter().eq(expected), "{workload}: {functions:?}");
        let mut lasts = 0;
        while let Some(request) = clients[0].next_final_read() {
            let reply = server.reply(workload, &request.body);
            clients[0].handle_response(&request, &reply).unwrap();
            lasts += 1;
            assert!(lasts < 5, "{workload}");
        }
        assert_eq!(lasts > 0, workload.has_final_reads(), "{workload}");
    }
}

#[test]
fn all_clients_rotate_keys_together() {
    let mut draws = Draws(1);
    let options = WorkloadOptions { keys: 2, writes: 10, steps: 1 };
    let mut writes: BTreeMap<String, u64> = BTreeMap::new();
    let mut clients: Vec<WorkloadClient> =
        (0..4).map(|who| WorkloadClient::with_options(Workload::TxnListAppend, who, 4, options)).collect();
    for turn in 0..4000 {
        let request = clients[turn % 4].next_request(&mut draws);
        if request.input[0][0] == "append" {
            *writes.entry(request.input[0][1].to_string()).or_default() += 1;
        }
    }
    assert!(writes.len() > 100, "{}", writes.len());
    assert!(writes.values().all(|count| *count <= 20), "{writes:?}");
}

fn told(workload: &str, words: &str, reply: Value) -> Result<RequestOutcome, String> {
    let workload: Workload = workload.parse()?;
    let words: Vec<&str> = words.split(' ').collect();
    let request = WorkloadRequest::parse(workload, words[0], &words[1..])?;
    WorkloadClient::new(workload, 0, 1).handle_response(&request, &reply)
}

#[test]
fn responses_map_to_outcomes() {
    let ok = |output: Value| Ok(RequestOutcome::Ok(output.as_array().unwrap().clone()));
    let error = |code: u32| json!({"type": "error", "code": code, "text": "so"});
    let so = || "so".to_owned();
    assert_eq!(told("lin-kv", "read 1", json!({"type": "read_ok", "value": 3, "msg_id": 1})), ok(json!([3])));
    assert_eq!(told("lin-kv", "read 1", error(20)), ok(json!([null])));
    assert_eq!(told("lin-kv", "read 1", error(13)), Ok(RequestOutcome::Failed(13, so())));
    assert_eq!(told("lin-kv", "cas 1 2 3", error(22)), Ok(RequestOutcome::Failed(22, so())));
    assert_eq!(told("lin-kv", "write 1 2", error(13)), Ok(RequestOutcome::Unknown(13, so())));
    assert_eq!(told("lin-kv", "write 1 2", error(1234)), Ok(RequestOutcome::Unknown(1234, so())));
    assert_eq!(
        told("broadcast", "read", json!({"type": "read_ok", "messages": [2, 1]})),
        ok(json!([[2, 1]]))
    );
    assert_eq!(
        told("kafka", "send a 7", json!({"type": "send_ok", "offset": 4})),
        ok(json!([[["send", "a", [4, 7]]]]))
    );
    for nothing in [json!([]), json!(null)] {
        let body = json!({"type": "read_ok", "messages": nothing});
        assert_eq!(told("broadcast", "read", body), ok(json!([[]])));
    }
    let polled = json!({"type": "poll_ok", "msgs": {"a": [[4, 7]], "b": null}});
    assert_eq!(told("kafka", "poll a 4", polled), ok(json!([[["poll", {"a": [[4, 7]]}]]])));
    let txn = json!({"type": "txn_ok", "txn": [["r", 1, [3]], ["append", 1, 4]]});
    assert_eq!(
        told("txn-list-append", "txn r 1 append 1 4", txn),
        ok(json!([["r", 1, [3]], ["append", 1, 4]]))
    );
}

#[test]
fn malformed_responses_are_explained() {
    for (workload, words, reply, expected) in [
        (
            "echo",
            "echo hi",
            json!({"type": "echo_ok", "echo": "ho"}),
            "must echo \"hi\", but it contains \"ho\"",
        ),
        ("echo", "echo hi", json!(7), "the body must be a JSON object, but it is 7"),
        ("echo", "echo hi", json!({}), "the body {} needs a “type” field that holds a string"),
        (
            "g-set",
            "read",
            json!({"type": "read_ok", "value": 3}),
            "“value” in read_ok must be an array, but it is 3",
        ),
        (
            "g-set",
            "read",
            json!({"type": "read_ok", "value": [7, 1, 7]}),
            "“value” in read_ok contains 7 more than once",
        ),
        (
            "g-set",
            "read",
            json!({"type": "read_ok", "values": []}),
            "only the field “value”, but {\"type\":\"read_ok\",\"values\":[]} has the unexpected field “values”",
        ),
        ("g-set", "read", json!({"type": "read_ok"}), "read_ok needs the field “value”, which is missing"),
        ("g-set", "add 3", json!({"type": "add_ok", "value": 3}), "has the unexpected field “value”"),
        ("g-counter", "read", json!({"type": "read_ok", "value": 1.5}), "must be an integer, but it is 1.5"),
        (
            "lin-kv",
            "read 1",
            json!({"type": "error", "text": "x"}),
            "needs a “code” field that holds an integer",
        ),
        ("kafka", "poll a 0", json!({"type": "poll_ok", "msgs": {"a": [1]}}), "[offset, message] pairs"),
        (
            "txn-rw-register",
            "txn r 1",
            json!({"type": "txn_ok", "txn": []}),
            "as the request (1), but it has 0",
        ),
        (
            "txn-rw-register",
            "txn w 1 2",
            json!({"type": "txn_ok", "txn": [["w", 1, 3]]}),
            "the result [\"w\",1,3] does not match the requested operation [\"w\",1,2]",
        ),
    ] {
        let told = told(workload, words, reply).unwrap_err();
        assert!(told.contains(expected), "{told}");
    }
    let long = json!({"type": "read_ok", "value": "é".repeat(100_000)});
    assert!(told("g-set", "read", long).unwrap_err().len() < 1000);
}

#[test]
fn invalid_manual_requests_list_the_valid_ones() {
    for (workload, words) in [
        ("lin-kv", "write 1"),
        ("lin-kv", "delete 1"),
        ("g-counter", "add -1"),
        ("pn-counter", "add x"),
        ("kafka", "poll a"),
        ("txn-list-append", "txn w 1 2"),
        ("txn-list-append", "txn append 1"),
        ("unique-ids", "generate 3"),
    ] {
        let words: Vec<&str> = words.split(' ').collect();
        let workload: Workload = workload.parse().unwrap();
        let wrong = WorkloadRequest::parse(workload, words[0], &words[1..]).unwrap_err();
        assert!(wrong.contains("which accepts"), "{wrong}");
    }
    assert!(
        WorkloadRequest::parse(Workload::Echo, "echo", &["x"; 201]).unwrap_err().contains("200 arguments")
    );
}

/// All services, with a generator for their random choices.
struct Services([MaelstromService; 4], Draws);

impl Services {
    fn ask(&mut self, name: &str, caller: &str, body: Value) -> Value {
        let service = self.0.iter_mut().find(|one| one.name() == name).unwrap();
        service.handle_request(caller, &body, &mut self.1)
    }
}

#[test]
fn services_do_what_is_asked() {
    let mut services = Services(MaelstromService::all_services(), Draws(3));
    for name in ["lin-kv", "seq-kv", "lww-kv"] {
        let mut ask = |body: Value| services.ask(name, "n0", body);
        assert_eq!(ask(json!({"type": "read", "key": "a"}))["code"], 20, "{name}");
        assert_eq!(ask(json!({"type": "cas", "key": "a", "from": 0, "to": 1}))["code"], 20, "{name}");
        assert_eq!(ask(json!({"type": "write", "key": "a"}))["code"], 12, "{name}");
        assert_eq!(ask(json!({"type": "append", "key": "a"}))["code"], 10, "{name}");
        let create = json!({"type": "cas", "key": "a", "from": 0, "to": 1, "create_if_not_exists": true});
        assert_eq!(ask(create)["type"], "cas_ok", "{name}");
        if name != "lww-kv" {
            assert_eq!(
                ask(json!({"type": "read", "key": "a"})),
                json!({"type": "read_ok", "value": 1}),
                "{name}"
            );
            assert_eq!(ask(json!({"type": "cas", "key": "a", "from": 0, "to": 2}))["code"], 22, "{name}");
            assert_eq!(
                ask(json!({"type": "cas", "key": "a", "from": 1, "to": 2}))["type"],
                "cas_ok",
                "{name}"
            );
        }
    }
    assert_eq!(services.ask("lin-tso", "n0", json!({"type": "ts"})), json!({"type": "ts_ok", "ts": 0}));
    assert_eq!(services.ask("lin-tso", "n1", json!({"type": "ts"})), json!({"type": "ts_ok", "ts": 1}));
    assert_eq!(services.ask("lin-tso", "n1", json!({"type": "read"}))["code"], 10);
}

#[test]
fn services_are_as_stale_as_they_may_be_and_no_more() {
    let mut services = Services(MaelstromService::all_services(), Draws(5));
    let (mut old, mut lost) = (0, 0);
    for name in ["lin-kv", "seq-kv", "lww-kv"] {
        let mut last = 0;
        for value in 1..500 {
            services.ask(name, "n0", json!({"type": "write", "key": "a", "value": value}));
            let own = services.ask(name, "n0", json!({"type": "read", "key": "a"}))["value"].clone();
            let other =
                services.ask(name, "n1", json!({"type": "read", "key": "a"}))["value"].as_i64().unwrap_or(0);
            match name {
                "lin-kv" => assert_eq!((own, other), (json!(value), value)),
                "seq-kv" => {
                    assert_eq!(own, json!(value), "who writes is up to date");
                    assert!(other >= last && other > value - 33, "{last} {other} {value}");
                    old += u32::from(other < value);
                }
                _ => lost += u32::from(other < last),
            }
            last = other;
        }
    }
    assert!(old > 100 && lost > 5, "{old} {lost}");
}

#[test]
fn a_lagging_client_repeats_its_final_reads() {
    let mut server = Server::default();
    let (mut writer, mut reader) =
        (WorkloadClient::new(Workload::Kafka, 0, 2), WorkloadClient::new(Workload::Kafka, 1, 2));
    let mut ends = LogEndOffsets::default();
    let mut ask = |client: &mut WorkloadClient, request: &WorkloadRequest, hides: bool| {
        let mut reply = server.reply(Workload::Kafka, &request.body);
        if hides {
            reply["msgs"] = json!({});
        }
        let answer = client.handle_response(request, &reply).unwrap();
        ends.record_offset_from_send(request, &answer);
        client.has_unpolled_messages(&ends)
    };
    let send = WorkloadRequest::parse(Workload::Kafka, "send", &["0", "7"]).unwrap();
    assert!(ask(&mut writer, &send, false), "it has not polled what it sent itself");
    // At first, the message has not reached the reader's node.
    for hides in [true, false] {
        let mut is_behind = false;
        while let Some(request) = reader.next_final_read() {
            is_behind = ask(&mut reader, &request, hides && request.function == "poll");
        }
        assert_eq!(is_behind, hides);
        reader.restart_final_reads();
    }
}
