//! Tracks what the clients of the transaction workloads have written to each key, for the `replicate_writes` requirement.

use serde_json::Value as Json;
use sim::prelude::*;
use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Debug, Default)]
struct WrittenKey {
    /// The JSON text of every value that a client has tried to write or append.
    values: BTreeSet<Arc<str>>,
    /// Whether the key holds a list of those values, instead of one.
    is_list: bool,
    /// When a write was first acknowledged, and by which node.
    first_acknowledgement: Option<(Time, ActorId)>,
}

/// The keys, by their JSON text.
#[derive(Clone, Debug, Default)]
pub(super) struct WrittenKeys(BTreeMap<String, WrittenKey>);

impl WrittenKeys {
    /// Records the steps of a transaction that a client has sent.
    pub fn begin(&mut self, steps: &[Json]) {
        for step in steps.iter().filter(|step| step[0] != "r") {
            let key = self.0.entry(step[1].to_string()).or_default();
            key.is_list = step[0] == "append";
            key.values.insert(step[2].to_string().into());
        }
    }

    pub fn acknowledge(&mut self, key: &Json, at: Time, node: ActorId) {
        self.0.entry(key.to_string()).or_default().first_acknowledgement.get_or_insert((at, node));
    }

    /// Returns the time and node of the first acknowledged write to `key`, if `read` is empty or is not what clients wrote.
    pub fn write_missed_by(&self, key: &Json, read: &Json) -> Option<(Time, ActorId)> {
        let key = self.0.get(&key.to_string())?;
        let is_written = |value: &Json| key.values.contains(value.to_string().as_str());
        let is_genuine = match read {
            Json::Array(list) if key.is_list => !list.is_empty() && list.iter().all(is_written),
            value => is_written(value),
        };
        key.first_acknowledgement.filter(|_| !is_genuine)
    }
}
