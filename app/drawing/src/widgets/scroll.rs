//! Keeps a column's scroll bar off its text.

use eframe::egui::{ScrollArea, Ui, UiBuilder, Vec2, vec2};

/// How far the scroll bar extends into the right margin, in points.
const MARGIN_OVERLAP: f32 = 9.0;

/// Shows a vertical `area` with its scroll bar in the margin to the right of `ui`. Returns the size of the contents.
pub fn scroll_with_bar_in_margin(ui: &mut Ui, area: ScrollArea, add_contents: impl FnOnce(&mut Ui)) -> Vec2 {
    let rect = ui.available_rect_before_wrap();
    let wide = rect.with_max_x(rect.right() + MARGIN_OVERLAP);
    let mut child = ui.new_child(UiBuilder::new().id_salt("scrolled").max_rect(wide));
    child.set_clip_rect(ui.clip_rect().expand2(vec2(MARGIN_OVERLAP, 0.0)));

    let output = area.show(&mut child, |ui| {
        ui.set_max_width(rect.width());
        add_contents(ui);
    });
    ui.advance_cursor_after_rect(child.min_rect().intersect(rect));
    output.content_size
}
