//! Safe wrappers for controlling one traced thread: its registers, its memory, and waiting for it to stop.

use std::io::{IoSlice, IoSliceMut};

use nix::errno::Errno;
use nix::libc;
use nix::sys::ptrace;
use nix::sys::uio::{RemoteIoVec, process_vm_readv, process_vm_writev};
use nix::unistd::Pid;

use super::clock::NANOS_PER_SECOND;
use crate::{Error, ProcessExit};

pub(super) type Registers = libc::user_regs_struct;
pub(super) type Result<T> = std::result::Result<T, TraceeError>;

pub(super) const PAGE_SIZE: u64 = 4096;

/// Why the tracer could not finish what it was doing for a thread.
#[derive(Debug)]
pub(super) enum TraceeError {
    /// The thread's system call is invalid, and returns this error.
    Errno(Errno),
    /// The thread has exited or been killed.
    ThreadEnded,
    /// The program cannot continue.
    Fatal(Error),
}

impl From<Errno> for TraceeError {
    fn from(errno: Errno) -> Self {
        Self::Errno(errno)
    }
}

impl From<Error> for TraceeError {
    fn from(error: Error) -> Self {
        Self::Fatal(error)
    }
}

impl From<TraceeError> for Error {
    fn from(failure: TraceeError) -> Self {
        match failure {
            TraceeError::Errno(errno) => Self::TracingFailed { reason: errno.to_string() },
            TraceeError::ThreadEnded => Self::TracingFailed { reason: "it was killed".to_owned() },
            TraceeError::Fatal(error) => error,
        }
    }
}

/// Why a traced thread is no longer running.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum TraceeEvent {
    /// The thread is about to make a system call that the seccomp filter intercepts.
    SyscallEntry,
    SyscallExit,
    /// The thread has created another thread or a process.
    SpawnedThreadOrProcess {
        is_vfork: bool,
    },
    Exec,
    /// The thread has just been created, or the tracer has interrupted it.
    Interrupted,
    /// The thread is about to receive this signal.
    Signal(i32),
    Ended(ProcessExit),
}

/// Waits for the next event of any thread that the calling thread traces. Fails with `ECHILD` if there is none.
#[allow(unsafe_code)]
pub(super) fn next_event() -> nix::Result<(Pid, TraceeEvent)> {
    let mut status = 0;
    let tid = loop {
        // SAFETY: `status` is valid for writes. nix's wrapper is not used because it rejects real-time signals.
        match Errno::result(unsafe { libc::waitpid(-1, &mut status, libc::__WALL | libc::__WNOTHREAD) }) {
            Err(Errno::EINTR) => {}
            result => break Pid::from_raw(result?),
        }
    };
    let event = match status >> 16 {
        _ if libc::WIFEXITED(status) => TraceeEvent::Ended(ProcessExit::Code(libc::WEXITSTATUS(status))),
        _ if libc::WIFSIGNALED(status) => TraceeEvent::Ended(ProcessExit::Signal(libc::WTERMSIG(status))),
        libc::PTRACE_EVENT_SECCOMP => TraceeEvent::SyscallEntry,
        libc::PTRACE_EVENT_CLONE | libc::PTRACE_EVENT_FORK => {
            TraceeEvent::SpawnedThreadOrProcess { is_vfork: false }
        }
        libc::PTRACE_EVENT_VFORK => TraceeEvent::SpawnedThreadOrProcess { is_vfork: true },
        libc::PTRACE_EVENT_EXEC => TraceeEvent::Exec,
        0 if libc::WSTOPSIG(status) == libc::SIGTRAP | 0x80 => TraceeEvent::SyscallExit,
        0 => TraceeEvent::Signal(libc::WSTOPSIG(status)),
        _ => TraceeEvent::Interrupted,
    };
    Ok((tid, event))
}

/// A traced thread, identified by its real (kernel) thread ID. Every method requires the thread to be stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Tracee(pub Pid);

