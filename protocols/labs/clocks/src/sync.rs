//! Clock synchronisation: estimating an offset from one request and response (Mills, RFC 5905, section 8),
//! combining several estimates (Marzullo 1984), and correcting a clock by slewing or stepping it.
//!
//! An [`NtpExchange`] is measured on clocks that never step. It yields an interval that contains the server's
//! clock, however the delay is split between the two messages. The midpoint is NTP's offset, and the width is
//! the round-trip delay.

use sim::prelude::*;
use smallvec::SmallVec;

/// The denominator of drift rates, which are in parts per billion (ppb).
pub const BILLION: i64 = 1_000_000_000;

/// `a - b` in nanoseconds. Each may be a virtual time or a wall clock's reading.
pub fn signed_difference_nanos(a: Time, b: Time) -> i64 {
    let nanos = a.signed_nanos() - b.signed_nanos();
    i64::try_from(nanos).unwrap_or(if nanos < 0 { i64::MIN } else { i64::MAX })
}

/// Adds a signed number of nanoseconds to `time`, saturating instead of overflowing.
pub fn add_signed_nanos(time: Time, nanos: i64) -> Time {
    Time(time.0.saturating_add_signed(nanos))
}

/// Returns `nanos * rate_ppb / 1_000_000_000`, rounded up.
pub fn scale_by_ppb(nanos: u64, rate_ppb: i64) -> i64 {
    let product = i128::from(nanos) * i128::from(rate_ppb);
    let rounded = (product + i128::from(BILLION) - 1).div_euclid(i128::from(BILLION));
    i64::try_from(rounded).unwrap_or(i64::MAX)
}

/// Returns the maximum rate at which two clocks drift apart if each drifts by at most `drift_ppb`. Both rates are in parts per
/// billion. For a drift `d`, the result is `2d / (1 − d)` rounded up, which exceeds `2d` because the elapsed time may be measured
/// on the slow clock.
pub fn max_relative_drift_ppb(drift_ppb: i64) -> i64 {
    let drift_ppb = i128::from(drift_ppb.clamp(0, BILLION - 1));
    let billion = i128::from(BILLION);
    let rate_ppb = (2 * drift_ppb * billion + billion - drift_ppb - 1) / (billion - drift_ppb);
    i64::try_from(rate_ppb).unwrap_or(i64::MAX)
}

/// The most that two clocks can drift apart, in nanoseconds, while one of them measures `nanos`. `rate_ppb` comes from
/// [`max_relative_drift_ppb`]. If it is positive, the result includes an extra 3 ns, because each reading of a drifting clock is
/// rounded to whole nanoseconds.
pub fn max_drift_nanos(nanos: u64, rate_ppb: i64) -> i64 {
    scale_by_ppb(nanos, rate_ppb).saturating_add(if rate_ppb > 0 { 3 } else { 0 })
}

/// The four timestamps of an NTP exchange. The first and last are on the client's clock, and the middle two
/// on the server's.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct NtpExchange {
    /// `T1`: when the client sent the request.
    pub sent: Time,
    /// `T2`: when the server received the request.
    pub received: Time,
    /// `T3`: when the server sent the response.
    pub answered: Time,
    /// `T4`: when the client received the response.
    pub heard: Time,
}

impl NtpExchange {
    /// How far the server's clock is ahead of the client's, in nanoseconds, assuming that the request and the response took
    /// equally long.
    pub fn offset_nanos(&self) -> i64 {
        let there = i128::from(signed_difference_nanos(self.received, self.sent));
        let back = i128::from(signed_difference_nanos(self.answered, self.heard));
        ((there + back) / 2) as i64
    }

    /// The round-trip delay in nanoseconds, excluding the server's processing time.
    pub fn round_trip_nanos(&self) -> i64 {
        signed_difference_nanos(self.heard, self.sent)
            .saturating_sub(signed_difference_nanos(self.answered, self.received))
    }

    /// Guaranteed bounds on how far the server's clock is ahead of the client's: the estimated offset plus or minus half the
    /// round-trip delay, widened for drift. `rate_ppb` is the maximum relative drift, from [`max_relative_drift_ppb`].
    pub fn offset_bounds(&self, rate_ppb: i64) -> ClockOffsetBounds {
        let drifted = max_drift_nanos(self.heard.since(self.sent).0, rate_ppb);
        ClockOffsetBounds {
            low: signed_difference_nanos(self.answered, self.heard).saturating_sub(drifted),
            high: signed_difference_nanos(self.received, self.sent).saturating_add(drifted),
        }
    }
}

/// Lower and upper bounds on how far a remote clock is ahead of the local one, in nanoseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct ClockOffsetBounds {
    /// The smallest possible clock offset, in nanoseconds.
    pub low: i64,
    /// The largest possible clock offset, in nanoseconds.
    pub high: i64,
}

