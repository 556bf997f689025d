//! The panels of lessons and lectures.

mod announcement;
pub(crate) mod exercise;
mod node_exercise;
mod keyboard_focus;
mod controls;
mod task;
pub mod lecture;
pub mod lesson;
pub(super) mod notes;
pub(crate) mod pointing;
pub(super) mod prose;
pub(super) mod recap;
pub mod shopping_lists;
mod step_dots;
mod terms;
