//! User-written lessons: a single file, or a folder that forms a course with a title and an order.
//!
//! A folder may contain `course.md`, with a `# ` title followed by a list of the lesson files in order. Without it, the title is
//! the folder's name, and lessons are sorted by the number in `path:` and then by file name.

use crate::format::file::{Lesson, LessonFileError, MAX_LESSON_FILE_BYTES};
use crate::format::header::display_file_name;
use crate::format::markdown::{BULLET_CHARS, without_comments};
use run::sorting::SharedSort;
use serde::{Deserialize, Serialize};

/// The name of the file that gives a course its title and order.
pub const COURSE_FILE_NAME: &str = "course.md";
/// The maximum number of lessons in a course.
pub const MAX_COURSE_LESSONS: usize = 100;
/// The maximum total size of a course, in bytes. It has to fit in a browser's storage.
pub const MAX_COURSE_BYTES: usize = 5 * MAX_LESSON_FILE_BYTES;

/// The kinds of file that a teacher can write for a course.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CourseFileKind {
    /// A lesson.
    Lesson,
    /// An assignment.
    Assignment,
    /// The list of a course's lessons.
    Course,
}

impl CourseFileKind {
    /// Detects a file's type from its name and text. Returns `None` for any other file.
    pub fn detect(name: &str, text: &str) -> Option<CourseFileKind> {
        let text = text.trim_start_matches(|c: char| c.is_whitespace() || c == '\u{feff}');
        let uncommented = text.starts_with("<!--").then(|| without_comments(text));
        let text = uncommented.as_deref().map_or(text, str::trim_start);
        let below_title =
            text.strip_prefix('#').and_then(|rest| rest.split_once('\n')).map(|(_, rest)| rest.trim_start());
        let text = below_title.filter(|rest| rest.contains("\nlab:")).unwrap_or(text);
        if !text.starts_with("---") {
            return (name == COURSE_FILE_NAME).then_some(CourseFileKind::Course);
        }
        let head = text.lines().skip(1).take_while(|line| line.trim_end() != "---");
        let mut keys = head.filter_map(|line| Some(line.split_once(':')?.0.trim().to_lowercase()));
        // An unfinished assignment must not reach students as a lesson, with its secrets.
        let is_assignment = keys.any(|key| {
            crate::format::header::ASSIGNMENT_REQUIREMENT_KEYS.contains(&key.as_str())
                || matches!(key.as_str(), "key" | "solution")
        });
        Some(if is_assignment { CourseFileKind::Assignment } else { CourseFileKind::Lesson })
    }

    /// Returns a file of this kind as students may have it.
    ///
    /// # Errors
    /// Fails if an assignment cannot be parsed, because nothing then shows which parts are secret.
    pub fn students_text(self, name: &str, text: &str) -> Result<String, LessonFileError> {
        match self {
            Self::Assignment => Ok(crate::Assignment::parse(name, text)?.text),
            Self::Lesson | Self::Course => Ok(without_comments(text)),
        }
    }
}

/// Whether `name` is a plain Markdown file name in the same folder, and is therefore safe to take from a list or a link.
pub fn is_sibling_markdown_name(name: &str) -> bool {
    let plain = |c: char| c.is_alphanumeric() || " ._-".contains(c);
    name.len() <= 100 && name.ends_with(".md") && !name.starts_with('.') && name.chars().all(plain)
}

/// A lesson's source file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LessonFile {
    /// The file name, such as `quorum.md`.
    pub name: String,
    /// The lesson's title.
    pub title: String,
    /// Its text, without the teacher's comments.
    pub text: String,
}

impl LessonFile {
    /// Wraps a lesson's text. If it cannot be parsed, the file name serves as its title.
    pub fn new(name: &str, text: &str) -> LessonFile {
        let title = Lesson::parse(name, text).map_or_else(|_| name.to_owned(), |lesson| lesson.title);
        LessonFile { name: name.to_owned(), title, text: without_comments(text) }
    }

