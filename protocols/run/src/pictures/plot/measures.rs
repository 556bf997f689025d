//! Samples the lab's metrics at regular points of a run.
//!
//! A metric is a function of a whole trace. The run is therefore simulated a second time, up to the playback's
//! frontier, and the growing trace is measured at each point.

use super::time_series::TimeSeries;
use crate::run::{DEFAULT_MAX_EVENTS, Run, enabled_commands};
use sim::command::TimedCommand;
use sim::lab::{Simulation, StopReason};
use sim::time::{RunPosition, Time};
use sim::trace::{Trace, TraceRecorder};

/// The number of evenly spaced times in a run at which the lab's metrics are computed for plotting.
const METRIC_SAMPLES_PER_RUN: u64 = 150;
/// The cost of computing the metrics over 1,000 trace records, as the number of events that could be simulated in the same time.
/// Each sample's cost counts towards the `max_events` limit of [`MeasureSampler::advance_sampling`].
const EVENT_EQUIVALENTS_PER_1000_RECORDS: u64 = 10;

pub(super) struct MeasureSampler {
    simulation: Box<dyn Simulation>,
    trace: Trace,
    commands: Vec<TimedCommand>,
    series: Vec<TimeSeries>,
    /// The number of the next sample to take, from 1 to [`METRIC_SAMPLES_PER_RUN`]. Sample `n` is taken at `n / METRIC_SAMPLES_PER_RUN` of the
    /// run's length.
    next_sample_number: u64,
    has_simulation_stopped: bool,
}

impl MeasureSampler {
    pub fn new(run: &Run) -> Self {
        Self {
            simulation: run.lab().start(run.simulator_setup()),
            trace: Trace::default(),
            commands: enabled_commands(&run.commands),
            series: run.lab().measures().iter().map(|_| TimeSeries::new_linearly_interpolated()).collect(),
            next_sample_number: 1,
            has_simulation_stopped: false,
        }
    }

    /// Simulates about `max_events` more events of `run`, and computes the lab's metrics at each sample time that it reaches. It
    /// takes no samples beyond `simulated_until`, and returns true if another call is needed to get there. Between calls, `run`
    /// may change only in commands that the sampler has not reached yet.
    pub fn advance_sampling(&mut self, run: &Run, simulated_until: RunPosition, max_events: u64) -> bool {
        let commands = enabled_commands(&run.commands);
        if commands != self.commands {
            self.simulation.set_commands(commands.clone().into());
            self.commands = commands;
        }
        let mut left = max_events;
        loop {
            let at = Time(
                (u128::from(run.end.0) * u128::from(self.next_sample_number)
                    / u128::from(METRIC_SAMPLES_PER_RUN)) as u64,
            );
            if self.has_simulation_stopped
                || self.next_sample_number > METRIC_SAMPLES_PER_RUN
                || RunPosition::end_of(at) > simulated_until.max(RunPosition::end_of(simulated_until.at))
            {
                return false;
            }
            if left == 0 {
                return true;
            }
            let before = self.simulation.events().0;
            let events_left = DEFAULT_MAX_EVENTS.saturating_sub(before);
            let stop = self.simulation.advance(
                RunPosition::end_of(at),
                left.min(events_left),
                &mut TraceRecorder::for_trace(&mut self.trace),
            );
            left = left.saturating_sub((self.simulation.events().0 - before).max(1));
            match stop {
                StopReason::EventLimitReached if events_left > 0 => continue,
                StopReason::EventLimitReached | StopReason::Stuck(_) => self.has_simulation_stopped = true,
                StopReason::ReachedTargetTime | StopReason::NoMoreEvents => {
                    for (series, value) in self.series.iter_mut().zip(run.lab().measure(&self.trace, at)) {
                        // A ratio is infinite until the first request succeeds, which no axis can show.
                        series.push(at.seconds(), if value.is_finite() { value } else { f64::NAN });
                    }
                    self.next_sample_number += 1;
                    let records = self.trace.facts.len() + self.trace.timeline.operations.len();
                    left = left.saturating_sub(records as u64 * EVENT_EQUIVALENTS_PER_1000_RECORDS / 1_000);
                }
            }
        }
    }

    pub fn series(&self, measure_index: usize) -> Option<&TimeSeries> {
        self.series.get(measure_index)
    }
}
