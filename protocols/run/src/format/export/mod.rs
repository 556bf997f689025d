//! Exports a run to other file formats.
//!
//! - [`shiviz`]: a log with vector clocks, for ShiViz.
//! - [`perfetto`]: a trace of slices and flows, for Perfetto and `chrome://tracing`.
//! - [`mermaid`]: a sequence diagram as text, for a README.
//!
//! Each exporter writes a [`ExportSelection`] of a [`ExportSource`]: a time range, optionally restricted to some actors or to one
//! event's causal past and future. An export that is too large for its format or viewer fails with advice
//! ([`ExportError`]). It is never silently truncated.

pub mod mermaid;
pub mod perfetto;
pub mod shiviz;

use crate::explain::causal_cone::{CausalCone, CausalRelation};
use crate::explain::explanation::TraceExplainer;
use sim::ids::{ActorId, EventId, OperationId};
use sim::time::Time;
use sim::trace::timeline_data::{ExecutedCommand, MessageArrow};
use sim::trace::{EventRecord, Trace};
use std::str::FromStr;

/// An export file format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExportFormat {
    /// A space-time diagram in SVG. The app draws it.
    Svg,
    /// The same diagram as a PNG image.
    Png,
    /// A ShiViz log with vector clocks.
    Shiviz,
    /// Chrome's trace format.
    Perfetto,
    /// A Mermaid sequence diagram.
    Mermaid,
}

impl ExportFormat {
    /// All formats, in menu order.
    pub const ALL: [ExportFormat; 5] = [
        ExportFormat::Svg,
        ExportFormat::Png,
        ExportFormat::Shiviz,
        ExportFormat::Perfetto,
        ExportFormat::Mermaid,
    ];

    /// The file extension, including the dot.
    pub const fn file_extension(self) -> &'static str {
        match self {
            ExportFormat::Svg => ".svg",
            ExportFormat::Png => ".png",
            ExportFormat::Shiviz => ".shiviz",
            ExportFormat::Perfetto => ".perfetto.json",
            ExportFormat::Mermaid => ".mmd",
        }
    }

    /// The display name, such as `ShiViz log`.
    pub const fn display_name(self) -> &'static str {
        match self {
            ExportFormat::Svg => "Diagram (SVG)",
            ExportFormat::Png => "Image (PNG)",
            ExportFormat::Shiviz => "ShiViz log",
            ExportFormat::Perfetto => "Perfetto trace",
            ExportFormat::Mermaid => "Mermaid sequence diagram",
        }
    }

    /// Infers the format from a file name's extension, ignoring case.
    ///
    /// # Errors
    /// Fails if the extension is not recognised.
    pub fn from_file_name(name: &str) -> Result<ExportFormat, UnknownFormatError> {
        let lower = name.to_ascii_lowercase();
        let found = ExportFormat::ALL.into_iter().find(|format| lower.ends_with(format.file_extension()));
        found.ok_or_else(|| {
            UnknownFormatError(name.chars().rev().take(40).collect::<Vec<_>>().into_iter().rev().collect())
        })
    }
}

/// The error for a file name with an unrecognised extension. Holds the last 40 characters of the name.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "cannot tell the export format from the name “{0}”. Use the extension .svg, .png, .shiviz, .perfetto.json or \
     .mmd (Mermaid). A simulated run's story can be exported as .md, and its program's output as .log"
)]
pub struct UnknownFormatError(pub String);

/// The reason why an export failed.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
pub enum ExportError {
    /// The export is too large for the format's viewers.
    #[error(
        "this export is too large for {format}: it has {count} {what}, and the limit is {most}. Choose a shorter \
         time range"
    )]
    TooMuch {
        /// The name of the export format, for the error message.
        format: &'static str,
        /// What was counted, such as `events`.
        what: &'static str,
        /// How many items, such as events, the export would contain.
        count: u64,
        /// The maximum number of items, such as events, that the format allows.
        most: u64,
    },
    /// Nothing happened in this time range.
    #[error("nothing happened between {0} and {1}. Choose another time range")]
    Nothing(Time, Time),
}

/// The trace to export, with its labels and highlights.
#[derive(Clone, Copy)]
pub struct ExportSource<'a> {
    /// The run's trace.
    pub trace: &'a Trace,
    /// The title, such as `Raft, seed 7`.
    pub title: &'a str,
    /// The lab's name for the number that is shown next to a node's role, such as `term` in "leader, term 3".
    pub version: &'a str,
    /// The client operations that demonstrate the violation. The export highlights them.
    pub proof: &'a [OperationId],
    /// The time of the violation, if there is one.
    pub broken_at: Option<Time>,
}

