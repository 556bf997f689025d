//! Follows threads and processes as they are created, replaced by `execve`, and end.

use nix::libc;
use nix::unistd::Pid;

use super::exec;
use super::scheduler::SchedulerAction;
use super::syscalls::{Syscall, SyscallOutcome};
use super::thread::{Thread, ThreadState};
use super::tracee::{Result, Tracee, TraceeError, TraceeEvent, next_event};
use super::tracer::Tracer;
use crate::{Error, ProcessExit};

impl Tracer {
    /// Waits until the running thread stops. Fails with `ThreadEnded` if it ends instead.
    pub fn wait_for_stop(&mut self, tracee: Tracee) -> Result<TraceeEvent> {
        loop {
            match self.wait_for_any_event(tracee)? {
                // A thread that execs takes over the ID of its process, so the event may carry another ID.
                (_, TraceeEvent::Exec) => return Ok(TraceeEvent::Exec),
                (tid, TraceeEvent::Ended(_)) if tid == tracee.0 => return Err(TraceeError::ThreadEnded),
                (tid, event) if tid == tracee.0 => return Ok(event),
                _ => {}
            }
        }
    }

    /// Waits for the next ptrace event from any thread, and returns the thread's ID and the event. Also updates the tracer's
    /// records if a thread has started or ended. During the wait, the watchdog enforces its limits on the thread `watched`.
    fn wait_for_any_event(&mut self, watched: Tracee) -> Result<(Pid, TraceeEvent)> {
        self.watchdog_state.set_awaited_thread(watched.0);
        let result = next_event();
        self.watchdog_state.clear_awaited_thread();
        let (tid, event) = result
            .map_err(|errno| Error::TracingFailed { reason: format!("waitpid failed with {errno}") })?;
        match event {
            TraceeEvent::Ended(exit) => self.remove_thread(Tracee(tid), exit)?,
            TraceeEvent::Interrupted if tid != watched.0 => self.threads_stopped_before_clone_event.push(tid),
            _ => {}
        }
        self.watchdog_state.kill_reason().map_or(Ok((tid, event)), |error| Err(error.clone().into()))
    }

    /// Waits until a dying thread is gone, and then until every process in `dying_processes` is gone too. No other thread may run
    /// meanwhile, because the order in which the kernel ends threads is not deterministic.
    pub fn reap_thread(&mut self, tracee: Tracee) -> Result<()> {
        while self.thread_mut(tracee).is_ok() {
            self.wait_for_any_event(tracee)?;
        }
        while let Some(&process) = self.dying_processes.last() {
            self.reap_process(process)?;
            self.dying_processes.retain(|&dying| dying != process);
        }
        self.wake_for_signals()
    }

    /// Waits until a process that has been killed is gone.
    pub fn reap_process(&mut self, process: Pid) -> Result<()> {
        while self.thread_mut(Tracee(process)).is_ok() {
            self.wait_for_any_event(Tracee(process))?;
        }
        Ok(())
    }

    fn remove_thread(&mut self, tracee: Tracee, exit: ProcessExit) -> Result<()> {
        self.threads_stopped_before_clone_event.retain(|&tid| tid != tracee.0);
        let Some(index) = self.threads.iter().position(|thread| thread.tracee == tracee) else {
            return Ok(());
        };
        let thread = self.threads.remove(index);
        let process = thread.process;
        if tracee.0 == process {
            // The kernel reports a process's first thread last.
            self.timers.retain(|timer| timer.owner != process);
            self.release_process_resources(process);
            self.signals_may_be_pending = true;
            if process == self.root_pid {
                self.root_exit = Some(exit);
            }
        } else if thread.is_exiting {
            self.wake_joiners(process, thread.clear_child_tid_address);
            if self.count_threads(process) == 1
                && self.thread_mut(Tracee(process))?.state == ThreadState::ZombieGroupLeader
            {
                self.thread_mut(Tracee(process))?.wake();
            }
        } else {
            self.dying_processes.push(process);
        }
        Ok(())
    }

    fn count_threads(&self, process: Pid) -> usize {
        self.threads.iter().filter(|thread| thread.process == process).count()
    }

    /// Updates the tracer after a process has exited or called `execve`: forgets its descriptors, retries I/O that closing them
    /// may have unblocked, and wakes a parent that is waiting in `vfork`.
    fn release_process_resources(&mut self, process: Pid) {
        self.descriptors.forget_process(process);
        self.retry_blocked_io();
        for parent in self
            .threads
            .iter_mut()
            .filter(|thread| thread.state == ThreadState::WaitingForVforkChild(process))
        {
            parent.wake();
        }
    }

