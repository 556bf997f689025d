//! TrueTime: a clock that reports its own uncertainty (Corbett et al., OSDI 2012, section 3).
//!
//! It combines the local monotonic clock with responses from a time server. Between responses, the
//! uncertainty grows at the maximum relative drift ([`crate::sync::max_relative_drift_ppb`]; the paper uses 200 µs per
//! second). Each response resets it to half the round-trip delay, so over time it forms a sawtooth.

use crate::sync::{ClockOffsetFilter, NtpExchange, add_signed_nanos};
use sim::prelude::*;

/// The result of `TT.now()`: an inclusive interval that contains the time server's current time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, sim::Display)]
#[display("{earliest} to {latest}")]
pub struct TimeInterval {
    /// The earliest that the current time can be.
    pub earliest: Time,
    /// The latest that the current time can be.
    pub latest: Time,
}

impl TimeInterval {
    /// Half the interval's width, which the Spanner paper calls ε.
    pub fn uncertainty(&self) -> Span {
        Span(self.latest.since(self.earliest).0 / 2)
    }

    /// `TT.after(t)`: whether `time` has certainly passed.
    pub fn is_definitely_after(&self, time: Time) -> bool {
        self.earliest > time
    }

    /// Whether this interval ends before `other` begins.
    pub fn ends_before(&self, other: &Self) -> bool {
        self.latest < other.earliest
    }
}

/// A clock that returns an interval guaranteed to contain the time server's time.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct TrueTime {
    offset_filter: ClockOffsetFilter,
}

impl TrueTime {
    /// Records an exchange with a time server. `drift_ppb` is how fast the uncertainty grows, in parts per
    /// billion.
    pub fn add_exchange(&mut self, exchange: &NtpExchange, drift_ppb: i64) {
        self.offset_filter.add_sample(exchange, drift_ppb);
    }

    /// Whether the clock has been synchronised at least once.
    pub fn is_synchronised(&self) -> bool {
        !self.offset_filter.is_empty()
    }

    /// Returns an interval that contains the current time, or `None` before the first synchronisation. `monotonic` is the local
    /// monotonic clock's reading, and `drift_ppb` is how fast the uncertainty grows, in parts per billion.
    pub fn now(&self, monotonic: Time, drift_ppb: i64) -> Option<TimeInterval> {
        let bounds = self.offset_filter.offset_bounds(monotonic, drift_ppb)?;
        let [earliest, latest] = [bounds.low, bounds.high].map(|offset| add_signed_nanos(monotonic, offset));
        Some(TimeInterval { earliest, latest })
    }

    /// The best estimate of the current time: the midpoint of the interval that [`Self::now`] returns. Returns `None` before the
    /// first synchronisation.
    pub fn estimated_current_time(&self, monotonic: Time, drift_ppb: i64) -> Option<Time> {
        Some(add_signed_nanos(monotonic, self.offset_filter.offset_bounds(monotonic, drift_ppb)?.midpoint()))
    }

    /// How long to wait on the monotonic clock until `time` has certainly passed, assuming no synchronisation in between. Returns
    /// `None` if it already has. The wait is slightly longer than `time - now.earliest`, because the uncertainty keeps growing at
    /// `drift_ppb`.
    pub fn remaining_commit_wait(now: TimeInterval, time: Time, drift_ppb: i64) -> Option<Span> {
        if now.is_definitely_after(time) {
            return None;
        }
        let gap = time.since(now.earliest).0 + 1;
        let gained = u64::try_from(crate::sync::BILLION - drift_ppb).unwrap_or(1).max(1);
        let span = (u128::from(gap) * crate::sync::BILLION as u128).div_ceil(u128::from(gained));
        Some(Span(u64::try_from(span).unwrap_or(u64::MAX) + 1))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Uses the paper's numbers: a poll every 30 s, 1 ms in each direction, and 200 µs of added uncertainty
    /// per second.
    #[test]
    fn uncertainty_is_a_sawtooth() {
        let (rate, one_way_delay) = (200_000, 1_000_000);
        let mut clock = TrueTime::default();
        assert_eq!(clock.now(Time::ZERO, rate), None);
        for poll in 1..=3u64 {
            let heard = Time(poll * 30_000_000_000);
            let server = Time(heard.0 - one_way_delay);
            let exchange = NtpExchange {
                sent: Time(heard.0 - 2 * one_way_delay),
                received: server,
                answered: server,
                heard,
            };
            clock.add_exchange(&exchange, rate);
            let doubt = |later: u64| clock.now(Time(heard.0 + later), rate).unwrap().uncertainty().0;
            assert_eq!(doubt(0) / 1_000, 1_000);
            assert_eq!(doubt(15_000_000_000) / 1_000, 4_000);
            assert_eq!(doubt(30_000_000_000) / 1_000, 7_000);
        }
    }

    #[test]
    fn the_time_has_passed_after_the_wait() {
        let rate = 5_000_000;
        let mut clock = TrueTime::default();
        let at = Time::millis(100);
        let server = Time::millis(98);
        clock.add_exchange(
            &NtpExchange { sent: Time::millis(96), received: server, answered: server, heard: at },
            rate,
        );
        let now = clock.now(at, rate).unwrap();
        let wait = TrueTime::remaining_commit_wait(now, now.latest, rate).unwrap();
        let (just, before) = (at + wait, Time(at.0 + wait.0 - 100));
        assert!(clock.now(just, rate).unwrap().is_definitely_after(now.latest));
        assert!(!clock.now(before, rate).unwrap().is_definitely_after(now.latest));
        assert!(wait >= now.uncertainty() * 2);
    }
}
