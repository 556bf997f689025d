//! What queries read, and how long ones are scheduled.

use crate::{Playback, Run};
use sim::{EventId, Simulation, Trace};

/// A run that has been simulated, with checkpoints from which any part of it can be replayed.
pub trait Recording {
    fn run(&self) -> &Run;
    fn trace(&self) -> &Trace;
    /// The latest checkpoint that has not yet simulated `event`.
    fn checkpoint_before(&self, event: EventId) -> &dyn Simulation;
}

impl Recording for Playback {
    fn run(&self) -> &Run {
        self.run()
    }

    fn trace(&self) -> &Trace {
        self.trace()
    }

    fn checkpoint_before(&self, event: EventId) -> &dyn Simulation {
        self.latest_simulation_before(event)
    }
}

/// A question whose answer may take a replay of the whole run. It must be discarded when the run is edited. If more of the
/// run is simulated after a scan of it is complete, the scan can be advanced again.
pub trait Query: Send {
    type Answer;

    /// Works for about as long as `max_events` events take to simulate. Returns whether the answer is complete.
    fn advance(&mut self, recording: &dyn Recording, max_events: u64) -> bool;
    /// What has been found so far.
    fn answer(&self) -> &Self::Answer;
    /// The share of the work that is done, from 0 to 1.
    fn progress(&self) -> f32;

    /// Does all the remaining work.
    fn finish(&mut self, recording: &dyn Recording) -> &Self::Answer {
        while !self.advance(recording, 100_000) {}
        self.answer()
    }
}
