//! Turns a student's submission into a grade and points.

pub(crate) mod grade;
pub(crate) mod grading;
pub mod key;
pub mod score;
pub mod similarity;
