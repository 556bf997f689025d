//! A learner's program, for labs whose nodes run user-written code: its source and its cached parsed form.
//!
//! [`tokenize`] is a simple tokeniser for C-like syntax. It is used for highlighting and for finding the names in a program.

pub mod files;
mod language;

pub use language::{Language, without_markdown_fence};
use std::any::Any;
use std::fmt;
use std::ops::Range;
use std::sync::{Arc, OnceLock};

/// The maximum length of a program, in bytes.
pub const MAX_PROGRAM_BYTES: usize = 256 * 1024;

/// The comment line that marks a program as an external executable. Such a program has no source code, so its text is this line
/// followed by a description.
pub const EXTERNAL_PROGRAM_HEADER: &str = "//! The nodes run an external program.";

/// The source of a learner's program. Clones are cheap and share the parsed form, so running many seeds parses the program only
/// once.
#[derive(Clone)]
pub struct ProgramSource(Arc<ProgramTextAndOrigin>);

// The parsed program is written once and never changed, so a panic cannot leave it half updated.
impl std::panic::UnwindSafe for ProgramSource {}
impl std::panic::RefUnwindSafe for ProgramSource {}

struct ProgramTextAndOrigin {
    source: Box<str>,
    /// The name of the file that the program was loaded from, if any.
    file_name: Option<Box<str>>,
    /// The command-line options with which the user specified an external executable for the nodes to run.
    command_line_options: Vec<String>,
    /// The recorded output of an external program, which allows a replay without the program. The lab defines its encoding.
    recorded_output: Option<Box<str>>,
    cached_parsed_program: OnceLock<Arc<dyn Any + Send + Sync>>,
}

/// An error in a program, with its position.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {text}")]
pub struct ProgramError {
    /// The line, from 1.
    pub line: u32,
    /// The column, from 1, or 0 if only the line is known.
    pub column: u32,
    /// The error message, including how to fix the error.
    pub text: String,
}

impl ProgramError {
    /// The error as it is displayed, with the name of the file if `program` has several.
    pub fn describe_in(&self, program: &str) -> String {
        format!("{}: {}", files::locate(program, self.line), self.text)
    }
}

impl ProgramSource {
    /// Creates a program from its source, normalising line endings to `\n`.
    pub fn new(text: &str) -> Self {
        Self::from_parts(text, None, Vec::new(), None)
    }

    /// Like [`ProgramSource::new`], but remembers the file name for the command that reproduces the run.
    pub fn from_file(text: &str, file: &str) -> Self {
        Self::from_parts(text, Some(file.into()), Vec::new(), None)
    }

    /// Creates a stand-in for the source code of an external executable, with `text` as its description. `options` are the
    /// command-line options with which the user specified the executable. `recording` is its saved output, which allows a replay
    /// without it.
    pub fn for_external_program(text: &str, options: Vec<String>, recording: Option<&str>) -> Self {
        Self::from_parts(text, None, options, recording.map(Box::from))
    }

    fn from_parts(
        text: &str,
        file_name: Option<Box<str>>,
        command_line_options: Vec<String>,
        recorded_output: Option<Box<str>>,
    ) -> Self {
        let text = text.replace("\r\n", "\n").replace('\r', "\n");
        Self(Arc::new(ProgramTextAndOrigin {
            source: text.into(),
            file_name,
            command_line_options,
            recorded_output,
            cached_parsed_program: OnceLock::new(),
        }))
    }

    /// Whether the program is an external executable, in which case the text is only a description of it and not source code.
    pub fn is_external(&self) -> bool {
        self.text().starts_with(EXTERNAL_PROGRAM_HEADER)
    }

    /// The command-line options with which the user specified an external executable for the nodes to run. Empty if the program
    /// was loaded from a file or a shared link instead.
    pub fn command_line_options(&self) -> &[String] {
        &self.0.command_line_options
    }

    /// The recorded output of an external program, if any. It allows the run to be replayed without the program.
    pub fn recorded_output(&self) -> Option<&str> {
        self.0.recorded_output.as_deref()
    }

    /// The file the program was loaded from, if any.
    pub fn file_name(&self) -> Option<&str> {
        self.0.file_name.as_deref()
    }

    /// The source text.
    pub fn text(&self) -> &str {
        &self.0.source
    }

