//! A buffered byte stream that tracks lines and columns.
//!
//! A [`ByteSource`] holds one block of the file at a time. Its methods return bytes rather than `Result`s, which keeps
//! the parsing loops simple. An I/O error looks like the end of the file, and [`ByteSource::take_io_error`] reports it.

use encoding_rs_io::DecodeReaderBytesBuilder;
use std::io::{self, Read};

use super::error::{ReadError, ReadErrorCause};
use super::{MAX_LINE_BYTES, unicode_spaces};

/// The size of the read buffer, in bytes. A file's format is detected from the first bufferful.
const READ_BUFFER_BYTES: usize = 1 << 16;

/// A location in a file. Both numbers start at 1, and the column counts bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct LineColumn {
    pub line: u64,
    pub column: u64,
}

/// A buffered reader that yields a file's bytes and tracks the current line and column.
pub(crate) struct ByteSource<'a> {
    input: Box<dyn Read + 'a>,
    buffer: Box<[u8]>,
    cursor: usize,
    filled_len: usize,
    /// The offset in the file of the buffer's first byte.
    buffer_file_offset: u64,
    line_number: u64,
    /// The offset in the file at which the current line starts.
    line_start_offset: u64,
    is_at_eof: bool,
    /// Whether lines end in a bare `\r`, as some programs still write them.
    has_bare_cr_line_endings: bool,
    io_error: Option<io::Error>,
}

impl<'a> ByteSource<'a> {
    /// Reads the first block of `input`, without any byte order mark. UTF-16, which Windows shells write, becomes UTF-8.
    pub(crate) fn new(input: &'a mut dyn Read) -> Self {
        let decoded = DecodeReaderBytesBuilder::new().utf8_passthru(true).strip_bom(true).build(input);
        Self::with_buffer_size(Box::new(decoded), READ_BUFFER_BYTES)
    }

    /// Creates a source for a short text in memory.
    pub(crate) fn from_bytes(text: &'a [u8]) -> Self {
        Self::with_buffer_size(Box::new(text), text.len() + 1)
    }

    fn with_buffer_size(input: Box<dyn Read + 'a>, block_bytes: usize) -> Self {
        let mut source = Self {
            input,
            buffer: vec![0; block_bytes].into_boxed_slice(),
            cursor: 0,
            filled_len: 0,
            buffer_file_offset: 0,
            line_number: 1,
            line_start_offset: 0,
            is_at_eof: false,
            has_bare_cr_line_endings: false,
            io_error: None,
        };
        source.fill_buffer();
        source.has_bare_cr_line_endings =
            source.unread_bytes().contains(&b'\r') && !source.unread_bytes().contains(&b'\n');
        source.convert_bare_cr_from(0);
        source
    }

    /// The buffered bytes that have not been consumed yet. In a new source, these are the first bytes of the file.
    pub(crate) fn unread_bytes(&self) -> &[u8] {
        &self.buffer[self.cursor..self.filled_len]
    }

    /// Takes the I/O error that ended the input early, if any.
    pub(crate) fn take_io_error(&mut self) -> Option<ReadError> {
        let location = self.location();
        self.io_error
            .take()
            .map(|error| ReadError::at_location(location, ReadErrorCause::Unreadable(error.to_string())))
    }

    /// The location of the next byte.
    pub(crate) fn location(&self) -> LineColumn {
        let column =
            (self.buffer_file_offset + self.cursor as u64).saturating_sub(self.line_start_offset) + 1;
        LineColumn { line: self.line_number, column }
    }

    /// Returns the next byte without consuming it.
    #[inline]
    pub(crate) fn peek(&mut self) -> Option<u8> {
        if self.cursor == self.filled_len && !self.try_read_next_block() {
            return None;
        }
        Some(self.buffer[self.cursor])
    }

    /// Consumes and returns the next byte.
    #[inline]
    pub(crate) fn next_byte(&mut self) -> Option<u8> {
        let byte = self.peek()?;
        self.cursor += 1;
        if byte == b'\n' {
            self.line_number += 1;
            self.line_start_offset = self.buffer_file_offset + self.cursor as u64;
        }
        Some(byte)
    }

