//! Runs an unmodified program in virtual time, so that its output is a function of a seed and its inputs.
//!
//! This crate is internal to Potholes, and a lab does not need it. Use it through `potholes run --bin PROGRAM`, which
//! `web/manual/programs.md` describes.
//!
//! [`Process::spawn`] starts the program, and each [`Process::step`] sets its clocks, gives it at most one line of input and
//! runs it until every thread is blocked. The supervisor needs Linux on x86-64; on other systems the crate compiles and
//! [`check_platform_support`] returns an error. It is not a sandbox. README.md describes the mechanism and its limits.

mod error;
mod launch;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod linux;
pub mod output;
pub mod random;
mod step;
#[cfg(any(test, not(all(target_os = "linux", target_arch = "x86_64"))))]
mod unsupported;

#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
use linux as platform;
#[cfg(not(all(target_os = "linux", target_arch = "x86_64")))]
use unsupported as platform;

pub use error::Error;
pub use launch::{LaunchConfig, ProcessLimits};
pub use step::{ClockReadings, ProcessExit, StepOutput};

/// Checks that this system can run programs in virtual time: Linux on x86-64, with ptrace and seccomp allowed.
pub fn check_platform_support() -> Result<(), Error> {
    platform::check_platform_support()
}

/// A supervised program, with all of its threads and child processes. Dropping it kills them all.
#[derive(Debug)]
pub struct Process(platform::Process);

impl Process {
    /// Loads the program and stops it before its first instruction. It starts to run in the first [`Process::step`].
    pub fn spawn(launch: &LaunchConfig) -> Result<Self, Error> {
        platform::Process::spawn(launch).map(Self)
    }

    /// Sets the clocks, writes `input` and a newline to standard input, and runs the program until every thread is blocked.
    ///
    /// After an error, the program has been killed and every later step returns the same error. After the program has exited,
    /// every later step reports the same exit and no output.
    pub fn step(&mut self, clocks: ClockReadings, input: Option<&str>) -> Result<StepOutput, Error> {
        self.0.step(clocks, input)
    }
}
