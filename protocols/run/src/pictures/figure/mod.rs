//! Computes curves from many runs: reproductions of a lab's published figures, and ad hoc distributions.
//!
//! A [`FigurePlan`] divides the work into independent *tasks*. Each task is one run with one seed, or one part of a
//! computation, and is a pure function of its index. A [`FigureComputation`] collects the results. The curves are identical
//! whether one thread runs the tasks incrementally ([`FigureComputation::advance_and_check_done`], as a web page must) or many threads
//! run them in any order ([`FigurePlan::start_task`], [`FigureComputation::claim_next_task`], [`FigureComputation::record_task_result`]), because results are stored and
//! summed in task order.
//!
//! [`distribution`] has the statistics of distributions, [`compare`] pairs our results with the reference values, and
//! [`provenance`] says where those come from.

pub mod compare;
pub mod distribution;
pub mod provenance;

use crate::format::text_format::{self, ParseRunErrorKind};
use crate::run::{DEFAULT_MAX_EVENTS, MAX_RUN_LENGTH, Run, SEED_UPPER_BOUND};
use crate::sorting::SharedSort;
use distribution::EmpiricalDistribution;
use sim::command::TimedCommand;
use sim::environment::random::{KeyedRng, RandomPurpose};
use sim::figure::{CurveScenario, Figure, FigureReproductionMethod, Statistic};
use sim::lab::parameter::ParameterKind;
use sim::lab::{Lab, Simulation, StopReason};
use sim::time::{RunPosition, Span, Time};
use sim::trace::{Trace, TraceRecorder};
use std::sync::Arc;

/// The maximum number of runs in a distribution, or across all points of a parameter sweep.
pub const MAX_RUNS_PER_FIGURE: u64 = 100_000;
/// The maximum number of values in a parameter sweep.
pub const MAX_SWEPT_VALUES: usize = 64;
/// The cost, in simulated events, that a task which needs no simulation deducts from the caller's event budget. Such a task takes
/// a few milliseconds.
const EVENTS_CHARGED_PER_DIRECT_COMPUTATION: u64 = 4_000;

/// The reason why a plan is invalid.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
pub enum FigurePlanError {
    /// The lab has no such metric. Holds the given name and the list of valid names.
    #[error("unknown measure “{0}”; this lab has {1}")]
    Measure(String, String),
    /// A parameter assignment or command is invalid.
    #[error("{place}: {cause}")]
    Setting {
        /// The text of the invalid parameter setting (`NAME=VALUE`) or command, truncated to 60 characters.
        place: String,
        /// Why the parameter setting (`NAME=VALUE`) or command is invalid.
        cause: ParseRunErrorKind,
    },
    /// The number of runs requested, given here, is zero or exceeds [`MAX_RUNS_PER_FIGURE`].
    #[error("the number of runs must be between 1 and {MAX_RUNS_PER_FIGURE}, not {0}")]
    Runs(u64),
    /// The number of values to sweep, given here, is less than 2 or exceeds [`MAX_SWEPT_VALUES`].
    #[error("the number of values must be between 2 and {MAX_SWEPT_VALUES}, not {0}")]
    Values(usize),
}

/// A swept parameter value: its position on the x axis and its text.
pub type SweptValue = (f64, String);

/// A template for runs that differ only in their seed and in the command times drawn from that seed.
#[derive(Clone)]
struct RunTemplate {
    run: Run,
    /// Commands to schedule at a random time, each with its earliest and latest time.
    randomly_timed_commands: Vec<(Time, Time, TimedCommand)>,
}

#[derive(Clone)]
enum FigureDataMethod {
    /// The distribution of a metric over many seeds, with one run template per curve.
    Distribution {
        run_templates: Vec<RunTemplate>,
    },
    /// Varies one parameter along the x axis. `run_templates` is indexed by scenario (a fixed set of other parameters and
    /// commands), then by swept value. Each scenario yields one curve per statistic.
    ParameterSweep {
        run_templates: Vec<Vec<RunTemplate>>,
        swept_values: Vec<SweptValue>,
        x_unit: &'static str,
        plotted_statistics: Vec<Statistic>,
    },
    ComputedWithoutSimulation {
        compute_points: fn(u32) -> Vec<(usize, f64, f64)>,
    },
}

