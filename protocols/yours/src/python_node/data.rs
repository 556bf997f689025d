//! Converts between Python values and the JSON data of messages and disks.

use super::key_lists::KeyLists;
use crate::lang::{self, format_bytes};
use python::{Error, Machine, Value, View};
use serde_json::{Map, Value as Json};
use std::sync::Arc;

/// The deepest nesting of lists and dicts, as for Rhai. It also stops the conversion of a value that contains itself.
const MAX_DEPTH: u32 = 100;
/// The size that the limits count for a number, a key or a list, and for a dict without its entries.
const VALUE_BYTES: u64 = 32;
const DICT_BYTES: u64 = 128;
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
            let items = items.iter().map(|item| decode(machine, item)).collect::<Result<_, _>>()?;
            machine.new_list(items)
        }
        Json::Object(fields) => decode_object(machine, fields, None),
    }
}

/// Converts a JSON object to a dict. The `extra` entry is added last.
pub(super) fn decode_object(
    machine: &mut Machine,
    fields: &Map<String, Json>,
    extra: Option<(Value, Value)>,
) -> Result<Value, Error> {
    let mut entries = Vec::with_capacity(fields.len() + 1);
    for (key, value) in fields {
        entries.push((machine.new_str(key)?, decode(machine, value)?));
    }
    entries.extend(extra);
    machine.new_dict(&entries)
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
        (View::Dict(new), lang::Value::Map(old)) => {
            let find = |key: Value| old.get(as_text(machine, key)?);
            new.len() == old.keys().len()
                && new.iter().all(|(key, new)| find(*key).is_some_and(|old| is_stored_as(machine, *new, old)))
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
            (View::Dict(entries), old) if depth < MAX_DEPTH => {
                let old = old.and_then(lang::Value::as_map);
                self.count(DICT_BYTES + VALUE_BYTES * (entries.len() as u64 + u64::from(old.is_none())))?;
                let mut fields = Vec::with_capacity(entries.len());
                for &(key, item) in &entries {
                    let key = as_text(machine, key).ok_or_else(|| invalid_key(machine.type_name(key)))?;
                    self.count(key.len() as u64)?;
                    fields.push((key, self.update(item, old.and_then(|old| old.get(key)), keys, depth + 1)?));
                }
                Ok(keys.map(machine, &entries, fields).into())
            }
            (View::List(items) | View::Tuple(items), _) if depth < MAX_DEPTH => {
                self.count(VALUE_BYTES)?;
                let items = items.iter().map(|item| self.update(*item, None, keys, depth + 1));
                Ok(items.collect::<Result<Vec<_>, _>>()?.into())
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

    fn encode(&mut self, value: Value, depth: u32) -> Result<Json, Error> {
        let machine = self.machine;
        self.count(VALUE_BYTES)?;
        if depth >= MAX_DEPTH {
            let text = format!(
                "a message or a value on disk is nested more than {MAX_DEPTH} levels deep. Does it contain itself?"
            );
            return Err(Error::limit(text));
        }
        Ok(match view_as_data(machine, value) {
            View::None => Json::Null,
            View::Bool(flag) => flag.into(),
            View::Int(number) => number.into(),
            View::Float(number) if number.is_finite() => number.into(),
            View::Str(text) => self.count(text.len() as u64).map(|()| text.into())?,
            View::List(items) | View::Tuple(items) => {
                Json::Array(items.iter().map(|item| self.encode(*item, depth + 1)).collect::<Result<_, _>>()?)
            }
            View::Dict(entries) => {
                self.count(DICT_BYTES + VALUE_BYTES * entries.len() as u64)?;
                let mut fields = Map::new();
                for (key, item) in entries {
                    let key = as_text(machine, key).ok_or_else(|| invalid_key(machine.type_name(key)))?;
                    self.count(key.len() as u64)?;
                    fields.insert(key.to_owned(), self.encode(item, depth + 1)?);
                }
                Json::Object(fields)
            }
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
