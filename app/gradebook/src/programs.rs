//! Recognises a submission that is a bare program.

use std::borrow::Cow;
use std::ops::Range;

use sim::lab::code::{Language, TokenKind, files};

/// Whether a submitted file is a bare Python or Rhai node.
pub fn is_program(text: &str) -> bool {
    let starts = ["class Node", "fn request", "fn message", "fn timer"];
    let has_node = || text.lines().any(|line| starts.iter().any(|start| line.starts_with(start)));
    !run::format::text_format::has_run_header(text) && (files::has_headers(text) || has_node())
}

/// Removes the comments and strings of a program, because a link in one of them is a citation and not the submission. Any other
/// text is returned as it is.
pub fn without_comments(text: &str) -> Cow<'_, str> {
    if !is_program(text) {
        return text.into();
    }
    let is_kept = |(range, kind): &(Range<usize>, TokenKind)| match kind {
        // Outside a comment, the `//` and the `#` of a URL look like the start of one.
        TokenKind::Comment => text[..range.start].ends_with([':', '/']),
        kind => *kind != TokenKind::StringLiteral,
    };
    Language::of(text).tokenize(text).filter(is_kept).map(|(range, _)| &text[range]).collect()
}
