//! Prepares text for printing.

use sim::kit::capitalized;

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

/// Replaces control characters and Unicode text-direction controls with escapes such as `\u{1b}`, keeping newlines and tabs. This
/// protects the terminal when a message quotes an untrusted file.
pub fn escape_control_chars(text: &str) -> String {
    let is_bidi_control = |c: char| matches!(c, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    let mut safe = String::with_capacity(text.len());
    for c in text.chars() {
        if (c.is_control() && !matches!(c, '\n' | '\t')) || is_bidi_control(c) {
            safe.extend(c.escape_unicode());
        } else {
            safe.push(c);
        }
    }
    safe
}
