//! A sliding window of recent outcomes, for the guarantees on goodput and latency.

/// How many of the most recent outcomes a [`SuccessRateWindow`] remembers.
const MAX_OUTCOMES_IN_WINDOW: u32 = 48;

/// A sliding window of recent successes and failures.
#[derive(Clone, Copy, Debug, Default)]
pub struct SuccessRateWindow {
    /// One bit per outcome, newest in the lowest bit, set for a success.
    success_bits: u64,
    outcome_count: u32,
}

impl SuccessRateWindow {
    pub fn record(&mut self, is_success: bool) {
        self.success_bits =
            (self.success_bits << 1 | u64::from(is_success)) & ((1 << MAX_OUTCOMES_IN_WINDOW) - 1);
        self.outcome_count = (self.outcome_count + 1).min(MAX_OUTCOMES_IN_WINDOW);
    }

    /// Describes how many of the recent outcomes were successes, as the start of a violation message: “only 3 of the last 20” or
    /// “none of the last 20”.
    pub fn describe_successes(self) -> String {
        match self.success_bits.count_ones() {
            0 => format!("none of the last {}", self.outcome_count),
            count => format!("only {count} of the last {}", self.outcome_count),
        }
    }

    /// Returns true if there are at least `min_outcomes` outcomes and their success rate is below `percent`.
    pub fn is_success_rate_below(self, percent: u32, min_outcomes: u32) -> bool {
        self.outcome_count >= min_outcomes
            && self.success_bits.count_ones() * 100 < self.outcome_count * percent
    }
}
