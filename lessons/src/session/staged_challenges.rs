//! Staged challenges, in which a step continues from the program that the learner wrote in an earlier step.
//!
//! `first: program starter; continue LESSON~STEP` loads the starter, which the window replaces with the learner's program from
//! that step, if there is one. `continue #STEP` names a step of the same lesson. Checks always use the starter.

use crate::format::file::{Lesson, LessonStep, StepAction};

/// Splits a step reference, `LESSON~STEP` or `#STEP`, into (lesson ID, step ID). The lesson ID is `None` for `#STEP`. Returns
/// `None` if the reference has neither form.
pub(crate) fn parse_absolute_or_relative_reference(reference: &str) -> Option<(Option<&str>, &str)> {
    match reference.strip_prefix('#') {
        Some(step) => Some((None, step)),
        None => reference.rsplit_once('~').map(|(lesson, step)| (Some(lesson), step)),
    }
}

impl LessonStep {
    /// Returns the earlier step from which this step takes over the learner's code, as (lesson ID, step ID). Returns `None` if
    /// this step's setup has no `continue` action. `lesson` is the lesson that contains this step.
    pub fn step_supplying_starting_program<'a>(&'a self, lesson: &'a Lesson) -> Option<(&'a str, &'a str)> {
        self.setup.iter().find_map(|action| match action {
            StepAction::Continue { lesson: other, step } => {
                Some((other.as_deref().unwrap_or(&lesson.id), step.as_str()))
            }
            _ => None,
        })
    }

    /// Whether the step's `until:` condition counts the tests that the program has passed.
    pub(crate) fn is_challenge(&self) -> bool {
        self.until.as_ref().is_some_and(|until| until.calls_function("survived"))
    }

    /// Whether the step's solution loads a node program, which means that the learner solves the step by editing code.
    pub fn is_programming_exercise(&self) -> bool {
        self.solution.iter().any(|action| matches!(action, StepAction::Program(_)))
    }
}

impl Lesson {
    /// Returns the source code of the node program that this lesson defines under `name`. A name of the form `LESSON~NAME` refers
    /// to the program `NAME` of the built-in lesson `LESSON`, in Rhai unless this lesson's header has `language=python`.
    pub fn node_program_source(&self, name: &str) -> Option<&str> {
        if let Some((_, text)) = self.programs.iter().find(|(known, _)| known == name) {
            return Some(text);
        }
        let (lesson, name) = name.split_once('~')?;
        crate::library::editions::find(lesson, crate::library::editions::language_of(self))?
            .node_program_source(name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lesson(first: &str) -> Lesson {
        let text = format!("---\ntitle: T\nlab: yours\n---\n## A {{#a}}\nfirst: {first}\nuntil: up(n1)\n");
        Lesson::parse("two.md", &text).unwrap()
    }

    #[test]
    fn a_continued_step_must_exist() {
        for (reference, expected, problems) in [
            ("#a", ("two.md", "a"), 0),
            ("#b", ("two.md", "b"), 1),
            ("one.md~b", ("one.md", "b"), 0),
            ("one~b", ("one", "b"), 1),
            ("first-program~mend", ("first-program", "mend"), 0),
            ("first-program~b", ("first-program", "b"), 1),
        ] {
            let lesson = lesson(&format!("continue {reference}"));
            assert_eq!(lesson.steps[0].step_supplying_starting_program(&lesson), Some(expected));
            assert_eq!(crate::check::check_referenced_names(&lesson).len(), problems, "{reference}");
        }
    }

    #[test]
    fn a_program_can_come_from_a_built_in_lesson() {
        let lesson = lesson("wait 1s");
        assert_eq!(
            lesson.node_program_source("first-program~begin"),
            Some("fn request(r) {\n    reply(r);\n}\n")
        );
        assert_eq!(
            (lesson.node_program_source("begin"), lesson.node_program_source("first-program~none")),
            (None, None)
        );
    }
}