impl FigureDataMethod {
    /// The number of scenarios (sets of parameters and commands) that the plan simulates. It is 1 for a figure that needs no
    /// simulation.
    fn scenario_count(&self) -> u64 {
        match self {
            FigureDataMethod::Distribution { run_templates } => run_templates.len() as u64,
            FigureDataMethod::ParameterSweep { run_templates, .. } => run_templates.len() as u64,
            FigureDataMethod::ComputedWithoutSimulation { .. } => 1,
        }
    }

    /// The number of x values at which each scenario is simulated: one per swept value in a parameter sweep, and otherwise 1.
    fn points_per_scenario(&self) -> u64 {
        if let FigureDataMethod::ParameterSweep { swept_values, .. } = self {
            swept_values.len() as u64
        } else {
            1
        }
    }
}

/// A set of curves to compute, divided into independent tasks that can run in any order and on any thread.
#[derive(Clone)]
pub struct FigurePlan {
    curve_names: Vec<String>,
    kind: FigureDataMethod,
    measure_index: usize,
    seed_count: u64,
    task_count: u64,
}

impl FigurePlan {
    /// Plans the reproduction of a lab's figure. `runs` overrides the figure's number of runs per curve or point.
    ///
    /// # Errors
    /// Fails if `runs` is out of range, or if the figure names something that the lab does not have. The latter is a
    /// bug in the lab, which the test of all figures catches.
    pub fn for_figure(
        lab: &'static dyn Lab,
        figure: &Figure,
        runs: Option<u64>,
    ) -> Result<Self, FigurePlanError> {
        let named =
            |settings: &[CurveScenario]| settings.iter().map(|setting| setting.name.to_owned()).collect();
        match figure.simulated {
            FigureReproductionMethod::Distribution { measure, settings, seeds, length } => {
                let run_templates =
                    settings.iter().map(|setting| build_run_template(lab, setting, length, None));
                let run_templates = run_templates.collect::<Result<_, _>>()?;
                Self::from_templates(
                    lab,
                    named(settings),
                    measure,
                    FigureDataMethod::Distribution { run_templates },
                    runs.unwrap_or(seeds),
                )
            }
            FigureReproductionMethod::Along {
                parameter,
                values,
                measure,
                summary,
                settings,
                seeds,
                length,
            } => {
                let (at, x_unit) = axis_positions_and_unit(values);
                let written = values.iter().map(|value| (*value).to_owned());
                let swept_values: Vec<SweptValue> = at.into_iter().zip(written).collect();
                let of = |setting: &CurveScenario| {
                    let assigned = swept_values.iter().map(|(_, value)| format!("{parameter}={value}"));
                    assigned
                        .map(|set| build_run_template(lab, setting, length, Some(&set)))
                        .collect::<Result<Vec<_>, _>>()
                };
                let run_templates = settings.iter().map(of).collect::<Result<_, _>>()?;
                let kind = FigureDataMethod::ParameterSweep {
                    run_templates,
                    swept_values,
                    x_unit,
                    plotted_statistics: vec![summary],
                };
                Self::from_templates(lab, named(settings), measure, kind, runs.unwrap_or(seeds))
            }
            FigureReproductionMethod::Computed { names, parts, part: compute_points } => Ok(Self {
                curve_names: names.iter().map(|name| (*name).to_owned()).collect(),
                kind: FigureDataMethod::ComputedWithoutSimulation { compute_points },
                measure_index: 0,
                seed_count: 0,
                task_count: u64::from(parts),
            }),
        }
    }

    /// Plans the distribution of a metric over the first `seeds` seeds of a run.
    ///
    /// # Errors
    /// Fails if the lab has no such metric or the number of seeds is out of range.
    pub fn for_distribution_over_seeds(
        run: &Run,
        measure: &str,
        seeds: u64,
    ) -> Result<Self, FigurePlanError> {
        let run_templates = vec![RunTemplate { run: run.clone(), randomly_timed_commands: Vec::new() }];
        let kind = FigureDataMethod::Distribution { run_templates };
        Self::from_templates(run.lab(), vec![run.lab().about().title.to_owned()], measure, kind, seeds)
    }

