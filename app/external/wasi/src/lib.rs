//! Runs a WASI preview 1 module in virtual time, so that its output is a function of a seed and its inputs.
//!
//! This is the portable counterpart of the `supervisor` crate, and takes the same steps. The module is interpreted by wasmi, and
//! sees only its arguments, three standard streams, two clocks and seeded random bytes. Its work is counted in fuel instead of
//! seconds, so it reaches a limit at the same point on every computer.
//!
//! The crate exists for the `potholes` command, and has no stable API.

mod error;
mod host;
mod memory;
mod process;
mod program;

pub use {
    error::{LoadError, StopReason},
    process::Process,
    program::{MAGIC, Program},
};

/// The fuel for one step, which lasts for a few seconds. An instruction costs about one unit.
const FUEL_PER_STEP: u64 = 2_000_000_000;
/// How many times more fuel a Go program needs for the same work. Go compiles a function to one loop around a `br_table`, and
/// wasmi charges for a loop's whole body on each iteration, so every jump pays for the whole function.
const GO_FUEL_SCALE: u64 = 50;
const MAX_MEMORY_BYTES: usize = 256 << 20;
const MAX_MODULE_BYTES: u64 = 128 << 20;
