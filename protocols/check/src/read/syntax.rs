//! A streaming parser for EDN and JSON.
//!
//! A [`StreamingParser`] parses the next event onto its [`ParsedValueArena`]. An event is the next top-level value, or the next element of
//! a top-level list, so one map per line and one list of maps are handled alike.
//!
//! All of JSON is supported, and all EDN that Clojure's printers emit: comments, commas as whitespace, tags (which
//! are ignored), `#_` and metadata (which are skipped with their value), sets, characters, ratios and symbols. Any
//! scalar other than a string or a 64-bit integer is kept as written.

use super::error::{ReadError, ReadErrorCause};
use super::source::{ByteSource, LineColumn};
use super::value_arena::{ParsedValueArena, ParsedValueKind};
use super::{MAX_NESTING_DEPTH, MAX_TOKEN_BYTES, MAX_VALUES_PER_EVENT, unicode_spaces};
use text::shorten;

/// The syntax to parse.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum InputSyntax {
    Edn,
    Json,
}

/// An opening delimiter that has yet to be closed.
#[derive(Clone, Copy, Debug)]
struct OpenDelimiter {
    collection_name: &'static str,
    closing_byte: u8,
    opened_at: LineColumn,
}

impl OpenDelimiter {
    fn unclosed_error_cause(self) -> ReadErrorCause {
        let LineColumn { line, column } = self.opened_at;
        ReadErrorCause::Unclosed {
            what: self.collection_name,
            close: self.closing_byte as char,
            line,
            column,
        }
    }
}

/// What one parsing step found: a value, something to skip, or a closing delimiter.
enum ParseValueOutcome {
    /// A value was parsed and added to the arena.
    ValueAdded,
    /// The input held no value, only something to ignore: a `#!` comment, a `#_` discard or `^` metadata.
    SkippedCommentOrMetadata,
    /// The enclosing collection was closed.
    CollectionClosed,
}

/// Parses an EDN or JSON history one event at a time, without loading the whole file.
pub(crate) struct StreamingParser<'s, 'a> {
    source: &'s mut ByteSource<'a>,
    dialect: InputSyntax,
    parsed_values: ParsedValueArena,
    token_buffer: Vec<u8>,
    /// The opening delimiter of the top-level list whose elements are being read as events, or `None` outside such a list.
    top_level_list: Option<OpenDelimiter>,
}

impl<'s, 'a> StreamingParser<'s, 'a> {
    pub(crate) fn new(source: &'s mut ByteSource<'a>, dialect: InputSyntax) -> Self {
        Self {
            source,
            dialect,
            parsed_values: ParsedValueArena::default(),
            token_buffer: Vec::new(),
            top_level_list: None,
        }
    }

    /// Parses the next event, which is a top-level value or an element of a top-level list. Returns its parsed values and where
    /// it starts, or `None` at the end of the file.
    ///
    /// # Errors
    /// On a syntax error.
    pub(crate) fn next_event(&mut self) -> Result<Option<(&ParsedValueArena, LineColumn)>, ReadError> {
        loop {
            self.parsed_values.clear();
            self.skip_blanks();
            let location = self.source.location();
            let Some(byte) = self.source.peek() else { return self.check_end_of_input().map(|()| None) };
            if self.top_level_list.is_none() && matches!(byte, b'[' | b'(') {
                self.source.next_byte();
                self.top_level_list = Some(OpenDelimiter {
                    collection_name: "list",
                    closing_byte: if byte == b'[' { b']' } else { b')' },
                    opened_at: location,
                });
                continue;
            }
            match self.parse_value(self.top_level_list, 0)? {
                ParseValueOutcome::ValueAdded => return Ok(Some((&self.parsed_values, location))),
                ParseValueOutcome::SkippedCommentOrMetadata => {}
                ParseValueOutcome::CollectionClosed => self.top_level_list = None,
            }
        }
    }

