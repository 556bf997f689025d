//! The tests that students do not have. Parsing moves those that say `hidden: yes` out of the text that students receive. Others
//! show only when the teacher's file is compared with the students' copies.

use super::header::{HeaderLine, header_lines, header_range};
use crate::assignment::Assignment;
use crate::library::project::Stage;
use std::borrow::Cow;

/// Splits an assignment's `text` into what students receive and the lines of its hidden tests.
pub(crate) fn split(text: String) -> (String, String) {
    let header = header_lines(&text);
    let hides = |line: &HeaderLine<'_>| line.is_in_test && line.key == "hidden" && line.value != "no";
    let tests = header.chunk_by(|_, next| next.is_in_test).filter(|test| test.iter().any(hides));
    let hidden_lines = Vec::from_iter(tests.flatten().map(|line| line.number));
    if hidden_lines.is_empty() {
        return (text, String::new());
    }

    // The total includes the hidden tests, so it would not add up without them. The tests imply it anyway.
    let total_line = header.iter().find(|line| line.key == "points").map(|line| line.number);
    let (mut visible, mut hidden) = (String::new(), String::new());
    for (number, line) in (1..).zip(text.lines()).filter(|(number, _)| Some(*number) != total_line) {
        let part = if hidden_lines.contains(&number) { &mut hidden } else { &mut visible };
        part.extend([line, "\n"]);
    }
    (visible, hidden)
}

/// The name and the own lines of each test in an assignment's `text`. Two copies of a test may differ in points and wording.
fn definitions(text: &str) -> Vec<(String, Vec<String>)> {
    let text = crate::format::markdown::without_comments(text);
    let before_bar =
        |value: &str| Vec::from_iter(value.split_whitespace().take_while(|word| *word != "|")).join(" ");
    let define = |lines: &[HeaderLine<'_>]| {
        let (first, own) = lines.split_first().filter(|(first, _)| first.key == "test")?;
        let name = first.value.split('|').next()?.trim().to_owned();
        let own = own.iter().map(|line| match &*line.key {
            "require" => format!("require: {}", before_bar(line.value)),
            key => format!("{key}: {}", line.value),
        });
        Some((name, own.collect()))
    };
    header_lines(&text).chunk_by(|_, next| next.is_in_test).filter_map(define).collect()
}

impl Assignment {
    /// The names of the tests that students do not have. `copies` are texts that they handed in, of which some may be their copy of
    /// this assignment. They also have the project's stages. If no copy is known, only a test that says `hidden: yes` is hidden.
    pub fn hidden_test_names(&self, copies: impl IntoIterator<Item = String>) -> Vec<String> {
        let mut unseen = definitions(&self.text);
        let count = unseen.len();
        for copy in copies.into_iter().chain(self.project_stage().and_then(Stage::text)) {
            let theirs = definitions(&copy);
            unseen.retain(|test| !theirs.contains(test));
        }
        let is_any_copy_known = unseen.len() < count;

        let mut hidden = Vec::new();
        for test in self.scheme().tests {
            let is_unseen = is_any_copy_known && unseen.iter().any(|(name, _)| *name == test.name);
            let would_reveal = test.needs.iter().any(|name| hidden.contains(name));
            if would_reveal || test.is_hidden.unwrap_or(is_unseen) {
                hidden.push(test.name);
            }
        }
        hidden
    }

    /// The students' text with the hidden tests, which come last.
    pub(crate) fn text_with_hidden_tests(&self) -> Cow<'_, str> {
        if self.hidden_tests.is_empty() {
            return Cow::Borrowed(&self.text);
        }
        let mut lines = Vec::from_iter(self.text.lines());
        lines.insert(header_range(&lines).end, self.hidden_tests.trim_end());
        Cow::Owned(lines.join("\n") + "\n")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "---\ntitle: Echo\nlab: yours workload=echo language=python nodes=1\npoints: 6\n\
        test: basic | 1 | It replies.\n\
        test: secret | 2 | It survives a crash.\n  hidden: yes\n  needs: basic\n  at: 1s crash n1\n\
        test: last | 3 | It replies again.\n  hidden: no\n---\nEcho each request.\n";

    #[test]
    fn only_the_teacher_has_a_hidden_test() {
        let names =
            |assignment: &Assignment| Vec::from_iter(assignment.tests().into_iter().map(|test| test.name));
        let teachers = Assignment::parse("echo.md", TEXT).unwrap();
        assert_eq!(names(&teachers), ["basic", "last", "secret"]);
        assert_eq!(teachers.scheme().total(), 6.0);

        assert!(!teachers.text.contains("secret") && !teachers.text.contains("crash"), "{}", teachers.text);
        let students = Assignment::parse("echo.md", &teachers.text).unwrap();
        assert_eq!(names(&students), ["basic", "last"]);
        assert_eq!(students.scheme().total(), 4.0);
    }

    #[test]
    fn a_test_is_hidden_if_the_students_are_known_to_lack_it() {
        let hidden = |text: &str, copies: &[&str]| {
            let teachers = Assignment::parse("x.md", text).unwrap();
            teachers.hidden_test_names(copies.iter().map(|copy| (*copy).to_owned())).join(" ")
        };
        let unmarked = TEXT.replace("  hidden: yes\n", "").replace("  hidden: no\n", "");
        let students = "---\ntest: basic | 5 | Reworded.\ntest: secret | 2 | Weaker.\n---\n";
        assert_eq!(hidden(&unmarked, &[students]), "secret last");
        assert_eq!(hidden(&unmarked, &[students, &unmarked]), "");
        assert_eq!(hidden(&unmarked, &["My notes."]), "");
        assert_eq!(hidden(TEXT, &[students, TEXT]), "secret");

        let stage = crate::library::project::find("election").and_then(Stage::text).unwrap();
        assert_eq!(hidden(&stage, &[]), "");
        assert_eq!(hidden(&stage.replacen("\n---\n", "\ntest: extra | 1 | More.\n---\n", 1), &[]), "extra");
    }

    #[test]
    fn the_students_copy_must_work_without_the_hidden_tests() {
        for (text, advice) in [
            (TEXT.replace("hidden: no", "needs: secret"), "“last” needs it"),
            (
                TEXT.replace("hidden: no", "hidden: yes").replace("basic | 1", "basic | 0"),
                "no test that earns",
            ),
            (TEXT.replace("hidden: yes", "hidden: true"), "yes or no"),
            (TEXT.replace("  hidden: yes\n  needs: basic\n  at", "hidden: yes\nat"), "Indent it"),
        ] {
            let error = Assignment::parse("echo.md", &text).unwrap_err();
            assert!(error.reason.contains(advice), "{error}");
        }
    }
}
