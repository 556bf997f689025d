//! Splits source text into tokens, and turns indentation into `Indent` and `Dedent`.

use num_bigint::BigInt;

use super::ast::Literal;
use super::{Parsed, Position};
use crate::limits::{MAX_IDENTIFIER_BYTES, MAX_INT_DIGITS};

#[rustfmt::skip]
pub const KEYWORDS: &[&str] = &[
    "False", "None", "True", "and", "as", "assert", "async", "await", "break", "class", "continue", "def", "del", "elif",
    "else", "except", "finally", "for", "from", "global", "if", "import", "in", "is", "lambda", "nonlocal", "not", "or",
    "pass", "raise", "return", "try", "while", "with", "yield",
];
/// An operator comes before its prefixes.
#[rustfmt::skip]
const OPERATORS: &[&str] = &[
    "(", ")", ",", "[", "]", "{", "}", "...", ".", ":=", ":", "==", "=", "**=", "//=", ">>=", "<<=", "!=", "<=", ">=", "->",
    "+=", "-=", "*=", "/=", "%=", "&=", "|=", "^=", "@=", "**", "//", "<<", ">>", "+", "-", "*", "/", "%", "&", "|", "^", "~",
    "<", ">", ";", "@",
];

#[derive(Clone, Copy, PartialEq)]
pub enum Kind {
    Name,
    /// A keyword or an operator.
    Symbol,
    Number,
    /// A string literal with its prefix and quotes.
    String,
    Newline,
    Indent,
    Dedent,
    End,
}

#[derive(Clone, Copy)]
pub struct Token<'a> {
    pub kind: Kind,
    pub text: &'a str,
    pub at: Position,
}

/// Indentation measured in two ways. If they order two lines differently, the meaning depends on the width of a tab.
#[derive(Clone, Copy, Default)]
struct Indentation {
    columns: usize,
    characters: usize,
}

struct Lexer<'a> {
    rest: &'a str,
    at: Position,
    tokens: Vec<Token<'a>>,
    indents: Vec<Indentation>,
    brackets: Vec<(&'a str, Position)>,
}

/// `source` has only `\n` line endings, and starts at `at`.
pub fn tokenize(source: &str, at: Position) -> Parsed<Vec<Token<'_>>> {
    let mut lexer = Lexer { rest: source, at, tokens: Vec::new(), indents: Vec::new(), brackets: Vec::new() };
    lexer.start_line()?;
    while let Some(first) = lexer.rest.chars().next() {
        lexer.token(first)?;
    }
    if let Some((bracket, at)) = lexer.brackets.pop() {
        return at.error(&format!("'{bracket}' was never closed"));
    }
    lexer.end_line();
    while lexer.indents.pop().is_some() {
        lexer.emit(Kind::Dedent, 0);
    }
    lexer.emit(Kind::End, 0);
    Ok(lexer.tokens)
}

