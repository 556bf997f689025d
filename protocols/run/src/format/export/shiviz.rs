//! Exports a run as a ShiViz log, in which each event has a host and a vector clock.
//!
//! The file starts with the regular expression that parses it and a delimiter line, which is empty because there is
//! only one execution. Each event then takes two lines: its description and `host {"host":count,…}`. ShiViz requires
//! each host to number its events from 1 without gaps, and no clock entry to exceed the host's event count. In a
//! partial export, only the exported events therefore tick the clocks, but causality still propagates through the
//! omitted events.
//!
//! Commands have their own host, [`SHIVIZ_HOST_FOR_COMMANDS`]. A restart causally follows the command that caused it.

use super::{ExportError, ExportSelection, ExportSource, describe_event};
use crate::explain::causal_cone;
use sim::ids::{ActorId, EventId};
use sim::trace::{EventKind, EventRecord};
use std::fmt::Write as _;

/// The regular expression that ShiViz parses the log with. It is the first line of the file.
pub const LOG_PARSER_REGEX: &str = r"(?<event>.*)\n(?<host>\S*) (?<clock>{.*})";
/// The name of the extra ShiViz host on which commands appear, since they belong to no actor.
pub const SHIVIZ_HOST_FOR_COMMANDS: &str = "hand";
/// The maximum number of events exported. ShiViz draws every event and becomes unusable beyond several thousand.
pub const MAX_EXPORTED_EVENTS: u64 = 20_000;
/// The maximum number of vector clock entries held in memory during an export.
const MAX_VECTOR_CLOCK_ENTRIES: u64 = 64_000_000;

/// Returns the index of the ShiViz host that an event belongs to: the index of its actor's lane, or one past the last lane for a
/// command. Returns `None` for an event with no host, such as the loss of a message.
fn shiviz_host_index(source: &ExportSource<'_>, record: EventRecord) -> Option<usize> {
    let lanes = &source.trace.timeline.lanes;
    match record.kind {
        EventKind::Command(_) => Some(lanes.len()),
        // No actor observes the loss of a message.
        EventKind::Lost(_) => None,
        _ => lanes.iter().position(|lane| Some(lane.actor) == record.actor),
    }
}

/// Returns `part` as a ShiViz log.
///
/// # Errors
/// Fails if the log would be empty or too large.
pub fn export_shiviz(source: &ExportSource<'_>, part: &ExportSelection) -> Result<String, ExportError> {
    let trace = source.trace;
    let range = part.event_indices(trace);
    let lanes: Vec<ActorId> = trace.timeline.lanes.iter().map(|lane| lane.actor).collect();
    let hosts = lanes.len() + 1;
    let written = |id: EventId, host: usize| {
        part.includes_event(id) && lanes.get(host).is_none_or(|actor| part.includes_actor(*actor))
    };
    let events = range.clone().zip(trace.events.range(range.clone()));
    let count = events.clone().filter_map(|(at, record)| Some((at, shiviz_host_index(source, record)?)));
    let count = count.filter(|(at, host)| written(EventId(*at as u64), *host)).count() as u64;
    if count == 0 {
        return Err(ExportError::Nothing(part.from, part.to));
    }
    let too_much = |what, count, most| ExportError::TooMuch { format: "ShiViz", what, count, most };
    if count > MAX_EXPORTED_EVENTS {
        return Err(too_much("events", count, MAX_EXPORTED_EVENTS));
    }
    let counts = range.len() as u64 * hosts as u64;
    if counts > MAX_VECTOR_CLOCK_ENTRIES {
        return Err(too_much("vector clock entries", counts, MAX_VECTOR_CLOCK_ENTRIES));
    }
    let mut clocks = vec![0u32; range.len() * hosts];
    let mut file = format!("{LOG_PARSER_REGEX}\n\n");
    let mut command_count = 0;
    for (index, (at, record)) in events.enumerate() {
        let id = EventId(at as u64);
        for cause in causal_cone::direct_causes(trace, id, record).into_iter().flatten() {
            // Events before the time range have not ticked any clock.
            let Some(before) = (cause.0 as usize).checked_sub(range.start) else { continue };
            let (earlier, mine) = clocks.split_at_mut(index * hosts);
            let theirs = &earlier[before * hosts..(before + 1) * hosts];
            mine.iter_mut().zip(theirs).for_each(|(mine, theirs)| *mine = (*mine).max(*theirs));
        }
        let Some(host) = shiviz_host_index(source, record) else { continue };
        let clock = &mut clocks[index * hosts..(index + 1) * hosts];
        if host == lanes.len() {
            // Commands are not linked to the previous command, so their counter is tracked separately.
            clock[host] = command_count;
        }
        if written(id, host) {
            clock[host] += 1;
            let _ = writeln!(file, "{} ({})", describe_event(source, id, record), record.at);
            write_vector_clock(&mut file, &lanes, host, clock);
        }
        if host == lanes.len() {
            command_count = clock[host];
        }
    }
    Ok(file)
}

/// Writes the second line of an event's ShiViz log entry: the host's name and its vector clock, such as `n1 {"n1":3, "n2":1}`.
/// `host` and the positions in `clock` are indices into `lanes`.
fn write_vector_clock(file: &mut String, lanes: &[ActorId], host: usize, clock: &[u32]) {
    let name = |host: usize| {
        lanes.get(host).map_or_else(|| SHIVIZ_HOST_FOR_COMMANDS.to_owned(), ToString::to_string)
    };
    let _ = write!(file, "{} {{", name(host));
    let mut before = "";
    for (other, count) in clock.iter().enumerate().filter(|(_, count)| **count > 0) {
        let _ = write!(file, "{before}\"{}\":{count}", name(other));
        before = ", ";
    }
    file.push_str("}\n");
}
