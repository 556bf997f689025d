//! A read-only listing of one Rust file, with colours and line numbers. Only the visible lines are laid out.

use drawing::theme::{self, TextSize, spacing};
use drawing::widgets;
use eframe::egui::text::LayoutJob;
use eframe::egui::{Align2, Label, Rect, ScrollArea, Ui, UiBuilder, Vec2, pos2, vec2};

use super::syntax::{self, TokenizedLine};
use crate::panels::pages::scroll_by_keys;

const LINE_HEIGHT: f32 = TextSize::Secondary.line_height();
/// The width of the bar at the left edge of the highlighted line, in points.
const HIGHLIGHT_BAR_WIDTH: f32 = 4.0;
/// The fraction of the code listing's visible height that stays above the highlighted line after scrolling to it.
const HEIGHT_FRACTION_ABOVE_HIGHLIGHT: f32 = 0.4;
/// The number of characters per line that should be visible after scrolling to the highlighted line, even if that line is
/// shorter. A narrower view scrolls sideways to hide indentation, so that the surrounding lines are readable too.
const TYPICAL_LINE_CHARS: usize = 80;

pub struct SourceListing {
    lines: Vec<TokenizedLine>,
    /// The length of the longest line, in characters.
    longest_line_chars: usize,
    /// The index of the highlighted line.
    highlighted_line: Option<usize>,
    /// Whether the listing has yet to scroll to the highlighted line, or to the top if there is none.
    needs_scroll: bool,
}

impl SourceListing {
    pub fn new(text: &'static str, highlighted_line: Option<usize>) -> Self {
        let lines = syntax::tokenize_lines(text);
        let longest_line_chars = lines.iter().map(|line| line.text.chars().count()).max().unwrap_or(0);
        Self { lines, longest_line_chars, highlighted_line, needs_scroll: true }
    }

    /// Shows the listing in `rect`. The line numbers stay in place while long lines scroll sideways.
    pub fn show(&mut self, ui: &mut Ui, rect: Rect) {
        let (palette, font) = (theme::palette(ui), theme::mono_font(TextSize::Secondary));
        let char_width = ui.fonts_mut(|fonts| fonts.glyph_width(&font, '0'));
        let digits = self.lines.len().max(10).ilog10() + 1;
        let viewport =
            rect.with_min_x(rect.left() + digits as f32 * char_width + 2.0 * spacing::STANDARD_GAP);
        let painter = ui.painter_at(rect);
        painter.rect_filled(rect, spacing::CONTROL_CORNER_RADIUS, palette.canvas);

        let mut area = ScrollArea::both().auto_shrink(false).animated(false).min_scrolled_height(0.0);
        if self.needs_scroll {
            area = area.scroll_offset(self.scroll_offset_for_highlight(viewport.size(), char_width));
            self.needs_scroll = ui.is_sizing_pass();
        }
        // A scroll area remembers its bounds, and would pull an offset beyond the end of the previous file back.
        let mut inner =
            ui.new_child(UiBuilder::new().id_salt(("listing", self.lines.len())).max_rect(viewport));
        inner.set_clip_rect(viewport.intersect(ui.clip_rect()));
        area.show_viewport(&mut inner, |ui, visible| {
            scroll_by_keys(ui, viewport.height());
            let size = vec2(
                self.longest_line_chars as f32 * char_width + spacing::SECTION_GAP,
                (self.lines.len() + 1) as f32 * LINE_HEIGHT,
            );
            let (_, content) = ui.allocate_space(size);
            let first = (visible.top() / LINE_HEIGHT) as usize;
            let end = (visible.bottom() / LINE_HEIGHT).ceil() as usize;
            for (index, line) in self.lines.iter().enumerate().take(end).skip(first) {
                let top = content.top() + index as f32 * LINE_HEIGHT;
                let row = Rect::from_x_y_ranges(content.x_range(), top..=top + LINE_HEIGHT);
                let is_highlighted = self.highlighted_line == Some(index);
                if is_highlighted {
                    let band = Rect::from_x_y_ranges(rect.x_range(), row.y_range());
                    painter.rect_filled(band, 0, palette.accent.gamma_multiply(0.16));
                    painter.rect_filled(
                        band.with_max_x(band.left() + HIGHLIGHT_BAR_WIDTH),
                        0,
                        palette.accent,
                    );
                }
                let colour = if is_highlighted { palette.accent } else { palette.faint };
                let corner = pos2(viewport.left() - spacing::STANDARD_GAP, top);
                painter.text(corner, Align2::RIGHT_TOP, index + 1, font.clone(), colour);
                show_source_line(&mut ui.new_child(UiBuilder::new().id_salt(index).max_rect(row)), line);
            }
        });
        ui.advance_cursor_after_rect(rect);
    }

    /// Returns the scroll offset that brings the highlighted line into view, in points. If the view is too narrow for the code,
    /// the offset also scrolls right to hide most of that line's indentation.
    fn scroll_offset_for_highlight(&self, viewport_size: Vec2, char_width: f32) -> Vec2 {
        let Some(index) = self.highlighted_line else { return Vec2::ZERO };
        let text = self.lines.get(index).map_or("", |line| line.text);
        let overflow = text.chars().count().max(TYPICAL_LINE_CHARS) as f32 * char_width - viewport_size.x;
        // One level stays, so that the line that opens the block is readable.
        let indent = (text.len() - text.trim_start().len()).saturating_sub(4) as f32 * char_width;
        vec2(
            overflow.min(indent),
            index as f32 * LINE_HEIGHT - HEIGHT_FRACTION_ABOVE_HIGHLIGHT * viewport_size.y,
        )
        .max(Vec2::ZERO)
    }
}

/// Shows one line of code as a label, so that it can be selected, copied and read by a screen reader.
fn show_source_line(ui: &mut Ui, line: &TokenizedLine) {
    if line.tokens.is_empty() {
        return;
    }
    let mut job = LayoutJob::default();
    for (text, piece) in &line.tokens {
        job.append(text, 0.0, widgets::token_format(*piece, theme::palette(ui)));
    }
    ui.add(Label::new(job).extend().selectable(!theme::is_touch_mode(ui)));
}
