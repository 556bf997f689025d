//! The panels of lessons and lectures.

mod announcement;
pub(crate) mod exercise;
mod keyboard_focus;
pub mod lecture;
pub mod lesson;
pub(super) mod notes;
pub(super) mod prose;
pub(super) mod recap;
pub mod shopping_lists;
