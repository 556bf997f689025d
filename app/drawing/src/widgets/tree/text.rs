//! Turns values and paths into text of a bounded length.

use std::fmt::{self, Write};

use sim::debug::{Key, Tree};

/// The start of `tree` on one line, at most `max_chars` long. The parts beyond that are not visited.
pub fn preview(tree: &Tree, max_chars: usize) -> String {
    struct Bounded(String, usize);

    impl Write for Bounded {
        fn write_str(&mut self, text: &str) -> fmt::Result {
            for letter in text.chars() {
                self.1 = self.1.checked_sub(1).ok_or(fmt::Error)?;
                self.0.push(if letter == '\n' { ' ' } else { letter });
            }
            Ok(())
        }
    }

    let mut start = Bounded(String::new(), max_chars);
    let written = match tree {
        // Quoting a text scans all of it.
        Tree::Text(text) => write!(start, "{:?}", text.chars().take(max_chars).collect::<String>()),
        _ => write!(start, "{tree}"),
    };
    if written.is_err() {
        start.0.pop();
        start.0.push('…');
    }
    start.0
}

/// Writes a path as an expression, such as `log[3].term`.
pub fn path_name(path: &[Key]) -> String {
    let mut name = path.first().map(key_name).unwrap_or_default();
    for key in path.iter().skip(1) {
        name += &key.to_string();
    }
    name
}

pub(super) fn key_name(key: &Key) -> String {
    match key {
        Key::Field(name) | Key::Entry(name) => name.to_string(),
        Key::Index(_) => key.to_string(),
    }
}

/// The number of monospaced columns that a letter may need. East Asian scripts and emoji need two.
fn letter_width(letter: char) -> usize {
    if letter < '\u{2E80}' { 1 } else { 2 }
}

/// Whether a value without parts can be read whole in `width` columns.
pub(super) fn fits(tree: &Tree, width: usize) -> bool {
    preview(tree, width + 1).chars().map(letter_width).sum::<usize>() <= width
}

/// Breaks `text` into lines of at most `width` monospaced columns, after a space where possible.
pub fn wrap(text: &str, width: usize) -> Vec<&str> {
    let mut lines = Vec::new();
    for mut rest in text.split('\n') {
        loop {
            let mut used = 0;
            let overflow = rest.char_indices().find(|(at, letter)| {
                used += letter_width(*letter);
                used > width && *at > 0
            });
            let Some((end, _)) = overflow else { break };
            let end = rest[..end].rfind(' ').filter(|space| 2 * space > end).map_or(end, |space| space + 1);
            lines.push(&rest[..end]);
            rest = &rest[end..];
        }
        lines.push(rest);
    }
    lines
}
