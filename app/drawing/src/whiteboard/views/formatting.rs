//! Formats a strip's amounts and times as text.

use actions::number_format::format_number;
use sim::view::Gauge;

/// Compares a gauge with its expected value: `20 above the expected 1000`. Empty if there is no expected value.
pub(super) fn describe_difference_from_expected(gauge: &Gauge) -> String {
    let Some(expected) = gauge.expected else { return String::new() };
    let difference = gauge.value - expected;
    if difference == 0.0 {
        return "as expected".to_owned();
    }
    let above_or_below = if difference > 0.0 { "above" } else { "below" };
    let (by, expected) = (format_number(difference.abs()), format_number(expected));
    // The value is zero or double. "100 below the expected 100" would be confusing.
    if by == expected {
        format!("expected {expected}")
    } else {
        format!("{by} {above_or_below} the expected {expected}")
    }
}

/// A unit of time: its symbol and its length in nanoseconds.
pub(super) type TimeUnitWithNanos = (&'static str, f64);

/// The most readable unit for durations of up to `max_nanos` nanoseconds.
pub(super) fn best_time_unit(max_nanos: f64) -> TimeUnitWithNanos {
    match max_nanos {
        max_nanos if max_nanos >= 1e9 => ("s", 1e9),
        max_nanos if max_nanos >= 1e6 => ("ms", 1e6),
        max_nanos if max_nanos >= 1e3 => ("µs", 1e3),
        _ => ("ns", 1.0),
    }
}

/// Describes an offset from true time: `1.8 ms ahead`.
pub(super) fn describe_clock_offset(nanos: i64) -> String {
    let (name, size) = best_time_unit(nanos.unsigned_abs() as f64);
    let far = format_number(nanos.unsigned_abs() as f64 / size);
    match nanos {
        0 => "exactly on time".to_owned(),
        n if n > 0 => format!("{far} {name} ahead"),
        _ => format!("{far} {name} behind"),
    }
}
