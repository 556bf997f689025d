//! Labels an external program's message with the fields that matter.

use crate::actors::message::ENVELOPE_FIELDS;
use crate::languages::value_conversion::summarize_json_for_display;
use serde_json::{Map, Value as Json};
use text::shorten;

/// A longer string is taken to be encoded data, which tells a reader nothing.
const MAX_STRING_BYTES: usize = 20;
const MAX_FIELDS: usize = 16;

/// Returns the body's own `label`, or else its type and as many fields as fit in `max_chars`. Returns `None` for a body with a
/// single value, which needs no name.
pub(crate) fn label(kind: &str, body: &Map<String, Json>, max_chars: usize) -> Option<String> {
    if let Some(label) = body.get("label").and_then(Json::as_str) {
        return Some(join_fitting(label.split(", ").map(str::to_owned), ", ", max_chars));
    }
    let mut fields = Vec::new();
    for (key, value) in
        body.iter().filter(|(key, _)| !ENVELOPE_FIELDS.contains(&key.as_str())).take(MAX_FIELDS)
    {
        match value {
            Json::Object(inner) if inner.len() <= MAX_FIELDS => fields.extend(inner),
            _ => fields.push((key, value)),
        }
    }
    if fields.len() < 2 || kind == "error" {
        return None;
    }
    fields.retain(|(_, value)| value.as_str().is_none_or(|text| text.len() <= MAX_STRING_BYTES));
    let rank = |key: &str, value: &Json| match value {
        _ if key.eq_ignore_ascii_case("term") => 0,
        Json::Bool(_) => 1,
        Json::Array(items) if !items.is_empty() => 1,
        Json::Number(_) => 2,
        _ => 3,
    };
    let ranked =
        (0..4).flat_map(|wanted| fields.iter().filter(move |(key, value)| rank(key, value) == wanted));
    let shown = ranked.map(|(key, value)| format!("{key}={}", summarize_json_for_display(value)));
    let kind = kind.rsplit('.').next().unwrap_or(kind).to_owned();
    Some(join_fitting(std::iter::once(kind).chain(shown), " ", max_chars))
}

fn join_fitting(mut parts: impl Iterator<Item = String>, separator: &str, max_chars: usize) -> String {
    let mut text = shorten::to_fit(&parts.next().unwrap_or_default(), max_chars);
    for part in parts {
        if text.chars().count() + separator.len() + part.chars().count() > max_chars {
            break;
        }
        text.extend([separator, &part]);
    }
    text.replace(char::is_control, " ")
}
