//! Recognises the values that a failure is about in a program's messages and state.

use super::super::topic::written_steps;
use super::changes::{Change, is_scalar, items};
use serde_json::Value as Json;
use sim::ordered::SortedSet;
use sim::timeline_data::{OperationRecord, Value};
use sim::trace::Trace;

/// The fields in which Maelstrom's requests carry a client's value.
const ARGUMENTS: [&str; 6] = ["value", "to", "element", "message", "msg", "delta"];

/// A value that a client wrote, or that a violation names.
pub(super) struct Datum {
    key: String,
    value: String,
    /// Whether it may be an item of any list.
    is_element: bool,
}

impl Datum {
    pub fn named(value: &str) -> Self {
        Self { key: String::new(), value: value.to_owned(), is_element: true }
    }

    /// The values that `operation` writes.
    pub fn of(operation: &OperationRecord) -> Vec<Self> {
        let mut data = Vec::new();
        if crate::outage::is_read(operation) {
            return data;
        }
        for [verb, key, value] in written_steps(operation) {
            data.push(Self {
                key: key.to_string(),
                value: value.to_string(),
                is_element: *verb != "w".into(),
            });
        }
        let last = operation.input.iter().rfind(|it| !matches!(it, Value::List(_)));
        data.extend(last.map(|value| Self {
            key: operation.key.to_string(),
            value: value.to_string(),
            is_element: matches!(operation.function, "add" | "send"),
        }));
        data
    }

    /// Whether `json` contains the value. A bare number does not count, because it may be a term or an index. It must be under its
    /// key, next to that key in a copy of the request, or an item of a list.
    pub fn is_in(&self, json: &Json) -> bool {
        match json {
            Json::String(text) => *text == self.value,
            Json::Array(items) => {
                items.iter().any(|it| self.is_element && is(it, &self.value) || self.is_in(it))
            }
            Json::Object(map) => {
                let has_key = map.get("key").is_none_or(|key| self.key.is_empty() || is(key, &self.key));
                has_key && map.iter().any(|(name, it)| self.is_in_entry(name, it))
            }
            _ => false,
        }
    }

    fn is_in_entry(&self, name: &str, json: &Json) -> bool {
        // What is under the key of a list may be its length or an offset.
        let is_own = name == self.key && (!self.is_element || json.is_array()) || ARGUMENTS.contains(&name);
        is_own && (is(json, &self.value) || items(json).iter().any(|it| is(it, &self.value)))
            || name == self.value && (self.is_element && self.key.is_empty() || self.value.parse::<i64>().is_err())
            // Encoded bytes are numbers too, but not the clients' values.
            || name != "bytes" && self.is_in(json)
    }

    /// Whether the entry that `change` is about holds the value before it and after it.
    pub fn around(&self, change: &Change) -> [bool; 2] {
        // A list may be kept as a map from offsets to items.
        let is_item = change.path.iter().rev().skip(1).any(|name| *name == self.key);
        let holds = |json: &Json| {
            !json.is_null()
                && (change.path.iter().any(|name| self.is_in_entry(name, json))
                    || is_item && is(json, &self.value))
        };
        [&change.was, &change.now].map(holds)
    }
}

/// The transaction that appended an element which `read` finds twice in a list.
pub(super) fn source_of_duplicate<'a>(
    trace: &'a Trace,
    read: &OperationRecord,
) -> Option<&'a OperationRecord> {
    let duplicate = read.output.iter().find_map(|step| {
        let Value::List(step) = step else { return None };
        let [_, key, Value::List(list)] = &step[..] else { return None };
        let mut seen = SortedSet::new();
        Some([key, list.iter().find(|it| !seen.insert(it.to_string()))?])
    })?;
    trace.story.operations.iter().find(|it| written_steps(it).iter().any(|step| step[1..] == duplicate))
}

fn is(json: &Json, text: &str) -> bool {
    json.as_str().map_or_else(
        || is_scalar(json) && json.as_i64().is_some_and(|it| text.parse() == Ok(it)),
        |it| it == text,
    )
}
