//! Keeps a long menu within the window.

use eframe::egui::{Response, ScrollArea, Ui};

use crate::theme;

/// The space that a menu needs besides its contents, in points: its padding plus its distance from the window's edge.
pub const MENU_MARGIN: f32 = 28.0;

/// Shows a menu's contents, which scroll if they do not fit in the window.
pub fn show_scrollable_menu(ui: &mut Ui, button: &Response, add_contents: impl FnOnce(&mut Ui)) {
    let room = max_menu_height(ui, button);
    theme::keep_scroll_bars_visible(ui);
    ScrollArea::vertical().max_height(room).min_scrolled_height(room).show(ui, add_contents);
}

/// Returns the maximum height of the menu that `button` opens, in points. It is based on the space above or below the button,
/// whichever is larger.
pub fn max_menu_height(ui: &Ui, button: &Response) -> f32 {
    let window = ui.ctx().content_rect();
    let (above, below) = (button.rect.top() - window.top(), window.bottom() - button.rect.bottom());
    (above.max(below) - MENU_MARGIN).max(2.0 * theme::control_height(ui))
}
