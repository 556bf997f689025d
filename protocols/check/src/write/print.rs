//! Events as maps of EDN and as objects of JSON.

use std::fmt::Write as _;

use crate::isolation::{Initial, Sessions};
use crate::read::{Imported, Message, Subject};
use crate::value::Value;

use super::events::{By, Event, Style};

/// Writes in one of the two.
pub(super) struct Pen<'t> {
    pub to: &'t mut String,
    pub style: Style,
}

/// The first line of our own form.
pub(super) fn header(history: &Imported, to: &mut String) {
    let mut pen = Pen { to, style: Style::Json };
    pen.say("{\"potholes\":\"history\",\"version\":1");
    if !history.guessed {
        pen.field("model");
        pen.quoted(history.model.name());
    }
    for (place, guarantee) in history.asked.iter().enumerate() {
        pen.say(if place == 0 { ",\"asked\":[" } else { "," });
        pen.quoted(guarantee.name());
    }
    if !history.asked.is_empty() {
        pen.say("]");
    }
    if let Subject::Transactions(transactions) = &history.subject {
        let conventions = transactions.conventions();
        match &conventions.initial {
            Initial::Nothing => {}
            Initial::Written(written) => {
                pen.say(",\"initial\":{\"written\":");
                pen.value(written);
                pen.say("}");
            }
            Initial::Unstated => pen.say(",\"initial\":\"unstated\""),
        }
        if conventions.sessions == Sessions::Always {
            pen.say(",\"sessions\":\"always\"");
        }
    }
    pen.say("}\n");
}

