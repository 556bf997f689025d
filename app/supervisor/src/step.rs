//! The input and the result of one step of a program.

use std::fmt;

/// The node's clocks at the start of a step.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct ClockReadings {
    /// Nanoseconds since any fixed moment, such as the start of the run. A value lower than an earlier one is ignored.
    pub monotonic_ns: u64,
    /// Nanoseconds since the Unix epoch. This clock may jump in either direction.
    pub wall_ns: u64,
}

/// What a program did in one step.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StepOutput {
    /// The complete lines written to standard output, without their line endings.
    pub stdout_lines: Vec<String>,
    /// The text written to standard error.
    pub stderr: String,
    /// When the program next needs a step even without input, on the scale of [`ClockReadings::monotonic_ns`]. It is always later
    /// than this step, and it replaces the alarm of the previous step.
    pub next_alarm_ns: Option<u64>,
    /// Set once the program has ended.
    pub exit: Option<ProcessExit>,
}

/// How a program ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProcessExit {
    /// It exited with this status.
    Code(i32),
    /// It was killed by the signal with this number.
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
