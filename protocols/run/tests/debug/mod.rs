//! Tests of the debugger's queries.

pub(crate) mod tracing;
pub(crate) mod values;
pub(crate) mod watches;