    /// Parses the next value, or returns `None` at the end of the input. Unlike [`Self::next_event`], this returns a top-level
    /// list as one value instead of one element at a time.
    ///
    /// # Errors
    /// On a syntax error.
    pub(crate) fn parse_single_value(&mut self) -> Result<Option<&ParsedValueArena>, ReadError> {
        self.parsed_values.clear();
        loop {
            self.skip_blanks();
            if self.source.peek().is_none() {
                return Ok(None);
            }
            if matches!(self.parse_value(None, 0)?, ParseValueOutcome::ValueAdded) {
                return Ok(Some(&self.parsed_values));
            }
        }
    }

    fn check_end_of_input(&mut self) -> Result<(), ReadError> {
        if let Some(failure) = self.source.take_io_error() {
            return Err(failure);
        }
        self.top_level_list.map_or(Ok(()), |open| Err(self.error_here(open.unclosed_error_cause())))
    }

    fn error_here(&self, cause: ReadErrorCause) -> ReadError {
        ReadError::at_location(self.source.location(), cause)
    }

    fn skip_blanks(&mut self) {
        loop {
            self.source.skip_while(|byte| matches!(byte, b' ' | b'\t' | b'\r' | b',' | 0x0b | 0x0c));
            let Some(byte) = self.source.peek() else { return };
            match byte {
                b'\n' => {
                    self.source.next_byte();
                }
                b';' if self.dialect == InputSyntax::Edn => self.source.skip_line(),
                _ if unicode_spaces::can_start_unicode_space(byte) && self.source.skip_unicode_space() => {}
                _ => return,
            }
        }
    }

    /// Parses the next value into the arena, or consumes the closing delimiter of the `enclosing` collection. `depth` is the
    /// current nesting depth.
    fn parse_value(
        &mut self,
        enclosing: Option<OpenDelimiter>,
        depth: u32,
    ) -> Result<ParseValueOutcome, ReadError> {
        if self.parsed_values.len() >= MAX_VALUES_PER_EVENT {
            return Err(self.error_here(ReadErrorCause::EventTooLong(MAX_VALUES_PER_EVENT as u64)));
        }
        if let Some(number) = self.source.try_read_small_integer(is_token_delimiter) {
            self.parsed_values.push_int(number);
            return Ok(ParseValueOutcome::ValueAdded);
        }
        let location = self.source.location();
        let Some(byte) = self.source.peek() else {
            let failure = self.source.take_io_error();
            let unclosed =
                enclosing.map_or(ReadErrorCause::NoOperations, OpenDelimiter::unclosed_error_cause);
            return Err(failure.unwrap_or_else(|| self.error_here(unclosed)));
        };
        match byte {
            b'[' => self.parse_collection(
                ParsedValueKind::List,
                OpenDelimiter { collection_name: "list", closing_byte: b']', opened_at: location },
                depth,
            )?,
            b'(' if self.dialect == InputSyntax::Edn => {
                self.parse_collection(
                    ParsedValueKind::List,
                    OpenDelimiter { collection_name: "list", closing_byte: b')', opened_at: location },
                    depth,
                )?;
            }
            b'{' => self.parse_collection(
                ParsedValueKind::Map,
                OpenDelimiter { collection_name: "map", closing_byte: b'}', opened_at: location },
                depth,
            )?,
            b'"' => {
                self.source.next_byte();
                self.parse_string(location, false)?;
            }
            b']' | b')' | b'}' => {
                return match enclosing {
                    Some(open) if open.closing_byte == byte => {
                        self.source.next_byte();
                        Ok(ParseValueOutcome::CollectionClosed)
                    }
                    Some(OpenDelimiter {
                        collection_name,
                        closing_byte,
                        opened_at: LineColumn { line, column },
                    }) => {
                        let (found, closing_byte) = (byte as char, closing_byte as char);
                        Err(self.error_here(ReadErrorCause::WrongClose {
                            found,
                            what: collection_name,
                            close: closing_byte,
                            line,
                            column,
                        }))
                    }
                    None => Err(self.error_here(ReadErrorCause::ClosesNothing(byte as char))),
                };
            }
            b'#' if self.dialect == InputSyntax::Edn => {
                return self.parse_edn_dispatch_form(enclosing, depth);
            }
            b'^' if self.dialect == InputSyntax::Edn => {
                // Metadata precedes the value that it annotates.
                self.source.next_byte();
                return self.skip_value(enclosing, depth);
            }
            _ => self.parse_atom(location)?,
        }
        Ok(ParseValueOutcome::ValueAdded)
    }

