//! Exports a run: its history for other tools, or the whole run for the app.

use std::io::{self, Write};
use std::sync::Arc;

use check::History;
use check::names::DataModelName;
use check::read::{Format, HistoryReadOptions, ImportedHistory, NetworkMessage, read_history_from_bytes};
use check::write::{OutputFormat, write_history};
use serde_json::Value;

use crate::message_log::MessageOutcome;
use crate::report::FinishedRun;

impl FinishedRun {
    /// Writes the history as a JSON array if `file_name` ends in `.json`, as JSON Lines for `.jsonl`, and otherwise as Jepsen's
    /// EDN.
    ///
    /// # Errors
    /// If writing fails.
    pub fn write_history(&self, file_name: &str, writer: &mut dyn Write) -> io::Result<()> {
        let file_name = file_name.to_ascii_lowercase();
        let form = match (file_name.ends_with(".json"), file_name.ends_with(".jsonl")) {
            (true, _) => OutputFormat::Json,
            (_, true) => OutputFormat::JsonLines,
            _ => return writer.write_all(self.history.as_bytes()),
        };
        write_history(&self.parse_history()?, form, writer)
    }

    /// Writes the history, the faults, and the messages with their bodies, in the format that the app opens.
    ///
    /// # Errors
    /// If writing fails.
    pub fn write_run_as_json_lines(&self, writer: &mut dyn Write) -> io::Result<()> {
        let mut imported = self.parse_history()?;
        if imported.asked.is_empty() {
            imported.asked = self.report.claims.iter().map(|claim| claim.guarantee).collect();
        }
        write_history(&imported, OutputFormat::JsonLines, writer)?;
        for (index, message) in self.messages().iter().enumerate() {
            write_message(message, self.message_log.json_bodies.get(index), writer)?;
        }
        Ok(())
    }

    /// The names of all participants: nodes, services, clients, and finally the client that initialises the nodes.
    pub fn participant_names(&self) -> &[String] {
        &self.participant_names
    }

    pub(crate) fn parse_history(&self) -> io::Result<ImportedHistory> {
        if self.history.is_empty() {
            return Ok(ImportedHistory::from_history(None, History::new(), Vec::new(), &|_| None));
        }
        // The echo workload has no model, and any model can parse its history.
        let model = self.report.workload.checker_model_name().parse().unwrap_or(DataModelName::Kv);
        let options = HistoryReadOptions {
            format: Some(Format::Edn),
            model: Some(model),
            ..HistoryReadOptions::default()
        };
        read_history_from_bytes("history.edn", self.history.as_bytes(), &options).map_err(io::Error::other)
    }

    /// Returns the recorded messages in the order in which they were sent. There are at most
    /// [`ResourceLimits::messages`](crate::ResourceLimits::messages) of them.
    pub fn messages(&self) -> Vec<NetworkMessage> {
        let shared =
            |names: &[String]| names.iter().map(|name| Arc::from(name.as_str())).collect::<Vec<Arc<str>>>();
        let (names, kinds) = (shared(&self.participant_names), shared(&self.message_log.type_names));
        let time = |nanos: u64| i64::try_from(nanos).unwrap_or(i64::MAX);
        let lost = |end: MessageOutcome| match end {
            MessageOutcome::InFlight | MessageOutcome::Arrived => None,
            MessageOutcome::Lost => Some(Arc::from("lost")),
            MessageOutcome::Partitioned => Some(Arc::from("cut")),
            MessageOutcome::ReceiverDown => Some(Arc::from("down")),
        };
        let message = |sent: &crate::message_log::MessageRecord| NetworkMessage {
            from: Arc::clone(&names[sent.from as usize]),
            to: Arc::clone(&names[sent.to as usize]),
            name: Arc::clone(&kinds[sent.type_index as usize]),
            sent: time(sent.sent_at),
            ended: (sent.outcome != MessageOutcome::InFlight).then(|| time(sent.delivered_or_dropped_at)),
            lost: lost(sent.outcome),
        };
        self.message_log.records.iter().map(message).collect()
    }
}

/// Writes a message as one JSON line of a run file. The body is embedded as a string instead of as nested JSON, so that no output
/// of a program can make the file unreadable.
fn write_message(message: &NetworkMessage, body: Option<&String>, writer: &mut dyn Write) -> io::Result<()> {
    let NetworkMessage { from, to, name, sent, ended, lost } = message;
    let [name, from, to] = [name, from, to].map(|text| Value::from(&**text));
    write!(writer, r#"{{"message":{name},"from":{from},"to":{to},"time":{sent}"#)?;
    if let Some(ended) = ended {
        write!(writer, r#","ended":{ended}"#)?;
    }
    if let Some(lost) = lost {
        write!(writer, r#","lost":"{lost}""#)?;
    }
    if let Some(body) = body {
        write!(writer, r#","body":{}"#, Value::from(body.as_str()))?;
    }
    writeln!(writer, "}}")
}
