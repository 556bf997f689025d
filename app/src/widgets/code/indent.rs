//! Automatic indentation.
//!
//! The rules are implemented as a text buffer, which egui calls once for each input event. They therefore apply in the order in
//! which the keys were pressed, however many keys arrive in one frame, and egui's undo history records their effects.

use std::any::TypeId;
use std::ops::Range;

use eframe::egui::TextBuffer;
use eframe::egui::text::{CCursor, CCursorRange, CharIndex};
use sim::code::{TokenKind, tokenize};

/// One level of indentation.
const INDENT_UNIT: &str = "    ";
const OPENING_BRACKETS: [char; 3] = ['{', '[', '('];
const CLOSING_BRACKETS: [char; 3] = ['}', ']', ')'];

/// An egui `TextBuffer` that wraps the editor's text for one frame and indents it as the user types. Its `usize` positions are
/// byte offsets, whereas egui's cursor types count characters.
pub(super) struct AutoIndentBuffer<'a> {
    text: &'a mut String,
    /// Whether an input method (IME) is composing text. If so, closing brackets are not realigned, because the IME relies on the
    /// preceding text not moving.
    is_ime_composing: bool,
    /// The selected text that egui has just deleted. egui deletes the selection before every insertion, even for Tab, so the text
    /// is saved here to be restored and indented.
    deleted_selection: String,
    /// A selection that covers the lines that Tab or Shift-Tab has just reindented. It is saved so that the lines can be selected
    /// again after egui replaces the selection with a cursor at its end.
    reindented_selection: Option<CCursorRange>,
}

impl<'a> AutoIndentBuffer<'a> {
    pub fn new(text: &'a mut String, is_ime_composing: bool) -> Self {
        Self { text, is_ime_composing, deleted_selection: String::new(), reindented_selection: None }
    }

    /// Returns the selection to restore after Tab or Shift-Tab has reindented the selected lines. egui replaces the selection
    /// with a plain cursor at the end of those lines. Returns `None` if nothing was reindented, or if `cursor` is no longer that
    /// plain cursor.
    pub fn selection_after_reindent(&self, cursor: &CCursorRange) -> Option<CCursorRange> {
        self.reindented_selection
            .filter(|shifted| cursor.is_empty() && cursor.primary.index == shifted.primary.index)
    }

    fn byte_offset_of(&self, cursor: CCursor) -> usize {
        self.text.char_indices().nth(cursor.index.0).map_or(self.text.len(), |(offset, _)| offset)
    }

    fn cursor_at_byte(&self, offset: usize) -> CCursor {
        CCursor::new(self.text[..offset].chars().count())
    }

    fn line_start_offset(&self, offset: usize) -> usize {
        self.text[..offset].rfind('\n').map_or(0, |newline| newline + 1)
    }

    /// The indentation of the line that contains `offset`, up to that offset.
    fn indentation_before(&self, offset: usize) -> &str {
        let line = &self.text[self.line_start_offset(offset)..offset];
        &line[..leading_whitespace_length(line)]
    }

    fn is_in_indentation(&self, offset: usize) -> bool {
        self.line_start_offset(offset) + self.indentation_before(offset).len() == offset
    }

    /// Returns the byte offset of the innermost bracket that is still open at `offset`. Brackets in strings and comments do not
    /// count.
    fn innermost_open_bracket(&self, offset: usize) -> Option<usize> {
        let mut open = Vec::new();
        for (range, _) in tokenize(&self.text[..offset]).filter(|(_, piece)| *piece == TokenKind::Punctuation)
        {
            for (index, mark) in self.text[range.clone()].char_indices() {
                if OPENING_BRACKETS.contains(&mark) {
                    open.push(range.start + index);
                } else if CLOSING_BRACKETS.contains(&mark) {
                    open.pop();
                }
            }
        }
        open.pop()
    }

    /// Replaces a byte range of the text with `replacement`, and returns the byte offset just after the replacement.
    fn replace_range(&mut self, range: Range<usize>, replacement: &str) -> usize {
        let end = range.start + replacement.len();
        self.text.replace_range(range, replacement);
        end
    }

