//! Alternatives to the current run: a comparison with another branch, and the futures (replays with new random seeds) that locate
//! a violation's point of no return.

use run::Playback;
use run::explain::compare::{RunComparison, TraceDivergence};
use run::explain::failure_forecast::ForecastSamplingPlan;
use sim::{RunPosition, Time};

use crate::State;
use crate::background;

/// The approximate number of events that each analysis may simulate per frame. The analyses are the branch comparison, the search
/// for a violation's causes and, in the web app, the failure forecast.
const SIM_EVENTS_PER_FRAME: u64 = 6_000;

/// A comparison of another branch with the current one.
struct BranchComparison {
    branch_name: String,
    run_comparison: RunComparison,
    /// The value of `Playback::trace_version` when the comparison started. If the version changes, the trace has been rewritten
    /// and the comparison restarts.
    compared_trace_version: u64,
}

/// The state of two analyses that simulate alternatives to the open run. The failure forecast replays it with other random
/// choices to find when a violation became likely. The branch comparison finds where another branch of the run first diverges
/// from the current one.
#[derive(Default)]
pub struct AlternativeRunsState {
    failure_forecast: Option<background::BackgroundFailureForecast>,
    branch_comparison: Option<BranchComparison>,
    pub(super) fix_check: Option<super::fix_check::FixCheck>,
}

impl AlternativeRunsState {
    /// Starts comparing the branch at `branch_index` with the current branch. Ends the comparison if the index is `None`, out of
    /// range or that of the current branch.
    fn compare_with_branch(&mut self, playback: &Playback, branch_index: Option<usize>) {
        let chosen =
            branch_index.and_then(|at| playback.branches().get(at).map(|branch_index| (at, branch_index)));
        self.branch_comparison =
            chosen.filter(|(at, _)| *at != playback.current_branch_index()).map(|(_, branch_index)| {
                BranchComparison {
                    branch_name: branch_index.name.clone(),
                    run_comparison: RunComparison::new(&branch_index.run),
                    compared_trace_version: playback.trace_version(),
                }
            });
    }

    /// Does one frame's work on the failure forecast and the branch comparison. Returns whether more work remains.
    fn poll_pending_analyses(&mut self, playback: &Playback) -> bool {
        let replaying =
            self.failure_forecast.as_mut().is_some_and(|futures| futures.advance(SIM_EVENTS_PER_FRAME));
        let Some(comparison) = &mut self.branch_comparison else { return replaying };
        if comparison.compared_trace_version != playback.trace_version() {
            comparison.run_comparison = RunComparison::new(&comparison.run_comparison.run().clone());
            comparison.compared_trace_version = playback.trace_version();
        }
        let comparing = !comparison.run_comparison.advance_comparison(playback.trace(), SIM_EVENTS_PER_FRAME);
        replaying || comparing
    }
}

impl State {
    pub(crate) fn apply_alternatives_action(&mut self, action: actions::WhatIfAnalysisAction) {
        match action {
            actions::WhatIfAnalysisAction::Begin(futures) => {
                match ForecastSamplingPlan::new(&self.playback, futures) {
                    _ if self.is_prediction_pending() => {
                        self.toasts.show_message(crate::MAKE_PREDICTION_FIRST_MESSAGE)
                    }
                    Some(plan) => {
                        self.pause_playback();
                        self.alternative_runs.failure_forecast =
                            Some(background::BackgroundFailureForecast::new(plan));
                    }
                    None => {
                        self.toasts.show_message("No guarantee has been violated at this point in the run")
                    }
                }
            }
            actions::WhatIfAnalysisAction::StopFailureForecast => {
                if let Some(futures) = &mut self.alternative_runs.failure_forecast {
                    futures.stop();
                }
            }
            actions::WhatIfAnalysisAction::Close => self.alternative_runs.failure_forecast = None,
            actions::WhatIfAnalysisAction::Open { step, breaks } => {
                self.open_sampled_future_as_branch(step, breaks)
            }
            actions::WhatIfAnalysisAction::ReturnToOriginalRun => self.return_to_original_run(),
            actions::WhatIfAnalysisAction::Compare(branch) => {
                self.alternative_runs.compare_with_branch(&self.playback, branch)
            }
        }
    }

