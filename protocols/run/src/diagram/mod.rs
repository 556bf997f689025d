//! The message diagram of a part of a run. Every arrow in it is a message of the trace.

mod spec;

pub use spec::{Colouring, DiagramSpec};
