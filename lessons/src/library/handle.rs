//! A shared handle to a lesson, which is either built in (`'static`) or loaded from a file (reference-counted).

use crate::Lesson;
use std::ops::Deref;
use std::sync::Arc;

/// A handle to a lesson. Cheap to clone.
#[derive(Clone, Debug)]
pub enum LessonHandle {
    /// A built-in lesson.
    Ours(&'static Lesson),
    /// A lesson loaded from a file.
    Own(Arc<Lesson>),
}

impl Deref for LessonHandle {
    type Target = Lesson;

    fn deref(&self) -> &Lesson {
        match self {
            LessonHandle::Ours(lesson) => lesson,
            LessonHandle::Own(lesson) => lesson,
        }
    }
}

impl From<&'static Lesson> for LessonHandle {
    fn from(lesson: &'static Lesson) -> Self {
        LessonHandle::Ours(lesson)
    }
}

impl From<Lesson> for LessonHandle {
    fn from(lesson: Lesson) -> Self {
        LessonHandle::Own(Arc::new(lesson))
    }
}
