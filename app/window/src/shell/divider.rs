//! The divider that resizes a pane.

use drawing::theme::{self, spacing};
use drawing::widgets;
use eframe::egui::accesskit::Role;
use eframe::egui::{CursorIcon, EventFilter, Id, Key, Rect, Sense, Ui, Vec2};

/// How far from the editor column's divider, in points, a drag still grabs it. The margin prevents accidents: a drag that starts
/// on the adjacent cluster diagram partitions the network.
const DIVIDER_GRAB_DISTANCE: f32 = 7.0;

/// How far one press of an arrow key moves a focused pane divider, in points.
const DIVIDER_ARROW_KEY_STEP: f32 = 24.0;

/// Shows a draggable divider along `line`, the left or top edge of a pane whose current width or height is `pane_size`. Dragging
/// it or pressing the arrow keys sets `chosen_size`, and a double click resets it. `label` is its name for screen readers.
pub(super) fn resize_handle_ui(
    ui: &Ui,
    label: &str,
    line: Rect,
    pane_size: f32,
    chosen_size: &mut Option<f32>,
) {
    let (axis, cursor, [grow, shrink]) = if line.width() == 0.0 {
        (Vec2::X, CursorIcon::ResizeHorizontal, [Key::ArrowLeft, Key::ArrowRight])
    } else {
        (Vec2::Y, CursorIcon::ResizeVertical, [Key::ArrowUp, Key::ArrowDown])
    };
    let reach = if axis == Vec2::X { DIVIDER_GRAB_DISTANCE } else { spacing::TIGHT_GAP };
    let response = ui.interact(line.expand2(axis * reach), Id::unique(label), Sense::click_and_drag());
    widgets::set_accessible_name(ui, &response, Role::Splitter, label);
    if response.hovered() || response.dragged() {
        ui.ctx().set_cursor_icon(cursor);
    }
    if response.hovered() || response.dragged() || response.has_focus() {
        ui.painter().line_segment([line.min, line.max], theme::focus_ring_stroke(ui));
    }
    let before = *chosen_size;
    if let Some(pointer) = response.interact_pointer_pos().filter(|_| response.dragged()) {
        *chosen_size = Some(pane_size + (line.min - pointer).dot(axis));
    } else if response.double_clicked() {
        *chosen_size = None;
    } else if response.has_focus() {
        let arrows = EventFilter {
            horizontal_arrows: axis == Vec2::X,
            vertical_arrows: axis == Vec2::Y,
            ..EventFilter::default()
        };
        ui.memory_mut(|memory| memory.set_focus_lock_filter(response.id, arrows));
        let steps = ui.input(|input| input.num_presses(grow) as f32 - input.num_presses(shrink) as f32);
        if steps != 0.0 {
            *chosen_size = Some(pane_size + steps * DIVIDER_ARROW_KEY_STEP);
        }
    }
    if *chosen_size != before {
        ui.ctx().request_repaint();
    }
}
