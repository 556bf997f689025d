//! Calendar dates for the `Date` header and for submission receipts.

use std::fmt;
use std::time::{SystemTime, UNIX_EPOCH};

/// A time in UTC, to the second. It displays as `2026-03-01 14:05:09 UTC`, which sorts by time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UtcDateTime {
    /// Seconds since 1970.
    unix_seconds: u64,
}

impl UtcDateTime {
    /// Converts a system time, dropping fractions of a second. A time before 1970 becomes the start of 1970.
    pub fn from_system_time(time: SystemTime) -> UtcDateTime {
        UtcDateTime { unix_seconds: time.duration_since(UNIX_EPOCH).map_or(0, |since| since.as_secs()) }
    }

    /// The form that HTTP uses: `Sun, 06 Nov 1994 08:49:37 GMT`.
    pub fn to_http_date(self) -> String {
        const WEEKDAYS: [&str; 7] = ["Thu", "Fri", "Sat", "Sun", "Mon", "Tue", "Wed"];
        const MONTHS: [&str; 12] =
            ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];
        let (year, month, day) = self.year_month_day();
        let (weekday, month) =
            (WEEKDAYS[(self.unix_seconds / 86_400 % 7) as usize], MONTHS[month as usize - 1]);
        format!("{weekday}, {day:02} {month} {year} {} GMT", self.format_time_of_day())
    }

    /// Returns `(year, month, day)`, with month and day counted from 1. Uses Howard Hinnant's `civil_from_days` algorithm, which
    /// internally starts each year in March so that the leap day comes last.
    fn year_month_day(self) -> (u64, u64, u64) {
        let days = self.unix_seconds / 86_400 + 719_468;
        let (era, day_of_era) = (days / 146_097, days % 146_097);
        let year_of_era =
            (day_of_era - day_of_era / 1_460 + day_of_era / 36_524 - day_of_era / 146_096) / 365;
        let day_of_year = day_of_era - (365 * year_of_era + year_of_era / 4 - year_of_era / 100);
        let months_since_march = (5 * day_of_year + 2) / 153;
        let day = day_of_year - (153 * months_since_march + 2) / 5 + 1;
        let month = (months_since_march + 2) % 12 + 1;
        (era * 400 + year_of_era + u64::from(month <= 2), month, day)
    }

    fn format_time_of_day(self) -> String {
        format!(
            "{:02}:{:02}:{:02}",
            self.unix_seconds / 3_600 % 24,
            self.unix_seconds / 60 % 60,
            self.unix_seconds % 60
        )
    }
}

impl fmt::Display for UtcDateTime {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (year, month, day) = self.year_month_day();
        write!(f, "{year}-{month:02}-{day:02} {} UTC", self.format_time_of_day())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dates_match_the_calendar() {
        assert_eq!(UtcDateTime { unix_seconds: 784_111_777 }.to_http_date(), "Sun, 06 Nov 1994 08:49:37 GMT");
        assert_eq!(UtcDateTime { unix_seconds: 0 }.to_string(), "1970-01-01 00:00:00 UTC");
        assert_eq!(UtcDateTime { unix_seconds: 1_709_251_199 }.to_string(), "2024-02-29 23:59:59 UTC");
        assert_eq!(UtcDateTime { unix_seconds: 4_107_542_400 }.to_string(), "2100-03-01 00:00:00 UTC");
    }
}
