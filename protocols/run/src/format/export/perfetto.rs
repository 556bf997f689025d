//! Exports a run in Chrome's JSON trace format, for Perfetto (ui.perfetto.dev) and `chrome://tracing`.
//!
//! Each actor is a process with two threads: one for its state (leader in term 3, down) and one with a slice per event.
//! A message is a flow from the sending slice to the receiving slice. Client requests are asynchronous slices because
//! they may overlap. Commands, invariant violations and lost messages are instant events.
//!
//! Virtual time is written in microseconds with three decimals, which preserves nanoseconds. Simulated events take no
//! time, but a zero-length slice cannot be selected, so each lasts [`MAX_SLICE_DURATION_NANOS`] nanoseconds or until the actor's next
//! event. An actor's events at the same instant are placed one nanosecond apart, so that the slices of a thread never
//! overlap and each flow binds to the right slice.

use super::{ExportError, ExportSelection, ExportSource, describe_event};
use sim::collections::ordered::SortedMap;
use sim::ids::ActorId;
use sim::time::Time;
use sim::trace::timeline_data::{MessageOutcome, OperationOutcome, TimelineActorState};
use sim::trace::{EventKind, EventRecord};
use std::fmt::Write as _;

/// The maximum duration of the slice (the bar in Perfetto's timeline) that represents one event, in nanoseconds.
pub const MAX_SLICE_DURATION_NANOS: u64 = 20_000;
/// The maximum number of events exported. At about 300 bytes each, a larger file would not open in a browser.
pub const MAX_EXPORTED_EVENTS: u64 = 500_000;
/// The Perfetto process ID of the top-level track, which shows the run's commands.
const COMMAND_TRACK_PERFETTO_PID: u64 = 0;
/// The Perfetto thread ID of the track that shows an actor's state over time.
const STATE_THREAD_ID: u64 = 1;
/// The Perfetto thread ID of the track that shows an actor's events.
const EVENTS_THREAD_ID: u64 = 2;

/// A writer of Chrome trace files, one record per line. It is public so that traces from outside the simulator can use
/// the format too.
pub struct ChromeTraceWriter(String);

impl ChromeTraceWriter {
    /// Starts a file whose top-level process is named `title`.
    pub fn new(title: &str) -> Self {
        let mut records = ChromeTraceWriter("{\"displayTimeUnit\":\"ms\",\"traceEvents\":[".to_owned());
        records.name_process(COMMAND_TRACK_PERFETTO_PID, title);
        records
    }

    /// Finishes the file and returns its text.
    pub fn finish(self) -> String {
        self.0 + "\n]}\n"
    }

    /// Appends a trace record. `phase` is Chrome's code for the record type, such as `X` for a slice. `fields` holds the
    /// remaining JSON members, separated by commas and without braces.
    pub fn add_record(&mut self, phase: &str, fields: std::fmt::Arguments<'_>) {
        let before = if self.0.ends_with('[') { "\n" } else { ",\n" };
        let _ = write!(self.0, "{before}{{\"ph\":\"{phase}\",{fields}}}");
    }

    /// Names a process. Processes are displayed in order of their IDs.
    pub fn name_process(&mut self, process: u64, name: &str) {
        let name = to_json_string(name);
        self.add_record(
            "M",
            format_args!("\"name\":\"process_name\",\"pid\":{process},\"args\":{{\"name\":{name}}}"),
        );
        self.add_record(
            "M",
            format_args!(
                "\"name\":\"process_sort_index\",\"pid\":{process},\"args\":{{\"sort_index\":{process}}}"
            ),
        );
    }

    /// Names a thread of a process.
    pub fn name_thread(&mut self, process: u64, thread: u64, name: &str) {
        self.add_record(
            "M",
            format_args!(
                "\"name\":\"thread_name\",\"pid\":{process},\"tid\":{thread},\"args\":{{\"name\":{}}}",
                to_json_string(name)
            ),
        );
    }
}

/// Formats text as a JSON string literal.
pub fn to_json_string(text: &str) -> String {
    serde_json::Value::from(text).to_string()
}

/// Formats nanoseconds as microseconds with three decimals.
pub fn format_as_micros(nanos: u64) -> String {
    format!("{}.{:03}", nanos / 1_000, nanos % 1_000)
}

