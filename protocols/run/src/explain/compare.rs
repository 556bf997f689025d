//! Finds the first difference between two runs.
//!
//! Two branches share a prefix of identical events. [`RunComparison`] simulates the second branch incrementally alongside the
//! one shown, and stops where they diverge.

use std::ops::Range;

use crate::explain::explanation::TraceExplainer;
use crate::run::Run;
use sim::ids::{ActorId, EventId};
use sim::lab::{Simulation, StopReason};
use sim::time::{RunPosition, Time};
use sim::trace::{EventKind, EventRecord, Trace, TraceRecorder};

/// The point at which two runs diverge.
#[derive(Clone, Debug, PartialEq)]
pub struct TraceDivergence {
    /// The time of the differing event in whichever run has it earlier.
    pub at: Time,
    /// The ID of the first event that differs.
    pub event: EventId,
    /// A description of the event in the first run, or `None` if that run has ended.
    pub here: Option<String>,
    /// A description of the event in the second run, or `None` if that run has ended.
    pub there: Option<String>,
}

/// An event's time, actor and kind, without the IDs that are specific to one trace. Events from two runs can be compared in this
/// form.
#[derive(PartialEq)]
struct ComparableEvent<'a> {
    at: Time,
    actor: Option<ActorId>,
    /// A number that identifies the kind of event. For a timer event, it also encodes which timer fired.
    event_kind_code: u64,
    /// The sender, recipient and type of a message.
    message_header: Option<(ActorId, ActorId, &'static str)>,
    /// The command's text if the event runs a simulator command, and otherwise empty.
    command_text: &'a str,
}

fn comparable_event(trace: &Trace, record: EventRecord) -> ComparableEvent<'_> {
    let arrow = |id| {
        let arrow = trace.timeline.arrow(id)?;
        let event_kind_code = trace.timeline.kinds.get(usize::from(arrow.kind)).copied().unwrap_or_default();
        Some((arrow.from, arrow.to, event_kind_code))
    };
    let (event_kind_code, message_header, command_text) = match record.kind {
        EventKind::ActorStarted => (0, None, ""),
        EventKind::Deliver(id) => (1, arrow(id), ""),
        EventKind::Timer(packed) => (packed.wrapping_mul(16).wrapping_add(2), None, ""),
        EventKind::DiskSynced => (3, None, ""),
        EventKind::DiskFailed => (4, None, ""),
        EventKind::Command(mark) => {
            let text = trace.timeline.marks.get(mark as usize).map_or("", |mark| &*mark.text);
            (5, None, text)
        }
        EventKind::LabCommand => (6, None, ""),
        EventKind::FaultEnded => (7, None, ""),
        EventKind::Lost(id) => (8, arrow(id), ""),
    };
    ComparableEvent { at: record.at, actor: record.actor, event_kind_code, message_header, command_text }
}

/// Returns the first difference at or after event `from`, or `None` if the traces agree as far as both have been
/// computed.
pub fn first_divergence(shown_trace: &Trace, other_trace: &Trace, from: EventId) -> Option<TraceDivergence> {
    let start = usize::try_from(from.0).ok()?;
    let both = shown_trace.events.len().min(other_trace.events.len());
    let pairs = (start..both).zip(
        shown_trace.events.range(start.min(both)..both).zip(other_trace.events.range(start.min(both)..both)),
    );
    let mut pairs = pairs.into_iter();
    let found =
        pairs.find(|(_, (a, b))| comparable_event(shown_trace, *a) != comparable_event(other_trace, *b));
    let same = EventId(found.map_or(both, |(index, _)| index) as u64);
    if let Some(difference) = first_different_fact(shown_trace, other_trace, from..same) {
        return Some(difference);
    }
    let (index, (a, b)) = found?;
    let event = EventId(index as u64);
    let told = |trace: &Trace, record| Some(TraceExplainer::new(trace).describe_event(event, record));
    Some(TraceDivergence {
        at: a.at.min(b.at),
        event,
        here: told(shown_trace, a),
        there: told(other_trace, b),
    })
}

