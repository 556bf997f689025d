//! Shows an assignment's own text, with its headings, lists, tables and code.

use actions::text_format::bind_units;
use actions::within::Within;
use drawing::theme::{self, TextSize, spacing};
use drawing::widgets;
use eframe::egui::text::LayoutJob;
use eframe::egui::{Label, Margin, ScrollArea, Ui, vec2};
use lessons::condition::ConditionEventWindow;
use lessons::format::prose::{Paragraph, RenderedProseSpan};
use run::Playback;
use sim::lab::code::Language;
use state::problems::handout::Block;

use crate::panels::learning::prose::show_paragraph;

/// The width of a list item's bullet or number, and the indentation of each nested list, in points.
const MARKER_WIDTH: f32 = 22.0;
/// A table with less than this width per column, in points, is shown as a list of its rows.
const MIN_WIDTH_PER_COLUMN: f32 = 180.0;
/// A column's share of the width follows its longest cell, within these numbers of characters.
const COLUMN_WEIGHTS: [f32; 2] = [14.0, 48.0];

/// Shows `blocks`, which may quote values from `playback`.
pub(super) fn show(ui: &mut Ui, blocks: &[Block], playback: &Playback) {
    for (index, block) in blocks.iter().enumerate() {
        match block {
            Block::Heading(level, title) => {
                ui.add_space(if *level <= 2 { spacing::WIDE_GAP } else { spacing::STANDARD_GAP });
                match level {
                    ..=2 => widgets::heading(ui, 3, theme::subtitle_text(title)),
                    _ => widgets::heading(ui, 4, theme::heading_text(title)),
                };
            }
            Block::Paragraph(text) => show_text(ui, text, playback),
            Block::Item { depth, marker, text } => {
                ui.horizontal_top(|ui| {
                    ui.spacing_mut().item_spacing.x = 0.0;
                    ui.add_space(*depth as f32 * MARKER_WIDTH);
                    column(ui, MARKER_WIDTH, |ui| {
                        show_spans(ui, &[RenderedProseSpan::Plain(marker.clone())])
                    });
                    ui.vertical(|ui| show_text(ui, text, playback));
                });
            }
            Block::Quotation(text) => {
                theme::card_frame(ui).show(ui, |ui| show_text(ui, text, playback));
            }
            Block::Table(rows) => show_table(ui, rows, playback),
            Block::Code { is_python, text } => show_code(ui, index, *is_python, text),
        }
    }
}

fn render(text: &Paragraph, playback: &Playback) -> Vec<RenderedProseSpan> {
    let mut spans = text.render(playback, ConditionEventWindow::default());
    for span in &mut spans {
        if let RenderedProseSpan::Plain(text) = span {
            *text = bind_units(text);
        }
    }
    spans
}

fn show_spans(ui: &mut Ui, spans: &[RenderedProseSpan]) {
    show_paragraph(ui, spans);
}

fn show_text(ui: &mut Ui, text: &Paragraph, playback: &Playback) {
    show_spans(ui, &render(text, playback));
}

/// Shows one column of a row, in which text wraps at `width`.
fn column(ui: &mut Ui, width: f32, add_contents: impl FnOnce(&mut Ui)) {
    ui.allocate_ui(vec2(width, 0.0), |ui| {
        ui.vertical(|ui| {
            ui.set_width(width);
            add_contents(ui);
        });
    });
}

fn show_table(ui: &mut Ui, rows: &[Vec<Paragraph>], playback: &Playback) {
    let Some((header, body)) = rows.split_first() else { return };
    let title = |cell: &Paragraph| RenderedProseSpan::Strong(cell.plain_text());
    let count = header.len() as f32;
    if ui.available_width() < count * MIN_WIDTH_PER_COLUMN {
        for row in body {
            widgets::full_width_separator(ui);
            for (name, cell) in header.iter().zip(row).filter(|(_, cell)| !cell.pieces.is_empty()) {
                let label = [title(name), RenderedProseSpan::Plain("  ".to_owned())];
                show_spans(ui, &[&label[..], &render(cell, playback)].concat());
            }
        }
        return widgets::full_width_separator(ui);
    }
    let weight = |index: usize| {
        let longest = rows.iter().map(|row| row[index].plain_text().chars().count()).max();
        (longest.unwrap_or_default() as f32).within(COLUMN_WEIGHTS[0], COLUMN_WEIGHTS[1])
    };
    let weights = Vec::from_iter((0..header.len()).map(weight));
    let unit = (ui.available_width() - count * spacing::WIDE_GAP) / weights.iter().sum::<f32>();
    for (index, row) in rows.iter().enumerate() {
        ui.horizontal_top(|ui| {
            ui.spacing_mut().item_spacing.x = spacing::WIDE_GAP;
            for (cell, weight) in row.iter().zip(&weights) {
                let spans = if index == 0 { vec![title(cell)] } else { render(cell, playback) };
                column(ui, (weight * unit).floor(), |ui| show_spans(ui, &spans));
            }
        });
        let line = ui.cursor().top() - spacing::TIGHT_GAP;
        ui.painter().hline(ui.max_rect().x_range(), line, theme::divider_stroke(ui));
    }
    ui.add_space(spacing::STANDARD_GAP);
}

/// Code is never wrapped. It scrolls sideways if it is too wide.
fn show_code(ui: &mut Ui, index: usize, is_python: bool, text: &str) {
    let palette = theme::palette(ui);
    let job = match is_python {
        true => widgets::highlight(text, Language::Python, palette),
        false => {
            let font = theme::mono_font(TextSize::Secondary);
            LayoutJob::simple(text.to_owned(), font, palette.text, f32::INFINITY)
        }
    };
    let frame = theme::card_frame(ui).fill(palette.canvas).stroke(theme::divider_stroke(ui));
    frame.inner_margin(Margin::symmetric(10, 8)).show(ui, |ui| {
        let area = ScrollArea::horizontal().id_salt(("code", index)).auto_shrink([false, true]);
        area.show(ui, |ui| ui.add(Label::new(job).extend()));
    });
    ui.add_space(spacing::TIGHT_GAP);
}
