//! Routes each intercepted system call to its handler, and applies the outcome to the thread.

mod blocking;
mod files;
mod futex;
mod host;
mod processes;
mod time;

use nix::errno::Errno;
use nix::libc::{self, c_long};
use nix::unistd::Pid;

use super::clock::{ClockKind, NANOS_PER_MICROSECOND};
use super::runtimes;
use super::scheduler::SchedulerAction;
use super::thread::{ThreadState, WakeCondition};
use super::tracee::{Registers, Result, Tracee, TraceeError};
use super::tracer::Tracer;
use crate::Error;
use blocking::TimeoutArgument;

pub(super) type SyscallArgs = [u64; 6];

/// A system call that a thread is about to make.
pub(super) struct Syscall {
    pub tracee: Tracee,
    pub process: Pid,
    pub number: c_long,
    pub args: SyscallArgs,
    /// If this call is a retry of one that blocked, the virtual time at which the first attempt would have timed out.
    deadline_from_first_attempt: Option<u64>,
    registers: Registers,
}

impl Syscall {
    /// Changes the call that the kernel will execute.
    fn rewrite(&self, number: c_long, args: SyscallArgs) -> Result<()> {
        if number == self.number && args == self.args {
            return Ok(());
        }
        let [rdi, rsi, rdx, r10, r8, r9] = args;
        self.tracee.set_registers(Registers {
            orig_rax: number as u64,
            rdi,
            rsi,
            rdx,
            r10,
            r8,
            r9,
            ..self.registers
        })
    }

    /// Returns the register values that make this system call return `result`. If the kernel has not executed the call yet, these
    /// values also make it skip the call.
    fn registers_for_return(&self, result: i64) -> Registers {
        Registers { orig_rax: u64::MAX, rax: result as u64, ..self.registers }
    }
}

/// How a system call completes and what its thread does next, as decided by the call's handler.
pub(super) enum SyscallOutcome {
    /// The tracer leaves the call alone and resumes the thread. The kernel then executes the call or, if the handler has already
    /// had it executed, returns its result.
    PassToKernel,
    /// The kernel executes the call. The call checks for something without waiting, so it counts towards the thread's
    /// busy-waiting limit.
    PassToKernelAndCountAsPolling,
    /// The call returns this result.
    Return(i64),
    /// The call returns this result, and the kernel does nothing more for it. It did not wait, as with a clock read, so it counts
    /// towards the thread's busy-waiting limit.
    ReturnAndCountAsPolling(i64),
    /// The call returns this result, and another thread may run first.
    ReturnAndMaybePreempt(i64),
    /// The call returns 0, and another thread runs first.
    Yield,
    /// The thread waits in `state` until it is woken or `deadline` passes. The call then returns `default_return_value`, unless
    /// whatever woke the thread supplies another result.
    Wait { state: ThreadState, deadline: Option<u64>, default_return_value: i64 },
    /// The handler has already updated the thread's state, so the scheduler only has to pick the next thread to run.
    ThreadAlreadySuspended,
}

/// Returns the value with which a system call reports `errno`: the negated error number.
pub(super) const fn negated_errno(errno: Errno) -> i64 {
    -(errno as i64)
}

impl Tracer {
    pub(super) fn handle_syscall(&mut self, tracee: Tracee) -> Result<SchedulerAction> {
        let registers = tracee.registers()?;
        let thread = self.thread_mut(tracee)?;
        let call = Syscall {
            tracee,
            process: thread.process,
            number: registers.orig_rax as c_long,
            args: [registers.rdi, registers.rsi, registers.rdx, registers.r10, registers.r8, registers.r9],
            deadline_from_first_attempt: thread.blocked_io_deadline.take(),
            registers,
        };
        let outcome = match self.dispatch_syscall(&call) {
            Err(TraceeError::Errno(errno)) => SyscallOutcome::Return(negated_errno(errno)),
            outcome => outcome?,
        };
        let finish =
            |default_return_value| tracee.set_registers(call.registers_for_return(default_return_value));
        match outcome {
            SyscallOutcome::PassToKernel => Ok(SchedulerAction::Continue),
            SyscallOutcome::PassToKernelAndCountAsPolling => self.record_poll_and_back_off(tracee),
            SyscallOutcome::Return(default_return_value) => {
                finish(default_return_value).map(|()| SchedulerAction::Continue)
            }
            SyscallOutcome::ReturnAndCountAsPolling(default_return_value) => {
                finish(default_return_value).and_then(|()| self.record_poll_and_back_off(tracee))
            }
            SyscallOutcome::ReturnAndMaybePreempt(default_return_value) => {
                finish(default_return_value).map(|()| self.maybe_preempt())
            }
            SyscallOutcome::Yield => {
                finish(0)?;
                Ok(if self.record_poll_and_back_off(tracee)? == SchedulerAction::Continue {
                    SchedulerAction::Yield
                } else {
                    SchedulerAction::Reschedule
                })
            }
            SyscallOutcome::Wait { state, deadline, default_return_value } => {
                let thread = self.thread_mut(tracee)?;
                let mut registers = call.registers_for_return(default_return_value);
                if matches!(state, ThreadState::BlockedOnIo { .. }) {
                    // The kernel restarts a call only if the call's number is still in place.
                    registers.orig_rax = call.number as u64;
                    thread.blocked_io_deadline = deadline;
                }
                (thread.state, thread.wake_deadline, thread.registers_to_set_on_resume) =
                    (state, deadline, Some(registers));
                thread.consecutive_busy_polls = 0;
                Ok(SchedulerAction::Reschedule)
            }
            SyscallOutcome::ThreadAlreadySuspended => Ok(SchedulerAction::Reschedule),
        }
    }

