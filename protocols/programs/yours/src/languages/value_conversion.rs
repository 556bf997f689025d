//! Converts a program's values to JSON, which is how they travel, and to short text for the screen.

use super::rhai::Value;
use serde::{Serialize, Serializer};
use serde_json::Value as Json;
use std::fmt::Write;
use text::shorten;

/// The maximum length, in characters, of the one-line text that [`describe_value`] returns.
const MAX_DESCRIPTION_CHARS: usize = 120;

/// A value that the learner's program created, such as a node's in-memory state or an entry on its disk.
#[derive(Clone, Debug)]
pub struct SerializableValue(pub(crate) Value);

impl Serialize for SerializableValue {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        Borrowed(&self.0).serialize(serializer)
    }
}

struct Borrowed<'a>(&'a Value);

impl Serialize for Borrowed<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.0 {
            Value::Int(number) => serializer.serialize_i64(*number),
            Value::Float(number) => serializer.serialize_f64(*number),
            Value::Bool(flag) => serializer.serialize_bool(*flag),
            Value::Str(text) => serializer.serialize_str(text),
            Value::Array(array) => serializer.collect_seq(array.iter().map(Borrowed)),
            Value::Map(map) => {
                serializer.collect_map(map.iter().map(|(key, it)| (key.as_str(), Borrowed(it))))
            }
            _ => serializer.serialize_none(),
        }
    }
}

/// Converts a value from the learner's program to JSON, so that it can be sent in a message.
///
/// # Errors
/// Fails if the value contains a type that JSON cannot represent. The message names that type.
pub fn to_json(value: &Value) -> Result<Json, String> {
    Ok(match value {
        Value::Unit => Json::Null,
        Value::Bool(flag) => (*flag).into(),
        Value::Int(number) => (*number).into(),
        Value::Float(number) => (*number).into(),
        Value::Char(letter) => Json::String(letter.to_string()),
        Value::Str(text) => text.as_str().into(),
        Value::Array(array) => Json::Array(array.iter().map(to_json).collect::<Result<_, _>>()?),
        Value::Map(map) => {
            let entries = map.iter().map(|(key, item)| Ok((key.to_string(), to_json(item)?)));
            Json::Object(entries.collect::<Result<_, String>>()?)
        }
        other => return Err(format!("a value of type {} cannot be sent", other.type_name())),
    })
}

/// Summarises a JSON value for the run's trace, as in `7`, `milk` or `5 items`.
pub fn summarize_json_for_trace(value: &Json) -> String {
    match value {
        Json::Null => "nothing".to_owned(),
        Json::String(text) => shorten::prefix(text, 16).to_owned(),
        Json::Number(number) if let Some(number) = number.as_i64() => number.to_string(),
        Json::Array(list) if fits_in_label(list) => {
            format!("[{}]", list.iter().map(summarize_json_for_trace).collect::<Vec<_>>().join(" "))
        }
        Json::Array(list) => format!("{} items", list.len()),
        Json::Object(map) => format!("{} entries", map.len()),
        other => other.to_string(),
    }
}

/// Summarises a JSON value for display, such as `7`, `null` or `(1 entry)`.
pub fn summarize_json_for_display(value: &Json) -> String {
    let (count, noun) = match value {
        Json::Null => return "null".to_owned(),
        Json::Array(list) if !fits_in_label(list) => (list.len(), "item"),
        Json::Object(map) => (map.len(), "entry"),
        other => return summarize_json_for_trace(other),
    };
    format!("({})", sim::kit::pluralize(count as u64, noun))
}

/// Whether `list` is short enough to show item by item in a label: it has at most three items, and none is an array or an object.
pub fn fits_in_label(list: &[Json]) -> bool {
    list.len() <= 3 && !list.iter().any(|item| item.is_array() || item.is_object())
}

/// Formats a value from the learner's program as one line of text, truncated if it is long. The time that this takes does not
/// depend on the value's size.
pub fn describe_value(value: &Value) -> String {
    let mut text = String::new();
    append_description(value, true, &mut text);
    shorten::to_fit(&text, MAX_DESCRIPTION_CHARS)
}

/// Appends a one-line description of `value` to `text`, stopping early once `text` is too long to show. If `is_outermost` is
/// true, a map is written without braces.
fn append_description(value: &Value, is_outermost: bool, text: &mut String) {
    let is_full = |text: &String| text.len() > 4 * MAX_DESCRIPTION_CHARS;
    let start = |string: &str| string.chars().take(MAX_DESCRIPTION_CHARS + 1).collect::<String>();
    match value {
        Value::Array(array) => {
            text.push('[');
            for (index, item) in array.iter().enumerate() {
                if is_full(text) {
                    return;
                }
                text.push_str(if index > 0 { " " } else { "" });
                append_description(item, false, text);
            }
            text.push(']');
        }
        Value::Map(map) => {
            text.push_str(if is_outermost { "" } else { "{" });
            for (index, (key, item)) in map.iter().enumerate() {
                if is_full(text) {
                    return;
                }
                let _ = write!(text, "{}{}: ", if index > 0 { ", " } else { "" }, start(key));
                append_description(item, false, text);
            }
            text.push_str(if is_outermost { "" } else { "}" });
        }
        Value::Unit => text.push_str("nothing"),
        Value::Str(string) => text.push_str(&start(string)),
        other => text.push_str(&super::rhai::abbreviated_text(other)),
    }
}
