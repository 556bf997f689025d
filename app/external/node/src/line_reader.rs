//! Reads a program's output as length-limited lines, and parses them as messages.

use std::io::{self, BufRead};
use text::shorten;

use serde_json::Value;

/// The maximum number of characters quoted from an invalid line.
const MAX_INVALID_LINE_EXCERPT_CHARS: usize = 200;

/// A message that a program wrote to its standard output.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct StdoutMessage {
    /// The message's `src` field. It is usually the node's own name, but a node that forwards a client's request keeps the
    /// client's name.
    pub from: String,
    pub to: String,
    pub body: Value,
}

/// A line on a program's standard output that is not a valid message, and the reason why.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct InvalidOutputLineError {
    /// What is wrong, as a phrase that completes a sentence starting with the node's name, such as "wrote a line longer than 100
    /// bytes".
    pub reason: String,
    /// The invalid line, truncated for display.
    pub line: String,
}

/// A line reader with a maximum line length.
pub(crate) struct BoundedLineReader<R> {
    reader: R,
    max_line_bytes: usize,
    /// The latest line, without its newline.
    pub line: Vec<u8>,
    /// Whether the rest of an overlong line is being discarded.
    is_skipping_overlong_line: bool,
}

impl<R: BufRead> BoundedLineReader<R> {
    pub(crate) fn new(reader: R, max_line_bytes: usize) -> Self {
        Self { reader, max_line_bytes, line: Vec::new(), is_skipping_overlong_line: false }
    }

    /// Reads the next line into `self.line`. Returns `Some(true)` for a whole line, `Some(false)` for a truncated one, and `None`
    /// at the end of the input. An overlong line is truncated as soon as it exceeds the limit, because it may never end.
    /// `on_partial_line` receives the line so far whenever the reader has to wait for the rest.
    pub(crate) fn read_bounded_line(
        &mut self,
        mut on_partial_line: impl FnMut(&[u8]),
    ) -> io::Result<Option<bool>> {
        self.line.clear();
        loop {
            let piece = match self.reader.fill_buf() {
                Ok(piece) => piece,
                Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
                Err(error) => return Err(error),
            };
            if piece.is_empty() {
                return Ok((!self.line.is_empty()).then_some(true));
            }
            let end = piece.iter().position(|byte| *byte == b'\n');
            let text = &piece[..end.unwrap_or(piece.len())];
            let taken = text.len() + usize::from(end.is_some());
            let passed = self.is_skipping_overlong_line;
            if !passed {
                self.line.extend_from_slice(text);
            }
            self.reader.consume(taken);
            self.is_skipping_overlong_line =
                end.is_none() && (passed || self.line.len() > self.max_line_bytes);
            if passed {
                continue;
            }
            if self.line.len() > self.max_line_bytes {
                self.line.truncate(self.max_line_bytes);
                return Ok(Some(false));
            }
            if end.is_some() {
                if self.line.last() == Some(&b'\r') {
                    self.line.pop();
                }
                return Ok(Some(true));
            }
            on_partial_line(&self.line);
        }
    }
}

/// Converts a line to text for display. Beyond [`MAX_INVALID_LINE_EXCERPT_CHARS`] characters, it is cut off and ends in an ellipsis.
pub(crate) fn truncate_for_display(line: &[u8]) -> String {
    // A character has at most four bytes, and one more byte shows whether the line goes on.
    let start = &line[..line.len().min(MAX_INVALID_LINE_EXCERPT_CHARS * 4 + 1)];
    shorten::after(&String::from_utf8_lossy(start), MAX_INVALID_LINE_EXCERPT_CHARS)
}

/// Parses a line as a message.
pub(crate) fn parse_message(line: &[u8]) -> Result<StdoutMessage, InvalidOutputLineError> {
    let invalid = |reason: &str| {
        Err(InvalidOutputLineError { reason: reason.to_owned(), line: truncate_for_display(line) })
    };
    let Ok(value) = serde_json::from_slice::<Value>(line) else {
        return invalid(
            "wrote a line to standard output that is not valid JSON. Use standard error for logging",
        );
    };
    let Value::Object(mut fields) = value else {
        return invalid(
            "wrote JSON that is not a message. A message is an object with “src”, “dest” and “body”",
        );
    };
    let Some(Value::String(to)) = fields.remove("dest") else {
        return invalid("wrote a message without a “dest” string, which names the recipient");
    };
    let Some(Value::String(from)) = fields.remove("src") else {
        return invalid("wrote a message without a “src” string, which names the sender");
    };
    match fields.remove("body") {
        Some(body @ Value::Object(_)) => Ok(StdoutMessage { from, to, body }),
        _ => invalid("wrote a message without a “body” object"),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn lines_are_read_as_far_as_they_may_be_long() {
        let text = format!("one\r\n\n{}\nnext\n{}", "x".repeat(100), "y".repeat(12));
        let mut lines = BoundedLineReader::new(io::BufReader::with_capacity(7, text.as_bytes()), 10);
        for (expected, whole) in
            [("one", true), ("", true), ("xxxxxxxxxx", false), ("next", true), ("yyyyyyyyyy", false)]
        {
            assert_eq!(lines.read_bounded_line(|_| {}).unwrap(), Some(whole), "{expected}");
            assert_eq!(String::from_utf8_lossy(&lines.line), expected);
        }
        assert_eq!(lines.read_bounded_line(|_| {}).unwrap(), None);
    }

    #[test]
    fn a_line_that_never_ends_is_known_once_it_is_too_long() {
        let mut lines = BoundedLineReader::new(io::BufReader::new(io::repeat(b'x')), 1_000);
        assert_eq!(lines.read_bounded_line(|_| {}).unwrap(), Some(false));
        assert_eq!(lines.line.len(), 1_000);
    }

    #[test]
    fn an_invalid_line_is_explained() {
        let good = br#"{"src":"n0","dest":"n1","body":{"type":"x"},"id":4}"#;
        assert_eq!(
            parse_message(good),
            Ok(StdoutMessage { from: "n0".into(), to: "n1".into(), body: json!({"type": "x"}) })
        );
        for (line, because) in [
            ("starting...", "is not valid JSON"),
            ("7", "A message is an object"),
            (r#"{"src":"n0","body":{}}"#, "without a “dest”"),
            (r#"{"dest":"n2","body":{}}"#, "without a “src”"),
            (r#"{"src":"n0","dest":"n2","body":3}"#, "without a “body”"),
        ] {
            let wrong = parse_message(line.as_bytes()).unwrap_err();
            assert!(wrong.reason.contains(because), "{}", wrong.reason);
            assert_eq!(wrong.line, line);
        }
        let long = parse_message(&[0xff; 10_000]).unwrap_err();
        assert!(long.line.chars().count() == 201 && long.line.ends_with('…'));
    }
}
