//! Presents the same idle, offline machine to every run, whatever the real one is doing.

use std::mem::offset_of;

use nix::errno::Errno;
use nix::libc;

use super::processes::write_zeroed_rusage;
use super::{Syscall, SyscallOutcome};
use crate::Error;
use crate::linux::clock::{ClockKind, NANOS_PER_MICROSECOND, NANOS_PER_MILLISECOND, NANOS_PER_SECOND};
use crate::linux::tracee::Result;
use crate::linux::tracer::Tracer;

/// The number of CPUs that the program sees. Runtimes size their thread pools by it, and it is more than one so that a task that
/// blocks its worker does not stop all other tasks.
const REPORTED_CPU_COUNT: u32 = 4;
const REPORTED_MEMORY_BYTES: u64 = 4 << 30;
/// The size of the kernel's `sysinfo` structure. Some C libraries declare a larger one.
const SYSINFO_BYTES: usize = 112;
/// What the `getpriority` system call returns for a nice value of 0.
pub(super) const GETPRIORITY_RESULT_FOR_NICE_ZERO: i64 = 20;
/// The length of a clock tick, the unit in which the `times` system call reports times.
const TIMES_SYSCALL_TICK_NS: u64 = 10 * NANOS_PER_MILLISECOND;

/// Path prefixes that the program cannot open, because the files reveal details of the host, such as its CPU count, memory or
/// load. When these files are missing, language runtimes fall back to system calls.
const HIDDEN_PATH_PREFIXES: &[&[u8]] = &[
    b"/proc/cpuinfo",
    b"/proc/loadavg",
    b"/proc/meminfo",
    b"/proc/self/cgroup",
    b"/proc/stat",
    b"/proc/sys/kernel/random/uuid",
    b"/proc/uptime",
    b"/sys/devices/system/cpu",
    b"/sys/fs/cgroup",
];

pub(super) fn is_hidden_path(path: &[u8]) -> bool {
    HIDDEN_PATH_PREFIXES.iter().any(|prefix| path.starts_with(prefix))
}

pub(super) fn sched_getaffinity(call: &Syscall) -> Result<SyscallOutcome> {
    let mask = ((1_u64 << REPORTED_CPU_COUNT) - 1).to_le_bytes();
    if (call.args[1] as usize) < mask.len() {
        return Err(Errno::EINVAL.into());
    }
    call.tracee.write(call.args[2], &mask)?;
    Ok(SyscallOutcome::Return(mask.len() as i64))
}

pub(super) fn getcpu(call: &Syscall) -> Result<SyscallOutcome> {
    for &address in call.args[..2].iter().filter(|&&address| address != 0) {
        call.tracee.write(address, &[0; 4])?;
    }
    Ok(SyscallOutcome::Return(0))
}

/// Handles `socket`. Creating a Unix or IP socket succeeds, because libraries do so just to see which kinds exist; the error
/// comes when the program tries to use it. Other families fail with `EAFNOSUPPORT`, since netlink would reveal the host's network
/// interfaces.
pub(super) fn socket(call: &Syscall) -> Result<SyscallOutcome> {
    match call.args[0] as i32 {
        libc::AF_UNIX | libc::AF_INET | libc::AF_INET6 => Ok(SyscallOutcome::PassToKernel),
        _ => Err(Errno::EAFNOSUPPORT.into()),
    }
}

/// Handles `connect`. Unix sockets fail with `ENOENT`, because the C library probes for optional local services, such as a cache
/// of user names. Connecting any other socket is a fatal error.
pub(super) fn connect(call: &Syscall) -> Result<SyscallOutcome> {
    match i32::from(u16::from_le_bytes(call.tracee.read_array(call.args[1])?)) {
        libc::AF_UNIX => Err(Errno::ENOENT.into()),
        _ => Err(Error::UnsupportedSyscall { syscall: "connect", feature: "a network socket" }.into()),
    }
}

impl Tracer {
    pub(super) fn handle_sysinfo(&mut self, call: &Syscall) -> Result<SyscallOutcome> {
        let mut info = [0; SYSINFO_BYTES];
        for (offset, value) in [
            (
                offset_of!(libc::sysinfo, uptime),
                self.clock.advance_and_read_ns(ClockKind::Monotonic) / NANOS_PER_SECOND,
            ),
            (offset_of!(libc::sysinfo, totalram), REPORTED_MEMORY_BYTES),
            (offset_of!(libc::sysinfo, freeram), REPORTED_MEMORY_BYTES),
            (offset_of!(libc::sysinfo, mem_unit), 1),
        ] {
            info[offset..offset + 8].copy_from_slice(&value.to_le_bytes());
        }
        call.tracee.write(call.args[0], &info)?;
        Ok(SyscallOutcome::Return(0))
    }

    pub(super) fn handle_getrusage(&mut self, call: &Syscall) -> Result<SyscallOutcome> {
        write_zeroed_rusage(call, call.args[1])?;
        self.handle_clock_read(call, ClockKind::CpuTime, call.args[1], NANOS_PER_MICROSECOND)
    }

    pub(super) fn handle_times_syscall(&mut self, call: &Syscall) -> Result<SyscallOutcome> {
        if call.args[0] != 0 {
            let user_ticks = self.clock.advance_and_read_ns(ClockKind::CpuTime) / TIMES_SYSCALL_TICK_NS;
            call.tracee.write(call.args[0], [user_ticks, 0, 0, 0].map(u64::to_le_bytes).as_flattened())?;
        }
        Ok(SyscallOutcome::ReturnAndCountAsPolling(
            (self.clock.advance_and_read_ns(ClockKind::Monotonic) / TIMES_SYSCALL_TICK_NS) as i64,
        ))
    }
}
