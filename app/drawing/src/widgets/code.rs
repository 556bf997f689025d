//! The code editor widget: syntax colours, line numbers, marked lines, indentation, completion and search. Long lines scroll sideways.

mod annotations;
mod commands;
mod completion;
pub mod cursor;
pub mod find;
mod indent;

use std::ops::Range;
use std::sync::Arc;

use eframe::egui::text::{CCursor, LayoutJob, TextFormat};
use eframe::egui::{
    Align, Color32, Event, EventFilter, Frame, Galley, Id, ImeEvent, Key, Margin, Modifiers, Rangef, Rect,
    Response, ScrollArea, Shape, Stroke, StrokeKind, TextBuffer, TextEdit, Ui, UiBuilder, accesskit, pos2,
    text_edit::TextEditOutput, vec2,
};
use sim::lab::code::files::FileSpan;
use sim::lab::code::{Language, TokenKind};

use crate::theme::{self, Palette, TextSize, spacing};
pub use annotations::{Annotation, LineRequest};
use commands::EditCommand;
use completion::CompletionList;
use indent::AutoIndentBuffer;

/// Marking a match takes time in proportion to its position in the text.
const MAX_MARKED_MATCHES: usize = 200;
const TEXT_MARGIN: Margin = Margin { left: 4, right: 24, top: 6, bottom: 24 };

/// What the user has asked for that the editor cannot do itself.
#[derive(Clone, Copy)]
pub enum EditorRequest {
    Line(LineRequest),
    /// Go to the definition of the name at the cursor.
    GoToDefinition,
    /// Return from a definition.
    GoBack,
}

/// An editor for Python or Rhai, with syntax highlighting and automatic indentation. It fills the available space.
pub struct CodeEditor<'a> {
    id: Id,
    accessible_name: &'a str,
    error_line: Option<u32>,
    highlighted_lines: &'a [u32],
    suspect_lines: &'a [u32],
    untested_lines: &'a [u32],
    scroll_to_line: Option<u32>,
    default_language: Language,
    /// Whether the user can ask when a line ran.
    can_list_runs: bool,
    /// The lines that have run, in order, while the debugger is open.
    annotations: Option<&'a [Annotation]>,
    current_line: Option<u32>,
    /// The number of the program's lines that precede the text. Marks and requests count the lines of the whole program.
    lines_before: u32,
    is_read_only: bool,
    /// The language, if the text is only a part of the program.
    language: Option<Language>,
}

impl<'a> CodeEditor<'a> {
    /// Creates an editor with no marked lines. `accessible_name` is its label for screen readers.
    pub fn new(id: Id, accessible_name: &'a str) -> Self {
        Self {
            id,
            accessible_name,
            error_line: None,
            highlighted_lines: &[],
            suspect_lines: &[],
            untested_lines: &[],
            scroll_to_line: None,
            default_language: Language::Rhai,
            can_list_runs: false,
            annotations: None,
            current_line: None,
            lines_before: 0,
            is_read_only: false,
            language: None,
        }
    }

    /// Sets the language to assume while the text gives no clue.
    pub fn default_language(self, default_language: Language) -> Self {
        Self { default_language, ..self }
    }

    /// Says which file of the program the text is. A supplied file refuses typing, and the caller must discard any other change.
    pub fn file(self, file: &FileSpan<'_>) -> Self {
        let language = (file.lines_before > 0).then_some(Language::Python);
        Self { lines_before: file.lines_before, is_read_only: file.is_supplied, language, ..self }
    }

    fn language_of(&self, text: &str) -> Language {
        self.language.or_else(|| Language::detect(text)).unwrap_or(self.default_language)
    }

    /// Translates a line of the whole program, unless it precedes the text.
    fn line_in_text(&self, line: u32) -> Option<u32> {
        line.checked_sub(self.lines_before).filter(|line| *line > 0)
    }

    /// Marks the line that has an error. Lines count from 1.
    pub fn error_line(self, error_line: Option<u32>) -> Self {
        Self { error_line, ..self }
    }

    /// Highlights the given lines with the accent colour. Lines count from 1.
    pub fn highlighted_lines(self, highlighted_lines: &'a [u32]) -> Self {
        Self { highlighted_lines, ..self }
    }

