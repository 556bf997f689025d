//! The desktop program: its command line, which opens the [`window`] unless it is given a command.
//!
//! To run it with labs of your own, call [`main_with_labs`] or [`main_with_labs_and_lessons`] from your `main`.
//! A lab needs these crates:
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

pub mod cli;
pub mod lesson_pages;

pub use cli::entry::{main_with_labs, main_with_labs_and_lessons};