    fn dispatch_syscall(&mut self, call: &Syscall) -> Result<SyscallOutcome> {
        let args = call.args;
        let unsupported = |syscall, feature| Err(Error::UnsupportedSyscall { syscall, feature }.into());
        match call.number {
            libc::SYS_clock_gettime => {
                self.handle_clock_read(call, ClockKind::from_id(args[0] as i32), args[1], 1)
            }
            libc::SYS_gettimeofday => {
                self.handle_clock_read(call, ClockKind::Wall, args[0], NANOS_PER_MICROSECOND)
            }
            libc::SYS_time => self.handle_time_syscall(call),
            libc::SYS_clock_getres => {
                call.tracee.write_timespec_or_timeval(args[1], 1, 1).map(|()| SyscallOutcome::Return(0))
            }
            libc::SYS_nanosleep => self.handle_sleep(call, None, args[0], args[1]),
            libc::SYS_clock_nanosleep => self.handle_clock_nanosleep(call),
            libc::SYS_timerfd_create => self.handle_timerfd_create(call),
            libc::SYS_timerfd_settime => self.handle_timerfd_settime(call),
            libc::SYS_timerfd_gettime => self.handle_timerfd_gettime(call),
            libc::SYS_alarm => self.handle_alarm(call),
            libc::SYS_setitimer => self.get_or_set_itimer(call, args[1], args[2]),
            libc::SYS_getitimer => self.get_or_set_itimer(call, 0, args[1]),
            libc::SYS_futex => self.handle_futex(call),
            libc::SYS_sched_yield => Ok(SyscallOutcome::Yield),

            libc::SYS_read | libc::SYS_readv => self.handle_read(call),
            libc::SYS_write | libc::SYS_writev => self.handle_write(call),
            libc::SYS_open => self.handle_open(call, args[0]),
            libc::SYS_openat => self.handle_open(call, args[1]),
            libc::SYS_close => self.handle_close(call, args[0] as i32),
            libc::SYS_dup2 | libc::SYS_dup3 => self.handle_close(call, args[1] as i32),
            libc::SYS_close_range => {
                self.descriptors.forget_process(call.process);
                self.pass_through_waking_io_waiters()
            }
            libc::SYS_epoll_ctl | libc::SYS_shutdown => self.pass_through_waking_io_waiters(),
            libc::SYS_fcntl if !matches!(args[1] as i32, libc::F_SETLKW | libc::F_OFD_SETLKW) => {
                Ok(SyscallOutcome::PassToKernel)
            }

            libc::SYS_epoll_wait | libc::SYS_epoll_pwait => self.handle_timed_wait(
                call,
                TimeoutArgument::Milliseconds(3),
                WakeCondition::ReadableOrWritable,
            ),
            libc::SYS_epoll_pwait2 => {
                self.handle_timed_wait(call, TimeoutArgument::Timespec(3), WakeCondition::ReadableOrWritable)
            }
            libc::SYS_poll => self.handle_timed_wait(
                call,
                TimeoutArgument::Milliseconds(2),
                WakeCondition::ReadableOrWritable,
            ),
            libc::SYS_ppoll => {
                self.handle_timed_wait(call, TimeoutArgument::Timespec(2), WakeCondition::ReadableOrWritable)
            }
            libc::SYS_select => {
                self.handle_timed_wait(call, TimeoutArgument::Timeval(4), WakeCondition::ReadableOrWritable)
            }
            libc::SYS_pselect6 => {
                self.handle_timed_wait(call, TimeoutArgument::Timespec(4), WakeCondition::ReadableOrWritable)
            }
            libc::SYS_rt_sigtimedwait => {
                self.handle_timed_wait(call, TimeoutArgument::Timespec(2), WakeCondition::Readable)
            }

            libc::SYS_clone | libc::SYS_fork | libc::SYS_vfork => self.handle_clone(call),
            libc::SYS_exit => self.handle_exit(call),
            libc::SYS_getpid => Ok(SyscallOutcome::Return(self.pid_map.to_virtual(call.process).into())),
            libc::SYS_gettid => Ok(SyscallOutcome::Return(self.pid_map.to_virtual(call.tracee.0).into())),
            libc::SYS_set_tid_address => self.handle_set_tid_address(call),
            libc::SYS_getppid | libc::SYS_getpgrp | libc::SYS_setsid => {
                self.handle_pid_returning_syscall(call, 0)
            }
            libc::SYS_getpgid | libc::SYS_getsid => self.handle_pid_returning_syscall(call, 1),
            libc::SYS_setpgid => self.execute_translating_virtual_pids(call, 2),
            libc::SYS_prlimit64
            | libc::SYS_sched_getparam
            | libc::SYS_sched_setparam
            | libc::SYS_sched_getscheduler
            | libc::SYS_sched_setscheduler => self.execute_translating_virtual_pids(call, 1),
            libc::SYS_kill | libc::SYS_tkill => self.handle_kill_syscall(call, 1),
            libc::SYS_tgkill => self.handle_kill_syscall(call, 2),
            libc::SYS_wait4 => self.handle_wait4(call),
            libc::SYS_waitid => self.handle_waitid(call),

            libc::SYS_getrandom => self.fill_with_entropy(call, &[(args[0], args[1])]),
            libc::SYS_sched_getaffinity => host::sched_getaffinity(call),
            libc::SYS_sched_setaffinity | libc::SYS_setpriority => Ok(SyscallOutcome::Return(0)),
            libc::SYS_getpriority => Ok(SyscallOutcome::Return(host::GETPRIORITY_RESULT_FOR_NICE_ZERO)),
            libc::SYS_getcpu => host::getcpu(call),
            libc::SYS_sysinfo => self.handle_sysinfo(call),
            libc::SYS_getrusage => self.handle_getrusage(call),
            libc::SYS_times => self.handle_times_syscall(call),

            libc::SYS_socket => host::socket(call),
            libc::SYS_connect => host::connect(call),
            libc::SYS_bind => unsupported("bind", "a network socket"),
            libc::SYS_listen => unsupported("listen", "a network socket"),
            libc::SYS_sendto if args[4] != 0 => unsupported("sendto", "a network socket"),
            libc::SYS_sendmsg if call.tracee.read_word(args[1])? != 0 => {
                unsupported("sendmsg", "a network socket")
            }
            libc::SYS_sendmmsg => unsupported("sendmmsg", "a network socket"),
            // Some versions of Node try io_uring whatever the environment says, and manage without it.
            libc::SYS_io_uring_setup if runtimes::is_nodejs(&call.tracee.executable()) => {
                Err(Errno::ENOSYS.into())
            }
            libc::SYS_io_uring_setup => unsupported("io_uring_setup", "io_uring"),
            libc::SYS_io_setup => unsupported("io_setup", "the kernel's asynchronous I/O"),
            libc::SYS_ptrace => unsupported("ptrace", "a debugger or a sanitizer"),
            libc::SYS_msgget => unsupported("msgget", "System V IPC"),
            libc::SYS_semget => unsupported("semget", "System V IPC"),
            libc::SYS_shmget => unsupported("shmget", "System V IPC"),
            libc::SYS_mq_open => unsupported("mq_open", "a POSIX message queue"),
            libc::SYS_clock_settime => unsupported("clock_settime", "control of the system clock"),
            libc::SYS_settimeofday => unsupported("settimeofday", "control of the system clock"),
            _ => self.handle_syscall_fallback(call),
        }
    }

    /// Lets the kernel execute a call that cannot block, such as `close`. The call may unblock other threads' I/O, so those
    /// threads are woken to retry. They run only after the call has finished.
    fn pass_through_waking_io_waiters(&mut self) -> Result<SyscallOutcome> {
        self.retry_blocked_io();
        Ok(SyscallOutcome::PassToKernel)
    }

    /// Has the kernel execute `call` with `args` in place of its original arguments, and returns the result. The call must be one
    /// that cannot block.
    pub(super) fn execute_syscall_with_replaced_args(
        &mut self,
        call: &Syscall,
        args: SyscallArgs,
    ) -> Result<i64> {
        self.execute_substitute_syscall(call, call.number, args)
    }

    fn execute_substitute_syscall(
        &mut self,
        call: &Syscall,
        number: c_long,
        args: SyscallArgs,
    ) -> Result<i64> {
        call.rewrite(number, args)?;
        call.tracee.resume_until_syscall_exit()?;
        self.wait_for_stop(call.tracee)?;
        Ok(call.tracee.registers()?.rax as i64)
    }
}
