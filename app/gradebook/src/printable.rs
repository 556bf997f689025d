//! Keeps a student's text from acting on the terminal or the file that shows it.

use std::fmt::Write;

pub use console::one_line;
use serde_json::Value;

/// The document as one line of JSON. It also escapes the control characters that JSON allows in a string.
pub fn json_line(document: &Value) -> String {
    let mut line = String::new();
    for character in document.to_string().chars() {
        if character.is_control() || matches!(character, '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}') {
            // Writing to a string cannot fail.
            let _ = write!(line, "\\u{:04x}", u32::from(character));
        } else {
            line.push(character);
        }
    }
    line
}