    /// Plans a sweep of `parameter` over `values`, with `seeds` runs per value and one curve per summary statistic.
    ///
    /// # Errors
    /// Fails if the metric or parameter is unknown, a value is invalid, or the number of values or runs is out of
    /// range.
    pub fn for_parameter_sweep(
        run: &Run,
        measure: &str,
        parameter: &str,
        values: &[String],
        summaries: &[Statistic],
        seeds: u64,
    ) -> Result<Self, FigurePlanError> {
        if values.len() < 2 || values.len() > MAX_SWEPT_VALUES {
            return Err(FigurePlanError::Values(values.len()));
        }
        let mut templates = Vec::with_capacity(values.len());
        for value in values {
            let mut run = run.clone();
            let set = format!("{parameter}={value}");
            run.parameters.assign(&set).map_err(|wrong| invalid_setting_error(&set, wrong.into()))?;
            templates.push(RunTemplate { run, randomly_timed_commands: Vec::new() });
        }
        let written: Vec<&str> = values.iter().map(String::as_str).collect();
        let (at, x_unit) = axis_positions_and_unit(&written);
        let swept_values = at.into_iter().zip(values.iter().cloned()).collect();
        let names = summaries.iter().map(|summary| statistic_label(*summary)).collect();
        let kind = FigureDataMethod::ParameterSweep {
            run_templates: vec![templates],
            swept_values,
            x_unit,
            plotted_statistics: summaries.to_vec(),
        };
        Self::from_templates(run.lab(), names, measure, kind, seeds)
    }

    fn from_templates(
        lab: &'static dyn Lab,
        curve_names: Vec<String>,
        measure_id: &str,
        kind: FigureDataMethod,
        seed_count: u64,
    ) -> Result<Self, FigurePlanError> {
        let measures = lab.measures();
        let measure_index = measures
            .iter()
            .position(|known| known.id == lab.names().current_id(sim::names::NameKind::Measure, measure_id))
            .ok_or_else(|| {
                let ids: Vec<&str> = measures.iter().map(|measure_index| measure_index.id).collect();
                FigurePlanError::Measure(measure_id.chars().take(40).collect(), ids.join(", "))
            })?;
        let runs = seed_count.saturating_mul(kind.points_per_scenario());
        if seed_count == 0 || runs > MAX_RUNS_PER_FIGURE {
            return Err(FigurePlanError::Runs(runs));
        }
        let task_count = runs * kind.scenario_count();
        Ok(Self { curve_names, kind, measure_index, seed_count, task_count })
    }

    /// The names of the curves.
    pub fn curve_names(&self) -> &[String] {
        &self.curve_names
    }

    /// The number of tasks in the plan. The tasks for one seed are numbered consecutively, so that all curves fill in together.
    pub fn task_count(&self) -> u64 {
        self.task_count
    }

    /// The swept values in order. Empty unless the plan is a parameter sweep.
    pub fn swept_values(&self) -> &[SweptValue] {
        if let FigureDataMethod::ParameterSweep { swept_values, .. } = &self.kind {
            swept_values
        } else {
            &[]
        }
    }

    /// The unit of the x axis in a parameter sweep.
    pub fn x_unit(&self) -> &'static str {
        if let FigureDataMethod::ParameterSweep { x_unit, .. } = self.kind { x_unit } else { "" }
    }

    /// The number of seeds simulated for each distribution, or for each point of a sweep. Zero if the figure needs no simulation.
    pub fn runs_per_point(&self) -> u64 {
        self.seed_count
    }

    /// Returns the `(scenario index, swept value index, seed)` that the task at `task_index` simulates.
    fn scenario_point_seed_for_task(&self, task_index: u64) -> (usize, usize, u64) {
        let (settings, points) = (self.kind.scenario_count().max(1), self.kind.points_per_scenario().max(1));
        let (seed, rest) = (task_index / (settings * points), task_index % (settings * points));
        ((rest / points) as usize, (rest % points) as usize, seed)
    }

    /// Creates the task at `task_index`, ready to run. The index must be less than [`FigurePlan::task_count`].
    pub fn start_task(&self, task_index: u64) -> FigureTask {
        let (setting, point, seed) = self.scenario_point_seed_for_task(task_index);
        let template = match &self.kind {
            FigureDataMethod::ComputedWithoutSimulation { compute_points } => {
                return FigureTask {
                    kind: FigureTaskKind::DirectComputation(
                        *compute_points,
                        u32::try_from(task_index).unwrap_or(u32::MAX),
                    ),
                };
            }
            FigureDataMethod::Distribution { run_templates } => &run_templates[setting],
            FigureDataMethod::ParameterSweep { run_templates, .. } => &run_templates[setting][point],
        };
        FigureTask {
            kind: FigureTaskKind::Simulation(Box::new(SingleMetricSimulation::new(
                template.with_seed(seed),
                self.measure_index,
            ))),
        }
    }
}

