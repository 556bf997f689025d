//! Converts between Python values and the JSON data of messages and disks.

use super::key_lists::KeyLists;
use crate::actors::message::sizes::{DICT_BYTES, VALUE_BYTES};
use crate::languages::rhai as lang;
use crate::languages::rhai::format_bytes;
use python::{Entries, Error, Machine, Value, View};
use serde_json::{Map, Value as Json};
use std::sync::Arc;

/// The deepest nesting of lists and dicts, as for Rhai. It also stops the conversion of a value that contains itself.
const MAX_DEPTH: u32 = 100;
/// Space is reserved for a list before its items have been counted against the limits.
const MAX_RESERVED_ITEMS: usize = 1_024;
const ENCODED_BYTES_PER_STEP: u64 = 8;

pub(super) fn decode(machine: &mut Machine, json: &Json) -> Result<Value, Error> {
    match json {
        Json::Null => Ok(Value::None),
        Json::Bool(flag) => Ok(Value::Bool(*flag)),
        Json::Number(number) => match number.as_i64() {
            Some(number) => Ok(Value::Int(number)),
            None if number.is_u64() => machine.new_int(&number.to_string()),
            None => Ok(Value::Float(number.as_f64().unwrap_or_default())),
        },
        Json::String(text) => machine.new_str(text),
        Json::Array(items) => {
            let items = try_map(items.len(), items, |item| decode(machine, item))?;
            machine.new_list(items)
        }
        Json::Object(fields) => decode_object(machine, fields, None),
    }
}

/// Converts a JSON object to a dict. The `extra` entry, whose key must be interned, is set last.
pub(super) fn decode_object(
    machine: &mut Machine,
    fields: &Map<String, Json>,
    extra: Option<(Value, Value)>,
) -> Result<Value, Error> {
    let mut entries = Vec::with_capacity(fields.len() + 1);
    for (key, value) in fields {
        entries.push((machine.new_str(key)?, decode(machine, value)?));
    }
    if let Some(extra) = extra {
        match entries.iter_mut().find(|(key, _)| *key == extra.0) {
            Some(entry) => *entry = extra,
            None => entries.push(extra),
        }
    }
    machine.new_json_object(&entries)
}

/// Like [`decode`], for a value on disk.
pub(super) fn decode_stored(machine: &mut Machine, stored: &lang::Value) -> Result<Value, Error> {
    match stored {
        lang::Value::Bool(flag) => Ok(Value::Bool(*flag)),
        lang::Value::Int(number) => Ok(Value::Int(*number)),
        lang::Value::Float(number) => Ok(Value::Float(*number)),
        lang::Value::Str(text) => machine.new_str(text),
        lang::Value::Array(items) => {
            let items = try_map(items.len(), items.iter(), |item| decode_stored(machine, item))?;
            machine.new_list(items)
        }
        lang::Value::Map(map) => {
            let entries = try_map(map.keys().len(), map.iter(), |(key, item)| {
                Ok((machine.new_str(key)?, decode_stored(machine, item)?))
            })?;
            machine.new_json_object(&entries)
        }
        _ => Ok(Value::None),
    }
}

/// Converts `count` items with one allocation. Collecting into a `Result` would lose the count.
#[inline]
fn try_map<T, U>(
    count: usize,
    items: impl IntoIterator<Item = T>,
    mut convert: impl FnMut(T) -> Result<U, Error>,
) -> Result<Vec<U>, Error> {
    let mut converted = Vec::with_capacity(count.min(MAX_RESERVED_ITEMS));
    for item in items {
        converted.push(convert(item)?);
    }
    Ok(converted)
}

/// Converts a value of at most `max_bytes` to JSON, and returns it with its size. The work is charged even if it fails.
pub(super) fn encode(machine: &mut Machine, value: Value, max_bytes: u64) -> Result<(Json, u64), Error> {
    let mut encoder = Encoder { machine, bytes: 0, max_bytes };
    let json = encoder.encode(value, 0);
    let bytes = encoder.bytes;
    machine.charge_steps(bytes.min(max_bytes) / ENCODED_BYTES_PER_STEP)?;
    Ok((json?, bytes))
}

/// Charges what [`encode`] did for a value of this size.
pub(super) fn charge_for_encoding(machine: &mut Machine, bytes: u64) -> Result<(), Error> {
    machine.charge_steps(bytes / ENCODED_BYTES_PER_STEP)
}

