//! The history as it is written down: Jepsen's EDN, an event a line, from which it is judged as any other file.

use std::fmt::Write as _;

use serde_json::Value;
use workload::{Answer, Request, Workload};

use crate::verdict::expected_of_history;

/// A request, and what became of it.
#[derive(Clone, Debug)]
pub struct Asked {
    /// Who asked, as a history knows it: client `p` is process `p`, or a later one.
    pub process: u64,
    /// What: `read`.
    pub function: &'static str,
    /// When, in nanoseconds since the run began.
    pub invoked: u64,
    /// When the answer came, or was given up.
    pub completed: Option<u64>,
    /// How it came out: `ok`, `fail`, `info`.
    pub outcome: &'static str,
    /// The code of the error.
    pub error: Option<u32>,
}

/// A client as a history knows it: after an unknown outcome it is another process.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Asker<'a> {
    pub process: u64,
    pub name: &'a str,
    /// It is one of the last reads.
    pub last: bool,
}

/// See the module.
pub(crate) struct Record {
    workload: Workload,
    pub text: String,
    /// Lines of events that are not judged.
    pub passed_over: Vec<u64>,
    pub asked: Vec<Asked>,
    /// What was done to the nodes, and when.
    pub marks: Vec<(u64, String)>,
    events: u64,
}

impl Record {
    pub(crate) fn new(workload: Workload) -> Self {
        Self {
            workload,
            text: String::new(),
            passed_over: Vec::new(),
            asked: Vec::new(),
            marks: Vec::new(),
            events: 0,
        }
    }

    /// A client asks. Returns the place of the request.
    pub(crate) fn invoke(&mut self, at: u64, by: Asker<'_>, request: &Request) -> usize {
        self.event(at, by, "invoke", request, None);
        let (process, function, invoked) = (by.process, self.name(request), at);
        self.asked.push(Asked { process, function, invoked, completed: None, outcome: "info", error: None });
        self.asked.len() - 1
    }

    /// Its answer is known, or that there will be none.
    pub(crate) fn complete(
        &mut self,
        at: u64,
        by: Asker<'_>,
        place: usize,
        request: &Request,
        answer: &Answer,
    ) {
        let (outcome, error) = match answer {
            Answer::Ok(_) => ("ok", None),
            Answer::Failed(code, _) => ("fail", Some(*code)),
            Answer::Unknown(code, _) => ("info", Some(*code)),
        };
        self.event(at, by, outcome, request, Some(answer));
        if let Some(asked) = self.asked.get_mut(place) {
            *asked = Asked { completed: Some(at), outcome, error, ..asked.clone() };
        }
    }

    /// Something is done to the nodes.
    pub(crate) fn mark(&mut self, at: u64, name: &str, whom: &str) {
        self.marks.push((at, format!("{name} {whom}").trim_end().to_owned()));
        self.begin(at, "info", ":nemesis");
        let _ = write!(self.text, ", :f :{name}, :value {}", Value::from(whom));
        self.end();
    }

    /// What a request is called in a history.
    fn name(&self, request: &Request) -> &'static str {
        match (self.workload, request.function) {
            (Workload::Broadcast, "add") => "broadcast",
            (_, function) => function,
        }
    }

    fn begin(&mut self, at: u64, kind: &str, process: impl std::fmt::Display) {
        let index = self.events;
        self.events += 1;
        // Writing to a String cannot fail.
        let _ = write!(self.text, "{{:index {index}, :time {at}, :type :{kind}, :process {process}");
    }

    fn event(&mut self, at: u64, by: Asker<'_>, kind: &str, request: &Request, answer: Option<&Answer>) {
        let is_read = request.function == "read";
        if is_read && !by.last && self.workload.counts_last_reads_alone() {
            self.passed_over.push(self.events);
        }
        self.begin(at, kind, by.process);
        let _ = write!(self.text, ", :client \"{}\", :f :{}", by.name, self.name(request));
        let output = match answer {
            Some(Answer::Ok(output)) => output.as_slice(),
            _ => &[],
        };
        let value = match (request.function, output) {
            ("txn", []) => Value::from(request.input.clone()),
            ("txn", output) => Value::from(output.to_vec()),
            (_, [output]) => output.clone(),
            _ => match request.input.as_slice() {
                [] => Value::Null,
                [one] => one.clone(),
                several => Value::from(several.to_vec()),
            },
        };
        if self.workload == Workload::LinKv {
            // The exact values say what nil means: that nothing was there.
            let (name, exact) =
                if answer.is_none() { ("input", request.input.as_slice()) } else { ("output", output) };
            let _ = write!(self.text, ", :{name} ");
            edn(&Value::from(exact.to_vec()), false, &mut self.text);
            let _ = write!(self.text, ", :key {}, :value [", Value::from(request.key.as_str()));
            edn(&request.body["key"], false, &mut self.text);
            self.text.push(' ');
            edn(&value, false, &mut self.text);
            self.text.push(']');
        } else {
            self.text.push_str(", :value ");
            edn(&value, matches!(request.function, "txn" | "send" | "poll"), &mut self.text);
        }
        if by.last {
            self.text.push_str(", :final? true");
        }
        if let Some(Answer::Failed(code, text) | Answer::Unknown(code, text)) = answer {
            let _ = write!(self.text, ", :error [{code} {}]", Value::from(text.as_str()));
        }
        self.end();
    }

    /// Ends an event. The first event of an eventually consistent workload lists the guarantees that it must keep, so
    /// that `potholes check` does not fail the history for a stale read.
    fn end(&mut self) {
        if self.events == 1 && self.workload.has_last_reads() {
            let expected = expected_of_history(self.workload);
            let names: Vec<String> = expected.iter().map(|guarantee| format!(":{guarantee}")).collect();
            if !names.is_empty() {
                let _ = write!(self.text, ", :potholes-asked [{}]", names.join(" "));
            }
        }
        self.text.push_str("}\n");
    }

    /// What is judged, and from each of its lines that of the whole.
    pub(crate) fn judged(&self) -> (String, Vec<u64>) {
        let mut passed_over = self.passed_over.iter().peekable();
        let (mut text, mut lines) = (String::new(), Vec::new());
        for (number, line) in (0..).zip(self.text.split_inclusive('\n')) {
            if passed_over.next_if(|other| **other == number).is_none() {
                text.push_str(line);
                lines.push(number + 1);
            }
        }
        (text, lines)
    }
}

/// Writes a value of JSON as EDN; `steps` begin with a keyword.
fn edn(value: &Value, steps: bool, to: &mut String) {
    match value {
        Value::Null => to.push_str("nil"),
        Value::Array(items) => {
            to.push('[');
            for (place, item) in items.iter().enumerate() {
                if place > 0 {
                    to.push(' ');
                }
                match item {
                    Value::Array(parts) if steps => step(parts, to),
                    item => edn(item, false, to),
                }
            }
            to.push(']');
        }
        Value::Object(fields) => {
            to.push('{');
            for (place, (name, item)) in fields.iter().enumerate() {
                let gap = if place > 0 { ", " } else { "" };
                let _ = write!(to, "{gap}{} ", Value::from(name.as_str()));
                edn(item, false, to);
            }
            to.push('}');
        }
        plain => {
            let _ = write!(to, "{plain}");
        }
    }
}

fn step(parts: &[Value], to: &mut String) {
    to.push('[');
    for (place, part) in parts.iter().enumerate() {
        match part {
            Value::String(name) if place == 0 => {
                let _ = write!(to, ":{name}");
            }
            part => {
                if place > 0 {
                    to.push(' ');
                }
                edn(part, false, to);
            }
        }
    }
    to.push(']');
}
