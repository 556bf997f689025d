//! The language references: `web/manual/python.md`, `web/manual/rhai.md` and `web/manual/isolation.md`.

mod markdown;

use actions::command::MenuCommand;
use actions::icon::Icon;
use drawing::shortcuts::localize_shortcuts;
use drawing::theme::{self, FontWeight, TextSize, spacing};
use drawing::widgets;
use eframe::egui::text::{LayoutJob, TextFormat};
use eframe::egui::{Align, Frame, Key, Label, Layout, Modifiers, ScrollArea, Ui, vec2};
use sim::lab::code::Language;
use state::downloads::{DownloadableText, text_file};

use crate::panels::loading;
use markdown::{Block, Span, plain_text};

/// Each language, with the title of its tab and its reference.
static REFERENCES: [(Language, &str, DownloadableText); 3] = [
    (Language::Python, "Python nodes", text_file!("reference/python.txt")),
    (Language::Rhai, "Rhai nodes", text_file!("reference/rhai.txt")),
    (Language::Sql, "SQL scripts", text_file!("reference/isolation.txt")),
];
/// The languages that a table can compare with Rhai, in the order of its columns.
const COMPARISON_TABLE_LANGUAGES: [&str; 2] = ["Python", "JavaScript"];
/// The minimum page width, in points, at which the reference compares Rhai with both other languages side by side. A narrower
/// page shows one at a time.
const MIN_WIDTH_FOR_FULL_COMPARISON: f32 = 680.0;
const MAX_PAGE_WIDTH: f32 = 900.0;

/// The state of the reference page for the languages in which learners write programs.
#[derive(Default)]
pub(crate) struct LanguageReferencePage {
    /// An index into [`REFERENCES`].
    shown: usize,
    blocks: Vec<Block>,
    /// The language to compare with Rhai when the page is too narrow to show both, as an index into
    /// [`COMPARISON_TABLE_LANGUAGES`].
    compared_language_index: usize,
}

impl LanguageReferencePage {
    /// Chooses the language that the page describes.
    pub fn select(&mut self, language: Language) {
        self.shown = REFERENCES.iter().position(|(other, ..)| *other == language).unwrap_or_default();
        self.blocks.clear();
    }

    /// Shows the page. Returns whether the reader closed it.
    pub fn show(&mut self, ui: &mut Ui) -> bool {
        ui.set_max_width(ui.available_width().min(MAX_PAGE_WIDTH));
        let mut is_closed =
            !ui.text_edit_focused() && ui.input_mut(|input| input.consume_key(Modifiers::NONE, Key::Escape));
        ui.horizontal(|ui| {
            let width = ui.available_width() - theme::control_height(ui) - spacing::STANDARD_GAP;
            ui.allocate_ui(vec2(width, 0.0), |ui| {
                ui.add(Label::new(theme::title_text(MenuCommand::ShowRhaiReference.entry().label)).wrap())
            });
            ui.with_layout(Layout::right_to_left(Align::Center), |ui| {
                is_closed |= widgets::icon_button(ui, Icon::Close, "Close the reference", "Esc").clicked();
            });
        });
        if !loading::check_downloaded_or_show_status(ui, "the reference") {
            return is_closed;
        }
        if let Some(index) =
            widgets::tab_bar(ui, &REFERENCES.each_ref().map(|(_, title, _)| *title), self.shown)
        {
            self.select(REFERENCES[index].0);
        }
        let (language, _, ref reference) = REFERENCES[self.shown];
        if self.blocks.is_empty() {
            self.blocks = run::on_demand::call(|| markdown::parse(reference.text()));
        }
        let is_narrow = language == Language::Rhai && ui.available_width() < MIN_WIDTH_FOR_FULL_COMPARISON;
        if is_narrow {
            self.compared_language_index =
                widgets::segmented_control(ui, &COMPARISON_TABLE_LANGUAGES, self.compared_language_index)
                    .unwrap_or(self.compared_language_index);
        }
        let hidden_column = is_narrow.then(|| COMPARISON_TABLE_LANGUAGES[1 - self.compared_language_index]);
        let target = self.pick_heading_from_contents(ui);
        let height = ui.available_height();
        ScrollArea::vertical().id_salt(language.name()).auto_shrink(false).animated(false).show(ui, |ui| {
            if !ui.text_edit_focused() {
                crate::panels::pages::scroll_by_keys(ui, height);
            }
            ui.set_max_width(ui.available_width() - spacing::STANDARD_GAP);
            for (index, block) in self.blocks.iter().enumerate() {
                ui.add_space(spacing::TIGHT_GAP);
                if target == Some(index) {
                    ui.scroll_to_cursor(Some(Align::Min));
                }
                show_block(ui, block, language, hidden_column);
            }
        });
        is_closed
    }