    /// Parses a collection, from its opening delimiter to its closing one.
    fn parse_collection(
        &mut self,
        kind: ParsedValueKind,
        open: OpenDelimiter,
        depth: u32,
    ) -> Result<(), ReadError> {
        if depth >= MAX_NESTING_DEPTH {
            return Err(self.error_here(ReadErrorCause::TooDeep(MAX_NESTING_DEPTH)));
        }
        self.source.next_byte();
        let opened = self.parsed_values.begin_collection(kind);
        let mut count = 0_u32;
        loop {
            self.skip_blanks();
            if kind == ParsedValueKind::Map && self.dialect == InputSyntax::Json && count % 2 == 1 {
                if self.source.peek() == Some(b':') {
                    self.source.next_byte();
                }
                self.skip_blanks();
            }
            match self.parse_value(Some(open), depth + 1)? {
                ParseValueOutcome::ValueAdded => count += 1,
                ParseValueOutcome::SkippedCommentOrMetadata => {}
                ParseValueOutcome::CollectionClosed => break,
            }
        }
        if kind == ParsedValueKind::Map && count % 2 == 1 {
            return Err(self.error_here(ReadErrorCause::MapKeyWithoutValue));
        }
        self.parsed_values.end_collection(opened);
        Ok(())
    }

    /// Parses a value and discards it.
    fn skip_value(
        &mut self,
        enclosing: Option<OpenDelimiter>,
        depth: u32,
    ) -> Result<ParseValueOutcome, ReadError> {
        if depth >= MAX_NESTING_DEPTH {
            return Err(self.error_here(ReadErrorCause::TooDeep(MAX_NESTING_DEPTH)));
        }
        let before = self.parsed_values.len();
        self.skip_blanks();
        loop {
            match self.parse_value(enclosing, depth + 1)? {
                ParseValueOutcome::SkippedCommentOrMetadata => self.skip_blanks(),
                ParseValueOutcome::ValueAdded => break,
                ParseValueOutcome::CollectionClosed => return Ok(ParseValueOutcome::CollectionClosed),
            }
        }
        self.parsed_values.truncate(before);
        Ok(ParseValueOutcome::SkippedCommentOrMetadata)
    }

    /// Parses EDN syntax that starts with `#`: a set, a `#_` discard, a regular expression, a symbolic value such as `##Inf`, a
    /// `#!` comment or a tagged value.
    fn parse_edn_dispatch_form(
        &mut self,
        enclosing: Option<OpenDelimiter>,
        depth: u32,
    ) -> Result<ParseValueOutcome, ReadError> {
        let location = self.source.location();
        self.source.next_byte();
        match self.source.peek() {
            Some(b'{') => {
                self.parse_collection(
                    ParsedValueKind::Set,
                    OpenDelimiter { collection_name: "set", closing_byte: b'}', opened_at: location },
                    depth,
                )?;
                Ok(ParseValueOutcome::ValueAdded)
            }
            Some(b'_') => {
                self.source.next_byte();
                self.skip_value(enclosing, depth)
            }
            Some(b'"') => {
                self.source.next_byte();
                self.parse_string(location, true)?;
                Ok(ParseValueOutcome::ValueAdded)
            }
            Some(b'#') => {
                // ##Inf, ##NaN
                self.source.next_byte();
                self.read_token_into_buffer(location)?;
                self.push_token_as_bare_word(location, "##")?;
                Ok(ParseValueOutcome::ValueAdded)
            }
            Some(b'!') => {
                self.source.skip_line();
                Ok(ParseValueOutcome::SkippedCommentOrMetadata)
            }
            _ => {
                // Ignore the tag and parse its value.
                self.read_token_into_buffer(location)?;
                if depth >= MAX_NESTING_DEPTH {
                    return Err(self.error_here(ReadErrorCause::TooDeep(MAX_NESTING_DEPTH)));
                }
                self.skip_blanks();
                self.parse_value(enclosing, depth + 1)
            }
        }
    }

