//! Runs one thread at a time, in an order that the seed determines, and expires deadlines.

use super::clock::{NANOS_PER_MICROSECOND, NANOS_PER_MILLISECOND, NANOS_PER_SECOND};
use super::thread::{ThreadState, WakeCondition};
use super::tracee::{Result, Tracee, TraceeError, TraceeEvent};
use super::tracer::Tracer;
use crate::Error;

/// The longest wait that the tracer skips by jumping the clock ahead when all threads are blocked. A longer wait ends the current
/// `Process::step`, and the caller has to schedule another one.
const MAX_FAST_FORWARDED_WAIT_NS: u64 = 100 * NANOS_PER_MICROSECOND;
/// How far the clock may jump ahead within one `Process::step`, measured from the step's start. When all threads are blocked, the
/// tracer jumps the clock to the end of a short wait. A wait that ends beyond this budget is left for a later step.
const STEP_FAST_FORWARD_BUDGET_NS: u64 = 2 * NANOS_PER_MILLISECOND;
/// Deadlines at or after this virtual time (about 146 years) are treated as never expiring.
const INFINITE_DEADLINE_THRESHOLD_NS: u64 = 1 << 62;

/// How often a polling thread is put to sleep at first: once per this many consecutive polls. A poll is an operation that returns
/// without waiting or doing I/O, such as a clock read. From `BUSY_WAIT_POLL_THRESHOLD` polls on,
/// `BUSY_WAIT_POLLS_BETWEEN_THROTTLES` applies instead.
const INITIAL_POLLS_BETWEEN_THROTTLES: u64 = 200;
/// The number of polls after which a thread is considered to be busy-waiting. Further polls are wasted work, so it is then put to
/// sleep every `BUSY_WAIT_POLLS_BETWEEN_THROTTLES` polls.
const BUSY_WAIT_POLL_THRESHOLD: u64 = 2_000;
const BUSY_WAIT_POLLS_BETWEEN_THROTTLES: u64 = 10;
const MAX_THROTTLE_NS: u64 = 20 * NANOS_PER_MILLISECOND;
/// The number of consecutive polls, such as clock reads, after which a busy-waiting thread causes [`Error::BusyWaiting`]. The
/// error is raised only if the program has also written no line within `BUSY_WAIT_OUTPUT_TIMEOUT_NS` of receiving input.
const BUSY_WAIT_ERROR_POLL_THRESHOLD: u64 = 4_000;
/// How long a busy-waiting program may go without writing a line after it receives input, in virtual time.
const BUSY_WAIT_OUTPUT_TIMEOUT_NS: u64 = 5 * NANOS_PER_SECOND;

/// What the scheduler does after it has handled a stop of the running thread.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum SchedulerAction {
    /// Keeps running the thread.
    Continue,
    /// Picks one of the runnable threads at random, which may be the current one.
    Reschedule,
    /// Picks another thread, if one is runnable.
    Yield,
}

impl Tracer {
    /// Runs the program's threads until all are blocked or the program has exited. Returns the virtual time of the earliest
    /// pending timeout or timer, or `None` if there is none or the program has exited.
    pub fn run_until_blocked(&mut self) -> Result<Option<u64>> {
        let horizon = self.clock.deadline_after(STEP_FAST_FORWARD_BUDGET_NS);
        let mut yielded = None;
        while self.root_exit.is_none() {
            if self.streams.try_flush_input_backlog() {
                self.wake_threads_for_stdin_data();
            }
            self.fire_timers_and_thread_timeouts()?;
            if let Some(tracee) = self.pick_next_runnable_thread(yielded.take()) {
                match self.run_thread(tracee) {
                    Ok(next) => yielded = (next == SchedulerAction::Yield).then_some(tracee),
                    Err(TraceeError::ThreadEnded) => self.reap_thread(tracee)?,
                    Err(failure) => return Err(failure),
                }
                continue;
            }
            match self.earliest_deadline() {
                Some(deadline)
                    if deadline <= horizon.min(self.clock.deadline_after(MAX_FAST_FORWARDED_WAIT_NS)) =>
                {
                    self.clock.advance_to(deadline)
                }
                deadline => return Ok(deadline),
            }
        }
        Ok(None)
    }

    fn pick_next_runnable_thread(&mut self, yielded: Option<Tracee>) -> Option<Tracee> {
        let mut candidates = Vec::new();
        for thread in &self.threads {
            if matches!(thread.state, ThreadState::Runnable) && Some(thread.tracee) != yielded {
                candidates.push(thread.tracee);
            }
        }
        match candidates.len() {
            0 => yielded,
            1 => Some(candidates[0]),
            count => Some(candidates[self.scheduler_rng.next_below(count as u64) as usize]),
        }
    }

