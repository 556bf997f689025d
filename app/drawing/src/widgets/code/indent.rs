//! Automatic indentation and closing brackets.
//!
//! The rules are implemented as a text buffer, which egui calls once for each input event. They therefore apply in the order in
//! which the keys were pressed, however many keys arrive in one frame, and egui's undo history records their effects.

use std::any::TypeId;
use std::ops::Range;

use eframe::egui::TextBuffer;
use eframe::egui::text::{CCursor, CCursorRange, CharIndex};
use sim::lab::code::{Language, TokenKind};

use super::completion::completions;

/// One level of indentation.
const INDENT_UNIT: &str = "    ";
const OPENING_BRACKETS: [char; 3] = ['{', '[', '('];
const CLOSING_BRACKETS: [char; 3] = ['}', ']', ')'];

/// A logical line of Python, without its comments.
struct Statement<'a> {
    indentation: &'a str,
    /// The first token.
    first: &'a str,
    /// The last token.
    last: &'a str,
    range: Range<usize>,
}

/// An egui `TextBuffer` that wraps the editor's text for one frame and indents it as the user types. Its `usize` positions are
/// byte offsets, whereas egui's cursor types count characters.
pub(super) struct AutoIndentBuffer<'a> {
    text: &'a mut String,
    /// The language to assume while the text gives no clue.
    default_language: Language,
    /// The index of the completion that Tab inserts.
    selected_completion: usize,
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
    pub fn new(
        text: &'a mut String,
        default_language: Language,
        is_ime_composing: bool,
        selected_completion: usize,
    ) -> Self {
        Self {
            text,
            default_language,
            selected_completion,
            is_ime_composing,
            deleted_selection: String::new(),
            reindented_selection: None,
        }
    }

    /// Returns the selection to restore after Tab or Shift-Tab has reindented the selected lines. egui replaces the selection
    /// with a plain cursor at the end of those lines. Returns `None` if nothing was reindented, or if `cursor` is no longer that
    /// plain cursor.
    pub fn selection_after_reindent(&self, cursor: &CCursorRange) -> Option<CCursorRange> {
        self.reindented_selection
            .filter(|shifted| cursor.is_empty() && cursor.primary.index == shifted.primary.index)
    }

    fn language(&self) -> Language {
        Language::detect(self.text).unwrap_or(self.default_language)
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
        for (range, _) in self
            .language()
            .tokenize(&self.text[..offset])
            .filter(|(_, piece)| *piece == TokenKind::Punctuation)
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
    /// a bracket. In Python, blocks count too. Returns the cursor's new byte offset.
    fn insert_indented_newline(&mut self, offset: usize) -> usize {
        let (start, indentation) =
            (self.line_start_offset(offset), self.indentation_before(offset).to_owned());
        let opens = self.innermost_open_bracket(offset).is_some_and(|bracket| bracket >= start);
        if self.is_in_indentation(offset) {
            // The line that is left behind would contain only blanks.
            return self.replace_range(start..offset, &format!("\n{indentation}"));
        }
        let rest = offset + leading_whitespace_length(&self.text[offset..]);
        if let Some(indentation) = self.indentation_after_python_statement(offset) {
            return self.replace_range(offset..rest, &format!("\n{indentation}"));
        }
        let end = self
            .replace_range(offset..rest, &format!("\n{indentation}{}", if opens { INDENT_UNIT } else { "" }));
        if opens && self.text[end..].starts_with(CLOSING_BRACKETS) {
            self.text.insert_str(end, &format!("\n{indentation}"));
        }
        end
    }

    /// The Python statements before `offset`. The list is empty in Rhai, and if a bracket is still open.
    fn python_statements(&self, offset: usize) -> Vec<Statement<'_>> {
        let mut statements: Vec<Statement<'_>> = Vec::new();
        if self.language() != Language::Python {
            return statements;
        }
        let (mut depth, mut starts_statement) = (0_usize, true);
        for (range, kind) in Language::Python.tokenize(&self.text[..offset]) {
            let token = &self.text[range.clone()];
            if kind == TokenKind::Comment || token.trim().is_empty() {
                starts_statement |= depth == 0 && token.contains('\n');
                continue;
            }
            depth += usize::from(token.starts_with(OPENING_BRACKETS));
            depth = depth.saturating_sub(usize::from(token.starts_with(CLOSING_BRACKETS)));
            if std::mem::take(&mut starts_statement) {
                let indentation = self.indentation_before(range.start);
                statements.push(Statement { indentation, first: token, last: token, range });
            } else if let Some(statement) = statements.last_mut() {
                (statement.last, statement.range.end) = (token, range.end);
            }
        }
        if depth == 0 { statements } else { Vec::new() }
    }

    /// The indentation for the next line, if a Python statement ends on the line of `offset`.
    fn indentation_after_python_statement(&self, offset: usize) -> Option<String> {
        let Statement { indentation, first, last, range } = self.python_statements(offset).pop()?;
        (range.end > self.line_start_offset(offset)).then(|| match (first, last) {
            (_, ":") => format!("{indentation}{}", self.indent_unit()),
            ("return" | "raise" | "pass" | "break" | "continue", _) => {
                indentation[bytes_to_unindent(indentation)..].to_owned()
            }
            _ => indentation.to_owned(),
        })
    }

    /// Inserts a colon. If it ends a clause such as `else`, unindents the clause to the statement that it continues.
    fn insert_colon(&mut self, offset: usize) -> usize {
        let end = self.replace_range(offset..offset, ":");
        let Some((old, new)) = self.clause_alignment(end) else { return end };
        let rest = end - old.end;
        self.replace_range(old, &new) + rest
    }

    /// The range of the indentation of the clause that ends at `end`, and the indentation that it should have.
    fn clause_alignment(&self, end: usize) -> Option<(Range<usize>, String)> {
        let mut statements = self.python_statements(end);
        let clause = statements.pop().filter(|clause| clause.last == ":" && clause.range.end == end)?;
        let continued: &[&str] = match clause.first {
            "elif" => &["if", "elif"],
            "else" => &["if", "elif", "for", "while", "except"],
            "except" => &["try", "except"],
            "finally" => &["try", "except", "else"],
            "case" => &["case"],
            _ => return None,
        };
        // The first `case` of a nested `match` continues nothing.
        statements.last().filter(|previous| previous.last != ":")?;
        let mut limit = clause.indentation.len() + 1;
        let opener = statements.iter().rev().find(|statement| {
            let encloses = statement.indentation.len() < limit;
            limit = limit.min(statement.indentation.len());
            encloses && continued.contains(&statement.first)
        })?;
        Some((self.line_start_offset(clause.range.start)..clause.range.start, opener.indentation.to_owned()))
    }

    /// One level of indentation. A Python file that uses tabs gets a tab, because Python rejects a mixture.
    fn indent_unit(&self) -> &'static str {
        if self.text.contains("\n\t") && self.language() == Language::Python { "\t" } else { INDENT_UNIT }
    }

    /// The number of opening brackets in the code, less the number of closing ones.
    fn unclosed_bracket_count(&self) -> isize {
        let punctuation =
            self.language().tokenize(self.text).filter(|(_, kind)| *kind == TokenKind::Punctuation);
        let marks = punctuation.flat_map(|(range, _)| self.text[range].chars());
        marks
            .map(|mark| {
                isize::from(OPENING_BRACKETS.contains(&mark)) - isize::from(CLOSING_BRACKETS.contains(&mark))
            })
            .sum()
    }

    /// Inserts `opener`, and its closing bracket too if nothing follows that it could enclose. Returns the byte offset between them.
    fn insert_opening_bracket(&mut self, offset: usize, opener: &str) -> usize {
        let was_balanced = self.unclosed_bracket_count() == 0;
        let end = self.replace_range(offset..offset, opener);
        let is_at_end = self.text[end..]
            .chars()
            .next()
            .is_none_or(|next| next == '\n' || CLOSING_BRACKETS.contains(&next));
        let closer = OPENING_BRACKETS
            .iter()
            .position(|it| opener.starts_with(*it))
            .map(|index| CLOSING_BRACKETS[index]);
        // In a string or a comment, the count does not change.
        if let Some(closer) =
            closer.filter(|_| was_balanced && is_at_end && self.unclosed_bracket_count() == 1)
        {
            self.text.insert(end, closer);
        }
        end
    }

    /// Inserts the closing bracket `closer`, in place of the next one if the code would otherwise have one too many. At the start of a
    /// line, it is indented like the line with the matching opening bracket. Returns the byte offset after it.
    fn insert_closing_bracket(&mut self, offset: usize, closer: &str) -> usize {
        let end = self.replace_range(offset..offset, closer);
        let next = self.text.len() - self.text[end..].trim_start().len();
        let is_surplus = self.text[next..].starts_with(closer) && self.unclosed_bracket_count() < 0;
        self.replace_range(offset..if is_surplus { next + closer.len() } else { end }, "");
        if !self.is_in_indentation(offset) {
            return self.replace_range(offset..offset, closer);
        }
        let indentation = self.indentation_before(self.innermost_open_bracket(offset).unwrap_or(offset));
        let line = format!("{indentation}{closer}");
        self.replace_range(self.line_start_offset(offset)..offset, &line)
    }

    /// Completes the word before `offset`, or else moves on to the next tab stop. Returns the cursor's new byte offset.
    fn insert_tab(&mut self, offset: usize) -> usize {
        let entries =
            if self.language() == Language::Python { completions(self.text, offset) } else { Vec::new() };
        if let Some((_, rest)) = entries.get(self.selected_completion).or(entries.first()) {
            return self.replace_range(offset..offset, rest);
        }
        let column = self.text[self.line_start_offset(offset)..offset].chars().count();
        let unit = self.indent_unit();
        self.replace_range(offset..offset, &unit[column % unit.len()..])
    }

    /// Restores the selection that egui deleted at `offset`, and indents or unindents its lines by one level. Returns the byte
    /// offset of the end of those lines.
    fn reindent_selection(&mut self, offset: usize, increases_indent: bool) -> usize {
        let selected = std::mem::take(&mut self.deleted_selection);
        let (start, end) = (self.line_start_offset(offset), self.replace_range(offset..offset, &selected));
        // A selection that ends at the start of a line does not include that line.
        let rest = self.text[end..].find('\n').unwrap_or(self.text.len() - end);
        let end = if selected.ends_with('\n') { end } else { end + rest };
        let (mut lines, unit) = (String::new(), self.indent_unit());
        for line in self.text[start..end].split_inclusive('\n') {
            if increases_indent && line != "\n" {
                lines.push_str(unit);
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
            "\t" if self.deleted_selection.is_empty() => self.insert_tab(offset),
            ":" if !self.is_ime_composing => self.insert_colon(offset),
            "\t" => self.reindent_selection(offset, true),
            "{" | "[" | "(" if !self.is_ime_composing => self.insert_opening_bracket(offset, text),
            "}" | "]" | ")" if !self.is_ime_composing => self.insert_closing_bracket(offset, text),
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

    /// Within a line's indentation, Backspace goes back to the previous tab stop. Between empty brackets, it deletes both.
    fn delete_previous_char(&mut self, cursor: CCursor) -> CCursor {
        if let Some(selection) = self.selection_after_reindent(&CCursorRange::one(cursor)) {
            return self.delete_selected(&selection);
        }
        let offset = self.byte_offset_of(cursor);
        let pair = offset.checked_sub(1).and_then(|start| self.text.get(start..=offset));
        if matches!(pair, Some("()" | "[]" | "{}")) && self.unclosed_bracket_count() == 0 {
            self.text.remove(offset);
        }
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
    fn typed(language: Language, before: &str, keys: &str) -> String {
        let mut text = before.replace(['«', '»'], "");
        let position =
            |mark| CCursor::new(before.replace('«', "").split(mark).next().unwrap().chars().count());
        let start = CCursor::new(before.split('«').next().unwrap().chars().count());
        let mut selection = CCursorRange::two(start, position('»'));
        let mut buffer = AutoIndentBuffer::new(&mut text, language, false, 0);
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
    fn python_blocks_indent_and_unindent() {
        for (before, keys, after) in [
            (
                "«»",
                "if é:\nx\nelif y[1:]:\nreturn\nelse:\n",
                "if é:\n    x\nelif y[1:]:\n    return\nelse:\n    «»",
            ),
            ("«»", "try:\nif a:\nb\nexcept E:", "try:\n    if a:\n        b\nexcept E:«»"),
            ("if a:\n    if b:\n        c\n«»", "else:", "if a:\n    if b:\n        c\nelse:«»"),
            ("«»", "match a:\ncase 1:\nb\ncase 2:", "match a:\n    case 1:\n        b\n    case 2:«»"),
            ("case 1:«»", "\nmatch b:\ncase 2:", "case 1:\n    match b:\n        case 2:«»"),
            ("def f(a=4 // 2):  # (why«»", "\n", "def f(a=4 // 2):  # (why\n    «»"),
            ("x = ':'  # note:«»", "\n", "x = ':'  # note:\n«»"),
            ("«»", "f({\n'a':\n1,\n})\n", "f({\n    'a':\n    1,\n})\n«»"),
            ("if (a and\n        b):«»", "\n", "if (a and\n        b):\n    «»"),
            ("if a:\n\tif b:«»", "\npass\n\t", "if a:\n\tif b:\n\t\tpass\n\t\t«»"),
            ("«»", "else:\nfl\t\n", "else:\n    flush()\n    «»"),
        ] {
            assert_eq!(typed(Language::Python, before, keys), after, "{before:?} + {keys:?}");
        }
    }

    #[test]
    fn brackets_close_themselves_only_where_that_helps() {
        for (before, keys, after) in [
            ("«»", "f([", "f([«»])"),
            ("«»", "f(g(1), [2])", "f(g(1), [2])«»"),
            ("«»", "f(←", "f«»"),
            ("«»a + b", "(", "(«»a + b"),
            ("f«»)", "(", "f(«»)"),
            ("f(g(1«»)", ")", "f(g(1)«»)"),
            ("# see «»", "(", "# see («»"),
            ("f('a«»')", ")", "f('a)«»')"),
        ] {
            assert_eq!(typed(Language::Python, before, keys), after, "{before:?} + {keys:?}");
        }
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
            assert_eq!(typed(Language::Rhai, before, keys), after, "{before:?} + {keys:?}");
        }
    }
}
