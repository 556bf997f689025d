//! Records the history in Jepsen's EDN format, one event per line. It is then checked like any imported file.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use check::names::Guarantee;
use serde_json::Value;
use workload::{RequestOutcome, Workload, WorkloadRequest};

use crate::network::ParticipantIndex;

/// A client request and its outcome.
#[derive(Clone, Debug)]
pub struct RequestRecord {
    /// The process ID in the history. Client `p` starts as process `p`, and gets a new ID after an unknown outcome.
    pub process: u64,
    /// The kind of request, such as `read`.
    pub function: &'static str,
    /// When the request was sent, in nanoseconds since the start of the run.
    pub invoked: u64,
    /// When the response arrived or the request timed out, in nanoseconds since the start of the run. `None` if the run ended
    /// first.
    pub completed: Option<u64>,
    /// The outcome in Jepsen's terms: `ok`, `fail` or `info`.
    pub outcome: &'static str,
    /// Maelstrom's error code, if the request did not succeed.
    pub error: Option<u32>,
}

/// Identifies the client behind a history event. A client gets a new process ID after a request with an unknown outcome, as in
/// Jepsen.
#[derive(Debug)]
pub(crate) struct ClientIdentity {
    pub process_id: u64,
    name: String,
    client_count: u64,
    /// Whether the client has started its final reads, which check the state after all faults have healed.
    is_final_read: bool,
    /// The node that received the client's latest request.
    node: ParticipantIndex,
}

impl ClientIdentity {
    /// Identifies client number `index`, counting from 0, out of `count` clients.
    pub(crate) fn new(name: &str, index: u32, count: u32) -> Self {
        Self {
            process_id: index.into(),
            name: name.to_owned(),
            client_count: count.into(),
            is_final_read: false,
            node: 0,
        }
    }

    /// Continues under a process ID that no client has had.
    pub(crate) fn restart(&mut self) {
        self.process_id += self.client_count;
    }
}

/// The history of a run, as EDN text and as a list of requests.
pub(crate) struct HistoryRecorder {
    workload: Workload,
    pub edn_text: String,
    /// The `:index` of each history event that the checker skips, in ascending order. A counter's reads are allowed to be stale,
    /// so all of them are skipped except the final reads at the end of the run.
    pub excluded_event_indices: Vec<u64>,
    pub requests: Vec<RequestRecord>,
    /// The node that received each request, by the `:index` of its invocation.
    pub node_by_event_index: BTreeMap<u64, ParticipantIndex>,
    /// Each step that injected or healed a fault, as its time in nanoseconds since the start of the run and a description such as
    /// `kill n1`.
    pub nemesis_actions: Vec<(u64, String)>,
    /// Whether any response in the election workload named a leader.
    pub has_named_leader: bool,
    /// For each node that received a final read of a set or a counter, whether one succeeded.
    pub has_answered_final_read: BTreeMap<ParticipantIndex, bool>,
    event_count: u64,
}

impl HistoryRecorder {
    pub(crate) fn new(workload: Workload) -> Self {
        Self {
            workload,
            edn_text: String::new(),
            excluded_event_indices: Vec::new(),
            requests: Vec::new(),
            node_by_event_index: BTreeMap::new(),
            nemesis_actions: Vec::new(),
            has_named_leader: false,
            has_answered_final_read: BTreeMap::new(),
            event_count: 0,
        }
    }

    /// Records that `client` sent `request` to `node` at time `at`, in nanoseconds since the start of the run. Returns the
    /// request's index in `requests`, to be passed to `record_completion`.
    pub(crate) fn record_invocation(
        &mut self,
        at: u64,
        client: &mut ClientIdentity,
        node: ParticipantIndex,
        request: &WorkloadRequest,
        is_final_read: bool,
    ) -> usize {
        // The final polls go back to offset 0, which only a new process may do.
        if is_final_read && !client.is_final_read && request.function == "poll" {
            client.restart();
        }
        client.is_final_read |= is_final_read;
        client.node = node;
        if is_final_read && request.function == "read" {
            self.has_answered_final_read.entry(node).or_default();
        }
        self.node_by_event_index.insert(self.event_count, node);
        self.write_client_event(at, client, "invoke", request, None);
        let (process, function, invoked) = (client.process_id, self.jepsen_function_name(request), at);
        self.requests.push(RequestRecord {
            process,
            function,
            invoked,
            completed: None,
            outcome: "info",
            error: None,
        });
        self.requests.len() - 1
    }