    /// Reads an unquoted token into `self.token_buffer`. If it is too long, the error is reported at `location`.
    fn read_token_into_buffer(&mut self, location: LineColumn) -> Result<(), ReadError> {
        self.token_buffer.clear();
        let json = self.dialect == InputSyntax::Json;
        let is_plain = |byte: u8| {
            !(is_token_delimiter(byte)
                || json && byte == b':'
                || unicode_spaces::can_start_unicode_space(byte))
        };
        loop {
            self.source.take_while(&mut self.token_buffer, MAX_TOKEN_BYTES, is_plain);
            let is_letter = self.source.peek().is_some_and(unicode_spaces::can_start_unicode_space)
                && self.source.peek_unicode_space_len().is_none();
            if !is_letter || self.token_buffer.len() > MAX_TOKEN_BYTES {
                break;
            }
            self.token_buffer.extend(self.source.next_byte());
        }
        if self.token_buffer.len() > MAX_TOKEN_BYTES {
            return Err(ReadError::at_location(
                location,
                ReadErrorCause::TokenTooLong(MAX_TOKEN_BYTES as u64),
            ));
        }
        Ok(())
    }

    /// Parses a number, keyword, symbol or character.
    fn parse_atom(&mut self, location: LineColumn) -> Result<(), ReadError> {
        self.read_token_into_buffer(location)?;
        if let Some(number) = parse_integer(&self.token_buffer) {
            self.parsed_values.push_int(number);
            return Ok(());
        }
        let bad = |found: String| Err(ReadError::at_location(location, ReadErrorCause::BadValue(found)));
        match self.token_buffer.as_slice() {
            b"" => {
                let byte = self.source.next_byte().unwrap_or_default();
                return bad(format!("`{}`", byte.escape_ascii()));
            }
            b"nil" if self.dialect == InputSyntax::Edn => self.parsed_values.push_nil(),
            b"null" if self.dialect == InputSyntax::Json => self.parsed_values.push_nil(),
            b"\\" if self.dialect == InputSyntax::Edn => {
                // A character literal for a delimiter, such as `\(` or `\,`.
                let byte = self.source.next_byte().unwrap_or(b' ');
                self.token_buffer.push(if byte.is_ascii() { byte } else { b'?' });
                self.push_token_as_bare_word(location, "")?;
            }
            token
                if self.dialect == InputSyntax::Json
                    && !is_json_literal(token)
                    && !token.starts_with("“".as_bytes()) =>
            {
                return bad(abbreviate_token(&self.token_buffer));
            }
            _ => self.push_token_as_bare_word(location, "")?,
        }
        Ok(())
    }

    /// Stores the current token, with `prefix` prepended, as an unquoted scalar ([`ParsedValueKind::BareWord`]). Decimals of up
    /// to 15 digits are normalised, so that `1.50` equals `1.5`. In JSON, a whole number such as `2.0` is stored as an integer
    /// instead.
    fn push_token_as_bare_word(&mut self, location: LineColumn, prefix: &str) -> Result<(), ReadError> {
        let Ok(token) = std::str::from_utf8(&self.token_buffer) else {
            return Err(ReadError::at_location(location, ReadErrorCause::InvalidUtf8));
        };
        // Such a token was meant as a string, and would otherwise silently differ from the same one in straight quotes.
        if token.starts_with(['“', '”', '„', '‘', '’', '«']) || token.ends_with(['”', '“', '»'])
        {
            let cause = ReadErrorCause::TypographicQuote(abbreviate_token(&self.token_buffer));
            return Err(ReadError::at_location(location, cause));
        }
        let first = token.bytes().next().unwrap_or_default();
        if first.is_ascii_digit() || matches!(first, b'-' | b'+') {
            // Normalise decimals so that equal ones compare equal: 1.50 becomes 1.5.
            let number = token.parse::<f64>().ok().filter(|number| number.is_finite());
            let exact = token.bytes().filter(u8::is_ascii_digit).count() <= 15;
            if let Some(number) = number.filter(|_| exact) {
                // JSON has only one number type, and some programs write integers with a decimal point.
                if self.dialect == InputSyntax::Json && number.fract() == 0.0 {
                    self.parsed_values.push_int(number as i64);
                    return Ok(());
                }
                self.parsed_values.push_text(ParsedValueKind::BareWord, &format!("{number:?}"));
                return Ok(());
            }
        }
        if prefix.is_empty() {
            self.parsed_values.push_text(ParsedValueKind::BareWord, token);
        } else {
            self.parsed_values.push_text(ParsedValueKind::BareWord, &format!("{prefix}{token}"));
        }
        Ok(())
    }

