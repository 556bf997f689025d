//! The timeline's horizontal axis: converts between times and x coordinates, with zoom and pan.
//!
//! Times are first mapped to *positions*. A position is measured in seconds or, when spacing by event, in messages sent, so
//! that a one-millisecond burst can be as wide as an idle minute. Lookups use binary search, so there is no index to rebuild
//! as the run grows.

use actions::within::Within;
use eframe::egui::Rangef;
use sim::Time;
use sim::trace::timeline_data::MessageArrows;

/// Whether the timeline's horizontal axis is scaled by elapsed time or by the number of messages sent.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum AxisSpacing {
    /// Equal distances represent equal durations.
    #[default]
    ByTime,
    /// Equal distances represent equal numbers of messages sent.
    ByMessageCount,
}

/// The visible part of the time axis, measured in seconds or in messages sent, depending on the [`AxisSpacing`].
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct VisibleRange {
    /// The axis position at the left edge, in seconds or messages sent, depending on the [`AxisSpacing`].
    pub from: f64,
    /// The length of the visible range, in the same unit as `from`.
    pub span: f64,
}

/// Where the playhead stays while the timeline scrolls during playback, as a fraction of the axis's width from the left edge.
const PLAYHEAD_X_FRACTION_DURING_PLAYBACK: f64 = 0.8;
/// The smallest span that the axis can be zoomed in to, as `[seconds, messages sent]`. The [`AxisSpacing`] decides which applies.
const MIN_SPAN_BY_AXIS_SPACING: [f64; 2] = [1e-4, 0.5];

/// The timeline's horizontal axis. It converts between simulated times, axis positions (seconds or messages sent) and screen x
/// coordinates.
#[derive(Clone, Copy)]
pub struct TimeAxis<'a> {
    /// The axis's x range on the screen, in points.
    pub across: Rangef,
    /// The part of the axis that is in view.
    pub window: VisibleRange,
    /// Whether axis positions are measured in seconds or in messages sent.
    pub spacing: AxisSpacing,
    /// The run's messages, sorted by send time. They determine the axis positions under [`AxisSpacing::ByMessageCount`].
    pub arrows: &'a MessageArrows,
}

