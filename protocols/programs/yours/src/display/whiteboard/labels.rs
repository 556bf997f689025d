//! The words in which a program asks to have its messages and fields shown: the value of its `LABELS` constant.

use super::items::{part, values};
use super::one_line_label;
use crate::languages::rhai::Value;
use crate::languages::value_conversion::describe_value;
use serde_json::Value as Json;
use sim::kit::join_with;
use std::collections::BTreeMap;
use text::shorten;

const MAX_LABELS: usize = 40;
const MAX_TEMPLATE_CHARS: usize = 100;
/// How many of a collection's values a label lists.
const MAX_LISTED_VALUES: usize = 12;

/// A template for each type of message and each field that has one.
#[derive(Debug)]
pub(crate) struct Labels(BTreeMap<String, String>);

impl Labels {
    /// Returns `None` unless `json` maps names to templates, because a program may have a constant of this name for its own ends.
    pub fn from_json(json: &Json) -> Option<Self> {
        let template = |(name, template): (&String, &Json)| {
            Some((name.clone(), shorten::to_fit(template.as_str()?, MAX_TEMPLATE_CHARS)))
        };
        json.as_object()?.iter().take(MAX_LABELS).map(template).collect::<Option<_>>().map(Self)
    }

    pub fn has(&self, name: &str) -> bool {
        self.0.contains_key(name)
    }

    pub fn message(&self, kind: &str, body: &Value) -> Option<String> {
        fill(self.0.get(kind)?, body)
    }

    /// Labels a field's value, or each of its last items if it is a list.
    pub fn field(&self, name: &str, value: &Value) -> Option<String> {
        let template = self.0.get(name)?;
        let Value::Array(items) = value else { return fill(template, value) };

        let hidden = items.len().saturating_sub(MAX_LISTED_VALUES);
        let labels: Vec<String> =
            items.iter().skip(hidden).map(|item| fill(template, item)).collect::<Option<_>>()?;
        Some(format!("{}{}", if hidden > 0 { "…, " } else { "" }, labels.join(", ")))
    }
}

/// Replaces each `{key}` in `template` with that part of `item`, and `{}` with all of it. Returns `None` if a part is missing.
pub(super) fn fill(template: &str, item: &Value) -> Option<String> {
    let mut text = String::new();
    for piece in template.split('{') {
        match piece.split_once('}') {
            Some((key, rest)) => {
                let value = if key.is_empty() { item } else { part(item, key)? };
                text += &without_keys(value);
                text += rest;
            }
            None => text += piece,
        }
    }
    Some(one_line_label(&text))
}

/// Writes a map like a list, so that a vector clock reads `[1, 0, 0]`.
fn without_keys(value: &Value) -> String {
    match value {
        Value::Array(_) | Value::Map(_) => {
            format!("[{}]", join_with(values(value).take(MAX_LISTED_VALUES).map(describe_value), ", "))
        }
        _ => describe_value(value),
    }
}
