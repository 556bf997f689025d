//! The tracer's record of one thread: what it is waiting for, and how it continues.

use nix::unistd::Pid;

use super::tracee::{Registers, Tracee};

pub(super) struct Thread {
    pub tracee: Tracee,
    /// The real ID of the process that the thread belongs to.
    pub process: Pid,
    /// The address of the `ClockLease` in this thread's process. The tracer writes a batch of virtual clock readings there, which
    /// the vDSO returns without a system call.
    pub vdso_clock_lease_address: u64,
    pub state: ThreadState,
    /// The virtual time, in nanoseconds, at which the thread's current wait times out.
    pub wake_deadline: Option<u64>,
    /// The register values to set before the thread next runs. While the thread waits in a system call, they hold that call's
    /// default result, such as `ETIMEDOUT` for a futex wait. Whatever wakes the thread may overwrite the result.
    pub registers_to_set_on_resume: Option<Registers>,
    /// The virtual time at which the thread's blocked I/O call times out. It is saved so that restarting the call does not
    /// restart its timeout.
    pub blocked_io_deadline: Option<u64>,
    /// The virtual ID of the child that this thread has just created, while its `clone`, `fork` or `vfork` has not yet returned.
    /// The call returns this ID instead of the real one.
    pub pending_clone_result: Option<i32>,
    /// The address of the futex that is cleared and woken when the thread exits, or 0 if there is none.
    pub clear_child_tid_address: u64,
    /// Whether the thread has called `exit`, which ends only this thread and not its process.
    pub is_exiting: bool,
    /// The number of times that the thread has polled or read a clock since it last waited or did I/O. It is used to detect
    /// busy-waiting.
    pub consecutive_busy_polls: u64,
}

impl Thread {
    pub fn new(tracee: Tracee, process: Pid, vdso_clock_lease_address: u64) -> Self {
        Self {
            tracee,
            process,
            vdso_clock_lease_address,
            state: ThreadState::Runnable,
            wake_deadline: None,
            registers_to_set_on_resume: None,
            blocked_io_deadline: None,
            pending_clone_result: None,
            clear_child_tid_address: 0,
            is_exiting: false,
            consecutive_busy_polls: 0,
        }
    }

    pub fn wake(&mut self) {
        self.state = ThreadState::Runnable;
        self.wake_deadline = None;
    }

    /// Wakes the thread, and makes its system call return `result`.
    pub fn wake_with_syscall_result(&mut self, result: i64) {
        if let Some(registers) = &mut self.registers_to_set_on_resume {
            registers.rax = result as u64;
        }
        self.blocked_io_deadline = None;
        self.wake();
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ThreadState {
    Runnable,
    WaitingOnFutex(FutexWait),
    /// The thread is in a sleep call. If a signal interrupts it, the time left is written to `remaining_time_address`, unless that is
    /// null.
    Sleeping {
        remaining_time_address: u64,
    },
    /// The thread's system call would block. Waking the thread makes the kernel restart the call, but a timeout makes the call
    /// return `syscall_result_on_timeout` instead, if that is set.
    BlockedOnIo {
        wake_condition: WakeCondition,
        syscall_result_on_timeout: Option<i64>,
    },
    /// The thread has been put to sleep briefly because it is busy-waiting.
    ThrottledForBusyWaiting,
    /// Waiting for this child of `vfork` to exec or exit.
    WaitingForVforkChild(Pid),
    /// The thread is its process's main thread and has called `exit`. It is held until the process's other threads have exited.
    ZombieGroupLeader,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct FutexWait {
    pub address: u64,
    pub bitset: u32,
    /// Whether the futex is shared between processes, so that a thread of another process can wake this waiter.
    pub is_shared: bool,
    /// The sequence number of this wait. Waiters with lower numbers began to wait earlier and are woken first.
    pub arrival_order: u64,
}

/// The events that may unblock a system call. The tracer uses this to avoid retrying calls that cannot succeed yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum WakeCondition {
    /// Only new data on standard input can unblock the call.
    Stdin,
    /// The call is waiting for something to read. It is retried when standard input gets new data, and when any of the program's
    /// threads writes to or closes a descriptor.
    Readable,
    /// The call may be waiting either to read or to write. It is retried in the same cases as [`Self::Readable`], and also after
    /// a read, which may free space in a pipe.
    ReadableOrWritable,
}