    /// Returns the parsed program, calling `parse` on first use and caching the result for all clones. There is only one cache
    /// slot, so a later call with a different type `T` parses again every time.
    pub fn parse_cached<T: Send + Sync + 'static>(&self, parse: impl Fn(&str) -> T) -> Arc<T> {
        let made = self.0.cached_parsed_program.get_or_init(|| Arc::new(parse(self.text())));
        Arc::clone(made).downcast().unwrap_or_else(|_| Arc::new(parse(self.text())))
    }
}

impl PartialEq for ProgramSource {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0) || self.text() == other.text()
    }
}

impl fmt::Debug for ProgramSource {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} lines of code", self.text().lines().count())
    }
}

/// The names of the timers that a learner's program sets, as found by scanning its source text.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ProgramTimers {
    /// The distinct timer names that appear in the program as string literals.
    pub literal_timer_names: Vec<String>,
    /// Whether the program also sets a timer whose name is not a string literal. If so, any timer name may be valid.
    pub has_computed_timer_names: bool,
}

impl ProgramTimers {
    /// Scans the program `text` for calls to `function`, which sets a timer, and collects the timer names passed as its first
    /// argument.
    pub fn from_source(text: &str, function: &str) -> Self {
        let is_code = |(word, piece): &(&str, TokenKind)| *piece != TokenKind::Comment && !word.is_empty();
        let tokens: Vec<_> = Language::of(text)
            .tokenize(text)
            .map(|(range, piece)| (text[range].trim(), piece))
            .filter(is_code)
            .collect();
        let mut timers = Self::default();
        for index in (0..tokens.len()).filter(|index| tokens[*index] == (function, TokenKind::Identifier)) {
            let literal = match &tokens[index + 1..] {
                [("(", _), (literal, TokenKind::StringLiteral), (next, _), ..] if next.starts_with(',') => {
                    ['"', '\''].into_iter().find_map(|quote| literal.strip_prefix(quote)?.strip_suffix(quote))
                }
                _ => None,
            };
            match literal {
                Some(name) if timers.literal_timer_names.iter().any(|known| known == name) => {}
                Some(name) => timers.literal_timer_names.push(name.to_owned()),
                None => timers.has_computed_timer_names = true,
            }
        }
        timers
    }
}

// --- tokeniser ---

/// The kind of a token.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TokenKind {
    /// An identifier, such as `request`.
    Identifier,
    /// A keyword, such as `if`.
    Keyword,
    /// A number literal.
    Number,
    /// A string or character literal.
    StringLiteral,
    /// A line or block comment.
    Comment,
    /// Anything else, including punctuation and whitespace.
    Punctuation,
}

/// A program that dodges a task instead of solving it.
#[derive(Clone, Debug)]
pub struct TrivialProgram {
    /// Completes “a program that …”, as in `never responds`.
    pub what: &'static str,
    /// The program itself.
    pub source: ProgramSource,
    /// What a teacher can do so that it fails, as a sentence without a full stop.
    pub advice: &'static str,
}

impl TrivialProgram {
    /// Describes the program with this source text.
    pub fn new(what: &'static str, source: &str, advice: &'static str) -> Self {
        Self { what, source: ProgramSource::new(source), advice }
    }
}

const KEYWORDS: &[&str] = &[
    "fn", "let", "const", "if", "else", "for", "in", "while", "loop", "do", "until", "break", "continue",
    "return", "switch", "true", "false", "this", "throw", "try", "catch",
];

/// Splits a Rhai program into tokens with their byte ranges. The ranges cover the whole text, in order.
pub fn tokenize(text: &str) -> impl Iterator<Item = (Range<usize>, TokenKind)> {
    Language::Rhai.tokenize(text)
}

