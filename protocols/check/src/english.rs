//! Phrases for the checkers' explanations.

use std::fmt::Display;

pub(crate) use text::english::{capitalized, join_as_prose_list, pluralize};

use crate::value::Value;

/// A part of a total: "3 of 5 operations", "all 3 operations", "both operations" or "the only operation".
pub(crate) fn describe_part_of_total(part: u64, total: u64, noun: &str) -> String {
    match (part, total) {
        (1, 1) => format!("the only {noun}"),
        (2, 2) => format!("both {noun}s"),
        _ if part == total => format!("all {}", pluralize(total, noun)),
        _ => format!("{part} of {}", pluralize(total, noun)),
    }
}

/// Formats a value like its `Display` implementation, except that `Value::Nil` becomes "nil" instead of "nothing", as in
/// "compare-and-set from nil to 3".
pub(crate) fn format_value_or_nil(value: &Value) -> String {
    if *value == Value::Nil { "nil".to_owned() } else { value.to_string() }
}

/// Formats a key and its value as "x=3". A numeric key would make that look like an equation, so key 7 gives "3 (key 7)" instead.
pub(crate) fn format_key_value(key: impl Display, value: impl Display) -> String {
    let key = key.to_string();
    if key.parse::<i64>().is_ok() { format!("{value} (key {key})") } else { format!("{key}={value}") }
}