impl ClockOffsetBounds {
    /// The clock offset halfway between `low` and `high`, in nanoseconds.
    pub fn midpoint(&self) -> i64 {
        ((i128::from(self.low) + i128::from(self.high)) / 2) as i64
    }

    /// Returns the bounds that hold `elapsed` later, given that the two clocks drift apart by at most `rate_ppb` parts per
    /// billion.
    #[must_use]
    pub fn widened_by_drift(&self, elapsed: Span, rate_ppb: i64) -> Self {
        let drifted = scale_by_ppb(elapsed.0, rate_ppb);
        Self { low: self.low.saturating_sub(drifted), high: self.high.saturating_add(drifted) }
    }
}

/// Marzullo's algorithm: returns the smallest interval on which the most sources agree, and the number of
/// those sources. Returns `None` if there are no sources.
pub fn marzullo_intersection(
    sources: impl IntoIterator<Item = ClockOffsetBounds>,
) -> Option<(ClockOffsetBounds, u32)> {
    // Starts sort before ends, so intervals that only touch count as overlapping.
    let mut edges: SmallVec<(i64, bool), 16> = SmallVec::new();
    for source in sources {
        edges.extend([(source.low, false), (source.high, true)]);
    }
    edges.sort_unstable();
    let (mut inside, mut best) = (0u32, 0u32);
    let mut found: Option<ClockOffsetBounds> = None;
    for (index, (edge, ends)) in edges.iter().enumerate() {
        if *ends {
            inside = inside.saturating_sub(1);
            continue;
        }
        inside += 1;
        if inside > best {
            best = inside;
            // The interval extends to the next edge. If that edge is another start, a better interval will
            // replace this one.
            let next = edges.get(index + 1).map_or(*edge, |(next, _)| *next);
            found = Some(ClockOffsetBounds { low: *edge, high: next });
        }
    }
    found.map(|bounds| (bounds, best))
}

/// The number of recent samples that a [`ClockOffsetFilter`] keeps.
const MAX_OFFSET_SAMPLES: usize = 8;

/// Estimates a time server's clock offset by combining the most recent NTP exchanges with Marzullo's algorithm.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct ClockOffsetFilter {
    /// Each sample's arrival time on the local clock and its offset bounds, oldest first.
    samples: SmallVec<(Time, ClockOffsetBounds), MAX_OFFSET_SAMPLES>,
}

impl ClockOffsetFilter {
    /// Adds the offset bounds measured by `exchange`, discarding the oldest sample if the filter is full. `rate_ppb` is the
    /// maximum relative drift of the two clocks, in parts per billion.
    pub fn add_sample(&mut self, exchange: &NtpExchange, rate_ppb: i64) {
        if self.samples.len() == MAX_OFFSET_SAMPLES {
            self.samples.remove(0);
        }
        self.samples.push((exchange.heard, exchange.offset_bounds(rate_ppb)));
    }

    /// How far the server's clock is ahead at `now`: the interval on which most samples agree, after widening
    /// each for its age. Returns `None` before the first sample.
    pub fn offset_bounds(&self, now: Time, rate_ppb: i64) -> Option<ClockOffsetBounds> {
        let widened =
            self.samples.iter().map(|(at, sample)| sample.widened_by_drift(now.since(*at), rate_ppb));
        marzullo_intersection(widened).map(|(bounds, _)| bounds)
    }

    /// Whether no sample has been added yet.
    pub fn is_empty(&self) -> bool {
        self.samples.is_empty()
    }
}

/// How a clock correction is applied.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum ClockCorrectionMethod {
    /// The correction is applied gradually, by running the clock fast or slow at this rate in parts per billion.
    Slewed(i64),
    /// The whole correction is applied at once. A clock that is ahead does not jump back, but holds its reading until time
    /// catches up.
    Stepped,
}

/// The wall clock that a node's programs read: the hardware clock plus a correction derived from a time
/// server.
///
/// It never goes backwards. If the hardware clock is set back or found to be ahead, this clock holds its
/// reading until time catches up.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct CorrectedWallClock {
    /// The nanoseconds added to the hardware clock.
    correction_nanos: i64,
    /// The gradual correction (slew) in progress, as `(total nanoseconds, start on the monotonic clock, rate in parts per
    /// billion)`.
    active_slew: (i64, Time, i64),
    /// The time that `read` last returned. Later readings are clamped to it so that the clock does not go backwards.
    last_reading: Time,
}

impl CorrectedWallClock {
    /// An uncorrected clock whose previous reading was `last_reading`.
    pub fn new(last_reading: Time) -> Self {
        Self { correction_nanos: 0, active_slew: (0, Time::ZERO, 0), last_reading }
    }

