//! What to run, and the limits that it runs under.

use std::ffi::OsString;
use std::path::PathBuf;
use std::time::Duration;

/// A program to run in virtual time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LaunchConfig {
    /// A path, or a name without a slash to look up in `PATH`.
    pub program: PathBuf,
    pub args: Vec<OsString>,
    /// Extra environment variables for the program. They override both inherited variables and the defaults that the supervisor
    /// sets, such as `GOMAXPROCS`.
    pub env: Vec<(OsString, OsString)>,
    /// Whether the program inherits this process's environment variables. A run is reproducible only if the variables are the
    /// same.
    pub inherits_env: bool,
    /// Determines the program's random bytes, process IDs and thread order. Give each node and each restart its own seed.
    pub seed: u64,
    pub limits: ProcessLimits,
}

impl LaunchConfig {
    /// A launch with no arguments, no extra environment and the default limits.
    pub fn new(program: impl Into<PathBuf>, seed: u64) -> Self {
        Self {
            program: program.into(),
            args: Vec::new(),
            env: Vec::new(),
            inherits_env: true,
            seed,
            limits: ProcessLimits::default(),
        }
    }
}

/// Bounds on a program's work. Exceeding one kills the program, and the step returns an [`Error`](crate::Error).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ProcessLimits {
    /// The maximum CPU time that a thread may use between two intercepted system calls.
    pub max_spin_time: Duration,
    /// The maximum number of intercepted system calls in one [`Process::step`](crate::Process::step).
    pub max_syscalls_per_step: u64,
    /// The maximum number of bytes that the program may write in one [`Process::step`](crate::Process::step), to standard output
    /// and standard error combined.
    pub max_output_bytes_per_step: usize,
    /// The maximum number of lines that the program may write in one [`Process::step`](crate::Process::step), to standard output
    /// and standard error combined.
    pub max_output_lines_per_step: usize,
    /// The maximum number of live threads, summed over all of the program's processes.
    pub max_threads: usize,
    /// The maximum resident memory of each process, meant to stop a runaway loop. It is sampled only while a
    /// [`Process::step`](crate::Process::step) is in progress, every 100 ms of real time, so shorter steps are not checked.
    pub max_memory_bytes: u64,
}

impl Default for ProcessLimits {
    fn default() -> Self {
        Self {
            max_spin_time: Duration::from_secs(3),
            max_syscalls_per_step: 500_000,
            max_output_bytes_per_step: 16 << 20,
            max_output_lines_per_step: 50_000,
            max_threads: 2_000,
            max_memory_bytes: 2 << 30,
        }
    }
}