/// Returns the byte length and the kind of the first token.
fn first_token(text: &str) -> (usize, TokenKind) {
    let until = |end: fn(char) -> bool| text.find(end).unwrap_or(text.len());
    let is_word = |c: char| c.is_alphanumeric() || c == '_';
    match text.chars().next().unwrap_or(' ') {
        '/' if text.starts_with("//") => (until(|c| c == '\n'), TokenKind::Comment),
        '/' if text.starts_with("/*") => {
            (text.find("*/").map_or(text.len(), |end| end + 2), TokenKind::Comment)
        }
        quote @ ('"' | '`' | '\'') => (string_literal_len(text, quote), TokenKind::StringLiteral),
        c if c.is_ascii_digit() => (text.find(|c| !is_word(c)).unwrap_or(text.len()), TokenKind::Number),
        c if is_word(c) => {
            let end = text.find(|c| !is_word(c)).unwrap_or(text.len());
            (end, if KEYWORDS.contains(&&text[..end]) { TokenKind::Keyword } else { TokenKind::Identifier })
        }
        c => {
            let is_mark = |c: char| !is_word(c) && !matches!(c, '"' | '`' | '\'' | '/');
            let rest = &text[c.len_utf8()..];
            (c.len_utf8() + rest.find(|c| !is_mark(c)).unwrap_or(rest.len()), TokenKind::Punctuation)
        }
    }
}

/// Returns the byte length of the string literal that `quote` opens at the start of `text`.
fn string_literal_len(text: &str, quote: char) -> usize {
    let mut escaped = false;
    for (at, letter) in text.char_indices().skip(1) {
        match letter {
            _ if escaped => escaped = false,
            '\\' => escaped = true,
            '\n' if quote != '`' => return at,
            _ if letter == quote => return at + letter.len_utf8(),
            _ => {}
        }
    }
    text.len()
}

/// Iterates over the identifiers in a program and the contents of its string literals that look like identifiers, including
/// repeats. Words longer than 24 bytes are skipped.
pub fn identifier_like_words(text: &str) -> impl Iterator<Item = &str> {
    let word = |(range, piece): (Range<usize>, TokenKind)| {
        let word = text.get(range)?;
        match piece {
            TokenKind::Identifier => Some(word),
            TokenKind::StringLiteral => word.get(1..word.len().saturating_sub(1)),
            _ => None,
        }
    };
    Language::of(text).tokenize(text).filter_map(word).filter(|word| {
        (1..=24).contains(&word.len()) && word.chars().all(|c| c.is_alphanumeric() || "_-?!".contains(c))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::cell::Cell;

    #[test]
    fn pieces_are_all_of_a_text() {
        let text = "fn start() { // why\n  send(\"n2\", `a ${1}`); /* é */ x1 = 12 / 4; 'no end\n \"\\\"\"";
        let all: String = tokenize(text).map(|(range, _)| &text[range]).collect();
        assert_eq!(all, text);
        let of =
            |piece| tokenize(text).filter(move |(_, found)| *found == piece).map(|(range, _)| &text[range]);
        assert_eq!(of(TokenKind::Comment).collect::<Vec<_>>(), ["// why", "/* é */"]);
        assert_eq!(
            of(TokenKind::StringLiteral).collect::<Vec<_>>(),
            ["\"n2\"", "`a ${1}`", "'no end", "\"\\\"\""]
        );
        assert_eq!(of(TokenKind::Number).collect::<Vec<_>>(), ["12", "4"]);
        assert_eq!(identifier_like_words(text).collect::<Vec<_>>(), ["start", "send", "n2", "x1"]);
    }

    #[test]
    fn timer_names_are_found_in_calls() {
        let scan = |text| ProgramTimers::from_source(text, "set");
        let literal = scan(r#"set("a", 1); /* set("b", 1) */ set( "c" , 2); set("a", 3); log("d")"#);
        assert_eq!(
            (literal.literal_timer_names, literal.has_computed_timer_names),
            (vec!["a".into(), "c".into()], false)
        );
        for text in ["set(NAME, 1)", r#"set("a" + b, 1)"#, "set(`a${b}`, 1)", "set"] {
            assert!(
                scan(text).has_computed_timer_names && scan(text).literal_timer_names.is_empty(),
                "{text}"
            );
        }
    }

    #[test]
    fn copies_are_read_once() {
        let (code, times) = (ProgramSource::new("a\r\nb"), Cell::new(0));
        let lines = |text: &str| {
            times.set(times.get() + 1);
            text.lines().count()
        };
        assert_eq!((*code.clone().parse_cached(lines), *code.parse_cached(lines), times.get()), (2, 2, 1));
        // A different result type bypasses the cache.
        assert!(!*code.parse_cached(str::is_empty));
        assert_eq!(code, ProgramSource::new("a\nb"));
        assert_ne!(code, ProgramSource::new("a"));
    }
}
