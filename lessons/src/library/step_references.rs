//! References to the steps of built-in lessons.
//!
//! A reference is a lesson's ID and a step's ID joined by a tilde, as in `lost-write~tea`. It stays valid when steps are
//! inserted. Older links and saved state have only a position, which [`resolve_step_index`] translates.

use crate::format::file::{Lesson, LessonStep};

/// The order that each built-in lesson's steps had when links and saved state referred to them by position. Each line has a
/// lesson ID followed by its step IDs. Never edit `positions.txt`, because old links depend on it.
const LEGACY_STEP_ORDER_TEXT: &str = include_str!("positions.txt");

/// Splits `LESSON~STEP` into the lesson ID and the step ID. If there is no `~`, or the lesson is not built in, returns the whole
/// reference and `None`.
pub fn split_lesson_and_step(reference: &str) -> (&str, Option<&str>) {
    match reference.split_once('~') {
        Some((lesson, step)) if crate::lesson_exists(lesson) => (lesson, Some(step)),
        _ => (reference, None),
    }
}

/// Formats a reference to a lesson's step as `LESSON~STEP`, such as `lost-write~tea`. Only built-in and registered lessons
/// support such references, so for any other lesson this returns `lesson` alone.
pub fn format_step_reference(lesson: &str, step: &str) -> String {
    if crate::lesson_exists(lesson) { format!("{lesson}~{step}") } else { lesson.to_owned() }
}

/// Returns the index of the lesson's step with this `id`. Older links and saved state have no ID, only `legacy_position`, which
/// is looked up in the order that the steps had at the time. If no step is found, returns `legacy_position` unchanged. A note's
/// ID gives the step that the note follows.
pub fn resolve_step_index(lesson: &Lesson, id: Option<&str>, legacy_position: usize) -> usize {
    resolve_id(lesson, id, legacy_position).and_then(|id| lesson.step_showing(id)).unwrap_or(legacy_position)
}

/// Returns `id` or, if there is none, the ID of the step that used to be at `legacy_position`.
pub fn resolve_id<'a>(lesson: &Lesson, id: Option<&'a str>, legacy_position: usize) -> Option<&'a str> {
    let former = || {
        let line = LEGACY_STEP_ORDER_TEXT
            .lines()
            .find_map(|line| line.strip_prefix(&lesson.id)?.strip_prefix(' '))?;
        line.split(' ').nth(legacy_position)
    };
    id.or_else(former)
}

impl LessonStep {
    /// For a step of a review lesson, returns the built-in lesson and step that taught its topic. A review step names that step
    /// through its own ID, which has the form `LESSON~STEP`.
    pub fn original_step_being_reviewed(&self) -> Option<(&'static Lesson, &'static LessonStep)> {
        let (lesson, step) = split_lesson_and_step(&self.id);
        let lesson = crate::find(lesson)?;
        Some((lesson, lesson.steps.get(lesson.step_showing(step?)?)?))
    }
}

impl Lesson {
    /// The index of the step that has this ID, or that is followed by the note with this ID.
    fn step_showing(&self, id: &str) -> Option<usize> {
        self.step_index(id).or_else(|| Some(self.note(id)?.0))
    }

    /// Whether this is a review lesson, which ends a built-in learning path and revisits its topics.
    pub fn is_review_lesson(&self) -> bool {
        self.id.starts_with("review-") && crate::lesson_exists(&self.id)
    }

    /// The terms that the lesson introduces in bold, in order and without repeats.
    pub fn introduced_glossary_terms(&self) -> Vec<&str> {
        let mut terms: Vec<&str> = Vec::new();
        for paragraph in self.steps.iter().flat_map(|step| step.prose.iter().chain(&step.then)) {
            for piece in &paragraph.pieces {
                let crate::format::prose::ProseSpan::Strong(term) = piece else { continue };
                let singular = |term: &str| term.trim_end_matches('s').to_lowercase();
                if !terms.iter().any(|known| singular(known) == singular(term)) {
                    terms.push(term);
                }
            }
        }
        terms
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_step_that_had_a_position_still_exists() {
        for line in LEGACY_STEP_ORDER_TEXT.lines().skip(1) {
            let mut words = line.split(' ');
            let lesson = crate::find(words.next().unwrap()).unwrap();
            for (position, id) in words.enumerate() {
                assert_eq!(
                    lesson.step_showing(id),
                    Some(resolve_step_index(lesson, None, position)),
                    "{}~{id}",
                    lesson.id
                );
            }
        }
    }

    #[test]
    fn a_step_is_found_after_another_is_inserted_before_it() {
        let mut lesson = crate::find("lost-write").unwrap().clone();
        let before = resolve_step_index(&lesson, None, 1);
        lesson.steps.insert(0, LessonStep { id: "new".to_owned(), ..LessonStep::default() });
        assert_eq!(
            (resolve_step_index(&lesson, None, 1), resolve_step_index(&lesson, Some("tea"), 1)),
            (before + 1, before + 1)
        );
        assert_eq!(resolve_step_index(&lesson, Some("new"), 5), 0);
        assert_eq!(resolve_step_index(&lesson, Some("unknown"), 2), 2);
    }

    #[test]
    fn only_a_built_in_lesson_has_references() {
        assert_eq!(
            split_lesson_and_step(&format_step_reference("lost-write", "tea")),
            ("lost-write", Some("tea"))
        );
        assert_eq!(format_step_reference("my~file.md", "tea"), "my~file.md");
        assert_eq!(split_lesson_and_step("my~file.md"), ("my~file.md", None));
    }
}
