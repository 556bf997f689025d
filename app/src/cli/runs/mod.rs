//! The commands that simulate runs, check histories and make pictures.

pub(crate) mod check;
pub(crate) mod figure;
pub(crate) mod former_names;
pub(crate) mod history;
pub(crate) mod labs;
mod outcome;
pub(crate) mod run;
pub(crate) mod run_spec;
pub(crate) mod screenshot;
pub(crate) mod story;
pub(crate) mod sweep;
pub(crate) mod violation_search;