    /// How many nanoseconds of the current gradual correction (slew) have been applied when the monotonic clock reads
    /// `monotonic`.
    fn applied_slew_nanos(&self, monotonic: Time) -> i64 {
        let (left, since, rate_ppb) = self.active_slew;
        let done = scale_by_ppb(monotonic.since(since).0, rate_ppb);
        left.clamp(-done, done)
    }

    /// Returns the corrected time, given the hardware's `wall` and `monotonic` readings. Unlike `read`, it never clamps the
    /// result, which can therefore be earlier than a previous reading.
    pub fn non_monotonic_reading(&self, wall: Time, monotonic: Time) -> Time {
        add_signed_nanos(wall, self.correction_nanos.saturating_add(self.applied_slew_nanos(monotonic)))
    }

    /// Reads the clock, given the hardware clocks' readings. The result may go backwards only if
    /// `may_go_back` is set.
    pub fn read(&mut self, wall: Time, monotonic: Time, may_go_back: bool) -> Time {
        self.last_reading = self.peek_reading(wall, monotonic, may_go_back);
        self.last_reading
    }

    /// What [`CorrectedWallClock::read`] would return, without recording the reading.
    pub fn peek_reading(&self, wall: Time, monotonic: Time, may_go_back: bool) -> Time {
        let bare = self.non_monotonic_reading(wall, monotonic);
        if may_go_back { bare } else { bare.max(self.last_reading) }
    }

    /// The time that the most recent call to `read` returned, or the value passed to `new` before the first call.
    pub fn last_reading(&self) -> Time {
        self.last_reading
    }