/// Returns `part` as a Chrome JSON trace.
///
/// # Errors
/// Fails if the time range has no events or more than [`MAX_EXPORTED_EVENTS`].
pub fn export_perfetto(source: &ExportSource<'_>, part: &ExportSelection) -> Result<String, ExportError> {
    let trace = source.trace;
    let range = part.event_indices(trace);
    let count = range.len() as u64;
    if count == 0 {
        return Err(ExportError::Nothing(part.from, part.to));
    }
    if count > MAX_EXPORTED_EVENTS {
        return Err(ExportError::TooMuch {
            format: "Perfetto",
            what: "events",
            count,
            most: MAX_EXPORTED_EVENTS,
        });
    }
    let lanes = part.selected_lanes(trace);
    let process_ids: SortedMap<ActorId, u64> = lanes.iter().map(|lane| lane.actor).zip(1..).collect();
    let mut records = ChromeTraceWriter::new(source.title);
    for (lane, process) in lanes.iter().zip(1..) {
        records.name_process(process, &lane.name);
        records.name_thread(process, STATE_THREAD_ID, "state");
        records.name_thread(process, EVENTS_THREAD_ID, "events");
    }
    write_state_slices(source, part, &process_ids, &mut records);
    let slice_starts = write_event_slices(source, part, &process_ids, &mut records);
    write_message_flows(source, part, &process_ids, &slice_starts, &mut records);
    write_operation_slices(source, part, &process_ids, &mut records);
    for mark in part.included_commands(trace).filter(|mark| part.includes_event(mark.event)) {
        let (name, ts) = (to_json_string(&mark.text), format_as_micros(mark.at.0));
        records.add_record(
            "i",
            format_args!(
                "\"name\":{name},\"cat\":\"command\",\"s\":\"g\",\"pid\":{COMMAND_TRACK_PERFETTO_PID},\"tid\":0,\"ts\":{ts}"
            ),
        );
    }
    let broken = trace.violations.iter().filter(|broken| broken.at >= part.from && broken.at <= part.to);
    for broken in broken {
        let (name, ts) = (to_json_string(&broken.sentence), format_as_micros(broken.at.0));
        records.add_record(
            "i",
            format_args!(
                "\"name\":{name},\"cat\":\"broken\",\"s\":\"g\",\"pid\":{COMMAND_TRACK_PERFETTO_PID},\"tid\":0,\"ts\":{ts}"
            ),
        );
    }
    Ok(records.finish())
}

/// Writes a slice for each period that an actor spent in one state.
fn write_state_slices(
    source: &ExportSource<'_>,
    part: &ExportSelection,
    process_ids: &SortedMap<ActorId, u64>,
    records: &mut ChromeTraceWriter,
) {
    for lane in part.selected_lanes(source.trace) {
        let Some(process) = process_ids.get(&lane.actor) else { continue };
        for (at, band) in lane.bands.iter().enumerate() {
            let until = lane.bands.get(at + 1).map_or(part.to, |next| next.from).min(part.to);
            let from = band.from.max(part.from);
            if until <= from {
                continue;
            }
            let name = match band.state {
                TimelineActorState::Role(role) => to_json_string(&format!(
                    "{}, {} {}",
                    source.trace.names().title(sim::names::NameKind::Role, role.label),
                    source.version,
                    role.version
                )),
                TimelineActorState::Up => to_json_string("up"),
                TimelineActorState::Down => to_json_string("down"),
                TimelineActorState::Paused => to_json_string("paused"),
            };
            let (ts, dur) = (format_as_micros(from.0), format_as_micros(until.0 - from.0));
            records.add_record(
                "X",
                format_args!("\"name\":{name},\"cat\":\"state\",\"pid\":{process},\"tid\":{STATE_THREAD_ID},\"ts\":{ts},\"dur\":{dur}"),
            );
        }
    }
}

/// Writes a Perfetto slice for each selected event. Returns a map from event ID to the slice's `(process ID, start in
/// nanoseconds)`, so that message arrows can be attached to the slices.
fn write_event_slices(
    source: &ExportSource<'_>,
    part: &ExportSelection,
    process_ids: &SortedMap<ActorId, u64>,
    records: &mut ChromeTraceWriter,
) -> SortedMap<u64, (u64, u64)> {
    let trace = source.trace;
    let range = part.event_indices(trace);
    let happened = |(at, record): (usize, EventRecord)| {
        let process = *process_ids.get(&record.actor?)?;
        part.includes_event(sim::EventId(at as u64)).then_some((at as u64, process, record.at.0))
    };
    let mut placed: Vec<(u64, u64, u64)> =
        range.clone().zip(trace.events.range(range)).filter_map(happened).collect();
    let lengths = resolve_slice_overlaps(placed.iter_mut().map(|(_, process, at)| (*process, at)));
    for ((event, process, start), length) in placed.iter().zip(&lengths) {
        let id = sim::EventId(*event);
        let Some(record) = trace.event(id) else { continue };
        let (name, kind) = (to_json_string(&describe_event(source, id, record)), event_category(record.kind));
        let (ts, dur) = (format_as_micros(*start), format_as_micros(*length));
        records.add_record(
            "X",
            format_args!(
                "\"name\":{name},\"cat\":\"{kind}\",\"pid\":{process},\"tid\":{EVENTS_THREAD_ID},\"ts\":{ts},\"dur\":{dur},\
                 \"args\":{{\"event\":{event}}}"
            ),
        );
    }
    placed.into_iter().map(|(event, process, start)| (event, (process, start))).collect()
}

