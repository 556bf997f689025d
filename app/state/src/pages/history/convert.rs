//! Converts an imported history to the data that the timeline draws.

use run::sorting::SharedSort;
use std::sync::Arc;

use check::read::{HistoryContents, ImportedHistory};
use sim::trace::timeline_data::{
    ActorStatePeriod, ExecutedCommand, OperationOutcome, OperationRecord, TimelineActorState, TimelineLane,
    Value,
};
use sim::{ActorId, EventId, OperationId, Time, TimelineData};

use super::messages;

/// The spacing between consecutive events in a file without timestamps, in nanoseconds.
const UNTIMED_EVENT_SPACING_NS: i64 = 1_000_000;
/// The highest timeline lane that gets a client ID of its own. Higher lanes share this lane's ID.
const MAX_TIMELINE_LANE: u32 = 0x7ffe;

/// A history converted for the timeline.
pub(super) struct ConvertedHistory {
    pub timeline_data: TimelineData,
    /// Whether the file has timestamps.
    pub has_timestamps: bool,
    /// Maps an operation's index in the imported history to its index in the timeline, which sorts operations by start time.
    pub timeline_index_by_history_index: Vec<u32>,
}

/// An operation or a transaction from an imported history, converted to one common form. Its times are in nanoseconds.
struct NormalizedOperation {
    history_index: u32,
    lane: u32,
    process_id: u64,
    invoked_at: i64,
    completed_at: Option<i64>,
    function_name: &'static str,
    label: String,
    output: Vec<Value>,
    outcome: OperationOutcome,
}

/// Converts an imported history to the data that the timeline draws. Times are shifted so that the first operation, fault or
/// message is at zero.
pub(super) fn convert_to_timeline_data(imported: &ImportedHistory) -> ConvertedHistory {
    let real = imported.origins.iter().skip(imported.synthetic_operations as usize);
    let has_timestamps = imported.origins.len() > imported.synthetic_operations as usize
        && real.clone().all(|o| o.invoked_nanos().is_some());
    let mut unsorted = normalized_operations(imported, has_timestamps);
    unsorted.order_by(|entry| entry.invoked_at);
    let flag = |mark: &check::read::NemesisEvent| {
        if has_timestamps { mark.time } else { Some(mark.position as i64 * UNTIMED_EVENT_SPACING_NS) }
    };
    let first = unsorted
        .iter()
        .skip_while(|entry| entry.history_index < imported.synthetic_operations)
        .map(|entry| entry.invoked_at);
    let sent = imported.messages.iter().filter(|_| has_timestamps).map(|message| message.sent);
    let first = first.chain(imported.marks.iter().filter_map(flag)).chain(sent).min().unwrap_or(0);
    let since = |at: i64| Time(u64::try_from(at.saturating_sub(first)).unwrap_or(0));
    let mut timeline_data = TimelineData::default();
    let mut timeline_index_by_history_index = vec![0; unsorted.len()];
    let actors = actors_for_lanes(&imported.lanes);
    let actor = |lane: u32| actors.get(lane as usize).copied().unwrap_or_else(|| client_for_lane(lane));
    let used = unsorted.iter().map(|entry| entry.lane).max();
    for (at, entry) in unsorted.into_iter().enumerate() {
        timeline_index_by_history_index[entry.history_index as usize] = at as u32;
        let invoked = since(entry.invoked_at);
        let completed = entry.completed_at.map(since).map(|done| done.max(invoked));
        timeline_data.end = timeline_data.end.max(completed.unwrap_or(invoked));
        let event = EventId(at as u64);
        timeline_data.operations.push(OperationRecord {
            id: OperationId(at as u64),
            client: actor(entry.lane),
            process: entry.process_id,
            function: entry.function_name,
            key: Arc::from(""),
            input: Default::default(),
            output: entry.output.into_iter().collect(),
            invoked,
            invoked_by: event,
            completed,
            completed_by: completed.map(|_| event),
            outcome: entry.outcome,
            answered_by: None,
            label: entry.label.into(),
        });
    }
    for (at, mark) in imported.marks.iter().enumerate() {
        let Some(time) = flag(mark) else { continue };
        let value = if mark.value == check::Value::Nil { String::new() } else { format!(" {}", mark.value) };
        timeline_data.marks.push(ExecutedCommand {
            at: since(time),
            event: EventId(at as u64),
            command: None,
            word: Arc::clone(&mark.name),
            text: format!("{}{value}", mark.name).into(),
            nothing_to_do: false,
            why: Arc::default(),
            by_chaos: true,
        });
        timeline_data.end = timeline_data.end.max(since(time));
    }
    timeline_data.marks.order_by(|mark| mark.at);
    let names = imported.lanes.iter().zip(0..).filter(|(_, lane)| Some(*lane) <= used);
    timeline_data.lanes = names
        .map(|(name, lane)| TimelineLane {
            actor: actor(lane),
            name: Arc::clone(name),
            bands: vec![ActorStatePeriod {
                from: Time::ZERO,
                event: EventId(0),
                state: TimelineActorState::Up,
            }],
        })
        .collect();
    // Without timestamps, messages cannot be positioned relative to operations.
    if has_timestamps && !imported.messages.is_empty() {
        messages::add_message_arrows(&mut timeline_data, imported, &since);
    }
    ConvertedHistory { timeline_data, has_timestamps, timeline_index_by_history_index }
}