    /// Records the response or timeout of a request at time `at`, in nanoseconds since the start of the run. `index` is the value
    /// that `record_invocation` returned for it.
    pub(crate) fn record_completion(
        &mut self,
        at: u64,
        client: &mut ClientIdentity,
        index: usize,
        request: &WorkloadRequest,
        answer: &RequestOutcome,
    ) {
        let (outcome, error) = match answer {
            RequestOutcome::Ok(_) => ("ok", None),
            RequestOutcome::Failed(code, _) => ("fail", Some(*code)),
            RequestOutcome::Unknown(code, _) => ("info", Some(*code)),
        };
        let output: &[Value] = if let RequestOutcome::Ok(output) = answer { output } else { &[] };
        if client.is_final_read && request.function == "read" && outcome == "ok" {
            self.has_answered_final_read.insert(client.node, true);
        }
        self.has_named_leader |= request.function == "leader" && workload::named_leader(output).is_some();
        // A set or a counter that "does not exist" is empty, but Jepsen's tools do not read null that way.
        let empty = match (self.workload.checker_model_name(), output) {
            ("set", [Value::Null]) => Some(RequestOutcome::Ok(vec![Value::Array(Vec::new())])),
            ("counter", [Value::Null]) => Some(RequestOutcome::Ok(vec![0.into()])),
            _ => None,
        };
        self.write_client_event(at, client, outcome, request, empty.as_ref().or(Some(answer)));
        if matches!(answer, RequestOutcome::Unknown(..)) {
            client.restart();
        }
        if let Some(asked) = self.requests.get_mut(index) {
            *asked = RequestRecord { completed: Some(at), outcome, error, ..asked.clone() };
        }
    }

    /// Records that a fault was injected or healed at time `at`, in nanoseconds since the start of the run. `name` is the Jepsen
    /// operation, such as `kill`, and `targets` describes the affected nodes.
    pub(crate) fn record_nemesis_action(&mut self, at: u64, name: &str, targets: &str) {
        self.nemesis_actions.push((at, format!("{name} {targets}").trim_end().to_owned()));
        self.begin_edn_event(at, "info", ":nemesis");
        let _ = write!(self.edn_text, ", :f :{name}, :value {}", Value::from(targets));
        self.end_edn_event();
    }

    /// Returns the operation name that the Jepsen history uses for a request in its `:f` field, such as `read`.
    fn jepsen_function_name(&self, request: &WorkloadRequest) -> &'static str {
        match (self.workload, request.function) {
            (Workload::Broadcast, "add") => "broadcast",
            (_, function) => function,
        }
    }

    fn begin_edn_event(&mut self, at: u64, kind: &str, process: impl std::fmt::Display) {
        let index = self.event_count;
        self.event_count += 1;
        // Writing to a String cannot fail.
        let _ = write!(self.edn_text, "{{:index {index}, :time {at}, :type :{kind}, :process {process}");
    }

    fn write_client_event(
        &mut self,
        at: u64,
        client: &ClientIdentity,
        kind: &str,
        request: &WorkloadRequest,
        answer: Option<&RequestOutcome>,
    ) {
        let is_read = request.function == "read";
        if is_read && !client.is_final_read && self.workload.checks_only_final_reads() {
            self.excluded_event_indices.push(self.event_count);
        }
        self.begin_edn_event(at, kind, client.process_id);
        let _ = write!(
            self.edn_text,
            ", :client \"{}\", :f :{}",
            client.name,
            self.jepsen_function_name(request)
        );
        let output = match answer {
            Some(RequestOutcome::Ok(output)) => output.as_slice(),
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
            // Also write the exact values, so that nil unambiguously means an absent key.
            let (name, exact) =
                if answer.is_none() { ("input", request.input.as_slice()) } else { ("output", output) };
            let _ = write!(self.edn_text, ", :{name} ");
            write_edn(&Value::from(exact.to_vec()), false, &mut self.edn_text);
            let _ = write!(self.edn_text, ", :key {}, :value [", Value::from(request.key.as_str()));
            write_edn(&request.body["key"], false, &mut self.edn_text);
            self.edn_text.push(' ');
            write_edn(&value, false, &mut self.edn_text);
            self.edn_text.push(']');
        } else {
            self.edn_text.push_str(", :value ");
            write_edn(&value, matches!(request.function, "txn" | "send" | "poll"), &mut self.edn_text);
        }
        if client.is_final_read {
            self.edn_text.push_str(", :final? true");
        }
        if let Some(RequestOutcome::Failed(code, text) | RequestOutcome::Unknown(code, text)) = answer {
            let _ = write!(self.edn_text, ", :error [{code} {}]", Value::from(text.as_str()));
        }
        self.end_edn_event();
    }

    /// Closes the EDN map of the history event that is being written. For an eventually consistent workload, it first adds a
    /// `:potholes-asked` key to the history's first event. That key lists the guarantees to check, so that `potholes check` does
    /// not fail the history for a stale read.
    fn end_edn_event(&mut self) {
        if self.event_count == 1 && self.workload.has_final_reads() {
            let expected = required_guarantees(self.workload);
            let names: Vec<String> = expected.iter().map(|guarantee| format!(":{guarantee}")).collect();
            if !names.is_empty() {
                let _ = write!(self.edn_text, ", :potholes-asked [{}]", names.join(" "));
            }
        }
        self.edn_text.push_str("}\n");
    }

    /// Returns the history's EDN text without the events that are excluded from checking. Also returns, for each remaining line,
    /// its 1-based line number in the full history.
    pub(crate) fn history_text_for_checker(&self) -> (String, Vec<u64>) {
        let mut unchecked_events = self.excluded_event_indices.iter().peekable();
        let (mut text, mut lines) = (String::new(), Vec::new());
        for (number, line) in (0..).zip(self.edn_text.split_inclusive('\n')) {
            if unchecked_events.next_if(|other| **other == number).is_none() {
                text.push_str(line);
                lines.push(number + 1);
            }
        }
        (text, lines)
    }
}

