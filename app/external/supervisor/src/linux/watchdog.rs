//! Detects a thread that never comes back to the tracer or that runs away with memory, and kills it.
//!
//! The watchdog measures the thread's CPU time rather than elapsed time, so a loaded machine does not trigger it.

use std::sync::OnceLock;
use std::sync::atomic::{AtomicI32, AtomicU64, Ordering};
use std::time::Duration;

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

use super::tracee::PAGE_SIZE;
use crate::{Error, ProcessLimits};

/// The real time between the watchdog's checks of the running thread.
pub(super) const WATCHDOG_CHECK_INTERVAL: Duration = Duration::from_millis(100);
/// The maximum number of consecutive watchdog checks that may find the running thread asleep in the kernel. After that, the
/// program is killed as stuck.
const MAX_CHECKS_BLOCKED_IN_KERNEL: u32 = 300;
/// The unit of the CPU times in `/proc`.
const PROC_CPU_TIME_UNIT: Duration = Duration::from_millis(10);

/// What the tracer thread shares with the watchdog.
#[derive(Debug, Default)]
pub(super) struct WatchdogState {
    /// The number of times that the tracer has started to wait for a thread. The watchdog uses it to tell one wait from the next.
    current_wait_number: AtomicU64,
    /// The real ID of the thread that the tracer is waiting for, or 0 if it is not waiting.
    awaited_tid: AtomicI32,
    /// The limit violation for which the watchdog killed the program's running thread, if it has done so.
    kill_reason: OnceLock<Error>,
}

impl WatchdogState {
    pub fn set_awaited_thread(&self, tid: Pid) {
        self.current_wait_number.fetch_add(1, Ordering::SeqCst);
        self.awaited_tid.store(tid.as_raw(), Ordering::SeqCst);
    }

    pub fn clear_awaited_thread(&self) {
        self.awaited_tid.store(0, Ordering::SeqCst);
    }

    pub fn kill_reason(&self) -> Option<&Error> {
        self.kill_reason.get()
    }
}

pub(super) struct Watchdog<'a> {
    shared_state: &'a WatchdogState,
    limits: ProcessLimits,
    /// The baseline for detecting a spinning thread, as (wait number, CPU time). The number identifies one wait by the tracer, as
    /// in `current_wait_number`. The time is the awaited thread's CPU time when the watchdog first saw that wait.
    cpu_baseline_for_wait: Option<(u64, Duration)>,
    consecutive_checks_blocked_in_kernel: u32,
}

impl<'a> Watchdog<'a> {
    pub fn new(shared_state: &'a WatchdogState, limits: ProcessLimits) -> Self {
        Self { shared_state, limits, cpu_baseline_for_wait: None, consecutive_checks_blocked_in_kernel: 0 }
    }

    /// Kills the running thread's process if it uses too much memory, or if the thread is spinning or stuck.
    pub fn kill_process_if_runaway(&mut self) {
        let wait = self.shared_state.current_wait_number.load(Ordering::SeqCst);
        let tid = self.shared_state.awaited_tid.load(Ordering::SeqCst);
        let Some(usage) = ThreadUsage::read_from_proc(tid) else { return };
        if wait == self.shared_state.current_wait_number.load(Ordering::SeqCst)
            && let Some(error) = self.check_limits(wait, usage)
        {
            let _ = self.shared_state.kill_reason.set(error);
            let _ = kill(Pid::from_raw(tid), Signal::SIGKILL);
        }
    }

    fn check_limits(&mut self, wait_number: u64, usage: ThreadUsage) -> Option<Error> {
        if usage.memory_bytes > self.limits.max_memory_bytes {
            return Some(Error::TooMuchMemory { limit: self.limits.max_memory_bytes });
        }
        let Some((_, start)) = self.cpu_baseline_for_wait.filter(|&(observed, _)| observed == wait_number)
        else {
            self.cpu_baseline_for_wait = Some((wait_number, usage.cpu_time));
            self.consecutive_checks_blocked_in_kernel = 0;
            return None;
        };
        self.consecutive_checks_blocked_in_kernel =
            if usage.is_running { 0 } else { self.consecutive_checks_blocked_in_kernel + 1 };
        if usage.cpu_time.saturating_sub(start) >= self.limits.max_spin_time {
            Some(Error::ThreadSpinning { limit: self.limits.max_spin_time })
        } else {
            (self.consecutive_checks_blocked_in_kernel > MAX_CHECKS_BLOCKED_IN_KERNEL)
                .then_some(Error::BlockedOnUnsimulatedResource)
        }
    }
}

#[derive(Clone, Copy)]
struct ThreadUsage {
    is_running: bool,
    cpu_time: Duration,
    memory_bytes: u64,
}

impl ThreadUsage {
    fn read_from_proc(tid: i32) -> Option<Self> {
        let stat = std::fs::read(format!("/proc/{tid}/task/{tid}/stat")).ok()?;
        let stat = String::from_utf8_lossy(&stat);
        // The thread's name is in parentheses and may contain anything.
        let fields: Vec<&str> = stat.rsplit_once(')')?.1.split_whitespace().collect();
        let number = |index: usize| fields.get(index)?.parse::<u32>().ok();
        let (user, system, resident_pages) = (number(11)?, number(12)?, number(21)?);
        Some(Self {
            is_running: fields[0] == "R",
            cpu_time: PROC_CPU_TIME_UNIT * user.saturating_add(system),
            memory_bytes: u64::from(resident_pages) * PAGE_SIZE,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_cpu_time_within_one_wait_counts_as_spinning() {
        let shared_state = WatchdogState::default();
        let limit = Duration::from_secs(2);
        let mut watchdog =
            Watchdog::new(&shared_state, ProcessLimits { max_spin_time: limit, ..ProcessLimits::default() });
        let running = |seconds| ThreadUsage {
            is_running: true,
            cpu_time: Duration::from_secs(seconds),
            memory_bytes: 0,
        };
        assert_eq!(watchdog.check_limits(1, running(10)), None);
        assert_eq!(watchdog.check_limits(2, running(20)), None);
        assert_eq!(watchdog.check_limits(2, running(21)), None);
        assert_eq!(watchdog.check_limits(2, running(22)), Some(Error::ThreadSpinning { limit }));
    }

    #[test]
    fn a_thread_that_stays_asleep_is_stalled() {
        let shared_state = WatchdogState::default();
        let mut watchdog = Watchdog::new(&shared_state, ProcessLimits::default());
        let asleep = ThreadUsage { is_running: false, cpu_time: Duration::ZERO, memory_bytes: 0 };
        for _ in 0..=MAX_CHECKS_BLOCKED_IN_KERNEL {
            assert_eq!(watchdog.check_limits(1, asleep), None);
        }
        assert_eq!(watchdog.check_limits(1, asleep), Some(Error::BlockedOnUnsimulatedResource));
    }
}