    /// Marks the lines that a hint has named.
    pub fn suspect_lines(self, suspect_lines: &'a [u32]) -> Self {
        Self { suspect_lines, ..self }
    }

    /// Shades the lines that no test has run.
    pub fn untested_lines(self, untested_lines: &'a [u32]) -> Self {
        Self { untested_lines, ..self }
    }

    /// Lets the user ask when a line ran, by clicking its number.
    pub fn can_list_runs(self, can_list_runs: bool) -> Self {
        Self { can_list_runs, ..self }
    }

    /// Marks the lines that have run and the line that is about to, for the debugger.
    pub fn annotations(self, annotations: Option<&'a [Annotation]>, current_line: Option<u32>) -> Self {
        Self { annotations, current_line, ..self }
    }

    /// Scrolls the given line into view, if there is one. Lines count from 1.
    pub fn scroll_to_line(self, scroll_to_line: Option<u32>) -> Self {
        Self { scroll_to_line, ..self }
    }

    /// Shows the editor and applies this frame's input to `text`. The response's rectangle is the visible part of the text.
    pub fn show(self, ui: &mut Ui, text: &mut String) -> Response {
        self.show_with_requests(ui, text).0
    }

    /// Like [`Self::show`], and also returns what the user has asked for.
    pub fn show_with_requests(mut self, ui: &mut Ui, text: &mut String) -> (Response, Option<EditorRequest>) {
        let palette = theme::palette(ui);
        let found = find::show(ui, self.id, text);
        // An error in a file's header is shown on the file's first line.
        let requested = self.scroll_to_line.map(|line| self.line_in_text(line).unwrap_or(1));
        self.scroll_to_line = found.current_line.filter(|_| found.has_moved).or(requested);
        let selected = cursor::selection(ui.ctx(), self.id, text);
        let outer = ui.available_rect_before_wrap();
        ui.advance_cursor_after_rect(outer);
        let char_width = ui.fonts_mut(|fonts| fonts.glyph_width(&theme::mono_font(TextSize::Secondary), '0'));
        let digits = (text.lines().count() + 1).ilog10() + 1;
        let chips_width = self.annotations.map_or(0.0, |_| annotations::CHIP_COLUMN_WIDTH);
        let chips_right = outer.left() + chips_width;
        let numbers_left = spacing::STANDARD_GAP.max(chips_width + spacing::HAIRLINE_WIDTH);
        let gutter = numbers_left + digits.max(2) as f32 * char_width + spacing::STANDARD_GAP;
        let viewport =
            outer.shrink(spacing::HAIRLINE_WIDTH).with_min_x((outer.left() + gutter).min(outer.right()));
        ui.painter().rect_filled(outer, spacing::CONTROL_CORNER_RADIUS, palette.canvas);
        // The marks go behind the text, but their positions are known only after layout.
        let painter = ui.painter_at(outer.shrink(spacing::HAIRLINE_WIDTH));
        let marks = painter.add(Shape::Noop);
        // The scroll position must survive a move to another layout.
        let mut inner = ui.new_child(UiBuilder::new().scope_id(self.id.with("view")).max_rect(viewport));
        inner.set_clip_rect(viewport.intersect(ui.clip_rect()));
        let area = ScrollArea::both().auto_shrink(false).animated(false).min_scrolled_height(0.0);
        let (output, mut request) = area
            .show(&mut inner, |ui| {
                let output = self.show_text_edit(ui, text, viewport, char_width);
                ui.set_clip_rect(ui.clip_rect().with_min_x(outer.left()));
                let request = self.show_annotations(ui, &output, viewport, chips_right);
                (output, request)
            })
            .inner;

        let mut shapes = Vec::new();
        let jump_line = cursor::jump_line(ui.ctx(), self.id, text);
        for (row, line) in output.galley.rows.iter().zip(1..) {
            let rows = row.rect().translate(output.galley_pos.to_vec2()).y_range();
            if !rows.intersects(outer.y_range()) {
                continue;
            }
            let program_line = self.lines_before + line;
            let jump_mark =
                (jump_line == Some(line)).then(|| (palette.text, palette.accent.gamma_multiply(0.08)));
            let mark = self.error_or_highlight_colours(program_line, palette).or(jump_mark);
            if let Some((ink, ground)) = mark {
                let band = Rect::from_x_y_ranges(outer.x_range(), rows);
                shapes.push(Shape::rect_filled(band, 0, ground));
                shapes.push(Shape::rect_filled(band.with_max_x(band.left() + 4.0), 0, ink));
            }
            let has_run = self.annotation_of(program_line).is_some();
            let margin = Rect::from_x_y_ranges(outer.left()..=viewport.left(), rows);
            if has_run && mark.is_none() {
                shapes.push(Shape::rect_filled(margin, 0, palette.accent.gamma_multiply(0.1)));
            }
            let mut ink = mark.map_or(if has_run { palette.text } else { palette.faint }, |(ink, _)| ink);
            if self.can_list_runs {
                let is_named = self.annotations.is_some();
                let button = margin.with_min_x(chips_right).intersect(outer);
                let number = annotations::line_number(ui, self.id, button, line, is_named);
                ink = if number.hovered() { palette.accent } else { ink };
                request = number.clicked().then_some(LineRequest::Runs(program_line)).or(request);
            }
            let number =
                painter.layout_job(LayoutJob::single_section(line.to_string(), monospace_format(ink)));
            painter.galley(
                pos2(viewport.left() - spacing::STANDARD_GAP - number.size().x, rows.min),
                number,
                ink,
            );
        }
        let current = cursor::selection(ui.ctx(), self.id, text);
        for range in found.matches.iter().take(MAX_MARKED_MATCHES) {
            let Some(before) = text.get(..range.start) else { continue };
            let (first, length) =
                (before.chars().count(), text.get(range.clone()).map_or(0, |it| it.chars().count()));
            let [from, to] =
                [first, first + length].map(|index| output.galley.pos_from_cursor(CCursor::new(index)));
            let rect = from.union(to).translate(output.galley_pos.to_vec2()).intersect(viewport);
            shapes.push(Shape::rect_filled(
                rect,
                2,
                palette.leader.gamma_multiply(if *range == current { 0.5 } else { 0.2 }),
            ));
        }
        painter.set(marks, Shape::Vec(shapes));

        let mut response =
            output.response.response.accessible_name(self.accessible_name).with_new_rect(viewport);
        // egui moves the cursor to any click, but the context menu acts on the selection.
        if response.contains_pointer()
            && ui.input(|input| input.pointer.secondary_pressed())
            && text.get(selected.clone()).is_some_and(|it| !it.is_empty())
        {
            cursor::select(ui.ctx(), self.id, text, selected);
        }
        let shortcut = response.has_focus().then(|| EditCommand::take_shortcut(ui)).flatten();
        let language = self.language_of(text);
        let is_offered = |command| match command {
            EditCommand::ListRuns => self.can_list_runs,
            EditCommand::GoToDefinition => language == Language::Python,
            EditCommand::Cut | EditCommand::ToggleComment => !self.is_read_only,
            _ => true,
        };
        let is_command_click = response.clicked() && ui.input(|input| input.modifiers.command);
        let command = EditCommand::pick_from_menu(&response, is_offered)
            .or(shortcut)
            .or(is_command_click.then_some(EditCommand::GoToDefinition))
            .filter(|command| is_offered(*command));
        let request = match command {
            Some(EditCommand::ListRuns) => {
                let above = text.get(..current.start).unwrap_or_default().matches('\n').count();
                Some(EditorRequest::Line(LineRequest::Runs(self.lines_before + above as u32 + 1)))
            }
            Some(EditCommand::GoToDefinition) => Some(EditorRequest::GoToDefinition),
            Some(EditCommand::GoBack) => Some(EditorRequest::GoBack),
            _ => request.map(EditorRequest::Line),
        };
        if command.is_some_and(|command| command.apply(ui.ctx(), self.id, text, language))
            || found.has_changed_text
        {
            response.mark_changed();
        }
        if command.is_some() {
            ui.ctx().request_repaint();
        }
        // A screen reader edits a copy of the text in a field of its own.
        ui.input(|input| {
            for request in input.accesskit_action_requests(self.id, accesskit::Action::SetValue) {
                if let Some(accesskit::ActionData::Value(value)) = &request.data {
                    *text = value.to_string();
                    response.mark_changed();
                }
            }
        });
        let border = Stroke::new(
            spacing::HAIRLINE_WIDTH,
            if response.has_focus() { palette.accent } else { palette.link },
        );
        ui.painter().rect_stroke(outer, spacing::CONTROL_CORNER_RADIUS, border, StrokeKind::Inside);
        let [x0, y0, x1, y1] =
            [viewport.left(), viewport.top(), viewport.right(), viewport.bottom()].map(f64::from);
        ui.ctx().accesskit_node_builder(self.id, |node| node.set_bounds(accesskit::Rect { x0, y0, x1, y1 }));
        (response, request)
    }

