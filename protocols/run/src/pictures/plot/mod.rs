//! Time series of one run: request rates, latency percentiles, numbers in facts, and cumulative metrics.
//!
//! A [`Plot`] defines a set of curves. [`PlotDataCache`] follows a [`Playback`] and holds their points. Points are appended as
//! the trace grows and never recomputed, so the cost per frame depends on the new events rather than the length of the
//! run.
//!
//! # Windows
//! Rates and percentiles use a trailing window, so a point never depends on later events. The window is a thirtieth of
//! the run, rounded up to 1, 2 or 5 times a power of ten (1 s for a 30 s run; see [`sliding_window_length`]), with a point every tenth
//! of a window. The part of a window before the start of the run counts as empty. A window with no responses has no
//! percentile, which leaves a gap (NaN).
//!
//! A number in a fact holds until the actor's next such fact. A metric covers the run from its start to the point. Only
//! the lab can compute it, so the run is simulated a second time, incrementally.
//!
//! - `series_builder`: rates, percentiles and facts, accumulated as the trace grows.
//! - `measures`: the lab's metrics at successive points.
//! - [`time_series`]: downsampling of long curves to the width of a chart.

mod measures;
mod series_builder;
pub(crate) mod time_series;

use crate::pictures::figure::distribution::round_up_to_nice_step;
use crate::playback::Playback;
use crate::run::{Run, enabled_commands};
use measures::MeasureSampler;
use series_builder::QuantitySeriesBuilder;
use sim::collections::ordered::SortedSet;
use sim::figure::{self, PlottedQuantity};
use sim::ids::ActorId;
use sim::kit::ordinal;
use sim::lab::Lab;
use sim::names::{DisplayNames, NameKind};
use sim::time::{RunPosition, Span, Time};
use sim::trace::Trace;
use sim::trace::timeline_data::Value;
use time_series::TimeSeries;

/// The number of points that a rate or latency plot has within the length of one sliding window. With 10, a window of 1 s gives a
/// point every 100 ms.
pub const POINTS_PER_SLIDING_WINDOW: u64 = 10;
/// The number of sliding windows that fit end to end in a run, which sets the window length for plots of rates and percentiles.
/// That length is then rounded up, so fewer may fit.
const SLIDING_WINDOWS_PER_RUN: u64 = 30;

/// Returns the length of the sliding window over which rates and latency percentiles are plotted, for a run that ends at `end`.
/// It is a thirtieth of the run, rounded up to 1, 2 or 5 times a power of ten.
pub fn sliding_window_length(end: Time) -> Span {
    let nanos =
        round_up_to_nice_step(end.0.max(SLIDING_WINDOWS_PER_RUN) as f64 / SLIDING_WINDOWS_PER_RUN as f64);
    // Round up to a multiple of `POINTS_PER_SLIDING_WINDOW`, so that every point falls on a whole nanosecond.
    Span(
        (nanos as u64).max(POINTS_PER_SLIDING_WINDOW).div_ceil(POINTS_PER_SLIDING_WINDOW)
            * POINTS_PER_SLIDING_WINDOW,
    )
}

/// Where a curve's values come from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PlotLineSource {
    /// A quantity derived from the trace.
    Quantity(PlottedQuantity),
    /// The lab's metric at this index.
    Measure(usize),
}

/// The definition of a chart of one or more lines against the run's virtual time. All the lines have the same unit.
#[derive(Clone, Debug, PartialEq)]
pub struct Plot {
    /// A stable ID for saving the selection, such as `operations`, `fact committed 0` or `measure leaderless`.
    pub id: String,
    /// The title, such as `Operations per second`.
    pub title: String,
    /// The unit of the values, such as `1/s`.
    pub unit: String,
    /// A one-sentence description of what the chart shows.
    pub doc: String,
    /// The name and source of each curve.
    pub lines: Vec<(String, PlotLineSource)>,
}

/// A curve to draw.
#[derive(Clone, Debug)]
pub struct PlotLine<'a> {
    /// The legend label, such as `succeeded` or `n1`.
    pub name: String,
    /// The actor, if the plot has one curve per actor.
    pub actor: Option<ActorId>,
    /// The points, as `(seconds, value)`.
    pub series: &'a TimeSeries,
    /// An extra `(seconds, value)` point that extends the line to the latest simulated time, if that is after the last point of
    /// `series`.
    pub tail: Option<(f64, f64)>,
}

impl Plot {
    fn new(id: &str, title: &str, unit: &str, doc: &str, lines: &[(&str, PlottedQuantity)]) -> Self {
        let line = |(name, quantity): &(&str, PlottedQuantity)| {
            ((*name).to_owned(), PlotLineSource::Quantity(*quantity))
        };
        Self {
            id: id.to_owned(),
            title: title.to_owned(),
            unit: unit.to_owned(),
            doc: doc.to_owned(),
            lines: lines.iter().map(line).collect(),
        }
    }

