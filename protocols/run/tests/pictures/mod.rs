//! Tests of diagrams, figures and panels.

pub(crate) mod diagram;
pub(crate) mod figure_tolerances;
pub(crate) mod figures;
pub(crate) mod history_figure;
pub(crate) mod marked_failures;
pub(crate) mod panels;
