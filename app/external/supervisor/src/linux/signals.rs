//! Delivers signals at repeatable points.
//!
//! The kernel still queues signals and runs handlers. Because the receiver is stopped whenever a signal is sent, it gets the
//! signal when it is next scheduled. The tracer only has to end the waits that it emulates.

use nix::errno::Errno;
use nix::libc;
use nix::unistd::{Pid, getpgid};

use super::clock::ClockKind;
use super::syscalls::{Syscall, SyscallOutcome, negated_errno};
use super::thread::ThreadState;
use super::timers::ExpiryAction;
use super::tracee::{Result, SignalInfo, Tracee};
use super::tracer::Tracer;

const fn signal_bit(signal: i32) -> u64 {
    1 << (signal - 1)
}

/// Signals that do nothing unless they have a handler. Job control is not simulated, so the stop signals are among them.
const SIGNALS_IGNORED_BY_DEFAULT_MASK: u64 = signal_bit(libc::SIGCHLD)
    | signal_bit(libc::SIGURG)
    | signal_bit(libc::SIGWINCH)
    | signal_bit(libc::SIGCONT)
    | signal_bit(libc::SIGSTOP)
    | signal_bit(libc::SIGTSTP)
    | signal_bit(libc::SIGTTIN)
    | signal_bit(libc::SIGTTOU);

/// Returns the mask of signals that would neither run a handler nor kill the thread. `ignored` and `caught` are the masks of the
/// signals that it ignores and that it has handlers for.
fn effectively_ignored_signal_mask(ignored: u64, caught: u64) -> u64 {
    ignored | (SIGNALS_IGNORED_BY_DEFAULT_MASK & !caught)
}

impl Tracer {
    /// Handles `kill`, `tkill` and `tgkill`, whose first `pid_arg_count` arguments are process or thread IDs. Only the supervised
    /// program's own processes and threads can be signalled.
    pub fn handle_kill_syscall(&mut self, call: &Syscall, pid_arg_count: usize) -> Result<SyscallOutcome> {
        let args = self.args_with_real_pids(call, pid_arg_count)?;
        let target = args[pid_arg_count - 1] as i32;
        let group = if target == 0 { getpgid(Some(call.process))? } else { Pid::from_raw(-target) };
        let receivers = self.threads.iter().filter(|thread| match target {
            1.. => thread.tracee.0.as_raw() == target,
            -1 => false,
            _ => getpgid(Some(thread.process)) == Ok(group),
        });
        let receivers: Vec<Pid> = receivers.map(|thread| thread.process).collect();
        if receivers.is_empty() {
            return Err(Errno::ESRCH.into());
        }
        let is_fatal = args[pid_arg_count] as i32 == libc::SIGKILL;
        if is_fatal {
            self.dying_processes.extend(&receivers);
        }
        let result = self.execute_syscall_with_replaced_args(call, args)?;
        if is_fatal {
            self.dying_processes.retain(|dying| !receivers.contains(dying));
            if result == 0 {
                receivers.into_iter().try_for_each(|process| self.reap_process(process))?;
            }
        }
        self.signals_may_be_pending = true;
        self.wake_for_signals()?;
        Ok(SyscallOutcome::Return(result))
    }

