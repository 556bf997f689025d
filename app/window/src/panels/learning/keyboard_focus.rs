//! Keeps the keyboard focus on a lesson's primary control.

use eframe::egui::{Id, Key, Response, Role, Sense, Ui};

fn primary_control_focus_request_id() -> Id {
    Id::unique("lesson by key")
}

fn last_pressed_id() -> Id {
    Id::unique("lesson button pressed")
}

/// Lets the learner go through a lesson without the mouse. If the button `pressed` was activated with the keyboard, the next
/// widget passed to [`focus_on_first_tab_press`] gets the focus.
pub(super) fn request_focus_after_keyboard_press(ui: &Ui, pressed: &Response) {
    let by_key = pressed.has_focus();
    ui.data_mut(|data| {
        data.insert_temp(primary_control_focus_request_id(), by_key);
        data.insert_temp(last_pressed_id(), pressed.id);
    });
}

/// Gives the keyboard focus to the widget of `response` when Tab is pressed while nothing has the focus. Also gives it the focus
/// if [`request_focus_after_keyboard_press`] has asked for that.
pub(super) fn focus_on_first_tab_press(ui: &Ui, response: &Response) {
    let had_focus = Id::unique("lesson had focus");
    let tabbed = ui.input(|input| input.key_pressed(Key::Tab) && !input.modifiers.shift);
    let before: bool = ui.data(|data| data.get_temp(had_focus)).unwrap_or(false);
    let goes_on =
        ui.data_mut(|data| data.remove_temp::<bool>(primary_control_focus_request_id())).unwrap_or(false);
    if tabbed && !before || goes_on {
        response.request_focus();
    }
    let has_focus = ui.memory(|memory| memory.focused().is_some());
    ui.data_mut(|data| data.insert_temp(had_focus, has_focus));
}

/// Keeps the focus on the `status` line while the run plays, if the learner pressed the button that it replaces with the keyboard.
/// Otherwise the focus would drop to the window until the next button appears. Returns whether the line has the focus.
pub(super) fn hold_focus_while_waiting(ui: &Ui, status: &Response, words: &str) -> bool {
    if ui.data(|data| data.get_temp(primary_control_focus_request_id())) != Some(true) {
        return false;
    }
    let holder = ui.interact(status.rect, Id::unique("lesson status"), Sense::focusable_noninteractive());
    drawing::widgets::set_accessible_name(ui, &holder, Role::Group, words);
    ui.ctx().accesskit_node_builder(status.id, |node| node.set_hidden());

    // The button keeps the focus for one frame after it has gone. Waiting for that would have the line read out twice.
    let pressed: Option<Id> = ui.data(|data| data.get_temp(last_pressed_id()));
    if ui.memory(|memory| memory.focused().is_none() || memory.focused() == pressed) {
        holder.request_focus();
    }
    holder.has_focus()
}
