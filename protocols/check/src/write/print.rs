//! Serialises events as EDN maps or JSON objects.

use std::fmt::Write as _;

use crate::isolation::{InitialValue, LevelsRequiringSessionOrder};
use crate::read::{HistoryContents, ImportedHistory, NetworkMessage, TimeLimits};
use crate::value::Value;

use super::events::{EventProcess, OutputEvent, OutputSyntax};

/// Formats a history's events and network messages as EDN or JSON, and appends the text to `output`.
pub(super) struct EventPrinter<'t> {
    pub output: &'t mut String,
    pub syntax: OutputSyntax,
}

/// Writes the header line of the Potholes format.
pub(super) fn write_header(history: &ImportedHistory, limits: TimeLimits, output: &mut String) {
    let mut printer = EventPrinter { output, syntax: OutputSyntax::Json };
    printer.write_unescaped("{\"potholes\":\"history\",\"version\":1");
    printer.write_header_fields("", history, limits);
    if let HistoryContents::Transactions(transactions) = &history.subject {
        let conventions = transactions.conventions();
        match &conventions.initial {
            InitialValue::Empty => {}
            InitialValue::Written(written) => {
                printer.write_unescaped(",\"initial\":{\"written\":");
                printer.write_value(written);
                printer.write_unescaped("}");
            }
            InitialValue::InferredFromReads => printer.write_unescaped(",\"initial\":\"unstated\""),
        }
        if conventions.sessions == LevelsRequiringSessionOrder::RequiredAtAllIsolationLevels {
            printer.write_unescaped(",\"sessions\":\"always\"");
        }
    }
    printer.write_unescaped("}\n");
}