fn invalid_setting_error(input: &str, cause: ParseRunErrorKind) -> FigurePlanError {
    FigurePlanError::Setting { place: input.chars().take(60).collect(), cause }
}

/// Builds the run template for one scenario of a figure, with runs that last for `run_duration`. `extra_assignment`, such as
/// `nodes=5`, is applied after the scenario's own parameter assignments.
fn build_run_template(
    lab: &'static dyn Lab,
    scenario: &CurveScenario,
    run_duration: Span,
    extra_assignment: Option<&str>,
) -> Result<RunTemplate, FigurePlanError> {
    let mut run = Run::new(lab);
    run.end = Time(run_duration.0).min(MAX_RUN_LENGTH);
    for set in scenario.set.iter().copied().chain(extra_assignment) {
        run.parameters.assign(set).map_err(|wrong| invalid_setting_error(set, wrong.into()))?;
    }
    let mut randomly_timed_commands = Vec::new();
    for at in scenario.at {
        let (from, to, text) = split_time_range(at)?;
        let timed =
            text_format::parse_timed_command(&text).map_err(|wrong| invalid_setting_error(at, wrong))?;
        lab.check(&timed.command, &run.parameters)
            .map_err(|wrong| invalid_setting_error(at, wrong.into()))?;
        match to {
            Some(to) => randomly_timed_commands.push((from, to, timed)),
            None => run.commands.push(timed),
        }
    }
    run.sort_commands();
    Ok(RunTemplate { run, randomly_timed_commands })
}

/// Splits the optional time range off a command such as `2s..2.075s crash n1`. Returns the range's start, its end, and the
/// command's text with only the start time (`2s crash n1`). Without a range, returns zero, `None` and the unchanged text.
fn split_time_range(command_text: &str) -> Result<(Time, Option<Time>, String), FigurePlanError> {
    let (moment, rest) = command_text.split_once(' ').unwrap_or((command_text, ""));
    let Some((from, to)) = moment.split_once("..") else {
        return Ok((Time::ZERO, None, command_text.to_owned()));
    };
    let time =
        |text: &str| text.parse::<Time>().map_err(|wrong| invalid_setting_error(command_text, wrong.into()));
    Ok((time(from)?, Some(time(to)?), format!("{from} {rest}")))
}

impl RunTemplate {
    fn with_seed(&self, seed: u64) -> Run {
        let mut run = self.run.with_seed(seed % SEED_UPPER_BOUND);
        for (number, (from, to, timed)) in (0u64..).zip(&self.randomly_timed_commands) {
            let mut draw = KeyedRng::new(seed, RandomPurpose::Workload, u64::MAX, number, 0);
            let at = RunPosition::at(Time(draw.random_between(from.0, to.0)));
            run.commands.push(TimedCommand { at, ..timed.clone() });
        }
        run.sort_commands();
        run
    }
}

/// Parses a duration and returns it with the unit that it was written in.
fn parse_span_with_unit(value: &str) -> Option<(Span, &str)> {
    let unit = value.trim_start_matches(|c: char| c.is_ascii_digit() || c == '.');
    Some((value.parse().ok()?, unit))
}

/// Converts parameter values to axis positions and a unit. Numbers are used as they are. Durations use their common
/// unit, or milliseconds if the units differ. Other values are numbered from zero.
pub fn axis_positions_and_unit(values: &[&str]) -> (Vec<f64>, &'static str) {
    const NANOS_PER_UNIT: [(&str, u64); 6] = [
        ("ns", 1),
        ("us", 1_000),
        ("ms", 1_000_000),
        ("s", 1_000_000_000),
        ("m", 60_000_000_000),
        ("h", 3_600_000_000_000),
    ];
    let numbers: Option<Vec<f64>> =
        values.iter().map(|value| value.trim_end_matches('%').parse().ok()).collect();
    if let Some(numbers) = numbers {
        return (numbers, "");
    }
    let spans: Option<Vec<(Span, &str)>> = values.iter().map(|value| parse_span_with_unit(value)).collect();
    if let Some(spans) = spans {
        let first = spans.first().map_or("", |(_, unit)| *unit);
        let same = spans.iter().all(|(_, unit)| *unit == first);
        let wanted = if same { first } else { "ms" };
        let (unit, size) =
            NANOS_PER_UNIT.into_iter().find(|(unit, _)| *unit == wanted).unwrap_or(("ms", 1_000_000));
        return (spans.iter().map(|(span, _)| span.0 as f64 / size as f64).collect(), unit);
    }
    ((0..values.len()).map(|at| at as f64).collect(), "")
}

