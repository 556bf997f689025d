//! Replays a recording from its checkpoints.
//!
//! A simulation advances in steps. Most steps are one event, but a command and the events that it triggers at once are one step, as
//! are a crash and the loss of the messages that were queued at that node.

use super::Recording;
use sim::lab::StopReason;
use sim::{EventId, RunPosition, Simulation, Time, TraceRecorder};

/// A copy of a recording's simulation, which can only move forwards.
pub(crate) struct Replay {
    pub simulation: Box<dyn Simulation>,
}

impl Replay {
    /// The position to advance to. The number of events decides where a replay stops.
    pub const END: RunPosition = RunPosition::end_of(Time::MAX);

    /// Starts at the latest checkpoint that has not yet simulated `event`.
    pub fn from_checkpoint(recording: &dyn Recording, event: EventId) -> Self {
        let mut simulation = recording.checkpoint_before(event).fork();
        // The checkpoint may be older than the run's latest commands.
        simulation.set_commands(recording.run().simulator_setup().commands);
        Self { simulation }
    }

    /// Replays the first `events` events, and the rest of the last step. It stops where the trace ends.
    pub fn after(recording: &dyn Recording, events: EventId) -> Self {
        let events = events.min(event_count(recording));
        let mut replay = Self::from_checkpoint(recording, events);
        replay.advance_to(events);
        replay
    }

    /// Replays up to the step that includes `event`.
    pub fn before(recording: &dyn Recording, event: EventId) -> Self {
        let replay = Self::after(recording, event);
        if replay.simulation.events() <= event {
            return replay;
        }
        // Only a replay shows where the step starts. No step spans two instants.
        let time = |event| recording.trace().event(EventId(event)).map(|record| record.at);
        let first = (0..event.0).rev().take_while(|other| time(*other) == time(event.0)).last();
        let mut probe = Self::after(recording, first.map_or(event, EventId));
        let mut start = probe.simulation.events();
        while probe.step() > 0 && probe.simulation.events() <= event {
            start = probe.simulation.events();
        }
        Self::after(recording, start)
    }

    /// Simulates one step. Returns its cost in typical events, which is 0 if the run has ended.
    pub fn step(&mut self) -> u64 {
        self.advance(1).0
    }

    /// Advances until `events` events have been simulated or the run has ended, and returns true, unless `budget` runs out first.
    /// The cost, in typical events, is deducted from `budget`.
    pub fn advance_towards(&mut self, events: EventId, budget: &mut u64) -> bool {
        while self.simulation.events() < events {
            if *budget == 0 {
                return false;
            }
            let (cost, stop) = self.advance((events.0 - self.simulation.events().0).min(*budget));
            *budget = budget.saturating_sub(cost);
            if stop != StopReason::EventLimitReached {
                break;
            }
        }
        true
    }

    /// Like [`Self::advance_towards`], without a budget.
    pub fn advance_to(&mut self, events: EventId) {
        self.advance_towards(events, &mut { u64::MAX });
    }

    fn advance(&mut self, max_events: u64) -> (u64, StopReason) {
        let before = self.simulation.events();
        let stop = self.simulation.advance(Self::END, max_events, &mut TraceRecorder::discarding());
        (self.cost_since(before), stop)
    }

    /// The cost of the latest advance, which began after `events` events.
    pub fn cost_since(&self, events: EventId) -> u64 {
        self.simulation.events().0 - events.0 + self.simulation.extra_cost()
    }
}

/// The number of events that have been recorded.
pub(super) fn event_count(recording: &dyn Recording) -> EventId {
    EventId(recording.trace().events.len() as u64)
}