    /// Consumes bytes and appends them to `text` while `should_take` returns true, stopping once `text` is longer than `max_len`.
    /// `should_take` must return false for `\n`, because this does not count lines.
    #[inline]
    pub(crate) fn take_while(
        &mut self,
        text: &mut Vec<u8>,
        max_len: usize,
        should_take: impl Fn(u8) -> bool,
    ) {
        while self.peek().is_some() && text.len() <= max_len {
            let rest = self.unread_bytes();
            let run = rest.iter().position(|byte| !should_take(*byte)).unwrap_or(rest.len());
            text.extend_from_slice(&rest[..run]);
            self.cursor += run;
            if self.cursor < self.filled_len {
                return;
            }
        }
    }

    /// Skips bytes while `should_skip` returns true. `should_skip` must return false for `\n`, because this does not count lines.
    #[inline]
    pub(crate) fn skip_while(&mut self, should_skip: impl Fn(u8) -> bool) {
        while self.peek().is_some_and(&should_skip) {
            let rest = self.unread_bytes();
            self.cursor += rest.iter().position(|byte| !should_skip(*byte)).unwrap_or(rest.len());
        }
    }

    /// Consumes and returns an integer of at most 18 digits, as a fast path for the most common kind of value. The integer must
    /// be followed, within the buffer, by a byte that satisfies `is_delimiter`. Otherwise this consumes nothing and returns
    /// `None`.
    #[inline]
    pub(crate) fn try_read_small_integer(&mut self, is_delimiter: impl Fn(u8) -> bool) -> Option<i64> {
        let rest = self.unread_bytes();
        let negative = rest.first() == Some(&b'-');
        let digits = &rest[usize::from(negative)..];
        let count = digits.iter().take(18).take_while(|byte| byte.is_ascii_digit()).count();
        if count == 0 || !digits.get(count).is_some_and(|byte| is_delimiter(*byte)) {
            return None;
        }
        let number =
            digits[..count].iter().fold(0_i64, |number, digit| number * 10 + i64::from(digit - b'0'));
        self.cursor += count + usize::from(negative);
        Some(if negative { -number } else { number })
    }

    /// Skips leading blank lines and comments, then refills the buffer. Format detection sees only the buffer, which a long
    /// preamble could otherwise fill.
    pub(crate) fn skip_comments(&mut self) {
        while let Some(byte) = self.peek() {
            match byte {
                b' ' | b'\t' | b'\r' | b'\n' | b',' => drop(self.next_byte()),
                b';' | b'/' => self.skip_line(),
                _ => break,
            }
        }
        self.compact_and_refill();
    }

    /// The length in bytes of the Unicode space that comes next, if one does.
    pub(crate) fn peek_unicode_space_len(&mut self) -> Option<usize> {
        if self.unread_bytes().len() < unicode_spaces::MAX_SPACE_UTF8_BYTES && !self.is_at_eof {
            self.compact_and_refill();
        }
        unicode_spaces::first_space_byte_len(self.unread_bytes())
    }

    /// Skips a Unicode space. Returns whether there was one.
    pub(crate) fn skip_unicode_space(&mut self) -> bool {
        let length = self.peek_unicode_space_len();
        self.cursor += length.unwrap_or(0);
        length.is_some()
    }

    /// Moves the unread bytes to the start of the buffer, and fills the rest of it from the input.
    fn compact_and_refill(&mut self) {
        self.buffer_file_offset += self.cursor as u64;
        self.buffer.copy_within(self.cursor..self.filled_len, 0);
        self.filled_len -= self.cursor;
        self.cursor = 0;
        let held = self.filled_len;
        self.fill_buffer();
        self.convert_bare_cr_from(held);
    }

    /// Skips to the start of the next line.
    pub(crate) fn skip_line(&mut self) {
        while let Some(byte) = self.next_byte() {
            if byte == b'\n' {
                return;
            }
        }
    }

