//! Linear and logarithmic scales, which map values to screen coordinates and choose round ticks.

use actions::number_format::format_number;
use actions::within::Within;
use eframe::egui::Rangef;
use run::pictures::figure::distribution::round_up_to_nice_step;

/// Maps a range of values to screen coordinates along one axis.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct AxisScale {
    /// The value at the start of the axis.
    pub from: f64,
    /// The value at the end of the axis.
    pub to: f64,
    /// Whether the scale is logarithmic.
    pub log: bool,
    /// The axis's extent on the screen, in points. A vertical axis runs from `max` (bottom) to `min` (top).
    pub across: Rangef,
}

/// The smallest value that a logarithmic axis can represent. Zero and negative values are clamped to it.
const MIN_LOG_VALUE: f64 = 1e-9;
/// The maximum number of ticks on one axis.
const MAX_TICKS: usize = 24;

impl AxisScale {
    /// Creates a scale that covers `low` to `high`, with ticks about `tick_spacing` points apart. A logarithmic scale starts and
    /// ends at 1, 2 or 5 times a power of ten. A linear one has round ends, and starts at zero if all values are positive.
    pub fn from_value_range(
        low: f64,
        high: f64,
        is_logarithmic: bool,
        screen_range: Rangef,
        tick_spacing: f32,
    ) -> Self {
        let sane = low.is_finite() && high.is_finite() && low <= high;
        let (low, high) = if sane { (low, high) } else { (0.0, 1.0) };
        if !is_logarithmic {
            let low = low.min(0.0);
            return Self::linear_from_value_range(
                low,
                if high > low { high } else { low + 1.0 },
                screen_range,
                tick_spacing,
            );
        }
        let low = if low > 0.0 { low } else { MIN_LOG_VALUE.max(high / 1e3) };
        let high = if high > low { high } else { low * 10.0 };
        Self {
            from: floor_to_nice_number(low),
            to: ceil_to_nice_number(high),
            log: is_logarithmic,
            across: screen_range,
        }
    }

    /// Creates a linear scale whose ends are round values that enclose `low` and `high`. The scale need not include zero.
    /// `tick_spacing` is the target distance between ticks, in points.
    pub fn linear_from_value_range(low: f64, high: f64, screen_range: Rangef, tick_spacing: f32) -> Self {
        let count = f64::from(((screen_range.max - screen_range.min).abs() / tick_spacing.max(1.0)).max(1.0));
        let step = round_up_to_nice_step((high - low) / count);
        let (from, to) = ((low / step).floor() * step, (high / step - 1e-9).ceil() * step);
        Self { from, to, log: false, across: screen_range }
    }

    /// A value's position as a fraction of the axis, with 0 at the start.
    fn fraction_along_axis(&self, value: f64) -> f64 {
        let part = if self.log {
            let (from, to) = (self.from.max(MIN_LOG_VALUE).log10(), self.to.max(MIN_LOG_VALUE).log10());
            (value.max(MIN_LOG_VALUE).log10() - from) / (to - from).max(1e-12)
        } else {
            (value - self.from) / (self.to - self.from).max(1e-300)
        };
        // Clamp distant values so that coordinates stay finite.
        if part.is_nan() { 0.0 } else { part.within(-100.0, 100.0) }
    }

    /// Converts a value to an x coordinate, increasing to the right.
    pub fn value_to_x(&self, value: f64) -> f32 {
        self.across.min + self.across.span() * self.fraction_along_axis(value) as f32
    }

    /// Converts a value to a y coordinate on the screen. Larger values are higher up, so they get smaller coordinates.
    pub fn value_to_y(&self, value: f64) -> f32 {
        self.across.max - self.across.span() * self.fraction_along_axis(value) as f32
    }

    /// Converts an x coordinate to a value.
    pub fn x_to_value(&self, x: f32) -> f64 {
        let part = f64::from((x - self.across.min) / self.across.span().max(1e-6));
        if self.log {
            let (from, to) = (self.from.max(MIN_LOG_VALUE).log10(), self.to.max(MIN_LOG_VALUE).log10());
            10f64.powf(from + (to - from) * part)
        } else {
            self.from + (self.to - self.from) * part
        }
    }

