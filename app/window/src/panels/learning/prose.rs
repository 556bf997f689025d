//! Shows the paragraphs of a lesson or an assignment, and the phrases in them that link to the run.

use std::ops::Range;

use actions::icon::Icon;
use actions::text_format::bind_units;
use drawing::icons;
use drawing::shortcuts::localize_shortcuts;
use drawing::theme::{self, FontWeight, TextSize, spacing};
use drawing::widgets::{self, marks};
use eframe::egui::text::{LayoutJob, TextFormat};
use eframe::egui::{
    Color32, CursorIcon, FontId, Galley, Pos2, Rect, Response, RichText, Role, Sense, Stroke, Ui, pos2,
};
use lessons::format::prose::RenderedProseSpan;
use run::pictures::scene::Mark;
use sim::RunPosition;

/// The narrowest column, in points, that has enough words per line at the full reading size.
const MIN_WIDTH_FOR_FULL_SIZE: f32 = 320.0;
/// The width that a badge and the gap after it take in a line.
const BADGE_SLOT_WIDTH: f32 = marks::BADGE_SIZE + spacing::TIGHT_GAP;

/// How a paragraph is set. Lengths are in points.
#[derive(Clone, Copy)]
pub(super) struct ProseStyle {
    size: f32,
    line_height: Option<f32>,
    gap: f32,
    is_muted: bool,
}

impl ProseStyle {
    const HANDOUT: Self =
        Self { size: TextSize::Body.points(), line_height: None, gap: spacing::TIGHT_GAP, is_muted: false };
    /// For hints and specifications, which are looked up rather than read through.
    pub(super) const REFERENCE: Self =
        Self { line_height: Some(TextSize::Body.line_height()), ..Self::HANDOUT };

    /// The style of a lesson's text.
    pub(super) fn reading(ui: &Ui, is_compact: bool) -> Self {
        if is_compact || ui.available_width() < MIN_WIDTH_FOR_FULL_SIZE {
            Self { size: 15.0, line_height: Some(21.0), ..Self::HANDOUT }
        } else {
            Self { size: 16.0, line_height: Some(24.0), gap: spacing::STANDARD_GAP, is_muted: false }
        }
    }

    pub(super) fn muted_if(self, is_muted: bool) -> Self {
        Self { is_muted, ..self }
    }

    pub(super) fn font(self, weight: FontWeight) -> FontId {
        theme::text_font_sized(self.size, weight)
    }

    /// Text without markup, in this style.
    pub(super) fn text(self, ui: &Ui, text: &str, weight: FontWeight) -> RichText {
        RichText::new(text).font(self.font(weight)).line_height(self.line_height).color(self.colour(ui))
    }

    fn colour(self, ui: &Ui) -> Color32 {
        if self.is_muted { theme::palette(ui).soft } else { theme::palette(ui).text }
    }
}

/// A phrase that has a badge before it and is underlined.
pub(super) struct Link<'a> {
    /// The phrase's spans within its paragraph.
    pub spans: Range<usize>,
    /// The item that it shares its letter with. A link without one only goes to a moment.
    pub mark: Option<&'a Mark>,
    pub moment: Option<RunPosition>,
}

/// Shows a paragraph of an assignment, with code and values from the run in a monospace font.
pub(in crate::panels) fn show_paragraph(ui: &mut Ui, spans: &[RenderedProseSpan]) {
    show_styled_paragraph(ui, spans, ProseStyle::HANDOUT);
}

/// Returns the label's response, or `None` if the paragraph is empty.
pub(super) fn show_styled_paragraph(
    ui: &mut Ui,
    spans: &[RenderedProseSpan],
    style: ProseStyle,
) -> Option<Response> {
    let mut job = LayoutJob::default();
    spans.iter().for_each(|span| append_span(ui, &mut job, span, style, style.colour(ui)));
    if job.is_empty() {
        return None;
    }
    let label = ui.label(job);
    set_plain_value(ui, &label, spans);
    ui.add_space(style.gap);
    Some(label)
}