impl Tracee {
    /// Lets the thread run, and delivers `signal` to it unless that is 0.
    #[allow(unsafe_code)]
    pub fn resume(self, signal: i32) -> Result<()> {
        // SAFETY: PTRACE_CONT dereferences neither argument. nix's wrapper cannot deliver real-time signals.
        let result = unsafe { libc::ptrace(libc::PTRACE_CONT, self.0.as_raw(), 0_usize, signal as usize) };
        map_ptrace_error(Errno::result(result)).map(drop)
    }

    pub fn resume_until_syscall_exit(self) -> Result<()> {
        map_ptrace_error(ptrace::syscall(self.0, None))
    }

    /// Resumes the thread with a ptrace interrupt already pending, so that its system call cannot block. Where the call would
    /// have to wait, the kernel interrupts it instead.
    pub fn resume_with_pending_interrupt(self) -> Result<()> {
        map_ptrace_error(ptrace::interrupt(self.0))?;
        self.resume(0)
    }

    pub fn registers(self) -> Result<Registers> {
        map_ptrace_error(ptrace::getregs(self.0))
    }

    pub fn set_registers(self, registers: Registers) -> Result<()> {
        map_ptrace_error(ptrace::setregs(self.0, registers))
    }

    /// The real ID of the thread or process that a [`TraceeEvent::SpawnedThreadOrProcess`] reports.
    pub fn cloned_child_pid(self) -> Result<Pid> {
        map_ptrace_error(ptrace::getevent(self.0)).map(|tid| Pid::from_raw(tid as i32))
    }

    /// Rewrites the details (`siginfo_t`) of the signal that the thread is about to receive.
    #[allow(unsafe_code)]
    pub fn edit_signal_info(self, edit: impl FnOnce(&mut SignalInfo)) -> Result<()> {
        let info = map_ptrace_error(ptrace::getsiginfo(self.0))?;
        // SAFETY: `siginfo_t` is 128 bytes of plain data, all of which the kernel has written.
        let mut fields = unsafe { std::mem::transmute::<libc::siginfo_t, SignalInfo>(info) };
        edit(&mut fields);
        // SAFETY: every bit pattern is a valid `siginfo_t`.
        let info = unsafe { std::mem::transmute::<SignalInfo, libc::siginfo_t>(fields) };
        map_ptrace_error(ptrace::setsiginfo(self.0, &info))
    }

    /// Fills `buffer` from the thread's memory at `address`. An invalid address fails with `EFAULT`, which the program's system
    /// call then returns.
    pub fn read(self, address: u64, buffer: &mut [u8]) -> Result<()> {
        let len = buffer.len();
        let remote = RemoteIoVec { base: address as usize, len };
        require_all_bytes_transferred(
            process_vm_readv(self.0, &mut [IoSliceMut::new(buffer)], &[remote]),
            len,
        )
    }

    pub fn write(self, address: u64, bytes: &[u8]) -> Result<()> {
        let remote = RemoteIoVec { base: address as usize, len: bytes.len() };
        require_all_bytes_transferred(
            process_vm_writev(self.0, &[IoSlice::new(bytes)], &[remote]),
            bytes.len(),
        )
    }

    pub fn write_words(self, address: u64, words: &[u64]) -> Result<()> {
        let mut bytes = Vec::with_capacity(8 * words.len());
        for word in words {
            bytes.extend_from_slice(&word.to_le_bytes());
        }
        self.write(address, &bytes)
    }

    /// Writes `code` to read-only memory in whole 8-byte words, as a debugger does. The process gets a private copy of the page.
    pub fn write_code(self, address: u64, code: &[u8]) -> Result<()> {
        for (address, &word) in (address..).step_by(8).zip(code.as_chunks().0) {
            map_ptrace_error(ptrace::write(
                self.0,
                address as ptrace::AddressType,
                i64::from_le_bytes(word),
            ))?;
        }
        Ok(())
    }

    pub fn read_array<const N: usize>(self, address: u64) -> Result<[u8; N]> {
        let mut bytes = [0; N];
        self.read(address, &mut bytes)?;
        Ok(bytes)
    }