/// The label of a summary statistic, such as `mean`, `median` or `p99`.
pub fn statistic_label(statistic: Statistic) -> String {
    match statistic {
        Statistic::Mean => "mean".to_owned(),
        Statistic::Percentile(5_000) => "median".to_owned(),
        Statistic::Percentile(of) if of.is_multiple_of(100) => format!("p{}", of / 100),
        Statistic::Percentile(of) => format!("p{}", f64::from(of) / 100.0),
    }
}

/// Suggests values for sweeping a parameter: all options if there are few, otherwise a range around its current value.
pub fn suggested_sweep_values(run: &Run, parameter: &str) -> Vec<String> {
    let Ok((_, spec)) = run.parameters.find(parameter) else { return Vec::new() };
    match spec.kind {
        ParameterKind::Switch => vec!["off".to_owned(), "on".to_owned()],
        ParameterKind::Choice(words) => words.iter().map(|word| (*word).to_owned()).collect(),
        ParameterKind::Count { min, max } => {
            let now = run.parameters.get_integer(parameter).max(1);
            let mut values: Vec<i64> = if max - min < 12 {
                (min..=max).collect()
            } else {
                [now / 4, now / 2, now, now * 2, now * 4].map(|value| value.clamp(min, max)).to_vec()
            };
            values.dedup();
            values.iter().map(i64::to_string).collect()
        }
        ParameterKind::Span { min, max } => {
            let now = run.parameters.get_span(parameter).0.max(1_000);
            let mut values =
                [now / 4, now / 2, now, now * 2, now * 4].map(|value| value.clamp(min.0, max.0)).to_vec();
            values.dedup();
            values.iter().map(|value| Span(*value).to_command_syntax()).collect()
        }
    }
}

/// A simulation that only measures one metric. It runs no consistency checkers and takes no snapshots.
struct SingleMetricSimulation {
    simulation: Box<dyn Simulation>,
    trace: Trace,
    run: Run,
    measure_index: usize,
}

impl SingleMetricSimulation {
    fn new(run: Run, measure_index: usize) -> Self {
        Self {
            simulation: run.lab().start(run.simulator_setup()),
            trace: Trace::default(),
            run,
            measure_index,
        }
    }

    /// Simulates at most `max_events` events. Returns the metric once the run has ended.
    fn poll_for_metric(&mut self, max_events: u64) -> Option<f64> {
        let room = DEFAULT_MAX_EVENTS.saturating_sub(self.simulation.events().0);
        let until = RunPosition::end_of(self.run.end);
        let stop = self.simulation.advance(
            until,
            max_events.min(room),
            &mut TraceRecorder::for_trace(&mut self.trace),
        );
        if stop == StopReason::EventLimitReached && max_events < room {
            return None;
        }
        let values = self.run.lab().measure(&self.trace, self.simulation.moment().at);
        // A run that was stopped early has no valid value.
        let whole = !matches!(stop, StopReason::EventLimitReached | StopReason::Stuck(_));
        Some(values.get(self.measure_index).copied().filter(|_| whole).unwrap_or(f64::NAN))
    }
}

enum FigureTaskKind {
    Simulation(Box<SingleMetricSimulation>),
    DirectComputation(fn(u32) -> Vec<(usize, f64, f64)>, u32),
}

/// One independent unit of a [`FigurePlan`]'s work: a run with one seed, or one part of a direct computation.
pub struct FigureTask {
    kind: FigureTaskKind,
}

/// The result of one [`FigureTask`].
#[derive(Clone, Debug, PartialEq)]
pub enum FigureTaskResult {
    /// The run's metric, or NaN if it has no value.
    Value(f64),
    /// Computed points, as `(curve index, x, y)`.
    Points(Vec<(usize, f64, f64)>),
}

impl FigureTask {
    /// Runs the task for at most `max_events` simulated events. Returns its result, if it has finished, and the number of events
    /// used. A task that needs no simulation finishes at once and reports a fixed cost.
    pub fn advance(&mut self, max_events: u64) -> (Option<FigureTaskResult>, u64) {
        match &mut self.kind {
            FigureTaskKind::DirectComputation(part, number) => {
                (Some(FigureTaskResult::Points(part(*number))), EVENTS_CHARGED_PER_DIRECT_COMPUTATION)
            }
            FigureTaskKind::Simulation(metric_run) => {
                let before = metric_run.simulation.events().0;
                let made = metric_run.poll_for_metric(max_events).map(FigureTaskResult::Value);
                (made, (metric_run.simulation.events().0 - before).max(1))
            }
        }
    }

