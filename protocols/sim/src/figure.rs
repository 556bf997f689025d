//! Definitions of a lab's charts: time series of one run, and published figures that many runs reproduce.
//!
//! This module only describes them; other code executes the runs. Floating point is safe here, because none of this affects a
//! run.

use crate::time::Span;

/// A chart of time series from one run, which share a unit.
#[derive(Clone, Copy, Debug)]
pub struct Plot {
    /// The plot's ID in commands, such as `queues`.
    pub id: &'static str,
    /// The title, such as `Requests waiting`.
    pub title: &'static str,
    /// The unit, such as `requests`, `ms` or `1/s`.
    pub unit: &'static str,
    /// A one-sentence description of the plot for users.
    pub doc: &'static str,
    /// The time series that the plot draws.
    pub lines: &'static [PlotSeries],
}

/// One time series in a [`Plot`].
#[derive(Clone, Copy, Debug)]
pub struct PlotSeries {
    /// The series' label, such as `answered`. A per-actor quantity is drawn once per actor and labelled with the actor's ID.
    pub name: &'static str,
    /// The quantity that the curve plots.
    pub quantity: PlottedQuantity,
}

/// A quantity that a [`Plot`] can draw against simulated time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PlottedQuantity {
    /// Successful operations per second.
    SuccessRate,
    /// Failed or timed-out operations per second.
    FailureRate,
    /// Invoked operations per second.
    RequestRate,
    /// A latency percentile of successful operations, in milliseconds. The argument is in basis points, so 9,900 is the 99th
    /// percentile.
    Latency(u16),
    /// The term, view or epoch of each node's current role.
    TermOrViewNumber,
    /// A number that actors report as part of a fact, such as a queue length. The plot uses each actor's most recent report.
    Fact {
        /// The fact's name.
        name: &'static str,
        /// Which of the fact's values to plot, as an index from 0.
        value: u8,
        /// Whether to plot the sum over all actors instead of one curve per actor.
        sum: bool,
    },
}

/// A published figure or table, and how to reproduce it.
#[derive(Clone, Copy, Debug)]
pub struct Figure {
    /// The figure's ID in commands, such as `election-time`.
    pub id: &'static str,
    /// The title, such as `Time without a leader`.
    pub title: &'static str,
    /// The citation, with the figure or table number.
    pub source: &'static str,
    /// A sentence or two on what the figure shows. If the simulated figure differs from the paper's, it also says why.
    pub doc: &'static str,
    /// The horizontal axis.
    pub x: Axis,
    /// The vertical axis.
    pub y: Axis,
    /// The reference curves that the simulated ones are compared with. For a table, each column is one curve. Not all were
    /// published: some are derived from a formula, and some are this project's own numbers. [`crate::Protocol::CURVE_SOURCES`]
    /// says which.
    pub published: &'static [ReferenceCurve],
    /// How the simulated curves, which are compared with the reference curves, are computed.
    pub simulated: FigureReproductionMethod,
    /// Text that tells users how far the tests allow the simulated results to deviate from the reference values, such as `within
    /// 3 %`.
    pub tolerance: &'static str,
}

/// The label, unit and scale of one axis of a [`Figure`].
#[derive(Clone, Copy, Debug)]
pub struct Axis {
    /// The label, such as `time after the crash`.
    pub name: &'static str,
    /// The unit, such as `ms`.
    pub unit: &'static str,
    /// Whether the scale is logarithmic.
    pub log: bool,
    /// For a categorical axis, the names of the values 0, 1, 2, …. A figure with a categorical `x` is drawn as grouped bars, with
    /// the published value next to the simulated one.
    pub categories: &'static [&'static str],
}

/// A curve of known (x, y) points, in order, that simulated results are compared with, such as one taken from a paper.
#[derive(Clone, Copy, Debug)]
pub struct ReferenceCurve {
    /// The curve's name. A simulated curve with the same name is drawn in the same colour.
    pub name: &'static str,
    /// The (x, y) coordinates.
    pub points: &'static [(f64, f64)],
}

