//! Converts parsed items into [`Value`]s, storing equal strings and lists only once.

use std::hash::Hash;
use std::sync::Arc;

use crate::intern::InternSet;
use crate::value::Value;

use super::value_arena::{ParsedValueKind, ParsedValueRef};

/// Converts parsed EDN or JSON to [`Value`]s, sharing one allocation among equal strings and among equal lists.
#[derive(Debug, Default)]
pub(crate) struct ValueInterner {
    interned_texts: InternSet<Arc<str>>,
    interned_lists: InternSet<Arc<[Value]>>,
    /// Scratch space for the list being built.
    list_scratch: Vec<Value>,
}

impl ValueInterner {
    /// Interns a string.
    pub(crate) fn intern_text(&mut self, text: &str) -> Arc<str> {
        intern(&mut self.interned_texts, text)
    }

    /// Converts a parsed value to a [`Value`], interning its strings and lists. A set becomes a sorted list, so that equal sets
    /// compare equal.
    pub(crate) fn intern_value(&mut self, item: ParsedValueRef<'_>) -> Value {
        match item.kind() {
            ParsedValueKind::Nil => Value::Nil,
            ParsedValueKind::Int => Value::Int(item.as_int().unwrap_or_default()),
            ParsedValueKind::Text => Value::Text(self.intern_text(item.as_text().unwrap_or_default())),
            ParsedValueKind::BareWord => Value::Word(self.intern_text(item.as_text().unwrap_or_default())),
            ParsedValueKind::List | ParsedValueKind::Set => {
                // Nested lists share the buffer, and each removes its own elements again.
                let start = self.list_scratch.len();
                for part in item.children() {
                    let part = self.intern_value(part);
                    self.list_scratch.push(part);
                }
                if item.kind() == ParsedValueKind::Set {
                    self.list_scratch[start..].sort_unstable();
                }
                let shared = intern(&mut self.interned_lists, &self.list_scratch[start..]);
                self.list_scratch.truncate(start);
                Value::List(shared)
            }
            ParsedValueKind::Map => {
                if let Some(value) = self.decode_json_wrapper_object(item) {
                    return value;
                }
                let pairs: Vec<(Value, Value)> = item
                    .map_entries()
                    .map(|(key, value)| (self.intern_key(key), self.intern_value(value)))
                    .collect();
                Value::map(pairs)
            }
        }
    }

    /// Decodes the wrappers that the Potholes format uses for values that JSON cannot express: `{"word": ..}` for a
    /// [`Value::Word`], and `{"map": ..}` for a map with arbitrary keys. Returns `None` for any other map.
    fn decode_json_wrapper_object(&mut self, item: ParsedValueRef<'_>) -> Option<Value> {
        let mut pairs = item.map_entries();
        let (name, value) = pairs.next()?;
        let name =
            name.as_text().filter(|_| name.kind() == ParsedValueKind::Text && pairs.next().is_none())?;
        match (name, value.kind()) {
            ("word", ParsedValueKind::Text) => Some(Value::Word(self.intern_text(value.as_text()?))),
            ("map", ParsedValueKind::List) => {
                let pairs: Option<Vec<_>> =
                    value.children().map(ParsedValueRef::as_fixed_list::<2>).collect();
                Some(Value::map(
                    pairs?.into_iter().map(|[key, held]| (self.intern_value(key), self.intern_value(held))),
                ))
            }
            _ => None,
        }
    }

    /// Like [`Self::intern_value`], but does not intern the outermost list. Use it for values that will not be retained.
    pub(crate) fn convert_without_interning_root(&mut self, item: ParsedValueRef<'_>) -> Value {
        match item.kind() {
            ParsedValueKind::List => {
                let start = self.list_scratch.len();
                for part in item.children() {
                    let part = self.intern_value(part);
                    self.list_scratch.push(part);
                }
                Value::List(self.list_scratch.drain(start..).collect())
            }
            _ => self.intern_value(item),
        }
    }

    /// Converts a parsed key to a [`Value`]. JSON must quote numeric keys, so a quoted integer such as `"7"` becomes that
    /// integer.
    pub(crate) fn intern_key(&mut self, item: ParsedValueRef<'_>) -> Value {
        match item
            .as_text()
            .filter(|_| item.kind() == ParsedValueKind::Text)
            .map(|text| (text, text.parse::<i64>()))
        {
            Some((text, Ok(number))) if number.to_string() == text => Value::Int(number),
            _ => self.intern_value(item),
        }
    }

    /// Returns a key as a shared string: its own text if it has one, and otherwise its display form, so that `7` gives `"7"`.
    pub(crate) fn key_to_string(&mut self, value: &Value) -> Arc<str> {
        match value {
            Value::Text(text) | Value::Word(text) => Arc::clone(text),
            other => self.intern_text(&other.to_string()),
        }
    }
}

/// Returns the shared copy of a string or list, inserting it if it is new.
fn intern<T: ?Sized + Eq + Hash>(table: &mut InternSet<Arc<T>>, value: &T) -> Arc<T>
where
    for<'a> Arc<T>: From<&'a T>,
{
    if let Some(shared) = table.get(value) {
        return Arc::clone(shared);
    }
    let shared = Arc::from(value);
    table.insert(Arc::clone(&shared));
    shared
}
