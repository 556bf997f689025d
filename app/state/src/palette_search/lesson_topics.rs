//! What each built-in lesson is about, in standard terms. Many lesson titles name a story rather than a topic.

use std::sync::LazyLock;

use crate::downloads::{self, DownloadableText, text_file};

/// The search descriptions and keywords of the built-in lessons, one lesson per line: `ID | DESCRIPTION | KEYWORDS`. Glossary
/// terms that link to a lesson already find it, so they need not be listed as keywords.
const TOPICS_FILE: DownloadableText = text_file!("reference/lesson_topics.txt");

/// The description and keywords by which search finds a built-in lesson.
pub(super) struct LessonTopic {
    pub lesson_id: &'static str,
    /// Shown below the lesson's title in search results.
    pub description: &'static str,
    /// Search keywords, separated by commas.
    pub keywords: &'static str,
}

/// The topic of the built-in lesson with this ID.
pub(super) fn topic_of_lesson(lesson_id: &str) -> Option<&'static LessonTopic> {
    static TOPICS: LazyLock<Vec<LessonTopic>> = LazyLock::new(|| parse_topics().collect());
    downloads::text_bundle_download_status().into_ready()?;
    TOPICS.iter().find(|topic| topic.lesson_id == lesson_id)
}

fn parse_topics() -> impl Iterator<Item = LessonTopic> {
    TOPICS_FILE.text().lines().filter_map(|line| {
        let mut cells = line.split(" | ");
        Some(LessonTopic { lesson_id: cells.next()?, description: cells.next()?, keywords: cells.next()? })
    })
}

#[cfg(test)]
mod tests {
    #[test]
    fn every_lesson_has_exactly_one_topic() {
        let listed: Vec<&str> = super::parse_topics().map(|topic| topic.lesson_id).collect();
        let mut known: Vec<&str> = lessons::all().iter().map(|lesson| lesson.id.as_str()).collect();
        known.sort_unstable();
        assert_eq!(listed, known, "lesson_topics.txt lists the lessons in alphabetical order");
    }
}
