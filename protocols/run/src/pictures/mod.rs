//! Describes the diagrams, charts and scenes of a run. The app draws them.

pub mod diagram;
pub mod figure;
pub mod history_figure;
pub mod lineup;
pub mod plot;
pub mod scene;
