//! The reasons why a program cannot run, or cannot continue, in virtual time.

use std::path::PathBuf;
use std::time::Duration;

const REAL_TIME_FALLBACK_HINT: &str = "run the program in real time with `potholes node`";

/// Why a program could not be started or had to be killed. Each message names the cause and says what to do.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    #[error("Virtual time needs Linux on x86-64. Use a Linux virtual machine, or {REAL_TIME_FALLBACK_HINT}.")]
    UnsupportedPlatform,
    #[error(
        "Virtual time needs {facility}, which this system does not allow ({reason}). Start a container with \
         `--cap-add=SYS_PTRACE --security-opt seccomp=unconfined`, or {REAL_TIME_FALLBACK_HINT}."
    )]
    RequiredSystemFacilityDenied { facility: &'static str, reason: String },
    #[error("Cannot start {}: {reason}.", program.display())]
    CannotStart { program: PathBuf, reason: String },
    #[error(
        "A thread is spinning: it used {limit:?} of CPU time without waiting for anything. Virtual time advances only while \
         every thread waits, so make the loop sleep or block on a channel or lock, or {REAL_TIME_FALLBACK_HINT}."
    )]
    ThreadSpinning { limit: Duration },
    #[error(
        "A thread is spinning: it keeps polling or reading the clock, and the program has stopped responding to its input. \
         Make the loop sleep or block on a channel or lock."
    )]
    BusyWaiting,
    #[error(
        "The program is spinning: it made {limit} system calls without a moment in which every thread was waiting. Look for \
         a loop that never sleeps, or {REAL_TIME_FALLBACK_HINT}."
    )]
    TooManySyscalls { limit: u64 },
    #[error(
        "The program flooded its {stream}: it wrote more than {limit} {unit} without waiting. Look for a loop that prints and \
         never sleeps."
    )]
    OutputFlood { stream: &'static str, limit: usize, unit: &'static str },
    #[error(
        "The program wrote “{excerpt}” to standard output without a newline. End each message with a newline, then flush."
    )]
    OutputMissingNewline { excerpt: String },
    #[error(
        "The program is not reading its standard input: more than {limit} bytes are waiting. Read it in a loop."
    )]
    StdinBacklogFull { limit: usize },
    #[error(
        "The program has more than {limit} threads and processes. Look for threads that never finish, or use a thread pool."
    )]
    TooManyThreads { limit: usize },
    #[error("The program uses more than {} MiB of memory. Look for a loop that keeps allocating.", limit >> 20)]
    TooMuchMemory { limit: u64 },
    #[error(
        "The program uses {feature} (the system call `{syscall}`), which virtual time does not support. Remove that use, or \
         {REAL_TIME_FALLBACK_HINT}."
    )]
    UnsupportedSyscall { syscall: &'static str, feature: &'static str },
    #[error(
        "A thread is blocked on something that virtual time does not control, such as a named pipe or a device. \
         Use only standard input and output, or {REAL_TIME_FALLBACK_HINT}."
    )]
    BlockedOnUnsimulatedResource,
    #[error(
        "The supervisor lost control of the program ({reason}). Try again, or {REAL_TIME_FALLBACK_HINT}."
    )]
    TracingFailed { reason: String },
}
