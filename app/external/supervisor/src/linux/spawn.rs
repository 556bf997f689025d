//! Creates the program's first process, traced and filtered, and brings it to the end of its `execve`.
//!
//! The child shares the supervisor's memory until then, as with `posix_spawn`, because `fork` would copy the page tables of a
//! large process for each node. `std::process::Command` is of no use here: it blocks the thread that has to attach.

#![allow(unsafe_code)]

use std::ffi::{CString, OsStr, OsString, c_char, c_int, c_long, c_void};
use std::os::fd::RawFd;
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use nix::errno::Errno;
use nix::libc;
use nix::sys::ptrace::{self, Options};
use nix::sys::signal::{SigSet, Signal, kill};
use nix::unistd::{AccessFlags, Pid, access, getpid};

use super::streams::StdioStreams;
use super::tracee::{Tracee, TraceeEvent, next_event};
use super::{filter, runtimes};
use crate::{Error, LaunchConfig};

const CHILD_STACK_BYTES: usize = 64 * 1024;

/// Everything that the child process needs to set itself up and call `execve`. It is prepared in advance because the child must
/// not allocate.
struct ChildSetup<'a> {
    path: &'a CString,
    args: Vec<*const c_char>,
    env: Vec<*const c_char>,
    seccomp_filter: libc::sock_fprog,
    stdio: [RawFd; 3],
    supervisor_pid: Pid,
    /// The stage at which the child failed to start the program, and the error. The parent reads it only after the child has
    /// ended.
    failure: OnceLock<(SpawnStage, Errno)>,
}

#[derive(Clone, Copy)]
enum SpawnStage {
    Setup,
    /// Enabling a kernel facility, such as seccomp. The string is its name in error messages.
    EnableKernelFacility(&'static str),
    Exec,
}

/// Starts the program, and returns its first thread, stopped at the exec event.
pub(super) fn spawn(launch: &LaunchConfig, streams: &mut StdioStreams) -> Result<Tracee, Error> {
    let cannot_start =
        |reason: &str| Error::CannotStart { program: launch.program.clone(), reason: reason.to_owned() };
    let c_string = |text: &OsStr| {
        CString::new(text.as_bytes())
            .map_err(|_| cannot_start("its command or environment contains a NUL byte"))
    };
    let environment = runtimes::build_environment(launch.inherits_env, &launch.env);
    let path = find_program(&launch.program, environment.get(OsStr::new("PATH"))).ok_or_else(|| {
        cannot_start("it is not in PATH. For a file in this folder, put ./ before its name")
    })?;
    let args = [launch.program.as_os_str()].into_iter().chain(launch.args.iter().map(OsString::as_os_str));
    let args = args.map(c_string).collect::<Result<Vec<_>, _>>()?;
    let env =
        environment.iter().map(|(name, value)| c_string(&[name.as_os_str(), value].join(OsStr::new("="))));
    let env = env.collect::<Result<Vec<_>, _>>()?;
    let mut filter = filter::build_bpf_program();
    let plan = ChildSetup {
        path: &c_string(path.as_os_str())?,
        args: null_terminated_pointer_array(&args),
        env: null_terminated_pointer_array(&env),
        seccomp_filter: libc::sock_fprog { len: filter.len() as u16, filter: filter.as_mut_ptr() },
        stdio: streams.child_descriptors(),
        supervisor_pid: getpid(),
        failure: OnceLock::new(),
    };

    // The child inherits this mask, so none of the supervisor's signal handlers can run in it.
    SigSet::all().thread_block().map_err(|errno| cannot_start(errno.desc()))?;
    let mut stack = Vec::<u128>::with_capacity(CHILD_STACK_BYTES / size_of::<u128>());
    let stack_top = stack.spare_capacity_mut().as_mut_ptr_range().end;
    // SAFETY: the child has its own aligned stack, and touches no other memory than `plan`. Both outlive its use of them,
    // because `attach` returns only after the child has either replaced its memory or been reaped.
    let child = unsafe {
        libc::clone(
            run_child,
            stack_top.cast(),
            libc::CLONE_VM | libc::SIGCHLD,
            (&raw const plan).cast_mut().cast(),
        )
    };
    let child = Tracee(Pid::from_raw(Errno::result(child).map_err(|errno| cannot_start(errno.desc()))?));
    let attached = attach(child, streams);
    let forbidden = |facility, errno: Errno| Error::RequiredSystemFacilityDenied {
        facility,
        reason: errno.desc().to_owned(),
    };
    match (attached, plan.failure.get()) {
        (Ok(()), _) => Ok(child),
        (_, Some(&(SpawnStage::EnableKernelFacility(facility), errno))) => Err(forbidden(facility, errno)),
        (_, Some(&(SpawnStage::Exec, errno))) => Err(cannot_start(explain_exec_error(&path, errno))),
        (_, Some(&(SpawnStage::Setup, errno))) => Err(cannot_start(errno.desc())),
        (Err(Errno::ECHILD), None) => Err(cannot_start("it was killed while it was loading")),
        (Err(errno), None) => Err(forbidden("ptrace", errno)),
    }
}

fn null_terminated_pointer_array(strings: &[CString]) -> Vec<*const c_char> {
    strings.iter().map(|string| string.as_ptr()).chain([std::ptr::null()]).collect()
}

fn find_program(program: &Path, search_path: Option<&OsString>) -> Option<PathBuf> {
    if program.as_os_str().as_bytes().contains(&b'/') {
        return Some(program.to_owned());
    }
    let mut candidates = std::env::split_paths(search_path?).map(|folder| folder.join(program));
    candidates.find(|path| path.is_file() && access(path, AccessFlags::X_OK).is_ok())
}

fn explain_exec_error(path: &Path, errno: Errno) -> &'static str {
    match errno {
        Errno::ENOENT if path.exists() => {
            "its interpreter does not exist. Check its #! line, and its line endings"
        }
        Errno::ENOENT => "there is no such file. Check the path, and build the program first",
        Errno::EACCES if path.is_dir() => "it is a folder. Give the path of the built program",
        Errno::EACCES => "it is not executable. Run `chmod +x` on it",
        Errno::ENOEXEC => "it is neither a Linux x86-64 program nor a script that starts with a #! line",
        _ => errno.desc(),
    }
}