/// Like [`encode`], for a value that replaces `old` on disk. Many programs write their whole log after every change, so the
/// unchanged start of a list is shared with `old` instead of being converted again.
pub(super) fn encode_for_disk(
    machine: &mut Machine,
    value: Value,
    old: Option<&lang::Value>,
    keys: &mut KeyLists,
    max_bytes: u64,
) -> Result<lang::Value, Error> {
    let mut encoder = Encoder { machine, bytes: 0, max_bytes };
    let stored = encoder.update(value, old, keys, 0);
    let bytes = encoder.bytes;
    machine.charge_steps(bytes.min(max_bytes) / ENCODED_BYTES_PER_STEP)?;
    stored
}

/// Whether writing `value` would store exactly `stored`.
fn is_stored_as(machine: &Machine, value: Value, stored: &lang::Value) -> bool {
    if let lang::Value::Map(old) = stored {
        let is_kept = |(key, new)| {
            let old = as_text(machine, key).and_then(|key| old.get(key));
            old.is_some_and(|old| is_stored_as(machine, new, old))
        };
        return machine
            .entries(value)
            .is_some_and(|mut new| new.len() == old.keys().len() && new.all(is_kept));
    }
    match (view_as_data(machine, value), stored) {
        (View::None, lang::Value::Unit) => true,
        (View::Bool(new), lang::Value::Bool(old)) => new == *old,
        (View::Int(new), lang::Value::Int(old)) => new == *old,
        (View::Float(new), lang::Value::Float(old)) => new.to_bits() == old.to_bits(),
        (View::Str(new), lang::Value::Str(old)) => new == old.as_str(),
        (View::List(new) | View::Tuple(new), lang::Value::Array(old)) => {
            new.len() == old.len()
                && new.iter().zip(old.iter()).all(|(new, old)| is_stored_as(machine, *new, old))
        }
        _ => false,
    }
}

/// The text of a string, or of an enum member that is also a string.
pub(super) fn as_text(machine: &Machine, value: Value) -> Option<&str> {
    if let Some(text) = machine.as_exact_str(value) {
        return Some(text);
    }
    if let View::Str(text) = view_as_data(machine, value) { Some(text) } else { None }
}

/// Views a member of a `StrEnum` or an `IntEnum` as its value, as `json.dumps` does.
fn view_as_data(machine: &Machine, member: Value) -> View<'_> {
    match machine.view(member) {
        View::Enum { value, .. } if machine.attribute(member, "__add__").is_some() => machine.view(value),
        view => view,
    }
}

struct Encoder<'a> {
    machine: &'a Machine,
    bytes: u64,
    max_bytes: u64,
}

