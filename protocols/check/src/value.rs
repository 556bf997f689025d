//! The values that operations write and read.
//!
//! Values are small, ordered and cheap to clone, because strings and lists are shared. `Nil` is the value of an
//! object before its first write, and the result of reading an absent key.

use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

/// A value written to or read from an object.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Value {
    /// The initial value of every object, and the value of an absent key.
    #[default]
    Nil,
    /// An integer.
    Int(i64),
    /// A string.
    Text(Arc<str>),
    /// A list of values, such as the result of a series of `append` operations.
    List(Arc<[Value]>),
    /// Any other literal of the source format, kept as text: `:x`, `true`, `1/2`, `0.5`, or a number too large for
    /// [`Value::Int`]. It equals only a `Word` with the same text, so `true` differs from the string `"true"`.
    Word(Arc<str>),
    /// A map with sorted, unique keys, such as account balances. Build it with [`Value::map`].
    Map(Arc<[(Value, Value)]>),
}

impl Value {
    /// Builds a sorted map from pairs. If a key repeats, the last pair wins.
    pub fn map(pairs: impl IntoIterator<Item = (Value, Value)>) -> Value {
        let mut pairs: Vec<(Value, Value)> = pairs.into_iter().collect();
        pairs.reverse();
        pairs.sort_by(|a, b| a.0.cmp(&b.0));
        pairs.dedup_by(|later, earlier| later.0 == earlier.0);
        Value::Map(pairs.into())
    }

    /// The bytes that this value and its own heap buffer occupy. Heap data owned by the elements of a list or map is not counted.
    pub fn shallow_size_bytes(&self) -> u64 {
        let more = match self {
            Value::Nil | Value::Int(_) => 0,
            Value::Text(text) | Value::Word(text) => text.len(),
            Value::List(items) => size_of_val(&**items),
            Value::Map(pairs) => size_of_val(&**pairs),
        };
        (size_of::<Value>() + more) as u64
    }

    /// Looks up `key` in a map. Returns `None` for other kinds of value.
    pub fn get(&self, key: &Value) -> Option<&Value> {
        let Value::Map(pairs) = self else { return None };
        let at = pairs.binary_search_by(|(other, _)| other.cmp(key)).ok()?;
        Some(&pairs[at].1)
    }
}

/// The arguments or the results of one operation. There are rarely more than two, so two are stored without a heap allocation.
pub type Values = SmallVec<Value, 2>;

/// Whether a string can be shown without quotes: it is one word that cannot be mistaken for a number or
/// [`Value::Nil`].
fn can_display_unquoted(text: &str) -> bool {
    let word = |c: char| c.is_alphanumeric() || "-_.:/+*@#$%&=?!<>|~^".contains(c);
    !text.is_empty() && text.chars().all(word) && text.parse::<f64>().is_err() && text != "nothing"
}

impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Value::Nil => f.write_str("nothing"),
            Value::Int(number) => write!(f, "{number}"),
            // Quote a string that could be mistaken for another value or for a delimiter.
            Value::Text(text) if !can_display_unquoted(text) => write!(f, "{text:?}"),
            Value::Text(text) | Value::Word(text) => f.write_str(text),
            Value::List(items) => {
                f.write_str("[")?;
                for (index, item) in items.iter().enumerate() {
                    if index > 0 {
                        f.write_str(" ")?;
                    }
                    write!(f, "{item}")?;
                }
                f.write_str("]")
            }
            Value::Map(pairs) => {
                f.write_str("{")?;
                for (index, (key, value)) in pairs.iter().enumerate() {
                    if index > 0 {
                        f.write_str(", ")?;
                    }
                    write!(f, "{key} {value}")?;
                }
                f.write_str("}")
            }
        }
    }
}

impl From<i64> for Value {
    fn from(number: i64) -> Self {
        Value::Int(number)
    }
}

impl From<&str> for Value {
    fn from(text: &str) -> Self {
        Value::Text(Arc::from(text))
    }
}

impl From<Arc<str>> for Value {
    fn from(text: Arc<str>) -> Self {
        Value::Text(text)
    }
}

impl From<Vec<Value>> for Value {
    fn from(items: Vec<Value>) -> Self {
        Value::List(Arc::from(items))
    }
}

/// The two elements of a two-element list.
pub(crate) fn as_pair(value: &Value) -> Option<(&Value, &Value)> {
    match value {
        Value::List(items) => match &**items {
            [first, second] => Some((first, second)),
            _ => None,
        },
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_map_is_sorted_and_the_last_of_equal_keys_counts() {
        let map = Value::map([(2.into(), "b".into()), (1.into(), "x".into()), (1.into(), "a".into())]);
        assert_eq!(map, Value::Map(Arc::from([(1.into(), "a".into()), (2.into(), "b".into())])));
        assert_eq!(map.get(&1.into()), Some(&"a".into()));
        assert_eq!(map.get(&3.into()), None);
        assert_eq!(map.to_string(), "{1 a, 2 b}");
    }

    #[test]
    fn a_text_that_could_be_something_else_is_quoted() {
        let told = |text: &str| Value::from(text).to_string();
        for plain in ["a", "n1", "v-7", "x:1", "größe"] {
            assert_eq!(told(plain), plain);
        }
        for (text, quoted) in [
            ("", "\"\""),
            ("7", "\"7\""),
            ("1e3", "\"1e3\""),
            ("nothing", "\"nothing\""),
            ("a b", "\"a b\""),
            ("[a", "\"[a\""),
            ("a\nb", "\"a\\nb\""),
        ] {
            assert_eq!(told(text), quoted);
        }
        assert_eq!(Value::from(vec!["1".into(), 1.into()]).to_string(), "[\"1\" 1]");
    }
}
