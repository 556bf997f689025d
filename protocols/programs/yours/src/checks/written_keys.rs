//! Tracks what the clients of the transaction workloads have written to each key, for the checks that weak isolation lacks.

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
pub(crate) struct WrittenKeys(BTreeMap<String, WrittenKey>);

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

    /// A value in `read` that no client has tried to write to `key`.
    pub fn find_unwritten<'a>(&self, key: &Json, read: &'a Json) -> Option<&'a Json> {
        let key = self.0.get(&key.to_string());
        let is_unwritten =
            |value: &&Json| key.is_none_or(|key| !key.values.contains(value.to_string().as_str()));
        match read {
            Json::Null => None,
            Json::Array(list) if key.is_none_or(|key| key.is_list) => list.iter().find(is_unwritten),
            value => Some(value).filter(is_unwritten),
        }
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
