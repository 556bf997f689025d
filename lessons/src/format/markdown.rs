//! The parts of Markdown that a teacher's file may use around its text: bullets, fenced code blocks and comments.

use std::ops::Range;

/// Characters that start an item of a list, including those that word processors substitute for a hyphen.
pub(crate) const BULLET_CHARS: [char; 13] = ['-', '*', '+', '‐', '‑', '–', '—', '−', '•', '◦', '▪', '‣', '·'];

/// A fenced code block.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct FencedBlock {
    /// The text after the opening fence, in lower case: `rust solution`.
    pub info_string: String,
    /// The indexes of its lines, including both fences.
    pub line_range: Range<usize>,
    /// Whether it has a closing fence. If not, it extends to the end of the file.
    pub is_closed: bool,
}

/// Splits a line into its fence (three or more backticks or tildes) and the text after it.
fn split_fence_and_info_string(line: &str) -> Option<(&str, &str)> {
    let line = line.trim();
    let mark = line.chars().next().filter(|mark| matches!(mark, '`' | '~'))?;
    let (fence, label) = line.split_at(line.len() - line.trim_start_matches(mark).len());
    // A line such as ```code``` is inline code.
    (fence.len() >= 3 && !label.contains('`')).then_some((fence, label.trim()))
}

fn is_closing_fence(opening_fence: &str, line: &str) -> bool {
    split_fence_and_info_string(line)
        .is_some_and(|(closing, label)| closing.starts_with(opening_fence) && label.is_empty())
}

/// The fenced blocks that start at line `first_line_index` or later.
pub(crate) fn fenced_blocks(lines: &[&str], first_line_index: usize) -> Vec<FencedBlock> {
    let mut blocks = Vec::new();
    let mut next = first_line_index;
    while let Some(line) = lines.get(next) {
        let start = next;
        next += 1;
        let Some((opening, label)) = split_fence_and_info_string(line) else { continue };
        let length = lines[next..].iter().position(|line| is_closing_fence(opening, line));
        next = length.map_or(lines.len(), |length| next + length + 1);
        blocks.push(FencedBlock {
            info_string: label.to_lowercase(),
            line_range: start..next,
            is_closed: length.is_some(),
        });
    }
    blocks
}

/// Removes `<!-- comments -->`, except inside code. Line breaks stay, so that errors still name the right line. A comment that
/// is never closed extends to the end of the file.
pub(crate) fn without_comments(text: &str) -> String {
    let mut output = String::with_capacity(text.len());
    let mut open_fence = None;
    let mut in_comment = false;
    for line in text.split_inclusive('\n') {
        match (open_fence, split_fence_and_info_string(line)) {
            (Some(opening), _) => {
                open_fence = open_fence.filter(|_| !is_closing_fence(opening, line));
                output.push_str(line);
            }
            (None, Some((opening, _))) if !in_comment => {
                open_fence = Some(opening);
                output.push_str(line);
            }
            (None, _) => in_comment = copy_without_comments(line, in_comment, &mut output),
        }
    }
    output
}

/// Copies the parts of a line that are outside comments. Returns whether the line ends inside a comment.
fn copy_without_comments(line: &str, mut in_comment: bool, output: &mut String) -> bool {
    let mut rest = line;
    while let Some(first) = rest.chars().next() {
        if in_comment {
            let Some((_, after)) = rest.split_once("-->") else {
                output.extend(line.ends_with('\n').then_some('\n'));
                break;
            };
            (rest, in_comment) = (after, false);
        } else if let Some(after) = rest.strip_prefix("<!--") {
            (rest, in_comment) = (after, true);
        } else {
            let inline_code = rest.strip_prefix('`').and_then(|inner| inner.find('`'));
            let (copied, after) = rest.split_at(inline_code.map_or(first.len_utf8(), |length| length + 2));
            output.push_str(copied);
            rest = after;
        }
    }
    in_comment
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn comments_are_removed_and_line_numbers_stay() {
        for (text, expected) in [
            ("a <!-- x --> b <!-- y -->\n", "a  b \n"),
            ("a\n<!-- x\n```solution\ny\n```\n-->b\n", "a\n\n\n\n\nb\n"),
            ("a\n<!-- never closed\nb", "a\n\n"),
        ] {
            assert_eq!(without_comments(text), expected);
        }
    }

    #[test]
    fn code_and_text_without_comments_are_unchanged() {
        for text in ["```\n<!-- x -->\n```\n", "Type `<!--` first.\nMore.\n", "ü\r\n`\r\nno end"] {
            assert_eq!(without_comments(text), text);
        }
    }

    #[test]
    fn a_block_ends_only_at_a_matching_fence() {
        let line_range = ["```a```", " ~~~~ Rust Solution", "```", "~~~", "~~~~", "```b"];
        let block = |label: &str, line_range, is_closed| FencedBlock {
            info_string: label.to_owned(),
            line_range,
            is_closed,
        };
        assert_eq!(
            fenced_blocks(&line_range, 0),
            [block("rust solution", 1..5, true), block("b", 5..6, false)]
        );
    }
}
