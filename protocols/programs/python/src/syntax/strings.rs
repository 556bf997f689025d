//! Parses string literals: escapes, implicit concatenation and f-strings.

use super::ast::{Expr, ExprId, Literal};
use super::lexer::{Kind, Token, opening_quote, tokenize};
use super::parser::Parser;
use super::{Parsed, Position};

/// The unread part of one literal.
struct Body<'a> {
    rest: &'a str,
    at: Position,
    is_raw: bool,
    is_bytes: bool,
    is_formatted: bool,
}

/// The finished parts of a string, and the plain text after them.
#[derive(Default)]
struct Parts {
    finished: Vec<ExprId>,
    text: String,
}

impl<'a> Body<'a> {
    fn new(token: Token<'a>) -> Self {
        let (prefix, quoted) = token.text.split_at(token.text.find(['"', '\'']).unwrap_or(0));
        let quotes = opening_quote(quoted).len();
        let [is_raw, is_bytes, is_formatted] =
            [['r', 'R'], ['b', 'B'], ['f', 'F']].map(|letter| prefix.contains(letter));
        Self { rest: &quoted[quotes..quoted.len() - quotes], at: token.at, is_raw, is_bytes, is_formatted }
    }

    fn take(&mut self, bytes: usize) -> &'a str {
        let (taken, rest) = self.rest.split_at(bytes);
        self.rest = rest;
        taken
    }

    fn next(&mut self) -> Option<char> {
        self.rest.chars().next().inspect(|c| _ = self.take(c.len_utf8()))
    }

    fn eat(&mut self, character: char) -> bool {
        self.rest.starts_with(character) && self.next().is_some()
    }

    /// Decodes what follows a backslash. An unknown escape stands for itself.
    fn escape(&mut self) -> Parsed<char> {
        for (letter, meaning) in "ntr\\'\"abfv".chars().zip("\n\t\r\\'\"\x07\x08\x0c\x0b".chars()) {
            if self.eat(letter) {
                return Ok(meaning);
            }
        }
        let (radix, length) = match self.rest.chars().next() {
            Some('0'..='7') => (8, 3),
            _ if self.eat('x') => (16, 2),
            _ if self.is_bytes => return Ok('\\'),
            _ if self.eat('u') => (16, 4),
            _ if self.eat('U') => (16, 8),
            Some('N') => return self.at.unsupported("the escape \\N{...}"),
            _ => return Ok('\\'),
        };
        let digits = self.take(self.rest.chars().take(length).take_while(|c| c.is_digit(radix)).count());
        if radix == 16 && digits.len() < length {
            return self.at.error("truncated escape in a string literal");
        }
        let character = u32::from_str_radix(digits, radix).ok().and_then(char::from_u32);
        character.map_or_else(|| self.at.unsupported("a surrogate or out-of-range code point"), Ok)
    }

    /// Takes the expression at the start of a replacement field.
    fn field_source(&mut self) -> Parsed<&'a str> {
        let (mut end, mut depth, mut quote) = (0, 0, None);
        loop {
            match self.rest.as_bytes()[end..] {
                [] => {
                    return self
                        .at
                        .error("f-string: expecting '}' (inside the braces, use the other kind of quotes)");
                }
                [byte, ..] if quote.is_some() => quote = quote.filter(|&open| open != byte),
                [byte @ (b'"' | b'\''), ..] => quote = Some(byte),
                [b'=' | b'!' | b'<' | b'>', b'=', ..] => end += 1,
                [b'}' | b':' | b'!' | b'=', ..] if depth == 0 => return Ok(self.take(end)),
                [b')' | b']', ..] if depth == 0 => return self.at.error("f-string: unmatched bracket"),
                [b'(' | b'[' | b'{', ..] => depth += 1,
                [b')' | b']' | b'}', ..] => depth -= 1,
                _ => {}
            }
            end += 1;
        }
    }
}

impl Parser<'_> {
    /// One or more adjacent string literals.
    pub fn strings(&mut self) -> Parsed<ExprId> {
        let Body { at, is_bytes, .. } = Body::new(self.peek());
        let mut parts = Parts::default();
        while self.peek().kind == Kind::String {
            let mut body = Body::new(self.advance());
            if body.is_bytes != is_bytes {
                return at.error("cannot mix bytes and nonbytes literals");
            }
            if is_bytes && !body.rest.is_ascii() {
                return at.error("bytes can only contain ASCII literal characters");
            }
            self.string_body(&mut body, &mut parts, false)?;
        }
        if is_bytes {
            return Ok(
                self.add(at, Expr::Literal(Literal::Bytes(parts.text.chars().map(|c| c as u8).collect())))
            );
        }
        Ok(self.join(at, parts))
    }

    fn finish_text(&mut self, at: Position, parts: &mut Parts) {
        if !parts.text.is_empty() {
            parts.finished.push(self.add(at, Expr::Literal(Literal::Str(std::mem::take(&mut parts.text)))));
        }
    }

    fn join(&mut self, at: Position, mut parts: Parts) -> ExprId {
        if parts.finished.is_empty() {
            return self.add(at, Expr::Literal(Literal::Str(parts.text)));
        }
        self.finish_text(at, &mut parts);
        self.add(at, Expr::Joined(parts.finished))
    }

    fn string_body(&mut self, body: &mut Body, parts: &mut Parts, in_spec: bool) -> Parsed<()> {
        while !(in_spec && body.rest.starts_with('}'))
            && let Some(character) = body.next()
        {
            match character {
                '\\' if !body.is_raw && body.eat('\n') => {}
                '\\' if !body.is_raw => parts.text.push(body.escape()?),
                '{' if body.is_formatted && !body.eat('{') => {
                    self.nested(|parser| parser.field(body, parts))?
                }
                '}' if body.is_formatted && !body.eat('}') => {
                    return body.at.error("f-string: single '}' is not allowed");
                }
                _ => parts.text.push(character),
            }
        }
        Ok(())
    }

    fn field(&mut self, body: &mut Body, parts: &mut Parts) -> Parsed<()> {
        let (at, source) = (body.at, body.field_source()?);
        if source.trim().is_empty() {
            return at.error("f-string: empty expression not allowed");
        }
        let enclosed = format!("({source})");
        let tokens = tokenize(&enclosed, at)?;
        let value = Parser::new(tokens, self.depth, self.expressions).atom()?;
        let (mut conversion, mut spec) = (None, None);
        if body.eat('=') {
            parts.text.extend([source, "=", body.take(body.rest.len() - body.rest.trim_start().len())]);
            conversion = body.rest.starts_with('}').then_some('r');
        }
        if body.eat('!') {
            conversion = body.next();
            if !matches!(conversion, Some('r' | 's' | 'a')) {
                return at.error("f-string: invalid conversion character: expected 's', 'r', or 'a'");
            }
        }
        if body.eat(':') {
            let mut spec_parts = Parts::default();
            self.string_body(body, &mut spec_parts, true)?;
            spec = Some(self.join(at, spec_parts));
        }
        if !body.eat('}') {
            return at.error("f-string: expecting '}'");
        }
        self.finish_text(at, parts);
        parts.finished.push(self.add(at, Expr::Formatted { value, conversion, spec }));
        Ok(())
    }
}
