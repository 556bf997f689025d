//! Exports a run of real programs as a ShiViz log or a Perfetto trace.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use ::node::FinishedRun;
use ::run::format::export::perfetto::{
    self, ChromeTraceWriter, format_as_micros, resolve_slice_overlaps, to_json_string,
};
use ::run::format::export::{ExportError, ExportFormat, TimeRange, shiviz};
use check::read::NetworkMessage;
use console::{CliError, truncate_for_error_message};
use sim::Time;
use sim::kit::pluralize;

/// The ID of the Perfetto thread that shows a node's or client's messages.
const PERFETTO_MESSAGES_THREAD_ID: u64 = 1;
/// The ID of the Perfetto thread that shows a node's standard error.
const PERFETTO_STDERR_THREAD_ID: u64 = 2;
/// The maximum number of characters of a line of standard error that appear in a Perfetto trace.
const MAX_STDERR_LINE_CHARS: usize = 200;

/// The sending or arrival of a message.
struct SendOrArrivalEvent<'a> {
    message: &'a NetworkMessage,
    /// The message's index among all messages of the run. Its send and its arrival have the same index.
    message_index: u64,
    is_arrival: bool,
    /// The index of the node or client at which the event happens.
    node_or_client_index: u64,
    at_ns: u64,
}

impl SendOrArrivalEvent<'_> {
    /// Returns the event's label: `NAME → RECIPIENT` for a send, or `NAME ← SENDER` for an arrival.
    fn display_label(&self) -> String {
        let NetworkMessage { from, to, name, .. } = self.message;
        if self.is_arrival { format!("{name} ← {from}") } else { format!("{name} → {to}") }
    }
}

/// A finished run, together with the time range of it to export. Both ends of the range are inclusive.
struct RunExportWindow<'a> {
    finished_run: &'a FinishedRun,
    start_ns: u64,
    end_ns: u64,
}

impl RunExportWindow<'_> {
    fn contains(&self, at_ns: u64) -> bool {
        (self.start_ns..=self.end_ns).contains(&at_ns)
    }

    /// The events in the window, in time order.
    fn message_events_in_range<'m>(&self, messages: &'m [NetworkMessage]) -> Vec<SendOrArrivalEvent<'m>> {
        let hosts: BTreeMap<&str, u64> =
            self.finished_run.participant_names().iter().map(String::as_str).zip(0..).collect();
        let mut events = Vec::new();
        for (message_index, message) in (0..).zip(messages) {
            let arrival = message.ended.filter(|_| message.lost.is_none());
            let ends = [(false, Some(message.sent), &message.from), (true, arrival, &message.to)];
            for (is_arrival, at_ns, host_name) in ends {
                let at_ns =
                    at_ns.and_then(|at_ns| u64::try_from(at_ns).ok()).filter(|at_ns| self.contains(*at_ns));
                let (Some(at_ns), Some(host)) = (at_ns, hosts.get(&**host_name)) else { continue };
                events.push(SendOrArrivalEvent {
                    message,
                    message_index,
                    is_arrival,
                    node_or_client_index: *host,
                    at_ns,
                });
            }
        }
        events.sort_by_key(|event| (event.at_ns, event.message_index, event.is_arrival));
        events
    }
}

/// Returns the export format that the extension of `file_name` selects. Fails unless it is ShiViz or Perfetto, the only formats
/// for a real-time run of `potholes node`.
pub(super) fn export_format_for(file_name: &str) -> Result<ExportFormat, CliError> {
    match ExportFormat::from_file_name(file_name).map_err(CliError::from_display)? {
        format @ (ExportFormat::Shiviz | ExportFormat::Perfetto) => Ok(format),
        other => Err(CliError::Other(format!(
            "--export {}: runs of real programs can be exported as .shiviz or .perfetto.json, but not as \
             {}. To see the timeline, use --save FILE and then `potholes FILE`",
            truncate_for_error_message(file_name),
            other.file_extension()
        ))),
    }
}

/// Renders the part of a run within `window`, or all of it, as a ShiViz log or a Perfetto trace. Fails if that part has no
/// message events, or too many for the format.
pub(super) fn render_export(
    finished_run: &FinishedRun,
    format: ExportFormat,
    window: Option<TimeRange>,
) -> Result<String, CliError> {
    let (start_ns, to) = window.map_or((0, None), |window| (window.from.0, window.to));
    let export_window = RunExportWindow { finished_run, start_ns, end_ns: to.map_or(u64::MAX, |to| to.0) };
    let messages = finished_run.messages();
    let events = export_window.message_events_in_range(&messages);
    if events.is_empty() {
        return Err(CliError::from_display(ExportError::Nothing(
            Time(export_window.start_ns),
            Time(export_window.end_ns),
        )));
    }
    let (name, max_events) = match format {
        ExportFormat::Shiviz => ("ShiViz", shiviz::MAX_EXPORTED_EVENTS),
        _ => ("Perfetto", perfetto::MAX_EXPORTED_EVENTS),
    };
    if events.len() as u64 > max_events {
        let count = events.len() as u64;
        let refused = ExportError::TooMuch { format: name, what: "events", count, most: max_events };
        return Err(CliError::Other(format!("{refused} (for example, --window 1s..2s)")));
    }
    Ok(if format == ExportFormat::Shiviz {
        format_shiviz_log(&export_window, &events)
    } else {
        format_perfetto_trace(&export_window, events)
    })
}