    /// Parses the lesson.
    ///
    /// # Errors
    /// Returns the line number and what was expected there.
    pub fn parse(&self) -> Result<Lesson, LessonFileError> {
        Lesson::parse(&self.name, &self.text)
    }
}

/// An ordered collection of user-written lessons.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct LessonFolder {
    /// The course's title. Empty for a single lesson.
    pub title: String,
    /// The lessons, in order.
    pub files: Vec<LessonFile>,
}

impl LessonFolder {
    /// A collection with a single lesson.
    pub fn from_single_lesson(name: &str, text: &str) -> LessonFolder {
        LessonFolder { title: String::new(), files: vec![LessonFile::new(name, text)] }
    }

    /// Builds a course from the lessons among `files`, which are pairs of name and text. `folder_name` is the folder's name.
    ///
    /// # Errors
    /// Fails if the course list is invalid or names a missing lesson, if there are no lessons, or if the course is too large.
    pub fn from_course_files(
        folder_name: &str,
        files: &[(String, String)],
    ) -> Result<LessonFolder, LessonFileError> {
        let of = |name: &str| files.iter().find(|(known, _)| known == name);
        let is_list = |(name, text): &&(String, String)| {
            name.eq_ignore_ascii_case(COURSE_FILE_NAME)
                && CourseFileKind::detect(COURSE_FILE_NAME, text) == Some(CourseFileKind::Course)
        };
        let whole = |line, reason: &str| LessonFileError {
            file: folder_name.to_owned(),
            line,
            reason: reason.to_owned(),
        };
        let (title, files) = match of(COURSE_FILE_NAME).or_else(|| files.iter().find(is_list)) {
            Some((_, text)) => {
                let list = CourseManifest::parse(text)?;
                let file = |(line, name): &(usize, String)| {
                    let there = of(name).filter(|(name, text)| {
                        CourseFileKind::detect(name, text) == Some(CourseFileKind::Lesson)
                    });
                    let missing = || LessonFileError {
                        file: COURSE_FILE_NAME.to_owned(),
                        line: *line,
                        reason: format!("there is no lesson “{name}” in the same folder"),
                    };
                    there.map(|(name, text)| LessonFile::new(name, text)).ok_or_else(missing)
                };
                (
                    list.title,
                    list.files.iter().map(file).collect::<Result<Vec<LessonFile>, LessonFileError>>()?,
                )
            }
            None => {
                let lessons = files.iter().filter(|(name, text)| {
                    CourseFileKind::detect(name, text) == Some(CourseFileKind::Lesson)
                });
                let mut files: Vec<LessonFile> =
                    lessons.map(|(name, text)| LessonFile::new(name, text)).collect();
                files.order_by(|file| {
                    let number = file.parse().map_or(u32::MAX, |lesson| lesson.number);
                    (number, file.name.clone())
                });
                (folder_name.replace(['-', '_'], " "), files)
            }
        };
        if files.is_empty() {
            return Err(whole(
                1,
                "this folder contains no lessons. A lesson starts with a header between two “---” lines",
            ));
        }
        let size: usize = files.iter().map(|file| file.text.len()).sum();
        if files.len() > MAX_COURSE_LESSONS || size > MAX_COURSE_BYTES {
            let most = format!(
                "a course is limited to {MAX_COURSE_LESSONS} lessons and {} kB",
                MAX_COURSE_BYTES / 1000
            );
            return Err(whole(1, &most));
        }
        Ok(LessonFolder { title, files })
    }

    /// Looks up a lesson by its file name.
    pub fn find_file(&self, name: &str) -> Option<&LessonFile> {
        self.files.iter().find(|file| file.name == name)
    }

    /// The lesson that follows the one called `name`.
    pub fn file_after(&self, name: &str) -> Option<&LessonFile> {
        self.files.iter().skip_while(|file| file.name != name).nth(1)
    }
}