    /// Returns the foreground and background colours for `line` if it is marked in any way.
    fn error_or_highlight_colours(&self, line: u32, palette: &Palette) -> Option<(Color32, Color32)> {
        if self.error_line == Some(line) {
            return Some((palette.broken, palette.broken_background));
        }
        if self.current_line == Some(line) {
            return Some((palette.accent, palette.accent.gamma_multiply(0.16)));
        }
        if self.suspect_lines.contains(&line) {
            return Some((palette.text, palette.leader.gamma_multiply(0.2)));
        }
        if self.highlighted_lines.contains(&line) {
            return Some((palette.accent, palette.accent.gamma_multiply(0.12)));
        }
        self.untested_lines.contains(&line).then(|| (palette.soft, palette.soft.gamma_multiply(0.12)))
    }

    fn show_text_edit(
        &self,
        ui: &mut Ui,
        text: &mut String,
        viewport: Rect,
        char_width: f32,
    ) -> TextEditOutput {
        let palette = theme::palette(ui);
        let mut layouter = |ui: &Ui, text: &dyn TextBuffer, _: f32| -> Arc<Galley> {
            ui.fonts_mut(|fonts| {
                fonts.layout_job(highlight(text.as_str(), self.language_of(text.as_str()), palette))
            })
        };
        let columns = text.lines().map(|line| line.chars().count() + 3 * line.matches('\t').count()).max();
        let extra_columns = self.annotations.map_or(0, |_| annotations::EXTRA_COLUMNS);
        let width = (columns.unwrap_or(0) + extra_columns) as f32 * char_width + TEXT_MARGIN.sum().x;
        let is_preedit = |event: &Event| matches!(event, Event::Ime(ImeEvent::Preedit { .. }));
        let completions = CompletionList::begin(ui, self.id);
        let is_composing = ui.input(|input| input.events.iter().any(is_preedit));
        let read_only_copy = self.is_read_only.then(|| text.clone());
        let mut read_only_text = read_only_copy.as_deref();
        let language = self.language.unwrap_or(self.default_language);
        let mut buffer = AutoIndentBuffer::new(text, language, is_composing, completions.selected);
        let edited: &mut dyn TextBuffer = match &mut read_only_text {
            Some(text) => text,
            None => &mut buffer,
        };
        // Escape is handled below. egui would drop the focus first, and with it the text typed earlier in the frame.
        let keys = EventFilter {
            tab: !self.is_read_only,
            horizontal_arrows: true,
            vertical_arrows: true,
            escape: true,
        };
        let mut output = TextEdit::multiline(edited)
            .id(self.id)
            .font(theme::mono_font(TextSize::Secondary))
            .frame(Frame::new().inner_margin(TEXT_MARGIN))
            .min_size(vec2(width.max(viewport.width()), viewport.height()).floor())
            .desired_rows(1)
            .event_filter(keys)
            .layouter(&mut layouter)
            .show(ui);
        if let Some(selection) =
            output.cursor_range.and_then(|cursor| buffer.selection_after_reindent(&cursor))
        {
            output.state.cursor.set_char_range(Some(selection));
            output.state.clone().store(ui.ctx(), self.id);
        }
        super::field::move_cursor_to_tap(ui, &mut output);
        // egui paints no cursor in read-only text, but commands such as “Go to definition” act at the cursor.
        if let Some(cursor) = output.cursor_range.filter(|_| self.is_read_only) {
            let rect = output.galley.pos_from_cursor(cursor.primary).translate(output.galley_pos.to_vec2());
            ui.painter().vline(rect.left(), rect.y_range(), Stroke::new(spacing::LINE_WIDTH, palette.soft));
        }
        if self.language_of(text) == Language::Python && !self.is_read_only {
            completions.end(ui, self.id, text, &mut output);
        } else {
            ui.data_mut(|data| data.remove::<CompletionList>(self.id));
        }
        let response = &output.response.response;
        if response.has_focus() && ui.input_mut(|input| input.consume_key(Modifiers::NONE, Key::Escape)) {
            response.surrender_focus();
        }
        self.scroll_to_line_or_cursor(ui, &output, viewport);
        output
    }