/// Formats a ShiViz log. Each event has two lines: its description, then its host and vector clock.
fn format_shiviz_log(export_window: &RunExportWindow<'_>, events: &[SendOrArrivalEvent<'_>]) -> String {
    let names = export_window.finished_run.participant_names();
    let mut clocks: Vec<BTreeMap<u64, u64>> = vec![BTreeMap::new(); names.len()];
    // The vector clock of each message in flight.
    let mut clocks_in_flight: BTreeMap<u64, BTreeMap<u64, u64>> = BTreeMap::new();
    let mut file = format!("{}\n\n", shiviz::LOG_PARSER_REGEX);
    for event in events {
        let clock = &mut clocks[event.node_or_client_index as usize];
        let told = clocks_in_flight.remove(&event.message_index).filter(|_| event.is_arrival);
        for (host, count) in told.into_iter().flatten() {
            let own = clock.entry(host).or_default();
            *own = count.max(*own);
        }
        *clock.entry(event.node_or_client_index).or_default() += 1;
        if !event.is_arrival {
            clocks_in_flight.insert(event.message_index, clock.clone());
        }
        let counts: Vec<String> = clock
            .iter()
            .map(|(host, count)| format!("{}:{count}", to_json_string(&names[*host as usize])))
            .collect();
        // Writing to a String cannot fail.
        let _ = writeln!(file, "{} ({})", event.display_label(), Time(event.at_ns));
        let _ = writeln!(file, "{} {{{}}}", names[event.node_or_client_index as usize], counts.join(", "));
    }
    file
}

/// Formats a run as a trace for the Perfetto viewer. Each node and client appears as a process that shows its messages and its
/// standard error. A client request is a span from invocation to completion, and a fault is a marker across all processes.
fn format_perfetto_trace(
    export_window: &RunExportWindow<'_>,
    mut events: Vec<SendOrArrivalEvent<'_>>,
) -> String {
    let (finished_run, names) = (export_window.finished_run, export_window.finished_run.participant_names());
    let mut records = ChromeTraceWriter::new(&format!(
        "{} on {}",
        finished_run.report.workload,
        pluralize(finished_run.report.nodes, "node")
    ));
    let process = |host: u64| host + 1;
    for (host, name) in (0..).zip(names) {
        records.name_process(process(host), name);
        records.name_thread(process(host), PERFETTO_MESSAGES_THREAD_ID, "messages");
    }
    let lengths =
        resolve_slice_overlaps(events.iter_mut().map(|event| (event.node_or_client_index, &mut event.at_ns)));
    for (event, length) in events.iter().zip(lengths) {
        let (name, kind) = (to_json_string(&event.display_label()), to_json_string(&event.message.name));
        let (pid, ts, dur) =
            (process(event.node_or_client_index), format_as_micros(event.at_ns), format_as_micros(length));
        let place = format!("\"pid\":{pid},\"tid\":{PERFETTO_MESSAGES_THREAD_ID},\"ts\":{ts}");
        records.add_record("X", format_args!("\"name\":{name},\"cat\":\"message\",{place},\"dur\":{dur}"));
        let (phase, bind) = if event.is_arrival { ("f", "\"bp\":\"e\",") } else { ("s", "") };
        let id = event.message_index;
        records
            .add_record(phase, format_args!("{bind}\"name\":{kind},\"cat\":\"message\",\"id\":{id},{place}"));
    }
    let clients = names.iter().position(|name| name == "c0").unwrap_or_default() as u64;
    let count = (names.len() as u64).saturating_sub(clients + 1).max(1);
    for (id, request) in
        finished_run.asked.iter().enumerate().filter(|(_, request)| export_window.contains(request.invoked))
    {
        let pid = process(clients + request.process % count);
        let ended = request.completed.unwrap_or(request.invoked);
        for (phase, at) in [("b", request.invoked), ("e", ended)] {
            records.add_record(
                phase,
                format_args!(
                    "\"name\":\"{}\",\"cat\":\"request\",\"id\":{id},\"pid\":{pid},\"tid\":{PERFETTO_MESSAGES_THREAD_ID},\"ts\":{},\
                     \"args\":{{\"outcome\":\"{}\"}}",
                    request.function,
                    format_as_micros(at),
                    request.outcome
                ),
            );
        }
    }
    let mut instant = |scope: &str, pid: u64, tid: u64, at: u64, text: &str| {
        let text: String = text.chars().take(MAX_STDERR_LINE_CHARS).collect();
        let (name, ts) = (to_json_string(&text), format_as_micros(at));
        records.add_record(
            "i",
            format_args!(
                "\"name\":{name},\"cat\":\"said\",\"s\":\"{scope}\",\"pid\":{pid},\"tid\":{tid},\"ts\":{ts}"
            ),
        );
    };
    for (at, mark) in finished_run.marks.iter().filter(|(at, _)| export_window.contains(*at)) {
        instant("g", 0, 0, *at, mark);
    }
    for (host, (_, lines)) in (0..).zip(&finished_run.said) {
        for (at, line) in lines {
            let at = u64::try_from(at.as_nanos()).unwrap_or(u64::MAX);
            if export_window.contains(at) {
                instant("t", process(host), PERFETTO_STDERR_THREAD_ID, at, line);
            }
        }
    }
    for (host, _) in (0..).zip(&finished_run.said) {
        records.name_thread(process(host), PERFETTO_STDERR_THREAD_ID, "standard error");
    }
    records.finish()
}
