//! Lets the dicts that a node writes to disk share their keys. Most entries of a log have the same keys.

use super::data::as_text;
use crate::languages::rhai as lang;
use python::{Entries, Machine, Value};
use rhai::ImmutableString;
use std::sync::Arc;

const MAX_LISTS: usize = 16;
const MAX_KEYS: usize = 16;

#[derive(Clone, Debug, Default)]
pub(super) struct KeyLists(Vec<Arc<KeyList>>);

#[derive(Debug)]
struct KeyList {
    /// The interned keys in the dict's order, each with its position in `sorted`.
    keys: Vec<(Value, usize)>,
    sorted: Arc<Vec<ImmutableString>>,
}

impl KeyLists {
    /// Makes a map of a dict's `entries`, given their converted `values`.
    pub fn map(&mut self, machine: &Machine, entries: Entries<'_>, values: Vec<lang::Value>) -> lang::Map {
        let keys = || entries.clone().map(|(key, _)| key);
        let matches = |list: &&Arc<KeyList>| {
            list.keys.len() == values.len() && list.keys.iter().map(|(key, _)| *key).eq(keys())
        };
        if let Some(list) = self.0.iter().find(matches) {
            let mut sorted = Vec::from_iter(list.keys.iter().map(|_| lang::Value::Unit));
            for ((_, position), value) in list.keys.iter().zip(values) {
                sorted[*position] = value;
            }
            return lang::Map::with_keys(Arc::clone(&list.sorted), sorted);
        }
        let map =
            lang::Map::from_fields(keys().map(|key| as_text(machine, key).unwrap_or_default()).zip(values));
        // Only interned strings keep their address.
        if self.0.len() < MAX_LISTS && entries.len() <= MAX_KEYS && keys().all(|key| machine.is_interned(key))
        {
            let locate = |key| Some((key, map.find_index(machine.as_exact_str(key)?).ok()?));
            let sorted = Arc::new(map.keys().to_vec());
            self.0.extend(
                keys().map(locate).collect::<Option<_>>().map(|keys| Arc::new(KeyList { keys, sorted })),
            );
        }
        map
    }
}