    /// Scrolls the line that `scroll_to_line` requested into view. If there is no such line and the editor has just become
    /// shorter, scrolls to the cursor instead. That happens when an error message or an on-screen keyboard appears.
    fn scroll_to_line_or_cursor(&self, ui: &Ui, output: &TextEditOutput, viewport: Rect) {
        let offset = output.galley_pos.to_vec2();
        let previous = ui.data_mut(|data| {
            std::mem::replace(data.get_temp_mut_or(self.id.with("height"), 0.0), viewport.height())
        });
        if let Some(row) =
            self.scroll_to_line.and_then(|line| output.galley.rows.get(line.checked_sub(1)? as usize))
        {
            let rows: Rangef = row.rect().translate(offset).y_range();
            if self.scroll_to_line == Some(1) {
                // A new program opens here, and must not inherit the previous one's sideways offset.
                ui.scroll_to_rect(Rect::from_pos(output.galley_pos), Some(Align::Center));
            } else if rows.min < viewport.top() || rows.max > viewport.bottom() - 3.0 * rows.span() {
                ui.scroll_to_rect(Rect::from_x_y_ranges(viewport.x_range(), rows), Some(Align::Center));
            }
        } else if let Some(cursor) = output.cursor_range.filter(|_| viewport.height() < previous) {
            ui.scroll_to_rect(output.galley.pos_from_cursor(cursor.primary).translate(offset), None);
        }
    }
}

