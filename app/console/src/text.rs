//! Prepares text for printing.

use sim::kit::capitalized;
use text::shorten;

/// Returns the first 40 characters of user input, for quoting in an error message.
pub fn truncate_for_error_message(text: &str) -> String {
    shorten::prefix(text, 40).to_owned()
}

/// Turns a clause into a sentence with a full stop. It gets a capital letter unless it starts with an ID or a file name.
pub fn punctuate_as_sentence(text: &str) -> String {
    let stop = if text.ends_with(['.', '?', '!']) { "" } else { "." };
    let starts_with_id = text.split(' ').next().is_some_and(|word| word.contains(['_', '=', '.', '/']));
    format!("{}{stop}", if starts_with_id { text.to_owned() } else { capitalized(text) })
}

/// Whether a character can command a terminal, or change the direction of the text after it. Newlines and tabs are harmless.
fn is_unsafe(c: char) -> bool {
    (c.is_control() && !matches!(c, '\n' | '\t'))
        || matches!(c, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

fn replace_unsafe_chars(text: &str, escape: fn(char) -> String) -> String {
    let mut safe = String::with_capacity(text.len());
    for c in text.chars() {
        if is_unsafe(c) { safe += &escape(c) } else { safe.push(c) }
    }
    safe
}

/// Replaces control characters and Unicode text-direction controls with escapes such as `\u{1b}`, keeping newlines and tabs.
pub fn escape_control_chars(text: &str) -> String {
    replace_unsafe_chars(text, |c| c.escape_unicode().to_string())
}

/// Replaces line breaks and tabs with spaces, and other control characters with escapes such as `\u{1b}`.
pub fn one_line(text: &str) -> String {
    escape_control_chars(&text.replace(['\n', '\r', '\t', '\u{2028}', '\u{2029}'], " "))
}

/// Escapes the same characters in a JSON document, whose value stays the same. `serde_json` escapes only those below a space.
pub(crate) fn escape_control_chars_in_json(json: &str) -> String {
    replace_unsafe_chars(json, |c| format!("\\u{:04x}", u32::from(c)))
}