    /// Runs the task to completion and returns its result.
    pub fn run_to_completion(mut self) -> FigureTaskResult {
        loop {
            if let (Some(made), _) = self.advance(u64::MAX) {
                return made;
            }
        }
    }
}

/// A curve of simulated or computed results.
#[derive(Clone, Debug, PartialEq)]
pub struct SimulatedCurve {
    /// The curve's name.
    pub name: String,
    /// The `(x, y)` points in order of x. For a distribution, these are the steps of its CDF.
    pub points: Vec<(f64, f64)>,
    /// The underlying samples, if the curve is a distribution.
    pub spread: Option<EmpiricalDistribution>,
}

/// The execution of a [`FigurePlan`]: hands out its tasks, collects their results and builds the curves.
pub struct FigureComputation {
    plan: Arc<FigurePlan>,
    /// The result of each task, by task index, or `None` if the task has not finished.
    task_results: Vec<Option<FigureTaskResult>>,
    finished_task_count: u64,
    next_task_index: u64,
    current_task: Option<(u64, FigureTask)>,
}

impl FigureComputation {
    /// Creates a computation of `plan` in which no task has started.
    pub fn new(plan: FigurePlan) -> Self {
        let task_results = vec![None; usize::try_from(plan.task_count).unwrap_or(0)];
        Self {
            plan: Arc::new(plan),
            task_results,
            finished_task_count: 0,
            next_task_index: 0,
            current_task: None,
        }
    }

    /// The plan, to be shared with worker threads.
    pub fn plan(&self) -> &Arc<FigurePlan> {
        &self.plan
    }

    /// Runs the plan's tasks on this thread for about `max_events` simulated events. Returns true once every task has finished.
    pub fn advance_and_check_done(&mut self, max_events: u64) -> bool {
        let mut left = max_events;
        while left > 0 {
            if self.current_task.is_none() {
                let Some(next) = self.claim_next_task() else { break };
                self.current_task = Some((next, self.plan.start_task(next)));
            }
            let Some((number, task)) = &mut self.current_task else { break };
            let number = *number;
            let (made, took) = task.advance(left);
            left = left.saturating_sub(took);
            if let Some(made) = made {
                self.current_task = None;
                self.record_task_result(number, made);
            }
        }
        self.is_done()
    }

    /// Reserves the next task and returns its index, or `None` if all tasks have been claimed.
    pub fn claim_next_task(&mut self) -> Option<u64> {
        (self.next_task_index < self.plan.task_count).then(|| {
            self.next_task_index += 1;
            self.next_task_index - 1
        })
    }

    /// Stores the result of the task at `task_index`. A duplicate result is ignored.
    pub fn record_task_result(&mut self, task_index: u64, result: FigureTaskResult) {
        let place = usize::try_from(task_index).ok().and_then(|at| self.task_results.get_mut(at));
        if let Some(place) = place.filter(|place| place.is_none()) {
            *place = Some(result);
            self.finished_task_count += 1;
        }
    }

    /// Whether every task in the plan has finished.
    pub fn is_done(&self) -> bool {
        self.finished_task_count == self.plan.task_count
    }

    /// The number of tasks that have finished.
    pub fn finished_task_count(&self) -> u64 {
        self.finished_task_count
    }

    /// The fraction of the plan's tasks that have finished, from 0 to 1.
    pub fn fraction_done(&self) -> f32 {
        if self.plan.task_count == 0 {
            1.0
        } else {
            self.finished_task_count as f32 / self.plan.task_count as f32
        }
    }