/// The parsed contents of `course.md`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CourseManifest {
    /// The course's title.
    pub title: String,
    /// The course's lessons, in order. Each is (number of the line in `course.md` that lists it, file name).
    pub files: Vec<(usize, String)>,
}

impl CourseManifest {
    /// Parses the title and the list of lessons. Any other text is ignored.
    ///
    /// # Errors
    /// Fails if the title or the list is missing, or if an item is not a file name in the same folder.
    pub fn parse(text: &str) -> Result<CourseManifest, LessonFileError> {
        let wrong = |line, reason: String| LessonFileError {
            file: display_file_name(COURSE_FILE_NAME),
            line,
            reason,
        };
        let mut list = CourseManifest { title: String::new(), files: Vec::new() };
        let text = without_comments(text.trim_start_matches('\u{feff}'));
        for (line, text) in (1..).zip(text.lines()) {
            let text = text.trim();
            if let Some(title) = text.strip_prefix('#').filter(|title| !title.starts_with('#')) {
                if list.title.is_empty() {
                    list.title = title.trim().to_owned();
                }
                continue;
            }
            let Some(item) = list_item_text(text) else { continue };
            if item.matches(".md)").count() > 1 {
                return Err(wrong(
                    line,
                    "this line names several lessons. Put each on its own line".to_owned(),
                ));
            }
            let name = linked_file_name(item);
            if !is_sibling_markdown_name(&name) {
                let shown: String = name.chars().take(40).collect();
                return Err(wrong(
                    line,
                    format!("“{shown}” is not a lesson in this folder. Use a file name, such as quorum.md"),
                ));
            }
            if list.files.len() == MAX_COURSE_LESSONS {
                return Err(wrong(line, format!("a course is limited to {MAX_COURSE_LESSONS} lessons")));
            }
            list.files.push((line, name));
        }
        match (list.title.is_empty(), list.files.is_empty()) {
            (true, _) => Err(wrong(1, "a course must start with its title, as in “# Title”".to_owned())),
            (_, true) => Err(wrong(1, "a course must list its lessons, as in “- quorum.md”".to_owned())),
            _ => Ok(list),
        }
    }
}

/// The text of a line that lists a lesson, without its bullet or number. Returns `None` for prose.
fn list_item_text(line: &str) -> Option<&str> {
    let is_unquoted = !line.starts_with('>');
    let line = line.trim_start_matches(|c: char| c == '>' || c.is_whitespace());
    let digits = line.trim_start_matches(|c: char| c.is_ascii_digit());
    let numbered = digits.strip_prefix(['.', ')']).filter(|rest| digits.len() < line.len() && *rest != "md");
    let is_file = |text: &str| is_sibling_markdown_name(&linked_file_name(text));
    if let Some(rest) = line.strip_prefix(BULLET_CHARS).or(numbered) {
        let item =
            ["[ ]", "[x]"].iter().find_map(|mark| rest.trim_start().strip_prefix(mark)).unwrap_or(rest);
        // `**bold**`, `---` and `* * *` are not items.
        let is_rule = item.chars().all(|c| c.is_whitespace() || BULLET_CHARS.contains(&c));
        let is_item =
            rest.starts_with(char::is_whitespace) || is_file(item) && !item.starts_with(BULLET_CHARS);
        // Other bullets also start dialogue and notes, so their item must look like a file.
        let is_markdown = is_unquoted && (line.starts_with(['-', '*']) || digits.starts_with('.'));
        let is_prose = !is_markdown && !item.contains(".md") && item.trim().contains(char::is_whitespace);
        return (is_item && !is_rule && !is_prose).then(|| item.trim());
    }
    // A file or a link alone on its line, or after a marker such as `a)` or `→`.
    let is_marker = |word: &str| word.chars().count() <= 3 && !word.ends_with(char::is_alphanumeric);
    let marked = line
        .split_once(char::is_whitespace)
        .filter(|(first, _)| is_marker(first) && !first.starts_with(['[', '#']));
    let item = marked.map_or(line, |(_, rest)| rest.trim_start());
    let is_link = item.starts_with('[') && item.ends_with(')');
    ((is_link || !item.contains(char::is_whitespace)) && is_file(item)).then_some(item)
}

