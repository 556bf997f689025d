//! Grading: what students hand in, who each file belongs to, its marks, and the gradebook that Canvas or Moodle imports.
//!
//! The crate exists for `potholes grade` and `potholes serve`, and has no stable API.

// A comment on a self-explanatory item would only repeat its name.

pub mod batch;
pub mod checkpoint;
pub mod class;
pub mod graded;
pub mod gradescope;
pub mod job;
pub mod marking;
pub mod report;
pub mod submissions;
mod uploads;

mod candidates;
mod choice;
mod classroom50;
mod download;
mod file_names;
mod gradescope_export;
mod owners;
mod printable;
mod programs;
mod receipt;
mod results;
mod roster;
mod test_marks;
mod zip;

pub use results::build_id;