impl TimeAxis<'_> {
    /// Converts a time to an axis position: seconds or messages sent, depending on `spacing`.
    pub fn time_to_axis_position(&self, time: Time) -> f64 {
        match self.spacing {
            AxisSpacing::ByTime => time.seconds(),
            AxisSpacing::ByMessageCount => self.position_on_message_count_axis(
                self.arrows.partition_point(|arrow| arrow.sent <= time),
                time,
            ),
        }
    }

    /// The axis position of `time` under [`AxisSpacing::ByMessageCount`]. It is `sent_count`, the number of messages sent by then, plus
    /// a fraction for the time elapsed between the last send and the next.
    fn position_on_message_count_axis(&self, sent_count: usize, time: Time) -> f64 {
        let from = sent_count
            .checked_sub(1)
            .and_then(|at| self.arrows.get(at))
            .map_or(Time::ZERO, |arrow| arrow.sent);
        let until = self
            .arrows
            .get(sent_count)
            .map_or(Time(from.0.saturating_add(1_000_000_000)), |arrow| arrow.sent);
        let fraction = time.since(from).0 as f64 / until.since(from).0.max(1) as f64;
        sent_count as f64 + fraction.min(0.999)
    }

    /// Converts an axis position (in seconds or messages sent) to a time.
    pub fn axis_position_to_time(&self, position: f64) -> Time {
        let position = position.max(0.0);
        match self.spacing {
            AxisSpacing::ByTime => Time((position * 1e9).min(9e18) as u64),
            AxisSpacing::ByMessageCount => {
                let sent = (position as usize).min(self.arrows.len());
                let from = sent
                    .checked_sub(1)
                    .and_then(|at| self.arrows.get(at))
                    .map_or(Time::ZERO, |arrow| arrow.sent);
                let until = self
                    .arrows
                    .get(sent)
                    .map_or(Time(from.0.saturating_add(1_000_000_000)), |arrow| arrow.sent);
                let fraction = (position - sent as f64).within(0.0, 1.0);
                Time(from.0 + (until.since(from).0 as f64 * fraction) as u64)
            }
        }
    }

    /// Converts a time to an x coordinate.
    pub fn time_to_x(&self, time: Time) -> f32 {
        self.axis_position_to_x(self.time_to_axis_position(time))
    }

    /// Converts an axis position (in seconds or messages sent) to a screen x coordinate. Positions far out of view are clamped so
    /// that the result is finite.
    pub fn axis_position_to_x(&self, position: f64) -> f32 {
        let fraction = (position - self.window.from) / self.window.span.max(1e-12);
        self.across.min + (fraction.within(-1e4, 1e4) as f32) * self.across.span()
    }

    /// Converts an x coordinate to a time.
    pub fn x_to_time(&self, x: f32) -> Time {
        let fraction = f64::from((x - self.across.min) / self.across.span().max(1.0));
        self.axis_position_to_time(self.window.from + fraction * self.window.span)
    }

    /// The times at the left and right edges of the axis.
    pub fn visible_time_range(&self) -> (Time, Time) {
        (
            self.axis_position_to_time(self.window.from),
            self.axis_position_to_time(self.window.from + self.window.span),
        )
    }

    /// Returns the tick marks as (x, label), about `spacing_points` points apart.
    pub fn tick_marks(&self, spacing_points: f32) -> Vec<(f32, String)> {
        let count = f64::from((self.across.span() / spacing_points.max(1.0)).max(1.0));
        if self.spacing == AxisSpacing::ByMessageCount {
            // Skip the first slot, which the title occupies.
            let places = (1..=count as usize).map(|index| self.across.min + spacing_points * index as f32);
            let ticks = places.map(|x| (x, self.x_to_time(x).to_string()));
            return ticks.filter(|(x, _)| *x <= self.across.max).collect();
        }
        let rough = self.window.span / count;
        let power = 10f64.powf(rough.log10().floor());
        let step = [1.0, 2.0, 5.0, 10.0].into_iter().map(|by| by * power).find(|step| *step >= rough);
        let step = step.unwrap_or(10.0 * power);
        let digits = (-step.log10().floor()).within(0.0, 9.0) as usize;
        let first = (self.window.from / step).ceil().max(0.0) as u64;
        let mut ticks = Vec::new();
        for index in first..first + 200 {
            let position = index as f64 * step;
            if position > self.window.from + self.window.span {
                break;
            }
            if index > 0 {
                ticks.push((self.axis_position_to_x(position), format!("{position:.digits$} s")));
            }
        }
        ticks
    }
}

impl VisibleRange {
    /// Returns the default visible range for a run that has been simulated up to `end`. It starts at zero and grows with the run
    /// up to 8 seconds (or 80 messages), and from then on scrolls to keep `playhead` in view.
    pub fn auto_fit(axis: TimeAxis<'_>, playhead: Time, end: Time) -> Self {
        let (end, playhead) = (axis.time_to_axis_position(end), axis.time_to_axis_position(playhead));
        let max_span = if axis.spacing == AxisSpacing::ByTime { 8.0 } else { 80.0 };
        let steps: &[f64] = match axis.spacing {
            AxisSpacing::ByTime => &[1.0, 1.5, 2.0, 2.5, 3.0, 4.0, 5.0, 6.0],
            AxisSpacing::ByMessageCount => &[20.0, 30.0, 40.0, 60.0],
        };
        let wanted = end * 1.15;
        let span = steps.iter().copied().find(|step| *step >= wanted).unwrap_or(max_span);
        let from = if playhead > PLAYHEAD_X_FRACTION_DURING_PLAYBACK * span {
            playhead - PLAYHEAD_X_FRACTION_DURING_PLAYBACK * span
        } else {
            0.0
        };
        Self { from, span }
    }

    /// Returns a range that shows the interval from `from` to `to` with a margin. The range also includes `playhead`, unless that
    /// is so much later that the interval would look squeezed. All three are in seconds.
    pub(super) fn fit_to_interval_and_playhead(from: f64, to: f64, playhead: f64) -> Self {
        let to = if playhead - to <= 1.25 * (to - from) { to.max(playhead) } else { to };
        let from = from.min(playhead);
        let margin = (to - from).max(0.01) * 0.07;
        let from = (from - margin).max(0.0);
        Self { from, span: to + 1.5 * margin - from }
    }

