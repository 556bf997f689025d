//! Replays with a probe, to copy the node that handles an event or to find the events that hit a watchpoint.
//!
//! Each operation deducts its work from a budget of events. If that runs out it returns [`Poll::Pending`], and continues when it is
//! called again.

use super::replay::event_count;
use super::{Debuggee, Probe, Recording, Replay, Watchpoint};
use sim::{ActorId, EventId};
use std::collections::VecDeque;
use std::ops::Range;
use std::task::Poll;

/// A forward search looks for hits after this many events, which bounds the work that it does beyond the first. It also
/// lets a watchpoint's copies be used while they are still in the CPU's cache.
const EVENTS_PER_LOOK: u64 = 8;
/// Copying a checkpoint takes about as long as this many events.
const FORK_COST: u64 = 10;

/// Copies nodes just before they handle an event. Asking for events in order replays no event twice.
#[derive(Default)]
pub(super) struct Captor {
    replay: Option<Replay>,
}

impl Captor {
    /// The result is `None` if the event runs no Python.
    pub fn capture(
        &mut self,
        recording: &dyn Recording,
        event: EventId,
        budget: &mut u64,
    ) -> Poll<Option<Box<dyn Debuggee>>> {
        if !recording.trace().event(event).and_then(|record| record.actor).is_some_and(ActorId::is_node) {
            return Poll::Ready(None);
        }
        let useful = recording.checkpoint_before(event).events()..=event;
        self.replay.take_if(|replay| !useful.contains(&replay.simulation.events()));
        let replay = self.replay.get_or_insert_with(|| start_replay(recording, event, budget));
        replay.simulation.replace_probe(Some(Box::new(Probe::Capture { event, debuggee: None })));
        let is_done = replay.advance_towards(EventId(event.0 + 1), budget);
        let debuggee = captured(replay.simulation.replace_probe(None));
        if is_done { Poll::Ready(debuggee) } else { Poll::Pending }
    }
}

/// The node that a [`Probe::Capture`] has copied.
fn captured(probe: Option<Box<Probe>>) -> Option<Box<dyn Debuggee>> {
    match *probe? {
        Probe::Capture { debuggee, .. } => debuggee,
        Probe::Watch { .. } => None,
    }
}

fn start_replay(recording: &dyn Recording, event: EventId, budget: &mut u64) -> Replay {
    // Some of the budget stays, so that even the smallest slice makes progress.
    *budget = budget.saturating_sub(FORK_COST).max(1);
    Replay::from_checkpoint(recording, event)
}

/// Finds the events that hit a watchpoint, nearest first.
pub(super) struct Search {
    /// A [`Probe::Watch`]. It is absent only while a simulation holds it.
    probe: Option<Box<Probe>>,
    is_forward: bool,
    /// The events that have not been searched.
    remaining: Range<EventId>,
    /// The replay that is under way, and the event at which it began.
    replay: Option<(Replay, EventId)>,
    hits: VecDeque<EventId>,
}

impl Search {
    /// Searches the events from `first` on. It can continue after it has reached the end of the trace, if that grows.
    pub fn forwards(node: Option<ActorId>, watchpoint: Box<dyn Watchpoint>, first: EventId) -> Self {
        Self::new(node, watchpoint, first..EventId(u64::MAX), true)
    }

    /// Searches the events before `end`, one checkpoint at a time.
    pub fn backwards(node: ActorId, watchpoint: Box<dyn Watchpoint>, end: EventId) -> Self {
        Self::new(Some(node), watchpoint, EventId(0)..end, false)
    }

    fn new(
        node: Option<ActorId>,
        watchpoint: Box<dyn Watchpoint>,
        events: Range<EventId>,
        is_forward: bool,
    ) -> Self {
        let probe = Some(Box::new(Probe::Watch { node, events: events.clone(), watchpoint }));
        Self { probe, is_forward, remaining: events, replay: None, hits: VecDeque::new() }
    }

    pub fn watchpoint(&mut self) -> Option<&mut dyn Watchpoint> {
        match self.probe.as_deref_mut()? {
            Probe::Watch { watchpoint, .. } => Some(&mut **watchpoint),
            Probe::Capture { .. } => None,
        }
    }

    /// The event at which the search has arrived.
    pub fn position(&self) -> EventId {
        let unsearched = if self.is_forward { self.remaining.start } else { self.remaining.end };
        self.hits.front().copied().unwrap_or(unsearched)
    }

    /// The nearest hit that has not been [passed](Self::pass_hit), or `None` if there is none.
    pub fn next_hit(&mut self, recording: &dyn Recording, budget: &mut u64) -> Poll<Option<EventId>> {
        while self.hits.is_empty() {
            let Range { start, end } = self.remaining;
            let end = end.min(event_count(recording));
            if start >= end {
                return Poll::Ready(None);
            }
            if *budget == 0 {
                return Poll::Pending;
            }
            if self.is_forward {
                self.replay_watching(recording, start, end.min(EventId(start.0 + EVENTS_PER_LOOK)), budget);
                let reached = self.replay.as_ref().map_or(end, |(replay, _)| replay.simulation.events());
                // A replay that stops with some of its budget left has come to the end of the run.
                self.remaining.start = if reached <= start && *budget > 0 { end } else { reached.max(start) };
                self.hits = self.take_hits().into();
            } else if self.replay_watching(recording, EventId(end.0 - 1), end, budget) {
                self.remaining.end = self.replay.take().map_or(start, |(_, first)| first);
                self.hits = self.take_hits().into_iter().rev().collect();
            }
        }
        Poll::Ready(self.hits.front().copied())
    }

    pub fn pass_hit(&mut self) {
        self.hits.pop_front();
    }

    fn take_hits(&mut self) -> Vec<EventId> {
        self.watchpoint().map(Watchpoint::take_hits).unwrap_or_default()
    }

    /// Continues the replay, or starts one that includes the event `first`. Returns whether it has reached `end`.
    fn replay_watching(
        &mut self,
        recording: &dyn Recording,
        first: EventId,
        end: EventId,
        budget: &mut u64,
    ) -> bool {
        let (replay, _) = self.replay.get_or_insert_with(|| {
            let replay = start_replay(recording, first, budget);
            let first = replay.simulation.events();
            (replay, first)
        });
        if let Some(Probe::Watch { events, .. }) = self.probe.as_deref_mut() {
            events.clone_from(&self.remaining);
        }
        replay.simulation.replace_probe(self.probe.take());
        let is_done = replay.advance_towards(end, budget);
        self.probe = replay.simulation.replace_probe(None);
        is_done
    }
}
