//! Reading clocks, sleeping and setting timers.

use std::os::fd::AsRawFd;

use nix::errno::Errno;
use nix::libc;

use super::{Syscall, SyscallOutcome};
use crate::linux::clock::{ClockKind, NANOS_PER_MICROSECOND, NANOS_PER_SECOND};
use crate::linux::descriptors::DescriptorKind;
use crate::linux::streams::Pipe;
use crate::linux::thread::ThreadState;
use crate::linux::timers::{ExpiryAction, Timer};
use crate::linux::tracee::Result;
use crate::linux::tracer::Tracer;

/// The byte offset of `it_value`, the time until expiration, in an `itimerspec` or an `itimerval`. The interval field comes
/// first.
const IT_VALUE_BYTE_OFFSET: u64 = 16;
/// The minimum duration of a sleep or a timed futex wait, so that a loop of zero-length sleeps still advances virtual time. It
/// equals Linux's default timer slack.
const MIN_SLEEP_DURATION_NS: u64 = 50 * NANOS_PER_MICROSECOND;

impl Tracer {
    pub(super) fn handle_clock_read(
        &mut self,
        call: &Syscall,
        kind: ClockKind,
        address: u64,
        subsecond_unit_ns: u64,
    ) -> Result<SyscallOutcome> {
        call.tracee.write_timespec_or_timeval(
            address,
            subsecond_unit_ns,
            self.clock.advance_and_read_ns(kind),
        )?;
        Ok(SyscallOutcome::ReturnAndCountAsPolling(0))
    }

    pub(super) fn handle_time_syscall(&mut self, call: &Syscall) -> Result<SyscallOutcome> {
        let seconds = self.clock.advance_and_read_ns(ClockKind::Wall) / NANOS_PER_SECOND;
        if call.args[0] != 0 {
            call.tracee.write(call.args[0], &seconds.to_le_bytes())?;
        }
        Ok(SyscallOutcome::ReturnAndCountAsPolling(seconds as i64))
    }

    /// Reads the `timespec` at `address` and returns it as a deadline in virtual time, at least `MIN_SLEEP_DURATION_NS` from now. The value
    /// is an absolute time on `clock` if one is given, and a duration otherwise.
    pub(super) fn read_timespec_as_deadline(
        &self,
        call: &Syscall,
        clock: Option<ClockKind>,
        address: u64,
    ) -> Result<u64> {
        Ok(self
            .deadline_from_timeout(clock, call.tracee.read_timespec_or_timeval_ns(address, 1)?)
            .max(self.clock.deadline_after(MIN_SLEEP_DURATION_NS)))
    }

    fn deadline_from_timeout(&self, absolute_clock: Option<ClockKind>, timeout_ns: u64) -> u64 {
        absolute_clock.map_or(self.clock.deadline_after(timeout_ns), |clock| {
            self.clock.deadline_for_clock_reading(clock, timeout_ns)
        })
    }

    pub(super) fn handle_sleep(
        &mut self,
        call: &Syscall,
        clock: Option<ClockKind>,
        timespec_address: u64,
        remaining_time_address: u64,
    ) -> Result<SyscallOutcome> {
        let deadline = Some(self.read_timespec_as_deadline(call, clock, timespec_address)?);
        Ok(SyscallOutcome::Wait {
            state: ThreadState::Sleeping { remaining_time_address },
            deadline,
            default_return_value: 0,
        })
    }

    pub(super) fn handle_clock_nanosleep(&mut self, call: &Syscall) -> Result<SyscallOutcome> {
        let [clock, flags, time, remainder, ..] = call.args;
        if flags as i32 & libc::TIMER_ABSTIME == 0 {
            self.handle_sleep(call, None, time, remainder)
        } else {
            self.handle_sleep(call, Some(ClockKind::from_id(clock as i32)), time, 0)
        }
    }

    /// Handles `timerfd_create`. Instead of a real timerfd, the program gets the read end of a pipe. The tracer writes to the
    /// pipe when the virtual timer expires.
    pub(super) fn handle_timerfd_create(&mut self, call: &Syscall) -> Result<SyscallOutcome> {
        let pipe = Pipe::new(true, true).map_err(|_| Errno::EMFILE)?;
        let path = format!("/proc/{}/fd/{}\0", std::process::id(), pipe.reader.as_raw_fd());
        // The path borrows the bytes below the stack pointer, which are restored afterwards.
        let scratch = call.registers.rsp.wrapping_sub(64);
        let saved: [u8; 64] = call.tracee.read_array(scratch)?;
        call.tracee.write(scratch, path.as_bytes())?;
        let flags = call.args[1] & (libc::O_NONBLOCK | libc::O_CLOEXEC) as u64;
        let fd = self.execute_substitute_syscall(call, libc::SYS_open, [scratch, flags, 0, 0, 0, 0])?;
        call.tracee.write(scratch, &saved)?;
        if fd >= 0 {
            let clock = ClockKind::from_id(call.args[0] as i32);
            self.timers.push(Timer::new(call.process, ExpiryAction::NotifyTimerfd { pipe, clock }));
            // Closing the descriptor releases the timer only if the descriptor has been classified.
            self.descriptors.classify(call.process, call.tracee, fd as i32, &self.streams);
        }
        Ok(SyscallOutcome::Return(fd))
    }