/// Extracts the file name from an item in a course's list of lessons, which is either a Markdown link such as `[The
/// quorum](quorum.md)` or a bare file name.
fn linked_file_name(item: &str) -> String {
    let linked = item.rsplit_once("](").and_then(|(_, rest)| rest.split_once(')')).map(|(name, _)| name);
    linked.unwrap_or(item).trim().trim_matches('`').trim_start_matches("./").replace("%20", " ")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lesson(title: &str, number: u32) -> String {
        format!(
            "---\ntitle: {title}\npath: own {number}\nlab: raft\n---\n## One {{#one}}\nText.\ndo: crash n1\nuntil: down(n1)\n"
        )
    }

    fn files(all: &[(&str, String)]) -> Vec<(String, String)> {
        all.iter().map(|(name, text)| ((*name).to_owned(), text.clone())).collect()
    }

    fn names(folder: &LessonFolder) -> Vec<&str> {
        folder.files.iter().map(|file| file.name.as_str()).collect()
    }

    #[test]
    fn a_folder_is_a_course_in_the_order_of_its_numbers_or_of_its_list() {
        let mut all = files(&[
            ("b.md", lesson("Second", 2)),
            ("a.md", lesson("Third", 3)),
            ("c.md", lesson("First", 1)),
            ("README.md", "# About this folder\n".to_owned()),
            ("homework.md", "---\ntitle: H\nlab: raft\ngoal: down(n1)\n---\n".to_owned()),
        ]);
        let folder = LessonFolder::from_course_files("week-one", &all).unwrap();
        assert_eq!((folder.title.as_str(), names(&folder)), ("week one", vec!["c.md", "b.md", "a.md"]));
        assert_eq!(folder.file_after("b.md").map(|file| file.title.as_str()), Some("Third"));
        assert_eq!(folder.file_after("a.md"), None);
        let list = "# Quorums\n\nFor the second year.\n\n1. [Third](a.md)\n2. c.md\n";
        all.push((COURSE_FILE_NAME.to_owned(), list.to_owned()));
        let folder = LessonFolder::from_course_files("week-one", &all).unwrap();
        assert_eq!((folder.title.as_str(), names(&folder)), ("Quorums", vec!["a.md", "c.md"]));
    }

    #[test]
    fn course_list_errors_report_their_line() {
        let told = |list: &str| {
            let all = files(&[(COURSE_FILE_NAME, list.to_owned()), ("a.md", lesson("A", 1))]);
            LessonFolder::from_course_files("x", &all).unwrap_err().to_string()
        };
        assert!(told("# T\n- b.md\n").starts_with("course.md:2: there is no lesson “b.md”"));
        assert!(told("# T\n- a.md\n- ../a.md\n").starts_with("course.md:3: “../a.md” is not a lesson"));
        assert!(told("- a.md\n").contains("its title"));
        assert!(told("# T\n").contains("must list its lessons"));
        assert!(
            LessonFolder::from_course_files("x", &[])
                .unwrap_err()
                .to_string()
                .contains("contains no lessons")
        );
    }

    #[test]
    fn comments_in_a_lesson_are_neither_shown_nor_served() {
        let text = "---\ntitle: T\nlab: raft\n---\n## Stop it {#stop}\nStop n1. <!-- SECRET -->\ndo: crash n1\nuntil: down(n1)\n\
                    waiting: n1 stops\n";
        assert_eq!(Lesson::parse("t.md", text).unwrap().steps[0].prose[0].plain_text(), "Stop n1.");
        assert!(!LessonFolder::from_single_lesson("t.md", text).files[0].text.contains("SECRET"));
    }
}