    /// Parses the rest of a string whose opening quote has been consumed. If `keep_escapes` is true, backslash escapes are kept
    /// as written.
    fn parse_string(&mut self, location: LineColumn, keep_escapes: bool) -> Result<(), ReadError> {
        self.token_buffer.clear();
        let unclosed = OpenDelimiter { collection_name: "string", closing_byte: b'"', opened_at: location };
        loop {
            self.source.take_while(&mut self.token_buffer, MAX_TOKEN_BYTES, |byte| {
                byte != b'"' && byte != b'\\' && byte != b'\n'
            });
            if self.token_buffer.len() > MAX_TOKEN_BYTES {
                return Err(ReadError::at_location(
                    location,
                    ReadErrorCause::TokenTooLong(MAX_TOKEN_BYTES as u64),
                ));
            }
            match self.source.next_byte() {
                None => {
                    let failure = self.source.take_io_error();
                    return Err(failure.unwrap_or_else(|| self.error_here(unclosed.unclosed_error_cause())));
                }
                Some(b'"') => break,
                Some(b'\\') if keep_escapes => {
                    self.token_buffer.push(b'\\');
                    self.token_buffer.extend(self.source.next_byte());
                }
                Some(b'\\') => self.parse_escape()?,
                Some(byte) => self.token_buffer.push(byte),
            }
        }
        match std::str::from_utf8(&self.token_buffer) {
            Ok(text) => {
                self.parsed_values.push_text(ParsedValueKind::Text, text);
                Ok(())
            }
            Err(_) => Err(ReadError::at_location(location, ReadErrorCause::InvalidUtf8)),
        }
    }

    fn parse_escape(&mut self) -> Result<(), ReadError> {
        let location = self.source.location();
        let plain = match self.source.next_byte() {
            Some(b'n') => b'\n',
            Some(b't') => b'\t',
            Some(b'r') => b'\r',
            Some(b'b') => 8,
            Some(b'f') => 12,
            Some(same @ (b'"' | b'\\' | b'/' | b'\'')) => same,
            Some(b'u') => return self.parse_unicode_escape(location),
            Some(octal @ b'0'..=b'7') => {
                let mut number = u32::from(octal - b'0');
                while let Some(more @ b'0'..=b'7') = self.source.peek()
                    && number < 0o40
                {
                    self.source.next_byte();
                    number = number * 8 + u32::from(more - b'0');
                }
                self.append_char_to_token(number);
                return Ok(());
            }
            Some(other) if other.is_ascii_graphic() => {
                return Err(ReadError::at_location(location, ReadErrorCause::BadEscape(other as char)));
            }
            _ => return Err(ReadError::at_location(location, ReadErrorCause::BadEscape('?'))),
        };
        self.token_buffer.push(plain);
        Ok(())
    }

