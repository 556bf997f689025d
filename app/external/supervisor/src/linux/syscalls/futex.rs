//! Futexes, on which every lock, condition variable and channel waits. The kernel never sees them.

use nix::errno::Errno;
use nix::libc;
use nix::unistd::Pid;

use super::{Syscall, SyscallOutcome, negated_errno};
use crate::Error;
use crate::linux::clock::ClockKind;
use crate::linux::thread::{FutexWait, ThreadState};
use crate::linux::tracee::Result;
use crate::linux::tracer::Tracer;

const FUTEX_BITSET_MATCH_ANY: u32 = u32::MAX;

/// Identifies a futex. A shared one is assumed to have the same address in every process, as it does after `fork`.
#[derive(Clone, Copy)]
struct Futex {
    process: Pid,
    address: u64,
    is_shared: bool,
}

impl Tracer {
    pub(super) fn handle_futex(&mut self, call: &Syscall) -> Result<SyscallOutcome> {
        let [address, operation, value, timeout, second_address, last] = call.args;
        let (operation, value, last) = (operation as i32, value as u32, last as u32);
        let futex =
            Futex { process: call.process, address, is_shared: operation & libc::FUTEX_PRIVATE_FLAG == 0 };
        let holds =
            |expected| call.tracee.read_array(address).map(|word| u32::from_le_bytes(word) == expected);
        let command = operation & libc::FUTEX_CMD_MASK;
        let woken = match command {
            libc::FUTEX_WAIT | libc::FUTEX_WAIT_BITSET if !holds(value)? => {
                return Ok(SyscallOutcome::ReturnAndCountAsPolling(negated_errno(Errno::EAGAIN)));
            }
            libc::FUTEX_WAIT | libc::FUTEX_WAIT_BITSET => {
                let uses_wall_clock = operation & libc::FUTEX_CLOCK_REALTIME != 0;
                let clock = if uses_wall_clock { ClockKind::Wall } else { ClockKind::Monotonic };
                let (clock, bitset) = if command == libc::FUTEX_WAIT {
                    (None, FUTEX_BITSET_MATCH_ANY)
                } else {
                    (Some(clock), last)
                };
                let deadline = if timeout == 0 {
                    None
                } else {
                    Some(self.read_timespec_as_deadline(call, clock, timeout)?)
                };
                self.last_futex_arrival_order += 1;
                let wait = FutexWait {
                    address,
                    bitset,
                    is_shared: futex.is_shared,
                    arrival_order: self.last_futex_arrival_order,
                };
                return Ok(SyscallOutcome::Wait {
                    state: ThreadState::WaitingOnFutex(wait),
                    deadline,
                    default_return_value: negated_errno(Errno::ETIMEDOUT),
                });
            }
            libc::FUTEX_WAKE => self.wake_futex(futex, FUTEX_BITSET_MATCH_ANY, value.max(1)),
            libc::FUTEX_WAKE_BITSET => self.wake_futex(futex, last, value.max(1)),
            libc::FUTEX_CMP_REQUEUE if !holds(last)? => return Err(Errno::EAGAIN.into()),
            libc::FUTEX_REQUEUE | libc::FUTEX_CMP_REQUEUE => {
                self.wake_futex(futex, FUTEX_BITSET_MATCH_ANY, value)
                    + self.requeue_futex_waiters(futex, second_address, timeout as u32)
            }
            // The C library probes for priority inheritance with this command, and does without it.
            libc::FUTEX_UNLOCK_PI => return Err(Errno::ENOSYS.into()),
            _ => {
                let feature = "a priority-inheritance lock or another rare futex operation";
                return Err(Error::UnsupportedSyscall { syscall: "futex", feature }.into());
            }
        };
        Ok(if woken == 0 {
            SyscallOutcome::Return(0)
        } else {
            SyscallOutcome::ReturnAndMaybePreempt(woken as i64)
        })
    }

    /// Wakes the threads of `process` that are waiting to join a thread that has exited. `address` is that thread's exit futex.
    pub(in crate::linux) fn wake_joiners(&mut self, process: Pid, address: u64) {
        self.wake_futex(Futex { process, address, is_shared: false }, FUTEX_BITSET_MATCH_ANY, u32::MAX);
    }

    fn wake_futex(&mut self, futex: Futex, bitset: u32, max: u32) -> usize {
        let waiters = self.oldest_futex_waiters(futex, bitset, max);
        for &(_, index) in &waiters {
            self.threads[index].wake_with_syscall_result(0);
        }
        waiters.len()
    }

    fn requeue_futex_waiters(&mut self, futex: Futex, new_address: u64, max: u32) -> usize {
        let waiters = self.oldest_futex_waiters(futex, FUTEX_BITSET_MATCH_ANY, max);
        for &(_, index) in &waiters {
            if let ThreadState::WaitingOnFutex(wait) = &mut self.threads[index].state {
                wait.address = new_address;
            }
        }
        waiters.len()
    }

    /// Returns up to `max_waiters` threads that are waiting on `futex` and match `bitset`, longest-waiting first. Each is a pair of its
    /// `arrival_order` and its index in `threads`.
    fn oldest_futex_waiters(&self, futex: Futex, bitset: u32, max_waiters: u32) -> Vec<(u64, usize)> {
        let mut waiters = Vec::new();
        for (index, thread) in self.threads.iter().enumerate() {
            if let ThreadState::WaitingOnFutex(wait) = &thread.state
                && wait.address == futex.address
                && wait.bitset & bitset != 0
                && (thread.process == futex.process || (wait.is_shared && futex.is_shared))
            {
                waiters.push((wait.arrival_order, index));
            }
        }
        waiters.sort_unstable();
        waiters.truncate(max_waiters as usize);
        waiters
    }
}
