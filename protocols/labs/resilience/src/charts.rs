//! Helpers for the labs' whiteboards: a window over the last few seconds of a run, and charts of that window.

use sim::command::Command;
use sim::trace::timeline_data::TimelineActorState;
use sim::whiteboard::{Chart, DiagramItem, ItemStyle, TraceSoFar};
use sim::{ActorId, Span, Time};

const NANOS_PER_SECOND: u64 = 1_000_000_000;
/// The simulated time between consecutive samples on a chart, in nanoseconds.
const CHART_POINT_INTERVAL_NANOS: u64 = NANOS_PER_SECOND / 4;

/// Facts that actors reported, oldest first, as (time, reporting actor, fact).
pub type TimedFacts<'a, F> = [(Time, ActorId, &'a F)];

/// The points of a line on a chart, as (time in seconds, value) pairs.
pub type CurvePoints = Vec<(f64, f64)>;

/// The time range that a lab's charts cover, with the trace that supplies their data. The range ends at the moment being
/// displayed.
pub struct ChartTimeWindow<'a> {
    pub trace_so_far: TraceSoFar<'a>,
    /// The start of the time window, in simulated time.
    pub starts_at: Time,
}

impl<'a> ChartTimeWindow<'a> {
    pub fn new(past: &TraceSoFar<'a>, length: Span) -> Self {
        Self { trace_so_far: *past, starts_at: Time(past.now().0.saturating_sub(length.0)) }
    }

    /// Like [`Self::new`], but a lesson's scene shows only its own period and a little of what came before.
    pub fn for_scene(past: &TraceSoFar<'a>, length: Span) -> Self {
        let usual = Self::new(past, length);
        let lead_in = past.scene_start().map_or(0, |start| start.0.saturating_sub(2 * NANOS_PER_SECOND));
        Self { starts_at: usual.starts_at.max(Time(lead_in)), ..usual }
    }

    /// Returns the periods in this window during which a command had slowed a node down, as `(start, end, node)`.
    pub fn slowdowns(&self) -> Vec<(Time, Time, ActorId)> {
        let past = &self.trace_so_far;
        let commands =
            past.trace().timeline.marks.iter().take_while(|mark| mark.event < past.next_event_id());
        let mut periods: Vec<(Time, Time, ActorId)> = Vec::new();
        for mark in commands {
            let (nodes, slowed_until) = match mark.command.as_ref() {
                Some(Command::Slow { who, factor, span, .. }) => (
                    std::slice::from_ref(who),
                    (*factor > 1).then(|| span.map_or(past.now(), |span| mark.at + span)),
                ),
                Some(Command::Heal(nodes)) => (&nodes[..], None),
                _ => continue,
            };

            for (_, end, node) in &mut periods {
                if nodes.is_empty() || nodes.iter().any(|who| who.actor() == Some(*node)) {
                    *end = mark.at.min(*end);
                }
            }
            let slowed = slowed_until.zip(nodes.first().and_then(|who| who.actor()));
            periods.extend(slowed.map(|(end, node)| (mark.at, end.min(past.now()), node)));
        }
        periods.retain(|(_, end, _)| *end > self.starts_at);
        periods
    }

    /// Splits this window into one-second `(start, end)` ranges, so that a busy run can be read piece by piece despite the limit
    /// on a trace query's results. The ranges also cover the second before the window, because each point of a rate curve counts
    /// the preceding second.
    pub fn one_second_periods(&self) -> Vec<(Time, Time)> {
        let first = (self.starts_at.0 / NANOS_PER_SECOND).saturating_sub(1);
        let period = |second| (Time(second * NANOS_PER_SECOND), Time((second + 1) * NANOS_PER_SECOND - 1));
        (first..=self.trace_so_far.now().0 / NANOS_PER_SECOND).map(period).collect()
    }

