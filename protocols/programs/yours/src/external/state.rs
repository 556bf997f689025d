//! The state that a program reports. Each `state` line is a patch, and copies of the state share what it leaves unchanged.

use crate::languages::rhai::{Map, Value};
use crate::languages::value_conversion::to_json;
use serde_json::Value as Json;
use sim::kit::pluralize;
use sim::trace::timeline_data::Role;
use std::sync::Arc;
use text::shorten;

const MAX_LINE_BYTES: usize = 64 << 10;
const MAX_STATE_BYTES: u64 = 8 << 20;
const MAX_FIELDS: usize = 200;

#[derive(Clone, Debug, Default)]
pub(crate) struct ReportedState(Arc<Map>);

impl ReportedState {
    pub fn fields(&self) -> &Arc<Map> {
        &self.0
    }

    /// Applies the JSON of a `state` line. If that is invalid, nothing changes and the error says why.
    pub fn apply(&mut self, json: &str) -> Result<(), String> {
        if json.len() > MAX_LINE_BYTES {
            return Err("it is longer than 64 KiB. Report only what has changed".to_owned());
        }
        let patch: serde_json::Map<String, Json> =
            serde_json::from_str(json).map_err(|error| format!("it is not JSON: {error}"))?;
        let mut fields = Map::clone(&self.0);
        for (key, json) in &patch {
            let (name, value) = match split_slice(key) {
                Some((name, kept)) => {
                    let in_key = |reason| format!("“{}” {reason}", shorten::to_fit(key, 40));
                    (name, splice(fields.get(name), kept, json).map_err(in_key)?)
                }
                None => (key.as_str(), convert(json)),
            };
            match fields.find_index(name) {
                Ok(index) => fields.update_value_at(index, |old| *old = value),
                Err(index) if fields.keys().len() < MAX_FIELDS => fields.insert_at(index, name.into(), value),
                Err(_) => return Err(format!("the state would have more than {MAX_FIELDS} fields")),
            }
        }
        let fields = Arc::new(fields);
        if Value::Map(Arc::clone(&fields)).size().bytes > MAX_STATE_BYTES {
            return Err("the state would take more than 8 MiB. Report less of it".to_owned());
        }
        self.0 = fields;
        Ok(())
    }

    /// Returns a patch with only what differs from `older`.
    pub fn patch_since(&self, older: &Self) -> Json {
        let json = |value: &Value| to_json(value).unwrap_or_default();
        let changes = self.0.iter().filter_map(|(name, now)| match (older.0.get(name), now) {
            (Some(was), _) if is_same(was, now) => None,
            (Some(was @ Value::Array(_)), Value::Array(items)) => {
                let kept = common_prefix(was, now);
                Some((format!("{name}[{kept}:]"), items.iter().skip(kept).map(json).collect::<Json>()))
            }
            _ => Some((name.to_string(), json(now))),
        });
        Json::Object(changes.collect())
    }

    pub fn role(&self) -> Option<Role> {
        let name = shorten::to_fit(find_field(&self.0, "role|state")?.as_str()?, 16).to_ascii_lowercase();
        Some(crate::actors::fact::role_from_name(
            &name,
            find_count(&self.0, "term|current_term").unwrap_or(0),
        ))
    }
}

/// Splits a key such as `log[7:]` into the list's name and the number of items to keep.
fn split_slice(key: &str) -> Option<(&str, u64)> {
    let (name, kept) = key.strip_suffix(":]")?.split_once('[')?;
    Some((name, kept.parse().ok()?))
}

fn splice(list: Option<&Value>, kept: u64, tail: &Json) -> Result<Value, String> {
    let tail: Vec<Value> = match tail {
        Json::Array(items) => items.iter().map(convert).collect(),
        // Go writes an empty slice as null.
        Json::Null => Vec::new(),
        _ => return Err("needs a list".to_owned()),
    };
    let mut list = match list {
        Some(Value::Array(list)) => Arc::clone(list),
        _ => Arc::new(Vec::new().into()),
    };
    let length = list.len();
    if kept > length as u64 {
        return Err(format!("starts after the end of a list of {}", pluralize(length as u64, "item")));
    }
    Arc::make_mut(&mut list).splice(kept as usize..length, tail);
    Ok(Value::Array(list))
}

/// Unlike [`Value::from_json`], keeps the numbers that Rhai lacks.
fn convert(json: &Json) -> Value {
    match json {
        Json::Number(number) if number.is_f64() => Value::Float(number.as_f64().unwrap_or_default()),
        Json::Number(number) if !number.is_i64() => number.to_string().as_str().into(),
        Json::Array(items) => items.iter().map(convert).collect::<Vec<_>>().into(),
        Json::Object(map) => Map::from_fields(map.iter().map(|(key, it)| (key.as_str(), convert(it)))).into(),
        _ => Value::from_json(json),
    }
}

/// Finds the first of `names`, separated by `|`, that has a value. Failing an exact match, `commit_index` finds `commitIndex`.
pub(crate) fn find_field<'a>(fields: &'a Map, names: &str) -> Option<&'a Value> {
    fn letters(name: &str) -> impl Iterator<Item = u8> {
        name.bytes().filter(|it| *it != b'_').map(|it| it.to_ascii_lowercase())
    }
    names.split('|').filter(|name| !name.is_empty()).find_map(|name| {
        let similar =
            || Some(fields.iter().take(MAX_FIELDS).find(|(key, _)| letters(key).eq(letters(name)))?.1);
        fields.get(name).or_else(similar).filter(|value| !matches!(value, Value::Unit))
    })
}

/// Like [`find_field`], for a term or an index. A negative one counts as 0.
pub(crate) fn find_count(fields: &Map, names: &str) -> Option<u64> {
    Some(find_field(fields, names)?.as_int()?.max(0).unsigned_abs())
}

/// The number of leading items that two lists have in common.
pub(super) fn common_prefix(first: &Value, second: &Value) -> usize {
    match (first, second) {
        (Value::Array(first), Value::Array(second)) if Arc::ptr_eq(first, second) => first.len(),
        (Value::Array(first), Value::Array(second)) => {
            first.iter().zip(second.iter()).take_while(|(a, b)| is_same(a, b)).count()
        }
        _ => 0,
    }
}

pub(super) fn is_same(first: &Value, second: &Value) -> bool {
    match (first, second) {
        (Value::Unit, Value::Unit) => true,
        (Value::Bool(a), Value::Bool(b)) => a == b,
        (Value::Int(a), Value::Int(b)) => a == b,
        (Value::Float(a), Value::Float(b)) => a.to_bits() == b.to_bits(),
        (Value::Str(a), Value::Str(b)) => a == b,
        (Value::Array(a), Value::Array(b)) => a.len() == b.len() && common_prefix(first, second) == a.len(),
        (Value::Map(a), Value::Map(b)) => {
            Arc::ptr_eq(a, b)
                || a.keys() == b.keys() && a.values().iter().zip(b.values()).all(|(a, b)| is_same(a, b))
        }
        _ => false,
    }
}
