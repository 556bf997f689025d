//! Shows the paragraphs of a lesson or an assignment.

use eframe::egui::text::{LayoutJob, TextFormat};
use eframe::egui::{FontId, Response, Ui};
use lessons::prose::RenderedProseSpan;

use crate::text_format::localize_shortcuts;
use crate::theme::{self, FontWeight, TextSize, spacing};

/// Shows a paragraph of lesson text, with code and values from the run in a monospace font. Returns the label's response, or
/// `None` if the paragraph is empty.
pub(in crate::panels) fn show_paragraph(ui: &mut Ui, spans: &[RenderedProseSpan]) -> Option<Response> {
    show_styled_spans(ui, spans, TextProminence::Normal)
}

/// How prominent a paragraph is.
#[derive(Clone, Copy)]
pub(super) enum TextProminence {
    Normal,
    Secondary,
}

pub(super) fn show_styled_spans(
    ui: &mut Ui,
    spans: &[RenderedProseSpan],
    prominence: TextProminence,
) -> Option<Response> {
    let palette = theme::palette(ui);
    let (size, color) = match prominence {
        TextProminence::Normal => (TextSize::Body, palette.text),
        TextProminence::Secondary => (TextSize::Secondary, palette.soft),
    };
    let plain = |font: FontId, color| TextFormat { font_id: font, color, ..TextFormat::default() };
    let mut job = LayoutJob::default();
    for piece in spans {
        let (text, format) = match piece {
            RenderedProseSpan::Plain(text) => (
                &localize_shortcuts(ui.ctx(), text),
                plain(theme::text_font(size, FontWeight::Regular), color),
            ),
            RenderedProseSpan::Strong(text) => (
                &localize_shortcuts(ui.ctx(), text),
                plain(theme::text_font(size, FontWeight::Semibold), color),
            ),
            RenderedProseSpan::Code(text) => {
                (text, plain(theme::mono_font(TextSize::Secondary), palette.text))
            }
            RenderedProseSpan::Value(text) => {
                (text, plain(theme::mono_font(TextSize::Secondary), palette.act))
            }
        };
        job.append(text, 0.0, format);
    }
    if job.is_empty() {
        return None;
    }
    let label = ui.label(job);
    ui.add_space(spacing::TIGHT_GAP);
    Some(label)
}
