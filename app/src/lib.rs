//! The Potholes app: its window and its command line.
//!
//! To run it with labs of your own, call [`main_with_labs`] or [`main_with_labs_and_lessons`] from your `main`. The modules below are
//! the parts of the window, which a lab does not need. These crates matter more:
//!
//! | crate | use it to |
//! |-|-|
//! | [`sim`] | write a lab |
//! | `conformance` | test the lab |
//! | [`run`] | simulate and check one run |
//! | [`lessons`] | check a lesson |
//!
//! # Example
//!
//! ```no_run
//! # mod my_lab { pub use yours::LAB; }
//! fn main() -> std::process::ExitCode {
//!     potholes::main_with_labs(&[&my_lab::LAB])
//! }
//! ```
//!
//! A test can run a command in its own process with [`cli::run_with_environment`]. To include your lab, call
//! [`catalog::register_labs`] first.
//!
//! ```
//! use potholes::cli::{CliEnvironment, run_with_environment};
//!
//! let mut out = Vec::new();
//! let mut environment = CliEnvironment {
//!     out: &mut out,
//!     err: &mut std::io::stderr(),
//!     watched: false,
//!     window: &|_| Err("this test has no display".into()),
//!     interrupted: &Default::default,
//! };
//! let args = ["potholes", "run", "raft", "--for", "2s"].map(Into::into);
//! assert_eq!(run_with_environment(args, &mut environment), 0);
//! assert!(String::from_utf8_lossy(&out).contains("No guarantee is violated"));
//! ```
//!
//! # Modules by topic
//!
//! This crate uses runs, lessons and labs through trait objects, and never uses a protocol's own types.
//!
//! | module | contents |
//! |-|-|
//! | [`shell`] | [`App`], which lays out the window and is the only code that sees both the state and the screen |
//! | [`state`] | All of the window's state, as plain values that can be tested without a screen |
//! | [`action`], [`command`] | The actions that panels can request, and the user's commands with their shortcuts |
//! | [`canvas`], [`timeline`], [`panels`] | The cluster diagram, the timeline and the panels around them |
//! | [`whiteboard`] | Each lab's pictures: its overview, and its other views such as Raft's logs |
//! | [`plot`] | Charts of one run over time, and of results from many runs |
//! | [`widgets`], [`icons`], [`theme`], [`number_format`], [`text_format`], [`within`] | Shared widgets, styles and formatting |
//! | [`files`] | Opening, exporting and saving files, and the state that is kept between visits |
//! | [`downloads`] | Lessons, rule cards and other text that the web app downloads on demand |
//! | [`background`] | Long computations, such as figures and searches for a violation |
//! | [`raster`], [`screenshot`] | Rendering the window without a display |
//! | [`causal_filter`] | The filter that highlights an event's causes, or what one node can know |
//! | `cli` | The command line (desktop only) |

pub mod action;
pub mod background;
mod board;
pub mod canvas;
pub mod causal_filter;
#[cfg(not(target_arch = "wasm32"))]
pub mod cli;
pub mod command;
mod diagram;
pub mod downloads;
pub mod files;
mod geometry;
pub mod icon;
pub mod icons;
#[cfg(not(target_arch = "wasm32"))]
pub mod lesson_pages;
pub mod number_format;
pub mod panels;
pub mod plot;
pub mod raster;
pub mod screenshot;
pub mod shell;
pub mod shortcuts;
pub mod state;
pub mod text_format;
pub mod theme;
pub mod timeline;
pub mod verdict;
pub mod whiteboard;
pub mod widgets;
pub mod within;

#[cfg(not(target_arch = "wasm32"))]
pub use cli::entry::{main_with_labs, main_with_labs_and_lessons};
pub use shell::App;
pub use state::crash_recovery_link;