    fn parse_unicode_escape(&mut self, location: LineColumn) -> Result<(), ReadError> {
        let high = self.parse_four_hex_digits(location)?;
        let half = |half| ReadError::at_location(location, ReadErrorCause::LoneSurrogate(half));
        if (0xdc00..0xe000).contains(&high) {
            return Err(half(high));
        }
        if !(0xd800..0xdc00).contains(&high) {
            self.append_char_to_token(high);
            return Ok(());
        }
        // A character beyond 16 bits is written as a surrogate pair.
        for expected in *b"\\u" {
            if self.source.peek() != Some(expected) {
                return Err(half(high));
            }
            self.source.next_byte();
        }
        let low = self.parse_four_hex_digits(location)?;
        if !(0xdc00..0xe000).contains(&low) {
            return Err(half(high));
        }
        self.append_char_to_token(0x10000 + ((high - 0xd800) << 10) + (low - 0xdc00));
        Ok(())
    }

    fn parse_four_hex_digits(&mut self, location: LineColumn) -> Result<u32, ReadError> {
        let mut number = 0;
        for _ in 0..4 {
            let digit = self.source.next_byte().and_then(|byte| (byte as char).to_digit(16));
            let digit =
                digit.ok_or_else(|| ReadError::at_location(location, ReadErrorCause::BadEscape('u')))?;
            number = number * 16 + digit;
        }
        Ok(number)
    }

    fn append_char_to_token(&mut self, code_point: u32) {
        let char = char::from_u32(code_point).unwrap_or(char::REPLACEMENT_CHARACTER);
        self.token_buffer.extend_from_slice(char.encode_utf8(&mut [0; 4]).as_bytes());
    }
}

/// Whether `byte` ends an unquoted token: a space, a control character below it in ASCII, or one of `,"[]{}();`.
#[inline]
fn is_token_delimiter(byte: u8) -> bool {
    const IS_DELIMITER_BY_BYTE: [bool; 256] = {
        let mut ends = [false; 256];
        let mut byte = 0;
        while byte <= b' ' as usize {
            ends[byte] = true;
            byte += 1;
        }
        let signs = b",\"[]{}();";
        let mut at = 0;
        while at < signs.len() {
            ends[signs[at] as usize] = true;
            at += 1;
        }
        ends
    };
    IS_DELIMITER_BY_BYTE[byte as usize]
}

/// Parses a 64-bit integer, allowing Clojure's `N` suffix (`12N`).
fn parse_integer(token: &[u8]) -> Option<i64> {
    let (negative, digits) = match token {
        [b'-', rest @ ..] => (true, rest),
        [b'+', rest @ ..] => (false, rest),
        _ => (false, token),
    };
    let digits = digits.strip_suffix(b"N").unwrap_or(digits);
    if digits.is_empty() || digits.len() > 19 {
        return None;
    }
    let mut number = 0_i64;
    for digit in digits {
        let digit = digit.wrapping_sub(b'0');
        if digit > 9 {
            return None;
        }
        // Accumulate negatively, so that `i64::MIN` fits.
        number = number.checked_mul(10)?.checked_sub(i64::from(digit))?;
    }
    if negative { Some(number) } else { number.checked_neg() }
}

/// Whether the token is a JSON Boolean or number.
fn is_json_literal(token: &[u8]) -> bool {
    matches!(token, b"true" | b"false")
        || token.first().is_some_and(|first| first.is_ascii_digit() || *first == b'-')
            && token
                .iter()
                .all(|byte| byte.is_ascii_digit() || matches!(byte, b'-' | b'+' | b'.' | b'e' | b'E'))
}