/// Appends a JSON value to `out` as EDN. If `is_transaction` is true, `value` is a list of micro-operations, and each one's name
/// becomes a keyword: `["r", 1, null]` is written as `[:r 1 nil]`.
fn write_edn(value: &Value, is_transaction: bool, out: &mut String) {
    match value {
        Value::Null => out.push_str("nil"),
        Value::Array(items) => {
            out.push('[');
            for (index, item) in items.iter().enumerate() {
                if index > 0 {
                    out.push(' ');
                }
                match item {
                    Value::Array(parts) if is_transaction => write_micro_op_as_edn(parts, out),
                    item => write_edn(item, false, out),
                }
            }
            out.push(']');
        }
        Value::Object(fields) => {
            out.push('{');
            for (index, (name, item)) in fields.iter().enumerate() {
                let gap = if index > 0 { ", " } else { "" };
                let _ = write!(out, "{gap}{} ", Value::from(name.as_str()));
                write_edn(item, false, out);
            }
            out.push('}');
        }
        plain => {
            let _ = write!(out, "{plain}");
        }
    }
}

fn write_micro_op_as_edn(parts: &[Value], out: &mut String) {
    out.push('[');
    for (index, part) in parts.iter().enumerate() {
        match part {
            Value::String(name) if index == 0 => {
                let _ = write!(out, ":{name}");
            }
            part => {
                if index > 0 {
                    out.push(' ');
                }
                write_edn(part, false, out);
            }
        }
    }
    out.push(']');
}

/// Returns the guarantees that a workload's full history must satisfy. For a counter this is only convergence, because reads
/// before the final ones may be stale. (`check_history` leaves those reads out, so it can check more.)
pub(crate) fn required_guarantees(workload: Workload) -> Vec<Guarantee> {
    if workload.checks_only_final_reads() {
        return vec![Guarantee::Convergent];
    }
    workload.guarantee_ids_to_check().iter().filter_map(|name| name.parse().ok()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_client_becomes_a_new_process_after_an_unknown_outcome_and_for_its_final_polls() {
        let (mut history, mut client) =
            (HistoryRecorder::new(Workload::Kafka), ClientIdentity::new("c1", 1, 3));
        for (verb, is_final) in
            [("poll", false), ("send", false), ("poll", false), ("poll", true), ("poll", true)]
        {
            let request = WorkloadRequest::parse(Workload::Kafka, verb, &["a", "0"]).unwrap();
            let index = history.record_invocation(0, &mut client, 0, &request, is_final);
            history.record_completion(0, &mut client, index, &request, &request.timeout_outcome());
        }
        assert_eq!(Vec::from_iter(history.requests.iter().map(|it| it.process)), [1, 1, 4, 7, 7]);
    }
}
