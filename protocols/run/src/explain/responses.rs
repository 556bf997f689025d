//! Describes the responses that clients received, from the history and from the labs' [notes](sim::Context::describe_response).

use crate::format::history::find_operation;
use sim::client::ResponseNote;
use sim::ids::{ActorId, EventId};
use sim::kit::join_with;
use sim::trace::Trace;
use sim::trace::timeline_data::{OperationOutcome, OperationRecord, Value};

/// What a response told its client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Response {
    /// The operation succeeded, and has no result.
    Acknowledged,
    /// The operation succeeded with this result.
    Returned(String),
    /// The transaction committed, having read these values.
    Read(String),
    /// The operation had no effect, for this reason if one is known.
    Failed(Option<String>),
    /// The response ended the operation, but left open whether it took effect.
    Indefinite(Option<String>),
    /// One attempt was refused for this reason, and the client kept trying.
    Refused(String),
}

impl Response {
    /// The reason for a failure or a refusal, if one is known.
    pub fn reason(&self) -> Option<&str> {
        match self {
            Self::Failed(reason) | Self::Indefinite(reason) => reason.as_deref(),
            Self::Refused(reason) => Some(reason),
            Self::Acknowledged | Self::Returned(_) | Self::Read(_) => None,
        }
    }

    /// The request and this response to it, such as `get list: tea`.
    pub(crate) fn with_request(&self, operation: &OperationRecord) -> String {
        let reason = self.reason().map(|reason| format!(" ({reason})")).unwrap_or_default();
        let response = match self {
            Self::Acknowledged => "ok".to_owned(),
            Self::Returned(result) => result.clone(),
            Self::Read(values) => format!("ok, read {values}"),
            Self::Failed(_) => format!("failed{reason}"),
            Self::Indefinite(_) => format!("unknown outcome{reason}"),
            Self::Refused(_) if operation.completed.is_none() => format!("refused{reason}; still trying"),
            Self::Refused(_) => format!("refused{reason}; gave up later"),
        };
        format!("{}: {response}", operation.label)
    }
}

/// The last response to `operation`, with the event in which it arrived. `None` if there was no response.
pub fn last_response(trace: &Trace, operation: &OperationRecord) -> Option<(EventId, Response)> {
    let end = EventId(operation.completed_by.map_or(u64::MAX, |event| event.0 + 1));
    let mut notes = trace.annotations_in::<ResponseNote>(operation.invoked_by..end);
    let note = notes.rfind(|(_, note)| note.operation == operation.id);
    let final_note = note.filter(|(event, _)| Some(*event) == operation.completed_by);

    let is_answered = operation.answered_by.is_some() || final_note.is_some();
    let Some(event) = operation.completed_by.filter(|_| is_answered) else {
        return note.map(|(event, note)| (event, Response::Refused(note.text.clone())));
    };

    let text = final_note.map(|(_, note)| note.text.clone());
    let response = match operation.outcome {
        OperationOutcome::Ok if operation.function == "txn" => {
            let reads = text.unwrap_or_else(|| format_reads(&operation.output));
            if reads.is_empty() { Response::Acknowledged } else { Response::Read(reads) }
        }
        OperationOutcome::Ok => match text.or_else(|| operation.result_text()) {
            None => Response::Acknowledged,
            Some(result) if result.is_empty() => Response::Returned("an empty string".to_owned()),
            Some(result) => Response::Returned(result),
        },
        OperationOutcome::Failed => Response::Failed(text.or_else(|| reason_in_output(operation))),
        OperationOutcome::Unknown | OperationOutcome::Pending => Response::Indefinite(text),
    };
    Some((event, response))
}

/// The operation that `client`'s latest response belongs to.
pub(crate) fn last_answered_operation(trace: &Trace, client: ActorId) -> Option<&OperationRecord> {
    let answered =
        trace.timeline.operations.iter().filter(|it| it.client == client && it.answered_by.is_some());
    let completed = answered.filter_map(|operation| Some((operation.completed_by?, operation)));

    let notes = trace.annotations_in::<ResponseNote>(EventId(0)..EventId(u64::MAX));
    let mut noted = notes.filter_map(|(event, note)| Some((event, find_operation(trace, note.operation)?)));
    let noted = noted.rfind(|(_, operation)| operation.client == client);

    completed.chain(noted).max_by_key(|(event, _)| *event).map(|(_, operation)| operation)
}

/// The reads among a transaction's steps, such as `x = 1, y = [2 3]`.
fn format_reads(steps: &[Value]) -> String {
    let read = |step: &Value| match step {
        Value::List(parts) => match &parts[..] {
            [Value::Text(kind), key, value] if &**kind == "r" => Some(format!("{key} = {value}")),
            _ => None,
        },
        _ => None,
    };
    join_with(steps.iter().filter_map(read), ", ")
}

/// A failed compare-and-set returns the value that it found, and other failed operations may return their reason.
fn reason_in_output(operation: &OperationRecord) -> Option<String> {
    match (operation.function, operation.output.first()?) {
        ("cas", Value::Nil) => Some("the key has no value".to_owned()),
        ("cas", found) => Some(format!("the value is {found}")),
        (_, Value::Text(reason)) => Some(reason.to_string()),
        _ => None,
    }
}
