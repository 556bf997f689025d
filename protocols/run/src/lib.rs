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
//!
//! # Modules by topic
//!
//! | module | contents |
//! |-|-|
//! | [`run`](mod@run), [`text_format`], [`link`] | [`Run`], the input that determines everything else, and its text and link formats |
//! | [`playback`] | [`Playback`]: the moment shown, time travel, user commands, branches and undo |
//! | [`history`] | converts the kernel's operations for the checkers |
//! | [`live_checker`] | incremental verdicts on a growing run |
//! | [`guarantee_status`] | the status of each guarantee: held, violated or not claimed |
//! | `offered_guarantees`, `blame` | what the current settings guarantee, and what caused a violation |
//! | `lost_writes`, `liveness` | durability and liveness, which depend on more than operation order |
//! | [`outage`] | whether clients are currently getting responses |
//! | `measures` | a run's measures, and whether high or low values are bad |
//! | [`failure_search`] | searches for a violation and shrinks it |
//! | `debug` | the debugger's queries: values, their history and origin, and the lines that ran |
//! | [`explanation`] | traces an event back to its causes |
//! | `story`, [`counterfactual`] | explains a failure, and tests each claim by a rerun |
//! | [`causal_cone`] | the causal past and future of an event |
//! | [`failure_forecast`] | finds the point of no return, at which a run's outcome was decided |
//! | [`compare`] | finds the first difference between two runs |
//! | [`pasted_link`] | finds the link in text pasted from an email or a chat |
//! | [`ineffective_commands`] | commands that had no effect |
//! | `moves` | move mode: the moves on offer, and their previews |
//! | `every_order` | checks every order of moves within a scope |
//! | `diagram` | the message diagram of a part of a run |
//! | [`export`] | exports a run as a diagram or for other tools |
//! | [`guarantees`] | the standard name, definition and violation of each guarantee |
//! | [`report`], [`api`] | executes a whole run and reports it as JSON |
//! | [`sweep`], [`randomize`] | repeats a run with many seeds, optionally with random settings and faults |
//! | [`plot`](mod@plot) | time series of one run |
//! | [`figure`] | charts of many runs: reproductions of published figures, and distributions |

pub mod debug;
mod measures;
pub mod moves;
pub mod on_demand;
pub mod playback;
pub mod report;
pub mod run;
pub use check::sorting;
pub mod explain;
pub mod format;
pub mod pictures;
pub mod search;
pub mod story;
pub mod verdict;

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
