//! The lecturer's caption for the current time, in text large enough for a lecture hall. The bar is as tall as the longest
//! caption, so that the layout does not shift between stops.

use drawing::theme::{self, FontWeight, TextSize, spacing};
use eframe::egui::{Align, Label, Layout, RichText, TextStyle, TextWrapMode, Ui, WidgetText};
use state::State;

/// The maximum fraction of the window's height for the caption bar. A smaller font is chosen if the bar would be taller.
const MAX_CAPTION_HEIGHT_FRACTION: f32 = 0.24;

fn caption_text(caption: &str, size: TextSize) -> RichText {
    RichText::new(caption)
        .font(theme::text_font(size, FontWeight::Semibold))
        .line_height(Some(size.line_height()))
}

fn bar_height_for_font(ui: &Ui, state: &State, size: TextSize) -> f32 {
    let width = ui.available_width() - 2.0 * spacing::WIDE_GAP;
    let height = |caption: &str| {
        let text = WidgetText::from(caption_text(caption, size));
        text.into_galley(ui, Some(TextWrapMode::Wrap), width, TextStyle::Body).size().y
    };
    state.lecture_captions().map(height).fold(size.line_height(), f32::max) + 2.0 * spacing::STANDARD_GAP
}

fn largest_fitting_caption_size(ui: &Ui, state: &State) -> TextSize {
    let max_height = ui.ctx().content_rect().height() * MAX_CAPTION_HEIGHT_FRACTION;
    let fits = |size: &TextSize| bar_height_for_font(ui, state, *size) <= max_height;
    [TextSize::Headline, TextSize::Title, TextSize::Body].into_iter().find(fits).unwrap_or(TextSize::Body)
}

/// The height of the caption bar, in points.
pub fn caption_bar_height(ui: &Ui, state: &State) -> f32 {
    bar_height_for_font(ui, state, largest_fitting_caption_size(ui, state))
}

/// Shows the bar with the lecturer's caption for the current simulated time.
pub fn show_caption_bar(ui: &mut Ui, state: &State) {
    let size = largest_fitting_caption_size(ui, state);
    ui.with_layout(Layout::left_to_right(Align::Center), |ui| {
        ui.add(Label::new(caption_text(state.current_lecture_caption(), size)).wrap());
    });
}