    /// Returns this range, widened if necessary to include `playhead` (in seconds). It grows in large steps so that it seldom
    /// changes. Returns `None` if it would become too wide to read.
    pub(super) fn widened_to_include(self, playhead: f64) -> Option<Self> {
        let end = self.from + self.span;
        if (self.from..=end).contains(&playhead) {
            return Some(self);
        }
        let from = if playhead < self.from { (playhead - 0.1 * self.span).max(0.0) } else { self.from };
        let span = if playhead < self.from { end - from } else { (playhead - from) * 1.6 };
        (span <= 13.0).then_some(Self { from, span })
    }

    /// Zooms in by `factor` (or out, if it is below 1) around a point that stays fixed on the screen. `anchor_fraction` locates
    /// that point, from 0 at the left edge to 1 at the right. `run_end` is the axis position at which the run ends.
    pub fn zoom(&mut self, factor: f64, anchor_fraction: f64, spacing: AxisSpacing, run_end: f64) {
        if !factor.is_finite() || factor <= 0.0 {
            return;
        }
        let min_span = MIN_SPAN_BY_AXIS_SPACING[usize::from(spacing == AxisSpacing::ByMessageCount)];
        let fixed = self.from + anchor_fraction * self.span;
        self.span = (self.span / factor).within(min_span, (run_end * 1.2).max(min_span * 10.0));
        self.from = fixed - anchor_fraction * self.span;
        self.clamp_to_run(run_end);
    }

    /// Shifts the range right by `delta`, keeping it within a run that ends at `run_end`. Both are in axis units (seconds or
    /// messages sent).
    pub fn pan(&mut self, delta: f64, run_end: f64) {
        self.from += delta;
        self.clamp_to_run(run_end);
    }

    /// Whether the axis position `position` is in the last fifth of this range, or beyond it.
    pub fn is_near_right_edge(&self, position: f64) -> bool {
        position > self.from + PLAYHEAD_X_FRACTION_DURING_PLAYBACK * self.span
    }

    /// Returns this range, shifted to keep the playhead visible as it moves from `previous_playhead` to `playhead`. A playhead
    /// that advances near the right edge stays in place while the content scrolls. All arguments are axis positions.
    #[must_use]
    pub fn scrolled_to_follow_playhead(
        mut self,
        previous_playhead: f64,
        playhead: f64,
        run_end: f64,
    ) -> Self {
        let end = self.from + self.span;
        if playhead < self.from {
            self.from = playhead - (1.0 - PLAYHEAD_X_FRACTION_DURING_PLAYBACK) * self.span;
        } else if self.is_near_right_edge(playhead) {
            let wanted = playhead - PLAYHEAD_X_FRACTION_DURING_PLAYBACK * self.span;
            let goes_on = playhead > previous_playhead && (self.from..=end).contains(&previous_playhead);
            self.from = match (goes_on, playhead > end) {
                (true, _) => wanted.min(self.from + playhead - previous_playhead),
                (false, true) => wanted,
                (false, false) => self.from,
            };
        }
        self.clamp_to_run(run_end);
        self
    }

    fn clamp_to_run(&mut self, run_end: f64) {
        self.from = self.from.min(run_end - 0.2 * self.span).max(0.0);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::canvas::sample;

    fn axis(arrows: &MessageArrows, spacing: AxisSpacing, from: f64, span: f64) -> TimeAxis<'_> {
        TimeAxis { across: Rangef::new(100.0, 500.0), window: VisibleRange { from, span }, spacing, arrows }
    }

    #[test]
    fn times_and_positions_round_trip() {
        let story = sample::desk_story();
        for spacing in [AxisSpacing::ByTime, AxisSpacing::ByMessageCount] {
            let axis =
                axis(&story.arrows, spacing, 0.0, if spacing == AxisSpacing::ByTime { 4.0 } else { 80.0 });
            let mut before = f64::MIN;
            for ms in 0..3000 {
                let time = Time::millis(ms);
                let position = axis.time_to_axis_position(time);
                assert!(position >= before, "{spacing:?} {ms}");
                before = position;
                let back = axis.axis_position_to_time(position);
                assert!(back.0.abs_diff(time.0) < 2_000_000, "{spacing:?} {time} {back}");
            }
        }
    }

