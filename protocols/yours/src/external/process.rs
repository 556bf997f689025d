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

/// A process in virtual time. Dropping it ends the process.
pub trait Process: Send {
    /// Sets the clocks, delivers the input's line and runs the process until it waits.
    fn step(&mut self, input: &ProcessInput) -> ProcessOutput;
}

/// What a process is given in one step.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ProcessInput {
    /// The node's monotonic clock.
    pub monotonic_ns: u64,
    /// The node's wall clock, since the Unix epoch.
    pub wall_ns: u64,
    /// A line for standard input, or `None` if an alarm is due.
    pub stdin_line: Option<String>,
}

/// What a process did in one step.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ProcessOutput {
    /// The lines on standard output, without their line endings.
    pub stdout_lines: Vec<String>,
    /// The lines on standard error, without their line endings.
    pub log: Vec<String>,
    /// The time until the process needs another step even without input.
    pub alarm_after_ns: Option<u64>,
    /// One line that says why the process has ended, if it has.
    pub failure: Option<String>,
}

impl ProcessOutput {
    /// The output of a process that ends for this reason.
    pub fn failed(reason: String) -> Self {
        Self { failure: Some(reason), ..Self::default() }
    }

    /// Estimates the memory that this output occupies.
    pub(super) fn size_bytes(&self) -> usize {
        200 + self.stdout_lines.iter().chain(&self.log).map(|line| 32 + line.len()).sum::<usize>()
    }
}
