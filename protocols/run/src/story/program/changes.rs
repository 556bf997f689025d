//! Finds the entries of a program's state that a handler changed, and shows values briefly.

use crate::sorting::SharedSort;
use serde_json::{Map, Value as Json};
use sim::code::Language;

/// A text that is longer than this is cut short, with an ellipsis.
pub(super) const MAX_VALUE_CHARS: usize = 60;
/// Maps are compared entry by entry down to this depth, and as a whole below it.
const MAX_PATH_LENGTH: usize = 4;
/// A list of at most this many single values that keeps its length is a tuple or a vector clock.
const MAX_TUPLE_LENGTH: usize = 8;
/// The fields of a message that only route it or encode it.
const ENVELOPE: [&str; 5] = ["type", "msg_id", "in_reply_to", "gob", "label"];

pub(super) type State = Map<String, Json>;

/// A change of one entry of a node's state. A missing entry is null.
pub(super) struct Change {
    /// The field, and the keys within it.
    pub path: Vec<String>,
    pub was: Json,
    pub now: Json,
    /// If the entry is a list, where its items differ. `was` and `now` then hold only the items that it lost and gained.
    pub index: Option<usize>,
    is_removed: bool,
}

pub(super) fn is_scalar(json: &Json) -> bool {
    !json.is_array() && !json.is_object()
}

/// The entries under `parent` in which two states differ.
pub(super) fn changes(parent: &[String], before: &State, after: &State) -> Vec<Change> {
    let mut all = Vec::new();
    for key in after.keys().chain(before.keys().filter(|key| !after.contains_key(*key))) {
        let [was, now] = [before, after].map(|state| state.get(key).unwrap_or(&Json::Null));
        if was == now {
            continue;
        }
        let path = [parent, std::slice::from_ref(key)].concat();
        match (was, now) {
            (Json::Object(old), Json::Object(new))
                if path.len() < MAX_PATH_LENGTH && (!new.is_empty() || old.len() == 1) =>
            {
                all.extend(changes(&path, old, new));
            }
            (Json::Array(old), Json::Array(new))
                if old.len() != new.len() || old.len() > MAX_TUPLE_LENGTH || !old.iter().all(is_scalar) =>
            {
                let index = old.iter().zip(new).take_while(|(old, new)| old == new).count();
                let (old, new) = (&old[index..], &new[index..]);
                let same = old.iter().rev().zip(new.iter().rev()).take_while(|(old, new)| old == new).count();
                let [was, now] = [old, new].map(|items| items[..items.len() - same].into());
                all.push(Change { path, was, now, index: Some(index), is_removed: false });
            }
            _ => all.push(Change {
                path,
                was: was.clone(),
                now: now.clone(),
                index: None,
                is_removed: !after.contains_key(key),
            }),
        }
    }
    all
}

/// The entry of `state` at `path`, or null.
pub(super) fn entry_at<'a>(state: &'a State, path: &[String]) -> &'a Json {
    let field = path.first().and_then(|field| state.get(field)).unwrap_or(&Json::Null);
    path.iter().skip(1).fold(field, |map, key| &map[key])
}

/// The items of `json`, if it is a list.
pub(super) fn items(json: &Json) -> &[Json] {
    json.as_array().map_or(&[], Vec::as_slice)
}

/// Compares numbers, and lists by their first difference, as Python does.
fn is_lower(value: &Json, other: &Json) -> bool {
    match items(value).iter().zip(items(other)).find(|(value, other)| value != other) {
        Some((value, other)) => is_lower(value, other),
        None => value.as_f64().zip(other.as_f64()).is_some_and(|(value, other)| value < other),
    }
}

impl Change {
    pub fn field(&self) -> &str {
        &self.path[0]
    }

    /// Whether a number goes down, or something is removed.
    pub fn is_regression(&self) -> bool {
        match self.index {
            Some(_) => items(&self.was).iter().any(|lost| !items(&self.now).contains(lost)),
            None => {
                is_lower(&self.now, &self.was) || self.now.is_null() || self.now == Json::Object(Map::new())
            }
        }
    }

    /// Whether this change takes away what `earlier` had added.
    pub fn removes(&self, earlier: &Self) -> bool {
        match self.index {
            Some(_) => {
                self.path == earlier.path
                    && items(&earlier.now)
                        .iter()
                        .any(|it| items(&self.was).contains(it) && !items(&self.now).contains(it))
            }
            None => {
                earlier.path.starts_with(&self.path)
                    && (self.is_regression() || self.now == 0 && self.was == earlier.now)
                    && (self.now == earlier.was
                        || self.now == 0 && earlier.was.is_null()
                        || !self.now.is_number() && !self.now.is_array())
            }
        }
    }
}

/// Formats a program's values in backticks, without quotation marks or message IDs.
pub(super) struct Printer<'a> {
    pub language: Language,
    /// How many characters a value may take.
    pub room: usize,
    /// Whether a part of a value should survive its abbreviation.
    pub is_wanted: &'a dyn Fn(&Json) -> bool,
}

