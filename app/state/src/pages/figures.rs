//! The state of the figures page: the selected figure, the custom figure's form, and the computed results.
//!
//! Results are cached until the app closes, so returning to a figure shows it at once. Nothing here is part of a run.

use actions::{CustomFigureForm, FigureChoice};
use run::Run;
use run::pictures::figure::{FigurePlan, FigurePlanError, SimulatedCurve, suggested_sweep_values};
use sim::Lab;
use sim::figure::{Figure, FigureReproductionMethod, Statistic};

use crate::background;

/// The numbers of runs that the custom figure's form offers.
pub const CUSTOM_FIGURE_RUN_COUNT_OPTIONS: [u64; 4] = [20, 100, 500, 2_000];
/// The statistics plotted when a setting is varied: the median and the 99th percentile.
pub const PLOTTED_STATISTICS: [Statistic; 2] = [Statistic::Percentile(5_000), Statistic::Percentile(9_900)];
/// The approximate number of events that the web app simulates per frame to compute a figure.
const SIM_EVENTS_PER_FRAME: u64 = 6_000;
/// The number of computed figures that are cached.
const MAX_CACHED_FIGURES: usize = 16;

/// A figure that has been computed or is being computed.
pub struct FigureResult {
    lab_id: &'static str,
    figure_choice: FigureChoice,
    /// The form contents that define the figure, if it is a custom figure.
    pub form: Option<CustomFigureForm>,
    /// The run that supplies the lab and settings for a user-defined figure. `None` for a figure that reproduces one from a
    /// publication.
    pub run: Option<Run>,
    background_task: background::BackgroundFigureComputation,
    /// The curves computed so far.
    pub curves: Vec<SimulatedCurve>,
    /// Whether the user cancelled the figure's computation before it finished.
    pub cancelled: bool,
}

impl FigureResult {
    /// The fraction that has been computed, from 0 to 1.
    pub fn progress_fraction(&self) -> f32 {
        self.background_task.computation().fraction_done()
    }

    pub fn is_computing(&self) -> bool {
        !self.cancelled && !self.background_task.computation().is_done()
    }

    /// The number of runs behind each curve or point, or 0 if the figure is calculated without simulation.
    pub fn run_count(&self) -> u64 {
        self.background_task.computation().plan().runs_per_point()
    }

    pub fn plan(&self) -> &FigurePlan {
        self.background_task.computation().plan()
    }
}

/// The figures page's selection, form and cached results.
#[derive(Default)]
pub struct FiguresPageState {
    selected_figure: FigureChoice,
    custom_figure_form: Option<CustomFigureForm>,
    cached_figures: Vec<FigureResult>,
}

impl FiguresPageState {
    /// The figure that the page shows for this lab.
    pub fn displayed_figure(&self, lab: &dyn Lab) -> FigureChoice {
        let count = lab.figures().len();
        match self.selected_figure {
            FigureChoice::LabDefault if count > 0 => FigureChoice::Published(0),
            FigureChoice::Published(index) if index < count => FigureChoice::Published(index),
            _ => FigureChoice::CustomFigure,
        }
    }

    /// The contents of the custom figure's form, or the defaults if it has not been filled in for the lab of `run`.
    pub fn custom_figure_form(&self, run: &Run) -> CustomFigureForm {
        let measures = run.lab().measures();
        let first = || measures.first().map_or_else(String::new, |measure| measure.id.to_owned());
        match &self.custom_figure_form {
            Some(form) if measures.iter().any(|measure| measure.id == form.measure) => form.clone(),
            _ => CustomFigureForm {
                measure: first(),
                runs: CUSTOM_FIGURE_RUN_COUNT_OPTIONS[1],
                along: None,
                values: String::new(),
                shares: false,
            },
        }
    }

    /// The selected figure's result, which may be partial.
    pub fn selected_result(&self, lab: &dyn Lab) -> Option<&FigureResult> {
        let choice = self.displayed_figure(lab);
        self.cached_figures
            .iter()
            .find(|computed| computed.lab_id == lab.about().id && computed.figure_choice == choice)
    }

    /// Collects new results from the figures being computed, and returns whether any is still making progress. The web app
    /// computes only while `is_page_open` is true.
    pub fn poll_computations(&mut self, is_page_open: bool) -> bool {
        let mut working = false;
        for computed in self.cached_figures.iter_mut().filter(|computed| computed.is_computing()) {
            if cfg!(target_arch = "wasm32") && !is_page_open {
                continue;
            }
            if computed.background_task.advance(SIM_EVENTS_PER_FRAME) {
                computed.curves = computed.background_task.computation().curves();
            }
            working |= computed.is_computing();
        }
        working
    }

