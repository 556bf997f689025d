//! The heartbeat detectors, which declare a member dead after a fixed timeout or when φ reaches a threshold.

use super::{FailureDetector, Settings};
use sim::kit::monitor::push_bounded;
use sim::prelude::*;

/// How many recent intervals between heartbeats are kept for computing φ, the accrual failure detector's suspicion level.
const MAX_INTERVAL_SAMPLES: usize = 32;

/// The z-score, times 1,000, at which the accrual detector's suspicion level φ reaches each value from 1 to 12. A normal
/// distribution exceeds that z-score with probability 10^−φ. For example, φ is 1 once a heartbeat is 1.282 standard deviations
/// later than expected.
const Z_SCORE_THOUSANDTHS_BY_PHI: [u64; 12] =
    [1_282, 2_326, 3_090, 3_719, 4_265, 4_753, 5_199, 5_612, 5_998, 6_361, 6_706, 7_034];

/// The arrival history of one member's heartbeats, on the receiver's clock.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct HeartbeatHistory {
    /// When the last heartbeat arrived or the silence timer was last started, whichever is later.
    silent_since: Time,
    /// Whether `silent_since` is the arrival time of a heartbeat, rather than the time of a reset. Only then does the next
    /// heartbeat yield an interval to record.
    silence_began_at_heartbeat: bool,
    /// The recent intervals between heartbeats, in nanoseconds.
    intervals_nanos: VecDeque<u64>,
    /// The suspicion level φ of the accrual failure detector when it was last computed, rounded down to an integer from 0 to 12.
    /// Higher means that a crash is more likely.
    pub phi: u64,
}

impl HeartbeatHistory {
    pub fn new(now: Time) -> Self {
        Self {
            silent_since: now,
            silence_began_at_heartbeat: false,
            intervals_nanos: VecDeque::new(),
            phi: 0,
        }
    }

    /// Records a heartbeat that arrived at `now`. The interval since the previous one is capped at four protocol periods, so that
    /// one long silence cannot make later silences look normal.
    pub fn record_heartbeat(&mut self, now: Time, settings: &Settings) {
        if self.silence_began_at_heartbeat {
            let gap = self.silence_duration(now).0.min(settings.period.0 * 4);
            push_bounded(&mut self.intervals_nanos, gap, MAX_INTERVAL_SAMPLES);
        }
        (self.silent_since, self.silence_began_at_heartbeat) = (now, true);
    }

    /// How long the monitored member has been silent at `now`: the time since its last heartbeat, or since the silence timer was
    /// last started.
    pub(super) fn silence_duration(&self, now: Time) -> Span {
        now.since(self.silent_since)
    }

    /// Measures the member's silence from `now` on. The time until its next heartbeat is not recorded as an interval between
    /// heartbeats.
    pub fn reset_silence_timer(&mut self, now: Time) {
        (self.silent_since, self.silence_began_at_heartbeat) = (now, false);
    }

    /// Whether the member has been silent long enough to be declared dead. With the φ detector, also updates `phi`.
    pub fn has_timed_out(&mut self, now: Time, settings: &Settings) -> bool {
        let silence = self.silence_duration(now);
        if settings.detector != FailureDetector::Phi {
            return silence > settings.heartbeat_timeout;
        }
        let (mean, deviation) = self.interval_mean_stddev_nanos(settings);
        let mean = mean + settings.period.0 * settings.acceptable_pause;
        let longer = |beyond: &&u64| silence > Span(mean + deviation * **beyond / 1_000);
        self.phi = Z_SCORE_THOUSANDTHS_BY_PHI.iter().take_while(longer).count() as u64;
        self.phi >= settings.phi_threshold
    }

    /// The mean and standard deviation of the recent intervals between heartbeats, in nanoseconds. The deviation is at least a
    /// tenth of a protocol period.
    fn interval_mean_stddev_nanos(&self, settings: &Settings) -> (u64, u64) {
        let count = self.intervals_nanos.len() as u64;
        let mean = self.intervals_nanos.iter().sum::<u64>().checked_div(count).unwrap_or(settings.period.0);
        // In microseconds, so that the squares of minutes fit.
        let squares = self.intervals_nanos.iter().map(|gap| (gap.abs_diff(mean) / 1_000).pow(2));
        let deviation = (squares.sum::<u64>() / count.max(1)).isqrt() * 1_000;
        // Set a minimum deviation, because perfectly regular heartbeats do not guarantee that the next is on time.
        (mean, deviation.max(settings.period.0 / 10))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::Parameters;

    /// Heartbeats arrive every second ± 100 ms. The expected detection times come from the normal distribution.
    #[test]
    fn phi_waits_for_as_long_as_the_heartbeats_were_irregular() {
        for (phi, millis) in [(1, 1_128), (2, 1_232), (3, 1_309), (5, 1_426), (8, 1_561), (12, 1_703)] {
            let mut parameters = Parameters::defaults(Settings::PARAMETERS);
            for set in ["detector=phi", "period=1s", "acceptable_pause=0", &format!("phi_threshold={phi}")] {
                parameters.assign(set).unwrap();
            }
            let settings = Settings::of(&parameters);
            let mut heard = HeartbeatHistory::new(Time::ZERO);
            for beat in 0..=32 {
                heard.record_heartbeat(
                    Time::millis(beat * 1_000 + if beat % 2 == 0 { 0 } else { 100 }),
                    &settings,
                );
            }
            // The gaps are 1.1 s and 0.9 s in turns.
            let mut after = |millis: u64| heard.has_timed_out(Time::millis(32_000 + millis), &settings);
            assert!(!after(millis - 3) && after(millis + 3), "φ {phi}");
        }
    }
}
