//! Maelstrom's built-in services: three key-value stores and a timestamp oracle. Each provides its stated guarantee and
//! nothing stronger.
//!
//! | service | guarantee |
//! |-|-|
//! | `lin-kv` | linearizable |
//! | `seq-kv` | sequentially consistent: reads may be stale but are monotonic, and a write brings its caller up to date |
//! | `lww-kv` | eventually consistent: two replicas merge at random, and the last write wins |
//! | `lin-tso` | unique, increasing timestamps from 0 |

use std::collections::{BTreeMap, BTreeSet};
use text::shorten;

use rand::{Rng, RngExt};
use serde::Serialize;
use serde_json::{Value, json};

/// How many of the most recent versions of the store `seq-kv` may serve a read from. This bounds how stale a read can be.
const SEQ_KV_READABLE_VERSION_COUNT: u64 = 32;
/// A store's default capacity, in bytes.
const DEFAULT_STORE_CAPACITY_BYTES: u64 = 64 << 20;

/// One of Maelstrom's built-in services (`lin-kv`, `seq-kv`, `lww-kv` or `lin-tso`), with the data that it stores.
#[derive(Clone, Debug, Serialize)]
pub struct MaelstromService {
    name: &'static str,
    state: ServiceState,
    /// The number of bytes stored.
    stored_bytes: u64,
    capacity_bytes: u64,
}

/// A stored value, with the number of bytes of the store's capacity that it uses. By default, that is the length of the request
/// that wrote it.
#[derive(Clone, Debug, PartialEq, Serialize)]
struct StoredValue {
    value: Value,
    size_bytes: u64,
}

#[derive(Clone, Debug, Serialize)]
enum ServiceState {
    Linearizable(BTreeMap<String, StoredValue>),
    SequentiallyConsistent(MultiVersionStore),
    LastWriteWins { replicas: [LwwReplica; 2] },
    TimestampOracle(u64),
}

/// A multi-version store. Each key has a list of values, each with the version that introduced it.
#[derive(Clone, Debug, Default, Serialize)]
struct MultiVersionStore {
    latest_version: u64,
    versions_by_key: BTreeMap<String, Vec<(u64, StoredValue)>>,
    /// The latest version that each caller has seen.
    version_seen_by_caller: BTreeMap<String, u64>,
}

impl MultiVersionStore {
    fn value_at_version(&self, key: &str, version: u64) -> Option<&StoredValue> {
        let values = self.versions_by_key.get(key)?;
        values.iter().rev().find(|(since, _)| *since <= version).map(|(_, value)| value)
    }

    /// Writes a new version. Returns the bytes freed by discarding values that no read can see any more.
    fn put_returning_freed_bytes(&mut self, key: String, value: StoredValue) -> u64 {
        self.latest_version += 1;
        let oldest = self.latest_version.saturating_sub(SEQ_KV_READABLE_VERSION_COUNT - 1);
        let values = self.versions_by_key.entry(key).or_default();
        values.push((self.latest_version, value));
        let unseen = values.partition_point(|(since, _)| *since <= oldest).saturating_sub(1);
        values.drain(..unseen).map(|(_, held)| held.size_bytes).sum()
    }
}

/// A replica of `lww-kv`, whose values have logical timestamps.
#[derive(Clone, Debug, Default, Serialize)]
struct LwwReplica {
    clock: u64,
    values_by_key: BTreeMap<String, (u64, StoredValue)>,
    /// The keys written since the other replica last merged from this one.
    unmerged_keys: BTreeSet<String>,
}

impl LwwReplica {
    /// Stores a value, and returns the change in size in bytes.
    fn put_returning_size_delta(&mut self, key: String, timestamp: u64, value: StoredValue) -> i64 {
        let more = value.size_bytes as i64;
        let before = self.values_by_key.insert(key, (timestamp, value));
        more - before.map_or(0, |(_, before)| before.size_bytes as i64)
    }

    /// Merges in the writes that `other` has accepted since the last merge, and clears `other`'s set of unmerged keys. The higher
    /// timestamp wins, and `other` wins ties. Returns the change in this replica's size, in bytes.
    fn merge_returning_size_delta(&mut self, other: &mut LwwReplica) -> i64 {
        self.clock = self.clock.max(other.clock);
        let mut grew = 0;
        for key in std::mem::take(&mut other.unmerged_keys) {
            let Some((timestamp, held)) = other.values_by_key.get(&key) else { continue };
            if self.values_by_key.get(&key).is_none_or(|(own, _)| own <= timestamp) {
                grew += self.put_returning_size_delta(key, *timestamp, held.clone());
            }
        }
        grew
    }
}

/// The effect of a request on a key: the new value, if any, and the response.
type NewValueWithResponse = (Option<Value>, Value);

impl MaelstromService {
    /// The names of the services, in the order of [`MaelstromService::all_services`].
    pub const NAMES: [&str; 4] = ["lin-kv", "seq-kv", "lww-kv", "lin-tso"];

