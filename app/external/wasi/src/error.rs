//! The reasons why a module cannot be loaded, or cannot continue.

use wasmi::TrapCode;

use crate::{MAX_MEMORY_BYTES, MAX_MODULE_BYTES};

/// Why a file cannot be run. Each message is a clause about the file.
#[derive(Debug, thiserror::Error)]
pub enum LoadError {
    #[error(transparent)]
    Unreadable(#[from] std::io::Error),
    #[error("it is larger than {} MiB", MAX_MODULE_BYTES >> 20)]
    TooLarge,
    #[error("it is not a WebAssembly module")]
    NotWebAssembly,
    #[error("it is a component (wasip2 or later), not a wasip1 module")]
    Component,
    #[error("it was built for JavaScript (GOOS=js or wasm-bindgen), not for wasip1")]
    BuiltForJavaScript,
    #[error("it imports {0:?}, which wasip1 does not provide")]
    UnknownImport(String),
    #[error("it does not export “{0}”, so it is a library or was not built for wasip1")]
    MissingExport(&'static str),
    #[error("it is damaged, or uses an unsupported extension such as threads or SIMD ({0})")]
    Invalid(String),
    #[error("its memory or tables cannot be set up within the limit of {} MiB ({reason})", MAX_MEMORY_BYTES >> 20)]
    CannotInstantiate { reason: String },
}

/// Why a process was stopped before it could exit.
#[derive(Debug, thiserror::Error)]
pub enum StopReason {
    #[error(
        "The program is spinning: it exceeded its instruction limit without waiting for input or a timer. Look for a loop that \
         never sleeps or blocks. In Go, signal.Notify starts such a loop under WASI."
    )]
    OutOfFuel,
    #[error("The program overflowed its call stack. Look for endless recursion.")]
    StackOverflow,
    #[error(
        "The program accessed an address outside its memory. Look for a bad pointer or endless recursion."
    )]
    OutOfBounds,
    #[error(
        "The program passed an address outside its memory to a WASI function. Look for a bad pointer or length."
    )]
    BadPointer,
    /// The module executed `unreachable`, as Rust does after a panic. Its standard error usually has the cause.
    #[error("The program aborted.")]
    Aborted,
    #[error("The program crashed: {0}.")]
    Trap(TrapCode),
    #[error(
        "The program reached code that is damaged, or that uses an unsupported extension such as SIMD. Rebuild it with the \
         compiler's default options."
    )]
    InvalidCode,
    /// A limit that native programs have too.
    #[error(transparent)]
    Limit(#[from] supervisor::Error),
}

impl From<wasmi::Error> for StopReason {
    fn from(error: wasmi::Error) -> Self {
        match error.as_trap_code() {
            Some(TrapCode::OutOfFuel) => Self::OutOfFuel,
            Some(TrapCode::StackOverflow) => Self::StackOverflow,
            Some(TrapCode::MemoryOutOfBounds) => Self::OutOfBounds,
            Some(TrapCode::UnreachableCodeReached) => Self::Aborted,
            Some(TrapCode::GrowthOperationLimited) => {
                supervisor::Error::TooMuchMemory { limit: MAX_MEMORY_BYTES as u64 }.into()
            }
            Some(trap) => Self::Trap(trap),
            // wasmi gives the details only to the first process that calls the function, so quoting them would not repeat.
            None => Self::InvalidCode,
        }
    }
}
