//! The Rhai editions of the built-in programming lessons, which are written in Python.
//!
//! `text/rhai/ID.rhai.md` holds only what differs: a `diff` block of phrases, in which each `- Python` line is followed by its
//! `+ Rhai` replacement, and then all the lesson's programs. Both editions have the same ID and the same steps.

use std::sync::OnceLock;

use sim::lab::code::Language;

use crate::Lesson;

/// The setting that makes a lesson use the built-in programs, and those of the built-in lessons, in Python.
pub const PYTHON_SETTING: &str = "language=python";
const PROGRAM_FENCE: &str = "```program";

macro_rules! editions {
    ($($id:literal)*) => {
        &[$(($id, if cfg!(target_arch = "wasm32") { "" } else { include_str!(concat!("../../text/rhai/", $id, ".rhai.md")) })),*]
    };
}

/// Each lesson's ID and its differences in Rhai. The web app downloads the text, so there it is empty.
const DIFFERENCES: &[(&str, &str)] = editions! {
    "first-program" "no-id-twice" "tell-everybody" "efficient-broadcast" "count-once" "one-copy" "one-holder" "one-leader"
    "more-than-half" "one-order" "whole-or-not" "counter-on-seq-kv" "log-on-lin-kv" "available-transactions"
    "review-write-it-yourself"
    "build-raft-election" "build-raft-log" "build-raft-persistence" "build-raft-store" "review-build-raft"
};

/// Whether `id` names a built-in lesson that exists in both languages.
pub fn has_editions(id: &str) -> bool {
    DIFFERENCES.iter().any(|(known, _)| *known == id)
}

/// Like [`crate::find`], but returns a programming lesson in `language`.
pub fn find(id: &str, language: Language) -> Option<&'static Lesson> {
    static PARSED: [OnceLock<Option<Lesson>>; DIFFERENCES.len()] =
        [const { OnceLock::new() }; DIFFERENCES.len()];
    let index = DIFFERENCES.iter().position(|(known, _)| *known == id);
    let Some(index) = index.filter(|_| language == Language::Rhai) else { return crate::find(id) };
    let differences = crate::embedded_or_downloaded(&format!("{id}.rhai"), DIFFERENCES[index].1)?;
    let python = python_text(id)?;
    PARSED[index].get_or_init(|| Lesson::parse(id, &translate(python, differences)).ok()).as_ref()
}

/// The language that a lesson's header selects.
pub fn language_of(lesson: &Lesson) -> Language {
    let is_python = lesson.set.iter().any(|setting| setting.eq_ignore_ascii_case(PYTHON_SETTING));
    if is_python { Language::Python } else { Language::Rhai }
}

fn python_text(id: &str) -> Option<&'static str> {
    let (_, embedded) = crate::BUILT_IN_LESSON_TEXTS.iter().find(|(known, _)| *known == id)?;
    crate::embedded_or_downloaded(id, embedded)
}

fn split_before<'a>(text: &'a str, marker: &str) -> (&'a str, &'a str) {
    text.split_at(text.find(marker).unwrap_or(text.len()))
}

/// Each Python phrase and its replacement, in the order in which they apply.
fn phrases(differences: &str) -> impl Iterator<Item = (&str, &str)> {
    let lines = split_before(differences, PROGRAM_FENCE).0.lines();
    let python = lines.clone().filter_map(|line| line.strip_prefix("- "));
    python.zip(lines.filter_map(|line| line.strip_prefix("+ ")))
}

fn translate(python: &str, differences: &str) -> String {
    let (preamble, steps) = split_before(python, "\n## ");
    let (header, programs) =
        (split_before(preamble, PROGRAM_FENCE).0, split_before(differences, PROGRAM_FENCE).1);
    let steps = phrases(differences).fold(steps.to_owned(), |text, (old, new)| text.replace(old, new));
    format!("{header}{programs}{steps}").replace(&format!(" {PYTHON_SETTING}"), "")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_programming_lesson_has_the_same_steps_and_programs_in_both_languages() {
        let is_programming = |lesson: &&Lesson| {
            has_editions(&lesson.id) || ["write it yourself", "build raft"].contains(&lesson.path.as_str())
        };
        // The debugger follows values and steps through lines only in Python.
        for lesson in crate::all().iter().filter(is_programming).filter(|it| it.id != "follow-the-value") {
            let [python, rhai] = [Language::Python, Language::Rhai].map(|language| {
                let edition = find(&lesson.id, language).unwrap();
                assert_eq!(language_of(edition), language, "{}", lesson.id);
                assert!(
                    edition.programs.iter().all(|(_, text)| Language::of(text) == language),
                    "{}",
                    lesson.id
                );
                let programs = edition.programs.iter().map(|(name, _)| name);
                programs.chain(edition.steps.iter().map(|step| &step.id)).collect::<Vec<_>>()
            });
            assert_eq!(python, rhai);
        }
    }

    #[test]
    fn every_phrase_is_still_in_its_lesson_and_no_python_is_left() {
        for (id, differences) in DIFFERENCES {
            let python = python_text(id).unwrap();
            for (phrase, _) in phrases(differences) {
                assert!(split_before(python, "\n## ").1.contains(phrase), "{id} no longer says “{phrase}”");
            }
            let rhai = translate(python, differences);
            for code in split_before(&rhai, "\n## ").1.split('`').skip(1).step_by(2) {
                let is_python =
                    ["self", "None", "r[\"", "m[\"", "{\""].iter().any(|sign| code.contains(sign));
                assert!(!is_python, "{id} has no Rhai for `{code}`");
            }
        }
    }
}