impl Pen<'_> {
    fn say(&mut self, text: &str) {
        self.to.push_str(text);
    }

    fn is_edn(&self) -> bool {
        self.style == Style::Edn
    }

    /// What stands between the name and the value of a pair.
    fn colon(&mut self) {
        self.say(if self.is_edn() { " " } else { ":" });
    }

    fn number(&mut self, number: impl std::fmt::Display) {
        // Writing to a String cannot fail.
        let _ = write!(self.to, "{number}");
    }

    /// One more thing that an event says.
    fn field(&mut self, name: &str) {
        self.say(if self.is_edn() { ", " } else { "," });
        self.name(name);
        self.colon();
    }

    /// A name that everybody knows: a keyword, if it can be one.
    fn name(&mut self, name: &str) {
        let plain =
            |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_' | b'!' | b'?' | b'*');
        if self.is_edn() && !name.is_empty() && name.bytes().all(plain) {
            self.say(":");
            self.say(name);
        } else {
            self.quoted(name);
        }
    }

    /// One event.
    pub(super) fn event(&mut self, event: &Event<'_>) {
        self.say("{");
        self.name("index");
        self.colon();
        self.number(event.index);
        if let Some(time) = event.time {
            self.field("time");
            self.number(time);
        }
        self.field("type");
        self.name(event.kind);
        self.field("process");
        match event.by {
            By::Process(process) => self.number(process),
            By::Named(name) => self.quoted(name),
            By::Nobody => self.value(&Value::Nil),
            By::Nemesis => self.name("nemesis"),
        }
        if let Some(client) = event.client {
            self.field("client");
            self.quoted(client);
        }
        self.field("f");
        self.name(&event.function);
        // Who reads EDN sees by the exact values that it is ours, and must meet them before any other map.
        if self.is_edn() {
            self.exactly(event);
        }
        if let Some(key) = event.key {
            self.field("key");
            self.quoted(key);
        } else if event.has_key && !self.is_edn() {
            self.field("key");
            self.value(&Value::Nil);
        }
        if let Some(given) = &event.value {
            self.field("value");
            match given {
                Value::List(steps) if event.function == "txn" => self.list(steps, Self::step),
                given => self.value(given),
            }
        }
        if !self.is_edn() {
            self.exactly(event);
        }
        if event.is_final {
            self.field("final?");
            self.say("true");
        }
        if !event.asked.is_empty() {
            self.field("potholes-asked");
            let names: Vec<Value> = event.asked.iter().map(|guarantee| guarantee.name().into()).collect();
            self.list(&names, Self::value);
        }
        self.say("}");
    }

    /// One message, a line of its own.
    pub(super) fn message(&mut self, message: &Message) {
        self.say("{\"message\":");
        self.quoted(&message.name);
        for (name, word) in [("from", &message.from), ("to", &message.to)] {
            self.field(name);
            self.quoted(word);
        }
        self.field("time");
        self.number(message.sent);
        if let Some(ended) = message.ended {
            self.field("ended");
            self.number(ended);
        }
        if let Some(lost) = &message.lost {
            self.field("lost");
            self.quoted(lost);
        }
        self.say("}\n");
    }

    fn exactly(&mut self, event: &Event<'_>) {
        for (name, values) in [("input", &event.input), ("output", &event.output)] {
            if let Some(values) = values {
                self.field(name);
                self.list(values, Self::value);
            }
        }
    }

    /// A step of a transaction: its name is a keyword.
    fn step(&mut self, step: &Value) {
        let Value::List(parts) = step else { return self.value(step) };
        let mut is_first = true;
        self.list(parts, |pen, part| match part {
            Value::Text(function) if std::mem::take(&mut is_first) => pen.name(function),
            part => pen.value(part),
        });
    }

    fn list(&mut self, items: &[Value], mut one: impl FnMut(&mut Self, &Value)) {
        self.say("[");
        for (place, item) in items.iter().enumerate() {
            if place > 0 {
                self.say(if self.is_edn() { " " } else { "," });
            }
            one(self, item);
        }
        self.say("]");
    }

    fn value(&mut self, value: &Value) {
        match value {
            Value::Nil => self.say(if self.is_edn() { "nil" } else { "null" }),
            Value::Int(number) => self.number(number),
            Value::Text(words) => self.quoted(words),
            Value::Word(word) if self.is_edn() && is_token(word) => self.say(word),
            Value::Word(word) => {
                self.say("{\"word\"");
                self.colon();
                self.quoted(word);
                self.say("}");
            }
            Value::List(items) => self.list(items, Self::value),
            Value::Map(pairs) if self.is_plain(pairs) => {
                self.say("{");
                for (place, (key, held)) in pairs.iter().enumerate() {
                    if place > 0 {
                        self.say(if self.is_edn() { ", " } else { "," });
                    }
                    match key {
                        // The parts of a transfer, as Jepsen's bank has them.
                        Value::Text(word) if matches!(&**word, "from" | "to" | "amount") => self.name(word),
                        Value::Text(word) => self.quoted(word),
                        other if self.is_edn() => self.value(other),
                        other => self.quoted(&other.to_string()),
                    }
                    self.colon();
                    self.value(held);
                }
                self.say("}");
            }
            Value::Map(pairs) => {
                self.say("{\"map\"");
                self.colon();
                let pairs: Vec<Value> =
                    pairs.iter().map(|(key, held)| Value::from(vec![key.clone(), held.clone()])).collect();
                self.list(&pairs, Self::value);
                self.say("}");
            }
        }
    }

    /// Whether a reader takes each key of a map for what it is (texts that are numbers it takes for numbers), and the map for
    /// none of those that stand for something else.
    fn is_plain(&self, pairs: &[(Value, Value)]) -> bool {
        let special = |key: &Value| matches!(key, Value::Text(text) if matches!(&**text, "word" | "map"));
        let is_name = |(key, _): &(Value, Value)| match key {
            Value::Text(text) => text.parse::<i64>().is_err(),
            Value::Int(_) => true,
            _ => self.is_edn(),
        };
        !matches!(pairs, [(key, _)] if special(key)) && pairs.iter().all(is_name)
    }

    /// A text in quotes, as JSON and EDN both have it.
    fn quoted(&mut self, words: &str) {
        self.say("\"");
        for char in words.chars() {
            match char {
                '"' => self.say("\\\""),
                '\\' => self.say("\\\\"),
                '\n' => self.say("\\n"),
                '\r' => self.say("\\r"),
                '\t' => self.say("\\t"),
                control if control.is_ascii_control() => {
                    self.number(format_args!("\\u{:04x}", u32::from(control)));
                }
                other => self.to.push(other),
            }
        }
        self.say("\"");
    }
}

/// Whether a word may stand without quotes, and is read back as the same word.
fn is_token(word: &str) -> bool {
    let rest = word.strip_prefix("##").unwrap_or(word);
    let inside = |byte: u8| byte > b' ' && byte != 0x7f && !b",\"[]{}();\\^#".contains(&byte);
    let first = rest.bytes().next().unwrap_or_default();
    if rest.is_empty() || !rest.bytes().all(inside) || word == "nil" {
        return false;
    }
    if !first.is_ascii_digit() && !matches!(first, b'-' | b'+') {
        return true;
    }
    // Numbers have one way of being written.
    let whole = rest.strip_suffix('N').unwrap_or(rest).parse::<i64>().is_ok();
    let same = rest.parse::<f64>().map_or(true, |read| !read.is_finite() || format!("{read:?}") == rest);
    !whole && same
}