    fn run_thread(&mut self, tracee: Tracee) -> Result<SchedulerAction> {
        self.finish_clone(tracee)?;
        let thread = self.thread_mut(tracee)?;
        let (process, lease_address) = (thread.process, thread.vdso_clock_lease_address);
        if let Some(registers) = thread.registers_to_set_on_resume.take() {
            tracee.set_registers(registers)?;
        }
        let mut signal = 0;
        loop {
            if self.last_vdso_clock_lease != Some((process, self.clock.now_ns())) {
                tracee.write_words(lease_address, &self.clock.lease_readings_to_vdso())?;
                self.last_vdso_clock_lease = Some((process, self.clock.now_ns()));
            }
            tracee.resume(std::mem::take(&mut signal))?;
            let event = self.wait_for_stop(tracee)?;
            self.ptrace_stops_in_step += 1;
            if self.ptrace_stops_in_step > self.limits.max_syscalls_per_step {
                return Err(Error::TooManySyscalls { limit: self.limits.max_syscalls_per_step }.into());
            }
            let next = match event {
                TraceeEvent::SyscallEntry => self.handle_syscall(tracee)?,
                TraceeEvent::Signal(number) if self.try_emulate_rdtsc(tracee, number)? => {
                    self.record_poll_and_back_off(tracee)?
                }
                TraceeEvent::Signal(number) => {
                    signal = self.prepare_signal_for_delivery(tracee, number)?;
                    SchedulerAction::Continue
                }
                TraceeEvent::Exec => self.handle_exec(tracee)?,
                _ => SchedulerAction::Continue,
            };
            if next != SchedulerAction::Continue {
                return Ok(next);
            }
        }
    }

    /// Returns `Reschedule` one time in four, and `Continue` otherwise. It is called where a real kernel is likely to switch
    /// threads, such as after one thread wakes another.
    pub fn maybe_preempt(&mut self) -> SchedulerAction {
        if self.scheduler_rng.next_below(4) == 0 {
            SchedulerAction::Reschedule
        } else {
            SchedulerAction::Continue
        }
    }

    /// Counts one poll by the thread, and throttles the thread if it keeps polling. A poll is an operation that returns without
    /// waiting, such as a clock read. Returns `Continue`, or `Reschedule` after putting the thread to sleep; the sleeps get
    /// longer, so that virtual time advances.
    pub fn record_poll_and_back_off(&mut self, tracee: Tracee) -> Result<SchedulerAction> {
        let now = self.clock.now_ns();
        let is_unresponsive =
            self.awaiting_output_since.is_some_and(|since| now - since > BUSY_WAIT_OUTPUT_TIMEOUT_NS);
        let thread = self.thread_mut(tracee)?;
        thread.consecutive_busy_polls += 1;
        let period = if thread.consecutive_busy_polls < BUSY_WAIT_POLL_THRESHOLD {
            INITIAL_POLLS_BETWEEN_THROTTLES
        } else {
            BUSY_WAIT_POLLS_BETWEEN_THROTTLES
        };
        if thread.consecutive_busy_polls % period != 0 {
            return Ok(SchedulerAction::Continue);
        }
        if thread.consecutive_busy_polls > BUSY_WAIT_ERROR_POLL_THRESHOLD && is_unresponsive {
            return Err(Error::BusyWaiting.into());
        }
        let doublings =
            thread.consecutive_busy_polls.min(BUSY_WAIT_POLL_THRESHOLD) / INITIAL_POLLS_BETWEEN_THROTTLES;
        thread.state = ThreadState::ThrottledForBusyWaiting;
        thread.wake_deadline =
            Some(now.saturating_add((MAX_FAST_FORWARDED_WAIT_NS << doublings).min(MAX_THROTTLE_NS)));
        Ok(SchedulerAction::Reschedule)
    }

    fn earliest_deadline(&self) -> Option<u64> {
        let threads = self.threads.iter().filter_map(|thread| thread.wake_deadline);
        threads
            .chain(self.timers.iter().filter_map(|timer| timer.deadline))
            .min()
            .filter(|&deadline| deadline < INFINITE_DEADLINE_THRESHOLD_NS)
    }

    fn fire_timers_and_thread_timeouts(&mut self) -> Result<()> {
        let now = self.clock.now_ns();
        self.fire_timers(now)?;
        for thread in &mut self.threads {
            match (thread.wake_deadline, thread.state) {
                (Some(deadline), _) if deadline > now => {}
                (Some(_), ThreadState::BlockedOnIo { syscall_result_on_timeout: Some(result), .. }) => {
                    thread.wake_with_syscall_result(result)
                }
                (Some(_), _) => thread.wake(),
                (None, _) => {}
            }
        }
        Ok(())
    }

    fn wake_threads_for_stdin_data(&mut self) {
        for thread in &mut self.threads {
            if matches!(thread.state, ThreadState::BlockedOnIo { .. } | ThreadState::ThrottledForBusyWaiting)
            {
                thread.wake();
            }
        }
    }

    /// Retries the blocked calls that a write, a close or a process's exit may have unblocked.
    pub fn retry_blocked_io(&mut self) {
        for thread in &mut self.threads {
            if matches!(
                thread.state,
                ThreadState::BlockedOnIo {
                    wake_condition: WakeCondition::Readable | WakeCondition::ReadableOrWritable,
                    ..
                }
            ) {
                thread.wake();
            }
        }
    }

    /// Wakes the threads that may be waiting to write, so that they retry their system calls. Call it after a read, which may
    /// have freed space in a pipe.
    pub fn retry_blocked_writes(&mut self) {
        for thread in &mut self.threads {
            if matches!(
                thread.state,
                ThreadState::BlockedOnIo { wake_condition: WakeCondition::ReadableOrWritable, .. }
            ) {
                thread.wake();
            }
        }
    }
}
