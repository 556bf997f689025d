//! Tells Python, Rhai and SQL apart by the source alone, because a link or a pasted program has no file name.

use super::{TokenKind, first_token, string_literal_len};
use std::borrow::Cow;
use std::ops::Range;

/// The language of a learner's program.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Language {
    Rhai,
    Python,
    /// An SQL script, whose statements the clients send to a database.
    Sql,
}

const PYTHON_KEYWORDS: &str = "False None True and as assert async await break class continue def del elif else except \
    finally for from global if import in is lambda nonlocal not or pass raise return try while with yield";

const SQL_KEYWORDS: &str = "abort and begin commit committed create delete false for from if in insert into is isolation key \
    level not null on or primary read repeatable retry rollback select serializable set stop table transaction true unique update \
    values where";

impl Language {
    /// The language of `source`, which need not be valid. Text that gives no clue counts as Rhai.
    pub fn of(source: &str) -> Self {
        Self::detect(source).unwrap_or(Self::Rhai)
    }

    /// The language of `source`, or `None` if it gives no clue.
    ///
    /// Every Rhai program has an `fn` and every Python program a `class`, so the first of those decides. The comments and strings
    /// of both languages are skipped. In an unfinished program, other keywords decide, and failing that, the style of comment.
    pub fn detect(source: &str) -> Option<Self> {
        let source = &*without_markdown_fence(source);
        if super::files::has_headers(source) {
            return Some(Self::Python);
        }
        if is_sql(source) {
            return Some(Self::Sql);
        }

        let (mut by_keyword, mut by_comment) = (None, None);
        let (mut rest, mut starts_line) = (source.trim_start_matches('\u{feff}').trim_start(), true);
        while !rest.is_empty() {
            let (language, (length, kind)) = match rest.as_bytes() {
                [b'/', b'*', ..] => (Self::Rhai, (nested_comment_len(rest), TokenKind::Comment)),
                [b'/', b'/', ..] | [b'#', b'{', ..] | [b'`', ..] => (Self::Rhai, first_token(rest)),
                _ => (Self::Python, first_python_token(rest)),
            };
            let (token, after) = rest.split_at(length);
            let next = after.trim_start_matches([' ', '\t', '\u{a0}']);
            let precedes_name = || !next.is_empty() && first_python_token(next).1 == TokenKind::Identifier;
            match token {
                "fn" if precedes_name() => return Some(Self::Rhai),
                "class" if starts_line && precedes_name() => return Some(Self::Python),
                "fn" | "const" | "let" | "this" => by_keyword = by_keyword.or(Some(Self::Rhai)),
                "class" | "def" | "async" | "from" | "import" | "self" if starts_line => {
                    by_keyword = by_keyword.or(Some(Self::Python));
                }
                _ if kind == TokenKind::Comment || token.starts_with("\"\"\"") => {
                    by_comment = by_comment.or(Some(language));
                }
                _ => {}
            }
            rest = after.trim_start();
            starts_line = after[..after.len() - rest.len()].contains(['\n', '\r']);
        }
        by_keyword.or(by_comment)
    }

    pub fn name(self) -> &'static str {
        match self {
            Self::Rhai => "Rhai",
            Self::Python => "Python",
            Self::Sql => "SQL",
        }
    }

    /// The extension of a source file, without the dot.
    pub fn extension(self) -> &'static str {
        match self {
            Self::Rhai => "rhai",
            Self::Python => "py",
            Self::Sql => "sql",
        }
    }

    /// The variable that holds a node's state.
    pub fn state_variable(self) -> &'static str {
        match self {
            Self::Rhai => "this",
            Self::Python | Self::Sql => "self",
        }
    }

    /// Splits a program into tokens with their byte ranges. The ranges cover the whole text, in order.
    pub fn tokenize(self, text: &str) -> impl Iterator<Item = (Range<usize>, TokenKind)> {
        let mut from = 0;
        std::iter::from_fn(move || {
            let rest = text.get(from..).filter(|rest| !rest.is_empty())?;
            let (length, kind) = match self {
                Self::Rhai => first_token(rest),
                Self::Python => first_python_token(rest),
                Self::Sql => first_sql_token(rest),
            };
            from += length;
            Some((from - length..from, kind))
        })
    }
}