    /// Inserts a newline at `offset` and indents the new line like the current one, or one level deeper if the current line opens
    /// a bracket. Returns the cursor's new byte offset.
    fn insert_indented_newline(&mut self, offset: usize) -> usize {
        let (start, indentation) =
            (self.line_start_offset(offset), self.indentation_before(offset).to_owned());
        let opens = self.innermost_open_bracket(offset).is_some_and(|bracket| bracket >= start);
        if self.is_in_indentation(offset) {
            // The line that is left behind would contain only blanks.
            return self.replace_range(start..offset, &format!("\n{indentation}"));
        }
        let rest = offset + leading_whitespace_length(&self.text[offset..]);
        let end = self
            .replace_range(offset..rest, &format!("\n{indentation}{}", if opens { INDENT_UNIT } else { "" }));
        if opens && self.text[end..].starts_with(CLOSING_BRACKETS) {
            self.text.insert_str(end, &format!("\n{indentation}"));
        }
        end
    }

    /// Inserts the closing bracket `closer` at the start of a line, indented like the line with the matching opening bracket.
    /// Returns the byte offset after it.
    fn insert_closing_bracket(&mut self, offset: usize, closer: &str) -> usize {
        let indentation = self.indentation_before(self.innermost_open_bracket(offset).unwrap_or(offset));
        let line = format!("{indentation}{closer}");
        self.replace_range(self.line_start_offset(offset)..offset, &line)
    }

    /// Inserts spaces at `offset` up to the next tab stop, and returns the byte offset after them.
    fn insert_tab_spaces(&mut self, offset: usize) -> usize {
        let column = self.text[self.line_start_offset(offset)..offset].chars().count();
        self.replace_range(offset..offset, &INDENT_UNIT[column % INDENT_UNIT.len()..])
    }

    /// Restores the selection that egui deleted at `offset`, and indents or unindents its lines by one level. Returns the byte
    /// offset of the end of those lines.
    fn reindent_selection(&mut self, offset: usize, increases_indent: bool) -> usize {
        let selected = std::mem::take(&mut self.deleted_selection);
        let (start, end) = (self.line_start_offset(offset), self.replace_range(offset..offset, &selected));
        // A selection that ends at the start of a line does not include that line.
        let rest = self.text[end..].find('\n').unwrap_or(self.text.len() - end);
        let end = if selected.ends_with('\n') { end } else { end + rest };
        let mut lines = String::new();
        for line in self.text[start..end].split_inclusive('\n') {
            if increases_indent && line != "\n" {
                lines.push_str(INDENT_UNIT);
            }
            lines.push_str(if increases_indent { line } else { &line[bytes_to_unindent(line)..] });
        }
        let end = self.replace_range(start..end, &lines);
        self.reindented_selection =
            Some(CCursorRange::two(self.cursor_at_byte(start), self.cursor_at_byte(end)));
        end
    }
}

fn leading_whitespace_length(text: &str) -> usize {
    text.len() - text.trim_start_matches([' ', '\t']).len()
}

/// Returns the number of bytes to remove to unindent `line` by one level: one tab, or at most one `INDENT_UNIT` of whitespace.
fn bytes_to_unindent(line: &str) -> usize {
    if line.starts_with('\t') { 1 } else { leading_whitespace_length(line).min(INDENT_UNIT.len()) }
}