/// Gives screen readers a paragraph's words without the no-break spaces of its layout.
fn set_plain_value(ui: &Ui, label: &Response, spans: &[RenderedProseSpan]) {
    // The context is locked inside the closure.
    let text = plain_text(ui, spans);
    ui.ctx().accesskit_node_builder(label.id, |node| node.set_value(text));
}

/// Shows a paragraph that may have links. Returns the moment of the link that was clicked.
pub(super) fn show_linked_paragraph(
    ui: &mut Ui,
    spans: &[RenderedProseSpan],
    links: &[Link<'_>],
    style: ProseStyle,
) -> Option<RunPosition> {
    if links.is_empty() {
        show_styled_paragraph(ui, spans, style);
        return None;
    }

    // No-break spaces make room for a badge, and keep it on the line of its phrase's first word.
    let space = ui.fonts_mut(|fonts| fonts.glyph_width(&style.font(FontWeight::Regular), ' '));
    let slot_length = (BADGE_SLOT_WIDTH / space.max(1.0)).ceil() as usize;
    let slot = RenderedProseSpan::Plain("\u{a0}".repeat(slot_length));
    let mut job = LayoutJob::default();
    let mut characters = vec![0..0; links.len()];
    for (index, span) in spans.iter().enumerate() {
        let Some(link) = links.iter().position(|link| link.spans.contains(&index)) else {
            append_span(ui, &mut job, span, style, style.colour(ui));
            continue;
        };
        let colour = links[link].mark.map_or(style.colour(ui), |mark| marks::colour(ui, mark.index));
        if index == links[link].spans.start {
            characters[link].start = job.text.chars().count();
            append_span(ui, &mut job, &slot, style, colour);
        }
        append_span(ui, &mut job, span, style, colour);
        characters[link].end = job.text.chars().count();
    }

    job.wrap.max_width = ui.available_width();
    let galley = ui.painter().layout_job(job);
    let label = ui.label(galley.clone());
    set_plain_value(ui, &label, spans);
    ui.add_space(style.gap);

    let mut clicked = None;
    for (link, characters) in links.iter().zip(characters) {
        let lines = line_rects(&galley, label.rect.min, characters);
        let phrase = plain_text(ui, spans.get(link.spans.clone()).unwrap_or_default());
        if show_link(ui, &label, link, &phrase, &lines, slot_length as f32 * space) {
            clicked = link.moment;
        }
    }
    clicked
}

/// Makes the rectangles `lines` of a paragraph into a link, and returns whether it was clicked.
fn show_link(
    ui: &Ui,
    paragraph: &Response,
    link: &Link<'_>,
    phrase: &str,
    lines: &[Rect],
    slot_width: f32,
) -> bool {
    // A phrase that wraps is still one stop for the keyboard.
    let interact = |(line, rect): (usize, &Rect)| {
        let sense = if line == 0 { Sense::click() } else { Sense::CLICK };
        ui.interact(*rect, paragraph.id.with((link.spans.start, line)), sense)
    };
    let Some(response) = lines.iter().enumerate().map(interact).reduce(|all, line| all | line) else {
        return false;
    };
    let first = ui.ctx().read_response(response.id).unwrap_or_else(|| response.clone());
    let name = link.mark.map_or_else(|| phrase.to_owned(), |mark| format!("{}: {phrase}", mark.letter()));
    widgets::set_accessible_name(ui, &first, Role::Link, &name);

    let palette = theme::palette(ui);
    let centre = pos2(lines[0].left() + (slot_width - spacing::TIGHT_GAP / 2.0) / 2.0, lines[0].center().y);
    let mut is_lit = response.hovered() || response.has_focus();
    if let Some(mark) = link.mark {
        ui.ctx().accesskit_node_builder(response.id, |node| node.set_description(mark.description.as_str()));
        if response.hovered() {
            marks::light(ui.ctx(), mark.index);
        } else if response.has_focus() {
            marks::light_by_focus(ui.ctx(), mark.index);
        }
        // A finger cannot hover, so a tap keeps the mark lit.
        if response.clicked() && theme::is_touch_mode(ui) {
            response.request_focus();
        }
        is_lit = marks::lit(ui.ctx()) == Some(mark.index);
        marks::paint_badge(ui, centre, mark);
    } else {
        ui.painter().circle_filled(
            centre,
            marks::BADGE_SIZE / 2.0,
            if is_lit { palette.accent } else { palette.text },
        );
        icons::paint_icon(
            ui.painter(),
            Icon::ArrowRight,
            centre,
            spacing::SMALL_ICON_SIZE,
            palette.on_accent,
        );
    }

    let underline = Stroke::new(spacing::HAIRLINE_WIDTH, if is_lit { palette.accent } else { palette.link });
    for (line, rect) in lines.iter().enumerate() {
        let left = rect.left() + if line == 0 { slot_width } else { 0.0 };
        ui.painter().hline(left..=rect.right(), rect.bottom().round() - 0.5, underline);
        widgets::paint_focus_ring(ui, &response, *rect, 2);
    }
    response.on_hover_cursor(CursorIcon::PointingHand).clicked()
}

/// The rectangle that `characters` take up on each line of a galley whose top left corner is at `origin`.
fn line_rects(galley: &Galley, origin: Pos2, characters: Range<usize>) -> Vec<Rect> {
    let mut rects = Vec::new();
    let mut row_start = 0;
    for row in &galley.rows {
        let glyphs = (row_start..).zip(&row.glyphs);
        let mut inside = glyphs.filter(|(index, glyph)| characters.contains(index) && glyph.chr != ' ');
        if let Some((_, first)) = inside.next() {
            let last = inside.last().map_or(first, |(_, last)| last);
            let top = first.pos.y - first.font_ascent;
            let rect =
                Rect::from_min_max(pos2(first.pos.x, top), pos2(last.max_x(), top + first.font_height));
            rects.push(rect.translate(origin.to_vec2() + row.pos.to_vec2()));
        }
        row_start += row.glyphs.len() + usize::from(row.ends_with_newline);
    }
    rects
}

fn append_span(ui: &Ui, job: &mut LayoutJob, span: &RenderedProseSpan, style: ProseStyle, colour: Color32) {
    let mono = theme::mono_font_sized(style.size - 1.0);
    let (font_id, color) = match span {
        RenderedProseSpan::Plain(_) => (style.font(FontWeight::Regular), colour),
        RenderedProseSpan::Strong(_) => (style.font(FontWeight::Semibold), colour),
        RenderedProseSpan::Code(_) => (mono, colour),
        RenderedProseSpan::Value(_) => (mono, theme::palette(ui).accent),
    };
    let format = TextFormat { font_id, color, line_height: style.line_height, ..TextFormat::default() };

    // A number from the run and its unit are in different spans.
    let last_word = job.text.rsplit(' ').next().unwrap_or_default();
    let bound = bind_units(&format!("{last_word}{}", span_text(ui, span)));
    let text = bound[last_word.len()..].to_owned();
    job.append(&text, 0.0, format);
}

fn span_text(ui: &Ui, span: &RenderedProseSpan) -> String {
    match span {
        RenderedProseSpan::Plain(text) | RenderedProseSpan::Strong(text) => {
            localize_shortcuts(ui.ctx(), text)
        }
        RenderedProseSpan::Code(text) | RenderedProseSpan::Value(text) => text.clone(),
    }
}

/// A paragraph's words, without its markup.
pub(super) fn plain_text(ui: &Ui, spans: &[RenderedProseSpan]) -> String {
    spans.iter().map(|span| span_text(ui, span)).collect()
}