/// Attaches to the child and runs it to its exec event. On failure, the child has been reaped.
fn attach(child: Tracee, streams: &mut StdioStreams) -> nix::Result<()> {
    let options = Options::PTRACE_O_EXITKILL
        | Options::PTRACE_O_TRACESECCOMP
        | Options::PTRACE_O_TRACESYSGOOD
        | Options::PTRACE_O_TRACECLONE
        | Options::PTRACE_O_TRACEFORK
        | Options::PTRACE_O_TRACEVFORK
        | Options::PTRACE_O_TRACEEXEC;
    let attached = ptrace::seize(child.0, options).and_then(|()| streams.release_child_to_exec());
    if attached.is_err() {
        let _ = kill(child.0, Signal::SIGKILL);
    }
    loop {
        match next_event() {
            Ok((_, TraceeEvent::Exec)) => return Ok(()),
            Ok((_, TraceeEvent::Ended(_))) | Err(_) => return attached.and(Err(Errno::ECHILD)),
            Ok(_) => drop(child.resume(0)),
        }
    }
}

extern "C" fn run_child(plan: *mut c_void) -> c_int {
    // SAFETY: `spawn` passes a `ChildSetup` that stays alive, and that it does not modify, while this function runs.
    let plan = unsafe { &*plan.cast::<ChildSetup>() };
    if let Err(failure) = prepare_and_exec(plan) {
        let _ = plan.failure.set(failure);
    }
    127
}

