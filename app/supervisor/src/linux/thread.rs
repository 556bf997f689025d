//! The tracer's record of one thread: what it is waiting for, and how it continues.

use nix::unistd::Pid;

use super::tracee::{Registers, Tracee};

pub(super) struct Thread {
    pub tracee: Tracee,
    /// The real ID of its process.
    pub process: Pid,
    /// Where its process's vDSO expects the clock lease.
    pub vdso_clock_lease_address: u64,
    pub state: ThreadState,
    /// When the current wait times out.
    pub wake_deadline: Option<u64>,
    /// The registers to install before it next runs. For a waiting thread, they hold the result of a timeout.
    pub registers_to_set_on_resume: Option<Registers>,
    /// The deadline of an I/O call that the kernel is about to restart.
    pub io_restart_deadline: Option<u64>,
    /// The virtual ID that an unfinished `clone`, `fork` or `vfork` has to return.
    pub pending_clone_result: Option<i32>,
    /// The futex that is cleared and woken when the thread exits, or 0.
    pub exit_futex_address: u64,
    /// Whether it has called `exit`, which ends only this thread.
    pub is_exiting: bool,
    /// How often it has polled or read a clock since it last waited or did I/O.
    pub polls_since_wait_or_io: u64,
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
            io_restart_deadline: None,
            pending_clone_result: None,
            exit_futex_address: 0,
            is_exiting: false,
            polls_since_wait_or_io: 0,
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
        self.io_restart_deadline = None;
        self.wake();
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ThreadState {
    Runnable,
    WaitingOnFutex(FutexWait),
    /// Sleeping. If a signal interrupts the sleep, the time left is written to this address, unless it is null.
    Sleeping {
        remainder_address: u64,
    },
    /// Its system call would block. Waking it makes the kernel restart the call, unless `syscall_result_on_timeout` replaces that.
    BlockedOnIo {
        wake_condition: WakeCondition,
        syscall_result_on_timeout: Option<i64>,
    },
    /// Held back for a moment because it is busy-waiting.
    ThrottledForBusyWaiting,
    /// Waiting for this child of `vfork` to exec or exit.
    WaitingForVforkChild(Pid),
    /// A process's first thread that has called `exit`, and waits for the other threads to do so.
    ZombieGroupLeader,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct FutexWait {
    pub address: u64,
    pub bitset: u32,
    /// Whether another process can wake it.
    pub is_shared: bool,
    /// Its position in the order in which threads began to wait.
    pub arrival_order: u64,
}

/// What can unblock a system call. It saves retrying calls that cannot succeed yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum WakeCondition {
    /// Input from the caller.
    Stdin,
    /// Input, or anything that the program writes or closes.
    Readable,
    /// The same, or any read that makes room in a pipe.
    ReadableOrWritable,
}
