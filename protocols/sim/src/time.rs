//! Virtual time, in whole nanoseconds: [`Time`] is a point in a run and [`Span`] is a duration. [`RunPosition`] also distinguishes
//! the events within one instant.

use serde::{Deserialize, Serialize};
use std::fmt;
use std::ops::{Add, AddAssign, Mul, Sub};
use std::str::FromStr;

/// A point in virtual time, in nanoseconds since the start of the run. Displayed in seconds: `1.250 s`.
///
/// A wall clock's reading is also a `Time`, but like a real one it counts from an epoch long before the run, so that the clock
/// can be set back. Readings are displayed and serialised relative to the start of the run, and so may be negative. Convert with
/// [`Time::on_wall_clock`] before comparing one with virtual time.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Deserialize)]
pub struct Time(pub u64);

/// A duration in nanoseconds. Displayed in a suitable unit: `300 ms`, `2 s`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize, Deserialize)]
pub struct Span(pub u64);

/// A point between two events of a run. Several events can share one virtual time, so it holds both a time and how many of the
/// events at that time have already happened.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize, Deserialize)]
pub struct RunPosition {
    /// The virtual time of the position.
    pub at: Time,
    /// How many of the events at time `at` have already happened. `u32::MAX` means all of them.
    pub after: u32,
}

/// What a correct wall clock reads at the start of a run, in nanoseconds: about 146 years.
const WALL_CLOCK_START: u64 = 1 << 62;
/// The readings that a wall clock can show. Virtual time never gets there.
const WALL_CLOCK_RANGE: std::ops::Range<u64> = WALL_CLOCK_START / 2..WALL_CLOCK_START / 2 * 3;

impl Time {
    /// The start of the run.
    pub const ZERO: Time = Time(0);
    /// Later than any event.
    pub const MAX: Time = Time(u64::MAX);

    /// This many nanoseconds after the start.
    pub const fn nanos(n: u64) -> Self {
        Self(n)
    }

    /// This many milliseconds after the start.
    pub const fn millis(n: u64) -> Self {
        Self(n.saturating_mul(1_000_000))
    }

    /// The time since `earlier`, zero if that is later.
    pub const fn since(self, earlier: Time) -> Span {
        Span(self.0.saturating_sub(earlier.0))
    }

    /// The time in seconds since the start of the run, for display.
    pub fn seconds(self) -> f64 {
        self.signed_nanos() as f64 / 1e9
    }

    /// What a correct wall clock reads at this virtual time.
    pub const fn on_wall_clock(self) -> Time {
        Time(self.0.saturating_add(WALL_CLOCK_START))
    }

    /// The virtual time at which a correct wall clock shows this reading, or zero if that is before the run.
    pub fn to_virtual(self) -> Time {
        Time(self.signed_nanos().max(0) as u64)
    }

    /// The nanoseconds since the start of the run, for either a virtual time or a wall clock's reading.
    #[inline]
    pub fn signed_nanos(self) -> i128 {
        let start = if WALL_CLOCK_RANGE.contains(&self.0) { WALL_CLOCK_START } else { 0 };
        i128::from(self.0) - i128::from(start)
    }
}

impl Span {
    /// The empty duration.
    pub const ZERO: Span = Span(0);

    /// This many nanoseconds.
    pub const fn nanos(n: u64) -> Self {
        Self(n)
    }

    /// This many microseconds.
    pub const fn micros(n: u64) -> Self {
        Self(n.saturating_mul(1_000))
    }

    /// This many milliseconds.
    pub const fn millis(n: u64) -> Self {
        Self(n.saturating_mul(1_000_000))
    }

    /// This many seconds.
    pub const fn secs(n: u64) -> Self {
        Self(n.saturating_mul(1_000_000_000))
    }

    /// The length in seconds, for display.
    pub fn seconds(self) -> f64 {
        self.0 as f64 / 1e9
    }

    /// The length in milliseconds, for display and statistics.
    pub fn milliseconds(self) -> f64 {
        self.0 as f64 / 1e6
    }

    /// Formats the exact duration in command syntax: `1.5s`, `200ms`, `3us`, `7ns`.
    pub fn to_command_syntax(self) -> String {
        let n = self.0;
        let (unit, name) = match n {
            0 => (1_000_000_000, "s"),
            n if n >= 1_000_000_000 => (1_000_000_000, "s"),
            n if n >= 1_000_000 => (1_000_000, "ms"),
            n if n >= 1_000 => (1_000, "us"),
            _ => (1, "ns"),
        };
        let (whole, rest) = (n / unit, n % unit);
        if rest == 0 {
            return format!("{whole}{name}");
        }
        let width = match unit {
            1_000_000_000 => 9,
            1_000_000 => 6,
            _ => 3,
        };
        let digits = format!("{rest:0width$}");
        format!("{whole}.{}{name}", digits.trim_end_matches('0'))
    }
}

impl RunPosition {
    /// The position at the start of a run, before its first event.
    pub const START: RunPosition = RunPosition { at: Time::ZERO, after: 0 };

    /// Returns the position just before the first event at time `at`.
    pub const fn at(at: Time) -> Self {
        Self { at, after: 0 }
    }

    /// Returns the position just after the last event at time `at`.
    pub const fn end_of(at: Time) -> Self {
        Self { at, after: u32::MAX }
    }
}

impl Add<Span> for Time {
    type Output = Time;
    fn add(self, span: Span) -> Time {
        Time(self.0.saturating_add(span.0))
    }
}

