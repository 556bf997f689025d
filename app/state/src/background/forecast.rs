//! Replays a run from many points with different random choices to find its point of no return. See [`run::explain::failure_forecast::FailureForecaster`].

use run::explain::failure_forecast::{FailureForecaster, ForecastSamplingPlan};

#[cfg(not(target_arch = "wasm32"))]
use workers::ForecastWorkerPool;

/// Estimates, in the background, when a run's failure became inevitable, by replaying the run from many points with different
/// random choices. Dropping it cancels the replays.
pub struct BackgroundFailureForecast {
    forecaster: FailureForecaster,
    is_stopped: bool,
    #[cfg(not(target_arch = "wasm32"))]
    workers: Option<ForecastWorkerPool>,
    #[cfg(target_arch = "wasm32")]
    time_slicer: super::spare::TimeSlicer,
}

impl BackgroundFailureForecast {
    pub fn new(plan: ForecastSamplingPlan) -> Self {
        Self {
            is_stopped: plan.is_empty(),
            #[cfg(not(target_arch = "wasm32"))]
            workers: (!plan.is_empty()).then(|| ForecastWorkerPool::start(&plan)),
            #[cfg(target_arch = "wasm32")]
            time_slicer: super::spare::TimeSlicer::default(),
            forecaster: FailureForecaster::new(plan),
        }
    }

    /// Returns the forecaster, which holds the failure probabilities estimated from the replays finished so far.
    pub fn forecaster(&self) -> &FailureForecaster {
        &self.forecaster
    }

    pub fn is_running(&self) -> bool {
        !self.is_stopped && !self.forecaster.is_done()
    }

    /// Advances the replays without blocking for long, and returns whether work remains. On the desktop it only collects the
    /// worker threads' results, and ignores `events_per_slice`. In a browser it simulates batches of about `events_per_slice`
    /// events until its share of the UI frame is used up.
    pub fn advance(&mut self, events_per_slice: u64) -> bool {
        if !self.is_running() {
            return false;
        }
        #[cfg(not(target_arch = "wasm32"))]
        {
            // The workers already use every core, so this thread is left to the UI.
            let _ = events_per_slice;
            if let Some(workers) = &self.workers {
                workers.drain_results_into(&mut self.forecaster);
            }
            if self.forecaster.is_done() {
                self.workers = None;
            }
        }
        #[cfg(target_arch = "wasm32")]
        self.time_slicer.run_slice(|| self.forecaster.advance_and_check_done(events_per_slice));
        self.is_running()
    }

    /// Stops the replays and keeps the results so far.
    pub fn stop(&mut self) {
        self.is_stopped = true;
        #[cfg(not(target_arch = "wasm32"))]
        {
            self.workers = None;
        }
    }
}

#[cfg(not(target_arch = "wasm32"))]
mod workers {
    use std::panic::{AssertUnwindSafe, catch_unwind};
    use std::sync::mpsc::Receiver;

    use run::explain::failure_forecast::{FailureForecaster, ForecastSamplingPlan};

    use crate::background::spawn_tasks;

    /// Worker threads, one per core, that replay a failing run from several points with new random seeds. The threads take the
    /// points in turn, so the failure probability estimates for all the points improve together.
    pub(super) struct ForecastWorkerPool {
        replay_outcome_receiver: Receiver<(u64, Option<bool>)>,
    }

    impl ForecastWorkerPool {
        pub fn start(plan: &ForecastSamplingPlan) -> Self {
            let plan = plan.clone();
            let replay_outcome_receiver = spawn_tasks(plan.continuation_count(), None, move |number| {
                // A panic is a bug in Potholes and says nothing about the run, so the replay counts as undecided.
                let is_violated = catch_unwind(AssertUnwindSafe(|| plan.simulate_continuation(number)));
                (number, is_violated.unwrap_or(None))
            });
            Self { replay_outcome_receiver }
        }

        pub fn drain_results_into(&self, forecast: &mut FailureForecaster) {
            for (number, is_violated) in self.replay_outcome_receiver.try_iter() {
                forecast.record_result(number, is_violated);
            }
        }
    }
}