impl Printer<'_> {
    pub fn show(&self, json: &Json) -> String {
        format!("`{}`", self.write(json, self.room).replace('`', "'"))
    }

    /// Words a change as a clause, such as “`counts[n1]` goes from `5` to `3`”.
    pub fn describe(&self, Change { path, was, now, index, is_removed }: &Change) -> String {
        let list = |json: &Json| self.show(if let [item] = items(json) { item } else { json });
        let is_log = items(was).iter().chain(items(now)).all(Json::is_object);
        let place = index.filter(|_| is_log).map(|index| format!(" at index {index}")).unwrap_or_default();
        let how = match (index, items(was), items(now)) {
            (Some(_), [], _) => format!("gains {}{place}", list(now)),
            (Some(_), _, []) => format!("loses {}{place}", list(was)),
            (Some(_), ..) => format!("has {} instead of {}{place}", list(now), list(was)),
            _ if was.is_null() => format!("becomes {}", self.show(now)),
            _ if *is_removed && was.is_object() => "is gone".to_owned(),
            _ if *is_removed => format!("({}) is gone", self.show(was)),
            _ => format!("goes from {} to {}", self.show(was), self.show(now)),
        };
        let keys = String::from_iter(path[1..].iter().map(|key| format!("[{key}]")));
        format!("{} {how}", self.show(&format!("{}{keys}", path[0]).into()))
    }

    fn write(&self, json: &Json, room: usize) -> String {
        match json {
            Json::Null => if self.language == Language::Python { "None" } else { "()" }.to_owned(),
            Json::Bool(value) if self.language == Language::Python => {
                if *value { "True" } else { "False" }.to_owned()
            }
            Json::String(text) if !text.is_empty() => shorten::after(text, MAX_VALUE_CHARS),
            Json::Array(items) => {
                format!("[{}]", self.join(items.iter().map(|it| (String::new(), it)), room))
            }
            // A library's own encoding means nothing to a reader.
            Json::Object(map) if map.contains_key("bytes") && map.contains_key("label") => {
                self.write(&map["label"], room)
            }
            Json::Object(map) => {
                let kind = map.get("type").and_then(Json::as_str).unwrap_or_default();
                let fields =
                    map.iter().filter(|(key, _)| kind.is_empty() || !ENVELOPE.contains(&key.as_str()));
                let fields =
                    fields.map(|(key, it)| (format!("{}: ", shorten::after(key, MAX_VALUE_CHARS)), it));
                match (
                    self.join(fields, room.saturating_sub(kind.len())),
                    shorten::after(kind, MAX_VALUE_CHARS),
                ) {
                    (fields, kind) if fields.is_empty() && !kind.is_empty() => kind,
                    (fields, kind) => format!("{kind}{{{fields}}}"),
                }
            }
            _ => json.to_string(),
        }
    }

    /// Lists as many whole parts as fit in `room`: first the wanted ones, and then single values.
    fn join<'j>(&self, parts: impl Iterator<Item = (String, &'j Json)>, mut room: usize) -> String {
        let mut parts =
            Vec::from_iter(parts.enumerate().map(|(at, (key, it))| (at, !(self.is_wanted)(it), key, it)));
        parts.order_by(|(_, is_optional, key, it)| (*is_optional, !key.is_empty() && !is_scalar(it)));
        let (count, mut shown) = (parts.len(), Vec::new());
        for (at, _, key, part) in parts.into_iter().take(MAX_VALUE_CHARS) {
            let text = format!("{key}{}", self.write(part, room));
            if text.len() <= room || shown.is_empty() && room > 0 {
                room = room.saturating_sub(text.len() + 2);
                shown.push((at, text));
            }
        }
        shown.order_by(|(at, _)| *at);
        let gap = (shown.len() < count).then(|| "…".to_owned());
        Vec::from_iter(shown.into_iter().map(|(_, text)| text).chain(gap)).join(", ")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    const PRINTER: Printer<'_> =
        Printer { language: Language::Python, room: MAX_VALUE_CHARS, is_wanted: &|json| *json == 77 };

    #[test]
    fn only_the_entries_that_change_are_told() {
        let before = json!({"counts": {"n1": 5, "n2": 1}, "seen": [1, 2, 4], "tag": [1, "n2"], "vote": "n1"});
        let after =
            json!({"counts": {"n1": 3, "n2": 1}, "seen": [1, 2, 3, 4], "tag": [2, "n1"], "vote": null});
        let all = changes(&[], before.as_object().unwrap(), after.as_object().unwrap());
        let expected = [
            "`counts[n1]` goes from `5` to `3`",
            "`seen` gains `3`",
            "`tag` goes from `[1, n2]` to `[2, n1]`",
            "`vote` goes from `n1` to `None`",
        ];
        assert_eq!(Vec::from_iter(all.iter().map(|it| PRINTER.describe(it))), expected);
        assert_eq!(Vec::from_iter(all.iter().map(Change::is_regression)), [true, false, false, true]);
    }

    #[test]
    fn a_long_value_keeps_what_is_wanted_and_marks_the_gap() {
        assert!(PRINTER.show(&"x".repeat(200).into()).ends_with("…`"));
        assert!(PRINTER.show(&Vec::from_iter(0..100).into()).ends_with("77, …]`"));
    }
}
