//! A value of any lab or language, in a form that can be shown, compared and addressed.

use std::fmt;
use std::sync::Arc;

/// A value. Cloning it is cheap.
#[derive(Clone, Debug, PartialEq)]
pub enum Tree {
    Null,
    Bool(bool),
    Int(i64),
    Float(f64),
    /// A string, which is shown in quotes.
    Text(Arc<str>),
    /// Anything else without parts, which is shown as it is: an actor's ID, a time, an enum member or `<function>`.
    Symbol(Arc<str>),
    /// A list, a tuple or a deque.
    List(Arc<[Tree]>),
    /// A set, in sorted order.
    Set(Arc<[Tree]>),
    /// A dictionary. Each key is a [`Key::Entry`].
    Map(Arc<[(Key, Tree)]>),
    /// An object, a struct or an enum variant with fields. Each key is a [`Key::Field`].
    Record {
        name: Arc<str>,
        fields: Arc<[(Key, Tree)]>,
    },
}

/// Selects one part of a [`Tree`].
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Key {
    /// An attribute, as in `.log`.
    Field(Arc<str>),
    /// A position in a list or a set, as in `[3]`.
    Index(u64),
    /// A dictionary's key as [`Tree`] displays it, so that `[1]` and `["1"]` differ.
    Entry(Arc<str>),
}

/// The keys that lead from a value to one of its parts.
pub type Path = Vec<Key>;

impl Key {
    /// The key of the entry that a dictionary has under a string.
    pub fn text(key: &str) -> Self {
        let mut quoted = String::new();
        push_quoted(&mut quoted, key);
        Self::Entry(quoted.into())
    }
}

/// Appends `text` as a [`Tree::Text`] is displayed.
pub(super) fn push_quoted(output: &mut String, text: &str) {
    if text.bytes().all(|byte| matches!(byte, b' '..=b'~') && !matches!(byte, b'"' | b'\\')) {
        output.extend(["\"", text, "\""]);
    } else {
        output.push_str(&format!("{text:?}"));
    }
}

impl Tree {
    /// The items of a list or a set, and the entries of a map or a record.
    pub(super) fn slices(&self) -> (&[Tree], &[(Key, Tree)]) {
        match self {
            Self::List(items) | Self::Set(items) => (items, &[]),
            Self::Map(entries) | Self::Record { fields: entries, .. } => (&[], entries),
            _ => (&[], &[]),
        }
    }

    /// Whether the two are equal without a look at their parts: they are equal scalars, or clones of one container.
    pub fn is_same_as(&self, other: &Tree) -> bool {
        match (self, other) {
            (Self::List(a), Self::List(b)) | (Self::Set(a), Self::Set(b)) => Arc::ptr_eq(a, b),
            (Self::Map(a), Self::Map(b)) => Arc::ptr_eq(a, b),
            (Self::Record { name, fields: a }, Self::Record { name: other, fields: b }) => {
                Arc::ptr_eq(a, b) && name == other
            }
            (Self::Float(a), Self::Float(b)) => a.to_bits() == b.to_bits() || a.is_nan() && b.is_nan(),
            _ => self == other,
        }
    }

    /// The parts in order, each with its key.
    pub fn parts(&self) -> impl Iterator<Item = (Key, &Tree)> {
        let (items, entries) = self.slices();
        (0..).map(Key::Index).zip(items).chain(entries.iter().map(|(key, part)| (key.clone(), part)))
    }

    /// The part at `path`, if there is one.
    pub fn get(&self, path: &[Key]) -> Option<&Tree> {
        path.iter().try_fold(self, |tree, key| match (tree, key) {
            (Self::List(items) | Self::Set(items), Key::Index(index)) => {
                items.get(usize::try_from(*index).ok()?)
            }
            (Self::Map(entries) | Self::Record { fields: entries, .. }, _) => {
                entries.iter().find(|(other, _)| other == key).map(|(_, part)| part)
            }
            _ => None,
        })
    }
}

impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Field(name) => write!(f, ".{name}"),
            Self::Index(index) => write!(f, "[{index}]"),
            Self::Entry(key) => write!(f, "[{key}]"),
        }
    }
}

/// Writes the whole value on one line, in Python's notation.
impl fmt::Display for Tree {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (open, close) = match self {
            Self::Null => return f.write_str("None"),
            Self::Bool(flag) => return f.write_str(if *flag { "True" } else { "False" }),
            Self::Int(number) => return write!(f, "{number}"),
            Self::Float(number) => return write!(f, "{number:?}"),
            Self::Text(text) => return write!(f, "{text:?}"),
            Self::Symbol(text) => return f.write_str(text),
            Self::Set(items) if items.is_empty() => return f.write_str("set()"),
            Self::List(_) => ("[", "]"),
            Self::Set(_) | Self::Map(_) => ("{", "}"),
            Self::Record { name, .. } => f.write_str(name).map(|()| ("(", ")"))?,
        };
        f.write_str(open)?;
        for (index, (key, part)) in self.parts().enumerate() {
            f.write_str(if index == 0 { "" } else { ", " })?;
            match key {
                // The fields of a tuple variant are named by their positions.
                Key::Field(name) if name.starts_with(|it: char| it.is_ascii_digit()) => write!(f, "{part}")?,
                Key::Field(name) => write!(f, "{name}={part}")?,
                Key::Entry(key) => write!(f, "{key}: {part}")?,
                Key::Index(_) => write!(f, "{part}")?,
            }
        }
        f.write_str(close)
    }
}