/// Sets up the new child process and executes the program in it. Returns only on failure, with the stage that failed and its
/// error. The child shares thread-local storage with the tracer thread, so this function must not call the C library.
fn prepare_and_exec(plan: &ChildSetup) -> Result<(), (SpawnStage, Errno)> {
    let call = |stage, number, args: [usize; 4]| {
        // SAFETY: each pointer in the calls below refers to a live value of the type that the call expects, and only `read`
        // writes through one, to a local byte.
        let result = unsafe { raw_syscall(number, args) };
        if result < 0 { Err((stage, Errno::from_raw(-result as i32))) } else { Ok(result) }
    };
    let prctl = |stage, option: c_int, first: usize, second| {
        call(stage, libc::SYS_prctl, [option as usize, first, second, 0])
    };
    // Zeros serve as the default signal action, the empty signal set and a resource limit of nothing.
    let zeros = [0_u64; 4];
    let zeros = zeros.as_ptr() as usize;

    // Until the tracer has attached, this is what kills the child if the supervisor dies.
    prctl(SpawnStage::Setup, libc::PR_SET_PDEATHSIG, libc::SIGKILL as usize, 0)?;
    if call(SpawnStage::Setup, libc::SYS_getppid, [0; 4])? != c_long::from(plan.supervisor_pid.as_raw()) {
        return Err((SpawnStage::Setup, Errno::ESRCH));
    }
    // In a session of its own, the program neither gets the terminal's signals nor sends its own to the supervisor's group.
    call(SpawnStage::Setup, libc::SYS_setsid, [0; 4])?;
    for (target, &source) in plan.stdio.iter().enumerate() {
        call(SpawnStage::Setup, libc::SYS_dup2, [source as usize, target, 0, 0])?;
    }
    // Kernels before 5.9 lack this call. There, only descriptors marked close-on-exec are closed.
    let _ = call(SpawnStage::Setup, libc::SYS_close_range, [3, u32::MAX as usize, 0, 0]);
    let mut release = 0_u8;
    call(SpawnStage::Setup, libc::SYS_read, [0, &raw mut release as usize, 1, 0])?;

    for signal in 1..=64 {
        // This fails for SIGKILL and SIGSTOP, whose actions cannot be changed.
        let _ = call(SpawnStage::Setup, libc::SYS_rt_sigaction, [signal, zeros, 0, 8]);
    }
    call(SpawnStage::Setup, libc::SYS_rt_sigprocmask, [libc::SIG_SETMASK as usize, zeros, 0, 8])?;
    call(SpawnStage::Setup, libc::SYS_setrlimit, [libc::RLIMIT_CORE as usize, zeros, 0, 0])?;
    let fixed_addresses = libc::ADDR_NO_RANDOMIZE as usize;
    call(
        SpawnStage::EnableKernelFacility("fixed memory addresses"),
        libc::SYS_personality,
        [fixed_addresses, 0, 0, 0],
    )?;
    prctl(
        SpawnStage::EnableKernelFacility("control of the time stamp counter"),
        libc::PR_SET_TSC,
        libc::PR_TSC_SIGSEGV as usize,
        0,
    )?;
    let seccomp = SpawnStage::EnableKernelFacility("seccomp");
    prctl(seccomp, libc::PR_SET_NO_NEW_PRIVS, 1, 0)?;
    prctl(
        seccomp,
        libc::PR_SET_SECCOMP,
        libc::SECCOMP_MODE_FILTER as usize,
        &raw const plan.seccomp_filter as usize,
    )?;
    let command = [plan.path.as_ptr() as usize, plan.args.as_ptr() as usize, plan.env.as_ptr() as usize, 0];
    call(SpawnStage::Exec, libc::SYS_execve, command).map(drop)
}

/// Makes a system call without touching `errno`, and returns its result or a negated error number.
///
/// # Safety
/// The arguments must be valid for the call.
unsafe fn raw_syscall(number: c_long, args: [usize; 4]) -> c_long {
    let result;
    // SAFETY: this is the x86-64 system call convention, in which the kernel overwrites only rax, rcx and r11.
    unsafe {
        std::arch::asm!(
            "syscall",
            inlateout("rax") number => result,
            in("rdi") args[0], in("rsi") args[1], in("rdx") args[2], in("r10") args[3], in("r8") 0_usize,
            lateout("rcx") _, lateout("r11") _,
            options(nostack),
        );
    }
    result
}
