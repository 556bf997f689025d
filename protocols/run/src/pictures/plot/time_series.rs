//! Time series that can be downsampled to the resolution of a chart.

/// A curve's points in time order. The minimum and maximum of each block of points are cached to speed up range
/// queries.
#[derive(Clone, Debug, Default)]
pub struct TimeSeries {
    points: Vec<(f64, f64)>,
    /// The minimum and maximum of each block of [`POINTS_PER_MIN_MAX_BLOCK`] points.
    min_max_per_block: Vec<(f64, f64)>,
    is_step_function: bool,
}

const POINTS_PER_MIN_MAX_BLOCK: usize = 256;

impl TimeSeries {
    /// Creates an empty series that is interpolated linearly between points.
    pub fn new_linearly_interpolated() -> Self {
        Self::default()
    }

    /// Creates an empty series that holds each value until the next point.
    pub fn step_function() -> Self {
        Self { is_step_function: true, ..Self::default() }
    }

    /// Whether the series is a step function.
    pub fn is_step_function(&self) -> bool {
        self.is_step_function
    }

    /// Appends a point, which must not be earlier than the last one. NaN marks a gap.
    pub fn push(&mut self, at: f64, value: f64) {
        if self.points.len().is_multiple_of(POINTS_PER_MIN_MAX_BLOCK) {
            self.min_max_per_block.push((f64::INFINITY, f64::NEG_INFINITY));
        }
        if let Some((low, high)) = self.min_max_per_block.last_mut() {
            (*low, *high) = (low.min(value), high.max(value));
        }
        self.points.push((at, value));
    }

    /// All points, as `(time, value)`.
    pub fn points(&self) -> &[(f64, f64)] {
        &self.points
    }

    /// Returns the value at time `at_seconds`, or `None` before the first point or in a gap. Between points, a step function
    /// keeps the earlier value, and any other series is interpolated linearly.
    pub fn value_at(&self, at_seconds: f64) -> Option<f64> {
        let next = self.points.partition_point(|point| point.0 <= at_seconds);
        let (before, value) = *self.points.get(next.checked_sub(1)?)?;
        let sloping = self.points.get(next).filter(|_| !self.is_step_function);
        let value = match sloping {
            Some((after, to)) if *after > before => {
                value + (to - value) * (at_seconds - before) / (after - before)
            }
            _ => value,
        };
        value.is_finite().then_some(value)
    }

    /// The minimum and maximum value of the points with indices in `from..to`.
    fn min_max_between(&self, mut from: usize, to: usize) -> (f64, f64) {
        let (mut low, mut high) = (f64::INFINITY, f64::NEG_INFINITY);
        while from < to {
            if from.is_multiple_of(POINTS_PER_MIN_MAX_BLOCK) && from + POINTS_PER_MIN_MAX_BLOCK <= to {
                let (least, most) = self.min_max_per_block[from / POINTS_PER_MIN_MAX_BLOCK];
                (low, high) = (low.min(least), high.max(most));
                from += POINTS_PER_MIN_MAX_BLOCK;
            } else {
                let value = self.points[from].1;
                (low, high) = (low.min(value), high.max(value));
                from += 1;
            }
        }
        (low, high)
    }

    /// The minimum and maximum value between two times, including the last point before `from_seconds`. `None` if there are no
    /// values.
    pub fn value_range(&self, from_seconds: f64, to_seconds: f64) -> Option<(f64, f64)> {
        let start = self.points.partition_point(|point| point.0 < from_seconds).saturating_sub(1);
        let end = self.points.partition_point(|point| point.0 <= to_seconds);
        let (low, high) = self.min_max_between(start, end.max(start));
        (low <= high).then_some((low, high))
    }

