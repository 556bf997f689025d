//! Gauges: a few values, each compared with its expected value. A gauge shows the number and a track on which the difference
//! is hatched. It does not say whether a difference is bad.

use std::fmt;

use actions::Selection;
use actions::number_format::{format_number, format_with_unit};
use actions::within::Within;
use eframe::egui::{Align2, Rect, Shape, Stroke, Vec2, pos2, vec2};
use sim::view::Gauge;

use super::formatting::describe_difference_from_expected;
use super::hit_targets::{HoverableElement, LabViewElement};
use crate::canvas::labels::LabelStyle;
use crate::plot::chart_painter::ChartPainter;
use crate::theme::{FontWeight, TextSize, spacing};

/// The gauges' preferred height in points, not counting the panel's header.
pub const PREFERRED_HEIGHT: f32 = 90.0;
/// The minimum and maximum width of a gauge, in points.
const GAUGE_WIDTH_RANGE: [f32; 2] = [186.0, 300.0];
const GAUGE_CARD_HEIGHT: f32 = 84.0;
/// The horizontal gap between two gauges, in points.
const GAUGE_GAP: f32 = 26.0;

/// The screen positions of a set of gauges, each in its own box. They are valid for one panel area and scroll offset.
#[derive(Debug, Clone)]
pub(super) struct GaugesLayout<'a> {
    gauges: &'a [Gauge],
    area: Rect,
    card_rects: Vec<Rect>,
    max_scroll_offset: Vec2,
}

impl<'a> GaugesLayout<'a> {
    pub fn new(rect: Rect, gauges: &'a [Gauge], scroll_offset: Vec2) -> Self {
        let area = rect.shrink2(vec2(17.0, 0.0)).with_max_y(rect.bottom().max(rect.top()));
        let width = area.width().max(1.0);
        let fitting = ((width + GAUGE_GAP) / (GAUGE_WIDTH_RANGE[0] + GAUGE_GAP)).floor().max(1.0) as usize;
        let across = fitting.min(gauges.len().max(1));
        let card =
            ((width - GAUGE_GAP * (across - 1) as f32) / across as f32).within(60.0, GAUGE_WIDTH_RANGE[1]);
        let lines = gauges.len().div_ceil(across).max(1);
        let max_scroll_offset = vec2(0.0, (lines as f32 * GAUGE_CARD_HEIGHT - area.height()).max(0.0));
        let top = area.top() - scroll_offset.y.within(0.0, max_scroll_offset.y);
        let place = |at: usize| {
            let corner = pos2(
                area.left() + (card + GAUGE_GAP) * (at % across) as f32,
                top + GAUGE_CARD_HEIGHT * (at / across) as f32,
            );
            Rect::from_min_size(corner, vec2(card, GAUGE_CARD_HEIGHT - 8.0))
        };
        Self { gauges, area, card_rects: (0..gauges.len()).map(place).collect(), max_scroll_offset }
    }
}

/// Returns the positions of a gauge's value and of its expected value, if any, along the gauge's bar, each from 0 to 1. The bar's
/// scale starts at zero, and for a percentage it extends to at least 100.
fn gauge_track_positions(gauge: &Gauge) -> (f32, Option<f32>) {
    let largest = gauge.value.max(gauge.expected.unwrap_or(0.0)).max(0.0);
    let track_max = if gauge.unit == "%" { largest.max(100.0) } else { largest * 1.12 };
    let part = |value: f64| {
        if track_max > 0.0 && value.is_finite() && track_max.is_finite() {
            (value / track_max).within(0.0, 1.0) as f32
        } else {
            0.0
        }
    };
    (part(gauge.value), gauge.expected.map(part))
}

impl super::LabViewLayout for GaugesLayout<'_> {
    fn max_scroll(&self) -> Vec2 {
        self.max_scroll_offset
    }

    fn hover_area(&self) -> Rect {
        self.area
    }

    fn paint(&self, paint: &mut ChartPainter<'_>, _: &Selection) {
        paint.clip_to(self.area);
        for (gauge, card) in self.gauges.iter().zip(&self.card_rects) {
            paint_gauge(paint, gauge, *card);
        }
        paint.flush_shapes();
    }

    fn hoverable_elements(&self) -> Vec<HoverableElement<'_>> {
        let cards = self.gauges.iter().zip(&self.card_rects);
        cards
            .map(|(gauge, rect)| HoverableElement {
                rect: *rect,
                actor: None,
                element: LabViewElement::Gauge(gauge),
            })
            .collect()
    }
}

