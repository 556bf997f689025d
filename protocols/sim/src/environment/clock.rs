//! An actor's monotonic clock and wall clock, in integer arithmetic.
//!
//! The *monotonic* clock starts at zero and never steps, but a fault may change its rate (drift, in parts per billion).
//! Timers use it. The *wall* clock is the monotonic clock plus an offset, which a fault may step in either direction. It counts
//! from an epoch long before the run (see [`Time`]), so it keeps running however far it is set back. Both clocks keep running through a pause or a crash, because they belong to the machine
//! rather than the process.

use crate::time::Time;
use serde::Serialize;

/// The denominator of drift rates, which are in parts per billion.
const BILLION: i128 = 1_000_000_000;

/// The maximum drift in either direction, in parts per billion (50 %). If a clock could stop or run backwards, a timer's
/// expiry time would be undefined.
pub const MAX_DRIFT_PPB: i64 = 500_000_000;

/// The furthest that a wall clock can be stepped in total, in nanoseconds: about 36 years.
const MAX_WALL_OFFSET_NANOS: i64 = 1 << 60;

/// The inherent skew and drift of an actor's clocks, before any fault. The default is a perfect clock.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct InherentClockError {
    /// The wall clock minus true time at the start of the run, in nanoseconds.
    pub skew: i64,
    /// How much faster than true time both clocks run, in parts per billion (negative is slower), unless a fault sets another
    /// drift.
    pub drift: i64,
}

/// An actor's monotonic and wall clocks. Callers pass in the true (simulator) time, which must not decrease from one call to the
/// next.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Clock {
    /// The true (simulator) time at which the drift was last set.
    #[serde(rename = "since")]
    rate_changed_at: Time,
    /// The monotonic clock's reading at `rate_changed_at`.
    #[serde(rename = "shown")]
    reading_at_rate_change: Time,
    /// The clock's drift in parts per billion. A positive drift means that the clock runs fast.
    #[serde(rename = "drift")]
    drift_ppb: i64,
    /// Wall clock minus monotonic clock, in nanoseconds.
    #[serde(rename = "offset")]
    wall_offset_nanos: i64,
}

impl Clock {
    /// Creates a clock without drift whose wall clock is off by `wall_offset_nanos` nanoseconds.
    pub const fn new(wall_offset_nanos: i64) -> Self {
        Self {
            rate_changed_at: Time::ZERO,
            reading_at_rate_change: Time::ZERO,
            drift_ppb: 0,
            wall_offset_nanos,
        }
    }

    /// Creates a clock with this skew and drift, at the start of a run.
    pub fn with_inherent_error(error: InherentClockError) -> Self {
        let mut clock = Self::new(error.skew);
        clock.set_drift(Time::ZERO, error.drift);
        clock
    }

    /// Reads the monotonic clock at true time `now`. The reading never decreases as `now` advances.
    #[inline]
    pub fn monotonic_time(&self, now: Time) -> Time {
        let passed = now.since(self.rate_changed_at).0;
        if self.drift_ppb == 0 {
            return Time(self.reading_at_rate_change.0.saturating_add(passed));
        }
        let run = i128::from(passed) * (BILLION + i128::from(self.drift_ppb)) / BILLION;
        Time(saturate_to_u64(i128::from(self.reading_at_rate_change.0) + run))
    }

    /// Reads the wall clock at true time `now`. A correct one reads [`now.on_wall_clock()`](Time::on_wall_clock).
    #[inline]
    pub fn wall_clock(&self, now: Time) -> Time {
        let offset = self.wall_offset_nanos.clamp(-MAX_WALL_OFFSET_NANOS, MAX_WALL_OFFSET_NANOS);
        Time(self.monotonic_time(now).on_wall_clock().0.saturating_add_signed(offset))
    }

    /// Returns the wall clock minus true time, in nanoseconds.
    pub fn wall_error_nanos(&self, now: Time) -> i64 {
        let error = self.wall_clock(now).signed_nanos() - i128::from(now.0);
        i64::try_from(error).unwrap_or(if error < 0 { i64::MIN } else { i64::MAX })
    }

    /// Returns the clock's drift in parts per billion. A positive drift means that the clock runs fast.
    pub const fn drift_ppb(&self) -> i64 {
        self.drift_ppb
    }

    /// Sets the drift from `now` on, in parts per billion, clamped to [`MAX_DRIFT_PPB`]. Neither clock jumps. Pending timers now
    /// expire at a different true time, so call [`Clock::simulated_time_of_monotonic_deadline`] again for each.
    pub fn set_drift(&mut self, now: Time, drift_ppb: i64) {
        self.reading_at_rate_change = self.monotonic_time(now);
        self.rate_changed_at = self.rate_changed_at.max(now);
        self.drift_ppb = drift_ppb.clamp(-MAX_DRIFT_PPB, MAX_DRIFT_PPB);
    }

    /// Steps the wall clock by `nanos`. The monotonic clock is unaffected.
    pub fn step_wall_clock(&mut self, nanos: i64) {
        self.wall_offset_nanos = self.wall_offset_nanos.saturating_add(nanos);
    }