    /// Creates an empty instance of each service.
    pub fn all_services() -> [MaelstromService; 4] {
        let new = |name, state| MaelstromService {
            name,
            state,
            stored_bytes: 0,
            capacity_bytes: DEFAULT_STORE_CAPACITY_BYTES,
        };
        let [linear, sequential, merged, clock] = Self::NAMES;
        [
            new(linear, ServiceState::Linearizable(BTreeMap::new())),
            new(sequential, ServiceState::SequentiallyConsistent(MultiVersionStore::default())),
            new(merged, ServiceState::LastWriteWins { replicas: Default::default() }),
            new(clock, ServiceState::TimestampOracle(0)),
        ]
    }

    /// Sets the number of bytes beyond which the store rejects updates.
    #[must_use]
    pub fn with_capacity(self, capacity_bytes: u64) -> Self {
        Self { capacity_bytes, ..self }
    }

    /// The bytes that the service currently stores, as counted against its capacity.
    pub fn stored_bytes(&self) -> u64 {
        self.stored_bytes
    }

    /// Returns up to `limit` of the stored keys, each as JSON text with its latest value. For `lww-kv`, the values come from the
    /// first replica.
    pub fn entries(&self, limit: usize) -> Vec<(&str, &Value)> {
        let entries: Box<dyn Iterator<Item = (&String, &StoredValue)>> = match &self.state {
            ServiceState::Linearizable(keys) => Box::new(keys.iter()),
            ServiceState::SequentiallyConsistent(states) => Box::new(
                states.versions_by_key.iter().filter_map(|(key, values)| Some((key, &values.last()?.1))),
            ),
            ServiceState::LastWriteWins { replicas } => {
                Box::new(replicas[0].values_by_key.iter().map(|(key, (_, held))| (key, held)))
            }
            ServiceState::TimestampOracle(_) => return Vec::new(),
        };
        entries.take(limit).map(|(key, held)| (key.as_str(), &held.value)).collect()
    }

    /// The service's name, which is also its address.
    pub fn name(&self) -> &'static str {
        self.name
    }

    /// Handles a request from `caller`, and returns the response's body without `in_reply_to`. If the request stores a value, the
    /// length of the request's JSON is deducted from the store's capacity (64 MB by default).
    pub fn handle_request<R: Rng>(&mut self, caller: &str, body: &Value, rng: &mut R) -> Value {
        self.handle_request_with_value_size(caller, body, body.to_string().len() as u64, rng)
    }

    /// Like [`MaelstromService::handle_request`], but a value that the request stores uses up `value_size_bytes` bytes of the
    /// store's capacity.
    pub fn handle_request_with_value_size<R: Rng>(
        &mut self,
        caller: &str,
        body: &Value,
        value_size_bytes: u64,
        rng: &mut R,
    ) -> Value {
        if self.stored_bytes.saturating_add(value_size_bytes) > self.capacity_bytes && body["type"] != "read"
        {
            return error_body(
                11,
                format!("{} is full. Its capacity is {} MB", self.name, self.capacity_bytes >> 20),
            );
        }
        let key = body["key"].to_string();
        let name = self.name;
        let held = |value: Value| StoredValue { value, size_bytes: value_size_bytes };
        match &mut self.state {
            ServiceState::TimestampOracle(next) => {
                if body["type"] != "ts" {
                    return error_body(
                        10,
                        format!("{name} only supports ts requests, not {}", request_type(body)),
                    );
                }
                *next += 1;
                json!({"type": "ts_ok", "ts": *next - 1})
            }
            ServiceState::Linearizable(keys) => {
                let (new, reply) = evaluate_key_value_request(name, body, keys.get(&key));
                if let Some(new) = new {
                    let before = keys.insert(key, held(new));
                    self.stored_bytes =
                        self.stored_bytes + value_size_bytes - before.map_or(0, |before| before.size_bytes);
                }
                reply
            }
            ServiceState::SequentiallyConsistent(states) => {
                let oldest = states.latest_version.saturating_sub(SEQ_KV_READABLE_VERSION_COUNT - 1);
                let last = states.version_seen_by_caller.get(caller).copied().unwrap_or(0).max(oldest);
                let state = rng.random_range(last..=states.latest_version);
                let current = states.value_at_version(&key, state);
                let (new, reply) = evaluate_key_value_request(name, body, current);
                if is_stored_value_unchanged(new.as_ref(), current) {
                    states.version_seen_by_caller.insert(caller.to_owned(), state);
                    return reply;
                }
                // An update applies to the latest version.
                let current = states.value_at_version(&key, states.latest_version);
                let (new, reply) = evaluate_key_value_request(name, body, current);
                if !is_stored_value_unchanged(new.as_ref(), current)
                    && let Some(new) = new
                {
                    self.stored_bytes = self.stored_bytes + value_size_bytes
                        - states.put_returning_freed_bytes(key, held(new));
                }
                states.version_seen_by_caller.insert(caller.to_owned(), states.latest_version);
                reply
            }
            ServiceState::LastWriteWins { replicas } => {
                let (from, to) = (rng.random_range(0..2_u32), rng.random_range(0..2_u32));
                let [one, other] = replicas;
                let mut grew = match (from, to) {
                    (0, 1) => other.merge_returning_size_delta(one),
                    (1, 0) => one.merge_returning_size_delta(other),
                    _ => 0,
                };
                let copy = if rng.random_range(0..2) == 0 { one } else { other };
                let (new, reply) = evaluate_key_value_request(
                    name,
                    body,
                    copy.values_by_key.get(&key).map(|(_, held)| held),
                );
                if let Some(new) = new {
                    copy.unmerged_keys.insert(key.clone());
                    grew += copy.put_returning_size_delta(key, copy.clock, held(new));
                    copy.clock += 1;
                }
                self.stored_bytes = self.stored_bytes.saturating_add_signed(grew);
                reply
            }
        }
    }
}

