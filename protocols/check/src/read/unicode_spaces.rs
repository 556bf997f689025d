//! Unicode spaces, which get into a history when it is copied from a web page, a chat or a word processor.
//!
//! Outside quoted strings they separate tokens, just as an ASCII space does. Inside a string they are data.

use std::borrow::Cow;

/// The length in bytes of the longest UTF-8 encoding of a Unicode space.
pub(super) const MAX_SPACE_UTF8_BYTES: usize = 3;

/// Whether a character is a non-ASCII space, or is invisible and has no width.
fn is_unicode_space(c: char) -> bool {
    let invisible = matches!(
        c,
        '\u{180e}' | '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}' | '\u{feff}'
    );
    !c.is_ascii() && c.is_whitespace() || invisible
}

/// Whether the UTF-8 encoding of a Unicode space can start with this byte.
pub(super) fn can_start_unicode_space(byte: u8) -> bool {
    matches!(byte, 0xc2 | 0xe1..=0xe3 | 0xef)
}

/// The length in bytes of the Unicode space at the start of `bytes`, if there is one.
pub(super) fn first_space_byte_len(bytes: &[u8]) -> Option<usize> {
    let head = &bytes[..bytes.len().min(MAX_SPACE_UTF8_BYTES)];
    let first = head.utf8_chunks().next()?.valid().chars().next()?;
    is_unicode_space(first).then_some(first.len_utf8())
}

/// Replaces the Unicode spaces outside double quotes with ASCII spaces, and Unicode line separators with `\n`.
pub(super) fn normalize_spaces(text: &str) -> Cow<'_, str> {
    if text.is_ascii() {
        return Cow::Borrowed(text);
    }
    let (mut quoted, mut escaped) = (false, false);
    let replace = |c: char| {
        if !std::mem::replace(&mut escaped, false) {
            escaped = c == '\\';
            quoted ^= c == '"';
        }
        // A stray quote in a comment must not hide the lines after it.
        quoted &= c != '\n';
        match c {
            _ if quoted => c,
            '\u{85}' | '\u{2028}' | '\u{2029}' => '\n',
            _ if is_unicode_space(c) => ' ',
            _ => c,
        }
    };
    Cow::Owned(text.chars().map(replace).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_space_is_recognised_by_its_bytes() {
        for space in ('\u{80}'..='\u{ffff}').filter(|c| is_unicode_space(*c)) {
            let text = format!("{space}é");
            assert!(can_start_unicode_space(text.as_bytes()[0]), "{space:?}");
            assert_eq!(first_space_byte_len(text.as_bytes()), Some(space.len_utf8()), "{space:?}");
        }
        assert_eq!(first_space_byte_len("€".as_bytes()), None);
        assert_eq!(first_space_byte_len(b"\xc2"), None);
    }

    #[test]
    fn spaces_inside_strings_are_kept() {
        assert_eq!(normalize_spaces("a\u{a0}\"b\\\"\u{a0}\"\u{2028}c"), "a \"b\\\"\u{a0}\"\nc");
    }
}