    /// Ends the wait of each thread that has a signal to handle.
    pub fn wake_for_signals(&mut self) -> Result<()> {
        if !std::mem::take(&mut self.signals_may_be_pending) {
            return Ok(());
        }
        // A signalfd or `sigtimedwait` can be waiting for a blocked signal.
        self.retry_blocked_io();
        let now = self.clock.now_ns();
        for thread in &mut self.threads {
            if matches!(
                thread.state,
                ThreadState::Runnable | ThreadState::WaitingForVforkChild(_) | ThreadState::ZombieGroupLeader
            ) {
                continue;
            }
            let [own, shared, blocked, ignored, caught] = thread
                .tracee
                .read_signal_masks_from_proc(["SigPnd:", "ShdPnd:", "SigBlk:", "SigIgn:", "SigCgt:"]);
            // As in the kernel, a signal for the whole process interrupts its first thread if that thread accepts it.
            let is_leader = thread.tracee.0 == thread.process;
            let shared = if is_leader || shared == 0 {
                shared
            } else {
                shared & Tracee(thread.process).read_signal_masks_from_proc(["SigBlk:"])[0]
            };
            if (own | shared) & !blocked & !effectively_ignored_signal_mask(ignored, caught) == 0 {
                continue;
            }
            match thread.state {
                ThreadState::Sleeping { remaining_time_address } => {
                    let _ = thread.tracee.write_timespec_or_timeval(
                        remaining_time_address,
                        1,
                        thread.wake_deadline.unwrap_or(now).saturating_sub(now),
                    );
                    thread.wake_with_syscall_result(negated_errno(Errno::EINTR));
                }
                ThreadState::WaitingOnFutex(_) => {
                    thread.wake_with_syscall_result(negated_errno(Errno::EINTR))
                }
                _ => thread.wake(),
            }
        }
        Ok(())
    }

    /// Notifies the program of every timer that has expired.
    pub fn fire_timers(&mut self, now_ns: u64) -> Result<()> {
        let mut has_fired = false;
        for timer in &mut self.timers {
            if timer.fire_if_due(now_ns) {
                has_fired = true;
                self.signals_may_be_pending |= matches!(timer.on_expiry, ExpiryAction::SendSigalrm);
            }
        }
        if has_fired {
            self.retry_blocked_io();
        }
        self.wake_for_signals()
    }

    /// Prepares a thread that is about to receive `signal`, hiding real process IDs in the signal's details. Returns the signal
    /// to deliver, or 0 to discard one that would have no effect.
    pub fn prepare_signal_for_delivery(&mut self, tracee: Tracee, signal: i32) -> Result<i32> {
        // Runtimes such as the JVM take faults routinely, and a fault has no sender to hide.
        if signal == libc::SIGSEGV {
            return Ok(signal);
        }
        let [ignored, caught] = tracee.read_signal_masks_from_proc(["SigIgn:", "SigCgt:"]);
        if effectively_ignored_signal_mask(ignored, caught) & signal_bit(signal) != 0 {
            return Ok(0);
        }
        // The handler makes an interrupted call fail with EINTR, so the next call has a deadline of its own.
        self.thread_mut(tracee)?.blocked_io_deadline = None;
        tracee.edit_signal_info(|info| self.virtualize_signal_info(info))?;
        Ok(signal)
    }

    /// Makes a signal's details reproducible: replaces the sender's real process ID with its virtual ID, and zeroes the CPU times
    /// reported for a child.
    pub fn virtualize_signal_info(&self, info: &mut SignalInfo) {
        let field = |at: usize| i32::from_le_bytes([info[at], info[at + 1], info[at + 2], info[at + 3]]);
        let (signal, code, sender) = (field(0), field(8), field(16));
        if sender != 0 && (signal == libc::SIGCHLD || code == libc::SI_USER || code == libc::SI_TKILL) {
            info[16..20].copy_from_slice(&self.pid_map.to_virtual(Pid::from_raw(sender)).to_le_bytes());
            info[32..48].fill(0);
        }
    }

    /// If the signal is the fault that `rdtsc` or `rdtscp` raises, performs the instruction in virtual time and returns true.
    pub fn try_emulate_rdtsc(&mut self, tracee: Tracee, signal: i32) -> Result<bool> {
        if signal != libc::SIGSEGV {
            return Ok(false);
        }
        let mut registers = tracee.registers()?;
        match tracee.read_array(registers.rip) {
            Ok([0x0f, 0x31, _]) => registers.rip += 2,
            Ok([0x0f, 0x01, 0xf9]) => (registers.rip, registers.rcx) = (registers.rip + 3, 0),
            _ => return Ok(false),
        }
        let cycles = self.clock.advance_and_read_ns(ClockKind::Monotonic);
        (registers.rax, registers.rdx) = (cycles & 0xffff_ffff, cycles >> 32);
        tracee.set_registers(registers)?;
        Ok(true)
    }
}