    fn open_sampled_future_as_branch(&mut self, fork_point_index: usize, should_violate: bool) {
        let Some(futures) = &self.alternative_runs.failure_forecast else { return };
        let (plan, points) = (futures.forecaster().plan(), futures.forecaster().estimates());
        let found = points
            .get(fork_point_index)
            .and_then(|point| if should_violate { point.breaks } else { point.escapes });
        let future = found.and_then(|which| plan.build_continuation_run(fork_point_index, which));
        let (Some(mut run), Some(at)) =
            (future, plan.fork_points().get(fork_point_index).map(|fork_point| fork_point.at))
        else {
            let message = if should_violate {
                "None of the replays from this point violates the guarantee"
            } else {
                "None of the replays from this point avoids the violation"
            };
            return self.toasts.show_message(message.to_owned());
        };
        if run.chaos == sim::command::chaos::ChaosLevel::None {
            run.end = self.playback.run().end.max(run.end);
        }
        let name =
            format!("{} (from {})", if should_violate { "violated again" } else { "no violation" }, at.at);
        self.pause_playback();
        self.playback.switch_run_keeping_old_branch(run, at);
        let branch = self.playback.current_branch_index();
        self.playback.rename_branch(branch, &name);
        self.rearm_alerts_after_run_edit();
        self.toasts.show_message(
            "This branch has the same faults but a new random seed from here on. Press Play to watch it",
        );
    }

    fn return_to_original_run(&mut self) {
        let Some(futures) = &self.alternative_runs.failure_forecast else { return };
        let plan = futures.forecaster().plan();
        let mut run = plan.base_run().clone();
        if run.chaos == sim::command::chaos::ChaosLevel::None {
            run.end = self.playback.run().end.max(run.end);
        }
        let at = RunPosition::end_of(plan.base_run_violation_time());
        // If the original run still exists as a branch, switch to it.
        let same = |branch: &run::TimelineBranch| {
            branch.run.simulator_setup().commands == run.simulator_setup().commands
                && branch.run.seed == run.seed
        };
        let known = self.playback.branches().iter().position(same);
        self.pause_playback();
        match known {
            Some(branch) if branch != self.playback.current_branch_index() => {
                self.playback.switch_to_branch(branch);
                self.playback.seek(at);
            }
            Some(_) => self.playback.seek(at),
            None => self.playback.switch_run_keeping_old_branch(run, at),
        }
        self.rearm_alerts_after_run_edit();
    }

    /// Does one frame's work on the failure forecast, the branch comparison and the story of a failure with its fix.
    /// Returns whether more work remains.
    pub(crate) fn poll_alternative_runs(&mut self) -> bool {
        let is_idle = !self.pace.is_playing()
            && self.seek_progress.is_none()
            && !self.is_welcome_screen()
            && !self.is_prediction_pending();
        let deciding =
            is_idle && (self.continue_story() || self.continue_fix_check()) || self.continue_hints();
        self.alternative_runs.poll_pending_analyses(&self.playback) || deciding
    }

    /// The failure forecast, if one has been started. It replays the run from several points with new random seeds, to find where
    /// a violation became likely.
    pub fn failure_forecast(&self) -> Option<&background::BackgroundFailureForecast> {
        self.alternative_runs.failure_forecast.as_ref()
    }

    /// Whether a [`Self::failure_forecast`] exists and is still valid for the open run. It is valid while the run's seed,
    /// settings, commands and level of random fault injection are unchanged.
    pub fn forecast_matches_current_run(&self) -> bool {
        self.failure_forecast().is_some_and(|futures| {
            let (base, run) = (futures.forecaster().plan().base_run(), self.playback.run());
            base.seed == run.seed
                && base.parameters == run.parameters
                && base.chaos == run.chaos
                && base.simulator_setup().commands == run.simulator_setup().commands
        })
    }

    /// The name of the compared branch, and its first difference from the current branch once that is known.
    pub fn branch_comparison_status(&self) -> Option<(&str, Option<&TraceDivergence>)> {
        let comparison = self.alternative_runs.branch_comparison.as_ref()?;
        Some((comparison.branch_name.as_str(), comparison.run_comparison.divergence()))
    }

    /// Returns the time and label of each marker that the analyses put on the timeline. Markers show the steps of the run's
    /// summary, the divergence from a compared branch, and the "point of no return", where the estimated probability of failure
    /// rises most. Empty while the learner has a prediction question to answer.
    pub fn analysis_timeline_markers(&self) -> Vec<(Time, String)> {
        if self.is_prediction_pending() {
            return Vec::new();
        }
        let parts = self.branch_comparison_status().and_then(|(name, difference)| {
            Some((
                difference?.at,
                format!("diverges from “{}”", actions::text_format::truncate_with_ellipsis(name, 24)),
            ))
        });
        let analysis = self
            .failure_forecast()
            .filter(|_| self.forecast_matches_current_run())
            .map(background::BackgroundFailureForecast::forecaster);
        let jump = analysis.and_then(|analysis| {
            let jump = analysis.largest_probability_jump()?;
            Some((analysis.plan().fork_points().get(jump.step)?.at.at, "point of no return".to_owned()))
        });
        self.summary_step_markers().chain(parts).chain(jump).collect()
    }
}
