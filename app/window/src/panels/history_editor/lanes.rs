//! Makes the figure's operations draggable, and lets the keyboard move them.

use actions::Action;
use actions::HistoryEditorAction;
use drawing::theme::{self, FontWeight, TextSize, spacing};
use drawing::widgets;
use eframe::egui::{
    Align2, CursorIcon, EventFilter, FocusDirection, Id, Key, Modifiers, Popup, Response, Role, Sense, Ui,
};
use lessons::history_editor::{END_OF_TIME, Edit, client_name};
use state::history_editor::editor::HistoryEditor;

use super::controls;
use super::figure::Figure;
use super::geometry::Geometry;

/// How far the handle of an operation's end reaches into its box, in points.
const HANDLE_INSIDE: f32 = 10.0;
const KEYBOARD_HELP: &str = "Arrow keys move it, and with Shift they move its end.";

pub(super) fn show(ui: &mut Ui, editor: &HistoryEditor, actions: &mut Vec<Action>) {
    let history = editor.history();
    let geometry = Geometry::allocate(ui, history.clients());
    let mut lanes = Lanes { ui, geometry, editor, actions };

    // Tab visits each client and then its operations from first to last.
    let order = history.chronological_order();
    let mut bars = Vec::new();
    let mut active = None;
    for client in 0..history.clients() {
        lanes.show_client(client);
        for index in order.iter().copied().filter(|index| history.operations()[*index].client == client) {
            let is_end_active = editor.setup.freedom.times && lanes.show_handles(index);
            let bar = lanes.show_operation(index);
            if is_end_active || bar.hovered() || bar.dragged() {
                active = Some(index);
            }
            bars.push((index, bar));
        }
    }

    Figure::new(ui, geometry, editor).paint(active);
    for (index, bar) in bars {
        let rect = geometry.bar(&history.operations()[index]);
        widgets::paint_focus_ring(ui, &bar, rect, spacing::CONTROL_CORNER_RADIUS);
    }
}

struct Lanes<'a> {
    ui: &'a Ui,
    geometry: Geometry,
    editor: &'a HistoryEditor,
    actions: &'a mut Vec<Action>,
}

