//! What a program asks to have drawn: the value of its `DRAW` constant, or of its `draw` line.

use super::one_line_label;
use serde_json::Value as Json;
use sim::kit::join_as_prose_list;

const MAX_PANELS: usize = 4;
const MAX_LISTED_FIELDS: usize = 12;
const MAX_OPTION_CHARS: usize = 200;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Shape {
    Log,
    Ring,
    Table,
    Timeline,
    Flow,
}

impl Shape {
    /// The key that asks for this shape, which is also the ID of its first panel.
    pub fn key(self) -> &'static str {
        SHAPES.iter().find(|(shape, ..)| *shape == self).map_or("", |(_, key, _)| key)
    }
}

/// Each shape with its key and its options.
const SHAPES: [(Shape, &str, &[&str]); 5] = [
    (Shape::Log, "log", &["text", "colour", "commit", "snapshot", "mark", "title", "note"]),
    (Shape::Ring, "ring", &["position", "positions", "route", "links", "show", "mark", "title", "note"]),
    (Shape::Table, "table", &["columns", "text", "colour", "mark", "title", "note"]),
    (Shape::Timeline, "timeline", &["points", "arrows", "span", "mark", "replaces", "title", "note"]),
    (Shape::Flow, "flow", &["replaces", "title", "note"]),
];
/// The keys whose value may be a list.
const LIST_KEYS: [&str; 8] =
    ["positions", "table", "columns", "show", "links", "timeline", "points", "arrows"];
/// The keys whose value may also map each field to a template.
const MAP_KEYS: [&str; 2] = ["timeline", "points"];

/// One panel of a drawing.
#[derive(Clone, Debug)]
pub(super) struct Spec {
    pub shape: Shape,
    options: serde_json::Map<String, Json>,
}

impl Spec {
    fn read(json: &Json) -> Result<Self, String> {
        let mut options = json.as_object().cloned().unwrap_or_default();
        if let Some(colour) = options.remove("color") {
            options.insert("colour".to_owned(), colour);
        }
        let Some((shape, name, known)) = SHAPES.into_iter().find(|(_, name, _)| options.contains_key(*name))
        else {
            return Err(
                r#"each panel needs the key "log", "ring", "table", "timeline" or "flow", as in [{"log": "entries"}]"#.to_owned()
            );
        };
        let is_text =
            |json: &Json| json.as_str().is_some_and(|text| text.chars().count() <= MAX_OPTION_CHARS);
        for (key, value) in &options {
            if key != name && !known.contains(&key.as_str()) {
                let (key, known) = (one_line_label(key), join_as_prose_list(known));
                return Err(format!("a {name} has no option “{key}”. Its options are {known}"));
            }
            let list: Option<Vec<&Json>> = match value {
                Json::Array(items) if LIST_KEYS.contains(&key.as_str()) => Some(items.iter().collect()),
                Json::Object(map) if MAP_KEYS.contains(&key.as_str()) => Some(map.values().collect()),
                _ => None,
            };
            if list.as_ref().is_some_and(|items| items.len() > MAX_LISTED_FIELDS) {
                return Err(format!("“{key}” lists more than {MAX_LISTED_FIELDS} fields"));
            }
            if !list.map_or_else(|| is_text(value), |items| items.into_iter().all(is_text)) {
                return Err(format!("“{key}” must be a string of up to {MAX_OPTION_CHARS} characters"));
            }
        }
        let span = options.get("span").and_then(Json::as_str);
        if span.is_some_and(|span| span.parse::<sim::Span>().is_err()) {
            return Err("“span” must be a duration, such as 2s".to_owned());
        }
        Ok(Self { shape, options })
    }

    /// The value of an option, which is empty if the option is missing or is a list.
    pub fn text(&self, key: &str) -> &str {
        self.options.get(key).and_then(Json::as_str).unwrap_or_default()
    }

    pub fn list(&self, key: &str) -> Vec<&str> {
        match self.options.get(key) {
            Some(Json::Array(items)) => items.iter().filter_map(Json::as_str).collect(),
            Some(Json::Object(map)) => map.keys().map(String::as_str).collect(),
            other => other.and_then(Json::as_str).into_iter().collect(),
        }
    }

    /// The template that the option `key` gives to one of the fields in its list.
    pub fn template(&self, key: &str, field: &str) -> &str {
        self.options.get(key).and_then(|fields| fields.get(field)?.as_str()).unwrap_or("{}")
    }

    /// Every word in the options that may be the name of a field.
    pub fn possible_fields(&self) -> impl Iterator<Item = &str> {
        let keys =
            self.options.keys().filter(|key| !matches!(key.as_str(), "title" | "note" | "text" | "colour"));
        keys.flat_map(|key| self.list(key)).flat_map(|names| names.split(['|', '=']).take(MAX_LISTED_FIELDS))
    }

    /// The fields that the panel is about.
    pub fn subjects(&self) -> Vec<&str> {
        SHAPES.iter().flat_map(|(_, key, _)| self.list(key)).collect()
    }
}

/// The panels that a program has asked for. A mistake in them never stops the program.
#[derive(Clone, Debug)]
pub(crate) struct Drawing(pub(super) Result<Vec<Spec>, String>);

impl Drawing {
    pub fn parse(json: &str) -> Self {
        match serde_json::from_str(json) {
            Ok(json) => Self::from_json(&json),
            Err(error) => Self(Err(format!("its “draw” line is not JSON: {error}"))),
        }
    }

    pub fn from_json(json: &Json) -> Self {
        Self(match json.as_array().map_or(std::slice::from_ref(json), Vec::as_slice) {
            panels if panels.len() > MAX_PANELS => Err(format!("it has more than {MAX_PANELS} panels")),
            panels if panels.iter().filter(|panel| panel.get("timeline").is_some()).count() > 1 => {
                Err("it has more than one timeline".to_owned())
            }
            panels => panels.iter().map(Spec::read).collect(),
        })
    }

    /// The drawing for an external program that reports a `log`.
    pub(super) fn replicated_log() -> Self {
        Self::parse(
            r#"{"log": "log", "commit": "commit_index", "snapshot": "snapshot_index", "title": "Replicated log"}"#,
        )
    }

    pub(super) fn timeline(&self) -> Option<&Spec> {
        self.0.iter().flatten().find(|spec| spec.shape == Shape::Timeline)
    }

    /// The names of the program's functions that the panels call.
    pub fn functions(&self) -> impl Iterator<Item = &str> {
        self.0.iter().flatten().flat_map(|spec| spec.list("flow"))
    }

    pub fn warning(&self) -> Option<String> {
        self.0
            .as_ref()
            .err()
            .map(|reason| format!("The program's picture cannot be drawn, because {reason}."))
    }
}
