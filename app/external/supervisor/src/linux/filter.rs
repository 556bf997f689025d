//! The seccomp filter, which decides which system calls stop for the tracer.

use nix::libc::{self, c_long, sock_filter};

const AUDIT_ARCH_X86_64: u32 = 0xc000_003e;
/// The byte offset of the system call number in `seccomp_data`.
const SYSCALL_NR_OFFSET: u32 = 0;
/// The byte offset of the CPU architecture in `seccomp_data`.
const ARCH_OFFSET: u32 = 4;

/// Frequent calls that neither wait for another thread nor reveal the time, randomness or an ID. They run at full speed. The
/// tracer learns of the effects of `execve` and `exit_group` from ptrace events.
#[rustfmt::skip]
const UNTRACED_SYSCALLS: &[c_long] = &[
    libc::SYS_mmap, libc::SYS_munmap, libc::SYS_mprotect, libc::SYS_mremap, libc::SYS_madvise, libc::SYS_brk,
    libc::SYS_membarrier, libc::SYS_rt_sigaction, libc::SYS_rt_sigprocmask, libc::SYS_rt_sigreturn, libc::SYS_sigaltstack,
    libc::SYS_stat, libc::SYS_fstat, libc::SYS_lstat, libc::SYS_newfstatat, libc::SYS_statx, libc::SYS_statfs,
    libc::SYS_fstatfs, libc::SYS_access, libc::SYS_faccessat, libc::SYS_faccessat2, libc::SYS_readlink, libc::SYS_readlinkat,
    libc::SYS_getdents64, libc::SYS_getcwd, libc::SYS_chdir, libc::SYS_lseek, libc::SYS_pread64, libc::SYS_pwrite64,
    libc::SYS_fsync, libc::SYS_fdatasync, libc::SYS_ioctl, libc::SYS_dup, libc::SYS_pipe, libc::SYS_pipe2,
    libc::SYS_eventfd2, libc::SYS_epoll_create1, libc::SYS_socketpair, libc::SYS_getuid, libc::SYS_geteuid,
    libc::SYS_getgid, libc::SYS_getegid, libc::SYS_uname, libc::SYS_umask, libc::SYS_prctl, libc::SYS_arch_prctl,
    libc::SYS_set_robust_list, libc::SYS_getrlimit, libc::SYS_execve, libc::SYS_execveat, libc::SYS_exit_group,
];

/// Calls that fail as they do on an older kernel. Runtimes then fall back to calls that the tracer handles.
#[rustfmt::skip]
const ENOSYS_SYSCALLS: &[c_long] = &[
    libc::SYS_clone3, libc::SYS_rseq, libc::SYS_pidfd_open, libc::SYS_pidfd_send_signal, libc::SYS_openat2,
    libc::SYS_timer_create, libc::SYS_futex_waitv, libc::SYS_copy_file_range, libc::SYS_perf_event_open,
];

/// Builds the seccomp filter's BPF program. It allows `UNTRACED_SYSCALLS`, fails `ENOSYS_SYSCALLS`, and stops the thread for the
/// tracer at every other system call.
pub(super) fn build_bpf_program() -> Vec<sock_filter> {
    let instruction = |code: u32, k, jt, jf| sock_filter { code: code as u16, jt, jf, k };
    let load = |offset| instruction(libc::BPF_LD | libc::BPF_W | libc::BPF_ABS, offset, 0, 0);
    let skip_if_equal =
        |value, count| instruction(libc::BPF_JMP | libc::BPF_JEQ | libc::BPF_K, value, count, 0);
    let finish = |action| instruction(libc::BPF_RET | libc::BPF_K, action, 0, 0);
    let no_such_call = libc::SECCOMP_RET_ERRNO | libc::ENOSYS as u32;

    let mut program = vec![
        load(ARCH_OFFSET),
        skip_if_equal(AUDIT_ARCH_X86_64, 1),
        finish(no_such_call),
        load(SYSCALL_NR_OFFSET),
    ];
    for (numbers, action) in [(UNTRACED_SYSCALLS, libc::SECCOMP_RET_ALLOW), (ENOSYS_SYSCALLS, no_such_call)] {
        for (index, &number) in numbers.iter().enumerate() {
            program.push(skip_if_equal(number as u32, (numbers.len() - index) as u8));
        }
        program.extend([instruction(libc::BPF_JMP | libc::BPF_JA, 1, 0, 0), finish(action)]);
    }
    program.push(finish(libc::SECCOMP_RET_TRACE));
    program
}
