//! Keyframes: periodic snapshots of a simulation, so that any moment is only a short replay away.
//!
//! The interval is the number of events that replay in about 4 ms. This crate has no clock, so the caller may supply
//! that number. Slow handlers count as several events, and large snapshots are spaced further apart. When the keyframes
//! exceed their memory budget, every second one is dropped and the interval doubles.

use sim::lab::Simulation;
use sim::time::RunPosition;

/// The default number of events between keyframes: about 4 ms of replay at half a million events per second, which a
/// busy Raft cluster reaches in a browser. A snapshot costs about as much as ten events.
pub const EVENTS_PER_KEYFRAME: u64 = 2_000;
/// The default memory limit for keyframes, in bytes.
pub const DEFAULT_MEMORY_BUDGET_BYTES: u64 = 192 << 20;
/// The snapshot size, in bytes, that takes as long to copy as one event takes to simulate. A snapshot of `n` times this size is
/// followed by at least `n` events before the next, so that copying does not dominate.
const SNAPSHOT_BYTES_COSTING_ONE_EVENT: u64 = 2_048;

/// A snapshot of the simulation.
struct Keyframe {
    /// The position in the run at which the snapshot was taken. It is `None` for the initial state, in which not even the
    /// commands at time zero have run. If a later edit schedules a command at exactly this position, the snapshot does not
    /// include it.
    taken_at: Option<RunPosition>,
    event_count: u64,
    size_bytes: u64,
    simulation: Box<dyn Simulation>,
}

/// Snapshots of one run's simulation (keyframes), oldest first. Seeking replays from the nearest one instead of from the start.
pub(super) struct Keyframes {
    frames: Vec<Keyframe>,
    events_per_keyframe: u64,
    budget_bytes: u64,
    size_bytes: u64,
    /// What the events since the last keyframe cost on top of their number.
    extra_cost: u64,
}

impl Keyframes {
    /// Creates the list with a single keyframe. `start` must never have been advanced.
    pub fn new(start: Box<dyn Simulation>) -> Self {
        let size_bytes = start.weight();
        let first = Keyframe { taken_at: None, event_count: 0, size_bytes, simulation: start };
        Self {
            frames: vec![first],
            events_per_keyframe: EVENTS_PER_KEYFRAME,
            budget_bytes: DEFAULT_MEMORY_BUDGET_BYTES,
            size_bytes,
            extra_cost: 0,
        }
    }

    /// Replaces all snapshots with the initial state `start`. The number of events between snapshots and the memory limit stay
    /// the same.
    pub fn discard_all_and_start_from(&mut self, start: Box<dyn Simulation>) {
        *self = Self {
            events_per_keyframe: self.events_per_keyframe,
            budget_bytes: self.budget_bytes,
            ..Self::new(start)
        };
    }

    pub fn set_events_per_keyframe(&mut self, events: u64) {
        self.events_per_keyframe = events.max(1);
    }

    pub fn set_memory_budget(&mut self, bytes: u64) {
        self.budget_bytes = bytes;
        self.evict_to_fit_budget();
    }

    /// The approximate memory use, in bytes.
    pub fn size_bytes(&self) -> u64 {
        self.size_bytes
    }

    pub fn len(&self) -> usize {
        self.frames.len()
    }

    fn last(&self) -> &Keyframe {
        // The first keyframe is never removed.
        &self.frames[self.frames.len() - 1]
    }

    /// Returns how many more events may be simulated before the next keyframe is due, when `events` events have been simulated so
    /// far. The result is at least 1.
    pub fn events_until_next_keyframe(&self, events: u64) -> u64 {
        let interval = self.events_per_keyframe.saturating_sub(self.extra_cost);
        let distance = interval.max(self.last().size_bytes / SNAPSHOT_BYTES_COSTING_ONE_EVENT);
        (self.last().event_count + distance).saturating_sub(events).max(1)
    }

    /// Counts the slow handlers of the latest advance of `simulation` towards the next keyframe.
    pub fn count_extra_cost(&mut self, simulation: &dyn Simulation) {
        self.extra_cost = self.extra_cost.saturating_add(simulation.extra_cost());
    }

    /// Saves a snapshot of `simulation`, which is at position `moment`, if enough events have passed since the last one (see
    /// [`Self::events_until_next_keyframe`]). Other snapshots may be evicted to stay within the memory limit.
    pub fn save_if_due(&mut self, simulation: &dyn Simulation, moment: RunPosition) {
        let event_count = simulation.events().0;
        if event_count <= self.last().event_count || self.events_until_next_keyframe(event_count) > 1 {
            return;
        }
        let size_bytes = simulation.weight();
        self.size_bytes += size_bytes;
        self.extra_cost = 0;
        self.frames.push(Keyframe {
            taken_at: Some(moment),
            event_count,
            size_bytes,
            simulation: simulation.fork(),
        });
        self.evict_to_fit_budget();
    }

    fn evict_to_fit_budget(&mut self) {
        while self.size_bytes > self.budget_bytes && self.frames.len() > 2 {
            let last = self.frames.len() - 1;
            let mut at = 0;
            self.frames.retain(|_| {
                at += 1;
                at == 1 || at - 1 == last || at % 2 == 1
            });
            self.size_bytes = self.frames.iter().map(|frame| frame.size_bytes).sum();
            self.events_per_keyframe = self.events_per_keyframe.saturating_mul(2);
        }
    }

    /// Returns the event count and state of the latest keyframe at or before `moment`.
    pub fn latest_at_or_before(&self, moment: RunPosition) -> (u64, &dyn Simulation) {
        let count = self.frames.partition_point(|frame| frame.taken_at.is_none_or(|bound| bound <= moment));
        let frame = &self.frames[count.saturating_sub(1)];
        (frame.event_count, frame.simulation.as_ref())
    }

    /// Returns the state of the latest keyframe that includes at most `events` events.
    pub fn latest_within(&self, events: u64) -> &dyn Simulation {
        let count = self.frames.partition_point(|frame| frame.event_count <= events);
        self.frames[count.saturating_sub(1)].simulation.as_ref()
    }

    /// Returns the moment of the latest keyframe (`None` for the initial state) and a copy of its state.
    pub fn clone_latest_keyframe(&self) -> (Option<RunPosition>, Box<dyn Simulation>) {
        (self.last().taken_at, self.last().simulation.fork())
    }

    /// Drops the keyframes taken at or after `moment`.
    pub fn retain_before(&mut self, moment: RunPosition) {
        self.truncate(self.frames.partition_point(|frame| frame.taken_at.is_none_or(|bound| bound < moment)));
    }

    /// Keeps only the snapshots that were taken at or before `moment` and that include at most `events` events.
    pub fn retain_up_to(&mut self, moment: RunPosition, events: u64) {
        let within = |frame: &Keyframe| {
            frame.event_count <= events && frame.taken_at.is_none_or(|bound| bound <= moment)
        };
        self.truncate(self.frames.partition_point(within));
    }

    fn truncate(&mut self, count: usize) {
        self.frames.truncate(count.max(1));
        self.size_bytes = self.frames.iter().map(|frame| frame.size_bytes).sum();
    }
}