/// Assigns a client ID to each timeline lane, given the lanes' names. If all names look like `c3`, the clients keep those
/// numbers. Otherwise they are numbered from 1.
fn actors_for_lanes(lanes: &[Arc<str>]) -> Vec<ActorId> {
    let number = |name: &Arc<str>| {
        name.strip_prefix('c')?.parse().ok().filter(|number| u32::from(*number) <= MAX_TIMELINE_LANE)
    };
    let numbers: Option<Vec<u16>> = lanes.iter().map(number).collect();
    match numbers {
        Some(numbers) => numbers.into_iter().map(ActorId::client).collect(),
        None => (0..lanes.len() as u32).map(client_for_lane).collect(),
    }
}

fn client_for_lane(lane: u32) -> ActorId {
    ActorId::client(lane.min(MAX_TIMELINE_LANE) as u16 + 1)
}

fn normalized_operations(imported: &ImportedHistory, has_timestamps: bool) -> Vec<NormalizedOperation> {
    let origin = |history_index: usize| imported.origins.get(history_index).copied();
    match &imported.subject {
        HistoryContents::Objects(history) => {
            let entry = |(history_index, operation): (usize, &check::Operation)| {
                let origin = origin(history_index).filter(|_| has_timestamps);
                let by_clock = origin.and_then(|origin| origin.invoked_nanos());
                let completed_by_clock = origin.and_then(|origin| origin.completed_nanos());
                let time_of = |position: u64| position as i64 * UNTIMED_EVENT_SPACING_NS;
                let completed = operation.completed.map(time_of);
                // The synthetic writes that set initial values complete before everything else.
                let made_up = (history_index < imported.synthetic_operations as usize).then_some(i64::MIN);
                let label_with_reply = check::versioned_operation_label(operation);
                // The timeline would append a successful result to the label a second time.
                let is_result_in_label =
                    label_with_reply.is_some() && operation.outcome == check::Outcome::Ok;
                let output = operation.output.iter().filter(|_| !is_result_in_label);
                NormalizedOperation {
                    history_index: history_index as u32,
                    lane: operation.lane,
                    process_id: operation.process,
                    invoked_at: if has_timestamps {
                        by_clock.unwrap_or(i64::MIN)
                    } else {
                        time_of(operation.invoked)
                    },
                    completed_at: if has_timestamps { completed_by_clock.or(made_up) } else { completed },
                    function_name: intern_operation_name(&operation.function),
                    label: label_with_reply.unwrap_or_else(|| operation_label(operation)),
                    output: output.map(from_checker_value).collect(),
                    outcome: from_checker_outcome(operation.outcome),
                }
            };
            history.operations().iter().enumerate().map(entry).collect()
        }
        HistoryContents::Transactions(history) => {
            let entry = |history_index: u32| {
                let transaction = history.get(history_index);
                let origin = origin(history_index as usize).filter(|_| has_timestamps);
                let nth = i64::from(history_index) * 2 * UNTIMED_EVENT_SPACING_NS;
                let began =
                    transaction.began.map_or(nth, |moment| moment.at as i64 * UNTIMED_EVENT_SPACING_NS);
                let ended = transaction.ended.map_or(began + UNTIMED_EVENT_SPACING_NS, |moment| {
                    moment.at as i64 * UNTIMED_EVENT_SPACING_NS
                });
                NormalizedOperation {
                    history_index,
                    lane: transaction.process,
                    process_id: history.original_process_id(transaction.process),
                    invoked_at: if has_timestamps {
                        origin.and_then(|o| o.invoked_nanos()).unwrap_or(i64::MIN)
                    } else {
                        began
                    },
                    completed_at: if has_timestamps {
                        origin.and_then(|o| o.completed_nanos())
                    } else {
                        Some(ended)
                    },
                    function_name: "transaction",
                    label: history.describe_transaction(history_index),
                    output: Vec::new(),
                    outcome: from_checker_outcome(transaction.outcome),
                }
            };
            (0..history.len()).map(entry).collect()
        }
    }
}

fn intern_operation_name(name: &str) -> &'static str {
    const KNOWN_OPERATION_NAMES: [&str; 13] = [
        "read",
        "write",
        "cas",
        "append",
        "add",
        "enqueue",
        "dequeue",
        "transfer",
        "acquire",
        "release",
        "get",
        "put",
        "versioned-put",
    ];
    KNOWN_OPERATION_NAMES.into_iter().find(|known| *known == name).unwrap_or("operation")
}

fn operation_label(operation: &check::Operation) -> String {
    let mut label = operation.function.to_string();
    for word in
        operation.key.iter().map(ToString::to_string).chain(operation.input.iter().map(ToString::to_string))
    {
        label.push(' ');
        label.push_str(&word);
    }
    label
}

fn from_checker_outcome(outcome: check::Outcome) -> OperationOutcome {
    match outcome {
        check::Outcome::Pending => OperationOutcome::Pending,
        check::Outcome::Ok => OperationOutcome::Ok,
        check::Outcome::Failed => OperationOutcome::Failed,
        check::Outcome::Unknown => OperationOutcome::Unknown,
    }
}

fn from_checker_value(value: &check::Value) -> Value {
    match value {
        check::Value::Nil => Value::Nil,
        check::Value::Int(number) => Value::Int(*number),
        other => Value::Text(other.to_string().into()),
    }
}