impl EventPrinter<'_> {
    fn write_unescaped(&mut self, text: &str) {
        self.output.push_str(text);
    }

    /// Writes the model, the expected guarantees and their time limits, as fields whose names start with `prefix`.
    fn write_header_fields(&mut self, prefix: &str, history: &ImportedHistory, limits: TimeLimits) {
        let asked: Vec<Value> = history.asked.iter().map(|guarantee| guarantee.name().into()).collect();
        let nanos =
            |limit: Option<u64>| limit.map(|nanos| Value::Int(i64::try_from(nanos).unwrap_or(i64::MAX)));
        for (name, value) in [
            ("model", (!history.guessed).then(|| history.model.name().into())),
            ("asked", (!asked.is_empty()).then(|| asked.into())),
            ("staleness", nanos(limits.staleness)),
            ("settle", nanos(limits.settle)),
        ] {
            if let Some(value) = value {
                self.begin_map_field(&format!("{prefix}{name}"));
                self.write_value(&value);
            }
        }
    }

    fn is_edn(&self) -> bool {
        self.syntax == OutputSyntax::Edn
    }

    /// Writes the separator between a key and its value.
    fn write_key_separator(&mut self) {
        self.write_unescaped(if self.is_edn() { " " } else { ":" });
    }

    fn write_number(&mut self, number: impl std::fmt::Display) {
        // Writing to a String cannot fail.
        let _ = write!(self.output, "{number}");
    }

    /// Writes the start of a map field other than the first: a comma, `name`, and the separator that precedes the value.
    fn begin_map_field(&mut self, name: &str) {
        self.write_unescaped(if self.is_edn() { ", " } else { "," });
        self.write_keyword_or_string(name);
        self.write_key_separator();
    }

    /// Writes a name as an EDN keyword if possible, and otherwise as a string.
    fn write_keyword_or_string(&mut self, name: &str) {
        let plain =
            |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_' | b'!' | b'?' | b'*');
        if self.is_edn() && !name.is_empty() && name.bytes().all(plain) {
            self.write_unescaped(":");
            self.write_unescaped(name);
        } else {
            self.write_quoted(name);
        }
    }

    /// Writes one event.
    pub(super) fn write_event(&mut self, event: &OutputEvent<'_>) {
        self.write_unescaped("{");
        self.write_keyword_or_string("index");
        self.write_key_separator();
        self.write_number(event.index);
        if let Some(time) = event.timestamp_nanos {
            self.begin_map_field("time");
            self.write_number(time);
        }
        self.begin_map_field("type");
        self.write_keyword_or_string(event.event_type);
        self.begin_map_field("process");
        match event.process {
            EventProcess::Numbered(process) => self.write_number(process),
            EventProcess::Named(name) => self.write_quoted(name),
            EventProcess::Anonymous => self.write_value(&Value::Nil),
            EventProcess::Nemesis => self.write_keyword_or_string("nemesis"),
        }
        if let Some(client) = event.client {
            self.begin_map_field("client");
            self.write_quoted(client);
        }
        self.begin_map_field("f");
        self.write_keyword_or_string(&event.function);
        // Format detection recognises our EDN by its exact values, so they must come before any nested map.
        if self.is_edn() {
            self.write_input_and_output_fields(event);
        }
        if let Some(key) = event.key {
            self.begin_map_field("key");
            self.write_quoted(key);
        } else if event.emits_key_even_if_null && !self.is_edn() {
            self.begin_map_field("key");
            self.write_value(&Value::Nil);
        }
        if let Some(given) = &event.value {
            self.begin_map_field("value");
            match given {
                Value::List(steps) if event.function == "txn" => self.write_list(steps, Self::write_micro_op),
                given => self.write_value(given),
            }
        }
        if !self.is_edn() {
            self.write_input_and_output_fields(event);
        }
        if event.ran_after_faults_healed {
            self.begin_map_field("final?");
            self.write_unescaped("true");
        }
        if let Some((history, limits)) = event.header {
            self.write_header_fields("potholes-", history, limits);
        }
        self.write_unescaped("}");
    }

    /// Writes one network message on its own line.
    pub(super) fn write_message(&mut self, message: &NetworkMessage) {
        self.write_unescaped("{\"message\":");
        self.write_quoted(&message.name);
        for (name, word) in [("from", &message.from), ("to", &message.to)] {
            self.begin_map_field(name);
            self.write_quoted(word);
        }
        self.begin_map_field("time");
        self.write_number(message.sent);
        if let Some(ended) = message.ended {
            self.begin_map_field("ended");
            self.write_number(ended);
        }
        if let Some(lost) = &message.lost {
            self.begin_map_field("lost");
            self.write_quoted(lost);
        }
        self.write_unescaped("}\n");
    }

    fn write_input_and_output_fields(&mut self, event: &OutputEvent<'_>) {
        for (name, values) in [("input", &event.input_field), ("output", &event.output_field)] {
            if let Some(values) = values {
                self.begin_map_field(name);
                self.write_list(values, Self::write_value);
            }
        }
    }

    /// Writes one step of a transaction, such as `[:append "x" 1]`. In EDN, the function name is written as a keyword.
    fn write_micro_op(&mut self, step: &Value) {
        let Value::List(parts) = step else { return self.write_value(step) };
        let mut is_first = true;
        self.write_list(parts, |printer, part| match part {
            Value::Text(function) if std::mem::take(&mut is_first) => {
                printer.write_keyword_or_string(function)
            }
            part => printer.write_value(part),
        });
    }

    fn write_list(&mut self, items: &[Value], mut write_item: impl FnMut(&mut Self, &Value)) {
        self.write_unescaped("[");
        for (index, item) in items.iter().enumerate() {
            if index > 0 {
                self.write_unescaped(if self.is_edn() { " " } else { "," });
            }
            write_item(self, item);
        }
        self.write_unescaped("]");
    }

    fn write_value(&mut self, value: &Value) {
        match value {
            Value::Nil => self.write_unescaped(if self.is_edn() { "nil" } else { "null" }),
            Value::Int(number) => self.write_number(number),
            Value::Text(text) => self.write_quoted(text),
            Value::Word(word) if self.is_edn() && can_write_unquoted(word) => self.write_unescaped(word),
            Value::Word(word) => {
                self.write_unescaped("{\"word\"");
                self.write_key_separator();
                self.write_quoted(word);
                self.write_unescaped("}");
            }
            Value::List(items) => self.write_list(items, Self::write_value),
            Value::Map(pairs) if self.can_write_as_plain_map(pairs) => {
                self.write_unescaped("{");
                for (index, (key, held)) in pairs.iter().enumerate() {
                    if index > 0 {
                        self.write_unescaped(if self.is_edn() { ", " } else { "," });
                    }
                    match key {
                        // The fields of a transfer are keywords in Jepsen's bank test.
                        Value::Text(word) if matches!(&**word, "from" | "to" | "amount") => {
                            self.write_keyword_or_string(word)
                        }
                        Value::Text(word) => self.write_quoted(word),
                        other if self.is_edn() => self.write_value(other),
                        other => self.write_quoted(&other.to_string()),
                    }
                    self.write_key_separator();
                    self.write_value(held);
                }
                self.write_unescaped("}");
            }
            Value::Map(pairs) => {
                self.write_unescaped("{\"map\"");
                self.write_key_separator();
                let pairs: Vec<Value> =
                    pairs.iter().map(|(key, held)| Value::from(vec![key.clone(), held.clone()])).collect();
                self.write_list(&pairs, Self::write_value);
                self.write_unescaped("}");
            }
        }
    }

    /// Whether a map can be written in plain map syntax and read back unchanged. It cannot if a key would be misread (the string
    /// `"1"` becomes a number), or if the map would be mistaken for a `{"word": ..}` or `{"map": ..}` wrapper.
    fn can_write_as_plain_map(&self, pairs: &[(Value, Value)]) -> bool {
        let special = |key: &Value| matches!(key, Value::Text(text) if matches!(&**text, "word" | "map"));
        let is_name = |(key, _): &(Value, Value)| match key {
            Value::Text(text) => text.parse::<i64>().is_err(),
            Value::Int(_) => true,
            _ => self.is_edn(),
        };
        !matches!(pairs, [(key, _)] if special(key)) && pairs.iter().all(is_name)
    }

    /// Writes a quoted string that is valid in both JSON and EDN.
    fn write_quoted(&mut self, text: &str) {
        self.write_unescaped("\"");
        for char in text.chars() {
            match char {
                '"' => self.write_unescaped("\\\""),
                '\\' => self.write_unescaped("\\\\"),
                '\n' => self.write_unescaped("\\n"),
                '\r' => self.write_unescaped("\\r"),
                '\t' => self.write_unescaped("\\t"),
                control if control.is_ascii_control() => {
                    self.write_number(format_args!("\\u{:04x}", u32::from(control)));
                }
                other => self.output.push(other),
            }
        }
        self.write_unescaped("\"");
    }
}

/// Whether the text of a [`Value::Word`] can be written in EDN without quotes and read back unchanged.
fn can_write_unquoted(word: &str) -> bool {
    let rest = word.strip_prefix("##").unwrap_or(word);
    let inside = |byte: u8| byte > b' ' && byte != 0x7f && !b",\"[]{}();\\^#".contains(&byte);
    let first = rest.bytes().next().unwrap_or_default();
    if rest.is_empty() || !rest.bytes().all(inside) || word == "nil" {
        return false;
    }
    if !first.is_ascii_digit() && !matches!(first, b'-' | b'+') {
        return true;
    }
    // The reader normalises numbers, so only their canonical spelling round-trips.
    let whole = rest.strip_suffix('N').unwrap_or(rest).parse::<i64>().is_ok();
    let same = rest.parse::<f64>().map_or(true, |read| !read.is_finite() || format!("{read:?}") == rest);
    !whole && same
}