    /// Returns the `(time, value)` points to draw between the times `from_seconds` and `to_seconds`, plus the nearest point
    /// outside each end. The range is divided into `columns` equal columns. If there are more than four points per column
    /// overall, each column keeps only its first, lowest, highest and last value.
    pub fn downsampled(&self, from_seconds: f64, to_seconds: f64, columns: usize) -> Vec<(f64, f64)> {
        let start = self.points.partition_point(|point| point.0 < from_seconds).saturating_sub(1);
        let end = (self.points.partition_point(|point| point.0 <= to_seconds) + 1).min(self.points.len());
        let columns = columns.max(1);
        if end.saturating_sub(start) <= 4 * columns {
            return self.points.get(start..end).unwrap_or_default().to_vec();
        }
        let mut thin = Vec::with_capacity(4 * columns + 2);
        let mut at = start;
        for column in 1..=columns {
            let until = from_seconds + (to_seconds - from_seconds) * column as f64 / columns as f64;
            let next = at + self.points[at..end].partition_point(|point| point.0 < until);
            if next == at {
                continue;
            }
            let (first, last) = (self.points[at], self.points[next - 1]);
            thin.push(first);
            if next - at > 2 {
                let (low, high) = self.min_max_between(at, next);
                let middle = f64::midpoint(first.0, last.0);
                if low <= high {
                    thin.extend([(middle, low), (middle, high)]);
                }
            }
            if next - at > 1 {
                thin.push(last);
            }
            at = next;
        }
        thin.extend_from_slice(&self.points[at..end]);
        thin
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sawtooth(count: u32) -> TimeSeries {
        let mut series = TimeSeries::step_function();
        for at in 0..count {
            series.push(f64::from(at) / 100.0, f64::from(at % 10) + if at == 777 { 100.0 } else { 0.0 });
        }
        series
    }

    #[test]
    fn thinning_keeps_extremes_and_is_short() {
        let series = sawtooth(100_000);
        let thin = series.downsampled(0.0, 1_000.0, 300);
        assert!(thin.len() <= 4 * 300 + 2, "{}", thin.len());
        assert!(thin.is_sorted_by(|a, b| a.0 <= b.0));
        assert_eq!(thin.iter().map(|point| point.1).fold(f64::MIN, f64::max), 107.0, "the one peak is there");
        assert_eq!(thin[0], (0.0, 0.0));
        assert_eq!(thin[thin.len() - 1].0, 999.99);
    }

    #[test]
    fn a_sparse_range_keeps_every_point_and_its_neighbours() {
        let series = sawtooth(1_000);
        let near = series.downsampled(5.001, 5.052, 300);
        let times: Vec<f64> = near.iter().map(|point| (point.0 * 100.0).round()).collect();
        assert_eq!(times, [500.0, 501.0, 502.0, 503.0, 504.0, 505.0, 506.0]);
        assert!(series.downsampled(50.0, 60.0, 10).len() == 1, "the last value still holds");
        assert!(TimeSeries::step_function().downsampled(0.0, 1.0, 10).is_empty());
    }

    #[test]
    fn cached_ranges_match_a_full_scan() {
        let series = sawtooth(3_000);
        for (from, to) in [(0.0, 30.0), (0.0, 7.0), (7.5, 8.5), (2.555, 2.565), (29.9, 99.0)] {
            let start = series.points().iter().rposition(|point| point.0 < from).unwrap_or(0);
            let among = series.points()[start..].iter().filter(|point| point.0 <= to).map(|point| point.1);
            let slow = among.fold((f64::INFINITY, f64::NEG_INFINITY), |(l, h), v| (l.min(v), h.max(v)));
            assert_eq!(series.value_range(from, to), Some(slow), "{from} to {to}");
        }
        assert_eq!(TimeSeries::new_linearly_interpolated().value_range(0.0, 1.0), None);
    }

    #[test]
    fn values_are_held_or_interpolated() {
        let mut steps = TimeSeries::step_function();
        let mut slope = TimeSeries::new_linearly_interpolated();
        for series in [&mut steps, &mut slope] {
            series.push(1.0, 10.0);
            series.push(2.0, 20.0);
            series.push(3.0, f64::NAN);
        }
        assert_eq!((steps.value_at(1.5), slope.value_at(1.5)), (Some(10.0), Some(15.0)));
        assert_eq!((steps.value_at(0.5), slope.value_at(3.5)), (None, None));
        assert_eq!(
            (steps.value_at(2.5), slope.value_at(2.5)),
            (Some(20.0), None),
            "beside a gap nothing is known"
        );
    }
}
