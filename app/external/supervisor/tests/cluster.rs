//! A small simulation that drives supervised broadcast nodes on a ring, through a network partition.

use std::collections::BTreeMap;

use serde_json::{Value, json};
use supervisor::{ClockReadings, LaunchConfig, Process};

pub const MILLISECOND: u64 = 1_000_000;
pub const SECOND: u64 = 1_000 * MILLISECOND;
/// The wall clock at time zero.
pub const EPOCH: u64 = 1_700_000_000 * SECOND;
const REQUEST_INTERVAL: u64 = 100 * MILLISECOND;
const RECOVERY_TIME: u64 = 2 * SECOND;

pub fn clocks(time: u64) -> ClockReadings {
    ClockReadings { monotonic_ns: time, wall_ns: EPOCH + time }
}

#[derive(Debug, PartialEq)]
pub struct Run {
    /// Every step's time, node, output and alarm.
    pub transcript: Vec<String>,
    /// The number of broadcast values that each node's final read lacks.
    pub missing: Vec<usize>,
}

/// Messages in flight, by delivery time and then in the order sent.
#[derive(Default)]
struct Network {
    messages: BTreeMap<(u64, usize), (usize, String)>,
    sent: usize,
}

impl Network {
    fn send(&mut self, time: u64, node: usize, line: String) {
        self.sent += 1;
        self.messages.insert((time, self.sent), (node, line));
    }

    fn request(&mut self, time: u64, node: usize, mut body: Value) {
        body["msg_id"] = json!(self.sent);
        self.send(time, node, json!({"src": "c1", "dest": format!("n{node}"), "body": body}).to_string());
    }
}

/// Sends ten requests per second for `seconds`, with n0 isolated for the first half, and then reads from every node. Only the
/// programs depend on the seed.
pub fn run(launch: &LaunchConfig, nodes: usize, seconds: u64) -> Run {
    let ids: Vec<String> = (0..nodes).map(|node| format!("n{node}")).collect();
    let neighbours = |node: usize| json!([ids[(node + 1) % nodes], ids[(node + nodes - 1) % nodes]]);
    let topology: BTreeMap<_, _> = (0..nodes).map(|node| (&ids[node], neighbours(node))).collect();
    let (start, duration) = (SECOND, seconds * SECOND);
    let final_read = start + duration + RECOVERY_TIME;
    let requests = (duration / REQUEST_INTERVAL) as usize;

    let mut network = Network::default();
    for (node, id) in ids.iter().enumerate() {
        network.request(0, node, json!({"type": "init", "node_id": id, "node_ids": ids}));
        network.request(start / 2, node, json!({"type": "topology", "topology": topology}));
        network.request(final_read, node, json!({"type": "read"}));
    }
    for index in 0..requests {
        let body = if index % 2 == 0 {
            json!({"type": "broadcast", "message": index})
        } else {
            json!({"type": "read"})
        };
        network.request(start + index as u64 * REQUEST_INTERVAL, index % nodes, body);
    }

    let spawn = |node| {
        Process::spawn(&LaunchConfig { seed: launch.seed * 100 + node as u64, ..launch.clone() }).unwrap()
    };
    let mut processes: Vec<Process> = (0..nodes).map(spawn).collect();
    let mut alarms: Vec<Option<u64>> = vec![None; nodes];
    let mut run = Run { transcript: Vec::new(), missing: Vec::new() };
    loop {
        let alarm = (0..nodes).filter_map(|node| Some((alarms[node]?, node))).min();
        let (time, node, input) = match (network.messages.first_entry(), alarm) {
            (Some(message), alarm) if alarm.is_none_or(|(time, _)| message.key().0 <= time) => {
                let ((time, _), (node, line)) = message.remove_entry();
                (time, node, Some(line))
            }
            (_, Some((time, node))) if time < final_read + SECOND / 2 => (time, node, None),
            _ => return run,
        };
        let step = processes[node].step(clocks(time), input.as_deref()).unwrap();
        assert_eq!(step.exit, None, "{step:?}");
        assert!(step.next_wakeup_ns.is_none_or(|alarm| alarm > time));
        alarms[node] = step.next_wakeup_ns;
        run.transcript.push(format!("{time} n{node} {step:?}"));
        for line in step.stdout_lines {
            let message: Value = serde_json::from_str(&line).unwrap();
            match ids.iter().position(|id| message["dest"] == **id) {
                Some(dest) if time < start + duration / 2 && (node == 0 || dest == 0) => {}
                Some(dest) => network.send(time + 5 * MILLISECOND, dest, line),
                None if time >= final_read => {
                    run.missing.push(requests / 2 - message["body"]["messages"].as_array().unwrap().len());
                }
                None => {}
            }
        }
    }
}