/// Lays out source code in colour, without wrapping.
pub fn highlight(text: &str, language: Language, palette: &Palette) -> LayoutJob {
    let mut job = LayoutJob { keep_trailing_whitespace: true, ..LayoutJob::default() };
    for (range, token) in language.tokenize(text) {
        let is_keyword = language == Language::Python && is_soft_keyword(text, range.clone());
        let token = if is_keyword { TokenKind::Keyword } else { token };
        job.append(&text[range], 0.0, token_format(token, palette));
    }
    if text.is_empty() {
        // The cursor takes its height from the font of the first section.
        job.append("", 0.0, monospace_format(palette.text));
    }
    job
}

/// Whether the Python token at `range` is `self`, or a `match` or `case` that starts a block.
fn is_soft_keyword(text: &str, range: Range<usize>) -> bool {
    let (before, after) = (&text[..range.start], &text[range.end..]);
    match &text[range] {
        "match" | "case" => {
            before.trim_end_matches([' ', '\t']).ends_with('\n')
                && after
                    .lines()
                    .next()
                    .is_some_and(|rest| rest.contains(':') && !rest.trim_start().starts_with(['=', ':', '.']))
        }
        word => word == "self",
    }
}

/// Returns the font and colour used to highlight this kind of token. All languages share them.
pub fn token_format(token: TokenKind, palette: &Palette) -> TextFormat {
    monospace_format(token_colour(token, palette))
}

fn monospace_format(color: Color32) -> TextFormat {
    let line_height = Some(TextSize::Secondary.line_height());
    TextFormat { font_id: theme::mono_font(TextSize::Secondary), color, line_height, ..TextFormat::default() }
}

fn token_colour(token: TokenKind, palette: &Palette) -> Color32 {
    match token {
        TokenKind::Keyword => palette.series[2],
        TokenKind::StringLiteral => palette.series[3],
        TokenKind::Number => palette.series[1],
        TokenKind::Comment => palette.faint,
        TokenKind::Identifier => palette.text,
        TokenKind::Punctuation => palette.soft,
    }
}
