//! Fills the blocks of an assignment that name a file, so that its text is complete before it is parsed or put into a link.
//!
//! ````text
//! ```supplied log.py from supplied/log.py          a file inside the assignment's folder
//! ```
//! ```program from build-raft-election~starter      a program of a built-in lesson
//! ```
//! ````

use super::programs::{Label, Role};
use crate::format::file::{LessonFileError, MAX_LESSON_FILE_BYTES};
use crate::format::header::display_file_name;
use crate::format::markdown;

/// Replaces each block that says `from PATH` by one with that file's text. `read` gets a relative path with `/` between its
/// parts, none of which is `..`. It returns the text, or the reason why there is none.
///
/// # Errors
/// A path is unusable, a file cannot be read, or the result is too large.
pub fn expand(
    source_name: &str,
    text: &str,
    read: &mut dyn FnMut(&str) -> Result<String, String>,
) -> Result<String, LessonFileError> {
    expand_blocks(source_name, text, read, true)
}

/// Like [`expand`], but drops the solutions that are in other files without reading them.
///
/// # Errors
/// Fails like [`expand`].
pub fn expand_for_students(
    source_name: &str,
    text: &str,
    read: &mut dyn FnMut(&str) -> Result<String, String>,
) -> Result<String, LessonFileError> {
    expand_blocks(source_name, text, read, false)
}

fn expand_blocks(
    source_name: &str,
    text: &str,
    read: &mut dyn FnMut(&str) -> Result<String, String>,
    has_solutions: bool,
) -> Result<String, LessonFileError> {
    // Both have the same lines. A block inside a comment is left alone.
    let (visible, original) = (markdown::without_comments(text), Vec::from_iter(text.split_inclusive('\n')));
    let lines: Vec<&str> = visible.lines().collect();
    let (mut expanded, mut copied) = (String::new(), 0);
    for block in markdown::fenced_blocks(&lines, 0).into_iter().filter(|block| block.is_closed) {
        let range = block.line_range;
        let Some(Label { role, text: label, from: Some(path), .. }) = Label::parse(lines[range.start]) else {
            continue;
        };
        let error =
            |reason| LessonFileError { file: display_file_name(source_name), line: range.start + 1, reason };
        if lines[range.start + 1..range.end - 1].iter().any(|line| !line.trim().is_empty()) {
            return Err(error(format!(
                "a block that says “from {path}” must be empty. Remove either its text or those words"
            )));
        }
        expanded.extend(original[copied..range.start].iter().copied());
        copied = range.end;
        if has_solutions || role != Role::Solution {
            expanded.push_str(&fenced(label, &contents(path, read).map_err(error)?));
        }
        if expanded.len() > MAX_LESSON_FILE_BYTES {
            return Err(error(format!(
                "with “{path}”, the assignment is larger than the limit of {MAX_LESSON_FILE_BYTES} bytes"
            )));
        }
    }
    expanded.extend(original[copied..].iter().copied());
    Ok(expanded)
}

fn contents(path: &str, read: &mut dyn FnMut(&str) -> Result<String, String>) -> Result<String, String> {
    if let Some((lesson, name)) = path.split_once('~').filter(|_| !path.contains(['.', '/'])) {
        let program = crate::find(lesson).and_then(|lesson| lesson.node_program_source(name));
        return program
            .map(str::to_owned)
            .ok_or_else(|| format!("there is no built-in lesson “{lesson}” with a program called “{name}”"));
    }
    if path.contains(['\\', ':']) || path.split('/').any(|part| matches!(part, "" | "..")) {
        return Err(format!(
            "“{path}” must be a path inside the assignment's folder, such as “starter/main.py”"
        ));
    }
    let text = read(path).map_err(|reason| format!("cannot include “{path}”: {reason}"))?;
    Ok(text.trim_start_matches('\u{feff}').replace("\r\n", "\n").replace('\r', "\n"))
}

/// A block whose fence is longer than any inside `text`.
fn fenced(label: &str, text: &str) -> String {
    let longest = text.split(|c| c != '`').map(str::len).max().unwrap_or(0);
    let fence = "`".repeat(longest.max(2) + 1);
    format!("{fence}{label}\n{}\n{fence}\n", text.trim_end())
}