/// Computes start times and durations so that no two slices (bars) of one Perfetto process overlap. `events` yields `(process ID,
/// start in nanoseconds)` in time order; a start that is not after the process's previous one is moved in place to 1 ns after it.
/// Returns each slice's duration, which lasts until the process's next slice but at most [`MAX_SLICE_DURATION_NANOS`].
pub fn resolve_slice_overlaps<'a>(events: impl Iterator<Item = (u64, &'a mut u64)>) -> Vec<u64> {
    let mut last: SortedMap<u64, (usize, u64)> = SortedMap::new();
    let mut lengths = Vec::new();
    for (index, (process, at)) in events.enumerate() {
        if let Some((before, start)) = last.get(&process) {
            *at = (*at).max(start + 1);
            lengths[*before] = MAX_SLICE_DURATION_NANOS.min(*at - start);
        }
        last.insert(process, (index, *at));
        lengths.push(MAX_SLICE_DURATION_NANOS);
    }
    lengths
}

fn event_category(kind: EventKind) -> &'static str {
    match kind {
        EventKind::ActorStarted => "start",
        EventKind::Deliver(_) => "message",
        EventKind::Timer(_) => "timer",
        EventKind::DiskSynced | EventKind::DiskFailed => "disk",
        EventKind::Command(_) | EventKind::LabCommand => "command",
        EventKind::FaultEnded => "fault",
        EventKind::Lost(_) => "lost",
    }
}

/// Writes a Perfetto flow (an arrow between two slices) for each delivered message, and an instant event for each lost one.
/// `slice_starts` is the result of [`write_event_slices`].
fn write_message_flows(
    source: &ExportSource<'_>,
    part: &ExportSelection,
    process_ids: &SortedMap<ActorId, u64>,
    slice_starts: &SortedMap<u64, (u64, u64)>,
    records: &mut ChromeTraceWriter,
) {
    let story = &source.trace.timeline;
    let range = story.arrow_indices_between(part.from, part.to);
    for (id, arrow) in range.clone().zip(story.arrows.range(range)) {
        if !part.includes_arrow(&arrow) {
            continue;
        }
        let kind = source.trace_explainer().message_type_title(&arrow);
        if arrow.end.is_lost() && arrow.ended <= part.to && arrow.ended >= part.from {
            let Some(process) = process_ids.get(&arrow.to) else { continue };
            let name =
                to_json_string(&format!("{kind} {}→{}: {}", arrow.from, arrow.to, arrow.end.description()));
            let ts = format_as_micros(arrow.ended.0);
            records.add_record(
                "i",
                format_args!("\"name\":{name},\"cat\":\"lost\",\"s\":\"t\",\"pid\":{process},\"tid\":{EVENTS_THREAD_ID},\"ts\":{ts}"),
            );
        }
        if arrow.end != MessageOutcome::Delivered {
            continue;
        }
        let ends = (slice_starts.get(&arrow.sent_by.0), slice_starts.get(&arrow.end_event.0));
        let (Some((from, sent)), Some((to, arrived))) = ends else { continue };
        let name = to_json_string(&kind);
        for (phase, process, at) in [("s", from, sent), ("f", to, arrived)] {
            let bind = if phase == "f" { "\"bp\":\"e\"," } else { "" };
            let ts = format_as_micros(*at);
            records.add_record(
                phase,
                format_args!("{bind}\"name\":{name},\"cat\":\"message\",\"id\":{id},\"pid\":{process},\"tid\":{EVENTS_THREAD_ID},\"ts\":{ts}"),
            );
        }
    }
}

/// Writes an asynchronous slice for each client operation.
fn write_operation_slices(
    source: &ExportSource<'_>,
    part: &ExportSelection,
    process_ids: &SortedMap<ActorId, u64>,
    records: &mut ChromeTraceWriter,
) {
    let story = &source.trace.timeline;
    for operation in &story.operations {
        let Some(process) = process_ids.get(&operation.client) else { continue };
        let (from, to) = (operation.invoked, operation.completed.unwrap_or(Time::MAX));
        if from > part.to || to < part.from || !part.includes_event(operation.invoked_by) {
            continue;
        }
        let how = match operation.outcome {
            OperationOutcome::Pending => "open",
            OperationOutcome::Ok => "ok",
            OperationOutcome::Failed => "failed",
            OperationOutcome::Unknown => "unknown",
        };
        let (name, id) = (to_json_string(&operation.result_label()), operation.id);
        for (phase, at) in [("b", from.max(part.from)), ("e", to.min(part.to))] {
            let ts = format_as_micros(at.0);
            records.add_record(
                phase,
                format_args!(
                    "\"name\":{name},\"cat\":\"operation\",\"id\":{id},\"pid\":{process},\"tid\":{EVENTS_THREAD_ID},\"ts\":{ts},\
                     \"args\":{{\"outcome\":\"{how}\"}}"
                ),
            );
        }
    }
}