impl Encoder<'_> {
    #[inline]
    fn count(&mut self, bytes: u64) -> Result<(), Error> {
        self.bytes += bytes;
        if self.bytes > self.max_bytes { Err(too_large(self.max_bytes)) } else { Ok(()) }
    }

    fn update(
        &mut self,
        value: Value,
        old: Option<&lang::Value>,
        keys: &mut KeyLists,
        depth: u32,
    ) -> Result<lang::Value, Error> {
        let machine = self.machine;
        if let Some(entries) = machine.entries(value).filter(|_| depth < MAX_DEPTH) {
            return self.update_map(entries, old.and_then(lang::Value::as_map), keys, depth).map(Into::into);
        }
        match (machine.view(value), old) {
            (View::List(items), Some(lang::Value::Array(old))) => {
                let kept = items
                    .iter()
                    .zip(old.iter())
                    .take_while(|(new, old)| is_stored_as(machine, **new, old))
                    .count();
                self.count(VALUE_BYTES + old.iter().take(kept).map(|item| item.size().bytes).sum::<u64>())?;
                let mut array = Arc::clone(old);
                if kept < old.len() {
                    array = Arc::new(old.copy_range(0..kept).into());
                }
                for item in &items[kept..] {
                    Arc::make_mut(&mut array).push(self.update(*item, None, keys, depth + 1)?);
                }
                Ok(lang::Value::Array(array))
            }
            (View::List(items) | View::Tuple(items), _) if depth < MAX_DEPTH => {
                self.count(VALUE_BYTES)?;
                Ok(try_map(items.len(), items, |item| self.update(*item, None, keys, depth + 1))?.into())
            }
            (View::Str(text), _) if depth < MAX_DEPTH => {
                self.count(VALUE_BYTES + text.len() as u64).map(|()| text.into())
            }
            (View::Int(number), _) if depth < MAX_DEPTH => {
                self.count(VALUE_BYTES).map(|()| lang::Value::Int(number))
            }
            _ => Ok(match self.encode(value, depth)? {
                Json::Number(number) if number.is_f64() => {
                    lang::Value::Float(number.as_f64().unwrap_or_default())
                }
                scalar => lang::Value::from_json(&scalar),
            }),
        }
    }

    fn update_map(
        &mut self,
        entries: Entries<'_>,
        old: Option<&lang::Map>,
        keys: &mut KeyLists,
        depth: u32,
    ) -> Result<lang::Map, Error> {
        let machine = self.machine;
        self.count(DICT_BYTES + VALUE_BYTES * (entries.len() as u64 + u64::from(old.is_none())))?;
        let values = try_map(entries.len(), entries.clone(), |(key, item)| {
            let key = as_text(machine, key).ok_or_else(|| invalid_key(machine.type_name(key)))?;
            self.count(key.len() as u64)?;
            self.update(item, old.and_then(|old| old.get(key)), keys, depth + 1)
        })?;
        Ok(keys.map(machine, entries, values))
    }

    fn encode_object(
        &mut self,
        entries: impl ExactSizeIterator<Item = (Value, Value)>,
        depth: u32,
    ) -> Result<Json, Error> {
        let (machine, mut fields) = (self.machine, Map::new());
        self.count(DICT_BYTES + VALUE_BYTES * entries.len() as u64)?;
        for (key, item) in entries {
            let key = as_text(machine, key).ok_or_else(|| invalid_key(machine.type_name(key)))?;
            self.count(key.len() as u64)?;
            fields.insert(key.to_owned(), self.encode(item, depth + 1)?);
        }
        Ok(Json::Object(fields))
    }

    fn encode(&mut self, value: Value, depth: u32) -> Result<Json, Error> {
        let machine = self.machine;
        self.count(VALUE_BYTES)?;
        if depth >= MAX_DEPTH {
            let text = format!(
                "a message or a value on disk is nested more than {MAX_DEPTH} levels deep. Does it contain itself?"
            );
            return Err(Error::limit(text));
        }
        if let Value::Int(number) = value {
            return Ok(number.into());
        }
        if let Some(entries) = machine.entries(value) {
            return self.encode_object(entries, depth);
        }
        Ok(match view_as_data(machine, value) {
            View::None => Json::Null,
            View::Bool(flag) => flag.into(),
            View::Int(number) => number.into(),
            View::Float(number) if number.is_finite() => number.into(),
            View::Str(text) => self.count(text.len() as u64).map(|()| text.into())?,
            View::List(items) | View::Tuple(items) => {
                Json::Array(try_map(items.len(), items, |item| self.encode(*item, depth + 1))?)
            }
            View::Dict(entries) => self.encode_object(entries.into_iter(), depth)?,
            other => return Err(invalid_value(&other, machine.type_name(value))),
        })
    }
}

#[cold]
fn too_large(max_bytes: u64) -> Error {
    let limit = format_bytes(max_bytes);
    Error::limit(format!(
        "a message or a value on disk is too large. At this point in the run, the limit is {limit}"
    ))
}

fn invalid_key(type_name: &str) -> Error {
    let text = format!(
        "the keys of a dict in a message or on disk must be strings, not {type_name}. Use str(key) or list(d.items())"
    );
    Error::exception("TypeError", text)
}

fn invalid_value(view: &View<'_>, type_name: &str) -> Error {
    let advice = match view {
        View::Float(_) | View::BigInt(_) => {
            return Error::exception(
                "ValueError",
                "a number in a message or on disk must be finite and fit in 64 bits",
            );
        }
        View::Set(_) => "Convert it with sorted(…)",
        View::Enum { .. } => "Use its .name or its .value",
        View::Instance { .. } => "Convert it to a dict, for example with dataclasses.asdict(…)",
        _ => "Use None, booleans, numbers, strings, lists and dicts",
    };
    Error::exception("TypeError", format!("Object of type {type_name} is not JSON serializable. {advice}"))
}