    /// Shows a link to each section. Returns the index of the heading whose link was clicked.
    fn pick_heading_from_contents(&self, ui: &mut Ui) -> Option<usize> {
        let mut target = None;
        ScrollArea::horizontal().id_salt("contents").show(ui, |ui| {
            ui.horizontal(|ui| {
                ui.set_max_width(2.0 * MAX_PAGE_WIDTH);
                ui.spacing_mut().item_spacing.x = spacing::WIDE_GAP;
                for (index, block) in self.blocks.iter().enumerate() {
                    if matches!(block, Block::Heading(title) if widgets::text_link(ui, title).clicked()) {
                        target = Some(index);
                    }
                }
            });
        });
        target
    }
}

/// Shows one Markdown block of a reference, such as a paragraph or a table. `hidden_column` is the header of a
/// table column to leave out.
fn show_block(ui: &mut Ui, block: &Block, language: Language, hidden_column: Option<&str>) {
    let palette = theme::palette(ui);
    match block {
        Block::Heading(title) => {
            ui.add_space(spacing::STANDARD_GAP);
            ui.label(theme::subtitle_text(title));
        }
        Block::Paragraph(spans) => {
            ui.label(lay_out(ui, spans, FontWeight::Regular));
        }
        Block::Code(code) => {
            let frame = Frame::new().fill(palette.canvas).stroke(theme::divider_stroke(ui));
            frame.corner_radius(spacing::CONTROL_CORNER_RADIUS).inner_margin(spacing::STANDARD_GAP).show(
                ui,
                |ui| {
                    ui.set_min_width(ui.available_width());
                    ui.add(Label::new(widgets::highlight(code, language, palette)).selectable(true));
                },
            );
        }
        Block::Table(rows) => {
            let Some(header) = rows.first() else { return };
            let columns: Vec<usize> = (0..header.len())
                .filter(|column| Some(&*plain_text(&header[*column])) != hidden_column)
                .collect();
            for (index, row) in rows.iter().enumerate() {
                let weight = if index == 0 { FontWeight::Semibold } else { FontWeight::Regular };
                ui.columns(columns.len(), |cells| {
                    for (ui, column) in cells.iter_mut().zip(&columns) {
                        let text = lay_out(ui, &row[*column], weight);
                        ui.vertical(|ui| ui.add(Label::new(text).selectable(true)));
                    }
                });
                ui.painter().hline(
                    ui.max_rect().x_range(),
                    ui.cursor().top() - 2.0,
                    theme::divider_stroke(ui),
                );
            }
        }
    }
}

fn lay_out(ui: &Ui, spans: &[Span], weight: FontWeight) -> LayoutJob {
    let words = |text, weight| (localize_shortcuts(ui.ctx(), text), theme::text_font(TextSize::Body, weight));
    let color = theme::palette(ui).text;
    let line_height = Some(TextSize::Secondary.line_height());

    let mut job = LayoutJob::default();
    for span in spans {
        let (text, font_id) = match span {
            Span::Plain(text) => words(text, weight),
            Span::Bold(text) => words(text, FontWeight::Semibold),
            Span::Code(code) => (code.clone(), theme::mono_font(TextSize::Secondary)),
        };
        job.append(&text, 0.0, TextFormat { font_id, color, line_height, ..TextFormat::default() });
    }
    job
}

#[cfg(test)]
mod tests;