/// Where the numbers of a curve come from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CurveDataSource {
    /// The cited source prints or plots these numbers.
    Published,
    /// The numbers were computed from a formula or rule that the cited source states.
    DerivedFromPublishedFormula,
    /// The numbers are this project's own measurements or expectations.
    OwnMeasurement,
}

/// States where the numbers of a figure's reference curve (an entry of [`Figure::published`]) come from.
#[derive(Clone, Copy, Debug)]
pub struct CurveProvenance {
    /// The figure's ID.
    pub figure_id: &'static str,
    /// The curve's name. If it is empty, this provenance is the default for the figure's reference curves that are not listed by
    /// name.
    pub curve_name: &'static str,
    /// Whether the curve's numbers were published, derived from a published formula, or produced by this project.
    pub provenance: CurveDataSource,
}

/// A computed point of a figure, as `(curve index, x, y)`.
pub type CurvePoint = (usize, f64, f64);

/// How the simulator computes the curves that reproduce a published figure.
#[derive(Clone, Copy, Debug)]
pub enum FigureReproductionMethod {
    /// The cumulative distribution of a per-run measure over many seeds, with one curve for each entry of `settings` and the
    /// fraction of runs on the vertical axis. A run without a value, such as one that ends before a leader is elected, counts as
    /// infinite.
    Distribution {
        /// The ID of the measure to plot. A measure is a number that the lab computes from one run.
        measure: &'static str,
        /// The parameters and commands of each curve.
        settings: &'static [CurveScenario],
        /// The number of runs per curve.
        seeds: u64,
        /// How long each run is.
        length: Span,
    },
    /// A parameter sweep. For each value of `parameter` on the x axis, it simulates many seeds and computes the number `measure`
    /// from each run. It plots a statistic of those numbers, such as the mean.
    Along {
        /// The ID of the parameter that varies along the x axis.
        parameter: &'static str,
        /// The parameter's values as text, such as `150ms`. Each is plotted at its numeric value; non-numeric values go at 0, 1,
        /// 2, ….
        values: &'static [&'static str],
        /// The ID of the measure to plot on the y axis. A measure is a number that the lab computes from one run.
        measure: &'static str,
        /// The statistic, such as the mean, that reduces the measure's values over all seeds to one point.
        summary: Statistic,
        /// The parameters and commands of each curve.
        settings: &'static [CurveScenario],
        /// The number of runs per point.
        seeds: u64,
        /// How long each run is.
        length: Span,
    },
    /// The lab's own function computes the points. The work is split into steps (`parts`) that each take a few milliseconds.
    Computed {
        /// The name of each curve. The curve index in a [`CurvePoint`] refers to this list.
        names: &'static [&'static str],
        /// The number of steps that the computation is split into. `part` is called once for each index in `0..parts`.
        parts: u32,
        /// Performs one step of the computation: takes an index in `0..parts` and returns that step's points.
        part: fn(u32) -> Vec<CurvePoint>,
    },
}

/// The parameter values and timed commands of the runs that produce one simulated curve of a figure.
#[derive(Clone, Copy, Debug)]
pub struct CurveScenario {
    /// The curve's name, which matches the published curve's if there is one.
    pub name: &'static str,
    /// Parameter assignments, such as `election_min=150ms`.
    pub set: &'static [&'static str],
    /// The commands to issue in each run, each preceded by its time, such as `2s crash @leader`. If the time is a range, as in
    /// `2s..2.075s crash @leader`, each seed picks a random time within it.
    pub at: &'static [&'static str],
}

/// The statistic that reduces the values of many runs to one point.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Statistic {
    /// The mean.
    Mean,
    /// A percentile, in hundredths of a percent: 5,000 is the median and 9,900 is the 99th percentile.
    Percentile(u16),
}