    /// Returns round tick values that are at least about `tick_spacing` points apart.
    pub fn tick_values(&self, tick_spacing: f32) -> Vec<f64> {
        let count = f64::from((self.across.span() / tick_spacing.max(1.0)).max(1.0));
        if !self.log {
            let step = round_up_to_nice_step((self.to - self.from) / count);
            if step <= 0.0 {
                return vec![self.from];
            }
            let (first, last) = ((self.from / step - 1e-9).ceil(), (self.to / step + 1e-9).floor());
            let ticks = (0..MAX_TICKS).map(|n| first + n as f64).take_while(|n| *n <= last);
            return ticks.map(|n| n * step).collect();
        }
        let decades = (self.to.max(MIN_LOG_VALUE) / self.from.max(MIN_LOG_VALUE)).log10();
        let rounds: &[f64] = match count / decades.max(1e-9) {
            many if many >= 3.0 => &[1.0, 2.0, 5.0],
            many if many >= 2.0 => &[1.0, 3.0],
            _ => &[1.0],
        };
        let (from, to) = (self.from.max(MIN_LOG_VALUE).log10(), self.to.max(MIN_LOG_VALUE).log10());
        // Bare powers of ten are thinned out, starting from the first visible one. With ticks between them, all are needed.
        let alone = rounds.len() == 1;
        let first = if alone { (from - 1e-9).ceil() } else { from.floor() } as i32;
        let last = (to + 1e-9).floor() as i32;
        let every = if alone { (f64::from(last - first + 1) / count).ceil().max(1.0) as usize } else { 1 };
        let powers = (first..=last.max(first)).step_by(every);
        let ticks = powers.flat_map(|power| rounds.iter().map(move |round| round * 10f64.powi(power)));
        let inside = |tick: &f64| *tick >= self.from * (1.0 - 1e-9) && *tick <= self.to * (1.0 + 1e-9);
        ticks.filter(inside).take(MAX_TICKS).collect()
    }

    /// Formats a value as a tick label, rounding away floating-point error.
    pub fn format_tick(value: f64) -> String {
        // Round away the floating-point error from adding up steps.
        format_number((value * 1e9).round() / 1e9)
    }
}

fn floor_to_nice_number(value: f64) -> f64 {
    let power = 10f64.powi(value.log10().floor() as i32);
    [5.0, 2.0, 1.0]
        .into_iter()
        .map(|by| by * power)
        .find(|round| *round <= value * (1.0 + 1e-9))
        .unwrap_or(power)
}

fn ceil_to_nice_number(value: f64) -> f64 {
    round_up_to_nice_step(value)
}

#[cfg(test)]
mod tests {
    use super::*;

    const ACROSS: Rangef = Rangef { min: 100.0, max: 500.0 };

    fn ticks(scale: &AxisScale, apart: f32) -> String {
        scale.tick_values(apart).into_iter().map(AxisScale::format_tick).collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn a_linear_axis_is_round_and_starts_at_zero() {
        let scale = AxisScale::from_value_range(3.0, 7.3, false, ACROSS, 50.0);
        assert_eq!((scale.from, scale.to), (0.0, 8.0));
        assert_eq!(ticks(&scale, 50.0), "0 1 2 3 4 5 6 7 8");
        assert_eq!(
            (scale.value_to_x(0.0), scale.value_to_x(8.0), scale.value_to_y(8.0)),
            (100.0, 500.0, 100.0)
        );
        let below = AxisScale::from_value_range(-20.0, 35.0, false, ACROSS, 100.0);
        assert_eq!(ticks(&below, 100.0), "-20 0 20 40");
    }

    #[test]
    fn logarithms_have_round_ends_and_as_many_ticks_as_fit() {
        let scale = AxisScale::from_value_range(85.0, 8_231.0, true, ACROSS, 60.0);
        assert_eq!((scale.from, scale.to), (50.0, 10_000.0));
        assert_eq!(ticks(&scale, 40.0), "50 100 200 500 1000 2000 5000 10 000");
        assert_eq!(ticks(&scale, 80.0), "100 300 1000 3000 10 000");
        assert_eq!(ticks(&scale, 190.0), "100 10 000");
        let far = AxisScale::from_value_range(1e-6, 1e6, true, ACROSS, 100.0);
        assert_eq!(ticks(&far, 100.0), "0.000001 0.01 100 1 000 000");
    }

    #[test]
    fn values_and_coordinates_round_trip() {
        for log in [false, true] {
            let scale = AxisScale::from_value_range(2.0, 900.0, log, ACROSS, 60.0);
            for value in [2.0, 30.0, 899.0] {
                let back = scale.x_to_value(scale.value_to_x(value));
                assert!((back / value - 1.0).abs() < 1e-3, "{log} {value} {back}");
            }
        }
    }

    #[test]
    fn degenerate_ranges_stay_finite() {
        for (low, high) in [
            (0.0, 0.0),
            (f64::NAN, 1.0),
            (5.0, 1.0),
            (f64::NEG_INFINITY, f64::INFINITY),
            (1e-300, 1e300),
            (-5.0, -5.0),
        ] {
            for log in [false, true] {
                let scale = AxisScale::from_value_range(low, high, log, ACROSS, 60.0);
                assert!(scale.from < scale.to, "{low} {high} {scale:?}");
                assert!(scale.tick_values(60.0).len() <= MAX_TICKS);
                for value in [low, high, 0.0, f64::NAN] {
                    assert!(
                        scale.value_to_x(value).is_finite() && scale.value_to_y(value).is_finite(),
                        "{value}"
                    );
                }
            }
        }
    }
}
