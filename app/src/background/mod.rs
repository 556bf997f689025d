//! Long computations that must not block the UI. The desktop app runs them on every core, and the web app runs them in slices
//! between frames. The results are the same either way.

mod figures;
mod forecast;
mod search;
#[cfg(target_arch = "wasm32")]
mod spare;

pub use figures::BackgroundFigureComputation;
pub use forecast::BackgroundFailureForecast;
pub use search::{BackgroundFailureSearch, FailureSearchStatus, SearchAttemptCounts};

crate::deprecated::aliases!(background);
