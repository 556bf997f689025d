//! Assignments, practice problems and the stages of the project.

pub mod assignment;
pub(crate) mod attempt;
mod build_id;
mod choices;
mod given_commands;
pub(crate) mod handout;
pub(crate) mod investigation;
mod linked;
pub(crate) mod practice;
pub(crate) mod project;
mod puzzle;
pub(crate) mod record;
pub(crate) mod test_suite;
mod testing;
mod work;