    /// Corrects the clock by `nanos_behind` nanoseconds: forwards if positive, backwards if negative. `method` selects a gradual
    /// or an immediate correction, and `monotonic` is the monotonic clock's current reading. Any gradual correction in progress
    /// stops where it is.
    pub fn apply_correction(&mut self, nanos_behind: i64, monotonic: Time, method: ClockCorrectionMethod) {
        self.correction_nanos = self.correction_nanos.saturating_add(self.applied_slew_nanos(monotonic));
        self.active_slew = (0, monotonic, 0);
        match method {
            ClockCorrectionMethod::Slewed(rate_ppb) => self.active_slew = (nanos_behind, monotonic, rate_ppb),
            ClockCorrectionMethod::Stepped => {
                self.correction_nanos = self.correction_nanos.saturating_add(nanos_behind)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use sim::environment::clock::{Clock, InherentClockError};

    fn bounds(low: i64, high: i64) -> ClockOffsetBounds {
        ClockOffsetBounds { low, high }
    }

    #[test]
    fn marzullo_finds_what_most_agree_on() {
        let of = |sources: &[(i64, i64)]| {
            marzullo_intersection(sources.iter().map(|(low, high)| bounds(*low, *high)))
        };
        assert_eq!(of(&[(8, 12), (11, 13), (10, 12)]), Some((bounds(11, 12), 3)));
        assert_eq!(of(&[(8, 12), (11, 13), (14, 15)]), Some((bounds(11, 12), 2)));
        assert_eq!(of(&[(8, 9), (9, 12), (10, 12)]), Some((bounds(9, 9), 2)));
        assert_eq!(of(&[(3, 5)]), Some((bounds(3, 5), 1)));
        assert_eq!(of(&[]), None);
    }

    #[test]
    fn an_exchange_yields_offset_and_delay() {
        // The server is 100 ahead. The request takes 10, processing 5 and the response 30.
        let exchange = NtpExchange {
            sent: Time(1_000),
            received: Time(1_110),
            answered: Time(1_115),
            heard: Time(1_045),
        };
        assert_eq!((exchange.offset_nanos(), exchange.round_trip_nanos()), (90, 40));
        assert_eq!(exchange.offset_bounds(0), bounds(70, 110));
    }

    /// Two clocks drift by 1% in opposite directions, and messages take no time. The bound is tight to the
    /// nanosecond, and twice the drift would be too small.
    #[test]
    fn clocks_drift_apart_by_more_than_twice_their_drift() {
        let drift = 10_000_000;
        let clock = |drift| Clock::with_inherent_error(InherentClockError { skew: 0, drift });
        let (slow, fast) = (clock(-drift), clock(drift));
        let truth = |at| signed_difference_nanos(fast.monotonic_time(at), slow.monotonic_time(at));
        let said = |at, rate| {
            let start = NtpExchange {
                sent: Time::ZERO,
                received: Time::ZERO,
                answered: Time::ZERO,
                heard: Time::ZERO,
            };
            start.offset_bounds(rate).widened_by_drift(slow.monotonic_time(at).since(Time::ZERO), rate).high
        };
        for seconds in [1, 60, 1_200, 86_400] {
            let at = Time::millis(seconds * 1_000);
            let spare = said(at, max_relative_drift_ppb(drift)) - truth(at);
            assert!((0..=seconds as i64 + 4).contains(&spare), "{spare} ns to spare after {seconds} s");
            assert!(said(at, 2 * drift) < truth(at), "after {seconds} s");
        }
        assert_eq!([0, 1, 1_000_000, 50_000_000].map(max_relative_drift_ppb), [0, 3, 2_002_003, 105_263_158]);
    }

    #[test]
    fn a_clock_is_slewed_stepped_and_never_set_back() {
        let mut clock = CorrectedWallClock::new(Time::ZERO);
        let at = |ms: u64| Time::millis(ms);
        assert_eq!(clock.read(at(100), at(100), false), at(100));
        // 10 ms behind. Slewing at 1% takes one second.
        clock.apply_correction(10_000_000, at(100), ClockCorrectionMethod::Slewed(10_000_000));
        assert_eq!(clock.read(at(600), at(600), false), at(605));
        assert_eq!(clock.read(at(2_000), at(2_000), false), at(2_010));
        // 500 ms ahead. The clock holds its reading until time catches up, unless it may go back.
        clock.apply_correction(-500_000_000, at(2_000), ClockCorrectionMethod::Stepped);
        assert_eq!(clock.non_monotonic_reading(at(2_100), at(2_100)), at(1_610));
        assert_eq!(clock.read(at(2_100), at(2_100), false), at(2_010));
        assert_eq!(clock.read(at(2_600), at(2_600), false), at(2_110));
        // The same happens when the hardware clock is set back.
        assert_eq!(clock.read(at(1_000), at(2_700), false), at(2_110));
        assert_eq!(clock.read(at(1_000), at(2_700), true), at(510));
    }

    proptest! {
        /// The true offset stays within the bounds for a day, for any message delays and any drift within the
        /// limit.
        #[test]
        fn the_true_offset_is_within_the_bounds(
            there in 0u64..1_000_000_000, work in 0u64..1_000_000_000, back in 0u64..1_000_000_000,
            ahead in 0u64..10_000_000_000, limit in 0i64..50_000_000, parts in (-4i64..=4, -4i64..=4),
            age in 0u64..86_400_000_000_000,
        ) {
            let clock = |part: i64| Clock::with_inherent_error(InherentClockError { skew: 0, drift: limit * part / 4 });
            let (me, server) = (clock(parts.0), clock(parts.1));
            let mine = |at: u64| me.monotonic_time(Time(at));
            let its = |at: u64| Time(server.monotonic_time(Time(at)).0 + ahead);
            let exchange = NtpExchange {
                sent: mine(0), received: its(there), answered: its(there + work), heard: mine(there + work + back),
            };
            let rate = max_relative_drift_ppb(limit);
            let said = exchange.offset_bounds(rate);
            prop_assert!((said.midpoint() - exchange.offset_nanos()).abs() <= 1);
            let now = there + work + back + age;
            let aged = said.widened_by_drift(mine(now).since(exchange.heard), rate);
            let truth = signed_difference_nanos(its(now), mine(now));
            prop_assert!(aged.low <= truth && truth <= aged.high, "{truth} in {aged:?}");
        }

        /// The result lies in as many sources as reported, and no point lies in more.
        #[test]
        fn marzullo_finds_the_maximum_overlap(sources in prop::collection::vec((0i64..30, 0i64..10), 1..9)) {
            let all: Vec<ClockOffsetBounds> = sources.iter().map(|(low, width)| bounds(*low, low + width)).collect();
            let (found, count) = marzullo_intersection(all.iter().copied()).unwrap();
            let covering = |x: i64| all.iter().filter(|b| b.low <= x && x <= b.high).count() as u32;
            prop_assert!(found.low <= found.high);
            for x in found.low..=found.high {
                prop_assert_eq!(covering(x), count);
            }
            prop_assert!((0..40).all(|x| covering(x) <= count));
        }

        /// The clock never goes backwards, however it is adjusted.
        #[test]
        fn the_clock_never_goes_backwards(
            steps in prop::collection::vec((0u64..1_000, 0u64..5_000, -2_000i64..2_000, prop::bool::ANY), 1..30)
        ) {
            let (mut clock, mut monotonic, mut last) = (CorrectedWallClock::new(Time::ZERO), 0, Time::ZERO);
            for (pause, wall, behind, slewed) in steps {
                monotonic += pause;
                let shown = clock.read(Time(wall), Time(monotonic), false);
                prop_assert!(shown >= last);
                last = shown;
                let manner = if slewed { ClockCorrectionMethod::Slewed(100_000_000) } else { ClockCorrectionMethod::Stepped };
                clock.apply_correction(behind, Time(monotonic), manner);
            }
        }
    }
}
