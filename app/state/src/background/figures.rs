//! Computes figures that need many runs, in the background.

use run::pictures::figure::{FigureComputation, FigurePlan};

#[cfg(not(target_arch = "wasm32"))]
use workers::FigureWorkerPool;

/// Computes the curves of a chart that needs many simulated runs, in the background, as described by a [`FigurePlan`]. Dropping
/// it cancels the work.
pub struct BackgroundFigureComputation {
    computation: FigureComputation,
    #[cfg(not(target_arch = "wasm32"))]
    workers: Option<FigureWorkerPool>,
    #[cfg(target_arch = "wasm32")]
    time_slicer: super::spare::TimeSlicer,
}

impl BackgroundFigureComputation {
    pub fn new(plan: FigurePlan) -> Self {
        Self {
            #[cfg(not(target_arch = "wasm32"))]
            workers: (plan.task_count() > 0).then(|| FigureWorkerPool::start(&plan)),
            #[cfg(target_arch = "wasm32")]
            time_slicer: super::spare::TimeSlicer::default(),
            computation: FigureComputation::new(plan),
        }
    }

    /// Returns the figure's computation, which holds the results received so far.
    pub fn computation(&self) -> &FigureComputation {
        &self.computation
    }

    /// Advances the computation without blocking for long, and returns whether there are new results. On the desktop it only
    /// collects the worker threads' results, and ignores `events_per_slice`. In a browser it simulates batches of about
    /// `events_per_slice` events until its share of the UI frame is used up.
    pub fn advance(&mut self, events_per_slice: u64) -> bool {
        let before = self.computation.finished_task_count();
        #[cfg(not(target_arch = "wasm32"))]
        {
            // The workers already use every core, so this thread is left to the UI.
            let _ = events_per_slice;
            if let Some(workers) = &self.workers {
                workers.drain_results_into(&mut self.computation);
            }
            if self.computation.is_done() {
                self.workers = None;
            }
        }
        #[cfg(target_arch = "wasm32")]
        self.time_slicer.run_slice(|| {
            self.computation.advance_and_check_done(events_per_slice);
            self.computation.is_done()
        });
        self.computation.finished_task_count() > before
    }

    /// Stops the workers and keeps the results so far.
    pub fn stop(&mut self) {
        #[cfg(not(target_arch = "wasm32"))]
        {
            self.workers = None;
        }
    }

    /// Blocks until the figure is complete. `should_continue` is called periodically and can return false to stop early.
    pub fn run_to_completion(&mut self, mut should_continue: impl FnMut(&FigureComputation) -> bool) {
        while !self.computation.is_done() && should_continue(&self.computation) {
            #[cfg(not(target_arch = "wasm32"))]
            if let Some(workers) = &self.workers {
                workers.wait_for_result(&mut self.computation);
            }
            self.advance(100_000);
        }
    }
}

#[cfg(not(target_arch = "wasm32"))]
mod workers {
    use std::panic::{AssertUnwindSafe, catch_unwind};
    use std::sync::mpsc::Receiver;
    use std::time::Duration;

    use run::pictures::figure::{FigureComputation, FigurePlan, FigureTaskResult};

    use crate::background::spawn_tasks;

    /// The longest that `wait_for_result` blocks, so that its caller can regularly check for cancellation.
    const WORKER_POLL_INTERVAL: Duration = Duration::from_millis(50);

    /// Runs the independent simulation tasks of one `FigurePlan` in parallel, on every core.
    pub(super) struct FigureWorkerPool {
        task_result_receiver: Receiver<(u64, FigureTaskResult)>,
    }

    impl FigureWorkerPool {
        pub fn start(plan: &FigurePlan) -> Self {
            let plan = plan.clone();
            let task_result_receiver = spawn_tasks(plan.task_count(), None, move |task| {
                // A panic is a bug in Potholes. The figure loses one run, but the app keeps running.
                let result = catch_unwind(AssertUnwindSafe(|| plan.start_task(task).run_to_completion()));
                (task, result.unwrap_or(FigureTaskResult::Value(f64::NAN)))
            });
            Self { task_result_receiver }
        }

        pub fn drain_results_into(&self, computation: &mut FigureComputation) {
            for (piece, result) in self.task_result_receiver.try_iter() {
                computation.record_task_result(piece, result);
            }
        }

        pub fn wait_for_result(&self, computation: &mut FigureComputation) {
            if let Ok((piece, result)) = self.task_result_receiver.recv_timeout(WORKER_POLL_INTERVAL) {
                computation.record_task_result(piece, result);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use run::Run;

    fn plan(seeds: u64) -> FigurePlan {
        let mut run = Run::new(catalog::LABS[0]);
        run.end = sim::Time::millis(1_000);
        FigurePlan::for_distribution_over_seeds(&run, "elections", seeds).unwrap()
    }

    #[test]
    fn parallel_and_sequential_results_match() {
        let mut figures = BackgroundFigureComputation::new(plan(40));
        figures.run_to_completion(|_| true);
        let mut alone = FigureComputation::new(plan(40));
        while !alone.advance_and_check_done(1_000) {}
        assert_eq!(figures.computation().curves(), alone.curves());
    }

    #[test]
    fn finish_stops_when_the_callback_returns_false() {
        let mut figures = BackgroundFigureComputation::new(plan(50_000));
        let mut polls = 0;
        figures.run_to_completion(|_| {
            polls += 1;
            polls < 5
        });
        let done = figures.computation().finished_task_count();
        assert!(done < 50_000, "{done}");
    }
}
