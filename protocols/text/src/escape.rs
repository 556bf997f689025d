//! Keeps a user's text from being read as markup or as a shell's syntax.

/// Escapes text for an element or a quoted attribute of XML or HTML.
///
/// XML cannot hold most control characters, even as references, so each becomes U+FFFD. Tabs and line breaks are kept.
pub fn escape_markup(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for character in text.chars() {
        match character {
            '&' => escaped.push_str("&amp;"),
            '<' => escaped.push_str("&lt;"),
            '>' => escaped.push_str("&gt;"),
            '"' => escaped.push_str("&quot;"),
            '\'' => escaped.push_str("&#39;"),
            '\t' | '\n' | '\r' => escaped.push(character),
            '\0'..='\u{1f}' | '\u{7f}'..='\u{9f}' | '\u{fffe}' | '\u{ffff}' => {
                escaped.push(char::REPLACEMENT_CHARACTER);
            }
            _ => escaped.push(character),
        }
    }
    escaped
}

/// Returns an argument as it must be typed in a shell, with quotes only if it needs them.
pub fn shell_word(text: &str) -> String {
    let is_plain = |c: char| c.is_alphanumeric() || "-_./:=".contains(c) || c == std::path::MAIN_SEPARATOR;
    if !text.is_empty() && text.chars().all(is_plain) {
        return text.to_owned();
    }

    // Every shell knows double quotes, and `cmd` knows no others. These characters keep a meaning inside them.
    let special = if cfg!(windows) { "\"$`" } else { "\"$`\\!" };
    if !text.contains(|c| special.contains(c)) {
        return format!("\"{text}\"");
    }
    format!("'{}'", text.replace('\'', if cfg!(windows) { "''" } else { r"'\''" }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn markup_cannot_leave_its_element_or_attribute() {
        assert_eq!(escape_markup("<a b='c'>\"&amp;"), "&lt;a b=&#39;c&#39;&gt;&quot;&amp;amp;");
    }

    #[test]
    fn only_characters_that_markup_cannot_hold_are_replaced() {
        assert_eq!(escape_markup("\0\u{1b}\u{9b}\u{fffe}\u{ffff}"), "\u{fffd}".repeat(5));
        assert_eq!(escape_markup("Zoë\t→\r\n🦀"), "Zoë\t→\r\n🦀");
    }

    #[test]
    fn an_argument_is_quoted_as_little_as_it_can_be() {
        let words = ["work/main.py", "", "1s crash n1", "it's", "$HOME"];
        assert_eq!(words.map(shell_word), ["work/main.py", "\"\"", "\"1s crash n1\"", "\"it's\"", "'$HOME'"]);
    }
}
