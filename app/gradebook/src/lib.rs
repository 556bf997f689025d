//! Grading: what students hand in, who each file belongs to, its marks, and the gradebook that Canvas or Moodle imports.
//!
//! The crate exists for `potholes grade` and `potholes serve`, and has no stable API.

// A comment on a self-explanatory item would only repeat its name.
#![allow(missing_docs, clippy::missing_errors_doc)]

#[doc(hidden)]
pub mod batch;
#[doc(hidden)]
pub mod class;
#[doc(hidden)]
pub mod graded;
#[doc(hidden)]
pub mod gradescope;
#[doc(hidden)]
pub mod job;
#[doc(hidden)]
pub mod marking;
#[doc(hidden)]
pub mod report;
#[doc(hidden)]
pub mod submissions;
#[doc(hidden)]
pub mod uploads;

mod file_names;
mod owners;
mod program_folders;
mod programs;
mod receipt;
mod results;
mod roster;
mod test_marks;
mod zip;
