//! The debugger's panes. `shell::debugger` lays them out.

pub(crate) mod failure;
pub(crate) mod line_runs;
pub(crate) mod origin;
pub(crate) mod stack;
pub(crate) mod values;
pub(super) mod wording;