    /// Returns the earliest true (simulator) time at which the monotonic clock reaches `deadline`, or [`Time::MAX`] if it never
    /// does. If the deadline had already passed when the drift was last set, returns the time at which it was set.
    #[inline]
    pub fn simulated_time_of_monotonic_deadline(&self, deadline: Time) -> Time {
        let wait = deadline.since(self.reading_at_rate_change).0;
        if self.drift_ppb == 0 {
            return Time(self.rate_changed_at.0.saturating_add(wait));
        }
        let rate = BILLION + i128::from(self.drift_ppb);
        let run = (i128::from(wait) * BILLION + rate - 1) / rate;
        Time(saturate_to_u64(i128::from(self.rate_changed_at.0) + run))
    }
}

fn saturate_to_u64(nanos: i128) -> u64 {
    u64::try_from(nanos).unwrap_or(if nanos < 0 { 0 } else { u64::MAX })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::time::Span;
    use proptest::prelude::*;

    #[test]
    fn a_clock_left_alone_keeps_true_time() {
        let clock = Clock::default();
        let now = Time::millis(1500);
        assert_eq!(
            (
                clock.monotonic_time(now),
                clock.wall_clock(now).to_virtual(),
                clock.simulated_time_of_monotonic_deadline(now)
            ),
            (now, now, now)
        );
        assert_eq!(clock.wall_error_nanos(now), 0);
    }

    #[test]
    fn drift_adds_up_and_steps_move_the_wall_clock_alone() {
        let mut clock = Clock::default();
        clock.set_drift(Time::millis(1000), 1_000_000); // 1000 ppm fast
        assert_eq!(clock.monotonic_time(Time::millis(2000)), Time(2_001_000_000));
        clock.set_drift(Time::millis(2000), -1_000_000);
        assert_eq!(clock.monotonic_time(Time::millis(3000)), Time(3_000_000_000));
        clock.step_wall_clock(-200_000_000);
        assert_eq!(clock.monotonic_time(Time::millis(3000)), Time(3_000_000_000));
        assert_eq!(clock.wall_clock(Time::millis(3000)), Time(2_800_000_000).on_wall_clock());
        assert_eq!(clock.wall_error_nanos(Time::millis(3000)), -200_000_000);
    }

    #[test]
    fn a_wall_clock_that_is_set_back_keeps_running() {
        let mut clock = Clock::default();
        clock.step_wall_clock(-60_000_000_000);
        let [first, second] = [500, 1_750].map(|millis| clock.wall_clock(Time::millis(millis)));
        assert_eq!(second.since(first), Span::millis(1_250));
        assert_eq!(first.to_string(), "−59.500 s");
        assert_eq!(clock.wall_error_nanos(Time::millis(500)), -60_000_000_000);
        clock.step_wall_clock(i64::MIN);
        assert_eq!(clock.wall_clock(Time::millis(2)).since(clock.wall_clock(Time::ZERO)), Span::millis(2));
    }

    #[test]
    fn inherent_error_applies_from_the_start() {
        let clock = Clock::with_inherent_error(InherentClockError { skew: 5_000_000, drift: 1_000_000 });
        assert_eq!(
            (clock.monotonic_time(Time::ZERO), clock.wall_clock(Time::ZERO).to_virtual()),
            (Time::ZERO, Time::millis(5))
        );
        assert_eq!(clock.wall_error_nanos(Time::millis(1000)), 6_000_000);
        assert_eq!(Clock::with_inherent_error(InherentClockError::default()), Clock::default());
    }

    #[test]
    fn the_end_of_time_saturates() {
        let mut clock = Clock::new(i64::MAX);
        clock.set_drift(Time::ZERO, MAX_DRIFT_PPB);
        assert_eq!(clock.monotonic_time(Time::MAX), Time::MAX);
        assert_eq!(clock.wall_clock(Time::MAX), Time::MAX);
        clock.set_drift(Time(1), -MAX_DRIFT_PPB);
        assert_eq!(clock.simulated_time_of_monotonic_deadline(Time::MAX), Time::MAX);
    }

    proptest! {
        #[test]
        fn it_never_goes_back_and_timers_go_off_on_time(
            changes in prop::collection::vec((0u64..5_000_000_000, -600_000_000i64..600_000_000), 0..8),
            waits in prop::collection::vec(0u64..10_000_000_000, 1..8),
        ) {
            let mut clock = Clock::default();
            let mut now = Time::ZERO;
            for (pause, drift) in changes {
                let before = clock.monotonic_time(now);
                now = Time(now.0 + pause);
                prop_assert!(clock.monotonic_time(now) >= before);
                let shown = clock.monotonic_time(now);
                clock.set_drift(now, drift);
                prop_assert_eq!(clock.monotonic_time(now), shown, "a change of rate is no jump");
                for wait in &waits {
                    let deadline = Time(shown.0 + wait);
                    let due = clock.simulated_time_of_monotonic_deadline(deadline);
                    prop_assert!(due >= now);
                    prop_assert!(clock.monotonic_time(due) >= deadline);
                    if due > now {
                        prop_assert!(clock.monotonic_time(Time(due.0 - 1)) < deadline, "the first such moment");
                    }
                }
            }
        }
    }
}
