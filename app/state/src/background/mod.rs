//! Long computations that must not block the UI. The desktop app runs them on every core. The web app runs them in slices
//! between frames, and gives a search's jobs to web workers. The results are the same either way.

mod figures;
mod forecast;
mod named_test;
mod search;
#[cfg(target_arch = "wasm32")]
mod spare;
#[cfg(not(target_arch = "wasm32"))]
mod tasks;
#[cfg(target_arch = "wasm32")]
mod workers;

pub use figures::BackgroundFigureComputation;
pub use forecast::BackgroundFailureForecast;
pub(crate) use named_test::BackgroundTest;
pub use search::{BackgroundFailureSearch, FailureSearchStatus, SearchAttemptCounts};
#[cfg(not(target_arch = "wasm32"))]
pub use tasks::spawn_tasks;
#[cfg(target_arch = "wasm32")]
pub use workers::offer_search_workers;
