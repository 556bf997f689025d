//! Accumulates the time series of one quantity as a trace grows.

use super::time_series::TimeSeries;
use super::{POINTS_PER_SLIDING_WINDOW, PlotLine};
use sim::collections::ordered::SortedMap;
use sim::figure::PlottedQuantity;
use sim::ids::ActorId;
use sim::time::{Span, Time};
use sim::trace::timeline_data::{OperationOutcome, TimelineActorState, Value};
use sim::trace::{HistoryStep, Trace};

/// Builds the time series of one plotted quantity, such as a rate or a latency percentile, incrementally as the trace grows.
pub(super) struct QuantitySeriesBuilder {
    pub quantity: PlottedQuantity,
    /// The number of trace records processed so far. They are entries of `trace.history` for a rate or a latency, and of
    /// `trace.facts` for a number that actors report.
    processed_record_count: usize,
    accumulator: SeriesAccumulator,
}

enum SeriesAccumulator {
    Rate(RateSeries),
    Latency(LatencySeries),
    Fact(FactFieldTimeSeries),
    /// Each node's term or view number over time. The map holds, for each node, how many of the role and state changes in its
    /// timeline lane have been processed.
    TermsByNode(FactFieldTimeSeries, SortedMap<ActorId, usize>),
}

impl QuantitySeriesBuilder {
    pub fn new(quantity: PlottedQuantity, window: Span) -> Self {
        let accumulator = match quantity {
            PlottedQuantity::SuccessRate | PlottedQuantity::FailureRate | PlottedQuantity::RequestRate => {
                SeriesAccumulator::Rate(RateSeries::new(window))
            }
            PlottedQuantity::Latency(of) => SeriesAccumulator::Latency(LatencySeries::new(window, of)),
            PlottedQuantity::Fact { name, value: field_index, sum: with_sum } => {
                SeriesAccumulator::Fact(FactFieldTimeSeries::new(name, field_index, with_sum))
            }
            PlottedQuantity::TermOrViewNumber => {
                SeriesAccumulator::TermsByNode(FactFieldTimeSeries::new("", 0, false), SortedMap::new())
            }
        };
        Self { quantity, processed_record_count: 0, accumulator }
    }