    /// Blocks until all figures have been computed.
    pub fn finish_all_computations(&mut self) {
        for computed in self.cached_figures.iter_mut().filter(|computed| computed.is_computing()) {
            computed.background_task.run_to_completion(|_| true);
            computed.curves = computed.background_task.computation().curves();
        }
    }

    fn add_to_cache(&mut self, computed: FigureResult) {
        self.cached_figures
            .retain(|known| known.lab_id != computed.lab_id || known.figure_choice != computed.figure_choice);
        self.cached_figures.push(computed);
        let too_many = self.cached_figures.len().saturating_sub(MAX_CACHED_FIGURES);
        self.cached_figures.drain(..too_many);
    }
}

/// Returns the choices for how many simulation runs to use when reproducing `figure` from a paper. The last is the lab's full
/// count, and up to two smaller ones before it give a quick approximation. Empty if the figure needs no simulation.
pub fn run_count_options(figure: &Figure) -> Vec<u64> {
    match figure.simulated {
        FigureReproductionMethod::Distribution { seeds, .. }
        | FigureReproductionMethod::Along { seeds, .. } => {
            let mut offered: Vec<u64> = [30, 200].into_iter().filter(|runs| *runs < seeds).collect();
            offered.push(seeds);
            offered
        }
        FigureReproductionMethod::Computed { .. } => Vec::new(),
    }
}

/// Builds the plan of simulations for the custom figure described by `form`, based on `run`: either a distribution over seeds or
/// a sweep of one setting.
fn custom_figure_plan(form: &CustomFigureForm, run: &Run) -> Result<FigurePlan, FigurePlanError> {
    match &form.along {
        None => FigurePlan::for_distribution_over_seeds(run, &form.measure, form.runs),
        Some(parameter) => {
            let values: Vec<String> = form
                .values
                .split(',')
                .map(|value| value.trim().to_owned())
                .filter(|v| !v.is_empty())
                .collect();
            FigurePlan::for_parameter_sweep(
                run,
                &form.measure,
                parameter,
                &values,
                &PLOTTED_STATISTICS,
                form.runs,
            )
        }
    }
}

impl FiguresPageState {
    /// Applies a user action on the figures page, such as selecting or computing a figure. `run` is the open run. Fails if the
    /// figure to compute is invalid.
    pub(crate) fn apply_action(
        &mut self,
        action: actions::FiguresAction,
        run: &Run,
    ) -> Result<(), FigurePlanError> {
        match action {
            actions::FiguresAction::Show(choice) => self.selected_figure = choice,
            actions::FiguresAction::Fill(form) => self.set_custom_figure_form(form, run),
            actions::FiguresAction::Compute(runs) => return self.start_computing_selected_figure(runs, run),
            actions::FiguresAction::CancelComputation => self.cancel_selected_computation(run.lab()),
        }
        Ok(())
    }

    /// Stores the contents of the custom figure's form. If the user has picked a different setting to sweep, fills in suggested
    /// values for it.
    fn set_custom_figure_form(&mut self, mut form: CustomFigureForm, run: &Run) {
        let before = self.custom_figure_form(run);
        if let Some(parameter) = form.along.as_ref().filter(|_| form.along != before.along) {
            form.values = suggested_sweep_values(run, parameter).join(", ");
        }
        self.custom_figure_form = Some(form);
    }

    /// Starts computing the selected figure. `runs` overrides a published figure's number of runs per curve or point, and `run`
    /// is the open run.
    fn start_computing_selected_figure(
        &mut self,
        runs: Option<u64>,
        run: &Run,
    ) -> Result<(), FigurePlanError> {
        let lab_id = run.lab();
        let figure_choice = self.displayed_figure(lab_id);
        let (plan, form, run) = match figure_choice {
            FigureChoice::Published(index) => match lab_id.figures().get(index) {
                Some(figure) => (FigurePlan::for_figure(lab_id, figure, runs)?, None, None),
                None => return Ok(()),
            },
            FigureChoice::LabDefault | FigureChoice::CustomFigure => {
                let form = self.custom_figure_form(run);
                (custom_figure_plan(&form, run)?, Some(form), Some(run.clone()))
            }
        };
        let background_task = background::BackgroundFigureComputation::new(plan);
        let lab_id = lab_id.about().id;
        self.add_to_cache(FigureResult {
            lab_id,
            figure_choice,
            form,
            run,
            background_task,
            curves: Vec::new(),
            cancelled: false,
        });
        Ok(())
    }

