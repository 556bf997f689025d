//! A node's disk. It holds the program's values themselves, so writing a long log shares it instead of copying it.

use crate::languages::rhai::{Map, Value};
use crate::languages::value_conversion::{SerializableValue, to_json};
use sim::prelude::*;
use text::shorten;

/// One node's simulated disk: the values that the learner's program has written, by key.
#[derive(Clone, Debug, Default, Serialize)]
#[serde(transparent)]
pub struct Storage {
    entries: SortedMap<Arc<str>, SerializableValue>,
    #[serde(skip)]
    used_bytes: u64,
    #[serde(skip)]
    write_count: u64,
}

/// One write to a node's disk. The learner's program creates it by calling `write`, `disk_append` or `disk_truncate`.
#[derive(Clone, Debug, Serialize)]
pub struct WriteRecord {
    pub(crate) key: Arc<str>,
    pub(crate) value: SerializableValue,
    #[serde(skip)]
    pub(crate) kind: WriteKind,
}

/// How a disk write changes the value stored under its key. Appending to or truncating a missing key starts from an empty array.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum WriteKind {
    Replace,
    /// Adds the record's value to the end of an array.
    Append,
    /// Keeps this many items of an array.
    Truncate(u64),
}

impl WriteRecord {
    pub(crate) fn replace_with_text(key: &str, text: &str) -> Self {
        Self { key: key.into(), value: SerializableValue(text.into()), kind: WriteKind::Replace }
    }
}

impl From<crate::JsonDiskWrite> for WriteRecord {
    fn from(write: crate::JsonDiskWrite) -> Self {
        Self {
            key: write.key,
            value: SerializableValue(Value::from_json(&write.value)),
            kind: WriteKind::Replace,
        }
    }
}

/// The fixed number of bytes counted for each key on the simulated disk, on top of the sizes of the key and its value.
const ENTRY_OVERHEAD_BYTES: u64 = 64;

impl Storage {
    pub(crate) fn apply(&mut self, record: &WriteRecord) {
        self.write_count += 1;
        if !self.contains(&record.key) {
            let empty = Value::from(Vec::new());
            self.used_bytes += ENTRY_OVERHEAD_BYTES + record.key.len() as u64 + empty.size().bytes;
            self.entries.insert(Arc::clone(&record.key), SerializableValue(empty));
        }
        let Some(SerializableValue(stored)) = self.entries.get_mut(&record.key) else { return };
        self.used_bytes -= stored.size().bytes;
        match (record.kind, &mut *stored) {
            (WriteKind::Replace, stored) => *stored = record.value.0.clone(),
            (WriteKind::Append, Value::Array(array)) => Arc::make_mut(array).push(record.value.0.clone()),
            (WriteKind::Truncate(length), Value::Array(array)) if length < array.len() as u64 => {
                let removed = length as usize..array.len();
                Arc::make_mut(array).splice(removed, Vec::new());
            }
            _ => {}
        }
        self.used_bytes += stored.size().bytes;
    }

    /// Returns an error message if `record` would append to or truncate a stored value that is not an array.
    pub(crate) fn validate_array_write(&self, record: &WriteRecord) -> Result<(), String> {
        match self.get(&record.key) {
            Some(stored) if record.kind != WriteKind::Replace && !matches!(stored, Value::Array(_)) => {
                Err(format!(
                    "disk_append and disk_truncate need an array, but the key “{}” holds a value of type {}",
                    shorten::to_fit(&record.key, 40),
                    stored.type_name()
                ))
            }
            _ => Ok(()),
        }
    }

    pub(crate) fn get(&self, key: &str) -> Option<&Value> {
        self.entries.get(key).map(|value| &value.0)
    }

    pub(crate) fn entries(&self) -> impl Iterator<Item = (&str, &Value)> {
        self.entries.iter().map(|(key, value)| (&**key, &value.0))
    }

    /// The string that is stored under this key.
    pub(crate) fn get_str(&self, key: &str) -> Option<&str> {
        self.get(key)?.as_str()
    }

    pub(crate) fn contains(&self, key: &str) -> bool {
        self.get(key).is_some()
    }

    pub(crate) fn key_count(&self) -> usize {
        self.entries.len()
    }

    /// The number of writes that have made these contents.
    pub(crate) fn write_count(&self) -> u64 {
        self.write_count
    }

    pub(crate) fn used_bytes(&self) -> u64 {
        self.used_bytes
    }

    /// The number of bytes that would be in use on the disk after writing `record`. Space that a truncation frees is not
    /// subtracted.
    pub(crate) fn used_bytes_after(&self, record: &WriteRecord) -> u64 {
        let new = record.value.0.size().bytes;
        match self.get(&record.key) {
            Some(old) if record.kind == WriteKind::Replace => self.used_bytes - old.size().bytes + new,
            Some(_) if record.kind == WriteKind::Append => self.used_bytes + new,
            Some(_) => self.used_bytes,
            None => self.used_bytes + ENTRY_OVERHEAD_BYTES + record.key.len() as u64 + new,
        }
    }

    /// Saves memory by making the value in `record` share its unchanged parts with the stored value that it replaces. Returns the
    /// memory that the record still needs for itself, in bytes.
    pub(crate) fn deduplicate_against_stored_value(&self, record: &mut WriteRecord) -> u64 {
        let replaced = self.get(&record.key).filter(|_| record.kind == WriteKind::Replace);
        let old = replaced.unwrap_or(&Value::Unit);
        let (value, added) = record.value.0.deduplicate_against(old).unwrap_or_else(|| (old.clone(), 0));
        record.value.0 = value;
        ENTRY_OVERHEAD_BYTES + record.key.len() as u64 + added
    }

    /// Returns the disk's contents as a map from key to value. It is the `disk` argument of the `start` function in the learner's
    /// program.
    pub(crate) fn to_value(&self) -> Value {
        self.entries.iter().map(|(key, value)| ((&**key).into(), value.0.clone())).collect::<Map>().into()
    }

    /// Returns every key on the disk with its value converted to JSON.
    pub fn to_json(&self) -> crate::JsonDisk {
        let json = |value: &SerializableValue| Arc::new(to_json(&value.0).unwrap_or_default());
        self.entries.iter().map(|(key, value)| (Arc::clone(key), json(value))).collect()
    }
}