    pub fn read_word(self, address: u64) -> Result<u64> {
        self.read_array(address).map(u64::from_le_bytes)
    }

    pub fn read_word_pair(self, address: u64) -> Result<(u64, u64)> {
        let both = u128::from_le_bytes(self.read_array(address)?);
        Ok((both as u64, (both >> 64) as u64))
    }

    /// Reads at most `max_len` bytes of a C string, without its terminator.
    pub fn read_string(self, address: u64, max_len: usize) -> Result<Vec<u8>> {
        let mut text = vec![0; max_len];
        let in_first_page = max_len.min((PAGE_SIZE - address % PAGE_SIZE) as usize);
        self.read(address, &mut text[..in_first_page])?;
        if in_first_page < max_len && !text[..in_first_page].contains(&0) {
            self.read(address.wrapping_add(in_first_page as u64), &mut text[in_first_page..])?;
        }
        text.truncate(text.iter().position(|&byte| byte == 0).unwrap_or(max_len));
        Ok(text)
    }

    /// Reads a `timespec` (if `subsecond_unit_ns` is 1) or a `timeval` (if it is 1,000) as nanoseconds, saturating at `u64::MAX`.
    pub fn read_timespec_or_timeval_ns(self, address: u64, subsecond_unit_ns: u64) -> Result<u64> {
        let (seconds, fraction) = self.read_word_pair(address)?;
        if (seconds as i64) < 0 || (fraction as i64) < 0 {
            return Err(Errno::EINVAL.into());
        }
        Ok(seconds
            .saturating_mul(NANOS_PER_SECOND)
            .saturating_add(fraction.saturating_mul(subsecond_unit_ns)))
    }

    /// Writes `nanoseconds` to `address` as a `timespec` (if `subsecond_unit_ns` is 1) or a `timeval` (if it is 1,000). Does nothing if the
    /// address is null.
    pub fn write_timespec_or_timeval(
        self,
        address: u64,
        subsecond_unit_ns: u64,
        nanoseconds: u64,
    ) -> Result<()> {
        if address == 0 {
            return Ok(());
        }
        let both = u128::from(nanoseconds / NANOS_PER_SECOND)
            | u128::from(nanoseconds % NANOS_PER_SECOND / subsecond_unit_ns) << 64;
        self.write(address, &both.to_le_bytes())
    }

    /// Reads signal bit sets, such as `SigBlk:`, from the thread's status in `/proc`.
    pub fn read_signal_masks_from_proc<const N: usize>(self, status_fields: [&str; N]) -> [u64; N] {
        let status = std::fs::read(format!("/proc/{}/status", self.0)).unwrap_or_default();
        let status = String::from_utf8_lossy(&status);
        status_fields.map(|name| {
            let value = status.lines().find_map(|line| line.strip_prefix(name));
            value.and_then(|value| u64::from_str_radix(value.trim(), 16).ok()).unwrap_or(0)
        })
    }

    /// The executable that the thread is running.
    pub fn executable(self) -> std::path::PathBuf {
        std::fs::read_link(format!("/proc/{}/exe", self.0)).unwrap_or_default()
    }
}

/// The bytes of a `siginfo_t`.
pub(super) type SignalInfo = [u8; 128];

fn map_ptrace_error<T>(result: nix::Result<T>) -> Result<T> {
    result.map_err(|errno| match errno {
        Errno::ESRCH => TraceeError::ThreadEnded,
        _ => Error::TracingFailed { reason: format!("ptrace failed with {errno}") }.into(),
    })
}

fn require_all_bytes_transferred(result: nix::Result<usize>, expected: usize) -> Result<()> {
    match result {
        Ok(count) if count == expected => Ok(()),
        Ok(_) | Err(Errno::EFAULT | Errno::EINVAL) => Err(Errno::EFAULT.into()),
        Err(Errno::ESRCH) => Err(TraceeError::ThreadEnded),
        Err(errno) => Err(Error::RequiredSystemFacilityDenied {
            facility: "access to a child's memory",
            reason: errno.desc().to_owned(),
        }
        .into()),
    }
}