impl AddAssign<Span> for Time {
    fn add_assign(&mut self, span: Span) {
        *self = *self + span;
    }
}

impl Add for Span {
    type Output = Span;
    fn add(self, other: Span) -> Span {
        Span(self.0.saturating_add(other.0))
    }
}

impl Sub for Span {
    type Output = Span;
    fn sub(self, other: Span) -> Span {
        Span(self.0.saturating_sub(other.0))
    }
}

impl Mul<u64> for Span {
    type Output = Span;
    fn mul(self, times: u64) -> Span {
        Span(self.0.saturating_mul(times))
    }
}

impl fmt::Display for Time {
    /// Seconds with three decimals, as the clock on screen shows it.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let nanos = self.signed_nanos();
        let millis = nanos.unsigned_abs() as u64 / 1_000_000;
        let sign = if nanos < 0 && millis > 0 { "−" } else { "" };
        write!(f, "{sign}{}.{:03} s", millis / 1000, millis % 1000)
    }
}

impl Serialize for Time {
    #[inline]
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.signed_nanos() {
            nanos @ 0.. => serializer.serialize_newtype_struct("Time", &(nanos as u64)),
            nanos => serializer.serialize_newtype_struct("Time", &(nanos as i64)),
        }
    }
}

impl Span {
    /// This duration rounded for use in a sentence: to whole milliseconds from 10 ms up, and to whole microseconds below that.
    pub const fn rounded(self) -> Span {
        let unit = if self.0 < 10_000_000 { 1_000 } else { 1_000_000 };
        Span(self.0.saturating_add(unit / 2) / unit * unit)
    }
}

impl fmt::Display for Span {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let written = self.to_command_syntax();
        let unit = written.find(|c: char| c.is_ascii_alphabetic()).unwrap_or(written.len());
        write!(f, "{} {}", &written[..unit], written[unit..].replace("us", "µs"))
    }
}

/// The error for a string that is not a valid duration.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("“{0}” is not a valid duration. Use a number and a unit, such as 1.5s, 200ms, 50us or 3m")]
pub struct ParseSpanError(pub String);

impl FromStr for Span {
    type Err = ParseSpanError;

    /// Reads `1.5s`, `200ms`, `50us`, `7ns`, `3m`, `1h`; at most 1000 hours.
    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let wrong = || ParseSpanError(text.chars().take(30).collect());
        let split = text.find(|c: char| !c.is_ascii_digit() && c != '.').ok_or_else(wrong)?;
        let (number, unit) = text.split_at(split);
        let unit: u64 = match unit.trim_start() {
            "ns" => 1,
            "us" | "µs" => 1_000,
            "ms" => 1_000_000,
            "s" => 1_000_000_000,
            "m" | "min" => 60_000_000_000,
            "h" => 3_600_000_000_000,
            _ => return Err(wrong()),
        };
        let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
        if whole.is_empty() || (number.contains('.') && fraction.is_empty()) || fraction.len() > 18 {
            return Err(wrong());
        }
        let mut total = u128::from(whole.parse::<u64>().map_err(|_| wrong())?) * u128::from(unit);
        if !fraction.is_empty() {
            let digits = u128::from(fraction.parse::<u64>().map_err(|_| wrong())?);
            total += digits * u128::from(unit) / 10u128.pow(fraction.len() as u32);
        }
        match u64::try_from(total) {
            Ok(nanos) if nanos <= 3_600_000_000_000_000 => Ok(Span(nanos)),
            _ => Err(wrong()),
        }
    }
}

impl FromStr for Time {
    type Err = ParseSpanError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Ok(Time(text.parse::<Span>()?.0))
    }
}

impl fmt::Display for RunPosition {
    /// Formats the moment in command syntax: `1.5s`, or `1.5s+3` after three events of that instant.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&Span(self.at.0).to_command_syntax())?;
        match self.after {
            0 => Ok(()),
            u32::MAX => f.write_str("+"),
            n => write!(f, "+{n}"),
        }
    }
}

impl FromStr for RunPosition {
    type Err = ParseSpanError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let (at, after) = match text.split_once('+') {
            None => (text, 0),
            Some((at, "")) => (at, u32::MAX),
            Some((at, n)) => (at, n.parse().map_err(|_| ParseSpanError(text.chars().take(30).collect()))?),
        };
        Ok(RunPosition { at: at.parse()?, after })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spans_print_and_parse() {
        for (text, nanos) in
            [("1.5s", 1_500_000_000), ("200ms", 200_000_000), ("50us", 50_000), ("7ns", 7), ("0s", 0)]
        {
            let span: Span = text.parse().unwrap();
            assert_eq!(span.0, nanos);
            assert_eq!(span.to_command_syntax(), text);
        }
        assert_eq!("3m".parse::<Span>().unwrap(), Span::secs(180));
        assert_eq!(Span(1_234_567_891).to_command_syntax().parse::<Span>().unwrap().0, 1_234_567_891);
        for wrong in ["", "s", "1", "1.s", ".5s", "1x", "-1s", "99999999999h", "1.0000000000000000000001s"] {
            assert!(wrong.parse::<Span>().is_err(), "{wrong}");
        }
        assert_eq!(Time(1_250_000_000).to_string(), "1.250 s");
        assert_eq!(Span(300_000_000).to_string(), "300 ms");
        let moment = RunPosition { at: Time::millis(1500), after: 3 };
        assert_eq!(moment.to_string(), "1.5s+3");
        assert_eq!("1.5s+3".parse::<RunPosition>().unwrap(), moment);
    }
}
