//! Tests of run files, links and reports.

pub(crate) mod fuzz;
pub(crate) mod names;
pub(crate) mod released;
pub(crate) mod text_format;