impl Lanes<'_> {
    fn show_client(&mut self, client: usize) {
        let ui = self.ui;
        let palette = theme::palette(ui);
        let name = client_name(client);
        let rect = self.geometry.header(client);
        let id = Id::unique(("history client", client));

        let mut colour = palette.text;
        if self.editor.setup.freedom.structure {
            let button = ui.interact(rect, id, Sense::click()).on_hover_cursor(CursorIcon::PointingHand);
            widgets::set_accessible_name(ui, &button, Role::Button, &format!("Client {name}"));
            widgets::paint_focus_ring(ui, &button, rect.shrink(6.0), spacing::CONTROL_CORNER_RADIUS);
            controls::show_client_menu(&button, self.editor, client, self.actions);
            colour = palette.accent;
        }
        let font = theme::text_font(TextSize::Subtitle, FontWeight::Semibold);
        ui.painter().text(rect.center(), Align2::CENTER_CENTER, name, font, colour);
    }

    /// Shows the handles at an operation's two ends. Returns whether the pointer is on one.
    fn show_handles(&mut self, index: usize) -> bool {
        let Self { ui, geometry, editor, .. } = *self;
        let operation = &editor.history().operations()[index];
        let (start, end) = (operation.start as f32, operation.end as f32);

        // A handle is as large as a fingertip, unless it has to share a gap with its neighbour's.
        let inside = HANDLE_INSIDE / geometry.unit;
        let outside = (if theme::is_touch_mode(ui) { spacing::TOUCH_CONTROL_HEIGHT } else { 20.0 })
            / geometry.unit
            - inside;
        let (earliest, latest) = editor.history().room_around(index);
        let before = outside.min((start - earliest as f32) / 2.0);
        let after = if latest == END_OF_TIME { outside } else { outside.min((latest as f32 - end) / 2.0) };

        let cursor =
            if geometry.is_vertical { CursorIcon::ResizeVertical } else { CursorIcon::ResizeHorizontal };
        let mut is_active = false;
        for (is_start, from, to) in
            [(true, start - before, start + inside), (false, end - inside, end + after)]
        {
            let id = Id::unique(("history handle", index, is_start));
            let handle = ui.interact(geometry.span(from, to, operation.client), id, Sense::DRAG);
            let name = format!("{} of {}", if is_start { "Start" } else { "End" }, operation.describe());
            widgets::set_accessible_name(ui, &handle, Role::Splitter, &name);

            self.follow_drag(&handle, index, |start, end, _| match is_start {
                true => Edit::SetStart { operation: index, time: start },
                false => Edit::SetEnd { operation: index, time: end },
            });
            is_active |= handle.hovered() || handle.dragged();
            handle.on_hover_and_drag_cursor(cursor);
        }
        is_active
    }

    fn show_operation(&mut self, index: usize) -> Response {
        let Self { ui, geometry, editor, .. } = *self;
        let freedom = editor.setup.freedom;
        let operation = &editor.history().operations()[index];

        let rect = geometry
            .bar(operation)
            .shrink2(geometry.along() * if freedom.times { HANDLE_INSIDE - 1.5 } else { 0.0 });
        let sense = if freedom.times { Sense::click_and_drag() } else { Sense::click() };
        let bar = ui.interact(rect, Id::unique(("history operation", index)), sense);
        let name = format!("{}, from {} to {}", operation.describe(), operation.start, operation.end);
        widgets::set_accessible_name(ui, &bar, Role::Button, &name);

        let has_menu = freedom.structure || freedom.results && !operation.is_write();
        if has_menu {
            controls::show_operation_menu(&bar, editor, index, self.actions);
        }
        if !freedom.times {
            return bar.on_hover_cursor(if has_menu {
                CursorIcon::PointingHand
            } else {
                CursorIcon::Default
            });
        }

        ui.ctx().accesskit_node_builder(bar.id, |node| node.set_description(KEYBOARD_HELP));
        self.follow_drag(&bar, index, |start, _, lane| {
            let client = if freedom.structure { lane } else { operation.client };
            Edit::Move { operation: index, client, start }
        });
        if bar.has_focus() && !Popup::is_any_open(ui.ctx()) {
            self.follow_keys(&bar, index);
        }
        let cursor = if bar.dragged() { CursorIcon::Grabbing } else { CursorIcon::Grab };
        bar.on_hover_and_drag_cursor(cursor)
    }

    /// `edit` is given the operation's start and end, shifted by the drag so far, and the lane under the pointer.
    fn follow_drag(&mut self, response: &Response, index: usize, edit: impl Fn(usize, usize, usize) -> Edit) {
        if response.drag_stopped() {
            self.actions.push(HistoryEditorAction::Drop.into());
        }
        if !response.dragged() {
            return;
        }

        let (origin, pointer) =
            self.ui.input(|input| (input.pointer.press_origin(), input.pointer.latest_pos()));
        let before = self.editor.settled_history().operations().get(index);
        let (Some(origin), Some(pointer), Some(before)) = (origin, pointer, before) else { return };

        let shift = ((pointer - origin).dot(self.geometry.along()) / self.geometry.unit).round() as isize;
        let [start, end] = [before.start, before.end].map(|time| time.saturating_add_signed(shift));
        self.actions.push(HistoryEditorAction::Drag(edit(start, end, self.geometry.lane_at(pointer))).into());
    }

    fn follow_keys(&mut self, bar: &Response, index: usize) {
        let Self { ui, geometry, editor, .. } = *self;
        let history = editor.history();
        let operation = &history.operations()[index];
        let can_restructure = editor.setup.freedom.structure;

        let filter = EventFilter { horizontal_arrows: true, vertical_arrows: true, ..EventFilter::default() };
        ui.memory_mut(|memory| memory.set_focus_lock_filter(bar.id, filter));
        let is_pressed =
            |modifiers: Modifiers, key: Key| ui.input_mut(|input| input.consume_key(modifiers, key));
        let mut axes = [[Key::ArrowLeft, Key::ArrowRight], [Key::ArrowUp, Key::ArrowDown]];
        if geometry.is_vertical {
            axes.reverse();
        }

        let [time_keys, lane_keys] = axes;
        for (side, step) in [(0, -1), (1, 1)] {
            let edit = if is_pressed(Modifiers::SHIFT, time_keys[side]) {
                Some(Edit::SetEnd { operation: index, time: operation.end.saturating_add_signed(step) })
            } else if is_pressed(Modifiers::NONE, time_keys[side]) {
                // The next free place may be on the far side of a neighbour.
                let ahead = history.free_starts(index, operation.client).into_iter();
                let ahead = ahead.filter(|start| start.cmp(&operation.start) == step.cmp(&0));
                let start = ahead.min_by_key(|start| start.abs_diff(operation.start));
                start.map(|start| Edit::Move { operation: index, client: operation.client, start })
            } else if is_pressed(Modifiers::NONE, lane_keys[side]) {
                let client = operation.client.checked_add_signed(step);
                let client = client.filter(|client| can_restructure && *client < history.clients());
                client.map(|client| Edit::Move { operation: index, client, start: operation.start })
            } else {
                continue;
            };

            // The lock on the arrow keys takes effect only a frame after the focus arrives.
            ui.memory_mut(|memory| memory.move_focus(FocusDirection::None));
            if let Some(edit) = edit {
                self.actions.push(HistoryEditorAction::Edit(edit).into());
            }
        }

        if can_restructure
            && (is_pressed(Modifiers::NONE, Key::Delete) || is_pressed(Modifiers::NONE, Key::Backspace))
        {
            self.actions.push(HistoryEditorAction::Edit(Edit::Remove { operation: index }).into());
        }
    }
}
