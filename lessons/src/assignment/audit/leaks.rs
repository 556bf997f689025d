//! Looks for a solution in the text that students receive.
//!
//! This runs when an assignment is checked or handed out, not when it is parsed, so links that were shared earlier still open.

use crate::assignment::Assignment;
use crate::format::markdown;

const NOUNS: &str = "solution solutions answer answers walkthrough spoiler spoilers";
/// The words that may surround one of [`NOUNS`] in a label that introduces a solution.
const QUALIFIERS: &str = "a an and b click correct details do example expected for full hidden instructor instructors intended key model my not notes \
    official one only open our outline possible proposed reference reveal s sample see share show sketch staff strong suggested summary ta tas \
    teacher teachers the to worked h";
const PHRASES: [&str; 11] = [
    "details summary",
    "for tas",
    "tas only",
    "ta notes",
    "instructors only",
    "instructor notes",
    "staff only",
    "teachers only",
    "the answer is",
    "the solution is",
    "model answer",
];

/// A line that students would see and that may give the solution away.
#[derive(Debug)]
pub struct Leak<'a> {
    pub text: &'a str,
    /// Whether the line labels what follows as a solution.
    pub is_certain: bool,
}

fn words(text: &str) -> Vec<&str> {
    text.split(|c: char| !c.is_alphabetic()).filter(|word| !word.is_empty()).collect()
}

fn is_in(list: &str, word: &str) -> bool {
    list.split(' ').any(|listed| listed == word)
}

/// Finds the suspicious lines of the assignment's task.
pub fn find(assignment: &Assignment) -> Vec<Leak<'_>> {
    let lines = assignment.text.lines().map(str::trim).filter(|line| !line.is_empty());
    let lines: Vec<&str> = lines.skip(1).skip_while(|line| *line != "---").collect();
    let blocks = markdown::fenced_blocks(&lines, 0);
    let code = assignment.solution.as_ref().and_then(|it| it.run.parameters.code());
    let code = code
        .filter(|code| assignment.given.as_ref().is_some_and(|it| it.run.parameters.code() != Some(*code)));
    let mut leaks = Vec::new();
    for (index, text) in lines.iter().copied().enumerate() {
        if let Some(block) = blocks.iter().find(|block| block.line_range.contains(&index)) {
            let body =
                lines[block.line_range.clone()].iter().skip(1).take(block.line_range.len().saturating_sub(2));
            if index == block.line_range.start
                && (block.info_string.contains("answer")
                    || code.is_some_and(|code| {
                        code.text().split_whitespace().eq(body.flat_map(|line| line.split_whitespace()))
                    }))
            {
                leaks.push(Leak { text, is_certain: true });
            }
            continue;
        }
        let line = text.to_lowercase();
        let start = line.trim_start_matches(|c: char| !c.is_alphabetic());
        let (label, rest) =
            start.split_once([':', '(', '[', '*', '/', '.', ',', '–', '—']).unwrap_or((start, ""));
        let label = words(label);
        let has_noun = label.iter().any(|word| is_in(NOUNS, word));
        // A wrapped sentence can end with “the answer.” on a line of its own.
        let is_continuation = text.starts_with(char::is_lowercase) && !text.contains(':');
        let is_label = has_noun
            && !is_continuation
            && label.iter().all(|word| is_in(NOUNS, word) || is_in(QUALIFIERS, word));
        let is_empty = index + 1 == lines.len() && words(rest).iter().all(|word| is_in(QUALIFIERS, word));
        let sentence = format!(" {} ", words(&line).join(" "));
        let is_suspect = line.starts_with('#')
            && words(&line).iter().any(|word| is_in(NOUNS, word))
            && !sentence.contains(" your ")
            || PHRASES.iter().any(|phrase| sentence.contains(&format!(" {phrase} ")));
        let reveals = if is_label { !is_empty } else { is_suspect };
        if reveals {
            leaks.push(Leak { text, is_certain: is_label });
        }
    }
    leaks
}
