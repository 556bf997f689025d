//! Keeps a student's text from acting on the terminal or the file that shows it.

use std::fmt::Write;

use console::escape_control_chars;
use serde_json::Value;

/// Replaces line breaks and tabs with spaces, and other control characters with escapes such as `\u{1b}`.
pub fn one_line(text: &str) -> String {
    escape_control_chars(&text.replace(['\n', '\r', '\t', '\u{2028}', '\u{2029}'], " "))
}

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