    pub fn set_other_sources(&mut self, sources: &'static [(&'static str, u8)]) {
        if let SeriesAccumulator::Fact(facts) = &mut self.accumulator {
            facts.other_sources = sources;
        }
    }

    /// Starts the series for `actor` with `value` at time zero. Does nothing unless the plot shows a number that actors report in
    /// the trace's `facts`.
    pub fn set_initial_value(&mut self, actor: ActorId, value: f64) {
        if let SeriesAccumulator::Fact(facts) = &mut self.accumulator {
            facts.add_sample(actor, Time::ZERO, value);
        }
    }

    /// Extends the series with the records added to `trace` since the last call. The run must have been simulated up to the time
    /// `up_to`, because the points until then are finalised.
    pub fn process_new_records(&mut self, trace: &Trace, up_to: Time) {
        let Self { quantity, processed_record_count, accumulator } = self;
        match accumulator {
            SeriesAccumulator::Rate(rate) => {
                for (_, step) in trace.history.get(*processed_record_count..).unwrap_or_default() {
                    if let Some(at) = time_counted_toward_rate(*quantity, trace, *step) {
                        rate.count_event(at);
                    }
                }
                rate.close_buckets_until(up_to);
                *processed_record_count = (*processed_record_count).max(trace.history.len());
            }
            SeriesAccumulator::Latency(latency) => {
                for (_, step) in trace.history.get(*processed_record_count..).unwrap_or_default() {
                    if let Some((at, latency_ms)) = completion_and_latency_ms(trace, *step) {
                        latency.add_sample(at, latency_ms);
                    }
                }
                latency.close_buckets_until(up_to);
                *processed_record_count = (*processed_record_count).max(trace.history.len());
            }
            SeriesAccumulator::Fact(facts) => {
                for fact in trace.facts.range(*processed_record_count..) {
                    let mut sources = [(facts.fact_name, facts.field_index)]
                        .into_iter()
                        .chain(facts.other_sources.iter().copied());
                    if let Some((_, index)) = sources.find(|(name, _)| *name == fact.name)
                        && let Some(Value::Int(number)) = fact.values.get(usize::from(index))
                    {
                        facts.add_sample(fact.actor, fact.at, *number as f64);
                    }
                }
                *processed_record_count = (*processed_record_count).max(trace.facts.len());
                facts.processed_until_seconds = facts.processed_until_seconds.max(up_to.seconds());
            }
            SeriesAccumulator::TermsByNode(facts, processed_record_count) => {
                for lane in &trace.timeline.lanes {
                    let processed_record_count = processed_record_count.entry(lane.actor).or_default();
                    for band in lane.bands.iter().skip(*processed_record_count) {
                        if let TimelineActorState::Role(role) = band.state {
                            facts.add_sample(lane.actor, band.from, role.version as f64);
                        }
                    }
                    *processed_record_count = lane.bands.len();
                }
                facts.processed_until_seconds = facts.processed_until_seconds.max(up_to.seconds());
            }
        }
    }

    pub fn plot_lines(&self, name: &str) -> Vec<PlotLine<'_>> {
        let line = |series, tail| PlotLine { name: name.to_owned(), actor: None, series, tail };
        match &self.accumulator {
            SeriesAccumulator::Rate(rate) => vec![line(&rate.series, rate.point_for_incomplete_bucket())],
            SeriesAccumulator::Latency(latency) => {
                vec![line(&latency.series, latency.point_for_unclosed_bucket())]
            }
            SeriesAccumulator::Fact(facts) | SeriesAccumulator::TermsByNode(facts, _) => {
                facts.plot_lines(name)
            }
        }
    }
}

/// Returns the time at which to count the history step `step` in the rate `quantity`: the invocation time for the request rate,
/// and the completion time for the success or failure rate. Returns `None` if that rate does not count the step.
fn time_counted_toward_rate(quantity: PlottedQuantity, trace: &Trace, step: HistoryStep) -> Option<Time> {
    let (HistoryStep::Invoked(id) | HistoryStep::Completed(id)) = step;
    let operation = trace.timeline.operations.get(usize::try_from(id.0).ok()?)?;
    match (quantity, step) {
        (PlottedQuantity::RequestRate, HistoryStep::Invoked(_)) => Some(operation.invoked),
        (PlottedQuantity::SuccessRate, HistoryStep::Completed(_))
            if operation.outcome == OperationOutcome::Ok =>
        {
            operation.completed
        }
        (PlottedQuantity::FailureRate, HistoryStep::Completed(_))
            if operation.outcome != OperationOutcome::Ok =>
        {
            operation.completed
        }
        _ => None,
    }
}

/// If the history entry `step` completes a successful operation, returns the completion time and the operation's latency in
/// milliseconds.
fn completion_and_latency_ms(trace: &Trace, step: HistoryStep) -> Option<(Time, f64)> {
    let HistoryStep::Completed(id) = step else { return None };
    let operation = trace.timeline.operations.get(usize::try_from(id.0).ok()?)?;
    let at = operation.completed.filter(|_| operation.outcome == OperationOutcome::Ok)?;
    Some((at, at.since(operation.invoked).0 as f64 / 1e6))
}

/// Divides time into equal buckets, with [`POINTS_PER_SLIDING_WINDOW`] buckets in each sliding window. Bucket `n` covers the
/// times in `(n * width_nanos, (n + 1) * width_nanos]`.
#[derive(Clone, Copy)]
struct TimeBuckets {
    width_nanos: u64,
}

impl TimeBuckets {
    fn new(window: Span) -> Self {
        Self { width_nanos: (window.0 / POINTS_PER_SLIDING_WINDOW).max(1) }
    }