/// Formats a token for an error message, truncating it.
fn abbreviate_token(token: &[u8]) -> String {
    let plain = |c: char| if c.is_control() { '?' } else { c };
    let text: String = String::from_utf8_lossy(token).chars().map(plain).collect();
    format!("`{}`", shorten::after(&text, 40))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Parses a text and returns its formatted events, or the error message.
    fn parse_events(text: &str, dialect: InputSyntax) -> Result<Vec<String>, String> {
        let mut bytes = text.as_bytes();
        let mut source = ByteSource::new(&mut bytes);
        let mut reader = StreamingParser::new(&mut source, dialect);
        let mut events = Vec::new();
        while let Some((tape, _)) = reader.next_event().map_err(|wrong| wrong.to_string())? {
            events.extend(tape.root().map(super::super::value_arena::ParsedValueRef::excerpt_for_error));
        }
        Ok(events)
    }

    fn edn(text: &str) -> Result<Vec<String>, String> {
        parse_events(text, InputSyntax::Edn)
    }

    #[test]
    fn edn_in_every_variant() {
        for text in
            ["{:a 1}\n{:b [2]}", "[{:a 1} {:b [2]}]", "({:a 1,,,} ; no\n{:b (2)})", "[{:a 1}]\n[{:b [2]}]"]
        {
            assert_eq!(edn(text).unwrap(), ["{:a 1}", "{:b [2]}"], "{text}");
        }
        let tagged = "#jepsen.history.Op{:a #inst \"2020\", :b #{1 nil}, #_:c #_[1 2] :d ^{:m 1} x}";
        assert_eq!(edn(tagged).unwrap(), ["{:a \"2020\" :b #{1 nil} :d x}"]);
        let scalars =
            "{:a -5N :b 1/2 :c 1.50 :d \\a :e \\( :f true :g ##Inf :h 12345678901234567890 :i foo/bar}";
        let mut bytes = scalars.as_bytes();
        let mut source = ByteSource::new(&mut bytes);
        let mut reader = StreamingParser::new(&mut source, InputSyntax::Edn);
        let (tape, _) = reader.next_event().unwrap().unwrap();
        let words: Vec<String> =
            tape.root().unwrap().map_entries().map(|(_, value)| value.excerpt_for_error()).collect();
        let expected = ["-5", "1/2", "1.5", "\\a", "\\(", "true", "##Inf", "12345678901234567890", "foo/bar"];
        assert_eq!(words, expected);
    }

    #[test]
    fn texts_and_their_escapes() {
        let text = r#""a\"\\\n\u00e9\ud83d\ude00\101\/ ü""#;
        let mut bytes = text.as_bytes();
        let mut source = ByteSource::new(&mut bytes);
        let mut reader = StreamingParser::new(&mut source, InputSyntax::Json);
        let (tape, _) = reader.next_event().unwrap().unwrap();
        assert_eq!(tape.root().unwrap().as_text(), Some("a\"\\\né😀A/ ü"));
    }

    #[test]
    fn json_is_read_alike() {
        let text = r#"[{"type":"ok","value":[["r",1,null]],"x":true},{"a":{"b":{}},"c":-1.5e3}]"#;
        let events = [r#"{"type" "ok" "value" [["r" 1 nil]] "x" t…"#, r#"{"a" {"b" {}} "c" -1500}"#];
        assert_eq!(parse_events(text, InputSyntax::Json).unwrap(), events);
    }

    #[test]
    fn syntax_errors_give_their_location() {
        let deep = "[".repeat(1000);
        let cases = [
            (
                "{:a 1\n :b [1 2",
                "line 2, column 9: the file ends inside the list that begins at line 2, column 5",
            ),
            ("[{:a 1}", "line 1, column 8: the file ends inside the list that begins at line 1, column 1"),
            ("{:a \"x", "line 1, column 7: the file ends inside the string that begins at line 1, column 5"),
            (
                "{:a ]}",
                "line 1, column 5: unexpected `]`; first close the map that begins at line 1, column 1",
            ),
            ("{:a}", "line 1, column 5: the map that ends here has a key without a value"),
            ("{:a 1}}", "line 1, column 7: unexpected `}` with no matching"),
            ("{:a \"\\q\"}", "line 1, column 7: `\\q` is not a valid escape"),
            ("{:a \u{0}}", "line 1, column 5: `\\x00` is not a valid value"),
            (&deep, "line 1, column 66: values are nested deeper than the limit of 64 levels"),
        ];
        for (text, told) in cases {
            let wrong = edn(text).unwrap_err();
            assert!(wrong.starts_with(told), "{wrong}");
        }
        let wrong = parse_events("{\"a\": nope}", InputSyntax::Json).unwrap_err();
        assert_eq!(wrong, "line 1, column 7: `nope` is not a valid value");
    }
}
