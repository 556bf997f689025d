//! Runs a learner's program, in Python or in Rhai, one event at a time.

pub(crate) mod errors;
pub(crate) mod host;
pub mod host_api;
pub mod program;
pub(crate) mod python;
pub(crate) mod rhai;
pub(crate) mod value_conversion;