impl<'a> Lexer<'a> {
    fn skip(&mut self, bytes: usize) -> &'a str {
        let (text, rest) = self.rest.split_at(bytes);
        for character in text.chars() {
            match character {
                '\n' => self.at = Position { line: self.at.line + 1, column: 1 },
                _ => self.at.column += 1,
            }
        }
        self.rest = rest;
        text
    }

    fn emit(&mut self, kind: Kind, bytes: usize) {
        let at = self.at;
        let text = self.skip(bytes);
        self.tokens.push(Token { kind, text, at });
    }

    fn span(&self, accepts: fn(char) -> bool) -> usize {
        self.rest.find(|c| !accepts(c)).unwrap_or(self.rest.len())
    }

    fn token(&mut self, first: char) -> Parsed<()> {
        match first {
            ' ' | '\t' | '\x0c' => _ = self.skip(1),
            '#' => _ = self.skip(self.span(|c| c != '\n')),
            '\n' if !self.brackets.is_empty() => _ = self.skip(1),
            '\n' => {
                self.end_line();
                self.skip(1);
                self.start_line()?;
            }
            '\\' if self.rest.starts_with("\\\n") => _ = self.skip(2),
            '\\' => return self.at.error("unexpected character after line continuation character"),
            '"' | '\'' => self.string(0)?,
            '0'..='9' => self.number(),
            '.' if self.rest.as_bytes().get(1).is_some_and(u8::is_ascii_digit) => self.number(),
            _ if first == '_' || first.is_alphabetic() => self.word()?,
            _ => self.operator(first)?,
        }
        Ok(())
    }

    fn end_line(&mut self) {
        if self.tokens.last().is_some_and(|token| token.kind != Kind::Newline) {
            self.emit(Kind::Newline, 0);
        }
    }

    fn start_line(&mut self) -> Parsed<()> {
        let blank = self.skip(self.span(|c| matches!(c, ' ' | '\t' | '\x0c')));
        // Other white space is left for `operator`, which names the character.
        if self.rest.chars().next().is_none_or(|c| c == '#' || c.is_whitespace()) {
            return Ok(());
        }
        let blank = blank.rsplit('\x0c').next().unwrap_or(blank);
        let columns =
            blank.bytes().fold(0, |column, byte| if byte == b'\t' { column / 8 * 8 + 8 } else { column + 1 });
        let mut enclosing = self.indents.last().copied().unwrap_or_default();
        if columns > enclosing.columns {
            self.indents.push(Indentation { columns, characters: blank.len() });
            self.emit(Kind::Indent, 0);
        }
        while columns < enclosing.columns {
            self.indents.pop();
            self.emit(Kind::Dedent, 0);
            enclosing = self.indents.last().copied().unwrap_or_default();
            if columns > enclosing.columns {
                return self.at.indentation_error("unindent does not match any outer indentation level");
            }
        }
        if columns.cmp(&enclosing.columns) != blank.len().cmp(&enclosing.characters) {
            return Err(self
                .at
                .syntax_error("TabError", "inconsistent use of tabs and spaces in indentation"));
        }
        Ok(())
    }

    fn word(&mut self) -> Parsed<()> {
        let (word, after) = self.rest.split_at(self.span(|c| c == '_' || c.is_alphanumeric()));
        if word.len() > MAX_IDENTIFIER_BYTES {
            return self.at.error(&format!("a name has at most {MAX_IDENTIFIER_BYTES} characters"));
        }
        let prefixes = ["r", "u", "b", "f", "rb", "br", "rf", "fr"];
        if after.starts_with(['"', '\'']) && prefixes.iter().any(|prefix| prefix.eq_ignore_ascii_case(word)) {
            return self.string(word.len());
        }
        self.emit(if KEYWORDS.contains(&word) { Kind::Symbol } else { Kind::Name }, word.len());
        Ok(())
    }

    fn number(&mut self) {
        let bytes = self.rest.as_bytes();
        let is_decimal = radix(self.rest) == 10;
        let mut seen_point = !is_decimal;
        let continues = |&index: &usize| match bytes[index] {
            b'.' => !std::mem::replace(&mut seen_point, true),
            b'+' | b'-' => is_decimal && bytes[index - 1].eq_ignore_ascii_case(&b'e'),
            byte => byte == b'_' || byte.is_ascii_alphanumeric(),
        };
        self.emit(Kind::Number, (0..bytes.len()).take_while(continues).count());
    }

    fn string(&mut self, prefix: usize) -> Parsed<()> {
        let quote = opening_quote(&self.rest[prefix..]).as_bytes();
        let mut end = prefix + quote.len();
        loop {
            match &self.rest.as_bytes()[end..] {
                rest if rest.starts_with(quote) => break,
                [] | [b'\n', ..] if quote.len() == 1 => {
                    return self
                        .at
                        .error(&format!("unterminated string literal (detected at line {})", self.at.line));
                }
                [] => return self.at.error("unterminated triple-quoted string literal"),
                [b'\\', _, ..] => end += 2,
                _ => end += 1,
            }
        }
        self.emit(Kind::String, end + quote.len());
        Ok(())
    }

    fn operator(&mut self, first: char) -> Parsed<()> {
        let Some(&operator) = OPERATORS.iter().find(|&&operator| self.rest.starts_with(operator)) else {
            let code = u32::from(first);
            return self.at.error(&match first {
                '!'..='~' => "invalid syntax".to_owned(),
                '\u{a0}' => {
                    "invalid non-printable character U+00A0 (a no-break space: replace it with a space)"
                        .to_owned()
                }
                _ if first.escape_debug().len() > 1 => {
                    format!("invalid non-printable character U+{code:04X}")
                }
                _ => format!("invalid character '{first}' (U+{code:04X})"),
            });
        };
        match operator {
            "(" | "[" | "{" => self.brackets.push((operator, self.at)),
            ")" | "]" | "}" => match self.brackets.pop() {
                None => return self.at.error(&format!("unmatched '{operator}'")),
                Some((open, _)) if matches!((open, operator), ("(", ")") | ("[", "]") | ("{", "}")) => {}
                Some((open, _)) => {
                    return self.at.error(&format!(
                        "closing parenthesis '{operator}' does not match opening parenthesis '{open}'"
                    ));
                }
            },
            _ => {}
        }
        self.emit(Kind::Symbol, operator.len());
        Ok(())
    }
}

/// The one or three quotation marks at the start of `text`.
pub fn opening_quote(text: &str) -> &str {
    &text[..if text.starts_with("'''") || text.starts_with("\"\"\"") { 3 } else { 1 }]
}

fn radix(number: &str) -> u32 {
    match number.as_bytes() {
        [b'0', b'x' | b'X', ..] => 16,
        [b'0', b'o' | b'O', ..] => 8,
        [b'0', b'b' | b'B', ..] => 2,
        _ => 10,
    }
}

pub fn number_value(Token { text, at, .. }: Token) -> Parsed<Literal> {
    let digits = text.replace('_', "");
    let value = match radix(text) {
        _ if text.ends_with(['j', 'J']) => digits[..digits.len() - 1].parse().ok().map(Literal::Imaginary),
        _ if digits.len() > MAX_INT_DIGITS => {
            return at.error(&format!("a number has at most {MAX_INT_DIGITS} digits"));
        }
        _ if text.ends_with('_') || text.contains("__") => None,
        10 if text.contains(['.', 'e', 'E']) => digits.parse().ok().map(Literal::Float),
        10 if text.starts_with('0') && digits.bytes().any(|digit| digit != b'0') => {
            return at.error("leading zeros in decimal integer literals are not permitted");
        }
        10 => BigInt::parse_bytes(digits.as_bytes(), 10).map(Literal::Int),
        radix => BigInt::parse_bytes(&digits.as_bytes()[2..], radix).map(Literal::Int),
    };
    value.map_or_else(|| at.error("invalid decimal literal"), Ok)
}
