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
    /// The curves.
    pub lines: &'static [PlotSeries],
}

/// One time series in a [`Plot`].
#[derive(Clone, Copy, Debug)]
pub struct PlotSeries {
    /// Its label, such as `answered`. A per-actor quantity is drawn once per actor and labelled with the actor's ID.
    pub name: &'static str,
    /// The quantity that the curve plots.
    pub quantity: PlottedQuantity,
}

/// A quantity that changes over the time of a run.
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
    RoleTermOrView,
    /// One numeric value of a fact, as last reported by each actor.
    Fact {
        /// The fact's name.
        name: &'static str,
        /// The index in the fact's values.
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
    /// A sentence or two on what it shows, and why our version differs from the paper if it does.
    pub doc: &'static str,
    /// The horizontal axis.
    pub x: Axis,
    /// The vertical axis.
    pub y: Axis,
    /// The reference curves, or a table's columns. [`crate::Protocol::CURVE_SOURCES`] says whether each is published, derived
    /// or ours.
    pub published: &'static [ReferenceCurve],
    /// How the simulated curves, which are compared with the reference curves, are computed.
    pub ours: FigureMethod,
    /// The deviation from the published values that a test allows: `medians within a quarter`.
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
    /// For a categorical axis, the names of the values 0, 1, 2, …. A figure with a categorical `x` is drawn as grouped bars,
    /// with the published value next to ours.
    pub categories: &'static [&'static str],
}

/// A curve of known points, in order.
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

/// Declares the provenance of reference curves, which are those in [`Figure::published`].
#[derive(Clone, Copy, Debug)]
pub struct CurveProvenance {
    /// The figure's ID.
    pub figure_id: &'static str,
    /// The curve's name. An empty name stands for every reference curve that has no entry of its own.
    pub curve_name: &'static str,
    /// Where its numbers come from.
    pub provenance: CurveDataSource,
}

/// A computed point of a figure: the index of its curve, x and y.
pub type CurvePoint = (usize, f64, f64);

/// How Potholes computes its own version of a published figure.
#[derive(Clone, Copy, Debug)]
pub enum FigureMethod {
    /// The cumulative distribution of a measure over many seeds, with one curve per setting and the fraction of runs on the
    /// vertical axis. A run without a value, such as one that ends before a leader is elected, counts as infinite.
    Distribution {
        /// The ID of the lab's measure to plot.
        measure: &'static str,
        /// The curves.
        settings: &'static [CurveScenario],
        /// The number of runs per curve.
        seeds: u64,
        /// How long each run is.
        length: Span,
    },
    /// A summary of a measure as one parameter varies.
    Along {
        /// The ID of the parameter that varies along the x axis.
        parameter: &'static str,
        /// The parameter's values as text. The number in each gives its position on the axis.
        values: &'static [&'static str],
        /// The ID of the lab's measure to plot.
        measure: &'static str,
        /// The statistic to plot.
        summary: Statistic,
        /// The curves.
        settings: &'static [CurveScenario],
        /// The number of runs per point.
        seeds: u64,
        /// How long each run is.
        length: Span,
    },
    /// Computed directly from the algorithm, in parts that each take a few milliseconds.
    Computed {
        /// The curves' names.
        names: &'static [&'static str],
        /// The number of parts.
        parts: u32,
        /// Computes the points of one part.
        part: fn(u32) -> Vec<CurvePoint>,
    },
}

/// The parameters and commands of a curve.
#[derive(Clone, Copy, Debug)]
pub struct CurveScenario {
    /// The curve's name, which matches the published curve's if there is one.
    pub name: &'static str,
    /// Parameter assignments, such as `election_min=150ms`.
    pub set: &'static [&'static str],
    /// Timed commands: `2s crash @leader`. With a range, as in `2s..2.075s crash @leader`, each seed picks a random time.
    pub at: &'static [&'static str],
}

/// The statistic that reduces the values of many runs to one point.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Statistic {
    /// The mean.
    Mean,
    /// A percentile, in basis points.
    Percentile(u16),
}

crate::deprecated::aliases!(figure);
