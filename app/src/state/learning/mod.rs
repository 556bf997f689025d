//! Lessons, assignments and lectures.

pub mod assignment;
pub(crate) mod attempt;
pub(super) mod challenge;
pub(crate) mod investigation;
pub mod lecture;
pub mod lesson;
pub(super) mod lesson_control;
pub(super) mod lesson_pauses;
pub(super) mod narration;
pub(crate) mod practice;
mod puzzle;
pub mod shopping_lists;
pub(crate) mod study;
pub(crate) mod things_to_try;
pub mod user_lessons;
