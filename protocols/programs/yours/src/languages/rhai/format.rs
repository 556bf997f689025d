//! Converts values to and from text, in Rhai's notation.

use super::error::{EvalInterrupt, EvalResult, message_without_position, throw_text};
use super::meter::{PerEventLimits, ResourceMeter, check_string_length};
use super::rhai_builtins;
use super::value::{Map, Value};
use serde_json::Value as Json;
use std::fmt::Write;
use text::shorten;

/// The longest description of a thrown value, in characters.
const MAX_THROWN_VALUE_CHARS: usize = 500;

/// Appends a value to `text`, formatted as Rhai's `to_string` would format it.
pub(super) fn write_display(value: &Value, text: &mut String, meter: &mut ResourceMeter) -> EvalResult<()> {
    match value {
        Value::Unit => Ok(()),
        Value::Str(string) => {
            text.push_str(string);
            check_string_length(text.len())
        }
        Value::Opaque(_) => write_via_rhai("to_string", value, text, meter),
        _ => write_debug(value, text, meter),
    }
}

/// Appends a value to `text`, formatted as Rhai's `to_debug` would format it.
pub(super) fn write_debug(value: &Value, text: &mut String, meter: &mut ResourceMeter) -> EvalResult<()> {
    meter.charge_steps(2)?;
    // Writing to a string cannot fail.
    let _ = match value {
        Value::Float(number) => write!(text, "{number:?}"),
        Value::Unit | Value::CapturedVariable(_) => write!(text, "()"),
        Value::Bool(flag) => write!(text, "{flag}"),
        Value::Int(number) => write!(text, "{number}"),
        Value::Char(letter) => write!(text, "{letter}"),
        Value::Function(function) => write!(text, "Fn({})", function.name),
        Value::Str(string) => return write_quoted(string, text, meter),
        Value::Opaque(_) => return write_via_rhai("to_debug", value, text, meter),
        Value::Array(array) => {
            text.push('[');
            for (index, item) in array.iter().enumerate() {
                text.push_str(if index > 0 { ", " } else { "" });
                write_debug(item, text, meter)?;
            }
            write!(text, "]")
        }
        Value::Map(map) => {
            text.push_str("#{");
            for (index, (key, item)) in map.iter().enumerate() {
                text.push_str(if index > 0 { ", " } else { "" });
                write_quoted(key, text, meter)?;
                text.push_str(": ");
                write_debug(item, text, meter)?;
            }
            write!(text, "}}")
        }
    };
    check_string_length(text.len())
}

fn write_quoted(string: &str, text: &mut String, meter: &mut ResourceMeter) -> EvalResult<()> {
    meter.charge_steps(string.len() as u64 / 2)?;
    let _ = write!(text, "{string:?}");
    check_string_length(text.len())
}

fn write_via_rhai(
    function: &str,
    value: &Value,
    text: &mut String,
    meter: &mut ResourceMeter,
) -> EvalResult<()> {
    meter.charge_steps(value.size().bytes)?;
    let formatted = rhai_builtins::call_rhai_builtin(function, Some(&mut value.clone()), &[], meter)?;
    text.push_str(formatted.as_str().unwrap_or_default());
    check_string_length(text.len())
}

/// Formats a value like Rhai's `to_string`, truncated to a length that an error message can quote.
pub fn abbreviated_text(value: &Value) -> String {
    let mut text = String::new();
    let limits = PerEventLimits { max_steps: 2_000, max_allocated_bytes: 1 << 20, max_value_bytes: 1 << 20 };
    let is_written = write_display(value, &mut text, &mut ResourceMeter::new(limits)).is_ok();
    let is_whole = is_written && text.chars().count() <= MAX_THROWN_VALUE_CHARS;
    if is_whole { text } else { format!("{}…", shorten::prefix(&text, MAX_THROWN_VALUE_CHARS - 1)) }
}

impl EvalInterrupt {
    /// Describes an error without its position. A thrown value is abbreviated.
    pub fn message(&self) -> String {
        match self {
            EvalInterrupt::Thrown(value, _) => abbreviated_text(value),
            EvalInterrupt::Error(error) => message_without_position(error),
            EvalInterrupt::LimitExceeded(text, _) => text.clone(),
            _ => String::new(),
        }
    }
}

/// Implements the built-in `parse_json`. Throws unless `text` is a JSON object in which all numbers are integers.
pub(super) fn parse_json(text: &str) -> EvalResult {
    match serde_json::from_str::<Json>(text) {
        Ok(json) if !json.is_object() => throw_text("parse_json needs a JSON object"),
        Ok(json) if contains_non_integer_number(&json) => {
            throw_text("parse_json: only integers are supported")
        }
        Ok(json) => Ok(Value::from_json(&json)),
        Err(error) => throw_text(&format!("parse_json: {error}")),
    }
}

fn contains_non_integer_number(json: &Json) -> bool {
    match json {
        Json::Number(number) => !number.is_i64(),
        Json::Array(items) => items.iter().any(contains_non_integer_number),
        Json::Object(entries) => entries.values().any(contains_non_integer_number),
        _ => false,
    }
}

impl Value {
    /// Converts a JSON value to a [`Value`]. A number that is not an `i64` becomes 0.
    pub fn from_json(json: &Json) -> Value {
        match json {
            Json::Null => Value::Unit,
            Json::Bool(flag) => Value::Bool(*flag),
            Json::Number(number) => Value::Int(number.as_i64().unwrap_or_default()),
            Json::String(text) => text.as_str().into(),
            Json::Array(items) => items.iter().map(Value::from_json).collect::<Vec<_>>().into(),
            Json::Object(entries) => Map::from_json(entries).into(),
        }
    }

    /// Returns a copy in which every `Char` is replaced by a one-character string, as it would be by a round trip through JSON.
    pub fn with_chars_as_strings(&self, meter: &mut ResourceMeter) -> EvalResult {
        meter.charge_steps(2)?;
        let mut convert = |items: &[Value]| -> EvalResult<Vec<Value>> {
            items.iter().map(|item| item.with_chars_as_strings(meter)).collect()
        };
        Ok(match self {
            _ if self.size().char_typed_value_count == 0 => self.clone(),
            Value::Char(letter) => letter.to_string().as_str().into(),
            Value::Array(array) => convert(&array.to_contiguous())?.into(),
            Value::Map(map) => map.keys().iter().cloned().zip(convert(map.values())?).collect::<Map>().into(),
            _ => self.clone(),
        })
    }
}

impl Map {
    pub fn from_json(entries: &serde_json::Map<String, Json>) -> Map {
        entries.iter().map(|(key, item)| (key.as_str().into(), Value::from_json(item))).collect()
    }
}
