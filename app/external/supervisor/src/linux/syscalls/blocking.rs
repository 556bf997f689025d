//! Runs system calls that may block, without letting them block.
//!
//! The call runs with a ptrace interrupt pending. The kernel treats that like a signal: it completes a call that is ready, and
//! returns from any other with a code that asks for a restart. The thread then stays stopped until something may have
//! unblocked the call, and resuming it makes the kernel restart the call. This works for every kind of descriptor and wait.

use nix::errno::Errno;
use nix::libc;

use super::{Syscall, SyscallArgs, SyscallOutcome, negated_errno};
use crate::linux::clock::{NANOS_PER_MICROSECOND, NANOS_PER_MILLISECOND};
use crate::linux::thread::{ThreadState, WakeCondition};
use crate::linux::tracee::Result;
use crate::linux::tracer::Tracer;

/// The kernel-internal result of an interrupted system call that is restarted unless a signal handler without `SA_RESTART` runs.
const ERESTARTSYS_RESULT: i64 = -512;
/// The kernel-internal result of an interrupted system call that is restarted unless a signal handler runs.
const ERESTARTNOHAND_RESULT: i64 = -514;
/// The kernel-internal result of an interrupted system call that the kernel would resume with the rest of its timeout. That
/// timeout runs in real time, not virtual time, so the tracer substitutes `ERESTARTNOHAND_RESULT`.
const ERESTART_RESTARTBLOCK_RESULT: i64 = -516;
const EINTR_RESULT: i64 = negated_errno(Errno::EINTR);

/// The form of a call's timeout, and the index of the argument that holds it.
#[derive(Clone, Copy)]
pub(super) enum TimeoutArgument {
    Milliseconds(usize),
    Timespec(usize),
    Timeval(usize),
}

pub(super) enum NonblockingSyscallResult {
    Finished(i64),
    /// The call would block. The value is the kernel-internal result that makes the kernel restart the call when the thread
    /// resumes.
    WouldBlock(i64),
}

impl NonblockingSyscallResult {
    /// Converts the result of a call that has no timeout into an outcome: the call returns if it finished, and otherwise the
    /// thread blocks until `wake_condition` may hold.
    pub fn into_syscall_outcome(self, wake_condition: WakeCondition) -> SyscallOutcome {
        match self {
            Self::Finished(default_return_value) if default_return_value == negated_errno(Errno::EAGAIN) => {
                SyscallOutcome::ReturnAndCountAsPolling(default_return_value)
            }
            Self::Finished(default_return_value) => SyscallOutcome::Return(default_return_value),
            Self::WouldBlock(default_return_value) => SyscallOutcome::Wait {
                state: ThreadState::BlockedOnIo { wake_condition, syscall_result_on_timeout: None },
                deadline: None,
                default_return_value,
            },
        }
    }

    pub fn has_succeeded(&self) -> bool {
        matches!(self, Self::Finished(0..))
    }
}

impl Tracer {
    pub(super) fn try_without_blocking(
        &mut self,
        call: &Syscall,
        args: SyscallArgs,
    ) -> Result<NonblockingSyscallResult> {
        call.rewrite(call.number, args)?;
        call.tracee.resume_with_pending_interrupt()?;
        self.wait_for_stop(call.tracee)?;
        Ok(match call.tracee.registers()?.rax as i64 {
            ERESTARTSYS_RESULT => NonblockingSyscallResult::WouldBlock(ERESTARTSYS_RESULT),
            ERESTART_RESTARTBLOCK_RESULT..ERESTARTSYS_RESULT | EINTR_RESULT => {
                NonblockingSyscallResult::WouldBlock(ERESTARTNOHAND_RESULT)
            }
            result => NonblockingSyscallResult::Finished(result),
        })
    }