    fn cancel_selected_computation(&mut self, lab: &dyn Lab) {
        let selected = (lab.about().id, self.displayed_figure(lab));
        if let Some(computed) = self
            .cached_figures
            .iter_mut()
            .find(|computed| (computed.lab_id, computed.figure_choice) == selected)
        {
            computed.cancelled = true;
            computed.background_task.stop();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::State;
    use crate::storage::saved_state::SavedState;
    use actions::Action;
    use run::Playback;
    use sim::Time;

    fn state() -> State {
        let mut run = Run::new(catalog::LABS[0]);
        run.end = Time::millis(2_000);
        State::new(Playback::new(run), SavedState::default())
    }

    fn apply(state: &mut State, action: actions::FiguresAction) {
        state.apply_action(Action::Figures(action));
    }

    #[test]
    fn a_published_figure_is_computed_and_cached() {
        let mut state = state();
        let lab = state.lab();
        assert_eq!(state.figures.displayed_figure(lab), FigureChoice::Published(0));
        apply(&mut state, actions::FiguresAction::Compute(Some(3)));
        state.figures.finish_all_computations();
        let computed = state.figures.selected_result(lab).unwrap();
        assert!(!computed.is_computing() && computed.progress_fraction() == 1.0 && computed.run_count() == 3);
        assert_eq!(computed.curves.len(), 6);
        apply(&mut state, actions::FiguresAction::Show(FigureChoice::Published(1)));
        assert!(state.figures.selected_result(lab).is_none());
        apply(&mut state, actions::FiguresAction::Show(FigureChoice::Published(0)));
        assert!(state.figures.selected_result(lab).is_some(), "it is still there");
        assert!(!state.figures.poll_computations(true));
    }

    #[test]
    fn any_measure_is_spread_over_seeds_or_along_a_parameter() {
        let mut state = state();
        apply(&mut state, actions::FiguresAction::Show(FigureChoice::CustomFigure));
        let lab = state.lab();
        let form = CustomFigureForm {
            measure: "throughput".to_owned(),
            runs: 5,
            ..state.figures.custom_figure_form(state.playback.run())
        };
        apply(&mut state, actions::FiguresAction::Fill(form.clone()));
        apply(&mut state, actions::FiguresAction::Compute(None));
        state.figures.finish_all_computations();
        let spread = state.figures.selected_result(lab).unwrap().curves[0].spread.clone().unwrap();
        assert_eq!(spread.run_count(), 5);
        apply(
            &mut state,
            actions::FiguresAction::Fill(CustomFigureForm { along: Some("think_time".to_owned()), ..form }),
        );
        assert_eq!(
            state.figures.custom_figure_form(state.playback.run()).values,
            "75ms, 150ms, 300ms, 600ms, 1.2s"
        );
        apply(&mut state, actions::FiguresAction::Compute(None));
        state.figures.finish_all_computations();
        let curves = &state.figures.selected_result(lab).unwrap().curves;
        assert_eq!(curves.iter().map(|curve| curve.name.as_str()).collect::<Vec<_>>(), ["median", "p99"]);
    }

    #[test]
    fn an_invalid_form_is_reported_and_cancelling_stops_the_work() {
        let mut state = state();
        apply(&mut state, actions::FiguresAction::Show(FigureChoice::CustomFigure));
        let form = state.figures.custom_figure_form(state.playback.run());
        apply(
            &mut state,
            actions::FiguresAction::Fill(CustomFigureForm {
                along: Some("nodes".to_owned()),
                ..form.clone()
            }),
        );
        let filled = state.figures.custom_figure_form(state.playback.run());
        apply(
            &mut state,
            actions::FiguresAction::Fill(CustomFigureForm { values: "3, ninety".to_owned(), ..filled }),
        );
        apply(&mut state, actions::FiguresAction::Compute(None));
        assert!(state.figures.selected_result(state.lab()).is_none());
        assert!(state.toasts.visible_toasts().iter().any(|toast| toast.text.contains("nodes=ninety")));
        apply(&mut state, actions::FiguresAction::Fill(CustomFigureForm { runs: 50_000, ..form }));
        apply(&mut state, actions::FiguresAction::Compute(None));
        assert!(state.figures.selected_result(state.lab()).unwrap().is_computing());
        apply(&mut state, actions::FiguresAction::CancelComputation);
        assert!(
            !state.figures.selected_result(state.lab()).unwrap().is_computing()
                && !state.figures.poll_computations(true)
        );
    }
}