    /// The index of the bucket that contains `at`.
    fn index_at(self, at: Time) -> usize {
        usize::try_from(at.0.saturating_sub(1) / self.width_nanos).unwrap_or(usize::MAX)
    }

    /// The end of a bucket, in seconds.
    fn end_seconds(self, bucket: usize) -> f64 {
        Span(self.width_nanos).seconds() * (bucket + 1) as f64
    }

    /// The number of buckets that are complete at time `up_to`.
    fn completed_bucket_count_at(self, up_to: Time) -> usize {
        usize::try_from(up_to.0 / self.width_nanos).unwrap_or(usize::MAX)
    }

    /// The first bucket of the window that ends with `bucket`.
    fn window_start_bucket(bucket: usize) -> usize {
        (bucket + 1).saturating_sub(POINTS_PER_SLIDING_WINDOW as usize)
    }
}

/// Builds the time series of an operation rate, such as successes per second. Each point is the average over the sliding window
/// that ends at that point.
struct RateSeries {
    buckets: TimeBuckets,
    window: Span,
    counts_by_bucket: Vec<u32>,
    series: TimeSeries,
    closed_bucket_count: usize,
    processed_until: Time,
}

impl RateSeries {
    fn new(window: Span) -> Self {
        let mut series = TimeSeries::new_linearly_interpolated();
        series.push(0.0, 0.0);
        Self {
            buckets: TimeBuckets::new(window),
            window,
            counts_by_bucket: Vec::new(),
            series,
            closed_bucket_count: 0,
            processed_until: Time::ZERO,
        }
    }

    fn count_event(&mut self, at: Time) {
        let bucket = self.buckets.index_at(at);
        if self.counts_by_bucket.len() <= bucket {
            self.counts_by_bucket.resize(bucket + 1, 0);
        }
        self.counts_by_bucket[bucket] += 1;
    }

    /// The number of counted operations per second in the sliding window whose last bucket has the index `bucket`.
    fn rate_in_window_ending_at(&self, bucket: usize) -> f64 {
        let counts =
            self.counts_by_bucket.get(TimeBuckets::window_start_bucket(bucket)..).unwrap_or_default();
        let count: u32 = counts.iter().take((bucket + 1).min(POINTS_PER_SLIDING_WINDOW as usize)).sum();
        f64::from(count) / self.window.seconds()
    }

    fn close_buckets_until(&mut self, up_to: Time) {
        self.processed_until = self.processed_until.max(up_to);
        for bucket in self.closed_bucket_count..self.buckets.completed_bucket_count_at(up_to) {
            let rate = self.rate_in_window_ending_at(bucket);
            self.series.push(self.buckets.end_seconds(bucket), rate);
            self.closed_bucket_count = bucket + 1;
        }
    }

    /// The provisional `(seconds, rate)` point for the current bucket, if that bucket has started but is not complete.
    fn point_for_incomplete_bucket(&self) -> Option<(f64, f64)> {
        let at = self.processed_until.seconds();
        (at > self.buckets.end_seconds(self.closed_bucket_count) - Span(self.buckets.width_nanos).seconds())
            .then(|| (at, self.rate_in_window_ending_at(self.closed_bucket_count)))
    }
}

/// Builds the time series of one latency percentile. Each point covers the responses in the sliding window that ends at that
/// point.
struct LatencySeries {
    buckets: TimeBuckets,
    /// The percentile in basis points: 9,900 is p99.
    percentile_basis_points: u16,
    /// The latencies in milliseconds, in order of completion.
    latencies_ms: Vec<f64>,
    /// The index in `latencies_ms` at which each bucket starts.
    bucket_start_indices: Vec<usize>,
    series: TimeSeries,
    closed_bucket_count: usize,
    processed_until: Time,
}

impl LatencySeries {
    fn new(window: Span, percentile_basis_points: u16) -> Self {
        let buckets = TimeBuckets::new(window);
        Self {
            buckets,
            percentile_basis_points,
            latencies_ms: Vec::new(),
            bucket_start_indices: vec![0],
            series: TimeSeries::new_linearly_interpolated(),
            closed_bucket_count: 0,
            processed_until: Time::ZERO,
        }
    }

