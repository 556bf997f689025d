//! The input and the result of one step of a program.

use std::fmt;

/// The simulated node's clock readings at the start of a [`Process::step`](crate::Process::step).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct ClockReadings {
    /// The monotonic clock, in nanoseconds since a fixed origin that the caller chooses, such as the start of the run. If the
    /// value is lower than an earlier one, the program's monotonic clock does not go back.
    pub monotonic_ns: u64,
    /// Nanoseconds since the Unix epoch. This clock may jump in either direction.
    pub wall_ns: u64,
}

/// The output, next wake-up time and exit status of a program after one [`Process::step`](crate::Process::step).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StepOutput {
    /// The complete lines written to standard output, without their line endings.
    pub stdout_lines: Vec<String>,
    /// The text written to standard error.
    pub stderr: String,
    /// The time at which the program needs its next step even if it gets no input, on the same clock as
    /// [`ClockReadings::monotonic_ns`]. It is always later than this step, and it replaces the value from the previous step.
    pub next_wakeup_ns: Option<u64>,
    /// How the program ended, or `None` while it is still running.
    pub exit: Option<ProcessExit>,
}

/// How a program ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProcessExit {
    /// The program exited with this status code.
    Code(i32),
    /// The program was killed by the signal with this number.
    Signal(i32),
}

/// Completes a sentence whose subject is the program: "exited with status 2".
impl fmt::Display for ProcessExit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Code(code) => write!(f, "exited with status {code}"),
            Self::Signal(signal) => write!(f, "was killed by signal {signal}"),
        }
    }
}