impl TextBuffer for AutoIndentBuffer<'_> {
    fn is_mutable(&self) -> bool {
        true
    }

    fn as_str(&self) -> &str {
        self.text
    }

    fn insert_text(&mut self, text: &str, index: CharIndex) -> usize {
        self.reindented_selection = None;
        self.text.insert_text(text, index)
    }

    fn delete_char_range(&mut self, range: Range<CharIndex>) {
        self.reindented_selection = None;
        self.text.delete_char_range(range);
    }

    fn delete_selected(&mut self, selection: &CCursorRange) -> CCursor {
        let selection = self.selection_after_reindent(selection).unwrap_or(*selection);
        self.deleted_selection = selection.slice_str(self.text).to_owned();
        self.delete_selected_ccursor_range(selection.sorted_cursors())
    }

    fn insert_text_at(&mut self, cursor: &mut CCursor, text: &str, _: usize) {
        let offset = self.byte_offset_of(*cursor);
        let end = match text {
            "\n" => self.insert_indented_newline(offset),
            "\t" if self.deleted_selection.is_empty() => self.insert_tab_spaces(offset),
            "\t" => self.reindent_selection(offset, true),
            "}" | "]" | ")" if !self.is_ime_composing && self.is_in_indentation(offset) => {
                self.insert_closing_bracket(offset, text)
            }
            _ => self.replace_range(offset..offset, text),
        };
        *cursor = self.cursor_at_byte(end);
    }

    fn decrease_indentation(&mut self, cursor: &mut CCursor) {
        let offset = self.byte_offset_of(*cursor);
        let end = if self.deleted_selection.is_empty() {
            let start = self.line_start_offset(offset);
            let removed = bytes_to_unindent(&self.text[start..]);
            self.replace_range(start..start + removed, "").max(offset.saturating_sub(removed))
        } else {
            self.reindent_selection(offset, false)
        };
        *cursor = self.cursor_at_byte(end);
    }

    /// Within a line's indentation, Backspace goes back to the previous tab stop.
    fn delete_previous_char(&mut self, cursor: CCursor) -> CCursor {
        if let Some(selection) = self.selection_after_reindent(&CCursorRange::one(cursor)) {
            return self.delete_selected(&selection);
        }
        let offset = self.byte_offset_of(cursor);
        let before = &self.text[self.line_start_offset(offset)..offset];
        let is_indentation = !before.is_empty() && before.bytes().all(|byte| byte == b' ');
        let count = if is_indentation { (before.len() - 1) % INDENT_UNIT.len() + 1 } else { 1 };
        self.delete_selected_ccursor_range([CCursor::new(cursor.index.0.saturating_sub(count)), cursor])
    }

    fn type_id(&self) -> TypeId {
        TypeId::of::<AutoIndentBuffer<'static>>()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Types `keys` as egui would. `«` and `»` delimit the selection, `‹` is Shift-Tab and `←` is Backspace.
    fn typed(before: &str, keys: &str) -> String {
        let mut text = before.replace(['«', '»'], "");
        let position =
            |mark| CCursor::new(before.replace('«', "").split(mark).next().unwrap().chars().count());
        let start = CCursor::new(before.split('«').next().unwrap().chars().count());
        let mut selection = CCursorRange::two(start, position('»'));
        let mut buffer = AutoIndentBuffer::new(&mut text, false);
        for key in keys.chars() {
            let mut cursor = selection.primary;
            if key == '←' {
                cursor = buffer.delete_previous_char(cursor);
            } else {
                cursor = buffer.delete_selected(&selection);
                match key {
                    '‹' => buffer.decrease_indentation(&mut cursor),
                    _ => buffer.insert_text_at(&mut cursor, &key.to_string(), usize::MAX),
                }
            }
            selection = CCursorRange::one(cursor);
        }
        let [start, end] = buffer.selection_after_reindent(&selection).unwrap_or(selection).sorted_cursors();
        text.insert_text("»", end.index);
        text.insert_text("«", start.index);
        text
    }

    #[test]
    fn keys_indent_and_unindent() {
        for (before, keys, after) in [
            ("«»", "if é {\nx;\n\ny;\n}", "if é {\n    x;\n\n    y;\n}«»"),
            ("  f(#{«»", "\na: 1\n})", "  f(#{\n      a: 1\n  })«»"),
            ("if x { // why«»", "\n", "if x { // why\n    «»"),
            ("  log(\"{\"); // {«»", "\n", "  log(\"{\"); // {\n  «»"),
            ("    } else {«»", "\n", "    } else {\n        «»"),
            ("  if x {«» }", "\n", "  if x {\n      «»\n  }"),
            ("    «»x", "\n", "\n    «»x"),
            ("if x {\n«»", "}", "if x {\n}«»"),
            ("    «»", "}", "    }«»"),
            ("ab«»", "\t", "ab  «»"),
            ("      a«»b", "‹", "  a«»b"),
            ("x\n  «»  a", "‹", "x\n«»a"),
            ("      «»", "←", "    «»"),
            ("a     «»", "←", "a    «»"),
            ("«»", "←‹", "«»"),
            ("a«é\n\nc»d\ne", "\t\t", "«        aé\n\n        cd»\ne"),
            ("«a\n»b", "\t", "«    a\n»b"),
            ("«     a\n b\n\tc»", "‹", "« a\nb\nc»"),
            ("«a\nb»", "\tx", "x«»"),
            ("«a\nb»", "\t←", "«»"),
        ] {
            assert_eq!(typed(before, keys), after, "{before:?} + {keys:?}");
        }
    }
}
