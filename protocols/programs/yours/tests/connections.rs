//! `transport=tcp`, as a program sees it.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use serde_json::{Value as Json, json};
use sim::Time;
use sim::command::chaos::ChaosLevel;
use tests::run_helpers::{build_run_setup, run_to_end};
use yours::LAB;
use yours::external::{self, Launcher, Process, ProcessInput, ProcessOutput, ProgramDescription};

/// How often programs saw each kind of arrival.
type Tally = Arc<Mutex<BTreeMap<&'static str, u32>>>;

struct Counting(Tally);

/// Sends its peers 1, 2, 3 and so on, and classifies what it receives.
#[derive(Default)]
struct Counter {
    tally: Tally,
    me: Json,
    peers: Vec<Json>,
    sent: u64,
    /// The number that each peer should send next, or `None` on a new connection.
    expected: BTreeMap<String, Option<u64>>,
    /// The wall-clock time at which this process started.
    started_ns: u64,
}

impl Launcher for Counting {
    fn launch(&self, _: u64) -> Result<Box<dyn Process>, String> {
        Ok(Box::new(Counter { tally: Arc::clone(&self.0), ..Counter::default() }))
    }
}

impl Process for Counter {
    fn step(&mut self, input: &ProcessInput) -> ProcessOutput {
        let message: Json =
            input.stdin_line.as_deref().map_or(Json::Null, |line| serde_json::from_str(line).unwrap());
        let (body, mut sends) = (&message["body"], Vec::new());
        let count = |kind| *self.tally.lock().unwrap().entry(kind).or_default() += 1;
        match body["type"].as_str() {
            Some("init") => {
                (self.me, self.started_ns) = (body["node_id"].clone(), input.wall_ns);
                self.peers = body["node_ids"]
                    .as_array()
                    .unwrap()
                    .iter()
                    .filter(|id| **id != self.me)
                    .cloned()
                    .collect();
                sends.push((json!("c0"), json!({"type": "init_ok", "in_reply_to": body["msg_id"]})));
            }
            Some("reconnected") => {
                count("reconnected");
                self.expected.insert(message["src"].to_string(), None);
            }
            Some(_) => {
                let number = body["number"].as_u64().unwrap();
                let expected =
                    self.expected.insert(message["src"].to_string(), Some(number + 1)).unwrap_or(Some(1));
                count(if expected.is_none_or(|it| it == number) { "in order" } else { "out of order" });
                if body["at"].as_u64() < Some(self.started_ns) {
                    count("from before the restart");
                }
            }
            None => {}
        }
        // A message does not move the next tick.
        let next_tick_ns = TICK_NS - input.monotonic_ns % TICK_NS;
        if message.is_null() {
            self.sent += 1;
            let body = json!({"type": "count", "number": self.sent, "at": input.wall_ns});
            sends.extend(self.peers.iter().map(|peer| (peer.clone(), body.clone())));
        }
        let lines =
            sends.into_iter().map(|(to, body)| json!({"src": self.me, "dest": to, "body": body}).to_string());
        ProcessOutput {
            stdout_lines: lines.collect(),
            alarm_after_ns: Some(next_tick_ns),
            ..ProcessOutput::default()
        }
    }
}

const TICK_NS: u64 = 10_000_000;

fn arrivals(transport: &str, commands: &[&str]) -> BTreeMap<&'static str, u32> {
    let settings = ["workload=echo", "clients=0", &format!("transport={transport}")];
    let mut setup = build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(3_000), &settings, commands);
    let tally = Tally::default();
    let launcher = Box::new(Counting(Arc::clone(&tally)));
    setup.parameters.set_code(Some(external::register_program(
        &ProgramDescription::default(),
        Vec::new(),
        launcher,
    )));
    run_to_end(&LAB, setup);
    tally.lock().unwrap().clone()
}

#[test]
fn a_lossy_link_loses_nothing_and_keeps_the_order() {
    let faults = ["0s link all loss 20%", "0s link all duplicate 20%", "0s link all reorder 20%"];
    assert!(arrivals("datagram", &faults)["out of order"] > 100);
    let seen = arrivals("tcp", &faults);
    assert!(seen.len() == 1 && seen["in order"] > 1_500, "{seen:?}");
}

#[test]
fn every_gap_is_announced_as_a_new_connection() {
    for fault in ["1s partition n1 for 300ms", "1s drop n1->n2", "1s delay n1->n2 by 200ms"] {
        let seen = arrivals("tcp", &[fault]);
        assert_eq!(Vec::from_iter(seen.keys().copied()), ["in order", "reconnected"], "{fault}");
    }
    assert_eq!(arrivals("tcp", &["1s duplicate n1->n2"]).len(), 1);
}

#[test]
fn nothing_is_delivered_across_a_restart() {
    let restart = ["1s crash n1", "1001ms restart n1"];
    assert!(arrivals("datagram", &restart)["from before the restart"] > 0);
    let seen = arrivals("tcp", &restart);
    // Both directions of n1's two connections are new.
    assert!(seen.len() == 2 && seen["reconnected"] == 4, "{seen:?}");
}
