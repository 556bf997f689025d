//! Finds the misspelt keys and names that a file's parser reads as text, or ignores.
//!
//! The parsers stay lenient, so that a file that learners have stored keeps opening. Only its author is told.

use sim::Span;

use super::LessonProblem;
use crate::condition::Condition;
use crate::format::file::{Lesson, LessonStep};
use crate::format::markdown::{fenced_blocks, without_comments};
use crate::scene::{FigureLine, resembles_figure};
use crate::task::{Miss, resembles_controls};
use text::spelling::closest_match;

/// Returns the lines of a lesson's source `text` that are not read as what they were meant to be.
pub fn lesson_misspellings(lesson: &Lesson, text: &str) -> Vec<LessonProblem> {
    let text = without_comments(text);
    let mut problems = Vec::new();
    let mut programs = Vec::new();

    for (line, source) in (1..).zip(text.lines()) {
        let step = lesson.steps.iter().rfind(|step| step.line < line);
        let reason = match (step, source.split_once(':')) {
            (Some(step), Some((key, value))) => misread_instruction(step, line, key, value.trim()),
            (None, Some(("needs", _))) => misspelt_prerequisite(lesson),
            (None, _) if let Some(name) = source.strip_prefix("```program").map(str::trim) => {
                let is_repeat = programs.contains(&name);
                programs.push(name);
                is_repeat.then(|| format!("an earlier program is called “{name}” too. Rename one of them"))
            }
            _ => None,
        };
        problems.extend(reason.map(|reason| LessonProblem { line, reason }));
    }
    problems
}

/// Says what is wrong with a line of `step` that has an instruction's value, but is not that instruction.
fn misread_instruction(step: &LessonStep, line: usize, key: &str, value: &str) -> Option<String> {
    let is_read = step.scene.iter().any(|figure| figure.line == line)
        || step.controls.iter().any(|control| control.line == line)
        || step.misses.iter().any(|miss| miss.line == line);
    if is_read {
        return None;
    }

    let (word, meant) = match Vec::from_iter(key.split_whitespace())[..] {
        ["hint", _] => {
            let meant = closest_match(value, ["offer"]).filter(|meant| *meant != value)?;
            return Some(format!("the hint would show the word “{value}”; did you mean “{meant}”?"));
        }
        [word, delay] if delay.parse::<Span>().is_ok() => (word, closest_match(word, ["hint"])?),
        [word] => (word, closest_match(word, ["scene", "controls", "missed", "until", "play"])?),
        _ => return None,
    };

    let has_its_value = match meant {
        "scene" => {
            let is_figure = resembles_figure(value) && FigureLine::parse(line, value).is_ok();
            is_figure && value.starts_with(char::is_lowercase) && strsim::osa_distance(word, meant) == 1
        }
        "controls" => resembles_controls(value),
        "missed" => Miss::parse(value).is_ok(),
        "hint" => true,
        _ => {
            word != meant && Condition::parse(value).is_ok_and(|test| test.validate_as_boolean(None).is_ok())
        }
    };
    has_its_value.then(|| match word == meant {
        true => format!("this “{meant}:” line is read as text. Put it after “until:”, without indentation"),
        false => format!("unknown instruction “{word}:”; did you mean “{meant}:”?"),
    })
}

/// A prerequisite may be another of the author's lessons, so only a near miss of a built-in lesson is taken for a mistake.
fn misspelt_prerequisite(lesson: &Lesson) -> Option<String> {
    let mut unknown = lesson.needs.iter().filter(|id| !crate::lesson_exists(id) && !id.contains('.'));
    unknown.find_map(|id| {
        let meant = closest_match(id, crate::all().iter().map(|lesson| lesson.id.as_str()))?;
        Some(format!("unknown lesson “{id}”; did you mean “{meant}”? Name your own lesson by its file name"))
    })
}

/// Returns the blocks in an assignment's source `text` whose misspelt labels make them a part of the task's description.
pub fn assignment_misspellings(text: &str) -> Vec<LessonProblem> {
    let text = without_comments(text);
    let blocks = fenced_blocks(&Vec::from_iter(text.lines()), 0);

    let misspelt = blocks.iter().filter_map(|block| {
        let word = block.info_string.split_whitespace().next()?;
        let meant = closest_match(word, ["program", "supplied", "default", "solution"])?;
        let reason = format!(
            "unknown label “{word}”, so students would read this block as text; did you mean “{meant}”?"
        );
        (!word.starts_with(meant)).then(|| LessonProblem { line: block.line_range.start + 1, reason })
    });
    misspelt.collect()
}
