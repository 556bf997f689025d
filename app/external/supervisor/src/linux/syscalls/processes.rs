//! System calls that take or return process and thread IDs.

use nix::errno::Errno;
use nix::libc;
use nix::unistd::Pid;

use super::blocking::NonblockingSyscallResult;
use super::{Syscall, SyscallArgs, SyscallOutcome};
use crate::linux::thread::WakeCondition;
use crate::linux::tracee::Result;
use crate::linux::tracer::Tracer;

impl Tracer {
    /// The call's arguments, with the first `pid_arg_count` translated from virtual to real IDs.
    pub(in crate::linux) fn args_with_real_pids(
        &self,
        call: &Syscall,
        pid_arg_count: usize,
    ) -> Result<SyscallArgs> {
        let mut args = call.args;
        for id in &mut args[..pid_arg_count] {
            *id = self.pid_map.to_real(*id as i32).ok_or(Errno::ESRCH)? as u64;
        }
        Ok(args)
    }

    pub(super) fn execute_translating_virtual_pids(
        &mut self,
        call: &Syscall,
        pid_arg_count: usize,
    ) -> Result<SyscallOutcome> {
        let args = self.args_with_real_pids(call, pid_arg_count)?;
        if args == call.args {
            Ok(SyscallOutcome::PassToKernel)
        } else {
            self.execute_syscall_with_replaced_args(call, args).map(SyscallOutcome::Return)
        }
    }

    /// Handles a call that returns a process or thread ID, such as `getpgid`. Translates its first `pid_arg_count` arguments from
    /// virtual to real IDs, and its result from real to virtual.
    pub(super) fn handle_pid_returning_syscall(
        &mut self,
        call: &Syscall,
        pid_arg_count: usize,
    ) -> Result<SyscallOutcome> {
        let result =
            self.execute_syscall_with_replaced_args(call, self.args_with_real_pids(call, pid_arg_count)?)?;
        Ok(SyscallOutcome::Return(self.virtualize_pid_result(result)))
    }

    fn virtualize_pid_result(&self, result: i64) -> i64 {
        if result > 0 { self.pid_map.to_virtual(Pid::from_raw(result as i32)).into() } else { result }
    }

    pub(super) fn handle_set_tid_address(&mut self, call: &Syscall) -> Result<SyscallOutcome> {
        self.thread_mut(call.tracee)?.clear_child_tid_address = call.args[0];
        self.handle_pid_returning_syscall(call, 0)
    }

    pub(super) fn handle_wait4(&mut self, call: &Syscall) -> Result<SyscallOutcome> {
        let args = self.args_with_real_pids(call, 1).map_err(|_| Errno::ECHILD)?;
        match self.try_without_blocking(call, args)? {
            NonblockingSyscallResult::Finished(0) => Ok(SyscallOutcome::ReturnAndCountAsPolling(0)),
            NonblockingSyscallResult::Finished(child @ 1..) => {
                write_zeroed_rusage(call, args[3])?;
                Ok(SyscallOutcome::Return(self.virtualize_pid_result(child)))
            }
            attempt => Ok(attempt.into_syscall_outcome(WakeCondition::Readable)),
        }
    }

    pub(super) fn handle_waitid(&mut self, call: &Syscall) -> Result<SyscallOutcome> {
        let mut args = call.args;
        if matches!(args[0] as u32, libc::P_PID | libc::P_PGID) {
            args[1] = self.pid_map.to_real(args[1] as i32).ok_or(Errno::ECHILD)? as u64;
        }
        let attempt = self.try_without_blocking(call, args)?;
        if attempt.has_succeeded() {
            self.virtualize_signal_info_at(call, args[2])?;
            write_zeroed_rusage(call, args[4])?;
        }
        Ok(attempt.into_syscall_outcome(WakeCondition::Readable))
    }

    /// Replaces the real process ID and CPU times in the `siginfo_t` that the kernel wrote at `address` with reproducible values.
    /// Does nothing if the address is null.
    pub(super) fn virtualize_signal_info_at(&self, call: &Syscall, address: u64) -> Result<()> {
        if address == 0 {
            return Ok(());
        }
        let mut info = call.tracee.read_array(address)?;
        self.virtualize_signal_info(&mut info);
        call.tracee.write(address, &info)
    }
}

/// Zeroes a `rusage`, unless its address is null.
pub(super) fn write_zeroed_rusage(call: &Syscall, address: u64) -> Result<()> {
    if address == 0 { Ok(()) } else { call.tracee.write(address, &[0; size_of::<libc::rusage>()]) }
}
