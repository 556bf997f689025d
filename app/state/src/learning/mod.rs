//! Lessons and lectures.

mod corrections;
mod experiment;
pub mod lecture;
pub mod lesson;
pub(super) mod lesson_control;
pub(super) mod lesson_pauses;
pub mod node_exercise;
mod progress;
pub mod shopping_lists;
pub mod study;
pub mod user_lessons;
