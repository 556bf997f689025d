//! A grow-only counter stored in `seq-kv`, with one key per node that only that node writes. A read sums the node's own count
//! and the other nodes' keys. With the argument `forgetful`, it acknowledges some additions without storing them.

use std::collections::BTreeMap;
use std::io::{BufRead, Write};

use serde_json::{Value, json};

/// A read that is waiting for the other nodes' keys, identified by the ID of its preceding write.
struct Read {
    client: String,
    message: Value,
    sum: i64,
    left: usize,
}

#[derive(Default)]
struct Node {
    name: String,
    others: Vec<String>,
    own: i64,
    sent: u64,
    /// Maps the ID of a request to the service to the read that it belongs to.
    reads: BTreeMap<u64, u64>,
    open: BTreeMap<u64, Read>,
    /// The client request that is waiting for each write.
    writes: BTreeMap<u64, (String, Value)>,
    forgetful: bool,
}

impl Node {
    fn send(&self, to: &str, body: &Value) {
        let mut out = std::io::stdout().lock();
        let line = json!({"src": self.name, "dest": to, "body": body});
        // Ignore errors: the harness closes the output when it stops the node.
        let _ = writeln!(out, "{line}").and_then(|()| out.flush());
    }

    fn ask(&mut self, mut body: Value) -> u64 {
        self.sent += 1;
        body["msg_id"] = self.sent.into();
        self.send("seq-kv", &body);
        self.sent
    }

    fn take(&mut self, from: &str, body: &Value) {
        let id = body["msg_id"].clone();
        match body["type"].as_str().unwrap_or_default() {
            "init" => {
                self.name = body["node_id"].as_str().unwrap_or_default().to_owned();
                let all = body["node_ids"].as_array().into_iter().flatten().filter_map(Value::as_str);
                self.others = all.filter(|other| *other != self.name).map(str::to_owned).collect();
                self.send(from, &json!({"type": "init_ok", "in_reply_to": id}));
            }
            "add" => {
                self.own += body["delta"].as_i64().unwrap_or(0);
                if self.forgetful && self.own % 3 == 0 {
                    self.own -= body["delta"].as_i64().unwrap_or(0);
                    return self.send(from, &json!({"type": "add_ok", "in_reply_to": id}));
                }
                let write = self.ask(json!({"type": "write", "key": self.name, "value": self.own}));
                self.writes.insert(write, (from.to_owned(), id));
            }
            "read" => {
                // Any write that changes a value brings this node's view of seq-kv up to date.
                let fresh = format!("{} reads", self.name);
                let read = self.ask(json!({"type": "write", "key": fresh, "value": self.sent}));
                let (client, left) = (from.to_owned(), self.others.len());
                self.open.insert(read, Read { client, message: id, sum: 0, left });
            }
            kind => {
                let reply = body["in_reply_to"].as_u64().unwrap_or(0);
                if let Some((client, message)) = self.writes.remove(&reply) {
                    self.send(&client, &json!({"type": "add_ok", "in_reply_to": message}));
                } else if self.open.contains_key(&reply) {
                    for other in self.others.clone() {
                        let asked = self.ask(json!({"type": "read", "key": other}));
                        self.reads.insert(asked, reply);
                    }
                    self.finish(reply);
                } else if let Some(read) = self.reads.remove(&reply) {
                    if let Some(open) = self.open.get_mut(&read) {
                        open.sum += if kind == "read_ok" { body["value"].as_i64().unwrap_or(0) } else { 0 };
                        open.left -= 1;
                    }
                    self.finish(read);
                }
            }
        }
    }

    fn finish(&mut self, read: u64) {
        if let Some(done) = self.open.remove(&read) {
            if done.left > 0 {
                self.open.insert(read, done);
            } else {
                self.send(
                    &done.client,
                    &json!({"type": "read_ok", "value": self.own + done.sum, "in_reply_to": done.message}),
                );
            }
        }
    }
}

fn main() {
    let mut node =
        Node { forgetful: std::env::args().nth(1).as_deref() == Some("forgetful"), ..Node::default() };
    for line in std::io::stdin().lock().lines().map_while(Result::ok) {
        match serde_json::from_str::<Value>(&line) {
            Ok(message) => node.take(message["src"].as_str().unwrap_or_default(), &message["body"]),
            Err(wrong) => eprintln!("{wrong}: {line}"),
        }
    }
}
