//! Calendar dates for the `Date` header and for submission receipts.

use std::fmt;
use std::time::{SystemTime, UNIX_EPOCH};

use chrono::{DateTime, Utc};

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
        self.date().format("%a, %d %b %Y %T GMT").to_string()
    }

    /// ISO 8601's basic format, which is valid in a file name: `19941106T084937Z`.
    pub fn to_file_name(self) -> String {
        self.date().format("%Y%m%dT%H%M%SZ").to_string()
    }

    fn date(self) -> DateTime<Utc> {
        let date =
            i64::try_from(self.unix_seconds).ok().and_then(|seconds| DateTime::from_timestamp(seconds, 0));
        date.unwrap_or(DateTime::<Utc>::MAX_UTC)
    }
}

impl fmt::Display for UtcDateTime {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.date().format("%F %T UTC").fmt(f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dates_match_the_calendar() {
        assert_eq!(UtcDateTime { unix_seconds: 784_111_777 }.to_http_date(), "Sun, 06 Nov 1994 08:49:37 GMT");
        assert_eq!(UtcDateTime { unix_seconds: 784_111_777 }.to_file_name(), "19941106T084937Z");
        assert_eq!(UtcDateTime { unix_seconds: 0 }.to_string(), "1970-01-01 00:00:00 UTC");
        assert_eq!(UtcDateTime { unix_seconds: 1_709_251_199 }.to_string(), "2024-02-29 23:59:59 UTC");
        assert_eq!(UtcDateTime { unix_seconds: 4_107_542_400 }.to_string(), "2100-03-01 00:00:00 UTC");
    }
}
