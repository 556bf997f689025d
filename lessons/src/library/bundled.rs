//! Lessons that a program adds to the built-in ones, usually to teach a lab from another crate.

use std::sync::OnceLock;

use crate::format::file::{Lesson, LessonFileError};
use crate::format::header::display_file_name;

static BUNDLED_LESSONS: OnceLock<Vec<Lesson>> = OnceLock::new();

/// Registers extra lessons, each given as (ID, file text). They behave like built-in lessons until the process exits. A lesson
/// without a `path:` line is listed in a learning path named after its lab. A lesson may replace a textbook algorithm's
/// lesson, by having the same ID.
///
/// Call this once at startup, after `catalog::register_labs` and before the first call to [`all`](crate::all).
///
/// # Errors
/// Fails if a lesson cannot be parsed, if its ID is invalid or already in use, or if lessons have been bundled before. No
/// lesson is added in that case.
pub fn register_lessons(texts: &[(&str, &str)]) -> Result<(), LessonFileError> {
    let Some((first, _)) = texts.first() else { return Ok(()) };
    BUNDLED_LESSONS
        .set(parse_lessons(texts)?)
        .map_err(|_| error_at_first_line(first, "lessons can be bundled only once"))
}

/// The lessons that were added with [`register_lessons`].
pub(crate) fn bundled_lessons() -> &'static [Lesson] {
    BUNDLED_LESSONS.get().map_or(&[], Vec::as_slice)
}

/// Looks up a lesson that was added with [`register_lessons`] by its ID.
pub(crate) fn find_bundled_lesson(id: &str) -> Option<&'static Lesson> {
    bundled_lessons().iter().find(|lesson| lesson.id == id)
}

fn parse_lessons(texts: &[(&str, &str)]) -> Result<Vec<Lesson>, LessonFileError> {
    let mut lessons: Vec<Lesson> = Vec::new();
    for (id, text) in texts {
        // Links use dots and tildes to separate a lesson's ID from its step.
        let is_allowed = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
        if id.is_empty() || !id.chars().all(is_allowed) {
            return Err(error_at_first_line(
                id,
                "a lesson's ID must consist of lowercase letters, digits and hyphens",
            ));
        }
        if is_reserved(id) || lessons.iter().any(|other| other.id == *id) {
            return Err(error_at_first_line(
                id,
                "there is already a lesson or a lab with this ID. Choose another ID",
            ));
        }
        let mut lesson = Lesson::parse(id, text)?;
        if lesson.path.is_empty() {
            let title =
                catalog::lab(&lesson.lab).map(|lab| lab.about().title).filter(|title| !title.is_empty());
            lesson.path = title.unwrap_or(&lesson.lab).to_owned();
            let on_path = lessons.iter().filter(|other| other.path == lesson.path);
            lesson.number = on_path.map(|other| other.number).max().unwrap_or(0).saturating_add(1);
        }
        lessons.push(lesson);
    }
    Ok(lessons)
}

/// Whether a built-in lab or one of its lessons has this ID. The textbook algorithms do not count, because outside labs may already use their names.
fn is_reserved(id: &str) -> bool {
    let lab_id = crate::find(id).map_or(id, |lesson| &lesson.lab);
    catalog::LABS.iter().any(|lab| lab.about().id == lab_id)
}

fn error_at_first_line(id: &str, reason: &str) -> LessonFileError {
    LessonFileError { file: display_file_name(id), line: 1, reason: reason.to_owned() }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "---\ntitle: Mine\nlab: raft\n---\n## One {#one}\nWatch the cluster.\nuntil: answered(c1)\nwaiting: a response\n";

    #[test]
    fn lessons_without_a_path_are_numbered_under_their_lab() {
        let lessons = parse_lessons(&[("mine", TEXT), ("mine-2", TEXT)]).unwrap();
        let title = catalog::lab("raft").unwrap().about().title;
        let places: Vec<_> = lessons.iter().map(|lesson| (lesson.path.as_str(), lesson.number)).collect();
        assert_eq!(places, [(title, 1), (title, 2)]);
    }

    #[test]
    fn the_name_of_a_textbook_algorithm_is_free() {
        assert_eq!(parse_lessons(&[("gossip", TEXT), ("bully", TEXT)]).unwrap().len(), 2);
    }

    #[test]
    fn an_invalid_or_duplicate_id_is_refused() {
        for (id, expected) in [
            ("", "must consist"),
            ("a.md", "must consist"),
            ("lost-write", "already"),
            ("raft", "already"),
            ("mine", "already"),
        ] {
            let reason = parse_lessons(&[("mine", TEXT), (id, TEXT)]).unwrap_err().reason;
            assert!(reason.contains(expected), "{id}: {reason}");
        }
    }
}