/// Whether storing `new` would leave the `current` value as it is. `new` is `None` for a request that writes nothing.
fn is_stored_value_unchanged(new: Option<&Value>, current: Option<&StoredValue>) -> bool {
    new.is_none_or(|new| current.is_some_and(|current| current.value == *new))
}

/// The start of a value's JSON. Serialisation stops when the buffer is full, so a large value costs no more than a small one.
fn truncated_json(value: &Value) -> String {
    let mut buffer = [0; 400];
    let mut unused = &mut buffer[..];
    let _ = serde_json::to_writer(&mut unused, value);
    let unused = unused.len();
    shorten::after(&String::from_utf8_lossy(&buffer[..buffer.len() - unused]), 80)
}

fn request_type(body: &Value) -> String {
    shorten::after(&body["type"].to_string(), 40)
}

fn error_body(code: u32, text: impl Into<String>) -> Value {
    json!({"type": "error", "code": code, "text": text.into()})
}

/// Evaluates the read, write or compare-and-set in `body` against its key's `current` value, without storing anything. Returns
/// the value to store, if any, and the response body.
fn evaluate_key_value_request(
    service_name: &str,
    body: &Value,
    current: Option<&StoredValue>,
) -> NewValueWithResponse {
    let current = current.map(|held| &held.value);
    let has = |field: &str| body.get(field).is_some();
    let absent = || (None, error_body(20, "key does not exist"));
    let lacks = |field: &str| {
        (None, error_body(12, format!("a {} request needs the field “{field}”", request_type(body))))
    };
    match (body["type"].as_str(), current) {
        (Some("read" | "write" | "cas"), _) if !has("key") => lacks("key"),
        (Some("read"), Some(current)) => (None, json!({"type": "read_ok", "value": current})),
        (Some("read"), None) => absent(),
        (Some("write"), _) if !has("value") => lacks("value"),
        (Some("write"), _) => (Some(body["value"].clone()), json!({"type": "write_ok"})),
        (Some("cas"), _) if !has("to") => lacks("to"),
        (Some("cas"), None) if body["create_if_not_exists"] != true => absent(),
        (Some("cas"), Some(current)) if *current != body["from"] => {
            let (current, from) = (truncated_json(current), truncated_json(&body["from"]));
            (None, error_body(22, format!("current value {current} is not {from}")))
        }
        (Some("cas"), _) => (Some(body["to"].clone()), json!({"type": "cas_ok"})),
        _ => (
            None,
            error_body(
                10,
                format!(
                    "{service_name} only supports read, write and cas requests, not {}",
                    request_type(body)
                ),
            ),
        ),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::Draws;

    #[test]
    fn a_full_store_rejects_updates() {
        for mut store in MaelstromService::all_services().into_iter().take(3) {
            // Start almost full.
            store.stored_bytes = DEFAULT_STORE_CAPACITY_BYTES - 20_000;
            let name = store.name();
            let mut write = |key: u64, time: u64| {
                let value = "x".repeat(100) + &time.to_string();
                store.handle_request(
                    "n0",
                    &json!({"type": "write", "key": key, "value": value}),
                    &mut Draws(time),
                )
            };
            // Overwriting a value must not grow the store permanently.
            for time in 0..1_000 {
                assert_eq!(write(1, time)["type"], "write_ok", "{name} {time}");
            }
            let full = (2..1_000).map(|key| write(key, key)).find(|reply| reply["type"] == "error");
            let told = format!("{name} is full. Its capacity is 64 MB");
            assert_eq!(full, Some(json!({"type": "error", "code": 11, "text": told})));
            let read = store.handle_request("n0", &json!({"type": "read", "key": 1}), &mut Draws(1));
            assert_eq!(read["type"], "read_ok");
        }
    }
}