impl<'a> ExportSource<'a> {
    /// Creates a source with no violation to highlight.
    pub fn new(trace: &'a Trace, title: &'a str) -> Self {
        Self { trace, title, version: "term", proof: &[], broken_at: None }
    }

    fn trace_explainer(&self) -> TraceExplainer<'a> {
        TraceExplainer::new(self.trace)
    }
}

/// Which part of a run is exported.
#[derive(Clone, Debug, PartialEq)]
pub struct ExportSelection {
    /// The start of the time range.
    pub from: Time,
    /// The end of the time range, inclusive.
    pub to: Time,
    /// The actors to include. Empty means all.
    pub actors: Vec<ActorId>,
    /// If set, only events in this causal past and future are included.
    pub cone: Option<CausalCone>,
}

impl ExportSelection {
    /// Selects the whole trace.
    pub fn whole_trace(trace: &Trace) -> Self {
        Self::time_range(Time::ZERO, trace.timeline.end)
    }

    /// Selects all actors in a time range.
    pub fn time_range(from: Time, to: Time) -> Self {
        Self { from, to: to.max(from), actors: Vec::new(), cone: None }
    }

    fn includes_actor(&self, actor: ActorId) -> bool {
        self.actors.is_empty() || self.actors.contains(&actor)
    }

    fn includes_event(&self, event: EventId) -> bool {
        self.cone.as_ref().is_none_or(|cone| cone.classify_event(event) != CausalRelation::Concurrent)
    }

    /// Whether a message is exported. It must be in flight during the time range, between two selected actors. If `self.cone`
    /// limits the export to an event's causal past and future, the message must also lie within them.
    fn includes_arrow(&self, arrow: &MessageArrow) -> bool {
        arrow.sent <= self.to
            && arrow.ended >= self.from
            && self.includes_actor(arrow.from)
            && self.includes_actor(arrow.to)
            && self.cone.as_ref().is_none_or(|cone| cone.classify_arrow(arrow) != CausalRelation::Concurrent)
    }

    /// The indices of the events in the time range.
    fn event_indices(&self, trace: &Trace) -> std::ops::Range<usize> {
        let first = trace.events.partition_point(|event| event.at < self.from);
        let last = trace.events.partition_point(|event| event.at <= self.to);
        first..last.max(first)
    }

    /// The lanes of the selected actors, from top to bottom.
    fn selected_lanes<'t>(&self, trace: &'t Trace) -> Vec<&'t sim::trace::timeline_data::TimelineLane> {
        trace.timeline.lanes.iter().filter(|lane| self.includes_actor(lane.actor)).collect()
    }

    /// The commands in the time range, except client requests, which are drawn on the clients' lanes.
    fn included_commands<'t>(&'t self, trace: &'t Trace) -> impl Iterator<Item = &'t ExecutedCommand> {
        let within =
            |mark: &&ExecutedCommand| mark.at >= self.from && mark.at <= self.to && !mark.is_client_request();
        trace.timeline.marks.iter().filter(within)
    }
}

/// Describes an event on a single line.
fn describe_event(source: &ExportSource<'_>, event: EventId, record: EventRecord) -> String {
    collapse_whitespace(&source.trace_explainer().describe_event(event, record))
}

/// Replaces each run of whitespace with one space, because a line break would start a new record in a line-based export format.
fn collapse_whitespace(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// A time range as written on the command line: `1s..2.5s`, `..3s` or `10s..`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TimeRange {
    /// The start of the range.
    pub from: Time,
    /// The end of the range, or `None` for the end of the run.
    pub to: Option<Time>,
}

/// The error for text that is not a valid time range.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("“{0}” is not a valid time range. Use FROM..TO, such as 1s..2.5s; either end can be omitted")]
pub struct ParseTimeRangeError(pub String);

impl FromStr for TimeRange {
    type Err = ParseTimeRangeError;

    fn from_str(text: &str) -> Result<Self, ParseTimeRangeError> {
        let wrong = || ParseTimeRangeError(text.chars().take(40).collect());
        let (from, to) = text.split_once("..").ok_or_else(wrong)?;
        let time = |text: &str| text.trim().parse::<Time>().map_err(|_| wrong());
        let from = if from.trim().is_empty() { Time::ZERO } else { time(from)? };
        let to = if to.trim().is_empty() { None } else { Some(time(to)?) };
        if to.is_some_and(|to| to < from) {
            return Err(wrong());
        }
        Ok(TimeRange { from, to })
    }
}
