//! The interface to a running program, which the caller implements because this crate does no I/O.

use serde::Serialize;

/// Starts the processes of one program.
pub trait Launcher: Send + Sync {
    /// Starts a process whose outputs depend only on `seed` and its inputs.
    ///
    /// # Errors
    /// A sentence that says why the program cannot start.
    fn launch(&self, seed: u64) -> Result<Box<dyn Process>, String>;
}

/// A running instance of an external program whose clocks the simulator controls. Dropping it ends the process.
pub trait Process: Send {
    /// Sets the process's clocks to the times in `input`, writes the input's line (if any) to its standard input, and runs it
    /// until it blocks. Returns what the process did in the meantime.
    fn step(&mut self, input: &ProcessInput) -> ProcessOutput;
}

/// The input for one step of a process: the current time and, optionally, a line for standard input.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ProcessInput {
    /// The node's monotonic clock, in nanoseconds.
    pub monotonic_ns: u64,
    /// The node's wall clock, in nanoseconds since the Unix epoch.
    pub wall_ns: u64,
    /// The line to write to standard input, or `None` if the process is only being woken from a sleep.
    pub stdin_line: Option<String>,
}

/// What a process produced in one step: its output lines, its next wake-up time and any failure.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ProcessOutput {
    /// The lines on standard output, without their line endings.
    pub stdout_lines: Vec<String>,
    /// The lines on standard error, without their line endings.
    pub stderr: Vec<String>,
    /// The nanoseconds until the process must be woken even if no input arrives, or `None` if it is only waiting for input.
    pub alarm_after_ns: Option<u64>,
    /// One line that says why the process has ended, if it has.
    pub failure: Option<String>,
}

impl ProcessOutput {
    /// Creates an output that only reports that the process failed with `reason`.
    pub fn failed(reason: String) -> Self {
        Self { failure: Some(reason), ..Self::default() }
    }

    /// Estimates the memory that this output occupies.
    pub(super) fn size_bytes(&self) -> usize {
        200 + self.stdout_lines.iter().chain(&self.stderr).map(|line| 32 + line.len()).sum::<usize>()
    }
}
