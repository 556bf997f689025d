//! The panels of lessons and lectures.

mod announcement;
mod controls;
mod ending;
pub(crate) mod exercise;
mod keyboard_focus;
pub(crate) mod lecture;
pub(crate) mod lesson;
mod node_exercise;
pub(super) mod notes;
mod notice;
pub(crate) mod pointing;
pub(super) mod prose;
pub(super) mod recap;
mod review;
pub(crate) mod shopping_lists;
pub(super) mod step_dots;
mod task;
mod terms;
