//! The message rate as an area chart, shown when single arrows would be too dense to read.
//!
//! Arrows are sorted by send time, so each bucket is counted by binary search. A run of a million messages costs hardly more
//! than one of a thousand.

use actions::within::Within;
use eframe::egui::{Color32, Mesh, Pos2, Rangef, Rect, Shape, epaint::Vertex, epaint::WHITE_UV, pos2};
use sim::{Time, TimelineData};

use super::viewport::TimelineViewport;

/// The width, in points, of each interval of the time axis over which the message rate is averaged.
const RATE_BUCKET_SCREEN_WIDTH: f32 = 7.0;

/// The message rate across the visible range, from left to right.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct MessageRateChart {
    /// One (x coordinate, messages per second) pair per bucket.
    pub points: Vec<(f32, f64)>,
    /// The peak visible rate, in messages per second.
    pub most: f64,
}

impl MessageRateChart {
    /// Computes the rate at which messages were sent, across the screen range `x_range`. The chart stops at the end of the
    /// simulated history, or at the current moment if future events are hidden.
    pub fn from_timeline_data(
        viewport: &TimelineViewport<'_>,
        timeline: &TimelineData,
        x_range: Rangef,
    ) -> Self {
        let last = if viewport.future { timeline.end } else { timeline.end.min(viewport.shown) };
        let sent_until = |at: Time| timeline.arrows.partition_point(|arrow| arrow.sent < at);
        let steps = (x_range.span() / RATE_BUCKET_SCREEN_WIDTH).within(1.0, 4_000.0) as usize;
        let mut points = Vec::with_capacity(steps + 1);
        let mut from = viewport.axis.x_to_time(x_range.min);
        let mut before = sent_until(from);
        for step in 1..=steps {
            let x = x_range.min + x_range.span() * step as f32 / steps as f32;
            let until = viewport.axis.x_to_time(x).min(last);
            if until <= from {
                break;
            }
            let sent = sent_until(until);
            let rate = (sent - before) as f64 / until.since(from).seconds();
            points.push((x - x_range.span() / (2 * steps) as f32, rate));
            (from, before) = (until, sent);
        }
        let peak_rate = points.iter().map(|point| point.1).fold(0.0, f64::max);
        Self { points, most: peak_rate }
    }

    /// Returns the area chart, standing on the bottom edge of `area`. It is pale to the right of the x coordinate `playhead_x`.
    pub fn to_area_chart_shape(&self, area: Rect, playhead_x: f32, colour: Color32) -> Shape {
        let mut mesh = Mesh::default();
        let Some(first) = self.points.first() else { return Shape::Noop };
        let last = self.points.last().unwrap_or(first);
        let height = |rate: f64| area.height() * (rate / self.most.max(1e-9)) as f32;
        let ends = [
            (first.0 - RATE_BUCKET_SCREEN_WIDTH / 2.0, first.1),
            (last.0 + RATE_BUCKET_SCREEN_WIDTH / 2.0, last.1),
        ];
        let points = [ends[0]].into_iter().chain(self.points.iter().copied()).chain([ends[1]]);
        for (x, rate) in points {
            let at = pos2(x.within(area.left(), area.right()), area.bottom());
            let colour = if x > playhead_x { colour.gamma_multiply(0.4) } else { colour };
            let top = pos2(at.x, at.y - height(rate));
            let vertex = |pos: Pos2, color: Color32| Vertex { pos, uv: WHITE_UV, color };
            let place = mesh.vertices.len() as u32;
            mesh.vertices.extend([vertex(at, colour.gamma_multiply(0.35)), vertex(top, colour)]);
            if place > 0 {
                mesh.add_triangle(place - 2, place - 1, place);
                mesh.add_triangle(place - 1, place, place + 1);
            }
        }
        Shape::mesh(mesh)
    }
}

#[cfg(test)]
mod tests {
    use super::super::axis::{AxisSpacing, TimeAxis, VisibleRange};
    use super::super::lane_layout::LaneLayout;
    use super::*;
    use crate::canvas::sample;
    use crate::theme::Palette;

    #[test]
    fn it_counts_sent_messages_and_ignores_a_hidden_future() {
        let story = sample::busy(9, 50_000, Time::millis(10_000));
        let rows = LaneLayout::new(&story, 200.0);
        let across = Rangef::new(0.0, 640.0);
        for spacing in [AxisSpacing::ByTime, AxisSpacing::ByMessageCount] {
            let span = if spacing == AxisSpacing::ByTime { 20.0 } else { 100_000.0 };
            let window = VisibleRange { from: 0.0, span };
            let axis = TimeAxis { across, window, spacing, arrows: &story.arrows };
            let mut sight = TimelineViewport {
                axis,
                rows: &rows,
                top: 0.0,
                shown: Time::millis(5_000),
                palette: Palette::for_theme(true),
                in_flight: &[],
                future: true,
                lens: None,
            };
            let all = MessageRateChart::from_timeline_data(&sight, &story, across);
            let end = all.points.last().unwrap().0;
            assert!((310.0..=325.0).contains(&end), "{spacing:?}: the run ends in the middle, not at {end}");
            for (x, rate) in &all.points {
                assert!((rate - 5_000.0).abs() < 100.0, "{spacing:?} at {x}: {rate}");
            }
            sight.future = false;
            let known = MessageRateChart::from_timeline_data(&sight, &story, across);
            assert!(known.points.last().unwrap().0 < 165.0, "{spacing:?}: half of it is known");
        }
        assert_eq!(
            MessageRateChart::default().to_area_chart_shape(Rect::ZERO, 0.0, Color32::WHITE),
            Shape::Noop
        );
    }
}
