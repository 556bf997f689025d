//! Assignments and practice problems.

pub mod assignment;
pub(crate) mod attempt;
mod choices;
pub(crate) mod investigation;
pub(crate) mod practice;
mod puzzle;
pub(crate) mod record;
mod work;
