//! Deadlines, and the penalty for missing one.

const SECONDS_PER_DAY: u64 = 86_400;

/// How late a submission was.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Lateness {
    OnTime,
    /// The number of days that had begun since the deadline, from 1.
    Days(u64),
    /// Late by an unknown amount, which is all that Canvas reports.
    Late,
    /// The time of submission is unknown.
    Unknown,
}

impl Lateness {
    /// The lateness of a submission that arrived this many seconds after the deadline.
    pub fn after(seconds: i64) -> Self {
        if seconds > 0 { Self::Days(seconds.unsigned_abs().div_ceil(SECONDS_PER_DAY)) } else { Self::OnTime }
    }
}

/// The share of its points that a late submission loses.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Penalty {
    pub(crate) percent: u64,
    pub(crate) is_daily: bool,
}

impl Penalty {
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let (percent, rest) = text.split_once('%')?;
        let percent = percent.trim().parse().ok().filter(|percent| *percent <= 100)?;
        let is_daily = rest.split_whitespace().eq(["per", "day"]);
        (is_daily || rest.is_empty()).then_some(Self { percent, is_daily })
    }

    /// The percentage to deduct, or `None` if too little is known about the time of submission.
    pub fn percent_for(self, lateness: Lateness) -> Option<u64> {
        match (lateness, self.is_daily) {
            (Lateness::OnTime, _) => Some(0),
            (Lateness::Days(days), true) => Some(self.percent.saturating_mul(days).min(100)),
            (Lateness::Days(_) | Lateness::Late, false) => Some(self.percent),
            (Lateness::Late, true) | (Lateness::Unknown, _) => None,
        }
    }
}

/// Parses `2027-01-15 17:00 +01:00` or `2027-01-15 16:00:00 UTC` as seconds since 1970. A time without seconds means the end of
/// that minute, so that 23:59:30 meets a deadline of 23:59.
pub fn parse_timestamp(text: &str) -> Option<i64> {
    let numbers = |text: &str, separator: char| -> Option<Vec<i64>> {
        text.split(separator).map(|part| part.parse::<u16>().ok().map(i64::from)).collect()
    };
    let [date, time, zone] = text.split_whitespace().collect::<Vec<_>>()[..] else { return None };
    let [year @ 1970..=2099, month @ 1..=12, day @ 1..=31] = numbers(date, '-')?[..] else { return None };
    let seconds = match numbers(time, ':')?[..] {
        [hour @ 0..24, minute @ 0..60] => hour * 3_600 + minute * 60 + 59,
        [hour @ 0..24, minute @ 0..60, second @ 0..60] => hour * 3_600 + minute * 60 + second,
        _ => return None,
    };
    let offset = if zone == "UTC" { "0:0" } else { zone.strip_prefix(['+', '-'])? };
    let [hours @ 0..=14, minutes @ 0..60] = numbers(offset, ':')?[..] else { return None };
    let offset = (hours * 3_600 + minutes * 60) * if zone.starts_with('-') { -1 } else { 1 };
    let midnight =
        chrono::NaiveDate::from_ymd_opt(year as i32, month as u32, day as u32)?.and_hms_opt(0, 0, 0)?;
    Some(midnight.and_utc().timestamp() + seconds - offset)
}