    pub(super) fn handle_timerfd_settime(&mut self, call: &Syscall) -> Result<SyscallOutcome> {
        let [_, flags, new, old, ..] = call.args;
        let index = self.find_timerfd_timer_index(call)?;
        let clock = match self.timers[index].on_expiry {
            ExpiryAction::NotifyTimerfd { clock, .. } if flags as i32 & libc::TFD_TIMER_ABSTIME != 0 => {
                Some(clock)
            }
            _ => None,
        };
        self.get_and_set_timer(call, index, clock, [new, old], 1)
    }

    pub(super) fn handle_timerfd_gettime(&mut self, call: &Syscall) -> Result<SyscallOutcome> {
        let index = self.find_timerfd_timer_index(call)?;
        self.get_and_set_timer(call, index, None, [0, call.args[1]], 1)
    }

    /// Handles `setitimer` and `getitimer`. Timers that count CPU time, which only profilers use, never fire.
    pub(super) fn get_or_set_itimer(
        &mut self,
        call: &Syscall,
        new_address: u64,
        old_address: u64,
    ) -> Result<SyscallOutcome> {
        if call.args[0] as i32 != libc::ITIMER_REAL {
            if old_address != 0 {
                call.tracee.write(old_address, &[0; size_of::<libc::itimerval>()])?;
            }
            return Ok(SyscallOutcome::Return(0));
        }
        let index = self.find_or_add_sigalrm_timer(call);
        self.get_and_set_timer(call, index, None, [new_address, old_address], NANOS_PER_MICROSECOND)
    }

    pub(super) fn handle_alarm(&mut self, call: &Syscall) -> Result<SyscallOutcome> {
        let seconds = u64::from(call.args[0] as u32);
        let index = self.find_or_add_sigalrm_timer(call);
        let remaining = self.timers[index].remaining(self.clock.now_ns());
        self.timers[index]
            .set((seconds > 0).then(|| self.clock.deadline_after(seconds * NANOS_PER_SECOND)), 0);
        Ok(SyscallOutcome::Return(remaining.div_ceil(NANOS_PER_SECOND) as i64))
    }

    /// Sets `self.timers[index]` from the structure at `new_address`, and writes its previous setting to `old_address`. Either
    /// address may be null, which skips that half.
    ///
    /// `subsecond_unit_ns` is 1 for an `itimerspec` and 1,000 for an `itimerval`. The new expiration is an absolute time on
    /// `absolute_clock` if one is given, and a duration otherwise.
    fn get_and_set_timer(
        &mut self,
        call: &Syscall,
        index: usize,
        absolute_clock: Option<ClockKind>,
        [new_address, old_address]: [u64; 2],
        subsecond_unit_ns: u64,
    ) -> Result<SyscallOutcome> {
        let timer = &self.timers[index];
        let (old_interval, old_value) = (timer.interval, timer.remaining(self.clock.now_ns()));
        if new_address != 0 {
            let interval = call.tracee.read_timespec_or_timeval_ns(new_address, subsecond_unit_ns)?;
            let value = call.tracee.read_timespec_or_timeval_ns(
                new_address.wrapping_add(IT_VALUE_BYTE_OFFSET),
                subsecond_unit_ns,
            )?;
            let deadline = (value > 0).then(|| self.deadline_from_timeout(absolute_clock, value));
            self.timers[index].set(deadline, interval);
        }
        if old_address != 0 {
            call.tracee.write_timespec_or_timeval(old_address, subsecond_unit_ns, old_interval)?;
            call.tracee.write_timespec_or_timeval(
                old_address.wrapping_add(IT_VALUE_BYTE_OFFSET),
                subsecond_unit_ns,
                old_value,
            )?;
        }
        Ok(SyscallOutcome::Return(0))
    }

    fn find_timerfd_timer_index(&mut self, call: &Syscall) -> Result<usize> {
        let DescriptorKind::Pipe { inode } = self.descriptor_kind_of_first_arg(call) else {
            return Err(Errno::EINVAL.into());
        };
        Ok(self.timers.iter().position(|timer| timer.notifies_timerfd_pipe(inode)).ok_or(Errno::EINVAL)?)
    }

    fn find_or_add_sigalrm_timer(&mut self, call: &Syscall) -> usize {
        let is_alarm = |timer: &Timer| {
            timer.owner == call.process && matches!(timer.on_expiry, ExpiryAction::SendSigalrm)
        };
        self.timers.iter().position(is_alarm).unwrap_or_else(|| {
            self.timers.push(Timer::new(call.process, ExpiryAction::SendSigalrm));
            self.timers.len() - 1
        })
    }
}