    /// Converts a plot that a lab defines.
    fn from_lab_plot(plot: &figure::Plot) -> Self {
        let titles: Vec<_> = plot.lines.iter().map(|line| line.name).collect();
        let lines: Vec<(&str, PlottedQuantity)> =
            titles.iter().zip(plot.lines).map(|(title, line)| (&**title, line.quantity)).collect();
        Self::new(plot.id, plot.title, plot.unit, plot.doc, &lines)
    }

    /// Creates a plot of a number that actors report in the trace's `facts`, with one curve per actor. `name` is the kind of
    /// record, such as `committed`, and `field_index` selects one of its fields.
    pub fn for_fact_field(name: &'static str, field_index: u8) -> Self {
        Self::for_titled_fact_field(DisplayNames::WITHOUT_LAB_SPECIFIC_NAMES, name, field_index)
    }

    fn for_titled_fact_field(names: DisplayNames, name: &'static str, field_index: u8) -> Self {
        let event = names.title(NameKind::Fact, name);
        let title = format!("Field {} of “{event}” events", u16::from(field_index) + 1);
        let doc = format!(
            "The {} value in each node's most recent “{event}” event.",
            ordinal(u64::from(field_index) + 1)
        );
        let quantity = PlottedQuantity::Fact { name, value: field_index, sum: false };
        Self::new(&format!("fact {name} {field_index}"), &title, "", &doc, &[("", quantity)])
    }

    /// Creates a plot of the lab's metric at `measure_index`, or returns `None` if there is no such metric. The plot is
    /// cumulative: its value at time `t` is the metric computed over the run from the start to `t`.
    pub fn for_measure(lab: &dyn Lab, measure_index: usize) -> Option<Self> {
        let measure = lab.measures().get(measure_index)?;
        Some(Self {
            id: format!("measure {}", measure.id),
            title: format!("{} so far", lab.names().title(NameKind::Measure, measure.id)),
            unit: measure.unit.to_owned(),
            doc: format!("{} Measured from the start of the run up to each point.", measure.doc),
            lines: vec![(String::new(), PlotLineSource::Measure(measure_index))],
        })
    }
}

/// Returns the lab's own plots, followed by the common plots that it does not override.
pub fn default_plots(lab: &dyn Lab) -> Vec<Plot> {
    let percentile = |of| PlottedQuantity::Latency(of);
    let mut plots: Vec<Plot> = lab.plots().iter().map(Plot::from_lab_plot).collect();
    let common = [
        Plot::new(
            "operations",
            "Operations per second",
            "1/s",
            "How many requests clients sent, how many succeeded, and how many failed or timed out.",
            &[
                ("succeeded", PlottedQuantity::SuccessRate),
                ("failed or timed out", PlottedQuantity::FailureRate),
                ("sent", PlottedQuantity::RequestRate),
            ],
        ),
        Plot::new(
            "latency",
            "Latency",
            "ms",
            "The median and 99th percentile latency of the requests that succeeded.",
            &[("median", percentile(5_000)), ("p99", percentile(9_900))],
        ),
    ];
    for plot in common {
        if plots.iter().all(|own| own.id != plot.id) {
            plots.push(plot);
        }
    }
    plots
}

/// Returns the [`default_plots`], without any that only repeats the curves of an earlier one.
pub fn distinct_plots(lab: &dyn Lab) -> Vec<Plot> {
    let mut plots: Vec<Plot> = Vec::new();
    for plot in default_plots(lab) {
        let covers = |other: &Plot| plot.lines.iter().all(|own| other.lines.iter().any(|it| it.1 == own.1));
        if !plots.iter().any(covers) {
            plots.push(plot);
        }
    }
    plots
}

/// Returns every plot that the user can choose. These are the [`default_plots`], one for each of the lab's metrics, and one for
/// each integer field of the recent records in `trace.facts`.
pub fn available_plots(lab: &dyn Lab, trace: &Trace) -> Vec<Plot> {
    let measures = (0..lab.measures().len()).filter_map(|at| Plot::for_measure(lab, at));
    let facts = plottable_fact_fields(trace)
        .into_iter()
        .map(|(name, value)| Plot::for_titled_fact_field(lab.names(), name, value));
    default_plots(lab).into_iter().chain(measures).chain(facts).collect()
}

/// Returns the plot with this ID, if there is one. An ID such as `fact committed 0` names a field of a record that actors report,
/// and is found only once `trace.facts` has such a record.
pub fn find_plot_by_id(lab: &dyn Lab, trace: &Trace, id: &str) -> Option<Plot> {
    if let Some(plot) = default_plots(lab).into_iter().find(|plot| plot.id == id) {
        return Some(plot);
    }
    if let Some(name) = id.strip_prefix("measure ") {
        return Plot::for_measure(lab, lab.measures().iter().position(|measure| measure.id == name)?);
    }
    let (name, value) = id.strip_prefix("fact ")?.rsplit_once(' ')?;
    let fact = trace.facts.iter().rev().find(|fact| fact.name == name)?;
    Some(Plot::for_titled_fact_field(lab.names(), fact.name, value.parse().ok()?))
}

