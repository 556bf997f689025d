//! A small Rust lexer, for colouring source code and for searching it without matching comments.

use sim::lab::code::TokenKind;

const KEYWORDS: &str = "as break const continue crate dyn else enum false fn for if impl in let loop match mod move mut pub ref \
    return self Self static struct super trait true type use where while";

/// One line of a file, without its line ending.
pub struct TokenizedLine {
    pub text: &'static str,
    /// The line's tokens, which together make up its text.
    pub tokens: Vec<(&'static str, TokenKind)>,
}

/// Splits a file into lines of tokens. A string or a block comment may continue over several lines.
pub fn tokenize_lines(source: &'static str) -> Vec<TokenizedLine> {
    let mut lines: Vec<TokenizedLine> =
        source.lines().map(|text| TokenizedLine { text, tokens: Vec::new() }).collect();
    let (mut rest, mut index) = (source, 0);
    while !rest.is_empty() {
        let (length, piece) = first_token_length_and_kind(rest);
        for part in rest[..length].split_inclusive('\n') {
            let text = part.trim_end_matches(['\r', '\n']);
            if let Some(line) = lines.get_mut(index).filter(|_| !text.is_empty()) {
                line.tokens.push((text, piece));
            }
            index += usize::from(part.ends_with('\n'));
        }
        rest = &rest[length..];
    }
    lines
}

/// The length in bytes and the kind of the token at the start of `text`.
fn first_token_length_and_kind(text: &str) -> (usize, TokenKind) {
    let is_word = |c: char| c.is_alphanumeric() || c == '_';
    let word = text.find(|c| !is_word(c)).unwrap_or(text.len());
    let through =
        |end: &str, from: usize| text[from..].find(end).map_or(text.len(), |at| from + at + end.len());
    let mut chars = text.chars();
    match [chars.next(), chars.next(), chars.next()].map(|c| c.unwrap_or(' ')) {
        ['/', '/', _] => (through("\n", 2), TokenKind::Comment),
        ['/', '*', _] => (through("*/", 2), TokenKind::Comment),
        ['r', '"', _] => (through("\"", 2), TokenKind::StringLiteral),
        ['r', '#', '"'] => (through("\"#", 3), TokenKind::StringLiteral),
        // Any other apostrophe starts a lifetime.
        ['"', ..] | ['\'', '\\', _] | ['\'', _, '\''] => {
            (quoted_literal_length(text), TokenKind::StringLiteral)
        }
        ['0'..='9', ..] => (word, TokenKind::Number),
        [first, ..] if word == 0 => (first.len_utf8(), TokenKind::Punctuation),
        _ if KEYWORDS.split(' ').any(|keyword| keyword == &text[..word]) => (word, TokenKind::Keyword),
        _ => (word, TokenKind::Identifier),
    }
}

/// The length in bytes of the string or character literal at the start of `text`.
fn quoted_literal_length(text: &str) -> usize {
    let bytes = text.as_bytes();
    let mut at = 1;
    while at < bytes.len() && bytes[at] != bytes[0] {
        at += if bytes[at] == b'\\' { 2 } else { 1 };
    }
    (at + 1).min(bytes.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lifetimes_quotes_and_long_strings_are_told_apart() {
        let lines = tokenize_lines("fn f<'a>('\"', 7) // \"x\r\n\n\"one \\\" \\\n // two\" if");
        let tokens = |line: &TokenizedLine| -> Vec<_> {
            line.tokens.iter().copied().filter(|(_, piece)| *piece != TokenKind::Punctuation).collect()
        };
        let first = [
            ("fn", TokenKind::Keyword),
            ("f", TokenKind::Identifier),
            ("a", TokenKind::Identifier),
            ("'\"'", TokenKind::StringLiteral),
            ("7", TokenKind::Number),
            ("// \"x", TokenKind::Comment),
        ];
        assert_eq!(tokens(&lines[0]), first);
        assert_eq!(tokens(&lines[3]), [(" // two\"", TokenKind::StringLiteral), ("if", TokenKind::Keyword)]);
    }
}