    /// Builds the curves from the results so far.
    pub fn curves(&self) -> Vec<SimulatedCurve> {
        match &self.plan.kind {
            FigureDataMethod::Distribution { .. } => {
                let of = |(curve, name): (usize, &String)| {
                    let spread = EmpiricalDistribution::new(self.measurements_at(curve, 0));
                    SimulatedCurve { name: name.clone(), points: spread.cdf_points(), spread: Some(spread) }
                };
                self.plan.curve_names.iter().enumerate().map(of).collect()
            }
            FigureDataMethod::ParameterSweep { swept_values, plotted_statistics, .. } => {
                let of = |(curve, name): (usize, &String)| {
                    let (setting, summary) = (
                        curve / plotted_statistics.len(),
                        plotted_statistics[curve % plotted_statistics.len()],
                    );
                    let point = |(point, place): (usize, &SweptValue)| {
                        Some((
                            place.0,
                            distribution::compute_statistic(&self.measurements_at(setting, point), summary)?,
                        ))
                    };
                    let mut points: Vec<_> = swept_values.iter().enumerate().filter_map(point).collect();
                    points.order_with(|a, b| a.0.total_cmp(&b.0));
                    SimulatedCurve { name: name.clone(), points, spread: None }
                };
                self.plan.curve_names.iter().enumerate().map(of).collect()
            }
            FigureDataMethod::ComputedWithoutSimulation { .. } => self.curves_computed_without_simulation(),
        }
    }

    /// Returns the metric values measured so far, in seed order, for one scenario at one swept value. For a distribution,
    /// `point_index` is 0.
    fn measurements_at(&self, scenario_index: usize, point_index: usize) -> Vec<f64> {
        let (settings, points) =
            (self.plan.kind.scenario_count() as usize, self.plan.kind.points_per_scenario() as usize);
        let value = |made: &Option<FigureTaskResult>| match made {
            Some(FigureTaskResult::Value(value)) => Some(*value),
            _ => None,
        };
        let stride = (settings * points).max(1);
        self.task_results
            .iter()
            .skip(scenario_index * points + point_index)
            .step_by(stride)
            .filter_map(value)
            .collect()
    }

    fn curves_computed_without_simulation(&self) -> Vec<SimulatedCurve> {
        let empty = |name: &String| SimulatedCurve { name: name.clone(), points: Vec::new(), spread: None };
        let mut curves: Vec<SimulatedCurve> = self.plan.curve_names.iter().map(empty).collect();
        for made in self.task_results.iter().flatten() {
            let FigureTaskResult::Points(points) = made else { continue };
            for &(curve, x, y) in points {
                if let Some(curve) = curves.get_mut(curve) {
                    curve.points.push((x, y));
                }
            }
        }
        for curve in &mut curves {
            curve.points.order_with(|a, b| a.0.total_cmp(&b.0));
        }
        curves
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn raft() -> Run {
        let mut run = Run::new(catalog::lab("raft").unwrap());
        run.end = Time::millis(2_000);
        run
    }

    /// Computes the whole plan with the tasks in reverse order.
    fn backwards(plan: &FigurePlan) -> FigureComputation {
        let mut making = FigureComputation::new(plan.clone());
        for piece in (0..plan.task_count()).rev() {
            making.record_task_result(piece, plan.start_task(piece).run_to_completion());
        }
        making
    }

    #[test]
    fn incremental_and_out_of_order_results_agree() {
        let mut run = raft();
        run.chaos = sim::command::chaos::ChaosLevel::Low;
        let plan = FigurePlan::for_distribution_over_seeds(&run, "throughput", 9).unwrap();
        let mut slices = FigureComputation::new(plan.clone());
        let mut count = 0;
        while !slices.advance_and_check_done(70) {
            count += 1;
        }
        assert!(count > 9, "each run took several slices");
        assert_eq!(slices.curves(), backwards(&plan).curves());
        let curves = slices.curves();
        let spread = curves[0].spread.as_ref().unwrap();
        assert_eq!(spread.run_count(), 9);
        let alone = crate::search::sweep::execute_with_seed(&run, 0).measures;
        let at = run.lab().measures().iter().position(|measure| measure.id == "throughput").unwrap();
        assert!(spread.values().contains(&alone[at]), "the first seed is among them");
    }

    #[test]
    fn a_parameter_varies_along_the_axis() {
        let values: Vec<String> = ["100ms", "300ms", "900ms"].map(str::to_owned).to_vec();
        let summaries = [Statistic::Percentile(5_000), Statistic::Mean];
        let plan =
            FigurePlan::for_parameter_sweep(&raft(), "throughput", "think_time", &values, &summaries, 3)
                .unwrap();
        assert_eq!(plan.task_count(), 9, "both curves are of the same runs");
        let curves = backwards(&plan).curves();
        assert_eq!((curves[0].name.as_str(), curves[1].name.as_str()), ("median", "mean"));
        assert_eq!(curves[1].points.len(), 3);
        let points = &curves[0].points;
        assert_eq!(points.iter().map(|point| point.0).collect::<Vec<_>>(), [100.0, 300.0, 900.0]);
        assert!(points[0].1 > points[1].1 && points[1].1 > points[2].1, "{points:?}");
    }

    #[test]
    fn invalid_plans_are_rejected() {
        let told = |wrong: FigurePlanError| wrong.to_string();
        let no = FigurePlan::for_distribution_over_seeds(&raft(), "joy", 5).err().map(told).unwrap();
        assert!(no.contains("“joy”") && no.contains("leaderless"), "{no}");
        assert!(FigurePlan::for_distribution_over_seeds(&raft(), "throughput", 0).is_err());
        assert!(
            FigurePlan::for_distribution_over_seeds(&raft(), "throughput", MAX_RUNS_PER_FIGURE + 1).is_err()
        );
        let along = |parameter: &str, values: &[&str]| {
            let values: Vec<String> = values.iter().map(|value| (*value).to_owned()).collect();
            FigurePlan::for_parameter_sweep(&raft(), "throughput", parameter, &values, &[Statistic::Mean], 2)
        };
        assert!(along("nodes", &["3"]).is_err() && along("nodes", &["3"; MAX_SWEPT_VALUES + 1]).is_err());
        let no = along("nodes", &["3", "99"]).err().map(told).unwrap();
        assert!(no.starts_with("nodes=99: "), "{no}");
        assert!(along("mood", &["3", "4"]).is_err());
        let wrong: [&'static [&'static str]; 4] =
            [&["2s..x crash n1"], &["2s..3s fly"], &["x crash n1"], &["1s crash n99"]];
        for at in wrong {
            let asked = CurveScenario { name: "", set: &[], at };
            assert!(build_run_template(raft().lab(), &asked, Span::secs(5), None).is_err(), "{at:?}");
        }
    }