/// Returns the first difference between the facts that the two traces report during `events`, or `None` if there is none. A fact
/// is something that an actor reports about itself, such as becoming leader.
///
/// Two runs can have exactly the same events and still differ: a store that refuses a write replies at the same time as one
/// that accepts it.
pub fn first_different_fact(
    shown_trace: &Trace,
    other_trace: &Trace,
    events: Range<EventId>,
) -> Option<TraceDivergence> {
    let [mut ours, mut theirs] = [shown_trace, other_trace].map(|trace| {
        let first = trace.facts.first_fact_index_from_event(events.start);
        trace.facts.range(first..trace.facts.first_fact_index_from_event(events.end).max(first))
    });
    loop {
        let pair = [ours.next(), theirs.next()];
        if let [Some(a), Some(b)] = &pair
            && (a.event, a.name) == (b.event, b.name)
            && a.values[..] == b.values[..]
        {
            continue;
        }
        let (event, at) = pair.iter().flatten().map(|fact| (fact.event, fact.at)).min()?;
        let [here, there] = pair.map(|fact| {
            let fact = fact.filter(|fact| fact.event == event);
            Some(fact.map_or_else(|| "this does not happen".to_owned(), |fact| fact.sentence.to_string()))
        });
        return Some(TraceDivergence { at, event, here, there });
    }
}

/// A second run, simulated alongside the one shown until the two diverge.
pub struct RunComparison {
    run: Run,
    simulation: Box<dyn Simulation>,
    trace: Trace,
    compared_up_to_event: EventId,
    has_ended: bool,
    divergence: Option<TraceDivergence>,
}

impl RunComparison {
    /// Prepares to simulate `run` from its start.
    pub fn new(run: &Run) -> Self {
        let simulation = run.lab().start(run.simulator_setup());
        Self {
            run: run.clone(),
            simulation,
            trace: Trace::default(),
            compared_up_to_event: EventId(0),
            has_ended: false,
            divergence: None,
        }
    }

    /// The run being compared with the one shown.
    pub fn run(&self) -> &Run {
        &self.run
    }

    /// The first difference, once it has been found.
    pub fn divergence(&self) -> Option<&TraceDivergence> {
        self.divergence.as_ref()
    }

    /// Simulates at most about `max_events` events and compares them with the trace `shown_trace`. Returns true if a difference
    /// was found or the runs agree as far as `shown_trace` goes.
    pub fn advance_comparison(&mut self, shown_trace: &Trace, max_events: u64) -> bool {
        if self.divergence.is_some() {
            return true;
        }
        let wanted = shown_trace.events.len() as u64;
        let mine = self.trace.events.len() as u64;
        if !self.has_ended && mine < wanted {
            let slice = max_events.min(wanted - mine);
            let stop = self.simulation.advance(
                RunPosition::end_of(self.run.end),
                slice,
                &mut TraceRecorder::for_trace(&mut self.trace),
            );
            self.has_ended = !matches!(stop, StopReason::EventLimitReached);
        }
        self.divergence = first_divergence(shown_trace, &self.trace, self.compared_up_to_event);
        self.compared_up_to_event = EventId((self.trace.events.len() as u64).min(wanted));
        let over = self.has_ended && (self.trace.events.len() as u64) < wanted;
        if self.divergence.is_none() && over {
            // This run has ended, but the run shown continues.
            let event = EventId(self.trace.events.len() as u64);
            let record = shown_trace.event(event);
            let told = record.map(|record| TraceExplainer::new(shown_trace).describe_event(event, record));
            self.divergence =
                record.map(|record| TraceDivergence { at: record.at, event, here: told, there: None });
        }
        self.divergence.is_some() || self.trace.events.len() as u64 >= wanted || self.has_ended
    }
}