    /// Returns the events of type `F` that actors reported in this window and shortly before it (see
    /// [`Self::one_second_periods`]), as `(time, reporting actor, event)`.
    pub fn facts<F: sim::protocol::Fact>(&self) -> Vec<(Time, ActorId, &'a F)> {
        self.one_second_periods().into_iter().flat_map(|second| self.trace_so_far.facts(second)).collect()
    }

    /// Returns true if the first violation in the run so far broke the guarantee or invariant `guarantee_id`. Returns false if
    /// there has been no violation.
    pub fn is_first_violation_of(&self, guarantee_id: &str) -> bool {
        self.trace_so_far.violation().is_some_and(|violation| violation.id == guarantee_id)
    }

    /// Returns a chart with no curves yet, whose x-axis covers this time window and whose y-axis is labelled `unit`.
    pub fn empty_chart(&self, unit: &'static str) -> Chart {
        let mut chart = Chart::over_time(unit);
        chart.x_axis.range = Some((self.starts_at.seconds(), self.trace_so_far.now().seconds().max(2.0)));
        chart
    }

    /// Returns the times at which the charts sample their data: every quarter of a second within this window.
    pub fn sample_times(&self) -> impl Iterator<Item = Time> {
        let step = CHART_POINT_INTERVAL_NANOS;
        (self.starts_at.0.div_ceil(step)..=self.trace_so_far.now().0 / step).map(move |n| Time(n * step))
    }

    /// Returns a curve of events per second, given the events' `event_times` in ascending order. Each point counts the events in the
    /// second before it.
    pub fn events_per_second_curve(&self, event_times: &[Time]) -> CurvePoints {
        let until = |end: Time| event_times.partition_point(|at| *at <= end);
        let count =
            |end: Time| until(end) - event_times.partition_point(|at| at.0 + NANOS_PER_SECOND <= end.0);
        self.sample_times().map(|end| (end.seconds(), count(end) as f64)).collect()
    }

    /// Returns the curve of a value that changes in steps, such as a connection count. `changes` lists `(time, new value)` pairs,
    /// oldest first, and the curve ends at `current_value` at the moment being displayed. Of changes that are close together,
    /// only the peak and the last are kept.
    pub fn gauge_curve(&self, changes: &[(Time, u32)], current_value: u32) -> CurvePoints {
        let early = changes.partition_point(|(at, _)| *at < self.starts_at);
        let first = changes.get(early.saturating_sub(1)).map_or(current_value, |(_, value)| *value);
        let mut value = if self.starts_at == Time::ZERO { 0 } else { first };
        let mut points = vec![(self.starts_at.seconds(), f64::from(value))];
        let bucket = |at: Time| at.0 / (CHART_POINT_INTERVAL_NANOS / 2);
        for close in changes[early..].chunk_by(|one, next| bucket(one.0) == bucket(next.0)) {
            let peak = close.iter().fold(close[0], |peak, next| if next.1 > peak.1 { *next } else { peak });
            let last = close[close.len() - 1];
            value = last.1;
            points.extend([peak, last].map(|(at, value)| (at.seconds(), f64::from(value))));
        }
        points.extend(
            [value, current_value].map(|value| (self.trace_so_far.now().seconds(), f64::from(value))),
        );
        points
    }

    /// Shades the times when a node was down or paused.
    pub fn shade_outages(&self, chart: &mut Chart, node: ActorId) {
        let period = (self.starts_at, self.trace_so_far.now());
        for (from, to, state) in self.trace_so_far.actor_states(node, period) {
            let state = match state {
                TimelineActorState::Down => "down",
                TimelineActorState::Paused => "paused",
                _ => continue,
            };
            let label = DiagramItem::new(&format!("{node} {state}"), ItemStyle::Down);
            chart.labelled_x_ranges.push((from.seconds(), to.seconds(), label));
        }
    }
}

/// [`ItemStyle::Violation`] if `is_violation`, and otherwise `default_style`.
pub fn violation_style_if(is_violation: bool, default_style: ItemStyle) -> ItemStyle {
    if is_violation { ItemStyle::Violation } else { default_style }
}
