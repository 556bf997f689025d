//! Operations on runs, independent of any UI: playback, branches, links, scripts and sweeps.
//!
//! A [`Run`] is a lab with its settings, seed and timed commands. [`execute_run`] simulates and checks it, and returns a
//! [`RunReport`]. To move through a run in either direction, as the window does, use a [`Playback`].
//!
//! This crate depends on the kernel and the checkers. It knows nothing of particular labs, the screen, the wall clock,
//! threads or I/O. Long computations are incremental (`advance(n events)` or `work(n events)`), so the caller chooses the
//! thread and the slice size.
//!
#![doc = include_str!("example.md")]

pub mod debug;
pub mod explain;
pub mod format;
mod measures;
pub mod moves;
pub mod on_demand;
pub mod pictures;
pub mod playback;
pub mod report;
pub mod run;
pub mod search;
pub mod story;
pub mod verdict;

pub use check::sorting;
pub use explain::explanation::ExplanationStep;
pub use format::api::run_json_request;
pub use format::link::DecodeLinkError;
pub use format::text_format::ParseRunError;
pub use playback::{IssuedCommand, Playback, PlaybackProgress, TimelineBranch};
pub use report::{RunReport, execute_run};
pub use run::{ParsedRun, Run};
pub use verdict::blame::{is_third_party_lab, mark_lab_as_third_party};
pub use verdict::guarantee_status::ViolationCause;
pub use verdict::live_checker::{Counterexample, LiveVerdict};