    /// Handles a system call that has no handler of its own, by trying it without blocking. If it would block, the thread waits
    /// to retry it. If it succeeds, the tracer collects output and retries other threads' blocked I/O, because the call's effects
    /// are unknown.
    pub(super) fn handle_syscall_fallback(&mut self, call: &Syscall) -> Result<SyscallOutcome> {
        let attempt = self.try_without_blocking(call, call.args)?;
        if attempt.has_succeeded() {
            self.streams.drain_pipes()?;
            self.retry_blocked_io();
        }
        Ok(attempt.into_syscall_outcome(WakeCondition::ReadableOrWritable))
    }

    /// Handles a call that waits with a timeout: the `epoll`, `poll` and `select` families, and `sigtimedwait`.
    pub(super) fn handle_timed_wait(
        &mut self,
        call: &Syscall,
        timeout: TimeoutArgument,
        wake_condition: WakeCondition,
    ) -> Result<SyscallOutcome> {
        // The kernel gets no timeout, or else it would write the real time that is left into the program's memory.
        let mut args = call.args;
        let mut take_time = |index: usize, unit| match std::mem::take(&mut args[index]) {
            0 => Ok(None),
            address => call.tracee.read_timespec_or_timeval_ns(address, unit).map(Some),
        };
        let duration = match timeout {
            TimeoutArgument::Timespec(index) => take_time(index, 1)?,
            TimeoutArgument::Timeval(index) => take_time(index, NANOS_PER_MICROSECOND)?,
            TimeoutArgument::Milliseconds(index) => {
                let milliseconds = std::mem::replace(&mut args[index], u64::MAX) as i32;
                u64::try_from(milliseconds).ok().map(|milliseconds| milliseconds * NANOS_PER_MILLISECOND)
            }
        };
        if duration == Some(0) {
            return Ok(SyscallOutcome::PassToKernelAndCountAsPolling);
        }
        let deadline = duration
            .map(|duration| call.deadline_from_first_attempt.unwrap_or(self.clock.deadline_after(duration)));
        let is_select = matches!(call.number, libc::SYS_select | libc::SYS_pselect6);
        let is_signal_wait = call.number == libc::SYS_rt_sigtimedwait;
        let timed_out = if is_signal_wait { negated_errno(Errno::EAGAIN) } else { 0 };
        let time_left = deadline.map(|deadline| deadline.saturating_sub(self.clock.now_ns()));

        let default_return_value = match self.try_without_blocking(call, args)? {
            NonblockingSyscallResult::Finished(default_return_value) => default_return_value,
            NonblockingSyscallResult::WouldBlock(_) if time_left == Some(0) => {
                if is_select {
                    clear_select_fd_sets(call)?;
                }
                timed_out
            }
            NonblockingSyscallResult::WouldBlock(default_return_value) => {
                // `select` is retried when it times out, because its sets have to be cleared then.
                let state = ThreadState::BlockedOnIo {
                    wake_condition,
                    syscall_result_on_timeout: (!is_select).then_some(timed_out),
                };
                return Ok(SyscallOutcome::Wait { state, deadline, default_return_value });
            }
        };
        match (timeout, time_left) {
            (TimeoutArgument::Timeval(index), Some(left)) => {
                call.tracee.write_timespec_or_timeval(call.args[index], NANOS_PER_MICROSECOND, left)?
            }
            (TimeoutArgument::Timespec(index), Some(left)) if is_select => {
                call.tracee.write_timespec_or_timeval(call.args[index], 1, left)?
            }
            _ => {}
        }
        if is_signal_wait && default_return_value > 0 {
            self.virtualize_signal_info_at(call, call.args[1])?;
        }
        Ok(SyscallOutcome::ReturnAndCountAsPolling(default_return_value))
    }
}

fn clear_select_fd_sets(call: &Syscall) -> Result<()> {
    let descriptors = (call.args[0] as u32).min(1 << 20) as usize;
    let zeros = vec![0; descriptors.div_ceil(64) * 8];
    call.args[1..4].iter().filter(|&&set| set != 0).try_for_each(|&set| call.tracee.write(set, &zeros))
}
