//! Assignments, practice problems and the stages of the project.

pub mod assignment;
pub mod attempt;
mod build_id;
mod choices;
mod given_commands;
pub mod handout;
pub mod investigation;
mod linked;
pub mod practice;
pub mod project;
mod puzzle;
pub mod record;
pub mod test_suite;
mod testing;
mod work;