    #[test]
    fn the_seed_picks_a_time_within_the_range() {
        let asked = CurveScenario { name: "", set: &[], at: &["3s heal", "1s..2s crash n1"] };
        let template = build_run_template(raft().lab(), &asked, Span::secs(5), None).unwrap();
        let at = |seed| template.with_seed(seed).commands[0].at.at;
        let times: Vec<Time> = (0..100).map(at).collect();
        assert!(times.iter().all(|time| (1_000..2_000).contains(&(time.0 / 1_000_000))));
        let early = times.iter().filter(|time| time.0 < 1_500_000_000).count();
        assert!((30..70).contains(&early), "{early} of 100 in the first half");
        assert_eq!(at(7), at(7));
    }

    #[test]
    fn a_computed_figure_merges_its_parts() {
        fn part(number: u32) -> Vec<(usize, f64, f64)> {
            vec![(0, f64::from(10 - number), 1.0), (1, f64::from(number), 2.0), (9, 0.0, 0.0)]
        }
        let plan = FigurePlan {
            curve_names: vec!["a".to_owned(), "b".to_owned()],
            kind: FigureDataMethod::ComputedWithoutSimulation { compute_points: part },
            measure_index: 0,
            seed_count: 0,
            task_count: 3,
        };
        let mut making = FigureComputation::new(plan);
        assert!(!making.advance_and_check_done(1));
        while !making.advance_and_check_done(EVENTS_CHARGED_PER_DIRECT_COMPUTATION) {}
        assert_eq!(making.curves()[0].points, [(8.0, 1.0), (9.0, 1.0), (10.0, 1.0)]);
        assert_eq!(making.fraction_done(), 1.0);
    }

    #[test]
    fn values_map_to_axis_positions() {
        let of = |values: &[&str]| axis_positions_and_unit(values);
        assert_eq!(of(&["150ms", "1ms"]), (vec![150.0, 1.0], "ms"));
        assert_eq!(of(&["1.5s", "300ms"]), (vec![1500.0, 300.0], "ms"));
        assert_eq!(of(&["7", "0.25"]), (vec![7.0, 0.25], ""));
        assert_eq!(of(&["index", "lease"]), (vec![0.0, 1.0], ""));
        assert_eq!(suggested_sweep_values(&raft(), "reads"), ["index", "lease"]);
        assert_eq!(suggested_sweep_values(&raft(), "nodes"), ["1", "2", "3", "4", "5", "6", "7", "8", "9"]);
        assert_eq!(
            suggested_sweep_values(&raft(), "think_time"),
            ["75ms", "150ms", "300ms", "600ms", "1.2s"]
        );
        assert!(suggested_sweep_values(&raft(), "mood").is_empty());
    }
}
