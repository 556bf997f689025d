//! Tests of verdicts, warnings and measures.

pub(crate) mod incomplete_commands;
pub(crate) mod measures;
pub(crate) mod siblings;
pub(crate) mod verdicts;
pub(crate) mod whole;