    pub fn handle_exec(&mut self, tracee: Tracee) -> Result<SchedulerAction> {
        let process = self.thread_mut(tracee)?.process;
        // The process's other threads have ended, but the process lives on.
        self.dying_processes.retain(|&dying| dying != process);
        self.threads.retain(|thread| thread.process != process || thread.tracee.0 == process);

        self.release_process_resources(process);
        let lease_address = exec::patch_exec_image(Tracee(process), &mut self.entropy_rng)?;
        *self.thread_mut(Tracee(process))? = Thread::new(Tracee(process), process, lease_address);
        self.last_vdso_clock_lease = None;
        Ok(SchedulerAction::Reschedule)
    }

    /// Handles `clone`, `fork` and `vfork`. Wherever the kernel has stored the child's real ID, the virtual ID replaces it.
    pub fn handle_clone(&mut self, call: &Syscall) -> Result<SyscallOutcome> {
        if self.threads.len() >= self.limits.max_threads {
            return Err(Error::TooManyThreads { limit: self.limits.max_threads }.into());
        }
        let [flags, _, parent_slot, child_slot, ..] = call.args;
        let has_flag = |flag: i32| call.number == libc::SYS_clone && flags & flag as u64 != 0;
        if has_flag(libc::CLONE_UNTRACED) {
            return Err(
                Error::UnsupportedSyscall { syscall: "clone", feature: "an untraced child process" }.into()
            );
        }
        call.tracee.resume_until_syscall_exit()?;
        let TraceeEvent::SpawnedThreadOrProcess { is_vfork } = self.wait_for_stop(call.tracee)? else {
            return Ok(SyscallOutcome::PassToKernel);
        };
        let child = Tracee(call.tracee.cloned_child_pid()?);
        let process = if has_flag(libc::CLONE_THREAD) { call.process } else { child.0 };
        let mut thread = Thread::new(child, process, self.thread_mut(call.tracee)?.vdso_clock_lease_address);
        if has_flag(libc::CLONE_CHILD_CLEARTID) {
            thread.clear_child_tid_address = child_slot;
        }
        self.threads.push(thread);
        if self.threads_stopped_before_clone_event.contains(&child.0) {
            self.threads_stopped_before_clone_event.retain(|&tid| tid != child.0);
        } else {
            self.wait_for_stop(child)?;
        }

        let id = self.pid_map.assign(child.0);
        // The kernel, too, ignores an invalid address here.
        if has_flag(libc::CLONE_PARENT_SETTID) {
            let _ = call.tracee.write(parent_slot, &id.to_le_bytes());
        }
        if has_flag(libc::CLONE_CHILD_SETTID) {
            let _ = child.write(child_slot, &id.to_le_bytes());
        }
        let parent = self.thread_mut(call.tracee)?;
        parent.pending_clone_result = Some(id);
        if is_vfork {
            parent.state = ThreadState::WaitingForVforkChild(child.0);
        }
        Ok(SyscallOutcome::ThreadAlreadySuspended)
    }

    /// If the thread is stopped inside a `clone`, `fork` or `vfork`, completes that call and makes it return the child's virtual
    /// ID.
    pub fn finish_clone(&mut self, tracee: Tracee) -> Result<()> {
        let Some(id) = self.thread_mut(tracee)?.pending_clone_result.take() else { return Ok(()) };
        tracee.resume_until_syscall_exit()?;
        self.wait_for_stop(tracee)?;
        let mut registers = tracee.registers()?;
        registers.rax = id as u64;
        tracee.set_registers(registers)
    }

    /// Handles `exit`, which ends one thread. A process's main thread is held back until it is the last one, because the kernel
    /// would not report its end while other threads are alive.
    pub fn handle_exit(&mut self, call: &Syscall) -> Result<SyscallOutcome> {
        let must_wait = call.tracee.0 == call.process && self.count_threads(call.process) > 1;
        let thread = self.thread_mut(call.tracee)?;
        thread.is_exiting = true;
        if !must_wait {
            return Ok(SyscallOutcome::PassToKernel);
        }
        thread.state = ThreadState::ZombieGroupLeader;
        let exit_futex = thread.clear_child_tid_address;
        let _ = call.tracee.write(exit_futex, &[0; 4]);
        self.wake_joiners(call.process, exit_futex);
        Ok(SyscallOutcome::ThreadAlreadySuspended)
    }
}
