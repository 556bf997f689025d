//! The program's virtual clocks. All times in the tracer are nanoseconds on the caller's monotonic scale.

use nix::libc;

use super::vdso::ClockLease;
use crate::ClockReadings;
use crate::random::{Random, RngPurpose};

pub(super) const NANOS_PER_MICROSECOND: u64 = 1_000;
pub(super) const NANOS_PER_MILLISECOND: u64 = 1_000_000;
pub(super) const NANOS_PER_SECOND: u64 = 1_000_000_000;
/// The monotonic clock's reading at virtual time zero. It is large so that a program can subtract a duration from an early
/// reading without underflow.
const INITIAL_UPTIME_NS: u64 = 100_000 * NANOS_PER_SECOND;

/// The number of clock readings that the tracer reserves for the vDSO at a time. The program can make that many without a system
/// call.
const CLOCK_READS_PER_VDSO_LEASE: u64 = 32;

/// The kinds of clock that a program can read.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ClockKind {
    Wall,
    Monotonic,
    CpuTime,
}

impl ClockKind {
    pub fn from_id(id: libc::clockid_t) -> Self {
        match id {
            libc::CLOCK_REALTIME
            | libc::CLOCK_REALTIME_COARSE
            | libc::CLOCK_REALTIME_ALARM
            | libc::CLOCK_TAI => Self::Wall,
            // A negative ID names the CPU clock of a particular process or thread.
            libc::CLOCK_PROCESS_CPUTIME_ID | libc::CLOCK_THREAD_CPUTIME_ID | ..0 => Self::CpuTime,
            _ => Self::Monotonic,
        }
    }
}

pub(super) struct VirtualClock {
    now_ns: u64,
    /// The wall clock reading minus the virtual monotonic time `now_ns`, in nanoseconds.
    wall_offset_ns: i128,
    cpu_time_ns: u64,
    tick_length_rng: Random,
}

impl VirtualClock {
    pub fn new(seed: u64) -> Self {
        Self {
            now_ns: 0,
            wall_offset_ns: 0,
            cpu_time_ns: 0,
            tick_length_rng: Random::new(seed, RngPurpose::ClockTickJitter),
        }
    }

    pub fn now_ns(&self) -> u64 {
        self.now_ns
    }

    pub fn sync_to(&mut self, clocks: ClockReadings) {
        self.advance_to(clocks.monotonic_ns);
        self.wall_offset_ns = i128::from(clocks.wall_ns) - i128::from(clocks.monotonic_ns);
    }

    pub fn advance_to(&mut self, time_ns: u64) {
        self.now_ns = self.now_ns.max(time_ns);
    }

    /// Returns a clock's reading in nanoseconds, after advancing virtual time by a random fraction of a microsecond. Two readings
    /// therefore always differ, and nodes that start together and seed a generator from the time get different sequences.
    pub fn advance_and_read_ns(&mut self, kind: ClockKind) -> u64 {
        self.advance_by_random_ticks(1);
        self.read_without_advancing(kind)
    }

    /// Reserves a batch of clock readings that the vDSO can return without a system call. The clock advances past all of them at
    /// once, whether or not the program uses them.
    pub fn lease_readings_to_vdso(&mut self) -> ClockLease {
        let (monotonic, wall) =
            (self.read_without_advancing(ClockKind::Monotonic), self.read_without_advancing(ClockKind::Wall));
        [
            CLOCK_READS_PER_VDSO_LEASE,
            self.advance_by_random_ticks(CLOCK_READS_PER_VDSO_LEASE),
            monotonic,
            wall,
        ]
    }

    /// Picks a random tick length of 50 to 299 ns, advances the clock by `count` such ticks, and returns the tick length.
    fn advance_by_random_ticks(&mut self, count: u64) -> u64 {
        let tick = 50 + self.tick_length_rng.next_below(250);
        self.now_ns = self.now_ns.saturating_add(count * tick);
        self.cpu_time_ns += count * tick;
        tick
    }

    fn read_without_advancing(&self, kind: ClockKind) -> u64 {
        saturate_to_u64(i128::from(self.now_ns) + self.offset_from_virtual_time(kind))
    }

    /// Returns the virtual time that is `duration` nanoseconds from now.
    pub fn deadline_after(&self, duration: u64) -> u64 {
        self.now_ns.saturating_add(duration)
    }

    /// Returns the virtual time at which the clock `kind` will show `reading`, assuming that the wall clock does not jump first.
    /// Both are in nanoseconds.
    pub fn deadline_for_clock_reading(&self, kind: ClockKind, reading: u64) -> u64 {
        if reading == u64::MAX {
            reading
        } else {
            saturate_to_u64(i128::from(reading) - self.offset_from_virtual_time(kind))
        }
    }

    fn offset_from_virtual_time(&self, kind: ClockKind) -> i128 {
        match kind {
            ClockKind::Wall => self.wall_offset_ns,
            ClockKind::Monotonic => i128::from(INITIAL_UPTIME_NS),
            ClockKind::CpuTime => i128::from(self.cpu_time_ns) - i128::from(self.now_ns),
        }
    }
}

fn saturate_to_u64(time: i128) -> u64 {
    u64::try_from(time.max(0)).unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_wall_clock_can_jump_back_but_the_monotonic_clock_cannot() {
        let mut clock = VirtualClock::new(1);
        clock.sync_to(ClockReadings { monotonic_ns: 5 * NANOS_PER_SECOND, wall_ns: 900 * NANOS_PER_SECOND });
        let before = clock.advance_and_read_ns(ClockKind::Monotonic);
        clock.sync_to(ClockReadings { monotonic_ns: 5 * NANOS_PER_SECOND, wall_ns: 800 * NANOS_PER_SECOND });
        assert!(clock.advance_and_read_ns(ClockKind::Monotonic) > before);
        assert_eq!(clock.advance_and_read_ns(ClockKind::Wall) / NANOS_PER_SECOND, 800);
        assert_eq!(
            clock.deadline_for_clock_reading(ClockKind::Wall, 802 * NANOS_PER_SECOND),
            7 * NANOS_PER_SECOND
        );
    }
}