fn paint_gauge(paint: &mut ChartPainter<'_>, gauge: &Gauge, card: Rect) {
    let palette = paint.palette;
    let label = LabelStyle::proportional(TextSize::Label, FontWeight::Medium);
    paint.draw_truncated_text(
        card.left_top() + vec2(0.0, 9.0),
        Align2::LEFT_CENTER,
        label,
        &gauge.name,
        palette.soft,
        card.width(),
    );
    let large = LabelStyle::monospace_sized(19.0);
    let at = card.left_top() + vec2(0.0, 31.0);
    let value = paint.draw_text(at, Align2::LEFT_CENTER, large, &format_number(gauge.value), palette.text);
    let mut left = value.right() + 7.0;
    let baseline = at.y + 3.0;
    if !gauge.unit.is_empty() {
        let unit = paint.draw_truncated_text(
            pos2(left, baseline),
            Align2::LEFT_CENTER,
            label,
            gauge.unit,
            palette.soft,
            (card.right() - left).max(8.0),
        );
        left = unit.right() + 12.0;
    }
    let differs_from_expected = gauge.expected.is_some_and(|expected| expected != gauge.value);
    let words = describe_difference_from_expected(gauge);
    if !words.is_empty() {
        let style = LabelStyle::proportional(
            TextSize::Label,
            if differs_from_expected { FontWeight::Semibold } else { FontWeight::Regular },
        );
        let colour = if differs_from_expected { palette.text } else { palette.soft };
        let width = paint.text_width(style, &words);
        // Put the comparison beside the value if it fits, or else under the track.
        let (at, anchor) = if left + width <= card.right() {
            (pos2(left, baseline), Align2::LEFT_CENTER)
        } else {
            (card.left_top() + vec2(0.0, 68.0), Align2::LEFT_CENTER)
        };
        paint.draw_truncated_text(at, anchor, style, &words, colour, card.right() - at.x);
    }
    // A track is meaningless without a reference value.
    if gauge.expected.is_some() || gauge.unit == "%" {
        paint_gauge_track(paint, gauge, card, differs_from_expected);
    }
}

/// Paints a gauge's horizontal bar. It is filled up to the smaller of the actual and expected values, the difference between them
/// is hatched, and a notch marks the expected value.
fn paint_gauge_track(paint: &mut ChartPainter<'_>, gauge: &Gauge, card: Rect, differs_from_expected: bool) {
    let palette = paint.palette;
    let track = Rect::from_min_size(card.left_top() + vec2(0.0, 49.0), vec2(card.width(), 9.0));
    let track = paint.round_to_pixels(track);
    paint.fill_rect(track, 2, palette.raised);
    let (value, expected) = gauge_track_positions(gauge);
    let x = |part: f32| track.left() + track.width() * part;
    let upto = |to: f32| Rect::from_min_max(track.min, pos2(to, track.bottom()));
    let same = expected.map_or(value, |expected| expected.min(value));
    paint.fill_rect(upto(x(same)), 2, palette.follower);
    if let Some(expected) = expected {
        if differs_from_expected {
            let (from, to) = (x(same), x(value.max(expected)).max(x(same) + 4.0));
            let piece = Rect::from_min_max(pos2(from, track.top()), pos2(to, track.bottom()));
            paint.hatch_rect(piece, palette.text);
            paint.stroke_rect(piece, 1, Stroke::new(spacing::HAIRLINE_WIDTH, palette.text));
        }
        // The notch marks the expected value.
        let at = x(expected);
        paint.shapes.push(Shape::vline(at, track.y_range().expand(4.0), Stroke::new(2.0, palette.text)));
    }
}

impl fmt::Display for GaugesLayout<'_> {
    /// Writes one line per gauge with its value, position and comparison.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (gauge, card) in self.gauges.iter().zip(&self.card_rects) {
            let value = format_with_unit(gauge.value, gauge.unit);
            let (x, y, width) = (card.left(), card.top(), card.width());
            writeln!(
                f,
                "{} {value} at {x:.0} {y:.0} wide {width:.0}: {}",
                gauge.name,
                describe_difference_from_expected(gauge)
            )?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::canvas::sample::strips;
    use sim::view::{StatePanel, StatePanelBody};

    fn gauges(strip: &StatePanel) -> &[Gauge] {
        let StatePanelBody::Gauges(gauges) = &strip.body else { panic!("gauges") };
        gauges
    }

    #[test]
    fn gauges_wrap_to_the_available_width() {
        let strip = strips::money();
        let rect = |width: f32| Rect::from_min_size(pos2(0.0, 30.0), vec2(width, PREFERRED_HEIGHT));
        let wide = GaugesLayout::new(rect(703.0), gauges(&strip), Vec2::ZERO);
        assert_eq!(
            wide.to_string(),
            "all money 1020 coins at 17 30 wide 206: 20 above the expected 1000\n\
             in accounts 980 coins at 249 30 wide 206: \n\
             fees 12.5 coins at 480 30 wide 206: as expected\n"
        );
        assert_eq!(wide.max_scroll_offset, Vec2::ZERO);
        let narrow = GaugesLayout::new(rect(320.0), gauges(&strip), vec2(0.0, 1e9));
        assert_eq!(narrow.max_scroll_offset.y, 3.0 * GAUGE_CARD_HEIGHT - PREFERRED_HEIGHT);
        assert!(narrow.card_rects[2].bottom() <= 30.0 + PREFERRED_HEIGHT);
    }

    #[test]
    fn a_difference_is_described_and_drawn() {
        let gauge = |value: f64, expected: Option<f64>| Gauge {
            name: "x".into(),
            value,
            expected,
            unit: "",
            detail: "".into(),
        };
        assert_eq!(
            describe_difference_from_expected(&gauge(980.0, Some(1_000.0))),
            "20 below the expected 1000"
        );
        assert_eq!(describe_difference_from_expected(&gauge(0.0, Some(100.0))), "expected 100");
        assert_eq!(describe_difference_from_expected(&gauge(3.0, None)), "");
        let (value, expected) = gauge_track_positions(&gauge(1_020.0, Some(1_000.0)));
        assert!(value > expected.unwrap() && value < 1.0);
        for odd in [f64::NAN, f64::INFINITY, -4.0, 0.0] {
            let (value, expected) = gauge_track_positions(&gauge(odd, Some(odd)));
            assert!((0.0..=1.0).contains(&value) && (0.0..=1.0).contains(&expected.unwrap()), "{odd}");
        }
    }
}
