//! Statistics of empirical distributions: quantiles, means, CDFs and histograms.

use sim::figure::Statistic;

/// The empirical distribution of a metric, with one sample per run. For quantiles, a run that produced no value counts as larger
/// than every sample.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct EmpiricalDistribution {
    values: Vec<f64>,
    missing_value_count: u64,
}

/// A histogram bin that covers `from..to`. The last bin also includes its upper bound.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct HistogramBin {
    /// The bin's inclusive lower bound.
    pub from: f64,
    /// The bin's upper bound, which is exclusive except in the last bin.
    pub to: f64,
    /// The number of samples in the bin.
    pub count: u64,
}

impl EmpiricalDistribution {
    /// Builds a distribution from samples. A non-finite sample counts as a run without a value.
    pub fn new(values: Vec<f64>) -> Self {
        let all = values.len();
        let mut values: Vec<f64> = values.into_iter().filter(|value| value.is_finite()).collect();
        values.sort_by(f64::total_cmp);
        Self { missing_value_count: (all - values.len()) as u64, values }
    }

    /// The finite samples in ascending order.
    pub fn values(&self) -> &[f64] {
        &self.values
    }

    /// The number of runs, including those without a value.
    pub fn run_count(&self) -> u64 {
        self.values.len() as u64 + self.missing_value_count
    }

    /// The number of runs that produced no finite value for the metric.
    pub fn runs_without_value_count(&self) -> u64 {
        self.missing_value_count
    }

    /// The nearest-rank quantile for `probability`, from 0 to 1. `None` if that rank falls on a run without a value.
    pub fn quantile(&self, probability: f64) -> Option<f64> {
        let rank = (self.run_count() as f64 * probability).ceil().max(1.0) as usize;
        self.values.get(rank - 1).copied()
    }

    /// The mean, or `None` if there are no runs or any run has no value.
    pub fn mean(&self) -> Option<f64> {
        let sum = || self.values.iter().sum::<f64>() / self.values.len() as f64;
        (self.missing_value_count == 0 && !self.values.is_empty()).then(sum)
    }

    /// The empirical CDF: each distinct value with the fraction of all runs at or below it.
    pub fn cdf_points(&self) -> Vec<(f64, f64)> {
        let all = self.run_count().max(1) as f64;
        let mut steps: Vec<(f64, f64)> = Vec::with_capacity(self.values.len());
        for (count, value) in (1u64..).zip(&self.values) {
            let share = count as f64 / all;
            match steps.last_mut() {
                Some(last) if last.0 == *value => last.1 = share,
                _ => steps.push((*value, share)),
            }
        }
        steps
    }

    /// Builds a histogram with approximately `target_bin_count` bins whose bounds are round numbers.
    pub fn histogram(&self, target_bin_count: usize) -> Vec<HistogramBin> {
        let (Some(first), Some(last)) = (self.values.first().copied(), self.values.last().copied()) else {
            return Vec::new();
        };
        let width = round_up_to_nice_step((last - first) / target_bin_count.max(1) as f64);
        if width == 0.0 {
            return vec![HistogramBin { from: first, to: first, count: self.values.len() as u64 }];
        }
        let start = (first / width).floor() * width;
        let count = (((last - start) / width).floor() as usize + 1).min(4 * target_bin_count.max(1) + 2);
        let bin = |at: usize| HistogramBin {
            from: start + at as f64 * width,
            to: start + (at + 1) as f64 * width,
            count: 0,
        };
        let mut bins: Vec<HistogramBin> = (0..count).map(bin).collect();
        for value in &self.values {
            let at = (((value - start) / width).floor().max(0.0) as usize).min(count - 1);
            bins[at].count += 1;
        }
        bins
    }
}

/// Computes a summary statistic. Returns `None` if `values` is empty or the result depends on a non-finite value.
pub fn compute_statistic(values: &[f64], statistic: Statistic) -> Option<f64> {
    match statistic {
        // Sum in the given order, so that the floating-point result does not depend on which thread produced each
        // value.
        Statistic::Mean => {
            let finite: Vec<f64> = values.iter().copied().filter(|value| value.is_finite()).collect();
            (finite.len() == values.len() && !finite.is_empty())
                .then(|| finite.iter().sum::<f64>() / finite.len() as f64)
        }
        Statistic::Percentile(of) => {
            EmpiricalDistribution::new(values.to_vec()).quantile(f64::from(of) / 10_000.0)
        }
    }
}

/// Rounds up to 1, 2 or 5 times a power of ten. Returns 0 unless `min_step` is positive and finite.
pub fn round_up_to_nice_step(min_step: f64) -> f64 {
    if min_step <= 0.0 || !min_step.is_finite() {
        return 0.0;
    }
    let power = 10f64.powi(min_step.log10().floor() as i32);
    // The tolerance keeps a round step unchanged even if its logarithm is off in the last bit.
    let rounds = |by: &f64| by * power >= min_step * (1.0 - 1e-9);
    [1.0, 2.0, 5.0, 10.0].into_iter().find(rounds).unwrap_or(10.0) * power
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quantiles_count_the_runs_that_have_no_value() {
        let spread = EmpiricalDistribution::new(vec![3.0, f64::NAN, 1.0, 2.0]);
        assert_eq!((spread.run_count(), spread.runs_without_value_count()), (4, 1));
        assert_eq!(spread.quantile(0.25), Some(1.0));
        assert_eq!(spread.quantile(0.5), Some(2.0));
        assert_eq!(spread.quantile(0.75), Some(3.0));
        assert_eq!(spread.quantile(0.76), None, "it lies beyond");
        assert_eq!(spread.mean(), None);
        assert_eq!(EmpiricalDistribution::new(vec![1.0, 2.0]).mean(), Some(1.5));
        assert_eq!(EmpiricalDistribution::default().quantile(0.5), None);
    }

    #[test]
    fn the_cdf_stops_at_the_fraction_of_runs_with_a_value() {
        assert_eq!(
            EmpiricalDistribution::new(vec![2.0, 1.0, 2.0, f64::INFINITY]).cdf_points(),
            [(1.0, 0.25), (2.0, 0.75)]
        );
    }

    #[test]
    fn bins_are_round_and_hold_every_value() {
        let values: Vec<f64> = (0..1000).map(|n| 3.0 + f64::from(n) * 0.1).collect();
        let bins = EmpiricalDistribution::new(values).histogram(10);
        assert_eq!(bins.iter().map(|bin| bin.count).sum::<u64>(), 1000);
        assert_eq!((bins[0].from, bins[0].to), (0.0, 10.0));
        assert!(bins.windows(2).all(|pair| pair[0].to == pair[1].from));
        assert_eq!(
            EmpiricalDistribution::new(vec![7.0, 7.0]).histogram(10),
            [HistogramBin { from: 7.0, to: 7.0, count: 2 }]
        );
        assert!(EmpiricalDistribution::new(vec![f64::NAN]).histogram(10).is_empty());
    }

    #[test]
    fn steps_of_an_axis_are_round() {
        for (least, step) in [(0.3, 0.5), (1.0, 1.0), (1.1, 2.0), (60.0, 100.0), (1e-7, 1e-7), (0.0, 0.0)] {
            assert!(
                (round_up_to_nice_step(least) - step).abs() <= 1e-12 * step,
                "{least}: {}",
                round_up_to_nice_step(least)
            );
        }
        assert_eq!(round_up_to_nice_step(f64::NAN), 0.0);
    }
}