/// Returns `(record name, field index)` for each integer field of the records that actors have reported in `trace.facts`. Only
/// the latest 4,000 records are scanned, on the assumption that every kind of record keeps recurring.
fn plottable_fact_fields(trace: &Trace) -> SortedSet<(&'static str, u8)> {
    const MAX_FACTS_SCANNED: usize = 4_000;
    let mut found = SortedSet::new();
    for fact in trace.facts.iter().rev().take(MAX_FACTS_SCANNED) {
        for (at, value) in (0u8..).zip(fact.values.iter()) {
            if matches!(value, Value::Int(_)) {
                found.insert((fact.name, at));
            }
        }
    }
    found
}

/// The points of the selected plots, updated incrementally as a run grows. See the module documentation.
#[derive(Default)]
pub struct PlotDataCache {
    /// The run that the cached points belong to, and how far into it they reach. The cache is cleared if an edit changes the run
    /// at or before that moment.
    points_computed_up_to: Option<(Run, RunPosition)>,
    series_builders: Vec<QuantitySeriesBuilder>,
    measure_sampler: Option<MeasureSampler>,
}

impl PlotDataCache {
    /// Brings the points of `selected_plots` up to date with `playback`. Plots of the lab's metrics need a second simulation of
    /// the run, which advances by about `max_events` events at most. Returns true if another call is needed to catch up.
    pub fn update_incrementally(
        &mut self,
        playback: &Playback,
        selected_plots: &[Plot],
        max_events: u64,
    ) -> bool {
        let (run, frontier) = (playback.run(), playback.latest_simulated_moment());
        if self
            .points_computed_up_to
            .as_ref()
            .is_some_and(|(fed, upto)| !have_same_inputs_until(fed, run, *upto))
        {
            *self = Self::default();
        }
        let sources = || selected_plots.iter().flat_map(|plot| plot.lines.iter().map(|(_, source)| *source));
        for source in sources() {
            if let PlotLineSource::Quantity(quantity) = source
                && !self.series_builders.iter().any(|track| track.quantity == quantity)
            {
                let mut track = QuantitySeriesBuilder::new(quantity, sliding_window_length(run.end));
                if let Some((actor, value)) = run.lab().initial_value(quantity, &run.parameters) {
                    track.set_initial_value(actor, value);
                }
                track.set_other_sources(run.lab().other_plot_sources(quantity));
                self.series_builders.push(track);
            }
        }
        self.series_builders
            .retain(|track| sources().any(|source| source == PlotLineSource::Quantity(track.quantity)));
        for track in &mut self.series_builders {
            track.process_new_records(playback.trace(), frontier.at);
        }
        // Points beyond the current frontier are still valid, because the run's past has not changed.
        let upto = self.points_computed_up_to.take().map_or(frontier, |(_, upto)| upto.max(frontier));
        self.points_computed_up_to = Some((run.clone(), upto));
        if !sources().any(|source| matches!(source, PlotLineSource::Measure(_))) {
            self.measure_sampler = None;
            return false;
        }
        let measures = self.measure_sampler.get_or_insert_with(|| MeasureSampler::new(run));
        measures.advance_sampling(run, frontier, max_events)
    }

    /// Returns the curves of a plot. Per-actor curves are ordered by actor.
    pub fn lines(&self, plot: &Plot) -> Vec<PlotLine<'_>> {
        plot.lines.iter().flat_map(|(name, source)| self.lines_for_source(name, *source)).collect()
    }

    fn lines_for_source(&self, name: &str, source: PlotLineSource) -> Vec<PlotLine<'_>> {
        match source {
            PlotLineSource::Quantity(quantity) => {
                let track = self.series_builders.iter().find(|track| track.quantity == quantity);
                track.map(|track| track.plot_lines(name)).unwrap_or_default()
            }
            PlotLineSource::Measure(at) => {
                let series = self.measure_sampler.as_ref().and_then(|measures| measures.series(at));
                let line = |series| PlotLine { name: name.to_owned(), actor: None, series, tail: None };
                series.map(line).into_iter().collect()
            }
        }
    }
}

/// Whether two runs have the same inputs up to `upto`, and therefore the same events.
fn have_same_inputs_until(one: &Run, other: &Run, upto: RunPosition) -> bool {
    let same = one.has_same_lab(other)
        && one.parameters == other.parameters
        && (one.seed, one.chaos, one.end) == (other.seed, other.chaos, other.end);
    same && (one.commands == other.commands || {
        let before = |run: &Run| {
            let mut commands = enabled_commands(&run.commands);
            commands.retain(|timed| timed.at <= upto);
            commands
        };
        before(one) == before(other)
    })
}

#[cfg(test)]
mod tests;
