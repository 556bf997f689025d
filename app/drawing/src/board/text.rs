//! Fits the board's texts, which come from labs and learners' programs and so can have any length.

use std::sync::Arc;

use eframe::egui::text::LayoutJob;
use eframe::egui::{Color32, FontId, Galley, Ui, pos2};

use crate::theme::{self, FontWeight, TextSize};

pub(super) fn strong() -> FontId {
    theme::text_font(TextSize::Body, FontWeight::Semibold)
}

pub(super) fn small(weight: FontWeight) -> FontId {
    theme::text_font(TextSize::Secondary, weight)
}

pub(super) fn whole(ui: &Ui, text: &str, font: FontId, colour: Color32) -> Arc<Galley> {
    ui.painter().layout_no_wrap(text.to_owned(), font, colour)
}

/// Lays out `text` in at most `rows` lines. If it is too long, it ends after a word and an ellipsis.
pub(super) fn fit(
    ui: &Ui,
    text: &str,
    font: FontId,
    colour: Color32,
    width: f32,
    rows: usize,
) -> Arc<Galley> {
    let lay_out = |text: String| {
        let mut job = LayoutJob::simple(text, font.clone(), colour, width.max(1.0));
        job.wrap.max_rows = rows;
        job.wrap.break_anywhere = rows == 1;
        ui.painter().layout_job(job)
    };
    let galley = lay_out(text.to_owned());
    if !galley.elided {
        return galley;
    }

    let shown: usize = galley.rows.iter().map(|row| row.glyphs.len()).sum();
    let start: String = text.chars().take(shown.saturating_sub(2)).collect();
    let words = start.rsplit_once(' ').map(|(words, _)| words).filter(|words| 2 * words.len() >= start.len());
    lay_out(format!("{} …", words.unwrap_or(&start).trim_end_matches([' ', ','])))
}

/// Paints text from `left`, centred on the height `middle`, and returns its right edge.
pub(super) fn paint(ui: &Ui, left: f32, middle: f32, galley: Arc<Galley>) -> f32 {
    let size = galley.size();
    ui.painter().galley(pos2(left, middle - size.y / 2.0), galley, Color32::PLACEHOLDER);
    left + size.x
}