    /// Reads the next line into `text`, without its terminator. Returns `None` at the end of the file.
    ///
    /// # Errors
    /// If the line is longer than `max_len` bytes or is not UTF-8.
    pub(crate) fn read_line<'t>(
        &mut self,
        text: &'t mut Vec<u8>,
        max_len: usize,
    ) -> Result<Option<&'t str>, ReadError> {
        text.clear();
        let start = self.location();
        if self.peek().is_none() {
            return Ok(None);
        }
        self.take_while(text, max_len, |byte| byte != b'\n');
        if text.len() > max_len {
            return Err(ReadError::at_location(start, ReadErrorCause::LineTooLong(max_len as u64)));
        }
        self.next_byte();
        if text.last() == Some(&b'\r') {
            text.pop();
        }
        match std::str::from_utf8(text) {
            Ok(line) => Ok(Some(line)),
            Err(wrong) => {
                let column = wrong.valid_up_to() as u64 + 1;
                Err(ReadError::at_location(
                    LineColumn { line: start.line, column },
                    ReadErrorCause::InvalidUtf8,
                ))
            }
        }
    }

    /// Calls `on_line` with the number and text of each non-blank line. Unicode spaces outside quotes become ASCII
    /// spaces.
    ///
    /// # Errors
    /// Those of [`Self::read_line`] and `on_line`, and I/O errors.
    pub(crate) fn for_each_line(
        &mut self,
        mut on_line: impl FnMut(u64, &str) -> Result<(), ReadError>,
    ) -> Result<(), ReadError> {
        let mut buffer = Vec::new();
        loop {
            let line = self.location().line;
            match self.read_line(&mut buffer, MAX_LINE_BYTES)? {
                None => return self.take_io_error().map_or(Ok(()), Err),
                Some(text) => {
                    let text = unicode_spaces::normalize_spaces(text);
                    let mut parts = text.split('\n').filter(|part| !part.trim().is_empty());
                    parts.try_for_each(|part| on_line(line, part))?;
                }
            }
        }
    }

    fn try_read_next_block(&mut self) -> bool {
        if self.is_at_eof {
            return false;
        }
        self.buffer_file_offset += self.filled_len as u64;
        self.cursor = 0;
        self.filled_len = 0;
        self.fill_buffer();
        self.convert_bare_cr_from(0);
        self.filled_len > 0
    }

    /// If the file's lines end in a bare `\r`, replaces each `\r` with `\n` in the buffer, starting at `start_index`.
    fn convert_bare_cr_from(&mut self, start_index: usize) {
        if self.has_bare_cr_line_endings {
            let ends = self.buffer[start_index..self.filled_len].iter_mut().filter(|byte| **byte == b'\r');
            ends.for_each(|byte| *byte = b'\n');
        }
    }

    fn fill_buffer(&mut self) {
        while self.filled_len < self.buffer.len() {
            match self.input.read(&mut self.buffer[self.filled_len..]) {
                Ok(0) => self.is_at_eof = true,
                Ok(more) => self.filled_len += more,
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                Err(error) => {
                    self.io_error = Some(error);
                    self.is_at_eof = true;
                }
            }
            if self.is_at_eof {
                return;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn locations_are_tracked_across_blocks() {
        let text = format!("\u{feff}ab\n{}\ncd", "x".repeat(3 * READ_BUFFER_BYTES));
        let mut bytes = text.as_bytes();
        let mut source = ByteSource::new(&mut bytes);
        let mut buffer = Vec::new();
        assert_eq!(source.read_line(&mut buffer, 10), Ok(Some("ab")));
        assert_eq!(source.location(), LineColumn { line: 2, column: 1 });
        assert_eq!(
            source.read_line(&mut buffer, 4 * READ_BUFFER_BYTES).unwrap().map(str::len),
            Some(3 * READ_BUFFER_BYTES)
        );
        assert_eq!((source.next_byte(), source.location()), (Some(b'c'), LineColumn { line: 3, column: 2 }));
        assert_eq!((source.next_byte(), source.next_byte()), (Some(b'd'), None));
    }

    #[test]
    fn overlong_and_non_utf8_lines_are_rejected() {
        let mut bytes: &[u8] = b"abcdef\nok\r\na\xff";
        let mut source = ByteSource::new(&mut bytes);
        let mut buffer = Vec::new();
        let long = source.read_line(&mut buffer, 4).unwrap_err();
        assert_eq!((long.line, long.cause), (Some(1), ReadErrorCause::LineTooLong(4)));
        source.skip_line();
        assert_eq!(source.read_line(&mut buffer, 4), Ok(Some("ok")));
        let wrong = source.read_line(&mut buffer, 4).unwrap_err();
        assert_eq!((wrong.line, wrong.column, wrong.cause), (Some(3), Some(2), ReadErrorCause::InvalidUtf8));
    }

    #[test]
    fn an_io_error_is_reported() {
        struct Broken;
        impl Read for Broken {
            fn read(&mut self, _: &mut [u8]) -> io::Result<usize> {
                Err(io::Error::other("the cable is out"))
            }
        }
        let mut broken = Broken;
        let mut source = ByteSource::new(&mut broken);
        assert_eq!(source.next_byte(), None);
        let failure = source.take_io_error().unwrap().to_string();
        assert_eq!(failure, "line 1, column 1: cannot read the file: the cable is out");
    }
}