    #[test]
    fn ticks_are_round() {
        let tick_text = |from, span| {
            let ticks = axis(&MessageArrows::default(), AxisSpacing::ByTime, from, span).tick_marks(90.0);
            ticks.into_iter().map(|(x, text)| format!("{text} at {x:.0}")).collect::<Vec<_>>().join(", ")
        };
        assert_eq!(tick_text(0.0, 4.0), "1 s at 200, 2 s at 300, 3 s at 400, 4 s at 500");
        assert_eq!(
            tick_text(1.0, 0.02),
            "1.000 s at 100, 1.005 s at 200, 1.010 s at 300, 1.015 s at 400, 1.020 s at 500"
        );
        assert_eq!(tick_text(0.0, 600.0), "200 s at 233, 400 s at 367, 600 s at 500");
    }

    #[test]
    fn zoom_keeps_the_position_under_the_pointer() {
        let mut window = VisibleRange { from: 1.0, span: 4.0 };
        window.zoom(2.0, 0.5, AxisSpacing::ByTime, 30.0);
        assert_eq!(window, VisibleRange { from: 2.0, span: 2.0 });
        window.zoom(1e-9, 0.5, AxisSpacing::ByTime, 30.0);
        assert_eq!(window.span, 36.0);
        window.zoom(1e99, 0.0, AxisSpacing::ByTime, 30.0);
        assert_eq!(window.span, MIN_SPAN_BY_AXIS_SPACING[0]);
        window.zoom(f64::NAN, 0.0, AxisSpacing::ByTime, 30.0);
        window.pan(-1e99, 30.0);
        assert_eq!(window.from, 0.0);
    }

    #[test]
    fn the_window_follows_the_playhead_smoothly() {
        let window = VisibleRange { from: 2.0, span: 10.0 };
        let from = |before, now| window.scrolled_to_follow_playhead(before, now, 60.0).from;
        assert_eq!((from(3.0, 9.9), from(11.5, 5.0)), (2.0, 2.0), "what is in sight moves nothing");
        assert!((from(11.0, 11.1) - 2.1).abs() < 1e-9, "near the end it goes along");
        assert!((from(9.95, 10.05) - 2.05).abs() < 1e-9);
        assert_eq!((from(3.0, 30.0), from(30.0, 1.5)), (22.0, 0.0));
        assert_eq!(from(40.0, 11.5), 2.0, "back into sight");
    }

    #[test]
    fn a_fitted_window_is_filled_by_its_events_and_widens_for_the_playhead() {
        let window = VisibleRange::fit_to_interval_and_playhead(3.0, 3.2, 30.0);
        assert!(window.from > 2.9 && window.span < 0.25, "{window:?}");
        assert!(
            VisibleRange::fit_to_interval_and_playhead(1.0, 5.0, 6.0).span > 5.0,
            "a playhead nearby is included"
        );
        assert_eq!(window.widened_to_include(3.2), Some(window));
        let wider = window.widened_to_include(3.5).unwrap();
        assert!(wider.from == window.from && wider.from + wider.span > 3.7);
        assert!(
            window.widened_to_include(1.0).unwrap().from < 1.0 && window.widened_to_include(30.0).is_none()
        );
    }

    #[test]
    fn the_usual_window_grows_then_follows() {
        let usual = |shown, end| {
            let none = MessageArrows::default();
            let axis = axis(&none, AxisSpacing::ByTime, 0.0, 1.0);
            VisibleRange::auto_fit(axis, Time::millis(shown), Time::millis(end))
        };
        assert_eq!(usual(0, 0), VisibleRange { from: 0.0, span: 1.0 });
        assert_eq!(usual(2690, 2690), VisibleRange { from: 0.0, span: 4.0 });
        let late = usual(20_000, 20_000);
        assert!((late.from - 13.6).abs() < 1e-9 && late.span == 8.0);
        assert_eq!(usual(1000, 20_000).from, 0.0, "in the past its own surroundings are shown");
    }
}