/// Whether `source` starts with an SQL comment, or with CREATE TABLE.
fn is_sql(source: &str) -> bool {
    let source = source.trim_start_matches('\u{feff}');
    let tokens = Language::Sql.tokenize(source).map(|(range, _)| source[range].trim());
    let mut words = tokens.filter(|token| !token.is_empty() && !token.starts_with("/*"));

    let first = words.next().unwrap_or_default();
    let creates_table = first.eq_ignore_ascii_case("create")
        && words.next().is_some_and(|word| word.eq_ignore_ascii_case("table"));
    first.starts_with("--") || creates_table
}

/// Returns the byte length and the kind of the first token.
fn first_sql_token(text: &str) -> (usize, TokenKind) {
    if text.starts_with("--") {
        return (text.find('\n').unwrap_or(text.len()), TokenKind::Comment);
    }
    if text.starts_with("/*") {
        return first_token(text);
    }

    match first_python_token(text) {
        (length, TokenKind::Keyword | TokenKind::Identifier) => {
            let is_keyword =
                SQL_KEYWORDS.split(' ').any(|keyword| keyword.eq_ignore_ascii_case(&text[..length]));
            (length, if is_keyword { TokenKind::Keyword } else { TokenKind::Identifier })
        }
        (_, TokenKind::Comment) => (1, TokenKind::Punctuation),
        token => token,
    }
}

/// Blanks the fence lines of a program that was copied from Markdown together with them. Line numbers stay the same.
pub fn without_markdown_fence(source: &str) -> Cow<'_, str> {
    const FENCES: [&str; 2] = ["```", "~~~"];
    let is_fence = |line: &str| FENCES.iter().any(|fence| line.trim_start().starts_with(fence));
    let mut lines = source.trim_start_matches('\u{feff}').trim().lines();
    let [has_opening, has_closing] = [lines.next(), lines.next_back()].map(|line| line.is_some_and(is_fence));
    if !has_opening && !has_closing {
        return source.into();
    }
    let mut lines: Vec<&str> = source.trim_start_matches('\u{feff}').split('\n').collect();
    let is_filled = |line: &&str| !line.trim().is_empty();
    let ends = [lines.iter().position(is_filled), lines.iter().rposition(is_filled)];
    for index in ends.into_iter().flatten() {
        if is_fence(lines[index]) {
            lines[index] = "";
        }
    }
    lines.join("\n").into()
}

/// The byte length of the Rhai block comment at the start of `text`. Such comments can be nested.
fn nested_comment_len(text: &str) -> usize {
    let (mut depth, mut at) = (1, 2);
    while depth > 0 && at < text.len() {
        (depth, at) = match text.as_bytes()[at..] {
            [b'/', b'*', ..] => (depth + 1, at + 2),
            [b'*', b'/', ..] => (depth - 1, at + 2),
            _ => (depth, at + 1),
        };
    }
    at
}

/// Returns the byte length and the kind of the first token. Each punctuation mark is a token, and so is a run of white space.
fn first_python_token(text: &str) -> (usize, TokenKind) {
    let until = |is_end: fn(char) -> bool| text.find(is_end).unwrap_or(text.len());
    let (word, after) = text.split_at(until(|c| !c.is_alphanumeric() && c != '_'));
    let is_prefix =
        || ["", "f", "r", "b", "u", "fr", "rf", "br", "rb"].iter().any(|it| word.eq_ignore_ascii_case(it));
    if after.starts_with(['"', '\'']) && is_prefix() {
        return (word.len() + python_string_len(after), TokenKind::StringLiteral);
    }
    match text.chars().next().unwrap_or(' ') {
        '#' => (until(|c| c == '\n'), TokenKind::Comment),
        c if c.is_whitespace() => (until(|c| !c.is_whitespace()), TokenKind::Punctuation),
        c if word.is_empty() => (c.len_utf8(), TokenKind::Punctuation),
        c if c.is_ascii_digit() => (word.len(), TokenKind::Number),
        _ if PYTHON_KEYWORDS.split(' ').any(|keyword| keyword == word) => (word.len(), TokenKind::Keyword),
        _ => (word.len(), TokenKind::Identifier),
    }
}

/// The byte length of the string literal whose opening quote is at the start of `text`.
fn python_string_len(text: &str) -> usize {
    let (quote, triple) = if text.starts_with('"') { ('"', "\"\"\"") } else { ('\'', "'''") };
    if !text.starts_with(triple) {
        return string_literal_len(text, quote);
    }
    let mut at = triple.len();
    while at < text.len() && !text.as_bytes()[at..].starts_with(triple.as_bytes()) {
        at += if text.as_bytes()[at] == b'\\' { 2 } else { 1 };
    }
    (at + triple.len()).min(text.len())
}