    fn add_sample(&mut self, at: Time, latency_ms: f64) {
        let bucket = self.buckets.index_at(at);
        if self.bucket_start_indices.len() <= bucket {
            self.bucket_start_indices.resize(bucket + 1, self.latencies_ms.len());
        }
        self.latencies_ms.push(latency_ms);
    }

    /// The nearest-rank percentile of the window that ends with `bucket`, or NaN if it has no responses.
    fn window_percentile(&self, bucket: usize) -> f64 {
        let start =
            |bucket: usize| self.bucket_start_indices.get(bucket).copied().unwrap_or(self.latencies_ms.len());
        let mut latencies =
            self.latencies_ms[start(TimeBuckets::window_start_bucket(bucket))..start(bucket + 1)].to_vec();
        let rank = (latencies.len() * usize::from(self.percentile_basis_points)).div_ceil(10_000).max(1) - 1;
        if rank >= latencies.len() {
            return f64::NAN;
        }
        latencies.sort_by(f64::total_cmp);
        latencies[rank]
    }

    fn close_buckets_until(&mut self, up_to: Time) {
        self.processed_until = self.processed_until.max(up_to);
        for bucket in self.closed_bucket_count..self.buckets.completed_bucket_count_at(up_to) {
            let value = self.window_percentile(bucket);
            self.series.push(self.buckets.end_seconds(bucket), value);
            self.closed_bucket_count = bucket + 1;
        }
    }

    fn point_for_unclosed_bucket(&self) -> Option<(f64, f64)> {
        let at = self.processed_until.seconds();
        let begun = at
            > self.buckets.end_seconds(self.closed_bucket_count) - Span(self.buckets.width_nanos).seconds();
        begun
            .then(|| (at, self.window_percentile(self.closed_bucket_count)))
            .filter(|(_, value)| value.is_finite())
    }
}

/// Builds one time series per actor from a number that actors report in `trace.facts`, such as a commit index. `fact_name` and
/// `field_index` select the number.
struct FactFieldTimeSeries {
    fact_name: &'static str,
    field_index: u8,
    other_sources: &'static [(&'static str, u8)],
    /// The sum over all actors, if the plot asks for it.
    sum_over_actors: Option<TimeSeries>,
    series_by_actor: SortedMap<ActorId, TimeSeries>,
    processed_until_seconds: f64,
}

impl FactFieldTimeSeries {
    fn new(fact_name: &'static str, field_index: u8, with_sum: bool) -> Self {
        Self {
            fact_name,
            field_index,
            other_sources: &[],
            sum_over_actors: with_sum.then(TimeSeries::step_function),
            series_by_actor: SortedMap::new(),
            processed_until_seconds: 0.0,
        }
    }

    fn add_sample(&mut self, actor: ActorId, at: Time, number: f64) {
        let series = self.series_by_actor.entry(actor).or_insert_with(TimeSeries::step_function);
        let before = series.points().last().map_or(0.0, |point| point.1);
        if let Some(sum) = &mut self.sum_over_actors {
            let total = sum.points().last().map_or(0.0, |point| point.1);
            sum.push(at.seconds(), total - before + number);
        }
        series.push(at.seconds(), number);
    }

    fn plot_lines(&self, name: &str) -> Vec<PlotLine<'_>> {
        let tail = |series: &TimeSeries| {
            series.points().last().map(|point| (self.processed_until_seconds.max(point.0), point.1))
        };
        if let Some(series) = &self.sum_over_actors {
            return vec![PlotLine { name: name.to_owned(), actor: None, series, tail: tail(series) }];
        }
        let one = |(actor, series): (&ActorId, _)| {
            let of = if name.is_empty() { actor.to_string() } else { format!("{name} {actor}") };
            PlotLine { name: of, actor: Some(*actor), series, tail: tail(series) }
        };
        self.series_by_actor.iter().map(one).collect()
    }
}
