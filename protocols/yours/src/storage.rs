//! A node's disk. It holds the program's values themselves, so writing a long log shares it instead of copying it.

use super::data::State;
use super::lang::{Map, Value};
use serde::Serialize;
use sim::ordered::SortedMap;
use std::sync::Arc;

/// What a program has written, by key.
#[derive(Clone, Debug, Default, Serialize)]
#[serde(transparent)]
pub struct Storage {
    entries: SortedMap<Arc<str>, State>,
    #[serde(skip)]
    bytes: u64,
}

/// One call of `write`.
#[derive(Clone, Debug, Serialize)]
pub struct Record {
    pub(crate) key: Arc<str>,
    pub(crate) value: State,
}

impl From<super::Write> for Record {
    fn from(write: super::Write) -> Self {
        Self { key: write.key, value: State(Value::from_json(&write.value)) }
    }
}

/// What an entry occupies besides its key's text and its value.
const ENTRY_BYTES: u64 = 64;

impl Storage {
    pub(crate) fn apply(&mut self, record: &Record) {
        self.bytes = self.bytes_after(record);
        self.entries.insert(Arc::clone(&record.key), record.value.clone());
    }

    fn get(&self, key: &str) -> Option<&Value> {
        self.entries.get(key).map(|value| &value.0)
    }

    pub(crate) fn contains(&self, key: &str) -> bool {
        self.get(key).is_some()
    }

    pub(crate) fn key_count(&self) -> usize {
        self.entries.len()
    }

    pub(crate) fn bytes(&self) -> u64 {
        self.bytes
    }

    /// The size of the disk once this record is written.
    pub(crate) fn bytes_after(&self, record: &Record) -> u64 {
        let new = record.value.0.size().bytes;
        match self.get(&record.key) {
            Some(old) => self.bytes - old.size().bytes + new,
            None => self.bytes + ENTRY_BYTES + record.key.len() as u64 + new,
        }
    }

    /// Makes a record share what it can with the value that it replaces, and returns the memory that it occupies beyond that.
    pub(crate) fn deduplicate(&self, record: &mut Record) -> u64 {
        let old = self.get(&record.key).unwrap_or(&Value::Unit);
        let (value, added) = record.value.0.rebased_on(old).unwrap_or_else(|| (old.clone(), 0));
        record.value.0 = value;
        ENTRY_BYTES + record.key.len() as u64 + added
    }

    /// The argument of `start(disk)`.
    pub(crate) fn to_value(&self) -> Value {
        self.entries.iter().map(|(key, value)| ((&**key).into(), value.0.clone())).collect::<Map>().into()
    }

    /// The contents as JSON.
    pub fn to_json(&self) -> super::Disk {
        let json = |value: &State| Arc::new(super::data::to_json(&value.0).unwrap_or_default());
        self.entries.iter().map(|(key, value)| (Arc::clone(key), json(value))).collect()
    }
}
